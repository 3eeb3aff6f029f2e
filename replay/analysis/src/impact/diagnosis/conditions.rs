//! Follows an unmet liveness condition from its subject, along the same waits as a client's request.
//!
//! The temporary faults ended long before, so a chain counts only if it ends in something that lasts.

use faultline_invariants::Subject;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::time::Instant;
use faultline_types::waits::{Read, Replica};

use super::chain::{self, Hop};
use super::{Chain, Diagnosis, Harm, Impasse, Reason, Wait};
use crate::checks::ledger::Ledger;
use crate::impact::crash_loop::CrashLoop;
use crate::impact::halts::Halts;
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
            Subject::Replication(id) => self.followers(id, None, since),
            Subject::Follower(id, follower) => self.followers(id, Some(follower), since),
            Subject::Reassignment { partition, .. } => {
                self.endless_reassignment(partition).map(Chain::from).or_else(|| self.followers(partition, None, since))
            }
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

    /// Returns whether a chain can explain a wait without an end. An election, a reconnect or a link's usual latency
    /// would have passed, unless a permanent fault keeps it going.
    fn lasts(&self, chain: &Chain) -> bool {
        let has_permanent_fault = chain.faults.iter().any(|fault| self.state.faults.is_in_effect(*fault));
        match &chain.reason {
            _ if !chain.is_known() => false,
            Reason::Backlog { .. } => true,
            Reason::Harmed { harm: Harm::Absent(..) | Harm::Saturated(_) | Harm::FailedDir(_), .. } => true,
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

        // One candidate that the controller reaches would be enough.
        let candidates = self.state.partitions.get(&id)?.isr.iter();
        let obstacles: Option<Vec<Chain>> = candidates.map(|candidate| self.updates(*candidate, since)).collect();
        obstacles?.into_iter().next()
    }

    /// Explains why `follower` lacks records of a partition, or else why some replica is outside its ISR.
    fn followers(&self, id: TopicPartition, follower: Option<ProcessId>, since: Instant) -> Option<Chain> {
        let partition = self.state.partitions.get(&id)?;
        if let Some(obstacle) = self.without_leader(id).or_else(|| self.outside_isr(id, partition)) {
            return Some(Reason::Operation(obstacle).into());
        }
        let wait = self.wait(partition.leader?, id, since)?;
        if let Some(chain) = self.uninformed(wait) {
            return Some(chain);
        }

        let is_awaited = |replica: &ProcessId| match follower {
            Some(follower) => *replica == follower,
            None => !partition.isr.contains(replica),
        };
        let of_follower = |follower| Some(self.follower(wait, follower)?.behind(Hop::Follower(follower)));
        let of_leader = || self.server(wait.leader, since).or_else(|| self.isr_change(wait));
        let chain = self.replicas(id).into_iter().filter(is_awaited).find_map(of_follower);
        let chain = chain.or_else(|| Some(of_leader()?.behind(Hop::Leader(wait.leader))))?;
        Some(chain.of(chain::Subject::Replication(id)))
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
        // That the group is rebalancing is the condition itself.
        chains.find(|chain| chain.reason != Reason::Rebalance && self.lasts(chain))
    }

    /// Explains why a group does not reach the end of a partition.
    fn readers(&self, group: &Group, id: TopicPartition, since: Instant, evidence: &Evidence<'_>) -> Option<Chain> {
        let state = self.state;
        if let Some(halt) = evidence.halts.all().find(|it| it.partition == id && it.group(state) == Some(group)) {
            return Some(Reason::Impasse(Impasse::Halted(halt)).into());
        }

        let chain = self.read(state.members_of(group).next()?, None, id, since);
        if chain.reason.is_blocking() {
            return Some(chain).filter(|chain| chain.reason != Reason::Rebalance);
        }
        let held_back = |member| match self.facts?.reader(member, id)? {
            Read::Fetch { position, .. } => evidence.transactions.holds_back(member, id, position?, evidence.ledger),
            _ => None,
        };
        Some(state.members_of(group).find_map(held_back).map_or(chain, Chain::from))
    }

    fn replicas(&self, id: TopicPartition) -> Vec<ProcessId> {
        self.state.partitions.get(&id).into_iter().flat_map(|partition| partition.replicas.iter().copied()).collect()
    }
}
