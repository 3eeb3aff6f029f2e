//! The impact of transactions: stalls of the last stable offset, blocked applications, unintended aborts and fatal
//! errors, and the causes of violations.

mod blocker;
mod failures;
mod journal;
mod mechanism;
mod results;
mod stalls;
mod violations;
mod waits;

use std::sync::Arc;

use faultline_invariants::{Subject, Violation};
use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::TxnVersion;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::kafka::transaction::workload::Transactions;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

pub(super) use self::blocker::Blocker;
use self::blocker::Situation;
use self::failures::Fatal;
use self::journal::Journal;
pub use self::results::{
    Ending, Explanation, FailedTransaction, FatalError, LsoStall, TransactionCounts, TransactionImpact,
    TransactionTrace, TransactionWait,
};
use self::stalls::{Stall, Stalls};
use self::violations::Evidence;
use self::waits::Waits;
use super::applications::Session;
use super::cause::{CauseId, Symptom};
use super::diagnosis::{Chain, Diagnosis, Reason};
use super::state::State;
use crate::checks::ledger::Ledger;
use crate::checks::losses::Losses;
use crate::impact::parts::TypedCause;

/// Measures the transactions of one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct TransactionRecorder {
    journal: Journal,
    stalls: Stalls,
    waits: Waits,
    fatal: Vec<Fatal>,
    refusals: ChunkedMap<ProcessId, (Instant, Arc<str>, ErrorCode)>,
    /// The consumers with `isolation.level=read_committed`.
    isolated: ChunkedSet<ProcessId>,
    /// The processes that have ever had such a consumer. A real client may have consumers of both kinds.
    ever_isolated: ChunkedSet<ProcessId>,
}

impl TransactionRecorder {
    /// Handles an observation. `state` and `ledger` must already include it.
    pub(super) fn observe(&mut self, seen: &Observed, state: &State, ledger: &Ledger) {
        self.journal.observe(seen, ledger);
        self.stalls.observe(seen, state, ledger);
        self.waits.observe(seen, state);
        let (producer, Observation::Transaction { event }) = (seen.process, &seen.what) else { return };
        match **event {
            TxnEvent::Returned { call, error: Some(error), is_fatal: true, .. } => {
                self.fatal.push(Fatal { producer, at: seen.at, call, error, stopped: false });
            }
            TxnEvent::Stopped(_) => {
                if let Some(fatal) = self.fatal.iter_mut().rfind(|it| it.producer == producer) {
                    fatal.stopped = true;
                }
            }
            TxnEvent::Refused { ref api, error } => {
                // The batches behind a refused one are out of order only because of it.
                let follows = self.refusals.get(&producer).is_some_and(|(at, ..)| seen.at - *at < super::STALL);
                if !(follows && error == ErrorCode::OutOfOrderSequenceNumber) {
                    self.refusals.insert(producer, (seen.at, Arc::clone(api), error));
                }
            }
            TxnEvent::ReadsCommitted => {
                self.isolated.insert(producer);
                self.ever_isolated.insert(producer);
            }
            TxnEvent::ReadsUncommitted => _ = self.isolated.remove(&producer),
            _ => {}
        }
    }

    pub(super) fn sample(&mut self, diagnosis: &Diagnosis<'_>, state: &State, ledger: &Ledger) {
        let situation = Situation { state, diagnosis, ledger, refusals: &self.refusals, fatal: &self.fatal };
        self.stalls.sample(&situation);
        self.waits.sample(&situation);
    }

    /// Replaces the `reasons` for a write stall by the state of the producer's transaction, if only that blocks it.
    pub(super) fn refine(
        &self,
        producer: ProcessId,
        reasons: Vec<Chain>,
        diagnosis: &Diagnosis<'_>,
        state: &State,
        ledger: &Ledger,
    ) -> Vec<Chain> {
        let Some(txn) = ledger.latest(producer).filter(|_| !reasons.iter().any(|it| it.reason.is_blocking())) else {
            return reasons;
        };
        let situation = Situation { state, diagnosis, ledger, refusals: &self.refusals, fatal: &self.fatal };
        match situation.of_application(producer, &txn.id) {
            Blocker::Disturbed(_) if reasons.iter().any(Chain::is_known) => reasons,
            blocker => vec![blocker.of_write(producer)],
        }
    }

