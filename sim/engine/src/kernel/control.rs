//! External control of a simulation, between two events. Every operation takes effect immediately.

use faultline_types::id::{HostId, Port, ProcessId, TimerId};
use faultline_types::observation::{DownCause, Observation};
use faultline_types::process::{CloseReason, Input, Loss, Process, WriteBack};
use faultline_types::time::Span;

use super::Simulation;
use super::event::{AckInfo, Event};
use super::slot::RunState;
use super::spec::RestartPolicy;
use crate::disk::DiskFault;
use crate::net::connection::{Connection, EndState};
use crate::net::exponential::Exponential;
use crate::net::resolver::Answer;
use crate::net::rule::{Effect, Rule, RuleId};
use crate::net::topology::LinkProfile;

impl<P: Process> Simulation<P> {
    /// Kills a process (`kill -9`). The kernel closes its connections. Its supervisor restarts it, unless automatic
    /// restarts are disabled.
    pub fn kill(&mut self, id: ProcessId) {
        if self.is_up(id) {
            self.take_down(id, DownCause::Killed, Loss::Memory);
        }
    }

    /// Kills a process (`kill -9`) and erases its data on disk. The data is erased even if the process is already down.
    pub fn lose_disk(&mut self, id: ProcessId) {
        self.take_down(id, DownCause::DiskLost, Loss::Disk);
        let slot = &mut self.slots[usize::from(id.0)];
        let disk = &mut self.hosts[usize::from(slot.host.0)].disk.state;
        disk.used = disk.used.saturating_sub(std::mem::take(&mut slot.on_disk));
    }

    /// Edits what a process reads when it starts, such as its configuration file.
    ///
    /// # Panics
    /// If the process is not down.
    pub fn edit(&mut self, id: ProcessId, change: impl FnOnce(&mut P)) {
        let slot = &mut self.slots[usize::from(id.0)];
        assert!(slot.run == RunState::Down, "{id} reads its configuration only when it starts");
        change(&mut slot.process);
    }

    /// Sends SIGTERM; the process decides when to exit. A paused process handles the signal when it resumes.
    pub fn terminate(&mut self, id: ProcessId) {
        // A joined process (see [`Simulation::join`]) is not signalled while its part is up. The part is signalled
        // first, and passes the signal on.
        if !self.part(id).is_some_and(|part| self.is_up(part)) {
            self.deliver(id, Input::Terminate);
        }
    }

    /// Moves a process's address to another process, as a change of its DNS record does. Only new connections are
    /// affected.
    pub fn reroute(&mut self, from: ProcessId, to: ProcessId) {
        self.rerouted.insert(from, to);
    }

    /// Returns the process that the address of `id` leads to.
    pub fn routed(&self, id: ProcessId) -> ProcessId {
        self.rerouted.get(&id).copied().unwrap_or(id)
    }

    /// Disables automatic restarts of the process until [`Simulation::start`].
    pub fn hold_down(&mut self, id: ProcessId) {
        self.slots[usize::from(id.0)].held_down = true;
    }

    /// Re-enables automatic restarts of a running process.
    pub fn release(&mut self, id: ProcessId) {
        self.slots[usize::from(id.0)].held_down = false;
    }

    /// Starts a process that is down, if its host is up. Always re-enables automatic restarts.
    pub fn start(&mut self, id: ProcessId) {
        let slot = &mut self.slots[usize::from(id.0)];
        slot.held_down = false;
        slot.starts_at_boot = true;
        if let Some(whole) = slot.part_of {
            if self.is_up(whole) {
                self.launch(id);
            }
            return;
        }
        if let Some(is_requested) = &mut slot.start_request {
            *is_requested = true;
            return;
        }
        let start = Event::Start { process: id, incarnation: slot.incarnation };
        match slot.random_start_up_time() {
            Span::ZERO => self.launch(id),
            after => {
                self.queue.push(self.now + after, start);
            }
        }
    }

    /// Runs a process whose start-up delay has passed.
    pub(super) fn launch(&mut self, id: ProcessId) {
        let slot = &mut self.slots[usize::from(id.0)];
        if slot.run != RunState::Down || !self.hosts[usize::from(slot.host.0)].up {
            return;
        }
        slot.run = RunState::Up;
        slot.incarnation += 1;
        self.record(id, Observation::Up);
        self.handle(id, Input::Start);
        if let Some(part) = self.part(id).filter(|part| self.is_up(id) && !self.slot(*part).held_down) {
            self.launch(part);
        }
    }

