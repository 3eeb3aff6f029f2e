//! `NetworkClient` for one destination: connecting with back-off and set-up time-outs, requests under way with time-outs.
//!
//! Used by the controller's send threads, the replica fetchers, the broker-to-controller channel, and the clients. The
//! owner calls [`Channel::ready`] before it sends, routes inputs of the channel's connection here, and acts on the
//! [`ChannelEvent`]s that come back.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use faultline_types::id::{Address, BrokerId, ConnId, TimerId};
use faultline_types::process::CloseReason;
use faultline_types::time::{Instant, Span};

use super::Timer as KafkaTimer;
use super::client::ClientId;
use super::config::BrokerConfig;
use super::protocol::{Body, Frame, Request, Response};
use crate::world::{Ctx, Message, Timer};

/// Names a channel within its process; the owner chooses it, and finds the channel by it when a timer fires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ChannelId {
    /// The controller's send thread for a broker.
    ControllerTo(BrokerId),
    /// A replica fetcher: source broker and fetcher number.
    Fetcher(BrokerId, u16),
    /// `BrokerToControllerChannelManager` for AlterPartition (0) and AllocateProducerIds (1); the connection that asks for
    /// controlled shutdown (2).
    ToController(u8),
    /// A client's connection to a broker.
    Client(ClientId, BrokerId),
    /// A consumer's second connection to a broker, to the coordinator of its group: a join may keep it busy for minutes
    /// (`ConsumerCoordinator`, node id `Integer.MAX_VALUE - id`).
    Coordinator(ClientId, BrokerId),
    /// A client's connection to a bootstrap server, by its position in the list.
    Bootstrap(ClientId, u16),
    /// To another node of the metadata quorum.
    Quorum(BrokerId),
}

/// A timer of a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ChannelTimer {
    /// Which channel.
    pub channel: ChannelId,
    /// What for.
    pub kind: ChannelTimerKind,
}

faultline_types::numbered! {
    /// What a channel's timer is for.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum ChannelTimerKind {
        /// The TCP connection takes too long.
        SetupTimeout(ConnId) = 0,
        /// The oldest request may have timed out.
        RequestTimeout = 1,
        /// The reconnect back-off is over.
        Backoff = 2,
        /// The answer to ApiVersions takes too long.
        VersionsTimeout(ConnId) = 3,
    }
}

/// Limits of a channel, from the owner's options.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ChannelLimits {
    /// First wait for the connection; doubled after each attempt that failed.
    pub setup_timeout: Span,
    /// Longest wait for the connection.
    pub setup_timeout_max: Span,
    /// First pause before reconnecting; doubled after each failure.
    pub backoff: Span,
    /// Longest pause before reconnecting.
    pub backoff_max: Span,
    /// Requests that may be under way.
    pub max_in_flight: usize,
    /// Set where a thread blocks until it is connected.
    pub blocking: Option<AwaitReady>,
}

/// `NetworkClientUtils.awaitReady`: the thread sleeps in `select` until the socket or the request time-out wakes it, and only then
/// looks at the set-up time-out. After a failure its owner closes the `NetworkClient`'s node, which forgets all failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AwaitReady {
    /// The longest that the thread waits for the connection.
    pub socket_timeout: Span,
    /// The longest that one `select` takes.
    pub request_timeout: Span,
}

impl ChannelLimits {
    /// For a broker's thread that blocks until it is connected, `socket_timeout` at most, and pauses after a failure.
    pub fn of_blocking_thread(config: &BrokerConfig, socket_timeout: Span, pause: Span) -> Self {
        let ms = |ms: u32| Span::from_ms(ms.into());
        Self {
            setup_timeout: ms(config.socket_connection_setup_timeout_ms),
            setup_timeout_max: ms(config.socket_connection_setup_timeout_max_ms),
            backoff: pause,
            backoff_max: pause,
            max_in_flight: 1,
            blocking: Some(AwaitReady { socket_timeout, request_timeout: ms(config.request_timeout_ms) }),
        }
    }
}

impl AwaitReady {
    /// When the thread gives up, if the set-up time-out is `setup`.
    fn wakes_after(self, setup: Span) -> Span {
        let sleep = self.request_timeout.max(Span::from_ms(1));
        let sleeps = setup.as_ns().div_ceil(sleep.as_ns()).max(1);
        (sleep * sleeps).min(self.socket_timeout)
    }
}

