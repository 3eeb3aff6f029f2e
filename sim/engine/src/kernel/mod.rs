//! The simulation kernel: takes the earliest event, delivers it to its process, and executes the resulting effects.
//! Nothing else advances time.
//!
//! A run is a pure function of the [`SimulationSpec`] and of the external operations and their times (`control`). A
//! [`Simulation`] is a value, so a snapshot is a clone. `stream` drives the connections.

pub mod bulk;
mod busy;
mod control;
mod effect;
pub(crate) mod event;
pub mod external;
pub mod flows;
mod handshake;
pub mod hook;
mod joined;
pub mod queue;
mod receive;
pub(crate) mod slot;
mod spec;
mod stream;
pub mod supervised;
#[cfg(test)]
mod tests;
pub mod trace;
mod view;
pub mod waits;

use std::hash::Hash;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{HostId, ProcessId, TimerId};
use faultline_types::observation::{Observation, Observed};
use faultline_types::process::{Context, DiskState, Effect, Input, Payload, Process};
use faultline_types::time::{Instant, Span};

pub use self::control::set_exponential_link;
use self::event::Event;
pub use self::event::{EventCounts, Observer};
use self::queue::Queue;
pub use self::queue::QueueKind;
use self::slot::{Host, RunState, Slot};
pub use self::spec::{HostSpec, LOOPBACK, ProcessSpec, RestartPolicy, SimulationSpec};
use self::trace::{Tracer, What};
pub use self::view::Unacknowledged;
use crate::net::connection::{Body, Connection};
use crate::net::{Lane, Network};

/// Maximum number of observations buffered before they go to the observer. A batch covers a few simulated seconds, so
/// the invariant checkers' code is not reloaded into the CPU cache on every event. The buffer still fits in the L2
/// cache.
const OBSERVATION_BATCH: usize = 4_096;

/// A deployment in virtual time.
#[derive(Clone, Debug)]
pub struct Simulation<P: Process> {
    now: Instant,
    queue: Queue<Event<P::Timer>>,
    slots: Vec<Slot<P>>,
    hosts: Vec<Host>,
    network: Network,
    /// Processes whose address now leads to another process; see [`Simulation::reroute`].
    rerouted: std::collections::BTreeMap<ProcessId, ProcessId>,
    conns: Vec<Connection<P::Message>>,
    free_conns: Vec<u32>,
    /// Payloads of datagrams in flight, indexed by the queue's slot for their event.
    datagrams: Vec<Option<P::Message>>,
    fingerprint: Fingerprint,
    counts: EventCounts,
    /// Observations not yet passed to the observer.
    observed: Vec<Observed>,
    /// The detailed event trace or the hook, if either is enabled.
    trace: Option<Tracer<P>>,
    /// Scratch buffers, kept for their allocations; empty between events.
    effects: Vec<Effect<P::Message, P::Timer>>,
    arrivals: Vec<Body<P::Message>>,
}

impl<P: Process> Simulation<P> {
    /// Creates a simulation at time zero, before any process has started.
    ///
    /// # Panics
    ///
    /// If a host refers to a missing site or a process to a missing host, or if two hosts or two processes share an RNG
    /// stream.
    pub fn new(spec: SimulationSpec<P>) -> Self {
        let sites: Vec<u16> = spec.hosts.iter().map(|host| host.site).collect();
        assert!(
            sites.iter().all(|site| usize::from(*site) < spec.sites.node_count()),
            "a host refers to a site that does not exist"
        );
        assert!(
            spec.processes.iter().all(|p| usize::from(p.host.0) < sites.len()),
            "a process refers to a host that does not exist"
        );
        let hosts = spec.hosts.iter().zip(0..).map(|(host, id)| Host::new(host, spec.tcp, spec.seed, HostId(id)));
        let hosts: Vec<_> = hosts.collect();
        assert_distinct("hosts", hosts.iter().map(|host| host.stream));
        let streams = hosts.iter().map(|host| host.stream).collect();
        let network = Network::new(spec.seed, &spec.sites, &sites, streams, spec.loopback);
        let mut queue = Queue::default();
        let mut slots = Vec::with_capacity(spec.processes.len());
        for (process, id) in spec.processes.into_iter().zip(0..) {
            if process.start_at < Instant::MAX {
                queue.push(process.start_at, Event::Start { process: ProcessId(id), incarnation: 0 });
            }
            slots.push(Slot::new(process, spec.seed, ProcessId(id)));
        }
        assert_distinct("processes", slots.iter().map(|slot| slot.stream));
        Self {
            now: Instant::ZERO,
            queue,
            slots,
            hosts,
            network,
            conns: Vec::new(),
            rerouted: std::collections::BTreeMap::new(),
            free_conns: Vec::new(),
            datagrams: Vec::new(),
            fingerprint: Fingerprint::default(),
            counts: EventCounts::default(),
            observed: Vec::new(),
            trace: None,
            effects: Vec::new(),
            arrivals: Vec::new(),
        }
    }

