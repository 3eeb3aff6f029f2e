//! ListTransactions and DescribeTransactions (KIP-664).

use super::rules::Entry;
use super::{TransactionalId, Transactions, TxnRecord, TxnState};
use crate::kafka::protocol::ErrorCode;

impl Transactions {
    /// Returns the state of one id, or of all ids of this coordinator. An unknown id has no entry.
    ///
    /// # Errors
    /// This broker is not the id's coordinator, or is still loading.
    pub(in crate::kafka) fn describe(&self, only: Option<&TransactionalId>) -> Result<Vec<TxnRecord>, ErrorCode> {
        if let Some(id) = only {
            let shard = self.shards.get(&self.partition_of(id).partition).ok_or(ErrorCode::NotCoordinator)?;
            return Ok(shard.entries()?.get(id).map(described).into_iter().collect());
        }
        let mut states = Vec::new();
        for shard in self.shards.values() {
            states.extend(shard.entries()?.values().map(described));
        }
        Ok(states)
    }
}

/// Once a transaction is decided, its coordinator lists only the partitions that still lack their marker.
fn described(entry: &Entry) -> TxnRecord {
    let mut record = TxnRecord::clone(&entry.record);
    record.producer.epoch += u16::from(entry.is_fenced);
    if record.state != TxnState::Ongoing {
        record.partitions = entry.unmarked.as_slice().into();
    }
    record
}
