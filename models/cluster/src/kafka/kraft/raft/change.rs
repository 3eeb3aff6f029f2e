//! Changes of the voters (`AddVoterHandler`, `RemoveVoterHandler`): one at a time, by a leader that has committed in its epoch. Whoever votes
//! after the change has to commit it.

use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use super::Raft;
use super::role::Role;
use crate::kafka::kraft::config::ms;
use crate::kafka::kraft::messages::{RaftAnswer, RaftRequest};
use crate::kafka::kraft::voters::{Replica, VoterChange, VoterChangeEnd};
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::world::Ctx;

/// Who wants a change.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Asker {
    /// Somebody with `kafka-metadata-quorum.sh`, who waits until it is committed.
    Operator,
    /// A controller that joins by itself, and is answered when the record is written.
    Joiner(Origin),
}

/// A change under way.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Change {
    what: VoterChange,
    asker: Asker,
    /// When the leader gives up waiting for it. What it has written by then stays in the log.
    pub(super) until: Instant,
    /// Where its record stands. There is none until the new controller has told what it can do.
    record: Option<u64>,
}

impl Raft {
    /// An operator asks for a change. Only the leader can do it; see [`Raft::voter_change_end`].
    pub fn change_voters(&mut self, ctx: &mut Ctx<'_>, what: VoterChange) {
        self.change_end = None;
        self.inbox.push_back(super::Inbound::Operator(what));
        self.run(ctx);
    }

    /// What has become of the last change that an operator has asked this node for in its life; nothing yet as long as it is under way.
    pub fn voter_change_end(&self) -> Option<VoterChangeEnd> {
        self.change_end
    }

    pub(super) fn begin_change(&mut self, ctx: &mut Ctx<'_>, what: VoterChange, asker: Asker) {
        if let Some(end) = self.obstacle(ctx.now, what) {
            return self.answer_change(ctx, what, asker, end);
        }
        let until = ctx.now + ms(self.spec.config.request_timeout_ms);
        let mut change = Change { what, asker, until, record: None };
        match what {
            VoterChange::Add(replica) => {
                self.request(ctx, replica.node, RaftRequest::ApiVersions);
            }
            VoterChange::Remove(replica) => change.record = self.append_voters(ctx, |voters| voters.without(replica)),
        }
        if let Role::Leader(leading) = &mut self.role {
            leading.change = Some(change);
        }
    }

    /// Why a change cannot begin now.
    fn obstacle(&self, now: Instant, what: VoterChange) -> Option<VoterChangeEnd> {
        let Role::Leader(leading) = &self.role else { return Some(VoterChangeEnd::LeaderGone) };
        if leading.change.is_some() {
            return Some(VoterChangeEnd::OtherUnderWay);
        }
        let Some(high_watermark) = self.high_watermark else { return Some(VoterChangeEnd::EpochNotCommitted) };
        if !self.changes_voters() {
            return Some(VoterChangeEnd::Unsupported);
        }
        let Some((_, voters)) = self.disk.log().voters().filter(|(offset, _)| *offset < high_watermark) else {
            return Some(VoterChangeEnd::LastNotCommitted);
        };
        match what {
            VoterChange::Add(replica) if voters.of(replica.node).is_some() => Some(VoterChangeEnd::Duplicate),
            VoterChange::Add(replica) => {
                (self.network.ready_at(replica.node) > now).then_some(VoterChangeEnd::Unreachable)
            }
            VoterChange::Remove(replica) => {
                (!voters.has(replica) || voters.len() == 1).then_some(VoterChangeEnd::NotFound)
            }
        }
    }

    /// Whether this node has been asked what it can do, to become a voter.
    pub(super) fn awaits_newcomer(&self, node: faultline_types::id::BrokerId) -> bool {
        let Role::Leader(leading) = &self.role else { return false };
        matches!(leading.change, Some(Change { what: VoterChange::Add(replica), record: None, .. }) if replica.node == node)
    }

    /// It has answered, or could not be asked (`handleApiVersionsResponse`).
    pub(super) fn on_newcomer(&mut self, ctx: &mut Ctx<'_>, has_answered: bool) {
        let Role::Leader(leading) = &self.role else { return };
        let Some(mut change) = leading.change else { return };
        let VoterChange::Add(replica) = change.what else { return };
        if !has_answered || !leading.has_caught_up(replica, ctx.now) {
            let end = if has_answered { VoterChangeEnd::Lagging } else { VoterChangeEnd::Unreachable };
            return self.end_change(ctx, end);
        }
        change.record = self.append_voters(ctx, |voters| voters.with(replica));
        if let Asker::Joiner(origin) = change.asker {
            self.answer_joiner(ctx, origin);
        }
        if let Role::Leader(leading) = &mut self.role {
            leading.change = Some(change);
        }
    }

