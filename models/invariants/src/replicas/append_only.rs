//! R-LEADER-APPEND-ONLY: a leader never truncates its log and appends only at its end, in its own epoch. A follower
//! appends the same records as the leader of their epoch, so an epoch and offset identify one record.

use faultline_types::id::ValueId;
use faultline_types::observation::{ReplicaRole, TruncateReason};

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::views::epoch_logs::Comparison;

pub(crate) const SOURCE: &str = "own, Raft's LeaderAppendOnly; KAFKA-13207";

/// Checks an append before it is added to the views.
pub(crate) fn on_append(
    partition: usize,
    broker: usize,
    (base_offset, values): (u64, &[ValueId]),
    (epoch, role): (i32, ReplicaRole),
    views: Views<'_>,
    ledger: &mut Ledger,
) {
    ledger.judged(Law::LeaderAppendOnly, 1);
    let what = match role {
        ReplicaRole::Leader => {
            let (leo, reign) = (views.logs.replica(broker, partition).leo(), views.leaders.reign(broker, partition));
            if leo == base_offset && reign.is_some_and(|reign| reign.epoch == epoch) {
                return;
            }
            let led =
                reign.map_or_else(|| "is not the leader".to_owned(), |reign| format!("leads in epoch {}", reign.epoch));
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
    let permit = views.gate.log(partition, base_offset);
    ledger.breach(Law::LeaderAppendOnly, permit, views.at, views.process, || {
        let (name, id) = (views.roster.name(partition), views.roster.brokers[broker].0);
        (format!("broker {id}, {role:?} of {name}, {what}"), views.partition_state(partition))
    });
}

/// Checks a truncation.
pub(crate) fn on_truncate(
    partition: usize,
    (from, to): (u64, u64),
    (role, reason): (ReplicaRole, TruncateReason),
    views: Views<'_>,
    ledger: &mut Ledger,
) {
    if from <= to || reason == TruncateReason::Recovery {
        return;
    }
    ledger.judged(Law::LeaderAppendOnly, 1);
    if role == ReplicaRole::Leader {
        ledger.breach(Law::LeaderAppendOnly, None, views.at, views.process, || {
            let name = views.roster.name(partition);
            let what = format!("{}, leader of {name}, truncated its log from offset {from} to {to}", views.who());
            (what, format!("reason {reason:?}; {}", views.partition_state(partition)))
        });
    }
}
