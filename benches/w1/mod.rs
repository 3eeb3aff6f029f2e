//! W1, the workload for comparing engines: 8 nodes on 2 sites, and a client.
//!
//! Every node sends a heartbeat to every other node each 100 ms, and gets a reply. The client sends 200 records per
//! second to node 0, which replicates them to nodes 1, 4 and 5 and answers the client on the first acknowledgement.
//! Latency is 0.5 ms within a site and 13 to 17 ms between sites. The sites are partitioned for a fifth of the time, as
//! a [`Plan`] specifies. The number of delivered messages does not depend on the engine.

pub mod on_nexosim;
pub mod on_turmoil;

use models::fingerprint::Fingerprint;
use models::id::{Address, ConnId, HostId, Port, ProcessId};
use models::observation::Observed;
use models::process::{Context, Input, Loss, Payload, Process};
use models::random::Random;
use models::time::{Instant, Span};
use serde::{Deserialize, Serialize};
use sim::kernel::{QueueKind, Simulation};
use sim::net::rule::Rule;
use sim::net::topology::LinkProfile;

/// Number of nodes. The client has the next process id.
pub const NODES: u16 = 8;
/// The followers of node 0.
pub const FOLLOWERS: [u16; 3] = [1, 4, 5];
/// Interval between heartbeats.
pub const HEARTBEAT: Span = Span::from_ms(100);
/// Interval between records.
pub const RECORD: Span = Span::from_ms(5);

const CLIENT: u16 = NODES;
const PORT: Port = Port(1);

/// The length of a run and its expected counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Virtual time during which processes send heartbeats and records. Messages in flight at its end still arrive.
    pub length: Span,
    /// Start and end of the partition between the sites.
    pub cut: (Span, Span),
    /// Expected datagram deliveries, within [`TOLERANCE`]. The number lost in flight when the partition begins depends
    /// on the jitter and on how an engine rounds time.
    pub datagrams: u64,
    /// Expected number of committed records.
    pub records: u64,
}

/// The full W1.
pub const FULL: Plan = Plan {
    length: Span::from_secs(300),
    cut: (Span::from_secs(100), Span::from_secs(160)),
    datagrams: 729_584,
    records: 60_000,
};

/// A tenth of W1, for engines that are too slow to repeat the whole.
pub const TENTH: Plan = Plan {
    length: Span::from_secs(30),
    cut: (Span::from_secs(10), Span::from_secs(16)),
    datagrams: 72_944,
    records: 6_000,
};

/// Extra time for messages in flight: two hops between sites and two within a site, plus a margin.
const DRAIN: Span = Span::from_ms(50);

/// Allowed deviation from [`Plan::datagrams`].
pub const TOLERANCE: u64 = 20;

/// The transport between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Transport {
    /// Datagrams.
    Datagram,
    /// One connection per direction of each pair, as in Kafka.
    Stream,
}

/// A message of the workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message {
    kind: Kind,
    id: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Kind {
    Heartbeat,
    HeartbeatReply,
    Record,
    Replicate,
    Ack,
    Committed,
}

impl Payload for Message {
    fn wire_size(&self) -> u32 {
        100
    }

    fn fold(&self, into: &mut Fingerprint) {
        into.fold((self.kind as u64) << 32 | u64::from(self.id));
    }
}

/// A process's timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Sends a heartbeat to the other nodes.
    Heartbeat,
    /// Sends a record.
    Record,
}

/// A node or the client.
#[derive(Clone, Debug)]
pub struct Participant {
    id: u16,
    transport: Transport,
    /// Open outgoing connections, by peer.
    dialled: Vec<Option<ConnId>>,
    opening: Vec<(ConnId, u16)>,
    next_id: u32,
    /// Number of heartbeats or records to send. After that, the process only answers.
    last_id: u32,
    /// On node 0: the client's connection, and which records have been answered.
    client: Option<ConnId>,
    answered: Vec<bool>,
    /// On the client: the number of committed records.
    committed: u64,
}

type Ctx<'a> = Context<'a, Message, Timer>;

