//! The terminal, JSON, JUnit, the page, `explain`, `replay` and `survey` agree on the same run.

use std::fs;
use std::process::Output;

use serde_json::Value;

use super::question::{Answer, Question, list, word};
use super::{Checked, Outcome};
use crate::common::{all_output, text};
use crate::properties::harness::ensure;

/// Compares the JSON report with some of the other outputs. They take turns, since each costs a run.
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
    let verdict =
        printed.lines().find(|line| ["PASS  ", "DEGRADED  ", "FAIL  "].iter().any(|word| line.contains(word)));
    let expected = answer.headline();
    ensure!(verdict.is_some_and(|line| line.ends_with(expected)), "{command} has {verdict:?}, and JSON `{expected}`");
    Ok(())
}

fn same_status(command: &str, output: &Output, answer: &Answer) -> Result<(), String> {
    let expected = i32::from(answer.is_red());
    ensure!(output.status.code() == Some(expected), "{command} has {}: {}", output.status, answer.headline());
    Ok(())
}

fn check_terminal_and_replay(question: &Question, answer: &Answer) -> Result<(), String> {
    let run = question.output("run", &["--record=run.flt"]);
    same_headline("the terminal", &run, answer)?;
    let replay = question.program().args(["replay", "run.flt"]).output().unwrap();
    same_headline("replay", &replay, answer)?;
    same_status("replay", &replay, answer)?;

    // `Why` is a short form of the first cause, so they end their first clause alike.
    let printed = text(&run);
    let why = printed.lines().find_map(|line| line.strip_prefix("  Why "));
    if let (Some(why), Some(cause), false) = (why, answer.cause(), answer.has_effect("invariant")) {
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

fn page(question: &Question) -> Result<(Output, Value), String> {
    let output = question.output("report", &["--out=page.html"]);
    ensure!(matches!(output.status.code(), Some(0 | 1)), "report: {}", all_output(&output));
    let html = fs::read_to_string(question.directory.join("page.html")).unwrap();
    let data = html.split_once("application/json\">").and_then(|(_, rest)| rest.split_once("</script>")).unwrap().0;
    Ok((output, serde_json::from_str::<Value>(data).unwrap()["header"].take()))
}

fn steps(header: &Value) -> Vec<String> {
    list(&header["scenes"][0]["steps"]).iter().map(|step| word(&step["text"]).to_owned()).collect()
}

/// Returns the sentences of the page's first story.
pub(super) fn steps_of_page(question: &Question) -> Result<Vec<String>, String> {
    Ok(steps(&page(question)?.1))
}

fn check_page_and_explanation(question: &Question, answer: &Answer) -> Result<(), String> {
    let (report, header) = page(question)?;
    same_status("report", &report, answer)?;
    let banner = format!("{}  {}", word(&header["status"]).to_uppercase(), word(&header["summary"]));
    ensure!(banner == answer.headline(), "the page has `{banner}`, and JSON `{}`", answer.headline());
    if header["status"] == "pass" {
        return Ok(());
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

fn check_survey(question: &Question, answer: &Answer) -> Result<(), String> {
    let mut sim = question.program();
    sim.arg("survey").args(question.arguments()).arg(format!("--seeds={}..{}", question.seed, question.seed + 1));
    let survey = sim.args(["--jobs=1", "--json=survey.json", "--junit=survey.xml"]).output().unwrap();
    same_status("survey", &survey, answer)?;

    let read = |name: &str| fs::read_to_string(question.directory.join(name)).unwrap();
    ensure!(read("survey.xml").contains("<failure") == answer.is_red(), "JUnit disagrees with {}", answer.headline());
    let summary: Value = serde_json::from_str(&read("survey.json")).unwrap();
    ensure!(summary["status"] == answer.summary()["status"], "survey has {}: {}", summary["status"], answer.headline());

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
