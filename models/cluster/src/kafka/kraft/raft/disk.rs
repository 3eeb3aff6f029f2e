//! What a node of the quorum keeps on disk: the log, and the file `quorum-state` with its epoch, its vote and the leader that it knows.
//! The thread that writes them waits for the disk.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::{BrokerId, DiskToken};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;

use super::log::Log;
use crate::kafka::kraft::config::QuorumConfig;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::records::Batch;
use crate::kafka::kraft::snapshot::Snapshot;
use crate::kafka::kraft::voters::{Directory, Voters};
use crate::world::Ctx;

/// `ElectionState`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Election {
    pub(super) epoch: i32,
    /// Who leads in the epoch, once that is known.
    pub(super) leader: Option<BrokerId>,
    /// For whom this node has voted in the epoch.
    pub(super) voted: Option<BrokerId>,
}

#[derive(Clone, Debug, Hash)]
enum Write {
    Election(Election),
    /// The log up to this mark.
    Log((u64, u64)),
    /// A snapshot that takes the place of the log when it is there.
    Snapshot(Arc<Snapshot>),
}

/// See the module.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    log: Log,
    /// Which one it is.
    pub(super) directory: Directory,
    /// Who votes as long as the log does not tell: `controller.quorum.voters`, or what `kafka-storage.sh format` wrote.
    formatted: Voters,
    /// Whether it has taken the place of a lost one, and has not been used.
    pub(super) is_replacement: bool,
    /// As the thread knows it.
    pub(super) election: Election,
    /// As the file has it: it is written aside, flushed and renamed.
    stored: Election,
    under_way: BTreeMap<u64, Write>,
    next: u64,
}

impl Disk {
    /// An empty disk.
    pub(super) fn new(directory: Directory, formatted: Voters) -> Self {
        let log = if directory == Directory::ANY || formatted.is_empty() { Log::default() } else { Log::formatted() };
        Self { log, directory, formatted, ..Self::default() }
    }

    /// Who votes, as far as this node knows (`lastVoterSet`).
    pub(super) fn voters(&self) -> &Voters {
        self.log.voters().map_or(&self.formatted, |(_, voters)| voters)
    }

    pub(super) fn log(&self) -> &Log {
        &self.log
    }

    /// The vote that is stored, with its epoch.
    pub(super) fn vote(&self) -> Option<(i32, BrokerId)> {
        self.stored.voted.map(|candidate| (self.stored.epoch, candidate))
    }

    /// Whether the thread waits for a flush.
    pub(super) fn is_busy(&self) -> bool {
        !self.under_way.is_empty()
    }

    /// Stores the epoch, the vote and the leader.
    pub(super) fn store(&mut self, ctx: &mut Ctx<'_>, election: Election) -> Result<(), DiskError> {
        self.election = election;
        ctx.write(ELECTION_BYTES)?;
        ctx.free(ELECTION_BYTES);
        self.flush(ctx, Write::Election(election));
        Ok(())
    }

    /// An epoch of one's own begins.
    pub(super) fn begin_epoch(&mut self) {
        self.log.begin_epoch(self.election.epoch);
    }

    /// Appends a batch, without waiting for the disk.
    pub(super) fn append(&mut self, ctx: &mut Ctx<'_>, batch: Arc<Batch>) -> Result<(), DiskError> {
        ctx.write(batch.size().into())?;
        self.log.append(batch);
        Ok(())
    }

    /// Flushes what has been appended.
    pub(super) fn flush_log(&mut self, ctx: &mut Ctx<'_>) {
        if self.log.has_unsynced() {
            self.flush(ctx, Write::Log(self.log.mark()));
        }
    }

    /// Cuts the log where it parts from the leader's.
    pub(super) fn truncate(&mut self, ctx: &mut Ctx<'_>, end: u64) {
        ctx.free(self.log.truncate(end));
    }

    /// Writes a snapshot of all below `end`, which has come to `image`. Another thread does, and flushes it before it counts: the log is
    /// there as long. One that does not fit on the disk is left out.
    pub(super) fn write_snapshot(&mut self, ctx: &mut Ctx<'_>, end: u64, image: &Image) {
        if let Some(snapshot) = self.log.snapshot_of(end, image, ctx.now)
            && ctx.write(snapshot.size().into()).is_ok()
        {
            self.log.add_snapshot(snapshot);
        }
    }

    /// Stores a snapshot of the leader's. The log gives way to it once it is flushed.
    pub(super) fn take_snapshot(&mut self, ctx: &mut Ctx<'_>, snapshot: Arc<Snapshot>) -> Result<(), DiskError> {
        ctx.write(snapshot.size().into())?;
        self.flush(ctx, Write::Snapshot(snapshot));
        Ok(())
    }

    /// Deletes snapshots that are not to be kept.
    pub(super) fn clean(&mut self, ctx: &mut Ctx<'_>, config: &QuorumConfig) {
        ctx.free(self.log.clean(config, ctx.now));
    }

    fn flush(&mut self, ctx: &mut Ctx<'_>, write: Write) {
        self.next += 1;
        self.under_way.insert(self.next, write);
        ctx.fsync(DiskToken(FIRST_TOKEN + self.next));
    }

    /// A request to the disk has ended. `None` if it was somebody else's.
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

    /// The process has ended. Returns whether anything that it had written to the log is lost.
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
                // `controller.quorum.voters` stands in a file that is not on this disk, until an upgrade makes it void. Whoever joins a
                // quorum whose voters can change has its new disk formatted without any.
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

/// Tokens of the quorum's thread are larger than those of the other threads of a broker.
const FIRST_TOKEN: u64 = 1 << 62;
/// `quorum-state`.
const ELECTION_BYTES: u64 = 100;
