//! Fetch handling for followers and consumers (`ReplicaManager.fetchMessages`, `DelayedFetch`).

use faultline_types::defect::Defect;
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, TopicId, TopicPartition};
use faultline_types::kafka::cleanup::messages::{FetchDetails, KeyedFetch, fetched_bytes};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use super::ReplicaManager;
use super::partition::Read;
use super::session::{Session, SessionPartition, WaitingFetch};
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{ErrorCode, FetchRequest, FetchResponse, FetchedPartition, Origin, Response};
use crate::messages::Ctx;

/// Interval between the empty responses to a consumer beyond the high watermark. Kafka answers each fetch at once, so the
/// consumer spins at the speed of the network. Records and errors still end the wait immediately.
const SPIN_PACE: Span = Span::from_ms(200);

/// A fetch response under construction.
#[derive(Debug, Default)]
struct Collected {
    partitions: Vec<FetchedPartition>,
    details: FetchDetails,
    bytes: u64,
    /// Whether to respond immediately, because of an error or a diverging epoch.
    urgent: bool,
    /// Whether there is a preferred read replica. That prevents a wait, but does not end one.
    redirects: bool,
    /// Whether the offset of any partition ends the wait; see [`Read::is_away_from_end`].
    is_away_from_end: bool,
    /// Number of partitions that `KafkaApis` has refused. Their errors wait for the other partitions.
    refused: usize,
    /// Bytes of the incomplete batches with which Kafka fills a read up to its limit. Fetchers drop them.
    partial_bytes: u64,
    /// Whether a size limit has withheld records that a partition might have got if it had come first.
    depends_on_order: bool,
}

impl Collected {
    /// Returns whether the response is due at once, although it is empty.
    fn is_spin(&self) -> bool {
        self.is_away_from_end && self.partitions.is_empty()
    }

    /// Adds the result of a read, unless the fetcher knows all of it.
    fn add(&mut self, known: &SessionPartition, read: Read) {
        self.is_away_from_end |= read.is_away_from_end;
        if !read.has_update_for(known) {
            return;
        }

        let id = known.fetch.partition;
        if self.partitions.capacity() == 0 {
            // Most responses contain one partition.
            self.partitions = Vec::with_capacity(1);
        }
        if known.refusal.is_some() {
            self.refused += 1;
        } else {
            self.urgent |= read.error.is_some() || read.diverging.is_some();
            self.redirects |= read.preferred.is_some();
        }
        self.bytes += fetched_bytes(&read.records, read.detail.as_deref());
        if let Some(detail) = read.detail {
            self.details.insert(id, *detail);
        }
        self.partitions.push(FetchedPartition {
            partition: id,
            error: read.error.unwrap_or(ErrorCode::None),
            high_watermark: read.high_watermark,
            log_start_offset: read.log_start,
            diverging_epoch: read.diverging,
            preferred_read_replica: read.preferred,
            current_leader: None,
            records: read.records,
            stable: IfSet(read.stable),
        });
    }
}

/// The parameters of a fetch that apply to all of its partitions.
#[derive(Clone, Copy)]
struct Reader {
    session_id: u32,
    /// The fetching follower; `None` for a consumer.
    replica: Option<BrokerId>,
    max_bytes: u64,
}

impl ReplicaManager {
    /// Handles a fetch. Responds immediately if there is enough data, an error or a diverging epoch. Otherwise the
    /// fetch is delayed until one of those occurs or the maximum wait ends. Session epoch 0 replaces the connection's
    /// session with a new one.
    pub fn fetch(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, origin: Origin, request: &FetchRequest) {
        let id = match self.admit(origin, request) {
            Ok(Some(id)) => id,
            Ok(None) => return self.refuse(ctx, origin, ErrorCode::None),
            Err(error) => return self.refuse(ctx, origin, error),
        };
        let collected = self.first_read(ctx, cache, id);
        let session = self.shared.sessions.get(id);
        let is_paced = collected.is_spin() && session.is_some_and(|session| session.is_spinning);
        let enough = collected.urgent
            || collected.redirects
            || collected.is_away_from_end && !is_paced
            || collected.bytes >= u64::from(request.min_bytes)
            || request.max_wait == Span::ZERO
            || session.is_none_or(|session| session.partitions.len() == collected.refused);
        if enough {
            self.answer(ctx, id, origin, collected);
        } else {
            let deadline = ctx.now + if is_paced { request.max_wait.min(SPIN_PACE) } else { request.max_wait };
            let min_bytes = request.min_bytes.into();
            // A throttle ends without an event, and the records that it withheld then count at the next check.
            let has_missed_change = self.shared.quotas.leader.limit.is_some();
            self.shared.sessions.wait(
                ctx,
                id,
                WaitingFetch { origin, deadline, min_bytes, has_missed_change, is_paced },
            );
        }
        self.complete_woken_fetches(ctx, cache);
    }

