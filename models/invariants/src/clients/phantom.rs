//! J-PHANTOM: a poll returns only records that were sent.

use faultline_types::id::ValueId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::records::Value;

pub(crate) const SOURCE: &str = "own; Jepsen's version log presumes it";

/// Checks a poll of `id` at `offset`. The caller counts the check.
pub(crate) fn check(
    partition: usize,
    id: ValueId,
    offset: u64,
    value: Value,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    if value.sent {
        return;
    }
    check_log.record_violation(Invariant::Phantom, None, views.at, views.process, || {
        let what = format!("{id}, polled at offset {offset} of {}, was never sent", views.roster.name(partition));
        (what, views.partition_state(partition))
    });
}
