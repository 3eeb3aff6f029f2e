//! Options of a MirrorMaker flow: those of its workers and connectors, of the consumer that reads the source, and of the producer that
//! writes to the target.

use super::name_filter::NameFilter;
use super::replication_policy::ReplicationPolicy;
use crate::kafka::config::{Acks, ConsumerConfig, OffsetReset, ProducerConfig};
use crate::kafka::kraft::rules::KraftRelease;
use crate::options::{OptionError, options};
use crate::release::Release;
use crate::time::Span;

options! {
    /// The options of workers and of `MirrorSourceConnector`, with the defaults of Kafka 3.6 (`DistributedConfig`, `WorkerConfig`,
    /// `MirrorConnectorConfig`).
    pub struct ConnectConfig {
        /// Most tasks of the connector; partitions are dealt out to them in turn.
        tasks_max: u16 = 1, "tasks.max" in 1..=64;
        /// Which topics are copied (`DefaultTopicFilter`).
        topics: NameFilter = NameFilter::new(".*"), "topics";
        /// Which of these are not.
        topics_exclude: NameFilter = NameFilter::new(r".*[\-\.]internal, .*\.replica, __.*"), "topics.exclude";
        /// What copies are called. Topics that keep their names may be copied in one direction only.
        replication_policy_class: ReplicationPolicy = ReplicationPolicy::Default, "replication.policy.class";
        /// Consumer groups of the source whose positions are translated (`DefaultGroupFilter`).
        groups: NameFilter = NameFilter::new(".*"), "groups";
        /// Which of these are not.
        groups_exclude: NameFilter = NameFilter::new("console-consumer-.*, connect-.*, __.*"), "groups.exclude";
        /// Whether the connector looks for new consumer groups after its start.
        refresh_groups_enabled: bool = true, "refresh.groups.enabled";
        /// How often; never unless it is positive.
        refresh_groups_interval_seconds: i32 = 600, "refresh.groups.interval.seconds";
        /// Replicas of the topics that it creates on the target.
        replication_factor: u16 = 2, "replication.factor" in 1..=32_767;
        /// How often a task stores the positions up to which all is acknowledged.
        offset_flush_interval_ms: u32 = 60_000, "offset.flush.interval.ms" in 1..=2_147_483_647;
        /// How many records are copied between two known points, from which positions of groups are translated.
        offset_lag_max: u64 = 100, "offset.lag.max" in 0..=2_147_483_647u64;
        /// Whether positions of the source's consumer groups are translated.
        emit_checkpoints_enabled: bool = true, "emit.checkpoints.enabled";
        /// How often.
        emit_checkpoints_interval_seconds: u32 = 60, "emit.checkpoints.interval.seconds" in 1..=2_147_483;
        /// Whether what was translated is written as the position of the same group at the target, as long as nobody reads there.
        sync_group_offsets_enabled: bool = false, "sync.group.offsets.enabled";
        /// How often.
        sync_group_offsets_interval_seconds: u32 = 60, "sync.group.offsets.interval.seconds" in 1..=2_147_483;
        /// Whether the topic `heartbeats` of the source gets a record every so often.
        emit_heartbeats_enabled: bool = true, "emit.heartbeats.enabled";
        /// How often.
        emit_heartbeats_interval_seconds: u32 = 1, "emit.heartbeats.interval.seconds" in 1..=2_147_483;
        /// Whether that topic is copied, whatever `topics` says.
        heartbeats_replication_enabled: bool = true, "heartbeats.replication.enabled";
        /// How long the group's coordinator waits for a heartbeat.
        session_timeout_ms: u32 = 10_000, "session.timeout.ms" in 1..=3_600_000;
        /// How often a worker tells the coordinator that it lives.
        heartbeat_interval_ms: u32 = 3_000, "heartbeat.interval.ms" in 1..=3_600_000;
        /// How long a rebalance waits for workers to join.
        rebalance_timeout_ms: u32 = 60_000, "rebalance.timeout.ms" in 1..=3_600_000;
        /// How long tasks of a worker that has gone are kept for it.
        scheduled_rebalance_max_delay_ms: u32 = 300_000, "scheduled.rebalance.max.delay.ms" in 0..=2_147_483_647;
        /// How long a task that is told to stop may take to finish what it has begun.
        task_shutdown_graceful_timeout_ms: u32 = 5_000, "task.shutdown.graceful.timeout.ms" in 0..=3_600_000;
    }
}

