//! J-G1A: a record whose send definitely failed is never read.

use faultline_types::id::ValueId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, G1a";

/// Checks a value after it was read or its send failed. `both` is true if the value was read and its send also failed.
pub(crate) fn check(partition: usize, id: ValueId, both: bool, views: Views<'_>, check_log: &mut CheckLog) {
    if both {
        check_log.record_violation(Invariant::AbortedRead, None, views.at, views.process, || {
            let what = format!("{id} in {} was read although its send failed", views.roster.name(partition));
            (what, views.partition_state(partition))
        });
    }
}
