//! `Sender`: sends ready batches, and turns responses, timeouts and disconnects into results.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::TxnPart;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use super::KafkaProducer;
use super::accumulator::Place;
use super::batch::ProducerBatch;
use super::keys::with_keys;
use super::transactions::InitProducerId;
use crate::kafka::client::backoff::Backoff;
use crate::kafka::client::errors::{is_definite_rejection, is_invalid_metadata, is_retriable};
use crate::kafka::client::network::Node;
use crate::kafka::config::Acks;
use crate::kafka::protocol::{ErrorCode, ProduceRequest, ProduceResult, Request, Response};
use crate::messages::Ctx;

impl KafkaProducer {
    /// Runs one iteration of the sender thread.
    pub fn run(&mut self, ctx: &mut Ctx<'_>) {
        if self.transactions.settle(&mut self.accumulator.partitions) {
            self.place_all(ctx);
        }
        self.request_producer_id(ctx);
        if self.blocked.is_some() {
            self.unblock(ctx);
        }
        let may_send = self.run_transaction(ctx);
        let mut broker = self.accumulator.next_ready_broker(None).filter(|_| may_send);
        while let Some(to) = broker {
            self.send_to(ctx, to);
            broker = self.accumulator.next_ready_broker(Some(to));
        }
        let events = self.network.poll(ctx);
        if !events.is_empty() {
            events.into_iter().for_each(|event| self.on_network(ctx, event));
            self.run(ctx);
        }
    }

    /// Re-evaluates a partition's readiness (`RecordAccumulator.ready`).
    pub(super) fn place(&mut self, ctx: &mut Ctx<'_>, index: u32) {
        let place = self.place_of(ctx.now, index, Span::from_ms(self.spec.config.linger_ms.into()));
        self.accumulator.put(index, place);
        match place {
            Place::Leaderless => self.network.request_update(),
            Place::Waiting(until) => self.ready_alarm.at(ctx, until),
            Place::Idle | Place::Ready(_) | Place::Stopped => {}
        }
    }

    fn place_of(&self, now: Instant, index: u32, linger: Span) -> Place {
        let partition = &self.accumulator.partitions[index as usize];
        let Some(first) = partition.queue.front().filter(|_| !partition.muted) else { return Place::Idle };
        let leader = self.network.metadata.leader(index).filter(|_| !partition.awaits_metadata);
        let Some(leader) = leader else { return Place::Leaderless };
        if self.transactions.must_wait(partition, first) {
            return Place::Stopped;
        }
        let exhausted = self.blocked.is_some_and(|blocked| blocked.for_memory);
        let pause = if first.attempts > 0 {
            self.retry_pause(index, first)
        } else if first.closed || exhausted || self.is_flushing() || partition.queue.len() > 1 {
            Span::ZERO
        } else {
            linger
        };
        let due = first.queued + pause;
        if due > now { Place::Waiting(due) } else { Place::Ready(leader) }
    }

    /// Ends `linger.ms` for all partitions of a broker, since a request takes every batch that is not backing off
    /// (`RecordAccumulator.drainBatchesForOneNode`).
    fn stop_lingering(&mut self, now: Instant, broker: BrokerId) {
        for index in self.accumulator.waited_until(Instant::MAX) {
            if self.place_of(now, index, Span::ZERO) == Place::Ready(broker) {
                self.accumulator.put(index, Place::Ready(broker));
            }
        }
    }

    /// Re-evaluates all partitions after a new producer id or epoch, or a rebootstrap. Either can block partitions that
    /// were ready.
    pub(super) fn place_all(&mut self, ctx: &mut Ctx<'_>) {
        for index in 0..self.accumulator.partitions.len() as u32 {
            if self.accumulator.is_placed(index) {
                self.place(ctx, index);
            }
        }
    }

    /// Sends requests to a broker until nothing is ready or the in-flight limit is reached.
    fn send_to(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId) {
        while self.accumulator.has_ready(broker) && self.network.ready(ctx, broker) {
            if self.spec.config.linger_ms > 0 {
                self.stop_lingering(ctx.now, broker);
            }
            let mut batches = Vec::with_capacity(1);
            let mut batch_ids = Vec::with_capacity(1);
            let mut size = 0;
            let max_size = self.spec.config.max_request_size;
            // A request has at most one batch per partition, so a partition becomes ready again only after the request
            // is sent.
            while let Some(index) = self.accumulator.next_ready(broker, |partition| {
                let next = partition.queue.front().map_or(0, |batch| batch.wire.size);
                size == 0 || size + next <= max_size
            }) {
                let Some(batch) = self.take_batch(index) else { continue };
                size += batch.wire.size;
                batches.push((self.network.metadata.partition(index), Arc::clone(&batch.wire)));
                batch_ids.push((index, batch.serial));
                self.accumulator.partitions[index as usize].in_flight.push_back(batch);
            }
            self.send_request(ctx, broker, batches, batch_ids);
        }
    }

