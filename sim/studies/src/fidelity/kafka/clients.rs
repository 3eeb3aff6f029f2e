//! What producers and consumers of a simulated run meet, as the lab's clients note it.

use std::collections::BTreeMap;

use faultline_types::id::TopicPartition;
use faultline_types::time::{Instant, Span};

use super::story::Producer;
use crate::fidelity::simulate::ms;

/// Gaps count that end this long before the fault or later.
const BEFORE: Span = Span::from_secs(5);
/// A consumer notes gaps that are longer.
const NOTED: Span = Span::from_secs(1);

/// A producer's acknowledgements and failures.
#[derive(Clone, Debug, Default)]
pub(super) struct Produced {
    last: Option<Instant>,
    last_of: BTreeMap<TopicPartition, Instant>,
    /// The first acknowledgement of each partition after the heal.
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

    /// When the last of so many partitions acknowledged its first record after the heal.
    pub(super) fn written(&self, partitions: usize) -> Option<Instant> {
        self.first_after.values().copied().max().filter(|_| self.first_after.len() == partitions)
    }

    pub(super) fn into_story(self) -> Producer {
        self.story
    }
}

/// When a consumer got records.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Consumed {
    last: Option<Instant>,
    /// The longest gap.
    pub(super) outage: Span,
}

impl Consumed {
    pub(super) fn polled(&mut self, at: Instant, fault: Instant) {
        let gap = self.last.replace(at).map_or(Span::ZERO, |last| at - last);
        if at >= fault && gap > NOTED {
            self.outage = self.outage.max(gap);
        }
    }

    pub(super) fn has_read_since(&self, heal: Instant) -> bool {
        self.last.is_some_and(|last| last > heal)
    }
}
