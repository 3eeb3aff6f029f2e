//! Reruns candidate changes, one at a time and then combined, and keeps those that also help with other seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use faultline_analysis::impact::{CauseId, Recorder};
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::report::answer::Status;
use faultline_report::report::gates::FAIL_ON_SPLIT_BRAIN;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_report::result::RunResult;
use faultline_run::run::Finished;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};

use super::candidates::{self, Candidate};
use super::figure::{Figure, Shift};
use super::setting::Change;
use super::{Fix, Fixes, cluster, sequence};

/// Maximum number of changes in one fix.
const MAX_COMBINED: usize = 3;

/// Number of other seeds with which a fix is run.
const OTHER_SEEDS: u64 = 2;

/// A finished rerun.
struct Rerun {
    plan: Plan,
    result: RunResult,
}

/// Changes with the result of applying them all.
#[derive(Clone)]
struct Trial {
    parts: Vec<Candidate>,
    rerun: Rc<Rerun>,
}

struct Search<'a> {
    plan: &'a Plan,
    finished: &'a Finished,
    result: &'a RunResult,
    budget: Budget,
    /// The reruns by their edits.
    reruns: BTreeMap<BTreeSet<String>, Result<Rc<Rerun>, Untested>>,
}

/// Searches fixes for each effect of a run, in the order of its causes.
pub(super) fn search(plan: &Plan, finished: &Finished, result: &RunResult, budget: Budget) -> Fixes {
    let mut search = Search { plan, finished, result, budget, reruns: BTreeMap::new() };
    let mut found: Vec<Fix> = Vec::new();
    let mut lucky = 0;
    for figure in search.targets() {
        if !found.iter().flat_map(|fix| &fix.gains).any(|gain| gain.figure == figure) {
            let trials = search.lower(figure);
            let mut fixed: Vec<Figure> = found.iter().map(|fix| fix.gains[0].figure).collect();
            // No setting is tried against a split brain, but none may prolong one that failed the run.
            if result.missed_gates().iter().any(|(gate, _)| *gate == FAIL_ON_SPLIT_BRAIN) {
                fixed.push(Figure::SplitBrainNs);
            }
            // A fix must not contradict that of a graver effect.
            let agrees = |fix: &Fix| fix.costs.iter().all(|cost| !fixed.contains(&cost.figure));
            for trial in &trials {
                let fix = search.fix(figure, trial);
                if agrees(&fix) {
                    match search.confirm(fix) {
                        Some(fix) => found.push(fix),
                        None => lucky += 1,
                    }
                }
            }
        }
    }
    let untested = search.reruns.into_iter().filter_map(|(arguments, rerun)| Some((rerun.err()?, arguments))).collect();
    Fixes { found, reruns: budget.runs - search.budget.runs, lucky, untested }
}

