//! Follows an unmet liveness condition from its subject, along the same waits as a client's request.
//!
//! The temporary faults ended long before, so a chain counts only if it ends in something that lasts.

use faultline_invariants::Subject;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::process::TERMINATED;
use faultline_types::time::Instant;
use faultline_types::waits::{Read, Replica};

use super::chain::{self, Hop};
use super::{Chain, Diagnosis, Harm, Impasse, Reason, Wait};
use crate::checks::internal_facts::InternalFacts;
use crate::checks::ledger::Ledger;
use crate::impact::crash_loop::CrashLoop;
use crate::impact::halts::Halts;
use crate::impact::obstacle::Obstacle;
use crate::impact::state::Absence;
use crate::impact::transactions::TransactionRecorder;
use crate::impact::writes::Writes;

/// The measurements that a diagnosis of a condition needs besides the state of the cluster.
pub(in crate::impact) struct Evidence<'a> {
    pub(in crate::impact) writes: &'a Writes,
    pub(in crate::impact) halts: &'a Halts,
    pub(in crate::impact) crash_loop: &'a CrashLoop,
    pub(in crate::impact) transactions: &'a TransactionRecorder,
    pub(in crate::impact) ledger: &'a Ledger,
}

impl Diagnosis<'_> {
    /// Explains why a subject has not recovered since `since`. Each chain alone would keep it from doing so. The result
    /// is empty if there is no evidence.
    pub(in crate::impact) fn condition(
        &self,
        subject: &Subject<TopicPartition>,
        since: Instant,
        evidence: &Evidence<'_>,
    ) -> Vec<Chain> {
        // Every subject needs registered brokers, and a controller whose decisions they accept.
        if let Some((first, second)) = evidence.crash_loop.nodes(self.state) {
            return vec![Reason::Impasse(Impasse::CrashLoop(first, second)).into()];
        }
        if let Some(chain) = self.broken_migration() {
            return vec![chain];
        }

        let chain = match *subject {
            Subject::Quorum | Subject::Sessions => self.quorum(since),
            Subject::MetadataCopy => self.stalled_migration(),
            Subject::DualWrite => self.stalled_migration().or_else(|| self.slow_dual_write()),
            Subject::Server(process) => self.server(process, since),
            Subject::Metadata(id, broker) => self.updates(broker, since).or_else(|| self.unannounced_isr(id, since)),
            Subject::Config(broker, _) | Subject::Log(_, broker) => self.updates(broker, since),
            Subject::IsrChange(id, leader) => {
                self.updates(leader, since).or_else(|| self.isr_change(self.wait(leader, id, since)?))
            }
            Subject::Leader(id) | Subject::OfflineLeader(id) => self.leaderless(id, since),
            Subject::Replication(id) => self.followers(id, &self.surviving(&self.out_of_sync(id)), since),
            Subject::Follower(id, follower) => self.followers(id, &[follower], since),
            Subject::Reassignment { partition, .. } => self.reassignment(partition, since),
            Subject::Deletion(id) => self.replicas(id).into_iter().find_map(|replica| self.updates(replica, since)),
            // A slow link can keep a write from ever completing in time, so all of its chains count.
            Subject::Writes(id, producer) => return self.writers(id, producer, since, evidence),
            Subject::Group(ref group) => self.membership(group, since),
            Subject::Reads(ref group, id) => self.readers(group, id, since, evidence),
            // The stall of the last stable offset has followed these waits since it began.
            Subject::Transaction(_) | Subject::StableOffset(_) => None,
        };
        chain.into_iter().filter(|chain| self.lasts(chain)).collect()
    }

    /// Returns whether a chain can explain a wait without an end. A reconnect or a link's usual latency would have
    /// passed, and a stopped process would be back, unless a permanent fault prevents that.
    fn lasts(&self, chain: &Chain) -> bool {
        let has_permanent_fault = chain.faults.iter().any(|fault| self.state.faults.is_in_effect(*fault));
        match &chain.reason {
            _ if !chain.is_known() => false,
            // These repeat that the quorum or the group has not recovered, and give no reason.
            Reason::Election | Reason::Rebalance => false,
            Reason::Harmed { harm: Harm::Absent(_, Absence::Exited(reason)), .. } if &**reason != TERMINATED => true,
            Reason::Harmed { harm: Harm::Saturated(_) | Harm::FailedDir(_), .. } | Reason::Backlog { .. } => true,
            reason => reason.is_blocking() || has_permanent_fault,
        }
    }

    /// Explains why a server has no working session with the quorum.
    fn server(&self, process: ProcessId, since: Instant) -> Option<Chain> {
        if let Some(chain) = self.prolonged_absence(process, since) {
            return Some(chain);
        }
        match self.state.absent.get(&process) {
            // That a broker has not registered is the condition itself, and no reason for it.
            Some(Absence::Starting) => self.stranded(process).or_else(|| self.unanswered(process)),
            Some(_) => Some(self.absence(process)?.chain()),
            None => {
                let harm = || Some(self.session(process, since)?.chain()).filter(|chain| self.lasts(chain));
                self.stranded(process).or_else(|| self.unanswered(process)).or_else(harm)
            }
        }
    }

    /// Explains why the controller's decisions do not reach a broker.
    fn updates(&self, broker: ProcessId, since: Instant) -> Option<Chain> {
        let controller = || self.controller(broker, since).filter(|chain| self.lasts(chain));
        self.server(broker, since).or_else(|| self.behind_driver(broker)).or_else(controller)
    }

    /// Explains why the controller has not learned of an ISR that a partition's leader has written to ZooKeeper.
    fn unannounced_isr(&self, id: TopicPartition, since: Instant) -> Option<Chain> {
        let leader = self.state.partitions.get(&id)?.leader?;
        self.leading(self.wait(leader, id, since)?).filter(|leading| leading.writes_isr)?;
        self.delayed_isr_notification(leader)
    }

    /// Explains why no replica leads a partition.
    fn leaderless(&self, id: TopicPartition, since: Instant) -> Option<Chain> {
        if let Some(obstacle) = self.without_leader(id) {
            return Some(Reason::Operation(obstacle).into());
        }

        let partition = self.state.partitions.get(&id)?;
        if let Some(chain) = partition.leader.and_then(|last| self.uninformed(self.wait(last, id, since)?)) {
            return Some(chain);
        }

        // One candidate that the controller reaches would be enough.
        let candidates = self.surviving(&partition.isr);
        let obstacles: Option<Vec<Chain>> =
            candidates.iter().map(|candidate| self.updates(*candidate, since)).collect();
        obstacles?.into_iter().next()
    }

    /// Explains why a partition's reassignment does not complete.
    fn reassignment(&self, id: TopicPartition, since: Instant) -> Option<Chain> {
        if let Some(reason) = self.endless_reassignment(id) {
            return Some(reason.into());
        }

        // It never waits for a replica that it removes.
        let target = self.state.operations.metadata.assignment(id)?.target();
        let mut lagging = self.out_of_sync(id);
        lagging.retain(|replica| self.state.identity(*replica).is_some_and(|it| target.contains(&it.id)));
        self.followers(id, &lagging, since)
    }

    /// Explains why the `lagging` replicas of a partition do not catch up or join its ISR.
    fn followers(&self, id: TopicPartition, lagging: &[ProcessId], since: Instant) -> Option<Chain> {
        let partition = self.state.partitions.get(&id)?;
        if let Some(obstacle) = self.without_leader(id) {
            return Some(Reason::Operation(obstacle).into());
        }
        let leader = partition.leader?;
        let wait = self.wait(leader, id, since)?;
        if let Some(chain) = self.uninformed(wait) {
            return Some(chain);
        }
        if self.is_lost(leader) {
            return self.leaderless(id, since);
        }

        let of_follower = |follower| Some(self.follower(wait, follower)?.behind(Hop::Follower(follower)));
        let of_leader =
            || Some(self.server(leader, since).or_else(|| self.isr_change(wait))?.behind(Hop::Leader(leader)));
        if let Some(chain) = lagging.iter().copied().find_map(of_follower).or_else(of_leader) {
            return Some(chain.of(chain::Subject::Replication(id)));
        }

        match self.outside_isr(id, partition)? {
            Obstacle::BrokerRemoved { broker, .. } if !lagging.contains(&broker) => None,
            obstacle => Some(Reason::Operation(obstacle).into()),
        }
    }

    /// Explains why one follower does not catch up.
    fn follower(&self, wait: Wait, follower: ProcessId) -> Option<Chain> {
        if let Some(chain) = self.server(follower, wait.since) {
            return Some(chain);
        }
        if let Some(chain) = self.fetcher(wait, follower).map(|harm| harm.chain()).filter(|chain| self.lasts(chain)) {
            return Some(chain);
        }
        match self.facts?.replica(follower, wait.id) {
            Replica::Follower { is_backing_off: true, .. } => self.delayed_fetch(follower),
            // It has not been told of the current leader.
            Replica::Idle => self.updates(follower, wait.since),
            Replica::Follower { epoch, .. } if epoch < wait.partition.epoch => self.updates(follower, wait.since),
            _ => None,
        }
    }

    /// Explains why `producer`, or else the one that has waited longest, gets no acknowledgement from a partition.
    fn writers(
        &self,
        id: TopicPartition,
        producer: Option<ProcessId>,
        since: Instant,
        evidence: &Evidence<'_>,
    ) -> Vec<Chain> {
        let waiting = evidence.writes.open().filter(|(_, partition, _)| *partition == id);
        let longest = waiting.min_by_key(|(.., since)| *since).map(|(producer, ..)| producer);
        let Some(producer) = producer.or(longest) else { return Vec::new() };

        let chains = self.write(producer, id, since);
        evidence.transactions.refine(producer, chains, self, self.state, evidence.ledger)
    }

    /// Explains why the members of a group do not all have an assignment.
    fn membership(&self, group: &Group, since: Instant) -> Option<Chain> {
        let log = self.state.offsets_partition(group);
        let running = self.state.members_of(group).filter(|member| self.state.is_running(*member));
        let mut chains = running.flat_map(|member| self.commit(member, log, since));
        chains.find(|chain| self.lasts(chain))
    }

    /// Explains why a group does not reach the end of a partition.
    fn readers(&self, group: &Group, id: TopicPartition, since: Instant, evidence: &Evidence<'_>) -> Option<Chain> {
        let state = self.state;
        if let Some(halt) = evidence.halts.all().find(|it| it.partition == id && it.group(state) == Some(group)) {
            return Some(Reason::Impasse(Impasse::Halted(halt)).into());
        }

        let chain = self.read(state.members_of(group).next()?, None, id, since);
        if chain.reason.is_blocking() {
            return Some(chain);
        }
        let held_back = |member| match self.facts?.reader(member, id)? {
            Read::Fetch { position, .. } => evidence.transactions.holds_back(member, id, position?, evidence.ledger),
            _ => None,
        };
        Some(state.members_of(group).find_map(held_back).map_or(chain, Chain::from))
    }

    /// Leaves out the processes that a permanent fault has taken away. A cluster has to recover without them.
    fn surviving(&self, processes: &[ProcessId]) -> Vec<ProcessId> {
        processes.iter().copied().filter(|process| !self.is_lost(*process)).collect()
    }

    fn is_lost(&self, process: ProcessId) -> bool {
        self.engine.and_then(InternalFacts::of).is_some_and(|facts| facts.lost.contains(&process))
    }

    fn out_of_sync(&self, id: TopicPartition) -> Vec<ProcessId> {
        let Some(partition) = self.state.partitions.get(&id) else { return Vec::new() };
        partition.replicas.iter().copied().filter(|replica| !partition.isr.contains(replica)).collect()
    }

    fn replicas(&self, id: TopicPartition) -> Vec<ProcessId> {
        self.state.partitions.get(&id).into_iter().flat_map(|partition| partition.replicas.iter().copied()).collect()
    }
}
