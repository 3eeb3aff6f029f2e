//! The leader role: appends, the high watermark, follower fetch state and ISR changes.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, ReplicaRole};
use faultline_types::process::DiskError;
use faultline_types::time::{Instant, Span};

use super::isr::IsrState;
use super::log::BatchDetail;
use super::partition::{Partition, ProduceWaiter, Shared, Wake};
use super::producer_state::SequenceCheck;
use super::remote::RemoteReplica;
use super::segments::SegmentLimits;
use super::storage::FlushWaiter;
use crate::kafka::config::{Acks, BrokerConfig, TimestampType};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::metrics::Metric;
use crate::kafka::protocol::{
    AlterPartitionItem, ErrorCode, FetchPartition, LeaderAndIsr, PartitionLeadership, RecordBatch,
};
use crate::messages::Ctx;

/// `producer.id.expiration.check.interval.ms`.
const PRODUCER_EXPIRY_CHECK: Span = Span::from_secs(600);

/// `offsets.topic.segment.bytes` and `transaction.state.log.segment.bytes`.
const INTERNAL_SEGMENT_BYTES: u64 = 104_857_600;

/// Position of a produced batch in the log.
#[derive(Clone, Copy, Debug)]
pub(super) struct Appended {
    pub(super) base_offset: u64,
    /// The high watermark that `acks=all` waits for.
    pub(super) required: u64,
    /// Whether the response waits for a flush because `log.flush.interval.messages` is reached.
    pub(super) flush: bool,
}

impl Partition {
    /// `Partition.makeLeader`. The caller has compared the leader epochs. Returns false if the request's partition
    /// epoch is older than what is known.
    pub(super) fn make_leader(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
        assigned: &PartitionLeadership,
    ) -> bool {
        if assigned.state.partition_epoch < self.partition_epoch {
            return false;
        }
        self.assert_epoch_increases(assigned.state.leader_epoch);
        let new_leadership = !self.is_leader();
        // Kafka does not check the delayed fetches here, although the new epoch fences them.
        self.notify_sessions(&mut shared.sessions, Wake::Later);
        self.observe_leader_end(ctx);
        self.controller_epoch = assigned.controller_epoch;
        self.assign_remotes(&assigned.replicas, shared);
        // Drop any pending change; its response will no longer match the state.
        self.isr = IsrState::Committed(Arc::clone(&assigned.state.isr));
        let epoch_start = self.log.log_end();
        // The epoch is added to the epoch cache on election, before any append (KAFKA-7415).
        if !shared.defects.has(Defect::EpochNotStoredOnElection) {
            self.log.epochs_mut().assign(assigned.state.leader_epoch, epoch_start);
        }
        // Followers may have truncated their logs for the leader of an epoch that this broker has missed.
        let distrusts_offsets =
            assigned.state.leader_epoch > self.leader_epoch + 1 && !shared.defects.has(Defect::StaleFollowerOffset);
        for remote in &mut self.remotes {
            remote.reset(shared.clocks(ctx), epoch_start, new_leadership, assigned.state.isr.contains(&remote.id));
            if distrusts_offsets {
                remote.log_end = None;
            }
        }
        self.leader = assigned.state.leader;
        self.leader_epoch = assigned.state.leader_epoch;
        self.partition_epoch = assigned.state.partition_epoch;
        self.epoch_start = Some(epoch_start);
        shared.metrics.changed = true;
        let partition = self.id;
        let leader_epoch = self.leader_epoch;
        ctx.observe(Observation::LeaderBegin { partition, leader_epoch, leo: epoch_start });
        self.observe_isr(ctx);
        self.observe_unstable(ctx, true);
        self.maybe_increment_high_watermark(ctx, cache, shared);
        self.assert_consistent(shared);
        true
    }

    pub(super) fn assign_remotes(&mut self, replicas: &[BrokerId], shared: &Shared) {
        let known = std::mem::take(&mut self.remotes);
        let find = |id| known.iter().find(|remote| remote.id == id).copied();
        let others = replicas.iter().copied().filter(|id| *id != shared.broker);
        self.remotes = others.map(|id| find(id).unwrap_or_else(|| RemoteReplica::new(id))).collect();

        let observers = shared.config.preset.observers(self.id.topic, replicas);
        self.is_observer = observers.contains(&shared.broker);
        for remote in &mut self.remotes {
            remote.is_observer = observers.contains(&remote.id);
        }
    }

