//! R-LEADER-COMPLETE: a new leader of the current epoch has every committed record, which includes every record
//! acknowledged with `acks=all`.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, LeaderCompleteness; precondition: KIP-106, KIP-903, KIP-966";

/// Checks a `LeaderBegin`. Returns true for an allowed loss, in which case the leader's log replaces the committed log.
pub(crate) fn check(partition: usize, broker: usize, epoch: i32, views: Views<'_>, check_log: &mut CheckLog) -> bool {
    // Skip stale epochs: a broker that learns late of its election may lack records that were committed since.
    if !views.is_current(partition, epoch) || !views.logs.counts(partition, epoch) {
        return false;
    }
    let leo = views.logs.replica(broker, partition).leo();
    let true_hw = views.logs.committed(partition).true_hw();
    let Some(agrees) = views.logs.agrees(broker, partition, true_hw.min(leo)) else { return false };
    check_log.record_checks(Invariant::LeaderComplete, 1);
    if agrees && leo >= true_hw {
        return false;
    }
    let divergence_offset = views.logs.divergence_offset(broker, partition);
    let permit = views.preconditions.log(partition, divergence_offset);
    check_log.record_violation(Invariant::LeaderComplete, permit, views.at, views.process, || {
        let name = views.roster.name(partition);
        let id = views.roster.brokers[broker].0;
        let what = format!(
            "broker {id} leads {name} in epoch {epoch} without the committed records from offset {divergence_offset} to {true_hw}"
        );
        (what, views.partition_state(partition))
    });
    permit.is_some()
}
