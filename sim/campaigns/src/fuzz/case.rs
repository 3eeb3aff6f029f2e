//! Runs one case, from a warmed-up configuration to its result.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_engine::kernel::Observer;
use faultline_engine::kernel::waits::Tee;
use faultline_record::record::{Checkpoint, Record};
use faultline_report::hosted::{is_hosted, is_whole};
pub use faultline_report::recording::Guarded;
use faultline_report::result::answer::Metrics;
use faultline_report::result::gates::Gates;
use faultline_report::result::limits::Limits;
use faultline_report::result::scorecard::{MoreMetrics, Scorecard};
use faultline_report::travel::determinism;
use faultline_run::guard::{Panicked, guard};
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::Case;
use serde::{Deserialize, Serialize};

use super::repeats;
use super::runbook::Runbook;
use super::scored::ScoredCase;

/// Result of a case; one line of `results.jsonl`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseResult {
    /// The case's number, which is its seed in a random search.
    pub seed: u64,
    /// The fingerprint of all events.
    pub fingerprint: u64,
    /// Number of inputs delivered to processes.
    pub inputs: u64,
    /// Duration in virtual nanoseconds.
    pub virtual_ns: u64,
    /// Coverage: the states of interest that it reached.
    pub reached: Vec<String>,
    /// The first failure, if any.
    pub failure: Option<Failure>,
    /// Its impact on clients, if the campaign measured that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<Box<Metrics>>,
}

impl CaseResult {
    /// Fails a case that misses one of `limits`, unless it has failed already.
    pub fn enforce(&mut self, limits: &Limits) {
        self.fail_gate(self.metrics.as_ref().and_then(|metrics| limits.first_failure(metrics)));
    }

    pub(super) fn fail_gate(&mut self, missed: Option<(&str, String)>) {
        if let (None, Some((flag, what))) = (&self.failure, missed) {
            let invariant = flag.to_owned();
            let signature = String::new();
            self.failure =
                Some(Failure { law: invariant, at_ns: self.virtual_ns, what, signature, faults: 0, replay: None });
        }
    }
}

/// The failure of a case whose guests, or whole Kafka, behaved differently when it was repeated.
pub const NOT_REPRODUCIBLE: &str = "guest.not-reproducible";

/// The failure of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The violated invariant or expectation, or [`faultline_run::guard::PANIC`].
    pub law: String,
    /// Time of the failure, in virtual nanoseconds.
    pub at_ns: u64,
    /// Description of the failure.
    pub what: String,
    /// The description without the details that vary between seeds.
    pub signature: String,
    /// Number of faults in the schedule.
    pub faults: usize,
    /// The replay file within the output directory.
    pub replay: Option<String>,
}

/// The lasting harm of a case whose impact on clients was not measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Damage {
    /// Acknowledged records that were lost.
    pub lost_records: u64,
    /// Whether the cluster did not recover although it had the time.
    pub never_recovered: bool,
}

/// The figures that a runner has taken of a case.
#[derive(Clone, Debug)]
pub enum Measurement {
    /// None.
    Nothing,
    /// Only its lasting harm.
    Counted(Damage),
    /// Its impact on clients.
    Impact(Box<Scorecard>),
}

impl Measurement {
    /// Returns the impact on clients, if it was measured.
    pub fn impact(self) -> Option<Scorecard> {
        match self {
            Self::Impact(card) => Some(*card),
            Self::Nothing | Self::Counted(_) => None,
        }
    }
}

/// Runs cases. Campaigns use [`Forks`]; tests substitute other runners.
pub trait Runner: Sync {
    /// A configuration that has been warmed up.
    type World;

    /// Warms up a configuration, passing every observation to `watcher`.
    fn start_up(&self, scenario: &Arc<Scenario>, seed: u64, watcher: &mut impl Observer) -> Self::World;

    /// Runs a case from its warmed-up configuration. `watcher` receives the observations after the warm-up.
    /// `on_checkpoint` receives all checkpoints, including those of the warm-up.
    fn run(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished;

    /// Like [`Self::run`], but also returns the impact on clients if this runner measures it.
    fn run_measured(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, Option<Metrics>) {
        (self.run(warmed_up, case, watcher, on_checkpoint), None)
    }

    /// Like [`Self::run_measured`], with the metrics that are not part of the released interface.
    #[doc(hidden)]
    fn run_scored(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, Measurement) {
        let (finished, metrics) = self.run_measured(warmed_up, case, watcher, on_checkpoint);
        let card = metrics.map(|metrics| Box::new(Scorecard { more: MoreMetrics::implied_by(&metrics), metrics }));
        (finished, card.map_or(Measurement::Nothing, Measurement::Impact))
    }

    /// Returns the gates under which failed cases are recorded and triaged.
    #[doc(hidden)]
    fn gates(&self) -> Option<&Gates> {
        None
    }
}

/// Warms up each configuration once and forks it for each of its seeds.
#[derive(Clone, Copy, Debug, Default)]
pub struct Forks;

/// A run at the end of its warm-up; `None` if the warm-up failed.
#[derive(Debug)]
pub struct StartedUp(pub(super) Option<(Run, Vec<Checkpoint>)>);

impl Runner for Forks {
    type World = StartedUp;

