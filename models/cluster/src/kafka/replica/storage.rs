//! Disk requests in flight, and the two checkpoint files. Appends go to the page cache; only the requests in this
//! module fsync.

use std::sync::Arc;

use faultline_types::id::{BrokerId, DiskToken, TopicPartition};
use faultline_types::process::{DiskError, Loss, WriteBack};
use faultline_types::random::Random;
use faultline_types::sorted_map::SortedMap;
use faultline_types::time::Span;

use super::log::Log;
use super::log_dirs::Dirs;
use super::partition::Partition;
use super::{CoordinatorEvent, Partitions, ReplicaManager, ReplicaTimer};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::metadata_cache::MetadataCache;
use crate::messages::{Ctx, Timer};

/// Approximate size of one line of a checkpoint file.
const CHECKPOINT_ENTRY_BYTES: u64 = 20;

/// `LogManager.InitialTaskDelayMs`: background tasks begin this long after the start.
const INITIAL_TASK_DELAY: Span = Span::from_secs(30);

/// An interval that no run outlasts, and that a timer can still hold: about 50 days.
const NEVER_MS: u64 = u32::MAX as u64;

/// A checkpoint file: one offset per partition, sorted by partition. It is written to a temporary file, fsynced and
/// renamed.
pub(super) type Checkpoint = Arc<[(TopicPartition, u64)]>;

/// The operation that waits for a log flush.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum FlushWaiter {
    /// No waiter: rolled segments and timed flushes.
    None,
    /// A produce response.
    Produce(u64),
    /// A fetcher thread: source and number.
    Fetcher(BrokerId, u16),
}

/// Purpose of a disk request.
#[derive(Clone, Debug, Hash)]
pub(super) enum Flush {
    Log {
        partition: TopicPartition,
        offset: u64,
        generation: u64,
        waiter: FlushWaiter,
    },
    HighWatermarks(Checkpoint),
    RecoveryPoints(Checkpoint),
    /// The read that recovers a directory.
    Recovery(u8),
    /// A log read for the group coordinator.
    Load(u64),
    /// A read for the transaction coordinator.
    TransactionLoad(u64),
    /// The final flush of a clean shutdown.
    Shutdown,
}

/// Disk requests in flight, and the contents of the checkpoint files.
#[derive(Clone, Debug, Hash)]
pub(super) struct Storage {
    next: u64,
    in_flight: SortedMap<u64, Flush>,
    pub(super) high_watermarks: Checkpoint,
    pub(super) recovery_points: Checkpoint,
    pub(super) dirs: Dirs,
}

impl Storage {
    /// Creates empty storage with `dirs` log directories.
    pub(super) fn new(dirs: usize) -> Self {
        let none: Checkpoint = Arc::new([]);
        Self {
            next: 0,
            in_flight: SortedMap::default(),
            high_watermarks: Arc::clone(&none),
            recovery_points: none,
            dirs: Dirs::new(dirs),
        }
    }

    /// Flushes a log up to `offset`.
    pub(super) fn flush_log(&mut self, ctx: &mut Ctx<'_>, partition: &Partition, offset: u64, waiter: FlushWaiter) {
        let generation = partition.log.generation();
        let token = self.begin(Flush::Log { partition: partition.id, offset, generation, waiter });
        ctx.fsync(token);
    }

    /// Reads a log for the group coordinator.
    pub(super) fn read_log(&mut self, ctx: &mut Ctx<'_>, load: u64, bytes: u64) {
        let token = self.begin(Flush::Load(load));
        ctx.read(token, bytes);
    }

    /// Like [`Self::read_log`], for the transaction coordinator.
    pub(super) fn read_transaction_log(&mut self, ctx: &mut Ctx<'_>, load: u64, bytes: u64) {
        let token = self.begin(Flush::TransactionLoad(load));
        ctx.read(token, bytes);
    }

    /// Forgets a deleted log, so that its flushes and its recovery point do not apply to a new log of the same partition.
    /// Its high watermark does if `keeps_hw` is set, as in Kafka, whose checkpoint has the entry until it is next written.
    pub(super) fn forget_log(&mut self, id: TopicPartition, dir: u8, keeps_hw: bool) {
        let forget = |checkpoint: &mut Checkpoint| {
            *checkpoint = checkpoint.iter().copied().filter(|(partition, _)| *partition != id).collect();
        };
        forget(&mut self.recovery_points);
        if !keeps_hw {
            forget(&mut self.high_watermarks);
        }

        for (_, flush) in self.in_flight.iter_mut() {
            match flush {
                Flush::RecoveryPoints(checkpoint) => forget(checkpoint),
                Flush::HighWatermarks(checkpoint) if !keeps_hw => forget(checkpoint),
                Flush::Log { partition, offset, .. } if *partition == id => *offset = 0,
                _ => {}
            }
        }
        self.dirs.forget(dir);
    }

    /// Drops the requests in flight and keeps the file contents.
    fn crash(&mut self) {
        self.in_flight.clear();
        self.dirs.crash();
    }

