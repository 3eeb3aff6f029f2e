//! The committed records of a partition, as its successive leaders report them.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::ValueId;

/// The known records of a partition. Those that retention has deleted are kept, since a mirror may still write them.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    values: BTreeMap<u64, ValueId>,
    offsets: BTreeSet<(ValueId, u64)>,
}

impl Log {
    /// Returns the offset after the last known record.
    pub(super) fn end(&self) -> u64 {
        self.values.last_key_value().map_or(0, |(offset, _)| offset + 1)
    }

    /// Returns whether this record is known.
    pub(super) fn has(&self, offset: u64, value: ValueId) -> bool {
        self.values.get(&offset) == Some(&value)
    }

    /// Removes the records from `offset` on. Returns the former end, if there were any.
    pub(super) fn truncate(&mut self, offset: u64) -> Option<u64> {
        let end = self.end();
        for (offset, value) in self.values.split_off(&offset) {
            self.offsets.remove(&(value, offset));
        }
        (offset < end).then_some(end)
    }

    /// Adds a record at the end, or in place of the tail that it proves lost. Returns the former end in that case.
    pub(super) fn append(&mut self, offset: u64, value: ValueId) -> Option<u64> {
        let former_end = self.truncate(offset);
        self.values.insert(offset, value);
        self.offsets.insert((value, offset));
        former_end
    }

    /// Returns the first offset of a value that is not below `from`.
    pub(super) fn find(&self, value: ValueId, from: u64) -> Option<u64> {
        self.offsets.range((value, from)..=(value, u64::MAX)).next().map(|(_, offset)| *offset)
    }
}
