//! Tracks which records of a source partition have reached its remote partition.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProcessId, ValueId};
use faultline_types::ranges::Ranges;
use faultline_types::time::Instant;

/// Mirroring state of one source partition, by offset.
#[derive(Clone, Debug, Default)]
pub(super) struct MirroredPartition {
    /// Acknowledged records that the target lacks, with their acknowledgement times.
    missing: ChunkedMap<u64, (ValueId, Instant)>,
    /// The same records, ordered by age. This keeps the lag cheap to sample every second, even during an hour-long
    /// outage.
    waiting: ChunkedSet<(Instant, u64)>,
    /// Source offsets that the target has, as inclusive ranges; nearly always a single range.
    copied: Vec<(u64, u64)>,
    /// The offset from which each worker may mirror duplicates.
    resume_offset: ChunkedMap<ProcessId, u64>,
    /// Mapping from source to target offsets, in mirroring order.
    runs: Vec<Run>,
    /// The last time that the remote partition was seen truncated, and its end offset then.
    lost: Option<(Instant, u64)>,
    /// End offset of the remote partition.
    end: u64,
    /// Unmirrored records below this offset will never be mirrored. If the source truncates its log, a worker that had
    /// read further resumes here: mirror offsets carry no leader epoch, so the divergence goes undetected.
    unseen: u64,
    /// The source's latest leader epoch.
    epoch: i32,
    /// The high watermark in that epoch.
    high_watermark: u64,
    /// Records that were acknowledged with `acks=1` and are not committed, so that no worker can read them yet.
    uncommitted: ChunkedMap<u64, ValueId>,
    /// The source's log start offset.
    log_start: u64,
    /// The offsets that the remote partition has lost, including the end offsets before the losses.
    truncated: Ranges,
    /// The source offsets that compaction had removed when a worker reached them.
    gaps: Ranges,
}

/// Consecutive records at consecutive offsets.
#[derive(Clone, Copy, Debug)]
struct Run {
    upstream: u64,
    downstream: u64,
    length: u64,
}

impl MirroredPartition {
    /// Records an acknowledgement to a producer at the source.
    pub(super) fn acknowledged(&mut self, offset: u64, value: ValueId, at: Instant) {
        if !self.has(offset) && offset >= self.unseen && !self.is_gap(offset) {
            self.forget(offset);
            self.missing.insert(offset, (value, at));
            self.waiting.insert((at, offset));
        }
    }

    /// Records an acknowledgement with `acks=1`. The record is expected at the target once it is committed.
    pub(super) fn acknowledged_by_leader(&mut self, offset: u64, value: ValueId, at: Instant) {
        if offset >= self.high_watermark {
            self.uncommitted.insert(offset, value);
        } else if offset >= self.log_start && !self.missing.contains_key(&offset) {
            self.acknowledged(offset, value, at);
        }
    }

    /// Handles the high watermark of the source's leader in `epoch`.
    pub(super) fn committed(&mut self, epoch: i32, high_watermark: u64, at: Instant) {
        if epoch < self.epoch {
            return;
        }
        self.high_watermark = high_watermark;
        while let Some((offset, value)) = self.uncommitted.pop_first_if(|offset| *offset < high_watermark) {
            self.acknowledged(offset, value, at);
        }
    }

    /// Records that a worker read the value `found` at `offset`. If a different record was acknowledged at that offset,
    /// the source has lost the acknowledged record.
    pub(super) fn read(&mut self, offset: u64, found: ValueId) {
        if self.missing.get(&offset).is_some_and(|(value, _)| *value != found) {
            self.forget(offset);
        }
    }

    /// Records that a worker found no records to mirror at the offsets `from..to`.
    pub(super) fn passed_gap(&mut self, from: u64, to: u64) {
        self.gaps.add(from, to);
        (from..to).for_each(|offset| self.forget(offset));
    }

    /// Returns whether a worker found no record at `offset`. Another replica may still have one.
    pub(super) fn is_gap(&self, offset: u64) -> bool {
        self.gaps.contains(offset)
    }

    /// Stops waiting for the record at `offset`.
    fn forget(&mut self, offset: u64) {
        if let Some((_, since)) = self.missing.remove(&offset) {
            self.waiting.remove(&(since, offset));
        }
    }

