//! The lifecycle of one container or service.

use std::sync::Arc;

use faultline_cluster::kafka::broker;
use faultline_cluster::node::Node;
use faultline_engine::kernel::{Simulation, supervised};
use faultline_scenario::operation::DEFAULT_GRACE;
use faultline_scenario::roll::Stop;
use faultline_scenario::supervisor::{CRASH_LOOP_STARTS, probe_of};
use faultline_types::id::ProcessId;
use faultline_types::observation::Observation;
use faultline_types::opaque;
use faultline_types::supervisor::{Check, ProbeKind, Stage, StartCost, SupervisorEvent, Timers};
use faultline_types::time::{Instant, Span};

use super::prober::{Prober, Reply};
use super::restarts::Restarts;
use crate::whole;

/// Number of failed starts after which a loop counts as endless, although a quicker start-up would have ended it.
const UNLUCKY_STARTS: u32 = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// A fault or an operator keeps the node down.
    Stopped,
    /// The start-up time passes, at whose end the model begins to run.
    Launching {
        until: Instant,
    },
    Running,
    /// A probe has failed, and the hook before SIGTERM runs.
    InHook {
        until: Instant,
    },
    /// A probe has failed, and the node has got SIGTERM.
    Terminating {
        until: Instant,
    },
    BackingOff {
        until: Instant,
    },
    /// The node has exited, and the supervisor does not restart it.
    Failed,
}

#[derive(Clone, Debug)]
pub(super) struct Unit {
    pub(super) timers: Arc<Timers>,
    /// The node's controller, its broker, or both in this order.
    pub(super) processes: Vec<ProcessId>,
    broker: Option<ProcessId>,
    pub(super) is_restart_wanted: bool,
    /// Whether it was stopped with a unit that it requires, and has not been started since.
    pub(super) is_left_down: bool,
    state: State,
    /// Time of the latest start.
    began: Instant,
    cost: StartCost,
    /// Whether the node has served since then.
    has_served: bool,
    /// The active probes. A start-up probe comes first, and is removed when it succeeds.
    probers: Vec<Prober>,
    pub(super) ready_since: Option<Instant>,
    restarts: Restarts,
    /// The times of the consecutive starts that ended before the node served.
    failed_starts: Vec<Instant>,
    shortest_launch: Span,
    /// Whether the shortest start-up time would have been in time for the probe that failed last.
    was_unlucky: bool,
}

impl Unit {
    pub(super) fn new(
        timers: Timers,
        shortest_launch: Span,
        controller: Option<ProcessId>,
        broker: Option<ProcessId>,
        sim: &mut Simulation<Node>,
    ) -> Self {
        let processes = Vec::from_iter(controller.into_iter().chain(broker));
        supervised::hand_over(sim, processes[0]);
        // The node counts as long started, so its initial delays are over.
        let mut probers = Vec::new();
        for kind in [ProbeKind::Liveness, ProbeKind::Readiness] {
            if let Some(mut probe) = probe_of(&timers, kind) {
                probe.initial_delay = Span::ZERO;
                probers.push(Prober::new(kind, probe, sim.now()));
            }
        }
        Self {
            timers: Arc::new(timers),
            state: if sim.is_up(processes[0]) { State::Running } else { State::Stopped },
            processes,
            broker,
            is_restart_wanted: false,
            is_left_down: false,
            began: Instant::ZERO,
            cost: StartCost::default(),
            has_served: true,
            probers,
            ready_since: Some(Instant::ZERO),
            restarts: Restarts::default(),
            failed_starts: Vec::new(),
            shortest_launch,
            was_unlucky: false,
        }
    }

    pub(super) fn tick(&mut self, sim: &mut Simulation<Node>) {
        let (now, first) = (sim.now(), self.processes[0]);
        let is_requested = supervised::take_start_request(sim, first);
        if supervised::is_held(sim, first) {
            // The kubelet does not probe a pod that is being deleted.
            self.state = State::Stopped;
            self.ready_since = None;
            return;
        }

        self.is_left_down = false;
        let is_up = sim.is_up(first);
        match self.state {
            _ if !is_up && (is_requested || self.is_restart_wanted) => {
                self.is_restart_wanted = false;
                self.restarts = Restarts::default();
                self.start(sim);
            }
            State::Stopped if is_up => self.state = State::Running,
            State::Running | State::InHook { .. } | State::Terminating { .. } if !is_up => self.on_exit(sim),
            State::InHook { until } if now >= until => self.send_signal(sim),
            State::Terminating { until } if now >= until => self.kill_after(self.stop().grace, sim),
            State::BackingOff { until } if now >= until => self.start(sim),
            _ => {}
        }

        if matches!(self.state, State::Launching { until } if now >= until) {
            self.state = State::Running;
            supervised::launch(sim, first);
        }
        if matches!(self.state, State::Launching { .. } | State::Running) {
            self.follow_start(sim);
            self.probe(sim);
        }
    }

