//! The task table: the state that the masters replicate.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Number of tasks that a worker runs at a time.
const SLOTS: usize = 4;

/// A task's id. The client chooses it, which makes a repeated submission harmless.
pub(crate) type TaskId = u64;

/// A change of the table, and the payload of a log entry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Command {
    Submit(TaskId),
    Finish(TaskId),
    Register(String),
    /// Removes a worker and reschedules its tasks. It may still be running them, so a task runs at least once.
    Evict(String),
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Table {
    pub(crate) workers: BTreeSet<String>,
    pub(crate) open: BTreeMap<TaskId, Task>,
    pub(crate) finished: BTreeSet<TaskId>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Task {
    /// The assigned worker; `None` while the task is queued.
    pub(crate) worker: Option<String>,
    /// Number of times that the task lost its worker.
    pub(crate) retries: u64,
}

impl Table {
    /// Applies a command, and assigns queued tasks to the least loaded workers.
    pub(crate) fn apply(&mut self, command: Command) {
        match command {
            Command::Submit(id) if self.contains(id) => {}
            Command::Submit(id) => {
                self.open.insert(id, Task::default());
            }
            Command::Finish(id) => {
                self.open.remove(&id);
                self.finished.insert(id);
            }
            Command::Register(worker) => {
                self.workers.insert(worker);
            }
            Command::Evict(worker) => {
                self.workers.remove(&worker);
                for task in self.open.values_mut().filter(|task| task.worker.as_ref() == Some(&worker)) {
                    *task = Task { worker: None, retries: task.retries + 1 };
                }
            }
        }
        self.assign();
    }

    fn assign(&mut self) {
        let mut loads: Vec<_> = self.workers.iter().map(|worker| (self.load(worker), worker)).collect();
        for task in self.open.values_mut().filter(|task| task.worker.is_none()) {
            let Some((load, worker)) = loads.iter_mut().min().filter(|(load, _)| *load < SLOTS) else { break };
            *load += 1;
            task.worker = Some(worker.clone());
        }
    }

    fn load(&self, worker: &str) -> usize {
        self.open.values().filter(|task| task.worker.as_deref() == Some(worker)).count()
    }

    pub(crate) fn contains(&self, id: TaskId) -> bool {
        self.open.contains_key(&id) || self.finished.contains(&id)
    }

    /// Returns the percentage of the registered workers' slots that are in use.
    pub(crate) fn utilisation(&self) -> usize {
        let used = self.open.values().filter(|task| task.worker.is_some()).count();
        (used * 100).checked_div(self.workers.len() * SLOTS).unwrap_or(0)
    }
}
