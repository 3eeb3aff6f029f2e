//! M-ORDER: mirrored records keep the source order. Duplicates after a restart are ignored.

use faultline_types::id::TopicPartition;
use faultline_types::observation::Observed;

use super::copies::Copies;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "own; KIP-382, MirrorSourceTask";

pub(super) fn on_copy(copies: &Copies, name: TopicPartition, offset: u64, seen: &Observed, ledger: &mut Ledger) {
    ledger.judged(Law::MirrorOrder, 1);
    if let Some(newest) = copies.newest().filter(|newest| *newest > offset && !copies.has(offset)) {
        ledger.breach(Law::MirrorOrder, None, seen.at, seen.process, || {
            let what = format!("offset {offset} of {name} reached the target after offset {newest}");
            (what, format!("the worker continues from offset {}", copies.goes_on(seen.process)))
        });
    }
}
