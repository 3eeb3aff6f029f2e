//! Finds the weaknesses of a Kafka cluster, and tests the changes that remove them.
//!
//! The audit checks every partition against the standard failures, and searches the smallest changes that meet a
//! [`Goal`]:
//!
//! 1. [`analysis`] groups the partitions into [`classes`], and finds their weaknesses without a simulation.
//! 2. [`sample`] builds a scenario of their representatives. Its runs through each [`failure`] make the [`Matrix`].
//! 3. [`search`] simulates the changes that `repair` derives from the weaknesses, and `tuning` from the runs.
//!
//! Other modules answer related questions:
//!
//! - [`advice`] finds the fixes for a single run that did not pass.
//! - [`capacity`] checks whether the cluster can carry its load after a failure.
//! - [`dr`] evaluates disaster recovery between clusters.
//! - [`emergency`] finds the steps that restore writes during a failure.
//! - [`maintenance`] checks a planned stop against the cluster's current state.
//! - [`migration`] checks a migration from ZooKeeper to KRaft.
//! - [`unread`] handles the settings that an import could not read.
//!
//! The crate does not depend on the importers. `faultline_audit` renders the audit's reports.

pub mod advice;
pub mod analysis;
mod apply;
pub mod capacity;
pub mod change;
pub mod classes;
pub mod dr;
pub mod emergency;
pub mod failure;
pub mod layout;
pub mod maintenance;
mod matrix;
pub mod migration;
mod observers;
mod placement;
pub mod platform;
mod repair;
mod roles;
mod runbook;
pub mod sample;
pub mod search;
pub(crate) mod servers;
pub mod subject;
pub mod tools;
mod topic_fills;
mod topics;
mod tuning;
pub mod unplannable;
pub mod unread;

use std::collections::BTreeMap;
use std::ops::Range;

use faultline_analysis::impact::{Impact, STALL, Symptom, WriteStall};
use faultline_analysis::timeline::phases::Phase;
use faultline_report::plan::Plan;
use faultline_report::rerun::bugs;
use faultline_report::result::answer::{NamedCause, Status};
use faultline_report::result::gates::Gates;
use faultline_report::result::limits::Limits;
use faultline_report::result::scorecard::{Scorecard, harm};
use faultline_report::result::{Finding, Kind as FindingKind, RunResult};
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;
use faultline_types::observation::StepOutcome;
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use self::analysis::Analysis;
use self::failure::{Failure, Kind};
pub use self::matrix::{Matrix, Measured, rerun_goal};
use self::subject::Subject;
pub(crate) use self::tuning::remedies;

/// Length from which a stall means that a partition is unavailable, not just slow.
const LONG_STALL: Span = Span::from_secs(20);
/// The reason why the standard audit refuses a cluster with both kinds of controller.
const MIGRATES: &str = "it migrates from ZooKeeper to KRaft; use `sim audit --migration`";

/// The failures that a cluster must survive, and the limits on their impact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Goal {
    /// Kinds of failure.
    pub survive: Vec<Kind>,
    /// Longest write outage. Producers in an isolated site are exempt: no cluster can serve them.
    #[serde(rename = "max_outage_ns")]
    pub max_outage: Span,
    /// Maximum number of acknowledged records lost.
    pub max_lost: u64,
}

/// The result of one failure with one seed.
#[derive(Clone, Debug)]
pub struct Trial {
    seed: u64,
    /// Whether the failure found no target, and so proves nothing.
    hit_nothing: bool,
    /// Whether an invariant or an expectation failed.
    is_violated: bool,
    metrics: Scorecard,
    findings: Vec<Finding>,
    /// Write outage of the producers that are not in an isolated site.
    covered_outage: Span,
    without_deliveries: Span,
    never_resumed: bool,
    /// Whether producers on the surviving side could not write when the failure ended, or none was left.
    is_blocked: bool,
    /// Median write latency before the failure.
    latency: Span,
    /// The partitions that stalled or lost records.
    partitions: BTreeMap<TopicPartition, Measured>,
    /// The first step that did not succeed, and the reason.
    failed_step: Option<String>,
}

