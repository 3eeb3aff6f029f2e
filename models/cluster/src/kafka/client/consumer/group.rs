//! Group membership (`AbstractCoordinator`): finding the coordinator, joining, and heartbeats. An eager member
//! revokes all partitions before it joins. A cooperative member keeps reading, revokes what the new assignment lacks, and
//! then joins again (KIP-429).

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, MemberId, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::close::CloseStep;
use super::member::{Member, Stage};
use super::{KafkaConsumer, Phase};
use crate::kafka::client::network::Node;
use crate::kafka::group::messages::{Assignment, GroupRequest, GroupResponse, JoinRefused, Joined, SyncGroup};
use crate::kafka::protocol::{ErrorCode, Request};
use crate::messages::Ctx;

/// Margin added to the rebalance timeout for a JoinGroup request (`JOIN_GROUP_TIMEOUT_LAPSE`).
const JOIN_LAPSE: Span = Span::from_secs(5);

/// Time after a fatal error until the application has created a new consumer: a supervisor's default restart delay.
const RESTART_DELAY: Span = Span::from_secs(5);

impl KafkaConsumer {
    /// Advances the membership state machine and sets its timer.
    pub(super) fn run_member(&mut self, ctx: &mut Ctx<'_>) {
        let Some(mut member) = self.member.take() else { return };
        self.step(ctx, &mut member);
        let deadline = member.next_deadline(ctx.now, self.spec.config.enable_auto_commit);
        if let Some(at) = deadline.into_iter().chain(self.gives_up_at(&member)).min() {
            member.alarm.at(ctx, at.max(ctx.now));
        }
        self.member = Some(member);
    }

    fn step(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        if !self.started {
            return;
        }
        let api_timeout = Span::from_ms(self.spec.config.default_api_timeout_ms.into());
        if member.processed.is_some_and(|since| ctx.now - since >= api_timeout) {
            // `commitSync` throws an exception, and the application continues polling.
            member.processed = None;
        }
        let is_rebalancing = matches!(member.stage, Stage::Joining(_) | Stage::Assigning | Stage::Syncing(_));
        if is_rebalancing && member.processed.take().is_some() {
            // A cooperative member keeps reading, but its `commitSync` throws RebalanceInProgressException.
            let group = member.group.clone();
            let generation = member.generation.unwrap_or(-1);
            ctx.observe(Observation::CommitFailed { group, generation, error: ErrorCode::RebalanceInProgress });
        }
        if self.gives_up_at(member).is_some_and(|at| ctx.now >= at) {
            self.give_up(ctx, member);
        }
        // The heartbeat thread: "session timed out without receiving a heartbeat response". sarama has no such timer.
        let has_timer = self.spec.config.client != ClientProfile::Sarama;
        if has_timer && member.coordinator.is_some() && member.sends_heartbeats() && ctx.now >= member.session_until {
            self.lose_coordinator(ctx, member, true);
        }
        if let Some(closing) = member.closing.filter(|it| !self.commits_before_leaving(ctx.now, member, *it)) {
            return self.leave(ctx, member, closing);
        }
        let Some(coordinator) = member.coordinator else { return self.find_coordinator(ctx, member) };
        let channel = Node::Coordinator(coordinator);
        if !self.network.ready_on(ctx, channel) {
            return;
        }
        if member.rebalancing == Rebalancing::Consumer {
            return self.step_consumer_protocol(ctx, member, channel);
        }
        if member.sends_heartbeats() && member.heartbeat.is_none() && ctx.now >= member.heartbeat_due {
            member.heartbeat_due = ctx.now + Span::from_ms(self.spec.config.heartbeat_interval_ms.into());
            if let Some(membership) = member.membership() {
                let request = Request::Group(Box::new(GroupRequest::Heartbeat(membership)));
                member.heartbeat = Some(self.network.send(ctx, channel, request));
            }
        }
        if ctx.now < member.not_before {
            return;
        }
        if let Some(closing) = member.closing {
            return self.commit_last(ctx, member, channel, closing);
        }
        match member.stage {
            Stage::Unjoined => self.prepare_join(ctx, member, channel),
            Stage::Assigning => self.assign_partitions(ctx, member, channel),
            Stage::Stable => {
                self.fetch_committed(ctx, member, channel);
                self.maybe_commit(ctx, member, channel);
            }
            // The last commit failed with a retriable error.
            Stage::Revoking(until) if member.commit.is_none() => {
                let is_overdue = ctx.now >= until && !self.spec.defects.has(Defect::CommitBlocksJoin);
                if is_overdue || !self.commit(ctx, member, channel) {
                    self.finish_revocation(ctx, member);
                    self.prepare_join(ctx, member, channel);
                }
            }
            // The rebalance waits for the commit.
            Stage::Revoking(_) | Stage::Joining(_) | Stage::Syncing(_) => {}
        }
    }

