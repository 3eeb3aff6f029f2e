//! Randomness: ChaCha8 streams keyed by (seed, purpose, entity), sampled with integer arithmetic.
//!
//! `rand_chacha` guarantees the same output for the same key on every platform and version. The samplers of `rand` do
//! not, and `ln`/`exp` differ between platforms. So only the raw words come from the library; all distributions are
//! implemented here.

use std::hash::Hasher;

use rand_chacha::ChaCha8Rng;
use rand_core::{RngCore, SeedableRng};

use crate::fingerprint::Fingerprint;
use crate::time::Span;

/// The purpose of a random stream. Streams with different purposes are independent, so removing a fault or adding a
/// process does not reshuffle the rest of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    /// A process's random choices; the entity is its name.
    Process = 1,
    /// Packet delay and loss in one direction between two hosts; the entity is the pair of their names.
    Link = 2,
    /// Latencies and losses of a host's disk; the entity is the host's name.
    Disk = 3,
    /// The generated fault schedule; the entity is the fault number.
    Schedule = 4,
    /// The clock offset and drift of a host; the entity is the host.
    Clock = 5,
    /// Behaviour of the workload's clients; the entity is the client.
    Workload = 6,
    /// Start-up times of processes; the entity is the process's name.
    Startup = 7,
    /// Metrics scrape times; the entity is the pair of the scraper's host and the process, by name.
    Monitor = 8,
    /// The generated cluster configuration in swarm testing; the entity is the aspect number.
    World = 9,
    /// Schedule mutations in guided search; the entity is the case number.
    Search = 10,
    /// Choice of simulated runs that stand in for real measurements when a model is compared with itself; the entity is
    /// the case number.
    Resampling = 11,
    /// Operator delays and the time of the last backup; the entity is the action number.
    Operator = 12,
}

/// Returns the entity number for a name. Unlike positions, names are stable when other entities are added or removed.
pub fn named(name: &str) -> u64 {
    let mut fingerprint = Fingerprint::default();
    fingerprint.write(name.as_bytes());
    fingerprint.value()
}

/// Returns the entity number for an ordered group of entities.
pub fn together(entities: &[u64]) -> u64 {
    let mut fingerprint = Fingerprint::default();
    entities.iter().for_each(|entity| fingerprint.fold(*entity));
    fingerprint.value()
}

/// A deterministic random stream.
#[derive(Clone, Debug)]
pub struct Random(ChaCha8Rng);

impl Random {
    /// Creates the stream for `purpose` and `entity` in the run with `seed`.
    pub fn new(seed: u64, purpose: Purpose, entity: u64) -> Self {
        let mut key = [0u8; 32];
        key[..8].copy_from_slice(&seed.to_le_bytes());
        key[8..16].copy_from_slice(&(purpose as u64).to_le_bytes());
        key[16..24].copy_from_slice(&entity.to_le_bytes());
        key[24..].copy_from_slice(b"faultlin");
        Self(ChaCha8Rng::from_seed(key))
    }

    /// Returns the next 64 bits.
    #[inline]
    pub fn word(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number in `0..bound`, uniform to within 2^-64 (multiply-shift).
    ///
    /// # Panics
    /// If `bound` is zero.
    pub fn below(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "an empty range has no element to draw");
        ((u128::from(self.word()) * u128::from(bound)) >> 64) as u64
    }

    /// A number in `low..=high`.
    ///
    /// # Panics
    /// If `low > high`.
    pub fn within(&mut self, low: u64, high: u64) -> u64 {
        assert!(low <= high, "the range {low}..={high} is empty");
        match (high - low).checked_add(1) {
            Some(width) => low + self.below(width),
            None => self.word(),
        }
    }

    /// Returns a span in `low..=high`.
    pub fn span(&mut self, low: Span, high: Span) -> Span {
        Span::from_ns(self.within(low.as_ns(), high.as_ns()))
    }

