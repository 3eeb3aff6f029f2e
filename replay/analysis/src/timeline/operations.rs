//! Timeline events for an operator's steps and their effects.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, FaultId, ProcessId, TopicPartition};
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource, Throttle};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::builder::{Entry, WINDOW, insert};
use super::event::{Event, OperationEffect};
use super::metadata::{Change, Metadata, Stage, difference, is_step, properties};

/// Collects the events of steps.
#[derive(Clone, Debug, Default)]
pub(super) struct OperationTimeline {
    pub(super) entries: Vec<Entry>,
    /// Start of each step that has begun.
    began: ChunkedMap<FaultId, Instant>,
    ids: ChunkedMap<ProcessId, BrokerId>,
    /// The configuration that each broker applied last, in any incarnation.
    applied: ChunkedMap<ProcessId, Arc<DynamicConfigs>>,
}

impl OperationTimeline {
    /// Handles an observation, and the `changes` that it made to `metadata`.
    pub(super) fn observe(&mut self, seen: &Observed, changes: &[Change], metadata: &Metadata) {
        let (at, process) = (seen.at, seen.process);
        changes.iter().for_each(|change| self.on_change(at, change));
        match &seen.what {
            Observation::FaultBegin { fault, name, text, .. } if is_step(name) => {
                self.began.insert(*fault, at);
                self.entries.push((at, at, Event::StepBegan { step: *fault, text: text.clone() }));
            }
            Observation::StepEnd { fault, outcome, detail } => {
                let after = self.began.get(fault).map(|began| at - *began);
                let event = Event::StepEnded { step: *fault, outcome: *outcome, detail: detail.clone(), after };
                self.entries.push((at, at, event));
            }
            Observation::Registered { broker, .. } => _ = self.ids.insert(process, *broker),
            Observation::ConfigsApplied { configs } => self.on_configs(seen, configs, metadata),
            Observation::Reconfigured { version, config } => {
                let protocol = config.inter_broker_protocol_version.map(|protocol| protocol.to_string());
                self.push(at, OperationEffect::Reinstalled { process, version: version.clone(), protocol });
            }
            Observation::BrokerAdded => self.on_new_broker(seen, OperationEffect::BrokerAdded { process }, metadata),
            &Observation::BrokerReplaced { broker } => {
                self.on_new_broker(seen, OperationEffect::BrokerReplaced { process, broker }, metadata);
            }
            Observation::BrokerRemoved => self.push(at, OperationEffect::BrokerRemoved { process }),
            _ => {}
        }
    }

    fn on_new_broker(&mut self, seen: &Observed, effect: OperationEffect, metadata: &Metadata) {
        // The configuration that it finds is no news.
        self.applied.insert(seen.process, Arc::new(metadata.configs().clone()));
        self.push(seen.at, effect);
    }

    fn on_change(&mut self, at: Instant, change: &Change) {
        match change {
            Change::Reassigned { partition, stage, before, now } => {
                let from = if *stage == Stage::Cancelled { before.target() } else { before.original() };
                self.on_reassigned(at, *partition, *stage, from, now.target());
            }
            Change::PartitionAdded(partition) => {
                let is_same = |it: &OperationEffect| matches!(it, OperationEffect::PartitionsAdded { topic, .. } if *topic == partition.topic);
                let new = OperationEffect::PartitionsAdded { topic: partition.topic, partitions: 0 };
                if let OperationEffect::PartitionsAdded { partitions, .. } = self.merge(at, is_same, new) {
                    *partitions += 1;
                }
            }
            Change::EligibleCleared { partition, .. } => {
                let is_same = |it: &OperationEffect| matches!(it, OperationEffect::EligibleCleared { .. });
                let new = OperationEffect::EligibleCleared { first: *partition, partitions: 0 };
                if let OperationEffect::EligibleCleared { partitions, .. } = self.merge(at, is_same, new) {
                    *partitions += 1;
                }
            }
            Change::TopicDeleted(topic) => self.push(at, OperationEffect::TopicDeleted { topic: *topic }),
            Change::TopicRecreated(topic) => self.push(at, OperationEffect::TopicRecreated { topic: *topic }),
            Change::Finalized(level) => self.push(at, OperationEffect::Finalized { level: *level }),
            // A property matters once a broker has applied it.
            Change::Configured { .. } => {}
        }
    }

