//! The metrics computed from a Kafka run.

use std::collections::BTreeMap;

use super::story::{RunEvents, Site};
use crate::fidelity::metrics::{self, Branch, Category, Measures};

/// A metric of a Kafka run. It is absent if the event did not happen or took no time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Metric {
    /// ZooKeeper loses its quorum, ms after the fault.
    QuorumLost,
    /// ZooKeeper serves again, ms after the heal.
    QuorumServes,
    /// All brokers are registered, ms after the heal.
    Registered,
    /// The sum of ActiveControllerCount is 1 again, ms after the heal.
    OneController,
    /// All ISRs are full, ms after the heal.
    IsrFull,
    /// Every partition has acknowledged a record to every producer, ms after the heal.
    Written,
    /// All of the above conditions hold, ms after the heal.
    Everything,
    /// Time without an active controller, ms.
    NoController,
    /// Time with two or more active controllers, ms.
    TwoControllers,
    /// Number of controller elections.
    Controllers,
    /// Number of broker sessions that ended.
    SessionsEnded,
    /// Number of broker registrations.
    Registrations,
    /// Number of partition leader changes.
    LeaderChanges,
    /// Number of ISR shrinks.
    IsrShrinks,
    /// Number of ISR expansions.
    IsrExpansions,
    /// The longest time between two acknowledgements for the producer with default timeouts, ms.
    ProducerGap(Site),
    /// The same for a single partition, ms.
    PartitionGap(Site),
    /// Failed records of the producer with default timeouts.
    Failed(Site),
    /// The first failed record of the producer with the 30 s timeout, ms after the fault.
    FirstFailed(Site),
    /// Failed records of the producer with the 30 s timeout.
    FailedSoon(Site),
    /// The longest time without a record for the consumer, ms.
    ConsumerGap(Site),
    /// Partitions for which a broker keeps serving stale metadata to clients.
    Stale,
}

impl Metric {
    /// Returns the metric's name in reports.
    pub fn name(self) -> String {
        match self {
            Self::QuorumLost => "ZooKeeper loses its quorum (ms after fault)".to_owned(),
            Self::QuorumServes => "ZooKeeper serves (ms after heal)".to_owned(),
            Self::Registered => "all brokers registered (ms after heal)".to_owned(),
            Self::OneController => "one active controller (ms after heal)".to_owned(),
            Self::IsrFull => "all ISRs full (ms after heal)".to_owned(),
            Self::Written => "every partition written by all (ms after heal)".to_owned(),
            Self::Everything => "everything whole (ms after heal)".to_owned(),
            Self::NoController => "no active controller (ms)".to_owned(),
            Self::TwoControllers => "two active controllers (ms)".to_owned(),
            Self::Controllers => "controllers elected (count)".to_owned(),
            Self::SessionsEnded => "brokers' sessions ended (count)".to_owned(),
            Self::Registrations => "brokers registered anew (count)".to_owned(),
            Self::LeaderChanges => "partition leaders changed (count)".to_owned(),
            Self::IsrShrinks => "ISR shrinks written (count)".to_owned(),
            Self::IsrExpansions => "ISR expansions written (count)".to_owned(),
            Self::ProducerGap(site) => format!("{} producer: longest gap (ms)", site.name()),
            Self::PartitionGap(site) => format!("{} producer: longest gap of a partition (ms)", site.name()),
            Self::Failed(site) => format!("{} producer: failed records (count)", site.name()),
            Self::FirstFailed(site) => format!("{} producer (30 s): first failure (ms after fault)", site.name()),
            Self::FailedSoon(site) => format!("{} producer (30 s): failed records (count)", site.name()),
            Self::ConsumerGap(site) => format!("{} consumer: longest gap (ms)", site.name()),
            Self::Stale => "partitions told to clients wrongly for good (count)".to_owned(),
        }
    }

    /// Returns whether it is a count rather than a time.
    pub fn is_count(self) -> bool {
        matches!(
            self,
            Self::Controllers
                | Self::SessionsEnded
                | Self::Registrations
                | Self::LeaderChanges
                | Self::IsrShrinks
                | Self::IsrExpansions
                | Self::Failed(_)
                | Self::FailedSoon(_)
                | Self::Stale
        )
    }

    /// Returns whether it measures a duration, directly or as the number of records that failed meanwhile.
    fn is_duration(self) -> bool {
        !self.is_count() && self != Self::QuorumLost || matches!(self, Self::Failed(_) | Self::FailedSoon(_))
    }

