//! The incremental fetch sessions of real consumers (KIP-227, `FetchSessionCache`).
//!
//! The gateway keeps them, and sends the simulated broker a full fetch each time. The relay needs every position to report
//! what a consumer waits for.

use std::collections::BTreeMap;

use faultline_types::id::BrokerId;
use faultline_types::time::{Instant, Span};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::{FetchRequest, FetchResponse, TopicName};
use kafka_protocol::protocol::StrBytes;
use uuid::Uuid;

/// The default of `max.incremental.fetch.session.cache.slots`. Without a slot, a consumer sends full fetches.
const SLOTS: usize = 1_000;
/// Maximum number of partitions in a session, which bounds the cache's memory. A larger session is evicted.
const MAX_PARTITIONS: usize = 1_000;
/// Idle time after which a session may be evicted (`MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS`).
const EVICTION: Span = Span::from_secs(120);
/// Longest valid topic name.
const MAX_NAME: usize = 249;

/// The session epochs that open a session and that ask for none.
const INITIAL: i32 = 0;
const FINAL: i32 = -1;

#[derive(Debug, Default)]
pub(super) struct FetchSessions {
    sessions: BTreeMap<(BrokerId, i32), Session>,
    last_id: i32,
}

#[derive(Debug, Default)]
struct Session {
    next_epoch: i32,
    used: Instant,
    /// The partitions, by the name or the id of their topic.
    topics: BTreeMap<(String, Uuid), BTreeMap<i32, Cached>>,
}

#[derive(Debug, Default)]
struct Cached {
    wanted: FetchPartition,
    /// The high watermark and log start offset that the consumer knows.
    sent: Option<(i64, i64)>,
}

impl FetchSessions {
    /// Applies a request to its session, and adds the partitions that it leaves out. Returns the session's id, or 0.
    pub(super) fn expand(
        &mut self,
        broker: BrokerId,
        request: &mut FetchRequest,
        now: Instant,
    ) -> Result<i32, ResponseError> {
        let mut id = request.session_id;
        let is_full = matches!(request.session_epoch, INITIAL | FINAL);
        if is_full {
            self.sessions.remove(&(broker, id));
            if request.session_epoch == FINAL || !self.has_slot(now) {
                return Ok(0);
            }
            self.last_id = self.last_id.checked_add(1).unwrap_or(1);
            id = self.last_id;
            self.sessions.insert((broker, id), Session::default());
        }
        let session = self.sessions.get_mut(&(broker, id)).ok_or(ResponseError::FetchSessionIdNotFound)?;
        if request.session_epoch != session.next_epoch {
            return Err(ResponseError::InvalidFetchSessionEpoch);
        }
        session.update(request, now);
        if !is_full {
            request.topics = session.wanted();
        }
        let partitions: usize = session.topics.values().map(BTreeMap::len).sum();
        if !(1..=MAX_PARTITIONS).contains(&partitions) || session.topics.keys().any(|(name, _)| name.len() > MAX_NAME) {
            self.sessions.remove(&(broker, id));
            return Ok(0);
        }
        Ok(id)
    }

    fn has_slot(&mut self, now: Instant) -> bool {
        if self.sessions.len() >= SLOTS {
            self.sessions.retain(|_, session| now - session.used < EVICTION);
        }
        self.sessions.len() < SLOTS
    }

    /// Drops the partitions of a response that tell the consumer nothing new (`CachedPartition.maybeUpdateResponseData`).
    pub(super) fn trim(&mut self, broker: BrokerId, response: &mut FetchResponse) {
        let Some(session) = self.sessions.get_mut(&(broker, response.session_id)) else { return };
        response.responses.retain_mut(|topic| {
            let key = (topic.topic.to_string(), topic.topic_id);
            topic.partitions.retain(|data| {
                let cached = session.topics.get_mut(&key).and_then(|it| it.get_mut(&data.partition_index));
                let bounds = (data.high_watermark, data.log_start_offset);
                cached.is_none_or(|cached| cached.sent.replace(bounds) != Some(bounds))
                    || data.error_code != 0
                    || data.preferred_read_replica.0 >= 0
                    || data.records.as_ref().is_some_and(|records| !records.is_empty())
            });
            !topic.partitions.is_empty()
        });
    }

    /// Drops the sessions of a broker that has exited.
    pub(super) fn forget(&mut self, broker: BrokerId) {
        self.sessions.retain(|(owner, _), _| *owner != broker);
    }
}

impl Session {
    fn update(&mut self, request: &FetchRequest, now: Instant) {
        self.next_epoch = self.next_epoch.checked_add(1).unwrap_or(1);
        self.used = now;
        for topic in &request.topics {
            let cached = self.topics.entry((topic.topic.to_string(), topic.topic_id)).or_default();
            topic.partitions.iter().for_each(|it| cached.entry(it.partition).or_default().wanted = it.clone());
        }
        for forgotten in &request.forgotten_topics_data {
            if let Some(cached) = self.topics.get_mut(&(forgotten.topic.to_string(), forgotten.topic_id)) {
                forgotten.partitions.iter().for_each(|index| _ = cached.remove(index));
            }
        }
        self.topics.retain(|_, cached| !cached.is_empty());
    }

    fn wanted(&self) -> Vec<FetchTopic> {
        let topic = |((name, id), cached): (&(String, Uuid), &BTreeMap<i32, Cached>)| {
            FetchTopic::default()
                .with_topic_id(*id)
                .with_topic(TopicName(StrBytes::from_string(name.clone())))
                .with_partitions(cached.values().map(|it| it.wanted.clone()).collect())
        };
        self.topics.iter().map(topic).collect()
    }
}
