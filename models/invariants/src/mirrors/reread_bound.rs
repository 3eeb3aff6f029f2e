//! M-REREAD-BOUND: a group that fails over re-reads a bounded number of records.
//!
//! Offset syncs are `offset.lag.max` records apart, and the offset sync store may round an offset down by about its
//! distance from the latest sync. A committed offset must be translated within two checkpoint intervals. The bound is
//! checked only in steady state: neither the records nor the offset syncs have lagged, the target has no duplicates,
//! and a coordinator has served the offset. The last condition is needed because a deposed coordinator may serve an
//! offset that the group has already passed. Offset syncs that never reached the checkpoint task widen the bound.

use std::collections::VecDeque;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, ProcessId, TopicPartition, ValueId};
use faultline_types::time::{Instant, Span};

use super::MirrorInfo;
use super::checkpoint_safe::Checkpoint;
use super::checkpoint_tasks::{CheckpointTasks, Missed};
use super::copies::MirroredPartition;
use crate::check_log::{CheckLog, Invariant, Permit};

pub(crate) const SOURCE: &str = "KAFKA-14797, KAFKA-15202";

/// Time without lag before the bound applies, in which the mirror's other clients recover too. A longer wait would hide
/// KAFKA-15905, since the bound for an untranslated offset grows with every record mirrored.
pub(super) const STEADY: Span = Span::from_secs(10);

/// A group and the index of a mirrored partition.
pub(super) type GroupPartition = (Group, usize);

/// Offset syncs that the mirror has sent and not yet read back, oldest first. Their topic has its own leader, so it can
/// be unavailable while records are mirrored without lag.
#[derive(Clone, Debug, Default)]
pub(super) struct UnreadSyncs(VecDeque<(ValueId, Instant)>);

impl UnreadSyncs {
    pub(super) fn sent(&mut self, sync: ValueId, now: Instant) {
        self.0.push_back((sync, now));
    }

    /// Removes a sync and all older ones, which have been read or lost.
    pub(super) fn read(&mut self, sync: ValueId) {
        if let Some(index) = self.0.iter().position(|(sent, _)| *sent == sync) {
            self.0.drain(..=index);
        }
    }

    /// Returns the age of the oldest sync.
    pub(super) fn age(&self, now: Instant) -> Span {
        self.0.front().map_or(Span::ZERO, |(_, sent)| now.since(*sent))
    }
}

/// The groups' committed offsets at the source.
#[derive(Clone, Debug, Default)]
pub(super) struct Positions {
    committed: ChunkedMap<GroupPartition, u64>,
    /// The highest offset that a coordinator has served since the last accepted commit.
    served: ChunkedMap<GroupPartition, u64>,
    /// Offsets awaiting translation.
    due: ChunkedMap<GroupPartition, Position>,
}

/// The state of the flow that the bound is checked against.
#[derive(Clone, Copy)]
pub(super) struct Flow<'a> {
    pub(super) info: &'a MirrorInfo,
    pub(super) copies: &'a [MirroredPartition],
    pub(super) checkpoints: &'a ChunkedMap<GroupPartition, Checkpoint>,
    pub(super) tasks: &'a CheckpointTasks,
}

/// Records by which `OffsetSyncStore` may round an offset down, for each record of its distance from the latest sync.
/// Kafka states no such limit. Random, irregularly spaced syncs exceed four.
const ROUNDING: u64 = 5;

/// Time from a coordinator's response during which further offset syncs may reach the task before it translates.
const RESPONSE_DELAY: Span = Span::from_secs(2);

/// Maximum time from a coordinator's response until the checkpoint is written.
const CHECKPOINT_DELAY: Span = Span::from_secs(5);

/// A committed offset that awaits translation.
#[derive(Clone, Copy, Debug)]
struct Position {
    upstream: u64,
    /// Its [`CheckpointTasks::distance`] when it was fetched from a coordinator.
    distance: Option<u64>,
    at: Instant,
    /// The time at which a coordinator first served it.
    served: Option<Instant>,
    /// Whether it was served again in a later round. A single response may have been lost, or gone to a consumer while
    /// no checkpoint task was running.
    is_served_again: bool,
}

impl Positions {
    /// Records a commit that a coordinator accepted.
    pub(super) fn committed(&mut self, key: GroupPartition, offset: u64) {
        // A checkpoint follows a group that rewinds, so the higher offset need not be translated.
        if offset < self.of(&key) {
            self.due.remove(&key);
        }
        self.served.remove(&key);
        self.committed.insert(key, offset);
    }

    /// Returns a group's committed offset at the source, or 0.
    pub(super) fn of(&self, key: &GroupPartition) -> u64 {
        self.committed.get(key).copied().unwrap_or(0)
    }

