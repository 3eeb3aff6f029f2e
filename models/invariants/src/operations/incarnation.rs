//! O-INCARNATION: a topic keeps its id until it is deleted, a deleted id never returns, and no log holds records of two
//! topic ids.

use faultline_types::id::{Topic, TopicId, ValueId};

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;
use crate::views::epoch_logs::Comparison;
use crate::views::store::IdHistory;

pub(crate) const SOURCE: &str = "KIP-516, KAFKA-12835";

/// Checks a topic's new id.
pub(crate) fn on_topic_id(topic: Topic, id: TopicId, history: IdHistory, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::Incarnation, 1);
    let problem = match history {
        IdHistory::Fresh => return,
        IdHistory::Reused => "was created again with the id of a deleted topic",
        IdHistory::Replaced => "got another topic id although it was not deleted",
    };
    check_log.record_violation(Invariant::Incarnation, None, views.at, views.process, || {
        (format!("{topic} {problem}"), format!("topic id {}", id.0))
    });
}

/// Checks a follower's append to a partition that has several incarnations. Returns whether the records belong to
/// another one, and the version allows that.
pub(crate) fn on_replicated(
    partition: usize,
    base_offset: u64,
    epoch: i32,
    values: &[ValueId],
    views: Views<'_>,
    check_log: &mut CheckLog,
) -> bool {
    check_log.record_checks(Invariant::Incarnation, 1);
    let name = views.roster.name(partition);
    let has_them = |index: usize| views.epoch_logs.compare(index, epoch, base_offset, values) == Comparison::Same;
    let Some(source) = views.roster.incarnations(name).find(|index| has_them(*index)).filter(|_| !has_them(partition))
    else {
        return false;
    };
    let permit = views.roster.config.operations.fetches_by_name.then_some(Permit::FetchByName);
    check_log.record_violation(Invariant::Incarnation, permit, views.at, views.process, || {
        let [own, other] = [partition, source].map(|index| views.roster.topic_id(index).0);
        let what = format!(
            "{} replicated records of topic id {other} into its log of {name} with topic id {own}",
            views.who()
        );
        (what, format!("offset {base_offset}; {}", views.partition_state(partition)))
    });
    permit.is_some()
}
