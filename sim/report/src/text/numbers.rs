//! The metrics of a run as text.

use std::fmt::Write as _;

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::checks::recovery::Recovery;
use faultline_analysis::impact::{Impact, Replication, STALL};
use faultline_analysis::timeline::metrics::{Counts, Summary};
use faultline_analysis::timeline::phases::{Phase, PhaseSummary};
use faultline_analysis::timeline::{about, grouped, many};
use faultline_invariants::{Family, ServiceLevels};
use faultline_types::time::Span;

use super::findings::findings;
use crate::result::effects::{disturbance, transactions};

/// The annual error budget at 99.99 %.
const FOUR_NINES: Span = Span::from_ms(3_153_600);
/// Number of the slowest liveness invariants that are listed.
const SLOWEST: usize = 3;

/// Formats the metrics that need no [`Impact`]. If there are several clusters, `of` is a suffix that names the cluster,
/// such as ` of east`.
pub fn figures(of: &str, summary: &Summary, results: &CheckResults) -> String {
    metrics(of, summary, results, None)
}

/// Formats the metrics of one cluster. `impact` holds the impact of the whole run and the index of this cluster.
pub(crate) fn metrics(of: &str, summary: &Summary, results: &CheckResults, impact: Option<(&Impact, usize)>) -> String {
    let counts = &summary.counts;
    let until = if results.ended_early { " to where the run stopped" } else { "" };
    let mut out = format!("\nMetrics{of} (from the end of the warm-up{until})\n");
    let mut row = |name: &str, text: String| {
        if !text.is_empty() {
            let _ = writeln!(out, "  {name:<16} {text}");
        }
    };

    let service = &results.service;
    let one = impact.map_or("fault", |(impact, _)| disturbance(impact));
    let several = impact.map_or("faults", |(impact, _)| impact.disturbances().1);
    // List the metrics of the whole run under a cluster only if the run has no other cluster.
    let whole = impact.map(|(impact, _)| impact).filter(|impact| impact.clusters.is_empty());
    let of_transactions = impact.and_then(|(impact, cluster)| impact.transactions.counts.get(cluster));

    if counts.sent > 0 {
        row("writes", writes(summary, impact.map_or(Span::ZERO, |(impact, _)| impact.longest_without_producer())));
    }
    if let Some(uncommitted) = of_transactions.map(|counts| counts.uncommitted_records).filter(|records| *records > 0) {
        let records = many(uncommitted, "acknowledged record");
        row("", format!("read_committed consumers do not see {records} of aborted or open transactions"));
    }
    row("transactions", of_transactions.map_or_else(String::new, transactions::counts));
    row(
        "LSO stall",
        impact.map_or_else(String::new, |(impact, cluster)| transactions::longest_stall(&impact.transactions, cluster)),
    );

    // The wire does not show how long a record waited inside a real client, so these would look too good.
    if counts.sent > 0 && whole.is_none_or(|impact| impact.applications.is_empty()) {
        row("latency", latency(summary));
        row("availability", phases(&summary.phases, several));
        row("total outage", total_outage(summary));
        row("error budget", whole.map_or_else(String::new, error_budget));
    }

    if summary.sessions.writes > 0 {
        let sessions = &summary.sessions;
        let all = sessions.writes;
        let acknowledged = sessions.acknowledged;
        let unknown = sessions.unknown;
        let gap = about(sessions.longest_gap);
        row(
            "sessions",
            format!("{acknowledged} of {all} writes acknowledged, {unknown} indeterminate; longest gap {gap}"),
        );
    }

    // Without ZooKeeper there are no sessions: the controller fences silent brokers.
    let is_kraft = results.reports.iter().any(|report| Family::of(report.law) == Family::Quorum && report.judged > 0);
    let changes = changes(counts, whole, is_kraft);
    let detected = if changes.is_empty() { None } else { service.detect };
    row("changes", if changes.is_empty() { "none".to_owned() } else { changes });
    if counts.sent > 0 || summary.polled > 0 {
        row(
            "time to detect",
            detected
                .map_or_else(String::new, |took| format!("{} from the first {one} to the first reaction", about(took))),
        );
        let health = impact.and_then(|(impact, cluster)| impact.replication.get(cluster));
        row("replication", health.map_or_else(String::new, |health| replication(health, service)));
        row("reads", format!("{} delivered, summed over all consumers", many(summary.polled, "record")));
    }
    out.push_str(&recovery(&results.recovered));

    let findings = findings(summary, results, is_kraft);
    if !findings.is_empty() {
        let _ = writeln!(out, "\nTo look into{of}");
        for finding in findings {
            let _ = writeln!(out, "  {finding}");
        }
    }
    out
}

