//! A server's persistent state: the transaction log with its sync thread, the newest snapshot, and the two epochs.

use std::collections::VecDeque;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{DiskToken, Zxid};
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Instant;

use super::log::{Log, Position, Proposal};
use super::tree::DataTree;
use crate::messages::Ctx;
use crate::write_times::WriteTimes;

/// A transaction queued for the sync thread, and the role that waits for it.
#[derive(Clone, Debug, Hash)]
pub(super) struct SyncRequest {
    pub(super) proposal: Proposal,
    /// The generation of the [`super::Server`] when it was queued. Acknowledgements for an earlier role are dropped.
    pub(super) generation: u32,
}

/// The purpose of an fsync.
#[derive(Clone, Debug, Hash)]
pub(super) enum DiskOp {
    /// A batch of the sync thread.
    Flush(Vec<SyncRequest>),
    /// A flush of the whole log before an election, when the role's shutdown waits for the sync thread to exit.
    Join,
    /// `acceptedEpoch`.
    AcceptedEpoch(u32),
    /// `currentEpoch`.
    CurrentEpoch(u32),
    /// The snapshot or transactions that a learner received during synchronisation.
    Synchronised,
}

#[derive(Clone, Debug, Hash)]
struct Pending {
    op: DiskOp,
    generation: u32,
    covers: usize,
    truncations: u32,
}

/// A finished fsync.
pub(super) struct Done {
    pub(super) op: DiskOp,
    pub(super) generation: u32,
    /// Set if more of the log is durable than before.
    pub(super) synced: Option<Position>,
}

/// The log, snapshot and epochs of a server, with its pending fsyncs.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Storage {
    log: Log,
    /// Number of transactions covered by an fsync.
    synced: usize,
    /// The newest snapshot, with the length of the log that it covers.
    snapshot: Option<(usize, DataTree)>,
    pub(super) accepted_epoch: u32,
    pub(super) current_epoch: u32,
    /// The sync thread's queue and user-space buffer, which are lost in a crash.
    queue: VecDeque<SyncRequest>,
    flushing: bool,
    /// Whether the sync thread has been started but has not run yet.
    held: bool,
    /// Whether the sync thread has been woken but has not run yet.
    waking: bool,
    pending: ChunkedMap<DiskToken, Pending>,
    next_token: u64,
    /// Incremented on truncation, so that a flush in progress does not cover the records that replace the truncated
    /// ones.
    truncations: u32,
    since_snapshot: u32,
    write_times: WriteTimes,
}

impl Storage {
    pub(super) fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the log length at the newest snapshot. Earlier transactions are not in `committedLog` after a restart.
    pub(super) fn snapshot_len(&self) -> usize {
        self.snapshot.as_ref().map_or(0, |(len, _)| *len)
    }

    pub(super) fn last_zxid(&self) -> Zxid {
        self.log.end().zxid
    }

    /// Returns the position up to which the log was fsynced or survived a power loss.
    pub(super) fn durable(&self) -> Position {
        self.log.position(self.synced)
    }

    pub(super) fn has_unsynced(&self) -> bool {
        self.synced < self.log.len()
    }

    pub(super) fn queued(&self) -> impl Iterator<Item = &Proposal> {
        self.queue.iter().map(|request| &request.proposal)
    }

    /// Writes a record. It survives a process crash from now on, but a host crash only after an fsync.
    pub(super) fn append(&mut self, ctx: &mut Ctx<'_>, proposal: Proposal) -> Result<(), DiskError> {
        // A duplicate record occurs only with ZOOKEEPER-4712.
        if proposal.zxid() <= self.last_zxid()
            && let at = self.log.count_through(proposal.zxid())
            && at > 0
            && *self.log.get(at - 1) == proposal
        {
            return Ok(());
        }
        ctx.write(u64::from(proposal.txn().size()))?;
        self.write_times.note(ctx.now, self.log.len() as u64);
        self.log.push(proposal);
        self.since_snapshot += 1;
        Ok(())
    }

    pub(super) fn enqueue(&mut self, proposal: Proposal, generation: u32) {
        self.queue.push_back(SyncRequest { proposal, generation });
    }

    /// Holds queued records until [`Storage::release`], while the sync thread is starting.
    pub(super) fn hold(&mut self) {
        self.held = true;
    }

    /// Marks the newly started sync thread as running.
    pub(super) fn release(&mut self) {
        self.held = false;
    }

    /// Wakes the sync thread if it is asleep and has work. Returns whether it did.
    pub(super) fn wake(&mut self) -> bool {
        let sleeps = !self.flushing && !self.held && !self.waking;
        let wakes = sleeps && !self.queue.is_empty();
        self.waking |= wakes;
        wakes
    }

    /// Marks the woken sync thread as running.
    pub(super) fn awake(&mut self) {
        self.waking = false;
    }

    /// `SyncRequestProcessor.run`: group commit. Appends what is queued, at most a batch, and starts its fsync unless
    /// one is under way. With `forceSync=no` the batch is returned at once.
    pub(super) fn pump(&mut self, ctx: &mut Ctx<'_>, force_sync: bool) -> Result<Vec<SyncRequest>, DiskError> {
        if self.flushing || self.held || self.waking || self.queue.is_empty() {
            return Ok(Vec::new());
        }
        let count = self.queue.len().min(MAX_BATCH_SIZE);
        let batch: Vec<_> = self.queue.drain(..count).collect();
        for request in &batch {
            self.append(ctx, request.proposal.clone())?;
        }
        if !force_sync {
            return Ok(batch);
        }
        self.flushing = true;
        let generation = batch[0].generation;
        self.fsync(ctx, DiskOp::Flush(batch), generation);
        Ok(Vec::new())
    }

