//! The timeline of one cluster: observations condensed into [`Event`]s.
//!
//! Similar observations that are close in time become one event with a count. For example, a broker failure may move a
//! hundred partitions, but an operator wants to read only one line.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, ProcessId, SessionId, TopicPartition};
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::kraft::voters::Voters;
use faultline_types::observation::{
    DownCause, Observation, Observed, QuorumRole, TruncateReason, ZkClientState, ZkRole,
};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use super::committed::CommittedLog;
use super::errors::Errors;
use super::event::{Event, Missing, PartitionChange, ProcessChange};
use super::faults::ActiveFaults;
use super::groups::GroupTimeline;
use super::guests::GuestLines;
use super::metadata::{Change, Metadata, is_step};
use super::names::Names;
use super::operations::OperationTimeline;
use super::sessions::SessionFigures;
use super::{migration, outages, wording};
use crate::checks::losses::{Loss, LossKind, Losses};
use crate::impact::writes::Writes;

/// Similar events are merged if they are less than this far apart.
pub(super) const WINDOW: Span = Span::from_ms(1_500);
/// Shortest stall that gets a line in the timeline.
pub const OUTAGE: Span = Span::from_secs(3);

/// An event with its time and its text.
#[derive(Clone, Debug, Serialize)]
pub struct Line {
    /// Time of its first observation.
    pub at: Instant,
    /// Time of its last observation.
    pub until: Instant,
    /// Label for the margin: `fault`, `zookeeper`, `controller` ...
    pub topic: &'static str,
    /// The event in words.
    pub text: String,
    /// The event as data.
    pub event: Event,
}

impl Line {
    /// Creates the line for an event that has no duration.
    pub fn new(at: Instant, event: Event, names: &Names) -> Self {
        let (topic, text) = wording::describe(&event, names);
        Self { at, until: at, topic, text, event }
    }
}

/// An event that has no text yet, with the times of its first and last observation.
pub(super) type Entry = (Instant, Instant, Event);

/// Converts entries to lines of text.
pub(super) fn lines(entries: Vec<Entry>, names: &Names) -> impl Iterator<Item = Line> {
    entries.into_iter().map(|(at, until, event)| Line { until, ..Line::new(at, event, names) })
}

/// Collects the timeline.
#[derive(Clone, Debug)]
pub struct Timeline {
    names: Names,
    entries: Vec<Entry>,
    /// The latest entry of each kind that can still grow, with the partitions that it covers.
    open: ChunkedMap<Kind, (usize, ChunkedSet<TopicPartition>)>,
    faults: ActiveFaults<()>,
    session_owners: ChunkedMap<SessionId, ProcessId>,
    zk_leader: Option<ProcessId>,
    leaders: ChunkedMap<TopicPartition, ProcessId>,
    /// Leader epoch and size of each ISR.
    isr: ChunkedMap<TopicPartition, (i32, usize)>,
    active: ChunkedSet<ProcessId>,
    /// ActiveControllerCount as each site's monitoring sees it.
    seen: ChunkedMap<Arc<str>, u32>,
    log: CommittedLog,
    voters: Option<Voters>,
    /// Whether it measures write stalls and losses itself, because the run has no recorder.
    pub(super) tracks_sends: bool,
    pub(super) writes: Writes,
    losses: Losses,
    consumers: GroupTimeline,
    guests: GuestLines,
    sessions: SessionFigures,
    metadata: Metadata,
    operations: OperationTimeline,
    /// Number of `entries` that precede each entry of `operations`, to keep simultaneous events in order.
    places: Vec<usize>,
}

/// Events with the same key are merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    FaultsEnded,
    Process(ProcessChange),
    Fencing(bool),
    Expiring(ProcessId),
    StaleRequests,
    LeaderMoved,
    IsrShrunk,
    IsrExpanded,
    Truncated,
    UnflushedLost(ProcessId),
    LogDeleted,
    Missing(Missing),
    SendsFailed(ProcessId, bool),
}

