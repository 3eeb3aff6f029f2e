//! The event queue: ordered by time, then by insertion, with cancellation.
//!
//! Events are stored in a slab, and a separate structure orders small keys. Its four implementations differ only in
//! speed; `docs/findings/performance.md` compares them.

mod lazy;
mod radix;
#[cfg(test)]
mod tests;
mod wheel;

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;

use faultline_types::time::Instant;

use self::lazy::{Lazy, Quaternary};
use self::radix::Radix;
use self::wheel::Wheel;

/// The data structure that orders events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum QueueKind {
    /// A hierarchical timing wheel: constant time for everything, cancellation included.
    #[default]
    Wheel,
    /// The standard library's binary heap. Cancelled events stay in it until they are due or form the majority.
    BinaryHeap,
    /// A heap whose nodes have four children.
    QuaternaryHeap,
    /// A radix heap: events move to finer buckets as their time comes near.
    RadixHeap,
}

impl QueueKind {
    /// All kinds, the default first.
    pub const ALL: [Self; 4] = [Self::Wheel, Self::BinaryHeap, Self::QuaternaryHeap, Self::RadixHeap];

    /// Returns the name used on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Wheel => "wheel",
            Self::BinaryHeap => "binary-heap",
            Self::QuaternaryHeap => "4-ary-heap",
            Self::RadixHeap => "radix-heap",
        }
    }

    /// Returns the kind with this name.
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// A handle for cancelling a queued event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ticket {
    slot: u32,
    sequence: u64,
}

/// An event's sort key and slab slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Key {
    at: Instant,
    sequence: u64,
    slot: u32,
}

impl Key {
    /// Combines the time and the sequence number into one comparable number. Sequence numbers are unique, so the slot
    /// is not needed.
    fn rank(self) -> u128 {
        u128::from(self.at.as_ns()) << 64 | u128::from(self.sequence)
    }
}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Key {
    fn cmp(&self, other: &Self) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "a box would add a load to every operation of the default queue")]
enum Order {
    Wheel(Wheel),
    BinaryHeap(Lazy<BinaryHeap<Reverse<Key>>>),
    QuaternaryHeap(Lazy<Quaternary>),
    RadixHeap(Lazy<Radix>),
}

impl Order {
    fn new(kind: QueueKind) -> Self {
        match kind {
            QueueKind::Wheel => Self::Wheel(Wheel::default()),
            QueueKind::BinaryHeap => Self::BinaryHeap(Lazy::default()),
            QueueKind::QuaternaryHeap => Self::QuaternaryHeap(Lazy::default()),
            QueueKind::RadixHeap => Self::RadixHeap(Lazy::default()),
        }
    }

    fn kind(&self) -> QueueKind {
        match self {
            Self::Wheel(_) => QueueKind::Wheel,
            Self::BinaryHeap(_) => QueueKind::BinaryHeap,
            Self::QuaternaryHeap(_) => QueueKind::QuaternaryHeap,
            Self::RadixHeap(_) => QueueKind::RadixHeap,
        }
    }

    /// Inserts a key. The code for the wheel is inlined so that the key stays in registers. The code for the other
    /// queue kinds is kept out of the event loop.
    #[inline(always)]
    fn push(&mut self, key: Key) {
        if let Self::Wheel(wheel) = self {
            wheel.push(key.at, key.slot);
        } else {
            self.push_any(key.at, key.sequence, key.slot);
        }
    }

    #[inline(never)]
    fn push_any(&mut self, at: Instant, sequence: u64, slot: u32) {
        let key = Key { at, sequence, slot };
        match self {
            Self::Wheel(wheel) => wheel.push(key.at, key.slot),
            Self::BinaryHeap(heap) => heap.push(key),
            Self::QuaternaryHeap(heap) => heap.push(key),
            Self::RadixHeap(heap) => heap.push(key),
        }
    }
}

/// A slot of the slab.
#[derive(Clone, Debug)]
enum Entry<E> {
    /// A queued event. A key with another sequence number belongs to a cancelled event.
    Queued { sequence: u64, event: E },
    /// A member of the list of free slots.
    Free { next: u32 },
}

impl<E> Entry<E> {
    /// Returns the sequence number of the queued event.
    fn sequence(&self) -> Option<u64> {
        match self {
            Self::Queued { sequence, .. } => Some(*sequence),
            Self::Free { .. } => None,
        }
    }
}

/// The queue of future events.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    order: Order,
    entries: Vec<Entry<E>>,
    /// The first free slot, or the length of `entries` if there is none.
    free: u32,
    sequence: u64,
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Self::new(QueueKind::default())
    }
}

impl<E> Queue<E> {
    /// Creates an empty queue.
    pub fn new(kind: QueueKind) -> Self {
        Self { order: Order::new(kind), entries: Vec::new(), free: 0, sequence: 0 }
    }

