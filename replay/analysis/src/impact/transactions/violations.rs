//! Causes of violations that concern transactions.

use faultline_invariants::{Invariant, Subject, Violation};
use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::workload::Mistake;
use faultline_types::kafka::transaction::{Outcome, TransactionalId};
use faultline_types::time::{Instant, Span};

use super::journal::Journal;
use super::mechanism::{Events, Mechanism};
use super::moment;
use super::results::{Explanation, FatalError, LsoStall};
use super::stalls::Stall;
use crate::checks::ledger::{Ledger, Txn};
use crate::impact::cause::{CauseId, Symptom};
use crate::impact::parts::TypedCause;
use crate::impact::state::State;

/// The cause of a violation.
pub(super) struct Attribution {
    pub(super) explanation: Explanation,
    pub(super) cause: TypedCause,
    /// The id whose events show it, and the moment from which they do.
    pub(super) subject: Option<(TransactionalId, Instant)>,
}

/// The measurements from which violations are explained.
pub(super) struct Evidence<'a> {
    pub(super) journal: &'a Journal,
    pub(super) stalls: &'a [Stall],
    pub(super) fatal: &'a [(FatalError, TypedCause)],
    /// The consumers with `isolation.level=read_committed`.
    pub(super) isolated: &'a ChunkedSet<ProcessId>,
    pub(super) ledger: &'a Ledger,
    pub(super) state: &'a State,
}