/// Something that happened on a connection, sorted out of [`faultline_types::process::Input`] by the process that owns the channel.
#[derive(Clone, Debug)]
pub enum ConnInput {
    /// The dialled connection is established.
    Opened(ConnId),
    /// A message arrived.
    Frame(ConnId, Frame),
    /// The connection is gone or could not be made.
    Closed(ConnId, CloseReason),
}

impl ConnInput {
    /// Which connection.
    pub fn conn(&self) -> ConnId {
        match self {
            Self::Opened(conn) | Self::Frame(conn, _) | Self::Closed(conn, _) => *conn,
        }
    }
}

/// What happened on a channel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChannelEvent {
    /// The connection is up: send now.
    Connected,
    /// An answer.
    Response {
        /// To which request.
        correlation: u32,
        /// What it says.
        response: Response,
    },
    /// The connection is gone, or was closed by us for a time-out; the listed requests will never be answered. Their
    /// outcome is unknown.
    Disconnected {
        /// Requests that were under way, oldest first.
        failed: Vec<u32>,
        /// True if a request time-out was the cause.
        timed_out: bool,
    },
    /// The back-off is over: [`Channel::ready`] may connect again.
    MayReconnect,
    /// Nothing that matters.
    Nothing,
}

#[derive(Clone, Debug, Hash)]
enum State {
    Idle,
    BackingOff,
    Connecting { conn: ConnId, setup_timer: TimerId },
    CheckingVersions { conn: ConnId, timer: TimerId },
    Connected { conn: ConnId },
}

#[derive(Clone, Copy, Debug, Hash)]
struct InFlight {
    correlation: u32,
    deadline: Instant,
}

/// A connection to one destination.
#[derive(Clone, Debug, Hash)]
pub struct Channel {
    id: ChannelId,
    /// The broker that is to be found at `to`, as far as one is known.
    broker: Option<BrokerId>,
    to: Address,
    limits: ChannelLimits,
    /// How long the answer to ApiVersions may take; `None` where nobody asks.
    versions_timeout: Option<Span>,
    state: State,
    /// Connections lost and attempts failed since a connection was last ready (`failedAttempts`): they lengthen the pause.
    failures: u32,
    /// Attempts failed since a connection was last made (`failedConnectAttempts`): they lengthen the wait for a connection.
    failed_dials: u32,
    next_correlation: u32,
    in_flight: VecDeque<InFlight>,
    request_timer: Option<TimerId>,
}

impl Channel {
    /// A channel that is not connected, to `broker` or to whoever is there.
    pub fn new(id: ChannelId, broker: Option<BrokerId>, to: Address, limits: ChannelLimits) -> Self {
        Self {
            id,
            broker,
            to,
            limits,
            versions_timeout: None,
            state: State::Idle,
            failures: 0,
            failed_dials: 0,
            next_correlation: 0,
            in_flight: VecDeque::new(),
            request_timer: None,
        }
    }

    /// The same with `discoverBrokerVersions`: a connection is ready only once ApiVersions is answered on it, which may take `timeout`.
    /// So nothing is sent to a process that stands still while its kernel accepts connections.
    pub fn discovering_versions(self, timeout: Span) -> Self {
        Self { versions_timeout: Some(timeout), ..self }
    }

    /// The destination.
    pub fn to(&self) -> Address {
        self.to
    }

    /// The connection, once dialled.
    pub fn conn(&self) -> Option<ConnId> {
        match self.state {
            State::Idle | State::BackingOff => None,
            State::Connecting { conn, .. } | State::CheckingVersions { conn, .. } | State::Connected { conn } => {
                Some(conn)
            }
        }
    }

    /// Whether requests can be sent without waiting.
    pub fn is_connected(&self) -> bool {
        matches!(self.state, State::Connected { .. })
    }

    /// Whether it neither is nor tries to be connected, and may be dialled at once.
    pub fn is_idle(&self) -> bool {
        matches!(self.state, State::Idle)
    }

    /// Requests under way.
    pub fn in_flight(&self) -> usize {
        self.in_flight.len()
    }

