//! `processBrokerChange` and `processTopicChange`: handling of broker start-ups, broker failures and new topics.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, Topic, TopicPartition};

use super::KafkaController;
use super::context::{ReplicaGroups, ReplicaState};
use super::election::Strategy;
use super::failover::{FailoverStep, child_names, read_topic, topics_of};
use super::lifecycle::unexpected;
use super::thread::{Call, Continuation, Failure, Frame, Io, Results};
use crate::kafka::protocol::ErrorCode;
use crate::kafka::znode;
use crate::zk::protocol::{Op, OpResult, ZkError};

/// Reason for reading the registered brokers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum BrokersFor {
    /// `initializeControllerContext`.
    Failover,
    /// `processBrokerChange`.
    Change,
}

impl KafkaController {
    /// Lists the broker znodes, re-arming the watch, and reads each (`getAllBrokerAndEpochsInCluster`). The data
    /// watches of `BrokerModifications` are omitted because endpoints never change in the model.
    pub(super) fn read_brokers(&mut self, io: &mut Io<'_, '_>, purpose: BrokersFor) {
        let list = Op::GetChildren { path: znode::BROKER_IDS.into(), watch: true };
        self.ask(io, vec![list], Continuation::BrokerIds(purpose));
    }

    pub(super) fn on_broker_ids(
        &mut self,
        io: &mut Io<'_, '_>,
        purpose: BrokersFor,
        results: &Results,
    ) -> Result<(), Failure> {
        let mut ids: Vec<BrokerId> =
            child_names(results)?.iter().filter_map(|name| name.parse().ok().map(BrokerId)).collect();
        ids.sort_unstable();
        let reads = ids.iter().map(|id| Op::GetData { path: znode::broker_path(*id), watch: false }).collect();
        self.ask(io, reads, Continuation::Brokers(purpose, ids));
        Ok(())
    }

    pub(super) fn on_brokers(
        &mut self,
        io: &mut Io<'_, '_>,
        purpose: BrokersFor,
        ids: &[BrokerId],
        results: &Results,
    ) -> Result<(), Failure> {
        let mut registered = ChunkedMap::new();
        for (id, result) in ids.iter().zip(results) {
            match result {
                Ok(OpResult::Data { stat, .. }) => {
                    registered.insert(*id, stat.czxid.0.cast_signed());
                }
                // The znode was deleted between the two reads.
                Err(ZkError::NoNode) => {}
                other => return Err(unexpected(Some(other))),
            }
        }
        match purpose {
            BrokersFor::Failover => {
                self.context.live_brokers = registered;
                self.thread.call(Call::Failover(FailoverStep::Topics));
            }
            BrokersFor::Change => self.brokers_changed(io, &registered),
        }
        Ok(())
    }

    fn brokers_changed(&mut self, io: &mut Io<'_, '_>, registered: &ChunkedMap<BrokerId, i64>) {
        let known = &self.context.live_brokers;
        let select = |wanted: &dyn Fn(&BrokerId, i64) -> bool| -> ChunkedMap<BrokerId, i64> {
            registered.iter().filter(|(id, epoch)| wanted(id, **epoch)).map(|(id, epoch)| (*id, *epoch)).collect()
        };
        let new = select(&|id, _| !known.contains_key(id));
        // KIP-380: a higher czxid reveals a broker that restarted between two reads.
        let compared = !self.defects.has(Defect::NoBrokerGeneration);
        let bounced = select(&|id, epoch| compared && known.get(id).is_some_and(|before| epoch > *before));
        let dead: ChunkedSet<BrokerId> = known.keys().copied().filter(|id| !registered.contains_key(id)).collect();

        for broker in new.keys() {
            self.channels.add_broker(*broker);
        }
        for broker in bounced.keys() {
            self.channels.remove_broker(io.ctx, *broker);
            self.channels.add_broker(*broker);
        }
        for broker in &dead {
            self.channels.remove_broker(io.ctx, *broker);
        }
        let mut calls = Vec::new();
        if !new.is_empty() {
            calls.push(Call::BrokerStartup(new));
        }
        if !bounced.is_empty() {
            calls.push(Call::BrokerFailure(bounced.keys().copied().collect()));
            calls.push(Call::BrokerStartup(bounced));
        }
        if !dead.is_empty() {
            calls.push(Call::BrokerFailure(dead));
        }
        for call in calls.into_iter().rev() {
            self.thread.call(call);
        }
    }

    /// `addLiveBrokers`, `onBrokerStartup`.
    pub(super) fn broker_startup(&mut self, io: &mut Io<'_, '_>, brokers: ChunkedMap<BrokerId, i64>) {
        let started: ChunkedSet<BrokerId> = brokers.keys().copied().collect();
        self.context.live_brokers.extend(brokers);
        for broker in &started {
            self.context.offline_dirs.remove(broker);
        }
        let others: Vec<BrokerId> =
            self.context.live_brokers.keys().copied().filter(|id| !started.contains(id)).collect();
        self.send_update_metadata(io, others, Vec::new());
        let led =
            self.context.partitions().iter().filter(|(_, info)| info.leadership.is_some()).map(|(p, _)| *p).collect();
        self.send_update_metadata(io, started.iter().copied().collect(), led);
        let groups = self.context.replicas_on(&started);
        self.thread.call(Call::ResumeDeletions);
        self.advance_reassignments(false, |_| true);
        self.thread.push([
            Frame::Call(Call::Replicas { groups, target: ReplicaState::Online }),
            Frame::Call(Call::TriggerOnlinePartitions),
        ]);
    }

