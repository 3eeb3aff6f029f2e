//! Log directories (`LogManager`, `LogDirFailureChannel`): log placement, directory failure, recovery and clean
//! shutdown.

use faultline_types::id::{TopicId, TopicPartition};
use faultline_types::kafka::log_size::{longest_thread, time_for};
use faultline_types::observation::{Observation, ReplicaRole, TruncateReason};
use faultline_types::process::DiskError;
use faultline_types::time::Span;

use super::log::Log;
use super::partition::{Partition, Wake};
use super::small_files::new_log_bytes;
use super::storage::{Flush, checkpointed};
use super::{ReplicaManager, ReplicaTimer};
use crate::messages::{Ctx, Timer};

/// Exit reason when the last log directory fails (`LogManager.handleLogDirFailure` halts the JVM).
pub(super) const LOG_DIRS_FAILED: &str = "all log directories have failed";

/// Exit reason when an index file runs out of disk space during log loading: a SIGBUS, which Java raises as
/// `InternalError`.
pub(super) const INDEX_FAULT: &str = "no room for an index while logs were loaded";

/// Nominal size of `meta.properties`.
const META_BYTES: u64 = 100;

/// Bytes per second for one recovery thread, which reads every batch, checks its CRC and rebuilds the indexes. Kafka
/// documents no figure; this is our estimate for one busy core on lz4 batches. A slow disk can limit recovery further.
const RECOVERY_RATE: u64 = 200_000_000;

/// Steps per second in which data from before the run is read. A single request would block the disk for other
/// processes, and would not notice a fault that begins later.
const READS_PER_SECOND: u64 = 10;

/// Bounds the stated sizes of a directory, so that their sum cannot overflow.
const MAX_OLD_BYTES: u64 = 1 << 60;

/// One of `log.dirs`.
#[derive(Clone, Debug, Hash)]
struct Dir {
    /// Whether it contains `.kafka_cleanshutdown`. The file is fsynced, so it survives a power loss.
    clean: bool,
    /// Number of logs in the directory.
    logs: u32,
    /// Whether it is in use. Failed directories are retried at the next start.
    online: bool,
    /// Number of recovery tasks still running (the disk read, the threads, and the read of old data).
    recovering: u8,
    /// Bytes that its recovery reads.
    recovery_bytes: u64,
    /// Bytes from before the run that its recovery has yet to read.
    unread: u64,
    /// Bytes per second at which its threads together process those.
    threads_rate: u64,
}

/// All of `log.dirs`.
#[derive(Clone, Debug, Hash)]
pub(super) struct Dirs {
    dirs: Vec<Dir>,
    /// Failures that are reported but not yet handled (`LogDirFailureChannel`).
    reported: Vec<(u8, DiskError)>,
    /// Whether the index files are corrupt or missing. The next start detects this.
    indexes_damaged: bool,
}

impl Dirs {
    /// Creates `count` empty directories, which need no recovery at the first start.
    pub(super) fn new(count: usize) -> Self {
        let dir =
            Dir { clean: false, logs: 0, online: true, recovering: 0, recovery_bytes: 0, unread: 0, threads_rate: 0 };
        Self { dirs: vec![dir; count], reported: Vec::new(), indexes_damaged: false }
    }

    /// `LogDirFailureChannel.maybeAddOfflineLogDir`.
    pub(super) fn report(&mut self, dir: u8, error: DiskError) {
        self.reported.push((dir, error));
    }

    /// Records the deletion of a log in `dir`.
    pub(super) fn forget(&mut self, dir: u8) {
        let logs = &mut self.dirs[usize::from(dir)].logs;
        *logs = logs.saturating_sub(1);
    }

    /// Returns the online directories, in order.
    pub(super) fn online(&self) -> Vec<u8> {
        (0u8..).zip(&self.dirs).filter(|(_, dir)| dir.online).map(|(number, _)| number).collect()
    }

    /// Iterates over the directories whose recovery is reading data from before the run.
    pub(super) fn reading_old_data(&self) -> impl Iterator<Item = u8> {
        (0u8..).zip(&self.dirs).filter(|(_, dir)| dir.online && dir.unread > 0).map(|(number, _)| number)
    }

