//! The impact of a run on clients, and its causes. Every report renders this data and measures nothing itself.
//!
//! A [`Recorder`] reads observations only, so it serves simulated runs and real hosts alike. All figures count from the
//! end of the warm-up. `docs/reference/verdicts.md` defines them for users.

mod acknowledged;
mod applications;
mod batching;
mod blocked;
pub mod bounds;
mod by_client;
mod cause;
mod clients;
mod commitment;
mod commits;
pub mod consumption;
mod control;
mod crash_loop;
mod diagnosis;
mod downstream_loss;
mod early_deletion;
mod faults;
mod flap;
mod followers;
mod halts;
mod handover;
pub mod harm;
mod kind;
mod libraries;
mod loss;
mod migration;
mod mirrors;
mod obstacle;
pub mod open;
mod operations;
pub mod parts;
mod reads;
mod recorder;
pub mod records;
mod retention;
pub mod rto;
pub mod served;
pub mod sizes;
pub mod slow;
mod stall;
mod state;
pub(crate) mod steps;
pub mod supervisor;
mod timeouts;
mod transactions;
mod wording;
pub(crate) mod writes;

use faultline_types::id::{ClusterId, Group, ProcessId, TopicPartition};
use faultline_types::observation::StepOutcome;
use faultline_types::time::{Instant, Span};
use serde::Serialize;

pub use applications::{ClientImpact, OffsetRange, RequestErrors};
#[doc(hidden)]
pub use cause::description as cause_description;
pub use cause::{Cause, CauseId, Symptom};
pub use diagnosis::Relief;
pub use downstream_loss::Survival;
pub use kind::CauseKind;
pub use recorder::{
    Assessment, Recorder, assess, deleted_early, describe_faults, stop_diagnosing, supervisor_troubles, untested_faults,
};
pub use retention::shortest_retention;
pub use steps::StepResult;
pub use transactions::{
    Ending, Explanation, FailedTransaction, FatalError, LsoStall, TransactionCounts, TransactionImpact,
    TransactionTrace, TransactionWait,
};
pub use wording::REASSIGN;
pub use writes::{Stalled, by_producer};

use crate::timeline::errors::Errors;
use crate::timeline::metrics::Summary;

/// Shortest wait that counts as a stall. A healthy cluster acknowledges and delivers records in less time.
pub const STALL: Span = Span::from_secs(1);

/// Impact of one run, over all its clusters.
#[derive(Clone, Debug)]
pub struct Impact {
    /// Counters and latencies of all clusters together.
    pub summary: Summary,
    /// The same per cluster; empty if the run has one unnamed cluster.
    pub clusters: Vec<Summary>,
    /// Write stalls of at least [`STALL`], by start time.
    pub write_stalls: Vec<WriteStall>,
    /// Periods in which an application had no running producer, by start time.
    pub no_producer: Vec<NoProducer>,
    /// Producers that were blocked in `send()` for a total of at least [`STALL`].
    pub blocked_producers: Vec<BlockedProducer>,
    /// Producers and consumers that were down or paused, by start time.
    pub client_downtime: Vec<Downtime>,
    /// Share of records acknowledged within 1 s, in parts per million; `None` without producers. A record counts as
    /// unacknowledged if it was due while no producer was running, or while its producer was blocked in `send()`.
    pub availability_ppm: Option<u64>,
    /// Sends that definitely failed, by error.
    pub rejected_sends: Errors,
    /// Sends that failed but may be in the log, by error.
    pub indeterminate_sends: Errors,
    /// Acknowledged records that are gone, per partition and cause.
    pub losses: Vec<RecordLoss>,
    /// Extra copies of records in the final logs.
    pub duplicates: u64,
    /// Read stalls of at least [`STALL`], by start time.
    pub read_stalls: Vec<ReadStall>,
    /// Records that were delivered to a group or consumer at offsets that it had already passed.
    pub reread_records: u64,
    /// Records that a reader moved past without receiving them.
    pub skips: Vec<Skip>,
    /// Rebalances that were abandoned before the group became stable.
    pub failed_rebalances: u64,
    /// Elections of the metadata quorum or the ZooKeeper ensemble that produced no leader.
    pub failed_elections: u64,
    /// Periods in which no metadata could be committed, by start time.
    pub metadata_stalls: Vec<MetadataStall>,
    /// Total time with no active controller, in the worst cluster.
    pub no_controller: Span,
    /// Total time with more than one active controller, in the worst cluster.
    pub split_brain: Span,
    /// Whether stale controllers were fenced; `None` without split brain, or if the observations cannot show it.
    pub stale_controller_fenced: Option<bool>,
    /// Replication health of the workload's partitions, by [`ClusterId`].
    pub replication: Vec<Replication>,
    /// Number of partitions that producers write to, by [`ClusterId`]. It includes those that steps added.
    pub partitions: Vec<usize>,
    /// The operator's steps and their results, in the order of the schedule.
    pub steps: Vec<StepResult>,
    /// Whether the run had a fault other than a step.
    pub has_faults: bool,
    /// Partitions that an effect of a step kept offline or under-replicated until the end of the run.
    pub impaired_partitions: u64,
    /// Reassignments that were still in progress at the end of the run.
    pub open_reassignments: u64,
    /// The real clients of a `sim serve` session, in order of appearance.
    pub applications: Vec<ClientImpact>,
    /// The results, stalls and errors of transactions.
    pub transactions: TransactionImpact,
    /// Causes of all of the above, the most severe first.
    pub causes: Vec<Cause>,
}

