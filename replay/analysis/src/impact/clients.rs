//! Time in which clients were not running.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::{Downtime, NoProducer, STALL};

/// Follows the starts and stops of producers and consumers in all clusters.
#[derive(Clone, Debug)]
pub(super) struct Clients {
    start: Instant,
    /// Each client's cluster, and for a producer its index in `applications`.
    clients: ChunkedMap<ProcessId, (ClusterId, Option<usize>)>,
    applications: Vec<Application>,
    down_since: ChunkedMap<ProcessId, Instant>,
    downtime: Vec<Downtime>,
    no_producer: Vec<NoProducer>,
    /// Records that were due while no producer was running.
    unsent: u64,
    stopped: bool,
}

/// The producers of one cluster, or of all clusters if one of them is a standby.
#[derive(Clone, Debug, Default)]
struct Application {
    records_per_second: u32,
    running: ChunkedSet<ProcessId>,
    idle: Option<(ClusterId, Instant)>,
}

impl Clients {
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment, start: Instant) -> Self {
        let workloads: Vec<_> = scenario.cluster_ids().map(|id| scenario.seen_from(id).workload).collect();
        let has_standby = workloads.iter().any(|workload| workload.stands_by);
        let application = |cluster: ClusterId| match has_standby {
            true => 0,
            false => scenario.cluster_ids().position(|id| id == cluster).unwrap_or(0),
        };
        let clients = deployment.processes.iter().filter_map(|process| match process.kind {
            ProcessKind::Producer { .. } => Some((process.id, (process.cluster, Some(application(process.cluster))))),
            ProcessKind::Consumer { .. } => Some((process.id, (process.cluster, None))),
            _ => None,
        });
        let applications = workloads
            .iter()
            .map(|workload| Application { records_per_second: workload.records_per_second, ..Application::default() });
        Self {
            start,
            clients: clients.collect(),
            applications: applications.collect(),
            down_since: ChunkedMap::new(),
            downtime: Vec::new(),
            no_producer: Vec::new(),
            unsent: 0,
            stopped: false,
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        let now = seen.at.max(self.start);
        match seen.what {
            _ if self.stopped => {}
            Observation::Up | Observation::Resume => self.started(seen.process, now),
            Observation::Down { .. } | Observation::Pause => {
                let Some((cluster, application)) = self.clients.get(&seen.process) else { return };
                self.down_since.entry(seen.process).or_insert(now);
                if let Some(application) = application.map(|index| &mut self.applications[index])
                    && application.running.remove(&seen.process)
                    && application.running.is_empty()
                {
                    application.idle = Some((*cluster, now));
                }
            }
            Observation::LastRead => self.stop(now),
            _ => {}
        }
    }

    fn started(&mut self, client: ProcessId, now: Instant) {
        if let Some(from) = self.down_since.remove(&client) {
            self.downtime.push(Downtime { client, from, until: now });
        }
        if let Some((_, Some(index))) = self.clients.get(&client).copied() {
            self.applications[index].running.insert(client);
            self.end_idle(index, now);
        }
    }

    fn end_idle(&mut self, index: usize, until: Instant) {
        let application = &mut self.applications[index];
        if let Some((cluster, from)) = application.idle.take().filter(|(_, from)| until - *from >= STALL) {
            self.unsent +=
                (until - from).as_ms() * u64::from(application.records_per_second) / Span::from_secs(1).as_ms();
            self.no_producer.push(NoProducer { cluster, from, until });
        }
    }

    fn stop(&mut self, until: Instant) {
        let down = std::mem::take(&mut self.down_since).into_iter();
        self.downtime.extend(down.map(|(client, from)| Downtime { client, from, until }));
        (0..self.applications.len()).for_each(|index| self.end_idle(index, until));
        self.stopped = true;
    }

    /// Returns the clients' downtimes, the periods without a running producer, and the number of records that were due
    /// in those periods.
    pub(super) fn finish(mut self, now: Instant) -> (Vec<Downtime>, Vec<NoProducer>, u64) {
        self.stop(now);
        self.downtime.retain(|period| period.until > period.from);
        self.downtime.sort_by_key(|period| (period.from, period.client));
        self.no_producer.sort_by_key(|period| period.from);
        (self.downtime, self.no_producer, self.unsent)
    }
}
