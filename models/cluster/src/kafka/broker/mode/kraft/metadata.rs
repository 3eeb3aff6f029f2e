//! The broker's metadata image and its publication to the other components (`MetadataLoader`,
//! `BrokerMetadataPublisher`).

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_types::id::{BrokerId, TopicPartition};

use crate::kafka::broker::mode::Parts;
use crate::kafka::kraft::image::{Image, PartitionImage};
use crate::kafka::kraft::records::{Batch, Record};
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::protocol::{LeaderAndIsrRequest, PartitionLeadership, UpdateMetadataRequest};
use crate::world::Ctx;

/// The metadata image and the changes that are not yet published.
#[derive(Clone, Debug, Hash)]
pub(super) struct Metadata {
    image: Image,
    /// Last applied offset; -1 if none.
    offset: i64,
    changed: BTreeSet<TopicPartition>,
    brokers_changed: bool,
}

/// The epochs with which metadata is published.
#[derive(Clone, Copy, Debug)]
pub(super) struct Epochs {
    pub(super) controller_epoch: i32,
    pub(super) broker_epoch: i64,
}

impl Metadata {
    pub(super) fn new() -> Self {
        Self { image: Image::default(), offset: -1, changed: BTreeSet::new(), brokers_changed: false }
    }

    pub(super) fn offset(&self) -> i64 {
        self.offset
    }

    pub(super) fn has_changes(&self) -> bool {
        self.brokers_changed || !self.changed.is_empty()
    }

    /// Applies committed records.
    pub(super) fn apply(&mut self, batch: &Batch) {
        for (record, offset) in batch.records.iter().zip(batch.base_offset..) {
            self.image.replay(record, offset);
            match record {
                Record::Partition { partition, .. } | Record::PartitionChange { partition, .. } => {
                    self.changed.insert(*partition);
                }
                Record::RegisterBroker { .. } | Record::BrokerChange { .. } => self.brokers_changed = true,
                Record::LeaderChange { .. }
                | Record::NoOp
                | Record::Topic(_)
                | Record::ProducerIds { .. }
                | Record::OfflineReplicas { .. }
                | Record::Voters(_) => {}
            }
        }
        self.offset = batch.next_offset() as i64 - 1;
    }

    /// Replaces the image with a snapshot. Only partitions that differ count as changed.
    pub(super) fn load(&mut self, snapshot: &Snapshot) {
        let known = std::mem::replace(&mut self.image, snapshot.image.clone());
        let is_changed = |(id, now): &(TopicPartition, &PartitionImage)| known.partition(*id) != Some(*now);
        self.changed.extend(self.image.partitions().filter(is_changed).map(|(id, _)| id));
        self.brokers_changed = true;
        self.offset = snapshot.id.end_offset as i64 - 1;
    }

    /// Returns the next offset to apply and the current image.
    pub(super) fn state(&self) -> (u64, &Image) {
        ((self.offset + 1) as u64, &self.image)
    }

    /// Publishes the pending changes to the broker's components.
    pub(super) fn publish(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, stamp: Epochs) {
        let changed = std::mem::take(&mut self.changed);
        self.brokers_changed = false;
        let controller = BrokerId(parts.spec.config.broker_id);
        let Epochs { controller_epoch, broker_epoch } = stamp;
        let leadership = |partition: TopicPartition| {
            let PartitionImage { replicas, state, .. } = self.image.partition(partition)?;
            let (state, replicas) = (state.as_ref().clone(), Arc::clone(replicas));
            Some(PartitionLeadership { partition, controller_epoch, state, replicas, is_new: false })
        };
        let partitions: Vec<_> = changed.into_iter().filter_map(leadership).collect();
        let own: Vec<_> =
            partitions.iter().filter(|leadership| leadership.replicas.contains(&controller)).cloned().collect();
        let live: Vec<_> = self.image.brokers().filter(|(_, known)| !known.fenced).map(|(id, _)| id).collect();
        // Metadata responses may name any live broker as the controller, because every broker forwards controller
        // requests (`getRandomAliveBrokerId`).
        let request = UpdateMetadataRequest {
            controller,
            controller_epoch,
            broker_epoch,
            live_brokers: live.clone(),
            partitions,
        };
        let leaving = self.image.brokers().filter(|(_, known)| known.shutting_down).map(|(id, _)| id);
        parts.cache.set_leaving(leaving);
        let unfenced = self.image.brokers().filter(|(_, known)| !known.fenced);
        parts.cache.set_broker_epochs(unfenced.map(|(id, known)| (id, known.broker_epoch)));
        parts.update_metadata(ctx, &request);
        if !own.is_empty() {
            parts.replicas.follow_metadata(ctx, &parts.cache, &own);
            let roles =
                LeaderAndIsrRequest { controller, controller_epoch, broker_epoch, live_leaders: live, partitions: own };
            parts.change_roles(ctx, &roles);
        }
    }
}
