//! Settings that the simulator does not implement and that could change the result of a run.
//!
//! Most unknown options are harmless: thread counts, buffer sizes, TLS. The ones listed here switch on behaviour that
//! matters during a failure, so a verdict must name them.

mod features;
mod unusable;

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use self::features::{OF_FAILOVER, OTHERS};
pub use self::unusable::UnusableTopic;
use crate::census::Fact;
use crate::placement;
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

/// Feature name for ZooKeeper servers that do not vote.
pub const OBSERVERS: &str = "ZooKeeper observers";
/// The topic property with which Confluent Server places replicas and observers.
pub const CONSTRAINTS: &str = "confluent.placement.constraints";
/// Feature name for [`CONSTRAINTS`] and the brokers' defaults for it.
pub const PLACEMENT: &str = "replica placement and observers";
const HIERARCHY: &str = "hierarchical ZooKeeper quorums";
const CORDONS: &str = "cordoned log directories";
const ORACLE: &str = "ZooKeeper oracle quorum";
const WEAK_COMMITS: &str = "offset commits without acks=all";
const UNCLEAN_RECOVERY: &str = "unclean recovery";

/// Returns the fact that an unsimulated setting decides, so that no verdict may rest on the simulated one.
pub fn decided_fact(entry: &NotSimulated) -> Option<Fact> {
    // Constraints on the topics of Confluent's own services do not affect other clients.
    let of_clients = ["Observers", CONSTRAINTS, "confluent.log.", "confluent.offsets.", "confluent.transaction."];
    match entry.feature.as_str() {
        PLACEMENT if of_clients.iter().any(|start| entry.setting.starts_with(start)) => Some(Fact::Placement),
        CORDONS => Some(Fact::Placement),
        HIERARCHY | ORACLE => Some(Fact::Quorum),
        WEAK_COMMITS => Some(Fact::Acks),
        UNCLEAN_RECOVERY => Some(Fact::UncleanElection),
        _ => None,
    }
}

/// Returns whether an unsimulated setting can change the outcome of losing a site or a broker. One that an importer
/// has reported under a feature of its own can.
pub fn affects_failover(entry: &NotSimulated) -> bool {
    OTHERS.iter().all(|(.., feature)| *feature != entry.feature)
}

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
    let found = OF_FAILOVER
        .iter()
        .chain(OTHERS)
        .find(|(name, ..)| matches(name, property) || bare.is_some_and(|key| matches(name, key)));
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
        let others = self.others.iter().map(|other| (&other.cluster, &other.workload));
        let mut users: BTreeMap<NotSimulated, Vec<&str>> = BTreeMap::new();
        for (cluster, workload) in [(&self.cluster, &self.workload)].into_iter().chain(others) {
            for topic in &workload.named_topics {
                let is_assigned = !topic.assignment.is_empty();
                let factor = topic.replication_factor.into();
                let fits =
                    || placement::resolve(&cluster.kafka, &topic.name, &topic.properties, factor, is_assigned).is_ok();
                let ignored = topic.properties.iter().filter(|(name, _)| *name != CONSTRAINTS || !fits());
                for entry in ignored.filter_map(|(name, value)| NotSimulated::of(name, value)) {
                    users.entry(entry).or_default().push(&topic.name);
                }
            }
        }
        let defaults = placement::ignored_defaults(self).into_iter();
        let of_brokers = defaults.map(|(key, why)| NotSimulated::new(format!("{key}: {why}"), PLACEMENT));
        let of_topics = users.into_iter().map(|(entry, mut topics)| {
            topics.sort_unstable();
            topics.dedup();
            NotSimulated { setting: format!("{} of {}", entry.setting, first_few(&topics)), ..entry }
        });
        let listed = self.not_simulated.iter().filter(|entry| !self.is_outdated(entry)).cloned();
        listed.chain(of_brokers).chain(of_topics).collect()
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
        for property in ["num.network.threads", "transaction.state.log.min.isr", "maxClientCnxns"] {
            assert_eq!(NotSimulated::of(property, "3"), None, "{property}");
        }
    }

    #[test]
    fn no_simulated_option_is_listed() {
        let broker = BrokerConfig::table();
        let quorum = QuorumConfig::table();
        let zookeeper = ZooKeeperConfig::table();
        let tables = [broker, quorum, zookeeper, ProducerConfig::table(), ConsumerConfig::table()];
        // Consumers have a property of the same name as the brokers' limit.
        for option in tables.iter().flatten().filter(|option| option.name != "fetch.max.bytes") {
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
