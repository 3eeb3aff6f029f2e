//! Timeline events of transactions. Only those that stall or fail get a line, and similar ones share it.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use super::builder::OUTAGE;
use super::errors::Errors;
use super::event::Event;
use super::names::Names;
use super::{about, many};
use crate::impact::{Ending, FailedTransaction, FatalError, LsoStall, TransactionImpact};

/// Failures of one application that are less than this far apart form one event.
const FAILURES: Span = Span::from_secs(10);

/// A stall or failure of an application's transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum TransactionChange {
    /// Its open transaction held the last stable offset of a number of `partitions`, of which `first` is one, for up to
    /// `longest`.
    LsoStalled { first: TopicPartition, partitions: usize, longest: Span },
    /// That stall ended. If `resumed` is false, the run did. `ended_by` is the coordinator's decision.
    LsoStallEnded { resumed: bool, ended_by: Option<Ending> },
    /// It could not complete a transaction for `duration`.
    Blocked { duration: Span },
    /// A number of `transactions` were aborted against its intent or, if `unknown`, ended with an unknown outcome.
    /// `ended_by` is the coordinator's decision on the first, and `errors` are those that the application saw.
    Failed { transactions: u64, unknown: bool, ended_by: Option<Ending>, errors: Errors },
    /// A `call` failed with a fatal `error` a number of `times`. If `stopped`, the application gave up.
    Fatal { call: &'static str, error: String, times: u64, stopped: bool },
}

/// Returns the events, each with its cluster.
pub(super) fn events(impact: &TransactionImpact) -> Vec<(ClusterId, Instant, Event)> {
    let mut events = Vec::new();
    let mut add = |cluster, at, producer, change| events.push((cluster, at, Event::Transactions { producer, change }));
    for stalls in episodes(&impact.lso_stalls) {
        let (Some(example), Some(last)) =
            (LsoStall::example(stalls.iter().copied()), stalls.iter().max_by_key(|it| it.until))
        else {
            continue;
        };
        let partitions = stalls.iter().map(|it| it.partition).collect::<ChunkedSet<_>>().len();
        let longest = stalls.iter().map(|it| it.duration()).max().unwrap_or_default();
        let change = TransactionChange::LsoStalled { first: example.partition, partitions, longest };
        add(example.cluster, stalls[0].from, example.producer, change);
        let change = TransactionChange::LsoStallEnded { resumed: last.resumed, ended_by: last.ended_by };
        add(last.cluster, last.until, last.producer, change);
    }
    for wait in impact.waits.iter().filter(|wait| wait.until - wait.from >= OUTAGE) {
        add(wait.cluster, wait.from, wait.producer, TransactionChange::Blocked { duration: wait.until - wait.from });
    }
    let mut failed: Vec<&FailedTransaction> = impact.failed.iter().collect();
    failed.sort_by_key(|it| (it.producer, it.at));
    let key = |it: &FailedTransaction| (it.producer, it.unknown, it.cause);
    for alike in failed.chunk_by(|a, b| key(a) == key(b) && b.at - a.at <= FAILURES) {
        let &FailedTransaction { cluster, at, producer, unknown, ended_by, .. } = alike[0];
        let mut errors = Errors::default();
        alike.iter().filter_map(|it| it.error).for_each(|error| errors.add(error));
        add(
            cluster,
            at,
            producer,
            TransactionChange::Failed { transactions: alike.len() as u64, unknown, ended_by, errors },
        );
    }
    let mut fatal: Vec<&FatalError> = impact.fatal_errors.iter().collect();
    fatal.sort_by_key(|it| (it.producer, it.at));
    let key = |it: &FatalError| (it.producer, it.call, it.error, it.stopped);
    for alike in fatal.chunk_by(|a, b| key(a) == key(b) && b.at - a.at <= FAILURES) {
        let &FatalError { cluster, at, producer, call, stopped, .. } = alike[0];
        let times = alike.len() as u64;
        add(cluster, at, producer, TransactionChange::Fatal { call, error: alike[0].name(), times, stopped });
    }
    events
}

/// Groups the long stalls that one producer caused and that overlap. `stalls` must be sorted by start time.
fn episodes(stalls: &[LsoStall]) -> Vec<Vec<&LsoStall>> {
    let mut episodes: Vec<Vec<&LsoStall>> = Vec::new();
    for stall in stalls.iter().filter(|it| it.duration() >= it.usual + OUTAGE) {
        let last = episodes.iter_mut().rfind(|episode| episode[0].producer == stall.producer);
        match last.filter(|episode| episode.iter().any(|it| it.until > stall.from)) {
            Some(episode) => episode.push(stall),
            None => episodes.push(vec![stall]),
        }
    }
    episodes
}

/// Returns the text of an event.
pub(super) fn describe(producer: ProcessId, change: &TransactionChange, names: &Names) -> String {
    let name = names.process(producer);
    match change {
        TransactionChange::LsoStalled { first, partitions, longest } => {
            let first = names.topics().partition(*first);
            let longest = about(*longest);
            let of = match partitions {
                1 => format!("{first} for {longest}"),
                _ => format!("{partitions} partitions for up to {longest} ({first}, ...)"),
            };
            format!("an open transaction of {name} holds the last stable offset of {of}")
        }
        TransactionChange::LsoStallEnded { resumed: false, .. } => {
            format!("the transaction of {name} still holds a last stable offset at the end of the run")
        }
        TransactionChange::LsoStallEnded { ended_by, .. } => {
            let how = ended_by.map_or("gone", Ending::phrase);
            format!("the last stable offset moves on: the transaction of {name} is {how}")
        }
        TransactionChange::Blocked { duration } => {
            format!("{name} cannot complete a transaction for {}", about(*duration))
        }
        TransactionChange::Failed { transactions, unknown, ended_by, errors } => {
            let result = match (unknown, ended_by) {
                (true, _) => "ended with an unknown outcome",
                (false, Some(ending @ (Ending::Timeout | Ending::Fencing))) => ending.phrase(),
                (false, _) => "aborted after an error",
            };
            let errors = if errors.count() > 0 { format!(" ({errors})") } else { String::new() };
            format!("{} of {name} {result}{errors}", many(*transactions, "transaction"))
        }
        TransactionChange::Fatal { call, error, times, stopped } => {
            let times = if *times > 1 { format!(" {times} times") } else { String::new() };
            let then = if *stopped { "stops" } else { "creates a new producer" };
            format!("{name} gets a fatal {error} from {call}(){times}, and {then}")
        }
    }
}
