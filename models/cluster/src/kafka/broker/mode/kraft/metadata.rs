//! The broker's metadata image and its publication to the other components (`MetadataLoader`,
//! `BrokerMetadataPublisher`).

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::tools::{ReplicaDetails, ToolResponse};

use crate::hosted::BrokerEvent;
use crate::kafka::broker::mode::Parts;
use crate::kafka::kraft::image::{Image, PartitionImage};
use crate::kafka::kraft::records::{Batch, Record};
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::protocol::{LeaderAndIsrRequest, PartitionLeadership, UpdateMetadataRequest};
use crate::kafka::timer_phase::TimerPhase;
use crate::messages::Ctx;

/// The metadata image and the changes that are not yet published.
#[derive(Clone, Debug, Hash)]
pub(super) struct Metadata {
    image: Image,
    /// Last applied offset; -1 if none.
    offset: i64,
    changed: ChunkedSet<TopicPartition>,
    /// Whether anything other than the partitions in `changed` needs to be published.
    has_other_changes: bool,
    /// Topics that were deleted since the last publication.
    deleted: Vec<(Topic, TopicId)>,
    /// Whether the logs must be compared with the image, because replicas may have been removed.
    may_have_strays: bool,
    /// Whether anything has been published since the process started.
    has_published: bool,
    /// Partitions that are never created; only with [`Defect::StrayHidesNewReplica`].
    hidden: ChunkedSet<TopicPartition>,
    /// Deleted topics that the broker keeps; only with [`Defect::ClearElrRevivesTopic`].
    revived: Vec<(Topic, TopicId)>,
}

/// The epochs with which metadata is published.
#[derive(Clone, Copy, Debug)]
pub(super) struct Epochs {
    pub(super) controller_epoch: i32,
    pub(super) broker_epoch: i64,
}

impl Metadata {
    pub(super) fn new() -> Self {
        Self {
            image: Image::default(),
            offset: -1,
            changed: ChunkedSet::new(),
            has_other_changes: false,
            deleted: Vec::new(),
            may_have_strays: true,
            has_published: false,
            hidden: ChunkedSet::new(),
            revived: Vec::new(),
        }
    }

    pub(super) fn offset(&self) -> i64 {
        self.offset
    }

    pub(super) fn has_changes(&self) -> bool {
        self.has_other_changes || !self.changed.is_empty()
    }

    /// Applies committed records.
    pub(super) fn apply(&mut self, batch: &Batch, defects: Defects) {
        for (record, offset) in batch.records.iter().zip(batch.base_offset..) {
            if let Record::ClearEligible { topic } = record {
                let has_any = |known: &PartitionImage| !known.eligible.is_empty() || known.last_known_leader.is_some();
                let cleared = self.image.partitions_of(*topic).into_iter();
                self.changed.extend(cleared.filter(|id| self.image.partition(*id).is_some_and(has_any)));
            }
            match record {
                Record::Partition { partition, .. } | Record::PartitionChange { partition, .. } => {
                    self.changed.insert(*partition);
                }
                Record::Reassignment { partition, .. } => {
                    self.changed.insert(*partition);
                    self.may_have_strays = true;
                }
                Record::RemoveTopic(topic) => {
                    self.deleted.push((*topic, self.image.topic_id(*topic)));
                    (self.has_other_changes, self.may_have_strays) = (true, true);
                }
                // KAFKA-19383: the record touches every topic of the previous image, which undoes their deletion.
                Record::ClearEligible { topic: None }
                    if defects.has(Defect::ClearElrRevivesTopic) && self.has_published =>
                {
                    self.revived.append(&mut self.deleted);
                }
                Record::RegisterBroker { .. }
                | Record::BrokerChange { .. }
                | Record::UnregisterBroker(_)
                | Record::Config { .. }
                | Record::MetadataVersion(_) => self.has_other_changes = true,
                Record::ClearEligible { .. }
                | Record::TopicId { .. }
                | Record::SupportedVersion { .. }
                | Record::Migration(_)
                | Record::ZkBroker(_)
                | Record::RegisterController(_)
                | Record::BeginTransaction
                | Record::AbortTransaction
                | Record::LeaderChange { .. }
                | Record::NoOp
                | Record::Topic(_)
                | Record::ProducerIds { .. }
                | Record::OfflineReplicas { .. }
                | Record::Voters(_) => {}
            }
            self.image.replay(record, offset);
        }
        self.offset = batch.next_offset() as i64 - 1;
    }

    /// Replaces the image with a snapshot. Only partitions that differ count as changed.
    pub(super) fn load(&mut self, snapshot: &Snapshot) {
        let known = std::mem::replace(&mut self.image, snapshot.image.clone());
        let is_same_topic = |topic| self.image.has_topic(topic) && self.image.topic_id(topic) == known.topic_id(topic);
        let is_changed = |(id, now): &(TopicPartition, &PartitionImage)| {
            known.partition(*id) != Some(*now) || !is_same_topic(id.topic)
        };
        let gone = known.partitions().filter(|(id, _)| id.partition == 0 && !is_same_topic(id.topic));
        self.deleted.extend(gone.map(|(id, _)| (id.topic, known.topic_id(id.topic))));
        self.may_have_strays = true;
        self.changed.extend(self.image.partitions().filter(is_changed).map(|(id, _)| id));
        self.has_other_changes = true;
        self.offset = snapshot.id.end_offset as i64 - 1;
    }

