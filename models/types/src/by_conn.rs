//! Per-connection storage for a process or for the kernel that runs it.

use std::collections::VecDeque;

use crate::id::ConnId;

/// A map keyed by the connection ids of one process. Ids only increase, so the lookup that every message needs is an
/// array index. The map holds a slot for every id from its oldest connection onwards.
#[derive(Clone, Debug, Hash)]
pub struct ByConn<V> {
    /// Connection id of the first slot. The first and last slots are always occupied.
    first: u32,
    slots: VecDeque<Option<V>>,
}

impl<V> Default for ByConn<V> {
    fn default() -> Self {
        Self { first: 0, slots: VecDeque::new() }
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
        self.slots[place].replace(value)
    }

    /// Removes and returns the value for `conn`.
    pub fn remove(&mut self, conn: ConnId) -> Option<V> {
        let removed = self.slots.get_mut(conn.0.wrapping_sub(self.first) as usize)?.take();
        while self.slots.pop_front_if(|place| place.is_none()).is_some() {
            self.first += 1;
        }
        while self.slots.pop_back_if(|place| place.is_none()).is_some() {}
        removed
    }

    /// Iterates over the entries, oldest connection first.
    pub fn iter(&self) -> impl Iterator<Item = (ConnId, &V)> {
        (self.first..).zip(&self.slots).filter_map(|(conn, value)| Some((ConnId(conn), value.as_ref()?)))
    }
}

#[test]
fn it_behaves_like_a_btree_map() {
    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let (mut map, mut tree) = (ByConn::default(), std::collections::BTreeMap::new());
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
        let ends = [map.slots.front(), map.slots.back()];
        assert!(ends.into_iter().flatten().all(Option::is_some), "removal leaves no empty slot at either end");
    }
}
