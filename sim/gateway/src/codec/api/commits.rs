//! OffsetCommit and OffsetFetch.

use std::collections::BTreeMap;

use faultline_types::id::TopicPartition;
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse, OffsetCommit, Position};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::offset_commit_request::OffsetCommitRequestPartition;
use kafka_protocol::messages::offset_commit_response::{OffsetCommitResponsePartition, OffsetCommitResponseTopic};
use kafka_protocol::messages::offset_fetch_response::{OffsetFetchResponsePartition, OffsetFetchResponseTopic};
use kafka_protocol::messages::{OffsetCommitRequest, OffsetCommitResponse, OffsetFetchRequest, OffsetFetchResponse};

use super::groups::{group, membership};
use super::{UNEXPECTED, epoch, group_request, group_response, text};
use crate::codec::{Call, Codec, Header};

/// The default of `offset.metadata.max.bytes`.
const MAX_METADATA: usize = 4_096;

pub(super) fn commit(codec: &mut Codec, header: &Header, request: OffsetCommitRequest) -> Call {
    let (mut offsets, mut topics) = (BTreeMap::new(), Vec::new());
    for topic in request.topics {
        let mut admit = |wanted: &OffsetCommitRequestPartition| {
            let partition = codec.topics.partition(&topic.name, wanted.partition_index)?;
            let metadata = wanted.committed_metadata.as_deref().unwrap_or_default();
            if metadata.len() > MAX_METADATA {
                return Err(ResponseError::OffsetMetadataTooLarge);
            }
            if !metadata.is_empty() && !codec.has_room(metadata.len()) {
                return Err(ResponseError::UnknownServerError);
            }
            // Kafka stores a negative offset like any other.
            let (offset, leader_epoch) =
                (wanted.committed_offset.cast_unsigned(), epoch(wanted.committed_leader_epoch));
            offsets.insert(
                partition,
                Position { offset, leader_epoch, metadata: codec.groups.insert(metadata.as_bytes()) },
            );
            Ok(())
        };
        let refused: Vec<_> =
            topic.partitions.iter().map(|wanted| (wanted.partition_index, admit(wanted).err())).collect();
        topics.push((topic.name, refused));
    }
    let membership = membership(&request.group_id, &request.member_id, request.generation_id_or_member_epoch);
    let commit = (!offsets.is_empty()).then(|| OffsetCommit { membership, offsets: offsets.into_iter().collect() });
    header.call(commit.map(GroupRequest::Commit).map(group_request).into_iter().collect(), move |_, mut responses| {
        let error = group_response(responses.pop()).err().unwrap_or(0);
        let partition = |(index, refused): (i32, Option<ResponseError>)| {
            OffsetCommitResponsePartition::default()
                .with_partition_index(index)
                .with_error_code(refused.map_or(error, |it| it.code()))
        };
        let topic = |(name, partitions): (_, Vec<_>)| {
            OffsetCommitResponseTopic::default()
                .with_name(name)
                .with_partitions(partitions.into_iter().map(partition).collect())
        };
        OffsetCommitResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}

pub(super) fn fetch(codec: &mut Codec, header: &Header, request: OffsetFetchRequest) -> Call {
    let wanted: Option<Vec<(String, Vec<i32>)>> =
        request.topics.map(|topics| topics.into_iter().map(|it| (it.name.to_string(), it.partition_indexes)).collect());
    let group = group(&request.group_id);
    let fetch = match &wanted {
        None => GroupRequest::FetchAll(group),
        Some(topics) => {
            let all = topics.iter().flat_map(|(name, indexes)| indexes.iter().map(move |index| (name, *index)));
            GroupRequest::Fetch {
                group,
                partitions: all.flat_map(|(name, index)| codec.topics.partition(name, index)).collect(),
            }
        }
    };
    header.call(vec![group_request(fetch)], move |codec, mut responses| {
        let (error, found): (i16, BTreeMap<TopicPartition, Position>) = match group_response(responses.pop()) {
            Ok(GroupResponse::Fetch(Ok(found))) => {
                (0, found.iter().filter_map(|(id, position)| Some((*id, (*position)?))).collect())
            }
            other => (other.err().unwrap_or(UNEXPECTED), BTreeMap::new()),
        };
        let wanted = wanted.unwrap_or_else(|| {
            let mut all: BTreeMap<String, Vec<i32>> = BTreeMap::new();
            found.keys().for_each(|id| all.entry(codec.topics.name(id.topic)).or_default().push(id.partition.into()));
            all.into_iter().collect()
        });
        let topic = |(name, indexes): (String, Vec<i32>)| {
            let partition = |index: i32| {
                let position = codec.topics.partition(&name, index).ok().and_then(|id| found.get(&id));
                // Version 1 has no error field but those of the partitions.
                OffsetFetchResponsePartition::default()
                    .with_partition_index(index)
                    .with_error_code(error)
                    .with_committed_offset(position.map_or(-1, |it| it.offset.cast_signed()))
                    .with_committed_leader_epoch(position.and_then(|it| it.leader_epoch).unwrap_or(-1))
                    .with_metadata(Some(position.and_then(|it| codec.groups.text(it.metadata)).unwrap_or_default()))
            };
            OffsetFetchResponseTopic::default()
                .with_partitions(indexes.into_iter().map(partition).collect())
                .with_name(text(name).into())
        };
        OffsetFetchResponse::default().with_error_code(error).with_topics(wanted.into_iter().map(topic).collect())
    })
}