    /// Answers a fetch that has no session.
    fn refuse(&mut self, ctx: &mut Ctx<'_>, origin: Origin, error: ErrorCode) {
        let response = FetchResponse { error, session: 0, partitions: Vec::new() };
        self.shared.answers.send(ctx, origin, Response::Fetch(response));
    }

    /// Returns whether a fetch reads the partition, either explicitly or through its session.
    pub fn fetches(&self, request: &FetchRequest, id: TopicPartition) -> bool {
        let known = self.shared.sessions.get(request.session.id).filter(|_| request.session.epoch != 0);
        request.partitions.iter().any(|fetch| fetch.partition == id)
            || known.is_some_and(|session| session.partitions.contains_key(id))
    }

    /// Returns the fetch's session, or `None` for an empty full fetch.
    fn admit(&mut self, origin: Origin, request: &FetchRequest) -> Result<Option<u32>, ErrorCode> {
        if request.session.epoch == 0 {
            if let Some(old) = self.shared.sessions.of_conn(origin.conn) {
                self.close_session(old);
            }
            let opens = !request.partitions.is_empty();
            return Ok(opens.then(|| self.shared.sessions.open(origin.conn, request)));
        }
        let id = self.shared.sessions.resume(request)?;
        for forgotten in &request.forgotten {
            if let Some(partition) = self.partitions.get_mut(*forgotten) {
                partition.unwatch(id, &self.shared.sessions);
            }
            if let Some(session) = self.shared.sessions.get_mut(id) {
                session.partitions.remove(*forgotten);
                session.mark_quiet(*forgotten);
            }
        }
        Ok(Some(id))
    }

    /// Reads every partition that may have changed, and records a follower's position. Later reads for the same request
    /// do not update the position.
    fn first_read(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache, id: u32) -> Collected {
        let mut collected = Collected::default();
        let now = self.shared.clocks(ctx);
        let fetches_by_id = self.shared.fetches_by_id();
        let Some(session) = self.shared.sessions.get_mut(id) else { return collected };
        let (replica, replica_epoch, max_bytes) = (session.replica, session.replica_epoch, session.max_bytes);
        let is_stale = self.shared.rejects_stale_fetches
            && replica.zip(replica_epoch).is_some_and(|(id, epoch)| cache.broker_epoch(id) > Some(epoch));
        // A quiet partition must keep the highest time that the clock has shown, which the session is about to forget.
        if is_stale || now.wall_ms < session.last_fetch.wall_ms {
            session.mark_all_dirty();
        }
        let reader = Reader { session_id: id, replica, max_bytes };
        let mut next = session.first_dirty();
        let mut near = 0;
        while let Some(tp) = next {
            let Some(session) = self.shared.sessions.get_mut(id) else { break };
            next = session.next_dirty(tp, &mut near);
            let Some(known) = session.partitions.get_mut(tp) else { continue };
            check_metadata(known, cache, fetches_by_id);
            if let Some(partition) = self.partitions.get(tp) {
                known.segment = partition.segment_of(known.fetch.fetch_offset);
            }
            let known = *known;

            let mut read = self.read_one(ctx.now, cache, reader, &known, &mut collected);
            // Kafka checks the broker epoch only when it records the position (`Replica.updateFetchStateOrThrow`).
            if is_stale && read.error.is_none() && read.diverging.is_none() {
                read = Read::failed(ErrorCode::NotLeaderOrFollower);
            }
            if read.error.is_none()
                && let Some(partition) = self.partitions.get_mut(tp)
            {
                // KAFKA-13141 (R09): a diverging fetch offset is not progress, but a leader with the bug records it.
                let trusted = self.shared.defects.has(Defect::DivergingFetchCountsAsProgress);
                if let Some(follower) = replica.filter(|_| trusted || read.diverging.is_none()) {
                    partition.on_follower_fetch(ctx, cache, &mut self.shared, follower, replica_epoch, &known.fetch);
                }
                let rack = self.shared.sessions.get(id).and_then(|session| session.rack.as_ref());
                let may_redirect = rack.is_some_and(|rack| partition.may_redirect(&self.shared, rack));
                let is_ordinary = read.diverging.is_none() && !may_redirect && !read.is_away_from_end;
                if is_ordinary && partition.is_quiet_for(&known, replica) {
                    if let Some(session) = self.shared.sessions.get_mut(id) {
                        session.mark_quiet(tp);
                    }
                    for remote in partition.remotes.iter_mut().filter(|remote| Some(remote.id) == replica) {
                        remote.quiet_in = Some(id);
                    }
                }
            }
            collected.add(&known, read);
        }
        if collected.depends_on_order && !is_stale {
            collected = self.read_in_turn(ctx.now, cache, reader, &collected);
        }
        if let Some(session) = self.shared.sessions.get_mut(id) {
            session.last_fetch = now;
        }
        collected
    }

