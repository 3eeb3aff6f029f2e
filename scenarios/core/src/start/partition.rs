//! The rules that the stated start of one partition must follow, and the state with which a run creates it.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::assignment::{self, except};
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::kafka::start::{Backlog, PartitionPreset, PartitionStart};

use super::coordinators;
use crate::budget::has_eligible_replicas;
use crate::cluster::Kafka;
use crate::placement;
use crate::scenario::Scenario;

/// The facts about a topic that decide which states its partitions can have.
pub(crate) struct TopicRules<'a> {
    kafka: &'a Kafka,
    stopped: &'a BTreeSet<BrokerId>,
    assignment: &'a [Vec<BrokerId>],
    is_internal: bool,
    constraints: Option<Constraints>,
    min_isr: usize,
    pub(crate) is_unclean: bool,
}

impl<'a> TopicRules<'a> {
    pub(crate) fn new(scenario: &'a Scenario, topic: Topic, stopped: &'a BTreeSet<BrokerId>) -> Self {
        let kafka = &scenario.cluster.kafka;
        let spec = scenario.workload.spec(topic);
        let own = |key: &str| spec.and_then(|spec| spec.properties.get(key));
        let (factor, min_isr, assignment) = if topic.is_internal() {
            let factor = coordinators::replication_factor(kafka, topic);
            (factor, coordinators::own_min_isr(kafka, topic), coordinators::assignment(scenario, topic))
        } else {
            let factor = u32::from(scenario.workload.replication_factor_of(topic));
            let assignment = spec.map_or(&[][..], |spec| &spec.assignment);
            (factor, own(MIN_ISR).and_then(|value| value.parse().ok()), assignment)
        };
        let min_isr = min_isr.unwrap_or_else(|| kafka.min_isr(factor));
        Self {
            kafka,
            stopped,
            assignment,
            is_internal: topic.is_internal(),
            constraints: placement::of_topic(scenario, topic).ok().flatten(),
            min_isr: min_isr.min(factor) as usize,
            is_unclean: own(UNCLEAN_ELECTION)
                .map_or_else(|| kafka.allows_unclean_election(), |value| value.eq_ignore_ascii_case("true")),
        }
    }

