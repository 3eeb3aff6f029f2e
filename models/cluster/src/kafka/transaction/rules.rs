//! The coordinator's decisions: the next state of an id for each request (`TransactionCoordinator`,
//! `TransactionMetadata`). They touch neither the log nor the network.

use std::sync::Arc;

use faultline_types::id::{ProducerId, TopicPartition};
use faultline_types::kafka::transaction::messages::TxnSender;
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TxnRecord, TxnState, TxnVersion};
use faultline_types::time::{Instant, Span};

use crate::kafka::protocol::ErrorCode;

/// The last epoch that a producer gets. The one above it is kept for fencing (`isEpochExhausted`).
const LAST_EPOCH: u16 = i16::MAX as u16 - 1;

/// A source of new producer ids.
pub(super) type NewId<'a> = &'a mut dyn FnMut() -> Result<ProducerId, ErrorCode>;

/// An id in the coordinator's memory.
#[derive(Clone, Debug, Hash)]
pub(super) struct Entry {
    pub(super) record: Arc<TxnRecord>,
    /// The epoch before the producer's own last bump, by which a retry of that request is recognised (KIP-360).
    pub(super) last_epoch: Option<u16>,
    /// Whether a new producer's InitProducerId caused the last bump. Kafka does not record this.
    pub(super) is_taken_over: bool,
    /// Whether the coordinator has raised the epoch in memory for an abort that is not stored yet. That outlasts a failed
    /// write, and the next attempt stores the same epoch (`hasFailedEpochFence`, KAFKA-9666). No producer has that epoch.
    pub(super) is_fenced: bool,
    /// Whether a write is in progress.
    pub(super) is_pending: bool,
    /// The partitions that still lack their marker, in a Prepare state.
    pub(super) unmarked: Vec<TopicPartition>,
}

/// The answer to a valid request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Decision {
    /// The request succeeds without a change.
    Unchanged,
    /// The request succeeds once this state is stored.
    Store(TxnRecord),
}

impl Entry {
    pub(super) fn new(record: Arc<TxnRecord>) -> Self {
        Self {
            record,
            last_epoch: None,
            is_taken_over: false,
            is_fenced: false,
            is_pending: false,
            unmarked: Vec::new(),
        }
    }

    /// Marks the write of the next state as in progress (`TransactionMetadata.prepareTransitionTo`).
    pub(super) fn prepare_transition(&mut self, next: &TxnRecord) {
        assert!(!self.is_pending, "an id has one write in progress at a time");
        assert!(self.unmarked.is_empty(), "a state changes only after all markers are written");
        let is_valid = match (self.record.state, next.state) {
            (TxnState::Prepare(decided), next) => next == TxnState::Complete(decided),
            (_, TxnState::Complete(_)) => false,
            (state, TxnState::Empty) => state != TxnState::Ongoing,
            (state, TxnState::Prepare(Outcome::Commit)) => state == TxnState::Ongoing,
            // Version 2 can abort a transaction that the coordinator has not seen begin.
            (_, TxnState::Ongoing | TxnState::Prepare(Outcome::Abort)) => true,
        };
        assert!(is_valid, "a transaction cannot go from {:?} to {:?}", self.record.state, next.state);
        self.is_pending = true;
    }

    /// Refuses requests while a state is being stored or markers are being written. Kafka has a pending transition in
    /// both cases, because it calls `prepareComplete` before it sends the markers.
    fn check_idle(&self) -> Result<(), ErrorCode> {
        let is_busy = self.is_pending || matches!(self.record.state, TxnState::Prepare(_));
        if is_busy { Err(ErrorCode::ConcurrentTransactions) } else { Ok(()) }
    }

    fn check_producer(&self, producer: ProducerEpoch) -> Result<(), ErrorCode> {
        match self.record.producer {
            known if known.id != producer.id => Err(ErrorCode::InvalidProducerIdMapping),
            known if known.epoch != producer.epoch || self.is_fenced => Err(ErrorCode::ProducerFenced),
            _ => Ok(()),
        }
    }

    fn includes(&self, partitions: &[TopicPartition]) -> bool {
        self.record.state == TxnState::Ongoing && partitions.iter().all(|it| self.record.partitions.contains(it))
    }

