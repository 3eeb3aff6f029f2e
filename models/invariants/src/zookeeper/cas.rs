//! Z-CAS: ZooKeeper writes are linearisable. The state that a leader validated still holds when the write is applied,
//! so a conditional write succeeds only against the latest committed version.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_nodes::Mismatch;

pub(crate) const SOURCE: &str = "ZooKeeper's guarantees, linearizable writes; PrepRequestProcessor.getRecordForPath";

/// Checks a committed transaction against the current state.
pub(crate) fn check(zxid: Zxid, writes: u64, mismatches: &[Mismatch], views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::Cas, writes);
    for mismatch in mismatches {
        if let Mismatch::Condition { path, what } = mismatch {
            check_log.record_violation(Invariant::Cas, None, views.at, views.process, || {
                (format!("{zxid} succeeded on {path}: {what}"), views.history.summary())
            });
        }
    }
}
