//! Z-HONEST-ZXID: a ZooKeeper server enters an election with the zxid of the last transaction applied to its tree,
//! which is also the last on its disk. A former leader, or a server that received a leader's snapshot, votes with
//! (e,0), which covers everything before epoch e.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZOOKEEPER-2845, ZOOKEEPER-2355; Remix (EuroSys '25), ProcessConsistency";

/// Checks a server that enters an election.
pub(crate) fn check(vote: Zxid, applied: Zxid, logged: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::HonestZxid, 1);
    let led = vote.counter() == 0 && vote > applied;
    if applied != logged || (vote != applied && !led) {
        check_log.record_violation(Invariant::HonestZxid, None, views.at, views.process, || {
            let what = format!(
                "{} voted with zxid {vote}, but its data tree is at {applied} and its log ends at {logged}",
                views.who()
            );
            (what, views.history.summary())
        });
    }
}
