//! Converts the thresholds and probes of other tools to assertions.

use faultline_scenario::expect::{Bound, Check, Gauge, Level, Measure, Severity, Total, Unit};
use faultline_scenario::units::Share;
use faultline_types::kafka::metrics::Metric;
use faultline_types::time::Span;

use super::units::{percent, seconds};

/// An assertion in an experiment, with its line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportedAssertion {
    /// Line on which it is declared.
    pub line: usize,
    /// The assertion.
    pub what: AssertionKind,
}

/// An imported assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AssertionKind {
    /// A bound on a measurement.
    Check(Check),
    /// No acknowledged record is lost, even if the configuration allows it.
    NoLoss,
}

/// Window over which a probe measures write availability.
const PROBE: Span = Span::from_secs(5);
/// Minimum share of successful writes for a probe to pass.
const SERVED: Share = Share::from_ppm(990_000);

/// Keywords in metric names, with the corresponding measurement. The first match applies.
const METRICS: &[(&[&str], Measure)] = &[
    (&["p99"], Measure::Level(Level::LatencyP99)),
    (&["p50", "median"], Measure::Level(Level::LatencyP50)),
    (&["p95", "latency", "response_time"], Measure::Level(Level::LatencyP95)),
    (&["election", "failover"], Measure::Total(Total::FailoverTime)),
    (&["detection_time", "detect_time", "time_to_detect"], Measure::Total(Total::DetectTime)),
    (&["recover", "mttr", "rto"], Measure::Total(Total::Recovery)),
    (&["interruption", "outage", "downtime", "unavailab"], Measure::Total(Total::Unavailability)),
    (&["lag"], Measure::Total(Total::ReplicationLag)),
    (&["success_rate", "success-rate", "availability", "submission"], Measure::Level(Level::Availability)),
];

/// Keywords of metrics about data loss.
const LOSSES: &[&str] = &["consisten", "data_loss", "lost_records", "message_loss"];

/// Converts a threshold such as `< 30s`, `> 99.9%` or `>= 0.99` to an assertion.
///
/// # Errors
/// The metric is not simulated or the threshold is invalid. The result is then unknown, not failed.
pub(super) fn assertion(
    metric: &str,
    threshold: &str,
    severity: Severity,
    line: usize,
) -> Result<ImportedAssertion, String> {
    let name = metric.to_lowercase();
    let names = |words: &[&str]| words.iter().any(|word| name.contains(word));
    if names(LOSSES) {
        return Ok(ImportedAssertion { line, what: AssertionKind::NoLoss });
    }
    let what = METRICS.iter().find(|(words, _)| names(words)).map(|(_, what)| *what);
    let what =
        what.ok_or_else(|| format!("`{metric}` is not measured in a simulated cluster, so its result stays unknown"))?;
    let text = threshold.trim().trim_matches('"');
    let number = text.trim_start_matches(['<', '>', '=', ' ']);
    let operator = &text[..text.len() - number.len()].trim();
    let value = match what.unit() {
        Unit::Span => seconds(number).map(Span::as_ns),
        // `0.99` is a fraction and `99%` a percentage.
        Unit::Share if number.ends_with('%') => percent(number).map(|share| u64::from(share.ppm())),
        Unit::Share => super::units::fraction(number).or_else(|| percent(number)).map(|share| u64::from(share.ppm())),
        Unit::Count => number.parse().ok(),
    };
    let value = value
        .ok_or_else(|| format!("`{threshold}` is not a threshold; expected a bound such as `< 30s` or `> 99.9%`"))?;
    let bound = match *operator {
        "<" | "<=" => Bound { min: 0, max: value },
        ">" | ">=" => Bound { min: value, max: u64::MAX },
        _ => Bound::exactly(value),
    };
    let check = Check { severity, ..Check::new(what, bound).named(metric) };
    Ok(ImportedAssertion { line, what: AssertionKind::Check(check) })
}

