//! `KafkaProducer`: sends records and reports the result of each.
//!
//! The Java client has two threads: the application's, which may block in `send()`, and the sender. The model is a
//! single state machine, in which [`Blocked`] represents a blocked `send()`. The owner calls [`KafkaProducer::run`]
//! after each input and each send. That runs one sender iteration: resolve sequences, resume the blocked `send()`, send
//! the ready batches.

mod accumulator;
mod application;
mod batch;
mod driver;
mod keys;
mod library;
mod partitioner;
mod sender;
mod sleep;
mod transacting;
mod transactional;
mod transactions;
mod waits;

use std::hash::Hash;
use std::sync::Arc;

use accumulator::Accumulator;
use sleep::Sleep;
use transactional::Transactional;
use transactions::TransactionManager;

pub use application::{Producer, ProducerSpec};
pub(super) use driver::Driver;
pub use partitioner::Partitioner;
pub use transactional::TxnClientSpec;

use super::alarm::Alarm;
use super::backoff::Backoff;
use super::metadata::Metadata;
use super::network::{Network, NetworkEvent};
use super::recovery::Recovery;
use super::{ClientSpec, ClientTimer, Wake};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::ChannelLimits;
use crate::kafka::config::{Acks, ProducerConfig};
use crate::kafka::protocol::ErrorCode;
use crate::messages::{Ctx, In, Timer};
use faultline_types::id::{BrokerId, TopicPartition, ValueId};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::observation::Observation;
use faultline_types::sorted_map::SortedMap;
use faultline_types::time::{Instant, Span};

/// Maximum in-flight requests with idempotence (KIP-185). With more, the producer runs without idempotence, as the Java
/// client does by default.
const MAX_IN_FLIGHT_FOR_IDEMPOTENCE: u32 = 5;

/// Result of sending one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SendResult {
    /// The target partition.
    pub partition: TopicPartition,
    /// The record's value.
    pub value: ValueId,
    /// The offset, if the broker returned one, or the error. After an error the record may still have been appended.
    pub outcome: Result<Option<u64>, ErrorCode>,
}

/// A `send()` that has not returned: it waits for metadata or memory.
#[derive(Clone, Copy, Debug, Hash)]
struct Blocked {
    value: ValueId,
    partition: u32,
    size: u32,
    for_memory: bool,
}

/// A producer.
#[derive(Clone, Debug, Hash)]
pub struct KafkaProducer {
    spec: ClientSpec<ProducerConfig>,
    idempotent: bool,
    network: Network,
    accumulator: Accumulator,
    transactions: TransactionManager,
    /// The transactional state, if the producer has a `transactional.id`.
    txn: Option<Box<Transactional>>,
    /// The (partition index, batch serial) pairs of each in-flight request.
    requests: SortedMap<(BrokerId, u32), Vec<(u32, u64)>>,
    blocked: Option<Blocked>,
    sleep: Sleep,
    ready_alarm: Alarm,
    delivery_alarm: Alarm,
    block_alarm: Alarm,
    retry_alarm: Alarm,
    /// Number of records sent and not yet completed.
    unfinished: u64,
    /// Results that the owner has not taken yet; `None` if it does not collect them.
    results: Option<Vec<SendResult>>,
}

impl KafkaProducer {
    /// Creates a producer that has not started. `creates_topics` lets its metadata requests auto-create topics. A real
    /// producer always allows this; the model does only if the workload relies on auto-creation.
    pub fn new(spec: ClientSpec<ProducerConfig>, creates_topics: bool) -> Self {
        let spec = spec.sorted();
        let config = Arc::clone(&spec.config);
        let idempotent = config.enable_idempotence
            && config.acks == Acks::All
            && config.retries > 0
            && library::max_in_flight(&config) <= MAX_IN_FLIGHT_FOR_IDEMPOTENCE;
        let mut network = new_network(&spec);
        network.allow_auto_topic_creation = creates_topics;
        Self {
            idempotent,
            network,
            accumulator: Accumulator::new(spec.partitions.len(), &config),
            transactions: TransactionManager::new(idempotent),
            txn: None,
            requests: SortedMap::default(),
            blocked: None,
            sleep: Sleep::new(),
            ready_alarm: Alarm::new(spec.number, Wake::Ready),
            delivery_alarm: Alarm::new(spec.number, Wake::Delivery),
            block_alarm: Alarm::new(spec.number, Wake::MaxBlock),
            retry_alarm: Alarm::new(spec.number, Wake::Retry),
            unfinished: 0,
            results: None,
            spec,
        }
    }

