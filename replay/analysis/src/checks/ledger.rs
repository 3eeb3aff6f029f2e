//! The transactions of a run: their records, the result that each application saw, and each coordinator's decision.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, ProducerId, TopicPartition, ValueId};
use faultline_types::kafka::protocol::{ErrorCode, RecordBatch};
use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnPart, TxnRecord, TxnState, TxnVersion};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

/// One transaction of an application.
#[derive(Clone, Debug)]
pub(crate) struct Txn {
    pub(crate) producer: ProcessId,
    pub(crate) id: TransactionalId,
    pub(crate) version: TxnVersion,
    pub(crate) began: Instant,
    pub(crate) last_send: Instant,
    /// The partitions that the application sent records to.
    pub(crate) partitions: Vec<TopicPartition>,
    /// The time at which a coordinator first stored it as Ongoing, and its `transaction.timeout.ms`.
    pub(crate) opened: Option<(Instant, Span)>,
    /// The time at which a coordinator first stored a new producer for its id after it began.
    pub(crate) replaced_at: Option<Instant>,
    pub(crate) end: Option<End>,
    /// The first decision that a coordinator applied to it.
    pub(crate) decision: Option<Decision>,
}

/// The end of a transaction at its application. After a crash it has neither an outcome nor an error.
#[derive(Clone, Copy, Debug)]
pub(crate) struct End {
    pub(crate) at: Instant,
    pub(crate) outcome: Option<Outcome>,
    pub(crate) error: Option<ErrorCode>,
    /// Whether the application's process went down.
    pub(crate) is_crash: bool,
}

/// A coordinator's change from Ongoing to a Prepare state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Decision {
    pub(crate) at: Instant,
    pub(crate) coordinator: ProcessId,
    pub(crate) outcome: Outcome,
    pub(crate) cause: StateCause,
    /// The transaction's `transaction.timeout.ms`.
    pub(crate) timeout: Span,
}

impl Txn {
    /// Returns the outcome that the application saw, or else the coordinator's.
    fn outcome(&self) -> Option<Outcome> {
        self.end.and_then(|end| end.outcome).or(self.decision.map(|decision| decision.outcome))
    }
}

/// All transactions, in the order in which they began.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    all: Vec<Txn>,
    /// The latest transaction of each application.
    latest: ChunkedMap<ProcessId, usize>,
    /// The transaction that each id's next decision applies to. A zombie's may be newer, but writes nothing.
    undecided: ChunkedMap<TransactionalId, usize>,
    /// Runs of consecutive values by their first value: the last value, and the transaction.
    values: BTreeMap<ValueId, (ValueId, usize)>,
    states: ChunkedMap<TransactionalId, Arc<TxnRecord>>,
    ids: ChunkedMap<ProducerId, TransactionalId>,
}

