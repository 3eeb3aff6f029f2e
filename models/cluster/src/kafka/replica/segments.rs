//! The segments of a log (`LogSegments`): rolling, retention, and the range that the cleaner may clean.

use faultline_types::time::{Instant, Span};
use smallvec::SmallVec;

use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::RecordBatch;

const MS_PER_HOUR: u64 = 3_600_000;
const MS_PER_MINUTE: i64 = 60_000;
const NS_PER_MS: u64 = 1_000_000;

/// One segment: the batches from its base offset to the next segment's base offset.
#[derive(Clone, Copy, Debug, Hash)]
struct Segment {
    base_offset: u64,
    bytes: u64,
    /// Timestamp of the first batch (`rollingBasedTimestamp`).
    first_timestamp: Instant,
    /// The largest batch timestamp, used by time-based retention.
    largest_timestamp: Instant,
    /// Whether the next batch begins a segment, whatever its size and timestamp.
    is_closed: bool,
}

/// Limits at which a segment rolls.
#[derive(Clone, Copy, Debug)]
pub(super) struct SegmentLimits {
    /// `log.segment.bytes`.
    pub(super) bytes: u64,
    /// `log.roll.ms`, or `log.roll.hours`.
    pub(super) age_ms: u64,
}

impl SegmentLimits {
    /// Limits with which any batch begins a segment.
    pub(super) const REACHED: Self = Self { bytes: 0, age_ms: 0 };
    /// Limits with which no batch does.
    pub(super) const NONE: Self = Self { bytes: u64::MAX, age_ms: u64::MAX };

    /// Reads the limits from the configuration.
    pub(super) fn of(config: &BrokerConfig) -> Self {
        let hours = u64::from(config.log_roll_hours) * MS_PER_HOUR;
        // `LogConfig.maxSegmentMs`.
        let max_lag =
            if config.log_cleanup_policy.compacts { config.log_cleaner_max_compaction_lag_ms } else { u64::MAX };
        Self { bytes: config.log_segment_bytes.into(), age_ms: config.log_roll_ms.unwrap_or(hours).min(max_lag) }
    }
}

/// Retention limits (`log.cleanup.policy=delete`). `None` means unlimited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Retention {
    /// `log.retention.ms`, or else `log.retention.minutes` or `log.retention.hours`.
    pub(super) age: Option<Span>,
    /// `log.retention.bytes`.
    pub(super) bytes: Option<u64>,
}

impl Retention {
    /// Reads the limits from the configuration; a negative value means unlimited
    /// (`KafkaConfig.getLogRetentionTimeMillis`).
    pub(super) fn of(config: &BrokerConfig) -> Self {
        if !config.log_cleanup_policy.deletes {
            return Self { age: None, bytes: None };
        }
        let minutes = config.log_retention_minutes.map(|minutes| minutes.saturating_mul(MS_PER_MINUTE));
        let hours = config.log_retention_hours.saturating_mul(MS_PER_HOUR as i64);
        let ms = config.log_retention_ms.or(minutes).unwrap_or(hours);
        Self {
            age: u64::try_from(ms).ok().map(|ms| Span::from_ns(ms.saturating_mul(NS_PER_MS))),
            bytes: u64::try_from(config.log_retention_bytes).ok(),
        }
    }
}

/// The segments of one log, the active one last. There is none before the first append.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Segments(SmallVec<[Segment; 1]>);

impl Segments {
    /// Accounts for a batch that begins at the LEO and takes `size` bytes. Returns true if it rolled a segment, so that
    /// the earlier ones must be flushed.
    pub(super) fn append(&mut self, batch: &RecordBatch, size: u32, limits: SegmentLimits) -> bool {
        let rolled = self.0.is_empty() || self.should_roll(size.into(), batch.timestamp, limits);
        if rolled {
            self.0.push(Segment {
                base_offset: batch.base_offset,
                bytes: 0,
                first_timestamp: batch.timestamp,
                largest_timestamp: batch.timestamp,
                is_closed: false,
            });
        }
        if let Some(active) = self.0.last_mut() {
            if active.bytes == 0 {
                (active.first_timestamp, active.largest_timestamp) = (batch.timestamp, batch.timestamp);
            }
            active.bytes += u64::from(size);
            active.largest_timestamp = active.largest_timestamp.max(batch.timestamp);
        }
        rolled && self.0.len() > 1
    }

