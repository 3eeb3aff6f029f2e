//! Detects the readers that have stopped because their application moved to another cluster.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::observation::{FaultClass, Observation, Observed};

use super::Reader;

#[derive(Clone, Debug, Default)]
pub(super) struct Handover {
    /// The clusters whose clients wait for a failover.
    standby: ChunkedSet<ClusterId>,
    /// The consumers of each reader.
    readers: ChunkedMap<(ClusterId, Reader), Vec<ProcessId>>,
    running: ChunkedSet<ProcessId>,
    /// Whether a failback has begun. It stops the standby's clients before it starts the others.
    fails_back: bool,
    /// Whether a redirect has begun. It moves the clients back when it ends.
    is_redirected: bool,
}

impl Handover {
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment) -> Self {
        let standby = scenario.cluster_ids().filter(|id| scenario.seen_from(*id).workload.stands_by).collect();
        let mut readers: ChunkedMap<_, Vec<_>> = ChunkedMap::new();
        for process in &deployment.processes {
            if let ProcessKind::Consumer { group, .. } = &process.kind {
                let reader = group.clone().map_or(Reader::Consumer(process.id), Reader::Group);
                readers.entry((process.cluster, reader)).or_default().push(process.id);
            }
        }
        Self { standby, readers, ..Self::default() }
    }

    /// Handles an observation. If it can affect them, returns the readers that are not expected to read.
    pub(super) fn observe(&mut self, seen: &Observed) -> Vec<(ClusterId, Reader)> {
        match &seen.what {
            _ if self.standby.is_empty() => return Vec::new(),
            Observation::Up => _ = self.running.insert(seen.process),
            Observation::Down { .. } => _ = self.running.remove(&seen.process),
            Observation::FaultBegin { name, .. } => match FaultClass::of(name) {
                FaultClass::FailBack => self.fails_back = true,
                FaultClass::FailOver => self.fails_back = false,
                FaultClass::Redirect => self.is_redirected = true,
                _ => {}
            },
            _ => return Vec::new(),
        }
        let stopped = self.readers.iter().filter(|(_, consumers)| !self.is_running(consumers));
        stopped.map(|(key, _)| key).filter(|(cluster, reader)| self.has_moved(*cluster, reader)).cloned().collect()
    }

    fn is_running(&self, consumers: &[ProcessId]) -> bool {
        consumers.iter().any(|consumer| self.running.contains(consumer))
    }

    fn has_moved(&self, cluster: ClusterId, reader: &Reader) -> bool {
        let stands_by = self.standby.contains(&cluster);
        let has_successor = self.readers.iter().any(|((other_cluster, other), consumers)| {
            // A group that exists in both clusters succeeds only its namesake.
            let succeeds = other == reader || !self.readers.contains_key(&(cluster, other.clone()));
            self.standby.contains(other_cluster) != stands_by && succeeds && self.is_running(consumers)
        });
        if stands_by { self.fails_back || self.is_redirected && has_successor } else { has_successor }
    }
}
