//! Follows each record across clusters: whether it was acknowledged, mirrored and read, and where it survives.
//!
//! The [`Impact`] counts losses within one cluster. After a disaster, what matters is whether a record is present in
//! the cluster where service continues.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::impact::Impact;
use faultline_analysis::impact::rto::Outages;
use faultline_engine::kernel::Observer;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::mirror::Mirror;
use faultline_types::id::{ClusterId, Group, ProcessId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::transaction::Outcome;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::disaster::Disaster;
use super::disaster_plan::{DisasterPlan, FailbackPlan, Service};
use super::figures::{Failback, Figures};
use super::strategy::Strategy;

/// A record's identity: its origin cluster and value id. A record that applications write to several clusters has a
/// single identity.
type Record = (ClusterId, ValueId);

#[derive(Clone, Copy, Debug)]
enum Part {
    Producer,
    Consumer,
    /// A MirrorMaker worker that reads this cluster.
    Mirror(ClusterId),
    Other,
}

#[derive(Clone, Copy, Debug)]
struct Member {
    cluster: ClusterId,
    part: Part,
    /// Index of the application that this process belongs to. A consumer group is the same application in every
    /// cluster. In an active-passive pair, the n-th consumers of both clusters are also one application.
    application: usize,
    /// Whether it is in the site that the disaster hits.
    is_hit: bool,
}

/// Bit set of the kinds of reader that read a record before the site returned; see [`RecordTracker::reader`].
type Readers = u8;

#[derive(Clone, Copy, Debug, Default)]
struct RecordState {
    acknowledged: Option<Instant>,
    /// Time at which the target cluster acknowledged its mirrored copy.
    copied: Option<Instant>,
    /// Whether any consumer received it.
    read: bool,
    readers: Readers,
    /// Whether a broker outside the affected site appended it, if there is only one cluster.
    is_replicated: bool,
    /// Bit set of the clusters that the record reached before the site returned. The field `since` holds the clusters
    /// that it reached afterwards.
    before: u8,
    since: u8,
}

/// Tracks the records of a run across clusters.
#[derive(Clone, Debug)]
pub(super) struct RecordTracker {
    disaster_at: Instant,
    /// Time at which the site returns; `moves` is the time at which clients move back. `Instant::MAX` without a
    /// failback.
    returns: Instant,
    moves: Instant,
    primary: ClusterId,
    /// Bit set of all clusters. `destroyed` and `emptied` hold those that lose their disks or their topics.
    clusters: u8,
    destroyed: u8,
    emptied: u8,
    /// Whether each record is written to several clusters. Its copies are then treated as having one origin.
    is_written_twice: bool,
    /// Whether mirrored topics keep their names, so that a record's origin comes from its value id.
    keeps_names: bool,
    members: Vec<Member>,
    records: BTreeMap<Record, RecordState>,
    /// The records that each application received. The field `again` counts the duplicates read after the disaster and
    /// after the failback.
    got: BTreeSet<(usize, Record)>,
    again: [u64; 2],
    /// The acknowledged records of each producer's open transaction. They count only once it is committed.
    uncommitted: BTreeMap<ProcessId, Vec<(TopicPartition, ValueId)>>,
    /// First start of each producer.
    started: BTreeMap<ProcessId, Instant>,
    /// Acknowledgement time of the newest record that each cluster has in each partition.
    newest: BTreeMap<(ClusterId, TopicPartition), Instant>,
    /// Duplicates that mirrors copied during failback.
    duplicates: u64,
    reordered: u64,
    /// Arrival time of the last record that one cluster had accepted while the other was unreachable.
    filled: Option<Instant>,
    /// Time between two sends of one producer to one partition.
    pause: Span,
}

impl RecordTracker {
    /// Creates a tracker before any disaster has been chosen.
    pub(super) fn new(service: &Service) -> Self {
        let scenario = &service.scenario;
        let mut applications: Vec<(Option<Group>, u32)> = Vec::new();
        let mut application = |process: &Process| {
            let own = match &process.kind {
                ProcessKind::Consumer { group: Some(group), .. } => (Some(group.clone()), 0),
                ProcessKind::Consumer { ordinal, .. } if service.strategy == Strategy::ActivePassive => {
                    (None, *ordinal)
                }
                _ => (None, process.id.0.into()),
            };
            applications.iter().position(|known| *known == own).unwrap_or_else(|| {
                applications.push(own);
                applications.len() - 1
            })
        };
        let member = |process: &Process| {
            let part = match &process.kind {
                ProcessKind::Producer { .. } => Part::Producer,
                ProcessKind::Consumer { .. } => Part::Consumer,
                ProcessKind::Mirror { from, .. } => Part::Mirror(*from),
                _ => Part::Other,
            };
            let is_hit = scenario.topology.hosts[usize::from(process.host.0)].site == service.site;
            Member { cluster: process.cluster, part, application: application(process), is_hit }
        };
        let workload = &scenario.workload;
        let partitions = u64::from(workload.topics) * u64::from(workload.partitions);
        Self {
            disaster_at: Instant::MAX,
            returns: Instant::MAX,
            moves: Instant::MAX,
            primary: service.primary,
            clusters: scenario.cluster_ids().fold(0, |all, id| all | bit(id)),
            destroyed: 0,
            emptied: 0,
            is_written_twice: service.strategy == Strategy::DualWrite,
            keeps_names: scenario.mirrors.iter().any(Mirror::keeps_names),
            members: scenario.deployment().processes.iter().map(member).collect(),
            records: BTreeMap::new(),
            got: BTreeSet::new(),
            again: [0; 2],
            uncommitted: BTreeMap::new(),
            started: BTreeMap::new(),
            newest: BTreeMap::new(),
            duplicates: 0,
            reordered: 0,
            filled: None,
            pause: workload.interval(workload.producer_count()) * partitions,
        }
    }

    /// Returns a copy of the tracker for the given disaster.
    pub(super) fn for_disaster(&self, plan: &DisasterPlan, service: &Service) -> Self {
        Self {
            disaster_at: plan.disaster_at,
            returns: plan.failback.map_or(Instant::MAX, |failback| failback.returns),
            moves: plan.failback.and_then(|failback| failback.moves).unwrap_or(Instant::MAX),
            destroyed: service.destroyed_by(plan.disaster).fold(0, |all, id| all | bit(id)),
            emptied: if plan.disaster == Disaster::Emptied { bit(service.primary) } else { 0 },
            ..self.clone()
        }
    }

    /// Returns the identity of a record found in a topic of a cluster.
    fn record(&self, cluster: ClusterId, topic: Topic, value: ValueId) -> Record {
        let origin = if self.keeps_names { value.home() } else { topic.source().unwrap_or(cluster) };
        (if self.is_written_twice { ClusterId(0) } else { origin }, value)
    }

    /// Returns the bit for a kind of reader. The kind depends on three things: whether the read was before the
    /// disaster, whether the reader is in the affected site, and whether it reads the primary cluster.
    fn reader(&self, member: &Member, at: Instant) -> Readers {
        let kind = u8::from(at < self.disaster_at) << 2
            | u8::from(member.is_hit) << 1
            | u8::from(member.cluster == self.primary);
        if at < self.returns { 1 << kind } else { 0 }
    }

    /// Returns whether a surviving reader read the record from a cluster that still has it.
    fn survives(&self, state: &RecordState, plan: &DisasterPlan) -> bool {
        let counts = |kind: &u8| {
            let is_gone = plan.disaster.is_site_loss() && kind & 2 != 0;
            // Records read before the topics were emptied no longer exist.
            let is_emptied = self.emptied != 0 && kind & 4 != 0 && kind & 1 != 0;
            !is_gone && !is_emptied
        };
        (0..8).filter(counts).any(|kind| state.readers & 1 << kind != 0)
    }

    /// Returns the acknowledgement times of records from before the disaster, for the backup strategy.
    pub(super) fn acknowledged(&self) -> impl Iterator<Item = Instant> {
        let times = self.records.values().filter_map(|state| state.acknowledged);
        times.filter(|at| *at < self.disaster_at)
    }

    /// Returns the results of a run that ended at `end`, except for traffic and copies.
    pub(super) fn metrics(&self, plan: &DisasterPlan, impact: &Impact, end: Instant) -> Figures {
        let outages = Outages::new(impact, &self.started, self.pause, end);
        let rto = outages.recovery_time(self.disaster_at);
        let write_outage = impact.write_outage();
        let mut metrics = Figures { rto, write_outage, again: self.again[0], ..Figures::default() };
        let mut oldest: Option<Instant> = None;
        for state in self.records.values() {
            let Some(acknowledged) = state.acknowledged else { continue };
            let is_there = self.survives(state, plan) || state.copied.is_some_and(|copied| copied < self.returns);
            if is_there {
                metrics.skipped += u64::from(!state.read);
            } else if acknowledged < self.disaster_at {
                oldest = Some(oldest.map_or(acknowledged, |oldest| oldest.min(acknowledged)));
                match plan.disaster {
                    Disaster::SiteLost => metrics.stranded += 1,
                    Disaster::Emptied => metrics.lost += 1,
                    // Its partition is offline, and an unclean election could bring it back.
                    _ if state.is_replicated && rto.is_none() => metrics.stranded += 1,
                    _ => metrics.lost += 1,
                }
            }
            metrics.apart += u64::from(self.is_unreconciled(self.kept(state)));
        }
        metrics.rpo = oldest.map_or(Span::ZERO, |oldest| self.disaster_at - oldest);
        if let Disaster::Cut(length) = plan.disaster {
            metrics.behind = self.behind(self.disaster_at + length);
        }
        metrics.back = plan.failback.map(|failback| self.failback(failback, &outages));
        metrics
    }

    fn failback(&self, failback: FailbackPlan, outages: &Outages) -> Failback {
        // Ignore the latest records, which are still in flight when the run ends.
        let settled = failback.moves.unwrap_or(failback.copies);
        let is_left = |state: &&RecordState| self.is_unreconciled(self.kept(state) | state.since);
        let old = self.records.values().filter(|state| state.acknowledged.is_some_and(|at| at < settled));
        Failback {
            copied: self.filled.map(|filled| filled.since(failback.copies)),
            rto: failback.moves.and_then(|moves| outages.recovery_time(moves)),
            left: old.filter(is_left).count() as u64,
            duplicates: self.duplicates,
            reordered: self.reordered,
            again: self.again[1],
        }
    }

    /// Returns the clusters that received a record before the site returned and still have it.
    fn kept(&self, state: &RecordState) -> u8 {
        let is_old = state.acknowledged.is_some_and(|at| at < self.disaster_at);
        state.before & !self.destroyed & !if is_old { self.emptied } else { 0 }
    }

    /// Returns whether a bit set contains some of the clusters but not all.
    fn is_unreconciled(&self, has: u8) -> bool {
        has != 0 && has != self.clusters
    }

    /// Returns the number and maximum age of the records that were acknowledged but not yet mirrored at `now`.
    fn behind(&self, now: Instant) -> Option<(u64, Span)> {
        if self.is_written_twice || !self.members.iter().any(|member| matches!(member.part, Part::Mirror(_))) {
            return None;
        }
        let waits = |state: &&RecordState| state.copied.is_none_or(|copied| copied > now);
        let missing =
            self.records.values().filter(waits).filter_map(|state| state.acknowledged).filter(|at| *at <= now);
        let (count, oldest) = missing.fold((0, now), |(count, oldest), at| (count + 1, oldest.min(at)));
        Some((count, now - oldest))
    }

    /// Notes that a record reached a cluster, from a producer or through a mirror.
    fn arrived(&mut self, cluster: ClusterId, partition: TopicPartition, value: ValueId, at: Instant, copied: bool) {
        let record = self.record(cluster, partition.topic, value);
        let state = self.records.get(&record).copied().unwrap_or_default();
        let is_new = (self.kept(&state) | state.since) & bit(cluster) == 0;
        let partition = TopicPartition { topic: partition.topic.original(), ..partition };
        let newest = self.newest.entry((cluster, partition)).or_default();
        let acknowledged = state.acknowledged.unwrap_or(at);
        if copied && at >= self.returns {
            self.duplicates += u64::from(!is_new);
            if is_new && acknowledged < self.returns {
                self.filled = Some(at);
                self.reordered += u64::from(acknowledged < *newest);
            }
        }
        *newest = acknowledged.max(*newest);
        let before = at < self.returns;
        let state = self.records.entry(record).or_default();
        *(if before { &mut state.before } else { &mut state.since }) |= bit(cluster);
        if copied {
            state.copied.get_or_insert(at);
        } else {
            state.acknowledged.get_or_insert(at);
        }
    }
}

/// Returns the bit for a cluster. Clusters beyond the eighth have none and are not compared.
fn bit(ClusterId(cluster): ClusterId) -> u8 {
    1u8.checked_shl(cluster.into()).unwrap_or(0)
}

impl Observer for RecordTracker {
    fn observe(&mut self, seen: &Observed) {
        let ProcessId(process) = seen.process;
        let Some(member) = self.members.get(usize::from(process)).copied() else { return };
        let cluster = member.cluster;
        match (&seen.what, member.part) {
            (Observation::SendOk { partition, value, .. }, Part::Producer) => {
                match self.uncommitted.get_mut(&seen.process) {
                    Some(records) => records.push((*partition, *value)),
                    None => self.arrived(cluster, *partition, *value, seen.at, false),
                }
            }
            (Observation::Transaction { event }, Part::Producer) => match **event {
                TxnEvent::Began { .. } => _ = self.uncommitted.insert(seen.process, Vec::new()),
                TxnEvent::Ended { outcome: Some(Outcome::Commit), .. } => {
                    for (partition, value) in self.uncommitted.remove(&seen.process).unwrap_or_default() {
                        self.arrived(cluster, partition, value, seen.at, false);
                    }
                }
                _ => {}
            },
            (Observation::Append { partition, values, .. }, _)
                if !member.is_hit && self.clusters == bit(cluster) && !partition.topic.is_internal() =>
            {
                for value in values.iter() {
                    self.records.entry(self.record(cluster, partition.topic, *value)).or_default().is_replicated = true;
                }
            }
            (Observation::Up, Part::Producer) => {
                self.started.entry(seen.process).or_insert(seen.at);
            }
            // Skip the workers' internal topics.
            (Observation::SendOk { partition, value, .. }, Part::Mirror(from))
                if partition.topic.source() == Some(from) || self.keeps_names && partition.topic.0 < Topic::MOST =>
            {
                self.arrived(cluster, *partition, *value, seen.at, true);
            }
            (Observation::Poll { partition, values, .. }, Part::Consumer) => {
                let reader = self.reader(&member, seen.at);
                for value in values.iter() {
                    let record = self.record(cluster, partition.topic, *value);
                    let state = self.records.entry(record).or_default();
                    state.read = true;
                    state.readers |= reader;
                    let is_new = self.got.insert((member.application, record));
                    if !is_new && seen.at >= self.disaster_at {
                        self.again[usize::from(seen.at >= self.moves)] += 1;
                    }
                }
            }
            _ => {}
        }
    }
}
