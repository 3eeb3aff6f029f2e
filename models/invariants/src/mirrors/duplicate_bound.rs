//! M-DUPLICATE-BOUND: a worker mirrors duplicates only from the offset at which it resumed. A crash therefore
//! duplicates at most the records mirrored since the last offset commit.

use faultline_types::id::TopicPartition;
use faultline_types::observation::Observed;

use super::copies::MirroredPartition;
use crate::check_log::{CheckLog, Invariant};

pub(crate) const SOURCE: &str = "own; KIP-382, KIP-618";

pub(super) fn on_copy(
    copies: &MirroredPartition,
    name: TopicPartition,
    offset: u64,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::MirrorDuplicateBound, 1);
    let from = copies.resume_offset(seen.process);
    if offset < from && copies.has(offset) {
        check_log.record_violation(Invariant::MirrorDuplicateBound, None, seen.at, seen.process, || {
            let what =
                format!("offset {offset} of {name} was mirrored again by a worker that had resumed at offset {from}");
            (what, format!("the target has records up to {:?}", copies.newest()))
        });
    }
}