    /// Decides InitProducerId. An open transaction is aborted first, with an epoch that is higher by `fence`, and the
    /// producer has to ask again.
    pub(super) fn init(
        &self,
        timeout: Span,
        current: Option<ProducerEpoch>,
        fence: u16,
        new_id: NewId<'_>,
    ) -> Result<Decision, ErrorCode> {
        let record = &*self.record;
        let is_exhausted_retry = |it: ProducerEpoch| Some(it.id) == record.previous_id && it.epoch >= LAST_EPOCH;
        if self.is_pending {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        if current.is_some_and(|it| it.id != record.producer.id && !is_exhausted_retry(it)) {
            return Err(ErrorCode::ProducerFenced);
        }
        self.check_idle()?;
        if record.state == TxnState::Ongoing {
            return Ok(Decision::Store(self.abort(fence)));
        }
        match current {
            Some(it) if it == record.producer => {}
            Some(it) if Some(it.epoch) == self.last_epoch => return Ok(Decision::Unchanged),
            Some(_) => return Err(ErrorCode::ProducerFenced),
            None => {}
        }
        let (producer, previous_id) = match record.producer {
            ProducerEpoch { id, epoch: LAST_EPOCH.. } => (ProducerEpoch { id: new_id()?, epoch: 0 }, Some(id)),
            ProducerEpoch { id, epoch } => (ProducerEpoch { id, epoch: epoch + 1 }, record.previous_id),
        };
        let state = TxnState::Empty;
        let partitions = Arc::default();
        Ok(Decision::Store(TxnRecord { producer, previous_id, timeout, state, partitions, ..record.clone() }))
    }

    /// Returns the state that aborts the open transaction without its producer's consent, and raises the epoch by `fence`.
    pub(super) fn abort(&self, fence: u16) -> TxnRecord {
        let ProducerEpoch { id, epoch } = self.record.producer;
        let is_bumped = fence > 0 && epoch <= LAST_EPOCH;
        // An epoch that overflows is negative in Kafka. Partitions reject 0 in the same way.
        let producer = ProducerEpoch { id, epoch: if is_bumped { (epoch + fence) % (LAST_EPOCH + 2) } else { epoch } };
        TxnRecord { producer, state: TxnState::Prepare(Outcome::Abort), is_bumped, ..TxnRecord::clone(&self.record) }
    }

    /// Decides AddPartitionsToTxn. The first partition starts the transaction's timeout. Before 4.0, a busy
    /// coordinator still reports an old epoch (`fences_first`).
    pub(super) fn add(
        &self,
        producer: ProducerEpoch,
        partitions: &[TopicPartition],
        wall: Instant,
        fences_first: bool,
    ) -> Result<Decision, ErrorCode> {
        if fences_first {
            self.check_producer(producer)?;
        }
        self.check_idle()?;
        self.check_producer(producer)?;
        if self.includes(partitions) {
            return Ok(Decision::Unchanged);
        }
        let record = &*self.record;
        let mut all = [&record.partitions, partitions].concat();
        all.sort_unstable();
        all.dedup();
        let started = if record.state == TxnState::Ongoing { record.started } else { wall };
        Ok(Decision::Store(TxnRecord { state: TxnState::Ongoing, partitions: all.into(), started, ..record.clone() }))
    }

    /// Checks that the producer's open transaction includes the partitions (`handleVerifyPartitionsInTransaction`).
    pub(super) fn verify(&self, producer: ProducerEpoch, partitions: &[TopicPartition]) -> Result<(), ErrorCode> {
        self.check_producer(producer)?;
        match self.record.state {
            TxnState::Prepare(_) => Err(ErrorCode::ConcurrentTransactions),
            _ if self.includes(partitions) => Ok(()),
            _ => Err(ErrorCode::TransactionAbortable),
        }
    }

    /// Decides EndTxn. Nothing in a request of version 1 says which transaction it ends (KAFKA-17754). In version 2 the
    /// epoch does: a retry has the epoch before the current one.
    pub(super) fn end(&self, sender: &TxnSender, outcome: Outcome, new_id: NewId<'_>) -> Result<Decision, ErrorCode> {
        let record = &*self.record;
        let asked = sender.producer;
        let repeated = || match record.state {
            TxnState::Complete(earlier) if earlier == outcome => Ok(Decision::Unchanged),
            _ => Err(ErrorCode::InvalidTxnState),
        };
        let prepared = TxnRecord { state: TxnState::Prepare(outcome), is_bumped: false, ..record.clone() };
        if sender.version == TxnVersion::V1 {
            self.check_producer(asked)?;
            self.check_idle()?;
            return if record.state == TxnState::Ongoing { Ok(Decision::Store(prepared)) } else { repeated() };
        }
        self.check_idle()?;
        let is_retry = match record.producer {
            ProducerEpoch { id, epoch } if id == asked.id => epoch.checked_sub(1) == Some(asked.epoch),
            ProducerEpoch { epoch, .. } => {
                epoch == 0 && Some(asked.id) == record.previous_id && asked.epoch >= LAST_EPOCH
            }
        };
        if is_retry {
            return if matches!(record.state, TxnState::Complete(_)) && !self.is_taken_over {
                repeated()
            } else {
                Err(ErrorCode::ProducerFenced)
            };
        }
        self.check_producer(asked)?;
        // An abort is always valid, because the producer cannot know whether a leader has added a partition for it.
        if record.state != TxnState::Ongoing && outcome == Outcome::Commit {
            return Err(ErrorCode::InvalidTxnState);
        }
        let is_bumped = asked.epoch <= LAST_EPOCH;
        let next_id = if asked.epoch >= LAST_EPOCH { Some(new_id()?) } else { None };
        let producer = ProducerEpoch { epoch: asked.epoch + u16::from(is_bumped), ..asked };
        Ok(Decision::Store(TxnRecord { producer, next_id, is_bumped, ..prepared }))
    }

    /// Returns the state that follows a Prepare state once all markers are written.
    pub(super) fn completed(&self) -> Option<TxnRecord> {
        let record = &*self.record;
        let TxnState::Prepare(outcome) = record.state else { return None };
        Some(TxnRecord {
            producer: next_identity(record),
            next_id: None,
            previous_id: record.next_id.map_or(record.previous_id, |_| Some(record.producer.id)),
            state: TxnState::Complete(outcome),
            partitions: Arc::default(),
            ..record.clone()
        })
    }

    /// Returns whether the transaction is open beyond its timeout. Prepare states never time out.
    pub(super) fn is_timed_out(&self, wall: Instant) -> bool {
        !self.is_pending && self.record.state == TxnState::Ongoing && self.record.started + self.record.timeout < wall
    }
}

/// Returns the identity with which the producer continues.
pub(super) fn next_identity(record: &TxnRecord) -> ProducerEpoch {
    record.next_id.map_or(record.producer, |id| ProducerEpoch { id, epoch: 0 })
}

#[cfg(test)]
mod tests {
    use faultline_types::id::Topic;
    use faultline_types::kafka::transaction::TransactionalId;

