//! Z-GLOBAL-PRIMARY-ORDER: a ZooKeeper server delivers the transactions of an older epoch before those of a newer one.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, GlobalPrimaryOrder";

/// Checks a delivery.
pub(crate) fn check(delivery: &Delivery, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::GlobalPrimaryOrder, 1);
    let Delivery { zxid, prev, .. } = *delivery;
    if zxid.epoch() < prev.epoch() {
        check_log.record_violation(Invariant::GlobalPrimaryOrder, None, views.at, views.process, || {
            (format!("{} delivered {zxid} after {prev} of a newer epoch", views.who()), views.history.summary())
        });
    }
}
