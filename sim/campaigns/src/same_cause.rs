//! Preserves the cause of a failure while it is shrunk.
//!
//! A violated invariant identifies what went wrong, but a missed limit such as `--max-lost 0` does not. Any loss misses
//! it, so the shrinker would always end at the smallest loss: a single replica that loses its page cache.

use std::convert::Infallible;
use std::ops::ControlFlow;

use faultline_analysis::impact::{Cause, Symptom};
use faultline_record::record::{Checkpoint, Outcome};
use faultline_record::subject::Subject;
use faultline_report::plan::Plan;
use faultline_report::result::failure;
use faultline_report::result::gates::{Gates, are_measured};
use faultline_run::guard::guard;
use faultline_run::run::{Run, Simulator};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};

/// A simulator that counts a missed gate or expectation only if it has the cause of the original run. Other
/// seeds, which only rate how likely the failure is, may miss it for any cause, as a run on real hosts may.
#[derive(Clone, Debug)]
pub struct SameCause {
    gates: Gates,
    /// The original run and its outcome, which the shrinker asks for first.
    known: (Plan, Outcome),
    /// `None` if the original run violated an invariant or panicked.
    original: Option<Miss>,
}

/// The way in which a run missed a limit.
#[derive(Clone, Debug)]
struct Miss {
    cause: Option<(Symptom, String)>,
    explanation: Option<Cause>,
    /// Whether a measured value missed it. A run that measures nothing fails too, for another reason.
    is_measured: bool,
}

/// A run with all that shrinking needs to know about it, so that it is simulated only once.
#[derive(Debug)]
pub struct ExaminedRun {
    plan: Plan,
    gates: Gates,
    /// Its outcome. A panic is a failure like any other.
    pub outcome: Outcome,
    /// Its checkpoints.
    pub checkpoints: Vec<Checkpoint>,
    /// `None` if it failed without being measured. Most runs without gates violate an invariant, and need no diagnosis.
    miss: Option<Miss>,
}

impl ExaminedRun {
    /// Simulates a run.
    pub fn new(plan: Plan, gates: Gates) -> Self {
        let mut checkpoints = Vec::new();
        let ended = guard(|| {
            if gates == Gates::default() {
                let Ok(outcome) =
                    Simulator.run(&plan.scenario, plan.seeds, &plan.schedule, &mut keep_in(&mut checkpoints));
                if outcome.violation.is_some() {
                    return (outcome, None);
                }
                checkpoints.clear();
            }
            let (outcome, miss) = run(plan.begin(), &gates, &mut keep_in(&mut checkpoints));
            (outcome, Some(miss))
        });
        let (outcome, miss) = ended.unwrap_or_else(|panicked| (panicked.outcome(checkpoints.last().copied()), None));
        Self { plan, gates, outcome, checkpoints, miss }
    }

    /// Returns the main cause of the gate or expectation that the run missed.
    pub fn cause(&self) -> Option<Cause> {
        self.miss(self.gates)?.explanation
    }

    fn miss(&self, gates: Gates) -> Option<Miss> {
        if !failure::is_limit(&self.outcome.violation.as_ref()?.law) {
            return None;
        }
        match &self.miss {
            Some(miss) if gates == self.gates => Some(miss.clone()),
            _ => guard(|| run(self.plan.begin(), &gates, &mut |_| ControlFlow::Continue(())).1).ok(),
        }
    }
}

impl SameCause {
    /// Creates a simulator that preserves the main cause of a run's failure. `gates` has only the one that it missed.
    pub fn of(run: &ExaminedRun, gates: Gates) -> Self {
        Self { gates, known: (run.plan.clone(), run.outcome.clone()), original: run.miss(gates) }
    }

    /// Accepts any cause, as long as the limit is still missed by a measured value.
    #[must_use]
    pub fn with_any_cause(self) -> Self {
        Self { original: self.original.map(|miss| Miss { cause: None, ..miss }), ..self }
    }
}

fn keep_in(checkpoints: &mut Vec<Checkpoint>) -> impl FnMut(Checkpoint) -> ControlFlow<()> {
    move |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    }
}

fn run(run: Run, gates: &Gates, on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>) -> (Outcome, Miss) {
    let (finished, result, diagnosis) = failure::diagnose(run, gates, on_checkpoint);
    let expectation = finished.judgement.expectations.iter().find(|met| met.fails());
    let is_measured = expectation.map_or_else(|| are_measured(gates, &result), |met| met.known);
    let explanation = diagnosis.as_ref().map(|it| it.cause.clone());
    (finished.outcome, Miss { explanation, cause: diagnosis.map(|it| (it.cause.explains, it.kind)), is_measured })
}

impl Subject for SameCause {
    type Error = Infallible;

    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Infallible> {
        let (plan, outcome) = &self.known;
        if seeds == plan.seeds && *schedule == plan.schedule && *scenario == *plan.scenario {
            return Ok(outcome.clone());
        }

        let Some(original) = &self.original else { return Simulator.run(scenario, seeds, schedule, on_checkpoint) };
        let (outcome, miss) = run(Run::new(scenario.clone(), seeds, schedule), &self.gates, on_checkpoint);
        let is_same = miss.is_measured == original.is_measured
            && (seeds != plan.seeds || original.cause.is_none() || miss.cause == original.cause);
        Ok(Outcome { violation: outcome.violation.filter(|_| is_same), ..outcome })
    }
}
