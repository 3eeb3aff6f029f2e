//! Derives from a cluster's state why a producer or consumer is waiting at this moment.

use std::sync::Arc;

use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::time::{Instant, Span};

use super::state::{Absence, ActiveFault, Partition, State};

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
    },
    IsrTooSmall {
        in_sync: usize,
    },
    NoReplica {
        client: ProcessId,
        replicas: usize,
        all_down: bool,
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
    StaleFollower {
        consumer: ProcessId,
        source: ProcessId,
    },
    HighWatermark {
        follower: ProcessId,
    },
    /// This Kafka version does not advance the high watermark while the ISR is below `min.insync.replicas`.
    UncommittedBelowMinIsr {
        in_sync: usize,
    },
    /// The leader waits for a follower with a failed log directory to rejoin the ISR (`shouldWaitForReplicaToJoinIsr`).
    OfflineFollower {
        follower: ProcessId,
    },
    /// The leader rejects the producer's timestamps.
    ClockSkew {
        producer: ProcessId,
    },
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
    pub(super) fn write(&self, producer: ProcessId, partition: TopicPartition, since: Instant) -> Vec<Reason> {
        let state = self.state;
        let Some(partition) = state.partitions.get(&partition).filter(|partition| !partition.replicas.is_empty())
        else {
            return vec![self.no_quorum().unwrap_or_else(|| self.other(&[producer]))];
        };
        let reachable: Vec<ProcessId> =
            partition.replicas.iter().copied().filter(|replica| state.reaches(producer, *replica)).collect();
        if reachable.is_empty() {
            return vec![self.no_replica(producer, partition)];
        }
        let needs_all = acks(state, producer) == Acks::All;
        let mut reasons = Vec::new();
        reasons.extend(self.leadership(producer, partition, &reachable, needs_all));
        if needs_all && let Some(reason) = self.too_few_replicas(partition, &reachable) {
            // With too few replicas, completing a failover, ISR shrink or election would not help, so drop those
            // reasons.
            reasons.retain(|it| !matches!(it, Reason::Failover { .. } | Reason::IsrShrink { .. } | Reason::Election));
            reasons.push(reason);
        }
        if reasons.is_empty() {
            reasons.push(self.unblocked(producer, partition, since, needs_all));
        }
        reasons
    }

    fn no_replica(&self, client: ProcessId, partition: &Partition) -> Reason {
        let state = self.state;
        let all_down = !partition.replicas.iter().any(|replica| state.is_running(*replica));
        if !all_down && !state.deployment.brokers().any(|(_, broker)| state.reaches(client, broker)) {
            return Reason::ClientIsolated { client };
        }
        Reason::NoReplica { client, replicas: partition.replicas.len(), all_down }
    }

    fn too_few_replicas(&self, partition: &Partition, candidates: &[ProcessId]) -> Option<Reason> {
        let (state, replicas) = (self.state, &partition.replicas);
        let followers = |leader: &ProcessId| replicas.iter().filter(|other| state.reaches(*leader, **other)).count();
        let reachable = candidates.iter().map(followers).max().filter(|most| *most < state.min_isr)?;
        let down = replicas.iter().filter(|replica| !state.is_running(**replica)).count();
        Some(Reason::TooFewReplicas { reachable, replicas: replicas.len(), down })
    }

    /// Returns the reason why the partition has no new leader or smaller ISR yet, if the write needs either.
    fn leadership(
        &self,
        producer: ProcessId,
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
            return Some(Reason::NoIsrCandidate { leader });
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
    fn unblocked(&self, producer: ProcessId, partition: &Partition, since: Instant, needs_all: bool) -> Reason {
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
        if needs_all && partition.isr.len() < state.min_isr {
            return self.no_quorum().unwrap_or(Reason::IsrTooSmall { in_sync: partition.isr.len() });
        }
        match partition.replaced {
            Some((former, at)) if at >= since && !(state.reaches(producer, former) && self.has_session(former)) => {
                Reason::StaleLeader { producer, former }
            }
            _ => self.other(&involved),
        }
    }

    /// Returns the reason why a consumer has not received an acknowledged record. It last fetched from the broker
    /// `source`.
    pub(super) fn read(
        &self,
        consumer: ProcessId,
        source: Option<ProcessId>,
        partition: TopicPartition,
        is_rebalancing: bool,
    ) -> Reason {
        let state = self.state;
        if let Some(absence) = state.absent.get(&consumer) {
            let kind = state.deployment.process(consumer).map(|process| &process.kind);
            let in_group = matches!(kind, Some(ProcessKind::Consumer { group: Some(_), .. }));
            return Reason::ConsumerDown { consumer, absence: absence.clone(), in_group };
        }
        let Some((partition, leader)) = state.partitions.get(&partition).and_then(|it| Some((it, it.leader?))) else {
            return self.other(&[consumer]);
        };
        let source = source.unwrap_or(leader);
        if !state.reaches(consumer, source) {
            return Reason::SourceUnreachable { consumer, source };
        }
        if source != leader && !state.reaches(source, leader) {
            return Reason::StaleFollower { consumer, source };
        }
        if is_rebalancing {
            return Reason::Rebalance;
        }
        if let Some(follower) = partition.isr.iter().copied().find(|member| !state.reaches(leader, *member)) {
            return Reason::HighWatermark { follower };
        }
        if partition.isr.len() < state.min_isr && state.scenario.cluster.kafka.has_strict_min_isr() {
            return Reason::UncommittedBelowMinIsr { in_sync: partition.isr.len() };
        }
        let involved: Vec<ProcessId> = partition.replicas.iter().copied().chain([consumer]).collect();
        self.other(&involved)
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
            let (all, lost) = (state.voters.len(), state.voters.iter().filter(is_lost).count());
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
        kind if kind.contains("disk") => Reason::DiskFault(text),
        _ => Reason::ProcessFault(text),
    }
}

fn acks(state: &State, producer: ProcessId) -> Acks {
    match state.deployment.process(producer).map(|process| &process.kind) {
        Some(ProcessKind::Producer { config, .. }) => config.acks,
        _ => Acks::All,
    }
}
