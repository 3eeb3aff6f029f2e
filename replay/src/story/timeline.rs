//! The story of a run: observations condensed into lines that an operator can read.
//!
//! Things of a kind that happen close together at the same place become one line with a count: a lost broker moves a hundred
//! partitions, and that is one event for whoever reads.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;

use models::id::{BrokerId, FaultId, ProcessId, SessionId, TopicPartition};
use models::kafka::kraft::records::Record;
use models::kafka::kraft::voters::{VoterChange, VoterChangeEnd, Voters};
use models::observation::{DownCause, Observation, Observed, QuorumRole, TruncateReason, ZkClientState, ZkRole};
use models::process::DiskError;
use models::time::{Instant, Span};
use models::zk::protocol::ZkError;

use super::errors::Errors;
use super::groups::GroupStory;
use super::names::Names;
use super::outages::Outages;
use super::sessions::SessionFigures;
use super::{many, mirrors};
use crate::verdict::losses::{How, Loss, Losses};

/// Lines of the same kind and place that are closer than this become one.
const WINDOW: Span = Span::from_ms(1_500);
/// A record that waits for its acknowledgement for this long is an outage worth a line.
pub const OUTAGE: Span = Span::from_secs(3);

/// A line of the story.
#[derive(Clone, Debug)]
pub struct Line {
    /// When the first of the things happened.
    pub at: Instant,
    /// When the last of them happened.
    pub until: Instant,
    /// What it is about, for the margin: `fault`, `zookeeper`, `controller` ...
    pub topic: &'static str,
    /// The text.
    pub text: String,
}

/// Collects the story.
#[derive(Clone, Debug)]
pub struct Timeline {
    names: Names,
    lines: Vec<Line>,
    groups: BTreeMap<(Kind, u64), Group>,
    /// Faults that have begun and not ended.
    faults: BTreeSet<FaultId>,
    /// Whose ZooKeeper session it is.
    owners: BTreeMap<SessionId, ProcessId>,
    zk_leader: Option<ProcessId>,
    leaders: BTreeMap<TopicPartition, (ProcessId, i32)>,
    /// Leader epoch and length of each ISR.
    isr: BTreeMap<TopicPartition, (i32, usize)>,
    active: BTreeSet<ProcessId>,
    /// When the newest controller was elected, and its line.
    elected: Option<(Instant, usize)>,
    seen: BTreeMap<Arc<str>, u32>,
    /// How much of the metadata log has been told; every controller hears of each record.
    read: u64,
    /// Of the metadata quorum, where they can change.
    voters: Option<Voters>,
    outages: Outages,
    losses: Losses,
    consumers: GroupStory,
    sessions: SessionFigures,
}

/// What lines can be merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    FaultOver,
    Killed,
    /// With its host.
    Crashed,
    DiskGone,
    Started,
    Registered,
    /// In KRaft mode: the controllers no longer count on a broker, or do so again.
    Fenced,
    Unfenced,
    Looking,
    Following,
    SessionLost,
    SessionBack,
    SessionExpired,
    LeaderMoved,
    /// A leader has begun without them.
    Lost,
    /// A deposed leader goes on acknowledging.
    Doomed,
    Late,
    IsrShrunk,
    IsrGrown,
    Truncated,
    Recovered,
    Unknown,
    Failed,
    Rejected,
    Expiring,
}

impl Kind {
    /// Whether it is one thing for whoever reads, wherever it happens: a lost broker changes the ISRs of all others.
    fn is_told_of_all(self) -> bool {
        matches!(self, Self::LeaderMoved | Self::IsrShrunk | Self::IsrGrown | Self::Truncated | Self::Rejected)
    }

