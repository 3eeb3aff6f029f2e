//! Applies a fault schedule to the simulation and undoes each fault when it ends.
//!
//! [`scope`] resolves a fault's targets, [`faultline_analysis::timeline::roles`] tracks the current holder of each
//! role, `apply` applies the fault, and `convert` converts scenario types to engine types. `operator` executes an
//! operator's steps.

mod apply;
mod convert;
mod names;
pub(crate) mod operator;
mod quorum;
mod sources;
mod stop;

use faultline_cluster::node::Node;
use faultline_cluster::zk::server::Ensemble;
use faultline_engine::disk::DiskFault;
use faultline_engine::kernel::Simulation;
use faultline_engine::net::resolver::Answer;
use faultline_engine::net::rule::{Effect, PortFilter, RuleId};
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, FaultId, HostId, ProcessId};
use faultline_types::observation::{FaultScope, Observation};
use faultline_types::time::{Instant, Span};

use self::apply::{add_rules, remove_rules};
pub(crate) use self::convert::netem;
use self::operator::Operator;
use crate::deploy::awaits_operator;
use crate::member::{Member, Members};
use crate::supervisor::Supervisors;
use crate::whole::{self, Order};
use faultline_analysis::timeline::scope;

/// Interval at which a restarting process is polled for its exit.
const POLL_INTERVAL: Span = Span::from_ms(100);

/// Lowest total clock drift, in parts per billion. A clock must keep advancing.
const MIN_DRIFT_PPB: i32 = -999_000_000;

/// A scheduled action of the injector.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    /// The hook before a stop has ended, so the process gets SIGTERM.
    HookOver(usize, ProcessId),
    /// A grace period of this length is over: kill the process if it is still running. Sorts before an `End` at the
    /// same time.
    GraceOver(usize, ProcessId, Span),
    /// Polls whether the brokers that require a ZooKeeper server have exited. Sorts before an `End` too.
    LooksAtDependents(usize, ProcessId),
    /// A fault ends. Sorts before a `Begin` at the same time, so that back-to-back faults do not overlap.
    End(usize),
    Begin(usize),
    /// An intermittent fault switches on.
    On(usize),
    Off(usize),
    /// Polls whether a restarting process has exited.
    Look(usize, ProcessId),
    StartAgain(usize),
    /// A standby client starts.
    FirstStart(ProcessId),
    /// A client's resolver learns that its cluster's DNS name now points to another cluster.
    LearnsName(ProcessId, ProcessId),
    /// Polls whether a redirected client should start in the other cluster.
    LooksUpName(ProcessId),
    /// Polls whether mirrors have copied everything written by the clients that are failing back.
    LooksForCopies(usize),
    /// Polls the progress of a change of the metadata quorum's voters.
    LooksAtQuorum(usize),
    /// A cluster's operator proceeds. Sorts last, so that a step meets the faults that begin at the same time.
    Operate(ClusterId),
}

/// An action that undoes a fault.
#[derive(Clone, Debug)]
enum Undo {
    Rules(Vec<RuleId>),
    Start(ProcessId),
    Resume(ProcessId),
    Busy(ProcessId, Span),
    /// Holds the id of the stalls, and their longest.
    Stalls(ProcessId, u32, Span),
    Boot(HostId),
    Disk(HostId, DiskFault),
    Dir(ProcessId, u8),
    /// Restarts a broker through its supervisor: Kafka uses a repaired log directory again only after a restart.
    OfflineDir(ProcessId),
    Room(HostId, u64),
    Jump(HostId, i64),
    Drift(HostId, i32),
    Name(HostId, HostId, Answer),
    Ensemble(Ensemble, Vec<ProcessId>),
    /// Points redirected clients back to their own cluster. Holds the clients and the range of DNS cache delays.
    Names(Vec<names::Moves>, (Span, Span)),
}

/// An intermittent fault.
#[derive(Clone, Debug)]
struct Cycle {
    what: IntermittentFault,
    /// Duration of the active period. `off` is the duration of the inactive period.
    on: Span,
    off: Span,
}

