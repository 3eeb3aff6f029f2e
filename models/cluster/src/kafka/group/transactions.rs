//! Offsets that are committed in a transaction (KIP-447). They stay pending until the producer's marker reaches the
//! group's partition, and consumers that ask for stable offsets wait for that.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, ProducerId, TopicPartition};
use faultline_types::kafka::transaction::Outcome;
use faultline_types::kafka::transaction::messages::Marker;
use faultline_types::time::Instant;

use super::load::Role;
use super::messages::OffsetCommit;
use super::runtime::Reply;
use super::state::Stored;
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{ErrorCode, Origin};

/// The offsets of open transactions in one partition of `__consumer_offsets`.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct PendingOffsets {
    open: ChunkedMap<ProducerId, Vec<(Group, TopicPartition, Stored)>>,
    /// Whether any transaction has written to the partition.
    is_used: bool,
}

impl PendingOffsets {
    /// Iterates over the partitions for which a group has a pending offset.
    pub(super) fn partitions_of(&self, group: &Group) -> impl Iterator<Item = TopicPartition> {
        self.open.values().flatten().filter(move |(of, ..)| of == group).map(|(_, partition, _)| *partition)
    }

    pub(super) fn add(&mut self, producer: ProducerId, group: Group, partition: TopicPartition, stored: Stored) {
        self.open.entry(producer).or_default().push((group, partition, stored));
        self.is_used = true;
    }

    /// Drops the pending offsets that a tombstone follows.
    pub(super) fn remove(&mut self, group: &Group, partition: TopicPartition) {
        self.open.values_mut().for_each(|offsets| offsets.retain(|(of, id, _)| (of, *id) != (group, partition)));
    }

    /// Ends the producer's transaction with the marker at `offset`, and returns the offsets that take effect.
    pub(super) fn end(
        &mut self,
        producer: ProducerId,
        outcome: Outcome,
        offset: u64,
    ) -> Vec<(Group, TopicPartition, Stored)> {
        let all = self.open.remove(&producer).unwrap_or_default();
        let (ended, later): (Vec<_>, Vec<_>) = all.into_iter().partition(|(.., stored)| stored.at < offset);
        if !later.is_empty() {
            self.open.insert(producer, later);
        }
        if outcome == Outcome::Commit { ended } else { Vec::new() }
    }

    /// Keeps only the offsets for which `keeps` holds.
    pub(super) fn retain(&mut self, mut keeps: impl FnMut(&Group, TopicPartition) -> bool) {
        self.open.values_mut().for_each(|offsets| offsets.retain(|(group, partition, _)| keeps(group, *partition)));
    }
}

/// Applies a committed offset unless a later record of the log has replaced it.
pub(super) fn apply(offsets: &mut ChunkedMap<TopicPartition, Stored>, partition: TopicPartition, stored: Stored) {
    if offsets.get(&partition).is_none_or(|known| known.at <= stored.at) {
        offsets.insert(partition, stored);
    }
}

impl GroupCoordinator {
    /// Validates TxnOffsetCommit. The member and its generation are checked if the request has them; the state of the
    /// group is not (`validateOffsetCommit`).
    pub(in crate::kafka) fn check_transactional_commit(
        &self,
        cache: &MetadataCache,
        OffsetCommit { membership, offsets }: &OffsetCommit,
    ) -> Result<(), ErrorCode> {
        if offsets.iter().any(|(partition, _)| !cache.contains(*partition)) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        self.check(&membership.group)?;
        if membership.generation < 0 {
            return Ok(());
        }
        let group = self.groups.get(&membership.group).ok_or(ErrorCode::IllegalGeneration)?;
        let Some(group) = &group.consumer else { return group.check(membership) };
        // Producers do not know STALE_MEMBER_EPOCH.
        group.check_commit(membership, offsets, self.appends.runtime.as_ref(), cache).map_err(|error| match error {
            ErrorCode::StaleMemberEpoch => ErrorCode::IllegalGeneration,
            error => error,
        })
    }

    /// Records the offsets that a producer has appended at `offset`, at the wall-clock time `committed`.
    pub(in crate::kafka) fn add_pending_offsets(
        &mut self,
        producer: ProducerId,
        commit: &OffsetCommit,
        offset: u64,
        committed: Instant,
    ) {
        let group = &commit.membership.group;
        let pending = self.pending_offsets.entry(self.partition_of(group).partition).or_default();
        for (partition, position) in commit.offsets.iter().copied() {
            pending.add(
                producer,
                group.clone(),
                partition,
                Stored { position, at: offset, committed, is_loaded: false },
            );
        }
    }