    fn take_batch(&mut self, index: u32) -> Option<ProducerBatch> {
        let epoch = self.network.metadata.leadership(index).epoch;
        // KAFKA-3197 (T01): with the bug, the producer relies on the limit of one request per connection, which
        // preserves order only while the leader does not change.
        let mutes = !self.has_java_bug(Defect::ReorderWithOneInFlight) && self.max_in_flight_per_partition() == 1;
        let partition = &mut self.accumulator.partitions[index as usize];
        let mut batch = partition.queue.pop_front()?;
        self.transactions.assign(partition, &mut batch);
        if self.txn.is_some() && batch.wire.transaction.0.is_none() {
            Arc::make_mut(&mut batch.wire).transaction.0 = Some(TxnPart::Data);
        }
        batch.closed = true;
        batch.sent_epoch = epoch;
        partition.muted = mutes;
        Some(batch)
    }

    fn send_request(
        &mut self,
        ctx: &mut Ctx<'_>,
        broker: BrokerId,
        batches: Vec<(faultline_types::id::TopicPartition, Arc<crate::kafka::protocol::RecordBatch>)>,
        batch_ids: Vec<(u32, u64)>,
    ) {
        if batches.is_empty() {
            return;
        }
        let acks = self.spec.config.acks;
        let timeout_ms = self.spec.config.produce_timeout_ms.unwrap_or(self.spec.config.request_timeout_ms);
        let timeout = Span::from_ms(timeout_ms.into());
        let request =
            with_keys(ProduceRequest { acks, timeout, batches, sender: self.produce_sender() }, &self.spec.config);
        let to = Node::Broker(broker);
        if acks == Acks::None {
            self.network.send_without_answer(ctx, to, request);
            for (index, serial) in batch_ids {
                self.complete(ctx, index, serial, ErrorCode::None, None);
            }
            return;
        }
        let wait =
            self.network.response_timeout(&request).min(self.time_left(ctx.now, &batch_ids).unwrap_or(Span::MAX));
        let correlation = self.network.send_within(ctx, to, request, wait);
        for &(index, _) in &batch_ids {
            self.place(ctx, index);
        }
        self.requests.insert((broker, correlation), batch_ids);
    }

    /// Handles a response.
    pub(super) fn on_answer(&mut self, ctx: &mut Ctx<'_>, from: Node, correlation: u32, response: Response) {
        match response {
            Response::Produce(results) => {
                let Node::Broker(broker) = from else { return };
                let Some(batch_ids) = self.requests.remove((broker, correlation)) else { return };
                for (at, (index, serial)) in batch_ids.into_iter().enumerate() {
                    // A partition missing from the response counts as an error.
                    let Some(result) = self.result_of(&results, at, index) else {
                        self.complete(ctx, index, serial, ErrorCode::UnknownServerError, None);
                        continue;
                    };
                    if self.txn.is_some() && result.error != ErrorCode::None {
                        ctx.observe(TxnEvent::Refused { api: "Produce".into(), error: result.error });
                    }
                    self.network.metadata.follow(index, result.current_leader);
                    self.complete(ctx, index, serial, result.error, result.base_offset);
                }
            }
            Response::InitProducerId(result) if self.transactions.init == InitProducerId::Asked(from, correlation) => {
                match result {
                    Ok((id, epoch)) => {
                        self.transactions.initialized(&mut self.accumulator.partitions, id, epoch);
                        self.place_all(ctx);
                    }
                    Err(_) => self.back_off_producer_id(ctx),
                }
            }
            response => self.on_transaction_response(ctx, from, correlation, response),
        }
    }

    /// Returns the result for the partition at `index`. Position `at` is tried first, since most responses keep the
    /// request's order.
    fn result_of(&self, results: &[ProduceResult], at: usize, index: u32) -> Option<ProduceResult> {
        let partition = self.network.metadata.partition(index);
        let same_place = results.get(at).filter(|result| result.partition == partition);
        same_place.or_else(|| results.iter().find(|result| result.partition == partition)).copied()
    }

