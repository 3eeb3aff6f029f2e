//! `ZkAdminManager.createTopics`: assigns replicas, writes the topic's znode, and waits for the new partitions to have
//! leaders.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, TimerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Properties, Resource};
use faultline_types::kafka::start::Preset;
use faultline_types::opaque::StoredTopics;
use faultline_types::time::Span;

use super::admin::{notification, write_config};
use super::assignment::assign;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::mode::{NewTopic, internal_topics};
use crate::kafka::broker::{BrokerSpec, BrokerTimer};
use crate::kafka::controller::Io;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{ErrorCode, Origin, Response};
use crate::kafka::zk_client::{ZkAnswer, ZkBatch, ZkReply, ZkUser};
use crate::kafka::znode::{self, BrokerZnode, TopicZnode};
use crate::messages::{Ctx, Timer};
use crate::zk::protocol::{CreateMode, Op, OpResult, ZkError};

/// A topic to be created.
#[derive(Clone, Copy, Debug, Hash)]
struct NewTopicState {
    topic: Topic,
    partitions: u16,
    factor: u16,
    error: ErrorCode,
}

#[derive(Clone, Debug, Hash)]
enum Stage {
    /// Reading the racks of these brokers.
    Racks(ZkBatch, Vec<BrokerId>),
    /// Writing the znodes of the topics that have no error.
    Writing(ZkBatch),
    /// `DelayedCreatePartitions`.
    Leaders(TimerId),
}

#[derive(Clone, Debug, Hash)]
struct Creation {
    /// The client awaiting the response; `None` for internal and auto-created topics.
    origin: Option<Origin>,
    timeout: Span,
    new_topics: Vec<NewTopicState>,
    /// The properties of the first topic, if it is a coordinator's and has any.
    properties: Option<Properties>,
    preset: Preset,
    stated: StoredTopics,
    stage: Stage,
}

/// CreateTopics requests in progress.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct TopicCreations {
    last: u32,
    creations: ChunkedMap<u32, Creation>,
}

impl TopicCreations {
    /// Starts a request; without `origin` no response is sent. A partition count or replication factor of 0 selects the
    /// broker's default.
    #[expect(clippy::too_many_arguments, reason = "the parts of the broker that a creation touches")]
    pub(super) fn create(
        &mut self,
        io: &mut Io<'_, '_>,
        spec: &BrokerSpec,
        cache: &MetadataCache,
        is_controller: bool,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    ) {
        let alive: Vec<_> = cache.live_brokers().collect();
        let mut seen = ChunkedSet::new();
        let new_topics: Vec<_> = topics
            .iter()
            .map(|(topic, partitions, factor)| {
                let or = |value: u16, default: u32| if value == 0 { default as u16 } else { value };
                let factor = or(*factor, spec.config.default_replication_factor);
                let error = if !is_controller {
                    ErrorCode::NotController
                } else if !seen.insert(*topic) {
                    ErrorCode::InvalidRequest
                } else if cache.contains(TopicPartition { topic: *topic, partition: 0 }) {
                    ErrorCode::TopicAlreadyExists
                } else if usize::from(factor) > alive.len() {
                    ErrorCode::InvalidReplicationFactor
                } else {
                    ErrorCode::None
                };
                NewTopicState { topic: *topic, partitions: or(*partitions, spec.config.num_partitions), factor, error }
            })
            .collect();
        if new_topics.iter().all(|new_topic| new_topic.error != ErrorCode::None) {
            answer(io, origin, &new_topics);
            return;
        }
        // Real brokers learn racks from UpdateMetadata. The model's UpdateMetadata has no racks, so they are read from
        // the broker znodes.
        let reads = alive.iter().map(|id| Op::GetData { path: znode::broker_path(*id), watch: false }).collect();
        let stage = Stage::Racks(io.zk.submit(io.ctx, ZkUser::Broker, reads), alive);
        self.last += 1;
        let properties =
            Some(internal_topics::properties(&spec.config, new_topics[0].topic)).filter(|it| !it.is_empty());
        let (preset, stated) = (spec.config.preset.clone(), spec.config.internal_topics.clone());
        self.creations.insert(self.last, Creation { origin, timeout, new_topics, properties, preset, stated, stage });
    }

