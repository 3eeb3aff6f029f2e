//! Z-PREFIX: of any two ZooKeeper servers' committed histories, one is a prefix of the other.

use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant};
use crate::views::zk_history::ZkHistory;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, PrefixConsistency";

/// Checks the comparisons made since the last call.
pub(crate) fn check(history: &mut ZkHistory, at: Instant, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::Prefix, std::mem::take(&mut history.compared));
    if history.conflicts.is_empty() {
        return;
    }
    for conflict in std::mem::take(&mut history.conflicts) {
        check_log.record_violation(Invariant::Prefix, None, at, conflict.process, || {
            let what = format!("the history applied up to {} differs from the committed one", conflict.zxid);
            let digests = format!("digest {:016x}, expected {:016x}", conflict.digest, conflict.committed);
            (what, format!("{digests}; {}", history.summary()))
        });
    }
}
