//! R-COMMITTED-READ-ONLY: neither leaders nor followers serve consumers a record at or beyond `TrueHW`.

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-14704, KIP-392";

/// Checks a poll whose last record is at offset `end - 1`.
pub(crate) fn on_poll(partition: usize, end: u64, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::CommittedReadOnly, 1);
    let true_hw = views.logs.committed(partition).true_hw();
    if end <= true_hw {
        return;
    }
    ledger.breach(Law::CommittedReadOnly, views.gate.log(partition, true_hw), views.at, views.process, || {
        let name = views.roster.name(partition);
        (
            format!("a poll of {name} read up to offset {end}, but records are committed only up to {true_hw}"),
            views.partition_state(partition),
        )
    });
}
