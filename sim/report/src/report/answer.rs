//! The result of a run: its status, its effects on clients (worst first), and their causes.

use std::fmt;
use std::ops::ControlFlow;

use faultline_analysis::impact::consumption::Consumption;
use faultline_analysis::impact::served::Review;
use faultline_analysis::impact::slow::SlowWrites;
use faultline_analysis::impact::{Cause, CauseId, Impact, Recorder};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_engine::kernel::waits::Inspecting;
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::cluster::server_gaps;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::gates::Gates;
use super::guest_metrics::{Field, GuestMetrics};
use super::limits::Limits;
use super::transactions::TransactionMetrics;
use super::{applications, causes, effects, violations};

/// Longest write stall that still gives the verdict PASS. An ordinary failover can take the producers' default
/// `request.timeout.ms` of 30 s, plus a retry.
pub const MAX_PASSING_OUTAGE: Span = Span::from_secs(35);
/// Longest read outage that still gives the verdict PASS. Replacing a silent member takes the consumers' default
/// `session.timeout.ms` of 45 s, plus a rebalance.
pub const MAX_PASSING_READ_OUTAGE: Span = Span::from_secs(55);

/// The verdict, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// Nothing worse than an ordinary failover.
    Pass,
    /// No guarantee was violated, but clients were affected.
    Degraded,
    /// An invariant, an expectation or a limit was violated.
    Fail,
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Pass => "PASS",
            Self::Degraded => "DEGRADED",
            Self::Fail => "FAIL",
        })
    }
}

/// One statement about a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Effect {
    /// Stable name of its kind, such as `lost-records`.
    pub id: &'static str,
    /// The status that it would give the run by itself.
    pub status: Status,
    /// A clause without a final full stop.
    pub text: String,
}

/// The content of a report's summary: verdict, effects and causes.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The verdict.
    pub status: Status,
    /// The effects, the worst first. There is at least one.
    pub effects: Vec<Effect>,
    /// The main causes, the most severe first.
    pub causes: Vec<Cause>,
    /// Causes of short stalls and delays.
    pub minor_causes: Vec<Cause>,
    /// Settings and behaviours that are not simulated and could change the answer.
    pub not_simulated: Vec<String>,
    /// Time from the last fault until the cluster had recovered; `None` if it did not.
    pub recovery: Option<Span>,
    /// The measurements.
    pub impact: Impact,
    /// The scenario's names for topics. The effects and causes use them; the results of the invariants do not.
    pub topics: TopicNames,
    /// The metrics of the guests, if there are any.
    pub guests: Option<GuestMetrics>,
}

/// The main metrics of a run, small enough to keep for every seed of a campaign.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// The verdict.
    pub status: Status,
    /// The worst effect.
    pub headline: String,
    /// See [`Impact::write_outage`].
    pub write_outage_ns: Span,
    /// Acknowledged records that were lost.
    pub lost_records: u64,
    /// Sends that ended with an error, indeterminate ones included.
    pub failed_sends: u64,
    /// Extra copies of records in the logs.
    pub duplicates: u64,
    /// Records that consumers moved past without receiving them.
    pub skipped_records: u64,
    /// Time with more than one active controller.
    pub split_brain_ns: Span,
    /// Whether the cluster recovered.
    pub recovered: bool,
    /// Time from the last fault until recovery.
    pub recovery_ns: Option<Span>,
    /// Share of records acknowledged within 1 s, in parts per million; `None` without producers.
    pub availability_ppm: Option<u64>,
    /// Longest time from acknowledgement to delivery; zero below 1 s.
    pub consumer_delay_ns: Span,
    /// Records that a group or consumer received more than once.
    #[serde(default)]
    pub reread_records: u64,
    /// The main causes.
    pub causes: Vec<NamedCause>,
    /// The metrics of the guests, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub guests: Option<GuestMetrics>,
    /// The metrics of transactions, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transactions: Option<TransactionMetrics>,
}

impl Metrics {
    /// Returns whether the run had a cluster. Otherwise only the verdict, the recovery and the guests have a meaning.
    pub fn has_cluster(&self) -> bool {
        self.guests.as_ref().is_none_or(|guests| guests.has_cluster)
    }

    /// Returns the write outage or the longest outage of the guests' operations, whichever is longer.
    pub fn outage(&self) -> Span {
        let of_guests = self.guests.as_ref().and_then(|guests| guests.worst(Field::OutageNs));
        let of_writes = if self.has_cluster() { self.write_outage_ns } else { Span::ZERO };
        of_guests.map_or(of_writes, |(_, ns)| of_writes.max(Span::from_ns(ns)))
    }

    /// Returns the fields for JSON output. Those about Kafka are left out if the run had no cluster.
    pub fn json(&self) -> serde_json::Value {
        let Self { status, headline, recovered, recovery_ns, causes, guests, .. } = self;
        if self.has_cluster() {
            return json!(self);
        }
        json!({
            "status": status,
            "headline": headline,
            "recovered": recovered,
            "recovery_ns": recovery_ns,
            "causes": causes,
            "guests": guests,
        })
    }
}

/// A cause, as campaigns store it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedCause {
    /// See [`faultline_analysis::impact::CauseId`].
    pub id: String,
    /// Description of the cause, as one sentence.
    pub text: String,
}

