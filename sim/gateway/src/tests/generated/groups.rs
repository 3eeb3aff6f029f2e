//! Members of both group protocols, which take their steps in any order, and commits of any offset.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::consumer_group_heartbeat_request::TopicPartitions;
use kafka_protocol::messages::*;
use kafka_protocol::protocol::StrBytes;

use super::{Call, Client, World, call};
use crate::tests::requests::{self, GROUP, WHOLE_TOPIC, group};

#[derive(Default)]
pub(super) struct Member {
    pub(super) id: StrBytes,
    /// Its generation or member epoch.
    pub(super) generation: i32,
    instance: Option<StrBytes>,
    owned: Vec<TopicPartitions>,
}

impl Client {
    /// Tries the next broker after NOT_COORDINATOR, as a client may that never sends FindCoordinator.
    pub(super) fn follow(&mut self, kind: usize, error: i16) {
        if error == ResponseError::NotCoordinator.code() {
            self.coordinators[kind] = self.coordinators[kind] % 4 + 1;
        }
    }

    fn on_group_error(&mut self, error: i16) {
        use ResponseError::{FencedInstanceId, FencedMemberEpoch, UnknownMemberId};
        self.follow(0, error);
        if [UnknownMemberId, FencedInstanceId, FencedMemberEpoch].iter().any(|it| it.code() == error) {
            self.member = Member::default();
        }
    }
}

impl World {
    pub(super) fn find_coordinator(&mut self, client: &Client) -> Call {
        let kind = usize::from(!client.writer.name.is_empty() && self.random.chance(1, 2));
        let request = FindCoordinatorRequest::default().with_key([GROUP, client.writer.name][kind].into());
        call(self.broker(), 2, &request.with_key_type(kind as i8), move |client, found| {
            if found.error_code == 0 {
                client.coordinators[kind] = found.node_id.0;
            }
        })
    }

    fn instance(&mut self) -> Option<StrBytes> {
        self.random.pick(&[None, None, Some("pod-0"), Some("pod-1")]).map(Into::into)
    }

    pub(super) fn classic(&mut self, Client { member, coordinators: [broker, _], .. }: &mut Client) -> Call {
        if member.id.is_empty() {
            member.instance = self.instance();
        }
        let (id, instance) = (member.id.clone(), member.instance.clone());
        match if member.generation > 0 { self.random.below(10) } else { 0 } {
            0..3 => {
                let request = requests::join(&id, if self.random.chance(1, 4) { "changed" } else { "same" })
                    .with_group_instance_id(instance)
                    .with_session_timeout_ms(self.timeout(6_000))
                    .with_rebalance_timeout_ms(self.timeout(1_000));
                call(*broker, 5, &request, |client, joined| {
                    (client.member.id, client.member.generation) = (joined.member_id, joined.generation_id);
                    client.on_group_error(joined.error_code);
                })
            }
            3..6 => {
                let request = requests::sync(&id, member.generation, WHOLE_TOPIC).with_group_instance_id(instance);
                call(*broker, 3, &request, |client, response| client.on_group_error(response.error_code))
            }
            6..9 => {
                let request = HeartbeatRequest::default().with_group_id(group()).with_member_id(id);
                let request = request.with_generation_id(member.generation).with_group_instance_id(instance);
                call(*broker, 3, &request, |client, response| client.on_group_error(response.error_code))
            }
            _ => call(*broker, 2, &LeaveGroupRequest::default().with_group_id(group()).with_member_id(id), |_, _| {}),
        }
    }

    pub(super) fn consumer(&mut self, client: &mut Client) -> Call {
        if !self.supports(ApiKey::ConsumerGroupHeartbeat, 1) {
            return self.classic(client);
        }
        let member = &mut client.member;
        if member.id.is_empty() {
            (member.id, member.instance) = (format!("{:x}", self.random.word()).into(), self.instance());
        }
        let beat = ConsumerGroupHeartbeatRequest::default().with_group_id(group()).with_member_epoch(member.generation);
        let request = match if member.generation > 0 { self.random.below(12) } else { 0 } {
            0 => requests::consumer_join("").with_rebalance_timeout_ms(self.timeout(5_000)),
            1 => beat.with_member_epoch(if member.instance.is_some() && self.random.chance(2, 3) { -2 } else { -1 }),
            2 => beat.with_subscribed_topic_names(Some(vec![TopicName("topic-0".into())])),
            3 => beat,
            _ => beat.with_topic_partitions(Some(member.owned.clone())),
        };
        let request = request.with_member_id(member.id.clone()).with_instance_id(member.instance.clone());
        call(client.coordinators[0], 1, &request, |client, response| {
            client.member.generation = response.member_epoch;
            if let Some(assignment) = response.assignment {
                let topics = assignment.topic_partitions.into_iter();
                let owned = topics
                    .map(|it| TopicPartitions::default().with_topic_id(it.topic_id).with_partitions(it.partitions));
                client.member.owned = owned.collect();
            }
            client.on_group_error(response.error_code);
        })
    }

    pub(super) fn offsets(&mut self, Client { member, coordinators: [broker, _], .. }: &Client) -> Call {
        match self.random.below(20) {
            0 => call(*broker, 1, &DeleteGroupsRequest::default().with_groups_names(vec![group()]), |_, _| {}),
            1..10 => {
                let request = requests::offset_fetch(7).with_require_stable(self.random.chance(1, 2));
                call(*broker, 7, &request, |client, response| client.follow(0, response.error_code))
            }
            _ => {
                let mut request = requests::commit(self.offset(), "");
                if member.generation > 0 && self.random.chance(3, 4) {
                    (request.member_id, request.generation_id_or_member_epoch) = (member.id.clone(), member.generation);
                }
                call(*broker, if self.supports(ApiKey::OffsetCommit, 9) { 9 } else { 7 }, &request, |_, _| {})
            }
        }
    }
}
