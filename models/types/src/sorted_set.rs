//! A small ordered set that keeps its memory: for sets on the hot path that fill and empty all the time.

/// Lists up to this length are looked through from the end, where new items go: that is faster than halving them.
const SHORT: usize = 16;

/// Where the item with that key stands among `items`, which are in the order of their keys.
pub(crate) fn find<T, K: Copy + Ord>(items: &[T], key: K, key_of: impl Fn(&T) -> K) -> Option<usize> {
    if items.len() > SHORT {
        return items.binary_search_by(|item| key_of(item).cmp(&key)).ok();
    }
    items.iter().rposition(|item| key_of(item) == key)
}

/// The same, or else where it belongs.
pub fn place<T, K: Copy + Ord>(items: &[T], key: K, key_of: impl Fn(&T) -> K) -> Result<usize, usize> {
    if items.len() > SHORT {
        return items.binary_search_by(|item| key_of(item).cmp(&key));
    }
    match items.iter().rposition(|item| key_of(item) <= key) {
        Some(at) if key_of(&items[at]) == key => Ok(at),
        Some(before) => Err(before + 1),
        None => Err(0),
    }
}

/// Takes out the item at an index, which is mostly the last one: then nothing has to be moved.
pub(crate) fn take<T>(items: &mut Vec<T>, at: usize) -> Option<T> {
    if at + 1 == items.len() { items.pop() } else { Some(items.remove(at)) }
}

/// A set as a sorted vector. Insertion costs its length, so it is for sets of at most some thousands.
#[derive(Clone, Debug, Hash)]
pub struct SortedSet<T>(Vec<T>);

impl<T> Default for SortedSet<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy + Ord> SortedSet<T> {
    /// Whether there is nothing in it.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether it holds `item`.
    pub fn contains(&self, item: &T) -> bool {
        find(&self.0, *item, |item| *item).is_some()
    }

    /// Puts an item in. Returns whether it is new.
    pub fn insert(&mut self, item: T) -> bool {
        let place = place(&self.0, item, |item| *item);
        if let Err(index) = place {
            self.0.insert(index, item);
        }
        place.is_err()
    }

    /// Takes an item out. Returns whether it was there.
    pub fn remove(&mut self, item: &T) -> bool {
        let place = find(&self.0, *item, |item| *item);
        if let Some(index) = place {
            take(&mut self.0, index);
        }
        place.is_some()
    }

    /// The least item.
    pub fn first(&self) -> Option<T> {
        self.0.first().copied()
    }

    /// The least item above `item`.
    pub fn after(&self, item: T) -> Option<T> {
        let behind = place(&self.0, item, |item| *item).map_or_else(|behind| behind, |at| at + 1);
        self.0.get(behind).copied()
    }

    /// The same for one who goes from item to item: `near` is where `item` was found, and then where the next one is. Items may come and go
    /// meanwhile.
    pub fn after_near(&self, item: T, near: &mut usize) -> Option<T> {
        let at = *near;
        let is_at = |at: usize| self.0.get(at) == Some(&item);
        if is_at(at) {
            *near = at + 1;
        } else if !is_at(at.wrapping_sub(1)) {
            // More has changed than the item before it, which is mostly taken out.
            *near = place(&self.0, item, |item| *item).map_or_else(|behind| behind, |at| at + 1);
        }
        self.0.get(*near).copied()
    }

    /// Takes everything out.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// All items, in order.
    pub fn iter(&self) -> std::slice::Iter<'_, T> {
        self.0.iter()
    }
}

impl<T: Copy + Ord> FromIterator<T> for SortedSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut items: Vec<T> = items.into_iter().collect();
        items.sort_unstable();
        items.dedup();
        Self(items)
    }
}

#[test]
fn it_does_what_a_tree_does() {
    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let (mut set, mut tree) = (SortedSet::default(), std::collections::BTreeSet::new());
    for _ in 0..2_000 {
        let item = random.below(50);
        if random.below(2) == 0 {
            assert_eq!(set.insert(item), tree.insert(item));
        } else {
            assert_eq!(set.remove(&item), tree.remove(&item));
        }
        assert_eq!(set.contains(&item), tree.contains(&item));
        assert_eq!(set.first(), tree.first().copied());
        let next = tree.range(item + 1..).next().copied();
        assert_eq!(set.after(item), next);
        for mut near in 0..52 {
            assert_eq!(set.after_near(item, &mut near), next);
            assert_eq!(next, set.iter().nth(near).copied());
        }
        assert!(set.iter().eq(&tree));
    }
    assert!(tree.iter().rev().copied().collect::<SortedSet<_>>().iter().eq(set.iter()));
}