impl Kind {
    /// Returns the window within which events of this kind are merged. It is zero for crashes and restarts, because
    /// another one a second later is a separate event.
    fn window(self) -> Span {
        use ProcessChange::{DiskLost, Killed, KilledWithLoss, PowerLoss, PowerLossWithLoss, Restarted};
        match self {
            Self::FaultsEnded
            | Self::Process(Killed | KilledWithLoss | PowerLoss | PowerLossWithLoss | DiskLost | Restarted) => {
                Span::ZERO
            }
            _ => WINDOW,
        }
    }
}

impl Timeline {
    /// An empty timeline.
    pub fn new(names: Names) -> Self {
        Self::starting_at(names, Instant::ZERO)
    }

    /// Creates an empty timeline. As in the verdict, write stalls are measured from `start`, the end of the warm-up.
    pub fn starting_at(names: Names, start: Instant) -> Self {
        Self {
            consumers: GroupTimeline::new(names.clone()),
            guests: GuestLines::default(),
            names,
            entries: Vec::new(),
            open: ChunkedMap::new(),
            faults: ActiveFaults::default(),
            session_owners: ChunkedMap::new(),
            zk_leader: None,
            leaders: ChunkedMap::new(),
            isr: ChunkedMap::new(),
            active: ChunkedSet::new(),
            seen: ChunkedMap::new(),
            log: CommittedLog::default(),
            voters: None,
            tracks_sends: true,
            writes: Writes::new(start),
            losses: Losses::without_times(),
            sessions: SessionFigures::new(Instant::ZERO),
            metadata: Metadata::default(),
            operations: OperationTimeline::default(),
            places: Vec::new(),
        }
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        if self.tracks_sends {
            self.writes.observe(seen);
            if let Some(loss) = self.losses.observe(seen) {
                self.on_loss(seen.at, loss);
            }
        }
        self.consumers.observe(seen);
        self.observe_operations(seen);
        let records = self.log.observe(seen);
        self.on_metadata(seen.at, records);
        let (at, process) = (seen.at, seen.process);
        match &seen.what {
            _ if self.metadata.is_obsolete(seen) => {}
            Observation::FaultBegin { fault, name, .. } if !is_step(name) => {
                self.faults.begin(*fault, ());
                self.show(seen);
            }
            Observation::FaultEnd { fault } if self.faults.end(*fault) => {
                if let Event::FaultsEnded { faults } =
                    self.merge(at, Kind::FaultsEnded, Event::FaultsEnded { faults: Vec::new() })
                {
                    insert(faults, *fault);
                }
            }
            Observation::Up if seen.incarnation > 1 => self.process(at, ProcessChange::Restarted, process),
            Observation::Down { lossy, cause } => self.on_down(seen, *lossy, cause),
            Observation::Registered { .. } => self.process(at, ProcessChange::Registered, process),
            Observation::ZkRole { role, .. } => self.on_zk_role(seen, *role),
            Observation::ZkClient { state, session } => self.on_zk_client(at, process, *state, *session),
            Observation::ZkSessionExpiring { session, .. } => self.on_expiring(at, process, *session),
            Observation::ZkWrite { error, .. } => {
                if let Some(after) = self.sessions.ended(seen, *error).filter(|gap| *gap >= OUTAGE) {
                    self.push(at, Event::ZooKeeperWritesResumed { client: process, after });
                }
            }
            Observation::ActiveController { active } => self.on_active(at, process, *active),
            // Add a line only if the sum changed. The line shows how many servers the scraper reaches, but a change in
            // that number alone adds no line.
            Observation::ControllersSeen { site, sum, .. } if self.seen.insert(site.clone(), *sum) != Some(*sum) => {
                self.show(seen);
            }
            Observation::Guest { report } if self.guests.shows(process, report) => self.show(seen),
            // A fault that names many methods or none stalls threads at hundreds of places, and reports no stacks.
            Observation::ThreadStalled { stack, .. } if !stack.is_empty() => self.show(seen),
            Observation::Migration { event } => {
                if migration::is_rollback(seen) {
                    self.isr.values_mut().for_each(|(epoch, _)| *epoch = -1);
                }
                if migration::text("", event).is_some() {
                    self.show(seen);
                }
            }
            what if has_own_line(what) => self.show(seen),
            _ => self.observe_data(seen),
        }
    }

