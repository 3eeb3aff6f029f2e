//! Derives from a cluster's state why a producer or consumer is waiting at this moment.

use std::sync::Arc;

use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::time::{Instant, Span};

use super::obstacle::Obstacle;
use super::state::{Absence, ActiveFault, MinIsr, Partition, State};
use super::transactions::Blocker;

/// Longest time that reconnecting may take after a fault: TCP's largest retransmission timeout of 120 s, plus time for
/// an election.
pub(super) const RECONNECT: Span = Span::from_secs(150);

/// A condition that blocks a client, with the details that its sentence needs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    /// No voter can collect a majority. `votes` is the highest number of votes that any voter can collect. `lost`
    /// counts the voters that are down or cannot vote.
    NoQuorum {
        voters: Vec<ProcessId>,
        votes: usize,
        lost: usize,
        /// Whether the placement of the voters is to blame: a single site holds at least half of them, and is down or
        /// cut off.
        is_site_failure: bool,
    },
    MinoritySide {
        producer: ProcessId,
    },
    TooFewReplicas {
        reachable: usize,
        replicas: usize,
        down: usize,
        min_isr: MinIsr,
        /// A replica that a step has stopped.
        stopped: Option<(ProcessId, Absence)>,
    },
    IsrTooSmall {
        in_sync: usize,
        min_isr: MinIsr,
    },
    NoReplica {
        client: ProcessId,
        replicas: usize,
        all_down: bool,
        /// A replica that a step has stopped.
        stopped: Option<(ProcessId, Absence)>,
    },
    ClientIsolated {
        client: ProcessId,
    },
    LeaderUnreachable {
        client: ProcessId,
        leader: ProcessId,
    },
    ControllerUnreachable {
        leader: ProcessId,
        controller: ProcessId,
    },
    NoIsrCandidate {
        leader: ProcessId,
        min_isr: MinIsr,
    },
    /// The leader has not been replaced yet. If `absence` is `None`, it is running but cut off from the quorum.
    Failover {
        leader: ProcessId,
        absence: Option<Absence>,
    },
    IsrShrink {
        follower: ProcessId,
        absence: Option<Absence>,
    },
    Election,
    StaleLeader {
        producer: ProcessId,
        former: ProcessId,
    },
    NetworkFault(Arc<str>),
    DiskFault(Arc<str>),
    ProcessFault(Arc<str>),
    Reconnect,
    Stuck,
    Overload,
    ConsumerDown {
        consumer: ProcessId,
        absence: Absence,
        in_group: bool,
    },
    Rebalance,
    SourceUnreachable {
        consumer: ProcessId,
        source: ProcessId,
    },
    /// The consumer fetches from a former leader that is cut off from the current one.
    StaleSource {
        consumer: ProcessId,
        source: ProcessId,
    },
    /// The consumer fetches from a follower (KIP-392) that is cut off from its leader or has left the ISR.
    StaleFollower {
        consumer: ProcessId,
        source: ProcessId,
        is_cut_off: bool,
    },
    HighWatermark {
        follower: ProcessId,
    },
    /// This Kafka version does not advance the high watermark while the ISR is below `min.insync.replicas`.
    UncommittedBelowMinIsr {
        in_sync: usize,
        min_isr: MinIsr,
    },
    /// The leader waits for a follower with a failed log directory to rejoin the ISR (`shouldWaitForReplicaToJoinIsr`).
    OfflineFollower {
        follower: ProcessId,
    },
    /// The leader rejects the producer's timestamps.
    ClockSkew {
        producer: ProcessId,
    },
    /// A replica cannot join the ISR. If `absence` is `None`, it is running but cut off from the leader or the quorum.
    ReplicaAway {
        partition: TopicPartition,
        replica: ProcessId,
        absence: Option<Absence>,
    },
    Operation(Obstacle),
    /// A producer's records wait for its transaction, not for their partition.
    Transaction {
        producer: ProcessId,
        blocker: Box<Blocker>,
    },
    /// A `read_committed` consumer has reached an open transaction of `producer`.
    LastStableOffset {
        consumer: ProcessId,
        partition: TopicPartition,
        producer: ProcessId,
    },
}

/// The replica that served a consumer's last poll.
#[derive(Clone, Copy, Debug)]
pub(super) struct Source {
    pub(super) broker: ProcessId,
    /// Whether the consumer chose it as a follower in its own rack (KIP-392).
    pub(super) is_follower: bool,
}

