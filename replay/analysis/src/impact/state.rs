//! The current state of one cluster, as far as a diagnosis needs it.

use std::borrow::Cow;
use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::start::coordinators::own_min_isr;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, FaultId, Group, HostId, MemberId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::config::{Acks, ProducerConfig};
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::kafka::group::offsets_partition;
use faultline_types::kafka::migration::MigrationEvent;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::{
    DownCause, FaultClass, GroupState, Observation, Observed, RemovalReason, StepClass, ZkRole,
};
use faultline_types::process::TERMINATED;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::{Connection, Facts};

use super::Replication;
use super::faults::{self, Fault, Faults};
use super::harm::{FaultLog, PartitionLog};
use super::migration::Migration;
use super::obstacle::Obstacle;
use super::operations::{Identity, Operations, StepName};
use super::sizes::SizeLog;
use super::timeouts::Timeouts;
use crate::checks::ensembles::Ensembles;
use crate::timeline::metadata::{Change, is_step};
use crate::timeline::migration::Succession;
use crate::timeline::topics::TopicNames;

/// Processes, connectivity, voters and partitions.
#[derive(Clone, Debug)]
pub(super) struct State {
    /// The scenario, seen from this cluster.
    pub(super) scenario: Arc<Scenario>,
    pub(super) deployment: Arc<Deployment>,
    pub(super) topics: TopicNames,
    pub(super) operations: Operations,
    pub(super) sizes: SizeLog,
    pub(super) preset: faultline_types::kafka::start::Preset,
    /// The process that registered last under each broker's id.
    brokers: ChunkedMap<BrokerId, ProcessId>,
    /// Brokers that wait for a step to add them.
    standby: ChunkedSet<ProcessId>,
    /// The smallest `min.insync.replicas` in the brokers' initial files.
    initial_min_isr: usize,
    has_strict_min_isr: bool,
    /// Partitions that steps added.
    added: ChunkedSet<TopicPartition>,
    /// The added partitions that a group has assigned to a member.
    discovered: ChunkedSet<(TopicPartition, Group)>,
    pub(super) now: Instant,
    /// End of the warm-up.
    pub(super) start: Instant,
    pub(super) absent: ChunkedMap<ProcessId, Absence>,
    /// The first time that each committed offset expired.
    pub(super) expired_offsets: ChunkedMap<(Group, TopicPartition), Instant>,
    /// Running brokers with a failed log directory, and the fault that made it fail.
    pub(super) failed_dirs: ChunkedMap<ProcessId, Option<FaultId>>,
    pub(super) faults: Faults,
    pub(super) timeouts: Timeouts,
    /// Whether the models have answered an inspection. Real hosts report neither their waits nor their timeouts.
    pub(super) is_simulated: bool,
    /// Whether the processes are Kafka's own programs, which do not say what they wait for.
    pub(super) is_whole: bool,
    /// The last time that a fault began or ended.
    pub(super) last_fault: Option<Instant>,
    pub(super) voters: Vec<ProcessId>,
    /// Voters that can no longer vote because they lost their disk (KIP-853).
    pub(super) without_vote: ChunkedSet<ProcessId>,
    zookeeper_leader: Option<ProcessId>,
    /// The controller with the highest epoch, while it is active.
    pub(super) controller: Option<ProcessId>,
    /// The same, even if it is no longer active.
    pub(super) last_controller: Option<ProcessId>,
    /// Its predecessor.
    pub(super) former_controller: Option<ProcessId>,
    /// The times at which a controller was elected.
    pub(super) controller_elections: Vec<Instant>,
    /// The times at which a coordinator removed a member that had not left.
    pub(super) member_expiries: Vec<Instant>,
    /// The brokers that have exited by themselves and have not served since, with their last reason.
    pub(super) exits: ChunkedMap<ProcessId, Arc<str>>,
    pub(super) ensembles: Ensembles,
    succession: Succession,
    /// Present if the cluster migrates from ZooKeeper to KRaft.
    pub(super) migration: Option<Box<Migration>>,
    /// The time of each producer's last acknowledgement from each leader.
    pub(super) last_acks: ChunkedMap<(ProcessId, ProcessId), Instant>,
    /// MirrorMaker workers with a failed task, and its error.
    pub(super) failed_tasks: ChunkedMap<ProcessId, ErrorCode>,
    /// MirrorMaker workers that withhold the tasks of a departed one.
    pub(super) withholding: ChunkedSet<ProcessId>,
    /// The fault behind each harmed session at the last inspection. Facts are not available when an observation
    /// arrives.
    pub(super) harmed_sessions: ChunkedMap<ProcessId, FaultId>,
    /// Groups that are in a rebalance.
    pub(super) rebalancing: ChunkedSet<Group>,
    /// The process behind each member that has had an assignment.
    pub(super) member_processes: ChunkedMap<MemberId, ProcessId>,
    pub(super) partitions: ChunkedMap<TopicPartition, Partition>,
    /// The partitions' outages, for the record of harm.
    pub(super) service: PartitionLog,
    pub(super) fault_log: FaultLog,
    /// The `acks` of each real client's latest record.
    pub(super) real_acks: ChunkedMap<ProcessId, Acks>,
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
    /// A roll has stopped the broker, and it has not registered again yet.
    Rolled(StepName),
    /// A step has killed the broker to start it with an empty disk.
    Replaced(StepName),
    Removed(StepName),
}

