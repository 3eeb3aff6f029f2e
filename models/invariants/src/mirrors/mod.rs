//! Invariants on MirrorMaker 2: how records acknowledged at the source reach the target cluster. They observe the
//! source's producers and the clients of the flow's workers.
//!
//! Records are identified by source offset and never counted at the target, where duplicates would hide gaps.

pub(super) mod caught_up;
pub(super) mod checkpoint_safe;
mod checkpoint_tasks;
mod copies;
pub(super) mod duplicate_bound;
pub(super) mod lag_bounded;
mod logs;
pub(super) mod no_loop;
pub(super) mod no_loss;
pub(super) mod order;
pub(super) mod reread_bound;

use std::collections::VecDeque;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, Group, ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed, ReplicaRole};
use faultline_types::time::{Instant, Span};

use self::checkpoint_safe::Checkpoint;
use self::checkpoint_tasks::CheckpointTasks;
use self::copies::MirroredPartition;
pub use self::logs::observe_only_logs;
use self::reread_bound::{Flow, GroupPartition, Positions, UnreadSyncs};
use super::check_log::{CheckLog, Invariant, InvariantReport, Outcome, Permit};
use super::format;
use super::visibility::Visibility;
use crate::family::Family;
use crate::recovery::backlog::Backlog;

/// Description of a mirroring flow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MirrorInfo {
    /// The mirrored partitions, by their source names, in ascending order.
    pub partitions: Vec<TopicPartition>,
    /// Their remote partitions, in the same order.
    pub copies: Vec<TopicPartition>,
    /// The target cluster, set only if remote topics keep their source names. A record's value then identifies the
    /// cluster that it came from.
    pub keeps_names_in: Option<ClusterId>,
    /// Maximum number of acknowledged records missing at the target.
    pub most_records: Option<u64>,
    /// Maximum time that an acknowledged record may be missing at the target.
    pub longest: Option<Span>,
    /// `offset.lag.max`.
    pub lag_max: u64,
    /// Maximum time until a group's committed offset is translated.
    pub translated_within: Span,
    /// Time allowed after the last fault for workers to resume their tasks and catch up.
    pub recovery: Span,
    /// Invariants with known violations.
    pub known_breaches: Vec<Invariant>,
    /// End of the warm-up. Lag is measured from here.
    pub start: Instant,
}

/// Mirroring lag at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// Number of acknowledged records missing at the target.
    pub records: u64,
    /// Time since the oldest of them was acknowledged.
    pub age: Span,
}

/// Metrics of a mirroring flow.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MirrorFigures {
    /// Distinct records mirrored.
    pub copied: u64,
    /// Duplicates mirrored.
    pub duplicates: u64,
    /// Acknowledged records missing at the target at the end.
    pub missing: u64,
    /// The lag, sampled once a second after the warm-up.
    pub lag: Vec<(Instant, Lag)>,
    /// The source's heartbeats at the target.
    pub heartbeats: Heartbeats,
}

/// Arrival of heartbeats at the target. A running mirror sends one per second, even when there are no other records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Heartbeats {
    /// Time of the last heartbeat; `None` if none arrived.
    pub last: Option<Instant>,
    /// Start and length of the longest gap between heartbeats after the warm-up.
    pub silence: Option<(Instant, Span)>,
}

impl Heartbeats {
    /// Ends the current gap. Time before `start` is not measured.
    fn end_gap(&mut self, now: Instant, start: Instant) {
        let Some(since) = self.last.map(|last| last.max(start)).filter(|since| *since < now) else { return };
        if self.silence.is_none_or(|(_, longest)| now - since > longest) {
            self.silence = Some((since, now - since));
        }
    }
}

/// Source offsets of each value. There may be several, because a producer retry can write a value twice. An offset is
/// `None` if the source has since lost the record and reused the offset.
type SourceOffsets = ChunkedMap<ValueId, VecDeque<Option<u64>>>;

