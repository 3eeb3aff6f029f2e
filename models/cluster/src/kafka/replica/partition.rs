//! `Partition`: one replica and its role. This file has the code that leader and follower share.

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, TopicId, TopicPartition};
use faultline_types::kafka::cleanup::messages::FetchDetail;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::kafka::transaction::messages::StableRead;
use faultline_types::observation::{Observation, ReplicaRole};
use faultline_types::time::{Instant, Span};
use smallvec::SmallVec;

use super::isr::{IsrChanges, IsrState};
use super::log::{Audience, Log};
use super::log_config::LogConfigs;
use super::metrics::ReplicaMetrics;
use super::purgatory::ProducePurgatory;
use super::remote::RemoteReplica;
use super::session::{FetchSessions, SessionPartition};
use super::storage::Storage;
use super::throttle::{Quotas, Throttled};
use super::transactions::TxnMemory;
use crate::kafka::Racks;
use crate::kafka::answers::Answers;
use crate::kafka::config::BrokerConfig;
use crate::kafka::inter_broker_protocol::ProtocolVersion;
use crate::kafka::protocol::{EpochEnd, ErrorCode, FetchPartition, RecordBatch};
use crate::kafka::release::KafkaRelease;
use crate::kafka::timer_phase::TimerPhase;
use crate::kafka::wall_clock::WallClock;
use crate::messages::Ctx;

/// State shared by all partitions of a broker.
#[derive(Clone, Debug, Hash)]
pub(super) struct Shared {
    pub(super) broker: BrokerId,
    /// The effective configuration, with the dynamic properties of the broker and the cluster.
    pub(super) config: Arc<BrokerConfig>,
    pub(super) log_configs: LogConfigs,
    pub(super) quotas: Quotas,
    pub(super) defects: Defects,
    pub(super) protocol: ProtocolVersion,
    pub(super) release: Option<KafkaRelease>,
    pub(super) answers: Answers,
    pub(super) sessions: FetchSessions,
    pub(super) racks: Racks,
    pub(super) produces: ProducePurgatory,
    pub(super) isr_changes: IsrChanges,
    pub(super) metrics: ReplicaMetrics,
    pub(super) storage: Storage,
    /// See [`KafkaRelease::has_strict_min_isr`].
    pub(super) has_strict_min_isr: bool,
    /// Whether a fetch from an earlier incarnation of a follower is rejected.
    pub(super) rejects_stale_fetches: bool,
    /// Whether the group coordinator is that of 4.0, which appends whatever the size of the ISR.
    pub(super) has_coordinator_runtime: bool,
    /// The clock of replica lag and of the fetchers' backoff.
    pub(super) wall: WallClock,
    /// Whether a fetcher gives up a connection attempt at the setup timeout (KAFKA-17455).
    pub(super) wakes_at_setup_timeout: bool,
    /// The epoch that this broker's fetches carry, in KRaft mode (KIP-903).
    pub(super) broker_epoch: Option<i64>,
    pub(super) timer_phase: TimerPhase,
    /// Whether the broker starts no more fetchers (`ReplicaManager.isShuttingDown`).
    pub(super) is_shutting_down: bool,
    /// Whether the broker follows only partitions in whose ISR it is (`ReplicaManager.isInControlledShutdown`).
    pub(super) is_in_controlled_shutdown: bool,
    /// Whether a consumer beyond the high watermark is answered at once even within a segment, as it is since 3.8.
    pub(super) answers_readers_ahead: bool,
}

impl Shared {
    /// Returns whether followers truncate on a diverging epoch in the fetch response. Kafka 2.7 has the protocol
    /// support but still sends epoch queries (KAFKA-10554).
    pub(super) fn truncates_on_fetch(&self) -> bool {
        self.protocol.truncates_on_fetch() && self.release.is_none_or(|release| release.has("2.8.0"))
    }

    /// `replica.lag.time.max.ms`.
    pub(super) fn lag_max(&self) -> Span {
        Span::from_ms(self.config.replica_lag_time_max_ms.into())
    }

    /// Returns whether fetches identify topics by id (KIP-516).
    pub(super) fn fetches_by_id(&self) -> bool {
        self.release.is_none_or(|release| release.has("3.1.0"))
    }
}