    /// Handles a fault or step that another cluster's timeline reports.
    pub(super) fn observe_elsewhere(&mut self, seen: &Observed) {
        self.metadata.observe(seen);
    }

    fn observe_operations(&mut self, seen: &Observed) {
        let changes = self.metadata.observe(seen);
        self.operations.observe(seen, &changes, &self.metadata);
        self.places.resize(self.operations.entries.len(), self.entries.len());
        for change in changes {
            if let Change::TopicDeleted(topic) | Change::TopicRecreated(topic) = change {
                self.leaders.retain(|partition, _| partition.topic != topic);
                self.isr.retain(|partition, _| partition.topic != topic);
                self.consumers.forget(topic);
            }
        }
    }

    /// Returns the lines of a run that ends at `now`, in time order.
    pub fn finish(mut self, now: Instant) -> Vec<Line> {
        for (place, entry) in self.places.into_iter().zip(self.operations.entries).rev() {
            self.entries.insert(place, entry);
        }
        let partitions = self.writes.partitions();
        self.entries.extend(outages::entries(self.writes.finish(now), partitions));
        let mut lines: Vec<Line> = lines(self.entries, &self.names).chain(self.consumers.finish(now)).collect();
        lines.sort_by_key(|line| line.at);
        lines
    }

    /// Handles the frequent observations, those of replicas and producers.
    fn observe_data(&mut self, seen: &Observed) {
        let (at, process) = (seen.at, seen.process);
        match &seen.what {
            Observation::SendUnknown { error, .. } | Observation::SendFail { error, .. } => {
                let indeterminate = matches!(seen.what, Observation::SendUnknown { .. });
                let new = Event::SendsFailed { producer: process, indeterminate, errors: Errors::default() };
                if let Event::SendsFailed { errors, .. } =
                    self.merge(at, Kind::SendsFailed(process, indeterminate), new)
                {
                    errors.add(*error);
                }
            }
            Observation::LeaderBegin { partition, .. } => {
                if let Some(from) = self.leaders.insert(*partition, process).filter(|old| *old != process) {
                    self.partition(
                        seen,
                        Kind::LeaderMoved,
                        *partition,
                        PartitionChange::LeaderMoved { from, to: process },
                    );
                }
            }
            Observation::IsrLocal { partition, leader_epoch, isr, .. } => {
                self.on_isr(seen, *partition, *leader_epoch, isr);
            }
            &Observation::Truncate { partition, from, to, reason, .. } if from > to => match reason {
                TruncateReason::Recovery => {
                    self.partition(
                        seen,
                        Kind::UnflushedLost(process),
                        partition,
                        PartitionChange::UnflushedLost { from, to },
                    );
                }
                _ => self.partition(seen, Kind::Truncated, partition, PartitionChange::Truncated { from, to }),
            },
            &Observation::LogDeleted { partition, .. } => {
                self.partition(seen, Kind::LogDeleted, partition, PartitionChange::LogDeleted);
            }
            &Observation::ControlRequest { controller, controller_epoch: epoch, applied: false, .. } => {
                let new = Event::StaleRequests { brokers: Vec::new(), requests: 0, controller, epoch };
                if let Event::StaleRequests { brokers, requests, .. } = self.merge(at, Kind::StaleRequests, new) {
                    insert(brokers, process);
                    *requests += 1;
                }
            }
            _ => {}
        }
    }

    fn on_metadata(&mut self, at: Instant, records: &[Record]) {
        for record in records {
            if let &Record::BrokerChange { broker, fenced: Some(fenced), shutting_down: false, .. } = record
                && let Event::Fencing { brokers, .. } =
                    self.merge(at, Kind::Fencing(fenced), Event::Fencing { fenced, brokers: Vec::new() })
            {
                insert(brokers, broker);
            }
            if let Some(voters) = record.voters()
                && self.voters.replace(voters.clone()).is_some()
            {
                self.push(at, Event::Voters { voters: voters.iter().map(|voter| voter.node).collect() });
            }
        }
    }