    /// Adds a process with the next id, which stays down until [`Simulation::start`]. The run is the same as if the
    /// process had been in the specification. `seed` must be the seed of the other RNG streams.
    pub fn add_process(&mut self, process: ProcessSpec<P>, seed: u64) {
        self.slots.push(Slot::new(process, seed, ProcessId(self.slots.len() as u16)));
    }

    /// Adds hosts with the next ids. Their `site` is ignored: they have no route to other hosts until
    /// [`Simulation::set_link`] gives them one. `seed` must be the seed of the other RNG streams.
    pub fn add_hosts(&mut self, hosts: &[HostSpec], seed: u64) {
        for host in hosts {
            let id = HostId(self.hosts.len() as u16);
            self.hosts.push(Host::new(host, crate::net::tcp::TcpConfig::default(), seed, id));
        }
        self.network.grow(self.hosts.iter().map(|host| host.stream).collect());
    }

    /// Reseeds all RNG streams. Values already generated, for packets in flight, timers and clocks, are unchanged.
    pub fn rekey(&mut self, seed: u64) {
        self.slots.iter_mut().for_each(|slot| slot.rekey(seed));
        self.hosts.iter_mut().for_each(|host| host.disk.rekey(seed, host.stream));
        self.network.rekey(seed);
    }

    /// Switches to another event queue implementation. This affects only performance.
    pub fn use_queue(&mut self, kind: QueueKind) {
        self.queue.reorder(kind);
    }

    /// Runs all events up to and including `until`, and passes their observations to `observer`. Observations are
    /// batched for cache efficiency, which does not change the result.
    pub fn run_until(&mut self, until: Instant, observer: &mut impl Observer) {
        while let Some((at, event)) = self.queue.pop_until(until) {
            self.take(at, event);
            if self.observed.len() >= OBSERVATION_BATCH {
                self.show(observer);
            }
        }
        self.show(observer);
        self.now = self.now.max(until);
    }

    /// Runs the next event, if it is due by `limit`. Returns whether there was one.
    pub fn step(&mut self, limit: Instant, observer: &mut impl Observer) -> bool {
        self.show(observer);
        let Some((at, event)) = self.queue.pop_until(limit) else { return false };
        self.take(at, event);
        self.show(observer);
        true
    }

    /// Returns the true simulated time.
    pub fn now(&self) -> Instant {
        self.now
    }

    /// Returns the time of the next event, which may turn out to have no effect.
    pub fn next_event_at(&self) -> Option<Instant> {
        self.queue.next_at()
    }

