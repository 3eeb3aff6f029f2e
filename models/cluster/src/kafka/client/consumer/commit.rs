//! A group's offsets: fetched after an assignment, and committed automatically or after processing
//! (`ConsumerCoordinator`).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::member::{InFlightCommit, Member, Stage};
use super::{KafkaConsumer, Phase, Position};
use crate::kafka::client::network::Node;
use crate::kafka::group::messages::{CommittedOffsets, GroupRequest, OffsetCommit};
use crate::kafka::protocol::{ErrorCode, Request};
use crate::messages::Ctx;

/// The timeout that the application passes to `poll`. It matters only with [`Defect::CommitBlocksJoin`].
const POLL_TIMEOUT: Span = Span::from_ms(100);

impl KafkaConsumer {
    /// Fetches the committed offsets of partitions without a position (`refreshCommittedOffsetsIfNeeded`).
    pub(super) fn fetch_committed(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        if member.fetch.is_some() || !member.lacks_positions {
            return;
        }
        let wanted = |id: &&TopicPartition| {
            self.network.metadata.index(**id).is_some_and(|i| self.partitions[i as usize].phase == Phase::Committed)
        };
        let partitions: Arc<[_]> = member.assigned.iter().filter(wanted).copied().collect();
        member.lacks_positions = !partitions.is_empty();
        if member.lacks_positions {
            // KIP-447.
            let requires_stable = match self.spec.config.client {
                ClientProfile::Java | ClientProfile::FranzGo => true,
                ClientProfile::Librdkafka => self.spec.config.isolation_level == IsolationLevel::ReadCommitted,
                ClientProfile::Sarama => false,
            };
            let group = member.group.clone();
            let request = match requires_stable {
                true => GroupRequest::FetchStable { group, partitions },
                false => GroupRequest::Fetch { group, partitions },
            };
            member.fetch = Some(self.network.send(ctx, channel, Request::Group(Box::new(request))));
        }
    }

    pub(super) fn on_fetched_committed(
        &mut self,
        ctx: &mut Ctx<'_>,
        member: &mut Member,
        answer: Result<CommittedOffsets, ErrorCode>,
    ) {
        let positions = match answer {
            Ok(positions) => positions,
            Err(error) => return self.on_group_error(ctx, member, error),
        };
        ctx.observe(Observation::FetchCommitted {
            group: member.group.clone(),
            generation: member.generation.unwrap_or(-1),
            offsets: positions.iter().map(|(id, position)| (*id, position.map(|p| p.offset))).collect(),
        });
        let positions: ChunkedMap<_, _> = positions.iter().copied().collect();
        let validates = self.validates_positions();
        for id in member.assigned.iter() {
            let Some(index) = self.network.metadata.index(*id) else { continue };
            let state = &mut self.partitions[index as usize];
            if state.phase != Phase::Committed {
                continue;
            }
            state.progress.committed = positions.get(id).copied().flatten();
            match state.progress.committed {
                Some(Position { offset, leader_epoch, .. }) => {
                    state.seek(offset, leader_epoch);
                    // A leader from before that epoch may lack the offset (`ConsumerUtils.refreshCommittedOffsets`).
                    if leader_epoch.is_some_and(|epoch| validates && self.network.metadata.saw_epoch(index, epoch)) {
                        self.network.request_update();
                    }
                    // `seekUnvalidated`: the offset must be validated against the leader's log (KIP-320).
                    if leader_epoch.is_some() && validates {
                        state.phase = Phase::Validate;
                    }
                }
                None => self.request_reset(ctx, index),
            }
            self.place(index);
        }
    }

    /// Commits if due: every `auto.commit.interval.ms` with auto-commit, otherwise after records were processed.
    pub(super) fn maybe_commit(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        if member.commit.is_some() {
            return;
        }
        if self.spec.config.enable_auto_commit {
            if ctx.now >= member.commit_due {
                self.send_commit(ctx, member, channel, self.uncommitted(member));
                member.commit_due = ctx.now + Span::from_ms(self.spec.config.auto_commit_interval_ms.into());
            }
        } else if member.processed.is_some() {
            self.send_commit(ctx, member, channel, self.uncommitted(member));
        }
    }

    /// Sends the commit that precedes a revocation. Returns whether there was anything to commit.
    pub(super) fn commit(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) -> bool {
        self.send_commit(ctx, member, channel, self.last_offsets(member))
    }