    fn find_coordinator(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        if member.finding.is_some() || ctx.now < member.not_before {
            return;
        }
        // If no node is ready, the next channel event triggers another attempt.
        if let Some(node) = self.network.least_loaded_ready(ctx) {
            let request = Request::Group(Box::new(GroupRequest::FindCoordinator { group: member.group.clone() }));
            member.finding = Some((node, self.network.send(ctx, node, request)));
        }
    }

    /// Marks the coordinator as unknown, and closes its connection if `disconnect` (`markCoordinatorUnknown`).
    pub(super) fn lose_coordinator(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, disconnect: bool) {
        let Some(old) = member.coordinator else { return };
        member.failures += 1;
        if disconnect {
            self.network.disconnect(ctx, Node::Coordinator(old));
        }
        if let Some(commit) = member.lose_coordinator() {
            self.commit_failed(ctx, member, &commit, ErrorCode::NetworkException);
        }
        self.pause(ctx, member);
    }

    /// Backs off for `retry.backoff.ms`. Clients since 3.7 double the backoff only within one `poll`, and reset it in
    /// the next.
    pub(super) fn pause(&self, ctx: &Ctx<'_>, member: &mut Member) {
        member.not_before = ctx.now + Span::from_ms(self.spec.config.retry_backoff_ms.into());
    }

    /// Commits one last time, revokes the partitions that the member cannot keep, then joins (`joinGroupIfNeeded`).
    fn prepare_join(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        if member.commit.is_some() {
            return;
        }
        if !member.assigned.is_empty() && !member.is_prepared {
            let is_eager = member.rebalancing == Rebalancing::Eager;
            let commits = self.spec.config.enable_auto_commit && member.generation.is_some();
            if commits && self.commit(ctx, member, channel) {
                member.stage = Stage::Revoking(ctx.now + Span::from_ms(self.spec.config.max_poll_interval_ms.into()));
                if is_eager && !self.spec.defects.has(Defect::FetchDuringRevocation) {
                    self.stop_fetching();
                }
                return;
            }
            if is_eager || member.generation.is_none() {
                self.revoke(ctx, member);
            } else {
                member.is_prepared = true;
            }
        }
        self.join(ctx, member, channel);
    }

    /// Stops fetching until the partitions are revoked.
    pub(super) fn stop_fetching(&mut self) {
        self.revoking = true;
        (0..self.partitions.len() as u32).for_each(|index| self.withdraw(index));
    }

    /// Revokes the partitions once the generation's last commit has succeeded or been abandoned.
    pub(super) fn finish_revocation(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        if !matches!(member.stage, Stage::Revoking(_)) {
            return;
        }
        member.stage = Stage::Unjoined;
        match member.rebalancing {
            Rebalancing::Cooperative if member.closing.is_none() => member.is_prepared = true,
            Rebalancing::Consumer if member.closing.is_none() => {
                member.stage = Stage::Stable;
                self.release(ctx, member, self.pending_revocation(member));
                self.reconcile(ctx, member);
            }
            _ => self.revoke(ctx, member),
        }
    }

