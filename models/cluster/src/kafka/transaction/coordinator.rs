//! The coordinator's request handling: each decision is stored in `__transaction_state` before it takes effect.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::{Group, TopicPartition};
use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::kafka::transaction::messages::{TxnResponse, TxnSender};
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TransactionalId, TxnRecord, TxnState, TxnVersion};
use faultline_types::time::Span;

use super::rules::{Decision, Entry, next_identity};
use super::{Append, Host, Item, Transactions, TxnTimer, coordinator_error, ms};
use crate::kafka::group::messages::CoordinatorRecord;
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::kafka::replica::TxnAppend;

/// The request that waits for a decision.
#[derive(Clone, Copy, Debug, Hash)]
enum Requester {
    /// InitProducerId, with the epoch that it named.
    Init(Origin, Option<u16>),
    AddPartitions(Origin),
    AddOffsets(Origin),
    End(Origin),
    /// A leader that adds partitions for a producer of version 2.
    Leader(Item),
    /// The coordinator itself.
    Nobody,
}

/// A state that is being appended.
#[derive(Clone, Debug, Hash)]
pub(super) struct Write {
    record: Arc<TxnRecord>,
    coordinator_epoch: i32,
    cause: StateCause,
    requester: Requester,
    /// Whether the id had no state before.
    is_first: bool,
}

impl Transactions {
    pub(super) fn init(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        id: &TransactionalId,
        timeout: Span,
        current: Option<ProducerEpoch>,
    ) {
        let requester = Requester::Init(origin, current.map(|it| it.epoch));
        if timeout == Span::ZERO || timeout > ms(self.config.transaction_max_timeout_ms) {
            return self.answer(host, requester, Err(ErrorCode::InvalidTransactionTimeout));
        }
        let (now, wall) = (host.ctx.now, host.ctx.wall);
        let fence = self.fence();
        let mut new_id = || host.producer_ids.generate(wall);
        let mut decision = match self.entry(id) {
            Ok(entry) => entry.init(timeout, current, fence, &mut new_id),
            Err(ErrorCode::InvalidProducerIdMapping) => new_id().map(|producer_id| {
                Decision::Store(TxnRecord {
                    id: id.clone(),
                    producer: ProducerEpoch { id: producer_id, epoch: 0 },
                    next_id: None,
                    previous_id: None,
                    timeout,
                    state: TxnState::Empty,
                    partitions: Arc::default(),
                    started: host.ctx.wall,
                    is_bumped: false,
                })
            }),
            Err(error) => Err(error),
        };
        // Brokers with KAFKA-14417 wait for a block of ids, and then return an error that is fatal to the client.
        if !host.producer_ids.is_waiting() {
            self.starved_since = None;
        } else if decision == Err(ErrorCode::CoordinatorLoadInProgress)
            && self.defects.has(Defect::ProducerIdTimeoutFatal)
            && now - *self.starved_since.get_or_insert(now) >= ms(self.config.request_timeout_ms) / 2
        {
            decision = Err(ErrorCode::RequestTimedOut);
        }
        let is_fencing = matches!(&decision, Ok(Decision::Store(record)) if record.state != TxnState::Empty);
        self.decide(host, id, decision, requester, if is_fencing { StateCause::Fencing } else { StateCause::Request });
    }

    pub(super) fn add_partitions(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        sender: &TxnSender,
        partitions: &[TopicPartition],
    ) {
        if partitions.iter().any(|partition| !host.cache.contains(*partition)) {
            return host.respond(origin, TxnResponse::AddPartitions(ErrorCode::UnknownTopicOrPartition));
        }
        self.add(host, Requester::AddPartitions(origin), sender, partitions);
    }

    pub(super) fn add_offsets(&mut self, host: &mut Host<'_, '_>, origin: Origin, sender: &TxnSender, group: &Group) {
        self.add(host, Requester::AddOffsets(origin), sender, &[host.groups.partition_of(group)]);
    }

