//! `CoordinatorRuntime`: how the group coordinator writes since 4.0 (KIP-848), for classic groups too.
//!
//! Records are appended whatever the size of the ISR, and take effect when the high watermark passes them, even after
//! the request has timed out. Heartbeats, leaves and the offset fetches of consumers count as writes without records:
//! they are answered only when all earlier writes to their partition are committed (`waitForPendingWrites`). Every
//! response that has waited for `offsets.commit.timeout.ms` becomes COORDINATOR_NOT_AVAILABLE.
//!
//! The same timeout applies to a JoinGroup or SyncGroup that waits for other members while earlier writes are pending.
//! Records that were above the high watermark when a partition was loaded count as pending writes.

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Group, Topic, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse;
use faultline_types::kafka::kraft::rules::Rules;
use faultline_types::kafka::tools::ToolResponse;
use faultline_types::time::{Instant, Span};

use super::late_unload::QueuedUnload;
use super::messages::{CoordinatorRecord, GroupResponse, JoinRefused};
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{ErrorCode, Origin};

/// Default of `group.coordinator.append.linger.ms` before 4.2.
const LINGER_MS: i32 = 5;

/// A response that may have to wait for earlier writes.
#[derive(Clone, Debug, Hash)]
pub(super) enum Reply {
    Heartbeat(ErrorCode),
    ConsumerHeartbeat(ConsumerHeartbeatResponse),
    /// A JoinGroup or SyncGroup that the rebalance will answer, unless the wait fails first.
    Parked,
    Leave,
    Delete,
    OffsetsDeleted(Vec<(TopicPartition, ErrorCode)>),
    Fetch(Arc<[TopicPartition]>),
}

#[derive(Clone, Debug, Hash)]
struct Waiting {
    /// The append that it waits for.
    append: u64,
    until: Instant,
    /// The response to send; `None` if this entry is the timeout of the request that caused the append.
    reply: Option<(Origin, Group, Reply)>,
}

/// Writes that wait for the end of the linger time (`CoordinatorBatch`), each with the id of its append.
#[derive(Clone, Debug, Hash)]
struct Batch {
    until: Instant,
    writes: Vec<(u64, Arc<[CoordinatorRecord]>)>,
}

/// A write for which no request waits in the replica, so that the coordinator watches the high watermark itself.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Watched {
    pub(super) append: u64,
    pub(super) partition: u16,
    pub(super) base_offset: u64,
    /// The high watermark that completes it.
    pub(super) required: u64,
}

/// Writes that are not committed, and the responses that wait for them (`DeferredEventQueue`).
#[derive(Clone, Debug, Hash)]
pub(super) struct Runtime {
    pub(super) rules: Rules,
    linger: Span,
    /// The longest time that an event waits for the coordinator's thread.
    pub(super) thread_delay: Span,
    batches: ChunkedMap<u16, Batch>,
    /// Oldest first.
    pub(super) watched: Vec<Watched>,
    pub(super) unloads: ChunkedMap<u16, QueuedUnload>,
    /// The newest uncommitted append of each partition.
    newest: ChunkedMap<u16, u64>,
    /// Oldest first, which is also the order of the timeouts.
    waiting: VecDeque<Waiting>,
}

impl Runtime {
    pub(super) fn new(config: &BrokerConfig, rules: Rules, thread_delay: Span) -> Self {
        // The adaptive linger time, -1, ends when the coordinator is idle, which in the model is at once.
        let linger =
            config.group_coordinator_append_linger_ms.unwrap_or(if rules.adaptive_linger { -1 } else { LINGER_MS });
        Self {
            rules,
            linger: Span::from_ms(u64::try_from(linger).unwrap_or(0)),
            thread_delay,
            batches: ChunkedMap::new(),
            watched: Vec::new(),
            unloads: ChunkedMap::new(),
            newest: ChunkedMap::new(),
            waiting: VecDeque::new(),
        }
    }

    /// Adds a write to the partition's batch.
    pub(super) fn append(
        &mut self,
        host: &mut Host<'_, '_>,
        id: TopicPartition,
        records: Arc<[CoordinatorRecord]>,
        append: u64,
    ) {
        let new = Batch { until: host.ctx.now + self.linger, writes: Vec::new() };
        self.batches.entry(id.partition).or_insert(new).writes.push((append, records));
        if self.linger == Span::ZERO {
            self.flush(host, id.partition);
        }
    }

