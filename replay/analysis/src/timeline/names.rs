//! Display names of processes.

use std::sync::Arc;

use faultline_scenario::deployment::Deployment;
use faultline_types::id::ProcessId;

/// Names by process id; cheap to share.
#[derive(Clone, Debug, Default)]
pub struct Names(Arc<[String]>);

impl Names {
    /// Names in the order of the process ids.
    pub fn new(names: impl IntoIterator<Item = String>) -> Self {
        Self(names.into_iter().collect())
    }

    /// A process's name, or its number if it has none.
    pub fn process(&self, id: ProcessId) -> String {
        self.0.get(usize::from(id.0)).cloned().unwrap_or_else(|| id.to_string())
    }

    /// The names of several processes, separated by commas.
    pub fn list(&self, ids: &[ProcessId]) -> String {
        ids.iter().map(|id| self.process(*id)).collect::<Vec<_>>().join(", ")
    }

    /// The names of a deployment's processes.
    pub fn of(deployment: &Deployment) -> Self {
        Self::new(deployment.processes.iter().map(|process| process.name.clone()))
    }
}