    /// Lines that are closer than this become one. What is done to processes may be done again a second later.
    fn window(self) -> Span {
        match self {
            Self::FaultOver | Self::Killed | Self::Crashed | Self::DiskGone | Self::Started => Span::ZERO,
            _ => WINDOW,
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Group {
    /// Its line, which is written when nothing more can come to it.
    line: usize,
    last: Instant,
    count: u64,
    who: BTreeSet<u64>,
    places: BTreeSet<u64>,
    detail: String,
    /// Of records that failed.
    errors: Errors,
}

impl Timeline {
    /// A story that has not begun.
    pub fn new(names: Names) -> Self {
        Self {
            consumers: GroupStory::new(names.clone()),
            names,
            lines: Vec::new(),
            groups: BTreeMap::new(),
            faults: BTreeSet::new(),
            owners: BTreeMap::new(),
            zk_leader: None,
            leaders: BTreeMap::new(),
            isr: BTreeMap::new(),
            active: BTreeSet::new(),
            elected: None,
            seen: BTreeMap::new(),
            read: 0,
            voters: None,
            outages: Outages::default(),
            losses: Losses::default(),
            sessions: SessionFigures::new(Instant::ZERO),
        }
    }

    /// Takes an observation.
    pub fn observe(&mut self, seen: &Observed) {
        let at = seen.at;
        let who = seen.process;
        self.outages.observe(seen);
        if let Some(loss) = self.losses.observe(seen) {
            self.on_loss(at, loss);
        }
        self.consumers.observe(seen);
        match &seen.what {
            Observation::FaultBegin { fault, text, .. } => {
                self.faults.insert(*fault);
                self.line(at, "fault", format!("{fault} begins: {text}"));
            }
            // What lasts for no time has no end of its own.
            Observation::FaultEnd { fault } if self.faults.remove(fault) => {
                self.group(at, Kind::FaultOver, 0, fault.0.into(), String::new());
            }
            Observation::Up if seen.incarnation > 1 => {
                self.group(at, Kind::Started, 0, who.0.into(), String::new());
            }
            Observation::Down { lossy, cause } => self.on_down(at, who, *lossy, cause),
            Observation::Pause => self.line(at, "process", format!("{} stands still", self.names.process(who))),
            Observation::Resume => self.line(at, "process", format!("{} goes on", self.names.process(who))),
            Observation::ZkRole { role, epoch, .. } => self.on_zk_role(at, who, *role, *epoch),
            Observation::ZkClient { state, session } => self.on_zk_client(at, who, *state, *session),
            Observation::ZkSessionExpiring { session, .. } => {
                self.group(at, Kind::Expiring, u64::from(who.0), session.0, String::new());
            }
            Observation::ActiveController { active } => self.on_active(at, who, *active),
            Observation::ControllersSeen { site, sum, reached } => self.on_seen(at, site, *sum, *reached),
            Observation::ControllerBegin { epoch } => {
                self.elected = Some((at, self.lines.len()));
                self.line(at, "controller", format!("{} is elected, epoch {epoch}", self.names.process(who)));
            }
            Observation::ControllerReady { epoch } => {
                let text = format!("{} has taken over, epoch {epoch}", self.names.process(who));
                self.line(at, "controller", text);
            }
            // Only a quorum that has forgotten some of it has a leader with less than has been told.
            Observation::QuorumRole { role: QuorumRole::Leader, end, .. } => self.read = self.read.min(*end),
            Observation::QuorumRole { role: QuorumRole::Resigned, epoch, .. } => {
                let text =
                    format!("{} gives up the lead of the metadata quorum, epoch {epoch}", self.names.process(who));
                self.line(at, "controller", text);
            }
            Observation::QuorumDiskReplaced { votes } => {
                let meaning = match votes {
                    true => "it votes as before, and remembers neither its votes nor any metadata",
                    false => "it has no vote until its old self is removed from the voters and it is added",
                };
                self.line(
                    at,
                    "controller",
                    format!("{} came back without its disk: {meaning}", self.names.process(who)),
                );
            }
            Observation::MetadataSnapshotLoaded { from, end, .. } => {
                let whose = self.names.process(who);
                let text = match from {
                    0 => format!("{whose} has no metadata, and takes a snapshot of the {end} records that there are"),
                    _ => format!(
                        "{whose} knows the first {from} records of the metadata log, and goes on from a snapshot of {end}"
                    ),
                };
                self.line(at, "controller", text);
            }
            Observation::KraftVersionUpgrade { end } => {
                let text = match end {
                    VoterChangeEnd::Done => {
                        "kraft.version is 1: voters can be added and removed, and a vote belongs to a disk".to_owned()
                    }
                    _ => format!("kraft.version stays 0: {}", end.reason()),
                };
                self.line(at, "controller", text);
            }
            Observation::QuorumVoterChange { change, end } => self.on_voter_change(at, *change, *end),
            Observation::Registered { .. } => self.group(at, Kind::Registered, 0, who.0.into(), String::new()),
            Observation::RegistrationFailed { broker, reason } => {
                self.line(at, "registered", format!("broker {broker} FAILED for good: {reason}"));
            }
            Observation::MetadataCommitted { base_offset, records, .. } => self.on_metadata(at, *base_offset, records),
            Observation::ZkWrite { error, .. } => self.on_zk_write(seen, *error),
            what if self.on_life_cycle(at, who, what) => {}
            what => match mirrors::line(&self.names.process(who), what) {
                Some(text) => self.line(at, "mirror", text),
                None => self.observe_data(seen),
            },
        }
    }

    fn on_voter_change(&mut self, at: Instant, change: VoterChange, end: VoterChangeEnd) {
        let node = change.replica().node;
        let what = match change {
            VoterChange::Add(_) => format!("add controller {node} to its voters"),
            VoterChange::Remove(_) => format!("remove controller {node} from its voters"),
        };
        let text = match end {
            VoterChangeEnd::Done => format!("the metadata quorum agrees to {what}"),
            _ => format!("the metadata quorum does not {what}: {}", end.reason()),
        };
        self.line(at, "controller", text);
    }

    fn on_metadata(&mut self, at: Instant, base_offset: u64, records: &[Record]) {
        let known = self.read;
        self.read = known.max(base_offset + records.len() as u64);
        for (_, record) in (base_offset..).zip(records).skip_while(|(offset, _)| *offset < known) {
            if let Record::BrokerChange { broker, fenced: Some(fenced), shutting_down: false, .. } = record {
                let kind = if *fenced { Kind::Fenced } else { Kind::Unfenced };
                self.group(at, kind, 0, broker.0 as u64, String::new());
            }
            if let Some(voters) = record.voters()
                && self.voters.replace(voters.clone()).is_some()
            {
                let ids: Vec<String> = voters.iter().map(|voter| voter.node.to_string()).collect();
                let majority = voters.len() / 2 + 1;
                let text = format!(
                    "voters of the metadata quorum are {} now; {majority} of them are a majority",
                    ids.join(", ")
                );
                self.line(at, "controller", text);
            }
        }
    }

    fn on_zk_write(&mut self, seen: &Observed, error: Option<ZkError>) {
        if let Some(gap) = self.sessions.ended(seen, error).filter(|gap| *gap >= OUTAGE) {
            let text = format!("{} writes to ZooKeeper again, after {gap}", self.names.process(seen.process));
            self.line(seen.at, "clients", text);
        }
    }

    /// Ends the story: what was still being merged is written, in the order of time.
    pub fn finish(mut self, now: Instant) -> Vec<Line> {
        let open: Vec<_> = self.groups.keys().copied().collect();
        for key in open {
            self.close(key);
        }
        self.lines.extend(self.outages.finish(now));
        self.lines.extend(self.consumers.finish(now));
        self.lines.sort_by_key(|line| line.at);
        self.lines
    }

    /// The frequent ones: replicas and clients.
    fn observe_data(&mut self, seen: &Observed) {
        let at = seen.at;
        let who = seen.process;
        match &seen.what {
            Observation::SendUnknown { partition, error, .. } => {
                self.add(at, (Kind::Unknown, who.0.into()), key_of(*partition), 1, String::new()).errors.add(*error);
            }
            Observation::SendFail { partition, error, .. } => {
                self.add(at, (Kind::Failed, who.0.into()), key_of(*partition), 1, String::new()).errors.add(*error);
            }
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                let before = self.leaders.insert(*partition, (who, *leader_epoch));
                if let Some((old, _)) = before
                    && old != who
                {
                    let detail = format!("{partition} from {} to {}", self.names.process(old), self.names.process(who));
                    self.group(at, Kind::LeaderMoved, u64::from(who.0), key_of(*partition), detail);
                }
            }
            Observation::IsrLocal { partition, leader_epoch, isr, .. } => {
                self.on_isr(at, who, *partition, *leader_epoch, isr);
            }
            Observation::Truncate { partition, from, to, reason, .. } if from > to => {
                let kind = if *reason == TruncateReason::Recovery { Kind::Recovered } else { Kind::Truncated };
                let detail = format!("{partition} {from} to {to}");
                self.group(at, kind, u64::from(who.0), key_of(*partition), detail);
            }
            Observation::ControlRequest { controller, controller_epoch, applied: false, .. } => {
                let detail = format!("from broker {controller}, epoch {controller_epoch}");
                self.group(at, Kind::Rejected, u64::from(who.0), 0, detail);
            }
            _ => {}
        }
    }

    fn on_loss(&mut self, at: Instant, Loss { partition, records, how }: Loss) {
        let (kind, place) = match how {
            How::NewLeader(process) => (Kind::Lost, process.0),
            How::OldLeader(process) => (Kind::Doomed, process.0),
            How::Late => (Kind::Late, 0),
        };
        self.add(at, (kind, place.into()), key_of(partition), records, partition.to_string());
    }

    fn on_down(&mut self, at: Instant, who: ProcessId, lossy: bool, cause: &DownCause) {
        let lossy = u64::from(lossy);
        match cause {
            DownCause::Killed => self.group(at, Kind::Killed, lossy, who.0.into(), String::new()),
            DownCause::HostCrash => self.group(at, Kind::Crashed, lossy, who.0.into(), String::new()),
            DownCause::DiskLost => self.group(at, Kind::DiskGone, 0, who.0.into(), String::new()),
            DownCause::Exited(reason) => {
                let text = format!("{} exits: {reason}{}", self.names.process(who), unflushed(lossy));
                self.line(at, "process", text);
            }
        }
        if self.zk_leader == Some(who) {
            self.lose_quorum(at);
        }
        self.on_active(at, who, false);
    }

    /// A broker's orderly end, and its log directories. Returns whether it was about that.
    fn on_life_cycle(&mut self, at: Instant, who: ProcessId, what: &Observation) -> bool {
        let name = || self.names.process(who);
        let (topic, text) = match what {
            Observation::ControlledShutdownBegin => {
                ("process", format!("{} is told to stop and asks for a controlled shutdown", name()))
            }
            Observation::ControlledShutdownEnd { attempt, remaining } => {
                let outcome = match remaining {
                    Some(0) => "has handed everything over".to_owned(),
                    Some(count) => format!("still leads {}", many(u64::from(*count), "partition")),
                    None => "had no answer from a controller".to_owned(),
                };
                ("process", format!("{} {outcome} (controlled shutdown, attempt {attempt})", name()))
            }
            Observation::LogsClosed { clean, bytes } => {
                let how =
                    if *clean { "flushed its logs and marked them clean" } else { "could NOT close its logs cleanly" };
                ("log", format!("{} {how} ({})", name(), size(*bytes)))
            }
            Observation::LogRecoveryBegin { dir, logs, bytes } => {
                let what = format!("{} of directory {dir}, {}", many(u64::from(*logs), "log"), size(*bytes));
                ("log", format!("{} was not stopped cleanly: recovers {what}", name()))
            }
            Observation::LogRecoveryEnd { dir, bytes } => {
                ("log", format!("{} has recovered directory {dir}, {}", name(), size(*bytes)))
            }
            Observation::LogDirOffline { dir, partitions, error } => {
                let why = match error {
                    DiskError::Full => "no space left on device",
                    DiskError::Io => "input/output error",
                };
                (
                    "log",
                    format!(
                        "{} loses log directory {dir} with {}: {why}",
                        name(),
                        many(u64::from(*partitions), "replica")
                    ),
                )
            }
            _ => return false,
        };
        self.line(at, topic, text);
        true
    }

    fn on_zk_role(&mut self, at: Instant, who: ProcessId, role: ZkRole, epoch: u32) {
        if self.zk_leader == Some(who) && role != ZkRole::Leading {
            self.lose_quorum(at);
        }
        match role {
            ZkRole::Looking => self.group(at, Kind::Looking, 0, u64::from(who.0), String::new()),
            ZkRole::Electing | ZkRole::Synchronizing => {}
            ZkRole::Following => self.group(at, Kind::Following, 0, u64::from(who.0), String::new()),
            ZkRole::Leading => {
                self.zk_leader = Some(who);
                self.line(at, "zookeeper", format!("{} leads the ensemble, epoch {epoch}", self.names.process(who)));
            }
        }
    }

    fn lose_quorum(&mut self, at: Instant) {
        if let Some(leader) = self.zk_leader.take() {
            self.line(at, "zookeeper", format!("{} no longer leads", self.names.process(leader)));
        }
    }

    fn on_zk_client(&mut self, at: Instant, who: ProcessId, state: ZkClientState, session: SessionId) {
        let kind = match state {
            ZkClientState::Connected => {
                self.owners.insert(session, who);
                Kind::SessionBack
            }
            ZkClientState::Disconnected => Kind::SessionLost,
            ZkClientState::Expired => Kind::SessionExpired,
        };
        self.group(at, kind, 0, u64::from(who.0), String::new());
    }

    fn on_active(&mut self, at: Instant, who: ProcessId, active: bool) {
        let changed = if active { self.active.insert(who) } else { self.active.remove(&who) };
        if changed {
            let list: Vec<_> = self.active.iter().map(|p| self.names.process(*p)).collect();
            let who = if list.is_empty() { String::new() } else { format!(" ({})", list.join(", ")) };
            let count = format!("ActiveControllerCount is {}{who}", list.len());
            match self.elected.take_if(|(elected, _)| *elected == at && active) {
                Some((_, line)) => self.lines[line].text += &format!("; {count}"),
                None => self.line(at, "controller", count),
            }
        }
    }

    /// How many brokers a monitor reaches is part of the line, but no reason for one.
    fn on_seen(&mut self, at: Instant, site: &Arc<str>, sum: u32, reached: u32) {
        if self.seen.insert(Arc::clone(site), sum) != Some(sum) {
            // Brokers, or in KRaft mode controllers.
            let answers = match reached {
                0 => "nobody answers".to_owned(),
                1 => "1 answers".to_owned(),
                _ => format!("{reached} answer"),
            };
            let text = format!("ActiveControllerCount seen from {site} is {sum} ({answers})");
            self.line(at, "monitor", text);
        }
    }

    fn on_isr(&mut self, at: Instant, who: ProcessId, partition: TopicPartition, leader_epoch: i32, isr: &[BrokerId]) {
        // What a leader takes for the ISR that has been replaced and has not heard of it is nobody else's.
        if self.isr.get(&partition).is_some_and(|(newest, _)| leader_epoch < *newest) {
            return;
        }
        let before = self.isr.insert(partition, (leader_epoch, isr.len())).map(|(_, len)| len);
        let kind = match before {
            Some(before) if isr.len() < before => Kind::IsrShrunk,
            Some(before) if isr.len() > before => Kind::IsrGrown,
            _ => return,
        };
        let ids: Vec<_> = isr.iter().map(ToString::to_string).collect();
        self.group(at, kind, u64::from(who.0), key_of(partition), format!("{partition} to [{}]", ids.join(",")));
    }

    fn line(&mut self, at: Instant, topic: &'static str, text: String) {
        self.lines.push(Line { at, until: at, topic, text });
    }

    /// Adds one thing to the open group of its kind and place, or opens a new one.
    fn group(&mut self, at: Instant, kind: Kind, place: u64, who: u64, detail: String) {
        self.add(at, (kind, place), who, 1, detail);
    }

    /// The same for `count` things.
    fn add(&mut self, at: Instant, (kind, place): (Kind, u64), who: u64, count: u64, detail: String) -> &mut Group {
        let key = (kind, if kind.is_told_of_all() { 0 } else { place });
        if self.groups.get(&key).is_some_and(|group| at.since(group.last) > kind.window()) {
            self.close(key);
        }
        let group = self.groups.entry(key).or_insert_with(|| {
            // It stands where its first thing happened, also among others of the same moment.
            self.lines.push(Line { at, until: at, topic: "", text: String::new() });
            Group { line: self.lines.len() - 1, detail, ..Group::default() }
        });
        group.last = at;
        group.count += count;
        group.who.insert(who);
        group.places.insert(place);
        group
    }

    fn close(&mut self, key: (Kind, u64)) {
        let Some(group) = self.groups.remove(&key) else { return };
        let (topic, text) = self.describe(key, &group);
        let line = &mut self.lines[group.line];
        (line.until, line.topic, line.text) = (group.last, topic, text);
    }

    fn describe(&self, (kind, place): (Kind, u64), group: &Group) -> (&'static str, String) {
        let at_place = || self.names.process(ProcessId(place as u16));
        let names = |ids: &BTreeSet<u64>| {
            let names: Vec<_> = ids.iter().map(|id| self.names.process(ProcessId(*id as u16))).collect();
            names.join(", ")
        };
        let who = || names(&group.who);
        let brokers = || {
            let brokers: Vec<_> = group.who.iter().map(|id| format!("broker {id}")).collect();
            brokers.join(", ")
        };
        // `does` is said of one, `do_` of several.
        let all_places = |does: &str, do_: &str| {
            format!("{} {}", names(&group.places), if group.places.len() == 1 { does } else { do_ })
        };
        let all_who = |does: &str, do_: &str| format!("{} {}", who(), if group.who.len() == 1 { does } else { do_ });
        let partitions = |verb: &str| {
            let mut text = format!("{verb} {}", many(group.who.len() as u64, "partition"));
            let _ = write!(text, " ({}{})", group.detail, if group.who.len() > 1 { ", ..." } else { "" });
            text
        };
        let of = || match group.who.len() {
            1 => group.detail.clone(),
            all => format!("{} and {}", group.detail, many(all as u64 - 1, "more partition")),
        };
        let acknowledged = || many(group.count, "acknowledged record");
        let records =
            |what: &str| format!("{} of {} {what} ({})", many(group.count, "record"), at_place(), group.errors);
        match kind {
            Kind::FaultOver => {
                let faults: Vec<_> = group.who.iter().map(|fault| FaultId(*fault as u32).to_string()).collect();
                ("fault", format!("{} {}", faults.join(", "), if faults.len() == 1 { "ends" } else { "end" }))
            }
            Kind::Killed => ("process", all_who("is killed", "are killed") + unflushed(place)),
            Kind::Crashed => ("process", all_who("dies with its host", "die with their hosts") + unflushed(place)),
            Kind::DiskGone => {
                ("process", all_who("is killed, and its disk is gone", "are killed, and their disks are gone"))
            }
            Kind::Started => ("process", all_who("starts again", "start again")),
            Kind::Registered => ("registered", who()),
            Kind::Fenced => ("controller", format!("fenced: {}", brokers())),
            Kind::Unfenced => ("controller", format!("unfenced: {}", brokers())),
            Kind::Looking => ("zookeeper", format!("looking for a leader: {}", who())),
            Kind::Following => ("zookeeper", format!("following: {}", who())),
            Kind::SessionLost => ("session", format!("disconnected: {}", who())),
            Kind::SessionBack => ("session", format!("connected: {}", who())),
            Kind::SessionExpired => ("session", format!("EXPIRED: {}", who())),
            Kind::Expiring => {
                let owners = group.who.iter().map(|session| self.owners.get(&SessionId(*session)).copied());
                let silent = match owners.collect::<Option<BTreeSet<_>>>() {
                    Some(owners) => {
                        let owners: Vec<_> = owners.into_iter().map(|owner| self.names.process(owner)).collect();
                        format!(
                            "the silent session{} of {}",
                            if owners.len() == 1 { "" } else { "s" },
                            owners.join(", ")
                        )
                    }
                    None => many(group.who.len() as u64, "silent session"),
                };
                ("session", format!("{} proposes to close {silent}", at_place()))
            }
            Kind::LeaderMoved => ("leaders", partitions(&all_places("takes over", "take over"))),
            Kind::Lost => ("LOSS", format!("{} leads {} without {}: lost", at_place(), of(), acknowledged())),
            Kind::Doomed => (
                "LOSS",
                format!("{} still leads {} in its own eyes: {} will be lost", at_place(), of(), acknowledged()),
            ),
            Kind::Late => ("LOSS", format!("{} of {}: their leader is gone", acknowledged(), of())),
            Kind::IsrShrunk => ("isr", partitions(&all_places("shrinks the ISR of", "shrink the ISR of"))),
            Kind::IsrGrown => ("isr", partitions(&all_places("expands the ISR of", "expand the ISR of"))),
            Kind::Truncated => {
                ("log", partitions(&all_places("cuts an unreplicated tail off", "cut unreplicated tails off")))
            }
            Kind::Recovered => ("log", partitions(&format!("{} lost unflushed records of", at_place()))),
            Kind::Unknown => ("clients", records("end without a known outcome")),
            Kind::Failed => ("clients", records("are refused")),
            Kind::Rejected => (
                "controller",
                format!(
                    "{} {} ({})",
                    all_places("refuses", "refuse"),
                    many(group.count, "stale request"),
                    group.detail
                ),
            ),
        }
    }
}

/// A size as people say it.
fn size(bytes: u64) -> String {
    let unit = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000)].into_iter().find(|(_, unit)| bytes >= *unit);
    match unit {
        Some((name, unit)) => format!("{}.{} {name}", bytes / unit, bytes % unit * 10 / unit),
        None => format!("{bytes} B"),
    }
}

/// Of whoever went down: what that took away.
fn unflushed(is_lost: u64) -> &'static str {
    if is_lost == 0 { "" } else { "; unflushed data is lost" }
}

/// The line stands at the first of these writes, which may be older than what keeps the answers away.
fn key_of(partition: TopicPartition) -> u64 {
    (u64::from(partition.topic.0) << 16) | u64::from(partition.partition)
}