    /// Appends everything that is queued without waiting for it to be synced.
    pub(super) fn drain(&mut self, ctx: &mut Ctx<'_>) -> Result<(), DiskError> {
        (self.held, self.waking) = (false, false);
        for request in std::mem::take(&mut self.queue) {
            self.append(ctx, request.proposal)?;
        }
        Ok(())
    }

    /// Starts an fsync that covers all that was written so far.
    pub(super) fn fsync(&mut self, ctx: &mut Ctx<'_>, op: DiskOp, generation: u32) {
        self.next_token += 1;
        let token = DiskToken(self.next_token);
        self.pending.insert(token, Pending { op, generation, covers: self.log.len(), truncations: self.truncations });
        ctx.fsync(token);
    }

    /// Records a failed fsync, after which its records are still only in the page cache. Returns whether it was pending.
    pub(super) fn fail(&mut self, token: DiskToken) -> bool {
        let Some(pending) = self.pending.remove(&token) else { return false };
        self.flushing &= !matches!(pending.op, DiskOp::Flush(_));
        true
    }

    /// Drops the requests of a sync thread that has died.
    pub(super) fn discard_queue(&mut self) {
        self.queue.clear();
    }

    /// Records a successful fsync.
    pub(super) fn complete(&mut self, token: DiskToken) -> Option<Done> {
        let Pending { op, generation, covers, truncations } = self.pending.remove(&token)?;
        if matches!(op, DiskOp::Flush(_)) {
            self.flushing = false;
        }
        let more = truncations == self.truncations && covers > self.synced;
        if more {
            self.synced = covers;
        }
        Some(Done { op, generation, synced: more.then(|| self.log.position(covers)) })
    }

    /// Durably truncates the log to its first `len` transactions (`FileTxnLog.truncate`). Later snapshots are deleted
    /// too. That is Faultline's own rule: keeping them causes ZOOKEEPER-1549 and ZOOKEEPER-4837.
    pub(super) fn truncate(&mut self, ctx: &mut Ctx<'_>, len: usize) {
        let gone: u64 = (len..self.log.len()).map(|at| u64::from(self.log.get(at).txn().size())).sum();
        ctx.free(gone);
        self.log.truncate(len);
        self.write_times.truncate(len as u64);
        self.synced = self.synced.min(len);
        self.truncations += 1;
        self.snapshot = self.snapshot.take().filter(|(at, _)| *at <= len);
    }

    /// Writes a snapshot of `tree` without an fsync. A snapshot covers a prefix of the log, so it is skipped while the
    /// tree is ahead of the log, as happens when commits overtake the local disk.
    pub(super) fn take_snapshot(&mut self, ctx: &mut Ctx<'_>, tree: &DataTree) -> Result<(), DiskError> {
        let len = self.log.count_through(tree.applied().zxid);
        if self.log.position(len) != tree.applied() {
            return Ok(());
        }
        ctx.write(tree.bytes())?;
        self.snapshot = Some((len, tree.clone()));
        self.since_snapshot = 0;
        Ok(())
    }

    /// Returns whether the log has grown by `snapCount` since the last snapshot.
    pub(super) fn snapshot_due(&self, snap_count: u32) -> bool {
        self.since_snapshot >= snap_count
    }

    /// Replaces the log with the leader's history up to a received snapshot. Real servers keep their older logs and
    /// snapshots. Sharing the leader's history has the same effect: a later TRUNC always has something to truncate.
    ///
    /// The snapshot is already on disk (`syncSnapshot`). Returns the new end of the log.
    pub(super) fn replace(&mut self, log: Log, tree: &DataTree) -> Position {
        self.synced = log.len();
        self.write_times = WriteTimes::default();
        self.truncations += 1;
        self.snapshot = Some((log.len(), tree.clone()));
        self.log = log;
        self.since_snapshot = 0;
        self.log.end()
    }

    /// `loadDataBase`: the newest snapshot and everything logged after it.
    pub(super) fn load(&self) -> DataTree {
        let (from, mut tree) = self.snapshot.clone().unwrap_or_default();
        let mut ignored = Vec::new();
        for at in from..self.log.len() {
            // The results are unused: the requests were answered or lost in an earlier incarnation.
            let _ = tree.apply(self.log.get(at), &mut ignored);
            ignored.clear();
        }
        tree
    }

    /// Records that the kernel has written back what was appended before `before`. That matters with `forceSync=no`.
    pub(super) fn write_back(&mut self, before: Instant) {
        self.write_times.write_back(before, self.log.len() as u64);
    }

    /// Applies a crash. Returns whether written records were lost.
    pub(super) fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        self.queue.clear();
        self.pending.clear();
        self.flushing = false;
        (self.held, self.waking) = (false, false);
        if loss == Loss::Memory {
            return false;
        }
        if loss == Loss::Disk {
            let lost = self.log.len() > 0;
            *self = Self { next_token: self.next_token, truncations: self.truncations + 1, ..Self::default() };
            return lost;
        }
        let on_disk = self.synced.max(self.write_times.written_back() as usize);
        let keep = match loss {
            Loss::Unsynced => on_disk,
            _ => random.within(on_disk as u64, self.log.len() as u64) as usize,
        };
        let lost = keep < self.log.len();
        self.log.truncate(keep);
        self.write_times.truncate(keep as u64);
        self.truncations += 1;
        // The records that the kernel happened to write out are durable; a snapshot beyond them is not.
        self.synced = keep;
        self.snapshot = self.snapshot.take().filter(|(at, _)| *at <= keep);
        lost
    }
}

/// `zookeeper.maxBatchSize`.
const MAX_BATCH_SIZE: usize = 1000;
