//! The causal chain of inputs that led to a violation.

use std::fmt::Write as _;
use std::ops::ControlFlow;

use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_record::record::RecordedViolation;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::necessary::Needed;
use crate::plan::Plan;
use crate::text::moment;
use crate::travel::cause::{self, ExplainedViolation, Link};

/// Returns the chain of inputs that led to a violation, since the first fault.
pub(super) fn chain(plan: &Plan, violation: &RecordedViolation) -> Vec<Link> {
    // Whole Kafka has no chain, and a run to its start would take seconds.
    if crate::hosted::is_whole(&plan.scenario) {
        return Vec::new();
    }
    let mut run = plan.begin();
    let first = plan.schedule.faults.iter().map(|timed| run.start() + timed.at).min();
    let until = first.map_or(run.start(), |first| first.min(violation.at));
    run.advance_to(until, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
    cause::of_violation(run, ExplainedViolation::Law)
}

/// Formats the causal chain from the first necessary fault onwards, merged with the timeline.
pub(super) fn events(
    plan: &Plan,
    needed: Option<&Needed>,
    chain: &[Link],
    lines: &[Line],
    violation: &RecordedViolation,
) -> String {
    let start = Instant::ZERO + plan.scenario.phases.warm_up;
    let counts = |place: &usize| needed.is_none_or(|needed| !needed.is_enough || needed.each.contains(place));
    let faults = || plan.schedule.faults.iter().enumerate().filter(|(place, _)| counts(place)).map(|(_, timed)| timed);
    let since = faults().map(|timed| start + timed.at).min().unwrap_or(start);
    let chain: Vec<&Link> = chain.iter().filter(|link| link.at >= since).collect();

    let deployment = plan.scenario.deployment();
    let mut rows: Vec<(Instant, u8, String)> = Vec::new();
    for link in &chain {
        let from = link.from.map_or_else(String::new, |from| format!("{}: ", deployment.name(from)));
        rows.push((link.at, 1, format!("{:<10} <- {from}{}", deployment.name(link.process), link.what)));
    }
    for line in lines.iter().filter(|line| line.at >= since && line.at <= violation.at) {
        let is_fault = match &line.event {
            Event::Observed { observation: Observation::FaultBegin { fault, .. }, .. }
            | Event::StepBegan { step: fault, .. }
            | Event::StepEnded { step: fault, .. } => faults().any(|timed| timed.id == *fault),
            Event::FaultsEnded { faults: ended } => faults().any(|timed| ended.contains(&timed.id)),
            _ => false,
        };
        let is_notable = matches!(line.event, Event::RecordsMissing { .. } | Event::Operation { .. });
        // If no causal chain leads to the violation, show the whole timeline.
        let is_on_the_way =
            (chain.is_empty() || chain.iter().any(|link| line.at == link.at)) && line.topic != "monitor";
        if is_fault || is_notable || is_on_the_way {
            rows.push((line.at, if is_fault { 0 } else { 2 }, format!("{:<10} {}", line.topic, line.text)));
        }
    }
    rows.sort_by_key(|(at, rank, _)| (*at, *rank));

    let mut out = String::from("\nEvents that led to the violation (in seconds from the end of the warm-up)\n");
    for (at, _, text) in rows {
        let _ = writeln!(out, "  {:>10}  {text}", moment(at, start));
    }
    let _ = writeln!(out, "  {:>10}  {:<10} {}", moment(violation.at, start), "VIOLATED", violation.law);
    out
}
