//! Violated invariants and expectations as effects, with their causes.

use faultline_analysis::checks::checker::CheckResults;
pub(crate) use faultline_analysis::checks::checker::in_order;
use faultline_analysis::checks::exception::{Exception, stated_expectations};
use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_invariants::{Invariant, InvariantReport};
use faultline_run::guard::PANIC;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::defect::{Defect, Defects};
use faultline_types::guest::INVARIANT_PREFIX;
use faultline_types::time::Instant;

use crate::hosted;
use crate::result::answer::Status;
use crate::result::causes::label_advice;
use crate::result::gates::is_gate;
use crate::result::stated::StatedLimit;
use crate::result::{ENDLESS_READ_OUTAGE, ENDLESS_WRITE_OUTAGE, Finding, Kind};
use crate::text::{command, moment};

/// Maximum number of candidate bugs to name; the rest are counted.
const MAX_DEFECTS: usize = 3;

/// Returns the reports with the user's names for topics in their violations and notes.
pub(crate) fn with_names(finished: &Finished, topics: &TopicNames) -> Vec<InvariantReport> {
    let topics = topics.clone().with_results(&finished.clusters, &finished.mirrors);
    finished.judgement.reports.iter().map(|report| topics.report(report)).collect()
}

/// Formats `R-ACK-RULE violated at +7.006 s: ...`, with the time counted from `start`, the end of the warm-up.
pub fn violated(invariant: &str, at: Instant, start: Instant, what: &str) -> String {
    match Invariant::named(invariant) {
        Some(invariant) => format!("{} violated at {} s: {what}", invariant.label(), moment(at, start)),
        None if invariant.starts_with(INVARIANT_PREFIX) => {
            format!("{invariant} violated at {} s: {what}", moment(at, start))
        }
        None if is_gate(invariant) => what.to_owned(),
        None if invariant == PANIC || faultline_analysis::checks::exception::is_id(invariant) => {
            format!("{invariant} at {} s: {what}", moment(at, start))
        }
        None => format!("expectation not met: {what}"),
    }
}

/// Returns the first violation and every unmet expectation as effects.
pub(crate) fn findings(finished: &Finished, topics: &TopicNames) -> Vec<Finding> {
    let results = &finished.judgement;
    let mut findings = Vec::new();
    if let Some((report, first)) = in_order(results).first() {
        let what = topics.for_violation(first.law).translate(&first.what);
        findings.push(Finding::new(Kind::Invariant, violated(report.name, first.at, finished.start, &what)));
    }

    if let Some(exception) = Exception::of(results) {
        let place = if Exception::if_first(results).is_some() { 0 } else { findings.len() };
        let text = violated(exception.id, exception.at, finished.start, exception.what);
        findings.insert(place, Finding::new(Kind::Invariant, text));
    }

    for violation in results.guests.iter().flat_map(|guests| &guests.violations) {
        let text = violated(&violation.id, violation.at, finished.start, &violation.what);
        findings.push(Finding::new(Kind::Invariant, text));
    }

    for met in stated_expectations(results).filter(|met| !met.met) {
        if !met.is_observable {
            let text = format!("expectation not measurable: {}", met.what);
            findings.push(Finding::new(Kind::Unobservable, text).harmless_if(!met.is_undecided()));
            continue;
        }
        let label = match (met.fails(), met.known) {
            (true, true) => "expectation not met",
            (true, false) => "expectation not measurable",
            (false, true) => "warning, expectation not met",
            (false, false) => "warning, expectation not measurable",
        };
        findings.push(Finding::new(Kind::Expectation, format!("{label}: {}", met.what)).harmless_if(!met.fails()));
    }
    findings
}

/// Words the expectations that stand for `--deny ID` like gates, and returns their results.
pub(crate) fn name_denied(results: &CheckResults, findings: &mut [Finding]) -> Vec<StatedLimit> {
    let mut places = Vec::from_iter((0..findings.len()).filter(|index| findings[*index].kind == Kind::Expectation));
    let mut denied = Vec::new();
    for check in stated_expectations(results).filter(|check| check.is_observable) {
        // Each unmet expectation has one finding, in the same order.
        let place = if check.met { None } else { Some(places.remove(0)) };
        let Some(kind) = Kind::ALL.iter().find(|kind| check.name.strip_prefix("checks.") == Some(kind.id())) else {
            continue;
        };

        let gate = format!("--deny {}", kind.id());
        let text_of = |kind| findings.iter().find(|finding| finding.kind == kind).map(|finding| finding.text.clone());
        let effect = [*kind, ENDLESS_WRITE_OUTAGE, ENDLESS_READ_OUTAGE].into_iter().find_map(text_of);
        let measured = match (place, effect) {
            (None, _) => "no such finding".to_owned(),
            (Some(place), Some(effect)) if findings[place].status == Status::Fail => {
                findings[place].text = format!("{effect} (limit: {gate})");
                effect
            }
            (Some(_), _) => check.what.clone(),
        };
        denied.push(StatedLimit { gate, measured, met: Some(check.met) });
    }
    denied
}

