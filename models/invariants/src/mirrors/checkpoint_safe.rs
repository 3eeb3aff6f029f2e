//! M-CHECKPOINT-SAFE: who goes on at a checkpoint passes no record by that it has not read. M-CHECKPOINT-IN-LOG: a checkpoint lies within
//! the copy. M-CHECKPOINT-MONOTONIC: it goes back only if the group went back at the source, or if the target has lost the copies between.
//!
//! While a restarted task copies again, the newest known point is that of a second copy, and the records behind it have only their
//! first one, further up. Whoever goes on at the checkpoint then passes them by. That mends itself when the task has caught up, so that it
//! counts when the group does go on at the target, and at the end: if the source is lost before, it stays.
//!
//! A target that has lost copies is beyond what a mirror promises: a checkpoint is written anew only if it lies further on
//! (`MirrorCheckpointTask.checkpointIsMoreRecent`), or if the group has gone back.

use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use super::copies::Copies;
use crate::ledger::{Law, Ledger, Permit};
use crate::words;

pub(crate) const SOURCE: &str = "KAFKA-12468, KAFKA-10048, KAFKA-12635, KAFKA-13659, KAFKA-15905";

/// Where a group would go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Checkpoint {
    /// The next record that it reads at the source.
    pub(super) upstream: u64,
    pub(super) downstream: u64,
    pub(super) at: Instant,
}

/// A checkpoint was written.
pub(super) fn on_checkpoint(
    copies: &Copies,
    (group, name): (&Group, TopicPartition),
    (before, new): (Option<Checkpoint>, Checkpoint),
    seen: &Observed,
    ledger: &mut Ledger,
) {
    let Checkpoint { upstream, downstream, .. } = new;
    ledger.judged(Law::CheckpointInLog, 1);
    if downstream > copies.end() {
        ledger.breach(Law::CheckpointInLog, permit(copies), seen.at, seen.process, || {
            let what = format!("group {group} would go on at {downstream} of the copy of {name}, which ends before");
            (what, format!("the copy ends at {}", copies.end()))
        });
    }
    let Some(before) = before else { return };
    ledger.judged(Law::CheckpointMonotonic, 1);
    let is_lost = copies.lost().is_some_and(|(at, end)| at >= before.at && end < before.downstream);
    if downstream < before.downstream && upstream >= before.upstream && !is_lost {
        ledger.breach(Law::CheckpointMonotonic, None, seen.at, seen.process, || {
            let what = format!(
                "the checkpoint of group {group} in {name} went back from {} to {downstream}",
                before.downstream
            );
            (what, format!("the group itself went from {} to {upstream}", before.upstream))
        });
    }
}

fn permit(copies: &Copies) -> Option<Permit> {
    copies.lost().map(|_| Permit::LossyTarget)
}

/// A group begins to read a copy at the position that the mirror gave it.
pub(super) fn on_fail_over(
    copies: &Copies,
    (group, name): (&Group, TopicPartition),
    (upstream, downstream): (u64, u64),
    seen: &Observed,
    ledger: &mut Ledger,
) {
    ledger.judged(Law::CheckpointSafe, 1);
    if let Some((skipped, copy)) = copies.passed_by(upstream, downstream) {
        ledger.breach(Law::CheckpointSafe, permit(copies), seen.at, seen.process, || {
            let why = match copies.repeats() {
                true => "a restarted mirror had not caught up when it last moved the group",
                false => "the mirror had given the group no position there",
            };
            let what = format!(
                "group {group} goes on at {downstream} of the copy of {name} and passes record {skipped} by, whose only copy is at \
                 {copy}: {why}"
            );
            (what, format!("at the source the group was to read {upstream} next"))
        });
    }
}

/// Looks at the last checkpoint of a group when the run ends.
pub(super) fn finish(
    copies: &Copies,
    (group, name): (&Group, TopicPartition),
    last: Checkpoint,
    (now, start): (Instant, Instant),
    ledger: &mut Ledger,
) {
    // A source that has lost records counts their offsets once more.
    if !copies.is_whole() {
        return;
    }
    ledger.judged(Law::CheckpointSafe, 1);
    let Checkpoint { upstream, downstream, at } = last;
    if let Some((skipped, copy)) = copies.passed_by(upstream, downstream) {
        ledger.breach(Law::CheckpointSafe, permit(copies), now, ProcessId(0), || {
            let what = format!(
                "group {group} would go on at {downstream} of the copy of {name} and pass record {skipped} by, whose only copy is at \
                 {copy}: a restarted mirror had not caught up when the group's position was translated"
            );
            (what, format!("translated at {}, when the group was to read {upstream}", words::moment(at, start)))
        });
    }
}
