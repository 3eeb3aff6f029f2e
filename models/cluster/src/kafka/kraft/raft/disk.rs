//! A quorum node's persistent state: the log, and the `quorum-state` file with its epoch, vote and known leader. The
//! Raft thread blocks while they are flushed.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, DiskToken};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Instant;

use super::log::Log;
use crate::kafka::kraft::config::QuorumConfig;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::records::Batch;
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::kraft::voters::{Directory, Voters};
use crate::messages::Ctx;

/// `ElectionState`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Election {
    pub(super) epoch: i32,
    /// The epoch's leader, once known.
    pub(super) leader: Option<BrokerId>,
    /// The candidate this node voted for in the epoch.
    pub(super) voted: Option<BrokerId>,
}

#[derive(Clone, Debug, Hash)]
enum Write {
    Election(Election),
    /// A flush of the log up to this end offset and generation (`Log::mark`).
    Log((u64, u64)),
    /// A snapshot that replaces the log once it is flushed.
    Snapshot(Arc<Snapshot>),
}

/// The log and election state of a quorum node, with its pending flushes.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    log: Log,
    /// The directory id.
    pub(super) directory: Directory,
    /// The initial voters, which apply until the log has a voters record. They come from `controller.quorum.voters` or
    /// from `kafka-storage.sh format`.
    formatted: Voters,
    /// Whether this disk replaces a lost one and has not been used yet.
    pub(super) is_replacement: bool,
    /// Whether the log has a producer snapshot, which every recovery and every clean shutdown writes.
    pub(super) has_producer_snapshot: bool,
    /// The in-memory election state.
    pub(super) election: Election,
    /// The election state on disk. The file is written to a temporary name, flushed and renamed.
    stored: Election,
    under_way: ChunkedMap<u64, Write>,
    next: u64,
}

impl Disk {
    /// Creates an empty disk.
    pub(super) fn new(directory: Directory, formatted: Voters) -> Self {
        let log = if directory == Directory::ANY || formatted.is_empty() { Log::default() } else { Log::formatted() };
        Self { log, directory, formatted, ..Self::default() }
    }

    /// Returns the latest voter set that this node knows (`lastVoterSet`).
    pub(super) fn voters(&self) -> &Voters {
        self.log.voters().map_or(&self.formatted, |(_, voters)| voters)
    }

    pub(super) fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the persisted vote and its epoch.
    pub(super) fn vote(&self) -> Option<(i32, BrokerId)> {
        self.stored.voted.map(|candidate| (self.stored.epoch, candidate))
    }

    /// Returns whether the thread is waiting for a flush.
    pub(super) fn is_busy(&self) -> bool {
        !self.under_way.is_empty()
    }

    /// Drops the records that the newest snapshot does not cover.
    pub(super) fn discard_log(&mut self, ctx: &mut Ctx<'_>) {
        ctx.free(self.log.discard());
    }

    /// Stores the epoch, the vote and the leader.
    pub(super) fn store(&mut self, ctx: &mut Ctx<'_>, election: Election) -> Result<(), DiskError> {
        self.election = election;
        ctx.write(ELECTION_BYTES)?;
        ctx.free(ELECTION_BYTES);
        self.flush(ctx, Write::Election(election));
        Ok(())
    }

    /// Starts an epoch in which this node leads.
    pub(super) fn begin_epoch(&mut self) {
        self.log.begin_epoch(self.election.epoch);
    }

    /// Appends a batch, without waiting for the disk.
    pub(super) fn append(&mut self, ctx: &mut Ctx<'_>, batch: Arc<Batch>) -> Result<(), DiskError> {
        ctx.write(batch.size().into())?;
        self.log.note_write(ctx.now);
        self.log.append(batch);
        Ok(())
    }

    /// Flushes what has been appended.
    pub(super) fn flush_log(&mut self, ctx: &mut Ctx<'_>) {
        if self.log.has_unsynced() {
            self.flush(ctx, Write::Log(self.log.mark()));
        }
    }

    /// Truncates the log at the point of divergence from the leader.
    pub(super) fn truncate(&mut self, ctx: &mut Ctx<'_>, end: u64) {
        ctx.free(self.log.truncate(end));
    }

    /// Writes `image` as a snapshot of all records below `end`. In Kafka another thread writes and flushes it, and the
    /// log is kept until then. A snapshot that does not fit on the disk is skipped.
    pub(super) fn write_snapshot(&mut self, ctx: &mut Ctx<'_>, end: u64, image: &Image) {
        if let Some(snapshot) = self.log.snapshot_of(end, image, ctx.now)
            && ctx.write(snapshot.size().into()).is_ok()
        {
            self.log.add_snapshot(snapshot);
        }
    }

    /// Stores a snapshot from the leader. It replaces the log once flushed.
    pub(super) fn take_snapshot(&mut self, ctx: &mut Ctx<'_>, snapshot: Arc<Snapshot>) -> Result<(), DiskError> {
        ctx.write(snapshot.size().into())?;
        self.flush(ctx, Write::Snapshot(snapshot));
        Ok(())
    }

    /// Deletes snapshots that are past retention.
    pub(super) fn clean(&mut self, ctx: &mut Ctx<'_>, config: &QuorumConfig) {
        ctx.free(self.log.clean(config, ctx.now));
    }

    fn flush(&mut self, ctx: &mut Ctx<'_>, write: Write) {
        self.next += 1;
        self.under_way.insert(self.next, write);
        ctx.fsync(DiskToken(FIRST_TOKEN + self.next));
    }

    /// Handles a disk completion. Returns `None` if the token belongs to another component.
    pub(super) fn complete(
        &mut self,
        ctx: &mut Ctx<'_>,
        token: DiskToken,
        result: Result<(), DiskError>,
    ) -> Option<Result<(), DiskError>> {
        let write = self.under_way.remove(&token.0.checked_sub(FIRST_TOKEN)?)?;
        if result.is_ok() {
            match write {
                Write::Election(election) => self.stored = election,
                Write::Log(mark) => self.log.mark_synced(mark),
                Write::Snapshot(snapshot) => ctx.free(self.log.begin_with(snapshot)),
            }
        }
        Some(result)
    }

    /// Records that the kernel has written back what was appended before `before`.
    pub(super) fn write_back(&mut self, before: Instant) {
        self.log.write_back(before);
    }

    /// Applies a crash. Returns whether any data written to the log was lost.
    pub(super) fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        self.under_way.clear();
        self.election = self.stored;
        match loss {
            Loss::Memory => {
                self.log.reload();
                false
            }
            Loss::PageCache => self.log.lose_page_cache(|unsynced| random.below(unsynced + 1)) > 0,
            Loss::Unsynced => self.log.lose_page_cache(|_| 0) > 0,
            Loss::Disk => {
                let lost = self.log.end() > 0;
                // A static quorum's voters survive the loss of the disk, because `controller.quorum.voters` is in a
                // configuration file elsewhere; they apply until kraft.version is upgraded. In a dynamic quorum, the
                // new disk is formatted without voters.
                let (directory, formatted) = if self.directory == Directory::ANY && self.log.voters().is_none() {
                    (Directory::ANY, std::mem::take(&mut self.formatted))
                } else {
                    (self.directory.replaced(), Voters::default())
                };
                *self = Self { next: self.next, is_replacement: true, ..Self::new(directory, formatted) };
                lost
            }
        }
    }
}

/// The Raft thread's disk tokens are larger than those of a broker's other threads.
const FIRST_TOKEN: u64 = 1 << 62;
/// `quorum-state`.
const ELECTION_BYTES: u64 = 100;
