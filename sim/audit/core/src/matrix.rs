//! The results of a cluster's sample under the standard failures, joined with its analysis.

use std::collections::BTreeMap;

use faultline_report::result::Finding;
use faultline_report::result::answer::NamedCause;
use faultline_report::result::scorecard::{MoreMetrics, Scorecard};
use faultline_scenario::Scenario;
use faultline_types::time::Span;
use serde::Serialize;

use super::analysis::{Analysis, Problem, Weakness};
use super::classes::Loss;
use super::failure::{Failure, Kind};
use super::sample::Sample;
use super::subject::Subject;
use super::{Audit, Interrupted, Outcome, attribute, roles, trial};

/// The results of several failures, with the details that the released [`Outcome`] has no fields for.
#[derive(Clone, Debug, Default)]
pub struct Matrix {
    /// One outcome per failure. The other fields have the same order.
    pub outcomes: Vec<Outcome>,
    /// The worst further metrics.
    pub more: Vec<MoreMetrics>,
    /// The figures and the findings of each seed.
    pub runs: Vec<Vec<(Scorecard, Vec<Finding>)>>,
    /// The longest time for which a reader got nothing from a partition.
    pub without_deliveries: Vec<Span>,
    /// The loss that the failure amounts to.
    pub losses: Vec<Option<Loss>>,
    /// The worst result of each simulated class, by its index.
    pub classes: Vec<BTreeMap<usize, Measured>>,
}

/// The result of a partition in one run. A worse one compares greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Measured {
    /// Whether its writes stalled until the failure ended.
    pub is_blocked: bool,
    /// Number of acknowledged records lost.
    pub lost_records: u64,
    /// The longest stall of a producer outside an isolated site.
    pub write_outage_ns: Span,
    /// The run's seed.
    pub seed: u64,
}

impl Matrix {
    /// Runs every standard failure of a cluster.
    ///
    /// # Errors
    /// The executor was interrupted.
    pub fn of(audit: &Audit<'_>, subject: &Subject, analysis: &Analysis) -> Result<Self, Interrupted> {
        let sample = Sample::of(subject, analysis);
        let failures = sample.failures(subject, audit.goal);
        let loses_site = |failure: &&Failure| matches!(failure.kind, Kind::SiteLost | Kind::SiteIsolated);
        let worst = failures
            .iter()
            .find(loses_site)
            .map(|failure| roles::worst_seeds(&failure.scenario, audit.seeds.clone()))
            .unwrap_or_default();
        let seeds = |failure: &Failure| {
            let mut seeds = Vec::from_iter(audit.seeds.clone());
            if loses_site(&failure)
                && let Some(site) = failure.failed_site()
            {
                seeds.extend(worst.get(&site));
            }
            seeds
        };
        let mut matrix = Self::run(audit, &sample, &failures, &seeds)?;

        for (outcome, failure) in matrix.outcomes.iter_mut().zip(&failures) {
            if outcome.is_violated {
                attribute(outcome, failure, &[]);
            }
            translate(outcome, &sample);

            // The one simulated one-way cut stands for that of every site.
            let stands_for = |weakness: &Weakness| {
                failure.kind == Kind::OneWayCut && weakness.losses.iter().any(|loss| *loss != Loss::Broker)
            };
            // A run can miss a race, and shows neither today's outages nor a client's restart.
            for weakness in analysis.misses().filter(|weakness| weakness.applies_to(failure) || stands_for(weakness)) {
                if outcome.meets_goal == Some(true) {
                    outcome.meets_goal = Some(false);
                    outcome
                        .causes
                        .insert(0, NamedCause { id: weakness.problem.id().to_owned(), text: weakness.text() });
                }
            }
        }
        Ok(matrix)
    }

