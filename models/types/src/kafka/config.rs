//! The modelled broker (`server.properties`), producer and consumer configuration properties.

use super::bootstrap::BootstrapList;
use super::cleanup::config::{CleanupPolicy, Ratio};
use super::group::config::{GroupProtocol, ServerAssignor};
use super::inter_broker_protocol::ProtocolVersion;
use super::profile::ClientProfile;
use super::start::{Preset, StartState};
use super::transaction::IsolationLevel;
use crate::defect::Defects;
use crate::draw::Draw::{Always, Between, Coupled, Never, OneOf};
use crate::draw::{GIVEN, HARMFUL, ONLY_VALIDATES, SUPERSEDED};
use crate::options::{OptionValue, options};
use crate::time::Span;
use crate::zk::config::ClientCnxnSocket;

options! {
    /// Broker configuration, with the defaults of Kafka 3.6 (`KafkaConfig`, `Defaults`). Sizes are in bytes.
    pub struct BrokerConfig {
        /// The broker's id.
        broker_id: i32 = 0, "broker.id" in 0..=32_767 => Coupled;
        /// The broker's rack. Replicas of a partition are spread over racks, and a replica selector may prefer a
        /// replica in the consumer's rack.
        rack: Option<Text> = None, "broker.rack" => Coupled;
        /// The requested ZooKeeper session timeout.
        zookeeper_session_timeout_ms: u32 = 18_000, "zookeeper.session.timeout.ms" in 1..=3_600_000 => Coupled;
        /// Maximum wait for ZooKeeper at start-up; defaults to the session timeout.
        zookeeper_connection_timeout_ms: Option<u32> = None, "zookeeper.connection.timeout.ms" => Coupled;
        /// Maximum in-flight requests to ZooKeeper, across all threads.
        zookeeper_max_in_flight_requests: u32 = 10, "zookeeper.max.in.flight.requests" in 1..=100_000
            => Between(3, 100);
        /// The socket implementation of the ZooKeeper client; TLS needs Netty.
        zookeeper_client_cnxn_socket: ClientCnxnSocket = ClientCnxnSocket::Nio, "zookeeper.clientCnxnSocket" => Coupled;
        /// Connect and request timeout of connections to and from the controller.
        controller_socket_timeout_ms: u32 = 30_000, "controller.socket.timeout.ms" in 1..=3_600_000
            => Between(4_000, 30_000);
        /// Timeout of the broker's own requests.
        request_timeout_ms: u32 = 30_000, "request.timeout.ms" in 1..=3_600_000 => Between(5_000, 30_000);
        /// Maximum time that a follower may lag before it is removed from the ISR.
        replica_lag_time_max_ms: u32 = 30_000, "replica.lag.time.max.ms" in 1..=3_600_000
            => Always(&[30_000, 10_000, 5_000, 5_000]);
        /// Maximum time that a replica fetch waits for data.
        replica_fetch_wait_max_ms: u32 = 500, "replica.fetch.wait.max.ms" in 0..=3_600_000 => Coupled;
        /// Minimum bytes that a replica fetch waits for.
        replica_fetch_min_bytes: u32 = 1, "replica.fetch.min.bytes" in 0..=2_147_483_647
            => Never("a larger one delays every acknowledgement by the stretched fetch wait");
        /// Maximum bytes per partition in a replica fetch.
        replica_fetch_max_bytes: u32 = 1_048_576, "replica.fetch.max.bytes" in 1..=2_147_483_647
            => Between(8_000, 100_000);
        /// Maximum bytes in a replica fetch response.
        replica_fetch_response_max_bytes: u32 = 10_485_760, "replica.fetch.response.max.bytes" in 1..=2_147_483_647
            => Between(20_000, 200_000);
        /// Fetcher backoff after an error.
        replica_fetch_backoff_ms: u32 = 1_000, "replica.fetch.backoff.ms" in 0..=3_600_000 => Between(50, 3_000);
        /// Connect timeout of replica fetchers.
        replica_socket_timeout_ms: u32 = 30_000, "replica.socket.timeout.ms" in 1..=3_600_000 => Between(6_000, 30_000);
        /// `SO_RCVBUF` of replica fetchers; -1 is autotuning.
        replica_socket_receive_buffer_bytes: i32 = 65_536, "replica.socket.receive.buffer.bytes" in -1..=2_147_483_647
            => OneOf(&["-1", "32768"]);
        /// `SO_SNDBUF` of the listeners; -1 is autotuning.
        socket_send_buffer_bytes: i32 = 102_400, "socket.send.buffer.bytes" in -1..=2_147_483_647
            => OneOf(&["-1", "32768"]);
        /// `SO_RCVBUF` of the listeners; -1 is autotuning.
        socket_receive_buffer_bytes: i32 = 102_400, "socket.receive.buffer.bytes" in -1..=2_147_483_647
            => OneOf(&["-1", "32768"]);
        /// Fetcher threads per source broker.
        num_replica_fetchers: u32 = 1, "num.replica.fetchers" in 1..=1_000 => Always(&[1, 1, 2, 4]);
        /// Selects the replica that consumers read from; the leader if unset.
        replica_selector_class: Option<ReplicaSelector> = None, "replica.selector.class" => Coupled;
        /// Interval between high watermark checkpoints.
        replica_high_watermark_checkpoint_interval_ms: u32 = 5_000, "replica.high.watermark.checkpoint.interval.ms" in 1..=2_147_483_647
            => Always(&[5_000, 5_000, 1_000, 20_000]);
        /// Initial TCP connection setup timeout.
        socket_connection_setup_timeout_ms: u32 = 10_000, "socket.connection.setup.timeout.ms" in 1..=3_600_000
            => Between(2_000, 10_000);
        /// Maximum TCP connection setup timeout.
        socket_connection_setup_timeout_max_ms: u32 = 30_000, "socket.connection.setup.timeout.max.ms" in 1..=3_600_000
            => Between(10_000, 30_000);
        /// Whether a replica outside the ISR may lead.
        unclean_leader_election_enable: bool = false, "unclean.leader.election.enable" => Coupled;
        /// Minimum number of in-sync replicas for `acks=all`.
        min_insync_replicas: u32 = 1, "min.insync.replicas" in 1..=32_767 => Coupled;
        /// Default replication factor of new topics.
        default_replication_factor: u32 = 1, "default.replication.factor" in 1..=32_767 => Coupled;
        /// Default partition count of new topics.
        num_partitions: u32 = 1, "num.partitions" in 1..=65_535 => Coupled;
        /// Whether the controller moves leadership back to preferred replicas.
        auto_leader_rebalance_enable: bool = true, "auto.leader.rebalance.enable" => Coupled;
        /// Interval between leader imbalance checks.
        leader_imbalance_check_interval_seconds: u32 = 300, "leader.imbalance.check.interval.seconds" in 1..=2_147_483_647
            => Always(&[300, 30, 10, 5, 2]);
        /// Leader imbalance per broker, in percent, above which leadership is rebalanced.
        leader_imbalance_per_broker_percentage: u32 = 10, "leader.imbalance.per.broker.percentage" in 0..=100
            => OneOf(&["0", "50"]);
        /// Records between fsyncs of a log; the default is "never".
        log_flush_interval_messages: u64 = 9_223_372_036_854_775_807, "log.flush.interval.messages" in 1..=9_223_372_036_854_775_807u64
            => Always(&[4_294_967_295, 1, 50]);
        /// Time since its last fsync after which the flusher syncs a log; unset is the flusher's period.
        log_flush_interval_ms: Option<u64> = None, "log.flush.interval.ms" => Between(2_000, 10_000);
        /// Period of the flusher. By default it runs only once, 30 s after the start.
        log_flush_scheduler_interval_ms: u64 = 9_223_372_036_854_775_807, "log.flush.scheduler.interval.ms" in 1..=9_223_372_036_854_775_807u64
            => Coupled;
        /// Interval between recovery point checkpoints.
        log_flush_offset_checkpoint_interval_ms: u32 = 60_000, "log.flush.offset.checkpoint.interval.ms" in 1..=2_147_483_647
            => Between(1_000, 20_000);
        /// Segment size; a full segment is fsynced when it is rolled.
        log_segment_bytes: u32 = 1_073_741_824, "log.segment.bytes" in 14..=2_147_483_647
            => Never("a light load fills no segment of 1 MiB, which is Kafka 4's minimum");
        /// The log directories (`log.dirs` or `log.dir`). A new log goes to the one with the fewest logs.
        log_dirs: LogDirs = LogDirs::default(), "log.dirs" => Coupled;
        /// Directory of the metadata log in KRaft mode; unset means the first of `log.dirs`. The broker halts if this
        /// directory fails.
        metadata_log_dir: Option<Text> = None, "metadata.log.dir"
            => Never("it differs from the first log directory only in when it fails");
        /// Threads that recover the logs of a directory after an unclean stop.
        num_recovery_threads_per_data_dir: u32 = 1, "num.recovery.threads.per.data.dir" in 1..=2_147_483_647
            => Between(2, 8);
        /// Age at which a segment is rolled.
        log_roll_hours: u32 = 168, "log.roll.hours" in 1..=2_147_483_647 => SUPERSEDED;
        /// Segment roll age in milliseconds; defaults to `log.roll.hours`.
        log_roll_ms: Option<u64> = None, "log.roll.ms" => Coupled;
        /// Age at which a segment is deleted, -1 for never. The age is measured from the timestamp of its newest
        /// record.
        log_retention_hours: i64 = 168, "log.retention.hours" in -1..=2_147_483_647i64 => SUPERSEDED;
        /// Retention time in minutes; defaults to `log.retention.hours`.
        log_retention_minutes: Option<i64> = None, "log.retention.minutes" => SUPERSEDED;
        /// Retention time in milliseconds; defaults to `log.retention.minutes`.
        log_retention_ms: Option<i64> = None, "log.retention.ms" => Coupled;
        /// Size of a log above which its oldest segments are deleted, -1 for none.
        log_retention_bytes: i64 = -1, "log.retention.bytes" in -1..=9_223_372_036_854_775_807i64 => SUPERSEDED;
        /// Interval between retention checks.
        log_retention_check_interval_ms: u32 = 300_000, "log.retention.check.interval.ms" in 1..=2_147_483_647
            => Coupled;
        /// Whether old records are deleted, compacted or both.
        log_cleanup_policy: CleanupPolicy = CleanupPolicy::DELETE, "log.cleanup.policy" => Coupled;
        /// Whether the cleaner runs.
        log_cleaner_enable: bool = true, "log.cleaner.enable"
            => Never("without the cleaner, a log is like one that is not compacted");
        /// Time for which the cleaner sleeps when no log needs cleaning.
        log_cleaner_backoff_ms: u64 = 15_000, "log.cleaner.backoff.ms" in 0..=9_223_372_036_854_775_807u64 => Coupled;
        /// Share of a log that must be dirty before it is cleaned.
        log_cleaner_min_cleanable_ratio: Ratio = Ratio::HALF, "log.cleaner.min.cleanable.ratio" => Coupled;
        /// Time for which tombstones and obsolete transaction markers remain after they were first cleaned.
        log_cleaner_delete_retention_ms: u64 = 86_400_000, "log.cleaner.delete.retention.ms" in 0..=9_223_372_036_854_775_807u64
            => Coupled;
        /// Age below which a record is not cleaned.
        log_cleaner_min_compaction_lag_ms: u64 = 0, "log.cleaner.min.compaction.lag.ms" in 0..=9_223_372_036_854_775_807u64
            => Between(1_000, 5_000);
        /// Age of a dirty record at which its log is cleaned whatever the dirty ratio (KIP-354).
        log_cleaner_max_compaction_lag_ms: u64 = 9_223_372_036_854_775_807, "log.cleaner.max.compaction.lag.ms" in 1..=9_223_372_036_854_775_807u64
            => Between(5_000, 30_000);
        /// Maximum size of a batch.
        message_max_bytes: u32 = 1_048_588, "message.max.bytes" in 0..=2_147_483_647 => HARMFUL;
        /// Clock that stamps records. With `LogAppendTime` the broker checks no timestamps.
        log_message_timestamp_type: TimestampType = TimestampType::CreateTime, "log.message.timestamp.type"
            => OneOf(&["LogAppendTime"]);
        /// Maximum time by which a record's timestamp may be ahead of the leader's clock (KIP-937). The default is one
        /// hour since Kafka 4.0 (KIP-1030).
        log_message_timestamp_after_max_ms: u64 = 9_223_372_036_854_775_807, "log.message.timestamp.after.max.ms" in 0..=9_223_372_036_854_775_807u64
            => HARMFUL;
        /// Maximum time by which a record's timestamp may be behind the leader's clock (KIP-937).
        log_message_timestamp_before_max_ms: u64 = 9_223_372_036_854_775_807, "log.message.timestamp.before.max.ms" in 0..=9_223_372_036_854_775_807u64
            => HARMFUL;
        /// Time for which an idle producer's state is kept.
        producer_id_expiration_ms: u32 = 86_400_000, "producer.id.expiration.ms" in 1..=2_000_000_000
            => Never("Kafka checks it every ten minutes, which is longer than a run");
        /// The cluster's level of the `transaction.version` feature, which `kafka-features.sh` shows. By default it is
        /// 2 for a cluster that was formatted by Kafka 4.0 or later.
        transaction_version: Option<u16> = None, "transaction.version"
            => Never("the producers' protocol versions are generated instead");
        /// Partitions of `__transaction_state`; a transactional id belongs to the one that it hashes to.
        transaction_state_log_num_partitions: u32 = 50, "transaction.state.log.num.partitions" in 1..=10_000 => Coupled;
        /// Replication factor of `__transaction_state`.
        transaction_state_log_replication_factor: u32 = 3, "transaction.state.log.replication.factor" in 1..=32_767
            => Coupled;
        /// `min.insync.replicas` of `__transaction_state`.
        transaction_state_log_min_isr: u32 = 2, "transaction.state.log.min.isr" in 1..=32_767 => Coupled;
        /// Largest `transaction.timeout.ms` that a producer may request.
        transaction_max_timeout_ms: u32 = 900_000, "transaction.max.timeout.ms" in 1..=2_147_483_647 => ONLY_VALIDATES;
        /// Interval between the coordinator's scans for transactions that have timed out.
        transaction_abort_timed_out_transaction_cleanup_interval_ms: u32 = 10_000, "transaction.abort.timed.out.transaction.cleanup.interval.ms" in 1..=2_147_483_647
            => Coupled;
        /// Whether a leader asks the coordinator before it appends a transaction's first batch (KIP-890). Version 2 of
        /// the transaction protocol ignores it.
        transaction_partition_verification_enable: bool = true, "transaction.partition.verification.enable"
            => Never("turning it off brings back the known bug `hanging-transaction`");
        /// Whether a client's request for a missing topic creates it.
        auto_create_topics_enable: bool = true, "auto.create.topics.enable"
            => Never("the admin client creates all generated topics");
        /// Partitions of `__consumer_offsets`; a group belongs to the one that its name hashes to.
        offsets_topic_num_partitions: u32 = 50, "offsets.topic.num.partitions" in 1..=10_000 => Coupled;
        /// Replication factor of `__consumer_offsets`.
        offsets_topic_replication_factor: u32 = 3, "offsets.topic.replication.factor" in 1..=32_767 => Coupled;
        /// Time for which the offsets of an empty group, or of a topic without subscribers, are kept (KIP-211).
        offsets_retention_minutes: u32 = 10_080, "offsets.retention.minutes" in 1..=2_147_483_647 => Coupled;
        /// Interval between the coordinator's scans for expired offsets.
        offsets_retention_check_interval_ms: u64 = 600_000, "offsets.retention.check.interval.ms" in 1..=9_223_372_036_854_775_807u64
            => Coupled;
        /// Maximum time that an offset commit waits for replication.
        offsets_commit_timeout_ms: u32 = 5_000, "offsets.commit.timeout.ms" in 1..=3_600_000 => Between(2_000, 20_000);
        /// Time that an empty group waits for more members before its first rebalance.
        group_initial_rebalance_delay_ms: u32 = 3_000, "group.initial.rebalance.delay.ms" in 0..=3_600_000
            => OneOf(&["0", "500"]);
        /// Minimum session timeout that a member may request.
        group_min_session_timeout_ms: u32 = 6_000, "group.min.session.timeout.ms" in 0..=3_600_000 => ONLY_VALIDATES;
        /// Maximum session timeout that a member may request.
        group_max_session_timeout_ms: u32 = 1_800_000, "group.max.session.timeout.ms" in 0..=3_600_000
            => ONLY_VALIDATES;
        /// Session timeout of all members with `group.protocol=consumer` (KIP-848).
        group_consumer_session_timeout_ms: u32 = 45_000, "group.consumer.session.timeout.ms" in 1..=3_600_000
            => Coupled;
        /// Lower bound of `group.consumer.session.timeout.ms`.
        group_consumer_min_session_timeout_ms: u32 = 45_000, "group.consumer.min.session.timeout.ms" in 1..=3_600_000
            => Coupled;
        /// Upper bound of `group.consumer.session.timeout.ms`.
        group_consumer_max_session_timeout_ms: u32 = 60_000, "group.consumer.max.session.timeout.ms" in 1..=3_600_000
            => ONLY_VALIDATES;
        /// Heartbeat interval of all members with `group.protocol=consumer`.
        group_consumer_heartbeat_interval_ms: u32 = 5_000, "group.consumer.heartbeat.interval.ms" in 1..=3_600_000
            => Coupled;
        /// Lower bound of `group.consumer.heartbeat.interval.ms`.
        group_consumer_min_heartbeat_interval_ms: u32 = 5_000, "group.consumer.min.heartbeat.interval.ms" in 1..=3_600_000
            => Coupled;
        /// Upper bound of `group.consumer.heartbeat.interval.ms`.
        group_consumer_max_heartbeat_interval_ms: u32 = 15_000, "group.consumer.max.heartbeat.interval.ms" in 1..=3_600_000
            => ONLY_VALIDATES;
        /// Time for which the group coordinator of Kafka 4 collects writes before it appends them. The default is 5 ms;
        /// since 4.2 it is -1, which appends as soon as the coordinator is idle.
        group_coordinator_append_linger_ms: Option<i32> = None, "group.coordinator.append.linger.ms"
            => OneOf(&["0", "50"]);
        /// Whether SIGTERM moves leadership away first.
        controlled_shutdown_enable: bool = true, "controlled.shutdown.enable" => Coupled;
        /// Maximum number of controlled shutdown attempts.
        controlled_shutdown_max_retries: u32 = 3, "controlled.shutdown.max.retries" in 0..=2_147_483_647
            => Between(1, 6);
        /// Backoff between controlled shutdown attempts.
        controlled_shutdown_retry_backoff_ms: u32 = 5_000, "controlled.shutdown.retry.backoff.ms" in 0..=3_600_000
            => Between(200, 5_000);
        /// Number of request handler threads. It matters only up to inter-broker protocol 2.6, where each thread can
        /// block on a partition lock.
        num_io_threads: u32 = 8, "num.io.threads" in 1..=2_147_483_647 => Between(2, 4);
        /// The inter-broker protocol version. Defaults to the newest version under which all enabled known bugs can
        /// occur.
        inter_broker_protocol_version: Option<ProtocolVersion> = None, "inter.broker.protocol.version" => Coupled;
        /// Confluent Server's placement constraints for topics that have none of their own.
        log_placement_constraints: Option<Text> = None, "confluent.log.placement.constraints" => GIVEN;
        /// Confluent Server's placement constraints for `__consumer_offsets`.
        offsets_topic_placement_constraints: Option<Text> = None, "confluent.offsets.topic.placement.constraints"
            => GIVEN;
        /// Confluent Server's placement constraints for `__transaction_state`.
        transaction_state_log_placement_constraints: Option<Text> = None, "confluent.transaction.state.log.placement.constraints"
            => GIVEN;
    }
    beside {
        /// The starting state of the whole cluster. A scenario's released types have no other place for it, so it
        /// is stored with the first broker.
        #[doc(hidden)]
        start: Option<std::sync::Arc<StartState>>;
        /// The scenario's key `strict_isr`, which only the invariants read.
        #[doc(hidden)]
        strict_isr: bool;
        /// The parts of the whole cluster that run Kafka's own code.
        #[doc(hidden)]
        code: crate::opaque::StoredCode;
        /// The timers of the supervisors of the whole cluster, which no model reads.
        #[doc(hidden)]
        supervision: crate::opaque::StoredSupervision;
        /// The scenario's key `start.recovery_rate`.
        #[doc(hidden)]
        recovery_rate: crate::fingerprint::Unhashed<Option<u64>>;
        /// The scenario's key `start.other_logs`, for the whole cluster.
        #[doc(hidden)]
        other_logs: crate::opaque::StoredLogs;
        /// The scenario's keys `start.assignments` and `start.offsets_min_isr`, for the whole cluster.
        #[doc(hidden)]
        internal_topics: crate::opaque::StoredTopics;
        /// The facts that a run derives from its scenario for every server.
        #[doc(hidden)]
        #[serde(skip)]
        preset: Preset;
    }
}