/// The worst results of one failure over all seeds.
#[derive(Clone, Debug, Serialize)]
pub struct Outcome {
    /// Kind of the failure.
    pub kind: Kind,
    /// Its name, such as `london lost`.
    pub failure: String,
    /// The worst verdict.
    pub status: Status,
    /// Whether an invariant was violated with any seed.
    #[serde(skip)]
    pub is_violated: bool,
    /// The known bugs to which reruns have tied that violation.
    #[serde(skip)]
    pub bugs: Vec<Defect>,
    /// The worst effect of the worst seed.
    pub headline: String,
    /// The seed with the worst result.
    pub worst_seed: u64,
    /// The longest write outage; `None` if writes did not resume.
    pub write_outage_ns: Option<Span>,
    /// The longest write outage of producers outside an isolated site.
    pub covered_outage_ns: Span,
    /// The most acknowledged records lost.
    pub lost_records: u64,
    /// The most failed sends.
    pub failed_sends: u64,
    /// The longest split brain.
    pub split_brain_ns: Span,
    /// The lowest share of records acknowledged within 1 s, in parts per million.
    pub availability_ppm: Option<u64>,
    /// The longest recovery; `None` if a run did not recover.
    pub recovery_ns: Option<Span>,
    /// The highest median write latency before the failure.
    pub latency_ns: Span,
    /// Whether every seed met the goal; `None` if the goal does not cover this failure.
    pub meets_goal: Option<bool>,
    /// One cause of each kind, starting with the worst seed's causes.
    pub causes: Vec<NamedCause>,
    /// The seeds with which writes stayed unavailable on the surviving side for as long as the failure lasted.
    #[serde(skip)]
    pub blocked_seeds: Vec<u64>,
}

impl Outcome {
    /// Returns whether its violation comes from bugs that the gates allow. Only a bug's name excuses its losses.
    pub fn has_allowed_bugs(&self, gates: &Gates, goal: &Goal) -> bool {
        let has_loss = self.lost_records > goal.max_lost;
        let is_allowed = |bug: &Defect| gates.allowed_bugs.has(*bug) && !(has_loss && gates.unnamed_bugs.has(*bug));
        !self.bugs.is_empty() && self.bugs.iter().all(is_allowed)
    }

    /// Returns whether allowed bugs explain that it misses the goal. Only a bug's name excuses a missed limit.
    pub fn misses_through_allowed_bugs(&self, gates: &Gates, goal: &Goal) -> bool {
        let is_too_late = self.covered_outage_ns > goal.max_outage;
        self.has_allowed_bugs(gates, goal) && !(is_too_late && self.bugs.iter().any(|bug| gates.unnamed_bugs.has(*bug)))
    }
}

/// The audit was interrupted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interrupted;

/// Calls a task with each number in `0..count`, possibly in parallel, and returns the results in order.
pub type Executor<'a, T = Trial> = &'a dyn Fn(u64, &(dyn Fn(u64) -> T + Sync)) -> Result<Vec<T>, Interrupted>;

/// The goal and the seeds, which are the same for every variant of the cluster.
pub struct Audit<'a> {
    /// The goal.
    pub goal: &'a Goal,
    /// Seeds for each failure; not empty.
    pub seeds: Range<u64>,
    /// Runs the trials.
    pub executor: Executor<'a>,
}

