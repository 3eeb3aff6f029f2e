//! J-LOST-WRITE: consumers never skip an acknowledged record, unless retention deleted it first or every consumer
//! started at a later offset.
//!
//! If unclean elections are enabled, a record acknowledged in a leader epoch before such an election may be lost if the
//! elected leader did not have it. Records acknowledged from that epoch on are guaranteed (KIP-106, KIP-101). Epochs
//! are compared, not times, because a deposed leader with a stale ISR can still acknowledge writes.

use crate::check_log::{CheckLog, Invariant};
use crate::transactions::TxnInvariants;
use crate::views::Views;
use crate::views::records::Records;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, lost-write; precondition: KIP-106, KIP-903, KIP-966";

/// Checks a partition's complete history. Values with an unknown offset are left to J-UNSEEN.
pub(crate) fn check(
    partition: usize,
    records: &Records,
    transactions: &TxnInvariants,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    // After a loss, consumers go back and may then wait at a transaction that has lost its marker.
    let waits_at = views.preconditions.loss(partition).and(transactions.stuck_offset(partition, Some(views.at), views));
    let read_to = records.read_to.min(waits_at.unwrap_or(u64::MAX));
    for (id, value, ack) in records.acknowledged().filter(|(id, ..)| !transactions.may_be_aborted(*id)) {
        let Some(offset) = ack.offset.filter(|offset| *offset < read_to) else { continue };
        check_log.record_checks(Invariant::LostWrite, 1);
        if value.read || records.is_skipped(offset) || views.logs.committed(partition).is_deleted(id, Some(offset)) {
            continue;
        }
        let committed = views.logs.committed(partition).value(offset) == Some(id);
        if committed && records.awaits_reread(offset) {
            continue;
        }
        let permit = views.preconditions.record(partition, Some(offset), ack.acks, value.acked_in, ack.at, committed);
        let permit = permit.or_else(|| views.stale_position(partition, offset).filter(|_| committed));
        let blind = &views.roster.config.blind_consumers;
        let is_missed = committed && records.is_missed_after_loss(offset, blind);
        let permit = permit.or_else(|| views.preconditions.loss(partition).filter(|_| is_missed));
        let permit = permit.or_else(|| transactions.excuse(id, views).filter(|_| committed));
        check_log.record_violation(Invariant::LostWrite, permit, views.at, ack.by, || {
            let name = views.roster.name(partition);
            let what =
                format!("{id}, acknowledged at offset {offset} of {name} at {}, was never read", views.moment(ack.at));
            (what, format!("read up to offset {}; {}", records.read_to, views.partition_state(partition)))
        });
    }
}
