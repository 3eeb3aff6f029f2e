//! ConsumerGroupHeartbeat (`GroupMetadataManager.consumerGroupHeartbeat`, `consumerGroupLeave`).

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::MemberId;
use faultline_types::kafka::group::consumer::{
    ConsumerGroupState, ConsumerHeartbeat, ConsumerHeartbeatResponse, ConsumerMember, MemberState,
};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::RemovalReason;
use faultline_types::time::{Instant, Span};

use super::{ConsumerGroup, reconcile, session_timeout, target};
use crate::kafka::group::messages::GroupResponse;
use crate::kafka::group::runtime::Reply;
use crate::kafka::group::state::{GroupMetadata, Phase};
use crate::kafka::group::{GroupCoordinator, Host, observe_membership};
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::messages::Ctx;

/// The shortest time between two target assignments of a group, since 4.3.
const ASSIGNMENT_INTERVAL: Span = Span::from_secs(1);

impl GroupCoordinator {
    pub(in crate::kafka::group) fn consumer_heartbeat(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        request: ConsumerHeartbeat,
    ) {
        match self.try_consumer_heartbeat(host, &request) {
            Ok(response) => self.reply(host, origin, request.group, Reply::ConsumerHeartbeat(response)),
            Err(error) => host.respond(origin, GroupResponse::ConsumerHeartbeat(Err(error))),
        }
    }

    fn try_consumer_heartbeat(
        &mut self,
        host: &mut Host<'_, '_>,
        request: &ConsumerHeartbeat,
    ) -> Result<ConsumerHeartbeatResponse, ErrorCode> {
        let rules = self.appends.runtime.as_ref().ok_or(ErrorCode::UnsupportedVersion)?.rules;
        validate(request)?;
        let name = &request.group;
        let id = request.member;
        let now = host.ctx.now;
        self.check(name)?;
        let heartbeat_interval = Span::from_ms(self.config.group_consumer_heartbeat_interval_ms.into());
        let session = session_timeout(&self.config);
        let filters_target = self.is_since_4(2);
        let refuses_zero = self.defects.has(Defect::EpochZeroRefused);
        let waits_for_clock = self.defects.has(Defect::AssignmentOnWallClock);
        let group = self.consumer_group(request)?;
        let mut state = ConsumerGroupState::clone(&group.state);
        if request.member_epoch < ConsumerHeartbeat::JOIN {
            self.consumer_leave(host, state, request)?;
            return Ok(ConsumerHeartbeatResponse {
                member_epoch: request.member_epoch,
                heartbeat_interval: Span::ZERO,
                assignment: None,
            });
        }

        let predecessor = holder_of_instance(&state, request);
        let before = admit(host.ctx, &mut state, request, refuses_zero)?;
        if let Some(predecessor) = predecessor {
            group.topic_ids.on_replaced(predecessor, id);
        }
        let mut member = before.clone().unwrap_or_default();
        member.instance = if request.instance.is_none() { member.instance } else { request.instance };
        member.rebalance_timeout = request.rebalance_timeout.unwrap_or(member.rebalance_timeout);
        member.topics = request.topics.clone().unwrap_or(member.topics);
        member.assignor = request.assignor.or(member.assignor);
        let members_changed = before.as_ref().is_none_or(|before| before.topics != member.topics);
        state.members.insert(id, member.clone());
        target::update_epoch(&mut state, host.cache, members_changed);
        // `canComputeNextTargetAssignment` reads the wall clock, so a step backwards delays the assignment.
        let assigned_at = group.assigned_at.filter(|at| waits_for_clock || *at <= host.ctx.wall);
        let is_recent = assigned_at.is_some_and(|at| millis(host.ctx.wall) < millis(at + ASSIGNMENT_INTERVAL));
        if state.epoch > state.target_epoch && !(rules.batches_assignments && is_recent) {
            target::update_target(&mut state, host.cache);
            group.topic_ids.on_target(&state, host.cache);
            group.assigned_at = Some(host.ctx.wall);
        }
        // The target may be older than the subscription or the metadata (`CurrentAssignmentBuilder.subscribedTopicIds`).
        let is_assignable =
            |topic| !filters_target || member.topics.contains(&topic) && group.topic_ids.is_current(topic, host.cache);
        let is_outdated = |holder, topic| group.topic_ids.is_outdated(holder, topic);
        if let Some(next) =
            reconcile::step(&state, id, request.owned.as_deref(), rules.supported_version, is_assignable, is_outdated)
        {
            if next.state == MemberState::UnrevokedPartitions {
                group.revocations.insert(id, now + next.rebalance_timeout);
            } else {
                group.revocations.remove(&id);
                group.topic_ids.on_revoked(id);
            }
            state.members.insert(id, next.clone());
            member = next;
        }
        group.sessions.insert(id, now + session);
        self.write_consumer_group(host, state);
        observe_membership(host.ctx, name, MembershipEvent::Heartbeat { member: id, epoch: member.epoch, clock: now });

        // A member sends all fields after a failure, when it may have missed an assignment.
        let is_full = request.rebalance_timeout.is_some() && request.topics.is_some() && request.owned.is_some();
        let has_changed = before.is_none_or(|before| before.assigned != member.assigned);
        let assignment = (is_full || has_changed).then(|| member.assignment());
        Ok(ConsumerHeartbeatResponse { member_epoch: member.epoch, heartbeat_interval, assignment })
    }

