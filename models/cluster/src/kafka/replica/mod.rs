//! Replication inside a broker: `ReplicaManager` and the classes below it.
//!
//! | file | subject | in Kafka |
//! |---|---|---|
//! | `log`, `segments` | one partition's records | `UnifiedLog`, `LogSegments` |
//! | `epoch_cache`, `producer_state` | state derived from the log | `LeaderEpochFileCache`, `ProducerStateManager` |
//! | `txn_index`, `transactions` | the last stable offset, markers, guards | `TransactionIndex`, `VerificationGuard` |
//! | `retention` | deletion of old segments, compaction | `LogManager.cleanupLogs`, `LogCleaner` |
//! | `delete_records` | DeleteRecords | `DelayedDeleteRecords` |
//! | `storage` | fsyncs, checkpoints, crashes | `LogManager`, `CheckpointFile` |
//! | `log_dirs` | placement, recovery, failure, clean shutdown | `LogManager`, `LogDirFailureChannel` |
//! | `partition`, `leader`, `follower` | one replica and its role | `Partition` |
//! | `remote`, `isr` | the leader's view of its followers | `Replica`, `PartitionState` |
//! | `leadership` | controller requests | `becomeLeaderOrFollower`, `stopReplicas` |
//! | `metadata_log` | KRaft-only updates | `applyDelta` |
//! | `produce`, `purgatory` | produce requests | `appendRecords`, `DelayedProduce` |
//! | `coordinator` | group coordinator appends and reads | `appendRecords`, `GroupMetadataManager` |
//! | `fetch`, `session` | serving fetches | `fetchMessages`, `DelayedFetch`, `FetchSession` |
//! | `selector` | preferred read replicas | `ReplicaSelector` |
//! | `log_config`, `throttle` | topic settings, quotas | `DynamicLogConfig`, `ReplicationQuotaManager` |
//! | `observers` | promotion and demotion of observers | only in Confluent Server |
//! | `backlog`, `loads`, `sizes` | data from before the run | |
//! | `deletion` | deletion of replicas | `LogManager.asyncDelete` |
//! | `inspect` | state for the comparison with Kafka's classes | |
//! | `invariants` | internal assertions | |
//! | `metrics` | gauges and meters | `ReplicaManager`, `ReplicaFetcherManager` |
//! | `fetcher`, `following` | fetching from leaders | `AbstractFetcherThread`, `ReplicaFetcherThread` |
//! | `truncation` | truncation before fetching, before 2.7 | `AbstractFetcherThread.maybeTruncate` |
//!
//! Not modelled: moving logs between directories, log start checkpoints, client quotas.

mod backlog;
mod batches;
mod coordinator;
mod delete_records;
mod deletion;
mod describe;
mod epoch_cache;
mod fetch;
mod fetcher;
mod fetchers;
mod follower;
mod following;
pub mod inspect;
mod invariants;
mod isr;
mod leader;
mod leadership;
mod loads;
mod log;
mod log_config;
mod log_dirs;
mod metadata_log;
mod metrics;
mod observers;
mod partition;
mod partition_map;
mod produce;
mod producer_state;
mod purgatory;
mod rejections;
mod remote;
mod retention;
mod segments;
mod selector;
mod session;
pub mod sizes;
mod small_files;
mod storage;
#[cfg(test)]
mod tests;
mod throttle;
mod transactions;
mod truncation;
mod txn_index;
mod waits;

use std::sync::Arc;