    /// Keeps the outcome of each record for [`KafkaProducer::take_results`], as a callback of `send()` would get it.
    #[must_use]
    pub fn with_results(mut self) -> Self {
        self.results = Some(Vec::new());
        self
    }

    /// Gives a producer that has not started a `transactional.id`.
    pub(super) fn make_transactional(&mut self, spec: TxnClientSpec) {
        self.idempotent = true;
        self.transactions = TransactionManager::transactional();
        self.txn = Some(Box::new(Transactional::new(spec)));
    }

    /// Closes a transactional producer, and starts a new one with the same configuration in its place.
    fn replace(&mut self, ctx: &mut Ctx<'_>) {
        self.close(ctx);
        let fresh = Self::new(self.spec.clone(), self.network.allow_auto_topic_creation);
        let old = std::mem::replace(self, fresh);
        old.txn.into_iter().for_each(|txn| self.make_transactional(txn.spec));
        self.start(ctx);
    }

    /// Returns whether the open transaction can only be aborted.
    pub(super) fn has_failed(&self) -> bool {
        self.txn.as_ref().is_some_and(|txn| txn.error().is_some())
    }

    /// Behaves as a client before 3.7, which ignores the leader hints of newer brokers (KIP-951).
    pub(in crate::kafka) const fn ignore_leader_hints(&mut self) {
        self.network.metadata.follows_hints = false;
    }

    /// Sets whether the bootstrap DNS name now resolves to another cluster.
    pub(super) const fn set_bootstrap_redirected(&mut self, elsewhere: bool) {
        self.network.set_bootstrap_redirected(elsewhere);
    }

