//! The metadata image: the state of brokers and partitions at some offset of the metadata log.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::metadata_version::MetadataVersion;
use super::records::Record;
use crate::id::{BrokerId, Topic, TopicId, TopicPartition};
use crate::kafka::assignment::Assignment;
use crate::kafka::by_partition::ByPartition;
use crate::kafka::dynamic_config::{DynamicConfigs, Properties, Resource};
use crate::kafka::migration::MigrationState;
use crate::kafka::protocol::LeaderAndIsr;

/// A broker's registration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Registration {
    /// Its epoch.
    pub broker_epoch: i64,
    /// The incarnation of the broker's process.
    pub incarnation: u64,
    /// Whether it is fenced, and so may not lead.
    pub fenced: bool,
    /// Whether it is in controlled shutdown.
    pub shutting_down: bool,
    /// Offset of the registration record.
    pub offset: u64,
}

impl Registration {
    /// Returns whether the broker may lead and be in an ISR.
    pub fn is_active(&self) -> bool {
        !self.fenced && !self.shutting_down
    }
}

/// A partition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PartitionImage {
    /// Its replicas, preferred leader first.
    pub replicas: Arc<[BrokerId]>,
    /// Its state.
    pub state: Arc<LeaderAndIsr>,
    /// Replicas outside the ISR that hold every committed record (KIP-966).
    pub eligible: Arc<[BrokerId]>,
    /// The last leader of a leaderless partition. It may lead again if the ISR and the eligible replicas are both
    /// empty.
    pub last_known_leader: Option<BrokerId>,
}

/// The brokers and partitions that result from replaying the metadata log.
#[derive(Clone, Debug, Default, Hash)]
pub struct Image {
    brokers: BTreeMap<BrokerId, Registration>,
    partitions: ByPartition<PartitionImage>,
    /// Replicas in failed log directories.
    offline: BTreeSet<(BrokerId, TopicPartition)>,
    next_producer_id: u64,
    /// Assignments of the partitions that are being reassigned.
    reassignments: BTreeMap<TopicPartition, Arc<Assignment>>,
    configs: Arc<DynamicConfigs>,
    /// Ids other than [`TopicId::FIRST`].
    topic_ids: BTreeMap<Topic, TopicId>,
    has_deleted_topics: bool,
    /// See [`Record::SupportedVersion`].
    supported: BTreeMap<BrokerId, MetadataVersion>,
    metadata_version: Option<MetadataVersion>,
    migration: Option<MigrationState>,
    /// The registered brokers that run in ZooKeeper mode.
    zk_brokers: BTreeSet<BrokerId>,
    /// The controllers that are ready for a migration.
    controllers: BTreeSet<BrokerId>,
    /// The image from before the open metadata transaction.
    stable: Option<Arc<Self>>,
}

