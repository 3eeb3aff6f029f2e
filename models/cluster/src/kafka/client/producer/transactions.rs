//! The idempotence part of `TransactionManager`: producer id, epoch and sequence numbers.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ProducerId;

use super::batch::{PartitionState, ProducerBatch, ProducerIdAndEpoch, advance};
use crate::kafka::client::errors::is_retriable;
use crate::kafka::client::network::Node;
use crate::kafka::protocol::ErrorCode;

/// The highest epoch; after it a new producer id is asked for (`Short.MAX_VALUE`).
const MAX_EPOCH: u16 = 0x7fff;

/// State of the InitProducerId request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum InitProducerId {
    /// It must be sent.
    Needed,
    /// It is in flight.
    Asked(Node, u32),
    /// It failed; it will be needed again after the back-off.
    BackingOff,
    /// The producer has an id, or does not need one.
    Done,
}

/// The identity of an idempotent producer.
#[derive(Clone, Debug, Hash)]
pub(super) struct TransactionManager {
    enabled: bool,
    /// Whether the producer is transactional, so that only its coordinator changes its epoch.
    is_transactional: bool,
    identity: Option<ProducerIdAndEpoch>,
    /// State of the InitProducerId request.
    pub(super) init: InitProducerId,
    bump_required: bool,
    rewrite: ChunkedSet<u32>,
    unresolved: ChunkedSet<u32>,
}

impl TransactionManager {
    pub(super) const fn new(enabled: bool) -> Self {
        Self {
            enabled,
            is_transactional: false,
            identity: None,
            init: if enabled { InitProducerId::Needed } else { InitProducerId::Done },
            bump_required: false,
            rewrite: ChunkedSet::new(),
            unresolved: ChunkedSet::new(),
        }
    }

    /// Creates the state of a producer that gets its identity from a transaction coordinator.
    pub(super) fn transactional() -> Self {
        Self { is_transactional: true, init: InitProducerId::Done, ..Self::new(true) }
    }

    /// Adopts the producer id and epoch assigned by a broker.
    pub(super) fn initialized(&mut self, partitions: &mut [PartitionState], id: ProducerId, epoch: u16) {
        self.identity = Some((id, epoch));
        self.init = InitProducerId::Done;
        self.rewrite_sequences(partitions, (id, epoch));
    }

    /// Whether the first batch of the queue must not be sent now
    /// (`RecordAccumulator.shouldStopDrainBatchesForPartition`).
    pub(super) fn must_wait(&self, partition: &PartitionState, first: &ProducerBatch) -> bool {
        if !self.enabled {
            return false;
        }
        if self.identity.is_none() {
            return true;
        }
        match first.base_sequence() {
            // A new batch waits while batches of an earlier id or epoch are in flight, or while sequences are
            // unresolved.
            None => {
                partition.unresolved.is_some() || (partition.has_sequenced() && partition.identity != self.identity)
            }
            // A retried batch waits until it has the lowest sequence, so retries are sent one at a time.
            Some(sequence) => partition.first_sequence() != Some(sequence),
        }
    }

    /// Assigns a sequence to a batch that is about to be sent, unless it has one
    /// (`RecordAccumulator.drainBatchesForOneNode`).
    pub(super) fn assign(&self, partition: &mut PartitionState, batch: &mut ProducerBatch) {
        let Some(identity) = self.identity.filter(|_| self.enabled && batch.base_sequence().is_none()) else { return };
        if partition.identity != Some(identity) && !partition.has_sequenced() {
            partition.restart_sequences(identity);
        }
        batch.mark(identity, partition.next_sequence);
        partition.next_sequence = advance(partition.next_sequence, batch.wire.values.len() as u32);
    }

    /// Records an acknowledged batch.
    pub(super) fn completed(&self, partition: &mut PartitionState, batch: &ProducerBatch) {
        if let Some(last) = batch.last_sequence() {
            partition.last_acked = Some(partition.last_acked.map_or(last, |acked| acked.max(last)));
        }
    }

    /// Returns whether a failed batch can be retried (`TransactionManager.canRetry`). May request an epoch bump.
    pub(super) fn can_retry(
        &mut self,
        index: u32,
        partition: &PartitionState,
        batch: &ProducerBatch,
        error: ErrorCode,
        can_expire: bool,
    ) -> bool {
        let (true, Some(base)) = (self.enabled, batch.base_sequence()) else { return is_retriable(error) };
        match error {
            // A transaction cannot renumber its batches. A gap is final unless an earlier batch is still being retried.
            ErrorCode::OutOfOrderSequenceNumber if self.is_transactional => {
                partition.first_sequence().is_some_and(|first| first < base)
            }
            ErrorCode::UnknownProducerId => {
                if !batch.sequence_reset {
                    self.require_bump(index);
                }
                true
            }
            ErrorCode::OutOfOrderSequenceNumber => {
                // Java retries a renumbered batch until it expires. A client without that limit gets a new epoch.
                let is_renumbered = batch.sequence_reset && can_expire;
                let waits_for_others = partition.unresolved.is_none() && (is_renumbered || !partition.is_next(base));
                if !waits_for_others && partition.unresolved.is_none_or(|next| next == base) {
                    // A real gap: the broker will never accept these sequences.
                    self.require_bump(index);
                }
                true
            }
            _ => is_retriable(error),
        }
    }

