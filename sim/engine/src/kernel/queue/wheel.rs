//! A hierarchical timing wheel (Varghese and Lauck 1987), whose lowest level is a calendar queue (Brown 1988).
//!
//! Keys of the next few ticks, which include most packets, are in the *ring*. Its buckets are so narrow that few hold
//! more than one key, so pushing and popping take almost no branch that the CPU cannot predict. Later keys wait
//! unsorted in the buckets of increasingly coarse *levels*, and move down as their time approaches. Most timers are
//! cancelled before they ever move.
//!
//! The wheel needs no sequence numbers: simultaneous keys always share a bucket, and never pass each other in it.

use faultline_types::time::Instant;

/// A tick lasts 2^24 ns, about 17 ms.
const TICK_BITS: u32 = 24;
/// Number of ticks in the ring, which therefore reaches at least 50 ms ahead.
const RING_TICKS: u64 = 4;
/// A bucket of the ring spans 2^16 ns, about 66 µs.
const BUCKET_BITS: u32 = 16;
/// The buckets in one word of the ring's bitmap span 2^22 ns.
const WORD_BITS: u32 = BUCKET_BITS + LEVEL_BITS;
const WORDS_PER_TICK: u64 = 1 << (TICK_BITS - WORD_BITS);
const RING_WORDS: usize = (RING_TICKS * WORDS_PER_TICK) as usize;
const RING_BUCKETS: usize = RING_WORDS * WORD;
/// Each level has 64 buckets, so that its bitmap fits in one word.
const LEVEL_BITS: u32 = 6;
const WORD: usize = 1 << LEVEL_BITS;
/// Enough levels to cover the whole time range.
const LEVELS: usize = (u64::BITS - TICK_BITS).div_ceil(LEVEL_BITS) as usize;
/// The buckets of the ring are numbered first, then those of each level.
const BUCKETS: usize = RING_BUCKETS + LEVELS * WORD;
/// Number of keys that a new key may pass in a bucket of the ring. Beyond that, the bucket is sorted when it is due.
const LINEAR_INSERT_LIMIT: usize = 8;

/// A node of a bucket's circular list.
#[derive(Clone, Copy, Debug)]
struct Link {
    /// Zero in a sentinel, so that no key passes it.
    at: Instant,
    next: u32,
    previous: u32,
}

