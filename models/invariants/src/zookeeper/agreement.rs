//! Z-AGREEMENT: if one ZooKeeper server delivers transaction a and another delivers b, at least one of them delivers
//! both.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::zk_deliveries::Delivery;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, Agreement";

/// Checks a delivery. `delivered_only_by_another` is a transaction that only one other server has delivered.
pub(crate) fn check(
    delivery: &Delivery,
    delivered_only_by_another: Option<Zxid>,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::Agreement, 1);
    let Delivery { zxid, known, lacks, .. } = *delivery;
    let Some(missing) = lacks.or(delivered_only_by_another).filter(|_| !known) else { return };
    check_log.record_violation(Invariant::Agreement, None, views.at, views.process, || {
        let what =
            format!("{} is the first to deliver {zxid}, and lacks {missing}, which others delivered", views.who());
        (what, views.history.summary())
    });
}
