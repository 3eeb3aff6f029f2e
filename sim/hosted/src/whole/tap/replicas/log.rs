//! The records of one replica, as the observations have reported them.

use std::ops::Range;

use faultline_types::id::ValueId;

/// A record, and the epoch of the leader that appended it.
pub(super) type Entry = (ValueId, i32);

/// The records from some offset on. It keeps those that retention and compaction have removed, as the invariants do.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    first: u64,
    entries: Vec<Entry>,
}

impl Log {
    /// Creates a log that is empty at this offset.
    pub(super) const fn at(first: u64) -> Self {
        Self { first, entries: Vec::new() }
    }

    pub(super) const fn first(&self) -> u64 {
        self.first
    }

    pub(super) const fn end(&self) -> u64 {
        self.first + self.entries.len() as u64
    }

    pub(super) fn get(&self, offset: u64) -> Option<Entry> {
        self.entries.get(usize::try_from(offset.checked_sub(self.first)?).ok()?).copied()
    }

    /// Returns the known records at some offsets.
    pub(super) fn within(&self, offsets: Range<u64>) -> Vec<Entry> {
        offsets.filter_map(|offset| self.get(offset)).collect()
    }

    pub(super) fn extend(&mut self, entries: &[Entry]) {
        self.entries.extend_from_slice(entries);
    }

    pub(super) fn truncate(&mut self, end: u64) {
        self.first = self.first.min(end);
        self.entries.truncate((end - self.first) as usize);
    }
}
