//! Warnings about valid but dangerous settings, shared by all commands that take a cluster.

use std::io::{self, Write};

use faultline_scenario::Scenario;
use faultline_scenario::advice::{SessionsAtRisk, ineffective_settings};

/// Returns the warnings about settings that have no effect or make a network partition worse, each with its remedy.
pub(super) fn warnings(scenario: &Scenario) -> Vec<String> {
    let of = |cluster| {
        let scenario = scenario.seen_from(cluster);
        let name = &scenario.cluster_name;
        let whose = if name.is_empty() { String::new() } else { format!("{name}: ") };
        let risk = SessionsAtRisk::of(&scenario).map(|risk| risk.to_string());
        ineffective_settings(&scenario).into_iter().chain(risk).map(move |warning| format!("{whose}{warning}"))
    };
    scenario.cluster_ids().flat_map(of).collect()
}

/// Returns the warnings that are not already in `remarks`. The importer reports some warnings itself, with file and
/// line.
pub(super) fn further_warnings(scenario: &Scenario, remarks: &[String]) -> Vec<String> {
    let is_new = |warning: &String| {
        // A warning may start with the name of its cluster.
        let text = warning.find("no effect: ").map_or(warning.as_str(), |at| &warning[at..]);
        !remarks.iter().any(|remark| remark.contains(text))
    };
    warnings(scenario).into_iter().filter(is_new).collect()
}

/// Prints the warnings that are not in `remarks`, before a report.
///
/// # Errors
/// The output cannot be written.
pub(super) fn print_remarks(scenario: &Scenario, remarks: &[String], out: &mut impl Write) -> io::Result<()> {
    further_warnings(scenario, remarks).iter().try_for_each(|warning| writeln!(out, "warning: {warning}\n"))
}
