//! The transaction loop of an application, with the error handling that `KafkaProducer`'s documentation prescribes:
//! abort after an abortable error, repeat a call that timed out, and close the producer after a fatal error.

use std::sync::Arc;

use faultline_types::kafka::transaction::Outcome;
use faultline_types::kafka::transaction::events::{Call, TxnEvent};
use faultline_types::kafka::transaction::workload::Transactions;
use faultline_types::time::Instant;

use super::KafkaProducer;
use crate::kafka::client::Wake;
use crate::kafka::client::alarm::Alarm;
use crate::kafka::group::messages::OffsetCommit;
use crate::kafka::protocol::ErrorCode;
use crate::messages::Ctx;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Uninitialized,
    /// The producer is between transactions.
    Ready,
    /// A transaction is open, since this time.
    Open(Instant),
    /// The application waits for its records, and then aborts on purpose.
    Flushing,
    /// The application is blocked in a call.
    Calling(Call),
    /// The application has stopped after a fatal error.
    Stopped,
}

/// The transactional state of an application.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka::client) struct Driver {
    pub(in crate::kafka::client) settings: Arc<Transactions>,
    phase: Phase,
    /// The outcome that the application asks for once its offsets are sent.
    intent: Outcome,
    /// The first error of the open transaction.
    error: Option<ErrorCode>,
    /// The application's timer, for the end of the transaction.
    pub(in crate::kafka::client) alarm: Alarm,
}

impl Driver {
    pub(in crate::kafka::client) fn new(settings: Arc<Transactions>, client: &KafkaProducer) -> Self {
        Self {
            settings,
            phase: Phase::Uninitialized,
            intent: Outcome::Commit,
            error: None,
            alarm: Alarm::new(client.spec.number, Wake::Worker),
        }
    }

    /// Returns whether the application has not called `initTransactions` yet.
    pub(in crate::kafka::client) fn is_uninitialized(&self) -> bool {
        self.phase == Phase::Uninitialized
    }

    /// Returns whether the application's thread is free to send or to end its transaction.
    pub(in crate::kafka::client) fn is_free(&self, client: &KafkaProducer) -> bool {
        matches!(self.phase, Phase::Ready | Phase::Open(_)) && !client.is_blocked()
    }

    /// Returns whether a transaction is open and the application has not begun to end it.
    pub(in crate::kafka::client) const fn is_open(&self) -> bool {
        matches!(self.phase, Phase::Open(_))
    }

    /// Returns whether no transaction is in progress.
    pub(in crate::kafka::client) const fn is_idle(&self) -> bool {
        matches!(self.phase, Phase::Uninitialized | Phase::Ready | Phase::Stopped)
    }

    /// Returns whether the application has stopped after a fatal error.
    pub(in crate::kafka::client) const fn is_stopped(&self) -> bool {
        matches!(self.phase, Phase::Stopped)
    }

    /// Returns whether the open transaction has failed or reached the commit interval. Sets the timer otherwise.
    pub(in crate::kafka::client) fn is_due(&mut self, ctx: &mut Ctx<'_>, client: &KafkaProducer) -> bool {
        let Phase::Open(since) = self.phase else { return false };
        let due = since + self.settings.commit_interval;
        if ctx.now < due {
            self.alarm.at(ctx, due);
        }
        ctx.now >= due || client.txn.as_ref().is_some_and(|txn| txn.error().is_some())
    }

    /// Calls `initTransactions`, on a new producer if the application has used this one.
    pub(in crate::kafka::client) fn init(&mut self, ctx: &mut Ctx<'_>, client: &mut KafkaProducer) {
        if self.phase != Phase::Uninitialized {
            client.replace(ctx);
        }
        self.call(ctx, client, Call::Init, None);
    }