options! {
    /// Producer configuration, with the defaults of the Java client 3.6 (`ProducerConfig`).
    pub struct ProducerConfig {
        /// The library whose failure rules the producer follows. It is not a Kafka property.
        client: ClientProfile = ClientProfile::Java, "client" => Coupled;
        /// The brokers that `bootstrap.servers` names. It is not a Kafka property.
        bootstrap_brokers: BootstrapList = BootstrapList::default(), "bootstrap.brokers"
            => Never("a client that knows no live broker cannot start, whatever Kafka does");
        /// Time after which the coordinator aborts an open transaction.
        transaction_timeout_ms: u32 = 60_000, "transaction.timeout.ms" in 1..=2_147_483_647 => Coupled;
        /// The replicas that must have a record before it is acknowledged.
        acks: Acks = Acks::All, "acks" => HARMFUL;
        /// Whether brokers deduplicate retries by sequence number.
        enable_idempotence: bool = true, "enable.idempotence" => Coupled;
        /// Attempts after the first one.
        retries: u32 = 2_147_483_647, "retries" in 0..=2_147_483_647 => Coupled;
        /// Maximum in-flight requests per connection.
        max_in_flight_requests_per_connection: u32 = 5, "max.in.flight.requests.per.connection" in 1..=2_147_483_647
            => Coupled;
        /// Time that a batch waits for more records.
        linger_ms: u32 = 0, "linger.ms" in 0..=3_600_000 => Coupled;
        /// Maximum size of a batch in bytes.
        batch_size: u32 = 16_384, "batch.size" in 0..=2_147_483_647 => Between(16_000, 100_000);
        /// Maximum size of a request, and so of a record.
        max_request_size: u32 = 1_048_576, "max.request.size" in 0..=2_147_483_647 => HARMFUL;
        /// Memory for unacknowledged records, in bytes.
        buffer_memory: u64 = 33_554_432, "buffer.memory" in 0..=1_000_000_000_000u64 => Between(200_000, 2_000_000);
        /// Maximum wait for a response.
        request_timeout_ms: u32 = 30_000, "request.timeout.ms" in 0..=3_600_000 => Coupled;
        /// Maximum total time to deliver a record, including retries.
        delivery_timeout_ms: u32 = 120_000, "delivery.timeout.ms" in 0..=86_400_000 => Coupled;
        /// Backoff before a retry.
        retry_backoff_ms: u32 = 100, "retry.backoff.ms" in 0..=3_600_000 => Between(20, 1_000);
        /// Maximum retry backoff. If set, the backoff doubles with each retry, as in clients since 3.7 (KIP-580).
        retry_backoff_max_ms: Option<u32> = None, "retry.backoff.max.ms" => Between(1_000, 3_000);
        /// Initial reconnect backoff.
        reconnect_backoff_ms: u32 = 50, "reconnect.backoff.ms" in 0..=3_600_000 => Between(10, 1_000);
        /// Maximum reconnect backoff.
        reconnect_backoff_max_ms: u32 = 1_000, "reconnect.backoff.max.ms" in 0..=3_600_000 => Between(1_000, 5_000);
        /// Maximum time that `send()` blocks for metadata or memory.
        max_block_ms: u32 = 60_000, "max.block.ms" in 0..=3_600_000 => Between(15_000, 60_000);
        /// Age at which metadata are refreshed even without an error.
        metadata_max_age_ms: u32 = 300_000, "metadata.max.age.ms" in 0..=86_400_000 => Between(2_000, 30_000);
        /// Recovery strategy when no known broker responds.
        metadata_recovery_strategy: RecoveryStrategy = RecoveryStrategy::None, "metadata.recovery.strategy"
            => OneOf(&["none", "rebootstrap"]);
        /// Time without metadata after which the client rebootstraps, if that is its strategy.
        metadata_recovery_rebootstrap_trigger_ms: u32 = 300_000, "metadata.recovery.rebootstrap.trigger.ms" in 0..=2_147_483_647
            => Between(10_000, 60_000);
        /// Initial TCP connection setup timeout.
        socket_connection_setup_timeout_ms: u32 = 10_000, "socket.connection.setup.timeout.ms" in 1..=3_600_000
            => Between(2_000, 10_000);
        /// Maximum TCP connection setup timeout.
        socket_connection_setup_timeout_max_ms: u32 = 30_000, "socket.connection.setup.timeout.max.ms" in 1..=3_600_000
            => Between(10_000, 30_000);
        /// `SO_SNDBUF`; -1 is autotuning.
        send_buffer_bytes: i32 = 131_072, "send.buffer.bytes" in -1..=2_147_483_647 => OneOf(&["-1", "32768"]);
        /// `SO_RCVBUF`; -1 is autotuning.
        receive_buffer_bytes: i32 = 32_768, "receive.buffer.bytes" in -1..=2_147_483_647 => OneOf(&["-1", "8192"]);
        /// Time that the broker may wait for replication; defaults to `request.timeout.ms`. It is not a Java property.
        produce_timeout_ms: Option<u32> = None, "produce.timeout.ms" => Coupled;
        /// Maximum number of unacknowledged records; unset is no limit. It is not a Java property.
        buffer_records: Option<u32> = None, "buffer.records" => Coupled;
        /// Number of distinct keys that the application writes to each partition. If unset, no key repeats; with 0,
        /// keys are null. It is not a Kafka property.
        record_keys: Option<u32> = None, "record.keys" => Coupled;
        /// Share of the records that are tombstones, if `record.keys` is set. It is not a Kafka property.
        record_tombstone_ratio: Ratio = Ratio::ZERO, "record.tombstone.ratio" => Coupled;
    }
}

