//! M-DUPLICATE-BOUND: a worker mirrors duplicates only from the offset at which it resumed. A crash therefore
//! duplicates at most the records mirrored since the last offset commit.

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
            let what =
                format!("offset {offset} of {name} was mirrored again by a worker that had resumed at offset {from}");
            (what, format!("the target has records up to {:?}", copies.newest()))
        });
    }
}
