//! The history of a run on real hosts: a file of JSON lines that observers write and the verdict reads.
//!
//! The first line is the [`Header`], each other one an [`Entry`]. Entries may stand in any order, so that the files of several
//! observers can be written one behind the other. `docs/histories.md` describes the format for whoever writes an observer.

use std::collections::BTreeMap;

use faultline_invariants::Sight;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{SessionId, Zxid};
use faultline_types::observation::{ZkClientState, ZkRole};
use faultline_types::time::{Instant, Span};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::format1;
use super::words::{Partition, ProtocolError};

/// Version of the format that is written. Older ones are read too.
pub const FORMAT: u32 = 2;
/// Nothing that happens later than this after the beginning belongs to a run.
const LONGEST: Span = Span::from_secs(24 * 3_600);

/// What is said once of the whole run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Header {
    /// [`FORMAT`].
    pub history: u32,
    /// The text of the scenario file: the hosts, their settings, the clients, and what was done to them.
    pub scenario: String,
    /// What decided the schedule.
    pub seed: u64,
    /// What ran.
    pub releases: Releases,
    /// The address of each host, by the scenario's name for it.
    pub hosts: BTreeMap<String, String>,
    /// How times are to be taken.
    pub clock: Clock,
    /// What the observers could see.
    pub sees: Vec<Sees>,
}

/// Releases, as the processes tell them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Releases {
    /// Of the brokers.
    pub kafka: String,
    /// Of the ZooKeeper servers.
    pub zookeeper: String,
}

/// How times are to be taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Clock {
    /// When the observers began, in microseconds since the epoch. Nothing is older.
    pub began_us: u64,
    /// By how many microseconds the clocks of two observers may differ.
    pub apart_us: u64,
}

/// A family of observations that the observers cover; see [`Sight`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sees {
    /// Every record that the scenario's clients sent, read and were told of.
    Clients,
    /// Znodes as somebody reads them, perhaps not every version.
    Znodes,
    /// The role of each ZooKeeper server.
    Roles,
    /// Of each broker whether it is active controller, what it tells its clients, and under which epoch it is registered.
    Brokers,
    /// Starts, ends and pauses of servers.
    Processes,
}

/// Something that was seen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// When, in microseconds since the epoch.
    pub at_us: u64,
    /// Of whom: a process by its name in the scenario, such as `broker1`, `zk3` or `producer-london-1`. Phases and faults are told
    /// of `run`.
    pub of: String,
    /// What.
    pub saw: Saw,
}

/// The name that stands for nobody in particular.
pub const RUN: &str = "run";

/// What can be seen from outside.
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
        /// All of it in words.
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
    /// It ended by itself.
    Exited {
        /// How.
        why: String,
    },
    /// It was stopped by a signal and stands still.
    Paused,
    /// It goes on.
    Resumed,
    /// A producer was given a record.
    Sent {
        /// For which partition.
        partition: Partition,
        /// Its number, which no other record of the partition has.
        record: u64,
    },
    /// The record was acknowledged.
    Acknowledged {
        /// For which partition.
        partition: Partition,
        /// Its number.
        record: u64,
        /// Its offset, if the answer told it.
        offset: Option<u64>,
        /// Since it was given to the producer, microseconds.
        took_us: u64,
    },
    /// The producer gave the record up.
    Failed {
        /// For which partition.
        partition: Partition,
        /// Its number.
        record: u64,
        /// The protocol's name of the error, such as `REQUEST_TIMED_OUT`.
        error: ProtocolError,
        /// Whether it is certain that the record was not written, now or later.
        certainly: bool,
    },
    /// A consumer was told what to read.
    Assigned {
        /// All that it reads.
        partitions: Vec<Partition>,
    },
    /// A consumer begins to read a partition.
    Begins {
        /// Which.
        partition: Partition,
        /// At which offset.
        offset: u64,
    },
    /// A consumer got records that follow each other.
    Read {
        /// Of which partition.
        partition: Partition,
        /// Offset of the first.
        offset: u64,
        /// Their numbers.
        records: Vec<u64>,
    },
    /// A consumer was told where a partition ends.
    End {
        /// Which.
        partition: Partition,
        /// The offset after its last record that can be read.
        offset: u64,
    },
    /// Somebody read a znode, or found that it is gone.
    Znode {
        /// Its path.
        path: String,
        /// The transaction that created it.
        created: Zxid,
        /// The transaction that wrote it last; of one that is gone, the last that is known.
        zxid: Zxid,
        /// How often it has been written since it was created.
        version: i32,
        /// Its content; none if it is gone.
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
    /// A ZooKeeper server has another role, or has it in another epoch.
    Role {
        /// The role.
        role: ZkRole,
        /// The zxid of its answer. A follower's may be of an earlier epoch than the one that it serves in.
        zxid: Zxid,
    },
    /// The gauge ActiveControllerCount of a broker.
    Controller {
        /// Whether it is 1.
        active: bool,
    },
    /// A broker says under which epoch it is registered.
    Registered {
        /// The epoch.
        epoch: i64,
    },
    /// A broker tells its clients something else of a partition than before.
    Tells {
        /// Of which partition.
        partition: Partition,
        /// Its leader; none if there is none.
        leader: Option<i32>,
        /// The leader's epoch.
        leader_epoch: i32,
        /// The ISR.
        isr: Vec<i32>,
    },
    /// A ZooKeeper server does not answer its observer. Its next [`Saw::Role`] ends that.
    Unreachable,
}

