//! The cluster under audit, and the effective settings of its topics.

use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic};
use faultline_types::id::Topic;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::time::Span;

use super::failure::without_faults;

/// Maximum number of partitions that an audit takes.
pub const MAX_PARTITIONS: u64 = 250_000;
pub(super) const OFFSETS: &str = "__consumer_offsets";
pub(super) const TRANSACTIONS: &str = "__transaction_state";

/// A cluster with all its partitions.
#[derive(Clone, Debug)]
pub struct Subject {
    /// Its servers and clients. The topics of its workload may be only a part of the census.
    pub scenario: Scenario,
    /// Its topics, including the internal ones that its clients would create.
    pub census: Census,
    /// Records per second of all producers; `None` means one per producer and simulated partition.
    pub rate: Option<u32>,
    /// Whether a mirror to another site, and not the cluster itself, is meant to survive the loss of its only site.
    pub relies_on_mirror: bool,
    /// Whether only the failures that the goal covers are simulated.
    pub is_goal_only: bool,
    /// Whether the goal covers the loss of any host, with all its servers.
    pub covers_hosts: bool,
    /// The longest read outage that the user accepts, for which the released [`Goal`](crate::Goal) has no field.
    pub max_read_outage: Option<Span>,
}

/// The use of a topic, which decides what its outage stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Data,
    Offsets,
    Transactions,
}

impl Role {
    pub(super) fn of(topic: &CensusTopic) -> Self {
        match topic.name.as_str() {
            OFFSETS => Self::Offsets,
            TRANSACTIONS => Self::Transactions,
            _ => Self::Data,
        }
    }

    /// Returns the setting that gives a new topic its replication factor.
    pub(super) const fn factor_key(self) -> &'static str {
        match self {
            Self::Data => "replication.factor",
            Self::Offsets => "offsets.topic.replication.factor",
            Self::Transactions => "transaction.state.log.replication.factor",
        }
    }
}

impl Subject {
    /// Drops the scenario's faults, and adds the internal topics that the census does not list.
    pub fn new(scenario: &Scenario, mut census: Census) -> Self {
        // AWS manages the topics with which it monitors an MSK cluster.
        census.topics.retain(|topic| !topic.name.starts_with("__amazon_msk_canary"));
        if let Some(config) = scenario.cluster.kafka.initial_brokers().next().map(|broker| &broker.config) {
            let mut imply = |name: &str, partitions, factor: u32| {
                if census.topics.iter().all(|topic| topic.name != name) {
                    let replication_factor = u16::try_from(factor).unwrap_or(u16::MAX);
                    census.topics.push(CensusTopic {
                        name: name.to_owned(),
                        partitions,
                        replication_factor,
                        ..CensusTopic::default()
                    });
                }
            };

            // The broker that gets the first request creates the topic, so the weakest setting may apply.
            let configs = || scenario.cluster.kafka.initial_brokers().map(|broker| &broker.config);
            let factor = configs().map(|config| config.offsets_topic_replication_factor).min().unwrap_or(1);
            imply(OFFSETS, config.offsets_topic_num_partitions, factor);
            if scenario.workload.has_transactions() {
                let factor = configs().map(|config| config.transaction_state_log_replication_factor).min().unwrap_or(1);
                imply(TRANSACTIONS, config.transaction_state_log_num_partitions, factor);
            }
        }

        Self {
            scenario: without_faults(scenario),
            census,
            rate: None,
            relies_on_mirror: false,
            is_goal_only: false,
            covers_hosts: false,
            max_read_outage: None,
        }
    }

    /// Returns a scenario's cluster with its own topics and rate.
    pub(super) fn of(scenario: &Scenario) -> Self {
        Self { rate: Some(scenario.workload.records_per_second), ..Self::new(scenario, Census::of(scenario)) }
    }

    /// Returns the number of partitions.
    pub fn partitions(&self) -> u64 {
        self.census.topics.iter().map(|topic| u64::from(topic.partitions)).sum()
    }

    /// Writes the cluster as a scenario file with its census.
    pub fn to_yaml(&self) -> String {
        let mut census = self.census.clone();
        let is_implied = |topic: &CensusTopic| {
            Role::of(topic) != Role::Data && topic.placement.is_empty() && topic.properties.is_empty()
        };
        census.topics.retain(|topic| !is_implied(topic));
        self.scenario.to_yaml() + &census.to_yaml(&self.scenario)
    }

    pub(super) fn topic(&self, name: &str) -> Option<&CensusTopic> {
        self.census.topics.iter().find(|topic| topic.name == name)
    }

    /// Returns a topic's configured `min.insync.replicas`; the highest, if it depends on the leader.
    pub fn min_isr(&self, topic: &CensusTopic) -> usize {
        self.min_isr_by_leader(topic).max().unwrap_or(1)
    }

    /// Iterates over the `min.insync.replicas` that a topic has on each broker.
    pub(super) fn min_isr_by_leader(&self, topic: &CensusTopic) -> impl Iterator<Item = usize> {
        let own: Option<u32> = topic.properties.get(MIN_ISR).and_then(|value| value.parse().ok());
        let role = Role::of(topic);
        self.scenario.cluster.kafka.initial_brokers().map(move |broker| match role {
            Role::Transactions => own.unwrap_or(broker.config.transaction_state_log_min_isr) as usize,
            _ => own.unwrap_or(broker.config.min_insync_replicas) as usize,
        })
    }

    pub(super) fn is_unclean(&self, topic: &CensusTopic) -> bool {
        match topic.properties.get(UNCLEAN_ELECTION) {
            Some(value) => value.eq_ignore_ascii_case("true"),
            None => Role::of(topic) != Role::Transactions && self.scenario.cluster.kafka.allows_unclean_election(),
        }
    }

    /// Returns the weakest `acks` of a topic's producers. Kafka's own services write with `acks=all`.
    pub(super) fn acks(&self, topic: &CensusTopic) -> Acks {
        let workload = &self.scenario.workload;
        let is_this_topic = |id: &Topic| workload.topic_name(*id) == topic.name;
        let writers = workload.producers.iter().filter(|entry| {
            if entry.topics.is_empty() {
                !CensusTopic::is_internal(&topic.name)
            } else {
                entry.topics.iter().any(is_this_topic)
            }
        });
        writers.map(|entry| entry.config.acks).min().unwrap_or(Acks::All)
    }
}
