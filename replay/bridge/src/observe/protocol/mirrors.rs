//! Converts the records of remote topics to the reads and writes of the worker that mirrored them.
//!
//! A record's source offset comes from its acknowledgement, which may reach its producer after the record has reached
//! the target. The record then waits, and those behind it wait too, so that their order is kept.

use std::collections::{BTreeMap, VecDeque};

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_types::id::{BrokerId, ClusterId, ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::Output;
use crate::observe::history::Saw;

#[derive(Clone, Debug)]
pub(super) struct Mirrors(Vec<Flow>);

/// One mirrored partition.
#[derive(Clone, Debug)]
struct Flow {
    worker: ProcessId,
    source: (ClusterId, TopicPartition),
    remote: TopicPartition,
    /// The source offset of each record that was sent; `None` while its outcome is open. Failed sends are removed.
    offsets: BTreeMap<u64, Option<u64>>,
    /// Records at the target that have not been reported, with their offsets there.
    arrived: VecDeque<(u64, u64)>,
}

impl Mirrors {
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment) -> Self {
        let mut flows = Vec::new();
        for (index, mirror) in scenario.mirrors.iter().enumerate() {
            let works = |it: &&Process| matches!(it.kind, ProcessKind::Mirror { mirror, .. } if mirror == index);
            let Some(worker) = deployment.processes.iter().find(works) else { continue };
            let (partitions, copies) = scenario.mirrored(mirror);
            flows.extend(partitions.into_iter().zip(copies).map(|(partition, remote)| Flow {
                worker: worker.id,
                source: (mirror.from, partition),
                remote,
                offsets: BTreeMap::new(),
                arrived: VecDeque::new(),
            }));
        }
        Self(flows)
    }

    pub(super) fn take(&mut self, process: &Process, saw: &Saw, out: &mut Output) {
        for flow in &mut self.0 {
            let is_source = |partition: TopicPartition| flow.source == (process.cluster, partition);
            match *saw {
                Saw::Sent { partition, record } if is_source(partition.0) => _ = flow.offsets.insert(record, None),
                Saw::Acknowledged { partition, record, offset: offset @ Some(_), .. } if is_source(partition.0) => {
                    flow.offsets.insert(record, offset);
                }
                Saw::Acknowledged { partition, record, .. } | Saw::Failed { partition, record, .. }
                    if is_source(partition.0) =>
                {
                    flow.offsets.remove(&record);
                }
                Saw::Mirrored { partition, offset, ref records }
                    if (process.id, partition.0) == (flow.worker, flow.remote) =>
                {
                    flow.arrived.extend((offset..=u64::MAX).zip(records.iter().copied()));
                }
                _ => continue,
            }
            flow.report(out);
        }
    }
}

impl Flow {
    fn report(&mut self, out: &mut Output) {
        while let Some((offset, record)) = self.arrived.pop_front_if(|(_, it)| self.offsets.get(it) != Some(&None)) {
            let Some(&Some(base_offset)) = self.offsets.get(&record) else { continue };
            let value = ValueId(record);
            let offset = Some(offset);
            let replica = BrokerId(-1);
            let read = Observation::Poll { partition: self.source.1, base_offset, values: [value].into(), replica };
            let written =
                Observation::SendOk { partition: self.remote, value, offset, acks: Acks::All, latency: Span::ZERO };
            out.seen.extend([(self.worker, read), (self.worker, written)]);
        }
    }
}
