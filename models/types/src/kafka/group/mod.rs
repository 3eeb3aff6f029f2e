//! Messages of the consumer group protocol, and the assignment of groups to coordinators.

pub mod messages;

use crate::id::{Group, Topic, TopicPartition};

/// Returns the `__consumer_offsets` partition that stores a group (`GroupMetadataManager.partitionFor`).
pub fn offsets_partition(group: &Group, partitions: u32) -> TopicPartition {
    let hash = group.0.encode_utf16().fold(0i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(unit.into()));
    // `Utils.abs` maps `i32::MIN` to 0.
    let hash = hash.checked_abs().unwrap_or(0).unsigned_abs();
    TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: (hash % partitions.max(1)) as u16 }
}
