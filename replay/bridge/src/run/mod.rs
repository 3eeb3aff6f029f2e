//! Executes a plan on real hosts.
//!
//! Each host runs its script and accepts commands; this process decides when each step is due. A host rolls everything
//! back when its input ends, its connection closes, or it receives no keep-alive for [`LEASE`].

mod active;
mod built_in;
mod leftovers;
mod measure;
mod observed;
mod processes;
mod restarts;
mod session;
mod targets;
mod verify;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use faultline_analysis::timeline::roles::Roles;
use faultline_types::id::FaultId;
use serde::Serialize;

use super::inventory::{Inventory, RealHost};
use super::observe::history::Phase;
use super::plan::{Holder, Plan, Step};
use super::script::{self, events};
pub use built_in::BuiltIn;
pub use leftovers::{Cleaned, clean_clusters, is_of_a_run};
pub use measure::measure;
pub use observed::{Subject, is_observed, run_observed, run_with_built_in, run_with_injector};
use restarts::Restarts;
pub use session::apart;
use session::{Answer, HostMessage, HostOutput, Session};
use targets::Matches;
pub use targets::check_peers;

/// Time without a keep-alive after which a host rolls everything back.
pub const LEASE: Duration = Duration::from_secs(15);
/// Interval between keep-alives.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(3);
/// Timeout for a host's response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(12);
/// Timeout for a host's preparation and for its rollback.
const LONG_RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks for Ctrl-C.
const TICK: Duration = Duration::from_millis(100);

/// An event of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Event {
    /// A host is ready.
    Ready {
        /// Its name.
        host: String,
        /// Offset of its clock from the local clock, and the uncertainty of that offset, in milliseconds. `None` if the
        /// host's `date` command prints only whole seconds.
        clock_ahead_ms: Option<(i64, u64)>,
    },
    /// The schedule starts.
    Started {
        /// Milliseconds since the epoch.
        at: u64,
    },
    /// A step was applied or rolled back.
    Step {
        /// The host.
        host: String,
        /// Its number in the host's script.
        step: usize,
        /// The faults that it is a part of.
        faults: Vec<FaultId>,
        /// True if it was applied, false if it was rolled back.
        is_begin: bool,
        /// When it was due, in milliseconds since the start.
        due_ms: u64,
        /// Earliest and latest time at which it took effect, in milliseconds since the start.
        done_ms: (u64, u64),
        /// Description of the step.
        text: String,
    },
    /// A role was resolved to a process.
    Role {
        /// `controller`, `zk-leader` or `leader-of-topic-0-3`.
        role: String,
        /// The process that has the role, if any.
        process: Option<String>,
    },
    /// A phase of an observed run begins.
    Phase {
        /// The phase.
        phase: Phase,
    },
    /// A host has rolled everything back, and its processes run.
    Clean {
        /// Its name.
        host: String,
    },
}

/// The reason why a run ended early or left changes behind.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Trouble {
    /// A prerequisite is missing; nothing was changed.
    #[error("{}", lines(.0))]
    Missing(Vec<String>),
    /// Ctrl-C.
    #[error("interrupted")]
    Interrupted,
    /// A step failed, or a host disconnected.
    #[error("{0}")]
    Failed(String),
    /// Hosts on which changes may remain.
    #[error("{}", lines(.0))]
    Left(Vec<String>),
}

fn lines(lines: &[String]) -> String {
    lines.join("\n")
}

/// Callbacks through which a run resolves roles and reports progress.
pub trait Desk {
    /// Returns the name of the process that currently has a role, or `None` if there is none or it is unknown.
    fn who_is(&mut self, role: &str) -> Option<String>;
    /// Like [`Self::who_is`], for the cluster that `fault` targets.
    fn who_is_for(&mut self, role: &str, _fault: FaultId) -> Option<String> {
        self.who_is(role)
    }
    /// Receives the observed roles before the variant of a fault is looked up. Internal.
    #[doc(hidden)]
    fn fault_is_due(&mut self, _fault: FaultId, _observed: &Roles) {}
    /// Reports an event.
    fn tell(&mut self, event: &Event);
    /// Returns whether to stop early. Called several times a second.
    fn is_over(&mut self) -> bool;
    /// Reports a warning or the reason for a long wait. This is not part of the run's output.
    fn remark(&mut self, _text: &str) {}
    /// Returns whether to run even if the servers' version or settings differ from the scenario's.
    fn allows_mismatch(&self) -> bool {
        false
    }
}

/// Executes a plan and then, whatever happens, rolls everything back and verifies that its processes run.
///
/// # Errors
/// Everything that went wrong. Changes may remain on a host only after [`Trouble::Left`].
pub fn run(plan: &Plan, frontend: &mut dyn Desk) -> Result<(), Vec<Trouble>> {
    let (hosts, failures) = apply(plan, frontend)?;
    hosts.verify(failures, frontend)
}

