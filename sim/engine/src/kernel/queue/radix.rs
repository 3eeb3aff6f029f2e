//! A radix heap (Ahuja, Mehlhorn, Orlin, Tarjan 1990). Time never runs backwards, so a key's bucket is the highest bit
//! in which its time differs from the time last popped. Keys with the same time share a bucket, in insertion order.

use std::collections::VecDeque;

use faultline_types::time::Instant;

use super::Key;
use super::lazy::Keys;

const BUCKETS: usize = u64::BITS as usize;

#[derive(Clone, Debug)]
pub(super) struct Radix {
    len: usize,
    /// Lower bound on the times of all keys in the heap.
    last: u64,
    /// Keys whose time equals `last`.
    due: VecDeque<Key>,
    /// Later keys, indexed by the highest bit in which their time differs from `last`.
    buckets: Vec<Vec<Key>>,
    /// Bitmap of non-empty buckets.
    occupied: u64,
}

impl Default for Radix {
    fn default() -> Self {
        Self { len: 0, last: 0, due: VecDeque::new(), buckets: vec![Vec::new(); BUCKETS], occupied: 0 }
    }
}

impl Radix {
    fn place(&mut self, key: Key) {
        match (key.at.as_ns() ^ self.last).checked_ilog2() {
            None => self.due.push_back(key),
            Some(bit) => {
                self.buckets[bit as usize].push(key);
                self.occupied |= 1 << bit;
            }
        }
    }
}

impl Keys for Radix {
    fn len(&self) -> usize {
        self.len
    }

    fn push(&mut self, key: Key) {
        assert!(key.at.as_ns() >= self.last, "an event is scheduled before one that was already popped");
        self.len += 1;
        self.place(key);
    }

    fn pop_until(&mut self, limit: Instant) -> Option<Key> {
        if self.due.is_empty() {
            let first = self.occupied.trailing_zeros() as usize;
            let next = self.buckets.get(first)?.iter().map(|key| key.at).min().filter(|at| *at <= limit)?;
            self.last = next.as_ns();
            self.occupied &= !(1 << first);
            let mut keys = std::mem::take(&mut self.buckets[first]);
            keys.drain(..).for_each(|key| self.place(key));
            self.buckets[first] = keys;
        }
        if self.last > limit.as_ns() {
            return None;
        }
        self.len -= 1;
        self.due.pop_front()
    }

    fn retain(&mut self, keep: impl Fn(Key) -> bool) {
        self.due.retain(|key| keep(*key));
        self.len = self.due.len();
        for (bit, bucket) in self.buckets.iter_mut().enumerate() {
            bucket.retain(|key| keep(*key));
            self.len += bucket.len();
            if bucket.is_empty() {
                self.occupied &= !(1 << bit);
            }
        }
    }

    fn iter(&self) -> impl Iterator<Item = Key> {
        self.due.iter().chain(self.buckets.iter().flatten()).copied()
    }
}
