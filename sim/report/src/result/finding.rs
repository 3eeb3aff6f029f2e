//! The statements that a verdict consists of, and the table of their kinds.

use faultline_analysis::impact::Symptom;
use faultline_types::time::Span;

use super::answer::Status::{CannotJudge, Degraded, Fail, Pass};
use super::answer::{MAX_PASSING_OUTAGE, MAX_PASSING_READ_OUTAGE, Status};

/// One statement about a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Its row in the table.
    pub kind: Kind,
    /// The status that it would give the run by itself.
    pub status: Status,
    /// A clause without a final full stop.
    pub text: String,
}

impl Finding {
    /// Creates a finding with the status of its kind.
    pub fn new(kind: Kind, text: impl Into<String>) -> Self {
        Self { kind, status: kind.row().status, text: text.into() }
    }

    /// Creates a finding that passes if its `length` is within the limit of its kind.
    pub(crate) fn lasting(kind: Kind, length: Span, text: String) -> Self {
        let limit = kind.row().limit.expect("only a kind with a limit has a length");
        Self::new(kind, text).harmless_if(length <= limit)
    }

    /// Returns whether `--deny` applies to it: it is no stall within the limit of its kind.
    pub fn is_deniable(&self) -> bool {
        self.status != Pass || self.kind.limit().is_none()
    }

    /// Returns whether it is a check that fails the run.
    pub fn fails_check(&self) -> bool {
        self.status == Fail && self.kind.is_check()
    }

    /// Makes the finding pass if the run shows that it did no harm.
    #[must_use]
    pub(crate) fn harmless_if(self, is_harmless: bool) -> Self {
        if is_harmless { Self { status: Pass, ..self } } else { self }
    }
}

struct Row {
    id: &'static str,
    text: &'static str,
    /// The status of a finding that is neither harmless nor within the limit.
    status: Status,
    limit: Option<Span>,
    symptom: Option<Symptom>,
}

const WRITES: Option<Span> = Some(MAX_PASSING_OUTAGE);
const READS: Option<Span> = Some(MAX_PASSING_READ_OUTAGE);
const ANY: Option<Span> = None;