/// Executes a plan and rolls it back. Returns the hosts, which remain to be verified, and the failures so far.
fn apply<'a>(plan: &'a Plan, frontend: &mut dyn Desk) -> Result<(Hosts<'a>, Vec<Trouble>), Vec<Trouble>> {
    let scripts = plan.hosts.iter().map(|host| (&host.host, script::script(&plan.scenario, host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| vec![Trouble::Failed(error.to_string())])?;
    // If the check fails, return without a rollback: any changes that it found belong to another run.
    hosts.check(frontend).map_err(|failure| vec![failure])?;
    let mut failures: Vec<Trouble> = Vec::new();
    failures.extend(hosts.execute(plan, frontend).err());
    failures.extend(hosts.roll_back().err());
    Ok((hosts, failures))
}

/// Checks that every host has the prerequisites of its steps. Changes nothing.
///
/// # Errors
/// The missing prerequisites.
pub fn check(plan: &Plan, frontend: &mut dyn Desk) -> Result<(), Trouble> {
    let scripts = plan.hosts.iter().map(|host| (&host.host, script::script(&plan.scenario, host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| Trouble::Failed(error.to_string()))?;
    hosts.check_prerequisites("check")?;
    if frontend.is_over() { Err(Trouble::Interrupted) } else { Ok(()) }
}

/// Rolls back whatever any plan has left on the hosts, restarts the processes that it left down, and verifies that all
/// processes run. Safe in any state.
///
/// # Errors
/// Hosts on which changes may remain.
pub fn clean(inventory: &Inventory, frontend: &mut dyn Desk) -> Result<(), Vec<Trouble>> {
    let scripts = inventory.hosts.iter().map(|host| (host, script::cleanup_script(host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| vec![Trouble::Failed(error.to_string())])?;
    let failures = Vec::from_iter(hosts.roll_back().err());
    hosts.verify(failures, frontend)
}

/// All hosts of a run.
struct Hosts<'a> {
    hosts: Vec<Host<'a>>,
    host_output: Receiver<HostMessage>,
    matches: Matches,
}

struct Host<'a> {
    real: &'a RealHost,
    session: Session,
    /// Unanswered commands, with their send times.
    open: VecDeque<(String, Instant)>,
    /// Output lines that were not responses.
    remarks: Vec<String>,
    is_gone: bool,
    is_rolled_back: bool,
    restarts: Restarts,
}

impl Host<'_> {
    fn order(&mut self, order: impl Into<String>) {
        let order = order.into();
        self.session.order(&order);
        self.open.push_back((order, Instant::now()));
    }

    /// Returns the host's last output, to explain a disconnect.
    fn stderr_tail(&self) -> String {
        let words = self.remarks.iter().rev().take(3).rev().cloned().collect::<Vec<_>>().join("; ");
        if words.is_empty() { "the connection closed".to_owned() } else { words }
    }
}

/// A response, with the times at which the command was sent and answered.
struct Answered {
    host: usize,
    answer: Answer,
    given: Instant,
    at: Instant,
}

impl<'a> Hosts<'a> {
    fn open(scripts: Vec<(&'a RealHost, String)>) -> io::Result<Self> {
        let (to, host_output) = mpsc::channel();
        let mut hosts = Vec::new();
        for (number, (real, script)) in scripts.into_iter().enumerate() {
            let session = Session::open(number, real, &script, &to)?;
            hosts.push(Host {
                real,
                session,
                open: VecDeque::new(),
                remarks: Vec::new(),
                is_gone: false,
                is_rolled_back: false,
                restarts: Restarts::default(),
            });
        }
        Ok(Self { hosts, host_output, matches: Matches::default() })
    }

    /// Returns the next response, if one arrives within the timeout.
    fn next(&mut self, timeout: Duration) -> Option<Answered> {
        let until = Instant::now() + timeout;
        loop {
            let host_output = match self.host_output.recv_timeout(until.saturating_duration_since(Instant::now())) {
                Ok(host_output) => host_output,
                Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => return None,
            };
            let host = &mut self.hosts[host_output.host];
            match host_output.what {
                HostOutput::Answer(answer) => {
                    let Some((_, given)) = host.open.pop_front() else { continue };
                    return Some(Answered { host: host_output.host, answer, given, at: Instant::now() });
                }
                HostOutput::Remark(line) => host.remarks.push(line),
                HostOutput::Gone => {
                    host.is_gone = true;
                    return None;
                }
            }
        }
    }

    /// Sends a command to all hosts and waits for the responses. Hosts that do not respond are marked as disconnected.
    fn ask(&mut self, order: &str, timeout: Duration) -> Vec<Answered> {
        let asked = self.hosts.iter_mut().filter(|host| !host.is_gone);
        asked.for_each(|host| host.order(order));
        let until = Instant::now() + timeout;
        let mut answers = Vec::new();
        while self.hosts.iter().any(|host| !host.is_gone && !host.open.is_empty()) && Instant::now() < until {
            // Responses to keep-alives may arrive in between.
            answers.extend(self.next(TICK).filter(|answered| answered.answer.order == order));
        }
        for host in self.hosts.iter_mut().filter(|host| !host.open.is_empty()) {
            host.is_gone = true;
        }
        answers
    }

    /// Checks each host's prerequisites, arms it and measures its clock.
    fn check(&mut self, frontend: &mut dyn Desk) -> Result<(), Trouble> {
        self.check_prerequisites("check")?;
        self.check_prerequisites("arm")?;
        for Answered { host, answer, given, at } in self.ask("clock", RESPONSE_TIMEOUT) {
            let there: Option<i128> = answer.lines.first().and_then(|line| line.parse().ok());
            let round_trip = at - given;
            let here =
                since_epoch().as_nanos() as i128 - at.elapsed().as_nanos() as i128 - round_trip.as_nanos() as i128 / 2;
            let clock_ahead_ms =
                there.map(|there| (((there - here) / 1_000_000) as i64, round_trip.as_millis() as u64 / 2 + 1));
            frontend.tell(&Event::Ready { host: self.hosts[host].real.name.clone(), clock_ahead_ms });
        }
        Ok(())
    }

    /// Sends a command that fails if a prerequisite is missing.
    fn check_prerequisites(&mut self, order: &str) -> Result<(), Trouble> {
        let mut missing = Vec::new();
        for answered in self.ask(order, LONG_RESPONSE_TIMEOUT).into_iter().filter(|answered| !answered.answer.is_done) {
            let name = &self.hosts[answered.host].real.name;
            missing.extend(answered.answer.lines.iter().map(|line| format!("{name}: {line}")));
        }
        missing.extend(self.gone());
        if missing.is_empty() { Ok(()) } else { Err(Trouble::Missing(missing)) }
    }

    /// Returns a message for each disconnected host.
    fn gone(&self) -> Vec<String> {
        let gone = self.hosts.iter().filter(|host| host.is_gone);
        gone.map(|host| format!("{}: {}", host.real.name, host.stderr_tail())).collect()
    }

    fn execute(&mut self, plan: &Plan, frontend: &mut dyn Desk) -> Result<(), Trouble> {
        let mut due: Vec<(Duration, usize, bool, usize)> = Vec::new();
        for (host, part) in plan.hosts.iter().enumerate() {
            let of_host = events(&part.steps).into_iter();
            due.extend(of_host.map(|(at, is_begin, step)| (Duration::from_nanos(at.as_ns()), host, is_begin, step)));
        }
        // The stable sort keeps each host's own order.
        due.sort_by_key(|(at, ..)| *at);
        let mut due = VecDeque::from(due);
        let mut role_holders: BTreeMap<(FaultId, String), Option<String>> = BTreeMap::new();
        let mut begun: BTreeSet<(usize, usize)> = BTreeSet::new();
        let start = Instant::now();
        frontend.tell(&Event::Started { at: since_epoch().as_millis() as u64 });
        let mut last_keep_alive = start;
        loop {
            while let Some((_, host, is_begin, number)) = due.pop_front_if(|(at, ..)| *at <= start.elapsed()) {
                let step = &plan.hosts[host].steps[number - 1];
                if !is_begin && begun.remove(&(host, number)) {
                    self.hosts[host].order(format!("end {number}"));
                } else if is_begin
                    && step.only_if.iter().all(|holder| holds_role(step, holder, &mut role_holders, frontend))
                {
                    begun.insert((host, number));
                    self.hosts[host].order(format!("begin {number}"));
                }
            }
            if last_keep_alive.elapsed() >= KEEP_ALIVE_INTERVAL {
                last_keep_alive = Instant::now();
                self.hosts.iter_mut().for_each(|host| host.order("live"));
            }
            if due.is_empty() && self.hosts.iter().all(|host| host.open.is_empty()) {
                self.matches.warn(frontend);
                return Ok(());
            }
            let next = due.front().map_or(TICK, |(at, ..)| at.saturating_sub(start.elapsed()).min(TICK));
            if let Some(answered) = self.next(next) {
                self.note(plan, &answered, start, frontend)?;
            }
            self.check_health(frontend)?;
        }
    }

    /// Reports a step that was applied or rolled back.
    fn note(
        &mut self,
        plan: &Plan,
        answered: &Answered,
        start: Instant,
        frontend: &mut dyn Desk,
    ) -> Result<(), Trouble> {
        let Answered { host, answer, given, at } = answered;
        let name = &self.hosts[*host].real.name;
        if !answer.is_done {
            return Err(Trouble::Failed(format!("{name}: `{}` failed: {}", answer.order, answer.lines.join("; "))));
        }
        if answer.order == "live" {
            for line in &answer.lines {
                self.hosts[*host].report_exit(line, frontend);
            }
            return Ok(());
        }
        let Some((verb, Ok(number))) = answer.order.split_once(' ').map(|(verb, step)| (verb, step.parse::<usize>()))
        else {
            return Ok(());
        };
        let Some(step) = number.checked_sub(1).and_then(|index| plan.hosts[*host].steps.get(index)) else {
            return Ok(());
        };
        let is_begin = verb == "begin";
        if !is_begin {
            self.matches.step_ended(step, &answer.lines);
        }
        let ms = |instant: &Instant| instant.saturating_duration_since(start).as_millis() as u64;
        frontend.tell(&Event::Step {
            host: name.clone(),
            step: number,
            faults: step.faults.clone(),
            is_begin,
            due_ms: if is_begin { step.at } else { step.until }.as_ms(),
            done_ms: (ms(given), ms(at)),
            text: step.text.clone(),
        });
        Ok(())
    }

    /// Fails if the run was interrupted, or a host has disconnected or stopped responding.
    fn check_health(&self, frontend: &mut dyn Desk) -> Result<(), Trouble> {
        if frontend.is_over() {
            return Err(Trouble::Interrupted);
        }
        let gone = self.gone();
        if !gone.is_empty() {
            return Err(Trouble::Failed(format!("{}; the host rolls back its faults automatically", gone.join("\n"))));
        }
        let late = |host: &&Host<'_>| host.open.front().is_some_and(|(_, given)| given.elapsed() > RESPONSE_TIMEOUT);
        match self.hosts.iter().find(late) {
            Some(host) => Err(Trouble::Failed(format!(
                "{}: no response for {} s; the host rolls back its faults automatically when keep-alives stop",
                host.real.name,
                RESPONSE_TIMEOUT.as_secs()
            ))),
            None => Ok(()),
        }
    }

    /// Rolls back every host and verifies that nothing remains.
    fn roll_back(&mut self) -> Result<(), Trouble> {
        let mut left: Vec<String> = Vec::new();
        let mut clean: Vec<usize> = Vec::new();
        for Answered { host, answer, .. } in self.ask("undo", LONG_RESPONSE_TIMEOUT) {
            let name = &self.hosts[host].real.name;
            if answer.is_done {
                clean.push(host);
            } else {
                let why = answer.lines.join("; ");
                left.push(format!("{name}: the rollback failed: {why}. Repeat it with `sim bridge clean`"));
            }
        }
        for Answered { host, answer, .. } in self.ask("left", RESPONSE_TIMEOUT) {
            let name = &self.hosts[host].real.name;
            match answer.lines.is_empty() {
                true => self.hosts[host].is_rolled_back = clean.contains(&host),
                false => {
                    left.push(format!("{name}: not rolled back: {}. Run `sim bridge clean`", answer.lines.join("; ")));
                }
            }
        }
        left.extend(self.gone().into_iter().map(|gone| {
            format!(
                "{gone}; the host rolls back its faults automatically within {} s; run `sim bridge clean` to \
                 verify",
                LEASE.as_secs() + 5
            )
        }));
        if left.is_empty() { Ok(()) } else { Err(Trouble::Left(left)) }
    }
}

impl Drop for Hosts<'_> {
    /// Waits briefly for the hosts to finish their rollback.
    fn drop(&mut self) {
        self.hosts.iter_mut().for_each(|host| host.session.close());
        let until = Instant::now() + RESPONSE_TIMEOUT;
        while self.hosts.iter().any(|host| !host.is_gone) && Instant::now() < until {
            // Discard late responses.
            let _ = self.next(TICK);
        }
    }
}

/// Returns whether `holder` has its role. The role is resolved once per fault, so that all hosts agree.
fn holds_role(
    step: &Step,
    holder: &Holder,
    role_holders: &mut BTreeMap<(FaultId, String), Option<String>>,
    frontend: &mut dyn Desk,
) -> bool {
    let Some(fault) = step.faults.first() else { return false };
    let who = role_holders.entry((*fault, holder.role.clone())).or_insert_with(|| {
        let process = frontend.who_is_for(&holder.role, *fault);
        frontend.tell(&Event::Role { role: holder.role.clone(), process: process.clone() });
        process
    });
    who.as_ref() == Some(&holder.process)
}

fn since_epoch() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}
