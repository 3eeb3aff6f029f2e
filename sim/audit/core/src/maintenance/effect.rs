//! The condition of every partition, and of the quorum, while some servers are down.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::{Census, CensusPartition, CensusTopic, Impairment};
use faultline_scenario::{placement, start};
use faultline_types::id::{BrokerId, Group};
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::group::offsets_partition;
use serde::Serialize;

use super::links::Replication;
use super::{Down, stranded};
use crate::layout::voters;
use crate::subject::Subject;

/// The numbers of some partitions in ascending order, by topic.
pub type Partitions = BTreeMap<String, Vec<usize>>;

/// The condition of a partition. The worst comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    /// A replica that is not in sync becomes its leader, and acknowledged records may be lost.
    UncleanElection,
    /// It has no leader.
    Offline,
    /// Its ISR is smaller than `min.insync.replicas`, so writes with `acks=all` fail.
    BelowMinIsr,
    /// It accepts all writes.
    Available,
}

/// The voters of the metadata quorum or of the ZooKeeper ensemble.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Quorum {
    /// Number of voters.
    pub voters: usize,
    /// The ids of those that are stopped already.
    pub stopped: Vec<i32>,
    /// Number of those that the maintenance stops.
    pub stopping: usize,
    /// Whether no broker can reach it now, so that the state of its voters is unknown.
    pub is_lost: bool,
}

impl Quorum {
    /// Returns the number of further voters that may fail; `None` if no majority is left.
    pub fn margin(&self) -> Option<usize> {
        self.margin_today()?.checked_sub(self.stopping)
    }

    /// Returns whether the maintenance would leave no majority even if all voters were running.
    pub const fn is_too_small(&self) -> bool {
        self.stopping > 0 && self.stopping * 2 >= self.voters
    }

    /// Like [`Self::margin`], without the maintenance.
    pub fn margin_today(&self) -> Option<usize> {
        if self.is_lost {
            return None;
        }
        (self.voters - self.stopped.len()).checked_sub(self.voters / 2 + 1)
    }
}

/// A broker whose replicas would make the maintenance safe once they are in sync.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Awaited {
    /// Whether the broker is running.
    pub is_running: bool,
    /// The affected partitions of which it has such a replica.
    pub partitions: Partitions,
    /// Whether a reassignment is adding any of them.
    pub is_being_added: bool,
    /// Bytes that all its replicas lack, as far as that is known.
    pub lag: u64,
    /// The gravest reason why waiting alone will not bring them in sync.
    pub impairment: Option<Impairment>,
}

/// A consumer group that depends on affected partitions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AffectedGroup {
    /// Its lag today, in records.
    pub lag: u64,
    /// Whether its partition of `__consumer_offsets` is affected.
    pub loses_commits: bool,
    /// The affected topics for which it has committed offsets.
    pub topics: Vec<String>,
}

/// The effect of stopping some servers together.
#[derive(Clone, Debug, Default)]
pub struct Effect {
    /// The servers.
    pub down: Down,
    /// Those of the nodes that are stopped already.
    pub stopped_already: Vec<BrokerId>,
    /// The other brokers that count as lost, because they list too few of the quorum's servers.
    pub stranded: BTreeSet<BrokerId>,
    /// The partitions that lose a replica or get worse, and then do not accept all writes.
    pub affected: BTreeMap<Condition, Partitions>,
    /// The other partitions that do not accept all writes.
    pub already: BTreeMap<Condition, Partitions>,
    /// The topics that may be affected, depending on their unknown replicas.
    pub undecided: Vec<String>,
    /// The broken links, each from a follower to its leader, of which one end has a replica that the stop relies on.
    pub broken_links: BTreeSet<(BrokerId, BrokerId)>,
    /// The replication on which the stop relies.
    pub(super) replication: Replication,
    /// The quorum.
    pub quorum: Quorum,
    /// The number of further partitions that each broker's failure would leave in each condition.
    pub next_failure: BTreeMap<BrokerId, BTreeMap<Condition, u64>>,
    /// The brokers to wait for.
    pub awaited: BTreeMap<BrokerId, Awaited>,
    /// The affected partitions that would be so even with all replicas in sync.
    pub lacks_replicas: Partitions,
    /// The groups that depend on the affected partitions, by name.
    pub groups: BTreeMap<String, AffectedGroup>,
    /// The reason why Strimzi defers this stop, if it does.
    pub deferral: Option<super::Deferral>,
}