impl Image {
    /// Applies the record at `offset`.
    pub fn replay(&mut self, record: &Record, offset: u64) {
        match record {
            Record::LeaderChange { .. } | Record::NoOp | Record::Topic(_) | Record::Voters(_) => {}
            Record::RegisterBroker { broker, broker_epoch, incarnation, fenced, shutting_down } => {
                let broker_epoch = *broker_epoch;
                let incarnation = *incarnation;
                let fenced = *fenced;
                let shutting_down = *shutting_down;
                let registration = Registration { broker_epoch, incarnation, fenced, shutting_down, offset };
                self.supported.remove(broker);
                self.zk_brokers.remove(broker);
                if self.brokers.insert(*broker, registration).is_some_and(|old| old.incarnation != incarnation) {
                    self.offline.retain(|(owner, _)| owner != broker);
                }
            }
            Record::OfflineReplicas { broker, partitions } => {
                self.offline.extend(partitions.iter().map(|partition| (*broker, *partition)));
            }
            Record::BrokerChange { broker, fenced, shutting_down, .. } => {
                if let Some(registration) = self.brokers.get_mut(broker) {
                    registration.fenced = fenced.unwrap_or(registration.fenced);
                    registration.shutting_down |= shutting_down;
                }
            }
            Record::Partition { partition, replicas, state } => {
                let image = PartitionImage {
                    replicas: Arc::clone(replicas),
                    state: Arc::clone(state),
                    eligible: Arc::new([]),
                    last_known_leader: None,
                };
                self.partitions.insert(*partition, image);
            }
            Record::PartitionChange { partition, state, eligible, last_known_leader }
            | Record::Reassignment { partition, state, eligible, last_known_leader, .. } => {
                if let Some(image) = self.partitions.get_mut(*partition) {
                    image.state = Arc::clone(state);
                    image.eligible = Arc::clone(eligible);
                    image.last_known_leader = *last_known_leader;
                }
                if let Record::Reassignment { assignment, .. } = record {
                    self.reassign(*partition, assignment);
                }
            }
            Record::ProducerIds { next, .. } => self.next_producer_id = *next,
            Record::Config { resource, changes } => Arc::make_mut(&mut self.configs).alter(*resource, changes),
            Record::ClearEligible { topic } => {
                for id in self.partitions_of(*topic) {
                    if let Some(image) = self.partitions.get_mut(id)
                        && (!image.eligible.is_empty() || image.last_known_leader.is_some())
                    {
                        // `TopicDelta.maybeClearElr` merges a change, which raises the partition epoch.
                        Arc::make_mut(&mut image.state).partition_epoch += 1;
                        (image.eligible, image.last_known_leader) = (Arc::new([]), None);
                    }
                }
            }
            Record::TopicId { topic, id } => {
                self.topic_ids.insert(*topic, *id);
            }
            Record::RemoveTopic(topic) => self.remove_topic(*topic),
            Record::UnregisterBroker(broker) => {
                self.brokers.remove(broker);
                self.zk_brokers.remove(broker);
                self.offline.retain(|(owner, _)| owner != broker);
            }
            Record::SupportedVersion { broker, supported } => {
                self.supported.insert(*broker, *supported);
            }
            Record::MetadataVersion(level) => self.metadata_version = Some(*level),
            Record::Migration(state) => (self.migration, self.stable) = (Some(*state), None),
            Record::BeginTransaction => self.stable = Some(Arc::new(self.clone())),
            Record::AbortTransaction => {
                if let Some(stable) = self.stable.take() {
                    *self = Arc::unwrap_or_clone(stable);
                }
            }
            Record::ZkBroker(broker) => _ = self.zk_brokers.insert(*broker),
            Record::RegisterController(node) => _ = self.controllers.insert(*node),
        }
    }

    fn reassign(&mut self, partition: TopicPartition, assignment: &Arc<Assignment>) {
        let Some(image) = self.partitions.get_mut(partition) else { return };
        image.replicas = Arc::clone(&assignment.replicas);
        if assignment.is_moving() {
            self.reassignments.insert(partition, Arc::clone(assignment));
        } else {
            self.reassignments.remove(&partition);
        }
    }

    fn remove_topic(&mut self, topic: Topic) {
        for id in self.partitions_of(Some(topic)) {
            self.partitions.remove(id);
            self.reassignments.remove(&id);
        }
        self.offline.retain(|(_, partition)| partition.topic != topic);
        Arc::make_mut(&mut self.configs).replace(Resource::Topic(topic), Properties::new());
        self.topic_ids.remove(&topic);
        self.has_deleted_topics = true;
    }

    /// Returns the partitions of a topic, or of all topics.
    pub fn partitions_of(&self, topic: Option<Topic>) -> Vec<TopicPartition> {
        self.partitions.keys().filter(|id| topic.is_none_or(|topic| id.topic == topic)).collect()
    }

    /// Returns the assignment of a partition that is being reassigned.
    pub fn reassignment(&self, partition: TopicPartition) -> Option<&Arc<Assignment>> {
        self.reassignments.get(&partition)
    }

