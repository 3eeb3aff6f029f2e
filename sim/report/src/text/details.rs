//! The verdict in full: all effects, causes and fixes, and what was checked.

use std::fmt::Write as _;

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::checks::exception::stated_expectations;
use faultline_analysis::checks::expectations::Met;
use faultline_analysis::checks::guests::GuestResults;
use faultline_analysis::impact::{Cause, CauseId};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_analysis::timeline::{about, many};
use faultline_invariants::{Invariant, InvariantReport, Outcome};
use faultline_run::run::Finished;
use faultline_scenario::expect::Severity;
use faultline_types::guest::{CLIENTS_FINISH, INVARIANT_PREFIX, NO_CLIENT_ERROR, NO_PANIC, NOT_BUSY};

use crate::hosted::{self, Code};
use crate::result::answer::Status;
use crate::result::causes::as_advice;
use crate::result::class::{self, Classification};
use crate::result::effects::{applications, steps, violations};
use crate::result::marks::shown_headline;
use crate::result::stated::StatedLimit;
use crate::result::{self, RunResult};

/// Maximum number of invariants to name.
const MAX_NAMED: usize = 4;
/// Maximum number of causes to print without `--verbose`.
const MAX_CAUSES: usize = 5;
/// Width of the labels.
const LABEL: usize = 10;

/// Formats the first line: the status and the worst effect.
pub fn headline(result: &RunResult) -> String {
    format!("{}  {}", result.status(), shown_headline(result))
}

/// Formats the verdict with its effects, causes and checks. `verbose` adds the minor causes.
pub fn text(result: &RunResult, results: &CheckResults, verbose: bool) -> String {
    effects(result, results)
        + &cause_rows(result, verbose)
        + &fix_rows(result, verbose)
        + &coverage(result, results, verbose)
}

/// Formats the part of the verdict that needs no rerun: the headline, the violation and the other effects.
pub fn effects(result: &RunResult, results: &CheckResults) -> String {
    format!("{}\n{}", headline(result), finding_rows(result, results, 1))
}

/// Formats the violation and the findings, without the first `skipped` ones.
pub fn finding_rows(result: &RunResult, results: &CheckResults, skipped: usize) -> String {
    let mut out = String::new();
    rows(&mut out, "Exception", hosted::stack_trace(results));
    let violated = violations::in_order(results);
    if let [(report, first), later @ ..] = &violated[..] {
        rows(&mut out, "Invariant", [format!("{} ({})", report.law.description(), report.source)]);
        rows(&mut out, "State", [result.topics.for_violation(first.law).translate(&first.state)]);
        if let Some((_, last)) = later.last() {
            let when = if last.at == first.at {
                "at the same moment".to_owned()
            } else {
                format!("within {}", about(last.at - first.at))
            };
            let count = many(later.len() as u64, "more invariant");
            let names = named(later.iter().map(|(report, _)| *report));
            rows(&mut out, "Then", [format!("{count} violated {when}, mostly as a consequence: {names}")]);
        }
    }

    let further = result.findings()[1..].iter().map(|finding| finding.text.clone());
    rows(&mut out, "Impact", [shown_headline(result)].into_iter().chain(further).skip(skipped));
    rows(&mut out, "Limits", StatedLimit::all(result).iter().map(StatedLimit::text));
    rows(&mut out, "Code", result.code.iter().flat_map(Code::lines));
    out
}

/// Formats the end of the verdict: the real clients, and what was simulated and checked.
pub fn coverage(result: &RunResult, results: &CheckResults, verbose: bool) -> String {
    let mut out = applications::text(&result.impact, verbose);
    rows(&mut out, "Not simulated", result.not_simulated.iter().cloned());
    rows(&mut out, "Checks", checks(results));
    out
}

/// Formats the causes and their remedies.
pub fn causes(result: &RunResult, verbose: bool) -> String {
    cause_rows(result, verbose) + &fix_rows(result, verbose)
}

/// Formats the causes.
pub fn cause_rows(result: &RunResult, verbose: bool) -> String {
    let mut out = String::new();
    let shown = shown_causes(result, verbose);
    let hidden = result.causes.len().saturating_sub(shown.len());
    for cause in shown {
        rows(&mut out, "Cause", [cause.text.clone()]);
    }
    if hidden > 0 {
        rows(&mut out, "", [format!("--verbose lists {}.", many(hidden as u64, "more cause"))]);
    }
    out
}

/// Formats the tested fixes, the advice, and what the reruns left open.
pub fn fix_rows(result: &RunResult, verbose: bool) -> String {
    let mut out = String::new();
    rows(&mut out, "Class", class::of(result).map(Classification::text));
    for (label, lines) in result::steps::rows(result, fixes(result, verbose), true) {
        rows(&mut out, label, lines);
    }
    rows(&mut out, "Reruns", result.rerun_notes.iter().cloned());
    out
}