    fn on_reassigned(
        &mut self,
        at: Instant,
        first: TopicPartition,
        stage: Stage,
        from: Arc<[BrokerId]>,
        to: Arc<[BrokerId]>,
    ) {
        let is_same =
            |it: &OperationEffect| matches!(it, OperationEffect::Reassignment { stage: other, .. } if *other == stage);
        let new = OperationEffect::Reassignment { stage, first, partitions: 0, from, to };
        if let OperationEffect::Reassignment { partitions, .. } = self.merge(at, is_same, new) {
            *partitions += 1;
        }
    }

    /// Reports the changes that concern the broker. Of a throttle, only the rate is reported.
    fn on_configs(&mut self, seen: &Observed, configs: &Arc<DynamicConfigs>, metadata: &Metadata) {
        let old = self.applied.insert(seen.process, configs.clone()).unwrap_or_default();
        let Some(id) = self.ids.get(&seen.process).copied().filter(|_| metadata.is_operated()) else { return };
        let rate =
            |configs: &DynamicConfigs| Throttle::ALL.iter().filter_map(|it| configs.throttle_rate(*it, id)).min();
        if rate(&old) != rate(configs) {
            let rate = rate(configs);
            let is_same =
                |it: &OperationEffect| matches!(it, OperationEffect::Throttled { rate: other, .. } if *other == rate);
            let new = OperationEffect::Throttled { rate, brokers: Vec::new() };
            if let OperationEffect::Throttled { brokers, .. } = self.merge(seen.at, is_same, new) {
                insert(brokers, seen.process);
            }
        }
        let concerns = |resource: &Resource| match resource {
            Resource::Cluster => true,
            Resource::Broker(broker) => *broker == id,
            Resource::Topic(topic) => !metadata.is_deleted(*topic),
        };
        let is_throttle = |name: &str| {
            Throttle::ALL.iter().any(|side| name == side.rate_property() || name == side.replicas_property())
        };
        let resources: ChunkedSet<Resource> = old.iter().chain(configs.iter()).map(|(resource, _)| resource).collect();
        for resource in resources.into_iter().filter(concerns) {
            let mut changes = difference(properties(&old, resource), properties(configs, resource));
            changes.retain(|name, _| !is_throttle(name));
            if changes.is_empty() {
                continue;
            }
            let is_same = |it: &OperationEffect| matches!(it, OperationEffect::ConfigApplied { resource: of, changes: all, .. } if (*of, all) == (resource, &changes));
            let new = OperationEffect::ConfigApplied { resource, changes: changes.clone(), brokers: Vec::new() };
            if let OperationEffect::ConfigApplied { brokers, .. } = self.merge(seen.at, is_same, new) {
                insert(brokers, seen.process);
            }
        }
    }

    fn push(&mut self, at: Instant, effect: OperationEffect) {
        self.entries.push((at, at, Event::Operation { effect }));
    }

    /// Returns a recent effect of the current step that `is_same` accepts, or inserts `new`.
    fn merge(
        &mut self,
        at: Instant,
        is_same: impl Fn(&OperationEffect) -> bool,
        new: OperationEffect,
    ) -> &mut OperationEffect {
        let is_open = |(_, until, event): &Entry| {
            at - *until <= WINDOW && matches!(event, Event::Operation { effect } if is_same(effect))
        };
        let step = self.entries.iter().rposition(|(.., event)| matches!(event, Event::StepBegan { .. })).unwrap_or(0);
        let index = (step..self.entries.len()).rfind(|index| is_open(&self.entries[*index])).unwrap_or_else(|| {
            self.push(at, new);
            self.entries.len() - 1
        });
        let (_, until, Event::Operation { effect }) = &mut self.entries[index] else {
            unreachable!("the entry was found or inserted as an effect")
        };
        *until = at;
        effect
    }
}
