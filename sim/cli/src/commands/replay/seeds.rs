//! Chooses the seeds with which other code tries a recorded schedule.

use faultline_report::hosted::is_hosted;
use faultline_report::plan::Plan;
use faultline_report::recording::ReplayFile;
use faultline_report::result::RunResult;
use faultline_scenario::Seeds;
use faultline_validation::bridge::recurrence::{Answer, Expected, look_for};

/// Number of seeds to try. A fault that must hit the leader among three brokers misses in all of them 4 % of the time.
pub(super) const USUAL: u64 = 8;
/// Most seeds to try for a failure that few seeds have.
const MOST: u64 = 40;
/// Seeds that should show a failure this often all miss it less than 1 % of the time.
const EXPECTED_FAILURES: u64 = 5;

/// Returns the plan with the seeds that are `step` after its own.
pub(super) fn shifted(plan: &Plan, step: u64) -> Plan {
    // The warm-up decides which servers lead, so its seed varies too.
    let [start_up, faults] = [plan.seeds.start_up, plan.seeds.faults].map(|seed| seed.wrapping_add(step));
    Plan { seeds: Seeds { start_up, faults }, ..plan.clone() }
}

/// Returns the number of seeds that a failure of the models deserves. A shrunk one often depends on luck, such as the
/// order in which a client tries its servers, and the models measure that cheaply.
pub(super) fn deserved(file: &ReplayFile, expected: &Expected) -> u64 {
    if is_hosted(&file.record.scenario) || file.record.outcome.violation.is_none() {
        return USUAL;
    }

    let recorded = file.plan();
    let fails = |step: &u64| {
        let (mut finished, mut result) = RunResult::of_run(shifted(&recorded, *step).begin());
        result.apply(&expected.gates, &mut finished);
        look_for(expected, &finished, &result).0 == Answer::Reproduced
    };
    // The recorded seed was chosen for its failure, and says nothing about the odds.
    let failures = (1..=MOST).filter(fails).count() as u64;
    (EXPECTED_FAILURES * MOST).div_ceil(failures.max(1)).clamp(USUAL, MOST)
}
