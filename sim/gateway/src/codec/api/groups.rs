//! JoinGroup, SyncGroup, Heartbeat and LeaveGroup. Protocol metadata and assignments pass through as opaque bytes, so
//! any assignor works.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use faultline_types::application::Blob;
use faultline_types::fingerprint::{Fingerprint, Unhashed};
use faultline_types::id::{Group, MemberId, Topic, TopicPartition};
use faultline_types::kafka::config::Strategy;
use faultline_types::kafka::group::messages::{
    GroupRequest, GroupResponse, JoinGroup, Joined, Membership, Subscription, SyncGroup,
};
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::time::Instant;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::join_group_response::JoinGroupResponseMember;
use kafka_protocol::messages::leave_group_request::MemberIdentity;
use kafka_protocol::messages::leave_group_response::MemberResponse;
use kafka_protocol::messages::{
    HeartbeatRequest, HeartbeatResponse, JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest, LeaveGroupResponse,
    SyncGroupRequest, SyncGroupResponse,
};
use kafka_protocol::protocol::StrBytes;

use super::consumer_groups::note_migration;
use super::consumer_members::Consumers;
use super::{UNEXPECTED, group_request, group_response, millis, text};
use crate::codec::errors::code;
use crate::codec::names::{Blobs, Topics};
use crate::codec::reader::Reader;
use crate::codec::{Call, Codec, Header};

const MEMBER_PREFIX: &str = "member-";

/// The bytes that the simulated coordinators refer to.
#[derive(Debug, Default)]
pub(in crate::codec) struct Groups {
    /// Protocol type and name.
    protocols: Blobs<(StrBytes, StrBytes)>,
    members: Blobs<Member>,
    /// Assignments, commit metadata and instance ids.
    bytes: Blobs<Bytes>,
    /// The latest protocol type of each group. An empty group has no protocol from which to take it.
    pub(super) types: BTreeMap<Group, StrBytes>,
    /// The topics to which any member of a KIP-848 group has subscribed.
    pub(super) subscriptions: BTreeMap<Group, BTreeSet<Topic>>,
    pub(super) consumers: Consumers,
    /// The latest member id of each static member.
    pub(super) instances: BTreeMap<(Group, Blob), MemberId>,
    /// The time of each group's last heartbeat or commit.
    pub(in crate::codec) active: BTreeMap<Group, Instant>,
    joins: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Member {
    client_id: String,
    metadata: Vec<(Strategy, Bytes)>,
}

impl Groups {
    pub(in crate::codec) fn bytes(&self) -> u64 {
        self.protocols.bytes + self.members.bytes + self.bytes.bytes + self.consumers.bytes
    }

    /// Stores a copy of `bytes`, which does not keep their whole frame alive.
    pub(super) fn insert(&mut self, bytes: &[u8]) -> Blob {
        if bytes.is_empty() { Blob::NONE } else { self.bytes.insert(Bytes::copy_from_slice(bytes), bytes.len()) }
    }

    /// Generates a member id in the coordinator's place.
    pub(super) fn new_member(&mut self) -> MemberId {
        self.joins += 1;
        MemberId(Fingerprint::of(&self.joins))
    }

    pub(super) fn get(&self, blob: Blob) -> Bytes {
        self.bytes.get(blob).cloned().unwrap_or_default()
    }

    pub(super) fn text(&self, blob: Blob) -> Option<StrBytes> {
        StrBytes::from_utf8(self.bytes.get(blob)?.clone()).ok()
    }

    pub(super) fn protocol_type(&self, group: &Group) -> StrBytes {
        self.types.get(group).cloned().unwrap_or_default()
    }

    pub(super) fn protocol_name(&self, strategy: Option<Strategy>) -> StrBytes {
        let Some(Strategy::External(number)) = strategy else { return StrBytes::default() };
        self.protocols.get(Blob(number)).map(|(_, name)| name.clone()).unwrap_or_default()
    }

