//! Service metrics. They are not invariants, but a scenario's expectations
//! can set limits on them.

use faultline_types::time::{Instant, Span};

use crate::config::CheckerConfig;
use crate::views::store::StoreSummary;

/// Metrics of a run, excluding the warm-up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceLevels {
    /// Number of partitions, including those of internal topics.
    pub partitions: u64,
    /// Partitions that producers write to.
    pub written: u64,
    /// S-DETECT: time from the first fault to the first reaction; `None` without a fault or a reaction.
    pub detect: Option<Span>,
    /// S-FAILOVER-TIME: number of leader changes after which the partition accepted writes again.
    pub failovers: u64,
    /// Number of leader changes after which the partition never accepted writes again.
    pub never_recovered: u64,
    /// Median failover time: from the last acknowledgement before a leader change to the first one after it.
    pub failover_p50: Span,
    /// 99th percentile of the failover time.
    pub failover_p99: Span,
    /// Maximum failover time.
    pub failover_max: Span,
    /// S-UNAVAILABILITY: the highest total unavailability of any partition. A gap between acknowledgements counts if it
    /// is much longer than the send interval and the producers have not stopped.
    pub unavailable_max: Span,
    /// Unavailability summed over all partitions.
    pub unavailable_sum: Span,
    /// S-REPL-LAG: the longest time from a leader's append of a record until a follower appended it.
    pub replication_lag: Span,
    /// S-UNDER-REPLICATED: time with an ISR smaller than the replication factor, summed over partitions.
    pub under_replicated: Span,
    /// Time with an ISR below `min.insync.replicas`, summed over partitions.
    pub under_min_isr: Span,
    /// S-STALE-READ: the longest time from a record's acknowledgement until a running consumer or group read it.
    pub stale_read_max: Span,
    /// 99th percentile of that time, over polls.
    pub stale_read_p99: Span,
}

#[derive(Clone, Copy, Debug, Default)]
struct Partition {
    /// Whether producers write to it.
    written: bool,
    /// The last acknowledgement.
    acknowledged: Option<Instant>,
    unavailable: Span,
    /// The last acknowledgement before a leader change, until the new leader acknowledges a write.
    changed: Option<Instant>,
    /// Whether the new leader has taken over.
    acting: bool,
    /// Whether it gets records at a fixed interval from the start, so that any long gap is an outage.
    is_regular: bool,
    /// Time of the first send after the last acknowledgement.
    waiting: Option<Instant>,
    /// Whether its topic was deleted.
    is_deleted: bool,
}

/// Collects the service metrics.
#[derive(Clone, Debug)]
pub(super) struct Service {
    start: Instant,
    /// Longest gap between acknowledgements that does not count as unavailability.
    limit: Span,
    partitions: Vec<Partition>,
    /// Time of the first send.
    begun: Option<Instant>,
    /// The time at which the producers stopped.
    stopped: Option<Instant>,
    failovers: Vec<Span>,
    first_fault: Option<Instant>,
    detect: Option<Span>,
    replication_lag: Span,
    /// Numbers of under-replicated and under-min-ISR partitions, and the time up to which they are accounted for.
    counted: (u64, u64, Instant),
    under_replicated: Span,
    under_min_isr: Span,
}

impl Service {
    /// Creates a collector that measures from the end of the warm-up.
    pub(super) fn new(config: &CheckerConfig) -> Self {
        let start = config.start;
        let partitions = config.partitions.iter().map(|it| config.is_written_regularly(it.partition.topic));
        Self {
            start,
            limit: config.produce_interval.map_or(Span::MAX, |interval| interval * INTERVALS),
            partitions: partitions
                .map(|written| Partition { written, is_regular: written, ..Partition::default() })
                .collect(),
            begun: None,
            stopped: None,
            failovers: Vec::new(),
            first_fault: None,
            detect: None,
            replication_lag: Span::ZERO,
            counted: (0, 0, start),
            under_replicated: Span::ZERO,
            under_min_isr: Span::ZERO,
        }
    }

    pub(super) fn add_partition(&mut self) {
        self.partitions.push(Partition::default());
    }

