//! Replica updates specific to KRaft mode (`ReplicaManager.applyDelta`). The metadata log reports every ISR change and
//! the loss of a leader; the ZooKeeper-mode controller reports neither.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;

use super::isr::IsrState;
use super::partition::{Partition, Shared, Wake};
use super::{CoordinatorEvent, ReplicaManager};
use crate::kafka::kraft::rules::Rules;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::PartitionLeadership;
use crate::messages::Ctx;

impl ReplicaManager {
    /// Switches the min ISR rules of KAFKA-15583 on or off; see [`Rules::guards_high_watermark`].
    pub fn guard_high_watermark(&mut self, guard: bool) {
        self.shared.has_strict_min_isr = guard;
    }

    /// Adopts the KRaft-mode replication rules of a Kafka version.
    pub(crate) fn set_kraft_rules(&mut self, rules: Rules) {
        self.guard_high_watermark(rules.guards_high_watermark);
        self.shared.rejects_stale_fetches = rules.rejects_stale_fetches;
        self.shared.has_coordinator_runtime = rules.coordinator_runtime;
        self.shared.wakes_at_setup_timeout = rules.wakes_at_setup_timeout;
        self.shared.answers_readers_ahead = (rules.supported_version.major, rules.supported_version.minor) >= (3, 8);
    }

    /// `ReplicaManager.beginControlledShutdown`. It takes effect with each partition's next change.
    pub(crate) fn begin_controlled_shutdown(&mut self) {
        self.shared.is_in_controlled_shutdown = true;
    }

    /// Returns whether a broker in controlled shutdown gives a partition up (`applyLocalFollowersDelta`).
    pub(super) fn stops_following(&self, assigned: &PartitionLeadership) -> bool {
        self.shared.is_in_controlled_shutdown && !assigned.state.isr.contains(&self.shared.broker)
    }

    /// Sets the broker epoch that fetches carry from now on (KIP-903).
    pub(crate) fn set_broker_epoch(&mut self, epoch: i64) {
        self.shared.broker_epoch = Some(epoch);
    }

    /// Applies the changes that [`ReplicaManager::leader_and_isr`] ignores. Call it first, with the same partitions.
    pub fn follow_metadata(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, updates: &[PartitionLeadership]) {
        // A delayed fetch that any partition of this change wakes also notices the new epochs of the others.
        for assigned in updates {
            if let Some(partition) = self.partitions.get_mut(assigned.partition)
                && partition.leader_epoch < assigned.state.leader_epoch
            {
                partition.notify_sessions(&mut self.shared.sessions, Wake::Later);
            }
        }

        for assigned in updates {
            let id = assigned.partition;
            let state = &assigned.state;
            // The coordinator follows the metadata, not the replica (`BrokerMetadataPublisher.updateCoordinator`).
            if self.offline.contains_key(id) && state.leader != Some(self.shared.broker) {
                let leader_epoch = Some(state.leader_epoch);
                self.notify_coordinator(id.topic, CoordinatorEvent::Resigned { partition: id.partition, leader_epoch });
            }
            if self.stops_following(assigned) {
                self.remove_fetcher(id);
            }
            let Some(partition) = self.partitions.get_mut(id) else { continue };
            if state.partition_epoch < partition.partition_epoch || state.leader_epoch < partition.leader_epoch {
                continue;
            }
            // A leader may already have this epoch from an AlterPartition response. `Partition.makeLeader` applies the
            // record all the same, and so forgets a change that it has proposed since (X39).
            let is_known = state.partition_epoch == partition.partition_epoch;
            if is_known && !self.shared.defects.has(Defect::ForgottenIsrExpansion) {
                continue;
            }
            if state.leader_epoch == partition.leader_epoch {
                partition.take_isr(ctx, cache, &mut self.shared, assigned);
            } else if state.leader.is_none() {
                self.lose_leader(ctx, id, assigned);
            }
        }
    }

    /// Applies the states that differ from the known ones only in their partition epoch and ISR.
    pub(crate) fn adopt_partition_epochs(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        updates: &[PartitionLeadership],
    ) {
        let is_current = |update: &&PartitionLeadership| {
            let known = self.partitions.get(update.partition);
            known.is_some_and(|it| {
                (it.topic_id, it.leader_epoch) == (update.topic_id, update.state.leader_epoch)
                    && it.partition_epoch < update.state.partition_epoch
            })
        };
        let current: Vec<_> = updates.iter().filter(is_current).cloned().collect();
        self.follow_metadata(ctx, cache, &current);
    }

    /// Makes a partition leaderless: a leader steps down, and a follower stops fetching.
    pub(super) fn lose_leader(&mut self, ctx: &mut Ctx<'_>, id: TopicPartition, assigned: &PartitionLeadership) {
        self.remove_fetcher(id);
        let Some(partition) = self.partitions.get_mut(id) else { return };
        let led = partition.is_leader();
        partition.step_down(ctx, &mut self.shared);
        partition.leader = None;
        partition.leader_epoch = assigned.state.leader_epoch;
        partition.partition_epoch = assigned.state.partition_epoch;
        partition.controller_epoch = assigned.controller_epoch;
        self.note_leadership(id, led);
    }
}

impl Partition {
    /// Applies a new state within the same leader epoch. A leader adopts the ISR whether or not it requested the
    /// change, and the replicas that a reassignment adds.
    fn take_isr(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
        assigned: &PartitionLeadership,
    ) {
        let state = &assigned.state;
        let is_newer = state.partition_epoch > self.partition_epoch;
        self.partition_epoch = state.partition_epoch;
        if !self.is_leader() {
            return;
        }
        self.assign_remotes(&assigned.replicas, shared);
        let was_pending = self.isr.proposed().is_some();
        self.isr = IsrState::Committed(Arc::clone(&state.isr));
        if was_pending {
            self.observe_change_end(ctx, is_newer.then_some(state.partition_epoch));
        }
        self.observe_isr(ctx);
        shared.metrics.changed = true;
        self.notify_sessions(&mut shared.sessions, Wake::Nobody);
        self.maybe_increment_high_watermark(ctx, cache, shared);
    }
}