    /// Returns a member's `client.id`, and its metadata for one protocol.
    pub(super) fn member(&self, subscription: &Subscription, strategy: Option<Strategy>) -> (StrBytes, Bytes) {
        let Some(member) = self.members.get(subscription.encoded) else { return Default::default() };
        let metadata = member.metadata.iter().find(|(it, _)| Some(*it) == strategy).map(|(_, bytes)| bytes.clone());
        (text(&member.client_id), metadata.unwrap_or_default())
    }
}

pub(super) fn group(name: &str) -> Group {
    Group(name.into())
}

pub(super) fn member_name(id: MemberId) -> StrBytes {
    text(format!("{MEMBER_PREFIX}{:016x}", id.0))
}

/// Parses a member id. One that no coordinator has issued, such as that of a KIP-848 member, becomes its hash.
fn member_id(name: &str) -> MemberId {
    let number = name.strip_prefix(MEMBER_PREFIX).and_then(|hex| u64::from_str_radix(hex, 16).ok());
    MemberId(number.unwrap_or_else(|| Fingerprint::of(&name)))
}

pub(super) fn membership(
    codec: &mut Codec,
    name: &str,
    member: &str,
    generation: i32,
    instance: Option<&str>,
) -> Membership {
    let instance = codec.groups.insert(instance.unwrap_or_default().as_bytes());
    codec.groups.active.insert(group(name), codec.now);
    Membership { group: group(name), member: member_id(member), generation, instance }
}

pub(super) fn join(codec: &mut Codec, header: &Header, request: JoinGroupRequest) -> Call {
    let failed = |error, member| {
        JoinGroupResponse::default().with_error_code(error).with_generation_id(-1).with_member_id(member)
    };
    let size: usize = request.protocols.iter().map(|it| it.name.len() + it.metadata.len()).sum();
    let refused = match request.group_id.is_empty() {
        true => Some(ResponseError::InvalidGroupId),
        false => (!codec.has_room(size)).then_some(ResponseError::UnknownServerError),
    };
    if let Some(error) = refused {
        return header.call(Vec::new(), move |_, _| failed(error.code(), request.member_id));
    }
    let first = request.protocols.first().filter(|_| request.protocol_type.as_str() == "consumer");
    let topics = first.and_then(|it| subscribed(codec, &it.metadata)).unwrap_or_default();
    let groups = &mut codec.groups;
    let group = group(&request.group_id);
    let protocol_type = text(request.protocol_type.as_str());
    let mut metadata = Vec::new();
    for protocol in &request.protocols {
        let number =
            groups.protocols.insert((protocol_type.clone(), text(protocol.name.as_str())), protocol.name.len());
        metadata.push((Strategy::External(number.0), Bytes::copy_from_slice(&protocol.metadata)));
    }
    let instance = groups.insert(request.group_instance_id.as_deref().unwrap_or_default().as_bytes());
    let is_direct = request.member_id.is_empty() && (header.version < 4 || !instance.is_none());
    let member = match is_direct {
        true => Some(groups.new_member()),
        false => (!request.member_id.is_empty()).then(|| member_id(&request.member_id)),
    };
    groups
        .instances
        .extend(member.filter(|_| is_direct && !instance.is_none()).map(|id| ((group.clone(), instance), id)));
    let join = JoinGroup {
        group: group.clone(),
        member,
        session_timeout: millis(request.session_timeout_ms),
        rebalance_timeout: millis(if header.version == 0 {
            request.session_timeout_ms
        } else {
            request.rebalance_timeout_ms
        }),
        strategies: metadata.iter().map(|(strategy, _)| *strategy).collect(),
        subscription: Subscription {
            generation: Default::default(),
            topics,
            owned: Arc::default(),
            encoded: groups.members.insert(Member { client_id: header.client_id.clone(), metadata }, size),
            instance,
        },
        is_direct: Unhashed(is_direct),
    };
    header.call(vec![group_request(GroupRequest::Join(join))], move |codec, mut responses| match responses.pop() {
        Some(Response::Group(GroupResponse::Join(Ok(joined)))) => {
            codec.groups.types.insert(group, protocol_type.clone());
            self::joined(&codec.groups, &joined)
                .with_protocol_type(Some(protocol_type))
                .with_member_id(member.map(member_name).unwrap_or_default())
        }
        Some(Response::Group(GroupResponse::Join(Err(refused)))) => {
            if refused.error == ErrorCode::InconsistentGroupProtocol && codec.groups.subscriptions.contains_key(&group)
            {
                note_migration(codec, &group);
            }
            failed(code(refused.error), refused.member.map_or(request.member_id, member_name))
        }
        _ => failed(UNEXPECTED, request.member_id),
    })
}

/// Reads the topics of a `ConsumerProtocolSubscription`. All its versions begin alike.
fn subscribed(codec: &mut Codec, subscription: &[u8]) -> Option<Arc<[Topic]>> {
    let mut reader = Reader(subscription);
    let mut topics = BTreeSet::new();
    let _version = reader.short()?;
    for _ in 0..reader.int()? {
        topics.extend(codec.reserve(std::str::from_utf8(reader.text()?).ok()?, 0));
    }
    Some(topics.into_iter().collect())
}

fn joined(groups: &Groups, joined: &Joined) -> JoinGroupResponse {
    let member = |(id, subscription): &(MemberId, Subscription)| {
        JoinGroupResponseMember::default()
            .with_member_id(member_name(*id))
            .with_group_instance_id(groups.text(subscription.instance))
            .with_metadata(groups.member(subscription, Some(joined.strategy)).1)
    };
    JoinGroupResponse::default()
        .with_generation_id(joined.generation)
        .with_protocol_name(Some(groups.protocol_name(Some(joined.strategy))))
        .with_leader(member_name(joined.leader))
        .with_members(joined.members.iter().map(member).collect())
}

pub(super) fn sync(codec: &mut Codec, header: &Header, request: SyncGroupRequest) -> Call {
    if !codec.has_room(request.assignments.iter().map(|it| it.assignment.len()).sum()) {
        return header.call(Vec::new(), |_, _| SyncGroupResponse::default().with_error_code(UNEXPECTED));
    }
    let instance = request.group_instance_id.as_deref();
    let membership = membership(codec, &request.group_id, &request.member_id, request.generation_id, instance);
    let is_consumer = codec.groups.protocol_type(&membership.group).as_str() == "consumer";
    let mut assignment = Vec::new();
    let mut encoded = Vec::new();
    for share in &request.assignments {
        let member = member_id(&share.member_id);
        let partitions = is_consumer.then(|| partitions(&codec.topics, &share.assignment)).flatten();
        assignment.push((member, partitions.unwrap_or_default().into()));
        encoded.push((member, codec.groups.insert(&share.assignment)));
    }
    let sync = SyncGroup { membership, assignment: assignment.into(), encoded: Unhashed(encoded) };
    header.call(vec![group_request(GroupRequest::Sync(sync))], |codec, mut responses| {
        match group_response(responses.pop()) {
            Ok(GroupResponse::SyncEncoded { encoded, .. }) => SyncGroupResponse::default()
                .with_protocol_type(request.protocol_type)
                .with_protocol_name(request.protocol_name)
                .with_assignment(codec.groups.get(encoded)),
            other => SyncGroupResponse::default().with_error_code(other.err().unwrap_or(UNEXPECTED)),
        }
    })
}

/// Reads the partitions of a `ConsumerProtocolAssignment`, for reports only. All its versions begin alike.
fn partitions(topics: &Topics, assignment: &[u8]) -> Option<Vec<TopicPartition>> {
    let mut reader = Reader(assignment);
    let mut partitions = Vec::new();
    let _version = reader.short()?;
    for _ in 0..reader.int()? {
        let name = std::str::from_utf8(reader.text()?).ok()?;
        for _ in 0..reader.int()? {
            partitions.extend(topics.partition(name, reader.int()?));
        }
    }
    Some(partitions)
}

pub(super) fn heartbeat(codec: &mut Codec, header: &Header, request: HeartbeatRequest) -> Call {
    let instance = request.group_instance_id.as_deref();
    let membership = membership(codec, &request.group_id, &request.member_id, request.generation_id, instance);
    header.call(vec![group_request(GroupRequest::Heartbeat(membership))], |_, mut responses| {
        HeartbeatResponse::default().with_error_code(group_response(responses.pop()).err().unwrap_or(0))
    })
}

pub(super) fn leave(codec: &mut Codec, header: &Header, request: LeaveGroupRequest) -> Call {
    let is_batched = header.version >= 3;
    let group = group(&request.group_id);
    let members =
        if is_batched { request.members } else { vec![MemberIdentity::default().with_member_id(request.member_id)] };
    let leave = |identity: &MemberIdentity| {
        // An administrator removes a static member by its instance id alone.
        let instance = identity.group_instance_id.as_ref().filter(|_| identity.member_id.is_empty());
        let known = codec
            .groups
            .instances
            .iter()
            .find(|((of, it), _)| *of == group && codec.groups.text(*it).as_ref() == instance);
        let member = known.map_or_else(|| member_id(&identity.member_id), |(_, id)| *id);
        group_request(GroupRequest::Leave { group: group.clone(), member })
    };
    header.call(members.iter().map(leave).collect(), move |_, responses| {
        let errors: Vec<i16> = responses.into_iter().map(|it| group_response(Some(it)).err().unwrap_or(0)).collect();
        // In a batch, only the coordinator's errors apply to the whole request.
        let is_shared = |error: &&i16| !is_batched || ![0, ResponseError::UnknownMemberId.code()].contains(error);
        let response =
            LeaveGroupResponse::default().with_error_code(errors.iter().find(is_shared).copied().unwrap_or(0));
        let member = |(identity, error): (MemberIdentity, i16)| {
            MemberResponse::default()
                .with_member_id(identity.member_id)
                .with_group_instance_id(identity.group_instance_id)
                .with_error_code(error)
        };
        response.with_members(members.into_iter().zip(errors).filter(|_| is_batched).map(member).collect())
    })
}
