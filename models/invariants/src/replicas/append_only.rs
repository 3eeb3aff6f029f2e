//! R-LEADER-APPEND-ONLY: a leader never truncates its log and appends only at its end, in its own epoch. A follower
//! appends the same records as the leader of their epoch, so an epoch and offset identify one record.

use faultline_types::id::ValueId;
use faultline_types::observation::{ReplicaRole, TruncateReason};

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;
use crate::views::epoch_logs::Comparison;

pub(crate) const SOURCE: &str = "own, Raft's LeaderAppendOnly; KAFKA-13207";

/// A batch that a replica appends to its log.
pub(crate) struct Append<'a> {
    pub(crate) base_offset: u64,
    pub(crate) values: &'a [ValueId],
    pub(crate) epoch: i32,
    pub(crate) role: ReplicaRole,
}

/// Checks an append before it is added to the views.
pub(crate) fn on_append(
    partition: usize,
    broker: usize,
    Append { base_offset, values, epoch, role }: Append<'_>,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::LeaderAppendOnly, 1);
    let what = match role {
        ReplicaRole::Leader => {
            let leo = views.logs.replica(broker, partition).leo();
            let term = views.leaders.term(broker, partition);
            if leo == base_offset && term.is_some_and(|term| term.epoch == epoch) {
                return;
            }
            let led =
                term.map_or_else(|| "is not the leader".to_owned(), |term| format!("leads in epoch {}", term.epoch));
            format!("appended at offset {base_offset} in epoch {epoch}, but its log ends at {leo} and it {led}")
        }
        ReplicaRole::Follower => match views.epoch_logs.compare(partition, epoch, base_offset, values) {
            Comparison::Same | Comparison::Unknown => return,
            Comparison::Differs(offset, named) => {
                let named = named.map_or_else(|| "none".to_owned(), |value| value.to_string());
                format!(
                    "replicated a different record at offset {offset} of epoch {epoch}; that epoch's leader \
                     appended {named}"
                )
            }
        },
    };
    let permit = views.preconditions.log(partition, base_offset);
    check_log.record_violation(Invariant::LeaderAppendOnly, permit, views.at, views.process, || {
        let name = views.roster.name(partition);
        let id = views.roster.brokers[broker].0;
        (format!("broker {id}, {role:?} of {name}, {what}"), views.partition_state(partition))
    });
}

/// Checks a truncation.
pub(crate) fn on_truncate(
    partition: usize,
    from: u64,
    to: u64,
    role: ReplicaRole,
    reason: TruncateReason,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    if from <= to || reason == TruncateReason::Recovery {
        return;
    }
    check_log.record_checks(Invariant::LeaderAppendOnly, 1);
    if role == ReplicaRole::Leader {
        check_log.record_violation(Invariant::LeaderAppendOnly, None, views.at, views.process, || {
            let name = views.roster.name(partition);
            let what = format!("{}, leader of {name}, truncated its log from offset {from} to {to}", views.who());
            (what, format!("reason {reason:?}; {}", views.partition_state(partition)))
        });
    }
}
