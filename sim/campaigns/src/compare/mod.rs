//! Paired comparison of scenarios that run with the same seeds: mean differences and their confidence intervals.

#[cfg(feature = "cli")]
pub mod page;
#[cfg(feature = "cli")]
pub mod results;
#[cfg(feature = "cli")]
pub mod text;

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::impact::TransactionCounts;
use faultline_report::plan::Plan;
use faultline_report::rerun::allowance;
use faultline_report::result::RunResult;
use faultline_report::result::answer::Metrics;
use faultline_report::result::gates::Gates;
use faultline_report::result::guest_metrics::{Field, GuestMetrics};
use faultline_report::result::scorecard::Scorecard;
use faultline_scenario::Scenario;
use faultline_scenario::expect::Unit;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;
use serde::Serialize;

/// Number of bootstrap resamples.
const ROUNDS: u64 = 2_000;
/// Fewest seeds for which a confidence interval is meaningful.
pub const MIN_SEEDS: usize = 5;

/// A compared quantity.
struct Metric {
    id: &'static str,
    label: &'static str,
    /// Value of the JSON field `metric`. Scripts match on it, so it must not be reworded.
    metric: &'static str,
    value: fn(&RunResult, &CheckResults) -> f64,
}

const fn metric(id: &'static str, label: &'static str, value: fn(&RunResult, &CheckResults) -> f64) -> Metric {
    Metric { id, label, metric: label, value }
}

impl Metric {
    const fn in_json(self, metric: &'static str) -> Self {
        Self { metric, ..self }
    }
}

/// The metrics, in the order of the table.
const METRICS: [Metric; 25] = [
    metric("write_outage", "write outage (s)", |run, _| seconds(run.impact.write_outage())),
    metric("write_outage_outside", "write outage outside the failed site (s)", |run, _| {
        seconds(faultline_report::result::harm(run).outside.map_or(Span::ZERO, |outside| outside.length))
    }),
    metric("read_outage", "read outage (s)", |run, _| seconds(run.impact.read_outage())),
    metric("lost_records", "acknowledged records lost", |run, _| run.impact.lost_records() as f64)
        .in_json("records acknowledged and lost"),
    metric("failed_sends", "failed sends", |run, _| run.impact.failed_sends() as f64),
    metric("indeterminate_sends", "indeterminate sends", |run, _| run.impact.indeterminate_sends.count() as f64)
        .in_json("records of unknown fate"),
    metric("duplicates", "duplicate records", |run, _| run.impact.duplicates as f64),
    metric("skipped_records", "records skipped by consumers", |run, _| run.impact.skipped_records() as f64),
    metric("consumer_delay", "consumer delay (s)", |run, _| seconds(run.impact.consumer_delay())),
    metric("unavailability", "records not acknowledged within 1 s (%)", |run, _| {
        run.impact.availability_ppm.map_or(0.0, |ppm| 100.0 - ppm as f64 / 10_000.0)
    }),
    metric("total_outage", "all writes stalled (s)", |run, _| seconds(run.impact.summary.longest_outage))
        .in_json("no write acknowledged (s)"),
    metric("partition_outage", "one partition stalled for all producers (s)", |run, _| {
        seconds(run.impact.summary.longest_gap)
    })
    .in_json("the worst partition takes no writes (s)"),
    metric("no_controller", "no active controller (s)", |run, _| seconds(run.impact.no_controller)),
    metric("split_brain", "split brain (s)", |run, _| seconds(run.impact.split_brain))
        .in_json("several active controllers (s)"),
    metric("controller_elections", "controller elections", |run, _| {
        run.impact.summary.counts.controller_elections as f64
    })
    .in_json("controllers elected"),
    metric("leader_changes", "partition leader changes", |run, _| run.impact.summary.counts.leader_changes as f64)
        .in_json("partitions given another leader"),
    metric("sessions_expired", "broker sessions expired", |run, _| run.impact.summary.counts.sessions_expired as f64)
        .in_json("brokers taken for dead"),
    metric("not_recovered", "did not recover (share of runs)", |run, _| f64::from(u8::from(run.recovery.is_none()))),
    metric("violated", "violated an invariant (share of runs)", |_, results| {
        f64::from(u8::from(results.violations().next().is_some()))
    })
    .in_json("broke a law (share of runs)"),
    metric("reread_records", "records re-read by consumers", |run, _| run.impact.reread_records as f64),
    metric("lso_stall", "last stable offset stalled (s)", |run, _| {
        seconds(run.impact.transactions.longest_lso_stall())
    }),
    metric("committed_transactions", "transactions committed", |run, _| transactions(run).committed as f64),
    metric("aborted_transactions", "transactions aborted unintentionally", |run, _| transactions(run).aborted as f64),
    metric("unknown_transactions", "transactions with unknown outcome", |run, _| transactions(run).unknown as f64),
    metric("fatal_errors", "fatal producer errors", |run, _| run.impact.transactions.fatal_errors.len() as f64),
];

