//! Partition reassignment (`onPartitionReassignment`, KIP-455). Each step is a separate write to ZooKeeper, and a new
//! controller resumes from the topic's znode.
//!
//! One step differs from Kafka in order: the leader learns the final replicas after the removed ones have left the
//! stored ISR, not before (KAFKA-9672). A leader that writes the ISR itself can add one of them again in between, so
//! the write that starts the new leader epoch drops them too.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::assignment::{self, Assignment, except};

use super::KafkaController;
use super::admin::all_succeeded;
use super::election::Strategy;
use super::failover::read_state;
use super::partition_state_machine::{writable_state, write_state};
use super::request_batch::RequestBatch;
use super::thread::{Call, Continuation, Failure, Frame, Io, Results};
use crate::kafka::protocol::{ErrorCode, LeaderAndIsr, Origin};
use crate::kafka::znode::TopicZnode;
use crate::zk::protocol::{OpResult, ZkError};

/// A step in the reassignment of one partition.
#[derive(Clone, Debug, Hash)]
pub(super) enum Step {
    /// Stores an assignment in the topic's znode, and then adopts it.
    Store(Assignment),
    /// Completes the reassignment if the ISR allows it. Otherwise announces the assignment, if `announce` is set.
    Advance { announce: bool },
    /// Adopts the target replicas in memory, once one of them leads.
    AdoptTarget,
    /// Takes former replicas out of the ISR, and elects another leader if one of them led.
    Retire(Arc<[BrokerId]>),
    /// Bumps the leader epoch, so that the replicas accept the current assignment
    /// (`updateLeaderEpochAndSendRequest`).
    Announce,
    /// Tells former replicas to delete their logs. An unreachable replica is not told again.
    Delete(Arc<[BrokerId]>),
}

impl KafkaController {
    /// `processApiPartitionReassignment`.
    pub(super) fn reassign(&mut self, origin: Origin, moves: &[(TopicPartition, Option<Arc<[BrokerId]>>)]) {
        let decisions: Vec<_> = moves.iter().map(|(id, target)| (*id, self.plan(*id, target.as_deref()))).collect();
        let results = decisions.iter().map(|(id, plan)| (*id, plan.as_ref().err().copied().unwrap_or(ErrorCode::None)));
        self.thread.call(Call::AnswerAdmin { origin, response: AdminResponse::Partitions(results.collect()) });
        for (id, plan) in decisions.into_iter().rev() {
            if let Ok(assignment) = plan {
                self.run_steps(id, [Step::Store(assignment), Step::Advance { announce: true }]);
            }
        }
    }

    /// `maybeBuildReassignment` and `validateReplicas`. A cancellation is a reassignment to the original replicas.
    fn plan(&self, id: TopicPartition, target: Option<&[BrokerId]>) -> Result<Assignment, ErrorCode> {
        let current = self.context.assignment(id).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let original = current.original();
        let planned = match target {
            None if !current.is_moving() => return Err(ErrorCode::NoReassignmentInProgress),
            // `maybeTriggerPartitionReassignment` refuses a cancellation too.
            _ if self.context.deletions.contains_key(&id.topic) => return Err(ErrorCode::UnknownTopicOrPartition),
            None => Assignment::settled(original),
            Some(target) if assignment::is_valid(target) => Assignment::moving(&original, target),
            Some(_) => return Err(ErrorCode::InvalidReplicaAssignment),
        };
        let has_dead_target = planned.adding.iter().any(|broker| !self.context.is_live(*broker));
        let loses_isr = self.state(id).is_some_and(|state| except(&state.isr, &planned.replicas) == state.isr);
        if has_dead_target || loses_isr && !self.defects.has(Defect::CancelDeletesInSync) {
            return Err(ErrorCode::InvalidReplicaAssignment);
        }
        Ok(planned)
    }

    fn state(&self, id: TopicPartition) -> Option<&LeaderAndIsr> {
        self.context.leadership(id).map(|leadership| &leadership.state)
    }

    /// Queues a check for completion of the reassignments that `wanted` selects (`maybeCompleteReassignment`).
    pub(super) fn advance_reassignments(&mut self, announce: bool, wanted: impl Fn(TopicPartition) -> bool) {
        let moving: Vec<_> = self.context.reassignments.keys().copied().filter(|id| wanted(*id)).collect();
        moving.into_iter().rev().for_each(|id| self.run_steps(id, [Step::Advance { announce }]));
    }