    /// Delivers a timer payload to a process now. Does nothing if the process is down or paused.
    pub fn signal(&mut self, id: ProcessId, timer: P::Timer) {
        if self.slots[usize::from(id.0)].run == RunState::Up {
            // Id 0 is safe to use, because no real timer has it.
            self.handle(id, Input::Timer { id: TimerId(0), timer });
        }
    }

    /// Pauses a process, as SIGSTOP or a long garbage collection does. Its host's kernel keeps running.
    pub fn pause(&mut self, id: ProcessId) {
        let slot = &mut self.slots[usize::from(id.0)];
        if slot.run == RunState::Up {
            slot.run = RunState::Paused;
            self.record(id, Observation::Pause);
        }
    }

    /// Resumes a paused process. It reads the inputs that arrived in the meantime, and its overdue timers fire.
    pub fn resume(&mut self, id: ProcessId) {
        let slot = &mut self.slots[usize::from(id.0)];
        if slot.run != RunState::Paused {
            return;
        }
        slot.run = RunState::Up;
        slot.unread_datagrams = 0;
        let open: Vec<_> = slot.conns.iter().map(|(_, open)| *open).collect();
        self.record(id, Observation::Resume);
        let mut waiting = Vec::new();
        for open in open {
            let Some(conn) = self.connection(open.conn) else { continue };
            let half = &mut conn.halves[usize::from(1 - open.side)];
            half.unread = 0;
            if std::mem::take(&mut half.refused) {
                waiting.push(open);
            }
        }
        let inbox = std::mem::take(&mut self.slots[usize::from(id.0)].inbox);
        let yields = |input: &Input<P::Message, P::Timer>| matches!(input, Input::Timer { timer, .. } if P::yields_to_input(timer));
        let (last, first): (Vec<_>, Vec<_>) = inbox.into_iter().partition(yields);
        for input in first.into_iter().chain(last) {
            self.read(id, input);
        }
        for open in waiting {
            self.send_ack(open.conn, 1 - open.side, AckInfo::WindowOpen, true);
        }
    }

    /// Delivers a queued input, unless an earlier input has made it stale.
    pub(super) fn read(&mut self, id: ProcessId, input: Input<P::Message, P::Timer>) {
        // For a CPU-starved process, staleness is checked when the input's turn comes.
        if self.slot(id).input_takes > Span::ZERO || self.is_still_valid(id, &input) {
            self.deliver(id, input);
        }
    }

    /// Returns whether a queued input is still valid: its timer is set, or its connection is open. Consumes the timer.
    pub(super) fn is_still_valid(&mut self, id: ProcessId, input: &Input<P::Message, P::Timer>) -> bool {
        let slot = &mut self.slots[usize::from(id.0)];
        match input {
            Input::Timer { id, .. } => slot.take_timer(*id).is_some(),
            Input::Message { conn, .. } | Input::Closed { conn, .. } | Input::Opened { conn } => {
                slot.conn(*conn).is_some()
            }
            _ => true,
        }
    }

    /// Tells a host's processes what its kernel has written back by now. Only a power loss shows the result, so this
    /// precedes each, and each fault that may hold the write-back up. The flusher then needs no events.
    fn write_back(&mut self, id: HostId) {
        let processes = self.on_host(id);
        let host = &self.hosts[usize::from(id.0)];
        let Some(age) = host.disk.write_back_age(self.now) else { return };
        let before = host.clock.monotonic(self.now) - age;
        for process in processes {
            let done = WriteBack { before, failing_dirs: host.disk.failing_dirs(process) };
            self.slots[usize::from(process.0)].process.write_back(done);
        }
    }

    /// Cuts a host's power: its processes die and it stops responding. `loss` decides whether data that was neither
    /// fsynced nor written back is lost at random, lost entirely, or kept ([`Loss::Memory`]).
    pub fn crash_host(&mut self, id: HostId, loss: Loss) {
        self.write_back(id);
        let host = &mut self.hosts[usize::from(id.0)];
        if !host.up {
            return;
        }
        host.up = false;
        host.disk.power_off(self.now);
        for process in self.on_host(id) {
            let slot = &mut self.slots[usize::from(process.0)];
            // A standby process stays on standby after the reboot.
            let is_supervised = slot.starts_at_boot && slot.restart != RestartPolicy::Never;
            slot.starts_at_boot = slot.run != RunState::Down || is_supervised;
            self.take_down(process, DownCause::HostCrash, loss);
        }
        for index in 0..self.conns.len() {
            for side in [0, 1] {
                let conn = self.conn_ref(index);
                let end = &self.conns[index].ends[usize::from(side)];
                if end.host == id && !matches!(end.state, EndState::Unborn | EndState::Gone) {
                    self.forget_end(conn, side);
                }
            }
        }
    }

