//! Appends that a transaction makes at a leader besides its records: markers, and a group's offsets
//! (`handleWriteTxnMarkersRequest`, `handleTxnOffsetCommitRequest`).

use faultline_types::defect::Defect;
use faultline_types::id::{Topic, TopicPartition};
use faultline_types::kafka::transaction::ProducerEpoch;
use faultline_types::kafka::transaction::messages::{Marker, TxnResponse};
use faultline_types::time::Span;

use super::{Append, Host, Item, Transactions, TxnTimer, coordinator_error, ms};
use crate::kafka::group::messages::{CoordinatorRecord, OffsetCommit};
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::kafka::replica::TxnAppend;

/// A marker that is being replicated.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct MarkerAppend {
    item: Item,
    marker: Marker,
    partition: TopicPartition,
}

/// Offsets that are being replicated.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct OffsetsAppend(Origin);

impl Transactions {
    pub(super) fn append_marker(
        &mut self,
        host: &mut Host<'_, '_>,
        item: Item,
        marker: Marker,
        partition: TopicPartition,
    ) {
        // A load in progress would miss the marker.
        if partition.topic == Topic::CONSUMER_OFFSETS && host.groups.is_loading(partition) {
            return self.resolve(host, item, ErrorCode::NotLeaderOrFollower);
        }
        let purpose = Append::Marker(MarkerAppend { item, marker, partition });
        self.append(host, partition, TxnAppend::Marker(marker), ms(self.config.request_timeout_ms), purpose);
    }

    pub(super) fn marker_appended(
        &mut self,
        host: &mut Host<'_, '_>,
        MarkerAppend { item, marker, partition }: MarkerAppend,
        error: ErrorCode,
        offset: Option<u64>,
    ) {
        if let (Topic::CONSUMER_OFFSETS, ErrorCode::None, Some(offset)) = (partition.topic, error, offset) {
            let delay = if self.defects.has(Defect::OffsetsAppliedLate) { self.thread_delay } else { Span::ZERO };
            match host.ctx.random.wait(delay) {
                Span::ZERO => host.groups.complete_transaction(partition, marker.producer.id, marker.outcome, offset),
                wait => _ = host.set_timer(wait, TxnTimer::Apply(partition, marker.producer.id, marker.outcome)),
            }
        }
        self.resolve(host, item, error);
    }

    /// Appends offsets that stay pending until the producer's next marker.
    pub(super) fn append_offsets(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        producer: ProducerEpoch,
        commit: &OffsetCommit,
    ) {
        if let Err(error) = host.groups.check_transactional_commit(host.cache, commit) {
            return host.respond(origin, TxnResponse::CommitOffsets(error));
        }
        let group = &commit.membership.group;
        let record = |&(partition, position)| CoordinatorRecord::Offset { group: group.clone(), partition, position };
        let content = TxnAppend::Offsets(producer, commit.offsets.iter().map(record).collect());
        let partition = host.groups.partition_of(group);
        let timeout = ms(self.config.offsets_commit_timeout_ms);
        if let Some(offset) = self.append(host, partition, content, timeout, Append::Offsets(OffsetsAppend(origin))) {
            host.groups.add_pending_offsets(producer.id, commit, offset, host.ctx.wall);
        }
    }
}

pub(super) fn offsets_appended(host: &mut Host<'_, '_>, OffsetsAppend(origin): OffsetsAppend, error: ErrorCode) {
    host.respond(origin, TxnResponse::CommitOffsets(coordinator_error(error)));
}
