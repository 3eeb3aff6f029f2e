//! Every advertised version of every API, and frames that are damaged at random.

use bytes::Bytes;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::*;
use kafka_protocol::protocol::Request;

use super::admin_requests::admin_sample;
use super::requests::{self, Compression, GROUP, Producer, TOPIC, batch, batch_with, group, topic};
use super::{KRAFT, LONDON, MODES, NOW_MS, Rig, decode, frame, text};
use crate::codec::advertised;
use crate::session::Outgoing;

/// A request, and a function that decodes its response or panics.
pub(super) type Sample = (Bytes, Box<dyn Fn(Bytes)>);

pub(super) fn sample<R: Request>(request: &R, version: i16) -> Sample {
    (frame(request, version), Box::new(move |response| drop(decode::<R>(response, version))))
}

/// Returns a request in which no array is empty, so that it exercises the whole layout.
pub(super) fn request(key: ApiKey, version: i16) -> Sample {
    let member = "member-1".into();
    macro_rules! samples {
        ($($key:ident => $request:expr,)*) => {
            match key {
                $(ApiKey::$key => sample(&$request, version),)*
                _ => admin_sample(key, version),
            }
        };
    }
    samples! {
        ApiVersions => ApiVersionsRequest::default(),
        SaslHandshake => SaslHandshakeRequest::default().with_mechanism("PLAIN".into()),
        SaslAuthenticate => SaslAuthenticateRequest::default().with_auth_bytes("token".into()),
        Metadata => requests::metadata(TOPIC),
        DescribeCluster => DescribeClusterRequest::default(),
        FindCoordinator => match version {
            ..4 => FindCoordinatorRequest::default().with_key(GROUP.into()).with_key_type((version == 1).into()),
            _ => FindCoordinatorRequest::default().with_coordinator_keys(vec![GROUP.into(), "other".into()]),
        },
        InitProducerId => match version {
            0 => InitProducerIdRequest::default().with_transactional_id(None),
            1 | 2 => Producer { id: -1, epoch: -1, ..Producer::FIRST }.init(),
            _ => Producer::FIRST.init(),
        },
        AddPartitionsToTxn => Producer::FIRST.add_partitions(&[0]),
        AddOffsetsToTxn => Producer::FIRST.add_offsets(),
        TxnOffsetCommit => Producer::FIRST.commit_offset(1),
        EndTxn => Producer::FIRST.end(version % 2 == 0),
        Produce => match Compression::ALL.get(version as usize - 3) {
            Some(compression) => requests::produce(-1, batch_with(&["a", "b"], *compression, NOW_MS, None)),
            None => Producer::FIRST.produce(0, &["a", "b"]),
        },
        Fetch => {
            let forgotten = fetch_request::ForgottenTopic::default().with_topic(topic()).with_partitions(vec![1]);
            requests::fetch(0).with_isolation_level((version % 2) as i8).with_forgotten_topics_data(if version >= 7 { vec![forgotten] } else { Vec::new() })
        },
        ListOffsets => requests::list_offsets(if version % 2 == 0 { -1 } else { NOW_MS }).with_isolation_level((version > 3).into()),
        DeleteRecords => requests::delete_records(0),
        OffsetForLeaderEpoch => {
            let wanted = offset_for_leader_epoch_request::OffsetForLeaderTopic::default().with_topic(topic());
            OffsetForLeaderEpochRequest::default().with_topics(vec![wanted.with_partitions(vec![Default::default()])])
        },
        JoinGroup => requests::join(&"".into(), "opaque").with_session_timeout_ms(6_000),
        SyncGroup => requests::sync(&member, 1, "share"),
        Heartbeat => HeartbeatRequest::default().with_group_id(group()),
        LeaveGroup => LeaveGroupRequest::default().with_group_id(group()).with_members(vec![Default::default(); usize::from(version >= 3)]),
        ConsumerGroupHeartbeat => {
            let owned = consumer_group_heartbeat_request::TopicPartitions::default().with_partitions(vec![0]);
            let request = requests::consumer_join("member-1").with_group_id(GroupId("modern".into()));
            if version == 0 { request } else { request.with_member_epoch(1).with_topic_partitions(Some(vec![owned])) }
        },
        OffsetCommit => requests::commit(1, "note"),
        OffsetFetch => requests::offset_fetch(version).with_require_stable(version >= 7),
        ListGroups => ListGroupsRequest::default().with_states_filter(vec!["Empty".into(); usize::from(version >= 4)]),
        DescribeGroups => DescribeGroupsRequest::default().with_groups(vec![group()]),
        DeleteGroups => DeleteGroupsRequest::default().with_groups_names(vec![group()]),
        CreateTopics => requests::create(&[1, 2, 3], &[("retention.ms", "600000")]),
        DeleteTopics => match version {
            ..6 => DeleteTopicsRequest::default().with_topic_names(vec![TopicName("topic-0".into())]),
            _ => DeleteTopicsRequest::default().with_topics(vec![Default::default()]),
        },
        CreatePartitions => {
            let wanted = create_partitions_request::CreatePartitionsTopic::default().with_name(topic()).with_count(2);
            let assignment = create_partitions_request::CreatePartitionsAssignment::default().with_broker_ids(vec![BrokerId(1)]);
            CreatePartitionsRequest::default().with_topics(vec![wanted.with_assignments((version % 2 == 0).then_some(vec![assignment]))])
        },
        DescribeConfigs => {
            let wanted = describe_configs_request::DescribeConfigsResource::default().with_resource_type(2).with_resource_name(TOPIC.into());
            DescribeConfigsRequest::default().with_resources(vec![wanted.with_configuration_keys(Some(vec!["retention.ms".into()]))])
        },
        IncrementalAlterConfigs => {
            let change = incremental_alter_configs_request::AlterableConfig::default().with_name("retention.ms".into()).with_value(Some("900000".into()));
            let wanted = incremental_alter_configs_request::AlterConfigsResource::default().with_resource_type(2).with_resource_name(TOPIC.into());
            IncrementalAlterConfigsRequest::default().with_resources(vec![wanted.with_configs(vec![change])])
        },
    }
}