    fn join(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        let config = &self.spec.config;
        let rebalance = Span::from_ms(config.max_poll_interval_ms.into()) + JOIN_LAPSE;
        let timeout = rebalance.max(Span::from_ms(config.request_timeout_ms.into()));
        if member.rebalancing == Rebalancing::Cooperative {
            ctx.observe(Observation::Membership {
                group: member.group.clone(),
                event: Box::new(MembershipEvent::Claim),
            });
        }
        member.new_id = (member.id.is_none() && !member.instance.is_none()).then(|| MemberId(ctx.random.word()));
        let request = Request::Group(Box::new(GroupRequest::Join(member.join_request(config))));
        member.stage = Stage::Joining(self.network.send_within(ctx, channel, request, timeout));
    }

    /// Revokes all partitions.
    pub(super) fn revoke(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        let partitions = Arc::clone(&member.assigned);
        self.release(ctx, member, partitions);
    }

    /// Revokes all partitions, if there are any.
    pub(super) fn revoke_if_assigned(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        if !member.assigned.is_empty() {
            self.revoke(ctx, member);
        }
    }

    /// Gives up `partitions`: `onPartitionsRevoked`, or `onPartitionsLost` if the generation has ended. Every
    /// revocation goes through this function.
    fn release(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, partitions: Arc<[TopicPartition]>) {
        member.assigned = member.assigned.iter().copied().filter(|it| !partitions.contains(it)).collect();
        for index in partitions.iter().filter_map(|id| self.network.metadata.index(*id)).collect::<Vec<_>>() {
            self.withdraw(index);
            self.partitions[index as usize].release();
        }
        self.revoking = false;
        member.owned = Arc::clone(&partitions);
        member.processed = None;
        let generation = member.generation.unwrap_or(-1);
        let lost = member.generation.is_none();
        ctx.observe(Observation::Revoked { group: member.group.clone(), generation, partitions, lost });
    }

    /// Adopts an assignment that includes all partitions that the member has now. The others start at their committed
    /// offsets.
    pub(super) fn assign(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, partitions: Arc<[TopicPartition]>) {
        let (Some(id), Some(generation)) = (member.id, member.generation) else { return };
        for partition in partitions.iter().filter(|partition| !member.assigned.contains(partition)) {
            // The assignor may have seen a partition that this member's metadata does not have yet.
            let index = self.network.metadata.index_or_add(*partition);
            self.grow();
            self.partitions[index as usize].phase = Phase::Committed;
            // An OffsetFetch in flight lacks this partition, or is older than its previous owner's last commit.
            member.fetch = None;
        }
        (member.assigned, member.assigned_in) = (Arc::clone(&partitions), Some(generation));
        member.lacks_positions = true;
        ctx.observe(Observation::Assigned { group: member.group.clone(), member: id, generation, partitions });
    }

    /// Handles an error that the consumer cannot recover from. The application replaces it with a new consumer.
    pub(super) fn fail(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, error: Option<ErrorCode>) {
        let event = Box::new(MembershipEvent::Fatal { error });
        ctx.observe(Observation::Membership { group: member.group.clone(), event });
        member.forget_generation(false);
        self.revoke_if_assigned(ctx, member);
        self.lose_coordinator(ctx, member, true);
        member.not_before = ctx.now + RESTART_DELAY;
    }

