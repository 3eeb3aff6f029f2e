//! A small ordered map that retains its allocation, for hot-path maps that are filled and emptied constantly.

use crate::sorted_set::{find, place, take};

/// A map stored as a sorted vector. Removal and insertion before the end are O(n), so it suits at most a few thousand
/// entries, or increasing keys that are removed roughly in order.
#[derive(Clone, Debug, Hash)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K: Copy + Ord, V> SortedMap<K, V> {
    /// Returns the value for `key`.
    pub fn get(&self, key: K) -> Option<&V> {
        self.find(key).map(|index| &self.0[index].1)
    }

    /// Returns the value for `key` mutably.
    pub fn get_mut(&mut self, key: K) -> Option<&mut V> {
        self.find(key).map(|index| &mut self.0[index].1)
    }

    /// Inserts a value and returns the previous one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.place(key) {
            Ok(index) => Some(std::mem::replace(&mut self.0[index].1, value)),
            Err(index) => {
                self.0.insert(index, (key, value));
                None
            }
        }
    }

    /// Returns the value for `key`, inserting `make()` if there is none.
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        let index = match self.place(key) {
            Ok(index) => index,
            Err(index) => {
                self.0.insert(index, (key, make()));
                index
            }
        };
        &mut self.0[index].1
    }

    /// Removes and returns the value for `key`.
    pub fn remove(&mut self, key: K) -> Option<V> {
        let index = self.find(key)?;
        take(&mut self.0, index).map(|(_, value)| value)
    }

    /// Keeps only the entries for which `keep` returns true.
    pub fn retain(&mut self, mut keep: impl FnMut(K, &V) -> bool) {
        self.0.retain(|(key, value)| keep(*key, value));
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl Iterator<Item = (K, &V)> {
        self.0.iter().map(|(key, value)| (*key, value))
    }

    /// Iterates mutably over the entries in key order.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (K, &mut V)> {
        self.0.iter_mut().map(|(key, value)| (*key, value))
    }

    /// Iterates over the values in key order.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.0.iter().map(|(_, value)| value)
    }

    fn find(&self, key: K) -> Option<usize> {
        find(&self.0, key, |(key, _)| *key)
    }

    fn place(&self, key: K) -> Result<usize, usize> {
        // New keys are mostly the largest.
        match self.0.last() {
            Some((last, _)) if *last >= key => place(&self.0, key, |(key, _)| *key),
            _ => Err(self.0.len()),
        }
    }
}

#[test]
fn it_behaves_like_a_btree_map() {
    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let mut map = SortedMap::default();
    let mut tree = std::collections::BTreeMap::new();
    for n in 0..2_000u64 {
        let key = random.below(50);
        match random.below(4) {
            0 | 1 => assert_eq!(map.insert(key, n), tree.insert(key, n)),
            2 => assert_eq!(*map.get_or_insert_with(key, || n), *tree.entry(key).or_insert(n)),
            _ => assert_eq!(map.remove(key), tree.remove(&key)),
        }
        if n % 100 == 0 {
            map.retain(|key, value| (key + value) % 3 > 0);
            tree.retain(|key, value| (*key + *value) % 3 > 0);
        }
        assert_eq!(map.get(key), tree.get(&key));
        assert_eq!(map.get_mut(key), tree.get_mut(&key));
        assert!(map.iter().eq(tree.iter().map(|(key, value)| (*key, value))));
    }
}
