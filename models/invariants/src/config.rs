//! Description of the deployment that the checker receives before the first observation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::id::{BrokerId, Group, HostId, ProcessId, Sid, Topic, TopicId, TopicPartition};
use faultline_types::kafka::by_partition::ByPartition;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::start::{Backlog, Preset};
use faultline_types::time::{Instant, Span};

use crate::check_log::Invariant;
use crate::visibility::Visibility;

/// The role of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessKind {
    /// A ZooKeeper server.
    ZooKeeper(Sid),
    /// A broker.
    Broker(BrokerId),
    /// A KRaft controller.
    Controller(BrokerId),
    /// A producer.
    Producer,
    /// A consumer.
    Consumer,
    /// The admin client.
    Admin,
    /// An application with a ZooKeeper session.
    Session,
    /// A process of another cluster, which this checker does not observe.
    Elsewhere,
}

/// A process of the deployment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProcessInfo {
    /// Its role.
    pub kind: ProcessKind,
    /// The host that it runs on.
    pub host: HostId,
    /// Whether the scenario expects it to be running after the last fault. A standby broker is not, until it is added.
    pub wanted: bool,
}

/// A partition of the workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionInfo {
    /// Topic and partition number.
    pub partition: TopicPartition,
    /// Number of replicas.
    pub replication_factor: u32,
}

/// A consumer group of the workload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupInfo {
    /// The group id.
    pub group: Group,
    /// Its members' processes.
    pub members: Vec<ProcessId>,
    /// The largest session timeout of its members. With KIP-848, the brokers set it.
    pub session_timeout: Span,
    /// The largest `max.poll.interval.ms` of its members, which limits how long a rebalance waits for them.
    pub rebalance_timeout: Span,
    /// The smallest session timeout of its members.
    pub min_session_timeout: Span,
    /// The way in which its members rebalance; eager only if all of them are.
    pub rebalancing: Rebalancing,
    /// Whether all members rebalance in that way, and subscribe to the same topics.
    pub is_uniform: bool,
    /// Whether all members have `enable.auto.commit`.
    pub auto_commit: bool,
}

/// The settings that matter only once an operator changes the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OperationsInfo {
    /// Size of a batch of one record, from which the effect of a replication throttle is estimated.
    pub batch_bytes: u64,
    /// The clients' largest `metadata.max.age.ms`, within which they find new partitions.
    pub metadata_max_age: Span,
    /// Whether leaders cap `min.insync.replicas` at the number of replicas, as they do since Kafka 3.7.
    pub caps_min_isr: bool,
    /// Whether followers fetch by topic name, as they do before Kafka 3.1.
    pub fetches_by_name: bool,
    /// The `metadata.version` that the cluster was formatted with; `None` in ZooKeeper mode.
    pub metadata_version: Option<MetadataVersion>,
}

/// The settings of a workload's transactions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TransactionsInfo {
    /// Longest time for which a healthy cluster leaves a transaction open: its timeout or commit interval, and the
    /// interval of the coordinator's scan.
    pub longest: Span,
    /// The groups of consume-transform-produce applications.
    pub transforms: Vec<Group>,
}

