//! The rules in which the producers of librdkafka, sarama and franz-go differ from Java's.
//!
//! Sources: `rdkafka_request.c` and `rdkafka_msg.c`; sarama's `async_producer.go`; franz-go's `kgo/sink.go`.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::time::{Instant, Span};

use super::batch::ProducerBatch;
use super::{KafkaProducer, MAX_IN_FLIGHT_FOR_IDEMPOTENCE};
use crate::kafka::client::backoff::Backoff;
use crate::kafka::client::errors::is_retriable;
use crate::kafka::config::ProducerConfig;
use crate::kafka::protocol::ErrorCode;
use crate::messages::Ctx;

/// Time that librdkafka gives a request whose records are about to expire (`rd_kafka_ProduceRequest`).
const MIN_RESPONSE_TIMEOUT: Span = Span::from_ms(100);
/// Metadata requests after which sarama fails the records of a partition without a leader: `updateLeader` refreshes
/// twice, each time with `Metadata.Retry.Max` retries.
const SARAMA_LOOKUPS: u32 = 8;
/// Metadata requests after which franz-go fails the records of a missing topic: one more than `UnknownTopicRetries`.
const FRANZ_GO_LOOKUPS: u32 = 5;

/// Returns the maximum number of in-flight requests per connection.
pub(super) fn max_in_flight(config: &ProducerConfig) -> u32 {
    let configured = config.max_in_flight_requests_per_connection;
    match config.client {
        ClientProfile::Java => configured,
        ClientProfile::FranzGo if !config.enable_idempotence => 1,
        _ if config.enable_idempotence => configured.min(MAX_IN_FLIGHT_FOR_IDEMPOTENCE),
        _ => configured,
    }
}

impl KafkaProducer {
    pub(super) fn is_java(&self) -> bool {
        self.spec.config.client == ClientProfile::Java
    }

    /// Returns whether a known bug of the Java producer applies.
    pub(super) fn has_java_bug(&self, defect: Defect) -> bool {
        self.is_java() && self.spec.defects.has(defect)
    }

    /// Returns the maximum number of in-flight batches per partition. sarama sends one at a time (`partitionMuter`).
    pub(super) fn max_in_flight_per_partition(&self) -> u32 {
        if self.spec.config.client == ClientProfile::Sarama { 1 } else { max_in_flight(&self.spec.config) }
    }

    /// Returns whether the buffer has no room for the record being sent, which `unfinished` already counts. The Java
    /// producer's memory is accounted for by the accumulator.
    pub(super) fn is_full(&self, index: u32, size: u32) -> bool {
        let config = &self.spec.config;
        let queue = &self.accumulator.partitions[index as usize].queue;
        config.buffer_records.is_some_and(|limit| self.unfinished > limit.into())
            || !self.is_java() && self.unfinished * u64::from(size) > config.buffer_memory
            // sarama has no buffer beyond the batch that it is building (`brokerProducer.waitForSpace`).
            || config.client == ClientProfile::Sarama
                && !queue.is_empty()
                && queue.iter().map(|batch| batch.wire.size).sum::<u32>() + size > config.batch_size
    }

    /// Returns the time that librdkafka has left for a request with the newest in-flight batches of these partitions.
    /// The other libraries do not shorten a request's timeout.
    pub(super) fn time_left(&self, now: Instant, batch_ids: &[(u32, u64)]) -> Option<Span> {
        if self.spec.config.client != ClientProfile::Librdkafka {
            return None;
        }
        let batches = batch_ids.iter().filter_map(|(at, _)| self.accumulator.partitions[*at as usize].in_flight.back());
        let deadline = batches.map(|batch| batch.created).min()? + self.delivery_timeout()?;
        Some(deadline.max(now + MIN_RESPONSE_TIMEOUT) - now)
    }

    /// Returns how long a batch that has failed waits before its next attempt.
    pub(super) fn retry_pause(&self, index: u32, batch: &ProducerBatch) -> Span {
        match self.spec.config.client {
            // KAFKA-15415: a retry skips the backoff if the partition has a new leader.
            ClientProfile::Java if batch.sent_epoch != self.network.metadata.leadership(index).epoch => Span::ZERO,
            // It has waited for metadata instead.
            ClientProfile::FranzGo => Span::ZERO,
            _ => batch.pause,
        }
    }

