//! The metadata that a migration moves between ZooKeeper and the metadata log, in a form that is common to both.

use std::ops::Range;

use super::ProducerIdBlockZnode;
use crate::chunked_map::ChunkedMap;
use crate::chunked_set::ChunkedSet;
use crate::id::{Topic, TopicId, TopicPartition};
use crate::kafka::assignment::Assignment;
use crate::kafka::dynamic_config::{DynamicConfigs, Properties};
use crate::kafka::kraft::image::Image;
use crate::kafka::protocol::LeaderAndIsr;
use crate::kafka::znode::{self, ConfigZnode, PartitionStateZnode, TopicZnode};

/// The topics, configuration and producer ids of one store.
#[derive(Clone, Debug, Default, Hash)]
pub struct StoredMetadata {
    /// The topics.
    pub topics: ChunkedMap<Topic, StoredTopic>,
    /// The topics that are queued for deletion. Only ZooKeeper has any.
    pub deleting: ChunkedSet<Topic>,
    /// The dynamic configuration.
    pub configs: DynamicConfigs,
    /// The last block of producer ids. The metadata log keeps only its end.
    pub producer_ids: Range<u64>,
}

/// A stored topic.
#[derive(Clone, Debug, Default, Hash)]
pub struct StoredTopic {
    /// Its id.
    pub id: TopicId,
    /// Its partitions, by number.
    pub partitions: Vec<StoredPartition>,
}

/// A stored partition.
#[derive(Clone, Debug, Hash)]
pub struct StoredPartition {
    /// Its replicas.
    pub assignment: Assignment,
    /// Its state; `None` if it has no state znode yet. The znode's version is the partition epoch.
    pub state: Option<LeaderAndIsr>,
}

impl StoredTopic {
    /// Returns a topic of the metadata log.
    pub fn of_image(image: &Image, topic: Topic) -> Self {
        let partition = |partition: u16| {
            let id = TopicPartition { topic, partition };
            let known = image.partition(id)?;
            let assignment = match image.reassignment(id) {
                Some(moving) => Assignment::clone(moving),
                None => Assignment::settled(known.replicas.clone()),
            };
            Some(StoredPartition { assignment, state: Some(LeaderAndIsr::clone(&known.state)) })
        };
        Self { id: image.topic_id(topic), partitions: (0..u16::MAX).map_while(partition).collect() }
    }

    /// Iterates over the assignments, in partition order.
    pub fn assignments(&self) -> impl Iterator<Item = &Assignment> {
        self.partitions.iter().map(|partition| &partition.assignment)
    }
}

impl StoredMetadata {
    /// Returns the contents of the metadata log.
    pub fn of_image(image: &Image) -> Self {
        let topics = image.partitions().filter(|(id, _)| id.partition == 0).map(|(id, _)| id.topic);
        Self {
            topics: topics.map(|topic| (topic, StoredTopic::of_image(image, topic))).collect(),
            deleting: ChunkedSet::new(),
            configs: DynamicConfigs::clone(image.configs()),
            producer_ids: image.next_producer_id()..image.next_producer_id(),
        }
    }

    /// Returns a partition.
    pub fn partition(&self, id: TopicPartition) -> Option<&StoredPartition> {
        self.topics.get(&id.topic)?.partitions.get(usize::from(id.partition))
    }

    /// Iterates over the partitions, in order.
    pub fn partitions(&self) -> impl Iterator<Item = (TopicPartition, &StoredPartition)> {
        self.topics.iter().flat_map(|(topic, stored)| {
            (0..).map(|partition| TopicPartition { topic: *topic, partition }).zip(&stored.partitions)
        })
    }

    /// Adopts the content of a znode. A topic must precede its partitions. Other znodes are ignored.
    pub fn set_znode(&mut self, path: &str, data: &str, version: i32) {
        if let Some(id) = znode::parse_partition_state_path(path) {
            self.set_state(id, znode::decode::<PartitionStateZnode>(data).map(|content| content.state(version)));
        } else if let Some(topic) = znode::parse_topic_path(path) {
            let Some(content) = znode::decode::<TopicZnode>(data) else { return };
            let stored = self.topics.entry(topic).or_default();
            let mut states = std::mem::take(&mut stored.partitions).into_iter().map(|it| it.state);
            let partition = |(_, assignment)| StoredPartition { assignment, state: states.next().flatten() };
            *stored = StoredTopic { id: content.topic_id, partitions: content.assignments().map(partition).collect() };
        } else if let Some(resource) = znode::parse_config_path(path) {
            self.configs.replace(resource, znode::decode::<ConfigZnode>(data).map(|it| it.config).unwrap_or_default());
        } else if let Some(topic) = parse_deletion_path(path) {
            self.deleting.insert(topic);
        } else if path == znode::PRODUCER_ID_BLOCK
            && let Some(block) = znode::decode::<ProducerIdBlockZnode>(data)
            && let (Ok(start), Ok(last)) = (block.block_start.parse(), block.block_end.parse::<u64>())
        {
            self.producer_ids = start..last.saturating_add(1);
        }
    }

    /// Applies the deletion of a znode.
    pub fn remove_znode(&mut self, path: &str) {
        if let Some(id) = znode::parse_partition_state_path(path) {
            self.set_state(id, None);
        } else if let Some(topic) = znode::parse_topic_path(path) {
            self.topics.remove(&topic);
        } else if let Some(resource) = znode::parse_config_path(path) {
            self.configs.replace(resource, Properties::new());
        } else if let Some(topic) = parse_deletion_path(path) {
            self.deleting.remove(&topic);
        }
    }

    fn set_state(&mut self, id: TopicPartition, state: Option<LeaderAndIsr>) {
        let topic = self.topics.get_mut(&id.topic);
        if let Some(partition) = topic.and_then(|topic| topic.partitions.get_mut(usize::from(id.partition))) {
            partition.state = state;
        }
    }
}

fn parse_deletion_path(path: &str) -> Option<Topic> {
    path.strip_prefix(znode::DELETE_TOPICS)?.strip_prefix('/').and_then(Topic::parse)
}
