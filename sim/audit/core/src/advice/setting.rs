//! Changes of settings, addressed to the level at which each setting is made.

use std::collections::{BTreeMap, BTreeSet};

use faultline_report::text::command::quoted;
use faultline_scenario::node_options::readers;
use faultline_scenario::{Scenario, standby};
use faultline_types::id::Topic;
use faultline_types::kafka::bootstrap::BOOTSTRAP_BROKERS;

use super::action::{self, Action};
use super::instructions::{libraries_of, mirror_properties, spelled};
use super::sequence::Sequence;
use super::sizes;
use super::target::Client;
use super::transition::created_with;
use crate::sample::{STAND_IN, real_topic};

/// The end of the key of each heartbeat interval.
pub(super) const HEARTBEAT: &str = "heartbeat.interval.ms";

/// One `--set` argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Setting {
    pub(super) key: String,
    pub(super) value: String,
    /// The same in terms of a real cluster: `min.insync.replicas=2 on topic stock`.
    pub(super) phrase: String,
    /// A drawback that the faults of one run may not show.
    pub(super) risk: Option<String>,
}

impl Setting {
    pub(super) fn of_mirrors(scenario: &Scenario, name: &str, value: &str) -> Self {
        Self {
            key: format!("mirror.{name}"),
            value: value.to_owned(),
            phrase: mirror_properties(scenario, name, value),
            risk: None,
        }
    }

    pub(super) fn argument(&self) -> String {
        format!("{}={}", self.key, self.value)
    }

    /// Returns the flag, quoted for a shell.
    pub(super) fn flag(&self) -> String {
        format!("--set {}={}", quoted([&self.key]), quoted([&self.value]))
    }

    pub(super) fn with_risk(self, risk: Option<String>) -> Self {
        Self { risk, ..self }
    }
}

/// Edits that only make sense together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) settings: Vec<Setting>,
    /// The audit's changes that no setting expresses.
    pub(super) layout: Vec<crate::change::Change>,
    /// The rate to which the steps' replication throttles are raised.
    pub(super) throttle: Option<u64>,
    pub(super) sequence: Option<Sequence>,
    pub(super) action: Option<Action>,
}

impl Change {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns whether it changes the cluster or its clients, and not only what an operator does.
    pub(super) fn is_of_configuration(&self) -> bool {
        self.sequence.is_none() && self.action.is_none()
    }

    /// Returns one text for each edit, which identifies it.
    pub(super) fn edits(&self, scenario: &Scenario) -> BTreeSet<String> {
        let layout = crate::change::texts(&self.layout, scenario);
        let sequence = self.sequence.iter().map(|sequence| sequence.text.clone());
        let throttle = self.throttle.map(sizes::throttle_instruction);
        let action = self.action.iter().map(|action| action.phrase.clone());
        self.settings
            .iter()
            .map(Setting::argument)
            .chain(layout)
            .chain(sequence)
            .chain(action)
            .chain(throttle)
            .collect()
    }

    /// Returns the drawbacks that the faults of one run may not show.
    pub(super) fn risks(&self, scenario: &Scenario) -> BTreeSet<String> {
        let of_layout = self.layout.iter().filter_map(|change| change.trade_off(scenario));
        let of_throttle = self.throttle.map(|_| sizes::THROTTLE_RISK.to_owned());
        let of_action = self.action.iter().map(|_| action::RISK.to_owned());
        self.settings
            .iter()
            .filter_map(|setting| setting.risk.clone())
            .chain(of_layout)
            .chain(of_action)
            .chain(of_throttle)
            .collect()
    }

    /// Adds the edits of a later change. Of the settings with one key, the last counts.
    pub(super) fn and(mut self, later: Self) -> Self {
        for setting in later.settings {
            self.settings.retain(|earlier| earlier.key != setting.key);
            self.settings.push(setting);
        }
        self.layout.extend(later.layout);
        self.throttle = later.throttle.max(self.throttle);
        self.action = later.action.or(self.action);
        self.sequence = later.sequence.or(self.sequence);
        self
    }
}

