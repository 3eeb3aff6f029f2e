//! R-TRUE-HW-MONOTONIC: a leader's log never ends below `TrueHW` (the end of the committed log), at its election or
//! after a truncation. The leader's high watermark never decreases, and is at least `TrueHW` once it has reached the
//! epoch's start offset.

use faultline_types::observation::ReplicaRole;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, monotonicity of the applied high watermark";

/// Checks a reported high watermark before it is added to the views.
pub(crate) fn on_report(
    partition: usize,
    broker: usize,
    value: u64,
    epoch: i32,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let Some(term) = views.leaders.term(broker, partition).filter(|term| term.epoch == epoch) else { return };
    if !views.logs.counts(partition, epoch) {
        return;
    }
    check_log.record_checks(Invariant::TrueHwMonotonic, 1);
    let before = views.logs.replica(broker, partition).high_watermark;
    let true_hw = views.logs.committed(partition).true_hw();
    let behind = value >= term.start && value < true_hw && views.is_current(partition, epoch);
    if value < before || behind {
        check_log.record_violation(
            Invariant::TrueHwMonotonic,
            views.preconditions.log(partition, value),
            views.at,
            views.process,
            || {
                let name = views.roster.name(partition);
                let id = views.roster.brokers[broker].0;
                let what = format!(
                    "broker {id}, leader of {name} from offset {}, reports stale high watermark {value} after \
                 {before}",
                    term.start
                );
                (what, views.partition_state(partition))
            },
        );
    }
}

/// Checks the current leader's log end offset, at its election and after a truncation.
pub(crate) fn on_log_end(
    partition: usize,
    broker: usize,
    leo: u64,
    role: ReplicaRole,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let true_hw = views.logs.committed(partition).true_hw();
    if role != ReplicaRole::Leader {
        return;
    }
    check_log.record_checks(Invariant::TrueHwMonotonic, 1);
    if leo < true_hw {
        check_log.record_violation(
            Invariant::TrueHwMonotonic,
            views.preconditions.log(partition, leo),
            views.at,
            views.process,
            || {
                let name = views.roster.name(partition);
                let id = views.roster.brokers[broker].0;
                (
                    format!(
                        "the log of broker {id}, leader of {name}, ends at offset {leo}, below the highest committed \
                     offset"
                    ),
                    views.partition_state(partition),
                )
            },
        );
    }
}
