//! Z-READ-SESSION-ORDER: the zxids in the replies to one ZooKeeper session never decrease, even after a reconnect.
//! Reads in other sessions may be stale (overlooking this caused KAFKA-16667).

use faultline_types::id::{SessionId, Zxid};

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZooKeeper's guarantees, sequential consistency; ZooKeeperServer.processConnectRequest";

/// The highest zxid that each session has seen.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReadSessionOrder {
    /// Sorted by session.
    seen: Vec<(SessionId, Zxid)>,
    /// Index of the session of the last reply, since replies come in bursts.
    hint: usize,
}

impl ReadSessionOrder {
    /// Checks a reply with `zxid` to a session.
    pub(crate) fn check(&mut self, session: SessionId, zxid: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::ReadSessionOrder, 1);
        if self.seen.get(self.hint).is_none_or(|(known, _)| *known != session) {
            self.hint = self.seen.binary_search_by_key(&session, |(known, _)| *known).unwrap_or_else(|index| {
                self.seen.insert(index, (session, Zxid::ZERO));
                index
            });
        }
        let (_, seen) = &mut self.seen[self.hint];
        if zxid < *seen {
            check_log.record_violation(Invariant::ReadSessionOrder, None, views.at, views.process, || {
                let what =
                    format!("a reply with zxid {} went to session {session}, which had already seen {seen}", zxid);
                (what, views.history.summary())
            });
        }
        *seen = zxid.max(*seen);
    }
}
