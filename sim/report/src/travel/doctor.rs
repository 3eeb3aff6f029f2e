//! Runs the same thing twice and finds the first thing that is not the same.
//!
//! The two runs are made apart: on threads of their own, one of them on a heap that is laid out differently, so that whatever
//! depends on addresses, on the thread or on a hasher's random keys has every chance to show. They are compared not only by
//! what processes were given but by what each process asked for while it handled it, so that the first difference is blamed
//! on the process that made it and not on the one that it reached first. At the end of each second the state of every process is
//! compared as well: a difference may sleep there for long before anybody says anything else. What both runs did in the current
//! second is kept, and no more.

use std::fmt::Debug;
use std::hash::Hash;
use std::ops::ControlFlow;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use faultline_engine::kernel::Simulation;
use faultline_engine::kernel::trace::{Noted, What};
use faultline_run::run::Run;
use faultline_types::id::{ConnId, ProcessId};
use faultline_types::observation::Observed;
use faultline_types::process::{Payload, Process};
use faultline_types::time::{Instant, Span};

use super::words::{self, Names};
use crate::report::board::moment;

/// Runs are compared in stretches of this length.
const STRETCH: Span = Span::from_secs(1);
/// Stretches that one run may be ahead of the other.
const AHEAD: usize = 4;

/// Something that can be run under the eyes of the doctor.
pub trait Patient {
    /// What its processes say to each other.
    type Message: Payload + Send;
    /// What their timers carry.
    type Timer: Copy + Debug + Hash + Send;

    /// Keeps from now on what happens.
    fn watch(&mut self);

    /// Runs up to a moment and returns what happened; nothing once it is over.
    fn advance(&mut self, until: Instant) -> Option<Vec<Noted<Self::Message, Self::Timer>>>;

    /// The fingerprint so far.
    fn fingerprint(&self) -> u64;

    /// The fingerprint of what each process remembers, by its id.
    fn states(&self) -> Vec<u64>;
}

impl Patient for Run {
    type Message = faultline_cluster::world::Message;
    type Timer = faultline_cluster::world::Timer;

    fn watch(&mut self) {
        self.simulation_mut().start_trace();
    }

    fn advance(&mut self, until: Instant) -> Option<Vec<Noted<Self::Message, Self::Timer>>> {
        if self.is_over() {
            return None;
        }
        self.advance_to(until, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
        Some(self.simulation_mut().take_trace())
    }

    fn fingerprint(&self) -> u64 {
        self.checkpoint().fingerprint
    }

    fn states(&self) -> Vec<u64> {
        self.simulation().states()
    }
}

impl<P> Patient for Simulation<P>
where
    P: Process,
    P::Message: Send,
    P::Timer: Send,
{
    type Message = P::Message;
    type Timer = P::Timer;

    fn watch(&mut self) {
        self.start_trace();
    }

    fn advance(&mut self, until: Instant) -> Option<Vec<Noted<P::Message, P::Timer>>> {
        self.next_event_at()?;
        self.run_until(until, &mut |_: &Observed| {});
        Some(self.take_trace())
    }

    fn fingerprint(&self) -> u64 {
        Simulation::fingerprint(self)
    }

    fn states(&self) -> Vec<u64> {
        Simulation::states(self)
    }
}

/// What the doctor found.
#[derive(Clone, Debug)]
pub enum Diagnosis<M, T> {
    /// Both runs are the same.
    Deterministic {
        /// How many inputs, effects and observations were compared.
        compared: u64,
        /// Of either run.
        fingerprint: u64,
    },
    /// They part.
    Parted(Box<Difference<M, T>>),
    /// Nobody has said anything else so far, but a process remembers something else.
    Remembers {
        /// The first such process.
        process: ProcessId,
        /// The end of the second in which it came about.
        until: Instant,
    },
}

/// The first thing that is not the same.
#[derive(Clone, Debug)]
pub struct Difference<M, T> {
    /// How many things were the same before.
    pub agreed: u64,
    /// The thing in the one run; `None` if it has come to an end.
    pub first: Option<Noted<M, T>>,
    /// The thing in the other run.
    pub second: Option<Noted<M, T>>,
    /// What the process was handling, if what it asked for differs.
    pub handling: Option<Noted<M, T>>,
    /// Whether the process asked for the same things, in another order.
    pub reordered: bool,
}

impl<M, T> Difference<M, T> {
    /// The process to look at.
    pub fn process(&self) -> Option<ProcessId> {
        self.first.as_ref().or(self.second.as_ref()).map(|noted| noted.process)
    }

