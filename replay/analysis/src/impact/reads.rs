//! Delivery to consumers: delay and skipped records, per reader and partition.

use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::by_partition::ByPartition;
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed};
use faultline_types::packed_log::{ChunkPool, PackedLog};
use faultline_types::time::{Instant, Span};

use super::acknowledged::Log;
use super::by_client::ByClient;
use super::cause::{CauseId, Symptom};
use super::consumption::ReaderProgress;
use super::diagnosis::{Diagnosis, Reason};
use super::operations::StepName;
use super::parts::TypedCause;
use super::stall::{self, Episodes, Samples};
use super::state::{Absence, State};
use super::transactions::usual_lag;
use super::{ReadStall, Reader, STALL, Skip, batching, retention};
use crate::checks::losses::Losses;
use crate::timeline::metadata::Change;

/// A reader that has been late for this long is not just working off a burst.
const LASTING_DELAY: Span = Span::from_secs(20);

/// A test of whether a record was read, or counts as skipped, in another cluster of a consumer's application.
pub(super) type IsAccountedFor<'a> = &'a dyn Fn(ProcessId, TopicPartition, ValueId) -> bool;

/// Follows every reader's position in every partition.
#[derive(Clone, Debug)]
pub(super) struct Reads {
    cluster: ClusterId,
    /// Each consumer's index in `readers`.
    consumers: ChunkedMap<ProcessId, usize>,
    readers: Vec<Reader>,
    /// The subscription of each of the `readers`.
    subscriptions: Vec<Subscription>,
    cursors: ByClient<usize, Cursor>,
    logs: ByPartition<Log>,
    /// Storage that the readers' lists of delivered records share.
    delivered: ByPartition<ChunkPool<ValueId>>,
    /// The first offset that each mirror has yet to copy.
    mirrors: ChunkedMap<(TopicPartition, usize), u64>,
    /// Records that were sent with `acks=0`. They count as acknowledged when a leader appends them.
    unconfirmed: ChunkedSet<ValueId>,
    /// Partitions that were added, and topics that were deleted and perhaps created again, while readers ran. All their
    /// records are meant for those readers.
    added: ChunkedSet<TopicPartition>,
    deleted: ChunkedMap<Topic, StepName>,
    /// The consumers with `isolation.level=read_committed`, each with the usual lag of the last stable offset.
    isolated: ChunkedMap<ProcessId, Span>,
}

/// The partitions that a reader is expected to read, and from when.
#[derive(Clone, Debug, Default)]
struct Subscription {
    partitions: ChunkedSet<TopicPartition>,
    /// The topics of a group, which also reads the partitions that are added to them.
    topics: ChunkedSet<Topic>,
    /// The first consumer to start, and when. A standby has none.
    started: Option<(ProcessId, Instant)>,
    /// The time at which the application moved to another cluster or host.
    retired: Option<Instant>,
}

impl Subscription {
    fn covers(&self, partition: TopicPartition) -> bool {
        self.topics.contains(&partition.topic) || self.partitions.contains(&partition)
    }
}

#[derive(Clone, Debug, Default)]
struct Cursor {
    /// Whether the reader has yet to get its first position.
    lacks_position: bool,
    /// The start of the reader. Older records are late only from then on.
    started: Instant,
    /// The last time that `unread` advanced.
    advanced: Instant,
    longest_pause: Span,
    /// The longest wait of any record, and its end.
    worst_wait: (Span, Instant),
    /// See [`ReaderProgress::final_delay`].
    final_delay: Span,
    /// The first position. Earlier records are not meant for this reader.
    first: u64,
    position: u64,
    /// The lowest offset that the reader has never passed. It is above `position` while the reader re-reads records.
    unread: u64,
    /// The records that were delivered below `unread`. After a truncation, they may be new to the reader.
    revisited: PackedLog<ValueId>,
    /// Number of records of deleted incarnations of the topic that were delivered again.
    earlier_rereads: u64,
    consumer: ProcessId,
    source: Option<ProcessId>,
    delivered: PackedLog<ValueId>,
    jumps: Vec<Jump>,
    /// The last time that a new leader's log ended below the reader's position.
    truncated: Option<Instant>,
    /// The lowest end of such a log, if the reader has not moved since. It has then skipped nothing from there on.
    unseen_truncation: Option<u64>,
    /// The delay that waiting for commits and for `fetch.min.bytes` adds in a healthy cluster.
    usual_lag: Span,
    stalls: Vec<ReadStall>,
    samples: Episodes,
}