/// The delayed fetches that a change wakes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wake {
    /// No fetches are woken; fetchers see the change in their next response.
    Nobody,
    /// None now. Each is checked at the next append or high watermark of any of its partitions.
    Later,
    /// Those that read up to the high watermark.
    Consumers,
    /// Those that read up to the log end.
    Followers,
    /// All.
    Everyone,
}

/// A produce request that waits for the high watermark to reach `required`.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct ProduceWaiter {
    pub(super) required: u64,
    pub(super) produce: u64,
    pub(super) slot: u32,
}

/// Result of reading one partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Read {
    pub(super) error: Option<ErrorCode>,
    pub(super) high_watermark: u64,
    pub(super) log_start: u64,
    pub(super) diverging: Option<EpochEnd>,
    /// The preferred read replica. If set, nothing was read.
    pub(super) preferred: Option<BrokerId>,
    /// See [`Partition::is_away_from_end`].
    pub(super) is_away_from_end: bool,
    pub(super) records: Vec<Arc<RecordBatch>>,
    /// Whether the size limit has left out a batch.
    pub(super) is_cut: bool,
    pub(super) stable: Option<Box<StableRead>>,
    pub(super) detail: Option<Box<FetchDetail>>,
}

impl Read {
    /// Returns whether the result must be included in an incremental response
    /// (`FetchSession.CachedPartition.maybeUpdateResponseData`).
    pub(super) fn has_update_for(&self, known: &SessionPartition) -> bool {
        !self.records.is_empty()
            || known.last_sent != Some((self.high_watermark, self.log_start))
            || self.error.is_some()
            || self.diverging.is_some()
            || self.preferred.is_some()
    }

    /// Creates an error result.
    pub(super) fn failed(error: ErrorCode) -> Self {
        Self { error: Some(error), ..Self::default() }
    }
}

/// A replica. It exists as long as its log does.
#[derive(Clone, Debug, Hash)]
pub(super) struct Partition {
    pub(super) id: TopicPartition,
    /// The incarnation of the topic that the log belongs to (`partition.metadata`).
    pub(super) topic_id: TopicId,
    /// The effective configuration, if the topic has properties of its own.
    pub(super) overrides: Option<Arc<BrokerConfig>>,
    pub(super) throttled: Throttled,
    /// Number of the directory that holds its log.
    pub(super) dir: u8,
    pub(super) leader: Option<BrokerId>,
    /// The broker that this replica is fetching from.
    pub(super) following: Option<BrokerId>,
    /// -1 until the controller assigns a role.
    pub(super) leader_epoch: i32,
    pub(super) partition_epoch: i32,
    pub(super) controller_epoch: i32,
    /// The leader's own LEO when its epoch began; `None` unless it leads.
    pub(super) epoch_start: Option<u64>,
    pub(super) isr: IsrState,
    /// Whether it was an observer when it last led.
    pub(super) is_observer: bool,
    pub(super) remotes: SmallVec<[RemoteReplica; 2]>,
    pub(super) log: Log,
    /// The time at which its log was last flushed, or else loaded or created (`LocalLog.lastFlushTime`).
    pub(super) flushed_at: Instant,
    /// The fetch sessions that have this partition.
    pub(super) watchers: SmallVec<[u32; 6]>,
    pub(super) waiters: VecDeque<ProduceWaiter>,
    pub(super) txn: TxnMemory,
}

impl Partition {
    /// Creates a replica without a role.
    pub(super) fn new(id: TopicPartition, topic_id: TopicId, dir: u8, log: Log) -> Self {
        Self {
            id,
            topic_id,
            overrides: None,
            throttled: Throttled::default(),
            dir,
            leader: None,
            following: None,
            leader_epoch: -1,
            partition_epoch: 0,
            controller_epoch: 0,
            epoch_start: None,
            isr: IsrState::Committed(Arc::new([])),
            is_observer: false,
            remotes: SmallVec::new(),
            log,
            flushed_at: Instant::ZERO,
            watchers: SmallVec::new(),
            waiters: VecDeque::new(),
            txn: TxnMemory::default(),
        }
    }

    /// Returns whether this replica considers itself the leader.
    pub(super) fn is_leader(&self) -> bool {
        self.epoch_start.is_some()
    }

    /// Returns the leader's `min.insync.replicas`, capped at the replication factor since 3.7 (`effectiveMinIsr`).
    pub(super) fn configured_min_isr(&self, shared: &Shared) -> usize {
        let configured = self.config(shared).min_insync_replicas as usize;
        if shared.has_strict_min_isr { configured.min(self.remotes.len() + 1) } else { configured }
    }