impl Search<'_> {
    /// Returns the figures that need a fix.
    fn targets(&self) -> Vec<Figure> {
        let result = self.result;
        // The other figures end at the violation, so they cannot be compared.
        if self.finished.judgement.ended_early {
            return vec![Figure::Violations];
        }
        let mut targets = Vec::new();
        for figure in result.causes.iter().chain(&result.impact.causes).flat_map(Figure::of_cause) {
            if !self.is_tolerable(figure, result) && !targets.contains(&figure) {
                targets.push(figure);
            }
        }
        targets
    }

    fn is_tolerable(&self, figure: Figure, result: &RunResult) -> bool {
        // A gate or an expectation may be stricter than the verdict's own limits. One that a loss can explain is not
        // taken for a limit on outages.
        let is_strict = self.result.status() == Status::Fail
            && Figure::Violations.of(self.result) + Figure::LostRecords.of(self.result) == 0;
        figure.of(result) <= if is_strict { 0 } else { figure.tolerated() }
    }

    /// Returns the trials that lower a figure, the best first.
    fn lower(&mut self, figure: Figure) -> Vec<Trial> {
        if let Some(trial) = self.in_sequence(figure) {
            return vec![trial];
        }

        let mut trials: Vec<Trial> = Vec::new();
        for candidate in candidates::of(figure, &self.plan.scenario, self.result) {
            // Another cause may have a cheaper fix, which is worth a rerun if the choice is about durability.
            let makes_needless = |it: &Trial| figure != Figure::LostRecords || it.parts[0].cause == candidate.cause;
            if !trials.iter().any(|it| self.solves(figure, it) && makes_needless(it)) {
                trials.extend(self.trial(vec![candidate]));
            }
        }
        trials.retain(|trial| Figure::Violations.of(&trial.rerun.result) == 0);
        trials.sort_by_key(|trial| figure.of(&trial.rerun.result));
        if trials.iter().any(|trial| self.solves(figure, trial)) {
            trials.retain(|trial| self.solves(figure, trial));
            return trials;
        }
        let combined = trials.first().and_then(|best| self.combine(figure, best.clone()));
        let single = trials.into_iter().find(|trial| self.helps(figure, trial));
        let is_better = |it: &Trial| single.as_ref().is_none_or(|single| self.beats(figure, it, single));
        Vec::from_iter(combined.filter(is_better).or(single))
    }

    /// Returns the trial in which the operator waits, if a lack of servers caused the effect and waiting removes it.
    fn in_sequence(&mut self, figure: Figure) -> Option<Trial> {
        use CauseId::{MinIsr, NoIsrCandidate, NoQuorum, NoReplica};
        let mut causes =
            self.result.impact.causes.iter().filter(|cause| Figure::of_cause(cause).any(|it| it == figure));
        let cause = causes.find(|cause| matches!(cause.id, MinIsr | NoIsrCandidate | NoQuorum | NoReplica))?;
        let change = Change { sequence: Some(sequence::of(self.plan)?), ..Change::default() };
        let trial = self.trial(vec![Candidate { cause: (cause.cluster, cause.id), change }])?;
        self.solves(figure, &trial).then_some(trial)
    }

    /// Adds changes for the causes that remain, since one cause often hides the next. Then drops the needless ones.
    fn combine(&mut self, figure: Figure, mut trial: Trial) -> Option<Trial> {
        let mut best: Option<Trial> = None;
        while trial.parts.len() < MAX_COMBINED && !self.solves(figure, &trial) {
            let made = joined(&trial.parts);
            let is_new = |it: &Candidate| {
                it.change.settings.iter().all(|new| made.settings.iter().all(|old| old.key != new.key))
                    && (it.change.layout.is_empty() || made.layout.is_empty())
            };
            let mut next =
                candidates::of(figure, &trial.rerun.plan.scenario, &trial.rerun.result).into_iter().filter(is_new);
            let Some(larger) = next.find_map(|it| self.trial([&trial.parts[..], &[it]].concat())) else { break };
            trial = larger;
            if self.helps(figure, &trial) && best.as_ref().is_none_or(|best| self.beats(figure, &trial, best)) {
                best = Some(trial.clone());
            }
        }
        let mut best = best?;
        for index in (0..best.parts.len() - 1).rev() {
            let mut parts = best.parts.clone();
            parts.remove(index);
            let smaller = self.trial(parts).filter(|it| self.helps(figure, it) && !self.beats(figure, &best, it));
            best = smaller.unwrap_or(best);
        }
        Some(best)
    }

    /// Returns whether a trial clearly lowers the figure, without a violation or a worse kind of damage.
    fn helps(&self, figure: Figure, trial: &Trial) -> bool {
        let shift = |figure: Figure| figure.between(self.result, &trial.rerun.result);
        let mut graver = Figure::ALL.into_iter().take_while(|it| *it != figure && *it != Figure::WriteOutageNs);
        shift(figure).is_gain()
            && shift(Figure::Violations).after == 0
            && graver.all(|it| shift(it).after <= shift(it).before)
    }

    fn solves(&self, figure: Figure, trial: &Trial) -> bool {
        self.helps(figure, trial) && self.is_tolerable(figure, &trial.rerun.result)
    }

    fn beats(&self, figure: Figure, trial: &Trial, other: &Trial) -> bool {
        figure.between(&other.rerun.result, &trial.rerun.result).is_gain()
            || self.solves(figure, trial) && !self.solves(figure, other)
    }

    /// Applies changes, and runs the result once. `None` if it is invalid or stays untested.
    fn trial(&mut self, parts: Vec<Candidate>) -> Option<Trial> {
        let change = joined(&parts);
        let edits = change.edits(&self.plan.scenario);
        if !self.reruns.contains_key(&edits) {
            // The candidates do not know every constraint between settings and versions.
            let rerun = self.changed(&change)?.and_then(|plan| self.rerun(plan));
            self.reruns.insert(edits.clone(), rerun.map(Rc::new));
        }
        Some(Trial { parts, rerun: self.reruns[&edits].clone().ok()? })
    }

    /// Returns the plan with a change; `None` if the result is invalid.
    fn changed(&self, change: &Change) -> Option<Result<Plan, Untested>> {
        let pairs: Vec<_> = change.settings.iter().map(|it| (&it.key, &it.value)).collect();
        let configured = self.plan.scenario.with_settings(&pairs).ok();
        // A generated fault may take its length from a timeout. A change must not get credit for a milder fault.
        let gives_schedule = |it: &Scenario| Schedule::draw(it, self.plan.seeds.faults) == self.plan.schedule;
        if gives_schedule(&self.plan.scenario) && configured.as_ref().is_some_and(|changed| !gives_schedule(changed)) {
            return Some(Err(Untested::OtherFaults));
        }

        let scenario = match configured {
            configured if change.layout.is_empty() => configured?,
            Some(configured) => cluster::with_layout(&configured, &change.layout)?,
            // Before Kafka 3.7, a higher min ISR is valid only once the replicas exist.
            None => cluster::with_layout(&self.plan.scenario, &change.layout)?.with_settings(&pairs).ok()?,
        };
        let mut schedule = change.sequence.as_ref().map_or(&self.plan.schedule, |it| &it.schedule).clone();
        if !change.layout.is_empty() {
            cluster::follow_sites(&mut schedule, &self.plan.scenario, &scenario);
        }
        Some(Ok(Plan { scenario: Arc::new(scenario), seeds: self.plan.seeds, schedule }))
    }

    /// Runs a fix with the same faults and other seeds, which place the roles and time the messages differently.
    /// Returns `None` if it does not help there.
    fn confirm(&mut self, mut fix: Fix) -> Option<Fix> {
        let plan = fix.changed.clone();
        for step in 1..=OTHER_SEEDS {
            let seeds = Seeds::from(plan.seeds.faults.wrapping_add(step));
            let Ok(other) = self.rerun(Plan { seeds, ..plan.clone() }) else { break };
            let shift = |figure: Figure| figure.between(self.result, &other.result);
            if !shift(fix.gains[0].figure).is_gain() {
                return None;
            }
            fix.other_seeds += 1;

            // Durations vary with the seed anyway. Damage that the original run did not have is a price.
            for damage in
                [Figure::Violations, Figure::LostRecords, Figure::SkippedRecords, Figure::NotRecovered].map(shift)
            {
                if damage.before == 0 && damage.after > 0 && fix.costs.iter().all(|it| it.figure != damage.figure) {
                    fix.costs.push(damage);
                }
            }
        }
        Some(fix)
    }

    fn rerun(&mut self, plan: Plan) -> Result<Rerun, Untested> {
        let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
        let events = self.finished.outcome.events;
        let finished = self.budget.run(events, || plan.begin(), &mut Inspecting(&mut recorder))?;
        Ok(Rerun { result: RunResult::new(&plan.scenario, &finished, recorder), plan })
    }

    fn fix(&self, target: Figure, trial: &Trial) -> Fix {
        let shift = |figure: Figure| figure.between(self.result, &trial.rerun.result);
        let others = Figure::ALL.into_iter().filter(|figure| *figure != target).map(shift);
        let is_complete = !self.finished.judgement.ended_early;
        let is_notable = |it: &Shift| is_complete && it.is_gain() && !self.is_tolerable(it.figure, self.result);
        Fix {
            causes: trial.parts.iter().map(|part| part.cause).collect(),
            change: joined(&trial.parts),
            scenario: Arc::clone(&self.plan.scenario),
            changed: trial.rerun.plan.clone(),
            other_seeds: 0,
            gains: [shift(target)].into_iter().chain(others.clone().filter(is_notable)).collect(),
            costs: others.filter(Shift::is_cost).collect(),
        }
    }
}

fn joined(parts: &[Candidate]) -> Change {
    parts.iter().fold(Change::default(), |all, part| all.and(part.change.clone()))
}
