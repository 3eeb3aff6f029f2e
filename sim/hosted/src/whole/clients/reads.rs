//! The positions, rebalances and commits of one consumer.

use std::collections::BTreeMap;

use anyhow::{Result, bail};
use faultline_bridge::observe::history::Saw;
use faultline_bridge::observe::names::Partition;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::id::{BrokerId, Group, TopicPartition};
use faultline_types::kafka::config::{ConsumerConfig, OffsetReset};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::Observation;

use super::gaps::Gaps;
use super::report::ReadReport;
use crate::whole::deployer::Context;

/// Stands for the replica that served a fetch, which a real consumer does not learn.
const UNKNOWN_BROKER: BrokerId = BrokerId(-1);

/// The state of one incarnation of a consumer.
#[derive(Clone, Debug, Default)]
pub(super) struct Reads {
    /// The assigned partitions.
    cursors: BTreeMap<Partition, Cursor>,
    generation: i32,
    /// Whether the consumer reads its partitions to their end offsets in the final read. A group member need not.
    reads_to_end: bool,
    /// The latest end offsets of the final read.
    ends: Option<BTreeMap<Partition, u64>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Cursor {
    position: Option<u64>,
    /// Whether the next position comes from a reset.
    is_resetting: bool,
    is_halted: bool,
}

impl Reads {
    /// Returns whether the consumer has yet to reach the end offsets of the final read, which J-UNSEEN needs.
    pub(super) fn awaits_end(&self) -> bool {
        let is_behind = |(partition, end): (&Partition, &u64)| {
            self.cursors.get(partition).is_some_and(|cursor| !cursor.is_halted && cursor.position < Some(*end))
        };
        self.reads_to_end && self.ends.as_ref().is_none_or(|ends| ends.iter().any(is_behind))
    }

    /// Returns the position in each partition that the consumer must read.
    pub(super) fn positions(&self, process: &Process) -> Vec<(TopicPartition, u64)> {
        let position = |partition| self.cursors.get(&Partition(partition)).and_then(|cursor| cursor.position);
        let partitions = match (&process.kind, &self.ends) {
            // The partitions without an end offset are deleted or offline.
            (_, Some(ends)) => ends.keys().map(|partition| partition.0).collect(),
            (ProcessKind::Consumer { group: None, partitions, .. }, None) => partitions.clone(),
            _ => self.cursors.keys().map(|partition| partition.0).collect(),
        };
        partitions.into_iter().map(|partition| (partition, position(partition).unwrap_or(0))).collect()
    }

    pub(super) fn handle(
        &mut self,
        process: &Process,
        report: ReadReport,
        gaps: &mut Gaps,
        context: &mut Context<'_>,
    ) -> Result<()> {
        let ProcessKind::Consumer { group, partitions, config, .. } = &process.kind else {
            bail!("unexpected report: {report:?}");
        };
        let mut reader = Reader { reads: self, process, config, group: group.as_ref(), gaps, context };
        match report {
            ReadReport::Polls => reader.start(partitions),
            ReadReport::Read { partition, offset, records } => {
                reader.move_to(partition, offset);
                reader.set_position(partition, offset + records.len() as u64);
                reader.record(Saw::Read { partition, offset, records });
            }
            ReadReport::Moved { partition, offset } => reader.move_to(partition, offset),
            ReadReport::Resets { partition } => _ = reader.begin_reset(partition),
            ReadReport::Halted { partition } => {
                let position = reader.begin_reset(partition);
                reader.cursor(partition).is_halted = true;
                reader.observe(Observation::ReadingStopped { partition: partition.0, position });
            }
            ReadReport::Ends { offsets, is_final } => {
                for (&partition, &offset) in &offsets {
                    reader.record(Saw::End { partition, offset });
                }
                if is_final && self.reads_to_end {
                    self.ends = Some(offsets);
                }
            }
            report => return reader.on_group_report(report),
        }
        Ok(())
    }
}

/// A consumer while it handles a report.
struct Reader<'a, 'run> {
    reads: &'a mut Reads,
    process: &'a Process,
    config: &'a ConsumerConfig,
    group: Option<&'a Group>,
    gaps: &'a mut Gaps,
    context: &'a mut Context<'run>,
}

impl Reader<'_, '_> {
    fn start(&mut self, partitions: &[TopicPartition]) {
        if self.config.isolation_level == IsolationLevel::ReadCommitted {
            self.observe(TxnEvent::ReadsCommitted.into());
        }
        if self.group.is_none() {
            let partitions = Vec::from_iter(partitions.iter().copied().map(Partition));
            let cursor = Cursor { is_resetting: true, ..Cursor::default() };
            self.reads.cursors = partitions.iter().map(|partition| (*partition, cursor)).collect();
            self.reads.reads_to_end = true;
            self.record(Saw::Assigned { partitions });
        }
    }

