//! ListGroups, DescribeGroups and DeleteGroups.

use std::sync::Arc;

use bytes::Bytes;
use faultline_types::kafka::group::messages::{self as model, GroupRequest, GroupResponse, StoredMember};
use faultline_types::kafka::protocol::Response;
use faultline_types::observation::GroupState;
use kafka_protocol::messages::delete_groups_response::DeletableGroupResult;
use kafka_protocol::messages::describe_groups_response::{DescribedGroup, DescribedGroupMember};
use kafka_protocol::messages::list_groups_response::ListedGroup;
use kafka_protocol::messages::{
    DeleteGroupsRequest, DeleteGroupsResponse, DescribeGroupsRequest, DescribeGroupsResponse, GroupId,
    ListGroupsRequest, ListGroupsResponse,
};
use kafka_protocol::protocol::StrBytes;

use super::groups::{Groups, group, member_name};
use super::{UNEXPECTED, group_request, group_response, text};
use crate::codec::{Call, Codec, Header};

fn described(response: Option<Response>) -> Result<Arc<[model::DescribedGroup]>, i16> {
    match group_response(response)? {
        GroupResponse::Describe(Ok(groups)) => Ok(groups),
        _ => Err(UNEXPECTED),
    }
}

/// `Debug` prints Kafka's names for the states.
fn state_name(state: GroupState) -> StrBytes {
    text(format!("{state:?}"))
}

pub(super) fn list(_: &mut Codec, header: &Header, request: ListGroupsRequest) -> Call {
    header.call(vec![group_request(GroupRequest::Describe(None))], move |codec, mut responses| {
        let listed = |it: &model::DescribedGroup| {
            ListedGroup::default()
                .with_group_id(text(&*it.metadata.group.0).into())
                .with_protocol_type(codec.groups.protocol_type(&it.metadata.group))
                .with_group_state(state_name(it.state))
        };
        let states = &request.states_filter;
        let is_wanted = |it: &ListedGroup| {
            states.is_empty() || states.iter().any(|state| state.eq_ignore_ascii_case(&it.group_state))
        };
        match described(responses.pop()) {
            Ok(groups) => {
                ListGroupsResponse::default().with_groups(groups.iter().map(listed).filter(is_wanted).collect())
            }
            Err(error) => ListGroupsResponse::default().with_error_code(error),
        }
    })
}

pub(super) fn describe(_: &mut Codec, header: &Header, request: DescribeGroupsRequest) -> Call {
    let requests = request.groups.iter().map(|name| group_request(GroupRequest::Describe(Some(group(name)))));
    header.call(requests.collect(), move |codec, responses| {
        let one = |(name, response): (GroupId, Response)| {
            let group = match described(Some(response)).as_deref() {
                Ok([known, ..]) => description(&codec.groups, known),
                Ok([]) => DescribedGroup::default().with_group_state(text("Dead")),
                Err(error) => DescribedGroup::default().with_error_code(*error),
            };
            group.with_group_id(name)
        };
        DescribeGroupsResponse::default().with_groups(request.groups.into_iter().zip(responses).map(one).collect())
    })
}

/// `GroupMetadata.summary`: only a stable group shows its protocol, metadata and assignments.
fn description(groups: &Groups, model::DescribedGroup { state, metadata }: &model::DescribedGroup) -> DescribedGroup {
    let strategy = metadata.strategy.filter(|_| *state == GroupState::Stable);
    let member = |member: &StoredMember| {
        let (client_id, metadata) = groups.member(&member.subscription, strategy);
        DescribedGroupMember::default()
            .with_member_id(member_name(member.member))
            .with_group_instance_id(groups.text(member.subscription.instance))
            .with_client_id(client_id)
            .with_client_host(text("/127.0.0.1"))
            .with_member_metadata(metadata)
            .with_member_assignment(strategy.map_or_else(Bytes::new, |_| groups.get(member.encoded_assignment)))
    };
    DescribedGroup::default()
        .with_group_state(state_name(*state))
        .with_protocol_type(groups.protocol_type(&metadata.group))
        .with_protocol_data(groups.protocol_name(strategy))
        .with_members(metadata.members.iter().map(member).collect())
}

pub(super) fn delete(_: &mut Codec, header: &Header, request: DeleteGroupsRequest) -> Call {
    let requests = request.groups_names.iter().map(|name| group_request(GroupRequest::Delete(group(name))));
    header.call(requests.collect(), move |_, responses| {
        let result = |(name, response)| {
            DeletableGroupResult::default()
                .with_group_id(name)
                .with_error_code(group_response(Some(response)).err().unwrap_or(0))
        };
        DeleteGroupsResponse::default()
            .with_results(request.groups_names.into_iter().zip(responses).map(result).collect())
    })
}
