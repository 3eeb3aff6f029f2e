//! The edits and commands that make a change, and their text and JSON.

use std::collections::BTreeMap;
use std::fmt;

use faultline_analysis::timeline::many;
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::push_once;
use crate::tools::write_file;

/// Length of the longest plan that brief rows have, in bytes. That is about a dozen partitions.
const MAX_BRIEF_PLAN: usize = 800;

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
    /// Those of the `hazards` without which the other rows would mislead.
    #[serde(skip)]
    pub urgent: Vec<String>,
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
    /// all warnings, the rollback, long plans, and a line for each file.
    pub fn rows(&self, is_complete: bool) -> Vec<(&'static str, Vec<String>)> {
        let [run, roll_back] = Self::COMMAND_LABELS;
        let edits = if is_complete { self.edits.clone() } else { folded(&self.edits) };
        let mut rows = vec![
            ("Needs", self.needs.clone()),
            ("Warning", if is_complete { self.hazards.clone() } else { self.urgent.clone() }),
            ("Plan", self.plan_lines(is_complete)),
            (run, self.commands.clone()),
            ("Edit", edits.iter().map(ToString::to_string).collect()),
            (roll_back, if is_complete { self.rollback.clone() } else { Vec::new() }),
        ];
        rows.retain(|(_, lines)| !lines.is_empty());
        rows
    }

    /// Returns the commands that write the plans.
    fn plan_lines(&self, is_complete: bool) -> Vec<String> {
        let is_read = |name: &str| self.commands.iter().any(|command| command.split(' ').any(|word| word == name));
        let line = |(name, plan): &(String, String)| {
            if is_complete || plan.len() <= MAX_BRIEF_PLAN {
                return write_file(name, &plan.replace('\n', ""));
            }
            format!(
                "{name} copies {}. With -v, this row has the command that writes it.",
                many(self.moved_replicas, "replica")
            )
        };
        self.plans.iter().filter(|(name, _)| is_complete || is_read(name)).map(line).collect()
    }

    /// Adds the instructions for another cluster.
    pub(super) fn extend(&mut self, other: Self) {
        self.edits.extend(other.edits);
        self.commands.extend(other.commands);
        self.rollback.splice(..0, other.rollback);
        self.plans.extend(other.plans);
        self.moved_replicas += other.moved_replicas;
        for (own, more) in
            [(&mut self.hazards, other.hazards), (&mut self.urgent, other.urgent), (&mut self.needs, other.needs)]
        {
            more.into_iter().for_each(|text| push_once(own, text));
        }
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

/// Joins the edits that differ only in their file, and names those files as a shell would expand them.
fn folded(edits: &[Edit]) -> Vec<Edit> {
    let mut groups: Vec<(&Edit, Vec<&str>)> = Vec::new();
    for edit in edits {
        let is_same = |other: &Edit| {
            other.file.is_some()
                && (other.line, &other.text, other.keeps_line) == (edit.line, &edit.text, edit.keeps_line)
        };
        match groups.iter_mut().find(|(first, _)| is_same(first)).zip(edit.file.as_deref()) {
            Some(((_, files), file)) => files.push(file),
            None => groups.push((edit, Vec::from_iter(edit.file.as_deref()))),
        }
    }
    groups.into_iter().map(|(first, files)| Edit { file: braced(&files), ..first.clone() }).collect()
}

/// Writes names with what they share only once: `broker-{1,2}.properties`.
fn braced(names: &[&str]) -> Option<String> {
    let [first, _, ..] = names else { return names.first().map(|only| (*only).to_owned()) };
    let is_boundary = |c: char| !c.is_alphanumeric();
    let prefixes = first.rmatch_indices(is_boundary).map(|(at, mark)| &first[..at + mark.len()]);
    let prefix = prefixes.chain([""]).find(|prefix| names.iter().all(|name| name.starts_with(prefix)))?;

    let rests = Vec::from_iter(names.iter().map(|name| &name[prefix.len()..]));
    let suffixes = rests[0].match_indices(is_boundary).map(|(at, _)| &rests[0][at..]);
    let suffix = suffixes.chain([""]).find(|suffix| rests.iter().all(|rest| rest.ends_with(suffix)))?;
    let own = Vec::from_iter(rests.iter().map(|rest| &rest[..rest.len() - suffix.len()]));
    Some(format!("{prefix}{{{}}}{suffix}", own.join(",")))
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
    /// Whether the last line of `text` is the old line, so that the edit only inserts.
    #[serde(skip)]
    pub keeps_line: bool,
}

impl Edit {
    /// Returns an instruction that belongs in none of the given files.
    pub fn note(text: String) -> Self {
        Self { file: None, line: None, text, keeps_line: false }
    }
}

impl fmt::Display for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(file) = &self.file else { return f.write_str(&self.text) };
        let lines: Vec<&str> = self.text.lines().map(str::trim).collect();
        match (self.line, &lines[..]) {
            (Some(line), []) => write!(f, "{file}:{line}: delete the line"),
            (Some(line), [text]) => write!(f, "{file}:{line}: {text}"),
            (Some(line), [new @ .., _]) if self.keeps_line => {
                write!(f, "{file}:{line}: insert `{}` above this line", new.join("`, `"))
            }
            (Some(line), _) => write!(f, "{file}:{line}: replace with the lines `{}`", lines.join("`, `")),
            (None, [text]) => write!(f, "{file}: add {text}"),
            (None, _) => write!(f, "{file}: create with the lines `{}`", lines.join("`, `")),
        }
    }
}

#[test]
fn an_insertion_does_not_repeat_the_line_that_stays() {
    let edit = |keeps_line| Edit { file: Some("k.yaml".into()), line: Some(7), text: "a: 1\nb: 2".into(), keeps_line };
    assert_eq!(edit(true).to_string(), "k.yaml:7: insert `a: 1` above this line");
    assert_eq!(edit(false).to_string(), "k.yaml:7: replace with the lines `a: 1`, `b: 2`");
}
