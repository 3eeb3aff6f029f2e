//! Decides whether the allowed bugs cover a failed run.
//!
//! The run must pass with all allowed bugs fixed. Then its failures are attributed one by one: the bugs behind the
//! first are fixed, and the run is repeated until it passes. A bug that the user has not named excuses neither a loss nor a
//! missed limit.

use std::convert::Infallible;
use std::ops::ControlFlow;

use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_analysis::timeline::many;
use faultline_invariants::Invariant;
use faultline_record::record::RecordedViolation;
use faultline_record::shrink::ddmin;
use faultline_run::guard::guard;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::expect::impact::FigureBound;
use faultline_types::defect::{Defect, Defects};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;
use serde::{Deserialize, Serialize};

use super::budget::Untested;
use super::bugs::{begin_without, present};
use super::forks::{self, has_failure};
use crate::plan::Plan;
use crate::result::answer::Status;
use crate::result::causes::as_advice;
use crate::result::effects::violations::{self, suspects, violated};
use crate::result::gates::{Gates, is_gate};
use crate::result::{Kind, RunResult, decisive, failure};

/// The causes of a loss that the settings allow, with or without bugs.
pub(crate) const LOSSES_BY_SETTINGS: [CauseId; 4] =
    [CauseId::AcksZero, CauseId::AcksOne, CauseId::UncleanElection, CauseId::ManualElection];

/// The invariants whose violation means that a lost or skipped record was one that Kafka guarantees.
const OF_DURABILITY: [Invariant; 8] = [
    Invariant::AckStable,
    Invariant::NoGlobalLoss,
    Invariant::LostWrite,
    Invariant::Unseen,
    Invariant::MirrorNoLoss,
    Invariant::TxnAtomicity,
    Invariant::TxnOutcome,
    Invariant::TxnExactlyOnce,
];

/// A known bug, as reports and stored results name it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KnownBug {
    /// Its name on the command line.
    pub name: String,
    /// Its tickets.
    pub ticket: String,
    /// The first fixed version of each release line; `None` if there is none.
    pub fixed_in: Option<String>,
}

impl KnownBug {
    pub(super) fn of(bug: Defect) -> Self {
        let fixed_in = Some(bug.facts().fixed_in).filter(|releases| *releases != "never").map(str::to_owned);
        Self { name: bug.word().to_owned(), ticket: bug.ticket().to_owned(), fixed_in }
    }

    /// Formats the bug: `first-batch-overtaken (KAFKA-15591; fixed in 4.5.0)`.
    pub fn text(&self) -> String {
        format!("{} ({}; fixed in {})", self.name, self.ticket, self.fixed_in.as_deref().unwrap_or("no release"))
    }
}

/// The decision on a failed run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Allowance {
    /// All failures of the run come from these allowed bugs.
    Granted(Vec<KnownBug>),
    /// The run fails the command.
    Refused {
        /// The reason, as sentences.
        reason: String,
        /// The id of another failure that appears once the bugs are fixed.
        hidden: Option<String>,
    },
}

impl Allowance {
    /// Decides by reruns. The run must have failed under `gates`.
    pub fn of(plan: &Plan, gates: &Gates) -> Self {
        let allowed = present(plan).iter().filter(|bug| gates.allowed_bugs.has(*bug)).collect();
        let proof = Proof { plan, gates, allowed };
        guard(|| proof.decide()).unwrap_or_else(|panicked| refused(format!("A rerun {panicked}.")))
    }

    /// Returns the allowed bugs; none if the run fails the command.
    pub fn bugs(&self) -> &[KnownBug] {
        match self {
            Self::Granted(bugs) => bugs,
            Self::Refused { .. } => &[],
        }
    }

    /// Returns the reason why the run fails the command.
    pub fn refusal(&self) -> Option<&str> {
        match self {
            Self::Granted(_) => None,
            Self::Refused { reason, .. } => Some(reason),
        }
    }
}

/// Applies the gates to a finished run of `plan`. If it fails and they allow bugs, returns the decision on those.
pub fn enforce(plan: &Plan, finished: &mut Finished, result: &mut RunResult, gates: &Gates) -> Option<Allowance> {
    result.apply(gates, finished);
    let has_failed = finished.outcome.violation.is_some() || gates.rejects(result.status());
    let allowance = (has_failed && gates.allows_bugs()).then(|| Allowance::of(plan, gates))?;
    grant(allowance.bugs(), result);
    Some(allowance)
}