    /// Appends the partition's batch to the log (`flushCurrentBatch`).
    pub(super) fn flush(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        for (append, records) in self.batches.remove(&partition).into_iter().flat_map(|batch| batch.writes) {
            host.replicas.append_for_runtime(host.ctx, host.cache, offsets_partition(partition), records, append);
        }
    }

    /// Returns whether the partition has writes that are not committed.
    pub(super) fn has_pending_writes(&self, partition: u16) -> bool {
        self.newest.contains_key(&partition)
    }

    /// Registers an append whose request times out at `until`.
    pub(super) fn written(&mut self, partition: TopicPartition, append: u64, until: Instant) {
        self.newest.insert(partition.partition, append);
        self.waiting.push_back(Waiting { append, until, reply: None });
    }

    /// The next timeout.
    pub(super) fn next_deadline(&self) -> Option<Instant> {
        let queued = self.batches.values().map(|batch| batch.until).chain(self.unloads.values().map(|it| it.at));
        queued.chain(self.waiting.front().map(|waiting| waiting.until)).min()
    }
}

const fn offsets_partition(partition: u16) -> TopicPartition {
    TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition }
}

impl GroupCoordinator {
    /// Responds once the earlier writes to the group's partition are committed. Before 4.0, responds immediately.
    pub(super) fn reply(&mut self, host: &mut Host<'_, '_>, origin: Origin, group: Group, reply: Reply) {
        let partition = self.partition_of(&group).partition;
        if let Some(runtime) = &mut self.appends.runtime
            && let Some(&append) = runtime.newest.get(&partition)
        {
            let until = host.ctx.now + super::write_timeout(&self.config);
            runtime.waiting.push_back(Waiting { append, until, reply: Some((origin, group, reply)) });
        } else {
            self.complete(host, origin, group, reply, ErrorCode::None);
        }
    }

    /// Applies the write timeout to a JoinGroup or SyncGroup that is still unanswered.
    pub(super) fn limit_wait(&mut self, host: &mut Host<'_, '_>, origin: Origin, name: Group) {
        let mut members = self.groups.get(&name).into_iter().flat_map(|group| group.members.values());
        if members.any(|member| [member.awaiting_join, member.awaiting_sync].contains(&Some(origin))) {
            self.reply(host, origin, name, Reply::Parked);
        }
    }

    /// Treats a loaded partition's log as a pending write, until the high watermark reaches its end.
    pub(super) fn await_loaded(&mut self, host: &Host<'_, '_>, partition: u16, pending: Pending, base_offset: u64) {
        let Some(runtime) = &mut self.appends.runtime else { return };
        let Some((_, required)) = host.replicas.committed_and_end(offsets_partition(partition)) else { return };
        self.appends.last += 1;
        let append = self.appends.last;
        self.appends.pending.insert(append, pending);
        runtime.newest.insert(partition, append);
        runtime.watched.push(Watched { append, partition, base_offset, required });
    }

    /// Completes the watched writes that the high watermark has passed (`HighWatermarkListener`). Call it after each
    /// input.
    pub(in crate::kafka) fn follow_high_watermarks(&mut self, host: &mut Host<'_, '_>) {
        let Some(runtime) = self.appends.runtime.as_mut().filter(|it| !it.watched.is_empty()) else { return };
        let is_committed = |write: &mut Watched| {
            let offsets = host.replicas.committed_and_end(offsets_partition(write.partition));
            offsets.is_some_and(|(high_watermark, _)| high_watermark >= write.required)
        };
        for write in runtime.watched.extract_if(.., is_committed).collect::<Vec<_>>() {
            self.appended(host, write.append, ErrorCode::None, Some(write.base_offset));
        }
        self.arm(host.ctx);
    }

    /// Fails the writes of an unloaded partition that the replica does not know about.
    pub(super) fn abandon_writes(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        let Some(runtime) = &mut self.appends.runtime else { return };
        let watched = runtime.watched.extract_if(.., |write| write.partition == partition).map(|write| write.append);
        let batched = runtime.batches.remove(&partition).into_iter().flat_map(|batch| batch.writes);
        for append in watched.chain(batched.map(|(append, _)| append)).collect::<Vec<_>>() {
            self.appended(host, append, ErrorCode::NotLeaderOrFollower, None);
        }
    }

