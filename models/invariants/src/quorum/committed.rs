//! K-COMMITTED-STABLE, K-LEADER-COMPLETE, K-HW-MONOTONIC and K-NO-TRUNC-BELOW-HW: all voters' logs agree below their
//! high watermarks, and committed metadata never changes. A new leader has all metadata committed up to its epoch, and
//! continues committing from its end.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "apache/kafka RaftEventSimulationTest, ConsistentCommittedData, MonotonicHighWatermark; KAFKA-12460";

/// A voter's log.
#[derive(Clone, Debug, Default)]
struct Log {
    /// Cumulative digest at the end of each batch.
    digests: ChunkedMap<u64, u64>,
    /// Offset up to which the log has been compared with the committed log.
    compared: u64,
}

/// The voters' logs and the committed log.
#[derive(Clone, Debug, Default)]
pub(super) struct Committed {
    logs: ChunkedMap<ProcessId, Log>,
    digests: ChunkedMap<u64, u64>,
    /// The highest high watermark of any leader.
    end: u64,
    /// The highest high watermark of each epoch in which a leader has committed.
    epoch_ends: ChunkedMap<i32, u64>,
}

impl Committed {
    /// Records a voter's log end offset, which may have decreased.
    pub(super) fn on_end(&mut self, voter: ProcessId, end: u64) {
        let log = self.logs.entry(voter).or_default();
        // `split_off` allocates even if there is nothing to remove, which is the usual case.
        if log.digests.last_key_value().is_some_and(|(last, _)| *last > end) {
            log.digests.split_off(&(end + 1));
        }
        log.compared = log.compared.min(end);
    }

    /// Drops the log of a voter that lost its disk. Returns whether it had one.
    pub(super) fn forget(&mut self, voter: ProcessId) -> bool {
        self.logs.remove(&voter).is_some()
    }

    /// Returns whether the committed log extends beyond `end`.
    pub(super) fn exceeds(&self, end: u64) -> bool {
        end < self.end
    }

    /// Records a batch that a voter appended.
    pub(super) fn on_append(&mut self, voter: ProcessId, end: u64, digest: u64) {
        self.logs.entry(voter).or_default().digests.insert(end, digest);
    }

    /// Records that a voter loaded a snapshot up to `end`.
    pub(super) fn on_snapshot(&mut self, voter: ProcessId, end: u64, digest: u64) {
        self.logs.insert(voter, Log { digests: ChunkedMap::from([(end, digest)]), compared: 0 });
    }

    /// Checks a voter that becomes leader in `epoch` with a log up to `end`. A candidate with a slow disk can win after
    /// its successor has committed, and need not have those records (Raft, Leader Completeness). That applies only
    /// if it `is_first` to lead the epoch: a voter that resumes an epoch has won no election (KAFKA-10527).
    pub(super) fn on_leader(&self, epoch: i32, end: u64, is_first: bool, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::MetadataComplete, 1);
        let last_epoch = if is_first { epoch } else { i32::MAX };
        let committed = self.epoch_ends.range(..=last_epoch).map(|(_, end)| *end).max().unwrap_or(0);
        if end < committed {
            check_log.record_violation(Invariant::MetadataComplete, None, views.at, views.process, || {
                let what = format!(
                    "{} leads the metadata quorum in epoch {epoch}, but its log ends at offset {end}",
                    views.who()
                );
                (what, format!("metadata is committed up to offset {committed}"))
            });
        }
    }

    /// Checks a voter's truncation against its own high watermark.
    pub(super) fn on_truncate(&mut self, to: u64, high_watermark: u64, views: Views<'_>, check_log: &mut CheckLog) {
        self.on_end(views.process, to);
        check_log.record_checks(Invariant::MetadataTruncation, 1);
        if to < high_watermark {
            check_log.record_violation(Invariant::MetadataTruncation, None, views.at, views.process, || {
                let what = format!("{} truncated its metadata log to offset {to}", views.who());
                (what, format!("its high watermark was {high_watermark}"))
            });
        }
    }

    /// Checks a voter's new high watermark. `leads` holds the voter's epoch if it is the leader. A deposed leader may
    /// lag behind its successor.
    pub(super) fn on_high_watermark(
        &mut self,
        value: u64,
        leads: Option<i32>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        if let Some(epoch) = leads {
            check_log.record_checks(Invariant::MetadataMonotonic, 1);
            let epoch_end = self.epoch_ends.entry(epoch).or_default();
            *epoch_end = value.max(*epoch_end);
            if value < self.end && self.epoch_ends.keys().next_back() == Some(&epoch) {
                check_log.record_violation(Invariant::MetadataMonotonic, None, views.at, views.process, || {
                    let what = format!("{} moved the metadata high watermark back to {value}", views.who());
                    (what, format!("metadata was committed up to offset {}", self.end))
                });
            }
            self.end = self.end.max(value);
        }
        let log = self.logs.entry(views.process).or_default();
        let new = log.digests.range(log.compared.min(value)..=value);
        let mut other = None;
        for (end, digest) in new {
            check_log.record_checks(Invariant::MetadataStable, 1);
            if *self.digests.entry(*end).or_insert(*digest) != *digest {
                other.get_or_insert(*end);
            }
        }
        log.compared = log.compared.max(value);
        if let Some(end) = other {
            check_log.record_violation(Invariant::MetadataStable, None, views.at, views.process, || {
                let what = format!(
                    "the committed metadata of {} differs from another voter's below offset {end}",
                    views.who()
                );
                (what, format!("its high watermark is {value}; the highest of any leader is {}", self.end))
            });
        }
    }
}
