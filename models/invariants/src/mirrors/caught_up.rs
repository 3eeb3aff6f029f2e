//! L-MM-CAUGHT-UP: mirroring catches up after the faults end.

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::Lag;
use crate::check_log::{CheckLog, Invariant, Permit};

pub(crate) const SOURCE: &str = "own; KIP-382";

/// Maximum lag of a healthy mirror: one long-polling fetch plus a retry or two on either side.
pub(super) const MAX_HEALTHY_LAG: Span = Span::from_secs(5);

pub(super) fn finish(
    lag: Lag,
    permit: Option<Permit>,
    quiet: Option<Instant>,
    now: Instant,
    why: &str,
    check_log: &mut CheckLog,
) {
    let Some(quiet) = quiet else {
        return check_log.not_checked(Invariant::MirrorCaughtUp, "the run had no recovery phase");
    };
    check_log.record_checks(Invariant::MirrorCaughtUp, 1);
    if lag.age > MAX_HEALTHY_LAG {
        check_log.record_violation(Invariant::MirrorCaughtUp, permit, now, ProcessId(0), || {
            let Lag { records, age } = lag;
            let what = format!("the target is missing records: {records}, the oldest acknowledged {age} ago; {why}");
            (what, format!("the recovery phase began {} ago", now - quiet))
        });
    }
}