    /// Returns the request's group. A join creates it, or converts an empty classic group
    /// (`getOrMaybeCreateConsumerGroup`).
    fn consumer_group(&mut self, request: &ConsumerHeartbeat) -> Result<&mut ConsumerGroup, ErrorCode> {
        let name = &request.group;
        if request.member_epoch == ConsumerHeartbeat::JOIN {
            // Since 4.3, epoch 1 is the empty assignment that precedes the first computed one (`ModernGroup`).
            let epoch = i32::from(self.is_since_4(3));
            let group = self.groups.entry(name.clone()).or_default();
            if group.consumer.is_none() && group.phase == Phase::Empty {
                let state = ConsumerGroupState { epoch, target_epoch: epoch, ..ConsumerGroupState::new(name.clone()) };
                let consumer = ConsumerGroup::new(Arc::new(state));
                let offsets = std::mem::take(&mut group.offsets);
                *group = GroupMetadata { consumer: Some(consumer), offsets, ..GroupMetadata::default() };
            }
        }
        self.groups.get_mut(name).and_then(|group| group.consumer.as_mut()).ok_or(ErrorCode::GroupIdNotFound)
    }

    fn consumer_leave(
        &mut self,
        host: &mut Host<'_, '_>,
        mut state: ConsumerGroupState,
        request: &ConsumerHeartbeat,
    ) -> Result<(), ErrorCode> {
        if holder_of_instance(&state, request).is_some_and(|holder| holder != request.member) {
            return Err(ErrorCode::FencedInstanceId);
        }
        let member = state.members.get_mut(&request.member).ok_or(ErrorCode::UnknownMemberId)?;
        if request.member_epoch == ConsumerHeartbeat::LEAVE_TEMPORARILY {
            (member.epoch, member.revoking) = (ConsumerHeartbeat::LEAVE_TEMPORARILY, Arc::default());
            if self.is_since_4(3) {
                // Its successor holds the partitions from its first epoch (`resetAssignedPartitionsEpochsToZero`).
                member.assigned = member.assigned.iter().map(|(partition, _)| (*partition, 0)).collect();
            }
            // The rebalance timeout applies only to the epoch in which it was scheduled.
            self.consumer_group(request)?.revocations.remove(&request.member);
            self.write_consumer_group(host, state);
        } else {
            self.remove_consumer(host, &request.group, request.member, RemovalReason::Left);
        }
        Ok(())
    }
}

