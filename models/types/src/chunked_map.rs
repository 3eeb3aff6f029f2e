//! An ordered map with the interface of `BTreeMap`, which is much cheaper to compile.
//!
//! The optimised crates have hundreds of map types. With `BTreeMap`, its instantiations are half of their code.

use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::iter::{Flatten, Map};
use std::ops::{Bound, Index, RangeBounds};
use std::{slice, vec};

/// The most entries in a chunk, and so the most that an insertion or removal moves.
const CHUNK: usize = 64;

/// The index of a chunk, and of an entry in it.
type Position = (usize, usize);

/// An ordered map, stored as a list of sorted chunks: a B-tree with two levels. The methods are those of `BTreeMap`.
#[derive(Clone)]
pub struct ChunkedMap<K, V> {
    /// No chunk is empty, except the only one of an empty map, which keeps its allocation.
    chunks: Vec<Vec<(K, V)>>,
    len: usize,
}

#[expect(missing_docs, reason = "see `BTreeMap`")]
impl<K, V> ChunkedMap<K, V> {
    pub const fn new() -> Self {
        Self { chunks: Vec::new(), len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter { front: &[], middle: &self.chunks, back: &[] }
    }

    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        self.chunks.iter_mut().flatten().map(|(key, value)| (key, value))
    }

    pub fn keys(&self) -> Keys<'_, K, V> {
        Keys(self.iter())
    }

    pub fn values(&self) -> Values<'_, K, V> {
        Values(self.iter())
    }

    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.chunks.iter_mut().flatten().map(|(_, value)| value)
    }

    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.into_iter().map(|(key, _)| key)
    }

    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (self.len > 0).then(|| self.remove_at((0, 0)))
    }

    /// Removes the first entry if its key satisfies `is_due`.
    pub fn pop_first_if(&mut self, is_due: impl FnOnce(&K) -> bool) -> Option<(K, V)> {
        if is_due(self.first_key_value()?.0) { self.pop_first() } else { None }
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.retain_dyn(&mut keep);
    }

    fn retain_dyn(&mut self, keep: &mut dyn FnMut(&K, &mut V) -> bool) {
        let mut chunk = 0;
        while let Some(entries) = self.chunks.get_mut(chunk) {
            self.len -= entries.len();
            entries.retain_mut(|(key, value)| keep(key, value));
            self.len += entries.len();
            chunk += usize::from(!self.drop_if_empty(chunk));
        }
    }

    fn insert_at(&mut self, (mut chunk, mut index): Position, entry: (K, V)) -> &mut V {
        if self.chunks.is_empty() {
            self.chunks = vec![Vec::new()];
        } else if self.chunks[chunk].len() == CHUNK {
            // Keys mostly arrive in ascending order, which then leaves full chunks behind.
            let at = if index == CHUNK { CHUNK } else { CHUNK / 2 };
            let upper = self.chunks[chunk].split_off(at);
            self.chunks.insert(chunk + 1, upper);
            if index >= at {
                (chunk, index) = (chunk + 1, index - at);
            }
        }
        self.len += 1;
        self.chunks[chunk].insert(index, entry);
        &mut self.chunks[chunk][index].1
    }

    fn remove_at(&mut self, (chunk, index): Position) -> (K, V) {
        let entry = self.chunks[chunk].remove(index);
        self.len -= 1;
        self.drop_if_empty(chunk);
        entry
    }

    /// Returns whether it dropped the chunk.
    fn drop_if_empty(&mut self, chunk: usize) -> bool {
        let drops = self.chunks[chunk].is_empty() && self.chunks.len() > 1;
        if drops {
            self.chunks.remove(chunk);
        }
        drops
    }

    /// Returns the position of the first key for which `is_before` is false; if there is none, the end of the last
    /// chunk.
    fn partition_point(&self, is_before: impl Fn(&K) -> bool) -> Position {
        let Some((_, others)) = self.chunks.split_last() else { return (0, 0) };
        let chunk = first_false(others.len(), |chunk| others[chunk].last().is_some_and(|(key, _)| is_before(key)));
        let entries = &self.chunks[chunk];
        (chunk, first_false(entries.len(), |index| is_before(&entries[index].0)))
    }
}

