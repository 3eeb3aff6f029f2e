//! [`Defect::StaleElrIndex`]: the entries of `BrokersToElrs` that a `ClearElrRecord` leaves behind.
//!
//! Every controller builds that index from the log, so a failover does not help. Only a start from a later snapshot does.

use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource};

use super::{Io, QuorumController, answer};
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{Origin, Response};

/// Brokers with a partition for which they were once eligible, or with `None` if its topic has been deleted since.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct StaleElrs(Vec<(BrokerId, Option<TopicPartition>)>);

impl StaleElrs {
    /// Follows a record that is about to be applied to `image`.
    pub(super) fn replay(&mut self, record: &Record, image: &Image) {
        let eligible = |id: TopicPartition| image.partition(id).map_or(&[][..], |partition| &partition.eligible[..]);
        match record {
            // The model writes the record that follows this one only together with another bug.
            Record::Config { resource, changes } if changes.contains_key(MIN_ISR) => {
                let topic = if let Resource::Topic(topic) = resource { Some(*topic) } else { None };
                for id in image.partitions_of(topic) {
                    self.0.extend(eligible(id).iter().map(|broker| (*broker, Some(id))));
                }
            }
            Record::PartitionChange { partition, eligible: next, .. }
            | Record::Reassignment { partition, eligible: next, .. } => {
                for (broker, entry) in &mut self.0 {
                    // `BrokersToElrs.remove` skips all copies of the number, but shortens its array only by one.
                    if *entry == Some(*partition) && eligible(*partition).contains(broker) && !next.contains(broker) {
                        *entry = Some(TopicPartition { partition: 0, ..*partition });
                    }
                }
            }
            // Kafka removes the topic only from the brokers that are still eligible for one of its partitions.
            Record::RemoveTopic(topic) => self.0.retain_mut(|(broker, entry)| {
                let is_of_topic = entry.take_if(|id| id.topic == *topic).is_some();
                !is_of_topic || !image.partitions_of(Some(*topic)).iter().any(|id| eligible(*id).contains(broker))
            }),
            _ => {}
        }
    }
}

impl QuorumController {
    /// Returns the stale entries of the index, including those from uncommitted records.
    pub(in crate::kafka::kraft) fn stale_elrs(&self) -> &[(BrokerId, Option<TopicPartition>)] {
        if !self.defects.has(Defect::StaleElrIndex) {
            return &[];
        }
        &self.active.as_ref().map_or(&self.stale_elrs, |active| &active.stale_elrs).0
    }

    /// Returns whether `generateLeaderAndIsrUpdates` throws for this broker's ELRs.
    pub(super) fn lists_deleted_topic(&self, broker: BrokerId) -> bool {
        self.stale_elrs().contains(&(broker, None))
    }

    /// Ends a request with an unexpected exception, after which Kafka's controller resigns (`handleEventException`).
    pub(super) fn fail(&mut self, io: &mut Io<'_, '_>, origin: Origin, response: Response) {
        answer(io.ctx, origin, response);
        self.renounce(io);
    }

    /// Adds the `update` of each partition that is listed for a broker once too often.
    pub(super) fn update_stale(
        &self,
        broker: BrokerId,
        records: &mut Vec<Record>,
        update: impl Fn(TopicPartition) -> Vec<Record>,
    ) {
        for id in self.stale_elrs().iter().filter(|(listed, _)| *listed == broker).filter_map(|(_, id)| *id) {
            self.extend_batch(records, update(id));
        }
    }
}
