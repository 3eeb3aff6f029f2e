//! Scenario files. `node` parses text into a tree with positions, `fields` reads trees and collects errors, `write`
//! prints a scenario, and the other modules each read one section.
//!
//! [`read`] gives other hand-written files the same error reporting.

pub mod base;
pub(crate) mod census;
mod clients;
mod cluster;
mod clusters;
mod expect;
mod faults;
mod fields;
mod guests;
mod json;
mod mirrors;
pub mod name;
pub mod node;
pub mod phrase;
mod root;
mod spelling;
mod start;
mod supervisor;
mod topics;
mod topology;
mod transactions;
mod unsupported;
mod workload;
mod write;

use std::fmt;

use crate::scenario::Scenario;
use crate::schedule::Planned;

pub(crate) use self::write::steps::step as written_step;
pub(crate) use expect::invariant_text;
pub(crate) use faults::{Given, StepFields};
pub use fields::{Fields, Item, unknown};
pub use node::{Key, Node, Position, Value};
pub(crate) use root::parse;
pub use topics::UNSIMULATED_PROPERTIES;
pub(crate) use transactions::CALLS;
pub use write::scalar;
pub(crate) use write::{faults as written, write};

/// Parses one entry of `schedule.faults` for an existing scenario. Only the field and message of an error are
/// meaningful.
pub(crate) fn read_fault(scenario: &Scenario, text: &str) -> Result<Vec<Planned>, Vec<ScenarioError>> {
    read("fault", "fault", text, |item| faults::Targets::new(scenario).fault(item))
}

/// Parses a file that holds one `what`, such as `scenario`. `item` reads the root value and reports errors.
///
/// # Errors
/// Returns all reported errors, in line order.
pub fn read<T>(
    what: &str,
    file_name: &str,
    text: &str,
    item: impl FnOnce(&Item<'_>) -> T,
) -> Result<T, Vec<ScenarioError>> {
    read_tree(file_name, node::read(text, what), &base::no_file, item)
}

fn read_tree<T>(
    file_name: &str,
    tree: Result<Node, node::SyntaxError>,
    find: base::Find<'_>,
    item: impl FnOnce(&Item<'_>) -> T,
) -> Result<T, Vec<ScenarioError>> {
    let report = fields::Report::new(file_name, find);
    let root = match tree {
        Ok(root) => root,
        Err((at, message)) => {
            report.error(at, "", message);
            return Err(report.into_errors());
        }
    };
    let value = item(&Item { node: &root, path: String::new(), report: &report });
    if report.is_clean() { Ok(value) } else { Err(report.into_errors()) }
}

/// An error in a scenario file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ScenarioError {
    /// The file name as given.
    pub file: String,
    /// Line, from 1.
    pub line: usize,
    /// Column, from 1.
    pub column: usize,
    /// The field, such as `topology.hosts.zk1.site`; empty for the file as a whole.
    pub field: String,
    /// The problem, the valid values, and the closest match.
    pub message: String,
}

impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}: ", self.file, self.line, self.column)?;
        if !self.field.is_empty() {
            write!(f, "{}: ", self.field)?;
        }
        f.write_str(&self.message)
    }
}

impl std::error::Error for ScenarioError {}

#[cfg(test)]
mod fault_tests;
#[cfg(test)]
mod guest_tests;
#[cfg(test)]
mod release_tests;
#[cfg(test)]
mod step_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod topic_tests;
#[cfg(test)]
pub(crate) mod transaction_tests;
#[cfg(test)]
mod unsupported_tests;
