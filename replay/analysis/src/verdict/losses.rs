//! Counts acknowledged records that are missing at the end of a run, even if the configuration allows the loss or a
//! consumer has already read them.
//!
//! It also reports when records go missing: a new leader lacks them, or a deposed leader keeps acknowledging writes.
//!
//! The invariants check whether a guarantee was violated; this module measures what was lost. A record is kept if its
//! partition's last leader has it, or had it until retention deleted it. If that leader has failed permanently, the
//! surviving replica with the longest log is used instead.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{Observation, Observed, TruncateReason};
use faultline_types::shared_log::SharedLog;
use faultline_types::time::Instant;
use serde::Serialize;

use crate::timeline::faults::ActiveFaults;

/// The replicas' logs and the acknowledged records.
#[derive(Clone, Debug, Default)]
pub struct Losses {
    logs: BTreeMap<(TopicPartition, ProcessId), SharedLog<ValueId>>,
    partitions: BTreeMap<TopicPartition, Partition>,
    /// Start of each active fault.
    faults: ActiveFaults<Instant>,
    /// The processes that are down, each with the time at which it went down.
    down: BTreeMap<ProcessId, Instant>,
    /// Processes that were still down because of a fault at the final read.
    gone: BTreeSet<ProcessId>,
}

/// A record as its producer saw it acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Acknowledged {
    /// The record.
    pub value: ValueId,
    /// Its offset; `None` with `acks=0`.
    pub offset: Option<u64>,
    /// The producer.
    pub producer: ProcessId,
    /// The producer's `acks`.
    pub acks: Acks,
    /// Moment of the acknowledgement.
    pub at: Instant,
}

#[derive(Clone, Debug, Default)]
struct Partition {
    /// The newest leader and its epoch.
    leader: Option<(i32, ProcessId)>,
    /// The brokers that act as leader, including deposed ones.
    acting: Vec<ProcessId>,
    acknowledged: SharedLog<Acknowledged>,
    /// The record that consumers last read at each offset. Tracked only if replica logs are not observed.
    read: BTreeMap<u64, ValueId>,
    /// Number of acknowledged records already reported as missing.
    reported: u64,
}

/// A loss of acknowledged records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The partition.
    pub partition: TopicPartition,
    /// Number of records.
    pub records: u64,
    /// The way in which they were lost.
    pub how: LossKind,
}

/// The way in which acknowledged records were lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossKind {
    /// This broker became leader without them.
    NewLeader(ProcessId),
    /// This deposed leader acknowledged them.
    OldLeader(ProcessId),
    /// The leader had stepped down or died by the time the producer received the acknowledgement.
    Late,
}

/// Totals for a report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lost {
    /// Acknowledged records that the last leaders do not hold.
    pub records: u64,
    /// Partitions that lost any.
    pub partitions: u64,
    /// The partition that lost the most.
    pub worst: Option<TopicPartition>,
}