/// Checks the invariants of one mirroring flow.
#[derive(Clone, Debug)]
pub struct MirrorChecker {
    info: MirrorInfo,
    check_log: CheckLog,
    copies: Vec<MirroredPartition>,
    /// Records that a worker has read and the target has not acknowledged.
    in_flight: ChunkedMap<(ProcessId, TopicPartition), SourceOffsets>,
    /// The last checkpoint of each group in each partition.
    checkpoints: ChunkedMap<(Group, usize), Checkpoint>,
    checkpoint_tasks: CheckpointTasks,
    metrics: MirrorFigures,
    progress: Progress,
    positions: Positions,
    /// Groups whose offsets at the target were synced by the mirror.
    moved: ChunkedSet<Group>,
    /// The group of each consumer in the target cluster.
    readers: ChunkedMap<ProcessId, Group>,
    /// The remote partitions that each group has started to read.
    failed_over: ChunkedSet<GroupPartition>,
    unread_syncs: UnreadSyncs,
    /// The last time that the lag of records or offset syncs exceeded one second.
    behind: Instant,
    /// Number of records mirrored in total at the last sample, and in the last sampling interval.
    looked: (u64, u64),
    quiet: Option<Instant>,
    backlog: Backlog,
    /// The reason, if any, why each partition need not catch up.
    waivers: Vec<Option<Permit>>,
    tolerates_errors: bool,
    /// Whether the workers' observations are inferred from the logs of both clusters; see [`observe_only_logs`].
    sees_only_logs: bool,
    /// The remote partitions whose committed offset each group has fetched. Kept only with `sees_only_logs`.
    resumed: ChunkedSet<GroupPartition>,
}

/// Allows a mirror to drop the records whose sends fail (`errors.tolerance=all`). It need not catch up on them.
pub fn tolerate_errors(checker: &mut MirrorChecker) {
    checker.tolerates_errors = true;
}

/// Sets the reason, if any, why each source partition of a mirror need not catch up.
pub fn waive_catch_up(checker: &mut MirrorChecker, waiver_of: impl Fn(TopicPartition) -> Option<Permit>) {
    checker.waivers = checker.info.partitions.iter().copied().map(waiver_of).collect();
}

/// The workers' latest activity, used to explain lag.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    read: Option<Instant>,
    written: Option<Instant>,
    /// Number of tasks on the worker that reported last.
    tasks: Option<u16>,
    held_back_until: Option<Instant>,
    /// Whether only the target's records are observed.
    is_external: bool,
}

impl MirrorChecker {
    /// Creates a checker for a flow that has not started.
    pub fn new(info: MirrorInfo) -> Self {
        Self {
            check_log: CheckLog::new(&info.known_breaches, Visibility::all()),
            copies: vec![MirroredPartition::default(); info.partitions.len()],
            in_flight: ChunkedMap::new(),
            checkpoints: ChunkedMap::new(),
            checkpoint_tasks: CheckpointTasks::default(),
            metrics: MirrorFigures::default(),
            progress: Progress::default(),
            positions: Positions::default(),
            moved: ChunkedSet::new(),
            readers: ChunkedMap::new(),
            failed_over: ChunkedSet::new(),
            unread_syncs: UnreadSyncs::default(),
            behind: info.start,
            looked: (0, 0),
            quiet: None,
            backlog: Backlog::default(),
            waivers: vec![None; info.partitions.len()],
            tolerates_errors: false,
            sees_only_logs: false,
            resumed: ChunkedSet::new(),
            info,
        }
    }

    /// Limits a new checker to what a consumer of the remote topics shows. Such a consumer identifies records by their
    /// values, which is ambiguous unless no value is in the source twice: `are_values_unique`.
    #[must_use]
    pub fn without_workers(mut self, are_values_unique: bool) -> Self {
        if self.sees_only_logs {
            return self;
        }
        self.check_log = CheckLog::new(&self.info.known_breaches, Visibility::CLIENTS);
        let why = match are_values_unique {
            true => "a record that another overtakes shows as lost",
            false => "the source's producers are not idempotent",
        };
        self.check_log.exclude(Invariant::MirrorOrder, why);
        self.progress.is_external = true;
        self
    }