    /// Boots a host. Starts the processes that were running or are supervised, unless their automatic restarts are
    /// disabled.
    pub fn boot_host(&mut self, id: HostId) {
        let host = &mut self.hosts[usize::from(id.0)];
        if host.up {
            return;
        }
        host.up = true;
        for process in self.on_host(id) {
            let slot = self.slot(process);
            if slot.starts_at_boot && !slot.held_down {
                self.start(process);
            }
        }
    }

    /// Adds a network rule, which applies to packets sent from now on.
    pub fn add_rule(&mut self, rule: Rule) -> RuleId {
        if matches!(rule.effect, Effect::Cut | Effect::Reset | Effect::NoRoute | Effect::Above(_)) {
            self.lose_waiting_acks(&rule);
        }
        self.network.add_rule(rule)
    }

    /// Gives the packets from one host to another a direct link, instead of their route over the sites. Only the
    /// profile's delay, jitter and loss apply.
    pub fn set_link(&mut self, from: HostId, to: HostId, profile: &LinkProfile) {
        self.network.set_link(from, to, profile, None);
    }

    /// Returns whether no network partition blocks packets from one host to another.
    pub fn is_open(&self, from: HostId, to: HostId) -> bool {
        self.network.is_open(from, to)
    }

    /// Removes a network rule. Returns whether it was active.
    pub fn remove_rule(&mut self, id: RuleId) -> bool {
        self.network.remove_rule(id)
    }

    /// Resets both ends of every established connection between the host sets `some` and `others`, as a firewall does.
    /// If `ports` is not empty, only connections to those ports are reset.
    pub fn reset_connections(&mut self, some: &[HostId], others: &[HostId], ports: &[Port]) {
        for index in 0..self.conns.len() {
            let Connection { ends: [a, b], port, .. } = &self.conns[index];
            if !ports.is_empty() && !ports.contains(port) {
                continue;
            }
            let between = some.contains(&a.host) && others.contains(&b.host)
                || some.contains(&b.host) && others.contains(&a.host);
            if !between {
                continue;
            }
            for side in [0, 1] {
                let conn = self.conn_ref(index);
                if self.conns[index].ends[usize::from(side)].state == EndState::Established {
                    self.end_connection(conn, side, CloseReason::Reset);
                }
            }
        }
    }

    /// Adds a fault to a host's disk.
    pub fn set_disk_fault(&mut self, id: HostId, fault: DiskFault) {
        self.write_back(id);
        self.hosts[usize::from(id.0)].disk.set_fault(fault);
    }

    /// Clears one disk fault. Stalled requests move to the end of the queue, and throttled requests continue without
    /// the limit.
    pub fn clear_disk_fault(&mut self, id: HostId, fault: DiskFault) {
        let disk = &mut self.hosts[usize::from(id.0)].disk;
        for request in disk.clear_fault(self.now, fault) {
            let (at, round) = disk.enqueue(self.now, request);
            self.queue.push(at, Event::Disk { host: id, round });
        }
    }

    /// Makes one of a process's directories fail with EIO, or repairs it. The directory is treated as a separate file
    /// system.
    pub fn set_dir_failing(&mut self, process: ProcessId, dir: u8, failing: bool) {
        let host = self.slot(process).host;
        self.write_back(host);
        let dirs = &mut self.hosts[usize::from(host.0)].disk.state.failing_dirs;
        if failing {
            dirs.insert((process, dir))
        } else {
            dirs.remove(&(process, dir))
        };
    }

    /// Sets a disk's capacity without touching its contents. Returns the previous capacity.
    pub fn set_disk_capacity(&mut self, id: HostId, capacity: u64) -> u64 {
        std::mem::replace(&mut self.hosts[usize::from(id.0)].disk.state.capacity, capacity)
    }

    /// Sets a host's clock drift in parts per billion, and returns the previous drift. Pending timers are rescheduled,
    /// so that none fires early by the host's clock.
    pub fn set_clock_drift(&mut self, id: HostId, drift_ppb: i32) -> i32 {
        let now = self.now;
        let Self { hosts, slots, queue, .. } = self;
        let clock = &mut hosts[usize::from(id.0)].clock;
        let before = clock.clone();
        let drift_before = clock.set_drift(now, drift_ppb);
        queue.retime(|event, at| match event {
            Event::Timer { process, .. } if slots[usize::from(process.0)].host == id => {
                now + clock.true_span(before.monotonic(at) - before.monotonic(now))
            }
            _ => at,
        });
        drift_before
    }

