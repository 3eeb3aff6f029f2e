//! L-MM-CAUGHT-UP: when the faults are over, the mirror catches up.

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::Lag;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "own; KIP-382";

/// How long a record may be on its way while all is well: a fetch's long poll, and a retry or two on either side.
pub(super) const PATIENCE: Span = Span::from_secs(5);

pub(super) fn finish(lag: Lag, quiet: Option<Instant>, now: Instant, why: &str, ledger: &mut Ledger) {
    let Some(quiet) = quiet else {
        return ledger.not_judged(Law::MirrorCaughtUp, "the run had no quiet phase");
    };
    ledger.judged(Law::MirrorCaughtUp, 1);
    if lag.age > PATIENCE {
        ledger.breach(Law::MirrorCaughtUp, None, now, ProcessId(0), || {
            let Lag { records, age } = lag;
            let what = format!("{records} records are missing at the target, the oldest acknowledged {age} ago. {why}");
            (what, format!("the faults were over {} ago", now - quiet))
        });
    }
}