impl Evidence<'_> {
    /// Returns the cause of a violation; `None` if the violation does not concern transactions. `unmet` is the subject
    /// of a liveness violation.
    pub(super) fn explain(
        &self,
        violation: &Violation,
        unmet: Option<&Subject<TopicPartition>>,
    ) -> Option<Attribution> {
        let finding = |cause: TypedCause, defect, subject| Attribution {
            explanation: Explanation { invariant: violation.law.name(), cause: cause.id, defect },
            cause,
            subject,
        };
        let subject = |txn: &Txn| (txn.id.clone(), txn.began);
        if let Some((id, Mechanism { defect, cause, from })) = self.mechanism(violation) {
            return Some(finding(cause, Some(defect), Some((id.clone(), from))));
        }
        if let Some((cause, txn)) = self.mistake(violation) {
            return Some(finding(cause, None, txn.map(subject)));
        }
        if let Some((cause, txn)) = unmet.and_then(|unmet| self.wait_of(unmet, violation.at)) {
            return Some(finding(cause, None, txn.map(subject)));
        }

        if violation.law == Invariant::AbortedRead && !exposes_abort(violation, self.ledger.all(), self.isolated) {
            return None;
        }
        let (text, fix) = consequence(violation)?;
        let cause = TypedCause::new(CauseId::BrokenTransaction, Symptom::Violation, violation.at, text.to_owned());
        let named = self.ledger.all().iter().rfind(|it| it.began <= violation.at && names(violation, &it.id));
        Some(finding(cause.with_fix(fix), None, named.map(subject)))
    }

    /// Returns the latest mechanism that can lead to the violation, preferably of the id that the violation names.
    fn mechanism(&self, violation: &Violation) -> Option<(&TransactionalId, Mechanism)> {
        let is_any_named = self.journal.until(violation.at).any(|(id, _)| names(violation, id));
        let ids = self.journal.until(violation.at).filter(|(id, _)| !is_any_named || names(violation, id));
        let enabled = self.state.scenario.defects();
        let fits = |it: &Mechanism| enabled.has(it.defect) && it.defect.facts().laws.contains(&violation.law.name());
        let found = ids.filter_map(|(id, entries)| {
            let events = Events { id, entries, ledger: self.ledger, state: self.state };
            Some((id, events.mechanisms().filter(fits).last()?))
        });
        found.max_by_key(|(_, mechanism)| mechanism.cause.at)
    }

    /// Returns the application or transaction that a subject was waiting for at `at`, as a cause.
    fn wait_of(&self, subject: &Subject<TopicPartition>, at: Instant) -> Option<(TypedCause, Option<&Txn>)> {
        let state = self.state;
        match subject {
            Subject::Writes(partition, producer) => {
                let is_writer = |process| match producer {
                    Some(producer) => *producer == process,
                    None => self.may_write(process, *partition),
                };
                // An open transaction keeps no other producer from writing, but one that lacks a marker blocks its own.
                let lacks_marker = |stall: &LsoStall| stall.cause == CauseId::TransactionMarkers;
                self.stopped(is_writer, at).or_else(|| self.unresolved(lacks_marker, at))
            }
            Subject::Reads(group, _) => {
                // A real client's group is not in the scenario.
                let is_member = |process| state.group_of(process) == Some(group) || state.is_application(process);
                self.stopped(is_member, at).or_else(|| self.endless_retries(group, at))
            }
            Subject::Transaction(id) => self.unresolved(|stall| stall.transactional_id == *id, at),
            Subject::StableOffset(partition) => self.unresolved(|stall| stall.partition == *partition, at),
            // The servers and a group's membership never wait for a transaction.
            _ => None,
        }
    }

    fn may_write(&self, process: ProcessId, partition: TopicPartition) -> bool {
        match self.state.deployment.process(process).map(|it| &it.kind) {
            Some(ProcessKind::Producer { topics, .. }) => topics.contains(&partition.topic),
            _ => self.ledger.all().iter().any(|txn| txn.producer == process && txn.partitions.contains(&partition)),
        }
    }

    /// Returns the fatal error after which the last of the needed applications had stopped by `at`.
    fn stopped(&self, is_needed: impl Fn(ProcessId) -> bool, at: Instant) -> Option<(TypedCause, Option<&Txn>)> {
        let (error, cause) = self.fatal.iter().rfind(|(it, _)| it.stopped && it.at <= at && is_needed(it.producer))?;
        Some((TypedCause { explains: Symptom::Violation, ..cause.clone() }, self.ledger.latest(error.producer)))
    }

    /// Returns the oldest relevant stall of a last stable offset that lasted until `at`.
    fn unresolved(&self, is_relevant: impl Fn(&LsoStall) -> bool, at: Instant) -> Option<(TypedCause, Option<&Txn>)> {
        let lasting = self.stalls.iter().filter(|it| it.measured.until >= at || !it.measured.resumed);
        let stall = lasting.filter(|it| is_relevant(&it.measured)).min_by_key(|it| it.measured.from)?;

        let mut cause = stall.cause(Symptom::Violation, self.state, self.ledger);
        cause.fix.get_or_insert_with(|| RESTART_COORDINATOR.to_owned());
        Some((cause, Some(&self.ledger.all()[stall.txn])))
    }

    /// Returns the cause of a group's lag at `at` if a transform's sends timed out whenever it repeated its input, and
    /// the last attempt.
    fn endless_retries(&self, group: &Group, at: Instant) -> Option<(TypedCause, Option<&Txn>)> {
        let state = self.state;
        let mut series: Vec<Vec<&Txn>> = Vec::new();
        for member in state.members_of(group) {
            let mut timeouts = Vec::new();
            for txn in self.ledger.all().iter().filter(|txn| txn.producer == member) {
                match txn.end.filter(|end| end.at <= at) {
                    Some(end) if end.error == Some(ErrorCode::RequestTimedOut) => timeouts.push(txn),
                    Some(_) => series.push(std::mem::take(&mut timeouts)),
                    None => {}
                }
            }
            series.push(timeouts);
        }

        let is_recent = |txn: &&Txn| txn.end.is_some_and(|end| end.at + CATCH_UP >= at);
        series.retain(|attempts| attempts.len() >= MIN_ATTEMPTS && attempts.last().is_some_and(is_recent));
        let attempts = series.into_iter().max_by_key(Vec::len)?;
        let (first, last) = (attempts[0], attempts[attempts.len() - 1]);
        let mut later = self.ledger.all().iter().filter(|txn| txn.producer == last.producer && txn.began > last.began);
        let result = match later.find_map(|txn| txn.end.filter(|end| end.outcome == Some(Outcome::Commit))) {
            Some(commit) => {
                format!("got past the same input only at {}, too late to catch up", moment(commit.at, state))
            }
            None => "never got past the same input".to_owned(),
        };

        let text = format!(
            "From {}, {} transactions of {} in a row had sends that timed out (delivery.timeout.ms={}). It rewound \
             after each abort, and so {result}.",
            moment(first.began, state),
            attempts.len(),
            state.name(last.producer),
            state.producer_config(last.producer)?.delivery_timeout_ms
        );
        let cause = TypedCause::new(CauseId::DeliveryTimeout, Symptom::Violation, first.began, text);
        Some((cause.with_fix(SMALLER_BATCHES), Some(last)))
    }

    /// Returns the programming error of a transform that explains the violation, and a transaction that shows it.
    fn mistake(&self, violation: &Violation) -> Option<(TypedCause, Option<&Txn>)> {
        let state = self.state;
        let mistake_of = |process: ProcessId| match &state.deployment.process(process)?.kind {
            ProcessKind::Consumer { transform, .. } => transform.as_ref()?.mistake,
            _ => None,
        };
        let mistaken = || self.ledger.all().iter().filter(|it| mistake_of(it.producer).is_some());
        let first = mistaken().next().filter(|_| violation.law == Invariant::TxnExactlyOnce)?;
        let mistake = mistake_of(first.producer)?;
        let ended = |txn: &Txn| txn.end.map_or(violation.at, |end| end.at.min(violation.at));
        let mut begun = mistaken().filter(|txn| txn.began <= violation.at);
        // Only an abort loses inputs. Duplicates need a transaction that outlasted its member's ownership.
        let example = match mistake {
            Mistake::NoRewind => begun.find(|it| it.end.is_some_and(|it| it.outcome != Some(Outcome::Commit))),
            _ => begun.max_by_key(|txn| ended(txn) - txn.began),
        };
        let (text, fix) = match mistake {
            Mistake::NoRewind => (
                "does not rewind its consumer after an abort. The aborted inputs are never processed again, and the \
                 next commit moves the group's offset past them (KAFKA-17582).",
                "After abortTransaction(), seek every assigned partition to its committed offset.",
            ),
            Mistake::NoGroupMetadata => (
                "sends its offsets without the consumer's group metadata. The group cannot fence an instance that has \
                 lost its partitions, so that zombie commits the same inputs as its successor (KIP-447).",
                "Pass consumer.groupMetadata() to sendOffsetsToTransaction().",
            ),
            Mistake::ConsumerCommits => (
                "commits its offsets with the consumer, outside the transaction. Outputs and offsets are not atomic, \
                 so a failure between the two commits repeats or loses inputs.",
                "Commit offsets only with sendOffsetsToTransaction(), and set enable.auto.commit=false.",
            ),
        };
        let name = state.name(example.unwrap_or(first).producer);
        let when = example.map_or_else(String::new, |txn| {
            let which = if mistake == Mistake::NoRewind { "first aborted" } else { "longest" };
            format!(" Its {which} transaction ran from {} to {}.", moment(txn.began, state), moment(ended(txn), state))
        });
        let text = format!("The application has a bug (transform.mistake): {name} {text}{when}");
        let at = example.map_or(violation.at, ended);
        Some((TypedCause::new(CauseId::ApplicationMistake, Symptom::Violation, at, text).with_fix(fix), example))
    }
}

