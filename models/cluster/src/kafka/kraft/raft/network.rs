//! Requests to other nodes of the quorum: one at a time to each, over connections of their own (`RequestManager`, `KafkaNetworkChannel`).

use std::collections::{BTreeMap, VecDeque};

use faultline_types::id::{Address, BrokerId, ConnId, TimerId};
use faultline_types::time::{Instant, Span};

use crate::kafka::channel::{
    Channel, ChannelEvent, ChannelId, ChannelLimits, ChannelTimer, ChannelTimerKind, ConnInput,
};
use crate::kafka::kraft::config::{QuorumConfig, ms};
use crate::kafka::kraft::messages::{RaftRequest, RaftResponse};
use crate::kafka::protocol::{Request, Response};
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::world::{Ctx, Timer};

/// What came of a request.
#[derive(Clone, Debug, Hash)]
pub(super) struct Outcome {
    pub(super) from: BrokerId,
    number: u64,
    /// `None` if the connection was lost or could not be made.
    pub(super) response: Option<RaftResponse>,
}

/// What the quorum's thread thinks of a node (`ConnectionState`). The connection may be busy with a request that it has forgotten.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Expecting {
    #[default]
    Nothing,
    Answer {
        number: u64,
        since: Instant,
    },
    /// The last request has failed.
    BackOff {
        since: Instant,
    },
}

#[derive(Clone, Debug, Hash)]
struct Peer {
    channel: Channel,
    unsent: VecDeque<(u64, RaftRequest, Instant)>,
    /// The request on the wire: its number there, and ours.
    sent: Option<(u32, u64)>,
    expecting: Expecting,
}

/// See the module.
///
/// Its thread sleeps in `Selector.poll` until something happens on a connection or there is something to send, for
/// `controller.quorum.request.timeout.ms` at most. Only then it looks for what has timed out (`handleTimedOutConnections`,
/// `handleTimedOutRequests`): a node that has nothing to say notices a dead connection seconds late.
#[derive(Clone, Debug, Hash)]
pub(super) struct Network {
    addresses: Addresses,
    limits: ChannelLimits,
    /// When the thread last began to sleep.
    asleep_since: Instant,
    /// What has timed out without being noticed, and when it will be at the latest.
    overdue: Vec<(BrokerId, ChannelTimerKind, TimerId)>,
    request_timeout: Span,
    retry_backoff: Span,
    peers: BTreeMap<BrokerId, Peer>,
    last: u64,
}

impl Network {
    /// Nodes are reached at `addresses`. The connection's own time-outs are those of the broker's options.
    pub(super) fn new(addresses: Addresses, config: &QuorumConfig, setup_timeouts: (Span, Span)) -> Self {
        let limits = ChannelLimits {
            setup_timeout: setup_timeouts.0,
            setup_timeout_max: setup_timeouts.1,
            backoff: RECONNECT_BACKOFF,
            backoff_max: RECONNECT_BACKOFF_MAX,
            max_in_flight: 1,
            blocking: None,
        };
        Self {
            addresses,
            limits,
            asleep_since: Instant::ZERO,
            overdue: Vec::new(),
            request_timeout: ms(config.request_timeout_ms),
            retry_backoff: ms(config.retry_backoff_ms),
            peers: BTreeMap::new(),
            last: 0,
        }
    }

    /// Whose connection it is.
    pub(super) fn owner(&self, conn: ConnId) -> Option<BrokerId> {
        self.peers.iter().find(|(_, peer)| peer.channel.conn() == Some(conn)).map(|(id, _)| *id)
    }

    /// When a request can be sent to a node; now or earlier if at once.
    pub(super) fn ready_at(&self, to: BrokerId) -> Instant {
        match self.peers.get(&to).map_or(Expecting::Nothing, |peer| peer.expecting) {
            Expecting::Nothing => Instant::ZERO,
            Expecting::Answer { since, .. } => since + self.request_timeout,
            Expecting::BackOff { since } => since + self.retry_backoff,
        }
    }

    /// Whether a node has not answered in time.
    pub(super) fn has_timed_out(&self, node: BrokerId, now: Instant) -> bool {
        let expecting = self.peers.get(&node).map(|peer| peer.expecting);
        matches!(expecting, Some(Expecting::Answer { .. })) && self.ready_at(node) <= now
    }

    /// Whether the last request to a node has failed just now.
    pub(super) fn is_backing_off(&self, node: BrokerId, now: Instant) -> bool {
        let expecting = self.peers.get(&node).map(|peer| peer.expecting);
        matches!(expecting, Some(Expecting::BackOff { .. })) && self.ready_at(node) > now
    }