impl Participant {
    fn new(id: u16, transport: Transport, plan: Plan) -> Self {
        let dialled = vec![None; usize::from(NODES)];
        let opening = Vec::new();
        let answered = Vec::new();
        Self {
            id,
            transport,
            dialled,
            opening,
            next_id: 0,
            last_id: last_id(id, plan),
            client: None,
            answered,
            committed: 0,
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.transport == Transport::Stream {
            ctx.listen(PORT);
            for peer in peers(self.id) {
                let conn = ctx.connect(Address { process: ProcessId(peer), port: PORT });
                self.opening.push((conn, peer));
            }
        }
        let timer = if self.id == CLIENT { Timer::Record } else { Timer::Heartbeat };
        ctx.set_timer(wake_schedule(self.id).0, timer);
    }

    fn wake_again(&self, after: Span, timer: Timer, ctx: &mut Ctx<'_>) {
        if self.next_id < self.last_id {
            ctx.set_timer(after, timer);
        }
    }

    fn send_message(&mut self, to: u16, kind: Kind, id: u32, ctx: &mut Ctx<'_>) {
        let message = Message { kind, id };
        match self.transport {
            Transport::Datagram => ctx.send_datagram(ProcessId(to), message),
            Transport::Stream => {
                if let Some(conn) = self.dialled[usize::from(to)] {
                    ctx.send(conn, message);
                }
            }
        }
    }

    fn on_message(&mut self, message: Message, from: Source, ctx: &mut Ctx<'_>) {
        let answer = match message.kind {
            Kind::Heartbeat => Kind::HeartbeatReply,
            Kind::Replicate => Kind::Ack,
            Kind::HeartbeatReply => return,
            Kind::Record => {
                if let Source::Conn(conn) = from {
                    self.client = Some(conn);
                }
                for follower in FOLLOWERS {
                    self.send_message(follower, Kind::Replicate, message.id, ctx);
                }
                return;
            }
            Kind::Ack => return self.commit(message.id, ctx),
            Kind::Committed => {
                self.committed += 1;
                return;
            }
        };
        from.answer(Message { kind: answer, id: message.id }, ctx);
    }

    fn commit(&mut self, id: u32, ctx: &mut Ctx<'_>) {
        let index = id as usize;
        if self.answered.len() <= index {
            self.answered.resize(index + 1, false);
        }
        if std::mem::replace(&mut self.answered[index], true) {
            return;
        }
        let client = self.client.map_or(Source::Process(ProcessId(CLIENT)), Source::Conn);
        client.answer(Message { kind: Kind::Committed, id }, ctx);
    }
}

#[derive(Clone, Copy)]
enum Source {
    Process(ProcessId),
    Conn(ConnId),
}

impl Source {
    fn answer(self, message: Message, ctx: &mut Ctx<'_>) {
        match self {
            Self::Process(id) => ctx.send_datagram(id, message),
            Self::Conn(conn) => ctx.send(conn, message),
        }
    }
}

impl Process for Participant {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: Input<Message, Timer>, ctx: &mut Ctx<'_>) {
        match input {
            Input::Start => self.start(ctx),
            Input::Datagram { from, message } => self.on_message(message, Source::Process(from), ctx),
            Input::Message { conn, message } => self.on_message(message, Source::Conn(conn), ctx),
            Input::Opened { conn } => {
                let (_, peer) =
                    self.opening.iter().find(|(c, _)| *c == conn).expect("this process opened the connection");
                self.dialled[usize::from(*peer)] = Some(conn);
            }
            Input::Timer { timer: Timer::Heartbeat, .. } => {
                self.next_id += 1;
                for peer in peers(self.id) {
                    self.send_message(peer, Kind::Heartbeat, self.next_id, ctx);
                }
                self.wake_again(HEARTBEAT, Timer::Heartbeat, ctx);
            }
            Input::Timer { timer: Timer::Record, .. } => {
                self.next_id += 1;
                self.send_message(0, Kind::Record, self.next_id, ctx);
                self.wake_again(RECORD, Timer::Record, ctx);
            }
            Input::Accepted { .. } | Input::Closed { .. } | Input::Disk { .. } | Input::Terminate => {}
        }
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        into.fold(self.committed);
    }
}

/// Returns whether a process is on the second site.
fn is_far(id: u16) -> bool {
    (4..NODES).contains(&id)
}

/// Returns a process's first wake-up and its period. First wake-ups are spread over the first half of the period, so
/// that no heartbeat is in flight when the partition begins or ends.
fn wake_schedule(id: u16) -> (Span, Span) {
    if id == CLIENT { (RECORD / 2, RECORD) } else { (HEARTBEAT / 16 * u64::from(id + 1), HEARTBEAT) }
}

/// Returns the number of times a process wakes up in a run.
fn last_id(id: u16, plan: Plan) -> u32 {
    (plan.length.as_ns() / wake_schedule(id).1.as_ns()) as u32
}

/// Returns the recipients of a process's messages: the other nodes, or the leader for the client.
fn peers(id: u16) -> impl Iterator<Item = u16> {
    let last = if id == CLIENT { 1 } else { NODES };
    (0..last).filter(move |peer| *peer != id)
}

/// Builds W1 on our engine without starting it.
pub fn simulation(seed: u64, transport: Transport, plan: Plan) -> Simulation<Participant> {
    let near = LinkProfile { delay: Span::from_us(500), ..LinkProfile::default() };
    let far = LinkProfile { delay: Span::from_ms(15), jitter: Span::from_ms(2), ..LinkProfile::default() };
    let participants = (0..=CLIENT).map(|id| Participant::new(id, transport, plan));
    crate::two_sites(seed, near, far, participants.collect(), is_far)
}

