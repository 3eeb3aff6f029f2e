//! The admin APIs that only real clients use. [`super::admin`] has those of an operator's steps.

mod change;
mod descriptions;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use self::change::{Change, ConfigEdit, PropertyEdit};
pub use self::descriptions::{
    ActiveProducer, GroupDescription, LogDir, QuorumDescription, QuorumProgress, ReplicaDetails,
};
use super::config::BrokerConfig;
use super::dynamic_config::{DynamicConfigs, Resource};
use super::protocol::{ErrorCode, Request, Response};
use super::transaction::messages::Marker;
use super::transaction::{TransactionalId, TxnRecord};
use crate::id::{BrokerId, Group, TopicPartition};
use crate::time::Instant;

crate::numbered! {
    /// A request of a real admin client. It gets a [`Response::Tool`], unless its variant names another response.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    #[non_exhaustive]
    pub enum ToolRequest {
        /// A change of the cluster metadata. It gets a [`Response::Admin`].
        Change {
            /// The change.
            change: Change,
            /// `validateOnly`. Elections and reassignments do not have this option.
            is_dry_run: bool,
        } = 0,
        /// `DescribeConfigs`, from the configuration that the broker has applied.
        DescribeConfigs(Resource) = 1,
        /// `DescribeLogDirs`, for all replicas of the broker.
        DescribeLogDirs = 2,
        /// `DescribeQuorum`, which a broker forwards to the quorum's leader (KIP-595, KIP-836).
        DescribeQuorum = 3,
        /// The parts of a KRaft broker's metadata image that Metadata lacks (KIP-966, KIP-1073).
        DescribeImage = 4,
        /// Describes one group of either protocol, or all groups of the broker.
        DescribeGroups(Option<Group>) = 5,
        /// `OffsetDelete` (KIP-496).
        DeleteOffsets {
            /// The group.
            group: Group,
            /// Whether its protocol type is `consumer`, without which its subscriptions are unknown.
            has_consumers: bool,
            /// The partitions whose offsets to delete.
            partitions: Vec<TopicPartition>,
        } = 6,
        /// `DescribeProducers` (KIP-664). Followers answer it too.
        DescribeProducers(Vec<TopicPartition>) = 7,
        /// `DescribeTransactions` for one id, or `ListTransactions` (KIP-664).
        DescribeTransactions(Option<TransactionalId>) = 8,
        /// `WriteTxnMarkers` that bypasses the coordinator, with at least one marker. It gets a
        /// [`Response::Transaction`].
        WriteMarkers(Vec<(Marker, TopicPartition)>) = 9,
    }

    /// The response to a [`ToolRequest`].
    #[derive(Clone, Debug, PartialEq, Eq)]
    #[non_exhaustive]
    pub enum ToolResponse {
        /// The request failed as a whole.
        Failed(ErrorCode) = 0,
        /// A broker's configuration.
        Configs {
            /// Its `server.properties`.
            file: Arc<BrokerConfig>,
            /// The dynamic configuration that it has applied.
            dynamic: Arc<DynamicConfigs>,
        } = 1,
        /// The broker's log directories.
        LogDirs(Vec<LogDir>) = 2,
        /// The quorum according to its leader.
        Quorum(QuorumDescription) = 3,
        /// See [`ToolRequest::DescribeImage`].
        Image {
            /// The brokers that are registered, but fenced.
            fenced: Vec<BrokerId>,
            /// The partitions that have any details.
            partitions: Vec<(TopicPartition, ReplicaDetails)>,
        } = 4,
        /// The groups. An unknown group has no entry.
        Groups(Vec<GroupDescription>) = 5,
        /// The result of an offset deletion for each partition.
        OffsetsDeleted(Vec<(TopicPartition, ErrorCode)>) = 6,
        /// The producers of each partition.
        Producers(Vec<(TopicPartition, Result<Vec<ActiveProducer>, ErrorCode>)>) = 7,
        /// The states of transactional ids.
        Transactions {
            /// The states. An unknown id has no entry.
            states: Vec<TxnRecord>,
            /// The coordinator's wall clock.
            wall: Instant,
        } = 8,
    }
}

impl ToolRequest {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub(super) fn wire_size(&self) -> u32 {
        let entries = match self {
            Self::Change { change, .. } => change.entries(),
            Self::DeleteOffsets { partitions, .. } | Self::DescribeProducers(partitions) => partitions.len(),
            Self::WriteMarkers(markers) => markers.len(),
            _ => 1,
        };
        12 + 32 * entries as u32
    }
}

impl ToolResponse {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub(super) fn wire_size(&self) -> u32 {
        /// About the number of a topic's properties.
        const PROPERTIES: usize = 32;
        let entries = match self {
            Self::Failed(_) => 0,
            Self::Configs { .. } => PROPERTIES,
            Self::LogDirs(dirs) => dirs.iter().map(|dir| 1 + dir.replicas.len()).sum(),
            Self::Quorum(quorum) => quorum.voters.len() + quorum.observers.len(),
            Self::Image { fenced, partitions } => fenced.len() + partitions.len(),
            Self::Groups(groups) => groups.len(),
            Self::OffsetsDeleted(results) => results.len(),
            Self::Producers(results) => results.iter().map(|(_, it)| 1 + it.as_ref().map_or(0, Vec::len)).sum(),
            Self::Transactions { states, .. } => states.len(),
        };
        8 + 40 * entries as u32
    }
}

impl From<ToolRequest> for Request {
    fn from(request: ToolRequest) -> Self {
        Self::Tool(Arc::new(request))
    }
}

impl From<ToolResponse> for Response {
    fn from(response: ToolResponse) -> Self {
        Self::Tool(Box::new(response))
    }
}