#[derive(Clone, Debug)]
enum IntermittentFault {
    Cut(Vec<(HostId, HostId)>, PortFilter),
    Pause(Vec<ProcessId>),
    Jump(Vec<HostId>, i64),
}

/// Executes a fault schedule.
#[derive(Clone, Debug)]
pub(crate) struct Injector {
    faults: Vec<Timed>,
    start: Instant,
    /// Future steps by time; simultaneous ones in [`Step`]'s order.
    steps: ChunkedMap<(Instant, Step), ()>,
    undo: ChunkedMap<usize, Vec<Undo>>,
    /// The first of each run of consecutive rules that a fault has added.
    first_rules: ChunkedMap<RuleId, FaultId>,
    cycles: ChunkedMap<usize, Cycle>,
    /// Number of faults that keep each target down, paused or powered off. The target is released when the last of
    /// these faults ends.
    holds: ChunkedMap<Hold, u32>,
    /// Clients whose DNS name points to another cluster, each with its counterpart there.
    away: ChunkedMap<ProcessId, ProcessId>,
    /// Processing time of one input for each process, summed over the active faults.
    busy: ChunkedMap<ProcessId, Span>,
    /// Disk capacity under disk-full faults. The smallest capacity applies.
    room: ChunkedMap<HostId, Stacked<u64>>,
    /// Clock drift under faults, in parts per billion. Drifts add up.
    drift: ChunkedMap<HostId, Stacked<i32>>,
    /// Pending changes of the metadata quorum's voters.
    voter_requests: ChunkedMap<usize, quorum::VoterRequest>,
    operators: ChunkedMap<ClusterId, Operator>,
    /// The supervisors, through which faults and steps stop and start nodes.
    pub(crate) supervisors: Supervisors,
}

/// A host's base value, with the contributions of the active faults.
#[derive(Clone, Debug)]
struct Stacked<T> {
    without: T,
    faults: Vec<T>,
}

impl<T: Copy + PartialEq> Stacked<T> {
    fn remove(&mut self, fault: T) {
        if let Some(index) = self.faults.iter().position(|other| *other == fault) {
            self.faults.remove(index);
        }
    }
}

impl Stacked<u64> {
    fn min_capacity(&self) -> u64 {
        self.faults.iter().copied().fold(self.without, u64::min)
    }
}

