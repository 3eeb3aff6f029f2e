//! The part of the store view that operators change: topic ids, assignments and deletions.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::assignment::{Assignment, except};
use faultline_types::shared_vec::SharedVec;

use super::{EligibleLeaders, IdHistory, Limits, StoreEvent, StoreView};
use crate::config::{PartitionInfo, Roster};

/// The stage of a partition's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Live,
    /// Marked for deletion in ZooKeeper.
    Deleting,
    Deleted,
}

/// The history of a topic name.
#[derive(Clone, Debug)]
struct Name {
    /// The id with which its latest incarnation was created.
    id: TopicId,
    /// All ids that it has had, latest last.
    ids: Vec<TopicId>,
    stage: Stage,
    was_deleted: bool,
}

/// The replicas of a partition.
#[derive(Clone, Debug, Default)]
struct Placement {
    /// `None` if the topic was not seen to be created.
    assignment: Option<Assignment>,
    /// The replicas with which it was created.
    initial: Arc<[BrokerId]>,
    /// Brokers that a reassignment has removed, and none has added again.
    former: Vec<BrokerId>,
    /// The replicas that could have led when a `ClearElrRecord` found the partition without a leader.
    cleared: Vec<BrokerId>,
}

/// The topics and the replicas of their partitions.
#[derive(Clone, Debug)]
pub(super) struct Topics {
    names: Arc<ChunkedMap<Topic, Name>>,
    /// The topics that the current transaction or batch creates.
    creating: Vec<Topic>,
    /// The topics that modelled mirrors write.
    mirrored: Vec<Topic>,
    stages: Vec<Stage>,
    placements: SharedVec<Placement>,
}

impl Topics {
    pub(super) fn new(roster: &Roster) -> Self {
        let partitions = roster.config.partitions.len();
        let stages = vec![Stage::Live; partitions];
        let placements = SharedVec::new(partitions);
        Self { names: Arc::default(), creating: Vec::new(), mirrored: Vec::new(), stages, placements }
    }

    /// Marks the end of a transaction or batch.
    pub(super) fn on_committed(&mut self) {
        self.creating.clear();
    }

    /// Records that a partition has a leader.
    pub(super) fn on_leader(&mut self, partition: usize) {
        if !self.placements[partition].cleared.is_empty() {
            self.placements[partition].cleared.clear();
        }
    }
}

impl StoreView {
    /// Returns whether a partition's topic is neither deleted nor marked for deletion.
    pub(crate) fn is_live(&self, partition: usize) -> bool {
        self.topics.stages[partition] == Stage::Live
    }

    /// Returns whether a partition's topic is marked for deletion and still has its znode.
    pub(crate) fn is_deleting(&self, partition: usize) -> bool {
        self.topics.stages[partition] == Stage::Deleting
    }

    /// Returns whether any topic of this name has been deleted.
    pub(crate) fn was_deleted(&self, topic: Topic) -> bool {
        self.topics.names.get(&topic).is_some_and(|name| name.was_deleted)
    }

    /// Iterates over the indexes of the partitions for which [`Self::is_live`] is true.
    pub(crate) fn live_partitions(&self) -> impl Iterator<Item = usize> {
        (0..self.partitions.len()).filter(|partition| self.is_live(*partition))
    }

    /// Returns a partition's assignment; `None` if its topic was not seen to be created.
    pub(crate) fn assignment(&self, partition: usize) -> Option<&Assignment> {
        self.topics.placements[partition].assignment.as_ref()
    }

    /// Returns the replicas of a partition, preferred leader first; `None` if its topic was not seen to be created.
    pub(crate) fn replicas(&self, partition: usize) -> Option<&[BrokerId]> {
        self.assignment(partition).map(|assignment| &*assignment.replicas)
    }

    /// Returns the number of replicas, including those that a reassignment is adding or removing.
    pub(crate) fn replica_count(&self, partition: usize) -> usize {
        self.limits[partition].replication_factor as usize + self.assignment(partition).map_or(0, |it| it.adding.len())
    }

    /// Returns whether a broker has been a replica of a partition since its creation.
    pub(crate) fn is_initial_replica(&self, partition: usize, broker: BrokerId) -> bool {
        self.topics.placements[partition].initial.contains(&broker)
    }

    /// Returns whether a reassignment has removed a broker from a partition's replicas.
    pub(crate) fn is_former_replica(&self, partition: usize, broker: BrokerId) -> bool {
        self.topics.placements[partition].former.contains(&broker)
    }

    /// Returns the replicas that could lead a leaderless partition until a configuration change cleared that status.
    pub(crate) fn cleared(&self, partition: usize) -> &[BrokerId] {
        &self.topics.placements[partition].cleared
    }

    /// Returns the index of the incarnation of a partition that has this topic id. An id that replaced another without
    /// a deletion belongs to the same incarnation.
    pub(crate) fn incarnation(&self, partition: TopicPartition, id: TopicId, roster: &Roster) -> Option<usize> {
        let is_latest = self.topics.names.get(&partition.topic).is_some_and(|name| name.ids.last() == Some(&id));
        let exact = roster.incarnations(partition).find(|index| roster.topic_id(*index) == id);
        exact.or_else(|| roster.partition(partition).filter(|_| is_latest))
    }

