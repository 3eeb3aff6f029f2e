//! ListGroups, DescribeGroups and DeleteGroups.

use bytes::Bytes;
use faultline_types::kafka::group::messages::{self as model, GroupRequest, StoredMember};
use faultline_types::kafka::protocol::Response;
use faultline_types::kafka::tools::{GroupDescription, ToolRequest, ToolResponse};
use faultline_types::observation::GroupState;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::delete_groups_response::DeletableGroupResult;
use kafka_protocol::messages::describe_groups_response::{DescribedGroup, DescribedGroupMember};
use kafka_protocol::messages::list_groups_response::ListedGroup;
use kafka_protocol::messages::{
    DeleteGroupsRequest, DeleteGroupsResponse, DescribeGroupsRequest, DescribeGroupsResponse, GroupId,
    ListGroupsRequest, ListGroupsResponse,
};
use kafka_protocol::protocol::StrBytes;

use super::admin::{failure, tool_response};
use super::groups::{Groups, group, member_name};
use super::{group_request, group_response, text};
use crate::codec::names::shortened;
use crate::codec::{Call, Codec, Header};

/// The address of every member, as Java prints it.
pub(super) const CLIENT_HOST: &str = "/127.0.0.1";

pub(super) fn described(response: Option<Response>) -> Result<Vec<GroupDescription>, i16> {
    match tool_response(response) {
        ToolResponse::Groups(groups) => Ok(groups),
        other => Err(failure(&other)),
    }
}

/// Returns the message of GROUP_ID_NOT_FOUND. `found` has the group if it is not of the `wanted` type.
pub(super) fn not_found(name: &str, found: &[GroupDescription], wanted: &str) -> StrBytes {
    let name = shortened(name);
    text(if found.is_empty() {
        format!("Group {name} not found.")
    } else {
        format!("Group {name} is not a {wanted} group.")
    })
}

/// `Debug` prints Kafka's names for the states.
pub(super) fn state_name(state: GroupState) -> StrBytes {
    text(format!("{state:?}"))
}

pub(super) fn list(_: &mut Codec, header: &Header, request: ListGroupsRequest) -> Call {
    header.call(vec![ToolRequest::DescribeGroups(None).into()], move |codec, mut responses| {
        let listed = |it: &GroupDescription| {
            let (group, state, kind) = match it {
                GroupDescription::Classic(it) => (&it.metadata.group, it.state, "classic"),
                GroupDescription::Consumer(it) => (&it.group, it.state(), "consumer"),
            };
            ListedGroup::default()
                .with_group_id(text(&*group.0).into())
                .with_protocol_type(codec.groups.protocol_type(group))
                .with_group_state(state_name(state))
                .with_group_type(text(kind))
        };
        let passes = |filter: &[StrBytes], value: &str| {
            filter.is_empty() || filter.iter().any(|it| it.eq_ignore_ascii_case(value))
        };
        let is_wanted = |it: &ListedGroup| {
            passes(&request.states_filter, &it.group_state) && passes(&request.types_filter, &it.group_type)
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
    let requests = request.groups.iter().map(|name| ToolRequest::DescribeGroups(Some(group(name))).into());
    // KIP-1043.
    let reports_unknown = header.version >= 6;
    header.call(requests.collect(), move |codec, responses| {
        let one = |(name, response): (GroupId, Response)| {
            let group = match described(Some(response)).as_deref() {
                Ok([GroupDescription::Classic(known), ..]) => description(&codec.groups, known),
                Ok(others) if reports_unknown => DescribedGroup::default()
                    .with_group_state(text("Dead"))
                    .with_error_code(ResponseError::GroupIdNotFound.code())
                    .with_error_message(Some(not_found(&name, others, "classic"))),
                Ok(_) => DescribedGroup::default().with_group_state(text("Dead")),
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
            .with_client_host(text(CLIENT_HOST))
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
