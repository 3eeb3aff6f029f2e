//! `ZkMetadataCache`: a broker's view of the cluster, built only from UpdateMetadata requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::AdminResponse;

use super::by_partition::ByPartition;
use super::protocol::{ErrorCode, MetadataResponse, PartitionLeadership, PartitionMetadata, UpdateMetadataRequest};

/// A broker's view of the cluster. It stays stale for as long as no controller reaches the broker.
#[derive(Clone, Debug, Default, Hash)]
pub struct MetadataCache {
    controller: Option<BrokerId>,
    live: BTreeSet<BrokerId>,
    partitions: ByPartition<PartitionLeadership>,
    /// The keys of `partitions`. Every read and write checks them, and on their own they fit into the CPU cache.
    known: ByPartition<()>,
    /// Live brokers in controlled shutdown. Always empty in ZooKeeper mode.
    leaving: BTreeSet<BrokerId>,
    /// Epochs of the unfenced brokers. ZooKeeper mode has none.
    broker_epochs: BTreeMap<BrokerId, i64>,
    /// The incarnations of topics that are known to be deleted.
    deleted: BTreeSet<(Topic, TopicId)>,
}

impl MetadataCache {
    /// Applies an UpdateMetadata request whose epochs have been checked: replaces the controller and live brokers, and
    /// merges the partitions. Returns whether the live brokers changed.
    pub fn update(&mut self, request: &UpdateMetadataRequest) -> bool {
        self.controller = Some(request.controller);
        let before = std::mem::replace(&mut self.live, request.live_brokers.iter().copied().collect());
        request.deleted.0.iter().for_each(|(topic, id)| self.delete(*topic, *id));
        for partition in &request.partitions {
            let topic = partition.partition.topic;
            if self.deleted.contains(&(topic, partition.topic_id)) {
                continue;
            }
            if let Some(old) = self.topic_id(topic).filter(|known| *known != partition.topic_id) {
                self.delete(topic, old);
            }
            self.partitions.insert(partition.partition, partition.clone());
            self.known.insert(partition.partition, ());
        }
        self.live != before
    }

    fn delete(&mut self, topic: Topic, id: TopicId) {
        if self.deleted.insert((topic, id)) && self.topic_id(topic) == Some(id) {
            self.partitions.remove_topic(topic);
            self.known.remove_topic(topic);
        }
    }

    /// Iterates over the known partitions of a topic, in order.
    pub(crate) fn partitions_of(&self, topic: Topic) -> impl Iterator<Item = TopicPartition> {
        self.partitions.of_topic(topic).map(|known| known.partition)
    }

    /// Returns the id of a known topic.
    pub fn topic_id(&self, topic: Topic) -> Option<TopicId> {
        self.partitions.of_topic(topic).next().map(|known| known.topic_id)
    }

    /// Iterates over the known topics with their ids.
    pub(crate) fn topics(&self) -> impl Iterator<Item = (Topic, TopicId)> {
        self.partitions.values().filter(|it| it.partition.partition == 0).map(|it| (it.partition.topic, it.topic_id))
    }

    /// Returns the incarnations of topics that are known to be deleted.
    pub fn deleted_topics(&self) -> &BTreeSet<(Topic, TopicId)> {
        &self.deleted
    }

    /// Returns whether the replica that `assigned` gives to `broker` is known to have been removed since, by a
    /// reassignment or with its topic.
    pub(crate) fn has_removed(&self, broker: BrokerId, assigned: &PartitionLeadership) -> bool {
        let is_reassigned = |known: &PartitionLeadership| {
            known.topic_id == assigned.topic_id
                && known.state.leader_epoch > assigned.state.leader_epoch
                && !known.replicas.contains(&broker)
        };
        self.deleted.contains(&(assigned.partition.topic, assigned.topic_id))
            || self.partitions.get(assigned.partition).is_some_and(is_reassigned)
    }

    /// Returns the live brokers and all partitions, for an admin client.
    pub(crate) fn describe(&self) -> AdminResponse {
        let partitions = self.partitions.values().cloned().collect();
        AdminResponse::Description { brokers: self.live_brokers().collect(), partitions }
    }

    /// Returns whether the request has an older state of some partition than the cache. That happens when the kernel
    /// delivers the request late, on a connection that the controller has already closed.
    pub fn is_stale_update(&self, request: &UpdateMetadataRequest) -> bool {
        self.has_newer_state(&request.partitions)
    }