fn millis(wall: Instant) -> u64 {
    wall.since(Instant::ZERO).as_ms()
}

/// `throwIfConsumerGroupHeartbeatRequestIsInvalid`.
fn validate(request: &ConsumerHeartbeat) -> Result<(), ErrorCode> {
    let is_valid = match request.member_epoch {
        ConsumerHeartbeat::JOIN => {
            let owns_nothing = request.owned.as_ref().is_some_and(|owned| owned.is_empty());
            owns_nothing && request.rebalance_timeout.is_some() && request.topics.is_some()
        }
        ConsumerHeartbeat::LEAVE_TEMPORARILY => !request.instance.is_none(),
        epoch => epoch >= ConsumerHeartbeat::LEAVE,
    };
    if is_valid { Ok(()) } else { Err(ErrorCode::InvalidRequest) }
}

/// Returns the member that has the request's instance id, if it has one.
fn holder_of_instance(state: &ConsumerGroupState, request: &ConsumerHeartbeat) -> Option<MemberId> {
    let mut members = state.members.iter().filter(|_| !request.instance.is_none());
    members.find(|(_, member)| member.instance == request.instance).map(|(id, _)| *id)
}

/// Returns the sender as the group knows it, or `None` for a new member. A static member that joins takes over from the
/// member that has released its instance id (`getOrMaybeSubscribeStaticConsumerGroupMember`).
fn admit(
    ctx: &mut Ctx<'_>,
    state: &mut ConsumerGroupState,
    request: &ConsumerHeartbeat,
    refuses_zero: bool,
) -> Result<Option<ConsumerMember>, ErrorCode> {
    let id = request.member;
    let epoch = request.member_epoch;
    let joins = epoch == ConsumerHeartbeat::JOIN;
    let holder = holder_of_instance(state, request);
    if joins && !request.instance.is_none() {
        // Unlike in a classic group, the first holder wins. `throwIfInstanceIdIsUnreleased` does not compare member
        // ids, so it also refuses a holder that repeats its join.
        let has_left = |holder: &MemberId| state.members[holder].epoch == ConsumerHeartbeat::LEAVE_TEMPORARILY;
        if holder.is_some_and(|holder| !has_left(&holder)) {
            return Err(ErrorCode::UnreleasedInstanceId);
        }
        let event = MembershipEvent::StaticJoin {
            instance: request.instance,
            member: id,
            replaced: holder.filter(|it| *it != id),
        };
        observe_membership(ctx, &request.group, event);
        if let Some(previous) = holder.filter(has_left).and_then(|holder| state.members.remove(&holder)) {
            return Ok(Some(ConsumerMember { epoch: 0, previous_epoch: 0, ..previous }));
        }
    } else if holder.is_some_and(|holder| holder != id) {
        return Err(ErrorCode::FencedInstanceId);
    }
    let Some(member) = state.members.get(&id) else {
        return if joins { Ok(None) } else { Err(ErrorCode::UnknownMemberId) };
    };
    if epoch == member.epoch || joins && !refuses_zero {
        return Ok(Some(member.clone()));
    }
    // `throwIfConsumerGroupMemberEpochIsInvalid`: the previous epoch means that the last response was lost.
    // After a failure a client reports its partitions, so a heartbeat without them is a delayed one.
    let owned = request.owned.as_ref().ok_or(ErrorCode::FencedMemberEpoch)?;
    let assignment = member.assignment();
    let unrevoked: Arc<[_]> = owned.iter().copied().filter(|partition| !assignment.contains(partition)).collect();
    if epoch < member.epoch && epoch == member.previous_epoch && unrevoked.is_empty() {
        return Ok(Some(member.clone()));
    }
    observe_membership(ctx, &request.group, MembershipEvent::EpochFenced { member: id, epoch, unrevoked });
    Err(ErrorCode::FencedMemberEpoch)
}
