//! Warnings of settings that are valid and dangerous, for every command that is given a cluster.

use std::io::{self, Write};

use scenarios::Scenario;
use scenarios::advice::SessionsAtRisk;

/// What these settings let a partition do that others would not, and which setting prevents it.
pub(super) fn warnings(scenario: &Scenario) -> Vec<String> {
    let of = |cluster| {
        let scenario = scenario.seen_from(cluster);
        let name = &scenario.cluster_name;
        let whose = if name.is_empty() { String::new() } else { format!("{name}: ") };
        SessionsAtRisk::of(&scenario).map(|risk| format!("{whose}{risk}"))
    };
    scenario.cluster_ids().filter_map(of).collect()
}

/// Prints them on top of a report.
///
/// # Errors
/// The output cannot be written.
pub(super) fn tell(scenario: &Scenario, out: &mut impl Write) -> io::Result<()> {
    warnings(scenario).iter().try_for_each(|warning| writeln!(out, "warning: {warning}\n"))
}
