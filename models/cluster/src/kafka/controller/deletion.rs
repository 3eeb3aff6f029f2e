//! Topic deletion (`TopicDeletionManager`). Brokers stop serving the topic at once, but its znodes, and with them its
//! name, stay until every replica has confirmed. One unreachable broker or a reassignment delays that indefinitely.

use std::collections::VecDeque;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::dynamic_config::Resource;

use super::KafkaController;
use super::request_batch::RequestBatch;
use super::thread::{Call, Continuation, Failure, Io, Results};
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::kafka::znode;
use crate::zk::protocol::{ANY_VERSION, CreateMode, Op, Path, ZkError};

/// The progress of a topic's deletion.
#[derive(Clone, Debug, Hash)]
pub(super) enum Deletion {
    /// Waiting for the topic's reassignments to end.
    Queued,
    /// The topic has left the controller's partitions.
    Started {
        /// Number of partitions.
        partitions: u16,
        /// Replicas that have not confirmed.
        pending: ChunkedSet<(BrokerId, TopicPartition)>,
    },
}

impl KafkaController {
    /// `ZkAdminManager.deleteTopics`. In Kafka a request handler creates the znode and a watch notifies the controller;
    /// here the controller does both.
    pub(super) fn request_deletion(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        topic: Topic,
    ) -> Result<(), ErrorCode> {
        if self.context.assignments(topic).is_empty() {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        let mark = Op::Create { path: znode::deletion_path(topic), data: "".into(), mode: CreateMode::Persistent };
        self.submit_fenced(io, vec![mark], Continuation::DeletionMarked { origin, topic });
        Ok(())
    }

    pub(super) fn on_deletion_marked(
        &mut self,
        origin: Origin,
        topic: Topic,
        results: &Results,
    ) -> Result<(), Failure> {
        if !matches!(results.first(), Some(Ok(_) | Err(ZkError::NodeExists))) {
            return Err(Failure::Other);
        }
        self.context.deletions.entry(topic).or_insert(Deletion::Queued);
        self.thread.call(Call::AnswerAdmin { origin, response: AdminResponse::Done });
        self.thread.call(Call::ResumeDeletions);
        Ok(())
    }

    /// Starts the queued deletions that no reassignment holds up, and returns their topics.
    pub(super) fn start_deletions(&mut self) -> Vec<Topic> {
        let context = &mut self.context;
        let is_moving = |topic: Topic| context.reassignments.keys().any(|id| id.topic == topic);
        let queued = context.deletions.iter().filter(|(_, deletion)| matches!(deletion, Deletion::Queued));
        let topics: Vec<Topic> = queued.map(|(topic, _)| *topic).filter(|topic| !is_moving(*topic)).collect();
        for topic in topics.iter().copied() {
            let groups = context.group_replicas(|_, id| id.topic == topic);
            let pending = groups.into_iter().flat_map(|(broker, ids)| ids.into_iter().map(move |id| (broker, id)));
            let partitions = context.assignments(topic).len() as u16;
            context.deletions.insert(topic, Deletion::Started { partitions, pending: pending.collect() });
            context.deleted.insert(topic, context.topic_id(topic));
            context.remove_topic(topic);
        }
        topics
    }

    /// `resumeDeletions`: tells the live replicas that have not confirmed to delete their logs, and removes the znodes
    /// of topics whose replicas all have.
    pub(super) fn resume_deletions(&mut self, io: &mut Io<'_, '_>) {
        let mut batch = RequestBatch::default();
        if !self.start_deletions().is_empty() {
            batch.add_update_metadata(&self.context, self.context.live_brokers.keys().copied(), []);
        }
        for deletion in self.context.deletions.values() {
            if let Deletion::Started { pending, .. } = deletion {
                pending.iter().for_each(|(broker, id)| batch.add_deletion(*broker, *id, None));
            }
        }
        batch.flush(io.ctx, self.broker, &self.context, &mut self.channels);
        self.complete_deletions(io);
    }

    /// Returns whether a StopReplica response may confirm a deletion.
    pub(super) fn is_deleting(&self) -> bool {
        !self.context.deletions.is_empty()
    }

    /// `processTopicDeletionStopReplicaResponseReceived`. A replica that failed is retried when its broker restarts.
    pub(super) fn on_replicas_deleted(&mut self, io: &mut Io<'_, '_>, broker: BrokerId, deleted: &[TopicPartition]) {
        for id in deleted {
            if let Some(Deletion::Started { pending, .. }) = self.context.deletions.get_mut(&id.topic) {
                pending.remove(&(broker, *id));
            }
        }
        self.complete_deletions(io);
    }

    /// `completeDeleteTopic`.
    fn complete_deletions(&mut self, io: &mut Io<'_, '_>) {
        let mut topics = Vec::new();
        let mut rounds = <[Vec<Path>; ROUNDS]>::default();
        for (topic, deletion) in &self.context.deletions {
            if let Deletion::Started { partitions, pending } = deletion
                && pending.is_empty()
            {
                topics.push(*topic);
                rounds.iter_mut().zip(znodes_of(*topic, *partitions)).for_each(|(round, paths)| round.extend(paths));
            }
        }
        self.delete_znodes(io, topics, rounds.into_iter().filter(|round| !round.is_empty()).collect());
    }

    fn delete_znodes(&mut self, io: &mut Io<'_, '_>, topics: Vec<Topic>, mut rounds: VecDeque<Vec<Path>>) {
        let Some(paths) = rounds.pop_front() else { return self.on_topics_deleted(io, &topics) };
        let deletes = paths.into_iter().map(|path| Op::Delete { path, version: ANY_VERSION }).collect();
        self.submit_fenced(io, deletes, Continuation::TopicZnodesDeleted { topics, rounds });
    }

    /// Starts the next round. As in `KafkaZkClient.deleteRecursive`, any error except a missing znode ends the attempt.
    pub(super) fn on_topic_znodes_deleted(
        &mut self,
        io: &mut Io<'_, '_>,
        topics: Vec<Topic>,
        rounds: VecDeque<Vec<Path>>,
        results: &Results,
    ) -> Result<(), Failure> {
        let mut errors = results.iter().filter_map(|result| result.as_ref().err());
        if let Some(error) = errors.find(|error| **error != ZkError::NoNode) {
            return Err(Failure::Keeper(*error));
        }
        self.delete_znodes(io, topics, rounds);
        Ok(())
    }

    fn on_topics_deleted(&mut self, io: &mut Io<'_, '_>, topics: &[Topic]) {
        for topic in topics {
            self.context.deletions.remove(topic);
            self.context.topics.remove(topic);
            self.context.topic_ids.remove(topic);
        }
        // The name may have been taken again before the watch on the topics was handled.
        if !topics.is_empty() {
            self.read_topics(io);
        }
    }
}

/// Number of round trips in which a topic's znodes are deleted.
const ROUNDS: usize = 5;

/// Returns the znodes of a topic, grouped by the round in which they are deleted. Requests that are resent after a lost
/// connection run after the rest of their batch, so a znode never shares a round with its parent. The deletion marker
/// goes last, so that a new controller can finish the job.
fn znodes_of(topic: Topic, partitions: u16) -> [Vec<Path>; ROUNDS] {
    let parent = format!("{}/partitions", znode::topic_path(topic));
    [
        (0..partitions).map(|partition| znode::partition_state_path(TopicPartition { topic, partition })).collect(),
        (0..partitions).map(|partition| format!("{parent}/{partition}").into()).collect(),
        vec![parent.into(), znode::config_path(Resource::Topic(topic))],
        vec![znode::topic_path(topic)],
        vec![znode::deletion_path(topic)],
    ]
}