    /// When the answer comes too late that is still waited for, if any.
    pub(super) fn waits_until(&self, now: Instant) -> Option<Instant> {
        let waits = |(id, peer): (&BrokerId, &Peer)| {
            matches!(peer.expecting, Expecting::Answer { .. }).then(|| self.ready_at(*id)).filter(|at| *at > now)
        };
        self.peers.iter().filter_map(waits).min()
    }

    /// Forgets what was asked (`resetAll`): answers that come are not looked at.
    pub(super) fn forget_all(&mut self) {
        self.peers.values_mut().for_each(|peer| peer.expecting = Expecting::Nothing);
    }

    /// Forgets what one node was asked.
    pub(super) fn forget(&mut self, node: BrokerId) {
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.expecting = Expecting::Nothing;
        }
    }

    /// Sends a request as soon as there is a connection. Returns what has failed by now.
    pub(super) fn send(&mut self, ctx: &mut Ctx<'_>, to: BrokerId, request: RaftRequest) -> Vec<Outcome> {
        let Some(address) = self.addresses.get(&to).copied() else { return Vec::new() };
        let mut failed = self.look(ctx);
        self.last += 1;
        let number = self.last;
        let peer = self.peers.entry(to).or_insert_with(|| Peer::new(to, address, self.limits, self.request_timeout));
        peer.expecting = Expecting::Answer { number, since: ctx.now };
        // `InterBrokerSendThread.checkDisconnects`: while it waits to connect again, whatever is asked fails.
        if !peer.channel.is_idle() && peer.channel.conn().is_none() {
            failed.push(Outcome { from: to, number, response: None });
            return failed;
        }
        peer.unsent.push_back((number, request, ctx.now));
        peer.flush(ctx, self.request_timeout);
        failed
    }

    /// Whether the thread still waits for this. A failed request is not repeated for a while.
    pub(super) fn accept(&mut self, now: Instant, outcome: &Outcome) -> bool {
        let Some(peer) = self.peers.get_mut(&outcome.from) else { return false };
        let waits = matches!(peer.expecting, Expecting::Answer { number, .. } if number == outcome.number);
        if waits {
            let failed = outcome.response.is_none();
            peer.expecting = if failed { Expecting::BackOff { since: now } } else { Expecting::Nothing };
        }
        waits
    }

    /// Asks a node again only after a pause.
    pub(super) fn back_off(&mut self, now: Instant, node: BrokerId) {
        if let Some(peer) = self.peers.get_mut(&node).filter(|peer| peer.expecting == Expecting::Nothing) {
            peer.expecting = Expecting::BackOff { since: now };
        }
    }

    /// Something happened on a connection to `node`.
    pub(super) fn on_conn(&mut self, ctx: &mut Ctx<'_>, node: BrokerId, input: ConnInput) -> Vec<Outcome> {
        let Some(peer) = self.peers.get_mut(&node) else { return Vec::new() };
        let event = peer.channel.on_input(ctx, input);
        let mut outcomes = peer.on_event(ctx, node, event, self.request_timeout);
        outcomes.extend(self.look(ctx));
        outcomes
    }

    /// A timer of the connection to `node` fired. The thread sleeps no longer than until it may connect again; of what has timed out it
    /// knows nothing yet.
    pub(super) fn on_timer(&mut self, ctx: &mut Ctx<'_>, node: BrokerId, kind: ChannelTimerKind) -> Vec<Outcome> {
        let asleep = ctx.now.since(self.asleep_since).as_ns();
        let sleep = self.request_timeout.as_ns();
        let rest = Span::from_ns(asleep.next_multiple_of(sleep) - asleep);
        if kind != ChannelTimerKind::Backoff && rest > Span::ZERO {
            let timer = ChannelTimer { channel: ChannelId::Quorum(node), kind };
            let latest = ctx.set_timer(rest, Timer::Kafka(KafkaTimer::Channel(timer)));
            self.overdue.push((node, kind, latest));
            return Vec::new();
        }
        self.overdue.retain(|(overdue, what, _)| (*overdue, *what) != (node, kind));
        let mut outcomes = self.expire(ctx, node, kind);
        outcomes.extend(self.look(ctx));
        outcomes
    }

    /// The thread is awake: it sees what has timed out, and goes to sleep again.
    fn look(&mut self, ctx: &mut Ctx<'_>) -> Vec<Outcome> {
        self.asleep_since = ctx.now;
        let mut outcomes = Vec::new();
        for (node, kind, latest) in std::mem::take(&mut self.overdue) {
            ctx.cancel(latest);
            outcomes.extend(self.expire(ctx, node, kind));
        }
        outcomes
    }

    fn expire(&mut self, ctx: &mut Ctx<'_>, node: BrokerId, kind: ChannelTimerKind) -> Vec<Outcome> {
        let Some(peer) = self.peers.get_mut(&node) else { return Vec::new() };
        let event = peer.channel.on_timer(ctx, kind);
        peer.on_event(ctx, node, event, self.request_timeout)
    }
}