options! {
    /// Consumer configuration, with the defaults of the Java client 3.6 (`ConsumerConfig`).
    pub struct ConsumerConfig {
        /// The library whose failure rules the consumer follows. It is not a Kafka property.
        client: ClientProfile = ClientProfile::Java, "client" => Coupled;
        /// The brokers that `bootstrap.servers` names. It is not a Kafka property.
        bootstrap_brokers: BootstrapList = BootstrapList::default(), "bootstrap.brokers"
            => Never("a client that knows no live broker cannot start, whatever Kafka does");
        /// Whether the consumer reads only the records of committed transactions.
        isolation_level: IsolationLevel = IsolationLevel::ReadUncommitted, "isolation.level" => Coupled;
        /// Maximum time that a fetch waits for data.
        fetch_max_wait_ms: u32 = 500, "fetch.max.wait.ms" in 0..=3_600_000 => Coupled;
        /// Minimum bytes that a fetch waits for.
        fetch_min_bytes: u32 = 1, "fetch.min.bytes" in 0..=2_147_483_647 => Between(100, 5_000);
        /// Maximum bytes in a fetch response.
        fetch_max_bytes: u32 = 52_428_800, "fetch.max.bytes" in 0..=2_147_483_647 => Between(20_000, 200_000);
        /// Maximum bytes per partition in a fetch response.
        max_partition_fetch_bytes: u32 = 1_048_576, "max.partition.fetch.bytes" in 0..=2_147_483_647
            => Between(8_000, 100_000);
        /// `SO_SNDBUF`; -1 is autotuning.
        send_buffer_bytes: i32 = 131_072, "send.buffer.bytes" in -1..=2_147_483_647 => OneOf(&["-1", "8192"]);
        /// `SO_RCVBUF`; -1 is autotuning.
        receive_buffer_bytes: i32 = 65_536, "receive.buffer.bytes" in -1..=2_147_483_647 => OneOf(&["-1", "32768"]);
        /// Maximum records per poll.
        max_poll_records: u32 = 500, "max.poll.records" in 1..=2_147_483_647 => Between(20, 200);
        /// Partition assignors in order of preference. This and the next six properties apply only in a group.
        partition_assignment_strategy: Strategies = Strategies::default(), "partition.assignment.strategy" => Coupled;
        /// Maximum time that the coordinator waits for a heartbeat.
        session_timeout_ms: u32 = 45_000, "session.timeout.ms" in 1..=3_600_000 => Coupled;
        /// Interval between heartbeats to the coordinator.
        heartbeat_interval_ms: u32 = 3_000, "heartbeat.interval.ms" in 1..=3_600_000 => Between(500, 2_000);
        /// Maximum time between polls, which is also the rebalance timeout.
        max_poll_interval_ms: u32 = 300_000, "max.poll.interval.ms" in 1..=3_600_000 => Coupled;
        /// Whether offsets are committed in the background. If not, they are committed after each poll that returned
        /// records.
        enable_auto_commit: bool = true, "enable.auto.commit" => Coupled;
        /// Interval between automatic commits.
        auto_commit_interval_ms: u32 = 5_000, "auto.commit.interval.ms" in 0..=3_600_000 => Coupled;
        /// The group protocol. With `consumer`, the brokers set the session timeout and the heartbeat interval.
        group_protocol: GroupProtocol = GroupProtocol::Classic, "group.protocol" => Coupled;
        /// The preferred assignor with `group.protocol=consumer`; the brokers' default is `uniform`.
        group_remote_assignor: Option<ServerAssignor> = None, "group.remote.assignor" => Coupled;
        /// Makes the consumer a static member, which keeps its partitions across a restart (KIP-345).
        group_instance_id: Option<Text> = None, "group.instance.id" => Coupled;
        /// Timeout of a synchronous commit.
        default_api_timeout_ms: u32 = 60_000, "default.api.timeout.ms" in 0..=3_600_000 => Between(15_000, 60_000);
        /// The consumer's rack. A broker with a replica selector redirects it to a replica in that rack (KIP-392).
        client_rack: Option<Text> = None, "client.rack" => Coupled;
        /// Starting position when there is no valid offset.
        auto_offset_reset: OffsetReset = OffsetReset::Latest, "auto.offset.reset" => HARMFUL;
        /// Maximum wait for a response.
        request_timeout_ms: u32 = 30_000, "request.timeout.ms" in 0..=3_600_000 => Between(4_000, 20_000);
        /// Backoff before a retry.
        retry_backoff_ms: u32 = 100, "retry.backoff.ms" in 0..=3_600_000 => Between(20, 1_000);
        /// Maximum retry backoff. If set, the backoff doubles with each retry, as in clients since 3.7 (KIP-580).
        retry_backoff_max_ms: Option<u32> = None, "retry.backoff.max.ms" => Between(1_000, 3_000);
        /// Initial reconnect backoff.
        reconnect_backoff_ms: u32 = 50, "reconnect.backoff.ms" in 0..=3_600_000 => Between(10, 1_000);
        /// Maximum reconnect backoff.
        reconnect_backoff_max_ms: u32 = 1_000, "reconnect.backoff.max.ms" in 0..=3_600_000 => Between(1_000, 5_000);
        /// Age at which metadata are refreshed even without an error.
        metadata_max_age_ms: u32 = 300_000, "metadata.max.age.ms" in 0..=86_400_000 => Between(2_000, 30_000);
        /// Recovery strategy when no known broker responds.
        metadata_recovery_strategy: RecoveryStrategy = RecoveryStrategy::None, "metadata.recovery.strategy"
            => OneOf(&["none", "rebootstrap"]);
        /// Time without metadata after which the client rebootstraps, if that is its strategy.
        metadata_recovery_rebootstrap_trigger_ms: u32 = 300_000, "metadata.recovery.rebootstrap.trigger.ms" in 0..=2_147_483_647
            => Between(10_000, 60_000);
        /// Initial TCP connection setup timeout.
        socket_connection_setup_timeout_ms: u32 = 10_000, "socket.connection.setup.timeout.ms" in 1..=3_600_000
            => Between(2_000, 10_000);
        /// Maximum TCP connection setup timeout.
        socket_connection_setup_timeout_max_ms: u32 = 30_000, "socket.connection.setup.timeout.max.ms" in 1..=3_600_000
            => Between(10_000, 30_000);
    }
}

