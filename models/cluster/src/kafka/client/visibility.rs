//! The records of a fetch response that an application sees (`CompletedFetch.nextFetchedRecord`).
//!
//! Brokers return markers and aborted records like any others, and the client drops them. The ids of records that
//! compaction has removed are passed in the same way.

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProducerId, ValueId};
use faultline_types::kafka::cleanup::messages::FetchDetail;
use faultline_types::kafka::transaction::{Outcome, TxnPart};

use crate::kafka::protocol::{FetchedPartition, RecordBatch};

/// Consecutive records of a batch.
pub(super) struct Part {
    pub(super) base_offset: u64,
    pub(super) values: Arc<[ValueId]>,
    /// Whether the application sees them.
    pub(super) is_visible: bool,
}

/// The state of the filter while it passes over one partition of a response.
#[derive(Clone, Debug)]
pub(super) struct Filter {
    /// The aborted transactions that have not begun yet, as producer and first offset.
    upcoming: Vec<(ProducerId, u64)>,
    /// The producers whose records are being dropped, until their next abort marker.
    aborted: ChunkedSet<ProducerId>,
}

impl Filter {
    pub(super) fn new(fetched: &FetchedPartition) -> Self {
        let upcoming = fetched.stable.0.as_ref().map(|stable| stable.aborted.clone()).unwrap_or_default();
        Self { upcoming, aborted: ChunkedSet::new() }
    }

    /// Splits the records of a batch from `position` on into runs that the application sees and runs that it does not.
    /// Call it for every batch of the response, in order.
    pub(super) fn split<'a>(
        &mut self,
        batch: &'a RecordBatch,
        position: u64,
        detail: Option<&'a FetchDetail>,
    ) -> impl Iterator<Item = Part> + use<'a> {
        let is_visible = self.is_visible(batch);
        let end = batch.next_offset();
        let mut next = position.max(batch.base_offset);
        std::iter::from_fn(move || {
            let base_offset = Some(next).filter(|next| *next < end)?;
            let (from, to) =
                detail.and_then(|it| it.cleaned.removed.within(base_offset, end).next()).unwrap_or((end, end));
            let is_removed = from == base_offset;
            next = if is_removed { to } else { from };
            let values =
                match &batch.values[(base_offset - batch.base_offset) as usize..][..(next - base_offset) as usize] {
                    values if values.len() == batch.values.len() => Arc::clone(&batch.values),
                    values => values.into(),
                };
            Some(Part { base_offset, values, is_visible: is_visible && !is_removed })
        })
    }

    /// Returns whether a batch is neither a marker nor aborted.
    fn is_visible(&mut self, batch: &RecordBatch) -> bool {
        let (Some(part), Some(mark)) = (batch.transaction.0, batch.producer) else { return true };
        let begun = self.upcoming.extract_if(.., |(_, first_offset)| *first_offset < batch.next_offset());
        self.aborted.extend(begun.map(|(producer, _)| producer));
        match part {
            TxnPart::Data => !self.aborted.contains(&mark.id),
            TxnPart::Marker { outcome, .. } => {
                if outcome == Outcome::Abort {
                    self.aborted.remove(&mark.id);
                }
                false
            }
        }
    }
}
