//! R-ZOMBIE-NO-COMMIT: once a newer leader has taken over, a deposed leader commits nothing beyond the new leader's
//! start offset. That would require a fetch sent after the takeover.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "hachikuji/kafka-specification, Kip320, rule 3";

/// Checks the high watermark that the leader of `epoch` reports.
pub(crate) fn on_report(partition: usize, value: u64, epoch: i32, views: Views<'_>, check_log: &mut CheckLog) {
    let Some((newer, start)) = views.leaders.successor(partition, epoch) else { return };
    check_log.record_checks(Invariant::ZombieNoCommit, 1);
    if value <= start {
        return;
    }
    check_log.record_violation(
        Invariant::ZombieNoCommit,
        views.preconditions.log(partition, start),
        views.at,
        views.process,
        || {
            let name = views.roster.name(partition);
            let what = format!(
                "{} reports high watermark {value} for {name} in epoch {epoch}, but epoch {newer} started at offset \
             {start}",
                views.who()
            );
            (what, views.partition_state(partition))
        },
    );
}
