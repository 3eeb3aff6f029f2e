//! R-CONSISTENT-READ: the current leader has every record ever consumed, at the same offset. Each record read is
//! compared with the committed log. A new leader's log is compared with it too, up to the highest offset read.

use faultline_types::id::ValueId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, ConsistentRead";

/// Checks a poll.
pub(crate) fn on_poll(
    partition: usize,
    base_offset: u64,
    values: &[ValueId],
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let committed = views.logs.committed(partition);
    check_log.record_checks(Invariant::ConsistentRead, values.len() as u64);
    for (offset, value) in (base_offset..).zip(values) {
        let Some(held) = committed.value(offset).filter(|held| held != value) else { continue };
        check_log.record_violation(
            Invariant::ConsistentRead,
            views.preconditions.log(partition, offset),
            views.at,
            views.process,
            || {
                let what = format!(
                    "{value} was read at offset {offset} of {}, but the leader has {held}",
                    views.roster.name(partition)
                );
                (what, views.partition_state(partition))
            },
        );
    }
}

/// Checks a new leader of the current epoch. Call this before an allowed loss replaces the committed log with that
/// leader's log. Consumers have read up to `read_to`.
pub(crate) fn on_leader_begin(
    partition: usize,
    broker: usize,
    epoch: i32,
    read_to: u64,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    if !views.is_current(partition, epoch) || !views.logs.counts(partition, epoch) {
        return;
    }
    let read_to = read_to.min(views.logs.committed(partition).true_hw());
    let leo = views.logs.replica(broker, partition).leo();
    let Some(agrees) = views.logs.agrees(broker, partition, read_to.min(leo)) else { return };
    check_log.record_checks(Invariant::ConsistentRead, 1);
    if agrees && leo >= read_to {
        return;
    }
    let divergence_offset = views.logs.divergence_offset(broker, partition);
    check_log.record_violation(Invariant::ConsistentRead, views.preconditions.log(partition, divergence_offset), views.at, views.process, || {
        let name = views.roster.name(partition);
        let id = views.roster.brokers[broker].0;
        let what = format!(
            "broker {id} leads {name} in epoch {epoch} but lacks already consumed records from offset {divergence_offset} \
             to {read_to}"
        );
        (what, views.partition_state(partition))
    });
}
