//! `ControllerContext`: the active controller's view of the cluster. It is discarded on resignation.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::assignment::Assignment;

use super::deletion::Deletion;
use crate::kafka::protocol::{LeaderAndIsr, PartitionLeadership};

/// `PartitionState`. `NonExistentPartition` is represented by the absence of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum PartitionState {
    /// Has an assignment, but never had a leader.
    New,
    /// Has a leader that is believed to be alive.
    Online,
    /// Its leader is dead.
    Offline,
}

/// `ReplicaState`. [`Deletion`] replaces the deletion states, except for `DeletionIneligible`, which controller
/// start-up uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum ReplicaState {
    /// Before the first transition.
    NonExistent,
    /// To be created by its broker.
    New,
    /// Its broker has been sent the partition's state.
    Online,
    /// Its broker or disk is gone.
    Offline,
    /// Was not online when the controller started.
    DeletionIneligible,
}

/// A partition's state as last read or written, and the epoch of the controller that wrote it
/// (`LeaderIsrAndControllerEpoch`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leadership {
    pub(super) state: LeaderAndIsr,
    pub(super) controller_epoch: i32,
}

/// One partition.
#[derive(Clone, Debug, Hash)]
pub(super) struct PartitionInfo {
    /// The assignment, preferred leader first.
    pub(super) replicas: Arc<[BrokerId]>,
    pub(super) state: PartitionState,
    /// Parallel to `replicas`.
    pub(super) replica_states: Vec<ReplicaState>,
    pub(super) leadership: Option<Leadership>,
}

/// The controller's cache of brokers, topics and partition states.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct ControllerContext {
    /// This controller's epoch; 0 while it is not active.
    pub(super) epoch: i32,
    /// Version of `/controller_epoch` after this controller's election, which fences its writes.
    pub(super) epoch_zk_version: i32,
    /// Registered brokers with their epochs, as last read.
    pub(super) live_brokers: ChunkedMap<BrokerId, i64>,
    /// Live brokers that have requested a controlled shutdown.
    pub(super) shutting_down: ChunkedSet<BrokerId>,
    /// Brokers that restarted before this controller was elected, with their epochs. They are treated as dead until the
    /// state machines have started, so this is empty except during a failover. See
    /// [`faultline_types::defect::Defect::UnnoticedRestart`].
    pub(super) unnoticed_restarts: ChunkedMap<BrokerId, i64>,
    /// Topics as last read.
    pub(super) topics: ChunkedSet<Topic>,
    /// Whether partitions or topics have changed since the controller's metrics last counted them.
    pub(super) changed: bool,
    /// All partitions. Copy-on-write, so that a snapshot of the simulation does not copy an unchanged map.
    partitions: Arc<ChunkedMap<TopicPartition, PartitionInfo>>,
    /// Replicas whose brokers answered KAFKA_STORAGE_ERROR.
    pub(super) offline_dirs: ChunkedMap<BrokerId, ChunkedSet<TopicPartition>>,
    /// Assignments of the partitions that are being reassigned.
    pub(super) reassignments: ChunkedMap<TopicPartition, Assignment>,
    /// The former replicas whose removal from the ISR has succeeded in the current step of a reassignment.
    pub(super) retired: Vec<BrokerId>,
    /// Ids other than [`TopicId::FIRST`].
    pub(super) topic_ids: ChunkedMap<Topic, TopicId>,
    /// Topics whose znodes have no id.
    pub(super) without_id: ChunkedSet<Topic>,
    /// Topics that are marked for deletion.
    pub(super) deletions: ChunkedMap<Topic, Deletion>,
    /// The topics whose deletion this controller has started. Every UpdateMetadata request lists them.
    pub(super) deleted: ChunkedMap<Topic, TopicId>,
}

impl ControllerContext {
    /// Returns all partitions, in order.
    pub(super) fn partitions(&self) -> &ChunkedMap<TopicPartition, PartitionInfo> {
        &self.partitions
    }

    /// Returns a partition.
    pub(super) fn partition(&self, partition: TopicPartition) -> Option<&PartitionInfo> {
        self.partitions.get(&partition)
    }

    /// Returns a partition mutably.
    pub(super) fn partition_mut(&mut self, partition: TopicPartition) -> Option<&mut PartitionInfo> {
        self.changed = true;
        Arc::make_mut(&mut self.partitions).get_mut(&partition)
    }

    /// Iterates mutably over all partitions.
    pub(super) fn partitions_mut(&mut self) -> impl Iterator<Item = (TopicPartition, &mut PartitionInfo)> {
        self.changed = true;
        Arc::make_mut(&mut self.partitions).iter_mut().map(|(partition, info)| (*partition, info))
    }

    /// Sets an assignment (`updatePartitionFullReplicaAssignment`). An existing partition and its remaining replicas
    /// keep their states. A replica that is added to it counts as online, since [`super::reassignment`] notifies it.
    pub(super) fn assign(&mut self, partition: TopicPartition, assignment: Assignment) {
        self.changed = true;
        let replicas = Arc::clone(&assignment.replicas);
        let info = Arc::make_mut(&mut self.partitions).entry(partition).or_insert_with(|| PartitionInfo {
            replica_states: vec![ReplicaState::NonExistent; replicas.len()],
            replicas: Arc::clone(&replicas),
            state: PartitionState::New,
            leadership: None,
        });
        let state = |broker| info.replicas.iter().position(|known| known == broker).map(|at| info.replica_states[at]);
        info.replica_states = replicas.iter().map(|broker| state(broker).unwrap_or(ReplicaState::Online)).collect();
        info.replicas = replicas;
        if assignment.is_moving() {
            self.reassignments.insert(partition, assignment);
        } else {
            self.reassignments.remove(&partition);
        }
    }

