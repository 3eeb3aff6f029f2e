//! Admin requests on a healthy cluster.

use faultline_types::application::Socket;
use faultline_types::time::Span;
use kafka_protocol::ResponseError::*;
use kafka_protocol::messages::*;
use kafka_protocol::records::RecordBatchDecoder;

use super::admin_requests::{
    OF_TOPIC, Resource, delete_offset, edit, feature, quotas, replace_configs, set_quota, topic_partitions,
};
use super::requests::{TOPIC, batch, commit, consumer_join, create, fetch, group, join, metadata, offset_fetch, topic};
use super::{KRAFT, LONDON, MODES, Rig, assert_prints};
use crate::security::Security;
use crate::security::sasl::Sasl;

impl Rig {
    /// Returns the value and the source of a property, according to broker 1.
    fn property(&mut self, (kind, owner): Resource, name: &'static str) -> String {
        let wanted = describe_configs_request::DescribeConfigsResource::default()
            .with_resource_type(kind)
            .with_resource_name(owner.into())
            .with_configuration_keys(Some(vec![name.into()]));
        let socket = self.connect(LONDON, 1);
        let found = &self.call(socket, 4, &DescribeConfigsRequest::default().with_resources(vec![wanted])).results[0]
            .configs[0];
        format!("{} from {}", found.value.as_deref().unwrap_or("null"), found.config_source)
    }
}

fn named(name: &'static str) -> CreateTopicsRequest {
    let mut request = create(&[1, 2], &[]);
    request.topics[0].name = TopicName(name.into());
    request
}

#[test]
fn edits_apply_to_the_stored_value_and_the_legacy_api_resets_the_rest() {
    const POLICY: &str = "cleanup.policy";
    for mode in MODES {
        let mut rig = Rig::new(mode);
        rig.create(LONDON, &[1, 2], &[]);
        for (request, error, value) in [
            (edit(OF_TOPIC, POLICY, 2, "compact").with_validate_only(true), 0, "delete from 5"),
            (edit(OF_TOPIC, POLICY, 2, "compact"), 0, "delete,compact from 1"),
            (edit(OF_TOPIC, POLICY, 3, "delete"), 0, "compact from 1"),
            (edit(OF_TOPIC, POLICY, 2, "nonsense"), InvalidConfig.code(), "compact from 1"),
            (edit(OF_TOPIC, "retention.ms", 2, "1"), InvalidConfig.code(), "compact from 1"),
        ] {
            assert_eq!(rig.administer(1, &request).responses[0].error_code, error);
            assert_eq!(rig.property(OF_TOPIC, POLICY), value);
        }
        rig.administer(2, &replace_configs("preallocate", "true"));
        assert_eq!([POLICY, "preallocate"].map(|name| rig.property(OF_TOPIC, name)), ["delete from 5", "true from 1"]);

        let errors = [("log.index.interval.bytes", "99"), ("ssl.key.password", "hunter2"), ("log.dirs", "/a")]
            .map(|(name, value)| rig.administer(1, &edit((4, ""), name, 0, value)).responses[0].error_code);
        assert_eq!(errors, [0, InvalidRequest.code(), InvalidRequest.code()]);
        let own = rig.connect(LONDON, 1);
        assert_eq!(rig.call(own, 1, &edit((4, "1"), "ssl.key.password", 0, "hunter2")).responses[0].error_code, 0);
        rig.sleep(2);
        assert_eq!(rig.property(OF_TOPIC, "index.interval.bytes"), "99 from 3");
        assert_eq!(rig.property((4, "1"), "ssl.key.password"), "null from 2");
        assert!(!format!("{:?}", rig.session.recording().scenario.applications).contains("hunter2"));
        assert_prints(&rig.verdict(), &["PASS", "preallocate", "log.index.interval.bytes"]);
    }
}

#[test]
fn a_name_collides_only_while_the_other_topic_exists_and_an_id_deletes_one_incarnation() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let created = rig.administer(7, &named("a.b")).topics.remove(0);
        assert_eq!((created.num_partitions, created.replication_factor), (1, 2));
        assert_eq!(rig.administer(7, &named("a_b")).topics[0].error_code, InvalidTopicException.code());
        let by_id = delete_topics_request::DeleteTopicState::default().with_name(None).with_topic_id(created.topic_id);
        let delete = DeleteTopicsRequest::default().with_topics(vec![by_id]);
        assert_eq!(rig.administer(6, &delete).responses[0].error_code, 0);
        assert_eq!(rig.administer(7, &named("a_b").with_validate_only(true)).topics[0].error_code, 0);
        assert_eq!(rig.administer(7, &named("a.b")).topics[0].error_code, 0);
        assert_eq!(rig.administer(6, &delete).responses[0].error_code, UnknownTopicId.code());
    }
}

