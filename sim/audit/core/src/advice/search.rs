//! Reruns candidate changes, one at a time and then combined, and keeps those that also help with other seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use faultline_analysis::impact::{CauseId, Recorder};
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_report::rerun::bugs::plan_without;
use faultline_report::result::{RunResult, class};
use faultline_run::run::Finished;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::defect::Defect;

use super::candidates::{self, Candidate};
use super::experiments::{self, Classified};
use super::figure::Figure;
use super::goal::Goal;
use super::setting::Change;
use super::{Fix, Fixes, Origin, action, apply, sequence};

/// Maximum number of changes in one fix.
const MAX_COMBINED: usize = 4;
/// Number of candidates from which each further change is chosen.
const ALTERNATIVES: usize = 2;

/// Settings that another one requires, or without which it would be unsafe.
const COMPANIONS: [&str; 4] = ["heartbeat.interval.ms", "min.insync.replicas", "acks", "max.in.flight"];

/// Number of other seeds with which a fix is run.
const OTHER_SEEDS: u64 = 2;

/// A finished rerun.
pub(super) struct Rerun {
    pub(super) plan: Plan,
    pub(super) result: RunResult,
}

/// Changes with the result of applying them all.
#[derive(Clone)]
pub(super) struct Trial {
    parts: Vec<Candidate>,
    pub(super) rerun: Rc<Rerun>,
}

/// The original run, and the reruns made so far.
pub(super) struct Search<'a> {
    pub(super) origin: &'a dyn Origin,
    pub(super) plan: &'a Plan,
    pub(super) finished: &'a Finished,
    pub(super) result: &'a RunResult,
    pub(super) goal: Goal,
    pub(super) budget: Budget,
    /// The bugs that are off in every rerun. A change of settings would restore those of the version.
    fixed: &'a [Defect],
    /// The reruns by their edits.
    reruns: BTreeMap<BTreeSet<String>, Result<Rc<Rerun>, Untested>>,
}

/// Searches the changes with which the command passes. If there are none, or if it passes already, searches a fix for
/// each figure that is too high. Then classifies a run that fails its command.
pub(super) fn search(
    origin: &dyn Origin,
    plan: &Plan,
    finished: &Finished,
    result: &RunResult,
    budget: Budget,
    fixed: &[Defect],
) -> Fixes {
    let goal = Goal::new(&plan.scenario, *result.gates(), result.status());
    // The other figures end at a violation that stopped the run, so they cannot be compared.
    let targets = if finished.judgement.ended_early { vec![Figure::Violations] } else { goal.missed(result) };
    let mut search = Search { origin, plan, finished, result, goal, budget, fixed, reruns: BTreeMap::new() };
    if let Some(fixes) = search.without_bugs() {
        return fixes;
    }

    let mut found: Vec<Fix> = Vec::new();
    let mut lucky = 0;
    for (index, &figure) in targets.iter().enumerate() {
        if found.iter().flat_map(|fix| &fix.gains).any(|gain| gain.figure == figure) {
            continue;
        }

        // A fix must not contradict that of a graver effect, or add to a graver failure.
        let lowered = Vec::from_iter(found.iter().map(|fix| fix.gains[0].figure));
        let graver = if search.goal.is_red { &targets[..index] } else { &lowered };
        for trial in search.lower(figure) {
            let smallest = search.trimmed(figure, trial.clone());
            let fix = search.fix(figure, &smallest);
            if fix.costs.iter().any(|cost| graver.contains(&cost.figure)) {
                continue;
            }

            let mut confirmed = search.confirm(fix);
            // Other seeds place the roles differently, and may need a setting that this one does not.
            if confirmed.is_none() && !Rc::ptr_eq(&smallest.rerun, &trial.rerun) {
                confirmed = search.confirm(search.fix(figure, &trial));
            }
            let Some(fix) = confirmed else {
                lucky += 1;
                continue;
            };
            // The changes for two causes can be trimmed to the same one.
            let edits = fix.change.edits(&plan.scenario);
            match found.iter_mut().find(|earlier| earlier.change.edits(&plan.scenario) == edits) {
                Some(earlier) => earlier.causes.extend(fix.causes),
                None => found.push(fix),
            }
        }

        // A fix that makes the command pass supersedes the partial ones.
        if search.goal.is_red && found.iter().any(|fix| fix.unmet.is_empty()) {
            found.retain(|fix| fix.unmet.is_empty());
            break;
        }
    }

    let mut fixes = Fixes { reruns: budget.runs - search.budget.runs, lucky, ..Fixes::default() };
    for (edits, rerun) in &search.reruns {
        if let Err(why) = rerun {
            fixes.untested.push((*why, edits.clone()));
        }
    }

    // A known bug has given the run its class already.
    if class::is_needed(result) && class::of(result).is_none() {
        let budget = experiments::class_budget(budget);
        let Classified { classification, no_setting } = search.classify(&targets, &mut found, budget);
        (fixes.class, fixes.no_setting) = (Some(classification), no_setting);
        fixes.class_reruns = budget.runs - search.budget.runs;
    }
    Fixes { found, ..fixes }
}

