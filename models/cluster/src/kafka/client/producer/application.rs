//! An application that sends records at a steady rate.
//!
//! It serves its partitions in turn. A record with a key goes to the partition whose turn it is; for a record without
//! one, the turn selects only the topic. `send()` blocks on a deleted topic for `max.block.ms`. After that timeout the
//! application skips the topic until the metadata lists it again.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defects;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{Topic, TopicPartition, ValueId};
use faultline_types::kafka::transaction::workload::Transactions;
use faultline_types::observation::Observation;
use faultline_types::process::{Loss, Process};
use faultline_types::random::Random;
use faultline_types::socket::SocketBuffers;
use faultline_types::time::Span;

use super::KafkaProducer;
use super::partitioner::{Partitioner, Partitioning};
use super::transacting::Transacting;
use super::transactional::TxnClientSpec;
use crate::kafka::client::{ClientId, ClientSpec, ClientTimer, Wake};
use crate::kafka::config::ProducerConfig;
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::messages::{Ctx, In, Message, Timer};

/// Number of low bits of a value that hold the producer's counter. The bits above hold [`ProducerSpec::client`].
const VALUE_BITS: u32 = ValueId::PRODUCER_SHIFT;
/// Minimum send interval. With zero, simulated time would never advance.
const MIN_SEND_INTERVAL: Span = Span::from_us(1);

/// Configuration of a producer application.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ProducerSpec {
    /// Producer properties.
    pub config: Arc<ProducerConfig>,
    /// Broker addresses, for bootstrapping and for resolving the brokers named in metadata.
    pub bootstrap: Addresses,
    /// The partitions to write to, round robin. Order and duplicates do not matter.
    pub partitions: Arc<[TopicPartition]>,
    /// Whether metadata requests may auto-create topics. A real producer always allows this; the model does only if the
    /// workload relies on auto-creation.
    pub creates_topics: bool,
    /// Share of records, in parts per million, that go to the first partition regardless of the round robin.
    pub skew_ppm: u32,
    /// Interval between records; at least 1 us.
    pub interval: Span,
    /// Maximum random deviation of each interval.
    pub jitter: Span,
    /// Bytes of a record's payload.
    pub record_size: u32,
    /// Delay between the start of the first incarnation and the first record.
    pub start_after: Span,
    /// Producer number that makes its values unique. Must be below 2^24 and unique within a run.
    pub client: u64,
    /// Known bugs that are enabled.
    pub defects: Defects,
}

/// A producing application.
#[derive(Clone, Debug, Hash)]
pub struct Producer {
    spec: ProducerSpec,
    pub(super) client: KafkaProducer,
    txn: Option<Box<Transacting>>,
    /// The partitioner, if records have no keys.
    partitioning: Option<Partitioning>,
    /// Topics on which `send()` has timed out because they do not exist.
    skipped: ChunkedSet<Topic>,
    next_partition: u32,
    /// Counter for the next value. It survives a crash, so that no value is used twice.
    next_value: u64,
    pub(super) stopped: bool,
}

impl Producer {
    /// Creates a producer that has not started.
    ///
    /// # Panics
    ///
    /// If `client` is 2^24 or more.
    pub fn new(spec: ProducerSpec) -> Self {
        assert!(spec.client >> (64 - VALUE_BITS) == 0, "a client's number has to fit above its values");
        let client = ClientSpec {
            number: ClientId(0),
            config: Arc::clone(&spec.config),
            bootstrap: Arc::clone(&spec.bootstrap),
            partitions: Arc::clone(&spec.partitions),
            defects: spec.defects,
        };
        let client = KafkaProducer::new(client, spec.creates_topics);
        let skipped = ChunkedSet::new();
        Self { client, txn: None, partitioning: None, skipped, next_partition: 0, next_value: 0, stopped: false, spec }
    }

    /// Sends records without keys, so that `partitioner` chooses their partitions.
    #[must_use]
    pub fn without_keys(self, partitioner: Partitioner) -> Self {
        Self { partitioning: Some(Partitioning::new(partitioner)), ..self }
    }

    /// Sends all records in transactions.
    #[must_use]
    pub fn in_transactions(mut self, spec: TxnClientSpec, settings: Arc<Transactions>) -> Self {
        self.txn = Some(Box::new(Transacting::new(spec, settings, &mut self.client)));
        self
    }

    /// Does nothing: a producer always follows added partitions and deleted topics.
    #[doc(hidden)]
    pub const fn expect_operations(&mut self) {}

    /// Sets whether the bootstrap DNS name now resolves to another cluster. Takes effect at the next lookup.
    pub const fn set_bootstrap_redirected(&mut self, elsewhere: bool) {
        self.client.set_bootstrap_redirected(elsewhere);
    }

    /// Former name of [`Self::set_bootstrap_redirected`].
    #[doc(hidden)]
    pub const fn name_leads_elsewhere(&mut self, elsewhere: bool) {
        self.set_bootstrap_redirected(elsewhere);
    }

    /// Stops sending new records, even after a restart. Pending records still complete.
    pub fn stop_sending(&mut self) {
        self.stopped = true;
    }

    /// Returns whether every record sent in this incarnation has completed, and so has its transaction.
    pub fn is_drained(&self) -> bool {
        self.client.is_drained() && self.txn.as_ref().is_none_or(|txn| txn.driver.is_idle())
    }

