//! The path of one record through the cluster: sent, replicated, acknowledged, and then delivered, lost or skipped.

use faultline_scenario::deployment::Deployment;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition, ValueId};
use faultline_types::observation::{Observation, Observed, ReplicaRole, TruncateReason};
use faultline_types::options::OptionValue;
use faultline_types::time::Instant;

use super::about;
use super::errors::error_name;
use super::topics::TopicNames;
use crate::impact::{CauseId, Impact};

/// A record that shows the worst effect of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Affected {
    cluster: ClusterId,
    /// Its partition.
    pub partition: TopicPartition,
    which: Which,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Which {
    Lost(ValueId),
    SkippedAt(u64),
    /// The oldest record that this producer had pending at this time or, if there was none, the next record that it
    /// sent.
    Stalled(ProcessId, Instant),
}

impl Affected {
    /// Returns a lost record, or else a skipped record, or else the first record of the longest stall; `None` if there
    /// is none of these.
    pub fn worst(impact: &Impact, deployment: &Deployment) -> Option<Self> {
        let first_cause: Option<CauseId> = impact.causes.first().map(|cause| cause.id);
        let loss = impact
            .losses
            .iter()
            .max_by_key(|loss| (first_cause.is_some_and(|id| loss.causes.contains(&id)), loss.records));
        let lost =
            loss.map(|it| Self { cluster: it.cluster, partition: it.partition, which: Which::Lost(it.first.value) });
        let skip = impact.skips.iter().max_by_key(|skip| skip.records);
        let skipped =
            skip.map(|it| Self { cluster: it.cluster, partition: it.partition, which: Which::SkippedAt(it.offset) });
        let stalled = impact.worst_stall().and_then(|it| {
            let cluster = deployment.process(it.producer)?.cluster;
            Some(Self { cluster, partition: it.partition, which: Which::Stalled(it.producer, it.from) })
        });
        lost.or(skipped).or(stalled)
    }

    /// Returns the name of its partition.
    pub fn partition_name(&self, topics: &TopicNames) -> String {
        topics.in_cluster(self.cluster).partition(self.partition)
    }

    /// `lost`, `skipped` or `stalled`.
    pub fn fate(&self) -> &'static str {
        match self.which {
            Which::Lost(_) => "lost",
            Which::SkippedAt(_) => "skipped",
            Which::Stalled(..) => "stalled",
        }
    }
}

/// Collects the observations of an affected record's partition while the run is repeated.
#[derive(Clone, Debug)]
pub struct Tracer<'a> {
    record: Affected,
    deployment: &'a Deployment,
    topics: TopicNames,
    seen: Vec<Observed>,
}

/// The steps of a record, each with its time and process.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// Time, process and text of each step.
    pub steps: Vec<(Instant, ProcessId, String)>,
    /// Replicas that never received the record.
    pub never_replicated: Vec<ProcessId>,
}

impl<'a> Tracer<'a> {
    /// A tracer before the first observation.
    pub fn new(record: Affected, deployment: &'a Deployment) -> Self {
        Self { record, deployment, topics: TopicNames::default(), seen: Vec::new() }
    }

    /// Supplies the names of topics.
    #[must_use]
    pub fn with_topics(self, topics: TopicNames) -> Self {
        Self { topics, ..self }
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        let (Observation::Send { partition, .. }
        | Observation::SendOk { partition, .. }
        | Observation::SendFail { partition, .. }
        | Observation::SendUnknown { partition, .. }
        | Observation::Append { partition, .. }
        | Observation::Truncate { partition, .. }
        | Observation::LogLoaded { partition, .. }
        | Observation::LogStart { partition, .. }
        | Observation::LogDeleted { partition, .. }
        | Observation::LeaderBegin { partition, .. }
        | Observation::Poll { partition, .. }
        | Observation::FirstPosition { partition, .. }
        | Observation::PositionReset { partition, .. }) = seen.what
        else {
            return;
        };
        let cluster = self.deployment.process(seen.process).map(|process| process.cluster);
        if partition == self.record.partition && cluster == Some(self.record.cluster) {
            self.seen.push(seen.clone());
        }
    }

    fn value(&self) -> Option<ValueId> {
        match self.record.which {
            Which::Lost(value) => Some(value),
            Which::SkippedAt(offset) => self.seen.iter().rev().find_map(|seen| match &seen.what {
                Observation::Append { base_offset, values, .. } => {
                    values.get(offset.checked_sub(*base_offset)? as usize).copied()
                }
                _ => None,
            }),
            Which::Stalled(producer, from) => {
                let own = || self.seen.iter().filter(|seen| seen.process == producer);
                let done = own().filter(|seen| seen.at <= from).filter_map(|seen| match seen.what {
                    Observation::SendOk { value, .. }
                    | Observation::SendFail { value, .. }
                    | Observation::SendUnknown { value, .. } => Some(value),
                    _ => None,
                });
                let done: ChunkedSet<ValueId> = done.collect();
                own().find_map(|seen| match seen.what {
                    Observation::Send { value, .. } if !done.contains(&value) => Some(value),
                    _ => None,
                })
            }
        }
    }