    fn send_commit(
        &mut self,
        ctx: &mut Ctx<'_>,
        member: &mut Member,
        channel: Node,
        offsets: Arc<[(TopicPartition, Position)]>,
    ) -> bool {
        let Some(membership) = member.membership().filter(|_| !offsets.is_empty()) else { return false };
        ctx.observe(Observation::Commit {
            group: member.group.clone(),
            generation: membership.generation,
            offsets: offsets_of(&offsets),
        });
        let generation = membership.generation;
        let request = GroupRequest::Commit(OffsetCommit { membership, offsets: Arc::clone(&offsets) });
        let correlation = self.network.send(ctx, channel, Request::Group(Box::new(request)));
        member.commit = Some(InFlightCommit { correlation, sent: ctx.now, generation, offsets });
        true
    }

    pub(super) fn on_committed(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, correlation: u32, error: ErrorCode) {
        let Some(commit) = member.commit.take_if(|commit| commit.correlation == correlation) else { return };
        if error == ErrorCode::None {
            let group = member.group.clone();
            let generation = commit.generation;
            ctx.observe(Observation::CommitOk { group, generation, offsets: offsets_of(&commit.offsets) });
            member.processed = None;
            for (id, position) in commit.offsets.iter() {
                if let Some(index) = self.network.metadata.index(*id) {
                    self.partitions[index as usize].progress.committed = Some(*position);
                }
            }
            // With this bug, the next poll ignores the result and commits again (KAFKA-14024).
            let is_late = ctx.now - commit.sent > POLL_TIMEOUT && member.closing.is_none();
            if !(is_late && self.spec.defects.has(Defect::CommitBlocksJoin)) {
                self.finish_revocation(ctx, member);
            }
            return;
        }
        // An error about an earlier generation does not invalidate the current one.
        let current = member.generation == Some(commit.generation);
        self.commit_failed(ctx, member, &commit, error);
        match error {
            ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable | ErrorCode::RequestTimedOut => {
                self.lose_coordinator(ctx, member, true);
            }
            // With KIP-848, only a heartbeat response changes the membership.
            _ if member.rebalancing == Rebalancing::Consumer => self.pause(ctx, member),
            ErrorCode::FencedInstanceId if current => self.fail(ctx, member, Some(error)),
            ErrorCode::UnknownMemberId | ErrorCode::IllegalGeneration if current => {
                member.forget_generation(error == ErrorCode::IllegalGeneration);
            }
            ErrorCode::RebalanceInProgress if member.stage == Stage::Stable => member.stage = Stage::Unjoined,
            _ => self.pause(ctx, member),
        }
    }

    /// Handles a commit that failed from the member's point of view, and schedules a retry if the error is retriable.
    ///
    /// UNKNOWN_TOPIC_OR_PARTITION is retriable. After a topic is deleted, a member with auto-commit therefore retries
    /// its last commit for `max.poll.interval.ms` before it rejoins, and reads nothing meanwhile (`onJoinPrepare`).
    pub(super) fn commit_failed(
        &mut self,
        ctx: &mut Ctx<'_>,
        member: &mut Member,
        commit: &InFlightCommit,
        error: ErrorCode,
    ) {
        let group = member.group.clone();
        let generation = commit.generation;
        ctx.observe(Observation::CommitFailed { group, generation, error });
        let retriable = match error {
            ErrorCode::UnknownMemberId
            | ErrorCode::IllegalGeneration
            | ErrorCode::RebalanceInProgress
            | ErrorCode::FencedInstanceId => false,
            // `CommitRequestManager.autoCommitSyncBeforeRebalanceWithRetries`.
            ErrorCode::StaleMemberEpoch => matches!(member.stage, Stage::Revoking(_)) && member.closing.is_none(),
            ErrorCode::UnknownTopicOrPartition => member.rebalancing != Rebalancing::Consumer,
            _ => true,
        };
        if !retriable {
            // `commitSync` throws an exception, and the application continues polling.
            member.processed = None;
            self.finish_revocation(ctx, member);
        } else {
            member.commit_due = ctx.now + Span::from_ms(self.spec.config.retry_backoff_ms.into());
        }
    }
}

fn offsets_of(positions: &[(TopicPartition, Position)]) -> Arc<[(TopicPartition, u64)]> {
    positions.iter().map(|(id, position)| (*id, position.offset)).collect()
}
