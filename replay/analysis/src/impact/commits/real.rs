//! Commit stalls of real consumers. Their commit interval is unknown, so a wait counts only while they try to commit,
//! to find their coordinator or to join their group.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, ProcessId};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::Period;
use crate::impact::state::State;

/// Longest pause between two attempts of a client that still tries: twice the default `auto.commit.interval.ms`.
const MAX_PAUSE: Span = Span::from_secs(10);
/// Longest join of a healthy group, which waits for `group.initial.rebalance.delay.ms` or the members' next heartbeats.
const USUAL_JOIN: Span = Span::from_secs(10);

#[derive(Clone, Debug, Default)]
pub(super) struct RealMembers(ChunkedMap<ProcessId, Member>);

#[derive(Clone, Debug)]
struct Member {
    group: Group,
    wait: Option<Wait>,
}

#[derive(Clone, Copy, Debug)]
struct Wait {
    since: Instant,
    last_attempt: Instant,
    /// Whether the last request got no response. The wire does not show the attempts to connect that follow.
    is_cut_off: bool,
    /// Whether the last attempt was a join, which lasts until the assignment.
    is_joining: bool,
    began_with_commit: bool,
}

impl RealMembers {
    pub(super) fn observe(&mut self, seen: &Observed, state: &State, ended: &mut Vec<Period>) {
        let consumer = seen.process;
        let now = seen.at.max(state.start);
        if let Observation::Subscribe { group, .. } | Observation::Commit { group, .. } = &seen.what {
            let member = self.0.entry(consumer).or_insert_with(|| Member { group: group.clone(), wait: None });
            member.group = group.clone();
        }
        let Some(member) = self.0.get_mut(&consumer) else { return };
        let (is_new_attempt, is_cut_off) = match &seen.what {
            Observation::CommitOk { .. } => return ended.extend(member.end(consumer, now)),
            Observation::Assigned { .. } if member.wait.is_some_and(|wait| wait.is_joining) => {
                return ended.extend(member.end(consumer, now));
            }
            Observation::Assigned { .. } | Observation::ClientEnd => {
                return ended.extend(member.wait.and_then(|wait| member.end(consumer, wait.known_until(state))));
            }
            Observation::Subscribe { .. } | Observation::Commit { .. } => (true, false),
            Observation::RequestFailed { api, error } => match &**api {
                "OffsetCommit" | "JoinGroup" | "SyncGroup" => (false, error.is_none()),
                // The start of these requests is not observed.
                "FindCoordinator" | "ConsumerGroupHeartbeat" if error.is_some() => (true, false),
                _ => return,
            },
            _ => return,
        };
        if let Some(until) = member.wait.map(|wait| wait.known_until(state))
            && is_new_attempt
            && now - until > MAX_PAUSE
        {
            ended.extend(member.end(consumer, until));
        }
        member.wait = Some(Wait {
            since: member.wait.map_or(now, |wait| wait.since),
            last_attempt: now,
            is_cut_off,
            is_joining: matches!(seen.what, Observation::Subscribe { .. }),
            began_with_commit: member
                .wait
                .map_or(matches!(seen.what, Observation::Commit { .. }), |wait| wait.began_with_commit),
        });
    }

    /// Iterates over the waits as (group, consumer, start).
    pub(super) fn open(&self) -> impl Iterator<Item = (&Group, ProcessId, Instant)> {
        self.0.iter().filter_map(|(consumer, member)| Some((&member.group, *consumer, member.wait?.since)))
    }

    pub(super) fn last_attempt(&self, consumer: ProcessId) -> Option<Instant> {
        Some(self.0.get(&consumer)?.wait?.last_attempt)
    }
}

impl Member {
    fn end(&mut self, consumer: ProcessId, until: Instant) -> Option<Period> {
        let wait = self.wait.take().filter(|wait| wait.began_with_commit || until - wait.since > USUAL_JOIN)?;
        Some(Period { group: self.group.clone(), consumer, from: wait.since, until }).filter(Period::is_stall)
    }
}

impl Wait {
    /// Returns the last time at which the client is known to have been unable to commit.
    fn known_until(self, state: &State) -> Instant {
        match self.is_cut_off {
            true if state.faults.is_any_active() => state.now,
            true => self.last_attempt.max(state.last_fault.unwrap_or_default()),
            false => self.last_attempt,
        }
    }
}