    /// Handles a batch that failed permanently. If its retries were not exhausted, it leaves a sequence gap
    /// (`TransactionManager.handleFailedBatch`).
    pub(super) fn failed(&mut self, index: u32, adjust_sequences: bool) {
        if self.enabled && !self.is_transactional && adjust_sequences {
            self.require_bump(index);
        }
    }

    /// Records that a retried batch expired, so the broker may or may not have its sequences
    /// (`markSequenceUnresolved`).
    pub(super) fn mark_unresolved(&mut self, index: u32, partition: &mut PartitionState, batch: &ProducerBatch) {
        let Some(last) = batch.last_sequence().filter(|_| self.enabled && !self.is_transactional) else { return };
        let next = advance(last, 1);
        partition.unresolved = Some(partition.unresolved.map_or(next, |known| known.max(next)));
        self.unresolved.insert(index);
    }

    fn require_bump(&mut self, index: u32) {
        self.bump_required = true;
        self.rewrite.insert(index);
    }

    /// Resolves the sequences of drained partitions (`maybeResolveSequences`) and bumps the epoch if required, as the
    /// sender does at the start of each iteration. Returns whether anything changed.
    pub(super) fn settle(&mut self, partitions: &mut [PartitionState]) -> bool {
        if self.unresolved.is_empty() && !self.bump_required {
            return false;
        }
        let mut changed = false;
        for index in std::mem::take(&mut self.unresolved) {
            let partition = &mut partitions[index as usize];
            if partition.has_sequenced() {
                self.unresolved.insert(index);
                continue;
            }
            if !partition.is_next(partition.next_sequence) {
                // No later batch was acknowledged, so the sequence is still unknown and the epoch must be bumped. An
                // acknowledged later batch would prove that the expired batch was appended.
                self.require_bump(index);
            }
            partition.unresolved = None;
            changed = true;
        }
        if self.bump_required {
            self.bump(partitions);
            changed = true;
        }
        changed
    }

    /// Bumps the epoch locally, without a request (`bumpIdempotentProducerEpoch`).
    fn bump(&mut self, partitions: &mut [PartitionState]) {
        let Some((id, epoch)) = self.identity else { return };
        self.bump_required = false;
        if epoch == MAX_EPOCH {
            self.identity = None;
            self.init = InitProducerId::Needed;
            return;
        }
        let identity = (id, epoch + 1);
        self.identity = Some(identity);
        self.rewrite_sequences(partitions, identity);
    }

    fn rewrite_sequences(&mut self, partitions: &mut [PartitionState], identity: ProducerIdAndEpoch) {
        for index in std::mem::take(&mut self.rewrite) {
            let partition = &mut partitions[index as usize];
            partition.restart_sequences(identity);
            partition.unresolved = None;
            self.unresolved.remove(&index);
        }
    }
}

#[test]
fn the_last_epoch_is_followed_by_a_new_producer_id() {
    use super::accumulator::Accumulator;
    use crate::kafka::config::ProducerConfig;
    use faultline_types::id::ValueId;
    use faultline_types::time::Instant;

    let check = |epoch: u16, expected: (InitProducerId, Option<ProducerIdAndEpoch>)| {
        let mut accumulator = Accumulator::new(1, &ProducerConfig::default());
        accumulator.append(0, ValueId(0), 100, Instant::ZERO, Instant::ZERO).expect("there is memory");
        let mut transactions = TransactionManager::new(true);
        transactions.initialized(&mut accumulator.partitions, ProducerId(1), epoch);
        let mut batch = accumulator.partitions[0].queue.pop_front().expect("one was appended");
        transactions.assign(&mut accumulator.partitions[0], &mut batch);
        accumulator.partitions[0].in_flight.push_back(batch);
        transactions.failed(0, true);
        assert!(transactions.settle(&mut accumulator.partitions));
        assert_eq!((transactions.init, transactions.identity), expected);
        if transactions.identity.is_none() {
            transactions.initialized(&mut accumulator.partitions, ProducerId(2), 0);
        }
        assert_eq!(accumulator.partitions[0].identity, transactions.identity, "renumbered under the new identity");
        assert!(!transactions.settle(&mut accumulator.partitions), "once");
    };
    check(MAX_EPOCH - 1, (InitProducerId::Done, Some((ProducerId(1), MAX_EPOCH))));
    check(MAX_EPOCH, (InitProducerId::Needed, None));
}
