//! Z-PRIMARY-INTEGRITY: a ZooKeeper leader that begins to broadcast has delivered every committed transaction of older
//! epochs that any server has delivered.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, PrimaryIntegrity";

/// Checks a leader that starts broadcasting in `epoch`, having delivered up to `delivered`.
pub(crate) fn check(epoch: u32, delivered: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    let Some(older) = views.history.delivered_before(epoch) else { return };
    check_log.record_checks(Invariant::PrimaryIntegrity, 1);
    if delivered < older {
        check_log.record_violation(Invariant::PrimaryIntegrity, None, views.at, views.process, || {
            let what = format!(
                "{} started broadcasting in epoch {epoch} having delivered only up to {delivered}; another \
                 server delivered {older}",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
