//! Z-SESSION-SAFETY: a ZooKeeper session expires no earlier than its timeout after the last contact known to the
//! leader, and never writes once it has ended.

use faultline_types::id::SessionId;
use faultline_types::time::Span;
use faultline_types::zk::protocol::{Txn, TxnBody};

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ExpiryQueue, SessionTrackerImpl.checkSession; Faultline's own rule";

/// Checks a leader's expiry of a session.
pub(crate) fn on_expiring(session: SessionId, timeout: Span, silent: Span, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::SessionSafety, 1);
    if silent < timeout {
        check_log.record_violation(Invariant::SessionSafety, None, views.at, views.process, || {
            let what = format!("{} expired session {session} only {silent} after its last contact", views.who());
            (what, format!("its timeout is {timeout}"))
        });
    }
}

/// Checks a committed transaction of an ended session. A rejected request is not a write.
pub(crate) fn on_ended(txn: &Txn, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::SessionSafety, 1);
    if !matches!(txn.body, TxnBody::Error { .. } | TxnBody::CloseSession { .. }) {
        check_log.record_violation(Invariant::SessionSafety, None, views.at, views.process, || {
            let what = format!("{} is a write by session {}, which had ended", txn.zxid, txn.session);
            (what, views.history.summary())
        });
    }
}
