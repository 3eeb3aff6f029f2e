//! A node of the metadata quorum (`KafkaRaftClient`): a voter, or an observer that only reads the log.
//!
//! It models one thread of a process, which blocks on the disk whenever it writes. The owning process forwards the
//! relevant inputs and takes [`RaftEvent`]s from it.
//!
//! | file | contents | in Kafka |
//! |---|---|---|
//! | `poll` | the timed actions of each role | `pollCurrentState` |
//! | `role`, `leader` | the roles and their state | `EpochState` and its subtypes |
//! | `election` | votes, epochs, transitions | `QuorumState`, handlers of Vote, BeginQuorumEpoch, EndQuorumEpoch |
//! | `change`, `upgrade` | voter changes, and the upgrade that enables them | `AddVoterHandler`, `RemoveVoterHandler` |
//! | `fetch` | log replication | handlers of Fetch, `ThresholdPurgatory` |
//! | `network` | requests and connections | `RequestManager`, `KafkaNetworkChannel` |
//! | `snapshots` | writing and transferring snapshots | handlers of FetchSnapshot |
//! | `log`, `disk` | persistent state | `KafkaMetadataLog`, `FileQuorumStateStore` |

mod change;
mod clock;
mod describe;
mod disk;
mod election;
mod fetch;
mod leader;
mod log;
mod network;
mod poll;
mod recovery;
mod role;
mod snapshots;
mod upgrade;

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, TimerId};
use faultline_types::observation::{Observation, QuorumRole};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::{Instant, Span};

use self::change::Requester;
use self::clock::Clock;
use self::disk::Disk;
use self::fetch::DelayedFetch;
use self::network::{Network, Outcome};
use self::role::Role;
use super::KraftTimer;
use super::config::QuorumConfig;
use super::messages::{RaftAnswer, RaftRequest, RaftResponse};
use super::records::{Batch, Record};
use super::rules::Rules;
use super::snapshot::Snapshot;
use super::voters::{Directory, Replica, VoterChange, VoterChangeEnd, Voters};
use crate::kafka::channel::{ChannelTimerKind, ConnInput};
use crate::kafka::protocol::{ErrorCode, Frame, Origin, Response};
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::messages::{Ctx, Message, Timer};

/// The configuration of a quorum node.
#[derive(Clone, Debug, Hash)]
pub struct RaftSpec {
    /// `node.id`. A combined node is modelled as two processes: the controller is the voter, and the broker uses the id
    /// `-1 - node.id`, which no voter has.
    pub me: BrokerId,
    /// The addresses of all controllers, including non-voters.
    pub controllers: Addresses,
    /// The nodes asked for the leader (`controller.quorum.bootstrap.servers`, or else `controller.quorum.voters`).
    pub bootstrap: Arc<[BrokerId]>,
    /// The initial voters of a dynamic quorum (`kafka-storage.sh format --initial-controllers`, kraft.version 1). If
    /// `None`, all controllers are voters regardless of directory id (`controller.quorum.voters`).
    pub initial: Option<Voters>,
    /// The quorum properties, such as timeouts.
    pub config: Arc<QuorumConfig>,
    /// The behaviour of its Kafka version.
    pub rules: Rules,
    /// The enabled known bugs.
    pub defects: Defects,
    /// `socket.connection.setup.timeout.ms` and its maximum.
    pub setup_timeouts: (Span, Span),
}

/// An event for the node's state machine (`RaftClient.Listener`), delivered in order.
#[derive(Clone, Debug, Hash)]
pub enum RaftEvent {
    /// These records are committed.
    Commit(Arc<Batch>),
    /// The state produced by all records below the snapshot's end offset, which are committed.
    Snapshot(Arc<Snapshot>),
    /// The epoch changed, or its leader became known. A node learns of its own leadership only after all earlier
    /// records were delivered.
    Leader(Leadership),
}

/// `LeaderAndEpoch`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Leadership {
    /// The epoch.
    pub epoch: i32,
    /// The epoch's leader, if known.
    pub leader: Option<BrokerId>,
}

/// An item in the Raft thread's inbox.
#[derive(Clone, Debug, Hash)]
enum Inbound {
    Request(Origin, RaftRequest),
    Outcome(Outcome),
    Operator(VoterChange),
    Upgrade,
}