    /// Switches to another implementation. Tickets stay valid.
    pub fn reorder(&mut self, kind: QueueKind) {
        let mut order = Order::new(kind);
        while let Some(key) = self.next_key(Instant::MAX) {
            order.push(key);
        }
        self.order = order;
    }

    /// Reschedules events: `f` maps an event and its time to the new time. Simultaneous events keep their insertion
    /// order. No event may move before one that was already popped. Visits every event, so use it rarely.
    pub fn retime(&mut self, mut f: impl FnMut(&E, Instant) -> Instant) {
        let mut keys = Vec::new();
        while let Some(key) = self.next_key(Instant::MAX) {
            let Entry::Queued { event, .. } = &self.entries[key.slot as usize] else {
                unreachable!("a live key has an event")
            };
            keys.push(Key { at: f(event, key.at), ..key });
        }
        // Simultaneous keys must be inserted in sequence order.
        keys.sort_unstable();
        self.order = Order::new(self.order.kind());
        keys.into_iter().for_each(|key| self.order.push(key));
    }

    /// Inserts an event after all others with the same time. `at` must not precede an event that was already popped.
    #[inline(always)]
    pub fn push(&mut self, at: Instant, event: E) -> Ticket {
        self.sequence += 1;
        let sequence = self.sequence;
        let slot = self.free;
        if slot as usize >= self.entries.len() {
            self.grow();
        }
        let entry = &mut self.entries[slot as usize];
        let Entry::Free { next } = *entry else { unreachable!("the free list holds only free slots") };
        (*entry, self.free) = (Entry::Queued { sequence, event }, next);
        self.order.push(Key { at, sequence, slot });
        Ticket { slot, sequence }
    }

    /// Returns the slab slot of the next event that is pushed. No other event has it until that one leaves the queue.
    pub(crate) fn vacant_slot(&self) -> u32 {
        self.free
    }

    #[cold]
    fn grow(&mut self) {
        self.entries.push(Entry::Free { next: self.free + 1 });
    }

    /// Frees a slot and returns its event.
    #[inline(always)]
    fn release(&mut self, slot: u32) -> E {
        let next = std::mem::replace(&mut self.free, slot);
        match std::mem::replace(&mut self.entries[slot as usize], Entry::Free { next }) {
            Entry::Queued { event, .. } => event,
            Entry::Free { .. } => unreachable!("a live key has an event"),
        }
    }

    /// Cancels an event. Returns whether it was still queued.
    pub fn cancel(&mut self, ticket: Ticket) -> bool {
        if self.entries[ticket.slot as usize].sequence() != Some(ticket.sequence) {
            return false;
        }
        self.release(ticket.slot);
        let entries = &self.entries;
        let is_live = |key: Key| is_live(entries, key);
        match &mut self.order {
            Order::Wheel(wheel) => wheel.cancel(ticket.slot),
            Order::BinaryHeap(heap) => heap.cancel(is_live),
            Order::QuaternaryHeap(heap) => heap.cancel(is_live),
            Order::RadixHeap(heap) => heap.cancel(is_live),
        }
        true
    }

    /// Removes and returns the next event, if it is due by `limit`.
    #[inline]
    pub fn pop_until(&mut self, limit: Instant) -> Option<(Instant, E)> {
        let (at, slot) = match &mut self.order {
            Order::Wheel(wheel) => wheel.pop_until(limit)?,
            _ => self.next_key(limit).map(|key| (key.at, key.slot))?,
        };
        Some((at, self.release(slot)))
    }

    #[inline(never)]
    fn next_key(&mut self, limit: Instant) -> Option<Key> {
        let entries = &self.entries;
        let is_live = |key: Key| is_live(entries, key);
        match &mut self.order {
            Order::Wheel(wheel) => {
                let (at, slot) = wheel.pop_until(limit)?;
                Some(Key { at, sequence: entries[slot as usize].sequence().expect("a live key has an event"), slot })
            }
            Order::BinaryHeap(heap) => heap.pop_until(limit, is_live),
            Order::QuaternaryHeap(heap) => heap.pop_until(limit, is_live),
            Order::RadixHeap(heap) => heap.pop_until(limit, is_live),
        }
    }

    /// Returns the time of the next event. It may scan many events, so do not call it per event.
    pub fn next_at(&self) -> Option<Instant> {
        let is_live = |key: Key| is_live(&self.entries, key);
        match &self.order {
            Order::Wheel(wheel) => wheel.next_at(),
            Order::BinaryHeap(heap) => heap.next_at(is_live),
            Order::QuaternaryHeap(heap) => heap.next_at(is_live),
            Order::RadixHeap(heap) => heap.next_at(is_live),
        }
    }
}

fn is_live<E>(entries: &[Entry<E>], key: Key) -> bool {
    entries[key.slot as usize].sequence() == Some(key.sequence)
}
