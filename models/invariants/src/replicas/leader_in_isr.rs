//! R-LEADER-IN-ISR: the stored leader is a member of the stored ISR.

use faultline_types::kafka::protocol::LeaderAndIsr;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "hachikuji/kafka-specification, LeaderInIsr";

/// Checks a new stored state.
pub(crate) fn check(partition: usize, now: &LeaderAndIsr, views: Views<'_>, check_log: &mut CheckLog) {
    let Some(leader) = now.leader else { return };
    check_log.record_checks(Invariant::LeaderInIsr, 1);
    if now.isr.contains(&leader) {
        return;
    }
    check_log.record_violation(Invariant::LeaderInIsr, None, views.at, views.process, || {
        let what = format!("leader {leader} of {} is not in the ISR", views.roster.name(partition));
        (what, views.partition_state(partition))
    });
}
