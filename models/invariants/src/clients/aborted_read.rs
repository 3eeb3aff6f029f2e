//! J-G1A: nobody reads a record whose writer was told for certain that it was not written.

use faultline_types::id::ValueId;

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, G1a";

/// Judges a value that is known to have been read or to have failed, whichever came later.
pub(crate) fn judge(partition: usize, id: ValueId, both: bool, views: Views<'_>, ledger: &mut Ledger) {
    if both {
        ledger.breach(Law::AbortedRead, None, views.at, views.process, || {
            let what = format!("{id} of {} was read, although its writer failed", views.roster.name(partition));
            (what, views.partition_state(partition))
        });
    }
}