    /// `Partition.appendRecordsToLeader`: checks the ISR size, then duplicates, producer epoch and sequence, then
    /// appends.
    pub(super) fn append_as_leader(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
        batch: &RecordBatch,
        keys: &[Key],
        acks: Acks,
    ) -> Result<Appended, ErrorCode> {
        if !self.is_leader() {
            return Err(ErrorCode::NotLeaderOrFollower);
        }
        let config = self.config(shared);
        if acks == Acks::All && self.isr.isr().len() < self.min_isr(shared) {
            return Err(ErrorCode::NotEnoughReplicas);
        }
        if batch.size > config.message_max_bytes {
            return Err(ErrorCode::MessageTooLarge);
        }
        if batch.values.is_empty() {
            return Err(ErrorCode::InvalidRequest);
        }
        // `LogValidator.validateKey`.
        if config.log_cleanup_policy.compacts && keys.contains(&Key::NULL) {
            return Err(ErrorCode::InvalidRecord);
        }
        let timestamp = timestamp_in_log(config, batch.timestamp, ctx.wall)?;
        let limits = self.segment_limits(shared);
        if u64::from(batch.size) > limits.bytes {
            return Err(ErrorCode::RecordListTooLarge);
        }
        let mut expiration = Span::from_ms(config.producer_id_expiration_ms.into());
        // Kafka rolls before it checks the sequence, so a rejected batch can end a segment too.
        if batch.producer.is_some() && self.log.segments().should_roll(batch.size.into(), timestamp, limits) {
            self.notify_sessions(&mut shared.sessions, Wake::Nobody);
            self.log.close_segment();
        }
        if let Some(mark) = batch.producer.filter(|_| batch.transaction.0.is_some()) {
            // KAFKA-9144: only batches date a producer, and a marker with a new epoch drops them all.
            if shared.defects.has(Defect::MarkerTimeIgnored) && self.log.producers().has_only_marker(mark.id) {
                expiration = expiration.min(PRODUCER_EXPIRY_CHECK);
            }
            if !batch.is_marker() {
                self.txn.check_order(mark)?;
            }
        }
        let untouched = self.log.log_end() == 0 && !shared.defects.has(Defect::FirstBatchOvertaken);
        let check = match self.log.producers().check(batch, untouched, ctx.wall, expiration) {
            Err(error @ ErrorCode::OutOfOrderSequenceNumber) if !shared.defects.has(Defect::RetryOutsideWindow) => {
                if batch.producer.is_some_and(|mark| self.log.producers().precedes_deleted(mark, self.log.log_start()))
                {
                    return Err(ErrorCode::DuplicateSequenceNumber);
                }
                SequenceCheck::Duplicate(self.log.find_forgotten(batch).ok_or(error)?)
            }
            check => check?,
        };
        if let SequenceCheck::Duplicate(base_offset) = check {
            let required = base_offset + batch.values.len() as u64;
            // A follower that held back the high watermark during the first attempt may no longer count, so recompute
            // the high watermark.
            self.maybe_increment_high_watermark(ctx, cache, shared);
            self.notify_sessions(&mut shared.sessions, Wake::Followers);
            // `UnifiedLog.append` flushes under the log's lock, so a retry waits for the first attempt's flush.
            return Ok(Appended { base_offset, required, flush: self.is_flush_due(shared) });
        }
        let base_offset = self.log.log_end();
        let batch = RecordBatch { base_offset, leader_epoch: self.leader_epoch, timestamp, ..batch.clone() };
        let detail = BatchDetail { keys, cleaned: None };
        let flush =
            self.extend_indexes(ctx, shared).and_then(|()| self.append(ctx, shared, Arc::new(batch), detail, limits));
        let flush = flush.map_err(|_| ErrorCode::KafkaStorageError)?;
        self.maybe_increment_high_watermark(ctx, cache, shared);
        self.assert_consistent(shared);
        Ok(Appended { base_offset, required: self.log.log_end(), flush })
    }