/// Returns whether the description of a violation names an id.
fn names(violation: &Violation, id: &TransactionalId) -> bool {
    [&violation.what, &violation.state].into_iter().flat_map(|text| text.split([' ', ','])).any(|word| word == &*id.0)
}

/// Number of timeouts in a row from which a transform counts as stuck. Fewer may just span the end of a fault.
const MIN_ATTEMPTS: usize = 3;

/// Time for which a series of timeouts still explains a lag. It may end during the final read, when the backlog is too
/// large for the rest of the run.
const CATCH_UP: Span = Span::from_secs(60);

const SMALLER_BATCHES: &str = "If its output partitions accept writes, one poll returns more than its connection can \
                               deliver in time. Lower max.poll.records, or raise delivery.timeout.ms.";

/// A new coordinator sends the markers of all decided transactions again.
const RESTART_COORDINATOR: &str = "Inspect the transaction with `kafka-transactions.sh describe`. If it is decided, \
                                   restart its coordinator: the next one sends the markers again.";

/// Returns the meaning of a violation and its remedy, for when the events show no known mechanism.
fn consequence(violation: &Violation) -> Option<(&'static str, &'static str)> {
    const RECONCILE: &str = "Compare the affected partitions with the application's own records, and repair them. \
                             Prefer transaction.version=2 on the latest release.";
    const FIND_HANGING: &str = "Find the transaction with `kafka-transactions.sh find-hanging`, and end it with \
                                `kafka-transactions.sh abort`.";
    Some(match violation.law {
        Invariant::TxnAtomicity => ("Markers with different outcomes ended the records of one transaction.", RECONCILE),
        Invariant::TxnOutcome => ("A marker contradicts the result that the application received.", RECONCILE),
        Invariant::DecisionStable => {
            ("A partition received a marker that contradicts the coordinator's log.", RECONCILE)
        }
        Invariant::TxnFence => {
            ("A partition leader forgot a producer's newer epoch, and accepted a zombie.", FIND_HANGING)
        }
        Invariant::NoOrphan => {
            ("A partition accepted a batch that no transaction of the coordinator covers.", FIND_HANGING)
        }
        Invariant::TxnResolved => ("A transaction did not end, although the faults had.", RESTART_COORDINATOR),
        Invariant::ReadBelowLso => (
            "A broker served a read_committed consumer beyond the last stable offset.",
            "Check the outcome of the transaction, and undo the effects of its records if it was aborted.",
        ),
        Invariant::AbortedRead => {
            ("Records of an aborted transaction became visible to a read_committed consumer.", RECONCILE)
        }
        Invariant::TxnExactlyOnce => (
            "The outputs of the application and its input offsets were not committed together.",
            "Send the offsets in the transaction with the consumer's group metadata, read with \
             isolation.level=read_committed, and rewind after an abort.",
        ),
        _ => return None,
    })
}