    /// Answers a leader's question. For a producer of version 2 the question adds the partitions.
    pub(super) fn verify(
        &mut self,
        host: &mut Host<'_, '_>,
        item: Item,
        sender: &TxnSender,
        partitions: &[TopicPartition],
    ) {
        if !self.knows_verification {
            self.resolve(host, item, ErrorCode::UnsupportedVersion);
        } else if sender.version == TxnVersion::V2 {
            self.add(host, Requester::Leader(item), sender, partitions);
        } else {
            let verdict = self.entry(&sender.id).and_then(|entry| entry.verify(sender.producer, partitions));
            self.resolve(host, item, verdict.err().unwrap_or(ErrorCode::None));
        }
    }

    fn add(
        &mut self,
        host: &mut Host<'_, '_>,
        requester: Requester,
        sender: &TxnSender,
        partitions: &[TopicPartition],
    ) {
        let fences_first = !self.knows_v2;
        let decision = self
            .entry(&sender.id)
            .and_then(|entry| entry.add(sender.producer, partitions, host.ctx.wall, fences_first));
        self.decide(host, &sender.id, decision, requester, StateCause::Request);
    }

    /// Handles EndTxn. It succeeds once the Prepare record is committed, before any marker is written.
    pub(super) fn end(&mut self, host: &mut Host<'_, '_>, origin: Origin, sender: &TxnSender, outcome: Outcome) {
        let wall = host.ctx.wall;
        let mut new_id = || host.producer_ids.generate(wall);
        let decision = self.entry(&sender.id).and_then(|entry| entry.end(sender, outcome, &mut new_id));
        self.decide(host, &sender.id, decision, Requester::End(origin), StateCause::Request);
    }

    /// Aborts the transactions that have timed out, and schedules the next scan.
    pub(super) fn abort_timed_out(&mut self, host: &mut Host<'_, '_>) {
        host.set_timer(self.scan_interval(), TxnTimer::Scan);
        let fence = if self.defects.has(Defect::ExpiredTransactionNotFenced) { 0 } else { self.fence() };
        let entries = self.shards.values().filter_map(|shard| shard.entries().ok()).flat_map(|ids| ids.values());
        let aborts: Vec<_> = entries.filter(|it| it.is_timed_out(host.ctx.wall)).map(|it| it.abort(fence)).collect();
        for record in aborts {
            self.write(host, record, StateCause::Timeout, Requester::Nobody);
        }
    }

    /// Returns the number by which fencing raises an epoch.
    fn fence(&self) -> u16 {
        if self.aborts_with == TxnVersion::V2 && self.defects.has(Defect::DoubleBump) { 2 } else { 1 }
    }

    /// Returns whether fencing raises the epoch in memory before the abort is stored (`endTransactionWithTV1`). Version 2
    /// did so too until KAFKA-19367, which is why it raised the epoch twice.
    fn fences_before_storing(&self) -> bool {
        self.aborts_with == TxnVersion::V1 || self.defects.has(Defect::DoubleBump)
    }

    pub(super) fn scan_interval(&self) -> Span {
        ms(self.config.transaction_abort_timed_out_transaction_cleanup_interval_ms)
    }

    /// Stores the Complete state of a transaction that has all its markers.
    pub(super) fn complete(&mut self, host: &mut Host<'_, '_>, id: &TransactionalId) {
        let is_done = |entry: &&Entry| entry.unmarked.is_empty() && !entry.is_pending;
        if let Some(record) = self.entry(id).ok().filter(is_done).and_then(Entry::completed) {
            self.write(host, record, StateCause::Markers, Requester::Nobody);
        }
    }

    fn decide(
        &mut self,
        host: &mut Host<'_, '_>,
        id: &TransactionalId,
        decision: Result<Decision, ErrorCode>,
        requester: Requester,
        cause: StateCause,
    ) {
        match decision {
            Ok(Decision::Store(record)) => self.write(host, record, cause, requester),
            Ok(Decision::Unchanged) => {
                let identity = self.entry(id).map(|entry| entry.record.producer);
                self.answer(host, requester, identity);
            }
            Err(error) => self.answer(host, requester, Err(error)),
        }
    }

