//! The effects and metrics of transactions.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use faultline_analysis::impact::{
    Ending, FatalError, LsoStall, TransactionCounts, TransactionImpact, TransactionTrace,
};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_analysis::timeline::{about, grouped, many};
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{ProcessId, Topic};
use faultline_types::time::{Instant, Span};
use serde::{Deserialize, Serialize};

use super::{names, outage};
use crate::result::{Finding, Kind};
use crate::text::moment;

/// Maximum number of events to print of a transaction. Those in the middle are left out.
const MAX_STEPS: usize = 60;

/// The main metrics of a run's transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransactionMetrics {
    /// The transactions by their result.
    #[serde(flatten)]
    pub counts: TransactionCounts,
    /// Errors that made a producer unusable.
    pub fatal_errors: u64,
    /// Longest stall of a last stable offset.
    pub lso_stall_ns: Span,
    /// Longest time for which an application could not complete a transaction.
    pub blocked_ns: Span,
}

impl TransactionMetrics {
    /// Returns the metrics; `None` if the run had no transactions.
    pub fn of(impact: &TransactionImpact) -> Option<Self> {
        Some(Self {
            counts: impact.total()?,
            fatal_errors: impact.fatal_errors.len() as u64,
            lso_stall_ns: impact.longest_lso_stall(),
            blocked_ns: impact.longest_wait(),
        })
    }
}

/// Returns the effects of stalls and failures, the worst first.
pub(crate) fn effects(impact: &TransactionImpact, deployment: &Deployment, topics: &TopicNames) -> Vec<Finding> {
    let (stopped, recreated): (Vec<_>, Vec<_>) = impact.fatal_errors.iter().partition(|error| error.stopped);
    let effects = [
        fatal_errors(&stopped, deployment),
        lso_stall(impact, topics),
        blocked(impact, deployment),
        unknown(impact, deployment),
        aborted(impact, deployment),
        fatal_errors(&recreated, deployment),
    ];
    effects.into_iter().flatten().collect()
}

fn applications(processes: impl Iterator<Item = ProcessId>, deployment: &Deployment) -> String {
    let processes: BTreeSet<ProcessId> = processes.collect();
    names(processes.into_iter().map(|process| deployment.name(process).to_owned()).collect(), "application")
}

fn lso_stall(impact: &TransactionImpact, topics: &TopicNames) -> Option<Finding> {
    let stalls = &impact.lso_stalls;
    let longest = impact.longest_lso_stall();
    let long = || stalls.iter().filter(|stall| stall.duration() * 2 >= longest);
    let example = LsoStall::example(long())?;

    let name = topics.in_cluster(example.cluster).partition(example.partition);
    let what = match long().map(|stall| (stall.cluster, stall.partition)).collect::<BTreeSet<_>>().len() {
        1 => format!("{name} stalled for {}", outage(longest)),
        count => format!("{count} partitions ({name}, ...) stalled for up to {}", outage(longest)),
    };
    let blocked = match example.partition.topic {
        Topic::CONSUMER_OFFSETS => "members that fetch their group's offsets",
        _ => "read_committed consumers",
    };
    let end = if stalls.iter().all(|stall| stall.resumed) { "" } else { "; it had not moved on when the run ended" };

    // Any transaction holds the offset while it is open, so only the time beyond that counts.
    let excess = stalls.iter().map(|stall| stall.duration().saturating_sub(stall.usual)).max()?;
    Some(Finding::lasting(
        Kind::LsoStall,
        excess,
        format!("the last stable offset of {what}, which blocks {blocked}{end}"),
    ))
}

fn blocked(impact: &TransactionImpact, deployment: &Deployment) -> Option<Finding> {
    let longest = impact.longest_wait();
    if longest == Span::ZERO {
        return None;
    }

    let long: Vec<_> = impact.waits.iter().filter(|wait| (wait.until - wait.from) * 2 >= longest).collect();
    let who = applications(long.iter().map(|wait| wait.producer), deployment);
    let up_to = if long.len() > 1 { "up to " } else { "" };
    let text = format!("{who} could not complete a transaction for {up_to}{}", outage(longest));
    Some(Finding::lasting(Kind::BlockedTransactions, longest, text))
}

fn unknown(impact: &TransactionImpact, deployment: &Deployment) -> Option<Finding> {
    let failed = || impact.failed.iter().filter(|transaction| transaction.unknown);
    let count = failed().count() as u64;
    if count == 0 {
        return None;
    }

    let who = applications(failed().map(|transaction| transaction.producer), deployment);
    let text =
        format!("{} of {who} ended with an outcome that the application cannot know", many(count, "transaction"));
    Some(Finding::new(Kind::UnknownTransactions, text))
}

