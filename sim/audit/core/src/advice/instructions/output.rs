//! The edits and commands that make a change, and their text and JSON.

use std::collections::BTreeMap;
use std::fmt;

use serde::Serialize;
use serde_json::{Map, Value, json};

/// Everything that applies a change to a real cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Instructions {
    /// Changes to files, to make after the commands.
    pub edits: Vec<Edit>,
    /// Shell commands in a safe order, to run in the directory of the plans.
    pub commands: Vec<String>,
    /// The commands that undo them.
    pub rollback: Vec<String>,
    /// Warnings to read first.
    pub hazards: Vec<String>,
    /// Name and content of each file that the commands read.
    pub plans: Vec<(String, String)>,
    /// The brokers, sites and releases that the change needs, and that do not exist yet.
    pub needs: Vec<String>,
    /// Number of replicas that the reassignment copies.
    pub moved_replicas: u64,
}

impl Instructions {
    /// The labels of the rows that hold shell commands, which must not be wrapped.
    pub const COMMAND_LABELS: [&str; 2] = ["Run", "Roll back"];

    /// Returns whether following them would change nothing.
    pub fn is_empty(&self) -> bool {
        self.edits.is_empty() && self.commands.is_empty()
    }

    /// Returns the labelled rows that have lines, in the order in which to follow them. Only `is_complete` rows have
    /// the warnings and the rollback.
    pub fn rows(&self, is_complete: bool) -> Vec<(&'static str, Vec<String>)> {
        let [run, roll_back] = Self::COMMAND_LABELS;
        let further = |lines: &[String]| if is_complete { lines.to_vec() } else { Vec::new() };
        let mut rows = vec![
            ("Needs", self.needs.clone()),
            ("Warning", further(&self.hazards)),
            (run, self.commands.clone()),
            ("Edit", self.edits.iter().map(ToString::to_string).collect()),
            (roll_back, further(&self.rollback)),
        ];
        rows.retain(|(_, lines)| !lines.is_empty());
        rows
    }

    /// Returns the fields `edits`, `commands`, `rollback`, `hazards`, `needs` and `plans`.
    pub fn json(&self) -> Map<String, Value> {
        let plans: BTreeMap<_, _> = self.plans.iter().cloned().collect();
        let fields = [
            ("edits", json!(self.edits)),
            ("commands", json!(self.commands)),
            ("rollback", json!(self.rollback)),
            ("hazards", json!(self.hazards)),
            ("needs", json!(self.needs)),
            ("plans", json!(plans)),
        ];
        fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }
}

/// A line to replace or add.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Edit {
    /// File to edit or create; `None` if the change belongs in none of the given files.
    pub file: Option<String>,
    /// The line to replace, from 1, as numbered before all edits; `None` to append.
    pub line: Option<usize>,
    /// The new line or lines, or an instruction if there is no file.
    pub text: String,
}

impl Edit {
    /// Returns an instruction that belongs in none of the given files.
    pub fn note(text: String) -> Self {
        Self { file: None, line: None, text }
    }
}

impl fmt::Display for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(file) = &self.file else { return f.write_str(&self.text) };
        let lines: Vec<&str> = self.text.lines().map(str::trim).collect();
        match (self.line, &lines[..]) {
            (Some(line), []) => write!(f, "{file}:{line}: delete the line"),
            (Some(line), [text]) => write!(f, "{file}:{line}: {text}"),
            (Some(line), _) => write!(f, "{file}:{line}: replace with the lines `{}`", lines.join("`, `")),
            (None, [text]) => write!(f, "{file}: add {text}"),
            (None, _) => write!(f, "{file}: create with the lines `{}`", lines.join("`, `")),
        }
    }
}