    fn start_up(&self, scenario: &Arc<Scenario>, seed: u64, watcher: &mut impl Observer) -> StartedUp {
        let mut checkpoints = Vec::new();
        let started = guard(|| {
            let mut run = Run::new(scenario.clone(), seed, &Schedule::default());
            run.advance_to(run.start(), watcher, &mut |checkpoint| {
                checkpoints.push(checkpoint);
                ControlFlow::Continue(())
            });
            // A copy holds only the journal of Kafka's inputs, so dropping the original frees its objects in the JVM.
            if is_hosted(scenario) { run.clone() } else { run }
        });
        // If the warm-up panicked or violated an invariant, each seed runs from the start and reproduces that failure.
        let started = started.ok().filter(|run| !run.is_over() && !run.is_broken());
        StartedUp(started.map(|run| (run, checkpoints)))
    }

    fn run(
        &self,
        warmed_up: &StartedUp,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        let Some((run, checkpoints)) = &warmed_up.0 else {
            return Run::new(case.scenario.clone(), case.seeds, &case.schedule).finish(watcher, on_checkpoint);
        };
        // The warm-up has already run, so a request to stop is ignored.
        let _ = checkpoints.iter().try_for_each(|checkpoint| on_checkpoint(*checkpoint));
        run.fork_for(case).finish(watcher, on_checkpoint)
    }
}

/// Runs case `number`. A failure comes with its recording, unless it is [`NOT_REPRODUCIBLE`].
pub fn run<R: Runner>(
    runner: &R,
    warmed_up: &R::World,
    number: u64,
    case: &Case,
    watcher: &mut impl Observer,
) -> (CaseResult, Option<Box<Record>>) {
    let (case, record) = run_scored(runner, warmed_up, number, case, watcher);
    (case.result, record)
}

pub(super) fn run_scored<R: Runner>(
    runner: &R,
    warmed_up: &R::World,
    number: u64,
    case: &Case,
    watcher: &mut impl Observer,
) -> (Box<ScoredCase>, Option<Box<Record>>) {
    let mut checkpoints = Vec::new();
    let mut on_checkpoint = |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    };
    let mut runbook = Runbook::of(case);
    let finished = guard(|| match &mut runbook {
        Some(runbook) => runner.run_scored(warmed_up, case, &mut Tee(watcher, runbook), &mut on_checkpoint),
        None => runner.run_scored(warmed_up, case, watcher, &mut on_checkpoint),
    });

    let (mut scored, record) = score(number, case, finished, checkpoints, runner.gates());
    scored.result.reached.extend(runbook.as_ref().map(Runbook::reached));
    (scored, record)
}

/// Returns the result of a case that has run, and its recording if it has failed.
pub(super) fn score(
    number: u64,
    case: &Case,
    finished: Result<(Finished, Measurement), Panicked>,
    checkpoints: Vec<Checkpoint>,
    gates: Option<&Gates>,
) -> (Box<ScoredCase>, Option<Box<Record>>) {
    let (mut outcome, inputs, reached) = match &finished {
        Ok((finished, _)) => {
            let flags = finished.judgement.coverage.flags();
            let reached = flags.into_iter().filter(|(_, reached)| *reached).map(|(word, _)| word.to_owned());
            (finished.outcome.clone(), finished.delivered, reached.collect())
        }
        Err(panicked) => (panicked.outcome(checkpoints.last().copied()), 0, Vec::new()),
    };
    let mut failure = outcome.violation.as_ref().map(|violation| Failure {
        law: violation.law.clone(),
        at_ns: violation.at.as_ns(),
        signature: violation.signature(),
        what: faultline_analysis::timeline::topics::TopicNames::of(&case.scenario).message(&violation.what),
        faults: case.schedule.faults.len(),
        replay: None,
    });
    if let (Some(gates), Ok((_, Measurement::Impact(card)))) = (gates, &finished) {
        gates.record(&mut outcome, &card.metrics, &card.more);
    }

    let difference = if finished.is_err() {
        None
    } else if is_whole(&case.scenario) {
        repeats::check(number, case, &outcome, &checkpoints)
    } else if failure.is_some() && !case.scenario.guests.is_empty() {
        determinism::confirm(&|| Run::new(case.scenario.clone(), case.seeds, &case.schedule), &outcome)
    } else {
        None
    };
    if let Some(difference) = &difference {
        failure = Some(Failure {
            law: NOT_REPRODUCIBLE.to_owned(),
            at_ns: failure.map_or(outcome.ended.as_ns(), |failure| failure.at_ns),
            what: difference.trim_end().to_owned(),
            signature: String::new(),
            faults: case.schedule.faults.len(),
            replay: None,
        });
    }

    let (metrics, more, counted) = match finished {
        Ok((_, Measurement::Impact(card))) => (Some(Box::new(card.metrics)), card.more, None),
        Ok((_, Measurement::Counted(damage))) => (None, MoreMetrics::default(), Some(damage)),
        Ok((_, Measurement::Nothing)) | Err(_) => (None, MoreMetrics::default(), None),
    };
    let result = CaseResult {
        seed: number,
        fingerprint: outcome.fingerprint,
        inputs,
        virtual_ns: outcome.ended.as_ns(),
        reached,
        failure,
        metrics,
    };
    let record = (outcome.violation.is_some() && difference.is_none()).then(|| {
        Box::new(Record {
            build: faultline_report::build_identity(),
            scenario: (*case.scenario).clone(),
            seeds: case.seeds,
            schedule: case.schedule.clone(),
            checkpoints,
            outcome,
        })
    });
    (Box::new(ScoredCase { result, more, counted, triage: None, allowed: None }), record)
}
