//! Transactions as their applications see them. Kafka never learns which records an application meant to belong
//! together, so only this history can show that one was torn.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, ValueId};
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnVersion};
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::Instant;

use crate::views::Views;

/// A record in a log: the index of its partition, and its offset.
pub(super) type Place = (usize, u64);

/// One transaction of an application.
#[derive(Clone, Debug)]
pub(super) struct Txn {
    pub(super) index: usize,
    pub(super) id: TransactionalId,
    pub(super) process: ProcessId,
    version: TxnVersion,
    pub(super) began: Instant,
    /// The outcome that the application can rely on, if it knows one.
    pub(super) result: Option<Outcome>,
    /// The outcome of the first marker that ended any of its records, and one of these records.
    pub(super) resolution: Option<(Outcome, Place)>,
    /// A record of it that a `read_committed` consumer returned.
    pub(super) read: Option<(ProcessId, Place)>,
}

impl Txn {
    /// Names the transaction for a violation.
    pub(super) fn name(&self, views: Views<'_>) -> String {
        format!(
            "the transaction that {} began at {}",
            views.roster.process_name(self.process),
            views.moment(self.began)
        )
    }

    /// Describes its producer for a violation.
    pub(super) fn state(&self) -> String {
        let version = if self.version == TxnVersion::V1 { 1 } else { 2 };
        format!("transactional.id {}, transaction protocol version {version}", self.id)
    }
}

/// All transactions, in the order in which they began.
#[derive(Clone, Debug)]
pub(super) struct History {
    all: SharedVec<Option<Txn>>,
    /// The transaction that each application has open.
    open: ChunkedMap<ProcessId, usize>,
    /// Runs of consecutive values by their first value: the last value, and the transaction.
    runs: ChunkedMap<ValueId, (ValueId, usize)>,
}

impl History {
    pub(super) fn new() -> Self {
        Self { all: SharedVec::new(0), open: ChunkedMap::new(), runs: ChunkedMap::new() }
    }

    pub(super) fn begin(&mut self, id: TransactionalId, version: TxnVersion, views: Views<'_>) {
        let process = views.process;
        let began = views.at;
        let index = self.next_index();
        self.open.insert(process, index);
        self.all.push(Some(Txn { index, id, process, version, began, result: None, resolution: None, read: None }));
    }

    /// Adds a value to the application's open transaction, if it has one.
    pub(super) fn on_send(&mut self, process: ProcessId, value: ValueId) {
        let Some(index) = self.open.get(&process).copied() else { return };
        let first = match self.runs.range(..value).next_back() {
            Some((first, (last, of))) if *of == index && last.0 + 1 == value.0 => *first,
            _ => value,
        };
        self.runs.insert(first, (value, index));
    }

    /// Ends the application's open transaction, and returns its index.
    pub(super) fn end(&mut self, process: ProcessId, result: Option<Outcome>) -> Option<usize> {
        let index = self.open.remove(&process)?;
        self.get_mut(index).result = result;
        Some(index)
    }

    /// Returns the index of the transaction that a value was sent in.
    pub(super) fn index_of(&self, value: ValueId) -> Option<usize> {
        let (_, (last, index)) = self.runs.range(..=value).next_back()?;
        (value <= *last).then_some(*index)
    }

    /// Returns the transaction that a value was sent in.
    pub(super) fn of(&self, value: ValueId) -> Option<&Txn> {
        self.index_of(value).map(|index| self.get(index))
    }

    pub(super) fn next_index(&self) -> usize {
        self.all.len()
    }

    pub(super) fn get(&self, index: usize) -> &Txn {
        self.all[index].as_ref().expect("every slot is filled when it is added")
    }

    pub(super) fn get_mut(&mut self, index: usize) -> &mut Txn {
        self.all[index].as_mut().expect("every slot is filled when it is added")
    }

    /// Iterates over the transactions that applications have open.
    pub(super) fn open(&self) -> impl Iterator<Item = &Txn> {
        self.open.values().map(|index| self.get(*index))
    }
}