use self::backlog::Backlogs;
pub use self::coordinator::CoordinatorEvent;
use self::delete_records::DelayedDeletion;
use self::fetchers::Fetchers;
use self::isr::IsrChanges;
use self::loads::Loads;
use self::log_config::LogConfigs;
use self::metrics::ReplicaMetrics;
use self::partition::{Partition, Shared};
use self::purgatory::ProducePurgatory;
use self::rejections::Rejections;
use self::session::FetchSessions;
use self::storage::Storage;
use self::throttle::Quotas;
pub(in crate::kafka) use self::transactions::{GuardToken, TxnAppend};
use super::answers::Answers;
use super::by_partition::ByPartition;
use super::config::BrokerConfig;
use super::metadata_cache::MetadataCache;
use super::protocol::{
    AlterPartitionItem, AlterPartitionResponse, EpochAnswer, EpochEnd, EpochQuery, ErrorCode, OffsetAnswer,
    OffsetQuery, OffsetSpec, Response, TimeQuery, UNDEFINED_EPOCH,
};
use super::release::KafkaRelease;
use super::timer_phase::TimerPhase;
use super::{Addresses, Racks};
use crate::messages::Ctx;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, ConnId, TopicPartition};
use faultline_types::kafka::cleanup::messages::TimestampSearch;
use faultline_types::time::{Instant, Span};

faultline_types::numbered! {
    /// The replica manager's timers.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum ReplicaTimer {
        /// `isr-expiration`: check for lagging ISR members.
        IsrExpiration = 0,
        /// `highwatermark-checkpoint`.
        HighWatermarkCheckpoint = 1,
        /// `kafka-recovery-point-checkpoint`.
        RecoveryPointCheckpoint = 2,
        /// `kafka-log-retention`.
        LogRetention = 3,
        /// The recovery threads of a directory have finished.
        RecoveryThreads(u8) = 4,
        /// `kafka-log-flusher`, if logs are flushed by time.
        LogFlush = 5,
        /// A delayed produce may have timed out.
        ProduceExpiry = 6,
        /// A delayed fetch may have timed out.
        FetchExpiry = 7,
        /// Delayed partitions of a fetcher (source, number) may be fetched again.
        FetcherBackoff((BrokerId, u16)) = 8,
    }
}

/// Boxed, because most slots are empty in a large cluster.
type Partitions = ByPartition<Box<Partition>>;

/// The replicas of one broker. It runs inside the broker process, receives the inputs that concern it, and sends its
/// own responses. After any call the broker must check [`ReplicaManager::take_isr_changes`].
#[derive(Clone, Debug, Hash)]
pub struct ReplicaManager {
    partitions: Partitions,
    /// Replicas in failed directories (`HostedPartition.Offline`). Their logs may reappear at the next start.
    offline: Partitions,
    /// Partitions whose logs were lost with the disk since the last start.
    vanished: Vec<TopicPartition>,
    fetchers: Fetchers,
    backlogs: Backlogs,
    loads: Loads,
    rejections: Rejections,
    shared: Shared,
    addresses: Addresses,
    controller_epoch: i32,
    /// Events for the group coordinator, in addition to those held by the purgatory.
    coordinator_events: Vec<CoordinatorEvent>,
    loaded: bool,
    /// Whether all logs are flushed and the process is about to exit.
    closed: bool,
    checkpointing: bool,
    deletions: Vec<DelayedDeletion>,
    /// The time at which the cleaner started or last looked for dirty logs.
    last_cleaning: Option<Instant>,
}

/// `ListOffsetsRequest.DEBUGGING_REPLICA_ID`, which followers answer too.
const DEBUGGING_REPLICA: BrokerId = BrokerId(-2);

