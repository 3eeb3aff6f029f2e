//! Traces a violation back through the inputs that caused it.
//!
//! A step is an input that a process handled. Each step was triggered by an earlier step that sent the message, set the
//! timer or issued the disk request, and so on back to a process start. Most of such a chain is repetition, such as a
//! follower's fetch loop. Where equal steps recur between the same two processes, only the last is kept.
//!
//! The run is executed twice: once to record the triggers, and once to describe the few steps in the chain.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use faultline_analysis::checks::losses::Losses;
use faultline_engine::kernel::trace::What;
use faultline_run::run::Run;
use faultline_types::id::ProcessId;
use faultline_types::observation::Observed;
use faultline_types::process::{Effect, Input, Payload};
use faultline_types::time::Instant;

use super::event_text;
use super::in_flight::InFlight;
use super::seek::NodeNoted;

/// Maximum number of steps in a chain. A longer chain is traced back only this far.
const MAX_CHAIN_LENGTH: usize = 20_000;

/// A step of the chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// Time at which the input was handled.
    pub at: Instant,
    /// Time at which it was triggered: the message was sent or the timer set.
    pub since: Instant,
    /// The process that handled the input.
    pub process: ProcessId,
    /// The sender, if the input was a message.
    pub from: Option<ProcessId>,
    /// Description of the input.
    pub what: String,
}

/// The event that a chain leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExplainedViolation {
    /// An invariant violation, or the loss of an acknowledged record if no step violates an invariant.
    Law,
    /// The loss of an acknowledged record. The search stops there.
    Loss,
}

/// Returns the chain from the current state of `run` to the first event of the kind given by `violation`. The chain is
/// empty if no step causes the event, as when an invariant is checked at a deadline or at the end of the run.
pub fn of_violation(run: Run, violation: ExplainedViolation) -> Vec<Link> {
    // The threads of whole Kafka handle an input in a later step, so the steps do not show what caused what.
    if crate::hosted::is_whole(run.scenario()) {
        return Vec::new();
    }
    let chain = Steps::up_to(violation, run.clone()).chain();
    links(run, &chain)
}

/// The trigger of each step, by step number.
#[derive(Default)]
struct Steps {
    trigger: Vec<Option<u32>>,
    /// The current step of each process.
    current: BTreeMap<ProcessId, u32>,
    sent: InFlight<u32>,
    /// The step that requested each timer, disk operation and connection, keyed by the process and its id for the
    /// request.
    asked: BTreeMap<(ProcessId, Pending), u32>,
    /// The step that last opened a connection between two processes.
    dialled: BTreeMap<(ProcessId, ProcessId), u32>,
    violation: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Pending {
    Timer(u64),
    Disk(u64),
    Connection(u64),
}

impl Steps {
    fn up_to(violation: ExplainedViolation, mut run: Run) -> Self {
        let mut steps = Self::default();
        let mut losses = Losses::default();
        run.simulation_mut().start_trace();
        let mut lost = false;
        while run.step_until(Instant::MAX, &mut |seen: &Observed| lost |= losses.observe(seen).is_some(), &mut |_| {
            ControlFlow::Continue(())
        }) {
            let before = steps.trigger.len();
            for noted in run.simulation_mut().take_trace() {
                steps.take(&noted, &run);
            }

            // There may be no new step, since deadlines and faults are not inputs.
            let step = if steps.trigger.len() > before { Some(steps.trigger.len() as u32 - 1) } else { None };
            if run.is_broken() {
                steps.violation = step;
                break;
            }
            if std::mem::take(&mut lost) && steps.violation.is_none() {
                steps.violation = step;
                if violation == ExplainedViolation::Loss {
                    break;
                }
            }
        }
        steps
    }

    fn take(&mut self, noted: &NodeNoted, run: &Run) {
        let me = noted.process;
        match &noted.what {
            What::Input(input) => {
                let trigger = self.trigger_of(me, input, run);
                self.current.insert(me, self.trigger.len() as u32);
                self.trigger.push(trigger);
            }
            What::Effect(effect) => {
                if let Some(step) = self.current.get(&me).copied() {
                    self.ask(me, step, effect, run);
                }
            }
            What::Observed(_) => {}
        }
    }

    fn trigger_of<M: Payload, T>(&mut self, me: ProcessId, input: &Input<M, T>, run: &Run) -> Option<u32> {
        match input {
            Input::Message { conn, message } => {
                let from = run.simulation().peer(me, *conn)?;
                self.sent.arrive(from, me, message)
            }
            Input::Datagram { from, message } => self.sent.arrive(*from, me, message),
            Input::Timer { id, .. } => self.asked.remove(&(me, Pending::Timer(id.0))),
            Input::Disk { token, .. } => self.asked.remove(&(me, Pending::Disk(token.0))),
            Input::Opened { conn } => self.asked.remove(&(me, Pending::Connection(conn.0.into()))),
            Input::Accepted { peer, .. } => self.dialled.get(&(*peer, me)).copied(),
            Input::Start | Input::Terminate | Input::Closed { .. } => None,
        }
    }

    fn ask<M: Payload, T>(&mut self, me: ProcessId, step: u32, effect: &Effect<M, T>, run: &Run) {
        match effect {
            Effect::Send { conn, message } => {
                if let Some(to) = run.simulation().peer(me, *conn) {
                    self.sent.send(me, to, message, step);
                }
            }
            Effect::SendDatagram { to, message } => self.sent.send(me, *to, message, step),
            Effect::SetTimer { id, .. } => {
                self.asked.insert((me, Pending::Timer(id.0)), step);
            }
            Effect::Fsync(token) | Effect::Read { token, .. } => {
                self.asked.insert((me, Pending::Disk(token.0)), step);
            }
            Effect::Connect { conn, to } => {
                self.asked.insert((me, Pending::Connection(conn.0.into())), step);
                self.dialled.insert((me, to.process), step);
            }
            _ => {}
        }
    }

    /// Returns the steps that led to the violation, in chronological order.
    fn chain(&self) -> Vec<u32> {
        let next = |step: &u32| self.trigger[*step as usize];
        let mut chain: Vec<u32> = std::iter::successors(self.violation, next).take(MAX_CHAIN_LENGTH).collect();
        chain.reverse();
        chain
    }
}

/// Describes the given steps, omitting those that recur later.
fn links(mut run: Run, chain: &[u32]) -> Vec<Link> {
    let mut links = Vec::new();
    let mut wanted = chain.iter().copied().peekable();
    let mut step = 0;
    let mut since = Instant::ZERO;
    run.simulation_mut().start_trace();
    while wanted.peek().is_some()
        && run.step_until(Instant::MAX, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()))
    {
        for noted in run.simulation_mut().take_trace() {
            let What::Input(input) = &noted.what else { continue };
            if wanted.next_if_eq(&step).is_some() {
                let from = match input {
                    Input::Message { conn, .. } => run.simulation().peer(noted.process, *conn),
                    Input::Datagram { from, .. } => Some(*from),
                    _ => None,
                };
                let what = event_text::trigger(input);
                links.push(Link { at: noted.at, since, process: noted.process, from, what });
                since = noted.at;
            }
            step += 1;
        }
    }

    let mut seen = BTreeSet::new();
    links.reverse();
    links.retain(|link| seen.insert((link.process, link.from, link.what.clone())));
    links.reverse();
    links
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{ExplainedViolation as Breach, of_violation as of_breach};
