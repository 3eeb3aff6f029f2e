//! Adapts the checks to partial observations, such as those of real hosts or of whole Kafka.

use faultline_invariants::{Family, Invariant, InvariantChecker, InvariantReport, Outcome, Source, Visibility};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::expect::{Expect, Gauge, Measure, Severity, Total};
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::schedule::Schedule;
use faultline_types::guest::Report;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::kraft::voters::{Directory, Voters};
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

use super::checker::CheckResults;
use super::expectations::Met;
use super::mirrors::MirrorRunChecker;

/// The observations of a run on whole Kafka, apart from those that `observe_from_outside` excludes.
pub const WHOLE_KAFKA: Visibility = Visibility::all().difference(Visibility::WORKERS);

/// The most that the observers of real hosts can see.
pub const REAL_HOSTS: Visibility = WHOLE_KAFKA.difference(Visibility::REPLICAS).difference(Visibility::GROUPS);

/// Returns the observation that a part of the servers' files or traffic is in an unknown format. The released
/// observations have no variant for that.
pub fn unreadable(source: Source) -> Observation {
    Observation::Guest { report: Box::new(Report::Count { name: source.reason().into() }) }
}

/// Returns the source in an observation from [`unreadable`].
pub(super) fn unreadable_source(what: &Observation) -> Option<Source> {
    let Observation::Guest { report } = what else { return None };
    let Report::Count { name } = &**report else { return None };
    Source::ALL.into_iter().find(|source| source.reason() == &**name)
}

/// Returns the partitions whose replicas the invariants of the current cluster check.
pub fn checked_partitions(scenario: &Scenario, deployment: &Deployment) -> Vec<TopicPartition> {
    let config = super::checker::checker_config(scenario, deployment, Instant::ZERO);
    config.partitions.iter().map(|info| info.partition).collect()
}

/// Returns the checkers of all mirrors, for a run that does not show the events inside their workers.
pub fn mirror_checkers(scenario: &Scenario, deployment: &Deployment, start: Instant) -> Vec<MirrorRunChecker> {
    let mirrors = MirrorRunChecker::all(scenario, deployment, start).into_iter().zip(&scenario.mirrors);
    let checkers = mirrors.map(|(checker, mirror)| {
        let producers = scenario.seen_from(mirror.from).workload.producers;
        checker.without_workers(producers.iter().all(|producer| producer.config.enable_idempotence))
    });
    checkers.collect()
}

/// Returns why the logs of a run on whole Kafka could not be read, if so.
pub fn unreadable_logs(scenario: &Scenario, results: &CheckResults) -> Option<&'static str> {
    whole_kafka(&scenario.cluster.kafka)?;
    match results.reports.iter().find(|report| report.law == Invariant::AckStable)?.outcome {
        Outcome::NotJudged(why) if Source::ALL.iter().any(|source| source.reason() == why) => Some(why),
        _ => None,
    }
}

/// Returns whether a run on whole Kafka may have lost records that its logs do not show as lost. They could not be
/// read, or clients missed a record that it has, as when Kafka has aborted a committed transaction.
pub fn may_hide_loss(scenario: &Scenario, results: &CheckResults) -> bool {
    let hides = |report: &InvariantReport| {
        matches!(
            (report.law, &report.outcome),
            (Invariant::AckStable, Outcome::NotJudged(_)) | (Invariant::LostWrite, Outcome::Broken(_))
        )
    };
    whole_kafka(&scenario.cluster.kafka).is_some() && results.reports.iter().any(hides)
}

/// Makes a checker infer the voters of the current cluster's metadata quorum from the operator's changes.
pub(super) fn infer_voters(checker: &mut InvariantChecker, scenario: &Scenario) {
    let Some(quorum) = scenario.cluster.kafka.kraft_quorum() else { return };
    let first = match &quorum.initial {
        Some(initial) => Voters::new(initial.iter().copied(), Directory::FIRST),
        None => Voters::new(quorum.controllers.iter().map(|controller| controller.id), Directory::FIRST),
    };
    faultline_invariants::infer_voters(checker, first, quorum.initial.is_some());
}

/// The corrections that one cluster's results need because its observations are partial.
#[derive(Clone, Debug)]
pub struct Corrections {
    /// Invariants about components that the cluster does not have.
    absent: Vec<Invariant>,
    expect: Expect,
    visibility: Visibility,
    is_whole: bool,
}

impl Corrections {
    /// Creates the corrections for the current cluster of `scenario`.
    pub fn new(scenario: &Scenario, schedule: &Schedule, visibility: Visibility) -> Self {
        let is_whole = whole_kafka(&scenario.cluster.kafka).is_some();
        Self { absent: absent(scenario, schedule), expect: scenario.expect.clone(), visibility, is_whole }
    }