    /// `removeLiveBrokers`, `onBrokerFailure`.
    pub(super) fn broker_failure(&mut self, brokers: &ChunkedSet<BrokerId>) {
        for broker in brokers {
            self.context.live_brokers.remove(broker);
            self.context.shutting_down.remove(broker);
            self.context.offline_dirs.remove(broker);
        }
        let groups = self.context.replicas_on(brokers);
        self.thread.call(Call::ReplicasBecomeOffline(groups));
    }

    /// `onReplicasBecomeOffline`: new leaders are elected before the offline replicas are removed from the ISRs.
    pub(super) fn replicas_become_offline(&mut self, groups: ReplicaGroups) {
        let led_by_dead = self.context.with_offline_leader();
        self.partitions_offline(&led_by_dead);
        let has_no_replicas = groups.is_empty();
        if has_no_replicas {
            self.thread.call(Call::UpdateMetadataUnlessElected);
        }
        self.thread.push([
            Frame::Call(Call::TriggerOnlinePartitions),
            Frame::Call(Call::Replicas { groups, target: ReplicaState::Offline }),
        ]);
    }

    /// Announces the failure of a broker without replicas, unless an election has already sent UpdateMetadata.
    pub(super) fn update_metadata_unless_elected(&mut self, io: &mut Io<'_, '_>) {
        if !self.elected_some {
            let all_brokers = self.context.live_brokers.keys().copied().collect();
            self.send_update_metadata(io, all_brokers, Vec::new());
        }
    }

    /// `sendUpdateMetadataRequest`. Uses a new batch, since the controller's own is always empty between calls.
    pub(super) fn send_update_metadata(
        &mut self,
        io: &mut Io<'_, '_>,
        brokers: Vec<BrokerId>,
        partitions: Vec<TopicPartition>,
    ) {
        let mut batch = super::request_batch::RequestBatch::default();
        batch.add_update_metadata(&self.context, brokers, partitions);
        batch.flush(io.ctx, self.broker, &self.context, &mut self.channels);
    }

    /// `processLeaderAndIsrResponseReceived`. Responses with a top-level error, including a stale controller epoch, are
    /// only logged and never reach this function.
    pub(super) fn leader_and_isr_answered(&mut self, broker: BrokerId, partitions: &[(TopicPartition, ErrorCode)]) {
        let mut newly_offline = Vec::new();
        for (partition, error) in partitions {
            match error {
                ErrorCode::None => {
                    if let Some(marks) = self.context.offline_dirs.get_mut(&broker) {
                        marks.remove(partition);
                    }
                }
                ErrorCode::KafkaStorageError
                    if self.context.offline_dirs.entry(broker).or_default().insert(*partition) =>
                {
                    newly_offline.push(*partition);
                }
                _ => {}
            }
        }
        if !newly_offline.is_empty() {
            self.thread.call(Call::ReplicasBecomeOffline(ReplicaGroups::from([(broker, newly_offline)])));
        }
    }

    /// Lists the topics and re-arms the watch.
    pub(super) fn read_topics(&mut self, io: &mut Io<'_, '_>) {
        let list = Op::GetChildren { path: znode::TOPICS.into(), watch: true };
        self.ask(io, vec![list], Continuation::Topics);
    }

    /// `processTopicChange`.
    pub(super) fn on_topics(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        let topics = topics_of(&child_names(results)?);
        let now: ChunkedSet<Topic> = topics.iter().copied().collect();
        for gone in self.context.topics.difference(&now).copied().collect::<Vec<_>>() {
            self.context.remove_topic(gone);
        }
        let new: Vec<Topic> = now.difference(&self.context.topics).copied().collect();
        self.context.topics = now;
        let reads = new.iter().map(|topic| read_topic(*topic)).collect();
        self.ask(io, reads, Continuation::NewTopics(new));
        Ok(())
    }

    pub(super) fn on_new_topics(&mut self, topics: &[Topic], results: &Results) -> Result<(), Failure> {
        let partitions = self.load_assignments(topics, results)?;
        self.start_partitions(partitions);
        Ok(())
    }

    /// `onNewPartitionCreation`.
    pub(super) fn start_partitions(&mut self, partitions: Vec<TopicPartition>) {
        let added: ChunkedSet<TopicPartition> = partitions.iter().copied().collect();
        let groups = self.context.group_replicas(|_, partition| added.contains(&partition));
        self.thread.push([
            Frame::Call(Call::Replicas { groups: groups.clone(), target: ReplicaState::New }),
            Frame::Call(Call::PartitionsOnline { partitions, strategy: Strategy::Offline }),
            Frame::Call(Call::Replicas { groups, target: ReplicaState::Online }),
        ]);
    }
}
