//! R-COMPACT-EQUAL: replaying a compacted replica gives each key the value that the whole committed log gives it, and
//! each remaining transactional record its marker.
//!
//! Replication compares offsets and epochs, never contents, so no other invariant sees such a difference. A replica is
//! checked once it has all committed offsets, and again after each change to its gaps.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ValueId;
use faultline_types::kafka::cleanup::Key;
use faultline_types::ranges::Ranges;

use crate::check_log::{CheckLog, Invariant};
use crate::transactions::TxnInvariants;
use crate::views::Views;
use crate::views::logs::Replica;
use crate::views::sparse::Sparse;

pub(crate) const SOURCE: &str = "Kafka's design, log compaction; KIP-534, KAFKA-13194, KAFKA-8351, KAFKA-14055";

/// The keys of all partitions, and the replicas that await a check.
#[derive(Clone, Debug, Default)]
pub(crate) struct CompactEqual {
    tables: ChunkedMap<usize, Table>,
    /// By partition and broker, the offsets that were removed since the last check.
    due: ChunkedMap<(usize, usize), Ranges>,
}

/// The result of replaying a partition's committed log.
#[derive(Clone, Debug, Default)]
struct Table {
    /// By record id.
    keys: Sparse<Key>,
    /// By key, the offset of its last record below `end` that is not aborted, and whether that is a tombstone.
    latest: ChunkedMap<u64, (u64, bool)>,
    end: u64,
}

impl CompactEqual {
    pub(crate) fn on_keys(&mut self, partition: usize, values: &[ValueId], keys: &[Key]) {
        let table = self.tables.entry(partition).or_default();
        values.iter().zip(keys).for_each(|(value, key)| *table.keys.entry(value.0) = *key);
    }

    /// Schedules the check of a replica that has new gaps or was truncated.
    pub(crate) fn on_change(&mut self, partition: usize, broker: usize, removed: &Ranges) {
        self.due.entry((partition, broker)).or_default().add_all(removed);
    }

    /// Starts the replay again, after the committed log has lost records.
    pub(crate) fn on_loss(&mut self, partition: usize) {
        if let Some(table) = self.tables.get_mut(&partition) {
            (table.latest, table.end) = (ChunkedMap::new(), 0);
        }
    }

    /// Checks a replica, if that is due and it has caught up.
    pub(crate) fn check(
        &mut self,
        partition: usize,
        broker: usize,
        transactions: &TxnInvariants,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let Some(removed) = self.due.get(&(partition, broker)) else { return };
        let committed = views.logs.committed(partition);
        if views.logs.agrees(broker, partition, committed.true_hw()) != Some(true) {
            return;
        }
        let table = self.tables.entry(partition).or_default();
        table.replay(partition, transactions, views);
        let log = views.logs.replica(broker, partition);
        let comparison = Comparison { partition, table, log, start: committed.log_start(), transactions };
        check_log.record_checks(Invariant::CompactEqual, 1);
        if let Some((offset, difference)) = comparison.wrongly_removed(removed).or_else(|| comparison.wrong_value()) {
            let permit = views.preconditions.loss(partition).or_else(|| views.preconditions.log(partition, offset));
            check_log.record_violation(Invariant::CompactEqual, permit, views.at, views.process, || {
                let id = views.roster.brokers[broker].0;
                let name = views.roster.name(partition);
                (format!("broker {id}'s log of {name} {difference}"), views.partition_state(partition))
            });
        }
        self.due.remove(&(partition, broker));
    }
}

impl Table {
    fn key(&self, value: Option<ValueId>) -> Key {
        value.map(|value| self.keys.get(value.0)).unwrap_or_default()
    }

    /// Applies the committed records up to the first open transaction.
    fn replay(&mut self, partition: usize, transactions: &TxnInvariants, views: Views<'_>) {
        let committed = views.logs.committed(partition);
        let stable = transactions.first_undecided(partition).unwrap_or(committed.true_hw());
        for offset in (self.end..stable).filter(|offset| !transactions.is_aborted(partition, *offset)) {
            let key = self.key(committed.value(offset));
            self.latest.extend(key.id().map(|id| (id, (offset, key.is_tombstone()))));
        }
        self.end = stable;
    }
}

/// A replica and the table that it must give. A difference is returned as an offset and a description.
struct Comparison<'a> {
    partition: usize,
    table: &'a Table,
    log: &'a Replica,
    /// Retention or DeleteRecords may have deleted the records below this offset.
    start: u64,
    transactions: &'a TxnInvariants,
}

impl Comparison<'_> {
    /// Looks among the `removed` offsets for a marker that is still needed, or a record whose key is unique.
    fn wrongly_removed(&self, removed: &Ranges) -> Option<(u64, String)> {
        let Self { partition, table, log, start, transactions } = *self;
        removed.iter().filter(|offset| (start..table.end).contains(offset) && log.compacted.contains(*offset)).find_map(|offset| {
            let value = log.value(offset)?;
            if value.is_marker() {
                let record = transactions.remaining_record(partition, offset, start, log)?;
                let outcome = if transactions.is_aborted(partition, record) { "abort" } else { "commit" };
                let text = format!("has the transactional record at offset {record}, but compaction removed its {outcome} marker at offset {offset}");
                return Some((offset, text));
            }
            (table.key(Some(value)) == Key::UNIQUE && !transactions.is_aborted(partition, offset)).then(|| lacks(offset))
        })
    }

    /// Looks for a key that has lost its value, or that has one although it was deleted.
    fn wrong_value(&self) -> Option<(u64, String)> {
        let Self { partition, table, log, start, transactions } = *self;
        let mut own = ChunkedMap::new();
        for offset in log.compacted.gaps(start, table.end).filter(|it| !transactions.is_aborted(partition, *it)) {
            let key = table.key(log.value(offset));
            own.extend(key.id().map(|id| (id, (offset, key.is_tombstone()))));
        }
        // A record that is not yet committed may still overwrite its key.
        let unsettled: ChunkedSet<u64> =
            (table.end..log.leo()).filter_map(|it| table.key(log.value(it)).id()).collect();
        let missing =
            table.latest.iter().filter(|(_, (offset, _))| *offset >= start && log.compacted.contains(*offset));
        missing.filter(|(id, _)| !unsettled.contains(id)).find_map(|(id, &(offset, is_tombstone))| match own.get(id) {
            _ if !is_tombstone => Some(lacks(offset)),
            Some((stale, false)) => Some((
                offset,
                format!(
                    "has a deleted key at offset {stale}, because compaction removed its tombstone at offset {offset}"
                ),
            )),
            _ => None,
        })
    }
}

fn lacks(offset: u64) -> (u64, String) {
    (offset, format!("lacks the latest committed value of a key, which compaction removed from offset {offset}"))
}