    /// The steps of the record; empty if it was not observed.
    pub fn finish(self) -> Trace {
        let Some(value) = self.value() else { return Trace::default() };
        let mut path = Path {
            value,
            partition: self.record.partition_name(&self.topics),
            is_skipped: matches!(self.record.which, Which::SkippedAt(_)),
            ..Path::default()
        };
        let mut steps = Vec::new();
        for seen in &self.seen {
            steps.extend(path.step(seen).map(|text| (seen.at, seen.process, text)));
            let has_arrived = path.is_acknowledged && path.replicas.is_subset(&path.received);
            if has_arrived && matches!(self.record.which, Which::Stalled(..)) {
                break;
            }
        }
        Trace { steps, never_replicated: path.replicas.difference(&path.received).copied().collect() }
    }
}

/// The state of a record so far.
#[derive(Default)]
struct Path {
    value: ValueId,
    partition: String,
    is_skipped: bool,
    is_sent: bool,
    is_acknowledged: bool,
    replicas: ChunkedSet<ProcessId>,
    received: ChunkedSet<ProcessId>,
    /// Replicas that hold the record, with its offset.
    holders: ChunkedMap<ProcessId, u64>,
    offset: Option<u64>,
    leader: Option<ProcessId>,
    /// Consumers that have read the record or moved past it.
    readers: ChunkedSet<ProcessId>,
}

impl Path {
    /// Returns the phrase that describes an observation, if the observation concerns the record.
    fn step(&mut self, seen: &Observed) -> Option<String> {
        let process = seen.process;
        let held_at = self.holders.get(&process).copied();
        match &seen.what {
            Observation::Send { value, acks, .. } if *value == self.value => {
                self.is_sent = true;
                Some(format!("sends the record to {} with acks={}", self.partition, acks.show()))
            }
            Observation::SendOk { value, latency, .. } if *value == self.value => {
                self.is_acknowledged = true;
                let copies = format!("{} of {} replicas", self.holders.len(), self.replicas.len());
                Some(format!("reports success after {}; the record is on {copies}", about(*latency)))
            }
            Observation::SendFail { value, error, .. } | Observation::SendUnknown { value, error, .. }
                if *value == self.value =>
            {
                Some(format!("fails the send with {}", error_name(*error)))
            }
            Observation::Append { base_offset, values, role, .. } => {
                self.replicas.insert(process);
                let offset = base_offset + values.iter().position(|value| *value == self.value)? as u64;
                self.holders.insert(process, offset);
                self.received.insert(process);
                self.offset = Some(offset);
                Some(match role {
                    ReplicaRole::Leader => format!("appends it at offset {offset} as leader"),
                    ReplicaRole::Follower => "replicates it".to_owned(),
                })
            }
            Observation::Truncate { to: end, .. } | Observation::LogLoaded { leo: end, .. } if held_at? >= *end => {
                self.holders.remove(&process);
                let how = match seen.what {
                    Observation::Truncate { reason, .. } if reason != TruncateReason::Recovery => {
                        "truncates its log to follow the leader"
                    }
                    _ => "restarts without it, since it was not on disk",
                };
                Some(format!(
                    "{how}: {}",
                    if self.holders.is_empty() { "the last copy is gone" } else { "its copy is gone" }
                ))
            }
            Observation::LogDeleted { .. } => {
                self.replicas.remove(&process);
                self.holders.remove(&process)?;
                let copy = if self.holders.is_empty() { "the last copy" } else { "its copy" };
                Some(format!("deletes its log: {copy} is gone"))
            }
            Observation::LogStart { log_start, .. } if self.is_skipped && held_at? < *log_start => {
                self.holders.remove(&process);
                Some("deletes it by retention".to_owned())
            }
            Observation::LeaderBegin { leader_epoch, .. } => {
                let has_moved = self.leader.replace(process) != Some(process);
                let is_open = self.is_sent && (!self.is_acknowledged || !self.holders.is_empty());
                let with = if held_at.is_some() { "with" } else { "without" };
                (has_moved && is_open).then(|| format!("becomes leader (epoch {leader_epoch}) {with} the record"))
            }
            Observation::Poll { values, .. } if values.contains(&self.value) => {
                self.readers.insert(process).then(|| "reads it".to_owned())
            }
            Observation::FirstPosition { offset: to, .. } | Observation::PositionReset { to, .. }
                if self.is_skipped && self.offset? < *to =>
            {
                self.readers
                    .insert(process)
                    .then(|| format!("resets its position to offset {to}, past the unread record"))
            }
            _ => None,
        }
    }
}