    /// Returns whether the producer keeps a batch whatever its age and attempts. franz-go does so while the batch may
    /// have been appended, since failing it would leave the sequence unknown (`unsureIfProduced`).
    pub(super) fn must_keep(&self, may_be_appended: bool) -> bool {
        self.spec.config.client == ClientProfile::FranzGo && self.idempotent && may_be_appended
    }

    /// Returns whether none of a partition's batches may expire, because the first one must be kept.
    pub(super) fn is_exempt_from_expiry(&self, index: u32) -> bool {
        let partition = &self.accumulator.partitions[index as usize];
        self.must_keep(!partition.in_flight.is_empty() || partition.queue.front().is_some_and(|it| it.indeterminate))
    }

    /// Applies a failed attempt to the rest of its partition. `sent_epoch` is the leader epoch that it was sent under.
    pub(super) fn hold_partition(&mut self, ctx: &mut Ctx<'_>, index: u32, sent_epoch: i32, error: ErrorCode) {
        if !is_retriable(error) {
            return;
        }
        let has_new_leader = sent_epoch != self.network.metadata.leadership(index).epoch;
        match self.spec.config.client {
            ClientProfile::Sarama => self.charge_attempt(ctx, index, error),
            // `recBuf.failing`
            ClientProfile::FranzGo if !has_new_leader => {
                self.accumulator.partitions[index as usize].awaits_metadata = true;
            }
            _ => {}
        }
    }

    /// Handles a lost or refused connection for the partitions that were waiting for it. To sarama that is an attempt.
    pub(super) fn fail_unsent(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId, error: ErrorCode) {
        if self.spec.config.client == ClientProfile::Sarama {
            while let Some(index) = self.accumulator.next_ready(broker, |_| true) {
                self.charge_attempt(ctx, index, error);
                self.place(ctx, index);
            }
        }
    }

    /// Counts an attempt for every queued batch, as sarama does for all records behind one that failed
    /// (`retryMessages`), and holds the partition until its leader has been looked up again.
    fn charge_attempt(&mut self, ctx: &mut Ctx<'_>, index: u32, error: ErrorCode) {
        let config = &self.spec.config;
        let retries = config.retries;
        let backoff = Backoff::new(config.retry_backoff_ms, config.retry_backoff_max_ms);
        self.fail_queued(ctx, index, error, |batch| batch.attempts >= retries);
        let partition = &mut self.accumulator.partitions[index as usize];
        partition.awaits_metadata = true;
        for batch in &mut partition.queue {
            batch.attempts += 1;
            (batch.queued, batch.pause, batch.closed) = (ctx.now, backoff.after(batch.attempts, ctx.random), true);
        }
    }

    /// Releases the partitions that waited for metadata, and fails the records of those that the library gives up on.
    /// Called after each refresh, and when every known broker has failed to answer.
    pub(super) fn after_lookup(&mut self, ctx: &mut Ctx<'_>) {
        let limit = match self.spec.config.client {
            ClientProfile::Java | ClientProfile::Librdkafka => return,
            ClientProfile::Sarama => SARAMA_LOOKUPS,
            ClientProfile::FranzGo => FRANZ_GO_LOOKUPS,
        };
        for index in 0..self.accumulator.partitions.len() as u32 {
            let metadata = &self.network.metadata;
            let error = if metadata.is_missing(index) {
                Some(ErrorCode::UnknownTopicOrPartition)
            } else if self.spec.config.client == ClientProfile::Sarama && metadata.leader(index).is_none() {
                Some(ErrorCode::LeaderNotAvailable)
            } else {
                None
            };
            let partition = &mut self.accumulator.partitions[index as usize];
            partition.awaits_metadata = false;
            partition.failed_lookups = if error.is_some() { partition.failed_lookups.saturating_add(1) } else { 0 };
            if let Some(error) = error.filter(|_| partition.failed_lookups >= limit) {
                self.fail_queued(ctx, index, error, |_| true);
            }
        }
    }

    /// Fails the leading batches of a partition's queue for which `is_spent` holds.
    fn fail_queued(
        &mut self,
        ctx: &mut Ctx<'_>,
        index: u32,
        error: ErrorCode,
        is_spent: impl Fn(&ProducerBatch) -> bool,
    ) {
        while let Some(batch) = self.accumulator.partitions[index as usize].queue.pop_front_if(|batch| is_spent(batch))
        {
            self.transactions.failed(index, batch.base_sequence().is_some());
            self.fail(ctx, index, batch, error);
        }
    }
}
