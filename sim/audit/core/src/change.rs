//! Changes that may remove the cause of a missed goal, each with a cost.

use std::collections::BTreeSet;

use faultline_analysis::timeline::about;
use faultline_scenario::Scenario;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::not_simulated::{CONSTRAINTS, OBSERVERS, first_few};
use faultline_scenario::placement;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::time::Span;
use serde::Serialize;

use super::advice::candidates::supervisor;
use super::advice::instructions::spelled;
use super::observers;
use super::subject::Role;

/// The key of a change of the replication factor.
pub(crate) const FACTOR: &str = Role::Data.factor_key();
/// The key of a change that moves replicas, and keeps their number.
pub(crate) const ASSIGNMENT: &str = "assignment";
pub(crate) const BOOTSTRAP: &str = "bootstrap.servers";
pub(crate) const ZOOKEEPER_CONNECT: &str = "zookeeper.connect";
pub(super) const TRANSACTION_MIN_ISR: &str = "transaction.state.log.min.isr";
const OFFSETS_FACTOR: &str = Role::Offsets.factor_key();

/// A change of a cluster's settings or topology.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum Change {
    /// Sets `key` to `value`, as `--set` does.
    Setting { key: &'static str, value: String },
    /// Sets the property `key`, or `replication.factor`, to `value` for the named `topics`. The key `assignment`
    /// moves their replicas.
    TopicSetting { topics: Vec<String>, key: &'static str, value: String },
    /// Sets each broker's `broker.rack` to its site, and lets the cluster place new replicas accordingly.
    Racks,
    /// Adds a voter with this `id` on a new `host` in a `site`, which may be new.
    AddVoter { id: i32, host: String, site: String },
    /// Moves the voter on the host `from` to a new `host` in a `site`, which may be new. If the host exists, its broker
    /// takes over the controller role of a combined node.
    MoveVoter { from: String, host: String, site: String },
    /// Adds a broker with this `id` on a new `host` in a `site`.
    AddBroker { id: i32, host: String, site: String },
    /// Spreads the servers of a single site over three availability zones.
    Spread,
}

impl Change {
    pub(super) fn setting(key: &'static str, value: impl ToString) -> Self {
        Self::Setting { key, value: value.to_string() }
    }

    pub(super) fn wider_bootstrap() -> Self {
        Self::setting(BOOTSTRAP, "several brokers, including one in every site")
    }

    /// Returns the change of these topics, if there are any.
    pub(super) fn of_topics(topics: Vec<&CensusTopic>, key: &'static str, value: impl ToString) -> Option<Self> {
        if topics.is_empty() {
            return None;
        }
        let topics: Vec<String> = topics.into_iter().map(|topic| topic.name.clone()).collect();
        Some(Self::TopicSetting { topics, key, value: value.to_string() })
    }

    /// Returns the cost by which the search orders candidates. Changing a setting is cheapest, and moving or adding
    /// a server costs more.
    pub(super) fn cost(&self) -> u32 {
        match self {
            Self::Setting { key, value } | Self::TopicSetting { key, value, .. } => match *key {
                FACTOR => 2 + value.parse::<u32>().unwrap_or(0),
                _ => 2,
            },
            Self::Racks => 2,
            Self::MoveVoter { .. } => 8,
            Self::AddVoter { .. } => 10,
            Self::AddBroker { .. } => 12,
            Self::Spread => 20,
        }
    }

    /// Formats the change as an instruction.
    pub fn text(&self, cluster: &Scenario) -> String {
        let voter = if cluster.is_kraft() { "KRaft controller" } else { "ZooKeeper server" };
        let place = |site: &str| match cluster.topology.site(site) {
            Some(_) => site.to_owned(),
            None if cluster.topology.sites.len() == 2 => format!("a third site ({site})"),
            None => format!("a new site ({site})"),
        };

        match self {
            Self::Setting { key: FACTOR, value } => format!("Raise the replication factor to {value}"),
            Self::Setting { key: OFFSETS_FACTOR, value } => {
                format!("Set {OFFSETS_FACTOR}={value}, and reassign __consumer_offsets if it exists")
            }
            Self::Setting { key: BOOTSTRAP, value } => format!("List {value}, in {BOOTSTRAP}"),
            Self::Setting { key: ZOOKEEPER_CONNECT, .. } => {
                format!("List all ZooKeeper servers in {ZOOKEEPER_CONNECT}")
            }
            Self::Setting { key, value } if key.ends_with(".placement.constraints") => {
                format!("Set {key} to {}, and reassign the topics that exist", observers::describe(value))
            }
            Self::TopicSetting { topics, key: CONSTRAINTS, value } => {
                format!("Reassign {} with the placement constraints: {}", first_few(topics), observers::describe(value))
            }
            Self::Setting { key, value } => match producer_option(key) {
                Some(name) => {
                    let lines = libraries(cluster).into_iter().map(|client| spelled(client, name, value));
                    format!("Set {}", Vec::from_iter(lines.collect::<BTreeSet<_>>()).join(", or "))
                }
                None => match supervisor::phrase(cluster, key, value) {
                    Some(phrase) => format!("Set {phrase}"),
                    None => cluster.cluster.kafka.instruction(key, value),
                },
            },
            Self::TopicSetting { topics, key: FACTOR, value } => {
                format!("Raise the replication factor of {} to {value}", first_few(topics))
            }
            Self::TopicSetting { topics, key: ASSIGNMENT, .. } => {
                format!("Reassign the partitions at risk of {}", first_few(topics))
            }
            Self::TopicSetting { topics, key, value } => format!("Set {key}={value} for {}", first_few(topics)),
            Self::Racks => "Set broker.rack to each broker's site, so that Kafka spreads new partitions".to_owned(),
            Self::AddVoter { site, .. } if is_only_site(cluster, site) => format!("Add a {voter}"),
            Self::AddBroker { site, .. } if is_only_site(cluster, site) => "Add a broker".to_owned(),
            Self::AddVoter { site, .. } => match observer(cluster) {
                Some(key) if cluster.topology.site(site).is_none() => format!(
                    "Give the observer {key} a vote if it is in a third site, and otherwise add a {voter} in one ({site})"
                ),
                _ => format!("Add a {voter} in {}", place(site)),
            },
            Self::MoveVoter { from, host, site } if cluster.topology.host(host).is_some() => {
                format!("Move the controller role from {from} to the broker on {host}, in {site}")
            }
            Self::MoveVoter { from, site, .. } => format!("Move the {voter} on {from} to {}", place(site)),
            Self::AddBroker { site, .. } => format!("Add a broker in {site}"),
            Self::Spread => {
                "Spread the brokers and voters evenly over three availability zones, with broker.rack set".to_owned()
            }
        }
    }

    /// Names the machine or the site that the change needs, and that the cluster does not have.
    pub(crate) fn need(&self, cluster: &Scenario) -> Option<String> {
        let voter = if cluster.is_kraft() { "KRaft controller" } else { "ZooKeeper server" };
        let (server, host, site) = match self {
            Self::AddVoter { host, site, .. } | Self::MoveVoter { host, site, .. } => (voter, host, site),
            Self::AddBroker { host, site, .. } => ("broker", host, site),
            Self::Spread => return Some("two more availability zones".to_owned()),
            Self::Setting { .. } | Self::TopicSetting { .. } | Self::Racks => return None,
        };
        if cluster.topology.host(host).is_some() {
            return None;
        }

        let place = match cluster.topology.site(site) {
            Some(_) if is_only_site(cluster, site) => String::new(),
            Some(_) => format!(" in {site}"),
            None => format!(" in a new site ({site})"),
        };
        Some(format!("a new machine{place} for a {server}, here called {host}"))
    }

    /// Describes any drawback of the change that the simulation does not measure.
    pub fn trade_off(&self, cluster: &Scenario) -> Option<String> {
        Some(match self {
            Self::Setting { key: MIN_ISR, value } | Self::TopicSetting { key: MIN_ISR, value, .. } => {
                format!(
                    "acks=all needs {value} in-sync replicas: writes stop with fewer, and only that many copies are certain"
                )
            }
            Self::Setting { key: FACTOR, value } | Self::TopicSetting { key: FACTOR, value, .. } => {
                format!("the changed topics need storage and replication traffic for {value} copies")
            }
            Self::Setting { key: UNCLEAN_ELECTION, .. } | Self::TopicSetting { key: UNCLEAN_ELECTION, .. } => {
                "a partition without an in-sync replica stays offline".to_owned()
            }
            Self::Setting { key, value } | Self::TopicSetting { key, value, .. }
                if key.ends_with(".placement.constraints") && !value.contains(r#""observers":[]"#) =>
            {
                format!("every observer stores a copy. {}", placement::CAVEAT.trim_end_matches('.'))
            }
            Self::Setting { key, value } if key.ends_with(".ms") => {
                let pause = value.parse().map_or_else(|_| format!("{value} ms"), |ms| about(Span::from_ms(ms)));
                format!("a pause of {pause}, as for a garbage collection, then counts as a failure")
            }
            // A cluster in one site gets its new sites from `Spread`.
            Self::AddVoter { site, .. } | Self::MoveVoter { site, .. }
                if cluster.topology.site(site).is_none() && cluster.topology.sites.len() > 1 =>
            {
                "it takes one more site, simulated at the longest latency between the existing ones".to_owned()
            }
            Self::Spread => "it takes two more sites, simulated 1 ms apart".to_owned(),
            _ => return None,
        })
    }
}

/// Returns whether the cluster has no other site. The site's name then says nothing, and is usually made up.
fn is_only_site(cluster: &Scenario, site: &str) -> bool {
    cluster.topology.sites.len() == 1 && cluster.topology.site(site).is_some()
}

/// Formats changes as instructions. Servers that are added in the same site are named by their hosts.
pub fn texts(changes: &[Change], cluster: &Scenario) -> Vec<String> {
    let texts = Vec::from_iter(changes.iter().map(|change| change.text(cluster)));
    let describe = |(change, text): (&Change, &String)| match change {
        Change::AddVoter { host, .. } | Change::AddBroker { host, .. }
            if texts.iter().filter(|other| *other == text).count() > 1 =>
        {
            format!("{text}, on a new host {host}")
        }
        _ => text.clone(),
    };
    changes.iter().zip(&texts).map(describe).collect()
}

/// Returns the line of `zoo.cfg` that declares an observer. The import skips such a server, so its site is unknown.
fn observer(cluster: &Scenario) -> Option<String> {
    let mut skipped = cluster.not_simulated().into_iter();
    skipped.find(|entry| entry.feature == OBSERVERS && entry.setting.starts_with("server.")).map(|entry| entry.setting)
}

/// Returns the name of the producer option that the key of a [`Change::Setting`] stands for, if it is one.
pub fn producer_option(key: &str) -> Option<&str> {
    if key == "acks" { Some(key) } else { key.strip_prefix("producer.") }
}

/// Returns the libraries of a cluster's producers, those of transforms included.
pub fn libraries(cluster: &Scenario) -> BTreeSet<ClientProfile> {
    let own = cluster.workload.producers.iter().map(|entry| entry.config.client);
    own.chain(cluster.workload.transforms().map(|transform| transform.producer.client)).collect()
}