    pub(super) fn run(
        audit: &Audit<'_>,
        sample: &Sample,
        failures: &[Failure],
        seeds: &dyn Fn(&Failure) -> Vec<u64>,
    ) -> Result<Self, Interrupted> {
        let mut runs = Vec::new();
        for (row, failure) in failures.iter().enumerate() {
            runs.extend(seeds(failure).into_iter().map(|seed| (row, seed)));
        }
        let task = |index: u64| {
            let (row, seed) = runs[index as usize];
            trial(&failures[row], seed)
        };
        let all = (audit.executor)(runs.len() as u64, &task)?;

        let mut matrix = Self::default();
        let mut rest = &all[..];
        for (failure, own) in failures.iter().zip(runs.chunk_by(|a, b| a.0 == b.0)) {
            let trials = rest.split_off(..own.len()).expect("the executor returns one result per task");
            let mut classes = BTreeMap::new();
            for (partition, class) in &sample.classes {
                let worst = classes.entry(*class).or_insert(Measured { seed: trials[0].seed, ..Measured::default() });
                *worst =
                    trials.iter().filter_map(|trial| trial.partitions.get(partition).copied()).fold(*worst, Ord::max);
            }
            matrix.outcomes.push(audit.outcome(failure, trials));
            matrix.more.push(MoreMetrics::worst(trials.iter().map(|trial| &trial.metrics.more)));
            matrix
                .without_deliveries
                .push(trials.iter().map(|trial| trial.without_deliveries).max().unwrap_or_default());
            matrix.runs.push(trials.iter().map(|trial| (trial.metrics.clone(), trial.findings.clone())).collect());
            matrix.losses.push(Loss::of(failure));
            matrix.classes.push(classes);
        }
        Ok(matrix)
    }

    /// Returns the worst result of a class when a site loses power or a broker is killed; `None` if it did not run.
    pub fn measured(&self, class: usize, loss: Loss) -> Option<Measured> {
        let is_outright = |row: &usize| matches!(self.outcomes[*row].kind, Kind::SiteLost | Kind::BrokerKilled);
        let rows = (0..self.outcomes.len()).filter(is_outright).filter(|row| self.losses[*row] == Some(loss));
        rows.filter_map(|row| self.classes[row].get(&class).copied()).max()
    }

    /// Returns a failure and a seed whose run shows a weakness, if there is one.
    pub fn witness(&self, weakness: &Weakness) -> Option<(&Outcome, u64)> {
        let shows = |(class, measured): &(&usize, &Measured)| match weakness.problem {
            Problem::NoQuorum | Problem::ZooKeeperConnect => measured.is_blocked,
            _ if !weakness.affected.classes.contains(class) => false,
            Problem::Offline => measured.is_blocked || measured.lost_records > 0,
            Problem::BelowMinIsr => measured.is_blocked,
            Problem::WeakAcks => measured.lost_records > 0,
            _ => false,
        };

        let mut rows = (0..self.outcomes.len())
            .filter(|row| self.losses[*row].is_some_and(|loss| weakness.losses.contains(&loss)));
        rows.find_map(|row| Some((&self.outcomes[row], self.classes[row].iter().find(shows)?.1.seed)))
    }
}

/// Runs the failures that the goal covers, after `prepare` has changed each scenario. The inner error is that of `prepare`.
///
/// # Errors
/// The executor was interrupted.
pub fn rerun_goal(
    audit: &Audit<'_>,
    subject: &Subject,
    analysis: &Analysis,
    prepare: &dyn Fn(&mut Scenario) -> Result<(), String>,
) -> Result<Result<Matrix, String>, Interrupted> {
    let sample = Sample::of(subject, analysis);
    let mut failures = sample.failures(subject, audit.goal);
    failures.retain(|failure| audit.goal.survive.contains(&failure.kind));
    if let Err(why) = failures.iter_mut().try_for_each(|failure| prepare(&mut failure.scenario)) {
        return Ok(Err(why));
    }

    let mut matrix = Matrix::run(audit, &sample, &failures, &|_| audit.seeds.clone().collect())?;
    for outcome in &mut matrix.outcomes {
        translate(outcome, &sample);
    }
    Ok(Ok(matrix))
}

/// Replaces the sample's names in an outcome with those of the cluster.
fn translate(outcome: &mut Outcome, sample: &Sample) {
    for text in outcome.causes.iter_mut().map(|cause| &mut cause.text).chain([&mut outcome.headline]) {
        *text = sample.translate(text);
    }
}