    fn start(&mut self, sim: &mut Simulation<Node>) {
        let now = sim.now();
        if !self.restarts.admit(&self.timers, now) {
            self.state = State::Failed;
            return self.report(SupervisorEvent::GaveUp, sim);
        }

        self.cost = StartCost { launch: supervised::start_up_time(sim, self.processes[0]), ..StartCost::default() };
        self.state = State::Launching { until: now + self.cost.launch };
        (self.began, self.has_served, self.ready_since) = (now, false, None);
        let kinds = [ProbeKind::Startup, ProbeKind::Liveness, ProbeKind::Readiness].into_iter();
        self.probers = kinds.filter_map(|kind| Some(Prober::new(kind, probe_of(&self.timers, kind)?, now))).collect();
    }

    fn follow_start(&mut self, sim: &mut Simulation<Node>) {
        match (self.stage(sim), sim.process(self.main())) {
            (Stage::Recovering, Node::Broker(it)) if self.cost.bytes == 0 => {
                (self.cost.bytes, self.cost.recovery) = broker::recovery(it);
            }
            (Stage::Serving, _) if !self.has_served => {
                self.has_served = true;
                self.failed_starts.clear();
                self.report(SupervisorEvent::Started { after: sim.now() - self.began, cost: self.cost }, sim);
            }
            _ => {}
        }
    }

    fn probe(&mut self, sim: &mut Simulation<Node>) {
        let now = sim.now();
        let is_starting = self.probers.first().is_some_and(|prober| prober.kind == ProbeKind::Startup);
        if !is_starting && self.timers.readiness.is_none() {
            self.ready_since.get_or_insert(now);
        }

        for index in 0..self.probers.len() {
            let reply = self.reply(self.probers[index].probe.check, sim);
            let prober = &mut self.probers[index];
            if is_starting && index > 0 {
                prober.skip(now);
                continue;
            }
            match (prober.kind, prober.poll(now, reply)) {
                (ProbeKind::Readiness, Some(true)) => _ = self.ready_since.get_or_insert(now),
                (ProbeKind::Readiness, Some(false)) => self.ready_since = None,
                (ProbeKind::Startup, Some(true)) => {
                    self.probers.remove(index);
                    if let Some(readiness) = self.probers.iter_mut().find(|it| it.kind == ProbeKind::Readiness) {
                        readiness.trigger(self.began, now);
                    }
                    return;
                }
                (kind, Some(false)) => return self.terminate(kind, sim),
                _ => {}
            }
        }
    }

    fn reply(&self, check: Check, sim: &Simulation<Node>) -> Reply {
        // The kernel accepts connections for a paused process.
        let listens = |process: ProcessId| match sim.process(process) {
            Node::Broker(broker) => broker.is_serving(),
            _ if self.broker == Some(process) => is_kafka_serving(process, sim),
            _ => sim.is_up(process),
        };
        let succeeds = match check {
            Check::Jvm | Check::Running if sim.is_paused(self.main()) => return Reply::Silence,
            Check::Process | Check::Jvm => true,
            Check::ControllerListener => listens(self.processes[0]),
            Check::Listener | Check::Running => listens(self.main()),
        };
        if succeeds { Reply::Success } else { Reply::Failure }
    }

    fn terminate(&mut self, probe: ProbeKind, sim: &mut Simulation<Node>) {
        let (after, stage) = (sim.now() - self.began, self.stage(sim));
        self.was_unlucky = self.shortest_launch < self.cost.launch && self.shortest_launch + self.cost.recovery < after;
        self.report(SupervisorEvent::ProbeFailed { probe, after, stage, cost: self.cost }, sim);
        self.ready_since = None;
        match self.stop().hook {
            Span::ZERO => self.send_signal(sim),
            hook => self.state = State::InHook { until: sim.now() + hook },
        }
    }

