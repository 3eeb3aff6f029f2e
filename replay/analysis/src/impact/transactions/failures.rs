//! The results of transactions, and the causes of unintended aborts and fatal errors.

use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::Outcome;
use faultline_types::kafka::transaction::events::Call;
use faultline_types::time::{Instant, Span};

use super::results::{Ending, FailedTransaction, FatalError, TransactionCounts, call_name};
use super::{moment, version_number};
use crate::checks::ledger::{Ledger, Txn};
use crate::impact::applications::Session;
use crate::impact::cause::{CauseId, Symptom};
use crate::impact::parts::TypedCause;
use crate::impact::state::State;

const REPEAT: &str = "Repeat the work of an aborted transaction.";

/// A fatal error as it was observed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fatal {
    pub(super) producer: ProcessId,
    pub(super) at: Instant,
    pub(super) call: Call,
    pub(super) error: ErrorCode,
    pub(super) stopped: bool,
}

/// Counts the transactions from the end of the warm-up, and returns those that failed, each with its cause.
pub(super) fn results(
    cluster: ClusterId,
    state: &State,
    session: Option<&Session>,
    ledger: &Ledger,
) -> (TransactionCounts, Vec<(FailedTransaction, TypedCause)>) {
    let mut counts = TransactionCounts::default();
    let mut failed = Vec::new();
    let is_counted = |txn: &&Txn| txn.end.is_none_or(|end| end.at >= state.start);
    for txn in ledger.all().iter().filter(is_counted) {
        let (outcome, error) = txn.end.map_or((None, None), |end| (end.outcome, end.error));
        let ended_by = txn.decision.map(Ending::of);
        let is_forced = matches!(ended_by, Some(Ending::Timeout | Ending::Fencing));
        // Without a result of the application, as after a crash, the coordinator's decision counts.
        let (count, has_failed) = match (outcome, error, ended_by) {
            (Some(Outcome::Commit), ..) | (None, None, Some(Ending::Commit)) => (&mut counts.committed, false),
            (None, Some(_), _) => (&mut counts.unknown, true),
            (None, None, None) => (&mut counts.open, false),
            (_, None, _) if !is_forced => (&mut counts.aborted_on_purpose, false),
            _ => (&mut counts.aborted, true),
        };
        *count += 1;
        if has_failed && !session.is_some_and(|session| session.is_cut_short(txn, ledger)) {
            let unknown = outcome.is_none() && error.is_some();
            let forced_at = txn.decision.filter(|_| is_forced).map(|decision| decision.at);
            let at = forced_at.into_iter().chain(txn.end.map(|end| end.at)).min().unwrap_or(txn.began);
            let mut cause = why(Some(txn), error, txn.producer, at, state, ledger);
            if unknown {
                cause.parts.condition.push_str(&unknown_outcome(txn));
            }
            let producer = txn.producer;
            let transactional_id = txn.id.clone();
            let began = txn.began;
            let it = FailedTransaction {
                cluster,
                producer,
                transactional_id,
                began,
                at,
                unknown,
                error,
                ended_by,
                cause: cause.id,
            };
            failed.push((it, cause));
        }
    }
    failed.sort_by_key(|(it, _)| it.at);
    (counts, failed)
}

fn unknown_outcome(txn: &Txn) -> String {
    let truth = txn.decision.map_or("undecided", |decision| decision.outcome.past_tense());
    format!(" Its commit had been sent, so the application cannot know the outcome; in fact it is {truth}.")
}

