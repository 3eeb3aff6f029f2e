//! Translates a modelled consumer's group requests to Kafka's wire protocol, and the responses back.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use faultline_types::application::Blob;
use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, Group, MemberId, TopicPartition};
use faultline_types::kafka::config::Strategy;
use faultline_types::kafka::group::config::ServerAssignor;
use faultline_types::kafka::group::consumer::{ConsumerHeartbeat, ConsumerHeartbeatResponse};
use faultline_types::kafka::group::messages::{
    GroupRequest, GroupResponse, JoinGroup, JoinRefused, Joined, OffsetCommit, Position, Subscription, SyncGroup,
};
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::random::named;
use faultline_types::time::Span;
use kafka_protocol::messages::{
    self as wire, ConsumerProtocolAssignment, ConsumerProtocolSubscription, consumer_group_heartbeat_request,
    consumer_protocol_assignment, consumer_protocol_subscription, join_group_request, offset_commit_request,
    offset_fetch_request, sync_group_request,
};
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};

use super::data::{Codec, Encoded, error, ms, outcome};
use crate::Error;
use crate::cluster::{by_topic, numbers};
use crate::connection::{Encoder, text};

/// The version of subscriptions and assignments. It has the owned partitions and their generation.
const CONSUMER_PROTOCOL: i16 = 2;
const STRATEGIES: [(&str, Strategy); 4] = [
    ("range", Strategy::Range),
    ("roundrobin", Strategy::RoundRobin),
    ("sticky", Strategy::Sticky),
    ("cooperative-sticky", Strategy::CooperativeSticky),
];

/// The real member ids that one client knows. The models number their members.
#[derive(Debug, Default)]
pub(super) struct MemberIds(BTreeMap<MemberId, StrBytes>);

impl MemberIds {
    fn number(&mut self, real: &StrBytes) -> MemberId {
        let known = self.0.iter().find(|(_, known)| *known == real).map(|(id, _)| *id);
        let id = known.unwrap_or_else(|| MemberId(named(real)));
        self.0.insert(id, real.clone());
        id
    }

    /// Returns a member's real id. A KIP-848 member generates its own.
    fn real(&self, id: MemberId) -> StrBytes {
        self.0.get(&id).cloned().unwrap_or_else(|| text(format!("faultline-{:016x}", id.0)))
    }
}

impl Codec {
    pub(super) fn group(&self, request: &GroupRequest, encoder: &mut Encoder) -> Encoded {
        let real = |member| self.members.borrow().real(member);
        match request {
            GroupRequest::FindCoordinator { group } => {
                let request = wire::FindCoordinatorRequest::default().with_key(self.cluster.group(group).0);
                self.exchange(encoder, 3, &request, |_, it| {
                    Ok(Response::Group(GroupResponse::Coordinator(
                        outcome(it.error_code)?.map(|()| BrokerId(it.node_id.0)),
                    )))
                })
            }
            GroupRequest::Join(join) => self.join(join, encoder),
            GroupRequest::Sync(sync) => self.sync(sync, encoder),
            GroupRequest::Heartbeat(it) => {
                let request = wire::HeartbeatRequest::default()
                    .with_group_id(self.cluster.group(&it.group))
                    .with_generation_id(it.generation)
                    .with_member_id(real(it.member))
                    .with_group_instance_id(instance(it.instance));
                self.exchange(encoder, 4, &request, |_, it| {
                    Ok(Response::Group(GroupResponse::Heartbeat(error(it.error_code)?)))
                })
            }
            GroupRequest::Leave { group, member } => {
                let request = wire::LeaveGroupRequest::default()
                    .with_group_id(self.cluster.group(group))
                    .with_member_id(real(*member));
                self.exchange(encoder, 2, &request, |_, it| {
                    Ok(Response::Group(GroupResponse::Leave(error(it.error_code)?)))
                })
            }
            GroupRequest::Commit(commit) => self.commit(commit, encoder),
            GroupRequest::Fetch { group, partitions } | GroupRequest::FetchStable { group, partitions } => {
                self.committed(group, partitions, matches!(request, GroupRequest::FetchStable { .. }), encoder)
            }
            GroupRequest::ConsumerHeartbeat(heartbeat) => self.consumer_heartbeat(heartbeat, encoder),
            _ => Err(Error::Invalid("a consumer sent a request that the observer does not support".to_owned())),
        }
    }

