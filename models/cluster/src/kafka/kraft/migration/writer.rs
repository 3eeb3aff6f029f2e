//! `KRaftMigrationZkWriter`: the ZooKeeper writes that bring it up to date, and their fencing
//! (`KafkaZkClient.retryMigrationRequestsUntilConnected`).

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::dynamic_config::{Properties, Resource};
use faultline_types::kafka::migration::{
    DriverError, MIGRATION_PATH, ProducerIdBlockZnode, StoredMetadata, StoredTopic,
};

use super::claim::error_of;
use super::delta::Delta;
use super::{Driver, Step};
use crate::kafka::kraft::controller::PRODUCER_IDS;
use crate::kafka::kraft::image::Image;
use crate::kafka::zk_client::ZkReply;
use crate::kafka::znode::{self, ConfigZnode, PartitionStateZnode, TopicZnode};
use crate::zk::protocol::{ANY_VERSION, CreateMode, Data, Op, OpResult, Path, ZkError};

/// Requests that are sent together. They are not atomic, and only the last one raises the version of `/migration`.
#[derive(Clone, Debug, Hash)]
pub(super) struct Write {
    ops: Vec<Op>,
    /// An error that does not fail the event.
    tolerates: Option<ZkError>,
    /// The write that takes the place of this one after the tolerated error.
    fallback: Option<Box<Write>>,
}

impl Write {
    fn new(ops: Vec<Op>) -> Self {
        Self { ops, tolerates: None, fallback: None }
    }

    fn tolerating(ops: Vec<Op>, error: ZkError) -> Self {
        Self { ops, tolerates: Some(error), fallback: None }
    }
}

/// Builds the writes for an image.
pub(super) struct Writer<'a> {
    image: &'a Image,
    /// The controller epoch that partition znodes get.
    epoch: i32,
    defects: Defects,
    /// The partitions with a replica that KRaft has placed; `None` if replicas have no directories (KIP-858).
    placed: Option<&'a ChunkedSet<TopicPartition>>,
}