/// A forward move of a reader's position that delivered no records.
#[derive(Clone, Copy, Debug)]
struct Jump {
    at: Instant,
    from: u64,
    to: u64,
    cause: CauseId,
}

impl Reads {
    pub(super) fn new(cluster: ClusterId, state: &State) -> Self {
        let mut consumers = ChunkedMap::new();
        let mut readers = Vec::new();
        let mut subscriptions = Vec::new();
        for process in state.deployment.own() {
            let ProcessKind::Consumer { group, partitions, .. } = &process.kind else { continue };
            let reader = group.clone().map_or(Reader::Consumer(process.id), Reader::Group);
            let index = readers.iter().position(|known| *known == reader).unwrap_or(readers.len());
            readers.extend((index == readers.len()).then_some(reader));
            consumers.insert(process.id, index);
            subscriptions.resize_with(readers.len(), Subscription::default);
            match group {
                Some(_) => subscriptions[index].topics.extend(partitions.iter().map(|partition| partition.topic)),
                None => subscriptions[index].partitions.extend(partitions),
            }
        }
        let cursors = ByClient::default();
        let logs = ByPartition::default();
        Self {
            cluster,
            consumers,
            readers,
            subscriptions,
            cursors,
            logs,
            delivered: ByPartition::default(),
            mirrors: ChunkedMap::new(),
            unconfirmed: ChunkedSet::new(),
            added: ChunkedSet::new(),
            deleted: ChunkedMap::new(),
            isolated: ChunkedMap::new(),
        }
    }

