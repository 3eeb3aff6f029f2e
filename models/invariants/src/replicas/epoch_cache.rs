//! R-EPOCH-CACHE-MONOTONIC: leader epochs never decrease within a log, so each has one start offset. A leader's epoch
//! starts at its log end offset at the time of its election.
//!
//! A real host's epoch cache cannot be observed, so this checks what the cache describes: the records' epochs and the
//! offset that a new leader reports.

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-7415, KAFKA-13790";

/// Checks an append before it is added to the views.
pub(crate) fn on_append(
    partition: usize,
    broker: usize,
    base_offset: u64,
    epoch: i32,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::EpochCacheMonotonic, 1);
    if let Some(last) = views.logs.replica(broker, partition).last_epoch().filter(|last| *last > epoch) {
        let permit = views.preconditions.log(partition, base_offset);
        check_log.record_violation(Invariant::EpochCacheMonotonic, permit, views.at, views.process, || {
            let name = views.roster.name(partition);
            let id = views.roster.brokers[broker].0;
            let what =
                format!("broker {id} appended epoch {epoch} at offset {base_offset} of {name} after epoch {last}");
            (what, views.partition_state(partition))
        });
    }
}

/// Checks a new leader.
pub(crate) fn on_leader_begin(
    partition: usize,
    broker: usize,
    epoch: i32,
    start: u64,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let replica = views.logs.replica(broker, partition);
    check_log.record_checks(Invariant::EpochCacheMonotonic, 1);
    if start == replica.leo() && replica.last_epoch().is_none_or(|last| last <= epoch) {
        return;
    }
    check_log.record_violation(
        Invariant::EpochCacheMonotonic,
        views.preconditions.log(partition, start),
        views.at,
        views.process,
        || {
            let name = views.roster.name(partition);
            let id = views.roster.brokers[broker].0;
            let leo = replica.leo();
            let last = replica.last_epoch();
            let what = format!(
                "broker {id} starts epoch {epoch} of {name} at offset {start}, but its log ends at {leo} in epoch {}",
                format::or_none(last)
            );
            (what, views.partition_state(partition))
        },
    );
}