    /// Sets the wall clock of a host forward, or back by a negative number of nanoseconds.
    pub fn jump_clock(&mut self, id: HostId, by_ns: i64) {
        self.hosts[usize::from(id.0)].clock.jump(by_ns);
    }

    /// Injects a wrong DNS answer. `at` is the host that performs the lookup, and `name` the host that it looks up.
    /// Existing connections are unaffected.
    pub fn break_name(&mut self, at: HostId, name: HostId, answer: Answer) {
        self.hosts[usize::from(at.0)].resolver.inject_answer(name, answer);
    }

    /// Removes an incorrect DNS answer.
    pub fn mend_name(&mut self, at: HostId, name: HostId, answer: Answer) {
        self.hosts[usize::from(at.0)].resolver.remove_answer(name, answer);
    }

    /// Records an observation made from outside, such as the beginning of a fault.
    pub fn observe(&mut self, process: ProcessId, what: Observation) {
        self.record(process, what);
    }

    #[cold]
    pub(super) fn exit(&mut self, id: ProcessId, reason: &'static str) {
        self.take_down(id, DownCause::Exited(reason.into()), Loss::Memory);
        self.follow(id, reason);
    }

    pub(super) fn on_start(&mut self, id: ProcessId, incarnation: u32) {
        let slot = &mut self.slots[usize::from(id.0)];
        slot.starts_at_boot = true;
        if slot.incarnation == incarnation && !slot.held_down {
            self.launch(id);
        }
    }

    fn on_host(&self, id: HostId) -> Vec<ProcessId> {
        let ids = (0..self.slots.len()).map(|index| ProcessId(index as u16));
        ids.filter(|process| self.slot(*process).host == id).collect()
    }

    /// Ends an incarnation. A process that is already down can still lose its data in the page cache.
    pub(super) fn take_down(&mut self, id: ProcessId, cause: DownCause, loss: Loss) {
        let slot = &mut self.slots[usize::from(id.0)];
        let was_up = slot.run != RunState::Down;
        if slot.incarnation == 0 {
            return;
        }
        slot.run = RunState::Down;
        slot.listening.clear();
        slot.inbox.clear();
        slot.unread_datagrams = 0;
        if let Some(ticket) = slot.busy.take() {
            self.queue.cancel(ticket);
        }
        for (_, ticket) in slot.timers.drain(..) {
            if let Some(ticket) = ticket {
                self.queue.cancel(ticket);
            }
        }
        let lossy = slot.process.crash(loss, &mut slot.random);
        let open = std::mem::take(&mut slot.conns);
        if was_up || lossy {
            self.record(id, Observation::Down { lossy, cause });
        }
        let slot = &mut self.slots[usize::from(id.0)];
        if !self.hosts[usize::from(slot.host.0)].up {
            return;
        }
        if let RestartPolicy::After(delay) = slot.restart
            && !slot.held_down
            && slot.part_of.is_none()
            && slot.start_request.is_none()
        {
            let delay = delay + slot.random_start_up_time();
            let start = Event::Start { process: id, incarnation: slot.incarnation };
            self.queue.push(self.now + delay, start);
        }
        // The kernel tears down the process's threads and memory before it closes the sockets.
        let longest = self.hosts[usize::from(slot.host.0)].thread_delay;
        let teardown = (0..TEARDOWN_STEPS).fold(Span::ZERO, |sum, _| sum + slot.random.wait(longest));
        for (_, open) in open.iter() {
            match teardown {
                Span::ZERO => self.close_end(open.conn, open.side),
                after => {
                    self.queue.push(self.now + after, Event::TornDown { conn: open.conn, side: open.side });
                }
            }
        }
    }
}

/// Number of scheduling delays in the teardown of a killed process. Fitted to measurements: the peers of a killed JVM
/// noticed 18 to 85 ms after the kill, and their clients 24 to 139 ms after it.
const TEARDOWN_STEPS: u32 = 19;

/// Like [`Simulation::set_link`], with latencies from `latency`. The profile's delay must be their mean.
pub fn set_exponential_link<P: Process>(
    simulation: &mut Simulation<P>,
    from: HostId,
    to: HostId,
    profile: &LinkProfile,
    latency: Exponential,
) {
    simulation.network.set_link(from, to, profile, Some(latency));
}
