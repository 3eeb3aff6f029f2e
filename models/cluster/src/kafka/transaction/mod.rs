//! A broker's part in transactions (KIP-98, KIP-447, KIP-890).
//!
//! | file | subject | in Kafka |
//! |---|---|---|
//! | `rules` | the coordinator's state machine | `TransactionCoordinator`, `TransactionMetadata` |
//! | `coordinator` | requests, writes to the log, timeouts | `TransactionCoordinator` |
//! | `load` | gaining and losing a partition of `__transaction_state` | `TransactionStateManager` |
//! | `describe` | listing ids for admin clients | `TransactionStateManager` |
//! | `markers` | sending markers | `TransactionMarkerChannelManager` |
//! | `verification` | a leader's question to the coordinator | `AddPartitionsToTxnManager` |
//! | `participant` | appending markers and offsets | `KafkaApis` |
//! | `outbox` | requests to other brokers | `InterBrokerSendThread` |
//!
//! Not modelled: the expiry of idle ids, and two-phase commit (KIP-939).

mod coordinator;
mod describe;
mod load;
mod markers;
mod outbox;
mod participant;
mod rules;
mod verification;

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, ProducerId, TimerId, TopicPartition};
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties, UNCLEAN_ELECTION};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse};
pub use faultline_types::kafka::transaction::{
    IsolationLevel, Outcome, ProducerEpoch, TransactionalId, TxnPart, TxnRecord, TxnState, TxnVersion, events,
    messages, workload,
};
use faultline_types::time::{Instant, Span};

use self::coordinator::Write;
use self::load::{Shard, Unload};
use self::markers::Unmarked;
use self::outbox::Outbox;
use self::participant::{MarkerAppend, OffsetsAppend};
use self::verification::{Verification, VerificationRequest};
use super::Timer as KafkaTimer;
use super::broker::producer_ids::ProducerIdManager;
use super::broker::{BrokerSpec, BrokerTimer};
use super::channel::{ChannelTimerKind, ConnInput};
use super::config::BrokerConfig;
use super::group::GroupCoordinator;
use super::metadata_cache::MetadataCache;
use super::protocol::{ErrorCode, Origin, Response};
use super::replica::{CoordinatorEvent, ReplicaManager, TxnAppend};
use crate::messages::{Ctx, Timer};

/// The two threads that send requests to other brokers. Each has its own connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TxnChannel {
    /// From a coordinator to partition leaders.
    Markers,
    /// From a partition leader to coordinators.
    Verification,
}

/// The timers of a broker's transaction component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TxnTimer {
    /// `transaction-abort`: the scan for transactions that have timed out.
    Scan,
    /// Markers and completions that failed may be retried.
    Retry,
    /// The verification with this number may be retried.
    Verify(u64),
    /// A late thread applies a marker to all that a producer has pending in a partition of `__consumer_offsets`.
    Apply(TopicPartition, ProducerId, Outcome),
}

/// The state of a broker's ZooKeeper session. In KRaft mode it counts as connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Session {
    Connected,
    Disconnected,
    Expired,
}

/// The parts of the broker that transactions use while an input is handled.
#[derive(Debug)]
pub(super) struct Host<'a, 'c> {
    pub(super) ctx: &'a mut Ctx<'c>,
    pub(super) replicas: &'a mut ReplicaManager,
    pub(super) cache: &'a MetadataCache,
    pub(super) groups: &'a mut GroupCoordinator,
    pub(super) producer_ids: &'a mut ProducerIdManager,
    pub(super) session: Session,
}

impl Host<'_, '_> {
    fn respond(&mut self, origin: Origin, response: TxnResponse) {
        self.replicas.answers().send(self.ctx, origin, Response::Transaction(response));
    }

