//! Configuration that is stored in the cluster metadata and changes without a restart (KIP-226). The order of
//! precedence is topic, broker, cluster default, `server.properties`.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use super::config::BrokerConfig;
use crate::id::{BrokerId, Topic, TopicPartition};
use crate::options::{OptionError, OptionValue};

/// `min.insync.replicas`, which has this name for topics and for brokers.
pub const MIN_ISR: &str = "min.insync.replicas";
/// `unclean.leader.election.enable`, which has this name for topics and for brokers.
pub const UNCLEAN_ELECTION: &str = "unclean.leader.election.enable";

/// The modelled topic properties, each with the broker property that it overrides (`TopicConfigSynonyms`). These broker
/// properties can also be changed without a restart.
const LOG_PROPERTIES: [(&str, &str); 16] = [
    (MIN_ISR, MIN_ISR),
    (UNCLEAN_ELECTION, UNCLEAN_ELECTION),
    ("retention.ms", "log.retention.ms"),
    ("retention.bytes", "log.retention.bytes"),
    ("segment.bytes", "log.segment.bytes"),
    ("segment.ms", "log.roll.ms"),
    ("max.message.bytes", "message.max.bytes"),
    ("flush.messages", "log.flush.interval.messages"),
    ("message.timestamp.type", "log.message.timestamp.type"),
    ("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
    ("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
    ("cleanup.policy", "log.cleanup.policy"),
    ("delete.retention.ms", "log.cleaner.delete.retention.ms"),
    ("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
    ("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
    ("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
];

/// The side of replication that a throttle limits (KIP-73).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Throttle {
    /// Bytes that a leader sends.
    Leader,
    /// Bytes that a follower fetches.
    Follower,
}

impl Throttle {
    /// Both sides.
    pub const ALL: [Self; 2] = [Self::Leader, Self::Follower];

    /// Returns the broker property that holds the rate, in bytes per second.
    pub const fn rate_property(self) -> &'static str {
        match self {
            Self::Leader => "leader.replication.throttled.rate",
            Self::Follower => "follower.replication.throttled.rate",
        }
    }

    /// Returns the topic property that lists the throttled replicas, as `partition:broker,...` or `*`.
    pub const fn replicas_property(self) -> &'static str {
        match self {
            Self::Leader => "leader.replication.throttled.replicas",
            Self::Follower => "follower.replication.throttled.replicas",
        }
    }
}

/// The entity that a dynamic property belongs to (`ConfigResource`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Resource {
    /// The default of all brokers (`--entity-type brokers --entity-default`).
    Cluster,
    /// One broker.
    Broker(BrokerId),
    /// One topic.
    Topic(Topic),
}

impl Resource {
    /// Returns the modelled properties that can be set for this resource.
    pub fn properties(self) -> Vec<&'static str> {
        let is_topic = matches!(self, Self::Topic(_));
        let log = LOG_PROPERTIES.map(|(topic, broker)| if is_topic { topic } else { broker });
        let throttles = Throttle::ALL.map(if is_topic { Throttle::replicas_property } else { Throttle::rate_property });
        log.into_iter().chain(throttles).collect()
    }

    /// Validates a property for this resource.
    ///
    /// # Errors
    /// Fails if the property is not in [`Resource::properties`], or if the value is invalid.
    pub fn check(self, name: &str, value: &str) -> Result<(), OptionError> {
        let Some(name) = self.properties().into_iter().find(|known| *known == name) else {
            return Err(OptionError::NotModelled(name.to_owned()));
        };
        let invalid = |expected: String| OptionError::Invalid { name, value: value.to_owned(), expected };
        if let Some(of_broker) = broker_property(name) {
            let result = match value.trim().is_empty() {
                true => return Err(invalid("a value".to_owned())),
                false => BrokerConfig::default().set(of_broker, value),
            };
            return result.map_err(|error| match error {
                OptionError::Invalid { expected, .. } => invalid(expected),
                other => other,
            });
        }
        match self {
            Self::Topic(_) if value.trim() == "*" || listed_replicas(value).all(|replica| replica.is_some()) => Ok(()),
            Self::Topic(_) => Err(invalid("`*`, or a list of partition:broker such as 0:1,0:2".to_owned())),
            Self::Cluster | Self::Broker(_) => u64::parse(value).map(drop).map_err(invalid),
        }
    }
}

