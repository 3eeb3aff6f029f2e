//! `MetadataDelta`: the parts of the metadata that some records change.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::migration::StoredTopic;

use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::records::Record;

/// The changes of the records that were committed together. Their new values are in the image.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Delta {
    /// Deleted topics, as they were.
    pub(super) deleted: Vec<(Topic, StoredTopic)>,
    pub(super) created: ChunkedSet<Topic>,
    /// Topics with new partitions or assignments.
    pub(super) reassigned: ChunkedSet<Topic>,
    /// Changed partitions with their previous replicas; `None` for a new partition.
    pub(super) partitions: ChunkedMap<TopicPartition, Option<Arc<[BrokerId]>>>,
    /// Brokers whose registration changed.
    pub(super) brokers: ChunkedSet<BrokerId>,
    /// Whether the registration of any broker or controller changed.
    pub(super) changes_cluster: bool,
    pub(super) configs: ChunkedSet<Resource>,
    pub(super) allocates_producer_ids: bool,
}

impl Delta {
    /// Adds a record, given the image before it.
    pub(super) fn note(&mut self, record: &Record, before: &Image) {
        if let Some((id, _)) = record.partition_state() {
            self.partitions.entry(id).or_insert_with(|| before.partition(id).map(|it| Arc::clone(&it.replicas)));
        }
        match record {
            Record::Topic(topic) => _ = self.created.insert(*topic),
            Record::Partition { partition, .. } | Record::Reassignment { partition, .. } => {
                self.reassigned.insert(partition.topic);
            }
            Record::RemoveTopic(topic) => {
                if !self.created.remove(topic) {
                    self.deleted.push((*topic, StoredTopic::of_image(before, *topic)));
                }
                self.reassigned.remove(topic);
                self.configs.remove(&Resource::Topic(*topic));
                self.partitions.retain(|id, _| id.topic != *topic);
            }
            Record::RegisterBroker { broker, .. }
            | Record::BrokerChange { broker, .. }
            | Record::UnregisterBroker(broker) => {
                self.brokers.insert(*broker);
                self.changes_cluster = true;
            }
            Record::RegisterController(_) => self.changes_cluster = true,
            Record::Config { resource, .. } => _ = self.configs.insert(*resource),
            Record::ProducerIds { .. } => self.allocates_producer_ids = true,
            _ => {}
        }
    }
}
