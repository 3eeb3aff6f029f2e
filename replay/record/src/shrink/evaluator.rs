//! Runs candidates in parallel, each at most once. The first failing candidate in list order is chosen.
//!
//! The result does not depend on the number of threads. Every candidate before the chosen one is run to completion.
//! Runs of later candidates are speculative, and count against the budget only if their results are needed later.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicUsize, Ordering};

use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Instant;
use rayon::prelude::*;

use super::margin::variations;
use super::{Budget, Target, Watcher};
use crate::record::RecordedViolation;
use crate::subject::Subject;
use crate::threads::with_threads;

/// The budget is used up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BudgetExhausted;

/// Cache key of a run: its serialised scenario and seeds.
type Key = Vec<u8>;

/// The cached result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Known {
    /// It violated the target.
    Breaks(RecordedViolation),
    /// It had not violated the target by this time; [`Instant::MAX`] means that it ran to the end.
    Holds(Instant),
}

/// The result of trying a candidate.
#[derive(Clone, Debug)]
struct Evaluation {
    /// Its violation, if any.
    violation: Option<RecordedViolation>,
    /// The runs that this took, in order.
    runs: Vec<(Key, Known)>,
}

/// A failing candidate.
#[derive(Clone, Debug)]
pub(super) struct Found {
    /// Its position in the list.
    pub(super) index: usize,
    /// The candidate.
    pub(super) scenario: Scenario,
    /// Its violation.
    pub(super) violation: RecordedViolation,
}

/// Runs candidates.
pub(super) struct Evaluator<'a, S> {
    subject: &'a S,
    target: &'a Target,
    budget: &'a Budget<'a>,
    watcher: &'a dyn Watcher,
    /// Generates perturbed copies of a candidate, which must also fail.
    disturb: Option<fn(&Scenario) -> Vec<Scenario>>,
    /// Number of a candidate's [`variations`] that may pass; `None` if they are not run.
    pub(super) tolerance: Option<usize>,
    /// Results of the runs that were needed.
    known: BTreeMap<Key, Known>,
    /// Results of speculative runs that have not been needed yet.
    speculative: BTreeMap<Key, Known>,
    /// Number of runs that were needed. The same for any number of threads.
    pub(super) runs: u64,
    /// Number of speculative runs.
    pub(super) wasted: u64,
    /// Runs are stopped at this time and then count as passing.
    pub(super) limit: Instant,
}

impl<'a, S: Subject + Sync> Evaluator<'a, S> {
    pub(super) fn new(subject: &'a S, target: &'a Target, budget: &'a Budget<'a>, watcher: &'a dyn Watcher) -> Self {
        Self {
            subject,
            target,
            budget,
            watcher,
            disturb: None,
            tolerance: None,
            known: BTreeMap::new(),
            speculative: BTreeMap::new(),
            runs: 0,
            wasted: 0,
            limit: Instant::MAX,
        }
    }

    /// Requires future candidates to also fail under every perturbation.
    pub(super) fn require_failure_under(&mut self, disturb: fn(&Scenario) -> Vec<Scenario>) {
        self.disturb = Some(disturb);
    }

    /// Returns whether candidates must also fail under perturbations.
    pub(super) fn is_disturbed(&self) -> bool {
        self.disturb.is_some()
    }

    /// Returns the first failing candidate. Skips candidates that are not valid scenarios.
    pub(super) fn first(&mut self, candidates: &[Scenario]) -> Result<Option<Found>, BudgetExhausted> {
        let tried = self.try_all(candidates);
        let mut found = Ok(None);
        let mut needed = BTreeSet::new();
        for (index, scenario) in candidates.iter().enumerate() {
            let Some(tried) = tried.get(&index) else {
                found = Err(BudgetExhausted);
                break;
            };
            for (key, known) in &tried.runs {
                if needed.insert(key.clone()) && self.known.get(key) != Some(known) {
                    if self.budget.runs.is_some_and(|runs| self.runs >= runs) {
                        return Err(BudgetExhausted);
                    }
                    self.runs += 1;
                    self.speculative.remove(key);
                    self.known.insert(key.clone(), known.clone());
                }
            }
            if let Some(violation) = tried.violation.clone() {
                found = Ok(Some(Found { index, scenario: scenario.clone(), violation }));
                break;
            }
        }
        for (key, known) in tried.into_values().flat_map(|tried| tried.runs) {
            if !self.known.contains_key(&key) && self.speculative.insert(key, known).is_none() {
                self.wasted += 1;
            }
        }
        found
    }

