//! Which record of the source stands where at the target: known points, from which positions of consumer groups are translated.
//!
//! The writer publishes a point when enough was copied since the last one, and wherever the distance between the two offsets changes
//! (`OffsetSyncWriter`). The store keeps 64 of them, the nearer the newer (`OffsetSyncStore`, KAFKA-14666, KAFKA-15202).

use std::hash::Hash;

/// A record of the source with the offset of its copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct OffsetSync {
    pub(super) upstream: u64,
    pub(super) downstream: u64,
}

/// When a point is far enough from the last one; the number is `offset.lag.max`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum SyncRule {
    /// So many records were copied since.
    Distance(u64),
    /// [`Defect::SyncIntervalMismatch`]: the copy is so far from where it would stand if nothing had changed.
    ///
    /// [`Defect::SyncIntervalMismatch`]: crate::defect::Defect::SyncIntervalMismatch
    Drift(u64),
}

/// What a task remembers of a partition to say when a point is due.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct SyncWriter {
    previous: Option<OffsetSync>,
    /// The last point that was published.
    published: Option<OffsetSync>,
    /// The newest record that no point tells of.
    delayed: Option<OffsetSync>,
}

impl SyncWriter {
    /// The target has acknowledged a copy. Returns whether a point is to be published at once.
    pub(super) fn copied(&mut self, sync: OffsetSync, rule: SyncRule) -> bool {
        let is_far = self.published.is_none_or(|last| match rule {
            SyncRule::Distance(most) => sync.downstream.saturating_sub(last.downstream + 1) >= most,
            SyncRule::Drift(most) => {
                let expected = last.downstream + sync.upstream.saturating_sub(last.upstream);
                expected.abs_diff(sync.downstream) >= most
            }
        });
        let jumps = self
            .previous
            .is_some_and(|before| sync.upstream != before.upstream + 1 || sync.downstream < before.downstream);
        self.previous = Some(sync);
        if is_far || jumps {
            self.published = Some(sync);
            self.delayed = None;
        } else {
            self.delayed = Some(sync);
        }
        is_far || jumps
    }

    /// Positions were stored: what is not published yet is now, so that a quiet partition is exact (KAFKA-15906).
    pub(super) fn committed(&mut self) -> Option<OffsetSync> {
        let sync = self.delayed.take()?;
        self.published = Some(sync);
        Some(sync)
    }
}

/// How many points are kept of a partition.
const SLOTS: usize = 64;

/// The points of a partition that positions are translated from.
///
/// Of any two slots `i < j` with different points the older one is at most `2^j - 2^i` records back, and at least `2^(i - 2)`: so near
/// the end of the log translation is exact, and far from it a position falls back by about its own distance.
#[derive(Clone, Debug, Hash)]
pub(super) struct SyncStore(Box<[OffsetSync]>);

impl SyncStore {
    /// Of a partition of which this is the first point.
    pub(super) fn new(first: OffsetSync) -> Self {
        Self(vec![first; SLOTS].into())
    }

    /// A point was read.
    pub(super) fn insert(&mut self, new: OffsetSync) {
        // The source began anew, or a restarted task copies again: nothing that was known is sure any more.
        if new.upstream < self.0[0].upstream {
            self.0.fill(new);
            return;
        }
        let old = self.0.clone();
        let mut replacement = new;
        let mut next = 0;
        self.0[0] = new;
        for current in 1..SLOTS {
            let previous = current - 1;
            // The newest of the old points that still fits between its neighbours.
            loop {
                let candidate = old[next];
                let is_recent = near(self.0[previous], candidate, previous, current);
                let is_apart = apart(self.0[previous], candidate, previous);
                let leaves_room = current == SLOTS - 1 || apart(candidate, self.0[current + 1], current);
                let is_twice = next + 1 < SLOTS && candidate == old[next + 1];
                let fits = is_recent && is_apart && leaves_room;
                if fits {
                    replacement = candidate;
                }
                let skips = is_twice || !is_apart;
                if fits || skips {
                    next += 1;
                }
                if next >= current || !skips {
                    break;
                }
            }
            if near(self.0[previous], self.0[current], previous, current) {
                break;
            }
            self.0[current] = replacement;
        }
    }