macro_rules! kinds {
    ($($(#[doc = $doc:literal])+ $kind:ident = $id:literal, $status:ident, $limit:ident $(, $symptom:ident)?;)*
     @newer $($(#[doc = $new_doc:literal])+ $new:ident = $new_id:literal, $new_status:ident, $new_symptom:ident;)*) => {
        $($(#[doc = $new_doc])+ pub const $new: Kind = Kind::Other($new_id);)*

        /// The kind of a finding.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Kind {
            $($(#[doc = $doc])+ $kind,)*
            /// A kind that is newer than this released enum, or one that a user of the library has added to an `Answer`.
            Other(&'static str),
        }

        impl Kind {
            /// All kinds that Faultline reports.
            pub const ALL: &[Self] = &[$(Self::$kind,)* $($new),*];

            fn row(self) -> Row {
                match self {
                    $(Self::$kind => {
                        let symptom = None$(.or(Some(Symptom::$symptom)))?;
                        Row { id: $id, text: concat!($($doc),+), status: $status, limit: $limit, symptom }
                    })*
                    $($new => {
                        let symptom = Some(Symptom::$new_symptom);
                        Row { id: $new_id, text: concat!($($new_doc),+), status: $new_status, limit: ANY, symptom }
                    })*
                    Self::Other(id) => Row { id, text: "", status: Pass, limit: ANY, symptom: None },
                }
            }
        }
    };
}

// Each row has the id in JSON, the status, the length up to which a finding still passes, and the symptom whose causes
// explain it. Failed sends and transactions have no symptom: they follow from a stall, whose chain leads to the fault.
kinds! {
    // Checks.
    /// An invariant was violated.
    Invariant = "invariant", Fail, ANY;
    /// An expectation of the scenario was not met. One with the severity `warning` passes.
    Expectation = "expectation", Fail, ANY;
    /// A gate was missed.
    Limit = "limit", Fail, ANY;

    // Premises.
    /// The observations of real hosts end early.
    IncompleteHistory = "incomplete-history", Fail, ANY;
    /// No fault hit anything. If only some missed, they are listed and the run can pass.
    UntestedFaults = "untested-faults", CannotJudge, ANY;
    /// An imported cluster cannot create or write `__consumer_offsets` or `__transaction_state`.
    UnusableInternalTopic = "unusable-internal-topic", CannotJudge, ANY;
    /// A run on real hosts did not show the number of active controllers. A gate on it fails.
    UnobservedControllers = "unobserved-controllers", CannotJudge, ANY;
    /// A run on real hosts did not show the replicas' logs. A gate on lost records fails.
    UnobservedLogs = "unobserved-logs", CannotJudge, ANY;
    /// A run on real hosts or on whole Kafka did not show the subject of an expectation or of its recorded failure.
    Unobservable = "unobservable", CannotJudge, ANY;
    /// A session of `sim serve` ended before all its faults had begun.
    MissedFaults = "missed-faults", CannotJudge, ANY;
    /// No client connected to a session of `sim serve`.
    NoClients = "no-clients", CannotJudge, ANY;
    /// A session of `sim serve` rejected connections.
    RejectedConnections = "rejected-connections", Degraded, ANY;
    /// The run stopped at a violation, so its metrics end there.
    Stopped = "stopped", Pass, ANY;

    // Lasting harm.
    /// An acknowledged record was lost.
    LostRecords = "lost-records", Fail, ANY, LostRecords;
    /// A consumer moved past a record without reading it.
    SkippedRecords = "skipped-records", Fail, ANY, SkippedRecords;
    /// Committed metadata was lost, in a way that the configuration allows.
    LostMetadata = "lost-metadata", Fail, ANY;
    /// A group lost committed offsets, in a way that the configuration allows.
    LostOffsets = "lost-offsets", Fail, ANY;
    /// A transaction lost its guarantees, in a way that the configuration allows.
    BrokenTransactions = "broken-transactions", Fail, ANY;
    /// The cluster did not recover.
    NotRecovered = "not-recovered", Fail, ANY, NoRecovery;

    // Writes.
    /// A producer could not write to a partition.
    WriteOutage = "write-outage", Degraded, WRITES, WriteOutage;
    /// No producer was running.
    NoProducer = "no-producer", Degraded, WRITES, WriteOutage;
    /// A producer was blocked in `send()`.
    BlockedSends = "blocked-sends", Degraded, WRITES, WriteOutage;
    /// Most of a producer's writes, or of those to one partition, were slow for over 35 s.
    SlowWrites = "slow-writes", Degraded, ANY, WriteOutage;
    /// A send failed, even if its outcome is indeterminate.
    FailedSends = "failed-sends", Degraded, ANY;
    /// Records were written twice. Those of simulated producers pass.
    Duplicates = "duplicates", Degraded, ANY;
    /// Some writes were not acknowledged within 1 s.
    Availability = "availability", Pass, ANY;

    // Reads.
    /// An acknowledged record waited for a consumer.
    ConsumerDelay = "consumer-delay", Degraded, READS, ConsumerDelay;
    /// A group could not commit its offsets.
    CommitOutage = "commit-outage", Degraded, READS, ConsumerDelay;
    /// An acknowledged record waited for a mirror.
    MirrorLag = "mirror-lag", Degraded, READS, ConsumerDelay;
    /// A mirror was overdue with a group's translated offsets.
    StuckCheckpoints = "stuck-checkpoints", Degraded, READS, ConsumerDelay;
    /// A reader did not catch up under load.
    SlowReads = "slow-reads", Degraded, ANY, ConsumerDelay;
    /// A reader had not received all acknowledged records at the end.
    UnreadRecords = "unread-records", Degraded, ANY, ConsumerDelay;
    /// A group of real consumers ended with a lag.
    FinalLag = "final-lag", Pass, ANY;

    // Transactions.
    /// One transaction held a partition's last stable offset (LSO) for at least 1 s longer than its producer's commit
    /// interval. `read_committed` consumers see nothing beyond it.
    LsoStall = "lso-stall", Degraded, WRITES, LsoStall;
    /// An application waited to end a transaction or to initialise its producer. It sends nothing meanwhile, so the
    /// wait counts as write outage.
    BlockedTransactions = "blocked-transactions", Degraded, WRITES, WriteOutage;
    /// A commit was sent and then failed, so the application cannot know the outcome. The cause states the true one.
    UnknownTransactions = "unknown-transactions", Degraded, ANY;
    /// Transactions were aborted by a timeout, by fencing or after an error.
    AbortedTransactions = "aborted-transactions", Degraded, ANY;
    /// A producer became unusable, and the application created a new one. The cause names the call, the Java exception
    /// and the protocol version.
    FatalProducerError = "fatal-producer-error", Degraded, ANY;
    /// The application stopped after a fatal error (`on_fatal`).
    ApplicationStopped = "application-stopped", Degraded, ANY;

    // Coordination.
    /// Two controllers were active. Any length counts unless the stale one is known to have been fenced.
    SplitBrain = "split-brain", Degraded, WRITES, SplitBrain;
    /// No metadata could be committed.
    MetadataStall = "metadata-stall", Pass, ANY, MetadataStall;
    /// An application could not write to ZooKeeper.
    ZooKeeperOutage = "zookeeper-outage", Pass, ANY, MetadataStall;
    /// No controller was active.
    NoController = "no-controller", Pass, ANY;
    /// A group's rebalance was abandoned.
    FailedRebalances = "failed-rebalances", Pass, ANY;
    /// A client was down or paused.
    ClientDowntime = "client-downtime", Pass, ANY;

    // An operator's steps.
    /// An operator's step failed or timed out, even with `continue_on_error`.
    FailedStep = "failed-step", Degraded, ANY, FailedStep;
    /// Steps were skipped, because an earlier one did not succeed.
    SkippedSteps = "skipped-steps", Degraded, ANY;
    /// Steps left a partition offline or under-replicated.
    ImpairedPartitions = "impaired-partitions", Degraded, ANY, UnsettledPartitions;
    /// Steps left a reassignment in progress.
    OpenReassignments = "open-reassignments", Degraded, ANY, UnsettledPartitions;

    // Real applications. Each of these findings comes with its own cause.
    /// The host of a real client lost power, and no other client took over.
    ClientDown = "client-down", Degraded, ANY;
    /// A real producer stopped writing, and did not resume.
    SilentProducer = "silent-producer", Fail, ANY;
    /// A real consumer stopped reading, and did not resume.
    StoppedConsumer = "stopped-consumer", Fail, ANY;
    /// A real consumer was still blocked at the end, or its requests failed.
    StalledConsumer = "stalled-consumer", Fail, ANY;
    /// A real producer seems to have given up records during an outage.
    ExpiredRecords = "expired-records", Degraded, ANY;
    /// A real consumer began to read after the first records.
    SkippedStart = "skipped-start", Degraded, ANY;
    /// A group of real consumers committed no offset.
    NoCommits = "no-commits", Degraded, ANY;
    /// A real client depended on one bootstrap server.
    SingleBootstrap = "single-bootstrap", Degraded, ANY;
    /// A starting real client reached no broker for a while. That time counts as an outage.
    FailedConnections = "failed-connections", Pass, ANY;
    /// A starting real client tried to connect in vain, and no later request shows what it waited for.
    UnmeasuredClient = "unmeasured-client", CannotJudge, ANY;
    /// A real client exited with records in flight, and another instance continued.
    InterruptedWrites = "interrupted-writes", Degraded, ANY;

    // Guests.
    /// One metric of the guests had an outage. Any failed operation counts.
    GuestOperations = "guest-operations", Degraded, WRITES;
    /// A guest that is not a client returned an error, or a client was not running at the end and had not returned.
    GuestExits = "guest-exits", Degraded, ANY;
    /// The guests ran without an error.
    GuestsRan = "guests-ran", Pass, ANY;

    // What did not go wrong.
    /// No record was sent.
    NoRecords = "no-records", Pass, ANY;
    /// No write stalled for 1 s or more.
    NoOutage = "no-outage", Pass, ANY;
    /// No acknowledged record was lost.
    NoLoss = "no-loss", Pass, ANY;
    /// No mirror fell 1 s or more behind.
    NoMirrorLag = "no-mirror-lag", Pass, ANY;
    /// No transaction failed.
    TransactionsCommitted = "transactions-committed", Pass, ANY;
    /// All steps succeeded.
    StepsDone = "steps-done", Pass, ANY;
    /// The cluster recovered.
    Recovered = "recovered", Pass, ANY;

    // `Kind` is released and cannot grow, so newer warnings are constants.
    @newer
    /// A write outage had not ended when the run did, so it meets no limit.
    ENDLESS_WRITE_OUTAGE = "endless-write-outage", Degraded, WriteOutage;
    /// A read outage had not ended when the run did, so it meets no limit.
    ENDLESS_READ_OUTAGE = "endless-read-outage", Degraded, ConsumerDelay;
    /// A wrong clock made retention delete records before their time.
    EARLY_DELETION = "early-deletion", Fail, LostRecords;
    /// A cluster lost acknowledged records that the other end of a mirror still has.
    LOST_COPIES = "lost-copies", Degraded, LostRecords;
    /// Despite a mirror, no surviving cluster has some acknowledged records.
    LOST_EVERYWHERE = "lost-everywhere", Degraded, LostRecords;
    /// A planned stop or restart took a partition offline or below min ISR.
    UNSAFE_STOP = "unsafe-stop", Fail, WriteOutage;
    /// A node failed to start three times in a row, or reached its supervisor's start limit.
    CRASH_LOOP = "crash-loop", Degraded, NoRecovery;
    /// A broker got SIGKILL because its shutdown outlasted the grace period.
    SHUTDOWN_CUT_SHORT = "shutdown-cut-short", Degraded, FailedStep;
    /// A replica will never catch up, because new writes take all of a throttle, a link, a fetcher or a disk.
    NEVER_CATCHES_UP = "never-catches-up", Degraded, NoRecovery;
    /// A replica needs longer to catch up than a run waits for it. Everything else recovered.
    SLOW_CATCH_UP = "slow-catch-up", Degraded, NoRecovery;
}

impl Kind {
    /// Returns the stable id in JSON, such as `lost-records`.
    pub fn id(self) -> &'static str {
        self.row().id
    }

    /// Returns the kind with an id.
    pub fn named(id: &'static str) -> Self {
        Self::ALL.iter().copied().find(|kind| kind.id() == id).unwrap_or(Self::Other(id))
    }

    /// Returns whether such a finding is the result of a check, as opposed to an effect that was measured.
    pub fn is_check(self) -> bool {
        matches!(self, Self::Invariant | Self::Expectation | Self::Limit | Self::IncompleteHistory)
    }

    /// Returns the sentences that describe it.
    pub fn description(self) -> &'static str {
        self.row().text.trim_start()
    }

    /// Returns the length up to which such a finding still passes, if it has a length.
    pub fn limit(self) -> Option<Span> {
        self.row().limit
    }

    /// Returns the symptom whose causes explain such a finding.
    pub fn symptom(self) -> Option<Symptom> {
        self.row().symptom
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use faultline_scenario::expect::DecisiveFindings;

    use super::*;

    #[test]
    fn a_finding_with_a_length_passes_up_to_its_limit() {
        for (kind, limit) in Kind::ALL.iter().filter_map(|kind| Some((*kind, kind.limit()?))) {
            let status = |length| Finding::lasting(kind, length, String::new()).status;
            assert_eq!([status(limit), status(limit + Span::from_ns(1))], [Pass, Degraded], "{kind:?}");
        }
    }

    #[test]
    fn every_effect_that_decides_the_exit_status_can_be_accepted() {
        let decides = |kind: &&Kind| !kind.is_check() && kind.row().status > Degraded;
        let ids = BTreeSet::from_iter(Kind::ALL.iter().filter(decides).map(|kind| kind.id()));
        assert_eq!(ids, BTreeSet::from(DecisiveFindings::IDS));
    }

    #[test]
    fn an_id_names_exactly_one_kind() {
        for &kind in Kind::ALL {
            assert_eq!(Kind::named(kind.id()), kind);
        }
        assert_eq!(Kind::named("my-own").id(), "my-own");
    }
}
