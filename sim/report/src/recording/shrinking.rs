//! The report of `sim shrink`, as text and as JSON.

use std::fmt::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use faultline_analysis::impact::{Cause, CauseId};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_analysis::timeline::{about, many};
use faultline_record::record::RecordedViolation;
use faultline_record::shrink::{Case, Robustness, Shrunk, Size};
use faultline_scenario::Scenario;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_types::time::Instant;
use serde_json::json;

use super::divergence::Comparison;
use crate::hosted::is_hosted;
use crate::result::effects::violations::violated;
use crate::result::gates::{as_typed, is_gate};
use crate::text::command::command;
use crate::text::{self, moment};

/// Formats a violation as `R-ACK-RULE at +7.006 s`, counted from the end of the warm-up as in other reports.
pub fn when(violation: &RecordedViolation, scenario: &Scenario) -> String {
    if is_gate(&violation.law) {
        return as_typed(&violation.law).to_owned();
    }
    format!("{} at {}", faultline_invariants::Invariant::label_of(&violation.law), since_warm_up(violation, scenario))
}

/// Returns the flags with which `sim run` repeats the failure of the smallest scenario.
pub fn flags(shrunk: &Shrunk) -> String {
    let seeds = shrunk.case.seeds.flags();
    let is_flag = is_gate(&shrunk.broken.law) && !DecisiveFindings::ALL.has(&shrunk.broken.law);
    if is_flag { format!("{seeds} {}", as_typed(&shrunk.broken.law)) } else { seeds }
}

/// Returns the reason why real hosts cannot reproduce a failure, given the word of its [`CauseId`].
pub fn beyond_real_hosts(cause: &str) -> Option<&'static str> {
    let reasons = [
        (CauseId::UnflushedData, "real hosts cannot reproduce this, since a crash there keeps the unflushed data"),
        (CauseId::DiskLost, "real hosts cannot reproduce this, since the bridge deletes no data"),
    ];
    reasons.into_iter().find(|(id, _)| id.word() == cause).map(|(_, reason)| reason)
}

fn since_warm_up(violation: &RecordedViolation, scenario: &Scenario) -> String {
    format!("{} s", moment(violation.at, Instant::ZERO + scenario.phases.warm_up))
}

/// A failure that a third of the other seeds lack is not robust, whatever it survives with its own.
fn is_robust(robustness: &Robustness) -> bool {
    let (failed, tried) = robustness.seeds;
    robustness.stands && failed * 3 > tried * 2
}

/// Describes the minimality and robustness of the result, one line each.
pub fn qualities(shrunk: &Shrunk) -> Vec<String> {
    // Guests are never removed, and no simulated client can be added to them.
    let mut lines = Vec::new();
    let has_guests = !shrunk.case.scenario.guests.is_empty();
    lines.push(match shrunk.minimal {
        Some(minimal) if has_guests || minimal.hosts + minimal.clients == 0 && !minimal.robustly => {
            match minimal.faults {
                0 => "1-minimal: this failure needs no fault".to_owned(),
                1 => "1-minimal: without the fault, this failure is gone".to_owned(),
                faults => format!("1-minimal: without any one of {faults} faults, this failure is gone"),
            }
        }
        Some(minimal) => format!(
            "1-minimal: without any one of {}, {} and {}, this failure is gone{}",
            many(minimal.faults as u64, "fault"),
            many(minimal.hosts as u64, "host"),
            many(minimal.clients as u64, "client"),
            if minimal.robustly { ", or does not survive an extra idle client" } else { "" },
        ),
        None => "not verified to be 1-minimal: the budget ran out first".to_owned(),
    });
    if let Some(robustness) = shrunk.robustness {
        let (hits, seeds) = robustness.seeds;
        let word = if is_robust(&robustness) { "robust" } else { "fragile" };
        let outcome = if robustness.stands { "still fails" } else { "passes" };
        let with_client =
            if has_guests { String::new() } else { format!("{word}: {outcome} with an extra idle client; ") };
        lines.push(format!("{with_client}fails with {hits} of {seeds} other seeds"));
    } else {
        lines.push("not tried with other seeds, so it may be fragile".to_owned());
    }
    if shrunk.cut {
        lines.push("stopped early: a larger budget may give a smaller case".to_owned());
    }
    lines
}

