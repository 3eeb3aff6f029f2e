//! Z-PREFIX: of any two ZooKeeper servers' committed histories, one is a prefix of the other.

use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::zk_history::ZkHistory;
use crate::time::Instant;

pub(in crate::laws) const SOURCE: &str = "ZooKeeper's TLA+ specification, PrefixConsistency";

/// Checks the comparisons made since the last call.
pub(in crate::laws) fn judge(history: &mut ZkHistory, at: Instant, ledger: &mut Ledger) {
    ledger.judged(Law::Prefix, std::mem::take(&mut history.compared));
    if history.conflicts.is_empty() {
        return;
    }
    for conflict in std::mem::take(&mut history.conflicts) {
        ledger.breach(Law::Prefix, None, at, conflict.process, || {
            let what = format!("the history applied up to {} differs from the committed one", conflict.zxid);
            let digests = format!("digest {:016x}, expected {:016x}", conflict.digest, conflict.committed);
            (what, format!("{digests}; {}", history.summary()))
        });
    }
}
