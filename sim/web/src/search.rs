//! "Find a failure": runs generated schedules on the experiment's cluster, and shrinks the first that fails.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicU64, Ordering};

use faultline_campaigns::fuzz::own::{Cases, Options};
use faultline_campaigns::same_cause::{ExaminedRun, SameCause};
use faultline_record::shrink::{Budget, Case, Scope, Target, Watcher, shrink_within};
use faultline_report::plan::{Plan, read_back};
use faultline_report::result::failure;
use faultline_report::result::gates::{Gates, is_gate};
use faultline_report::result::scorecard::harm;
use faultline_scenario::Scenario;
use faultline_scenario::budget::FaultBudget;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::swarm::{Configuration, Profile, Swarm};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::experiment::Experiment;
use crate::figures::GOAL_OUTAGE;
use crate::source::flag;
use crate::{Updates, progress};

/// Schedules per search. The page can continue with the next seeds.
const SCHEDULES: u64 = 100;
/// Most runs that shrinking may take.
const SHRINK_RUNS: u64 = 80;

/// The kind of failure to look for. A violated invariant always counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Wanted {
    DataLoss,
    SplitBrain,
    NoRecovery,
    LongOutage,
}

impl Wanted {
    fn gates(self) -> Gates {
        // Any other harm would end the search before it has found the wanted one.
        let mut gates = Gates::default().accepting(DecisiveFindings::ALL);
        match self {
            Self::DataLoss => gates.limits.max_lost = Some(0),
            Self::SplitBrain => gates.fail_on_split_brain = true,
            Self::NoRecovery => gates.fail_on_no_recovery = true,
            Self::LongOutage => gates.limits.max_outage = Some(GOAL_OUTAGE),
        }
        gates
    }
}

/// Returns the first schedule that fails, shrunk, or else the worst. An operator's steps are kept, and rule out a fault
/// `budget`.
pub(crate) fn search(
    experiment: &Experiment,
    wanted: Wanted,
    budget: &str,
    first_seed: u64,
    updates: Updates<'_>,
) -> Result<Value, String> {
    let mut base = (*experiment.plan()?.scenario).clone();
    base.drop_schedule_expectations();
    base.demonstrates = None;
    base.faults.retain(|planned| planned.fault.operation().is_some());
    let has_steps = !base.faults.is_empty();
    let parse = |text: &str| {
        let budget: FaultBudget = text.parse()?;
        budget.check(&base)?;
        if has_steps { Err("it cannot limit an operator's steps".to_owned()) } else { Ok(budget) }
    };
    let mut budgets = vec![flag("--fault-budget", budget, parse)?];
    // Only a budget generates the permanent loss of a host or site, so the widest search takes turns with them.
    if budgets == [None] {
        budgets.extend(["one-site", "one-host"].into_iter().filter_map(|text| parse(text).ok()).map(Some));
    }

    let gates = wanted.gates();
    let configuration = if has_steps { Configuration::KeptSchedule } else { Configuration::Kept };
    let swarm = Swarm { base, profile: Profile::Everything, configuration };
    let cases = |fault_budget| {
        let options = Options { fault_budget, light_load: !has_steps, ..Options::default() };
        Cases::new(&swarm, options, swarm.world(0).into())
    };
    let mut sources = Vec::from_iter(budgets.into_iter().map(cases));
    let mut worst = None;
    for done in 0..SCHEDULES {
        progress(updates, "Trying schedules", done, SCHEDULES);
        let (seed, count) = (first_seed.saturating_add(done), sources.len() as u64);
        let case = sources[(seed % count) as usize].case(seed / count);
        let case = Case::new(&case.scenario, case.seeds, &case.schedule);
        // The generator's description names its profile, which means nothing to a visitor.
        let scenario =
            Scenario { description: String::new(), ..read_back(&case.scenario, "a generated schedule is invalid")? };
        let plan = Plan::new(scenario, case.seeds);
        let (finished, result, _) = failure::diagnose(plan.begin(), &gates, &mut |_| ControlFlow::Continue(()));
        if let Some(violation) = finished.outcome.violation {
            let mut found = shrink(&plan, violation.law.clone(), gates, updates)?;
            found["is_wanted"] = is_gate(&violation.law).into();
            return Ok(json!({"schedules": done + 1, "found": found, "worst": null}));
        }
        let card = result.scorecard();
        let harm = harm(&card.metrics, &card.more);
        if worst.as_ref().is_none_or(|(most, _)| harm > *most) {
            worst = Some((harm, Experiment::of(&plan.scenario, plan.seeds)));
        }
    }
    Ok(json!({"schedules": SCHEDULES, "found": null, "worst": worst.map(|(_, experiment)| experiment)}))
}

fn shrink(plan: &Plan, law: String, gates: Gates, updates: Updates<'_>) -> Result<Value, String> {
    let case = Case::new(&plan.scenario, plan.seeds, &plan.schedule);
    let subject = SameCause::of(&ExaminedRun::new(plan.clone(), gates), gates);
    let target = Target { law, signature: None, seeds: plan.seeds };
    let budget = Budget { runs: Some(SHRINK_RUNS), over: &|| false, jobs: 1 };
    let watcher = Progress { updates, runs: AtomicU64::new(0) };
    let shrunk = shrink_within(Scope::SameCluster, &case, &target, &subject, &budget, &watcher)
        .map_err(|_| "internal error: the failure did not repeat".to_owned())?;
    let has_steps = |case: &Case| case.scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
    Ok(json!({
        "has_dropped_steps": has_steps(&case) && !has_steps(&shrunk.case),
        "experiment": Experiment::of(&shrunk.case.scenario, shrunk.case.seeds), "is_minimal": shrunk.minimal.is_some(),
        "faults_before": case.scenario.faults.len(), "faults": shrunk.case.scenario.faults.len(),
    }))
}

struct Progress<'a> {
    updates: Updates<'a>,
    runs: AtomicU64,
}

impl Watcher for Progress<'_> {
    fn ran(&self) {
        let done = self.runs.fetch_add(1, Ordering::Relaxed) + 1;
        progress(self.updates, "Shrinking a failure", done.min(SHRINK_RUNS), SHRINK_RUNS);
    }
}
