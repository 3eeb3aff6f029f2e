use faultline_report::result::evidence::Trials;
use faultline_report::result::gates::Gates;
use faultline_report::result::marks::attach;

use super::*;
use crate::fuzz::case::CaseResult;

fn failing(kind: &str) -> Sample {
    Sample { failure: Some(kind.to_owned()), ..Sample::default() }
}

fn taking(ms: u64) -> Sample {
    Sample { figures: [("recovery".to_owned(), Span::from_ms(ms).as_ns())].into(), ..Sample::default() }
}

fn pair(tested: Sample, baseline: Sample) -> Evidence {
    Evidence { faults: 0, tested, baseline: Some(baseline), trials: None }
}

/// Stores the cases, reads them back and settles them. Later cases have fewer faults. Returns the failures by seed too.
fn settled(pairs: Vec<Evidence>) -> (Comparison, Vec<(u64, String)>) {
    let mut results = BTreeMap::new();
    for (seed, evidence) in (0..).zip(pairs) {
        let failure = evidence.tested.failure.clone().map(|law| Failure {
            law,
            at_ns: 0,
            what: String::new(),
            signature: String::new(),
            faults: 0,
            replay: None,
        });
        let mut case = ScoredCase::from(CaseResult {
            seed,
            fingerprint: 0,
            inputs: 0,
            virtual_ns: 0,
            reached: Vec::new(),
            failure,
            metrics: None,
        });
        attach(&mut case.more.marks, Evidence { faults: 100 - seed as usize, ..evidence });
        let mut case: ScoredCase = serde_json::from_str(&serde_json::to_string(&case).unwrap()).unwrap();
        case.enforce(&Gates::default());
        results.insert(seed, case);
    }

    let comparison = settle(Baseline { release: "4.4.0".to_owned(), jars: BTreeMap::new() }, &mut results);
    (comparison, results.values().filter_map(|case| Some((case.seed, case.failure.clone()?.law))).collect())
}

#[test]
fn failures_of_both_builds_do_not_count() {
    let mut pairs = vec![pair(failing("A"), failing("A")); 20];
    pairs.extend(vec![pair(failing("A"), Sample::default()); 6]);
    pairs.extend(vec![pair(Sample::default(), failing("A")); 4]);
    let (comparison, failures) = settled(pairs);
    assert_eq!((comparison.excused, failures), (26, Vec::new()));
    assert!(comparison.worse.is_empty() && comparison.undecided.is_empty() && comparison.doubt().is_none());
}

#[test]
fn a_rare_failure_is_undecided_until_there_are_enough_of_it() {
    let (comparison, failures) = settled(vec![pair(failing("A"), failing("B")); 8]);
    assert_eq!((comparison.undecided.len(), failures.len()), (1, 0));
    assert!(comparison.doubt().unwrap().starts_with("only the tested jars had the failure A, as with seed 7"));

    let (comparison, failures) = settled(vec![pair(failing("A"), failing("B")); 9]);
    assert_eq!((comparison.worse[0].seed, failures.len(), comparison.excused), (8, 9, 0));
    assert_eq!(comparison.better[0].subject, "B");
}

#[test]
fn one_case_that_keeps_failing_counts_although_the_baseline_has_that_kind_elsewhere() {
    let trials = Some(Trials { runs: 6, tested: 6, baseline: 0 });
    let proven = Evidence { trials, ..pair(failing("A"), Sample::default()) };
    let (comparison, failures) = settled(vec![proven, pair(failing("A"), failing("A"))]);
    assert_eq!((comparison.worse[0].seed, failures), (0, vec![(0, "A".to_owned())]));
}

#[test]
fn a_failure_counts_if_the_baseline_cannot_run_its_case_or_if_it_is_ours() {
    let alone = Evidence { baseline: None, ..pair(failing("A"), Sample::default()) };
    let (comparison, failures) = settled(vec![alone, pair(failing(PANIC), failing(PANIC))]);
    assert_eq!((comparison.incomparable, failures.len()), (1, 2));
}

#[test]
fn a_baseline_that_ran_nothing_passes_nothing() {
    let (comparison, _) = settled(vec![Evidence { baseline: None, ..pair(taking(1), taking(1)) }]);
    assert!(comparison.doubt().is_some());
}

#[test]
fn a_slowdown_or_a_new_error_fails_its_smallest_case() {
    assert_eq!(settled(vec![pair(taking(1_400), taking(1_000)); 20]).1, []);
    assert_eq!(settled(vec![pair(taking(11_000), taking(10_000)); 20]).1, []);
    assert_eq!(settled(vec![pair(taking(1_000), taking(3_000)); 20]).1, []);
    let (comparison, failures) = settled(vec![pair(taking(3_000), taking(1_000)); 8]);
    assert_eq!((comparison.undecided.len(), failures.len()), (1, 0));

    let slow = Sample { errors: [("E".to_owned(), String::new())].into(), ..taking(3_000) };
    let (comparison, failures) = settled(vec![pair(slow, taking(1_000)); 9]);
    assert_eq!(failures, [(7, SLOWDOWN.to_owned()), (8, NEW_ERROR.to_owned())]);
    assert!(comparison.worse[1].text.starts_with("recovery: slower in 9 schedules and faster in 0;"));
}