    /// Like [`Self::of`], but includes a commit that timed out and that a later coordinator has loaded.
    pub(super) fn stored(&self, key: &GroupPartition) -> u64 {
        self.of(key).max(self.served.get(key).copied().unwrap_or(0))
    }

    /// Records that a coordinator served a committed offset.
    pub(super) fn served(&mut self, key: GroupPartition, offset: u64, now: Instant) {
        if offset > self.stored(&key) {
            self.served.insert(key.clone(), offset);
        }

        let Some(position) = self.due.get_mut(&key) else { return };
        if offset < position.upstream {
            // A stale offset rewinds the checkpoint, as if the group had rewound.
            position.served = None;
            position.is_served_again = false;
            return;
        }

        // Rounds are at least a second apart, whereas the members of a group fetch their offsets together.
        let first = *position.served.get_or_insert(now);
        position.is_served_again = now.since(first) >= Span::from_secs(1);
    }

    /// Drops all pending checks, because the mirror is lagging or its checkpoint task has restarted.
    pub(super) fn drop_pending_checks(&mut self) {
        self.due.clear();
    }

    /// Checks the committed offsets whose translation is due. `recent` is the number of records mirrored in the last
    /// second, whose offset syncs may still be in flight.
    pub(super) fn look(&mut self, flow: Flow<'_>, recent: u64, now: Instant, check_log: &mut CheckLog) {
        let Flow { info, checkpoints, tasks, .. } = flow;
        for (key, &upstream) in &self.committed {
            let Some(checkpoint) = checkpoints.get(key) else { continue };
            let copies = &flow.copies[key.1];
            let distance = |upstream| {
                let (_, behind) = copies.read_again(upstream, checkpoint.downstream)?;
                tasks.distance(key.1, upstream, behind)
            };
            let Some(position) = self.due.get_mut(key) else {
                if let distance @ Some(_) = distance(upstream) {
                    let position = Position { upstream, distance, at: now, served: None, is_served_again: false };
                    self.due.insert(key.clone(), position);
                }
                continue;
            };

            // The precision of a translation depends on how many records were mirrored after the committed offset. Keep
            // updating the distance until the task has the offset.
            if position.served.is_none_or(|served| now.since(served) <= RESPONSE_DELAY) {
                position.distance = distance(position.upstream);
            }
            let is_under_way = position.served.is_some_and(|served| now.since(served) < CHECKPOINT_DELAY);
            if now.since(position.at) < info.translated_within || is_under_way {
                continue;
            }

            // A task that has missed the last checkpoint may believe that a better one is in place.
            let missed = tasks.newest().and_then(|worker| tasks.missed(worker, checkpoint));
            if let Some(distance) = position.distance
                && position.is_served_again
                && missed != Some(Missed::Unacknowledged)
            {
                let permit = if let Some(Missed::Hazard(permit)) = missed { Some(permit) } else { None };
                let limit = 2 * info.lag_max + ROUNDING * distance + recent;
                let resume = Resume { group: &key.0, name: info.partitions[key.1], offset: checkpoint.downstream };
                position.check(copies, resume, limit, permit, now, check_log);
            }
            self.due.remove(key);
        }
    }
}

/// The offset at which a group would resume a partition after a failover.
struct Resume<'a> {
    group: &'a Group,
    name: TopicPartition,
    offset: u64,
}

impl Position {
    fn check(
        &self,
        copies: &MirroredPartition,
        Resume { group, name, offset: resume_offset }: Resume<'_>,
        limit: u64,
        permit: Option<Permit>,
        now: Instant,
        check_log: &mut CheckLog,
    ) {
        let Some((again, _)) = copies.read_again(self.upstream, resume_offset) else { return };
        check_log.record_checks(Invariant::RereadBound, 1);
        if again > limit {
            check_log.record_violation(Invariant::RereadBound, permit, now, ProcessId(0), || {
                let what =
                    format!("group {group} would re-read {again} records of {name} at the target (limit: {limit})");
                let state = format!(
                    "it had read the source up to offset {} as of {} ago, and would resume at offset {resume_offset}",
                    self.upstream,
                    now.since(self.at)
                );
                (what, state)
            });
        }
    }
}

#[test]
fn a_commit_that_timed_out_is_stored_once_a_coordinator_serves_it() {
    let (mut positions, key) = (Positions::default(), (faultline_types::id::Group("readers".into()), 0));
    positions.committed(key.clone(), 55);
    positions.served(key.clone(), 60, Instant::ZERO);
    assert_eq!(positions.stored(&key), 60);

    positions.committed(key.clone(), 10);
    assert_eq!(positions.stored(&key), 10);
}