/// A setting of a cluster, by the place where it is made.
#[derive(Clone, Copy)]
pub(super) enum Property {
    Server(&'static str),
    Producer(&'static str),
    Consumer(&'static str),
    /// A choice of the application that is not an option of its client.
    Application(&'static str),
    /// A topic's own property.
    Override(Topic, &'static str),
    /// The replication factor of a topic of the workload.
    Factor(Topic),
}

/// Reads and changes the settings of one cluster.
pub(super) struct Settings<'a> {
    /// The scenario, seen from that cluster.
    pub(super) scenario: Scenario,
    /// See [`Scenario::setting_values`].
    pub(super) values: &'a BTreeMap<String, String>,
}

impl Settings<'_> {
    /// Returns the topic's property `own` if the topic overrides it, and otherwise the servers' `default`.
    pub(super) fn of_topic(&self, topic: Topic, own: &'static str, default: &'static str) -> Property {
        match self.scenario.workload.spec(topic) {
            Some(spec) if spec.properties.contains_key(own) => Property::Override(topic, own),
            _ => Property::Server(default),
        }
    }

    /// Iterates over the values that the processes have.
    pub(super) fn current(&self, property: Property) -> impl Iterator<Item = &str> {
        // The list of values has a key's prefix only where the name alone is ambiguous.
        let short = match property {
            Property::Server(name) | Property::Producer(name) | Property::Consumer(name) => Some(name.to_owned()),
            _ => None,
        };
        let value =
            [self.key(property)].into_iter().chain(short).find_map(|key| self.values.get(&self.in_cluster(&key)));
        value.into_iter().flat_map(|value| value.split(", "))
    }

    /// Returns the numeric values that the processes have.
    pub(super) fn numbers(&self, property: Property) -> BTreeSet<u64> {
        match property {
            Property::Factor(topic) => [self.scenario.workload.replication_factor_of(topic).into()].into(),
            _ => self.current(property).filter_map(|value| value.parse().ok()).collect(),
        }
    }

    /// Returns the setting, unless every process has that value. The options of real clients are unknown.
    pub(super) fn set(&self, property: Property, value: &str) -> Option<Setting> {
        let is_of_client = matches!(property, Property::Producer(_) | Property::Consumer(_));
        let is_unknown = is_of_client && self.scenario.applications.is_some();
        if !is_unknown && self.current(property).all(|current| current == value) {
            return None;
        }
        Some(self.setting(property, value))
    }

    /// Returns the setting if a process has a lower value.
    pub(super) fn raise(&self, property: Property, value: u64) -> Option<Setting> {
        let lowest = *self.numbers(property).first()?;
        if lowest < value { Some(self.setting(property, &value.to_string())) } else { None }
    }

    /// Returns the setting if a process has a higher value.
    pub(super) fn lower(&self, property: Property, value: u64) -> Option<Setting> {
        let highest = *self.numbers(property).last()?;
        if highest > value { Some(self.setting(property, &value.to_string())) } else { None }
    }

    /// Keeps three heartbeats within each session that a change sets, so that one late heartbeat does not end it.
    pub(super) fn with_heartbeats(&self, mut change: Change) -> Change {
        let pairs = [
            (Property::Server("broker.session.timeout.ms"), Property::Server("broker.heartbeat.interval.ms")),
            (Property::Consumer("session.timeout.ms"), Property::Consumer(HEARTBEAT)),
        ];
        for (session, heartbeat) in pairs {
            let key = self.setting(session, "").key;
            let ms = change.settings.iter().find(|it| it.key == key).and_then(|it| it.value.parse::<u64>().ok());
            change = change.and(merged(ms.and_then(|ms| self.lower(heartbeat, ms / 3))));
        }
        change
    }

    pub(super) fn setting(&self, property: Property, value: &str) -> Setting {
        // A failover moves the applications with their settings, so only their list of brokers belongs to one cluster.
        if matches!(property, Property::Producer(name) | Property::Consumer(name) if name != BOOTSTRAP_BROKERS)
            && standby::find(&self.scenario).is_some()
        {
            let phrase = self.phrase(property, value);
            return Setting { key: self.key(property), value: value.to_owned(), phrase, risk: None };
        }

        let phrase = match self.scenario.cluster_name.as_str() {
            "" => self.phrase(property, value),
            cluster => format!("{} of {cluster}", self.phrase(property, value)),
        };
        Setting { key: self.in_cluster(&self.key(property)), value: value.to_owned(), phrase, risk: None }
    }

    fn in_cluster(&self, key: &str) -> String {
        match self.scenario.cluster_name.as_str() {
            "" => key.to_owned(),
            cluster => format!("{cluster}.{key}"),
        }
    }

    /// Returns the key for `--set`. It has a dot, because a plain word would name a variable of an experiment.
    fn key(&self, property: Property) -> String {
        let workload = &self.scenario.workload;
        let is_overridden = |name| workload.named_topics.iter().any(|topic| topic.properties.contains_key(name));
        match property {
            // Without the prefix, `--set` would change the overrides of other topics too.
            Property::Server(name) if is_overridden(name) => format!("broker.{name}"),
            Property::Server(name) | Property::Application(name) => name.to_owned(),
            Property::Producer(name) => format!("producer.{name}"),
            Property::Consumer(name) => format!("consumer.{name}"),
            Property::Override(topic, name) => format!("topic.{}.{name}", workload.topic_name(topic)),
            Property::Factor(_) if workload.named_topics.is_empty() => "replication.factor".to_owned(),
            Property::Factor(topic) => format!("topic.{}.replication.factor", workload.topic_name(topic)),
        }
    }

    fn phrase(&self, property: Property, value: &str) -> String {
        let Scenario { workload, cluster, .. } = &self.scenario;
        match property {
            Property::Server(name) => match created_with(name) {
                // The property counts only when the topic is created.
                Some(topic) => format!("a replication factor of {value} on topic {topic}"),
                None => format!("{name}={value} on the {}", readers(&cluster.kafka, name)),
            },
            // Only scenarios have that key. Clients list the brokers.
            Property::Producer(BOOTSTRAP_BROKERS) => "bootstrap.servers to all brokers in the producers".to_owned(),
            Property::Consumer(BOOTSTRAP_BROKERS) => "bootstrap.servers to all brokers in the consumers".to_owned(),
            Property::Producer(name) => for_libraries(Client::Producer, &self.scenario, name, value),
            Property::Consumer(name) => for_libraries(Client::Consumer, &self.scenario, name, value),
            Property::Application(name) => format!("{name}={value} in the application"),
            Property::Override(topic, name) => format!("{name}={value} on topic {}", workload.topic_name(topic)),
            Property::Factor(_) if workload.named_topics.is_empty() => {
                format!("a replication factor of {value} on the topics")
            }
            Property::Factor(topic) => {
                format!("a replication factor of {value} on topic {}", workload.topic_name(topic))
            }
        }
    }
}

/// Spells a client's option for each library in use.
fn for_libraries(client: Client, cluster: &Scenario, name: &str, value: &str) -> String {
    let lines = BTreeSet::from_iter(libraries_of(client, cluster).into_iter().map(|it| spelled(it, name, value)));
    let setting = if lines.is_empty() { format!("{name}={value}") } else { Vec::from_iter(lines).join(" or ") };
    format!("{setting} in the {}s", client.word())
}

/// Joins settings. Of those with one key, the last counts.
pub(super) fn merged(settings: impl IntoIterator<Item = Setting>) -> Change {
    Change::default().and(Change { settings: settings.into_iter().collect(), ..Change::default() })
}

/// Describes a change in imperative sentences.
pub(super) fn instruction(change: &Change, scenario: &Scenario) -> String {
    let mut sentences = Vec::from_iter(change.sequence.iter().map(|sequence| sequence.text.clone()));
    sentences.extend(change.action.iter().map(|action| action.text.clone()));
    sentences.extend(change.throttle.map(sizes::throttle_instruction));
    sentences.extend(crate::change::texts(&real_layout(change), scenario).into_iter().map(|text| text + "."));
    if !change.settings.is_empty() {
        let phrases: Vec<&str> = change.settings.iter().map(|setting| setting.phrase.as_str()).collect();
        sentences.push(format!("Set {}.", phrases.join(" and ")));
    }
    sentences.join(" ")
}

/// Returns the changes of the layout with the names of the internal topics in place of their stand-ins. It leaves out
/// those whose replication factor a setting of the change raises too.
fn real_layout(change: &Change) -> Vec<crate::change::Change> {
    let is_set = |name: &str| change.settings.iter().any(|setting| created_with(&setting.key) == Some(name));
    let mut layout = change.layout.clone();
    layout.retain_mut(|part| {
        let crate::change::Change::TopicSetting { topics, key, .. } = part else { return true };
        let mut real: Vec<String> = Vec::new();
        for topic in &*topics {
            let name = if topic.starts_with(STAND_IN) { real_topic(topic) } else { topic };
            let is_stated = name != topic && *key == crate::change::FACTOR && is_set(name);
            if !is_stated && !real.iter().any(|known| known == name) {
                real.push(name.to_owned());
            }
        }
        *topics = real;
        !topics.is_empty()
    });
    layout
}