    /// Returns the rolling fingerprint of all events so far.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint.value()
    }

    /// Returns the event counters.
    pub fn events(&self) -> &EventCounts {
        &self.counts
    }

    /// Returns the number of processes. Their ids start at 0.
    #[doc(hidden)]
    pub fn process_count(&self) -> usize {
        self.slots.len()
    }

    /// Returns a process, whether or not it is running.
    pub fn process(&self, id: ProcessId) -> &P {
        &self.slot(id).process
    }

    /// Returns the fingerprint of each process's state, indexed by process id.
    pub fn states(&self) -> Vec<u64> {
        let state = |slot: &Slot<P>| {
            let mut fingerprint = Fingerprint::default();
            slot.process.fold_state(&mut fingerprint);
            fingerprint.value()
        };
        self.slots.iter().map(state).collect()
    }

    /// Gives the connections that a process opens their own RNG streams, so that its packets do not change the jitter
    /// and loss of other processes on its host.
    #[doc(hidden)]
    pub fn separate_link_randomness(&mut self, id: ProcessId) {
        self.slots[usize::from(id.0)].lane = Lane::Separate;
    }

    /// Returns a process mutably. Changes made this way are not part of the fingerprint.
    pub fn process_mut(&mut self, id: ProcessId) -> &mut P {
        &mut self.slots[usize::from(id.0)].process
    }

    /// Returns whether a process is running or paused.
    pub fn is_up(&self, id: ProcessId) -> bool {
        self.slot(id).run != RunState::Down
    }

    /// Returns whether a process is paused.
    pub fn is_paused(&self, id: ProcessId) -> bool {
        self.slot(id).run == RunState::Paused
    }

    /// Returns whether a host has power.
    pub fn is_host_up(&self, id: HostId) -> bool {
        self.hosts[usize::from(id.0)].up
    }

    /// Returns a process's incarnation number, starting at 1; 0 before its first start.
    pub fn incarnation(&self, id: ProcessId) -> u32 {
        self.slot(id).incarnation
    }

    /// Returns the host of a process.
    pub fn host_of(&self, id: ProcessId) -> HostId {
        self.slot(id).host
    }

    /// Returns the state of a host's disk, as its processes see it.
    pub fn disk(&self, id: HostId) -> &DiskState {
        &self.hosts[usize::from(id.0)].disk.state
    }

    fn slot(&self, id: ProcessId) -> &Slot<P> {
        &self.slots[usize::from(id.0)]
    }

    fn take(&mut self, at: Instant, event: Event<P::Timer>) {
        assert!(at >= self.now, "time ran backwards");
        self.now = at;
        self.counts.queued += 1;
        match event {
            Event::Packet { conn, side, packet } => self.on_packet(conn, side, packet),
            Event::Datagram { from, to, payload } => self.on_datagram(from, to, payload),
            Event::Timer { process, id, timer } => self.on_timer(process, id, timer),
            Event::Retransmit { conn, side } => self.on_retransmit(conn, side),
            Event::TornDown { conn, side } => self.close_end(conn, side),
            Event::Disk { host, round } => self.on_disk(host, round),
            Event::Serve { process } => self.on_served(process),
            Event::Start { process, incarnation } => self.on_start(process, incarnation),
        }
    }

    fn on_timer(&mut self, process: ProcessId, id: TimerId, timer: P::Timer) {
        let slot = &mut self.slots[usize::from(process.0)];
        if slot.run == RunState::Paused || slot.input_takes > Span::ZERO {
            // Keep the timer set until the process reads it, because an earlier queued input may cancel it.
            if let Ok(index) = slot.timers.binary_search_by_key(&id, |(other, _)| *other) {
                slot.timers[index].1 = None;
            }
            self.deliver(process, Input::Timer { id, timer });
        } else {
            let set = slot.take_timer(id).is_some();
            assert!(set, "timers leave the queue when they are cancelled or their process ends");
            self.handle(process, Input::Timer { id, timer });
        }
    }

    fn on_datagram(&mut self, from: ProcessId, to: ProcessId, payload: u32) {
        let message = self.datagrams[payload as usize].take().expect("a datagram is delivered only once");
        let slot = &mut self.slots[usize::from(to.0)];
        if slot.is_ready() {
            return self.handle_inline(to, Input::Datagram { from, message });
        }
        let host = &self.hosts[usize::from(slot.host.0)];
        if !host.up || slot.run == RunState::Down {
            self.counts.lost += 1;
            return;
        }
        if slot.run == RunState::Paused {
            let unread = slot.unread_datagrams.saturating_add(message.wire_size());
            if unread > host.tcp.receive_buffer {
                self.counts.lost += 1;
                return;
            }
            slot.unread_datagrams = unread;
        }
        self.deliver(to, Input::Datagram { from, message });
    }

    /// Delivers an input to a running process, or queues it for a paused one.
    fn deliver(&mut self, to: ProcessId, input: Input<P::Message, P::Timer>) {
        let slot = &mut self.slots[usize::from(to.0)];
        match slot.run {
            RunState::Up if slot.input_takes > Span::ZERO => self.enqueue(to, input),
            RunState::Up => self.handle(to, input),
            RunState::Paused => slot.inbox.push_back(input),
            RunState::Down => {}
        }
    }

    /// Passes an input to a process and executes the resulting effects.
    fn handle(&mut self, me: ProcessId, input: Input<P::Message, P::Timer>) {
        self.handle_inline(me, input);
    }

    /// [`Self::handle`] for messages. Inlined, it knows the kind of input and does not branch on it.
    #[inline(always)]
    fn handle_inline(&mut self, me: ProcessId, input: Input<P::Message, P::Timer>) {
        self.note(me, &input);
        if self.trace.is_some() {
            self.call_traced(me, input);
        } else {
            self.call(me, input);
        }
        if !self.effects.is_empty() {
            self.execute_all(me);
        }
    }

    /// Passes an input to a process, and leaves its effects in the buffer.
    #[inline(always)]
    fn call(&mut self, me: ProcessId, input: Input<P::Message, P::Timer>) {
        let slot = &mut self.slots[usize::from(me.0)];
        if let Input::Closed { conn, .. } = &input {
            slot.forget(*conn);
        }
        let host = &mut self.hosts[usize::from(slot.host.0)];
        let used = host.disk.state.used;
        let now = host.clock.monotonic(self.now);
        assert!(slot.run == RunState::Up && host.up, "only a process that runs takes an input");
        assert!(now >= slot.last_seen_time, "the monotonic clock of a process never goes back");
        slot.last_seen_time = now;
        let mut ctx = Context {
            me,
            now,
            wall: host.clock.wall(now),
            random: &mut slot.random,
            disk: &mut host.disk.state,
            numbers: &mut slot.numbers,
            effects: &mut self.effects,
        };
        slot.process.on_input(input, &mut ctx);
        if host.disk.state.used != used {
            slot.on_disk = (slot.on_disk + host.disk.state.used).saturating_sub(used);
        }
    }

    /// Counts an input and folds it into the fingerprint.
    #[inline(always)]
    fn note(&mut self, me: ProcessId, input: &Input<P::Message, P::Timer>) {
        let fold = &mut self.fingerprint;
        fold.fold(self.now.as_ns());
        let head = |kind: u64, what: u32| kind << 48 | u64::from(me.0) << 32 | u64::from(what);
        match input {
            Input::Start => {
                self.counts.starts += 1;
                fold.fold(head(1, self.slots[usize::from(me.0)].incarnation));
            }
            Input::Terminate => fold.fold(head(9, self.slots[usize::from(me.0)].incarnation)),
            Input::Accepted { conn, port, peer } => {
                self.counts.connections += 1;
                fold.fold(head(2, conn.0));
                fold.fold(u64::from(port.0) << 16 | u64::from(peer.0));
            }
            Input::Opened { conn } => {
                self.counts.connections += 1;
                fold.fold(head(3, conn.0));
            }
            Input::Message { conn, message } => {
                self.counts.messages += 1;
                fold.fold(head(4, conn.0));
                message.fold(fold);
            }
            Input::Closed { conn, reason } => {
                self.counts.connections += 1;
                fold.fold(head(5, conn.0));
                fold.fold(*reason as u64);
            }
            Input::Datagram { from, message } => {
                self.counts.datagrams += 1;
                fold.fold(head(6, u32::from(from.0)));
                message.fold(fold);
            }
            Input::Timer { id, timer } => {
                self.counts.timers += 1;
                fold.fold(head(7, id.0 as u32));
                timer.hash(fold);
            }
            Input::Disk { token, result } => {
                self.counts.disk += 1;
                fold.fold(head(8, u32::from(result.is_err())));
                fold.fold(token.0);
            }
        }
    }

    /// Keeps an observation for the observer and folds it into the fingerprint.
    fn record(&mut self, process: ProcessId, what: Observation) {
        let incarnation = self.slots.get(usize::from(process.0)).map_or(0, |slot| slot.incarnation);
        let observed = Observed { at: self.now, process, incarnation, what };
        observed.hash(&mut self.fingerprint);
        self.trace(process, || What::Observed(observed.what.clone()));
        self.observed.push(observed);
    }

    /// Passes the buffered observations to `observer`.
    pub fn show(&mut self, observer: &mut impl Observer) {
        for observed in &self.observed {
            observer.observe(observed);
        }
        self.observed.clear();
    }
}

fn assert_distinct(kind: &str, streams: impl Iterator<Item = u64>) {
    let mut streams: Vec<_> = streams.collect();
    streams.sort_unstable();
    assert!(streams.windows(2).all(|pair| pair[0] != pair[1]), "two {kind} share an RNG stream");
}