/// A voter or observer of the metadata quorum (`KafkaRaftClient`).
#[derive(Clone, Debug, Hash)]
pub struct Raft {
    spec: Arc<RaftSpec>,
    clock: Clock,
    disk: Disk,
    role: Role,
    /// Unknown after a start or an election.
    high_watermark: Option<u64>,
    network: Network,
    /// Fetches that wait for records.
    waiting: VecDeque<DelayedFetch>,
    inbox: VecDeque<Inbound>,
    /// Responses held back until a flush completes.
    held: Vec<(Origin, RaftResponse)>,
    events: VecDeque<RaftEvent>,
    /// Offset of the next record to deliver to the state machine.
    delivered: u64,
    /// Time of the next snapshot retention check.
    cleans_at: Instant,
    /// The leadership last reported to the state machine.
    notified: Leadership,
    alarm: Option<(TimerId, Instant)>,
    change_end: Option<VoterChangeEnd>,
    /// The deadline for handing over leadership, set once shutdown begins.
    stopping: Option<Instant>,
    /// The time until which its first fsync stands for that of its recovery.
    recovers_until: Option<Instant>,
}

impl Raft {
    /// Creates a node with a freshly formatted disk.
    pub fn new(spec: RaftSpec) -> Self {
        let disk = match &spec.initial {
            Some(initial) => {
                let is_initial = initial.of(spec.me).is_some();
                Disk::new(Directory::FIRST, if is_initial { initial.clone() } else { Voters::default() })
            }
            None => Disk::new(Directory::ANY, Voters::new(spec.controllers.keys().copied(), Directory::ANY)),
        };
        Self::with_disk(Arc::new(spec), disk)
    }

    /// Replaces the configuration. It takes effect at the next [`Raft::crash`].
    pub(crate) fn install(&mut self, spec: RaftSpec) {
        self.spec = Arc::new(spec);
    }

    fn with_disk(spec: Arc<RaftSpec>, disk: Disk) -> Self {
        let network = Network::new(Arc::clone(&spec.controllers), &spec.config, spec.setup_timeouts);
        Self {
            clock: Clock::new(spec.defects),
            spec,
            disk,
            role: Role::Unattached { deadline: Instant::MAX },
            high_watermark: None,
            network,
            waiting: VecDeque::new(),
            inbox: VecDeque::new(),
            held: Vec::new(),
            events: VecDeque::new(),
            delivered: 0,
            cleans_at: Instant::ZERO,
            notified: Leadership::default(),
            alarm: None,
            change_end: None,
            stopping: None,
            recovers_until: None,
        }
    }

