//! Z-COMMITTED-MONOTONIC: ZooKeeper's committed log only grows. A leader commits in order, and no server permanently
//! truncates a committed transaction.

use faultline_types::id::Zxid;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Remix (EuroSys '25), CommittedLogMonotonicity";

/// Checks a commit of `zxid` by the leader of `epoch`.
pub(crate) fn on_commit(zxid: Zxid, epoch: u32, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::CommittedMonotonic, 1);
    if let Some(last) = views.history.committed_in(epoch).filter(|last| zxid < *last) {
        check_log.record_violation(Invariant::CommittedMonotonic, None, views.at, views.process, || {
            (format!("{} committed {zxid} after {last}", views.who()), views.history.summary())
        });
    }
}

/// Checks a truncation that the leader of `epoch` requested. The server's log ended at `from` and now ends at `to`, and
/// the server has delivered up to the zxid `delivered`.
///
/// That leader has all commits of earlier epochs from the start. It may have committed a transaction of its own epoch
/// after the request, and will then resend it. Truncating such a transaction is therefore a violation only if the
/// server has delivered it.
///
/// A leader that servers with empty disks have elected truncates its followers before it is established, so `permit`
/// must allow that before the loss is known.
pub(crate) fn on_truncate(
    (from, to): (Zxid, Zxid),
    epoch: u32,
    delivered: Option<Zxid>,
    permit: Option<Permit>,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::CommittedMonotonic, 1);
    let earlier = views.history.delivered_after(to).filter(|zxid| zxid.epoch() < epoch);
    if let Some(lost) = delivered.filter(|zxid| *zxid > to).or(earlier).filter(|zxid| *zxid <= from) {
        check_log.record_violation(Invariant::CommittedMonotonic, permit, views.at, views.process, || {
            let what =
                format!("{} truncated its log from {from} to {to}, removing committed transaction {lost}", views.who());
            (what, views.history.summary())
        });
    }
}