    /// Registers a disk request and returns its token.
    pub(super) fn begin(&mut self, what: Flush) -> DiskToken {
        self.next += 1;
        self.in_flight.insert(self.next, what);
        DiskToken(self.next)
    }

    /// Writes a checkpoint file in each directory. Kafka's files list only their own directory's logs; the model keeps
    /// one list for all.
    fn write_checkpoint(&mut self, ctx: &mut Ctx<'_>, what: Flush, entries: usize) {
        // The scheduler runs one instance of a task at a time: the next one waits for a slow fsync.
        if self.in_flight.values().any(|other| std::mem::discriminant(other) == std::mem::discriminant(&what)) {
            return;
        }
        let online = self.dirs.online();
        let bytes = (entries as u64 * CHECKPOINT_ENTRY_BYTES).div_ceil(online.len().max(1) as u64);
        for dir in online {
            match ctx.write_to(dir, bytes) {
                Ok(()) => ctx.free(bytes),
                Err(error) => self.dirs.report(dir, error),
            }
        }
        let token = self.begin(what);
        ctx.fsync(token);
    }
}

impl ReplicaManager {
    /// Returns whether the logs are loaded.
    pub fn is_loaded(&self) -> bool {
        self.loaded
    }

    /// Handles a completed disk request.
    pub fn on_disk(
        &mut self,
        ctx: &mut Ctx<'_>,
        _cache: &MetadataCache,
        token: DiskToken,
        result: Result<(), DiskError>,
    ) {
        let Some(done) = self.shared.storage.in_flight.remove(token.0) else { return };
        let result = match &done {
            Flush::Log { partition, .. } => self
                .partitions
                .get(*partition)
                .map_or(result, |partition| result.and_then(|()| ctx.check_dir(partition.dir))),
            Flush::Recovery(dir) => result.and_then(|()| ctx.check_dir(*dir)),
            _ => result,
        };
        if let Flush::Shutdown = done {
            return self.on_closed(ctx, result);
        }
        if let Err(error) = result {
            let dirs = &mut self.shared.storage.dirs;
            match done {
                Flush::Log { partition, .. } => {
                    if let Some(partition) = self.partitions.get(partition) {
                        dirs.report(partition.dir, error);
                    }
                }
                Flush::Recovery(dir) => dirs.report(dir, error),
                // One disk request stands for the checkpoint files of all directories, so an error fails all of them.
                _ => dirs.online().into_iter().for_each(|dir| dirs.report(dir, error)),
            }
            return;
        }
        match done {
            Flush::Shutdown => {}
            Flush::Recovery(dir) => self.recovered(ctx, dir),
            Flush::Load(load) => self.coordinator_events.push(CoordinatorEvent::Read { load }),
            Flush::TransactionLoad(load) => self.shared.produces.for_transactions.push(CoordinatorEvent::Read { load }),
            Flush::HighWatermarks(checkpoint) => self.shared.storage.high_watermarks = checkpoint,
            Flush::RecoveryPoints(checkpoint) => self.shared.storage.recovery_points = checkpoint,
            Flush::Log { partition, offset, generation, waiter } => {
                if let Some(partition) = self.partitions.get_mut(partition) {
                    partition.log.mark_synced(offset, generation);
                    partition.flushed_at = ctx.now;
                }
                match waiter {
                    FlushWaiter::None => {}
                    FlushWaiter::Produce(produce) => self.shared.produces.done(ctx, &mut self.shared.answers, produce),
                    FlushWaiter::Fetcher(source, number) => self.on_fetcher_flushed(ctx, (source, number)),
                }
            }
        }
    }

    /// Records that the kernel has written the old records of the logs back.
    pub(in crate::kafka) fn write_back(&mut self, done: WriteBack) {
        for partition in self.partitions.values_mut().chain(self.offline.values_mut()) {
            if done.includes(partition.dir) {
                partition.log.write_back(done.before);
            }
        }
    }