fn samples() -> Vec<Sample> {
    let versions = |(key, min, max): (i16, i16, i16)| {
        let key = ApiKey::try_from(key).unwrap();
        (min..=max).map(move |version| request(key, version))
    };
    advertised().into_iter().flat_map(versions).collect()
}

#[test]
fn every_advertised_version_is_answered_and_no_shorter_frame_is() {
    let mut rig = super::versions::cluster(KRAFT, "version: fixed");
    rig.create(LONDON, &[1, 2, 3], &[]);
    rig.coordinator(1);
    for (frame, check) in samples() {
        for broker in 1..=4 {
            let socket = rig.connect(LONDON, broker);
            rig.session.on_frame(socket, frame.clone());
            let Some(Outgoing::Response(response)) = rig.receive(socket) else {
                panic!("{frame:?}: {:?}", rig.session.take_lines().last())
            };
            check(response);
        }
        // The layout must end exactly where the real request does.
        let socket = rig.connect(LONDON, 1);
        rig.session.on_frame(socket, frame.slice(..frame.len() - 1));
        assert_eq!(rig.receive(socket), Some(Outgoing::Close), "{frame:?}");
        let why = rig.session.take_lines().into_iter().rfind(|line| line.topic == "client").unwrap().text;
        assert!(why.contains("truncated") || why.contains("too short"), "{why}");
    }
    let verdict = rig.verdict();
    assert!(verdict.finished.judgement.is_clean(), "{}", text(&verdict));
}

#[test]
fn a_newer_api_versions_gets_the_supported_range_and_trailing_bytes_are_ignored() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.connect(LONDON, 1);
    let mut newer = frame(&ApiVersionsRequest::default(), 4).to_vec();
    newer[3] = 5;
    rig.session.on_frame(socket, newer.into());
    let response = rig.response::<ApiVersionsRequest>(socket, 0);
    assert_eq!(response.error_code, ResponseError::UnsupportedVersion.code());
    assert!(response.api_keys.iter().any(|api| (api.api_key, api.max_version) == (18, 4)));
    rig.session.on_frame(socket, [&frame(&MetadataRequest::default(), 9)[..], &[0; 3]].concat().into());
    assert_eq!(rig.response::<MetadataRequest>(socket, 9).brokers.len(), 4);
}

#[test]
fn a_corrupt_batch_is_refused_and_its_connection_stays_open() {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(LONDON, &[1, 2], &[]);
    let mut corrupt = batch(&["a"]).to_vec();
    *corrupt.last_mut().unwrap() ^= 1;
    assert_eq!(rig.write(leader, -1, corrupt.into()).0, ResponseError::CorruptMessage.code());
    assert_eq!(
        rig.write(leader, -1, [batch(&["a"]), batch(&["b"])].concat().into()).0,
        ResponseError::InvalidRecord.code()
    );
    assert_eq!(rig.write(leader, -1, batch(&["a"])), (0, 0));
    super::assert_prints(&rig.verdict(), &["DEGRADED", "writes of app@london rejected: they got CorruptMessage"]);
}

