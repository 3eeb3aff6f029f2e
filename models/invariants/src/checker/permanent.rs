//! Permanent faults: which processes the liveness invariants ignore.

use std::sync::Arc;

use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::kafka::kraft::voters::Voters;
use faultline_types::kafka::start::Backlog;
use faultline_types::time::Instant;

use crate::checker::waivers::Waivers;
use crate::checker::{InvariantChecker, OBSERVER};
use crate::config::ProcessKind;
use crate::recovery::survivors::{Damage, Impairment, Survivors};

/// State of a cluster that has seen a permanent fault.
#[derive(Clone, Debug, Default)]
pub(super) struct Permanent {
    pub(super) survivors: Survivors,
    /// The voters of the ensemble or metadata quorum, including lost ones.
    pub(super) voters: Vec<ProcessId>,
    pub(super) has_quorum: bool,
}

/// Adds the effect of a permanent fault that leaves processes or links slow or unreliable.
pub fn impair(checker: &mut InvariantChecker, now: Instant, impairment: Impairment) {
    let processes = impairment.processes.iter().filter_map(|it| checker.replacements.known_as(*it)).collect();
    checker.permanent.get_or_insert_default().survivors.impair(Impairment { processes, ..impairment });
    checker.assess_survivors(now);
}

/// Returns the brokers and ZooKeeper servers that do not serve, and that a permanent fault of their own process, disk or
/// links excuses. They are not lost, because the fault alone does not show that: a broker with a second log directory
/// outlives a failed disk, and one behind a lossy link may keep its session.
///
/// Without a working quorum the list is empty, since the fault then explains the state of no single server.
pub fn disabled_servers(checker: &InvariantChecker, now: Instant) -> Vec<ProcessId> {
    let has_leader = checker.surviving_controllers() > 0 || checker.zk_quorum.is_led();
    if checker.permanent.is_none() || !has_leader {
        return Vec::new();
    }

    let views = checker.seen.views(now, OBSERVER);
    let waivers = Waivers::new(checker, now);
    let mut absent = [checker.all_registered.unregistered(views), checker.zk_quorum.not_serving(views)].concat();
    absent.retain(|server| waivers.is_disturbed(*server));
    absent
}

/// Like [`InvariantChecker::under_replicated_survivors`], but the [`disabled_servers`] may be missing from an ISR too.
pub fn under_replicated_without(checker: &InvariantChecker, now: Instant, disabled: &[ProcessId]) -> usize {
    let views = checker.seen.views(now, OBSERVER);
    let brokers = views.roster.brokers.iter().filter(|(_, process)| disabled.contains(process));
    checker.isr_full.count_without(&Vec::from_iter(brokers.map(|(id, _)| *id)), views)
}

/// Declares the clients that bootstrap from only some brokers. Such a client need not recover once all are gone.
pub fn restrict_bootstrap(checker: &mut InvariantChecker, lists: Vec<(ProcessId, Vec<BrokerId>)>) {
    checker.bootstrap = lists;
}

impl InvariantChecker {
    /// Marks the fault whose `FaultBegin` was just observed as permanent: no `FaultEnd` will follow.
    pub fn fault_is_permanent(&mut self, now: Instant) {
        self.deadline.fault_is_permanent(now);
    }

    /// Adds the effect of a permanent fault.
    pub fn add_damage(&mut self, now: Instant, damage: Damage) {
        let damage = match damage {
            Damage::Stopped(processes) => {
                Damage::Stopped(processes.into_iter().filter_map(|it| self.replacements.known_as(it)).collect())
            }
            other => other,
        };
        self.add_own_damage(now, damage);
    }

    /// Like [`Self::add_damage`], with replaced brokers named by their original processes.
    pub(super) fn add_own_damage(&mut self, now: Instant, damage: Damage) {
        self.permanent.get_or_insert_default().survivors.add(damage);
        self.assess_survivors(now);
    }

    /// Returns whether a permanent fault has stopped `process`, or partitioned it from the majority of the voters.
    pub fn is_lost(&self, process: ProcessId) -> bool {
        self.seen.roster.is_lost(process)
    }