/// The replicas that must have a record before it is acknowledged (`acks`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub enum Acks {
    /// `0`: no acknowledgement.
    None,
    /// `1`: the leader.
    Leader,
    /// `all` or `-1`: every in-sync replica.
    All,
}

impl OptionValue for Acks {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim() {
            "0" => Ok(Self::None),
            "1" => Ok(Self::Leader),
            "all" | "-1" => Ok(Self::All),
            _ => Err("0, 1 or all".to_owned()),
        }
    }

    fn show(&self) -> String {
        match self {
            Self::None => "0",
            Self::Leader => "1",
            Self::All => "all",
        }
        .to_owned()
    }
}

/// Source of record timestamps (`TimestampType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum TimestampType {
    /// The producer's clock.
    CreateTime,
    /// The leader's clock.
    LogAppendTime,
}

impl OptionValue for TimestampType {
    fn parse(text: &str) -> Result<Self, String> {
        let mut all = [Self::CreateTime, Self::LogAppendTime].into_iter();
        all.find(|it| it.show() == text.trim()).ok_or_else(|| "CreateTime or LogAppendTime".to_owned())
    }

    fn show(&self) -> String {
        format!("{self:?}")
    }
}

/// Policy for a consumer's preferred read replica (`ReplicaSelector`, KIP-392).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum ReplicaSelector {
    /// `LeaderSelector`: the leader.
    Leader,
    /// `RackAwareReplicaSelector`: one in the consumer's rack, if there is any.
    RackAware,
}