impl ReplicaManager {
    /// Creates a replica manager without replicas.
    pub fn new(
        broker: BrokerId,
        config: Arc<BrokerConfig>,
        defects: Defects,
        release: Option<KafkaRelease>,
        addresses: Addresses,
        racks: Racks,
    ) -> Self {
        let (protocol, defects) = config.rules(defects);
        Self {
            partitions: Partitions::default(),
            offline: Partitions::default(),
            vanished: Vec::new(),
            fetchers: Fetchers::default(),
            backlogs: Backlogs::default(),
            loads: Loads::default(),
            rejections: Rejections::default(),
            shared: Shared {
                broker,
                defects,
                protocol,
                release,
                answers: Answers::default(),
                sessions: FetchSessions::new(),
                racks,
                produces: ProducePurgatory::new(),
                isr_changes: IsrChanges::default(),
                metrics: ReplicaMetrics::default(),
                storage: Storage::new(config.log_dirs.paths().len()),
                log_configs: LogConfigs::new(Arc::clone(&config)),
                quotas: Quotas::default(),
                config,
                has_strict_min_isr: release.is_some_and(KafkaRelease::has_strict_min_isr),
                rejects_stale_fetches: false,
                has_coordinator_runtime: false,
                wall: Default::default(),
                wakes_at_setup_timeout: false,
                broker_epoch: None,
                timer_phase: TimerPhase::FromStart,
                is_shutting_down: false,
                is_in_controlled_shutdown: false,
                answers_readers_ahead: release.is_none_or(|release| release.has("3.8.0")),
            },
            addresses,
            controller_epoch: 0,
            coordinator_events: Vec::new(),
            loaded: false,
            closed: false,
            checkpointing: false,
            deletions: Vec::new(),
            last_cleaning: None,
        }
    }

    /// Returns the broker's response sender. It lives here because most responses are sent from here, long after the
    /// request.
    pub fn answers(&mut self) -> &mut Answers {
        &mut self.shared.answers
    }

    /// Sets whether the timers for the ISR check and the high watermark checkpoint start at a random point of their
    /// periods. Applies until the process exits.
    pub(crate) fn set_timer_phase(&mut self, phase: TimerPhase) {
        self.shared.timer_phase = phase;
    }

    /// Replaces `server.properties` and the binaries. They take effect at the next [`ReplicaManager::crash`].
    pub(crate) fn install(&mut self, config: Arc<BrokerConfig>, defects: Defects, release: Option<KafkaRelease>) {
        (self.shared.log_configs.file, self.shared.defects, self.shared.release) = (config, defects, release);
    }

    /// Replaces the known bugs of a manager that has not started.
    pub(crate) fn set_defects(&mut self, defects: Defects) {
        self.shared.defects = defects;
    }

    /// Returns the highest controller epoch seen.
    pub fn controller_epoch(&self) -> i32 {
        self.controller_epoch
    }

    /// Records a controller epoch.
    pub fn accept_controller_epoch(&mut self, epoch: i32) {
        self.controller_epoch = self.controller_epoch.max(epoch);
    }

    /// Returns epoch end offsets for partitions that this broker leads (`lastOffsetForLeaderEpoch`).
    pub fn offsets_for_leader_epoch(&self, queries: &[EpochQuery]) -> Response {
        let answer = |query: &EpochQuery| {
            let end = self.led(query.partition, query.current_leader_epoch).map(|partition| {
                let end = partition.log.epochs().end_offset_for(query.leader_epoch, partition.log.log_end());
                // Version 0 of the response has no epoch field (KAFKA-6361).
                let coarse = self.shared.defects.has(Defect::EpochQueryTooCoarse);
                end.map(|end| if coarse { EpochEnd { epoch: UNDEFINED_EPOCH, ..end } } else { end })
            });
            let (error, end) = end.map_or_else(|error| (error, None), |end| (ErrorCode::None, end));
            EpochAnswer { partition: query.partition, error, end }
        };
        Response::OffsetsForLeaderEpoch(queries.iter().map(answer).collect())
    }

