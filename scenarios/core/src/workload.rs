//! The workload: topics, their producers and consumers, and direct clients of ZooKeeper.

use std::collections::BTreeSet;

use faultline_types::id::{Group, HostId, Sid, Topic, TopicPartition};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::units::Share;

/// The workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    /// Topics, created by the admin client: `topic-0` and so on.
    pub topics: u16,
    /// Partitions per topic.
    pub partitions: u16,
    /// Replicas of each partition.
    pub replication_factor: u16,
    /// Total records per second of all producers.
    pub records_per_second: u32,
    /// Extra records around faults.
    #[serde(default)]
    pub bursts: Option<Bursts>,
    /// Bytes of a record's value.
    pub record_size: u32,
    /// Interval at which every consumer fetches log end offsets, like a lag monitor; `None` disables this.
    pub end_offsets_every: Option<Span>,
    /// Share of records sent to `topic-0-0`, the hottest partition. The rest is spread evenly over all partitions.
    pub skew: Share,
    /// Whether topics are created on first use (`auto.create.topics.enable`) rather than by the admin client.
    pub auto_create_topics: bool,
    /// Whether the clients are on standby until an operator fails over to their cluster. Standby consumers also read
    /// the remote topics mirrored into it.
    #[serde(default)]
    pub stands_by: bool,
    /// Host of the admin client.
    pub admin: HostId,
    /// Producers. Each writes an equal share of `records_per_second`, to all partitions.
    pub producers: Vec<ClientGroup<ProducerConfig>>,
    /// Consumers. Every entry without a consumer group reads all partitions, and divides them statically among its
    /// consumers. Every consumer group also reads all partitions, and divides them by rebalancing. A group may span
    /// several entries.
    pub consumers: Vec<ClientGroup<ConsumerConfig>>,
    /// ZooKeeper client applications. Each has a session, holds an ephemeral znode and keeps creating more znodes.
    pub sessions: Vec<ClientGroup<SessionConfig>>,
}

/// Extra records that the producers send around the start and the end of each fault. With them, a light workload still
/// has writes in flight when a fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bursts {
    /// Total records per second of all producers during a burst, in addition to the regular ones.
    pub records_per_second: u32,
    /// Time by which a burst precedes the start or end of a fault.
    pub before: Span,
    /// Time for which it continues afterwards.
    pub after: Span,
}

/// Configuration of a ZooKeeper client application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionConfig {
    /// The servers of its connect string, in the order written.
    pub servers: Vec<Sid>,
    /// Whether the client's first ZooKeeper handle shuffles the servers, as the Java client does, or tries them in
    /// order. Later handles always shuffle.
    pub shuffle: bool,
    /// Requested session timeout.
    pub session_timeout: Span,
    /// Delay between the result of a write and the next write.
    pub pause: Span,
}

/// Clients that share a host and a configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientGroup<C> {
    /// Their host.
    pub host: HostId,
    /// Number of clients.
    pub count: u16,
    /// Their consumer group (`group.id`); `None` for producers.
    pub group: Option<Group>,
    /// Their settings.
    pub config: C,
}

impl Workload {
    /// Maximum number of partitions in a cluster. That many take gigabytes of memory.
    const MAX_PARTITIONS: u32 = 100_000;

    /// Checks the number of partitions. Call it before anything that lists them, such as [`crate::Scenario::to_yaml`].
    ///
    /// # Errors
    /// A message that names the limit, if there are too many.
    pub fn check_size(&self) -> Result<(), String> {
        let Self { topics, partitions, .. } = self;
        if u32::from(*topics) * u32::from(*partitions) <= Self::MAX_PARTITIONS {
            return Ok(());
        }
        Err(format!("{topics} topics of {partitions} partitions are more than {} partitions", Self::MAX_PARTITIONS))
    }

    /// Returns the interval between one producer's records, given the number of producers.
    pub fn interval(&self, producers: u32) -> Span {
        Span::from_secs(1).scaled(u64::from(producers), u64::from(self.records_per_second.max(1)))
    }

    /// All partitions, by topic and number.
    pub fn all_partitions(&self) -> impl Iterator<Item = TopicPartition> + use<> {
        let (topics, partitions) = (self.topics, self.partitions);
        (0..topics).flat_map(move |topic| {
            (0..partitions).map(move |partition| TopicPartition { topic: Topic(topic), partition })
        })
    }

    /// The consumer groups, by name.
    pub fn groups(&self) -> BTreeSet<Group> {
        self.consumers.iter().filter_map(|entry| entry.group.clone()).collect()
    }

    /// Returns the total number of producers.
    pub fn producer_count(&self) -> u32 {
        self.producers.iter().map(|group| u32::from(group.count)).sum()
    }
}