impl Effect {
    /// Checks the cluster as it is `then`, after any steps, and compares it with `today`.
    pub(crate) fn of(today: &Subject, then: &Subject, down: Down) -> Self {
        let (running_today, running) = (running_brokers(today), running_brokers(then));
        let mut left = &running - &down.nodes;
        let stages = Vec::from_iter(down.earlier.iter().map(|nodes| &running - nodes));
        let mut effect = Self { quorum: quorum(then, &down), down, ..Self::default() };
        effect.stopped_already = Vec::from_iter(&effect.down.nodes & &then.census.stopped(&then.scenario));

        // Without a majority, no session expires, and no list of servers would help.
        if effect.quorum.margin().is_some() {
            effect.stranded = stranded::among(&left, then, &effect.down);
            left = &left - &effect.stranded;
        }

        // A controlled shutdown moves the leaders while the quorum still has the server. A crash needs it afterwards.
        let margin = if effect.down.is_abrupt { effect.quorum.margin() } else { effect.quorum.margin_today() };
        let can_elect = margin.is_some();
        let earlier: BTreeMap<&str, &CensusTopic> =
            today.census.topics.iter().map(|topic| (topic.name.as_str(), topic)).collect();

        let mut rules_of = RulesByTopic::new(then);
        for topic in &then.census.topics {
            let rules = rules_of.get(topic);
            let before =
                earlier.get(topic.name.as_str()).map(|it| (&it.placement, LazyCell::new(|| Rules::of(today, it))));
            if topic.placement.is_empty() {
                effect.add_unplaced(then, topic, rules, &running);
            }
            let after_gap = then.census.reading.after_gaps.get(&topic.name).into_iter().flatten();
            for (number, listed) in
                topic.placement.iter().enumerate().chain(after_gap.map(|(number, partition)| (*number, partition)))
            {
                // A roll checks every partition once for each node, and most have nothing to do with that node.
                if can_elect && rules.has_margin_among(listed, &left) {
                    continue;
                }

                let partition = &*rules.after_promotions(listed, &stages);
                let has_leader = can_elect || partition.current_leader().is_some_and(|id| left.contains(&id));
                let condition =
                    if has_leader { rules.condition(partition, &|id| left.contains(&id)) } else { Condition::Offline };
                let was = || {
                    let (placement, rules) = before.as_ref()?;
                    Some(rules.condition(placement.get(number)?, &|id| running_today.contains(&id)))
                };
                let loses_member = effect.takes_replica(partition, &running);
                if loses_member {
                    effect.replication.peers.extend(&partition.replicas);
                }

                if condition == Condition::Available {
                    effect.add_next_failures(partition, rules, &left);
                    if loses_member && then.census.reading.is_live {
                        let min_isr = rules.min_isr(partition.current_leader(), partition.replicas.len());
                        effect.replication.add(partition, (&effect.down.nodes, &left), min_isr, &then.census.reading);
                    }
                } else if loses_member || was().is_none_or(|was| condition < was) {
                    add(effect.affected.entry(condition).or_default(), topic, number);
                    effect.add_remedy((topic, number), listed, rules, &running);
                } else {
                    add(effect.already.entry(condition).or_default(), topic, number);
                }
            }
        }

        for (id, bytes) in
            then.census.topics.iter().flat_map(|topic| &topic.placement).flat_map(|partition| &partition.lag)
        {
            effect.awaited.entry(*id).and_modify(|awaited| awaited.lag = awaited.lag.saturating_add(*bytes));
        }

        // Either end may be cut off from further brokers, or from the controller. Stopping the follower is the remedy.
        let peers = &effect.replication.peers;
        for &(follower, leader) in &then.census.reading.broken_links {
            if !effect.down.nodes.contains(&follower) && (peers.contains(&follower) || peers.contains(&leader)) {
                effect.broken_links.insert((follower, leader));
            }
        }
        effect.add_stuck(today, &earlier);
        effect.defer(then);
        effect.add_groups(&then.census);
        effect
    }