/// Returns the lines under `Fix`. A run that passes needs none.
pub fn fixes(result: &RunResult, verbose: bool) -> Vec<String> {
    if result.status() == Status::Pass {
        return Vec::new();
    }
    match class::no_change(result) {
        // A change that only shortens the outage is of interest in the details.
        Some(text) if verbose => [&[text.to_owned()], &result.fixes[..]].concat(),
        Some(text) => vec![text.to_owned()],
        None => remedies(&result.fixes, !result.bugs.is_empty(), shown_causes(result, verbose)),
    }
}

/// Returns the `tested` fixes, followed by the advice for `causes`. Only the upgrade for a first cause that is a known
/// bug leads, if reruns have blamed it (`is_blamed`) and no tested fix is for its effect.
pub(crate) fn remedies<'a>(
    tested: &[String],
    is_blamed: bool,
    causes: impl IntoIterator<Item = &'a Cause>,
) -> Vec<String> {
    let causes: Vec<&Cause> = causes.into_iter().collect();
    let mut lines = tested.to_vec();
    let is_upgrade = |cause: &Cause| {
        cause.id == CauseId::KnownDefect && cause.fix.as_ref().is_some_and(|fix| fix.contains(violations::UPGRADE))
    };
    if let Some(first) = causes.first().filter(|first| is_blamed && is_upgrade(first)) {
        let mut fixes =
            causes.iter().filter(|cause| cause.explains == first.explains).filter_map(|cause| cause.fix.as_ref());
        if !fixes.any(|fix| tested.contains(fix)) {
            lines.splice(..0, first.fix.clone());
        }
    }

    for advice in causes.iter().filter_map(|cause| cause.fix.as_ref()) {
        if !lines.contains(advice) {
            lines.push(advice.clone());
        }
    }

    // The rest of such advice is an addition to the tested fix, so it follows that.
    let repeating =
        Vec::from_iter(lines.extract_if(.., |line| without_repeats(line, tested).as_deref() != Some(line.as_str())));
    lines.extend(repeating.iter().filter_map(|advice| without_repeats(advice, tested)));
    lines
}

/// Returns a line without the untested advice that a tested fix has too; `None` if nothing else remains.
pub(crate) fn without_repeats(line: &str, tested: &[String]) -> Option<String> {
    let Some(advice) = line.strip_prefix(&as_advice("")) else { return Some(line.to_owned()) };
    let is_new = |sentence: &&str| !tested.iter().any(|fix| fix.contains(sentence.trim_end()));
    let rest = String::from_iter(advice.split_inclusive(". ").filter(is_new));
    if rest.is_empty() { None } else { Some(as_advice(rest.trim_end())) }
}

fn shown_causes(result: &RunResult, verbose: bool) -> Vec<&Cause> {
    if verbose { result.causes.iter().chain(&result.minor_causes).collect() } else { main_causes(result) }
}

/// Returns the first causes, and in any case those of the failed steps that the verdict names.
fn main_causes(result: &RunResult) -> Vec<&Cause> {
    let mut room_for_steps = steps::MAX_FAILURES;
    let mut room_for_others = MAX_CAUSES;
    let mut shown = Vec::new();
    for cause in &result.causes {
        let room = if cause.id == CauseId::StepFailed { &mut room_for_steps } else { &mut room_for_others };
        if *room > 0 {
            *room -= 1;
            shown.push(cause);
        }
    }
    shown
}

/// Appends lines under one label.
pub fn rows(out: &mut String, label: &str, lines: impl IntoIterator<Item = String>) {
    let width = LABEL.max(label.len() + 1);
    for (index, line) in lines.into_iter().enumerate() {
        let label = if index == 0 { label } else { "" };
        let _ = writeln!(out, "  {label:<width$} {line}");
    }
}