/// The settings that determine which guarantees apply and how long recovery may take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckerConfig {
    /// Every process, by [`ProcessId`].
    pub processes: Vec<ProcessInfo>,
    /// Display names, by [`ProcessId`]. A process without a name is shown by its number.
    pub names: Vec<Arc<str>>,
    /// The partitions to check, including those of internal topics. The checker appends the partitions that are later
    /// added to these topics or created again. Observations of other partitions are ignored.
    pub partitions: Vec<PartitionInfo>,
    /// The consumer groups.
    pub groups: Vec<GroupInfo>,
    /// `offsets.topic.num.partitions`.
    pub offsets_partitions: u32,
    /// Brokers whose `inter.broker.protocol.version` is older than 2.7-IV2. As leaders they write the ISR to ZooKeeper
    /// themselves, so the controller does not validate ISR expansions (KIP-497).
    pub isr_writers: Vec<BrokerId>,
    /// `min.insync.replicas` in the brokers' `server.properties` at the start.
    pub min_isr: u32,
    /// `unclean.leader.election.enable` in the brokers' `server.properties` at the start.
    pub unclean_election: bool,
    /// `replica.lag.time.max.ms`.
    pub replica_lag: Span,
    /// Longest time that a restarted broker takes to start. Recovery deadlines allow for it.
    pub broker_start_up: Span,
    /// The negotiated ZooKeeper session timeout of the brokers.
    pub session_timeout: Span,
    /// `tickTime`.
    pub tick: Span,
    /// `initLimit`, in ticks.
    pub init_limit: u32,
    /// `syncLimit`, in ticks.
    pub sync_limit: u32,
    /// `forceSync` of every ZooKeeper server.
    pub force_sync: bool,
    /// The producers' `acks`.
    pub acks: Acks,
    /// `enable.idempotence`.
    pub idempotence: bool,
    /// Longest time that a send may stay unresolved: `max.block.ms` plus `delivery.timeout.ms`.
    pub delivery: Span,
    /// Longest interval between two sends to one partition in a healthy cluster; `None` without producers.
    pub produce_interval: Option<Span>,
    /// The topics to which `produce_interval` does not apply, because no producer with keys writes to them.
    pub irregular_topics: Vec<Topic>,
    /// Whether the workload keeps sending requests that make the controller write to ZooKeeper. Without this probe the
    /// checker cannot require a recent controller action or a successful ZooKeeper write.
    pub controller_probe: bool,
    /// Whether plain ZooKeeper clients keep writing, so that the checker can require a successful write.
    pub zookeeper_probe: bool,
    /// Settings for checking an operator's changes.
    pub operations: OperationsInfo,
    /// Settings for checking transactions, if there may be any.
    pub transactions: Option<TransactionsInfo>,
    /// The consumers whose library does not detect log truncation (KIP-320).
    pub blind_consumers: Vec<ProcessId>,
    /// Invariants with known violations, which are counted but do not fail the run.
    pub known_breaches: Vec<Invariant>,
    /// The kinds of observation that are available.
    pub sight: Visibility,
    /// Whether the clients are real. Then every topic that they create is checked, and invariants that depend on what
    /// happens inside a client are not.
    pub has_real_clients: bool,
    /// End of the warm-up. Coverage and controller counts start here.
    pub start: Instant,
}

impl CheckerConfig {
    /// Returns the initial min ISR of the partition with index `partition`, capped at the replication factor. Kafka
    /// applies that cap since 3.7; scenarios for earlier versions may not set a higher min ISR.
    pub(super) fn min_isr_of(&self, partition: usize) -> u32 {
        self.min_isr.min(self.partitions[partition].replication_factor)
    }

    /// Returns whether the controller rejects an ISR change that names a restarted replica, as in KRaft mode (KIP-903).
    pub(super) fn checks_broker_epochs(&self) -> bool {
        self.has_controllers() && !self.has_zookeeper()
    }

    /// Returns whether the cluster starts with ZooKeeper and has controllers to migrate to.
    pub(super) fn migrates(&self) -> bool {
        self.has_controllers() && self.has_zookeeper()
    }

    fn has_controllers(&self) -> bool {
        self.processes.iter().any(|process| matches!(process.kind, ProcessKind::Controller(_)))
    }

    fn has_zookeeper(&self) -> bool {
        self.processes.iter().any(|process| matches!(process.kind, ProcessKind::ZooKeeper(_)))
    }

    /// Returns whether every partition of a topic gets a record in every `produce_interval`.
    pub(super) fn is_written_regularly(&self, topic: Topic) -> bool {
        !topic.is_internal() && !self.irregular_topics.contains(&topic)
    }

    /// Returns the description of a group.
    pub(super) fn group(&self, group: &Group) -> Option<&GroupInfo> {
        self.groups.iter().find(|config| config.group == *group)
    }

    /// Returns the partition that stores a group's offsets.
    pub(super) fn offsets_partition(&self, group: &Group) -> TopicPartition {
        faultline_types::kafka::group::offsets_partition(group, self.offsets_partitions)
    }
}