    fn set_timer(&mut self, after: Span, timer: TxnTimer) -> TimerId {
        self.ctx.set_timer(after, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::Transaction(timer))))
    }

    /// Returns a partition's live leader according to this broker's metadata.
    fn leader(&self, partition: TopicPartition) -> Option<BrokerId> {
        self.cache.partition(partition)?.state.leader.filter(|leader| self.cache.is_alive(*leader))
    }
}

/// The purpose of an append in progress.
#[derive(Clone, Debug, Hash)]
enum Append {
    State(Write),
    Marker(MarkerAppend),
    Offsets(OffsetsAppend),
}

/// A request between brokers, which is answered once each of its items has a result.
#[derive(Clone, Debug, Hash)]
struct Gathering {
    channel: TxnChannel,
    results: Vec<Option<ErrorCode>>,
}

/// The transaction coordinator of a broker, and its duties as the leader of partitions. All of it is in memory.
#[derive(Clone, Debug, Hash)]
pub(super) struct Transactions {
    config: Arc<BrokerConfig>,
    defects: Defects,
    /// The longest time for which a thread waits for a core.
    thread_delay: Span,
    /// Whether the broker's version has the verification request (3.6).
    knows_verification: bool,
    /// Whether it has version 2 of the transaction protocol (4.0).
    knows_v2: bool,
    /// The cluster's `transaction.version`, which the coordinator's own aborts follow, whatever the producer's version.
    aborts_with: TxnVersion,
    /// Whether it has version 2 of WriteTxnMarkers (4.2, KIP-1228).
    pub(super) knows_markers_v2: bool,
    /// The partitions of `__transaction_state` that the broker leads.
    shards: ChunkedMap<u16, Shard>,
    /// The partitions whose unload waits for ZooKeeper, or has failed.
    unloads: ChunkedMap<u16, Unload>,
    /// The last number given to an append, a load or a verification.
    last_number: u64,
    appends: ChunkedMap<u64, Append>,
    gatherings: ChunkedMap<Origin, Gathering>,
    markers: Outbox<Unmarked>,
    /// Whether markers wait for a ZooKeeper-mode controller's first metadata; see [`Defect::MarkerSkippedAtStart`].
    awaits_metadata: bool,
    /// The time of the first marker since the broker's start.
    first_marker: Option<Instant>,
    /// Markers that wait for the retry timer.
    parked: Vec<Unmarked>,
    /// Ids whose Complete record waits for the retry timer.
    incomplete: Vec<TransactionalId>,
    is_retry_scheduled: bool,
    is_scanning: bool,
    /// The time since which InitProducerId has found no producer id.
    starved_since: Option<Instant>,
    verifications: ChunkedMap<u64, Verification>,
    verification_requests: Outbox<VerificationRequest>,
}

impl Transactions {
    pub(super) fn new(spec: &BrokerSpec) -> Self {
        let rules = spec.quorum.as_ref().map(|quorum| quorum.rules);
        // An upgrade does not raise the feature's level.
        let is_formatted_with_v2 = rules.is_some_and(|rules| rules.formatted_version.major >= 4);
        let has_v2 = spec.config.transaction_version.map_or(is_formatted_with_v2, |level| level >= 2);
        Self {
            config: Arc::clone(&spec.config),
            defects: spec.defects,
            thread_delay: spec.thread_delay,
            knows_verification: spec.release.is_none_or(|release| release.has("3.6.0")),
            knows_v2: rules.is_some_and(|it| it.transaction_v2),
            aborts_with: if has_v2 { TxnVersion::V2 } else { TxnVersion::V1 },
            knows_markers_v2: rules.is_some_and(|it| it.supported_version >= MetadataVersion { major: 4, minor: 2 }),
            shards: ChunkedMap::new(),
            unloads: ChunkedMap::new(),
            last_number: 0,
            appends: ChunkedMap::new(),
            gatherings: ChunkedMap::new(),
            markers: Outbox::new(TxnChannel::Markers, spec),
            awaits_metadata: rules.is_none() && !spec.defects.has(Defect::MarkerSkippedAtStart),
            first_marker: None,
            parked: Vec::new(),
            incomplete: Vec::new(),
            is_retry_scheduled: false,
            is_scanning: false,
            starved_since: None,
            verifications: ChunkedMap::new(),
            verification_requests: Outbox::new(TxnChannel::Verification, spec),
        }
    }