/// Summarises which invariants and expectations were checked.
pub(crate) fn checks(results: &CheckResults) -> Vec<String> {
    let reports = || results.reports.iter();
    let passed = reports().filter(|report| report.outcome == Outcome::Held && report.permitted == 0).count();
    let passed = passed + results.guests.as_ref().map_or(0, |guests| passed_by_guests(guests, results.ended_early));
    let mut counts = vec![format!("{} passed", many(passed as u64, "invariant"))];
    match Vec::from_iter(reports().filter(|report| matches!(report.outcome, Outcome::NotJudged(_))))[..] {
        [] => {}
        [InvariantReport { name, outcome: Outcome::NotJudged(why), .. }] => {
            counts.push(format!("1 could not be checked ({name}: {why})"));
        }
        ref several => counts.push(format!("{} could not be checked", several.len())),
    }

    let met = results.expectations.iter().filter(|met| met.met).count();
    let all = stated_expectations(results).count();
    if all > 0 {
        counts.push(format!("{met} of {} met", many(all as u64, "expectation")));
    }
    let mut lines = vec![counts.join("; ")];

    let (by_design, allowed): (Vec<&InvariantReport>, Vec<_>) =
        reports().filter(|report| report.permitted > 0).partition(|report| report.law == Invariant::WriteCycle);
    if !allowed.is_empty() {
        let count = many(allowed.len() as u64, "invariant");
        lines.push(format!("{count} violated in a way that the configuration allows: {}", named(allowed.into_iter())));
    }
    for report in by_design {
        let cycles = many(report.permitted, "write cycle");
        lines.push(format!("{cycles} between transactions, which Kafka allows by design: {}", report.name));
    }
    lines
}

/// Counts the guests' own and built-in invariants that passed.
fn passed_by_guests(guests: &GuestResults, ended_early: bool) -> usize {
    let mut passed = guests.passed.len();
    for name in [NO_PANIC, NOT_BUSY, NO_CLIENT_ERROR, CLIENTS_FINISH] {
        let is_checked = name != CLIENTS_FINISH || !ended_early;
        let is_violated =
            guests.violations.iter().any(|violation| violation.id.strip_prefix(INVARIANT_PREFIX) == Some(name));
        if is_checked && !is_violated {
            passed += 1;
        }
    }
    passed
}

fn named<'a>(reports: impl ExactSizeIterator<Item = &'a InvariantReport>) -> String {
    let more = if reports.len() > MAX_NAMED { ", ..." } else { "" };
    reports.take(MAX_NAMED).map(|report| report.name).collect::<Vec<_>>().join(", ") + more
}

/// Formats the violations of a run, followed by `sentences`. The status is omitted, because computing it needs the
/// impact. Prefer [`text`].
#[doc(hidden)]
pub fn verdict(finished: &Finished, sentences: &[String]) -> String {
    let failures =
        violations::findings(finished, &TopicNames::default()).into_iter().map(|effect| format!("{}\n", effect.text));
    failures.chain(sentences.iter().map(|sentence| format!("  {sentence}\n"))).collect()
}

/// Returns the outcome of an expectation as a label.
pub(crate) fn word(met: &Met) -> &'static str {
    match (met.met, met.known, met.severity) {
        (true, ..) => "met",
        (false, false, _) => "UNKNOWN",
        (false, true, Severity::Critical) => "NOT MET",
        (false, true, Severity::Warning) => "WARNING",
    }
}

/// Formats the table of the scenario's expectations.
pub fn expectations(results: &CheckResults) -> String {
    if stated_expectations(results).next().is_none() {
        return String::new();
    }
    let mut out = String::from("\nExpectations of the scenario\n");
    for met in stated_expectations(results) {
        let _ = writeln!(out, "  {:<8} {}", word(met), met.what);
    }
    out
}

#[test]
fn only_the_upgrade_for_a_blamed_bug_precedes_a_tested_fix() {
    use faultline_analysis::impact::Symptom;
    use faultline_types::time::Instant;

    let tested = ["Set a=1. Rerun: write outage 60 s -> 9 s.".to_owned()];
    let position_of_tested = |id, advice: &str, is_blamed| {
        let cause = Cause::new(id, Symptom::Violation, Instant::ZERO, String::new()).with_fix(as_advice(advice));
        remedies(&tested, is_blamed, [&cause]).iter().position(|line| *line == tested[0])
    };
    assert_eq!(position_of_tested(CauseId::NoQuorum, "Run three controllers.", true), Some(0));
    assert_eq!(position_of_tested(CauseId::KnownDefect, "No release fixes a.", true), Some(0));
    assert_eq!(position_of_tested(CauseId::KnownDefect, "Upgrade: a is fixed in 3.0.1.", false), Some(0));
    assert_eq!(position_of_tested(CauseId::KnownDefect, "Upgrade: a is fixed in 3.0.1.", true), Some(1));
}

#[test]
fn advice_loses_the_sentences_that_a_tested_fix_has() {
    let tested = ["Upgrade: a is fixed in 3.0.1. Rerun without the bug: write outage 9 min -> 19 s.".to_owned()];
    let rest = |advice: &str| without_repeats(&as_advice(advice), &tested);
    assert_eq!(rest("Upgrade: a is fixed in 3.0.1."), None);
    assert_eq!(rest("Upgrade: a is fixed in 3.0.1. No release fixes b."), Some(as_advice("No release fixes b.")));
    assert_eq!(without_repeats(&tested[0], &tested).as_ref(), Some(&tested[0]));
}
