//! Tracks the offset syncs and earlier checkpoints that each checkpoint task has read.
//!
//! Both are records in ordinary topics, which can delay or lose them. The invariants on translation therefore hold a
//! task to the records that reached it, and not to all that were sent.

use std::ops::Range;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, MirrorTopic, ProcessId, Topic, ValueId};
use faultline_types::kafka::connect::{SHIFT_BITS, UPSTREAM_BITS};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::checkpoint_safe::Checkpoint;
use crate::check_log::Permit;

/// A checkpoint's partition of the checkpoints topic, and its value there.
pub(super) type Record = (u16, ValueId);

/// The reason why a task does not know a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Missed {
    /// The target had not acknowledged it when the task started, so it may never have been written.
    Unacknowledged,
    Hazard(Permit),
}

/// The last checkpoint task of each worker.
#[derive(Clone, Debug, Default)]
pub(super) struct CheckpointTasks {
    tasks: ChunkedMap<ProcessId, Task>,
    /// By partition index, the source offset up to which no further offset sync is owed.
    synced: ChunkedMap<usize, u64>,
    /// By partition of the checkpoints topic and partition index, the last checkpoint sent.
    writes: ChunkedMap<(u16, usize), Write>,
    /// The record of the next [`Observation::MirrorCheckpoint`], which directly follows its send.
    sent: Option<Record>,
}

#[derive(Clone, Copy, Debug)]
struct Write {
    worker: ProcessId,
    value: ValueId,
    /// Its offset, and the time of the acknowledgement.
    acknowledged: Option<(u64, Instant)>,
}

#[derive(Clone, Debug)]
struct Task {
    started: Instant,
    /// By partition index.
    syncs: ChunkedMap<usize, Syncs>,
    /// By partition of the checkpoints topic.
    logs: ChunkedMap<u16, CheckpointLog>,
}

/// The source offsets of a partition's offset syncs.
#[derive(Clone, Debug)]
struct Syncs {
    first: u64,
    last: u64,
    /// Pairs of consecutive syncs that are further apart than `offset.lag.max` asks for, in ascending order.
    gaps: Vec<Range<u64>>,
}

/// A partition of the checkpoints topic, as one task has seen it.
#[derive(Clone, Debug, Default)]
struct CheckpointLog {
    /// The lowest end offset that a leader reported. The task need not load anything from there on.
    end: Option<u64>,
    position: u64,
    /// By partition index, the offset and value of the last checkpoint read.
    last: ChunkedMap<usize, (u64, ValueId)>,
}

impl CheckpointTasks {
    /// Records the start of a worker's task.
    pub(super) fn start(&mut self, worker: ProcessId, now: Instant) {
        self.tasks.insert(worker, Task { started: now, syncs: ChunkedMap::new(), logs: ChunkedMap::new() });
    }

    /// Returns the worker whose task started last.
    pub(super) fn newest(&self) -> Option<ProcessId> {
        self.tasks.iter().max_by_key(|(_, task)| task.started).map(|(worker, _)| *worker)
    }

    /// Records that a source task sent an offset sync. It is not sent again if it fails or is lost.
    pub(super) fn sync_sent(&mut self, sync: ValueId) {
        let (index, upstream) = decode(sync);
        self.synced.insert(index, upstream);
    }

    /// Records that a source task resumes after the offset `stored`. Its predecessor's pending sync is gone.
    pub(super) fn source_task_resumes(&mut self, index: usize, stored: u64) {
        let synced = self.synced.entry(index).or_default();
        *synced = stored.max(*synced);
    }

    /// Records that a worker's task read an offset sync.
    pub(super) fn sync_read(&mut self, worker: ProcessId, sync: ValueId, lag_max: u64) {
        let Some(task) = self.tasks.get_mut(&worker) else { return };
        let (index, upstream) = decode(sync);

        // A sync that goes back clears the store (`OffsetSyncStore.updateSyncArray`).
        let Some(syncs) = task.syncs.get_mut(&index).filter(|syncs| syncs.last <= upstream) else {
            task.syncs.insert(index, Syncs { first: upstream, last: upstream, gaps: Vec::new() });
            return;
        };
        if upstream - syncs.last > lag_max.saturating_add(1) {
            syncs.gaps.push(syncs.last..upstream);
        }
        syncs.last = upstream;
    }

