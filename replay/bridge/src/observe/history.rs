//! The history of a run on real hosts: a JSON Lines file that observers write and the checker reads.
//!
//! The first line is the [`Header`]; every other line is an [`Entry`]. Entries may be in any order, so the files of
//! several observers can be concatenated. `docs/reference/histories.md` describes the format for authors of observers.

use std::collections::BTreeMap;

use faultline_invariants::Visibility;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{SessionId, Zxid};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::observation::{StepOutcome, ZkClientState, ZkRole};
use faultline_types::time::{Instant, Span};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::format1;
use super::names::{Partition, ProtocolError};
use super::state::{LogBatch, MetadataRecord, PartitionState};
use super::stored_header::StoredHeader;

/// Version of the format that is written. Older ones are read too.
pub const FORMAT: u32 = 4;
/// Maximum length of a run. Later entries are rejected.
const MAX_RUN_LENGTH: Span = Span::from_secs(24 * 3_600);

/// Metadata of the whole run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredHeader", into = "StoredHeader")]
pub struct Header {
    /// [`FORMAT`].
    pub history: u32,
    /// The text of the scenario file: hosts, settings, clients and faults.
    pub scenario: String,
    /// The seed of the fault schedule.
    pub seed: u64,
    /// The software versions.
    pub releases: Releases,
    /// The address of each host, by the scenario's name for it.
    pub hosts: BTreeMap<String, String>,
    /// The time base of the entries.
    pub clock: Clock,
    /// The kinds of observation that the observers provide.
    pub sees: Vec<Sees>,
}

/// Software versions, as the processes report them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Releases {
    /// The brokers' version.
    pub kafka: String,
    /// The ZooKeeper servers' version.
    pub zookeeper: String,
}

/// The time base of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Clock {
    /// Start of the observation, in microseconds since the Unix epoch. No entry is older.
    pub began_us: u64,
    /// Maximum skew between two observers' clocks, in microseconds.
    pub apart_us: u64,
}

/// A kind of observation that the observers provide; see [`Visibility`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sees {
    /// Every send, acknowledgement and read of the scenario's clients.
    Clients,
    /// Sampled znodes, possibly not every version.
    Znodes,
    /// The role of each ZooKeeper server.
    Roles,
    /// Each broker's controller gauge, the metadata that it serves, and its broker epoch.
    Brokers,
    /// Starts, exits and pauses of servers.
    Processes,
    /// Each broker's responses to Metadata requests.
    Metadata,
    /// Every committed record of the KRaft metadata log, and the role of each controller.
    MetadataLog,
    /// The log of each replica, after the final read.
    Logs,
    /// Assignments and commits of group members.
    Members,
}

/// One observed event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Time of the event, in microseconds since the Unix epoch.
    pub at_us: u64,
    /// The process's name in the scenario, such as `broker1`, `zk3` or `producer-london-1`. Phases and faults use
    /// `run`.
    pub of: String,
    /// The event.
    pub saw: Saw,
}

/// The name used for entries that belong to no process.
pub const RUN: &str = "run";

