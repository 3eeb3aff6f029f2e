//! A table of states over time, for a transaction or a group.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use super::track::Track;

#[derive(Debug, Default)]
pub(crate) struct Panel {
    pub(crate) title: String,
    pub(crate) rows: Vec<Row>,
    /// The events that a story can name: a clause each, and whether it changed the outcome.
    pub(crate) events: Vec<(Instant, String, bool)>,
    /// Earlier events do not concern the finding.
    pub(crate) since: Instant,
}

#[derive(Debug)]
pub(crate) struct Row {
    pub(crate) name: String,
    /// The process that it describes; `None` for a partition.
    pub(crate) process: Option<ProcessId>,
    pub(crate) states: Track<String>,
}

impl Panel {
    pub(super) fn new(title: String) -> Self {
        Self { title, ..Self::default() }
    }

    /// Sets the state in the row with this name, which is added if it is new.
    pub(super) fn set(&mut self, at: Instant, name: &str, process: Option<ProcessId>, state: String) {
        let index = self.rows.iter().position(|row| row.name == name).unwrap_or(self.rows.len());
        if index == self.rows.len() {
            self.rows.push(Row { name: name.to_owned(), process, states: Track::default() });
        }
        self.rows[index].states.set(at, state);
    }

    /// Sets the state of a process that already has a row.
    pub(super) fn update(&mut self, at: Instant, process: ProcessId, state: &str) {
        if let Some(row) = self.rows.iter_mut().find(|row| row.process == Some(process)) {
            row.states.set(at, state.to_owned());
        }
    }
}
