//! Response handling of the fetcher threads (`AbstractFetcherThread.doWork`, `ReplicaFetcherThread`). Kafka's thread
//! blocks on each request; here [`ReplicaManager::pump`] resumes where the thread would.

use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::cleanup::messages::{FetchDetail, FetchDetails, fetched_bytes, split_details};
use faultline_types::observation::{Observation, TruncateReason};
use faultline_types::time::Span;

use super::fetcher::{FetchState, FetcherId, InFlight, Lookup};
use super::follower::AppendFailure;
use super::storage::FlushWaiter;
use super::{ReplicaManager, ReplicaTimer};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::{ChannelEvent, ChannelId, ChannelTimer, ConnInput};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{
    ErrorCode, FetchResponse, FetchedPartition, OffsetAnswer, OffsetQuery, OffsetSpec, Request, Response,
};
use crate::messages::{Ctx, Timer};

/// Bounds the events of a thread that waits for its clock with a very short backoff.
const MIN_CLOCK_POLL: Span = Span::from_ms(100);

impl ReplicaManager {
    /// Handles a connection event. Returns it if no fetcher owns the connection.
    pub fn on_conn(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, input: ConnInput) -> Option<ConnInput> {
        let Some((key, fetcher)) = self.fetchers.of_conn(input.conn()) else { return Some(input) };
        let event = fetcher.channel.on_input(ctx, input);
        self.on_channel_event(ctx, key, event);
        // Consumers may be waiting for the new records.
        self.complete_woken_fetches(ctx, cache);
        None
    }

    /// Handles a timer of a fetcher's channel.
    pub fn on_channel_timer(&mut self, ctx: &mut Ctx<'_>, _cache: &MetadataCache, timer: ChannelTimer) {
        let ChannelId::Fetcher(source, number) = timer.channel else { return };
        let key = (source, number);
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        let event = fetcher.channel.on_timer(ctx, timer.kind);
        self.on_channel_event(ctx, key, event);
    }

    fn on_channel_event(&mut self, ctx: &mut Ctx<'_>, key: FetcherId, event: ChannelEvent) {
        match event {
            ChannelEvent::Nothing => {}
            ChannelEvent::Connected | ChannelEvent::MayReconnect => self.pump(ctx, key),
            ChannelEvent::Response { response, .. } => self.on_response(ctx, key, response),
            ChannelEvent::Disconnected { .. } => {
                // Any failed request, including a failed connection attempt, delays all of the thread's partitions.
                let until = self.shared.wall.now(ctx) + self.fetch_backoff();
                if let Some(fetcher) = self.fetchers.get_mut(key) {
                    fetcher.fail_all(until);
                }
                self.arm_backoff(ctx, key);
            }
        }
    }

    /// Sends a thread's next request, if it is idle and has work.
    pub(super) fn pump(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        let Some(fetcher) = self.fetchers.get(key) else { return };
        if fetcher.in_flight.is_some() || fetcher.flushes > 0 {
            return;
        }
        let epochs = if fetcher.rules.truncates_on_fetch { Vec::new() } else { self.maybe_truncate(ctx, key) };
        self.throttle_fetcher(ctx, key);
        self.pace_fetcher(ctx, key);
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        if !fetcher.has_work() {
            return;
        }
        if !fetcher.channel.ready(ctx) {
            return self.fetchers.register_conn(key);
        }
        let config = &self.shared.config;
        let timeout = Span::from_ms(config.request_timeout_ms.into());
        let (request, in_flight) = if !epochs.is_empty() {
            (Request::OffsetsForLeaderEpoch(epochs.clone()), InFlight::Epochs(epochs))
        } else if let Some(lookup) = fetcher.next_lookup() {
            let query = OffsetQuery {
                partition: lookup.partition,
                current_leader_epoch: fetcher.rules.request_epoch(lookup.leader_epoch),
                at: lookup.at,
                replica: Some(self.shared.broker),
            };
            (Request::ListOffsets(vec![query]), InFlight::Offsets(lookup))
        } else {
            let Some(fetch) = fetcher.build(&self.shared, &self.partitions) else { return };
            (Request::Fetch(Box::new(fetch)), InFlight::Fetch)
        };
        fetcher.channel.send(ctx, request, timeout);
        fetcher.in_flight = Some(in_flight);
    }