    /// Returns the distance that limits the precision with which the newest task translates `upstream`, given that
    /// `behind` records were mirrored after it. Returns `None` if the task has no sync to translate it with.
    ///
    /// The distance includes the preceding records whose syncs were lost or superseded: `OffsetSyncWriter` keeps only a
    /// partition's newest sync during a burst, or while ten are in flight. It does owe that newest one.
    pub(super) fn distance(&self, index: usize, upstream: u64, behind: u64) -> Option<u64> {
        let Some(task) = self.newest().and_then(|worker| self.tasks.get(&worker)) else { return Some(behind) };
        let syncs = task.syncs.get(&index).filter(|syncs| syncs.first <= upstream)?;
        if upstream >= syncs.last {
            let synced = self.synced.get(&index).copied().unwrap_or(0);
            return Some(behind + synced.min(upstream).saturating_sub(syncs.last));
        }

        let next = syncs.gaps.partition_point(|gap| gap.end <= upstream);
        let unsynced = syncs.gaps.get(next).map_or(0, |gap| upstream.saturating_sub(gap.start));
        // The store keeps the syncs of records that the source or the target has since lost.
        Some(behind.max(syncs.last - upstream) + unsynced)
    }

    /// Follows a worker's reads and writes of the checkpoints topic.
    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::Send { partition, value, .. } if is_checkpoints(partition.topic) => {
                self.sent = Some((partition.partition, *value));
            }
            Observation::SendOk { partition, value, offset: Some(offset), .. } if is_checkpoints(partition.topic) => {
                if let Some(write) = self.writes.get_mut(&(partition.partition, decode(*value).0))
                    && (write.worker, write.value) == (seen.process, *value)
                {
                    write.acknowledged = Some((*offset, seen.at));
                }
            }
            Observation::EndOffset { partition, offset } if is_checkpoints(partition.topic) => {
                let Some(log) = self.log(seen.process, partition.partition) else { return };
                log.end = Some(log.end.map_or(*offset, |end| end.min(*offset)));
            }
            Observation::Poll { partition, base_offset, values, .. } if is_checkpoints(partition.topic) => {
                let Some(log) = self.log(seen.process, partition.partition) else { return };
                for (offset, value) in (*base_offset..).zip(values.iter()) {
                    log.last.insert(decode(*value).0, (offset, *value));
                    log.position = offset + 1;
                }
            }
            _ => {}
        }
    }

    fn log(&mut self, worker: ProcessId, partition: u16) -> Option<&mut CheckpointLog> {
        Some(self.tasks.get_mut(&worker)?.logs.entry(partition).or_default())
    }

    /// Records that a worker emitted a checkpoint, and returns its record if the send was observed.
    pub(super) fn emitted(&mut self, worker: ProcessId) -> Option<Record> {
        let (partition, value) = self.sent.take()?;
        self.writes.insert((partition, decode(value).0), Write { worker, value, acknowledged: None });
        Some((partition, value))
    }

    /// Returns why a worker's task cannot know the last checkpoint of a group's partition; `None` if it must know it.
    pub(super) fn missed(&self, worker: ProcessId, checkpoint: &Checkpoint) -> Option<Missed> {
        let task = self.tasks.get(&worker)?;
        if task.started < checkpoint.at {
            if worker == checkpoint.worker {
                return None;
            }
            // `CheckpointStore` reads the topic only at its start. Connect does not fence a worker that is cut off
            // during a rebalance, so two tasks can run at once, each from its own last checkpoint.
            return Some(Missed::Hazard(Permit::AtLeastOnce));
        }

        let (partition, value) = checkpoint.record?;
        let index = decode(value).0;
        let acknowledged = self.writes.get(&(partition, index))?.acknowledged;
        let Some((offset, _)) = acknowledged.filter(|(_, at)| *at <= task.started) else {
            return Some(Missed::Unacknowledged);
        };

        let log = task.logs.get(&partition)?;
        if log.end.is_some_and(|end| end <= offset) {
            return Some(Missed::Hazard(Permit::LossyTarget));
        }
        // A task must not translate before it has read this far (KAFKA-13659).
        if log.position <= offset {
            return None;
        }
        match log.last.get(&index) {
            Some((_, read)) if *read == value => None,
            // An older checkpoint was delayed, and overwrote this one.
            Some((later, _)) if *later > offset => Some(Missed::Hazard(Permit::AtLeastOnce)),
            _ => Some(Missed::Hazard(Permit::LossyTarget)),
        }
    }
}

fn is_checkpoints(topic: Topic) -> bool {
    let first = |purpose| Topic::of_mirror(purpose, ClusterId(0));
    (first(MirrorTopic::Checkpoints)..first(MirrorTopic::Heartbeats)).contains(&topic)
}

/// Returns the partition index and the source offset of an offset sync or a checkpoint.
fn decode(ValueId(value): ValueId) -> (usize, u64) {
    ((value >> (UPSTREAM_BITS + SHIFT_BITS)) as usize, (value >> SHIFT_BITS) & ((1 << UPSTREAM_BITS) - 1))
}