    /// When.
    pub fn at(&self) -> Option<Instant> {
        let at = |noted: &Option<Noted<M, T>>| noted.as_ref().map(|noted| noted.at);
        at(&self.first).into_iter().chain(at(&self.second)).min()
    }

    /// What such a difference usually comes from, the likeliest first.
    pub fn suspects(&self) -> Vec<&'static str> {
        let either = self.first.as_ref().or(self.second.as_ref());
        let restarted = either.is_some_and(|noted| noted.incarnation > 1);
        let is_effect = either.is_some_and(|noted| matches!(noted.what, What::Effect(_)));
        let mut suspects = Vec::new();
        if self.reordered {
            suspects.push("iteration over something unordered (HashMap, HashSet): the same things in another order");
        }
        if restarted {
            suspects.push("state that a restart does not clear: it is not the first life of the process");
        }
        if is_effect {
            suspects.push("a stream of chance that is shared with somebody else, or not keyed by the seed");
            suspects.push("the wall clock, a thread's identity or an address that found its way into a decision");
            if !self.reordered {
                suspects.push("iteration over something unordered, of which only a part was used");
            }
        } else {
            suspects.push("the engine, not the process: the queue's order, a stream of the network or of a disk");
            suspects.push("state of the process that it shares with the other run (a static, a thread local)");
        }
        suspects
    }
}

/// What came of a stretch.
struct Stretch<P: Patient> {
    until: Instant,
    happened: Vec<Noted<P::Message, P::Timer>>,
    fingerprint: u64,
    states: Vec<u64>,
}

/// Makes the same thing twice, runs both up to `limit` and compares them.
///
/// # Panics
/// If one of the runs does.
pub fn examine<P: Patient>(make: impl Fn() -> P + Sync, limit: Instant) -> Diagnosis<P::Message, P::Timer> {
    compare_runs(&make, &make, limit)
}

/// Runs two things up to `limit` and finds where they part.
///
/// # Panics
/// If one of the runs does.
pub fn compare_runs<P: Patient>(
    first: &(impl Fn() -> P + Sync),
    second: &(impl Fn() -> P + Sync),
    limit: Instant,
) -> Diagnosis<P::Message, P::Timer> {
    let makers = (first, second);
    std::thread::scope(|scope| {
        let [(one, first), (two, second)] = [(); 2].map(|()| sync_channel(AHEAD));
        let runs = [
            scope.spawn(move || act(makers.0(), limit, &one)),
            scope.spawn(move || {
                let ballast = disturb_heap();
                act(makers.1(), limit, &two);
                drop(ballast);
            }),
        ];
        let diagnosis = compare::<P>(&first, &second);
        // Whoever still runs stops when nobody listens.
        drop((first, second));
        for run in runs {
            if let Err(panic) = run.join() {
                std::panic::resume_unwind(panic);
            }
        }
        diagnosis
    })
}

/// Leaves a heap full of holes of odd sizes, so that addresses and their order differ from those of the other run.
fn disturb_heap() -> Vec<Vec<u8>> {
    let mut kept: Vec<Vec<u8>> = (1..2_000_usize).map(|n| vec![0; n * 37 % 4_099 + 1]).collect();
    let mut index = 0;
    kept.retain(|_| {
        index += 1;
        index % 3 == 0
    });
    kept
}

fn act<P: Patient>(mut patient: P, limit: Instant, to: &SyncSender<Stretch<P>>) {
    patient.watch();
    let mut until = Instant::ZERO;
    while until < limit {
        until = (until + STRETCH).min(limit);
        let Some(happened) = patient.advance(until) else { return };
        let stretch = Stretch { until, happened, fingerprint: patient.fingerprint(), states: patient.states() };
        if to.send(stretch).is_err() {
            return;
        }
    }
}

