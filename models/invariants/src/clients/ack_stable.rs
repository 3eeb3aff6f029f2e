//! J-ACK-STABLE, R-NO-GLOBAL-LOSS, and I-NO-DUPLICATES for acknowledged records: a record is at its acknowledged offset
//! in the committed log, or at least in a leader's log, and some replica has it until retention deletes it.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::records::Records;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, ConsistentRead and NoCommittedRecordLostGlobally";

/// Checks a partition's complete history.
pub(crate) fn finish(partition: usize, records: &Records, views: Views<'_>, check_log: &mut CheckLog) {
    let committed = views.logs.committed(partition);
    let holders: Vec<_> =
        (0..views.roster.brokers.len()).filter(|broker| views.logs.replica(*broker, partition).leo() > 0).collect();
    for (id, value, ack) in records.acknowledged() {
        let Some(offset) = ack.offset else { continue };
        let holds = |broker: usize| views.logs.replica(broker, partition).value(offset) == Some(id);
        let is_committed = committed.value(offset) == Some(id);
        let is_stable = is_committed
            || (offset >= committed.true_hw() && views.leaders.acting(partition).any(|(broker, _)| holds(broker)));
        let survives = holders.iter().copied().any(holds) || committed.is_deleted(id, Some(offset));
        let invariants = [
            (Invariant::AckStable, true, is_stable, "is no longer at that offset"),
            (Invariant::NoGlobalLoss, true, survives, "is on no replica"),
            (Invariant::ExactlyOnce, value.idempotent, is_committed, "is not committed at that offset"),
        ];
        for (invariant, concerned, holds, how) in invariants {
            check_log.record_checks(invariant, u64::from(concerned));
            if holds || !concerned {
                continue;
            }
            let permit =
                views.preconditions.record(partition, Some(offset), ack.acks, value.acked_in, ack.at, is_committed);
            check_log.record_violation(invariant, permit, views.at, ack.by, || {
                let name = views.roster.name(partition);
                let what =
                    format!("{id}, acknowledged at offset {offset} of {name} at {}, {how}", views.moment(ack.at));
                (what, views.partition_state(partition))
            });
        }
    }
}
