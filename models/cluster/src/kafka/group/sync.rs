//! SyncGroup, Heartbeat and LeaveGroup.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, MemberId};
use faultline_types::observation::{Observation, RemovalReason};

use super::messages::{Assignment, CoordinatorRecord, GroupResponse, Membership, SyncGroup};
use super::runtime::Reply;
use super::state::Phase;
use super::{GroupCoordinator, Host, Pending, observe_session_renewed, observe_state};
use crate::kafka::protocol::{ErrorCode, Origin};

impl GroupCoordinator {
    pub(super) fn sync(&mut self, host: &mut Host<'_, '_>, origin: Origin, sync: SyncGroup) {
        let name = sync.membership.group.clone();
        match self.try_sync(host, origin, sync) {
            Ok(()) => self.limit_wait(host, origin, name),
            Err(error) => host.respond(origin, GroupResponse::Sync(Err(error))),
        }
    }

    fn try_sync(&mut self, host: &mut Host<'_, '_>, origin: Origin, sync: SyncGroup) -> Result<(), ErrorCode> {
        let SyncGroup { membership, assignment, encoded } = sync;
        let name = &membership.group;
        let id = membership.member;
        let has_runtime = self.has_runtime();
        // A rebalance in progress is lost with the previous coordinator. Before 4.0, the error says so.
        self.check(name).map_err(|error| match error {
            ErrorCode::CoordinatorLoadInProgress if !has_runtime => ErrorCode::RebalanceInProgress,
            error => error,
        })?;
        let group = self.groups.get_mut(name).ok_or(ErrorCode::UnknownMemberId)?;
        group.check(&membership)?;
        let leads = group.leader == Some(id);
        let phase = group.phase;
        // A returning leader reads its metadata after its JoinGroup, so partitions may have been added in between.
        let is_returning_leader = leads && phase == Phase::Stable && !membership.instance.is_none();
        if is_returning_leader
            && !self.defects.has(Defect::StaticLeaderMissesPartitions)
            && group.members.values().all(|member| member.subscription.encoded.is_none())
            && group.is_assignment_outdated(host.cache)
        {
            self.maybe_prepare(host, name);
            return Err(ErrorCode::RebalanceInProgress);
        }

        let member = group.members.get_mut(&id).ok_or(ErrorCode::UnknownMemberId)?;
        match phase {
            Phase::Empty => Err(ErrorCode::UnknownMemberId),
            Phase::PreparingRebalance(_) => Err(ErrorCode::RebalanceInProgress),
            Phase::Stable => {
                // `classicGroupSyncToClassicGroup` leaves the session as it is.
                if !has_runtime {
                    member.renew_session(host.ctx.now);
                }
                group.unsynced.remove(&id);
                host.respond(origin, member.synced_response());
                Ok(())
            }
            Phase::CompletingRebalance => {
                let earlier = member.awaiting_sync.replace(origin);
                group.unsynced.remove(&id);
                if leads {
                    let encoded: ChunkedMap<_, _> = encoded.0.into_iter().collect();
                    for (id, member) in &mut group.members {
                        member.encoded_assignment = encoded.get(id).copied().unwrap_or_default();
                    }
                    let assignments = assignment.iter().map(|(id, share)| (*id, Arc::clone(share))).collect();
                    let record = CoordinatorRecord::Generation(Arc::new(group.stored(name.clone(), &assignments)));
                    let generation = group.generation;
                    let pending = Pending::Assignment { group: name.clone(), generation, assignments: assignment };
                    let partition = self.partition_of(name);
                    self.appends.append(host, &self.config, partition, [record].into(), pending);
                }
                self.forget_parked(earlier, Reply::ForgottenSync);
                Ok(())
            }
        }
    }

    /// Completes the sync phase after the append of the leader's assignment succeeded or failed.
    pub(super) fn assignment_stored(
        &mut self,
        host: &mut Host<'_, '_>,
        name: &Group,
        generation: i32,
        assignments: &Assignment,
        error: ErrorCode,
    ) {
        let Some(group) = self.groups.get_mut(name) else { return };
        if group.phase != Phase::CompletingRebalance || group.generation != generation {
            return;
        }
        let error = store_error(error);
        let mut given: ChunkedMap<_, _> = assignments.iter().map(|(id, share)| (*id, Arc::clone(share))).collect();
        for (id, member) in &mut group.members {
            member.assignment =
                if error == ErrorCode::None { given.remove(id).unwrap_or_default() } else { Arc::default() };
            if let Some(origin) = member.awaiting_sync.take() {
                let answer =
                    if error == ErrorCode::None { member.synced_response() } else { GroupResponse::Sync(Err(error)) };
                host.respond(origin, answer);
                member.renew_session(host.ctx.now);
            }
        }
        if error == ErrorCode::None {
            group.transition_to(Phase::Stable);
            let assignment = group.members.iter().map(|(id, member)| (*id, Arc::clone(&member.assignment))).collect();
            host.ctx.observe(Observation::GroupAssigned { group: name.clone(), generation, assignment });
            observe_state(host.ctx, &self.config, name, group);
        } else {
            self.maybe_prepare(host, name);
            self.maybe_complete_join(host, name);
        }
    }

