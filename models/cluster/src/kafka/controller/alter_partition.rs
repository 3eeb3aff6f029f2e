//! `processAlterPartition` (KIP-497): the controller validates a leader's ISR change against its cache and writes it.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, TopicPartition};

use super::KafkaController;
use super::failover::read_state;
use super::partition_state_machine::write_state;
use super::thread::{Continuation, Failure, Frame, Guard, Io, Results, absorb};
use crate::kafka::protocol::{
    AlterPartitionItem, AlterPartitionRequest, AlterPartitionResponse, ErrorCode, LeaderAndIsr, Origin, Response,
};
use crate::zk::protocol::{OpResult, ZkError};

/// A request in progress.
#[derive(Clone, Debug, Hash)]
pub(super) struct Alteration {
    origin: Origin,
    answers: ChunkedMap<TopicPartition, Result<LeaderAndIsr, ErrorCode>>,
    writes: Vec<(TopicPartition, LeaderAndIsr)>,
    /// Partitions whose state is reread from ZooKeeper after the writes.
    written: Vec<TopicPartition>,
    /// Writes that hit a version conflict, with another writer or with their own first attempt.
    conflicted: Vec<(TopicPartition, LeaderAndIsr)>,
}

impl KafkaController {
    /// `tryProcessAlterPartition` up to the writes.
    pub(super) fn alter_partition(&mut self, io: &mut Io<'_, '_>, origin: Origin, request: &AlterPartitionRequest) {
        let refusal = if !self.passes_active_check() {
            Some(ErrorCode::NotController)
        } else if self.context.live_brokers.get(&request.broker) != Some(&request.broker_epoch) {
            Some(ErrorCode::StaleBrokerEpoch)
        } else {
            None
        };
        if let Some(error) = refusal {
            let response = AlterPartitionResponse { error, partitions: Vec::new() };
            return self.answer(io, origin, Response::AlterPartition(response));
        }
        let mut alteration = Alteration {
            origin,
            answers: ChunkedMap::new(),
            writes: Vec::new(),
            written: Vec::new(),
            conflicted: Vec::new(),
        };
        for item in &request.partitions {
            match self.validate_change(request.broker, item) {
                Validation::Write(state) => alteration.writes.push((item.partition, state)),
                Validation::Answer(answer) => {
                    alteration.answers.insert(item.partition, answer);
                }
            }
        }
        let epoch = self.context.epoch;
        let ops = alteration.writes.iter().map(|(partition, state)| write_state(*partition, state, epoch)).collect();
        // Kafka catches every exception here, including a failed epoch check, so a zombie controller does not resign on
        // AlterPartition.
        self.thread.push([Frame::Guard(Guard::AlterPartition(origin))]);
        self.submit_fenced(io, ops, Continuation::AlterWrites(alteration));
    }

    fn validate_change(&self, leader: BrokerId, item: &AlterPartitionItem) -> Validation {
        let refuse = |error| Validation::Answer(Err(error));
        let Some(leadership) = self.context.leadership(item.partition) else {
            return refuse(ErrorCode::UnknownTopicOrPartition);
        };
        if self.context.topic_id(item.partition.topic) != item.topic_id {
            return refuse(ErrorCode::UnknownTopicId);
        }
        let current = &leadership.state;
        let requested = LeaderAndIsr {
            leader: Some(leader),
            leader_epoch: item.leader_epoch,
            isr: item.new_isr.clone(),
            partition_epoch: item.partition_epoch,
            recovering: item.recovering,
        };
        if requested.partition_epoch > current.partition_epoch || requested.leader_epoch > current.leader_epoch {
            // The leader has seen a newer controller than this one.
            return refuse(ErrorCode::NotController);
        }
        if requested.leader_epoch < current.leader_epoch {
            return refuse(ErrorCode::FencedLeaderEpoch);
        }
        if requested == (LeaderAndIsr { partition_epoch: requested.partition_epoch, ..current.clone() }) {
            // `equalsAllowStalePartitionEpoch`: a retry of a change that was already applied.
            return Validation::Answer(Ok(current.clone()));
        }
        if requested.partition_epoch < current.partition_epoch {
            return refuse(ErrorCode::InvalidUpdateVersion);
        }
        if requested.recovering && (requested.isr.len() > 1 || !current.recovering) {
            return refuse(ErrorCode::InvalidRequest);
        }
        if requested.isr.iter().any(|broker| !self.context.is_live(*broker)) {
            return refuse(ErrorCode::IneligibleReplica);
        }
        Validation::Write(requested)
    }

    pub(super) fn on_alter_writes(
        &mut self,
        io: &mut Io<'_, '_>,
        mut alteration: Alteration,
        outcome: Result<Results, Failure>,
    ) -> Result<(), Failure> {
        let results = absorb(outcome, alteration.writes.len())?;
        for ((partition, mut state), result) in std::mem::take(&mut alteration.writes).into_iter().zip(results) {
            let answer = match result {
                Ok(OpResult::Stat(stat)) => {
                    state.partition_epoch = stat.version;
                    alteration.written.push(partition);
                    Ok(state)
                }
                Err(ZkError::BadVersion) if !self.defects.has(Defect::OwnWriteTakenForConflict) => {
                    alteration.written.push(partition);
                    alteration.conflicted.push((partition, state));
                    continue;
                }
                Err(ZkError::BadVersion) => Err(ErrorCode::InvalidUpdateVersion),
                // `Errors.forException` has no mapping for KeeperException.
                _ => Err(ErrorCode::UnknownServerError),
            };
            alteration.answers.insert(partition, answer);
        }
        let reads = alteration.written.iter().map(|p| read_state(*p)).collect();
        self.ask(io, reads, Continuation::AlterRefresh(alteration));
        Ok(())
    }

    /// Refreshes the cache from ZooKeeper, sends UpdateMetadata to all brokers, and responds to the leader.
    /// LeaderAndIsr is not sent.
    pub(super) fn on_alter_refresh(
        &mut self,
        io: &mut Io<'_, '_>,
        mut alteration: Alteration,
        results: &Results,
    ) -> Result<(), Failure> {
        self.load_states(&alteration.written, results)?;
        for (partition, requested) in std::mem::take(&mut alteration.conflicted) {
            // The first response was lost with the connection, and the retry conflicted with the first write.
            let stored = self.context.leadership(partition).map(|leadership| leadership.state.clone());
            let own = stored
                .filter(|stored| LeaderAndIsr { partition_epoch: stored.partition_epoch, ..requested } == *stored);
            alteration.answers.insert(partition, own.ok_or(ErrorCode::InvalidUpdateVersion));
        }
        let all_brokers = self.context.live_brokers.keys().copied().collect();
        self.send_update_metadata(io, all_brokers, alteration.answers.keys().copied().collect());
        self.advance_reassignments(false, |partition| alteration.written.contains(&partition));
        let response =
            AlterPartitionResponse { error: ErrorCode::None, partitions: alteration.answers.into_iter().collect() };
        self.answer(io, alteration.origin, Response::AlterPartition(response));
        Ok(())
    }

    pub(super) fn answer_alter_partition_failed(&mut self, io: &mut Io<'_, '_>, origin: Origin) {
        let response = AlterPartitionResponse { error: ErrorCode::UnknownServerError, partitions: Vec::new() };
        self.answer(io, origin, Response::AlterPartition(response));
    }
}

enum Validation {
    Write(LeaderAndIsr),
    Answer(Result<LeaderAndIsr, ErrorCode>),
}
