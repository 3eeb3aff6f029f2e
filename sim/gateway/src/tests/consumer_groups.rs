//! Groups with the consumer protocol (KIP-848).

use faultline_types::application::Socket;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::consumer_group_heartbeat_request::TopicPartitions;
use kafka_protocol::messages::*;
use uuid::Uuid;

use super::requests::{TOPIC, commit, consumer_join, group, join, metadata, topic};
use super::{KRAFT, LONDON, Rig, assert_prints};

type Partitions = Vec<(Uuid, Vec<i32>)>;

fn heartbeat(member: &'static str, epoch: i32, owned: &Partitions) -> ConsumerGroupHeartbeatRequest {
    let owned =
        owned.iter().map(|(id, all)| TopicPartitions::default().with_topic_id(*id).with_partitions(all.clone()));
    let request = ConsumerGroupHeartbeatRequest::default().with_group_id(group()).with_member_id(member.into());
    request.with_member_epoch(epoch).with_topic_partitions(Some(owned.collect()))
}

impl Rig {
    /// Returns the member's epoch and its new assignment, which is empty if it has not changed.
    #[track_caller]
    fn beat(&mut self, socket: Socket, request: &ConsumerGroupHeartbeatRequest) -> (i32, Partitions) {
        let response = self.call(socket, 1, request);
        assert_eq!((response.error_code, response.member_id.as_ref()), (0, Some(&request.member_id)));
        let topics = response.assignment.into_iter().flat_map(|it| it.topic_partitions);
        (response.member_epoch, topics.map(|it| (it.topic_id, it.partitions)).collect())
    }
}

#[test]
fn a_partition_moves_by_topic_id_once_its_owner_has_revoked_it() {
    let mut rig = Rig::new(KRAFT);
    // The id of a second incarnation does not follow from the topic's name.
    rig.create(LONDON, &[1, 2], &[]);
    rig.administer(3, &DeleteTopicsRequest::default().with_topic_names(vec![topic()]));
    rig.create(LONDON, &[1, 2], &[]);
    let wanted = create_partitions_request::CreatePartitionsTopic::default().with_name(topic()).with_count(2);
    rig.administer(1, &CreatePartitionsRequest::default().with_topics(vec![wanted]));
    let (_, socket) = rig.coordinator(1);

    let (first_epoch, all) = rig.beat(socket, &consumer_join("first"));
    let id = rig.call(socket, 12, &metadata(TOPIC)).topics[0].topic_id;
    assert_eq!(all, [(id, vec![0, 1])]);
    let (epoch, none) = rig.beat(socket, &consumer_join("second"));
    let (_, kept) = rig.beat(socket, &heartbeat("first", first_epoch, &all));
    assert_eq!((none.len(), kept[0].1.len()), (0, 1));
    assert_eq!(rig.beat(socket, &heartbeat("first", first_epoch, &kept)).0, epoch);
    assert_eq!(rig.beat(socket, &heartbeat("second", epoch, &none)), (epoch, vec![(id, vec![1 - kept[0].1[0]])]));

    let errors = [first_epoch, epoch].map(|epoch| {
        let request = commit(0, "").with_member_id("first".into()).with_generation_id_or_member_epoch(epoch);
        rig.call(socket, 9, &request).topics[0].partitions[0].error_code
    });
    assert_eq!(errors, [ResponseError::StaleMemberEpoch.code(), 0]);
    assert_prints(&rig.verdict(), &["PASS", "2 rebalances, 1 commit"]);
}

#[test]
fn a_member_of_version_0_gets_an_id_and_a_topic_that_is_created_later() {
    let mut rig = Rig::new(KRAFT);
    let (_, socket) = rig.coordinator(1);
    let joined = rig.call(socket, 0, &consumer_join(""));
    assert_eq!((joined.error_code, joined.heartbeat_interval_ms), (0, 5_000));
    rig.create(LONDON, &[1, 2], &[]);
    let request = heartbeat("", joined.member_epoch, &Vec::new()).with_member_id(joined.member_id.unwrap());
    assert_eq!(rig.beat(socket, &request).1.len(), 1);
}

#[test]
fn an_invalid_heartbeat_gets_an_error_with_the_reason() {
    use ResponseError::{InvalidRegularExpression, InvalidRequest, UnsupportedAssignor};
    let mut rig = Rig::new(KRAFT);
    let (_, socket) = rig.coordinator(1);
    let join = || consumer_join("member");
    for (request, error, message) in [
        (consumer_join(""), InvalidRequest, "member id"),
        (join().with_group_id(GroupId::default()), InvalidRequest, "group id"),
        (join().with_member_epoch(-3), InvalidRequest, "at least -2"),
        (join().with_member_epoch(-2), InvalidRequest, "instance id"),
        (join().with_rebalance_timeout_ms(-1), InvalidRequest, "rebalance timeout"),
        (join().with_subscribed_topic_names(None), InvalidRequest, "subscription"),
        (join().with_topic_partitions(None), InvalidRequest, "empty list"),
        (join().with_server_assignor(Some("sticky".into())), UnsupportedAssignor, "uniform or range"),
        (join().with_subscribed_topic_regex(Some("ord(".into())), InvalidRegularExpression, "pattern is invalid"),
    ] {
        let response = rig.call(socket, 1, &request);
        assert_eq!(response.error_code, error.code(), "{message}");
        assert!(response.error_message.unwrap().contains(message), "{message}");
    }
}

#[test]
fn a_group_refuses_members_of_the_other_protocol_and_the_verdict_reports_it() {
    for is_classic in [true, false] {
        let mut rig = Rig::new(KRAFT);
        let (_, socket) = rig.coordinator(1);
        let classic = |rig: &mut Rig| rig.call(socket, 2, &join(&"".into(), "")).error_code;
        let modern = |rig: &mut Rig| rig.call(socket, 1, &consumer_join("member")).error_code;
        match is_classic {
            true => assert_eq!([classic(&mut rig), modern(&mut rig)], [0, ResponseError::GroupIdNotFound.code()]),
            false => {
                assert_eq!([modern(&mut rig), classic(&mut rig)], [0, ResponseError::InconsistentGroupProtocol.code()]);
            }
        }
        assert_prints(&rig.verdict(), &["group billing has members of both protocols"]);
    }
}

#[test]
fn an_empty_group_starts_over_after_a_classic_member_has_asked_for_an_id() {
    let mut rig = Rig::new(KRAFT);
    rig.create(LONDON, &[1, 2], &[]);
    let (_, socket) = rig.coordinator(1);
    rig.beat(socket, &consumer_join("first"));
    rig.call(socket, 1, &heartbeat("first", -1, &Vec::new()));
    rig.call(socket, 5, &join(&"".into(), "").with_session_timeout_ms(6_000));
    rig.sleep(7);
    assert_eq!(rig.beat(socket, &consumer_join("second")).0, 1);
    rig.finds(&[]);
}
