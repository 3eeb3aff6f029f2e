//! The properties of a MirrorMaker flow: its workers and connectors, the source consumer and the target producer.

use super::choices::{MirrorMode, SyncLocation, Tolerance};
use super::name_filter::NameFilter;
use super::replication_policy::ReplicationPolicy;
use super::selection::{NARROW_EXCLUSIONS, mirrors_internal_suffix};
use crate::draw::Draw::{Always, Between, Coupled, Never, OneOf};
use crate::draw::{GIVEN, HARMFUL, SUPERSEDED};
use crate::kafka::bootstrap::BOOTSTRAP_BROKERS;
use crate::kafka::config::{Acks, ConsumerConfig, OffsetReset, ProducerConfig};
use crate::kafka::kraft::rules::KraftRelease;
use crate::options::{OptionError, options};
use crate::release::Release;
use crate::time::Span;

/// Most source tasks of a flow. A process has at most 256 clients, and each task needs three.
pub const MAX_TASKS: u16 = 64;

options! {
    /// The options of workers and of `MirrorSourceConnector`, with the defaults of Kafka 3.6 (`DistributedConfig`,
    /// `WorkerConfig`, `MirrorConnectorConfig`).
    pub struct ConnectConfig {
        /// Maximum number of tasks; partitions are assigned to them round-robin.
        tasks_max: u16 = 1, "tasks.max" in 1..=MAX_TASKS => Always(&[1, 1, 2, 3, 5]);
        /// Topics to mirror (`DefaultTopicFilter`).
        topics: NameFilter = NameFilter::new(".*"), "topics" => GIVEN;
        /// Topics to exclude from mirroring.
        topics_exclude: NameFilter = NameFilter::new(r".*[\-\.]internal, .*\.replica, __.*"), "topics.exclude" => GIVEN;
        /// The naming policy for remote topics. Topics that keep their names may be mirrored in one direction only.
        replication_policy_class: ReplicationPolicy = ReplicationPolicy::Default, "replication.policy.class" => GIVEN;
        /// Source consumer groups whose offsets are translated (`DefaultGroupFilter`).
        groups: NameFilter = NameFilter::new(".*"), "groups" => GIVEN;
        /// Groups to exclude from translation.
        groups_exclude: NameFilter = NameFilter::new("console-consumer-.*, connect-.*, __.*"), "groups.exclude"
            => GIVEN;
        /// Whether the connector looks for new consumer groups after its start.
        refresh_groups_enabled: bool = true, "refresh.groups.enabled" => HARMFUL;
        /// Interval between group refreshes; zero or negative disables them.
        refresh_groups_interval_seconds: i32 = 600, "refresh.groups.interval.seconds" => Between(10, 120);
        /// Replication factor of the topics created on the target.
        replication_factor: u16 = 2, "replication.factor" in 1..=32_767 => Coupled;
        /// Interval at which a task commits the source offsets up to which all records are acknowledged.
        offset_flush_interval_ms: u32 = 60_000, "offset.flush.interval.ms" in 1..=2_147_483_647
            => Always(&[60_000, 60_000, 10_000, 1_000]);
        /// Number of records mirrored between two offset syncs, which are used to translate group offsets.
        offset_lag_max: u64 = 100, "offset.lag.max" in 0..=2_147_483_647u64 => Coupled;
        /// Whether the offsets of the source's consumer groups are translated.
        emit_checkpoints_enabled: bool = true, "emit.checkpoints.enabled" => GIVEN;
        /// Interval between checkpoints.
        emit_checkpoints_interval_seconds: u32 = 60, "emit.checkpoints.interval.seconds" in 1..=2_147_483 => Coupled;
        /// Whether translated offsets are committed for the same group on the target, as long as that group has no
        /// members there.
        sync_group_offsets_enabled: bool = false, "sync.group.offsets.enabled" => Coupled;
        /// Interval between group offset syncs.
        sync_group_offsets_interval_seconds: u32 = 60, "sync.group.offsets.interval.seconds" in 1..=2_147_483
            => Coupled;
        /// Whether heartbeats are written to the source's `heartbeats` topic.
        emit_heartbeats_enabled: bool = true, "emit.heartbeats.enabled" => OneOf(&["false"]);
        /// Interval between heartbeat records.
        emit_heartbeats_interval_seconds: u32 = 1, "emit.heartbeats.interval.seconds" in 1..=2_147_483 => Coupled;
        /// Whether the `heartbeats` topic is mirrored regardless of `topics`.
        heartbeats_replication_enabled: bool = true, "heartbeats.replication.enabled" => OneOf(&["false"]);
        /// Time the group coordinator waits for a worker's heartbeat.
        session_timeout_ms: u32 = 10_000, "session.timeout.ms" in 1..=3_600_000 => Coupled;
        /// Interval between a worker's heartbeats to the coordinator.
        heartbeat_interval_ms: u32 = 3_000, "heartbeat.interval.ms" in 1..=3_600_000 => Coupled;
        /// Time a rebalance waits for workers to join.
        rebalance_timeout_ms: u32 = 60_000, "rebalance.timeout.ms" in 1..=3_600_000
            => Always(&[60_000, 60_000, 15_000]);
        /// Time for which a departed worker's tasks are withheld in case it returns.
        scheduled_rebalance_max_delay_ms: u32 = 300_000, "scheduled.rebalance.max.delay.ms" in 0..=2_147_483_647
            => Always(&[300_000, 60_000, 10_000, 10_000, 0]);
        /// Time a stopping task may take to finish its in-flight records.
        task_shutdown_graceful_timeout_ms: u32 = 5_000, "task.shutdown.graceful.timeout.ms" in 0..=3_600_000
            => Between(1_000, 10_000);
        /// The reaction to a record that cannot be written to the target.
        errors_tolerance: Tolerance = Tolerance::None, "errors.tolerance" => HARMFUL;
        /// The cluster that holds the offset syncs.
        offset_syncs_topic_location: SyncLocation = SyncLocation::Source, "offset-syncs.topic.location" => Coupled;
        /// Replication factor of the offset syncs. Like the next three, it is capped at the number of brokers.
        offset_syncs_topic_replication_factor: u16 = 3, "offset-syncs.topic.replication.factor" in 1..=32_767
            => Never("fewer replicas only repeat the losses of a weak topic");
        /// Replication factor of the checkpoints.
        checkpoints_topic_replication_factor: u16 = 3, "checkpoints.topic.replication.factor" in 1..=32_767
            => Never("fewer replicas only repeat the losses of a weak topic");
        /// Replication factor of the heartbeats.
        heartbeats_topic_replication_factor: u16 = 3, "heartbeats.topic.replication.factor" in 1..=32_767
            => Never("fewer replicas only repeat the losses of a weak topic");
        /// Replication factor of the source offsets.
        offset_storage_replication_factor: u16 = 3, "offset.storage.replication.factor" in 1..=32_767
            => Never("fewer replicas only repeat the losses of a weak topic");
        /// Whether the connector looks for new topics and partitions after its start.
        refresh_topics_enabled: bool = true, "refresh.topics.enabled" => HARMFUL;
        /// Interval between topic refreshes; zero or negative disables them.
        refresh_topics_interval_seconds: i32 = 600, "refresh.topics.interval.seconds" => Between(10, 120);
        /// Whether workers in dedicated mode can reach their leader, which alone may reconfigure tasks (KIP-710).
        internal_rest: bool = false, "dedicated.mode.enable.internal.rest" => OneOf(&["true"]);
        /// The way in which the connectors are run. It is not a Kafka property, and neither are those below.
        deployment_mode: MirrorMode = MirrorMode::Dedicated, "deployment.mode" => Coupled;
        /// Mean time that a restarted worker needs before it connects. Each start varies it by up to a third.
        deployment_start_up_ms: u32 = 0, "deployment.start.up.ms" in 0..=3_600_000 => Always(&[0, 3_000, 15_000]);
        /// Whether an operator restarts failed tasks, as Strimzi's `autoRestart` does.
        deployment_auto_restart: bool = false, "deployment.auto.restart" => OneOf(&["true"]);
        /// Most successive restarts of failed tasks (`maxRestarts`).
        deployment_max_restarts: Option<u32> = None, "deployment.max.restarts" => HARMFUL;
        /// Source topics that were created after the connector started, so that it has yet to find them.
        deployment_new_topics: NameFilter = NameFilter::new(""), "deployment.new.topics" => GIVEN;
        /// Whether the checkpoint connector has the source connector's replication policy and offset syncs. Otherwise
        /// it translates no usable offset.
        deployment_connectors_agree: bool = true, "deployment.connectors.agree" => HARMFUL;
    }
}