impl Writer<'_> {
    /// `handleDelta`.
    pub(super) fn delta(&self, delta: &Delta) -> Vec<Write> {
        let mut writes: Vec<Write> = delta.deleted.iter().map(|(topic, was)| delete_topic(*topic, was)).collect();
        writes.extend(delta.created.iter().map(|topic| self.create_topic(*topic)));
        let mut topics: Vec<Topic> = delta.partitions.keys().map(|id| id.topic).collect();
        topics.dedup();
        for topic in topics.into_iter().filter(|topic| !delta.created.contains(topic)) {
            writes.extend(delta.reassigned.contains(&topic).then(|| self.update_topic(topic)));
            let changed = |is_new: bool| {
                let own = delta.partitions.iter().filter(move |(id, was)| id.topic == topic && was.is_none() == is_new);
                own.map(|(id, _)| *id)
            };
            writes.push(self.create_partitions(changed(true)));
            writes.push(self.update_partitions(changed(false)));
        }
        delta.configs.iter().for_each(|resource| writes.extend(self.config(*resource)));
        writes.extend(delta.allocates_producer_ids.then(|| self.producer_ids()));
        writes.retain(|write| !write.ops.is_empty());
        writes
    }

    /// `handleSnapshot`: makes ZooKeeper equal to the image. That deletes every topic that the image lacks.
    pub(super) fn sync(&self, stored: &StoredMetadata) -> Vec<Write> {
        let wanted = StoredMetadata::of_image(self.image);
        let mut writes = vec![Write::new(stored.deleting.iter().map(|it| delete(znode::deletion_path(*it))).collect())];
        let mut late_deletions = Vec::new();
        for (topic, was) in stored.topics.iter() {
            match wanted.topics.get(topic) {
                Some(now) if now.id == was.id => {}
                Some(_) if self.defects.has(Defect::SyncDeletesRecreatedTopic) => {
                    late_deletions.push(delete_topic(*topic, was));
                }
                _ => writes.push(delete_topic(*topic, was)),
            }
        }
        for (&topic, now) in wanted.topics.iter() {
            let Some(was) = stored.topics.get(&topic).filter(|it| it.id == now.id) else {
                writes.push(self.create_topic(topic));
                continue;
            };
            writes.extend(was.assignments().ne(now.assignments()).then(|| self.update_topic(topic)));
            let all = || self.image.partitions_of(Some(topic)).into_iter();
            let exists = |id: &TopicPartition| stored.partition(*id).is_some_and(|it| it.state.is_some());
            let missing = all().filter(|id| !exists(id));
            writes.push(match self.defects.has(Defect::SyncMissesPartitions) {
                true => self.update_partitions(missing),
                false => self.create_partitions(missing),
            });
            writes.push(self.update_partitions(all().filter(|id| exists(id) && self.differs(*id, stored, &wanted))));
        }
        writes.append(&mut late_deletions);
        let mut resources: Vec<Resource> = stored.configs.iter().chain(wanted.configs.iter()).map(|it| it.0).collect();
        resources.sort_unstable();
        resources.dedup();
        let stored_of = |resource| stored.configs.iter().find(|it| it.0 == resource).map(|it| it.1);
        for resource in resources {
            let is_recreated = |topic| stored.topics.get(&topic).map(|it| it.id) != Some(self.image.topic_id(topic));
            let is_needed = match resource {
                Resource::Topic(topic) if !self.image.has_topic(topic) => false,
                Resource::Topic(topic) if is_recreated(topic) => true,
                _ => stored_of(resource) != self.properties(resource),
            };
            writes.extend(is_needed.then(|| self.config(resource)).into_iter().flatten());
        }
        writes.extend((stored.producer_ids.end != wanted.producer_ids.end).then(|| self.producer_ids()));
        writes.retain(|write| !write.ops.is_empty());
        writes
    }

    /// Returns whether a sync rewrites a partition's state (`PartitionRegistration.equals`).
    fn differs(&self, id: TopicPartition, stored: &StoredMetadata, wanted: &StoredMetadata) -> bool {
        let (Some(was), Some(now)) = (stored.partition(id), wanted.partition(id)) else { return true };
        let is_in_kraft_mode = |broker: &BrokerId| {
            self.image.broker(*broker).is_some() && self.image.zk_brokers().all(|(other, _)| other != *broker)
        };
        // ZooKeeper stores no log directories, so its state never equals one that has them.
        let has_directory = self
            .placed
            .is_some_and(|placed| placed.contains(&id) || now.assignment.replicas.iter().any(is_in_kraft_mode));
        has_directory || was.state != now.state || was.assignment != now.assignment
    }

    fn create_topic(&self, topic: Topic) -> Write {
        let config = znode::encode(&ConfigZnode { version: 1, config: Properties::new() });
        let mut ops = vec![
            create(znode::topic_path(topic), self.topic_data(topic)),
            create(znode::config_path(Resource::Topic(topic)), config),
        ];
        // A real broker reads the properties when it creates a log. The model's would keep those of a deleted topic.
        if self.image.topic_id(topic) != TopicId::FIRST {
            ops.push(crate::kafka::broker::mode::config_notification());
        }
        ops.extend(self.create_partitions(self.image.partitions_of(Some(topic)).into_iter()).ops);
        Write::tolerating(ops, ZkError::NodeExists)
    }

    fn update_topic(&self, topic: Topic) -> Write {
        Write::new(vec![set(znode::topic_path(topic), self.topic_data(topic))])
    }

    fn topic_data(&self, topic: Topic) -> Data {
        let stored = StoredTopic::of_image(self.image, topic);
        znode::encode(&TopicZnode::new(stored.id, stored.assignments().cloned()))
    }

    fn create_partitions(&self, partitions: impl Iterator<Item = TopicPartition>) -> Write {
        let mut ops = Vec::new();
        for (id, data) in partitions.filter_map(|id| Some((id, self.state_data(id)?))) {
            ops.extend(ops.is_empty().then(|| create(partitions_path(id.topic), "".into())));
            ops.extend([create(partition_path(id), "".into()), create(znode::partition_state_path(id), data)]);
        }
        Write::tolerating(ops, ZkError::NodeExists)
    }

    /// Overwrites states without a version check, so a znode's version counts writes, not partition epochs.
    fn update_partitions(&self, partitions: impl Iterator<Item = TopicPartition>) -> Write {
        Write::new(
            partitions.filter_map(|id| Some(set(znode::partition_state_path(id), self.state_data(id)?))).collect(),
        )
    }

    fn state_data(&self, id: TopicPartition) -> Option<Data> {
        Some(znode::encode(&PartitionStateZnode::new(&self.image.partition(id)?.state, self.epoch)))
    }

    fn properties(&self, resource: Resource) -> Option<&Properties> {
        self.image.configs().iter().find(|it| it.0 == resource).map(|it| it.1)
    }

    /// `ZkConfigMigrationClient.writeConfigs`. Brokers learn of the change from the notification.
    fn config(&self, resource: Resource) -> [Write; 2] {
        let config = self.properties(resource).cloned().unwrap_or_default();
        let (path, data) = (znode::config_path(resource), znode::encode(&ConfigZnode { version: 1, config }));
        let fallback = Some(Box::new(Write::new(vec![create(path.clone(), data.clone())])));
        let update = Write { fallback, ..Write::tolerating(vec![set(path, data)], ZkError::NoNode) };
        [update, Write::new(vec![crate::kafka::broker::mode::config_notification()])]
    }

    /// `ZkMigrationClient.writeProducerId`: reserves the block that KRaft will give out next.
    fn producer_ids(&self) -> Write {
        let start = self.image.next_producer_id();
        let (block_start, block_end) = (start.to_string(), (start + u64::from(PRODUCER_IDS) - 1).to_string());
        let block = ProducerIdBlockZnode { version: 1, broker: -1, block_start, block_end };
        Write::new(vec![set(znode::PRODUCER_ID_BLOCK.into(), znode::encode(&block))])
    }
}