    /// `LogManager.nextLogDirs`: the directory with the fewest logs, the first of them if there are several.
    fn least_loaded(&self) -> Option<u8> {
        let online = (0u8..).zip(&self.dirs).filter(|(_, dir)| dir.online);
        online.min_by_key(|(_, dir)| dir.logs).map(|(number, _)| number)
    }

    /// Resets the in-memory state when the process exits.
    pub(super) fn crash(&mut self) {
        self.reported.clear();
        for dir in &mut self.dirs {
            dir.online = true;
            dir.recovering = 0;
            dir.unread = 0;
        }
    }
}

impl ReplicaManager {
    /// `LogManager.loadLogs`. A cleanly closed directory needs no recovery. In any other directory, every unflushed
    /// segment is read and its indexes are rebuilt. `num.recovery.threads.per.data.dir` threads do this, each one log
    /// at a time. If index files are missing or corrupt, all segments are recovered even after a clean shutdown
    /// (`LogLoader.loadSegmentFiles`).
    pub fn load_logs(&mut self, ctx: &mut Ctx<'_>) {
        let damaged = std::mem::take(&mut self.shared.storage.dirs.indexes_damaged);
        for dir in self.shared.storage.dirs.online() {
            if let Err(error) = ctx.check_dir(dir) {
                // `createAndValidateLogDirs`.
                self.shared.storage.dirs.report(dir, error);
                continue;
            }
            let clean = std::mem::take(&mut self.shared.storage.dirs.dirs[usize::from(dir)].clean);
            if damaged || !clean {
                self.begin_recovery(ctx, dir, damaged);
            }
        }
        self.schedule_old_data(ctx);
        self.maybe_finish_loading(ctx);
    }

    /// Returns the bytes of the recovery in progress, and the time that its data from before the run still needs.
    pub(crate) fn pending_recovery(&self) -> (u64, Span) {
        let dirs = || self.shared.storage.dirs.dirs.iter().filter(|dir| dir.recovering > 0);
        let total = |bytes: fn(&Dir) -> u64| dirs().map(bytes).fold(0, u64::saturating_add);
        let reading = time_for(total(|dir| dir.unread), self.backlogs.recovery_rates.disk);
        let time = dirs().map(|dir| time_for(dir.unread, dir.threads_rate)).fold(reading, Span::max);
        (total(|dir| dir.recovery_bytes), time)
    }

    fn schedule_old_data(&self, ctx: &mut Ctx<'_>) {
        if self.shared.storage.dirs.reading_old_data().next().is_some() {
            ctx.set_timer(Span::from_secs(1) / READS_PER_SECOND, Timer::Backlog);
        }
    }

    /// Reads one step's data from before the run. The directories share the host's disk.
    pub(super) fn recover_old_data(&mut self, ctx: &mut Ctx<'_>) {
        let reading = Vec::from_iter(self.shared.storage.dirs.reading_old_data());
        for &dir in &reading {
            let share = self.backlogs.recovery_rates.disk / reading.len() as u64;
            let state = &mut self.shared.storage.dirs.dirs[usize::from(dir)];
            state.unread = state.unread.saturating_sub(share.min(state.threads_rate).div_ceil(READS_PER_SECOND));
            if state.unread == 0 {
                self.recovered(ctx, dir);
            }
        }
        self.schedule_old_data(ctx);
    }

    /// Marks the index files of all logs as corrupt or deleted. A running broker has them mapped and does not notice.
    pub fn damage_indexes(&mut self) {
        self.shared.storage.dirs.indexes_damaged = true;
    }

