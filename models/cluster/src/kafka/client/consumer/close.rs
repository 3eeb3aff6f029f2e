//! `KafkaConsumer.close` for a member of a group: it commits, revokes its partitions and sends LeaveGroup, so that the
//! group rebalances without waiting for the session to expire (`ConsumerCoordinator.close`). A static member stays in
//! its group: it sends no LeaveGroup, and with KIP-848 only releases its instance id.

use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::consumer::ConsumerHeartbeat;
use faultline_types::time::{Instant, Span};

use super::KafkaConsumer;
use super::member::{Member, Stage};
use crate::kafka::client::network::Node;
use crate::kafka::group::messages::GroupRequest;
use crate::kafka::protocol::Request;
use crate::messages::Ctx;

/// Time limit of `close()`, unless `request.timeout.ms` is shorter (`DEFAULT_CLOSE_TIMEOUT_MS`).
const CLOSE_TIMEOUT: Span = Span::from_secs(30);

/// A `close()` call in progress.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Closing {
    /// Time at which the call returns at the latest.
    pub(super) until: Instant,
    pub(super) step: CloseStep,
}

/// Progress of a `close()` call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum CloseStep {
    /// The last commit is pending, and retried after retriable errors.
    Committing,
    /// The request to leave is in flight, with this correlation id. It is never retried.
    Leaving(u32),
    /// The call has returned.
    Closed,
}

impl KafkaConsumer {
    /// Calls `close()`. The owner keeps passing inputs until [`KafkaConsumer::is_closed`]. A second call has no effect.
    pub(super) fn begin_close(&mut self, now: Instant) {
        let timeout = CLOSE_TIMEOUT.min(Span::from_ms(self.spec.config.request_timeout_ms.into()));
        let Some(member) = self.member.as_mut().filter(|member| member.closing.is_none()) else { return };
        member.closing = Some(Closing { until: now + timeout, step: CloseStep::Committing });
        member.abandon_join();
        self.stop_fetching();
    }

    /// Returns whether `close()` has returned.
    pub(super) fn is_closed(&self) -> bool {
        self.member.as_ref().and_then(|member| member.closing).is_some_and(|it| it.step == CloseStep::Closed)
    }

    /// Returns whether `close()` still waits for a commit.
    pub(super) fn commits_before_leaving(&self, now: Instant, member: &Member, closing: Closing) -> bool {
        let commits = self.spec.config.enable_auto_commit || member.processed.is_some();
        let has_offsets = commits && member.generation.is_some() && !self.last_offsets(member).is_empty();
        closing.step == CloseStep::Committing && now < closing.until && (has_offsets || member.commit.is_some())
    }

    /// Sends the last commit once no earlier one is in flight. Its result revokes the partitions.
    pub(super) fn commit_last(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node, closing: Closing) {
        if member.commit.is_none() && self.commit(ctx, member, channel) {
            member.stage = Stage::Revoking(closing.until);
        }
    }

    /// Revokes the partitions and sends LeaveGroup if the coordinator is known (`maybeLeaveGroup`). Then waits for the
    /// response, the loss of the connection or the timeout.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, mut closing: Closing) {
        self.revoke_if_assigned(ctx, member);
        member.stage = Stage::Unjoined;
        let is_classic = member.rebalancing != Rebalancing::Consumer;
        let is_static = !member.instance.is_none();
        let recipient = member.coordinator.map(Node::Coordinator).zip(member.id).filter(|_| !(is_classic && is_static));
        if let Some((channel, id)) = recipient
            && closing.step == CloseStep::Committing
            && self.network.ready_on(ctx, channel)
        {
            let request = match (is_classic, is_static) {
                (true, _) => GroupRequest::Leave { group: member.group.clone(), member: id },
                (false, true) => self.heartbeat_request(ctx, member, ConsumerHeartbeat::LEAVE_TEMPORARILY),
                (false, false) => self.heartbeat_request(ctx, member, ConsumerHeartbeat::LEAVE),
            };
            closing.step = CloseStep::Leaving(self.network.send(ctx, channel, Request::Group(Box::new(request))));
        }
        if recipient.is_none() || ctx.now >= closing.until {
            closing.step = CloseStep::Closed;
        }
        member.closing = Some(closing);
    }
}