    /// Returns a partition's replicas; empty if the cluster places them.
    pub(crate) fn replicas(&self, number: u16) -> &'a [BrokerId] {
        self.assignment.get(usize::from(number)).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn observers<'r>(&self, replicas: &'r [BrokerId]) -> &'r [BrokerId] {
        self.constraints.as_ref().map_or(&[], |constraints| constraints.observers_of(replicas))
    }

    fn runs(&self, id: &BrokerId) -> bool {
        !self.stopped.contains(id)
    }

    /// Returns the ISR before the stopped brokers leave it.
    pub(crate) fn isr(&self, number: u16, state: &PartitionStart) -> Vec<BrokerId> {
        let replicas = self.replicas(number);
        let is_in_sync = |id: &BrokerId| !self.observers(replicas).contains(id) && !state.lag.contains_key(id);
        state.isr.clone().unwrap_or_else(|| replicas.iter().copied().filter(is_in_sync).collect())
    }

    /// Returns the partition's leader; `None` if it is offline.
    pub(crate) fn leader(&self, number: u16, state: &PartitionStart) -> Option<BrokerId> {
        let isr = self.isr(number, state);
        state.leader.or_else(|| self.replicas(number).iter().copied().find(|id| isr.contains(id) && self.runs(id)))
    }

    /// Returns the size of the ISR up to which observers are promoted.
    fn isr_target(&self, number: u16, state: &PartitionStart) -> usize {
        let leader = self.leader(number, state);
        let leads = leader.is_some_and(|leader| self.observers(self.replicas(number)).contains(&leader));
        self.constraints.as_ref().map_or(0, |constraints| constraints.isr_target(self.min_isr, leads))
    }

    /// Returns an observer that its leader would remove from the ISR.
    fn surplus_observer(&self, number: u16, state: &PartitionStart) -> Option<BrokerId> {
        let isr = state.isr.as_ref().filter(|isr| isr.len() > self.isr_target(number, state))?;
        let leader = self.leader(number, state)?;
        self.observers(self.replicas(number)).iter().copied().rfind(|id| isr.contains(id) && *id != leader)
    }

    /// Returns the field that no cluster could have together with the others, and the reason.
    pub(crate) fn contradiction(&self, number: u16, state: &PartitionStart) -> Option<(&'static str, String)> {
        let replicas = self.replicas(number);
        if replicas.is_empty() {
            let has_only_size = *state == PartitionStart { size: state.size, ..PartitionStart::default() };
            return (!has_only_size).then(|| ("", "only `size` applies to a topic without an `assignment`".to_owned()));
        }
        let checks = [
            ("moving_to", Self::check_move as fn(&Self, u16, &PartitionStart) -> Result<(), String>),
            ("lag", Self::check_lag),
            ("isr", Self::check_isr),
            ("leader", Self::check_leader),
            ("eligible", Self::check_eligible),
        ];
        checks.into_iter().find_map(|(field, check)| Some((field, check(self, number, state).err()?)))
    }

    fn check_move(&self, number: u16, state: &PartitionStart) -> Result<(), String> {
        let (replicas, target) = (self.replicas(number), &state.moving_to);
        if target.is_empty() {
            return Ok(());
        }
        if self.is_internal {
            return Err("an internal topic is created on demand, so it cannot start with a reassignment".to_owned());
        }
        let is_initial = |id: &BrokerId| self.kafka.initial_brokers().any(|broker| broker.id == *id);
        if !assignment::is_valid(target) || !target.iter().all(is_initial) {
            return Err("expected different brokers that run from the start".to_owned());
        }
        if self.constraints.is_some() && target.len() != replicas.len() {
            return Err(format!("the placement constraints need {} replicas", replicas.len()));
        }
        let isr = self.isr(number, state);
        let is_awaited = |id: &BrokerId| !isr.contains(id) && !self.observers(target).contains(id);
        match except(target, replicas).iter().any(is_awaited) {
            true => Ok(()),
            false => {
                Err("the reassignment would be complete; expected a new replica that is not in the ISR".to_owned())
            }
        }
    }

    /// Checks that these brokers are replicas, or are being added.
    fn check_members<'i>(
        &self,
        number: u16,
        state: &PartitionStart,
        ids: impl IntoIterator<Item = &'i BrokerId>,
    ) -> Result<(), String> {
        let replicas = self.replicas(number);
        match ids.into_iter().find(|id| !replicas.contains(id) && !state.moving_to.contains(id)) {
            Some(id) => Err(format!("broker {id} is not a replica; the replicas are {}", list(replicas))),
            None => Ok(()),
        }
    }

    fn check_lag(&self, number: u16, state: &PartitionStart) -> Result<(), String> {
        self.check_members(number, state, state.lag.keys())?;
        match state.isr.iter().flatten().find(|id| state.lag.contains_key(id)) {
            Some(id) => Err(format!("broker {id} is in the ISR; only a replica outside it can have lag")),
            None => Ok(()),
        }
    }

    fn check_isr(&self, number: u16, state: &PartitionStart) -> Result<(), String> {
        let isr = self.isr(number, state);
        self.check_members(number, state, &isr)?;
        if isr.is_empty() && !state.eligible.is_empty() {
            return Ok(());
        }
        if !assignment::is_valid(&isr) || !isr.iter().any(|id| self.replicas(number).contains(id)) {
            return Err("expected different replicas, and at least one that is not being added".to_owned());
        }
        let stopped = state.isr.iter().flatten().find(|id| !self.runs(id));
        if let Some(id) = stopped.filter(|_| isr.iter().any(|id| self.runs(id))) {
            return Err(format!(
                "broker {id} is stopped, so it has left the ISR unless all other members have stopped too"
            ));
        }
        match self.surplus_observer(number, state) {
            Some(id) => Err(format!("broker {id} is an observer that the promotion policy does not need")),
            None => Ok(()),
        }
    }

    fn check_leader(&self, number: u16, state: &PartitionStart) -> Result<(), String> {
        let Some(leader) = state.leader else { return Ok(()) };
        let mut candidates = self.isr(number, state);
        candidates.retain(|id| self.runs(id) && self.replicas(number).contains(id));
        match candidates.contains(&leader) {
            true => Ok(()),
            false => {
                Err(format!("broker {leader} cannot lead; the running replicas in the ISR are {}", list(&candidates)))
            }
        }
    }

    fn check_eligible(&self, number: u16, state: &PartitionStart) -> Result<(), String> {
        if state.eligible.is_empty() {
            return Ok(());
        }
        if !has_eligible_replicas(self.kafka) {
            return Err("only KRaft clusters from Kafka 4.1 on have eligible leader replicas".to_owned());
        }
        let isr = self.isr(number, state);
        let outside = except(self.replicas(number), &isr);
        if !assignment::is_valid(&state.eligible) || !state.eligible.iter().all(|id| outside.contains(id)) {
            return Err(format!("expected different replicas outside the ISR: {}", list(&outside)));
        }
        if isr.len() >= self.min_isr {
            return Err(format!(
                "replicas are eligible only while the ISR is below min.insync.replicas, which is {}",
                self.min_isr
            ));
        }
        match state.eligible.iter().find(|id| self.runs(id) && self.leader(number, state).is_none()) {
            Some(id) => Err(format!("broker {id} is running and eligible, so it would be the leader")),
            None => Ok(()),
        }
    }

    /// Returns the state without the parts that contradict the topic. A replica outside the ISR stays outside it, as
    /// long as the partition has a valid ISR without it.
    pub(crate) fn fitted(&self, number: u16, mut state: PartitionStart) -> PartitionStart {
        let replicas = self.replicas(number);
        let only_size = PartitionStart { size: state.size, ..PartitionStart::default() };
        if self.check_move(number, &state).is_err() {
            state.moving_to.clear();
        }
        let is_member = |id: &BrokerId| replicas.contains(id) || state.moving_to.contains(id);
        if let Some(isr) = &mut state.isr {
            let is_online = isr.iter().any(|id| is_member(id) && self.runs(id));
            isr.retain(|id| is_member(id) && (self.runs(id) || !is_online));
        }
        state.lag.retain(|id, _| is_member(id) && state.isr.as_ref().is_none_or(|isr| !isr.contains(id)));
        if self.check_leader(number, &state).is_err() {
            state.leader = None;
        }
        while let Some(observer) = self.surplus_observer(number, &state) {
            state.isr.iter_mut().for_each(|isr| isr.retain(|id| *id != observer));
        }
        if self.check_eligible(number, &state).is_err() {
            let eligible = std::mem::take(&mut state.eligible);
            // Without eligible replicas, the last leader of an offline partition stays in its ISR.
            state.isr.iter_mut().filter(|isr| isr.is_empty()).for_each(|isr| isr.extend(eligible.first()));
        }
        if self.contradiction(number, &state).is_some() { only_size } else { state }
    }

    /// Returns the state with which a run creates a partition. `state` has no contradiction.
    pub(crate) fn preset(&self, number: u16, state: &PartitionStart) -> PartitionPreset {
        let replicas = self.replicas(number);
        let stated = self.isr(number, state);
        let leader = self.leader(number, state);
        let mut isr = Vec::from_iter(replicas.iter().copied().filter(|id| stated.contains(id)));
        let mut eligible = state.eligible.clone();
        if leader.is_none() {
            // They become eligible as they stop.
            isr.append(&mut eligible);
        }
        isr.sort_by_key(|id| Some(*id) != leader);

        let needs_observers = stated.len() < self.isr_target(number, state) && state.isr.is_some();
        let adding = except(&state.moving_to, replicas);
        let mut behind = BTreeMap::new();
        for id in replicas.iter().chain(adding.iter()).filter(|id| !stated.contains(id) && !isr.contains(id)) {
            let backlog = match state.lag.get(id) {
                Some(bytes) => Backlog::Bytes(*bytes),
                None if adding.contains(id) && state.size > 0 => Backlog::Bytes(state.size),
                // It catches up at once if its broker is started.
                None if !self.runs(id) => Backlog::Bytes(0),
                None if self.observers(replicas).contains(id) && !needs_observers => continue,
                None => Backlog::Stuck,
            };
            behind.insert(*id, backlog);
        }
        PartitionPreset { isr, eligible, behind, size: state.size }
    }
}

fn list(ids: &[BrokerId]) -> String {
    if ids.is_empty() { "none".to_owned() } else { Vec::from_iter(ids.iter().map(ToString::to_string)).join(", ") }
}
