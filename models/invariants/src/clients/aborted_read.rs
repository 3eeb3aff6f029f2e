//! J-G1A: a record whose send definitely failed is never read.

use faultline_types::id::ValueId;

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, G1a";

/// Checks a value after it was read or its send failed. `both` is true if both have happened.
pub(crate) fn judge(partition: usize, id: ValueId, both: bool, views: Views<'_>, ledger: &mut Ledger) {
    if both {
        ledger.breach(Law::AbortedRead, None, views.at, views.process, || {
            let what = format!("{id} in {} was read although its send failed", views.roster.name(partition));
            (what, views.partition_state(partition))
        });
    }
}
