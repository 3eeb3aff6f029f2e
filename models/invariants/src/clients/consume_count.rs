//! J-CONSUME-COUNT: how often a consumer re-reads records. Re-reads are legal after a rebalance or an offset reset, so
//! they are only counted and reported.

use crate::check_log::{CheckLog, Invariant};

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, consume-counts";

/// Counts of records read and re-read.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ConsumeCount {
    read: u64,
    again: u64,
}

impl ConsumeCount {
    /// Counts a poll of `base_offset..end`. This incarnation of the consumer had already read up to `furthest`.
    pub(crate) fn on_poll(&mut self, base_offset: u64, end: u64, furthest: u64) {
        self.read += end - base_offset;
        self.again += end.min(furthest).saturating_sub(base_offset);
    }

    /// Adds the counts to the invariant's report.
    pub(crate) fn finish(&self, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::ConsumeCount, self.read);
        let Self { read, again } = self;
        check_log.record_measurement(
            Invariant::ConsumeCount,
            format!("records read: {read}; re-read by the same consumer: {again}"),
        );
    }
}
