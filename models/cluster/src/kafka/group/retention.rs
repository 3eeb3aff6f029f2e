//! The expiry of committed offsets and of empty groups (KIP-211; `cleanupGroupMetadata`, `removeExpiredOffsets`).

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, Topic, TopicPartition};
use faultline_types::kafka::cleanup::events::ExpiredOffsets;
use faultline_types::observation::{GroupState, Observation};
use faultline_types::options::OptionValue;
use faultline_types::time::{Instant, Span};

use super::messages::CoordinatorRecord;
use super::state::{GroupMetadata, Phase, Stored};
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::inter_broker_protocol::ProtocolVersion;

impl GroupCoordinator {
    /// Scans all groups, if `offsets.retention.check.interval.ms` has passed. The scan has no timer, because it finds
    /// nothing in most runs: the broker calls this after every input.
    pub(in crate::kafka) fn expire_offsets(&mut self, host: &mut Host<'_, '_>) {
        let now = host.ctx.now;
        if now.since(*self.last_scan.get_or_insert(now)).as_ms() < self.config.offsets_retention_check_interval_ms {
            return;
        }
        self.last_scan = Some(now);
        for name in self.groups.keys().filter(|name| self.check(name).is_ok()).cloned().collect::<Vec<_>>() {
            self.expire_group(host, &name);
        }
    }

    /// Removes a group's expired offsets, and the group itself if it has neither members nor offsets left.
    fn expire_group(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        let wall = host.ctx.wall;
        let busy = self.pending_commits(name);
        let group = &self.groups[name];
        let subscribed = group.subscribed_topics();
        let has_expired = |(partition, stored): &(&TopicPartition, &Stored)| {
            !busy.contains(partition) && self.has_expired(group, subscribed.contains(&partition.topic), stored, wall)
        };
        let emptied = group.empty_since.filter(|_| group.phase == Phase::Empty && group.consumer.is_none());
        let age = |stored: &Stored| wall.since(emptied.unwrap_or(stored.committed));
        let offsets: Vec<_> = group.offsets.iter().filter(has_expired).map(|(id, it)| (*id, age(it))).collect();
        let state = group.state();
        let is_unused = state == GroupState::Empty && offsets.len() == group.offsets.len() && busy.is_empty();
        let mut records = Vec::new();
        if let Some(group) = self.groups.get_mut(name).filter(|_| !offsets.is_empty()) {
            for (partition, _) in &offsets {
                group.offsets.remove(partition);
                records.push(CoordinatorRecord::OffsetTombstone { group: name.clone(), partition: *partition });
            }
            let subscribed = subscribed.into_iter().collect();
            let expired =
                ExpiredOffsets { group: name.clone(), state, subscribed, offsets, retention: self.retention() };
            host.ctx.observe(Observation::OffsetsExpired { expired: Box::new(expired) });
        }
        if is_unused {
            self.groups.remove(name);
            records.push(CoordinatorRecord::GroupTombstone(name.clone()));
            self.observe_deletion(host, name);
        }
        if !records.is_empty() {
            let partition = self.partition_of(name);
            self.appends.append(host, &self.config, partition, records.into(), Pending::Nothing);
            self.arm(host.ctx);
        }
    }

    fn retention(&self) -> Span {
        Span::from_ns(u64::from(self.config.offsets_retention_minutes).saturating_mul(60_000_000_000))
    }

    /// Returns the partitions for which a group's commit awaits replication or the end of its transaction.
    fn pending_commits(&self, name: &Group) -> ChunkedSet<TopicPartition> {
        let transactional = self.pending_offsets.get(&self.partition_of(name).partition);
        let mut partitions: ChunkedSet<_> = transactional.iter().flat_map(|it| it.partitions_of(name)).collect();
        for pending in self.appends.pending.values() {
            if let Pending::Commit { commit, .. } = pending
                && commit.membership.group == *name
            {
                partitions.extend(commit.offsets.iter().map(|(partition, _)| *partition));
            }
        }
        partitions
    }

    /// `Group.offsetExpirationCondition`.
    fn has_expired(&self, group: &GroupMetadata, is_subscribed: bool, stored: &Stored, wall: Instant) -> bool {
        let is_old = |since| wall.since(since) >= self.retention();
        let has_old_format = || ProtocolVersion::parse("2.1").is_ok_and(|new| self.config.rules(self.defects).0 < new);
        match group.phase {
            _ if self.defects.has(Defect::OffsetsExpireOnLoad) && stored.is_loaded && has_old_format() => true,
            _ if self.defects.has(Defect::OffsetsExpireWhileActive) => is_old(stored.committed),
            // Under KIP-848, the age counts from the commit even if the group has only just become empty.
            _ if group.consumer.is_some() => !is_subscribed && is_old(stored.committed),
            Phase::Empty => is_old(group.empty_since.unwrap_or(stored.committed)),
            // A member without topics is not a consumer, or its subscription could not be read.
            Phase::Stable if group.members.values().any(|member| member.subscription.topics.is_empty()) => false,
            Phase::Stable => !is_subscribed && is_old(stored.committed),
            // With the bug, the subscriptions are those of the last generation. An empty one has no strategy.
            Phase::PreparingRebalance(_) if self.defects.has(Defect::OffsetsExpireDuringRebalance) => {
                group.strategy.is_none() && group.generation > 0 && is_old(stored.committed)
            }
            Phase::PreparingRebalance(_) | Phase::CompletingRebalance => false,
        }
    }
}

impl GroupMetadata {
    /// Returns the topics that any member subscribes to.
    pub(super) fn subscribed_topics(&self) -> ChunkedSet<Topic> {
        let classic = self.members.values().map(|member| &member.subscription.topics);
        let modern = self.consumer.iter().flat_map(|it| it.state.members.values()).map(|member| &member.topics);
        classic.chain(modern).flat_map(|topics| topics.iter().copied()).collect()
    }
}
