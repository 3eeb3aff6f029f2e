//! Identifies the consumers of different clusters that are one application.

use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::{Scenario, standby};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, Group, ProcessId};

/// The number of an application.
pub(super) type Application = usize;

#[derive(PartialEq, Eq)]
enum Identity {
    /// A group with the same name in several clusters.
    Group(Group),
    /// An entry of `consumers`. The cluster is that of its source, if it is on standby.
    Entry(ClusterId, usize),
}

/// The application of each consumer.
#[derive(Clone, Debug)]
pub(super) struct Applications(ChunkedMap<ProcessId, Application>);

impl Applications {
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment) -> Self {
        let workloads = Vec::from_iter(scenario.cluster_ids().map(|id| scenario.seen_from(id).workload));
        let mut identities = Vec::new();
        let mut applications = ChunkedMap::new();
        for process in &deployment.processes {
            let ProcessKind::Consumer { group, ordinal, .. } = &process.kind else { continue };
            let workload = &workloads[usize::from(process.cluster.0)];
            let mut members = 0;
            let entry = workload.consumers.iter().position(|entry| {
                members += u32::from(entry.count);
                if group.is_some() { entry.group == *group } else { *ordinal < members }
            });

            let is_shared = |group| workloads.iter().filter(|workload| workload.groups().contains(group)).count() > 1;
            let identity = match group {
                Some(group) if is_shared(group) => Identity::Group(group.clone()),
                _ => Identity::Entry(standby::home(scenario, process.cluster), entry.unwrap_or_default()),
            };
            let number = identities.iter().position(|known| *known == identity).unwrap_or(identities.len());
            if number == identities.len() {
                identities.push(identity);
            }
            applications.insert(process.id, number);
        }
        Self(applications)
    }

    pub(super) fn of(&self, consumer: ProcessId) -> Application {
        self.0[&consumer]
    }

    /// Iterates over the consumers of an application, in all clusters.
    pub(super) fn consumers(&self, application: Application) -> impl Iterator<Item = ProcessId> {
        self.0.iter().filter(move |(_, of)| **of == application).map(|(consumer, _)| *consumer)
    }
}
