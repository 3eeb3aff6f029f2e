//! J-POLL-SKIP and J-NONMONOTONIC-POLL: unless its position is changed, a consumer continues where it stopped. It
//! neither skips nor repeats records.
//!
//! Offsets without a record are ignored: Jepsen compares indexes of the version log, not offsets. A simulated consumer
//! polls one partition at a time, so this also covers Jepsen's checks within a single operation.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, poll-skip and nonmonotonic-poll";

/// Checks a poll that starts at `base_offset`, by a consumer whose previous poll left it at `position`.
pub(crate) fn check(partition: usize, position: u64, base_offset: u64, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::PollSkip, 1);
    check_log.record_checks(Invariant::NonmonotonicPoll, 1);
    if base_offset == position {
        return;
    }
    let (invariant, verb) =
        if base_offset < position { (Invariant::NonmonotonicPoll, "back") } else { (Invariant::PollSkip, "forward") };
    let committed = views.logs.committed(partition);
    if invariant == Invariant::PollSkip && (position..base_offset).all(|offset| committed.value(offset).is_none()) {
        return;
    }
    let lowest = position.min(base_offset);
    check_log.record_violation(
        invariant,
        views.preconditions.log(partition, lowest).or_else(|| views.stale_position(partition, lowest)),
        views.at,
        views.process,
        || {
            let name = views.roster.name(partition);
            let what =
                format!("{} had read {name} up to offset {position} and jumped {verb} to {base_offset}", views.who());
            (what, views.partition_state(partition))
        },
    );
}