/// The number of in-sync replicas that `acks=all` needs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MinIsr {
    pub(super) value: usize,
    /// The step that set it, if it differs from the initial value.
    pub(super) step: Option<StepName>,
    pub(super) level: Level,
}

/// The place where `min.insync.replicas` is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    Topic,
    Cluster,
    /// `transaction.state.log.min.isr`.
    TransactionLog,
}

/// A period in which a partition acknowledged writes with fewer copies than its initial `min.insync.replicas`.
#[derive(Clone, Debug)]
pub(super) struct Lowered {
    pub(super) from: Instant,
    pub(super) until: Instant,
    pub(super) initial: usize,
    pub(super) step: StepName,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Partition {
    pub(super) replicas: ChunkedSet<ProcessId>,
    /// The leader of the highest epoch, even if it has failed since.
    pub(super) leader: Option<ProcessId>,
    pub(super) epoch: i32,
    /// The previous leader, and the moment at which it was replaced.
    pub(super) replaced: Option<(ProcessId, Instant)>,
    /// The ISR as that leader sees it, pending additions included.
    pub(super) isr: Vec<ProcessId>,
    /// Each leader that was replaced, with the time.
    pub(super) elections: Vec<(ProcessId, Instant)>,
    /// Each replica that left the ISR, with the time.
    pub(super) isr_exits: Vec<(ProcessId, Instant)>,
    /// The producers whose last write was rejected for its timestamp or its size, with the error.
    pub(super) rejections: ChunkedMap<ProcessId, ErrorCode>,
    /// The effect of a step that keeps the partition from electing a leader.
    pub(super) obstacle: Option<Obstacle>,
    pub(super) lowered: Vec<Lowered>,
    /// Size of the ISR without pending additions; `None` before the first report and while the topic is deleted.
    committed: Option<usize>,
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

impl State {
    pub(super) fn new(scenario: Arc<Scenario>, deployment: Arc<Deployment>, start: Instant) -> Self {
        let initial = scenario.cluster.kafka.quorum.as_ref().and_then(|quorum| quorum.initial.as_ref());
        let controllers = deployment.controllers().filter(|(id, _)| initial.is_none_or(|ids| ids.contains(id)));
        let zookeepers = deployment.zookeepers().map(|(_, process)| process);
        let migrates = scenario.cluster.kafka.migrates();
        let standby = scenario.cluster.kafka.brokers.iter().filter(|broker| broker.stands_by);
        let is_whole = faultline_scenario::extras::whole_kafka(&scenario.cluster.kafka).is_some();
        Self {
            voters: zookeepers.chain(controllers.map(|(_, process)| process).filter(|_| !migrates)).collect(),
            migration: migrates.then(Box::default),
            topics: TopicNames::of(&scenario),
            fault_log: FaultLog::new(&scenario),
            operations: Operations::default(),
            sizes: SizeLog::default(),
            preset: faultline_scenario::start::preset(&scenario),
            brokers: deployment.brokers().collect(),
            standby: standby.filter_map(|broker| deployment.broker(broker.id)).collect(),
            initial_min_isr: scenario.cluster.kafka.min_isr(u32::MAX) as usize,
            has_strict_min_isr: scenario.cluster.kafka.has_strict_min_isr(),
            added: ChunkedSet::new(),
            discovered: ChunkedSet::new(),
            scenario,
            deployment,
            now: Instant::ZERO,
            start,
            absent: ChunkedMap::new(),
            expired_offsets: ChunkedMap::new(),
            failed_dirs: ChunkedMap::new(),
            faults: Faults::default(),
            timeouts: Timeouts::default(),
            is_simulated: false,
            is_whole,
            last_fault: None,
            last_controller: None,
            former_controller: None,
            harmed_sessions: ChunkedMap::new(),
            last_acks: ChunkedMap::new(),
            failed_tasks: ChunkedMap::new(),
            withholding: ChunkedSet::new(),
            rebalancing: ChunkedSet::new(),
            member_processes: ChunkedMap::new(),
            without_vote: ChunkedSet::new(),
            zookeeper_leader: None,
            controller: None,
            controller_elections: Vec::new(),
            member_expiries: Vec::new(),
            exits: ChunkedMap::new(),
            ensembles: Ensembles::default(),
            succession: Succession::default(),
            partitions: ChunkedMap::new(),
            service: PartitionLog::new(start),
            real_acks: ChunkedMap::new(),
        }
    }

    /// Handles an observation, and returns the changes that steps made to the stored metadata with it.
    pub(super) fn observe(&mut self, seen: &Observed) -> Vec<Change> {
        self.now = seen.at;
        self.faults.advance(seen.at);
        SizeLog::observe(self, seen);
        FaultLog::observe(self, seen);
        let changes = self.operations.observe(seen, &self.scenario.cluster.kafka);
        changes.iter().for_each(|change| self.on_change(change));
        if self.ensembles.observe(seen) {
            for (id, (epoch, leader)) in self.ensembles.leaders() {
                let known = self.partitions.entry(id).or_default();
                known.epoch = epoch;
                known.leader = Some(leader);
                if !self.absent.contains_key(&leader) {
                    self.service.on_leader(id, leader, seen.at);
                }
            }
        }
        if !self.operations.metadata.is_obsolete(seen) && !self.is_of_other_ensemble(seen) {
            self.update(seen);
        }
        changes
    }

    /// Returns whether an observation concerns only a ZooKeeper ensemble that does not count.
    fn is_of_other_ensemble(&self, seen: &Observed) -> bool {
        match seen.what {
            Observation::LeaderBegin { partition, leader_epoch, .. }
            | Observation::IsrLocal { partition, leader_epoch, .. } => {
                self.ensembles.is_foreign_leader(partition, leader_epoch, seen.process)
            }
            Observation::ZkRole { role: ZkRole::Leading, .. } => self.ensembles.is_foreign_server(seen.process),
            _ => false,
        }
    }

    fn update(&mut self, seen: &Observed) {
        let process = seen.process;
        self.migration.iter_mut().for_each(|migration| migration.observe(seen));
        self.timeouts.observe(seen, &self.brokers);
        if self.succession.observe(seen) {
            self.on_elected(process);
        }
        if matches!(seen.what, Observation::Pause | Observation::Resume) && self.is_broker(process) {
            self.service.on_pause(process, matches!(seen.what, Observation::Pause), self.now);
        }
        match &seen.what {
            Observation::Migration { event: MigrationEvent::QuorumRemoved } => {
                self.partitions.values_mut().for_each(|known| known.epoch = -1);
            }
            Observation::FaultBegin { name, .. } if is_step(name) => self.last_fault = Some(self.now),
            Observation::FaultBegin { fault, name, text, scope } => {
                let active = Fault {
                    began: self.now,
                    class: FaultClass::of(name),
                    text: text.clone(),
                    scope: (**scope).clone(),
                };
                self.fault_log.begin(*fault, active.class, scope, &self.deployment.processes, self.now);
                self.faults.begin(*fault, active, &self.deployment);
                self.last_fault = Some(self.now);
            }
            Observation::FaultEnd { fault } => {
                self.faults.end(*fault, self.now);
                self.fault_log.end(*fault, self.now);
                self.last_fault = Some(self.now);
            }
            Observation::Down { cause, .. } => self.on_down(process, cause),
            Observation::Pause => self.stop(process, Absence::Paused, self.acting_fault(&[FaultClass::Pause], process)),
            Observation::Up if matches!(self.absent.get(&process), Some(Absence::Rolled(_) | Absence::Replaced(_))) => {
            }
            Observation::Up if seen.incarnation > 1 && self.is_broker(process) => {
                self.absent.insert(process, Absence::Starting);
            }
            Observation::Up | Observation::Resume => self.resume(process),
            Observation::Registered { broker, .. } => self.on_registered(*broker, process),
            Observation::BrokerAdded => _ = self.standby.remove(&process),
            Observation::ConfigsApplied { .. } => {
                let led = self.partitions.iter().filter(|(_, known)| known.leader == Some(process));
                led.map(|(id, _)| *id).collect::<Vec<_>>().into_iter().for_each(|id| self.measure(id));
            }
            Observation::ZkRole { role: ZkRole::Leading, .. } => self.zookeeper_leader = Some(process),
            Observation::ZkRole { .. } => _ = self.zookeeper_leader.take_if(|leader| *leader == process),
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
                    if known.replicas.contains(&process) {
                        known.obstacle = None;
                    }
                    let previous = known.leader.replace(process).filter(|previous| *previous != process);
                    if let Some(previous) = previous {
                        known.elections.push((previous, seen.at));
                    }
                    known.replaced = previous.map(|previous| (previous, seen.at)).or(known.replaced);
                    self.service.on_leader(*partition, process, seen.at);
                }
            }
            Observation::LeaderEnd { partition, .. } => self.service.on_resignation(*partition, process, seen.at),
            Observation::SendFail {
                partition,
                error:
                    error @ (ErrorCode::InvalidTimestamp | ErrorCode::MessageTooLarge | ErrorCode::RecordListTooLarge),
                ..
            }
            // A real producer cannot rule out that an earlier attempt was appended.
            | Observation::SendUnknown { partition, error: error @ ErrorCode::InvalidTimestamp, .. } => {
                self.partitions.entry(*partition).or_default().rejections.insert(process, *error);
            }
            Observation::SendOk { partition, .. } => {
                if let Some(known) = self.partitions.get_mut(partition) {
                    known.rejections.remove(&process);
                    self.last_acks.extend(known.leader.map(|leader| ((process, leader), seen.at)));
                }
            }
            Observation::Send { acks, .. } if self.is_application(process) => _ = self.real_acks.insert(process, *acks),
            Observation::OffsetsExpired { expired } => {
                for (partition, _) in &expired.offsets {
                    self.expired_offsets.entry((expired.group.clone(), *partition)).or_insert(seen.at);
                }
            }
            Observation::LogDirOffline { .. } => {
                self.failed_dirs.insert(process, self.acting_fault(&[FaultClass::DiskErrors], process));
            }
            Observation::MirrorTaskFailed { error, .. } => _ = self.failed_tasks.insert(process, *error),
            // An operator restarts all failed tasks of a worker together.
            Observation::MirrorBegins { .. } if self.restarts_tasks(process) => _ = self.failed_tasks.remove(&process),
            Observation::MirrorTasks { held_back: Some(_), .. } => _ = self.withholding.insert(process),
            Observation::MirrorTasks { .. } => _ = self.withholding.remove(&process),
            Observation::MemberRemoved { reason, .. } if *reason != RemovalReason::Left => {
                self.member_expiries.push(seen.at);
            }
            Observation::Assigned { group, member, partitions, .. } => {
                self.member_processes.insert(*member, process);
                for partition in partitions.iter().filter(|partition| self.added.contains(partition)) {
                    self.discovered.insert((*partition, group.clone()));
                }
            }
            Observation::GroupState { group, state: GroupState::Stable | GroupState::Empty, .. } => {
                self.rebalancing.remove(group);
            }
            Observation::GroupState { group, .. } => _ = self.rebalancing.insert(group.clone()),
            Observation::IsrChange { partition, leader_epoch, isr } => self.on_proposal(*partition, *leader_epoch, isr),
            Observation::IsrLocal { partition, leader_epoch, isr, maximal_isr, .. } => {
                self.on_isr(*partition, *leader_epoch, isr, maximal_isr);
            }
            _ => {}
        }
    }

