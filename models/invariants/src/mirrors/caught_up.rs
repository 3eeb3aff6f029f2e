//! L-MM-CAUGHT-UP: mirroring catches up after the faults end.

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::Lag;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "own; KIP-382";

/// Maximum lag of a healthy mirror: one long-polling fetch plus a retry or two on either side.
pub(super) const PATIENCE: Span = Span::from_secs(5);

pub(super) fn finish(lag: Lag, quiet: Option<Instant>, now: Instant, why: &str, ledger: &mut Ledger) {
    let Some(quiet) = quiet else {
        return ledger.not_judged(Law::MirrorCaughtUp, "the run had no recovery phase");
    };
    ledger.judged(Law::MirrorCaughtUp, 1);
    if lag.age > PATIENCE {
        ledger.breach(Law::MirrorCaughtUp, None, now, ProcessId(0), || {
            let Lag { records, age } = lag;
            let what = format!("the target is missing records: {records}, the oldest acknowledged {age} ago; {why}");
            (what, format!("the last fault ended {} ago", now - quiet))
        });
    }
}
