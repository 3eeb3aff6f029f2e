//! The coordinator's markers, which it sends until every partition of the transaction has one
//! (`TransactionMarkerChannelManager`, `TransactionMarkerRequestCompletionHandler`).

use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::transaction::messages::{Marker, TxnRequest};
use faultline_types::kafka::transaction::{TransactionalId, TxnState};
use faultline_types::time::Span;

use super::rules::Entry;
use super::{Host, Transactions, TxnTimer};
use crate::kafka::protocol::{ErrorCode, Request};

/// Pause before a retry. Kafka retries at once, which during an outage only adds load.
const RETRY_PAUSE: Span = Span::from_ms(50);
/// Time in which a new controller tells a started broker of all partitions, for the fix of
/// [`Defect::MarkerSkippedAtStart`].
const METADATA_WAIT: Span = Span::from_secs(30);

/// A marker that a partition still lacks.
#[derive(Clone, Debug, Hash)]
pub(super) struct Unmarked {
    pub(super) id: TransactionalId,
    marker: Marker,
    partition: TopicPartition,
}

/// Builds the request for a leader.
pub(super) fn request(markers: &[Unmarked], forces_v2: bool) -> Request {
    let request = Box::new(TxnRequest::WriteMarkers(markers.iter().map(|it| (it.marker, it.partition)).collect()));
    if forces_v2 { Request::UnnegotiatedMarkers(request) } else { Request::Transaction(request) }
}

impl Transactions {
    /// Sends a marker to every partition of the id's transaction, if it is in a Prepare state.
    pub(super) fn send_markers(&mut self, host: &mut Host<'_, '_>, id: &TransactionalId) {
        let Some(shard) = self.shards.get_mut(&self.partition_of(id).partition) else { return };
        let Some(entry) = shard.ids.get_mut(id) else { return };
        let record = entry.record.clone();
        let TxnState::Prepare(outcome) = record.state else { return };
        entry.unmarked = record.partitions.to_vec();
        let (producer, is_bumped) = (record.producer, record.is_bumped);
        let marker = Marker { producer, coordinator_epoch: shard.epoch, outcome, is_bumped };
        for partition in record.partitions.iter().copied() {
            self.route(host, Unmarked { id: id.clone(), marker, partition });
        }
        self.complete(host, id);
    }

    fn route(&mut self, host: &mut Host<'_, '_>, unmarked: Unmarked) {
        // The coordinator takes a partition that its metadata lacks for deleted, and skips the marker.
        let first = *self.first_marker.get_or_insert(host.ctx.now);
        let may_appear = self.awaits_metadata && host.ctx.now < first + METADATA_WAIT;
        if !host.cache.contains(unmarked.partition) && !may_appear {
            return self.marked(host, unmarked, ErrorCode::None);
        }
        let routed = match host.leader(unmarked.partition) {
            Some(leader) => self.markers.push(leader, unmarked),
            None => Err(unmarked),
        };
        if let Err(unmarked) = routed {
            self.park(host, unmarked);
        }
    }

    /// Handles a leader's answer.
    pub(super) fn marked(&mut self, host: &mut Host<'_, '_>, unmarked: Unmarked, error: ErrorCode) {
        let gives_up = self.defects.has(Defect::StorageErrorEndsMarkers);
        let Some(entry) = self.awaiting(&unmarked) else { return };
        match error {
            ErrorCode::None => {
                entry.unmarked.retain(|partition| *partition != unmarked.partition);
                self.complete(host, &unmarked.id);
            }
            // A newer coordinator has taken over.
            ErrorCode::InvalidProducerEpoch | ErrorCode::TransactionCoordinatorFenced => {}
            ErrorCode::KafkaStorageError if gives_up => {}
            _ => self.park(host, unmarked),
        }
    }

    /// Returns the id's state if this coordinator still waits for the marker.
    fn awaiting(&mut self, Unmarked { id, marker, partition }: &Unmarked) -> Option<&mut Entry> {
        let shard = self.shards.get_mut(&self.partition_of(id).partition)?;
        let is_current = shard.epoch == marker.coordinator_epoch;
        shard.ids.get_mut(id).filter(|entry| is_current && entry.unmarked.contains(partition))
    }

    fn park(&mut self, host: &mut Host<'_, '_>, unmarked: Unmarked) {
        self.parked.push(unmarked);
        self.schedule_retry(host);
    }

    pub(super) fn schedule_retry(&mut self, host: &mut Host<'_, '_>) {
        if !std::mem::replace(&mut self.is_retry_scheduled, true) {
            host.set_timer(RETRY_PAUSE, TxnTimer::Retry);
        }
    }

    /// Looks up the leaders of the parked markers again, and retries the Complete records that failed.
    pub(super) fn retry(&mut self, host: &mut Host<'_, '_>) {
        self.is_retry_scheduled = false;
        for unmarked in std::mem::take(&mut self.parked) {
            self.route(host, unmarked);
        }
        for id in std::mem::take(&mut self.incomplete) {
            self.complete(host, &id);
        }
    }
}
