//! The sends and transactions of one application.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail};
use faultline_bridge::observe::history::Saw;
use faultline_bridge::observe::names::{Partition, ProtocolError};
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::id::ValueId;
use faultline_types::kafka::config::ProducerConfig;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::events::{Call, TxnEvent};
use faultline_types::time::{Instant, Span};

use super::report::WriteReport;
use crate::whole::deployer::Context;

/// The state of an application's producer.
#[derive(Clone, Debug, Default)]
pub(super) struct Writes {
    /// The number of records of all incarnations, so that no id is used twice.
    count: u64,
    calls_made: usize,
    /// The records without an outcome, by id.
    pending: BTreeMap<u64, Pending>,
    is_in_transaction: bool,
}

#[derive(Clone, Copy, Debug)]
struct Pending {
    partition: Partition,
    since: Instant,
}

impl Writes {
    /// Returns the number of records that all incarnations have sent.
    pub(super) const fn count(&self) -> u64 {
        self.count
    }

    /// Returns the number of scripted calls that all incarnations have made.
    pub(super) const fn calls_made(&self) -> usize {
        self.calls_made
    }

    /// Returns whether a record or a transaction has no outcome yet.
    pub(super) fn is_pending(&self) -> bool {
        self.is_in_transaction || !self.pending.is_empty()
    }

    pub(super) fn on_ended(&mut self) {
        self.pending.clear();
        self.is_in_transaction = false;
    }

    pub(super) fn handle(&mut self, process: &Process, report: WriteReport, context: &mut Context<'_>) -> Result<()> {
        let saw = match report {
            WriteReport::Sent { partition, record } => {
                self.count += 1;
                self.pending.insert(record, Pending { partition, since: context.now });
                Saw::Sent { partition, record }
            }
            WriteReport::Acknowledged { record, offset } => {
                let Pending { partition, since } = self.resolve(record)?;
                Saw::Acknowledged { partition, record, offset, took_us: (context.now - since).as_ns() / 1_000 }
            }
            WriteReport::Failed { record, error, is_refused } => {
                let Pending { partition, .. } = self.resolve(record)?;
                let certainly = is_refused || is_definite(error.code(), config_of(process)?.retries);
                Saw::Failed { partition, record, error, certainly }
            }
            WriteReport::Blocked { for_memory } => Saw::Blocked { for_memory },
            WriteReport::Unblocked { timed_out } => Saw::Unblocked { timed_out },
            WriteReport::Called => {
                self.calls_made += 1;
                return Ok(());
            }
            report => {
                // The history has no entries for transactions.
                let event = self.on_transaction(process, report, context)?;
                context.out.observe(process.id, event.into());
                return Ok(());
            }
        };
        context.record(process, saw);
        Ok(())
    }

    fn resolve(&mut self, record: u64) -> Result<Pending> {
        self.pending.remove(&record).with_context(|| format!("{} is not pending", ValueId(record)))
    }

    fn on_transaction(&mut self, process: &Process, report: WriteReport, context: &Context<'_>) -> Result<TxnEvent> {
        let code = |error: Option<ProtocolError>| error.as_ref().map(ProtocolError::code);
        Ok(match (report, &process.kind) {
            (WriteReport::Began, _) => {
                self.is_in_transaction = true;
                let id = process.transactional_id().context("the client has no transactional id")?;
                let version = context.layout.scenario_of(process.cluster).cluster.kafka.transaction_version();
                TxnEvent::Began { id, version }
            }
            (WriteReport::Returned { call, error, is_fatal, took_ns }, _) => {
                // A script may abandon a transaction with its producer.
                self.is_in_transaction &= call != Call::Init;
                TxnEvent::Returned { call, error: code(error), is_fatal, took: Span::from_ns(took_ns) }
            }
            (WriteReport::Ended { outcome, error }, _) => {
                self.is_in_transaction = false;
                TxnEvent::Ended { outcome, error: code(error) }
            }
            (WriteReport::Stopped { error }, _) => TxnEvent::Stopped(error.code()),
            (
                WriteReport::Transformed { partition, offset, output },
                ProcessKind::Consumer { group: Some(group), .. },
            ) => {
                TxnEvent::Transformed { group: group.clone(), partition: partition.0, offset, output: ValueId(output) }
            }
            (report, _) => bail!("unexpected report: {report:?}"),
        })
    }
}

fn config_of(process: &Process) -> Result<&ProducerConfig> {
    match &process.kind {
        ProcessKind::Producer { config, .. } => Ok(config),
        ProcessKind::Consumer { transform: Some(transform), .. } => Ok(&transform.producer),
        _ => bail!("the client has no producer"),
    }
}

/// Returns whether an error proves that a queued record was never appended. The application sees only the error of the
/// last attempt, and an earlier one may have been appended before its response was lost.
const fn is_definite(error: ErrorCode, retries: u32) -> bool {
    match error {
        // Every attempt has the same records.
        ErrorCode::MessageTooLarge | ErrorCode::RecordListTooLarge | ErrorCode::InvalidRecord => true,
        ErrorCode::NotEnoughReplicas | ErrorCode::InvalidTimestamp => retries == 0,
        _ => false,
    }
}

#[test]
fn a_rejection_is_definite_only_if_no_earlier_attempt_can_have_succeeded() {
    assert!(is_definite(ErrorCode::MessageTooLarge, 5));
    assert!(is_definite(ErrorCode::NotEnoughReplicas, 0));
    assert!(!is_definite(ErrorCode::NotEnoughReplicas, 1));
    assert!(!is_definite(ErrorCode::NotLeaderOrFollower, 0));
}
