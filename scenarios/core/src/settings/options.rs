//! Options of brokers, controllers, ZooKeeper servers, clients and mirrors, by their real names.

use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::connect::MirrorConfig;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::options::{OptionError, OptionInfo};
use faultline_types::zk::config::ZooKeeperConfig;

use super::{Refusal, clients, summarize, topics};
use crate::clients::CLIENT;
use crate::mirror::MAX_WORKERS;
use crate::scenario::Scenario;

/// Producer options whose default is overridden if it conflicts with other options, as (option, requirement).
pub(super) const OVERRIDDEN: [(&str, &str); 2] = [
    ("enable.idempotence", "requires acks=all, retries above 0 and max.in.flight.requests.per.connection of at most 5"),
    ("delivery.timeout.ms", "must be at least linger.ms + request.timeout.ms"),
];

const MIRROR: &str = "mirror.";
/// The number of workers of each mirror.
const WORKERS: &str = "mirror.workers";
const NO_PRODUCERS: &str = "the scenario has no producers";

/// Kind of process that has an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Owner {
    Broker,
    /// Brokers and controllers in KRaft mode.
    Kraft,
    ZooKeeper,
    Producer,
    Consumer,
}

impl Owner {
    pub(super) const ALL: [Self; 5] = [Self::Broker, Self::Kraft, Self::ZooKeeper, Self::Producer, Self::Consumer];

    pub(super) fn prefix(self) -> &'static str {
        match self {
            Self::Broker | Self::Kraft => "broker.",
            Self::ZooKeeper => "zookeeper.",
            Self::Producer => "producer.",
            Self::Consumer => "consumer.",
        }
    }

    fn table(self) -> Vec<OptionInfo> {
        match self {
            Self::Broker => BrokerConfig::table(),
            Self::Kraft => QuorumConfig::table(),
            Self::ZooKeeper => ZooKeeperConfig::table(),
            Self::Producer => ProducerConfig::table(),
            Self::Consumer => ConsumerConfig::table(),
        }
    }

    fn names(self) -> Vec<&'static str> {
        // The id identifies a broker; it is not a setting.
        self.table().into_iter().map(|option| option.name).filter(|name| *name != "broker.id").collect()
    }

    /// Returns the names of its options, with and without its prefix.
    pub(super) fn keys(self) -> impl Iterator<Item = String> {
        self.names().into_iter().flat_map(move |name| [name.to_owned(), format!("{}{name}", self.prefix())])
    }

    /// Returns why the option `name` has no effect on this cluster, if it has none.
    fn missing(self, scenario: &Scenario, name: &str) -> Option<&'static str> {
        let is_kraft = scenario.cluster.kafka.is_kraft();
        match self {
            Self::Broker | Self::Kraft if !scenario.cluster.has_kafka() => Some("the scenario has no brokers"),
            Self::Broker if is_kraft && name.starts_with("zookeeper.") => {
                Some("the cluster runs in KRaft mode, where `broker.session.timeout.ms` replaces the ZooKeeper session")
            }
            Self::Kraft if scenario.cluster.kafka.quorum.is_none() => {
                Some("this is a KRaft option, and the cluster uses ZooKeeper")
            }
            Self::ZooKeeper if is_kraft => Some("this is a ZooKeeper option, and the cluster runs in KRaft mode"),
            Self::Producer if name == CLIENT && scenario.workload.producers.is_empty() => Some(NO_PRODUCERS),
            Self::Producer if clients::producers(scenario).next().is_none() => Some(NO_PRODUCERS),
            Self::Consumer if scenario.workload.consumers.is_empty() => Some("the scenario has no consumers"),
            _ => None,
        }
    }

    /// Returns the options of each process or client entry of this kind.
    fn configs(self, scenario: &Scenario) -> Vec<Vec<(&'static str, String)>> {
        let kafka = &scenario.cluster.kafka;
        let workload = &scenario.workload;
        match self {
            Self::Broker => kafka.brokers.iter().map(|broker| broker.config.values()).collect(),
            Self::Kraft => kafka.quorum.iter().flat_map(|it| [it.config.values(), it.of_brokers().values()]).collect(),
            Self::ZooKeeper => vec![scenario.cluster.zookeeper.config.values()],
            Self::Producer => clients::producers(scenario).map(ProducerConfig::values).collect(),
            Self::Consumer => workload.consumers.iter().map(|entry| entry.config.values()).collect(),
        }
    }

    fn set(self, scenario: &mut Scenario, name: &str, value: &str) -> Result<(), OptionError> {
        match self {
            Self::Broker => set_in_brokers(scenario, name, value),
            Self::Kraft => scenario.cluster.kafka.quorum.iter_mut().try_for_each(|it| it.set(name, value)),
            Self::ZooKeeper => scenario.cluster.zookeeper.config.set(name, value),
            Self::Producer => clients::set_in_producers(scenario, name, value),
            Self::Consumer => clients::set_in_consumers(scenario, name, value),
        }
    }
}

/// Sets a broker option. If that changes the default replication factor or partition count, unnamed topics that used
/// the old default get the new one.
fn set_in_brokers(scenario: &mut Scenario, name: &str, value: &str) -> Result<(), OptionError> {
    let brokers = &mut scenario.cluster.kafka.brokers;
    let workload = &mut scenario.workload;
    let defaults = |config: &BrokerConfig| [config.default_replication_factor, config.num_partitions];
    let before = brokers.first().map(|broker| defaults(&broker.config));
    brokers.iter_mut().try_for_each(|broker| broker.config.set(name, value))?;
    let after = brokers.first().map(|broker| defaults(&broker.config));
    let changes = before.into_iter().flatten().zip(after.into_iter().flatten());
    for (of_topics, (before, after)) in
        [&mut workload.replication_factor, &mut workload.partitions].into_iter().zip(changes)
    {
        if u32::from(*of_topics) == before && workload.named_topics.is_empty() {
            *of_topics = u16::try_from(after).unwrap_or(u16::MAX);
        }
    }
    Ok(())
}

