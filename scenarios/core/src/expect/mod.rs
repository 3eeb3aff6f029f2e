//! Expectations: a scenario's bounds on the measurements of a run, checked in addition to the invariants.

mod check;
mod decisive;
pub mod impact;
mod schedule;

use std::fmt;

use faultline_invariants::Invariant;
use faultline_types::kafka::metrics::Metric;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::topology::SiteId;
use crate::units::{Share, show_span};

pub use check::{Check, Measure, Severity};
pub use decisive::DecisiveFindings;

/// A scenario's expectations. An unmet one fails the run, like an invariant violation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Expect {
    /// Number of acknowledged records that may be lost.
    pub permitted_losses: Option<u64>,
    /// The findings that the scenario's own faults are meant to cause, and that therefore do not fail its runs.
    #[serde(default)]
    pub accept: DecisiveFindings,
    /// Invariants that are expected to be violated, without duplicates. Their violations count as allowed, and the run
    /// continues.
    pub known_breaches: Vec<Invariant>,
    /// The steady-state hypothesis. It must hold at the end of the warm-up, or the run is void.
    pub steady_state: Vec<(Gauge, Bound)>,
    /// Bounds that must hold at every instant after the warm-up.
    pub throughout: Vec<(Gauge, Bound)>,
    /// Bounds that must hold at the end of the recovery phase.
    pub at_end: Vec<(Gauge, Bound)>,
    /// Bounds on totals over the run, excluding the warm-up.
    pub totals: Vec<(Total, Bound)>,
    /// Checks with a time window, a tolerance and a severity.
    #[serde(default)]
    pub checks: Vec<Check>,
    /// Bounds on metrics by name: those that guests report, and the figures of the verdict such as `write_outage`.
    #[serde(default)]
    pub guests: Vec<crate::guest::MetricCheck>,
}

impl Expect {
    /// Iterates over all gauges that have a bound.
    pub fn gauges(&self) -> impl Iterator<Item = Gauge> {
        let lists = [&self.steady_state, &self.throughout, &self.at_end];
        let checked = self.checks.iter().filter_map(|check| match check.what {
            Measure::Gauge(gauge) => Some(gauge),
            Measure::Level(_) | Measure::Total(_) => None,
        });
        lists.into_iter().flatten().map(|(gauge, _)| *gauge).chain(checked)
    }
}

/// An inclusive range, in the unit of the measurement: a count, nanoseconds or parts per million.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bound {
    /// Lower limit.
    pub min: u64,
    /// Upper limit; `u64::MAX` means none.
    pub max: u64,
}

impl Bound {
    /// Returns a bound that allows only `value`.
    pub const fn exactly(value: u64) -> Self {
        Self { min: value, max: value }
    }

    /// Returns whether `value` is within the bound.
    pub const fn holds(self, value: u64) -> bool {
        self.min <= value && value <= self.max
    }

    /// Formats the bound in `unit`.
    pub fn text(self, unit: Unit) -> String {
        match (self.min, self.max) {
            (min, max) if min == max => unit.show(min),
            (0, max) => format!("<= {}", unit.show(max)),
            (min, u64::MAX) => format!(">= {}", unit.show(min)),
            (min, max) => format!("{}..{}", unit.show(min), unit.show(max)),
        }
    }
}

/// The unit of a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A count.
    Count,
    /// Nanoseconds.
    Span,
    /// Parts per million.
    Share,
}

impl Unit {
    /// Formats a value.
    pub fn show(self, value: u64) -> String {
        match self {
            Self::Count => value.to_string(),
            Self::Span => show_span(Span::from_ns(value)),
            Self::Share => Share::from_ppm(u32::try_from(value).unwrap_or(u32::MAX)).to_string(),
        }
    }
}