    /// Handles ListOffsets for partitions that this broker leads. The latest offset is the log end for followers and
    /// the high watermark for clients. A new leader withholds the high watermark until the high watermark reaches the
    /// start of the leader's epoch (KIP-207), except with known bug R12.
    pub fn list_offsets(&self, queries: &[OffsetQuery]) -> Response {
        let find = |query: &OffsetQuery| {
            let partition = match self.partitions.get(query.partition) {
                Some(any) if query.replica == Some(DEBUGGING_REPLICA) => any,
                _ => self.led(query.partition, query.current_leader_epoch)?,
            };
            let log = &partition.log;
            let offset = match query.at {
                OffsetSpec::Earliest => {
                    return Ok((log.log_start(), log.epochs().at_start(log.log_start()).unwrap_or(UNDEFINED_EPOCH)));
                }
                OffsetSpec::Latest if query.replica.is_some() => log.log_end(),
                OffsetSpec::Latest | OffsetSpec::LastStable
                    if partition.epoch_start.is_some_and(|start| log.high_watermark() < start)
                        && !self.shared.defects.has(Defect::ListOffsetsNotMonotonic) =>
                {
                    return Err(ErrorCode::OffsetNotAvailable);
                }
                OffsetSpec::Latest => log.high_watermark(),
                OffsetSpec::LastStable => log.last_stable_offset(),
            };
            Ok((offset, partition.leader_epoch))
        };
        let answer = |query: &OffsetQuery| {
            let (error, (offset, leader_epoch)) =
                find(query).map_or_else(|error| (error, (0, -1)), |found| (ErrorCode::None, found));
            OffsetAnswer { partition: query.partition, error, offset, leader_epoch }
        };
        Response::ListOffsets(queries.iter().map(answer).collect())
    }

    /// Handles ListOffsets by timestamp (`fetchOffsetByTimestamp`).
    pub(in crate::kafka) fn offsets_for_times(&self, queries: &[TimeQuery]) -> Response {
        let find = |query: &TimeQuery| {
            Ok(self.led(query.partition, query.current_leader_epoch)?.log.first_since(query.timestamp))
        };
        Response::OffsetsForTimes(queries.iter().map(|query| (query.partition, find(query))).collect())
    }

    /// Like [`Self::offsets_for_times`], but also finds the largest timestamp, and leaves out removed records.
    pub(in crate::kafka) fn search_timestamps(&self, queries: &[TimestampSearch]) -> Response {
        let find = |query: &TimestampSearch| {
            Ok(self.led(query.partition, query.current_leader_epoch)?.log.search(query.since))
        };
        Response::SearchTimestamps(queries.iter().map(|query| (query.partition, find(query))).collect())
    }

    /// Returns the error for a missing replica (`getPartitionOrError`): a storage error if its directory has failed, or
    /// else the error passed as `otherwise`.
    fn missing(&self, id: TopicPartition, otherwise: ErrorCode) -> ErrorCode {
        if self.offline.contains_key(id) { ErrorCode::KafkaStorageError } else { otherwise }
    }

    /// Corrects the answer to an offset query for partitions that exist, but have no replica here. Since 2.1 their error
    /// is NOT_LEADER_OR_FOLLOWER (`getPartitionOrError`).
    pub(in crate::kafka) fn report_moved_replicas(&self, cache: &MetadataCache, response: &mut Response) {
        if self.shared.release.is_some_and(|release| !release.has("2.1.0")) {
            return;
        }
        let correct = |id: TopicPartition, error: Option<&mut ErrorCode>| {
            if let Some(error @ ErrorCode::UnknownTopicOrPartition) = error
                && cache.contains(id)
            {
                *error = ErrorCode::NotLeaderOrFollower;
            }
        };
        match response {
            Response::ListOffsets(all) => all.iter_mut().for_each(|it| correct(it.partition, Some(&mut it.error))),
            Response::OffsetsForLeaderEpoch(all) => {
                all.iter_mut().for_each(|it| correct(it.partition, Some(&mut it.error)));
            }
            Response::OffsetsForTimes(all) => all.iter_mut().for_each(|(id, it)| correct(*id, it.as_mut().err())),
            Response::SearchTimestamps(all) => all.iter_mut().for_each(|(id, it)| correct(*id, it.as_mut().err())),
            _ => {}
        }
    }

    fn led(&self, id: TopicPartition, current_leader_epoch: Option<i32>) -> Result<&Partition, ErrorCode> {
        let partition = self.partitions.get(id).ok_or_else(|| self.missing(id, ErrorCode::UnknownTopicOrPartition))?;
        partition.check_leader(current_leader_epoch)?;
        Ok(partition)
    }