    /// Resumes every thread that can proceed.
    pub(super) fn pump_all(&mut self, ctx: &mut Ctx<'_>) {
        let keys: Vec<_> = self.fetchers.iter().map(|(key, _)| key).collect();
        for key in keys {
            self.pump(ctx, key);
        }
    }

    fn on_response(&mut self, ctx: &mut Ctx<'_>, key: FetcherId, response: Response) {
        let Some(in_flight) = self.fetchers.get_mut(key).and_then(|fetcher| fetcher.in_flight.take()) else { return };
        let (response, details) = split_details(response);
        match (in_flight, response) {
            (InFlight::Fetch, Response::Fetch(response)) => self.on_fetched(ctx, key, response, &details),
            (InFlight::Offsets(lookup), Response::ListOffsets(answers)) => {
                self.on_offsets(ctx, key, lookup, answers.first());
            }
            (InFlight::Epochs(queries), Response::OffsetsForLeaderEpoch(answers)) => {
                self.on_epoch_ends(ctx, key, &queries, &answers);
            }
            _ => {}
        }
        self.arm_backoff(ctx, key);
        self.pump(ctx, key);
    }

    fn on_fetched(&mut self, ctx: &mut Ctx<'_>, key: FetcherId, response: FetchResponse, details: &FetchDetails) {
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        let failed = response.error != ErrorCode::None;
        fetcher.on_session_response(response.session, failed);
        if failed {
            return;
        }
        for fetched in response.partitions {
            let Some(fetcher) = self.fetchers.get(key) else { return };
            let detail = details.get(&fetched.partition);
            match fetcher.state_as_requested(fetched.partition) {
                Some(state) => self.on_fetched_partition(ctx, key, state, fetched, detail),
                // A stale response is ignored. With KAFKA-13207 (R10), the response still truncates the log, even if
                // this replica has become leader.
                None if self.shared.defects.has(Defect::TruncateAfterRoleChange)
                    && fetcher.has_requested(fetched.partition) =>
                {
                    if let (Some(end), Some(partition)) =
                        (fetched.diverging_epoch, self.partitions.get_mut(fetched.partition))
                    {
                        partition.truncate_to_epoch_end(ctx, &mut self.shared, end, TruncateReason::DivergingEpoch);
                    }
                }
                None => {}
            }
        }
        if self.shared.defects.has(Defect::TruncateAfterRoleChange) {
            self.shut_idle_fetchers(ctx);
        }
    }

    fn on_fetched_partition(
        &mut self,
        ctx: &mut Ctx<'_>,
        key: FetcherId,
        state: FetchState,
        fetched: FetchedPartition,
        detail: Option<&FetchDetail>,
    ) {
        let id = fetched.partition;
        match fetched.error {
            ErrorCode::None if fetched.diverging_epoch.is_some() => {
                let Some(partition) = self.partitions.get_mut(id) else { return };
                if let Some(end) = fetched.diverging_epoch {
                    // The response's high watermark does not apply before truncation (KAFKA-14704, R11).
                    if self.shared.defects.has(Defect::HwBeforeTruncation) {
                        partition.take_high_watermark(ctx, &mut self.shared, fetched.high_watermark);
                    }
                    partition.truncate_to_epoch_end(ctx, &mut self.shared, end, TruncateReason::DivergingEpoch);
                    // Faultline's fix for X37: the leader could not compare the remaining records, so they go at once.
                    let start = fetched.log_start_offset;
                    if partition.log.log_start() < start
                        && partition.log.log_end() == start
                        && !self.shared.defects.has(Defect::DivergenceBelowLogStart)
                    {
                        partition.take_high_watermark(ctx, &mut self.shared, start);
                        partition.take_log_start(ctx, &mut self.shared, start);
                        // Their sequences and open transactions may never have been committed either.
                        partition.log.reload_producers();
                        if let Some(fetcher) = self.fetchers.get_mut(key) {
                            fetcher.touch(id);
                        }
                    }
                }
                self.restart_at_log_end(key, id, state);
            }
            ErrorCode::None => self.on_records(ctx, key, state, fetched, detail),
            ErrorCode::OffsetOutOfRange => {
                if let Some(fetcher) = self.fetchers.get_mut(key) {
                    fetcher.look_up(id, OffsetSpec::Latest);
                }
            }
            // `onPartitionFenced`: retry if the new epoch has arrived since the request. Otherwise the partition fails.
            ErrorCode::FencedLeaderEpoch
                if self.fetchers.get(key).is_some_and(|fetcher| !fetcher.has_requested_in_epoch(id)) =>
            {
                self.back_off(ctx, key, id);
            }
            error => self.on_partition_error(ctx, key, id, error),
        }
    }

