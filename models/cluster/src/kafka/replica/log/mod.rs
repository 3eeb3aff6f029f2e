//! `UnifiedLog`: the batches of one partition, with its high watermark, leader epochs, producer state and flushed
//! offset.

mod clean;
mod compacted;
mod snapshots;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::time::Instant;
use triomphe::Arc as Shared;

use self::compacted::Compaction;
pub(super) use self::compacted::{Audience, BatchDetail};
use super::batches::{Batches, Header};
use super::epoch_cache::EpochCache;
use super::producer_state::ProducerStates;
use super::segments::{Retention, SegmentLimits, Segments};
use super::small_files::SmallFiles;
use crate::kafka::protocol::RecordBatch;
use crate::write_times::WriteTimes;

/// The unflushed records that a power loss removed from a log.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct LostTail {
    /// LEO before the loss.
    pub(super) log_end: u64,
    /// High watermark before the loss.
    pub(super) high_watermark: u64,
    /// Bytes lost.
    pub(super) bytes: u64,
}

/// State that changes only when records are added or removed. Clones of a log share it (copy on write).
#[derive(Clone, Debug, Default)]
struct Content {
    batches: Batches,
    segments: Segments,
    epochs: EpochCache,
    producers: ProducerStates,
    /// Offsets of the producer snapshots that loading and truncation took. Each segment also begins with one.
    snapshots: Vec<u64>,
    /// The log start offset at the last load or truncation, which deleted the snapshots up to there.
    snapshots_deleted_to: u64,
    /// Set once the log has a key or has been cleaned.
    compaction: Option<Box<Compaction>>,
    write_times: WriteTimes,
}

/// One log. Batches are contiguous: each begins where the one before it ends. Those that compaction has removed keep
/// their place, and have no size.
#[derive(Clone, Debug)]
pub(super) struct Log {
    log_start: u64,
    log_end: u64,
    high_watermark: u64,
    /// Offset below which markers no longer hold the last stable offset back, even if the high watermark is lower. Kafka
    /// forgets a marker once it is replicated, and keeps none in a snapshot (`ProducerStateManager.unreplicatedTxns`).
    settled: u64,
    content: Shared<Content>,
    /// Offset below which all records are flushed.
    synced: u64,
    /// Incremented on truncation, so that an earlier flush does not cover records appended afterwards.
    generation: u64,
    /// Bytes that a failed write left after the last batch; recovery removes them.
    pub(super) torn: u64,
    /// Index and snapshot files.
    pub(super) files: SmallFiles,
    /// Set from a power loss until the log is loaded.
    pub(super) lost: Option<LostTail>,
}

impl Log {
    /// Creates an empty log.
    pub(super) fn new() -> Self {
        Self {
            log_start: 0,
            log_end: 0,
            high_watermark: 0,
            settled: 0,
            content: Shared::default(),
            synced: 0,
            generation: 0,
            torn: 0,
            files: SmallFiles::default(),
            lost: None,
        }
    }

    /// Returns the log start offset.
    pub(super) fn log_start(&self) -> u64 {
        self.log_start
    }

    /// Returns the LEO, the offset after the last record.
    pub(super) fn log_end(&self) -> u64 {
        self.log_end
    }

    /// Returns the high watermark. It is within the log, except after [`Log::keep_stale_high_watermark`].
    pub(super) fn high_watermark(&self) -> u64 {
        self.high_watermark
    }

    /// Returns the offset below which every transaction is decided (`UnifiedLog.lastStableOffset`).
    pub(super) fn last_stable_offset(&self) -> u64 {
        self.producers().transactions().last_stable_offset(self.high_watermark, self.settled).max(self.log_start)
    }

    /// Returns the leader epoch cache.
    pub(super) fn epochs(&self) -> &EpochCache {
        &self.content.epochs
    }

    /// Returns the leader epoch cache mutably.
    pub(super) fn epochs_mut(&mut self) -> &mut EpochCache {
        &mut Shared::make_mut(&mut self.content).epochs
    }

    /// Returns the segments.
    pub(super) fn segments(&self) -> &Segments {
        &self.content.segments
    }

    /// Returns the idempotent producer state.
    pub(super) fn producers(&self) -> &ProducerStates {
        &self.content.producers
    }

    /// Returns the offset below which all records are flushed.
    pub(super) fn synced(&self) -> u64 {
        self.synced
    }