/// Returns whether an aborted read concerns a transaction, and not just a failed send. It shows either when a
/// `read_committed` consumer reads after an abort, or when an application aborts what was already read.
fn exposes_abort(violation: &Violation, txns: &[Txn], isolated: &ChunkedSet<ProcessId>) -> bool {
    txns.iter().filter(|txn| txn.began <= violation.at).any(|txn| {
        let abort = txn.end.filter(|end| end.outcome == Some(Outcome::Abort));
        let is_aborted = abort.is_some() || txn.decision.is_some_and(|it| it.outcome == Outcome::Abort);
        is_aborted && isolated.contains(&violation.process)
            || txn.producer == violation.process && abort.is_some_and(|end| end.at == violation.at)
    })
}

#[test]
fn an_aborted_read_concerns_a_transaction_only_after_an_abort() {
    let [producer, reader, other] = [0, 1, 2].map(ProcessId);
    let at = Instant::ZERO;
    let exposed = |outcome| {
        let txns = [Txn {
            producer,
            id: TransactionalId("t".into()),
            version: faultline_types::kafka::transaction::TxnVersion::V2,
            began: at,
            last_send: at,
            opened: None,
            replaced_at: None,
            partitions: Vec::new(),
            end: Some(crate::checks::ledger::End { at, outcome: Some(outcome), error: None, is_crash: false }),
            decision: None,
        }];
        [producer, reader, other].map(|process| {
            let what = "(read_committed)".to_owned();
            let violation = Violation { law: Invariant::AbortedRead, at, process, what, state: String::new() };
            exposes_abort(&violation, &txns, &[reader].into())
        })
    };
    assert_eq!(exposed(Outcome::Abort), [true, true, false]);
    assert_eq!(exposed(Outcome::Commit), [false; 3]);
}