/// A binary search in `0..len`.
fn first_false(len: usize, is_before: impl Fn(usize) -> bool) -> usize {
    let (mut low, mut high) = (0, len);
    while low < high {
        let middle = (low + high) / 2;
        if is_before(middle) { low = middle + 1 } else { high = middle }
    }
    low
}

#[expect(missing_docs, reason = "see `BTreeMap`")]
impl<K: Ord, V> ChunkedMap<K, V> {
    /// Returns the position of a key, or where it belongs.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let at = self.partition_point(|other| other.borrow() < key);
        let entry = self.chunks.get(at.0).and_then(|chunk| chunk.get(at.1));
        if entry.is_some_and(|(found, _)| found.borrow().cmp(key).is_eq()) { Ok(at) } else { Err(at) }
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (chunk, index) = self.find(key).ok()?;
        Some(&self.chunks[chunk][index].1)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (chunk, index) = self.find(key).ok()?;
        Some(&mut self.chunks[chunk][index].1)
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok((chunk, index)) => Some(std::mem::replace(&mut self.chunks[chunk][index].1, value)),
            Err(at) => {
                self.insert_at(at, (key, value));
                None
            }
        }
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { at: self.find(&key), map: self, key }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let at = self.find(key).ok()?;
        Some(self.remove_at(at).1)
    }

    /// Unlike `BTreeMap`'s, it is empty if the range ends before it starts.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        self.between(range.start_bound(), range.end_bound())
    }

    fn between(&self, start: Bound<&K>, end: Bound<&K>) -> Iter<'_, K, V> {
        let from = self.partition_point(|key| !(start, Bound::Unbounded).contains(key));
        let to = self.partition_point(|key| (Bound::Unbounded, end).contains(key));
        if from >= to {
            Iter { front: &[], middle: &[], back: &[] }
        } else if from.0 == to.0 {
            Iter { front: &self.chunks[from.0][from.1..to.1], middle: &[], back: &[] }
        } else {
            let middle = &self.chunks[from.0 + 1..to.0];
            Iter { front: &self.chunks[from.0][from.1..], middle, back: &self.chunks[to.0][..to.1] }
        }
    }

    pub fn split_off(&mut self, key: &K) -> Self {
        if self.is_empty() {
            return Self::new();
        }
        let (Ok((chunk, index)) | Err((chunk, index))) = self.find(key);
        let mut chunks = self.chunks.split_off(chunk + 1);
        chunks.insert(0, self.chunks[chunk].split_off(index));
        let mut upper = Self { len: chunks.iter().map(Vec::len).sum(), chunks };
        self.len -= upper.len;
        self.drop_if_empty(chunk);
        upper.drop_if_empty(0);
        upper
    }
}

/// The place of a key in a map, whether or not it has a value.
pub struct Entry<'a, K, V> {
    map: &'a mut ChunkedMap<K, V>,
    key: K,
    at: Result<Position, Position>,
}

#[expect(missing_docs, reason = "see `BTreeMap`")]
impl<'a, K, V> Entry<'a, K, V> {
    pub fn and_modify(self, modify: impl FnOnce(&mut V)) -> Self {
        if let Ok((chunk, index)) = self.at {
            modify(&mut self.map.chunks[chunk][index].1);
        }
        self
    }

    pub fn or_insert_with(self, make: impl FnOnce() -> V) -> &'a mut V {
        match self.at {
            Ok((chunk, index)) => &mut self.map.chunks[chunk][index].1,
            Err(at) => self.map.insert_at(at, (self.key, make())),
        }
    }

    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

/// An iterator over entries, in the order of their keys.
pub struct Iter<'a, K, V> {
    front: &'a [(K, V)],
    middle: &'a [Vec<(K, V)>],
    back: &'a [(K, V)],
}