    /// Drops the delayed requests and the fetch session of a closed client or follower connection.
    pub fn on_client_closed(&mut self, _ctx: &mut Ctx<'_>, conn: ConnId) {
        self.shared.produces.drop_conn(conn);
        self.deletions.retain(|delayed| delayed.origin.conn != conn);
        if let Some(session) = self.shared.sessions.of_conn(conn) {
            self.close_session(session);
        }
    }

    /// Returns the epoch of the controller that last updated the partition. ISR writes to ZooKeeper carry it.
    pub fn controller_epoch_of(&self, partition: TopicPartition) -> i32 {
        self.partitions.get(partition).map_or(0, |partition| partition.controller_epoch)
    }

    /// Returns whether [`ReplicaManager::take_isr_changes`] would return any. Called on every input.
    pub fn has_isr_changes(&self) -> bool {
        self.shared.isr_changes.has_request()
    }

    /// Takes the ISR changes for the next AlterPartition request; empty if there are none or an earlier request is
    /// unanswered. They are in flight until [`ReplicaManager::on_isr_answer`].
    pub fn take_isr_changes(&mut self) -> Vec<AlterPartitionItem> {
        self.shared.isr_changes.take()
    }

    /// Resends ISR changes after the backoff that follows a top-level error.
    pub fn retry_isr_changes(&mut self) {
        self.shared.isr_changes.propagate();
    }

    /// Handles the response to ISR changes, and resends those that it omits. After a top-level error they are resent
    /// with the next change or by [`ReplicaManager::retry_isr_changes`].
    pub fn on_isr_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        cache: &MetadataCache,
        items: Vec<AlterPartitionItem>,
        answer: AlterPartitionResponse,
    ) {
        let results: ChunkedMap<_, _> = answer.partitions.iter().map(|(id, result)| (*id, result)).collect();
        for item in items {
            let Some(result) = results.get(&item.partition).filter(|_| answer.error == ErrorCode::None) else {
                self.shared.isr_changes.resend(item);
                continue;
            };
            self.shared.isr_changes.answered(item.partition);
            if let Some(partition) = self.partitions.get_mut(item.partition) {
                let result = result.as_ref().map_err(|error| *error);
                partition.on_isr_answer(ctx, cache, &mut self.shared, &item, result);
            }
        }
        self.shared.isr_changes.clear_in_flight();
        if answer.error == ErrorCode::None {
            self.shared.isr_changes.propagate();
        }
        self.complete_woken_fetches(ctx, cache);
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, timer: ReplicaTimer) {
        match timer {
            ReplicaTimer::IsrExpiration => {
                for partition in self.partitions.values_mut() {
                    partition.maybe_shrink_isr(ctx, &mut self.shared);
                }
                self.schedule(ctx, self.shared.lag_max() / 2, ReplicaTimer::IsrExpiration);
            }
            ReplicaTimer::HighWatermarkCheckpoint => self.checkpoint_high_watermarks(ctx),
            ReplicaTimer::RecoveryPointCheckpoint => self.checkpoint_recovery_points(ctx),
            ReplicaTimer::LogRetention => self.delete_old_segments(ctx),
            ReplicaTimer::RecoveryThreads(dir) => self.recovered(ctx, dir),
            ReplicaTimer::LogFlush => self.flush_dirty_logs(ctx),
            ReplicaTimer::ProduceExpiry => self.shared.produces.on_timer(ctx, &mut self.shared.answers),
            ReplicaTimer::FetchExpiry => self.expire_fetches(ctx, cache),
            ReplicaTimer::FetcherBackoff(key) => self.on_fetcher_backoff(ctx, key),
        }
    }

    /// `replica.fetch.backoff.ms`.
    fn fetch_backoff(&self) -> Span {
        Span::from_ms(self.shared.config.replica_fetch_backoff_ms.into())
    }

    pub(crate) fn ignore_clock_step(&mut self, by_ns: i64) {
        self.shared.wall.ignore_step(by_ns);
    }
}