    /// Returns the partition of `__transaction_state` that an id belongs to.
    pub(super) fn partition_of(&self, id: &TransactionalId) -> TopicPartition {
        id.partition(self.config.transaction_state_log_num_partitions)
    }

    /// Handles a request. The response may be sent on a later input.
    pub(super) fn handle(&mut self, host: &mut Host<'_, '_>, origin: Origin, request: TxnRequest) {
        match request {
            TxnRequest::FindCoordinator(id) => {
                let leader = host.leader(self.partition_of(&id));
                host.respond(origin, TxnResponse::Coordinator(leader.ok_or(ErrorCode::CoordinatorNotAvailable)));
            }
            TxnRequest::InitProducerId { id, timeout, current } => self.init(host, origin, &id, timeout, current),
            TxnRequest::AddPartitions { sender, partitions } => self.add_partitions(host, origin, &sender, &partitions),
            TxnRequest::AddOffsets { sender, group } => self.add_offsets(host, origin, &sender, &group),
            TxnRequest::End { sender, outcome } => self.end(host, origin, &sender, outcome),
            TxnRequest::CommitOffsets { sender, commit } => self.verify_offsets(host, origin, sender, commit),
            TxnRequest::Verify(items) => {
                self.gather(origin, TxnChannel::Verification, items.len());
                for (index, (sender, partitions)) in items.iter().enumerate() {
                    self.verify(host, (origin, index), sender, partitions);
                }
            }
            TxnRequest::WriteMarkers(markers) => {
                self.gather(origin, TxnChannel::Markers, markers.len());
                for (index, (marker, partition)) in markers.into_iter().enumerate() {
                    self.append_marker(host, (origin, index), marker, partition);
                }
            }
        }
        self.flush(host);
    }

    /// Returns whether [`Self::advance`] may have work to do. It is called on every input of the broker.
    pub(super) fn has_work(&self, replicas: &ReplicaManager) -> bool {
        replicas.has_transaction_events() || self.shards.values().any(Shard::is_settling)
    }

    /// Handles the events of the replica manager.
    pub(super) fn advance(&mut self, host: &mut Host<'_, '_>) {
        self.settle(host);
        while host.replicas.has_transaction_events() {
            for event in host.replicas.take_transaction_events() {
                match event {
                    CoordinatorEvent::Elected { partition, leader_epoch } => {
                        self.elected(host, partition, leader_epoch);
                    }
                    CoordinatorEvent::Resigned { partition, .. } => self.resigned(host, partition),
                    CoordinatorEvent::Read { load } => self.loaded(host, load),
                    CoordinatorEvent::Appended { append, error, base_offset } => match self.appends.remove(&append) {
                        Some(Append::State(write)) => self.written(host, write, error),
                        Some(Append::Marker(marker)) => self.marker_appended(host, marker, error, base_offset),
                        Some(Append::Offsets(offsets)) => {
                            participant::offsets_appended(host, offsets, error, base_offset);
                        }
                        None => {}
                    },
                }
            }
        }
        self.flush(host);
    }

    pub(super) fn on_timer(&mut self, host: &mut Host<'_, '_>, timer: TxnTimer) {
        match timer {
            TxnTimer::Scan => self.abort_timed_out(host),
            TxnTimer::Retry => self.retry(host),
            TxnTimer::Verify(number) => self.ask_coordinator(host, number),
            TxnTimer::Apply(partition, producer, outcome) => {
                host.groups.complete_transaction(partition, producer, outcome, u64::MAX);
            }
        }
        self.flush(host);
    }