    /// Whether a request can be sent now. Dials if the channel is idle; [`ChannelEvent::Connected`] follows.
    pub fn ready(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if matches!(self.state, State::Idle) {
            let conn = ctx.connect(self.to);
            let limits = self.limits;
            let setup = backoff(ctx, limits.setup_timeout, limits.setup_timeout_max, self.failed_dials);
            let wait = limits.blocking.map_or(setup, |blocking| blocking.wakes_after(setup));
            let setup_timer = self.set_timer(ctx, wait, ChannelTimerKind::SetupTimeout(conn));
            self.state = State::Connecting { conn, setup_timer };
        }
        self.is_connected() && self.in_flight.len() < self.limits.max_in_flight
    }

    /// Sends a request and waits at most `timeout` for the answer. Returns its correlation id.
    ///
    /// # Panics
    /// If [`Channel::ready`] does not say so.
    pub fn send(&mut self, ctx: &mut Ctx<'_>, request: Request, timeout: Span) -> u32 {
        let correlation = self.send_without_answer(ctx, request);
        let timeout = timeout + CLOCK_TICK;
        self.in_flight.push_back(InFlight { correlation, deadline: ctx.now + timeout });
        if self.request_timer.is_none() {
            self.request_timer = Some(self.set_timer(ctx, timeout, ChannelTimerKind::RequestTimeout));
        }
        correlation
    }

    /// Sends a request that nobody answers (`acks=0`). Returns its correlation id.
    ///
    /// # Panics
    /// If [`Channel::ready`] does not say so.
    pub fn send_without_answer(&mut self, ctx: &mut Ctx<'_>, request: Request) -> u32 {
        let State::Connected { conn } = self.state else { panic!("a request needs a connected channel") };
        self.write(ctx, conn, request)
    }

    fn write(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, request: Request) -> u32 {
        self.next_correlation += 1;
        let frame = Frame { meant_for: self.broker, ..Frame::request(self.next_correlation, request) };
        ctx.send(conn, Message::Kafka(frame));
        self.next_correlation
    }

    /// Takes what happened on the channel's connection.
    pub fn on_input(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) -> ChannelEvent {
        match input {
            ConnInput::Opened(conn) => self.on_opened(ctx, conn),
            ConnInput::Frame(conn, frame) => self.on_frame(ctx, conn, frame),
            ConnInput::Closed(conn, reason) => self.on_closed(ctx, conn, reason),
        }
    }

    /// The dialled connection is established.
    pub fn on_opened(&mut self, ctx: &mut Ctx<'_>, opened: ConnId) -> ChannelEvent {
        let State::Connecting { conn, setup_timer } = self.state else { return ChannelEvent::Nothing };
        if conn != opened {
            return ChannelEvent::Nothing;
        }
        ctx.cancel(setup_timer);
        self.failed_dials = 0;
        let Some(timeout) = self.versions_timeout else { return self.become_ready(conn) };
        self.write(ctx, conn, Request::ApiVersions);
        let timer = self.set_timer(ctx, timeout + CLOCK_TICK, ChannelTimerKind::VersionsTimeout(conn));
        self.state = State::CheckingVersions { conn, timer };
        ChannelEvent::Nothing
    }

    fn become_ready(&mut self, conn: ConnId) -> ChannelEvent {
        self.failures = 0;
        self.state = State::Connected { conn };
        ChannelEvent::Connected
    }

    /// The connection is gone or was refused.
    pub fn on_closed(&mut self, ctx: &mut Ctx<'_>, closed: ConnId, _reason: CloseReason) -> ChannelEvent {
        if self.conn() != Some(closed) {
            return ChannelEvent::Nothing;
        }
        self.lose(ctx, false)
    }

    /// A message arrived on the connection. Answers to requests that were given up are dropped.
    pub fn on_frame(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, frame: Frame) -> ChannelEvent {
        if self.conn() != Some(conn) {
            return ChannelEvent::Nothing;
        }
        let Body::Response(response) = frame.body else { return ChannelEvent::Nothing };
        if let (State::CheckingVersions { timer, .. }, Response::ApiVersions) = (&self.state, &response) {
            ctx.cancel(*timer);
            return self.become_ready(conn);
        }
        let Some(at) = self.in_flight.iter().position(|r| r.correlation == frame.correlation) else {
            return ChannelEvent::Nothing;
        };
        self.in_flight.remove(at);
        if self.in_flight.is_empty()
            && let Some(timer) = self.request_timer.take()
        {
            ctx.cancel(timer);
        }
        ChannelEvent::Response { correlation: frame.correlation, response }
    }

