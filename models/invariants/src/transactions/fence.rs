//! T-FENCE: a partition accepts no transactional record of an epoch below that of an earlier record or marker. The
//! guarantee holds per partition, which learns an epoch only from its log.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProducerId;
use faultline_types::kafka::protocol::ProducerMark;

use super::history::Place;
use super::{Findings, Scope};
use crate::check_log::Invariant;

pub(crate) const SOURCE: &str = "KIP-98, KAFKA-9144";

/// The highest committed epoch of each producer in each partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Fence(ChunkedMap<(usize, ProducerId), u16>);

impl Fence {
    /// Checks a committed batch.
    pub(super) fn on_batch(&mut self, mark: ProducerMark, (partition, offset): Place, findings: &mut Findings<'_, '_>) {
        let highest = self.0.entry((partition, mark.id)).or_default();
        *highest = mark.epoch.max(*highest);
        // The highest epoch may date from the producer's first transaction.
        findings.check(Invariant::TxnFence, Scope::Producer(mark.id, 0), mark.epoch == *highest, |views| {
            let name = views.roster.name(partition);
            let ProducerMark { id, epoch, .. } = mark;
            let what =
                format!("{name} accepted epoch {epoch} of producer id {id} at offset {offset}, after epoch {highest}");
            (what, views.partition_state(partition))
        });
    }
}