    pub(super) fn heartbeat(&mut self, host: &mut Host<'_, '_>, membership: &Membership) -> Result<(), ErrorCode> {
        match self.check(&membership.group) {
            // Report success: the member's session restarts when the load completes.
            Err(ErrorCode::CoordinatorLoadInProgress) => return Ok(()),
            other => other?,
        }
        let group = self.groups.get_mut(&membership.group).ok_or(ErrorCode::UnknownMemberId)?;
        group.check(membership)?;
        let phase = group.phase;
        let member = group.members.get_mut(&membership.member).ok_or(ErrorCode::UnknownMemberId)?;
        member.renew_session(host.ctx.now);
        match phase {
            Phase::Empty => Err(ErrorCode::UnknownMemberId),
            Phase::PreparingRebalance(_) => Err(ErrorCode::RebalanceInProgress),
            Phase::CompletingRebalance | Phase::Stable => {
                observe_session_renewed(host.ctx, membership);
                Ok(())
            }
        }
    }

    pub(super) fn leave(&mut self, host: &mut Host<'_, '_>, name: &Group, member: MemberId) -> Result<(), ErrorCode> {
        self.check(name)?;
        let group = self.groups.get_mut(name).ok_or(ErrorCode::UnknownMemberId)?;
        // Admin clients remove the members of a KIP-848 group with this request too.
        if group.consumer.as_ref().is_some_and(|it| it.state.members.contains_key(&member)) {
            self.remove_consumer(host, name, member, RemovalReason::Left);
            return Ok(());
        }
        if group.pending.remove(&member).is_some() {
            // `classicGroupLeaveToClassicGroup` rebalances although the member had never joined.
            if group.phase != Phase::Empty && self.has_runtime() {
                self.maybe_prepare(host, name);
            }
            self.maybe_complete_join(host, name);
            return Ok(());
        }
        if !group.members.contains_key(&member) {
            return Err(ErrorCode::UnknownMemberId);
        }
        self.remove_member(host, name, member, RemovalReason::Left);
        Ok(())
    }

    /// `removeMemberAndUpdateGroup`.
    pub(super) fn remove_member(&mut self, host: &mut Host<'_, '_>, name: &Group, id: MemberId, reason: RemovalReason) {
        self.drop_member(host, name, id, reason);
        self.maybe_prepare(host, name);
        self.maybe_complete_join(host, name);
    }

    /// Removes a member without starting a rebalance.
    pub(super) fn drop_member(&mut self, host: &mut Host<'_, '_>, name: &Group, id: MemberId, reason: RemovalReason) {
        let Some(member) = self.groups.get_mut(name).and_then(|group| group.remove(id)) else { return };
        host.ctx.observe(Observation::MemberRemoved { group: name.clone(), member: id, reason, clock: host.ctx.now });
        // `maybeInvokeJoinCallback`: a pending request from the removed member fails, so that it rejoins.
        if let Some(origin) = member.awaiting_join {
            let refused = super::messages::JoinRefused { error: ErrorCode::UnknownMemberId, member: None };
            host.respond(origin, GroupResponse::Join(Err(refused)));
        }
        // Kafka does not do the same for a SyncGroup.
        self.forget_parked(member.awaiting_sync, Reply::ForgottenSync);
    }
}

/// Translates the result of a generation's append into the error for its members (`GroupMetadataManager.storeGroup`).
pub(super) fn store_error(error: ErrorCode) -> ErrorCode {
    match error {
        ErrorCode::UnknownTopicOrPartition | ErrorCode::NotEnoughReplicas | ErrorCode::NotEnoughReplicasAfterAppend => {
            ErrorCode::CoordinatorNotAvailable
        }
        ErrorCode::NotLeaderOrFollower | ErrorCode::KafkaStorageError => ErrorCode::NotCoordinator,
        ErrorCode::RequestTimedOut => ErrorCode::RebalanceInProgress,
        ErrorCode::MessageTooLarge => ErrorCode::UnknownServerError,
        error => error,
    }
}
