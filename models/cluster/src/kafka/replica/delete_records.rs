//! DeleteRecords (KIP-107; `ReplicaManager.deleteRecords`, `DelayedDeleteRecords`).
//!
//! The leader raises its log start offset at once, and a timeout does not undo that. The response waits for every live
//! replica, whether or not it is in the ISR.

use faultline_types::id::TopicPartition;
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::cleanup::messages::{DeleteRecords, LowWatermark};
use faultline_types::time::Instant;

use super::ReplicaManager;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{ErrorCode, Origin, Response};
use crate::messages::{Ctx, Timer};

/// A request that has not been answered.
#[derive(Clone, Debug, Hash)]
pub(super) struct DelayedDeletion {
    pub(super) origin: Origin,
    deadline: Instant,
    /// Each partition's result so far, and the offset that its followers have yet to reach.
    partitions: Vec<(LowWatermark, Option<u64>)>,
}

impl ReplicaManager {
    /// Handles a request. [`Self::complete_deletions`] sends the response.
    pub(in crate::kafka) fn delete_records(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        origin: Origin,
        request: &DeleteRecords,
    ) {
        let delete = |&(id, offset)| {
            let required = self.delete_on_leader(ctx, cache, id, offset);
            ((id, required.and(Err(ErrorCode::RequestTimedOut))), required.ok())
        };
        let partitions = request.offsets.iter().map(delete).collect();
        self.deletions.push(DelayedDeletion { origin, deadline: ctx.now + request.timeout, partitions });
        ctx.set_timer(request.timeout, Timer::DeleteRecords);
    }

    /// `Partition.deleteRecordsOnLeader`. It checks neither the ISR nor the last stable offset.
    fn delete_on_leader(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        id: TopicPartition,
        offset: Option<u64>,
    ) -> Result<u64, ErrorCode> {
        if !cache.contains(id) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        if id.topic.is_internal() {
            return Err(ErrorCode::InvalidTopicException);
        }
        let missing = self.missing(id, ErrorCode::NotLeaderOrFollower);
        let partition = self.partitions.get_mut(id).ok_or(missing)?;
        partition.check_leader(None)?;
        if !partition.config(&self.shared).log_cleanup_policy.deletes {
            return Err(ErrorCode::PolicyViolation);
        }
        let below = offset.unwrap_or(partition.log.high_watermark());
        if below > partition.log.high_watermark() {
            return Err(ErrorCode::OffsetOutOfRange);
        }
        let before = partition.log.log_start();
        if partition.log.advance_log_start(below) {
            ctx.observe(CleanupEvent::RecordsDeleted { partition: id, below });
            partition.note_log_start(ctx, &mut self.shared, before);
        }
        Ok(below)
    }

    /// Answers the requests that are complete or have timed out. Call it after every input.
    pub(in crate::kafka) fn complete_deletions(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache) {
        if self.deletions.is_empty() {
            return;
        }
        for mut delayed in std::mem::take(&mut self.deletions) {
            for ((id, result), required) in &mut delayed.partitions {
                if let Some(outcome) = required.and_then(|below| self.confirm(ctx, cache, *id, below).transpose()) {
                    (*result, *required) = (outcome, None);
                }
            }
            if ctx.now < delayed.deadline && delayed.partitions.iter().any(|(_, required)| required.is_some()) {
                self.deletions.push(delayed);
            } else {
                let results = delayed.partitions.into_iter().map(|(result, _)| result).collect();
                self.shared.answers.send(ctx, delayed.origin, Response::DeleteRecords(results));
            }
        }
    }

    /// Returns the low watermark once it has reached `below` (`Partition.lowWatermarkIfLeader`).
    fn confirm(
        &self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        id: TopicPartition,
        below: u64,
    ) -> Result<Option<u64>, ErrorCode> {
        let partition = self.led(id, None)?;
        let followers = partition.remotes.iter().filter(|remote| cache.is_alive(remote.id));
        let low_watermark = followers.clone().map(|remote| remote.log_start).fold(partition.log.log_start(), u64::min);
        if low_watermark < below {
            return Ok(None);
        }
        let live = followers.map(|remote| remote.id).chain([self.shared.broker]).collect();
        ctx.observe(CleanupEvent::DeletionConfirmed { partition: id, below, live });
        Ok(Some(low_watermark))
    }
}
