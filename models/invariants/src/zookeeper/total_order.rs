//! Z-TOTAL-ORDER: if one ZooKeeper server delivers a before b, every server that delivers b delivers a first.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, TotalOrder";

/// Checks a delivery.
pub(crate) fn check(delivery: &Delivery, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::TotalOrder, 1);
    let Delivery { zxid, known, lacks, alone, .. } = *delivery;
    let Some(other) = lacks.or(alone).filter(|_| known) else { return };
    check_log.record_violation(Invariant::TotalOrder, None, views.at, views.process, || {
        let how = if lacks.is_some() { "without" } else { "after" };
        let others = if lacks.is_some() { "after it" } else { "without it" };
        let what = format!("{} delivered {zxid} {how} {other}; others delivered it {others}", views.who());
        (what, views.history.summary())
    });
}
