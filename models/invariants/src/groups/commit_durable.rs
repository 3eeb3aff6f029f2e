//! G-COMMIT-DURABLE: an offset fetch returns the group's last acknowledged commit, or a later commit. The later
//! one may be part of a transaction that has a commit marker.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProcessId, ProducerId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::kafka::group::messages::CoordinatorRecord;
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::kafka::transaction::{Outcome, TxnPart};
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::groups::GroupPartition;
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "KAFKA-10614, KAFKA-8069, KAFKA-13636; precondition: as for acks=all, on the offsets topic";

/// The latest acknowledged commit per group and partition, and the commits that may have been applied since.
#[derive(Clone, Debug, Default)]
pub(super) struct CommitDurable {
    positions: ChunkedMap<GroupPartition, Committed>,
    /// The groups that have used the consumer protocol.
    consumer_groups: ChunkedSet<Group>,
    /// The offsets that each producer's open transaction has written to an offsets partition.
    pending: ChunkedMap<(TopicPartition, ProducerId), Vec<Written>>,
}

/// The leader epoch and the offset of a record in an offsets partition.
type Place = (i32, u64);
/// An offset that a transaction has written.
type Written = (GroupPartition, u64, Place);

#[derive(Clone, Debug, Default)]
struct Committed {
    accepted: Option<Accepted>,
    /// Requested commits that may follow the acknowledged commit in the log, oldest first. They never expire: a
    /// coordinator may have written such a commit without responding, however many commits the member has sent since.
    attempts: Vec<Attempt>,
    /// The offsets that transactions have committed, each with its latest record.
    transactional: ChunkedMap<u64, Place>,
}

/// A commit that a member requested, once or several times in a row. A member that makes no progress repeats its
/// commit. Repeats share one entry, so there are at most as many entries as records read.
#[derive(Clone, Copy, Debug)]
struct Attempt {
    by: ProcessId,
    generation: i32,
    offset: u64,
    /// Time of the first request.
    asked: Instant,
    /// Number of repeats.
    again: u32,
}

#[derive(Clone, Copy, Debug)]
struct Accepted {
    offset: u64,
    generation: i32,
    leader_epoch: i32,
    /// Offset of the commit record in the offsets partition.
    at_offset: u64,
    at: Instant,
    by: ProcessId,
}

impl CommitDurable {
    /// Handles a transactional batch that the leader of an offsets partition has appended.
    pub(super) fn on_logged(&mut self, log: TopicPartition, batch: &RecordBatch) {
        let Some(producer) = batch.producer.map(|mark| mark.id).filter(|_| !self.positions.is_empty()) else { return };
        for record in batch.content.iter().flat_map(|content| content.iter()) {
            if let CoordinatorRecord::Offset { group, partition, position } = record {
                let written = ((group.clone(), *partition), position.offset, (batch.leader_epoch, batch.base_offset));
                self.pending.entry((log, producer)).or_default().push(written);
            }
        }
        let Some(TxnPart::Marker { outcome, .. }) = batch.transaction.0 else { return };
        let ended = self.pending.remove(&(log, producer)).filter(|_| outcome == Outcome::Commit);
        for (key, offset, place) in ended.into_iter().flatten() {
            if let Some(committed) = self.positions.get_mut(&key) {
                let latest = committed.transactional.entry(offset).or_insert(place);
                *latest = place.max(*latest);
            }
        }
    }

    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::Commit { group, generation, offsets } => {
                for (partition, offset) in offsets.iter() {
                    self.positions.entry((group.clone(), *partition)).or_default().ask(*offset, *generation, views);
                }
            }
            Observation::CommitAccepted { leader_epoch, base_offset, group, generation, offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    let committed = self.positions.entry((group.clone(), *partition)).or_default();
                    let newest = committed.accepted.map_or((-1, 0), |known| (known.leader_epoch, known.at_offset));
                    if newest <= (*leader_epoch, *base_offset) {
                        committed.accept(
                            Accepted {
                                offset: *offset,
                                generation: *generation,
                                leader_epoch: *leader_epoch,
                                at_offset: *base_offset,
                                at: views.at,
                                by: views.process,
                            },
                            self.consumer_groups.contains(group),
                        );
                    }
                }
            }
            Observation::Membership { group, event } if matches!(**event, MembershipEvent::Committed { .. }) => {
                self.consumer_groups.insert(group.clone());
            }
            Observation::OffsetsDeleted { group, partitions } => {
                self.positions.retain(|(of, partition), _| of != group || !partitions.contains(partition));
            }
            Observation::GroupDeleted { group } => self.positions.retain(|(of, _), _| of != group),
            Observation::OffsetsExpired { expired } => {
                for (partition, _) in &expired.offsets {
                    self.positions.entry((expired.group.clone(), *partition)).or_default().accepted = None;
                }
            }
            Observation::OffsetsServed { partition, leader_epoch, group, offsets } => {
                for (of, served) in offsets.iter() {
                    if let Some(committed) = self.positions.get(&(group.clone(), *of)) {
                        let answer = ServedOffset { of: *of, served: *served, leader_epoch: *leader_epoch };
                        committed.check(&group.0, *partition, answer, views, check_log);
                    }
                }
            }
            _ => {}
        }
    }
}