    /// Resumes reassignments after a failover. The previous controller may also have stored a cancellation without
    /// taking the dropped replicas out of the ISR.
    pub(super) fn resume_reassignments(&mut self) {
        self.advance_reassignments(true, |_| true);
        let former = |(id, info): (&TopicPartition, &super::context::PartitionInfo)| {
            let former = except(&info.leadership.as_ref()?.state.isr, &info.replicas);
            (!former.is_empty()).then_some((*id, former))
        };
        for (id, former) in self.context.partitions().iter().filter_map(former).collect::<Vec<_>>() {
            self.run_steps(id, [Step::Retire(Arc::clone(&former)), Step::Announce, Step::Delete(former)]);
        }
    }

    fn run_steps<const N: usize>(&mut self, partition: TopicPartition, steps: [Step; N]) {
        self.thread.push(steps.map(|step| Frame::Call(Call::Reassignment { partition, step })));
    }

    pub(super) fn reassignment_step(&mut self, io: &mut Io<'_, '_>, id: TopicPartition, step: Step) {
        let Some(current) = self.context.assignment(id) else { return };
        match step {
            Step::Store(assignment) => {
                let mut assignments = self.context.assignments(id.topic);
                assignments[usize::from(id.partition)] = assignment.clone();
                let write = self.write_assignments(id.topic, assignments);
                self.submit_fenced(io, vec![write], Continuation::AssignmentStored { partition: id, assignment });
            }
            Step::Advance { announce } => {
                let target = current.target();
                // `isReassignmentComplete`.
                let needed = self.config.preset.synchronous(id.topic, &target);
                let in_sync = self.state(id).filter(|state| needed.iter().all(|broker| state.isr.contains(broker)));
                match in_sync.filter(|_| current.is_moving()).map(|state| state.leader) {
                    Some(leader) => {
                        self.run_steps(id, [Step::AdoptTarget]);
                        if !leader.is_some_and(|leader| target.contains(&leader)) {
                            self.partitions_online(&[id], Strategy::Reassign);
                        }
                    }
                    None if announce => self.run_steps(id, [Step::Announce]),
                    None => {}
                }
            }
            Step::AdoptTarget => {
                let target = current.target();
                let removed = Arc::clone(&current.removing);
                if self.state(id).and_then(|state| state.leader).is_some_and(|leader| target.contains(&leader)) {
                    self.context.assign(id, Assignment::settled(Arc::clone(&target)));
                    let store = Step::Store(Assignment::settled(target));
                    self.run_steps(
                        id,
                        [Step::Retire(Arc::clone(&removed)), Step::Announce, Step::Delete(removed), store],
                    );
                }
            }
            Step::Retire(former) => {
                if self.state(id).and_then(|state| state.leader).is_some_and(|leader| former.contains(&leader)) {
                    self.partitions_offline(&[id]);
                    self.thread.call(Call::PartitionsOnline { partitions: vec![id], strategy: Strategy::Offline });
                }
                self.remove_former_replicas(id, &former);
            }
            Step::Announce if self.state(id).is_some() => {
                self.ask(io, vec![read_state(id)], Continuation::EpochBumpRead(id));
            }
            Step::Announce => {}
            Step::Delete(former) => {
                let mut batch = RequestBatch::default();
                for broker in former.iter().filter(|broker| self.has_left_isr(id, **broker)) {
                    batch.add_deletion(*broker, id, self.state(id).map(|state| state.leader_epoch));
                }
                batch.flush(io.ctx, self.broker, &self.context, &mut self.channels);
            }
        }
    }

    /// Returns whether the removal of a former replica from the ISR was stored. The last member never leaves.
    fn has_left_isr(&self, id: TopicPartition, broker: BrokerId) -> bool {
        match self.state(id).filter(|state| state.isr.contains(&broker)) {
            None => true,
            Some(state) if state.isr.len() == 1 => self.defects.has(Defect::CancelDeletesInSync),
            // A leader that writes the ISR itself may have added the broker since.
            Some(_) => self.context.retired.contains(&broker),
        }
    }

