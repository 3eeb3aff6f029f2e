//! Z-TOTAL-ORDER: if one ZooKeeper server delivers a before b, every server that delivers b delivers a first.

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, TotalOrder";

/// Checks a delivery.
pub(crate) fn judge(delivery: &Delivery, views: Views<'_>, ledger: &mut Ledger) {
    ledger.judged(Law::TotalOrder, 1);
    let Delivery { zxid, known, lacks, alone, .. } = *delivery;
    let Some(other) = lacks.or(alone).filter(|_| known) else { return };
    ledger.breach(Law::TotalOrder, None, views.at, views.process, || {
        let how = if lacks.is_some() { "without" } else { "after" };
        let others = if lacks.is_some() { "after it" } else { "without it" };
        let what = format!("{} delivered {zxid} {how} {other}; others delivered it {others}", views.who());
        (what, views.history.summary())
    });
}
