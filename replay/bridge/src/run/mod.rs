//! A plan carried out.
//!
//! Each host has its script and takes orders; this side has the clock. A host takes everything back when the orders end, when
//! its connection does, or when nothing was heard of this side for [`LEASE`].

mod active;
mod observed;
mod session;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use faultline_types::id::FaultId;
use serde::Serialize;

use super::inventory::{Inventory, RealHost};
use super::observe::history::Phase;
use super::plan::{Holder, Plan, Step};
use super::script::{self, events};
pub use observed::{Subject, is_observed, run_observed};
pub use session::apart;
use session::{Answer, Said, Session, What};

/// How long a host waits for a sign of life before it takes everything back.
pub const LEASE: Duration = Duration::from_secs(15);
/// How often there is one.
const SIGN_OF_LIFE: Duration = Duration::from_secs(3);
/// How long a host may take to answer before it is given up.
const PATIENCE: Duration = Duration::from_secs(12);
/// How long a host may take to get ready, and to take everything back.
const LONG_PATIENCE: Duration = Duration::from_secs(60);
/// How often Ctrl-C is looked for.
const TICK: Duration = Duration::from_millis(100);

/// What happens in a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Event {
    /// A host is ready.
    Ready {
        /// Its name.
        host: String,
        /// How far its clock is ahead of that here, and how exactly that is known, in milliseconds. `None` if its `date` knows whole
        /// seconds only.
        clock_ahead_ms: Option<(i64, u64)>,
    },
    /// The clock starts.
    Started {
        /// Milliseconds since the epoch.
        at: u64,
    },
    /// A step was made or taken back.
    Step {
        /// Where.
        host: String,
        /// Its number in the host's script.
        step: usize,
        /// The faults that it is a part of.
        faults: Vec<FaultId>,
        /// Whether it was made, not taken back.
        is_begin: bool,
        /// When it was due, in milliseconds since the start.
        due_ms: u64,
        /// Between which moments it was done, in milliseconds since the start.
        done_ms: (u64, u64),
        /// What it is for.
        text: String,
    },
    /// Somebody was looked for in a role.
    Role {
        /// `controller`, `zk-leader` or `leader-of-topic-0-3`.
        role: String,
        /// The process, if anybody fills it.
        process: Option<String>,
    },
    /// A phase of a run that is observed begins.
    Phase {
        /// Which.
        phase: Phase,
    },
    /// A host has taken everything back, and nothing is left.
    Clean {
        /// Its name.
        host: String,
    },
}

/// Why a run ended before its plan did, or left something behind.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Trouble {
    /// Something is missing: nothing was done.
    #[error("{}", lines(.0))]
    Missing(Vec<String>),
    /// Ctrl-C.
    #[error("interrupted")]
    Interrupted,
    /// A step could not be carried out, or a host is gone.
    #[error("{0}")]
    Failed(String),
    /// Hosts on which something may be left.
    #[error("{}", lines(.0))]
    Left(Vec<String>),
}

fn lines(lines: &[String]) -> String {
    lines.join("\n")
}

/// Whom a run asks and tells.
pub trait Desk {
    /// Who fills a role now: the name of a process. `None` if nobody does, or nobody knows.
    fn who_is(&mut self, role: &str) -> Option<String>;
    /// Something happened.
    fn tell(&mut self, event: &Event);
    /// Whether to end early. This is asked several times a second.
    fn is_over(&mut self) -> bool;
    /// Reports a warning, or what a long wait is for. It is no part of the run's output.
    fn remark(&mut self, _text: &str) {}
}