    /// Withdraws the expectations on values that were not observed, which would always read 0 or 1. An invariant that
    /// does not apply no longer counts as unchecked.
    pub fn apply(&self, results: &mut CheckResults) {
        withdraw_unobserved(&mut results.expectations, &self.expect, |measure| {
            is_observed(measure, self.visibility, self.is_whole)
        });
        for report in &mut results.reports {
            if matches!(report.outcome, Outcome::NotJudged(_)) && self.absent.contains(&report.law) {
                (report.outcome, report.judged) = (Outcome::NotExercised, 0);
            }
        }
    }
}

fn is_observed(measure: Measure, visibility: Visibility, is_whole: bool) -> bool {
    let is_hidden = matches!(
        measure,
        Measure::Total(Total::GroupRebalances | Total::MembersExpired) | Measure::Gauge(Gauge::Metric(_))
    );
    visibility.intersects(sources(measure)) && !(is_whole && is_hidden)
}

/// Checks before a run that observations of this kind can decide all critical expectations.
///
/// # Errors
/// They cannot. The text names the expectations, and what to do.
pub fn check_observable(scenario: &Scenario, visibility: Visibility) -> Result<(), String> {
    let is_whole = whole_kafka(&scenario.cluster.kafka).is_some();
    let mut hidden = Vec::new();
    for id in scenario.cluster_ids() {
        let mut expect = scenario.seen_from(id).expect;
        if expect.accept.has("unobservable") {
            continue;
        }
        expect.checks.retain(|check| check.severity == Severity::Critical);
        let totals = expect.totals.iter().map(|(total, _)| Measure::Total(*total));
        let checks = expect.checks.iter().map(|check| check.what);
        for measure in expect.gauges().map(Measure::Gauge).chain(totals).chain(checks) {
            if !is_observed(measure, visibility, is_whole) && !hidden.contains(&measure.word()) {
                hidden.push(measure.word());
            }
        }
    }

    if hidden.is_empty() {
        return Ok(());
    }
    let backend = if is_whole { "whole Kafka does" } else { "real hosts do" };
    Err(format!(
        "CANNOT JUDGE  `{}` has expectations on what {backend} not show: {}. Check them on the models. For this run, \
         remove them, or add `expect: {{accept: [unobservable]}}` to the scenario or to a file with it as its `base`.",
        scenario.name,
        hidden.join(", ")
    ))
}

/// Returns the invariants that do not apply to a cluster, so that they do not count as unchecked.
fn absent(scenario: &Scenario, schedule: &Schedule) -> Vec<Invariant> {
    let has_steps = schedule.faults.iter().any(|timed| timed.fault.operation().is_some());
    let is_kraft = scenario.cluster.kafka.is_kraft();
    let applies = |invariant| match (Family::of(invariant), invariant) {
        (Family::ZooKeeper, _) | (_, Invariant::ZkQuorum) => !is_kraft,
        (Family::Quorum, _) => is_kraft,
        (Family::Mirrors, _) => !scenario.mirrors.is_empty(),
        (Family::Groups, _) => !scenario.workload.groups().is_empty(),
        (Family::Transactions, _) | (_, Invariant::TxnResolved) => scenario.workload.has_transactions(),
        (Family::Operations, _) | (_, Invariant::ReassignmentDone | Invariant::DeletionDone) => has_steps,
        _ => true,
    };
    Invariant::ALL.iter().copied().filter(|invariant| !applies(*invariant)).collect()
}

/// Returns the kinds of observation of which a measure needs at least one.
fn sources(measure: Measure) -> Visibility {
    match measure {
        Measure::Gauge(Gauge::Controllers) => Visibility::BROKERS | Visibility::METADATA_LOG,
        Measure::Gauge(Gauge::ZooKeeperLeaders | Gauge::ZooKeeperServing)
        | Measure::Total(Total::QuorumLosses | Total::ZooKeeperElections) => Visibility::ROLES,
        Measure::Total(Total::Truncations | Total::LossyRestarts | Total::ReplicationLag) => Visibility::REPLICAS,
        Measure::Total(Total::GroupRebalances | Total::MembersExpired) => Visibility::GROUPS,
        _ => Visibility::all(),
    }
}

/// Marks the results of such expectations as unknown. A critical one leaves the run without a verdict.
fn withdraw_unobserved(results: &mut [Met], expect: &Expect, is_observed: impl Fn(Measure) -> bool) {
    let gauges = expect.gauges().map(Measure::Gauge);
    let all = Vec::from_iter(gauges.chain(expect.totals.iter().map(|(total, _)| Measure::Total(*total))));
    for met in results {
        let measure = match met.check {
            Some(index) => expect.checks.get(index).map(|check| check.what),
            None => all.iter().copied().find(|it| met.name.split_once('.').is_some_and(|(_, key)| key == it.word())),
        };
        if measure.is_some_and(|measure| !is_observed(measure)) {
            met.what = format!("{}; not observed", met.expected);
            (met.met, met.known, met.is_observable) = (false, false, false);
        }
    }
}
