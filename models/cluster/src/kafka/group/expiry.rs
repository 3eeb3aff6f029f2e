//! Group timeouts: sessions, joins, pending member ids and missing SyncGroup requests.

use faultline_types::id::Group;
use faultline_types::observation::RemovalReason;
use faultline_types::time::{Instant, Span};

use super::state::{JoinWait, Phase};
use super::{GroupCoordinator, Host};

impl GroupCoordinator {
    /// Handles the expired timeouts of every group.
    pub(super) fn expire(&mut self, host: &mut Host<'_, '_>) {
        let now = host.ctx.now;
        let due = self.groups.iter().filter(|(_, group)| group.next_deadline().is_some_and(|at| at <= now));
        for name in due.map(|(name, _)| name.clone()).collect::<Vec<_>>() {
            self.expire_consumers(host, &name);
            self.expire_sessions(host, &name);
            self.expire_pending(host, &name);
            self.expire_sync(host, &name);
            self.expire_join(host, &name);
        }
    }

    /// `onExpireHeartbeat`.
    fn expire_sessions(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        let now = host.ctx.now;
        let Some(group) = self.groups.get(name) else { return };
        let silent = group.members.iter().filter(|(_, member)| member.expires().is_some_and(|at| at <= now));
        for id in silent.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.remove_member(host, name, id, RemovalReason::SessionTimeout);
        }
    }

    fn expire_pending(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        let now = host.ctx.now;
        let Some(group) = self.groups.get_mut(name) else { return };
        let before = group.pending.len();
        group.pending.retain(|_, until| *until > now);
        if group.pending.len() < before {
            self.maybe_complete_join(host, name);
        }
    }

    /// `onExpirePendingSync` (KAFKA-12890): without it, a group would wait forever for a leader whose SyncGroup was
    /// lost.
    fn expire_sync(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        let now = host.ctx.now;
        let Some(group) = self.groups.get_mut(name).filter(|g| g.sync_until.is_some_and(|at| at <= now)) else {
            return;
        };
        group.sync_until = None;
        for id in group.unsynced() {
            self.remove_member(host, name, id, RemovalReason::NotSynced);
        }
    }

    /// `DelayedJoin.onComplete`, `InitialDelayedJoin.onComplete`: the initial delay is extended while members keep
    /// arriving.
    fn expire_join(&mut self, host: &mut Host<'_, '_>, name: &Group) {
        let now = host.ctx.now;
        let Some(group) = self.groups.get_mut(name) else { return };
        let Phase::PreparingRebalance(JoinWait { until, extension }) = group.phase else { return };
        if until > now {
            return;
        }
        match extension {
            Some(left) if left > Span::ZERO && group.new_member_added => {
                group.new_member_added = false;
                let delay = Span::from_ms(self.config.group_initial_rebalance_delay_ms.into()).min(left);
                let wait = prolonged(now, delay, left);
                group.transition_to(Phase::PreparingRebalance(wait));
            }
            _ => self.complete_join(host, name),
        }
    }
}

fn prolonged(now: Instant, delay: Span, left: Span) -> JoinWait {
    JoinWait { until: now + delay, extension: Some(left.saturating_sub(delay)) }
}
