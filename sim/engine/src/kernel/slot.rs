//! The kernel's state for each process and host.

use std::collections::VecDeque;

use faultline_types::by_conn::ByConn;
use faultline_types::id::{ConnId, HostId, Port, ProcessId, TimerId};
use faultline_types::process::{Input, Numbers, Process};
use faultline_types::random::{Purpose, Random};
use faultline_types::time::{Instant, Span};

use super::queue::Ticket;
use super::spec::{HostSpec, ProcessSpec, RestartPolicy};
use crate::clock::Clock;
use crate::disk::Disk;
use crate::net::Lane;
use crate::net::connection::{ConnRef, Side};
use crate::net::resolver::Resolver;
use crate::net::tcp::TcpConfig;

/// Number of most recent timers that a lookup checks first.
const TAIL: usize = 8;

/// Whether a process runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunState {
    Down,
    Up,
    Paused,
}

/// An open connection of a process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenConn {
    pub(crate) id: ConnId,
    pub(crate) conn: ConnRef,
    pub(crate) side: Side,
}

/// A process, with the kernel's state for it.
#[derive(Clone, Debug)]
pub(crate) struct Slot<P: Process> {
    pub(crate) process: P,
    /// Key of its RNG streams.
    pub(crate) stream: u64,
    pub(crate) host: HostId,
    pub(crate) restart: RestartPolicy,
    /// The process that this one is joined to as a part, and starts with.
    pub(crate) part_of: Option<ProcessId>,
    /// Minimum and maximum start-up time.
    pub(crate) start_up: (Span, Span),
    pub(crate) run: RunState,
    /// Whether automatic restarts are disabled.
    pub(crate) held_down: bool,
    /// Whether a start has been requested of its external supervisor; `None` if it has none.
    pub(crate) start_request: Option<bool>,
    /// Whether the process starts when its host boots.
    pub(crate) starts_at_boot: bool,
    pub(crate) incarnation: u32,
    /// The monotonic clock as the process saw it last.
    pub(crate) last_seen_time: Instant,
    pub(crate) random: Random,
    /// The lane of its datagrams and of the connections that it opens.
    pub(crate) lane: Lane,
    pub(crate) numbers: Numbers,
    /// Bytes that it has on its host's disk.
    pub(crate) on_disk: u64,
    pub(crate) listening: Vec<Port>,
    /// Pending timers, sorted by id. A timer that fired while the process was paused has no ticket.
    /// Timeouts expire at the front and short timers at the back, so neither moves the others, which can be thousands.
    pub(crate) timers: VecDeque<(TimerId, Option<Ticket>)>,
    /// Open connections.
    pub(crate) conns: ByConn<OpenConn>,
    /// Inputs that a paused process has not read.
    pub(crate) inbox: VecDeque<Input<P::Message, P::Timer>>,
    /// Bytes of datagrams in the inbox.
    pub(crate) unread_datagrams: u32,
    /// Processing time per input while the process is CPU-starved; otherwise zero.
    pub(crate) input_takes: Span,
    /// The event that ends the current input's processing time. Until then, new inputs wait in the inbox.
    pub(crate) busy: Option<Ticket>,
}

impl<P: Process> Slot<P> {
    pub(crate) fn new(spec: ProcessSpec<P>, seed: u64, id: ProcessId) -> Self {
        let stream = spec.stream.unwrap_or(id.0.into());
        Self {
            process: spec.process,
            stream,
            host: spec.host,
            restart: spec.restart,
            part_of: None,
            start_up: spec.start_up,
            run: RunState::Down,
            held_down: false,
            start_request: None,
            starts_at_boot: false,
            incarnation: 0,
            last_seen_time: Instant::ZERO,
            random: Random::new(seed, Purpose::Process, stream),
            lane: Lane::Common,
            numbers: Numbers::default(),
            on_disk: 0,
            listening: Vec::new(),
            timers: VecDeque::new(),
            conns: ByConn::default(),
            inbox: VecDeque::new(),
            unread_datagrams: 0,
            input_takes: Span::ZERO,
            busy: None,
        }
    }

    /// Reseeds the process's RNG.
    pub(crate) fn rekey(&mut self, seed: u64) {
        self.random = Random::new(seed, Purpose::Process, self.stream);
    }

    /// Returns a random duration for the next start-up.
    pub(crate) fn random_start_up_time(&mut self) -> Span {
        let (low, high) = self.start_up;
        if high == Span::ZERO { high } else { self.random.span(low, high) }
    }

    /// Returns whether the process handles an input at once: it runs, and is neither paused nor CPU-starved.
    pub(crate) fn is_ready(&self) -> bool {
        self.run == RunState::Up && self.input_takes == Span::ZERO
    }

    pub(crate) fn conn(&self, id: ConnId) -> Option<OpenConn> {
        self.conns.get(id).copied()
    }

    pub(crate) fn open(&mut self, open: OpenConn) {
        self.conns.insert(open.id, open);
    }

    pub(crate) fn forget(&mut self, id: ConnId) {
        self.conns.remove(id);
    }

    pub(crate) fn add_timer(&mut self, id: TimerId, ticket: Ticket) {
        // Ids only grow, so a new timer normally goes at the end.
        if self.timers.back().is_none_or(|(last, _)| *last <= id) {
            return self.timers.push_back((id, Some(ticket)));
        }
        self.timers.insert(self.timers.partition_point(|(other, _)| *other < id), (id, Some(ticket)));
    }

    pub(crate) fn take_timer(&mut self, id: TimerId) -> Option<Option<Ticket>> {
        // The timer is usually one of the newest, so check those first.
        if let Some((_, ticket)) = self.timers.pop_back_if(|(last, _)| *last == id) {
            return Some(ticket);
        }
        let index = match self.timers.iter().rev().take(TAIL).position(|(other, _)| *other <= id) {
            Some(behind) => Some(self.timers.len() - 1 - behind).filter(|index| self.timers[*index].0 == id)?,
            None => self.timers.binary_search_by_key(&id, |(other, _)| *other).ok()?,
        };
        self.timers.remove(index).map(|(_, ticket)| ticket)
    }
}

/// A host.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    /// Key of its RNG streams.
    pub(crate) stream: u64,
    pub(crate) up: bool,
    pub(crate) disk: Disk,
    pub(crate) clock: Clock,
    pub(crate) resolver: Resolver,
    pub(crate) thread_delay: Span,
    pub(crate) tcp: TcpConfig,
}

impl Host {
    pub(crate) fn new(spec: &HostSpec, tcp: TcpConfig, seed: u64, id: HostId) -> Self {
        let stream = spec.stream.unwrap_or(id.0.into());
        let disk = Disk::new(spec.disk, seed, stream);
        let clock = Clock::new(spec.clock);
        let resolver = Resolver::default();
        let thread_delay = spec.thread_delay;
        Self { stream, up: true, disk, clock, resolver, thread_delay, tcp: spec.tcp.unwrap_or(tcp) }
    }
}
