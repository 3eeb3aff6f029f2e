//! `FetchSessionHandler` and the requests to one broker: an incremental fetch session (KIP-227), offset lookups and
//! offset validations.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::fingerprint::IfSet;
use faultline_types::sorted_set::SortedSet;
use faultline_types::time::Span;

use super::position::{PartitionState, Phase};
use crate::kafka::client::metadata::Metadata;
use crate::kafka::config::ConsumerConfig;
use crate::kafka::protocol::{
    EpochQuery, ErrorCode, FetchPartition, FetchRequest, FetchResponse, FetchSession, OffsetQuery, Request,
};

/// Partitions queued for one kind of request, and those in the request in flight.
#[derive(Clone, Debug, Default, Hash)]
struct Queries {
    pending: ChunkedSet<u32>,
    asked: ChunkedSet<u32>,
    correlation: Option<u32>,
}

impl Queries {
    fn has_request(&self) -> bool {
        self.correlation.is_none() && !self.pending.is_empty()
    }

    fn withdraw(&mut self, index: u32) {
        self.pending.remove(&index);
        self.asked.remove(&index);
    }

    fn answered(&mut self, correlation: u32) -> ChunkedSet<u32> {
        if self.correlation != Some(correlation) {
            return ChunkedSet::new();
        }
        self.correlation = None;
        std::mem::take(&mut self.asked)
    }
}

/// Kind of the request built last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum RequestKind {
    Nothing,
    LookUp,
    Validation,
    Fetch,
}

/// Partitions whose requests were in flight on a lost connection.
#[derive(Debug)]
pub(super) struct Lost {
    /// Partitions with a lookup or validation in flight.
    pub(super) asked: Vec<u32>,
    /// Partitions of the fetch, whether or not it had been sent.
    pub(super) fetched: Vec<u32>,
}

/// The consumer's pending work for one broker.
#[derive(Clone, Debug, Hash)]
pub(super) struct Broker {
    look_up: Queries,
    validate: Queries,
    session: FetchSession,
    /// Partitions to be fetched from this broker.
    members: SortedSet<u32>,
    /// Partitions in `members` that are not in the session yet, or whose position has changed.
    changed: SortedSet<u32>,
    /// Partitions that are in the session but no longer in `members`.
    leaving: SortedSet<u32>,
    /// Partitions that are in the session.
    known: SortedSet<u32>,
    fetch: Option<u32>,
    last_built: RequestKind,
}

impl Default for Broker {
    fn default() -> Self {
        Self {
            look_up: Queries::default(),
            validate: Queries::default(),
            session: FetchSession::default(),
            members: SortedSet::default(),
            changed: SortedSet::default(),
            leaving: SortedSet::default(),
            known: SortedSet::default(),
            fetch: None,
            last_built: RequestKind::Nothing,
        }
    }
}

impl Broker {
    /// Adds a partition to the list for its phase.
    pub(super) fn admit(&mut self, index: u32, phase: Phase) {
        match phase {
            Phase::Reset { .. } => {
                self.look_up.pending.insert(index);
            }
            Phase::Validate => {
                self.validate.pending.insert(index);
            }
            Phase::Fetch => {
                self.members.insert(index);
                self.changed.insert(index);
                self.leaving.remove(&index);
            }
            Phase::Committed | Phase::Halted | Phase::Unassigned => {}
        }
    }

    /// Removes a partition from all lists.
    pub(super) fn withdraw(&mut self, index: u32) {
        self.look_up.withdraw(index);
        self.validate.withdraw(index);
        self.changed.remove(&index);
        if self.members.remove(&index) && self.known.contains(&index) {
            self.leaving.insert(index);
        }
    }

    /// Marks a partition's position as changed.
    pub(super) fn moved(&mut self, index: u32) {
        self.changed.insert(index);
    }

    /// Returns whether a response for the partition applies to its current position.
    pub(super) fn is_current(&self, index: u32) -> bool {
        self.members.contains(&index) && !self.changed.contains(&index)
    }

    /// Returns whether there is a request to send. At most one request of each kind is in flight.
    pub(super) fn has_request(&self) -> bool {
        self.look_up.has_request() || self.validate.has_request() || (self.fetch.is_none() && !self.members.is_empty())
    }