    /// Returns whether a process stands for a real client.
    pub(super) fn is_application(&self, process: ProcessId) -> bool {
        self.deployment
            .process(process)
            .is_some_and(|it| matches!(it.kind, ProcessKind::Application | ProcessKind::Guest(_)))
    }

    /// Returns the configuration of a modelled producer, or of a transform's producer.
    pub(super) fn producer_config(&self, process: ProcessId) -> Option<&ProducerConfig> {
        match &self.deployment.process(process)?.kind {
            ProcessKind::Producer { config, .. } => Some(config),
            ProcessKind::Consumer { transform, .. } => Some(&transform.as_ref()?.producer),
            _ => None,
        }
    }

    /// `replica.lag.time.max.ms`.
    pub(super) fn replica_lag(&self) -> Span {
        Span::from_ms(
            self.scenario.cluster.kafka.brokers.first().map_or(0, |it| it.config.replica_lag_time_max_ms).into(),
        )
    }

    /// The timeout after which a silent broker is fenced.
    pub(super) fn session_timeout(&self) -> Span {
        let kafka = &self.scenario.cluster.kafka;
        let of_brokers = || kafka.brokers.iter().map(|it| it.config.zookeeper_session_timeout_ms).max().unwrap_or(0);
        Span::from_ms(
            kafka
                .quorum
                .as_ref()
                .filter(|_| self.is_kraft())
                .map_or_else(of_brokers, |it| it.config.session_timeout_ms)
                .into(),
        )
    }