    /// Simulates a crash. A process crash loses nothing that was written; a power loss keeps only a random prefix of
    /// the unflushed data. Returns whether any written data was lost.
    pub fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        let mut lost = false;
        self.shared.storage.crash();
        let mut survivors = Partitions::default();
        let (online, offline) = (std::mem::take(&mut self.partitions), std::mem::take(&mut self.offline));
        for partition in online.values().chain(offline.values()) {
            self.backlogs.note_segment_size(partition);
            let mut log = partition.log.clone();
            lost |= match loss {
                Loss::Memory => false,
                Loss::PageCache => log.lose_page_cache(|unsynced| random.below(unsynced + 1)),
                Loss::Unsynced => log.lose_page_cache(|_| 0),
                Loss::Disk => log.log_end() > 0,
            };
            survivors
                .insert(partition.id, Box::new(Partition::new(partition.id, partition.topic_id, partition.dir, log)));
        }
        let storage = std::mem::replace(&mut self.shared.storage, Storage::new(0));
        let vanished = std::mem::take(&mut self.vanished);
        let backlogs = std::mem::take(&mut self.backlogs);
        let shared = &self.shared;
        let addresses = Arc::clone(&self.addresses);
        let racks = Arc::clone(&shared.racks);
        *self = Self::new(
            shared.broker,
            Arc::clone(&shared.log_configs.file),
            shared.defects,
            shared.release,
            addresses,
            racks,
        );
        (self.vanished, self.backlogs) = (vanished, backlogs);
        if loss == Loss::Disk {
            self.vanished.extend(survivors.keys());
        } else {
            self.partitions = survivors;
            self.shared.storage = storage;
        }
        lost
    }

    /// Starts the scheduler's periodic tasks, once the logs are loaded.
    pub(super) fn start_background_tasks(&mut self, ctx: &mut Ctx<'_>) {
        let first_check = self.shared.timer_phase.offset(ctx, self.shared.lag_max() / 2);
        self.schedule(ctx, first_check.unwrap_or(Span::ZERO), ReplicaTimer::IsrExpiration);
        self.schedule_copies(ctx);
        self.schedule(ctx, INITIAL_TASK_DELAY, ReplicaTimer::RecoveryPointCheckpoint);
        self.schedule(ctx, INITIAL_TASK_DELAY, ReplicaTimer::LogRetention);
        if self.flush_interval_ms() < NEVER_MS {
            for partition in self.partitions.values_mut() {
                partition.flushed_at = ctx.now;
            }
            self.schedule(ctx, INITIAL_TASK_DELAY, ReplicaTimer::LogFlush);
        }
    }

    /// `KafkaConfig.logFlushIntervalMs`.
    fn flush_interval_ms(&self) -> u64 {
        let config = &self.shared.config;
        config.log_flush_interval_ms.unwrap_or(config.log_flush_scheduler_interval_ms)
    }

    /// Builds a checkpoint from the `offset` of every online log. Entries for logs in failed directories are kept
    /// unchanged.
    pub(super) fn checkpoint(&self, offset: impl Fn(&Log) -> u64, recovery_points: bool) -> Checkpoint {
        // Kafka writes high watermarks only to directories that have a replica, so the old file outlives the last one.
        if !recovery_points && self.partitions.values().next().is_none() {
            return Arc::clone(&self.shared.storage.high_watermarks);
        }
        let in_use = self.partitions.values().map(|partition| (partition.id, offset(&partition.log)));
        if self.offline.is_empty() {
            return in_use.collect();
        }
        let storage = &self.shared.storage;
        let before = if recovery_points { &storage.recovery_points } else { &storage.high_watermarks };
        let kept = self.offline.keys().map(|id| (id, checkpointed(before, id)));
        let mut all: Vec<_> = in_use.chain(kept).collect();
        all.sort_unstable_by_key(|entry| entry.0);
        all.into()
    }

    /// `ReplicaManager.checkpointHighWatermarks`.
    pub(super) fn checkpoint_high_watermarks(&mut self, ctx: &mut Ctx<'_>) {
        let offsets = self.checkpoint(Log::high_watermark, false);
        let entries = offsets.len();
        self.shared.storage.write_checkpoint(ctx, Flush::HighWatermarks(offsets), entries);
        let interval = self.shared.config.replica_high_watermark_checkpoint_interval_ms;
        self.schedule(ctx, Span::from_ms(interval.into()), ReplicaTimer::HighWatermarkCheckpoint);
    }

    /// `LogManager.checkpointLogRecoveryOffsets`.
    pub(super) fn checkpoint_recovery_points(&mut self, ctx: &mut Ctx<'_>) {
        let offsets = self.checkpoint(Log::synced, true);
        let entries = offsets.len();
        self.shared.storage.write_checkpoint(ctx, Flush::RecoveryPoints(offsets), entries);
        let interval = self.shared.config.log_flush_offset_checkpoint_interval_ms;
        self.schedule(ctx, Span::from_ms(interval.into()), ReplicaTimer::RecoveryPointCheckpoint);
    }

    /// `LogManager.flushDirtyLogs`.
    pub(super) fn flush_dirty_logs(&mut self, ctx: &mut Ctx<'_>) {
        let interval_ms = self.flush_interval_ms();
        for partition in self.partitions.values() {
            let is_due = ctx.now.since(partition.flushed_at).as_ms() >= interval_ms;
            if is_due && partition.log.synced() < partition.log.log_end() {
                self.shared.storage.flush_log(ctx, partition, partition.log.log_end(), FlushWaiter::None);
            }
        }

        let period_ms = self.shared.config.log_flush_scheduler_interval_ms;
        if period_ms < NEVER_MS {
            self.schedule(ctx, Span::from_ms(period_ms), ReplicaTimer::LogFlush);
        }
    }

    /// Sets one of the background timers.
    pub(super) fn schedule(&self, ctx: &mut Ctx<'_>, after: Span, timer: ReplicaTimer) {
        ctx.set_timer(after, Timer::Kafka(KafkaTimer::Replica(timer)));
    }
}

/// Returns a partition's checkpointed offset, or 0 if there is none.
pub(super) fn checkpointed(checkpoint: &Checkpoint, partition: TopicPartition) -> u64 {
    checkpoint.binary_search_by_key(&partition, |entry| entry.0).map_or(0, |index| checkpoint[index].1)
}
