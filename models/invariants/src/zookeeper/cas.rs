//! Z-CAS: ZooKeeper writes are linearisable. The state that a leader validated still holds when the write is applied,
//! so a conditional write succeeds only against the latest committed version.

use faultline_types::id::Zxid;

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::zk_nodes::Misfit;

pub(crate) const SOURCE: &str = "ZooKeeper's guarantees, linearizable writes; PrepRequestProcessor.getRecordForPath";

/// Checks a committed transaction against the current state.
pub(crate) fn judge(zxid: Zxid, writes: u64, misfits: &[Misfit], views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::Cas, writes);
    for misfit in misfits {
        if let Misfit::Condition { path, what } = misfit {
            ledger.breach(Law::Cas, None, views.at, views.process, || {
                (format!("{zxid} succeeded on {path}: {what}"), views.history.summary())
            });
        }
    }
}
