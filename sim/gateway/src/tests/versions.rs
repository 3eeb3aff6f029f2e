//! The versions and features that depend on the cluster's release, and what the newer versions add.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::*;

use super::requests::{Producer, TOPIC, batch, commit, create, fetch, metadata, offset_fetch, produce, topic};
use super::{KRAFT, LONDON, MODES, Rig};
use crate::session::Outgoing;

pub(super) fn cluster(base: &str, kafka: &str) -> Rig {
    Rig::with(base, &format!("cluster: {{kafka: {{{kafka}}}}}\nschedule: {{faults: []}}"), u64::MAX)
}

#[test]
fn a_cluster_offers_the_versions_and_features_of_its_release() {
    let apis = [ApiKey::Produce, ApiKey::InitProducerId, ApiKey::EndTxn, ApiKey::ConsumerGroupHeartbeat];
    let table = [
        (KRAFT, "version: 4.1.1", [13, 5, 5, 1], Some(2)),
        (KRAFT, "options: {transaction.version: 1}", [13, 5, 5, 1], Some(1)),
        (KRAFT, "options: {transaction.version: 0}", [13, 5, 5, 1], None),
        (KRAFT, "version: 3.7.2", [10, 4, 3, 0], None),
        (MODES[1], "version: fixed", [11, 5, 4, 0], None),
        (MODES[1], "version: 2.7.1", [8, 4, 2, -1], None),
        (MODES[1], "version: 2.4.1", [8, 2, 1, -1], None),
    ];
    for (base, kafka, highest, level) in table {
        let mut rig = cluster(base, kafka);
        let socket = rig.connect(LONDON, 1);
        let offer = rig.call(socket, 3, &ApiVersionsRequest::default());
        let of =
            |key: ApiKey| offer.api_keys.iter().find(|it| it.api_key == key as i16).map_or(-1, |it| it.max_version);
        let feature = offer.finalized_features.iter().find(|it| it.name.as_str() == "transaction.version");
        assert_eq!((apis.map(of), feature.map(|it| it.max_version_level)), (highest, level), "{kafka}");
        rig.send(socket, 5, &Producer::FIRST.end(true));
        assert_eq!(rig.receive(socket) == Some(Outgoing::Close), highest[2] < 5, "{kafka}");
    }
}

#[test]
fn a_topic_is_found_by_its_id_until_it_is_deleted_and_created_again() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, &[1, 2], &[]);
    let first = rig.call(socket, 12, &metadata(TOPIC)).topics[0].topic_id;
    let by_id = MetadataRequest::default()
        .with_topics(Some(vec![MetadataRequestTopic::default().with_name(None).with_topic_id(first)]));
    let found = rig.call(socket, 12, &by_id).topics.remove(0);
    assert_eq!((found.error_code, found.name, found.partitions.len()), (0, Some(topic()), 1));

    rig.administer(3, &DeleteTopicsRequest::default().with_topic_names(vec![topic()]));
    rig.create(LONDON, &[1, 2], &[]);
    let second = rig.call(socket, 12, &metadata(TOPIC)).topics[0].topic_id;
    assert!(!first.is_nil() && !second.is_nil() && first != second);
    let gone = rig.call(socket, 12, &by_id).topics;
    let gone: Vec<_> = gone.iter().map(|it| (it.error_code, it.topic_id)).collect();
    assert_eq!(gone, [(ResponseError::UnknownTopicId.code(), first)]);
}

#[test]
fn a_follower_names_the_leader_with_its_address_from_produce_10_on() {
    let mut rig = Rig::new(KRAFT);
    rig.create(LONDON, &[1, 2], &[]);
    let follower = rig.connect(LONDON, 2);
    for (version, leader, ports) in [(9, -1, vec![]), (10, 1, vec![9_001])] {
        let response = rig.call(follower, version, &produce(-1, batch(&["a"])));
        let result = &response.responses[0].partition_responses[0];
        assert_eq!(result.error_code, ResponseError::NotLeaderOrFollower.code());
        assert_eq!(result.current_leader.leader_id.0, leader);
        assert_eq!(response.node_endpoints.iter().map(|it| it.port).collect::<Vec<_>>(), ports);
    }
}