impl Ledger {
    pub(crate) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::Send { partition, value, .. } => self.on_send(seen, *partition, *value),
            Observation::Down { .. } => self.end(seen, None, None),
            Observation::Transaction { event } => match &**event {
                TxnEvent::Began { id, version } => self.begin(seen, id, *version),
                TxnEvent::Ended { outcome, error } => self.end(seen, *outcome, *error),
                TxnEvent::Logged { batch, .. } => {
                    if let Some(index) = self.index_of_batch(batch).filter(|index| self.all[*index].end.is_none()) {
                        self.undecided.insert(self.all[index].id.clone(), index);
                    }
                }
                TxnEvent::State { record, cause } => self.on_state(seen, record, *cause),
                _ => {}
            },
            _ => {}
        }
    }

    fn begin(&mut self, seen: &Observed, id: &TransactionalId, version: TxnVersion) {
        let index = self.all.len();
        let producer = seen.process;
        let began = seen.at;
        if self.undecided.get(id).is_none_or(|other| self.all[*other].end.is_some()) {
            self.undecided.insert(id.clone(), index);
        }
        self.latest.insert(producer, index);
        self.all.push(Txn {
            producer,
            id: id.clone(),
            version,
            began,
            last_send: began,
            partitions: Vec::new(),
            opened: None,
            replaced_at: None,
            end: None,
            decision: None,
        });
    }

    fn on_send(&mut self, seen: &Observed, partition: TopicPartition, value: ValueId) {
        let Some(index) = self.latest.get(&seen.process).copied().filter(|it| self.all[*it].end.is_none()) else {
            return;
        };
        let txn = &mut self.all[index];
        txn.last_send = seen.at;
        if let Err(place) = txn.partitions.binary_search(&partition) {
            txn.partitions.insert(place, partition);
        }
        match self.values.range_mut(..value).next_back() {
            Some((_, (last, owner))) if *owner == index && last.0 + 1 == value.0 => *last = value,
            _ => _ = self.values.insert(value, (value, index)),
        }
    }

    fn end(&mut self, seen: &Observed, outcome: Option<Outcome>, error: Option<ErrorCode>) {
        if let Some(index) = self.latest.get(&seen.process) {
            let is_crash = matches!(seen.what, Observation::Down { .. });
            self.all[*index].end.get_or_insert(End { at: seen.at, outcome, error, is_crash });
        }
    }

    fn on_state(&mut self, seen: &Observed, record: &Arc<TxnRecord>, cause: StateCause) {
        self.ids.insert(record.producer.id, record.id.clone());
        let before = self.states.insert(record.id.clone(), Arc::clone(record));
        if let Some(index) = self.undecided.get(&record.id) {
            let txn = &mut self.all[*index];
            if record.state == TxnState::Ongoing {
                txn.opened.get_or_insert((seen.at, record.timeout));
            } else if record.state == TxnState::Empty && cause == StateCause::Request {
                txn.replaced_at.get_or_insert(seen.at);
            }
        }
        // A new coordinator whose log lacks the decision undoes it.
        let is_revoked = |it: &Arc<TxnRecord>| matches!(it.state, TxnState::Prepare(_)) && it.started == record.started;
        if record.state == TxnState::Ongoing
            && cause == StateCause::Load
            && before.as_ref().is_some_and(is_revoked)
            && let Some(index) = self.undecided.get(&record.id)
        {
            self.all[*index].decision = None;
        }
        // A coordinator that loads the log reports a decision again, perhaps after the next transaction has begun.
        if let (TxnState::Prepare(outcome) | TxnState::Complete(outcome), Some(TxnState::Ongoing)) =
            (record.state, before.map(|it| it.state))
            && let Some(index) = self.undecided.get(&record.id)
        {
            let decision = Decision { at: seen.at, coordinator: seen.process, outcome, cause, timeout: record.timeout };
            self.all[*index].decision.get_or_insert(decision);
        }
    }

    pub(crate) fn all(&self) -> &[Txn] {
        &self.all
    }

    /// Returns an application's latest transaction.
    pub(crate) fn latest(&self, producer: ProcessId) -> Option<&Txn> {
        Some(&self.all[*self.latest.get(&producer)?])
    }

    /// Returns whether another application has used the `transactional.id` of this one's latest transaction.
    pub(crate) fn shares_id(&self, producer: ProcessId) -> bool {
        let Some(own) = self.latest(producer) else { return false };
        self.latest.values().map(|index| &self.all[*index]).any(|txn| txn.id == own.id && txn.producer != producer)
    }

    /// Returns the state that a coordinator last had for an id.
    pub(crate) fn state(&self, id: &TransactionalId) -> Option<&TxnRecord> {
        self.states.get(id).map(Arc::as_ref)
    }

    /// Returns the `transactional.id` under which a batch or marker was written.
    pub(crate) fn id_of(&self, batch: &RecordBatch) -> Option<&TransactionalId> {
        self.ids.get(&batch.producer?.id)
    }

    /// Returns the index of the transaction that a batch of records or offsets belongs to.
    pub(crate) fn index_of_batch(&self, batch: &RecordBatch) -> Option<usize> {
        match (batch.transaction.0?, &batch.content) {
            (TxnPart::Marker { .. }, _) => None,
            (TxnPart::Data, None) => self.index_of(*batch.values.first()?),
            (TxnPart::Data, Some(_)) => self.undecided.get(self.id_of(batch)?).copied(),
        }
    }

    pub(crate) fn index_of(&self, value: ValueId) -> Option<usize> {
        let (_, (last, index)) = self.values.range(..=value).next_back()?;
        (value <= *last).then_some(*index)
    }

    /// Returns whether a value belongs to a transaction that has been aborted.
    pub(crate) fn is_aborted(&self, value: ValueId) -> bool {
        self.index_of(value).is_some_and(|index| self.all[index].outcome() == Some(Outcome::Abort))
    }

    /// Returns whether a value is a marker, or belongs to a transaction that has not been committed. No consumer is
    /// entitled to it.
    pub(crate) fn is_void(&self, value: ValueId) -> bool {
        value.is_marker()
            || self.index_of(value).is_some_and(|index| self.all[index].outcome() != Some(Outcome::Commit))
    }
}
