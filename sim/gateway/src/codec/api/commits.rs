//! OffsetCommit and OffsetFetch.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::TopicPartition;
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse, OffsetCommit, Position};
use faultline_types::kafka::protocol::{Request, Response};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::offset_commit_request::OffsetCommitRequestPartition;
use kafka_protocol::messages::offset_commit_response::{OffsetCommitResponsePartition, OffsetCommitResponseTopic};
use kafka_protocol::messages::offset_fetch_request::OffsetFetchRequestGroup;
use kafka_protocol::messages::offset_fetch_response::{
    OffsetFetchResponseGroup, OffsetFetchResponsePartition, OffsetFetchResponsePartitions, OffsetFetchResponseTopic,
    OffsetFetchResponseTopics,
};
use kafka_protocol::messages::{
    GroupId, OffsetCommitRequest, OffsetCommitResponse, OffsetFetchRequest, OffsetFetchResponse, TopicName,
};
use uuid::Uuid;

use super::groups::{group, membership};
use super::{UNEXPECTED, epoch, group_request, group_response, text};
use crate::codec::{Call, Codec, Header};

/// The default of `offset.metadata.max.bytes`.
const MAX_METADATA: usize = 4_096;

/// The offsets of one commit that go to the coordinator.
#[derive(Default)]
pub(super) struct Offsets(BTreeMap<TopicPartition, Position>);

impl Offsets {
    /// Validates and adds a partition's offset, leader epoch and metadata.
    pub(super) fn add(
        &mut self,
        codec: &mut Codec,
        (name, id): (&str, Uuid),
        index: i32,
        offset: i64,
        leader_epoch: i32,
        metadata: Option<&str>,
    ) -> Result<(), ResponseError> {
        let partition = codec.topics.partition(&codec.topics.resolve(name, id)?, index)?;
        let metadata = metadata.unwrap_or_default();
        if metadata.len() > MAX_METADATA {
            return Err(ResponseError::OffsetMetadataTooLarge);
        }
        if !metadata.is_empty() && !codec.has_room(metadata.len()) {
            return Err(ResponseError::UnknownServerError);
        }
        // Kafka stores a negative offset like any other.
        let offset = offset.cast_unsigned();
        let leader_epoch = epoch(leader_epoch);
        self.0.insert(partition, Position { offset, leader_epoch, metadata: codec.groups.insert(metadata.as_bytes()) });
        Ok(())
    }

    /// Returns the offsets, if there are any.
    pub(super) fn finish(self) -> Option<Arc<[(TopicPartition, Position)]>> {
        (!self.0.is_empty()).then(|| self.0.into_iter().collect())
    }
}

pub(super) fn commit(codec: &mut Codec, header: &Header, request: OffsetCommitRequest) -> Call {
    let mut offsets = Offsets::default();
    let mut topics = Vec::new();
    for topic in request.topics {
        let admit = |it: &OffsetCommitRequestPartition| {
            let index = it.partition_index;
            let metadata = it.committed_metadata.as_deref();
            (
                index,
                offsets
                    .add(
                        codec,
                        (&topic.name, topic.topic_id),
                        index,
                        it.committed_offset,
                        it.committed_leader_epoch,
                        metadata,
                    )
                    .err(),
            )
        };
        let refused: Vec<_> = topic.partitions.iter().map(admit).collect();
        topics.push((topic.name, topic.topic_id, refused));
    }
    let generation = request.generation_id_or_member_epoch;
    let instance = request.group_instance_id.as_deref();
    let membership = membership(codec, &request.group_id, &request.member_id, generation, instance);
    let commit = offsets.finish().map(|offsets| OffsetCommit { membership, offsets });
    header.call(commit.map(GroupRequest::Commit).map(group_request).into_iter().collect(), move |_, mut responses| {
        let error = group_response(responses.pop()).err().unwrap_or(0);
        let partition = |(index, refused): (i32, Option<ResponseError>)| {
            OffsetCommitResponsePartition::default()
                .with_partition_index(index)
                .with_error_code(refused.map_or(error, |it| it.code()))
        };
        let topic = |(name, id, partitions): (_, _, Vec<_>)| {
            OffsetCommitResponseTopic::default()
                .with_topic_id(id)
                .with_name(name)
                .with_partitions(partitions.into_iter().map(partition).collect())
        };
        OffsetCommitResponse::default().with_topics(topics.into_iter().map(topic).collect())
    })
}

/// The part of an OffsetFetch that concerns one group.
struct Lookup {
    group: GroupId,
    /// `None` means all partitions that have an offset.
    topics: Option<Vec<(TopicName, Uuid, Vec<i32>)>>,
}