    /// Handles a change that a step made. `state` must already include it.
    pub(super) fn on_change(&mut self, change: &Change, state: &State) {
        match change {
            Change::PartitionAdded(partition) => _ = self.added.insert(*partition),
            // Unread records of a deleted topic are neither late nor skipped, and its offsets start again at 0.
            Change::TopicDeleted(topic) | Change::TopicRecreated(topic) => {
                self.deleted.extend(state.operations.deleted.get(topic).map(|step| (*topic, step.clone())));
                for ((reader, partition), cursor) in self.cursors.iter_mut().filter(|((_, it), _)| it.topic == *topic) {
                    if let Some((.., since)) = self.logs.get(partition).and_then(|it| it.pending(cursor.unread).next())
                    {
                        let until = self.subscriptions[reader].retired.unwrap_or(state.now);
                        cursor.add_delay(self.cluster, &self.readers[reader], partition, since, until);
                    }
                    let earlier_rereads = cursor.reread();
                    let Cursor { consumer, stalls, samples, longest_pause, .. } = std::mem::take(cursor);
                    *cursor = Cursor { consumer, earlier_rereads, stalls, samples, longest_pause, ..Cursor::default() };
                }
                self.logs.remove_topic(*topic);
                self.mirrors.iter_mut().filter(|((it, _), _)| it.topic == *topic).for_each(|(_, offset)| *offset = 0);
            }
            _ => {}
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        match &seen.what {
            Observation::SendOk { partition, .. } | Observation::Poll { partition, .. }
                if state.operations.metadata.is_deleted(partition.topic) => {}
            Observation::SendOk { .. } if self.readers.is_empty() && self.mirrors.is_empty() => {}
            Observation::SendOk { partition, value, offset: Some(offset), .. } => {
                self.acknowledge(*partition, *offset, *value, seen.at.max(state.start));
            }
            Observation::SendOk { value, acks: Acks::None, .. } => _ = self.unconfirmed.insert(*value),
            Observation::Subscribe { .. } | Observation::Assign { .. } => self.start(seen),
            Observation::LastRead => self.on_final_read(seen.at),
            Observation::Down { .. } => self.on_down(seen, state),
            Observation::FetchCommitted { offsets, .. } => {
                let Some(index) = self.consumers.get(&seen.process).copied() else { return };
                for (partition, offset) in offsets.iter().filter_map(|(id, offset)| Some((*id, (*offset)?))) {
                    if self.cursors.get((index, partition)).is_none_or(|cursor| cursor.lacks_position) {
                        self.advance(seen, partition, offset, &[], state);
                    }
                }
            }
            Observation::LogStart { partition, log_start } => {
                let start = &mut self.logs.get_or_default(*partition).start;
                *start = (*start).max(*log_start);
            }
            Observation::Cleanup { event } => match &**event {
                CleanupEvent::RecordsDeleted { partition, below } => {
                    self.logs.get_or_default(*partition).deleted_below = *below;
                }
                CleanupEvent::Compacted { partition, removed, .. } => {
                    self.logs.get_or_default(*partition).compacted.add_all(removed);
                }
                CleanupEvent::Keys { .. } | CleanupEvent::DeletionConfirmed { .. } => {}
            },
            Observation::LeaderBegin { partition, leo, .. } => {
                for reader in 0..self.readers.len() {
                    if let Some(cursor) = self.cursors.get_mut((reader, *partition)).filter(|it| it.position > *leo) {
                        cursor.truncated = Some(seen.at);
                        cursor.unseen_truncation = Some(cursor.unseen_truncation.map_or(*leo, |end| end.min(*leo)));
                    }
                }
            }
            Observation::FirstPosition { partition, offset: to } | Observation::PositionReset { partition, to, .. } => {
                self.advance(seen, *partition, *to, &[], state);
            }
            Observation::Poll { partition, base_offset, values, replica } => {
                if let Some(cursor) = self.advance(seen, *partition, *base_offset, values, state) {
                    cursor.source = state.broker(*replica);
                }
            }
            Observation::Transaction { event } => self.on_transaction(seen, event, state),
            _ => {}
        }
    }

    /// Handles an observation of a replica's log.
    pub(super) fn on_log(&mut self, seen: &Observed, state: &State) {
        if let Observation::Append { partition, base_offset, values, .. } = &seen.what
            && !self.unconfirmed.is_empty()
            && !state.operations.metadata.is_deleted(partition.topic)
        {
            for (offset, value) in (*base_offset..).zip(values.iter()) {
                if self.unconfirmed.remove(value) {
                    self.acknowledge(*partition, offset, *value, seen.at.max(state.start));
                }
            }
        }
    }

    fn acknowledge(&mut self, partition: TopicPartition, offset: u64, value: ValueId, at: Instant) {
        let log = self.logs.get_or_default(partition);
        let is_first = log.end == 0;
        log.add(offset, value, at, || {
            let readers = self.subscriptions.iter().enumerate().filter_map(|(reader, subscription)| {
                let unread = self.cursors.get((reader, partition)).map(|cursor| cursor.unread);
                // A reader without a cursor may still start at any offset.
                unread.or_else(|| subscription.covers(partition).then_some(0))
            });
            let mirrors = self.mirrors.range((partition, 0)..=(partition, usize::MAX)).map(|(_, offset)| *offset);
            readers.chain(mirrors).min().unwrap_or(offset)
        });
        if is_first {
            (0..self.readers.len()).for_each(|reader| self.await_position(reader, partition));
        }
    }

    /// Creates the cursor of a started reader, so that records are late even if it never gets a position.
    fn await_position(&mut self, reader: usize, partition: TopicPartition) {
        let subscription = &self.subscriptions[reader];
        if let Some((consumer, started)) = subscription.started.filter(|_| subscription.covers(partition)) {
            let new = || Cursor { lacks_position: true, consumer, started, ..Cursor::default() };
            self.cursors.get_or_insert_with((reader, partition), new);
        }
    }

    /// Records who is behind when the producers stop, since even a reader that cannot keep up catches up after that.
    fn on_final_read(&mut self, now: Instant) {
        for ((_, partition), cursor) in self.cursors.iter_mut() {
            if let Some((.., since)) = self.logs.get(partition).and_then(|log| log.pending(cursor.unread).next())
                && let Some(stall) = cursor.stalls.last().filter(|it| it.from + LASTING_DELAY <= now && since <= it.until)
                // One that has worked off half of its delay is catching up.
                && (now - since) * 2 > stall.delay
                && cursor.is_late(since, now)
            {
                cursor.final_delay = now - since;
            }
        }
    }

    /// Handles the start of a consumer.
    fn start(&mut self, seen: &Observed) {
        let Some(index) = self.consumers.get(&seen.process).copied() else { return };
        let subscription = &mut self.subscriptions[index];
        if let Some(retired) = subscription.retired.take() {
            subscription.started = None;
            for ((_, partition), cursor) in self.cursors.iter_mut().filter(|((reader, _), _)| *reader == index) {
                if let Some((.., since)) = self.logs.get(partition).and_then(|log| log.pending(cursor.unread).next()) {
                    cursor.add_delay(self.cluster, &self.readers[index], partition, since, retired);
                }
                cursor.started = seen.at;
            }
        }
        subscription.started.get_or_insert((seen.process, seen.at));
        for partition in self.logs.keys().collect::<Vec<_>>() {
            self.await_position(index, partition);
        }
    }

    /// Stops waiting for a consumer without a group that lost its host, if another such consumer reads all its
    /// partitions. As with producers, the loss of one site's instance is not an outage of the application.
    fn on_down(&mut self, seen: &Observed, state: &State) {
        let reader = Reader::Consumer(seen.process);
        let all = || self.readers.iter().zip(&self.subscriptions);
        let Some((_, own)) = all().find(|(known, _)| **known == reader) else { return };
        let has_peer = all().any(|(other, theirs)| {
            matches!(other, Reader::Consumer(peer) if !state.absent.contains_key(peer))
                && theirs.started.is_some()
                && theirs.partitions.is_superset(&own.partitions)
        });
        if has_peer && state.absent.get(&seen.process) == Some(&Absence::PowerLoss) {
            self.retire(&reader, seen.at);
        }
    }

    /// Stops waiting for a reader whose application has moved to another cluster, until it starts again.
    pub(super) fn retire(&mut self, reader: &Reader, now: Instant) {
        if let Some(index) = self.readers.iter().position(|known| known == reader) {
            self.subscriptions[index].retired.get_or_insert(now);
        }
    }

    /// Keeps a partition's acknowledgements from `offset` on for a mirror.
    pub(super) fn keep_for_mirror(&mut self, mirror: usize, partition: TopicPartition, offset: u64) {
        self.mirrors.insert((partition, mirror), offset);
    }

    pub(super) fn log(&self, partition: TopicPartition) -> Option<&Log> {
        self.logs.get(partition)
    }

    fn on_transaction(&mut self, seen: &Observed, event: &TxnEvent, state: &State) {
        match event {
            TxnEvent::ReadsCommitted => _ = self.isolated.insert(seen.process, usual_lag(state)),
            TxnEvent::Logged { partition, .. } => self.logs.get_or_default(*partition).is_transactional = true,
            // Markers and aborted records are passed, but are neither late nor missed. Compacted records can be late.
            TxnEvent::Skipped { partition, base_offset, values, .. }
                if !state.operations.metadata.is_deleted(partition.topic) =>
            {
                self.advance(seen, *partition, *base_offset, &[], state);
                self.pass_gap(seen, *partition, base_offset + values.len() as u64);
                let cursor = self.consumers.get(&seen.process).and_then(|it| self.cursors.get_mut((*it, *partition)));
                if let Some((cursor, pool)) = cursor.zip(self.delivered.get_mut(*partition)) {
                    values.iter().for_each(|value| cursor.delivered.push_pooled(*value, pool));
                    cursor.position = base_offset + values.len() as u64;
                    cursor.unread = cursor.unread.max(cursor.position);
                }
            }
            _ => {}
        }
    }

    /// Adds the delay of a consumer that moves to `end`, if the cleaner removed records there before it could read
    /// them.
    fn pass_gap(&mut self, seen: &Observed, partition: TopicPartition, end: u64) {
        if let Some((&index, log)) = self.consumers.get(&seen.process).zip(self.logs.get(partition))
            && let Some(cursor) = self.cursors.get_mut((index, partition))
            && let Some((.., since)) =
                log.compacted.within(cursor.unread, end).find_map(|(from, to)| log.range(from..to).next())
        {
            cursor.add_delay(self.cluster, &self.readers[index], partition, since, seen.at);
            cursor.advanced = seen.at;
        }
    }

    /// Moves a consumer to `offset` and delivers `values` from there.
    fn advance(
        &mut self,
        seen: &Observed,
        partition: TopicPartition,
        offset: u64,
        values: &[ValueId],
        state: &State,
    ) -> Option<&mut Cursor> {
        let index = *self.consumers.get(&seen.process)?;
        let first = if self.added.contains(&partition) { 0 } else { offset };
        let new = || Cursor { first, position: first, unread: first, ..Cursor::default() };
        let cursor = self.cursors.get_or_insert_with((index, partition), new);
        let log = self.logs.get_or_default(partition);
        if std::mem::take(&mut cursor.lacks_position) {
            if let Some((.., since)) = log.range(0..first).next() {
                cursor.add_delay(self.cluster, &self.readers[index], partition, since, seen.at);
            }
            (cursor.first, cursor.unread) = (first, first);
        }
        let from = cursor.unread;
        let end = offset + values.len() as u64;
        cursor.consumer = seen.process;
        let isolation = self.isolated.get(&seen.process).copied().filter(|_| log.is_transactional).unwrap_or_default();
        cursor.usual_lag = isolation + fetch_wait(seen.process, state);
        if offset > from {
            // A member resumes from the committed offset, which may be below the last record read.
            let invalid = if let Observation::PositionReset { from, .. } = seen.what { from } else { from };
            let cause = match log.start > invalid.max(log.deleted_below) {
                true => CauseId::Retention,
                false if from == 0 && self.deleted.contains_key(&partition.topic) => CauseId::TopicRecreated,
                false => CauseId::OffsetReset,
            };
            cursor.jumps.push(Jump { at: seen.at, from, to: offset, cause });
        }
        // Do not count a record as late if it is being re-read, or if it replaced a lost record at the same offset.
        let is_awaited = |(at, value, _): &(u64, ValueId, Instant)| {
            at.checked_sub(offset).and_then(|index| values.get(index as usize)).is_none_or(|it| it == value)
        };
        if end > from {
            if let Some((.., since)) = log.range(from..end).find(is_awaited) {
                cursor.add_delay(self.cluster, &self.readers[index], partition, since, seen.at);
            }
            cursor.advanced = seen.at;
        }
        let pool = self.delivered.get_or_default(partition);
        values.iter().for_each(|value| cursor.delivered.push_pooled(*value, pool));
        for value in &values[..end.min(from).saturating_sub(offset) as usize] {
            cursor.revisited.push(*value);
        }
        cursor.unseen_truncation = None;
        (cursor.position, cursor.unread) = (end, from.max(end));
        Some(cursor)
    }

    /// Diagnoses every reader that has left a record unread for [`STALL`]. `holds_back` returns the open transaction
    /// that a consumer has reached at a position.
    pub(super) fn sample(
        &mut self,
        diagnosis: &Diagnosis,
        holds_back: impl Fn(ProcessId, TopicPartition, u64) -> Option<Reason>,
        now: Instant,
    ) {
        for ((reader, partition), cursor) in self.cursors.iter_mut() {
            if self.subscriptions[reader].retired.is_none()
                && let Some((.., since)) = self.logs.get(partition).and_then(|log| log.pending(cursor.unread).next())
                && cursor.is_late(since, now)
            {
                let own = diagnosis.read(cursor.consumer, cursor.source, partition, since);
                let held = holds_back(cursor.consumer, partition, cursor.unread).filter(|_| !own.reason.is_blocking());
                cursor.samples.add([held.map_or(own, Into::into)], now);
            }
        }
    }

    /// Returns the number of records that were delivered again to a reader. All members of a group are one reader.
    pub(super) fn reread(&self) -> u64 {
        self.cursors.values().map(Cursor::reread).sum()
    }

    /// Returns the current lag of each reader that is expected to read.
    pub(super) fn lags(&self) -> ChunkedMap<Reader, u64> {
        let mut lags = ChunkedMap::new();
        for ((index, partition), cursor) in self.cursors.iter() {
            if let Some(log) = self.logs.get(partition).filter(|_| self.subscriptions[index].retired.is_none()) {
                *lags.entry(self.readers[index].clone()).or_default() += log.end.saturating_sub(cursor.unread);
            }
        }
        lags
    }

    /// Returns the progress of each reader in a run that ends `now`.
    pub(super) fn progress(&self, now: Instant, losses: &Losses) -> ChunkedMap<Reader, ReaderProgress> {
        let mut all: ChunkedMap<Reader, ReaderProgress> = ChunkedMap::new();
        for ((index, partition), cursor) in self.cursors.iter() {
            let progress = all.entry(self.readers[index].clone()).or_default();
            progress.partitions += 1;
            progress.final_delay = progress.final_delay.max(cursor.final_delay);
            progress.longest_pause = progress.longest_pause.max(cursor.longest_pause);
            let retired = self.subscriptions[index].retired;
            let until = retired.unwrap_or(now);
            let unread = self.logs.get(partition).and_then(|log| log.unread(partition, cursor.unread, losses));
            if let Some((records, since)) = unread.filter(|(_, since)| cursor.is_late(*since, until)) {
                progress.longest_pause = progress.longest_pause.max(until - since.max(cursor.advanced));
                progress.unread += if retired.is_some() { 0 } else { records };
            }
            if retired.is_none() {
                progress.unread += cursor.unread_replacements(partition, losses);
            }
        }
        all
    }

    /// Stalls, skips and their causes, for a run that ends `now`.
    pub(super) fn finish(
        mut self,
        now: Instant,
        losses: &Losses,
        is_accounted_for: IsAccountedFor<'_>,
        state: &State,
    ) -> (Vec<ReadStall>, Vec<Skip>, Vec<TypedCause>) {
        let mut skips = Vec::new();
        for ((index, partition), cursor) in self.cursors.iter_mut() {
            let reader = &self.readers[index];
            let log = losses.readable_log(partition);
            let consumer = cursor.consumer;
            let is_due =
                |value: ValueId| !losses.ledger().is_void(value) && !is_accounted_for(consumer, partition, value);
            if let Some((_, since)) =
                self.logs.get(partition).and_then(|it| it.unread(partition, cursor.unread, losses))
            {
                let until = self.subscriptions[index].retired.unwrap_or(now);
                cursor.add_delay(self.cluster, reader, partition, since, until);
            }
            for (offset, records, at, cause) in cursor.skipped(&log, is_due, now) {
                let cluster = self.cluster;
                let reader = reader.clone();
                skips.push(Skip { cluster, reader, partition, at, offset, records, cause });
            }
        }
        let delayed = self.cursors.values().filter(|cursor| !cursor.stalls.is_empty());
        let mut episodes = Vec::from_iter(delayed.flat_map(|cursor| cursor.samples.iter()));
        episodes.sort_by_key(|samples| std::cmp::Reverse(samples.duration()));
        // Slow reads may last far longer than any record waited, and would outvote the cause of that wait.
        let worst = self.cursors.values().max_by_key(|cursor| cursor.worst_wait).and_then(Cursor::worst_samples);
        if let Some(worst) = &worst
            && episodes.first().is_some_and(|longest| longest.duration() > worst.duration() * 2)
        {
            episodes.insert(0, worst);
        }
        let mut causes = stall::causes_in_order(episodes, Symptom::ConsumerDelay, state);
        let mut named = ChunkedSet::new();
        let cause = |skip: &Skip| {
            let cause = skip_cause(skip, self.deleted.get(&skip.partition.topic), losses, state);
            let reader = self.readers.iter().position(|reader| *reader == skip.reader);
            let cursor = reader.and_then(|reader| self.cursors.get((reader, skip.partition)));
            let overtaken = cursor.filter(|_| skip.cause == CauseId::Retention);
            let faults = overtaken.map_or_else(Vec::new, |cursor| cursor.samples.faults_at(skip.at, state));
            TypedCause { parts: state.faults.blame(cause.parts.condition, faults), ..cause }
        };
        causes.extend(skips.iter().filter(|skip| named.insert(skip.cause)).map(cause));
        (self.cursors.iter_mut().flat_map(|(_, cursor)| cursor.stalls.drain(..)).collect(), skips, causes)
    }

    /// Returns whether a partition that is being read has no running leader.
    pub(super) fn is_offline(&self, state: &State) -> bool {
        self.cursors.iter().any(|((reader, partition), _)| {
            let leader = state.partitions.get(&partition).and_then(|known| known.leader);
            self.subscriptions[reader].retired.is_none() && leader.is_some_and(|leader| !state.is_running(leader))
        })
    }
}

fn fetch_wait(consumer: ProcessId, state: &State) -> Span {
    match state.deployment.process(consumer).map(|process| &process.kind) {
        Some(ProcessKind::Consumer { config, .. }) => batching::fetch_wait(config, state.scenario.workload.record_size),
        _ => Span::ZERO,
    }
}

impl Cursor {
    /// Returns the number of records that were delivered again.
    fn reread(&self) -> u64 {
        if self.revisited.is_empty() {
            return self.earlier_rereads;
        }

        let mut delivered = Vec::from_iter(self.delivered.iter());
        let mut revisited = Vec::from_iter(self.revisited.iter());
        delivered.sort_unstable();
        revisited.sort_unstable();

        let mut reread = self.earlier_rereads;
        for visits in revisited.chunk_by(|a, b| a == b) {
            let value = visits[0];
            let deliveries = delivered.partition_point(|it| *it <= value) - delivered.partition_point(|it| *it < value);
            // The first delivery of a record is no repetition, even at an offset that another record had before.
            reread += visits.len().min(deliveries - 1) as u64;
        }
        reread
    }