    /// Returns whether the cache has a later state of any of these partitions.
    pub(crate) fn has_newer_state(&self, partitions: &[PartitionLeadership]) -> bool {
        partitions.iter().any(|incoming| {
            self.partitions.get(incoming.partition).is_some_and(|known| {
                let version = |leadership: &PartitionLeadership| {
                    (leadership.state.leader_epoch, leadership.state.partition_epoch)
                };
                incoming.topic_id == known.topic_id && version(incoming) < version(known)
            })
        })
    }

    /// Former name of [`Self::is_stale_update`].
    #[doc(hidden)]
    pub fn is_overtaken(&self, request: &UpdateMetadataRequest) -> bool {
        self.is_stale_update(request)
    }

    /// The controller named by the last update.
    pub fn controller(&self) -> Option<BrokerId> {
        self.controller
    }

    /// Whether the last update listed the broker.
    pub fn is_alive(&self, broker: BrokerId) -> bool {
        self.live.contains(&broker)
    }

    /// Sets the live brokers that are in controlled shutdown (`isBrokerShuttingDown`).
    pub fn set_leaving(&mut self, leaving: impl IntoIterator<Item = BrokerId>) {
        self.leaving = leaving.into_iter().collect();
    }

    /// Replaces the epochs of the unfenced brokers.
    pub(crate) fn set_broker_epochs(&mut self, epochs: impl IntoIterator<Item = (BrokerId, i64)>) {
        self.broker_epochs = epochs.into_iter().collect();
    }

    /// Returns the epoch of an unfenced broker in KRaft mode (`getAliveBrokerEpoch`).
    pub(crate) fn broker_epoch(&self, broker: BrokerId) -> Option<i64> {
        self.broker_epochs.get(&broker).copied()
    }

    /// Whether a broker's replicas may join an ISR (`isReplicaIsrEligible`).
    pub fn may_join_isr(&self, broker: BrokerId) -> bool {
        self.is_alive(broker) && !self.leaving.contains(&broker)
    }

    /// The brokers of the last update.
    pub fn live_brokers(&self) -> impl Iterator<Item = BrokerId> + '_ {
        self.live.iter().copied()
    }

    /// Whether any update has named the partition.
    pub fn contains(&self, partition: TopicPartition) -> bool {
        self.known.contains_key(partition)
    }

    /// A partition's state as last updated.
    pub fn partition(&self, partition: TopicPartition) -> Option<&PartitionLeadership> {
        self.partitions.get(partition)
    }

    /// Builds the response to a client's metadata request (`KafkaApis.handleTopicMetadataRequest`). A leader that is
    /// not alive is reported as unavailable.
    pub fn respond(&self, topics: Option<&[Topic]>) -> Arc<MetadataResponse> {
        let describe = |leadership: &PartitionLeadership| {
            let leader = leadership.state.leader.filter(|leader| self.is_alive(*leader));
            PartitionMetadata {
                partition: leadership.partition,
                error: if leader.is_some() { ErrorCode::None } else { ErrorCode::LeaderNotAvailable },
                leader,
                leader_epoch: leadership.state.leader_epoch,
                topic_id: leadership.topic_id,
                replicas: Unhashed(Arc::clone(&leadership.replicas)),
                isr: Unhashed(Arc::clone(&leadership.state.isr)),
            }
        };
        let mut partitions = Vec::new();
        let mut unknown_topics = Vec::new();
        match topics {
            None => partitions.extend(self.partitions.values().map(describe)),
            Some(topics) => {
                for topic in topics {
                    let before = partitions.len();
                    partitions.extend(self.partitions.of_topic(*topic).map(describe));
                    if partitions.len() == before {
                        unknown_topics.push(*topic);
                    }
                }
            }
        }
        Arc::new(MetadataResponse {
            controller: self.controller.filter(|id| self.is_alive(*id)),
            brokers: self.live.iter().copied().collect(),
            partitions,
            unknown_topics,
        })
    }
}

#[test]
fn a_broker_in_controlled_shutdown_is_alive_and_joins_no_isr() {
    let mut cache = MetadataCache { live: (1..=3).map(BrokerId).collect(), ..MetadataCache::default() };
    let may_join =
        |cache: &MetadataCache| (1..=4).map(BrokerId).filter(|id| cache.may_join_isr(*id)).collect::<Vec<_>>();
    assert_eq!(may_join(&cache), [1, 2, 3].map(BrokerId));
    cache.set_leaving([BrokerId(2)]);
    assert_eq!((may_join(&cache), cache.is_alive(BrokerId(2))), ([1, 3].map(BrokerId).to_vec(), true));
}
