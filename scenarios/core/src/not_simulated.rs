//! Settings that the simulator does not implement and that could change the result of a run.
//!
//! Most unknown options are harmless: thread counts, buffer sizes, TLS. The ones listed here switch on behaviour that
//! matters during a failure, so a verdict must name them.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::scenario::Scenario;

/// A setting of the real system that a run ignores, although it could change the result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NotSimulated {
    /// Name of the property, such as `remote.storage.enable`.
    pub setting: String,
    /// Feature that the property switches on, such as `tiered storage`.
    pub feature: String,
}

impl fmt::Display for NotSimulated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.feature, self.setting)
    }
}

/// Values for which a property switches its feature on. Comparisons ignore case.
#[derive(Clone, Copy)]
enum When {
    /// Any value.
    Set,
    /// This value.
    Is(&'static str),
    /// Any value but this one.
    IsNot(&'static str),
    /// A value that contains this text.
    Contains(&'static str),
    /// A value that starts with one of these.
    StartsWith(&'static [&'static str]),
    /// A number below this limit.
    Below(u64),
    /// A class that Kafka does not ship.
    CustomClass,
}

use When::{Below, Contains, CustomClass, Is, IsNot, Set, StartsWith};

const TRUE: When = Is("true");
/// Kafka writes "unlimited" as the largest `int` or `long`.
const LIMITED: When = Below(i32::MAX as u64);

/// Unsimulated features, as (property, values that enable it, feature). A trailing `#` in a property stands for a
/// number, as in `weight.3`.
const FEATURES: &[(&str, When, &str)] = &[
    // Clients.
    ("processing.guarantee", Contains("exactly_once"), "exactly-once in Kafka Streams"),
    ("exactly.once.source.support", Is("enabled"), "exactly-once in Kafka Connect"),
    ("application.id", Set, "Kafka Streams"),
    ("share.acknowledgement.mode", Set, "share groups"),
    ("partitioner.class", CustomClass, "custom partitioner"),
    ("partitioner.availability.timeout.ms", IsNot("0"), "partitioning around unavailable brokers"),
    // MirrorMaker.
    ("emit.offset-syncs.enabled", Is("false"), "mirroring without offset syncs"),
    ("offset-syncs.topic.location", Is("target"), "offset syncs in the target cluster"),
    // Brokers and topics.
    ("zookeeper.metadata.migration.enable", TRUE, "ZooKeeper to KRaft migration"),
    ("remote.log.storage.system.enable", TRUE, "tiered storage"),
    ("remote.storage.enable", TRUE, "tiered storage"),
    ("confluent.tier.enable", TRUE, "tiered storage"),
    ("confluent.tier.feature", TRUE, "tiered storage"),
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
    ("offsets.commit.required.acks", IsNot("-1"), "offset commits without acks=all"),
    ("unclean.recovery.manager.enabled", TRUE, "unclean recovery"),
    ("confluent.log.placement.constraints", Set, "replica placement and observers"),
    ("confluent.placement.constraints", Set, "replica placement and observers"),
    ("confluent.offsets.topic.placement.constraints", Set, "replica placement and observers"),
    ("confluent.balancer.enable", TRUE, "automatic partition reassignment"),
    // ZooKeeper servers.
    ("group.#", Set, "hierarchical ZooKeeper quorums"),
    ("weight.#", IsNot("1"), "hierarchical ZooKeeper quorums"),
    ("peerType", Is("observer"), OBSERVERS),
    ("oraclePath", Set, "ZooKeeper oracle quorum"),
    ("readonlymode.enabled", TRUE, "ZooKeeper read-only mode"),
    ("localSessionsEnabled", TRUE, "ZooKeeper local sessions"),
    ("multiAddress.enabled", TRUE, "multiple addresses per ZooKeeper server"),
    ("leaderServes", Is("no"), "ZooKeeper leader without clients"),
    ("electionAlg", IsNot("3"), "legacy ZooKeeper leader election"),
];

/// Feature name for ZooKeeper servers that do not vote.
pub const OBSERVERS: &str = "ZooKeeper observers";

impl When {
    fn holds(self, value: &str) -> bool {
        let value = value.trim().to_ascii_lowercase();
        // Kafka logs an unset property as `null`, and people paste those logs.
        if value.is_empty() || value == "null" {
            return false;
        }
        match self {
            Set => true,
            Is(word) => value == word,
            IsNot(word) => value != word,
            Contains(word) => value.contains(word),
            StartsWith(words) => words.iter().any(|word| value.starts_with(word)),
            Below(limit) => value.parse::<u64>().is_ok_and(|number| number < limit),
            CustomClass => !value.starts_with("org.apache.kafka."),
        }
    }
}

fn row(property: &str) -> Option<(When, &'static str)> {
    let matches = |name: &str, key: &str| match name.strip_suffix('#') {
        Some(prefix) => key.strip_prefix(prefix).is_some_and(|number| number.parse::<u64>().is_ok()),
        None => name == key,
    };
    // Strip prefixes: MirrorMaker and Kafka Streams add one to their clients' properties, and ZooKeeper adds one to its
    // system properties.
    let bare = ["consumer.", "producer.", "zookeeper."].iter().find_map(|prefix| Some(property.rsplit_once(prefix)?.1));
    let found =
        FEATURES.iter().find(|(name, ..)| matches(name, property) || bare.is_some_and(|key| matches(name, key)));
    found.map(|(_, when, feature)| (*when, *feature))
}

impl NotSimulated {
    /// Creates an entry for `setting`, which switches on `feature`.
    pub fn new(setting: impl Into<String>, feature: impl Into<String>) -> Self {
        Self { setting: setting.into(), feature: feature.into() }
    }

    /// Classifies a property that the models do not read. Returns `None` if ignoring it with this value is harmless.
    pub fn of(property: &str, value: &str) -> Option<Self> {
        row(property).filter(|(when, _)| when.holds(value)).map(|(_, feature)| Self::new(property, feature))
    }

    /// Returns the unsimulated feature that some value of `property` switches on.
    pub fn feature_of(property: &str) -> Option<&'static str> {
        row(property).map(|(_, feature)| feature)
    }
}

impl Scenario {
    /// Returns the settings that runs of this scenario ignore although they could change the result: those that it
    /// lists, and those of its topics, as in `remote.storage.enable of orders`.
    pub fn not_simulated(&self) -> Vec<NotSimulated> {
        let workloads = [&self.workload].into_iter().chain(self.others.iter().map(|other| &other.workload));
        let mut users: BTreeMap<NotSimulated, Vec<&str>> = BTreeMap::new();
        for topic in workloads.flat_map(|workload| &workload.named_topics) {
            for entry in topic.properties.iter().filter_map(|(name, value)| NotSimulated::of(name, value)) {
                users.entry(entry).or_default().push(&topic.name);
            }
        }
        let of_topics = users.into_iter().map(|(entry, mut topics)| {
            topics.sort_unstable();
            topics.dedup();
            NotSimulated { setting: format!("{} of {}", entry.setting, first_few(&topics)), ..entry }
        });
        self.not_simulated.iter().cloned().chain(of_topics).collect()
    }

