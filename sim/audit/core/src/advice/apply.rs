//! Applies a change to the plan of a run, as an operator would make it.

use std::sync::Arc;

use faultline_report::plan::Plan;
use faultline_report::rerun::budget::Untested;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::yaml::phrase;
use faultline_scenario::{Scenario, standby};
use faultline_types::time::Span;

use super::setting::{Change, Setting};
use super::transition::{Transition, is_of_one_topic};
use super::{Instructions, Origin, cluster, instructions, sizes};

/// Returns the edits and commands that make a change; none if it is invalid.
pub(super) fn instructions(origin: &dyn Origin, scenario: &Scenario, change: &Change) -> Instructions {
    match configured(origin, scenario, change) {
        Some((_, transitions)) => instructions::of_run(origin, scenario, change, &transitions),
        None => Instructions::default(),
    }
}

/// Returns the plan with a change; `None` if the result is invalid, or if the instructions would change nothing.
pub(super) fn changed(origin: &dyn Origin, plan: &Plan, change: &Change) -> Option<Result<Plan, Untested>> {
    let (mut scenario, transitions) = configured(origin, &plan.scenario, change)?;
    if change.is_of_configuration() && instructions::of_run(origin, &plan.scenario, change, &transitions).is_empty() {
        return None;
    }

    // A generated fault may take its length from a timeout. A change must not get credit for a milder fault.
    let gives_schedule = |scenario: &Scenario| Schedule::draw(scenario, plan.seeds.faults) == plan.schedule;
    let has_other_faults = |changed: Scenario| gives_schedule(&plan.scenario) && !gives_schedule(&changed);
    if with_settings(&plan.scenario, change).is_some_and(has_other_faults) {
        return Some(Err(Untested::OtherFaults));
    }

    await_checkpoints(&mut scenario);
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

/// Gives newly synced offsets the warm-up that `--fault fail-over` gives them. Without it, the failover would precede
/// the first sync, and the rerun would not show the change at all.
fn await_checkpoints(scenario: &mut Scenario) {
    // That flag redirects the clients at the same moment. A scenario with a standby of its own keeps its phases.
    let starts = |is_kind: fn(&Fault) -> bool| {
        Vec::from_iter(scenario.faults.iter().filter(|planned| is_kind(&planned.fault)).map(|planned| planned.at))
    };
    let failovers = starts(|fault| matches!(fault, Fault::FailOver { .. }));
    let redirects = starts(|fault| matches!(fault, Fault::Redirect { last, .. } if *last == Span::ZERO));
    if !failovers.iter().any(|at| redirects.contains(at)) {
        return;
    }

    let target = standby::find(scenario);
    if let Some(mirror) = scenario.mirrors.iter().find(|mirror| Some(mirror.to) == target).cloned() {
        standby::await_checkpoints(scenario, &mirror);
    }
}

/// Returns the scenario with the new settings, replicas and servers, and the transition of each of its clusters. `None`
/// if the result is invalid.
pub(super) fn configured<'a>(
    origin: &dyn Origin,
    scenario: &Scenario,
    change: &'a Change,
) -> Option<(Scenario, Vec<Transition<'a>>)> {
    let with_own = with_settings(scenario, change);
    let mut transitions = Vec::new();
    let repaired = with_own.as_ref().unwrap_or(scenario).try_in_each_cluster(|one| {
        let transition = Transition::new(origin, scenario.seen_from(one.cluster_id), one, change)?;
        one.clone_from(&transition.after.scenario);
        transitions.push(transition);
        Ok::<(), String>(())
    });

    let repaired = repaired.ok()?;
    let changed = match with_own {
        Some(changed) if transitions.iter().all(|transition| transition.repairs.is_empty()) => changed,
        // That validates it.
        Some(_) => with_settings(&repaired, &Change::default())?,
        // Before Kafka 3.7, a higher min ISR is valid only once the replicas exist.
        None => with_settings(&repaired, change)?,
    };
    Some((changed, transitions))
}

/// Applies the settings that concern no single topic, and validates the result.
fn with_settings(scenario: &Scenario, change: &Change) -> Option<Scenario> {
    let own = change.settings.iter().filter(|setting| !is_of_one_topic(setting, scenario));
    scenario.with_settings(&Vec::from_iter(own.map(|Setting { key, value, .. }| (key, value)))).ok()
}
