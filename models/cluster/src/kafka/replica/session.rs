//! The leader's side of incremental fetch sessions (KIP-227), and their delayed fetches (`DelayedFetch`).
//!
//! A session tracks which partitions may have changed (are *dirty*), so the cost of a fetch depends on the changes and
//! not on the number of partitions. All other partitions are *quiet*: the fetcher is at their end, knows their high
//! watermark and, if it is a follower, is in the ISR. For a quiet partition, each fetch of the session counts as a
//! fetch at the log end. The time of that fetch is stored only once, in [`Session::last_fetch`]. Before a quiet
//! partition changes, its [`super::remote::RemoteReplica`] copies that time as the follower's last fetch time.

use faultline_types::by_conn::ByConn;
use faultline_types::id::{BrokerId, ConnId, TopicPartition};
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::sorted_set::SortedSet;
use faultline_types::time::Instant;

use super::ReplicaTimer;
use super::partition::Wake;
use super::partition_map::PartitionMap;
use super::purgatory::Deadlines;
use super::remote::Clocks;
use crate::kafka::config::Text;
use crate::kafka::protocol::{ErrorCode, FetchPartition, FetchRequest, FetchedPartition, Origin};
use crate::messages::Ctx;

/// One partition of a session.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct SessionPartition {
    /// The fetcher's last requested position.
    pub(super) fetch: FetchPartition,
    /// High watermark and log start offset last sent to the fetcher, if any.
    pub(super) last_sent: Option<(u64, u64)>,
    /// Whether the session has learned the name for the topic id (`CachedPartition.maybeResolveUnknownName`).
    pub(super) is_resolved: bool,
    /// The error with which `KafkaApis` kept the partition out of the current fetch.
    pub(super) refusal: Option<ErrorCode>,
    /// Base offset of the segment in which the position was when the fetch arrived. At the log end, that is the active
    /// segment, even if the next batch begins another.
    pub(super) segment: Option<u64>,
    /// Position in the order in which the partitions share a response's size limit.
    turn: u64,
}

impl SessionPartition {
    fn new(fetch: FetchPartition, turn: u64) -> Self {
        Self { fetch, last_sent: None, is_resolved: false, refusal: None, segment: None, turn }
    }
}

/// A delayed fetch.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct WaitingFetch {
    /// Destination of the response.
    pub(super) origin: Origin,
    /// End of the maximum wait.
    pub(super) deadline: Instant,
    /// Minimum response size to wait for.
    pub(super) min_bytes: u64,
    /// Whether a change has not woken it yet; see [`Wake::Later`].
    pub(super) has_missed_change: bool,
    /// Whether it stands for many fetches that Kafka would answer at once, without any content.
    pub(super) is_paced: bool,
}

/// An incremental fetch session.
#[derive(Clone, Debug, Hash)]
pub(super) struct Session {
    conn: ConnId,
    /// The follower, or `None` for a consumer.
    pub(super) replica: Option<BrokerId>,
    /// The follower's broker epoch, in KRaft mode. A session does not outlive the process that opened it.
    pub(super) replica_epoch: Option<i64>,
    next_epoch: u32,
    /// All partitions in the session.
    pub(super) partitions: PartitionMap<SessionPartition>,
    /// Partitions that may have changed.
    dirty: SortedSet<TopicPartition>,
    /// The turn after those of all partitions.
    next_turn: u64,
    /// Whether the current fetch is incremental. Kafka closes an empty session, so the fetch after that is a full one.
    is_incremental: bool,
    /// Arrival time of the last fetch.
    pub(super) last_fetch: Clocks,
    /// Maximum response size in bytes.
    pub(super) max_bytes: u64,
    /// The consumer's rack.
    pub(super) rack: Option<Text>,
    /// The consumer's `isolation.level`.
    pub(super) isolation: IsolationLevel,
    /// The delayed fetch, if any.
    pub(super) waiting: Option<WaitingFetch>,
    /// Whether the last response was empty, and due at once because of its offsets.
    pub(super) is_spinning: bool,
    woken: bool,
}