    /// Returns whether the stop takes a replica that serves a partition or could soon, so that it begins or prolongs an
    /// outage. One in a failed directory needs the restart.
    fn takes_replica(&self, partition: &CensusPartition, running: &BTreeSet<BrokerId>) -> bool {
        let is_taken = |id: BrokerId| match partition.impairment_of(id) {
            _ if !self.down.nodes.contains(&id) => false,
            Some(Impairment::FailedDirectory) => false,
            Some(_) => true,
            // The ISR of an offline partition keeps its last leader, which is down already.
            None => running.contains(&id) || !partition.is_offline && partition.isr().any(|member| member == id),
        };
        partition.replicas.iter().copied().chain(partition.adding()).any(is_taken)
    }

    fn add_groups(&mut self, census: &Census) {
        const OFFSETS: &str = "__consumer_offsets";
        let count = census.topics.iter().find(|topic| topic.name == OFFSETS).map_or(1, |topic| topic.partitions.max(1));
        for (name, lags) in &census.groups {
            let own = usize::from(offsets_partition(&Group(name.as_str().into()), count).partition);
            let loses_commits = self.affected.values().filter_map(|all| all.get(OFFSETS)).any(|all| all.contains(&own));
            let is_affected = |topic: &&String| self.affected.values().any(|all| all.contains_key(*topic));
            let topics = Vec::from_iter(lags.keys().filter(is_affected).cloned());
            if loses_commits || !topics.is_empty() {
                let lag = lags.values().copied().fold(0, u64::saturating_add);
                self.groups.insert(name.clone(), AffectedGroup { lag, loses_commits, topics });
            }
        }
    }

    /// Returns whether partitions or the quorum are affected, or a broker is stranded. Such a broker keeps answering
    /// clients with outdated leaders.
    pub fn is_unsafe(&self) -> bool {
        !self.affected.is_empty() || self.quorum.margin().is_none() || !self.stranded.is_empty()
    }

    /// Returns whether they would be affected even with every server running and in sync.
    pub fn needs_change(&self) -> bool {
        !self.lacks_replicas.is_empty() || self.quorum.is_too_small() || !self.stranded.is_empty()
    }

    /// Records a topic whose replicas could be on any of the brokers that are down.
    fn add_unplaced(&mut self, cluster: &Subject, topic: &CensusTopic, rules: &Rules, running: &BTreeSet<BrokerId>) {
        let stopping = self.down.nodes.intersection(running).count();
        let stopped = cluster.scenario.cluster.kafka.initial_brokers().count() - running.len();
        let factor = usize::from(topic.replication_factor);
        let synchronous = rules.constraints.as_ref().map_or(factor, Constraints::synchronous_count);
        let min_isr = rules.min_isr(None, factor);
        if stopping > 0 && synchronous.saturating_sub(stopping + stopped) < min_isr {
            self.undecided.push(topic.name.clone());
        }
    }

    fn add_next_failures(&mut self, partition: &CensusPartition, rules: &Rules, left: &BTreeSet<BrokerId>) {
        let partition = &rules.after_promotions(partition, std::slice::from_ref(left));
        for failed in partition.isr().chain(partition.ready_observers()).filter(|id| left.contains(id)) {
            let condition = rules.condition(partition, &|id| id != failed && left.contains(&id));
            if condition != Condition::Available {
                *self.next_failure.entry(failed).or_default().entry(condition).or_default() += 1;
            }
        }
    }

