//! Leader and ISR of each partition over time.

use std::collections::BTreeMap;

use faultline_analysis::impact::WriteStall;
use faultline_analysis::timeline::metadata::{Change, Metadata};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::start::Preset;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::data::{LeaderInterval, PartitionLane, Period, seconds};
use crate::story::track::whole_ms;
use crate::travel::replica_set::ReplicaSet;

/// Current and past leaders of a partition.
#[derive(Clone, Debug, Default)]
struct Partition {
    past: Vec<LeaderInterval>,
    since: Instant,
    leader: Option<ProcessId>,
    epoch: i32,
    isr: Vec<BrokerId>,
    /// The replication factor, which differs between workload, internal and remote topics. Until an operator's first
    /// step it is the size of the largest ISR so far.
    replicas: usize,
}

/// Partitions of one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Partitions {
    /// The partitions that have had a leader.
    all: BTreeMap<TopicPartition, Partition>,
    states: BTreeMap<TopicPartition, ReplicaSet>,
    start: Instant,
    metadata: Metadata,
    topics: TopicNames,
    preset: Preset,
}

impl Partitions {
    pub(super) fn new(start: Instant, topics: TopicNames, preset: Preset) -> Self {
        Self { start, topics, preset, ..Self::default() }
    }

    pub(super) fn observe(&mut self, seen: &Observed, name: impl Fn(ProcessId) -> String) {
        // The state at a whole millisecond includes every event up to it, as in `sim replay --at`.
        let at = whole_ms(seen.at);
        let who = seen.process;
        for change in self.metadata.observe(seen) {
            self.on_change(at, &change, &name);
        }

        let changed = match &seen.what {
            // The lanes have no offsets.
            Observation::Append { .. } | Observation::HighWatermark { .. } => return,
            Observation::Down { .. } => Vec::from_iter(self.states.keys().copied()),
            what => Vec::from_iter(ReplicaSet::partition_of(what)),
        };
        for partition in changed {
            self.states.entry(partition).or_default().observe(who, &seen.what);
            self.update(at, partition, &name);
        }
    }

    fn on_change(&mut self, at: Instant, change: &Change, name: &impl Fn(ProcessId) -> String) {
        match change {
            Change::Reassigned { partition, .. } => {
                if let Some(factor) = self.full_isr(*partition)
                    && let Some(known) = self.all.get_mut(partition)
                    && known.replicas != factor
                {
                    known.end(at, self.start, name);
                    (known.since, known.replicas) = (at, factor);
                }
            }
            Change::TopicDeleted(topic) => {
                for (_, known) in self.all.iter_mut().filter(|(partition, _)| partition.topic == *topic) {
                    known.end(at, self.start, name);
                    (known.since, known.replicas) = (at, 0);
                }
            }
            _ => {}
        }
    }

    /// Begins a new interval if a partition's leader or ISR has changed.
    fn update(&mut self, at: Instant, partition: TopicPartition, name: &impl Fn(ProcessId) -> String) {
        let state = &self.states[&partition];
        let (leader, epoch, isr) = (state.leader(), state.epoch, state.isr.to_vec());
        if leader.is_none() && !self.all.contains_key(&partition) {
            return;
        }

        let start = self.start;
        let full = self.full_isr(partition);
        let known = self.all.entry(partition).or_insert_with(|| Partition { since: at, ..Partition::default() });
        if (leader, epoch, &isr) == (known.leader, known.epoch, &known.isr) {
            return;
        }

        known.end(at, start, name);
        known.replicas = full.unwrap_or(known.replicas.max(isr.len()));
        (known.since, known.leader, known.epoch, known.isr) = (at, leader, epoch, isr);
    }

    /// Returns the size of a partition's full ISR, if that is known.
    fn full_isr(&self, partition: TopicPartition) -> Option<usize> {
        let constrained = self.preset.constraints(partition.topic).map(Constraints::factor);
        let stated = self
            .preset
            .partition(partition)
            .map(|state| state.isr.len() + state.behind.len())
            .filter(|count| *count > 0);
        let factor = self.metadata.replication_factor(partition).or(constrained).or(stated)?;
        Some(self.preset.synchronous_count(partition.topic, factor))
    }

    /// Counts the partitions that have an incomplete ISR or no leader.
    pub(super) fn under_replicated(&self) -> u64 {
        let existing = self.all.iter().filter(|(partition, _)| !self.metadata.is_deleted(partition.topic));
        existing.filter(|(_, known)| known.leader.is_none() || known.isr.len() < known.replicas).count() as u64
    }

    /// Returns the lanes. `stalls` are those of the cluster's producers, by start time.
    pub(super) fn finish<'a>(
        self,
        end: Instant,
        stalls: impl Iterator<Item = &'a WriteStall>,
        name: impl Fn(ProcessId) -> String,
    ) -> Vec<PartitionLane> {
        let start = self.start;
        let mut stalled: BTreeMap<TopicPartition, Vec<Period>> = BTreeMap::new();
        for stall in stalls {
            let (from, to) = (seconds(stall.from, start), seconds(stall.until, start));
            let periods = stalled.entry(stall.partition).or_default();
            match periods.last_mut() {
                Some(last) if from <= last.to => last.to = last.to.max(to),
                _ => periods.push(Period { from, to }),
            }
        }

        let lane = |(partition, mut known): (TopicPartition, Partition)| {
            known.end(end, start, &name);
            // A change in the last millisecond counts from after the end.
            if let Some(last) = known.past.last_mut() {
                last.to = last.to.min(seconds(end, start));
            }
            let most = known.past.iter().map(|interval| interval.replicas).fold(known.replicas, usize::max);
            let replicas = u16::try_from(most).unwrap_or(u16::MAX);
            let stalls = stalled.remove(&partition).unwrap_or_default();
            PartitionLane { name: self.topics.partition(partition), replicas, leaders: known.past, stalls }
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
            replicas: self.replicas,
        });
    }
}