/// The place of a partition index among the incarnations of its topic.
#[derive(Clone, Copy, Debug)]
struct Lineage {
    topic_id: TopicId,
    /// The index that the partition had before its topic was deleted and created again.
    predecessor: Option<usize>,
}

/// Dense indexes for brokers, ZooKeeper servers and partitions. Each incarnation of a partition has its own index, so
/// epochs and offsets are compared per topic id.
#[derive(Clone, Debug)]
pub(super) struct Roster {
    pub(super) config: CheckerConfig,
    /// Brokers in the order of their processes.
    pub(super) brokers: Vec<(BrokerId, ProcessId)>,
    /// ZooKeeper servers in the order of their processes.
    pub(super) servers: Vec<(Sid, ProcessId)>,
    /// Each process's index among the brokers or the servers.
    numbers: Vec<Option<u16>>,
    /// The index of each partition's latest incarnation.
    partitions: ByPartition<u32>,
    /// The partitions that were added during the run. They have the highest indexes.
    added: Vec<Lineage>,
    /// Processes that permanent faults have removed from the cluster.
    pub(super) lost: BTreeSet<ProcessId>,
    /// The placement constraints.
    pub(super) preset: Preset,
    /// See [`crate::tolerate_forgotten_expansions`].
    pub(super) tolerates_forgotten_expansions: bool,
    /// See [`crate::observe_from_outside`].
    pub(super) is_seen_from_outside: bool,
    /// The replicas that lack data from before the run.
    pub(super) backlogs: BTreeMap<(TopicPartition, BrokerId), Backlog>,
}

impl Roster {
    pub(super) fn new(config: CheckerConfig) -> Self {
        let mut brokers = Vec::new();
        let mut servers = Vec::new();
        let mut numbers = Vec::with_capacity(config.processes.len());
        for (index, process) in config.processes.iter().enumerate() {
            let id = ProcessId(index as u16);
            numbers.push(match process.kind {
                ProcessKind::Broker(broker) => {
                    brokers.push((broker, id));
                    Some(brokers.len() as u16 - 1)
                }
                ProcessKind::ZooKeeper(sid) => {
                    servers.push((sid, id));
                    Some(servers.len() as u16 - 1)
                }
                ProcessKind::Controller(_)
                | ProcessKind::Producer
                | ProcessKind::Consumer
                | ProcessKind::Admin
                | ProcessKind::Session
                | ProcessKind::Elsewhere => None,
            });
        }
        let mut partitions = ByPartition::default();
        for (number, PartitionInfo { partition, .. }) in (0..).zip(&config.partitions) {
            partitions.insert(*partition, number);
        }
        Self {
            config,
            brokers,
            servers,
            numbers,
            partitions,
            added: Vec::new(),
            lost: BTreeSet::new(),
            preset: Preset::default(),
            tolerates_forgotten_expansions: false,
            is_seen_from_outside: false,
            backlogs: BTreeMap::new(),
        }
    }

    /// Returns the display name of a process.
    pub(super) fn process_name(&self, process: ProcessId) -> String {
        self.config.names.get(usize::from(process.0)).map_or_else(|| process.to_string(), ToString::to_string)
    }

    /// Returns the index of the broker that runs as `process`.
    pub(super) fn broker(&self, process: ProcessId) -> Option<usize> {
        let index = usize::from(process.0);
        matches!(self.config.processes.get(index)?.kind, ProcessKind::Broker(_))
            .then(|| self.numbers[index])?
            .map(usize::from)
    }

    /// Returns the index of the ZooKeeper server that runs as `process`.
    pub(super) fn server(&self, process: ProcessId) -> Option<usize> {
        let index = usize::from(process.0);
        matches!(self.config.processes.get(index)?.kind, ProcessKind::ZooKeeper(_))
            .then(|| self.numbers[index])?
            .map(usize::from)
    }

