//! ConsumerGroupHeartbeat (KIP-848).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::id::{Group, Topic, TopicId, TopicPartition};
use faultline_types::kafka::group::config::ServerAssignor;
use faultline_types::kafka::group::consumer::ConsumerHeartbeat;
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse};
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::options::OptionValue;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::consumer_group_heartbeat_response::{Assignment, TopicPartitions};
use kafka_protocol::messages::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, consumer_group_heartbeat_request,
};

use super::groups::{member_name, membership};
use super::{Refusal, UNEXPECTED, group_request, group_response, millis, text};
use crate::codec::{Call, Codec, Header, names};

pub(super) fn heartbeat(codec: &mut Codec, header: &Header, mut request: ConsumerGroupHeartbeatRequest) -> Call {
    // Before KIP-1082 the coordinator generates the id.
    if header.version == 0 && request.member_epoch == ConsumerHeartbeat::JOIN && request.member_id.is_empty() {
        request.member_id = member_name(codec.groups.new_member());
    }
    let failed = |error| ConsumerGroupHeartbeatResponse::default().with_error_code(error);
    if !codec.versions.is_kafka_4 {
        return header.call(Vec::new(), move |_, _| failed(ResponseError::UnsupportedVersion.code()));
    }
    let heartbeat = match validate(&request).and_then(|()| convert(codec, header, &request)) {
        Ok(heartbeat) => heartbeat,
        Err((error, message)) => {
            return header.call(Vec::new(), move |_, _| failed(error.code()).with_error_message(Some(text(message))));
        }
    };
    // An assignment names topics by id, and the models' assignments have none. The coordinator's metadata does.
    let group = heartbeat.group.clone();
    codec.groups.active.insert(group.clone(), codec.now);
    let ConsumerHeartbeat { member, instance, .. } = heartbeat;
    let subscribed = codec.groups.subscriptions.entry(group.clone()).or_default();
    subscribed.extend(heartbeat.topics.iter().flat_map(|topics| topics.iter()));
    let ids =
        Request::Metadata { topics: Some(subscribed.iter().copied().collect()), allow_auto_topic_creation: false };
    header.call(vec![group_request(GroupRequest::ConsumerHeartbeat(heartbeat)), ids], move |codec, mut responses| {
        let Some(Response::Metadata(metadata)) = responses.pop() else { return failed(UNEXPECTED) };
        let response = match group_response(responses.pop()) {
            Ok(GroupResponse::ConsumerHeartbeat(Ok(response))) => response,
            other => {
                let error = other.err().unwrap_or(UNEXPECTED);
                if request.member_epoch == ConsumerHeartbeat::JOIN && error == ResponseError::GroupIdNotFound.code() {
                    note_migration(codec, &group);
                }
                return failed(error);
            }
        };
        if request.member_epoch == ConsumerHeartbeat::LEAVE {
            codec.groups.consumers.remove(&group, member);
        } else if !instance.is_none() {
            codec.groups.instances.insert((group.clone(), instance), member);
        }
        codec.groups.types.insert(group, "consumer".into());
        let ids = metadata.partitions.iter().map(|it| (it.partition.topic, it.topic_id)).collect();
        ConsumerGroupHeartbeatResponse::default()
            .with_member_id(Some(request.member_id))
            .with_member_epoch(response.member_epoch)
            .with_heartbeat_interval_ms(i32::try_from(response.heartbeat_interval.as_ms()).unwrap_or(i32::MAX))
            .with_assignment(response.assignment.map(|partitions| assignment(&partitions, &ids)))
    })
}

/// Notes that a member was refused because its group has members of the other protocol.
pub(super) fn note_migration(codec: &mut Codec, group: &Group) {
    codec.note(format!(
        "group {group} has members of both protocols, and refused one as with group.consumer.migration.policy=disabled"
    ));
}

/// `GroupCoordinatorService.throwIfConsumerGroupHeartbeatRequestIsInvalid`.
fn validate(request: &ConsumerGroupHeartbeatRequest) -> Result<(), Refusal> {
    let epoch = request.member_epoch;
    let instance = request.instance_id.as_deref();
    let is_join = epoch == ConsumerHeartbeat::JOIN;
    let has_subscription = request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();
    let rules = [
        (!request.group_id.is_empty(), "the group id must not be empty"),
        (!request.member_id.is_empty(), "the member id must not be empty"),
        (instance != Some(""), "the instance id must not be empty"),
        (epoch >= ConsumerHeartbeat::LEAVE_TEMPORARILY, "the member epoch must be at least -2"),
        (epoch != ConsumerHeartbeat::LEAVE_TEMPORARILY || instance.is_some(), "member epoch -2 needs an instance id"),
        (!is_join || request.rebalance_timeout_ms != -1, "a member that joins must send its rebalance timeout"),
        (!is_join || has_subscription, "a member that joins must send its subscription"),
        (
            !is_join || request.topic_partitions.as_ref().is_some_and(Vec::is_empty),
            "a member that joins must send an empty list of partitions",
        ),
    ];
    let broken = rules.into_iter().find(|(holds, _)| !holds);
    broken.map_or(Ok(()), |(_, rule)| Err((ResponseError::InvalidRequest, rule.to_owned())))
}

fn convert(
    codec: &mut Codec,
    header: &Header,
    request: &ConsumerGroupHeartbeatRequest,
) -> Result<ConsumerHeartbeat, Refusal> {
    let assignor = request.server_assignor.as_deref().map(ServerAssignor::parse).transpose();
    let assignor =
        assignor.map_err(|valid| (ResponseError::UnsupportedAssignor, format!("the assignor must be {valid}")))?;
    let sender =
        membership(codec, &request.group_id, &request.member_id, request.member_epoch, request.instance_id.as_deref());
    let topics = codec.update_consumer(&sender.group, sender.member, &header.client_id, request)?;
    Ok(ConsumerHeartbeat {
        group: sender.group,
        member: sender.member,
        member_epoch: sender.generation,
        instance: sender.instance,
        rebalance_timeout: (request.rebalance_timeout_ms != -1).then(|| millis(request.rebalance_timeout_ms)),
        topics,
        assignor,
        owned: request.topic_partitions.as_deref().map(owned),
    })
}

fn owned(topics: &[consumer_group_heartbeat_request::TopicPartitions]) -> Arc<[TopicPartition]> {
    let mut owned = BTreeSet::new();
    for listed in topics {
        let Some((topic, _)) = names::incarnation(listed.topic_id) else { continue };
        let indexes = listed.partitions.iter().filter_map(|index| u16::try_from(*index).ok());
        owned.extend(indexes.map(|partition| TopicPartition { topic, partition }));
    }
    owned.into_iter().collect()
}

/// Converts sorted partitions. A topic without an id has been deleted since it was assigned.
fn assignment(partitions: &[TopicPartition], ids: &BTreeMap<Topic, TopicId>) -> Assignment {
    let topic = |partitions: &[TopicPartition]| {
        let topic = partitions.first()?.topic;
        let indexes = partitions.iter().map(|it| it.partition.into()).collect();
        Some(TopicPartitions::default().with_topic_id(names::uuid(topic, *ids.get(&topic)?)).with_partitions(indexes))
    };
    let topics = partitions.chunk_by(|one, next| one.topic == next.topic).filter_map(topic);
    Assignment::default().with_topic_partitions(topics.collect())
}
