//! Transactions as the committed logs have them. A record's *fate* is the outcome of its producer's next marker in the
//! same partition.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProducerId, TopicPartition};
use faultline_types::kafka::group::messages::CoordinatorRecord;
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnPart, TxnRecord, TxnState};
use faultline_types::ranges::Ranges;
use faultline_types::time::Instant;

use crate::views::Views;

/// The transactional content of one partition.
#[derive(Clone, Debug, Default)]
struct Log {
    /// Batches that a leader has appended and that are not committed. Those of a deposed leader may never be.
    uncommitted: Vec<Arc<RecordBatch>>,
    /// The committed batches that have no fate yet, by producer.
    open: ChunkedMap<ProducerId, Vec<Arc<RecordBatch>>>,
    /// The offsets of aborted records.
    aborted: Ranges,
    /// The offset of each marker that ended a transaction, with that of the transaction's first record.
    markers: Vec<(u64, u64)>,
    /// The highest end offset of each producer's batches, markers and states.
    ends: ChunkedMap<ProducerId, u64>,
}

/// The transactional content of all partitions, by partition index.
#[derive(Clone, Debug, Default)]
pub(super) struct Ledger {
    logs: ChunkedMap<usize, Log>,
    /// The last committed state that names each producer id.
    states: ChunkedMap<ProducerId, Arc<TxnRecord>>,
    /// The partition and time of an admin client's last marker for an open transaction of each id.
    pub(super) forced: ChunkedMap<TransactionalId, (TopicPartition, Instant)>,
}

/// Returns the states in a batch of `__transaction_state`.
pub(super) fn states_in(batch: &RecordBatch) -> impl Iterator<Item = &Arc<TxnRecord>> {
    batch.content.iter().flat_map(|content| content.iter()).filter_map(|record| match record {
        CoordinatorRecord::Transaction(record) => Some(record),
        _ => None,
    })
}

/// Returns the producers whose records, marker or states a batch holds.
pub(super) fn producers_in(batch: &RecordBatch) -> impl Iterator<Item = ProducerId> {
    states_in(batch).map(|state| state.producer.id).chain(batch.producer.map(|mark| mark.id))
}

impl Ledger {
    pub(super) fn is_empty(&self) -> bool {
        self.logs.is_empty()
    }

    /// Iterates over the partitions that transactions have written to.
    pub(super) fn partitions(&self) -> impl Iterator<Item = usize> {
        self.logs.keys().copied()
    }

    pub(super) fn on_logged(&mut self, partition: usize, batch: Arc<RecordBatch>) {
        let log = self.logs.entry(partition).or_default();
        for producer in producers_in(&batch) {
            let end = log.ends.entry(producer).or_default();
            *end = batch.next_offset().max(*end);
        }
        log.uncommitted.push(batch);
    }

    pub(super) fn has_written(&self, partition: usize, producer: ProducerId) -> bool {
        self.logs.get(&partition).is_some_and(|log| log.ends.contains_key(&producer))
    }

    /// Returns the producers that have something in a partition at offset `from` or later.
    pub(super) fn writers_from(&self, partition: usize, from: u64) -> Vec<ProducerId> {
        let ends = self.logs.get(&partition).into_iter().flat_map(|log| &log.ends);
        ends.filter(|(_, end)| **end > from).map(|(producer, _)| *producer).collect()
    }

    /// Returns the producers that have a transaction open in a partition, by its log or by their coordinator.
    pub(super) fn open_in(&self, partition: usize, name: TopicPartition) -> Vec<ProducerId> {
        let is_open = |it: &TxnRecord| {
            matches!(it.state, TxnState::Ongoing | TxnState::Prepare(_)) && it.partitions.contains(&name)
        };
        let added = self.states.iter().filter(|(_, state)| is_open(state)).map(|(producer, _)| producer);
        added.chain(self.logs.get(&partition).into_iter().flat_map(|log| log.open.keys())).copied().collect()
    }

    /// Iterates over the producer ids that a transactional id has had, each with its last state.
    pub(super) fn states_of(&self, id: &TransactionalId) -> impl Iterator<Item = (&ProducerId, &Arc<TxnRecord>)> {
        self.states.iter().filter(move |(_, state)| state.id == *id)
    }

    /// Iterates over the partitions that hold anything of a transactional id.
    pub(super) fn partitions_of(&self, id: &TransactionalId) -> impl Iterator<Item = usize> {
        self.partitions().filter(move |it| self.states_of(id).any(|(producer, _)| self.has_written(*it, *producer)))
    }

    /// Forgets the committed batches from offset `end` on.
    pub(super) fn truncate(&mut self, partition: usize, end: u64) {
        let Some(log) = self.logs.get_mut(&partition) else { return };
        log.aborted.truncate(end);
        log.markers.retain(|(marker, _)| *marker < end);
        log.open.values_mut().for_each(|batches| batches.retain(|batch| batch.base_offset < end));
    }