/// A committed offset as a coordinator returned it.
struct ServedOffset {
    of: TopicPartition,
    served: Option<u64>,
    /// The coordinator's epoch.
    leader_epoch: i32,
}

impl Committed {
    fn ask(&mut self, offset: u64, generation: i32, views: Views<'_>) {
        let last = self.attempts.iter_mut().rev().find(|attempt| attempt.by == views.process);
        match last.filter(|attempt| (attempt.offset, attempt.generation) == (offset, generation)) {
            Some(attempt) => attempt.again += 1,
            None => {
                self.attempts.push(Attempt { by: views.process, generation, offset, asked: views.at, again: 0 });
            }
        }
    }

    fn accept(&mut self, accepted: Accepted, has_member_epochs: bool) {
        // Members commit only in stored generations, and no coordinator goes back to an older generation. A commit from
        // an older generation therefore precedes the accepted commit in the log, if it was written at all. That
        // does not hold for the epochs of KIP-848, which differ between members, or for a commit without a generation.
        self.attempts.retain(|attempt| !(0..accepted.generation).contains(&attempt.generation) || has_member_epochs);
        // The same member's earlier commits also precede it. If the member repeated this commit, assume that the first
        // request was the acknowledged one.
        let is_this = |a: &&Attempt| (a.offset, a.generation) == (accepted.offset, accepted.generation);
        if let Some(this) = self.attempts.iter().find(is_this).copied() {
            self.attempts.retain(|attempt| attempt.by != this.by || attempt.asked > this.asked);
            if let Some(again) = this.again.checked_sub(1) {
                let place = self.attempts.partition_point(|attempt| attempt.asked <= this.asked);
                self.attempts.insert(place, Attempt { again, ..this });
            }
        }
        self.accepted = Some(accepted);
    }

    fn check(
        &self,
        group: &str,
        offsets_partition: TopicPartition,
        ServedOffset { of, served, leader_epoch }: ServedOffset,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        // Skip deposed coordinators. Until it learns that it was replaced, a coordinator serves stale offsets from
        // memory, and Kafka does not prevent this.
        let Some(accepted) = self.accepted.filter(|accepted| leader_epoch >= accepted.leader_epoch) else { return };
        check_log.record_checks(Invariant::CommitDurable, 1);
        let is_later = |(epoch, offset): &Place| *offset > accepted.at_offset || *epoch > accepted.leader_epoch;
        let is_valid = |offset| {
            offset == accepted.offset
                || self.transactional.get(&offset).is_some_and(is_later)
                || self.attempts.iter().any(|attempt| attempt.offset == offset)
        };
        // A coordinator deletes a topic's offsets whenever it learns of the topic's deletion.
        let was_deleted = || views.roster.incarnations(of).any(|index| !views.store.is_live(index));
        if served.map_or_else(was_deleted, is_valid) {
            return;
        }
        let permit = views.roster.partition(offsets_partition).and_then(|index| {
            let committed = views.logs.committed(index).true_hw() > accepted.at_offset;
            views.preconditions.record(
                index,
                Some(accepted.at_offset),
                Acks::All,
                Some(accepted.leader_epoch),
                accepted.at,
                committed,
            )
        });
        check_log.record_violation(Invariant::CommitDurable, permit, views.at, views.process, || {
            let Accepted { offset, at, by, at_offset, .. } = accepted;
            let served_text = format::or_none(served);
            let at = views.moment(at);
            let by = views.roster.process_name(by);
            let what = format!(
                "group {group}: the coordinator returned committed offset {served_text} for {of}, but {offset} was \
                 acknowledged at {at}"
            );
            let state = format!(
                "{offsets_partition} offset {at_offset}, acknowledged by {by}, fetched in leader epoch {leader_epoch}"
            );
            (what, state)
        });
    }
}
