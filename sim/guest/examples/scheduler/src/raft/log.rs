//! Raft's log and vote, in a write-ahead file on the simulated disk.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

use faultline_guest::store;
use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{LogState, RaftLogReader, StorageIOError, Vote};
use serde::{Deserialize, Serialize};

use super::{Entry, LogId, StorageResult, Types};
use crate::rpc::encode;

const FILE: &str = "raft.wal";

/// A line of the file.
#[derive(Serialize, Deserialize)]
enum Record {
    Vote(Vote<u64>),
    Append(Vec<Entry>),
    Truncate(LogId),
    Purge(LogId),
}

/// The result of applying all records.
#[derive(Default)]
struct State {
    vote: Option<Vote<u64>>,
    entries: BTreeMap<u64, Entry>,
    purged: Option<LogId>,
}

impl State {
    fn apply(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Append(entries) => self.entries.extend(entries.into_iter().map(|it| (it.log_id.index, it))),
            Record::Truncate(first) => self.entries.retain(|index, _| *index < first.index),
            Record::Purge(last) => {
                self.entries.retain(|index, _| *index > last.index);
                self.purged = Some(last);
            }
        }
    }
}

#[derive(Clone)]
pub(super) struct Log(Arc<Mutex<State>>);

impl Log {
    /// Replays the file, and removes a last line that a power loss has cut short.
    pub(super) async fn open() -> io::Result<Self> {
        let mut bytes = store::read(FILE).unwrap_or_default();
        bytes.truncate(bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1));
        store::write(FILE, &bytes)?;
        // A killed process may have left records that are readable but not yet durable.
        store::sync().await?;

        let mut state = State::default();
        for record in serde_json::Deserializer::from_slice(&bytes).into_iter() {
            state.apply(record?);
        }
        Ok(Self(Arc::new(Mutex::new(state))))
    }

    pub(super) fn is_empty(&self) -> bool {
        let state = self.state();
        state.vote.is_none() && state.entries.is_empty()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no holder panics")
    }

    async fn write(&self, record: Record) -> io::Result<()> {
        store::append(FILE, encode(&record)?)?;
        self.state().apply(record);
        store::sync().await
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> StorageResult<Vec<Entry>> {
        Ok(self.state().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> StorageResult<LogState<Types>> {
        let state = self.state();
        let last = state.entries.last_key_value().map(|(_, entry)| entry.log_id);
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: last.or(state.purged) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn read_vote(&mut self) -> StorageResult<Option<Vote<u64>>> {
        Ok(self.state().vote)
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> StorageResult<()> {
        self.write(Record::Vote(*vote)).await.map_err(|error| StorageIOError::write_vote(&error).into())
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> StorageResult<()>
    where
        I: IntoIterator<Item = Entry> + Send,
    {
        let record = Record::Append(entries.into_iter().collect());
        callback.log_io_completed(self.write(record).await);
        Ok(())
    }

    async fn truncate(&mut self, first: LogId) -> StorageResult<()> {
        self.write(Record::Truncate(first)).await.map_err(|error| StorageIOError::write_logs(&error).into())
    }

    async fn purge(&mut self, last: LogId) -> StorageResult<()> {
        self.write(Record::Purge(last)).await.map_err(|error| StorageIOError::write_logs(&error).into())
    }
}