    /// Returns the thread that owns an outgoing connection, and the broker at its other end.
    pub(super) fn owner_of(&self, input: &ConnInput) -> Option<(TxnChannel, BrokerId)> {
        let markers = self.markers.peer(input.conn()).map(|to| (TxnChannel::Markers, to));
        markers.or_else(|| Some((TxnChannel::Verification, self.verification_requests.peer(input.conn())?)))
    }

    /// Handles an event of a connection to another broker.
    pub(super) fn on_link(&mut self, host: &mut Host<'_, '_>, channel: TxnChannel, to: BrokerId, input: LinkInput) {
        match channel {
            TxnChannel::Markers => {
                for (marker, error) in self.markers.on_input(host.ctx, to, input) {
                    self.marked(host, marker, error);
                }
            }
            TxnChannel::Verification => {
                for (verification, error) in self.verification_requests.on_input(host.ctx, to, input) {
                    self.verified(host, verification.number, error);
                }
            }
        }
        self.flush(host);
    }

    fn flush(&mut self, host: &mut Host<'_, '_>) {
        let forces_v2 = self.knows_markers_v2 && self.defects.has(Defect::MarkersWithoutNegotiation);
        self.markers.flush(host.ctx, |markers| markers::request(markers, forces_v2));
        self.verification_requests.flush(host.ctx, verification::request);
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Appends with `acks=all`, and returns the offset if the batch is in the log.
    fn append(
        &mut self,
        host: &mut Host<'_, '_>,
        partition: TopicPartition,
        content: TxnAppend,
        timeout: Span,
        purpose: Append,
    ) -> Option<u64> {
        let number = self.next_number();
        self.appends.insert(number, purpose);
        host.replicas.append_for_transactions(host.ctx, host.cache, partition, content, timeout, number)
    }

    fn gather(&mut self, origin: Origin, channel: TxnChannel, items: usize) {
        self.gatherings.insert(origin, Gathering { channel, results: vec![None; items] });
    }

    /// Records the result of one item of a request between brokers, and responds after the last.
    fn resolve(&mut self, host: &mut Host<'_, '_>, (origin, index): Item, error: ErrorCode) {
        let Some(gathering) = self.gatherings.get_mut(&origin) else { return };
        gathering.results[index] = Some(error);
        if let Some(results) = gathering.results.iter().copied().collect() {
            let response = match gathering.channel {
                TxnChannel::Markers => TxnResponse::WriteMarkers(results),
                TxnChannel::Verification => TxnResponse::Verify(results),
            };
            self.gatherings.remove(&origin);
            host.respond(origin, response);
        }
    }
}

/// A request between brokers, and the position of an item in it.
type Item = (Origin, usize);

/// An input for a connection to another broker.
#[derive(Clone, Debug)]
pub(super) enum LinkInput {
    Conn(ConnInput),
    Timer(ChannelTimerKind),
}

fn ms(ms: u32) -> Span {
    Span::from_ms(ms.into())
}

/// Maps the error of an append to an internal topic to the error that a coordinator returns.
const fn coordinator_error(error: ErrorCode) -> ErrorCode {
    match error {
        ErrorCode::UnknownTopicOrPartition
        | ErrorCode::NotEnoughReplicas
        | ErrorCode::NotEnoughReplicasAfterAppend
        | ErrorCode::RequestTimedOut => ErrorCode::CoordinatorNotAvailable,
        ErrorCode::NotLeaderOrFollower | ErrorCode::KafkaStorageError => ErrorCode::NotCoordinator,
        error => error,
    }
}

/// Returns the topic properties with which `__transaction_state` is created (`transactionTopicConfigs`).
pub(super) fn transaction_topic_properties(config: &BrokerConfig) -> Properties {
    let values = [(MIN_ISR, config.transaction_state_log_min_isr.to_string()), (UNCLEAN_ELECTION, "false".to_owned())];
    values.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}