    /// Returns whether this broker is creating the topic.
    pub(super) fn is_creating(&self, topic: Topic) -> bool {
        self.creations.values().any(|creation| creation.new_topics.iter().any(|new_topic| new_topic.topic == topic))
    }

    /// Handles a ZooKeeper response.
    pub(super) fn on_answer(
        &mut self,
        io: &mut Io<'_, '_>,
        cache: &MetadataCache,
        configs: &DynamicConfigs,
        answered: ZkAnswer,
    ) {
        let (batch, replies) = match answered {
            ZkAnswer::Replies(batch, replies) => (batch, Some(replies)),
            ZkAnswer::SessionExpired(batch) => (batch, None),
            ZkAnswer::Registered(..) | ZkAnswer::Watch(..) => return,
        };
        let waits = |creation: &Creation| match creation.stage {
            Stage::Racks(expected, _) | Stage::Writing(expected) => expected == batch,
            Stage::Leaders(_) => false,
        };
        let Some(number) = self.creations.iter().find(|(_, c)| waits(c)).map(|(number, _)| *number) else { return };
        let Some(mut creation) = self.creations.remove(&number) else { return };
        match (replies, &creation.stage) {
            // An unexpected exception, `ZooKeeperClientExpiredException`.
            (None, _) => {
                creation.fail_all(ErrorCode::UnknownServerError);
                answer(io, creation.origin, &creation.new_topics);
            }
            (Some(replies), Stage::Racks(_, alive)) => {
                let brokers = racks(alive, &replies);
                creation.write(io, &brokers, configs, !cache.deleted_topics().is_empty());
                if matches!(creation.stage, Stage::Writing(_)) {
                    self.creations.insert(number, creation);
                } else {
                    answer(io, creation.origin, &creation.new_topics);
                }
            }
            (Some(replies), _) => {
                creation.on_written(&replies);
                creation.await_leaders(io.ctx, number);
                self.creations.insert(number, creation);
                self.metadata_updated(io, cache);
            }
        }
    }

    /// Completes the requests whose partitions all have leaders now.
    pub(super) fn metadata_updated(&mut self, io: &mut Io<'_, '_>, cache: &MetadataCache) {
        let led = |creation: &Creation| {
            matches!(creation.stage, Stage::Leaders(_))
                && creation
                    .new_topics
                    .iter()
                    .all(|new_topic| new_topic.error != ErrorCode::None || new_topic.has_leaders(cache))
        };
        let done: Vec<_> = self.creations.iter().filter(|(_, c)| led(c)).map(|(number, _)| *number).collect();
        for number in done {
            let Some(creation) = self.creations.remove(&number) else { continue };
            if let Stage::Leaders(timer) = creation.stage {
                io.ctx.cancel(timer);
            }
            answer(io, creation.origin, &creation.new_topics);
        }
    }

    /// Completes a request that has timed out.
    pub(super) fn on_timeout(&mut self, io: &mut Io<'_, '_>, cache: &MetadataCache, number: u32) {
        let Some(mut creation) = self.creations.remove(&number) else { return };
        for new_topic in &mut creation.new_topics {
            if new_topic.error == ErrorCode::None && !new_topic.has_leaders(cache) {
                new_topic.error = ErrorCode::RequestTimedOut;
            }
        }
        answer(io, creation.origin, &creation.new_topics);
    }
}

impl NewTopicState {
    fn has_leaders(&self, cache: &MetadataCache) -> bool {
        (0..self.partitions).all(|partition| {
            let partition = TopicPartition { topic: self.topic, partition };
            cache.partition(partition).is_some_and(|known| known.state.leader.is_some())
        })
    }
}