    /// Records the stuck partitions that cast doubt on the stop.
    fn add_stuck(&mut self, today: &Subject, topics: &BTreeMap<&str, &CensusTopic>) {
        let reading = &today.census.reading;
        for (position, stuck) in reading.stuck_partitions.iter().enumerate() {
            let Some(topic) = topics.get(stuck.topic.as_str()) else { continue };
            let Some(partition) = topic.placement.get(stuck.number as usize) else { continue };
            // Below min ISR, a leader holds its high watermark although its followers fetch (KIP-966).
            let min_isr = Rules::of(today, topic).min_isr(Some(stuck.leader), partition.replicas.len());
            if stuck.followers.len() + 1 < min_isr {
                continue;
            }
            let suspects = if stuck.behind.is_empty() { &stuck.followers } else { &stuck.behind };
            self.replication.suspects.extend(suspects.iter().map(|follower| (*follower, stuck.leader)));
            if self.replication.depends_on(stuck, &self.down.nodes, reading) {
                self.replication.stuck.insert(position);
            }
        }
    }

    /// Records the replicas that an affected partition should wait for, or that it has too few.
    fn add_remedy(
        &mut self,
        (topic, number): (&CensusTopic, usize),
        partition: &CensusPartition,
        rules: &Rules,
        running: &BTreeSet<BrokerId>,
    ) {
        let stays = |id: BrokerId| !self.down.nodes.contains(&id);
        let would_do = |replicas: &Vec<BrokerId>| {
            !replicas.is_empty()
                && rules.condition(&partition.reassigned(replicas.clone()), &stays) == Condition::Available
        };
        let Some(replicas) =
            [&partition.replicas, &partition.moving_to].into_iter().find(|replicas| would_do(replicas))
        else {
            return add(&mut self.lacks_replicas, topic, number);
        };

        let is_ready = |id: &BrokerId| {
            running.contains(id)
                && partition.impairment_of(*id).is_none()
                && partition.isr().chain(partition.ready_observers()).any(|member| member == *id)
        };
        let mut behind = Vec::from_iter(replicas.iter().filter(|id| stays(**id) && !is_ready(id)));
        behind
            .sort_by_key(|id| (partition.impairment_of(**id).is_some(), !running.contains(id), partition.lag_of(**id)));
        // No other replica of an offline partition can catch up before one of its ISR is back.
        if let Some(index) =
            behind.iter().position(|id| partition.is_offline && partition.isr().any(|member| member == **id))
        {
            behind[..=index].rotate_right(1);
        }

        // The nearest replicas that are enough.
        let is_enough = |count: &usize| {
            let ready = |id| stays(id) && !behind[*count..].contains(&&id);
            rules.condition(&partition.reassigned(replicas.clone()), &ready) == Condition::Available
        };
        for id in &behind[..(1..behind.len()).find(is_enough).unwrap_or(behind.len())] {
            let id = *id;
            let awaited = self.awaited.entry(*id).or_default();
            awaited.is_running = running.contains(id);
            awaited.impairment = awaited.impairment.into_iter().chain(partition.impairment_of(*id)).min();
            awaited.is_being_added |= !partition.replicas.contains(id);
            add(&mut awaited.partitions, topic, number);
        }
    }
}

/// Returns whether the leader is down, and a replica in a failed directory comes before every other member of the ISR.
/// Such a replica stays in the real ISR while nothing is written, although the census has it outside.
fn is_failed_replica_next(partition: &CensusPartition, runs: &dyn Fn(BrokerId) -> bool) -> bool {
    if partition.current_leader().is_some_and(runs) {
        return false;
    }
    let has_failed = |id| partition.impairment_of(id) == Some(Impairment::FailedDirectory);
    let is_candidate = |id: &BrokerId| runs(*id) && (has_failed(*id) || partition.isr().any(|member| member == *id));
    partition.replicas.iter().copied().find(is_candidate).is_some_and(has_failed)
}

