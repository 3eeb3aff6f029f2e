//! Requests and responses between group members and coordinators, and the records that a coordinator persists.

use std::sync::Arc;

use crate::id::{BrokerId, Group, MemberId, Topic, TopicPartition};
use crate::kafka::config::Strategy;
use crate::kafka::protocol::ErrorCode;
use crate::time::Span;

crate::numbered! {
    /// A group protocol request. The fields follow the API versions of Kafka 3.6.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum GroupRequest {
        /// Looks up the group's coordinator (`FindCoordinatorRequest`). Any broker can answer.
        FindCoordinator {
            /// The group.
            group: Group,
        } = 0,
        /// Joins the group, or rejoins it during a rebalance (`JoinGroupRequest`).
        Join(JoinGroup) = 1,
        /// Requests the member's assignment; the leader's request carries all assignments (`SyncGroupRequest`).
        Sync(SyncGroup) = 2,
        /// Keeps the member's session alive (`HeartbeatRequest`).
        Heartbeat(Membership) = 3,
        /// Leaves the group (`LeaveGroupRequest`).
        Leave {
            /// The group.
            group: Group,
            /// The leaving member.
            member: MemberId,
        } = 4,
        /// Commits offsets (`OffsetCommitRequest`).
        Commit(OffsetCommit) = 5,
        /// Fetches committed offsets (`OffsetFetchRequest`).
        Fetch {
            /// The group.
            group: Group,
            /// The partitions to look up.
            partitions: Arc<[TopicPartition]>,
        } = 6,
        /// OffsetFetch with `RequireStable`, as consumers send it. Since 4.0 the response waits for commits in
        /// progress.
        FetchStable {
            /// The group.
            group: Group,
            /// The partitions to look up.
            partitions: Arc<[TopicPartition]>,
        } = 7,
    }
}

crate::numbered! {
    /// A group protocol response.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum GroupResponse {
        /// Response to [`GroupRequest::FindCoordinator`].
        Coordinator(Result<BrokerId, ErrorCode>) = 0,
        /// Response to [`GroupRequest::Join`].
        Join(Result<Joined, JoinRefused>) = 1,
        /// Response to [`GroupRequest::Sync`]: the member's assignment.
        Sync(Result<Arc<[TopicPartition]>, ErrorCode>) = 2,
        /// Response to [`GroupRequest::Heartbeat`].
        Heartbeat(ErrorCode) = 3,
        /// Response to [`GroupRequest::Leave`].
        Leave(ErrorCode) = 4,
        /// Response to [`GroupRequest::Commit`]. The model uses one error code for all partitions.
        Commit(ErrorCode) = 5,
        /// Response to [`GroupRequest::Fetch`]: the committed offsets, `None` for partitions without one.
        Fetch(Result<CommittedOffsets, ErrorCode>) = 6,
    }
}

/// The sender of a request and the generation it belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Membership {
    /// The group.
    pub group: Group,
    /// The member.
    pub member: MemberId,
    /// The generation, which increases with each rebalance.
    pub generation: i32,
}

/// The body of [`GroupRequest::Join`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct JoinGroup {
    /// The group.
    pub group: Group,
    /// The member id; `None` until one has been assigned.
    pub member: Option<MemberId>,
    /// The time without a heartbeat after which the member is removed.
    pub session_timeout: Span,
    /// The time the member may take to rejoin during a rebalance.
    pub rebalance_timeout: Span,
    /// The supported assignment strategies, in order of preference.
    pub strategies: Arc<[Strategy]>,
    /// The subscribed topics and previously owned partitions.
    pub subscription: Subscription,
}

/// The member metadata that the group leader uses for assignment.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Subscription {
    /// The subscribed topics.
    pub topics: Arc<[Topic]>,
    /// The partitions it owned in its last known generation, for [`Strategy::Sticky`].
    pub owned: Arc<[TopicPartition]>,
}

/// A successful JoinGroup response.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Joined {
    /// The generation.
    pub generation: i32,
    /// The selected assignment strategy.
    pub strategy: Strategy,
    /// The member that computes the assignment.
    pub leader: MemberId,
    /// All members, for the leader; empty for the others.
    pub members: Arc<[(MemberId, Subscription)]>,
}

/// A failed JoinGroup response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct JoinRefused {
    /// The error.
    pub error: ErrorCode,
    /// With `MemberIdRequired`, the id to rejoin with (KIP-394).
    pub member: Option<MemberId>,
}