/// The metrics that also apply without a cluster.
const GENERAL: [&str; 2] = ["not_recovered", "violated"];

/// The value of each metric in one run, and the metrics of its guests.
#[derive(Clone, Debug, PartialEq)]
pub struct Numbers([f64; METRICS.len()], Option<GuestMetrics>);

/// Comparison of one metric between two scenarios.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename = "difference")]
pub struct Difference {
    /// Stable identifier, such as `write_outage`.
    pub id: &'static str,
    /// Stable name with its unit, for scripts.
    pub metric: &'static str,
    /// Display name with its unit.
    #[serde(skip)]
    pub label: &'static str,
    /// The guests' metric that `id` is a statistic of; `None` for a built-in metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guest_metric: Option<String>,
    /// Mean of the first scenario.
    pub first: f64,
    /// Mean of the second scenario.
    pub second: f64,
    /// Mean of `second - first` over the seeds.
    pub more: f64,
    /// 95 % confidence interval of the mean difference (`more`). Valid only if [`Difference::has_interval`] is true.
    pub interval: (f64, f64),
    /// Number of seeds that ran on both scenarios.
    pub seeds: usize,
}

fn transactions(run: &RunResult) -> TransactionCounts {
    run.impact.transactions.total().unwrap_or_default()
}

fn seconds(span: Span) -> f64 {
    span.as_ns() as f64 / 1e9
}

impl Numbers {
    /// Runs the scenario to its end with this seed, continuing after violations.
    pub fn of(scenario: &Scenario, seed: u64) -> Self {
        Self::with_metrics(scenario, seed).0
    }

    /// Runs the scenario as [`Numbers::of`] does, and also returns its status and causes.
    pub fn with_metrics(scenario: &Scenario, seed: u64) -> (Self, Metrics) {
        let (numbers, card) = measure(scenario, seed, &Gates::default());
        (numbers, card.metrics)
    }
}

/// Like [`Numbers::with_metrics`], with all metrics of the run under the gates.
pub fn measure(scenario: &Scenario, seed: u64, gates: &Gates) -> (Numbers, Scorecard) {
    let plan = Plan::new(scenario.clone(), seed.into());
    let (mut finished, mut result) = RunResult::of_run(plan.begin().beyond_violations());
    allowance::enforce(&plan, &mut finished, &mut result, gates);
    let metrics = result.scorecard();
    let value = |metric: Metric| match metrics.has_cluster() || GENERAL.contains(&metric.id) {
        true => (metric.value)(&result, &finished.judgement),
        false => 0.0,
    };
    (Numbers(METRICS.map(value), metrics.guests.clone()), metrics)
}

impl Difference {
    /// Returns the heading of its row in a table.
    pub fn title(&self) -> String {
        self.guest_metric.as_ref().map_or_else(|| self.label.to_owned(), |metric| format!("{metric} {}", self.label))
    }

    /// Returns whether enough seeds ran for a confidence interval.
    pub fn has_interval(&self) -> bool {
        self.seeds >= MIN_SEEDS
    }

    /// Returns whether there is a confidence interval and it excludes 0.
    pub fn is_sure(&self) -> bool {
        self.has_interval() && (self.interval.0 > 0.0 || self.interval.1 < 0.0)
    }
}

/// Compares pairs of runs; both runs of a pair have the same seed. Metrics that are 0 in every run are left out.
pub fn differences(pairs: &[(Numbers, Numbers)]) -> Vec<Difference> {
    let of = |index: usize| {
        let values: Vec<(f64, f64)> = pairs.iter().map(|(first, second)| (first.0[index], second.0[index])).collect();
        let Metric { id, label, metric, .. } = METRICS[index];
        Some(Difference { metric, ..difference(id, label, index, &values)? })
    };
    let guests = pairs.iter().flat_map(|(first, second)| first.1.iter().chain(&second.1));
    let of_guests = GuestMetrics::main_fields(guests)
        .into_iter()
        .filter_map(|(metric, field)| guest_difference(pairs, metric, field));
    of_guests.chain((0..METRICS.len()).filter_map(of)).collect()
}