fn add(partitions: &mut Partitions, topic: &CensusTopic, number: usize) {
    partitions.entry(topic.name.clone()).or_default().push(number);
}

pub(super) fn running_brokers(cluster: &Subject) -> BTreeSet<BrokerId> {
    let stopped = cluster.census.stopped(&cluster.scenario);
    let brokers = cluster.scenario.cluster.kafka.initial_brokers();
    brokers.map(|broker| broker.id).filter(|id| !stopped.contains(id)).collect()
}

fn quorum(cluster: &Subject, down: &Down) -> Quorum {
    let scenario = &cluster.scenario;
    let state = start::of(scenario).cloned().unwrap_or_default();
    let (stopped, stopping): (BTreeSet<i32>, BTreeSet<i32>) = if scenario.is_kraft() {
        (cluster.census.stopped(scenario).iter().map(|id| id.0).collect(), down.nodes.iter().map(|id| id.0).collect())
    } else {
        (
            state.stopped_servers.iter().map(|sid| sid.0.into()).collect(),
            down.servers.iter().map(|sid| sid.0.into()).collect(),
        )
    };

    let voters: BTreeSet<i32> = voters(scenario).into_iter().map(|(id, _)| id).collect();
    Quorum {
        voters: voters.len(),
        stopping: (&(&voters & &stopping) - &stopped).len(),
        stopped: voters.intersection(&stopped).copied().collect(),
        is_lost: cluster.census.reading.has_lost_quorum,
    }
}

/// The settings of a topic that decide the condition of its partitions.
pub(super) struct Rules {
    /// The configured `min.insync.replicas` on each broker, which applies while it leads.
    min_isr_by_leader: BTreeMap<BrokerId, usize>,
    /// The highest of those, and at least 1.
    highest_min_isr: usize,
    /// Whether the number of replicas caps that minimum, as from Kafka 3.7 on.
    is_capped: bool,
    is_unclean: bool,
    /// Whether the controller never learns of a failed log directory, as in KRaft mode before Kafka 3.7 (KIP-858).
    elects_failed_replicas: bool,
    constraints: Option<Constraints>,
}

/// Keeps the rules of the last topic, since a large cluster has thousands of topics with equal settings.
struct RulesByTopic<'a> {
    cluster: &'a Subject,
    last: Option<(&'a CensusTopic, Rules)>,
}

impl<'a> RulesByTopic<'a> {
    fn new(cluster: &'a Subject) -> Self {
        Self { cluster, last: None }
    }

    fn get(&mut self, topic: &'a CensusTopic) -> &Rules {
        // Kafka's and Confluent's own topics have other defaults.
        let settings = |it: &'a CensusTopic| {
            let own_name = if it.name.starts_with('_') { Some(&it.name) } else { None };
            (own_name, it.replication_factor, it.placement.is_empty(), &it.properties)
        };
        self.last.take_if(|(last, _)| settings(last) != settings(topic));
        &self.last.get_or_insert_with(|| (topic, Rules::of(self.cluster, topic))).1
    }
}

impl Rules {
    pub(super) fn of(cluster: &Subject, topic: &CensusTopic) -> Self {
        let kafka = &cluster.scenario.cluster.kafka;
        Self {
            min_isr_by_leader: kafka
                .initial_brokers()
                .map(|broker| broker.id)
                .zip(cluster.min_isr_by_leader(topic))
                .collect(),
            highest_min_isr: cluster.min_isr_by_leader(topic).fold(1, usize::max),
            is_capped: kafka.has_strict_min_isr(),
            is_unclean: cluster.is_unclean(topic),
            elects_failed_replicas: kafka.is_kraft() && !kafka.kraft_release().rules().fails_over_log_dirs,
            constraints: placement::of_census_topic(kafka, topic).ok().flatten(),
        }
    }