/// Returns whether a connector can give new partitions to the tasks when it runs on a follower (KAFKA-9981).
pub fn followers_can_reconfigure(config: &ConnectConfig) -> bool {
    config.internal_rest || config.deployment_mode == MirrorMode::Connect
}

/// Returns the interval at which the source connector looks for new topics and partitions, unless that is disabled.
pub fn topic_refresh(config: &ConnectConfig) -> Option<Span> {
    let seconds = u64::try_from(config.refresh_topics_interval_seconds).ok()?;
    (config.refresh_topics_enabled && seconds > 0).then(|| Span::from_secs(seconds))
}

/// Returns whether a flow's processes also run a worker on the source cluster, which writes the heartbeats there.
pub fn has_source_worker(config: &ConnectConfig) -> bool {
    config.emit_heartbeats_enabled && config.deployment_mode == MirrorMode::Dedicated
}

options! {
    /// Options of the worker for the opposite direction, which has its group in the source cluster and writes the
    /// heartbeats. An unset option takes its value from the flow's own worker.
    pub struct SourceWorkerConfig {
        /// See [`ConnectConfig::session_timeout_ms`].
        session_timeout_ms: Option<u32> = None, "session.timeout.ms" => SUPERSEDED;
        /// See [`ConnectConfig::heartbeat_interval_ms`].
        heartbeat_interval_ms: Option<u32> = None, "heartbeat.interval.ms" => SUPERSEDED;
        /// See [`ConnectConfig::rebalance_timeout_ms`].
        rebalance_timeout_ms: Option<u32> = None, "rebalance.timeout.ms" => SUPERSEDED;
        /// See [`ConnectConfig::scheduled_rebalance_max_delay_ms`].
        scheduled_rebalance_max_delay_ms: Option<u32> = None, "scheduled.rebalance.max.delay.ms" => SUPERSEDED;
    }
}

