//! Faultline's fix for [`Defect::DuplicateAfterEpochBump`](faultline_types::defect::Defect::DuplicateAfterEpochBump).
//!
//! A producer may resend a batch under a new epoch once it has been rejected as out of order. An earlier attempt of
//! that batch, or of a later one, must therefore not be appended afterwards. Such an attempt can arrive only on a
//! connection that is older than the one with the rejection.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ConnId, ProducerId, TopicPartition};

use crate::kafka::protocol::ProducerMark;

/// For each partition and producer, the first batch that was out of order on the newest connection that had one.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Rejections(ChunkedMap<(TopicPartition, ProducerId), (ConnId, ProducerMark)>);

impl Rejections {
    /// Records that a batch was out of order.
    pub(super) fn record(&mut self, partition: TopicPartition, conn: ConnId, batch: ProducerMark) {
        let known = self.0.entry((partition, batch.id)).or_insert((conn, batch));
        if (conn, batch.epoch) > (known.0, known.1.epoch) {
            *known = (conn, batch);
        }
    }

    /// Returns whether the producer may already have resent a batch under a new epoch.
    pub(super) fn is_superseded(&self, partition: TopicPartition, conn: ConnId, batch: ProducerMark) -> bool {
        self.0.get(&(partition, batch.id)).is_some_and(|(newer, rejected)| {
            conn < *newer && batch.epoch == rejected.epoch && batch.base_sequence >= rejected.base_sequence
        })
    }
}
