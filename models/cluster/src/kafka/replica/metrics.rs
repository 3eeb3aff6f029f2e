//! The metrics of `ReplicaManager` and of its fetchers.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::fingerprint::Unhashed;
use faultline_types::id::TopicPartition;

use super::ReplicaManager;
use crate::kafka::metrics::{Metric, Metrics};
use crate::messages::Ctx;

/// State behind the replica metrics.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct ReplicaMetrics {
    pub(super) metrics: Metrics,
    /// Whether a role or a committed ISR has changed since the metrics were last reported.
    pub(super) changed: bool,
    /// `FetcherLagStats`, omitting partitions with zero lag.
    lags: ChunkedMap<TopicPartition, u64>,
    /// `AbstractFetcherManager.failedPartitions`.
    failed: ChunkedSet<TopicPartition>,
    /// The gauges of the broker's hosted replicas.
    hosted: Unhashed<Vec<(Metric, u64)>>,
}

impl ReplicaMetrics {
    /// Records a follower's lag, in records behind the leader's high watermark.
    pub(super) fn lag(&mut self, partition: TopicPartition, lag: u64) {
        if lag > 0 {
            self.changed |= self.lags.insert(partition, lag) != Some(lag);
        } else if !self.lags.is_empty() {
            self.changed |= self.lags.remove(&partition).is_some();
        }
    }

    /// Records that a fetcher marked the partition as failed.
    pub(super) fn fetcher_failed(&mut self, partition: TopicPartition) {
        self.changed |= self.failed.insert(partition);
    }

    /// Records that the partition was removed from its fetcher.
    pub(super) fn fetcher_removed(&mut self, partition: TopicPartition) {
        self.lag(partition, 0);
        self.changed |= self.failed.remove(&partition);
    }
}

impl ReplicaManager {
    /// Sets the hosted replicas' share of a gauge.
    pub(crate) fn set_hosted_gauge(&mut self, metric: Metric, value: u64) {
        let metrics = &mut self.shared.metrics;
        metrics.hosted.0.retain(|(known, _)| *known != metric);
        metrics.hosted.0.push((metric, value));
        metrics.changed = true;
    }

    /// Counts an event of the hosted replicas in a meter.
    pub(crate) fn mark(&mut self, ctx: &mut Ctx<'_>, metric: Metric) {
        self.shared.metrics.metrics.mark(ctx, metric);
    }

    /// Reports the metrics that have changed. Call it after every input.
    pub fn report_metrics(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::take(&mut self.shared.metrics.changed) {
            return;
        }
        let [mut led, mut under_replicated, mut under_min, mut at_min] = [0; 4];
        for partition in self.partitions.values().filter(|partition| partition.is_leader()) {
            let replicas = partition.remotes.len() + 1;
            let in_sync = partition.isr.isr().len();
            // `effectiveMinIsr`.
            let effective_min_isr = replicas.min(partition.config(&self.shared).min_insync_replicas as usize);
            led += 1;
            under_replicated += u64::from(in_sync < partition.synchronous_count());
            under_min += u64::from(in_sync < effective_min_isr);
            at_min += u64::from(in_sync == effective_min_isr);
        }
        let ReplicaMetrics { metrics, lags, failed, hosted, .. } = &mut self.shared.metrics;
        // A replica without an assigned role is not in `allPartitions`.
        let known = self.partitions.values().filter(|partition| partition.leader_epoch >= 0).count() as u64;
        for (metric, value) in [
            (Metric::LeaderCount, led),
            (Metric::PartitionCount, known),
            (Metric::OfflineReplicaCount, self.offline.keys().count() as u64),
            (Metric::UnderReplicatedPartitions, under_replicated),
            (Metric::UnderMinIsrPartitionCount, under_min),
            (Metric::AtMinIsrPartitionCount, at_min),
            (Metric::MaxLag, lags.values().copied().max().unwrap_or(0)),
            (Metric::FailedPartitionsCount, failed.len() as u64),
        ] {
            let share = hosted.0.iter().find(|(known, _)| *known == metric).map_or(0, |(_, share)| *share);
            metrics.set(ctx, metric, if metric == Metric::MaxLag { value.max(share) } else { value + share });
        }
    }
}
