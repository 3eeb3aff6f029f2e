//! Attribution of observations to the incarnations of a partition whose topic was deleted and created again.
//!
//! Observations name only the partition. A broker's observations belong to the incarnation of its log. An
//! acknowledgement or a poll belongs to the incarnation in which the record was appended at that offset, because a
//! broker that has missed the deletion keeps serving the old topic. Everything else belongs to the latest one.

use faultline_types::id::{ProcessId, TopicPartition, ValueId};
use faultline_types::time::Instant;

use crate::checker::InvariantChecker;

impl InvariantChecker {
    /// Returns the indexes of a broker and of the incarnation of its log.
    pub(super) fn replica(&self, process: ProcessId, partition: TopicPartition) -> Option<(usize, usize)> {
        let roster = &self.seen.roster;
        let broker = roster.broker(process)?;
        if !self.has_recreated {
            return Some((broker, roster.partition(partition)?));
        }
        let held = self.seen.holdings.get(broker, partition);
        Some((broker, held.map_or_else(|| roster.incarnations(partition).last(), |holding| holding.partition)?))
    }

    /// Returns the index of the incarnation in which a client saw `value` at `offset`.
    pub(super) fn incarnation_of(&self, name: TopicPartition, value: ValueId, offset: Option<u64>) -> Option<usize> {
        let latest = self.seen.roster.partition(name)?;
        if !self.has_several_incarnations(latest) {
            return Some(latest);
        }
        let has_it = |index: &usize| match offset {
            Some(offset) => self.seen.epoch_logs.contains(*index, offset, value),
            None => self.records[*index].history(value).is_some(),
        };
        self.seen.roster.incarnations(name).find(has_it).or(Some(latest))
    }

    /// Returns whether the partition with this index has an earlier or a later incarnation.
    pub(super) fn has_several_incarnations(&self, partition: usize) -> bool {
        self.has_recreated && self.seen.roster.incarnations(self.seen.roster.name(partition)).nth(1).is_some()
    }

    /// Carries over the sends of records that a leader appends to another incarnation than they were sent to.
    pub(super) fn adopt_sends(&mut self, partition: usize, values: &[ValueId]) {
        for value in values.iter().copied() {
            let mut incarnations = self.seen.roster.incarnations(self.seen.roster.name(partition));
            if self.records[partition].history(value).is_none()
                && let Some(history) = incarnations.find_map(|index| self.records[index].history(value))
            {
                self.records[partition].adopt(value, history);
            }
        }
    }

    /// Completes a send in the incarnations other than `partition` that know of it.
    pub(super) fn resolve_elsewhere(&mut self, partition: usize, value: ValueId, at: Instant) {
        if !self.has_recreated {
            return;
        }
        for index in self.seen.roster.incarnations(self.seen.roster.name(partition)) {
            if index != partition && self.records[index].history(value).is_some() {
                self.records[index].on_unacknowledged(value, at, false);
            }
        }
    }
}
