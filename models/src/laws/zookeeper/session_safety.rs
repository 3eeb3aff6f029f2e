//! Z-SESSION-SAFETY: a ZooKeeper session expires no earlier than its timeout after the last contact known to the
//! leader, and never writes once it has ended.

use crate::id::SessionId;
use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::Views;
use crate::time::Span;
use crate::zk::protocol::{Txn, TxnBody};

pub(in crate::laws) const SOURCE: &str = "ExpiryQueue, SessionTrackerImpl.checkSession; rule of this catalogue";

/// Checks a leader's expiry of a session.
pub(in crate::laws) fn on_expiring(
    session: SessionId,
    timeout: Span,
    silent: Span,
    views: Views<'_>,
    ledger: &mut Ledger,
) {
    ledger.judged(Law::SessionSafety, 1);
    if silent < timeout {
        ledger.breach(Law::SessionSafety, None, views.at, views.process, || {
            let what = format!("{} expired session {session} only {silent} after its last contact", views.who());
            (what, format!("its timeout is {timeout}"))
        });
    }
}

/// Checks a committed transaction of an ended session. A rejected request is not a write.
pub(in crate::laws) fn on_ended(txn: &Txn, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::SessionSafety, 1);
    if !matches!(txn.body, TxnBody::Error { .. } | TxnBody::CloseSession { .. }) {
        ledger.breach(Law::SessionSafety, None, views.at, views.process, || {
            let what = format!("{} is a write by session {}, which had ended", txn.zxid, txn.session);
            (what, views.history.summary())
        });
    }
}