/// Overwrites, inserts or removes bytes. Extreme integers are the likeliest to reach a length or a count.
fn damage(frame: &[u8], random: &mut Random) -> Vec<u8> {
    const EXTREMES: [&[u8]; 6] = [
        &[0x7f, 0xff, 0xff, 0xff],
        &[0xff; 8],
        &[0x80, 0, 0, 0],
        &[0; 4],
        &[0xff, 0xff, 0xff, 0xff, 0x07],
        &[0x7f, 0xff],
    ];
    let mut frame = frame.to_vec();
    for _ in 0..random.within(1, 2) {
        let at = random.below(frame.len() as u64 + 1) as usize;
        let bytes = if random.chance(1, 2) { random.pick(&EXTREMES).to_vec() } else { vec![random.word() as u8] };
        let replaced = if random.chance(9, 10) { bytes.len() } else { random.below(9) as usize };
        frame.splice(at..frame.len().min(at + replaced), bytes);
    }
    frame
}

/// Gives a transactional sample's batch another producer id. If different records shared an id and a sequence, the
/// leader would drop some as duplicates, which is a real loss.
fn with_producer_id(sample: &[u8], id: i64) -> Vec<u8> {
    let batch = Producer::FIRST.batch(0x10, 0, &["a", "b"]);
    let mut frame = sample.to_vec();
    if let Some(start) = sample.windows(batch.len()).position(|bytes| batch == bytes) {
        frame[start..][43..51].copy_from_slice(&id.to_be_bytes());
    }
    frame
}

/// Gives the batch in a damaged copy of `sample` a valid checksum again, so that its damage gets past that check.
fn repair_checksum(frame: &mut [u8], sample: &[u8]) {
    // The leader epoch and the magic byte come before the checksum. A flexible version ends with three empty tag lists.
    let Some(epoch_at) = sample.windows(5).position(|bytes| bytes == [0xff, 0xff, 0xff, 0xff, 2]) else { return };
    let end = frame.len().saturating_sub(if sample[3] >= 9 { 3 } else { 0 });
    if let Ok([crc, rest]) = frame.get_disjoint_mut([epoch_at + 5..epoch_at + 9, epoch_at + 9..end]) {
        crc.copy_from_slice(&crc32c::crc32c(rest).to_be_bytes());
    }
}

/// A frame that made `kafka-protocol` allocate by a false count would abort this test.
#[test]
fn damaged_frames_affect_only_their_own_connection() {
    let samples: Vec<Bytes> = samples().into_iter().map(|(frame, _)| frame).collect();
    for (seed, mode) in (0..).zip(MODES) {
        let mut rig = Rig::new(mode);
        let mut random = Random::new(seed, Purpose::Process, 0);
        let bystander = rig.create(LONDON, &[1, 2, 3], &[]);
        // This mode's release lacks some versions.
        let offered = rig.call(bystander, 3, &ApiVersionsRequest::default()).api_keys;
        let is_offered = |frame: &&Bytes| {
            let key = i16::from(frame[1]);
            let version = i16::from(frame[3]);
            offered.iter().any(|api| api.api_key == key && api.max_version >= version)
        };
        let samples: Vec<&Bytes> = samples.iter().filter(is_offered).collect();
        let mut closed = 0;
        for number in 0..6_000 {
            let picked = random.pick(&samples);
            let sample = &with_producer_id(picked, 1_000_000 + number);
            let mut frame = damage(sample, &mut random);
            if frame.starts_with(&[0, 0]) {
                repair_checksum(&mut frame, sample);
            }
            let socket = rig.connect(LONDON, *random.pick(&[1, 1, 1, 2, 3, 4]));
            rig.session.on_frame(socket, frame.into());
            rig.wait(Span::from_ms(if random.chance(1, 4) { 70 } else { 1 }));
            closed += u32::from(rig.received.remove(&socket).is_some_and(|events| events == [Outgoing::Close]));
            rig.session.close(socket);
        }
        assert!((1_000..5_000).contains(&closed), "{closed} frames were refused");
        assert_eq!(rig.call(bystander, 9, &MetadataRequest::default()).brokers.len(), 4);
        // The checkers and the report must cope with whatever got through.
        let verdict = rig.verdict();
        assert!(
            verdict.finished.judgement.is_clean(),
            "{}",
            text(&verdict).lines().take(6).collect::<Vec<_>>().join("\n")
        );
    }
}