fn writes(summary: &Summary, without_producer: Span) -> String {
    let Counts { sent, acknowledged, refused, unknown, .. } = summary.counts;
    let open = sent.saturating_sub(acknowledged + refused + unknown);
    let outcomes = [
        (acknowledged, "acknowledged"),
        (refused, "rejected"),
        (unknown, "indeterminate"),
        (open, "without an outcome"),
    ];
    let outcomes =
        outcomes.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{} {what}", grouped(*count)));

    let idle = match without_producer {
        Span::ZERO => String::new(),
        idle => format!("; for {} no producer was running and nothing was sent", about(idle)),
    };
    format!("{} sent: {}{idle}", many(sent, "record"), outcomes.collect::<Vec<_>>().join(", "))
}

fn latency(summary: &Summary) -> String {
    let [half, most, nearly_all, slowest] =
        [summary.latency_p50_ns, summary.latency_p99_ns, summary.latency_p999_ns, summary.latency_max_ns].map(about);
    if summary.counts.acknowledged == 0 {
        return String::new();
    }
    if half == slowest {
        return format!("every write took {half}");
    }
    format!("median {half}, 99th percentile {most}, 99.9th {nearly_all}, slowest {slowest}")
}

/// Number of records from which the time before the faults is reported.
const MIN_SAMPLE: u64 = 10;

/// Formats availability and median latency before, during and after the `disturbances`.
fn phases(phases: &[PhaseSummary], disturbances: &str) -> String {
    let before = format!("before the {disturbances}");
    let one = |one: &PhaseSummary| {
        let when = match one.phase {
            Phase::Before if phases.len() == 1 => "without faults",
            Phase::Before => &before,
            Phase::During => "during",
            Phase::After => "after",
        };
        let median = match one.latency_p50_ns {
            Span::ZERO => "none acknowledged".to_owned(),
            median => format!("median {}", about(median)),
        };
        format!("{} {when} ({median})", percent(one.availability_ppm))
    };

    // Before a fault at the very start, the only records are those that it catches in flight.
    let has_sample = |one: &&PhaseSummary| one.phase != Phase::Before || one.sent >= MIN_SAMPLE || phases.len() == 1;
    format!("acknowledged within 1 s: {}", phases.iter().filter(has_sample).map(one).collect::<Vec<_>>().join("; "))
}

/// Formats parts per million as a percentage, rounded down.
pub fn percent(ppm: u64) -> String {
    format!("{}.{:02} %", ppm / 10_000, ppm / 100 % 100)
}

/// Describes the longest time in which no partition acknowledged a write from any producer.
fn total_outage(summary: &Summary) -> String {
    match summary.longest_outage {
        outage if outage < STALL => String::new(),
        outage => format!("{} without an acknowledgement from any partition to any producer", about(outage)),
    }
}

fn error_budget(impact: &Impact) -> String {
    match impact.write_outage().as_ns() * 1_000 / FOUR_NINES.as_ns() {
        0 => String::new(),
        share => format!(
            "the longest write outage uses {}.{} % of the annual budget at 99.99 % (53 min)",
            share / 10,
            share % 10
        ),
    }
}

fn changes(counts: &Counts, impact: Option<&Impact>, is_kraft: bool) -> String {
    let all = [
        (counts.controller_elections, "controller election"),
        (counts.zookeeper_elections, "ZooKeeper election"),
        (impact.map_or(0, |impact| impact.failed_elections), "failed election"),
        (counts.sessions_expired, if is_kraft { "fenced broker" } else { "expired session" }),
        (counts.leader_changes, "leader change"),
        (counts.isr_shrinks, "ISR shrink"),
        (counts.isr_expansions, "ISR expansion"),
        (counts.truncations, "truncation"),
        (counts.group_rebalances, "completed rebalance"),
        (impact.map_or(0, |impact| impact.failed_rebalances), "failed rebalance"),
        (counts.coordinator_moves, "coordinator move"),
    ];
    all.iter().filter(|(count, _)| *count > 0).map(|(count, what)| many(*count, what)).collect::<Vec<_>>().join(", ")
}

fn replication(health: &Replication, service: &ServiceLevels) -> String {
    let mut parts = Vec::new();
    for (count, state, longest) in [
        (health.under_replicated, "under-replicated", health.under_replicated_max),
        (health.under_min_isr, "below min ISR", health.under_min_isr_max),
    ] {
        if count > 0 {
            parts.push(format!("{} {state} for up to {}", many(count, "partition"), about(longest)));
        }
    }
    if service.replication_lag >= STALL {
        parts.push(format!("maximum replication lag {}", about(service.replication_lag)));
    }
    parts.join("; ")
}

/// Lists the liveness invariants that took longest to be restored.
fn recovery(recovery: &Recovery) -> String {
    let mut out = String::new();
    for (index, (invariant, took)) in recovery.back.iter().take(SLOWEST).enumerate() {
        let name = if index == 0 { "recovery" } else { "" };
        let _ =
            writeln!(out, "  {name:<16} after {}: {} ({})", about(*took), invariant.description(), invariant.name());
    }
    out
}