/// A cluster's state at one moment. The state of the quorum is computed once and shared by all waiting clients.
pub(super) struct Diagnosis<'a> {
    state: &'a State,
    session_servers: Vec<ProcessId>,
}

impl<'a> Diagnosis<'a> {
    pub(super) fn new(state: &'a State) -> Self {
        Self { state, session_servers: state.session_servers() }
    }

    /// Returns the conditions that block a producer which has waited for a partition since the time `since`. Each
    /// condition alone would block it. The result is never empty.
    pub(super) fn write(&self, producer: ProcessId, id: TopicPartition, since: Instant) -> Vec<Reason> {
        if let Some(obstacle) = self.without_leader(id) {
            return vec![Reason::Operation(obstacle)];
        }
        let Some(partition) = self.state.partitions.get(&id).filter(|partition| !partition.replicas.is_empty()) else {
            return vec![self.no_quorum().unwrap_or_else(|| self.other(&[producer]))];
        };
        let mut reasons = self.blocked_write(producer, id, partition, since);
        let lacks_replicas = |reason: &Reason| {
            use Reason::{IsrTooSmall, NoIsrCandidate, NoReplica, TooFewReplicas};
            matches!(reason, TooFewReplicas { .. } | IsrTooSmall { .. } | NoReplica { .. } | NoIsrCandidate { .. })
        };
        if reasons.iter().any(lacks_replicas) {
            reasons.extend(self.outside_isr(id, partition).map(Reason::Operation));
        }
        reasons
    }