    /// The shorter of the two timeouts after which a silent follower leaves the ISR.
    pub(super) fn reaction_time(&self) -> Span {
        self.session_timeout().min(self.replica_lag())
    }

    pub(super) fn acks(&self, producer: ProcessId) -> Acks {
        let real = self.real_acks.get(&producer).copied();
        self.producer_config(producer).map(|config| config.acks).or(real).unwrap_or(Acks::All)
    }

    /// Returns the group of a modelled consumer.
    pub(super) fn group_of(&self, consumer: ProcessId) -> Option<&Group> {
        match &self.deployment.process(consumer)?.kind {
            ProcessKind::Consumer { group, .. } => group.as_ref(),
            _ => None,
        }
    }

    pub(super) fn members_of(&self, group: &Group) -> impl Iterator<Item = ProcessId> {
        self.deployment.own().map(|process| process.id).filter(move |id| self.group_of(*id) == Some(group))
    }

    /// Returns a group's partition of `__consumer_offsets`.
    pub(super) fn offsets_partition(&self, group: &Group) -> TopicPartition {
        let brokers = &self.scenario.cluster.kafka.brokers;
        offsets_partition(group, brokers.first().map_or(1, |it| it.config.offsets_topic_num_partitions))
    }

    pub(super) fn acting_fault(&self, classes: &[FaultClass], process: ProcessId) -> Option<FaultId> {
        self.faults.acting(classes, process, self.host(process), self.now)
    }

