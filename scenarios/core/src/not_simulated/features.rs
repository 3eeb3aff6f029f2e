//! The unsimulated features. A test checks that each property of Kafka is here, is simulated, or is known to be harmless.

use super::When::{self, Below, Contains, CustomClass, Is, IsNot, Set, StartsWith};
use super::{CONSTRAINTS, CORDONS, HIERARCHY, OBSERVERS, ORACLE, PLACEMENT, UNCLEAN_RECOVERY, WEAK_COMMITS};

/// A property, the values that enable its feature, and the feature. A trailing `#` in a property stands for a number,
/// as in `weight.3`.
pub(super) type Row = (&'static str, When, &'static str);

const TRUE: When = Is("true");
/// Kafka writes "unlimited" as the largest `int` or `long`.
const LIMITED: When = Below(i32::MAX as u64);

/// Features that can change what plain producers and consumer groups see when a site or a broker fails.
pub(super) const OF_FAILOVER: &[Row] = &[
    ("partitioner.availability.timeout.ms", IsNot("0"), "partitioning around unavailable brokers"),
    ("emit.offset-syncs.enabled", Is("false"), "mirroring without offset syncs"),
    ("config.storage.replication.factor", Is("1"), "the loss of Connect's configuration topic"),
    ("connect.protocol", Is("eager"), "eager rebalancing of Connect workers"),
    ("transforms", Set, "transformations of mirrored records"),
    ("topic.filter.class", CustomClass, "a custom filter of mirrored topics"),
    ("group.filter.class", CustomClass, "a custom filter of mirrored groups"),
    ("zookeeper.metadata.migration.enable", TRUE, "ZooKeeper to KRaft migration"),
    ("quota.producer.default", LIMITED, "quotas"),
    ("quota.consumer.default", LIMITED, "quotas"),
    ("client.quota.callback.class", Set, "quotas"),
    ("producer_byte_rate", Set, "quotas"),
    ("consumer_byte_rate", Set, "quotas"),
    ("request_percentage", Set, "quotas"),
    ("max.connection.creation.rate", LIMITED, "quotas"),
    // A step can set these two; they are simulated only as dynamic properties.
    ("leader.replication.throttled.rate", LIMITED, "replication throttles in server.properties"),
    ("follower.replication.throttled.rate", LIMITED, "replication throttles in server.properties"),
    // These formats carry neither leader epochs nor producer sequence numbers (KIP-98, KIP-101).
    ("log.message.format.version", StartsWith(&["0.8", "0.9", "0.10"]), "message formats before 0.11"),
    ("message.format.version", StartsWith(&["0.8", "0.9", "0.10"]), "message formats before 0.11"),
    ("offsets.commit.required.acks", IsNot("-1"), WEAK_COMMITS),
    ("unclean.recovery.manager.enabled", TRUE, UNCLEAN_RECOVERY),
    ("group.#", Set, HIERARCHY),
    ("weight.#", IsNot("1"), HIERARCHY),
    ("oraclePath", Set, ORACLE),
    ("multiAddress.enabled", TRUE, "multiple addresses per ZooKeeper server"),
    ("leaderServes", Is("no"), "ZooKeeper leader without clients"),
    ("electionAlg", IsNot("3"), "legacy ZooKeeper leader election"),
    // Kafka's log prints an empty list as `[]`.
    ("cordoned.log.dirs", IsNot("[]"), CORDONS),
    ("eligible.leader.replicas.enable", TRUE, "eligible leader replicas before Kafka 4.0"),
    ("unstable.feature.versions.enable", TRUE, "unreleased features"),
    ("unstable.metadata.versions.enable", TRUE, "unreleased features"),
    ("unclean.leader.election.interval.ms", IsNot("300000"), "interval of unclean elections"),
    // The surviving brokers must accept the clients of the others.
    ("max.connections", LIMITED, "connection limits"),
    ("max.connections.per.ip", LIMITED, "connection limits"),
    ("max.connections.per.ip.overrides", Set, "connection limits"),
    // A record that is retried after an outage can be rejected as too old.
    ("log.message.timestamp.difference.max.ms", LIMITED, "timestamp limits before KIP-937"),
    ("message.timestamp.difference.max.ms", LIMITED, "timestamp limits before KIP-937"),
    // Dead members keep their places until their sessions expire.
    ("group.max.size", LIMITED, "group size limits"),
    ("group.consumer.max.size", LIMITED, "group size limits"),
    ("socket.request.max.bytes", Below(1 << 20), "request size limit"),
    ("internal.metadata.max.batch.size.in.bytes", Below(8 << 20), "metadata size limits"),
    ("internal.metadata.max.fetch.size.in.bytes", Below(8 << 20), "metadata size limits"),
    ("controller.quorum.fetch.max.bytes", Below(1 << 20), "metadata size limits"),
    ("controller.quorum.fetch.snapshot.max.bytes", Below(1 << 20), "metadata size limits"),
    ("server.max.startup.time.ms", LIMITED, "start-up time limit"),
    ("connections.max.idle.ms", Below(60_000), "closing idle connections"),
    ("client.dns.lookup", Is("default"), "use of only the first address of a name"),
    ("bootstrap.resolve.timeout.ms", IsNot("0"), "asynchronous bootstrap"),
    ("metadata.cluster.check.enable", Is("false"), "misrouted connections"),
    ("log.cleaner.threads", Is("0"), "a cleaner without threads"),
];

