//! Sends a workload's [`Bursts`]: extra records around the start and the end of each fault.

use std::collections::VecDeque;

use faultline_cluster::kafka::{self, client::ClientTimer};
use faultline_cluster::messages::Timer;
use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::operation::Operation;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::workload::Bursts;
use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use crate::member::Member;

/// The remaining bursts of one cluster's producers.
#[derive(Clone, Debug)]
pub(crate) struct BurstSender {
    /// Producers, which take turns. The first is next.
    producers: VecDeque<ProcessId>,
    /// Interval between two records of a burst.
    interval: Span,
    /// Time of the next record and end of each burst, in order and without overlap.
    windows: VecDeque<(Instant, Instant)>,
}

impl BurstSender {
    /// Plans the bursts for a schedule whose times count from `start`. No record is sent until after `earliest`.
    /// Returns `None` if the cluster's workload has no bursts.
    pub(crate) fn new(cluster: &Member, schedule: &Schedule, start: Instant, earliest: Instant) -> Option<Self> {
        let bursts = cluster.scenario.workload.bursts?;
        let producers: VecDeque<ProcessId> = (cluster.deployment.processes.iter())
            .filter(|process| process.cluster == cluster.scenario.cluster_id)
            .filter(|process| matches!(process.kind, ProcessKind::Producer { .. }))
            .map(|process| process.id)
            .collect();
        let interval = Span::from_secs(1) / u64::from(bursts.records_per_second.max(1));
        let windows = (windows(bursts, schedule).into_iter())
            .map(|(from, to)| ((start + from).max(earliest + interval), start + to))
            .filter(|(from, to)| from <= to)
            .collect();
        (!producers.is_empty()).then_some(Self { producers, interval, windows })
    }

    /// Adds the bursts of `later`, which begin after all of these.
    pub(crate) fn append(&mut self, mut later: Self) {
        self.windows.append(&mut later.windows);
    }

    /// Returns the time of the next record.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.windows.front().map(|(next, _)| *next)
    }

    /// Sends the record that is due, if any.
    pub(crate) fn act(&mut self, sim: &mut Simulation<Node>) {
        while let Some((next, end)) = self.windows.front_mut().filter(|(next, _)| *next <= sim.now()) {
            sim.signal(self.producers[0], Timer::Kafka(kafka::Timer::Client(ClientTimer::Burst)));
            self.producers.rotate_left(1);
            *next += self.interval;
            if next > end {
                self.windows.pop_front();
            }
        }
    }
}

/// Returns the start and end of each burst since the end of the warm-up. Bursts that overlap are merged.
pub(crate) fn windows(bursts: Bursts, schedule: &Schedule) -> Vec<(Span, Span)> {
    let faults =
        schedule.faults.iter().filter(|timed| !matches!(timed.fault.operation(), Some(Operation::Wait { .. })));
    let mut edges: Vec<Span> = faults.flat_map(|fault| [fault.at, fault.last_event()]).collect();
    edges.sort_unstable();
    let mut windows: Vec<(Span, Span)> = Vec::new();
    for edge in edges {
        let (from, to) = (edge.saturating_sub(bursts.before), edge + bursts.after);
        match windows.last_mut() {
            Some((_, end)) if from <= *end => *end = to,
            _ => windows.push((from, to)),
        }
    }
    windows
}

#[test]
fn bursts_surround_both_ends_of_each_fault_and_merge_where_they_overlap() {
    use faultline_scenario::fault::Fault;
    use faultline_scenario::schedule::Planned;

    let ms = Span::from_ms;
    let schedule = Schedule::new(vec![
        Planned::new(ms(50), ms(5_000), Fault::DeleteController),
        Planned::new(ms(5_200), ms(1), Fault::DeleteController),
        Planned::permanent(ms(9_000), Fault::DeleteController),
    ]);
    let bursts = Bursts { records_per_second: 100, before: ms(100), after: ms(200) };
    assert_eq!(windows(bursts, &schedule), [(ms(0), ms(250)), (ms(4_950), ms(5_401)), (ms(8_900), ms(9_200))]);
}
