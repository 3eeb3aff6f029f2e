//! Dispatch of events, stack calls and ZooKeeper responses to their handlers.

use super::KafkaController;
use super::broker_changes::BrokersFor;
use super::thread::{Call, Continuation, Event, Failure, Frame, Io, Results};
use crate::kafka::protocol::ErrorCode;
use crate::kafka::znode;
use crate::zk::protocol::Op;

impl KafkaController {
    /// `KafkaController.process`.
    pub(super) fn begin(&mut self, io: &mut Io<'_, '_>, event: Event) -> Result<(), Failure> {
        match event {
            Event::Startup => {
                let arm = Op::Exists { path: znode::CONTROLLER.into(), watch: true };
                self.ask(io, vec![arm], Continuation::StartupWatchArmed);
            }
            Event::ControllerChange => self.follow_controller_change(),
            Event::Reelect => self.thread.push([Frame::Call(Call::MaybeResign), Frame::Call(Call::Elect)]),
            Event::RegisterBrokerAndReelect => self.register(io),
            // `ControllerEpochListener`, only with `Defect::ZombieAdoptsNewEpoch`.
            Event::ControllerEpochChange => {
                if self.is_running_and_active() {
                    self.read_new_epoch(io);
                }
            }
            Event::Expire => {
                self.thread.expire_pending = false;
                self.set_active_controller(io, None);
                self.resign(io);
            }
            Event::AlterPartition { origin, request } => self.alter_partition(io, origin, &request),
            Event::AllocateProducerIds { origin, broker, broker_epoch } => {
                self.allocate_producer_ids(io, origin, broker, broker_epoch);
            }
            Event::ControlledShutdown { origin, broker, broker_epoch } => {
                self.controlled_shutdown(io, origin, broker, broker_epoch);
            }
            Event::Admin { origin, request, placement } => self.admin(io, origin, &request, &placement),
            // Everything below is for the active controller only.
            _ if !self.passes_active_check() => {}
            Event::BrokerChange => self.read_brokers(io, BrokersFor::Change),
            Event::TopicChange => self.read_topics(io),
            Event::ReplicasDeleted { broker, partitions } => self.on_replicas_deleted(io, broker, &partitions),
            Event::UncleanElectionEnabled => self.trigger_online_partitions(),
            Event::IsrChangeNotification => self.read_isr_changes(io),
            Event::LogDirEventNotification => self.read_log_dir_events(io),
            Event::LeaderAndIsrResponse { broker, error, partitions } => {
                if error == ErrorCode::None {
                    self.leader_and_isr_answered(broker, &partitions);
                }
            }
            Event::AutoPreferredReplicaLeaderElection => self.rebalance(),
        }
        Ok(())
    }

    pub(super) fn call(&mut self, io: &mut Io<'_, '_>, call: Call) -> Result<(), Failure> {
        match call {
            Call::MaybeResign => self.maybe_resign(io),
            Call::Elect => self.elect(io),
            Call::ElectIfVacant => self.elect_if_vacant(),
            Call::FollowEpoch => self.read_new_epoch(io),
            Call::RemoveInertController => self.remove_inert_controller(io),
            Call::TriggerControllerMove => self.trigger_controller_move(io),
            Call::Failover(step) => self.request_failover_step(io, step),
            Call::ReplicaStateMachineStartup => self.replica_state_machine_startup(),
            Call::PartitionStateMachineStartup => self.partition_state_machine_startup(),
            Call::BrokerStartup(brokers) => self.broker_startup(io, brokers),
            Call::BrokerFailure(brokers) => self.broker_failure(&brokers),
            Call::ReplicasBecomeOffline(groups) => self.replicas_become_offline(groups),
            Call::UpdateMetadataUnlessElected => self.update_metadata_unless_elected(io),
            Call::TriggerOnlinePartitions => self.trigger_online_partitions(),
            Call::PartitionsOnline { partitions, strategy } => self.partitions_online(&partitions, strategy),
            Call::Initialize(partitions) => self.initialize_partitions(io, &partitions),
            Call::ElectLeaders { partitions, strategy } => self.elect_leaders(io, partitions, strategy),
            Call::FlushPartitionBatch => self.flush_partition_batch(io),
            Call::Replicas { groups, target } => self.change_replicas(io, groups, target),
            Call::RemoveFromIsr { broker, partitions } => self.remove_from_isr(broker, partitions),
            Call::RemovalRound(removal) => self.removal_round(io, removal),
            Call::FlushReplicaBatch => self.flush_replica_batch(io),
            Call::Rebalance { broker, partitions } => self.rebalance_broker(broker, &partitions),
            Call::ScheduleRebalance => self.schedule_rebalance(io, self.rebalance_interval()),
            Call::DeleteIsrChanges(names) => self.delete_isr_changes(io, &names),
            Call::ReadProducerIdBlock { origin, broker } => self.read_producer_id_block(io, origin, broker),
            Call::StopFollowing { broker, partitions } => self.stop_following(io, broker, partitions),
            Call::AnswerControlledShutdown { origin, broker } => {
                self.respond_to_controlled_shutdown(io, origin, broker);
            }
            Call::DeleteLogDirEvents(paths) => self.delete_log_dir_events(io, paths),
            Call::AnswerAdmin { origin, response } => self.answer_admin(io, origin, response),
            Call::AnswerElection { origin, election, results } => self.answer_election(io, origin, election, results),
            Call::Reassignment { partition, step } => self.reassignment_step(io, partition, step),
            Call::ResumeReassignments => self.resume_reassignments(),
            Call::ResumeDeletions => self.resume_deletions(io),
            Call::AssignTopicIds => self.assign_topic_ids(io),
        }
        Ok(())
    }

