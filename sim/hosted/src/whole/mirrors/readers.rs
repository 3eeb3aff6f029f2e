//! The tasks and reports of `LogReader`, which runs in the brokers of mirrored clusters.

use faultline_bridge::observe::names::Partition;
use faultline_jvm::Program;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::hosted::whole::is_exactly_once;
use faultline_scenario::mirror::Mirror;
use faultline_types::id::{Group, MirrorTopic, Topic};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::ports::KAFKA_PORT;
use serde::Deserialize;
use serde_json::{Value, json};

use super::properties::alias;
use crate::whole::layout::Layout;

const WATCHED_BROKER: &str = "faultline.deployer.mirrors.WatchedBroker";

/// One of a flow's clusters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side {
    Source = 0,
    Target = 1,
}

impl Side {
    /// Returns the index of a reader's flow, and its side.
    pub(super) fn of_reader(reader: usize) -> (usize, Self) {
        (reader / 2, if reader.is_multiple_of(2) { Self::Source } else { Self::Target })
    }

    fn reader(self, flow: usize) -> usize {
        flow * 2 + self as usize
    }
}

/// A line from a reader.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Line {
    MirrorLog { reader: usize, report: Report },
}

/// An event at a reader.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Report {
    /// The broker has become the leader, with this log end offset. It reports the whole log again.
    Leads { partition: String, end: u64 },
    /// Records were committed, or the log start offset has advanced.
    Fetched { partition: Partition, start: u64, high_watermark: u64, records: Vec<Record> },
    /// The mirror has translated a group's offset `upstream` for this remote partition.
    Checkpoint { group: Group, partition: String, upstream: u64 },
    /// A connector or a task has failed, with this stack trace.
    Crashed(String),
    /// The reader cannot continue.
    Failed(String),
}

/// A committed record. It is reported as an array.
#[derive(Clone, Copy, Debug, Deserialize)]
pub(super) struct Record {
    pub(super) offset: u64,
    pub(super) value: u64,
    /// Whether its transaction was aborted. Only a reader with `read_committed` finds out.
    pub(super) is_aborted: bool,
}

/// Returns whether a broker's line comes from a reader.
pub(in crate::whole) fn is_report(line: &str) -> bool {
    line.starts_with(r#"{"mirror_log""#)
}

/// Adds a reader for each flow from or to its cluster to the program of a broker. Other programs stay as they are.
pub(in crate::whole) fn add_readers(program: &mut Program, process: &Process, layout: &Layout) {
    if !matches!(process.kind, ProcessKind::Broker { .. } | ProcessKind::Replacement { .. }) {
        return;
    }
    let mut tasks = Vec::new();
    for (index, mirror) in layout.scenario.mirrors.iter().enumerate() {
        for (side, cluster) in [(Side::Source, mirror.from), (Side::Target, mirror.to)] {
            if cluster == process.cluster {
                tasks.push(task(layout, process, (index, mirror), side));
            }
        }
    }

    if let Some(broker) = program.commands.last_mut().filter(|_| !tasks.is_empty()) {
        broker.splice(0..0, [WATCHED_BROKER.to_owned(), Value::from(tasks).to_string()]);
    }
}

fn task(layout: &Layout, broker: &Process, (index, mirror): (usize, &Mirror), side: Side) -> Value {
    let (sources, copies) = layout.scenario.mirrored(mirror);
    let checkpoints = Topic::of_mirror(MirrorTopic::Checkpoints, mirror.from);
    let statuses = format!("mm2-status.{}.internal", alias(mirror.from));
    let mirrored = if side == Side::Source { sources } else { copies };
    let mut partitions = Vec::from_iter(mirrored.iter().map(|id| (id.topic.name(), id.partition)));
    if side == Side::Target {
        let heartbeats = Topic::of_mirror(MirrorTopic::Heartbeats, mirror.from);
        partitions.extend([(heartbeats.name(), 0), (checkpoints.name(), 0), (statuses.clone(), 0)]);
    }

    let read_committed = match side {
        // This reader must get each record no later than the mirror does.
        Side::Source => mirror.config.consumer.isolation_level == IsolationLevel::ReadCommitted,
        Side::Target => is_exactly_once(&layout.scenario, mirror),
    };
    json!({
        "id": side.reader(index),
        "host": layout.host(broker.id),
        "port": KAFKA_PORT.0,
        "read_committed": read_committed,
        "checkpoints": checkpoints.name(),
        "statuses": statuses,
        "partitions": partitions,
    })
}