#[test]
fn each_release_offers_the_versions_that_real_brokers_do() {
    let served = Vec::from_iter(crate::codec::advertised().into_iter().map(|(key, ..)| format!("{key}:")));
    for row in include_str!("api-versions.tsv").lines().filter(|row| !row.starts_with('#')) {
        let [release, mode, real] = Vec::from_iter(row.split('\t'))[..] else { panic!("{row}") };
        let mut rig = cluster(MODES[usize::from(mode == "zookeeper")], &format!("version: {release}"));
        let socket = rig.connect(LONDON, 1);
        let mut offered = rig.call(socket, 0, &ApiVersionsRequest::default()).api_keys;
        offered.sort_by_key(|api| api.api_key);
        let offered = offered.iter().map(|api| format!("{}:{}:{}", api.api_key, api.min_version, api.max_version));
        let real = real.split(' ').filter(|api| served.iter().any(|key| api.starts_with(key)));
        assert_eq!(Vec::from_iter(offered), Vec::from_iter(real), "{release} {mode}");
    }
}

#[test]
fn records_and_offsets_go_by_topic_id_and_a_fetch_names_the_leader() {
    let mut rig = cluster(KRAFT, "version: 4.4.0");
    let leader = rig.create(LONDON, &[1, 2], &[]);
    let id = rig.call(leader, 13, &metadata(TOPIC)).topics[0].topic_id;
    let mut write = produce(-1, batch(&["a"]));
    for (id, error) in [(uuid::Uuid::max(), ResponseError::UnknownTopicId.code()), (id, 0)] {
        write.topic_data[0].topic_id = id;
        let written = rig.call(leader, 13, &write).responses.remove(0);
        assert_eq!((written.topic_id, written.partition_responses[0].error_code), (id, error));
    }

    let mut read = fetch(0).with_session_epoch(0);
    read.topics[0].topic_id = id;
    let session = rig.call(leader, 18, &read).session_id;
    let again = rig.call(leader, 18, &fetch(0).with_topics(Vec::new()).with_session_id(session).with_session_epoch(1));
    assert_eq!((again.responses[0].topic_id, again.responses[0].partitions[0].high_watermark), (id, 1));
    let stranger = rig.connect(LONDON, 3);
    let hinted = rig.call(stranger, 16, &read);
    assert_eq!(
        (hinted.responses[0].partitions[0].current_leader.leader_id.0, hinted.node_endpoints[0].port),
        (1, 9_001)
    );

    let (_, coordinator) = rig.coordinator(1);
    let (mut stored, mut all) = (commit(1, ""), offset_fetch(10));
    (stored.topics[0].topic_id, all.groups[0].topics) = (id, None);
    rig.call(coordinator, 10, &stored);
    let found = rig.call(coordinator, 10, &all).groups.remove(0).topics.remove(0);
    assert_eq!((found.topic_id, found.partitions[0].committed_offset), (id, 1));
}

