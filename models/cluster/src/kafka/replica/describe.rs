//! DescribeLogDirs and DescribeProducers.

use faultline_types::id::TopicPartition;
use faultline_types::kafka::tools::{ActiveProducer, LogDir};
use faultline_types::time::{Instant, Span};

use super::ReplicaManager;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::ErrorCode;
use crate::messages::Ctx;

impl ReplicaManager {
    /// `ReplicaManager.describeLogDirs`. All directories share the host's disk.
    pub(in crate::kafka) fn describe_log_dirs(&self, ctx: &Ctx<'_>) -> Vec<LogDir> {
        let online = self.shared.storage.dirs.online();
        let describe = |(dir, path): (u8, &String)| LogDir {
            path: path.clone(),
            is_online: online.contains(&dir),
            replicas: self.partitions.values().filter(|it| it.dir == dir).map(|it| (it.id, it.log.size())).collect(),
            total_bytes: ctx.disk.capacity,
            usable_bytes: ctx.disk.capacity.saturating_sub(ctx.disk.used),
        };
        (0..).zip(self.shared.config.log_dirs.paths()).map(describe).collect()
    }

    /// `ReplicaManager.activeProducerState`.
    ///
    /// # Errors
    /// This broker has no usable replica of the partition.
    pub(in crate::kafka) fn active_producers(
        &self,
        cache: &MetadataCache,
        id: TopicPartition,
        wall: Instant,
    ) -> Result<Vec<ActiveProducer>, ErrorCode> {
        let error =
            if cache.contains(id) { ErrorCode::NotLeaderOrFollower } else { ErrorCode::UnknownTopicOrPartition };
        let partition = self.partitions.get(id).ok_or_else(|| self.missing(id, error))?;
        let expiration = Span::from_ms(self.shared.config.producer_id_expiration_ms.into());
        let is_active =
            |it: &ActiveProducer| it.transaction_start.is_some() || wall.since(it.last_timestamp) < expiration;
        Ok(partition.log.producers().describe().filter(is_active).collect())
    }
}
