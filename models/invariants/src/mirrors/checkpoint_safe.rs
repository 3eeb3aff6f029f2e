//! M-CHECKPOINT-SAFE: a group that resumes from a checkpoint skips no unread record. M-CHECKPOINT-IN-LOG: a checkpoint
//! does not exceed the remote topic's end offset. M-CHECKPOINT-MONOTONIC: a checkpoint moves back only if the group
//! rewound at the source, or the target lost the records in between.
//!
//! While a restarted task is mirroring duplicates, the latest offset sync points at a duplicate, and the records after
//! it exist only at earlier offsets. A group that resumes from that checkpoint skips them. This resolves when the task
//! catches up, so it is checked only at failover and at the end of the run. If the source is lost first, it never
//! resolves.
//!
//! MirrorMaker 2 gives no guarantee if the target loses records: it rewrites a checkpoint only if the new one is
//! further ahead (`MirrorCheckpointTask.checkpointIsMoreRecent`) or the group has rewound. If the target loses the
//! checkpoint itself, a restarted task translates the offset anew, from a store that has since become sparser.

use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use super::checkpoint_tasks::{Missed, Record};
use super::copies::MirroredPartition;
use crate::check_log::{CheckLog, Invariant, Permit};
use crate::format;

pub(crate) const SOURCE: &str = "KAFKA-12468, KAFKA-10048, KAFKA-12635, KAFKA-13659, KAFKA-15905";

/// A group's offset at the source and its translation to the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Checkpoint {
    /// The next offset that the group reads at the source.
    pub(super) upstream: u64,
    pub(super) downstream: u64,
    pub(super) at: Instant,
    /// The worker that wrote it.
    pub(super) worker: ProcessId,
    pub(super) record: Option<Record>,
}

/// Checks a newly written checkpoint. `before` is the previous one, with the reason if the writer cannot know it.
pub(super) fn on_checkpoint(
    copies: &MirroredPartition,
    group: &Group,
    name: TopicPartition,
    before: Option<(Checkpoint, Option<Missed>)>,
    new: Checkpoint,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    let Checkpoint { upstream, downstream, .. } = new;
    check_log.record_checks(Invariant::CheckpointInLog, 1);
    if downstream > copies.end() {
        check_log.record_violation(
            Invariant::CheckpointInLog,
            permit(copies, downstream),
            seen.at,
            seen.process,
            || {
                let what = format!(
                    "group {group} would resume at offset {downstream} in the remote topic of {name}, beyond its end"
                );
                (what, format!("the remote topic ends at offset {}", copies.end()))
            },
        );
    }

    let Some((before, missed)) = before else { return };
    let permit = match missed {
        Some(Missed::Unacknowledged) => return,
        Some(Missed::Hazard(permit)) => Some(permit),
        None => None,
    };
    check_log.record_checks(Invariant::CheckpointMonotonic, 1);
    let is_lost = copies.lost().is_some_and(|(at, end)| at >= before.at && end < before.downstream);
    if downstream < before.downstream && upstream >= before.upstream && !is_lost {
        check_log.record_violation(Invariant::CheckpointMonotonic, permit, seen.at, seen.process, || {
            let what = format!(
                "the checkpoint of group {group} in {name} went back from {} to {downstream}",
                before.downstream
            );
            (what, format!("the group's source offset went from {} to {upstream}", before.upstream))
        });
    }
}

fn permit(copies: &MirroredPartition, downstream: u64) -> Option<Permit> {
    copies.was_truncated(downstream).then_some(Permit::LossyTarget)
}

/// Checks a group that starts reading a remote topic at its translated offset.
pub(super) fn on_fail_over(
    copies: &MirroredPartition,
    group: &Group,
    name: TopicPartition,
    upstream: u64,
    downstream: u64,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::CheckpointSafe, 1);
    if let Some((skipped, copy)) = copies.first_skipped(upstream, downstream) {
        check_log.record_violation(Invariant::CheckpointSafe, permit(copies, downstream), seen.at, seen.process, || {
            let why = match copies.repeats() {
                true => "a restarted mirror task had not caught up when it last synced the group's offset",
                false => "the mirror had not synced an offset for the group",
            };
            let what = format!(
                "group {group} resumed at offset {downstream} in the remote topic of {name} and skipped source offset \
                 {skipped}, which is only at remote offset {copy}: {why}"
            );
            (what, format!("the group's next offset at the source was {upstream}"))
        });
    }
}

/// Checks a group's last checkpoint at the end of the run.
pub(super) fn finish(
    copies: &MirroredPartition,
    group: &Group,
    name: TopicPartition,
    last: Checkpoint,
    now: Instant,
    start: Instant,
    check_log: &mut CheckLog,
) {
    // Skip the check if records may be missing for other reasons. For example, a source that has lost records reuses
    // their offsets.
    if !copies.is_complete() {
        return;
    }
    check_log.record_checks(Invariant::CheckpointSafe, 1);
    let Checkpoint { upstream, downstream, at, .. } = last;
    if let Some((skipped, copy)) = copies.first_skipped(upstream, downstream) {
        check_log.record_violation(Invariant::CheckpointSafe, permit(copies, downstream), now, ProcessId(0), || {
            let what = format!(
                "group {group} would resume at offset {downstream} in the remote topic of {name} and skip source \
                 offset {skipped}, which is only at remote offset {copy}: a restarted mirror task had not caught up \
                 when the group's offset was translated"
            );
            (
                what,
                format!("translated at {}, when the group's source offset was {upstream}", format::moment(at, start)),
            )
        });
    }
}