/// The simulated equivalent of a probe, and how it differs.
pub(super) struct ProbeCheck {
    pub check: Check,
    pub difference: Option<&'static str>,
}

/// Converts a command or query that probes a cluster to an assertion. `tolerance` is its expected result, if any.
pub(super) fn probe_check(command: &str, tolerance: Option<u64>) -> Option<ProbeCheck> {
    let gauge =
        |gauge, value| ProbeCheck { check: Check::new(Measure::Gauge(gauge), Bound::exactly(value)), difference: None };
    let lower = command.to_lowercase();
    let any = |words: &[&str]| words.iter().any(|word| lower.contains(word));
    // The last keywords are function names in Kafka extension packages.
    if any(&["--unavailable-partitions", "no_offline_partitions"]) {
        return Some(gauge(Gauge::Offline, 0));
    }
    if any(&["--under-replicated-partitions", "under_replicated_partitions", "all_replicas_in_sync"]) {
        return Some(gauge(Gauge::UnderReplicated, 0));
    }
    if any(&["get /controller"]) {
        return Some(gauge(Gauge::Controllers, 1));
    }
    // Prometheus names for broker metrics end in Kafka's metric names.
    let metric = Metric::WORDS.iter().find(|(word, _)| lower.contains(&word.to_lowercase()));
    if let Some((word, metric)) = metric.filter(|_| any(&["kafka_", "kafka.", "query"])) {
        let usual = match *word {
            "ActiveControllerCount" => Some(1),
            word => ["Offline", "Under", "AtMin"].iter().any(|bad| word.starts_with(bad)).then_some(0),
        };
        return Some(gauge(Gauge::Metric(*metric), tolerance.or(usual)?));
    }
    let writes = ["9092", "kafka-console-", "kafka-producer-perf", "kafka-broker-api-versions", "kcat", "kafkacat"];
    any(&writes).then(|| {
        let bound = Bound { min: SERVED.ppm().into(), max: u64::MAX };
        let check = Check { over: PROBE, ..Check::new(Measure::Level(Level::Availability), bound) };
        ProbeCheck { check, difference: Some("measured as the write availability of the simulated clients") }
    })
}

#[test]
fn thresholds_are_bounds_of_what_is_measured() {
    let assertion = |metric, threshold| match assertion(metric, threshold, Severity::Critical, 1)?.what {
        AssertionKind::Check(check) => Ok((check.what, check.bound)),
        AssertionKind::NoLoss => Err("no loss".to_owned()),
    };
    let expected = (Measure::Total(Total::FailoverTime), Bound { min: 0, max: 30_000_000_000 });
    assert_eq!(assertion("leader_election_time", "< 30s"), Ok(expected));
    let expected = (Measure::Level(Level::Availability), Bound { min: 990_000, max: u64::MAX });
    assert_eq!(
        (assertion("scheduling_success_rate", ">= 0.99"), assertion("api_success_rate", ">= 99%")),
        (Ok(expected), Ok(expected))
    );
    assert!(assertion("cpu_temperature", "< 30").unwrap_err().contains("stays unknown"));
    assert_eq!(assertion("data_consistency_check", "= 100%"), Err("no loss".to_owned()));
}

#[test]
fn probes_map_to_simulated_measurements() {
    let what = |command| probe_check(command, None).map(|probe_check| probe_check.check.what);
    assert_eq!(what("zookeeper-shell.sh zk1 get /controller"), Some(Measure::Gauge(Gauge::Controllers)));
    assert_eq!(what("nc -z broker1 9092"), Some(Measure::Level(Level::Availability)));
    assert_eq!(what("curl http://shop/health"), None);
    let query = "query=sum(kafka_controller_kafkacontroller_offlinepartitionscount)";
    let probe_check = probe_check(query, Some(2)).unwrap().check;
    assert!(
        matches!(probe_check.what, Measure::Gauge(Gauge::Metric(_))) && probe_check.bound == Bound::exactly(2),
        "{probe_check:?}"
    );
}
