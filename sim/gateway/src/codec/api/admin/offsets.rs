//! OffsetDelete (KIP-496).

use faultline_types::kafka::tools::{ToolRequest, ToolResponse};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::offset_delete_response::{OffsetDeleteResponsePartition, OffsetDeleteResponseTopic};
use kafka_protocol::messages::{OffsetDeleteRequest, OffsetDeleteResponse};

use super::{failure, tool_response};
use crate::codec::api::groups::group;
use crate::codec::{Call, Codec, Header};

pub(in crate::codec::api) fn delete(codec: &mut Codec, header: &Header, request: OffsetDeleteRequest) -> Call {
    let failed = |error| OffsetDeleteResponse::default().with_error_code(error);
    if request.group_id.is_empty() {
        return header.call(Vec::new(), move |_, _| failed(ResponseError::InvalidGroupId.code()));
    }
    let topics = request.topics.into_iter();
    let topics: Vec<(_, Vec<i32>)> =
        topics.map(|it| (it.name, it.partitions.iter().map(|it| it.partition_index).collect())).collect();
    let partitions = codec.known(topics.iter().map(|(name, indexes)| (name, indexes)));
    let group = group(&request.group_id);
    // A group has no type until its first rebalance is complete.
    let has_consumers = matches!(codec.groups.protocol_type(&group).as_str(), "consumer" | "");
    header.call(
        vec![ToolRequest::DeleteOffsets { group, has_consumers, partitions }.into()],
        move |codec, mut responses| {
            let results = match tool_response(responses.pop()) {
                ToolResponse::OffsetsDeleted(results) => results.into_iter().collect(),
                other => return failed(failure(&other)),
            };
            let topics = topics.into_iter().map(|(name, indexes)| {
                let partitions = indexes.into_iter().map(|index| {
                    OffsetDeleteResponsePartition::default()
                        .with_partition_index(index)
                        .with_error_code(codec.error_of(&results, &name, index))
                });
                OffsetDeleteResponseTopic::default().with_partitions(partitions.collect()).with_name(name)
            });
            OffsetDeleteResponse::default().with_topics(topics.collect())
        },
    )
}
