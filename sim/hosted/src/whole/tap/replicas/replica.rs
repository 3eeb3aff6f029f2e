//! One replica's log and role, from its files and from the requests that it sends.
//!
//! A leader writes its epoch to its checkpoint before it serves, and a follower names its leader's epoch in a request
//! before it changes its log. Each change of a log can therefore be attributed to a role.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::protocol::ProducerMark;
use faultline_types::observation::{Observation, ReplicaRole, TruncateReason};
use faultline_types::ranges::Ranges;

use super::leader::{Follower, Term};
use super::log::{Entry, Log};
use super::writes::Writes;
use crate::whole::tap::disk::segments::Segments;
use crate::whole::tap::seen::{Seen, Tick};

/// A replica's role, as far as it has shown it.
#[derive(Clone, Debug, Default)]
pub(super) enum Role {
    /// It has not acted since its broker started.
    #[default]
    Unknown,
    /// It has asked the leader of this epoch for records.
    Follower(i32),
    Leader(Term),
    /// It has led in this epoch, and its broker serves newer metadata. It may not have applied that yet.
    Deposed(i32),
}

/// The end of a replica's last term as leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Former {
    pub(super) epoch: i32,
    pub(super) ended: Tick,
    pub(super) log_end: u64,
}

/// A broker's replica of a partition. It outlives the broker's restarts.
#[derive(Clone, Debug)]
pub(in crate::whole::tap) struct Replica {
    pub(super) id: TopicPartition,
    pub(super) process: ProcessId,
    /// Its log directory; `None` if it has no files.
    pub(super) dir: Option<String>,
    pub(super) segments: Segments,
    pub(super) log: Log,
    pub(super) log_start: u64,
    /// The highest offset that its log has ever reached.
    pub(super) reach: u64,
    /// The last time at which its log lost records.
    pub(super) shortened: Tick,
    /// The first segment that a power loss has shortened since the last start.
    pub(super) first_damaged: Option<u64>,
    pub(super) role: Role,
    pub(super) former: Option<Former>,
    /// The last epoch in its checkpoint.
    pub(super) checkpointed: Option<i32>,
    /// A lower bound of its high watermark.
    pub(super) high_watermark: u64,
    /// The replicas that have fetched from it.
    pub(super) followers: BTreeMap<BrokerId, Follower>,
    pub(super) writes: Writes,
}

impl Replica {
    pub(super) fn new(id: TopicPartition, process: ProcessId) -> Self {
        Self {
            id,
            process,
            dir: None,
            segments: Segments::default(),
            log: Log::default(),
            log_start: 0,
            reach: 0,
            shortened: 0,
            first_damaged: None,
            role: Role::Unknown,
            former: None,
            checkpointed: None,
            high_watermark: 0,
            followers: BTreeMap::new(),
            writes: Writes::default(),
        }
    }

    /// Returns the epoch in which it leads.
    pub(in crate::whole::tap) const fn leader_epoch(&self) -> Option<i32> {
        if let Role::Leader(term) = &self.role { Some(term.epoch) } else { None }
    }

    /// Returns the newest epoch in which it is known to have had a role since its broker started.
    pub(super) const fn epoch(&self) -> Option<i32> {
        match self.role {
            Role::Unknown => None,
            Role::Follower(epoch) | Role::Deposed(epoch) | Role::Leader(Term { epoch, .. }) => Some(epoch),
        }
    }

    const fn reported_role(&self) -> ReplicaRole {
        if self.leader_epoch().is_some() { ReplicaRole::Leader } else { ReplicaRole::Follower }
    }

    /// Handles its request to the leader of `epoch`. One that it has prepared before a later role changes nothing.
    pub(in crate::whole::tap) fn on_following(&mut self, epoch: i32, seen: &mut Seen) {
        if self.epoch() < Some(epoch) {
            self.step_down(Role::Follower(epoch), seen);
        }
    }

    /// Gives it a role other than leader.
    pub(super) fn step_down(&mut self, role: Role, seen: &mut Seen) {
        if let Role::Leader(Term { epoch, .. }) | Role::Deposed(epoch) = self.role {
            self.former = Some(Former { epoch, ended: seen.tick, log_end: self.log.end() });
        }
        if let Role::Leader(term) = std::mem::replace(&mut self.role, role) {
            seen.observe(self.process, Observation::LeaderEnd { partition: self.id, leader_epoch: term.epoch });
        }
    }

    /// Handles a leader's response, which has confirmed the log up to `fetch_offset`.
    pub(in crate::whole::tap) fn on_confirmed(&mut self, value: u64, fetch_offset: u64, asked: Tick, seen: &mut Seen) {
        let value = value.min(fetch_offset).min(self.log.end());
        if matches!(self.role, Role::Follower(_)) && asked > self.shortened && value > self.high_watermark {
            self.report_high_watermark(value, seen);
        }
    }