impl ReplicaSelector {
    const CLASSES: [(&str, Self); 2] = [
        ("org.apache.kafka.common.replica.LeaderSelector", Self::Leader),
        ("org.apache.kafka.common.replica.RackAwareReplicaSelector", Self::RackAware),
    ];
}

impl OptionValue for ReplicaSelector {
    fn parse(text: &str) -> Result<Self, String> {
        let known = Self::CLASSES.iter().find(|(class, _)| *class == text.trim());
        known.map(|(_, selector)| *selector).ok_or_else(|| Self::CLASSES.map(|(class, _)| class).join(" or "))
    }

    fn show(&self) -> String {
        Self::CLASSES.iter().filter(|(_, selector)| selector == self).map(|(class, _)| *class).collect()
    }
}

/// A partition assignment strategy of a consumer group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub enum Strategy {
    /// `RangeAssignor`: a contiguous range of each topic's partitions per member.
    Range,
    /// `RoundRobinAssignor`: all partitions in turn.
    RoundRobin,
    /// `StickyAssignor`: an even distribution in which members keep their partitions where possible.
    Sticky,
    /// A real client's protocol, which only the gateway knows by name.
    External(u32),
    /// `CooperativeStickyAssignor`: as `Sticky`, but a partition is assigned only once its owner has revoked it.
    CooperativeSticky,
}

