//! Applies committed entries to the task table.
//!
//! The table is in memory, and a restarted master rebuilds it from the log. The log is never compacted
//! (`SnapshotPolicy::Never`), so a request for a snapshot is an error.

use std::collections::BTreeMap;
use std::io::Cursor;

use faultline_guest as guest;
use openraft::storage::RaftStateMachine;
use openraft::{
    AnyError, BasicNode, EntryPayload, RaftSnapshotBuilder, Snapshot, SnapshotMeta, StorageIOError, StoredMembership,
};
use tokio::sync::watch;

use super::{Entry, LogId, StorageResult, Types};
use crate::table::Table;

/// The first entry that any master applied at each index, shared by all guests of the run.
#[derive(Default)]
struct Applied(BTreeMap<u64, Entry>);

/// Checks Raft's State Machine Safety: no two masters apply different entries at one index.
fn check_agreement(entry: &Entry) {
    guest::with_shared(|Applied(applied)| {
        let first = applied.entry(entry.log_id.index).or_insert_with(|| entry.clone());
        guest::invariant("logs-agree", first == entry, || format!("applied {entry:?} after {first:?} was applied"));
    });
}

pub(super) struct StateMachine {
    table: watch::Sender<Table>,
    applied: Option<LogId>,
    membership: StoredMembership<u64, BasicNode>,
}

impl StateMachine {
    pub(super) fn new(table: watch::Sender<Table>) -> Self {
        Self { table, applied: None, membership: StoredMembership::default() }
    }

    fn apply_entry(&mut self, entry: Entry) {
        check_agreement(&entry);
        self.applied = Some(entry.log_id);
        match entry.payload {
            EntryPayload::Blank => {}
            EntryPayload::Normal(command) => self.table.send_modify(|table| table.apply(command)),
            EntryPayload::Membership(members) => self.membership = StoredMembership::new(self.applied, members),
        }
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotBuilder = NoSnapshots;

    async fn applied_state(&mut self) -> StorageResult<(Option<LogId>, StoredMembership<u64, BasicNode>)> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry> + Send>(&mut self, entries: I) -> StorageResult<Vec<()>> {
        Ok(entries.into_iter().map(|entry| self.apply_entry(entry)).collect())
    }

    async fn get_current_snapshot(&mut self) -> StorageResult<Option<Snapshot<Types>>> {
        Ok(None)
    }

    async fn get_snapshot_builder(&mut self) -> NoSnapshots {
        NoSnapshots
    }

    async fn begin_receiving_snapshot(&mut self) -> StorageResult<Box<Cursor<Vec<u8>>>> {
        Err(NoSnapshots::error().into())
    }

    async fn install_snapshot(
        &mut self,
        _: &SnapshotMeta<u64, BasicNode>,
        _: Box<Cursor<Vec<u8>>>,
    ) -> StorageResult<()> {
        Err(NoSnapshots::error().into())
    }
}

pub(super) struct NoSnapshots;

impl NoSnapshots {
    fn error() -> StorageIOError<u64> {
        StorageIOError::write_snapshot(None, AnyError::error("snapshots are disabled"))
    }
}

impl RaftSnapshotBuilder<Types> for NoSnapshots {
    async fn build_snapshot(&mut self) -> StorageResult<Snapshot<Types>> {
        Err(Self::error().into())
    }
}