fn aborted(impact: &TransactionImpact, deployment: &Deployment) -> Option<Finding> {
    let failed = || impact.failed.iter().filter(|transaction| !transaction.unknown);
    let count = failed().count();
    if count == 0 {
        return None;
    }

    let by = |ending| failed().filter(|transaction| transaction.ended_by == Some(ending)).count();
    let timeouts = by(Ending::Timeout);
    let fenced = by(Ending::Fencing);
    let after_error = count - timeouts - fenced;
    let mut reasons = Vec::new();
    for (share, why) in [(timeouts, "by a timeout"), (fenced, "by fencing"), (after_error, "after an error")] {
        if share == count {
            reasons.push(why.to_owned());
        } else if share > 0 {
            reasons.push(format!("{share} {why}"));
        }
    }

    let text = format!(
        "{} of {} {} aborted against the application's intent ({})",
        many(count as u64, "transaction"),
        applications(failed().map(|transaction| transaction.producer), deployment),
        if count == 1 { "was" } else { "were" },
        reasons.join(", ")
    );
    Some(Finding::new(Kind::AbortedTransactions, text))
}

/// Describes fatal errors that either all stopped their application, or all did not.
fn fatal_errors(errors: &[&FatalError], deployment: &Deployment) -> Option<Finding> {
    let is_stopped = errors.first()?.stopped;
    let who = applications(errors.iter().map(|error| error.producer), deployment);
    let kinds = Vec::from_iter(errors.iter().map(|error| error.name()).collect::<BTreeSet<_>>()).join(", ");
    let count = many(errors.len() as u64, "fatal error");

    Some(if is_stopped {
        Finding::new(Kind::ApplicationStopped, format!("{who} stopped permanently after {count} ({kinds})"))
    } else {
        Finding::new(Kind::FatalProducerError, format!("{who} had to create a new producer after {count} ({kinds})"))
    })
}

/// Returns the statement that all transactions ended as intended, if they did.
pub(super) fn success(impact: &TransactionImpact) -> Option<Finding> {
    let counts = impact.total().filter(|counts| counts.committed > 0 && counts.aborted + counts.unknown == 0)?;
    let text = format!("{} committed, and none failed", many(counts.committed, "transaction"));
    Some(Finding::new(Kind::TransactionsCommitted, text))
}

/// Formats the counts of one cluster's transactions; empty if it had none.
pub(crate) fn counts(counts: &TransactionCounts) -> String {
    let parts = [
        (counts.committed, "committed"),
        (counts.aborted_on_purpose, "aborted on purpose"),
        (counts.aborted, "aborted by a timeout, fencing or an error"),
        (counts.unknown, "with an unknown outcome"),
        (counts.open, "still open"),
    ];
    let parts = parts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{} {what}", grouped(*count)));
    parts.collect::<Vec<_>>().join(", ")
}

/// Formats the longest stall of a last stable offset in the cluster with this index; empty without transactions.
pub(crate) fn longest_stall(impact: &TransactionImpact, cluster: usize) -> String {
    let stalls = impact.lso_stalls.iter().filter(|stall| usize::from(stall.cluster.0) == cluster);
    match stalls.map(LsoStall::duration).max() {
        Some(longest) => format!("the last stable offset stalled for up to {}", about(longest)),
        None if impact.counts.get(cluster).is_none_or(|counts| counts.all() == 0) => String::new(),
        None => "none".to_owned(),
    }
}

/// Formats the events of a transaction, merged with the lines of `context`. Times count from `start`.
pub fn trace(trace: &TransactionTrace, context: impl IntoIterator<Item = (Instant, String)>, start: Instant) -> String {
    let mut steps: Vec<(Instant, String)> = context.into_iter().chain(trace.steps.iter().cloned()).collect();
    steps.sort_by_key(|(at, _)| *at);
    if steps.len() > MAX_STEPS {
        let middle = MAX_STEPS / 2..steps.len() - MAX_STEPS / 2;
        let gap = (steps[middle.start].0, format!("... {}", many(middle.len() as u64, "more event")));
        steps.splice(middle, [gap]);
    }

    let mut out = format!("\nTransactions of {} (in seconds from the end of the warm-up)\n", trace.id);
    for (at, text) in steps {
        let _ = writeln!(out, "  {:>10}  {text}", moment(at, start));
    }
    out
}
