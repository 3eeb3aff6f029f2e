//! The effective properties of a resource, each with its source (`ConfigHelper`).

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::BrokerId;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource};

use super::{Definition, Definitions, Kind};

/// `DescribeConfigsResponse.ConfigSource`, in order of precedence.
#[derive(Clone, Copy, Debug)]
enum Source {
    Topic = 1,
    Broker = 2,
    Cluster = 3,
    File = 4,
    Default = 5,
}

/// A value that one source gives to a property or to its synonym.
#[derive(Debug)]
pub(in crate::codec) struct Level {
    pub(in crate::codec) name: String,
    /// `None` if it has no value, or is a password.
    pub(in crate::codec) value: Option<String>,
    /// The number of its [`Source`].
    pub(in crate::codec) source: i8,
}

/// A property of a resource.
#[derive(Debug)]
pub(in crate::codec) struct Entry {
    pub(in crate::codec) name: String,
    pub(in crate::codec) definition: Definition,
    /// At least one value. The first is in effect.
    pub(in crate::codec) levels: Vec<Level>,
}

/// The configuration that one broker has.
#[derive(Debug)]
pub(in crate::codec) struct View<'a> {
    pub(in crate::codec) definitions: &'a Definitions,
    pub(in crate::codec) broker: BrokerId,
    pub(in crate::codec) file: &'a BrokerConfig,
    /// The rest of its `server.properties`.
    pub(in crate::codec) others: Vec<(&'static str, String)>,
    pub(in crate::codec) dynamic: &'a DynamicConfigs,
    /// Whether the file's `min.insync.replicas` has become the cluster's default.
    pub(in crate::codec) stores_min_isr: bool,
}

impl View<'_> {
    /// Returns the properties of a resource, by name. The cluster default has only those that are set.
    pub(in crate::codec) fn entries(&self, resource: Resource) -> Vec<Entry> {
        let mut file: BTreeMap<_, _> = self.file.values().into_iter().chain(self.others.iter().cloned()).collect();
        let set = self.dynamic.iter().filter(|(it, _)| *it == resource).flat_map(|(_, it)| it.keys());
        let mut names: BTreeSet<&str> = set.map(String::as_str).collect();
        match resource {
            Resource::Topic(_) => {
                names.extend(self.definitions.topic.keys());
                file.extend(in_milliseconds(self.file));
            }
            Resource::Broker(_) => names.extend(self.definitions.broker.keys()),
            Resource::Cluster => {}
        }
        names.into_iter().filter_map(|name| self.entry(resource, name, &file)).collect()
    }

    fn entry(&self, resource: Resource, name: &str, file: &BTreeMap<&str, String>) -> Option<Entry> {
        let definition = self.definitions.get(resource, name)?;
        let (of_topic, inherited) = match resource {
            Resource::Topic(topic) => {
                let policy = (topic.is_internal() && name == "cleanup.policy").then_some("compact");
                (self.dynamic.get(resource, name).or(policy), definition.synonym)
            }
            Resource::Broker(_) | Resource::Cluster => (None, name),
        };
        let of_broker = self.dynamic.get(Resource::Broker(self.broker), inherited);
        // A scenario stores effective values, so one that equals the default counts as unset.
        let is_set =
            |value: &&str| !value.is_empty() && definition.kind.parses(value) && Some(*value) != definition.default;
        let stored = if self.stores_min_isr && inherited == "min.insync.replicas" { file.get(inherited) } else { None };
        let overrides = [
            (name, of_topic, Source::Topic),
            (inherited, of_broker.filter(|_| resource != Resource::Cluster), Source::Broker),
            (inherited, self.dynamic.get(Resource::Cluster, inherited).or(stored.map(String::as_str)), Source::Cluster),
            (inherited, file.get(inherited).map(String::as_str).filter(is_set), Source::File),
        ];
        let default = (if inherited.is_empty() { name } else { inherited }, definition.default, Source::Default);
        let level = |(name, value, source): (&str, Option<&str>, Source)| Level {
            name: name.to_owned(),
            value: value.filter(|_| definition.kind != Kind::Password).map(str::to_owned),
            source: source as i8,
        };
        let levels =
            overrides.into_iter().filter(|(_, value, _)| value.is_some()).chain([default]).map(level).collect();
        Some(Entry { name: name.to_owned(), definition, levels })
    }
}

/// Returns `log.retention.ms` and `log.roll.ms`, which topics inherit even if they are given in larger units.
fn in_milliseconds(config: &BrokerConfig) -> [(&'static str, String); 2] {
    let minutes = config.log_retention_minutes.unwrap_or(config.log_retention_hours.saturating_mul(60));
    let retention = config.log_retention_ms.unwrap_or(minutes.saturating_mul(60_000).max(-1));
    let roll = config.log_roll_ms.unwrap_or(u64::from(config.log_roll_hours) * 3_600_000);
    [("log.retention.ms", retention.to_string()), ("log.roll.ms", roll.to_string())]
}