    /// Samples the time a runnable thread waits for a core: `longest` times the product of five uniform fractions. The
    /// mean is 1/32 of `longest` and the median about 1/100.
    pub fn wait(&mut self, longest: Span) -> Span {
        if longest == Span::ZERO {
            return longest;
        }
        let mut share = || self.word() >> 32;
        let shares = [share(), share(), share(), share(), share()];
        shares.into_iter().fold(longest, |left, share| left.scaled(share, 1 << 32))
    }

    /// Returns the mean of [`Random::wait`].
    pub fn mean_wait(longest: Span) -> Span {
        longest / 32
    }

    /// Returns true with probability `numerator / denominator`.
    pub fn chance(&mut self, numerator: u64, denominator: u64) -> bool {
        self.below(denominator) < numerator
    }

    /// An index of a non-empty slice of weights, drawn by weight.
    ///
    /// # Panics
    /// If the weights add up to zero.
    pub fn weighted(&mut self, weights: &[u64]) -> usize {
        let mut left = self.below(weights.iter().sum());
        for (index, weight) in weights.iter().enumerate() {
            if left < *weight {
                return index;
            }
            left -= weight;
        }
        unreachable!("the draw is below the sum of the weights")
    }

    /// Picks an element of a non-empty slice.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len() as u64) as usize]
    }

    /// Shuffles `items` (Fisher-Yates).
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            items.swap(last, self.below(last as u64 + 1) as usize);
        }
    }

    /// A number in `low..=high` whose logarithm is uniform, to within the table's step (1/64 of an octave).
    ///
    /// # Panics
    /// If `low` is zero or greater than `high`.
    pub fn log_uniform(&mut self, low: u64, high: u64) -> u64 {
        assert!(0 < low && low <= high, "a log-uniform range needs 0 < low <= high");
        let position = self.within(log2_fixed(low), log2_fixed(high));
        exp2_fixed(position).clamp(low, high)
    }
}

/// log2(x) in 1/2^16 octaves, by repeated squaring in integers.
fn log2_fixed(x: u64) -> u64 {
    let octave = 63 - u64::from(x.leading_zeros());
    let mut mantissa = (u128::from(x) << 63) >> octave;
    let mut fraction = 0;
    for bit in (0..16).rev() {
        mantissa = (mantissa * mantissa) >> 63;
        if mantissa >= 1 << 64 {
            mantissa >>= 1;
            fraction |= 1 << bit;
        }
    }
    (octave << 16) | fraction
}

/// The inverse of [`log2_fixed`], rounded down. Multiplies those of the powers 2^(1/2), 2^(1/4) ... whose bits are set
/// in the fractional part.
fn exp2_fixed(position: u64) -> u64 {
    let octave = position >> 16;
    let mut value: u128 = 1 << 63;
    let mut factor: u128 = 2 << 62;
    for bit in (0..16).rev() {
        // `factor` goes 2^(1/2), 2^(1/4), ...: each is the square root of the one before.
        factor = (factor << 62).isqrt();
        if position >> bit & 1 == 1 {
            value = (value * factor) >> 62;
        }
    }
    (value >> (63 - octave.min(63))) as u64
}

#[test]
fn log_uniform_samples_cover_the_range_evenly_by_octave() {
    let mut random = Random::new(7, Purpose::Schedule, 0);
    let mut octaves = [0u32; 10];
    for _ in 0..10_000 {
        let draw = random.log_uniform(1_000, 1_023_999);
        assert!((1_000..1_024_000).contains(&draw));
        octaves[(draw / 1_000).ilog2() as usize] += 1;
    }
    assert!(octaves.iter().all(|&n| (850..1150).contains(&n)), "{octaves:?}");
}

#[test]
fn streams_of_different_keys_are_independent_and_stable() {
    let word = |seed, purpose, entity| Random::new(seed, purpose, entity).word();
    assert_eq!(word(7, Purpose::Process, 0), word(7, Purpose::Process, 0));
    assert_ne!(word(7, Purpose::Process, 0), word(7, Purpose::Process, 1));
    assert_ne!(word(7, Purpose::Process, 0), word(7, Purpose::Link, 0));
    assert_ne!(word(7, Purpose::Process, 0), word(8, Purpose::Process, 0));
}
