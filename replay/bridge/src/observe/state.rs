//! Cluster state as it appears in history entries.

use faultline_types::kafka::protocol::ProducerMark;
use serde::{Deserialize, Serialize};

use super::names::Partition;

/// A partition's replicas, leader and ISR. A Metadata response has only the fields up to `isr`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PartitionState {
    /// The partition.
    pub partition: Partition,
    /// Its leader, if it has one.
    pub leader: Option<i32>,
    /// The leader epoch.
    pub leader_epoch: i32,
    /// The replicas, preferred leader first.
    pub replicas: Vec<i32>,
    /// The ISR.
    pub isr: Vec<i32>,
    /// The replicas that a reassignment is adding.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub adding: Vec<i32>,
    /// The replicas that a reassignment is removing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub removing: Vec<i32>,
    /// The eligible leader replicas (KIP-966).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub eligible: Vec<i32>,
    /// The last known leader, while the partition has no eligible replica.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub last_known: Vec<i32>,
    /// Whether the leader is recovering from an unclean election (KIP-704).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub recovering: bool,
}

impl PartitionState {
    /// Returns the state of a partition without replicas.
    pub fn new(partition: Partition) -> Self {
        Self {
            partition,
            leader: None,
            leader_epoch: 0,
            replicas: Vec::new(),
            isr: Vec::new(),
            adding: Vec::new(),
            removing: Vec::new(),
            eligible: Vec::new(),
            last_known: Vec::new(),
            recovering: false,
        }
    }
}

/// A record of the KRaft metadata log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum MetadataRecord {
    /// This controller became the leader of the quorum.
    Leader(i32),
    /// A broker registered.
    Registered {
        /// The broker.
        broker: i32,
        /// Its broker epoch.
        epoch: i64,
        /// Whether it starts fenced.
        fenced: bool,
    },
    /// A broker's registration changed.
    Broker {
        /// The broker.
        broker: i32,
        /// Its broker epoch.
        epoch: i64,
        /// Whether it is now fenced; null if that has not changed.
        fenced: Option<bool>,
        /// Whether it began a controlled shutdown.
        shutting_down: bool,
    },
    /// A partition was created or changed. This is its whole new state.
    Partition(PartitionState),
    /// The eligible leader replicas of this partition's topic were cleared; null means all topics.
    ClearEligible(Option<Partition>),
}

/// A record batch in a replica's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogBatch {
    /// The epoch of the leader that appended it.
    pub leader_epoch: i32,
    /// Its producer id, epoch and first sequence number, if the producer is idempotent.
    pub producer: Option<ProducerMark>,
    /// The numbers of its records.
    pub records: Vec<u64>,
}
