//! The stories of a page, each with the replicas, controllers, transaction and group that the page draws at the cursor.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::ClusterId;
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use super::data::seconds;
use crate::story::logs::Exposure;
use crate::story::panel::{Panel, Row};
use crate::story::partition::{PartitionHistory, Standing};
use crate::story::track::Track;
use crate::story::{History, Story};

/// Most changes of one replica's offsets. Each takes about 18 bytes.
const MAX_CHANGES: usize = 8_000;

/// Changes of a value: the time from which each applies, and the value.
type Changes<T> = Vec<(f64, T)>;

/// A story with its picture.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Scene {
    id: &'static str,
    title: &'static str,
    steps: Vec<Step>,
    /// Index of the step at which it opens.
    opening: usize,
    partitions: Vec<Partition>,
    panels: Vec<Table>,
    /// The lanes of the cluster's ZooKeeper servers, controllers and brokers.
    servers: Vec<u16>,
    /// Whether the voters can differ from those servers, so that the page cannot count a majority.
    has_dynamic_quorum: bool,
}

#[derive(Clone, Debug, Serialize)]
struct Step {
    at: f64,
    text: String,
    lanes: Vec<u16>,
}

#[derive(Clone, Debug, Serialize)]
struct Partition {
    name: String,
    /// The leader epoch of each branch of the log.
    epochs: Vec<i32>,
    replicas: Vec<Replica>,
    exposures: Changes<Vec<Exposure>>,
    /// The offset up to which a mirror has copied it.
    mirrored: Changes<u64>,
    min_isr: Changes<u32>,
    /// Milliseconds between the moments at which the offsets are exact, besides the steps; 1 if they always are.
    resolution_ms: u64,
}

#[derive(Clone, Debug, Serialize)]
struct Replica {
    lane: u16,
    /// The log end offset and the high watermark.
    offsets: Changes<(u64, u64)>,
    standing: Changes<Option<Standing>>,
}

#[derive(Clone, Debug, Serialize)]
struct Table {
    title: String,
    /// Each row's name, its lane if it is a process, and its states.
    rows: Vec<(String, Option<u16>, Changes<String>)>,
}

/// Converts the times of one story.
struct Clock {
    start: Instant,
    /// The end of the run on the page. A time that was rounded up to a whole millisecond may be later.
    end: f64,
    steps: Vec<Instant>,
}

impl Clock {
    fn seconds(&self, at: Instant) -> f64 {
        seconds(at, self.start).min(self.end)
    }

    fn changes<T: PartialEq, U>(&self, track: &Track<T>, interval: Span, convert: impl Fn(&T) -> U) -> Changes<U> {
        track.sampled(interval, &self.steps).map(|(at, value)| (self.seconds(*at), convert(value))).collect()
    }
}

/// Returns the scenes of the run that `history` has observed, that of the headline first. The run ended `end` seconds
/// after `start`.
pub(super) fn of(history: &History<'_>, scenario: &Scenario, start: Instant, end: f64) -> Vec<Scene> {
    let mut scenes = Vec::new();
    for (index, Story { id, title, steps, opening }) in history.stories().into_iter().enumerate() {
        let clock = Clock { start, end, steps: steps.iter().map(|step| step.at).collect() };
        let steps = steps.into_iter().map(|step| Step {
            at: clock.seconds(step.at),
            text: step.text,
            lanes: step.processes.iter().map(|process| process.0).collect(),
        });
        let cluster = history.cluster_of(index);
        let quorum = scenario.seen_from(cluster).cluster.kafka.quorum;
        scenes.push(Scene {
            id,
            title,
            steps: steps.collect(),
            opening,
            partitions: history.partitions_of(index).into_iter().map(|own| partition(own, &clock)).collect(),
            panels: history.panels_of(index).map(|panel| table(panel, &clock)).collect(),
            servers: servers(scenario, cluster),
            has_dynamic_quorum: quorum.is_some_and(|quorum| quorum.initial.is_some()),
        });
    }
    scenes[..=history.leading_story()].rotate_right(1);
    scenes
}

fn servers(scenario: &Scenario, cluster: ClusterId) -> Vec<u16> {
    let deployment = scenario.deployment();
    let own = deployment.processes.iter().filter(|process| process.cluster == cluster);
    own.filter(|process| process.is_server() || matches!(process.kind, ProcessKind::Replacement { .. }))
        .map(|process| process.id.0)
        .collect()
}

fn partition(history: &PartitionHistory, clock: &Clock) -> Partition {
    let exact = Span::from_ms(1);
    let is_short = |interval: &Span| {
        history.replicas.values().all(|replica| replica.offsets.sampled(*interval, &[]).count() <= MAX_CHANGES)
            && history.exposures.sampled(*interval, &[]).count() <= MAX_CHANGES
    };
    let mut interval = exact;
    while !is_short(&interval) {
        interval = interval * 10;
    }

    let mut replicas = Vec::new();
    for (id, replica) in &history.replicas {
        replicas.push(Replica {
            lane: id.0,
            offsets: clock.changes(&replica.offsets, interval, |offsets| (offsets.leo, offsets.high_watermark)),
            standing: clock.changes(&replica.standing, exact, Option::clone),
        });
    }

    Partition {
        name: history.name.clone(),
        epochs: history.logs.branches.iter().map(|branch| branch.epoch).collect(),
        replicas,
        exposures: clock.changes(&history.exposures, interval, Vec::clone),
        mirrored: clock.changes(&history.mirrored, interval, u64::clone),
        min_isr: clock.changes(&history.min_isr, exact, u32::clone),
        resolution_ms: interval.as_ms(),
    }
}

fn table(panel: &Panel, clock: &Clock) -> Table {
    let row = |row: &Row| {
        (row.name.clone(), row.process.map(|id| id.0), clock.changes(&row.states, Span::from_ms(1), String::clone))
    };
    Table { title: panel.title.clone(), rows: panel.rows.iter().map(row).collect() }
}
