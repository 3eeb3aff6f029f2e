//! Limits on the impact of a run, which turn a command into a CI gate.

use faultline_analysis::timeline::{about, many};
use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::answer::{Metrics, Status};
use super::numbers::percent;

/// The name under which campaigns list runs that fail only because they are degraded.
pub const FAIL_ON_DEGRADED: &str = "--fail-on degraded";

/// Limits that a run must meet besides its invariants and expectations. The default has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// Whether a degraded run fails the command.
    pub fail_on_degraded: bool,
    /// Longest write outage.
    pub max_outage: Option<Span>,
    /// Maximum number of acknowledged records lost.
    pub max_lost: Option<u64>,
    /// Minimum share of records acknowledged within 1 s, in parts per million.
    pub min_availability_ppm: Option<u64>,
}

impl Limits {
    /// Returns whether any limit is set.
    pub fn is_any(&self) -> bool {
        *self != Self::default()
    }

    /// Returns the numeric limits that a run exceeds, each with its flag and a description. A run that wrote nothing
    /// does not meet a limit on writes.
    pub fn exceeded(&self, metrics: &Metrics) -> Vec<(&'static str, String)> {
        let mut exceeded = Vec::new();
        let mut add = |flag, limit: String, measured: Option<String>| {
            let unmeasured = || "no record was sent, so nothing was measured".to_owned();
            let measured = measured.or_else(|| metrics.availability_ppm.is_none().then(unmeasured));
            exceeded.extend(measured.map(|measured| (flag, format!("{measured} (limit: {flag} {limit})"))));
        };
        if let Some(maximum) = self.max_lost {
            let lost = Some(metrics.lost_records).filter(|lost| *lost > maximum);
            add(
                "--max-lost",
                maximum.to_string(),
                lost.map(|lost| format!("{} lost", many(lost, "acknowledged record"))),
            );
        }
        if let Some(maximum) = self.max_outage {
            let outage = Some(metrics.write_outage_ns).filter(|outage| *outage > maximum);
            // Rounding must not make the outage look equal to its limit.
            let shown = |outage: Span| if about(outage) == about(maximum) { outage.to_string() } else { about(outage) };
            add("--max-outage", show_span(maximum), outage.map(|outage| format!("write outage of {}", shown(outage))));
        }
        if let Some(minimum) = self.min_availability_ppm {
            let share = metrics.availability_ppm.filter(|share| *share < minimum);
            let limit = faultline_scenario::expect::Unit::Share.show(minimum);
            add(
                "--min-availability",
                limit,
                share.map(|it| format!("{} of writes acknowledged within 1 s", percent(it))),
            );
        }
        exceeded
    }

    /// Returns the first reason why a run fails the gate: the flag and a description.
    pub fn first_failure(&self, metrics: &Metrics) -> Option<(&'static str, String)> {
        let is_degraded = self.fail_on_degraded && metrics.status == Status::Degraded;
        let degraded = || is_degraded.then(|| (FAIL_ON_DEGRADED, metrics.headline.clone()));
        self.exceeded(metrics).into_iter().next().or_else(degraded)
    }
}