    /// Takes the batches that the committed log has gained from offset `from` on, in order.
    pub(super) fn take_committed(&mut self, partition: usize, from: u64, views: Views<'_>) -> Vec<Arc<RecordBatch>> {
        let Some(log) = self.logs.get_mut(&partition) else { return Vec::new() };
        let committed = views.logs.committed(partition);
        let passed = log.uncommitted.extract_if(.., |batch| batch.base_offset < committed.true_hw());
        let is_in_log = |batch: &Arc<RecordBatch>| {
            batch.base_offset >= from && committed.value(batch.base_offset) == batch.values.first().copied()
        };
        let mut batches: Vec<_> = passed.filter(is_in_log).collect();
        // Two leaders may have appended the same batch at the same offset.
        batches.sort_by_key(|batch| batch.base_offset);
        batches.dedup_by_key(|batch| batch.base_offset);
        batches
    }

    pub(super) fn open(&mut self, partition: usize, producer: ProducerId, batch: Arc<RecordBatch>) {
        self.logs.entry(partition).or_default().open.entry(producer).or_default().push(batch);
    }

    /// Applies a marker, and returns the batches that it ends.
    pub(super) fn close(&mut self, partition: usize, producer: ProducerId, outcome: Outcome) -> Vec<Arc<RecordBatch>> {
        let log = self.logs.entry(partition).or_default();
        let batches = log.open.remove(&producer).unwrap_or_default();
        for batch in batches.iter().filter(|_| outcome == Outcome::Abort) {
            log.aborted.add(batch.base_offset, batch.next_offset());
        }
        batches
    }

    /// Iterates over the committed batches of a partition that have no fate yet.
    pub(super) fn undecided(&self, partition: usize) -> impl Iterator<Item = &Arc<RecordBatch>> {
        self.logs.get(&partition).into_iter().flat_map(|log| log.open.values().flatten())
    }

    /// Returns whether a leader has appended a marker with `outcome` for the undecided record at `offset`. After a restart,
    /// it acts on that marker without waiting for its replication.
    pub(super) fn has_unreplicated_marker(&self, partition: usize, offset: u64, outcome: Outcome) -> bool {
        let holds_offset = |batch: &&Arc<RecordBatch>| (batch.base_offset..batch.next_offset()).contains(&offset);
        let record = self.undecided(partition).find(holds_offset).and_then(|batch| batch.producer);
        let (Some(record), Some(log)) = (record, self.logs.get(&partition)) else { return false };
        log.uncommitted.iter().any(|batch| {
            matches!(batch.transaction.0, Some(TxnPart::Marker { outcome: marked, .. }) if marked == outcome)
                && batch.producer.is_some_and(|marker| marker.id == record.id)
        })
    }

    /// Iterates over the partitions in which a producer has a transaction open, each with its first batch.
    pub(super) fn open_of(&self, producer: ProducerId) -> impl Iterator<Item = (usize, &Arc<RecordBatch>)> {
        self.logs.iter().filter_map(move |(partition, log)| Some((*partition, log.open.get(&producer)?.first()?)))
    }

    /// Records that the marker at offset `marker` ended the transaction that began at offset `first`.
    pub(super) fn on_ended(&mut self, partition: usize, first: u64, marker: u64) {
        self.logs.entry(partition).or_default().markers.push((marker, first));
    }

    /// Returns the first offset of the transaction that the marker at offset `marker` ended.
    pub(super) fn start_of(&self, partition: usize, marker: u64) -> Option<u64> {
        let markers = &self.logs.get(&partition)?.markers;
        Some(markers[markers.binary_search_by_key(&marker, |it| it.0).ok()?].1)
    }

    pub(super) fn is_aborted(&self, partition: usize, offset: u64) -> bool {
        self.logs.get(&partition).is_some_and(|log| log.aborted.contains(offset))
    }

    pub(super) fn set_state(&mut self, record: &Arc<TxnRecord>) {
        for producer in [Some(record.producer.id), record.previous_id].into_iter().flatten() {
            self.states.insert(producer, Arc::clone(record));
        }
    }

    /// Returns the committed state of a producer's transactional id.
    pub(super) fn state(&self, producer: ProducerId) -> Option<&TxnRecord> {
        self.states.get(&producer).map(Arc::as_ref)
    }

    /// Returns whether a later state of the producer's id may still be committed.
    pub(super) fn has_uncommitted_state(&self, producer: ProducerId) -> bool {
        self.uncommitted_states(producer).next().is_some()
    }

    /// Returns whether the completion of the producer's transaction and the decision of its next one are in the log, and
    /// not known to be committed.
    pub(super) fn has_uncommitted_next_decision(&self, producer: ProducerId) -> bool {
        let mut states = self.uncommitted_states(producer);
        states.any(|it| matches!(it.state, TxnState::Complete(_)))
            && states.any(|it| matches!(it.state, TxnState::Prepare(_)))
    }

    fn uncommitted_states(&self, producer: ProducerId) -> impl Iterator<Item = &Arc<TxnRecord>> {
        let batches = self.logs.values().flat_map(|log| &log.uncommitted);
        batches.flat_map(|batch| states_in(batch)).filter(move |record| record.producer.id == producer)
    }
}
