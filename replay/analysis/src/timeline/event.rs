//! Events of the timeline, as data. `wording` turns them into text.

use std::sync::Arc;

use faultline_types::id::{BrokerId, FaultId, Group, ProcessId, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::time::Span;
use serde::Serialize;

use super::errors::Errors;
use crate::impact::CauseId;

/// One or more related observations. Spans are in nanoseconds in JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum Event {
    /// A single `observation` of `process`.
    Observed { process: ProcessId, observation: Observation },
    /// These `faults` ended.
    FaultsEnded { faults: Vec<FaultId> },
    /// The same `change` happened to several `processes`.
    Processes { change: ProcessChange, processes: Vec<ProcessId> },
    /// The controller `fenced` or unfenced `brokers`.
    Fencing { fenced: bool, brokers: Vec<BrokerId> },
    /// ZooKeeper's `leader` expired so many `sessions`; `owners` are those that are known.
    SessionsExpiring { leader: ProcessId, sessions: usize, owners: Vec<ProcessId> },
    /// ZooKeeper's `leader` stepped down or died.
    ZooKeeperLeaderLost { leader: ProcessId },
    /// A ZooKeeper `client` wrote again `after` a gap.
    ZooKeeperWritesResumed { client: ProcessId, after: Span },
    /// The set of `active` controllers changed; `elected` is the winner and epoch of an election at the same instant.
    Controllers { active: Vec<ProcessId>, elected: Option<(ProcessId, i32)> },
    /// The `voters` of the metadata quorum changed.
    Voters { voters: Vec<BrokerId> },
    /// `brokers` rejected so many `requests` of a stale `controller` with this `epoch`.
    StaleRequests { brokers: Vec<ProcessId>, requests: u64, controller: BrokerId, epoch: i32 },
    /// No metadata was committed for `duration`, with so many `failed_elections`.
    MetadataStalled { duration: Span, failed_elections: u64 },
    /// `brokers` changed so many `partitions`; `first` and `change` describe the first one.
    Partitions { change: PartitionChange, first: TopicPartition, partitions: usize, brokers: Vec<ProcessId> },
    /// Acknowledged `records` of so many `partitions`, starting with `first`, are missing at the leader.
    RecordsMissing { how: Missing, records: u64, first: TopicPartition, partitions: usize },
    /// Sends of a `producer` failed with these `errors`; `indeterminate` ones may be in the log.
    SendsFailed { producer: ProcessId, indeterminate: bool, errors: Errors },
    /// Each of these `producers` could not write to so many `partitions` out `of` all, for up to `longest`.
    WritesStalled { producers: Vec<ProcessId>, partitions: usize, of: usize, longest: Span },
    /// The stalls ended, and writes `resumed` everywhere or did not.
    StallsEnded { resumed: bool },
    /// No producer was running for `duration`.
    NoProducer { duration: Span },
    /// A `change` of a consumer `group`.
    Group { group: Group, change: GroupChange },
    /// A `reader` skipped `records` of so many `partitions` for this `cause`.
    RecordsSkipped { reader: String, records: u64, partitions: usize, cause: CauseId },
    /// A `mirror` lagged by up to `records` and `age`.
    MirrorLagging { mirror: String, records: u64, age: Span },
    /// A `mirror` caught up `after` lagging.
    MirrorCaughtUp { mirror: String, after: Span },
    /// A cause with this `id` and `text` began to apply.
    Cause { id: CauseId, text: Arc<str> },
    /// The previous so many `lines` repeated so many `times`.
    Repeated { lines: usize, times: usize },
}

/// A change of a process's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ProcessChange {
    /// `kill -9`.
    Killed,
    /// `kill -9`, with loss of unflushed data.
    KilledWithLoss,
    /// Its host lost power.
    PowerLoss,
    /// Its host lost power, with loss of unflushed data.
    PowerLossWithLoss,
    /// It was killed and its disk is gone.
    DiskLost,
    /// It restarted.
    Restarted,
    /// A broker registered.
    Registered,
    /// A ZooKeeper server started an election.
    Looking,
    /// A ZooKeeper server follows a leader.
    Following,
    /// A ZooKeeper client connected.
    Connected,
    /// A ZooKeeper client was disconnected.
    Disconnected,
    /// A ZooKeeper client learned that its session had expired.
    SessionExpired,
}

/// A change of a partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum PartitionChange {
    /// Leadership moved `from` one broker `to` another.
    LeaderMoved { from: ProcessId, to: ProcessId },
    /// The ISR shrank to `isr`.
    IsrShrunk { isr: Arc<[BrokerId]> },
    /// The ISR expanded to `isr`.
    IsrExpanded { isr: Arc<[BrokerId]> },
    /// A follower truncated its log `from` one offset `to` another.
    Truncated { from: u64, to: u64 },
    /// A log that had ended at `from` ended at `to` after a restart.
    UnflushedLost { from: u64, to: u64 },
}

/// The way in which acknowledged records went missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Missing {
    /// This broker became leader without them.
    NewLeader(ProcessId),
    /// This stale leader acknowledged them after it had been replaced.
    StaleLeader(ProcessId),
    /// The acknowledgement arrived after its sender had been replaced.
    Late,
}

/// A change of a consumer group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum GroupChange {
    /// Its `coordinator` died or moved.
    CoordinatorLost { coordinator: ProcessId },
    /// Offset commits failed with these `errors`.
    CommitsFailed { errors: Errors },
    /// A commit succeeded `after` failures.
    CommitsResumed { after: Span },
    /// Its lag grew to so many `records`.
    Lagging { records: u64 },
    /// Its lag ended `after` this time; it `skipped` records, or read them all.
    LagEnded { after: Span, skipped: bool },
    /// It was still lagging at the end of the run, `after` this time.
    StillLagging { after: Span },
}