    /// Returns the number of acknowledged records that replaced truncated ones while the reader did not move.
    fn unread_replacements(&self, partition: TopicPartition, losses: &Losses) -> u64 {
        let Some(end) = self.unseen_truncation else { return 0 };
        let delivered = ChunkedSet::from_iter(self.delivered.iter());
        let acknowledged = ChunkedSet::from_iter(losses.acknowledged_in(partition).map(|record| record.value));

        let mut log = losses.readable_log(partition);
        log.retain(|(offset, _)| (end.max(self.first)..self.position).contains(offset));
        log.retain(|(_, value)| acknowledged.contains(value) && !delivered.contains(value));
        log.iter().filter(|(_, value)| !losses.ledger().is_void(*value)).count() as u64
    }

    /// Returns the samples of what held up only its longest wait, if they cover most of that wait.
    fn worst_samples(&self) -> Option<Samples> {
        let (length, until) = self.worst_wait;
        let mut parts = self.samples.iter().map(|episode| episode.within(until - length, until + STALL));
        parts.find(|part| part.duration() * 2 > length)
    }

    fn is_late(&self, acknowledged: Instant, now: Instant) -> bool {
        now - acknowledged.max(self.started) >= STALL + self.usual_lag
    }

    fn add_delay(
        &mut self,
        cluster: ClusterId,
        reader: &Reader,
        partition: TopicPartition,
        acknowledged: Instant,
        until: Instant,
    ) {
        if !self.is_late(acknowledged, until) {
            return;
        }
        let since = acknowledged.max(self.started);
        let delay = until - since;
        self.worst_wait = self.worst_wait.max((delay, until));
        let from = batching::stall_start(since, self.usual_lag);
        self.longest_pause = self.longest_pause.max(until - from.max(self.advanced));
        match self.stalls.last_mut() {
            Some(last) if from <= last.until => (last.until, last.delay) = (until, last.delay.max(delay)),
            _ => {
                let reader = reader.clone();
                let consumer = self.consumer;
                self.stalls.push(ReadStall { cluster, reader, consumer, partition, from, until, delay });
            }
        }
    }

