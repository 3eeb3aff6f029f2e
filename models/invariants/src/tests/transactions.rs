//! Histories of transactions. One partition holds the records, the markers and the coordinator's states.

use std::ops::Range;
use std::sync::Arc;

use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, Group, ProducerId, ValueId};
use faultline_types::kafka::group::messages::CoordinatorRecord;
use faultline_types::kafka::protocol::{ProducerMark, RecordBatch};
use faultline_types::kafka::transaction::Outcome::{Abort, Commit};
use faultline_types::kafka::transaction::TxnState::{Complete, Ongoing, Prepare};
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::kafka::transaction::{
    self, ProducerEpoch, TransactionalId, TxnPart, TxnRecord, TxnState, TxnVersion,
};
use faultline_types::time::{Instant, Span};

use crate::tests::history::{History, P, checker_config};
use crate::{CheckerConfig, Invariant, InvariantReport, Outcome, TransactionsInfo};

const LEADER: u16 = 3;
const PRODUCER: u16 = 6;
const CONSUMER: u16 = 7;

/// A history whose every batch is committed at once. The value of a record is its offset.
struct Log {
    history: History,
    end: u64,
    producer: ProducerEpoch,
}

impl Log {
    fn new() -> Self {
        let transactions = Some(TransactionsInfo { longest: Span::from_secs(70), transforms: Vec::new() });
        let history = History::started(CheckerConfig { transactions, produce_interval: None, ..checker_config() });
        let mut log = Self { history, end: 0, producer: ProducerEpoch { id: ProducerId(1), epoch: 0 } };
        log.see(CONSUMER, TxnEvent::ReadsCommitted);
        log
    }

    fn see(&mut self, process: u16, event: TxnEvent) -> &mut Self {
        self.history.see(process, event.into());
        self
    }

    fn append(&mut self, part: Option<TxnPart>, content: Option<CoordinatorRecord>) -> &mut Self {
        let base_offset = self.end;
        self.log(part, content).commit(base_offset..base_offset + 1)
    }

    /// Replicates logged batches, and commits them with one step of the high watermark.
    fn commit(&mut self, offsets: Range<u64>) -> &mut Self {
        for offset in offsets.clone() {
            (1..=3).for_each(|broker| self.history.append(broker, offset, 0, &[offset]));
        }
        self.history.high_watermark(&[1, 2, 3], 0, offsets.end);
        self
    }

    fn unreplicated_marker(&mut self, outcome: transaction::Outcome) -> &mut Self {
        self.state(Prepare(outcome)).log(Some(TxnPart::Marker { outcome, coordinator_epoch: 0 }), None)
    }

    /// Reports a batch that only the leader has.
    fn log(&mut self, part: Option<TxnPart>, content: Option<CoordinatorRecord>) -> &mut Self {
        let base_offset = self.end;
        let ProducerEpoch { id, epoch } = self.producer;
        let batch = RecordBatch {
            base_offset,
            leader_epoch: 0,
            producer: part.map(|_| ProducerMark { id, epoch, base_sequence: 0 }),
            values: [ValueId(base_offset)].into(),
            content: content.map(|record| [record].into()),
            size: 1,
            timestamp: Instant::ZERO,
            transaction: IfSet(part),
        };
        self.end += 1;
        self.see(LEADER, TxnEvent::Logged { partition: P, batch: Arc::new(batch) })
    }

    fn state(&mut self, state: TxnState) -> &mut Self {
        let offset = self.end;
        self.log_state(state).commit(offset..offset + 1)
    }

    fn log_state(&mut self, state: TxnState) -> &mut Self {
        let record = TxnRecord {
            id: TransactionalId("id".into()),
            producer: self.producer,
            next_id: None,
            previous_id: None,
            timeout: Span::from_secs(60),
            state,
            partitions: [P].into(),
            started: Instant::ZERO,
            is_bumped: false,
        };
        self.log(None, Some(CoordinatorRecord::Transaction(Arc::new(record))))
    }

    fn epoch(&mut self, epoch: u16) -> &mut Self {
        self.producer.epoch = epoch;
        self
    }

    /// Begins a transaction. The first one gets its first record at offset 1.
    fn begin(&mut self) -> &mut Self {
        self.see(PRODUCER, TxnEvent::Began { id: TransactionalId("id".into()), version: TxnVersion::V1 }).state(Ongoing)
    }

