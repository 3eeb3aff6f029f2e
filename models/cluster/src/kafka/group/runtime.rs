//! `CoordinatorRuntime`: how the group coordinator writes since 4.0 (KIP-848), for classic groups too.
//!
//! Records are appended whatever the size of the ISR, and take effect when the high watermark passes them, even after
//! the request has timed out. Heartbeats, leaves and the offset fetches of consumers count as writes without records:
//! they are answered only when all earlier writes to their partition are committed (`waitForPendingWrites`). Every
//! response that has waited for `offsets.commit.timeout.ms` becomes COORDINATOR_NOT_AVAILABLE.
//!
//! The same timeout applies to a JoinGroup or SyncGroup that waits for other members while earlier writes are pending.
//! Records that were above the high watermark when a partition was loaded count as pending writes, and so do the
//! offsets and markers of transactions.

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{ConnId, Group, MemberId, Topic, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse;
use faultline_types::kafka::kraft::rules::Rules;
use faultline_types::kafka::tools::ToolResponse;
use faultline_types::kafka::transaction::messages::TxnResponse;
use faultline_types::time::{Instant, Span};

use super::late_unload::QueuedUnload;
use super::messages::{CoordinatorRecord, GroupResponse, JoinRefused};
use super::trace::Event;
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{ErrorCode, Origin, RecordBatch, Response};
use crate::kafka::replica::{ReplicaManager, inspect};

/// Default of `group.coordinator.append.linger.ms` before 4.2.
const LINGER_MS: i32 = 5;

/// The origin of an operation whose response goes nowhere.
pub(super) const NO_CLIENT: Origin = Origin { conn: ConnId(u32::MAX), correlation: u32::MAX };

/// A response that may have to wait for earlier writes.
#[derive(Clone, Debug, Hash)]
pub(super) enum Reply {
    Heartbeat(ErrorCode),
    ConsumerHeartbeat(ConsumerHeartbeatResponse),
    /// A JoinGroup or SyncGroup that the rebalance will answer, unless the wait fails first.
    Parked,
    /// A JoinGroup that its group has forgotten, so that only a failed wait answers it.
    ForgottenJoin,
    /// The same for a SyncGroup.
    ForgottenSync,
    Leave(ErrorCode),
    TransactionalCommit,
    /// The expiry of a KIP-848 member's session, which has no client and is retried if it times out.
    SessionExpiry(MemberId),
    Delete,
    OffsetsDeleted(Vec<(TopicPartition, ErrorCode)>),
    /// A fetch of stable offsets, which sees the log up to its end at the time of the request.
    Fetch {
        partitions: Arc<[TopicPartition]>,
        log_end: u64,
    },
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
    /// The wall-clock time of the first write, in milliseconds.
    began_ms: u64,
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
    /// The partition and base offset of each append whose result the replica has not reported. With `flush.messages`,
    /// the high watermark may pass one during its fsync, which in Kafka blocks the coordinator's thread.
    unreported: ChunkedMap<u64, (u16, u64)>,
    /// The later writes in the batch of such an append, each with the number of records before it.
    batched: ChunkedMap<u64, Vec<(u64, u64)>>,
    /// The logs that were loaded with records above the high watermark, until those are committed.
    pub(super) uncommitted_logs: ChunkedMap<u16, Vec<Arc<RecordBatch>>>,
    pub(super) unloads: ChunkedMap<u16, QueuedUnload>,
    /// The newest uncommitted append of each partition.
    newest: ChunkedMap<u16, u64>,
    /// Oldest first, which is also the order of the timeouts.
    waiting: VecDeque<Waiting>,
}

impl Runtime {
    /// Returns the last append to a partition that is in its log, and has neither been committed nor failed.
    fn newest_pending(&self, partition: u16) -> Option<u64> {
        let watched = self.watched.iter().filter(|write| write.partition == partition).map(|write| write.append);
        let unreported = self.unreported.iter().filter(|(_, (of, _))| *of == partition).map(|(append, _)| *append);
        watched.chain(unreported).max()
    }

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
            unreported: ChunkedMap::new(),
            batched: ChunkedMap::new(),
            uncommitted_logs: ChunkedMap::new(),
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
        let now_ms = host.ctx.wall.as_ns() / 1_000_000;
        let new = Batch { began_ms: now_ms, until: host.ctx.now + self.linger, writes: Vec::new() };
        let batch = self.batches.entry(id.partition).or_insert(new);
        batch.writes.push((append, records));
        // A write does not wait for a timer that is due by the wall clock (`maybeFlushCurrentBatch`).
        if now_ms >= batch.began_ms + self.linger.as_ms() {
            self.flush(host, id.partition);
        }
    }

    /// Appends the partition's writes as one record batch, so that they commit or fail together (`flushCurrentBatch`).
    pub(super) fn flush(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        let Some(batch) = self.batches.remove(&partition) else { return };
        let mut writes = batch.writes.into_iter();
        let (first, mut records) = writes.next().expect("a write begins each batch");
        if writes.len() > 0 {
            let mut all = records.to_vec();
            for (append, own) in writes {
                self.batched.entry(first).or_default().push((append, all.len() as u64));
                all.extend_from_slice(&own);
            }
            records = all.into();
        }

        if let Some((_, end)) = host.replicas.committed_and_end(offsets_partition(partition)) {
            self.await_report(first, partition, end);
        }
        host.replicas.append_for_runtime(host.ctx, host.cache, offsets_partition(partition), records, first);
    }

    /// Removes the writes that follow `first` in its record batch. Each has its distance from the base offset.
    pub(super) fn take_batched(&mut self, first: u64) -> Vec<(u64, u64)> {
        self.batched.remove(&first).unwrap_or_default()
    }

    /// Notes an append that the replica may have to fsync.
    pub(super) fn await_report(&mut self, append: u64, partition: u16, base_offset: u64) {
        self.unreported.insert(append, (partition, base_offset));
    }

    /// Notes the replica's report of the append at `base_offset`. No fsync up to there is still running.
    pub(super) fn reported(&mut self, partition: u16, base_offset: u64) {
        self.unreported.retain(|_, (of, offset)| *of != partition || *offset > base_offset);
    }

    /// Returns a partition's high watermark, short of the appends whose fsync may be running.
    pub(super) fn committed_offset(&self, replicas: &ReplicaManager, partition: u16) -> Option<u64> {
        let (high_watermark, _) = replicas.committed_and_end(offsets_partition(partition))?;
        match self.unreported.values().find(|(of, _)| *of == partition) {
            Some(&(_, offset)) if offset < high_watermark && inspect::is_flushing(replicas) => Some(offset),
            _ => Some(high_watermark),
        }
    }

    /// Returns whether the partition has writes that are not in its log yet.
    pub(super) fn is_lingering(&self, partition: u16) -> bool {
        self.batches.contains_key(&partition)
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

    /// Notes that the rebalance will not answer a parked request, because its member has sent another or was removed.
    pub(super) fn forget_parked(&mut self, request: Option<Origin>, forgotten: Reply) {
        let waiting = self.appends.runtime.iter_mut().flat_map(|runtime| &mut runtime.waiting);
        let mut replies = waiting.filter_map(|waiting| waiting.reply.as_mut());
        if let Some((.., reply)) = replies.find(|(origin, ..)| Some(*origin) == request) {
            *reply = forgotten;
        }
    }

    /// Treats a partition's log as a pending write, until the high watermark reaches its end.
    pub(super) fn await_log_end(&mut self, host: &Host<'_, '_>, partition: u16, pending: Pending, base_offset: u64) {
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
        self.complete_watched(host, u64::MAX);
        self.trace(host, &Event::HighWatermarks);
    }

    /// Completes the watched writes that precede a successful append, since writes complete in the order of the log.
    pub(super) fn complete_earlier(&mut self, host: &mut Host<'_, '_>, append: u64) {
        if let Some(runtime) = &mut self.appends.runtime
            && let Some(&(partition, offset)) = runtime.unreported.get(&append)
        {
            runtime.reported(partition, offset);
            self.complete_watched(host, append);
        }
    }

    /// Completes the committed ones among the watched writes that precede the append `before`.
    fn complete_watched(&mut self, host: &mut Host<'_, '_>, before: u64) {
        let Some(runtime) = self.appends.runtime.as_mut().filter(|it| !it.watched.is_empty()) else { return };
        let is_committed = |write: &&Watched| {
            write.append < before && runtime.committed_offset(host.replicas, write.partition) >= Some(write.required)
        };
        let committed: Vec<Watched> = runtime.watched.iter().filter(is_committed).copied().collect();
        runtime.watched.retain(|write| committed.iter().all(|it| it.append != write.append));
        for write in committed {
            self.appended(host, write.append, ErrorCode::None, Some(write.base_offset));
        }
        self.arm(host.ctx);
    }

    /// Fails the pending writes of an unloaded partition, including those whose fsync is still running.
    pub(super) fn abandon_writes(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        let Some(runtime) = &mut self.appends.runtime else { return };
        runtime.uncommitted_logs.remove(&partition);
        let watched = runtime.watched.extract_if(.., |write| write.partition == partition).map(|write| write.append);
        let batched = runtime.batches.remove(&partition).into_iter().flat_map(|batch| batch.writes);
        let unreported = runtime.unreported.iter().filter(|(_, (of, _))| *of == partition).map(|(append, _)| *append);
        for append in watched.chain(unreported).chain(batched.map(|(append, _)| append)).collect::<Vec<_>>() {
            self.appended(host, append, ErrorCode::NotLeaderOrFollower, None);
        }
    }

    /// Answers the requests that waited for an append, which has ended with `error`.
    pub(super) fn release(&mut self, host: &mut Host<'_, '_>, append: u64, error: ErrorCode) {
        let Some(runtime) = &mut self.appends.runtime else { return };
        runtime.unreported.remove(&append);
        if let Some((&partition, _)) = runtime.newest.iter().find(|(_, newest)| **newest == append) {
            // After a failed write, responses still wait for the earlier ones that are not committed.
            match runtime.newest_pending(partition).filter(|earlier| error != ErrorCode::None && *earlier < append) {
                Some(earlier) => runtime.newest.insert(partition, earlier),
                None => runtime.newest.remove(&partition),
            };
        }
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
    pub(super) fn expire_writes(&mut self, host: &mut Host<'_, '_>, due: Instant) {
        const ERROR: ErrorCode = ErrorCode::CoordinatorNotAvailable;
        if let Some(runtime) = &mut self.appends.runtime {
            let ended = runtime.batches.iter().filter(|(_, batch)| batch.until <= due).map(|(partition, _)| *partition);
            ended.collect::<Vec<_>>().into_iter().for_each(|partition| runtime.flush(host, partition));
        }
        while let Some(runtime) = &mut self.appends.runtime
            && let Some(Waiting { append, reply, .. }) = runtime.waiting.pop_front_if(|waiting| waiting.until <= due)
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
            (Reply::Parked | Reply::ForgottenJoin | Reply::ForgottenSync, ErrorCode::None) => return,
            (Reply::Parked, error) => return self.fail_parked(host, origin, &group, error),
            (Reply::SessionExpiry(_), ErrorCode::None) => return,
            // The timer sees the log's own error, so it also retries one that a client would get as NOT_COORDINATOR.
            (Reply::SessionExpiry(member), _) => return self.retry_session_expiry(host, &group, member),
            (Reply::ForgottenJoin, error) => GroupResponse::Join(Err(JoinRefused { error, member: None })),
            (Reply::ForgottenSync, error) => GroupResponse::Sync(Err(error)),
            (Reply::TransactionalCommit, error) => {
                let response = Response::Transaction(TxnResponse::CommitOffsets(error));
                return host.replicas.answers().send(host.ctx, origin, response);
            }
            (Reply::Leave(error), ErrorCode::None) | (Reply::Leave(_), error) => GroupResponse::Leave(error),
            (Reply::Delete, error) => GroupResponse::Delete(error),
            (Reply::OffsetsDeleted(results), error) => {
                let response = if error == ErrorCode::None {
                    ToolResponse::OffsetsDeleted(results)
                } else {
                    ToolResponse::Failed(error)
                };
                return host.replicas.answers().send(host.ctx, origin, response.into());
            }
            (Reply::Fetch { partitions, log_end }, ErrorCode::None) => {
                let stable = self.check_stable(host, &group, &partitions, log_end);
                GroupResponse::Fetch(stable.and_then(|()| self.fetch(host, &group, &partitions)))
            }
            // Older consumers do not expect COORDINATOR_NOT_AVAILABLE here (KAFKA-17267).
            (Reply::Fetch { .. }, ErrorCode::CoordinatorNotAvailable) => {
                let times_out = self.defects.has(Defect::StableFetchTimesOut);
                GroupResponse::Fetch(Err(if times_out {
                    ErrorCode::RequestTimedOut
                } else {
                    ErrorCode::NotCoordinator
                }))
            }
            (Reply::Fetch { .. }, error) => GroupResponse::Fetch(Err(error)),
        };
        host.respond(origin, response);
    }

    /// Fails a JoinGroup or SyncGroup, unless the rebalance has answered it. Its member keeps the completed future, and
    /// so still counts as waiting.
    fn fail_parked(&mut self, host: &mut Host<'_, '_>, origin: Origin, name: &Group, error: ErrorCode) {
        for member in self.groups.get_mut(name).into_iter().flat_map(|group| group.members.values_mut()) {
            let response = if member.awaiting_join == Some(origin) {
                member.awaiting_join = Some(NO_CLIENT);
                GroupResponse::Join(Err(JoinRefused { error, member: None }))
            } else if member.awaiting_sync == Some(origin) {
                member.awaiting_sync = Some(NO_CLIENT);
                GroupResponse::Sync(Err(error))
            } else {
                continue;
            };
            host.respond(origin, response);
        }
    }
}
