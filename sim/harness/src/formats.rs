//! Renders an application audit as text, JSON, JUnit XML and HTML.

use faultline_audit::page::entries;
use faultline_audit::text::{rows, table};
use faultline_report::html::audit::{self, Entry, Page, Part};
use faultline_report::result::answer::Status;
use faultline_report::text::next_step;
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde_json::{Value, json};

use super::report::{Report, details, explanation, result};
use crate::outcome::Outcome;

/// Returns the report as text. A verbose one describes every failure, not only the problems.
pub fn text(report: &Report, is_verbose: bool) -> String {
    let mut out = format!("{}  {}\n\n{}", report.status(), report.headline(), table(&report.grid()));

    if is_verbose {
        for outcome in &report.outcomes {
            out += &format!("\n{}  {}\n{}", result(outcome), outcome.failure, rows(details(outcome)));
        }
    } else {
        for (title, lines) in report.problems() {
            out += &format!("\n{title}\n{}", rows(lines));
        }
    }

    out += &format!("\n{}\nWhat next\n", rows(report.scope()));
    for command in report.commands() {
        out += &next_step(command.what, &command.text);
    }
    out
}

/// Describes the finding that fails a run or leaves it untested, with its cause and its fix; `None` if there is none.
pub fn failure(outcome: &Outcome) -> Option<String> {
    let finding = outcome.findings.first().filter(|finding| finding.status > Status::Degraded)?;
    Some(format!("{}\n{}", finding.effect, rows(explanation(finding)).trim_end()))
}

/// Returns the type and the fields of each line of JSON output.
pub fn json(report: &Report) -> Vec<(&'static str, Value)> {
    let summary = json!({
        "status": report.status(),
        "headline": report.headline(),
        "end_to_end": report.is_end_to_end(),
        "skipped": Vec::from_iter(report.skipped.iter().map(|(name, why)| json!({"failure": name, "reason": why}))),
        "not_checked": report.not_checked(),
    });
    let runs = report.outcomes.iter().map(|outcome| ("application_run", json!(outcome)));
    runs.chain([("application_audit", summary)]).collect()
}

/// Returns JUnit XML with one test case per failure.
///
/// # Errors
/// The XML cannot be serialised.
pub fn junit(report: &Report) -> Result<String, quick_junit::SerializeError> {
    let name = format!("sim audit {}", report.settings.cluster.scenario.name);
    let mut suite = TestSuite::new(name.as_str());
    for outcome in &report.outcomes {
        let described = format!("{}\n{}repeat {}\n", result(outcome), rows(details(outcome)), report.repeat(outcome));
        let mut status = TestCaseStatus::success();
        if let Some(finding) = report.objection(outcome) {
            status = TestCaseStatus::non_success(if finding.status != Status::CannotJudge {
                NonSuccessKind::Failure
            } else {
                NonSuccessKind::Error
            });
            status.set_type(finding.id).set_message(finding.effect.as_str()).set_description(finding.cause.as_str());
        }

        let mut case = TestCase::new(outcome.failure.as_str(), status);
        case.set_classname(name.as_str()).set_system_out(described).set_system_err(log_tails(outcome).join("\n\n"));
        suite.add_test_case(case);
    }

    for (failure, why) in &report.skipped {
        let status = match report.outcomes.len() == 1 && report.objection(&report.outcomes[0]).is_none() {
            true => TestCaseStatus::non_success(NonSuccessKind::Error),
            false => TestCaseStatus::skipped(),
        };
        let mut case = TestCase::new(failure.as_str(), status);
        case.set_classname(name.as_str()).status.set_message(*why);
        suite.add_test_case(case);
    }
    quick_junit::Report::new("faultline").add_test_suite(suite).to_string()
}

/// Returns the HTML report.
pub fn html(report: &Report) -> String {
    let section = |outcome: &Outcome| {
        let mut entries = entries(details(outcome));
        let lines = log_tails(outcome);
        if !lines.is_empty() {
            entries.push(Entry { label: "End of log", lines, is_code: true });
        }
        Part::List { title: format!("{}: {}", outcome.failure, result(outcome)), entries }
    };

    let mut outcomes: Vec<&Outcome> = report.outcomes.iter().collect();
    outcomes.sort_by_key(|outcome| std::cmp::Reverse(outcome.status));
    let main_problem = report.problems().into_iter().take(1).flat_map(|(_, rows)| rows);

    audit::html(&Page {
        title: format!("Audit of {}", report.title()),
        badge: match report.status() {
            Status::Pass => "PASS",
            Status::Degraded => "DEGRADED",
            Status::CannotJudge => "CANNOT JUDGE",
            Status::Fail => "FAIL",
        },
        headline: report.headline(),
        clean: report.status() == Status::Pass,
        entries: entries(main_problem.chain(report.scope()).collect()),
        parts: [Part::Grid(report.grid())].into_iter().chain(outcomes.into_iter().map(section)).collect(),
        commands: report.commands(),
    })
}

fn log_tails(outcome: &Outcome) -> Vec<String> {
    let logs = outcome.logs.iter().filter(|log| !log.tail.is_empty());
    logs.map(|log| format!("{}:\n{}", log.path.display(), log.tail.join("\n"))).collect()
}
