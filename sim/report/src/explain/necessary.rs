//! The faults that an outcome needs, found by removing each in turn.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::ops::ControlFlow;

use faultline_analysis::impact::{Impact, Symptom};
use faultline_record::record::RecordedViolation;
use faultline_run::run::Run;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::observation::Observed;
use faultline_types::time::Span;

use super::Explanation;
use crate::plan::Plan;
use crate::result::RunResult;
use crate::result::gates::{Gates, is_gate};
use crate::text;
use crate::text::command::name;

/// Maximum number of faults to remove one by one. For longer schedules, use `sim shrink`.
pub const MAX_FAULTS: usize = 64;

/// The faults that the outcome depends on.
#[derive(Debug)]
pub struct Needed {
    /// Schedule positions of the faults without which the outcome does not occur.
    pub(super) each: BTreeSet<usize>,
    /// Whether these faults alone cause the outcome. If not, at least one other fault is also needed.
    pub(super) is_enough: bool,
}

impl Explanation<'_> {
    /// Repeats the run without the fault at a position, and returns whether the outcome then disappears. `missed` is
    /// the gate that the run missed, if any.
    pub fn needs_fault(&self, position: usize, missed: &Gates) -> bool {
        let mut schedule = self.plan.schedule.clone();
        schedule.faults.remove(position);
        !persists(self.plan, &schedule, missed, self.violation(), &self.result)
    }

    /// Tests whether the faults that the outcome [needs](Self::needs_fault) also suffice for it.
    pub fn needed(&self, each: BTreeSet<usize>, missed: &Gates) -> Needed {
        let faults = &self.plan.schedule.faults;
        let alone = Schedule { faults: each.iter().map(|position| faults[*position].clone()).collect() };

        // The full schedule, and each schedule with one fault removed, have already been run.
        let is_enough =
            faults.len() <= each.len() + 1 || persists(self.plan, &alone, missed, self.violation(), &self.result);
        Needed { each, is_enough }
    }
}

/// Returns whether the failure also occurs with another schedule. `missed` is its gate, if any. If the run did not
/// fail, tests the worst effect instead.
fn persists(
    plan: &Plan,
    schedule: &Schedule,
    missed: &Gates,
    violation: Option<&RecordedViolation>,
    result: &RunResult,
) -> bool {
    if let Some(violation) = violation.filter(|violation| !is_gate(&violation.law)) {
        return violates(&plan.scenario, plan.seeds, schedule, &violation.law);
    }
    let (_, mut other) = RunResult::of_run(Run::new(plan.scenario.clone(), plan.seeds, schedule));
    other.enforce(if violation.is_some() { missed } else { result.gates() });
    // A far shorter outage may have the same verdict, but is not the one that the cause describes.
    let is_alike = |outage: fn(&Impact) -> Span| outage(&other.impact) * 2 >= outage(&result.impact);
    if violation.is_some() {
        return !other.missed_gates().is_empty()
            && (missed.limits.max_outage.is_none() || is_alike(Impact::write_outage))
            && (missed.max_read_outage.is_none() || is_alike(Impact::read_outage));
    }

    let Some(worst) = result.findings().first().map(|finding| finding.kind) else { return false };
    let is_as_long = match worst.symptom() {
        Some(Symptom::WriteOutage) => is_alike(Impact::write_outage),
        Some(Symptom::ConsumerDelay) => is_alike(Impact::read_outage),
        _ => true,
    };
    is_as_long && other.findings().iter().any(|effect| effect.kind == worst && effect.status == result.status())
}

fn violates(scenario: &Scenario, seeds: Seeds, schedule: &Schedule, invariant: &str) -> bool {
    let run = Run::new(scenario.clone(), seeds, schedule);
    let finished = run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
    // An expectation that was written for all of the faults may fail first.
    finished.judgement.expectations.iter().any(|met| met.fails() && met.name == invariant)
        || finished.outcome.violation.is_some_and(|violation| violation.law == invariant)
}

pub(super) fn faults(plan: &Plan, needed: Option<&Needed>) -> String {
    let has_steps = plan.schedule.faults.iter().any(|timed| timed.fault.operation().is_some());
    let what = if has_steps { "faults and steps" } else { "faults" };
    let mut out = format!("\nNecessary {what}\n");
    let Some(needed) = needed else {
        let _ = writeln!(out, "  {} {what}; `{} shrink` finds the fewest", plan.schedule.faults.len(), name());
        return out;
    };
    if plan.schedule.faults.is_empty() {
        out.push_str("  no fault at all\n");
    }
    let other = if needed.is_enough { "not needed" } else { "one of these" };
    for (place, timed) in plan.schedule.faults.iter().enumerate() {
        let part = if needed.each.contains(&place) { "needed" } else { other };
        let _ = writeln!(out, "  {part:<12} {}", text::fault(timed, &plan.scenario));
    }
    out
}

#[test]
fn interchangeable_faults_are_not_reported_as_unneeded() {
    let scenario = Scenario::library("kill-everything").unwrap();
    let plan = Plan::new(scenario, Seeds::from(0));
    let text = |is_enough| faults(&plan, Some(&Needed { each: BTreeSet::from([0]), is_enough }));
    let parts =
        |text: &str| ["needed       f0 ", "not needed   f1 ", "one of these f1 "].map(|part| text.contains(part));
    assert_eq!([parts(&text(true)), parts(&text(false))], [[true, true, false], [true, false, true]]);
}