impl fmt::Display for Resource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cluster => f.write_str("all brokers"),
            Self::Broker(broker) => write!(f, "broker {broker}"),
            Self::Topic(topic) => topic.fmt(f),
        }
    }
}

/// Property values by name, as written in a configuration file.
pub type Properties = BTreeMap<String, String>;

/// Changes to properties, by name. `None` deletes a property (`AlterConfigOp`).
pub type PropertyChanges = BTreeMap<String, Option<String>>;

/// The dynamic configuration of a cluster. Values must have passed [`Resource::check`]; others have no effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "Vec<(Resource, Properties)>", into = "Vec<(Resource, Properties)>")]
pub struct DynamicConfigs(BTreeMap<Resource, Properties>);

impl DynamicConfigs {
    /// Returns whether no property is set.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the resources that have properties.
    pub fn iter(&self) -> impl Iterator<Item = (Resource, &Properties)> {
        self.0.iter().map(|(resource, properties)| (*resource, properties))
    }

    /// Returns a property that is set on exactly this resource.
    pub fn get(&self, resource: Resource, name: &str) -> Option<&str> {
        self.0.get(&resource)?.get(name).map(String::as_str)
    }

    /// Applies changes to the properties of a resource.
    pub fn alter(&mut self, resource: Resource, changes: &PropertyChanges) {
        let mut properties = self.0.remove(&resource).unwrap_or_default();
        apply_changes(&mut properties, changes);
        self.replace(resource, properties);
    }

    /// Replaces all properties of a resource.
    pub fn replace(&mut self, resource: Resource, properties: Properties) {
        if properties.is_empty() {
            self.0.remove(&resource);
        } else {
            self.0.insert(resource, properties);
        }
    }

    /// Returns whether any resource enables unclean elections.
    pub fn enables_unclean_elections(&self) -> bool {
        self.0.values().filter_map(|properties| properties.get(UNCLEAN_ELECTION)).any(|it| bool::parse(it) == Ok(true))
    }

    /// Returns `base` with the overrides of `resource`, or `None` if it has no properties.
    pub fn overlay(&self, resource: Resource, base: &BrokerConfig) -> Option<BrokerConfig> {
        self.0.get(&resource).map(|properties| overlay(base, properties))
    }

    /// Returns the effective configuration of a broker whose `server.properties` is `file`.
    pub fn of_broker(&self, broker: BrokerId, file: &BrokerConfig) -> BrokerConfig {
        let levels = [Resource::Cluster, Resource::Broker(broker)].into_iter().filter_map(|level| self.0.get(&level));
        levels.fold(file.clone(), |config, properties| overlay(&config, properties))
    }

    /// Returns a property that has the same name for topics and brokers, as a controller resolves it: from the topic,
    /// or else the cluster default.
    pub fn of_topic<T: OptionValue>(&self, topic: Topic, name: &str) -> Option<T> {
        T::parse(self.get(Resource::Topic(topic), name).or_else(|| self.get(Resource::Cluster, name))?).ok()
    }

    /// Returns a broker's throttle in bytes per second, if it has one.
    pub fn throttle_rate(&self, side: Throttle, broker: BrokerId) -> Option<u64> {
        let name = side.rate_property();
        u64::parse(self.get(Resource::Broker(broker), name).or_else(|| self.get(Resource::Cluster, name))?).ok()
    }

    /// Returns whether the topic lists this replica as throttled.
    pub fn is_throttled(&self, side: Throttle, partition: TopicPartition, broker: BrokerId) -> bool {
        self.get(Resource::Topic(partition.topic), side.replicas_property()).is_some_and(|list| {
            list.trim() == "*" || listed_replicas(list).any(|replica| replica == Some((partition.partition, broker)))
        })
    }
}