    fn stop(&mut self, process: ProcessId, absence: Absence, fault: Option<FaultId>) {
        self.faults.stop(process, absence.clone(), fault);
        self.absent.insert(process, absence);
    }

    fn resume(&mut self, process: ProcessId) {
        self.faults.resume(process, self.now);
        self.absent.remove(&process);
        self.exits.remove(&process);
    }

    fn on_down(&mut self, process: ProcessId, cause: &DownCause) {
        let of_dir = self.failed_dirs.remove(&process).flatten();
        let fault = self.acting_fault(faults::classes_behind(cause), process);
        let by_step = match cause {
            _ if !self.is_broker(process) => None,
            _ if self.operations.removed.contains_key(&process) => {
                self.operations.removed.get(&process).cloned().map(Absence::Removed)
            }
            _ if fault.is_some() => None,
            DownCause::DiskLost => self.operations.running(&[StepClass::ReplaceBroker]).map(Absence::Replaced),
            DownCause::Exited(reason) if &**reason == TERMINATED => self.operations.roll().map(Absence::Rolled),
            _ => None,
        };
        let absence = by_step.unwrap_or_else(|| match cause {
            DownCause::Killed | DownCause::DiskLost => Absence::Killed,
            DownCause::HostCrash => Absence::PowerLoss,
            DownCause::Exited(reason) => Absence::Exited(reason.clone()),
        });
        match &absence {
            Absence::Exited(reason) if &**reason != TERMINATED && self.is_broker(process) => {
                self.exits.insert(process, reason.clone());
            }
            _ => _ = self.exits.remove(&process),
        }
        if self.is_broker(process) {
            let is_planned = matches!(absence, Absence::Rolled(_)) || self.faults.ends_with_stop(&fault);
            self.service.on_down(process, is_planned, self.now);
        }
        self.stop(process, absence, fault.or(of_dir));
        self.failed_tasks.remove(&process);
        self.withholding.remove(&process);
        self.zookeeper_leader.take_if(|leader| *leader == process);
        self.controller.take_if(|controller| *controller == process);
    }

    fn on_elected(&mut self, controller: ProcessId) {
        self.controller_elections.push(self.now);
        if self.last_controller != Some(controller) {
            self.former_controller = self.last_controller;
        }
        (self.controller, self.last_controller) = (Some(controller), Some(controller));
        if let Some(migration) = self.migration.as_mut().filter(|it| it.is_kraft() != self.succession.is_kraft()) {
            migration.switches.push(self.now);
            self.voters = match self.is_kraft() {
                true => self.deployment.controllers().map(|(_, process)| process).collect(),
                false => self.deployment.zookeepers().map(|(_, process)| process).collect(),
            };
        }
    }

    fn on_voters(&mut self, ids: &[BrokerId]) {
        let voters = self.deployment.controllers().filter(|(id, _)| ids.contains(id));
        self.voters = voters.map(|(_, process)| process).collect();
        // Forget removed voters: if one is added again, it votes with its new disk.
        self.without_vote.retain(|voter| self.voters.contains(voter));
    }

