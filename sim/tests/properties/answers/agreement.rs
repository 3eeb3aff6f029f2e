//! The terminal, JSON, JUnit, the page, `explain`, `replay` and `survey` agree on the same run.

use std::fs;
use std::process::Output;

use serde_json::Value;

use super::gates::Gate;
use super::question::{Answer, Question, list, number, word};
use super::{Checked, Outcome};
use crate::common::{FIX_RERUNS, all_output, page_data, text};
use crate::properties::harness::ensure;

/// Compares the JSON report with some of the other outputs. They take turns, since each costs a run.
const VERDICTS: [&str; 3] = ["PASS  ", "DEGRADED  ", "FAIL  "];

pub(super) fn check(question: &Question, answer: &Answer) -> Checked {
    match question.seed % 3 {
        0 => check_terminal_and_replay(question, answer)?,
        1 => check_page_and_explanation(question, answer)?,
        _ => check_survey(question, answer)?,
    }
    Ok(Outcome::Holds)
}

fn same_headline(command: &str, output: &Output, answer: &Answer) -> Result<(), String> {
    let printed = all_output(output);
    let verdict = printed.lines().find(|line| VERDICTS.iter().any(|word| line.contains(word)));
    let expected = answer.headline();
    ensure!(verdict.is_some_and(|line| line.ends_with(expected)), "{command} has {verdict:?}, and JSON `{expected}`");
    Ok(())
}

fn same_status(command: &str, output: &Output, answer: &Answer) -> Result<(), String> {
    let expected = i32::try_from(number(&answer.line("end")["exit"])).expect("it is a status");
    ensure!(output.status.code() == Some(expected), "{command} has {}: {}", output.status, answer.headline());
    Ok(())
}

fn check_terminal_and_replay(question: &Question, answer: &Answer) -> Result<(), String> {
    let run = question.output("run", &["--record=run.flt"]);
    same_headline("the terminal", &run, answer)?;
    begins_with_missed_limit(question, answer)?;
    let replay = question.program().args(["replay", "run.flt"]).output().unwrap();
    same_status("replay", &replay, answer)?;
    let printed = text(&run);
    let (block, replayed) = (verdict_block(&printed), verdict_block(&text(&replay)));
    ensure!(replayed == block, "replay has {replayed:?}, and the run {block:?}");

    // `Why` is a short form of the first cause, so they end their first clause alike.
    let why = printed.lines().find_map(|line| line.strip_prefix("  Why "));
    if let (Some(why), Some(cause), false) = (why, answer.cause(), has_another_headline(answer)) {
        let cause = word(&cause["text"]);
        let shares_sentence = why.trim().split(". ").any(|sentence| cause.contains(sentence));
        ensure!(
            shares_sentence || cause.starts_with("Known bug"),
            "`Why` is `{}`, and the first cause `{cause}`",
            why.trim()
        );
    }
    Ok(())
}

/// Returns whether the printed headline may be about another finding than the first cause in JSON.
fn has_another_headline(answer: &Answer) -> bool {
    let is_beside_expectation = answer.has_effect("expectation") && answer.has_effect("limit");
    let is_failover =
        answer.has_effect("lost-copies") || answer.has_effect("not-recovered") && answer.has_effect("skipped-records");
    answer.has_effect("invariant") || is_beside_expectation || is_failover
}

/// A run that stopped at a violation may have missed a limit only because it measured nothing.
fn begins_with_missed_limit(question: &Question, answer: &Answer) -> Result<(), String> {
    let is_missed = |gate: &Gate| !matches!(gate, Gate::Degraded) && gate.is_missed(answer);
    if question.gates.iter().any(is_missed) && !answer.has_effect("stopped") {
        ensure!(answer.headline().contains("(limit: --"), "the headline has no limit: {}", answer.headline());
    }
    Ok(())
}

/// Returns the first block of a report, without the row on other seeds, which the page keeps apart.
fn first_block(printed: &str) -> String {
    let lines = printed.lines().take_while(|line| !line.is_empty() && !line.starts_with("  Seeds "));
    lines.map(|line| format!("{line}\n")).collect()
}

/// Like [`first_block`], for a report that may begin with the check before maintenance.
fn verdict_block(printed: &str) -> String {
    let is_verdict = |line: &str| VERDICTS.iter().any(|word| line.starts_with(word));
    first_block(&String::from_iter(printed.split_inclusive('\n').skip_while(|line| !is_verdict(line))))
}

/// Runs a subcommand. It searches for fixes if the question is red, which is when users need one.
fn with_fixes(question: &Question, answer: &Answer, subcommand: &str, flags: &[&str]) -> Output {
    let mut sim = question.program();
    if answer.is_red() {
        sim.env_remove(FIX_RERUNS);
    }
    sim.arg(subcommand).args(question.arguments()).args(flags).output().unwrap()
}

fn header_of(question: &Question, output: &Output) -> Result<Value, String> {
    ensure!(matches!(output.status.code(), Some(0..=2)), "report: {}", all_output(output));
    Ok(page_data(&question.directory.join("page.html"))["header"].take())
}

fn steps(header: &Value) -> Vec<String> {
    list(&header["scenes"][0]["steps"]).iter().map(|step| word(&step["text"]).to_owned()).collect()
}

/// Returns the sentences of the page's first story.
pub(super) fn steps_of_page(question: &Question) -> Result<Vec<String>, String> {
    Ok(steps(&header_of(question, &question.output("report", &["--out=page.html"]))?))
}