    /// Starts bootstrapping.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.network.start(ctx);
    }

    /// Closes all connections immediately and abandons pending requests (`close(Duration.ZERO)`).
    pub fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.network.shut(ctx);
        self.sleep = Sleep::new();
        for alarm in [&mut self.ready_alarm, &mut self.delivery_alarm, &mut self.block_alarm, &mut self.retry_alarm] {
            alarm.cancel(ctx);
        }
    }

    /// Returns the initial partitions, sorted. [`KafkaProducer::send`] takes an index into this list.
    pub fn partitions(&self) -> &Arc<[TopicPartition]> {
        &self.spec.partitions
    }

    /// Takes the results completed since the last call.
    pub fn take_results(&mut self) -> Vec<SendResult> {
        self.results.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Returns whether a `send()` is blocked. No other send is allowed until it returns.
    pub fn is_blocked(&self) -> bool {
        self.blocked.is_some()
    }

    /// Returns whether every record sent has completed.
    pub fn is_drained(&self) -> bool {
        self.unfinished == 0
    }

    /// Returns whether an input belongs to this client and not to another client in the same process.
    pub fn takes(&self, input: &In) -> bool {
        self.network.takes(input)
    }

    /// Sends a record of `size` bytes to the partition at this index of [`KafkaProducer::partitions`].
    pub fn send(&mut self, ctx: &mut Ctx<'_>, partition: u32, value: ValueId, size: u32) {
        self.unfinished += 1;
        ctx.observe(Observation::Send {
            partition: self.network.metadata.partition(partition),
            value,
            acks: self.spec.config.acks,
            idempotent: self.idempotent,
            max_in_flight: self.max_in_flight_per_partition(),
        });
        if let Some(error) = self.txn.as_ref().and_then(|txn| txn.error()) {
            self.refuse(ctx, partition, value, error);
        } else if size > self.spec.config.max_request_size || u64::from(size) > self.spec.config.buffer_memory {
            self.refuse(ctx, partition, value, ErrorCode::MessageTooLarge);
        } else if !self.try_append(ctx, Blocked { value, partition, size, for_memory: false }) {
            if let Some(limit) = ClientProfile::max_block(&self.spec.config) {
                self.block_alarm.at(ctx, ctx.now + limit);
            }
            if self.blocked.is_some_and(|blocked| blocked.for_memory) {
                // `exhausted` in `RecordAccumulator.ready`: batches do not linger while a send waits for memory.
                for partition in self.accumulator.waited_until(Instant::MAX) {
                    self.place(ctx, partition);
                }
            }
        }
    }

    /// Appends a record to the accumulator, or marks `send()` as blocked and returns false.
    fn try_append(&mut self, ctx: &mut Ctx<'_>, Blocked { value, partition, size, for_memory }: Blocked) -> bool {
        // A call that is waiting for memory does not wait for metadata again, even if the metadata has been dropped
        // since. Only the Java client waits for metadata at all.
        let for_memory = for_memory || !self.is_java() || self.network.metadata.lists(partition);
        if !for_memory {
            // `KafkaProducer.waitOnMetadata`
            self.network.request_update();
        } else if !self.is_full(partition, size)
            && self.accumulator.append(partition, value, size, ctx.now, ctx.wall).is_ok()
        {
            if let Some(timeout) = self.delivery_timeout() {
                self.delivery_alarm.at(ctx, ctx.now + timeout);
            }
            self.txn.iter_mut().for_each(|txn| txn.touch(partition));
            self.place(ctx, partition);
            if self.accumulator.has_new_or_full_batch(partition) {
                self.wake_up(ctx);
            }
            return true;
        }
        self.blocked = Some(Blocked { value, partition, size, for_memory });
        if !for_memory {
            self.wake_up(ctx);
        }
        false
    }

    /// Tries a blocked `send()` again.
    fn unblock(&mut self, ctx: &mut Ctx<'_>) {
        let may_go_on = |blocked: &mut Blocked| blocked.for_memory || self.network.metadata.lists(blocked.partition);
        if let Some(blocked) = self.blocked.take_if(may_go_on)
            && self.try_append(ctx, blocked)
        {
            self.block_alarm.cancel(ctx);
        }
    }

    /// Fails a `send()` whose record never reached the accumulator.
    fn refuse(&mut self, ctx: &mut Ctx<'_>, partition: u32, value: ValueId, error: ErrorCode) {
        self.unfinished -= 1;
        self.txn.iter_mut().for_each(|txn| txn.on_failed(error, false));
        let partition = self.network.metadata.partition(partition);
        self.keep_result(partition, value, Err(error));
        ctx.observe(Observation::SendFail { partition, value, error });
    }

    fn keep_result(&mut self, partition: TopicPartition, value: ValueId, outcome: Result<Option<u64>, ErrorCode>) {
        if let Some(results) = &mut self.results {
            results.push(SendResult { partition, value, outcome });
        }
    }

    fn delivery_timeout(&self) -> Option<Span> {
        ClientProfile::delivery_timeout(&self.spec.config)
    }

    /// Handles an input, ignoring those that belong to other clients.
    pub fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        let event = match input {
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, wake))), .. } => {
                if !self.on_wake(ctx, wake) {
                    return self.wake_up_if_due(ctx);
                }
                NetworkEvent::Nothing
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                if self.sleeps_through(ctx, timer) {
                    return;
                }
                self.network.on_channel_timer(ctx, timer)
            }
            input => self.network.on_input(ctx, input),
        };
        self.on_network(ctx, event);
        self.wake_up(ctx);
    }

    fn on_network(&mut self, ctx: &mut Ctx<'_>, event: NetworkEvent) {
        match event {
            NetworkEvent::Answer { from, correlation, response } => self.on_answer(ctx, from, correlation, response),
            NetworkEvent::Lost { from, failed, timed_out } => self.on_lost(ctx, from, &failed, timed_out),
            NetworkEvent::Metadata { changed, .. } => {
                self.accumulator.grow(self.network.metadata.partition_count() as usize);
                self.after_lookup(ctx);
                // `waitOnMetadata` asks again until a response has the partition, which a lagging broker may omit.
                if let Some(blocked) = self.blocked
                    && !blocked.for_memory
                    && !self.network.metadata.lists(blocked.partition)
                {
                    self.network.request_update();
                }
                for partition in changed {
                    if self.accumulator.is_placed(partition) {
                        self.place(ctx, partition);
                    }
                }
                for partition in self.accumulator.leaderless() {
                    self.place(ctx, partition);
                }
            }
            NetworkEvent::Rebootstrapped => {
                self.after_lookup(ctx);
                self.place_all(ctx);
            }
            NetworkEvent::Nothing => {}
        }
    }

    /// Handles an alarm. Returns whether it wakes the sender: an alarm outlives its reason, unlike a timeout of `poll`.
    fn on_wake(&mut self, ctx: &mut Ctx<'_>, wake: Wake) -> bool {
        match wake {
            Wake::Metadata => {
                self.network.on_metadata_timer();
                self.network.is_update_due(ctx.now)
            }
            Wake::Ready => {
                self.ready_alarm.fired();
                let due = self.accumulator.waited_until(ctx.now);
                for partition in &due {
                    self.place(ctx, *partition);
                }
                if let Some(next) = self.accumulator.next_wait() {
                    self.ready_alarm.at(ctx, next);
                }
                !due.is_empty()
            }
            Wake::Delivery => {
                self.delivery_alarm.fired();
                let unfinished = self.unfinished;
                self.expire(ctx);
                self.unfinished < unfinished
            }
            // `max.block.ms` ends in the application's thread.
            Wake::MaxBlock => {
                self.block_alarm.fired();
                if let Some(Blocked { value, partition, .. }) = self.blocked.take() {
                    self.refuse(ctx, partition, value, ErrorCode::RequestTimedOut);
                }
                self.on_call_timeout(ctx);
                false
            }
            Wake::Retry => {
                self.retry_alarm.fired();
                if self.txn.is_none() {
                    self.transactions.init = transactions::InitProducerId::Needed;
                }
                true
            }
            Wake::Group | Wake::Worker => false,
        }
    }

    pub(crate) fn send_buffer_bytes(&self) -> i32 {
        self.spec.config.send_buffer_bytes
    }
}

