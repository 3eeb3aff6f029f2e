//! `KafkaConsumer`, with manually assigned partitions or in a group. It reads as fast as the brokers and its owner
//! allow, and reports the records as observations. With manual assignment it starts at a given offset or according to
//! `auto.offset.reset`, and never commits. In a group it resumes from the committed offsets ([`group`], [`commit`]),
//! and gets added partitions once the group's leader has seen them ([`leader`]). With `group.protocol=consumer`,
//! [`heartbeat`] replaces the classic protocol. [`unreachable`] has the rules of other client libraries.
//!
//! Each partition is in one [`Phase`] and is queued for at most one broker, in one of three lists: offset lookups,
//! offset validations or the fetch session. A broker's lists are sent when its connection is ready. Records may come
//! from a follower chosen by the leader ([`preferred`], KIP-392); all other requests go to the leader.

mod application;
mod close;
mod commit;
mod cooperative;
mod end_offsets;
mod group;
mod heartbeat;
mod leader;
mod member;
mod position;
mod preferred;
mod progress;
mod session;
mod transform;
mod unreachable;
mod waits;

use std::hash::Hash;
use std::sync::Arc;

pub use application::{Consumer, ConsumerSpec};
use member::{Member, Stage};
use position::{PartitionState, Phase, Validity};
use session::Broker;
pub use transform::TransformSpec;

use super::alarm::Alarm;
use super::backoff::Backoff;
use super::errors::is_invalid_metadata;
use super::metadata::Metadata;
use super::network::{Network, NetworkEvent, Node};
use super::recovery::Recovery;
use super::{ClientSpec, ClientTimer, Wake};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::ChannelLimits;
use crate::kafka::config::ConsumerConfig;
use crate::kafka::group::messages::Position;
use crate::kafka::protocol::{ErrorCode, FetchedPartition, OffsetSpec, Response};
use crate::messages::{Ctx, In, Timer};
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, Group, Topic, TopicPartition, ValueId};
use faultline_types::kafka::cleanup::messages::{FetchDetails, split_details};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::Observation;
use faultline_types::sorted_map::SortedMap;
use faultline_types::time::{Instant, Span};

/// `max.in.flight.requests.per.connection` of the consumer's network client.
const MAX_IN_FLIGHT: usize = 100;

/// Assignment mode of a consumer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Subscribed {
    /// Partitions are assigned permanently, and read from the earliest offset.
    Manually,
    /// Partitions are shared with the other members of a group.
    In(Group),
}

/// Records that the owner has not taken yet, at consecutive offsets.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fetched {
    /// The records' partition.
    pub partition: TopicPartition,
    /// Offset of the first record.
    pub base_offset: u64,
    /// The records.
    pub values: Arc<[ValueId]>,
}

/// A consumer.
#[derive(Clone, Debug, Hash)]
pub struct KafkaConsumer {
    spec: ClientSpec<ConsumerConfig>,
    network: Network,
    partitions: Vec<PartitionState>,
    brokers: SortedMap<BrokerId, Broker>,
    leaderless: ChunkedSet<u32>,
    waiting: ChunkedSet<(Instant, u32)>,
    /// Expiry times of preferred read replicas.
    preferences: ChunkedSet<(Instant, u32)>,
    retry: Alarm,
    /// End offset queries in flight.
    end_offset_queries: ChunkedSet<(BrokerId, u32)>,
    /// Group membership state, if in a group.
    member: Option<Box<Member>>,
    started: bool,
    /// Nothing is fetched or delivered during the last commit of a generation (`markPendingRevocation`, KAFKA-14196).
    revoking: bool,
    /// Records that the owner has not taken yet. Without a buffer, records count as processed on arrival.
    buffer: Option<Vec<Fetched>>,
    /// Whether a member without auto-commit commits after each poll. Otherwise a transaction commits its offsets.
    commits: bool,
}