    /// Handles a response from the coordinator, or to FindCoordinator.
    pub(super) fn on_group_response(
        &mut self,
        ctx: &mut Ctx<'_>,
        from: Node,
        correlation: u32,
        response: GroupResponse,
    ) {
        let Some(mut member) = self.member.take() else { return };
        match response {
            GroupResponse::Coordinator(answer) if member.finding == Some((from, correlation)) => {
                member.finding = None;
                self.on_coordinator(ctx, &mut member, answer);
            }
            GroupResponse::Join(answer) if member.stage == Stage::Joining(correlation) => {
                self.on_joined(ctx, &mut member, from, answer);
            }
            GroupResponse::Sync(answer) if member.stage == Stage::Syncing(correlation) => {
                self.on_synced(ctx, &mut member, answer);
            }
            GroupResponse::Heartbeat(error) if member.heartbeat == Some(correlation) => {
                member.heartbeat = None;
                self.on_heartbeat(ctx, &mut member, error);
            }
            GroupResponse::ConsumerHeartbeat(answer) if member.heartbeat == Some(correlation) => {
                member.heartbeat = None;
                self.on_consumer_heartbeat(ctx, &mut member, answer);
            }
            GroupResponse::Leave(_) | GroupResponse::ConsumerHeartbeat(_) => {
                if let Some(closing) = member.closing.as_mut().filter(|it| it.step == CloseStep::Leaving(correlation)) {
                    closing.step = CloseStep::Closed;
                }
            }
            GroupResponse::Commit(error) => self.on_committed(ctx, &mut member, correlation, error),
            GroupResponse::Fetch(answer) if member.fetch == Some(correlation) => {
                member.fetch = None;
                self.on_fetched_committed(ctx, &mut member, answer);
            }
            _ => {}
        }
        self.member = Some(member);
    }

    /// Handles the loss of a connection that the member may have been using.
    pub(super) fn on_group_lost(&mut self, ctx: &mut Ctx<'_>, from: Node) {
        let Some(mut member) = self.member.take() else { return };
        // A lookup of the coordinator also fails if its connection does. sarama's attempts time out one after another,
        // so for it only connections that fail before any timeout count.
        let is_lookup = member.finding.is_some_and(|(node, _)| node == from);
        let config = &self.spec.config;
        let is_refused = ctx.now - member.confirmed < Span::from_ms(config.request_timeout_ms.into());
        let may_be_lookup = member.coordinator.is_none() && (is_refused || config.client != ClientProfile::Sarama);
        member.failures += u32::from(is_lookup || may_be_lookup);
        if is_lookup {
            member.finding = None;
            self.pause(ctx, &mut member);
        }
        if member.coordinator.is_some_and(|id| Node::Coordinator(id) == from) {
            let is_joining = matches!(member.stage, Stage::Joining(_) | Stage::Syncing(_));
            self.lose_coordinator(ctx, &mut member, false);
            // A disconnect is retriable, so the member keeps its id (KAFKA-13214).
            if is_joining && self.spec.defects.has(Defect::ResetOnRetriableError) {
                member.forget_generation(false);
            }
        }
        self.member = Some(member);
    }

    fn on_coordinator(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, answer: Result<BrokerId, ErrorCode>) {
        match answer {
            Ok(coordinator) => {
                member.coordinator = Some(coordinator);
                member.session_until = ctx.now + Span::from_ms(self.spec.config.session_timeout_ms.into());
            }
            Err(_) => {
                member.failures += 1;
                self.network.request_update();
                self.pause(ctx, member);
            }
        }
    }

    fn on_joined(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, from: Node, answer: Result<Joined, JoinRefused>) {
        member.stage = Stage::Unjoined;
        match answer {
            Ok(joined) => {
                member.id = member.id.or(member.new_id);
                let is_repeated = member.generation.replace(joined.generation) == Some(joined.generation);
                if !is_repeated || self.spec.defects.has(Defect::FirstAssignmentWins) {
                    member.led = None;
                }
                self.start_session(ctx, member);
                if Some(joined.leader) == member.id {
                    self.lead(ctx, member, from, joined);
                } else {
                    self.network.metadata.set_topics(Arc::clone(&member.topics));
                    self.sync(ctx, member, from, Arc::default());
                }
            }
            // Keep the assigned id and rejoin immediately.
            Err(JoinRefused { error: ErrorCode::MemberIdRequired, member: id }) => member.id = id,
            Err(JoinRefused { error, .. }) => self.on_rebalance_error(ctx, member, error),
        }
    }

