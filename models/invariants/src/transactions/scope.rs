//! Attributes allowed losses to transactions, and finds the processes and partitions that a transaction needs.

use std::sync::Arc;

use faultline_types::id::{ProcessId, ProducerId, Topic, ValueId};
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::time::Instant;

use super::TxnInvariants;
use super::ledger::{Ledger, producers_in};
use super::losses::{Losses, NEXT};
use crate::check_log::Permit;
use crate::views::Views;

/// Returns the reason, if any, that allows violations by the id's transaction with this index.
pub(super) fn permit(
    id: &TransactionalId,
    txn: usize,
    losses: &Losses,
    ledger: &Ledger,
    views: Views<'_>,
) -> Option<Permit> {
    let lost = losses.covering(id, txn).next().map(|(_, permit)| permit);
    lost.or_else(|| ledger.partitions_of(id).find_map(|partition| views.preconditions.states(partition)))
}

impl TxnInvariants {
    /// Records a batch that a leader has appended to the partition with this index.
    pub(crate) fn on_logged(&mut self, partition: usize, batch: &Arc<RecordBatch>, views: Views<'_>) {
        for producer in producers_in(batch) {
            // A topic that is created again has forgotten the producer's epoch and its open transaction.
            let is_forgotten = views.roster.predecessor(partition).is_some_and(|earlier| {
                self.ledger.has_written(earlier, producer) && !self.ledger.has_written(partition, producer)
            });
            if is_forgotten || !views.store.is_live(partition) {
                self.lose(producer, partition, Permit::TopicDeletedInTransaction, views);
            } else if !views.logs.counts(partition, batch.leader_epoch)
                && let Some(permit) = views.preconditions.loss(partition)
            {
                // This leader's log has been replaced, but it can still acknowledge the batch.
                self.lose(producer, partition, permit, views);
            }
        }
        self.ledger.on_logged(partition, Arc::clone(batch));
    }

    /// Handles the allowed loss of a partition's committed records from offset `from` on.
    pub(crate) fn on_loss(&mut self, partition: usize, from: u64, permit: Permit, views: Views<'_>) {
        for producer in self.ledger.writers_from(partition, from) {
            self.lose(producer, partition, permit, views);
        }
        self.ledger.truncate(partition, from);
    }

    /// Handles the deletion of a partition, which takes the records of its open transactions with it.
    pub(crate) fn on_deleted(&mut self, partition: usize, views: Views<'_>) {
        for producer in self.ledger.open_in(partition, views.roster.name(partition)) {
            self.lose(producer, partition, Permit::TopicDeletedInTransaction, views);
        }
    }

    fn lose(&mut self, producer: ProducerId, partition: usize, permit: Permit, views: Views<'_>) {
        let Some(state) = self.ledger.state(producer) else { return };
        let name = views.roster.name(partition);
        if self.losses.covering(&state.id, NEXT).next().is_none() {
            let members: Vec<_> = self.processes_of(&state.id).collect();
            for group in views.roster.config.groups.iter().filter(|it| it.members.iter().any(|it| members.contains(it)))
            {
                self.exactly_once.on_loss(&group.group, permit, &self.ledger);
            }
        }
        self.losses.add(state, name, permit);
    }

    /// Returns the reason, if any, for which a record of a committed transaction may be hidden from its readers.
    pub(crate) fn excuse(&self, value: ValueId, views: Views<'_>) -> Option<Permit> {
        let txn = self.history.of(value)?;
        permit(&txn.id, txn.index, &self.losses, &self.ledger, views)
    }

    /// Returns the reason, if any, for which the coordinator of a record's transaction has lost its state.
    pub(crate) fn reissued_epoch(&self, value: ValueId) -> Option<Permit> {
        if self.losses.is_empty() {
            return None;
        }
        let txn = self.history.of(value)?;
        self.losses.covering(&txn.id, txn.index).find(|(at, _)| at.topic == Topic::TRANSACTION_STATE).map(|(_, it)| it)
    }

    /// Returns the reason for an id's loss that is not repaired. A coordinator that has lost its newest epoch sends
    /// markers that partitions reject, which stops the producer.
    pub(crate) fn unrepaired_loss(&self, id: &TransactionalId, views: Views<'_>) -> Option<Permit> {
        permit(id, NEXT, &self.losses, &self.ledger, views)
    }

    /// Returns a partition's last stable offset, if it is overdue. `quiet` is the start of the recovery phase.
    pub(crate) fn stuck_offset(&self, partition: usize, quiet: Option<Instant>, views: Views<'_>) -> Option<u64> {
        self.resolved.stuck(partition, quiet, views).map(|(offset, _)| offset)
    }

    /// Returns the ids whose transaction may hold the last stable offset at `offset`, each with its allowed loss.
    pub(crate) fn holders(
        &self,
        partition: usize,
        offset: u64,
        views: Views<'_>,
    ) -> Vec<(&TransactionalId, Option<Permit>)> {
        let name = views.roster.name(partition);
        let log = views.logs.committed(partition);
        // Retention moves the last stable offset along with the log's start, past the first record of its transaction.
        let is_expired = |first: u64| first < offset && log.is_below_start(first);
        let first = self.first_undecided(partition).filter(|first| is_expired(*first));
        let offset = first.unwrap_or(offset);
        let value = log.value(offset).filter(|_| !name.topic.is_internal());
        if let Some(txn) = value.and_then(|value| self.history.of(value)) {
            return vec![(&txn.id, permit(&txn.id, txn.index, &self.losses, &self.ledger, views))];
        }
        // A batch of offsets names only its producer, and the ledger has closed it if its marker was lost.
        let batches = self.ledger.undecided(partition).filter(|batch| batch.base_offset == offset);
        let open = batches.filter_map(|batch| self.ledger.state(batch.producer?.id));
        let open = open.map(|state| (&state.id, permit(&state.id, 0, &self.losses, &self.ledger, views)));
        open.chain(self.losses.unrepaired(name).map(|(id, permit)| (id, Some(permit)))).collect()
    }

    /// Returns the existing partitions that hold an id's states, records or offsets, or are part of its transaction.
    pub(crate) fn partitions_of(&self, id: &TransactionalId, views: Views<'_>) -> Vec<usize> {
        let added = self.ledger.states_of(id).flat_map(|(_, state)| state.partitions.iter());
        let added = added.filter_map(|name| views.roster.partition(*name));
        self.ledger.partitions_of(id).chain(added).filter(|partition| views.store.is_live(*partition)).collect()
    }

    pub(crate) fn processes_of(&self, id: &TransactionalId) -> impl Iterator<Item = ProcessId> {
        self.ids.iter().filter(move |(_, own)| own.as_ref() == Some(id)).map(|(process, _)| *process)
    }

    pub(crate) fn awaits_markers(&self, id: &TransactionalId) -> bool {
        self.resolved.awaits_markers(id)
    }

    pub(crate) fn id_of(&self, process: ProcessId) -> Option<&TransactionalId> {
        self.ids.get(&process)?.as_ref()
    }

    pub(crate) fn is_transactional(&self, process: ProcessId) -> bool {
        self.ids.contains_key(&process)
    }

    pub(crate) fn reads_committed(&self, process: ProcessId) -> bool {
        self.isolated.contains(&process)
    }
}