    /// Returns whether all replicas of a partition are among the brokers that are `left`, and any one of them may fail.
    fn has_margin_among(&self, partition: &CensusPartition, left: &BTreeSet<BrokerId>) -> bool {
        let is_plain = self.constraints.is_none() && !partition.is_offline && partition.impaired.is_empty();
        is_plain
            && partition.moving_to.is_empty()
            && partition.replicas.iter().all(|id| left.contains(id))
            && partition.isr().count() > self.highest_min_isr
    }

    /// Returns the effective minimum; the highest, if the leader is unknown.
    fn min_isr(&self, leader: Option<BrokerId>, replicas: usize) -> usize {
        let own = leader.and_then(|leader| self.min_isr_by_leader.get(&leader));
        let configured = own.or_else(|| self.min_isr_by_leader.values().max()).copied().unwrap_or(1);
        if self.is_capped { configured.min(replicas) } else { configured }
    }

    /// Returns a partition with the observers in its ISR that its leader promotes in some stages, each of which is
    /// a set of running brokers.
    fn after_promotions<'a>(
        &self,
        partition: &'a CensusPartition,
        stages: &[BTreeSet<BrokerId>],
    ) -> Cow<'a, CensusPartition> {
        let mut partition = Cow::Borrowed(partition);
        let Some(constraints) = &self.constraints else { return partition };
        for running in stages {
            let members = Vec::from_iter(partition.isr().filter(|id| running.contains(id)));
            let leader = partition.current_leader().filter(|id| running.contains(id)).or(members.first().copied());
            let Some(leader) = leader else { break };
            let min_isr = self.min_isr(Some(leader), partition.replicas.len());
            let target = constraints.isr_target(min_isr, partition.by_kind().1.contains(&leader));

            let ready = partition.ready_observers().filter(|id| running.contains(id));
            let promoted = Vec::from_iter(ready.take(target.saturating_sub(members.len())));
            partition.to_mut().joined.extend(promoted);
        }
        partition
    }

    /// Returns the condition in which a partition settles while only the brokers for which `runs` is true are up.
    pub(super) fn condition(&self, partition: &CensusPartition, runs: &dyn Fn(BrokerId) -> bool) -> Condition {
        if partition.is_offline {
            return Condition::Offline;
        }

        // An unclean election takes any replica that has a log, however far behind it is.
        let is_electable = |id| runs(id) && partition.impairment_of(id) != Some(Impairment::FailedDirectory);
        let may_elect_failed = self.elects_failed_replicas && is_failed_replica_next(partition, runs);
        let runs = |id| runs(id) && partition.impairment_of(id).is_none();
        let mut isr = partition.isr().filter(|id| runs(*id));
        let members = isr.clone().count();
        let Some(leader) = partition.current_leader().filter(|id| runs(*id)).or_else(|| isr.next()) else {
            // An eligible replica has every committed record (KIP-966), but leads alone.
            return if partition.eligible.iter().any(|id| runs(*id)) {
                Condition::BelowMinIsr
            } else if self.is_unclean && partition.replicas.iter().copied().chain(partition.adding()).any(is_electable)
            {
                Condition::UncleanElection
            } else {
                Condition::Offline
            };
        };
        if may_elect_failed {
            return Condition::Offline;
        }

        let min_isr = self.min_isr(Some(leader), partition.replicas.len() + partition.adding().count());
        let leader_is_observer = partition.by_kind().1.contains(&leader);
        let target =
            self.constraints.as_ref().map_or(0, |constraints| constraints.isr_target(min_isr, leader_is_observer));
        let ready = partition.ready_observers().filter(|id| runs(*id)).count();
        if target.clamp(members, members + ready) < min_isr { Condition::BelowMinIsr } else { Condition::Available }
    }
}