/// Lowers the verdict of an allowed run to DEGRADED, and names the bugs in its headline and causes.
pub fn grant(bugs: &[KnownBug], result: &mut RunResult) {
    if bugs.is_empty() {
        return;
    }

    let fixes = Defect::ALL.iter().filter(|bug| bugs.iter().any(|known| known.name == bug.word()));
    let fixes: Vec<String> = fixes.map(|bug| violations::fix(*bug)).collect();
    let names: Vec<&str> = bugs.iter().map(|bug| bug.name.as_str()).collect();
    let text = format!("With {} fixed, the same run passes, and its forks do not fail this way.", names.join(" and "));
    let at = result.causes.first().map_or(Instant::ZERO, |cause| cause.at);
    let cause = Cause::new(CauseId::KnownDefect, Symptom::Violation, at, text).with_fix(as_advice(&fixes.join(" ")));

    result.causes.retain(|cause| cause.id != CauseId::Violation);
    result.causes.insert(0, cause);
    result.allow(bugs);
}

/// Puts the allowed bugs before the description of their failure.
pub fn headline(bugs: &[KnownBug], failure: &str) -> String {
    let names: Vec<String> = bugs.iter().map(KnownBug::text).collect();
    format!("allowed known bug{} {}: {failure}", if bugs.len() == 1 { "" } else { "s" }, names.join(" and "))
}

/// Returns those of `bugs` to which forked runs tie the violation of an invariant.
pub(super) fn culprits(plan: &Plan, invariant: &str, bugs: Vec<Defect>) -> Result<Vec<Defect>, Untested> {
    let proof = Proof { plan, gates: &Gates::default(), allowed: bugs };
    guard(|| proof.culprits(invariant, &[]).unwrap_or_default()).map_err(|_| Untested::Panic)
}

/// Returns the scenario without the allowed bugs; without any bug if a file could not express that.
pub fn without_allowed_bugs(scenario: &Scenario, gates: &Gates) -> Scenario {
    let fixed = super::bugs::without(scenario, &Vec::from_iter(gates.allowed_bugs.iter()));
    let read = Scenario::parse("", &fixed.to_yaml());
    if read.is_ok_and(|read| read.defects() == fixed.defects()) { fixed } else { scenario.repaired() }
}

fn refused(reason: impl Into<String>) -> Allowance {
    Allowance::Refused { reason: reason.into(), hidden: None }
}

struct Proof<'a> {
    plan: &'a Plan,
    gates: &'a Gates,
    /// The allowed bugs that the run has.
    allowed: Vec<Defect>,
}