#[test]
fn new_partitions_get_the_given_replicas_and_are_described_in_pages() {
    use create_partitions_request::{CreatePartitionsAssignment, CreatePartitionsTopic};
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let socket = rig.create(LONDON, &[1, 2], &[]);
        for (count, ids, is_valid) in
            [(2, &[4][..], false), (2, &[4, 4], false), (2, &[4, 9], false), (3, &[4, 3], false), (2, &[4, 3], true)]
        {
            let replicas =
                CreatePartitionsAssignment::default().with_broker_ids(ids.iter().copied().map(BrokerId).collect());
            let wanted = CreatePartitionsTopic::default().with_name(topic()).with_count(count);
            let request =
                CreatePartitionsRequest::default().with_topics(vec![wanted.with_assignments(Some(vec![replicas]))]);
            let error = if is_valid { 0 } else { InvalidReplicaAssignment.code() };
            assert_eq!(rig.administer(3, &request).results[0].error_code, error, "{ids:?}");
        }
        assert_eq!(rig.call(socket, 9, &metadata(TOPIC)).topics[0].partitions[1].replica_nodes, [4, 3].map(BrokerId));
        if mode == KRAFT {
            let pages = [0, 1].map(|first| {
                let page = rig.call(socket, 0, &topic_partitions(first).with_response_partition_limit(1));
                (page.topics[0].partitions[0].leader_id.0, page.next_cursor.map(|it| it.partition_index))
            });
            assert_eq!(pages, [(1, Some(1)), (4, None)]);
        }
    }
}

#[test]
fn an_offset_is_deleted_durably_unless_a_member_subscribes_to_its_topic() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        rig.create(LONDON, &[1, 2, 3, 4], &[]);
        let (coordinator, socket) = rig.coordinator(1);
        assert_eq!(rig.call(socket, 0, &delete_offset()).error_code, GroupIdNotFound.code());
        rig.call(socket, 7, &commit(0, ""));
        let member = rig.call(socket, 2, &join(&"".into(), "\0\0\0\0\0\x01\0\x06orders")).member_id;
        let delete = |rig: &mut Rig| rig.call(socket, 0, &delete_offset()).topics[0].partitions[0].error_code;
        let offset =
            |rig: &mut Rig, socket| rig.call(socket, 5, &offset_fetch(5)).topics[0].partitions[0].committed_offset;
        assert_eq!((delete(&mut rig), offset(&mut rig, socket)), (GroupSubscribedToTopic.code(), 0));
        rig.call(socket, 0, &LeaveGroupRequest::default().with_group_id(group()).with_member_id(member));
        assert_eq!((delete(&mut rig), offset(&mut rig, socket)), (0, -1));
        rig.sleep(1);
        rig.kill_broker(coordinator);
        let (_, successor) = rig.coordinator(coordinator % 4 + 1);
        assert_eq!(offset(&mut rig, successor), -1);
        assert_prints(&rig.verdict(), &["PASS"]);
    }
}

#[test]
fn a_member_with_a_pattern_gets_later_topics_and_is_described_and_removed() {
    let mut rig = Rig::new(KRAFT);
    rig.create(LONDON, &[1, 2], &[]);
    let (_, socket) = rig.coordinator(1);
    let join = consumer_join("me").with_subscribed_topic_names(None).with_instance_id(Some("one".into()));
    let joined = rig.call(socket, 1, &join.with_subscribed_topic_regex(Some("ord.*".into())));
    assert_eq!(joined.assignment.unwrap().topic_partitions.len(), 1);
    rig.administer(7, &named("orders-eu"));
    rig.administer(7, &named("records"));
    let heartbeat = ConsumerGroupHeartbeatRequest::default().with_group_id(group()).with_member_id("me".into());
    rig.call(socket, 1, &heartbeat.with_member_epoch(joined.member_epoch));

    let describe = ConsumerGroupDescribeRequest::default().with_group_ids(vec![group()]);
    let member = rig.call(socket, 1, &describe).groups.remove(0).members.remove(0);
    let topics: Vec<_> = member.assignment.topic_partitions.iter().map(|it| it.topic_name.as_str()).collect();
    assert_eq!((member.member_id.as_str(), topics), ("me", vec!["orders", "orders-eu"]));
    let listed = ["Consumer", "Classic"].map(|kind| {
        rig.call(socket, 5, &ListGroupsRequest::default().with_types_filter(vec![kind.into()])).groups.len()
    });
    assert_eq!(listed, [1, 0]);
    let as_classic = rig.call(socket, 6, &DescribeGroupsRequest::default().with_groups(vec![group()]));
    assert_eq!(as_classic.groups[0].error_code, GroupIdNotFound.code());

    let instance = leave_group_request::MemberIdentity::default().with_group_instance_id(Some("one".into()));
    rig.call(socket, 3, &LeaveGroupRequest::default().with_group_id(group()).with_members(vec![instance]));
    assert_eq!(rig.call(socket, 1, &describe).groups[0].group_state.as_str(), "Empty");
    assert_prints(&rig.verdict(), &["PASS"]);
}