    pub(super) fn on_loss(&mut self, at: Instant, Loss { partition, records: more, how }: Loss) {
        let how = match how {
            LossKind::NewLeader(leader) => Missing::NewLeader(leader),
            LossKind::OldLeader(leader) => Missing::StaleLeader(leader),
            LossKind::Late => Missing::Late,
        };
        let new = Event::RecordsMissing { how, records: 0, first: partition, partitions: 0 };
        if let (Event::RecordsMissing { records, partitions, .. }, count) =
            self.cover(at, Kind::Missing(how), partition, new)
        {
            (*records, *partitions) = (*records + more, count);
        }
    }

    fn on_down(&mut self, seen: &Observed, lossy: bool, cause: &DownCause) {
        let (at, process) = (seen.at, seen.process);
        match (cause, lossy) {
            (DownCause::Killed, false) => self.process(at, ProcessChange::Killed, process),
            (DownCause::Killed, true) => self.process(at, ProcessChange::KilledWithLoss, process),
            (DownCause::HostCrash, false) => self.process(at, ProcessChange::PowerLoss, process),
            (DownCause::HostCrash, true) => self.process(at, ProcessChange::PowerLossWithLoss, process),
            (DownCause::DiskLost, _) => self.process(at, ProcessChange::DiskLost, process),
            (DownCause::Exited(_), _) => self.show(seen),
        }
        self.step_down(at, process);
        self.on_active(at, process, false);
    }

    fn on_zk_role(&mut self, seen: &Observed, role: ZkRole) {
        if role != ZkRole::Leading {
            self.step_down(seen.at, seen.process);
        }
        match role {
            ZkRole::Looking => self.process(seen.at, ProcessChange::Looking, seen.process),
            ZkRole::Electing | ZkRole::Synchronizing => {}
            ZkRole::Following => self.process(seen.at, ProcessChange::Following, seen.process),
            ZkRole::Leading => {
                self.zk_leader = Some(seen.process);
                self.show(seen);
            }
        }
    }

    fn step_down(&mut self, at: Instant, server: ProcessId) {
        if let Some(leader) = self.zk_leader.take_if(|leader| *leader == server) {
            self.push(at, Event::ZooKeeperLeaderLost { leader });
        }
    }

    fn on_zk_client(&mut self, at: Instant, client: ProcessId, state: ZkClientState, session: SessionId) {
        let change = match state {
            ZkClientState::Connected => {
                self.session_owners.insert(session, client);
                ProcessChange::Connected
            }
            ZkClientState::Disconnected => ProcessChange::Disconnected,
            ZkClientState::Expired => ProcessChange::SessionExpired,
        };
        self.process(at, change, client);
    }

    fn on_expiring(&mut self, at: Instant, leader: ProcessId, session: SessionId) {
        let owner = self.session_owners.get(&session).copied();
        let new = Event::SessionsExpiring { leader, sessions: 0, owners: Vec::new() };
        if let Event::SessionsExpiring { sessions, owners, .. } = self.merge(at, Kind::Expiring(leader), new) {
            *sessions += 1;
            owner.into_iter().for_each(|owner| insert(owners, owner));
        }
    }

    fn on_active(&mut self, at: Instant, process: ProcessId, is_active: bool) {
        let has_changed = if is_active { self.active.insert(process) } else { self.active.remove(&process) };
        if !has_changed {
            return;
        }
        let active = self.active.iter().copied().collect();
        for (_, _, event) in self.entries.iter_mut().rev().take_while(|(began, ..)| is_active && *began == at) {
            if let Event::Observed { process, observation: Observation::ControllerBegin { epoch } } = *event {
                *event = Event::Controllers { active, elected: Some((process, epoch)) };
                return;
            }
        }
        self.push(at, Event::Controllers { active, elected: None });
    }

