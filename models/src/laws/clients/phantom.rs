//! J-PHANTOM: a poll returns only records that were sent.

use crate::id::ValueId;
use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::Views;
use crate::laws::views::records::Value;

pub(in crate::laws) const SOURCE: &str = "own; Jepsen's version log presumes it";

/// Checks a poll of `id` at `offset`. The caller counts the check.
pub(in crate::laws) fn judge(
    partition: usize,
    (id, offset): (ValueId, u64),
    value: Value,
    views: Views<'_>,
    ledger: &mut Ledger,
) {
    if value.sent {
        return;
    }
    ledger.breach(Law::Phantom, None, views.at, views.process, || {
        let what = format!("{id}, polled at offset {offset} of {}, was never sent", views.roster.name(partition));
        (what, views.partition_state(partition))
    });
}