/// Features that matter only to other clients, or to other failures and operations.
pub(super) const OTHERS: &[Row] = &[
    ("processing.guarantee", Contains("exactly_once"), "exactly-once in Kafka Streams"),
    ("exactly.once.source.support", Is("enabled"), "exactly-once in Kafka Connect"),
    ("application.id", Set, "Kafka Streams"),
    ("share.acknowledgement.mode", Set, "share groups"),
    ("partitioner.class", CustomClass, "custom partitioner"),
    ("remote.log.storage.system.enable", TRUE, "tiered storage"),
    ("remote.storage.enable", TRUE, "tiered storage"),
    ("confluent.tier.enable", TRUE, "tiered storage"),
    ("confluent.tier.feature", TRUE, "tiered storage"),
    (CONSTRAINTS, Set, PLACEMENT),
    ("confluent.balancer.enable", TRUE, "automatic partition reassignment"),
    ("peerType", Is("observer"), OBSERVERS),
    ("readonlymode.enabled", TRUE, "ZooKeeper read-only mode"),
    ("localSessionsEnabled", TRUE, "ZooKeeper local sessions"),
    ("fetch.max.bytes", Below(10 << 20), "the broker's limit on fetch responses"),
    // The model does not flush by a topic's own interval.
    ("flush.ms", LIMITED, "flushing by time"),
    ("replication.quota.window.num", IsNot("11"), "window of replication throttles"),
    ("replication.quota.window.size.seconds", IsNot("1"), "window of replication throttles"),
    ("group.coordinator.new.enable", TRUE, "choice of group coordinator"),
    ("group.consumer.assignors", CustomClass, "server-side assignors"),
    ("group.consumer.assignment.interval.ms", IsNot("1000"), "timing of group assignments"),
    ("group.consumer.assignor.offload.enable", Is("false"), "timing of group assignments"),
    ("internal.leave.group.on.close", Is("false"), "closing without leaving the group"),
    ("metadata.max.idle.ms", Below(300_000), "expiry of idle topics' metadata"),
    ("partitioner.adaptive.partitioning.enable", Is("false"), "uniform partitioning"),
    ("partitioner.ignore.keys", TRUE, "partitioning without keys"),
    ("partitioner.rack.aware", TRUE, "rack-aware partitioning"),
    ("buffer.memory.allocation.strategy", IsNot("full"), "incremental buffer allocation"),
    ("transaction.two.phase.commit.enable", TRUE, "two-phase commit"),
    ("transactional.id.expiration.ms", Below(3_600_000), "expiry of transactional ids"),
    ("add.partitions.to.txn.retry.backoff.ms", IsNot("20"), "retries of AddPartitionsToTxn"),
    ("add.partitions.to.txn.retry.backoff.max.ms", IsNot("100"), "retries of AddPartitionsToTxn"),
    ("group.share.enable", TRUE, "share groups"),
];