    /// Drops the records that retention has deleted.
    pub(super) fn deleted_below(&mut self, log_start: u64) {
        self.log_start = self.log_start.max(log_start);
        if self.missing.first_key_value().is_some_and(|(first, _)| *first < log_start) {
            self.missing = self.missing.split_off(&log_start);
            self.waiting.retain(|(_, offset)| *offset >= log_start);
        }
    }

    /// Handles a source leader that starts `epoch` at offset `end`. The source has lost any records from there on, so
    /// they are no longer expected at the target. Returns false if the epoch is stale.
    pub(super) fn source_ends_at(&mut self, epoch: i32, end: u64) -> bool {
        if epoch < self.epoch {
            return false;
        }
        self.epoch = epoch;
        self.high_watermark = self.high_watermark.min(end);
        self.uncommitted.split_off(&end);
        self.gaps.truncate(end);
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

    /// Records the start offset of a mirror with no committed offsets and `auto.offset.reset=latest`.
    pub(super) fn begins_late(&mut self, from: u64) {
        if self.copied.is_empty() {
            self.unseen = self.unseen.max(from);
            self.deleted_below(from);
        }
    }

    /// Sets the offset from which a worker continues.
    pub(super) fn begins(&mut self, worker: ProcessId, from: u64) {
        self.resume_offset.insert(worker, from);
    }

    /// Returns the offset from which a worker continues.
    pub(super) fn resume_offset(&self, worker: ProcessId) -> u64 {
        self.resume_offset.get(&worker).copied().unwrap_or(0)
    }

    /// Records that the target acknowledged a mirrored record. Returns false for a duplicate.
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

    /// Records a write at `downstream` in the target. Anything previously at or after that offset was truncated.
    pub(super) fn grows(&mut self, downstream: u64, now: Instant) {
        let end = std::mem::replace(&mut self.end, downstream + 1);
        if downstream < end {
            self.lost = Some((now, downstream));
            self.truncated.add(downstream, end + 1);
            self.runs.retain_mut(|run| {
                run.length = run.length.min(downstream.saturating_sub(run.downstream));
                run.length > 0
            });
        }
    }

    /// Records that source offset `upstream` was mirrored to `downstream`.
    pub(super) fn mirrored_to(&mut self, upstream: u64, downstream: u64, now: Instant) {
        self.grows(downstream, now);
        match self.runs.last_mut() {
            Some(run) if (run.upstream + run.length, run.downstream + run.length) == (upstream, downstream) => {
                run.length += 1;
            }
            _ => self.runs.push(Run { upstream, downstream, length: 1 }),
        }
    }

    /// Returns whether the target has duplicates or a different order than the source.
    pub(super) fn repeats(&self) -> bool {
        self.runs.len() > 1
    }

    /// Returns the end offset of the remote partition.
    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// Returns whether every source record should be mirrored: the source has lost no records, and mirroring began at
    /// the first record.
    pub(super) fn is_complete(&self) -> bool {
        self.unseen == 0
    }

    /// Returns the last time that the remote partition was seen truncated, and its end offset then.
    pub(super) fn lost(&self) -> Option<(Instant, u64)> {
        self.lost
    }

    /// Returns whether a position in the remote partition may refer to records that it has lost.
    pub(super) fn was_truncated(&self, downstream: u64) -> bool {
        self.truncated.contains(downstream)
    }

    /// Finds the first record at or after source offset `upstream` that a consumer misses if it starts at target offset
    /// `downstream`. Returns the record's source and target offsets.
    pub(super) fn first_skipped(&self, upstream: u64, downstream: u64) -> Option<(u64, u64)> {
        // The half-open ranges of source offsets that such a consumer reads.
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

    /// For a group that has read the source up to `upstream` and resumes on the target at `downstream`, returns the
    /// number of records that it re-reads and the number of mirrored records after `upstream`. `None` if the target has
    /// duplicates.
    pub(super) fn read_again(&self, upstream: u64, downstream: u64) -> Option<(u64, u64)> {
        let [run] = self.runs.as_slice() else { return None };
        let end = run.upstream + run.length;
        let read = upstream.min(end);
        let resume_offset = run.upstream + downstream.saturating_sub(run.downstream);
        Some((read.saturating_sub(resume_offset), end - read))
    }

    /// Returns whether the target has the record at this source offset.
    pub(super) fn has(&self, offset: u64) -> bool {
        let next = self.copied.partition_point(|(first, _)| *first <= offset);
        next.checked_sub(1).is_some_and(|before| self.copied[before].1 >= offset)
    }

    /// Returns the highest source offset that the target has.
    pub(super) fn newest(&self) -> Option<u64> {
        self.copied.last().map(|(_, last)| *last)
    }

    /// Returns how many acknowledged records the target lacks, and when the oldest was acknowledged.
    pub(super) fn behind(&self) -> (u64, Option<Instant>) {
        (self.missing.len() as u64, self.waiting.first().map(|(since, _)| *since))
    }

    /// Returns the offset and acknowledgement time of each record that the target lacks, in offset order.
    pub(super) fn missing(&self) -> impl Iterator<Item = (u64, Instant)> {
        self.missing.iter().map(|(offset, (_, at))| (*offset, *at))
    }
}

impl Run {
    /// Returns the range of source offsets mirrored to `downstream` or later.
    fn from(&self, downstream: u64) -> Option<(u64, u64)> {
        let skipped = downstream.saturating_sub(self.downstream);
        (skipped < self.length).then_some((self.upstream + skipped, self.upstream + self.length))
    }
}

#[test]
fn the_oldest_missing_record_need_not_have_the_lowest_offset() {
    let mut copies = MirroredPartition::default();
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
fn resuming_after_a_duplicate_skips_records_mirrored_only_once() {
    let mut copies = MirroredPartition::default();
    (0..100).for_each(|offset| copies.mirrored_to(offset, offset, Instant::ZERO));
    assert_eq!((copies.first_skipped(40, 40), copies.first_skipped(40, 41), copies.end()), (None, Some((40, 40)), 100));
    // A restarted task mirrors from offset 30 and has reached 50.
    (30..50).for_each(|offset| copies.mirrored_to(offset, offset + 70, Instant::ZERO));
    assert_eq!(copies.first_skipped(45, 115), Some((50, 50)), "records from 50 on are only at earlier offsets");
    (50..100).for_each(|offset| copies.mirrored_to(offset, offset + 70, Instant::ZERO));
    assert_eq!(copies.first_skipped(45, 115), None);
}

#[test]
fn an_offset_reused_after_source_truncation_is_a_new_record() {
    let mut copies = MirroredPartition::default();
    let worker = ProcessId(1);
    for offset in 0..10 {
        copies.copied(worker, offset);
        copies.mirrored_to(offset, offset, Instant::ZERO);
    }
    copies.acknowledged(10, ValueId(10), Instant::ZERO);
    assert_eq!([copies.source_ends_at(2, 7), copies.source_ends_at(1, 3)], [true, false]);
    assert_eq!((copies.copied.clone(), copies.behind().0), (vec![(0, 6)], 0), "a stale epoch is ignored");
    assert_eq!((copies.first_skipped(5, 8), copies.first_skipped(7, 10), copies.end()), (Some((5, 5)), None, 10));
    assert!(copies.copied(worker, 7));
    copies.acknowledged(8, ValueId(108), Instant::ZERO);
    copies.acknowledged(10, ValueId(110), Instant::ZERO);
    assert_eq!(copies.behind().0, 1, "a restarted mirror resumes at 10");
}

#[test]
fn adjacent_ranges_of_mirrored_offsets_merge() {
    let mut copies = MirroredPartition::default();
    let worker = ProcessId(1);
    for (offset, first) in [(5, true), (7, true), (6, true), (6, false), (4, true), (9, true), (0, true), (8, true)] {
        assert_eq!(copies.copied(worker, offset), first, "{offset}");
    }
    assert_eq!(copies.copied, [(0, 0), (4, 9)]);
    assert_eq!([0, 1, 3, 4, 9, 10].map(|offset| copies.has(offset)), [true, false, false, true, true, false]);
}