    /// Builds the next request. The caller must then call [`Broker::sent`].
    ///
    /// # Panics
    ///
    /// If [`Broker::has_request`] is false.
    pub(super) fn next_request(
        &mut self,
        config: &ConsumerConfig,
        metadata: &Metadata,
        partitions: &[PartitionState],
    ) -> Request {
        let epoch_of = |index: u32| Some(metadata.leadership(index).epoch);
        if self.look_up.has_request() {
            self.last_built = RequestKind::LookUp;
            self.look_up.asked = std::mem::take(&mut self.look_up.pending);
            let query = |index: u32| {
                let Phase::Reset { at, .. } = partitions[index as usize].phase else {
                    unreachable!("only partitions without a position are looked up")
                };
                let current_leader_epoch = epoch_of(index);
                OffsetQuery { partition: metadata.partition(index), current_leader_epoch, at, replica: None }
            };
            return Request::ListOffsets(self.look_up.asked.iter().map(|index| query(*index)).collect());
        }
        if self.validate.has_request() {
            self.last_built = RequestKind::Validation;
            self.validate.asked = std::mem::take(&mut self.validate.pending);
            let query = |index: u32| EpochQuery {
                partition: metadata.partition(index),
                current_leader_epoch: epoch_of(index),
                leader_epoch: partitions[index as usize].offset_epoch.unwrap_or(-1),
            };
            return Request::OffsetsForLeaderEpoch(self.validate.asked.iter().map(|index| query(*index)).collect());
        }
        assert!(self.fetch.is_none(), "one fetch at a time");
        self.last_built = RequestKind::Fetch;
        let fetch = |index: &u32| FetchPartition {
            partition: metadata.partition(*index),
            topic_id: metadata.leadership(*index).topic_id,
            current_leader_epoch: epoch_of(*index),
            fetch_offset: partitions[*index as usize].offset.unwrap_or(0),
            last_fetched_epoch: None,
            log_start_offset: 0,
            max_bytes: config.max_partition_fetch_bytes,
        };
        let (fetched, forgotten) = if self.session.epoch == 0 {
            self.known.clone_from(&self.members);
            (self.members.iter().map(fetch).collect(), Vec::new())
        } else {
            for index in self.changed.iter() {
                self.known.insert(*index);
            }
            for index in self.leaving.iter() {
                self.known.remove(index);
            }
            let forgotten = self.leaving.iter().map(|index| metadata.partition(*index)).collect();
            (self.changed.iter().map(fetch).collect(), forgotten)
        };
        self.changed.clear();
        self.leaving.clear();
        Request::Fetch(Box::new(FetchRequest {
            replica_epoch: None,
            replica: None,
            max_wait: Span::from_ms(config.fetch_max_wait_ms.into()),
            min_bytes: config.fetch_min_bytes,
            max_bytes: config.fetch_max_bytes,
            session: self.session,
            rack: config.client_rack.clone(),
            partitions: fetched,
            forgotten,
            isolation: IfSet(config.isolation_level),
        }))
    }

    /// Records the correlation id of the request built last.
    pub(super) fn sent(&mut self, correlation: u32) {
        match std::mem::replace(&mut self.last_built, RequestKind::Nothing) {
            RequestKind::LookUp => self.look_up.correlation = Some(correlation),
            RequestKind::Validation => self.validate.correlation = Some(correlation),
            RequestKind::Fetch => self.fetch = Some(correlation),
            RequestKind::Nothing => {}
        }
    }

    /// Returns the partitions of this lookup request that still need the result.
    pub(super) fn on_looked_up(&mut self, correlation: u32) -> ChunkedSet<u32> {
        self.look_up.answered(correlation)
    }

    /// Returns the partitions of this validation request that still need the result.
    pub(super) fn on_validated(&mut self, correlation: u32) -> ChunkedSet<u32> {
        self.validate.answered(correlation)
    }

    /// Handles a fetch response. Returns `None` if it is unexpected, otherwise whether it has no top-level error.
    pub(super) fn on_fetched(&mut self, correlation: u32, response: &FetchResponse) -> Option<bool> {
        if self.fetch != Some(correlation) {
            return None;
        }
        self.fetch = None;
        match response.error {
            ErrorCode::None if self.session.epoch == 0 => {
                // A broker with a full session cache returns id 0, and every fetch is then a full fetch.
                let epoch = u32::from(response.session != 0);
                self.session = FetchSession { id: response.session, epoch };
            }
            ErrorCode::None => self.session.epoch += 1,
            ErrorCode::FetchSessionIdNotFound => self.session = FetchSession::default(),
            // `nextCloseExisting`: open a new session in place of the old one.
            _ => self.session.epoch = 0,
        }
        Some(response.error == ErrorCode::None)
    }

    /// Resets the session after a lost connection, and returns the partitions whose requests were in flight.
    pub(super) fn on_lost(&mut self) -> Lost {
        // A fetch that waits for the connection fails with it too (`ConsumerNetworkClient.checkDisconnects`).
        let fetched = self.members.iter().copied().collect();
        self.fetch = None;
        self.session.epoch = 0;
        self.look_up.correlation = None;
        self.validate.correlation = None;
        let mut asked: Vec<u32> = std::mem::take(&mut self.look_up.asked).into_iter().collect();
        asked.extend(std::mem::take(&mut self.validate.asked));
        Lost { asked, fetched }
    }
}
