//! The current state of one cluster, as far as a diagnosis needs it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::{BrokerId, HostId, ProcessId, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::{DownCause, FaultScope, Observation, Observed, ZkRole};
use faultline_types::time::{Instant, Span};

use super::Replication;
use crate::timeline::faults::ActiveFaults;
use crate::verdict::checker::min_isr;

/// Processes, connectivity, voters and partitions.
#[derive(Clone, Debug)]
pub(super) struct State {
    /// The scenario, seen from this cluster.
    pub(super) scenario: Arc<Scenario>,
    pub(super) deployment: Arc<Deployment>,
    pub(super) min_isr: usize,
    pub(super) now: Instant,
    /// End of the warm-up.
    pub(super) start: Instant,
    pub(super) absent: BTreeMap<ProcessId, Absence>,
    /// Running brokers with a failed log directory, and when it failed.
    pub(super) failed_dirs: BTreeMap<ProcessId, Instant>,
    pub(super) faults: ActiveFaults<ActiveFault>,
    /// The last time that a fault began or ended.
    pub(super) last_fault: Option<Instant>,
    /// Directed pairs of hosts between which no packet passes.
    blocked: BTreeSet<(HostId, HostId)>,
    pub(super) voters: Vec<ProcessId>,
    /// Voters that can no longer vote because they lost their disk (KIP-853).
    pub(super) without_vote: BTreeSet<ProcessId>,
    zookeeper_leader: Option<ProcessId>,
    /// The controller with the highest epoch, while it is active.
    pub(super) controller: Option<ProcessId>,
    controller_epoch: i32,
    pub(super) partitions: BTreeMap<TopicPartition, Partition>,
}

/// Reason why a process does not serve.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Absence {
    Killed,
    PowerLoss,
    Exited(Arc<str>),
    Paused,
    /// A broker that has restarted and has not registered yet.
    Starting,
}

#[derive(Clone, Debug)]
pub(super) struct ActiveFault {
    pub(super) kind: Arc<str>,
    pub(super) text: Arc<str>,
    pub(super) scope: FaultScope,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Partition {
    pub(super) replicas: BTreeSet<ProcessId>,
    /// The leader of the highest epoch, even if it has failed since.
    pub(super) leader: Option<ProcessId>,
    epoch: i32,
    /// The previous leader, and the moment at which it was replaced.
    pub(super) replaced: Option<(ProcessId, Instant)>,
    /// The ISR as that leader sees it, pending additions included.
    pub(super) isr: Vec<ProcessId>,
    /// Producers whose last write was rejected with INVALID_TIMESTAMP.
    pub(super) rejects_timestamps_of: BTreeSet<ProcessId>,
    under_replicated: LongestStreak,
    under_min_isr: LongestStreak,
}

/// The longest uninterrupted time for which a condition held.
#[derive(Clone, Copy, Debug, Default)]
struct LongestStreak {
    since: Option<Instant>,
    longest: Span,
}

impl LongestStreak {
    fn set(&mut self, holds: bool, now: Instant) {
        self.longest = self.longest(now);
        self.since = holds.then(|| self.since.unwrap_or(now));
    }