    fn on_group_report(&mut self, report: ReadReport) -> Result<()> {
        let Some(group) = self.group.cloned() else { bail!("unexpected report: {report:?}") };
        let generation = self.reads.generation;
        match report {
            ReadReport::Joined { member, generation, mut partitions } => {
                partitions.sort_unstable();
                self.reads.generation = generation;
                for partition in &partitions {
                    self.reads.cursors.entry(*partition).or_default();
                }
                self.record(Saw::Joined { member, generation, partitions });
            }
            ReadReport::Revoked { mut partitions, lost } => {
                partitions.sort_unstable();
                for partition in &partitions {
                    self.reads.cursors.remove(partition);
                }
                self.record(Saw::Revoked { generation, partitions, lost });
            }
            ReadReport::Rewound => self.reads.cursors.values_mut().for_each(|cursor| *cursor = Cursor::default()),
            ReadReport::Committed { offsets } => self.on_committed(&group, offsets),
            ReadReport::CommitFailed { error } => {
                self.observe(Observation::CommitFailed { group, generation, error: error.code() });
            }
            ReadReport::Fatal { error } => self.record(Saw::Fatal { error }),
            report => bail!("unexpected report: {report:?}"),
        }
        Ok(())
    }

    fn on_committed(&mut self, group: &Group, mut offsets: BTreeMap<Partition, u64>) {
        // The program gives a halted partition a position, which the consumer commits with the others.
        offsets.retain(|partition, _| self.reads.cursors.get(partition).is_none_or(|cursor| !cursor.is_halted));

        // Within one poll, a consumer may find a position or pass a gap, and commit that before the program can look.
        for (&partition, &offset) in &offsets {
            let is_new = self.gaps.furthest(self.process.cluster, group, partition.0) < Some(offset);
            if is_new && self.reads.cursors.contains_key(&partition) {
                self.move_to(partition, offset);
            }
        }
        self.record(Saw::Committed { generation: self.reads.generation, offsets: offsets.into_iter().collect() });
    }

    /// Marks a position as invalid, and returns it.
    fn begin_reset(&mut self, partition: Partition) -> Option<u64> {
        let cursor = self.cursor(partition);
        cursor.is_resetting = true;
        let position = cursor.position;
        if position.is_none() && self.group.is_some() {
            self.record(Saw::Resumes { generation: self.reads.generation, offsets: vec![(partition, None)] });
        }
        position
    }

    /// Reports how the consumer got to `offset`, as far as there is a reason for it.
    fn move_to(&mut self, partition: Partition, offset: u64) {
        let Cursor { position, is_resetting, .. } = *self.cursor(partition);
        let has_gaps = self.gaps.are_possible(partition.0.topic);
        let from = match position {
            None if is_resetting => {
                self.record(Saw::Begins { partition, offset });
                offset
            }
            Some(from) if is_resetting => {
                self.on_reset(partition, from, offset);
                offset
            }
            None => {
                // The member may have passed a gap after the committed offset already.
                let furthest =
                    self.group.and_then(|group| self.gaps.furthest(self.process.cluster, group, partition.0));
                let from = furthest.filter(|_| has_gaps).map_or(offset, |furthest| furthest.min(offset));
                self.record(Saw::Resumes { generation: self.reads.generation, offsets: vec![(partition, Some(from))] });
                from
            }
            Some(from) if has_gaps && from < offset => from,
            // A jump without a reason is left to the invariants, which see it with the next poll or commit.
            Some(_) => return,
        };

        if from < offset {
            self.pass_gap(partition.0, from, offset);
        }
        self.set_position(partition, offset);
    }

    fn on_reset(&mut self, partition: Partition, from: u64, to: u64) {
        // A reset goes forward only if the log's start has overtaken the consumer.
        if from < to {
            let log_start = if self.config.auto_offset_reset == OffsetReset::Earliest { to } else { from + 1 };
            self.observe(Observation::LogStart { partition: partition.0, log_start });
        }
        self.record(Saw::Reset { partition, from, to });
    }

    fn pass_gap(&mut self, partition: TopicPartition, from: u64, to: u64) {
        let values = self.context.tap.values(self.process, partition, from..to);
        self.observe(TxnEvent::Skipped { partition, base_offset: from, values, replica: UNKNOWN_BROKER }.into());
    }

    fn set_position(&mut self, partition: Partition, position: u64) {
        *self.cursor(partition) = Cursor { position: Some(position), ..Cursor::default() };
        if let Some(group) = self.group {
            self.gaps.on_position(self.process.cluster, group, partition.0, position);
        }
    }

    fn cursor(&mut self, partition: Partition) -> &mut Cursor {
        self.reads.cursors.entry(partition).or_default()
    }

    fn record(&mut self, saw: Saw) {
        self.context.record(self.process, saw);
    }

    fn observe(&mut self, what: Observation) {
        self.context.out.observe(self.process.id, what);
    }
}
