//! Each known bug violates its invariant when enabled. With the bug fixed, the same seed violates none.

use models::invariants::Outcome;
use scenarios::Scenario;

use crate::run;

/// Returns the invariants that a seed violates.
fn broken(scenario: &Scenario, seed: u64) -> Vec<&'static str> {
    let reports = run(scenario, seed).judgement.reports;
    reports.iter().filter(|report| matches!(report.outcome, Outcome::Broken(_))).map(|report| report.name).collect()
}

#[test]
fn every_known_bug_violates_its_invariant_and_its_fix_violates_none() {
    for entry in scenarios::library::defects() {
        let name = entry.name;
        let scenario = entry.scenario().expect("every scenario of the library is valid");
        let shown = scenario.demonstrates.as_ref().expect("a known bug's scenario has `demonstrates`");
        let seed = (0..u64::from(shown.within)).find(|seed| broken(&scenario, *seed).contains(&shown.law.as_str()));
        let Some(seed) = seed else { panic!("{name}: no seed below {} violates {}", shown.within, shown.law) };
        let without = broken(&scenario.repaired(), seed);
        assert!(without.is_empty(), "{name} with its bugs fixed, seed {seed}: {without:?}");
    }
}
