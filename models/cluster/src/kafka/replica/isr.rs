//! The leader's view of the ISR: committed, or with one change in flight to the controller (KIP-497).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, TopicPartition};

use crate::kafka::protocol::AlterPartitionItem;

/// `PartitionState`: the committed ISR and the pending change, if any.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum IsrState {
    /// No change is pending.
    Committed(Arc<[BrokerId]>),
    /// One replica is being added.
    PendingExpand {
        /// The last committed ISR.
        committed: Arc<[BrokerId]>,
        /// The proposed ISR.
        proposed: Arc<[BrokerId]>,
    },
    /// Replicas are being removed.
    PendingShrink {
        /// The last committed ISR.
        committed: Arc<[BrokerId]>,
        /// The proposed ISR.
        proposed: Arc<[BrokerId]>,
    },
}

impl IsrState {
    /// Returns the committed ISR, which decides whether `acks=all` writes are accepted.
    pub(super) fn isr(&self) -> &Arc<[BrokerId]> {
        match self {
            Self::Committed(isr) => isr,
            Self::PendingExpand { committed, .. } | Self::PendingShrink { committed, .. } => committed,
        }
    }

    /// Returns every broker that may be in the ISR by now. The high watermark waits for all of them.
    pub(super) fn maximal_isr(&self) -> &Arc<[BrokerId]> {
        match self {
            Self::PendingExpand { proposed, .. } => proposed,
            _ => self.isr(),
        }
    }

    /// Returns the proposed ISR, if a change is pending.
    pub(super) fn proposed(&self) -> Option<&Arc<[BrokerId]>> {
        match self {
            Self::Committed(_) => None,
            Self::PendingExpand { proposed, .. } | Self::PendingShrink { proposed, .. } => Some(proposed),
        }
    }
}

/// `DefaultAlterPartitionManager`: pending ISR changes, at most one per partition, with one request in flight at a
/// time. Changes submitted meanwhile wait for the response, so the first change of a burst is sent alone.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct IsrChanges {
    unsent: ChunkedMap<TopicPartition, AlterPartitionItem>,
    /// The next request, until the broker takes it.
    request: Vec<AlterPartitionItem>,
    /// Partitions in `request`, or sent and not yet answered.
    in_flight: ChunkedSet<TopicPartition>,
    /// Whether a request is outstanding or its response is still being handled.
    busy: bool,
}

impl IsrChanges {
    /// Queues a change. Returns false if the partition already has one queued or in flight (`OPERATION_NOT_ATTEMPTED`).
    pub(super) fn submit(&mut self, item: AlterPartitionItem) -> bool {
        if self.in_flight.contains(&item.partition) || self.unsent.contains_key(&item.partition) {
            return false;
        }
        self.unsent.insert(item.partition, item);
        self.propagate();
        true
    }

    /// Batches all unsent changes into a request, unless one is in flight (`maybePropagateIsrChanges`).
    pub(super) fn propagate(&mut self) {
        if !self.busy && !self.unsent.is_empty() {
            self.busy = true;
            self.in_flight.extend(self.unsent.keys().copied());
            self.request.extend(std::mem::take(&mut self.unsent).into_values());
        }
    }

    /// Returns whether a request is ready to send.
    pub(super) fn has_request(&self) -> bool {
        !self.request.is_empty()
    }

    /// Takes the changes of the next request; empty if none is ready.
    pub(super) fn take(&mut self) -> Vec<AlterPartitionItem> {
        std::mem::take(&mut self.request)
    }

    /// Marks a partition's change as answered.
    pub(super) fn answered(&mut self, partition: TopicPartition) {
        self.in_flight.remove(&partition);
    }

    /// Queues a change to be sent again unmodified.
    pub(super) fn resend(&mut self, item: AlterPartitionItem) {
        self.in_flight.remove(&item.partition);
        self.unsent.insert(item.partition, item);
    }

    /// Allows the next request once all changes have been answered (`clearInFlightRequest`).
    pub(super) fn clear_in_flight(&mut self) {
        self.busy = !self.in_flight.is_empty();
    }
}