impl Strategy {
    const CLASSES: [(&str, Self); 4] = [
        ("RangeAssignor", Self::Range),
        ("RoundRobinAssignor", Self::RoundRobin),
        ("StickyAssignor", Self::Sticky),
        ("CooperativeStickyAssignor", Self::CooperativeSticky),
    ];
}

/// `partition.assignment.strategy`, in order of preference.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct Strategies(pub std::sync::Arc<[Strategy]>);

impl Default for Strategies {
    /// Omits the cooperative assignor, which the Java client's default lists second. As long as all members use that
    /// default, the group picks the range assignor (KIP-726).
    fn default() -> Self {
        Self([Strategy::Range].into())
    }
}

impl OptionValue for Strategies {
    fn parse(text: &str) -> Result<Self, String> {
        let find = |class: &str| {
            let class = class.trim();
            let name = class.rsplit('.').next().unwrap_or(class);
            Strategy::CLASSES.iter().find(|(known, _)| *known == name).map(|(_, strategy)| *strategy)
        };
        text.split(',').map(find).collect::<Option<Vec<_>>>().map(|found| Self(found.into())).ok_or_else(|| {
            "a list of RangeAssignor, RoundRobinAssignor, StickyAssignor and CooperativeStickyAssignor".to_owned()
        })
    }

