//! A growable array stored in shared chunks, so that cloning a long history copies only a pointer and a short tail.

use std::sync::Arc;

/// Values per chunk. A clone copies at most this many values, and half as many on average.
const CHUNK_LEN: usize = 32;

/// A growable array whose clones share all full chunks. The last, partial chunk is owned, so writing to it needs no
/// reference count check.
#[derive(Clone, Debug)]
pub struct SharedLog<T> {
    /// The full chunks. A clone copies one pointer; the list itself is copied when the original or the clone next fills
    /// a chunk.
    sealed: Arc<Vec<Arc<[T]>>>,
    open: Vec<T>,
}

impl<T> Default for SharedLog<T> {
    fn default() -> Self {
        Self { sealed: Arc::default(), open: Vec::new() }
    }
}

impl<T: Copy> SharedLog<T> {
    /// Returns the number of values.
    #[inline]
    pub fn len(&self) -> usize {
        self.sealed.len() * CHUNK_LEN + self.open.len()
    }

    /// Returns whether the log is empty.
    pub fn is_empty(&self) -> bool {
        self.open.is_empty() && self.sealed.is_empty()
    }

    /// Returns the value at `index`, or `None` past the end.
    #[inline]
    pub fn get(&self, index: usize) -> Option<T> {
        match index.checked_sub(self.sealed.len() * CHUNK_LEN) {
            Some(index) => self.open.get(index).copied(),
            None => Some(self.sealed[index / CHUNK_LEN][index % CHUNK_LEN]),
        }
    }

    /// Returns the last value.
    #[inline]
    pub fn last(&self) -> Option<T> {
        self.get(self.len().checked_sub(1)?)
    }

    /// Iterates over the values in order.
    pub fn iter(&self) -> impl Iterator<Item = T> + '_ {
        self.sealed.iter().flat_map(|piece| piece.iter()).chain(&self.open).copied()
    }

    /// Appends a value.
    #[inline]
    pub fn push(&mut self, value: T) {
        self.open.push(value);
        if self.open.len() == CHUNK_LEN {
            Arc::make_mut(&mut self.sealed).push(self.open.as_slice().into());
            self.open.clear();
        }
    }

    /// Keeps the first `len` values; all, if there are fewer.
    pub fn truncate(&mut self, len: usize) {
        if let Some(keep) = len.checked_sub(self.sealed.len() * CHUNK_LEN) {
            self.open.truncate(keep);
            return;
        }
        self.open.clear();
        self.open.extend_from_slice(&self.sealed[len / CHUNK_LEN][..len % CHUNK_LEN]);
        Arc::make_mut(&mut self.sealed).truncate(len / CHUNK_LEN);
    }

    /// Returns the first index at which `holds` is false. `holds` must be true for a prefix and false for the rest.
    pub fn partition_point(&self, holds: impl Fn(usize, T) -> bool) -> usize {
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = low + (high - low) / 2;
            if self.get(middle).is_some_and(|value| holds(middle, value)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }
}

impl<T: Copy> Extend<T> for SharedLog<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        values.into_iter().for_each(|value| self.push(value));
    }
}

impl<T: Copy> FromIterator<T> for SharedLog<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut log = Self::default();
        log.extend(values);
        log
    }
}

#[test]
fn truncation_works_at_chunk_boundaries_and_leaves_clones_intact() {
    for len in [0, 1, CHUNK_LEN - 1, CHUNK_LEN, CHUNK_LEN + 1, 3 * CHUNK_LEN, 3 * CHUNK_LEN + 1] {
        let mut log: SharedLog<usize> = (0..3 * CHUNK_LEN + 2).collect();
        let before = log.clone();
        log.truncate(len);
        assert_eq!((log.len(), log.last(), log.is_empty()), (len, len.checked_sub(1), len == 0));
        assert_eq!(log.get(len), None);
        log.extend([8; 2 * CHUNK_LEN]);
        assert_eq!((log.get(len), log.len()), (Some(8), len + 2 * CHUNK_LEN));
        assert!(log.iter().eq((0..len).chain([8; 2 * CHUNK_LEN])));
        assert!(before.iter().eq(0..3 * CHUNK_LEN + 2));
        assert_eq!(before.partition_point(|_, value| value < len), len);
    }
}
