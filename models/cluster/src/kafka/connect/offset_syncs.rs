//! Offset syncs: mappings from source offsets to target offsets, used to translate consumer group offsets.
//!
//! The writer emits a sync once enough records were mirrored since the last one, and whenever the distance between the
//! two offsets changes (`OffsetSyncWriter`). The store keeps 64 syncs, spaced more densely the newer they are
//! (`OffsetSyncStore`, KAFKA-14666, KAFKA-15202).

use std::hash::Hash;

/// A record's offset on the source and on the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct OffsetSync {
    pub(super) upstream: u64,
    pub(super) downstream: u64,
}

/// The rule for when the next sync is due. The number is `offset.lag.max`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum SyncRule {
    /// After this many mirrored records.
    Distance(u64),
    /// [`Defect::SyncIntervalMismatch`]: once the target offset is this far from its linear extrapolation.
    ///
    /// [`Defect::SyncIntervalMismatch`]: faultline_types::defect::Defect::SyncIntervalMismatch
    Drift(u64),
}

/// The per-partition state that decides when a sync is due.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct SyncWriter {
    previous: Option<OffsetSync>,
    /// The last regular sync.
    published: Option<OffsetSync>,
    /// The newest record, if no sync was emitted for it.
    delayed: Option<OffsetSync>,
}

impl SyncWriter {
    /// Records an acknowledged record and returns whether a sync must be emitted now.
    pub(super) fn copied(&mut self, sync: OffsetSync, rule: SyncRule) -> bool {
        let is_far = self.published.is_none_or(|last| match rule {
            SyncRule::Distance(max_lag) => sync.downstream.saturating_sub(last.downstream + 1) >= max_lag,
            SyncRule::Drift(max_lag) => {
                let expected = last.downstream + sync.upstream.saturating_sub(last.upstream);
                expected.abs_diff(sync.downstream) >= max_lag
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

    /// Returns the delayed sync to emit on an offset commit, which makes translation exact for an idle partition
    /// (KAFKA-15906). It does not postpone the next regular sync.
    pub(super) fn committed(&mut self) -> Option<OffsetSync> {
        self.delayed.take()
    }
}

/// Number of syncs kept per partition.
const SLOTS: usize = 64;

/// The offset syncs of one partition, used for translation.
///
/// For any two slots `i < j` with different syncs, the older sync is at most `2^j - 2^i` and at least `2^(i - 2)`
/// records behind the newer one. Translation is therefore exact near the end of the log. For a lagging group, the
/// translated offset is too low by roughly the group's lag.
#[derive(Clone, Debug, Hash)]
pub(super) struct SyncStore(Box<[OffsetSync]>);

impl SyncStore {
    /// Creates a store from a partition's first sync.
    pub(super) fn new(first: OffsetSync) -> Self {
        Self(vec![first; SLOTS].into())
    }

    /// Adds a sync read from the topic.
    pub(super) fn insert(&mut self, new: OffsetSync) {
        // The source was reset, or a restarted task is mirroring records again, so all stored syncs are invalid.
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
            // Find the newest old sync that still fits between its neighbours.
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

    /// Translates a group's committed source offset to the target. The result is never ahead of what the group has
    /// read, and is `None` if no sync is old enough. `linear` selects [`Defect::LinearOffsetTranslation`].
    ///
    /// [`Defect::LinearOffsetTranslation`]: faultline_types::defect::Defect::LinearOffsetTranslation
    pub(super) fn translate(&self, offset: u64, linear: bool) -> Option<u64> {
        let sync = self.0.iter().find(|sync| sync.upstream <= offset)?;
        let behind = offset - sync.upstream;
        Some(sync.downstream + if linear { behind } else { behind.min(1) })
    }
}

/// Invariant B: the older sync is not too old for its slot.
fn near(newer: OffsetSync, older: OffsetSync, i: usize, j: usize) -> bool {
    let bound = (1u64 << j) - (1u64 << i);
    newer == older || newer.upstream <= older.upstream.saturating_add(bound)
}

/// Invariant C: the two syncs are not too close together.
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
    fn a_sync_is_emitted_every_hundred_records_and_where_offsets_jump() {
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
    fn an_offset_is_never_translated_ahead_and_is_rewound_in_proportion_to_its_lag() {
        for seed in 0..20 {
            let mut random = Random::new(seed, Purpose::Workload, 0);
            let (mut upstream, mut downstream) = (0, 0);
            let mut copies = vec![at(0, 0)];
            let mut store = SyncStore::new(at(0, 0));
            let mut writer = SyncWriter::default();
            writer.copied(at(0, 0), SyncRule::Distance(100));
            for _ in 0..20_000 {
                // The source occasionally has an offset without a record.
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
                let position = store.translate(group, false).expect("the first record has a sync");
                let lag = upstream - group;
                assert!(
                    position <= copies[read].downstream,
                    "seed {seed}: {group} is {position}, ahead of {:?}",
                    copies[read]
                );
                let again = copies[read].downstream - position;
                assert!(again <= 200 + 4 * lag, "seed {seed}: {again} records re-read for a lag of {lag}");
            }
        }
    }

    #[test]
    fn offsets_are_translated_as_kafkas_classes_translate_them() {
        let table = include_str!("../../../../../tests/kafka-tables/mirror-offsets.tsv");
        let rows = Vec::from_iter(table.lines().skip(2).map(|line| Vec::from_iter(line.split('\t'))));
        for history in rows.chunk_by(|one, next| one[0] == next[0]) {
            let (mut writer, mut store, mut downstream) = (SyncWriter::default(), None::<SyncStore>, 0);
            for row in history {
                let [max_lag, first, count, commits, offset] = [0, 1, 2, 3, 4].map(|at| row[at].parse().unwrap());
                let mut syncs = Vec::from_iter((0..count).map(|index| at(first + index, downstream + index)));
                syncs.retain(|sync| writer.copied(*sync, SyncRule::Distance(max_lag)));
                if commits == 1 {
                    syncs.extend(writer.committed());
                }
                downstream += count;

                for sync in syncs {
                    match &mut store {
                        Some(store) => store.insert(sync),
                        None => store = Some(SyncStore::new(sync)),
                    }
                }
                assert_eq!(store.as_ref().unwrap().translate(offset, false), row[5].parse().ok(), "{row:?}");
            }
        }
    }

    #[test]
    fn a_task_that_replays_records_resets_the_store() {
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
