//! A fix's `--set` arguments give its printed figures, and nothing gets worse unannounced.

use serde_json::Value;

use super::operator::flags;
use crate::properties::answers::question::{Answer, Question, list, number, word};
use crate::properties::harness::ensure;

/// The figures that are graver than any wait.
const DAMAGE: [&str; 4] = ["violations", "lost_records", "skipped_records", "not_recovered"];
/// The figures that a fix must report if they rise, each with the smallest rise that counts.
const ANNOUNCED: [(&str, u64); 8] = [
    ("violations", 1),
    ("not_recovered", 1),
    ("lost_records", 1),
    ("skipped_records", 1),
    ("failed_sends", 1),
    ("duplicates", 1),
    ("write_outage_ns", 1_000_000_000),
    // Any rebalance repeats the records of one commit interval, which are 15 at this rate.
    ("reread_records", 30),
];

/// Checks all fixes of a run.
pub(super) fn check_flags(question: &Question, before: &Answer) -> Result<(), String> {
    for text in list(&before.summary()["causes"]).iter().filter_map(|cause| cause["fix"].as_str()) {
        let is_tested = before.of_type("fix").any(|fix| fix["text"] == text) || text.contains("Rerun without the bug");
        ensure!(is_tested || text.starts_with("(not simulated) "), "neither rerun nor labelled: {text}");
    }

    // A reassignment, a change of servers and a wait have no `--set`.
    for fix in before.of_type("fix").filter(|fix| !list(&fix["set"]).is_empty()) {
        let (flags, text) = (flags(fix)?, word(&fix["text"]));
        ensure!(
            fix["set"] == flags.chunks(2).map(|flag| flag[1].as_str()).collect::<Value>(),
            "{} in `{text}`",
            fix["set"]
        );

        // Its figures are those of a run without these bugs.
        if !list(&fix["known_bugs"]).is_empty() {
            continue;
        }

        let mut changed = question.clone();
        changed.options.extend(flags);
        let after = changed.measure()?;
        for shift in list(&fix["gains"]).iter().chain(list(&fix["costs"])) {
            let [was, is] = [before, &after].map(|answer| figure(answer, word(&shift["figure"])));
            // The price also has damage that only another seed had.
            let is_of_other_seed = was == 0 && is == 0 && DAMAGE.contains(&word(&shift["figure"]));
            ensure!(
                shift["before"] == was && (shift["after"] == is || is_of_other_seed),
                "{shift}, but measured {was} and {is}"
            );
        }
        check_gain(fix, before, &after)?;
        check_price(fix, before, &after)?;
    }
    Ok(())
}

/// Checks that the figure that a fix is for has fallen.
pub(super) fn check_gain(fix: &Value, before: &Answer, after: &Answer) -> Result<(), String> {
    let name = word(&fix["gains"][0]["figure"]);
    let [was, is] = [before, after].map(|answer| figure(answer, name));
    ensure!(is < was, "{name} went from {was} to {is}");
    Ok(())
}

pub(super) fn check_price(fix: &Value, before: &Answer, after: &Answer) -> Result<(), String> {
    // Synced offsets get a longer warm-up, whose records are lost with a source that never returns.
    let is_longer = word(&fix["text"]).contains("sync.group.offsets.enabled=true");
    for (name, least) in ANNOUNCED {
        if is_longer && name == "lost_records" && figure(before, name) > 0 {
            continue;
        }
        let [was, is] = [before, after].map(|answer| figure(answer, name));
        let is_announced = list(&fix["costs"]).iter().any(|cost| cost["figure"] == name)
            || name == "violations" && fix["known_bugs"].as_array().is_some_and(|bugs| !bugs.is_empty());
        ensure!(is_announced || is < was + least.max(was.div_ceil(10)), "{name} rose from {was} to {is}");
    }
    Ok(())
}

fn figure(answer: &Answer, name: &str) -> u64 {
    let summary = answer.summary();
    let count = |kind, counts: fn(&&Value) -> bool| answer.of_type(kind).filter(counts).count() as u64;
    match name {
        "violations" => count("law", |law| law["outcome"] == "broken").min(1),
        "not_recovered" => (summary["recovered"] == false).into(),
        "failed_transactions" => count("failed_transaction", |_| true),
        "missed_expectations" => count("expectation", |expectation| expectation["met"] == false),
        "unavailable_ppm" => 1_000_000 - answer.figure("availability_ppm"),
        "fatal_errors" => number(&answer.line("harm")[name]),
        "lso_stall_ns" => number(&summary["transactions"][name]),
        "latency_p50_ns" | "latency_p99_ns" => number(&answer.line("figures")["figures"][name]),
        _ => answer.figure(name),
    }
}