    /// Resumes the event thread at the point where it blocked.
    pub(super) fn resume(
        &mut self,
        io: &mut Io<'_, '_>,
        then: Continuation,
        outcome: Result<Results, Failure>,
    ) -> Result<(), Failure> {
        match then {
            Continuation::StartupWatchArmed => {
                outcome?;
                self.thread.call(Call::Elect);
                Ok(())
            }
            Continuation::Registered => {
                outcome?;
                self.reelect_in_new_session(io);
                Ok(())
            }
            Continuation::Ignore => outcome.map(drop),
            Continuation::ResignWatchArmed { was_active } => self.on_resign_watch_armed(io, was_active, &outcome?),
            Continuation::ResignRead { was_active } => self.on_resign_read(io, was_active, &outcome?),
            Continuation::ElectRead => self.on_elect_read(io, &outcome?),
            Continuation::EpochAdopted => self.on_new_epoch_read(&outcome?),
            Continuation::EpochRead => self.on_epoch_read(io, &outcome?),
            Continuation::EpochCreated => self.on_epoch_created(io, &outcome?),
            Continuation::ElectionDone { epoch } => self.on_election_done(io, epoch, &outcome?),
            Continuation::VerifyController { epoch } => self.on_verify_controller(io, epoch, &outcome?),
            Continuation::VerifyEpoch { epoch } => self.on_verify_epoch(io, epoch, &outcome?),
            Continuation::InertEpochRead => self.on_inert_epoch_read(io, &outcome?),
            Continuation::InertControllerRead { epoch_version } => {
                self.on_inert_controller_read(io, epoch_version, &outcome?)
            }
            Continuation::MoveRead => self.on_move_read(io, &outcome?),
            Continuation::Failover(step) => self.on_failover(io, step, outcome?),
            Continuation::BrokerIds(purpose) => self.on_broker_ids(io, purpose, &outcome?),
            Continuation::Brokers(purpose, ids) => self.on_brokers(io, purpose, &ids, &outcome?),
            Continuation::Topics => self.on_topics(io, &outcome?),
            Continuation::IsrChangeNames => self.on_isr_change_names(io, &outcome?),
            Continuation::IsrChanges => self.on_isr_changes(io, &outcome?),
            Continuation::IsrChangeStates(partitions) => self.on_isr_change_states(io, partitions, &outcome?),
            Continuation::LogDirEvents => self.on_log_dir_events(io, &outcome?),
            Continuation::LogDirEventBrokers(paths) => {
                self.on_log_dir_event_brokers(paths, &outcome?);
                Ok(())
            }
            Continuation::NewTopics(topics) => self.on_new_topics(&topics, &outcome?),
            Continuation::InitTopics(init) => self.on_init_topics(io, init, outcome),
            Continuation::InitPartitions(init) => self.on_init_partitions(io, init, outcome),
            Continuation::InitStates(init) => self.on_init_states(io, init, outcome),
            Continuation::InitFound(partitions) => self.on_init_found(&partitions, outcome),
            Continuation::ElectionStates { partitions, strategy } => {
                self.on_election_states(io, &partitions, strategy, outcome)
            }
            Continuation::ElectionConfigs { valid, topics } => self.on_election_configs(io, valid, &topics, outcome),
            Continuation::ElectionWrites { writes } => self.on_election_writes(writes, outcome),
            Continuation::RemovalStates(removal) => self.on_removal_states(io, removal, outcome),
            Continuation::RemovalWrites(removal) => self.on_removal_writes(removal, outcome),
            Continuation::AlterWrites(alteration) => self.on_alter_writes(io, alteration, outcome),
            Continuation::AlterRefresh(alteration) => self.on_alter_refresh(io, alteration, &outcome?),
            Continuation::PartitionsCreated { origin, topic, assignments } => {
                self.on_partitions_created(origin, topic, assignments, &outcome?)
            }
            Continuation::AssignmentStored { partition, assignment } => {
                self.on_assignment_stored(partition, assignment, &outcome?)
            }
            Continuation::EpochBumpRead(partition) => self.on_epoch_bump_read(io, partition, &outcome?),
            Continuation::EpochBumpWritten { partition, state } => {
                self.on_epoch_bump_written(io, partition, state, &outcome?)
            }
            Continuation::DeletionMarked { origin, topic } => self.on_deletion_marked(origin, topic, &outcome?),
            Continuation::TopicZnodesDeleted { topics, rounds } => {
                self.on_topic_znodes_deleted(io, topics, rounds, &outcome?)
            }
            Continuation::ProducerIdBlockRead { origin, broker } => {
                self.on_producer_id_block_read(io, origin, broker, &outcome?)
            }
            Continuation::ProducerIdBlockWritten { origin, broker, start } => {
                self.on_producer_id_block_written(io, origin, broker, start, &outcome?)
            }
        }
    }
}