    /// Returns the records of `log` that the reader skipped, one entry per jump, as (first offset, count, time, cause).
    /// Only records that are due count.
    fn skipped(
        &self,
        log: &[(u64, ValueId)],
        is_due: impl Fn(ValueId) -> bool,
        now: Instant,
    ) -> Vec<(u64, u64, Instant, CauseId)> {
        let mut delivered: Vec<_> = self.delivered.iter().collect();
        delivered.sort_unstable();
        let end = self.unseen_truncation.unwrap_or(self.position);
        let passed = log.iter().filter(|(offset, _)| (self.first..end).contains(offset));
        let mut skipped: Vec<(u64, u64, Instant, CauseId)> = Vec::new();
        for (offset, _) in passed.filter(|(_, value)| delivered.binary_search(value).is_err() && is_due(*value)) {
            let jump = self.jumps.iter().rev().find(|jump| (jump.from..jump.to).contains(offset));
            // If no jump covers the offset, the reader read it before a truncation put another record there.
            let (at, cause) = jump.map_or((self.truncated.unwrap_or(now), CauseId::Truncation), |it| (it.at, it.cause));
            match skipped.last_mut() {
                Some((_, records, last_at, last_cause)) if (*last_at, *last_cause) == (at, cause) => *records += 1,
                _ => skipped.push((*offset, 1, at, cause)),
            }
        }
        skipped
    }
}

/// Returns whether the reader's committed offset had expired before a skip.
fn has_expired(skip: &Skip, state: &State) -> bool {
    let Reader::Group(group) = &skip.reader else { return false };
    state.expired_offsets.get(&(group.clone(), skip.partition)).is_some_and(|at| *at <= skip.at)
}

/// Explains a skip. `deleted_by` is the step that deleted an earlier incarnation of the topic.
pub(super) fn skip_cause(skip: &Skip, deleted_by: Option<&StepName>, losses: &Losses, state: &State) -> TypedCause {
    let reader = skip.reader.name(&state.deployment);
    let (text, fix) = match (skip.cause, deleted_by) {
        (CauseId::TopicRecreated, Some(step)) => (
            format!(
                "Topic {} was deleted by {step} and created again while {reader} ran. It kept its old offset or reset to \
                 the end, and missed the first records of the new topic.",
                state.topics.topic(skip.partition.topic)
            ),
            Some("Stop the consumers before deleting a topic, and start them again with auto.offset.reset=earliest."),
        ),
        (CauseId::Retention, _) => (
            format!(
                "Retention overtook {reader}: its next record of {} was deleted {}. auto.offset.reset then moved it \
                 past unread records.",
                state.topics.partition(skip.partition),
                retention::rule(
                    skip.partition,
                    losses.acknowledged_in(skip.partition).find(|it| it.offset == Some(skip.offset)),
                    skip.at,
                    state
                )
            ),
            None,
        ),
        (CauseId::OffsetReset, _) if has_expired(skip, state) => (
            format!(
                "The committed offset of {reader} for {} expired (offsets.retention.minutes), so auto.offset.reset=latest \
                 moved it past unread records.",
                state.topics.partition(skip.partition)
            ),
            Some(
                "Raise offsets.retention.minutes above the group's longest downtime, or set auto.offset.reset=earliest.",
            ),
        ),
        (CauseId::OffsetReset, _) => (
            format!(
                "An offset reset moved {reader} past unread records: it had no valid offset, and auto.offset.reset=latest."
            ),
            None,
        ),
        (CauseId::CommitAhead, _) => (
            format!(
                "A client of {reader} committed an offset of {} beyond the records that it had fetched. It sought \
                 forward, started at the end of the log, or committed the wrong offset.",
                state.topics.partition(skip.partition)
            ),
            Some("Commit only the offset after the last processed record, and set auto.offset.reset=earliest."),
        ),
        _ => (
            format!(
                "The log of {} was truncated below the position of {reader}, which missed the records that were then written at \
                 those offsets.",
                state.topics.partition(skip.partition)
            ),
            Some("Prevent the loss of committed records that led to the truncation."),
        ),
    };
    TypedCause { fix: fix.map(str::to_owned), ..TypedCause::new(skip.cause, Symptom::SkippedRecords, skip.at, text) }
}