/// Carries a plan out and takes everything back, whatever happens.
///
/// # Errors
/// All that went wrong. Only after [`Trouble::Left`] something may be left on a host.
pub fn run(plan: &Plan, desk: &mut dyn Desk) -> Result<(), Vec<Trouble>> {
    let scripts = plan.hosts.iter().map(|host| (&host.host, script::script(&plan.scenario, host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| vec![Trouble::Failed(error.to_string())])?;
    // What another run has done there is not ours to take back.
    hosts.check(desk).map_err(|trouble| vec![trouble])?;
    let mut troubles: Vec<Trouble> = Vec::new();
    troubles.extend(hosts.carry_out(plan, desk).err());
    troubles.extend(hosts.take_back(desk).err());
    if troubles.is_empty() { Ok(()) } else { Err(troubles) }
}

/// Looks whether every host has what the steps of a plan need. Changes nothing.
///
/// # Errors
/// What is missing.
pub fn check(plan: &Plan, desk: &mut dyn Desk) -> Result<(), Trouble> {
    let scripts = plan.hosts.iter().map(|host| (&host.host, script::script(&plan.scenario, host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| Trouble::Failed(error.to_string()))?;
    hosts.look_for_needs("check")?;
    if desk.is_over() { Err(Trouble::Interrupted) } else { Ok(()) }
}

/// Takes back whatever any plan has left on the hosts, in any state, any number of times.
///
/// # Errors
/// Hosts on which something may be left.
pub fn clean(inventory: &Inventory, desk: &mut dyn Desk) -> Result<(), Vec<Trouble>> {
    let scripts = inventory.hosts.iter().map(|host| (host, script::sweeper(host))).collect();
    let mut hosts = Hosts::open(scripts).map_err(|error| vec![Trouble::Failed(error.to_string())])?;
    hosts.take_back(desk).map_err(|trouble| vec![trouble])
}

/// All hosts of a run.
struct Hosts<'a> {
    hosts: Vec<Host<'a>>,
    said: Receiver<Said>,
}

struct Host<'a> {
    real: &'a RealHost,
    session: Session,
    /// Orders without an answer, with the time at which they were given.
    open: VecDeque<(String, Instant)>,
    /// What it said that was no answer.
    remarks: Vec<String>,
    is_gone: bool,
}

impl Host<'_> {
    fn order(&mut self, order: impl Into<String>) {
        let order = order.into();
        self.session.order(&order);
        self.open.push_back((order, Instant::now()));
    }

    /// Why it is gone, as far as it said.
    fn last_words(&self) -> String {
        let words = self.remarks.iter().rev().take(3).rev().cloned().collect::<Vec<_>>().join("; ");
        if words.is_empty() { "the connection has ended".to_owned() } else { words }
    }
}

/// An answer with the order's times.
struct Answered {
    host: usize,
    answer: Answer,
    given: Instant,
    at: Instant,
}

impl<'a> Hosts<'a> {
    fn open(scripts: Vec<(&'a RealHost, String)>) -> io::Result<Self> {
        let (to, said) = mpsc::channel();
        let mut hosts = Vec::new();
        for (number, (real, script)) in scripts.into_iter().enumerate() {
            let session = Session::open(number, real, &script, &to)?;
            hosts.push(Host { real, session, open: VecDeque::new(), remarks: Vec::new(), is_gone: false });
        }
        Ok(Self { hosts, said })
    }

    /// The next answer, if there is one within `patience`.
    fn next(&mut self, patience: Duration) -> Option<Answered> {
        let until = Instant::now() + patience;
        loop {
            let said = match self.said.recv_timeout(until.saturating_duration_since(Instant::now())) {
                Ok(said) => said,
                Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => return None,
            };
            let host = &mut self.hosts[said.host];
            match said.what {
                What::Answer(answer) => {
                    let Some((_, given)) = host.open.pop_front() else { continue };
                    return Some(Answered { host: said.host, answer, given, at: Instant::now() });
                }
                What::Remark(line) => host.remarks.push(line),
                What::Gone => {
                    host.is_gone = true;
                    return None;
                }
            }
        }
    }

    /// Gives all hosts an order and waits for all answers. Hosts that give none are gone.
    fn ask(&mut self, order: &str, patience: Duration) -> Vec<Answered> {
        let asked = self.hosts.iter_mut().filter(|host| !host.is_gone);
        asked.for_each(|host| host.order(order));
        let until = Instant::now() + patience;
        let mut answers = Vec::new();
        while self.hosts.iter().any(|host| !host.is_gone && !host.open.is_empty()) && Instant::now() < until {
            // Signs of life may be answered in between.
            answers.extend(self.next(TICK).filter(|answered| answered.answer.order == order));
        }
        for host in self.hosts.iter_mut().filter(|host| !host.open.is_empty()) {
            host.is_gone = true;
        }
        answers
    }

    /// Whether every host has what its steps need.
    fn check(&mut self, desk: &mut dyn Desk) -> Result<(), Trouble> {
        self.look_for_needs("check")?;
        self.look_for_needs("arm")?;
        for Answered { host, answer, given, at } in self.ask("clock", PATIENCE) {
            let there: Option<i128> = answer.lines.first().and_then(|line| line.parse().ok());
            let way = at - given;
            let here = since_epoch().as_nanos() as i128 - at.elapsed().as_nanos() as i128 - way.as_nanos() as i128 / 2;
            let clock_ahead_ms =
                there.map(|there| (((there - here) / 1_000_000) as i64, way.as_millis() as u64 / 2 + 1));
            desk.tell(&Event::Ready { host: self.hosts[host].real.name.clone(), clock_ahead_ms });
        }
        Ok(())
    }

    /// Gives an order that fails where something is missing.
    fn look_for_needs(&mut self, order: &str) -> Result<(), Trouble> {
        let mut missing = Vec::new();
        for answered in self.ask(order, LONG_PATIENCE).into_iter().filter(|answered| !answered.answer.is_done) {
            let name = &self.hosts[answered.host].real.name;
            missing.extend(answered.answer.lines.iter().map(|line| format!("{name}: {line}")));
        }
        missing.extend(self.gone());
        if missing.is_empty() { Ok(()) } else { Err(Trouble::Missing(missing)) }
    }

    /// What is to be said of hosts that have gone.
    fn gone(&self) -> Vec<String> {
        let gone = self.hosts.iter().filter(|host| host.is_gone);
        gone.map(|host| format!("{}: {}", host.real.name, host.last_words())).collect()
    }

    fn carry_out(&mut self, plan: &Plan, desk: &mut dyn Desk) -> Result<(), Trouble> {
        let mut due: Vec<(Duration, usize, bool, usize)> = Vec::new();
        for (host, part) in plan.hosts.iter().enumerate() {
            let of_host = events(&part.steps).into_iter();
            due.extend(of_host.map(|(at, is_begin, step)| (Duration::from_nanos(at.as_ns()), host, is_begin, step)));
        }
        // Each host's own order stays.
        due.sort_by_key(|(at, ..)| *at);
        let mut due = VecDeque::from(due);
        let mut cast: BTreeMap<(FaultId, String), Option<String>> = BTreeMap::new();
        let mut begun: BTreeSet<(usize, usize)> = BTreeSet::new();
        let start = Instant::now();
        desk.tell(&Event::Started { at: since_epoch().as_millis() as u64 });
        let mut sign_of_life = start;
        loop {
            while let Some((_, host, is_begin, number)) = due.pop_front_if(|(at, ..)| *at <= start.elapsed()) {
                let step = &plan.hosts[host].steps[number - 1];
                if !is_begin && begun.remove(&(host, number)) {
                    self.hosts[host].order(format!("end {number}"));
                } else if is_begin && step.only_if.iter().all(|holder| is_cast(step, holder, &mut cast, desk)) {
                    begun.insert((host, number));
                    self.hosts[host].order(format!("begin {number}"));
                }
            }
            if sign_of_life.elapsed() >= SIGN_OF_LIFE {
                sign_of_life = Instant::now();
                self.hosts.iter_mut().for_each(|host| host.order("live"));
            }
            if due.is_empty() && self.hosts.iter().all(|host| host.open.is_empty()) {
                return Ok(());
            }
            let next = due.front().map_or(TICK, |(at, ..)| at.saturating_sub(start.elapsed()).min(TICK));
            if let Some(answered) = self.next(next) {
                self.note(plan, &answered, start, desk)?;
            }
            self.look_after(desk)?;
        }
    }

    /// Tells of a step that was made or taken back.
    fn note(&self, plan: &Plan, answered: &Answered, start: Instant, desk: &mut dyn Desk) -> Result<(), Trouble> {
        let Answered { host, answer, given, at } = answered;
        let name = &self.hosts[*host].real.name;
        if !answer.is_done {
            return Err(Trouble::Failed(format!("{name}: `{}` failed: {}", answer.order, answer.lines.join("; "))));
        }
        let Some((verb, Ok(number))) = answer.order.split_once(' ').map(|(verb, step)| (verb, step.parse::<usize>()))
        else {
            return Ok(());
        };
        let Some(step) = number.checked_sub(1).and_then(|index| plan.hosts[*host].steps.get(index)) else {
            return Ok(());
        };
        let is_begin = verb == "begin";
        let ms = |instant: &Instant| instant.saturating_duration_since(start).as_millis() as u64;
        desk.tell(&Event::Step {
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

    /// Whether the run can go on.
    fn look_after(&self, desk: &mut dyn Desk) -> Result<(), Trouble> {
        if desk.is_over() {
            return Err(Trouble::Interrupted);
        }
        let gone = self.gone();
        if !gone.is_empty() {
            return Err(Trouble::Failed(format!("{}; the host takes everything back by itself", gone.join("\n"))));
        }
        let late = |host: &&Host<'_>| host.open.front().is_some_and(|(_, given)| given.elapsed() > PATIENCE);
        match self.hosts.iter().find(late) {
            Some(host) => Err(Trouble::Failed(format!(
                "{}: no answer for {} s; without a sign of life it takes everything back by itself",
                host.real.name,
                PATIENCE.as_secs()
            ))),
            None => Ok(()),
        }
    }

    /// Has every host take everything back, and looks that nothing is left.
    fn take_back(&mut self, desk: &mut dyn Desk) -> Result<(), Trouble> {
        let mut left: Vec<String> = Vec::new();
        let mut clean: Vec<usize> = Vec::new();
        for Answered { host, answer, .. } in self.ask("undo", LONG_PATIENCE) {
            let name = &self.hosts[host].real.name;
            if answer.is_done { clean.push(host) } else { left.push(format!("{name}: {}", answer.lines.join("; "))) }
        }
        for Answered { host, answer, .. } in self.ask("left", PATIENCE) {
            let name = &self.hosts[host].real.name;
            match answer.lines.is_empty() {
                true if clean.contains(&host) => desk.tell(&Event::Clean { host: name.clone() }),
                true => {}
                false => left.push(format!("{name}: this is left: {}", answer.lines.join("; "))),
            }
        }
        left.extend(self.gone().into_iter().map(|gone| {
            format!(
                "{gone}; it takes everything back by itself within {} s, and `sim bridge clean` looks",
                LEASE.as_secs() + 5
            )
        }));
        if left.is_empty() { Ok(()) } else { Err(Trouble::Left(left)) }
    }
}

impl Drop for Hosts<'_> {
    /// Waits a little for those who are at work: what they leave behind is nothing then.
    fn drop(&mut self) {
        self.hosts.iter_mut().for_each(|host| host.session.close());
        let until = Instant::now() + PATIENCE;
        while self.hosts.iter().any(|host| !host.is_gone) && Instant::now() < until {
            // Answers that nobody waits for any more.
            let _ = self.next(TICK);
        }
    }
}

/// Whether somebody fills a role. All hosts get the same answer for a fault.
fn is_cast(
    step: &Step,
    holder: &Holder,
    cast: &mut BTreeMap<(FaultId, String), Option<String>>,
    desk: &mut dyn Desk,
) -> bool {
    let Some(fault) = step.faults.first() else { return false };
    let who = cast.entry((*fault, holder.role.clone())).or_insert_with(|| {
        let process = desk.who_is(&holder.role);
        desk.tell(&Event::Role { role: holder.role.clone(), process: process.clone() });
        process
    });
    who.as_ref() == Some(&holder.process)
}

fn since_epoch() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}