    /// Fails the requests that were in flight on a lost connection.
    pub(super) fn on_lost(&mut self, ctx: &mut Ctx<'_>, from: Node, failed: &[u32], timed_out: bool) {
        if let InitProducerId::Asked(node, _) = self.transactions.init
            && node == from
        {
            self.back_off_producer_id(ctx);
        }
        self.on_transaction_lost(ctx, from);
        let Node::Broker(broker) = from else { return };
        let error = if timed_out { ErrorCode::RequestTimedOut } else { ErrorCode::NetworkException };
        self.fail_unsent(ctx, broker, error);
        for correlation in failed {
            for (index, serial) in self.requests.remove((broker, *correlation)).unwrap_or_default() {
                self.complete(ctx, index, serial, error, None);
            }
        }
    }

    fn request_producer_id(&mut self, ctx: &mut Ctx<'_>) {
        if self.transactions.init == InitProducerId::Needed
            && let Some(node) = self.network.least_loaded_ready(ctx)
        {
            let correlation = self.network.send(ctx, node, Request::InitProducerId);
            self.transactions.init = InitProducerId::Asked(node, correlation);
        }
    }

    fn back_off_producer_id(&mut self, ctx: &mut Ctx<'_>) {
        self.transactions.init = InitProducerId::BackingOff;
        self.retry_alarm.at(ctx, ctx.now + Span::from_ms(self.spec.config.retry_backoff_ms.into()));
    }

    /// Completes, retries or fails a batch (`Sender.completeBatch`). Batches that have already expired are ignored.
    fn complete(&mut self, ctx: &mut Ctx<'_>, index: u32, serial: u64, error: ErrorCode, offset: Option<u64>) {
        let partition = &mut self.accumulator.partitions[index as usize];
        partition.muted = false;
        if let Some(mut batch) = partition.take_in_flight(serial) {
            self.hold_partition(ctx, index, batch.sent_epoch, error);
            match error {
                ErrorCode::None => self.succeed(ctx, index, batch, offset),
                ErrorCode::MessageTooLarge if self.is_java() && batch.wire.values.len() > 1 => {
                    self.split(ctx, index, batch);
                }
                _ if self.can_retry(ctx.now, index, &batch, error) => {
                    batch.attempts += 1;
                    batch.queued = ctx.now;
                    let config = &self.spec.config;
                    let backoff = Backoff::new(config.retry_backoff_ms, config.retry_backoff_max_ms);
                    batch.pause = backoff.after(batch.attempts, ctx.random);
                    batch.indeterminate |= !is_definite_rejection(error);
                    match self.is_java() {
                        true => self.accumulator.partitions[index as usize].reenqueue(batch),
                        false => self.accumulator.partitions[index as usize].reenqueue_in_order(batch),
                    }
                }
                // The broker has the batch but no longer knows its offset.
                ErrorCode::DuplicateSequenceNumber => self.succeed(ctx, index, batch, None),
                _ => {
                    // A retriable error is final if it arrives just after the delivery timeout. Java then renumbers the
                    // later batches, although the leader may have them.
                    let leaves_gap = self.leaves_gap(&batch, error);
                    if leaves_gap
                        && is_retriable(error)
                        && self.is_java()
                        && !self.has_java_bug(Defect::DuplicateAfterEpochBump)
                    {
                        self.transactions.mark_unresolved(
                            index,
                            &mut self.accumulator.partitions[index as usize],
                            &batch,
                        );
                    } else {
                        self.transactions.failed(index, leaves_gap);
                    }
                    self.fail(ctx, index, batch, error);
                }
            }
            if is_invalid_metadata(error) {
                self.network.request_update();
            }
            if self.must_keep(true) {
                // The records behind this batch could not expire while it was in flight.
                self.expire(ctx);
            }
        }
        self.place(ctx, index);
    }

    fn can_retry(&mut self, now: Instant, index: u32, batch: &ProducerBatch, error: ErrorCode) -> bool {
        let is_within_limits = self.delivery_timeout().is_none_or(|timeout| batch.created + timeout > now)
            && batch.attempts < self.spec.config.retries;
        let partition = &self.accumulator.partitions[index as usize];
        // A new epoch would also renumber the earlier batches, which may have been appended.
        let follows_others = partition.first_sequence().is_some_and(|first| Some(first) < batch.base_sequence());
        (is_within_limits || self.must_keep(batch.indeterminate || follows_others || !is_definite_rejection(error)))
            && error != ErrorCode::DuplicateSequenceNumber
            && self.transactions.can_retry(index, partition, batch, error, self.delivery_timeout().is_some())
    }

