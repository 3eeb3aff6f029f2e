//! The write outage outside the failed site, and the gate `--max-outage-outside`.

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::impact::harm::Harm;
use faultline_analysis::impact::{Impact, WriteStall};
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::stated::{self, StatedLimit};
use super::{Finding, Kind};

/// Words the expectation that stands for the gate like a gate, and returns its result. A run that stopped early has
/// one only if it had missed the gate by then.
pub(super) fn name_gate(
    scenario: &Scenario,
    results: &CheckResults,
    harm: &Harm,
    findings: &mut [Finding],
) -> Option<StatedLimit> {
    let bound = FigureBound::all(scenario).into_iter().find(FigureBound::is_outside_gate)?;
    let check = results.expectations.iter().find(|check| check.name == bound.id())?;
    for finding in findings.iter_mut().filter(|it| it.kind == Kind::Expectation && it.text.ends_with(&check.what)) {
        finding.text.clone_from(&check.what);
    }

    let measured = match harm.outside {
        Some(outside) => stated::outage(outside.length, outside.is_open),
        None => stated::NOT_MEASURED.to_owned(),
    };
    let allowance = if bound.allows_stranded_leader() { " --allow stranded-leader" } else { "" };
    let gate = format!("--max-outage-outside {}{allowance}", show_span(Span::from_ns(bound.bound.max)));
    Some(StatedLimit { gate, measured, met: Some(check.met) })
}

/// Returns whether most of the outage outside counts only because no other producer was connected.
pub(super) fn lacks_other_producer(harm: &Harm) -> bool {
    harm.worst_outside().is_some_and(|stall| stall.while_connected() * 2 < stall.outside)
}

/// Returns the write stall that is the outage outside; `None` if that is a transaction's wait or a lack of producers.
pub(super) fn worst_stall<'a>(harm: &Harm, impact: &'a Impact) -> Option<&'a WriteStall> {
    let worst = harm.worst_outside().filter(|stall| stall.outside >= harm.no_producer)?;
    let key = (worst.client, worst.partition?, worst.from);
    impact.write_stalls.iter().find(|stall| (stall.producer, stall.partition, stall.from) == key)
}