impl Search<'_> {
    /// Continues with another budget, within which the changes that lacked one may be tested.
    pub(super) fn renew(&mut self, budget: Budget) {
        self.budget = budget;
        self.reruns.retain(|_, rerun| !matches!(rerun, Err(Untested::Budget)));
    }

    pub(super) fn candidates(&self, figure: Figure, scenario: &Scenario, result: &RunResult) -> Vec<Candidate> {
        candidates::of(figure, scenario, result, self.goal.max_outage(figure))
    }

    /// Returns the trials that lower a figure, the best first.
    fn lower(&mut self, figure: Figure) -> Vec<Trial> {
        if let Some(trial) = self.in_sequence(figure) {
            return vec![trial];
        }

        let mut trials: Vec<Trial> = Vec::new();
        for candidate in self.candidates(figure, &self.plan.scenario, self.result) {
            // Once a change suffices, another is worth a rerun if it may cost less, or if the choice is about durability.
            let risks = candidate.change.risks(&self.plan.scenario).len();
            let makes_needless = |earlier: &Trial| match figure {
                Figure::LostRecords => earlier.parts[0].cause == candidate.cause,
                _ => !self.goal.is_red || self.price(figure, earlier) <= risks,
            };
            if !trials.iter().any(|earlier| self.solves(figure, earlier) && makes_needless(earlier)) {
                trials.extend(self.trial(vec![candidate]));
            }
        }

        trials.retain(|trial| Figure::Violations.of(&trial.rerun.result) == 0);
        trials.sort_by_key(|trial| figure.rank(&trial.rerun.result));
        if trials.iter().any(|trial| self.solves(figure, trial)) {
            trials.retain(|trial| self.solves(figure, trial));
            trials.sort_by_cached_key(|trial| self.price(figure, trial));
            return trials;
        }

        // No single change suffices. A combination asks more of the user, so it must be clearly better.
        let combined = trials.first().and_then(|best| self.combine(figure, best.clone()));
        let single = trials.into_iter().find(|trial| self.helps(figure, trial));
        let best = match (combined, single) {
            (Some(combined), Some(single)) if self.beats(figure, &combined, &single) => Some(combined),
            (_, Some(single)) => Some(single),
            (Some(combined), None) => Some(combined),
            (None, None) => self.by_operator(figure),
        };
        Vec::from_iter(best)
    }

    /// Drops the settings without which the command passes too. A repair of the audit covers more than one limit.
    fn trimmed(&mut self, figure: Figure, trial: Trial) -> Trial {
        let settings = joined(&trial.parts).settings;
        if !self.goal.is_red || !self.solves(figure, &trial) || settings.len() < 2 {
            return trial;
        }

        for setting in settings.iter().rev() {
            if COMPANIONS.iter().any(|name| setting.key.contains(name)) {
                continue;
            }
            let mut parts = trial.parts.clone();
            for part in &mut parts {
                part.change.settings.retain(|other| other.key != setting.key);
            }
            parts.retain(|part| !part.change.is_empty());
            if let Some(smaller) = self.trial(parts).filter(|smaller| self.solves(figure, smaller)) {
                return self.trimmed(figure, smaller);
            }
        }
        trial
    }

    /// Counts a trial's drawbacks: the figures that rose, and the known risks.
    fn price(&self, figure: Figure, trial: &Trial) -> usize {
        let fix = self.fix(figure, trial);
        fix.costs.len() + fix.risks().len()
    }

    /// Returns the trial in which the operator stops a leader, if that helps.
    fn by_operator(&mut self, figure: Figure) -> Option<Trial> {
        if !matches!(figure, Figure::WriteOutageNs | Figure::OutsideOutageNs | Figure::UnavailablePpm) {
            return None;
        }
        let trial = self.trial(vec![action::stop_leader(self.plan, self.result)?]);
        trial.filter(|trial| self.helps(figure, trial))
    }

    /// Returns the trial in which the operator waits, if a lack of servers caused the effect and waiting removes it.
    fn in_sequence(&mut self, figure: Figure) -> Option<Trial> {
        use CauseId::{MinIsr, NoIsrCandidate, NoQuorum, NoReplica};
        let mut causes = self
            .result
            .impact
            .causes
            .iter()
            .filter(|cause| Figure::of_cause(cause, self.result).any(|explained| explained == figure));
        let cause = causes.find(|cause| matches!(cause.id, MinIsr | NoIsrCandidate | NoQuorum | NoReplica))?;

        let change = Change { sequence: Some(sequence::of(self.plan)?), ..Change::default() };
        let trial = self.trial(vec![Candidate { cause: (cause.cluster, cause.id), change }])?;
        self.solves(figure, &trial).then_some(trial)
    }

    /// Adds changes for the causes that remain, since one cause often hides the next. Then drops the needless ones.
    fn combine(&mut self, figure: Figure, mut trial: Trial) -> Option<Trial> {
        let mut best: Option<Trial> = None;
        while trial.parts.len() < MAX_COMBINED && !self.solves(figure, &trial) {
            let Some(larger) = self.extend(figure, &trial) else { break };
            trial = larger;
            if self.helps(figure, &trial) && best.as_ref().is_none_or(|best| self.beats(figure, &trial, best)) {
                best = Some(trial.clone());
            }
        }

        Some(self.without_needless_parts(figure, best?))
    }

    /// Drops each change without which the trial does as well.
    fn without_needless_parts(&mut self, figure: Figure, mut best: Trial) -> Trial {
        let mut index = 0;
        while best.parts.len() > 1 && index < best.parts.len() {
            let mut parts = best.parts.clone();
            parts.remove(index);
            match self.trial(parts).filter(|smaller| self.helps(figure, smaller) && !self.beats(figure, &best, smaller))
            {
                // Without this part, an earlier one may be needless too.
                Some(smaller) => (best, index) = (smaller, 0),
                None => index += 1,
            }
        }
        best
    }

    /// Adds one change to a trial: for the figure if it is still too high, and otherwise for the next that is.
    fn extend(&mut self, figure: Figure, trial: &Trial) -> Option<Trial> {
        let Rerun { plan, result } = &*trial.rerun;
        let missed = self.goal.missed(result);
        let aim = if missed.contains(&figure) || !self.goal.is_red { figure } else { *missed.first()? };

        // A stated limit may need a timeout that is shorter still.
        let made = joined(&trial.parts);
        let mut next = self.candidates(aim, &plan.scenario, result);
        next.retain(|Candidate { change, .. }| {
            let is_new = change.settings.iter().all(|new| made.settings.iter().all(|old| old.key != new.key));
            (is_new || self.goal.is_red) && (change.layout.is_empty() || made.layout.is_empty())
        });

        let mut tried: Vec<Trial> = Vec::new();
        for candidate in next {
            // Each part needs one more rerun to show that it is necessary.
            if tried.len() == ALTERNATIVES || self.budget.runs as usize <= trial.parts.len() {
                break;
            }
            let Some(larger) = self.trial([&trial.parts[..], &[candidate]].concat()) else { continue };
            if self.beats(aim, &larger, trial) {
                return Some(larger);
            }
            tried.push(larger);
        }
        tried.into_iter().min_by_key(|larger| aim.rank(&larger.rerun.result))
    }

    /// Returns whether a trial clearly lowers the figure, without a violation or a worse kind of damage.
    fn helps(&self, figure: Figure, trial: &Trial) -> bool {
        let result = &trial.rerun.result;
        let shift = |figure: Figure| self.goal.shift(figure, self.result, result);

        let is_gain = if self.goal.is_red && self.goal.is_met(result) {
            figure.rank(result) < figure.rank(self.result)
        } else if !self.goal.is_red && !result.missed_gates().is_empty() {
            // A fix for a warning must not fail a command that passed.
            false
        } else {
            shift(figure).is_gain()
        };
        if !is_gain || shift(Figure::Violations).after > 0 {
            return false;
        }

        // The figures from the write outage on may rise: the fix reports them as its price.
        let graver = Figure::ALL.into_iter().take_while(|other| *other != figure && *other != Figure::WriteOutageNs);
        graver.map(shift).all(|damage| damage.after <= damage.before)
    }

    /// Returns whether a trial helps enough: a failed command passes, or the figure of a warning is tolerable.
    fn solves(&self, figure: Figure, trial: &Trial) -> bool {
        let result = &trial.rerun.result;
        let suffices =
            if self.goal.is_red { self.goal.is_met(result) } else { !figure.exceeds(figure.tolerated(), result) };
        suffices && self.helps(figure, trial)
    }

    /// Returns whether `trial` is clearly better than `other`. Nothing beats a trial that solves the problem.
    fn beats(&self, figure: Figure, trial: &Trial, other: &Trial) -> bool {
        let is_lower = self.goal.shift(figure, &other.rerun.result, &trial.rerun.result).is_gain();
        !self.solves(figure, other) && (is_lower || self.solves(figure, trial))
    }

    /// Applies changes, and runs the result once. `None` if it is invalid or stays untested.
    fn trial(&mut self, parts: Vec<Candidate>) -> Option<Trial> {
        self.try_trial(parts).ok().flatten()
    }

    /// Like [`Self::trial`], with the reason why a valid change stays untested.
    pub(super) fn try_trial(&mut self, parts: Vec<Candidate>) -> Result<Option<Trial>, Untested> {
        let change = joined(&parts);
        let edits = change.edits(&self.plan.scenario);
        if !self.reruns.contains_key(&edits) {
            // The candidates do not know every constraint between settings and versions.
            let Some(changed) = apply::changed(self.origin, self.plan, &change) else { return Ok(None) };
            let rerun = changed.and_then(|plan| self.rerun(plan));
            self.reruns.insert(edits.clone(), rerun.map(Rc::new));
        }
        Ok(Some(Trial { parts, rerun: self.reruns[&edits].clone()? }))
    }

    /// Runs a fix with the same faults and other seeds, which place the roles and time the messages differently.
    /// Returns `None` if it does not help there.
    fn confirm(&mut self, mut fix: Fix) -> Option<Fix> {
        let plan = fix.changed.clone();
        for step in 1..=OTHER_SEEDS {
            let seeds = Seeds::from(plan.seeds.faults.wrapping_add(step));
            let Ok(other) = self.rerun(Plan { seeds, ..plan.clone() }) else { break };

            let shift = |figure: Figure| self.goal.shift(figure, self.result, &other.result);
            let passes = self.goal.is_red && self.goal.is_met(&other.result);
            if !passes && !shift(fix.gains[0].figure).is_gain() {
                return None;
            }
            fix.other_seeds += 1;
            fix.is_marginal |= self.goal.is_red && !passes;

            // Durations vary with the seed anyway. Damage that the original run did not have is a price.
            for damage in
                [Figure::Violations, Figure::LostRecords, Figure::SkippedRecords, Figure::NotRecovered].map(shift)
            {
                if damage.before == 0 && damage.after > 0 && fix.costs.iter().all(|cost| cost.figure != damage.figure) {
                    fix.costs.push(damage);
                }
            }
        }
        Some(fix)
    }

    /// Runs a plan within the budget, and checks it against the gates.
    pub(super) fn rerun(&mut self, plan: Plan) -> Result<Rerun, Untested> {
        let plan = if self.fixed.is_empty() { plan } else { plan_without(&plan, self.fixed) };
        let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
        let events = self.finished.outcome.events;
        let finished = self.budget.run(events, || plan.begin(), &mut Inspecting(&mut recorder))?;
        let mut result = RunResult::new(&plan.scenario, &finished, recorder);
        result.enforce(&self.goal.gates);
        Ok(Rerun { plan, result })
    }

    /// Compares a trial with the original run. The fix is not yet confirmed with other seeds.
    pub(super) fn fix(&self, target: Figure, trial: &Trial) -> Fix {
        let shift = |figure: Figure| self.goal.shift(figure, self.result, &trial.rerun.result);
        let is_complete = !self.finished.judgement.ended_early;

        let mut gains = vec![shift(target)];
        let mut costs = Vec::new();
        for figure in Figure::ALL.into_iter().filter(|figure| *figure != target) {
            let other = shift(figure);
            let was_too_high = other.before > other.stated_limit.unwrap_or(figure.tolerated());
            if is_complete && other.is_gain() && was_too_high {
                gains.push(other);
            }

            // A long outage of a run that stopped at its violation might have lasted as long without the fix.
            let is_outage = matches!(figure, Figure::WriteOutageNs | Figure::ReadOutageNs);
            let was_cut_short = !is_complete && is_outage && other.before > figure.tolerated();
            if other.is_cost() && !was_cut_short {
                costs.push(other);
            }
        }

        Fix {
            causes: trial.parts.iter().map(|part| part.cause).collect(),
            instructions: apply::instructions(self.origin, &self.plan.scenario, &joined(&trial.parts)),
            change: joined(&trial.parts),
            scenario: Arc::clone(&self.plan.scenario),
            changed: trial.rerun.plan.clone(),
            other_seeds: 0,
            unmet: if self.goal.is_red { self.goal.unmet(&trial.rerun.result) } else { Vec::new() },
            is_marginal: false,
            gains,
            costs,
        }
    }
}

fn joined(parts: &[Candidate]) -> Change {
    parts.iter().fold(Change::default(), |all, part| all.and(part.change.clone()))
}