    /// Others are to vote. The record is written at once. Returns where it will stand.
    pub(super) fn append_voters(
        &mut self,
        ctx: &mut Ctx<'_>,
        change: impl FnOnce(&super::Voters) -> super::Voters,
    ) -> Option<u64> {
        let voters = change(self.voters());
        let Role::Leader(leading) = &mut self.role else { return None };
        Some(leading.add_at_once(super::Record::Voters(voters), ctx.now))
    }

    /// The high watermark of the leader has risen.
    pub(super) fn complete_change(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Leader(leading) = &self.role else { return };
        let Some(change) =
            leading.change.filter(|change| change.record < self.high_watermark && change.record.is_some())
        else {
            return;
        };
        self.end_change(ctx, VoterChangeEnd::Done);
        let votes = self.is_voter();
        if let (VoterChange::Remove(_), Role::Leader(leading)) = (change.what, &mut self.role) {
            leading.resigns |= !votes;
        }
    }

    /// What takes too long is given up (`maybeExpirePendingOperation`). Returns when to look again.
    pub(super) fn expire_change(&mut self, ctx: &mut Ctx<'_>) -> Instant {
        let Role::Leader(leading) = &self.role else { return Instant::MAX };
        match leading.change {
            Some(Change { until, .. }) if until > ctx.now => until,
            Some(Change { record, .. }) => {
                let end = if record.is_some() { VoterChangeEnd::NotCommitted } else { VoterChangeEnd::Unreachable };
                self.end_change(ctx, end);
                Instant::MAX
            }
            None => Instant::MAX,
        }
    }

    /// The change under way, if any, is over for whoever asked for it.
    pub(super) fn end_change(&mut self, ctx: &mut Ctx<'_>, end: VoterChangeEnd) {
        if end == VoterChangeEnd::LeaderGone {
            self.end_upgrade(ctx, end);
        }
        if let Role::Leader(leading) = &mut self.role
            && let Some(change) = leading.change.take()
        {
            // Who joins has been answered when the record was written.
            if matches!(change.asker, Asker::Operator)
                || change.record.is_none()
                || matches!(change.what, VoterChange::Remove(_))
            {
                self.answer_change(ctx, change.what, change.asker, end);
            }
        }
    }

    fn answer_change(&mut self, ctx: &mut Ctx<'_>, what: VoterChange, asker: Asker, end: VoterChangeEnd) {
        match asker {
            Asker::Operator => {
                self.change_end = Some(end);
                ctx.observe(Observation::QuorumVoterChange { change: what, end });
            }
            Asker::Joiner(origin) => self.answer_joiner(ctx, origin),
        }
    }

    /// It asks again after a while, whatever it is told.
    fn answer_joiner(&mut self, ctx: &mut Ctx<'_>, origin: Origin) {
        let response = self.response(ErrorCode::None, RaftAnswer::VotersAsked);
        self.respond(ctx, origin, response);
    }

    /// What a controller without a vote asks its leader for with `controller.quorum.auto.join.enable`: to remove its old self, then to add it.
    pub(super) fn way_to_join(&self) -> Option<VoterChange> {
        let may_join = self.spec.rules.auto_join && self.spec.config.auto_join_enable && self.is_controller();
        let (_, voters) = self.disk.log().voters().filter(|_| may_join && !self.is_voter())?;
        let old = voters.of(self.spec.me).map(VoterChange::Remove);
        Some(old.unwrap_or(VoterChange::Add(self.replica())))
    }
}

/// What tells whether a controller may become a voter (`ReplicaState`).
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Sighting {
    /// When it fetched for the first time.
    since: Instant,
    fetched_at: Instant,
    /// Where the leader's log ended then.
    leader_end: u64,
    has_caught_up: bool,
}

impl Sighting {
    /// A controller fetches from `offset` on, while the leader's log ends at `leader_end`. It has caught up if it has what there was when it
    /// fetched last.
    pub(super) fn of(offset: u64, leader_end: u64, now: Instant, before: Option<Self>) -> Self {
        let has_caught_up = offset >= leader_end
            || before
                .is_some_and(|before| before.has_caught_up || before.leader_end > 0 && offset >= before.leader_end);
        Self { since: before.map_or(now, |before| before.since), fetched_at: now, leader_end, has_caught_up }
    }

    /// Whether it has ever caught up with this leader, and has been there lately (`isReplicaCaughtUp`).
    pub(super) fn has_caught_up(self, now: Instant) -> bool {
        self.has_caught_up && now.since(self.fetched_at) < LATELY
    }
}

const LATELY: Span = Span::from_secs(3_600);

impl super::leader::Leading {
    /// Whether a voter has begun to fetch from this leader at least so long ago.
    pub(super) fn has_followed(&self, voter: Replica, now: Instant, span: Span) -> bool {
        self.sighting(voter).is_some_and(|sighting| now.since(sighting.since) >= span)
    }

    /// See [`Sighting::has_caught_up`].
    fn has_caught_up(&self, replica: Replica, now: Instant) -> bool {
        self.sighting(replica).is_some_and(|sighting| sighting.has_caught_up(now))
    }
}