    use super::*;
    use ErrorCode::{ConcurrentTransactions, InvalidTxnState, ProducerFenced};
    use Outcome::{Abort, Commit};
    use TxnState::{Complete, Empty, Ongoing, Prepare};

    const P0: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
    const MINUTE: Span = Span::from_secs(60);

    fn at(epoch: u16) -> ProducerEpoch {
        ProducerEpoch { id: ProducerId(1), epoch }
    }

    fn entry(state: TxnState, epoch: u16) -> Entry {
        Entry::new(Arc::new(TxnRecord {
            id: TransactionalId("id".into()),
            producer: at(epoch),
            next_id: None,
            previous_id: None,
            timeout: MINUTE,
            state,
            partitions: if state == Ongoing { [P0].into() } else { Arc::default() },
            started: Instant::ZERO,
            is_bumped: false,
        }))
    }

    fn end(entry: &Entry, version: TxnVersion, epoch: u16, outcome: Outcome) -> Result<Decision, ErrorCode> {
        let sender = TxnSender { id: entry.record.id.clone(), producer: at(epoch), version, knows_abortable: true };
        entry.end(&sender, outcome, &mut || Ok(ProducerId(2)))
    }

    /// Reduces a decision to the state and epoch that it stores.
    fn stored(decision: Result<Decision, ErrorCode>) -> Result<Option<(TxnState, u16)>, ErrorCode> {
        decision.map(|decision| match decision {
            Decision::Unchanged => None,
            Decision::Store(record) => Some((record.state, record.producer.epoch)),
        })
    }

