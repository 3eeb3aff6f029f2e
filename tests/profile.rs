//! The random faults of `stretch-cluster` are severe enough to reach interesting states, and violate no invariant.

use models::invariants::Coverage;
use rayon::prelude::*;

use crate::{failures, run, scenario};

/// Number of seeds to run; `sim survey` runs more.
const SEEDS: u64 = 30;
/// Minimum percentage of seeds that must reach each state. Below it, the profile is too mild to test recovery.
const MIN_PERCENT: u64 = 10;
/// A state that no seed can reach: it needs `unclean.leader.election.enable`, which the stretch cluster leaves off.
const EXCLUDED_STATE: &str = "unclean election";

#[test]
fn each_state_is_reached_by_a_tenth_of_the_seeds_without_a_violation() {
    let scenario = scenario("stretch-cluster");
    let coverages: Vec<Coverage> = (0..SEEDS).into_par_iter().map(|seed| one(&scenario, seed)).collect();
    for (index, (word, _)) in Coverage::default().flags().into_iter().enumerate() {
        let reached = coverages.iter().filter(|coverage| coverage.flags()[index].1).count() as u64;
        let enough = reached * 100 >= SEEDS * MIN_PERCENT;
        assert!(enough || word == EXCLUDED_STATE, "{word}: {reached} of {SEEDS} seeds");
    }
}

fn one(scenario: &scenarios::Scenario, seed: u64) -> Coverage {
    let finished = run(scenario, seed);
    assert_eq!(failures(&finished), Vec::<String>::new(), "cargo run -p sim -- --seed {seed}");
    finished.judgement.coverage
}