    /// Returns the number of in-sync replicas that `acks=all` needs. A broker before KAFKA-1555 (R17b) needs one.
    pub(super) fn min_isr(&self, shared: &Shared) -> usize {
        if shared.defects.has(Defect::NoMinIsr) { 1 } else { self.configured_min_isr(shared) }
    }

    /// Returns the replica's role.
    pub(super) fn role(&self) -> ReplicaRole {
        if self.is_leader() { ReplicaRole::Leader } else { ReplicaRole::Follower }
    }

    /// Validates the request's leader epoch (KIP-320), then checks that this replica is the leader (`getLocalLog`).
    ///
    /// # Errors
    ///
    /// `FencedLeaderEpoch`, `UnknownLeaderEpoch`, `NotLeaderOrFollower`.
    pub(super) fn check_leader(&self, current_leader_epoch: Option<i32>) -> Result<(), ErrorCode> {
        self.check_epoch(current_leader_epoch)?;
        if self.is_leader() { Ok(()) } else { Err(ErrorCode::NotLeaderOrFollower) }
    }

    /// Validates the request's leader epoch (`checkCurrentLeaderEpoch`, KIP-320).
    ///
    /// # Errors
    ///
    /// `FencedLeaderEpoch`, `UnknownLeaderEpoch`.
    pub(super) fn check_epoch(&self, current_leader_epoch: Option<i32>) -> Result<(), ErrorCode> {
        match current_leader_epoch {
            Some(epoch) if epoch < self.leader_epoch => Err(ErrorCode::FencedLeaderEpoch),
            Some(epoch) if epoch > self.leader_epoch => Err(ErrorCode::UnknownLeaderEpoch),
            _ => Ok(()),
        }
    }

    /// Reads records (`Partition.fetchRecords`). Followers read up to the LEO, from the leader only; consumers read up
    /// to the high watermark or the last stable offset, from any replica (KIP-392).
    pub(super) fn read(
        &self,
        fetch: &FetchPartition,
        replica: Option<BrokerId>,
        isolation: IsolationLevel,
        max_bytes: u64,
        min_one: bool,
        defects: Defects,
    ) -> Read {
        let checked = match replica {
            Some(_) => self.check_leader(fetch.current_leader_epoch),
            None => self.check_epoch(fetch.current_leader_epoch),
        };
        if let Err(error) = checked {
            return Read::failed(error);
        }
        if replica.is_some_and(|id| self.remotes.iter().all(|remote| remote.id != id)) {
            return Read::failed(ErrorCode::UnknownLeaderEpoch);
        }
        let offset = fetch.fetch_offset;
        let high_watermark = self.log.high_watermark();
        let log_start = self.log.log_start();
        // `fetchOffsetSnapshot` resolves the high watermark's position, so every fetch fails if it is outside the log
        // (KAFKA-9491).
        if high_watermark < log_start {
            return Read::failed(ErrorCode::OffsetOutOfRange);
        }
        let mut diverging = None;
        if let Some(epoch) = fetch.last_fetched_epoch {
            // KIP-595: the leader compares the end of the follower's last epoch with its own.
            match self.log.epochs().end_offset_for(epoch, self.log.log_end()) {
                None => return Read::failed(ErrorCode::OffsetOutOfRange),
                Some(_) if offset < log_start => return Read::failed(ErrorCode::OffsetOutOfRange),
                Some(end) if end.epoch < epoch || end.end_offset < offset => diverging = Some(end),
                // Faultline's fix for X37: the follower's epoch ends at the log start, so nothing of it can be compared.
                Some(end)
                    if end.end_offset == log_start
                        && fetch.log_start_offset < log_start
                        && self.log.epochs().latest() != Some(epoch)
                        && !defects.has(Defect::DivergenceBelowLogStart) =>
                {
                    diverging = Some(end);
                }
                Some(_) => {}
            }
        }
        if diverging.is_none() && (offset < log_start || offset > self.log.log_end()) {
            return Read::failed(ErrorCode::OffsetOutOfRange);
        }
        let last_stable = (isolation == IsolationLevel::ReadCommitted).then(|| self.log.last_stable_offset());
        let end = if replica.is_some() { self.log.log_end() } else { last_stable.unwrap_or(high_watermark) };
        let audience = match replica {
            None => Audience::Consumer,
            Some(_) if defects.has(Defect::CompactionOutrunsReplica) => Audience::Follower,
            Some(_) => Audience::FollowerWithDeletions,
        };
        let (records, detail) = if diverging.is_some() || offset >= end {
            (Vec::new(), None)
        } else {
            self.log.fetch(offset, end, max_bytes.min(fetch.max_bytes.into()), min_one, audience)
        };
        let stable = last_stable.map(|last_stable_offset| {
            let aborted = records.last().map(|last| self.log.aborted(offset, last.next_offset()));
            Box::new(StableRead { last_stable_offset, aborted: aborted.unwrap_or_default() })
        });
        let next = records.last().map_or(offset, |last| last.next_offset());
        // A read also ends with its segment.
        let is_cut = diverging.is_none()
            && self.log.has_batch(next, end)
            && self.log.segments().index_of(next) == self.log.segments().index_of(offset);
        Read { high_watermark, log_start, diverging, records, is_cut, stable, detail, ..Read::default() }
    }