    /// One of the channel's timers fired.
    pub fn on_timer(&mut self, ctx: &mut Ctx<'_>, kind: ChannelTimerKind) -> ChannelEvent {
        match kind {
            ChannelTimerKind::SetupTimeout(timed_out) => match self.state {
                State::Connecting { conn, .. } if conn == timed_out => self.disconnect(ctx),
                _ => ChannelEvent::Nothing,
            },
            ChannelTimerKind::VersionsTimeout(timed_out) => match self.state {
                State::CheckingVersions { conn, .. } if conn == timed_out => {
                    ctx.close(conn);
                    self.lose(ctx, true)
                }
                _ => ChannelEvent::Nothing,
            },
            ChannelTimerKind::Backoff => {
                if matches!(self.state, State::BackingOff) {
                    self.state = State::Idle;
                    ChannelEvent::MayReconnect
                } else {
                    ChannelEvent::Nothing
                }
            }
            ChannelTimerKind::RequestTimeout => {
                self.request_timer = None;
                let Some(deadline) = self.in_flight.iter().map(|r| r.deadline).min() else {
                    return ChannelEvent::Nothing;
                };
                if deadline <= ctx.now {
                    // `NetworkClient.handleTimedOutRequests`: the connection goes, and every request with it.
                    if let Some(conn) = self.conn() {
                        ctx.close(conn);
                    }
                    return self.lose(ctx, true);
                }
                self.request_timer = Some(self.set_timer(ctx, deadline - ctx.now, ChannelTimerKind::RequestTimeout));
                ChannelEvent::Nothing
            }
        }
    }

    /// Closes the connection, if any, and backs off.
    pub fn disconnect(&mut self, ctx: &mut Ctx<'_>) -> ChannelEvent {
        let Some(conn) = self.conn() else { return ChannelEvent::Nothing };
        ctx.close(conn);
        self.lose(ctx, false)
    }

    /// Closes the connection for good: nothing of this channel will fire any more.
    pub fn shut(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn() {
            ctx.close(conn);
        }
        self.cancel_timers(ctx);
        self.in_flight.clear();
        self.state = State::Idle;
    }

    fn lose(&mut self, ctx: &mut Ctx<'_>, timed_out: bool) -> ChannelEvent {
        let pause = backoff(ctx, self.limits.backoff, self.limits.backoff_max, self.failures);
        // A blocking thread's owner has the node forgotten.
        if self.limits.blocking.is_none() {
            self.failures += 1;
            self.failed_dials += u32::from(matches!(self.state, State::Connecting { .. }));
        }
        self.cancel_timers(ctx);
        let failed = self.in_flight.drain(..).map(|r| r.correlation).collect();
        self.state = State::BackingOff;
        self.set_timer(ctx, pause, ChannelTimerKind::Backoff);
        ChannelEvent::Disconnected { failed, timed_out }
    }

    fn cancel_timers(&mut self, ctx: &mut Ctx<'_>) {
        if let State::Connecting { setup_timer: timer, .. } | State::CheckingVersions { timer, .. } = self.state {
            ctx.cancel(timer);
        }
        if let Some(timer) = self.request_timer.take() {
            ctx.cancel(timer);
        }
    }

    fn set_timer(&self, ctx: &mut Ctx<'_>, after: Span, kind: ChannelTimerKind) -> TimerId {
        ctx.set_timer(after, Timer::Kafka(KafkaTimer::Channel(ChannelTimer { channel: self.id, kind })))
    }
}

/// A request has timed out when *more* than its time has passed, in whole milliseconds (`InFlightRequests.hasExpiredRequest`), and
/// `NetworkClient.poll` reads what has arrived before it looks. So a producer hears of a broker near by that gives a write up after the
/// same time, and keeps its connection.
const CLOCK_TICK: Span = Span::from_ms(1);

/// `ExponentialBackoff` as `ClusterConnectionStates` uses it: `first` doubled per failure up to `max`, plus or minus 20 %; `first`
/// itself, exactly, where `max` leaves no room to grow.
fn backoff(ctx: &mut Ctx<'_>, first: Span, max: Span, failures: u32) -> Span {
    if max <= first {
        return first;
    }
    (first * (1u64 << failures.min(20))).min(max).scaled(ctx.random.within(80, 120), 100)
}