    /// Iterates over the partitions that are being reassigned.
    pub fn reassignments(&self) -> impl Iterator<Item = (TopicPartition, &Assignment)> {
        self.reassignments.iter().map(|(partition, assignment)| (*partition, &**assignment))
    }

    /// Returns the dynamic configuration.
    pub fn configs(&self) -> &Arc<DynamicConfigs> {
        &self.configs
    }

    /// Returns the id of an existing topic.
    pub fn topic_id(&self, topic: Topic) -> TopicId {
        self.topic_ids.get(&topic).copied().unwrap_or_default()
    }

    /// Returns whether any topic was ever deleted.
    pub fn has_deleted_topics(&self) -> bool {
        self.has_deleted_topics
    }

    /// Returns the highest `metadata.version` that a registered broker supports; `None` means the level that the
    /// cluster was formatted with.
    pub fn supported_version(&self, broker: BrokerId) -> Option<MetadataVersion> {
        self.supported.get(&broker).copied()
    }

    /// Returns the finalised `metadata.version`; `None` means the level that the cluster was formatted with.
    pub fn metadata_version(&self) -> Option<MetadataVersion> {
        self.metadata_version
    }

    /// Returns the state of the migration from ZooKeeper; `None` if the cluster was created in KRaft mode.
    pub fn migration(&self) -> Option<MigrationState> {
        self.migration
    }

    /// Iterates over the registrations of ZooKeeper-mode brokers.
    pub fn zk_brokers(&self) -> impl Iterator<Item = (BrokerId, &Registration)> {
        self.zk_brokers.iter().filter_map(|id| Some((*id, self.broker(*id)?)))
    }

    /// Returns whether a controller has registered as ready for a migration.
    pub fn has_controller(&self, node: BrokerId) -> bool {
        self.controllers.contains(&node)
    }

    /// Returns a broker's registration.
    pub fn broker(&self, broker: BrokerId) -> Option<&Registration> {
        self.brokers.get(&broker)
    }

    /// Iterates over the registrations in broker order.
    pub fn brokers(&self) -> impl Iterator<Item = (BrokerId, &Registration)> {
        self.brokers.iter().map(|(id, registration)| (*id, registration))
    }

    /// Returns whether a broker may lead and be in an ISR.
    pub fn is_active(&self, broker: BrokerId) -> bool {
        self.broker(broker).is_some_and(Registration::is_active)
    }

    /// Returns whether the broker's replica of the partition is in a failed log directory.
    pub fn is_offline(&self, broker: BrokerId, partition: TopicPartition) -> bool {
        self.offline.contains(&(broker, partition))
    }

    /// Returns whether the broker may become the leader of the partition (`LeaderAcceptor`).
    pub fn may_lead(&self, broker: BrokerId, partition: TopicPartition) -> bool {
        self.is_active(broker) && !self.is_offline(broker, partition)
    }

    /// Returns a partition.
    pub fn partition(&self, partition: TopicPartition) -> Option<&PartitionImage> {
        self.partitions.get(partition)
    }

    /// Iterates over the partitions in order.
    pub fn partitions(&self) -> impl Iterator<Item = (TopicPartition, &PartitionImage)> {
        self.partitions.iter()
    }

    /// Returns whether the topic exists.
    pub fn has_topic(&self, topic: Topic) -> bool {
        self.partitions.contains_key(TopicPartition { topic, partition: 0 })
    }

    /// Returns the approximate size of the image in bytes when written as records.
    pub(super) fn size(&self) -> u32 {
        let partition = |image: &PartitionImage| {
            60 + 4 * (image.replicas.len() + image.state.isr.len() + image.eligible.len()) as u32
        };
        120 * self.brokers.len() as u32 + self.partitions().map(|(_, image)| partition(image)).sum::<u32>()
    }

    /// Returns the first unallocated producer id.
    pub fn next_producer_id(&self) -> u64 {
        self.next_producer_id
    }
}
