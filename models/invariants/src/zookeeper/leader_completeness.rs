//! Z-LEADER-COMPLETENESS: an established ZooKeeper leader's log has every transaction committed in an earlier epoch.
//! Z-PREFIX checks the content of those transactions once the leader commits.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "Remix (EuroSys '25), LeaderCompleteness; ZOOKEEPER-4643, ZOOKEEPER-4646, ZOOKEEPER-4685";

/// Checks a leader of `epoch` that starts serving with a log that ends at `last`. Commits of later epochs are ignored,
/// because this may be an old leader whose acknowledgements were delayed.
pub(crate) fn on_established(epoch: u32, last: Zxid, views: Views<'_>, check_log: &mut CheckLog) {
    let Some(committed) = views.history.committed_before(epoch) else { return };
    check_log.record_checks(Invariant::LeaderCompleteness, 1);
    if last < committed {
        check_log.record_violation(Invariant::LeaderCompleteness, None, views.at, views.process, || {
            let what =
                format!("{} leads in epoch {epoch} with a log up to {last}, but {committed} is committed", views.who());
            (what, views.history.summary())
        });
    }
}

/// Checks a commit by a leader whose successor is already established.
pub(crate) fn on_commit(zxid: Zxid, epoch: u32, views: Views<'_>, check_log: &mut CheckLog) {
    let Some((later, last)) = views.history.established_after(epoch) else { return };
    check_log.record_checks(Invariant::LeaderCompleteness, 1);
    if last < zxid {
        check_log.record_violation(Invariant::LeaderCompleteness, None, views.at, views.process, || {
            let what =
                format!("{zxid} was committed in epoch {epoch}, but the leader of epoch {later} started at {last}");
            (what, views.history.summary())
        });
    }
}
