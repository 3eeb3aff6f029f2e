//! What is known of a partition and its copy.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{ProcessId, ValueId};
use faultline_types::time::Instant;

/// A partition of the source, by offsets.
#[derive(Clone, Debug, Default)]
pub(super) struct Copies {
    /// Acknowledged records that the target does not have: which, and since when.
    missing: BTreeMap<u64, (ValueId, Instant)>,
    /// The same by age: a mirror that is cut off for an hour is looked at every second.
    waiting: BTreeSet<(Instant, u64)>,
    /// Offsets that the target has, as runs from first to last; nearly always one.
    copied: Vec<(u64, u64)>,
    /// From where on each worker may copy something that is there already.
    goes_on: BTreeMap<ProcessId, u64>,
    /// Which records stand where at the target, in the order in which they were copied.
    runs: Vec<Run>,
    /// When the target was last seen to have lost the end of its copy, and where that ended then.
    lost: Option<(Instant, u64)>,
    /// The offset behind the last copy.
    end: u64,
    /// Nobody copies what stands below. A worker that has been here before goes on behind this offset, if the source has lost its end: positions of mirrors name no
    /// epoch, so that nobody finds out that other records stand below.
    unseen: u64,
    /// The newest leader epoch of the source.
    epoch: i32,
}

/// Consecutive records at consecutive offsets.
#[derive(Clone, Copy, Debug)]
struct Run {
    upstream: u64,
    downstream: u64,
    length: u64,
}

impl Copies {
    /// A producer of the source was told that a record stands there.
    pub(super) fn acknowledged(&mut self, offset: u64, value: ValueId, at: Instant) {
        if !self.has(offset) && offset >= self.unseen {
            self.forget(offset);
            self.missing.insert(offset, (value, at));
            self.waiting.insert((at, offset));
        }
    }

    /// A worker found a record at an offset. If it is not the one that was acknowledged there, the source has lost that.
    pub(super) fn read(&mut self, offset: u64, found: ValueId) {
        if self.missing.get(&offset).is_some_and(|(value, _)| *value != found) {
            self.forget(offset);
        }
    }

    /// Nobody waits for a record any more.
    fn forget(&mut self, offset: u64) {
        if let Some((_, since)) = self.missing.remove(&offset) {
            self.waiting.remove(&(since, offset));
        }
    }

    /// Retention deleted what stood below.
    pub(super) fn deleted_below(&mut self, log_start: u64) {
        if self.missing.first_key_value().is_some_and(|(first, _)| *first < log_start) {
            self.missing = self.missing.split_off(&log_start);
            self.waiting.retain(|(_, offset)| *offset >= log_start);
        }
    }

    /// The source goes on at `end` in a new epoch: what stood there or behind it is lost to it, and nobody looks for its copies. Returns
    /// whether the epoch is new.
    pub(super) fn source_ends_at(&mut self, epoch: i32, end: u64) -> bool {
        if epoch < self.epoch {
            return false;
        }
        self.epoch = epoch;
        if let Some(newest) = self.newest().filter(|newest| *newest >= end) {
            self.unseen = newest + 1;
        }
        self.missing.split_off(&end);
        self.waiting.retain(|(_, offset)| *offset < end);
        self.copied.retain_mut(|(first, last)| {
            *last = (*last).min(end.saturating_sub(1));
            *first < end
        });
        self.runs.retain_mut(|run| {
            run.length = run.length.min(end.saturating_sub(run.upstream));
            run.length > 0
        });
        true
    }

    /// A mirror without stored positions begins there: `auto.offset.reset` is `latest`.
    pub(super) fn begins_late(&mut self, from: u64) {
        if self.copied.is_empty() {
            self.unseen = self.unseen.max(from);
            self.deleted_below(from);
        }
    }

    /// A worker goes on from there, whatever it did before.
    pub(super) fn begins(&mut self, worker: ProcessId, from: u64) {
        self.goes_on.insert(worker, from);
    }

    /// From where on a worker may copy.
    pub(super) fn goes_on(&self, worker: ProcessId) -> u64 {
        self.goes_on.get(&worker).copied().unwrap_or(0)
    }