impl Losses {
    /// Handles an observation and returns any new loss that it reveals.
    pub fn observe(&mut self, seen: &Observed) -> Option<Loss> {
        match &seen.what {
            Observation::Append { partition, base_offset, values, .. } => {
                let log = self.log(*partition, seen.process);
                log.truncate(*base_offset as usize);
                log.extend(values.iter().copied());
            }
            Observation::Truncate { partition, to, reason: TruncateReason::Full, .. } => {
                // The replica restarts at the leader's log start offset. Records below that offset were deleted by
                // retention and still count as kept.
                let leader = self.partitions.get(partition).and_then(|partition| partition.leader);
                let log = leader.and_then(|(_, leader)| self.logs.get(&(*partition, leader)));
                let mut below = log.cloned().unwrap_or_default();
                below.truncate(*to as usize);
                *self.log(*partition, seen.process) = below;
            }
            Observation::Truncate { partition, to: end, .. } | Observation::LogLoaded { partition, leo: end, .. } => {
                self.log(*partition, seen.process).truncate(*end as usize);
            }
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                return self.on_leader(*partition, *leader_epoch, seen.process);
            }
            Observation::LeaderEnd { partition, .. } => {
                self.partitions.entry(*partition).or_default().acting.retain(|leader| *leader != seen.process);
            }
            Observation::Down { .. } => {
                self.partitions.values_mut().for_each(|known| known.acting.retain(|leader| *leader != seen.process));
                self.down.insert(seen.process, seen.at);
            }
            Observation::Poll { partition, base_offset, values, .. } if !self.has_log(*partition) => {
                self.partitions
                    .entry(*partition)
                    .or_default()
                    .read
                    .extend((*base_offset..).zip(values.iter().copied()));
            }
            Observation::Up => _ = self.down.remove(&seen.process),
            Observation::FaultBegin { fault, .. } => self.faults.begin(*fault, seen.at),
            Observation::FaultEnd { fault } => _ = self.faults.end(*fault),
            Observation::LastRead => {
                let held_down = self.down.iter().filter(|(_, at)| self.faults.values().any(|began| began <= at));
                self.gone = held_down.map(|(process, _)| *process).collect();
            }
            Observation::SendOk { partition, value, offset, acks, .. } => {
                let record =
                    Acknowledged { value: *value, offset: *offset, producer: seen.process, acks: *acks, at: seen.at };
                self.partitions.entry(*partition).or_default().acknowledged.push(record);
                return self.on_acknowledged(*partition, *value, (*offset)?);
            }
            _ => {}
        }
        None
    }

    fn replicas(&self, partition: TopicPartition) -> impl Iterator<Item = (ProcessId, &SharedLog<ValueId>)> {
        let logs = self.logs.range((partition, ProcessId(0))..=(partition, ProcessId(u16::MAX)));
        logs.map(|((_, process), log)| (*process, log))
    }

    /// Whether the partition's replica logs are observed. On real hosts they are not.
    fn has_log(&self, partition: TopicPartition) -> bool {
        self.replicas(partition).next().is_some()
    }

    fn on_leader(&mut self, partition: TopicPartition, epoch: i32, process: ProcessId) -> Option<Loss> {
        let has_log = self.has_log(partition);
        let known = self.partitions.entry(partition).or_default();
        if !known.acting.contains(&process) {
            known.acting.push(process);
        }
        if known.leader.is_some_and(|(newest, _)| epoch < newest) {
            return None;
        }
        known.leader = Some((epoch, process));
        let log = self.logs.get(&(partition, process));
        let holds = |offset: u64, value| log.and_then(|log| log.get(offset as usize)) == Some(value);
        let missing = known.acknowledged.iter().filter(|it| it.offset.is_some_and(|at| !holds(at, it.value)));
        let missing = if has_log { missing.count() as u64 } else { 0 };
        let records = missing.saturating_sub(known.reported);
        known.reported = missing;
        (records > 0).then_some(Loss { partition, records, how: LossKind::NewLeader(process) })
    }

    fn on_acknowledged(&mut self, partition: TopicPartition, value: ValueId, offset: u64) -> Option<Loss> {
        let holds = |log: &SharedLog<ValueId>| log.get(offset as usize) == Some(value);
        let (_, leader) = self.partitions.get(&partition)?.leader?;
        if self.logs.get(&(partition, leader)).is_some_and(holds) || !self.has_log(partition) {
            return None;
        }
        let known = self.partitions.get_mut(&partition)?;
        known.reported += 1;
        let by = known.acting.iter().find(|old| self.logs.get(&(partition, **old)).is_some_and(holds));
        Some(Loss { partition, records: 1, how: by.map_or(LossKind::Late, |old| LossKind::OldLeader(*old)) })
    }

    /// Returns the number of acknowledged records that the last leaders lack.
    pub fn count(&self) -> u64 {
        self.total().records
    }

    /// Returns the totals of lost records and affected partitions.
    pub fn total(&self) -> Lost {
        let mut lost: BTreeMap<TopicPartition, u64> = BTreeMap::new();
        self.missing().for_each(|(partition, _)| *lost.entry(partition).or_default() += 1);
        let lost: Vec<(u64, TopicPartition)> =
            lost.into_iter().map(|(partition, records)| (records, partition)).collect();
        Lost {
            records: lost.iter().map(|(records, _)| records).sum(),
            partitions: lost.len() as u64,
            worst: lost
                .iter()
                .max_by_key(|(records, partition)| (*records, Reverse(*partition)))
                .map(|(_, worst)| *worst),
        }
    }

    /// The lost records, by partition and time of acknowledgement.
    pub fn missing(&self) -> impl Iterator<Item = (TopicPartition, Acknowledged)> {
        self.partitions.iter().flat_map(|(partition, known)| {
            let (kept, has_log) = (self.sorted_values(*partition), self.has_log(*partition));
            // If logs are not observed, a record is known to be missing only if another record was seen at its offset.
            let is_known = move |record: &Acknowledged| has_log || record.offset.is_some();
            let missing =
                known.acknowledged.iter().filter(move |it| is_known(it) && kept.binary_search(&it.value).is_err());
            missing.map(|record| (*partition, record))
        })
    }

    /// Extra copies of records in the final logs of the partitions that producers wrote to.
    pub fn duplicates(&self) -> u64 {
        let written = self.partitions.iter().filter(|(_, known)| !known.acknowledged.is_empty());
        let extra = |(partition, _): (&TopicPartition, _)| {
            self.sorted_values(*partition).windows(2).filter(|pair| pair[0] == pair[1]).count() as u64
        };
        written.map(extra).sum()
    }

    /// Offsets and records of a partition's final log. If logs are not observed, it is rebuilt from reads and
    /// acknowledgements.
    pub fn final_log(&self, partition: TopicPartition) -> Vec<(u64, ValueId)> {
        if self.has_log(partition) {
            return (0..).zip(self.surviving_log(partition).into_iter().flat_map(SharedLog::iter)).collect();
        }
        let Some(known) = self.partitions.get(&partition) else { return Vec::new() };
        let mut by_offset: BTreeMap<_, _> =
            known.acknowledged.iter().filter_map(|it| Some((it.offset?, it.value))).collect();
        by_offset.extend(&known.read);
        by_offset.into_iter().collect()
    }

    /// Whether the last leader of a partition has failed permanently.
    pub fn is_leader_gone(&self, partition: TopicPartition) -> bool {
        self.partitions.get(&partition).and_then(|known| known.leader).is_some_and(|(_, it)| self.gone.contains(&it))
    }

    fn surviving_log(&self, partition: TopicPartition) -> Option<&SharedLog<ValueId>> {
        if self.is_leader_gone(partition) {
            let survivors = self.replicas(partition).filter(|(process, _)| !self.gone.contains(process));
            return survivors.map(|(_, log)| log).max_by_key(|log| log.len());
        }
        let (_, leader) = self.partitions.get(&partition)?.leader?;
        self.logs.get(&(partition, leader))
    }

    fn sorted_values(&self, partition: TopicPartition) -> Vec<ValueId> {
        let mut values: Vec<ValueId> = self.final_log(partition).into_iter().map(|(_, value)| value).collect();
        values.sort_unstable();
        values
    }

    fn log(&mut self, partition: TopicPartition, process: ProcessId) -> &mut SharedLog<ValueId> {
        self.logs.entry((partition, process)).or_default()
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::LossKind as How;

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use faultline_types::observation::ReplicaRole;
    use faultline_types::time::Span;

    use super::*;

    const PARTITION: TopicPartition = TopicPartition { topic: faultline_types::id::Topic(0), partition: 0 };

    fn see(losses: &mut Losses, process: u16, what: Observation) -> Option<Loss> {
        losses.observe(&Observed { at: Instant::ZERO, process: ProcessId(process), incarnation: 1, what })
    }

    fn append(losses: &mut Losses, process: u16, base_offset: u64, values: &[u64]) {
        let values: Arc<[ValueId]> = values.iter().map(|v| ValueId(*v)).collect();
        let role = ReplicaRole::Leader;
        let append =
            Observation::Append { partition: PARTITION, base_offset, leader_epoch: 0, values, producer: None, role };
        see(losses, process, append);
    }

    #[test]
    fn records_that_the_last_leader_lacks_are_lost() {
        let mut losses = Losses::default();
        let begin = |leader_epoch| Observation::LeaderBegin { partition: PARTITION, leader_epoch, leo: 0 };
        see(&mut losses, 1, begin(0));
        append(&mut losses, 1, 0, &[7, 8, 9]);
        append(&mut losses, 2, 0, &[7]);
        for value in [7, 8, 9] {
            let (value, acks) = (ValueId(value), Acks::Leader);
            let ok = Observation::SendOk { partition: PARTITION, value, offset: None, acks, latency: Span::ZERO };
            see(&mut losses, 3, ok);
        }
        assert_eq!(losses.count(), 0);
        see(&mut losses, 2, begin(1));
        assert_eq!(losses.count(), 2, "the new leader has one of three");
        append(&mut losses, 2, 1, &[8]);
        assert_eq!(losses.count(), 1);
        let reason = TruncateReason::DivergingEpoch;
        let cut = Observation::Truncate {
            partition: PARTITION,
            from: 2,
            to: 0,
            high_watermark: 0,
            leader_epoch: 1,
            role: ReplicaRole::Follower,
            reason,
        };
        see(&mut losses, 2, cut);
        assert_eq!(losses.count(), 3);
    }

    #[test]
    fn records_acknowledged_by_a_deposed_leader_are_reported_immediately_and_once() {
        let mut losses = Losses::default();
        let begin = |leader_epoch| Observation::LeaderBegin { partition: PARTITION, leader_epoch, leo: 0 };
        let ok = |value, offset| {
            let (value, acks) = (ValueId(value), Acks::Leader);
            Observation::SendOk { partition: PARTITION, value, offset: Some(offset), acks, latency: Span::ZERO }
        };
        let loss = |records, how| Some(Loss { partition: PARTITION, records, how });
        see(&mut losses, 1, begin(0));
        append(&mut losses, 1, 0, &[7, 8]);
        append(&mut losses, 2, 0, &[7]);
        assert_eq!([ok(7, 0), ok(8, 1)].map(|ok| see(&mut losses, 3, ok)), [None, None]);
        assert_eq!(see(&mut losses, 2, begin(1)), loss(1, LossKind::NewLeader(ProcessId(2))));
        append(&mut losses, 1, 2, &[9]);
        assert_eq!(see(&mut losses, 3, ok(9, 2)), loss(1, LossKind::OldLeader(ProcessId(1))));
        assert_eq!(see(&mut losses, 2, begin(2)), None, "both were already reported");
        assert_eq!(losses.total(), Lost { records: 2, partitions: 1, worst: Some(PARTITION) });
    }
}