    fn stop(&self) -> Stop {
        Stop::of(Some(&self.timers), DEFAULT_GRACE)
    }

    fn send_signal(&mut self, sim: &mut Simulation<Node>) {
        let stop = self.stop();
        self.state = State::Terminating { until: sim.now() + stop.grace };
        if stop.is_kill {
            return self.kill_after(stop.grace, sim);
        }
        for &process in &self.processes {
            if sim.is_up(process) {
                sim.terminate(process);
            }
        }
    }

    /// Sends SIGKILL at the end of a grace period.
    pub(super) fn kill_after(&self, grace: Span, sim: &mut Simulation<Node>) {
        // Only a broker has logs to close.
        if sim.is_up(self.main()) && self.broker.is_some() {
            self.report(SupervisorEvent::GraceExpired { grace, stage: self.stage(sim) }, sim);
        }
        self.processes.iter().for_each(|process| sim.kill(*process));
    }

    fn on_exit(&mut self, sim: &mut Simulation<Node>) {
        self.ready_since = None;
        if !self.has_served {
            self.failed_starts.push(self.began);
        }
        self.state = State::Failed;
        if let Some(delay) = self.restarts.delay(&self.timers, sim.now() - self.began) {
            self.state = State::BackingOff { until: sim.now() + delay };
            self.report(SupervisorEvent::BackingOff { delay }, sim);
        }
    }

    pub(super) fn is_available(&self, now: Instant) -> bool {
        self.ready_since.is_some_and(|since| now - since >= self.timers.min_ready)
    }

    /// Returns whether a start is pending, or may yet fail.
    pub(super) fn is_unsettled(&self, sim: &Simulation<Node>) -> bool {
        let threatens = |prober: &Prober| {
            prober.kind != ProbeKind::Readiness && self.reply(prober.probe.check, sim) != Reply::Success
        };
        match self.state {
            State::Stopped | State::Failed => false,
            State::Running => !self.failed_starts.is_empty() || self.probers.iter().any(threatens),
            State::Launching { .. } | State::InHook { .. } | State::Terminating { .. } | State::BackingOff { .. } => {
                true
            }
        }
    }

    /// Returns whether starts keep failing although the faults ended at `calm`.
    pub(super) fn is_looping(&self, calm: Instant) -> bool {
        let enough = if self.was_unlucky { UNLUCKY_STARTS } else { CRASH_LOOP_STARTS };
        self.failed_starts.iter().filter(|began| **began >= calm).count() >= enough as usize
    }

    pub(super) fn abandon_if_failed(&mut self, sim: &mut Simulation<Node>, calm: Instant) {
        // A start that the end of the last fault requested has yet to be noticed.
        let is_left_down = self.is_left_down && supervised::is_held(sim, self.processes[0]);
        if self.state != State::Failed && !is_left_down && !self.is_looping(calm) {
            return;
        }
        for &process in &self.processes {
            sim.hold_down(process);
            sim.observe(process, Observation::Supervisor { event: opaque::store_event(SupervisorEvent::Abandoned) });
            sim.kill(process);
        }
    }

    /// Returns the broker, or the process of a dedicated controller.
    fn main(&self) -> ProcessId {
        self.processes[self.processes.len() - 1]
    }

    fn stage(&self, sim: &Simulation<Node>) -> Stage {
        match sim.process(self.main()) {
            _ if !sim.is_up(self.processes[0]) => Stage::Launching,
            _ if sim.is_paused(self.main()) => Stage::Paused,
            Node::Broker(it) => broker::stage(it).unwrap_or(Stage::Closing),
            _ if self.broker.is_none() || is_kafka_serving(self.main(), sim) => Stage::Serving,
            // Kafka's own broker is seen only from outside, where the other stages look like these two.
            _ if self.has_served => Stage::Closing,
            _ => Stage::Joining,
        }
    }

    fn report(&self, event: SupervisorEvent, sim: &mut Simulation<Node>) {
        sim.observe(self.main(), Observation::Supervisor { event: opaque::store_event(event) });
    }
}

/// Returns whether Kafka's own broker serves requests.
fn is_kafka_serving(broker: ProcessId, sim: &Simulation<Node>) -> bool {
    sim.is_up(broker) && whole::status(sim, broker).is_some_and(|status| status.is_serving)
}
