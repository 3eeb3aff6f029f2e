//! The determinism check: runs the same simulation twice and finds the first difference.
//!
//! The two runs use separate threads, and one uses a differently laid out heap, to expose any dependence on addresses,
//! threads or a hasher's random keys. Each process's outputs (effects) are compared as well as its inputs. That finds
//! the process that caused a difference, rather than the next process to receive a different input. The state of every
//! process is also compared once a second, since a difference may stay latent for a long time. Only the current
//! second's events are kept.

use std::fmt::Debug;
use std::hash::Hash;
use std::ops::ControlFlow;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use faultline_engine::kernel::Simulation;
use faultline_engine::kernel::trace::{TraceEntry, What};
use faultline_record::record::{Checkpoint, Outcome};
use faultline_run::run::Run;
use faultline_types::id::{ConnId, ProcessId};
use faultline_types::observation::Observed;
use faultline_types::process::{Payload, Process};
use faultline_types::time::{Instant, Span};

use super::board::moment;
use super::event_text::{self, Names};
use crate::hosted::is_whole;
use crate::result::gates::is_gate;

/// Length of the intervals in which runs are compared.
const STRETCH: Span = Span::from_secs(1);
/// Number of intervals that one run may be ahead of the other.
const MAX_LEAD: usize = 4;

/// A simulation that can be checked for determinism.
pub trait Examinable {
    /// The messages between its processes.
    type Message: Payload + Send;
    /// The payload of their timers.
    type Timer: Copy + Debug + Hash + Send;

    /// Starts recording events.
    fn watch(&mut self);

    /// Runs up to `until` and returns the events; `None` once the simulation is over.
    fn advance(&mut self, until: Instant) -> Option<Vec<TraceEntry<Self::Message, Self::Timer>>>;

    /// Returns the fingerprint so far.
    fn fingerprint(&self) -> u64;

    /// Returns a fingerprint of each process's state, by process id.
    fn states(&self) -> Vec<u64>;
}

impl Examinable for Run {
    type Message = faultline_cluster::messages::Message;
    type Timer = faultline_cluster::messages::Timer;

    fn watch(&mut self) {
        self.simulation_mut().start_trace();
    }