    fn longest(self, now: Instant) -> Span {
        self.longest.max(self.since.map_or(Span::ZERO, |since| now - since))
    }
}

impl ActiveFault {
    /// Whether the fault stops all traffic on its links for its whole duration.
    pub(super) fn blocks(&self) -> bool {
        (self.scope.silent && &*self.kind != "flap") || matches!(&*self.kind, "refuse" | "route-lost")
    }
}

impl State {
    pub(super) fn new(scenario: Arc<Scenario>, deployment: Arc<Deployment>, start: Instant) -> Self {
        let initial = scenario.cluster.kafka.quorum.as_ref().and_then(|quorum| quorum.initial.as_ref());
        let controllers = deployment.controllers().filter(|(id, _)| initial.is_none_or(|ids| ids.contains(id)));
        let zookeepers = deployment.zookeepers().map(|(_, process)| process);
        Self {
            voters: zookeepers.chain(controllers.map(|(_, process)| process)).collect(),
            min_isr: min_isr(&scenario) as usize,
            scenario,
            deployment,
            now: Instant::ZERO,
            start,
            absent: BTreeMap::new(),
            failed_dirs: BTreeMap::new(),
            faults: ActiveFaults::default(),
            last_fault: None,
            blocked: BTreeSet::new(),
            without_vote: BTreeSet::new(),
            zookeeper_leader: None,
            controller: None,
            controller_epoch: -1,
            partitions: BTreeMap::new(),
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        self.now = seen.at;
        let process = seen.process;
        match &seen.what {
            Observation::FaultBegin { fault, name, text, scope } => {
                let active = ActiveFault { kind: name.clone(), text: text.clone(), scope: (**scope).clone() };
                self.faults.begin(*fault, active);
                self.on_faults_changed();
            }
            Observation::FaultEnd { fault } => {
                self.faults.end(*fault);
                self.on_faults_changed();
            }
            Observation::Down { cause, .. } => self.on_down(process, cause),
            Observation::Pause => _ = self.absent.insert(process, Absence::Paused),
            Observation::Up if seen.incarnation > 1 && self.is_broker(process) => {
                self.absent.insert(process, Absence::Starting);
            }
            Observation::Up | Observation::Resume | Observation::Registered { .. } => _ = self.absent.remove(&process),
            Observation::ZkRole { role: ZkRole::Leading, .. } => self.zookeeper_leader = Some(process),
            Observation::ZkRole { .. } => _ = self.zookeeper_leader.take_if(|leader| *leader == process),
            Observation::ControllerBegin { epoch } if *epoch >= self.controller_epoch => {
                (self.controller, self.controller_epoch) = (Some(process), *epoch);
            }
            Observation::ActiveController { active: false } => _ = self.controller.take_if(|it| *it == process),
            Observation::QuorumDiskReplaced { votes: false } => _ = self.without_vote.insert(process),
            Observation::MetadataCommitted { records, .. } => {
                if let Some(voters) = records.iter().rev().find_map(|record| record.voters()) {
                    self.on_voters(&voters.iter().map(|voter| voter.node).collect::<Vec<_>>());
                }
            }
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                let known = self.partitions.entry(*partition).or_default();
                if *leader_epoch >= known.epoch {
                    known.epoch = *leader_epoch;
                    let previous = known.leader.replace(process).filter(|previous| *previous != process);
                    known.replaced = previous.map(|previous| (previous, seen.at)).or(known.replaced);
                }
            }
            Observation::SendFail { partition, error: ErrorCode::InvalidTimestamp, .. } => {
                self.partitions.entry(*partition).or_default().rejects_timestamps_of.insert(process);
            }
            Observation::SendOk { partition, .. } => {
                if let Some(known) = self.partitions.get_mut(partition) {
                    known.rejects_timestamps_of.remove(&process);
                }
            }
            Observation::LogDirOffline { .. } => _ = self.failed_dirs.insert(process, seen.at),
            Observation::IsrLocal { partition, leader_epoch, isr, maximal_isr, .. } => {
                self.on_isr(*partition, *leader_epoch, isr.len(), maximal_isr);
            }
            _ => {}
        }
    }

    /// `replica.lag.time.max.ms`.
    pub(super) fn replica_lag(&self) -> Span {
        Span::from_ms(
            self.scenario.cluster.kafka.brokers.first().map_or(0, |it| it.config.replica_lag_time_max_ms).into(),
        )
    }

    fn on_faults_changed(&mut self) {
        self.last_fault = Some(self.now);
        let blocking = self.faults.values().filter(|fault| fault.blocks());
        self.blocked = blocking.flat_map(|fault| fault.scope.links.iter().copied()).collect();
    }

    fn on_down(&mut self, process: ProcessId, cause: &DownCause) {
        let absence = match cause {
            DownCause::Killed | DownCause::DiskLost => Absence::Killed,
            DownCause::HostCrash => Absence::PowerLoss,
            DownCause::Exited(reason) => Absence::Exited(reason.clone()),
        };
        self.absent.insert(process, absence);
        self.failed_dirs.remove(&process);
        self.zookeeper_leader.take_if(|leader| *leader == process);
        self.controller.take_if(|controller| *controller == process);
    }

    fn on_voters(&mut self, ids: &[BrokerId]) {
        let voters = self.deployment.controllers().filter(|(id, _)| ids.contains(id));
        self.voters = voters.map(|(_, process)| process).collect();
        // Forget removed voters: if one is added again, it votes with its new disk.
        self.without_vote.retain(|voter| self.voters.contains(voter));
    }