impl SourceWorkerConfig {
    /// Prefix of these options in a flow's configuration. MirrorMaker passes them to its connectors with the same
    /// prefix.
    pub const PREFIX: &str = "source.cluster.";

    /// Returns this worker's full configuration, falling back to that of the flow's own worker.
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

    /// Sets an option after validating the value against the range that [`ConnectConfig`] allows.
    fn set_checked(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        if !value.trim().is_empty() {
            ConnectConfig::default().set(name, value)?;
        }
        self.set(name, value)
    }
}

impl ConnectConfig {
    /// Returns whether the filters accept a source topic.
    pub fn copies(&self, topic: &str) -> bool {
        self.topics.matches(topic) && !self.topics_exclude.matches(topic)
    }

    /// Returns whether remote topics keep the names of their source topics.
    pub fn keeps_names(&self) -> bool {
        self.replication_policy_class == ReplicationPolicy::Identity
    }

    /// Returns whether heartbeats are written to the source and mirrored to the target.
    pub fn copies_heartbeats(&self) -> bool {
        has_source_worker(self) && self.heartbeats_replication_enabled
    }

    /// Returns whether the offsets of a source group are translated.
    pub fn translates(&self, group: &str) -> bool {
        self.groups.matches(group) && !self.groups_exclude.matches(group)
    }
}