    pub(super) fn report_high_watermark(&mut self, value: u64, seen: &mut Seen) {
        self.high_watermark = value;
        let (leader_epoch, role) = (self.epoch().unwrap_or(0), self.reported_role());
        seen.observe(self.process, Observation::HighWatermark { partition: self.id, value, leader_epoch, role });
    }

    pub(in crate::whole::tap) fn on_log_start(&mut self, log_start: u64, seen: &mut Seen) {
        if log_start > self.log_start {
            self.log_start = log_start;
            seen.observe(self.process, Observation::LogStart { partition: self.id, log_start });
        }
    }

    /// Appends records, with one observation for each epoch among them.
    pub(super) fn append(&mut self, entries: &[Entry], producer: Option<ProducerMark>, seen: &mut Seen) {
        for run in entries.chunk_by(|(_, epoch), (_, next)| epoch == next) {
            let values: Arc<[_]> = run.iter().map(|(value, _)| *value).collect();
            let (partition, base_offset, role) = (self.id, self.log.end(), self.reported_role());
            let leader_epoch = run[0].1;
            seen.observe(
                self.process,
                Observation::Append { partition, base_offset, leader_epoch, values, producer, role },
            );
            self.log.extend(run);
        }
        self.reach = self.reach.max(self.log.end());
    }

    /// Reports records that compaction has removed. Those of the coordinators have no keys that the invariants know.
    pub(super) fn on_compacted(&self, removed: Ranges, is_copied: bool, seen: &mut Seen) {
        if !removed.is_empty() && !self.id.topic.is_internal() {
            seen.observe(self.process, CleanupEvent::Compacted { partition: self.id, removed, is_copied });
        }
    }

    /// Reports a new start or end of its segments.
    pub(super) fn follow_segments(&mut self, seen: &mut Seen) {
        let Some(Range { start, end }) = self.segments.offsets() else { return };
        if end != self.log.end() {
            self.move_end(end, seen);
        }
        self.on_log_start(start, seen);
    }

    /// Truncates the log, or restarts it at a later offset.
    pub(super) fn move_end(&mut self, to: u64, seen: &mut Seen) {
        let from = self.log.end();
        let reason = match self.role {
            _ if to > from => TruncateReason::Full,
            Role::Unknown => TruncateReason::Recovery,
            _ => TruncateReason::DivergingEpoch,
        };
        let high_watermark = if to > from { to } else { self.high_watermark.min(to) };
        let (partition, leader_epoch, role) = (self.id, self.epoch().unwrap_or(0), self.reported_role());
        let truncation = Observation::Truncate { partition, from, to, high_watermark, leader_epoch, role, reason };
        seen.observe(self.process, truncation);

        self.shorten(to, seen.tick);
        if to > from {
            self.log = Log::at(to);
            (self.high_watermark, self.reach) = (to, self.reach.max(to));
        } else if high_watermark < self.high_watermark {
            self.report_high_watermark(high_watermark, seen);
        }
    }

    fn shorten(&mut self, end: u64, now: Tick) {
        self.log.truncate(end.min(self.log.end()));
        self.log_start = self.log_start.min(end);
        self.shortened = now;
        self.writes = Writes::default();
    }

    /// Forgets what its broker had only in memory.
    pub(super) fn on_ended(&mut self) {
        (self.role, self.former) = (Role::Unknown, None);
        self.followers.clear();
    }

    /// Forgets its files, which a lost disk or a deletion has taken.
    pub(super) fn erase(&mut self) {
        (self.dir, self.checkpointed, self.first_damaged) = (None, None, None);
        self.segments = Segments::default();
    }

    /// Reports the log with which its broker starts.
    pub(super) fn load(&mut self, seen: &mut Seen) {
        let compacted = self.segments.recover();
        let first_damaged = self.first_damaged.take();
        let mut rest = Vec::from_iter(first_damaged.into_iter().flat_map(|it| self.segments.ranges_from(it)));
        let leo = if rest.is_empty() { self.segments.offsets().unwrap_or_default().end } else { rest.remove(0).end };

        let former = self.log.clone();
        self.shorten(leo, seen.tick);
        self.high_watermark = self.log.first();
        let (partition, log_start, high_watermark) = (self.id, self.log_start, self.high_watermark);
        seen.observe(self.process, Observation::LogLoaded { partition, log_start, leo, high_watermark });
        self.on_compacted(compacted, false, seen);

        // Recovery does not notice that a segment has lost whole batches, and keeps the segments after that gap.
        for offsets in rest {
            if offsets.start > self.log.end() {
                self.move_end(offsets.start, seen);
            }
            self.append(&former.within(offsets), None, seen);
        }
    }
}
