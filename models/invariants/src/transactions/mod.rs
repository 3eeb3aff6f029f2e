//! Invariants on transactions. They compare what applications did ([`history`]) with the committed logs ([`ledger`]).
//!
//! A violation is allowed only if the transaction's own records, markers, offsets or coordinator state were lost in a
//! way that the configuration allows ([`losses`]).

pub(super) mod atomicity;
mod cleanup;
pub(super) mod decision_stable;
pub(super) mod exactly_once;
pub(super) mod fence;
mod history;
pub(super) mod isolation;
mod ledger;
mod losses;
pub(super) mod no_orphan;
pub(super) mod resolved;
mod scope;
pub(super) mod write_cycle;

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProcessId, ProducerId, TopicPartition, ValueId};
use faultline_types::kafka::group::messages::CoordinatorRecord;
use faultline_types::kafka::protocol::RecordBatch;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::kafka::transaction::{Outcome, TransactionalId, TxnPart, TxnState};
use faultline_types::time::Instant;

use self::decision_stable::{DecisionStable, Marker};
use self::exactly_once::ExactlyOnce;
use self::fence::Fence;
use self::history::{History, Place, Txn};
use self::ledger::{Ledger, states_in};
use self::losses::{Losses, NEXT};
use self::resolved::Resolved;
use self::write_cycle::WriteCycle;
use crate::check_log::{CheckLog, Invariant, Permit};
use crate::groups::Read;
use crate::recovery::conditions::Conditions;
use crate::views::Views;

