//! Z-LOCAL-PRIMARY-ORDER: if a ZooKeeper leader proposes a before b, every server that delivers b delivers a first. A
//! leader numbers its proposals from 1 without gaps, so each one's predecessor is known.

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, LocalPrimaryOrder, for all pairs";

/// Checks a delivery.
pub(crate) fn judge(delivery: &Delivery, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::LocalPrimaryOrder, 1);
    let Delivery { zxid, prev, .. } = *delivery;
    let in_order = match zxid.epoch().cmp(&prev.epoch()) {
        std::cmp::Ordering::Equal => zxid == prev.next(),
        std::cmp::Ordering::Greater => zxid.counter() == 1,
        // Z-GLOBAL-PRIMARY-ORDER checks older epochs.
        std::cmp::Ordering::Less => true,
    };
    if !in_order {
        ledger.breach(Law::LocalPrimaryOrder, None, views.at, views.process, || {
            (format!("{} delivered {zxid} directly after {prev}", views.who()), views.history.summary())
        });
    }
}
