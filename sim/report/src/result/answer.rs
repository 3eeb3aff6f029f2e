//! The status of a run, and the metrics that campaigns store.

use std::fmt;

use faultline_analysis::impact::Cause;
use faultline_scenario::Scenario;
use faultline_scenario::cluster::server_gaps;
use faultline_scenario::fault::Fault;
use faultline_scenario::placement::has_observers;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::effects::transactions::TransactionMetrics;
use super::guest_metrics::{Field, GuestMetrics};

/// Longest write stall that still gives the verdict PASS. An ordinary failover can take the producers' default
/// `request.timeout.ms` of 30 s, plus a retry.
pub const MAX_PASSING_OUTAGE: Span = Span::from_secs(35);
/// Longest read outage that still gives the verdict PASS. Replacing a silent member takes the consumers' default
/// `session.timeout.ms` of 45 s, plus a rebalance.
pub const MAX_PASSING_READ_OUTAGE: Span = Span::from_secs(55);

/// The verdict, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// Nothing worse than an ordinary failover.
    Pass,
    /// Clients suffered, but nothing was lost and the cluster recovered, apart from what the user has accepted.
    Degraded,
    /// Nothing failed, but the run did not test or observe what it was to.
    CannotJudge,
    /// Data was lost, the cluster did not recover, or an invariant, an expectation or a limit was violated.
    Fail,
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Pass => "PASS",
            Self::Degraded => "DEGRADED",
            Self::CannotJudge => "CANNOT JUDGE",
            Self::Fail => "FAIL",
        })
    }
}

/// The main metrics of a run, small enough to keep for every seed of a campaign.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// The verdict.
    pub status: Status,
    /// The worst effect.
    pub headline: String,
    /// See [`Impact::write_outage`](faultline_analysis::impact::Impact::write_outage).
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

impl From<&Cause> for NamedCause {
    fn from(cause: &Cause) -> Self {
        Self { id: cause.id.word().to_owned(), text: cause.text.clone() }
    }
}

/// Returns the scenario's settings and version-specific behaviours that are not simulated.
pub fn not_simulated(scenario: &Scenario) -> Vec<String> {
    let mut all: Vec<String> = scenario.not_simulated().iter().map(ToString::to_string).collect();
    all.extend(scenario.applications.iter().flat_map(|applications| applications.notes.iter().cloned()));
    if scenario.faults.iter().any(|planned| matches!(planned.fault, Fault::DiskRate { .. })) {
        all.push("the size of the page cache: records pass through it at memory speed, despite limit-disk".to_owned());
    }
    if has_observers(scenario) {
        all.push("Confluent Server itself: observers follow its documentation, and were not validated".to_owned());
    }

    // The remaining gaps are those of the models.
    if crate::hosted::is_whole(scenario) {
        return all;
    }

    let gaps = |one: Scenario| match &one.applications {
        None if !one.has_cluster() => Vec::new(),
        None if !one.has_real_clients() => {
            one.cluster.gaps_for(!one.workload.groups().is_empty() || !one.mirrors.is_empty())
        }
        _ => server_gaps(&one.cluster),
    };
    for gap in scenario.cluster_ids().flat_map(|id| gaps(scenario.seen_from(id))) {
        // All differences of a Kafka version concern the clients, which stay models.
        let gap = if crate::hosted::is_hosted(scenario) { format!("in the modelled clients, {gap}") } else { gap };
        if !all.contains(&gap) {
            all.push(gap);
        }
    }
    all
}