impl Audit<'_> {
    /// Runs every standard failure of a cluster.
    ///
    /// # Errors
    /// The executor was interrupted.
    pub fn matrix(&self, cluster: &Scenario) -> Result<Vec<Outcome>, Interrupted> {
        let subject = Subject::of(cluster);
        Ok(Matrix::of(self, &subject, &Analysis::of(&subject, self.goal))?.outcomes)
    }

    fn outcome(&self, failure: &Failure, trials: &[Trial]) -> Outcome {
        let goal = self.goal;
        let meets = |trial: &Trial| {
            !trial.hit_nothing
                && trial.metrics.recovered
                && trial.covered_outage <= goal.max_outage
                && trial.metrics.lost_records <= goal.max_lost
        };

        // A limit of zero is the default, under which a loss fails by itself.
        let gates =
            Gates::from(Limits { max_lost: Some(goal.max_lost).filter(|limit| *limit > 0), ..Limits::default() });
        let status = |trial: &Trial| {
            let is_failed = trial.is_violated || trial.metrics.lost_records > goal.max_lost;
            if is_failed { Status::Fail } else { gates.status(&trial.metrics, &trial.metrics.more) }
        };
        let badness = |trial: &Trial| (trial.is_violated, status(trial), harm(&trial.metrics, &trial.metrics.more));
        // `max_by_key` returns the last of equals, so the reversal picks the first seed.
        let worst = trials.iter().rev().max_by_key(|trial| badness(trial)).expect("an audit has a seed");

        let mut causes: Vec<NamedCause> = Vec::new();
        for cause in [worst].into_iter().chain(trials).flat_map(|trial| &trial.metrics.causes) {
            if causes.iter().all(|known| known.id != cause.id) {
                causes.push(cause.clone());
            }
        }

        let never_resumed = trials.iter().any(|trial| trial.never_resumed);
        let longest = |of: fn(&Trial) -> Span| trials.iter().map(of).max().unwrap_or_default();
        let most = |of: fn(&Trial) -> u64| trials.iter().map(of).max().unwrap_or_default();
        Outcome {
            kind: failure.kind,
            failure: failure.name.clone(),
            status: status(worst),
            is_violated: worst.is_violated,
            bugs: Vec::new(),
            headline: worst.metrics.headline.clone(),
            worst_seed: worst.seed,
            write_outage_ns: if never_resumed { None } else { Some(longest(|trial| trial.metrics.write_outage_ns)) },
            covered_outage_ns: longest(|trial| trial.covered_outage),
            lost_records: most(|trial| trial.metrics.lost_records),
            failed_sends: most(|trial| trial.metrics.failed_sends),
            split_brain_ns: longest(|trial| trial.metrics.split_brain_ns),
            availability_ppm: trials.iter().filter_map(|trial| trial.metrics.availability_ppm).min(),
            recovery_ns: trials.iter().try_fold(Span::ZERO, |most, trial| Some(most.max(trial.metrics.recovery_ns?))),
            latency_ns: longest(|trial| trial.latency),
            meets_goal: if goal.survive.contains(&failure.kind) { Some(trials.iter().all(meets)) } else { None },
            causes,
            blocked_seeds: trials.iter().filter(|trial| trial.is_blocked).map(|trial| trial.seed).collect(),
        }
    }
}

/// Reruns the worst seed of a failure that violated an invariant, and puts the causes of the violation first.
/// `likely` are the known bugs behind a similar failure.
fn attribute(outcome: &mut Outcome, failure: &Failure, likely: &[Defect]) {
    let plan = Plan::new(failure.scenario.clone(), outcome.worst_seed.into());
    let (finished, mut result) = RunResult::of_run(plan.begin());
    let of_violation = |result: &RunResult| -> Vec<NamedCause> {
        let causes = result.causes.iter().filter(|cause| cause.explains == Symptom::Violation);
        causes.map(NamedCause::from).collect()
    };

    let untested = of_violation(&result);
    bugs::attribute_violation(&plan, &finished, &mut result, likely);
    outcome.causes.retain(|cause| untested.iter().all(|replaced| replaced.id != cause.id));
    outcome.causes.splice(0..0, of_violation(&result));
    outcome.bugs = result.bugs;
}

fn trial(failure: &Failure, seed: u64) -> Trial {
    let scenario = &failure.scenario;
    let run = Run::new(scenario.clone(), seed, &Schedule::draw(scenario, seed));
    evaluate(failure, seed, &RunResult::of_run(run.beyond_violations()))
}

