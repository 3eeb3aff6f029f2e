//! The state of MirrorMaker flows: their lag, and the periods in which they replicated nothing although records were
//! waiting.

use std::collections::BTreeMap;

use faultline_analysis::timeline::mirrors::LATE;
use faultline_analysis::verdict::mirrors::MirrorVerdict;
use faultline_invariants::Lag;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::{ProcessId, Topic};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::data::{Curve, Lane, Plot, StateInterval, seconds};
use super::service::overlay;

/// A flow is stalled once a record has waited this long while nothing was replicated.
const STALLED: Span = Span::from_secs(3);

/// Intervals in which a flow wrote no record to its target.
#[derive(Clone, Debug, Default)]
struct Pauses {
    past: Vec<(Instant, Instant)>,
    last_write: Instant,
}

/// Watches the workers of all flows.
#[derive(Clone, Debug)]
pub(super) struct Mirrors {
    /// Flow of each worker, as an index into the scenario's mirrors.
    workers: BTreeMap<ProcessId, usize>,
    pauses: BTreeMap<usize, Pauses>,
}

impl Mirrors {
    pub(super) fn new(deployment: &Deployment) -> Self {
        let workers = deployment.processes.iter().filter_map(|process| match process.kind {
            ProcessKind::Mirror { mirror, .. } => Some((process.id, mirror)),
            _ => None,
        });
        Self { workers: workers.collect(), pauses: BTreeMap::new() }
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        let Observation::SendOk { partition, .. } = &seen.what else { return };
        let Some(flow) = self.workers.get(&seen.process) else { return };
        // Ignore heartbeats, checkpoints and offsets, which are not the workload's records.
        if partition.topic.original().0 >= Topic::MOST {
            return;
        }
        let pauses = self.pauses.entry(*flow).or_default();
        if seen.at - pauses.last_write > STALLED {
            pauses.past.push((pauses.last_write, seen.at));
        }
        pauses.last_write = seen.at;
    }

    /// Marks in the workers' lanes when their flow was lagging or stalled.
    pub(super) fn mark(mut self, lanes: &mut [Lane], verdicts: &[MirrorVerdict], start: Instant, end: Instant) {
        for (flow, verdict) in verdicts.iter().enumerate() {
            let Pauses { mut past, last_write } = self.pauses.remove(&flow).unwrap_or_default();
            past.push((last_write, end));
            let stretch = |state, more: &str, (from, to)| StateInterval {
                from: seconds(from, start),
                to: seconds(to, start),
                state,
                more: more.to_owned(),
            };
            let lag = &verdict.figures.lag;
            let stalls = past.into_iter().filter_map(|(from, to)| stall(from, to, lag));
            let stalls: Vec<_> = stalls.map(|span| stretch("unavailable", "replicates nothing", span)).collect();
            let late = lag.split(|(_, lag)| lag.age < LATE).filter_map(|run| Some((run.first()?.0, run.last()?.0)));
            let late: Vec<_> = late.map(|span| stretch("degraded", "replication lags", span)).collect();
            for (worker, _) in self.workers.iter().filter(|(_, of)| **of == flow) {
                let states = &mut lanes[usize::from(worker.0)].states;
                *states = overlay(&overlay(states, &stalls), &late);
            }
        }
    }
}

/// Returns the part of a pause in which records were waiting, unless that was shorter than [`STALLED`].
fn stall(from: Instant, to: Instant, lag: &[(Instant, Lag)]) -> Option<(Instant, Instant)> {
    let during = &lag[lag.partition_point(|(at, _)| *at <= from)..lag.partition_point(|(at, _)| *at <= to)];
    let (at, lag) = during.iter().rfind(|(_, lag)| lag.records > 0)?;
    let since = from.max(Instant::ZERO + (*at - Instant::ZERO).saturating_sub(lag.age));
    (*at - since >= STALLED).then_some((since, to))
}

/// Returns the chart of a flow's lag.
pub(super) fn lag_plot(mirror: &MirrorVerdict, start: Instant) -> Plot {
    let lag = &mirror.figures.lag;
    let values = lag.iter().map(|(_, lag)| Some(lag.records as f64)).collect();
    Plot {
        title: format!("Lag of mirror {}", mirror.name),
        label: format!("Replication lag ({})", mirror.name),
        unit: "records",
        at: lag.iter().map(|(at, _)| seconds(*at, start)).collect(),
        curves: vec![Curve { name: "missing in the copy".to_owned(), tone: None, values }],
        ..Plot::default()
    }
}

#[test]
fn a_pause_is_a_stall_only_while_records_wait() {
    let at = |second| Instant::ZERO + Span::from_secs(second);
    // Records wait from second 20 on.
    let sample = |second: u64| {
        let waited = second.saturating_sub(20);
        (at(second), Lag { records: waited * 10, age: Span::from_secs(waited) })
    };
    let lag: Vec<_> = (0..40).map(sample).collect();
    assert_eq!(stall(at(5), at(18), &lag), None, "the source was idle");
    assert_eq!(stall(at(5), at(21), &lag), None, "the first record was replicated promptly");
    assert_eq!(stall(at(5), at(30), &lag), Some((at(20), at(30))));
    assert_eq!(stall(at(25), at(30), &lag), Some((at(25), at(30))));
}