    fn send(&mut self) -> &mut Self {
        self.history.send(self.end);
        self.append(Some(TxnPart::Data), None)
    }

    /// Sends the output for an input.
    fn transform(&mut self, offset: u64) -> &mut Self {
        let group = Group("billing".into());
        let output = ValueId(self.end);
        self.see(PRODUCER, TxnEvent::Transformed { group, partition: P, offset, output }).send()
    }

    fn marker(&mut self, outcome: transaction::Outcome) -> &mut Self {
        self.append(Some(TxnPart::Marker { outcome, coordinator_epoch: 0 }), None)
    }

    /// Commits a commit marker, and only then the states, which were logged before that.
    fn marker_before(&mut self, states: &[TxnState]) -> &mut Self {
        let marker = self.end;
        self.log(Some(TxnPart::Marker { outcome: Commit, coordinator_epoch: 0 }), None);
        for state in states {
            self.log_state(*state);
        }
        let end = self.end;
        self.commit(marker..marker + 1).commit(marker + 1..end)
    }

    /// Ends the transaction at the brokers.
    fn decide(&mut self, outcome: transaction::Outcome) -> &mut Self {
        self.state(Prepare(outcome)).marker(outcome).state(Complete(outcome))
    }

    /// Ends the transaction at the application.
    fn ended(&mut self, outcome: Option<transaction::Outcome>) -> &mut Self {
        self.see(PRODUCER, TxnEvent::Ended { outcome, error: None })
    }

    fn read(&mut self, offset: u64) -> &mut Self {
        self.history.poll(offset, &[offset]);
        self
    }

    fn skip(&mut self, base_offset: u64) -> &mut Self {
        let values = [ValueId(base_offset)].into();
        self.see(CONSUMER, TxnEvent::Skipped { partition: P, base_offset, values, replica: BrokerId(1) })
    }

    fn reports(&self) -> Vec<InvariantReport> {
        self.history.checker.finish(self.history.now())
    }

    fn violated(&self) -> Vec<Invariant> {
        self.reports().iter().filter(|it| matches!(it.outcome, Outcome::Broken(_))).map(|it| it.law).collect()
    }
}

type Script = fn(&mut Log) -> &mut Log;

/// An invariant, a history that violates only that one, and a similar legal history.
const CASES: &[(Invariant, Script, Script)] = &[
    (
        Invariant::TxnAtomicity,
        |log| log.begin().send().decide(Abort).state(Ongoing).send().decide(Commit),
        |log| log.begin().send().decide(Abort).ended(Some(Abort)).begin().send().decide(Commit),
    ),
    (
        Invariant::TxnOutcome,
        |log| log.begin().send().decide(Abort).ended(Some(Commit)),
        |log| log.begin().send().decide(Abort).ended(None),
    ),
    (
        Invariant::TxnOutcome,
        |log| log.begin().send().ended(Some(Abort)).decide(Commit),
        |log| log.begin().send().ended(Some(Commit)).decide(Commit),
    ),
    (
        Invariant::ReadBelowLso,
        |log| log.begin().send().unreplicated_marker(Abort).read(1),
        |log| log.begin().send().unreplicated_marker(Commit).read(1),
    ),
    (Invariant::ReadBelowLso, |log| log.begin().send().read(1), |log| log.begin().send().decide(Commit).read(1)),
    (
        Invariant::AbortedRead,
        |log| log.begin().send().decide(Abort).read(1),
        |log| log.begin().send().decide(Abort).see(CONSUMER, TxnEvent::ReadsUncommitted).read(1),
    ),
    (
        Invariant::PollSkip,
        |log| log.begin().send().decide(Commit).skip(1),
        |log| log.begin().send().decide(Abort).skip(1),
    ),
    (Invariant::NoOrphan, |log| log.begin().decide(Abort).send(), |log| log.begin().state(Prepare(Abort)).send()),
    (
        Invariant::NoOrphan,
        |log| log.begin().send().state(Prepare(Abort)).state(Complete(Abort)),
        |log| log.begin().send().decide(Abort),
    ),
    (
        Invariant::NoOrphan,
        |log| log.begin().send().log_state(Ongoing).log_state(Complete(Abort)).commit(2..4),
        |log| log.begin().send().log_state(Complete(Abort)).log_state(Ongoing).commit(2..4),
    ),
    (
        Invariant::DecisionStable,
        |log| log.begin().send().marker(Commit).decide(Abort),
        |log| log.begin().send().marker(Commit).decide(Commit),
    ),
    // The marker's own decision is in the log, but the last state that is known to be committed is an earlier decision.
    (
        Invariant::DecisionStable,
        |log| log.begin().state(Prepare(Abort)).send().marker_before(&[Complete(Abort), Ongoing, Prepare(Abort)]),
        |log| log.begin().state(Prepare(Abort)).send().marker_before(&[Complete(Abort), Ongoing, Prepare(Commit)]),
    ),
    // A deposed coordinator's decision excuses nothing.
    (
        Invariant::DecisionStable,
        |log| log.begin().state(Prepare(Abort)).send().marker_before(&[Prepare(Commit)]),
        |log| log.begin().state(Prepare(Commit)).send().marker_before(&[Complete(Commit)]),
    ),
    (
        Invariant::TxnFence,
        |log| log.begin().send().epoch(1).decide(Abort).ended(None).begin().epoch(0).send(),
        |log| log.begin().send().epoch(1).decide(Abort).ended(None).begin().send(),
    ),
    (
        Invariant::TxnExactlyOnce,
        |log| log.begin().transform(7).decide(Commit).ended(None).begin().transform(7).decide(Commit),
        |log| log.begin().transform(7).decide(Abort).ended(None).begin().transform(7).decide(Commit),
    ),
];