    /// Sends the next regular record, and schedules the one after it.
    fn on_application(&mut self, ctx: &mut Ctx<'_>) {
        if self.stopped || self.spec.partitions.is_empty() {
            return;
        }
        let jitter = self.spec.jitter.min(self.spec.interval);
        let pause = match jitter {
            Span::ZERO => self.spec.interval,
            _ => ctx.random.span(self.spec.interval - jitter, self.spec.interval + jitter),
        };
        ctx.set_timer(pause.max(MIN_SEND_INTERVAL), Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)));
        self.send(ctx);
    }

    /// Sends one record. Sends that become due while `send()` is blocked are skipped.
    fn send(&mut self, ctx: &mut Ctx<'_>) {
        if self.stopped || self.spec.partitions.is_empty() || self.client.is_blocked() {
            return;
        }
        if let Some(txn) = &mut self.txn {
            txn.backlog = self.spec.partitions.len().min(txn.backlog + usize::from(txn.upcoming().is_none()));
        } else if let Some(partition) = self.choose_partition(ctx) {
            self.send_to(ctx, partition);
        }
    }

    pub(super) fn send_to(&mut self, ctx: &mut Ctx<'_>, partition: u32) {
        let value = ValueId((self.spec.client << VALUE_BITS) | self.next_value);
        self.next_value += 1;
        self.client.send(ctx, partition, value, self.spec.record_size);
    }

    /// Returns the partition of the next record, or `None` if its topic is skipped. The records that the skew sends to
    /// the first partition always have a key.
    pub(super) fn choose_partition(&mut self, ctx: &mut Ctx<'_>) -> Option<u32> {
        let is_hot = self.spec.skew_ppm > 0 && ctx.random.below(1_000_000) < u64::from(self.spec.skew_ppm);
        let turn = if is_hot { 0 } else { self.next_turn() };
        let KafkaProducer { network, accumulator, .. } = &self.client;
        let metadata = &network.metadata;
        let topic = network.metadata.partition(turn).topic;
        if !metadata.is_missing(turn) {
            self.skipped.remove(&topic);
        } else if self.skipped.contains(&topic) {
            return None;
        }
        let chosen = match self.partitioning.as_mut().filter(|_| !is_hot) {
            Some(partitioning) => partitioning.choose(topic, self.spec.record_size, metadata, accumulator, ctx.random),
            None => Some(turn).filter(|turn| metadata.lists(*turn)),
        };
        // Kafka chooses the partition only once the metadata has arrived. The model must name one now, and every
        // incarnation of the topic has partition 0.
        chosen.or(metadata.index(TopicPartition { topic, partition: 0 })).or(Some(turn))
    }

    /// Advances the round robin, past the partitions that a re-created topic no longer has.
    fn next_turn(&mut self) -> u32 {
        let metadata = &self.client.network.metadata;
        loop {
            // A client that has replaced a failed one may know fewer partitions.
            let turn = self.next_partition % metadata.partition_count();
            self.next_partition = (turn + 1) % metadata.partition_count();
            // A listed partition is never missing, so the loop ends.
            if !metadata.is_missing(turn) || metadata.partitions_of(metadata.partition(turn).topic).next().is_none() {
                return turn;
            }
        }
    }

    pub(crate) fn socket_buffers(&self) -> SocketBuffers {
        SocketBuffers::new(self.spec.config.send_buffer_bytes, self.spec.config.receive_buffer_bytes)
    }
}

impl Process for Producer {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let was_blocked = self.client.blocked;
        let timed_out = matches!(
            input,
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, Wake::MaxBlock))), .. }
        );
        match input {
            In::Start => {
                self.client.start(ctx);
                let application = Timer::Kafka(KafkaTimer::Client(ClientTimer::Application));
                ctx.set_timer(self.spec.start_after, application);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)), .. } => {
                self.on_application(ctx);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Burst)), .. } => self.send(ctx),
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Script)), .. } => {
                self.txn.iter_mut().for_each(|txn| txn.origin = Some(ctx.now));
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, Wake::Worker))), .. } => {
                self.txn.iter_mut().for_each(|txn| txn.driver.alarm.fired());
            }
            input => self.client.on_input(ctx, input),
        }
        match self.txn.take() {
            Some(mut txn) => {
                self.transact(ctx, &mut txn);
                self.txn = Some(txn);
            }
            None => self.client.run(ctx),
        }
        match (was_blocked, self.client.blocked) {
            (None, Some(blocked)) => ctx.observe(Observation::SendBlocked { for_memory: blocked.for_memory }),
            (Some(blocked), None) => {
                let metadata = &self.client.network.metadata;
                if timed_out && metadata.is_missing(blocked.partition) {
                    self.skipped.insert(metadata.partition(blocked.partition).topic);
                }
                ctx.observe(Observation::SendUnblocked { timed_out });
            }
            _ => {}
        }
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        let spec = ProducerSpec { start_after: Span::ZERO, ..self.spec.clone() };
        let partitioning = self.partitioning.as_ref().map(Partitioning::restarted);
        let mut fresh = Self::new(spec);
        let txn = self.txn.as_ref().map(|txn| Box::new(txn.restarted(&mut fresh.client)));
        *self = Self { txn, partitioning, next_value: self.next_value, stopped: self.stopped, ..fresh };
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
