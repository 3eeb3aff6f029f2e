//! Compares a case before and after its fix.

use serde_json::Value;

use super::{Case, figures};
use crate::common::{FIX_RERUNS, text};
use crate::properties::answers::gates::Gate;
use crate::properties::answers::phrases::Phrase;
use crate::properties::answers::question::{Answer, Question, list, word};
use crate::properties::harness::ensure;

const OTHER_SEEDS: u64 = 8;

/// A case and the answer to its command.
pub(super) struct Side<'a> {
    pub(super) case: &'a Case,
    pub(super) answer: &'a Answer,
}

/// The whole command passes, or else the fix says that it does not and improves a figure that failed.
pub(super) fn claim(fix: &Value, before: &Side<'_>, after: &Side<'_>) -> Result<(), String> {
    let still_misses = word(&fix["text"]).contains("still misses");
    ensure!(still_misses != list(&fix["still_missed"]).is_empty(), "still_missed is {}", fix["still_missed"]);
    if let Some(is_safe) = fix["is_safe"].as_bool() {
        let check = after.answer.line("maintenance");
        ensure!(is_safe == (check["verdict"] == "SAFE"), "is_safe is {is_safe}, but: {}", check["headline"]);
        let (exit, passes) = (after.answer.exit, is_safe && !still_misses);
        ensure!((exit == 0) == passes, "exit status {exit}: {}", check["headline"]);
        return Ok(());
    }

    let misses_check = list(&fix["still_missed"]).iter().any(|limit| word(limit).contains("before maintenance"));
    let fails_check = after.answer.of_type("maintenance").any(|check| check["verdict"] != "SAFE");
    ensure!(misses_check == fails_check, "still_missed is {}, unlike the check", fix["still_missed"]);
    let (exit, check) = (after.answer.exit, after.answer.line("maintenance")["headline"].as_str().unwrap_or_default());
    ensure!((exit == 1) == still_misses, "exit status {exit}: {} {check}", after.answer.headline());
    if !still_misses {
        return Ok(());
    }

    figures::check_gain(fix, before.answer, after.answer)?;
    let missed = Vec::from_iter(before.case.question.gates.iter().filter(|gate| gate.is_missed(before.answer)));
    let improves = |gate: &&Gate| gate.harm(after.answer) < gate.harm(before.answer);
    let removes_violation = before.answer.has_effect("invariant") && !after.answer.has_effect("invariant");
    // No setting helps clients that are cut off themselves, so a fix may shorten only the others' outage.
    let helps_others = fix["gains"][0]["figure"] == "write_outage_outside_ns";
    let helps = missed.is_empty() || removes_violation || helps_others || missed.iter().any(improves);
    ensure!(helps, "nothing that failed is better: {}", after.answer.headline());
    Ok(())
}

/// The fix changes the running cluster, its clients or the operator's steps, and with them the run.
pub(super) fn effect(before: &Side<'_>, after: &Side<'_>) -> Result<(), String> {
    let has_same_steps = before.case.question.arguments() == after.case.question.arguments();
    ensure!(!has_same_steps || !before.case.deployment.acts_like(&after.case.deployment), "nothing has changed");

    let [old, new] = [before, after].map(|side| &side.answer.line("end")["fingerprint"]);
    // A fix of an UNSAFE stop addresses the check, and need not change a run that passed.
    ensure!(!before.answer.is_red() || old != new, "the run is the same, event for event");
    Ok(())
}

/// No more of the next seeds fail than before.
pub(super) fn other_seeds(before: &Question, after: &Question) -> Result<(), String> {
    // Most fixes pass with every seed, and then the seeds need no run without the fix.
    let failing = count_failures(after, OTHER_SEEDS)?;
    let failed = count_failures(before, failing)?;
    ensure!(failing <= failed, "{failing} of {OTHER_SEEDS} other seeds fail, and {failed} did before");
    Ok(())
}

/// Counts the other seeds that fail, up to `enough`.
fn count_failures(question: &Question, enough: u64) -> Result<u64, String> {
    let (mut other, mut failures) = (question.clone(), 0);
    for seed in question.seed + 1..=question.seed + OTHER_SEEDS {
        if failures == enough {
            break;
        }
        other.seed = seed;
        failures += u64::from(other.measure()?.exit == 1);
    }
    Ok(failures)
}

