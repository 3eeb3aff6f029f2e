//! Z-LOCAL-PRIMARY-ORDER: if a ZooKeeper leader proposes a before b, every server that delivers b delivers a first. A
//! leader numbers its proposals from 1 without gaps, so each one's predecessor is known.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, LocalPrimaryOrder, for all pairs";

/// Checks a delivery.
pub(crate) fn check(delivery: &Delivery, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::LocalPrimaryOrder, 1);
    let Delivery { zxid, prev, .. } = *delivery;
    let in_order = match zxid.epoch().cmp(&prev.epoch()) {
        std::cmp::Ordering::Equal => zxid == prev.next(),
        std::cmp::Ordering::Greater => zxid.counter() == 1,
        // Z-GLOBAL-PRIMARY-ORDER checks older epochs.
        std::cmp::Ordering::Less => true,
    };
    if !in_order {
        check_log.record_violation(Invariant::LocalPrimaryOrder, None, views.at, views.process, || {
            (format!("{} delivered {zxid} directly after {prev}", views.who()), views.history.summary())
        });
    }
}