    /// `updateCurrentReassignment`: added replicas that the new assignment does not need are deleted at once, before
    /// [`Step::Advance`] starts a new leader epoch.
    pub(super) fn on_assignment_stored(
        &mut self,
        id: TopicPartition,
        assignment: Assignment,
        results: &Results,
    ) -> Result<(), Failure> {
        all_succeeded(results)?;
        let Some(before) = self.context.assignment(id) else { return Ok(()) };
        let unneeded = except(&before.replicas, &assignment.replicas);
        self.context.assign(id, assignment);
        if self.context.deletions.contains_key(&id.topic) {
            self.thread.call(Call::ResumeDeletions);
        }
        if !unneeded.is_empty() {
            self.run_steps(id, [Step::Retire(Arc::clone(&unneeded)), Step::Delete(unneeded)]);
        }
        Ok(())
    }

    pub(super) fn on_epoch_bump_read(
        &mut self,
        io: &mut Io<'_, '_>,
        id: TopicPartition,
        results: &Results,
    ) -> Result<(), Failure> {
        let state = results.first().and_then(|result| writable_state(result, self.context.epoch));
        let state = state.ok_or(Failure::Other)?;
        let state = LeaderAndIsr { leader_epoch: state.leader_epoch + 1, isr: self.assigned_isr(id, &state), ..state };
        let write = write_state(id, &state, self.context.epoch);
        self.submit_fenced(io, vec![write], Continuation::EpochBumpWritten { partition: id, state });
        Ok(())
    }

    /// Returns the ISR without former replicas. The leader and the last members stay.
    fn assigned_isr(&self, id: TopicPartition, state: &LeaderAndIsr) -> Arc<[BrokerId]> {
        let replicas = self.context.partition(id).map_or(&state.isr, |info| &info.replicas);
        let stays = |broker: &BrokerId| replicas.contains(broker) || state.leader == Some(*broker);
        let isr: Arc<[BrokerId]> = state.isr.iter().copied().filter(stays).collect();
        if isr.is_empty() { Arc::clone(&state.isr) } else { isr }
    }

    pub(super) fn on_epoch_bump_written(
        &mut self,
        io: &mut Io<'_, '_>,
        id: TopicPartition,
        state: LeaderAndIsr,
        results: &Results,
    ) -> Result<(), Failure> {
        match results.first() {
            Some(Ok(OpResult::Stat(stat))) => {
                let state = LeaderAndIsr { partition_epoch: stat.version, ..state };
                self.context.put_leadership(id, state, self.context.epoch);
                let replicas = self.context.partition(id).map(|info| info.replicas.to_vec()).unwrap_or_default();
                let mut batch = RequestBatch::default();
                batch.add_leader_and_isr(&self.context, replicas, id, false);
                batch.flush(io.ctx, self.broker, &self.context, &mut self.channels);
            }
            Some(Err(ZkError::BadVersion)) => self.run_steps(id, [Step::Announce]),
            _ => return Err(Failure::Other),
        }
        Ok(())
    }

    /// Returns the content of a topic's znode. With KAFKA-12835, a controller whose inter-broker protocol has no topic
    /// ids drops the id.
    pub(super) fn topic_znode(&self, topic: Topic, assignments: Vec<Assignment>) -> TopicZnode {
        if self.defects.has(Defect::TopicIdLost) && !self.uses_topic_ids() {
            return TopicZnode { version: TopicZnode::WITHOUT_ID, ..TopicZnode::new(TopicId::FIRST, assignments) };
        }
        TopicZnode::new(self.context.topic_id(topic), assignments)
    }

    /// Returns whether this controller's inter-broker protocol has topic ids (KIP-516).
    pub(super) fn uses_topic_ids(&self) -> bool {
        self.config.rules(self.defects).0.has_topic_ids()
    }

    /// `processTopicIds`: gives each topic without an id a new one, and stores it.
    pub(super) fn assign_topic_ids(&mut self, io: &mut Io<'_, '_>) {
        let topics = std::mem::take(&mut self.context.without_id);
        if !self.uses_topic_ids() {
            return;
        }
        for topic in &topics {
            self.context.topic_ids.insert(*topic, TopicId::random(io.ctx.random));
        }
        let writes = topics.iter().map(|topic| self.write_assignments(*topic, self.context.assignments(*topic)));
        self.submit_fenced(io, writes.collect(), Continuation::Ignore);
    }
}