/// Each broker that could be stopped still can, unless the fix says otherwise.
pub(super) fn stops(fix: &Value, before: &Case, after: &Question) -> Result<(), String> {
    let price = word(&fix["text"]).split_once("Price: ").map(|(_, price)| price).or(fix["price"].as_str());
    // Only the fix of a run has the field.
    let says_so = match fix["blocks_stops"].as_bool() {
        Some(blocks_stops) => blocks_stops && price.is_some(),
        None => price.is_some_and(|price| price.contains("stop") || price.contains("UNSAFE")),
    };
    if !says_so && let Some(broker) = blocked_stop(before, after)? {
        return Err(format!("the stop of broker {broker} was SAFE, and is UNSAFE now"));
    }
    Ok(())
}

/// Returns a broker whose stop is `SAFE` before a change, and `UNSAFE` after it.
pub(super) fn blocked_stop(before: &Case, after: &Question) -> Result<Option<u64>, String> {
    for &broker in &before.deployment.clusters[0].brokers {
        if stop_verdict(after, broker)? == "UNSAFE" && stop_verdict(&before.question, broker)? == "SAFE" {
            return Ok(Some(broker));
        }
    }
    Ok(None)
}

fn stop_verdict(question: &Question, broker: u64) -> Result<String, String> {
    let mut stop = question.clone();
    stop.faults = vec![Phrase { text: format!("stop broker{broker} for 10s"), at_ms: 1_000 }];
    stop.gates.clear();
    stop.options.retain(|option| !["--fault", "--deny", "--duration"].iter().any(|flag| option.starts_with(flag)));
    let answer = stop.measure()?;
    Ok(answer.line("maintenance")["verdict"].as_str().ok_or("the stop was not checked")?.to_owned())
}

/// The text has the edits and commands of the JSON as rows, and no others.
pub(super) fn rows(fix: &Value, question: &Question) -> Result<(), String> {
    let output = text(&question.command("run").env_remove(FIX_RERUNS).arg("--record=other.flt").output().unwrap());

    let commands = Vec::from_iter(list(&fix["commands"]).iter().map(word)).join(" ");
    let printed = labelled(&output, "Run");
    ensure!(printed == normalised(&commands), "the text runs `{printed}`, and the JSON `{commands}`");

    let printed = Vec::from_iter(labelled(&output, "Edit").split(' ').map(expanded)).join(" ");
    let mut rest = printed.clone();
    for edit in list(&fix["edits"]) {
        let place = match (edit["file"].as_str(), edit["line"].as_u64()) {
            (Some(file), Some(line)) => format!("{file}:{line}"),
            (file, _) => file.unwrap_or_default().to_owned(),
        };
        for part in word(&edit["text"]).lines().map(normalised).chain([place]) {
            ensure!(printed.contains(&part), "no Edit row has `{part}`: {printed}");
            rest = rest.replace(&part, "");
        }
    }
    ensure!(!rest.contains('=') && !rest.contains(".properties"), "the JSON lacks an edit of the text: {printed}");
    Ok(())
}

/// Joins the rows with a label under the first `Fix`, with their continuation lines.
fn labelled(output: &str, wanted: &str) -> String {
    let (mut label, mut fixes) = ("", 0);
    let mut parts = Vec::new();
    for line in output.lines() {
        let mut content = line.trim_start();
        // A label is indented by two spaces, and followed by at least two.
        if line.len() - content.len() <= 2 {
            (label, content) = content.split_once("  ").unwrap_or_default();
            fixes += u32::from(matches!(label, "Fix" | "Or"));
        }
        if label == wanted && fixes == 1 {
            parts.push(content);
        }
    }
    normalised(&parts.join(" "))
}

/// Expands the braces with which one row names several files, as a shell does.
fn expanded(word: &str) -> String {
    let Some((prefix, rest)) = word.split_once('{') else { return word.to_owned() };
    let Some((names, suffix)) = rest.split_once('}') else { return word.to_owned() };
    Vec::from_iter(names.split(',').map(|name| format!("{prefix}{name}{suffix}"))).join(" ")
}

/// Removes the differences that wrapping makes.
fn normalised(text: &str) -> String {
    Vec::from_iter(text.split_whitespace().filter(|word| *word != "\\")).join(" ")
}