impl Fatal {
    pub(super) fn describe(self, cluster: ClusterId, state: &State, ledger: &Ledger) -> (FatalError, TypedCause) {
        let Self { producer, at, call, error, stopped } = self;
        let latest = ledger.all().iter().rfind(|txn| txn.producer == producer && txn.began <= at);
        let txn = latest.filter(|_| call != Call::Init);
        let mut cause = why(txn, Some(error), producer, at, state, ledger);
        let is_java = state.producer_config(producer).is_some_and(|config| config.client == ClientProfile::Java);
        let fatal = FatalError {
            cluster,
            producer,
            at,
            call: call_name(call),
            error,
            exception: is_java.then(|| exception(error)),
            protocol: latest.map(|txn| version_number(txn.version)),
            stopped,
            cause: cause.id,
        };
        let protocol = fatal.protocol.map_or_else(String::new, |it| format!(" (transaction protocol version {it})"));
        let then = if stopped { "the application stopped" } else { "the application had to create a new producer" };
        cause.parts.condition = format!(
            "{} At {} {}() failed with {}{protocol}, which is fatal: {then}.",
            cause.parts.condition,
            moment(at, state),
            fatal.call,
            fatal.name()
        );
        if let Some(txn) = txn.filter(|txn| txn.end.is_some_and(|end| end.outcome.is_none())) {
            cause.parts.condition.push_str(&unknown_outcome(txn));
        }
        if stopped && error != ErrorCode::InvalidTransactionTimeout && cause.id != CauseId::ProducerFenced {
            let restart = "After a fatal error, close the producer and create a new one, or let a supervisor restart \
                           the application.";
            cause.fix = Some(cause.fix.map_or_else(|| restart.to_owned(), |fix| format!("{restart} {fix}")));
        }
        (fatal, TypedCause { explains: Symptom::FatalProducerError, ..cause })
    }
}

/// Returns the cause of a failed transaction, or of a failed `initTransactions` if there is no transaction.
fn why(
    txn: Option<&Txn>,
    error: Option<ErrorCode>,
    producer: ProcessId,
    at: Instant,
    state: &State,
    ledger: &Ledger,
) -> TypedCause {
    let name = state.name(producer);
    let subject = txn.map_or_else(
        || format!("The producer of {name}"),
        |txn| format!("The transaction that {name} began at {}", moment(txn.began, state)),
    );
    let cause = |id, text| TypedCause::new(id, Symptom::FailedTransactions, at, text);
    let shared_id = "Give each running instance its own transactional.id. Fencing after a restart is intended.";
    // An application that crashed saw no error, and its transaction was decided later.
    let decision = txn.and_then(|txn| txn.decision).filter(|decision| decision.at <= at || error.is_none());
    match (decision.map(|decision| (Ending::of(decision), decision)), error) {
        (Some((Ending::Timeout, decision)), _) => {
            let text = format!(
                "{subject} outlasted transaction.timeout.ms={}, so coordinator {} aborted it at {}.",
                decision.timeout.as_ms(),
                state.name(decision.coordinator),
                moment(decision.at, state)
            );
            cause(CauseId::TransactionTimeout, text).with_fix(REPEAT)
        }
        (Some((Ending::Fencing, decision)), _) => {
            let at = moment(decision.at, state);
            let text = format!("{subject} was aborted at {at}, when a new producer took over its transactional.id.");
            // An application that saw no error was down, and the new producer may be its own.
            let is_shared = error.is_some() || ledger.shares_id(producer);
            cause(CauseId::ProducerFenced, text).with_fix(if is_shared { shared_id } else { REPEAT })
        }
        (_, Some(ErrorCode::ProducerFenced | ErrorCode::InvalidProducerEpoch)) => {
            let is_shared = ledger.shares_id(producer);
            if let Some(txn) = txn
                && let Some(timeout) = outlasted_timeout(txn, at, is_shared)
            {
                let (abort, fix) = describe_abort(txn, at, state);
                let text = format!("{subject} outlasted transaction.timeout.ms={}, {abort}.", timeout.as_ms());
                return cause(CauseId::TransactionTimeout, text).with_fix(fix);
            }

            let text = format!("{subject} was fenced: its transactional.id had moved on to a newer producer epoch.");
            if is_shared || txn.and_then(|txn| txn.replaced_at).is_some_and(|replaced| replaced <= at) {
                cause(CauseId::ProducerFenced, text).with_fix(shared_id)
            } else {
                cause(CauseId::TransactionError, format!("{text} No other producer was seen with that id."))
            }
        }
        (
            _,
            Some(
                error @ (ErrorCode::IllegalGeneration
                | ErrorCode::UnknownMemberId
                | ErrorCode::FencedInstanceId
                | ErrorCode::FencedMemberEpoch),
            ),
        ) => {
            let text = format!(
                "{subject} failed with {}: the group had rebalanced, and refused its offsets. This keeps a zombie from \
                 committing duplicates (KIP-447).",
                error.name()
            );
            cause(CauseId::GroupFenced, text).with_fix("Abort, and resume from the group's committed offsets.")
        }
        (_, Some(ErrorCode::InvalidTransactionTimeout)) => {
            let text = format!("{subject} asked for a transaction.timeout.ms above transaction.max.timeout.ms.");
            cause(CauseId::TransactionError, text)
        }
        (_, error) => {
            let error = error.map_or_else(String::new, |error| format!(" with {}", error.name()));
            let fix = txn.map(|_| REPEAT.to_owned());
            TypedCause { fix, ..cause(CauseId::TransactionError, format!("{subject} failed{error}.")) }
        }
    }
}

