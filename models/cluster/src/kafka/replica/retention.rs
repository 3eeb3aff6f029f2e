//! Deletion of old segments (`LogManager.cleanupLogs`). Each replica deletes independently, up to its own high
//! watermark. A follower also adopts its leader's log start offset.

use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::partition::{Partition, Shared, Wake};
use super::segments::Retention;
use super::{ReplicaManager, ReplicaTimer};
use crate::messages::Ctx;

impl ReplicaManager {
    /// `kafka-log-retention`. Files are deleted immediately, not after `file.delete.delay.ms`.
    pub(super) fn delete_old_segments(&mut self, ctx: &mut Ctx<'_>) {
        // Internal topics are compacted.
        for partition in self.partitions.values_mut().filter(|partition| !partition.id.topic.is_internal()) {
            let retention = Retention::of(partition.config(&self.shared));
            if partition.delete_old_segments(ctx, &mut self.shared, retention) {
                self.fetchers.iter_mut().for_each(|(_, fetcher)| fetcher.touch(partition.id));
            }
        }
        let interval = self.shared.config.log_retention_check_interval_ms;
        self.schedule(ctx, Span::from_ms(interval.into()), ReplicaTimer::LogRetention);
    }
}

impl Partition {
    fn delete_old_segments(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared, retention: Retention) -> bool {
        let before = self.log.log_start();
        if let Some(bytes) = self.log.delete_old_segments(retention, ctx.wall) {
            ctx.free(bytes);
        }
        self.note_log_start(ctx, shared, before);
        self.log.log_start() > before
    }

    /// Reports the log start offset if it has advanced past `before`. Fetchers see it in their next response.
    pub(super) fn note_log_start(&mut self, ctx: &mut Ctx<'_>, shared: &mut Shared, before: u64) {
        let log_start = self.log.log_start();
        if log_start > before {
            ctx.observe(Observation::LogStart { partition: self.id, log_start });
            self.notify_sessions(&mut shared.sessions, Wake::Nobody);
        }
    }
}
