//! Functions of `report::text` with the signatures of the first release, kept for compatibility.

use crate::Seeds;
use crate::checker::CheckResults;
use crate::report::command::command;
use crate::report::figures::Summary;
use crate::report::{self, numbers, text};
use crate::run::Finished;

/// Formats the metrics of a run with one cluster.
pub fn figures(summary: &Summary, results: &CheckResults) -> String {
    numbers::figures("", summary, results)
}

/// Formats the violations of a run, its fingerprint and the commands to run next.
pub fn verdict(finished: &Finished, scenario: &str, seeds: Seeds, replay: Option<&str>) -> String {
    let command_line = |name| format!("{} {}", command([name, scenario]), seeds.flags());
    let next = text::next(finished, &command_line("run"), &command_line("report"), replay);
    report::verdict::verdict(finished, &[]) + &next
}
