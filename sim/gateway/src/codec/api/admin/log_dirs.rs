//! DescribeLogDirs and AlterReplicaLogDirs (KIP-113).

use std::collections::BTreeMap;

use faultline_types::kafka::tools::{LogDir, ToolRequest, ToolResponse};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::alter_replica_log_dirs_response::{
    AlterReplicaLogDirPartitionResult, AlterReplicaLogDirTopicResult,
};
use kafka_protocol::messages::describe_log_dirs_response::{
    DescribeLogDirsPartition, DescribeLogDirsResult, DescribeLogDirsTopic,
};
use kafka_protocol::messages::{
    AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse, DescribeLogDirsRequest, DescribeLogDirsResponse,
};

use super::{failure, tool_response};
use crate::codec::api::text;
use crate::codec::{Call, Codec, Header};

pub(in crate::codec::api) fn describe(codec: &mut Codec, header: &Header, request: DescribeLogDirsRequest) -> Call {
    let wanted = request.topics.map(|all| codec.known(all.iter().map(|it| (&it.topic, &it.partitions))));
    header.call(vec![ToolRequest::DescribeLogDirs.into()], move |codec, mut responses| {
        let bytes = |bytes: u64| i64::try_from(bytes).unwrap_or(i64::MAX);
        let describe = |mut dir: LogDir| {
            let result = DescribeLogDirsResult::default().with_log_dir(text(dir.path));
            if !dir.is_online {
                return result.with_error_code(ResponseError::KafkaStorageError.code());
            }
            dir.replicas.retain(|(id, _)| wanted.as_ref().is_none_or(|wanted| wanted.binary_search(id).is_ok()));
            let replicas = dir.replicas.into_iter().map(|(id, size)| {
                let replica = DescribeLogDirsPartition::default().with_partition_index(id.partition.into());
                (id, replica.with_partition_size(bytes(size)))
            });
            let topic = |(name, all)| DescribeLogDirsTopic::default().with_name(name).with_partitions(all);
            result
                .with_topics(codec.by_topic(replicas).map(topic).collect())
                .with_total_bytes(bytes(dir.total_bytes))
                .with_usable_bytes(bytes(dir.usable_bytes))
        };
        let response = DescribeLogDirsResponse::default();
        match tool_response(responses.pop()) {
            ToolResponse::LogDirs(dirs) => response.with_results(dirs.into_iter().map(describe).collect()),
            other => response.with_error_code(failure(&other)),
        }
    })
}

/// Succeeds for replicas that already are in their directories, so that a reassignment plan may name directories.
pub(in crate::codec::api) fn alter(_: &mut Codec, header: &Header, request: AlterReplicaLogDirsRequest) -> Call {
    header.call(vec![ToolRequest::DescribeLogDirs.into()], move |codec, mut responses| {
        let response = AlterReplicaLogDirsResponse::default();
        let ToolResponse::LogDirs(dirs) = tool_response(responses.pop()) else { return response };
        let paths: BTreeMap<_, _> =
            dirs.iter().flat_map(|dir| dir.replicas.iter().map(|(id, _)| (*id, &dir.path))).collect();
        let mut error = |path: &str, name: &str, index| match (
            dirs.iter().find(|dir| dir.path == path),
            codec.find(&paths, name, index),
        ) {
            (None, _) => ResponseError::LogDirNotFound.code(),
            (Some(dir), _) if !dir.is_online => ResponseError::KafkaStorageError.code(),
            (_, None) => ResponseError::ReplicaNotAvailable.code(),
            (_, Some(current)) if *current == path => 0,
            _ => {
                codec.refuse("moving a replica between log directories");
                ResponseError::UnsupportedVersion.code()
            }
        };
        let topics = request.dirs.iter().flat_map(|dir| dir.topics.iter().map(|topic| (&dir.path, topic)));
        let results = topics.map(|(path, topic)| {
            let partitions = topic.partitions.iter().map(|&index| {
                AlterReplicaLogDirPartitionResult::default().with_partition_index(index).with_error_code(error(
                    path,
                    &topic.name,
                    index,
                ))
            });
            AlterReplicaLogDirTopicResult::default()
                .with_topic_name(topic.name.clone())
                .with_partitions(partitions.collect())
        });
        response.with_results(results.collect())
    })
}
