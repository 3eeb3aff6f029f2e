//! M-ORDER: mirrored records keep the source order. Duplicates after a restart are ignored.

use faultline_types::id::TopicPartition;
use faultline_types::observation::Observed;

use super::copies::MirroredPartition;
use crate::check_log::{CheckLog, Invariant};

pub(crate) const SOURCE: &str = "own; KIP-382, MirrorSourceTask";

pub(super) fn on_copy(
    copies: &MirroredPartition,
    name: TopicPartition,
    offset: u64,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::MirrorOrder, 1);
    if let Some(newest) =
        copies.newest().filter(|newest| *newest > offset && !copies.has(offset) && !copies.is_gap(offset))
    {
        check_log.record_violation(Invariant::MirrorOrder, None, seen.at, seen.process, || {
            let what = format!("offset {offset} of {name} reached the target after offset {newest}");
            (what, format!("the worker continues from offset {}", copies.resume_offset(seen.process)))
        });
    }
}