#[test]
fn metadata_version_is_downgraded_only_on_request_and_within_its_format() {
    let mut rig = Rig::new(KRAFT);
    let refused = InvalidUpdateVersion.code();
    for (level, kind, expected) in
        [(29, 1, (refused, 27)), (25, 1, (refused, 27)), (21, 2, (refused, 27)), (25, 2, (0, 25))]
    {
        let error = rig.administer(2, &feature("metadata.version", level, kind)).error_code;
        let features = rig.administer(4, &ApiVersionsRequest::default()).finalized_features;
        let now = features.iter().find(|it| it.name.as_str() == "metadata.version").unwrap().max_version_level;
        assert_eq!((error, now), expected, "level {level}");
    }
}

#[test]
fn the_verdict_names_what_clients_needed_and_did_not_get() {
    let mut rig = Rig::new(KRAFT);
    assert_eq!(
        [-1.0, 1e6].map(|it| rig.administer(1, &set_quota(it)).entries[0].error_code),
        [InvalidRequest.code(), 0]
    );
    assert_eq!(["alice", "bob"].map(|user| rig.administer(1, &quotas(user)).entries.unwrap().len()), [1, 0]);
    assert_eq!(rig.administer(3, &DescribeAclsRequest::default()).error_code, SecurityDisabled.code());
    assert_eq!(rig.administer(1, &ShareGroupHeartbeatRequest::default()).error_code, UnsupportedVersion.code());
    rig.administer(2, &feature("transaction.version", 1, 2));
    let socket = rig.connect(LONDON, 1);
    rig.send(socket, 2, &CreateDelegationTokenRequest::default());
    assert_prints(&rig.verdict(), &["quotas", "KIP-932", "transaction.version", "CreateDelegationToken"]);
}

#[test]
fn a_commit_and_its_tombstone_are_read_from_the_offsets_topic() {
    let mut rig = Rig::with(
        KRAFT,
        "cluster: {kafka: {options: {offsets.topic.num.partitions: 1}}}\nschedule: {faults: []}",
        u64::MAX,
    );
    rig.create(LONDON, &[1, 2], &[]);
    let (_, socket) = rig.coordinator(1);
    rig.call(socket, 7, &commit(7, "note"));
    rig.call(socket, 0, &delete_offset());
    let mut request = fetch(0);
    request.topics[0].topic = TopicName("__consumer_offsets".into());
    let mut bytes = rig.call(socket, 11, &request).responses.remove(0).partitions.remove(0).records.unwrap();
    let records: Vec<_> =
        RecordBatchDecoder::decode_all(&mut bytes).unwrap().into_iter().flat_map(|it| it.records).collect();
    assert_eq!(records[0].key.as_deref().unwrap(), b"\0\x01\0\x07billing\0\x06orders\0\0\0\0");
    assert!(records[0].value.as_ref().unwrap().starts_with(b"\0\x03\0\0\0\0\0\0\0\x07\xff\xff\xff\xff\0\x04note"));
    assert_eq!((&records[1].key, &records[1].value), (&records[0].key, &None));
    assert_prints(&rig.verdict(), &["PASS"]);
}

#[test]
fn scram_users_are_described_with_their_enabled_mechanisms() {
    let mut rig = Rig::new(KRAFT);
    let sasl = Sasl::new(&["PLAIN".into(), "SCRAM-SHA-256".into()], &[("alice".into(), "secret".into())]).unwrap();
    let socket = Socket(0);
    let security = Security { sasl: Some(sasl.into()), ..Security::default() };
    rig.session.open_secured(socket, LONDON, faultline_types::id::BrokerId(1), security);
    rig.call(socket, 1, &SaslHandshakeRequest::default().with_mechanism("PLAIN".into()));
    rig.call(socket, 1, &SaslAuthenticateRequest::default().with_auth_bytes("\0alice\0secret".into()));
    let found = rig.call(socket, 0, &DescribeUserScramCredentialsRequest::default()).results.remove(0);
    let mechanisms: Vec<_> = found.credential_infos.iter().map(|it| it.mechanism).collect();
    assert_eq!((found.user.as_str(), mechanisms), ("alice", vec![1]));
}

#[test]
fn topics_that_are_deleted_in_one_metadata_batch_lose_no_records() {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(LONDON, &[1, 2], &[]);
    rig.write(leader, -1, batch(&["a"]));
    let other = rig.connect(LONDON, 2);
    // With both brokers connected to the controller, the deletions arrive within its linger time.
    rig.call(other, 7, &named("scratch"));
    rig.sleep(1);
    for (socket, name) in [(other, "scratch"), (leader, TOPIC)] {
        rig.send(socket, 3, &DeleteTopicsRequest::default().with_topic_names(vec![TopicName(name.into())]));
        rig.wait(Span::from_ms(8));
    }
    rig.sleep(1);
    assert_prints(&rig.verdict(), &["PASS"]);
}