    /// Adds entries to [`Scenario::not_simulated`]. A setting that is listed already keeps its entry.
    pub fn add_not_simulated(&mut self, entries: impl IntoIterator<Item = NotSimulated>) {
        for entry in entries {
            if !self.not_simulated.iter().any(|known| known.setting == entry.setting) {
                self.not_simulated.push(entry);
            }
        }
    }
}

/// Lists names, or the first three of many: `a, b, c and 12 more`.
pub fn first_few(names: &[impl AsRef<str>]) -> String {
    let shown = if names.len() > 4 { 3 } else { names.len() };
    let list = names[..shown].iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if shown < names.len() { format!("{list} and {} more", names.len() - shown) } else { list }
}

#[cfg(test)]
mod tests {
    use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
    use faultline_types::kafka::kraft::config::QuorumConfig;
    use faultline_types::zk::config::ZooKeeperConfig;

    use super::*;

    #[test]
    fn the_value_decides_whether_a_property_is_harmless() {
        for (property, harmful, harmless, feature) in [
            ("application.id", "payments", "null", "Kafka Streams"),
            ("processing.guarantee", "EXACTLY_ONCE_V2 ", "at_least_once", "exactly-once in Kafka Streams"),
            ("consumer.share.acknowledgement.mode", "explicit", "", "share groups"),
            ("zookeeper.metadata.migration.enable", "true", "false", "ZooKeeper to KRaft migration"),
            ("quota.producer.default", "1048576", "9223372036854775807", "quotas"),
            ("log.message.format.version", "0.10.2", "2.8", "message formats before 0.11"),
            ("partitioner.class", "com.example.ByTenant", "org.apache.kafka.Default", "custom partitioner"),
            ("weight.12", "0", "1", "hierarchical ZooKeeper quorums"),
        ] {
            assert_eq!(NotSimulated::of(property, harmful), Some(NotSimulated::new(property, feature)));
            assert_eq!(NotSimulated::of(property, harmless), None, "{property}={harmless}");
        }
        for property in ["num.network.threads", "transaction.state.log.min.isr", "group.max.size", "maxClientCnxns"] {
            assert_eq!(NotSimulated::of(property, "3"), None, "{property}");
        }
    }

    #[test]
    fn no_simulated_option_is_listed() {
        let broker = BrokerConfig::table();
        let quorum = QuorumConfig::table();
        let zookeeper = ZooKeeperConfig::table();
        let tables = [broker, quorum, zookeeper, ProducerConfig::table(), ConsumerConfig::table()];
        for option in tables.iter().flatten() {
            assert_eq!(NotSimulated::feature_of(option.name), None, "{}", option.name);
        }
    }

    #[test]
    fn the_list_survives_a_scenario_file() {
        let mut scenario = Scenario::library("stretch-cluster").unwrap();
        let entries = [NotSimulated::new("application.id", "Kafka Streams"), NotSimulated::new("a: b", "\"c\" #d")];
        scenario.add_not_simulated(entries.iter().chain(&entries).cloned());
        let read = Scenario::parse("mine.yaml", &scenario.to_yaml()).unwrap();
        assert_eq!(read.not_simulated(), entries);
        assert_eq!(entries[0].to_string(), "Kafka Streams (application.id)");
    }
}
