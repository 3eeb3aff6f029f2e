//! A hierarchical timing wheel (Varghese and Lauck 1987). Time is divided into ticks. Keys of the current tick are
//! sorted; later keys wait unsorted in the slots of increasingly coarse levels, and move down as their time approaches.
//! Most timers are cancelled before they ever move.

use faultline_types::time::Instant;

use super::Key;

/// A tick lasts 2^20 ns, about a millisecond. With longer ticks, more keys would be sorted than necessary. With shorter
/// ticks, most would be empty.
const TICK_BITS: u32 = 20;
/// Each level has 64 slots, so that its bitmap fits in one word.
const LEVEL_BITS: u32 = 6;
const SLOTS: usize = 1 << LEVEL_BITS;
/// Enough levels to cover the whole time range.
const LEVELS: usize = (u64::BITS - TICK_BITS).div_ceil(LEVEL_BITS) as usize;
/// Number of sorted keys up to which insertion is linear.
const LINEAR_INSERT_LIMIT: usize = 8;
/// Sentinel slot for a key in the sorted list.
const NEAR: u32 = u32::MAX;
/// Sentinel for the end of a list.
const END: u32 = u32::MAX;

/// A key in a slot's list.
#[derive(Clone, Copy, Debug)]
struct Link {
    at: Instant,
    sequence: u64,
    next: u32,
    previous: u32,
    /// Level and slot in one number, or [`NEAR`].
    home: u32,
}

#[derive(Clone, Debug)]
pub(super) struct Wheel {
    /// The current tick. Keys of this tick and of earlier ticks are in `near`.
    tick: u64,
    /// Sorted keys, with the next one last.
    near: Vec<Key>,
    /// List links, indexed by the event's slab slot.
    links: Vec<Link>,
    /// The first link of each slot.
    heads: Vec<u32>,
    /// Bitmap of non-empty slots per level. All of them lie after the current tick.
    occupied: [u64; LEVELS],
}

impl Default for Wheel {
    fn default() -> Self {
        let heads = vec![END; LEVELS * SLOTS];
        Self { tick: 0, near: Vec::new(), links: Vec::new(), heads, occupied: [0; LEVELS] }
    }
}

impl Wheel {
    pub(super) fn push(&mut self, at: Instant, sequence: u64, slot: u32) {
        let key = Key { at, sequence, slot };
        let slot = slot as usize;
        if slot >= self.links.len() {
            let unused = Link { at: key.at, sequence: 0, next: END, previous: END, home: NEAR };
            self.links.resize(slot + 1, unused);
        }
        let tick = key.at.as_ns() >> TICK_BITS;
        if tick <= self.tick {
            self.insert_near(key);
            self.links[slot] = Link { at: key.at, sequence: key.sequence, next: END, previous: END, home: NEAR };
        } else {
            self.link(key, tick);
        }
    }

    /// Inserts a key into the sorted list. For a few keys, shifting them one by one is cheaper than a search and a bulk
    /// move.
    fn insert_near(&mut self, key: Key) {
        let mut place = self.near.len();
        if place > LINEAR_INSERT_LIMIT {
            return self.near.insert(self.near.partition_point(|other| *other > key), key);
        }
        self.near.push(key);
        while place > 0 && self.near[place - 1] < key {
            self.near[place] = self.near[place - 1];
            place -= 1;
        }
        self.near[place] = key;
    }

    /// Puts the key of a later tick into its slot. The level is the highest digit in which that tick differs from the
    /// current one.
    fn link(&mut self, key: Key, tick: u64) {
        let level = (tick ^ self.tick).ilog2() / LEVEL_BITS;
        let slot = (tick >> (level * LEVEL_BITS)) as usize % SLOTS;
        let home = level as usize * SLOTS + slot;
        let next = std::mem::replace(&mut self.heads[home], key.slot);
        if let Some(next) = self.links.get_mut(next as usize) {
            next.previous = key.slot;
        }
        self.links[key.slot as usize] =
            Link { at: key.at, sequence: key.sequence, next, previous: END, home: home as u32 };
        self.occupied[level as usize] |= 1 << slot;
    }

    pub(super) fn cancel(&mut self, slot: u32) {
        let Link { at, sequence, next, previous, home } = self.links[slot as usize];
        if home == NEAR {
            let key = Key { at, sequence, slot };
            let place = self.near.partition_point(|other| *other > key);
            assert_eq!(self.near.get(place), Some(&key), "a key without a home is among the sorted ones");
            self.near.remove(place);
            return;
        }
        if let Some(next) = self.links.get_mut(next as usize) {
            next.previous = previous;
        }
        match self.links.get_mut(previous as usize) {
            Some(previous) => previous.next = next,
            None => self.heads[home as usize] = next,
        }
        if self.heads[home as usize] == END {
            self.occupied[home as usize / SLOTS] &= !(1 << (home as usize % SLOTS));
        }
    }

    #[inline]
    pub(super) fn pop_until(&mut self, limit: Instant) -> Option<Key> {
        while self.near.is_empty() {
            if !self.turn(limit.as_ns() >> TICK_BITS) {
                return None;
            }
        }
        if self.near.last().is_none_or(|key| key.at > limit) {
            return None;
        }
        self.near.pop()
    }

    /// Advances to the next non-empty slot, unless it begins after the tick `limit`.
    fn turn(&mut self, limit: u64) -> bool {
        let Some(level) = self.occupied.iter().position(|slots| *slots != 0) else { return false };
        let slot = self.occupied[level].trailing_zeros() as usize;
        let (shift, above) = (level as u32 * LEVEL_BITS, (level as u32 + 1) * LEVEL_BITS);
        let before = self.tick.checked_shr(above).and_then(|digits| digits.checked_shl(above)).unwrap_or(0);
        let tick = before | (slot as u64) << shift;
        if tick > limit {
            return false;
        }
        self.tick = tick;
        self.occupied[level] &= !(1 << slot);
        let mut next = std::mem::replace(&mut self.heads[level * SLOTS + slot], END);
        while let Some(link) = self.links.get_mut(next as usize) {
            let key = Key { at: link.at, sequence: link.sequence, slot: next };
            next = link.next;
            let tick = key.at.as_ns() >> TICK_BITS;
            if tick == self.tick {
                link.home = NEAR;
                self.near.push(key);
            } else {
                self.link(key, tick);
            }
        }
        self.near.sort_unstable_by(|a, b| b.cmp(a));
        true
    }

    pub(super) fn next_at(&self) -> Option<Instant> {
        let in_slot = |home: usize| {
            let follow = |slot: &u32| self.links.get(*slot as usize).map(|link| link.next);
            let slots = std::iter::successors(Some(self.heads[home]), follow);
            slots.filter_map(|slot| self.links.get(slot as usize)).map(|link| link.at).min()
        };
        self.near.last().map(|key| key.at).or_else(|| {
            let level = self.occupied.iter().position(|slots| *slots != 0)?;
            in_slot(level * SLOTS + self.occupied[level].trailing_zeros() as usize)
        })
    }
}