    fn join(&self, join: &JoinGroup, encoder: &mut Encoder) -> Encoded {
        let Subscription { topics, owned, generation, instance: own_instance, .. } = &join.subscription;
        let owned = numbers(owned).map(|(topic, it)| {
            consumer_protocol_subscription::TopicPartition::default()
                .with_topic(self.cluster.name(topic))
                .with_partitions(it)
        });
        let subscription = ConsumerProtocolSubscription::default()
            .with_topics(topics.iter().map(|topic| self.cluster.name(*topic).0).collect())
            .with_owned_partitions(owned.collect())
            .with_generation_id(generation.0.unwrap_or(-1));
        let metadata = embed(&subscription)?;
        let names = join.strategies.iter().filter_map(|strategy| STRATEGIES.iter().find(|(_, it)| it == strategy));
        let protocols = names.map(|(name, _)| {
            join_group_request::JoinGroupRequestProtocol::default()
                .with_name(text(*name))
                .with_metadata(metadata.clone())
        });
        // A static member gets its real id with its first response, but the model has already numbered it.
        let own = join.member;
        let is_new = join.is_direct.0;
        let request = wire::JoinGroupRequest::default()
            .with_group_id(self.cluster.group(&join.group))
            .with_session_timeout_ms(ms(join.session_timeout))
            .with_rebalance_timeout_ms(ms(join.rebalance_timeout))
            .with_member_id(own.filter(|_| !is_new).map(|id| self.members.borrow().real(id)).unwrap_or_default())
            .with_group_instance_id(instance(*own_instance))
            .with_protocol_type(text("consumer"))
            .with_protocols(protocols.collect());
        self.exchange(encoder, 5, &request, move |codec, response| {
            let mut ids = codec.members.borrow_mut();
            if let Err(error) = outcome(response.error_code)? {
                let member = (error == ErrorCode::MemberIdRequired).then(|| ids.number(&response.member_id));
                return Ok(Response::Group(GroupResponse::Join(Err(JoinRefused { error, member }))));
            }
            ids.0.extend(own.map(|own| (own, response.member_id.clone())));
            let name = response.protocol_name.as_deref().unwrap_or_default();
            let strategy = STRATEGIES.iter().find(|(known, _)| *known == name).map_or(Strategy::Range, |(_, it)| *it);
            let mut members = Vec::new();
            for member in &response.members {
                let subscription = codec.subscription(&member.metadata, member.group_instance_id.as_deref())?;
                members.push((ids.number(&member.member_id), subscription));
            }
            let generation = response.generation_id;
            let leader = ids.number(&response.leader);
            Ok(Response::Group(GroupResponse::Join(Ok(Joined {
                generation,
                strategy,
                leader,
                members: members.into(),
            }))))
        })
    }

    fn subscription(&self, metadata: &Bytes, instance: Option<&str>) -> Result<Subscription, Error> {
        let it: ConsumerProtocolSubscription = extract(metadata)?;
        Ok(Subscription {
            topics: it.topics.iter().filter_map(|name| self.cluster.topic(name)).collect(),
            owned: self.partitions(it.owned_partitions.iter().map(|it| (it.topic.as_str(), &it.partitions))),
            generation: IfSet(Some(it.generation_id).filter(|generation| *generation >= 0)),
            encoded: Blob::NONE,
            instance: instance.and_then(|id| id.parse().ok()).map_or(Blob::NONE, Blob),
        })
    }

