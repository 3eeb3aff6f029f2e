//! The rerun of a change with the run's own seed, and its comparison with the original run.

use std::rc::Rc;
use std::sync::Arc;

use faultline_analysis::impact::Recorder;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::budget::Untested;
use faultline_report::rerun::bugs::plan_without;
use faultline_report::result::RunResult;
use faultline_run::run::Finished;

use super::candidates::{Candidate, Stage};
use super::everyday::SideEffects;
use super::figure::{Figure, Shift};
use super::goal::INVARIANT;
use super::remainder::MetBugs;
use super::search::Search;
use super::setting::Change;
use super::{Fix, apply};

/// A finished rerun.
pub(super) struct Rerun {
    pub(super) plan: Plan,
    pub(super) result: RunResult,
    /// The known bugs that the change ran into. They are fixed in `plan` and `result`.
    pub(super) met_bugs: Option<MetBugs>,
}

/// Changes with the result of applying them all.
#[derive(Clone)]
pub(super) struct Trial {
    pub(super) parts: Vec<Candidate>,
    pub(super) rerun: Rc<Rerun>,
}

impl Search<'_> {
    /// Applies changes, and runs the result once. `None` if it is invalid or stays untested.
    pub(super) fn trial(&mut self, parts: Vec<Candidate>) -> Option<Trial> {
        self.try_trial(parts).ok().flatten()
    }

    /// Like [`Self::trial`], with the reason why a valid change stays untested.
    pub(super) fn try_trial(&mut self, parts: Vec<Candidate>) -> Result<Option<Trial>, Untested> {
        let change = joined(&parts);
        let edits = change.edits(&self.plan.scenario);
        if !self.reruns.contains_key(&edits) {
            // The candidates do not know every constraint between settings and versions.
            let Some(changed) = apply::changed(self.origin, self.plan, &change) else { return Ok(None) };
            let rerun = changed.and_then(|plan| self.rerun_past_bugs(plan));
            let rerun = rerun.and_then(|rerun| self.match_warm_up(&rerun.plan).map(|()| rerun));
            self.reruns.insert(edits.clone(), rerun.map(Rc::new));
        }
        Ok(Some(Trial { parts, rerun: self.reruns[&edits].clone()? }))
    }

    /// Repeats a run that lost records with the warm-up of a changed plan, if that differs. A cluster that is gone
    /// takes all its records with it, and those of a longer warm-up are no harm of the change.
    fn match_warm_up(&mut self, changed: &Plan) -> Result<(), Untested> {
        let warm_up = changed.scenario.phases.warm_up;
        let is_known = warm_up == self.plan.scenario.phases.warm_up || self.by_warm_up.contains_key(&warm_up);
        if !is_known && Figure::LostRecords.of(self.result) > 0 {
            let mut plan = self.plan.clone();
            Arc::make_mut(&mut plan.scenario).phases.warm_up = warm_up;
            let result = self.rerun(plan)?.result;
            self.by_warm_up.insert(warm_up, result);
        }
        Ok(())
    }

    /// Returns the step of a figure from the original run to a trial. A higher loss counts from the same warm-up.
    pub(super) fn shift(&self, figure: Figure, trial: &Trial) -> Shift {
        let Rerun { plan, result, .. } = &*trial.rerun;
        let shift = self.goal.shift(figure, self.result, result);
        match self.by_warm_up.get(&plan.scenario.phases.warm_up) {
            Some(unchanged) if figure == Figure::LostRecords && shift.after > shift.before => {
                let excess = shift.after.saturating_sub(figure.of(unchanged));
                // The two runs write at slightly different times.
                if excess * 10 < shift.after { Shift { after: shift.before, ..shift } } else { shift }
            }
            _ => shift,
        }
    }

    /// Runs a plan within the budget, and checks it against the gates.
    pub(super) fn rerun(&mut self, plan: Plan) -> Result<Rerun, Untested> {
        Ok(self.execute(plan)?.0)
    }

    /// Like [`Self::rerun`], with the end of the run.
    pub(super) fn execute(&mut self, plan: Plan) -> Result<(Rerun, Finished), Untested> {
        let plan = if self.fixed.is_empty() { plan } else { plan_without(&plan, self.fixed) };
        let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
        let events = self.finished.outcome.events;
        let finished = self.budget.run(events, || plan.begin(), &mut Inspecting(&mut recorder))?;
        let mut result = RunResult::new(&plan.scenario, &finished, recorder);
        result.enforce(&self.goal.gates);
        Ok((Rerun { plan, result, met_bugs: None }, finished))
    }

    /// Returns whether a trial clearly lowers the figure, without a violation or a worse kind of damage.
    pub(super) fn helps(&self, figure: Figure, trial: &Trial) -> bool {
        let result = &trial.rerun.result;
        let shift = |figure: Figure| self.shift(figure, trial);

        let is_gain = if self.goal.is_red && self.goal.is_met(result) {
            figure.rank(result) < figure.rank(self.result)
        } else if !self.goal.is_red && self.goal.is_failed(result) {
            // A fix for a warning must not fail a command that passed.
            false
        } else {
            shift(figure).is_gain()
        };
        if !is_gain || shift(Figure::Violations).after > 0 {
            return false;
        }

        // The other figures may rise: the fix reports them as its price.
        let graver = Figure::DAMAGE.into_iter().take_while(|other| *other != figure);
        graver.map(shift).all(|damage| damage.after <= damage.before)
    }

    /// Returns whether a trial helps enough: a failed command passes, or the figure of a warning is tolerable.
    pub(super) fn solves(&self, figure: Figure, trial: &Trial) -> bool {
        let result = &trial.rerun.result;
        let suffices =
            if self.goal.is_red { self.goal.is_met(result) } else { !figure.exceeds(figure.tolerated(), result) };
        suffices && self.helps(figure, trial)
    }

    /// Compares a trial with the original run. The fix is not yet tested with other seeds or failures.
    pub(super) fn fix(&self, stage: Stage, target: Figure, trial: &Trial) -> Fix {
        let shift = |figure: Figure| self.shift(figure, trial);
        let is_complete = !self.finished.judgement.ended_early;

        let mut gains = vec![shift(target)];
        let mut costs = Vec::new();
        for figure in Figure::ALL.into_iter().filter(|figure| *figure != target) {
            let other = shift(figure);
            // Any rebalance repeats a few records, so only a limit makes fewer of them a gain.
            let usual = if figure == Figure::RereadRecords { u64::MAX } else { figure.tolerated() };
            if is_complete && other.is_gain() && other.before > other.stated_limit.unwrap_or(usual) {
                gains.push(other);
            }

            // A long outage of a run that stopped at its violation might have lasted as long without the fix.
            let is_outage = matches!(figure, Figure::WriteOutageNs | Figure::ReadOutageNs);
            let was_cut_short = !is_complete && is_outage && other.before > figure.tolerated();
            if other.is_cost() && !was_cut_short {
                costs.push(other);
            }
        }

        let mut unmet = if self.goal.is_red { self.goal.unmet(&trial.rerun.result) } else { Vec::new() };
        let met_bugs = trial.rerun.met_bugs.as_ref().map(|met| met.bugs.clone()).unwrap_or_default();
        if !met_bugs.is_empty() {
            unmet.push(INVARIANT.to_owned());
        }

        let change = joined(&trial.parts);
        Fix {
            causes: trial.parts.iter().map(|part| part.cause).collect(),
            instructions: apply::instructions(self.origin, &self.plan.scenario, &change),
            change,
            stage,
            scenario: Arc::clone(&self.plan.scenario),
            changed: trial.rerun.plan.clone(),
            other_seeds: 0,
            unmet,
            met_bugs,
            shortfall: None,
            is_marginal: false,
            fails_other_faults: false,
            figures: Figure::ALL.map(shift).into(),
            gains,
            costs,
            side_effects: SideEffects::default(),
        }
    }
}

/// Returns the change that consists of all parts.
pub(super) fn joined(parts: &[Candidate]) -> Change {
    parts.iter().fold(Change::default(), |all, part| all.and(part.change.clone()))
}