    /// Returns whether a transactional producer cannot write because its coordinator cannot serve it.
    pub(super) fn is_blocked(
        &self,
        producer: ProcessId,
        diagnosis: &Diagnosis<'_>,
        state: &State,
        ledger: &Ledger,
    ) -> bool {
        let situation = Situation { state, diagnosis, ledger, refusals: &self.refusals, fatal: &self.fatal };
        ledger.latest(producer).is_some_and(|txn| match situation.of_application(producer, &txn.id) {
            Blocker::Coordinator(_, chain) | Blocker::Markers(_, Some((_, chain))) => chain.reason.is_blocking(),
            blocker => matches!(blocker, Blocker::CutOff(_)),
        })
    }

    /// Returns the stall of the last stable offset that a consumer is waiting for, if its position is at that offset.
    pub(super) fn holds_back(
        &self,
        consumer: ProcessId,
        partition: TopicPartition,
        position: u64,
        ledger: &Ledger,
    ) -> Option<Reason> {
        if !self.ever_isolated.contains(&consumer) {
            return None;
        }
        let txn = self.stalls.holder(partition, position)?;
        Some(Reason::LastStableOffset { consumer, partition, producer: ledger.all()[txn].producer })
    }

    /// Adds the results of a run that ends `now` to `impact`, and returns their causes. `violations` has the
    /// earliest first, each with its subject if it concerns liveness.
    pub(super) fn finish(
        self,
        now: Instant,
        state: &State,
        session: Option<&Session>,
        losses: &Losses,
        violations: &[(&Violation, Option<&Subject<TopicPartition>>)],
        impact: &mut TransactionImpact,
    ) -> Vec<TypedCause> {
        let ledger = losses.ledger();
        let cluster = state.deployment.cluster;
        let mut stalls = self.stalls.finish(now, cluster, ledger, state);
        if let Some(session) = session {
            // After the session, no client waits while an open transaction runs into its timeout.
            stalls.retain_mut(|Stall { measured, .. }| {
                measured.until = if measured.resumed { measured.until.min(session.end) } else { measured.until };
                measured.duration() >= measured.usual + super::STALL
            });
        }
        let (waits, wait_causes, unsent) = self.waits.finish(now, cluster, state);
        let (counts, failed) = failures::results(cluster, state, session, ledger);
        let fatal: Vec<_> = self.fatal.into_iter().map(|it| it.describe(cluster, state, ledger)).collect();
        let evidence = Evidence {
            journal: &self.journal,
            stalls: &stalls,
            fatal: &fatal,
            isolated: &self.isolated,
            ledger,
            state,
        };
        let finding = violations.iter().find_map(|(it, subject)| Some((evidence.explain(it, *subject)?, it.at)));

        let worst = stalls.iter().max_by_key(|stall| stall.measured.weight());
        let of_stall = worst.map(|it| (&it.measured.transactional_id, ledger.all()[it.txn].began..=it.measured.until));
        let of_failure = failed.first().map(|(it, _)| {
            let end = ledger.all().iter().find(|txn| (txn.producer, txn.began) == (it.producer, it.began));
            (&it.transactional_id, it.began..=end.and_then(|txn| txn.end).map_or(it.at, |end| end.at.max(it.at)))
        });
        let subject = match &finding {
            Some((finding, at)) => finding.subject.as_ref().map(|(id, from)| (id, *from..=*at)),
            None => of_stall.or(of_failure),
        };
        let trace = subject.map(|(id, period)| self.journal.trace(id, &period, state));
        if impact.explanation.is_none() && (finding.is_some() || impact.trace.is_none()) {
            (impact.explanation, impact.trace) = (finding.as_ref().map(|(it, _)| it.explanation), trace);
        }

        let mut causes: Vec<TypedCause> = finding.map(|(it, _)| it.cause).into_iter().collect();
        causes.extend(longest_of_each_kind(&stalls).map(|stall| stall.cause(Symptom::LsoStall, state, ledger)));
        causes.extend(wait_causes);
        // An error that stopped its application explains more than an earlier one of the same kind.
        let (stopping, others): (Vec<_>, Vec<_>) = fatal.iter().partition(|(error, _)| error.stopped);
        let of_failures = stopping.into_iter().chain(others).map(|(_, it)| it).chain(failed.iter().map(|(_, it)| it));
        let mut named = ChunkedSet::new();
        causes.extend(of_failures.filter(|cause| named.insert(cause.id)).cloned());

        impact.counts.push(TransactionCounts { uncommitted_records: losses.uncommitted(state.start), ..counts });
        impact.lso_stalls.extend(stalls.into_iter().map(|stall| stall.measured));
        impact.waits.extend(waits);
        impact.failed.extend(failed.into_iter().map(|(it, _)| it));
        impact.fatal_errors.extend(fatal.into_iter().map(|(it, _)| it));
        impact.unsent += unsent;
        causes
    }
}