/// The subject of a check, which decides the losses that can excuse it.
#[derive(Clone, Copy)]
enum Scope<'a> {
    /// A transaction of an application.
    Txn(&'a Txn),
    /// A producer's transaction with this index.
    Producer(ProducerId, usize),
    /// A record that a consumer has fetched.
    Record(ValueId, Place, &'a History),
    /// A subject whose excuse the caller has determined, such as an input of a transform.
    Excused(Option<Permit>),
}

/// The context of a check, and the place for its result.
struct Findings<'a, 'v> {
    ledger: &'a Ledger,
    losses: &'a Losses,
    views: Views<'v>,
    check_log: &'a mut CheckLog,
}

impl Findings<'_, '_> {
    /// Counts a check, and records a violation unless the invariant `holds`.
    fn check(
        &mut self,
        invariant: Invariant,
        scope: Scope<'_>,
        holds: bool,
        words: impl FnOnce(Views<'_>) -> (String, String),
    ) {
        self.check_log.record_checks(invariant, 1);
        if !holds {
            let views = self.views;
            let permit = self.permit(scope);
            let forced = self.forced_marker(scope);
            self.check_log.record_violation(invariant, permit, views.at, views.process, || {
                let (what, state) = words(views);
                let Some((partition, at)) = forced else { return (what, state) };
                let at = views.moment(at);
                (
                    format!("{what}; at {at}, an admin client bypassed the coordinator with a marker for {partition}"),
                    state,
                )
            });
        }
    }

    /// Returns the partition and time of an admin client's marker for the subject's `transactional.id`.
    fn forced_marker(&self, scope: Scope<'_>) -> Option<(TopicPartition, Instant)> {
        let id = match scope {
            Scope::Txn(txn) => &txn.id,
            Scope::Producer(producer, _) => &self.ledger.state(producer)?.id,
            Scope::Record(value, _, history) => &history.of(value)?.id,
            Scope::Excused(_) => return None,
        };
        self.ledger.forced.get(id).copied()
    }

    fn permit(&self, scope: Scope<'_>) -> Option<Permit> {
        let of_id = |id, txn| scope::permit(id, txn, self.losses, self.ledger, self.views);
        match scope {
            Scope::Txn(txn) => of_id(&txn.id, txn.index),
            Scope::Producer(producer, txn) => of_id(&self.ledger.state(producer)?.id, txn),
            Scope::Record(value, (partition, offset), history) => {
                let is_lost = self.views.logs.committed(partition).value(offset) != Some(value);
                let lost = self.views.preconditions.log(partition, offset).filter(|_| is_lost);
                lost.or_else(|| self.permit(Scope::Txn(history.of(value)?)))
            }
            Scope::Excused(permit) => permit,
        }
    }
}

/// All transaction invariants.
#[derive(Clone, Debug)]
pub(super) struct TxnInvariants {
    history: History,
    ledger: Ledger,
    losses: Losses,
    /// The transactional producers, each with its id once it has begun a transaction.
    ids: ChunkedMap<ProcessId, Option<TransactionalId>>,
    /// The consumers with `isolation.level=read_committed`.
    isolated: ChunkedSet<ProcessId>,
    decision_stable: DecisionStable,
    exactly_once: ExactlyOnce,
    fence: Fence,
    resolved: Resolved,
    write_cycle: WriteCycle,
}

/// Builds [`Findings`] from fields, so that the other fields can still be borrowed.
macro_rules! findings {
    ($self:ident, $views:ident, $check_log:ident) => {
        &mut Findings { ledger: &$self.ledger, losses: &$self.losses, views: $views, check_log: $check_log }
    };
}

impl TxnInvariants {
    pub(super) fn new() -> Self {
        Self {
            history: History::new(),
            ledger: Ledger::default(),
            losses: Losses::default(),
            ids: ChunkedMap::new(),
            isolated: ChunkedSet::new(),
            decision_stable: DecisionStable::default(),
            exactly_once: ExactlyOnce::default(),
            fence: Fence::default(),
            resolved: Resolved::default(),
            write_cycle: WriteCycle::default(),
        }
    }

    /// Handles an event other than [`TxnEvent::Skipped`].
    pub(super) fn observe(&mut self, event: &TxnEvent, views: Views<'_>, check_log: &mut CheckLog) {
        match event {
            TxnEvent::Began { id, version } => {
                self.ids.insert(views.process, Some(id.clone()));
                self.history.begin(id.clone(), *version, views);
            }
            TxnEvent::Returned { .. } => _ = self.ids.entry(views.process).or_default(),
            TxnEvent::Ended { outcome, .. } => {
                let Some(index) = self.history.end(views.process, *outcome) else { return };
                let txn = self.history.get(index);
                let findings = findings!(self, views, check_log);
                isolation::check_result(txn, findings);
                txn.resolution
                    .into_iter()
                    .for_each(|(outcome, place)| atomicity::check_outcome(txn, outcome, place, findings));
            }
            TxnEvent::Transformed { group, partition, offset, output } => {
                let txn = self.history.open().find(|txn| txn.process == views.process);
                let loss = self
                    .id_of(views.process)
                    .and_then(|id| self.losses.covering(id, txn.map_or(NEXT, |it| it.index)).next());
                self.exactly_once.on_output(
                    (group.clone(), *partition),
                    *offset,
                    *output,
                    loss.map(|(_, permit)| permit),
                );
            }
            TxnEvent::ReadsCommitted => _ = self.isolated.insert(views.process),
            TxnEvent::ReadsUncommitted => _ = self.isolated.remove(&views.process),
            TxnEvent::Unstable { partition, first_offset } => {
                if let Some(replica) = views.roster.partition(*partition).zip(views.roster.broker(views.process)) {
                    self.resolved.on_unstable(replica, *first_offset, views.at);
                }
            }
            TxnEvent::State { record, cause } => self.resolved.on_state(record, *cause, views.process, views.at),
            _ => {}
        }
    }

    /// Records an admin client's marker. It excuses nothing: if the transaction was not hanging, the marker tears it.
    pub(super) fn on_forced_marker(&mut self, partition: TopicPartition, producer: ProducerId, views: Views<'_>) {
        if let Some(state) = self.ledger.state(producer).filter(|state| state.partitions.contains(&partition)) {
            self.ledger.forced.insert(state.id.clone(), (partition, views.at));
        }
    }

    pub(super) fn on_send(&mut self, process: ProcessId, value: ValueId) {
        self.history.on_send(process, value);
    }

    pub(super) fn on_down(&mut self, process: ProcessId) {
        self.history.end(process, None);
    }

    /// Forgets what a broker reported in an earlier term as leader.
    pub(super) fn on_leader_begin(&mut self, partition: usize, broker: usize, at: Instant) {
        self.resolved.on_unstable((partition, broker), None, at);
    }

    /// Records offsets that a consumer has committed outside any transaction, with the record at offset `at`.
    pub(super) fn on_plain_commit(
        &mut self,
        group: &Group,
        offsets: &[(TopicPartition, u64)],
        at: u64,
        views: Views<'_>,
    ) {
        for (partition, offset) in offsets {
            self.exactly_once.on_committed(&(group.clone(), *partition), *offset, at, views);
        }
    }

    /// Handles records that a consumer has returned. `group` is its group.
    pub(super) fn on_poll(
        &mut self,
        partition: usize,
        read: Read<'_>,
        group: Option<&Group>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let transforms =
            |group: &&Group| views.roster.config.transactions.iter().any(|it| it.transforms.contains(group));
        if let Some(group) = group.filter(transforms) {
            self.exactly_once.on_poll((group.clone(), views.roster.name(partition)), read.base_offset, read.end());
        }
        if self.ledger.is_empty() || !self.isolated.contains(&views.process) {
            return;
        }
        for (offset, value) in (read.base_offset..).zip(read.values) {
            let findings = findings!(self, views, check_log);
            isolation::on_read(*value, (partition, offset), &self.history, findings);
            if let Some(index) = self.history.index_of(*value).filter(|index| self.history.get(*index).read.is_none()) {
                self.history.get_mut(index).read = Some((views.process, (partition, offset)));
                isolation::check_result(self.history.get(index), findings);
            }
        }
    }

    /// Handles records that a consumer has passed without returning them.
    pub(super) fn on_skipped(&self, partition: usize, read: Read<'_>, views: Views<'_>, check_log: &mut CheckLog) {
        for (offset, value) in (read.base_offset..).zip(read.values) {
            isolation::on_skipped(*value, (partition, offset), &self.history, findings!(self, views, check_log));
        }
    }

    /// Handles the growth of a partition's committed log from offset `from` on.
    pub(super) fn on_commit(&mut self, partition: usize, from: u64, views: Views<'_>, check_log: &mut CheckLog) {
        let mut batches = self.ledger.take_committed(partition, from, views).into_iter();
        while let Some(batch) = batches.next() {
            for record in states_in(&batch) {
                self.ledger.set_state(record);
                let findings = findings!(self, views, check_log);
                self.decision_stable.on_state(record, findings);
                // Whole Kafka may show the commit of several states at once, and after the records that the last allowed.
                let mut later = batches.as_slice().iter().flat_map(|batch| states_in(batch));
                if !later.any(|state| state.producer.id == record.producer.id) {
                    no_orphan::check(record.producer.id, &self.history, findings);
                }
                // Two instances that were given the same epoch both follow the bump at the end of a transaction.
                if !self.losses.is_empty()
                    && (record.state == TxnState::Empty || self.processes_of(&record.id).count() < 2)
                {
                    self.losses.repair(record, views.roster.name(partition), self.history.next_index());
                }
            }
            let Some((part, mark)) = batch.transaction.0.zip(batch.producer) else { continue };
            let place = (partition, batch.base_offset);
            self.fence.on_batch(mark, place, findings!(self, views, check_log));
            match part {
                TxnPart::Data => self.on_data(partition, mark.id, batch, views, check_log),
                TxnPart::Marker { outcome, .. } => self.on_marker(place, mark.id, outcome, views, check_log),
            }
        }
    }

    fn on_data(
        &mut self,
        partition: usize,
        producer: ProducerId,
        batch: Arc<RecordBatch>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        if let Some(later) = self.txn_of(&batch) {
            for earlier in
                self.ledger.undecided(partition).filter_map(|open| self.history.index_of(*open.values.first()?))
            {
                self.write_cycle.on_overlap(earlier, later);
            }
        }
        let is_first = self.ledger.open_of(producer).all(|(open, _)| open != partition);
        self.ledger.open(partition, producer, batch);
        if is_first {
            no_orphan::check(producer, &self.history, findings!(self, views, check_log));
        }
    }

    fn on_marker(
        &mut self,
        place: Place,
        producer: ProducerId,
        outcome: Outcome,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let batches = self.ledger.close(place.0, producer, outcome);
        if let Some(first) = batches.first().filter(|first| first.content.is_none()) {
            self.ledger.on_ended(place.0, first.base_offset, place.1);
        }
        let txn = batches.iter().find_map(|batch| self.txn_of(batch)).unwrap_or(NEXT);
        let findings = findings!(self, views, check_log);
        for batch in &batches {
            let txn = batch.values.first().and_then(|value| self.history.index_of(*value));
            if let Some(index) = txn.filter(|_| batch.content.is_none()) {
                atomicity::on_resolution(self.history.get_mut(index), outcome, (place.0, batch.base_offset), findings);
            }
            batch.values.iter().for_each(|value| self.exactly_once.on_resolution(*value, producer, outcome, findings));
            for record in batch.content.iter().flat_map(|content| content.iter()).filter(|_| outcome == Outcome::Commit)
            {
                if let CoordinatorRecord::Offset { group, partition, position } = record {
                    self.exactly_once.on_committed(
                        &(group.clone(), *partition),
                        position.offset,
                        batch.base_offset,
                        views,
                    );
                }
            }
        }
        if !batches.is_empty() {
            self.decision_stable.on_marker(producer, Marker { outcome, place, txn }, findings);
        }
        if let Some(state) = self.ledger.state(producer).filter(|_| views.store.is_live(place.0)) {
            self.losses.repair(state, views.roster.name(place.0), self.history.next_index());
        }
    }

    fn txn_of(&self, batch: &RecordBatch) -> Option<usize> {
        self.history.index_of(*batch.values.first().filter(|_| batch.content.is_none())?)
    }

    /// Returns whether a value belongs to a transaction that is not known to be committed, so that no consumer has to
    /// read it.
    pub(super) fn may_be_aborted(&self, value: ValueId) -> bool {
        self.history.index_of(value).is_some_and(|index| self.history.get(index).result != Some(Outcome::Commit))
    }

    /// Reports the unresolved transactions. `quiet` is the start of the recovery phase.
    pub(super) fn unmet(&self, quiet: Option<Instant>, views: Views<'_>, unmet: &mut Conditions<'_>) {
        self.resolved.unmet(&self.history, quiet, views, unmet);
    }

    /// Runs the checks that need the whole history. Inputs count as lost only after a complete run.
    pub(super) fn finish(&self, is_early: bool, views: Views<'_>, check_log: &mut CheckLog) {
        self.write_cycle.finish(&self.history, views, check_log);
        if !is_early {
            self.exactly_once.finish(|output| self.excuse(output, views), findings!(self, views, check_log));
        }
    }
}