impl Creation {
    fn fail_all(&mut self, error: ErrorCode) {
        for new_topic in self.new_topics.iter_mut().filter(|new_topic| new_topic.error == ErrorCode::None) {
            new_topic.error = error;
        }
    }

    /// Assigns replicas and creates the topic znodes. The writes are not fenced by the controller epoch, so they
    /// succeed even on a deposed controller. `needs_id` is set if a topic may have had an earlier incarnation.
    fn write(
        &mut self,
        io: &mut Io<'_, '_>,
        brokers: &[(BrokerId, Option<String>)],
        configs: &DynamicConfigs,
        needs_id: bool,
    ) {
        let mut ops = Vec::new();
        for new_topic in self.new_topics.iter_mut().filter(|new_topic| new_topic.error == ErrorCode::None) {
            let constraints = self.preset.constraints(new_topic.topic);
            let stated = internal_topics::assignment(&self.stated, new_topic.topic);
            let assignment = if stated.is_empty() {
                assign(brokers, new_topic.partitions, new_topic.factor, constraints, io.ctx.random)
            } else {
                Some(stated.to_vec())
            };
            let Some(assignment) = assignment else {
                new_topic.error = ErrorCode::UnknownServerError;
                continue;
            };
            let id = if needs_id { TopicId::random(io.ctx.random) } else { TopicId::FIRST };
            let data = znode::encode(&TopicZnode::new(id, assignment.into_iter().map(Assignment::settled)));
            ops.push(Op::Create { path: znode::topic_path(new_topic.topic), data, mode: CreateMode::Persistent });
        }
        if !ops.is_empty() {
            if let Some(properties) = self.properties.take() {
                let topic = Resource::Topic(self.new_topics[0].topic);
                ops.splice(..0, [write_config(topic, false, properties), notification()]);
            }
            // Kafka reads a topic's properties when it creates the log (`Partition.createLog`). The model's brokers keep
            // those of a deleted topic until the next notification.
            let is_new = |resource| self.new_topics.iter().any(|it| Resource::Topic(it.topic) == resource);
            if needs_id && configs.iter().any(|(resource, _)| is_new(resource)) {
                ops.insert(0, notification());
            }
            self.stage = Stage::Writing(io.zk.submit(io.ctx, ZkUser::Broker, ops));
        }
    }

    /// Handles the replies, of which the topics' own come last.
    fn on_written(&mut self, replies: &[ZkReply]) {
        let new_topics = self.new_topics.iter_mut().filter(|new_topic| new_topic.error == ErrorCode::None);
        for (new_topic, reply) in new_topics.rev().zip(replies.iter().rev()) {
            new_topic.error = match reply.result {
                Ok(_) => ErrorCode::None,
                Err(ZkError::NodeExists) => ErrorCode::TopicAlreadyExists,
                Err(_) => ErrorCode::UnknownServerError,
            };
        }
    }

    fn await_leaders(&mut self, ctx: &mut Ctx<'_>, number: u32) {
        let timer = Timer::Kafka(KafkaTimer::Broker(BrokerTimer::CreateTopicsTimeout(number)));
        self.stage = Stage::Leaders(ctx.set_timer(self.timeout, timer));
    }
}

fn answer(io: &mut Io<'_, '_>, origin: Option<Origin>, new_topics: &[NewTopicState]) {
    let Some(origin) = origin else { return };
    let results = new_topics.iter().map(|new_topic| (new_topic.topic, new_topic.error)).collect();
    io.answers.send(io.ctx, origin, Response::CreateTopics(results));
}

fn racks(alive: &[BrokerId], replies: &[ZkReply]) -> Vec<(BrokerId, Option<String>)> {
    let rack = |reply: &ZkReply| match &reply.result {
        Ok(OpResult::Data { data, .. }) => znode::decode::<BrokerZnode>(data).and_then(|znode| znode.rack),
        _ => None,
    };
    alive.iter().copied().zip(replies.iter().map(rack)).collect()
}
