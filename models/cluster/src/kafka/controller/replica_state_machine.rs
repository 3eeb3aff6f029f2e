//! `ZkReplicaStateMachine`: sends partition states to replicas, and removes offline replicas from the ISR.

use faultline_types::id::{BrokerId, TopicPartition};

use super::KafkaController;
use super::context::{ReplicaGroups, ReplicaState};
use super::failover::read_state;
use super::partition_state_machine::{writable_state, write_state};
use super::thread::{Call, Continuation, Failure, Frame, Guard, Io, Results, absorb};
use crate::kafka::protocol::LeaderAndIsr;
use crate::zk::protocol::{OpResult, ZkError};

/// `removeReplicasFromIsr` for one broker, in progress.
#[derive(Clone, Debug, Hash)]
pub(super) struct Removal {
    broker: BrokerId,
    remaining: Vec<TopicPartition>,
    /// Writes in flight in this round.
    writes: Vec<(TopicPartition, LeaderAndIsr)>,
    removed: Vec<TopicPartition>,
    /// Partitions that never had a leader, and so have no ISR.
    never_led: Vec<TopicPartition>,
}

impl KafkaController {
    /// `ReplicaStateMachine.startup`.
    pub(super) fn replica_state_machine_startup(&mut self) {
        let online = self.context.group_replicas(|broker, partition| self.context.is_online(broker, partition));
        let offline = self.context.group_replicas(|broker, partition| !self.context.is_online(broker, partition));
        for (groups, state) in [(&online, ReplicaState::Online), (&offline, ReplicaState::DeletionIneligible)] {
            for (broker, partitions) in groups {
                for partition in partitions {
                    self.put_replica_state(*partition, *broker, state);
                }
            }
        }
        self.thread.push([
            Frame::Call(Call::Replicas { groups: online, target: ReplicaState::Online }),
            Frame::Call(Call::Replicas { groups: offline, target: ReplicaState::Offline }),
        ]);
    }

    /// `handleStateChanges`.
    pub(super) fn change_replicas(&mut self, io: &mut Io<'_, '_>, groups: ReplicaGroups, target: ReplicaState) {
        // `newBatch` throws IllegalStateException, which is logged; see `Defect::PoisonedRequestBatch`.
        if groups.is_empty() || !self.replica_batch.is_empty() {
            return;
        }
        if target == ReplicaState::Offline {
            self.thread.push([Frame::Call(Call::FlushReplicaBatch), Frame::Guard(Guard::StateMachine)]);
            for (broker, partitions) in groups.into_iter().rev() {
                self.thread.call(Call::RemoveFromIsr { broker, partitions });
            }
            return;
        }
        for (broker, partitions) in groups {
            for partition in partitions {
                self.change_replica(broker, partition, target);
            }
        }
        self.flush_replica_batch(io);
    }

    fn change_replica(&mut self, broker: BrokerId, partition: TopicPartition, target: ReplicaState) {
        let Some(state) = self.replica_state(partition, broker) else { return };
        let led = self.context.leadership(partition).map(|l| l.state.leader);
        match (state, target) {
            (ReplicaState::NonExistent, ReplicaState::New) => {
                if led == Some(Some(broker)) {
                    return;
                }
                self.replica_batch.add_leader_and_isr(&self.context, [broker], partition, true);
            }
            (ReplicaState::New, ReplicaState::Online) => {}
            (ReplicaState::Online | ReplicaState::Offline | ReplicaState::DeletionIneligible, ReplicaState::Online) => {
                self.replica_batch.add_leader_and_isr(&self.context, [broker], partition, false);
            }
            // An invalid transition is logged and skipped.
            _ => return,
        }
        self.put_replica_state(partition, broker, target);
    }

    pub(super) fn flush_replica_batch(&mut self, io: &mut Io<'_, '_>) {
        self.replica_batch.flush(io.ctx, self.broker, &self.context, &mut self.channels);
    }

    /// Moves one broker's replicas to OfflineReplica. StopReplica is added to the batch before the fenced write, which
    /// is the cause of `Defect::PoisonedRequestBatch`.
    pub(super) fn remove_from_isr(&mut self, broker: BrokerId, partitions: Vec<TopicPartition>) {
        let valid: Vec<TopicPartition> = partitions
            .into_iter()
            .filter(|p| self.replica_state(*p, broker).is_some_and(|state| state != ReplicaState::NonExistent))
            .collect();
        for partition in &valid {
            self.replica_batch.add_stop_replica(&self.context, broker, *partition);
        }
        let (remaining, never_led) = valid.into_iter().partition(|p| self.context.leadership(*p).is_some());
        let removal = Removal { broker, remaining, writes: Vec::new(), removed: Vec::new(), never_led };
        self.thread.call(Call::RemovalRound(removal));
    }