/// The final report.
pub struct ShrinkReport<'a> {
    /// The case that was shrunk.
    pub original: &'a Case,
    /// The user's own scenario, if a campaign or an earlier shrinking had reduced its cluster.
    pub origin: Option<&'a Scenario>,
    /// The changes without which the recorded scenario could not be written as a scenario file.
    pub adjustments: &'a [String],
    /// The result.
    pub shrunk: &'a Shrunk,
    /// The cause of the shrunk run's failure.
    pub cause: Option<Cause>,
    /// The files that hold the result.
    pub files: &'a Files,
    /// Whether only the faults that real hosts can apply were kept.
    pub is_for_real_hosts: bool,
    /// The real time that the search took.
    pub took: Duration,
}

/// The files of a shrunk run.
#[derive(Debug)]
pub struct Files {
    /// The replay file.
    pub record: PathBuf,
    /// The scenario file.
    pub scenario: PathBuf,
}

/// JSON keys whose printed labels or values differ.
const FAULT_PHASE: &str = "fault phase";
const TOTAL_FAULT_TIME: &str = "faults last, together";
const CHANGED_SETTINGS: &str = "settings not default";

impl ShrinkReport<'_> {
    /// Returns the sizes before and after shrinking. The labels are also JSON keys.
    fn size_rows(&self) -> Vec<(&'static str, [String; 2])> {
        let sizes = [Size::of(&self.original.scenario), Size::of(&self.shrunk.case.scenario)];
        let compare = |show: fn(&Size) -> String| sizes.each_ref().map(show);
        let ensemble = match self.original.scenario.is_kraft() {
            true => ("controllers", compare(|size| size.controllers.to_string())),
            false => ("ZooKeeper servers", compare(|size| size.zookeepers.to_string())),
        };
        let scenario = &self.original.scenario;
        let mut all = vec![
            ("faults", compare(|size| size.faults.to_string())),
            (TOTAL_FAULT_TIME, compare(|size| show_span(size.faulty))),
            (FAULT_PHASE, compare(|size| show_span(size.phase))),
            ("hosts", compare(|size| size.hosts.to_string())),
        ];
        if scenario.has_cluster() {
            all.extend([
                ("brokers", compare(|size| size.brokers.to_string())),
                ensemble,
                ("clients", compare(|size| size.clients.to_string())),
                ("partitions", compare(|size| size.partitions.to_string())),
                ("replicas", compare(|size| size.replicas.to_string())),
                ("records/s", compare(|size| size.records_per_second.to_string())),
                (CHANGED_SETTINGS, compare(|size| size.settings.to_string())),
            ]);
        }
        all.retain(|(name, _)| scenario.guests.is_empty() || !matches!(*name, "clients" | "records/s"));
        let violation = [&self.shrunk.original, &self.shrunk.broken];
        all.push(("virtual time until it breaks", violation.map(|violation| violation.at.to_string())));
        all
    }

    /// Formats the sizes before and after, the remaining faults, and the commands for the result.
    pub fn text(&self) -> String {
        let Self { shrunk, files, .. } = self;
        let mut out = format!("{:<30}{:>14}{:>14}\n", "", "before", "after");
        let (before, after) = (&self.original.scenario, &shrunk.case.scenario);
        let mut rows = self.size_rows();
        // Replace the last row. In JSON its times include the warm-up, like `at_ns`; in text they count from the end of
        // the warm-up.
        rows.pop();
        // A gate is evaluated when the run ends, so its time says nothing about the failure.
        if !is_gate(&shrunk.broken.law) {
            rows.push((
                "violation at",
                [since_warm_up(&shrunk.original, before), since_warm_up(&shrunk.broken, after)],
            ));
        }
        let sizes = [Size::of(before), Size::of(after)];
        for (key, values) in rows {
            let (name, [before, after]) = match key {
                TOTAL_FAULT_TIME => ("total fault duration", sizes.each_ref().map(|size| about(size.faulty))),
                FAULT_PHASE => (key, sizes.each_ref().map(|size| about(size.phase))),
                CHANGED_SETTINGS => ("non-default settings", values),
                _ => (key, values),
            };
            let _ = writeln!(out, "{name:<30}{before:>14}{after:>14}");
        }
        let faults = Schedule::new(shrunk.case.scenario.faults.clone()).faults;
        let has_steps = faults.iter().any(|planned| planned.fault.operation().is_some());
        out.push_str(if has_steps { "\nfaults and steps\n" } else { "\nfaults\n" });
        for fault in &faults {
            let _ = writeln!(out, "  {}", text::fault(fault, after));
        }
        let RecordedViolation { law: invariant, at, what } = &shrunk.broken;
        let what = &TopicNames::of(after).message(what);
        let _ = writeln!(out, "\nFAIL  {}", violated(invariant, *at, Instant::ZERO + after.phases.warm_up, what));
        crate::text::details::rows(&mut out, "Cause", self.cause.iter().map(|cause| cause.text.clone()));
        for line in qualities(shrunk) {
            let _ = writeln!(out, "{line}");
        }
        let _ = writeln!(
            out,
            "{} runs ({} speculative runs discarded) in {:.1} s",
            shrunk.runs,
            shrunk.wasted,
            self.took.as_secs_f64()
        );
        let flags = flags(shrunk);
        let _ = writeln!(out, "\n{}", command(["replay", &files.record.to_string_lossy()]));
        let _ = writeln!(out, "{} {flags}", command(["run", &files.scenario.to_string_lossy()]));
        let record = &*files.record.to_string_lossy();
        let _ = writeln!(out, "{}", command(["explain", record]));
        if self.is_for_real_hosts {
            let template = command(["bridge", "inventory", &files.scenario.to_string_lossy()]);
            let _ = writeln!(
                out,
                "\nTo run it on real hosts, complete this template and save it as hosts.yaml:\n{template}"
            );
            for step in ["plan", "run"] {
                let _ = writeln!(out, "{}", command(["bridge", step, record, "--inventory", "hosts.yaml"]));
            }
        } else if self.origin.is_some()
            && !is_hosted(&shrunk.case.scenario)
            && self.cause.as_ref().is_none_or(|cause| beyond_real_hosts(cause.id.word()).is_none())
        {
            let _ = writeln!(out, "{}", command(["shrink", record, "--real-hosts"]));
        }
        out
    }

    /// Returns the report as JSON, with the comparison to the recording that was shrunk, if there was one.
    pub fn json(&self, comparison: Option<&Comparison<'_>>) -> serde_json::Value {
        let Self { shrunk, files, .. } = self;
        let rows: serde_json::Map<String, serde_json::Value> =
            self.size_rows().into_iter().map(|(name, sides)| (name.to_owned(), json!(sides))).collect();
        let robust = shrunk.robustness.filter(|_| shrunk.case.scenario.guests.is_empty()).map(|it| is_robust(&it));
        json!({
            "type": "shrunk",
            "law": shrunk.broken.law,
            "at_ns": shrunk.broken.at,
            "what": TopicNames::of(&shrunk.case.scenario).message(&shrunk.broken.what),
            "cause": self.cause,
            "figures": rows,
            "runs": shrunk.runs,
            "wasted": shrunk.wasted,
            "seconds": self.took.as_secs_f64(),
            "one_minimal": shrunk.minimal.is_some(),
            "robust": robust,
            "other_seeds": shrunk.robustness.map(|robustness| [robustness.seeds.0, robustness.seeds.1]),
            "cut": shrunk.cut,
            "recording": comparison.map(Comparison::json),
            "adjustments": self.adjustments,
            "record": files.record.display().to_string(),
            "scenario": files.scenario.display().to_string(),
        })
    }
}
