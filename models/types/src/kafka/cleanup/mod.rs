//! Log compaction, DeleteRecords and the expiry of committed offsets.
//!
//! The cleaner never rewrites a [`RecordBatch`](super::protocol::RecordBatch). A log keeps the ids of the records that
//! it has removed, and [`Cleaned`] says which those are. Replicas and consumers therefore report every offset that they
//! pass, and checkers can tell a gap that compaction made from a loss.

pub mod config;
pub mod events;
pub mod messages;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::packed::Row;
use crate::ranges::Ranges;
use crate::time::Instant;

/// Size of a batch without records, in bytes.
const BATCH_HEADER: u32 = 61;

/// A record as the cleaner sees it: the identity of its key, and whether its value is null.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Key(u64);

impl Key {
    /// A key that no other record has. It is the default.
    pub const UNIQUE: Self = Self(0);
    /// A null key.
    pub const NULL: Self = Self(1);

    /// Creates the key with the low 62 bits of `id`. The id of a key of four bytes is their big-endian value.
    pub const fn new(id: u64, is_tombstone: bool) -> Self {
        Self((id % (1 << 62) + 1) << 1 | is_tombstone as u64)
    }

    /// Returns the id, unless the key is null or unique.
    pub const fn id(self) -> Option<u64> {
        (self.0 >> 1).checked_sub(1)
    }

    /// Returns whether the record deletes its key.
    pub const fn is_tombstone(self) -> bool {
        self.id().is_some() && self.0 & 1 == 1
    }
}

impl Row for Key {
    type Columns = [u64; 1];

    fn to_columns(self) -> [u64; 1] {
        [self.0]
    }

    fn from_columns([bits]: [u64; 1]) -> Self {
        Self(bits)
    }
}

/// The changes that compaction has made to a log, or to the part of it in a response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Cleaned {
    /// The offsets whose records are gone.
    pub removed: Ranges,
    /// The base offsets of the batches that remain although all their records are gone.
    pub empty: BTreeSet<u64>,
    /// By base offset, the wall-clock time from which a batch's tombstones or marker may be removed (KIP-534).
    pub horizons: BTreeMap<u64, Instant>,
}

impl Cleaned {
    /// Returns whether nothing remains of the batch with the offsets `from..to`.
    pub fn is_gone(&self, from: u64, to: u64) -> bool {
        self.removed.next_gap(from) >= to && !self.empty.contains(&from)
    }

    /// Returns the bytes that remain of a batch of `size` bytes with the offsets `from..to`. Its records count as
    /// equally large.
    pub fn size(&self, from: u64, to: u64, size: u32) -> u32 {
        match self.removed.count(from, to) {
            0 => size,
            _ if self.is_gone(from, to) => 0,
            removed => size - (u64::from(size.saturating_sub(BATCH_HEADER)) * removed / (to - from)) as u32,
        }
    }

    /// Adds the changes that `source` has for the batch with the offsets `from..to`.
    pub fn copy_batch(&mut self, source: &Self, from: u64, to: u64) {
        source.removed.within(from, to).for_each(|(from, to)| self.removed.add(from, to));
        self.empty.extend(source.empty.get(&from));
        self.horizons.extend(source.horizons.get_key_value(&from));
    }

    /// Forgets the offsets from `end` on.
    pub fn truncate(&mut self, end: u64) {
        self.removed.truncate(end);
        self.empty.split_off(&end);
        self.horizons.split_off(&end);
    }
}