    fn begin_recovery(&mut self, ctx: &mut Ctx<'_>, dir: u8, from_the_start: bool) {
        let points = &self.shared.storage.recovery_points;
        let mut logs = Vec::new();
        let mut old_bytes = 0;
        for partition in self.partitions.values_mut().filter(|partition| partition.dir == dir) {
            let point = if from_the_start { 0 } else { checkpointed(points, partition.id) };
            partition.log.recover_producers(point);
            let checkpoint = if from_the_start { None } else { Some(point) };
            let old =
                self.backlogs.bytes_to_recover(partition, &self.shared, checkpoint).min(MAX_OLD_BYTES - old_bytes);
            old_bytes += old;
            logs.push(partition.log.bytes_to_recover(point) + old);
        }
        // A new or replaced disk has no other logs either.
        if !self.partitions.is_empty() {
            for bytes in self.backlogs.other_logs(&self.shared, dir, from_the_start) {
                let bytes = bytes.min(MAX_OLD_BYTES - old_bytes);
                old_bytes += bytes;
                logs.push(bytes);
            }
        }
        logs.retain(|bytes| *bytes > 0);

        let bytes = logs.iter().sum();
        if bytes == 0 {
            return;
        }
        ctx.observe(Observation::LogRecoveryBegin { dir: dir.into(), logs: logs.len() as u32, bytes });
        let threads = self.shared.config.num_recovery_threads_per_data_dir as usize;
        let rate = if old_bytes > 0 { self.backlogs.recovery_rates.thread } else { RECOVERY_RATE };
        let busy = time_for(longest_thread(&logs, threads), rate);
        self.schedule(ctx, busy, ReplicaTimer::RecoveryThreads(dir));
        let token = self.shared.storage.begin(Flush::Recovery(dir));
        ctx.read(token, bytes - old_bytes);

        let state = &mut self.shared.storage.dirs.dirs[usize::from(dir)];
        state.recovering = 2 + u8::from(old_bytes > 0);
        state.unread = old_bytes;
        state.threads_rate = old_bytes.saturating_mul(1_000).div_ceil(busy.as_ms().max(1));
        state.recovery_bytes = bytes;
    }

    /// Handles the end of a directory's disk read or of its recovery threads.
    pub(super) fn recovered(&mut self, ctx: &mut Ctx<'_>, dir: u8) {
        let state = &mut self.shared.storage.dirs.dirs[usize::from(dir)];
        state.recovering = state.recovering.saturating_sub(1);
        if state.recovering == 0 && state.online {
            match self.end_recovery(ctx, dir) {
                Ok(()) => {}
                Err(RecoveryError::Index) => return ctx.exit(INDEX_FAULT),
                Err(RecoveryError::Dir(error)) => return self.shared.storage.dirs.report(dir, error),
            }
            let state = &self.shared.storage.dirs.dirs[usize::from(dir)];
            ctx.observe(Observation::LogRecoveryEnd { dir: dir.into(), bytes: state.recovery_bytes });
        }
        self.maybe_finish_loading(ctx);
    }

    /// Finishes the recovery of each log in `dir`. All logs are tried before a failure is returned; an index failure
    /// takes precedence and aborts start-up before registration.
    fn end_recovery(&mut self, ctx: &mut Ctx<'_>, dir: u8) -> Result<(), RecoveryError> {
        let logs = self.partitions.values_mut().filter(|partition| partition.dir == dir);
        let failures = logs.filter_map(|partition| end_recovery_of(ctx, partition).err());
        failures.min_by_key(|failure| *failure != RecoveryError::Index).map_or(Ok(()), Err)
    }

    fn maybe_finish_loading(&mut self, ctx: &mut Ctx<'_>) {
        let waits = |dir: &Dir| dir.online && dir.recovering > 0;
        if !self.loaded && !self.shared.storage.dirs.dirs.iter().any(waits) {
            self.finish_loading(ctx);
        }
    }