    /// Answers the requests that waited for an append, which has ended with `error`.
    pub(super) fn release(&mut self, host: &mut Host<'_, '_>, append: u64, error: ErrorCode) {
        let Some(runtime) = &mut self.appends.runtime else { return };
        runtime.newest.retain(|_, newest| *newest != append);
        let released: VecDeque<Waiting>;
        (released, runtime.waiting) = runtime.waiting.drain(..).partition(|waiting| waiting.append == append);
        // A write fails only if the broker has lost the partition's leadership or its disk.
        let error = if error == ErrorCode::None { error } else { ErrorCode::NotCoordinator };
        for (origin, group, reply) in released.into_iter().filter_map(|waiting| waiting.reply) {
            self.complete(host, origin, group, reply, error);
        }
    }

    /// Appends the batches that are due, and fails the requests that have waited too long (`OperationTimeout`). Their
    /// records stay in the log.
    pub(super) fn expire_writes(&mut self, host: &mut Host<'_, '_>) {
        const ERROR: ErrorCode = ErrorCode::CoordinatorNotAvailable;
        let now = host.ctx.now;
        if let Some(runtime) = &mut self.appends.runtime {
            let due = runtime.batches.iter().filter(|(_, batch)| batch.until <= now).map(|(partition, _)| *partition);
            due.collect::<Vec<_>>().into_iter().for_each(|partition| runtime.flush(host, partition));
        }
        while let Some(runtime) = &mut self.appends.runtime
            && let Some(Waiting { append, reply, .. }) = runtime.waiting.pop_front_if(|waiting| waiting.until <= now)
        {
            if let Some((origin, group, reply)) = reply {
                self.complete(host, origin, group, reply, ERROR);
            } else if let Some(Pending::Commit { origin, .. }) = self.appends.pending.get_mut(&append) {
                if let Some(origin) = origin.take() {
                    host.respond(origin, GroupResponse::Commit(ERROR));
                }
            } else if let Some(Pending::Assignment { .. } | Pending::StaticJoin(_)) = self.appends.pending.get(&append)
            {
                self.finish(host, append, ERROR, None);
            }
        }
    }

    fn complete(&mut self, host: &mut Host<'_, '_>, origin: Origin, group: Group, reply: Reply, error: ErrorCode) {
        let response = match (reply, error) {
            (Reply::Heartbeat(error), ErrorCode::None) | (Reply::Heartbeat(_), error) => {
                GroupResponse::Heartbeat(error)
            }
            (Reply::ConsumerHeartbeat(response), ErrorCode::None) => GroupResponse::ConsumerHeartbeat(Ok(response)),
            (Reply::ConsumerHeartbeat(_), error) => GroupResponse::ConsumerHeartbeat(Err(error)),
            (Reply::Parked, ErrorCode::None) => return,
            (Reply::Parked, error) => return self.fail_parked(host, origin, &group, error),
            (Reply::Leave, error) => GroupResponse::Leave(error),
            (Reply::Delete, error) => GroupResponse::Delete(error),
            (Reply::OffsetsDeleted(results), error) => {
                let response = if error == ErrorCode::None {
                    ToolResponse::OffsetsDeleted(results)
                } else {
                    ToolResponse::Failed(error)
                };
                return host.replicas.answers().send(host.ctx, origin, response.into());
            }
            (Reply::Fetch(partitions), ErrorCode::None) => {
                let stable = self.check_stable(host, &group, &partitions);
                GroupResponse::Fetch(stable.and_then(|()| self.fetch(host, &group, &partitions)))
            }
            // Older consumers do not expect COORDINATOR_NOT_AVAILABLE here (KAFKA-17267).
            (Reply::Fetch(_), ErrorCode::CoordinatorNotAvailable) => {
                let times_out = self.defects.has(Defect::StableFetchTimesOut);
                GroupResponse::Fetch(Err(if times_out {
                    ErrorCode::RequestTimedOut
                } else {
                    ErrorCode::NotCoordinator
                }))
            }
            (Reply::Fetch(_), error) => GroupResponse::Fetch(Err(error)),
        };
        host.respond(origin, response);
    }

    /// Fails a JoinGroup or SyncGroup, unless the rebalance has answered it.
    fn fail_parked(&mut self, host: &mut Host<'_, '_>, origin: Origin, name: &Group, error: ErrorCode) {
        for member in self.groups.get_mut(name).into_iter().flat_map(|group| group.members.values_mut()) {
            let response = if member.awaiting_join.take_if(|it| *it == origin).is_some() {
                GroupResponse::Join(Err(JoinRefused { error, member: None }))
            } else if member.awaiting_sync.take_if(|it| *it == origin).is_some() {
                GroupResponse::Sync(Err(error))
            } else {
                continue;
            };
            member.renew_session(host.ctx.now);
            host.respond(origin, response);
        }
    }
}