/// Returns the causes of the first violation and of a failure to recover.
pub(crate) fn causes(scenario: &Scenario, finished: &Finished) -> Vec<Cause> {
    let results = &finished.judgement;
    let mut causes = Vec::new();
    if let Some((report, violation)) = in_order(results).first() {
        causes.push(if hosted::is_hosted(scenario) {
            Cause::new(CauseId::Violation, Symptom::Violation, violation.at, hosted::unknown_cause(report.name))
        } else {
            unknown_cause(report.name, violation.at, "Known bugs are untested")
        });
    }
    if let Some(cause) = Exception::if_first(results).and_then(|exception| hosted::cause_of(&exception)) {
        causes.insert(0, cause);
    }
    // A service's failure shows only at the end of its run, so no fault coincides with it.
    if let Some(guests) = results.guests.as_ref().filter(|_| !faultline_scenario::service::is_tested(scenario)) {
        causes.extend(super::guests::cause(guests, results));
    }
    causes.extend(super::waived::not_recovered(scenario, finished));
    causes
}

/// Returns the cause of a violation that nothing explains. `bugs` is a clause on what is known about bugs.
pub(crate) fn unknown_cause(invariant: &str, at: Instant, bugs: &str) -> Cause {
    let sim = command::name();
    let text = format!("{invariant}: cause unknown. {bugs}; `{sim} explain` traces a simulated run.");
    Cause::new(CauseId::Violation, Symptom::Violation, at, text)
}

/// Returns whether a cause describes the events that led to a violation.
pub(crate) fn is_mechanism(cause: &Cause) -> bool {
    cause.explains == Symptom::Violation
        && !matches!(cause.id, CauseId::Violation | CauseId::BrokenTransaction | CauseId::GuestFaults)
}

/// Drops the unknown cause of a violation that the events explain, and labels the advice, none of which is rerun.
pub(crate) fn settle(causes: &mut Vec<Cause>) {
    if causes.iter().any(is_mechanism) {
        causes.retain(|cause| cause.id != CauseId::Violation);
    }
    for cause in causes {
        label_advice(cause);
    }
}

/// Returns the operator's remedy for a bug of the migration, after a space; empty for other bugs.
fn workaround(defect: Defect) -> &'static str {
    match defect {
        Defect::MigrationReplyLost | Defect::OwnClaimRefused | Defect::DriverDropsElection => {
            " Restart the active controller when the offset in /migration stops advancing."
        }
        Defect::DualWriteDropsChange => " Restart the active controller after its ZooKeeper session has expired.",
        Defect::SyncDeletesRecreatedTopic => " Restart the active controller once more, so that it creates the topic.",
        Defect::CopyMissesRestart => " After the copy, restart any broker that stopped or started during it.",
        Defect::AbortedCopy => " After a controller has failed during the copy, restart each broker that is fenced.",
        Defect::ElectionLeavesReassignment => " Submit the same reassignment again.",
        Defect::StaleMigrationNode => " Delete /migration in every rollback.",
        Defect::FinalizedTooEarly => " Remove the controllers' flag only when every broker runs in KRaft mode.",
        Defect::RaftEpochInPartitionState => " Set /controller_epoch to the Raft epoch during a rollback.",
        Defect::ZnodeVersionBehind | Defect::ZnodeVersionAhead => {
            " After a rollback, restart the brokers of stalled partitions without waiting for full ISRs."
        }
        _ => "",
    }
}

/// Returns the bugs among `defects` that are known to violate an invariant.
pub fn suspects(invariant: &str, defects: Defects) -> Vec<Defect> {
    let id = Invariant::named(invariant).map_or(invariant, |invariant| invariant.name());
    defects.iter().filter(|defect| defect.facts().laws.contains(&id)).collect()
}

/// Returns a cause that names the bugs among `defects` that are known to violate an invariant; `None` if there are
/// none. They are only suspects: reports name a bug after a rerun without it.
pub fn known_defect(invariant: &str, at: Instant, defects: Defects) -> Option<Cause> {
    let sim = command::name();
    let suspects = suspects(invariant, defects);
    let named = |defect: &Defect| format!("{} ({})", defect.word(), defect.ticket());
    let mut names: Vec<String> = suspects.iter().take(MAX_DEFECTS).map(named).collect();
    if suspects.len() > MAX_DEFECTS {
        names.push(format!("{} more", suspects.len() - MAX_DEFECTS));
    }

    let text = match &suspects[..] {
        [] => return None,
        [_] => format!("Known bug {} is enabled in this run and can violate {invariant}.", names[0]),
        _ => format!(
            "Known bugs that violate {invariant} are enabled in this run: {}. `{sim} explain` finds the one.",
            names.join(", ")
        ),
    };
    let fixes: Vec<String> = suspects.iter().take(MAX_DEFECTS).map(|defect| fix(*defect)).collect();
    Some(Cause::new(CauseId::KnownDefect, Symptom::Violation, at, text).with_fix(fixes.join(" ")))
}

/// The start of the sentence for a bug that a release fixes.
pub(crate) const UPGRADE: &str = "Upgrade:";

/// Returns a sentence that names the versions that fix a bug.
pub fn fix(defect: Defect) -> String {
    // The table has only the later of this bug's two ranges of releases.
    if defect == Defect::ReplacedReassignmentHangs {
        return "Cancel a reassignment before you replace it. Only Kafka 3.8 to 4.2 lack replaced-reassignment-hangs."
            .to_owned();
    }

    match defect.facts().fixed_in {
        "never" => {
            format!("No release fixes {0} yet.{1} `--allow {0}` accepts it.", defect.word(), workaround(defect))
        }
        // Only some of the affected components have a fix.
        releases if releases.ends_with("never") => {
            format!("No release fixes {} completely: {releases}.", defect.word())
        }
        releases => format!("{UPGRADE} {} is fixed in {releases}.", defect.word()),
    }
}