    /// Starts or restarts the node.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.disk.is_replacement) && self.is_controller() {
            ctx.observe(Observation::QuorumDiskReplaced { votes: self.is_voter() });
        }
        self.recover_log(ctx);
        self.take_first_role(ctx);
        // A killed process may have left unflushed records. Flush them now, because other nodes will count them as
        // replicated.
        self.disk.flush_log(ctx);
        self.run(ctx);
    }

    /// Handles a request from another node.
    pub fn on_request(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: RaftRequest) {
        if request == RaftRequest::ApiVersions {
            // Answered by the socket server, not by the Raft thread.
            return send(ctx, origin, self.response(ErrorCode::None, RaftAnswer::Heard));
        }
        self.inbox.push_back(Inbound::Request(origin, request));
        self.run(ctx);
    }

    /// Returns whether this node opened the connection.
    pub fn owns(&self, conn: ConnId) -> bool {
        self.network.owner(conn).is_some()
    }

    /// Handles an event on one of its outbound connections.
    pub fn on_conn(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) {
        let Some(node) = self.network.owner(input.conn()) else { return };
        let outcomes = self.network.on_conn(ctx, node, input);
        self.take(ctx, outcomes);
    }

    /// Handles a timer of its connection to `node`.
    pub fn on_channel_timer(&mut self, ctx: &mut Ctx<'_>, node: BrokerId, kind: ChannelTimerKind) {
        let outcomes = self.network.on_timer(ctx, node, kind);
        self.take(ctx, outcomes);
    }

    /// Handles the poll timer.
    pub fn on_timer(&mut self, ctx: &mut Ctx<'_>) {
        self.alarm = None;
        self.run(ctx);
    }

    /// Handles a disk completion. Returns whether the request was this node's.
    pub fn on_disk(&mut self, ctx: &mut Ctx<'_>, token: DiskToken, result: Result<(), DiskError>) -> bool {
        let voted = self.disk.vote();
        let (start, end) = (self.disk.log().start(), self.disk.log().end());
        let Some(result) = self.disk.complete(ctx, token, result) else { return false };
        self.on_first_sync(ctx, result);
        if result.is_err() {
            ctx.exit(DISK_FAILED);
        } else {
            // A vote is sent only after it is persisted, so a node that crashes before the flush has not voted.
            if let Some((epoch, candidate)) = self.disk.vote().filter(|vote| Some(*vote) != voted) {
                ctx.observe(Observation::QuorumVote { epoch, candidate });
            }
            if self.disk.log().start() > start {
                self.on_snapshot_stored(ctx, end);
            }
            self.run(ctx);
        }
        true
    }

    /// Returns the next event for the state machine. While the thread waits for the disk, that is `None`, except for
    /// what a single voter has committed before its flush.
    pub fn next_event(&mut self) -> Option<RaftEvent> {
        if self.disk.is_busy() && !self.commits_before_flush() { None } else { self.events.pop_front() }
    }

    /// Returns whether this node is a leader whose own append commits a record (`flushLeaderLog`). With more voters, it
    /// handles their fetches only after its flush.
    fn commits_before_flush(&self) -> bool {
        self.leads() && self.spec.defects.has(Defect::SingleVoterCommitsEarly) && self.voters().len() == 1
    }

    /// Appends records in one batch as the leader of `epoch` (`prepareAppend`). Returns the offset of the last one, or
    /// `None` if the node is not the leader of that epoch.
    pub fn append(&mut self, ctx: &mut Ctx<'_>, epoch: i32, records: Vec<Record>) -> Option<u64> {
        let linger = super::config::ms(self.spec.config.append_linger_ms);
        let leading = match &mut self.role {
            Role::Leader(leading) if self.disk.election.epoch == epoch => leading,
            _ => return None,
        };
        let last = leading.add(records, self.clock.now(ctx) + linger);
        self.run(ctx);
        Some(last)
    }

    /// Returns the offset that the next appended record will have, or the log end offset on a non-leader.
    pub fn next_offset(&self) -> u64 {
        match &self.role {
            Role::Leader(leading) => leading.next_offset(),
            _ => self.disk.log().end(),
        }
    }

    /// Resigns the leadership of `epoch` at the controller's request.
    pub fn resign(&mut self, ctx: &mut Ctx<'_>, epoch: i32) {
        if let Role::Leader(leading) = &mut self.role
            && self.disk.election.epoch == epoch
        {
            leading.resigns = true;
            self.run(ctx);
        }
    }

    /// Returns the epoch and leader known to this node.
    pub fn leadership(&self) -> Leadership {
        let election = self.disk.election;
        Leadership { epoch: election.epoch, leader: election.leader }
    }

    /// Returns whether this node considers itself the leader.
    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// Returns the known leader and its address.
    pub fn leader_address(&self) -> Option<(BrokerId, Address)> {
        let leader = self.disk.election.leader?;
        self.spec.controllers.get(&leader).map(|address| (leader, *address))
    }

    /// Begins a graceful shutdown. A leader hands over first.
    pub fn stop(&mut self, ctx: &mut Ctx<'_>) {
        self.stopping.get_or_insert(ctx.now + SHUTDOWN_TIMEOUT);
        self.run(ctx);
    }

    /// Returns whether shutdown is complete (`maybeCompleteShutdown`): another node leads, or the timeout has expired.
    pub fn has_stopped(&self, now: Instant) -> bool {
        let others_lead = self.disk.election.leader.is_some_and(|leader| leader != self.spec.me);
        self.stopping.is_some_and(|until| now >= until || !self.is_voter() || self.voters().len() == 1 || others_lead)
    }

    /// Records that the kernel has written back what was appended before `before`.
    pub(in crate::kafka) fn write_back(&mut self, before: Instant) {
        self.disk.write_back(before);
    }

    /// Applies a crash. Returns whether any written data was lost.
    pub fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        self.disk.has_producer_snapshot |= self.stopping.is_some();
        let lost = self.disk.crash(loss, random);
        *self = Self::with_disk(Arc::clone(&self.spec), std::mem::take(&mut self.disk));
        lost
    }

    fn take(&mut self, ctx: &mut Ctx<'_>, outcomes: Vec<Outcome>) {
        self.inbox.extend(outcomes.into_iter().map(Inbound::Outcome));
        self.run(ctx);
    }

    /// The thread's loop (`poll`): polls the current role, then handles one message, until it has to wait.
    fn run(&mut self, ctx: &mut Ctx<'_>) {
        loop {
            if self.disk.is_busy() {
                return;
            }
            for (origin, response) in std::mem::take(&mut self.held) {
                send(ctx, origin, response);
            }
            let wake = self.poll(ctx);
            if self.disk.is_busy() {
                return;
            }
            match self.inbox.pop_front() {
                Some(Inbound::Request(origin, request)) => self.serve(ctx, origin, request),
                Some(Inbound::Operator(change)) => self.begin_change(ctx, change, Requester::Operator),
                Some(Inbound::Upgrade) => self.begin_upgrade(ctx),
                Some(Inbound::Outcome(outcome)) => {
                    let is_awaited = self.network.accept(self.clock.now(ctx), &outcome);
                    if is_awaited && self.awaits_new_voter(outcome.from) {
                        self.on_new_voter_response(ctx, outcome.response.is_some());
                    } else if is_awaited && let Some(response) = outcome.response {
                        let before = self.leadership();
                        let refused = response.error != ErrorCode::None;
                        self.on_response(ctx, outcome.from, response);
                        // A real node retries as fast as the network allows.
                        if refused && self.leadership() == before {
                            self.network.back_off(self.clock.now(ctx), outcome.from);
                        }
                    }
                }
                // No wake-up time means that the role has changed.
                None => {
                    if let Some(wake) = wake {
                        return self.sleep_until(ctx, wake);
                    }
                }
            }
        }
    }

    fn sleep_until(&mut self, ctx: &mut Ctx<'_>, wake: Instant) {
        if self.alarm.is_some_and(|(_, at)| at == wake) {
            return;
        }
        if let Some((timer, _)) = self.alarm.take() {
            ctx.cancel(timer);
        }
        if wake < Instant::MAX {
            // `poll` counts in whole milliseconds.
            let after = (wake - ctx.now).max(Span::from_ms(1));
            let timer = ctx.set_timer(after, Timer::Kafka(KafkaTimer::Kraft(KraftTimer::Raft)));
            self.alarm = Some((timer, wake));
        }
    }

    fn serve(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: RaftRequest) {
        match request {
            RaftRequest::Vote { .. } | RaftRequest::BeginQuorumEpoch { .. } | RaftRequest::EndQuorumEpoch { .. } => {
                let response = self.on_election_request(ctx, &request);
                self.respond(ctx, origin, response);
            }
            RaftRequest::Fetch { .. } => self.on_fetch(ctx, origin, request),
            RaftRequest::FetchSnapshot { replica, epoch, snapshot } => {
                let response = self.answer_snapshot(self.clock.now(ctx), replica, epoch, snapshot);
                self.respond(ctx, origin, response);
            }
            RaftRequest::ChangeVoters(change) => self.begin_change(ctx, change, Requester::Joiner(origin)),
            RaftRequest::ApiVersions => {}
        }
    }

    fn on_response(&mut self, ctx: &mut Ctx<'_>, from: BrokerId, response: RaftResponse) {
        if response.answer == RaftAnswer::VotersAsked || !self.on_common_response(ctx, &response) {
            return;
        }
        match response.answer {
            RaftAnswer::Vote { granted } => self.on_vote(ctx, from, granted),
            RaftAnswer::Fetch { high_watermark, diverging, batches } => {
                self.on_fetched(ctx, high_watermark, diverging, batches);
            }
            RaftAnswer::Behind(snapshot) => self.on_snapshot_required(ctx, snapshot),
            RaftAnswer::Snapshot(snapshot) => self.on_snapshot(ctx, snapshot),
            RaftAnswer::VotersAsked => {}
            RaftAnswer::Heard => match &mut self.role {
                Role::Leader(leading) => {
                    leading.unacknowledged.remove(&from);
                }
                Role::Resigned { unacknowledged, .. } => {
                    unacknowledged.remove(&from);
                }
                _ => {}
            },
        }
    }

    /// Flushes the log if this node is a controller. Voters acknowledge only flushed records, and any controller may
    /// become a voter at any time.
    fn flush_log(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_controller() && !self.spec.defects.has(Defect::VouchedBeforeFlush) {
            self.disk.flush_log(ctx);
        }
    }

    fn respond(&mut self, ctx: &mut Ctx<'_>, origin: Origin, response: RaftResponse) {
        if self.disk.is_busy() {
            self.held.push((origin, response));
        } else {
            send(ctx, origin, response);
        }
    }

    fn response(&self, error: ErrorCode, answer: RaftAnswer) -> RaftResponse {
        let Leadership { epoch, leader } = self.leadership();
        RaftResponse { error, epoch, leader, answer }
    }

    /// Sends a request if the target is ready for one. Returns the time to poll again.
    fn request(&mut self, ctx: &mut Ctx<'_>, to: BrokerId, request: RaftRequest) -> Instant {
        let ready = self.network.ready_at(to);
        if ready > self.clock.now(ctx) {
            return ready;
        }
        let failed = self.network.send(ctx, self.clock.now(ctx), to, request);
        self.inbox.extend(failed.into_iter().map(Inbound::Outcome));
        self.network.ready_at(to)
    }

    /// Delivers the records below the high watermark to the state machine.
    fn deliver(&mut self) {
        self.deliver_snapshot();
        let end = self.high_watermark.unwrap_or(0);
        while let Some(batch) = self.disk.log().batch_at(self.delivered, end) {
            self.delivered = batch.next_offset();
            self.events.push_back(RaftEvent::Commit(Arc::clone(batch)));
        }
    }

    /// `maybeFireLeaderChange`.
    fn notify_leadership(&mut self) {
        let leadership = self.leadership();
        let caught_up = match &self.role {
            Role::Leader(leading) => self.delivered > leading.start,
            // After a restart, the state machine must not be notified of a leadership that the previous incarnation
            // held.
            Role::Resigned { .. } => false,
            _ => true,
        };
        if leadership != self.notified && caught_up {
            self.notified = leadership;
            self.events.push_back(RaftEvent::Leader(leadership));
        }
    }

    fn observe_role(&self, ctx: &mut Ctx<'_>) {
        let role = match &self.role {
            Role::Unattached { .. } => QuorumRole::Unattached,
            Role::Follower { .. } => QuorumRole::Follower,
            Role::Prospective(_) => QuorumRole::Prospective,
            Role::Candidate(_) => QuorumRole::Candidate,
            Role::Leader(_) => QuorumRole::Leader,
            Role::Resigned { .. } => QuorumRole::Resigned,
        };
        let Leadership { epoch, leader } = self.leadership();
        ctx.observe(Observation::QuorumRole { role, epoch, leader, end: self.disk.log().end() });
    }

    /// Returns whether this node is a voter rather than an observer.
    fn is_voter(&self) -> bool {
        self.voters().has(self.replica())
    }

    /// Returns whether this node is a controller rather than a broker that only reads the log.
    fn is_controller(&self) -> bool {
        self.spec.controllers.contains_key(&self.spec.me)
    }

    /// Returns this node's id and directory id.
    pub fn replica(&self) -> Replica {
        Replica { node: self.spec.me, directory: self.disk.directory }
    }

    /// Returns the latest voter set that this node has read, committed or not.
    pub fn voters(&self) -> &Voters {
        self.disk.voters()
    }

    /// Returns all voters except this node.
    fn others(&self) -> Vec<Replica> {
        self.voters().iter().filter(|voter| voter.node != self.spec.me).collect()
    }

    pub(crate) fn ignore_clock_step(&mut self, by_ns: i64) {
        self.clock.wall.ignore_step(by_ns);
    }
}

fn send(ctx: &mut Ctx<'_>, origin: Origin, response: RaftResponse) {
    let response = Response::Raft(Box::new(response));
    ctx.send(origin.conn, Message::Kafka(Frame::response(origin.correlation, response)));
}

/// `IOException` in the metadata log directory, which is fatal.
const DISK_FAILED: &str = "the directory of the metadata log failed";
/// `KafkaRaftClientDriver.shutdown`.
const SHUTDOWN_TIMEOUT: Span = Span::from_secs(5);