    /// Returns whether an append of `bytes`, whose largest timestamp is `timestamp`, begins a segment
    /// (`LogSegment.shouldRoll`). A segment's age is measured with record timestamps, not with the broker's clock.
    pub(super) fn should_roll(&self, bytes: u64, timestamp: Instant, limits: SegmentLimits) -> bool {
        let Some(active) = self.0.last().filter(|active| active.bytes > 0 && bytes > 0) else { return false };
        active.is_closed
            || active.bytes + bytes > limits.bytes
            || age_ms(active.first_timestamp, timestamp) > limits.age_ms
    }

    /// Makes the next batch begin a segment.
    pub(super) fn close_active(&mut self) {
        if let Some(active) = self.0.last_mut() {
            active.is_closed = true;
        }
    }

    /// Returns whether the next batch begins a segment in any case.
    pub(super) fn is_active_closed(&self) -> bool {
        self.0.last().is_some_and(|active| active.is_closed)
    }

    /// Returns the base offset of the segment that contains `offset`.
    pub(super) fn base_of(&self, offset: u64) -> Option<u64> {
        self.0.get(self.index_of(offset)).map(|segment| segment.base_offset)
    }

    /// Returns the base offset of the segment after the one that contains `offset`.
    pub(super) fn next_base(&self, offset: u64) -> Option<u64> {
        self.0.get(self.index_of(offset) + 1).map(|next| next.base_offset)
    }

    /// Returns the total size in bytes.
    pub(super) fn bytes(&self) -> u64 {
        self.0.iter().map(|segment| segment.bytes).sum()
    }

    /// Returns the size of the active segment in bytes.
    pub(super) fn active_bytes(&self) -> u64 {
        self.0.last().map_or(0, |active| active.bytes)
    }

    /// Returns the bytes that recovery reads, starting with the segment that contains `recovery_point`.
    pub(super) fn bytes_from(&self, recovery_point: u64) -> u64 {
        let after = self.0.partition_point(|segment| segment.base_offset <= recovery_point);
        self.0[after.saturating_sub(1)..].iter().map(|segment| segment.bytes).sum()
    }

    /// Returns the base offset of the active segment, or 0 if there is none.
    pub(super) fn active_base(&self) -> u64 {
        self.0.last().map_or(0, |active| active.base_offset)
    }

    /// Returns the end of the range to clean, if the log needs cleaning (`LogCleanerManager.grabFilthiestCompactedLog`,
    /// `cleanableOffsets`). The range consists of whole inactive segments from `first_dirty` to at most `stable`.
    pub(super) fn cleanable_end(
        &self,
        first_dirty: u64,
        stable: u64,
        config: &BrokerConfig,
        wall: Instant,
    ) -> Option<u64> {
        let mut clean = 0;
        let mut dirty = 0;
        let mut is_overdue = false;
        let mut end = None;
        for (segment, next) in self.0.iter().zip(self.0.iter().skip(1)) {
            if next.base_offset <= first_dirty {
                clean += segment.bytes;
                continue;
            }
            if next.base_offset > stable
                || age_ms(segment.largest_timestamp, wall) < config.log_cleaner_min_compaction_lag_ms
            {
                break;
            }
            dirty += segment.bytes;
            is_overdue |= age_ms(segment.first_timestamp, wall) > config.log_cleaner_max_compaction_lag_ms;
            end = Some(next.base_offset);
        }
        end.filter(|_| is_overdue || dirty > config.log_cleaner_min_cleanable_ratio.of(clean + dirty))
    }