    /// Returns the time by which the cluster must have noticed the last permanent fault. Invariants that pass before
    /// then do not show that the cluster has recovered.
    pub fn detection_deadline(&self) -> Instant {
        self.deadline.detection(&self.seen.roster.config)
    }

    /// Returns the number of active controllers that are not lost.
    pub fn surviving_controllers(&self) -> usize {
        self.one_controller.surviving(self.seen.views(Instant::ZERO, OBSERVER)).len()
    }

    /// Returns the number of partitions whose ISR differs from their surviving replicas.
    pub fn under_replicated_survivors(&self) -> usize {
        self.isr_full.count()
    }

    /// Records the data from before the run that a replica lacks. One that is stuck counts as lost.
    pub(super) fn on_backlog(
        &mut self,
        name: TopicPartition,
        backlog: Option<Backlog>,
        at: Instant,
        process: ProcessId,
    ) {
        let Some(broker) = self.seen.roster.node(process) else { return };
        let backlogs = &mut Arc::make_mut(&mut self.seen.roster).backlogs;
        match backlog {
            Some(backlog) => backlogs.insert((name, broker), backlog),
            None => backlogs.remove(&(name, broker)),
        };
        if let Some(partition) = self.seen.roster.partition(name) {
            self.isr_full.on_partition_state(partition, self.seen.views(at, OBSERVER));
        }
    }

    /// Recomputes the lost processes after a permanent fault, a restart or a change of voters.
    pub(super) fn assess_survivors(&mut self, now: Instant) {
        let is_kraft = self.is_kraft_in_charge();
        let Some(permanent) = &mut self.permanent else { return };
        let roster = &self.seen.roster;
        let voters_of = |is_kraft: bool| -> Vec<ProcessId> {
            let processes = (0..).map(ProcessId).zip(&roster.config.processes);
            let voters = processes.filter(|(_, process)| match process.kind {
                ProcessKind::ZooKeeper(_) => !is_kraft,
                ProcessKind::Controller(node) => is_kraft && self.quorum.is_voter(node),
                _ => false,
            });
            voters.map(|(id, _)| id).collect()
        };
        let voters = voters_of(is_kraft);
        let assessment = permanent.survivors.assess(&roster.config, &voters);
        // Until a migration is finalised, the cluster also needs the other majority, connected to the first.
        let needs_both = self.migration.as_ref().is_some_and(|it| it.needs_both_stores());
        let has_other = || {
            let others = voters_of(!is_kraft);
            others.iter().filter(|voter| !assessment.lost.contains(voter)).count() > others.len() / 2
        };
        // A change of voters takes effect before it commits, so it can leave the survivors without a majority. So can a
        // lost disk.
        let can_elect = |all: &[ProcessId]| {
            let has_lost_vote = |voter: &ProcessId| roster.node(*voter).is_some_and(|it| self.quorum.has_lost_vote(it));
            let mut voting = permanent.survivors.clone();
            voting.add(Damage::Stopped(all.iter().copied().filter(has_lost_vote).collect()));
            voting.assess(&roster.config, all).has_quorum
        };
        let processes_of = |pending: Voters| -> Vec<ProcessId> {
            let votes = |kind| matches!(kind, ProcessKind::Controller(node) if pending.of(node).is_some());
            let processes = (0..).map(ProcessId).zip(&roster.config.processes);
            processes.filter(|(_, process)| votes(process.kind)).map(|(id, _)| id).collect()
        };
        let has_pending_quorum =
            || can_elect(&voters) && self.quorum.pending_voters().all(|pending| can_elect(&processes_of(pending)));
        let has_quorum = assessment.has_quorum && (!is_kraft || has_pending_quorum());
        permanent.has_quorum = has_quorum && (!needs_both || has_other());
        permanent.voters = voters;
        Arc::make_mut(&mut self.seen.roster).lost = assessment.lost;
        let views = self.seen.views(now, OBSERVER);
        self.one_controller.on_change(views);
        for partition in 0..views.roster.config.partitions.len() {
            self.isr_full.on_partition_state(partition, views);
        }
    }
}
