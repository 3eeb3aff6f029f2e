//! L-WRITE-RESOLVED: a running producer completes every send, with success or failure, within `max.block.ms` plus
//! `delivery.timeout.ms`.
//!
//! A send in a transaction has no such deadline. The sender expires no batch while it retries a request to a
//! coordinator (`Sender.runOnce`), and does that for as long as the coordinator is unavailable.

use crate::check_log::{CheckLog, Invariant};
use crate::transactions::TxnInvariants;
use crate::views::Views;
use crate::views::records::Records;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, EventuallyWriteIsAcceptedOrRejected";

/// Checks a partition's complete history.
pub(crate) fn finish(
    partition: usize,
    records: &Records,
    transactions: &TxnInvariants,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let limit = views.roster.config.delivery;
    for (id, value) in records.sent() {
        let Some((process, incarnation)) = value.sender else { continue };
        let is_alive = views.processes.is_up(process)
            && views.processes.incarnation(process) == incarnation
            && !views.roster.is_lost(process);
        let is_due = is_alive && views.at - value.sent_at > limit;
        if value.resolved.is_none() && (!is_due || transactions.may_be_aborted(id)) {
            continue;
        }
        check_log.record_checks(Invariant::WriteResolved, 1);
        if value.resolved.is_some() {
            continue;
        }
        check_log.record_violation(Invariant::WriteResolved, None, views.at, process, || {
            let name = views.roster.name(partition);
            let who = views.roster.process_name(process);
            let since = views.moment(value.sent_at);
            let what = format!("{who} has been waiting since {since} for the result of sending {id} to {name}");
            (what, views.partition_state(partition))
        });
    }
}