    fn finish_loading(&mut self, ctx: &mut Ctx<'_>) {
        self.loaded = true;
        let high_watermarks = self.shared.storage.high_watermarks.clone();
        for partition in self.partitions.values_mut() {
            let log = &mut partition.log;
            let end = log.log_end();
            log.epochs_mut().truncate_from_end(end);
            log.reload_producers();
            log.set_high_watermark(checkpointed(&high_watermarks, partition.id));
            ctx.free(log.take_wasted_bytes());
            if let Some(lost) = log.lost.take() {
                ctx.observe(Observation::Truncate {
                    partition: partition.id,
                    from: lost.log_end,
                    to: log.log_end(),
                    high_watermark: lost.high_watermark,
                    leader_epoch: partition.leader_epoch,
                    role: ReplicaRole::Follower,
                    reason: TruncateReason::Recovery,
                });
            }
            ctx.observe(Observation::LogLoaded {
                partition: partition.id,
                log_start: log.log_start(),
                leo: log.log_end(),
                high_watermark: log.high_watermark(),
            });
        }
        for partition in std::mem::take(&mut self.vanished) {
            // These logs were lost with the disk. The broker does not notice, so they are reported as empty for the
            // invariant checkers.
            ctx.observe(Observation::LogLoaded { partition, log_start: 0, leo: 0, high_watermark: 0 });
        }
        self.start_background_tasks(ctx);
    }

    /// `LogManager.getOrCreateLog`.
    pub(super) fn create_log(
        &mut self,
        ctx: &mut Ctx<'_>,
        id: TopicPartition,
        topic_id: TopicId,
    ) -> Result<(), DiskError> {
        if self.partitions.contains_key(id) {
            return Ok(());
        }
        let dirs = &mut self.shared.storage.dirs;
        let dir = dirs.least_loaded().ok_or(DiskError::Io)?;
        if let Err(error) = ctx.write_to(dir, new_log_bytes(ctx.disk.block)) {
            dirs.report(dir, error);
            return Err(error);
        }
        dirs.dirs[usize::from(dir)].logs += 1;
        let mut partition = Partition::new(id, topic_id, dir, Log::new());
        partition.flushed_at = ctx.now;
        self.shared.log_configs.configure(&mut partition, self.shared.broker);
        self.partitions.insert(id, Box::new(partition));
        ctx.observe(Observation::LogCreated { partition: id, topic_id });
        self.note_new_log(ctx, id, topic_id);
        Ok(())
    }

    /// Handles the failures reported since the last call (`LogDirFailureHandler`). Call it after every input. Returns
    /// whether the controller must be notified, because a directory went offline and others remain.
    pub fn handle_log_dir_failures(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let mut should_notify = false;
        for (dir, error) in std::mem::take(&mut self.shared.storage.dirs.reported) {
            should_notify |= self.take_dir_offline(ctx, dir, error);
        }
        should_notify
    }

    /// Returns the numbers of the log directories that have failed since the start.
    pub(crate) fn offline_dirs(&self) -> impl Iterator<Item = u8> {
        (0u8..).zip(&self.shared.storage.dirs.dirs).filter(|(_, dir)| !dir.online).map(|(number, _)| number)
    }

    /// Returns the replicas in failed log directories.
    pub(crate) fn offline_replicas(&self) -> Vec<TopicPartition> {
        self.offline.keys().collect()
    }

    /// `ReplicaManager.handleLogDirFailure`, then `LogManager.handleLogDirFailure`.
    fn take_dir_offline(&mut self, ctx: &mut Ctx<'_>, dir: u8, error: DiskError) -> bool {
        if !std::mem::take(&mut self.shared.storage.dirs.dirs[usize::from(dir)].online) {
            return false;
        }
        let lost: Vec<_> = self.partitions.values().filter(|p| p.dir == dir).map(|p| p.id).collect();
        ctx.observe(Observation::LogDirOffline { dir: dir.into(), partitions: lost.len() as u32, error });
        for id in lost {
            self.remove_fetcher(id);
            let Some(mut partition) = self.partitions.remove(id) else { continue };
            partition.notify_sessions(&mut self.shared.sessions, Wake::Nobody);
            partition.observe_leader_end(ctx);
            // The partition's delayed produce requests are never checked again, so they time out.
            self.offline.insert(id, Box::new(Partition::new(id, partition.topic_id, dir, partition.log)));
        }
        self.shared.metrics.changed = true;
        self.shut_idle_fetchers(ctx);
        if self.shared.storage.dirs.least_loaded().is_none() {
            ctx.exit(LOG_DIRS_FAILED);
            return false;
        }
        self.maybe_finish_loading(ctx);
        true
    }