/// The result of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// Messages delivered.
    pub delivered: u64,
    /// Records that the client knows to be committed.
    pub committed: u64,
    /// Events popped from the queue; `None` if the engine does not report it.
    pub queued: Option<u64>,
    /// Fingerprint of the whole run.
    pub fingerprint: u64,
}

impl Outcome {
    /// Checks a datagram run against its plan, so that no engine wins by doing less work.
    ///
    /// # Panics
    /// If the run did not deliver or commit the expected counts.
    pub fn assert_complete(&self, plan: Plan) {
        assert!(self.delivered.abs_diff(plan.datagrams) <= TOLERANCE, "{self:?} of {plan:?}");
        assert_eq!(self.committed, plan.records, "{self:?} of {plan:?}");
    }
}

/// Counters for a run on another engine. Our engine keeps its own.
#[derive(Default)]
struct Tally {
    delivered: u64,
    committed: u64,
    trace: Fingerprint,
}

impl Tally {
    /// Counts a delivery at `now` (nanoseconds) and folds it into the trace, as our kernel does.
    fn note(&mut self, now: u64, from: u16, to: u16, Message { kind, id }: Message) {
        self.delivered += 1;
        self.committed += u64::from(kind == Kind::Committed);
        self.trace.fold(now);
        self.trace.fold(u64::from(to) << 32 | u64::from(from));
        self.trace.fold((kind as u64) << 32 | u64::from(id));
    }

    fn outcome(&self) -> Outcome {
        let delivered = self.delivered;
        let committed = self.committed;
        let fingerprint = self.trace.value();
        Outcome { delivered, committed, queued: None, fingerprint }
    }
}

/// Runs W1 from beginning to end on our engine.
pub fn run(seed: u64, transport: Transport, plan: Plan) -> Outcome {
    run_with(QueueKind::default(), seed, transport, plan)
}

/// Like [`run`], with the given event queue.
pub fn run_with(queue: QueueKind, seed: u64, transport: Transport, plan: Plan) -> Outcome {
    let mut sim = simulation(seed, transport, plan);
    sim.use_queue(queue);
    let observer = &mut |_: &Observed| {};
    let hosts = |far: bool| (0..=CLIENT).filter(|id| is_far(*id) == far).map(HostId).collect::<Vec<_>>();
    let (near, far) = (hosts(false), hosts(true));
    sim.run_until(Instant::ZERO + plan.cut.0, observer);
    let rules = [Rule::cut(near.clone(), far.clone()), Rule::cut(far, near)].map(|rule| sim.add_rule(rule));
    sim.run_until(Instant::ZERO + plan.cut.1, observer);
    for rule in rules {
        sim.remove_rule(rule);
    }
    sim.run_until(Instant::ZERO + plan.length + DRAIN, observer);
    let events = sim.events();
    Outcome {
        delivered: events.messages + events.datagrams,
        committed: sim.process(ProcessId(CLIENT)).committed,
        queued: Some(events.queued),
        fingerprint: sim.fingerprint(),
    }
}

/// Runs twice with one seed and once with another.
#[cfg(test)]
fn check(plan: Plan, run: impl Fn(u64) -> Outcome) {
    let outcome = run(1);
    outcome.assert_complete(plan);
    assert_eq!(outcome, run(1));
    assert_ne!(outcome.fingerprint, run(2).fingerprint);
}

#[test]
fn datagrams_deliver_what_every_engine_delivers() {
    for plan in [FULL, TENTH] {
        check(plan, |seed| run(seed, Transport::Datagram, plan));
    }
}

#[test]
fn every_queue_gives_the_same_run() {
    for transport in [Transport::Datagram, Transport::Stream] {
        for seed in 1..4 {
            let outcomes = QueueKind::ALL.map(|queue| run_with(queue, seed, transport, TENTH));
            assert!(outcomes.iter().all(|outcome| *outcome == outcomes[0]), "{transport:?}, seed {seed}: {outcomes:?}");
        }
    }
}

#[test]
fn streams_deliver_everything_at_about_one_event_a_message() {
    // 336,000 heartbeats and replies, and 8 messages for each of 60,000 records. The partition only delays them, but
    // nothing is sent before the connections are open.
    for (plan, messages) in [(FULL, 816_000), (TENTH, 81_600)] {
        let outcome = run(1, Transport::Stream, plan);
        assert!(outcome.delivered.abs_diff(messages) <= 200, "{outcome:?}");
        assert!(outcome.committed.abs_diff(plan.records) <= 2, "{outcome:?}");
        assert!(outcome.queued.is_some_and(|queued| queued * 100 < outcome.delivered * 115), "{outcome:?}");
    }
}
