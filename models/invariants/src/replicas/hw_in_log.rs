//! R-HW-IN-LOG: between atomic steps, every replica's high watermark is between its log start and log end offsets.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-9491, KAFKA-5634";

/// A replica that truncated past its high watermark and has not yet reported a new one.
#[derive(Clone, Copy, Debug)]
struct PendingUpdate {
    at: Instant,
    process: ProcessId,
    broker: usize,
    partition: usize,
    high_watermark: u64,
}

/// The high watermark update that is pending within the current step, if any.
#[derive(Clone, Debug, Default)]
pub(crate) struct HwInLog {
    pending: Option<PendingUpdate>,
}

impl HwInLog {
    /// Checks a reported or loaded high watermark.
    pub(crate) fn on_report(
        &mut self,
        partition: usize,
        broker: usize,
        value: u64,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        self.pending = self.pending.filter(|pending| (pending.broker, pending.partition) != (broker, partition));
        let replica = views.logs.replica(broker, partition);
        check_log.record_checks(Invariant::HwInLog, 1);
        if !(replica.log_start()..=replica.leo()).contains(&value) {
            record_violation(partition, broker, value, views, check_log);
        }
    }

    /// Handles a log that was truncated or reset to `start..end`. If `high_watermark` is outside that range, the
    /// replica must report a new one in the same step.
    pub(crate) fn on_truncate(
        &mut self,
        partition: usize,
        broker: usize,
        start: u64,
        end: u64,
        high_watermark: u64,
        views: Views<'_>,
    ) {
        if !(start..=end).contains(&high_watermark) {
            self.pending =
                Some(PendingUpdate { at: views.at, process: views.process, broker, partition, high_watermark });
        }
    }

    /// Returns whether an update is still pending from a step before `now`.
    pub(crate) fn is_pending_before(&self, now: Instant) -> bool {
        self.pending.is_some_and(|pending| pending.at < now)
    }

    /// Reports an update that is still pending at the end of its step.
    pub(crate) fn after_step(&mut self, views: Views<'_>, check_log: &mut CheckLog) {
        if let Some(PendingUpdate { at, process, broker, partition, high_watermark }) = self.pending.take() {
            record_violation(partition, broker, high_watermark, Views { at, process, ..views }, check_log);
        }
    }
}

fn record_violation(partition: usize, broker: usize, value: u64, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_violation(Invariant::HwInLog, None, views.at, views.process, || {
        let name = views.roster.name(partition);
        let id = views.roster.brokers[broker].0;
        let replica = views.logs.replica(broker, partition);
        let start = replica.log_start();
        let leo = replica.leo();
        let what =
            format!("broker {id} has high watermark {value} for {name}, outside its log (offsets {start} to {leo})");
        (what, views.partition_state(partition))
    });
}
