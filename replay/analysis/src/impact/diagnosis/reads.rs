//! Follows a consumer's wait for a record: to the replica that it fetches from, or to its group's coordinator.

use faultline_types::id::{FaultId, Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::observation::StepClass;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::{Coordinator, Read, Request};

use super::chain::{Hop, Subject};
use super::{Chain, Diagnosis, Premise, Reason, Wait};
use crate::impact::obstacle::Obstacle;
use crate::impact::state::Absence;
use crate::impact::wording::consumer_config;

impl Diagnosis<'_> {
    /// Explains why neither a consumer nor its group has received a record that was acknowledged at `since`. `source`
    /// is the broker that it last fetched from, which matters only for real clients.
    pub(in crate::impact) fn read(
        &self,
        consumer: ProcessId,
        source: Option<ProcessId>,
        id: TopicPartition,
        since: Instant,
    ) -> Chain {
        let state = self.state;
        let group = state.group_of(consumer);
        let members = group.into_iter().flat_map(|group| state.members_of(group));
        let running: Vec<ProcessId> =
            [consumer].into_iter().chain(members).filter(|it| state.is_running(*it)).collect();
        let Some(&first) = running.first() else { return self.without_consumer(consumer) };
        if let Some(obstacle) = self.without_leader(id) {
            return Reason::Operation(obstacle).into();
        }
        // A member that is cut off may still consider itself the owner, while another one has the partition.
        let owners = running.iter().filter_map(|member| Some((*member, self.facts?.reader(*member, id)?)));
        let owner = owners.min_by_key(|(member, _)| self.is_cut_off(*member));
        let connected = running.iter().copied().find(|member| !self.is_cut_off(*member));
        let (reader, chain) = match (owner, connected) {
            (Some((owner, read)), Some(other)) if self.is_cut_off(owner) => match self.assignment(other, id, since) {
                Some(chain) => (other, Some(chain)),
                None => (owner, self.follow_read(owner, read, id, since)),
            },
            (Some((owner, read)), _) => (owner, self.follow_read(owner, read, id, since)),
            (None, _) if self.facts.is_none() || state.is_application(consumer) => {
                let wait = self.wait(consumer, id, since).filter(|_| state.is_running(consumer));
                let absent = || Some(self.absence(consumer)?.chain());
                (consumer, wait.and_then(|wait| self.fetch(wait, source.unwrap_or(wait.leader), None)).or_else(absent))
            }
            (None, member) => {
                let member = member.unwrap_or(first);
                // A group that is cut off from the start has no coordinator yet.
                let unreachable = || self.lost_leader(self.wait(member, id, since)?);
                let undiscovered = || self.undiscovered(member, id, since);
                (member, self.assignment(member, id, since).or_else(unreachable).or_else(undiscovered))
            }
        };
        // A consumer that keeps retrying a commit for a deleted topic reads none of its other topics either.
        let deleted = || Some(Reason::Operation(state.deleted_topic_of(reader)?).into());
        chain.or_else(deleted).unwrap_or_else(Chain::unknown).of(Subject::Reads(reader, id))
    }

    /// Explains why a consumer has not committed to `log`, although a commit was due at `since`.
    pub(in crate::impact) fn commit(&self, consumer: ProcessId, log: TopicPartition, since: Instant) -> Vec<Chain> {
        if let Some(absence) = self.absence(consumer) {
            return vec![absence.chain().of(Subject::Writes(consumer, log))];
        }
        let chains = self.write(consumer, log, since);
        // A member cannot commit during a rebalance.
        let rebalance = (!chains.iter().any(Chain::is_known)).then(|| self.assignment(consumer, log, since)).flatten();
        rebalance.map_or(chains, |chain| vec![chain.of(Subject::Writes(consumer, log))])
    }

    fn without_consumer(&self, consumer: ProcessId) -> Chain {
        let state = self.state;
        let group = state.group_of(consumer);
        let members = group.into_iter().flat_map(|group| state.members_of(group));
        let faults = members.chain([consumer]).filter_map(|member| state.faults.stopper(member));
        let down =
            |absence: &Absence| Reason::ConsumerDown { consumer, absence: absence.clone(), group: group.cloned() };
        state.absent.get(&consumer).map_or(Reason::Unknown, down).by(faults)
    }

    /// Explains why a stable group has not assigned an added partition, whose record was acknowledged at `since`.
    fn undiscovered(&self, member: ProcessId, partition: TopicPartition, since: Instant) -> Option<Chain> {
        let state = self.state;
        let (group, config) = (state.group_of(member)?, consumer_config(state, member)?);
        // With KIP-848 the coordinator assigns, and it knows the partition at once.
        let assigns = config.rebalancing() != Rebalancing::Consumer;
        // After that time a member has asked for metadata, so something else holds the group up.
        let is_due = state.now > since + Span::from_ms(config.metadata_max_age_ms.into());
        if !assigns || is_due || state.rebalancing.contains(group) || !state.is_undiscovered(partition, group) {
            return None;
        }

        let step = state.operations.latest(&[StepClass::AddPartitions]);
        let max_age_ms = config.metadata_max_age_ms;
        Some(Reason::Operation(Obstacle::Undiscovered { partition, group: group.clone(), max_age_ms, step }).into())
    }

    /// Returns whether a member cannot reach its coordinator.
    fn is_cut_off(&self, member: ProcessId) -> bool {
        self.coordinator_of(member).is_some_and(|(_, _, coordinator)| self.outage(member, coordinator).is_some())
    }

    /// Returns a consumer's group, its partition of `__consumer_offsets`, and the leader of that partition.
    fn coordinator_of(&self, consumer: ProcessId) -> Option<(&Group, TopicPartition, ProcessId)> {
        let group = self.state.group_of(consumer)?;
        let log = self.state.offsets_partition(group);
        Some((group, log, self.state.partitions.get(&log)?.leader?))
    }

    pub(super) fn follow_read(
        &self,
        consumer: ProcessId,
        read: Read,
        id: TopicPartition,
        since: Instant,
    ) -> Option<Chain> {
        match read {
            Read::Halted => Some(Reason::NoPosition { consumer }.into()),
            Read::Coordinator => self.assignment(consumer, id, since),
            Read::Output(output) => {
                let output = output?;
                self.write(consumer, output, since)
                    .into_iter()
                    .find(Chain::is_known)
                    .map(|it| it.behind(Hop::Output(output)))
            }
            Read::Fetch { request, position, is_from_follower } => {
                let wait = self.wait(consumer, id, since)?;
                match request {
                    Request::Broker(broker) if is_from_follower => {
                        self.follower_fetch(wait, self.state.broker(broker)?)
                    }
                    Request::Broker(broker) => self.fetch(wait, self.state.broker(broker)?, position),
                    _ => self.lost_leader(wait).or_else(|| self.detour(wait, request)),
                }
            }
        }
    }

    /// Explains a fetch from a broker that the consumer considers the leader.
    fn fetch(&self, wait: Wait, source: ProcessId, position: Option<u64>) -> Option<Chain> {
        let Wait { client: consumer, id, partition, leader, since } = wait;
        if let Some(chain) = self.lost_leader(wait) {
            return Some(chain);
        }
        if source != leader {
            let mut chain = self.stale_leader(wait, source);
            chain.reason = match chain.reason {
                Reason::StaleLeader { .. } => Reason::SourceUnreachable { consumer, source },
                Reason::DeposedLeader { .. } => Reason::StaleSource { consumer, source },
                other => other,
            };
            return Some(chain);
        }
        let has_more = self.leading(wait).zip(position).is_some_and(|(it, position)| position < it.high_watermark);
        let link = self.link(consumer, leader, since).map(|harm| (harm.clone().chain(), harm.cost));
        let commit = self.high_watermark(wait).filter(|(chain, _)| !has_more && chain.is_known());
        let is_strict = self.state.is_strict(Some(leader));
        let commit = commit.filter(|(chain, _)| is_strict || !matches!(chain.reason, Reason::IsrTooSmall { .. }));
        let (mut chain, _) = link.into_iter().chain(commit).max_by_key(|(_, cost)| *cost)?;
        chain.reason = match chain.reason {
            Reason::IsrShrink { follower, .. } => Reason::HighWatermark { follower },
            Reason::IsrTooSmall { in_sync, min_isr } => {
                let otherwise = Reason::UncommittedBelowMinIsr { in_sync, min_isr };
                self.outside_isr(id, partition).map_or(otherwise, Reason::Operation)
            }
            other => other,
        };
        Some(chain.behind(Hop::Leader(leader)))
    }

    /// Explains a fetch from a follower in the consumer's rack (KIP-392).
    fn follower_fetch(&self, wait: Wait, source: ProcessId) -> Option<Chain> {
        let Wait { client: consumer, partition, leader, since, .. } = wait;
        let chain = match (self.link(consumer, source, since), self.fetcher(wait, source)) {
            (Some(harm), _) if harm.is_outage() => Reason::SourceUnreachable { consumer, source }.by(harm.fault),
            _ if !self.state.is_running(leader) => return self.lost_leader(wait),
            (_, Some(harm)) if harm.is_outage() => {
                Reason::StaleFollower { consumer, source, is_cut_off: true }.by(harm.fault)
            }
            (_, harm) if !partition.isr.contains(&source) => {
                let fault = harm.and_then(|it| it.fault).or_else(|| self.session_fault(source, since));
                Reason::StaleFollower { consumer, source, is_cut_off: false }.by(fault)
            }
            (Some(harm), _) | (_, Some(harm)) => harm.chain(),
            (None, None) => self.high_watermark(wait)?.0.behind(Hop::Leader(leader)),
        };
        Some(chain.behind(Hop::Broker(source)))
    }

    /// Explains why a running member does not get a partition, or its position, from the coordinator.
    fn assignment(&self, member: ProcessId, id: TopicPartition, since: Instant) -> Option<Chain> {
        let (group, log, coordinator) = self.coordinator_of(member)?;
        let request = self.write(member, log, since).into_iter().rfind(Chain::is_known);
        let wait = || match self.facts?.coordinator(coordinator, group, id)? {
            Coordinator::Loading => Some(self.disk(coordinator, since)?.chain()),
            Coordinator::InitialDelay(delay) => Some(Reason::InitialDelay(delay).by(self.restarter(group, since))),
            Coordinator::Members(members) => {
                let chains = members.into_iter().filter_map(|(it, timeout)| self.awaited(member, it, timeout, since));
                chains.min_by_key(|chain| chain.reason == Reason::Rebalance)
            }
        };
        let chain = match request {
            Some(chain) if chain.reason.is_blocking() => chain,
            request => wait().or(request)?,
        };
        Some(chain.behind(Hop::Coordinator(log)))
    }

    /// Explains why the coordinator of `waiting` does not hear from the member `id`.
    fn awaited(&self, waiting: ProcessId, id: MemberId, timeout: Span, since: Instant) -> Option<Chain> {
        let state = self.state;
        let facts = self.facts?;
        let (group, log, coordinator) = self.coordinator_of(waiting)?;
        let Some(member) = state.members_of(group).find(|member| facts.member_id(*member) == Some(id)) else {
            // No process has this id any more. A member that never got an assignment is the one that stopped last.
            let stop = |member| Some((member, state.faults.last_stop(member)?));
            let known = state.member_processes.get(&id).copied();
            let candidates = state.members_of(group).filter(|member| known.is_none_or(|it| it == *member));
            let (member, stop) = candidates.filter_map(stop).max_by_key(|(_, stop)| stop.until)?;
            let chain = Reason::SilentMember { member, absence: Some(stop.absence.clone()), timeout }.by(stop.fault);
            if consumer_config(state, member).is_some_and(|config| config.group_instance_id.is_some()) {
                let returns = Reason::StaticMemberAway { member, absence: stop.absence.clone() }.by(stop.fault);
                return Some(chain.provided(Premise::MemberExpiry, returns));
            }
            return Some(chain);
        };
        if let Some(outage) = self.outage(member, coordinator) {
            let absence = state.absent.get(&member).cloned();
            let chain = Reason::SilentMember { member, absence, timeout }.by(outage.fault);
            return Some(chain.provided(Premise::MemberExpiry, outage.chain().behind(Hop::Member(member))));
        }
        if member == waiting && !state.rebalancing.contains(group) || state.deleted_topic_of(member).is_some() {
            return None;
        }
        let request = self.write(member, log, since).into_iter().find(Chain::is_known);
        let rebalance =
            || state.rebalancing.contains(group).then(|| Reason::Rebalance.by(self.restarter(group, since)));
        Some(request.or_else(rebalance)?.behind(Hop::Member(member)))
    }

    /// Returns the faults that stopped members of a group during a wait that began at `since`.
    fn restarter(&self, group: &Group, since: Instant) -> Vec<FaultId> {
        self.state.members_of(group).filter_map(|member| self.earlier_fault(member, member, since)).collect()
    }
}