    /// Returns the next offset to apply and the current image.
    pub(super) fn state(&self) -> (u64, &Image) {
        ((self.offset + 1) as u64, &self.image)
    }

    /// Returns the fenced brokers, and the replicas that are eligible or in failed directories.
    pub(super) fn describe(&self) -> ToolResponse {
        let details = |(id, it): (TopicPartition, &PartitionImage)| {
            let in_failed_dirs =
                it.replicas.iter().copied().filter(|broker| self.image.is_offline(*broker, id)).collect();
            let eligible = Arc::clone(&it.eligible);
            (id, ReplicaDetails { eligible, last_known_leader: it.last_known_leader, in_failed_dirs })
        };
        ToolResponse::Image {
            fenced: self.image.brokers().filter(|(_, known)| known.fenced).map(|(id, _)| id).collect(),
            partitions: self.image.partitions().map(details).filter(|it| it.1 != ReplicaDetails::default()).collect(),
        }
    }

    /// Publishes the pending changes to the broker's components.
    pub(super) fn publish(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, stamp: Epochs) {
        let changed = std::mem::take(&mut self.changed);
        self.has_other_changes = false;
        let controller = BrokerId(parts.spec.config.broker_id);
        let Epochs { controller_epoch, broker_epoch } = stamp;
        let leadership = |partition: TopicPartition| {
            let PartitionImage { replicas, state, .. } = self.image.partition(partition)?;
            let state = state.as_ref().clone();
            let replicas = Arc::clone(replicas);
            let topic_id = self.image.topic_id(partition.topic);
            Some(PartitionLeadership { partition, controller_epoch, state, replicas, is_new: false, topic_id })
        };
        let partitions: Vec<_> = changed.into_iter().filter_map(leadership).collect();
        let strays = self.take_strays(parts);
        let is_own =
            |it: &&PartitionLeadership| it.replicas.contains(&controller) && !self.hidden.contains(&it.partition);
        let mut own: Vec<_> = partitions.iter().filter(is_own).cloned().collect();
        let live: Vec<_> = self.image.brokers().filter(|(_, known)| !known.fenced).map(|(id, _)| id).collect();
        // Metadata responses may name any live broker as the controller, because every broker forwards controller
        // requests (`getRandomAliveBrokerId`).
        let request = UpdateMetadataRequest {
            controller,
            controller_epoch,
            broker_epoch,
            live_brokers: live.clone(),
            partitions,
            deleted: Unhashed(std::mem::take(&mut self.deleted)),
        };
        let leaving = self.image.brokers().filter(|(_, known)| known.shutting_down).map(|(id, _)| id);
        parts.cache.set_leaving(leaving);
        // The fetches of ZooKeeper-mode brokers carry no broker epoch.
        let is_kraft = |broker| self.image.zk_brokers().all(|(id, _)| id != broker);
        let unfenced = self.image.brokers().filter(|(id, known)| !known.fenced && is_kraft(*id));
        parts.cache.set_broker_epochs(unfenced.map(|(id, known)| (id, known.broker_epoch)));
        parts.update_metadata(ctx, &request);
        // Deletions come first, because a new topic may reuse a name (`ReplicaManager.applyDelta`).
        parts.replicas.delete_replicas(ctx, &parts.cache, &strays);
        // Logs are loaded with their configuration, but a later change of it follows the new roles.
        if !self.has_published {
            parts.apply_configs(ctx, self.image.configs());
        }
        self.has_published = true;
        if let Some(hosted) = &mut parts.hosted.0 {
            own.retain(|replica| replica.partition.topic.is_internal());
            let has_random_timers = matches!(parts.timer_phase, TimerPhase::Random);
            let event =
                BrokerEvent::Metadata { spec: &parts.spec, broker_epoch, has_random_timers, image: &self.image };
            hosted.code.on_event(event, ctx);
        }
        if !own.is_empty() {
            parts.replicas.follow_metadata(ctx, &parts.cache, &own);
            let roles =
                LeaderAndIsrRequest { controller, controller_epoch, broker_epoch, live_leaders: live, partitions: own };
            parts.change_roles(ctx, &roles);
        } else if !strays.is_empty() {
            parts.replicas.resume_fetches(ctx, &parts.cache);
        }
        parts.apply_configs(ctx, self.image.configs());
    }

    /// Returns the broker's logs that the image does not assign to it (`LogManager.isStrayKraftReplica`).
    fn take_strays(&mut self, parts: &Parts) -> Vec<TopicPartition> {
        if !std::mem::take(&mut self.may_have_strays) {
            return Vec::new();
        }
        let is_kept = |&(id, topic_id): &(TopicPartition, TopicId)| {
            let is_replica = self.image.partition(id).is_some_and(|it| it.replicas.contains(&parts.spec.id()));
            is_replica && self.image.topic_id(id.topic) == topic_id || self.revived.contains(&(id.topic, topic_id))
        };
        let strays: Vec<_> = parts.replicas.logs().filter(|log| !is_kept(log)).collect();
        if !self.has_published && parts.spec.defects.has(Defect::StrayHidesNewReplica) {
            let recreated = strays.iter().filter(|(id, topic_id)| self.image.topic_id(id.topic) != *topic_id);
            self.hidden.extend(recreated.map(|(id, _)| *id));
        }
        strays.into_iter().map(|(id, _)| id).collect()
    }
}
