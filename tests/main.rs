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
mod groups;
mod histories;
mod kraft;
mod library;
mod links;
mod losses;
mod mirrors;
mod monitors;
mod names;
mod old_protocols;
mod operations;
mod own_test;
mod page;
mod permanent;
mod profile;
mod runbook_reports;
mod shrink;
mod tape;
mod tidy;
mod transaction_reports;
mod transactions;
mod visibility;

use std::ops::ControlFlow;

use models::observation::Observed;
use scenarios::schedule::Schedule;
use scenarios::{Scenario, Seeds};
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
fn watch(scenario: &Scenario, seed: u64, watcher: impl FnMut(&Observed)) -> Finished {
    watch_seeds(scenario, seed.into(), watcher)
}

/// Like [`watch`], for a run from a campaign, whose warm-up has its own seed.
fn watch_seeds(scenario: &Scenario, seeds: Seeds, mut watcher: impl FnMut(&Observed)) -> Finished {
    let schedule = Schedule::draw(scenario, seeds.faults);
    Run::new(scenario.clone(), seeds, &schedule).finish(&mut watcher, &mut |_| ControlFlow::Continue(()))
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