    fn partitions<'a>(&self, topics: impl Iterator<Item = (&'a str, &'a Vec<i32>)>) -> Arc<[TopicPartition]> {
        let all =
            topics.flat_map(|(topic, numbers)| numbers.iter().filter_map(move |it| self.cluster.partition(topic, *it)));
        let mut all: Vec<_> = all.collect();
        all.sort_unstable();
        all.into()
    }

    fn sync(&self, SyncGroup { membership, assignment, .. }: &SyncGroup, encoder: &mut Encoder) -> Encoded {
        let ids = self.members.borrow();
        let one = |(member, partitions): &(MemberId, Arc<[TopicPartition]>)| {
            let topics = numbers(partitions).map(|(topic, it)| {
                consumer_protocol_assignment::TopicPartition::default()
                    .with_topic(self.cluster.name(topic))
                    .with_partitions(it)
            });
            let assignment = embed(&ConsumerProtocolAssignment::default().with_assigned_partitions(topics.collect()))?;
            Ok(sync_group_request::SyncGroupRequestAssignment::default()
                .with_member_id(ids.real(*member))
                .with_assignment(assignment))
        };
        let request = wire::SyncGroupRequest::default()
            .with_group_id(self.cluster.group(&membership.group))
            .with_generation_id(membership.generation)
            .with_member_id(ids.real(membership.member))
            .with_group_instance_id(instance(membership.instance))
            .with_assignments(assignment.iter().map(one).collect::<Result<_, Error>>()?);
        self.exchange(encoder, 3, &request, |codec, response| {
            let own: ConsumerProtocolAssignment =
                if response.assignment.is_empty() { Default::default() } else { extract(&response.assignment)? };
            let partitions =
                codec.partitions(own.assigned_partitions.iter().map(|it| (it.topic.as_str(), &it.partitions)));
            Ok(Response::Group(GroupResponse::Sync(outcome(response.error_code)?.map(|()| partitions))))
        })
    }

    fn commit(&self, OffsetCommit { membership, offsets }: &OffsetCommit, encoder: &mut Encoder) -> Encoded {
        use offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
        let partitions = offsets.iter().map(|(partition, position)| {
            let committed = OffsetCommitRequestPartition::default()
                .with_partition_index(partition.partition.into())
                .with_committed_offset(position.offset as i64)
                .with_committed_leader_epoch(position.leader_epoch.unwrap_or(-1));
            (*partition, committed)
        });
        let topics = by_topic(partitions).map(|(topic, it)| {
            OffsetCommitRequestTopic::default().with_name(self.cluster.name(topic)).with_partitions(it)
        });
        let request = wire::OffsetCommitRequest::default()
            .with_group_id(self.cluster.group(&membership.group))
            .with_generation_id_or_member_epoch(membership.generation)
            .with_member_id(self.members.borrow().real(membership.member))
            .with_group_instance_id(instance(membership.instance))
            .with_topics(topics.collect());
        self.exchange(encoder, 9, &request, |_, response| {
            let mut codes = response.topics.iter().flat_map(|topic| &topic.partitions).map(|it| it.error_code);
            Ok(Response::Group(GroupResponse::Commit(error(codes.find(|code| *code != 0).unwrap_or(0))?)))
        })
    }

    fn committed(
        &self,
        group: &Group,
        partitions: &[TopicPartition],
        is_stable: bool,
        encoder: &mut Encoder,
    ) -> Encoded {
        let topics = numbers(partitions).map(|(topic, it)| {
            offset_fetch_request::OffsetFetchRequestTopic::default()
                .with_name(self.cluster.name(topic))
                .with_partition_indexes(it)
        });
        let request = wire::OffsetFetchRequest::default()
            .with_group_id(self.cluster.group(group))
            .with_topics(Some(topics.collect()))
            .with_require_stable(is_stable);
        self.exchange(encoder, 7, &request, |codec, response| {
            let mut code = response.error_code;
            let mut offsets = Vec::new();
            for topic in &response.topics {
                for it in &topic.partitions {
                    code = if code == 0 { it.error_code } else { code };
                    let leader_epoch = Some(it.committed_leader_epoch).filter(|epoch| *epoch >= 0);
                    let offset = it.committed_offset.try_into().ok();
                    let position = offset.map(|offset| Position { offset, leader_epoch, metadata: Blob::NONE });
                    offsets.extend(codec.cluster.partition(&topic.name, it.partition_index).map(|id| (id, position)));
                }
            }
            Ok(Response::Group(GroupResponse::Fetch(outcome(code)?.map(|()| offsets.into()))))
        })
    }

    fn consumer_heartbeat(&self, heartbeat: &ConsumerHeartbeat, encoder: &mut Encoder) -> Encoded {
        let owned = |partitions: &Arc<[TopicPartition]>| {
            let topic = |(topic, it)| {
                consumer_group_heartbeat_request::TopicPartitions::default()
                    .with_topic_id(self.cluster.topic_id(topic))
                    .with_partitions(it)
            };
            numbers(partitions).map(topic).collect()
        };
        let assignor = |assignor| text(if assignor == ServerAssignor::Range { "range" } else { "uniform" });
        let request = wire::ConsumerGroupHeartbeatRequest::default()
            .with_group_id(self.cluster.group(&heartbeat.group))
            .with_member_id(self.members.borrow().real(heartbeat.member))
            .with_member_epoch(heartbeat.member_epoch)
            .with_instance_id(instance(heartbeat.instance))
            .with_rebalance_timeout_ms(heartbeat.rebalance_timeout.map_or(-1, ms))
            .with_subscribed_topic_names(
                heartbeat.topics.as_ref().map(|all| all.iter().map(|it| self.cluster.name(*it)).collect()),
            )
            .with_server_assignor(heartbeat.assignor.map(assignor))
            .with_topic_partitions(heartbeat.owned.as_ref().map(owned));
        self.exchange(encoder, 1, &request, |codec, response| {
            let assignment = response.assignment.map(|assignment| {
                let name =
                    |id| codec.cluster.topic_with_id(id).map(|topic| codec.cluster.name(topic)).unwrap_or_default();
                let named: Vec<_> =
                    assignment.topic_partitions.iter().map(|it| (name(it.topic_id), &it.partitions)).collect();
                codec.partitions(named.iter().map(|(name, numbers)| (name.as_str(), *numbers)))
            });
            let heartbeat_interval = Span::from_ms(response.heartbeat_interval_ms.max(0) as u64);
            let accepted =
                ConsumerHeartbeatResponse { member_epoch: response.member_epoch, heartbeat_interval, assignment };
            Ok(Response::Group(GroupResponse::ConsumerHeartbeat(outcome(response.error_code)?.map(|()| accepted))))
        })
    }
}

fn instance(id: Blob) -> Option<StrBytes> {
    (!id.is_none()).then(|| text(id.0.to_string()))
}

/// Encodes a subscription or an assignment, which begins with its version.
fn embed(message: &impl Encodable) -> Result<Bytes, Error> {
    let mut bytes = BytesMut::new();
    bytes.put_i16(CONSUMER_PROTOCOL);
    message.encode(&mut bytes, CONSUMER_PROTOCOL).map_err(|error| Error::Invalid(error.to_string()))?;
    Ok(bytes.freeze())
}

fn extract<T: Decodable>(bytes: &Bytes) -> Result<T, Error> {
    let mut bytes = bytes.clone();
    let decoded = bytes.try_get_i16().ok().and_then(|version| T::decode(&mut bytes, version).ok());
    decoded.ok_or_else(|| Error::Invalid("the run's group has a member that is not an observer".to_owned()))
}