    /// Returns the base offset of the segment in which Kafka has `offset`. Unlike the model, Kafka begins the segment
    /// that follows a closed one before it has a batch for it.
    pub(super) fn segment_of(&self, offset: u64) -> Option<u64> {
        if offset == self.log.log_end() && self.log.segments().is_active_closed() {
            return Some(offset);
        }
        self.log.segments().base_of(offset)
    }

    /// Returns whether a fetch is answered without waiting for data: it lies beyond what its reader may see, or in an
    /// older segment (case F of `DelayedFetch.tryComplete`).
    pub(super) fn is_away_from_end(
        &self,
        known: &SessionPartition,
        read: &Read,
        is_follower: bool,
        shared: &Shared,
    ) -> bool {
        let offset = known.fetch.fetch_offset;
        let visible = read.stable.as_ref().map_or(read.high_watermark, |stable| stable.last_stable_offset);
        let end = if is_follower { self.log.log_end() } else { visible };
        if offset > end && shared.answers_readers_ahead {
            // Kafka resolves the offset to the start of its batch (`LocalLog.convertToOffsetMetadataOrThrow`).
            return self.log.batch_start(offset) > end;
        }
        let segment = self.segment_of(offset);
        // A fetch that waited at the log end stays in the segment that was active then.
        let has_rolled = offset < end && known.segment.is_some() && known.segment < segment;
        has_rolled || offset != end && segment != self.segment_of(end)
    }

    /// Returns whether fetcher and leader have nothing to exchange until the partition changes.
    pub(super) fn is_quiet_for(&self, known: &SessionPartition, replica: Option<BrokerId>) -> bool {
        let end = if replica.is_some() { self.log.log_end() } else { self.log.high_watermark() };
        known.last_sent == Some((self.log.high_watermark(), self.log.log_start()))
            && !self.log.has_batch(known.fetch.fetch_offset, end)
            && replica.is_none_or(|id| self.isr.isr().contains(&id))
            // The next fetch must note that its position is in a new segment.
            && !self.log.segments().is_active_closed()
    }

    /// Registers a session that fetches this partition.
    pub(super) fn watch(&mut self, session: u32) {
        if !self.watchers.contains(&session) {
            self.watchers.push(session);
        }
    }

    /// Unregisters a session that no longer fetches this partition.
    pub(super) fn unwatch(&mut self, session: u32, sessions: &FetchSessions) {
        self.watchers.retain(|watcher| *watcher != session);
        for remote in &mut self.remotes {
            if remote.quiet_in == Some(session) {
                remote.settle(sessions, self.log.log_end());
            }
        }
    }

    /// Marks this partition as dirty in every session. Must be called before the log end moves.
    pub(super) fn notify_sessions(&mut self, sessions: &mut FetchSessions, wake: Wake) {
        for remote in &mut self.remotes {
            remote.settle(sessions, self.log.log_end());
        }
        for watcher in &self.watchers {
            sessions.note(*watcher, self.id, wake);
        }
    }

    /// Reports the high watermark.
    pub(super) fn observe_high_watermark(&self, ctx: &mut Ctx<'_>) {
        ctx.observe(Observation::HighWatermark {
            partition: self.id,
            value: self.log.high_watermark(),
            leader_epoch: self.leader_epoch,
            role: self.role(),
        });
    }
}