    fn on_proposal(&mut self, partition: TopicPartition, epoch: i32, proposed: &[BrokerId]) {
        let Some(known) = self.partitions.get(&partition).filter(|known| epoch >= known.epoch) else { return };
        for member in &known.isr {
            if processes(&self.brokers, proposed).all(|kept| kept != *member) {
                self.timeouts.on_shrink(partition, *member, self.now);
            }
        }
    }

    fn on_isr(&mut self, partition: TopicPartition, epoch: i32, committed: &[BrokerId], maximal: &[BrokerId]) {
        let known = self.partitions.entry(partition).or_default();
        if epoch < known.epoch {
            return;
        }
        let isr: Vec<ProcessId> = processes(&self.brokers, maximal).collect();
        for replica in known.isr.iter().filter(|replica| !isr.contains(replica)) {
            known.isr_exits.push((*replica, self.now));
        }
        known.isr = isr;
        known.committed = Some(committed.len());
        self.service.on_isr(partition, processes(&self.brokers, committed), self.now);
        // Any other partition starts with all its replicas in sync, and only steps change its assignment.
        let is_preset =
            self.preset.constraints(partition.topic).is_some() || self.preset.partition(partition).is_some();
        let metadata = &self.operations.metadata;
        match if is_preset { metadata.stored_assignment(partition) } else { metadata.assignment(partition) } {
            Some(assignment) => known.replicas = processes(&self.brokers, &assignment.replicas).collect(),
            None => known.replicas.extend(&known.isr),
        }
        self.measure(partition);
    }

    /// Compares a partition's ISR with its replication factor and its min ISR, after one of them has changed.
    fn measure(&mut self, id: TopicPartition) {
        let now = self.now.max(self.start);
        let min_isr = self.min_isr(id);
        let initial = self.initial_min_isr(id);
        let factor = self.operations.metadata.replication_factor(id);
        let Some(known) = self.partitions.get_mut(&id) else { return };
        let is_below = |size: usize| known.committed.is_some_and(|committed| committed < size);
        let is_under = is_below(self.preset.synchronous_count(id.topic, factor.unwrap_or(known.replicas.len())));
        let is_refusing = is_below(min_isr.value);
        let lowered_by = min_isr.step.filter(|_| is_below(initial) && !is_refusing);
        known.under_replicated.set(is_under, now);
        known.under_min_isr.set(is_refusing, now);
        if known.committed.is_some() {
            self.service.on_min_isr(id, is_refusing, self.now);
        }
        match (known.lowered.last_mut().filter(|period| period.until == Instant::MAX), lowered_by) {
            (Some(period), None) => period.until = now,
            (None, Some(step)) => known.lowered.push(Lowered { from: now, until: Instant::MAX, initial, step }),
            _ => {}
        }
    }

    /// Lets a replacement process take the place of the broker's previous one.
    fn on_registered(&mut self, broker: BrokerId, process: ProcessId) {
        self.resume(process);
        self.service.on_return(process);
        let Some(old) = self.brokers.insert(broker, process).filter(|old| *old != process) else { return };
        for known in self.partitions.values_mut() {
            if known.replicas.remove(&old) {
                known.replicas.insert(process);
            }
            known.isr.iter_mut().filter(|member| **member == old).for_each(|member| *member = process);
        }
    }

    fn on_change(&mut self, change: &Change) {
        match change {
            Change::Reassigned { partition, before, now, .. } => {
                let known = self.partitions.entry(*partition).or_default();
                known.replicas = processes(&self.brokers, &now.replicas).collect();
                let added: Vec<ProcessId> = processes(&self.brokers, &before.adding).collect();
                let is_dropped = |member: &ProcessId| added.contains(member) && !known.replicas.contains(member);
                if !known.isr.is_empty() && known.isr.iter().all(is_dropped) {
                    let step = self.operations.latest(&[StepClass::CancelReassignment, StepClass::Reassign]);
                    known.obstacle = Some(Obstacle::IsrDeleted { partition: *partition, step });
                }
                self.measure(*partition);
            }
            Change::EligibleCleared { partition, replicas } => {
                let replicas = processes(&self.brokers, replicas).collect();
                let step = self.operations.latest(&[StepClass::SetConfig]);
                let obstacle = Obstacle::EligibleCleared { partition: *partition, replicas, step };
                self.partitions.entry(*partition).or_default().obstacle = Some(obstacle);
            }
            Change::PartitionAdded(partition) => _ = self.added.insert(*partition),
            Change::TopicDeleted(topic) => {
                let now = self.now;
                self.service.on_topic_deleted(*topic, now);
                for (_, known) in self.partitions.iter_mut().filter(|(id, _)| id.topic == *topic) {
                    known.under_replicated.set(false, now);
                    known.under_min_isr.set(false, now);
                    let Partition { under_replicated, under_min_isr, .. } = *known;
                    *known = Partition { under_replicated, under_min_isr, ..Partition::default() };
                }
            }
            Change::TopicRecreated(topic) => {
                self.added.retain(|partition| partition.topic != *topic);
                self.discovered.retain(|(partition, _)| partition.topic != *topic);
            }
            Change::Configured { .. } | Change::Finalized(_) => {}
        }
    }