    #[test]
    fn end_txn_follows_the_table_of_each_version() {
        use TxnVersion::{V1, V2};
        for (state, version, epoch, outcome, expected) in [
            (Ongoing, V1, 5, Commit, Ok(Some((Prepare(Commit), 5)))),
            (Ongoing, V1, 4, Commit, Err(ProducerFenced)),
            (Prepare(Commit), V1, 5, Commit, Err(ConcurrentTransactions)),
            (Complete(Commit), V1, 5, Commit, Ok(None)),
            (Complete(Commit), V1, 5, Abort, Err(InvalidTxnState)),
            (Empty, V1, 5, Abort, Err(InvalidTxnState)),
            (Ongoing, V2, 5, Commit, Ok(Some((Prepare(Commit), 6)))),
            (Ongoing, V2, 4, Abort, Err(ProducerFenced)),
            (Complete(Abort), V2, 4, Abort, Ok(None)),
            (Complete(Abort), V2, 4, Commit, Err(InvalidTxnState)),
            (Complete(Abort), V2, 3, Abort, Err(ProducerFenced)),
            (Complete(Commit), V2, 5, Abort, Ok(Some((Prepare(Abort), 6)))),
            (Complete(Commit), V2, 5, Commit, Err(InvalidTxnState)),
            (Empty, V2, 4, Abort, Err(ProducerFenced)),
        ] {
            let found = stored(end(&entry(state, 5), version, epoch, outcome));
            assert_eq!(found, expected, "{state:?}, {version:?}, epoch {epoch}, {outcome:?}");
        }
    }

    #[test]
    fn only_older_coordinators_fence_a_producer_while_they_write_markers() {
        let add = |epoch, fences_first| entry(Prepare(Abort), 6).add(at(epoch), &[P0], Instant::ZERO, fences_first);
        assert_eq!(add(5, true), Err(ProducerFenced));
        assert_eq!(add(5, false), Err(ConcurrentTransactions));
        assert_eq!(add(6, true), Err(ConcurrentTransactions));
    }

    #[test]
    fn an_abort_that_was_not_stored_fences_the_producer_and_is_repeated_with_the_same_epoch() {
        for is_pending in [false, true] {
            let fenced = Entry { is_fenced: true, is_pending, ..entry(Ongoing, 5) };
            assert_eq!(end(&fenced, TxnVersion::V1, 5, Commit), Err(ProducerFenced));
            assert_eq!(fenced.add(at(5), &[P0], Instant::ZERO, true), Err(ProducerFenced));
            assert_eq!(fenced.verify(at(5), &[P0]), Err(ProducerFenced));
            assert_eq!(fenced.abort(1).producer, at(6));
        }
    }

    #[test]
    fn init_fences_an_open_transaction_and_recognises_a_retry() {
        let init = |entry: &Entry, current: Option<u16>| {
            stored(entry.init(MINUTE, current.map(at), 1, &mut || Ok(ProducerId(2))))
        };
        assert_eq!(init(&entry(Ongoing, 5), None), Ok(Some((Prepare(Abort), 6))));
        assert_eq!(init(&entry(Prepare(Abort), 6), None), Err(ConcurrentTransactions));
        assert_eq!(init(&entry(Complete(Abort), 6), None), Ok(Some((Empty, 7))));
        let bumped = Entry { last_epoch: Some(6), ..entry(Empty, 7) };
        assert_eq!([7, 6, 5].map(|it| init(&bumped, Some(it))), [Ok(Some((Empty, 8))), Ok(None), Err(ProducerFenced)]);
        assert_eq!(init(&entry(Empty, LAST_EPOCH), None), Ok(Some((Empty, 0))));
    }

    #[test]
    fn the_last_epoch_of_version_2_ends_with_a_new_producer_id() {
        let Ok(Decision::Store(prepared)) = end(&entry(Ongoing, LAST_EPOCH), TxnVersion::V2, LAST_EPOCH, Commit) else {
            panic!("the commit is valid")
        };
        let next = ProducerEpoch { id: ProducerId(2), epoch: 0 };
        assert_eq!((prepared.producer, next_identity(&prepared)), (at(LAST_EPOCH + 1), next));
        let complete = Entry::new(Arc::new(Entry::new(Arc::new(prepared)).completed().expect("it is prepared")));
        assert_eq!(complete.record.producer, next);
        assert_eq!(end(&complete, TxnVersion::V2, LAST_EPOCH, Commit), Ok(Decision::Unchanged));
    }
}