    /// The position at the target of a group that has read the source up to `offset`, which is its next one. Never ahead of what the
    /// group has read; `None` if no point is old enough. `linear` as [`Defect::LinearOffsetTranslation`] does it.
    ///
    /// [`Defect::LinearOffsetTranslation`]: crate::defect::Defect::LinearOffsetTranslation
    pub(super) fn translate(&self, offset: u64, linear: bool) -> Option<u64> {
        let sync = self.0.iter().find(|sync| sync.upstream <= offset)?;
        let behind = offset - sync.upstream;
        Some(sync.downstream + if linear { behind } else { behind.min(1) })
    }
}

/// Invariant B: the older point is not too old for its slot.
fn near(newer: OffsetSync, older: OffsetSync, i: usize, j: usize) -> bool {
    let bound = (1u64 << j) - (1u64 << i);
    newer == older || newer.upstream <= older.upstream.saturating_add(bound)
}

/// Invariant C: the two are not too close.
fn apart(newer: OffsetSync, older: OffsetSync, i: usize) -> bool {
    let bound = 1u64 << i.saturating_sub(2);
    newer == older || newer.upstream >= older.upstream.saturating_add(bound)
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultline_types::random::{Purpose, Random};

    fn at(upstream: u64, downstream: u64) -> OffsetSync {
        OffsetSync { upstream, downstream }
    }

    #[test]
    fn a_point_is_published_every_hundred_records_and_where_offsets_part() {
        let mut writer = SyncWriter::default();
        let published: Vec<u64> =
            (0..400).filter(|offset| writer.copied(at(*offset, *offset), SyncRule::Distance(100))).collect();
        assert_eq!(published, [0, 101, 202, 303], "measured: every 101");
        let mut drifting = SyncWriter::default();
        let published = (0..400).filter(|offset| drifting.copied(at(*offset, *offset), SyncRule::Drift(100))).count();
        assert_eq!(published, 1, "the distance never changes");
        assert!(!writer.copied(at(400, 400), SyncRule::Distance(100)));
        assert!(writer.copied(at(402, 401), SyncRule::Distance(100)), "a record of the source is missing");
        assert!(!writer.copied(at(403, 402), SyncRule::Distance(100)));
        assert_eq!(writer.committed(), Some(at(403, 402)));
        assert_eq!(writer.committed(), None);
    }

    #[test]
    fn a_position_is_never_translated_ahead_and_falls_back_by_its_own_distance() {
        for seed in 0..20 {
            let mut random = Random::new(seed, Purpose::Workload, 0);
            let (mut upstream, mut downstream) = (0, 0);
            let mut copies = vec![at(0, 0)];
            let mut store = SyncStore::new(at(0, 0));
            let mut writer = SyncWriter::default();
            writer.copied(at(0, 0), SyncRule::Distance(100));
            for _ in 0..20_000 {
                // Now and then the source has an offset that is no record.
                upstream += 1 + u64::from(random.chance(1, 500));
                downstream += 1;
                copies.push(at(upstream, downstream));
                if writer.copied(at(upstream, downstream), SyncRule::Distance(100)) {
                    store.insert(at(upstream, downstream));
                }
            }
            for _ in 0..200 {
                let read = random.below(copies.len() as u64) as usize;
                let group = copies[read].upstream;
                let position = store.translate(group, false).expect("the first record is a point");
                let lag = upstream - group;
                assert!(
                    position <= copies[read].downstream,
                    "seed {seed}: {group} is {position}, ahead of {:?}",
                    copies[read]
                );
                let again = copies[read].downstream - position;
                assert!(again <= 200 + 4 * lag, "seed {seed}: {again} records again for a lag of {lag}");
            }
        }
    }

    #[test]
    fn a_task_that_copies_again_wipes_what_was_known() {
        let mut store = SyncStore::new(at(0, 0));
        for sync in (1..50).map(|n| at(n * 101, n * 101)) {
            store.insert(sync);
        }
        assert!(store.translate(300, false).is_some());
        store.insert(at(2_000, 4_950));
        assert_eq!(store.translate(300, false), None, "groups behind the replay wait");
        assert_eq!((store.translate(2_000, false), store.translate(2_050, false)), (Some(4_950), Some(4_951)));
    }
}
