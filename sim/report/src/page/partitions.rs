//! Leader and ISR of each partition over time.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::data::{LeaderInterval, PartitionLane, seconds};

/// Current and past leaders of a partition.
#[derive(Clone, Debug, Default)]
struct Partition {
    past: Vec<LeaderInterval>,
    since: Instant,
    leader: Option<ProcessId>,
    epoch: i32,
    isr: Vec<BrokerId>,
    /// Largest ISR so far. It is used as the replication factor, which differs between workload, internal and remote
    /// topics.
    replicas: usize,
}

/// Partitions of one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Partitions {
    all: BTreeMap<TopicPartition, Partition>,
    start: Instant,
}

impl Partitions {
    pub(super) fn new(start: Instant) -> Self {
        Self { all: BTreeMap::new(), start }
    }

    pub(super) fn observe(&mut self, seen: &Observed, name: impl Fn(ProcessId) -> String) {
        let (at, who) = (seen.at, seen.process);
        match &seen.what {
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                let isr = self.all.get(partition).map(|known| known.isr.clone()).unwrap_or_default();
                self.change(at, *partition, (Some(who), *leader_epoch, isr), &name);
            }
            Observation::LeaderEnd { partition, leader_epoch } => {
                let known = self.all.get(partition).filter(|known| known.leader == Some(who));
                if let Some(isr) = known.filter(|known| known.epoch == *leader_epoch).map(|known| known.isr.clone()) {
                    self.change(at, *partition, (None, *leader_epoch, isr), &name);
                }
            }
            Observation::IsrLocal { partition, leader_epoch, isr, .. } => {
                self.change(at, *partition, (Some(who), *leader_epoch, isr.to_vec()), &name);
            }
            Observation::Down { .. } => {
                let led = self.all.iter().filter(|(_, known)| known.leader == Some(who));
                let led: Vec<_> = led.map(|(partition, known)| (*partition, known.epoch, known.isr.clone())).collect();
                for (partition, epoch, isr) in led {
                    self.change(at, partition, (None, epoch, isr), &name);
                }
            }
            _ => {}
        }
    }

    fn change(
        &mut self,
        at: Instant,
        partition: TopicPartition,
        (leader, epoch, isr): (Option<ProcessId>, i32, Vec<BrokerId>),
        name: &impl Fn(ProcessId) -> String,
    ) {
        let start = self.start;
        let known = self.all.entry(partition).or_insert_with(|| Partition { since: at, ..Partition::default() });
        // A deposed leader keeps reporting its old epoch for a while.
        if epoch < known.epoch || (leader, epoch, &isr) == (known.leader, known.epoch, &known.isr) {
            return;
        }
        known.end(at, start, name);
        known.replicas = known.replicas.max(isr.len());
        (known.since, known.leader, known.epoch, known.isr) = (at, leader, epoch, isr);
    }

    /// Counts the partitions that have an incomplete ISR or no leader.
    pub(super) fn under_replicated(&self) -> u64 {
        let is_under = |known: &&Partition| known.leader.is_none() || known.isr.len() < known.replicas;
        self.all.values().filter(is_under).count() as u64
    }

    pub(super) fn finish(self, end: Instant, name: impl Fn(ProcessId) -> String) -> Vec<PartitionLane> {
        let start = self.start;
        let lane = |(partition, mut known): (TopicPartition, Partition)| {
            known.end(end, start, &name);
            let replicas = u16::try_from(known.replicas).unwrap_or(u16::MAX);
            PartitionLane { name: partition.to_string(), replicas, leaders: known.past }
        };
        self.all.into_iter().map(lane).collect()
    }
}

impl Partition {
    fn end(&mut self, at: Instant, start: Instant, name: &impl Fn(ProcessId) -> String) {
        if at <= self.since {
            return;
        }
        self.past.push(LeaderInterval {
            from: seconds(self.since, start),
            to: seconds(at, start),
            leader: self.leader.map(name),
            epoch: self.epoch,
            isr: self.isr.iter().map(|broker| broker.0).collect(),
        });
    }
}
