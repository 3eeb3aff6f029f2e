//! `SessionTrackerImpl` over `ExpiryQueue`: the leader's record of each session's expiry time and owner.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ConnId, SessionId, Sid};
use faultline_types::time::{Instant, Span};

use crate::zk::protocol::ZkError;

/// The origin of a session's requests: the leader itself, or the learner on a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Owner {
    /// `ServerCnxn.me`.
    Me,
    /// The `LearnerHandler`.
    Learner(ConnId),
}

/// An expired session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Expired {
    pub(super) session: SessionId,
    pub(super) timeout: Span,
    /// Time since the last contact that the leader learned of.
    pub(super) silent: Span,
}

#[derive(Clone, Debug, Hash)]
struct Tracked {
    timeout: Span,
    touched: Instant,
    expires: Instant,
    closing: bool,
    /// Unknown until the first request under this leader.
    owner: Option<Owner>,
}

/// The sessions that a leader tracks, bucketed by expiry time.
#[derive(Clone, Debug, Hash)]
pub(super) struct SessionTracker {
    interval: Span,
    sessions: ChunkedMap<SessionId, Tracked>,
    buckets: ChunkedMap<Instant, ChunkedSet<SessionId>>,
}

impl SessionTracker {
    /// Creates the tracker of a new leader, which gives every session a full timeout.
    pub(super) fn new(interval: Span, sessions: &ChunkedMap<SessionId, Span>, now: Instant) -> Self {
        let mut tracker = Self { interval, sessions: ChunkedMap::new(), buckets: ChunkedMap::new() };
        for (session, timeout) in sessions {
            tracker.track(*session, *timeout, now);
        }
        tracker
    }

    /// `trackSession`: adds the session if it is new, and touches it.
    pub(super) fn track(&mut self, session: SessionId, timeout: Span, now: Instant) {
        let expires = round_up(now + timeout, self.interval);
        if self.sessions.contains_key(&session) {
            self.touch(session, timeout, now);
        } else {
            self.sessions.insert(session, Tracked { timeout, touched: now, expires, closing: false, owner: None });
            self.buckets.entry(expires).or_default().insert(session);
        }
    }

    /// Renews the session and returns true, unless it is unknown or closing.
    pub(super) fn touch(&mut self, session: SessionId, timeout: Span, now: Instant) -> bool {
        let Some(tracked) = self.sessions.get_mut(&session).filter(|tracked| !tracked.closing) else { return false };
        let expires = round_up(now + timeout, self.interval);
        (tracked.timeout, tracked.touched) = (timeout, now);
        if expires != tracked.expires {
            let before = std::mem::replace(&mut tracked.expires, expires);
            self.leave(before, session);
            self.buckets.entry(expires).or_default().insert(session);
        }
        true
    }

    /// Marks a session as closing. It counts as expired from now on, but its nodes are deleted only when the close is
    /// committed.
    pub(super) fn set_closing(&mut self, session: SessionId) {
        if let Some(tracked) = self.sessions.get_mut(&session) {
            tracked.closing = true;
        }
    }

    pub(super) fn remove(&mut self, session: SessionId) {
        if let Some(tracked) = self.sessions.remove(&session) {
            self.leave(tracked.expires, session);
        }
    }

    pub(super) fn set_owner(&mut self, session: SessionId, owner: Owner) {
        if let Some(tracked) = self.sessions.get_mut(&session) {
            tracked.owner = Some(owner);
        }
    }

    /// `checkSession`: checks that the session is alive and that the request comes from its owner.
    pub(super) fn check(&mut self, session: SessionId, owner: Owner) -> Result<(), ZkError> {
        match self.sessions.get_mut(&session) {
            Some(tracked) if !tracked.closing => match tracked.owner {
                Some(known) if known != owner => Err(ZkError::SessionMoved),
                _ => {
                    tracked.owner = Some(owner);
                    Ok(())
                }
            },
            _ => Err(ZkError::SessionExpired),
        }
    }

    /// Returns the expiry time of the next bucket.
    pub(super) fn next_expiry(&self) -> Option<Instant> {
        self.buckets.keys().next().copied()
    }

    /// Takes the sessions whose bucket is due, and marks them as closing.
    pub(super) fn expire(&mut self, now: Instant) -> Vec<Expired> {
        let mut due: Vec<SessionId> = Vec::new();
        while let Some((_, bucket)) = self.buckets.pop_first_if(|expires| *expires <= now) {
            due.extend(bucket);
        }
        // Closing sessions already have a close in progress.
        let mut expired = Vec::new();
        for session in due {
            if let Some(tracked) = self.sessions.get_mut(&session).filter(|tracked| !tracked.closing) {
                tracked.closing = true;
                let timeout = tracked.timeout;
                let silent = now.since(tracked.touched);
                expired.push(Expired { session, timeout, silent });
            }
        }
        expired
    }

    fn leave(&mut self, bucket: Instant, session: SessionId) {
        if let Some(members) = self.buckets.get_mut(&bucket) {
            members.remove(&session);
            if members.is_empty() {
                self.buckets.remove(&bucket);
            }
        }
    }
}

/// `ExpiryQueue.roundToNextInterval`: always later than `at`.
pub(super) fn round_up(at: Instant, interval: Span) -> Instant {
    Instant::from_ns((at.as_ns() / interval.as_ns() + 1) * interval.as_ns())
}

/// `initializeNextSessionId`: the server id in the top byte, then the milliseconds of the monotonic
/// `Time.currentElapsedTime`, then room for a counter.
pub(super) fn first_session_id(sid: Sid, elapsed: Instant) -> u64 {
    (elapsed.as_ms() << 24 >> 8) & 0x00ff_ffff_ffff_ffff | u64::from(sid.0) << 56
}

#[test]
fn a_session_expires_between_its_timeout_and_one_interval_later() {
    let at = |ms: u64| Instant::from_ns(ms * 1_000_000);
    let tick = Span::from_ms(2000);
    for (touched, due) in [(0, 20_000), (1_999, 20_000), (2_000, 22_000), (3_500, 22_000)] {
        let mut tracker = SessionTracker::new(tick, &ChunkedMap::new(), at(0));
        let session = SessionId(7);
        tracker.track(session, Span::from_ms(18_000), at(touched));
        assert_eq!(tracker.next_expiry(), Some(at(due)));
        assert_eq!(tracker.expire(at(due - 1)), vec![]);
        assert!(tracker.touch(session, Span::from_ms(18_000), at(touched)));
        let silent = Span::from_ms(due - touched);
        assert_eq!(tracker.expire(at(due)), vec![Expired { session, timeout: Span::from_ms(18_000), silent }]);
        assert!(!tracker.touch(session, Span::from_ms(18_000), at(due)), "a closing session cannot be touched");
        assert_eq!(tracker.check(session, Owner::Me), Err(ZkError::SessionExpired));
    }
}

#[test]
fn a_request_from_a_previous_owner_fails_with_session_moved() {
    let mut tracker = SessionTracker::new(Span::from_ms(2000), &ChunkedMap::new(), Instant::ZERO);
    let session = SessionId(7);
    let old = Owner::Learner(ConnId(1));
    let new = Owner::Me;
    tracker.track(session, Span::from_ms(18_000), Instant::ZERO);
    assert_eq!(tracker.check(session, old), Ok(()));
    tracker.set_owner(session, new);
    assert_eq!(tracker.check(session, old), Err(ZkError::SessionMoved));
    assert_eq!(tracker.check(session, new), Ok(()));
}