    fn on_records(
        &mut self,
        ctx: &mut Ctx<'_>,
        key: FetcherId,
        state: FetchState,
        fetched: FetchedPartition,
        detail: Option<&FetchDetail>,
    ) {
        let id = fetched.partition;
        let Some(partition) = self.partitions.get_mut(id) else { return };
        let last_epoch = fetched.records.last().map(|batch| batch.leader_epoch);
        let leader_high_watermark = fetched.high_watermark;
        if partition.throttled.as_follower {
            self.shared.quotas.follower.record(ctx.now, fetched_bytes(&fetched.records, detail));
        }
        let log_start = partition.log.log_start();
        let appended = partition.append_as_follower(
            ctx,
            &mut self.shared,
            fetched.records,
            detail,
            fetched.high_watermark,
            fetched.log_start_offset,
        );
        let flush = match appended {
            Ok(flush) => flush,
            Err(AppendFailure::Misplaced) => return self.fail_fetcher(id),
            // The real thread marks the partition as failed.
            Err(AppendFailure::Disk) => return self.remove_fetcher(id),
        };
        let lag = leader_high_watermark.saturating_sub(partition.log.log_end());
        partition.throttled.is_caught_up = lag == 0;
        self.shared.metrics.lag(id, lag);
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        if flush {
            let waiter = FlushWaiter::Fetcher(key.0, key.1);
            self.shared.storage.flush_log(ctx, partition, partition.log.log_end(), waiter);
            fetcher.flushes += 1;
        }
        // DeleteRecords waits until the follower reports its new log start offset.
        if partition.log.log_start() != log_start {
            fetcher.touch(id);
        }
        if last_epoch.is_none() && state.answered {
            return;
        }
        // KAFKA-15510: with the bug, an empty first response clears the last fetched epoch.
        let kept = if self.shared.defects.has(Defect::ForgottenFetchedEpoch) { None } else { state.last_fetched_epoch };
        let last_fetched_epoch = last_epoch.or(kept);
        fetcher.set(id, FetchState { offset: partition.log.log_end(), last_fetched_epoch, answered: true, ..state });
    }

    /// `AbstractFetcherThread.fetchOffsetAndTruncate`: truncates to the leader's LEO if that is below the local LEO.
    /// Truncates fully only if the local LEO is below the leader's log start offset (KAFKA-2143).
    fn on_offsets(&mut self, ctx: &mut Ctx<'_>, key: FetcherId, lookup: Lookup, answer: Option<&OffsetAnswer>) {
        let id = lookup.partition;
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        if !fetcher.finish_lookup(lookup) {
            return;
        }
        let (Some(state), Some(partition)) = (fetcher.state(id), self.partitions.get_mut(id)) else { return };
        let log_end = partition.log.log_end();
        let always = self.shared.defects.has(Defect::ResetToStartOnOutOfRange);
        match answer {
            Some(answer) if answer.error == ErrorCode::None => match lookup.at {
                OffsetSpec::Latest | OffsetSpec::LastStable if answer.offset >= log_end => {
                    return fetcher.look_up(id, OffsetSpec::Earliest);
                }
                OffsetSpec::Latest | OffsetSpec::LastStable => {
                    partition.truncate(ctx, &mut self.shared, answer.offset, TruncateReason::OutOfRange);
                }
                OffsetSpec::Earliest if always || answer.offset > log_end => {
                    partition.truncate_fully(ctx, &mut self.shared, answer.offset);
                }
                OffsetSpec::Earliest => {}
            },
            answer => {
                let error = answer.map_or(ErrorCode::UnknownServerError, |answer| answer.error);
                return self.on_partition_error(ctx, key, id, error);
            }
        }
        self.restart_at_log_end(key, id, FetchState { looking_up: false, ..state });
    }

