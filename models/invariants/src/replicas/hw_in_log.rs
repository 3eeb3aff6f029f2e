//! R-HW-IN-LOG: between atomic steps, every replica's high watermark is between its log start and log end offsets.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-9491, KAFKA-5634";

/// A replica that truncated past its high watermark and has not yet reported a new one.
#[derive(Clone, Copy, Debug)]
struct Owing {
    at: Instant,
    process: ProcessId,
    broker: usize,
    partition: usize,
    high_watermark: u64,
}

/// The high watermark update that is pending within the current step, if any.
#[derive(Clone, Debug, Default)]
pub(crate) struct HwInLog {
    owing: Option<Owing>,
}

impl HwInLog {
    /// Checks a reported or loaded high watermark.
    pub(crate) fn on_report(
        &mut self,
        partition: usize,
        broker: usize,
        value: u64,
        views: Views<'_>,
        ledger: &mut Ledger,
    ) {
        self.owing = self.owing.filter(|owing| (owing.broker, owing.partition) != (broker, partition));
        let replica = views.logs.replica(broker, partition);
        ledger.judged(Law::HwInLog, 1);
        if !(replica.log_start()..=replica.leo()).contains(&value) {
            breach(partition, broker, value, views, ledger);
        }
    }

    /// Handles a log that was truncated or reset to `start..end`. If `high_watermark` is outside that range, the
    /// replica must report a new one in the same step.
    pub(crate) fn on_truncate(
        &mut self,
        partition: usize,
        broker: usize,
        (start, end): (u64, u64),
        high_watermark: u64,
        views: Views<'_>,
    ) {
        if !(start..=end).contains(&high_watermark) {
            self.owing = Some(Owing { at: views.at, process: views.process, broker, partition, high_watermark });
        }
    }

    /// Returns whether an update is still pending from a step before `now`.
    pub(crate) fn is_owed_before(&self, now: Instant) -> bool {
        self.owing.is_some_and(|owing| owing.at < now)
    }

    /// Reports an update that is still pending at the end of its step.
    pub(crate) fn after_step(&mut self, views: Views<'_>, ledger: &mut Ledger) {
        if let Some(Owing { at, process, broker, partition, high_watermark }) = self.owing.take() {
            breach(partition, broker, high_watermark, Views { at, process, ..views }, ledger);
        }
    }
}

fn breach(partition: usize, broker: usize, value: u64, views: Views<'_>, ledger: &mut Ledger) {
    ledger.breach(Law::HwInLog, None, views.at, views.process, || {
        let (name, id) = (views.roster.name(partition), views.roster.brokers[broker].0);
        let replica = views.logs.replica(broker, partition);
        let (start, leo) = (replica.log_start(), replica.leo());
        let what =
            format!("broker {id} has high watermark {value} for {name}, outside its log (offsets {start} to {leo})");
        (what, views.partition_state(partition))
    });
}