/// The body of [`GroupRequest::Sync`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SyncGroup {
    /// The sender.
    pub membership: Membership,
    /// The leader's assignment; empty for other members.
    pub assignment: Assignment,
}

/// The partitions assigned to each member.
pub type Assignment = Arc<[(MemberId, Arc<[TopicPartition]>)]>;

/// The body of [`GroupRequest::Commit`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OffsetCommit {
    /// The sender.
    pub membership: Membership,
    /// The offsets to commit.
    pub offsets: Arc<[(TopicPartition, Position)]>,
}

/// A committed offset, or one to be committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Position {
    /// The next offset to read.
    pub offset: u64,
    /// The leader epoch of the last record read, if there was one.
    pub leader_epoch: Option<i32>,
}

/// A group's committed offsets; `None` for partitions without one.
pub type CommittedOffsets = Arc<[(TopicPartition, Option<Position>)]>;

crate::numbered! {
    /// A record of `__consumer_offsets`.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum CoordinatorRecord {
        /// An offset commit.
        Offset {
            /// The group.
            group: Group,
            /// The partition.
            partition: TopicPartition,
            /// The committed offset.
            position: Position,
        } = 0,
        /// A group generation, with its members and their assignments.
        Generation(Arc<StoredGroup>) = 1,
        /// The deletion of a committed offset.
        OffsetTombstone {
            /// The group.
            group: Group,
            /// The partition.
            partition: TopicPartition,
        } = 2,
    }
}

/// The persisted metadata of a group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StoredGroup {
    /// The group.
    pub group: Group,
    /// Its generation.
    pub generation: i32,
    /// Its leader; `None` if it is empty.
    pub leader: Option<MemberId>,
    /// The assignment strategy.
    pub strategy: Option<Strategy>,
    /// The members.
    pub members: Vec<StoredMember>,
}

/// The persisted metadata of a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StoredMember {
    /// Its id.
    pub member: MemberId,
    /// Its session timeout.
    pub session_timeout: Span,
    /// Its rebalance timeout.
    pub rebalance_timeout: Span,
    /// Its subscription.
    pub subscription: Subscription,
    /// Partitions assigned to this member.
    pub assignment: Arc<[TopicPartition]>,
}

impl CoordinatorRecord {
    /// Returns the approximate size of the record in bytes.
    pub fn size(&self) -> u32 {
        match self {
            Self::Offset { group, .. } => 70 + group.0.len() as u32,
            Self::OffsetTombstone { group, .. } => 46 + group.0.len() as u32,
            Self::Generation(stored) => {
                let member = |member: &StoredMember| 120 + 8 * (member.assignment.len() + 2) as u32;
                60 + stored.group.0.len() as u32 + stored.members.iter().map(member).sum::<u32>()
            }
        }
    }
}

impl Subscription {
    fn size(&self) -> u32 {
        10 + 12 * self.topics.len() as u32 + 6 * self.owned.len() as u32
    }
}

impl GroupRequest {
    /// Returns the approximate size of the body on the wire, in bytes.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::FindCoordinator { group } => 4 + group.0.len() as u32,
            Self::Join(join) => 70 + join.strategies.len() as u32 * (10 + join.subscription.size()),
            Self::Sync(sync) => {
                70 + sync.assignment.iter().map(|(_, partitions)| 50 + 6 * partitions.len() as u32).sum::<u32>()
            }
            Self::Heartbeat(_) | Self::Leave { .. } => 60,
            Self::Commit(commit) => 70 + 20 * commit.offsets.len() as u32,
            Self::Fetch { partitions, .. } | Self::FetchStable { partitions, .. } => 30 + 6 * partitions.len() as u32,
        }
    }
}

impl GroupResponse {
    /// Returns the approximate size of the body on the wire, in bytes.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::Coordinator(_) => 30,
            Self::Join(Ok(joined)) => 90 + joined.members.iter().map(|(_, s)| 50 + s.size()).sum::<u32>(),
            Self::Join(Err(_)) => 60,
            Self::Sync(Ok(partitions)) => 30 + 6 * partitions.len() as u32,
            Self::Sync(Err(_)) | Self::Heartbeat(_) | Self::Leave(_) => 10,
            Self::Commit(_) => 30,
            Self::Fetch(Ok(positions)) => 20 + 24 * positions.len() as u32,
            Self::Fetch(Err(_)) => 12,
        }
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::CommittedOffsets as KeptPositions;
