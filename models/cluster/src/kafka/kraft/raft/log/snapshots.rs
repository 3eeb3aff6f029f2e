//! Snapshots beside a log, which may begin where one of them ends.

use std::sync::Arc;

use faultline_types::time::Instant;

use super::{EpochStart, Log};
use crate::kafka::kraft::config::QuorumConfig;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::protocol::EpochEnd;

impl Log {
    /// The empty log of a disk that was formatted with the first voters.
    pub(in crate::kafka::kraft::raft) fn formatted() -> Self {
        Self { snapshots: vec![Arc::new(Snapshot::of_format())], ..Self::default() }
    }

    /// The newest snapshot of any records.
    pub(in crate::kafka::kraft::raft) fn latest_snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshots.last().filter(|snapshot| snapshot.id.end_offset > 0)
    }

    /// The snapshot of that name.
    pub(in crate::kafka::kraft::raft) fn snapshot(&self, id: EpochEnd) -> Option<&Arc<Snapshot>> {
        self.snapshots.iter().find(|snapshot| snapshot.id == id)
    }

    /// What a reader is to take first that ends at `offset`, in epoch `epoch` (`tryCompleteFetchRequest`, `validateOffsetAndEpoch`). One
    /// without any records is always better off with a snapshot.
    pub(in crate::kafka::kraft::raft) fn snapshot_for(&self, offset: u64, epoch: i32) -> Option<&Arc<Snapshot>> {
        let earliest = self.snapshots.first()?.id.epoch;
        let is_behind = offset == 0 || offset < self.start || epoch < earliest;
        let parts_at_start = self.start > 0 && offset == self.start && epoch != earliest;
        self.latest_snapshot().filter(|_| is_behind || parts_at_start)
    }

    /// A snapshot of all below `end`, which has come to `image`; none if the log does not reach down there any more, or if there is one.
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

    /// A snapshot of its own is on the disk.
    pub(in crate::kafka::kraft::raft) fn add_snapshot(&mut self, snapshot: Snapshot) {
        self.snapshots.push(Arc::new(snapshot));
    }

    /// Whether [`Log::clean`] may find something.
    pub(in crate::kafka::kraft::raft) fn has_older_snapshots(&self) -> bool {
        self.snapshots.len() > 1
    }

    /// `maybeClean`: while there is a newer one, the oldest snapshot goes if it is too old, or if all together is too much; the log then begins
    /// where the next one ends. Its files are deleted as a whole, after a gigabyte or a week: what lies below goes on taking its place on the
    /// disk. Returns the bytes of the snapshots that have gone.
    pub(in crate::kafka::kraft::raft) fn clean(&mut self, config: &QuorumConfig, now: Instant) -> u64 {
        let size = |snapshot: &Arc<Snapshot>| u64::from(snapshot.size());
        let mut kept: u64 = self.snapshots.iter().map(size).sum();
        let mut freed = 0;
        while let [oldest, next, ..] = &self.snapshots[..] {
            let is_too_much = u64::try_from(config.retention_bytes).is_ok_and(|most| self.bytes + kept > most);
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

    /// `truncateFullyAndStartAt`: the snapshot takes the place of all that is there. Returns the bytes that have gone.
    pub(in crate::kafka::kraft::raft) fn begin_with(&mut self, snapshot: Arc<Snapshot>) -> u64 {
        let old = self.snapshots.iter().map(|old| u64::from(old.size())).sum::<u64>() + self.bytes;
        let EpochEnd { epoch, end_offset } = snapshot.id;
        *self = Self {
            start: end_offset,
            end: end_offset,
            synced: end_offset,
            base: snapshot.digest,
            // Where that epoch begins is not known, and nobody is told.
            epochs: vec![EpochStart { epoch, start: 0 }],
            voters: snapshot.voters.clone().into_iter().collect(),
            snapshots: vec![snapshot],
            generation: self.generation + 1,
            ..Self::default()
        };
        old
    }

    /// The node starts: where the log ends before the newest snapshot does, it begins with that (`truncateToLatestSnapshot`).
    pub(super) fn recover(&mut self) {
        if let Some(latest) = self.latest_snapshot().filter(|latest| latest.id.end_offset > self.end).cloned() {
            self.begin_with(latest);
        }
    }
}