    /// Repeats the read for a delayed fetch.
    fn read_again(&mut self, ctx: &Ctx<'_>, cache: &MetadataCache, id: u32) -> Collected {
        let mut collected = Collected::default();
        let Some(session) = self.shared.sessions.get(id) else { return collected };
        let reader = Reader { session_id: id, replica: session.replica, max_bytes: session.max_bytes };
        let mut next = session.first_dirty();
        let mut near = 0;
        while let Some(tp) = next {
            let Some(session) = self.shared.sessions.get(id) else { break };
            next = session.next_dirty(tp, &mut near);
            let Some(known) = session.partitions.get(tp).copied() else { continue };
            let read = self.read_one(ctx.now, cache, reader, &known, &mut collected);

            // `DelayedFetch` does not look at the log start, and ignores what lies ahead of a throttled follower.
            let goes_unnoticed = read.error == Some(ErrorCode::OffsetOutOfRange)
                && reader
                    .replica
                    .zip(self.partitions.get(tp))
                    .is_some_and(|(follower, partition)| partition.throttles(&self.shared, follower, ctx.now));
            let was_urgent = collected.urgent;
            collected.add(&known, read);
            if goes_unnoticed {
                collected.urgent = was_urgent;
            }
        }
        if collected.depends_on_order { self.read_in_turn(ctx.now, cache, reader, &collected) } else { collected }
    }

    /// Repeats a read in the session's order. Nearly all responses hold everything, so `first` was read in the cheaper
    /// order of the ids.
    fn read_in_turn(&mut self, now: Instant, cache: &MetadataCache, reader: Reader, first: &Collected) -> Collected {
        let mut collected = Collected::default();
        for known in self.shared.sessions.get(reader.session_id).map(Session::dirty_in_turn).unwrap_or_default() {
            let mut read = self.read_one(now, cache, reader, &known, &mut collected);

            // The follower's position has been recorded since the first read, and may have raised the high watermark.
            if let Ok(index) = first.partitions.binary_search_by_key(&known.fetch.partition, |it| it.partition) {
                read.high_watermark = first.partitions[index].high_watermark;
            } else if let Some((unchanged, _)) = known.last_sent {
                read.high_watermark = unchanged;
            }
            collected.add(&known, read);
        }
        Collected { urgent: first.urgent, ..collected }
    }

    fn read_one(
        &mut self,
        now: Instant,
        cache: &MetadataCache,
        reader: Reader,
        known: &SessionPartition,
        collected: &mut Collected,
    ) -> Read {
        let Reader { session_id: id, replica, max_bytes } = reader;
        let tp = known.fetch.partition;
        if let Some(error) = known.refusal {
            return Read::failed(error);
        }
        let Some(partition) = self.partitions.get_mut(tp) else {
            let error =
                if cache.contains(tp) { ErrorCode::NotLeaderOrFollower } else { ErrorCode::UnknownTopicOrPartition };
            return Read::failed(self.missing(tp, error));
        };
        partition.watch(id);
        if partition.topic_id != known.fetch.topic_id
            && known.fetch.topic_id != TopicId::ANY
            && self.shared.fetches_by_id()
        {
            return Read::failed(ErrorCode::InconsistentTopicId);
        }
        if let Some(session) = self.shared.sessions.get(id)
            && let Some(rack) = &session.rack
            && let Some(preferred) =
                partition.preferred_replica(&self.shared, cache, rack, known.fetch.fetch_offset, session.last_fetch)
        {
            // `DelayedFetch` knows nothing of the selector, and completes once the leader has records to offer.
            let visible = match session.isolation {
                IsolationLevel::ReadCommitted => partition.log.last_stable_offset(),
                IsolationLevel::ReadUncommitted => partition.log.high_watermark(),
            };
            let is_away_from_end = known.fetch.fetch_offset != visible;
            return Read { is_away_from_end, ..partition.redirect(&known.fetch, preferred) };
        }
        let left = max_bytes.saturating_sub(collected.bytes + collected.partial_bytes);
        let isolation = self.shared.sessions.get(id).map(|session| session.isolation).unwrap_or_default();
        let mut read =
            partition.read(&known.fetch, replica, isolation, left, collected.bytes == 0, self.shared.defects);
        if replica.is_some_and(|follower| partition.throttles(&self.shared, follower, now)) {
            read.records.clear();
            read.detail = None;
            read.is_cut = false;
        } else if read.error.is_none() {
            read.is_away_from_end = partition.is_away_from_end(known, &read, replica.is_some(), &self.shared);
        }

        if read.is_cut {
            let own_limit = u64::from(known.fetch.max_bytes);
            collected.depends_on_order |= left < own_limit || read.records.is_empty();
            if !read.records.is_empty() {
                let whole = fetched_bytes(&read.records, read.detail.as_deref());
                collected.partial_bytes += left.min(own_limit).saturating_sub(whole);
            }
        }
        read
    }