/// An externally observable event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Saw {
    /// A phase of the run begins.
    Phase(Phase),
    /// A fault begins.
    FaultBegins {
        /// Its number in the schedule.
        fault: u32,
        /// Its kind, such as `cut`.
        kind: String,
        /// A full description.
        text: String,
    },
    /// A fault is over.
    FaultEnds {
        /// Its number in the schedule.
        fault: u32,
    },
    /// The process was started.
    Started,
    /// It was killed.
    Killed,
    /// It exited on its own.
    Exited {
        /// The reason.
        why: String,
    },
    /// It was paused by a signal.
    Paused,
    /// It was resumed.
    Resumed,
    /// An application passed a record to a producer.
    Sent {
        /// The partition.
        partition: Partition,
        /// The record's number, unique within the partition.
        record: u64,
    },
    /// The record was acknowledged.
    Acknowledged {
        /// The partition.
        partition: Partition,
        /// Its number.
        record: u64,
        /// Its offset, if the response included one.
        offset: Option<u64>,
        /// Time since the send, in microseconds.
        took_us: u64,
    },
    /// The send failed or timed out.
    Failed {
        /// The partition.
        partition: Partition,
        /// Its number.
        record: u64,
        /// The protocol's name of the error, such as `REQUEST_TIMED_OUT`.
        error: ProtocolError,
        /// Whether the record definitely was not written and never will be.
        certainly: bool,
    },
    /// A consumer was assigned partitions.
    Assigned {
        /// Its whole assignment.
        partitions: Vec<Partition>,
    },
    /// A consumer begins to read a partition.
    Begins {
        /// The partition.
        partition: Partition,
        /// The start offset.
        offset: u64,
    },
    /// A consumer received consecutive records.
    Read {
        /// The partition.
        partition: Partition,
        /// Offset of the first.
        offset: u64,
        /// Their numbers.
        records: Vec<u64>,
    },
    /// A consumer received a partition's end offset.
    End {
        /// The partition.
        partition: Partition,
        /// The offset after its last record that can be read.
        offset: u64,
    },
    /// An observer read a znode, or found it deleted.
    Znode {
        /// Its path.
        path: String,
        /// The transaction that created it.
        created: Zxid,
        /// The transaction that last modified it; for a deleted znode, the last one known.
        zxid: Zxid,
        /// Its data version.
        version: i32,
        /// Its data; `None` if it was deleted.
        data: Option<String>,
        /// The session that owns it; 0 if none does.
        owner: SessionId,
    },
    /// The state of a client's session with ZooKeeper changed.
    Session {
        /// The new state.
        state: ZkClientState,
        /// The session.
        session: SessionId,
    },
    /// A ZooKeeper server's role or epoch changed.
    Role {
        /// The role.
        role: ZkRole,
        /// The zxid in the server's response. A follower's zxid may be from an earlier epoch than the one that it
        /// serves in.
        zxid: Zxid,
    },
    /// A broker's `ActiveControllerCount` gauge.
    Controller {
        /// Whether it is 1.
        active: bool,
    },
    /// A broker reported its broker epoch.
    Registered {
        /// The epoch.
        epoch: i64,
    },
    /// The metadata that a broker serves for a partition changed.
    Tells {
        /// The partition.
        partition: Partition,
        /// Its leader, if it has one.
        leader: Option<i32>,
        /// The leader's epoch.
        leader_epoch: i32,
        /// The ISR.
        isr: Vec<i32>,
    },
    /// A ZooKeeper server or a controller does not respond to its observer. It counts as unreachable until its next
    /// [`Saw::Role`] or [`Saw::Quorum`].
    Unreachable,
    /// A broker's response to a Metadata request changed.
    Serves {
        /// The live brokers.
        brokers: Vec<i32>,
        /// The controller, in ZooKeeper mode.
        controller: Option<i32>,
        /// The partitions that changed.
        partitions: Vec<PartitionState>,
    },
    /// A broker's response to DescribeQuorum changed. Recorded only if the controllers cannot be reached.
    DescribesQuorum {
        /// The leader of the metadata quorum.
        leader: i32,
        /// Its epoch.
        epoch: i32,
        /// The high watermark of the metadata log.
        high_watermark: u64,
    },
    /// A controller's view of the metadata quorum changed.
    Quorum {
        /// Its epoch.
        epoch: i32,
        /// The leader that it knows.
        leader: Option<i32>,
        /// Its log end offset, if it serves as the leader.
        leads_to: Option<u64>,
    },
    /// A leading controller served a committed batch of the metadata log.
    Metadata {
        /// Offset of the first record.
        offset: u64,
        /// Number of records, including those that are not listed.
        count: u32,
        /// The epoch in which the batch was appended.
        epoch: i32,
        /// The batch's checksum.
        crc: u32,
        /// The controller's high watermark.
        high_watermark: u64,
        /// The records that concern brokers and the scenario's topics.
        records: Vec<MetadataRecord>,
    },
    /// A broker served its whole replica, up to its high watermark.
    Log {
        /// The partition.
        partition: Partition,
        /// The leader epoch, if this broker leads the partition.
        leads_in: Option<i32>,
        /// The batches, from offset 0 on.
        batches: Vec<LogBatch>,
    },
    /// Records are readable in a mirror's remote topic. The entry belongs to the mirror's first worker.
    Mirrored {
        /// The remote partition.
        partition: Partition,
        /// Offset of the first.
        offset: u64,
        /// Their numbers.
        records: Vec<u64>,
    },
    /// A producer's `send()` began to block.
    Blocked {
        /// Whether it waits for buffer memory rather than for metadata.
        for_memory: bool,
    },
    /// That `send()` returned.
    Unblocked {
        /// Whether `max.block.ms` ended it.
        timed_out: bool,
    },
    /// A consumer's position was reset.
    Reset {
        /// The partition.
        partition: Partition,
        /// The old position.
        from: u64,
        /// The new position.
        to: u64,
    },
    /// A group member completed a rebalance.
    Joined {
        /// Its member id, as a number.
        member: u64,
        /// The generation, or the member epoch.
        generation: i32,
        /// Its whole assignment.
        partitions: Vec<Partition>,
    },
    /// A group member gave partitions up.
    Revoked {
        /// Its generation.
        generation: i32,
        /// The partitions.
        partitions: Vec<Partition>,
        /// Whether it was no longer a member, and so could not commit.
        lost: bool,
    },
    /// A group member received the group's committed offsets.
    Resumes {
        /// Its generation.
        generation: i32,
        /// The offsets; null for a partition without one.
        offsets: Vec<(Partition, Option<u64>)>,
    },
    /// A group member's commit was acknowledged.
    Committed {
        /// Its generation.
        generation: i32,
        /// The offsets.
        offsets: Vec<(Partition, u64)>,
    },
    /// A group member stopped with a fatal error.
    Fatal {
        /// The coordinator's error, if it sent one.
        error: Option<ProtocolError>,
    },
    /// An operator's step sent a request that changes the cluster.
    Requested(AdminRequest),
    /// An operator's step ended.
    StepEnds {
        /// Its number in the schedule.
        fault: u32,
        /// The outcome.
        outcome: StepOutcome,
        /// A description of the outcome.
        detail: String,
    },
}

