//! Kafka versions that run in ZooKeeper mode, and their default configurations.

use std::fmt;

use super::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use super::inter_broker_protocol::ProtocolVersion;
use super::kraft::rules::needs_kraft;
use crate::defect::{Defects, System};
use crate::options::{OptionError, OptionValue};
use crate::release::{ChangedDefault, Gap, Release};
use crate::zk::release::ZooKeeperRelease;

/// Every release from 0.11 to 3.9, oldest first. Later ones have no ZooKeeper mode.
const RELEASES: &[&str] = &[
    "0.11.0.0", "0.11.0.1", "0.11.0.2", "0.11.0.3", "1.0.0", "1.0.1", "1.0.2", "1.1.0", "1.1.1", "2.0.0", "2.0.1",
    "2.1.0", "2.1.1", "2.2.0", "2.2.1", "2.2.2", "2.3.0", "2.3.1", "2.4.0", "2.4.1", "2.5.0", "2.5.1", "2.6.0",
    "2.6.1", "2.6.2", "2.6.3", "2.7.0", "2.7.1", "2.7.2", "2.8.0", "2.8.1", "2.8.2", "3.0.0", "3.0.1", "3.0.2",
    "3.1.0", "3.1.1", "3.1.2", "3.2.0", "3.2.1", "3.2.2", "3.2.3", "3.3.0", "3.3.1", "3.3.2", "3.4.0", "3.4.1",
    "3.5.0", "3.5.1", "3.5.2", "3.6.0", "3.6.1", "3.6.2", "3.7.0", "3.7.1", "3.7.2", "3.8.0", "3.8.1", "3.9.0",
    "3.9.1", "3.9.2",
];

/// First release with KAFKA-15583, which `Partition` implements for both modes.
pub const STRICT_MIN_ISR: &str = "3.7.0";

/// Connection setup timeout for versions before KIP-601, in which only the kernel timed out a connection attempt, after
/// two minutes. It is the largest value that the properties allow.
const NO_SETUP_TIMEOUT: &str = "3600000";

/// Broker defaults of earlier versions (`KafkaConfig.Defaults`). Includes the expiry time of producer ids in
/// `LogManager`, which used to equal that of transactional ids.
const BROKER: &[ChangedDefault] = &[
    // Before KAFKA-5642, ZooKeeper requests were synchronous.
    ("1.1.0", "zookeeper.max.in.flight.requests", "1"),
    // KIP-186.
    ("2.0.0", "offsets.retention.minutes", "1440"),
    ("2.3.0", "group.max.session.timeout.ms", "300000"),
    // KIP-537.
    ("2.5.0", "zookeeper.session.timeout.ms", "6000"),
    ("2.5.0", "replica.lag.time.max.ms", "10000"),
    ("2.5.0", "message.max.bytes", "1000012"),
    ("2.7.0", "socket.connection.setup.timeout.ms", NO_SETUP_TIMEOUT),
    ("2.7.0", "socket.connection.setup.timeout.max.ms", NO_SETUP_TIMEOUT),
    ("3.4.0", "producer.id.expiration.ms", "604800000"),
];

/// `ProducerConfig` of each release.
const PRODUCER: &[ChangedDefault] = &[
    ("2.1.0", "retries", "0"),
    ("2.7.0", "socket.connection.setup.timeout.ms", NO_SETUP_TIMEOUT),
    ("2.7.0", "socket.connection.setup.timeout.max.ms", NO_SETUP_TIMEOUT),
    ("3.0.0", "acks", "1"),
    // KIP-679 enabled idempotence by default in 3.0.0, but a bug (KAFKA-13598) left it off until these versions.
    ("3.0.1, 3.1.1, 3.2.0", "enable.idempotence", "false"),
];

/// `ConsumerConfig` of each release.
const CONSUMER: &[ChangedDefault] = &[
    ("2.0.0", "request.timeout.ms", "305000"),
    // Before KIP-266 a synchronous commit was retried forever; this is the largest value that the property allows.
    ("2.0.0", "default.api.timeout.ms", "3600000"),
    ("2.7.0", "socket.connection.setup.timeout.ms", NO_SETUP_TIMEOUT),
    ("2.7.0", "socket.connection.setup.timeout.max.ms", NO_SETUP_TIMEOUT),
    ("3.0.0", "session.timeout.ms", "10000"),
];

/// Client defaults introduced after the baseline version: first version, property, default.
const NEWER_CLIENTS: &[(&str, &str, &str)] = &[
    // KIP-580.
    ("3.7.0", "retry.backoff.max.ms", "1000"),
    // KIP-899 rebootstraps only when every known broker is unavailable. This value stands for "no timeout".
    ("3.8.0", "metadata.recovery.rebootstrap.trigger.ms", "2147483647"),
    // KIP-1102.
    ("4.0.0", "metadata.recovery.rebootstrap.trigger.ms", "300000"),
    ("4.0.0", "metadata.recovery.strategy", "rebootstrap"),
];

