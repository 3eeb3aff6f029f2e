//! The fate of transactions, for the checks of compaction and of the expiry of offsets.

use faultline_types::id::Group;

use super::TxnInvariants;
use crate::check_log::Permit;
use crate::views::logs::Replica;

impl TxnInvariants {
    /// Returns the first committed offset whose transaction has no outcome yet.
    pub(crate) fn first_undecided(&self, partition: usize) -> Option<u64> {
        self.ledger.undecided(partition).map(|batch| batch.base_offset).min()
    }

    pub(crate) fn is_aborted(&self, partition: usize, offset: u64) -> bool {
        self.ledger.is_aborted(partition, offset)
    }

    /// Returns the first offset from `from` on at which `log` still has a record of the transaction that `marker` ended.
    pub(crate) fn remaining_record(&self, partition: usize, marker: u64, from: u64, log: &Replica) -> Option<u64> {
        let first = self.ledger.start_of(partition, marker)?;
        let transaction_at = |offset| self.history.index_of(log.value(offset)?);
        let transaction = transaction_at(first)?;
        log.compacted.gaps(first.max(from), marker).find(|offset| transaction_at(*offset) == Some(transaction))
    }

    /// Allows a group whose offsets have expired to process its input again.
    pub(crate) fn on_offsets_expired(&mut self, group: &Group) {
        self.exactly_once.on_loss(group, Permit::AtLeastOnce, &self.ledger);
    }
}
