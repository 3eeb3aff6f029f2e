//! DescribeTopicPartitions (KIP-966): metadata in pages, with the eligible leader replicas.

use std::collections::BTreeMap;

use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::{PartitionMetadata, Request, Response};
use faultline_types::kafka::tools::{ReplicaDetails, ToolRequest, ToolResponse};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_topic_partitions_response::{
    Cursor, DescribeTopicPartitionsResponsePartition as Partition, DescribeTopicPartitionsResponseTopic as Topic,
};
use kafka_protocol::messages::{DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse};

use super::{broker_ids, tool_response};
use crate::codec::api::text;
use crate::codec::{Call, Codec, Header, names};

/// The default of `max.request.partition.size.limit`.
const MAX_PAGE: i32 = 2_000;

pub(in crate::codec::api) fn describe(
    codec: &mut Codec,
    header: &Header,
    request: DescribeTopicPartitionsRequest,
) -> Call {
    let mut topics: BTreeMap<String, Vec<PartitionMetadata>> =
        request.topics.iter().map(|it| (it.name.to_string(), Vec::new())).collect();
    let wanted = (!topics.is_empty()).then(|| topics.keys().filter_map(|name| codec.topics.get(name)).collect());
    let metadata = Request::Metadata { topics: wanted, allow_auto_topic_creation: false };
    header.call(vec![metadata, ToolRequest::DescribeImage.into()], move |codec, mut responses| {
        let mut response = DescribeTopicPartitionsResponse::default();
        let ToolResponse::Image { partitions: details, .. } = tool_response(responses.pop()) else { return response };
        let Some(Response::Metadata(found)) = responses.pop() else { return response };
        let mut details: BTreeMap<_, _> = details.into_iter().collect();
        for known in found.partitions.iter().filter(|it| codec.topics.is_visible(it.partition.topic)) {
            topics.entry(codec.topics.name(known.partition.topic)).or_default().push(known.clone());
        }
        let (first_topic, first_index) =
            request.cursor.map(|it| (it.topic_name.to_string(), it.partition_index)).unwrap_or_default();
        let mut room = request.response_partition_limit.clamp(1, MAX_PAGE) as usize;
        for (name, partitions) in topics.split_off(&first_topic) {
            let skipped = if name == first_topic { partitions.len().min(first_index.max(0) as usize) } else { 0 };
            let (page, rest) = partitions[skipped..].split_at(room.min(partitions.len() - skipped));
            if room > 0 || rest.is_empty() {
                let described = page
                    .iter()
                    .map(|it| partition(it, &details.remove(&it.partition).unwrap_or_default(), &found.brokers));
                response.topics.push(topic(&name, partitions.first()).with_partitions(described.collect()));
            }
            if let Some(next) = rest.first() {
                let cursor = Cursor::default().with_topic_name(text(name).into());
                return response.with_next_cursor(Some(cursor.with_partition_index(next.partition.partition.into())));
            }
            room -= page.len();
        }
        response
    })
}

fn topic(name: &str, first: Option<&PartitionMetadata>) -> Topic {
    let topic = Topic::default().with_name(Some(text(name).into()));
    match first {
        Some(it) => topic
            .with_topic_id(names::uuid(it.partition.topic, it.topic_id))
            .with_is_internal(it.partition.topic.is_internal()),
        None if names::is_valid(name) => topic.with_error_code(ResponseError::UnknownTopicOrPartition.code()),
        None => topic.with_error_code(ResponseError::InvalidTopicException.code()),
    }
}

fn partition(known: &PartitionMetadata, details: &ReplicaDetails, live: &[BrokerId]) -> Partition {
    let offline = known.replicas.0.iter().filter(|id| !live.contains(id) || details.in_failed_dirs.contains(id));
    Partition::default()
        .with_partition_index(known.partition.partition.into())
        .with_leader_id(known.leader.map_or(-1, |id| id.0).into())
        .with_leader_epoch(known.leader_epoch)
        .with_replica_nodes(broker_ids(&known.replicas.0))
        .with_isr_nodes(broker_ids(&known.isr.0))
        .with_eligible_leader_replicas(Some(broker_ids(&details.eligible)))
        .with_last_known_elr(Some(broker_ids(details.last_known_leader.as_slice())))
        .with_offline_replicas(offline.map(|id| id.0.into()).collect())
}