    /// Writes an index entry if one is due, as `LogSegment.append` does once before each append. On a full disk Kafka's
    /// thread gets SIGBUS and the next append fails; here the directory fails immediately.
    pub(super) fn extend_indexes(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared) -> Result<(), DiskError> {
        let pages = self.log.files.index_room_at(self.log.active_bytes());
        if pages > 0 {
            let written = ctx.write_to(self.dir, pages);
            written.inspect_err(|error| shared.storage.dirs.report(self.dir, *error))?;
            self.log.files.index_written();
        }
        Ok(())
    }

    /// Writes a batch whose offsets are assigned. Returns whether `log.flush.interval.messages` is reached.
    pub(super) fn append(
        &mut self,
        ctx: &mut Ctx<'_>,
        shared: &mut Shared,
        batch: Arc<RecordBatch>,
        detail: BatchDetail<'_>,
        limits: SegmentLimits,
    ) -> Result<bool, DiskError> {
        let size = detail.cleaned.map_or(batch.size, |it| it.size(batch.base_offset, batch.next_offset(), batch.size));
        if let Err(error) = ctx.write_to(self.dir, size.into()) {
            if error == DiskError::Full {
                // The write is partial, so recovery finds a torn batch at the end.
                self.log.torn += ctx.fill();
            }
            shared.storage.dirs.report(self.dir, error);
            return Err(error);
        }
        let role = self.role();
        if role == ReplicaRole::Leader {
            self.notify_sessions(&mut shared.sessions, Wake::Followers);
        }
        ctx.observe(Observation::Append {
            partition: self.id,
            base_offset: batch.base_offset,
            leader_epoch: batch.leader_epoch,
            values: Arc::clone(&batch.values),
            // Only a producer's own batches have sequences.
            producer: batch.producer.filter(|_| !batch.is_marker() && batch.content.is_none()),
            role,
        });
        if batch.transaction.0.is_some() || self.id.topic == Topic::TRANSACTION_STATE {
            batch.producer.iter().for_each(|mark| self.txn.appended(*mark, batch.is_marker()));
            if role == ReplicaRole::Leader {
                ctx.observe(TxnEvent::Logged { partition: self.id, batch: Arc::clone(&batch) });
            }
        }
        if role == ReplicaRole::Leader && !detail.keys.is_empty() {
            let values = Arc::clone(&batch.values);
            ctx.observe(CleanupEvent::Keys { partition: self.id, values, keys: detail.keys.to_vec() });
        }
        self.log.note_write(ctx.now);
        self.log.prepare_append(&batch, detail);
        if let Some(rolled_at) = self.log.append(batch, limits) {
            // A consumer that waits for more bytes may now be in an older segment.
            if role == ReplicaRole::Leader {
                self.notify_sessions(&mut shared.sessions, Wake::Everyone);
            }
            shared.storage.flush_log(ctx, self, rolled_at, FlushWaiter::None);
        }
        Ok(self.is_flush_due(shared))
    }

    pub(super) fn segment_limits(&self, shared: &Shared) -> SegmentLimits {
        let config = self.config(shared);
        let limits = SegmentLimits::of(config);
        if !self.id.topic.is_internal() {
            return limits;
        }
        // The internal topics are compacted whatever the broker's policy, so the compaction lag applies.
        let age_ms = limits.age_ms.min(config.log_cleaner_max_compaction_lag_ms);
        SegmentLimits { bytes: INTERNAL_SEGMENT_BYTES, age_ms }
    }

    fn is_flush_due(&self, shared: &Shared) -> bool {
        self.log.log_end() - self.log.synced() >= self.config(shared).log_flush_interval_messages
    }

