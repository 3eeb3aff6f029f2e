//! A runner that also measures the impact on clients, and the distribution of that impact over a campaign.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_analysis::checks::losses::Losses;
use faultline_analysis::impact::{Recorder, describe_faults, stop_diagnosing};
use faultline_engine::kernel::Observer;
use faultline_engine::kernel::waits::Tee;
use faultline_record::record::Checkpoint;
use faultline_report::result::RunResult;
use faultline_report::result::answer::{Metrics, NamedCause};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::Case;
use faultline_types::observation::Observed;
use faultline_types::time::Instant;
use faultline_types::waits::Inspector;
use serde::Serialize;

use super::case::{Damage, Measurement, Runner};

/// Adds a [`Measurement`] to the results of another runner.
#[derive(Clone, Copy, Debug)]
pub struct Measured<R> {
    /// The runner.
    pub inner: R,
    /// Whether to measure the impact on clients with its causes. Otherwise only losses and recovery are
    /// counted, which is much faster.
    pub diagnoses: bool,
}

impl<R: Runner> Runner for Measured<R> {
    /// The inner runner's warmed-up configuration, with a meter that has observed the warm-up.
    type World = (R::World, Meter);

    fn start_up(&self, scenario: &Arc<Scenario>, seed: u64, watcher: &mut impl Observer) -> Self::World {
        let mut meter = Meter::new(scenario, self.diagnoses);
        let warmed_up = self.inner.start_up(scenario, seed, &mut |seen: &Observed| {
            meter.observe(seen);
            watcher.observe(seen);
        });
        (warmed_up, meter)
    }

    fn run(
        &self,
        (warmed_up, _): &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        self.inner.run(warmed_up, case, watcher, on_checkpoint)
    }

    fn run_measured(
        &self,
        warmed_up: &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, Option<Metrics>) {
        let (finished, measurement) = self.run_scored(warmed_up, case, watcher, on_checkpoint);
        (finished, measurement.impact().map(|card| card.metrics))
    }

    fn run_scored(
        &self,
        (warmed_up, meter): &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> (Finished, Measurement) {
        let mut resumed =
            Resumed { meter: meter.clone(), scenario: &case.scenario, diagnoses: self.diagnoses, is_first: true };
        let finished = self.inner.run(warmed_up, case, &mut Tee(&mut resumed, watcher), on_checkpoint);

        let measurement = match resumed.meter {
            Meter::Losses(losses) => {
                let never_recovered = finished.judgement.recovery.is_none() && !finished.judgement.ended_early;
                Measurement::Counted(Damage { lost_records: losses.count(), never_recovered })
            }
            Meter::Impact(mut recorder) => {
                describe_faults(&mut recorder, &case.schedule);
                let mut card = RunResult::new(&case.scenario, &finished, *recorder).scorecard();
                if !self.diagnoses {
                    card.metrics.causes.clear();
                }
                Measurement::Impact(Box::new(card))
            }
        };
        (finished, measurement)
    }
}

/// The observer that takes the figures of a run.
#[derive(Clone, Debug)]
pub enum Meter {
    /// Counts only the lost records.
    Losses(Box<Losses>),
    /// Measures the impact on clients.
    Impact(Box<Recorder>),
}

impl Meter {
    fn new(scenario: &Scenario, diagnoses: bool) -> Self {
        // Only a recorder follows records through mirrors, and knows which cluster a failover has abandoned.
        if !diagnoses && scenario.others.is_empty() {
            return Self::Losses(Box::default());
        }
        let mut recorder = Box::new(Recorder::new(scenario));
        if !diagnoses {
            stop_diagnosing(&mut recorder);
        }
        Self::Impact(recorder)
    }

    fn observe(&mut self, seen: &Observed) {
        match self {
            Self::Losses(losses) => _ = losses.observe(seen),
            Self::Impact(recorder) => recorder.observe(seen),
        }
    }
}

/// A meter that has observed the warm-up.
struct Resumed<'a> {
    meter: Meter,
    scenario: &'a Scenario,
    diagnoses: bool,
    is_first: bool,
}

impl Observer for Resumed<'_> {
    fn observe(&mut self, seen: &Observed) {
        // If the warm-up failed, the case runs again from the start, so the meter must start afresh too.
        if self.is_first {
            self.is_first = false;
            if seen.at < Instant::ZERO + self.scenario.phases.warm_up {
                self.meter = Meter::new(self.scenario, self.diagnoses);
            }
        }
        self.meter.observe(seen);
    }

    fn inspector(&mut self) -> Option<&mut dyn Inspector> {
        match &mut self.meter {
            Meter::Impact(recorder) if self.diagnoses => Some(&mut **recorder),
            _ => None,
        }
    }
}

/// Minimum, median and maximum of one metric over several runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Spread {
    /// The lowest value.
    pub min: u64,
    /// The median; for an even number of runs, the higher of the two middle values.
    pub median: u64,
    /// The highest value.
    pub max: u64,
    /// The smallest seed with the worst value.
    pub worst_seed: u64,
}

impl Spread {
    /// Computes the spread of `(seed, value)` pairs in ascending seed order; `None` if there are none.
    pub fn of(values: impl IntoIterator<Item = (u64, u64)>, higher_is_worse: bool) -> Option<Self> {
        let mut values: Vec<(u64, u64)> = values.into_iter().collect();
        values.sort_by_key(|(_, value)| *value);
        let min = values.first()?.1;
        let median = values[values.len() / 2].1;
        let max = values.last()?.1;
        let worst = if higher_is_worse { max } else { min };
        let (worst_seed, _) = *values.iter().find(|(_, value)| *value == worst)?;
        Some(Self { min, median, max, worst_seed })
    }
}

/// Returns each kind of cause, most common first, with the number of runs that have it and its text in the first such
/// run.
pub fn causes<'a>(runs: impl IntoIterator<Item = &'a Metrics>) -> Vec<(&'a str, u64, &'a str)> {
    count_causes(runs.into_iter().map(|run| &run.causes[..]))
}

/// Like [`causes`], for the causes of each run.
pub fn count_causes<'a>(runs: impl IntoIterator<Item = &'a [NamedCause]>) -> Vec<(&'a str, u64, &'a str)> {
    let mut kinds: Vec<(&str, u64, &str)> = Vec::new();
    for run in runs {
        let distinct: BTreeMap<&str, usize> =
            run.iter().enumerate().rev().map(|(index, it)| (&*it.id, index)).collect();
        for (_, cause) in run.iter().enumerate().filter(|(index, it)| distinct[&*it.id] == *index) {
            match kinds.iter_mut().find(|(id, ..)| *id == cause.id) {
                Some((_, runs, _)) => *runs += 1,
                None => kinds.push((&cause.id, 1, &cause.text)),
            }
        }
    }
    kinds.sort_by_key(|(_, runs, _)| std::cmp::Reverse(*runs));
    kinds
}

#[test]
fn the_worst_seed_is_the_smallest_one_with_the_worst_value() {
    let values = [(3, 10), (4, 70), (5, 70), (6, 20), (7, 10)];
    assert_eq!(Spread::of(values, true), Some(Spread { min: 10, median: 20, max: 70, worst_seed: 4 }));
    assert_eq!(Spread::of(values, false).map(|spread| spread.worst_seed), Some(3));
    assert_eq!(Spread::of([], true), None);
}