impl Session {
    /// Returns the dirty partition with the lowest id.
    pub(super) fn first_dirty(&self) -> Option<TopicPartition> {
        self.dirty.first()
    }

    /// Returns the dirty partition after `served`. `near` is a search hint that the caller initialises to 0.
    pub(super) fn next_dirty(&self, served: TopicPartition, near: &mut usize) -> Option<TopicPartition> {
        self.dirty.after_near(served, near)
    }

    /// Returns the dirty partitions in Kafka's order, which begins with the one that has waited longest for records.
    pub(super) fn dirty_in_turn(&self) -> Vec<SessionPartition> {
        let mut dirty = Vec::from_iter(self.dirty.iter().filter_map(|id| self.partitions.get(*id).copied()));
        dirty.sort_unstable_by_key(|known| known.turn);
        dirty
    }

    /// Notes a response. Partitions that got records from an incremental fetch move to the end of the order
    /// (`IncrementalFetchContext.PartitionIterator`).
    pub(super) fn on_response(&mut self, response: &[FetchedPartition]) {
        let mut served = Vec::new();
        for fetched in response {
            let Some(known) = self.partitions.get_mut(fetched.partition) else { continue };
            // A fetcher ignores the offsets that come with a diverging epoch (KAFKA-14704). They count as sent all the
            // same, so it learns them only once the partition changes.
            let taken = fetched.error == ErrorCode::None;
            known.last_sent = taken.then_some((fetched.high_watermark, fetched.log_start_offset));

            if !self.is_incremental || fetched.records.is_empty() {
                continue;
            }
            if response.len() == 1 {
                // Most responses have one partition, and need no list.
                known.turn = self.next_turn;
                self.next_turn += 1;
            } else {
                served.push((known.turn, fetched.partition));
            }
        }

        served.sort_unstable();
        for (_, id) in served {
            self.partitions.get_mut(id).expect("it was just found").turn = self.next_turn;
            self.next_turn += 1;
        }
    }

    /// Marks all partitions as dirty.
    pub(super) fn mark_all_dirty(&mut self) {
        self.dirty = self.partitions.keys().collect();
    }

    /// Marks a partition as quiet.
    pub(super) fn mark_quiet(&mut self, partition: TopicPartition) {
        self.dirty.remove(&partition);
    }
}

/// `FetchSessionCache`, without a size limit or eviction: a session lives as long as its connection.
#[derive(Clone, Debug, Hash)]
pub(super) struct FetchSessions {
    /// Sessions by id; id 0 is unused. A vector, because nearly every broker event looks up one or two sessions.
    sessions: Vec<Option<Box<Session>>>,
    by_conn: ByConn<u32>,
    deadlines: Deadlines,
    woken: Vec<u32>,
}

impl FetchSessions {
    /// Creates an empty cache.
    pub(super) fn new() -> Self {
        Self {
            sessions: vec![None],
            by_conn: ByConn::default(),
            deadlines: Deadlines::new(ReplicaTimer::FetchExpiry),
            woken: Vec::new(),
        }
    }

    /// Returns the session of a connection.
    pub(super) fn of_conn(&self, conn: ConnId) -> Option<u32> {
        self.by_conn.get(conn).copied()
    }

    /// Returns a session.
    pub(super) fn get(&self, id: u32) -> Option<&Session> {
        self.sessions.get(id as usize)?.as_deref()
    }

    /// Returns a session mutably.
    pub(super) fn get_mut(&mut self, id: u32) -> Option<&mut Session> {
        self.sessions.get_mut(id as usize)?.as_deref_mut()
    }

    /// Opens the session of a full fetch.
    pub(super) fn open(&mut self, conn: ConnId, request: &FetchRequest) -> u32 {
        let partitions =
            (0..).zip(&request.partitions).map(|(turn, fetch)| (fetch.partition, SessionPartition::new(*fetch, turn)));
        let session = Session {
            conn,
            replica: request.replica,
            replica_epoch: request.replica_epoch,
            next_epoch: 1,
            partitions: partitions.collect(),
            dirty: request.partitions.iter().map(|fetch| fetch.partition).collect(),
            next_turn: request.partitions.len() as u64,
            is_incremental: false,
            last_fetch: Clocks::ZERO,
            max_bytes: request.max_bytes.into(),
            rack: request.rack.clone(),
            isolation: request.isolation.0,
            waiting: None,
            is_spinning: false,
            woken: false,
        };
        let id = self.sessions.len() as u32;
        self.sessions.push(Some(Box::new(session)));
        self.by_conn.insert(conn, id);
        id
    }

