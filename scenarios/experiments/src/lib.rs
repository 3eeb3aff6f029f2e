//! Experiments that were written for other tools: what they say, what is wrong with them, and what they do to a cluster here.
//!
//! Each tool has a reader of its own. All of them end in one [`Experiment`]: lines with what became of them, and faults that hit
//! nobody yet but say in the file's own words whom they mean. [`onto`] finds those in a cluster and makes a schedule.

mod blade;
mod called;
mod chaos_mesh;
mod deed;
pub mod document;
mod expected;
pub mod export;
mod litmus;
mod netem;
mod place;
mod ports;
mod pumba;
mod runbook;
mod shell;
mod step;
mod timeline;
mod toolkit;
mod toxiproxy;
mod units;
mod whom;

use std::collections::BTreeMap;
use std::fmt;

pub use expected::{Wish, Wished};
pub use place::{Line, Placed, onto};
pub use step::{Experiment, HERE, Hit, Pick, Remark, Severity, Step, Verdict, Whom};
pub use toolkit::{Activity, Asks, Outline, outlined};
pub use whom::Question;

/// Longest text of a line in a report, in characters.
const MAX_WORDS: usize = 100;

/// What the user says beside the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Given {
    /// Values of variables, by name.
    pub values: BTreeMap<String, String>,
    /// Who is meant by a name of the file, in the words of scenario files.
    pub targets: BTreeMap<String, String>,
    /// Scripts that the file may call or read in, by their names without folders.
    pub scripts: BTreeMap<String, String>,
}

/// The tool for which a file was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// A shell script.
    Shell,
    /// Objects of Chaos Mesh.
    ChaosMesh,
    /// Objects of ChaosBlade's operator.
    ChaosBlade,
    /// Engines of Litmus.
    Litmus,
    /// Proxies of Toxiproxy.
    Toxiproxy,
    /// An experiment of the Chaos Toolkit.
    ChaosToolkit,
    /// A drill in a form of somebody's own.
    Runbook,
}

/// What stops the reading of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The line, from 1.
    pub line: usize,
    /// What is wrong, and what would be valid.
    pub text: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.line, self.text)
    }
}

/// The tool for which a file was written, by what stands in it; `None` for files that are no experiment.
pub fn recognise(file: &str, text: &str) -> Option<Tool> {
    let text = &*document::as_meant(text);
    let objects = [
        (Tool::ChaosMesh, chaos_mesh::is_mine(text)),
        (Tool::ChaosBlade, blade::is_mine(text)),
        (Tool::Litmus, litmus::is_mine(text)),
        (Tool::Runbook, runbook::is_mine(text)),
    ];
    if let Some((tool, _)) = objects.into_iter().find(|(_, is_its)| *is_its && !shell::has_shebang(text)) {
        return Some(tool);
    }
    // Only what may be one is looked at: the files of a cluster may be large, and wrong in ways of their own.
    if text.trim_start().starts_with(['[', '{']) || (text.contains("method:") && text.contains("title:")) {
        let Ok(documents) = document::documents(text) else {
            // What is wrong with it is told by its reader.
            return text.contains("steady-state-hypothesis").then_some(Tool::ChaosToolkit);
        };
        let first = documents.first()?;
        let tools = [(Tool::Toxiproxy, toxiproxy::is_mine(first)), (Tool::ChaosToolkit, toolkit::is_mine(first))];
        return tools.into_iter().find(|(_, is_its)| *is_its).map(|(tool, _)| tool);
    }
    let has_ending = |endings: &[&str]| endings.iter().any(|end| file.to_lowercase().ends_with(end));
    if has_ending(&[".yaml", ".yml", ".json", ".properties", ".cfg", ".conf"]) {
        return None;
    }
    shell::is_script(file, text).then_some(Tool::Shell)
}

/// The containers that a script starts: the arguments of each `docker run` with its line, and the last line that does something to a
/// cluster.
pub fn containers_started(script: &str) -> (Vec<(usize, Vec<String>)>, usize) {
    shell::started(script)
}

/// Reads an experiment.
///
/// # Errors
/// The file as a whole cannot be read. What is wrong with a single line stands in its step.
pub fn read(tool: Tool, text: &str, given: &Given) -> Result<Experiment, Problem> {
    let text = &*document::as_meant(text);
    match tool {
        Tool::Shell => {
            let lines: Vec<(usize, &str)> = (1..).zip(text.lines()).collect();
            export::manifest::read(&lines).unwrap_or_else(|| shell::read(text, given))
        }
        Tool::ChaosMesh => chaos_mesh::read(text, given),
        Tool::ChaosBlade => blade::read(text, given),
        Tool::Litmus => litmus::read(text, given),
        Tool::Toxiproxy => toxiproxy::read(text, given),
        Tool::ChaosToolkit => toolkit::read(text, given),
        Tool::Runbook => runbook::read(text, given),
    }
}

/// A text on one line, cut where it gets long.
fn shortened(text: &str) -> String {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match text.char_indices().nth(MAX_WORDS) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}

#[cfg(test)]
mod tests;