pub(super) fn fetch(codec: &mut Codec, header: &Header, request: OffsetFetchRequest) -> Call {
    // KIP-709.
    let is_batched = header.version >= 8;
    let lookups = if is_batched {
        let lookup = |it: OffsetFetchRequestGroup| Lookup {
            group: it.group_id,
            topics: it
                .topics
                .map(|all| all.into_iter().map(|it| (it.name, it.topic_id, it.partition_indexes)).collect()),
        };
        request.groups.into_iter().map(lookup).collect()
    } else {
        let topics =
            request.topics.map(|all| all.into_iter().map(|it| (it.name, Uuid::nil(), it.partition_indexes)).collect());
        vec![Lookup { group: request.group_id, topics }]
    };
    let requests = lookups.iter().map(|lookup| lookup.request(codec, request.require_stable));
    header.call(requests.collect(), move |codec, responses| {
        let mut groups = lookups.into_iter().zip(responses).map(|(lookup, response)| lookup.answer(codec, response));
        match is_batched {
            true => OffsetFetchResponse::default().with_groups(groups.collect()),
            false => groups.next().map(unbatched).unwrap_or_default(),
        }
    })
}

impl Lookup {
    fn request(&self, codec: &Codec, requires_stable: bool) -> Request {
        let group = group(&self.group);
        let Some(topics) = &self.topics else { return group_request(GroupRequest::FetchAll(group)) };
        let mut partitions = Vec::new();
        for (name, id, indexes) in topics {
            if let Ok(name) = codec.topics.resolve(name, *id) {
                partitions.extend(indexes.iter().flat_map(|index| codec.topics.partition(&name, *index)));
            }
        }
        let partitions = partitions.into();
        group_request(match requires_stable {
            true => GroupRequest::FetchStable { group, partitions },
            false => GroupRequest::Fetch { group, partitions },
        })
    }

    fn answer(self, codec: &Codec, response: Response) -> OffsetFetchResponseGroup {
        let (error, found): (i16, BTreeMap<TopicPartition, Position>) = match group_response(Some(response)) {
            Ok(GroupResponse::Fetch(Ok(found))) => {
                (0, found.iter().filter_map(|(id, position)| Some((*id, (*position)?))).collect())
            }
            other => (other.err().unwrap_or(UNEXPECTED), BTreeMap::new()),
        };
        let is_listed = self.topics.is_some();
        let wanted = self.topics.unwrap_or_else(|| {
            let mut all: BTreeMap<(String, Uuid), Vec<i32>> = BTreeMap::new();
            for id in found.keys() {
                all.entry((codec.topics.name(id.topic), codec.topics.id(id.topic)))
                    .or_default()
                    .push(id.partition.into());
            }
            all.into_iter().map(|((name, id), indexes)| (text(name).into(), id, indexes)).collect()
        });
        let topic = |(name, id, indexes): (TopicName, Uuid, Vec<i32>)| {
            let (known, error) = match codec.topics.resolve(&name, id) {
                Ok(known) => (known, error),
                Err(unknown) => (String::new(), unknown.code()),
            };
            let partition = |index: i32| {
                let position = codec.topics.partition(&known, index).ok().and_then(|id| found.get(&id));
                // Version 1 has no error field but those of the partitions.
                OffsetFetchResponsePartitions::default()
                    .with_partition_index(index)
                    .with_error_code(error)
                    .with_committed_offset(position.map_or(-1, |it| it.offset.cast_signed()))
                    .with_committed_leader_epoch(position.and_then(|it| it.leader_epoch).unwrap_or(-1))
                    .with_metadata(Some(position.and_then(|it| codec.groups.text(it.metadata)).unwrap_or_default()))
            };
            let partitions = indexes.into_iter().map(partition).collect();
            OffsetFetchResponseTopics::default().with_partitions(partitions).with_name(name).with_topic_id(id)
        };
        // Clients expect UNSTABLE_OFFSET_COMMIT only for partitions.
        let is_of_partitions = is_listed && error == ResponseError::UnstableOffsetCommit.code();
        OffsetFetchResponseGroup::default()
            .with_group_id(self.group)
            .with_error_code(if is_of_partitions { 0 } else { error })
            .with_topics(wanted.into_iter().map(topic).collect())
    }
}

/// Converts a group's answer to the layout before version 8.
fn unbatched(group: OffsetFetchResponseGroup) -> OffsetFetchResponse {
    let partition = |it: OffsetFetchResponsePartitions| {
        OffsetFetchResponsePartition::default()
            .with_partition_index(it.partition_index)
            .with_error_code(it.error_code)
            .with_committed_offset(it.committed_offset)
            .with_committed_leader_epoch(it.committed_leader_epoch)
            .with_metadata(it.metadata)
    };
    let topic = |it: OffsetFetchResponseTopics| {
        OffsetFetchResponseTopic::default()
            .with_name(it.name)
            .with_partitions(it.partitions.into_iter().map(partition).collect())
    };
    OffsetFetchResponse::default()
        .with_error_code(group.error_code)
        .with_topics(group.topics.into_iter().map(topic).collect())
}
