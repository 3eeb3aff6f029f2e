//! Deletion of replicas that were reassigned or whose topic was deleted (`LogManager.asyncDelete`).

use faultline_types::defect::Defect;
use faultline_types::id::{TopicId, TopicPartition};
use faultline_types::observation::Observation;

use super::small_files::new_log_bytes;
use super::{CoordinatorEvent, ReplicaManager};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::ErrorCode;
use crate::messages::Ctx;

impl ReplicaManager {
    /// Iterates over the logs in online directories, with their topic ids.
    pub(crate) fn logs(&self) -> impl Iterator<Item = (TopicPartition, TopicId)> {
        self.partitions.iter().map(|(id, partition)| (id, partition.topic_id))
    }

    /// Returns the topic id of a log.
    pub(crate) fn topic_id(&self, id: TopicPartition) -> Option<TopicId> {
        self.partitions.get(id).map(|partition| partition.topic_id)
    }

    /// Deletes replicas because the metadata log no longer assigns them to this broker (`ReplicaManager.applyDelta`).
    /// [`Self::resume_fetches`] must follow.
    pub(crate) fn delete_replicas(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, replicas: &[TopicPartition]) {
        replicas.iter().for_each(|id| self.delete_replica(ctx, cache, *id, None));
        self.complete_woken_fetches(ctx, cache);
    }

    /// Stops a replica and deletes its log. `leader_epoch` is the epoch of the controller's request, if it has one.
    pub(super) fn delete_replica(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        id: TopicPartition,
        leader_epoch: Option<i32>,
    ) {
        self.remove_fetcher(id);
        self.backlogs.set(ctx, id, None);
        if let Some(mut partition) = self.partitions.remove(id) {
            // `DelayedProduce` looks the partition up again (`getPartitionOrError`).
            if !cache.contains(id) {
                partition.fail_waiters(ctx, &mut self.shared, ErrorCode::UnknownTopicOrPartition);
            }
            partition.step_down(ctx, &mut self.shared);
            let bytes = partition.log.restart_at(0);
            ctx.free(bytes + new_log_bytes(ctx.disk.block) - partition.log.files.index_room());
            self.shared.storage.forget_log(id, partition.dir, self.shared.defects.has(Defect::HwSurvivesTopic));
            ctx.observe(Observation::LogDeleted { partition: id, topic_id: partition.topic_id });
        }
        self.notify_coordinator(id.topic, CoordinatorEvent::Resigned { partition: id.partition, leader_epoch });
    }
}
