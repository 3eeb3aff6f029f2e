//! R-COMMITTED-READ-ONLY: neither leaders nor followers serve consumers a record at or beyond `TrueHW`, the end of the
//! committed log.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-14704, KIP-392";

/// Checks a poll whose last record is at offset `end - 1`.
pub(crate) fn on_poll(partition: usize, end: u64, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::CommittedReadOnly, 1);
    let true_hw = views.logs.committed(partition).true_hw();
    if end <= true_hw {
        return;
    }
    check_log.record_violation(
        Invariant::CommittedReadOnly,
        views.preconditions.log(partition, true_hw),
        views.at,
        views.process,
        || {
            let name = views.roster.name(partition);
            (
                format!("a poll of {name} read up to offset {end}, but records are committed only up to {true_hw}"),
                views.partition_state(partition),
            )
        },
    );
}
