//! L-METADATA-CONVERGES (C-VIEW-CONVERGES): every broker serves the stored leader, leader epoch and ISR of each
//! partition.
//!
//! C-VIEW-STALENESS: how long a broker served stale state. This is only reported, since the checker does not observe
//! whether the broker could have received the update.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::Topic;
use faultline_types::observation::ServedState;
use faultline_types::time::{Instant, Span};

use crate::check_log::{CheckLog, Invariant};
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;
use crate::visibility::Visibility;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, EventuallyMetadataConverges";

/// Time that an observer of a real cluster may take to see a change: a few of its polls.
const SAMPLING_DELAY: Span = Span::from_ms(300);
/// The same for the probes in whole Kafka's brokers, which ask at least every 2 s.
const PROBE_DELAY: Span = Span::from_ms(2_300);

/// The state that a broker serves for a partition.
#[derive(Clone, Copy, Debug)]
struct Served {
    /// The version of the state znode.
    partition_epoch: Option<i32>,
    /// The time since which it has differed from the stored state.
    differs_since: Option<Instant>,
}

/// The served states, by partition index and then by broker index.
#[derive(Clone, Debug)]
pub(crate) struct Converges {
    brokers: usize,
    served: Vec<Served>,
    /// Whether any broker has ever served the partition, by partition index.
    was_served: Vec<bool>,
    /// The time at which a partition of the topic was first served.
    first_served: BTreeMap<Topic, Instant>,
    /// The longest time for which a running broker served stale state.
    stalest: Span,
}

impl Converges {
    pub(crate) fn new(brokers: usize, partitions: usize) -> Self {
        let nothing = Served { partition_epoch: None, differs_since: Some(Instant::ZERO) };
        Self {
            brokers,
            served: vec![nothing; brokers * partitions],
            was_served: vec![false; partitions],
            first_served: BTreeMap::new(),
            stalest: Span::ZERO,
        }
    }

    pub(crate) fn add_partition(&mut self, at: Instant) {
        self.served.resize(self.served.len() + self.brokers, Served { partition_epoch: None, differs_since: Some(at) });
        self.was_served.push(false);
    }

    /// Records that a partition is served, and returns whether its topic was served without it until now.
    pub(crate) fn grows_topic(&mut self, partition: usize, state: &ServedState, at: Instant) -> bool {
        let is_new = !std::mem::replace(&mut self.was_served[partition], true);
        is_new && *self.first_served.entry(state.partition.topic).or_insert(at) < at
    }

    /// Returns whether a broker has served a partition since it started.
    pub(crate) fn is_served(&self, partition: usize, broker: usize) -> bool {
        self.served[partition * self.brokers + broker].partition_epoch.is_some()
    }

    /// Returns whether a broker serves only some partitions of a topic that clients use.
    ///
    /// A new ZooKeeper-mode controller first sends the partitions that have a live replica
    /// (`KafkaController.onControllerFailover`). A restarted broker knows no others until the next update.
    pub(crate) fn serves_partial_topic(&self, broker: usize, views: Views<'_>) -> bool {
        let (mut served, mut missing) = (BTreeSet::new(), BTreeSet::new());
        for partition in views.store.live_partitions() {
            let topic = views.roster.name(partition).topic;
            if self.is_served(partition, broker) {
                served.insert(topic);
            } else {
                missing.insert(topic);
            }
        }
        served.intersection(&missing).any(|topic| !topic.is_internal())
    }

    /// Records the state that a broker serves from now on.
    pub(crate) fn on_served(&mut self, partition: usize, broker: usize, state: &ServedState, views: Views<'_>) {
        let served = &mut self.served[partition * self.brokers + broker];
        let before = served.partition_epoch.replace(state.partition_epoch);
        let agrees = views.store.partition(partition).is_some_and(|stored| {
            (stored.partition_epoch, stored.leader, stored.leader_epoch)
                == (state.partition_epoch, state.leader, state.leader_epoch)
                && stored.isr == state.isr
        });
        if let Some(since) = served.differs_since.filter(|_| agrees && before.is_some()) {
            self.stalest = self.stalest.max(views.at.since(since.max(views.roster.config.start)));
        }
        served.differs_since = if agrees { None } else { served.differs_since.or(Some(views.at)) };
    }

    /// Records a new stored state, which no broker serves yet.
    pub(crate) fn on_partition_state(&mut self, partition: usize, at: Instant) {
        for served in &mut self.served[partition * self.brokers..][..self.brokers] {
            served.differs_since = served.differs_since.or(Some(at));
        }
    }

    /// Clears the served states of a broker that went down.
    pub(crate) fn on_down(&mut self, broker: usize, at: Instant) {
        for served in self.served.iter_mut().skip(broker).step_by(self.brokers) {
            *served = Served { partition_epoch: None, differs_since: Some(at) };
        }
    }

    /// Adds the measurement to the report of C-VIEW-STALENESS.
    pub(crate) fn finish(&self, check_log: &mut CheckLog) {
        let informed = self.served.iter().filter(|served| served.partition_epoch.is_some()).count();
        check_log.record_checks(Invariant::ViewStaleness, informed as u64);
        check_log.record_measurement(
            Invariant::ViewStaleness,
            format!("brokers served stale metadata for up to {}", self.stalest),
        );
    }

    /// Reports the brokers that serve a stale state.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        let sight = views.roster.config.sight;
        let is_sampled = !sight.contains(Visibility::REPLICAS) && sight.contains(Visibility::SERVED);
        let delay = match (views.roster.is_seen_from_outside, is_sampled) {
            (true, _) => PROBE_DELAY,
            (false, true) => SAMPLING_DELAY,
            (false, false) => Span::ZERO,
        };
        let wanted: Vec<_> = views.roster.brokers.iter().map(|(_, process)| views.roster.wanted(*process)).collect();
        for (index, (served, is_wanted)) in self.served.iter().zip(wanted.iter().cycle()).enumerate() {
            let Some(since) = served.differs_since.filter(|_| *is_wanted) else { continue };
            let partition = index / self.brokers;
            let (id, process) = views.roster.brokers[index % self.brokers];
            let is_recent = views.at.since(since) < delay;
            if is_recent || !views.store.is_live(partition) {
                continue;
            }
            unmet.add(since, Subject::Metadata(partition, process), || {
                let name = views.roster.name(partition);
                let served = match served.partition_epoch {
                    None => "nothing".to_owned(),
                    // A Metadata response does not carry the version.
                    Some(-1) => "another state".to_owned(),
                    Some(version) => format!("version {version}"),
                };
                let stored = views.store.partition(partition);
                let stored =
                    stored.map_or_else(|| "nothing".to_owned(), |state| format!("version {}", state.partition_epoch));
                let what =
                    format!("broker {id} has stale metadata for {name}: it serves {served}, but {stored} is stored");
                format!("{what}; {}", views.partition_state(partition))
            });
        }
    }

    /// Returns whether a running broker serves an outdated state of a partition.
    pub(crate) fn is_stale(&self, partition: usize, broker: usize) -> bool {
        let served = self.served[partition * self.brokers + broker];
        served.partition_epoch.is_some() && served.differs_since.is_some()
    }
}
