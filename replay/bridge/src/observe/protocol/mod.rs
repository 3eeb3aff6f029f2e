//! Converts the entries that come from Kafka's own protocol to the models' observations.

mod controllers;
mod members;
mod mirrors;
mod store;

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_invariants::Visibility;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_types::id::{ClusterId, FaultId, ProcessId, TopicPartition, ValueId};
use faultline_types::observation::{Observation, ReplicaRole};

use self::members::Members;
use self::mirrors::Mirrors;
use self::store::Store;
use super::history::{Phase, Saw};
use super::state::LogBatch;

/// Observations, each with its process.
#[derive(Debug, Default)]
pub(super) struct Output {
    /// Observations for the invariants.
    pub(super) seen: Vec<(ProcessId, Observation)>,
    /// Observations for reports only.
    pub(super) retold: Vec<(ProcessId, Observation)>,
}

/// The state of the conversion.
#[derive(Clone, Debug)]
pub(super) struct ProtocolTranslator {
    stores: BTreeMap<ClusterId, Store>,
    members: Members,
    mirrors: Mirrors,
    /// The replicas' final logs; `None` if the history lacks some of them.
    logs: Option<Vec<FinalLog>>,
}

#[derive(Clone, Debug)]
struct FinalLog {
    broker: ProcessId,
    partition: TopicPartition,
    leads_in: Option<i32>,
    batches: Vec<LogBatch>,
}

impl ProtocolTranslator {
    /// Creates a translator for a history with these kinds of observation.
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment, visibility: Visibility) -> Self {
        let store = |id| (id, Store::new(&scenario.seen_from(id), deployment.seen_from(id), visibility));
        // A source that shows the replicas reads the stored metadata itself, so none is inferred.
        let inferred = scenario.cluster_ids().filter(|_| !visibility.contains(Visibility::REPLICAS));
        Self {
            stores: inferred.map(store).collect(),
            members: Members::default(),
            mirrors: Mirrors::new(scenario, deployment),
            logs: visibility.contains(Visibility::FINAL_LOGS).then(Vec::new),
        }
    }

    /// Appends the observations for an entry of `process`; `None` is the run itself.
    pub(super) fn translate(&mut self, process: Option<&Process>, saw: &Saw, out: &mut Output) {
        match (process, saw) {
            (_, Saw::Phase(Phase::End)) => self.flush_logs(out),
            (_, Saw::StepEnds { fault, outcome, detail }) => {
                let end = Observation::StepEnd { fault: FaultId(*fault), outcome: *outcome, detail: detail[..].into() };
                out.seen.push((ProcessId(0), end));
            }
            (
                Some(Process { id, kind: ProcessKind::Broker { .. } | ProcessKind::Replacement { .. }, .. }),
                Saw::Log { partition, leads_in, batches },
            ) => {
                let log =
                    FinalLog { broker: *id, partition: partition.0, leads_in: *leads_in, batches: batches.clone() };
                if let Some(logs) = &mut self.logs {
                    logs.retain(|other| (other.broker, other.partition) != (log.broker, log.partition));
                    logs.push(log);
                }
            }
            (Some(process), saw) => {
                if let Some(store) = self.stores.get_mut(&process.cluster) {
                    store.take(process, saw, out);
                }
                self.members.take(process, saw, out);
                self.mirrors.take(process, saw, out);
            }
            (None, _) => {}
        }
    }

    /// Reports the final logs. The leaders come first, because they define the committed logs.
    fn flush_logs(&mut self, out: &mut Output) {
        let mut logs = self.logs.take().unwrap_or_default();
        logs.sort_by_key(|log| log.leads_in.is_none());
        for FinalLog { broker, partition, leads_in, batches } in logs {
            let role = if leads_in.is_some() { ReplicaRole::Leader } else { ReplicaRole::Follower };
            let mut end = 0;
            let mut newest = 0;
            for LogBatch { leader_epoch, producer, records } in batches.into_iter().filter(|it| !it.records.is_empty())
            {
                let base_offset = end;
                let values: Arc<[_]> = records.into_iter().map(ValueId).collect();
                (end, newest) = (end + values.len() as u64, leader_epoch);
                let append = Observation::Append { partition, base_offset, leader_epoch, values, producer, role };
                out.seen.push((broker, append));
            }
            let leader_epoch = leads_in.unwrap_or(newest);
            out.seen.push((broker, Observation::HighWatermark { partition, value: end, leader_epoch, role }));
        }
    }
}
