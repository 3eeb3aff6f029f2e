//! The state that brokers and controllers report to admin clients.

use std::sync::Arc;

use crate::id::{BrokerId, TopicPartition};
use crate::kafka::group::consumer::ConsumerGroupState;
use crate::kafka::group::messages::DescribedGroup;
use crate::kafka::kraft::voters::Replica;
use crate::kafka::transaction::ProducerEpoch;
use crate::time::Instant;

/// One of a broker's `log.dirs`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogDir {
    /// Its path.
    pub path: String,
    /// Whether it is in use. A failed directory lists no replicas.
    pub is_online: bool,
    /// Its replicas, each with its size in bytes.
    pub replicas: Vec<(TopicPartition, u64)>,
    /// Size of its disk in bytes.
    pub total_bytes: u64,
    /// Free bytes on its disk.
    pub usable_bytes: u64,
}

/// The metadata quorum according to its leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct QuorumDescription {
    /// The leader.
    pub leader: BrokerId,
    /// Its epoch.
    pub epoch: i32,
    /// `None` until it has committed a record of its epoch.
    pub high_watermark: Option<u64>,
    /// The voters, each with its progress if it has fetched from this leader.
    pub voters: Vec<(Replica, Option<QuorumProgress>)>,
    /// The other nodes that have fetched recently.
    pub observers: Vec<(Replica, QuorumProgress)>,
}

/// A node's progress in the metadata log (KIP-836). Times are on the leader's wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct QuorumProgress {
    /// Its log end offset.
    pub log_end: u64,
    /// Time of its last fetch.
    pub fetched_at: Instant,
    /// The last time at which it had all of the leader's records.
    pub caught_up_at: Option<Instant>,
}

/// The state of a partition's replicas beyond the ISR.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ReplicaDetails {
    /// The eligible leader replicas (KIP-966).
    pub eligible: Arc<[BrokerId]>,
    /// The last leader of a partition that has none.
    pub last_known_leader: Option<BrokerId>,
    /// The replicas in failed log directories.
    pub in_failed_dirs: Vec<BrokerId>,
}

/// A group as its coordinator describes it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GroupDescription {
    /// A group with the classic protocol, or one that only stores offsets.
    Classic(DescribedGroup),
    /// A group with the consumer protocol (KIP-848).
    Consumer(Arc<ConsumerGroupState>),
}

/// A producer as one replica knows it (`ProducerStateEntry`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ActiveProducer {
    /// Its id and epoch.
    pub producer: ProducerEpoch,
    /// The sequence of its last record in this epoch.
    pub last_sequence: Option<u32>,
    /// The timestamp of its last batch or marker.
    pub last_timestamp: Instant,
    /// The coordinator epoch of its last marker, or -1.
    pub coordinator_epoch: i32,
    /// The first offset of its open transaction.
    pub transaction_start: Option<u64>,
}