    /// Returns the id of the broker or controller that runs as `process`.
    pub(super) fn node(&self, process: ProcessId) -> Option<BrokerId> {
        match self.config.processes.get(usize::from(process.0))?.kind {
            ProcessKind::Broker(id) | ProcessKind::Controller(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the index of the broker with this id. With few brokers, a scan is faster than a map.
    pub(super) fn broker_number(&self, id: BrokerId) -> Option<usize> {
        self.brokers.iter().position(|(broker, _)| *broker == id)
    }

    /// Returns the index of a partition's latest incarnation.
    pub(super) fn partition(&self, partition: TopicPartition) -> Option<usize> {
        self.partitions.get(partition).map(|number| *number as usize)
    }

    /// Gives a new partition, or a new incarnation of one, the next index and returns it.
    pub(super) fn add_partition(&mut self, info: PartitionInfo, topic_id: TopicId) -> usize {
        let index = self.config.partitions.len();
        let predecessor = self.partitions.insert(info.partition, index as u32).map(|earlier| earlier as usize);
        self.added.push(Lineage { topic_id, predecessor });
        self.config.partitions.push(info);
        index
    }

    fn lineage(&self, index: usize) -> Option<&Lineage> {
        self.added.get(index.checked_sub(self.config.partitions.len() - self.added.len())?)
    }

    /// Returns whether a partition was added during the run.
    pub(super) fn is_added(&self, index: usize) -> bool {
        self.lineage(index).is_some()
    }

    /// Returns the topic id of the partition with this index.
    pub(super) fn topic_id(&self, index: usize) -> TopicId {
        self.lineage(index).map_or(TopicId::FIRST, |lineage| lineage.topic_id)
    }

    /// Returns the index of a partition's previous incarnation.
    pub(super) fn predecessor(&self, index: usize) -> Option<usize> {
        self.lineage(index)?.predecessor
    }

    /// Iterates over the indexes of a partition's incarnations, latest first.
    pub(super) fn incarnations(&self, partition: TopicPartition) -> impl Iterator<Item = usize> {
        std::iter::successors(self.partition(partition), |index| self.predecessor(*index))
    }

    /// Returns the partition with this index.
    pub(super) fn name(&self, index: usize) -> TopicPartition {
        self.config.partitions[index].partition
    }

    /// Returns whether the scenario expects `process` to be running at the end.
    pub(super) fn wanted(&self, process: ProcessId) -> bool {
        self.config.processes.get(usize::from(process.0)).is_some_and(|process| process.wanted)
            && !self.is_lost(process)
    }

    /// Returns whether a permanent fault has removed `process` from the cluster.
    pub(super) fn is_lost(&self, process: ProcessId) -> bool {
        self.lost.contains(&process)
    }

    /// Returns whether a permanent fault has removed the broker with this id.
    pub(super) fn is_broker_lost(&self, id: BrokerId) -> bool {
        !self.lost.is_empty() && self.broker_number(id).is_some_and(|broker| self.is_lost(self.brokers[broker].1))
    }

    /// Returns whether a replica will never catch up: its broker is lost, or the scenario starts with it stuck.
    pub(super) fn is_replica_lost(&self, partition: usize, id: BrokerId) -> bool {
        self.is_broker_lost(id) || self.backlogs.get(&(self.name(partition), id)) == Some(&Backlog::Stuck)
    }

    /// Returns whether a surviving replica is still copying data from before the run.
    pub(super) fn is_copying(&self, partition: usize, id: BrokerId) -> bool {
        self.backlogs.contains_key(&(self.name(partition), id)) && !self.is_replica_lost(partition, id)
    }

    /// Returns whether there were processes of this kind and permanent faults have removed all of them.
    pub(super) fn are_all_lost(&self, kind: ProcessKind) -> bool {
        let mut all = (0..).zip(&self.config.processes).filter(|(_, process)| process.kind == kind).peekable();
        all.peek().is_some() && all.all(|(id, _)| self.is_lost(ProcessId(id)))
    }
}

#[test]
fn every_partition_has_a_number_of_its_own_however_many_there_are() {
    let all =
        (0..300).flat_map(|topic| (0..300).map(move |partition| TopicPartition { topic: Topic(topic), partition }));
    let partitions = all.map(|partition| PartitionInfo { partition, replication_factor: 3 }).collect();
    let roster = Roster::new(CheckerConfig { partitions, ..super::tests::history::checker_config() });
    for (number, PartitionInfo { partition, .. }) in roster.config.partitions.iter().enumerate() {
        assert_eq!(roster.partition(*partition), Some(number));
    }
}
