//! The stored metadata of one cluster, as far as its other observations must be interpreted with it.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_bridge::observe::state::PartitionState;
use faultline_scenario::Scenario;
use faultline_scenario::cleanup::has_compaction;
use faultline_scenario::cluster::Kafka;
use faultline_types::id::{BrokerId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource};
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::kafka::znode::brokers;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::fields::Uuid;
use super::seen::Seen;

/// A change of the stored metadata, from the metadata log or from ZooKeeper.
#[derive(Clone, Debug)]
pub(super) enum Change {
    TopicId(Uuid, Topic),
    Replicas(TopicPartition, Arc<[BrokerId]>),
    State(TopicPartition, LeaderAndIsr),
    /// The new `min.insync.replicas` of a resource; `None` if it has none.
    MinIsr(Resource, Option<u32>),
}

impl Change {
    /// Returns the change for a new value of a dynamic property, if that matters.
    pub(super) fn of_property(resource: Resource, name: &str, value: Option<&str>) -> Option<Self> {
        (name == MIN_ISR).then(|| Self::MinIsr(resource, value.and_then(|value| value.trim().parse().ok())))
    }
}

/// A partition's assignment, and all its states so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Stored {
    pub(super) replicas: Arc<[BrokerId]>,
    states: Vec<LeaderAndIsr>,
    /// The lowest `min.insync.replicas` that a leader can have applied.
    lowest_min_isr: Option<u32>,
}

impl Stored {
    pub(super) fn latest(&self) -> &LeaderAndIsr {
        self.states.last().expect("a partition is returned only once it has a state")
    }

    /// Returns the newest state that matches.
    pub(super) fn find(&self, matches: impl Fn(&LeaderAndIsr) -> bool) -> Option<&LeaderAndIsr> {
        self.states.iter().rfind(|state| matches(state))
    }
}

#[derive(Clone, Debug)]
pub(super) struct Store {
    pub(super) is_kraft: bool,
    pub(super) has_compaction: bool,
    /// Whether the workload has transactions, so that their states are followed.
    pub(super) has_transactions: bool,
    pub(super) offsets_retention: Span,
    topics: BTreeMap<Uuid, Topic>,
    partitions: BTreeMap<TopicPartition, Stored>,
    /// The lowest `min.insync.replicas` that any broker has had.
    default_min_isr: u32,
    min_isr_of: BTreeMap<Topic, u32>,
    /// The state that each broker has last served.
    served: BTreeMap<(TopicPartition, ProcessId), PartitionState>,
}

impl Store {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let kafka = &scenario.cluster.kafka;
        let minutes = kafka.brokers.first().map_or(0, |broker| broker.config.offsets_retention_minutes);
        Self {
            is_kraft: kafka.is_kraft(),
            has_compaction: has_compaction(scenario),
            has_transactions: scenario.workload.has_transactions(),
            offsets_retention: Span::from_secs(u64::from(minutes) * 60),
            topics: BTreeMap::new(),
            partitions: BTreeMap::new(),
            default_min_isr: kafka.min_isr(u32::MAX),
            min_isr_of: BTreeMap::new(),
            served: BTreeMap::new(),
        }
    }

    pub(super) fn topic(&self, id: &Uuid) -> Option<Topic> {
        self.topics.get(id).copied()
    }

    /// Returns a partition, once it has a state.
    pub(super) fn partition(&self, id: TopicPartition) -> Option<&Stored> {
        self.partitions.get(&id).filter(|stored| !stored.states.is_empty())
    }

    /// Returns the fewest replicas that any leader of a partition can have required for `acks=all`.
    pub(super) fn lowest_min_isr(&self, id: TopicPartition) -> u32 {
        self.partitions.get(&id).and_then(|stored| stored.lowest_min_isr).unwrap_or(1)
    }

    /// Returns the `min.insync.replicas` that a topic has now.
    pub(super) fn min_isr(&self, topic: Topic) -> u32 {
        self.min_isr_of.get(&topic).copied().unwrap_or(self.default_min_isr)
    }

    /// Handles an operator's change of a broker's `server.properties`.
    pub(super) fn on_reconfigured(&mut self, kafka: &Kafka) {
        self.default_min_isr = self.default_min_isr.min(kafka.min_isr(u32::MAX));
        self.lower_min_isr(..);
    }

    pub(super) fn apply(&mut self, change: Change, seen: &mut Seen) {
        match change {
            Change::TopicId(id, topic) => _ = self.topics.insert(id, topic),
            Change::Replicas(id, replicas) => {
                self.partitions.entry(id).or_default().replicas = replicas;
                self.lower_min_isr(id..=id);
            }
            Change::State(id, state) => {
                // A broker may serve this state already, such as if only the eligible leader replicas have changed.
                let all = (id, ProcessId(0))..=(id, ProcessId(u16::MAX));
                for ((_, broker), _) in self.served.range(all).filter(|(_, served)| is_same(&state, served)) {
                    seen.observe(*broker, Observation::MetadataServed { states: [state.seen_as(id)].into() });
                }
                self.partitions.entry(id).or_default().states.push(state);
            }
            Change::MinIsr(resource, value) => {
                match (resource, value) {
                    (Resource::Topic(topic), Some(value)) => _ = self.min_isr_of.insert(topic, value),
                    (Resource::Topic(topic), None) => _ = self.min_isr_of.remove(&topic),
                    (_, value) => self.default_min_isr = self.default_min_isr.min(value.unwrap_or(u32::MAX)),
                }
                self.lower_min_isr(..);
            }
        }
    }

    fn lower_min_isr(&mut self, partitions: impl std::ops::RangeBounds<TopicPartition>) {
        for (id, stored) in self.partitions.range_mut(partitions) {
            let configured = self.min_isr_of.get(&id.topic).copied().unwrap_or(self.default_min_isr);
            // `Partition.effectiveMinIsr`.
            let effective = configured.min(stored.replicas.len() as u32);
            stored.lowest_min_isr = Some(stored.lowest_min_isr.map_or(effective, |lowest| lowest.min(effective)));
        }
    }

    /// Reports a state in a broker's Metadata response. That has no partition epoch, so the stored states supply it.
    pub(super) fn on_served(&mut self, broker: ProcessId, served: &PartitionState, seen: &mut Seen) {
        let id = served.partition.0;
        let stored = self.partition(id).and_then(|stored| stored.find(|state| is_same(state, served))).cloned();
        let state = stored.unwrap_or_else(|| state_of(served, -1));
        seen.observe(broker, Observation::MetadataServed { states: [state.seen_as(id)].into() });
        self.served.insert((id, broker), served.clone());
    }

    pub(super) fn on_ended(&mut self, broker: ProcessId) {
        self.served.retain(|(_, other), _| *other != broker);
    }
}

pub(super) fn state_of(state: &PartitionState, partition_epoch: i32) -> LeaderAndIsr {
    let PartitionState { leader, leader_epoch, recovering, .. } = *state;
    LeaderAndIsr { leader: leader.map(BrokerId), leader_epoch, isr: brokers(&state.isr), partition_epoch, recovering }
}

fn is_same(stored: &LeaderAndIsr, served: &PartitionState) -> bool {
    (stored.leader, stored.leader_epoch) == (served.leader.map(BrokerId), served.leader_epoch)
        && stored.isr.len() == served.isr.len()
        && stored.isr.iter().all(|member| served.isr.contains(&member.0))
}