fn longest_of_each_kind(stalls: &[Stall]) -> impl Iterator<Item = &Stall> {
    let mut longest: ChunkedMap<CauseId, &Stall> = ChunkedMap::new();
    for stall in stalls {
        let known = longest.entry(stall.measured.cause).or_insert(stall);
        *known = std::cmp::max_by_key(stall, *known, |it| it.measured.weight());
    }
    longest.into_values()
}

/// Returns the transaction settings of a modelled application.
fn settings(process: ProcessId, state: &State) -> Option<&Transactions> {
    match &state.deployment.process(process)?.kind {
        ProcessKind::Producer { transactions, .. } => transactions.as_deref(),
        ProcessKind::Consumer { transform, .. } => Some(&transform.as_ref()?.transactions),
        _ => None,
    }
}

/// Returns the usual length of an application's transactions. That of a real client is unknown, so the default applies.
fn usual_duration(process: ProcessId, state: &State) -> Span {
    let Some(settings) = settings(process, state) else { return Transactions::default().commit_interval };
    // Before it aborts on purpose, an application waits for its lingering batches.
    let lingering = state.producer_config(process).filter(|_| settings.abort_ppm != Transactions::default().abort_ppm);
    settings.commit_interval + Span::from_ms(lingering.map_or(0, |config| config.linger_ms).into())
}

/// Returns the usual lag of the last stable offset: the longest commit interval, or zero without transactions.
pub(super) fn usual_lag(state: &State) -> Span {
    let applications = state.deployment.own().filter(|process| settings(process.id, state).is_some());
    applications.map(|process| usual_duration(process.id, state)).max().unwrap_or_default()
}

/// Returns whether a send that fails with this error does so because its transaction has failed.
pub(super) const fn is_of_transaction(error: ErrorCode) -> bool {
    use ErrorCode::{
        InvalidProducerEpoch, InvalidProducerIdMapping, InvalidTxnState, ProducerFenced, TransactionAbortable,
        TransactionAborted,
    };
    matches!(
        error,
        InvalidProducerEpoch
            | InvalidProducerIdMapping
            | InvalidTxnState
            | ProducerFenced
            | TransactionAbortable
            | TransactionAborted
    )
}

const fn version_number(version: TxnVersion) -> u8 {
    match version {
        TxnVersion::V1 => 1,
        TxnVersion::V2 => 2,
    }
}

/// Formats a moment as the timeline does: `+12.345 s`.
fn moment(at: Instant, state: &State) -> String {
    format!("{} s", faultline_invariants::moment(at, state.start))
}
