//! Waivers for producers, groups and transactions.

use faultline_types::id::{BrokerId, Group, ProcessId, Topic};
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::time::Instant;

use super::Waivers;
use crate::check_log::Permit;
use crate::config::ProcessKind;
use crate::recovery::conditions::{Conditions, Subject};

/// A producer that waits for a partition, with a waiver.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StalledWrite {
    producer: ProcessId,
    leader: Option<BrokerId>,
    permit: Permit,
}

impl Waivers<'_> {
    /// Returns why a consumer that has reached a partition's reported end may not have read all of it, if so.
    pub(in crate::checker) fn unreliable_final_read(&self, partition: usize) -> Option<&'static str> {
        if self.is_contested(partition) {
            Some("two processes share a broker id, so consumers may not reach the leaders")
        } else if self.stray_leader(partition).is_some() {
            Some("a leader that missed its removal still answers consumers")
        } else if self.leaderless(partition).is_some() {
            Some("a partition has lost every replica that may lead it")
        } else {
            let permit = self.stuck_offset(partition).and_then(|_| self.of(&Subject::StableOffset(partition)));
            permit.map(|_| "a transaction that cannot end holds the last stable offset")
        }
    }

    /// Returns why the high watermark that consumers see may never advance, if so. From Kafka 3.7 it needs
    /// `min.insync.replicas` (KIP-966). Without a controller, no ISR shrinks and no deposed leader learns of it.
    pub(in crate::checker) fn frozen_high_watermark(&self, partition: usize) -> Option<Permit> {
        if self.checker.quorum.is_lost() {
            Some(Permit::VotersLost)
        } else if self.checker.permanent.as_ref().is_some_and(|permanent| !permanent.has_quorum) {
            Some(Permit::NoSurvivingQuorum)
        } else if self.views.roster.config.operations.caps_min_isr {
            self.too_few(partition)
        } else {
            None
        }
    }

    /// Reports the groups whose offsets partition has too few replicas left. They may still read, but have not recovered.
    pub(in crate::checker) fn uncommittable(&self, since: Instant, unmet: &mut Conditions<'_>) {
        let roster = &self.views.roster;
        for group in roster.config.groups.iter().map(|it| &it.group).filter(|it| self.members(it).next().is_some()) {
            let name = roster.config.offsets_partition(group);
            if roster.partition(name).and_then(|it| self.too_few(it)) == Some(Permit::TooFewSurvivingReplicas) {
                unmet.add(since, Subject::Group(group.clone()), || {
                    format!("group {group} cannot commit offsets to {name}")
                });
            }
        }
    }

    pub(super) fn writes(&self, partition: usize, producer: Option<ProcessId>) -> Option<Permit> {
        let of_producer = |producer| {
            self.access(producer, partition)
                .or_else(|| self.application(producer))
                .or_else(|| self.held_up(producer, partition))
                .or_else(|| self.without_input(producer, partition))
        };
        self.commits(partition).or_else(|| self.producers(partition, producer).into_iter().find_map(of_producer))
    }

    /// Waives a transform whose last send has failed, and that cannot read the input for another.
    fn without_input(&self, transform: ProcessId, output: usize) -> Option<Permit> {
        let group = self.checker.groups.group_of(transform).filter(|_| !self.checker.produce.is_pending(output))?;
        let is_input = |partition: &usize| self.checker.groups.read_to(transform, *partition) > Some(0);
        self.views.store.live_partitions().filter(is_input).find_map(|input| self.reads(group, input))
    }

    /// Returns the given producer, or else those that may write to the partition.
    fn producers(&self, partition: usize, producer: Option<ProcessId>) -> Vec<ProcessId> {
        match (producer, self.checker.produce.writers(partition)) {
            (Some(producer), _) => vec![producer],
            (None, []) => self.all(ProcessKind::Producer),
            (None, writers) => writers.iter().copied().filter(|it| !self.views.roster.is_lost(*it)).collect(),
        }
    }

    /// Waives writes that queue behind the same producer's waived writes, in its buffer or on its connection.
    fn held_up(&self, producer: ProcessId, partition: usize) -> Option<Permit> {
        let is_held_up = self.checker.produce.is_held_up(producer, partition, self.checker.deadline.quiet()?);
        let leader = self.leader(partition);
        let mut own = self.stalled_writes.get_or_init(|| self.stalled()).iter().filter(|it| it.producer == producer);
        own.find(|it| is_held_up || leader.is_some() && it.leader == leader).map(|it| it.permit)
    }

    fn stalled(&self) -> Vec<StalledWrite> {
        let mut stalled = Vec::new();
        for (_, partition, producer) in self.checker.produce.late(self.views) {
            for producer in self.producers(partition, producer) {
                let permit = self.access(producer, partition);
                stalled.extend(permit.map(|permit| StalledWrite { producer, leader: self.leader(partition), permit }));
            }
        }
        stalled.sort_unstable();
        stalled.dedup();
        stalled
    }

    pub(super) fn group(&self, group: &Group) -> Option<Permit> {
        let roster = &self.views.roster;
        let offsets = roster.partition(roster.config.offsets_partition(group))?;
        let of_member = |member| self.access(member, offsets).or_else(|| self.application(member));
        self.stray_leader(offsets).or_else(|| self.members(group).find_map(of_member))
    }

    pub(super) fn reads(&self, group: &Group, partition: usize) -> Option<Permit> {
        let roster = &self.views.roster;
        // A consumer may fetch from any replica (KIP-392).
        let replicas = self.replicas(partition);
        let of_member = |member| {
            let isolated = self.checker.transactions.reads_committed(member).then_some(partition);
            self.access(member, partition)
                .or_else(|| self.degraded(&[member], &replicas))
                .or_else(|| self.stable_offset(isolated?))
        };
        self.stray_leader(partition)
            .or_else(|| self.members(group).find_map(of_member))
            .or_else(|| self.brokers(&replicas))
            .or_else(|| self.group(group))
            // A member gets no committed offset while a transaction has one pending (KIP-447).
            .or_else(|| {
                roster.config.transactions.as_ref().filter(|it| it.transforms.contains(group))?;
                self.stable_offset(roster.partition(roster.config.offsets_partition(group))?)
            })
    }

    /// A transaction needs its coordinator, its partitions, and the links between their leaders and its producer.
    pub(super) fn transaction(&self, id: &TransactionalId) -> Option<Permit> {
        let transactions = &self.checker.transactions;
        let producers: Vec<_> = transactions.processes_of(id).filter(|it| !self.views.roster.is_lost(*it)).collect();
        let is_written = |it: &usize| self.checker.produce.writers(*it).iter().any(|writer| producers.contains(writer));
        let mut partitions = transactions.partitions_of(id, self.views);
        partitions.extend(self.views.store.live_partitions().filter(is_written));
        let leaders: Vec<_> = partitions.iter().filter_map(|partition| self.leader(*partition)).collect();
        let of_partition = |&partition: &usize| {
            self.commits(partition)
                .or_else(|| self.stray_leader(partition))
                .or_else(|| producers.iter().find_map(|producer| self.access(*producer, partition)))
        };
        let roster = &self.views.roster;
        let mut latest = roster.config.partitions.iter().filter_map(|it| roster.partition(it.partition));
        let is_deleted = latest.any(|it| !self.views.store.is_live(it) && is_written(&it));
        let lost =
            transactions.unrepaired_loss(id, self.views).or(is_deleted.then_some(Permit::TopicDeletedInTransaction));
        lost.or_else(|| partitions.iter().find_map(of_partition))
            .or_else(|| self.brokers(&self.surviving(&leaders)))
            .or_else(|| self.shared_markers(id, &leaders))
    }

    /// Waives markers that travel with one that cannot commit. A coordinator sends all markers for a leader in one
    /// request, and retries all if that times out (`TransactionMarkerChannelManager`).
    fn shared_markers(&self, id: &TransactionalId, leaders: &[BrokerId]) -> Option<Permit> {
        if !self.checker.transactions.awaits_markers(id) {
            return None;
        }
        let is_stuck_there = |partition: &usize| {
            self.leader(*partition).is_some_and(|it| leaders.contains(&it)) && self.stuck_offset(*partition).is_some()
        };
        self.views.store.live_partitions().filter(is_stuck_there).find_map(|partition| self.commits(partition))
    }

    pub(super) fn stable_offset(&self, partition: usize) -> Option<Permit> {
        let holders = self.checker.transactions.holders(partition, self.stuck_offset(partition)?, self.views);
        self.commits(partition)
            .or_else(|| holders.into_iter().find_map(|(id, lost)| lost.or_else(|| self.transaction(id))))
    }

    fn stuck_offset(&self, partition: usize) -> Option<u64> {
        self.checker.transactions.stuck_offset(partition, self.checker.deadline.quiet(), self.views)
    }

    /// Returns the waiver of a client's transactions, if it has any.
    fn application(&self, client: ProcessId) -> Option<Permit> {
        let views = self.views;
        if let Some(id) = self.checker.transactions.id_of(client) {
            return self.transaction(id);
        }
        // The id, and so the coordinator, is unknown until the first transaction begins.
        if !self.checker.transactions.is_transactional(client) {
            return None;
        }
        let mut states =
            views.store.live_partitions().filter(|it| views.roster.name(*it).topic == Topic::TRANSACTION_STATE);
        states.find_map(|partition| self.access(client, partition))
    }

    /// Returns the reason, if any, why a client may not find, reach or be served by a partition's leader.
    fn access(&self, client: ProcessId, partition: usize) -> Option<Permit> {
        let roster = &self.views.roster;
        let brokers = roster.brokers.iter().enumerate().filter(|(_, (_, process))| roster.wanted(*process));
        let mut misleading = brokers.filter(|(broker, _)| self.checker.converges.is_stale(partition, *broker));
        self.commits(partition)
            .or_else(|| self.degraded(&[client], &self.surviving(self.leader(partition).as_slice())))
            .or_else(|| misleading.find_map(|(_, (_, process))| self.server(*process)))
            .or_else(|| self.no_bootstrap(client))
    }

    /// Waives a client that cannot start or rebootstrap, because all its bootstrap servers are gone.
    fn no_bootstrap(&self, client: ProcessId) -> Option<Permit> {
        let is_usable = |it: &ProcessId| self.views.roster.wanted(*it) && self.degraded(&[client], &[*it]).is_none();
        let mut lists = self.checker.bootstrap.iter().filter(|(owner, _)| *owner == client);
        lists.any(|(_, brokers)| !self.surviving(brokers).iter().any(is_usable)).then_some(Permit::PermanentlyDegraded)
    }

    /// A stray leader answers fetches without records. As a coordinator it can store nothing, and never tells its
    /// clients to look for another one. The same holds for a former leader whose id a second process has taken.
    fn stray_leader(&self, partition: usize) -> Option<Permit> {
        if self.is_contested(partition) {
            return Some(Permit::DuplicateBrokerId);
        }
        self.checker.operations.no_stray.has_stray_leader(partition, self.views).then_some(Permit::MissedStopReplica)
    }

    fn is_contested(&self, partition: usize) -> bool {
        self.replicas(partition).iter().any(|broker| self.checker.replacements.is_contested(*broker))
    }

    fn leader(&self, partition: usize) -> Option<BrokerId> {
        self.views.store.partition(partition)?.leader
    }

    fn members(&self, group: &Group) -> impl Iterator<Item = ProcessId> {
        let members = self.views.roster.config.group(group).into_iter().flat_map(|it| &it.members);
        members.copied().filter(|member| !self.views.roster.is_lost(*member))
    }
}
