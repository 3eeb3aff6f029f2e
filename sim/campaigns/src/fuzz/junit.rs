//! JUnit XML reports for CI systems.

use std::collections::BTreeMap;

use faultline_report::result::answer::Status;
use faultline_run::guard::PANIC;
use faultline_scenario::swarm::Configuration;
use quick_junit::{NonSuccessKind, Report, SerializeError, TestCase, TestCaseStatus, TestSuite};

use super::case::CaseResult;
use super::known_bugs;
use super::scored::ScoredCase;
use super::spec::Spec;

/// Returns a report with one test case per seed.
///
/// # Errors
/// The report cannot be serialised as XML.
pub fn report(
    spec: &Spec,
    results: &BTreeMap<u64, CaseResult>,
    repeat: impl Fn(u64) -> String,
) -> Result<String, SerializeError> {
    let results = results.iter().map(|(seed, result)| (*seed, result.clone().into())).collect();
    serialised(suite(spec, &results, repeat, |_| None, |_| Vec::new()))
}

/// Like [`report`], with the campaign's first block and with the results of its reruns.
///
/// # Errors
/// The report cannot be serialised as XML.
pub fn of_campaign(campaign: &super::report::Report<'_>) -> Result<String, SerializeError> {
    let of_reruns = |case: &ScoredCase| {
        let Some(group) = campaign.group_of(case) else { return Vec::new() };
        let seed = group.smallest;
        // Only the smallest seed of a group is rerun.
        let source = if seed == case.seed { String::new() } else { format!("(seed {seed}) ") };
        let mut lines = Vec::new();
        if case.cause().is_none() {
            lines.extend(campaign.causes.get(&seed).map(|cause| format!("cause {source}{cause}")));
        }
        lines.extend(campaign.classes.get(&seed).map(|class| format!("class {source}{}", class.text())));
        for (label, texts) in campaign.remedies(group).iter().flat_map(|fix| fix.rows(&source)) {
            lines.extend(texts.iter().map(|text| format!("{} {text}", label.to_lowercase())));
        }
        lines
    };

    let repeat = |seed| campaign.provenance.command(seed);
    let missed_gate = |case: &ScoredCase| campaign.impacts.gate_beside(case);
    let mut suite = suite(campaign.spec, campaign.results, repeat, missed_gate, of_reruns);
    if let Some(doubt) = campaign.impacts.doubt() {
        let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
        status.set_type("CANNOT JUDGE").set_message(doubt);
        let mut case = TestCase::new("coverage", status);
        case.set_classname(suite.name.clone());
        suite.add_test_case(case);
    }
    suite.set_system_out(campaign.first_block());
    serialised(suite)
}

fn serialised(suite: TestSuite) -> Result<String, SerializeError> {
    let mut report = Report::new("faultline");
    report.add_test_suite(suite);
    report.to_string()
}

/// Returns one test case per seed. `missed_gate` describes a gate that a case missed besides its failure, and `of_reruns`
/// returns the lines that follow the cause of a failure.
fn suite(
    spec: &Spec,
    results: &BTreeMap<u64, ScoredCase>,
    repeat: impl Fn(u64) -> String,
    missed_gate: impl Fn(&ScoredCase) -> Option<String>,
    of_reruns: impl Fn(&ScoredCase) -> Vec<String>,
) -> TestSuite {
    let suite_name = match spec.configuration {
        Configuration::AsWritten => format!("sim survey {}", spec.name),
        _ => format!("sim fuzz {} ({})", spec.name, spec.profile_word()),
    };
    let mut suite = TestSuite::new(suite_name.clone());
    for known in known_bugs::count(results) {
        let value = format!("{} in {}", known.bug.text(), known.frequency());
        suite.add_property((format!("known-bug.{}", known.bug.name), value));
    }
    for result in results.values() {
        let status = result.finding().map_or_else(TestCaseStatus::success, |failure| {
            let mut status = match failure.law.as_str() {
                _ if result.allowed.is_some() => TestCaseStatus::skipped(),
                PANIC => TestCaseStatus::non_success(NonSuccessKind::Error),
                _ => TestCaseStatus::non_success(NonSuccessKind::Failure),
            };
            status.set_type(failure.law.as_str());
            let what = match missed_gate(result) {
                Some(gate) => format!("{gate}; also {}", failure.what),
                None => failure.what.clone(),
            };
            status.set_message(result.allowed_headline().unwrap_or_else(|| result.marked(&what)));
            let mut lines = vec![result.printed(&what)];
            lines.extend(result.cause().map(|cause| format!("cause {}", cause.text)));
            lines.extend(of_reruns(result));
            lines.extend(result.refusal().map(|reason| format!("bugs {reason}")));
            lines.push(format!("repeat {}", repeat(result.seed)));
            lines.extend(failure.replay.as_ref().map(|file| format!("replay {file}")));
            status.set_description(lines.join("\n") + "\n");
            status
        });
        let mut case = TestCase::new(format!("seed {}", result.seed), status);
        case.set_classname(suite_name.as_str());
        // JUnit has no status between success and failure.
        if let Some(run) =
            result.metrics.as_ref().filter(|run| run.status == Status::Degraded && result.finding().is_none())
        {
            case.set_system_out(format!("{}  {}", run.status, result.headline()));
        }
        suite.add_test_case(case);
    }
    // Without this case, a campaign that ran on assumed values would look green.
    let unread = super::own::unread(spec);
    if let Some(first) = unread.first() {
        let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
        status.set_type("CANNOT JUDGE").set_message(first.as_str()).set_description(unread.join("\n"));
        let mut case = TestCase::new("input", status);
        case.set_classname(suite_name.as_str());
        suite.add_test_case(case);
    }
    suite
}