impl KafkaConsumer {
    /// Creates a consumer that has not started.
    pub fn new(spec: ClientSpec<ConsumerConfig>, subscribed: &Subscribed) -> Self {
        let spec = spec.sorted();
        let (state, member) = match subscribed {
            Subscribed::Manually => (PartitionState::new(&spec.config), None),
            Subscribed::In(group) => {
                let mut topics: Vec<Topic> = spec.partitions.iter().map(|partition| partition.topic).collect();
                topics.dedup();
                let member = Member::new(spec.number, group.clone(), topics.into(), &spec.config);
                (PartitionState::unassigned(), Some(Box::new(member)))
            }
        };
        Self {
            network: new_network(&spec),
            partitions: vec![state; spec.partitions.len()],
            brokers: SortedMap::default(),
            leaderless: ChunkedSet::new(),
            waiting: ChunkedSet::new(),
            preferences: ChunkedSet::new(),
            retry: Alarm::new(spec.number, Wake::Ready),
            end_offset_queries: ChunkedSet::new(),
            member,
            started: false,
            revoking: false,
            buffer: None,
            commits: true,
            spec,
        }
    }

    /// Buffers records for [`KafkaConsumer::take_records`], and pauses fetching until they are taken.
    #[must_use]
    pub fn with_buffer(mut self) -> Self {
        self.buffer = Some(Vec::new());
        self
    }

    /// Behaves as a client before 3.7, which ignores the leader hints of newer brokers (KIP-951).
    pub(in crate::kafka) const fn ignore_leader_hints(&mut self) {
        self.network.metadata.follows_hints = false;
    }

    /// `seek()`, before the first poll.
    pub fn seek(&mut self, partition: TopicPartition, offset: u64) {
        if let Some(index) = self.network.metadata.index(partition) {
            self.partitions[index as usize].seek(offset, None);
        }
    }

    /// Takes the records received since the last call, in arrival order.
    pub fn take_records(&mut self) -> Vec<Fetched> {
        self.buffer.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Returns whether the consumer's metadata lists at least one broker.
    pub fn has_metadata(&self) -> bool {
        !self.network.metadata.nodes().is_empty()
    }

    /// Former name of [`Self::has_metadata`].
    #[doc(hidden)]
    pub fn knows_the_cluster(&self) -> bool {
        self.has_metadata()
    }

    /// Returns whether an input belongs to this client and not to another client in the same process.
    pub fn takes(&self, input: &In) -> bool {
        self.network.takes(input)
    }

    /// Closes all connections without leaving the group.
    pub fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.network.shut(ctx);
        self.retry.cancel(ctx);
        if let Some(member) = &mut self.member {
            member.alarm.cancel(ctx);
        }
    }

    /// Returns the next offset to read, or `None` if it is not known yet.
    pub fn position(&self, partition: TopicPartition) -> Option<u64> {
        let index = self.network.metadata.index(partition)?;
        self.partitions[index as usize].offset
    }

    /// Returns the time and value of the partition's last end offset from [`KafkaConsumer::ask_end_offsets`].
    pub fn last_end_offset(&self, partition: TopicPartition) -> Option<(Instant, u64)> {
        let index = self.network.metadata.index(partition)?;
        self.partitions[index as usize].last_end_offset
    }

    /// Former name of [`Self::last_end_offset`].
    #[doc(hidden)]
    pub fn told_end(&self, partition: TopicPartition) -> Option<(Instant, u64)> {
        self.last_end_offset(partition)
    }

    /// Returns whether the partition is currently assigned to this consumer.
    pub fn reads(&self, partition: TopicPartition) -> bool {
        self.assignment().contains(&partition)
    }

    /// Returns the partitions that are currently assigned to this consumer.
    pub fn assignment(&self) -> &[TopicPartition] {
        self.member.as_ref().map_or(&self.spec.partitions, |member| &member.assigned)
    }

    /// Creates the state of the partitions that the metadata has discovered. They are not assigned to this consumer.
    fn grow(&mut self) {
        self.partitions.resize_with(self.network.metadata.partition_count() as usize, PartitionState::unassigned);
    }

    /// Sets whether the bootstrap DNS name now resolves to another cluster.
    pub(super) const fn set_bootstrap_redirected(&mut self, elsewhere: bool) {
        self.network.set_bootstrap_redirected(elsewhere);
    }

