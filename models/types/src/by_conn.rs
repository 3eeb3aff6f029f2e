//! What a process, or the kernel that it runs on, keeps for each of its connections.

use std::collections::VecDeque;

use crate::id::ConnId;

/// A map from the connections of one process. Their ids only grow, so that a lookup is an indexing, which every message needs. The oldest
/// connection keeps room for all that came after it.
#[derive(Clone, Debug, Hash)]
pub struct ByConn<V> {
    /// The id of the first place. There is a value in the first and in the last one.
    first: u32,
    places: VecDeque<Option<V>>,
}

impl<V> Default for ByConn<V> {
    fn default() -> Self {
        Self { first: 0, places: VecDeque::new() }
    }
}

impl<V> ByConn<V> {
    /// The connection's.
    pub fn get(&self, conn: ConnId) -> Option<&V> {
        self.places.get(conn.0.wrapping_sub(self.first) as usize)?.as_ref()
    }

    /// The connection's.
    pub fn get_mut(&mut self, conn: ConnId) -> Option<&mut V> {
        self.places.get_mut(conn.0.wrapping_sub(self.first) as usize)?.as_mut()
    }

    /// Puts one in; returns the one that was there.
    pub fn insert(&mut self, conn: ConnId, value: V) -> Option<V> {
        if self.places.is_empty() {
            self.first = conn.0;
        }
        while conn.0 < self.first {
            self.places.push_front(None);
            self.first -= 1;
        }
        let place = (conn.0 - self.first) as usize;
        if self.places.len() <= place {
            self.places.resize_with(place + 1, || None);
        }
        self.places[place].replace(value)
    }

    /// Takes one out.
    pub fn remove(&mut self, conn: ConnId) -> Option<V> {
        let removed = self.places.get_mut(conn.0.wrapping_sub(self.first) as usize)?.take();
        while self.places.pop_front_if(|place| place.is_none()).is_some() {
            self.first += 1;
        }
        while self.places.pop_back_if(|place| place.is_none()).is_some() {}
        removed
    }

    /// All, oldest connection first.
    pub fn iter(&self) -> impl Iterator<Item = (ConnId, &V)> {
        (self.first..).zip(&self.places).filter_map(|(conn, value)| Some((ConnId(conn), value.as_ref()?)))
    }
}

#[test]
fn it_does_what_a_tree_does() {
    let mut random = crate::random::Random::new(1, crate::random::Purpose::Process, 0);
    let (mut map, mut tree) = (ByConn::default(), std::collections::BTreeMap::new());
    for n in 0..2_000u32 {
        // Connections come about in order, and last for a while.
        let conn = ConnId(n / 8 + random.below(20) as u32);
        if random.below(3) == 0 {
            assert_eq!(map.insert(conn, n), tree.insert(conn, n));
        } else {
            assert_eq!(map.remove(conn), tree.remove(&conn));
        }
        assert_eq!(map.get(conn), tree.get(&conn));
        assert_eq!(map.get_mut(ConnId(n / 8)), tree.get_mut(&ConnId(n / 8)));
        assert!(map.iter().eq(tree.iter().map(|(conn, value)| (*conn, value))));
        let ends = [map.places.front(), map.places.back()];
        assert!(ends.into_iter().flatten().all(Option::is_some), "what is gone leaves no room at either end");
    }
}
