//! The admin APIs that operators' tools use.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::assignment::Assignment;
use super::dynamic_config::{Properties, PropertyChanges, Resource};
use super::kraft::metadata_version::MetadataVersion;
use super::protocol::{ErrorCode, PartitionLeadership};
use crate::id::{BrokerId, Topic, TopicId, TopicPartition};

/// A topic to create (`NewTopic`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TopicDefinition {
    /// The topic.
    pub topic: Topic,
    /// The id that the topic gets. Kafka's controller generates a UUID instead.
    pub id: TopicId,
    /// Number of partitions.
    pub partitions: u16,
    /// Replicas of each partition.
    pub replication_factor: u16,
    /// Replicas per partition, preferred leader first. If empty, the cluster places them.
    pub assignment: Vec<Arc<[BrokerId]>>,
    /// Topic properties.
    pub properties: Properties,
}

/// The type of a manual leader election (KIP-460).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ElectionType {
    /// Elects the first replica, if it is live and in the ISR.
    Preferred,
    /// Elects a leader for a leaderless partition: if no ISR member is live, the first live replica.
    Unclean,
}

crate::numbered! {
    /// A request of an admin client.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum AdminRequest {
        /// Metadata with replicas and ISRs, answered from the broker's cache (`kafka-topics --describe`).
        Describe = 0,
        /// `CreateTopics`, with assignments and properties.
        CreateTopics(Vec<TopicDefinition>) = 1,
        /// `DeleteTopics`.
        DeleteTopic(Topic) = 2,
        /// `CreatePartitions`.
        CreatePartitions {
            /// The topic.
            topic: Topic,
            /// Its new number of partitions.
            count: u16,
        } = 3,
        /// `IncrementalAlterConfigs`. Success means that the change is stored, not that brokers have applied it.
        AlterConfigs {
            /// The owner of the properties.
            resource: Resource,
            /// The changes.
            changes: PropertyChanges,
        } = 4,
        /// `ElectLeaders`.
        ElectLeaders {
            /// The type of election.
            election: ElectionType,
            /// The partitions.
            partitions: Vec<TopicPartition>,
        } = 5,
        /// `AlterPartitionReassignments`: each partition's target replicas, or `None` to cancel its reassignment.
        Reassign(Vec<(TopicPartition, Option<Arc<[BrokerId]>>)>) = 6,
        /// `ListPartitionReassignments`.
        ListReassignments = 7,
        /// `UnregisterBroker`, in KRaft mode.
        UnregisterBroker(BrokerId) = 8,
        /// `UpdateFeatures` for `metadata.version`, in KRaft mode.
        UpdateMetadataVersion(MetadataVersion) = 9,
    }
}

impl AdminRequest {
    /// Returns whether the request changes nothing.
    pub fn is_read_only(&self) -> bool {
        matches!(self, Self::Describe | Self::ListReassignments)
    }

    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        let entries = match self {
            Self::CreateTopics(topics) => topics.iter().map(|it| 1 + it.assignment.len() + it.properties.len()).sum(),
            Self::AlterConfigs { changes, .. } => changes.len(),
            Self::ElectLeaders { partitions, .. } => partitions.len(),
            Self::Reassign(moves) => moves.len(),
            _ => 1,
        };
        12 + 32 * entries as u32
    }
}

crate::numbered! {
    /// The response to an [`AdminRequest`].
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum AdminResponse {
        /// The request succeeded.
        Done = 0,
        /// The request failed as a whole.
        Failed(ErrorCode) = 1,
        /// The result for each topic.
        Topics(Vec<(Topic, ErrorCode)>) = 2,
        /// The result for each partition.
        Partitions(Vec<(TopicPartition, ErrorCode)>) = 3,
        /// The reassignments in progress.
        Reassignments(Vec<(TopicPartition, Assignment)>) = 4,
        /// One broker's view of the cluster.
        Description {
            /// The live brokers.
            brokers: Vec<BrokerId>,
            /// All partitions.
            partitions: Vec<PartitionLeadership>,
        } = 5,
    }
}

impl AdminResponse {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        let entries = match self {
            Self::Done | Self::Failed(_) => 0,
            Self::Topics(topics) => topics.len(),
            Self::Partitions(partitions) => partitions.len(),
            Self::Reassignments(moves) => moves.len(),
            Self::Description { brokers, partitions } => brokers.len() + partitions.len(),
        };
        8 + 48 * entries as u32
    }
}

impl From<Result<(), ErrorCode>> for AdminResponse {
    fn from(result: Result<(), ErrorCode>) -> Self {
        result.map_or_else(Self::Failed, |()| Self::Done)
    }
}
