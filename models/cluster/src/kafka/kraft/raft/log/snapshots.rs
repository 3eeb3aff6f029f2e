//! The snapshots of a metadata log. The log starts at offset 0 or at the end of a snapshot.

use std::sync::Arc;

use faultline_types::time::Instant;

use super::{EpochStart, Log};
use crate::kafka::kraft::config::QuorumConfig;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::protocol::EpochEnd;

impl Log {
    /// Returns the empty log of a disk formatted with the initial voters.
    pub(in crate::kafka::kraft::raft) fn formatted() -> Self {
        Self { snapshots: vec![Arc::new(Snapshot::of_format())], ..Self::default() }
    }

    /// Returns the newest non-empty snapshot.
    pub(in crate::kafka::kraft::raft) fn latest_snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshots.last().filter(|snapshot| snapshot.id.end_offset > 0)
    }

    /// Returns the snapshot with the given id.
    pub(in crate::kafka::kraft::raft) fn snapshot(&self, id: EpochEnd) -> Option<&Arc<Snapshot>> {
        self.snapshots.iter().find(|snapshot| snapshot.id == id)
    }

    /// Returns the snapshot that a fetcher at `offset` in `epoch` must load first, if any (`tryCompleteFetchRequest`,
    /// `validateOffsetAndEpoch`). A fetcher with an empty log is always sent a snapshot if there is one.
    pub(in crate::kafka::kraft::raft) fn snapshot_for(&self, offset: u64, epoch: i32) -> Option<&Arc<Snapshot>> {
        let earliest = self.snapshots.first()?.id.epoch;
        let is_behind = offset == 0 || offset < self.start || epoch < earliest;
        let diverges_at_start = self.start > 0 && offset == self.start && epoch != earliest;
        self.latest_snapshot().filter(|_| is_behind || diverges_at_start)
    }

    /// Builds a snapshot of `image`, the state below `end`. Returns `None` if `end` is outside the log or the snapshot
    /// already exists.
    pub(in crate::kafka::kraft::raft) fn snapshot_of(&self, end: u64, image: &Image, now: Instant) -> Option<Snapshot> {
        let last = end.checked_sub(1).filter(|last| *last >= self.start && end <= self.end)?;
        let entry = self.entry(self.index_of(last));
        let id = EpochEnd { epoch: entry.batch.epoch, end_offset: end };
        if self.snapshot(id).is_some() {
            return None;
        }
        let voters = self.voters.iter().rfind(|(offset, _)| *offset < end).cloned();
        Some(Snapshot { id, image: image.clone(), voters, digest: entry.digest, at: now })
    }

    /// Adds a locally written snapshot.
    pub(in crate::kafka::kraft::raft) fn add_snapshot(&mut self, snapshot: Snapshot) {
        self.snapshots.push(Arc::new(snapshot));
    }

    /// Returns whether [`Log::clean`] may have a snapshot to delete.
    pub(in crate::kafka::kraft::raft) fn has_older_snapshots(&self) -> bool {
        self.snapshots.len() > 1
    }

    /// `maybeClean`: deletes the oldest snapshot while a newer one exists and the age or size limit is exceeded. The
    /// log then starts at the end of the next snapshot. Log segments are only deleted whole, after a gigabyte or a
    /// week, so the records below the start still use disk space. Returns the bytes of the deleted snapshots.
    pub(in crate::kafka::kraft::raft) fn clean(&mut self, config: &QuorumConfig, now: Instant) -> u64 {
        let size = |snapshot: &Arc<Snapshot>| u64::from(snapshot.size());
        let mut kept: u64 = self.snapshots.iter().map(size).sum();
        let mut freed = 0;
        while let [oldest, next, ..] = &self.snapshots[..] {
            let is_too_much =
                u64::try_from(config.retention_bytes).is_ok_and(|max_bytes| self.bytes + kept > max_bytes);
            let is_too_old = config.retention().is_some_and(|longest| now.since(oldest.at) > longest);
            if !is_too_much && !is_too_old {
                break;
            }
            let gone = size(oldest);
            self.start = next.id.end_offset;
            self.snapshots.remove(0);
            (kept, freed) = (kept - gone, freed + gone);
        }
        freed
    }

    /// `truncateFullyAndStartAt`: replaces the log and all snapshots with `snapshot`. Returns the bytes freed.
    pub(in crate::kafka::kraft::raft) fn begin_with(&mut self, snapshot: Arc<Snapshot>) -> u64 {
        let old = self.snapshots.iter().map(|old| u64::from(old.size())).sum::<u64>() + self.bytes;
        let EpochEnd { epoch, end_offset } = snapshot.id;
        *self = Self {
            start: end_offset,
            end: end_offset,
            synced: end_offset,
            base: snapshot.digest,
            // The epoch's real start offset is unknown, and is never reported.
            epochs: vec![EpochStart { epoch, start: 0 }],
            voters: snapshot.voters.clone().into_iter().collect(),
            snapshots: vec![snapshot],
            generation: self.generation + 1,
            ..Self::default()
        };
        old
    }

    /// Drops the records that the newest snapshot does not cover. Returns the bytes freed.
    pub(in crate::kafka::kraft::raft) fn discard(&mut self) -> u64 {
        match self.latest_snapshot().cloned() {
            Some(latest) => self.begin_with(Arc::clone(&latest)).saturating_sub(latest.size().into()),
            None => self.truncate(0),
        }
    }

    /// On startup, restarts the log from the newest snapshot if the log ends before it (`truncateToLatestSnapshot`).
    pub(super) fn recover(&mut self) {
        if let Some(latest) = self.latest_snapshot().filter(|latest| latest.id.end_offset > self.end).cloned() {
            self.begin_with(latest);
        }
    }
}
