//! Z-PRIMARY-INTEGRITY: a ZooKeeper leader that begins to broadcast has delivered every committed transaction of older
//! epochs that any server has delivered.

use crate::id::Zxid;
use crate::laws::ledger::{Law, Ledger};
use crate::laws::views::Views;

pub(in crate::laws) const SOURCE: &str = "ZooKeeper's TLA+ specification, PrimaryIntegrity";

/// Checks a leader that starts broadcasting in `epoch`, having delivered up to `delivered`.
pub(in crate::laws) fn judge(epoch: u32, delivered: Zxid, views: Views<'_>, ledger: &mut Ledger) {
    let Some(older) = views.history.delivered_before(epoch) else { return };
    ledger.judged(Law::PrimaryIntegrity, 1);
    if delivered < older {
        ledger.breach(Law::PrimaryIntegrity, None, views.at, views.process, || {
            let what = format!(
                "{} started broadcasting in epoch {epoch} having delivered only up to {delivered}; another \
                 server delivered {older}",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
