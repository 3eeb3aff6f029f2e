//! Checks a flow whose workers are opaque, from the committed logs of its source and its target.
//!
//! The observer of those logs reports in a worker's name. A record that arrives is a `Poll` and a `SendOk`. An
//! `EndOffset` is the source's high watermark. A `PositionReset` goes back if the source has lost records, and forward
//! if it has deleted some. A `FetchCommitted` is the source offset in a checkpoint.

use faultline_types::observation::{Observation, Observed};

use super::{MirrorChecker, number};
use crate::check_log::{CheckLog, Invariant};
use crate::visibility::Visibility;

/// The leader epoch of all reports, whose observer has already put them in order.
const EPOCH: i32 = 0;

/// Limits a new checker to what the logs of both clusters show. They identify records by their values, which is
/// ambiguous unless no value is in the source twice: `are_values_unique`.
pub fn observe_only_logs(checker: &mut MirrorChecker, are_values_unique: bool) {
    let mut check_log = CheckLog::new(&checker.info.known_breaches, Visibility::all());
    check_log.exclude(Invariant::MirrorDuplicateBound, "MirrorMaker's positions were not observed");
    for invariant in [Invariant::CheckpointInLog, Invariant::CheckpointMonotonic, Invariant::RereadBound] {
        check_log.exclude(invariant, "MirrorMaker's checkpoint tasks were not observed");
    }
    if !are_values_unique {
        for invariant in [Invariant::MirrorOrder, Invariant::CheckpointSafe] {
            check_log.exclude(invariant, "the source's producers are not idempotent");
        }
    }

    checker.check_log = check_log;
    checker.progress.is_external = true;
    checker.sees_only_logs = true;
}

impl MirrorChecker {
    /// Handles the reports that stand for observations of the source's brokers.
    pub(super) fn observe_logs(&mut self, seen: &Observed) {
        match &seen.what {
            &Observation::EndOffset { partition, offset } => {
                if let Some(at) = number(&self.info.partitions, partition) {
                    self.copies[at].committed(EPOCH, offset, seen.at);
                }
            }
            &Observation::PositionReset { partition, from, to } => {
                let Some(at) = number(&self.info.partitions, partition) else { return };
                if to < from {
                    self.copies[at].source_ends_at(EPOCH, to);
                } else {
                    self.copies[at].deleted_below(to);
                }
            }
            // The group may never have learnt that this commit succeeded.
            Observation::FetchCommitted { group, offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    if let (Some(at), Some(offset)) = (number(&self.info.partitions, *partition), offset) {
                        self.positions.served((group.clone(), at), *offset, seen.at);
                    }
                }
            }
            _ => {}
        }
    }

    /// Infers from an observation of a consumer at the target whether the mirror has synced its group's offsets.
    pub(super) fn infer_sync(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::FetchCommitted { group, offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    let Some(at) = number(&self.info.copies, *partition) else { continue };
                    // Any later offset may be a commit of the group itself.
                    if self.resumed.insert((group.clone(), at)) && offset.is_some() {
                        self.moved.insert(group.clone());
                    }
                }
            }
            // Only the first poll shows where a group resumed, even if another partition proves a sync later.
            Observation::Poll { partition, .. } => {
                if let Some(at) = number(&self.info.copies, *partition)
                    && let Some(group) = self.readers.get(&seen.process)
                    && !self.moved.contains(group)
                {
                    self.failed_over.insert((group.clone(), at));
                }
            }
            _ => {}
        }
    }
}
