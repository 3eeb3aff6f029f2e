//! The leaders, ISR and offsets of one partition, as its replicas report them. `sim replay --at` and the HTML report
//! both show this state.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_analysis::timeline::topics::TopicNames;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{BrokerId, ClusterId, ProcessId, TopicId, TopicPartition};
use faultline_types::observation::Observation;

/// The state of one partition.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicaSet {
    /// Brokers that still act as leader, by leader epoch.
    pub(crate) leaders: BTreeMap<i32, ProcessId>,
    /// The ISR as the newest leader knows it.
    pub(crate) isr: Arc<[BrokerId]>,
    /// The newest epoch in which any broker has led.
    pub(crate) epoch: i32,
    /// A replica that is down keeps its last offsets.
    pub(crate) replicas: BTreeMap<ProcessId, Offsets>,
    /// The topic's newest incarnation, and that of each log that was created in the run.
    topic_id: TopicId,
    topic_ids: BTreeMap<ProcessId, TopicId>,
}

/// The offsets of one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Offsets {
    pub(crate) leo: u64,
    pub(crate) high_watermark: u64,
}

impl ReplicaSet {
    /// Returns the partition whose state an observation changes.
    pub(crate) fn partition_of(what: &Observation) -> Option<TopicPartition> {
        match *what {
            Observation::Append { partition, .. }
            | Observation::Truncate { partition, .. }
            | Observation::LogCreated { partition, .. }
            | Observation::LogLoaded { partition, .. }
            | Observation::HighWatermark { partition, .. }
            | Observation::LeaderBegin { partition, .. }
            | Observation::LeaderEnd { partition, .. }
            | Observation::LogDeleted { partition, .. }
            | Observation::IsrLocal { partition, .. } => Some(partition),
            _ => None,
        }
    }

    /// Handles an observation of this partition, or the end of a process.
    pub(crate) fn observe(&mut self, who: ProcessId, what: &Observation) {
        match *what {
            Observation::Append { base_offset, ref values, .. } => {
                self.replica(who).leo = base_offset + values.len() as u64;
            }
            Observation::Truncate { to, .. } => self.replica(who).leo = to,
            Observation::LogLoaded { leo, high_watermark, .. } => *self.replica(who) = Offsets { leo, high_watermark },
            // An idle follower reports nothing else.
            Observation::LogCreated { topic_id, .. } => self.on_created(who, topic_id),
            // The epochs of a deleted topic are not comparable with those of its next incarnation.
            Observation::LeaderBegin { .. } | Observation::LeaderEnd { .. } | Observation::IsrLocal { .. }
                if self.topic_ids.get(&who).is_some_and(|id| *id != self.topic_id) => {}
            Observation::HighWatermark { value, .. } => self.replica(who).high_watermark = value,
            Observation::LeaderBegin { leader_epoch, leo, .. } => {
                self.replica(who).leo = leo;
                // A leader that gets a new epoch reports no end of the old one.
                self.leaders.retain(|_, leader| *leader != who);
                self.leaders.insert(leader_epoch, who);
                self.epoch = self.epoch.max(leader_epoch);
            }
            Observation::LeaderEnd { leader_epoch, .. } => _ = self.leaders.remove(&leader_epoch),
            Observation::Down { .. } => self.leaders.retain(|_, leader| *leader != who),
            Observation::LogDeleted { .. } => {
                self.replicas.remove(&who);
                self.topic_ids.remove(&who);
                // A topic that is created again starts with epoch 0.
                if self.replicas.is_empty() {
                    *self = Self::default();
                }
            }
            Observation::IsrLocal { leader_epoch, ref isr, .. } if leader_epoch >= self.epoch => {
                (self.epoch, self.isr) = (leader_epoch, Arc::clone(isr));
            }
            _ => {}
        }
    }

    fn on_created(&mut self, who: ProcessId, topic_id: TopicId) {
        // A broker that is down or cut off keeps its log of the deleted topic, so the state has not been reset yet.
        let is_known = topic_id == TopicId::FIRST || self.topic_ids.values().any(|id| *id == topic_id);
        if !is_known && topic_id != self.topic_id {
            self.leaders.clear();
            (self.isr, self.epoch, self.topic_id) = (Arc::default(), 0, topic_id);
        }
        self.topic_ids.insert(who, topic_id);
        self.replicas.insert(who, Offsets::default());
    }

    /// Returns the leader of the newest epoch, if it still acts.
    pub(crate) fn leader(&self) -> Option<ProcessId> {
        self.leaders.get(&self.epoch).copied()
    }

    /// Returns the newest epoch in which a broker acts as leader.
    pub(crate) fn epoch_of(&self, broker: ProcessId) -> Option<i32> {
        self.leaders.iter().rev().find(|(_, leader)| **leader == broker).map(|(epoch, _)| *epoch)
    }

    fn replica(&mut self, who: ProcessId) -> &mut Offsets {
        self.replicas.entry(who).or_default()
    }
}

/// Names a partition, and its cluster if there are several: `orders-0 (standby)`.
pub(crate) fn partition_name(
    cluster: ClusterId,
    partition: TopicPartition,
    topics: &TopicNames,
    deployment: &Deployment,
) -> String {
    let name = topics.in_cluster(cluster).partition(partition);
    match deployment.cluster_name(cluster) {
        "" => name,
        cluster => format!("{name} ({cluster})"),
    }
}

#[test]
fn a_broker_leads_in_one_epoch_and_a_stale_leader_keeps_its_own() {
    let partition = TopicPartition { topic: faultline_types::id::Topic(0), partition: 0 };
    let mut state = ReplicaSet::default();
    for (broker, leader_epoch) in [(1, 0), (1, 1), (2, 2), (2, 3)] {
        state.observe(ProcessId(broker), &Observation::LeaderBegin { partition, leader_epoch, leo: 0 });
    }
    assert_eq!(state.leaders, BTreeMap::from([(1, ProcessId(1)), (3, ProcessId(2))]));
}