#[test]
fn kafka_3_answers_the_versions_that_kafka_4_has_removed() {
    const ORDERS: &[u8] = b"\0\0\0\x01\0\x06orders";
    const PARTITION_0: &[u8] = b"\0\0\0\x01\0\0\0\0";
    const OFFSET_1: &[u8] = b"\0\0\0\0\0\0\0\x01";
    const NEW: &[u8] = b"\0\0\0\x01\0\x01t";
    const DEFINITION: &[u8] = b"\0\0\0\x01\0\x01\0\0\0\0\0\0\0\0\0\0\x75\x30";
    const PROPERTY: &[u8] = b"\x02\0\x06orders\0\0\0\x01\0\x0bpreallocate";
    let mut rig = cluster(KRAFT, "version: 3.9.1");
    let leader = rig.create(LONDON, &[1, 2], &[]);
    rig.write(leader, -1, batch(&["a"]));
    let (_, coordinator) = rig.coordinator(1);

    let mut check = |socket, key: ApiKey, version: u8, request: &[&[u8]], expected: &[&[u8]]| {
        let header = [0, key as u8, 0, version, 0, 0, 0, 7, 0, 0];
        rig.session.on_frame(socket, [&header, &request.concat()[..]].concat().into());
        let Some(Outgoing::Response(response)) = rig.receive(socket) else { panic!("{key:?} {version}") };
        assert_eq!(response[8..], expected.concat(), "{key:?} {version}");
    };
    check(leader, ApiKey::CreateTopics, 1, &[NEW, DEFINITION, b"\x01"], &[NEW, b"\0\0\xff\xff"]);
    check(leader, ApiKey::CreateTopics, 0, &[NEW, DEFINITION], &[NEW, b"\0\0"]);
    check(leader, ApiKey::DeleteTopics, 0, &[NEW, b"\0\0\x75\x30"], &[NEW, b"\0\0"]);
    let latest: &[&[u8]] = &[&[0xff; 4], ORDERS, PARTITION_0, &[0xff; 8], b"\0\0\0\x01"];
    check(leader, ApiKey::ListOffsets, 0, latest, &[ORDERS, PARTITION_0, b"\0\0\0\0\0\x01", OFFSET_1]);
    check(
        leader,
        ApiKey::OffsetForLeaderEpoch,
        0,
        &[ORDERS, PARTITION_0, &[0; 4]],
        &[ORDERS, PARTITION_0, b"\0\0", OFFSET_1],
    );
    let described: &[&[u8]] = &[OFFSET_1, b"\0\0\xff\xff", PROPERTY, b"\0\x05false\0\x01\0"];
    check(leader, ApiKey::DescribeConfigs, 0, &[b"\0\0\0\x01", PROPERTY], described);
    // A message set of format 0 with the value `b`.
    let set = &[b"\0\0\0\x1b", OFFSET_1, b"\0\0\0\x0f\xc8\xd6\x6b\x88\0\0\xff\xff\xff\xff\0\0\0\x01\x62"].concat();
    check(
        leader,
        ApiKey::Produce,
        0,
        &[b"\xff\xff\0\0\x75\x30", ORDERS, PARTITION_0, set],
        &[ORDERS, PARTITION_0, b"\0\0", OFFSET_1],
    );
    let read: &[&[u8]] = &[&[0xff; 4], &[0; 8], ORDERS, PARTITION_0, OFFSET_1, b"\0\x01\0\0"];
    check(leader, ApiKey::Fetch, 0, read, &[ORDERS, PARTITION_0, &[0; 9], b"\x02", set]);
    let group = super::requests::GROUP.as_bytes();
    let commit: &[&[u8]] =
        &[&[0, group.len() as u8], group, b"\xff\xff\xff\xff\0\0", ORDERS, PARTITION_0, OFFSET_1, &[0xff; 10]];
    check(coordinator, ApiKey::OffsetCommit, 1, commit, &[ORDERS, PARTITION_0, b"\0\0"]);
    assert_eq!(rig.call(coordinator, 7, &offset_fetch(7)).topics[0].partitions[0].committed_offset, 1);
}

#[test]
fn zookeeper_mode_answers_a_change_of_topics_once_its_metadata_has_it() {
    let mut rig = Rig::new(MODES[1]);
    let any = rig.connect(LONDON, 1);
    let controller = rig.call(any, 9, &MetadataRequest::default()).controller_id.0;
    let socket = rig.connect(LONDON, controller);
    let listing = metadata(TOPIC).with_allow_auto_topic_creation(false);

    assert_eq!(rig.call(socket, 7, &create(&[1, 3], &[])).topics[0].error_code, 0);
    assert_eq!(rig.call(socket, 9, &listing).topics[0].partitions[0].leader_id.0, 1);
    rig.call(socket, 5, &DeleteTopicsRequest::default().with_topic_names(vec![topic()]).with_timeout_ms(30_000));
    assert_eq!(rig.call(socket, 9, &listing).topics[0].partitions, []);
    rig.sleep(5);
    let hurried = rig.call(socket, 7, &create(&[1, 3], &[]).with_timeout_ms(1));
    assert_eq!(hurried.topics[0].error_code, ResponseError::RequestTimedOut.code());
}

#[test]
fn a_single_node_lists_a_new_topic_at_once_also_before_kip_1166() {
    let mut rig = cluster("one-broker", "version: 3.9.1");
    let socket = rig.connect(0, 1);
    assert_eq!(rig.call(socket, 7, &create(&[1], &[])).topics[0].error_code, 0);
    assert_eq!(rig.call(socket, 12, &metadata(TOPIC)).topics[0].partitions.len(), 1);
}
