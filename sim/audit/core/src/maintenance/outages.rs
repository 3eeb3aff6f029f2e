//! The harm that a run of an operator's steps has measured, as far as it applies to the real cluster.

use faultline_analysis::impact::STALL;
use faultline_analysis::impact::harm::{Condition, Extent, Harm, PartitionOutage};
use faultline_analysis::timeline::{about, many};
use faultline_scenario::census::CensusTopic;
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Operation;
use faultline_scenario::schedule::Planned;
use faultline_scenario::{Scenario, placement};
use faultline_types::id::Topic;
use faultline_types::time::{Instant, Span};

use super::stops;
use crate::subject::{OFFSETS, Subject, TRANSACTIONS};

/// The relation between the replicas of a simulated topic and those of the real one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Replicas {
    /// They are the same.
    Real,
    /// The input does not list the real ones, so the run's are a guess.
    Guessed,
    /// The real ones may be others, and the census has checked them.
    Other,
}

/// A run of a schedule with steps.
pub(super) struct Outages<'a> {
    pub(super) cluster: &'a Subject,
    pub(super) simulated: &'a Scenario,
    pub(super) harm: &'a Harm,
    /// The end of the warm-up.
    pub(super) start: Instant,
}

impl Outages<'_> {
    /// Describes the worst outage of the topics with such replicas.
    pub(super) fn worst(&self, replicas: Replicas) -> Option<String> {
        let harmful = self.harmful();
        for (condition, state) in [
            (Condition::Offline, "offline"),
            (Condition::BelowMinIsr, "below min ISR"),
            (Condition::NoLeader, "without a running leader"),
        ] {
            let outages = harmful.iter().copied().filter(|outage| outage.condition == condition);
            let (own, others): (Vec<_>, Vec<_>) =
                outages.partition(|outage| self.replicas(outage.partition.topic) == replicas);
            let extent = Extent::of(own.iter().copied());
            if extent.partitions == 0 {
                continue;
            }

            let partitions = many(extent.partitions, "partition");
            let mut text = format!("the restarts left {partitions} {state} for up to {}", about(extent.longest));
            // The number of those that the run has hit says nothing about the real ones.
            if replicas == Replicas::Real && !others.is_empty() {
                text += ", not counting those of Kafka's own topics";
            }
            return Some(text);
        }
        None
    }

    /// Returns the longest time for which the restarts left a partition with real replicas without a leader.
    pub(super) fn longest_without_leader(&self) -> Span {
        let mut outages = self.harmful();
        outages
            .retain(|it| it.condition != Condition::BelowMinIsr && self.replicas(it.partition.topic) == Replicas::Real);
        outages.iter().map(|outage| outage.duration()).max().unwrap_or_default()
    }

    /// Returns the outages that count against the steps.
    fn harmful(&self) -> Vec<&PartitionOutage> {
        let faults = &self.simulated.faults;
        let is_roll =
            |it: &Planned| it.fault.operation().is_some_and(|it| stops::roll_of(it, self.simulated).is_some());
        let is_crash = |it: &Planned| {
            matches!(it.fault, Fault::Kill { .. } | Fault::HostCrash { .. })
                || matches!(it.fault.operation(), Some(Operation::ReplaceBroker { .. }))
        };
        let (has_roll, has_crash) = (faults.iter().any(is_roll), faults.iter().any(is_crash));
        let constraints = placement::of_all(self.simulated);

        let counts = |outage: &&PartitionOutage| {
            // The census judges the partitions that are out of service today.
            let is_ours = outage.by_planned_stop || has_roll && outage.from > self.start;
            let is_harm = match outage.condition {
                // The failover after a crash is a stall, as it is without steps.
                Condition::NoLeader => has_roll && (outage.by_planned_stop || !has_crash),
                Condition::Offline => true,
                // Promoting an observer takes a moment.
                Condition::BelowMinIsr => {
                    outage.duration() >= STALL || !constraints.contains_key(&outage.partition.topic)
                }
            };
            is_ours && is_harm
        };
        self.harm.outages.iter().filter(counts).collect()
    }

    /// Compares a topic with the real one. The simulated brokers place Kafka's own topics themselves.
    fn replicas(&self, topic: Topic) -> Replicas {
        let kafka = &self.simulated.cluster.kafka;
        let Some(config) = kafka.initial_brokers().next().map(|broker| &broker.config) else { return Replicas::Other };
        let (name, factor, min_isr) = match topic {
            Topic::CONSUMER_OFFSETS => (OFFSETS, config.offsets_topic_replication_factor, config.min_insync_replicas),
            Topic::TRANSACTION_STATE => {
                (TRANSACTIONS, config.transaction_state_log_replication_factor, config.transaction_state_log_min_isr)
            }
            _ => return if topic.is_internal() { Replicas::Other } else { Replicas::Real },
        };
        let Some(real) = self.cluster.topic(name) else { return Replicas::Other };

        let brokers = kafka.initial_brokers().count();
        let is_everywhere = factor as usize >= brokers
            && real.placement.iter().all(|partition| partition.replicas.len() >= brokers)
            && self.cluster.min_isr(real) >= min_isr as usize;
        if is_everywhere {
            Replicas::Real
        } else if real.placement.is_empty() {
            Replicas::Guessed
        } else {
            Replicas::Other
        }
    }
}

/// Returns whether an ISR of this size cannot lose a member, whichever of the users' topics it belongs to.
pub(super) fn has_no_margin(cluster: &Subject, isr: usize) -> bool {
    let mut topics = cluster.census.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name));
    // An observer can take the place of a failed member.
    !placement::has_observers(&cluster.scenario) && topics.all(|topic| isr <= cluster.min_isr(topic))
}
