//! Conditions that an operator's steps have created, or that keep a step from finishing.

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::dynamic_config::Throttle;

use super::{Diagnosis, Reason};
use crate::impact::obstacle::Obstacle;
use crate::impact::sizes::SizeLog;
use crate::impact::state::{Absence, Partition};

impl Diagnosis<'_> {
    /// Returns the effect of a step that leaves a partition without a leader.
    pub(super) fn without_leader(&self, id: TopicPartition) -> Option<Obstacle> {
        let state = self.state;
        if let Some(step) = state.operations.deleted.get(&id.topic) {
            return Some(Obstacle::TopicDeleted { topic: id.topic, step: step.clone() });
        }
        state.partitions.get(&id)?.obstacle.clone().filter(|obstacle| match obstacle {
            // Until one of these replicas is back, the partition would be offline anyway.
            Obstacle::EligibleCleared { replicas, .. } => replicas.iter().any(|replica| self.has_session(*replica)),
            _ => true,
        })
    }

    /// Returns the effect of a step that keeps one of a partition's replicas from serving in its ISR.
    pub(super) fn outside_isr(&self, id: TopicPartition, partition: &Partition) -> Option<Obstacle> {
        let state = self.state;
        let operations = &self.state.operations;
        let obstacle = |replica: &ProcessId| {
            if let Some(step) = operations.removed.get(replica) {
                return Some(Obstacle::BrokerRemoved { partition: id, broker: *replica, step: step.clone() });
            }
            if let Some(work) = SizeLog::work(state, *replica, id) {
                return Some(work.obstacle(state));
            }
            let follower = state.identity(*replica).filter(|_| !partition.isr.contains(replica))?;
            let leader = partition.leader.filter(|leader| state.reaches(*leader, *replica))?;
            let throttle = operations.throttle(id, state.identity(leader)?, follower)?;
            Some(Obstacle::Throttled {
                partition: id,
                follower: *replica,
                throttle,
                demand: self.throttled_demand(leader),
            })
        };
        partition.replicas.iter().find_map(obstacle).or_else(|| self.duplicate(partition))
    }

    /// Returns the bytes per second that a leader must replicate for its moving partitions, at the scenario's load.
    fn throttled_demand(&self, leader: ProcessId) -> u64 {
        let state = self.state;
        let workload = &state.scenario.workload;
        if state.scenario.has_real_clients() {
            return 0;
        }

        let mut followers = 0;
        for id in state.workload_partitions() {
            let is_moving = state.operations.metadata.assignment(id).is_some_and(|it| it.is_moving());
            if let Some(known) = state.partitions.get(&id).filter(|known| is_moving && known.leader == Some(leader)) {
                followers += known.replicas.len().saturating_sub(1) as u64;
            }
        }
        let written = u64::from(workload.records_per_second) * u64::from(workload.record_size);
        written * followers / u64::from(workload.partition_count().max(1))
    }

    /// Returns a second process that has taken the address of one of a partition's running replicas.
    pub(super) fn duplicate(&self, partition: &Partition) -> Option<Obstacle> {
        self.state.operations.successors.iter().find_map(|(id, (second, step))| {
            let broker =
                self.state.broker(*id).filter(|it| partition.replicas.contains(it) && self.has_session(*it))?;
            Some(Obstacle::DuplicateBroker { broker, second: *second, step: step.clone() })
        })
    }

    /// Explains a reassignment that both adds and removes one broker.
    pub(super) fn endless_reassignment(&self, id: TopicPartition) -> Option<Reason> {
        let moving = self.state.operations.metadata.assignment(id)?;
        let broker = *moving.adding.iter().find(|broker| moving.removing.contains(broker))?;
        Some(Reason::Operation(Obstacle::EndlessReassignment { partition: id, broker }))
    }

    /// Returns the reason why a partition has no leader or an incomplete ISR, if it is known.
    pub(in crate::impact) fn missing_replica(&self, id: TopicPartition) -> Option<Reason> {
        let state = self.state;
        let partition = state.partitions.get(&id)?;
        if let Some(reason) = self.endless_reassignment(id) {
            return Some(reason);
        }

        let is_serving = |replica: &ProcessId| partition.isr.contains(replica) && state.is_running(*replica);
        let is_complete = partition.replicas.iter().all(is_serving);
        let obstacle = self.without_leader(id).or_else(|| self.outside_isr(id, partition).filter(|_| !is_complete));
        let uninformed =
            || Some(self.uninformed(self.wait(partition.leader?, id, state.now).filter(|_| !is_complete)?)?.reason);
        obstacle.map(Reason::Operation).or_else(uninformed).or_else(|| {
            let leader = partition.leader.filter(|leader| self.has_session(*leader));
            let is_away = |replica: &ProcessId| {
                !self.has_session(*replica) || leader.is_some_and(|leader| !state.reaches(leader, *replica))
            };
            let replica = partition.replicas.iter().copied().find(is_away)?;
            Some(Reason::ReplicaAway { partition: id, replica, absence: state.absent.get(&replica).cloned() })
        })
    }

    /// Returns the reason why some partition has no leader or an incomplete ISR. Reassignments come first.
    pub(in crate::impact) fn replication(&self) -> Option<Reason> {
        let metadata = &self.state.operations.metadata;
        let (moving, settled): (Vec<_>, Vec<_>) =
            self.state.operated_partitions().partition(|id| metadata.assignment(*id).is_some_and(|it| it.is_moving()));
        moving.into_iter().chain(settled).find_map(|id| self.missing_replica(id))
    }

    /// Returns the reason why a replacement process cannot register, if the broker's old process is the reason.
    pub(in crate::impact) fn duplicate_broker(&self) -> Option<Reason> {
        self.state.partitions.values().find_map(|partition| self.duplicate(partition)).map(Reason::Operation)
    }

    /// Returns the reason why the operator's admin client cannot change the cluster, if there is one.
    pub(in crate::impact) fn admin(&self) -> Option<Reason> {
        let state = self.state;
        let admin = self.state.deployment.admin()?;
        if let Some(absence) = state.absent.get(&admin) {
            return Some(Reason::ConsumerDown { consumer: admin, absence: absence.clone(), group: None });
        }
        let reachable: Vec<ProcessId> = state.started_brokers().filter(|it| state.reaches(admin, *it)).collect();
        if reachable.is_empty() {
            return Some(Reason::ClientIsolated { client: admin });
        }
        let is_cut_off = !reachable.iter().any(|broker| self.has_session(*broker));
        self.no_quorum().map(|chain| chain.reason).or(is_cut_off.then_some(Reason::MinoritySide { producer: admin }))
    }

    /// Returns a replica that a step has stopped temporarily.
    pub(super) fn stopped(&self, partition: &Partition) -> Option<(ProcessId, Absence)> {
        let mut absences = partition.replicas.iter().filter_map(|it| Some((*it, self.state.absent.get(it)?.clone())));
        absences.find(|(_, absence)| matches!(absence, Absence::Rolled(_) | Absence::Replaced(_)))
    }

    /// Returns the throttle of a follower for which the high watermark waits.
    pub(super) fn throttled_member(&self, id: TopicPartition, follower: ProcessId) -> Option<Obstacle> {
        let throttle = self.state.operations.side_throttle(Throttle::Follower, id, self.state.identity(follower)?)?;
        Some(Obstacle::ThrottledInIsr { follower, throttle })
    }
}