impl From<Vec<(Resource, Properties)>> for DynamicConfigs {
    fn from(entries: Vec<(Resource, Properties)>) -> Self {
        Self(entries.into_iter().filter(|(_, properties)| !properties.is_empty()).collect())
    }
}

impl From<DynamicConfigs> for Vec<(Resource, Properties)> {
    fn from(configs: DynamicConfigs) -> Self {
        configs.0.into_iter().collect()
    }
}

/// Applies `changes` to `properties`.
pub fn apply_changes(properties: &mut Properties, changes: &PropertyChanges) {
    for (name, value) in changes {
        match value {
            Some(value) => properties.insert(name.clone(), value.clone()),
            None => properties.remove(name),
        };
    }
}

/// Returns `base` with the given topic or dynamic broker properties applied.
pub fn overlay(base: &BrokerConfig, properties: &Properties) -> BrokerConfig {
    let mut config = base.clone();
    for (name, value) in properties {
        // Kafka's brokers also skip a stored value that is invalid (`DynamicBrokerConfig.fromPersistentProps`).
        let _ = broker_property(name).map(|name| config.set(name, value));
    }
    config
}

/// Returns the field of [`BrokerConfig`] that a topic or dynamic broker property sets.
fn broker_property(name: &str) -> Option<&'static str> {
    LOG_PROPERTIES.iter().find(|(topic, broker)| name == *topic || name == *broker).map(|(_, broker)| *broker)
}

/// Parses `partition:broker,...`. A malformed entry yields `None`.
fn listed_replicas(list: &str) -> impl Iterator<Item = Option<(u16, BrokerId)>> {
    list.split(',').map(str::trim).filter(|entry| !entry.is_empty()).map(|entry| {
        let (partition, broker) = entry.split_once(':')?;
        Some((partition.parse().ok()?, BrokerId(broker.parse().ok()?)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(configs: &mut DynamicConfigs, resource: Resource, name: &str, value: Option<&str>) {
        configs.alter(resource, &[(name.to_owned(), value.map(str::to_owned))].into());
    }

    #[test]
    fn a_topic_overrides_a_broker_which_overrides_the_cluster_default() {
        let file = BrokerConfig::default();
        let topic = Resource::Topic(Topic(0));
        let mut configs = DynamicConfigs::default();
        set(&mut configs, Resource::Cluster, MIN_ISR, Some("2"));
        set(&mut configs, Resource::Broker(BrokerId(1)), MIN_ISR, Some("3"));
        set(&mut configs, topic, "retention.ms", Some("5"));
        let brokers = [1, 2].map(|id| configs.of_broker(BrokerId(id), &file));
        assert_eq!(brokers.each_ref().map(|config| config.min_insync_replicas), [3, 2]);
        let of_topic = configs.overlay(topic, &brokers[0]).unwrap();
        assert_eq!((of_topic.min_insync_replicas, of_topic.log_retention_ms), (3, Some(5)));
        set(&mut configs, topic, MIN_ISR, Some("1"));
        assert_eq!([0, 1].map(|topic| configs.of_topic::<u32>(Topic(topic), MIN_ISR)), [Some(1), Some(2)]);
        set(&mut configs, Resource::Cluster, MIN_ISR, None);
        assert_eq!(configs.iter().count(), 2);
    }

    #[test]
    fn properties_are_checked_under_the_name_of_their_resource() {
        let topic = Resource::Topic(Topic(0));
        assert_eq!(topic.check("retention.ms", "-1"), Ok(()));
        assert!(matches!(topic.check("log.retention.ms", "1"), Err(OptionError::NotModelled(_))));
        assert!(matches!(Resource::Cluster.check("retention.ms", "1"), Err(OptionError::NotModelled(_))));
        assert!(matches!(topic.check("segment.bytes", "1"), Err(OptionError::Invalid { name: "segment.bytes", .. })));
        let replicas = Throttle::Leader.replicas_property();
        assert_eq!(["*", "0:1, 1:2", "0"].map(|value| topic.check(replicas, value).is_ok()), [true, true, false]);
    }
}
