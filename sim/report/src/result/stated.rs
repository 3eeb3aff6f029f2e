//! The limits that the user has stated, each with what the run measured.

use faultline_analysis::timeline::{about, many};
use faultline_types::time::Span;
use serde::Serialize;

use super::answer::Status;
use super::gates::{FAIL_ON_NO_RECOVERY, FAIL_ON_SPLIT_BRAIN, as_typed};
use super::guest_metrics::Field;
use super::limits::FAIL_ON_DEGRADED;
use super::marks::open_outages;
use super::scorecard::Scorecard;
use crate::result::{Kind, RunResult};
use crate::text::numbers::percent;

pub(super) const NOT_MEASURED: &str = "not measured";

/// A limit with its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StatedLimit {
    /// The flag with its value, such as `--max-outage 30s`.
    pub gate: String,
    /// The measured value with its unit.
    pub measured: String,
    /// Whether the run met it; `None` if the run stopped before that was decided.
    pub met: Option<bool>,
}

impl StatedLimit {
    /// Returns the limits of a run.
    pub fn all(result: &RunResult) -> Vec<Self> {
        let figures = result.scorecard();
        let has = |kind| result.findings().iter().any(|finding| finding.kind == kind);
        let has_stopped = has(Kind::Stopped);

        let mut all = result.denied.clone();
        for gate in result.gates().flags() {
            let Some(measured) = measured(&gate, &figures, result) else { continue };
            let is_missed = result.missed_gates().iter().any(|(flag, _)| gate.starts_with(flag))
                || gate == FAIL_ON_DEGRADED && warnings(result) > 0;
            // The outage of a client that never connected is missing from both figures.
            let is_of_outage = matches!(gate.split(' ').next(), Some("--max-outage" | "--max-read-outage"));
            if is_of_outage && !is_missed && has(Kind::UnmeasuredClient) {
                continue;
            }
            let met = if has_stopped && !is_missed { None } else { Some(!is_missed) };
            all.push(Self { gate: as_typed(&gate).to_owned(), measured, met });
        }
        all
    }

    /// Formats `--max-outage 30s is met: 7.8 s.`
    pub fn text(&self) -> String {
        let result = match self.met {
            Some(true) => "is met",
            Some(false) => "is missed",
            None => "was met until the run stopped",
        };
        format!("{} {result}: {}.", self.gate, self.measured)
    }
}

/// Formats an outage, which may not have ended.
pub fn outage(length: Span, is_open: bool) -> String {
    if is_open { format!("at least {}", about(length)) } else { about(length) }
}

fn warnings(result: &RunResult) -> u64 {
    result.findings().iter().filter(|finding| finding.status == Status::Degraded).count() as u64
}

/// Returns the figure that a flag limits; `None` if the flag is no limit.
fn measured(gate: &str, figures: &Scorecard, result: &RunResult) -> Option<String> {
    let open = open_outages(&figures.more.marks);
    let gates = result.gates();
    // Rounding must not make an outage look equal to its limit.
    let near = |length: Span, is_open: bool, limit: Option<Span>| {
        let looks_equal = limit.is_some_and(|limit| limit != length && about(limit) == about(length));
        if looks_equal && !is_open { length.to_string() } else { outage(length, is_open) }
    };

    let value = match (gate, gate.split(' ').next()?) {
        (FAIL_ON_DEGRADED, _) => Some(many(warnings(result), "warning")),
        (FAIL_ON_SPLIT_BRAIN, _) => Some(about(figures.split_brain_ns)),
        (FAIL_ON_NO_RECOVERY, _) => {
            Some(figures.recovery_ns.map_or("no recovery".to_owned(), |took| format!("recovery in {}", about(took))))
        }
        (_, "--max-outage") => Some(near(figures.outage(), open.writes, gates.limits.max_outage)),
        (_, "--max-read-outage") => figures.more.read_outage().map(|length| {
            let text = near(length, open.reads, gates.max_read_outage);
            let writes = figures.outage();
            // Consumers receive nothing while nothing can be written, but no record waits for them either.
            if writes > length && Some(writes) > gates.max_read_outage {
                format!("{text}, not counting a write outage of {}", outage(writes, open.writes))
            } else {
                text
            }
        }),
        (_, "--max-lost") => Some(many(figures.lost_records, "record")),
        (_, "--max-duplicates") => Some(many(figures.duplicates, "duplicate")),
        (_, "--max-lag") => result.review.lags.iter().map(|lag| lag.records).max().map(|lag| many(lag, "record")),
        (_, "--min-availability") => match &figures.guests {
            Some(guests) => guests.worst(Field::SuccessPpm).map(|(_, share)| percent(share)),
            None if open.writes => figures.availability_ppm.map(|share| format!("{} so far", percent(share))),
            None => figures.availability_ppm.map(percent),
        },
        _ => return None,
    };
    Some(value.unwrap_or_else(|| NOT_MEASURED.to_owned()))
}
