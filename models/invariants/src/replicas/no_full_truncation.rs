//! R-NO-FULL-TRUNCATION: a replica fully truncates its log only if that log ends before the leader's log start offset.

use faultline_types::observation::TruncateReason;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-2143";

/// Checks a truncation. After a full one, the replica restarts at the leader's log start offset, `to`.
pub(crate) fn on_truncate(
    partition: usize,
    from: u64,
    to: u64,
    reason: TruncateReason,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    if reason == TruncateReason::Recovery {
        return;
    }
    check_log.record_checks(Invariant::NoFullTruncation, 1);
    if reason != TruncateReason::Full || from < to {
        return;
    }
    check_log.record_violation(Invariant::NoFullTruncation, None, views.at, views.process, || {
        let name = views.roster.name(partition);
        let what = format!(
            "{} fully truncated its log of {name}, which ended at offset {from}; the leader's log starts at {to}",
            views.who()
        );
        (what, views.partition_state(partition))
    });
}
