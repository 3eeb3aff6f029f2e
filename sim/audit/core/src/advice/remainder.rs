//! The fixes and the class for a missed limit, where a known bug violates an invariant in the run or in a rerun.
//!
//! The user asked about the limit. An upgrade would not meet it, and the violation may stop each rerun early. So the
//! search uses the same run with those bugs fixed.

use faultline_analysis::impact::Recorder;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_report::rerun::bugs::{attribute_violation, plan_without};
use faultline_report::result::RunResult;
use faultline_report::result::class::{self, Class};
use faultline_report::result::stated::StatedLimit;
use faultline_types::defect::Defect;

use super::Fixes;
use super::candidates::Candidate;
use super::figure::Figure;
use super::search::{Search, search};
use super::trial::Rerun;

/// The known bugs that violate an invariant in the rerun of a change.
pub(super) struct MetBugs {
    pub(super) bugs: Vec<Defect>,
    /// The rerun that has them, as the user's command does.
    pub(super) plan: Plan,
}

impl Search<'_> {
    /// Runs the plan of a change. If only known bugs stand between it and the limits, it is run again without them.
    pub(super) fn rerun_past_bugs(&mut self, plan: Plan) -> Result<Rerun, Untested> {
        let (mut rerun, finished) = self.execute(plan)?;
        let has_new_violation = Figure::Violations.of(self.result) == 0 && Figure::Violations.of(&rerun.result) > 0;
        // A fix for a warning must not fail a command that passed, for whatever reason.
        if !self.goal.is_red || !has_new_violation || !missed_limits(&rerun.result).is_empty() {
            return Ok(rerun);
        }

        let earlier = self.reruns.values().flatten().filter_map(|other| other.met_bugs.as_ref());
        let likely = Vec::from_iter(earlier.flat_map(|met| met.bugs.iter().copied()));
        attribute_violation(&rerun.plan, &finished, &mut rerun.result, &likely);
        let bugs = rerun.result.bugs.clone();
        if bugs.is_empty() {
            return Ok(rerun);
        }

        let fixed = self.rerun(plan_without(&rerun.plan, &bugs))?;
        if Figure::Violations.of(&fixed.result) > 0 {
            return Ok(rerun);
        }
        Ok(Rerun { met_bugs: Some(MetBugs { bugs, plan: rerun.plan }), ..fixed })
    }

    /// Returns the fixes for the limits that remain; `None` if the bugs explain all that failed, or if that is untested.
    pub(super) fn without_bugs(&mut self) -> Option<Fixes> {
        let original = self.result;
        let is_of_bug = class::of(original).is_some_and(|known| known.class == Some(Class::KafkaBug));
        if !is_of_bug || Figure::Violations.of(original) == 0 {
            return None;
        }
        let missed = missed_limits(original);
        if missed.is_empty() {
            return None;
        }

        let plan = plan_without(self.plan, &original.bugs);
        let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
        let mut budget = Budget { runs: self.budget.runs.min(1), ..Budget::THOROUGH };
        let finished =
            budget.run(self.finished.outcome.events, || plan.begin(), &mut Inspecting(&mut recorder)).ok()?;
        let mut result = RunResult::new(&plan.scenario, &finished, recorder);
        result.enforce(original.gates());
        if Figure::Violations.of(&result) > 0 || !missed_limits(&result).iter().any(|gate| missed.contains(gate)) {
            return None;
        }

        let mut fixes = search(self.origin, &plan, &finished, &result, self.budget, &original.bugs);
        // A fix says what the user's own command does with it, and that still has the bugs.
        self.renew(Budget::THOROUGH);
        fixes.found.retain_mut(|fix| {
            let change = Candidate { cause: fix.causes[0], change: fix.change.clone() };
            let Ok(Some(trial)) = self.try_trial(vec![change]) else { return false };
            fix.unmet = self.goal.unmet(&trial.rerun.result);
            fix.changed = trial.rerun.plan.clone();
            true
        });

        let names = Vec::from_iter(original.bugs.iter().map(|bug| bug.word())).join(" and ");
        let classification = fixes.class.as_mut()?;
        classification.evidence += &format!(". That is with {names} fixed, which removes only the violation");
        Some(fixes)
    }
}

fn missed_limits(result: &RunResult) -> Vec<String> {
    StatedLimit::all(result).into_iter().filter(|limit| limit.met == Some(false)).map(|limit| limit.gate).collect()
}