    /// Returns the truncation count to pass to [`Log::mark_synced`].
    pub(super) fn generation(&self) -> u64 {
        self.generation
    }

    /// Returns the offset of an earlier attempt of a batch that is older than those in the producer's state.
    pub(super) fn find_forgotten(&self, batch: &RecordBatch) -> Option<u64> {
        let mark = batch.producer.filter(|mark| self.producers().is_before_window(*mark))?;
        let is_same = |known: &Arc<RecordBatch>| known.producer == Some(mark) && known.values == batch.values;
        let all = self.read(self.log_start(), self.log_end(), u64::MAX, true);
        all.into_iter().find(is_same).map(|known| known.base_offset)
    }

    /// Sets the high watermark, clamped into the log. Returns whether it changed.
    pub(super) fn set_high_watermark(&mut self, value: u64) -> bool {
        let value = value.clamp(self.log_start, self.log_end);
        let changed = value != self.high_watermark;
        self.settled = self.settled.max(self.high_watermark);
        self.high_watermark = value;
        changed
    }

    /// Appends a batch that begins at the LEO. If a segment was rolled (`log.segment.bytes`, `log.roll.hours`), returns
    /// its base offset, up to which the caller must flush.
    pub(super) fn append(&mut self, batch: Arc<RecordBatch>, limits: SegmentLimits) -> Option<u64> {
        assert_eq!(batch.base_offset, self.log_end, "a log has no holes");
        let content = Shared::make_mut(&mut self.content);
        let size = content.size(Header::of(&batch));
        let rolled = content.segments.append(&batch, size, limits).then_some(self.log_end);
        content.epochs.assign(batch.leader_epoch, batch.base_offset);
        content.producers.update(Header::of(&batch));
        self.log_end = batch.next_offset();
        content.batches.push(batch);
        self.assert_offsets();
        rolled
    }

    /// Records the time of the next append.
    pub(super) fn note_write(&mut self, now: Instant) {
        Shared::make_mut(&mut self.content).write_times.note(now, self.log_end);
    }

    /// Records that the kernel has written back what was appended before `before`. Kafka does not learn of it, so the
    /// flushed offset stays.
    pub(super) fn write_back(&mut self, before: Instant) {
        Shared::make_mut(&mut self.content).write_times.write_back(before, self.log_end);
    }

    /// Truncates the log to `to`, or to the start of the batch that contains it, and adjusts the high watermark, epochs
    /// and producer state. Returns the bytes removed, or `None` if there was nothing to remove.
    pub(super) fn truncate(&mut self, to: u64) -> Option<u64> {
        let bytes = self.remove_tail(to)?;
        self.reload_after_truncation();
        Some(bytes)
    }

    /// Like [`Self::truncate`], but leaves the producer snapshots alone, as a power loss does.
    fn remove_tail(&mut self, to: u64) -> Option<u64> {
        // An epoch without records is removed from the cache even if no records are truncated
        // (`UnifiedLog.truncateTo`).
        let end = to.min(self.log_end);
        self.epochs_mut().truncate_from_end(end);
        if to >= self.log_end {
            return None;
        }
        if to < self.log_start {
            return Some(self.restart_at(to));
        }
        let keep = self.index_of(to);
        // DeleteRecords can leave the log start offset inside a batch.
        if self.content.batches.header(keep).base_offset < self.log_start {
            return Some(self.restart_at(self.log_start));
        }
        let content = Shared::make_mut(&mut self.content);
        self.log_end = content.batches.header(keep).base_offset;
        let bytes =
            (keep..content.batches.end()).map(|index| u64::from(content.size(content.batches.header(index)))).sum();
        content.batches.truncate(keep);
        content.write_times.truncate(self.log_end);
        content.producers = content.batches.producers();
        content.epochs.truncate_from_end(self.log_end);
        content.segments.cut(bytes, self.log_end);
        let active = content.remaining(content.segments.active_base().max(self.log_start), self.log_end);
        if let Some(largest) = active.map(|batch| batch.timestamp).max() {
            content.segments.set_largest_timestamp(largest);
        }
        if let Some(compaction) = &mut content.compaction {
            compaction.truncate(self.log_end, content.segments.active_base());
        }
        self.synced = self.synced.min(self.log_end);
        self.high_watermark = self.high_watermark.min(self.log_end);
        self.generation += 1;
        assert!(self.log_end <= to, "a truncation keeps no record at or above its offset");
        self.assert_offsets();
        Some(bytes)
    }