    fn restart_at_log_end(&mut self, key: FetcherId, id: TopicPartition, state: FetchState) {
        let (Some(fetcher), Some(partition)) = (self.fetchers.get_mut(key), self.partitions.get(id)) else { return };
        let offset = partition.log.log_end();
        let last_fetched_epoch = partition.log.epochs().latest();
        fetcher.set(id, FetchState { offset, last_fetched_epoch, ..state });
    }

    pub(super) fn on_partition_error(
        &mut self,
        ctx: &mut Ctx<'_>,
        key: FetcherId,
        id: TopicPartition,
        error: ErrorCode,
    ) {
        if error == ErrorCode::FencedLeaderEpoch {
            // The current leader epoch is fenced: the partition stays failed until the controller sends a new epoch.
            self.fail_fetcher(id);
        } else {
            self.back_off(ctx, key, id);
        }
    }

    fn back_off(&mut self, ctx: &mut Ctx<'_>, key: FetcherId, id: TopicPartition) {
        if let Some(fetcher) = self.fetchers.get_mut(key) {
            fetcher.delay(
                id,
                self.shared.wall.now(ctx) + Span::from_ms(self.shared.config.replica_fetch_backoff_ms.into()),
            );
        }
    }

    /// Returns the longest time for which a thread does not look at its delayed partitions.
    fn longest_fetcher_sleep(&self) -> Span {
        let wait = Span::from_ms(self.shared.config.replica_fetch_wait_max_ms.into());
        self.fetch_backoff().max(wait).max(MIN_CLOCK_POLL)
    }

    /// Sets the timer for the first delay. Delays end by the wall clock (`PartitionFetchState.isDelayed`), which may step
    /// while the thread sleeps.
    pub(super) fn arm_backoff(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        let longest_sleep = self.longest_fetcher_sleep();
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        let Some(first) = fetcher.first_delay() else { return };
        let first = ctx.now + (first - self.shared.wall.now(ctx)).min(longest_sleep);
        if fetcher.backoff_armed.is_none_or(|(armed, _)| first < armed) {
            let timer = ReplicaTimer::FetcherBackoff(key);
            let timer = ctx.set_timer(first - ctx.now, Timer::Kafka(KafkaTimer::Replica(timer)));
            fetcher.backoff_armed = Some((first, timer));
        }
    }

    /// Handles a thread's backoff timer.
    pub(super) fn on_fetcher_backoff(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        let longest_sleep = self.longest_fetcher_sleep();
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        // If the clock has slowed down, the timer can fire before the delay has ended.
        if let Some((armed, timer)) = fetcher.backoff_armed.take()
            && armed > ctx.now
        {
            ctx.cancel(timer);
        }
        fetcher.end_delays(self.shared.wall.now(ctx));
        if let Some(remaining) = fetcher.last_delay().map(|until| until - self.shared.wall.now(ctx))
            && remaining > longest_sleep
        {
            ctx.observe(Observation::WaitsForWallClock { remaining });
        }
        self.arm_backoff(ctx, key);
        self.pump(ctx, key);
    }

    /// Resumes a thread after a flush that it waited for.
    pub(super) fn on_fetcher_flushed(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        if let Some(fetcher) = self.fetchers.get_mut(key) {
            fetcher.flushes = fetcher.flushes.saturating_sub(1);
        }
        self.pump(ctx, key);
    }
}