    /// Returns the smallest meaningful difference for runs whose times are accurate to `resolution` ms. Records fail in
    /// batches, which held 16 in the measured runs. ZooKeeper servers were polled every 200 ms.
    pub fn grain(self, resolution: f64) -> f64 {
        match self {
            Self::Failed(_) | Self::FailedSoon(_) => 16.0,
            Self::QuorumLost | Self::QuorumServes => resolution.max(200.0),
            _ if self.is_count() => 0.0,
            _ => resolution,
        }
    }

    /// Returns whether load on the lab machine delayed this metric, in which case the measured minimum is used instead
    /// of the median. The controller writes ISRs one request at a time. In four runs of `cut-60`, all ISRs were full 2,
    /// 10, 7 and 20 s after ZooKeeper served again, at machine loads of 51, 71, 79 and 95.
    pub fn may_be_late(self) -> bool {
        matches!(self, Self::IsrFull | Self::Everything)
    }
}

/// Computes the metrics of a run.
pub fn measure(story: &RunEvents) -> Measures {
    let mut numbers = BTreeMap::new();
    let mut put = |metric: Metric, value: Option<f64>| {
        let is_compared = !(metric.is_duration() && story.all_started_anew);
        let happened = value.filter(|value| is_compared && (*value > 0.0 || metric == Metric::QuorumLost));
        numbers.extend(happened.map(|value| (metrics::Metric::Kafka(metric), value)));
    };
    let (after, znodes) = (&story.after_heal, &story.znodes);
    put(Metric::QuorumLost, story.quorum_lost);
    put(Metric::QuorumServes, after.zookeeper_quorum);
    put(Metric::Registered, after.brokers_registered);
    put(Metric::OneController, after.one_controller);
    put(Metric::IsrFull, after.isr_full);
    put(Metric::Written, after.all_partitions_written);
    put(Metric::Everything, after.everything());
    put(Metric::NoController, Some(story.no_controller));
    put(Metric::TwoControllers, Some(story.two_controllers));
    let counts = [
        (Metric::Controllers, znodes.controllers),
        (Metric::SessionsEnded, znodes.sessions_ended),
        (Metric::Registrations, znodes.registrations),
        (Metric::LeaderChanges, znodes.leader_changes),
        (Metric::IsrShrinks, znodes.isr_shrinks),
        (Metric::IsrExpansions, znodes.isr_expansions),
        (Metric::Stale, story.stale.unwrap_or(0)),
    ];
    for (metric, count) in counts {
        put(metric, Some(count as f64));
    }
    for (site, clients) in &story.clients {
        put(Metric::ProducerGap(*site), Some(clients.patient.outage_ms));
        put(Metric::PartitionGap(*site), Some(clients.patient.longest_outage_of_a_partition_ms));
        put(Metric::Failed(*site), Some(clients.patient.failed as f64));
        put(Metric::FirstFailed(*site), clients.impatient.first_error.as_ref().map(|(at, _)| *at));
        put(Metric::FailedSoon(*site), Some(clients.impatient.failed as f64));
        put(Metric::ConsumerGap(*site), Some(clients.consumer_outage_ms));
    }
    let missing = story.missing.map(|missing| (Category::AcknowledgedLost, missing.to_string()));
    Measures { branch: branch(story), numbers, categories: missing.into_iter().collect(), resolution: story.resolution }
}

fn branch(story: &RunEvents) -> Branch {
    match story.znodes {
        _ if !story.recovered => Branch::Stall,
        znodes if znodes.controllers > 0 => Branch::ControllerMoved,
        znodes if znodes.sessions_ended > 0 => Branch::SessionsEnded,
        _ => Branch::NothingMoved,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fidelity::kafka::story::{Clients, Producer};

    #[test]
    fn outages_and_failed_records_are_not_compared_if_all_brokers_started_together() {
        let impatient = Producer { failed: 900, ..Producer::default() };
        let clients = Clients { impatient, consumer_outage_ms: 60_000.0, ..Clients::default() };
        for all_started_anew in [false, true] {
            let clients = BTreeMap::from([(Site::London, clients.clone())]);
            let taken = measure(&RunEvents { recovered: true, all_started_anew, clients, ..RunEvents::default() });
            for metric in [Metric::FailedSoon(Site::London), Metric::ConsumerGap(Site::London)] {
                let is_checked = taken.numbers.contains_key(&metrics::Metric::Kafka(metric));
                assert_eq!(is_checked, !all_started_anew, "{metric:?}");
            }
        }
    }
}