    /// Advances the high watermark to the minimum LEO of the maximal ISR and the replicas about to join it
    /// (`Partition.maybeIncrementLeaderHW`).
    pub(super) fn maybe_increment_high_watermark(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
    ) {
        // A high watermark below the log start offset cannot be resolved, and never advances (KAFKA-9491).
        if !self.is_leader() || self.log.high_watermark() < self.log.log_start() {
            return;
        }
        if shared.has_strict_min_isr && self.isr.isr().len() < self.min_isr(shared) {
            return;
        }
        let log_end = self.log.log_end();
        let mut candidate = log_end;
        for remote in &self.remotes {
            if remote.log_end.is_some_and(|end| end >= candidate) {
                continue;
            }
            let counts = self.isr.maximal_isr().contains(&remote.id)
                || (remote.is_caught_up(shared.clocks(ctx), shared.lag_max(), log_end, &shared.sessions)
                    && remote.is_isr_eligible(cache)
                    && self.admits(remote, shared));
            if counts {
                let Some(end) = remote.log_end else { return };
                candidate = end;
            }
        }
        // A leader's high watermark never decreases.
        if candidate > self.log.high_watermark() && self.log.set_high_watermark(candidate) {
            self.observe_high_watermark(ctx);
            self.observe_unstable(ctx, false);
            self.notify_sessions(&mut shared.sessions, Wake::Consumers);
            self.complete_produces(ctx, shared);
        }
    }

    /// Parks a produce request until the high watermark reaches it. A duplicate may need a lower offset than requests
    /// already waiting.
    pub(super) fn await_high_watermark(&mut self, waiter: ProduceWaiter) {
        let at = self.waiters.partition_point(|other| other.required <= waiter.required);
        self.waiters.insert(at, waiter);
    }

    /// Returns the `acks=all` result once the high watermark is reached (`Partition.checkEnoughReplicasReachOffset`).
    pub(super) fn acks_all_result(&self, shared: &Shared) -> ErrorCode {
        if self.isr.maximal_isr().len() >= self.min_isr(shared) {
            ErrorCode::None
        } else {
            ErrorCode::NotEnoughReplicasAfterAppend
        }
    }

    fn complete_produces(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared) {
        while let Some(waiter) = self.waiters.front().copied()
            && waiter.required <= self.log.high_watermark()
        {
            self.waiters.pop_front();
            let Some(slot) = shared.produces.slot(waiter.produce, waiter.slot) else { continue };
            let verdict = self.acks_all_result(shared);
            if verdict == ErrorCode::None {
                let base_offset = waiter.required - u64::from(slot.records);
                self.observe_acknowledge(ctx, shared, base_offset, slot.records, Acks::All);
            }
            shared.produces.resolve(ctx, &mut shared.answers, waiter.produce, waiter.slot, verdict);
        }
    }

    /// Fails all delayed produces, after the replica has lost leadership or been removed.
    pub(super) fn fail_waiters(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared, error: ErrorCode) {
        for waiter in std::mem::take(&mut self.waiters) {
            shared.produces.resolve(ctx, &mut shared.answers, waiter.produce, waiter.slot, error);
        }
    }

    /// Updates a follower's state after a fetch that did not diverge (`Partition.updateFollowerFetchState`).
    pub(super) fn on_follower_fetch(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
        follower: BrokerId,
        broker_epoch: Option<i64>,
        fetch: &FetchPartition,
    ) {
        let offset = fetch.fetch_offset;
        let log_end = self.log.log_end();
        let Some(remote) = self.remotes.iter_mut().find(|remote| remote.id == follower) else { return };
        let before = remote.log_end;
        // A late fetch of an old session moves the position back, and the next one of the current session restores it.
        if let Some(session) = remote.quiet_in {
            shared.sessions.note(session, self.id, Wake::Nobody);
        }
        remote.settle(&shared.sessions, log_end);
        remote.on_fetch(shared.clocks(ctx), offset, log_end);
        remote.log_start = fetch.log_start_offset;
        remote.broker_epoch = broker_epoch;
        let remote = *remote;
        if !self.isr.isr().contains(&follower) && remote.is_isr_eligible(cache) && self.admits(&remote, shared) {
            self.maybe_expand_isr(ctx, shared, follower, offset);
        }
        if before != Some(offset) {
            self.maybe_increment_high_watermark(ctx, cache, shared);
        }
    }

