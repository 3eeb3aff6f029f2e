//! The state in which a cluster is when its faults begin, as a scenario states it and as its servers use it.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::constraints::Constraints;
use crate::id::{BrokerId, Sid, Topic, TopicPartition};

/// The `start` section of a scenario. It names topics, so that it outlasts changes of their order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct StartState {
    /// The brokers and controllers that are stopped, by node id.
    pub stopped: BTreeSet<BrokerId>,
    /// The ZooKeeper servers that are stopped.
    pub stopped_servers: BTreeSet<Sid>,
    /// The partitions that are not empty and healthy, by topic and number.
    pub partitions: BTreeMap<String, BTreeMap<u16, PartitionStart>>,
    /// The consumer groups that are behind, by name.
    pub groups: BTreeMap<String, GroupStart>,
    /// Bytes per second at which a broker copies data from before the run; `None` means the default.
    pub copy_rate: Option<u64>,
}

/// The state of one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct PartitionStart {
    /// Its leader; `None` means the first replica in the ISR.
    pub leader: Option<BrokerId>,
    /// Its ISR; `None` means the synchronous replicas without lag. It is offline if no member is running.
    pub isr: Option<Vec<BrokerId>>,
    /// Its eligible leader replicas (KIP-966).
    pub eligible: Vec<BrokerId>,
    /// The target of a reassignment in progress; empty without one.
    pub moving_to: Vec<BrokerId>,
    /// Bytes in its log, which a new replica must copy.
    pub size: u64,
    /// Bytes that replicas outside the ISR have yet to copy.
    pub lag: BTreeMap<BrokerId, u64>,
}

/// The state of one consumer group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct GroupStart {
    /// Records between its committed offsets and the ends of its partitions, in total.
    pub lag: u64,
    /// Whether its members are stopped.
    pub is_stopped: bool,
}

/// The existing topics of the coordinators, as far as the brokers' properties do not decide them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct InternalTopics {
    /// The replicas of each partition, preferred leader first. The cluster places a topic that is absent.
    pub assignments: BTreeMap<Topic, Vec<Vec<BrokerId>>>,
    /// The `min.insync.replicas` with which `__consumer_offsets` overrides that of the brokers.
    pub offsets_min_isr: Option<u32>,
}

/// The data from before the run that a replica lacks. It does not fetch until it has copied that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Backlog {
    /// This many bytes.
    Bytes(u64),
    /// The replica does not catch up.
    Stuck,
}

/// The state with which a partition is created, so that it has the stated one once the stopped brokers have left.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartitionPreset {
    /// Its first ISR, leader first; empty to leave that to the controller.
    pub isr: Vec<BrokerId>,
    /// Its first eligible leader replicas.
    pub eligible: Vec<BrokerId>,
    /// The replicas that lack data.
    pub behind: BTreeMap<BrokerId, Backlog>,
    /// Bytes in its log.
    pub size: u64,
}

/// The contents of a [`Preset`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PresetTables {
    /// The placement constraints of the topics that have any.
    pub constraints: BTreeMap<Topic, Constraints>,
    /// The partitions with a stated start.
    pub partitions: BTreeMap<TopicPartition, PartitionPreset>,
    /// Bytes per second at which a broker copies its backlogs.
    pub copy_rate: u64,
}

/// The facts that all servers of a run know in advance: placement constraints, and the partitions' starting states.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Preset(Option<Arc<PresetTables>>);

// It is derived from the scenario and never changes, so fingerprints can skip it.
impl Hash for Preset {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Preset {
    /// Wraps the tables.
    pub fn new(tables: PresetTables) -> Self {
        let is_empty = tables.constraints.is_empty() && tables.partitions.is_empty();
        Self((!is_empty).then(|| Arc::new(tables)))
    }

    /// Returns a topic's placement constraints.
    pub fn constraints(&self, topic: Topic) -> Option<&Constraints> {
        self.0.as_ref()?.constraints.get(&topic)
    }

    /// Returns the observers among the replicas of one of a topic's partitions.
    pub fn observers<'a>(&self, topic: Topic, replicas: &'a [BrokerId]) -> &'a [BrokerId] {
        self.constraints(topic).map_or(&[], |constraints| constraints.observers_of(replicas))
    }

    /// Returns how many of this many replicas belong into a full ISR.
    pub fn synchronous_count(&self, topic: Topic, replicas: usize) -> usize {
        let Some(constraints) = self.constraints(topic) else { return replicas };
        replicas.min(constraints.synchronous_count()) + replicas.saturating_sub(constraints.factor())
    }

    /// Returns the replicas that are not observers.
    pub fn synchronous(&self, topic: Topic, replicas: &[BrokerId]) -> Vec<BrokerId> {
        let observers = self.observers(topic, replicas);
        replicas.iter().copied().filter(|id| !observers.contains(id)).collect()
    }

    /// Returns the stated start of a partition.
    pub fn partition(&self, partition: TopicPartition) -> Option<&PartitionPreset> {
        self.0.as_ref()?.partitions.get(&partition)
    }

    /// Returns the candidates for the ISR of a new partition, the leader first. A topic that was created again is not
    /// `is_original`, and has no stated start.
    pub fn first_isr(&self, partition: TopicPartition, replicas: &[BrokerId], is_original: bool) -> Vec<BrokerId> {
        match self.partition(partition).filter(|preset| is_original && !preset.isr.is_empty()) {
            Some(preset) => preset.isr.clone(),
            None => self.synchronous(partition.topic, replicas),
        }
    }

    /// Returns the rate at which a broker copies its backlogs, in bytes per second; `None` if no partition has a stated
    /// start.
    pub fn copy_rate(&self) -> Option<u64> {
        self.0.as_ref().filter(|tables| !tables.partitions.is_empty()).map(|tables| tables.copy_rate)
    }
}