macro_rules! words {
    (
        $(#[$doc:meta])* $name:ident { $($(#[$item_doc:meta])* $item:ident = $word:literal, $unit:ident;)* }
        $(of { $($(#[$of_doc:meta])* $of:ident($what:ty) = $of_word:literal, $of_unit:ident;)* })?
    ) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum $name { $($(#[$item_doc])* $item,)* $($($(#[$of_doc])* $of($what),)*)? }

        impl $name {
            /// Names in scenario files, excluding parameterised variants.
            pub const WORDS: &'static [(&'static str, Self)] = &[$(($word, Self::$item)),*];

            /// Returns the name in scenario files.
            pub fn word(self) -> &'static str {
                match self { $(Self::$item => $word,)* $($(Self::$of(_) => $of_word,)*)? }
            }

            /// Returns the unit.
            pub fn unit(self) -> Unit {
                match self { $(Self::$item => Unit::$unit,)* $($(Self::$of(_) => Unit::$of_unit,)*)? }
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.word())
            }
        }
    };
}

words!(
    /// A measurement that has a value at every instant.
    Gauge {
        /// The sum of ActiveControllerCount over all brokers.
        Controllers = "controllers", Count;
        /// Brokers whose current incarnation is registered. In KRaft mode, a fenced broker does not count.
        Brokers = "brokers", Count;
        /// ZooKeeper servers that lead and serve.
        ZooKeeperLeaders = "zookeeper_leaders", Count;
        /// ZooKeeper servers that lead or follow and serve.
        ZooKeeperServing = "zookeeper_serving", Count;
        /// Partitions whose committed ISR is smaller than their replica list.
        UnderReplicated = "under_replicated", Count;
        /// Partitions without a leader.
        Offline = "offline", Count;
    } of {
        /// The sum of ActiveControllerCount as seen by a site's monitoring; 0 before its first scrape.
        ControllersSeenFrom(SiteId) = "controllers_seen_from", Count;
        /// A metric of the running brokers, aggregated by [`Metric::together`].
        Metric(Metric) = "metrics", Count;
    }
);

words!(
    /// A measurement aggregated over a whole run.
    Total {
        /// Times that a broker won the controller election.
        ControllerChanges = "controller_changes", Count;
        /// ZooKeeper sessions of brokers that expired.
        SessionsExpired = "sessions_expired", Count;
        /// New registrations of brokers (a new czxid).
        Registrations = "registrations", Count;
        /// Partition leader elections: committed leader epochs that changed the leader.
        LeaderElections = "leader_elections", Count;
        /// Committed ISR changes that removed a replica.
        IsrShrinks = "isr_shrinks", Count;
        /// Truncations that removed at least one record.
        Truncations = "truncations", Count;
        /// Restarts of a process that lost data it had written.
        LossyRestarts = "lossy_restarts", Count;
        /// Records whose outcome the producer did not learn.
        AmbiguousWrites = "ambiguous_writes", Count;
        /// Consumer group generations that started consuming.
        GroupRebalances = "group_rebalances", Count;
        /// Group members that the coordinator removed because they timed out.
        MembersExpired = "members_expired", Count;
        /// Times that ZooKeeper lost its serving leader.
        QuorumLosses = "quorum_losses", Count;
        /// Times that a ZooKeeper server began to lead and serve.
        ZooKeeperElections = "zookeeper_elections", Count;
        /// The longest time without any acknowledged record.
        LongestOutage = "longest_outage", Span;
        /// Time from the first fault to the cluster's first reaction (S-DETECT).
        DetectTime = "detect_time", Span;
        /// The longest time from a partition's last acknowledgement under one leader to its first under the next
        /// (S-FAILOVER-TIME).
        FailoverTime = "failover_time", Span;
        /// Total time during which a partition acknowledged nothing, for the worst partition. Short pauses are ignored
        /// (S-UNAVAILABILITY).
        Unavailability = "unavailability", Span;
        /// The longest time from a leader's append of a record to its replication on a follower (S-REPL-LAG).
        ReplicationLag = "replication_lag", Span;
        /// Time spent under-replicated, summed over partitions (S-UNDER-REPLICATED).
        UnderReplicatedTime = "under_replicated_time", Span;
        /// Time spent below `min.insync.replicas`, summed over partitions (S-UNDER-REPLICATED).
        UnderMinIsrTime = "under_min_isr_time", Span;
        /// Age of the oldest acknowledged record at the time a consumer reached it (S-STALE-READ).
        StaleRead = "stale_read", Span;
        /// Time from the end of the last fault until every liveness invariant holds.
        Recovery = "recovery", Span;
        /// Share of sent records that were acknowledged.
        Acknowledged = "acknowledged", Share;
        /// An operator's steps that failed, timed out or were skipped.
        FailedSteps = "failed_steps", Count;
    }
);

words!(
    /// A producer service level, sampled once a second over a sliding window of sent records. For a record that has no
    /// response yet, its current age is used as its latency.
    Level {
        /// Share of records acknowledged within a second.
        Availability = "availability", Share;
        /// Median acknowledgement latency.
        LatencyP50 = "latency_p50", Span;
        /// 95th percentile.
        LatencyP95 = "latency_p95", Span;
        /// 99th percentile.
        LatencyP99 = "latency_p99", Span;
    }
);

words!(
    /// A figure of the verdict, over all clusters of a run. `docs/reference/verdicts.md` defines each.
    Figure {
        /// The longest time for which a producer could not write to a partition.
        WriteOutage = "write_outage", Span;
        /// The longest time for which a consumer or mirror could not read or commit.
        ReadOutage = "read_outage", Span;
        /// The longest time from acknowledgement to delivery.
        ConsumerDelay = "consumer_delay", Span;
        /// The longest period in which most of a producer's writes were slow.
        SlowWrites = "slow_writes", Span;
        /// The longest total time for which a producer was blocked in `send()`.
        BlockedSends = "blocked_sends", Span;
        /// Share of records acknowledged within 1 s.
        Availability = "availability", Share;
        /// Acknowledged records that were lost.
        LostRecords = "lost_records", Count;
        /// Records that readers moved past without receiving them.
        SkippedRecords = "skipped_records", Count;
        /// The most acknowledged records that a reader had not received at the end.
        UnreadRecords = "unread_records", Count;
        /// Records that readers received again.
        RereadRecords = "reread_records", Count;
        /// Extra copies of records in the final logs.
        Duplicates = "duplicates", Count;
        /// Sends that ended with an error.
        FailedSends = "failed_sends", Count;
        /// Rebalances that were abandoned.
        FailedRebalances = "failed_rebalances", Count;
        /// Time with several active controllers.
        SplitBrain = "split_brain", Span;
        /// Time without an active controller.
        NoController = "no_controller", Span;
        /// The longest period in which no metadata could be committed.
        MetadataStall = "metadata_stall", Span;
        /// The longest stall of a last stable offset.
        LsoStall = "lso_stall", Span;
        /// Transactions that were aborted against the application's intent.
        AbortedTransactions = "aborted_transactions", Count;
        /// Transactions whose outcome the application did not learn.
        UnknownTransactions = "unknown_transactions", Count;
        /// Fatal errors of transactional producers.
        FatalErrors = "fatal_errors", Count;
        /// Acknowledged records that survive at only one end of a mirror.
        LostCopies = "lost_copies", Count;
        /// Crash loops of supervised nodes.
        CrashLoops = "crash_loop", Count;
        /// Shutdowns that outlasted their grace period.
        CutShutdowns = "shutdown_cut_short", Count;
        /// Acknowledged records that no surviving cluster has.
        LostEverywhere = "lost_everywhere", Count;
        /// The write outage without the time in which a producer was itself cut off.
        WriteOutageOutside = "write_outage_outside", Span;
    }
);