options! {
    /// Options of the worker for the opposite direction, which has its group in the source cluster and writes the heartbeats.
    /// An unset one has the value of the flow's own worker.
    pub struct SourceWorkerConfig {
        /// See [`ConnectConfig::session_timeout_ms`].
        session_timeout_ms: Option<u32> = None, "session.timeout.ms";
        /// See [`ConnectConfig::heartbeat_interval_ms`].
        heartbeat_interval_ms: Option<u32> = None, "heartbeat.interval.ms";
        /// See [`ConnectConfig::rebalance_timeout_ms`].
        rebalance_timeout_ms: Option<u32> = None, "rebalance.timeout.ms";
        /// See [`ConnectConfig::scheduled_rebalance_max_delay_ms`].
        scheduled_rebalance_max_delay_ms: Option<u32> = None, "scheduled.rebalance.max.delay.ms";
    }
}

impl SourceWorkerConfig {
    /// Prefix of these options among those of a flow. MirrorMaker passes them to its connectors under the same one.
    pub const PREFIX: &str = "source.cluster.";

    /// All options of this worker, given those of the flow's own.
    pub fn over(&self, own: &ConnectConfig) -> ConnectConfig {
        ConnectConfig {
            session_timeout_ms: self.session_timeout_ms.unwrap_or(own.session_timeout_ms),
            heartbeat_interval_ms: self.heartbeat_interval_ms.unwrap_or(own.heartbeat_interval_ms),
            rebalance_timeout_ms: self.rebalance_timeout_ms.unwrap_or(own.rebalance_timeout_ms),
            scheduled_rebalance_max_delay_ms: self
                .scheduled_rebalance_max_delay_ms
                .unwrap_or(own.scheduled_rebalance_max_delay_ms),
            ..own.clone()
        }
    }

    /// Sets an option if the value is in the range that it has for any worker.
    fn set_checked(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        if !value.trim().is_empty() {
            ConnectConfig::default().set(name, value)?;
        }
        self.set(name, value)
    }
}

impl ConnectConfig {
    /// Whether a topic of the source is copied.
    pub fn copies(&self, topic: &str) -> bool {
        self.topics.matches(topic) && !self.topics_exclude.matches(topic)
    }

    /// Whether copies have the names of what they are copies of.
    pub fn keeps_names(&self) -> bool {
        self.replication_policy_class == ReplicationPolicy::Identity
    }

    /// Whether heartbeats are written to the source and come to the target.
    pub fn copies_heartbeats(&self) -> bool {
        self.emit_heartbeats_enabled && self.heartbeats_replication_enabled
    }

    /// Whether positions of a group of the source are translated.
    pub fn translates(&self, group: &str) -> bool {
        self.groups.matches(group) && !self.groups_exclude.matches(group)
    }
}

/// All options of a flow.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(default)]
pub struct MirrorConfig {
    /// Those of workers and connector.
    pub connect: ConnectConfig,
    /// Those with `consumer.` in front.
    pub consumer: ConsumerConfig,
    /// Those with `producer.` in front.
    pub producer: ProducerConfig,
    /// Those with `source.cluster.` in front.
    pub source_worker: SourceWorkerConfig,
    /// The Kafka release of MirrorMaker's clients, in full; `None` if it is that of the target cluster.
    pub client_version: Option<String>,
}

const CONSUMER: &str = "consumer.";
const PRODUCER: &str = "producer.";

impl Default for MirrorConfig {
    fn default() -> Self {
        Self::of_release(None)
    }
}

