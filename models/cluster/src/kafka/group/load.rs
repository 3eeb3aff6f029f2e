//! Loads and unloads of offsets partitions, in the order of leader epochs (`onElection`, `onResignation`,
//! `loadGroupsAndOffsets`, `removeGroupsAndOffsets`).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, Topic, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerGroupState;
use faultline_types::kafka::transaction::TxnPart;
use faultline_types::observation::{GroupState, Observation};
use faultline_types::time::Instant;

use super::consumer::ConsumerGroup;
use super::messages::{CoordinatorRecord, GroupResponse, JoinRefused, StoredGroup};
use super::state::{GroupMetadata, Stored};
use super::trace::Event;
use super::transactions::{self, PendingOffsets};
use super::{GroupCoordinator, Host, Pending, observe_state};
use crate::kafka::protocol::{ErrorCode, RecordBatch};

/// The coordinator's state for an offsets partition that the broker leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Role {
    /// Its log is being read.
    Loading,
    /// Its groups are in memory.
    Owned {
        /// The leader epoch under which they were read.
        leader_epoch: i32,
    },
}

/// A load in progress, with the log's content at its start. Nothing is appended until the load completes.
#[derive(Clone, Debug, Hash)]
pub(super) struct Load {
    partition: u16,
    leader_epoch: i32,
    groups: ChunkedMap<Group, Found>,
    pending: PendingOffsets,
}

#[derive(Clone, Debug, Default, Hash)]
struct Found {
    group: Option<Arc<StoredGroup>>,
    /// The state of a KIP-848 group and the offset of its record. At most one of this and `group` is set.
    consumer: Option<(Arc<ConsumerGroupState>, u64)>,
    offsets: ChunkedMap<TopicPartition, Stored>,
    empty_since: Option<Instant>,
    /// The wall-clock time of a KIP-848 group's target assignment.
    assigned_at: Option<Instant>,
}

impl GroupCoordinator {
    /// Starts loading a partition that the broker now leads. The log is read up to the LEO, not the high watermark.
    pub(super) fn elected(&mut self, host: &mut Host<'_, '_>, partition: u16, leader_epoch: i32) {
        if !self.is_next(partition, Some(leader_epoch)) {
            return;
        }
        // With `Defect::UnorderedCoordinatorLoad`, the new load is skipped if an earlier one is still in progress
        // (`addLoadingPartition`).
        let loading = self.partitions.get(&partition) == Some(&Role::Loading);
        if loading && self.defects.has(Defect::UnorderedCoordinatorLoad) {
            return;
        }
        self.partitions.insert(partition, Role::Loading);
        self.last_load += 1;
        let id = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition };
        let batches = host.replicas.read_for_coordinator(host.ctx, id, self.last_load);
        let (groups, pending) = read(&batches);
        self.loads.insert(self.last_load, Load { partition, leader_epoch, groups, pending });
        self.trace(host, &Event::Elected(partition, &batches));
        if let Some(runtime) = &mut self.appends.runtime
            && host.replicas.committed_and_end(id).is_some_and(|(high_watermark, end)| high_watermark < end)
        {
            runtime.uncommitted_logs.insert(partition, batches);
        }
    }

    /// Returns a group's offsets as of the high watermark, while that is below the end of the loaded log. Since 4.0, a
    /// fetch without `RequireStable` reads that snapshot (`scheduleReadOperation`). A new leader's high watermark lags,
    /// so the snapshot may lack commits that the previous coordinator has acknowledged.
    pub(super) fn snapshot_after_load(
        &self,
        host: &Host<'_, '_>,
        name: &Group,
    ) -> Option<ChunkedMap<TopicPartition, Stored>> {
        if !self.defects.has(Defect::OffsetsReadTooEarly) {
            return None;
        }
        let id = self.partition_of(name);
        let log = self.appends.runtime.as_ref()?.uncommitted_logs.get(&id.partition)?;
        let (high_watermark, _) = host.replicas.committed_and_end(id)?;
        let (mut groups, _) = read(&log[..log.partition_point(|batch| batch.base_offset < high_watermark)]);
        Some(groups.remove(name).unwrap_or_default().offsets)
    }

    /// Unloads a partition that the broker no longer leads. Waiting members get NOT_COORDINATOR.
    pub(super) fn resigned(&mut self, host: &mut Host<'_, '_>, partition: u16, leader_epoch: Option<i32>) {
        if !self.is_next(partition, leader_epoch) {
            return;
        }
        let owned = match self.partitions.get(&partition) {
            Some(Role::Owned { leader_epoch }) => Some(*leader_epoch),
            // With this bug the load is not cancelled, so the coordinator owns the partition once the load completes.
            Some(Role::Loading) if self.defects.has(Defect::UnorderedCoordinatorLoad) => return,
            Some(Role::Loading) | None => None,
        };
        self.partitions.remove(&partition);
        if self.has_runtime() {
            // A removed replica has no leader epoch that would make its load stale.
            self.loads.retain(|_, load| load.partition != partition);
            self.revert_takeovers(host, partition);
        }
        self.unload(host, partition);
        self.abandon_writes(host, partition);
        if let Some(leader_epoch) = owned {
            let partition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition };
            host.ctx.observe(Observation::CoordinatorUnloaded { partition, leader_epoch });
        }
    }

    /// `maybeUpdateCoordinatorEpoch`: returns whether the epoch is newer than the known one. Without this check
    /// (KAFKA-10614), all loads and unloads take effect in whatever order they complete.
    fn is_next(&mut self, partition: u16, leader_epoch: Option<i32>) -> bool {
        let (Some(epoch), false) = (leader_epoch, self.defects.has(Defect::UnorderedCoordinatorLoad)) else {
            return true;
        };
        if self.epochs.get(&partition).is_some_and(|known| *known >= epoch) {
            return false;
        }
        self.epochs.insert(partition, epoch);
        true
    }

    fn unload(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        self.pending_offsets.remove(&partition);
        let mine = |group: &&Group| self.partition_of(group).partition == partition;
        for name in self.groups.keys().filter(mine).cloned().collect::<Vec<_>>() {
            let Some(group) = self.groups.remove(&name) else { continue };
            for member in group.members.values() {
                if let Some(origin) = member.awaiting_join {
                    let refused = JoinRefused { error: ErrorCode::NotCoordinator, member: None };
                    host.respond(origin, GroupResponse::Join(Err(refused)));
                }
                if let Some(origin) = member.awaiting_sync {
                    host.respond(origin, GroupResponse::Sync(Err(ErrorCode::NotCoordinator)));
                }
            }
        }
    }

    /// Completes the load of a partition.
    pub(super) fn loaded(&mut self, host: &mut Host<'_, '_>, load: u64) {
        let Some(load) = self.loads.remove(&load) else { return };
        let Load { partition, leader_epoch, groups, pending } = load;
        let unordered = self.defects.has(Defect::UnorderedCoordinatorLoad);
        if !unordered && self.epochs.get(&partition).is_some_and(|known| *known > leader_epoch) {
            return;
        }
        self.partitions.insert(partition, Role::Owned { leader_epoch });
        self.pending_offsets.insert(partition, pending);
        host.ctx.observe(Observation::CoordinatorLoaded {
            partition: TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition },
            leader_epoch,
            groups: groups.len() as u32,
            offsets: groups.values().map(|found| found.offsets.len() as u32).sum(),
        });
        self.await_log_end(host, partition, Pending::Load(partition), 0);
        for (name, found) in groups {
            // `addGroup` keeps a group that is already in memory, which only happens with unordered loads.
            if self.groups.contains_key(&name) {
                continue;
            }
            let restored = found
                .group
                .map_or_else(GroupMetadata::default, |stored| GroupMetadata::restored(&stored, host.ctx.now));
            let consumer = found.consumer.map(|(state, offset)| {
                self.await_log_end(host, partition, Pending::ConsumerGroup(Arc::clone(&state)), offset);
                ConsumerGroup::restored(state, found.assigned_at, &self.config, host)
            });
            let group = GroupMetadata { offsets: found.offsets, empty_since: found.empty_since, consumer, ..restored };
            if group.state() != GroupState::Empty {
                observe_state(host.ctx, &self.config, &name, &group);
            }
            self.groups.insert(name, group);
        }
        self.trace(host, &Event::Loaded(partition));
    }
}