    /// Writes `meta.properties` to every directory, as on every start after registration. A failure aborts start-up.
    ///
    /// # Errors
    ///
    /// A directory is not writable.
    pub fn write_meta(&self, ctx: &mut Ctx<'_>) -> Result<(), DiskError> {
        for dir in self.shared.storage.dirs.online() {
            ctx.write_to(dir, META_BYTES)?;
            ctx.free(META_BYTES);
        }
        Ok(())
    }

    /// Stops the fetchers and flushes all logs (`ReplicaManager.shutdown`, `LogManager.shutdown`).
    /// [`ReplicaManager::is_closed`] reports completion.
    pub fn close_logs(&mut self, ctx: &mut Ctx<'_>) {
        for (_, fetcher) in std::mem::take(&mut self.fetchers).iter_mut() {
            fetcher.channel.shut(ctx);
        }
        let token = self.shared.storage.begin(Flush::Shutdown);
        ctx.fsync(token);
    }

    /// Writes checkpoints and clean shutdown markers for the directories whose final flush succeeded.
    pub(super) fn on_closed(&mut self, ctx: &mut Ctx<'_>, result: Result<(), DiskError>) {
        self.closed = true;
        let mut bytes = 0;
        let mut closed = result;
        for dir in self.shared.storage.dirs.online() {
            if closed.is_err() || ctx.check_dir(dir).is_err() {
                continue;
            }
            for partition in self.partitions.values_mut().filter(|partition| partition.dir == dir) {
                bytes += partition.log.size();
                closed = closed.and(close_small_files(ctx, partition));
                partition.log.mark_synced(partition.log.log_end(), partition.log.generation());
            }
            self.shared.storage.dirs.dirs[usize::from(dir)].clean = closed.is_ok();
        }
        self.shared.storage.high_watermarks = self.checkpoint(Log::high_watermark, false);
        self.shared.storage.recovery_points = self.checkpoint(Log::synced, true);
        ctx.observe(Observation::LogsClosed { clean: closed.is_ok(), bytes });
    }

    /// Returns whether [`ReplicaManager::close_logs`] has completed.
    pub fn is_closed(&self) -> bool {
        self.closed
    }
}

/// Reason why a directory's recovery failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RecoveryError {
    /// No space for an index file, which aborts start-up.
    Index,
    /// An I/O error, which takes the directory offline.
    Dir(DiskError),
}

/// `LogSegment.recover`, then `LogLoader.recoverSegment`. Rebuilds and trims the indexes in their existing pages,
/// truncates the log at the first torn batch, and writes a producer snapshot, which replaces the snapshot from the last
/// recovery or clean shutdown.
///
/// Recovery can therefore fail on a full disk in two ways. A log's first producer snapshot needs new space. And if disk
/// blocks are smaller than pages, a log's second recovery needs the space that its first recovery freed by trimming the
/// indexes. Both failures were observed on 3.6.2 with ext4.
fn end_recovery_of(ctx: &mut Ctx<'_>, partition: &mut Partition) -> Result<(), RecoveryError> {
    let pages = partition.log.files.index_room();
    if pages > 0 {
        ctx.write_to(partition.dir, pages).map_err(|_| RecoveryError::Index)?;
        partition.log.files.index_written();
    }
    ctx.free(partition.log.take_wasted_bytes());
    close_small_files(ctx, partition).map_err(RecoveryError::Dir)
}

/// Trims the indexes and writes a producer snapshot (`ProducerStateManager.takeSnapshot`).
fn close_small_files(ctx: &mut Ctx<'_>, partition: &mut Partition) -> Result<(), DiskError> {
    let log = &mut partition.log;
    let block = ctx.disk.block;
    ctx.free(log.files.trim_indexes(log.active_bytes(), block));
    let room = log.files.snapshot_room(block);
    if log.size() > 0 && room > 0 {
        ctx.write_to(partition.dir, room)?;
        log.files.snapshot_taken(room);
    }
    Ok(())
}