impl Stacked<i32> {
    fn sum(&self) -> i32 {
        self.faults.iter().fold(self.without, |sum, more| sum.saturating_add(*more)).max(MIN_DRIFT_PPB)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Hold {
    Down(ProcessId),
    Paused(ProcessId),
    Dark(HostId),
}

impl Injector {
    /// Creates an injector for a schedule whose times count from `start`, the end of the warm-up.
    pub(crate) fn new(schedule: &Schedule, start: Instant, clusters: &Members) -> Self {
        let mut steps = ChunkedMap::new();
        let mut operators: ChunkedMap<ClusterId, Operator> = ChunkedMap::new();
        // A fault that ends must not start a process that waits for the operator.
        let waiting =
            clusters.all().iter().flat_map(|it| it.deployment.own().filter(|p| awaits_operator(&it.scenario, p)));
        for (index, fault) in schedule.faults.iter().enumerate() {
            if fault.fault.operation().is_some() {
                let queue = &mut operators.entry(fault.cluster).or_default().queue;
                if queue.is_empty() {
                    steps.insert((start + fault.at, Step::Operate(fault.cluster)), ());
                }
                queue.push_back(index);
                continue;
            }
            steps.insert((start + fault.at, Step::Begin(index)), ());
            if !fault.is_permanent() {
                steps.insert((start + fault.end(), Step::End(index)), ());
            }
        }
        Self {
            faults: schedule.faults.clone(),
            start,
            steps,
            undo: ChunkedMap::new(),
            first_rules: ChunkedMap::new(),
            cycles: ChunkedMap::new(),
            holds: waiting.map(|process| (Hold::Down(process.id), 1)).collect(),
            operators,
            supervisors: Supervisors::default(),
            away: ChunkedMap::new(),
            busy: ChunkedMap::new(),
            room: ChunkedMap::new(),
            drift: ChunkedMap::new(),
            voter_requests: ChunkedMap::new(),
        }
    }

    /// Adds a fault that begins in the future. It must not be an operator's step.
    pub(crate) fn add(&mut self, fault: Timed) {
        let index = self.faults.len();
        self.steps.insert((self.start + fault.at, Step::Begin(index)), ());
        self.steps.extend((!fault.is_permanent()).then(|| ((self.start + fault.end(), Step::End(index)), ())));
        self.faults.push(fault);
    }

    /// Returns the number of faults: past, active and scheduled.
    pub(crate) fn fault_count(&self) -> usize {
        self.faults.len()
    }

    /// Gives an active fault a shorter duration, which must end in the future.
    pub(crate) fn shorten(&mut self, index: usize, duration: Span) {
        self.faults[index].duration = duration;
        self.steps.retain(|(_, step), ()| *step != Step::End(index));
        self.steps.insert((self.start + self.faults[index].end(), Step::End(index)), ());
    }

    /// Returns the time of the next step.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.steps.first_key_value().map(|((at, _), ())| *at)
    }

    /// Returns the time of the last fault event; the start if there is none.
    pub(crate) fn end(&self) -> Instant {
        self.start + self.faults.iter().map(Timed::last_event).max().unwrap_or(Span::ZERO)
    }

    /// Returns whether an operator has steps left.
    pub(crate) fn is_operating(&self) -> bool {
        self.operators.values().any(Operator::is_busy)
    }

    /// Executes the steps that are due.
    pub(crate) fn act(&mut self, sim: &mut Simulation<Node>, clusters: &Members) {
        while let Some((&(at, step), ())) = self.steps.first_key_value()
            && at <= sim.now()
        {
            self.steps.remove(&(at, step));
            match step {
                Step::Begin(index) => self.begin(index, sim, clusters.of(self.faults[index].cluster)),
                Step::HookOver(index, _) | Step::GraceOver(index, ..) | Step::LooksAtDependents(index, _)
                    if !self.undo.contains_key(&index) => {}
                Step::HookOver(_, process) => sim.terminate(process),
                Step::GraceOver(_, process, grace) => self.supervisors.kill_after(grace, process, sim),
                Step::LooksAtDependents(index, process) => {
                    self.signal_after_dependents(index, process, clusters.of(self.faults[index].cluster), sim);
                }
                Step::End(index) => self.end_fault(index, sim),
                Step::On(index) => self.cycle(index, true, sim),
                Step::Off(index) => self.cycle(index, false, sim),
                Step::Look(index, process) => self.look(index, process, sim),
                Step::StartAgain(index) => self.start_again(index, sim),
                Step::FirstStart(process) => self.start(process, sim),
                Step::LearnsName(client, instead) => self.learn_name(client, instead, sim),
                Step::LooksUpName(client) => self.look_up_name(client, sim),
                Step::LooksAtQuorum(index) => {
                    let deployment = &clusters.of(self.faults[index].cluster).deployment;
                    self.poll_voter_change(index, deployment, sim);
                }
                Step::Operate(cluster) => {
                    let Some(mut operator) = self.operators.remove(&cluster) else { continue };
                    if let Some(next) = self.operate(&mut operator, clusters.of(cluster), sim) {
                        self.steps.insert((next, step), ());
                    }
                    self.operators.insert(cluster, operator);
                }
                Step::LooksForCopies(index) => {
                    if let Fault::FailBack { first, last } = self.faults[index].fault {
                        self.poll_mirrors(index, (first, last), clusters, sim);
                    }
                }
            }
        }
    }

    fn begin(&mut self, index: usize, sim: &mut Simulation<Node>, cluster: &Member) {
        let (fault, scope) = self.announce(index, sim, cluster);
        let undo = self.apply(index, &fault, &scope, cluster, sim);
        self.undo.insert(index, undo);
        self.note_rules(index);
    }

    /// Reports that a fault begins, and returns it with its targets.
    fn announce(&self, index: usize, sim: &mut Simulation<Node>, cluster: &Member) -> (Fault, FaultScope) {
        let Member { scenario, deployment, roles, .. } = cluster;
        let Timed { id, name, mut fault, .. } = self.faults[index].clone();
        // The text names the time of SIGKILL, which the node's supervisor may decide.
        if let Fault::Stop { process, grace } | Fault::Restart { process, grace, .. } = &mut fault
            && let Some(process) = cluster.resolve(*process)
        {
            *grace = self.stop_of(index, process, sim).deadline();
        }
        let (mut scope, mut text) = scope::of(&fault, scenario, deployment, roles);
        if matches!(fault, Fault::Stop { .. } | Fault::Restart { .. }) {
            let dependents = scope.processes.iter().flat_map(|id| stop::running_dependents(*id, cluster, sim));
            for dependent in Vec::from_iter(dependents).into_iter().filter_map(|id| deployment.process(id)) {
                scope.processes.push(dependent.id);
                text += &format!(", and with it {}", dependent.name);
            }
        }
        let text = name.map_or(text.clone(), |name| format!("{name}: {text}"));
        let begin = Observation::FaultBegin {
            fault: id,
            name: fault.kind().into(),
            text: text.into(),
            scope: Box::new(scope.clone()),
        };
        sim.observe(ProcessId(0), begin);
        (fault, scope)
    }

    fn end_fault(&mut self, index: usize, sim: &mut Simulation<Node>) {
        self.cycles.remove(&index);
        for undo in self.undo.remove(&index).unwrap_or_default() {
            self.undo(undo, sim);
        }
        let fault = self.faults[index].id;
        sim.observe(ProcessId(0), Observation::FaultEnd { fault });
    }

    fn undo(&mut self, undo: Undo, sim: &mut Simulation<Node>) {
        match undo {
            Undo::Rules(rules) => remove_rules(sim, rules),
            Undo::Start(process) => {
                // A redirected client is started by its own polling step.
                if self.release(Hold::Down(process)) && !self.away.contains_key(&process) {
                    sim.start(process);
                }
            }
            Undo::Resume(process) => {
                if self.release(Hold::Paused(process)) {
                    sim.resume(process);
                }
            }
            Undo::Busy(process, takes) => {
                let left = self.busy.get(&process).map_or(Span::ZERO, |all| all.saturating_sub(takes));
                self.busy.insert(process, left);
                sim.set_input_time(process, left);
            }
            Undo::Stalls(process, id, _) => {
                crate::whole::set_stalls(sim, process, &crate::whole::Stalls { id, ..Default::default() });
            }
            Undo::Boot(host) => {
                if self.release(Hold::Dark(host)) {
                    sim.boot_host(host);
                }
            }
            Undo::Disk(host, fault) => sim.clear_disk_fault(host, fault),
            Undo::Dir(process, dir) => sim.set_dir_failing(process, dir, false),
            Undo::OfflineDir(process) => {
                let has_offline_dir = match sim.process(process) {
                    Node::Broker(broker) => broker.has_offline_log_dir(),
                    _ => whole::status(sim, process).is_some_and(|status| status.has_offline_log_dir),
                };
                if sim.is_up(process) && has_offline_dir {
                    self.supervisors.expect_restart(process);
                    sim.terminate(process);
                }
            }
            Undo::Room(host, capacity) => {
                if let Some(room) = self.room.get_mut(&host) {
                    room.remove(capacity);
                    sim.set_disk_capacity(host, room.min_capacity());
                }
            }
            Undo::Ensemble(whole, processes) => self.reconfigure(sim, &whole, &processes),
            Undo::Jump(host, by_ns) => sim.jump_clock(host, by_ns),
            Undo::Drift(host, ppb) => {
                if let Some(drift) = self.drift.get_mut(&host) {
                    drift.remove(ppb);
                    sim.set_clock_drift(host, drift.sum());
                }
            }
            Undo::Name(at, name, answer) => sim.mend_name(at, name, answer),
            Undo::Names(clients, within) => self.redirect(&clients, within, sim),
        }
    }

    /// Switches an intermittent fault on or off, and schedules its next step.
    fn cycle(&mut self, index: usize, on: bool, sim: &mut Simulation<Node>) {
        let Some(Cycle { what, on: active_for, off: inactive_for }) = self.cycles.get(&index).cloned() else { return };
        let (rest, next) = if on {
            let undo = match what {
                IntermittentFault::Cut(links, ports) => vec![Undo::Rules(add_rules(sim, &links, &ports, Effect::Cut))],
                IntermittentFault::Pause(processes) => self.pause(&processes, sim),
                IntermittentFault::Jump(hosts, by_ns) => {
                    hosts.iter().for_each(|host| sim.jump_clock(*host, by_ns));
                    hosts.iter().map(|host| Undo::Jump(*host, by_ns.saturating_neg())).collect()
                }
            };
            self.undo.entry(index).or_default().extend(undo);
            self.note_rules(index);
            (active_for, Step::Off(index))
        } else {
            for undo in self.undo.get_mut(&index).map(std::mem::take).unwrap_or_default() {
                self.undo(undo, sim);
            }
            (inactive_for, Step::On(index))
        };
        // A cycle of zero length would stop time from advancing.
        self.steps.insert((sim.now() + rest.max(Span::from_ms(1)), next), ());
    }

    /// Schedules the start of a restarting process if it has exited, and otherwise the next poll.
    fn look(&mut self, index: usize, process: ProcessId, sim: &Simulation<Node>) {
        let Fault::Restart { delay, .. } = self.faults[index].fault else { return };
        if !self.undo.contains_key(&index) {
            return;
        }
        let (after, next) = if sim.is_up(process) {
            (POLL_INTERVAL, Step::Look(index, process))
        } else {
            (delay, Step::StartAgain(index))
        };
        self.steps.insert((sim.now() + after, next), ());
    }

    fn start_again(&mut self, index: usize, sim: &mut Simulation<Node>) {
        // The old incarnation's signals must not reach the new one.
        self.steps
            .retain(|(_, step), ()| !matches!(step, Step::HookOver(of, _) | Step::GraceOver(of, ..) if *of == index));
        for undo in self.undo.get_mut(&index).map(std::mem::take).unwrap_or_default() {
            self.undo(undo, sim);
        }
    }

    /// Restarts ZooKeeper servers with new `server.N` lines. A server that a fault keeps down reads the new lines when
    /// it next starts.
    fn reconfigure(&self, sim: &mut Simulation<Node>, ensemble: &Ensemble, servers: &[ProcessId]) {
        for server in servers {
            sim.kill(*server);
            if whole::status(sim, *server).is_some() {
                whole::order(sim, *server, Order::Ensemble(ensemble.values().copied().collect()));
            } else {
                sim.edit(*server, |node| {
                    let Node::ZooKeeper(server) = node else { unreachable!("the deployment lists ZooKeeper servers") };
                    server.set_ensemble(ensemble.clone());
                });
            }
            if !self.holds.contains_key(&Hold::Down(*server)) {
                sim.start(*server);
            }
        }
    }

    fn hold(&mut self, hold: Hold) {
        *self.holds.entry(hold).or_default() += 1;
    }

    /// Releases one hold, and returns whether it was the last.
    fn release(&mut self, hold: Hold) -> bool {
        let Some(count) = self.holds.get_mut(&hold) else { return false };
        *count -= 1;
        if *count == 0 {
            self.holds.remove(&hold);
            return true;
        }
        false
    }
}