impl Proof<'_> {
    fn decide(&self) -> Allowance {
        if self.allowed.is_empty() {
            return refused(
                "No known bug excuses this failure: the simulated version has none of those that are allowed.",
            );
        }

        let mut fixed = Vec::new();
        loop {
            let (finished, result) = self.run(&fixed);
            let Some(violation) = &finished.outcome.violation else { break };
            if fixed.is_empty()
                && let Some(refusal) = self.failure_without_bugs(violation)
            {
                return refusal;
            }
            if let Some(cause) = self.loss_by_settings(&violation.law, &result) {
                return refused(format!("The loss comes from the settings ({}), and not from a bug.", cause.word()));
            }

            let Some(culprits) = self.culprits(&violation.law, &fixed) else {
                return refused(format!(
                    "The run passes with the allowed bugs fixed, but forked runs do not tie {} to one of them, so the \
                     fixes may only shift the timing.",
                    violation.law
                ));
            };
            fixed.extend(culprits);
        }

        if fixed.is_empty() {
            return refused("The run passed when it was repeated.");
        }

        let (unnamed, named): (Vec<Defect>, Vec<Defect>) =
            fixed.iter().partition(|bug| self.gates.unnamed_bugs.has(**bug));
        if !unnamed.is_empty()
            && let Some(harm) = self.inexcusable(&named)
        {
            let names = Vec::from_iter(unnamed.iter().map(|bug| bug.word())).join(",");
            return refused(format!(
                "--allow known-bugs excuses neither a loss nor a missed limit, and the whole run has one: {harm}. To \
                 accept that, name the bug with --allow {names}."
            ));
        }
        Allowance::Granted(fixed.into_iter().map(KnownBug::of).collect())
    }

    /// Describes a loss or a missed limit of the run without the bugs in `fixed`. A run stops at its first violation,
    /// which often precedes the harm, so this one continues.
    fn inexcusable(&self, fixed: &[Defect]) -> Option<String> {
        let run = begin_without(self.plan, fixed).beyond_violations();
        let (finished, result) = self.gates.finish(run, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
        let counts = |id: &'static str| !DecisiveFindings::ALL.has(id) || decisive::is_loss(id);
        if let Some((_, text)) = result.missed_gates().iter().find(|(id, _)| counts(id)) {
            return Some(text.clone());
        }

        // Some flags are stored as expectations or as an invariant.
        let bounds = FigureBound::all(&self.plan.scenario);
        let is_typed = |name: &str| bounds.iter().any(|bound| bound.is_gate() && bound.id() == name);
        if let Some(check) = finished.judgement.expectations.iter().find(|check| check.fails() && is_typed(&check.name))
        {
            return Some(check.what.clone());
        }
        let violation = |invariant: Invariant| finished.judgement.violations().find(|(id, ..)| *id == invariant.name());
        if let Some((.., what)) = violation(Invariant::LagBounded) {
            return Some(what.to_owned());
        }
        if self.gates.limits.fail_on_degraded
            && let Some(warning) = result.findings().iter().find(|finding| finding.status == Status::Degraded)
        {
            return Some(format!("{} (limit: --deny degraded)", warning.text));
        }

        // A campaign on Kafka's guarantees accepts the losses that the settings permit, and no others.
        let lost = if self.gates.limits.max_lost.is_some() { 0 } else { result.impact.lost_records() };
        let missing = lost + result.impact.skipped_records();
        let is_guaranteed = OF_DURABILITY.into_iter().any(|invariant| violation(invariant).is_some());
        (missing > 0 && is_guaranteed).then(|| format!("{} lost or skipped", many(missing, "acknowledged record")))
    }

    fn run(&self, fixed: &[Defect]) -> (Finished, RunResult) {
        self.gates.finish(begin_without(self.plan, fixed), &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()))
    }

    /// Returns the setting behind a loss that exceeds a limit. A bug may have caused the failover, but any other
    /// failover would lose records too.
    fn loss_by_settings(&self, id: &str, result: &RunResult) -> Option<CauseId> {
        let is_limited = failure::symptom(id, &self.plan.scenario, result) == Some(Symptom::LostRecords)
            || self.gates.limits.max_lost.is_some_and(|limit| result.impact.lost_records() > limit)
            || result.missed_gates().iter().any(|(id, _)| *id == Kind::LostRecords.id());
        if !is_limited {
            return None;
        }

        let mut causes = result.impact.losses.iter().flat_map(|loss| &loss.causes).copied();
        causes.find(|cause| LOSSES_BY_SETTINGS.contains(cause))
    }

    fn failure_without_bugs(&self, original: &RecordedViolation) -> Option<Allowance> {
        let (finished, result) = self.run(&self.allowed);
        let RecordedViolation { law: id, at, what } = finished.outcome.violation?;
        if id == original.law {
            return Some(refused("The run fails in the same way with the allowed bugs fixed."));
        }

        let what = violated(&id, at, finished.start, &result.topics.message(&what));
        let cause = failure::cause(&id, &self.plan.scenario, &result).map(|cause| format!(" {}", cause.text));
        let reason = format!("The run also fails with the allowed bugs fixed: {what}.{}", cause.unwrap_or_default());
        Some(Allowance::Refused { reason, hidden: Some(id) })
    }

    /// Returns the bugs behind the failure `id` of the run without the bugs in `fixed`.
    fn culprits(&self, id: &str, fixed: &[Defect]) -> Option<Vec<Defect>> {
        let begin = |bugs: &[Defect]| begin_without(self.plan, &[fixed, bugs].concat());
        let is_gone = |bugs: &[Defect]| {
            let proceed = &mut |_| ControlFlow::Continue(());
            let finished = if is_gate(id) {
                self.gates.finish(begin(bugs), &mut |_: &Observed| {}, proceed).0
            } else {
                begin(bugs).finish(&mut |_: &Observed| {}, proceed)
            };
            !has_failure(&finished, id)
        };
        let is_confirmed = |bugs: &[Defect]| forks::confirm(begin(&[]), begin(bugs), id, self.gates);

        let open: Vec<Defect> = self.allowed.iter().copied().filter(|bug| !fixed.contains(bug)).collect();
        // The table lists only the invariants that a bug usually violates, so the other bugs are tried too.
        let listed = suspects(id, open.iter().copied().collect::<Defects>());
        let (listed, others): (Vec<Defect>, Vec<Defect>) = open.iter().partition(|bug| listed.contains(bug));
        let mut avoiding = Vec::new();
        for &bug in listed.iter().chain(&others).filter(|bug| is_gone(&[**bug])) {
            if is_confirmed(&[bug]) {
                return Some(vec![bug]);
            }
            avoiding.push(bug);
        }

        // A second bug may cause the same failure in some forks, although it does not in this run.
        for &bug in avoiding.iter().filter(|bug| listed.contains(bug)) {
            let mut pairs = listed.iter().filter(|other| **other != bug).map(|other| vec![bug, *other]);
            if let Some(pair) = pairs.find(|pair| is_gone(pair) && is_confirmed(pair)) {
                return Some(pair);
            }
        }

        // Each of several bugs may suffice. Leave out fixes that only shift the timing, or the search would end there.
        let mut together: Vec<Defect> = open.into_iter().filter(|bug| !avoiding.contains(bug)).collect();
        if together.len() < 2 || !is_gone(&together) {
            return None;
        }
        let Ok(()) = ddmin(&mut together, |sets| {
            Ok::<_, Infallible>(sets.iter().position(|bugs| bugs.len() > 1 && is_gone(bugs)))
        });
        is_confirmed(&together).then_some(together)
    }
}