    /// Applies the positions of an incremental fetch. The caller handles forgotten partitions.
    ///
    /// # Errors
    ///
    /// The session is unknown, or the epoch is not the next one.
    pub(super) fn resume(&mut self, request: &FetchRequest) -> Result<u32, ErrorCode> {
        let id = request.session.id;
        let session = self.get_mut(id).ok_or(ErrorCode::FetchSessionIdNotFound)?;
        if session.next_epoch != request.session.epoch {
            return Err(ErrorCode::InvalidFetchSessionEpoch);
        }
        session.next_epoch = session.next_epoch.checked_add(1).unwrap_or(1);
        session.is_incremental = !session.partitions.is_empty();
        session.max_bytes = request.max_bytes.into();
        for fetch in &request.partitions {
            match session.partitions.get_mut(fetch.partition) {
                Some(known) if known.fetch.topic_id == fetch.topic_id => known.fetch = *fetch,
                _ => {
                    session.partitions.insert(fetch.partition, SessionPartition::new(*fetch, session.next_turn));
                    session.next_turn += 1;
                }
            }
            session.dirty.insert(fetch.partition);
        }
        Ok(id)
    }

    /// Removes and returns a session.
    pub(super) fn close(&mut self, id: u32) -> Option<Session> {
        let session = *self.sessions.get_mut(id as usize)?.take()?;
        self.by_conn.remove(session.conn);
        if let Some(waiting) = session.waiting {
            self.deadlines.remove(waiting.deadline, id.into());
        }
        Some(session)
    }

    /// Marks a partition as dirty in a session and wakes its delayed fetch, if `wake` includes that.
    pub(super) fn note(&mut self, id: u32, partition: TopicPartition, wake: Wake) {
        let Some(session) = self.sessions.get_mut(id as usize).and_then(Option::as_mut) else { return };
        session.dirty.insert(partition);
        let Some(waiting) = &mut session.waiting else { return };
        waiting.has_missed_change |= wake == Wake::Later;
        let wakes = match wake {
            Wake::Nobody | Wake::Later => false,
            Wake::Consumers => session.replica.is_none() || waiting.has_missed_change,
            Wake::Followers => session.replica.is_some() || waiting.has_missed_change,
            Wake::Everyone => true,
        };
        if wakes && !session.woken {
            session.woken = true;
            self.woken.push(id);
        }
    }

    /// Returns the next session whose delayed fetch was woken.
    pub(super) fn pop_woken(&mut self) -> Option<u32> {
        let id = self.woken.pop()?;
        if let Some(session) = self.get_mut(id) {
            session.woken = false;
        }
        Some(id)
    }

    /// Delays a fetch.
    pub(super) fn wait(&mut self, ctx: &mut Ctx<'_>, id: u32, waiting: WaitingFetch) {
        if let Some(session) = self.sessions.get_mut(id as usize).and_then(Option::as_mut) {
            if let Some(given_up) = session.waiting.replace(waiting) {
                self.deadlines.remove(given_up.deadline, id.into());
            }
            self.deadlines.insert(ctx, waiting.deadline, id.into());
        }
    }

    /// Removes and returns a session's delayed fetch.
    pub(super) fn take_waiting(&mut self, id: u32) -> Option<WaitingFetch> {
        let waiting = self.get_mut(id)?.waiting.take()?;
        self.deadlines.remove(waiting.deadline, id.into());
        Some(waiting)
    }

    /// Handles the timer: returns the sessions whose delayed fetch has timed out.
    pub(super) fn expired(&mut self, ctx: &mut Ctx<'_>) -> impl Iterator<Item = u32> + use<> {
        self.deadlines.expired(ctx).into_iter().map(|id| id as u32)
    }
}
