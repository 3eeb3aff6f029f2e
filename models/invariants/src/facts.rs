//! What the judge is told of a deployment before it sees the first observation.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_types::id::{BrokerId, Group, HostId, ProcessId, Sid, TopicPartition};
use faultline_types::kafka::by_partition::ByPartition;
use faultline_types::kafka::config::Acks;
use faultline_types::time::{Instant, Span};

use crate::ledger::Law;
use crate::sight::Sight;

/// What a process is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessKind {
    /// A ZooKeeper server.
    ZooKeeper(Sid),
    /// A broker.
    Broker(BrokerId),
    /// A controller of KRaft mode.
    Controller(BrokerId),
    /// A producer.
    Producer,
    /// A consumer.
    Consumer,
    /// The admin client.
    Admin,
    /// An application with a ZooKeeper session.
    Session,
    /// A process of another cluster, of which nothing is seen here.
    Elsewhere,
}

/// A process of the deployment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProcessFacts {
    /// What it is.
    pub kind: ProcessKind,
    /// Where it runs.
    pub host: HostId,
    /// Whether the scenario wants it running when the faults are over.
    pub wanted: bool,
}

/// A partition of the workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionFacts {
    /// Which.
    pub partition: TopicPartition,
    /// How many replicas it has.
    pub replication_factor: u32,
}

/// A consumer group of the workload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupFacts {
    /// Its name.
    pub group: Group,
    /// Its members' processes.
    pub members: Vec<ProcessId>,
    /// `session.timeout.ms`, the largest.
    pub session_timeout: Span,
    /// `max.poll.interval.ms`, the largest: how long a rebalance may wait for members.
    pub rebalance_timeout: Span,
}

/// The settings that decide what is promised, and how long recovery may take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    /// Every process, by [`ProcessId`].
    pub processes: Vec<ProcessFacts>,
    /// What people call the processes, by [`ProcessId`]; a process without a name is called by its number.
    pub names: Vec<Arc<str>>,
    /// The partitions to judge, those of the brokers' own topics included; observations of others are passed over.
    pub partitions: Vec<PartitionFacts>,
    /// The consumer groups.
    pub groups: Vec<GroupFacts>,
    /// `offsets.topic.num.partitions`.
    pub offsets_partitions: u32,
    /// Brokers whose `inter.broker.protocol.version` is older than 2.7-IV2: where they lead, they write the ISR to ZooKeeper
    /// themselves, and no controller looks at who joins it (KIP-497).
    pub isr_writers: Vec<BrokerId>,
    /// `min.insync.replicas`.
    pub min_isr: u32,
    /// `unclean.leader.election.enable`.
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
    /// What the producers ask for.
    pub acks: Acks,
    /// `enable.idempotence`.
    pub idempotence: bool,
    /// How long a record's fate may be open: `max.block.ms` and `delivery.timeout.ms` together.
    pub delivery: Span,
    /// The longest time between two sends to one partition while all is well; `None` if nobody sends.
    pub produce_interval: Option<Span>,
    /// Whether the workload keeps asking the controller for something that makes it write to ZooKeeper. Without such a
    /// probe, "has acted since" cannot be demanded of a controller, nor "a write succeeded" of ZooKeeper.
    pub controller_probe: bool,
    /// Whether clients of ZooKeeper's own keep writing to it: then "a write succeeded" can be demanded of it.
    pub zookeeper_probe: bool,
    /// Laws that are known to be broken: that is counted, and fails nothing.
    pub known_breaches: Vec<Law>,
    /// What there is to see.
    pub sight: Sight,
    /// When start-up is over: coverage and controller counts begin.
    pub start: Instant,
}

impl Facts {
    /// Returns the min ISR of partition number `partition`. Kafka caps it at the replication factor since 3.7, and
    /// scenarios of earlier releases cannot exceed that.
    pub(super) fn min_isr_of(&self, partition: usize) -> u32 {
        self.min_isr.min(self.partitions[partition].replication_factor)
    }

    /// Returns whether the controller rejects an ISR change that names a restarted replica, as in KRaft mode (KIP-903).
    pub(super) fn checks_broker_epochs(&self) -> bool {
        self.processes.iter().any(|process| matches!(process.kind, ProcessKind::Controller(_)))
    }

    /// What is known of a group.
    pub(super) fn group(&self, group: &Group) -> Option<&GroupFacts> {
        self.groups.iter().find(|facts| facts.group == *group)
    }

    /// Where a group's offsets are kept.
    pub(super) fn offsets_partition(&self, group: &Group) -> TopicPartition {
        faultline_types::kafka::group::offsets_partition(group, self.offsets_partitions)
    }
}