/// Applies the client defaults introduced up to `release`.
pub(super) fn apply_newer_client_defaults(
    release: Release,
    mut set: impl FnMut(&str, &str) -> Result<(), OptionError>,
) {
    for (_, option, default) in NEWER_CLIENTS.iter().filter(|(since, ..)| release.has(since)) {
        set(option, default).expect("a default is valid");
    }
}

/// Pairs of a Kafka version and the ZooKeeper version bundled from then on, according to Kafka's
/// `gradle/dependencies.gradle`.
const ZOOKEEPER: &[(&str, &str)] = &[
    ("0.11.0.0", "3.4.10"),
    ("2.0.0", "3.4.13"),
    ("2.3.0", "3.4.14"),
    ("2.4.0", "3.5.6"),
    ("2.4.1", "3.5.7"),
    ("2.5.1", "3.5.8"),
    ("2.6.2", "3.5.9"),
    ("2.7.0", "3.5.8"),
    ("2.7.1", "3.5.9"),
    ("3.0.0", "3.6.3"),
    ("3.4.1", "3.6.4"),
    ("3.6.0", "3.8.2"),
    ("3.6.1", "3.8.3"),
    ("3.6.2", "3.8.4"),
    ("3.7.0", "3.8.3"),
    ("3.7.1", "3.8.4"),
];

/// Known differences between the modelled clients and those of some versions.
pub(super) const GAPS: &[Gap] = &[
    Gap::Before(
        "2.1.0",
        "records that wait in a producer expire after `request.timeout.ms`; here after `delivery.timeout.ms` (KIP-91)",
    ),
    Gap::Since("3.9.2, 4.0.2, 4.1.2", "a batch that expires in flight keeps its buffer memory (KAFKA-19012)"),
    Gap::Since("4.0.0", "a client accepts older leader epochs after a rebootstrap (KIP-1102)"),
];

const MEMBER_BACKOFF: Gap = Gap::Since("3.7.0", "group members retry with exponential backoff (KIP-580)");

/// Returns whether `text` ends with a difference in the modelled clients, which does not concern real ones.
pub fn is_client_gap(text: &str) -> bool {
    GAPS.iter().chain([&MEMBER_BACKOFF]).any(|(Gap::Before(_, what) | Gap::Since(_, what))| text.ends_with(what))
}

/// Known differences that affect only consumer groups.
pub(super) const GROUP_GAPS: &[Gap] = &[MEMBER_BACKOFF];

/// A release of Kafka in ZooKeeper mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KafkaRelease(Release);

impl KafkaRelease {
    /// Parses a version. `2.8` means the last patch release of that line.
    ///
    /// # Errors
    ///
    /// A phrase that describes the valid values.
    pub fn parse(text: &str) -> Result<Self, String> {
        Release::find(RELEASES, text)
            .map(Self)
            .ok_or_else(|| "a Kafka version from 0.11.0 to 3.9, such as 2.8 or 2.8.1".to_owned())
    }

    /// Returns the last version whose default inter-broker protocol is at most `protocol`, or the oldest version if
    /// there is none.
    pub fn of_protocol(protocol: ProtocolVersion) -> Self {
        let speaks = |release: &Self| release.protocol() <= protocol;
        let mut releases = RELEASES.iter().filter_map(|name| Release::parse(name)).map(Self);
        releases.clone().rfind(speaks).or(releases.next()).expect("releases are listed")
    }

    /// Returns this version's default inter-broker protocol.
    pub fn protocol(self) -> ProtocolVersion {
        ProtocolVersion::parse(&self.to_string()).expect("every release has a protocol")
    }

    /// Returns whether this version includes the changes of `first`; see [`Release::has`].
    pub fn has(self, first: &str) -> bool {
        self.0.has(first)
    }

    /// Whether this version has the min ISR rules of KAFKA-15583: `min.insync.replicas` is capped at the replication
    /// factor, and the high watermark does not advance while the ISR is below `min.insync.replicas`.
    pub fn has_strict_min_isr(self) -> bool {
        self.0.has(STRICT_MIN_ISR)
    }

    /// Returns this version's known bugs.
    pub fn defects(self) -> Defects {
        let known = Defects::of_release(System::Kafka, self.0);
        known.iter().filter(|defect| !needs_kraft(*defect) && !super::migration::is_migration_bug(*defect)).collect()
    }

