//! Checks that the runs of a campaign on whole Kafka are deterministic, by repeating every failure and some passes.

use std::ops::ControlFlow;
use std::sync::OnceLock;

use faultline_record::record::{Checkpoint, Outcome};
use faultline_report::travel::determinism;
use faultline_run::guard::PANIC;
use faultline_run::run::Run;
use faultline_scenario::swarm::Case;
use faultline_types::observation::Observed;

use super::scored::ScoredCase;

/// One in this many cases is repeated even if it passes.
pub const SAMPLE: u64 = 10;

/// A function that gets the number of a failed case, and must call its repetition once.
pub type Wrapper = Box<dyn Fn(u64, &mut dyn FnMut()) + Send + Sync>;

/// A process runs one set of jars, and one campaign on them.
static WRAPPER: OnceLock<Wrapper> = OnceLock::new();

/// Makes `wrapper` run the repetitions of failures. The first run of a case is a fork, which keeps no logs.
pub fn wrap_failures(wrapper: Wrapper) {
    WRAPPER.get_or_init(|| wrapper);
}

/// Returns whether a finished case of a campaign on whole Kafka was repeated.
pub fn was_repeated(case: &ScoredCase) -> bool {
    match &case.failure {
        Some(failure) => failure.law != PANIC,
        None => case.seed.is_multiple_of(SAMPLE),
    }
}

/// Repeats case `number` from its start if it has failed or is in the sample, and describes the difference if there is
/// one.
pub(super) fn check(number: u64, case: &Case, first: &Outcome, checkpoints: &[Checkpoint]) -> Option<String> {
    let has_failed = first.violation.is_some();
    if !has_failed && !number.is_multiple_of(SAMPLE) {
        return None;
    }

    let make = || Run::new(case.scenario.clone(), case.seeds, &case.schedule);
    let (mut second, mut later) = (None, Vec::new());
    let mut repeat = || {
        let finished = make().finish(&mut |_: &Observed| {}, &mut |checkpoint| {
            later.push(checkpoint);
            ControlFlow::Continue(())
        });
        second = Some(finished.outcome);
    };
    match WRAPPER.get() {
        Some(wrapper) if has_failed => wrapper(number, &mut repeat),
        _ => repeat(),
    }

    let second = second.expect("the wrapper calls the repetition");
    determinism::locate(&make, (first, checkpoints), (&second, &later))
}

#[test]
fn a_difference_is_found_in_every_failure_and_in_the_sampled_passes() {
    use faultline_record::record::RecordedViolation;
    use faultline_scenario::Scenario;
    use faultline_scenario::schedule::Schedule;

    let mut scenario = Scenario::library("three-zones").unwrap();
    scenario.limit_topics(1, 1);
    scenario.workload.records_per_second = 1;
    let case = Case { scenario: scenario.into(), seeds: 0.into(), schedule: Schedule::default() };
    let run = Run::new(case.scenario.clone(), case.seeds, &case.schedule);
    let mut first = run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())).outcome;
    assert_eq!(check(SAMPLE, &case, &first, &[]), None);

    first.fingerprint ^= 1;
    assert_eq!(check(1, &case, &first, &[]), None);
    assert!(check(SAMPLE, &case, &first, &[]).unwrap().starts_with("NOT DETERMINISTIC: fingerprint "));
    first.violation = Some(RecordedViolation { law: "X".to_owned(), at: first.ended, what: String::new() });
    assert!(check(1, &case, &first, &[]).is_some());
}
