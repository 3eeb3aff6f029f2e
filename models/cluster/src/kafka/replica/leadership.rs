//! Role changes requested by the controller (`ReplicaManager.becomeLeaderOrFollower`, `stopReplicas`).

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::fetcher_of;
use faultline_types::time::Span;

use super::fetcher::{Fetcher, FetcherId};
use super::{ReplicaManager, ReplicaTimer};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{ErrorCode, LeaderAndIsrRequest, PartitionLeadership, Response, StopReplicaRequest};
use crate::messages::Ctx;

/// `LeaderAndIsr.EpochDuringDelete` and `LeaderAndIsr.NoEpoch`: accepted whatever the local epoch is.
const UNFENCED_EPOCHS: [i32; 2] = [-2, -1];

impl ReplicaManager {
    /// Does nothing, because brokers are looked up at the next request. Kept for compatibility.
    #[doc(hidden)]
    pub fn metadata_updated(&mut self, _ctx: &mut Ctx<'_>, _cache: &MetadataCache) {}

    /// Handles LeaderAndIsr. A partition is rejected unless its leader epoch increases, so ISR changes never arrive
    /// this way and a repeated request is harmless.
    pub fn leader_and_isr(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        request: &LeaderAndIsrRequest,
    ) -> Response {
        self.accept_controller_epoch(request.controller_epoch);
        let me = self.shared.broker;
        let mut results = Vec::with_capacity(request.partitions.len());
        let mut leaders = Vec::new();
        let mut followers = Vec::new();
        for assigned in &request.partitions {
            let is_stray = self.partitions.get(assigned.partition).is_some_and(|it| it.topic_id != assigned.topic_id);
            // A request on a closed connection can arrive after the StopReplica that followed it. Kafka then creates
            // the log again, but never deletes another log for it.
            let is_trusted = !is_stray && self.shared.defects.has(Defect::LateUpdateMetadata);
            if !is_trusted && cache.has_removed(me, assigned) {
                results.push((assigned.partition, ErrorCode::StaleControllerEpoch));
                continue;
            }
            let keeps_stray = is_stray && self.shared.defects.has(Defect::StrayBlocksNewTopic);
            if is_stray && !keeps_stray {
                self.delete_replica(ctx, cache, assigned.partition, None);
            }
            let known = self.partitions.get(assigned.partition).map_or(-1, |partition| partition.leader_epoch);
            let error = if self.offline.contains_key(assigned.partition) {
                ErrorCode::KafkaStorageError
            } else if keeps_stray {
                ErrorCode::InconsistentTopicId
            } else if assigned.state.leader_epoch <= known {
                ErrorCode::StaleControllerEpoch
            } else if !assigned.replicas.contains(&me) {
                ErrorCode::UnknownTopicOrPartition
            } else if self.create_log(ctx, assigned.partition, assigned.topic_id).is_err() {
                ErrorCode::KafkaStorageError
            } else {
                if assigned.state.leader == Some(me) {
                    leaders.push(assigned);
                } else {
                    followers.push(assigned);
                }
                ErrorCode::None
            };
            results.push((assigned.partition, error));
        }
        self.make_leaders(ctx, cache, &leaders);
        self.make_followers(ctx, cache, &followers);
        self.resume_fetches(ctx, cache);
        if !self.checkpointing {
            self.checkpointing = true;
            let interval = Span::from_ms(self.shared.config.replica_high_watermark_checkpoint_interval_ms.into());
            let first = self.shared.timer_phase.offset(ctx, interval);
            self.schedule(ctx, first.unwrap_or(Span::ZERO), ReplicaTimer::HighWatermarkCheckpoint);
        }
        Response::LeaderAndIsr { error: ErrorCode::None, partitions: results }
    }

    /// Lets fetcher threads and delayed fetches react to changed roles.
    pub(crate) fn resume_fetches(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache) {
        self.shut_idle_fetchers(ctx);
        self.pump_all(ctx);
        self.complete_woken_fetches(ctx, cache);
    }

    fn make_leaders(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, leaders: &[&PartitionLeadership]) {
        // Stop the fetchers of all these partitions first, so that none appends to a log whose replica is about to
        // lead.
        leaders.iter().for_each(|assigned| self.remove_fetcher(assigned.partition));
        for assigned in leaders {
            let Some(partition) = self.partitions.get_mut(assigned.partition) else { continue };
            let led = partition.is_leader();
            if partition.make_leader(ctx, cache, &mut self.shared, assigned) {
                // A leader's log is complete by definition.
                self.backlogs.set(ctx, assigned.partition, None);
                self.note_leadership(assigned.partition, led);
            }
        }
    }

    fn make_followers(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, followers: &[&PartitionLeadership]) {
        let mut moved = Vec::with_capacity(followers.len());
        for assigned in followers {
            // In KRaft mode, a new replica takes its epochs even without a leader.
            if assigned.state.leader.is_none() && self.shared.broker_epoch.is_some() {
                self.lose_leader(ctx, assigned.partition, assigned);
            }
            let Some(partition) = self.partitions.get_mut(assigned.partition) else { continue };
            // Without a live leader, the log is created but the old role is kept, and no error is returned.
            let Some(leader) = assigned.state.leader.filter(|leader| cache.is_alive(*leader)) else { continue };
            // KAFKA-7164: with the bug, a new epoch with the same leader does not restart the fetcher.
            let same_leader = partition.following == Some(leader);
            let skip = same_leader && self.shared.defects.has(Defect::SkipTruncationSameLeader);
            if partition.make_follower(ctx, &mut self.shared, assigned, leader) && !skip {
                moved.push((assigned.partition, leader, self.stops_following(assigned)));
            }
        }
        moved.iter().for_each(|(id, ..)| self.remove_fetcher(*id));
        for (id, leader, is_stopped) in moved {
            if !is_stopped && !self.shared.is_shutting_down && !self.backlogs.holds(id) {
                self.add_fetcher(id, leader);
            }
            self.note_leadership(id, false);
        }
    }

    /// Starts no fetcher from now on (`isShuttingDown` in `ReplicaManager.makeFollowers`). A broker that shuts down gets
    /// no StopReplica for the partitions that it led, so this alone keeps their new leaders from waiting for it.
    pub(crate) fn stop_adding_fetchers(&mut self) {
        self.shared.is_shutting_down = true;
    }

    /// Handles StopReplica: stops following, and deletes the replica if requested. A leader epoch below the current one
    /// is rejected, except for the sentinel values.
    pub fn stop_replica(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, request: &StopReplicaRequest) -> Response {
        self.accept_controller_epoch(request.controller_epoch);
        let mut results = Vec::with_capacity(request.partitions.len());
        for (id, leader_epoch, delete) in &request.partitions {
            if self.offline.contains_key(*id) {
                results.push((*id, ErrorCode::KafkaStorageError));
                continue;
            }
            let known = self.partitions.get(*id).map_or(-1, |partition| partition.leader_epoch);
            // KAFKA-13972: with the bug, a deletion in the current leader epoch is ignored too.
            let is_ignored = *delete && *leader_epoch == known && self.shared.defects.has(Defect::CancelLeavesStray);
            if (*leader_epoch < known || is_ignored) && !UNFENCED_EPOCHS.contains(leader_epoch) {
                results.push((*id, ErrorCode::FencedLeaderEpoch));
                continue;
            }
            if *delete {
                self.delete_replica(ctx, cache, *id, (*leader_epoch >= 0).then_some(*leader_epoch));
            } else {
                self.remove_fetcher(*id);
            }
            results.push((*id, ErrorCode::None));
        }
        self.resume_fetches(ctx, cache);
        Response::StopReplica { error: ErrorCode::None, partitions: results }
    }

    /// `AbstractFetcherManager.getFetcherId`.
    pub(super) fn fetcher_of(&self, id: TopicPartition, source: BrokerId) -> FetcherId {
        let fetchers = self.shared.config.num_replica_fetchers.max(1);
        if fetchers == 1 {
            return (source, 0);
        }
        (source, fetcher_of(&id.topic.name(), id.partition.into(), fetchers) as u16)
    }

    pub(super) fn add_fetcher(&mut self, id: TopicPartition, leader: BrokerId) {
        let key = self.fetcher_of(id, leader);
        let Some(address) = self.addresses.get(&leader).copied() else { return };
        let Some(partition) = self.partitions.get_mut(id) else { return };
        assert!(
            !partition.is_leader() && leader != self.shared.broker,
            "{id}: only a follower may fetch, and not from itself"
        );
        partition.following = Some(leader);
        partition.throttled.is_caught_up = false;
        self.shared.metrics.fetcher_removed(id);
        let shared = &self.shared;
        let fetcher = self.fetchers.get_or_insert_with(key, || Fetcher::new(key, address, shared));
        fetcher.add(partition);
    }

    /// Marks a partition as failed (`addFailedPartition`). It is not fetched until the controller sends its state
    /// again.
    pub(super) fn fail_fetcher(&mut self, id: TopicPartition) {
        self.remove_fetcher(id);
        self.shared.metrics.fetcher_failed(id);
    }

    pub(super) fn remove_fetcher(&mut self, id: TopicPartition) {
        let Some(leader) = self.partitions.get_mut(id).and_then(|partition| partition.following.take()) else {
            return;
        };
        let key = self.fetcher_of(id, leader);
        if let Some(fetcher) = self.fetchers.get_mut(key) {
            fetcher.remove(id);
        }
        self.shared.metrics.fetcher_removed(id);
    }

    pub(super) fn shut_idle_fetchers(&mut self, ctx: &mut Ctx<'_>) {
        // When a partition is removed, Kafka's fetcher thread finishes the response that it is processing. Where that
        // matters (KAFKA-13207, R10), the model waits for the in-flight response and treats it as received but not yet
        // processed.
        let waits = self.shared.defects.has(Defect::TruncateAfterRoleChange);
        let idle = |fetcher: &Fetcher| fetcher.is_empty() && !(waits && fetcher.in_flight.is_some());
        let keys: ChunkedSet<_> = self.fetchers.iter().filter(|(_, f)| idle(f)).map(|(key, _)| key).collect();
        for key in keys {
            if let Some(mut fetcher) = self.fetchers.remove(key) {
                fetcher.channel.shut(ctx);
            }
        }
    }
}