    /// Merges neighbouring segments below `end` into segments of at most `max_bytes` (`Cleaner.groupSegmentsBySize`).
    pub(super) fn merge_below(&mut self, end: u64, max_bytes: u64) {
        self.0.dedup_by(|next, group| {
            let fits = next.base_offset < end && group.bytes + next.bytes <= max_bytes;
            if fits {
                group.bytes += next.bytes;
                group.largest_timestamp = group.largest_timestamp.max(next.largest_timestamp);
            }
            fits
        });
    }

    /// Returns the index of the segment that contains `offset`.
    pub(super) fn index_of(&self, offset: u64) -> usize {
        self.0.partition_point(|segment| segment.base_offset <= offset).saturating_sub(1)
    }

    /// Accounts for `bytes` that the cleaner has removed from the batch at `offset`.
    pub(super) fn shrink(&mut self, offset: u64, bytes: u64) {
        let index = self.index_of(offset);
        self.0[index].bytes -= bytes;
    }

    /// Removes `bytes` from the end, so that the log ends at `log_end`. A segment that begins there stays, empty.
    pub(super) fn cut(&mut self, bytes: u64, log_end: u64) {
        let mut left = bytes;
        while let Some(last) = self.0.last_mut() {
            if last.base_offset <= log_end {
                last.bytes -= left;
                last.is_closed = false;
                return;
            }
            left -= last.bytes;
            self.0.pop();
        }
    }

    /// Replaces the largest timestamp of the active segment, after a truncation.
    pub(super) fn set_largest_timestamp(&mut self, timestamp: Instant) {
        if let Some(active) = self.0.last_mut() {
            active.largest_timestamp = timestamp;
        }
    }

    /// Returns the first offset to retain (`UnifiedLog.deleteOldSegments`), or `None` if nothing is deleted. The oldest
    /// segments are deleted while they are below the high watermark and either below `log_start` or past the time or
    /// size limit. `log_end` bounds the last segment.
    pub(super) fn retained_from(
        &self,
        retention: Retention,
        log_start: u64,
        high_watermark: u64,
        log_end: u64,
        wall: Instant,
    ) -> Option<u64> {
        let mut excess = retention.bytes.and_then(|max_bytes| self.bytes().checked_sub(max_bytes));
        let mut keep_from = None;
        for (index, segment) in self.0.iter().enumerate() {
            let end = self.0.get(index + 1).map_or(log_end, |next| next.base_offset);
            let too_old = retention.age.is_some_and(|age| age_ms(segment.largest_timestamp, wall) > age.as_ms());
            let left = excess.and_then(|excess| excess.checked_sub(segment.bytes));
            if end > high_watermark || !(end <= log_start || too_old || left.is_some()) {
                break;
            }
            excess = left;
            keep_from = Some(end);
        }
        keep_from
    }

    /// Deletes the segments that end at or before `offset`; `log_end` bounds the last one. Returns their bytes.
    pub(super) fn delete_below(&mut self, offset: u64, log_end: u64) -> u64 {
        let ends = self.0.iter().skip(1).map(|next| next.base_offset).chain([log_end]);
        let gone = ends.take_while(|end| *end <= offset).count().min(self.0.len());
        self.0.drain(..gone).map(|segment| segment.bytes).sum()
    }
}

/// Returns the difference of two timestamps, which Kafka has in whole milliseconds.
fn age_ms(timestamp: Instant, now: Instant) -> u64 {
    (now.as_ns() / NS_PER_MS).saturating_sub(timestamp.as_ns() / NS_PER_MS)
}

#[test]
fn a_segment_below_the_log_start_counts_towards_the_excess_size() {
    let at = Instant::ZERO;
    let segment = |(base_offset, bytes)| Segment {
        base_offset,
        bytes,
        first_timestamp: at,
        largest_timestamp: at,
        is_closed: false,
    };
    let segments = Segments([(0, 300), (3, 100), (4, 300)].into_iter().map(segment).collect());
    assert_eq!(segments.retained_from(Retention { age: None, bytes: Some(500) }, 3, 7, 7, at), Some(3));
}