    /// `Partition.maybeExpandIsr`: the follower must have reached the high watermark and the start of the leader's own
    /// epoch (KAFKA-7128).
    fn maybe_expand_isr(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared, follower: BrokerId, offset: u64) {
        let IsrState::Committed(isr) = &self.isr else { return };
        let reached_epoch =
            shared.defects.has(Defect::IsrJoinAtLaggingHw) || self.epoch_start.is_some_and(|start| offset >= start);
        let reached = offset >= self.log.high_watermark() && reached_epoch;
        if !reached {
            return;
        }
        let proposed: Arc<[BrokerId]> = isr.iter().copied().chain([follower]).collect();
        let committed = Arc::clone(isr);
        if self.propose(ctx, shared, IsrState::PendingExpand { committed, proposed }) {
            let partition = self.id;
            let leader_epoch = self.leader_epoch;
            ctx.observe(Observation::IsrJoin { partition, leader_epoch, follower, fetch_offset: offset });
        }
    }

    /// Removes, in one change, all members that are behind and have not caught up within `replica.lag.time.max.ms`
    /// (`Partition.maybeShrinkIsr`). The ISR of an idle partition never shrinks.
    pub(super) fn maybe_shrink_isr(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared) {
        let IsrState::Committed(isr) = &self.isr else { return };
        if !self.is_leader() {
            return;
        }
        let log_end = self.log.log_end();
        let lags = |id: &BrokerId| {
            let remote = self.remotes.iter().find(|remote| remote.id == *id);
            remote.is_some_and(|r| !r.is_caught_up(shared.clocks(ctx), shared.lag_max(), log_end, &shared.sessions))
        };
        let mut proposed: Vec<BrokerId> = isr.iter().copied().filter(|id| !lags(id)).collect();
        self.demote(&mut proposed, shared);
        if proposed.len() < isr.len() {
            let committed = Arc::clone(isr);
            self.propose(ctx, shared, IsrState::PendingShrink { committed, proposed: proposed.into() });
        }
    }

    /// Proposes a new ISR. Returns false (OPERATION_NOT_ATTEMPTED) if an earlier change of this partition is still
    /// pending.
    fn propose(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared, pending: IsrState) -> bool {
        let submitted = pending.proposed().is_some_and(|proposed| shared.isr_changes.submit(self.change(proposed)));
        if submitted {
            if let Some(proposed) = pending.proposed() {
                let partition = self.id;
                let leader_epoch = self.leader_epoch;
                let isr = Arc::clone(proposed);
                ctx.observe(Observation::IsrChange { partition, leader_epoch, isr });
            }
            self.isr = pending;
            self.observe_isr(ctx);
        }
        submitted
    }

    fn change(&self, proposed: &Arc<[BrokerId]>) -> AlterPartitionItem {
        let members = self.remotes.iter().filter(|remote| proposed.contains(&remote.id));
        AlterPartitionItem {
            broker_epochs: members.filter_map(|remote| Some((remote.id, remote.broker_epoch?))).collect(),
            partition: self.id,
            topic_id: self.topic_id,
            leader_epoch: self.leader_epoch,
            new_isr: Arc::clone(proposed),
            partition_epoch: self.partition_epoch,
            recovering: false,
        }
    }