    /// Handles an observation from the source cluster.
    pub fn observe_source(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::CommitAccepted { group, offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    if let Some(at) = number(&self.info.partitions, *partition) {
                        self.positions.committed((group.clone(), at), *offset);
                    }
                }
            }
            Observation::OffsetsServed { group, offsets, .. } => {
                for (partition, offset) in offsets.iter() {
                    if let (Some(at), Some(offset)) = (number(&self.info.partitions, *partition), offset) {
                        self.positions.served((group.clone(), at), *offset, seen.at);
                    }
                }
            }
            &Observation::SendOk { partition, offset: Some(offset), acks: Acks::All, value, .. } => {
                if let Some(copies) = number(&self.info.partitions, partition).map(|at| &mut self.copies[at]) {
                    copies.acknowledged(offset, value, seen.at);
                }
            }
            &Observation::SendOk { partition, offset: Some(offset), acks: Acks::Leader, value, .. } => {
                if let Some(at) = number(&self.info.partitions, partition) {
                    self.copies[at].acknowledged_by_leader(offset, value, seen.at);
                }
            }
            _ if self.sees_only_logs => {}
            &Observation::HighWatermark { partition, value, leader_epoch, role: ReplicaRole::Leader } => {
                if let Some(at) = number(&self.info.partitions, partition) {
                    self.copies[at].committed(leader_epoch, value, seen.at);
                }
            }
            &Observation::LeaderBegin { partition, leader_epoch, leo } => {
                let Some(at) = number(&self.info.partitions, partition) else { return };
                if self.copies[at].source_ends_at(leader_epoch, leo) {
                    let copies = self.in_flight.iter_mut().filter(|((_, copy), _)| *copy == self.info.copies[at]);
                    for offset in copies.flat_map(|(_, records)| records.values_mut()).flatten() {
                        *offset = offset.filter(|offset| *offset < leo);
                    }
                }
            }
            &Observation::LogStart { partition, log_start } => {
                if let Some(copies) = number(&self.info.partitions, partition).map(|at| &mut self.copies[at]) {
                    copies.deleted_below(log_start);
                }
            }
            _ => {}
        }
    }

    /// Handles an observation from a consumer in the target cluster.
    pub fn observe_reader(&mut self, seen: &Observed) {
        if self.sees_only_logs {
            self.infer_sync(seen);
        }
        match &seen.what {
            Observation::Subscribe { group, .. } => {
                self.readers.insert(seen.process, group.clone());
            }
            Observation::Poll { partition, base_offset, .. } => {
                let Some(at) = number(&self.info.copies, *partition) else { return };
                let Some(key) = self.readers.get(&seen.process).map(|group| (group.clone(), at)) else { return };
                if self.moved.contains(&key.0) && self.failed_over.insert(key.clone()) {
                    let upstream = self.positions.stored(&key);
                    checkpoint_safe::on_fail_over(
                        &self.copies[at],
                        &key.0,
                        self.info.partitions[at],
                        upstream,
                        *base_offset,
                        seen,
                        &mut self.check_log,
                    );
                }
            }
            _ => {}
        }
    }

    /// Handles an observation from one of the flow's workers.
    pub fn observe_worker(&mut self, seen: &Observed) {
        let worker = seen.process;
        if self.sees_only_logs {
            self.observe_logs(seen);
        }
        self.checkpoint_tasks.observe(seen);
        match &seen.what {
            Observation::MirrorTasks { tasks, held_back, .. } => {
                self.progress.tasks = Some(*tasks);
                self.progress.held_back_until = held_back.map(|span| seen.at + span);
            }
            Observation::MirrorBegins { partition, stored } => {
                if let Some(at) = number(&self.info.partitions, *partition) {
                    self.copies[at].begins(worker, stored.map_or(0, |last| last + 1));
                    self.in_flight.remove(&(worker, self.info.copies[at]));
                    if let Some(stored) = stored {
                        self.checkpoint_tasks.source_task_resumes(at, *stored);
                    }
                }
            }
            Observation::FirstPosition { partition, offset } => {
                if let Some(at) = number(&self.info.partitions, *partition) {
                    self.copies[at].begins_late(*offset);
                    self.copies[at].begins(worker, *offset);
                }
            }
            Observation::PositionReset { partition, to, .. } => {
                if let Some(at) = number(&self.info.partitions, *partition) {
                    self.copies[at].begins(worker, *to);
                    // The worker reads these offsets again, and a deposed leader may have had other records at them.
                    if let Some(records) = self.in_flight.get_mut(&(worker, self.info.copies[at])) {
                        for offset in records.values_mut().flatten() {
                            offset.take_if(|offset| *offset >= *to);
                        }
                    }
                }
            }
            Observation::Assign { partitions } if partitions.iter().any(|read| read.topic.is_offset_syncs()) => {
                self.checkpoint_tasks.start(worker, seen.at);
                self.positions.drop_pending_checks();
            }
            Observation::Send { partition, value, .. } if partition.topic.is_offset_syncs() => {
                self.unread_syncs.sent(*value, seen.at);
                self.checkpoint_tasks.sync_sent(*value);
            }
            Observation::Poll { partition, values, .. } if partition.topic.is_offset_syncs() => {
                for value in values.iter() {
                    self.unread_syncs.read(*value);
                    self.checkpoint_tasks.sync_read(worker, *value, self.info.lag_max);
                }
            }
            Observation::Poll { partition, base_offset, values, .. } => {
                let Some(at) = number(&self.info.partitions, *partition) else { return };
                self.progress.read = Some(seen.at);
                let in_flight = self.in_flight.entry((worker, self.info.copies[at])).or_default();
                for (offset, value) in (*base_offset..).zip(values.iter()) {
                    self.copies[at].read(offset, *value);
                    in_flight.entry(*value).or_default().push_back(Some(offset));
                }
            }
            Observation::Transaction { event } => {
                if let TxnEvent::Skipped { partition, base_offset, values, .. } = &**event
                    && let Some(at) = number(&self.info.partitions, *partition)
                {
                    self.copies[at].passed_gap(*base_offset, base_offset + values.len() as u64);
                }
            }
            Observation::MirrorCheckpoint { group, partition, upstream, downstream } => {
                let Some(at) = number(&self.info.partitions, *partition) else { return };
                let key = (group.clone(), at);
                let before = self.checkpoints.get(&key).map(|last| (*last, self.checkpoint_tasks.missed(worker, last)));
                let record = self.checkpoint_tasks.emitted(worker);
                let new = Checkpoint { upstream: *upstream, downstream: *downstream, at: seen.at, worker, record };
                self.checkpoints.insert(key, new);
                checkpoint_safe::on_checkpoint(
                    &self.copies[at],
                    group,
                    *partition,
                    before,
                    new,
                    seen,
                    &mut self.check_log,
                );
            }
            Observation::MirrorGroupSynced { group, refused: false } => {
                self.moved.insert(group.clone());
            }
            Observation::SendFail { partition, value, .. } | Observation::SendUnknown { partition, value, .. }
                if self.tolerates_errors =>
            {
                if let Some(at) = number(&self.info.copies, *partition)
                    && let Some(Some(offset)) = self.end_flight(worker, *partition, *value)
                {
                    self.copies[at].passed_gap(offset, offset + 1);
                    lag_bounded::on_drop(&self.info, self.info.partitions[at], offset, seen, &mut self.check_log);
                }
            }
            Observation::SendOk { partition, .. } if partition.topic.is_copy_of_heartbeats() => {
                self.metrics.heartbeats.end_gap(seen.at, self.info.start);
                self.metrics.heartbeats.last = Some(seen.at);
            }
            Observation::SendOk { partition, value, offset: mirrored_to, .. } => {
                let Some(at) = number(&self.info.copies, *partition) else { return };
                // The lag peaks just before a copy, which is between two samples.
                let deadline = self.copies[at].behind().1.zip(self.info.longest).map(|(since, limit)| since + limit);
                if deadline.is_some_and(|deadline| seen.at > deadline.max(self.info.start)) {
                    self.check_lag(self.lag(seen.at), seen.at);
                }
                self.progress.written = Some(seen.at);
                let Some(offset) = self.end_flight(worker, *partition, *value) else { return };
                let name = self.info.partitions[at];
                let copies = &mut self.copies[at];
                let Some(offset) = offset else {
                    mirrored_to.iter().for_each(|mirrored_to| copies.grows(*mirrored_to, seen.at));
                    return;
                };
                if let Some(target) = self.info.keeps_names_in {
                    no_loop::on_copy(target, name, *value, seen, &mut self.check_log);
                }
                order::on_copy(copies, name, offset, seen, &mut self.check_log);
                duplicate_bound::on_copy(copies, name, offset, seen, &mut self.check_log);
                if let Some(mirrored_to) = mirrored_to {
                    copies.mirrored_to(offset, *mirrored_to, seen.at);
                }
                if copies.copied(worker, offset) {
                    self.metrics.copied += 1;
                } else {
                    self.metrics.duplicates += 1;
                }
            }
            _ => {}
        }
    }

    /// Removes a record from those that a worker has in flight, and returns its entry of [`SourceOffsets`].
    fn end_flight(&mut self, worker: ProcessId, copy: TopicPartition, value: ValueId) -> Option<Option<u64>> {
        let records = self.in_flight.get_mut(&(worker, copy))?;
        let offsets = records.get_mut(&value)?;
        let offset = offsets.pop_front();
        if offsets.is_empty() {
            records.remove(&value);
        }
        offset
    }

    /// Samples the lag. Call about once a second.
    pub fn look(&mut self, now: Instant) {
        if now < self.info.start {
            return;
        }
        let lag = self.lag(now);
        self.metrics.lag.push((now, lag));
        if let Some(quiet) = self.quiet {
            self.backlog.look(now, lag.records, quiet + self.info.recovery);
        }
        self.looked = (self.metrics.copied, self.metrics.copied - self.looked.0);
        if lag.age.max(self.unread_syncs.age(now)) > Span::from_secs(1) {
            self.behind = now;
            self.positions.drop_pending_checks();
        } else if now.since(self.behind) > reread_bound::STEADY {
            let flow = Flow {
                info: &self.info,
                copies: &self.copies,
                checkpoints: &self.checkpoints,
                tasks: &self.checkpoint_tasks,
            };
            self.positions.look(flow, self.looked.1, now, &mut self.check_log);
        }
        self.check_lag(lag, now);
    }

    fn check_lag(&mut self, lag: Lag, now: Instant) {
        let progress = self.progress;
        let start = self.info.start;
        lag_bounded::look(&self.info, lag, now, || progress.words(now, start), &mut self.check_log);
    }

    /// Records that a permanent fault affects the source, the target or a worker, so that catching up cannot be
    /// required.
    pub fn on_permanent_fault(&mut self) {
        self.waivers.fill(Some(Permit::PermanentlyDegraded));
    }

    /// Marks the end of the last fault.
    pub fn recovery_begins(&mut self, now: Instant) {
        self.quiet.get_or_insert(now);
    }

    /// Former name of [`Self::recovery_begins`].
    #[doc(hidden)]
    pub fn quiet_begins(&mut self, now: Instant) {
        self.recovery_begins(now);
    }

    /// Returns whether the lag is within that of a healthy mirror.
    pub fn is_caught_up(&self, now: Instant) -> bool {
        self.lag(now).age <= caught_up::MAX_HEALTHY_LAG
    }

    /// Returns whether the target has every acknowledged record.
    pub fn has_everything(&self) -> bool {
        self.copies.iter().all(|copies| copies.behind().0 == 0)
    }

    /// Returns the time by which the mirror must have caught up; `None` until the last fault ends.
    pub fn deadline(&self) -> Option<Instant> {
        self.quiet.map(|quiet| self.backlog.extend(quiet + self.info.recovery))
    }

    /// Returns whether an invariant was violated.
    pub fn is_broken(&self) -> bool {
        self.check_log.first_violation().is_some()
    }

    /// Returns the invariant results and metrics for a run that ends at `now`. If `early`, the run was aborted and
    /// eventual properties are not checked.
    pub fn finish(mut self, now: Instant, early: bool) -> (Vec<InvariantReport>, MirrorFigures) {
        let why = self.progress.words(now, self.info.start);
        self.metrics.heartbeats.end_gap(now, self.info.start);
        self.metrics.missing = self.copies.iter().map(|copies| copies.behind().0).sum();
        for (name, copies) in self.info.partitions.iter().zip(&self.copies) {
            no_loss::finish(*name, copies, now, &mut self.check_log);
        }
        if early {
            self.check_log.not_checked(Invariant::MirrorCaughtUp, "the run had no recovery phase");
        } else {
            for ((group, at), last) in &self.checkpoints {
                let name = self.info.partitions[*at];
                checkpoint_safe::finish(
                    &self.copies[*at],
                    group,
                    name,
                    *last,
                    now,
                    self.info.start,
                    &mut self.check_log,
                );
            }
            let is_late =
                |copies: &MirroredPartition| copies.behind().1.is_some_and(|it| now - it > caught_up::MAX_HEALTHY_LAG);
            let late = self.copies.iter().zip(&self.waivers).filter(|(copies, _)| is_late(copies));
            // A partition without a waiver comes first.
            let permit = late.map(|(_, waiver)| *waiver).min().flatten();
            caught_up::finish(self.lag(now), permit, self.quiet, now, &why, &mut self.check_log);
        }
        if self.sees_only_logs && self.moved.is_empty() {
            self.check_log.not_checked(Invariant::CheckpointSafe, "no group resumed from a translated offset");
        }
        if self.info.most_records.is_none() && self.info.longest.is_none() {
            self.check_log
                .not_checked(Invariant::LagBounded, "neither --max-mirror-lag nor the mirror's `lag` sets a limit");
        }
        let is_ours = |report: &InvariantReport| match report.outcome {
            Outcome::NotExercised => report.judged > 0,
            Outcome::NotJudged(_) => {
                Family::of(report.law) == Family::Mirrors || report.law == Invariant::MirrorCaughtUp
            }
            Outcome::Held | Outcome::Broken(_) => true,
        };
        (self.check_log.reports().into_iter().filter(is_ours).collect(), self.metrics)
    }

    fn lag(&self, now: Instant) -> Lag {
        let behind = self.copies.iter().map(MirroredPartition::behind);
        let (records, oldest) = behind.fold((0, now), |(records, oldest), (more, since)| {
            (records + more, since.map_or(oldest, |since| since.min(oldest)))
        });
        Lag { records, age: now - oldest }
    }
}

impl Progress {
    /// Describes the workers' latest activity.
    fn words(self, now: Instant, start: Instant) -> String {
        let Progress { read, written, tasks, held_back_until, is_external } = self;
        let moment = |at| format::moment(at, start);
        let last = |what: &str, at: Option<Instant>| match at {
            Some(at) => format!("last {what} at {}", moment(at)),
            None => format!("never {what}"),
        };
        if is_external {
            return last("written to the target", written);
        }
        let tasks = match (tasks, held_back_until) {
            (_, Some(until)) if until > now => {
                format!("task assignment is delayed until {} (scheduled.rebalance.max.delay.ms)", moment(until))
            }
            (Some(0) | None, _) => "no tasks are running".to_owned(),
            (Some(tasks), _) => format!("running tasks: {tasks}"),
        };
        format!("{tasks}; {}, {}", last("read from the source", read), last("written to the target", written))
    }
}

fn number(partitions: &[TopicPartition], partition: TopicPartition) -> Option<usize> {
    partitions.binary_search(&partition).ok()
}