/// Returns the timeout of a transaction whose producer was fenced at `at`, if that timeout explains it.
///
/// The stored decision may not say so. In version 1 of the protocol a coordinator fences the producer before it stores
/// the abort, which may then be left to its successor or to a new producer's InitProducerId.
fn outlasted_timeout(txn: &Txn, at: Instant, is_shared: bool) -> Option<Span> {
    let (_, timeout) = txn.opened?;
    let Some(decision) = txn.decision else { return (at - txn.began > timeout).then_some(timeout) };
    let has_outlasted = at.min(decision.at) - txn.began > timeout;
    // A coordinator whose clock jumps ahead aborts early.
    let is_early = Ending::of(decision) == Ending::Timeout && !is_shared;
    (decision.outcome == Outcome::Abort && (has_outlasted || is_early)).then_some(timeout)
}

/// Describes the abort of a transaction that had timed out when its producer was fenced at `at`, and returns the fix.
fn describe_abort(txn: &Txn, at: Instant, state: &State) -> (String, &'static str) {
    // A write that succeeds is committed well within this time.
    const PROMPT: Span = Span::from_secs(1);
    // The producer may hear of it much later than the coordinator's first attempt, if its sends are held up too.
    let brokers = state.scenario.cluster.kafka.brokers.iter();
    let scan_ms = brokers.map(|broker| broker.config.transaction_abort_timed_out_transaction_cleanup_interval_ms).max();
    let scan = Span::from_ms(scan_ms.unwrap_or(0).into());
    let first_attempt = txn.opened.map_or(at, |(opened, timeout)| at.min(opened + timeout + scan));

    let until = match txn.decision {
        Some(decision) if decision.at <= first_attempt + PROMPT => {
            return ("so its coordinator fenced the producer and aborted it".to_owned(), REPEAT);
        }
        Some(decision) => format!(" until {}", moment(decision.at, state)),
        None => String::new(),
    };
    (
        format!("so its coordinator fenced the producer, but failed to store the abort in __transaction_state{until}"),
        "Raise transaction.timeout.ms above the longest outage of __transaction_state.",
    )
}

/// Returns the exception in which `TransactionManager` reports a fatal error.
const fn exception(error: ErrorCode) -> &'static str {
    match error {
        ErrorCode::ProducerFenced => "ProducerFencedException",
        ErrorCode::InvalidProducerEpoch => "InvalidProducerEpochException",
        ErrorCode::InvalidTxnState => "InvalidTxnStateException",
        ErrorCode::InvalidProducerIdMapping => "InvalidPidMappingException",
        _ => "KafkaException",
    }
}