/// Compares a statistic of a guests' metric, over the seeds in which both runs measured it.
fn guest_difference(pairs: &[(Numbers, Numbers)], metric: &str, field: Field) -> Option<Difference> {
    let (id, label) = match field {
        Field::Count => ("guest_count", "count"),
        Field::Failures => ("guest_failures", "failures"),
        Field::SuccessPpm => ("guest_success", "success (%)"),
        Field::OutageNs => ("guest_outage", "outage (s)"),
        Field::P50Ns => ("guest_p50", "p50 (ms)"),
        Field::P99Ns => ("guest_p99", "p99 (ms)"),
        Field::MaxNs => ("guest_max", "max (ms)"),
        Field::Lowest => ("guest_lowest", "lowest value"),
        Field::Highest => ("guest_highest", "highest value"),
    };
    let per_unit = match field.unit() {
        Unit::Count => 1.0,
        Unit::Share => 1e4,
        Unit::Span if field == Field::OutageNs => 1e9,
        Unit::Span => 1e6,
    };
    let value = |run: &Numbers| Some(run.1.as_ref()?.value(metric, field)? as f64 / per_unit);
    let values: Vec<(f64, f64)> = pairs.iter().filter_map(|(first, second)| value(first).zip(value(second))).collect();
    let difference = difference(id, label, METRICS.len() + field as usize, &values)?;
    Some(Difference { guest_metric: Some(metric.to_owned()), ..difference })
}

/// Compares paired values; `None` if all are 0. `index` selects the random stream for resampling.
fn difference(id: &'static str, label: &'static str, index: usize, values: &[(f64, f64)]) -> Option<Difference> {
    if values.iter().all(|pair| *pair == (0.0, 0.0)) {
        return None;
    }
    let mean = |values: &mut dyn Iterator<Item = f64>, count: usize| values.sum::<f64>() / count.max(1) as f64;
    let more: Vec<f64> = values.iter().map(|(first, second)| second - first).collect();
    // Percentile bootstrap over the paired differences.
    let mut random = Random::new(ROUNDS, Purpose::Resampling, index as u64);
    let mut means: Vec<f64> =
        (0..ROUNDS).map(|_| mean(&mut more.iter().map(|_| *random.pick(&more)), more.len())).collect();
    means.sort_by(f64::total_cmp);
    let at = |share: f64| means[((means.len() - 1) as f64 * share).round() as usize];
    Some(Difference {
        id,
        metric: label,
        label,
        guest_metric: None,
        seeds: values.len(),
        first: mean(&mut values.iter().map(|(first, _)| *first), values.len()),
        second: mean(&mut values.iter().map(|(_, second)| *second), values.len()),
        more: mean(&mut more.iter().copied(), more.len()),
        interval: (at(0.025), at(0.975)),
    })
}

#[test]
fn a_difference_is_sure_if_it_is_there_with_nearly_every_seed() {
    let pair = |first: f64, second: f64| {
        let numbers = |value| Numbers(std::array::from_fn(|index| if index == 0 { value } else { 0.0 }), None);
        (numbers(first), numbers(second))
    };
    let of = |more: fn(u32) -> f64| -> Difference {
        let pairs: Vec<_> = (0..40).map(|seed| pair(10.0, 10.0 + more(seed))).collect();
        let [found] = differences(&pairs).try_into().expect("what is always 0 is left out");
        found
    };
    let longer = of(|seed| 2.0 + f64::from(seed % 3));
    assert!(longer.is_sure() && longer.interval.0 > 2.5 && longer.interval.1 < 3.5, "{longer:?}");
    assert_eq!((longer.first, longer.metric), (10.0, "write outage (s)"));
    let chance = of(|seed| if seed % 2 == 0 { 3.0 } else { -3.0 });
    assert!(!chance.is_sure() && chance.more == 0.0, "{chance:?}");
    let [few] = differences(&vec![pair(10.0, 12.0); MIN_SEEDS - 1]).try_into().expect("one metric is not 0");
    assert!(!few.has_interval() && !few.is_sure(), "{few:?}");
}