    fn on_isr(&mut self, partition: TopicPartition, epoch: i32, committed: usize, maximal: &[BrokerId]) {
        let known = self.partitions.entry(partition).or_default();
        if epoch < known.epoch {
            return;
        }
        known.isr = maximal.iter().filter_map(|broker| self.deployment.broker(*broker)).collect();
        // A partition starts with all its replicas in sync, and replicas are never reassigned.
        known.replicas.extend(&known.isr);
        let now = self.now.max(self.start);
        known.under_replicated.set(committed < known.replicas.len(), now);
        known.under_min_isr.set(committed < self.min_isr, now);
    }

    /// Replication health of the workload's partitions up to `now`.
    pub(super) fn replication(&self, now: Instant) -> Replication {
        let tally = |spell: fn(&Partition) -> LongestStreak| {
            let partitions = self.scenario.workload.all_partitions().filter_map(|id| self.partitions.get(&id));
            let spells = partitions.map(|it| spell(it).longest(now)).filter(|longest| *longest > Span::ZERO);
            spells.fold((0, Span::ZERO), |(count, max), longest| (count + 1, max.max(longest)))
        };
        let (under_replicated, under_replicated_max) = tally(|partition| partition.under_replicated);
        let (under_min_isr, under_min_isr_max) = tally(|partition| partition.under_min_isr);
        Replication { under_replicated, under_replicated_max, under_min_isr, under_min_isr_max }
    }

    pub(super) fn is_kraft(&self) -> bool {
        self.scenario.cluster.kafka.quorum.is_some()
    }

    fn is_broker(&self, process: ProcessId) -> bool {
        self.deployment.process(process).is_some_and(|it| matches!(it.kind, ProcessKind::Broker { .. }))
    }

    pub(super) fn is_running(&self, process: ProcessId) -> bool {
        !self.absent.contains_key(&process)
    }

    pub(super) fn host(&self, process: ProcessId) -> HostId {
        self.deployment.process(process).map(|it| it.host).unwrap_or_default()
    }

    pub(super) fn name(&self, process: ProcessId) -> &str {
        self.deployment.name(process)
    }

    pub(super) fn site(&self, process: ProcessId) -> &str {
        self.scenario.topology.site_name_of(self.host(process))
    }

    /// Whether both processes are running and packets pass in both directions, as TCP needs.
    pub(super) fn reaches(&self, a: ProcessId, b: ProcessId) -> bool {
        let (from, to) = (self.host(a), self.host(b));
        let is_blocked = self.blocked.contains(&(from, to)) || self.blocked.contains(&(to, from));
        self.is_running(a) && self.is_running(b) && !is_blocked
    }

    pub(super) fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    /// Votes that a voter can collect, its own included.
    pub(super) fn votes(&self, voter: ProcessId) -> usize {
        let votes = |other: &&ProcessId| !self.without_vote.contains(other) && self.reaches(voter, **other);
        self.voters.iter().filter(votes).count()
    }

    /// The leader of the metadata quorum or the ensemble, if it still reaches a majority.
    pub(super) fn quorum_leader(&self) -> Option<ProcessId> {
        let leader = if self.is_kraft() { self.controller } else { self.zookeeper_leader };
        leader.filter(|leader| self.votes(*leader) >= self.majority())
    }

    /// Voters through which a broker can keep its session, now or after an election. Empty without a quorum.
    pub(super) fn session_servers(&self) -> Vec<ProcessId> {
        let electable = self.voters.iter().copied().filter(|voter| self.votes(*voter) >= self.majority());
        let leaders: Vec<ProcessId> = self.quorum_leader().map_or_else(|| electable.collect(), |leader| vec![leader]);
        if self.is_kraft() {
            return leaders;
        }
        // A ZooKeeper follower forwards to its leader; a KRaft broker talks to the active controller only.
        let follows = |voter: &ProcessId| leaders.iter().any(|leader| self.reaches(*voter, *leader));
        self.voters.iter().copied().filter(follows).collect()
    }

    /// Returns an active fault that degrades one of `processes`, or the traffic among them, without blocking that
    /// traffic.
    pub(super) fn disturbance(&self, processes: &[ProcessId]) -> Option<&ActiveFault> {
        let hosts: Vec<HostId> = processes.iter().map(|process| self.host(*process)).collect();
        let touches = |scope: &FaultScope| {
            let running = |process: &ProcessId| self.is_running(*process);
            let direct =
                |process: &ProcessId| scope.processes.contains(process) || scope.hosts.contains(&self.host(*process));
            processes.iter().any(|process| running(process) && direct(process))
                || scope.links.iter().any(|(from, to)| hosts.contains(from) && hosts.contains(to))
        };
        self.faults.values().find(|fault| !fault.blocks() && touches(&fault.scope))
    }
}
