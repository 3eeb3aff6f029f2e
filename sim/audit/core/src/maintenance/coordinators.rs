//! The time for which groups and transactions wait for a new coordinator, from the sizes of the partitions it loads.
//!
//! A broker loads the partitions of each internal topic one after the other, so the last waits for all of them.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic};
use faultline_scenario::schedule::{FOREVER, Planned};
use faultline_scenario::start::coordinators::{COMPACTED_SIZE, is_their_topic, load_rate};
use faultline_scenario::start::{self, logs};
use faultline_types::id::BrokerId;
use faultline_types::kafka::log_size::time_for;
use faultline_types::time::Span;
use serde::Serialize;

use super::Effect;
use crate::subject::{Subject, TRANSACTIONS};

/// Wait after which Java clients throw an exception by default: `default.api.timeout.ms` for `commitSync`, and
/// `max.block.ms` for the calls of a transaction.
pub const CLIENT_TIMEOUT: Span = Span::from_secs(60);

/// The partitions of one internal topic that a broker takes over together. One of them is above [`COMPACTED_SIZE`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CoordinatorLoad {
    /// `__consumer_offsets` or `__transaction_state`.
    pub topic: String,
    /// The new coordinator; `None` if the leaders are unknown, so that the stop may not move the partition at all.
    pub broker: Option<BrokerId>,
    /// Whether that is a stopped broker, to which the leadership returns.
    pub is_return: bool,
    /// The numbers of the partitions.
    pub partitions: Vec<usize>,
    /// Their total size.
    pub bytes: u64,
    /// Bytes per second at which the broker is assumed to load them.
    pub rate: u64,
    /// The time until it has loaded the last.
    pub duration_ns: Span,
    /// The time that even a thread as fast as a log recovery would need.
    pub shortest_ns: Span,
}

impl CoordinatorLoad {
    /// Returns whether transactions wait for it, and not groups.
    pub fn is_of_transactions(&self) -> bool {
        self.topic == TRANSACTIONS
    }

    /// Names the partitions: `__consumer_offsets-7`, or `3 partitions of __consumer_offsets`.
    pub fn what(&self) -> String {
        match self.partitions[..] {
            [number] => format!("{}-{number}", self.topic),
            _ => format!("{} partitions of {}", self.partitions.len(), self.topic),
        }
    }
}

/// Returns the longest load of each topic when brokers stop, and the longest when they return.
pub(super) fn of_maintenance(scenario: &Scenario, subject: &Subject, effects: &[Effect]) -> Vec<CoordinatorLoad> {
    let is_temporary = |planned: &Planned| planned.fault.operation().is_some() || planned.duration != FOREVER;
    let returns = scenario.faults.iter().any(is_temporary);

    let mut loads = Vec::new();
    for topic in subject.census.topics.iter().filter(|topic| is_their_topic(&topic.name)) {
        let all =
            Vec::from_iter(effects.iter().flat_map(|effect| of_stop(subject, topic, &effect.down.nodes, returns)));
        for is_return in [false, true] {
            let own = all.iter().rev().filter(|load| load.is_return == is_return);
            loads.extend(own.max_by_key(|load| load.duration_ns).cloned());
        }
    }
    loads
}

/// Returns the loads of a topic's partitions that follow from stopping these nodes, and from their return if they do.
pub(crate) fn of_stop(
    subject: &Subject,
    topic: &CensusTopic,
    down: &BTreeSet<BrokerId>,
    returns: bool,
) -> Vec<CoordinatorLoad> {
    let kafka = &subject.scenario.cluster.kafka;
    let sizes = sizes(subject, topic);
    if sizes.values().all(|size| *size <= COMPACTED_SIZE) || down.iter().all(|id| kafka.broker(*id).is_none()) {
        return Vec::new();
    }
    let rebalances = kafka.brokers.iter().any(|broker| broker.config.auto_leader_rebalance_enable);

    // The partitions that each thread gets, by its broker and by whether that broker has returned.
    let mut queues: BTreeMap<(Option<BrokerId>, bool), Vec<usize>> = BTreeMap::new();
    if topic.placement.is_empty() {
        let largest = sizes.iter().rev().max_by_key(|(_, size)| **size);
        queues.insert((None, false), Vec::from_iter(largest.map(|(number, _)| *number)));
    }
    let stopped = subject.census.stopped(&subject.scenario);
    for (number, partition) in topic.placement.iter().enumerate() {
        let Some(leader) = partition.current_leader().filter(|id| down.contains(id)) else { continue };
        let successor = partition.isr().find(|id| !down.contains(id) && !stopped.contains(id));
        if successor.is_some() {
            queues.entry((successor, false)).or_default().push(number);
        }
        let preferred = if rebalances { partition.replicas.first().copied() } else { None };
        let last = if successor.is_none() { Some(leader) } else { preferred };
        if returns && last.is_some_and(|id| down.contains(&id)) {
            queues.entry((last, true)).or_default().push(number);
        }
    }

    let mut loads = Vec::new();
    for ((broker, is_return), partitions) in queues {
        let own = Vec::from_iter(partitions.iter().map(|number| sizes.get(number).copied().unwrap_or(0)));
        if own.iter().all(|size| *size <= COMPACTED_SIZE) {
            continue;
        }
        let Some(known) = broker.and_then(|id| kafka.broker(id)).or(kafka.brokers.first()) else { continue };
        let (limits, _) = logs::recovery_limits(&subject.scenario, known);
        let (bytes, rate) = (logs::total(&own), load_rate(&subject.scenario).min(limits.disk));
        loads.push(CoordinatorLoad {
            topic: topic.name.clone(),
            broker,
            is_return,
            partitions,
            bytes,
            rate,
            duration_ns: time_for(bytes, rate),
            shortest_ns: time_for(bytes, limits.thread.min(limits.disk)),
        });
    }
    loads
}

/// Returns the known sizes of a topic's partitions by number. The census's come first, and then the scenario's.
pub(crate) fn sizes(subject: &Subject, topic: &CensusTopic) -> BTreeMap<usize, u64> {
    let stated = start::of(&subject.scenario).and_then(|state| state.partitions.get(&topic.name));
    let mut sizes = BTreeMap::from_iter(stated.into_iter().flatten().map(|(number, it)| ((*number).into(), it.size)));
    for (number, partition) in topic.placement.iter().enumerate().filter(|(_, partition)| partition.size > 0) {
        sizes.insert(number, partition.size);
    }
    sizes
}

/// Returns whether a census shows the leaders of the coordinators' partitions.
pub fn are_placed(census: &Census) -> bool {
    census.topics.iter().any(|topic| is_their_topic(&topic.name) && !topic.placement.is_empty())
}

/// Returns a scenario whose coordinators load nothing. A sample places their partitions itself, so its loads would not be
/// the cluster's.
pub fn without_loads(scenario: &Scenario) -> Cow<'_, Scenario> {
    let has_sizes = start::of(scenario).is_some_and(|state| state.partitions.keys().any(|name| is_their_topic(name)));
    if !has_sizes {
        return Cow::Borrowed(scenario);
    }

    let mut changed = scenario.clone();
    let mut state = start::clear(&mut changed).unwrap_or_default();
    state.partitions.retain(|name, _| !is_their_topic(name));
    start::set(&mut changed, state);
    Cow::Owned(changed)
}