    /// `partitionFullReplicaAssignment`.
    pub(super) fn assignment(&self, partition: TopicPartition) -> Option<Assignment> {
        let settled = || Some(Assignment::settled(Arc::clone(&self.partitions.get(&partition)?.replicas)));
        self.reassignments.get(&partition).cloned().or_else(settled)
    }

    /// Returns the assignments of a topic's partitions, in order; empty if the topic is unknown.
    pub(super) fn assignments(&self, topic: Topic) -> Vec<Assignment> {
        (0..=u16::MAX).map_while(|partition| self.assignment(TopicPartition { topic, partition })).collect()
    }

    /// Returns a topic's id.
    pub(super) fn topic_id(&self, topic: Topic) -> TopicId {
        self.topic_ids.get(&topic).copied().unwrap_or_default()
    }

    /// Forgets a topic.
    pub(super) fn remove_topic(&mut self, topic: Topic) {
        self.changed = true;
        Arc::make_mut(&mut self.partitions).retain(|partition, _| partition.topic != topic);
        self.reassignments.retain(|partition, _| partition.topic != topic);
    }

    /// `putPartitionLeadershipInfo`.
    pub(super) fn put_leadership(&mut self, partition: TopicPartition, state: LeaderAndIsr, controller_epoch: i32) {
        if let Some(info) = self.partition_mut(partition) {
            info.leadership = Some(Leadership { state, controller_epoch });
        }
    }

    /// `partitionLeadershipInfo`.
    pub(super) fn leadership(&self, partition: TopicPartition) -> Option<&Leadership> {
        self.partitions.get(&partition)?.leadership.as_ref()
    }

    /// Returns the partition's entry for a LeaderAndIsr or UpdateMetadata request.
    pub(super) fn describe(&self, partition: TopicPartition, is_new: bool) -> Option<PartitionLeadership> {
        let info = self.partitions.get(&partition)?;
        let Leadership { state, controller_epoch } = info.leadership.clone()?;
        let replicas = Arc::clone(&info.replicas);
        let topic_id = self.topic_id(partition.topic);
        Some(PartitionLeadership { partition, controller_epoch, state, replicas, is_new, topic_id })
    }

    /// `isReplicaOnline`.
    pub(super) fn is_online(&self, broker: BrokerId, partition: TopicPartition) -> bool {
        !self.shutting_down.contains(&broker) && self.is_online_or_shutting_down(broker, partition)
    }

    /// `liveBrokerIds`: registered, and not about to stop.
    pub(super) fn is_live(&self, broker: BrokerId) -> bool {
        self.live_brokers.contains_key(&broker) && !self.shutting_down.contains(&broker)
    }

    /// `isReplicaOnline` with `includeShuttingDownBrokers`.
    pub(super) fn is_online_or_shutting_down(&self, broker: BrokerId, partition: TopicPartition) -> bool {
        self.live_brokers.contains_key(&broker)
            && !self.offline_dirs.get(&broker).is_some_and(|partitions| partitions.contains(&partition))
    }

    /// `replicasOnBrokers`, grouped by broker as the replica state machine takes them.
    pub(super) fn replicas_on(&self, brokers: &ChunkedSet<BrokerId>) -> ReplicaGroups {
        self.group_replicas(|broker, _| brokers.contains(&broker))
    }

    /// Replicas for which `wanted` holds, grouped by broker.
    pub(super) fn group_replicas(&self, wanted: impl Fn(BrokerId, TopicPartition) -> bool) -> ReplicaGroups {
        let mut groups = ReplicaGroups::new();
        for (partition, info) in self.partitions.iter() {
            for broker in info.replicas.iter().filter(|broker| wanted(**broker, *partition)) {
                groups.entry(*broker).or_default().push(*partition);
            }
        }
        groups
    }

    /// Partitions whose leader is not online (`partitionsWithOfflineLeader`).
    pub(super) fn with_offline_leader(&self) -> Vec<TopicPartition> {
        let led_by_dead = |partition: TopicPartition, info: &PartitionInfo| {
            info.leadership.as_ref().is_some_and(|l| !l.state.leader.is_some_and(|id| self.is_online(id, partition)))
        };
        self.partitions.iter().filter(|(p, info)| led_by_dead(**p, info)).map(|(p, _)| *p).collect()
    }

    /// Partitions without a leader: state New or Offline.
    pub(super) fn leaderless(&self) -> Vec<TopicPartition> {
        let waits = |info: &PartitionInfo| info.state != PartitionState::Online;
        self.partitions.iter().filter(|(_, info)| waits(info)).map(|(p, _)| *p).collect()
    }
}

/// Replicas grouped by the broker that holds them.
pub(super) type ReplicaGroups = ChunkedMap<BrokerId, Vec<TopicPartition>>;