fn delete_topic(topic: Topic, was: &StoredTopic) -> Write {
    let ids = (0..was.partitions.len() as u16).map(|partition| TopicPartition { topic, partition });
    let partitions = ids.flat_map(|id| [znode::partition_state_path(id), partition_path(id)]);
    let parents = [partitions_path(topic), znode::config_path(Resource::Topic(topic)), znode::topic_path(topic)];
    Write::tolerating(partitions.chain(parents).map(delete).collect(), ZkError::NoNode)
}

fn partitions_path(topic: Topic) -> Path {
    format!("{}/partitions", znode::topic_path(topic)).into()
}

fn partition_path(id: TopicPartition) -> Path {
    format!("{}/{}", partitions_path(id.topic), id.partition).into()
}

fn create(path: Path, data: Data) -> Op {
    Op::Create { path, data, mode: CreateMode::Persistent }
}

fn set(path: Path, data: Data) -> Op {
    Op::SetData { path, data, version: ANY_VERSION }
}

fn delete(path: Path) -> Op {
    Op::Delete { path, version: ANY_VERSION }
}

impl Driver {
    pub(super) fn writer(&self) -> Writer<'_> {
        let epoch = match self.claim {
            Some(claim) if !self.defects.has(Defect::RaftEpochInPartitionState) => claim.epoch,
            _ => self.progress.kraft_controller_epoch,
        };
        Writer {
            image: &self.image,
            epoch,
            defects: self.defects,
            placed: self.has_directories.then_some(&self.placed),
        }
    }

    /// Wraps each request in a multi that checks the versions of `/controller_epoch` and `/migration`.
    pub(super) fn fenced(&self, write: &Write) -> Result<Vec<Op>, DriverError> {
        let claim = self.claim.ok_or(DriverError::ControllerMoved)?;
        let wrap = |(index, op): (usize, &Op)| {
            let progress = match index + 1 == write.ops.len() {
                true => self.store_progress(false),
                false => Op::Check { path: MIGRATION_PATH.into(), version: self.progress_version },
            };
            let epoch = Op::Check { path: znode::CONTROLLER_EPOCH.into(), version: claim.version };
            Op::Multi(vec![epoch, progress, op.clone()])
        };
        Ok(write.ops.iter().enumerate().map(wrap).collect())
    }

    /// Handles the replies to a write. After any error the cached version of `/migration` stays as it was.
    pub(super) fn on_written(&mut self, write: &Write, replies: &[ZkReply]) -> Result<(), DriverError> {
        let mut version = None;
        let mut behind = Vec::new();
        for (op, reply) in write.ops.iter().zip(replies) {
            let OpResult::Multi(results) = reply.result.as_ref().map_err(|error| error_of(*error))? else { continue };
            let is_cause = |error: &ZkError| !matches!(error, ZkError::RolledBack | ZkError::RuntimeInconsistency);
            match results.as_slice() {
                [Err(error), ..] if is_cause(error) => return Err(DriverError::ControllerMoved),
                [_, Err(error), _] if is_cause(error) => return Err(error_of(*error)),
                [.., Err(error)] if write.tolerates != Some(*error) => return Err(error_of(*error)),
                [.., Err(_)] => write.fallback.iter().for_each(|it| self.steps.push_front(Step::Write(*it.clone()))),
                [_, progress, Ok(result)] => {
                    if let Ok(OpResult::Stat(stat)) = progress {
                        version = Some(stat.version);
                    }
                    behind.extend(self.repeat_if_behind(op, result));
                }
                _ => {}
            }
        }
        version.into_iter().for_each(|version| self.on_progress_version(version));
        if !behind.is_empty() {
            self.steps.push_front(Step::Write(Write::new(behind)));
        }
        Ok(())
    }

    /// Returns another write of a partition's state if its znode's version is below its partition epoch. Kafka leaves
    /// the gap ([`Defect::ZnodeVersionBehind`]).
    fn repeat_if_behind(&self, op: &Op, result: &OpResult) -> Option<Op> {
        let (Op::SetData { path, data, .. } | Op::Create { path, data, .. }) = op else { return None };
        let (OpResult::Stat(stat) | OpResult::Created { stat, .. }) = result else { return None };
        let known = self.image.partition(znode::parse_partition_state_path(path)?)?;
        let is_behind = stat.version < known.state.partition_epoch && !self.defects.has(Defect::ZnodeVersionBehind);
        is_behind.then(|| set(path.clone(), data.clone()))
    }
}
