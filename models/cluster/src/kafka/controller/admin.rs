//! Operators' requests that the controller serves: listing reassignments, manual elections (KIP-460) and new
//! partitions. [`super::reassignment`] and [`super::deletion`] have the longer procedures.

use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, ElectionType};
use faultline_types::kafka::assignment::Assignment;

use super::KafkaController;
use super::election::Strategy;
use super::thread::{Call, Continuation, Event, Failure, Frame, Guard, Io, Results};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{ErrorCode, Origin, Response};
use crate::kafka::znode;
use crate::zk::protocol::{ANY_VERSION, Op};

impl KafkaController {
    /// Queues an admin request, which is answered on `origin` unless the session expires first. For `CreatePartitions`,
    /// `placement` has the replicas of all partitions up to the new count; those of existing partitions are ignored.
    pub(crate) fn on_admin(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        request: Arc<AdminRequest>,
        placement: Vec<Arc<[BrokerId]>>,
    ) {
        self.put(io, Event::Admin { origin, request, placement });
    }

    /// Adopts the broker's effective configuration. If it or a topic enables unclean elections, leaderless partitions
    /// get an election now (`enableDefaultUncleanLeaderElection`, `enableTopicUncleanLeaderElection`).
    pub(crate) fn on_configs(&mut self, io: &mut Io<'_, '_>, config: Arc<BrokerConfig>, enables_unclean: bool) {
        self.config = config;
        if enables_unclean && self.is_active() {
            self.put(io, Event::UncleanElectionEnabled);
        }
    }

    pub(super) fn admin(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        request: &AdminRequest,
        placement: &[Arc<[BrokerId]>],
    ) {
        if !self.is_running_and_active() {
            return self.answer_admin(io, origin, AdminResponse::Failed(ErrorCode::NotController));
        }
        self.thread.push([Frame::Guard(Guard::Admin(origin))]);
        let accepted = match request {
            AdminRequest::Reassign(moves) => return self.reassign(origin, moves),
            AdminRequest::ElectLeaders { election, partitions } => {
                return self.elect_for(origin, *election, partitions);
            }
            AdminRequest::ListReassignments => {
                let moves = self.context.reassignments.iter().map(|(id, assignment)| (*id, assignment.clone()));
                return self.answer_admin(io, origin, AdminResponse::Reassignments(moves.collect()));
            }
            AdminRequest::DeleteTopic(topic) => self.request_deletion(io, origin, *topic),
            AdminRequest::CreatePartitions { topic, .. } => self.create_partitions(io, origin, *topic, placement),
            _ => Err(ErrorCode::UnsupportedVersion),
        };
        if let Err(error) = accepted {
            self.answer_admin(io, origin, AdminResponse::Failed(error));
        }
    }

    pub(super) fn answer_admin(&mut self, io: &mut Io<'_, '_>, origin: Origin, response: AdminResponse) {
        self.answer(io, origin, Response::Admin(Box::new(response)));
    }

    /// `processReplicaLeaderElection`.
    fn elect_for(&mut self, origin: Origin, election: ElectionType, partitions: &[TopicPartition]) {
        let state = |id: TopicPartition| match self.has_wanted_leader(id, election) {
            None => (id, ErrorCode::UnknownTopicOrPartition),
            Some(true) => (id, ErrorCode::ElectionNotNeeded),
            Some(false) => (id, ErrorCode::None),
        };
        let results: Vec<_> = partitions.iter().copied().map(state).collect();
        let needed = results.iter().filter(|(_, error)| *error == ErrorCode::None).map(|(id, _)| *id).collect();
        let strategy = match election {
            ElectionType::Preferred => Strategy::Preferred,
            ElectionType::Unclean => Strategy::Unclean,
        };
        self.thread.push([
            Frame::Call(Call::PartitionsOnline { partitions: needed, strategy }),
            Frame::Call(Call::AnswerElection { origin, election, results }),
        ]);
    }

    /// Returns whether a partition has the leader that an election aims for; `None` if the partition is unknown.
    fn has_wanted_leader(&self, id: TopicPartition, election: ElectionType) -> Option<bool> {
        let info = self.context.partition(id)?;
        let leader = info.leadership.as_ref().and_then(|leadership| leadership.state.leader);
        Some(match election {
            ElectionType::Preferred => leader.as_ref() == info.replicas.first(),
            ElectionType::Unclean => leader.is_some_and(|leader| self.context.is_live(leader)),
        })
    }

    pub(super) fn answer_election(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        election: ElectionType,
        mut results: Vec<(TopicPartition, ErrorCode)>,
    ) {
        for (id, error) in results.iter_mut().filter(|(_, error)| *error == ErrorCode::None) {
            if self.has_wanted_leader(*id, election) != Some(true) {
                *error = match election {
                    ElectionType::Preferred => ErrorCode::PreferredLeaderNotAvailable,
                    ElectionType::Unclean => ErrorCode::EligibleLeadersNotAvailable,
                };
            }
        }
        self.answer_admin(io, origin, AdminResponse::Partitions(results));
    }

    /// `ZkAdminManager.createPartitions` and `processPartitionModifications`. In Kafka a request handler writes the
    /// znode and a watch notifies the controller; here the controller does both.
    fn create_partitions(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        topic: Topic,
        placement: &[Arc<[BrokerId]>],
    ) -> Result<(), ErrorCode> {
        let mut assignments = self.context.assignments(topic);
        if assignments.is_empty() || self.context.deletions.contains_key(&topic) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        if assignments.iter().any(Assignment::is_moving) {
            return Err(ErrorCode::ReassignmentInProgress);
        }
        let added = placement.get(assignments.len()..).filter(|added| !added.is_empty());
        assignments.extend(added.ok_or(ErrorCode::InvalidPartitions)?.iter().cloned().map(Assignment::settled));
        let write = self.write_assignments(topic, assignments.clone());
        self.submit_fenced(io, vec![write], Continuation::PartitionsCreated { origin, topic, assignments });
        Ok(())
    }

    pub(super) fn on_partitions_created(
        &mut self,
        origin: Origin,
        topic: Topic,
        assignments: Vec<Assignment>,
        results: &Results,
    ) -> Result<(), Failure> {
        all_succeeded(results)?;
        let mut added = Vec::new();
        for (partition, assignment) in (0..).zip(assignments) {
            let id = TopicPartition { topic, partition };
            if self.context.partition(id).is_none() {
                self.context.assign(id, assignment);
                added.push(id);
            }
        }
        self.thread.call(Call::AnswerAdmin { origin, response: AdminResponse::Done });
        self.start_partitions(added);
        Ok(())
    }

    /// Returns the operation that stores a topic's assignments (`setTopicAssignment`).
    pub(super) fn write_assignments(&self, topic: Topic, assignments: Vec<Assignment>) -> Op {
        let content = self.topic_znode(topic, assignments);
        Op::SetData { path: znode::topic_path(topic), data: znode::encode(&content), version: ANY_VERSION }
    }
}

/// Turns the first failed operation into an exception.
pub(super) fn all_succeeded(results: &Results) -> Result<(), Failure> {
    results.iter().find_map(|result| result.as_ref().err()).map_or(Ok(()), |error| Err(Failure::Keeper(*error)))
}