/// All options of a flow.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(default)]
pub struct MirrorConfig {
    /// Worker and connector properties.
    pub connect: ConnectConfig,
    /// Properties with the prefix `consumer.`.
    pub consumer: ConsumerConfig,
    /// Properties with the prefix `producer.`.
    pub producer: ProducerConfig,
    /// Properties with the prefix `source.cluster.`.
    pub source_worker: SourceWorkerConfig,
    /// The full Kafka version of MirrorMaker's clients; `None` means the target cluster's version.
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
    /// Returns the defaults for clients of a version; `None` means 3.6 or older.
    ///
    /// They include the overrides that workers apply to the clients of source tasks
    /// (`MirrorConnectorConfig.sourceConsumerConfig`, `Worker.baseProducerConfigs`), which retry a record practically
    /// forever.
    pub fn of_release(release: Option<KraftRelease>) -> Self {
        let mut connect = ConnectConfig::default();
        if mirrors_internal_suffix(release) {
            connect.topics_exclude = NameFilter::new(NARROW_EXCLUSIONS);
        }
        Self {
            source_worker: SourceWorkerConfig::default(),
            client_version: None,
            connect,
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

    /// Returns the version that [`Self::client_version`] names.
    pub fn client_release(&self) -> Option<KraftRelease> {
        KraftRelease::parse(self.client_version.as_deref()?).ok()
    }

    /// Returns whether the client version has the change introduced in `first`, or `None` if no version is set.
    pub fn clients_have(&self, first: &str) -> Option<bool> {
        Release::parse(self.client_version.as_deref()?).map(|release| release.has(first))
    }

    /// Sets a property by its name in a scenario.
    ///
    /// # Errors
    /// Fails if the property is not modelled or the value is invalid.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        if name.ends_with(BOOTSTRAP_BROKERS) && value != "all" {
            return Err(OptionError::NotModelled(name.to_owned()));
        }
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

    /// Sets a producer option. Also accepts the workers' "unlimited" timeouts, which exceed the range that
    /// [`ProducerConfig`] allows.
    fn set_producer(&mut self, name: &str, value: &str) -> Result<(), OptionError> {
        let is_unlimited = value.trim().parse::<i64>().is_ok_and(|ms| ms >= i32::MAX.into());
        match name {
            "delivery.timeout.ms" if is_unlimited => self.producer.delivery_timeout_ms = i32::MAX.unsigned_abs(),
            "max.block.ms" if is_unlimited => self.producer.max_block_ms = u32::MAX,
            _ => self.producer.set(name, value)?,
        }
        Ok(())
    }

    /// Returns every property and its value in configuration file syntax.
    pub fn values(&self) -> Vec<(String, String)> {
        let connect = self.connect.values().into_iter().map(|(name, value)| (name.to_owned(), value));
        let with = |prefix: &'static str, values: Vec<(&'static str, String)>| {
            values.into_iter().map(move |(name, value)| (format!("{prefix}{name}"), value))
        };
        let clients = with(CONSUMER, self.consumer.values()).chain(with(PRODUCER, self.producer.values()));
        connect.chain(clients).chain(with(SourceWorkerConfig::PREFIX, self.source_worker.values())).collect()
    }

    /// Returns every modelled property and its default.
    pub fn table() -> Vec<(String, String)> {
        Self::default().values()
    }

    /// Converts a property value in milliseconds to a [`Span`].
    pub fn ms(ms: u32) -> Span {
        Span::from_ms(ms.into())
    }
}

#[test]
fn options_are_routed_by_their_prefix() {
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