/// The phases of a run, as in a simulated one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// The warm-up is over and faults may start.
    Faults,
    /// The recovery phase: all faults have ended.
    Quiet,
    /// The final read: producers have stopped, and consumers read to the end.
    LastRead,
    /// The run is complete.
    End,
}

/// A parsed history.
#[derive(Clone, Debug)]
pub struct History {
    /// Metadata of the whole run.
    pub header: Header,
    /// The scenario from the header.
    pub scenario: Scenario,
    /// Its processes.
    pub deployment: Deployment,
    /// The entries, in time order.
    pub entries: Vec<Entry>,
}

/// An error in a history file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{file}:{line}: {}{what}", if field.is_empty() { String::new() } else { format!("`{field}`: ") })]
pub struct HistoryError {
    /// The file name as given.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The field, such as `saw.sent.record`; empty if the error concerns the whole line.
    pub field: String,
    /// The problem, and what would be valid.
    pub what: String,
}

impl Header {
    /// Returns the kinds of observation that invariants can rely on.
    pub fn visibility(&self) -> Visibility {
        visibility(&self.sees)
    }

    /// Former name of [`Self::visibility`].
    #[doc(hidden)]
    pub fn sight(&self) -> Visibility {
        self.visibility()
    }
}

impl Clock {
    /// Converts a wall-clock time to the checker's time base.
    pub fn instant(&self, at_us: u64) -> Instant {
        Instant::ZERO + Span::from_us(at_us.saturating_sub(self.began_us).min(MAX_RUN_LENGTH.as_ns() / 1_000))
    }
}

/// Returns what these kinds of observation let the invariants see.
pub fn visibility(sees: &[Sees]) -> Visibility {
    sees.iter().map(|sees| sees.visibility()).collect()
}

impl Sees {
    fn visibility(self) -> Visibility {
        match self {
            Self::Clients => Visibility::CLIENTS,
            Self::Znodes => Visibility::ZNODES,
            Self::Roles => Visibility::ROLES,
            Self::Brokers => Visibility::BROKERS,
            Self::Processes => Visibility::PROCESSES,
            Self::Metadata => Visibility::SERVED,
            Self::MetadataLog => Visibility::METADATA_LOG,
            Self::Logs => Visibility::FINAL_LOGS,
            Self::Members => Visibility::MEMBERS,
        }
    }
}