    /// Makes the next batch begin a segment.
    pub(super) fn close_segment(&mut self) {
        Shared::make_mut(&mut self.content).segments.close_active();
    }

    /// Deletes all records and restarts the log at `start` (`truncateFullyAndStartAt`). Returns the bytes freed.
    pub(super) fn restart_at(&mut self, start: u64) -> u64 {
        let bytes = self.content.segments.bytes() + self.torn + self.files.delete_snapshot();
        *self = Self { generation: self.generation + 1, files: self.files, ..Self::new() };
        (self.log_start, self.log_end, self.high_watermark, self.synced) = (start, start, start, start);
        bytes
    }

    /// Sets the high watermark without clamping, to reproduce one below the log start offset.
    pub(super) fn keep_stale_high_watermark(&mut self, value: u64) {
        self.high_watermark = value;
    }

    /// Advances the log start offset, but not past the high watermark. Lower offsets become unreadable; their segments
    /// are left for retention to delete. Returns whether the offset moved.
    pub(super) fn advance_log_start(&mut self, to: u64) -> bool {
        let to = to.min(self.high_watermark);
        let moves = to > self.log_start;
        if moves {
            self.log_start = to;
            self.epochs_mut().truncate_from_start(to);
            Shared::make_mut(&mut self.content).batches.delete_below(to);
            self.assert_offsets();
        }
        moves
    }

    /// Deletes the segments that are past retention (`UnifiedLog.deleteOldSegments`). Returns their size in bytes, or
    /// `None` if there are none.
    pub(super) fn delete_old_segments(&mut self, retention: Retention, wall: Instant) -> Option<u64> {
        let start =
            self.content.segments.retained_from(retention, self.log_start, self.high_watermark, self.log_end, wall)?;
        let bytes = Shared::make_mut(&mut self.content).segments.delete_below(start, self.log_end);
        self.advance_log_start(start);
        Some(bytes)
    }

    /// Returns up to `max_bytes` of batches, starting with the one that contains `from` and ending at or before `end`.
    /// With `min_one`, the first batch is returned even if it is too large.
    pub(super) fn read(&self, from: u64, end: u64, max_bytes: u64, min_one: bool) -> Vec<Arc<RecordBatch>> {
        let mut found = Vec::new();
        let mut left = max_bytes;
        self.content.batches.visit_from(self.index_of(from), |batch| {
            let size = u64::from(batch.size);
            if batch.next_offset() > end || size > left && !(min_one && found.is_empty()) {
                return false;
            }
            left = left.saturating_sub(size);
            if found.is_empty() {
                // Usually there is one batch. Pushing to an empty vector would allocate space for four.
                found = Vec::with_capacity(1);
            }
            found.push(Arc::clone(batch));
            true
        });
        found
    }

    /// Returns the first batch below the high watermark whose timestamp is not before `timestamp`.
    pub(super) fn first_since(&self, timestamp: Instant) -> Option<Arc<RecordBatch>> {
        let batches = &self.content.batches;
        let mut headers = (self.index_of(self.log_start())..batches.end()).map(|index| batches.header(index));
        let found = headers.find(|header| header.timestamp >= timestamp)?;
        self.read(found.base_offset, self.high_watermark(), 0, true).pop()
    }

    /// Returns the base offset of the batch that contains `offset`, or the LEO.
    pub(super) fn batch_start(&self, offset: u64) -> u64 {
        if offset >= self.log_end {
            return self.log_end;
        }
        self.content.batches.header(self.index_of(offset)).base_offset
    }

    /// Returns whether any batch from `from` onwards ends at or before `end`.
    pub(super) fn has_batch(&self, from: u64, end: u64) -> bool {
        // The batch that contains `from` ends after it.
        if from >= end {
            return false;
        }
        let batches = &self.content.batches;
        let index = self.index_of(from);
        index < batches.end() && batches.header(index).next_offset() <= end
    }

    /// Records a completed flush up to `offset`, unless the log was truncated since `generation`.
    pub(super) fn mark_synced(&mut self, offset: u64, generation: u64) {
        if generation == self.generation {
            self.synced = self.synced.max(offset.min(self.log_end));
        }
    }

