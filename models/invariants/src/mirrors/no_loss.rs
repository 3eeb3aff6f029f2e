//! M-NO-LOSS: the target has every acknowledged source record below the latest one that it has, except records that the
//! source deleted by retention or lost.

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::Instant;

use super::copies::Copies;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "KAFKA-2190, KAFKA-3965, KAFKA-4521; KIP-382";

pub(super) fn finish(name: TopicPartition, copies: &Copies, now: Instant, ledger: &mut Ledger) {
    let Some(newest) = copies.newest() else { return };
    ledger.judged(Law::MirrorNoLoss, 1);
    let mut gap = copies.missing().take_while(|(offset, _)| *offset < newest);
    if let Some((first, _)) = gap.next() {
        let more = gap.count();
        ledger.breach(Law::MirrorNoLoss, None, now, ProcessId(0), || {
            let what = format!("offset {first} of {name} is missing at the target, which has offset {newest}");
            (what, format!("other missing records below that offset: {more}"))
        });
    }
}