/// Returns the invariants that this file violates on purpose.
pub(super) fn planted() -> Vec<Invariant> {
    CASES.iter().map(|(invariant, ..)| *invariant).chain([Invariant::WriteCycle, Invariant::TxnResolved]).collect()
}

#[test]
fn each_invariant_fails_only_on_its_own_violation() {
    for (index, (invariant, bad, good)) in CASES.iter().enumerate() {
        assert_eq!(bad(&mut Log::new()).violated(), [*invariant], "case {index}");
        assert_eq!(good(&mut Log::new()).violated(), [], "case {index}");
    }
}

#[test]
fn a_send_in_a_transaction_may_outlast_its_delivery_timeout() {
    for is_in_transaction in [true, false] {
        let mut log = Log::new();
        if is_in_transaction {
            log.begin();
        }
        log.history.send(1);
        log.history.pass(181);
        assert_eq!(log.violated().contains(&Invariant::WriteResolved), !is_in_transaction);
    }
}

#[test]
fn interleaved_writes_are_an_allowed_write_cycle() {
    for (is_interleaved, cycles) in [(false, 0), (true, 1)] {
        let mut log = Log::new();
        log.begin().send();
        // The consumer's process acts as a second producer.
        log.producer.id = ProducerId(2);
        log.see(CONSUMER, TxnEvent::Began { id: TransactionalId("other".into()), version: TxnVersion::V1 });
        log.state(Ongoing);
        log.history.send_from(CONSUMER, log.end);
        log.append(Some(TxnPart::Data), None).producer.id = ProducerId(1);
        if is_interleaved {
            log.send();
        }
        log.decide(Commit).producer.id = ProducerId(2);
        log.decide(Commit);
        assert_eq!(log.violated(), []);
        assert_eq!(log.reports()[Invariant::WriteCycle as usize].permitted, cycles);
    }
}

#[test]
fn recovery_waits_for_the_application_and_the_last_stable_offset() {
    let waits = |log: &mut Log| {
        let unmet = log.history.checker.unmet(log.history.now());
        unmet.into_iter().find(|unmet| unmet.law == Invariant::TxnResolved).map(|unmet| unmet.what)
    };
    let mut log = Log::new();
    log.begin().send().see(LEADER, TxnEvent::Unstable { partition: P, first_offset: Some(1) }).history.pass(1);
    log.history.quiet();
    assert!(waits(&mut log).is_some_and(|what| what.ends_with("has not ended")));
    log.ended(Some(Abort));
    assert!(waits(&mut log).is_some_and(|what| what.ends_with("is stuck at 1")));
    log.see(LEADER, TxnEvent::Unstable { partition: P, first_offset: None });
    assert_eq!(waits(&mut log), None);
    assert_eq!(waits(log.begin()), None, "a new transaction is no backlog");
}
