//! The random faults of `stretch-cluster` are severe enough to reach interesting states, and violate no invariant.

use std::sync::LazyLock;
use std::thread;

use models::invariants::Coverage;
use sim::judge::Judgement;

use crate::{failures, light, run};

/// Minimum percentage of seeds that must reach each state. Below it, the profile is too mild to test recovery.
const MIN_PERCENT: usize = 10;
/// A state that no seed can reach: it needs `unclean.leader.election.enable`, which the stretch cluster leaves off.
const EXCLUDED_STATE: &str = "unclean election";

/// The results of the first seeds, which all pass. Tests share them, so that each seed runs once.
pub(crate) static STRETCH_CLUSTER: LazyLock<Vec<Judgement>> = LazyLock::new(|| {
    // The gate counts events by thread name, and any of the tests may be the first to get here.
    let thread = thread::Builder::new().name("faults::profile::STRETCH_CLUSTER".to_owned());
    thread.spawn(run_first_seeds).expect("the thread starts").join().expect("the seeds pass")
});

fn run_first_seeds() -> Vec<Judgement> {
    let scenario = light("stretch-cluster");
    let passing = |seed| {
        let finished = run(&scenario, seed);
        assert_eq!(failures(&finished), Vec::<String>::new(), "stretch-cluster, seed {seed}");
        finished.judgement
    };
    (0..sweeps::either(10, 30)).map(passing).collect()
}

#[test]
fn each_state_is_reached_by_a_tenth_of_the_seeds_without_a_violation() {
    let seeds = STRETCH_CLUSTER.len();
    for (index, (word, _)) in Coverage::default().flags().into_iter().enumerate() {
        let reached = STRETCH_CLUSTER.iter().filter(|judgement| judgement.coverage.flags()[index].1).count();
        assert!(reached * 100 >= seeds * MIN_PERCENT || word == EXCLUDED_STATE, "{word}: {reached} of {seeds} seeds");
    }
}