    /// Returns the id under which a process has registered, with the process.
    pub(super) fn identity(&self, process: ProcessId) -> Option<Identity> {
        self.brokers.iter().find(|(_, it)| **it == process).map(|(id, _)| Identity { id: *id, process })
    }

    /// Returns the current process of a broker.
    pub(super) fn broker(&self, broker: BrokerId) -> Option<ProcessId> {
        self.brokers.get(&broker).copied()
    }

    /// Iterates over the current processes of the brokers that have been started.
    pub(super) fn started_brokers(&self) -> impl Iterator<Item = ProcessId> {
        self.brokers.values().copied().filter(|broker| !self.standby.contains(broker))
    }

    /// Returns a partition's min ISR at its current leader.
    pub(super) fn min_isr(&self, partition: TopicPartition) -> MinIsr {
        self.min_isr_at(partition, self.partitions.get(&partition).and_then(|known| known.leader))
    }

    /// Returns the min ISR that `broker` would apply as the leader of a partition.
    pub(super) fn min_isr_at(&self, partition: TopicPartition, broker: Option<ProcessId>) -> MinIsr {
        let operations = &self.operations;
        let identity = broker.and_then(|broker| self.identity(broker));
        let dynamic = operations.property(MIN_ISR, partition.topic, identity).and_then(|value| value.parse().ok());
        let installed = broker.and_then(|broker| operations.installed_min_isr(broker));
        let of_internal = own_min_isr(&self.scenario.cluster.kafka, partition.topic);
        let configured = match of_internal {
            // The coordinator creates this topic with a `min.insync.replicas` of its own.
            Some(own) => own as usize,
            None => dynamic.or(installed.map(|(value, _)| value)).unwrap_or(self.initial_min_isr),
        };
        let value = if self.is_strict(broker) { configured.min(self.replica_count(partition)) } else { configured };
        let step = (configured != self.configured_min_isr(partition.topic)).then(|| {
            let setter = operations.setter(MIN_ISR, partition.topic, identity.map(|broker| broker.id));
            setter.or(installed.map(|(_, step)| step.clone()))
        });
        let own = || self.scenario.workload.spec(partition.topic).is_some_and(|it| it.properties.contains_key(MIN_ISR));
        let level = match partition.topic {
            Topic::TRANSACTION_STATE => Level::TransactionLog,
            _ if of_internal.is_some() || own() => Level::Topic,
            _ => Level::Cluster,
        };
        MinIsr { value, step: step.flatten(), level }
    }

    /// Returns the `min.insync.replicas` that the scenario gives a topic.
    fn configured_min_isr(&self, topic: Topic) -> usize {
        if let Some(own) = own_min_isr(&self.scenario.cluster.kafka, topic) {
            return own as usize;
        }
        let own = self.scenario.workload.spec(topic).and_then(|spec| spec.properties.get(MIN_ISR));
        own.and_then(|value| value.trim().parse().ok()).unwrap_or(self.initial_min_isr)
    }

    fn initial_min_isr(&self, partition: TopicPartition) -> usize {
        self.configured_min_isr(partition.topic).min(self.replica_count(partition))
    }

    fn replica_count(&self, partition: TopicPartition) -> usize {
        let Scenario { cluster, workload, .. } = &*self.scenario;
        match self.operations.metadata.assignment(partition) {
            Some(assignment) => assignment.replicas.len(),
            None if partition.topic == Topic::CONSUMER_OFFSETS => {
                cluster.kafka.brokers.first().map_or(1, |it| it.config.offsets_topic_replication_factor as usize)
            }
            None if partition.topic == Topic::TRANSACTION_STATE => cluster
                .kafka
                .brokers
                .first()
                .map_or(1, |it| it.config.transaction_state_log_replication_factor as usize),
            None => workload.replication_factor_of(partition.topic).into(),
        }
    }

    /// Returns whether a broker's binaries have the min ISR rules of Kafka 3.7.
    pub(super) fn is_strict(&self, broker: Option<ProcessId>) -> bool {
        broker.and_then(|broker| self.operations.has_strict_min_isr(broker)).unwrap_or(self.has_strict_min_isr)
    }