/// Sets the option `key` in the current cluster.
pub(super) fn set(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    if key == CLIENT {
        // An application's producers and consumers usually come from one library.
        let producers = set(scenario, "producer.client", value);
        let consumers = set(scenario, "consumer.client", value);
        return consumers.or(producers);
    }
    // Real names come first: `broker.rack` and `zookeeper.session.timeout.ms` only look prefixed.
    let owners: Vec<Owner> = Owner::ALL.into_iter().filter(|owner| owner.names().contains(&key)).collect();
    let prefixed = |owner: Owner| {
        key.strip_prefix(owner.prefix()).filter(|name| owner.names().contains(name)).map(|name| (owner, name))
    };
    let (owner, name) = match owners[..] {
        [] => Owner::ALL.into_iter().find_map(prefixed).ok_or(Refusal::Unknown)?,
        [owner] => (owner, key),
        _ => {
            let keys: Vec<String> = owners.iter().map(|owner| format!("`{}{key}`", owner.prefix())).collect();
            return Err(Refusal::Invalid(format!("`{key}` is ambiguous; use {}", keys.join(" or "))));
        }
    };
    if let Some(why) = owner.missing(scenario, name) {
        return Err(Refusal::NotApplicable(why.to_owned()));
    }
    // A setting applies to every node, so it is no longer misplaced.
    scenario.cluster.kafka.quorum.iter_mut().for_each(|quorum| quorum.misplaced.retain(|it| it.option != name));
    owner.set(scenario, name, value).map_err(refusal)?;
    // With the prefix, the key means the brokers alone.
    if owner == Owner::Broker && key == name {
        topics::set_overrides(&mut scenario.workload, name, value);
        if name == faultline_types::kafka::dynamic_config::MIN_ISR {
            crate::start::coordinators::set_offsets_min_isr(&mut scenario.cluster.kafka, None);
        }
    }
    Ok(())
}

/// Sets an option of every mirror. `mirror.` may be left out if no other process has an option of that name.
pub(super) fn set_in_mirrors(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    let name = key.strip_prefix(MIRROR).unwrap_or(key);
    if key != WORKERS && !MirrorConfig::table().iter().any(|(known, _)| known == name) {
        return Err(Refusal::Unknown);
    }
    if scenario.mirrors.is_empty() {
        return Err(Refusal::NotApplicable("this is a MirrorMaker option, and the scenario has no mirrors".to_owned()));
    }
    if key == WORKERS {
        return set_workers(scenario, value).map_err(refusal);
    }
    scenario.mirrors.iter_mut().try_for_each(|mirror| mirror.config.set(name, value)).map_err(refusal)
}

/// Sets the number of workers. Further ones share the hosts of the present ones.
fn set_workers(scenario: &mut Scenario, value: &str) -> Result<(), OptionError> {
    let Ok(count @ 1..=MAX_WORKERS) = value.trim().parse() else {
        let expected = format!("a number from 1 to {MAX_WORKERS}");
        return Err(OptionError::Invalid { name: WORKERS, value: value.to_owned(), expected });
    };
    for mirror in &mut scenario.mirrors {
        mirror.workers = mirror.workers.iter().copied().cycle().take(count).collect();
    }
    Ok(())
}

pub(super) fn refusal(error: OptionError) -> Refusal {
    match error {
        OptionError::NotModelled(_) => Refusal::Unknown,
        OptionError::Invalid { expected, .. } => Refusal::expected(expected),
    }
}

/// Returns the options that have an effect on the current cluster.
pub(super) fn values(scenario: &Scenario) -> Vec<(String, String)> {
    let all: Vec<&str> = Owner::ALL.into_iter().flat_map(Owner::names).collect();
    let mut values = Vec::new();
    for owner in Owner::ALL {
        let configs = owner.configs(scenario);
        for name in owner.names().into_iter().filter(|name| owner.missing(scenario, name).is_none()) {
            let is_ambiguous = all.iter().filter(|other| **other == name).count() > 1;
            let key = format!("{}{name}", if is_ambiguous { owner.prefix() } else { "" });
            let each = configs.iter().flatten().filter(|(other, _)| *other == name).map(|(_, value)| value.clone());
            values.extend(summarize(each).map(|value| (key, value)));
        }
    }
    values
}

/// Returns the options of the mirrors.
pub(super) fn of_mirrors(scenario: &Scenario) -> Vec<(String, String)> {
    let configs: Vec<_> = scenario.mirrors.iter().flat_map(|mirror| mirror.config.values()).collect();
    let value = |(name, _): (String, String)| {
        let each = configs.iter().filter(|(other, _)| *other == name).map(|(_, value)| value.clone());
        Some((format!("{MIRROR}{name}"), summarize(each)?))
    };
    MirrorConfig::table().into_iter().filter_map(value).collect()
}

/// Returns whether `key` names an option and `value` is its default.
pub(super) fn is_default(key: &str, value: &str) -> bool {
    Owner::ALL.into_iter().any(|owner| {
        let is_named = |name: &str| key == name || key.strip_prefix(owner.prefix()) == Some(name);
        owner.table().iter().any(|option| is_named(option.name) && option.default == value)
    })
}
