//! Follows a mirror's wait for a record: to its source, to its target, or to the group of its workers.

use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::mirror::Mirror;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::kafka::connect::{followers_can_reconfigure, topic_refresh};
use faultline_types::observation::FaultClass;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::Read;

use super::chain::{Hop, Subject};
use super::{Chain, Diagnosis, Reason};
use crate::impact::state::{Absence, State};

/// Longest wait that a real worker's start-up explains. Its scan for plug-ins alone can take tens of seconds.
const MAX_START_UP: Span = Span::from_secs(60);

/// The cluster whose names and settings a chain uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Side {
    Source,
    Target,
}

/// A flow at one moment. Its workers belong to the target.
pub(in crate::impact) struct MirrorDiagnosis<'a> {
    pub(in crate::impact) source: Diagnosis<'a>,
    pub(in crate::impact) target: Diagnosis<'a>,
    pub(in crate::impact) workers: &'a [ProcessId],
}

impl MirrorDiagnosis<'_> {
    /// Explains why a record that the source acknowledged at `since` has not been copied.
    pub(in crate::impact) fn record(&self, id: TopicPartition, since: Instant) -> (Side, Chain) {
        let owner = self.running().find_map(|worker| Some((worker, self.target.facts?.reader(worker, id)?)));
        match owner {
            Some((worker, Read::Output(Some(remote)))) => {
                (Side::Target, self.target.write(worker, remote, since).swap_remove(0))
            }
            Some((worker, read)) => {
                let chain = self.source.follow_read(worker, read, id, since).unwrap_or_else(Chain::unknown);
                (Side::Source, chain.of(Subject::Reads(worker, id)))
            }
            None => {
                // A worker starts no task until it has reached both clusters.
                let unreachable = |worker| {
                    Some(self.source.lost_leader(self.source.wait(worker, id, since)?)?.of(Subject::Reads(worker, id)))
                };
                match self.running().find_map(unreachable) {
                    Some(chain) => (Side::Source, chain),
                    None => (Side::Target, self.lost_target().unwrap_or_else(|| self.without_task(since))),
                }
            }
        }
    }

    /// Like [`Self::record`], for a partition that appeared during the run and that no task has begun.
    pub(in crate::impact) fn new_partition(&self, partition: TopicPartition, since: Instant) -> (Side, Chain) {
        let (side, chain) = self.record(partition, since);
        // A mirror that cannot run would not copy a known partition either.
        if chain.is_known() {
            return (side, chain);
        }
        let mirror = self.target.state.mirror_of(self.workers[0]).expect("a worker has a mirror");
        let interval = topic_refresh(&mirror.config.connect);
        let needs_leader = self.workers.len() > 1 && !followers_can_reconfigure(&mirror.config.connect);
        (Side::Source, Reason::Undiscovered { partition, interval, needs_leader }.by([]))
    }

    /// Explains why a group's translated offsets have been overdue since `since`. `log` holds the checkpoints.
    pub(in crate::impact) fn checkpoint(&self, group: &Group, log: TopicPartition, since: Instant) -> (Side, Chain) {
        let offsets = self.source.state.offsets_partition(group);
        let of_worker = |worker| {
            let read = self.source.wait(worker, offsets, since).and_then(|wait| self.source.lost_leader(wait));
            let outputs = [log, self.target.state.offsets_partition(group)];
            let write =
                || outputs.into_iter().flat_map(|id| self.target.write(worker, id, since)).find(Chain::is_known);
            read.map(|it| (Side::Source, it.of(Subject::Reads(worker, offsets))))
                .or_else(|| Some((Side::Target, write()?)))
        };
        self.running().find_map(of_worker).unwrap_or_else(|| (Side::Target, self.without_task(since)))
    }

    fn running(&self) -> impl Iterator<Item = ProcessId> {
        self.workers.iter().copied().filter(|worker| self.target.state.is_running(*worker))
    }

    /// Explains why a real worker reaches no broker of the target, whose remote and internal topics are not observed.
    fn lost_target(&self) -> Option<Chain> {
        if self.target.facts.is_some() {
            return None;
        }
        self.running().find_map(|worker| {
            let outages = self.target.state.deployment.brokers().map(|(_, broker)| self.target.outage(worker, broker));
            let mut outages = outages.collect::<Option<Vec<_>>>()?;
            let mut chain = outages.pop()?.chain();
            chain.faults.extend(outages.into_iter().filter_map(|outage| outage.fault));
            Some(chain.of(Subject::Tasks(worker)))
        })
    }

    /// Explains the wait for a worker that has got SIGTERM and has yet to exit.
    fn shutdown(&self, worker: ProcessId) -> Option<Chain> {
        let faults = &self.target.state.faults;
        let mut stops = faults.of_classes(&[FaultClass::Stop, FaultClass::Restart]);
        let (fault, _) = stops.find(|(id, stop)| faults.is_active(*id) && stop.scope.processes.contains(&worker))?;
        // A restart stays active after the worker is back.
        if faults.stopper(worker) == Some(fault) {
            return None;
        }
        Some(Reason::WorkerStopping(worker).by([fault]))
    }

    /// Finds a real worker that was restarted during the wait. Its process is up long before it runs a task.
    fn starting_worker(&self, since: Instant) -> Option<Chain> {
        if self.target.facts.is_some() {
            return None;
        }
        let state = self.target.state;
        for worker in self.running() {
            if let Some(stop) = state.faults.last_stop(worker)
                && since <= stop.until
                && state.now <= stop.until + MAX_START_UP
            {
                return Some(
                    Reason::ConsumerDown { consumer: worker, absence: Absence::Starting, group: None }.by(stop.fault),
                );
            }
        }
        None
    }

    /// Explains why no worker runs a task.
    fn without_task(&self, since: Instant) -> Chain {
        let Self { target, workers, .. } = self;
        let state = target.state;
        let group = Group(format!("{}-mm2", self.source.state.scenario.cluster_name).into());
        let log = state.offsets_partition(&group);
        let coordinator = state.partitions.get(&log).and_then(|partition| partition.leader);
        let faults = workers.iter().filter_map(|it| target.earlier_fault(*it, coordinator.unwrap_or(*it), since));
        if let Some((worker, error)) = self.running().find_map(|it| Some((it, *state.failed_tasks.get(&it)?))) {
            return Reason::TaskFailed { worker, error }.by(faults);
        }
        if self.running().any(|worker| state.withholding.contains(&worker)) {
            let flows =
                state.scenario.mirrors.iter().filter(|it| {
                    (it.from, it.to) == (self.source.state.scenario.cluster_id, state.scenario.cluster_id)
                });
            let delay = flows.map(|it| it.config.connect.scheduled_rebalance_max_delay_ms).max().unwrap_or(0);
            return Reason::TasksWithheld(delay).by(faults);
        }
        let absent = |worker: &ProcessId| {
            let absence = state.absent.get(worker)?.clone();
            Some(Reason::ConsumerDown { consumer: *worker, absence, group: None }.by(state.faults.stopper(*worker)))
        };
        let request = |worker| {
            let chain = target.write(worker, log, since).into_iter().find(Chain::is_known)?;
            Some(chain.behind(Hop::Coordinator(log)).of(Subject::Tasks(worker)))
        };
        let rebalance = || state.rebalancing.contains(&group).then(|| Reason::Rebalance.by(faults));
        let found = self.running().find_map(request).or_else(|| workers.iter().find_map(absent));
        let found = found.or_else(|| self.running().find_map(|worker| self.shutdown(worker)));
        found.or_else(rebalance).or_else(|| self.starting_worker(since)).unwrap_or_else(Chain::unknown)
    }
}

impl State {
    fn mirror_of(&self, worker: ProcessId) -> Option<&Mirror> {
        let ProcessKind::Mirror { mirror, .. } = self.deployment.process(worker)?.kind else { return None };
        Some(&self.scenario.mirrors[mirror])
    }

    /// Returns whether an operator restarts the failed tasks of a worker.
    pub(in crate::impact) fn restarts_tasks(&self, worker: ProcessId) -> bool {
        self.mirror_of(worker).is_some_and(|mirror| mirror.config.connect.deployment_auto_restart)
    }

    /// Returns the `max.request.size` of a worker's producer, if the source's records exceed it.
    pub(in crate::impact) fn exceeded_request_size(&self, worker: ProcessId) -> Option<u32> {
        let mirror = self.mirror_of(worker)?;
        let limit = mirror.config.producer.max_request_size;
        (self.scenario.seen_from(mirror.from).workload.record_size > limit).then_some(limit)
    }
}