    /// Takes brokers that are no longer replicas of a partition out of its ISR.
    pub(super) fn remove_former_replicas(&mut self, partition: TopicPartition, former: &[BrokerId]) {
        self.context.retired.clear();
        if self.context.leadership(partition).is_none() {
            return;
        }
        self.thread.push([Frame::Call(Call::FlushReplicaBatch), Frame::Guard(Guard::StateMachine)]);
        for broker in former.iter().rev().copied() {
            let (writes, removed, never_led) = Default::default();
            let removal = Removal { broker, remaining: vec![partition], writes, removed, never_led };
            self.thread.call(Call::RemovalRound(removal));
        }
    }

    /// Runs one round of `doRemoveReplicasFromIsr`. Rounds repeat until no write has a version conflict.
    pub(super) fn removal_round(&mut self, io: &mut Io<'_, '_>, mut removal: Removal) {
        if removal.remaining.is_empty() {
            return self.finish_removal(&mut removal);
        }
        let reads = removal.remaining.iter().map(|p| read_state(*p)).collect();
        self.ask(io, reads, Continuation::RemovalStates(removal));
    }

    pub(super) fn on_removal_states(
        &mut self,
        io: &mut Io<'_, '_>,
        mut removal: Removal,
        outcome: Result<Results, Failure>,
    ) -> Result<(), Failure> {
        let results = absorb(outcome, removal.remaining.len())?;
        let epoch = self.context.epoch;
        for (partition, result) in std::mem::take(&mut removal.remaining).into_iter().zip(&results) {
            // The state is unreadable or was written by a newer controller. Kafka logs the error, and the replica keeps
            // its state.
            let Some(state) = writable_state(result, epoch) else { continue };
            if state.isr.contains(&removal.broker) {
                removal.writes.push((partition, without(&state, removal.broker)));
            } else {
                self.context.put_leadership(partition, state, epoch);
                removal.removed.push(partition);
            }
        }
        let ops = removal.writes.iter().map(|(partition, state)| write_state(*partition, state, epoch)).collect();
        self.submit_fenced(io, ops, Continuation::RemovalWrites(removal));
        Ok(())
    }

    pub(super) fn on_removal_writes(
        &mut self,
        mut removal: Removal,
        outcome: Result<Results, Failure>,
    ) -> Result<(), Failure> {
        let results = absorb(outcome, removal.writes.len())?;
        for ((partition, mut state), result) in std::mem::take(&mut removal.writes).into_iter().zip(results) {
            match result {
                Ok(OpResult::Stat(stat)) => {
                    state.partition_epoch = stat.version;
                    self.context.put_leadership(partition, state, self.context.epoch);
                    removal.removed.push(partition);
                }
                Err(ZkError::BadVersion) => removal.remaining.push(partition),
                _ => {}
            }
        }
        self.thread.call(Call::RemovalRound(removal));
        Ok(())
    }

    fn finish_removal(&mut self, removal: &mut Removal) {
        let broker = removal.broker;
        removal.removed.sort_unstable();
        for partition in &removal.removed {
            let Some(info) = self.context.partition(*partition) else { continue };
            let others: Vec<BrokerId> = info.replicas.iter().copied().filter(|id| *id != broker).collect();
            if others.len() == info.replicas.len() {
                self.context.retired.push(broker);
            }
            self.replica_batch.add_leader_and_isr(&self.context, others, *partition, false);
            self.put_replica_state(*partition, broker, ReplicaState::Offline);
        }
        for partition in &removal.never_led {
            let all_brokers: Vec<BrokerId> = self.context.live_brokers.keys().copied().collect();
            self.replica_batch.add_update_metadata(&self.context, all_brokers, [*partition]);
            self.put_replica_state(*partition, broker, ReplicaState::Offline);
        }
    }

    fn replica_state(&self, partition: TopicPartition, broker: BrokerId) -> Option<ReplicaState> {
        let info = self.context.partition(partition)?;
        let at = info.replicas.iter().position(|id| *id == broker)?;
        Some(info.replica_states[at])
    }

    fn put_replica_state(&mut self, partition: TopicPartition, broker: BrokerId, state: ReplicaState) {
        if let Some(info) = self.context.partition_mut(partition)
            && let Some(at) = info.replicas.iter().position(|id| *id == broker)
        {
            info.replica_states[at] = state;
        }
    }
}

/// Returns the partition state without the broker `dead`. If that broker was the leader, the partition becomes
/// leaderless. The last ISR member is never removed. The leader epoch increases even if the leader stays.
fn without(state: &LeaderAndIsr, dead: BrokerId) -> LeaderAndIsr {
    let isr = if state.isr.len() == 1 {
        std::sync::Arc::clone(&state.isr)
    } else {
        state.isr.iter().copied().filter(|id| *id != dead).collect()
    };
    LeaderAndIsr {
        leader: state.leader.filter(|id| *id != dead),
        leader_epoch: state.leader_epoch + 1,
        isr,
        ..state.clone()
    }
}