    /// Returns how many of these runs fail. They do not count against the budget.
    pub(super) fn count_failing(&self, runs: &[(Scenario, Seeds)]) -> Result<usize, BudgetExhausted> {
        let fails = |(scenario, seeds): &(Scenario, Seeds)| {
            let known = self.run(scenario, *seeds, Instant::MAX, &|| self.budget.is_over());
            Ok(usize::from(matches!(known.ok_or(BudgetExhausted)?, Known::Breaks(_))))
        };
        with_threads(self.budget.jobs.min(runs.len()), || runs.par_iter().map(fails).sum())
    }

    /// Tries candidates in parallel, until one reproduces the failure and all earlier candidates have been tried.
    fn try_all(&self, candidates: &[Scenario]) -> BTreeMap<usize, Evaluation> {
        let best = AtomicUsize::new(usize::MAX);
        let is_cancelled = |index: usize| best.load(Ordering::Relaxed) < index || self.budget.is_over();
        let attempt = |(index, candidate): (usize, &Scenario)| {
            let tried = self.try_one(candidate, &|| is_cancelled(index))?;
            if tried.violation.is_some() {
                best.fetch_min(index, Ordering::Relaxed);
            }
            Some((index, tried))
        };
        // `par_bridge` hands the candidates out in order, which keeps speculative runs to a minimum.
        let pending = candidates.iter().enumerate().take_while(|(index, _)| !is_cancelled(*index));
        with_threads(self.budget.jobs.min(candidates.len()), || pending.par_bridge().filter_map(attempt).collect())
    }

    /// Tries a candidate and its perturbed copies, stopping at the first that does not fail. Returns `None` if it was
    /// cancelled.
    fn try_one(&self, candidate: &Scenario, is_cancelled: &dyn Fn() -> bool) -> Option<Evaluation> {
        let mut tried = Evaluation { violation: None, runs: Vec::new() };
        if !candidate.round_trips() {
            return Some(tried);
        }
        let mut first = None;
        let disturbed = self.disturb.map_or_else(Vec::new, |disturb| disturb(candidate));
        for scenario in std::iter::once(candidate.clone()).chain(disturbed) {
            let key = key(&scenario, self.target.seeds);
            let known = match self.cached(&key, self.limit) {
                Some(known) => known,
                None => self.run(&scenario, self.target.seeds, self.limit, is_cancelled)?,
            };
            let violation = match &known {
                Known::Breaks(violation) => Some(violation.clone()),
                Known::Holds(_) => None,
            };
            tried.runs.push((key, known));
            let Some(violation) = violation else { return Some(tried) };
            first.get_or_insert(violation);
        }
        if let Some(tolerance) = self.tolerance {
            // Another seed may fail at any time.
            for (scenario, seeds) in variations(candidate, self.target.seeds) {
                let key = key(&scenario, seeds);
                let known = self.cached(&key, Instant::MAX);
                let known = known.or_else(|| self.run(&scenario, seeds, Instant::MAX, is_cancelled))?;
                tried.runs.push((key, known));
                if tried.runs.iter().filter(|(_, known)| matches!(known, Known::Holds(_))).count() > tolerance {
                    return Some(tried);
                }
            }
        }
        tried.violation = first;
        Some(tried)
    }

    /// Returns the cached result, if it shows whether the scenario fails within the time limit.
    fn cached(&self, key: &Key, limit: Instant) -> Option<Known> {
        let known = self.known.get(key).or_else(|| self.speculative.get(key))?;
        match known {
            Known::Holds(until) if *until < limit => None,
            Known::Breaks(violation) if violation.at > limit => Some(Known::Holds(limit)),
            known => Some(known.clone()),
        }
    }

    /// Runs a scenario. Returns `None` if the run was cancelled.
    fn run(&self, scenario: &Scenario, seeds: Seeds, limit: Instant, is_cancelled: &dyn Fn() -> bool) -> Option<Known> {
        let schedule = Schedule::new(scenario.faults.clone());
        let mut late = false;
        let mut given_up = false;
        let outcome = self.subject.run(scenario, seeds, &schedule, &mut |checkpoint| {
            late = checkpoint.at > limit;
            given_up = is_cancelled();
            if late || given_up { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        self.watcher.ran();
        if given_up {
            return None;
        }
        // A scenario that cannot be run does not count as failing.
        let violation = outcome.ok().and_then(|outcome| outcome.violation);
        Some(match violation.filter(|violation| self.target.is_met(violation)) {
            Some(violation) if !late => Known::Breaks(violation),
            _ => Known::Holds(if late { limit } else { Instant::MAX }),
        })
    }
}

fn key(scenario: &Scenario, seeds: Seeds) -> Key {
    // The replay file's serialiser, so that no second one is compiled for every type in a scenario.
    let mut key = Vec::new();
    ciborium::into_writer(&(scenario, seeds.start_up, seeds.faults), &mut key).expect("a scenario can be serialised");
    key
}
