//! Decides which partitions a mirror cannot copy after permanent faults.
//!
//! A partition needs one surviving worker, both quorums, its replicas at the source, and the topics that the workers
//! write to. A cluster's own checker does not follow those topics, so their replicas are tracked here.

use std::sync::Arc;

use faultline_invariants::{Assessment, CheckerConfig, Damage, Permit, ProcessKind as Kind, Survivors};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::mirror::Mirror;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, ProcessId, Topic, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::opaque;
use faultline_types::supervisor::SupervisorEvent;
use faultline_types::time::Instant;

use super::checker::checker_config;
use super::permanent::Effect;

/// The effect of permanent faults on one mirror.
#[derive(Clone, Debug)]
pub(super) struct MirrorDamage {
    survivors: Survivors,
    /// Whether a supervisor has left a node down, which is as permanent as such a fault.
    pub(super) has_abandoned_node: bool,
    workers: Vec<ProcessId>,
    /// Whether the leaders and ISRs of the partitions are observed, which they are not in whole Kafka.
    sees_replicas: bool,
    source: Side,
    target: Side,
}

/// One of the two clusters.
#[derive(Clone, Debug)]
struct Side {
    /// Its description, with the workers as clients.
    config: Arc<CheckerConfig>,
    partitions: ChunkedMap<TopicPartition, Replicas>,
}

#[derive(Clone, Debug, Default)]
struct Replicas {
    /// The latest leader epoch and its leader.
    leader: (i32, ProcessId),
    isr: Arc<[BrokerId]>,
    /// The brokers that have ever been in the ISR.
    all: ChunkedSet<BrokerId>,
}

impl MirrorDamage {
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment, mirror: &Mirror, workers: Vec<ProcessId>) -> Self {
        let [source, target] = [mirror.from, mirror.to].map(|id| {
            let mut config = checker_config(&scenario.seen_from(id), &deployment.seen_from(id), Instant::ZERO);
            for worker in &workers {
                config.processes[usize::from(worker.0)].kind = Kind::Admin;
            }
            Side { config: Arc::new(config), partitions: ChunkedMap::new() }
        });
        let sees_replicas = whole_kafka(&scenario.cluster.kafka).is_none();
        Self { survivors: Survivors::default(), has_abandoned_node: false, workers, sees_replicas, source, target }
    }

    pub(super) fn add(&mut self, effect: Effect) {
        match effect {
            Effect::Damage(damage) => self.survivors.add(damage),
            Effect::Impairment(impairment) => self.survivors.impair(impairment),
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        if matches!(seen.what, Observation::Up) {
            self.survivors.on_up(seen.process);
        }
        if matches!(&seen.what, Observation::Supervisor { event } if opaque::event(event) == SupervisorEvent::Abandoned)
        {
            self.add(Effect::Damage(Damage::Stopped(vec![seen.process])));
            self.has_abandoned_node = true;
        }
        self.source.observe(seen);
        self.target.observe(seen);
    }

    /// Returns a function that gives the reason, if any, why a source partition cannot be mirrored.
    pub(super) fn waivers(&self) -> impl Fn(TopicPartition) -> Option<Permit> {
        let source = Reach::new(&self.source, &self.survivors);
        let target = Reach::new(&self.target, &self.survivors);
        // A worker keeps its tasks for as long as it reaches the target, where its group is.
        let workers = target.surviving(self.workers.iter().copied());
        let is_unrelated = |id: &TopicPartition| {
            id.topic != Topic::CONSUMER_OFFSETS && self.target.config.partitions.iter().any(|own| own.partition == *id)
        };
        let mut written = self.target.partitions.keys().filter(|id| !is_unrelated(id));
        let mut syncs = self.source.partitions.keys().filter(|id| id.topic.is_offset_syncs());
        let may_be_degraded = !self.sees_replicas && (source.is_degraded(&workers) || target.is_degraded(&workers));
        let shared = (!source.assessment.has_quorum || !target.assessment.has_quorum)
            .then_some(Permit::NoSurvivingQuorum)
            .or((workers.is_empty() || may_be_degraded).then_some(Permit::PermanentlyDegraded))
            .or_else(|| written.find_map(|id| target.waiver(*id, &workers)))
            .or_else(|| syncs.find_map(|id| source.waiver(*id, &workers)));
        move |partition| shared.or_else(|| source.waiver(partition, &workers))
    }
}