    fn advance(&mut self, until: Instant) -> Option<Vec<TraceEntry<Self::Message, Self::Timer>>> {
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

impl<P> Examinable for Simulation<P>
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

    fn advance(&mut self, until: Instant) -> Option<Vec<TraceEntry<P::Message, P::Timer>>> {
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

/// Result of a determinism check.
#[derive(Clone, Debug)]
pub enum Diagnosis<M, T> {
    /// Both runs are the same.
    Deterministic {
        /// Number of inputs, effects and observations compared.
        compared: u64,
        /// The fingerprint of both runs.
        fingerprint: u64,
    },
    /// The runs diverge.
    Parted(Box<Difference<M, T>>),
    /// All events match so far, but the state of a process differs.
    Remembers {
        /// The first such process.
        process: ProcessId,
        /// End of the second in which the state diverged.
        until: Instant,
    },
}

/// The first difference between two runs.
#[derive(Clone, Debug)]
pub struct Difference<M, T> {
    /// Number of identical events before it.
    pub agreed: u64,
    /// The event in the first run; `None` if it has no more.
    pub first: Option<TraceEntry<M, T>>,
    /// The event in the second run.
    pub second: Option<TraceEntry<M, T>>,
    /// The input that the process was handling, if its effects differ.
    pub handling: Option<TraceEntry<M, T>>,
    /// Whether the process produced the same effects in a different order.
    pub reordered: bool,
}

impl<M, T> Difference<M, T> {
    /// Returns the process in which the runs diverge.
    pub fn process(&self) -> Option<ProcessId> {
        self.first.as_ref().or(self.second.as_ref()).map(|noted| noted.process)
    }

    /// Returns the time of the divergence.
    pub fn at(&self) -> Option<Instant> {
        let at = |noted: &Option<TraceEntry<M, T>>| noted.as_ref().map(|noted| noted.at);
        at(&self.first).into_iter().chain(at(&self.second)).min()
    }

    /// Returns the usual causes of such a difference, most likely first.
    pub fn suspects(&self) -> Vec<&'static str> {
        let either = self.first.as_ref().or(self.second.as_ref());
        let restarted = either.is_some_and(|noted| noted.incarnation > 1);
        let is_effect = either.is_some_and(|noted| matches!(noted.what, What::Effect(_)));

        let mut suspects = Vec::new();
        if self.reordered {
            suspects.push(
                "iteration over an unordered collection (HashMap, HashSet): the same effects in a different order",
            );
        }
        if restarted {
            suspects.push("state that a restart does not clear: this is not the first incarnation of the process");
        }
        if is_effect {
            suspects.push("a random stream that is shared, or not derived from the seed");
            suspects.push("a decision that depends on the wall clock, a thread id or a memory address");
            if !self.reordered {
                suspects.push("partial iteration over an unordered collection");
            }
        } else {
            suspects.push(
                "the engine rather than the process: event queue order, or a random stream of the network or a disk",
            );
            suspects.push("process state that is shared with the other run (a static or a thread local)");
        }
        suspects
    }
}

/// The events and final state of one interval.
struct Stretch<P: Examinable> {
    until: Instant,
    happened: Vec<TraceEntry<P::Message, P::Timer>>,
    fingerprint: u64,
    states: Vec<u64>,
}

/// Builds the simulation twice, runs both up to `limit` and compares them.
///
/// # Panics
/// If either run panics.
pub fn examine<P: Examinable>(make: impl Fn() -> P + Sync, limit: Instant) -> Diagnosis<P::Message, P::Timer> {
    compare_runs(&make, &make, limit)
}

/// Runs two simulations up to `limit` and finds where they diverge.
///
/// # Panics
/// If either run panics.
pub fn compare_runs<P: Examinable>(
    first: &(impl Fn() -> P + Sync),
    second: &(impl Fn() -> P + Sync),
    limit: Instant,
) -> Diagnosis<P::Message, P::Timer> {
    let makers = (first, second);
    std::thread::scope(|scope| {
        let [(one, first), (two, second)] = [(); 2].map(|()| sync_channel(MAX_LEAD));
        let runs = [
            scope.spawn(move || act(makers.0(), limit, &one)),
            scope.spawn(move || {
                let ballast = disturb_heap();
                act(makers.1(), limit, &two);
                drop(ballast);
            }),
        ];

        let diagnosis = compare::<P>(&first, &second);
        // Dropping the receivers stops any run that is still going.
        drop((first, second));
        for run in runs {
            if let Err(panic) = run.join() {
                std::panic::resume_unwind(panic);
            }
        }
        diagnosis
    })
}

/// Fragments the heap, so that addresses and their order differ from those of the other run.
fn disturb_heap() -> Vec<Vec<u8>> {
    let mut kept: Vec<Vec<u8>> = (1..2_000_usize).map(|n| vec![0; n * 37 % 4_099 + 1]).collect();
    let mut index = 0;
    kept.retain(|_| {
        index += 1;
        index % 3 == 0
    });
    kept
}

fn act<P: Examinable>(mut simulation: P, limit: Instant, to: &SyncSender<Stretch<P>>) {
    simulation.watch();
    let mut until = Instant::ZERO;
    while until < limit {
        until = (until + STRETCH).min(limit);
        let Some(happened) = simulation.advance(until) else { return };
        let stretch = Stretch { until, happened, fingerprint: simulation.fingerprint(), states: simulation.states() };
        if to.send(stretch).is_err() {
            return;
        }
    }
}

fn compare<P: Examinable>(
    first: &Receiver<Stretch<P>>,
    second: &Receiver<Stretch<P>>,
) -> Diagnosis<P::Message, P::Timer> {
    let mut compared = 0;
    let mut fingerprint = 0;
    loop {
        let (one, two) = (first.recv().ok(), second.recv().ok());
        let (Some(one), Some(two)) = (&one, &two) else {
            let happened =
                |stretch: &Option<Stretch<P>>| stretch.as_ref().map_or(Vec::new(), |stretch| stretch.happened.clone());
            let is_over = one.is_none() && two.is_none();
            return if is_over {
                Diagnosis::Deterministic { compared, fingerprint }
            } else {
                Diagnosis::Parted(Box::new(difference(compared, &happened(&one), &happened(&two))))
            };
        };

        let differs =
            one.happened.iter().map(|entry| entry.digest()).ne(two.happened.iter().map(|entry| entry.digest()));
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

fn difference<M: Payload, T: Clone + Hash>(
    before: u64,
    one: &[TraceEntry<M, T>],
    two: &[TraceEntry<M, T>],
) -> Difference<M, T> {
    let same = one.iter().zip(two).take_while(|(a, b)| a.digest() == b.digest()).count();
    let (first, second) = (one.get(same).cloned(), two.get(same).cloned());

    let is_effect =
        |noted: &Option<TraceEntry<M, T>>| noted.as_ref().is_some_and(|entry| matches!(entry.what, What::Effect(_)));
    let handling = if is_effect(&first) || is_effect(&second) {
        one[..same].iter().rposition(|entry| matches!(entry.what, What::Input(_)))
    } else {
        None
    };
    let reordered = handling.is_some_and(|from| effects_of(one, from) == effects_of(two, from));
    Difference { agreed: before + same as u64, first, second, handling: handling.map(|at| one[at].clone()), reordered }
}

/// Returns the sorted digests of the effects that the input at index `from` caused.
fn effects_of<M: Payload, T: Hash>(noted: &[TraceEntry<M, T>], from: usize) -> Vec<u64> {
    let effects = noted[from + 1..].iter().take_while(|entry| matches!(entry.what, What::Effect(_)));
    let mut digests: Vec<_> = effects.map(|entry| entry.digest()).collect();
    digests.sort_unstable();
    digests
}

/// Resolves process names only. The peer of a connection cannot be looked up after the runs have ended.
struct Unconnected<F>(F);

impl<F: Fn(ProcessId) -> String> Names for Unconnected<F> {
    fn process(&self, process: ProcessId) -> String {
        (self.0)(process)
    }

    fn peer(&self, _: ProcessId, _: ConnId) -> Option<ProcessId> {
        None
    }
}

/// The usual causes of nondeterminism in a guest, each with its remedy.
const GUEST_SUSPECTS: [&str; 5] = [
    "hash order: iteration over a HashMap or HashSet; use BTreeMap or a fixed hasher",
    "the wall clock: SystemTime::now or std::time::Instant; use since_epoch() and tokio::time::Instant",
    "randomness from the system: rand::rng(), UUIDs, futures::select!; seed it from random(), and use tokio::select!",
    "threads: std::thread, spawn_blocking or tokio::fs",
    "statics, which outlive a restart and are shared by all guests and runs; use with_shared()",
];

/// The usual causes of nondeterminism in whole Kafka.
const JVM_SUSPECTS: [&str; 2] = [
    "a clock, a source of randomness or a thread of the JDK that Faultline's runtime does not control",
    "a native library, or an option in FAULTLINE_JVM_OPTIONS",
];

/// Runs twice and returns whether the runs are identical, with a description of the result.
pub fn check_run(make: &(impl Fn() -> Run + Sync), limit: Instant) -> (bool, String) {
    let run = make();
    let name = |id| run.deployment().name(id).to_owned();
    match examine(make, limit) {
        Diagnosis::Deterministic { compared, fingerprint } => (
            true,
            format!(
                "deterministic: two runs agree in {compared} inputs, effects and observations, fingerprint \
                 {fingerprint:016x}\n"
            ),
        ),
        Diagnosis::Parted(difference) if is_whole(run.scenario()) => {
            (false, describe(&difference, run.start(), name, &JVM_SUSPECTS))
        }
        Diagnosis::Parted(difference) if run.deployment().guests().any(|(id, _)| Some(id) == difference.process()) => {
            (false, describe(&difference, run.start(), name, &GUEST_SUSPECTS))
        }
        Diagnosis::Parted(difference) => (false, text(&difference, run.start(), name)),
        Diagnosis::Remembers { process, until } => {
            let who = name(process);
            let at = moment(until, run.start());
            let text = format!("the internal state of {who} differs between two runs with identical events");
            (false, format!("NOT DETERMINISTIC: by {at}, {text}\n"))
        }
    }
}

/// Repeats a run with guests that ended with `first`, and describes the difference if it ends otherwise. Unlike the
/// models, guests may not be deterministic, and then a failure cannot be replayed, explained or shrunk.
pub fn confirm(make: &(impl Fn() -> Run + Sync), first: &Outcome) -> Option<String> {
    let second = make().finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())).outcome;
    if is_same(first, &second) {
        return None;
    }

    Some(match check_run(make, Instant::MAX) {
        (false, difference) => difference,
        (true, _) if first.violation.is_some() && second.violation.is_none() => passed_when_repeated(),
        (true, _) => format!("NOT DETERMINISTIC: the run differed when it was repeated\n{}", suspects(&GUEST_SUSPECTS)),
    })
}

/// Compares two runs of whole Kafka, each given by its outcome and checkpoints, and names their first difference if they
/// have one. That takes two further runs, since checkpoints hold no events.
pub fn locate(
    make: &(impl Fn() -> Run + Sync),
    (first, earlier): (&Outcome, &[Checkpoint]),
    (second, later): (&Outcome, &[Checkpoint]),
) -> Option<String> {
    if is_same(first, second) {
        return None;
    }

    let agreed = earlier.iter().zip(later).take_while(|(one, other)| one == other).last();
    let (events, at) = agreed.map_or((0, Instant::ZERO), |(checkpoint, _)| (checkpoint.events, checkpoint.at));
    let summary = format!(
        "fingerprint {:016x} became {:016x} when the run was repeated; the first {events} events, up to {}, match",
        first.fingerprint,
        second.fingerprint,
        moment(at, make().start())
    );
    Some(match check_run(make, Instant::MAX) {
        (false, difference) => format!("{difference}  {summary}\n"),
        (true, _) => format!(
            "NOT DETERMINISTIC: {summary}\n  Two further runs were identical, so the event itself is unknown.\n{}",
            suspects(&JVM_SUSPECTS)
        ),
    })
}

fn is_same(first: &Outcome, second: &Outcome) -> bool {
    // The description of a violation may contain addresses or real times, which do not affect the run.
    let result = |outcome: &Outcome| {
        let id = outcome.violation.as_ref().map(|violation| violation.law.clone());
        (outcome.fingerprint, id.filter(|id| !is_gate(id)))
    };
    result(first) == result(second)
}

/// Describes a run with guests that failed once, although two repetitions were identical and passed.
pub fn passed_when_repeated() -> String {
    format!("NOT DETERMINISTIC: the run failed, and passed when it was repeated\n{}", suspects(&GUEST_SUSPECTS))
}

fn suspects(all: &[&str]) -> String {
    let line = |(place, suspect)| format!("  {}  {suspect}\n", if place == 0 { "suspect  " } else { "         " });
    all.iter().enumerate().map(line).collect()
}

/// Describes a difference. `name` returns the name of a process.
pub fn text<M: Debug, T: Debug>(
    difference: &Difference<M, T>,
    start: Instant,
    name: impl Fn(ProcessId) -> String,
) -> String {
    describe(difference, start, name, &difference.suspects())
}

fn describe<M: Debug, T: Debug>(
    difference: &Difference<M, T>,
    start: Instant,
    name: impl Fn(ProcessId) -> String,
    causes: &[&str],
) -> String {
    let who = difference.process().map_or_else(|| "no process".to_owned(), &name);
    let at = difference.at().map_or_else(|| "the end of a second".to_owned(), |at| moment(at, start));
    let agreed = difference.agreed;
    let head = format!("NOT DETERMINISTIC: two runs diverge at {at}, in {who} (identical events before: {agreed})\n");
    head + &sides(difference, start, &name) + &suspects(causes)
}

/// Describes the event of each run at the divergence, one line each.
pub fn sides<M: Debug, T: Debug>(
    difference: &Difference<M, T>,
    start: Instant,
    name: &impl Fn(ProcessId) -> String,
) -> String {
    sides_with(difference, start, &Unconnected(name))
}

/// Like [`sides`], with the names of topics too.
pub fn sides_with<M: Debug, T: Debug>(difference: &Difference<M, T>, start: Instant, names: &impl Names) -> String {
    let describe = |noted: &Option<TraceEntry<M, T>>| match noted {
        Some(noted) => format!("{}  {}", moment(noted.at, start), event_text::noted(noted, names)),
        None => "nothing more happens in this second".to_owned(),
    };
    let mut out =
        format!("  one run    {}\n  the other  {}\n", describe(&difference.first), describe(&difference.second));
    if difference.handling.is_some() {
        out += &format!("  handling   {}\n", describe(&difference.handling));
    }
    out
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::Examinable as Patient;