    /// Starts the consumer, as the first `poll` does.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.started = true;
        if self.spec.config.isolation_level == IsolationLevel::ReadCommitted {
            ctx.observe(TxnEvent::ReadsCommitted);
        }
        match &self.member {
            None => ctx.observe(Observation::Assign { partitions: Arc::clone(&self.spec.partitions) }),
            Some(member) => {
                let group = member.group.clone();
                let topics = Arc::clone(&member.topics);
                ctx.observe(Observation::Subscribe { group, topics });
            }
        }
        self.network.start(ctx);
        for index in 0..self.partitions.len() as u32 {
            self.place(index);
        }
    }

    /// Handles an input, ignoring those that belong to other clients.
    pub fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        let event = match input {
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, wake))), .. } => {
                return self.on_wake(ctx, wake);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                self.network.on_channel_timer(ctx, timer)
            }
            input => self.network.on_input(ctx, input),
        };
        self.on_network(ctx, event);
    }

    /// Removes a partition from its current list.
    fn withdraw(&mut self, index: u32) {
        let partition = &mut self.partitions[index as usize];
        if let Some(home) = partition.home.take()
            && let Some(broker) = self.brokers.get_mut(home)
        {
            broker.withdraw(index);
        }
        if let Some(until) = partition.waits_until.take() {
            self.waiting.remove(&(until, index));
        }
        self.leaderless.remove(&index);
    }

    /// Queues a partition in the list that its phase and leader require.
    fn place(&mut self, index: u32) {
        self.withdraw(index);
        let PartitionState { phase, is_revoking, .. } = self.partitions[index as usize];
        if self.revoking || is_revoking || matches!(phase, Phase::Halted | Phase::Unassigned | Phase::Committed) {
            return;
        }
        let replica = self.read_replica(index);
        let partition = &mut self.partitions[index as usize];
        let Some(leader) = self.network.metadata.leader(index) else {
            self.leaderless.insert(index);
            self.network.request_update();
            return;
        };
        let home = replica.unwrap_or(leader);
        partition.home = Some(home);
        self.brokers.get_or_insert_with(home, Broker::default).admit(index, partition.phase);
    }

    /// Delays a partition for `retry.backoff.ms`. The Java client retries immediately while its metadata is stale; the
    /// model does not, because those retries only add load.
    fn back_off(&mut self, ctx: &mut Ctx<'_>, index: u32) {
        self.withdraw(index);
        let until = ctx.now + Span::from_ms(self.spec.config.retry_backoff_ms.into());
        self.partitions[index as usize].waits_until = Some(until);
        self.waiting.insert((until, index));
        self.retry.at(ctx, until);
    }

    fn on_network(&mut self, ctx: &mut Ctx<'_>, event: NetworkEvent) {
        match event {
            NetworkEvent::Answer { from, correlation, response: Response::Group(response) } => {
                self.on_group_response(ctx, from, correlation, response);
            }
            NetworkEvent::Lost { from: from @ (Node::Coordinator(_) | Node::Bootstrap(_)), .. } => {
                self.on_group_lost(ctx, from);
            }
            NetworkEvent::Answer { from: Node::Broker(broker), correlation, response } => {
                self.on_answer(ctx, broker, correlation, response);
            }
            NetworkEvent::Lost { from: Node::Broker(broker), .. } => {
                // FindCoordinator may have gone to a broker that this consumer does not fetch from.
                self.on_group_lost(ctx, Node::Broker(broker));
                let Some(lost) = self.brokers.get_mut(broker).map(Broker::on_lost) else { return };
                for index in lost.asked {
                    self.back_off(ctx, index);
                }
                // `AbstractFetch.handleFetchFailure`
                if !self.keeps_read_replica() {
                    lost.fetched.into_iter().for_each(|index| self.clear_preference(index));
                }
                self.end_offset_queries.retain(|(asked, _)| *asked != broker);
            }
            NetworkEvent::Metadata { changed, .. } => {
                self.grow();
                if let Some(member) = &mut self.member {
                    member.awaits_metadata = false;
                    member.rejoin_if_partitions_changed(&self.network.metadata);
                }
                for index in changed {
                    self.on_leadership(index);
                }
                for index in std::mem::take(&mut self.leaderless) {
                    self.place(index);
                }
            }
            NetworkEvent::Rebootstrapped => (0..self.partitions.len() as u32).for_each(|index| self.place(index)),
            NetworkEvent::Answer { .. } | NetworkEvent::Nothing => {}
        }
    }

    /// Handles a change of leader or epoch: the position must be validated before the next fetch (KIP-320,
    /// `maybeValidatePositionForCurrentLeader`).
    fn on_leadership(&mut self, index: u32) {
        let leadership = self.network.metadata.leadership(index);
        // KAFKA-7747 (G04): with the bug, the consumer keeps its offset even if the new leader's log differs.
        let blind = self.spec.defects.has(Defect::ConsumerBlindToTruncation) || !self.validates_positions();
        let partition = &mut self.partitions[index as usize];
        if partition.enter_epoch(leadership, blind) {
            partition.preferred = None;
        }
        if partition.waits_until.is_none() {
            self.place(index);
        }
    }

    /// Returns whether the client library asks for the end of a leader epoch (KIP-320). sarama never does.
    fn validates_positions(&self) -> bool {
        self.spec.config.client != ClientProfile::Sarama
    }

    fn on_answer(&mut self, ctx: &mut Ctx<'_>, from: BrokerId, correlation: u32, response: Response) {
        let Some(broker) = self.brokers.get_mut(from) else { return };
        let (response, details) = split_details(response);
        match response {
            Response::Fetch(response) => {
                let Some(accepted) = broker.on_fetched(correlation, &response) else { return };
                if accepted {
                    for fetched in response.partitions {
                        self.on_fetched(ctx, from, fetched, &details);
                    }
                }
            }
            Response::ListOffsets(answers) if self.end_offset_queries.remove(&(from, correlation)) => {
                self.on_ends(ctx, &answers);
            }
            Response::ListOffsets(answers) => {
                for index in broker.on_looked_up(correlation) {
                    let partition = self.network.metadata.partition(index);
                    let answer = answers.iter().find(|answer| answer.partition == partition);
                    let result = answer.map_or(Err(ErrorCode::UnknownServerError), |answer| match answer.error {
                        ErrorCode::None => Ok((answer.offset, answer.leader_epoch)),
                        error => Err(error),
                    });
                    self.on_offset(ctx, index, result);
                }
            }
            Response::OffsetsForLeaderEpoch(answers) => {
                for index in broker.on_validated(correlation) {
                    let partition = self.network.metadata.partition(index);
                    let answer = answers.iter().find(|answer| answer.partition == partition);
                    let error = answer.map_or(ErrorCode::UnknownServerError, |answer| answer.error);
                    match answer.filter(|_| error == ErrorCode::None) {
                        Some(answer) => {
                            self.on_epoch_end(ctx, index, answer.end.map(|end| (end.epoch, end.end_offset)));
                        }
                        None => self.on_error(ctx, index, error),
                    }
                }
            }
            _ => {}
        }
    }

    /// Handles a retriable error: refreshes the metadata if needed, and backs off.
    fn on_error(&mut self, ctx: &mut Ctx<'_>, index: u32, error: ErrorCode) {
        // After UNKNOWN_LEADER_EPOCH or an unexpected error, a fetch is retried without a metadata refresh
        // (`handleInitializeErrors`). Offset lookups and validations always refresh the metadata.
        let is_fetch = self.partitions[index as usize].phase == Phase::Fetch;
        if is_invalid_metadata(error) || error == ErrorCode::OffsetNotAvailable || !is_fetch {
            self.network.request_update();
            if !(is_fetch && self.keeps_read_replica()) {
                self.partitions[index as usize].preferred = None;
            }
        }
        self.back_off(ctx, index);
    }

    /// Handles the result of `OffsetFetcher.resetPositionsAsync`.
    fn on_offset(&mut self, ctx: &mut Ctx<'_>, index: u32, result: Result<(u64, i32), ErrorCode>) {
        let Phase::Reset { at, from } = self.partitions[index as usize].phase else { return };
        let (to, epoch) = match result {
            Ok(answer) => answer,
            Err(error) => return self.on_error(ctx, index, error),
        };
        if self.network.metadata.saw_epoch(index, epoch) {
            self.network.request_update();
        }
        let partition = &mut self.partitions[index as usize];
        let seeks_nearest = self.spec.config.client == ClientProfile::FranzGo && partition.has_read();
        if seeks_nearest && at == OffsetSpec::Earliest && from > Some(to) {
            partition.phase = Phase::Reset { at: OffsetSpec::Latest, from };
            return self.place(index);
        }
        // No epoch, because a position that was just looked up needs no validation.
        self.partitions[index as usize].seek(to, None);
        self.report_reset(ctx, index, from, to);
        self.place(index);
    }

    fn report_reset(&self, ctx: &mut Ctx<'_>, index: u32, from: Option<u64>, to: u64) {
        let partition = self.network.metadata.partition(index);
        ctx.observe(match from {
            Some(from) => Observation::PositionReset { partition, from, to },
            None => Observation::FirstPosition { partition, offset: to },
        });
    }

    /// Completes a position's validation (`SubscriptionState.maybeCompleteValidation`). Records past the end offset of
    /// their epoch have been truncated.
    fn on_epoch_end(&mut self, ctx: &mut Ctx<'_>, index: u32, end: Option<(i32, u64)>) {
        let partition = &mut self.partitions[index as usize];
        let (Phase::Validate, Some(from)) = (partition.phase, partition.offset) else { return };
        let by_end_alone = self.spec.defects.has(Defect::ValidationByEndAlone);
        let known = end.filter(|(epoch, _)| *epoch >= 0);
        match known.map_or(Validity::Lost, |(epoch, end)| partition.validity(from, epoch, end, by_end_alone)) {
            Validity::Valid => partition.phase = Phase::Fetch,
            Validity::DivergesAt { to, epoch, ask_again } if position::reset_spec(&self.spec.config).is_some() => {
                partition.rewind(to, epoch, ask_again);
                self.report_reset(ctx, index, Some(from), to);
            }
            Validity::DivergesAt { .. } | Validity::Lost => self.request_reset(ctx, index),
        }
        self.place(index);
    }

    /// Resets an invalid position (`SubscriptionState.requestOffsetReset`). Without a reset policy Kafka throws an
    /// exception, and the modelled application stops reading the partition.
    fn request_reset(&mut self, ctx: &mut Ctx<'_>, index: u32) {
        let partition = &mut self.partitions[index as usize];
        match position::reset_spec(&self.spec.config) {
            Some(at) => partition.phase = Phase::Reset { at, from: partition.offset },
            None => self.stop_reading(ctx, index),
        }
    }

    fn stop_reading(&mut self, ctx: &mut Ctx<'_>, index: u32) {
        let state = &mut self.partitions[index as usize];
        state.phase = Phase::Halted;
        let partition = self.network.metadata.partition(index);
        ctx.observe(Observation::ReadingStopped { partition, position: state.offset });
    }

    /// Handles a position that is outside the leader's log, in the way of the client library.
    fn on_out_of_range(&mut self, ctx: &mut Ctx<'_>, index: u32) {
        let partition = &mut self.partitions[index as usize];
        match (self.spec.config.client, &mut self.member) {
            (ClientProfile::Sarama, None) => self.stop_reading(ctx, index),
            // The partition's consumer stops, which ends the session. The next session resets the position.
            (ClientProfile::Sarama, Some(member))
                if partition.has_read() && member.rebalancing == Rebalancing::Eager =>
            {
                partition.phase = Phase::Halted;
                if member.stage == Stage::Stable {
                    member.stage = Stage::Unjoined;
                }
            }
            // franz-go looks up the time of the last record read. The model takes the nearer end of the log.
            (ClientProfile::FranzGo, _) if partition.has_read() => {
                partition.phase = Phase::Reset { at: OffsetSpec::Earliest, from: partition.offset };
            }
            _ => self.request_reset(ctx, index),
        }
    }

    /// Handles one partition of a fetch response.
    fn on_fetched(&mut self, ctx: &mut Ctx<'_>, from: BrokerId, fetched: FetchedPartition, details: &FetchDetails) {
        let Some(index) = self.network.metadata.index(fetched.partition) else { return };
        let partition = &mut self.partitions[index as usize];
        let Some(broker) = self.brokers.get_mut(from).filter(|broker| broker.is_current(index)) else { return };
        match fetched.error {
            ErrorCode::None if fetched.preferred_read_replica.is_some() => {
                self.prefer(ctx, index, fetched.preferred_read_replica);
            }
            ErrorCode::None => {
                let before = partition.offset;
                partition.take(ctx, from, &fetched, details.get(&fetched.partition), self.buffer.as_mut());
                if partition.offset != before {
                    broker.moved(index);
                    let config = &self.spec.config;
                    if let Some(member) = &mut self.member
                        && self.commits
                        && !config.enable_auto_commit
                        && (config.client == ClientProfile::Java || partition.uncommitted(config.client).is_some())
                    {
                        member.processed.get_or_insert(ctx.now);
                    }
                }
            }
            // A follower may lag or have a later log start offset, so confirm with the leader.
            ErrorCode::OffsetOutOfRange if partition.preferred.is_some() => self.clear_preference(index),
            ErrorCode::OffsetOutOfRange => {
                self.on_out_of_range(ctx, index);
                self.place(index);
            }
            // KIP-951: turn to the new leader immediately.
            _ if self.network.metadata.follow(index, fetched.current_leader) => {
                self.on_leadership(index);
                // The Java client drops the error of a partition that awaits validation (`FetchCollector.initialize`).
                // It then refreshes no metadata, and so does not learn the new leaders of its other partitions. This
                // bug has no flag, so only idealised Kafka, which has no flags at all, lacks it.
                let has_bug = self.spec.config.client == ClientProfile::Java && self.spec.defects != Defects::NONE;
                if !has_bug || self.partitions[index as usize].phase != Phase::Validate {
                    self.network.request_update();
                }
            }
            error => self.on_error(ctx, index, error),
        }
    }

    /// Sends all requests that can be sent. Call it after each input and after taking records.
    pub fn run(&mut self, ctx: &mut Ctx<'_>) {
        self.run_member(ctx);
        self.fetch(ctx);
        let events = self.network.poll(ctx);
        if !events.is_empty() {
            events.into_iter().for_each(|event| self.on_network(ctx, event));
            self.run(ctx);
        }
    }

    fn fetch(&mut self, ctx: &mut Ctx<'_>) {
        // An application that commits synchronously polls again only after the commit completes.
        if self.member.as_ref().is_some_and(|member| member.processed.is_some()) {
            return;
        }
        // Fetching pauses while any records are buffered. The Java client keeps fetching the partitions without
        // buffered records, but that rarely matters: a response nearly always covers all partitions with new data.
        if self.buffer.as_ref().is_some_and(|buffer| !buffer.is_empty()) {
            return;
        }
        for (id, broker) in self.brokers.iter_mut() {
            while broker.has_request() && self.network.ready(ctx, id) {
                let request = broker.next_request(&self.spec.config, &self.network.metadata, &self.partitions);
                let correlation = self.network.send(ctx, Node::Broker(id), request);
                broker.sent(correlation);
            }
        }
    }

    fn on_wake(&mut self, ctx: &mut Ctx<'_>, wake: Wake) {
        match wake {
            Wake::Metadata => self.network.on_metadata_timer(),
            Wake::Ready => {
                self.retry.fired();
                while let Some(&(until, index)) = self.waiting.first() {
                    if until > ctx.now {
                        self.retry.at(ctx, until);
                        break;
                    }
                    self.place(index);
                }
                self.end_preferences(ctx);
            }
            Wake::Group => {
                if let Some(member) = &mut self.member {
                    member.alarm.fired();
                }
            }
            Wake::Delivery | Wake::MaxBlock | Wake::Retry | Wake::Worker => {}
        }
    }
}

fn new_network(spec: &ClientSpec<ConsumerConfig>) -> Network {
    let config = &spec.config;
    let ms = |ms: u32| Span::from_ms(ms.into());
    let limits = ChannelLimits {
        setup_timeout: ms(config.socket_connection_setup_timeout_ms),
        setup_timeout_max: ms(config.socket_connection_setup_timeout_max_ms),
        backoff: ms(config.reconnect_backoff_ms),
        backoff_max: ms(config.reconnect_backoff_max_ms),
        max_in_flight: MAX_IN_FLIGHT,
        blocking: None,
    };
    let partitions = Arc::clone(&spec.partitions);
    let backoff = Backoff::new(config.retry_backoff_ms, config.retry_backoff_max_ms);
    let metadata = Metadata::new(partitions, false, backoff, ms(config.metadata_max_age_ms)).with_defects(spec.defects);
    let recovery = Recovery::new(config.metadata_recovery_strategy, config.metadata_recovery_rebootstrap_trigger_ms);
    Network::new(spec.number, Arc::clone(&spec.bootstrap), limits, ms(config.request_timeout_ms), metadata)
        .recovering(recovery)
        .following(config.client, &config.bootstrap_brokers, spec.defects)
}