impl History {
    /// Reads a history. `file` is for messages only. The history may be [cut short](Self::cut_short), even within its
    /// last line.
    ///
    /// # Errors
    /// The first thing that is wrong with it.
    pub fn read(file: &str, text: &str) -> Result<Self, HistoryError> {
        let wrong = |line: usize, field: &str, what: String| HistoryError {
            file: file.to_owned(),
            line,
            field: field.to_owned(),
            what,
        };
        let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()).peekable();
        let (number, first) =
            lines.next().ok_or_else(|| wrong(1, "", "expected a history, found nothing".to_owned()))?;
        let header: Header = parse(first).map_err(|error| wrong(number, &error.field, error.what))?;
        if !(1..=FORMAT).contains(&header.history) {
            let what = format!("format {}, but this build reads formats 1 to {FORMAT}", header.history);
            return Err(wrong(number, "history", what));
        }
        let scenario = Scenario::parse("the scenario", &header.scenario).map_err(|errors| {
            let errors: Vec<_> = errors.iter().map(ToString::to_string).collect();
            wrong(number, "scenario", errors.join("; "))
        })?;
        let deployment = scenario.deployment();
        let mut entries: Vec<Entry> = Vec::new();
        while let Some((number, line)) = lines.next() {
            let has_ended = || entries.iter().any(|entry| entry.saw == Saw::Phase(Phase::End));
            let entry: Entry = match parse(line) {
                Ok(entry) => entry,
                // A writer that was killed leaves half a line. Drop that line; the missing `end` marks the history as
                // incomplete.
                Err(error) if error.is_truncated && lines.peek().is_none() && !has_ended() => break,
                Err(error) => return Err(wrong(number, &error.field, error.what)),
            };
            check(&entry, &header.clock, &deployment).map_err(|(field, what)| wrong(number, field, what))?;
            entries.push(entry);
        }
        entries.sort_by_key(|entry| entry.at_us);
        let mut history = Self { header, scenario, deployment, entries };
        if history.header.history == 1 {
            format1::upgrade(&mut history);
        }
        Ok(history)
    }
}

/// Reason why a line cannot be read.
struct LineError {
    field: String,
    what: String,
    is_truncated: bool,
}

fn parse<T: DeserializeOwned>(line: &str) -> Result<T, LineError> {
    let wrong = |field: String, error: &serde_json::Error| {
        let is_truncated = error.is_eof();
        let what = if is_truncated { format!("the line is cut short: {error}") } else { error.to_string() };
        LineError { field, what, is_truncated }
    };
    let mut reader = serde_json::Deserializer::from_str(line);
    let value = serde_path_to_error::deserialize(&mut reader).map_err(|error| {
        let field = if error.path().iter().next().is_none() { String::new() } else { error.path().to_string() };
        wrong(field, error.inner())
    })?;
    reader.end().map_err(|error| wrong(String::new(), &error))?;
    Ok(value)
}

/// Validates what deserialisation cannot: the process name and the time.
fn check(entry: &Entry, clock: &Clock, deployment: &Deployment) -> Result<(), (&'static str, String)> {
    if entry.of != RUN && deployment.named(&entry.of).is_none() {
        let names = || deployment.processes.iter().map(|process| process.name.as_str()).chain([RUN]);
        let hint = faultline_scenario::nearest::hint(&entry.of, names());
        let hint = if hint.is_empty() { format!("; valid: {}", names().collect::<Vec<_>>().join(", ")) } else { hint };
        return Err(("of", format!("the scenario has no process `{}`{hint}", entry.of)));
    }
    let began = clock.began_us;
    if entry.at_us < began {
        return Err((
            "at_us",
            format!("{} is before the start of the history, {began} (`clock.began_us`)", entry.at_us),
        ));
    }
    if Span::from_us((entry.at_us - began).min(u64::MAX / 1_000)) > MAX_RUN_LENGTH {
        return Err((
            "at_us",
            format!("{} is more than {MAX_RUN_LENGTH} after the start of the history, {began}", entry.at_us),
        ));
    }
    Ok(())
}
