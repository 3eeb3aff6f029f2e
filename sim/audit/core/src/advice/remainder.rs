//! The fixes and the class for a limit that a run misses even without the known bugs that violated an invariant in it.
//!
//! The user asked about the limit. An upgrade would not meet it, and the violation may stop each rerun early. So the
//! search uses the same run with those bugs fixed.

use faultline_analysis::impact::Recorder;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::rerun::budget::Budget;
use faultline_report::rerun::bugs::plan_without;
use faultline_report::result::RunResult;
use faultline_report::result::class::{self, Class};
use faultline_report::result::stated::StatedLimit;

use super::Fixes;
use super::candidates::Candidate;
use super::figure::Figure;
use super::search::{Search, search};

impl Search<'_> {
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
