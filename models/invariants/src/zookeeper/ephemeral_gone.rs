//! Z-EPHEMERAL-GONE: once a session's close is applied, it has no ephemeral znodes, and none is created for it.

use faultline_types::id::{SessionId, Zxid};

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZOOKEEPER-2355; DataTree.killSession";

/// Checks a server that applied the close of `session`.
pub(crate) fn on_closed(session: SessionId, zxid: Zxid, left: u32, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::EphemeralGone, 1);
    if left > 0 {
        ledger.breach(Law::EphemeralGone, None, views.at, views.process, || {
            let what = format!("{} still has ephemeral znodes of closed session {session} ({left} left)", views.who());
            (what, format!("the session was closed by {zxid}"))
        });
    }
}

/// Reports an ephemeral znode created for an ended session.
pub(crate) fn on_orphan(path: &str, session: SessionId, zxid: Zxid, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::EphemeralGone, 1);
    ledger.breach(Law::EphemeralGone, None, views.at, views.process, || {
        (format!("{zxid} created {path} for session {session}, which had ended"), views.history.summary())
    });
}