    fn show(&self) -> String {
        let name = |strategy: &Strategy| Strategy::CLASSES.iter().find(|(_, known)| known == strategy).map(|(c, _)| *c);
        self.0.iter().filter_map(name).collect::<Vec<_>>().join(",")
    }
}

/// A consumer's starting position when it has no valid offset (`auto.offset.reset`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum OffsetReset {
    /// At the log's start.
    Earliest,
    /// At the log's end.
    Latest,
    /// The consumer stops with an error.
    None,
}

impl OptionValue for OffsetReset {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim() {
            "earliest" => Ok(Self::Earliest),
            "latest" => Ok(Self::Latest),
            "none" => Ok(Self::None),
            _ => Err("earliest, latest or none".to_owned()),
        }
    }

    fn show(&self) -> String {
        match self {
            Self::Earliest => "earliest",
            Self::Latest => "latest",
            Self::None => "none",
        }
        .to_owned()
    }
}

/// `log.dirs`: paths, separated by commas.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct LogDirs(Vec<String>);

impl LogDirs {
    /// Maximum number of directories per broker.
    pub const MOST: usize = 64;

    /// The paths, in the order written; at least one.
    pub fn paths(&self) -> &[String] {
        &self.0
    }

    /// Returns the index of a path.
    pub fn position(&self, path: &str) -> Option<u8> {
        self.0.iter().position(|known| known == path).map(|index| index as u8)
    }
}

