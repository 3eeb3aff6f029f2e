//! The place where an operator makes a setting, which follows from its key for `--set`.

use faultline_scenario::Scenario;
use faultline_types::id::{ClusterId, Topic};
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::options::OptionInfo;

use crate::change::FACTOR;

/// A kind of client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    Producer,
    Consumer,
}

impl Client {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Producer => "producer",
            Self::Consumer => "consumer",
        }
    }
}

/// The subject of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Target<'a> {
    /// A property of the brokers or controllers.
    Server(&'static str),
    /// A property of clients, by its name in the Java client.
    Client(Client, &'static str),
    /// A property or the replication factor of one topic, or of all.
    Topic(Option<&'a str>, &'static str),
    /// An option of MirrorMaker.
    Mirror(&'a str),
    /// A timer of the supervisor of the `brokers` or `controllers`.
    Supervisor { role: &'a str, key: &'a str },
    /// Anything else, such as a choice of the application.
    Other(&'a str),
}

impl<'a> Target<'a> {
    /// Returns the cluster that a key is limited to, and its subject.
    pub(super) fn of(key: &'a str, scenario: &Scenario) -> (Option<ClusterId>, Self) {
        let whole = Self::within_cluster(key);
        let prefixed = scenario.cluster_ids().find_map(|id| {
            let rest = key.strip_prefix(scenario.name_of_cluster(id)?)?.strip_prefix('.')?;
            Some((Some(id), Self::within_cluster(rest)))
        });
        match (whole, prefixed) {
            (Self::Other(_), Some(prefixed)) => prefixed,
            _ => (None, whole),
        }
    }

    fn within_cluster(key: &'a str) -> Self {
        let find = |table: Vec<OptionInfo>, prefix: &str| {
            let mut names = table.into_iter().map(|option| option.name);
            names.find(|name| *name == key || Some(*name) == key.strip_prefix(prefix))
        };
        if let Some(name) = find(BrokerConfig::table(), "broker.").or_else(|| find(QuorumConfig::table(), "broker.")) {
            return Self::Server(name);
        }
        if let Some(name) = find(ProducerConfig::table(), "producer.") {
            return Self::Client(Client::Producer, name);
        }
        if let Some(name) = find(ConsumerConfig::table(), "consumer.") {
            return Self::Client(Client::Consumer, name);
        }
        if let Some(name) = key.strip_prefix("mirror.") {
            return Self::Mirror(name);
        }
        if let Some((role, key)) = key.strip_prefix("supervisor.").and_then(|rest| rest.split_once('.')) {
            return Self::Supervisor { role, key };
        }

        // The name of a topic may contain dots.
        let rest = key.strip_prefix("topic.").unwrap_or(key);
        let mut properties = Resource::Topic(Topic(0)).properties().into_iter().chain([FACTOR]);
        let of_topic = properties.find_map(|property| match rest.strip_suffix(property)? {
            "" => Some(Self::Topic(None, property)),
            name => Some(Self::Topic(Some(name.strip_suffix('.').filter(|_| rest != key)?), property)),
        });
        of_topic.unwrap_or(Self::Other(key))
    }

    /// Returns whether a `--set` of this subject overrides what the files say about `other`.
    pub(super) fn overrides(self, other: Self) -> bool {
        match (self, other) {
            (Self::Server(own) | Self::Topic(None, own), Self::Topic(_, name)) => own == name,
            (Self::Topic(None, own), Self::Server(name)) => own == name,
            (Self::Other(own), Self::Mirror(name)) => own == name,
            _ => self == other,
        }
    }
}