    /// Begins a transaction unless one is open. Call it before each send.
    pub(in crate::kafka::client) fn begin(&mut self, ctx: &mut Ctx<'_>, client: &KafkaProducer) {
        if let (Phase::Ready, Some(txn)) = (self.phase, &client.txn) {
            self.phase = Phase::Open(ctx.now);
            ctx.observe(TxnEvent::Began { id: txn.spec.id.clone(), version: txn.spec.version });
        }
    }

    /// Chooses the outcome that the application wants.
    pub(in crate::kafka::client) fn choose_outcome(&self, ctx: &mut Ctx<'_>) -> Outcome {
        let share = u64::from(self.settings.abort_ppm);
        if share > 0 && ctx.random.below(1_000_000) < share { Outcome::Abort } else { Outcome::Commit }
    }

    /// Begins to end the open transaction. `offsets` are sent first.
    pub(in crate::kafka::client) fn end(
        &mut self,
        ctx: &mut Ctx<'_>,
        client: &mut KafkaProducer,
        outcome: Outcome,
        offsets: Option<OffsetCommit>,
    ) {
        self.intent = outcome;
        match (outcome, offsets) {
            (Outcome::Abort, None) => self.phase = Phase::Flushing,
            (Outcome::Commit, None) => self.call(ctx, client, Call::End(Outcome::Commit), None),
            (_, offsets) => self.call(ctx, client, Call::SendOffsets, offsets),
        }
    }

    fn call(&mut self, ctx: &mut Ctx<'_>, client: &mut KafkaProducer, call: Call, offsets: Option<OffsetCommit>) {
        self.phase = Phase::Calling(call);
        client.call(ctx, call, offsets);
    }

    /// Runs the producer and reacts to the calls that return. Returns the outcome if a transaction has ended; the inner
    /// value is `None` if the application cannot know it.
    pub(in crate::kafka::client) fn run(
        &mut self,
        ctx: &mut Ctx<'_>,
        client: &mut KafkaProducer,
    ) -> Option<Option<Outcome>> {
        let mut ended = None;
        while self.phase != Phase::Stopped {
            client.run(ctx);
            let is_drained = client.is_drained();
            let txn = client.txn.as_mut().expect("the driver's producer is transactional");
            let is_fatal = txn.is_fatal();
            let was_commit_sent = txn.was_commit_sent();
            let failure = txn.error();
            match (self.phase, txn.take_returned()) {
                (Phase::Flushing, _) if is_drained || failure.is_some() => {
                    self.error = failure;
                    self.call(ctx, client, Call::End(Outcome::Abort), None);
                }
                (Phase::Calling(Call::Init), Some(Ok(()))) => self.phase = Phase::Ready,
                (Phase::Calling(Call::SendOffsets), Some(Ok(()))) => self.end(ctx, client, self.intent, None),
                (Phase::Calling(Call::End(outcome)), Some(Ok(()))) => {
                    ctx.observe(TxnEvent::Ended { outcome: Some(outcome), error: self.error.take() });
                    (self.phase, ended) = (Phase::Ready, Some(Some(outcome)));
                }
                (Phase::Calling(call), Some(Err(error))) if is_fatal => {
                    if call != Call::Init {
                        let outcome = (!was_commit_sent).then_some(Outcome::Abort);
                        ctx.observe(TxnEvent::Ended { outcome, error: self.error.take().or(Some(error)) });
                        ended = Some(outcome);
                    }
                    self.on_fatal(ctx, client, error);
                }
                (Phase::Calling(_), Some(Err(error))) => {
                    self.error.get_or_insert(error);
                    self.call(ctx, client, Call::End(Outcome::Abort), None);
                }
                _ => break,
            }
        }
        ended
    }

    fn on_fatal(&mut self, ctx: &mut Ctx<'_>, client: &mut KafkaProducer, error: ErrorCode) {
        // A new producer would request the same timeout.
        if self.settings.stops_on_fatal || error == ErrorCode::InvalidTransactionTimeout {
            self.phase = Phase::Stopped;
            client.close(ctx);
            ctx.observe(TxnEvent::Stopped(error));
        } else {
            self.init(ctx, client);
        }
    }
}
