//! Changes that depend on the current metadata, so that only the node that applies them can resolve them.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{BrokerId, Topic, TopicId, TopicPartition};
use crate::kafka::admin::{ElectionType, TopicDefinition};
use crate::kafka::dynamic_config::{Properties, PropertyChanges, Resource};
use crate::kafka::kraft::metadata_version::MetadataVersion;
use crate::kafka::protocol::ErrorCode;
use crate::options::OptionError;

crate::numbered! {
    /// A change of the cluster metadata.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum Change {
        /// `CreateTopics`.
        CreateTopic {
            /// The topic.
            definition: TopicDefinition,
            /// The topics whose names differ only in `.` and `_`. None of them may exist (`Topic.hasCollision`).
            colliding: Vec<Topic>,
        } = 0,
        /// `DeleteTopics` by topic id (KIP-516).
        DeleteTopic {
            /// The topic.
            topic: Topic,
            /// The incarnation to delete.
            id: TopicId,
        } = 1,
        /// `CreatePartitions`.
        CreatePartitions {
            /// The topic.
            topic: Topic,
            /// Its new number of partitions.
            count: u16,
            /// The replicas of each new partition. If empty, the cluster places them.
            assignment: Vec<Arc<[BrokerId]>>,
        } = 2,
        /// `AlterConfigs` or `IncrementalAlterConfigs`.
        EditConfigs(ConfigEdit) = 3,
        /// `ElectLeaders`.
        ElectLeaders {
            /// The type of election.
            election: ElectionType,
            /// Distinct partitions; `None` means all.
            partitions: Option<Vec<TopicPartition>>,
        } = 4,
        /// `AlterPartitionReassignments`.
        Reassign {
            /// Distinct partitions, each with its target replicas, or `None` to cancel its reassignment.
            moves: Vec<(TopicPartition, Option<Arc<[BrokerId]>>)>,
            /// Whether a move fails if it would change the replication factor (KIP-860, KRaft mode only).
            keeps_factor: bool,
        } = 5,
        /// `UpdateFeatures` for `metadata.version`.
        UpdateMetadataVersion {
            /// The new level.
            level: MetadataVersion,
            /// Whether it may be below the current one.
            may_downgrade: bool,
        } = 6,
    }

    /// An operation on one property (`AlterConfigOp`).
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum PropertyEdit {
        /// Sets the value.
        Set(String) = 0,
        /// Deletes the value.
        Delete = 1,
        /// Adds the items that a list lacks.
        Append {
            /// Comma-separated items.
            items: String,
            /// The list to start from if the resource has none.
            default: String,
        } = 2,
        /// Removes items from a list.
        Subtract {
            /// Comma-separated items.
            items: String,
            /// The list to start from if the resource has none.
            default: String,
        } = 3,
    }
}

/// Operations on the properties of a resource. Properties that are not simulated are stored like the others.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ConfigEdit {
    /// The owner of the properties.
    pub resource: Resource,
    /// The operation on each property.
    pub edits: BTreeMap<String, PropertyEdit>,
    /// Whether all other properties are deleted, as the legacy `AlterConfigs` does.
    pub deletes_others: bool,
}

impl Change {
    /// Returns the number of array elements that the request has on the wire.
    pub(super) fn entries(&self) -> usize {
        1 + match self {
            Self::CreateTopic { definition, .. } => definition.assignment.len() + definition.properties.len(),
            Self::CreatePartitions { assignment, .. } => assignment.len(),
            Self::EditConfigs(edit) => edit.edits.len(),
            Self::ElectLeaders { partitions, .. } => partitions.as_ref().map_or(0, Vec::len),
            Self::Reassign { moves, .. } => moves.len(),
            Self::DeleteTopic { .. } | Self::UpdateMetadataVersion { .. } => 0,
        }
    }
}

impl ConfigEdit {
    /// Returns the changes to the resource's `stored` properties.
    ///
    /// # Errors
    /// `InvalidConfig` if a simulated property would get an invalid value.
    pub fn resolve(&self, stored: &Properties) -> Result<PropertyChanges, ErrorCode> {
        let deleted = stored.keys().filter(|_| self.deletes_others);
        let mut changes: PropertyChanges = deleted.map(|name| (name.clone(), None)).collect();
        for (name, edit) in &self.edits {
            let value = edit.apply(stored.get(name));
            if let Some(Err(OptionError::Invalid { .. })) = value.as_ref().map(|it| self.resource.check(name, it)) {
                return Err(ErrorCode::InvalidConfig);
            }
            changes.insert(name.clone(), value);
        }
        Ok(changes)
    }
}

impl PropertyEdit {
    fn apply(&self, stored: Option<&String>) -> Option<String> {
        match self {
            Self::Set(value) => Some(value.clone()),
            Self::Delete => None,
            Self::Append { items, default } => {
                let mut list = split(stored.unwrap_or(default));
                for item in split(items) {
                    if !list.contains(&item) {
                        list.push(item);
                    }
                }
                Some(list.join(","))
            }
            Self::Subtract { items, default } => {
                let removed = split(items);
                let mut list = split(stored.unwrap_or(default));
                list.retain(|item| !removed.contains(item));
                Some(list.join(","))
            }
        }
    }
}

fn split(list: &str) -> Vec<&str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty()).collect()
}
