//! OffsetCommit and OffsetFetch (`doCommitOffsets`, `storeOffsets`, `getOffsets`), and the offsets of deleted topics.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, Topic, TopicPartition};
use faultline_types::observation::{GroupState, Observation};

use super::messages::{CommittedOffsets, CoordinatorRecord, GroupResponse, OffsetCommit, Position};
use super::state::{Phase, Stored};
use super::trace::Event;
use super::{GroupCoordinator, Host, Pending, observe_session_renewed, offsets_of};
use crate::kafka::protocol::{ErrorCode, Origin};

impl GroupCoordinator {
    pub(super) fn commit(&mut self, host: &mut Host<'_, '_>, origin: Origin, mut commit: OffsetCommit) {
        // Kafka stores the offsets of the partitions that exist, and fails the others.
        let exists = |(partition, _): &(TopicPartition, Position)| host.cache.contains(*partition);
        let is_partial = commit.offsets.iter().any(exists) && !commit.offsets.iter().all(exists);
        if is_partial {
            commit.offsets = commit.offsets.iter().copied().filter(exists).collect();
        }
        if let Err(error) = self.may_commit(host, &commit) {
            host.respond(origin, GroupResponse::Commit(error));
            return;
        }
        let group = &commit.membership.group;
        let record = |(partition, position): &(TopicPartition, Position)| CoordinatorRecord::Offset {
            group: group.clone(),
            partition: *partition,
            position: *position,
        };
        let records = commit.offsets.iter().map(record).collect();
        let partition = self.partition_of(group);
        let pending = Pending::Commit { origin: Some(origin), commit, is_partial };
        self.appends.append(host, &self.config, partition, records, pending);
    }

    /// Removes the offsets of topics that the cache has newly learned to be deleted, and writes tombstones for them
    /// (`handleDeletedPartitions`). As in Kafka, groups that are not loaded now keep their offsets.
    pub(in crate::kafka) fn delete_offsets_of_deleted_topics(&mut self, host: &mut Host<'_, '_>) {
        let deleted = host.cache.deleted_topics();
        if deleted.len() == self.deleted_topics.len() {
            return;
        }
        let topics: ChunkedSet<Topic> =
            deleted.iter().filter(|it| self.deleted_topics.insert(**it)).map(|(topic, _)| *topic).collect();
        let mut removed: ChunkedMap<Group, ChunkedSet<TopicPartition>> = ChunkedMap::new();
        let mut keeps = |group: &Group, partition: TopicPartition| {
            let is_deleted = topics.contains(&partition.topic);
            if is_deleted {
                removed.entry(group.clone()).or_default().insert(partition);
            }
            !is_deleted
        };
        for (name, group) in &mut self.groups {
            group.offsets.retain(|partition, _| keeps(name, *partition));
        }
        // A commit that is still being replicated must not bring an offset back (`GroupMetadata.removeOffsets`).
        for pending in self.appends.pending.values_mut() {
            if let Pending::Commit { commit: OffsetCommit { membership, offsets }, .. } = pending {
                *offsets = offsets.iter().copied().filter(|(id, _)| keeps(&membership.group, *id)).collect();
            }
        }
        // Nor must a transaction that is still open (`OffsetMetadataManager.onPartitionsDeleted`).
        self.pending_offsets.values_mut().for_each(|pending| pending.retain(&mut keeps));
        for (group, partitions) in removed {
            if self.check(&group).is_ok() {
                let tombstone = |partition| CoordinatorRecord::OffsetTombstone { group: group.clone(), partition };
                let records = partitions.into_iter().map(tombstone).collect();
                let partition = self.partition_of(&group);
                self.appends.append(host, &self.config, partition, records, Pending::Nothing);
            }
        }
        self.arm(host.ctx);
        self.trace(host, &Event::TopicsDeleted);
    }

