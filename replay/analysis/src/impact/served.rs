//! The results about the real applications of a session. [`Impact`](crate::impact::Impact) is a released type, so they
//! have a type of their own.

use faultline_types::id::{ClusterId, Group, ProcessId};
use faultline_types::time::{Instant, Span};
use serde::{Serialize, Serializer};

use crate::impact::state::State;
use crate::impact::{Cause, CauseId, Recorder, Symptom};

/// The findings and the final lags of a session. It is empty for a run without real clients.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Review {
    /// The findings, the most severe first.
    pub findings: Vec<Finding>,
    /// The lag of each group that read records.
    pub lags: Vec<GroupLag>,
}

impl Review {
    /// Returns the results of the session that `recorder` has observed to its end.
    pub fn of(recorder: &Recorder) -> Self {
        recorder.review()
    }
}

/// The kind of a [`Finding`], the most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FindingKind {
    /// A starting client tried to connect in vain, and no later request shows what it waited for.
    UnmeasuredClient,
    /// The host of a client lost power, and no other client took over its work.
    ClientDown,
    /// A steady producer stopped during a fault, and did not resume once it could.
    SilentProducer,
    /// A consumer stopped fetching or committing although nothing blocked it.
    StoppedConsumer,
    /// A consumer was still blocked, or its requests still failed, at the end of the session.
    StalledConsumer,
    /// A producer resumed after an outage with only the newest of the records that its rate implies.
    ExpiredRecords,
    /// A group without committed offsets began at the end of a log.
    SkippedStart,
    /// A group fetched records and never committed an offset.
    NoCommits,
    /// A starting client waited for one broker although it could reach others.
    SingleBootstrap,
    /// A starting client reached no broker for a while. That time counts as a stall.
    FailedConnections,
    /// A producer sent records again that were already in the log.
    Duplicates,
    /// A client exited with writes in flight, and another instance continued.
    InterruptedWrites,
}

impl FindingKind {
    /// Returns the `kind` in JSON, which is also the id of the finding's effect.
    pub const fn word(self) -> &'static str {
        match self {
            Self::UnmeasuredClient => "unmeasured-client",
            Self::FailedConnections => "failed-connections",
            Self::ClientDown => "client-down",
            Self::SilentProducer => "silent-producer",
            Self::StoppedConsumer => "stopped-consumer",
            Self::StalledConsumer => "stalled-consumer",
            Self::ExpiredRecords => "expired-records",
            Self::SkippedStart => "skipped-start",
            Self::NoCommits => "no-commits",
            Self::SingleBootstrap => "single-bootstrap",
            Self::Duplicates => "duplicates",
            Self::InterruptedWrites => "interrupted-writes",
        }
    }

    const fn cause(self) -> (CauseId, Symptom) {
        match self {
            Self::ClientDown => (CauseId::ClientDown, Symptom::WriteOutage),
            Self::SilentProducer => (CauseId::ApplicationStopped, Symptom::WriteOutage),
            Self::StoppedConsumer => (CauseId::ApplicationStopped, Symptom::ConsumerDelay),
            Self::StalledConsumer => (CauseId::Stuck, Symptom::ConsumerDelay),
            Self::ExpiredRecords => (CauseId::DeliveryTimeout, Symptom::FailedSends),
            Self::SkippedStart => (CauseId::OffsetReset, Symptom::SkippedRecords),
            Self::NoCommits => (CauseId::ApplicationMistake, Symptom::Duplicates),
            Self::UnmeasuredClient | Self::SingleBootstrap | Self::FailedConnections => {
                (CauseId::NoMetadata, Symptom::WriteOutage)
            }
            Self::Duplicates => (CauseId::NoIdempotence, Symptom::Duplicates),
            Self::InterruptedWrites => (CauseId::ClientDown, Symptom::FailedSends),
        }
    }
}

impl Serialize for FindingKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

/// A behaviour of an application that its requests show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// Its kind.
    pub kind: FindingKind,
    /// Whether it makes the verdict DEGRADED. Otherwise a correct application may behave in the same way.
    pub degrades: bool,
    /// The clients, each as `client.id@site`.
    pub clients: Vec<String>,
    /// Their group, if the finding is about one.
    pub group: Option<Group>,
    /// Number of records that it affected, if that is known. It is an estimate for [`FindingKind::ExpiredRecords`].
    pub records: Option<u64>,
    /// The effect, as a clause without a final full stop.
    pub text: String,
    /// The evidence, its time and the remedy.
    pub cause: Cause,
}

impl Finding {
    /// Creates a finding that degrades the verdict.
    pub(super) fn new(kind: FindingKind, at: Instant, text: String, evidence: String, fix: &str) -> Self {
        let (id, explains) = kind.cause();
        let cause = Cause::new(id, explains, at, evidence).with_fix(fix);
        Self { kind, degrades: true, clients: Vec::new(), group: None, records: None, text, cause }
    }

    /// Creates the finding about a client whose host has had no power since `at`.
    pub(super) fn of_lost_host(client: ProcessId, at: Instant, text: String, state: &State) -> Self {
        let evidence = format!("The host of {} lost power, and no other client took over.", state.name(client));
        let evidence = state.faults.blame(evidence, state.faults.stopper(client)).text();
        let fix = "Run instances in several sites. To test a single instance, choose a surviving site with --site.";
        Self::new(FindingKind::ClientDown, at, text, evidence, fix)
    }

    pub(super) fn about(self, clients: impl IntoIterator<Item = ProcessId>, state: &State) -> Self {
        Self { clients: clients.into_iter().map(|it| state.name(it).to_owned()).collect(), ..self }
    }
}

/// The lag of a group at the end of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GroupLag {
    /// Its cluster.
    pub cluster: ClusterId,
    /// The group.
    pub group: Group,
    /// Records beyond its committed offsets, or beyond its fetches if it never committed. Markers and
    /// aborted records do not count.
    pub records: u64,
    /// Time since it last advanced in any partition.
    #[serde(rename = "idle_ns")]
    pub idle: Span,
}