/// Dense numbers for brokers, servers and partitions.
#[derive(Clone, Debug)]
pub(super) struct Roster {
    pub(super) facts: Facts,
    /// Brokers in the order of their processes.
    pub(super) brokers: Vec<(BrokerId, ProcessId)>,
    /// ZooKeeper servers in the order of their processes.
    pub(super) servers: Vec<(Sid, ProcessId)>,
    /// Per process its number among brokers or servers.
    numbers: Vec<Option<u16>>,
    /// The dense number of each partition.
    partitions: ByPartition<u32>,
    /// Processes that permanent faults have removed from the cluster.
    pub(super) lost: BTreeSet<ProcessId>,
}

impl Roster {
    pub(super) fn new(facts: Facts) -> Self {
        let (mut brokers, mut servers) = (Vec::new(), Vec::new());
        let mut numbers = Vec::with_capacity(facts.processes.len());
        for (index, process) in facts.processes.iter().enumerate() {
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
        for (number, PartitionFacts { partition, .. }) in (0..).zip(&facts.partitions) {
            partitions.insert(*partition, number);
        }
        Self { facts, brokers, servers, numbers, partitions, lost: BTreeSet::new() }
    }

    /// What people call a process.
    pub(super) fn process_name(&self, process: ProcessId) -> String {
        self.facts.names.get(usize::from(process.0)).map_or_else(|| process.to_string(), ToString::to_string)
    }

    /// The number of the broker that runs as `process`.
    pub(super) fn broker(&self, process: ProcessId) -> Option<usize> {
        let index = usize::from(process.0);
        matches!(self.facts.processes.get(index)?.kind, ProcessKind::Broker(_))
            .then(|| self.numbers[index])?
            .map(usize::from)
    }

    /// The number of the ZooKeeper server that runs as `process`.
    pub(super) fn server(&self, process: ProcessId) -> Option<usize> {
        let index = usize::from(process.0);
        matches!(self.facts.processes.get(index)?.kind, ProcessKind::ZooKeeper(_))
            .then(|| self.numbers[index])?
            .map(usize::from)
    }

    /// The id of the broker or controller that runs as `process`.
    pub(super) fn node(&self, process: ProcessId) -> Option<BrokerId> {
        match self.facts.processes.get(usize::from(process.0))?.kind {
            ProcessKind::Broker(id) | ProcessKind::Controller(id) => Some(id),
            _ => None,
        }
    }

    /// The number of the broker with this id. There are few: a scan beats a map.
    pub(super) fn broker_number(&self, id: BrokerId) -> Option<usize> {
        self.brokers.iter().position(|(broker, _)| *broker == id)
    }

    /// The number of a partition.
    pub(super) fn partition(&self, partition: TopicPartition) -> Option<usize> {
        self.partitions.get(partition).map(|number| *number as usize)
    }

    /// The name of partition number `index`.
    pub(super) fn name(&self, index: usize) -> TopicPartition {
        self.facts.partitions[index].partition
    }

    /// Whether the scenario wants `process` running in the end.
    pub(super) fn wanted(&self, process: ProcessId) -> bool {
        self.facts.processes.get(usize::from(process.0)).is_some_and(|process| process.wanted) && !self.is_lost(process)
    }

    /// Returns whether a permanent fault has removed `process` from the cluster.
    pub(super) fn is_lost(&self, process: ProcessId) -> bool {
        self.lost.contains(&process)
    }

    /// Returns whether a permanent fault has removed the broker with this id.
    pub(super) fn is_broker_lost(&self, id: BrokerId) -> bool {
        !self.lost.is_empty() && self.broker_number(id).is_some_and(|broker| self.is_lost(self.brokers[broker].1))
    }

    /// Returns whether there were processes of this kind and permanent faults have removed all of them.
    pub(super) fn are_all_lost(&self, kind: ProcessKind) -> bool {
        let mut all = (0..).zip(&self.facts.processes).filter(|(_, process)| process.kind == kind).peekable();
        all.peek().is_some() && all.all(|(id, _)| self.is_lost(ProcessId(id)))
    }
}

#[test]
fn every_partition_has_a_number_of_its_own_however_many_there_are() {
    let all = (0..300).flat_map(|topic| {
        (0..300).map(move |partition| TopicPartition { topic: faultline_types::id::Topic(topic), partition })
    });
    let partitions = all.map(|partition| PartitionFacts { partition, replication_factor: 3 }).collect();
    let roster = Roster::new(Facts { partitions, ..super::tests::history::facts() });
    for (number, PartitionFacts { partition, .. }) in roster.facts.partitions.iter().enumerate() {
        assert_eq!(roster.partition(*partition), Some(number));
    }
}
