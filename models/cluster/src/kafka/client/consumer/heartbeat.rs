//! Membership with `group.protocol=consumer` (KIP-848): `ConsumerHeartbeatRequestManager` and
//! `ConsumerMembershipManager`. The member adopts each assignment that a heartbeat response brings, and reports the
//! result in its next heartbeat. It has no session timer of its own.

use std::sync::Arc;

use faultline_types::id::{MemberId, TopicPartition};
use faultline_types::kafka::group::consumer::{ConsumerHeartbeat, ConsumerHeartbeatResponse};
use faultline_types::time::Span;

use super::KafkaConsumer;
use super::member::{Member, Stage};
use crate::kafka::client::network::Node;
use crate::kafka::group::messages::GroupRequest;
use crate::kafka::protocol::{ErrorCode, Request};
use crate::messages::Ctx;

impl KafkaConsumer {
    /// Advances a member whose connection to the coordinator is ready.
    pub(super) fn step_consumer_protocol(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        if ctx.now < member.not_before {
            return;
        }
        if let Some(closing) = member.closing {
            return self.commit_last(ctx, member, channel, closing);
        }
        if member.commit.is_none() && !self.pending_revocation(member).is_empty() {
            self.commit_before_revocation(ctx, member, channel);
        }
        if member.heartbeat.is_none() && ctx.now >= member.heartbeat_due {
            let epoch = member.generation.unwrap_or(ConsumerHeartbeat::JOIN);
            let request = self.heartbeat_request(ctx, member, epoch);
            member.heartbeat = Some(self.network.send(ctx, channel, Request::Group(Box::new(request))));
        }
        self.fetch_committed(ctx, member, channel);
        if member.stage == Stage::Stable {
            self.maybe_commit(ctx, member, channel);
        }
    }

    /// Builds a heartbeat with the fields that the coordinator may not know (`HeartbeatState.buildRequestData`).
    pub(super) fn heartbeat_request(&self, ctx: &mut Ctx<'_>, member: &mut Member, member_epoch: i32) -> GroupRequest {
        let config = &self.spec.config;
        let reported = member.reported.replace(Arc::clone(&member.assigned));
        let is_full = reported.is_none();
        GroupRequest::ConsumerHeartbeat(ConsumerHeartbeat {
            group: member.group.clone(),
            member: *member.id.get_or_insert_with(|| MemberId(ctx.random.word())),
            member_epoch,
            instance: member.instance,
            rebalance_timeout: is_full.then(|| Span::from_ms(config.max_poll_interval_ms.into())),
            topics: is_full.then(|| Arc::clone(&member.topics)),
            assignor: config.group_remote_assignor.filter(|_| is_full),
            owned: member.reported.clone().filter(|_| reported != member.reported),
        })
    }

    pub(super) fn on_consumer_heartbeat(
        &mut self,
        ctx: &mut Ctx<'_>,
        member: &mut Member,
        answer: Result<ConsumerHeartbeatResponse, ErrorCode>,
    ) {
        match answer {
            Ok(ConsumerHeartbeatResponse { member_epoch, heartbeat_interval, assignment }) => {
                member.heartbeat_due = ctx.now + heartbeat_interval;
                if member.generation.replace(member_epoch).is_none() {
                    member.stage = Stage::Stable;
                    member.commit_due = ctx.now + Span::from_ms(self.spec.config.auto_commit_interval_ms.into());
                }
                member.target = assignment.or(member.target.take());
                self.reconcile(ctx, member);
            }
            Err(error) => {
                member.reported = None;
                let was_member = member.generation.is_some();
                match error {
                    ErrorCode::GroupIdNotFound if !was_member => self.fail(ctx, member, Some(error)),
                    ErrorCode::FencedMemberEpoch | ErrorCode::UnknownMemberId | ErrorCode::GroupIdNotFound => {
                        member.forget_generation(true);
                        self.revoke_if_assigned(ctx, member);
                        self.pause(ctx, member);
                    }
                    error => self.on_group_error(ctx, member, error),
                }
            }
        }
    }

    /// Adopts the coordinator's assignment. If that takes partitions away, stops fetching them instead, so that their
    /// offsets can be committed first (`maybeReconcile`).
    pub(super) fn reconcile(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        if member.closing.is_some() || !self.pending_revocation(member).is_empty() {
            return;
        }
        let target = member.target.clone().unwrap_or_else(|| Arc::clone(&member.assigned));
        let revoked = member.assigned.iter().filter(|partition| !target.contains(partition));
        let revoked: Vec<_> = revoked.filter_map(|partition| self.network.metadata.index(*partition)).collect();
        for index in &revoked {
            self.partitions[*index as usize].is_revoking = true;
            self.withdraw(*index);
        }
        if revoked.is_empty() {
            member.target = None;
            if member.reported.as_ref() != Some(&target) {
                member.heartbeat_due = ctx.now;
            }
            if member.reported.as_ref() != Some(&target) || member.assigned_in != member.generation {
                self.assign(ctx, member, target);
            }
        }
    }

    /// Returns the assigned partitions that the member no longer fetches.
    pub(super) fn pending_revocation(&self, member: &Member) -> Arc<[TopicPartition]> {
        let is_revoking = |index: u32| self.partitions[index as usize].is_revoking;
        member.assigned.iter().copied().filter(|it| self.network.metadata.index(*it).is_some_and(is_revoking)).collect()
    }

    /// Sends the commit that precedes a revocation, and retries it until the rebalance timeout
    /// (`maybeAutoCommitSyncBeforeRebalance`).
    fn commit_before_revocation(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        let until = match member.stage {
            Stage::Revoking(until) => until,
            _ => ctx.now + Span::from_ms(self.spec.config.max_poll_interval_ms.into()),
        };
        member.stage = Stage::Revoking(until);
        let commits = self.spec.config.enable_auto_commit || member.processed.is_some();
        if !(commits && ctx.now < until && self.commit(ctx, member, channel)) {
            self.finish_revocation(ctx, member);
        }
    }
}
