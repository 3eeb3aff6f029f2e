//! The producer state after a truncation or a restart (`UnifiedLog.rebuildProducerState`).
//!
//! Kafka loads the last snapshot and replays the log from there. It first deletes the snapshots up to and including the
//! log start offset (`truncateAndReload`). Without a later one, it forgets the producers and the open transactions whose
//! records are all deleted.

use triomphe::Arc as Shared;

use super::Log;

impl Log {
    /// Reloads the producer state after a truncation, and takes a snapshot.
    pub(super) fn reload_after_truncation(&mut self) {
        let content = Shared::make_mut(&mut self.content);
        content.snapshots.retain(|offset| *offset <= self.log_end);
        let last = content.snapshots.last().copied().unwrap_or(0).max(content.segments.active_base());
        content.snapshots.push(self.log_end);
        self.load_snapshot(last);
    }

    /// Replays whole segments, from the one that contains `recovery_point` (`LogLoader.recoverSegment`).
    pub(in crate::kafka::replica) fn recover_producers(&mut self, recovery_point: u64) {
        // Recovery takes the log start from a checkpoint, which omits a log that starts with its first segment.
        let is_checkpointed = self.segments().base_of(0).is_some_and(|first| first < self.log_start);
        let deleted_to = if is_checkpointed { self.log_start } else { self.content.snapshots_deleted_to };
        if let Some(base_offset) = self.segments().base_of(recovery_point.max(deleted_to))
            && base_offset <= deleted_to
        {
            self.forget_producers_below(base_offset);
        }
    }

    /// Reloads the producer state at start-up. Both a clean shutdown and recovery end with a snapshot at the LEO.
    pub(in crate::kafka::replica) fn reload_producers(&mut self) {
        Shared::make_mut(&mut self.content).snapshots = vec![self.log_end];
        self.load_snapshot(self.log_end);
    }

    fn load_snapshot(&mut self, offset: u64) {
        if offset <= self.log_start {
            self.forget_producers_below(self.log_start);
        }

        let content = Shared::make_mut(&mut self.content);
        content.snapshots_deleted_to = self.log_start;
        content.producers.reload_from_snapshot(offset);
        self.settled = offset;
    }

    fn forget_producers_below(&mut self, offset: u64) {
        // Most logs have deleted nothing, and a replay would only cost time.
        if self.log_start > 0 {
            let content = Shared::make_mut(&mut self.content);
            content.batches.forget_producers_below(offset);
            content.producers = content.batches.producers();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use faultline_types::fingerprint::IfSet;
    use faultline_types::id::{ProducerId, ValueId};
    use faultline_types::kafka::transaction::TxnPart;
    use faultline_types::time::Instant;

    use super::*;
    use crate::kafka::protocol::{ProducerMark, RecordBatch};
    use crate::kafka::replica::segments::SegmentLimits;

    /// Returns whether a transaction at offset 0 stays open, in a log that starts at 2 and has segments at 2 and 4.
    fn stays_open(change: impl FnOnce(&mut Log)) -> bool {
        let mark = ProducerMark { id: ProducerId(1), epoch: 0, base_sequence: 0 };
        let mut log = Log::new();
        for base_offset in 0..6 {
            let (producer, part) = if base_offset == 0 { (Some(mark), Some(TxnPart::Data)) } else { (None, None) };
            let batch = RecordBatch {
                base_offset,
                leader_epoch: 0,
                producer,
                values: [ValueId(base_offset)].into_iter().collect(),
                content: None,
                size: 100,
                timestamp: Instant::ZERO,
                transaction: IfSet(part),
            };
            log.append(Arc::new(batch), SegmentLimits { bytes: 200, ..SegmentLimits::NONE });
        }
        log.set_high_watermark(6);
        log.advance_log_start(2);

        change(&mut log);
        log.producers().is_open(mark.id, mark.epoch)
    }

    #[test]
    fn a_deleted_transaction_stays_open_only_with_a_snapshot_above_the_log_start() {
        assert_eq!([5, 3].map(|to| stays_open(|log| _ = log.truncate(to))), [true, false]);
        assert_eq!([4, 3].map(|point| stays_open(|log| log.recover_producers(point))), [true, false]);

        let restart = |log: &mut Log, start| {
            log.advance_log_start(start);
            log.reload_producers();
        };
        assert_eq!([5, 6].map(|start| stays_open(|log| restart(log, start))), [true, false]);
    }
}