    fn answer(&mut self, ctx: &mut Ctx<'_>, id: u32, origin: Origin, collected: Collected) {
        if let Some(session) = self.shared.sessions.get_mut(id) {
            session.on_response(&collected.partitions);
            if session.replica.is_some() && self.shared.quotas.leader.limit.is_some() {
                let is_listed = |id| self.partitions.get(id).is_some_and(|partition| partition.throttled.as_leader);
                let listed = collected.partitions.iter().filter(|fetched| is_listed(fetched.partition));
                let bytes = listed.map(|it| fetched_bytes(&it.records, collected.details.get(&it.partition))).sum();
                self.shared.quotas.leader.record(ctx.now, bytes);
            }
            session.is_spinning = collected.is_spin();
        }
        for fetched in &collected.partitions {
            if let Some(replica) = fetched.preferred_read_replica {
                ctx.observe(Observation::ReadReplicaOffered { partition: fetched.partition, replica });
            }
        }
        let response = FetchResponse { error: ErrorCode::None, session: id, partitions: collected.partitions };
        let response = match collected.details.is_empty() {
            true => Response::Fetch(response),
            false => Response::KeyedFetch(Box::new(KeyedFetch { response, details: collected.details })),
        };
        self.shared.answers.send(ctx, origin, response);
    }

    /// Completes the woken delayed fetches that now have enough data (`DelayedFetch.tryComplete`). Called at the end of
    /// an operation, so that a response contains everything that one request appended.
    pub(super) fn complete_woken_fetches(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache) {
        while let Some(id) = self.shared.sessions.pop_woken() {
            let Some(waiting) = self.shared.sessions.get(id).and_then(|session| session.waiting) else { continue };
            let collected = self.read_again(ctx, cache, id);
            let is_due = collected.is_away_from_end && !(waiting.is_paced && collected.is_spin());
            if collected.urgent || is_due || collected.bytes >= waiting.min_bytes {
                self.shared.sessions.take_waiting(id);
                self.answer(ctx, id, waiting.origin, collected);
            }
        }
    }

    /// Completes the delayed fetches that have timed out.
    pub(super) fn expire_fetches(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache) {
        for id in self.shared.sessions.expired(ctx) {
            if let Some(waiting) = self.shared.sessions.take_waiting(id) {
                let collected = self.read_again(ctx, cache, id);
                self.answer(ctx, id, waiting.origin, collected);
            }
        }
    }

    /// Closes a session, moving the follower state that it held back to the partitions.
    pub(super) fn close_session(&mut self, id: u32) {
        let Some(session) = self.shared.sessions.get(id) else { return };
        for tp in session.partitions.keys() {
            if let Some(partition) = self.partitions.get_mut(tp) {
                partition.unwatch(id, &self.shared.sessions);
            }
        }
        self.shared.sessions.close(id);
    }
}

/// Looks a partition up in the metadata when a fetch arrives (`KafkaApis.handleFetchRequest`). A session keeps a topic's
/// name even after the topic is deleted.
fn check_metadata(known: &mut SessionPartition, cache: &MetadataCache, fetches_by_id: bool) {
    let id = known.fetch.partition;
    if !known.is_resolved {
        let is_named = !fetches_by_id || known.fetch.topic_id == TopicId::ANY;
        known.is_resolved = is_named || cache.topic_id(id.topic) == Some(known.fetch.topic_id);
    }
    known.refusal = if !known.is_resolved {
        Some(ErrorCode::UnknownTopicId)
    } else if !cache.contains(id) {
        Some(ErrorCode::UnknownTopicOrPartition)
    } else {
        None
    };
}
