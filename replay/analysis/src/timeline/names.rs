//! Display names of processes and topics.

use std::sync::Arc;

use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::ProcessId;

use super::topics::TopicNames;

/// Names by process id; cheap to share.
#[derive(Clone, Debug, Default)]
pub struct Names {
    processes: Arc<[String]>,
    topics: TopicNames,
    /// Whether no cluster has a KRaft controller, so that the terms of ZooKeeper mode apply.
    pub(super) is_zookeeper_mode: bool,
}

impl Names {
    /// Names in the order of the process ids.
    pub fn new(names: impl IntoIterator<Item = String>) -> Self {
        Self { processes: names.into_iter().collect(), ..Self::default() }
    }

    /// Adds the names of topics.
    #[must_use]
    pub fn with_topics(self, topics: TopicNames) -> Self {
        Self { topics, ..self }
    }

    /// The names of topics.
    pub fn topics(&self) -> &TopicNames {
        &self.topics
    }

    /// A process's name, or its number if it has none.
    pub fn process(&self, id: ProcessId) -> String {
        self.processes.get(usize::from(id.0)).cloned().unwrap_or_else(|| id.to_string())
    }

    /// The names of several processes, separated by commas.
    pub fn list(&self, ids: &[ProcessId]) -> String {
        ids.iter().map(|id| self.process(*id)).collect::<Vec<_>>().join(", ")
    }

    /// The names of a deployment's processes.
    pub fn of(deployment: &Deployment) -> Self {
        let processes = &deployment.processes;
        let is_zookeeper_mode = !processes.iter().any(|process| matches!(process.kind, ProcessKind::Controller { .. }));
        Self { is_zookeeper_mode, ..Self::new(processes.iter().map(|process| process.name.clone())) }
    }
}