/// The phases of a run, as a simulated one has them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// The start-up is over, and faults may come.
    Faults,
    /// All faults are over.
    Quiet,
    /// Producers have stopped, and consumers read what there is.
    LastRead,
    /// Enough was seen.
    End,
}

/// A history that was read.
#[derive(Clone, Debug)]
pub struct History {
    /// What is said of the whole run.
    pub header: Header,
    /// The scenario in it.
    pub scenario: Scenario,
    /// Its processes.
    pub deployment: Deployment,
    /// What was seen, in the order of time.
    pub entries: Vec<Entry>,
}

/// What is wrong with a history.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{file}:{line}: {}{what}", if field.is_empty() { String::new() } else { format!("`{field}`: ") })]
pub struct HistoryError {
    /// The file, as it was named.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The field, as `saw.sent.record`; empty if it is the line as a whole.
    pub field: String,
    /// What is wrong, and what would be valid.
    pub what: String,
}

impl Header {
    /// What laws may rely on.
    pub fn sight(&self) -> Sight {
        self.sees.iter().map(|sees| sees.sight()).collect()
    }
}

impl Clock {
    /// A wall clock's time as the laws count it.
    pub fn instant(&self, at_us: u64) -> Instant {
        Instant::ZERO + Span::from_us(at_us.saturating_sub(self.began_us).min(LONGEST.as_ns() / 1_000))
    }
}

impl Sees {
    fn sight(self) -> Sight {
        match self {
            Self::Clients => Sight::CLIENTS,
            Self::Znodes => Sight::ZNODES,
            Self::Roles => Sight::ROLES,
            Self::Brokers => Sight::BROKERS,
            Self::Processes => Sight::PROCESSES,
        }
    }
}

impl History {
    /// Reads a history. `file` is for messages only. The history may be [cut short](Self::cut_short), even within its last line.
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
                // A writer that was killed leaves half a line. The missing `end` marks the history as incomplete.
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

/// What the form of an entry does not say.
fn check(entry: &Entry, clock: &Clock, deployment: &Deployment) -> Result<(), (&'static str, String)> {
    if entry.of != RUN && deployment.named(&entry.of).is_none() {
        let names = || deployment.processes.iter().map(|process| process.name.as_str()).chain([RUN]);
        let hint = faultline_scenario::nearest::hint(&entry.of, names());
        let hint = if hint.is_empty() { format!("; valid: {}", names().collect::<Vec<_>>().join(", ")) } else { hint };
        return Err(("of", format!("the scenario has no process `{}`{hint}", entry.of)));
    }
    let began = clock.began_us;
    if entry.at_us < began {
        return Err(("at_us", format!("{} lies before the beginning, {began} (`clock.began_us`)", entry.at_us)));
    }
    if Span::from_us((entry.at_us - began).min(u64::MAX / 1_000)) > LONGEST {
        return Err(("at_us", format!("{} lies more than {LONGEST} after the beginning, {began}", entry.at_us)));
    }
    Ok(())
}