fn compare<P: Patient>(first: &Receiver<Stretch<P>>, second: &Receiver<Stretch<P>>) -> Diagnosis<P::Message, P::Timer> {
    let (mut compared, mut fingerprint) = (0, 0);
    loop {
        let (one, two) = (first.recv().ok(), second.recv().ok());
        let (Some(one), Some(two)) = (&one, &two) else {
            let happened = |stretch: &Option<Stretch<P>>| stretch.as_ref().map_or(Vec::new(), |s| s.happened.clone());
            let is_over = one.is_none() && two.is_none();
            return match is_over {
                true => Diagnosis::Deterministic { compared, fingerprint },
                false => Diagnosis::Parted(Box::new(difference(compared, &happened(&one), &happened(&two)))),
            };
        };
        let differs = one.happened.iter().map(|n| n.digest()).ne(two.happened.iter().map(|n| n.digest()));
        if differs || one.fingerprint != two.fingerprint {
            return Diagnosis::Parted(Box::new(difference(compared, &one.happened, &two.happened)));
        }
        if let Some(process) = one.states.iter().zip(&two.states).position(|(a, b)| a != b) {
            return Diagnosis::Remembers { process: ProcessId(process as u16), until: one.until };
        }
        compared += one.happened.len() as u64;
        fingerprint = one.fingerprint;
    }
}

fn difference<M: Payload, T: Clone + Hash>(before: u64, one: &[Noted<M, T>], two: &[Noted<M, T>]) -> Difference<M, T> {
    let same = one.iter().zip(two).take_while(|(a, b)| a.digest() == b.digest()).count();
    let (first, second) = (one.get(same).cloned(), two.get(same).cloned());
    let is_effect = |noted: &Option<Noted<M, T>>| noted.as_ref().is_some_and(|n| matches!(n.what, What::Effect(_)));
    let asked = is_effect(&first) || is_effect(&second);
    let handling = asked.then(|| one[..same].iter().rposition(|n| matches!(n.what, What::Input(_)))).flatten();
    let reordered = handling.is_some_and(|from| effects_of(one, from) == effects_of(two, from));
    Difference { agreed: before + same as u64, first, second, handling: handling.map(|at| one[at].clone()), reordered }
}

/// The effects of the input at `from`, without their order.
fn effects_of<M: Payload, T: Hash>(noted: &[Noted<M, T>], from: usize) -> Vec<u64> {
    let effects = noted[from + 1..].iter().take_while(|n| matches!(n.what, What::Effect(_)));
    let mut digests: Vec<_> = effects.map(|n| n.digest()).collect();
    digests.sort_unstable();
    digests
}

/// Processes whose connections nobody knows: both runs are over.
struct Unconnected<F>(F);

impl<F: Fn(ProcessId) -> String> Names for Unconnected<F> {
    fn process(&self, process: ProcessId) -> String {
        (self.0)(process)
    }

    fn peer(&self, _: ProcessId, _: ConnId) -> Option<ProcessId> {
        None
    }
}

/// The difference in words. `name` says what a process is called.
pub fn text<M: Debug, T: Debug>(
    difference: &Difference<M, T>,
    start: Instant,
    name: impl Fn(ProcessId) -> String,
) -> String {
    let who = difference.process().map_or_else(|| "nobody".to_owned(), &name);
    let at = difference.at().map_or_else(|| "the end of a second".to_owned(), |at| moment(at, start));
    let agreed = difference.agreed;
    let mut out = format!("NOT DETERMINISTIC: two runs part at {at}, in {who} ({agreed} things agree before)\n");
    out += &sides(difference, start, &name);
    for (place, suspect) in difference.suspects().iter().enumerate() {
        out += &format!("  {}  {suspect}\n", if place == 0 { "suspect  " } else { "         " });
    }
    out
}

/// What happens in either run where they part, a line each.
pub fn sides<M: Debug, T: Debug>(
    difference: &Difference<M, T>,
    start: Instant,
    name: &impl Fn(ProcessId) -> String,
) -> String {
    let names = Unconnected(name);
    let say = |noted: &Option<Noted<M, T>>| match noted {
        Some(noted) => format!("{}  {}", moment(noted.at, start), words::noted(noted, &names)),
        None => "nothing more happens in this second".to_owned(),
    };
    let mut out = format!("  one run    {}\n  the other  {}\n", say(&difference.first), say(&difference.second));
    if difference.handling.is_some() {
        out += &format!("  handling   {}\n", say(&difference.handling));
    }
    out
}