    /// Records the deletion of a partition. Later gaps are not outages.
    pub(super) fn on_deleted(&mut self, partition: usize, at: Instant) {
        let before = self.partitions[partition];
        let unavailable = before.unavailable + self.silence(&before, at);
        self.partitions[partition] = Partition { unavailable, is_deleted: true, ..Partition::default() };
    }

    /// Records a send. Time before the first send is not an outage.
    pub(super) fn on_send(&mut self, partition: Option<usize>, at: Instant) {
        self.begun.get_or_insert(at);
        if let Some(partition) = partition.map(|index| &mut self.partitions[index]).filter(|it| !it.is_deleted) {
            partition.written = true;
            partition.waiting.get_or_insert(at);
        }
    }

    /// Records an acknowledgement.
    pub(super) fn on_ack(&mut self, partition: usize, at: Instant) {
        let silence = self.silence(&self.partitions[partition], at);
        let partition = &mut self.partitions[partition];
        (partition.acknowledged, partition.waiting) = (Some(at), None);
        if at < self.start {
            return;
        }
        partition.unavailable += silence;
        if partition.acting
            && let Some(before) = partition.changed.take()
        {
            self.failovers.push(at - before);
        }
    }

    /// Records that the producers stopped. Later gaps are not outages.
    pub(super) fn producers_stop(&mut self, at: Instant) {
        self.stopped.get_or_insert(at);
    }

    /// Returns the time since the partition's last acknowledgement, or zero if such a gap is normal for the workload.
    fn silence(&self, partition: &Partition, now: Instant) -> Span {
        let Some(begun) = self.begun else { return Span::ZERO };
        let until = self.stopped.map_or(now, |stopped| stopped.min(now));
        let since = if partition.is_regular { partition.acknowledged.or(Some(begun)) } else { partition.waiting };
        let gap = since.map_or(Span::ZERO, |since| until.since(since.max(self.start)));
        if partition.written && gap > self.limit { gap } else { Span::ZERO }
    }

    /// Records a change of a partition's stored leader.
    pub(super) fn on_leader_change(&mut self, partition: usize, at: Instant) {
        if at >= self.start {
            let partition = &mut self.partitions[partition];
            partition.changed = partition.changed.or(if partition.is_regular {
                partition.acknowledged
            } else {
                partition.written.then_some(at)
            });
            partition.acting = false;
        }
    }

    /// Records that a new leader took over.
    pub(super) fn on_leader_begin(&mut self, partition: usize) {
        self.partitions[partition].acting = true;
    }

    /// Records that a follower replicated a record that its leader appended at `appended`.
    pub(super) fn on_replicated(&mut self, appended: Instant, at: Instant) {
        if appended >= self.start {
            self.replication_lag = self.replication_lag.max(at - appended);
        }
    }

    /// Records the start of a fault.
    pub(super) fn on_fault(&mut self, at: Instant) {
        self.first_fault.get_or_insert(at);
    }

    /// Records a reaction to a fault: a session expires, an ISR changes, or a leader or server steps down.
    pub(super) fn on_reaction(&mut self, at: Instant) {
        if let Some(first) = self.first_fault {
            self.detect.get_or_insert(at - first);
        }
    }

    /// Updates the partition counts after a stored state changed.
    pub(super) fn on_store(&mut self, store: &StoreSummary, at: Instant) {
        self.count_to(at);
        (self.counted.0, self.counted.1) = (store.under_replicated, store.under_min_isr);
    }