impl Link {
    /// Returns the sentinel of an empty bucket.
    fn empty(bucket: usize) -> Self {
        Self { at: Instant::ZERO, next: bucket as u32, previous: bucket as u32 }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Wheel {
    /// The start of the ring, in words since time zero. Earlier keys share the first bucket of this word.
    start: u64,
    /// The sentinel of each bucket, followed by the node of each slab slot.
    links: Vec<Link>,
    /// Bitmap of non-empty buckets. Those of the levels all begin after the last tick of the ring.
    occupied: [u64; BUCKETS / WORD],
    /// Bitmap of the ring's buckets that may be out of order.
    unsorted: [u64; RING_WORDS],
}

impl Default for Wheel {
    fn default() -> Self {
        let links = (0..BUCKETS).map(Link::empty).collect();
        Self { start: 0, links, occupied: [0; _], unsorted: [0; _] }
    }
}

#[inline]
fn tick_of(at: Instant) -> u64 {
    at.as_ns() >> TICK_BITS
}

/// Returns a bucket's bit within its word of a bitmap.
#[inline]
fn bit(bucket: usize) -> u64 {
    1 << (bucket % WORD)
}

impl Wheel {
    /// Inserts a key after all others with the same time.
    #[inline(always)]
    pub(super) fn push(&mut self, at: Instant, slot: u32) {
        let node = BUCKETS + slot as usize;
        if node >= self.links.len() {
            self.grow(node);
        }
        if tick_of(at) <= self.last_tick() {
            self.add_to_ring(at, node);
        } else {
            self.add_to_levels(at, node, self.last_tick());
        }
    }

    #[cold]
    fn grow(&mut self, node: usize) {
        self.links.resize(node + 1, Link::empty(0));
    }

    #[inline]
    fn last_tick(&self) -> u64 {
        self.start / WORDS_PER_TICK + (RING_TICKS - 1)
    }

    #[inline(always)]
    fn add_to_ring(&mut self, at: Instant, node: usize) {
        let bucket = (at.as_ns() >> BUCKET_BITS).max(self.start << LEVEL_BITS) as usize % RING_BUCKETS;
        let last = self.links[bucket].previous as usize;
        if self.links[last].at <= at {
            self.link_before(bucket, at, node);
        } else {
            self.insert_out_of_order(bucket, at, node);
        }
        self.occupied[bucket / WORD] |= bit(bucket);
    }

    /// Inserts a key that precedes the last one in a bucket of the ring. If its place is far from the end, appends it
    /// and leaves the bucket to be sorted.
    #[inline(never)]
    fn insert_out_of_order(&mut self, bucket: usize, at: Instant, node: usize) {
        let mut next = bucket;
        for _ in 0..=LINEAR_INSERT_LIMIT {
            let previous = self.links[next].previous as usize;
            if self.links[previous].at <= at {
                return self.link_before(next, at, node);
            }
            next = previous;
        }
        self.unsorted[bucket / WORD] |= bit(bucket);
        self.link_before(bucket, at, node);
    }

    /// Appends a key to its bucket. The level is the highest digit in which its tick differs from the earlier tick
    /// `origin`.
    #[inline(never)]
    fn add_to_levels(&mut self, at: Instant, node: usize, origin: u64) {
        let tick = tick_of(at);
        let level = (tick ^ origin).ilog2() / LEVEL_BITS;
        let digit = (tick >> (level * LEVEL_BITS)) as usize % WORD;
        let bucket = RING_BUCKETS + level as usize * WORD + digit;
        self.link_before(bucket, at, node);
        self.occupied[bucket / WORD] |= bit(bucket);
    }

    #[inline(always)]
    fn link_before(&mut self, next: usize, at: Instant, node: usize) {
        let links = self.links.as_mut_slice();
        let previous = std::mem::replace(&mut links[next].previous, node as u32);
        links[previous as usize].next = node as u32;
        links[node] = Link { at, next: next as u32, previous };
    }

    pub(super) fn cancel(&mut self, slot: u32) {
        let Link { next, previous, .. } = self.links[BUCKETS + slot as usize];
        self.links[next as usize].previous = previous;
        self.links[previous as usize].next = next;
        if next == previous {
            // Only the sentinel is left.
            self.occupied[next as usize / WORD] &= !bit(next as usize);
        }
    }

    /// Removes the next key if it is due by `limit`, and returns its time and slab slot.
    #[inline(always)]
    pub(super) fn pop_until(&mut self, limit: Instant) -> Option<(Instant, u32)> {
        let bucket = loop {
            match self.first_in_word(self.start) {
                Some(bucket) => break bucket,
                None if self.turn(limit) => {}
                None => return None,
            }
        };
        if self.unsorted[bucket / WORD] & bit(bucket) != 0 {
            self.sort(bucket);
        }
        let links = self.links.as_mut_slice();
        let node = links[bucket].next as usize;
        let Link { at, next, .. } = links[node];
        if at > limit {
            return None;
        }
        links[bucket].next = next;
        links[next as usize].previous = bucket as u32;
        // Clear the bit of an emptied bucket without a branch, which would often be mispredicted.
        self.occupied[bucket / WORD] &= !(u64::from(next as usize == bucket) << (bucket % WORD));
        Some((at, (node - BUCKETS) as u32))
    }

    /// Returns the earliest non-empty bucket in a word of the ring.
    #[inline(always)]
    fn first_in_word(&self, word: u64) -> Option<usize> {
        let index = word as usize % RING_WORDS;
        let buckets = self.occupied[index];
        (buckets != 0).then(|| index * WORD + buckets.trailing_zeros() as usize)
    }

    /// Returns the earliest non-empty bucket of the ring and its word.
    fn first_in_ring(&self) -> Option<(usize, u64)> {
        let end = (self.last_tick() + 1) * WORDS_PER_TICK;
        (self.start..end).find_map(|word| Some((self.first_in_word(word)?, word)))
    }

    /// Returns the earliest non-empty bucket of the levels and its first tick. Their digits are relative to `origin`.
    fn first_in_levels(&self, origin: u64) -> Option<(usize, u64)> {
        let levels = &self.occupied[RING_WORDS..];
        let level = levels.iter().position(|buckets| *buckets != 0)?;
        let digit = levels[level].trailing_zeros();
        let shift = level as u32 * LEVEL_BITS;
        let above = origin >> shift >> LEVEL_BITS;
        Some((RING_BUCKETS + level * WORD + digit as usize, (above << LEVEL_BITS | u64::from(digit)) << shift))
    }

    /// Moves the start of the ring to the next non-empty bucket, unless that begins after `limit`. Returns whether it
    /// moved.
    #[inline(never)]
    fn turn(&mut self, limit: Instant) -> bool {
        let origin = self.last_tick();
        let in_ring = self.first_in_ring().map(|(_, word)| word);
        let next = in_ring.or_else(|| self.first_in_levels(origin).map(|(_, tick)| tick * WORDS_PER_TICK));
        let Some(start) = next.filter(|word| *word <= limit.as_ns() >> WORD_BITS) else { return false };
        self.start = start;
        if self.last_tick() > origin {
            self.cascade(origin);
        }
        true
    }

    /// Moves keys down from the buckets that the ring has reached since its last tick was `origin`.
    fn cascade(&mut self, mut origin: u64) {
        while let Some((bucket, begins)) = self.first_in_levels(origin)
            && begins <= self.last_tick()
        {
            origin = begins;
            self.occupied[bucket / WORD] &= !bit(bucket);
            let mut node = std::mem::replace(&mut self.links[bucket], Link::empty(bucket)).next as usize;
            while node != bucket {
                let Link { at, next, .. } = self.links[node];
                if tick_of(at) <= self.last_tick() {
                    self.add_to_ring(at, node);
                } else {
                    self.add_to_levels(at, node, origin);
                }
                node = next as usize;
            }
        }
    }

    #[cold]
    fn sort(&mut self, bucket: usize) {
        let mut keys: Vec<_> = self.keys(bucket).collect();
        keys.sort_by_key(|(at, _)| *at);
        self.links[bucket] = Link::empty(bucket);
        for (at, node) in keys {
            self.link_before(bucket, at, node);
        }
        self.unsorted[bucket / WORD] &= !bit(bucket);
    }

    /// Iterates over the times and nodes of a bucket.
    fn keys(&self, bucket: usize) -> impl Iterator<Item = (Instant, usize)> {
        let follow = move |node: &usize| Some(self.links[*node].next as usize).filter(|next| *next != bucket);
        std::iter::successors(follow(&bucket), follow).map(|node| (self.links[node].at, node))
    }

    pub(super) fn next_at(&self) -> Option<Instant> {
        let (bucket, _) = self.first_in_ring().or_else(|| self.first_in_levels(self.last_tick()))?;
        self.keys(bucket).map(|(at, _)| at).min()
    }
}