impl Peer {
    fn new(node: BrokerId, to: Address, limits: ChannelLimits, timeout: Span) -> Self {
        Self {
            channel: Channel::new(ChannelId::Quorum(node), Some(node), to, limits).discovering_versions(timeout),
            unsent: VecDeque::new(),
            sent: None,
            expecting: Expecting::Nothing,
        }
    }

    fn flush(&mut self, ctx: &mut Ctx<'_>, timeout: Span) {
        self.unsent.retain(|(_, _, since)| ctx.now.since(*since) <= timeout);
        if self.unsent.is_empty() || !self.channel.ready(ctx) {
            return;
        }
        if let Some((number, request, _)) = self.unsent.pop_front() {
            let correlation = self.channel.send(ctx, Request::Raft(Box::new(request)), timeout);
            self.sent = Some((correlation, number));
        }
    }

    fn on_event(&mut self, ctx: &mut Ctx<'_>, node: BrokerId, event: ChannelEvent, timeout: Span) -> Vec<Outcome> {
        let mut outcomes = Vec::new();
        match event {
            ChannelEvent::Connected | ChannelEvent::MayReconnect => self.flush(ctx, timeout),
            ChannelEvent::Response { correlation, response } => {
                if let Some((_, number)) = self.sent.take_if(|(sent, _)| *sent == correlation)
                    && let Response::Raft(response) = response
                {
                    outcomes.push(Outcome { from: node, number, response: Some(*response) });
                }
                self.flush(ctx, timeout);
            }
            ChannelEvent::Disconnected { .. } => {
                let unsent = std::mem::take(&mut self.unsent).into_iter().map(|(number, ..)| number);
                let failed = self.sent.take().into_iter().map(|(_, number)| number).chain(unsent);
                outcomes.extend(failed.map(|number| Outcome { from: node, number, response: None }));
            }
            ChannelEvent::Nothing => {}
        }
        outcomes
    }
}

/// `reconnectBackoffMs` of `KafkaRaftManager.buildNetworkClient`.
const RECONNECT_BACKOFF: Span = Span::from_ms(50);
/// `reconnectBackoffMsMs` there.
const RECONNECT_BACKOFF_MAX: Span = Span::from_ms(500);

#[cfg(test)]
mod tests {
    use std::hash::Hash;
    use std::sync::Arc;

    use super::*;
    use crate::testing::Harness;
    use crate::world::{CONTROLLER_PORT, In};
    use faultline_types::fingerprint::Fingerprint;
    use faultline_types::id::ProcessId;
    use faultline_types::process::{Input, Loss, Process};
    use faultline_types::random::Random;

    /// Has one thing to say; or listens and never answers.
    #[derive(Clone, Debug, Hash)]
    struct Node {
        network: Option<Network>,
        failed: Vec<Instant>,
    }

    impl Process for Node {
        type Message = crate::world::Message;
        type Timer = Timer;

        fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
            let Some(network) = &mut self.network else {
                if matches!(input, Input::Start) {
                    ctx.listen(CONTROLLER_PORT);
                }
                return;
            };
            let (other, begin) = (BrokerId(2), RaftRequest::BeginQuorumEpoch { leader: BrokerId(1), epoch: 1 });
            let outcomes = match input {
                Input::Start => network.send(ctx, other, begin),
                Input::Opened { conn } => network.on_conn(ctx, other, ConnInput::Opened(conn)),
                Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                    network.on_timer(ctx, other, timer.kind)
                }
                _ => Vec::new(),
            };
            self.failed.extend(outcomes.iter().map(|_| ctx.now));
        }

        fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
            false
        }

        fn fold_state(&self, into: &mut Fingerprint) {
            self.hash(into);
        }
    }

    #[test]
    fn a_node_that_has_nothing_to_say_notices_a_silent_one_when_select_returns() {
        let to = Address { process: ProcessId(1), port: CONTROLLER_PORT };
        let addresses = Arc::new([(BrokerId(2), to)].into_iter().collect());
        let setup = (Span::from_secs(10), Span::from_secs(30));
        let network = Some(Network::new(addresses, &QuorumConfig::default(), setup));
        let mut harness =
            Harness::new(vec![Node { network, failed: Vec::new() }, Node { network: None, failed: Vec::new() }]);
        harness.run_for(Span::from_secs(20));
        // The answer is late after more than 2 s, and the thread wakes every 2 s.
        let noticed = harness.process(0).failed[0] - Instant::ZERO;
        assert!((Span::from_ms(4_000)..Span::from_ms(4_010)).contains(&noticed), "after {noticed}");
    }
}