    /// Returns the ZooKeeper version bundled with this version and with distributions based on it.
    pub fn zookeeper(self) -> ZooKeeperRelease {
        let shipped = ZOOKEEPER.iter().rfind(|(since, _)| Release::parse(since).is_some_and(|since| since <= self.0));
        shipped
            .and_then(|(_, release)| ZooKeeperRelease::parse(release).ok())
            .expect("listed from the oldest release on")
    }

    /// Returns the known differences between this version and the model.
    pub fn gaps(self) -> impl Iterator<Item = &'static str> {
        GAPS.iter().filter_map(move |gap| gap.of(self.0))
    }

    /// Returns the known differences that affect only consumer groups.
    pub fn group_gaps(self) -> impl Iterator<Item = &'static str> {
        GROUP_GAPS.iter().filter_map(move |gap| gap.of(self.0))
    }

    /// Returns whether this version predates a broker property. The model then uses the property only to emulate the
    /// earlier behaviour.
    pub fn lacks(self, option: &str) -> bool {
        BROKER.iter().any(|(since, name, before)| *name == option && *before == NO_SETUP_TIMEOUT && !self.0.has(since))
    }

    /// Returns this version's default broker configuration.
    pub fn broker(self) -> BrokerConfig {
        // All protocol versions with AlterPartition behave alike. Leave the property unset for those, so that a known
        // bug can select an older protocol.
        let protocol = Some(self.protocol()).filter(|protocol| !protocol.has_alter_partition());
        let mut config = BrokerConfig { inter_broker_protocol_version: protocol, ..BrokerConfig::default() };
        self.0.restore(BROKER, |name, value| config.set(name, value));
        config
    }

    /// Returns this version's default producer configuration.
    pub fn producer(self) -> ProducerConfig {
        let mut config = ProducerConfig::default();
        self.0.restore(PRODUCER, |name, value| config.set(name, value));
        apply_newer_client_defaults(self.0, |name, value| config.set(name, value));
        config
    }

    /// Returns this version's default consumer configuration.
    pub fn consumer(self) -> ConsumerConfig {
        let mut config = ConsumerConfig::default();
        self.0.restore(CONSUMER, |name, value| config.set(name, value));
        apply_newer_client_defaults(self.0, |name, value| config.set(name, value));
        config
    }
}

impl fmt::Display for KafkaRelease {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[test]
fn each_release_has_a_protocol_and_defaults_of_its_time() {
    use super::config::Acks;

    for name in RELEASES {
        let release = KafkaRelease::parse(name).expect("listed");
        assert_eq!(release.to_string(), *name);
        assert!(KafkaRelease::of_protocol(release.protocol()) >= release, "{name}");
        assert!(release.zookeeper() >= ZooKeeperRelease::parse("3.4.10").expect("listed"), "{name}");
    }
    let release = |name| KafkaRelease::parse(name).expect("listed");
    let broker = |name| {
        let config = release(name).broker();
        (config.zookeeper_session_timeout_ms, config.replica_lag_time_max_ms)
    };
    assert_eq!(
        [broker("0.11.0"), broker("2.4.1"), broker("2.5.0")],
        [(6_000, 10_000), (6_000, 10_000), (18_000, 30_000)]
    );
    let lacks = |name| release(name).lacks("socket.connection.setup.timeout.ms");
    assert_eq!([lacks("2.6"), lacks("2.7"), release("2.4").lacks("replica.lag.time.max.ms")], [true, false, false]);
    let producer = |name| {
        let config = release(name).producer();
        (config.acks, config.enable_idempotence, config.retries > 0)
    };
    assert_eq!(producer("2.0.1"), (Acks::Leader, false, false));
    assert_eq!(producer("2.8"), (Acks::Leader, false, true));
    assert_eq!([producer("3.0.0"), producer("3.0.1")], [(Acks::All, false, true), (Acks::All, true, true)]);
    assert_eq!(
        [release("2.8").consumer().session_timeout_ms, release("3.0").consumer().session_timeout_ms],
        [10_000, 45_000]
    );
    assert_eq!(
        [release("2.0").gaps().count(), release("2.8").gaps().count(), release("3.7").gaps().count()],
        [1, 0, 0]
    );
    let measured = release("3.6");
    assert_eq!((measured.broker(), measured.producer(), measured.consumer()), Default::default());
    assert_eq!(release("3.7").producer().retry_backoff_max_ms, Some(1_000));
}

#[test]
fn a_protocol_names_the_last_release_that_speaks_it() {
    let of = |text| KafkaRelease::of_protocol(ProtocolVersion::parse(text).expect("a protocol")).to_string();
    assert_eq!([of("2.4"), of("3.9"), of("0.10.2"), of("2.7-IV1")], ["2.4.1", "3.9.2", "0.11.0.0", "2.6.3"]);
}
