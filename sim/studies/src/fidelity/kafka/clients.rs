//! The outages and errors that producers and consumers see in a simulated run, recorded as the lab's clients record
//! them.

use std::collections::BTreeMap;

use faultline_types::id::TopicPartition;
use faultline_types::time::{Instant, Span};

use super::story::Producer;
use crate::fidelity::simulate::ms;

/// Gaps that end more than this long before the fault are ignored.
const BEFORE: Span = Span::from_secs(5);
/// A consumer records only gaps longer than this.
const MIN_CONSUMER_GAP: Span = Span::from_secs(1);

/// A producer's acknowledgements and failures.
#[derive(Clone, Debug, Default)]
pub(super) struct Produced {
    last: Option<Instant>,
    last_of: BTreeMap<TopicPartition, Instant>,
    /// The first acknowledgement of each partition after the fault ended.
    first_after: BTreeMap<TopicPartition, Instant>,
    story: Producer,
}

impl Produced {
    pub(super) fn acknowledged(&mut self, at: Instant, partition: TopicPartition, (fault, heal): (Instant, Instant)) {
        if at + BEFORE < fault {
            return;
        }
        let longer = |than: f64, last: Option<Instant>| last.map_or(than, |last| than.max(ms(at - last)));
        self.story.outage_ms = longer(self.story.outage_ms, self.last.replace(at));
        let last = self.last_of.insert(partition, at);
        self.story.longest_outage_of_a_partition_ms = longer(self.story.longest_outage_of_a_partition_ms, last);
        if at >= heal {
            self.first_after.entry(partition).or_insert(at);
        }
    }

    pub(super) fn failed(&mut self, at: Instant, why: &str, fault: Instant) {
        if at >= fault {
            self.story.failed += 1;
            self.story.first_error.get_or_insert_with(|| (ms(at - fault), why.to_owned()));
        }
    }

    /// Returns the time at which the last of `partitions` partitions acknowledged its first record after the fault
    /// ended.
    pub(super) fn written(&self, partitions: usize) -> Option<Instant> {
        self.first_after.values().copied().max().filter(|_| self.first_after.len() == partitions)
    }

    pub(super) fn into_events(self) -> Producer {
        self.story
    }
}

/// The gaps in a consumer's records.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Consumed {
    last: Option<Instant>,
    /// The longest gap.
    pub(super) outage: Span,
}

impl Consumed {
    pub(super) fn polled(&mut self, at: Instant, fault: Instant) {
        let gap = self.last.replace(at).map_or(Span::ZERO, |last| at - last);
        if at >= fault && gap > MIN_CONSUMER_GAP {
            self.outage = self.outage.max(gap);
        }
    }

    pub(super) fn has_read_since(&self, heal: Instant) -> bool {
        self.last.is_some_and(|last| last > heal)
    }
}