    fn may_commit(&mut self, host: &mut Host<'_, '_>, commit: &OffsetCommit) -> Result<(), ErrorCode> {
        // `KafkaApis.handleOffsetCommitRequest` checks the metadata cache before it calls the coordinator.
        if commit.offsets.iter().any(|(partition, _)| !host.cache.contains(*partition)) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        let membership = &commit.membership;
        self.check(&membership.group)?;
        // A non-member may commit offsets for an empty group (`alterConsumerGroupOffsets`).
        if membership.generation < 0 {
            let group = self.groups.entry(membership.group.clone()).or_default();
            return if group.state() == GroupState::Empty { Ok(()) } else { Err(ErrorCode::UnknownMemberId) };
        }
        let group = self.groups.get_mut(&membership.group).ok_or(ErrorCode::IllegalGeneration)?;
        if let Some(group) = &group.consumer {
            return group.check_commit(membership, &commit.offsets, self.appends.runtime.as_ref(), host.cache);
        }
        group.check(membership)?;
        let phase = group.phase;
        let member = group.members.get_mut(&membership.member).ok_or(ErrorCode::UnknownMemberId)?;
        match phase {
            // During the join phase, members may still commit what they have read.
            Phase::Stable | Phase::PreparingRebalance(_) => {
                member.renew_session(host.ctx.now);
                observe_session_renewed(host.ctx, membership);
                Ok(())
            }
            Phase::CompletingRebalance => Err(ErrorCode::RebalanceInProgress),
            Phase::Empty => Err(ErrorCode::UnknownMemberId),
        }
    }

    /// Completes a commit after its append succeeded or failed. The in-memory offsets are updated only now. Returns
    /// the error code for the response.
    pub(super) fn committed(
        &mut self,
        host: &mut Host<'_, '_>,
        commit: &OffsetCommit,
        error: ErrorCode,
        base_offset: Option<u64>,
    ) -> ErrorCode {
        let membership = &commit.membership;
        if let (ErrorCode::None, Some(at)) = (error, base_offset)
            && let Some(group) = self.groups.get_mut(&membership.group)
        {
            for (partition, position) in commit.offsets.iter() {
                // `CommitRecordMetadataAndOffset.olderThan`: the log decides which commit is the newer one.
                if group.offsets.get(partition).is_none_or(|stored| stored.at < at) {
                    group.offsets.insert(
                        *partition,
                        Stored { position: *position, at, committed: host.ctx.wall, is_loaded: false },
                    );
                }
            }
            host.ctx.observe(Observation::CommitAccepted {
                partition: self.partition_of(&membership.group),
                leader_epoch: self.epoch_of(&membership.group),
                base_offset: at,
                group: membership.group.clone(),
                member: membership.member,
                generation: membership.generation,
                offsets: offsets_of(&commit.offsets),
            });
        }
        match error {
            ErrorCode::UnknownTopicOrPartition
            | ErrorCode::NotEnoughReplicas
            | ErrorCode::NotEnoughReplicasAfterAppend => ErrorCode::CoordinatorNotAvailable,
            ErrorCode::NotLeaderOrFollower | ErrorCode::KafkaStorageError => ErrorCode::NotCoordinator,
            // INVALID_COMMIT_OFFSET_SIZE in the real protocol; commits in this model are never that large.
            ErrorCode::MessageTooLarge => ErrorCode::InvalidRequest,
            error => error,
        }
    }

    /// Serves committed offsets from memory to any client, without checking the generation.
    pub(super) fn fetch(
        &mut self,
        host: &mut Host<'_, '_>,
        name: &Group,
        partitions: &[TopicPartition],
    ) -> Result<CommittedOffsets, ErrorCode> {
        self.check(name)?;
        let snapshot = self.snapshot_after_load(host, name);
        let offsets = snapshot.as_ref().or(self.groups.get(name).map(|group| &group.offsets));
        let find = |id: &TopicPartition| Some(offsets?.get(id)?.position);
        let found: Arc<[_]> = partitions.iter().map(|id| (*id, find(id))).collect();
        host.ctx.observe(Observation::OffsetsServed {
            partition: self.partition_of(name),
            leader_epoch: self.epoch_of(name),
            group: name.clone(),
            offsets: found.iter().map(|(id, position)| (*id, position.map(|p| p.offset))).collect(),
        });
        Ok(found)
    }
}
