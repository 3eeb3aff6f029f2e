//! The replicas' logs at the end of a run, from which the verdict counts the lost records.

use std::collections::{BTreeMap, BTreeSet};

use faultline_bridge::observe::history::Saw;
use faultline_bridge::observe::names::Partition;
use faultline_bridge::observe::state::LogBatch;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::protocol::ProducerMark;
use faultline_types::observation::{Observation, ReplicaRole};
use serde::Deserialize;

use crate::whole::deployer::Context;
use crate::whole::history::Known;

/// A replica as its broker has read it.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Replica {
    partition: Partition,
    /// Whether the broker names itself as the leader.
    leads: bool,
    leader_epoch: i32,
    isr: Vec<i32>,
    /// The base offset of the last segment, which may be empty.
    last_segment: u64,
    batches: Vec<Batch>,
}

#[derive(Clone, Debug, Deserialize)]
struct Batch {
    leader_epoch: i32,
    producer: Option<ProducerMark>,
    /// Offsets and values. A transaction's marker has no value.
    records: Vec<(u64, Option<i64>)>,
}

/// The logs that have been read so far.
#[derive(Clone, Debug, Default)]
pub(super) struct FinalLogs {
    /// The brokers whose records still count, even if they cannot answer.
    surviving: BTreeSet<ProcessId>,
    awaited: BTreeSet<ProcessId>,
    replicas: BTreeMap<(ClusterId, TopicPartition), BTreeMap<ProcessId, Replica>>,
}

impl FinalLogs {
    pub(super) fn expect(&mut self, broker: ProcessId, can_answer: bool) {
        self.surviving.insert(broker);
        if can_answer {
            self.awaited.insert(broker);
        }
    }

    pub(super) fn add(&mut self, cluster: ClusterId, broker: ProcessId, replica: Replica) {
        self.replicas.entry((cluster, replica.partition.0)).or_default().insert(broker, replica);
    }

    /// Handles the end of a broker's answer. After the last one, reports all logs.
    pub(super) fn on_answered(&mut self, broker: ProcessId, context: &mut Context<'_>) {
        if !self.awaited.remove(&broker) || !self.awaited.is_empty() {
            return;
        }
        for (key, known) in context.history.take_partitions() {
            let replicas = self.replicas.remove(&key).unwrap_or_default();
            self.report(key.1, &replicas, &known, context);
        }
        context.history.finish(context.now, context.out);
    }

    fn report(
        &self,
        id: TopicPartition,
        replicas: &BTreeMap<ProcessId, Replica>,
        known: &Known,
        context: &mut Context<'_>,
    ) {
        let Some((epoch, leader)) = known.leader else { return };
        let Some(log) = replicas.get(&leader).filter(|log| log.leads && log.leader_epoch >= epoch) else {
            // The invariants need a leader's log. Once that is gone, the reports count what the other replicas have.
            if !self.surviving.contains(&leader) {
                show(leader, id, &[], context);
                replicas.iter().for_each(|(broker, replica)| show(*broker, id, &replica.filled(known), context));
            }
            return;
        };

        let batches = log.filled(known);
        if batches.is_empty() {
            show(leader, id, &[], context);
        }
        let end = length(&batches);
        record(leader, Saw::Log { partition: log.partition, leads_in: Some(log.leader_epoch), batches }, context);

        // Each replica is cleaned by itself, and one that is out of sync may still have to truncate its log.
        for (broker, replica) in replicas.iter().filter(|(broker, _)| **broker != leader) {
            let is_in_sync = replica.leader_epoch == log.leader_epoch && log.isr.contains(&broker_id(*broker, context));
            let batches = replica.filled(known);
            if is_in_sync && log.is_complete() && replica.is_complete() && length(&batches) <= end {
                record(*broker, Saw::Log { partition: log.partition, leads_in: None, batches }, context);
            }
        }
    }
}

impl Replica {
    /// Returns whether neither retention nor compaction has removed a record.
    fn is_complete(&self) -> bool {
        let offsets = || self.batches.iter().flat_map(|batch| &batch.records).map(|(offset, _)| *offset);
        offsets().zip(0..).all(|(offset, index)| offset == index) && self.last_segment <= offsets().count() as u64
    }

    /// Returns the batches from offset 0 on. A record that retention or compaction has removed is not lost, so its place
    /// is filled with the value that clients saw there.
    fn filled(&self, known: &Known) -> Vec<LogBatch> {
        let marker = |offset| ValueId::marker(offset).0;
        let seen = |offset| known.values.get(&offset).copied().unwrap_or(marker(offset));
        let is_complete = self.is_complete();
        let mut batches = Vec::new();
        let mut end = 0;
        for batch in self.batches.iter().filter(|batch| !batch.records.is_empty()) {
            let mut records = Vec::new();
            for &(offset, value) in &batch.records {
                records.extend((end..offset).map(seen));
                records.push(value.map_or(marker(offset), i64::cast_unsigned));
                end = offset + 1;
            }
            // The sequence numbers of a cleaned log have gaps.
            let producer = batch.producer.filter(|_| is_complete);
            batches.push(LogBatch { leader_epoch: batch.leader_epoch, producer, records });
        }

        if end < self.last_segment {
            let leader_epoch = batches.last().map_or(self.leader_epoch, |batch| batch.leader_epoch);
            batches.push(LogBatch {
                leader_epoch,
                producer: None,
                records: (end..self.last_segment).map(seen).collect(),
            });
        }
        batches
    }
}

fn length(batches: &[LogBatch]) -> usize {
    batches.iter().map(|batch| batch.records.len()).sum()
}

fn broker_id(process: ProcessId, context: &Context<'_>) -> i32 {
    match context.layout.process(process).kind {
        ProcessKind::Broker { broker } | ProcessKind::Replacement { broker } => broker.0,
        _ => unreachable!("only a broker has replicas"),
    }
}

fn record(broker: ProcessId, saw: Saw, context: &mut Context<'_>) {
    context.record(context.layout.process(broker), saw);
}

/// Shows a log to the reports alone.
fn show(broker: ProcessId, partition: TopicPartition, batches: &[LogBatch], context: &mut Context<'_>) {
    let values = batches.iter().flat_map(|batch| &batch.records).copied().map(ValueId).collect();
    let role = ReplicaRole::Follower;
    let append = Observation::Append { partition, base_offset: 0, leader_epoch: 0, values, producer: None, role };
    context.out.observe_for_reports(broker, append);
}

#[test]
fn cleaned_offsets_get_the_values_that_clients_saw() {
    let text = r#"{"partition": "topic-0-0", "leads": true, "leader_epoch": 3, "isr": [1], "last_segment": 5,
        "batches": [{"leader_epoch": 2, "producer": null, "records": [[1, 11], [3, null]]}]}"#;
    let replica: Replica = serde_json::from_str(text).unwrap();
    let known = Known { leader: None, values: BTreeMap::from([(0, 10), (1, 99), (4, 14), (5, 15)]) };

    let values = Vec::from_iter(replica.filled(&known).into_iter().flat_map(|batch| batch.records));
    assert_eq!(values, [10, 11, ValueId::marker(2).0, ValueId::marker(3).0, 14]);
}