fn evaluate(failure: &Failure, seed: u64, (finished, result): &(Finished, RunResult)) -> Trial {
    let scenario = &failure.scenario;
    let impact = &result.impact;
    let deployment = scenario.deployment();
    let site = |producer| {
        deployment.process(producer).map(|process| scenario.topology.hosts[usize::from(process.host.0)].site)
    };
    let is_covered = |producer| failure.isolated.is_none() || site(producer) != failure.isolated;
    let covered = impact.write_stalls.iter().filter(|stall| is_covered(stall.producer));
    let before = impact.summary.phases.iter().find(|phase| phase.phase == Phase::Before);

    let mut metrics = result.scorecard();
    // Only timing decides whether a record is acknowledged just before the failure, and then waits for the whole silence.
    let without_deliveries = without_deliveries(impact);
    metrics.more.read_outage_ns = metrics.more.read_outage_ns.map(|outage| outage.max(without_deliveries));

    let end = finished.start + scenario.phases.faults;
    // A rolling restart is the operator's own doing, and ends when the operator stops it.
    let is_blocked = failure.kind != Kind::RollingRestart
        && (covered.clone().any(|stall| outlasts(stall, end))
            || impact.no_producer.iter().any(|period| period.until >= end));

    let mut partitions: BTreeMap<TopicPartition, Measured> = BTreeMap::new();
    let unharmed = Measured { seed, ..Measured::default() };
    for stall in covered {
        let measured = partitions.entry(stall.partition).or_insert(unharmed);
        measured.is_blocked |= outlasts(stall, end);
        measured.write_outage_ns = measured.write_outage_ns.max(stall.duration());
    }
    for loss in &impact.losses {
        partitions.entry(loss.partition).or_insert(unharmed).lost_records += loss.records;
    }

    let failed = impact.steps.iter().find(|step| step.outcome != Some(StepOutcome::Done));
    let is_untested = |finding: &Finding| finding.kind == FindingKind::UntestedFaults && finding.status != Status::Pass;
    Trial {
        seed,
        without_deliveries,
        hit_nothing: result.findings().iter().any(is_untested),
        is_violated: result.has_failed_check(),
        failed_step: failed.map(|step| format!("{}: {}", step.text, step.detail)),
        findings: result.findings().to_vec(),
        partitions,
        is_blocked,
        covered_outage: faultline_report::result::harm(result).write_outage_outside(failure.isolated),
        never_resumed: !metrics.recovered
            && (impact.worst_stall().is_some_and(|stall| !stall.resumed) || !impact.no_producer.is_empty()),
        latency: before.map_or(Span::ZERO, |phase| phase.latency_p50_ns),
        metrics,
    }
}

/// Returns the longest time for which a reader got nothing from a partition. The read outage counts from a record's
/// acknowledgement, so it leaves out a stall of the writes just before.
fn without_deliveries(impact: &Impact) -> Span {
    let mut longest = Span::ZERO;
    for read in impact.read_stalls.iter().filter(|read| read.delay > Span::ZERO) {
        let precedes = |write: &&WriteStall| {
            write.partition == read.partition && write.from < read.from && read.from <= write.until + STALL
        };
        let silent_since = impact.write_stalls.iter().filter(precedes).map(|write| write.from).min();
        longest = longest.max(read.delay + (read.from - silent_since.unwrap_or(read.from)));
    }
    longest
}

/// Returns whether a stall had lasted long by `end`, and was not over.
fn outlasts(stall: &WriteStall, end: Instant) -> bool {
    stall.from + LONG_STALL <= end && stall.until >= end
}

/// Checks that a scenario can be audited.
///
/// # Errors
/// It has several clusters, no broker or no producer, or it migrates.
pub fn check(scenario: &Scenario) -> Result<(), &'static str> {
    if !scenario.others.is_empty() {
        return Err("it has several clusters; audit each by itself, and use `sim dr` for failover between them");
    }
    if !scenario.cluster.has_kafka() {
        return Err("it has no Kafka brokers");
    }
    if scenario.cluster.kafka.migrates() {
        return Err(MIGRATES);
    }
    if scenario.workload.producer_count() == 0 {
        return Err("it has no producer, so no outage could be measured");
    }
    Ok(())
}
