//! Runs the cases of one configuration on the baseline.

use std::cell::OnceCell;
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_report::result::evidence::{Evidence, Sample, Trials};
use faultline_run::guard::guard;
use faultline_scenario::hosted::{self, whole};
use faultline_scenario::swarm::Case;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::observation::Observed;

use super::{Baseline, chance};
use crate::fuzz::case::Runner;
use crate::fuzz::sample::Sampler;

/// Most further runs of a failure on each build.
const MAX_TRIALS: u64 = 12;
/// The distance between the seeds of those runs, far from those of any campaign.
const SEED_STEP: u64 = 1 << 48;

/// A configuration on the baseline.
pub(in crate::fuzz) struct Pairing<'a, R: Runner> {
    runner: &'a R,
    baseline: &'a Baseline,
    configuration: Arc<Scenario>,
    warmed_up: OnceCell<R::World>,
}

impl<'a, R: Runner> Pairing<'a, R> {
    pub(in crate::fuzz) fn new(runner: &'a R, baseline: &'a Baseline, configuration: &Scenario) -> Self {
        Self { runner, baseline, configuration: moved(configuration, baseline), warmed_up: OnceCell::new() }
    }

    /// Adds the baseline's results to those of a case, which has run from the warm-up `tested`.
    pub(in crate::fuzz) fn compare(&self, tested: &R::World, case: &Case, evidence: &mut Evidence) {
        let other = Case { scenario: moved(&case.scenario, self.baseline), ..case.clone() };
        // An older release lacks some features. A failure of such a case counts.
        if hosted::check(&other.scenario, &other.schedule).is_err() {
            return;
        }
        let start = || self.runner.start_up(&self.configuration, case.seeds.start_up, &mut |_: &Observed| {});
        let warmed_up = self.warmed_up.get_or_init(start);
        evidence.baseline = self.sample(warmed_up, &other, 0);

        let kind = &evidence.tested.failure;
        if kind.is_some() && evidence.baseline.as_ref().is_some_and(|baseline| baseline.failure != *kind) {
            let fails = |world, case, shift| self.sample(world, case, shift).is_some_and(|it| it.failure == *kind);
            evidence.trials = trials(|shift| fails(tested, case, shift), |shift| fails(warmed_up, &other, shift));
        }
    }

    /// Runs a case, with other timing unless `shift` is zero. Returns `None` after a panic.
    fn sample(&self, warmed_up: &R::World, case: &Case, shift: u64) -> Option<Sample> {
        let seeds = Seeds { faults: case.seeds.faults.wrapping_add(shift * SEED_STEP), ..case.seeds };
        let case = Case { seeds, ..case.clone() };
        let mut sampler = Sampler::default();
        let run = || self.runner.run_scored(warmed_up, &case, &mut sampler, &mut |_| ControlFlow::Continue(()));
        let (mut finished, measurement) = guard(run).ok()?;
        let card = measurement.impact();
        if let (Some(gates), Some(card)) = (self.runner.gates(), &card) {
            gates.record(&mut finished.outcome, &card.metrics, &card.more);
        }
        Some(sampler.finish(finished.outcome.violation.as_ref(), card.as_ref().map(|it| (&it.metrics, &it.more))))
    }
}

/// Returns a scenario as it runs on the baseline.
fn moved(scenario: &Scenario, baseline: &Baseline) -> Arc<Scenario> {
    let mut scenario = scenario.clone();
    whole::host(&mut scenario, &baseline.release, baseline.jars.clone());
    whole::drop_absent_bugs(&mut scenario);
    Arc::new(scenario)
}

/// Counts the failures of both builds under other timing, with as few runs as the decision needs. Returns `None` if the
/// failure is too rare for any result of the baseline to decide.
fn trials(tested: impl Fn(u64) -> bool, baseline: impl Fn(u64) -> bool) -> Option<Trials> {
    let mut trials = Trials::default();
    let mut compared = 0;
    while trials.runs < MAX_TRIALS {
        trials.runs += 1;
        trials.tested += u64::from(tested(trials.runs));
        // The baseline runs only once its results could matter.
        while compared < trials.runs && chance::fails_more_often(trials) {
            compared += 1;
            trials.baseline += u64::from(baseline(compared));
        }
        if chance::fails_more_often(trials) {
            return Some(trials);
        }

        let at_best = Trials { runs: MAX_TRIALS, tested: trials.tested + MAX_TRIALS - trials.runs, ..trials };
        if !chance::fails_more_often(at_best) {
            break;
        }
    }
    // The baseline has not run as often as `runs` says, so its count is a lower bound.
    Some(trials).filter(|trials| trials.baseline > 0)
}

#[test]
fn trials_end_as_soon_as_they_have_decided() {
    assert_eq!(trials(|_| true, |_| false), Some(Trials { runs: 6, tested: 6, baseline: 0 }));
    assert_eq!(trials(|shift| shift > 2, |_| false), Some(Trials { runs: 9, tested: 7, baseline: 0 }));
    assert!(trials(|_| true, |shift| shift == 1).is_some_and(chance::fails_more_often));
    assert!(trials(|_| true, |_| true).is_some_and(|it| !chance::fails_more_often(it)));

    let rarely = |shift| {
        assert!(shift <= 5);
        false
    };
    assert_eq!(trials(rarely, |_| unreachable!("the baseline cannot change the decision")), None);
}