    fn on_isr(&mut self, seen: &Observed, partition: TopicPartition, leader_epoch: i32, isr: &Arc<[BrokerId]>) {
        // Ignore the ISR that a stale leader reports.
        if self.isr.get(&partition).is_some_and(|(newest, _)| leader_epoch < *newest) {
            return;
        }
        let before = self.isr.insert(partition, (leader_epoch, isr.len()));
        let isr = isr.clone();
        match before {
            Some((_, before)) if isr.len() < before => {
                self.partition(seen, Kind::IsrShrunk, partition, PartitionChange::IsrShrunk { isr });
            }
            Some((_, before)) if isr.len() > before => {
                self.partition(seen, Kind::IsrExpanded, partition, PartitionChange::IsrExpanded { isr });
            }
            _ => {}
        }
    }

    fn show(&mut self, seen: &Observed) {
        self.push(seen.at, Event::Observed { process: seen.process, observation: seen.what.clone() });
    }

    fn push(&mut self, at: Instant, event: Event) {
        self.entries.push((at, at, event));
    }

    fn process(&mut self, at: Instant, change: ProcessChange, process: ProcessId) {
        let new = Event::Processes { change, processes: Vec::new() };
        if let Event::Processes { processes, .. } = self.merge(at, Kind::Process(change), new) {
            insert(processes, process);
        }
    }

    fn partition(&mut self, seen: &Observed, kind: Kind, first: TopicPartition, change: PartitionChange) {
        let new = Event::Partitions { change, first, partitions: 0, brokers: Vec::new() };
        if let (Event::Partitions { partitions, brokers, .. }, count) = self.cover(seen.at, kind, first, new) {
            *partitions = count;
            insert(brokers, seen.process);
        }
    }

    /// Returns the event of this kind that is still open at `at`, or inserts `new`.
    fn merge(&mut self, at: Instant, kind: Kind, new: Event) -> &mut Event {
        let open = self.open.get(&kind).map(|(index, _)| *index);
        let index = open.filter(|index| at - self.entries[*index].1 <= kind.window()).unwrap_or_else(|| {
            self.open.insert(kind, (self.entries.len(), ChunkedSet::new()));
            self.entries.push((at, at, new));
            self.entries.len() - 1
        });
        let (_, until, event) = &mut self.entries[index];
        *until = at;
        event
    }

    /// Like [`Self::merge`], and also returns the number of partitions that the event covers, including `partition`.
    fn cover(&mut self, at: Instant, kind: Kind, partition: TopicPartition, new: Event) -> (&mut Event, usize) {
        self.merge(at, kind, new);
        let (index, partitions) = self.open.entry(kind).or_default();
        partitions.insert(partition);
        (&mut self.entries[*index].2, partitions.len())
    }
}

/// Returns whether every observation of this kind gets its own line.
fn has_own_line(what: &Observation) -> bool {
    matches!(
        what,
        Observation::Pause
            | Observation::Resume
            | Observation::ControllerBegin { .. }
            | Observation::ControllerReady { .. }
            | Observation::QuorumRole { role: QuorumRole::Resigned, .. }
            | Observation::QuorumDiskReplaced { .. }
            | Observation::QuorumLogDiscarded { .. }
            | Observation::QuorumVoterChange { .. }
            | Observation::KraftVersionUpgrade { .. }
            | Observation::MetadataSnapshotLoaded { .. }
            | Observation::RegistrationFailed { .. }
            | Observation::ControlledShutdownBegin
            | Observation::Supervisor { .. }
            | Observation::ControlledShutdownEnd { .. }
            | Observation::LogsClosed { .. }
            | Observation::LogRecoveryBegin { .. }
            | Observation::LogRecoveryEnd { .. }
            | Observation::LogDirOffline { .. }
            | Observation::OffsetsExpired { .. }
            | Observation::MirrorTasks { .. }
            | Observation::MirrorTaskFailed { .. }
    )
}

/// Inserts into a sorted list without duplicates.
pub(super) fn insert<T: Ord>(list: &mut Vec<T>, item: T) {
    if let Err(index) = list.binary_search(&item) {
        list.insert(index, item);
    }
}