/// Like [`Iter`], with mutable values.
pub type IterMut<'a, K, V> = Map<Flatten<slice::IterMut<'a, Vec<(K, V)>>>, fn(&'a mut (K, V)) -> (&'a K, &'a mut V)>;

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.front.is_empty() {
            self.front = self.middle.split_off_first().map_or_else(|| std::mem::take(&mut self.back), Vec::as_slice);
        }
        self.front.split_off_first().map(|(key, value)| (key, value))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.is_empty() {
            self.back = self.middle.split_off_last().map_or_else(|| std::mem::take(&mut self.front), Vec::as_slice);
        }
        self.back.split_off_last().map(|(key, value)| (key, value))
    }
}

macro_rules! projection {
    ($name:ident, $item:ident, $field:tt) => {
        /// Like [`Iter`], for one half of each entry.
        pub struct $name<'a, K, V>(pub(crate) Iter<'a, K, V>);

        impl<K, V> Clone for $name<'_, K, V> {
            fn clone(&self) -> Self {
                Self(self.0.clone())
            }
        }

        impl<'a, K, V> Iterator for $name<'a, K, V> {
            type Item = &'a $item;

            fn next(&mut self) -> Option<Self::Item> {
                Some(self.0.next()?.$field)
            }
        }

        impl<K, V> DoubleEndedIterator for $name<'_, K, V> {
            fn next_back(&mut self) -> Option<Self::Item> {
                Some(self.0.next_back()?.$field)
            }
        }
    };
}

projection!(Keys, K, 0);
projection!(Values, V, 1);

impl<K, V> IntoIterator for ChunkedMap<K, V> {
    type Item = (K, V);
    type IntoIter = Flatten<vec::IntoIter<Vec<(K, V)>>>;

    fn into_iter(self) -> Self::IntoIter {
        self.chunks.into_iter().flatten()
    }
}

impl<'a, K, V> IntoIterator for &'a ChunkedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut ChunkedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

impl<K: Ord, V> Extend<(K, V)> for ChunkedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for ChunkedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for ChunkedMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        entries.into_iter().collect()
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for ChunkedMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("no entry found for key")
    }
}

impl<K, V> Default for ChunkedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for ChunkedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for ChunkedMap<K, V> {}

impl<K: Hash, V: Hash> Hash for ChunkedMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.len);
        for entry in self {
            entry.hash(state);
        }
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for ChunkedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

#[test]
fn it_behaves_like_a_btree_map() {
    use crate::fingerprint::Fingerprint;

    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let mut map = ChunkedMap::new();
    let mut tree = std::collections::BTreeMap::new();
    let mut most_chunks = 0;
    for n in 0..12_000u64 {
        // The map grows in ascending order, grows at random, and shrinks.
        let (key, removals) =
            [(n % 1_000, 1), (random.below(1_000), 2), (random.below(1_000), 9)][n as usize / 1_000 % 3];
        match (random.chance(removals, 10), random.chance(1, 2)) {
            (true, true) => assert_eq!(map.remove(&key), tree.remove(&key)),
            (true, false) => assert_eq!(map.pop_first(), tree.pop_first()),
            (false, true) => assert_eq!(map.insert(key, n), tree.insert(key, n)),
            (false, false) => assert_eq!(map.entry(key).or_insert(n), tree.entry(key).or_insert(n)),
        }
        assert_eq!((map.get(&key), map.len()), (tree.get(&key), tree.len()));
        assert_eq!(map.last_key_value(), tree.last_key_value());
        most_chunks = most_chunks.max(map.chunks.len());
        if n % 20 == 0 {
            let end = key + random.below(300);
            assert!(map.range(key..end).eq(tree.range(key..end)));
            assert!(map.range(..=key).rev().eq(tree.range(..=key).rev()));
            let (mut lower, mut expected) = (map.clone(), tree.clone());
            let (upper, expected_upper) = (lower.split_off(&key), expected.split_off(&key));
            assert_eq!(Fingerprint::of(&(lower, upper)), Fingerprint::of(&(expected, expected_upper)));
        }
        if n % 700 == 0 {
            map.retain(|key, _| key / 150 % 3 != n % 3);
            tree.retain(|key, _| key / 150 % 3 != n % 3);
            assert!(map.iter_mut().eq(&mut tree) && map.clone().into_iter().eq(tree.clone()));
        }
    }
    assert!(most_chunks > 8, "{most_chunks}");
}