fn new_network(spec: &ClientSpec<ProducerConfig>) -> Network {
    let config = &spec.config;
    let ms = |ms: u32| Span::from_ms(ms.into());
    let limits = ChannelLimits {
        setup_timeout: ms(config.socket_connection_setup_timeout_ms),
        setup_timeout_max: ms(config.socket_connection_setup_timeout_max_ms),
        backoff: ms(config.reconnect_backoff_ms),
        backoff_max: ms(config.reconnect_backoff_max_ms),
        max_in_flight: library::max_in_flight(config) as usize,
        blocking: None,
    };
    let partitions = Arc::clone(&spec.partitions);
    let backoff = Backoff::new(config.retry_backoff_ms, config.retry_backoff_max_ms);
    let metadata = Metadata::new(partitions, false, backoff, ms(config.metadata_max_age_ms)).with_defects(spec.defects);
    let metadata = metadata.paced_for_producer(config.client);
    let recovery = Recovery::new(config.metadata_recovery_strategy, config.metadata_recovery_rebootstrap_trigger_ms);
    Network::new(spec.number, Arc::clone(&spec.bootstrap), limits, ms(config.request_timeout_ms), metadata)
        .recovering(recovery)
        .following(config.client, &config.bootstrap_brokers, spec.defects)
}