impl Answer {
    /// Builds the answer for a finished run of `scenario` that `recorder` has observed.
    pub fn new(scenario: &Scenario, finished: &Finished, recorder: Recorder) -> Self {
        let consumption = Consumption::of(&recorder, finished.outcome.ended);
        let review = Review::of(&recorder);
        let slow = SlowWrites::longest(&recorder);
        let slow_partition = SlowWrites::longest_of_partition(&recorder);
        let impact = recorder.finish(finished.outcome.ended, &finished.judgement, &finished.clusters);
        let topics = TopicNames::of(scenario).with_results(&finished.clusters, &finished.mirrors);
        let mut effects = violations::effects(finished, &topics);
        effects.extend(effects::of(scenario, finished, &impact, &consumption, slow));
        if effects.iter().all(|effect| effect.id != "slow-writes") {
            effects.extend(slow_partition.and_then(|slow| effects::slow_partition(scenario, slow, &impact, &topics)));
        }
        applications::add_effects(&review, &mut effects);
        effects.sort_by_key(|effect| std::cmp::Reverse(effect.status));
        let mut all = violations::causes(scenario, finished);
        all.extend(impact.causes.iter().filter(|_| scenario.has_cluster()).map(|cause| with_cluster(cause, scenario)));
        violations::settle(&mut all);
        let (mut causes, mut minor_causes) = causes::select(all, &effects, &impact);
        applications::add_causes(&review, &effects, &mut causes, &mut minor_causes);
        let guests = finished.judgement.guests.as_ref();
        let guests = guests.map(|it| GuestMetrics::of(it, scenario.has_cluster(), impact.summary.counts.sent));
        let mut answer = Self {
            status: effects[0].status,
            effects,
            causes,
            minor_causes,
            not_simulated: not_simulated(scenario),
            recovery: finished.judgement.recovery,
            impact,
            topics,
            guests,
        };
        let failed = finished.outcome.violation.as_ref();
        if let Some(symptom) = failed.and_then(|it| super::failure::symptom(&it.law, scenario, &answer)) {
            causes::lead_with(&mut answer, symptom);
        }
        answer.mark_headline();
        answer
    }

    /// Executes a fresh run to its end, and returns it with its answer.
    pub fn of_run(run: Run) -> (Finished, Self) {
        let scenario = run.scenario().clone();
        let mut recorder = Recorder::new(&scenario);
        let finished = run.finish(&mut Inspecting(&mut recorder), &mut |_| ControlFlow::Continue(()));
        let answer = Self::new(&scenario, &finished, recorder);
        (finished, answer)
    }

    /// Fails the run for each limit that it exceeds.
    pub fn enforce(&mut self, limits: &Limits) {
        Gates::from(*limits).enforce(self);
    }

    /// Returns the text of the worst effect, after `DATA LOSS` and `NO RECOVERY` if they apply.
    pub fn headline(&self) -> &str {
        &self.effects[0].text
    }

    /// Returns the headline metrics.
    pub fn metrics(&self) -> Metrics {
        let impact = &self.impact;
        let named = |cause: &Cause| NamedCause { id: cause.id.word().to_owned(), text: cause.text.clone() };
        Metrics {
            status: self.status,
            headline: self.headline().to_owned(),
            write_outage_ns: impact.write_outage(),
            lost_records: impact.lost_records(),
            failed_sends: impact.failed_sends(),
            duplicates: impact.duplicates,
            skipped_records: impact.skipped_records(),
            split_brain_ns: impact.split_brain,
            recovered: self.recovery.is_some(),
            recovery_ns: self.recovery,
            availability_ppm: impact.availability_ppm,
            consumer_delay_ns: impact.consumer_delay(),
            reread_records: impact.reread_records,
            causes: self.causes.iter().map(named).collect(),
            guests: self.guests.clone(),
            transactions: TransactionMetrics::of(&impact.transactions),
        }
    }
}

/// Returns whether a consumer waited on a stale follower for longer than an ordinary failover takes.
pub(super) fn is_silent_stall(cause: &Cause) -> bool {
    cause.id == CauseId::StaleFollower && cause.duration > MAX_PASSING_OUTAGE
}

/// Prefixes the cause with its cluster's name, if there are several clusters.
fn with_cluster(cause: &Cause, scenario: &Scenario) -> Cause {
    let name = scenario.name_of_cluster(cause.cluster).unwrap_or_default();
    if name.is_empty() {
        return cause.clone();
    }
    Cause { text: format!("{name}: {}", cause.text), ..cause.clone() }
}

/// Returns the scenario's settings and version-specific behaviours that are not simulated.
pub fn not_simulated(scenario: &Scenario) -> Vec<String> {
    let mut all: Vec<String> = scenario.not_simulated().iter().map(ToString::to_string).collect();
    all.extend(scenario.applications.iter().flat_map(|applications| applications.notes.iter().cloned()));
    let gaps = |one: Scenario| match &one.applications {
        None if !one.has_cluster() => Vec::new(),
        None if !one.has_real_clients() => {
            one.cluster.gaps_for(!one.workload.groups().is_empty() || !one.mirrors.is_empty())
        }
        _ => server_gaps(&one.cluster),
    };
    for gap in scenario.cluster_ids().flat_map(|id| gaps(scenario.seen_from(id))) {
        all.extend((!all.contains(&gap)).then_some(gap));
    }
    all
}
