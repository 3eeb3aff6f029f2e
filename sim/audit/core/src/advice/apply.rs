//! Applies a change to the plan of a run.

use std::sync::Arc;

use faultline_report::plan::Plan;
use faultline_report::rerun::budget::Untested;
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::yaml::phrase;

use super::setting::Change;
use super::{Edit, Instructions, Origin, cluster, sizes};

/// Returns the edits and commands that make a change.
pub(super) fn instructions(origin: &dyn Origin, scenario: &Scenario, change: &Change) -> Instructions {
    let mut instructions = cluster::instructions(origin, scenario, &change.layout).unwrap_or_default();
    instructions.edits.extend(change.settings.iter().map(|setting| Edit::note(setting.phrase.clone())));
    instructions
}

/// Returns the plan with a change; `None` if the result is invalid.
pub(super) fn changed(_origin: &dyn Origin, plan: &Plan, change: &Change) -> Option<Result<Plan, Untested>> {
    let pairs: Vec<_> = change.settings.iter().map(|setting| (&setting.key, &setting.value)).collect();
    let configured = plan.scenario.with_settings(&pairs).ok();

    // A generated fault may take its length from a timeout. A change must not get credit for a milder fault.
    let gives_schedule = |scenario: &Scenario| Schedule::draw(scenario, plan.seeds.faults) == plan.schedule;
    if gives_schedule(&plan.scenario) && configured.as_ref().is_some_and(|changed| !gives_schedule(changed)) {
        return Some(Err(Untested::OtherFaults));
    }

    let mut scenario = match configured {
        configured if change.layout.is_empty() => configured?,
        Some(configured) => cluster::with_layout(&configured, &change.layout)?,
        // Before Kafka 3.7, a higher min ISR is valid only once the replicas exist.
        None => cluster::with_layout(&plan.scenario, &change.layout)?.with_settings(&pairs).ok()?,
    };

    let mut schedule = change.sequence.as_ref().map_or(&plan.schedule, |sequence| &sequence.schedule).clone();
    if let Some(action) = &change.action {
        phrase::add(&mut scenario, std::slice::from_ref(&action.phrase)).ok()?;
        schedule = Schedule::draw(&scenario, plan.seeds.faults);
    }
    if let Some(rate) = change.throttle {
        scenario.faults.iter_mut().for_each(|planned| sizes::raise_throttle(&mut planned.fault, rate));
        schedule.faults.iter_mut().for_each(|timed| sizes::raise_throttle(&mut timed.fault, rate));
    }
    if !change.layout.is_empty() {
        cluster::follow_sites(&mut schedule, &plan.scenario, &scenario);
    }
    Some(Ok(Plan { scenario: Arc::new(scenario), seeds: plan.seeds, schedule }))
}
