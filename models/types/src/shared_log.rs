//! A growable array stored in shared chunks, so that cloning a long history copies only a pointer and a short tail.

use std::ops::Index;
use std::sync::Arc;

use crate::packed::partition_point;

/// Values per chunk. A clone copies at most this many values, and half as many on average.
const CHUNK_LEN: usize = 32;

/// A growable array whose clones share all full chunks. The last, partial chunk is owned, so writing to it needs no
/// reference count check.
#[derive(Clone, Debug)]
pub struct SharedLog<T> {
    /// The full chunks. A clone copies one pointer; the list itself is copied when the original or the clone next fills
    /// a chunk.
    sealed: Arc<Vec<Arc<[T]>>>,
    /// Number of values in `sealed`, kept here so that access to the tail does not follow that pointer.
    sealed_len: usize,
    open: Vec<T>,
}

impl<T> Default for SharedLog<T> {
    fn default() -> Self {
        Self { sealed: Arc::default(), sealed_len: 0, open: Vec::new() }
    }
}

impl<T: Clone> SharedLog<T> {
    /// Returns the number of values.
    #[inline]
    pub fn len(&self) -> usize {
        self.sealed_len + self.open.len()
    }

    /// Returns whether the log is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the value at `index`, or `None` past the end.
    #[inline]
    pub fn get(&self, index: usize) -> Option<T> {
        (index < self.len()).then(|| self[index].clone())
    }

    /// Returns the last value.
    #[inline]
    pub fn last(&self) -> Option<T> {
        self.get(self.len().checked_sub(1)?)
    }

    /// Iterates over the values in order.
    pub fn iter(&self) -> impl Iterator<Item = T> + '_ {
        self.sealed.iter().flat_map(|piece| piece.iter()).chain(&self.open).cloned()
    }

    /// Appends a value.
    #[inline]
    pub fn push(&mut self, value: T) {
        self.open.push(value);
        if self.open.len() == CHUNK_LEN {
            self.seal();
        }
    }

    /// Keeps the first `len` values; all, if there are fewer.
    #[inline]
    pub fn truncate(&mut self, len: usize) {
        if let Some(keep) = len.checked_sub(self.sealed_len) {
            self.open.truncate(keep);
            return;
        }
        self.reopen(len);
    }

    /// Returns the first index at which `holds` is false. `holds` must be true for a prefix and false for the rest.
    pub fn partition_point(&self, holds: impl Fn(usize, T) -> bool) -> usize {
        partition_point(self.len(), |index| self.get(index).is_some_and(|value| holds(index, value)))
    }

    #[cold]
    fn seal(&mut self) {
        Arc::make_mut(&mut self.sealed).push(self.open.drain(..).collect());
        self.sealed_len += CHUNK_LEN;
    }

    /// Truncates the log to a length that ends in a sealed chunk.
    #[cold]
    fn reopen(&mut self, len: usize) {
        self.open.clear();
        self.open.extend_from_slice(&self.sealed[len / CHUNK_LEN][..len % CHUNK_LEN]);
        Arc::make_mut(&mut self.sealed).truncate(len / CHUNK_LEN);
        self.sealed_len = len - len % CHUNK_LEN;
    }
}

impl<T> Index<usize> for SharedLog<T> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        match index.checked_sub(self.sealed_len) {
            Some(index) => &self.open[index],
            None => &self.sealed[index / CHUNK_LEN][index % CHUNK_LEN],
        }
    }
}

impl<T: Clone> Extend<T> for SharedLog<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        values.into_iter().for_each(|value| self.push(value));
    }
}

impl<T: Clone> FromIterator<T> for SharedLog<T> {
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
