//! The reruns that test a report's claims, and the fixes that the page offers to apply.

use faultline_audit::Files;
use faultline_audit_core::advice::tested::Tested;
use faultline_audit_core::advice::{self, Fixes};
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::rerun::allowance::without_allowed_bugs;
use faultline_report::result::gates::Gates;
use faultline_report::result::{RunResult, set_first_fix};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::time::Span;
use serde_json::{Value, json};

use crate::catalogue::QUESTIONS;
use crate::edit;
use crate::experiment::Experiment;
use crate::run::collect;
use crate::source::Source;

/// Returns the header with its known bugs and tested fixes, and the experiments that have those fixes applied. The edits
/// name the files of the `source` that the experiment was opened from.
pub(crate) fn explain(experiment: &Experiment, source: Option<&Source>) -> Result<Value, String> {
    let plan = experiment.plan()?;
    let origin = source.map(Source::origin).transpose()?.unwrap_or_default();

    let mut offers = Vec::new();
    let (page, _) = collect(&plan, &|_| {}, |finished, result| {
        let found = search(&origin, &plan, finished, result);
        offers.extend(without_bugs(&plan, result));
        offers.extend(found.tested().map(offer));
    });
    Ok(json!({"header": page.header, "fixes": offers.into_iter().collect::<Result<Vec<_>, String>>()?}))
}

/// Finds the fixes, and leaves the result with no advice but theirs.
fn search(origin: &Files, plan: &Plan, finished: &Finished, result: &mut RunResult) -> Fixes {
    // The visitor has set no limit, so the adviser would address the stall that comes with a split brain.
    let asks_for_split_brain = QUESTIONS.iter().any(|it| it.name == plan.scenario.name && it.story == "split-brain");
    let found = if asks_for_split_brain && result.impact.split_brain > Span::ZERO {
        let mut gated = result.clone();
        gated.enforce(&Gates { fail_on_split_brain: true, ..Gates::default() });
        let found = advice::complete_in(origin, plan, finished, &mut gated, Budget::QUICK);
        result.fixes = gated.fixes;
        set_first_fix(result, result.fixes.first().cloned().or_else(|| found.without_result()));
        found
    } else {
        advice::complete_in(origin, plan, finished, result, Budget::QUICK)
    };

    // The panel above the buttons must not name another change than theirs. A known bug keeps its upgrade.
    if found.tested().next().is_some() && result.bugs.is_empty() {
        for cause in result.causes.iter_mut().chain(&mut result.minor_causes) {
            cause.fix.take_if(|text| !result.fixes.contains(text));
        }
    }
    found
}

/// Offers to run the same faults without each known bug that the run has met.
fn without_bugs(plan: &Plan, result: &RunResult) -> Vec<Result<Value, String>> {
    let offer = |bug: faultline_types::defect::Defect| {
        let gates = Gates { allowed_bugs: [bug].into_iter().collect(), ..Gates::default() };
        let fixed = Scenario { demonstrates: None, ..without_allowed_bugs(&plan.scenario, &gates) };
        let text = format!("Run the same faults without the bug `{}`.", bug.word());
        Ok(json!({"text": text, "rows": [], "experiment": edit::written(&Plan::new(fixed, plan.seeds))?}))
    };
    plan.scenario.defects().iter().filter(|bug| result.bugs.contains(bug)).map(offer).collect()
}

fn offer(fix: Tested<'_>) -> Result<Value, String> {
    let mut rows = Vec::from_iter(fix.price().map(|price| ("Price", vec![price])));
    rows.extend(fix.instructions().rows(true));
    Ok(json!({"text": fix.instruction(), "rows": rows, "experiment": edit::written(fix.changed())?}))
}
