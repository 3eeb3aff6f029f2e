//! Outages that had not ended when the run did. Their length is that of the simulation, and says nothing about the
//! cluster.

use faultline_types::time::{Instant, Span};

use super::consumption::outage_of;
use super::{Impact, Recorder};

/// Shortest wait that counts. On a link that stays slow, some request is always waiting when the run ends.
pub(super) const MIN_LENGTH: Span = Span::from_secs(20);

/// The kinds of outage that had not ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct OpenOutages {
    /// Whether a producer could still not write when the workload ended, or none was running.
    pub writes: bool,
    /// Whether a consumer or mirror could still not read, commit or copy after the final read.
    pub reads: bool,
}

/// The end of a run's workload.
#[derive(Clone, Copy, Debug)]
pub struct WorkloadEnd {
    pub(super) at: Instant,
    pub(super) has_active_fault: bool,
    /// Whether a partition that is being read has no running leader.
    pub(super) is_reader_offline: bool,
}

impl WorkloadEnd {
    /// Returns `None` if the run stopped early, or if its clients are real: they decide themselves when to stop.
    pub fn of(recorder: &Recorder) -> Option<Self> {
        recorder.workload_end
    }
}

impl OpenOutages {
    /// Finds them in the impact of a run that ended at `now`.
    pub fn of(impact: &Impact, end: Option<WorkloadEnd>, now: Instant, has_recovered: bool) -> Self {
        let Some(end) = end else { return Self::default() };
        // In a healthy cluster, a stall stays open only because a sparse load had no further record for its partition.
        if has_recovered && !end.has_active_fault && impact.steps.is_empty() {
            return Self::default();
        }

        let is_open = |from: Instant, until: Instant| until >= end.at && until - from >= MIN_LENGTH;
        let writes = impact.write_stalls.iter().any(|stall| !stall.resumed && is_open(stall.from, stall.until))
            || impact.no_producer.iter().any(|period| is_open(period.from, period.until))
            || impact.transactions.waits.iter().any(|wait| is_open(wait.from, wait.until));
        let reads = impact.read_stalls.iter().any(|stall| stall.until >= now && outage_of(stall) >= MIN_LENGTH);
        // No record waits for the reader of an offline partition, because none can be written either.
        Self { writes, reads: reads || writes && end.is_reader_offline }
    }
}