    /// Handles the error of a JoinGroup or SyncGroup. A member that was dropped must prepare its next join again, and so
    /// loses its partitions (KAFKA-12983).
    fn on_rebalance_error(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, error: ErrorCode) {
        let stays_prepared = member.is_prepared && self.spec.defects.has(Defect::OwnedSurvivesReset);
        self.on_group_error(ctx, member, error);
        member.is_prepared |= stays_prepared;
    }

    /// Sends SyncGroup. If the connection is not ready, the member joins again.
    pub(super) fn sync(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node, assignment: Assignment) {
        member.stage = Stage::Unjoined;
        if let Some(membership) = member.membership()
            && self.network.ready_on(ctx, channel)
        {
            let request = Request::Group(Box::new(GroupRequest::Sync(SyncGroup {
                membership,
                assignment,
                encoded: Default::default(),
            })));
            member.stage = Stage::Syncing(self.network.send(ctx, channel, request));
        }
    }

    fn on_synced(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, answer: Result<Arc<[TopicPartition]>, ErrorCode>) {
        member.stage = Stage::Unjoined;
        let partitions = match answer {
            Ok(partitions) => partitions,
            Err(error) => return self.on_rebalance_error(ctx, member, error),
        };
        if member.membership().is_none() {
            return;
        }
        let revoked: Arc<[_]> = member.assigned.iter().copied().filter(|it| !partitions.contains(it)).collect();
        if revoked.is_empty() {
            member.stage = Stage::Stable;
        } else {
            // The member rejoins, so that the next generation hands these partitions out (`onJoinComplete`).
            self.release(ctx, member, revoked);
        }
        member.is_prepared = false;
        member.commit_due = ctx.now + Span::from_ms(self.spec.config.auto_commit_interval_ms.into());
        self.assign(ctx, member, partitions);
        member.rejoin_if_partitions_changed(&self.network.metadata);
    }

    fn start_session(&self, ctx: &Ctx<'_>, member: &mut Member) {
        self.renew_session(ctx, member);
        member.heartbeat_due = ctx.now + Span::from_ms(self.spec.config.heartbeat_interval_ms.into());
    }

    fn renew_session(&self, ctx: &Ctx<'_>, member: &mut Member) {
        member.session_until = ctx.now + Span::from_ms(self.spec.config.session_timeout_ms.into());
        (member.confirmed, member.failures) = (ctx.now, 0);
    }

    fn on_heartbeat(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, error: ErrorCode) {
        match error {
            ErrorCode::None => self.renew_session(ctx, member),
            // The coordinator responded, so the session is alive. The member rejoins at its next poll.
            ErrorCode::RebalanceInProgress => {
                self.renew_session(ctx, member);
                if member.stage == Stage::Stable {
                    member.stage = Stage::Unjoined;
                }
            }
            // The JoinGroup or SyncGroup in flight will return the same error.
            _ if !matches!(member.stage, Stage::Stable | Stage::Revoking(_)) => {}
            error => {
                self.on_group_error(ctx, member, error);
                // Any other error ends a sarama session.
                if self.spec.config.client == ClientProfile::Sarama && !member.assigned.is_empty() {
                    self.give_up(ctx, member);
                }
            }
        }
    }

    /// Handles a group protocol error from any request.
    pub(super) fn on_group_error(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, error: ErrorCode) {
        match error {
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable => {
                self.lose_coordinator(ctx, member, true);
            }
            ErrorCode::UnknownMemberId => member.forget_generation(false),
            ErrorCode::IllegalGeneration => member.forget_generation(true),
            ErrorCode::FencedInstanceId | ErrorCode::UnreleasedInstanceId | ErrorCode::RequestTimedOut => {
                self.fail(ctx, member, Some(error));
            }
            // A failed sync or join restarts with a new join.
            ErrorCode::RebalanceInProgress => {}
            _ => self.pause(ctx, member),
        }
    }
}
