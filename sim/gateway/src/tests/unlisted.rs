//! A scenario's topics that stay out of listings until they are named.

use std::collections::BTreeSet;

use kafka_protocol::ResponseError;
use kafka_protocol::messages::*;

use super::requests::{batch, create, metadata, produce};
use super::{KRAFT, LONDON, MODES, Rig, assert_prints};

const NAME: &str = "topic-0";
const KILL_LEADER: &[u8] = br#"{"fault": "kill", "process": "leader-of topic-0-0"}"#;

fn unlisted(mode: &str) -> Rig {
    let mut rig = Rig::new(mode);
    rig.session.unlist_topics();
    rig
}

/// Asserts that Metadata, DescribeLogDirs and the status each show exactly these topics, besides internal ones.
#[track_caller]
fn assert_lists(rig: &mut Rig, expected: &[&str]) {
    let socket = rig.connect(LONDON, 1);
    let topics = rig.call(socket, 9, &MetadataRequest::default().with_topics(None)).topics;
    let dirs = rig.call(socket, 2, &DescribeLogDirsRequest::default().with_topics(None)).results;
    let status = rig.session.status();
    let listings: [BTreeSet<&str>; 3] = [
        topics.iter().map(|topic| topic.name.as_ref().unwrap().as_str()).collect(),
        dirs.iter().flat_map(|dir| &dir.topics).map(|topic| topic.name.as_str()).collect(),
        status["leaders"].as_object().unwrap().keys().map(|name| name.rsplit_once('-').unwrap().0).collect(),
    ];
    for names in listings {
        assert_eq!(Vec::from_iter(names.into_iter().filter(|name| !name.starts_with("__"))), expected);
    }
}

fn create_on_two_brokers() -> CreateTopicsRequest {
    let mut request = create(&[2, 1], &[("min.insync.replicas", "1")]);
    request.topics[0].name = TopicName(NAME.into());
    request
}

#[test]
fn a_topic_has_the_scenarios_shape_in_the_first_response_that_names_it() {
    for mode in MODES {
        let mut rig = unlisted(mode);
        assert_lists(&mut rig, &[]);

        let found = rig.administer(9, &metadata(NAME).with_allow_auto_topic_creation(false)).topics.remove(0);
        assert_eq!((found.error_code, found.partitions.len(), found.partitions[0].isr_nodes.len()), (0, 1, 4));
        assert_lists(&mut rig, &[NAME]);
        let error = rig.administer(4, &create_on_two_brokers()).topics[0].error_code;
        assert_eq!(error, ResponseError::TopicAlreadyExists.code());
    }
}

#[test]
fn only_an_accepted_fault_lists_the_topic_that_it_names() {
    let mut rig = unlisted(KRAFT);
    rig.session.fault(br#"{"fault": "kil", "process": "leader-of topic-0-0"}"#).unwrap_err();
    assert_lists(&mut rig, &[]);
    rig.session.fault(KILL_LEADER).unwrap();
    assert!(rig.session.status()["leaders"]["topic-0-0"].is_string());
}

#[test]
fn a_client_can_create_its_own_topic_under_an_unlisted_name() {
    for mode in MODES {
        let mut rig = unlisted(mode);
        assert_eq!(rig.administer(4, &create_on_two_brokers()).topics[0].error_code, 0);
        assert_lists(&mut rig, &[NAME]);
        let mut write = produce(-1, batch(&["a"]));
        write.topic_data[0].name = TopicName(NAME.into());
        let leader = rig.connect(LONDON, 2);
        assert_eq!(rig.call(leader, 8, &write).responses[0].partition_responses[0].error_code, 0);

        rig.session.fault(KILL_LEADER).unwrap();
        rig.sleep(40);
        let socket = rig.connect(LONDON, 1);
        assert_eq!(rig.call(socket, 9, &metadata(NAME)).topics[0].partitions[0].isr_nodes, [BrokerId(1)]);
        assert_prints(&rig.verdict(), &["PASS", "1 record acknowledged"]);
    }
}