/// A period in which a producer had an unacknowledged record for a partition and received no acknowledgement from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WriteStall {
    /// The producer.
    pub producer: ProcessId,
    /// The partition, in the producer's cluster.
    pub partition: TopicPartition,
    /// Start.
    pub from: Instant,
    /// The next acknowledgement, or the moment at which the producer or the run stopped.
    pub until: Instant,
    /// Whether it ended with an acknowledgement.
    pub resumed: bool,
    /// Main causes, the longest-lasting first.
    pub causes: Vec<CauseId>,
}

/// A period in which no producer of an application was running. If a cluster is a standby, the producers of all
/// clusters form one application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct NoProducer {
    /// Cluster of the producer that stopped last.
    pub cluster: ClusterId,
    /// Start.
    pub from: Instant,
    /// The next start of a producer, or the end of the workload.
    pub until: Instant,
}

/// The calls of `send()` that blocked one producer for one reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BlockedProducer {
    /// The producer.
    pub producer: ProcessId,
    /// Whether they waited for `buffer.memory`; otherwise they waited for metadata.
    pub for_memory: bool,
    /// Start of the first call.
    pub from: Instant,
    /// Time spent in all of them.
    #[serde(rename = "total_ns")]
    pub total: Span,
    /// Calls that failed after `max.block.ms`.
    pub timed_out: u64,
    /// Records that were due while the producer was blocked, and were never passed to `send()`.
    pub unsent: u64,
}

/// A period in which a client was down or paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Downtime {
    /// The client.
    pub client: ProcessId,
    /// Start.
    pub from: Instant,
    /// Its restart, or the end of the workload.
    pub until: Instant,
}

/// Acknowledged records of one partition that were lost for one cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RecordLoss {
    /// The cluster.
    pub cluster: ClusterId,
    /// The partition.
    pub partition: TopicPartition,
    /// Number of records.
    pub records: u64,
    /// The causes. Each of them was necessary for the loss.
    pub causes: Vec<CauseId>,
    /// The first of the records.
    pub first: crate::checks::losses::Acknowledged,
}

/// Owner of a read position.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reader {
    /// A consumer group.
    Group(Group),
    /// A consumer with manually assigned partitions.
    Consumer(ProcessId),
}

/// A period in which an acknowledged record had waited at least [`STALL`] for delivery to a reader.
///
/// With a `delay` of zero, it is a period in which a group could not commit to its partition of `__consumer_offsets`,
/// or in which a MirrorMaker worker, the `consumer`, had not copied a record or translated a group's offsets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReadStall {
    /// The cluster.
    pub cluster: ClusterId,
    /// The group or consumer.
    pub reader: Reader,
    /// The consumer that read the partition last.
    pub consumer: ProcessId,
    /// The partition.
    pub partition: TopicPartition,
    /// Time at which the first delayed record was acknowledged, plus any wait of 1 s or more that the reader asked for.
    pub from: Instant,
    /// Time at which the last delayed record was delivered, or the end of the run.
    pub until: Instant,
    /// Longest time from acknowledgement to delivery within the period.
    pub delay: Span,
}

