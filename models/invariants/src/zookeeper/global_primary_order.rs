//! Z-GLOBAL-PRIMARY-ORDER: a ZooKeeper server delivers the transactions of an older epoch before those of a newer one.

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, GlobalPrimaryOrder";

/// Checks a delivery.
pub(crate) fn judge(delivery: &Delivery, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::GlobalPrimaryOrder, 1);
    let Delivery { zxid, prev, .. } = *delivery;
    if zxid.epoch() < prev.epoch() {
        ledger.breach(Law::GlobalPrimaryOrder, None, views.at, views.process, || {
            (format!("{} delivered {zxid} after {prev} of a newer epoch", views.who()), views.history.summary())
        });
    }
}
