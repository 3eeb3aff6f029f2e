//! M-DUPLICATE-BOUND: what a worker copies again lies behind the position from which it went on. So a crash costs at most what was
//! copied since the positions were stored last.

use faultline_types::id::TopicPartition;
use faultline_types::observation::Observed;

use super::copies::Copies;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "own; KIP-382, KIP-618";

pub(super) fn on_copy(copies: &Copies, name: TopicPartition, offset: u64, seen: &Observed, ledger: &mut Ledger) {
    ledger.judged(Law::MirrorDuplicateBound, 1);
    let from = copies.goes_on(seen.process);
    if offset < from && copies.has(offset) {
        ledger.breach(Law::MirrorDuplicateBound, None, seen.at, seen.process, || {
            let what = format!("record {offset} of {name} was copied again by a worker that went on from {from}");
            (what, format!("the target has records up to {:?}", copies.newest()))
        });
    }
}
