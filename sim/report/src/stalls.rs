//! The threads that the fault `stall-threads` has held in a run.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_record::shrink::Case;
use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_scenario::fault::{FEW_METHODS, Fault};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::stalls::is_enabled;
use faultline_types::id::{FaultId, ProcessId};
use faultline_types::observation::{Observation, Observed};

/// Most frames of a stalled thread in a report. The outer ones are those of its event loop.
const MAX_FRAMES: usize = 6;
/// Most places in a report. A class or a package has dozens.
const MAX_PLACES: usize = 4;

/// Returns the same run, with each fault naming the methods in which it has stalled a thread, so that shrinking can
/// remove them one by one. Returns `None` if the case stalls no threads.
pub fn with_named_methods(case: &Case) -> Option<Case> {
    if !is_enabled(&case.scenario) {
        return None;
    }

    let schedule = Schedule::new(case.scenario.faults.clone());
    let mut active: BTreeMap<FaultId, Vec<ProcessId>> = BTreeMap::new();
    let mut stalled: BTreeMap<FaultId, BTreeSet<String>> = BTreeMap::new();
    let mut observe = |seen: &Observed| match &seen.what {
        Observation::FaultBegin { fault, scope, .. } => _ = active.insert(*fault, scope.processes.clone()),
        Observation::FaultEnd { fault } => _ = active.remove(fault),
        Observation::ThreadStalled { method, .. } => {
            for (fault, _) in active.iter().filter(|(_, processes)| processes.contains(&seen.process)) {
                stalled.entry(*fault).or_default().insert(method.to_string());
            }
        }
        _ => {}
    };
    Run::new(case.scenario.clone(), case.seeds, &schedule).finish(&mut observe, &mut |_| ControlFlow::Continue(()));

    let mut named = schedule;
    for timed in &mut named.faults {
        if let Fault::StallThreads { methods, .. } = &mut timed.fault
            && let Some(own) = stalled.remove(&timed.id)
        {
            *methods = own.into_iter().collect();
        }
    }
    Some(Case::new(&case.scenario, case.seeds, &named))
}

/// Returns the lines of the row `Stalls`: each place with its thread and stack, if the faults name only a few methods.
pub(crate) fn lines(scenario: &Scenario, schedule: &Schedule, timeline: &[Line]) -> Vec<String> {
    let mut unreached = BTreeSet::new();
    for timed in &schedule.faults {
        if let Fault::StallThreads { methods, .. } = &timed.fault
            && methods.len() <= FEW_METHODS
        {
            unreached.extend(methods);
        }
    }
    if unreached.is_empty() {
        return Vec::new();
    }

    let deployment = scenario.deployment();
    let mut lines = Vec::new();
    let mut places = BTreeSet::new();
    for line in timeline {
        let Event::Observed { process, observation: Observation::ThreadStalled { thread, method, stack } } =
            &line.event
        else {
            continue;
        };
        unreached.retain(|name| !method.starts_with(name.as_str()));
        if places.insert(stack.lines().next()) && places.len() <= MAX_PLACES {
            lines.push(format!("The thread {thread} of {}:", deployment.name(*process)));
            lines.extend(stack.lines().take(MAX_FRAMES).map(|frame| frame.replace('\t', "  ")));
        }
    }
    if places.len() > MAX_PLACES {
        lines.push(format!("Threads stalled at {} places in all, and the logs have each stall.", places.len()));
    }
    for name in unreached {
        lines.push(format!("No thread reached a lock, a volatile field or a blocking call in {name}."));
    }
    lines
}
