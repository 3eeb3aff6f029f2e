//! ConsumerGroupDescribe (KIP-848).

use std::collections::BTreeMap;

use faultline_types::id::{MemberId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::group::config::ServerAssignor;
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember};
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::kafka::tools::{GroupDescription, ToolRequest};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::consumer_group_describe_response::{Assignment, DescribedGroup, Member, TopicPartitions};
use kafka_protocol::messages::{ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse};

use super::group_admin::{CLIENT_HOST, described, not_found, state_name};
use super::groups::group;
use super::text;
use crate::codec::{Call, Codec, Header, names};

/// The member type of the consumer protocol (KIP-1099).
const CONSUMER_MEMBER: i8 = 1;

pub(super) fn describe(_: &mut Codec, header: &Header, request: ConsumerGroupDescribeRequest) -> Call {
    let groups = request.group_ids.iter().map(|name| ToolRequest::DescribeGroups(Some(group(name))).into());
    let metadata = Request::Metadata { topics: None, allow_auto_topic_creation: false };
    header.call(groups.chain([metadata]).collect(), move |codec, mut responses| {
        let Some(Response::Metadata(metadata)) = responses.pop() else {
            return ConsumerGroupDescribeResponse::default();
        };
        let ids = metadata.partitions.iter().map(|it| (it.partition.topic, it.topic_id)).collect();
        let groups = request.group_ids.into_iter().zip(responses).map(|(name, response)| {
            let group = match described(Some(response)).as_deref() {
                _ if !codec.versions.is_kafka_4 => {
                    DescribedGroup::default().with_error_code(ResponseError::UnsupportedVersion.code())
                }
                Ok([GroupDescription::Consumer(state), ..]) => description(codec, state, &ids),
                // Admin clients then try DescribeGroups.
                Ok(others) => DescribedGroup::default()
                    .with_error_code(ResponseError::GroupIdNotFound.code())
                    .with_error_message(Some(not_found(&name, others, "consumer"))),
                Err(error) => DescribedGroup::default().with_error_code(*error),
            };
            group.with_group_id(name)
        });
        ConsumerGroupDescribeResponse::default().with_groups(groups.collect())
    })
}

fn description(codec: &Codec, state: &ConsumerGroupState, ids: &BTreeMap<Topic, TopicId>) -> DescribedGroup {
    let topic = |partitions: &[TopicPartition]| {
        let topic = partitions.first()?.topic;
        let listed = TopicPartitions::default()
            .with_topic_id(names::uuid(topic, *ids.get(&topic)?))
            .with_topic_name(text(codec.topics.name(topic)).into());
        Some(listed.with_partitions(partitions.iter().map(|it| it.partition.into()).collect()))
    };
    let assignment = |sorted: &[TopicPartition]| {
        let topics = sorted.chunk_by(|one, next| one.topic == next.topic).filter_map(topic);
        Assignment::default().with_topic_partitions(topics.collect())
    };
    let member = |(id, member): (&MemberId, &ConsumerMember)| {
        let details = codec.groups.consumers.get(&state.group, *id).cloned().unwrap_or_default();
        Member::default()
            .with_member_id(text(details.id))
            .with_instance_id(codec.groups.text(member.instance))
            .with_rack_id(details.rack.map(text))
            .with_member_epoch(member.epoch)
            .with_client_id(text(details.client_id))
            .with_client_host(text(CLIENT_HOST))
            .with_subscribed_topic_names(details.named.iter().map(|it| text(codec.topics.name(*it)).into()).collect())
            .with_subscribed_topic_regex(Some(text(details.pattern)))
            .with_assignment(assignment(&member.assignment()))
            .with_target_assignment(assignment(&member.target))
            .with_member_type(CONSUMER_MEMBER)
    };
    let votes = |assignor| state.members.values().filter(|member| member.assignor == Some(assignor)).count();
    let assignor = if votes(ServerAssignor::Range) > votes(ServerAssignor::Uniform) { "range" } else { "uniform" };
    DescribedGroup::default()
        .with_group_state(state_name(state.state()))
        .with_group_epoch(state.epoch)
        .with_assignment_epoch(state.target_epoch)
        .with_assignor_name(text(assignor))
        .with_members(state.members.iter().map(member).collect())
}