    /// Returns whether a topic's configuration lets the controller elect a replica outside the ISR.
    pub(super) fn allows_unclean_election(&self, topic: Topic) -> bool {
        let dynamic = self.operations.property(UNCLEAN_ELECTION, topic, None);
        dynamic
            .map_or_else(|| self.scenario.cluster.kafka.allows_unclean_election(), |it| it.eq_ignore_ascii_case("true"))
    }

    /// Returns a deleted topic that a producer or consumer uses.
    pub(super) fn deleted_topic_of(&self, client: ProcessId) -> Option<Obstacle> {
        let uses = |topic: &Topic| match self.deployment.process(client).map(|process| &process.kind) {
            Some(ProcessKind::Producer { topics, .. }) => topics.contains(topic),
            Some(ProcessKind::Consumer { partitions, .. }) => partitions.iter().any(|it| it.topic == *topic),
            _ => false,
        };
        let (topic, step) = self.operations.deleted.iter().find(|(topic, _)| uses(topic))?;
        Some(Obstacle::TopicDeleted { topic: *topic, step: step.clone() })
    }

    /// Returns whether a step added a partition, and no member of a group has been assigned it since.
    pub(super) fn is_undiscovered(&self, partition: TopicPartition, group: &Group) -> bool {
        self.added.contains(&partition) && !self.discovered.contains(&(partition, group.clone()))
    }

    /// Iterates over the workload's partitions, including those that steps added.
    pub(super) fn workload_partitions(&self) -> impl Iterator<Item = TopicPartition> {
        let workload = &self.scenario.workload;
        workload.all_partitions().chain(self.added.iter().copied().filter(|id| id.topic.0 < workload.topics))
    }

    /// Iterates over all existing partitions, if a step has begun.
    pub(super) fn operated_partitions(&self) -> impl Iterator<Item = TopicPartition> {
        let metadata = &self.operations.metadata;
        self.partitions
            .keys()
            .copied()
            .filter(|id| metadata.assignment(*id).is_some() && !metadata.is_deleted(id.topic))
    }

    /// Replication health of the workload's partitions up to `now`.
    pub(super) fn replication(&self, now: Instant) -> Replication {
        let tally = |spell: fn(&Partition) -> LongestStreak| {
            let partitions = self.workload_partitions().filter_map(|id| self.partitions.get(&id));
            let spells = partitions.map(|it| spell(it).longest(now)).filter(|longest| *longest > Span::ZERO);
            spells.fold((0, Span::ZERO), |(count, max), longest| (count + 1, max.max(longest)))
        };
        let (under_replicated, under_replicated_max) = tally(|partition| partition.under_replicated);
        let (under_min_isr, under_min_isr_max) = tally(|partition| partition.under_min_isr);
        Replication { under_replicated, under_replicated_max, under_min_isr, under_min_isr_max }
    }

    pub(super) fn is_kraft(&self) -> bool {
        self.migration.as_ref().map_or(self.scenario.cluster.kafka.quorum.is_some(), |it| it.is_kraft())
    }

    /// Returns the state with the kind of controller that led at `at`, for describing that moment.
    pub(super) fn as_of(&self, at: Instant) -> Cow<'_, Self> {
        let mut state = Cow::Borrowed(self);
        if self.migration.as_ref().is_some_and(|it| it.switches.last().is_some_and(|last| *last > at)) {
            state.to_mut().migration.iter_mut().for_each(|it| it.switches.retain(|switch| *switch <= at));
        }
        state
    }

    fn is_broker(&self, process: ProcessId) -> bool {
        self.deployment
            .process(process)
            .is_some_and(|it| matches!(it.kind, ProcessKind::Broker { .. } | ProcessKind::Replacement { .. }))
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
        self.is_running(a) && self.is_running(b) && self.cut(a, b).is_none()
    }

    /// Returns a fault that stops all packets between two processes.
    pub(super) fn cut(&self, a: ProcessId, b: ProcessId) -> Option<FaultId> {
        self.faults.cut(self.host(a), self.host(b))
    }

    /// Returns the state of the connection between two processes, with the same blame for every spelling of a cut.
    pub(super) fn connection(&self, facts: &dyn Facts, from: ProcessId, to: ProcessId) -> Connection {
        self.faults.connection(facts.connection(from, to), [self.host(from), self.host(to)])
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
}

fn processes(brokers: &ChunkedMap<BrokerId, ProcessId>, ids: &[BrokerId]) -> impl Iterator<Item = ProcessId> {
    ids.iter().filter_map(|id| brokers.get(id).copied())
}