    /// The target acknowledged a copy. Returns whether it is the first.
    pub(super) fn copied(&mut self, worker: ProcessId, offset: u64) -> bool {
        self.begins(worker, offset + 1);
        self.forget(offset);
        let next = self.copied.partition_point(|(first, _)| *first <= offset);
        let touches_next = self.copied.get(next).is_some_and(|(first, _)| *first == offset + 1);
        match next.checked_sub(1).map(|before| self.copied[before]) {
            Some((_, last)) if last >= offset => return false,
            Some((first, last)) if last + 1 == offset => {
                self.copied[next - 1] = (first, if touches_next { self.copied.remove(next).1 } else { offset });
            }
            _ if touches_next => self.copied[next].0 = offset,
            _ => self.copied.insert(next, (offset, offset)),
        }
        true
    }

    /// The target has written something there. What was at that place or behind it before is lost: a log only grows.
    pub(super) fn grows(&mut self, downstream: u64, now: Instant) {
        let end = std::mem::replace(&mut self.end, downstream + 1);
        if downstream < end {
            self.lost = Some((now, downstream));
            self.runs.retain_mut(|run| {
                run.length = run.length.min(downstream.saturating_sub(run.downstream));
                run.length > 0
            });
        }
    }

    /// The copy of a record stands there.
    pub(super) fn stands_at(&mut self, upstream: u64, downstream: u64, now: Instant) {
        self.grows(downstream, now);
        match self.runs.last_mut() {
            Some(run) if (run.upstream + run.length, run.downstream + run.length) == (upstream, downstream) => {
                run.length += 1;
            }
            _ => self.runs.push(Run { upstream, downstream, length: 1 }),
        }
    }

    /// Whether some records have a second copy, or the order is another one than in the source.
    pub(super) fn repeats(&self) -> bool {
        self.runs.len() > 1
    }

    /// The offset behind the last copy.
    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// Whether every record of the source was to be copied: it has not lost any, and the mirror began with the first.
    pub(super) fn is_whole(&self) -> bool {
        self.unseen == 0
    }

    /// When the target was last seen to have lost the end of its copy, and where that ended then.
    pub(super) fn lost(&self) -> Option<(Instant, u64)> {
        self.lost
    }

    /// The first record from `upstream` on that nobody finds who reads the copy from `downstream` on, with where it stands.
    pub(super) fn passed_by(&self, upstream: u64, downstream: u64) -> Option<(u64, u64)> {
        // What is found: the parts of the runs from `downstream` on, as records from first to behind the last.
        let found: Vec<(u64, u64)> = self.runs.iter().filter_map(|run| run.from(downstream)).collect();
        let missed = |run: &Run| {
            let behind = run.upstream + run.length.min(downstream.saturating_sub(run.downstream));
            let mut record = run.upstream.max(upstream);
            while let Some((_, end)) = found.iter().find(|(first, end)| (*first..*end).contains(&record)) {
                record = *end;
            }
            (record < behind).then(|| (record, run.downstream + (record - run.upstream)))
        };
        self.runs.iter().filter_map(missed).min()
    }

    /// How many records a group reads again that has read the source up to `upstream` and goes on at `downstream`, and how far that is
    /// from the end of what is copied. `None` where records have a second copy.
    pub(super) fn read_again(&self, upstream: u64, downstream: u64) -> Option<(u64, u64)> {
        let [run] = self.runs.as_slice() else { return None };
        let end = run.upstream + run.length;
        let read = upstream.min(end);
        let goes_on = run.upstream + downstream.saturating_sub(run.downstream);
        Some((read.saturating_sub(goes_on), end - read))
    }

    /// Whether the target has the record at an offset.
    pub(super) fn has(&self, offset: u64) -> bool {
        let next = self.copied.partition_point(|(first, _)| *first <= offset);
        next.checked_sub(1).is_some_and(|before| self.copied[before].1 >= offset)
    }

    /// The largest offset that the target has.
    pub(super) fn newest(&self) -> Option<u64> {
        self.copied.last().map(|(_, last)| *last)
    }