    /// Handles the controller's response to an ISR change (`Partition.submitAlterPartition`,
    /// `handleAlterPartitionError`).
    pub(super) fn on_isr_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        shared: &mut Shared,
        item: &AlterPartitionItem,
        answer: Result<&LeaderAndIsr, ErrorCode>,
    ) {
        // A LeaderAndIsr has replaced the state meanwhile.
        if self.isr.proposed() != Some(&item.new_isr)
            || self.topic_id != item.topic_id
            || (self.leader_epoch, self.partition_epoch) != (item.leader_epoch, item.partition_epoch)
        {
            shared.metrics.metrics.mark(ctx, Metric::FailedIsrUpdatesPerSec);
            return;
        }
        if answer.is_err() {
            shared.metrics.metrics.mark(ctx, Metric::FailedIsrUpdatesPerSec);
        }
        match answer {
            Ok(state) if state.leader_epoch == self.leader_epoch && state.partition_epoch >= self.partition_epoch => {
                let meter = match self.isr {
                    IsrState::PendingShrink { .. } => Metric::IsrShrinksPerSec,
                    _ => Metric::IsrExpandsPerSec,
                };
                shared.metrics.metrics.mark(ctx, meter);
                shared.metrics.changed = true;
                self.isr = IsrState::Committed(Arc::clone(&state.isr));
                self.partition_epoch = state.partition_epoch;
                self.observe_change_end(ctx, Some(state.partition_epoch));
                self.observe_isr(ctx);
                // A removed follower may already be at the log end. Mark the partition as dirty, so that the follower's
                // next fetch can add it back to the ISR.
                self.notify_sessions(&mut shared.sessions, Wake::Nobody);
                self.maybe_increment_high_watermark(ctx, cache, shared);
            }
            Ok(_) => shared.metrics.metrics.mark(ctx, Metric::FailedIsrUpdatesPerSec),
            Err(ErrorCode::OperationNotAttempted | ErrorCode::IneligibleReplica) => {
                self.isr = IsrState::Committed(Arc::clone(self.isr.isr()));
                self.observe_change_end(ctx, None);
                self.observe_isr(ctx);
                self.notify_sessions(&mut shared.sessions, Wake::Nobody);
            }
            // KAFKA-2729: with the bug, the leader reverts, keeps its stale version and retries forever.
            Err(ErrorCode::InvalidUpdateVersion) if shared.defects.has(Defect::CachedZkVersion) => {
                self.isr = IsrState::Committed(Arc::clone(self.isr.isr()));
                self.observe_change_end(ctx, None);
                self.observe_isr(ctx);
                self.notify_sessions(&mut shared.sessions, Wake::Nobody);
            }
            // The change stays pending until the controller sends a higher leader epoch.
            Err(
                ErrorCode::UnknownTopicOrPartition
                | ErrorCode::UnknownTopicId
                | ErrorCode::NewLeaderElected
                | ErrorCode::FencedLeaderEpoch
                | ErrorCode::InvalidUpdateVersion
                | ErrorCode::InvalidRequest,
            ) => {}
            Err(_) => {
                shared.isr_changes.submit(item.clone());
            }
        }
    }

    /// Reports that a batch is acknowledged.
    pub(super) fn observe_acknowledge(
        &self,
        ctx: &mut Ctx<'_>,
        shared: &Shared,
        base_offset: u64,
        records: u32,
        acks: Acks,
    ) {
        ctx.observe(Observation::Acknowledge {
            partition: self.id,
            base_offset,
            records,
            acks,
            high_watermark: self.log.high_watermark(),
            maximal_isr: self.isr.maximal_isr().len() as u32,
            min_isr: self.configured_min_isr(shared) as u32,
        });
    }

    /// Reports the end of its leadership, if it led.
    pub(super) fn observe_leader_end(&self, ctx: &mut Ctx<'_>) {
        if self.is_leader() {
            ctx.observe(Observation::LeaderEnd { partition: self.id, leader_epoch: self.leader_epoch });
        }
    }

    pub(super) fn observe_change_end(&self, ctx: &mut Ctx<'_>, stored: Option<i32>) {
        let partition = self.id;
        let leader_epoch = self.leader_epoch;
        let isr = Arc::clone(self.isr.isr());
        ctx.observe(Observation::IsrChangeEnd { partition, leader_epoch, isr, stored });
    }

    pub(super) fn observe_isr(&self, ctx: &mut Ctx<'_>) {
        ctx.observe(Observation::IsrLocal {
            partition: self.id,
            leader_epoch: self.leader_epoch,
            isr: Arc::clone(self.isr.isr()),
            maximal_isr: Arc::clone(self.isr.maximal_isr()),
            partition_epoch: self.partition_epoch,
        });
    }
}

/// Returns the timestamp that a produced batch gets in the log (`LogValidator`).
///
/// # Errors
/// `InvalidTimestamp` if the producer's clock is too far from the leader's (KIP-937).
fn timestamp_in_log(config: &BrokerConfig, created: Instant, now: Instant) -> Result<Instant, ErrorCode> {
    if config.log_message_timestamp_type == TimestampType::LogAppendTime {
        return Ok(now);
    }
    let (skew, limit) = match created > now {
        true => (created - now, config.log_message_timestamp_after_max_ms),
        false => (now - created, config.log_message_timestamp_before_max_ms),
    };
    if skew.as_ms() > limit { Err(ErrorCode::InvalidTimestamp) } else { Ok(created) }
}