    /// Returns and resets the disk space used by a torn batch and by records lost in a power loss.
    pub(super) fn take_wasted_bytes(&mut self) -> u64 {
        std::mem::take(&mut self.torn) + self.lost.as_mut().map_or(0, |lost| std::mem::take(&mut lost.bytes))
    }

    /// Returns the total size of the segments in bytes.
    pub(super) fn size(&self) -> u64 {
        self.content.segments.bytes()
    }

    /// Returns the size of the active segment in bytes.
    pub(super) fn active_bytes(&self) -> u64 {
        self.content.segments.active_bytes()
    }

    /// Returns the bytes that recovery reads, starting with the segment that contains `recovery_point`.
    pub(super) fn bytes_to_recover(&self, recovery_point: u64) -> u64 {
        self.content.segments.bytes_from(recovery_point) + self.torn
    }

    /// Simulates a power loss. `survivors` maps the number of batches that are only in the page cache to the number
    /// that survive. Returns whether any were lost.
    pub(super) fn lose_page_cache(&mut self, survivors: impl FnOnce(u64) -> u64) -> bool {
        let before = (self.log_end, self.high_watermark);
        // A log never ends below its start (`LogLoader.recoverLog`).
        let flushed = self.synced.max(self.log_start);
        if flushed < self.log_end {
            let first_unsynced = self.index_of(flushed.max(self.content.write_times.written_back()));
            let unsynced = self.content.batches.end() - first_unsynced;
            let survivors = survivors(unsynced as u64) as usize;
            assert!(survivors <= unsynced, "a power loss adds no batch");
            if survivors < unsynced {
                let cut_at = self.content.batches.header(first_unsynced + survivors).base_offset;
                let bytes = self.remove_tail(cut_at.max(self.log_start)).unwrap_or(0);
                let already = self.lost.map_or(0, |lost| lost.bytes);
                let (log_end, high_watermark) = self.lost.map_or(before, |lost| (lost.log_end, lost.high_watermark));
                self.lost = Some(LostTail { log_end, high_watermark, bytes: bytes + already });
            }
        }
        self.synced = self.log_end;
        self.log_end < before.0
    }

    /// Asserts the order of the log's offsets. The high watermark may be below the log start offset (KAFKA-9491), and
    /// so may the flushed offset, because retention does not wait for a flush.
    fn assert_offsets(&self) {
        assert!(self.log_start <= self.log_end, "a log does not start after its end");
        assert!(self.high_watermark <= self.log_end, "the high watermark is not above the LEO");
        assert!(self.synced <= self.log_end, "only written records are flushed");
    }

    /// Returns the index of the batch that contains `offset`, or the end of the batches if it is at or past the LEO.
    fn index_of(&self, offset: u64) -> usize {
        let batches = &self.content.batches;
        if offset >= self.log_end { batches.end() } else { batches.index_of(offset) }
    }
}

impl Hash for Log {
    /// Hashes the digest instead of the batches, so the cost does not grow with the log.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.log_start, self.log_end, self.high_watermark, self.synced, self.generation).hash(state);
        self.content.batches.digest().value().hash(state);
        self.content.segments.hash(state);
        self.content.epochs.hash(state);
        self.content.producers.hash(state);
        self.content.compaction.hash(state);
        self.torn.hash(state);
        self.files.hash(state);
        self.lost.hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultline_types::fingerprint::Fingerprint;
    use faultline_types::id::ValueId;
    use faultline_types::random::{Purpose, Random};

    const LIMITS: SegmentLimits = SegmentLimits { bytes: 1_000, age_ms: 1_000_000 };

    fn log_of(batches: u64) -> Log {
        let mut log = Log::new();
        for number in 0..batches {
            append(&mut log, number as i32 / 100, 2);
        }
        log
    }

    fn append(log: &mut Log, leader_epoch: i32, records: u64) {
        let base_offset = log.log_end();
        let values = (base_offset..base_offset + records).map(ValueId).collect();
        let batch = RecordBatch {
            base_offset,
            leader_epoch,
            producer: None,
            values,
            content: None,
            size: 100,
            timestamp: Instant::ZERO,
            transaction: Default::default(),
        };
        log.append(Arc::new(batch), LIMITS);
    }