    /// Returns the effect of a step that leaves a partition without a leader.
    fn without_leader(&self, id: TopicPartition) -> Option<Obstacle> {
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
    fn outside_isr(&self, id: TopicPartition, partition: &Partition) -> Option<Obstacle> {
        let state = self.state;
        let operations = &self.state.operations;
        let obstacle = |replica: &ProcessId| {
            if let Some(step) = operations.removed.get(replica) {
                return Some(Obstacle::BrokerRemoved { partition: id, broker: *replica, step: step.clone() });
            }
            let follower = state.identity(*replica).filter(|_| !partition.isr.contains(replica))?;
            let leader = partition.leader.filter(|leader| state.reaches(*leader, *replica))?;
            let throttle = operations.throttle(id, state.identity(leader)?, follower)?;
            Some(Obstacle::Throttled { partition: id, follower: *replica, throttle })
        };
        partition.replicas.iter().find_map(obstacle).or_else(|| self.duplicate(partition))
    }

    /// Returns a second process that has taken the address of one of a partition's running replicas.
    fn duplicate(&self, partition: &Partition) -> Option<Obstacle> {
        self.state.operations.successors.iter().find_map(|(id, (second, step))| {
            let broker =
                self.state.broker(*id).filter(|it| partition.replicas.contains(it) && self.has_session(*it))?;
            Some(Obstacle::DuplicateBroker { broker, second: *second, step: step.clone() })
        })
    }

    /// Returns the reason why a partition has no leader or an incomplete ISR, if it is known.
    pub(super) fn missing_replica(&self, id: TopicPartition) -> Option<Reason> {
        let state = self.state;
        let partition = state.partitions.get(&id)?;
        let is_serving = |replica: &ProcessId| partition.isr.contains(replica) && state.is_running(*replica);
        let is_complete = partition.replicas.iter().all(is_serving);
        let obstacle = self.without_leader(id).or_else(|| self.outside_isr(id, partition).filter(|_| !is_complete));
        obstacle.map(Reason::Operation).or_else(|| {
            let leader = partition.leader.filter(|leader| self.has_session(*leader));
            let is_away = |replica: &ProcessId| {
                !self.has_session(*replica) || leader.is_some_and(|leader| !state.reaches(leader, *replica))
            };
            let replica = partition.replicas.iter().copied().find(is_away)?;
            Some(Reason::ReplicaAway { partition: id, replica, absence: state.absent.get(&replica).cloned() })
        })
    }

    /// Returns the reason why some partition has no leader or an incomplete ISR. Reassignments come first.
    pub(super) fn replication(&self) -> Option<Reason> {
        let metadata = &self.state.operations.metadata;
        let (moving, settled): (Vec<_>, Vec<_>) =
            self.state.operated_partitions().partition(|id| metadata.assignment(*id).is_some_and(|it| it.is_moving()));
        moving.into_iter().chain(settled).find_map(|id| self.missing_replica(id))
    }

    /// Returns the reason why a replacement process cannot register, if the broker's old process is the reason.
    pub(super) fn duplicate_broker(&self) -> Option<Reason> {
        self.state.partitions.values().find_map(|partition| self.duplicate(partition)).map(Reason::Operation)
    }

    /// Returns the reason why the operator's admin client cannot change the cluster, if there is one.
    pub(super) fn admin(&self) -> Option<Reason> {
        let state = self.state;
        let admin = self.state.deployment.admin()?;
        if let Some(absence) = state.absent.get(&admin) {
            return Some(Reason::ConsumerDown { consumer: admin, absence: absence.clone(), in_group: false });
        }
        let reachable: Vec<ProcessId> = state.started_brokers().filter(|it| state.reaches(admin, *it)).collect();
        if reachable.is_empty() {
            return Some(Reason::ClientIsolated { client: admin });
        }
        let is_cut_off = !reachable.iter().any(|broker| self.has_session(*broker));
        self.no_quorum().or(is_cut_off.then_some(Reason::MinoritySide { producer: admin }))
    }

    /// Returns a replica that a step has stopped temporarily.
    fn stopped(&self, partition: &Partition) -> Option<(ProcessId, Absence)> {
        let mut absences = partition.replicas.iter().filter_map(|it| Some((*it, self.state.absent.get(it)?.clone())));
        absences.find(|(_, absence)| matches!(absence, Absence::Rolled(_) | Absence::Replaced(_)))
    }

    fn blocked_write(
        &self,
        producer: ProcessId,
        id: TopicPartition,
        partition: &Partition,
        since: Instant,
    ) -> Vec<Reason> {
        let state = self.state;
        let reachable: Vec<ProcessId> =
            partition.replicas.iter().copied().filter(|replica| state.reaches(producer, *replica)).collect();
        if reachable.is_empty() {
            return vec![self.no_replica(producer, partition)];
        }
        let needs_all = acks(state, producer) == Acks::All;
        let mut reasons = Vec::new();
        reasons.extend(self.leadership(producer, id, partition, &reachable, needs_all));
        if needs_all && let Some(reason) = self.too_few_replicas(id, partition, &reachable) {
            // With too few replicas, completing a failover, ISR shrink or election would not help, so drop those
            // reasons.
            reasons.retain(|it| !matches!(it, Reason::Failover { .. } | Reason::IsrShrink { .. } | Reason::Election));
            reasons.push(reason);
        }
        if reasons.is_empty() {
            reasons.push(self.unblocked(producer, id, partition, since, needs_all));
        }
        reasons
    }

    fn no_replica(&self, client: ProcessId, partition: &Partition) -> Reason {
        let state = self.state;
        let all_down = !partition.replicas.iter().any(|replica| state.is_running(*replica));
        if !all_down && !state.started_brokers().any(|broker| state.reaches(client, broker)) {
            return Reason::ClientIsolated { client };
        }
        Reason::NoReplica { client, replicas: partition.replicas.len(), all_down, stopped: self.stopped(partition) }
    }

    fn too_few_replicas(&self, id: TopicPartition, partition: &Partition, candidates: &[ProcessId]) -> Option<Reason> {
        let state = self.state;
        let replicas = &partition.replicas;
        let followers = |leader: &ProcessId| replicas.iter().filter(|other| state.reaches(*leader, **other)).count();
        let each: Vec<(usize, MinIsr)> =
            candidates.iter().map(|leader| (followers(leader), state.min_isr_at(id, Some(*leader)))).collect();
        if each.iter().any(|(reachable, min_isr)| *reachable >= min_isr.value) {
            return None;
        }
        let (reachable, min_isr) = each.into_iter().max()?;
        let down = replicas.iter().filter(|replica| !state.is_running(**replica)).count();
        Some(Reason::TooFewReplicas {
            reachable,
            replicas: replicas.len(),
            down,
            min_isr,
            stopped: self.stopped(partition),
        })
    }

    /// Returns the reason why the partition has no new leader or smaller ISR yet, if the write needs either.
    fn leadership(
        &self,
        producer: ProcessId,
        id: TopicPartition,
        partition: &Partition,
        reachable: &[ProcessId],
        needs_all: bool,
    ) -> Option<Reason> {
        let state = self.state;
        let leader = partition.leader?;
        let is_serving = reachable.contains(&leader);
        let missing = partition.isr.iter().copied().find(|member| needs_all && !state.reaches(leader, *member));
        if is_serving && missing.is_none() {
            return None;
        }
        if let Some(reason) = self.no_quorum() {
            return Some(reason);
        }
        if !reachable.iter().any(|replica| self.has_session(*replica)) {
            return Some(Reason::MinoritySide { producer });
        }
        if !partition.isr.iter().any(|member| self.has_session(*member)) {
            return Some(Reason::NoIsrCandidate { leader, min_isr: state.min_isr(id) });
        }
        if !self.has_session(leader) {
            return Some(Reason::Failover { leader, absence: state.absent.get(&leader).cloned() });
        }
        let Some(follower) = missing.filter(|_| is_serving) else {
            return Some(Reason::LeaderUnreachable { client: producer, leader });
        };
        Some(match state.controller {
            Some(controller)
                if !state.is_kraft() && self.has_session(controller) && !state.reaches(leader, controller) =>
            {
                Reason::ControllerUnreachable { leader, controller }
            }
            _ => Reason::IsrShrink { follower, absence: state.absent.get(&follower).cloned() },
        })
    }

    /// Returns the reason for a stall in which the producer can reach the leader, and the leader can reach its ISR.
    fn unblocked(
        &self,
        producer: ProcessId,
        id: TopicPartition,
        partition: &Partition,
        since: Instant,
        needs_all: bool,
    ) -> Reason {
        let state = self.state;
        let involved: Vec<ProcessId> = partition.replicas.iter().copied().chain([producer]).collect();
        if partition.rejects_timestamps_of.contains(&producer) {
            return Reason::ClockSkew { producer };
        }
        // This applies only in KRaft mode. In ZooKeeper mode the leader epoch changes with the ISR, and the leader
        // forgets that the follower was caught up.
        let is_awaited = |follower: &&ProcessId| {
            let has_just_failed =
                state.failed_dirs.get(follower).is_some_and(|at| state.now - *at <= state.replica_lag());
            has_just_failed && !partition.isr.contains(follower)
        };
        if let Some(follower) = partition.replicas.iter().find(is_awaited).filter(|_| needs_all && state.is_kraft()) {
            return Reason::OfflineFollower { follower: *follower };
        }
        if let Some(fault) = state.disturbance(&involved) {
            return of_fault(fault);
        }
        let min_isr = state.min_isr(id);
        if needs_all && partition.isr.len() < min_isr.value {
            return self.no_quorum().unwrap_or(Reason::IsrTooSmall { in_sync: partition.isr.len(), min_isr });
        }
        if let Some(obstacle) = self.duplicate(partition) {
            return Reason::Operation(obstacle);
        }
        match partition.replaced {
            Some((former, at)) if at >= since && !(state.reaches(producer, former) && self.has_session(former)) => {
                Reason::StaleLeader { producer, former }
            }
            _ => match self.throttled_member(id, partition).filter(|_| needs_all) {
                Some(obstacle) => Reason::Operation(obstacle),
                None => self.other(&involved),
            },
        }
    }

    /// Returns a follower in the ISR whose fetches are throttled.
    fn throttled_member(&self, id: TopicPartition, partition: &Partition) -> Option<Obstacle> {
        partition.isr.iter().filter(|member| Some(**member) != partition.leader).find_map(|member| {
            let throttle =
                self.state.operations.side_throttle(Throttle::Follower, id, self.state.identity(*member)?)?;
            Some(Obstacle::ThrottledInIsr { follower: *member, throttle })
        })
    }

    /// Returns the reason why a consumer has not received an acknowledged record. It last fetched from `source`.
    pub(super) fn read(
        &self,
        consumer: ProcessId,
        source: Option<Source>,
        id: TopicPartition,
        is_rebalancing: bool,
    ) -> Reason {
        let state = self.state;
        if let Some(absence) = state.absent.get(&consumer) {
            let kind = state.deployment.process(consumer).map(|process| &process.kind);
            let in_group = matches!(kind, Some(ProcessKind::Consumer { group: Some(_), .. }));
            return Reason::ConsumerDown { consumer, absence: absence.clone(), in_group };
        }
        if let Some(obstacle) = self.without_leader(id) {
            return Reason::Operation(obstacle);
        }
        let Some((partition, leader)) = state.partitions.get(&id).and_then(|it| Some((it, it.leader?))) else {
            return self.other(&[consumer]);
        };
        let Source { broker: source, is_follower } = source.unwrap_or(Source { broker: leader, is_follower: false });
        if !state.reaches(consumer, source) {
            return Reason::SourceUnreachable { consumer, source };
        }
        let is_cut_off = source != leader && !state.reaches(source, leader);
        if is_follower && state.is_running(leader) && (is_cut_off || !partition.isr.contains(&source)) {
            return Reason::StaleFollower { consumer, source, is_cut_off };
        }
        if is_cut_off {
            return Reason::StaleSource { consumer, source };
        }
        if is_rebalancing {
            return Reason::Rebalance;
        }
        if let Some(follower) = partition.isr.iter().copied().find(|member| !state.reaches(leader, *member)) {
            return Reason::HighWatermark { follower };
        }
        let min_isr = state.min_isr(id);
        if partition.isr.len() < min_isr.value && state.is_strict(Some(leader)) {
            let otherwise = Reason::UncommittedBelowMinIsr { in_sync: partition.isr.len(), min_isr };
            return self.outside_isr(id, partition).map_or(otherwise, Reason::Operation);
        }
        let involved: Vec<ProcessId> = partition.replicas.iter().copied().chain([consumer]).collect();
        // A consumer that keeps retrying a commit for a deleted topic reads none of its other topics either.
        state.deleted_topic_of(consumer).map_or_else(|| self.other(&involved), Reason::Operation)
    }

    /// Returns the reason why the metadata quorum or the ZooKeeper ensemble commits nothing.
    pub(super) fn metadata(&self) -> Reason {
        self.no_quorum()
            .or_else(|| self.state.disturbance(&self.state.voters).map(of_fault))
            .unwrap_or(Reason::Election)
    }

    fn no_quorum(&self) -> Option<Reason> {
        let state = self.state;
        self.session_servers.is_empty().then(|| {
            let is_lost = |voter: &&ProcessId| !state.is_running(**voter) || state.without_vote.contains(voter);
            let votes = state.voters.iter().map(|voter| state.votes(*voter)).max().unwrap_or(0);
            let all = state.voters.len();
            let lost = state.voters.iter().filter(is_lost).count();
            let is_critical = |voter: &ProcessId| {
                let mut site = state.voters.iter().filter(|other| state.site(**other) == state.site(*voter));
                site.clone().count() * 2 >= all && (lost == 0 || site.all(|other| !state.is_running(*other)))
            };
            let is_site_failure = state.scenario.others.is_empty() && state.voters.iter().any(is_critical);
            Reason::NoQuorum { voters: state.voters.clone(), votes, lost, is_site_failure }
        })
    }

    /// Whether a broker can keep its session with the quorum.
    pub(super) fn has_session(&self, broker: ProcessId) -> bool {
        self.session_servers.iter().any(|server| self.state.reaches(broker, *server))
    }

    /// Returns the reason for a stall in which no path between the `involved` processes is blocked.
    fn other(&self, involved: &[ProcessId]) -> Reason {
        let state = self.state;
        let with_voters = [involved, &state.voters].concat();
        if let Some(fault) = state.disturbance(involved).or_else(|| state.disturbance(&with_voters)) {
            return of_fault(fault);
        }
        // An active network partition can block a path that the rules above do not examine, such as the path to a
        // coordinator.
        let partition = state.faults.values().find(|fault| fault.blocks());
        match state.last_fault {
            None => Reason::Overload,
            Some(_) if state.quorum_leader().is_none() || state.controller.is_none() => {
                self.no_quorum().unwrap_or(Reason::Election)
            }
            Some(at) => {
                partition.map_or(if state.now - at <= RECONNECT { Reason::Reconnect } else { Reason::Stuck }, of_fault)
            }
        }
    }
}

fn of_fault(fault: &ActiveFault) -> Reason {
    let text = fault.text.clone();
    match &*fault.kind {
        "dns" => Reason::NetworkFault(text),
        _ if !fault.scope.links.is_empty() => Reason::NetworkFault(text),
        "slow-disk" | "disk-rate" | "stall-disk" | "fail-disk" | "fill-disk" | "lose-disk" => Reason::DiskFault(text),
        _ => Reason::ProcessFault(text),
    }
}

fn acks(state: &State, producer: ProcessId) -> Acks {
    match state.deployment.process(producer).map(|process| &process.kind) {
        Some(ProcessKind::Producer { config, .. }) => config.acks,
        _ => state.real_acks.get(&producer).copied().unwrap_or(Acks::All),
    }
}