/// Records that are in the log below a reader's position and were never delivered to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Skip {
    /// The cluster.
    pub cluster: ClusterId,
    /// The group or consumer.
    pub reader: Reader,
    /// The partition.
    pub partition: TopicPartition,
    /// Moment at which the position moved past them.
    pub at: Instant,
    /// Offset of the first skipped record.
    pub offset: u64,
    /// Number of records.
    pub records: u64,
    /// The cause.
    pub cause: CauseId,
}

/// A period in which ZooKeeper had no leader, or in which the metadata quorum held elections and committed nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct MetadataStall {
    /// The cluster.
    pub cluster: ClusterId,
    /// Start.
    pub from: Instant,
    /// End.
    pub until: Instant,
    /// Elections that failed within it.
    pub failed_elections: u64,
}

/// Time that the workload's partitions spent with a small ISR.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Replication {
    /// Partitions that had an ISR below their replication factor.
    pub under_replicated: u64,
    /// Longest such period of one partition.
    pub under_replicated_max: Span,
    /// Partitions that had an ISR below `min.insync.replicas`.
    pub under_min_isr: u64,
    /// Longest such period of one partition.
    pub under_min_isr_max: Span,
}

impl WriteStall {
    /// Length of the stall.
    pub fn duration(&self) -> Span {
        self.until - self.from
    }
}

impl Impact {
    /// The longest write stall. Ties go to the earliest.
    pub fn worst_stall(&self) -> Option<&WriteStall> {
        self.write_stalls.iter().rev().max_by_key(|stall| stall.duration())
    }

    /// The longest period without a running producer.
    pub fn longest_without_producer(&self) -> Span {
        self.no_producer.iter().map(|period| period.until - period.from).max().unwrap_or_default()
    }

    /// The write outage: the longest stall of any producer and partition, the longest period without a running
    /// producer, or the longest time for which an application could not complete a transaction.
    pub fn write_outage(&self) -> Span {
        let stall = self.worst_stall().map_or(Span::ZERO, WriteStall::duration);
        stall.max(self.longest_without_producer()).max(self.transactions.longest_wait())
    }

    /// Sends that ended with an error, indeterminate ones included.
    pub fn failed_sends(&self) -> u64 {
        self.rejected_sends.count() + self.indeterminate_sends.count()
    }

    /// Acknowledged records that are gone.
    pub fn lost_records(&self) -> u64 {
        self.summary.lost.records
    }

    /// Skipped records, summed over readers.
    pub fn skipped_records(&self) -> u64 {
        self.skips.iter().map(|skip| skip.records).sum()
    }

    /// The read stall with the longest delay.
    pub fn worst_read_stall(&self) -> Option<&ReadStall> {
        self.read_stalls.iter().rev().filter(|stall| stall.delay > Span::ZERO).max_by_key(|stall| stall.delay)
    }

    /// The longest time from acknowledgement to delivery; zero if below [`STALL`].
    pub fn consumer_delay(&self) -> Span {
        self.worst_read_stall().map_or(Span::ZERO, |stall| stall.delay)
    }

    /// The read outage: the longest time for which a consumer or mirror could not read, commit, copy or checkpoint.
    pub fn read_outage(&self) -> Span {
        self.read_stalls.iter().map(consumption::outage_of).max().unwrap_or_default()
    }

    /// Number of steps that failed, timed out or were skipped.
    pub fn failed_steps(&self) -> u64 {
        self.steps.iter().filter(|step| step.outcome.is_some_and(|it| it != StepOutcome::Done)).count() as u64
    }

    /// The noun for the run's disturbances, in singular and plural: faults, steps or both. A `wait` is none.
    pub fn disturbances(&self) -> (&'static str, &'static str) {
        match (self.has_faults, self.steps.iter().all(|step| crate::timeline::metadata::is_wait(&step.kind))) {
            (_, true) => ("fault", "faults"),
            (false, false) => ("step", "steps"),
            (true, false) => ("fault or step", "faults and steps"),
        }
    }

    /// The longest period in which no metadata could be committed.
    pub fn longest_metadata_stall(&self) -> Span {
        self.metadata_stalls.iter().map(|stall| stall.until - stall.from).max().unwrap_or_default()
    }
}

impl Reader {
    /// Name for reports: `group orders`, `consumer-london-1`.
    pub fn name(&self, deployment: &faultline_scenario::deployment::Deployment) -> String {
        match self {
            Self::Group(group) => format!("group {group}"),
            Self::Consumer(consumer) => deployment.name(*consumer).to_owned(),
        }
    }
}
