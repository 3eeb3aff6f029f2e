//! Joins that need no second round trip for a member id: static members (KIP-345), and JoinGroup before version 4.
//! Only real clients send them.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::application::Blob;
use faultline_types::id::{MemberId, TopicPartition};

use super::messages::{CoordinatorRecord, GroupResponse, JoinGroup, JoinRefused, Joined};
use super::state::{GroupMetadata, Phase};
use super::{GroupCoordinator, Host, Pending, join};
use crate::kafka::protocol::{ErrorCode, Origin};

impl GroupCoordinator {
    /// Adds a member under the new id `id` (`doNewMemberJoinGroup`), or lets it take over its instance's membership.
    pub(super) fn join_directly(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        id: MemberId,
        join: &JoinGroup,
    ) -> Result<(), ErrorCode> {
        let group = self.groups.entry(join.group.clone()).or_default();
        if !group.supports(&join.strategies) {
            return Err(ErrorCode::InconsistentGroupProtocol);
        }
        let Some((old, mut member)) =
            group.member_of(join.subscription.instance).and_then(|old| group.members.remove_entry(&old))
        else {
            join::add(host.ctx, group, id, origin, join);
            self.maybe_prepare(host, &join.group);
            return Ok(());
        };
        // `replaceStaticMember`.
        if let Some(origin) = member.awaiting_join.take() {
            host.respond(
                origin,
                GroupResponse::Join(Err(JoinRefused { error: ErrorCode::FencedInstanceId, member: None })),
            );
        }
        if let Some(origin) = member.awaiting_sync.take() {
            host.respond(origin, GroupResponse::Sync(Err(ErrorCode::FencedInstanceId)));
        }
        member.update(join);
        member.renew_session(host.ctx.now);
        group.members.insert(id, member);
        group.fenced.insert(old);
        let previous_leader = group.leader;
        group.leader = previous_leader.map(|leader| if leader == old { id } else { leader });
        // `updateStaticMemberAndRebalance`: a stable group does not rebalance. The response names the previous leader,
        // so that a returning leader does not compute an assignment.
        let unchanged = group.strategy.filter(|it| group.phase == Phase::Stable && group.elect_strategy() == Some(*it));
        if let Some((strategy, leader)) = unchanged.zip(previous_leader) {
            let joined = Joined { generation: group.generation, strategy, leader, members: Arc::default() };
            host.respond(origin, GroupResponse::Join(Ok(joined)));
            let record =
                CoordinatorRecord::Generation(Arc::new(group.stored(join.group.clone(), &group.assignments())));
            let partition = self.partition_of(&join.group);
            self.appends.append(host, &self.config, partition, [record].into(), Pending::Nothing);
        } else {
            group.members.entry(id).and_modify(|member| member.awaiting_join = Some(origin));
            self.maybe_prepare(host, &join.group);
        }
        Ok(())
    }
}

impl GroupMetadata {
    /// Returns the member that has this `group.instance.id`.
    fn member_of(&self, instance: Blob) -> Option<MemberId> {
        let mut members = self.members.iter().filter(|_| !instance.is_none());
        members.find(|(_, member)| member.subscription.instance == instance).map(|(id, _)| *id)
    }

    /// Returns the current assignment.
    pub(super) fn assignments(&self) -> BTreeMap<MemberId, Arc<[TopicPartition]>> {
        self.members.iter().map(|(id, member)| (*id, Arc::clone(&member.assignment))).collect()
    }
}
