//! Decides whether the victims of an incident may lose their data after their followers have fallen behind.
//!
//! Before eligible leader replicas (KIP-966), no setting survives that: the last in-sync replica is elected whatever it
//! has lost. Such schedules would fail every older cluster, so those get them only where the min ISR is to blame.

use std::fmt;

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::overlay;
use serde::{Deserialize, Serialize};

use super::FaultBudget;
use super::victims::Servers;
use crate::Scenario;
use crate::cluster::Kafka;

/// A set of the audit's warnings that a budget can turn into a loss.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IsrRisks {
    /// `min-isr-1`: one broker can acknowledge a record alone.
    pub min_isr_1: bool,
    /// `isr-in-one-site`: the brokers of one site can.
    pub isr_in_one_site: bool,
}

impl IsrRisks {
    /// The ids of the findings.
    pub const IDS: [&str; 2] = ["min-isr-1", "isr-in-one-site"];

    /// Creates the set from a test of each id.
    pub fn of(is_member: impl Fn(&str) -> bool) -> Self {
        let [min_isr_1, isr_in_one_site] = Self::IDS.map(is_member);
        Self { min_isr_1, isr_in_one_site }
    }

    /// Returns the members that `other` lacks.
    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self {
            min_isr_1: self.min_isr_1 && !other.min_isr_1,
            isr_in_one_site: self.isr_in_one_site && !other.isr_in_one_site,
        }
    }

    /// Returns the risks of a cluster that the loss of one site or host of a budget would bring about.
    pub fn within(budget: FaultBudget, scenario: &Scenario) -> Self {
        let servers = Servers::of(scenario);
        let mut found = Self::default();
        for victim in servers.candidates(budget) {
            found.add(scenario, &servers.brokers_at(&[victim]));
        }
        found
    }

    /// Adds the risks of the topics that these brokers can acknowledge records of without any other.
    fn add(&mut self, scenario: &Scenario, brokers: &[BrokerId]) {
        // The ids are those of one cluster.
        if brokers.is_empty() || !scenario.others.is_empty() {
            return;
        }
        for topic in scenario.workload.all_topics() {
            let min_isr = min_isr(scenario, topic);
            if most_replicas_on(scenario, topic, brokers) >= min_isr {
                self.min_isr_1 |= min_isr == 1;
                self.isr_in_one_site |= min_isr > 1;
            }
        }
    }

    /// Returns whether the set is empty.
    pub fn is_none(&self) -> bool {
        *self == Self::default()
    }
}

impl fmt::Display for IsrRisks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [first, second] = Self::IDS;
        match (self.min_isr_1, self.isr_in_one_site) {
            (true, true) => write!(f, "{first},{second}"),
            (true, false) => f.write_str(first),
            (false, true) => f.write_str(second),
            (false, false) => f.write_str("none"),
        }
    }
}

/// Returns whether a cluster can elect a replica that left the ISR while the high watermark was stalled (KIP-966).
pub fn has_eligible_replicas(kafka: &Kafka) -> bool {
    kafka.is_kraft() && kafka.kraft_release().rules().eligible_replicas
}

/// Returns whether an incident may destroy the data of these brokers while they are the only ones in an ISR.
pub(super) fn may_lose_last_copy(scenario: &Scenario, victims: &[BrokerId], accepted: IsrRisks) -> bool {
    let mut risks = IsrRisks::default();
    risks.add(scenario, victims);
    if risks.is_none() {
        return !victims.is_empty() && scenario.others.is_empty() && has_eligible_replicas(&scenario.cluster.kafka);
    }
    !risks.without(accepted).is_none()
}

/// Returns a topic's `min.insync.replicas`; the lowest, if it depends on the leader.
fn min_isr(scenario: &Scenario, topic: Topic) -> usize {
    let spec = scenario.workload.spec(topic);
    let configured = scenario.cluster.kafka.initial_brokers().map(|broker| match spec {
        Some(spec) => overlay(&broker.config, &spec.properties).min_insync_replicas,
        None => broker.config.min_insync_replicas,
    });
    configured.min().unwrap_or(1) as usize
}

/// Returns the most replicas that a partition has on the victims. Without an assignment, that is their even share.
fn most_replicas_on(scenario: &Scenario, topic: Topic, victims: &[BrokerId]) -> usize {
    let assignment = scenario.workload.spec(topic).into_iter().flat_map(|spec| &spec.assignment);
    let counts = assignment.map(|replicas| replicas.iter().filter(|id| victims.contains(id)).count());
    counts.max().unwrap_or_else(|| {
        let factor = usize::from(scenario.workload.replication_factor_of(topic));
        (factor * victims.len()).div_ceil(scenario.cluster.kafka.initial_brokers().count())
    })
}

#[test]
fn the_last_copy_is_lost_where_the_min_isr_is_to_blame_or_the_release_survives_it() {
    let nothing = IsrRisks::default();
    let lax = IsrRisks { min_isr_1: true, ..nothing };
    let gathered = IsrRisks { isr_in_one_site: true, ..nothing };
    for (name, version, min_isr, victims, accepted, expected) in [
        ("three-zones", "3.9.1", "2", &[1][..], nothing, false),
        ("three-zones", "4.1.1", "2", &[1], nothing, true),
        ("three-zones", "4.1.1", "2", &[], nothing, false),
        ("three-zones", "3.9.1", "1", &[1], nothing, true),
        ("three-zones", "4.1.1", "1", &[1], lax, false),
        ("two-sites-witness", "3.9.1", "2", &[1], nothing, false),
        ("two-sites-witness", "3.9.1", "2", &[1, 2], lax, true),
        ("two-sites-witness", "4.1.1", "2", &[1, 2], gathered, false),
        ("two-sites-witness", "4.1.1", "2", &[1], gathered, true),
    ] {
        let settings = [("kafka.version", version), ("min.insync.replicas", min_isr)];
        let scenario = Scenario::library(name).unwrap().with_settings(&settings).unwrap();
        let victims: Vec<BrokerId> = victims.iter().copied().map(BrokerId).collect();
        assert_eq!(may_lose_last_copy(&scenario, &victims, accepted), expected, "{name} {settings:?} {victims:?}");
    }
}