impl Default for LogDirs {
    /// The default of `log.dir`.
    fn default() -> Self {
        Self(vec!["/tmp/kafka-logs".to_owned()])
    }
}

impl OptionValue for LogDirs {
    fn parse(text: &str) -> Result<Self, String> {
        let paths: Vec<String> = text.split(',').map(|path| path.trim().to_owned()).collect();
        let distinct: std::collections::BTreeSet<_> = paths.iter().collect();
        let valid = paths.len() <= Self::MOST && distinct.len() == paths.len() && paths.iter().all(|p| !p.is_empty());
        if valid { Ok(Self(paths)) } else { Err(format!("1 to {} different paths, separated by commas", Self::MOST)) }
    }

    fn show(&self) -> String {
        self.0.join(",")
    }
}

/// Free text.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct Text(pub String);

impl OptionValue for Text {
    fn parse(text: &str) -> Result<Self, String> {
        Ok(Self(text.trim().to_owned()))
    }

    fn show(&self) -> String {
        self.0.clone()
    }
}

impl BrokerConfig {
    /// Returns the effective inter-broker protocol version, and `defects` plus the known bugs inherent in that version.
    pub fn rules(&self, defects: Defects) -> (ProtocolVersion, Defects) {
        let version = self.inter_broker_protocol_version.unwrap_or_else(|| ProtocolVersion::newest_with(defects));
        (version, defects.union(version.brings()))
    }

    /// Checks the constraints between properties (`KafkaConfig.validateValues`).
    ///
    /// # Errors
    ///
    /// The name of the first property that would prevent a broker from starting, and the reason.
    pub fn validate(&self) -> Result<(), (&'static str, String)> {
        const FETCH_WAIT: &str = "replica.fetch.wait.max.ms";
        let wait = self.replica_fetch_wait_max_ms;
        let bounds = [
            ("replica.socket.timeout.ms", self.replica_socket_timeout_ms),
            ("replica.lag.time.max.ms", self.replica_lag_time_max_ms),
        ];
        match bounds.into_iter().find(|(_, bound)| wait > *bound) {
            Some((name, bound)) => Err((
                name,
                format!("`{name}` is {bound}; it must be at least `{FETCH_WAIT}`, {wait}, or Kafka will not start"),
            )),
            None => self.validate_consumer_groups(),
        }
    }

    /// Checks the timers of the consumer group protocol (`GroupCoordinatorConfig`).
    fn validate_consumer_groups(&self) -> Result<(), (&'static str, String)> {
        const SESSION: &str = "group.consumer.session.timeout.ms";
        const HEARTBEAT: &str = "group.consumer.heartbeat.interval.ms";
        let session = self.group_consumer_session_timeout_ms;
        let heartbeat = self.group_consumer_heartbeat_interval_ms;
        let bounded = [
            (SESSION, session, self.group_consumer_min_session_timeout_ms, self.group_consumer_max_session_timeout_ms),
            (
                HEARTBEAT,
                heartbeat,
                self.group_consumer_min_heartbeat_interval_ms,
                self.group_consumer_max_heartbeat_interval_ms,
            ),
        ];
        for (name, value, low, high) in bounded {
            if !(low..=high).contains(&value) {
                let [min, max] = ["consumer.min.", "consumer.max."].map(|bound| name.replace("consumer.", bound));
                let bounds = format!("between `{min}`, {low}, and `{max}`, {high}");
                return Err((name, format!("`{name}` is {value}; it must be {bounds}, or Kafka will not start")));
            }
        }
        if heartbeat >= session {
            let text = format!(
                "`{HEARTBEAT}` is {heartbeat}; it must be less than `{SESSION}`, {session}, or Kafka will not start"
            );
            return Err((HEARTBEAT, text));
        }
        Ok(())
    }

    /// Position in `log.dirs` of the directory that holds the metadata log; `None` if that log has a directory of its
    /// own.
    pub fn metadata_dir(&self) -> Option<u8> {
        self.metadata_log_dir.as_ref().map_or(Some(0), |dir| self.log_dirs.position(&dir.0))
    }

    /// Returns the requested ZooKeeper session timeout.
    pub fn zookeeper_session_timeout(&self) -> Span {
        Span::from_ms(self.zookeeper_session_timeout_ms.into())
    }

    /// Returns the maximum wait for ZooKeeper at start-up.
    pub fn zookeeper_connection_timeout(&self) -> Span {
        Span::from_ms(self.zookeeper_connection_timeout_ms.unwrap_or(self.zookeeper_session_timeout_ms).into())
    }
}

/// `metadata.recovery.strategy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum RecoveryStrategy {
    /// Keep trying the brokers from the last metadata.
    None,
    /// Resolve the bootstrap servers again and start over with them.
    Rebootstrap,
}

impl OptionValue for RecoveryStrategy {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim().to_ascii_lowercase().as_str() {
            "none" => Ok(Self::None),
            "rebootstrap" => Ok(Self::Rebootstrap),
            _ => Err("none or rebootstrap".to_owned()),
        }
    }

    fn show(&self) -> String {
        match self {
            Self::None => "none",
            Self::Rebootstrap => "rebootstrap",
        }
        .to_owned()
    }
}