    /// Returns whether a batch that fails permanently needs a new epoch (`TransactionManager.handleFailedBatch`). Once
    /// its retries are exhausted, it is unknown whether its sequence was used. sarama bumps the epoch regardless.
    fn leaves_gap(&self, batch: &ProducerBatch, error: ErrorCode) -> bool {
        let config = &self.spec.config;
        batch.attempts < config.retries
            || error == ErrorCode::OutOfOrderSequenceNumber
            || config.client == ClientProfile::Sarama
    }

    fn succeed(&mut self, ctx: &mut Ctx<'_>, index: u32, batch: ProducerBatch, offset: Option<u64>) {
        self.transactions.completed(&mut self.accumulator.partitions[index as usize], &batch);
        self.accumulator.release(batch.memory);
        self.unfinished -= batch.wire.values.len() as u64;
        let partition = self.network.metadata.partition(index);
        let acks = self.spec.config.acks;
        for (at, (value, sent_at)) in batch.wire.values.iter().zip(&batch.sent_at).enumerate() {
            let offset = offset.map(|base| base + at as u64);
            let latency = ctx.now - *sent_at;
            self.keep_result(partition, *value, Ok(offset));
            ctx.observe(Observation::SendOk { partition, value: *value, offset, acks, latency });
        }
    }

    /// Fails a batch with an error of its own.
    pub(super) fn fail(&mut self, ctx: &mut Ctx<'_>, index: u32, mut batch: ProducerBatch, error: ErrorCode) {
        batch.indeterminate |= !is_definite_rejection(error);
        self.discard(ctx, index, batch, error);
    }

    /// Fails a batch with an error that says nothing about whether it was appended.
    pub(super) fn discard(&mut self, ctx: &mut Ctx<'_>, index: u32, batch: ProducerBatch, error: ErrorCode) {
        self.txn.iter_mut().for_each(|txn| txn.on_failed(error, batch.base_sequence().is_some()));
        self.accumulator.release(batch.memory);
        self.unfinished -= batch.wire.values.len() as u64;
        let partition = self.network.metadata.partition(index);
        let definite = !batch.indeterminate;
        for &value in batch.wire.values.iter() {
            self.keep_result(partition, value, Err(error));
            ctx.observe(match definite {
                true => Observation::SendFail { partition, value, error },
                false => Observation::SendUnknown { partition, value, error },
            });
        }
    }

    /// Splits and re-enqueues a batch (`RecordAccumulator.splitAndReenqueue`). The halves are sent separately and may
    /// be split again (KAFKA-8350).
    fn split(&mut self, ctx: &mut Ctx<'_>, index: u32, batch: ProducerBatch) {
        let serial = self.accumulator.next_serial();
        let (mut first, mut second) = batch.split(serial);
        (first.queued, second.queued) = (ctx.now, ctx.now);
        let partition = &mut self.accumulator.partitions[index as usize];
        // Requeue the second half first, which keeps the halves in order with or without sequence numbers.
        partition.reenqueue(second);
        partition.reenqueue(first);
    }

    /// Fails every queued or in-flight batch older than `delivery.timeout.ms` (`Sender.sendProducerData`).
    pub(super) fn expire(&mut self, ctx: &mut Ctx<'_>) {
        let Some(timeout) = self.delivery_timeout() else { return };
        let mut next: Option<Instant> = None;
        for index in 0..self.accumulator.partitions.len() as u32 {
            if self.is_exempt_from_expiry(index) {
                continue;
            }
            let partition = &mut self.accumulator.partitions[index as usize];
            let mut expired = Vec::new();
            for (batches, is_in_flight) in [(&mut partition.in_flight, true), (&mut partition.queue, false)] {
                let mut at = 0;
                while let Some(batch) = batches.get(at) {
                    let deadline = batch.created + timeout;
                    if deadline <= ctx.now {
                        expired.extend(batches.remove(at).map(|batch| (batch, is_in_flight)));
                    } else {
                        next = Some(next.map_or(deadline, |first| first.min(deadline)));
                        at += 1;
                    }
                }
            }
            if expired.is_empty() {
                continue;
            }
            for (batch, is_in_flight) in expired {
                if batch.attempts > 0 || is_in_flight && !self.has_java_bug(Defect::ExpiredUnderWay) {
                    let partition = &mut self.accumulator.partitions[index as usize];
                    self.transactions.mark_unresolved(index, partition, &batch);
                }
                self.fail(ctx, index, batch, ErrorCode::RequestTimedOut);
            }
            self.place(ctx, index);
        }
        if let Some(next) = next {
            self.delivery_alarm.at(ctx, next);
        }
    }
}