    /// Appends a state, and waits for it for as long as the transaction's timeout (`appendTransactionToLog`).
    fn write(&mut self, host: &mut Host<'_, '_>, record: TxnRecord, cause: StateCause, requester: Requester) {
        let partition = self.partition_of(&record.id);
        let record = Arc::new(record);
        let fences_now = matches!(cause, StateCause::Timeout | StateCause::Fencing) && self.fences_before_storing();
        let shard = self.shards.get_mut(&partition.partition).expect("decisions are made only for loaded ids");
        let is_first = !shard.ids.contains_key(&record.id);
        let entry = shard.ids.entry(record.id.clone()).or_insert_with(|| Entry::new(Arc::clone(&record)));
        entry.prepare_transition(&record);
        entry.is_fenced |= fences_now && record.producer != entry.record.producer;
        let content = TxnAppend::State(CoordinatorRecord::Transaction(Arc::clone(&record)));
        let timeout = record.timeout;
        let write = Write { record, coordinator_epoch: shard.epoch, cause, requester, is_first };
        self.append(host, partition, content, timeout, Append::State(write));
    }

    /// Applies a state whose append has ended. A failed append leaves its record in the log, so it may still take
    /// effect at the next load. It also leaves a producer fenced, if its epoch was raised beforehand.
    pub(super) fn written(&mut self, host: &mut Host<'_, '_>, write: Write, error: ErrorCode) {
        let Write { record, coordinator_epoch, cause, requester, is_first } = write;
        let partition = self.partition_of(&record.id).partition;
        let shard = self.shards.get_mut(&partition).filter(|shard| shard.epoch == coordinator_epoch);
        let Some(ids) = shard.map(|shard| &mut shard.ids) else {
            return self.answer(host, requester, Err(ErrorCode::NotCoordinator));
        };
        let entry = ids.get_mut(&record.id).expect("an id stays in memory while its state is written");
        entry.is_pending = false;
        if error != ErrorCode::None {
            if is_first {
                ids.remove(&record.id);
            } else if cause == StateCause::Markers {
                self.incomplete.push(record.id.clone());
                self.schedule_retry(host);
            }
            return self.answer(host, requester, Err(coordinator_error(error)));
        }
        if record.producer != entry.record.producer {
            let is_own_bump = record.state == TxnState::Empty;
            entry.last_epoch =
                if let (Requester::Init(_, named), true) = (requester, is_own_bump) { named } else { None };
            entry.is_taken_over =
                matches!(requester, Requester::Init(_, None)) && !self.defects.has(Defect::AbortEscapesFencing);
        }
        entry.record = Arc::clone(&record);
        entry.is_fenced = false;
        host.ctx.observe(TxnEvent::State { record: Arc::clone(&record), cause });
        let answer = match cause {
            StateCause::Fencing => Err(ErrorCode::ConcurrentTransactions),
            _ => Ok(next_identity(&record)),
        };
        self.answer(host, requester, answer);
        self.send_markers(host, &record.id);
    }

    fn answer(&mut self, host: &mut Host<'_, '_>, requester: Requester, result: Result<ProducerEpoch, ErrorCode>) {
        let error = result.err().unwrap_or(ErrorCode::None);
        match requester {
            Requester::Init(origin, _) => host.respond(origin, TxnResponse::InitProducerId(result)),
            Requester::AddPartitions(origin) => host.respond(origin, TxnResponse::AddPartitions(error)),
            Requester::AddOffsets(origin) => host.respond(origin, TxnResponse::AddOffsets(error)),
            Requester::End(origin) => host.respond(origin, TxnResponse::End(result)),
            Requester::Leader(item) => self.resolve(host, item, error),
            Requester::Nobody => {}
        }
    }

    /// Returns an id's state.
    ///
    /// # Errors
    /// This broker is not its coordinator or is still loading, or the id is unknown (`InvalidProducerIdMapping`).
    fn entry(&self, id: &TransactionalId) -> Result<&Entry, ErrorCode> {
        let shard = self.shards.get(&self.partition_of(id).partition).ok_or(ErrorCode::NotCoordinator)?;
        shard.entries()?.get(id).ok_or(ErrorCode::InvalidProducerIdMapping)
    }
}