impl Side {
    fn observe(&mut self, seen: &Observed) {
        let is_own = || matches!(self.config.processes[usize::from(seen.process.0)].kind, Kind::Broker(_));
        match &seen.what {
            Observation::LeaderBegin { partition, leader_epoch, .. } if is_own() => {
                let replicas = self.partitions.entry(*partition).or_default();
                replicas.leader = replicas.leader.max((*leader_epoch, seen.process));
            }
            Observation::IsrLocal { partition, isr, .. } => {
                if let Some(replicas) = self.partitions.get_mut(partition).filter(|it| it.leader.1 == seen.process) {
                    replicas.all.extend(isr.iter());
                    replicas.isr = Arc::clone(isr);
                }
            }
            _ => {}
        }
    }

    fn processes(&self, accepts: impl Fn(Kind) -> bool) -> impl Iterator<Item = ProcessId> {
        (0..).zip(&self.config.processes).filter(move |(_, it)| accepts(it.kind)).map(|(id, _)| ProcessId(id))
    }
}

/// The part of a cluster that has survived.
struct Reach<'a> {
    side: &'a Side,
    survivors: &'a Survivors,
    voters: Vec<ProcessId>,
    assessment: Assessment,
}

impl<'a> Reach<'a> {
    fn new(side: &'a Side, survivors: &'a Survivors) -> Self {
        let voters: Vec<_> = side.processes(|kind| matches!(kind, Kind::ZooKeeper(_) | Kind::Controller(_))).collect();
        Self { side, survivors, assessment: survivors.assess(&side.config, &voters), voters }
    }

    fn surviving(&self, processes: impl Iterator<Item = ProcessId>) -> Vec<ProcessId> {
        processes.filter(|process| !self.assessment.lost.contains(process)).collect()
    }

    fn brokers(&self, accepts: impl Fn(BrokerId) -> bool) -> Vec<ProcessId> {
        self.surviving(self.side.processes(|kind| matches!(kind, Kind::Broker(id) if accepts(id))))
    }

    /// Returns whether the workers may be unable to use some partition, wherever its replicas are.
    fn is_degraded(&self, workers: &[ProcessId]) -> bool {
        let config = &self.side.config;
        let brokers = self.brokers(|_| true);
        let servers = self.surviving(self.voters.iter().chain(&brokers).copied());
        brokers.len() < self.side.processes(|kind| matches!(kind, Kind::Broker(_))).count()
            || self.survivors.affects(config, workers, &brokers)
            || self.survivors.affects(config, &servers, &servers)
    }

    /// Returns the reason, if any, why the workers cannot use a partition.
    fn waiver(&self, partition: TopicPartition, workers: &[ProcessId]) -> Option<Permit> {
        let config = &self.side.config;
        let Replicas { isr, all, .. } = self.side.partitions.get(&partition)?;
        let replicas = self.brokers(|id| all.contains(&id));
        if self.brokers(|id| isr.contains(&id)).is_empty() || replicas.len() < all.len().min(config.min_isr as usize) {
            return Some(Permit::TooFewSurvivingReplicas);
        }
        let servers = self.surviving(self.voters.iter().chain(&replicas).copied());
        let is_affected =
            self.survivors.affects(config, workers, &replicas) || self.survivors.affects(config, &servers, &servers);
        is_affected.then_some(Permit::PermanentlyDegraded)
    }
}
