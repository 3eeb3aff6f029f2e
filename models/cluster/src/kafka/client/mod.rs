//! The Java clients: a producer, a consumer with assigned partitions or in a group, and the part of the admin client that
//! sets a workload up. They share the network client and the metadata. Read
//! `metadata` and `network` first, then the three in that order.
//!
//! [`KafkaProducer`] and [`KafkaConsumer`] are parts of a process that may own several, told apart by [`ClientId`]. [`Producer`] and
//! [`Consumer`] are processes: an application around one of them.
//!
//! Clients have no disk: a crash takes everything but the numbering of values, which belongs to the workload.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::id::TopicPartition;

use crate::kafka::Addresses;

mod admin;
pub(super) mod alarm;
pub(super) mod backoff;
mod consumer;
mod errors;
pub(super) mod metadata;
pub(super) mod network;
mod producer;
pub(super) mod recovery;
#[cfg(test)]
mod tests;
mod zookeeper_shell;

pub use admin::{AdminClient, AdminSpec};
pub use consumer::{Consumer, ConsumerSpec, Fetched, KafkaConsumer, Subscribed};
pub use producer::{KafkaProducer, Producer, ProducerSpec, SendResult};

/// Tells the clients of one process apart. Number 0 leaves no trace in fingerprints, so that the only client of a process is as one
/// without a number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientId(pub u8);

impl Hash for ClientId {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if self.0 > 0 {
            state.write_u8(self.0);
        }
    }
}

/// What a producer or a consumer is told, whoever owns it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ClientSpec<C> {
    /// Which client of its process it is.
    pub number: ClientId,
    /// Its options.
    pub config: Arc<C>,
    /// The brokers: where it begins, and where it finds those that metadata name.
    pub bootstrap: Addresses,
    /// The partitions that it writes to or reads. Order and repetitions do not matter.
    pub partitions: Arc<[TopicPartition]>,
    /// Which defects it has.
    pub defects: Defects,
}

impl<C> ClientSpec<C> {
    fn sorted(mut self) -> Self {
        if !self.partitions.is_sorted_by(|a, b| a < b) {
            let mut partitions = self.partitions.to_vec();
            partitions.sort_unstable();
            partitions.dedup();
            self.partitions = partitions.into();
        }
        self
    }
}

/// What the timers of clients and of the applications around them carry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientTimer {
    /// The application acts: it begins, or hands the next record over.
    Application,
    /// The operator deletes `/controller` by hand.
    DeleteController,
    /// The application asks for the ends of its partitions.
    EndOffsets,
    /// A client wakes.
    Wake(ClientId, Wake),
}

impl Hash for ClientTimer {
    /// By a number for each purpose, as [`numbered!`](faultline_types::numbered) does it; [`Wake`] has the others.
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Application => state.write_u8(0),
            Self::DeleteController => state.write_u8(1),
            Self::EndOffsets => state.write_u8(6),
            Self::Wake(client, wake) => (wake, client).hash(state),
        }
    }
}

faultline_types::numbered! {
    /// What a client wakes for.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Wake {
        /// Metadata may or must be refreshed.
        Metadata = 2,
        /// `linger.ms` or a back-off of some partition is over.
        Ready = 3,
        /// The oldest batch may have reached `delivery.timeout.ms`.
        Delivery = 4,
        /// `max.block.ms` of the blocked `send()` is over.
        MaxBlock = 5,
        /// A member of a group has a heartbeat or a commit to send, or may try again.
        Group = 7,
        /// InitProducerId may be asked again; for the admin client, its next attempt.
        Retry = 8,
        /// A worker of Kafka Connect has something to do that time alone brings about.
        Worker = 9,
    }
}
