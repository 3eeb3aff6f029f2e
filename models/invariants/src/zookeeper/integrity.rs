//! Z-INTEGRITY: a ZooKeeper server delivers only transactions that a leader proposed, unmodified.

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::Zxid;
use faultline_types::zk::protocol::Txn;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::pages::Pages;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, Integrity";

/// The leaders' proposals.
#[derive(Clone, Debug, Default)]
pub(crate) struct Integrity {
    /// Digest of each proposal by its zxid; 0 where there is none.
    proposed: Pages<u64>,
}

impl Integrity {
    pub(crate) fn on_propose(&mut self, zxid: Zxid, content: u64) {
        *self.proposed.entry(zxid.0) = content.max(1);
    }

    /// Checks a delivered transaction. One that matches another server's delivery need not be checked again.
    pub(crate) fn check(&self, txn: &Txn, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::Integrity, 1);
        let proposed = self.proposed.get(txn.zxid.0);
        if proposed != Fingerprint::of(txn).max(1) {
            check_log.record_violation(Invariant::Integrity, None, views.at, views.process, || {
                let how = if proposed == 0 {
                    "which was never proposed"
                } else {
                    "which was proposed with different content"
                };
                (format!("{} delivered {}, {how}", views.who(), txn.zxid), views.history.summary())
            });
        }
    }
}