    /// Returns the metrics up to `now`. J-REALTIME-LAG measures the stale reads.
    pub(super) fn levels(&self, now: Instant, stale_read_max: Span, stale_read_p99: Span) -> ServiceLevels {
        let mut counted = self.clone();
        counted.count_to(now);
        counted.failovers.sort_unstable();
        let rank = |percent: usize| counted.failovers.get((counted.failovers.len() * percent).div_ceil(100).max(1) - 1);
        let unavailable = |partition: &Partition| partition.unavailable + self.silence(partition, now);
        // A leader change just before the end has not caused an outage yet.
        let is_lost = |partition: &&Partition| partition.changed.is_some() && self.silence(partition, now) > Span::ZERO;
        ServiceLevels {
            partitions: self.partitions.iter().filter(|partition| !partition.is_deleted).count() as u64,
            written: self.partitions.iter().filter(|partition| partition.written).count() as u64,
            detect: self.detect,
            failovers: self.failovers.len() as u64,
            never_recovered: self.partitions.iter().filter(is_lost).count() as u64,
            failover_p50: rank(50).copied().unwrap_or(Span::ZERO),
            failover_p99: rank(99).copied().unwrap_or(Span::ZERO),
            failover_max: rank(100).copied().unwrap_or(Span::ZERO),
            unavailable_max: self.partitions.iter().map(unavailable).max().unwrap_or(Span::ZERO),
            unavailable_sum: self.partitions.iter().map(unavailable).fold(Span::ZERO, |sum, it| sum + it),
            replication_lag: self.replication_lag,
            under_replicated: counted.under_replicated,
            under_min_isr: counted.under_min_isr,
            stale_read_max,
            stale_read_p99,
        }
    }

    fn count_to(&mut self, at: Instant) {
        let (under_replicated, under_min_isr, since) = self.counted;
        let passed = at.since(since);
        self.under_replicated += passed * under_replicated;
        self.under_min_isr += passed * under_min_isr;
        self.counted.2 = since.max(at);
    }
}

const INTERVALS: u64 = 3; // As for L-PRODUCE: one send may hit a leader change, and a batch may linger.

#[test]
fn metrics_cover_the_run_up_to_the_given_time() {
    use faultline_types::id::{Topic, TopicPartition};

    let at = |s| Instant::ZERO + Span::from_secs(s);
    let config = super::tests::history::checker_config();
    let written = |partition| super::PartitionInfo { partition, replication_factor: 3 };
    let topic = |topic| TopicPartition { topic, partition: 0 };
    let partitions = [Topic(0), Topic(1), Topic::CONSUMER_OFFSETS].map(topic).map(written);
    let interval = Some(Span::from_secs(1));
    let config = CheckerConfig { partitions: partitions.into(), start: at(10), produce_interval: interval, ..config };
    let mut service = Service::new(&config);
    assert_eq!(service.levels(at(20), Span::ZERO, Span::ZERO).unavailable_sum, Span::ZERO, "nothing was sent yet");
    service.on_send(Some(0), at(9));
    [9, 11, 13].iter().for_each(|s| service.on_ack(0, at(*s)));
    service.on_reaction(at(13));
    service.on_fault(at(14));
    service.on_reaction(at(16));
    service.on_reaction(at(17));
    service.on_leader_change(0, at(17));
    service.on_ack(0, at(18)); // Still from the old leader.
    service.on_leader_begin(0);
    service.on_ack(0, at(23));
    service.on_replicated(at(9), at(30));
    service.on_replicated(at(20), at(22));
    let store = StoreSummary { under_replicated: 2, under_min_isr: 1, ..StoreSummary::default() };
    service.on_store(&store, at(20));
    service.on_store(&StoreSummary::default(), at(24));
    let seconds = |span: Span| span.as_ms() / 1_000;
    let levels = service.levels(at(25), Span::ZERO, Span::ZERO);
    assert_eq!(levels.detect.map(seconds), Some(2));
    assert_eq!((levels.failovers, levels.never_recovered, seconds(levels.failover_p50)), (1, 0, 10));
    // Partition 0 had gaps from 13 to 18 and from 18 to 23; partition 1 never acknowledged.
    assert_eq!((seconds(levels.unavailable_max), seconds(levels.unavailable_sum)), (15, 25));
    assert_eq!((seconds(levels.under_replicated), seconds(levels.under_min_isr)), (8, 4));
    assert_eq!(seconds(levels.replication_lag), 2);

    // The producers stop at 25, so later gaps do not count.
    service.producers_stop(at(25));
    service.on_ack(0, at(60));
    service.on_leader_change(0, at(61));
    let levels = service.levels(at(90), Span::ZERO, Span::ZERO);
    assert_eq!((seconds(levels.unavailable_max), seconds(levels.unavailable_sum)), (15, 25));
    assert_eq!(levels.never_recovered, 0);
}