    /// Appends the lingering writes of a partition, which must precede a transaction's batch.
    pub(in crate::kafka) fn flush(&mut self, host: &mut Host<'_, '_>, partition: TopicPartition) {
        if let Some(runtime) = &mut self.appends.runtime {
            runtime.flush(host, partition.partition);
        }
    }

    /// Since 4.0, treats a transaction's offsets at `offset` as a pending write, and answers when it ends.
    pub(in crate::kafka) fn await_transactional_commit(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        group: &Group,
        offset: u64,
    ) {
        self.await_transaction(host, self.partition_of(group).partition, Pending::Nothing, offset);
        self.reply(host, origin, group.clone(), Reply::TransactionalCommit);
        self.arm(host.ctx);
    }

    /// Since 4.0, treats the marker at `offset` as a pending write, which takes effect even if its request times out.
    pub(in crate::kafka) fn await_marker(
        &mut self,
        host: &mut Host<'_, '_>,
        partition: TopicPartition,
        marker: Marker,
        offset: u64,
    ) {
        self.await_transaction(host, partition.partition, Pending::Marker(partition, marker), offset);
    }

    fn await_transaction(&mut self, host: &Host<'_, '_>, partition: u16, pending: Pending, offset: u64) {
        self.await_log_end(host, partition, pending, offset);
        if let Some(runtime) = &mut self.appends.runtime {
            runtime.await_report(self.appends.last, partition, offset);
        }
    }

    /// Handles the replica's report of a transaction's batch at `offset`, which follows any fsync.
    pub(in crate::kafka) fn transaction_appended(
        &mut self,
        host: &mut Host<'_, '_>,
        partition: TopicPartition,
        offset: u64,
    ) {
        if let Some(runtime) = &mut self.appends.runtime {
            runtime.reported(partition.partition, offset);
            self.follow_high_watermarks(host);
        }
    }

    /// Handles an OffsetFetch with `RequireStable`.
    pub(super) fn fetch_stable(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        group: Group,
        partitions: Arc<[TopicPartition]>,
    ) {
        let log_end = host.replicas.committed_and_end(self.partition_of(&group)).map_or(u64::MAX, |(_, end)| end);
        self.reply(host, origin, group, Reply::Fetch { partitions, log_end });
    }

    /// Applies or drops a producer's pending offsets, after its marker at `offset` was committed.
    pub(in crate::kafka) fn complete_transaction(
        &mut self,
        offsets_partition: TopicPartition,
        producer: ProducerId,
        outcome: Outcome,
        offset: u64,
    ) {
        let Some(pending) = self.pending_offsets.get_mut(&offsets_partition.partition) else { return };
        for (group, partition, stored) in pending.end(producer, outcome, offset) {
            apply(&mut self.groups.entry(group).or_default().offsets, partition, stored);
        }
    }

    /// Returns whether a partition of `__consumer_offsets` is being loaded.
    pub(in crate::kafka) fn is_loading(&self, offsets_partition: TopicPartition) -> bool {
        self.partitions.get(&offsets_partition.partition) == Some(&Role::Loading)
    }

    /// Returns UNSTABLE_OFFSET_COMMIT if a transaction may still change the group's offset for one of the partitions.
    pub(super) fn check_stable(
        &self,
        host: &Host<'_, '_>,
        group: &Group,
        partitions: &[TopicPartition],
        log_end: u64,
    ) -> Result<(), ErrorCode> {
        let offsets_partition = self.partition_of(group);
        let Some(pending) = self.pending_offsets.get(&offsets_partition.partition).filter(|it| it.is_used) else {
            return Ok(());
        };
        let is_open = |(of, partition, stored): &(Group, TopicPartition, Stored)| {
            of == group && stored.at < log_end && partitions.contains(partition)
        };
        let may_be_deposed = !self.defects.has(Defect::StaleOffsetsAfterAbort)
            && !host.replicas.is_followed(offsets_partition, host.ctx.now);
        match may_be_deposed || pending.open.values().flatten().any(is_open) {
            true => Err(ErrorCode::UnstableOffsetCommit),
            false => Ok(()),
        }
    }
}