impl MirrorConfig {
    /// The defaults with clients of a release; `None` stands for 3.6 and older.
    ///
    /// They include what workers set for the clients of source tasks (`MirrorConnectorConfig.sourceConsumerConfig`, `Worker.baseProducerConfigs`). A
    /// record is tried for as long as the clock can count.
    pub fn of_release(release: Option<KraftRelease>) -> Self {
        Self {
            source_worker: SourceWorkerConfig::default(),
            client_version: None,
            connect: ConnectConfig::default(),
            consumer: ConsumerConfig {
                auto_offset_reset: OffsetReset::Earliest,
                enable_auto_commit: false,
                ..release.map_or_else(ConsumerConfig::default, KraftRelease::consumer)
            },
            producer: ProducerConfig {
                acks: Acks::All,
                enable_idempotence: false,
                max_in_flight_requests_per_connection: 1,
                delivery_timeout_ms: i32::MAX.unsigned_abs(),
                max_block_ms: u32::MAX,
                ..release.map_or_else(ProducerConfig::default, KraftRelease::producer)
            },
        }
    }

    /// The release that [`Self::client_version`] names.
    pub fn client_release(&self) -> Option<KraftRelease> {
        KraftRelease::parse(self.client_version.as_deref()?).ok()
    }

    /// Whether that release has what came with `first`; `None` if no release is named.
    pub fn clients_have(&self, first: &str) -> Option<bool> {
        Release::parse(self.client_version.as_deref()?).map(|release| release.has(first))
    }

    /// Sets an option by its name in a scenario.
    ///
    /// # Errors
    /// The model has no such option, or it cannot have that value.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        let (set, prefix) = if let Some(option) = name.strip_prefix(CONSUMER) {
            (self.consumer.set(option, value), CONSUMER)
        } else if let Some(option) = name.strip_prefix(PRODUCER) {
            (self.set_producer(option, value), PRODUCER)
        } else if let Some(option) = name.strip_prefix(SourceWorkerConfig::PREFIX) {
            (self.source_worker.set_checked(option, value), SourceWorkerConfig::PREFIX)
        } else {
            (self.connect.set(name, value), "")
        };
        set.map_err(|error| match error {
            OptionError::NotModelled(option) => OptionError::NotModelled(format!("{prefix}{option}")),
            invalid @ OptionError::Invalid { .. } => invalid,
        })
    }

    /// Accepts the workers' "unlimited" timeouts, which are beyond the range of the producer's options.
    fn set_producer(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        let is_unlimited = value.trim().parse::<i64>().is_ok_and(|ms| ms >= i32::MAX.into());
        match name {
            "delivery.timeout.ms" if is_unlimited => self.producer.delivery_timeout_ms = i32::MAX.unsigned_abs(),
            "max.block.ms" if is_unlimited => self.producer.max_block_ms = u32::MAX,
            _ => self.producer.set(name, value)?,
        }
        Ok(())
    }

    /// Every option with its value, written as in a configuration file.
    pub fn values(&self) -> Vec<(String, String)> {
        let connect = self.connect.values().into_iter().map(|(name, value)| (name.to_owned(), value));
        let with = |prefix: &'static str, values: Vec<(&'static str, String)>| {
            values.into_iter().map(move |(name, value)| (format!("{prefix}{name}"), value))
        };
        let clients = with(CONSUMER, self.consumer.values()).chain(with(PRODUCER, self.producer.values()));
        connect.chain(clients).chain(with(SourceWorkerConfig::PREFIX, self.source_worker.values())).collect()
    }

    /// Every option that the model has, with its default.
    pub fn table() -> Vec<(String, String)> {
        Self::default().values()
    }

    pub fn ms(ms: u32) -> Span {
        Span::from_ms(ms.into())
    }
}

#[test]
fn options_go_to_whom_their_prefix_names() {
    let mut config = MirrorConfig::default();
    config.set("tasks.max", "4").unwrap();
    config.set("consumer.fetch.max.bytes", "1000").unwrap();
    config.set("producer.batch.size", "7").unwrap();
    assert_eq!((config.connect.tasks_max, config.consumer.fetch_max_bytes, config.producer.batch_size), (4, 1_000, 7));
    for (name, value) in MirrorConfig::table() {
        assert_eq!(config.set(&name, &value), Ok(()), "{name}: {value}");
    }
    assert_eq!(config, MirrorConfig::default());
    assert!(config.set("source.cluster.heartbeat.interval.ms", "0").is_err());
    let unknown = config.set("producer.tasks.max", "4").unwrap_err();
    assert_eq!(unknown, OptionError::NotModelled("producer.tasks.max".to_owned()));
}
