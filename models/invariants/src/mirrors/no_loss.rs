//! M-NO-LOSS: the target has no gaps. It has every acknowledged source record that precedes the latest mirrored record,
//! except those that the source lost or deleted by retention.

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::Instant;

use super::copies::MirroredPartition;
use crate::check_log::{CheckLog, Invariant};

pub(crate) const SOURCE: &str = "KAFKA-2190, KAFKA-3965, KAFKA-4521; KIP-382";

pub(super) fn finish(name: TopicPartition, copies: &MirroredPartition, now: Instant, check_log: &mut CheckLog) {
    let Some(newest) = copies.newest() else { return };
    check_log.record_checks(Invariant::MirrorNoLoss, 1);
    let mut gap = copies.missing().take_while(|(offset, _)| *offset < newest);
    if let Some((first, _)) = gap.next() {
        let more = gap.count();
        check_log.record_violation(Invariant::MirrorNoLoss, None, now, ProcessId(0), || {
            let what = format!("offset {first} of {name} is missing at the target, which has offset {newest}");
            (what, format!("other missing records below that offset: {more}"))
        });
    }
}
