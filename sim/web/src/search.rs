//! "Find a failure": runs generated schedules on the experiment's cluster, and shrinks the first that fails.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicU64, Ordering};

use faultline_campaigns::fuzz::own::{Cases, Options};
use faultline_campaigns::same_cause::SameCause;
use faultline_record::shrink::{Budget, Case, Scope, Target, Watcher, shrink_within};
use faultline_report::plan::{Plan, read_back};
use faultline_report::report::failure;
use faultline_report::report::gates::Gates;
use faultline_scenario::budget::FaultBudget;
use faultline_scenario::swarm::{Configuration, Profile, Swarm};
use serde_json::{Value, json};

use crate::experiment::Experiment;
use crate::source::flag;
use crate::{Updates, progress};

/// Schedules per search. The page can continue with the next seeds.
const SCHEDULES: u64 = 100;
/// Most runs that shrinking may take.
const SHRINK_RUNS: u64 = 80;

/// Searches for a violated invariant or a lost acknowledged record. Within a fault `budget`, a cluster that does not
/// recover fails too. An operator's steps are kept, and rule out a budget.
pub(crate) fn search(
    experiment: &Experiment,
    budget: &str,
    first_seed: u64,
    updates: Updates<'_>,
) -> Result<Value, String> {
    let mut base = (*experiment.plan()?.scenario).clone();
    base.drop_schedule_expectations();
    if base.demonstrates.take().is_some() {
        base.description.clear();
    }
    base.faults.retain(|planned| planned.fault.operation().is_some());
    let has_steps = !base.faults.is_empty();
    let fault_budget = flag("--fault-budget", budget, |text| {
        let budget: FaultBudget = text.parse()?;
        budget.check(&base)?;
        if has_steps { Err("it cannot limit an operator's steps".to_owned()) } else { Ok(budget) }
    })?;
    let options = Options { fault_budget, light_load: !has_steps, ..Options::default() };
    let mut gates = options.add_gates(Gates::default());
    gates.limits.max_lost = Some(0);
    let configuration = if has_steps { Configuration::KeptSchedule } else { Configuration::Kept };
    let swarm = Swarm { base, profile: Profile::Everything, configuration };
    let mut cases = Cases::new(&swarm, options, swarm.world(0).into());
    for done in 0..SCHEDULES {
        progress(updates, "Trying schedules", done, SCHEDULES);
        let case = cases.case(first_seed.saturating_add(done));
        let case = Case::new(&case.scenario, case.seeds, &case.schedule);
        let plan = Plan::new(read_back(&case.scenario, "a generated schedule is invalid")?, case.seeds);
        let (finished, ..) = failure::diagnose(plan.begin(), &gates, &mut |_| ControlFlow::Continue(()));
        if let Some(violation) = finished.outcome.violation {
            return Ok(json!({"schedules": done + 1, "found": shrink(&plan, violation.law, gates, updates)?}));
        }
    }
    Ok(json!({"schedules": SCHEDULES, "found": null}))
}

fn shrink(plan: &Plan, law: String, gates: Gates, updates: Updates<'_>) -> Result<Value, String> {
    let case = Case::new(&plan.scenario, plan.seeds, &plan.schedule);
    let subject = SameCause::of(plan, gates, &law);
    let target = Target { law, signature: None, seeds: plan.seeds };
    let budget = Budget { runs: Some(SHRINK_RUNS), over: &|| false, jobs: 1 };
    let watcher = Progress { updates, runs: AtomicU64::new(0) };
    let shrunk = shrink_within(Scope::SameCluster, &case, &target, &subject, &budget, &watcher)
        .map_err(|_| "internal error: the failure did not repeat".to_owned())?;
    Ok(json!({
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
