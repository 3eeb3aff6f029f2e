//! Follows a request from its client to the leader of its partition.

use faultline_scenario::bootstrap;
use faultline_types::id::{FaultId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::FaultClass;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::{Replica, Request};

use super::chain::{Hop, Subject};
use super::harm::{Harm, Hindrance};
use super::{Chain, Diagnosis, Premise, Reason, Wait};
use crate::impact::STALL;
use crate::impact::sizes::{SizeLog, loads};
use crate::impact::state::{Absence, MinIsr};

/// Time that an election takes after a session has expired: a ZooKeeper tick, and the controller's work.
const ELECTION: Span = Span::from_secs(4);

/// A retry backoff that exceeds every library's default. Shorter ones only space out rejections that have other causes.
const LONG_BACKOFF: Span = Span::from_secs(2);

impl Diagnosis<'_> {
    /// Explains why a client has had no acknowledgement from a partition since `since`. Each chain alone would block
    /// it. The result is never empty.
    pub(in crate::impact) fn write(&self, client: ProcessId, id: TopicPartition, since: Instant) -> Vec<Chain> {
        let mut chains = match (self.without_leader(id), self.wait(client, id, since)) {
            (Some(obstacle), _) => vec![Reason::Operation(obstacle).into()],
            (None, Some(wait)) => self.follow_write(wait),
            (None, None) => self.no_quorum().into_iter().collect(),
        };
        chains.extend(chains.is_empty().then(Chain::unknown));
        chains.into_iter().map(|chain| chain.of(Subject::Writes(client, id))).collect()
    }

    fn follow_write(&self, wait: Wait) -> Vec<Chain> {
        let Wait { client, id, partition, .. } = wait;
        let needs_all = id.topic == Topic::CONSUMER_OFFSETS || self.state.acks(client) == Acks::All;
        let mut chains = vec![self.own_wait(wait, needs_all)];
        if needs_all
            && self.is_below_min_isr(wait)
            && let Some(too_few) = self.too_few_replicas(wait)
        {
            // No failover or ISR change would help, so only another lasting condition is worth naming.
            chains.retain(|chain| chain.reason.is_lasting());
            chains.push(too_few);
            chains.extend(partition.replicas.iter().find_map(|replica| self.prolonged_absence(*replica, wait.since)));
        }
        if chains.iter().any(|chain| chain.reason.lacks_replicas()) {
            chains.extend(self.outside_isr(id, partition).map(|obstacle| Reason::Operation(obstacle).into()));
        }
        chains
    }

    /// Returns whether the leader rejects or holds writes because of `min.insync.replicas`. Until its ISR has shrunk,
    /// it waits for the missing followers whatever that setting is.
    fn is_below_min_isr(&self, wait: Wait) -> bool {
        let in_sync = self.leading(wait).map_or(wait.partition.isr.len(), |leader| leader.in_sync);
        in_sync < self.state.min_isr(wait.id).value && self.outage(wait.client, wait.leader).is_none()
    }

    fn own_wait(&self, wait: Wait, needs_all: bool) -> Chain {
        let Wait { client, id, partition, leader, since } = wait;
        if let Some(work) = loads::work(self.state, leader, id)
            && self.outage(client, leader).is_none()
        {
            return Reason::Operation(work.obstacle(self.state)).into();
        }
        let request = self.facts.and_then(|facts| facts.writer(client, id));
        if let Some(chain) = self.lost_leader(wait).or_else(|| self.detour(wait, request?)) {
            return chain;
        }
        match partition.rejections.get(&client) {
            Some(ErrorCode::InvalidTimestamp) => {
                let faults = self.state.faults.of_clocks([client, leader].map(|it| self.state.host(it)));
                return Reason::ClockSkew { producer: client }.by(faults);
            }
            Some(ErrorCode::RecordListTooLarge) if !self.state.is_application(client) => {
                return Reason::ExceedsSegment(client).into();
            }
            // Other records of a real client may be small enough.
            Some(_) if !self.state.is_application(client) => return Reason::TooLarge { producer: client }.into(),
            _ => {}
        }
        let ahead = || {
            let other = self.facts?.delayed_produce(leader, client).filter(|other| *other != id)?;
            let (chain, cost) = self.high_watermark(self.wait(client, other, since)?)?;
            Some((chain.behind(Hop::EarlierWrite(other)), cost))
        };
        let replication = needs_all.then(|| self.high_watermark(wait).or_else(ahead)).flatten();
        let flush = self.leading(wait).filter(|it| it.is_flushing).and_then(|_| self.disk(leader, since));
        let harms = [self.link(client, leader, since), flush].into_iter().flatten().map(|it| (it.cost, it.chain()));
        let slowest = harms.chain(replication.map(|(chain, cost)| (cost, chain))).max_by_key(|(cost, _)| *cost);
        let is_flowing = || self.state.last_acks.get(&(client, leader)).is_some_and(|at| self.state.now - *at < STALL);
        let found = match (slowest, request) {
            (Some((_, chain)), _) if chain.is_known() => Some(chain),
            (None, Some(Request::Backoff(_, pause))) if pause >= LONG_BACKOFF => {
                Some(Reason::RetryBackoff { client }.into())
            }
            (_, Some(Request::Saturated(_))) if is_flowing() => Some(Reason::Backlog { client }.into()),
            // Requests also queue at the broker, each for its round of replication, before the client has to hold any back.
            (Some(_), Some(Request::Broker(_))) if is_flowing() && !self.state.faults.has_disturbed() => {
                Some(Reason::Backlog { client }.into())
            }
            (slowest, _) => {
                let duplicate = || Some(Reason::Operation(self.duplicate(partition)?).into());
                let locked = self.leading(wait).filter(|it| it.writes_isr).and_then(|_| self.isr_change(wait));
                locked.or_else(duplicate).or(slowest.map(|(_, chain)| chain))
            }
        };
        match found {
            // Without facts, it is not known to which broker the client sends.
            None if request.is_none() => {
                self.bypassed_leader(wait).or_else(|| self.failing_disk(wait, needs_all)).unwrap_or_else(Chain::unknown)
            }
            found => found.unwrap_or_else(Chain::unknown).behind(Hop::Leader(leader)),
        }
    }

    /// Explains a wait on whole Kafka by a replica whose broker keeps running with a failed log directory.
    fn failing_disk(&self, Wait { partition, leader, .. }: Wait, needs_all: bool) -> Option<Chain> {
        if !self.state.is_whole {
            return None;
        }
        let fault_of = |replica: ProcessId| self.state.acting_fault(&[FaultClass::DiskErrors], replica);
        if let Some(fault) = fault_of(leader) {
            return Some(Hindrance::blocking(Harm::FailedDir(leader), Some(fault)).chain().behind(Hop::Leader(leader)));
        }

        let (follower, fault) = partition.replicas.iter().find_map(|it| Some((*it, fault_of(*it)?)))?;
        let chain = if partition.isr.contains(&follower) {
            Hindrance::blocking(Harm::FailedDir(follower), Some(fault)).chain()
        } else {
            Reason::OfflineFollower { follower }.by([fault])
        };
        needs_all.then(|| chain.behind(Hop::Follower(follower)).behind(Hop::Leader(leader)))
    }

    /// Explains a wait for a leader that the client cannot reach, or that no longer leads.
    pub(super) fn lost_leader(&self, wait: Wait) -> Option<Chain> {
        Some(self.or_uninformed(self.missing_leader(wait)?, wait))
    }

    fn missing_leader(&self, wait: Wait) -> Option<Chain> {
        let Wait { client, id, partition, leader, since } = wait;
        let Some(outage) = self.outage(client, leader) else {
            let chain = match self.facts?.replica(leader, id) {
                Replica::Leader(_) => return None,
                Replica::Offline => self.failed_dir(leader).chain(),
                Replica::Idle | Replica::Follower { .. } => {
                    self.election(wait).unwrap_or_else(|| self.not_reelected(wait))
                }
            };
            return Some(chain.behind(Hop::NewLeader));
        };
        let outages: Option<Vec<Hindrance>> = partition.replicas.iter().map(|it| self.outage(client, *it)).collect();
        if let Some(outages) = outages {
            if let Some(chain) = partition.isr.iter().find_map(|member| self.prolonged_absence(*member, since)) {
                return Some(self.with_prolonging(chain, &partition.isr).behind(Hop::NewLeader));
            }
            let chain = self.no_replica(wait).by(outages.into_iter().filter_map(|it| it.fault));
            return Some(self.with_prolonging(chain, &partition.replicas));
        }
        let Some(mut chain) = self.failover(wait) else {
            return Some(Reason::LeaderUnreachable { client, leader }.by(outage.fault).behind(Hop::Leader(leader)));
        };
        chain.faults.extend(outage.fault);
        let premise = Self::premise_of(&chain, id, self.state.session_timeout());
        Some(chain.behind(Hop::NewLeader).provided(premise, outage.chain().behind(Hop::Leader(leader))))
    }

    /// Explains why the last leader does not lead although it has restarted.
    fn not_reelected(&self, Wait { id, partition, leader, since, .. }: Wait) -> Chain {
        let state = self.state;
        // A KRaft broker registers before it recovers its logs.
        if let Some(work) = SizeLog::work(state, leader, id) {
            return Reason::Operation(work.obstacle(state)).into();
        }
        let Some(stop) = state.faults.last_stop(leader).filter(|stop| stop.until >= since) else {
            return Chain::unknown();
        };

        // The controller may have passed the leadership to a replica that failed before it took over.
        let is_overdue =
            self.has_session(leader) && state.now - stop.until.min(state.now) > state.session_timeout() + ELECTION;
        let absent = Vec::from_iter(partition.isr.iter().filter(|member| !self.has_session(**member)));
        if is_overdue && !absent.is_empty() {
            let mut chain = Reason::SuccessorAbsent { leader }.by(stop.fault);
            for &member in absent {
                chain.faults.extend(self.session(member, since).and_then(|harm| harm.fault));
            }
            return self.with_prolonging(chain, &partition.isr);
        }
        Reason::NotReelected { leader }.by(stop.fault)
    }

    /// Returns the premise of a result of [`Self::failover`]. Anything that prevents a reaction matters only once the
    /// reaction is due, after `timeout`.
    pub(super) fn premise_of(chain: &Chain, id: TopicPartition, timeout: Span) -> Premise {
        match chain.reason {
            Reason::Failover { .. } => Premise::Failover(id),
            _ => Premise::Lasts(timeout),
        }
    }

    fn no_replica(&self, Wait { client, id, partition, .. }: Wait) -> Reason {
        let state = self.state;
        let all_down = !partition.replicas.iter().any(|replica| state.is_running(*replica));
        if !all_down && state.started_brokers().all(|broker| self.outage(client, broker).is_some()) {
            return Reason::ClientIsolated { client };
        }
        let stopped = self.stopped(partition);
        let replicas = partition.replicas.len();
        let only = if replicas == 1 { partition.replicas.iter().next().copied() } else { None };
        Reason::NoReplica { client, topic: id.topic, replicas, only, all_down, stopped }
    }

    /// Explains why the client gets no leader with a session; `None` if the current leader is one.
    pub(super) fn failover(&self, wait: Wait) -> Option<Chain> {
        let Wait { client, id, partition, leader, since } = wait;
        let state = self.state;
        if let Some(chain) = self.no_quorum() {
            return Some(chain);
        }
        let fault = |broker: &ProcessId| self.session(*broker, since)?.fault;
        let reachable = partition.replicas.iter().filter(|replica| self.outage(client, **replica).is_none());
        if !reachable.clone().any(|replica| self.has_session(*replica)) {
            // The client could use any replica that has a session, so the faults that hide those are necessary too.
            let electable = partition.replicas.iter().filter(|replica| self.has_session(**replica));
            let hiding = electable.filter_map(|replica| self.outage(client, *replica)?.fault);
            return Some(Reason::MinoritySide { producer: client }.by(reachable.filter_map(fault).chain(hiding)));
        }
        if self.has_session(leader) {
            return None;
        }
        let is_overdue = state.now - since > state.session_timeout() + ELECTION;
        let has_candidate = partition.isr.iter().any(|member| self.has_session(*member));
        if !has_candidate && (is_overdue || !state.allows_unclean_election(id.topic)) {
            let outside = partition.replicas.iter().filter(|replica| !partition.isr.contains(replica));
            let left = outside.filter_map(|replica| self.earlier_fault(*replica, *replica, since));
            let faults = partition.isr.iter().filter_map(fault).chain(left);
            let chain = Reason::NoIsrCandidate { leader, min_isr: state.min_isr(id) }.by(faults);
            return Some(self.with_prolonging(chain, &partition.isr));
        }
        // A new controller or quorum leader gives every session a full timeout once more.
        let has_expired =
            state.now - since.max(state.last_fault.unwrap_or_default()) > (state.session_timeout() + ELECTION) * 2;
        let expiry = || match has_expired {
            true => Chain::unknown(),
            false => Reason::Failover { leader, absence: state.absent.get(&leader).cloned() }.into(),
        };
        let mut chain = is_overdue.then(|| self.election(wait)).flatten().unwrap_or_else(expiry);
        chain.faults.extend(fault(&leader));
        Some(chain)
    }

    /// Explains why no in-sync replica has been made the leader.
    fn election(&self, Wait { partition, since, .. }: Wait) -> Option<Chain> {
        partition.isr.iter().filter(|it| self.state.is_running(**it)).find_map(|it| self.controller(*it, since))
    }

    /// Explains a request that is not waiting for the current leader.
    pub(super) fn detour(&self, wait: Wait, request: Request) -> Option<Chain> {
        let Wait { client, leader, since, .. } = wait;
        let link = |peer: Option<ProcessId>| Some(self.link(client, peer?, since)?.chain());
        match request {
            Request::Broker(broker) | Request::Saturated(broker) | Request::Backoff(broker, _) => {
                let former = self.state.broker(broker).filter(|broker| *broker != leader)?;
                Some(self.stale_leader(wait, former))
            }
            Request::Stranded(broker) => {
                let former = self.state.broker(broker).filter(|broker| *broker != leader)?;
                let faults = self.stale_leader(wait, former).faults;
                Some(Reason::Stranded { client, former }.by(faults).behind(Hop::Broker(former)))
            }
            Request::Bootstrap(peer) => {
                self.no_bootstrap(client).or_else(|| self.detour(wait, Request::Metadata(peer)))
            }
            Request::Metadata(peer) => {
                let chain = link(peer).or_else(|| self.stale_metadata(wait)).or_else(|| link(Some(leader)));
                // A client that the leader keeps rejecting refreshes its metadata in between.
                Some(chain?.behind(Hop::Metadata(peer)))
            }
            Request::ProducerId(peer) => {
                let chain = link(peer).or_else(|| self.controller(peer.unwrap_or(leader), since));
                Some(chain.unwrap_or_else(Chain::unknown).behind(Hop::ProducerId))
            }
        }
    }

    /// Explains a client that knows no broker, and can reach none of its bootstrap servers.
    fn no_bootstrap(&self, client: ProcessId) -> Option<Chain> {
        let mut lists = bootstrap::restricted(&self.state.deployment).into_iter().filter(|(it, _)| *it == client);
        lists.find_map(|(_, brokers)| {
            let servers: Vec<ProcessId> = brokers.into_iter().filter_map(|id| self.state.broker(id)).collect();
            let outages: Option<Vec<Hindrance>> = servers.iter().map(|server| self.outage(client, *server)).collect();
            let faults = outages?.into_iter().filter_map(|outage| outage.fault);
            Some(Reason::NoBootstrap { client, servers }.by(faults).behind(Hop::Metadata(None)))
        })
    }

    pub(super) fn stale_leader(&self, wait: Wait, former: ProcessId) -> Chain {
        let Wait { client, id, since, .. } = wait;
        let harm = self.link(client, former, since);
        let still_leads = self.facts.is_some_and(|facts| matches!(facts.replica(former, id), Replica::Leader(_)));
        if let Some(mut chain) = self.misdirected(client, former).filter(|_| !still_leads) {
            chain.faults.extend(harm.and_then(|it| it.fault));
            return chain.behind(Hop::Broker(former));
        }
        if let Some(mut chain) = self.blocked_refresh(wait, former) {
            chain.faults.extend(harm.and_then(|it| it.fault));
            return chain;
        }
        let chain = match harm {
            Some(harm) if harm.cost >= STALL => {
                // A cut keeps the client from learning that the broker is down.
                let faults = [harm.fault, self.state.cut(client, former)].into_iter().flatten();
                let faults = faults.chain(self.swallowed_close(client, former, since));
                let chain = Reason::StaleLeader { producer: client, former }.by(faults);
                match self.state.producer_config(client) {
                    Some(config) => {
                        let timeout = Span::from_ms(config.request_timeout_ms.into());
                        chain.provided(Premise::Reaches(since + timeout), harm.chain())
                    }
                    None => chain,
                }
            }
            _ if still_leads => {
                let of_controller = || self.controller(former, since)?.faults.first().copied();
                // A KRaft broker writes the metadata log before it applies it, so a stalled disk keeps it uninformed too.
                let disk = self.state.acting_fault(&[FaultClass::StallDisk], former).filter(|_| self.state.is_kraft());
                let is_fenced = !self.has_session(former);
                let fault = match disk {
                    Some(_) if !is_fenced => None,
                    _ => self.session_fault(former, since).or_else(of_controller),
                };
                // With its session back, a broker stays uninformed for as long as the controller cannot reach it.
                let cut = match self.state.controller {
                    Some(controller) if !is_fenced && !self.state.is_kraft() => self.state.cut(controller, former),
                    _ => None,
                };
                Reason::DeposedLeader { client, former, is_fenced }.by([fault, disk, cut].into_iter().flatten())
            }
            harm => harm.map(Hindrance::chain).or_else(|| self.stale_metadata(wait)).unwrap_or_else(Chain::unknown),
        };
        chain.behind(Hop::Broker(former))
    }

    /// Returns the fault that drops a client's packets to a dead broker. Its host would otherwise reset the connection
    /// at once, and no request would time out.
    fn swallowed_close(&self, client: ProcessId, broker: ProcessId, since: Instant) -> Option<FaultId> {
        if let Some(power_loss) = self.state.acting_fault(&[FaultClass::HostCrash], broker) {
            return Some(power_loss);
        }
        if !matches!(self.state.absent.get(&broker)?, Absence::Killed | Absence::Exited(_) | Absence::Rolled(_)) {
            return None;
        }
        let connection = self.state.connection(self.engine?, client, broker);
        let drops = [connection.lost, connection.blocked].into_iter().flatten().filter(|drop| drop.at >= since);
        drops.max_by_key(|drop| drop.at)?.by
    }

    /// Explains a client that is refused by a dead leader's host, and asks an unreachable broker for the new leader.
    /// No request to the former leader has to time out then.
    fn blocked_refresh(&self, Wait { client, since, .. }: Wait, former: ProcessId) -> Option<Chain> {
        let facts = self.engine?;
        let blocked = |peer| self.state.connection(facts, client, peer).blocked;
        let last_drop = |peer| blocked(peer).map(|it| it.at).filter(|at| *at >= since);
        let is_dead = matches!(self.state.absent.get(&former)?, Absence::Killed | Absence::Exited(_));
        if !is_dead || self.state.cut(client, former).is_some() || last_drop(former).is_some() {
            return None;
        }

        let (_, peer) = self.state.started_brokers().filter_map(|peer| Some((last_drop(peer)?, peer))).max()?;
        Some(self.outage(client, peer)?.chain().behind(Hop::Metadata(Some(peer))))
    }

    /// Explains a client that has not learned of a leader that was elected during its wait.
    fn stale_metadata(&self, Wait { client, partition, leader, since, .. }: Wait) -> Option<Chain> {
        let (former, _) = partition.replaced.filter(|(_, at)| *at + STALL >= since)?;
        let fault = self.state.failed_dirs.get(&former).copied().flatten();
        Some(Reason::StaleMetadata { client, leader }.by(fault.or_else(|| self.session_fault(former, since))))
    }

    /// Explains a real client or a transaction coordinator whose connection to the former leader is stuck or cut.
    fn bypassed_leader(&self, wait: Wait) -> Option<Chain> {
        let (former, replaced_at) = wait.partition.replaced?;
        // Whole Kafka's clients do not show their requests. One that has waited since before the election, and has lost
        // its way to the former leader, still waits for that broker.
        if self.state.is_whole {
            let is_waiting = wait.since <= replaced_at && self.link(wait.client, former, wait.since).is_some();
            return is_waiting.then(|| self.stale_leader(wait, former));
        }
        if self.facts?.connection(wait.client, former).stalled_since.is_some() {
            return Some(self.link(wait.client, former, wait.since)?.chain().behind(Hop::Broker(former)));
        }
        self.outage(wait.client, former).and(self.stale_metadata(wait))
    }

    /// Explains that no replica within the client's reach could collect `min.insync.replicas` copies, if that is so.
    fn too_few_replicas(&self, Wait { client, id, partition, .. }: Wait) -> Option<Chain> {
        let state = self.state;
        let replicas = &partition.replicas;
        let outages = |leader: ProcessId| replicas.iter().filter_map(move |other| self.outage(*other, leader));
        let mut best: Option<(usize, MinIsr, ProcessId)> = None;
        for leader in replicas.iter().copied().filter(|replica| self.outage(client, *replica).is_none()) {
            let reachable = replicas.len() - outages(leader).count();
            let min_isr = state.min_isr_at(id, Some(leader));
            if reachable >= min_isr.value {
                return None;
            }
            best = best.max(Some((reachable, min_isr, leader)));
        }
        let (reachable, min_isr, leader) = best?;
        let down = replicas.iter().filter(|replica| !state.is_running(**replica)).count();
        let stopped = self.stopped(partition);
        let missing: Vec<ProcessId> = replicas.iter().copied().filter(|it| !state.is_running(*it)).collect();
        let is_one_site = down > 1 && missing.iter().all(|it| state.site(*it) == state.site(missing[0]));
        let is_unused = |broker: &ProcessId| replicas.iter().all(|it| state.site(*it) != state.site(*broker));
        let misplaced = is_one_site.then(|| Some((missing[0], state.started_brokers().find(is_unused)?))).flatten();
        let reason = Reason::TooFewReplicas {
            misplaced,
            reachable,
            topic: id.topic,
            replicas: replicas.len(),
            down,
            min_isr,
            stopped,
        };
        Some(self.with_prolonging(reason.by(outages(leader).filter_map(|it| it.fault)), replicas))
    }
}
