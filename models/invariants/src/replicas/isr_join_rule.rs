//! R-ISR-JOIN-RULE: a leader adds a follower to the ISR only if it has fetched in this epoch, at or beyond both the
//! leader's high watermark and the epoch's start offset.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-7128; Vanlightly/kafka-tlaplus";

/// Checks leader `broker`'s request to add a follower that fetched from `offset`.
pub(crate) fn on_join(
    partition: usize,
    broker: usize,
    epoch: i32,
    offset: u64,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    let high_watermark = views.logs.replica(broker, partition).high_watermark;
    let start = views.leaders.term(broker, partition).filter(|term| term.epoch == epoch).map(|term| term.start);
    check_log.record_checks(Invariant::IsrJoinRule, 1);
    if start.is_some_and(|start| offset >= start && offset >= high_watermark) {
        return;
    }
    check_log.record_violation(Invariant::IsrJoinRule, None, views.at, views.process, || {
        let name = views.roster.name(partition);
        let id = views.roster.brokers[broker].0;
        let start =
            start.map_or_else(|| "in which it is not the leader".to_owned(), |start| format!("start offset {start}"));
        let what = format!("broker {id} added a follower to the ISR of {name} prematurely, at fetch offset {offset}");
        (what, format!("epoch {epoch}, {start}, high watermark {high_watermark}; {}", views.partition_state(partition)))
    });
}