    #[test]
    fn reads_find_the_batch_that_holds_an_offset() {
        let log = log_of(300);
        let check = |from, end, max_bytes, min_one, expected: &[u64]| {
            let found: Vec<_> = log.read(from, end, max_bytes, min_one).iter().map(|b| b.base_offset).collect();
            assert_eq!(found, expected, "from {from} to {end}, {max_bytes} bytes");
        };
        check(0, 600, 200, false, &[0, 2]);
        check(127, 600, 250, false, &[126, 128]);
        check(599, 600, 1, true, &[598]);
        check(599, 600, 1, false, &[]);
        check(596, 599, 1_000, true, &[596]);
        check(600, 600, 1_000, true, &[]);
    }

    #[test]
    fn a_truncated_log_equals_one_that_was_never_longer() {
        // A cut at the start of a segment would leave that segment behind.
        for keep in [1, 63, 64, 65, 128, 201, 299] {
            let mut cut = log_of(300);
            cut.truncate(2 * keep + u64::from(keep > 0 && keep % 2 == 1)); // Also into the middle of a batch.
            cut.generation = 0;
            assert_eq!(Fingerprint::of(&cut), Fingerprint::of(&log_of(keep)), "{keep} batches");
        }
    }

    #[test]
    fn reads_and_truncation_work_after_old_segments_are_deleted() {
        let retention = Retention { age: None, bytes: Some(10_000) };
        let mut log = log_of(300); // Thirty segments of twenty offsets each. Ten segments are retained.
        log.set_high_watermark(600);
        assert_eq!(log.delete_old_segments(retention, Instant::ZERO), Some(20_000));
        let remaining = log.content.batches.end() - log.index_of(0);
        assert_eq!((log.log_start(), remaining), (400, 108), "whole groups of batches are gone");
        assert_eq!(log.delete_old_segments(retention, Instant::ZERO), None);
        let found: Vec<_> = log.read(401, 600, 200, false).iter().map(|b| b.base_offset).collect();
        assert_eq!(found, [400, 402]);
        let mut whole = log_of(300);
        whole.truncate(500);
        log.truncate(500);
        assert_eq!(
            log.content.batches.digest(),
            whole.content.batches.digest(),
            "the digest also covers deleted batches"
        );
        append(&mut log, 9, 2);
        assert_eq!(log.read(500, 502, 100, true).len(), 1);
        log.truncate(100);
        assert_eq!((log.log_start(), log.log_end()), (100, 100), "below its start nothing is left");
    }

    #[test]
    fn power_loss_keeps_a_prefix_from_the_flushed_part_on() {
        let mut random = Random::new(1, Purpose::Process, 0);
        let mut ends = std::collections::BTreeSet::new();
        for _ in 0..200 {
            let mut log = log_of(8);
            log.mark_synced(10, log.generation());
            log.lose_page_cache(|unsynced| random.below(unsynced + 1));
            ends.insert(log.log_end());
        }
        assert_eq!(ends.into_iter().collect::<Vec<_>>(), [10, 12, 14, 16]);
    }

    #[test]
    fn power_loss_does_not_reach_below_the_log_start() {
        let mut log = log_of(8);
        log.set_high_watermark(16);
        log.advance_log_start(10);
        log.lose_page_cache(|_| 0);
        assert_eq!((log.log_start(), log.log_end()), (10, 10));
    }

    #[test]
    fn an_exact_truncation_inside_a_batch_leaves_a_gap() {
        let mut log = log_of(8);
        assert_eq!(log.truncate_exactly(5), Some(600));
        assert_eq!((log.log_end(), log.size()), (5, 200));
    }

    #[test]
    fn a_flush_does_not_cover_records_appended_after_a_truncation() {
        let mut log = log_of(8);
        let before = log.generation();
        log.truncate(4);
        append(&mut log, 9, 10);
        log.mark_synced(14, before);
        assert_eq!(log.synced(), 0);
        log.mark_synced(14, log.generation());
        assert_eq!(log.synced(), 14);
    }

    #[test]
    fn recovery_reads_from_the_segment_of_the_recovery_point_on() {
        let log = log_of(25); // Ten batches of 100 bytes a segment, so segments begin at 0, 20 and 40.
        let bytes: Vec<_> = [0, 19, 20, 40, 50].map(|point| log.bytes_to_recover(point)).into();
        assert_eq!(bytes, [2_500, 2_500, 1_500, 500, 500]);
    }
}