    pub(super) fn on_topic(&mut self, topic: Topic, id: Option<TopicId>, out: &mut Vec<StoreEvent>) {
        let Some(name) = Arc::make_mut(&mut self.topics.names).get_mut(&topic) else {
            let id = id.unwrap_or_default();
            let name = Name { id, ids: vec![id], stage: Stage::Live, was_deleted: false };
            Arc::make_mut(&mut self.topics.names).insert(topic, name);
            return self.topics.creating.push(topic);
        };
        let is_new = name.stage == Stage::Deleted;
        if is_new {
            (name.id, name.stage) = (id.unwrap_or_default(), Stage::Live);
        }
        let Some(id) = id.filter(|id| is_new || name.ids.last() != Some(id)) else { return };
        let history = match is_new {
            true if name.ids.contains(&id) => IdHistory::Reused,
            true => IdHistory::Fresh,
            false => IdHistory::Replaced,
        };
        name.ids.push(id);
        out.push(StoreEvent::TopicId { topic, id, history });
    }

    pub(super) fn on_assignment(
        &mut self,
        name: TopicPartition,
        assignment: Assignment,
        roster: &mut Arc<Roster>,
        out: &mut Vec<StoreEvent>,
    ) {
        let known = roster.partition(name).filter(|index| self.topics.stages[*index] != Stage::Deleted);
        let Some(partition) = known.or_else(|| self.add_partition(name, &assignment, roster, out)) else { return };
        let factor = assignment.original().len();
        let set_limits = |store: &mut Self| {
            store.limits[partition].replication_factor = factor as u32;
            store.limits[partition].synchronous = roster.preset.synchronous_count(name.topic, factor) as u32;
        };
        let Some(before) = self.assignment(partition).cloned() else {
            if roster.preset.constraints(name.topic).is_some() {
                self.recount(partition, set_limits);
            }
            let initial = Arc::clone(&assignment.replicas);
            self.topics.placements[partition] =
                Placement { assignment: Some(assignment), initial, ..Placement::default() };
            return;
        };
        if before == assignment {
            return;
        }
        self.recount(partition, set_limits);
        let placement = &mut self.topics.placements[partition];
        placement.former.retain(|broker| !assignment.replicas.contains(broker));
        placement.former.extend(except(&before.replicas, &assignment.replicas).iter());
        placement.assignment = Some(assignment);
        let isr = self.partition(partition).map(|state| Arc::clone(&state.isr)).unwrap_or_default();
        out.push(StoreEvent::Reassigned { partition, before, isrs: [Arc::clone(&isr), isr] });
    }

    pub(crate) fn set_mirrored(&mut self, topics: Vec<Topic>) {
        self.topics.mirrored = topics;
    }

    /// Gives an index to a partition that was added to a checked topic, or whose topic was created again.
    fn add_partition(
        &mut self,
        name: TopicPartition,
        assignment: &Assignment,
        roster: &mut Arc<Roster>,
        out: &mut Vec<StoreEvent>,
    ) -> Option<usize> {
        let checks_all = roster.config.has_real_clients && !self.topics.mirrored.contains(&name.topic);
        if !checks_all {
            roster.partition(TopicPartition { partition: 0, ..name })?;
        }
        let topic = self.topics.names.get(&name.topic).filter(|topic| topic.stage == Stage::Live)?;
        // Partitions that a topic has from the start are checked only if the configuration lists them.
        let previous = TopicPartition { partition: name.partition.saturating_sub(1), ..name };
        let is_unlisted = self.topics.creating.contains(&name.topic) || roster.partition(previous).is_none();
        if is_unlisted && !topic.was_deleted && !checks_all {
            return None;
        }
        let replication_factor = assignment.replicas.len() as u32;
        let index =
            Arc::make_mut(roster).add_partition(PartitionInfo { partition: name, replication_factor }, topic.id);
        self.partitions.push(None);
        self.reserves.push(EligibleLeaders::default());
        self.written.push(0);
        let min_isr = roster.config.min_isr_of(index);
        self.limits.push(Limits { replication_factor, synchronous: replication_factor, min_isr });
        self.topics.stages.push(Stage::Live);
        self.topics.placements.push(Placement::default());
        out.push(StoreEvent::PartitionAdded);
        Some(index)
    }

    pub(super) fn on_deletion(&mut self, topic: Topic, is_done: bool, roster: &Roster, out: &mut Vec<StoreEvent>) {
        let stage = if is_done { Stage::Deleted } else { Stage::Deleting };
        let names = Arc::make_mut(&mut self.topics.names);
        let Some(name) = names.get_mut(&topic).filter(|name| name.stage != Stage::Deleted) else { return };
        (name.stage, name.was_deleted) = (stage, true);
        for partition in (0..self.partitions.len()).filter(|index| roster.name(*index).topic == topic) {
            if self.is_live(partition) {
                out.push(StoreEvent::PartitionDeleted { partition });
            }
            if self.topics.stages[partition] != Stage::Deleted {
                self.recount(partition, |store| store.topics.stages[partition] = stage);
            }
        }
    }

    /// Applies a `ClearElrRecord` for one topic or all.
    pub(super) fn clear_eligible(&mut self, topic: Option<Topic>, roster: &Roster) {
        for partition in 0..self.partitions.len() {
            if topic.is_some_and(|topic| roster.name(partition).topic != topic) {
                continue;
            }
            let EligibleLeaders { eligible, last_known_leader } = std::mem::take(&mut self.reserves[partition]);
            if self.partition(partition).is_some_and(|state| state.leader.is_none()) {
                self.topics.placements[partition].cleared.extend(eligible.into_iter().chain(last_known_leader));
            }
        }
    }
}
