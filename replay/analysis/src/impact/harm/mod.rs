//! The record of a run's harm: the partitions that were out of service, the clients that waited, and the records that
//! were lost.
//!
//! The record is measured from observations and the schedule alone. Nothing in this module may read a model's `Facts`, a diagnosis or a
//! cause, because a cause explains a harm and never decides whether there was one.

mod blocks;
mod cut_off;
mod faults;
mod impaired;
mod partitions;
mod periods;
mod stalls;
mod stranded;

use std::collections::BTreeSet;

use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::time::{Instant, Span};
use serde::Serialize;

pub(super) use self::faults::FaultLog;
pub(super) use self::impaired::is_left_impaired;
pub(super) use self::partitions::PartitionLog;
use self::stalls::ClusterNetwork;
pub use self::stalls::{ClientStall, OutsideOutage, SiteStalls, Waiting};
use super::open::{OpenOutages, WorkloadEnd};
use super::{Impact, Recorder};

/// The harm of one run, over all its clusters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Harm {
    /// The periods in which a partition was out of service, by start time. They include Kafka's own topics.
    pub outages: Vec<PartitionOutage>,
    /// Size of the smallest committed ISR among the users' partitions; `None` if no ISR was observed.
    pub smallest_isr: Option<usize>,
    /// Every write stall, wait for a transaction and read stall.
    pub stalls: Vec<ClientStall>,
    /// The longest period without a running producer.
    pub no_producer: Span,
    /// The longest stall of a write or a transaction, or [`Self::no_producer`] if that is longer.
    pub write_outage: Span,
    /// The longest stall of a read.
    pub read_outage: Span,
    /// The share of records that were acknowledged within 1 s, in parts per million; `None` if that is unknown.
    pub availability_ppm: Option<u64>,
    /// Sends that ended with an error, indeterminate ones included.
    pub failed_sends: u64,
    /// The time for which two controllers were active.
    pub split_brain: Span,
    /// The write outage outside the failed site; `None` if no record was sent.
    pub outside: Option<OutsideOutage>,
    /// Acknowledged records that are gone.
    pub lost_records: u64,
    /// Records that readers moved past without receiving them.
    pub skipped_records: u64,
    /// Records that readers received again.
    pub reread_records: u64,
    /// Extra copies of records in the final logs.
    pub duplicates: u64,
    /// The errors that made a client unusable.
    pub fatal_errors: Vec<ClientError>,
}

/// The way in which a partition is out of service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    /// Its leader is down or paused, or has resigned. Every failover begins like this.
    NoLeader,
    /// It has no leader, and every in-sync replica has gone down, so no failover can help.
    Offline,
    /// Its committed ISR is smaller than `min.insync.replicas`.
    BelowMinIsr,
}

/// A period in which one partition was in one [`Condition`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct PartitionOutage {
    /// The cluster.
    pub cluster: ClusterId,
    /// The partition.
    pub partition: TopicPartition,
    /// The condition.
    pub condition: Condition,
    /// Start, which is not before the end of the warm-up.
    pub from: Instant,
    /// End, or the end of the run.
    pub until: Instant,
    /// Whether the last replica that it could not spare was stopped or restarted on purpose.
    pub by_planned_stop: bool,
}

/// The size of all outages with one [`Condition`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Extent {
    /// Number of partitions that had one.
    pub partitions: u64,
    /// The longest.
    #[serde(rename = "longest_ns")]
    pub longest: Span,
    /// The most partitions that had one at the same time.
    pub most_at_once: u64,
}

/// An error after which an application must replace its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientError {
    /// The client.
    pub client: ProcessId,
    /// The time of the error.
    pub at: Instant,
    /// The error.
    pub error: ErrorCode,
    /// Whether the application stopped.
    pub stopped: bool,
}

/// The part of the record that must be read before [`assess`](super::assess) consumes the recorder.
#[derive(Debug)]
pub struct PendingHarm {
    outages: Vec<PartitionOutage>,
    smallest_isr: Option<usize>,
    networks: Vec<ClusterNetwork>,
    workload_end: Option<WorkloadEnd>,
}

impl PendingHarm {
    /// Reads the partitions and the network of a run that ends at `now`.
    pub fn of(recorder: &Recorder, now: Instant) -> Self {
        let mut outages = Vec::from_iter(recorder.states().flat_map(|state| state.service.outages(state, now)));
        outages.sort_by_key(|outage| (outage.from, outage.cluster, outage.partition, outage.condition));
        Self {
            outages,
            smallest_isr: recorder.states().filter_map(|state| state.service.smallest_isr()).min(),
            networks: recorder.states().map(|state| ClusterNetwork::of(state, now)).collect(),
            workload_end: WorkloadEnd::of(recorder),
        }
    }

    /// Completes the record with the clients' measurements.
    pub fn finish(self, impact: &Impact, open: OpenOutages) -> Harm {
        let open_at = self.workload_end.filter(|_| open.writes).map(|end| end.at);
        let (stalls, outside) = stalls::measure(self.networks, impact, open_at);
        let is_measured = impact.summary.counts.sent > 0 || outside.length > Span::ZERO;

        Harm {
            outages: self.outages,
            smallest_isr: self.smallest_isr,
            stalls,
            outside: if is_measured { Some(outside) } else { None },
            ..Harm::totals(impact)
        }
    }
}

impl PartitionOutage {
    /// Returns its length.
    pub fn duration(&self) -> Span {
        self.until - self.from
    }
}

impl Extent {
    /// Sums up outages that have the same condition.
    pub fn of<'a>(outages: impl IntoIterator<Item = &'a PartitionOutage>) -> Self {
        let mut extent = Self::default();
        let mut partitions = BTreeSet::new();
        let mut edges = Vec::new();
        for outage in outages {
            partitions.insert((outage.cluster, outage.partition));
            extent.longest = extent.longest.max(outage.duration());
            edges.extend([(outage.from, true), (outage.until, false)]);
        }
        extent.partitions = partitions.len() as u64;

        // An end sorts before a start at the same moment, so that successive outages do not count as simultaneous.
        edges.sort_unstable();
        let mut current = 0;
        for (_, begins) in edges {
            current = if begins { current + 1 } else { current - 1 };
            extent.most_at_once = extent.most_at_once.max(current);
        }
        extent
    }
}

impl Harm {
    /// Returns a record with only the totals and the clients' errors, which need nothing but the released measurements.
    pub fn totals(impact: &Impact) -> Self {
        let mut fatal_errors = Vec::new();
        for fatal in &impact.transactions.fatal_errors {
            let (client, at, error, stopped) = (fatal.producer, fatal.at, fatal.error, fatal.stopped);
            fatal_errors.push(ClientError { client, at, error, stopped });
        }

        Self {
            no_producer: impact.longest_without_producer(),
            write_outage: impact.write_outage(),
            read_outage: impact.read_outage(),
            availability_ppm: impact.availability_ppm,
            failed_sends: impact.failed_sends(),
            split_brain: impact.split_brain,
            lost_records: impact.lost_records(),
            skipped_records: impact.skipped_records(),
            reread_records: impact.reread_records,
            duplicates: impact.duplicates,
            fatal_errors,
            ..Self::default()
        }
    }

    /// Returns the extent of a condition among the users' partitions.
    pub fn extent(&self, condition: Condition) -> Extent {
        Extent::of(self.outages.iter().filter(|it| it.condition == condition && !it.partition.topic.is_internal()))
    }
}
