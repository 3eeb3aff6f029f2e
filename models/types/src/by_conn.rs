//! Per-connection storage for a process or for the kernel that runs it.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use crate::id::ConnId;

/// A map keyed by the connection ids of one process. Ids only increase, so the lookup that every message needs is an
/// array index. The map holds a slot for every id from its oldest connection onwards.
#[derive(Clone, Debug)]
pub struct ByConn<V> {
    /// Connection id of the first slot. The first slot is always occupied.
    first: u32,
    /// Empty slots at the back are kept. Otherwise a process that has one old connection and keeps reconnecting would
    /// remove and refill the whole gap on every attempt.
    slots: VecDeque<Option<V>>,
    /// The ids of the occupied slots, in order. Such a process has tens of thousands of empty ones after a long outage.
    open: Vec<ConnId>,
}

impl<V> Default for ByConn<V> {
    fn default() -> Self {
        Self { first: 0, slots: VecDeque::new(), open: Vec::new() }
    }
}

/// Ignores the empty slots at the back.
impl<V: Hash> Hash for ByConn<V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let used = self.open.last().map_or(0, |last| (last.0 - self.first) as usize + 1);
        (self.first, used).hash(state);
        self.slots.range(..used).for_each(|slot| slot.hash(state));
    }
}

impl<V> ByConn<V> {
    /// Returns the value for `conn`.
    pub fn get(&self, conn: ConnId) -> Option<&V> {
        self.slots.get(conn.0.wrapping_sub(self.first) as usize)?.as_ref()
    }

    /// Returns the value for `conn` mutably.
    pub fn get_mut(&mut self, conn: ConnId) -> Option<&mut V> {
        self.slots.get_mut(conn.0.wrapping_sub(self.first) as usize)?.as_mut()
    }

    /// Inserts a value and returns the previous one.
    pub fn insert(&mut self, conn: ConnId, value: V) -> Option<V> {
        if self.slots.is_empty() {
            self.first = conn.0;
        }
        while conn.0 < self.first {
            self.slots.push_front(None);
            self.first -= 1;
        }
        let place = (conn.0 - self.first) as usize;
        if self.slots.len() <= place {
            self.slots.resize_with(place + 1, || None);
        }
        if let Err(index) = self.open.binary_search(&conn) {
            self.open.insert(index, conn);
        }
        self.slots[place].replace(value)
    }

    /// Removes and returns the value for `conn`.
    pub fn remove(&mut self, conn: ConnId) -> Option<V> {
        let removed = self.slots.get_mut(conn.0.wrapping_sub(self.first) as usize)?.take();
        if let Ok(index) = self.open.binary_search(&conn) {
            self.open.remove(index);
        }
        let oldest = self.open.first().map(|oldest| (oldest.0 - self.first) as usize);
        self.slots.drain(..oldest.unwrap_or(self.slots.len()));
        self.first += oldest.unwrap_or(1) as u32;
        removed
    }

    /// Iterates over the entries, oldest connection first.
    pub fn iter(&self) -> impl Iterator<Item = (ConnId, &V)> {
        self.open.iter().map(|conn| (*conn, self.get(*conn).expect("an open connection has a value")))
    }
}

#[test]
fn it_behaves_like_a_btree_map() {
    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let mut map = ByConn::default();
    let mut tree = std::collections::BTreeMap::new();
    for n in 0..2_000u32 {
        // Connections arrive roughly in order and stay open for a while.
        let conn = ConnId(n / 8 + random.below(20) as u32);
        if random.below(3) == 0 {
            assert_eq!(map.insert(conn, n), tree.insert(conn, n));
        } else {
            assert_eq!(map.remove(conn), tree.remove(&conn));
        }
        assert_eq!(map.get(conn), tree.get(&conn));
        assert_eq!(map.get_mut(ConnId(n / 8)), tree.get_mut(&ConnId(n / 8)));
        assert!(map.iter().eq(tree.iter().map(|(conn, value)| (*conn, value))));
        assert!(map.slots.front().is_none_or(Option::is_some), "removal leaves no empty slot at the front");
    }
}

#[test]
fn short_connections_after_an_old_one_keep_their_slots_and_leave_the_hash_unchanged() {
    use crate::fingerprint::Fingerprint;

    let mut map = ByConn::default();
    map.insert(ConnId(1), 7u8);
    for conn in (2..=100).map(ConnId) {
        map.insert(conn, 0);
        map.remove(conn);
    }
    assert_eq!(map.slots.len(), 100);
    assert_eq!(Fingerprint::of(&map), Fingerprint::of(&(1u32, VecDeque::from([Some(7u8)]))));
    map.remove(ConnId(1));
    assert_eq!(Fingerprint::of(&map), Fingerprint::of(&(2u32, VecDeque::<Option<u8>>::new())));
}
