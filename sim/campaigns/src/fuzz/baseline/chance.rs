//! Exact one-sided tests of whether a difference between two builds is more than chance.

use faultline_report::result::evidence::Trials;

/// The significance level. It is strict, because a campaign makes dozens of these tests.
const LEVEL: f64 = 0.002;
/// The level from which a difference is worth more seeds.
const HINT_LEVEL: f64 = 0.02;

/// The fewest cases with which the sign test can reach [`LEVEL`].
pub(in crate::fuzz) const MIN_CASES: u64 = 9;

/// The sign test: returns whether `worse` cases against `better` ones are too many for two equal builds.
pub(super) fn is_lopsided(worse: u64, better: u64) -> bool {
    sign_test(worse, better, LEVEL)
}

/// Returns whether the same counts are a hint of a difference.
pub(super) fn is_suspicious(worse: u64, better: u64) -> bool {
    sign_test(worse, better, HINT_LEVEL)
}

fn sign_test(worse: u64, better: u64, level: f64) -> bool {
    let all = worse + better;
    let probability = |count| (ln_choose(all, count) - all as f64 * std::f64::consts::LN_2).exp();
    worse > better && (worse..=all).map(probability).sum::<f64>() <= level
}

/// Fisher's exact test: returns whether the build under test has failed too often for the baseline's rate.
pub(super) fn fails_more_often(Trials { runs, tested, baseline }: Trials) -> bool {
    let failures = tested + baseline;
    let probability =
        |own| (ln_choose(runs, own) + ln_choose(runs, failures - own) - ln_choose(2 * runs, failures)).exp();
    tested > baseline && (tested..=runs.min(failures)).map(probability).sum::<f64>() <= LEVEL
}

/// Returns the logarithm of a binomial coefficient, which itself overflows for large campaigns.
fn ln_choose(all: u64, chosen: u64) -> f64 {
    (0..chosen.min(all - chosen)).map(|index| ((all - index) as f64 / (index + 1) as f64).ln()).sum()
}

#[test]
fn the_tests_turn_at_the_tabulated_values() {
    // The p-values are 0.00195 and 0.0039, 0.0017 and 0.0032, and about 0.0009 and 0.006.
    for (significant, not) in [((MIN_CASES, 0), (MIN_CASES - 1, 0)), ((12, 1), (11, 1)), ((550, 450), (540, 460))] {
        assert!(is_lopsided(significant.0, significant.1) && !is_lopsided(not.0, not.1), "{significant:?}");
    }
    assert!(!is_lopsided(0, 0) && !is_lopsided(0, 20));

    // The p-values are 0.0011 and 0.0040, and 0.0007 and 0.0023.
    let differs = |runs, tested, baseline| fails_more_often(Trials { runs, tested, baseline });
    assert!(differs(6, 6, 0) && !differs(5, 5, 0));
    assert!(differs(12, 8, 0) && !differs(12, 7, 0));
    assert!(!differs(0, 0, 0) && !differs(12, 12, 12));
}