    /// How many acknowledged records the target does not have, and since when the oldest is acknowledged.
    pub(super) fn behind(&self) -> (u64, Option<Instant>) {
        (self.missing.len() as u64, self.waiting.first().map(|(since, _)| *since))
    }

    /// Acknowledged records that the target does not have, by offset, and since when they are acknowledged.
    pub(super) fn missing(&self) -> impl Iterator<Item = (u64, Instant)> {
        self.missing.iter().map(|(offset, (_, at))| (*offset, *at))
    }
}

impl Run {
    /// Its records from an offset of the copy on.
    fn from(&self, downstream: u64) -> Option<(u64, u64)> {
        let skipped = downstream.saturating_sub(self.downstream);
        (skipped < self.length).then_some((self.upstream + skipped, self.upstream + self.length))
    }
}

#[test]
fn the_oldest_record_that_waits_need_not_be_the_first() {
    let mut copies = Copies::default();
    let at = |second| Instant::ZERO + faultline_types::time::Span::from_secs(second);
    for (offset, second) in [(0, 5), (1, 3), (2, 4), (3, 9)] {
        copies.acknowledged(offset, ValueId(offset), at(second));
    }
    assert_eq!(copies.behind(), (4, Some(at(3))));
    copies.copied(ProcessId(1), 1);
    assert_eq!(copies.behind(), (3, Some(at(4))));
    copies.read(2, ValueId(7));
    assert_eq!(copies.behind(), (2, Some(at(5))), "the source has lost the record at 2");
    copies.deleted_below(3);
    assert_eq!(copies.behind(), (1, Some(at(9))));
    copies.copied(ProcessId(1), 3);
    assert_eq!(copies.behind(), (0, None));
}

#[test]
fn who_goes_on_behind_a_second_copy_misses_what_has_only_a_first_one() {
    let mut copies = Copies::default();
    (0..100).for_each(|offset| copies.stands_at(offset, offset, Instant::ZERO));
    assert_eq!((copies.passed_by(40, 40), copies.passed_by(40, 41), copies.end()), (None, Some((40, 40)), 100));
    // A restarted task copies from 30 on, and has come to 50.
    (30..50).for_each(|offset| copies.stands_at(offset, offset + 70, Instant::ZERO));
    assert_eq!(copies.passed_by(45, 115), Some((50, 50)), "the records from 50 on stand before");
    (50..100).for_each(|offset| copies.stands_at(offset, offset + 70, Instant::ZERO));
    assert_eq!(copies.passed_by(45, 115), None);
}

#[test]
fn what_the_source_has_lost_is_another_record_when_it_comes_again() {
    let (mut copies, worker) = (Copies::default(), ProcessId(1));
    for offset in 0..10 {
        copies.copied(worker, offset);
        copies.stands_at(offset, offset, Instant::ZERO);
    }
    copies.acknowledged(10, ValueId(10), Instant::ZERO);
    assert_eq!([copies.source_ends_at(2, 7), copies.source_ends_at(1, 3)], [true, false]);
    assert_eq!((copies.copied.clone(), copies.behind().0), (vec![(0, 6)], 0), "an old epoch says nothing");
    assert_eq!((copies.passed_by(5, 8), copies.passed_by(7, 10), copies.end()), (Some((5, 5)), None, 10));
    assert!(copies.copied(worker, 7));
    copies.acknowledged(8, ValueId(108), Instant::ZERO);
    copies.acknowledged(10, ValueId(110), Instant::ZERO);
    assert_eq!(copies.behind().0, 1, "a restarted mirror goes on at 10");
}

#[test]
fn runs_of_copied_offsets_grow_together() {
    let mut copies = Copies::default();
    let worker = ProcessId(1);
    for (offset, first) in [(5, true), (7, true), (6, true), (6, false), (4, true), (9, true), (0, true), (8, true)] {
        assert_eq!(copies.copied(worker, offset), first, "{offset}");
    }
    assert_eq!(copies.copied, [(0, 0), (4, 9)]);
    assert_eq!([0, 1, 3, 4, 9, 10].map(|offset| copies.has(offset)), [true, false, false, true, true, false]);
}
