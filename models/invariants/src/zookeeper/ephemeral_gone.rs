//! Z-EPHEMERAL-GONE: once a session's close is applied, the session has no ephemeral znodes, and none is created for
//! it.

use faultline_types::id::{SessionId, Zxid};

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZOOKEEPER-2355; DataTree.killSession";

/// Checks a server that applied the close of `session`.
pub(crate) fn on_closed(session: SessionId, zxid: Zxid, left: u32, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::EphemeralGone, 1);
    if left > 0 {
        check_log.record_violation(Invariant::EphemeralGone, None, views.at, views.process, || {
            let what = format!("{} still has ephemeral znodes of closed session {session} ({left} left)", views.who());
            (what, format!("the session was closed by {zxid}"))
        });
    }
}

/// Reports an ephemeral znode created for an ended session.
pub(crate) fn on_orphan(path: &str, session: SessionId, zxid: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::EphemeralGone, 1);
    check_log.record_violation(Invariant::EphemeralGone, None, views.at, views.process, || {
        (format!("{zxid} created {path} for session {session}, which had ended"), views.history.summary())
    });
}
