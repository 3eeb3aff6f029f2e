//! The workspace suite: one binary, a module per concern.

mod clients;
mod clusters;
mod defects;
mod determinism;
mod disasters;
mod doctor;
mod faults;
mod fidelity;
mod figures;
mod forks;
mod golden;
mod golden_records;
mod histories;
mod kraft;
mod library;
mod links;
mod losses;
mod mirrors;
mod monitors;
mod names;
mod old_protocols;
mod own_test;
mod page;
mod permanent;
mod profile;
mod public_api;
mod shrink;
mod tape;
mod tidy;
mod visibility;

use std::ops::ControlFlow;

use models::observation::Observed;
use scenarios::Scenario;
use scenarios::schedule::Schedule;
use sim::run::{Finished, Run};

/// Returns a built-in scenario.
fn scenario(name: &str) -> Scenario {
    let entry = scenarios::library::find(name).expect("the test names a scenario of the library");
    entry.scenario().expect("every scenario of the library is valid")
}

/// Runs a scenario with its own schedule.
fn run(scenario: &Scenario, seed: u64) -> Finished {
    watch(scenario, seed, |_| {})
}

/// Runs a scenario and passes every observation to `watcher`.
fn watch(scenario: &Scenario, seed: u64, mut watcher: impl FnMut(&Observed)) -> Finished {
    let schedule = Schedule::draw(scenario, seed);
    Run::new(scenario.clone(), seed, &schedule).finish(&mut watcher, &mut |_| ControlFlow::Continue(()))
}

/// Returns the violations and unmet expectations of a run.
fn failures(finished: &Finished) -> Vec<String> {
    let broken = finished.judgement.reports.iter().filter_map(|report| match &report.outcome {
        models::invariants::Outcome::Broken(violation) => Some(violation.to_string()),
        _ => None,
    });
    let unmet = finished.judgement.expectations.iter().filter(|met| !met.met).map(|met| met.what.clone());
    broken.chain(unmet).collect()
}