/// Replays a log, keeping each group's last generation and last committed offsets, and the offsets of open transactions.
fn read(batches: &[Arc<RecordBatch>]) -> (ChunkedMap<Group, Found>, PendingOffsets) {
    let mut pending = PendingOffsets::default();
    let mut groups: ChunkedMap<Group, Found> = ChunkedMap::new();
    for batch in batches {
        if let (Some(TxnPart::Marker { outcome, .. }), Some(mark)) = (batch.transaction.0, batch.producer) {
            for (group, partition, stored) in pending.end(mark.id, outcome, batch.base_offset) {
                transactions::apply(&mut groups.entry(group).or_default().offsets, partition, stored);
            }
        }
        for record in batch.content.iter().flat_map(|content| content.iter()) {
            match record {
                CoordinatorRecord::Offset { group, partition, position } => {
                    let stored = Stored {
                        position: *position,
                        at: batch.base_offset,
                        committed: batch.timestamp,
                        is_loaded: true,
                    };
                    match batch.producer {
                        Some(mark) => pending.add(mark.id, group.clone(), *partition, stored),
                        None => _ = groups.entry(group.clone()).or_default().offsets.insert(*partition, stored),
                    }
                }
                CoordinatorRecord::OffsetTombstone { group, partition } => {
                    pending.remove(group, *partition);
                    if let Some(found) = groups.get_mut(group) {
                        found.offsets.remove(partition);
                    }
                }
                CoordinatorRecord::GroupTombstone(group) => _ = groups.remove(group),
                CoordinatorRecord::Transaction(_) => {}
                CoordinatorRecord::Generation(stored) => {
                    let found = groups.entry(stored.group.clone()).or_default();
                    (found.group, found.consumer) = (Some(Arc::clone(stored)), None);
                    found.empty_since = stored.members.is_empty().then_some(batch.timestamp);
                }
                CoordinatorRecord::ConsumerGroup(state) => {
                    let found = groups.entry(state.group.clone()).or_default();
                    if found.consumer.as_ref().is_none_or(|(before, _)| before.target_epoch != state.target_epoch) {
                        found.assigned_at = if state.members.is_empty() { None } else { Some(batch.timestamp) };
                    }
                    (found.group, found.consumer) = (None, Some((Arc::clone(state), batch.base_offset)));
                }
            }
        }
    }
    (groups, pending)
}