fn check_page_and_explanation(question: &Question, answer: &Answer) -> Result<(), String> {
    let seed = format!("--seed={}", question.seed);
    let report = with_fixes(question, answer, "report", &[&seed, "--out=page.html"]);
    let header = header_of(question, &report)?;
    same_status("report", &report, answer)?;
    let banner = format!("{}  {}", word(&header["status"]).to_uppercase(), word(&header["summary"]));
    ensure!(banner == answer.headline(), "the page has `{banner}`, and JSON `{}`", answer.headline());
    if header["status"] == "pass" {
        return Ok(());
    }

    let terminal = first_block(&text(&with_fixes(question, answer, "run", &[&seed, "--record=other.flt"])));
    ensure!(header["block"] == terminal, "the page has {}, and the terminal {terminal:?}", header["block"]);
    if let Some(fix) = answer.of_type("fix").next().filter(|_| answer.is_red()) {
        ensure!(
            terminal.contains("\n  Fix "),
            "JSON has the fix {}, and the first block none: {terminal}",
            fix["text"]
        );
    }

    let explained = question.output("explain", &["--jobs=1"]);
    same_headline("explain", &explained, answer)?;
    same_status("explain", &explained, answer)?;
    let explained = text(&explained);
    for step in steps(&header) {
        ensure!(explained.contains(&step), "explain lacks the page's step `{step}`");
    }
    Ok(())
}

pub(super) fn check_survey(question: &Question, answer: &Answer) -> Result<(), String> {
    let seeds = format!("--seeds={}..{}", question.seed, question.seed + 1);
    let out = tempfile::tempdir_in(&question.directory).unwrap();
    let out_flag = format!("--out={}", out.path().display());
    let flags = [&seeds, &out_flag, "--jobs=1", "--json=survey.json", "--junit=survey.xml"];
    let survey = with_fixes(question, answer, "survey", &flags);
    same_status("survey", &survey, answer)?;

    let read = |name: &str| fs::read_to_string(question.directory.join(name)).unwrap();
    ensure!(read("survey.xml").contains("<failure") == answer.is_red(), "JUnit disagrees with {}", answer.headline());
    let summary: Value = serde_json::from_str(&read("survey.json")).unwrap();
    ensure!(summary["status"] == answer.summary()["status"], "survey has {}: {}", summary["status"], answer.headline());

    let page = page_data(&out.path().join("index.html"));
    // A campaign's row on other seeds is about its fix, and belongs to its first block.
    let printed = text(&survey);
    let block = String::from_iter(printed.split_inclusive('\n').take_while(|line| *line != "\n"));
    check_campaign_blocks(&block, &page, &read("survey.xml"), &summary)?;
    check_campaign_marks(answer, &[text(&survey), page.to_string(), read("survey.xml")])?;

    // A violation's cause is worded for its whole group.
    if let (Some(of_group), Some(cause), false) =
        (summary["groups"][0]["cause"].as_str(), answer.cause(), answer.has_effect("invariant"))
    {
        let first = word(&cause["text"]).split(". ").next().unwrap();
        ensure!(
            of_group.contains(first) || cause["id"] == "known-defect",
            "survey has the cause `{of_group}`, and the run `{first}`"
        );
    }
    Ok(())
}

/// Each report of a campaign has the marks that its only run prints, which omits those of an abandoned cluster.
fn check_campaign_marks(answer: &Answer, reports: &[String]) -> Result<(), String> {
    if answer.is_red() && answer.has_effect("invariant") {
        // That headline leaves NO RECOVERY to the row on the violation.
        return Ok(());
    }
    for (report, mark) in reports.iter().flat_map(|report| [(report, "DATA LOSS"), (report, "NO RECOVERY")]) {
        let line = report.lines().find(|line| line.contains(mark));
        ensure!(line.is_some() == answer.headline().contains(mark), "{mark}: {line:?}, and {}", answer.headline());
    }
    Ok(())
}

/// Compares the first block of a campaign on the terminal, on its page and in JUnit, and looks for each fix in all three.
fn check_campaign_blocks(terminal: &str, page: &Value, junit: &str, summary: &Value) -> Result<(), String> {
    let banner = word(&page["verdict"]);
    ensure!(banner.starts_with(terminal), "the campaign's page has {banner:?}, and the terminal {terminal:?}");
    let block = xml_text(junit, "system-out");
    ensure!(block.trim() == terminal.trim(), "JUnit has {block:?}, and the terminal {terminal:?}");

    let Some(fix) = summary["groups"][0]["fixes"][0].as_str() else { return Ok(()) };
    ensure!(terminal.contains(fix), "the first block lacks the fix `{fix}`: {terminal}");
    let cases = list(&page["parts"]).iter().find(|part| part["kind"] == "cases").unwrap();
    ensure!(word(&cases["failures"][0]["what"]).contains(fix), "the page's card lacks the fix `{fix}`");
    ensure!(xml_text(junit, "failure").contains(fix), "the failure in JUnit lacks the fix `{fix}`");
    Ok(())
}

/// Returns the text of the last element with a name. A suite's output follows that of its cases.
fn xml_text(xml: &str, name: &str) -> String {
    let start = xml.rsplit_once(&format!("</{name}>")).unwrap_or_default().0;
    let mut text = start.rsplit_once('>').unwrap_or_default().1.to_owned();
    for (entity, character) in [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&apos;", "'"), ("&amp;", "&")] {
        text = text.replace(entity, character);
    }
    text
}
