//! Topics, their configuration, and metadata.

use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::*;

use super::requests::{TOPIC, batch, create, metadata, topic};
use super::{FRANKFURT, KRAFT, LONDON, MODES, Rig, assert_prints};

#[test]
fn metadata_creates_a_topic_on_request_and_names_the_ports_of_the_callers_site() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let socket = rig.connect(FRANKFURT, 1);
        let mut error = |request: MetadataRequest| rig.call(socket, 9, &request).topics[0].error_code;
        assert_eq!(
            error(metadata(TOPIC).with_allow_auto_topic_creation(false)),
            ResponseError::UnknownTopicOrPartition.code()
        );
        assert_eq!(error(metadata("no spaces")), ResponseError::InvalidTopicException.code());
        let pending =
            if mode == KRAFT { ResponseError::UnknownTopicOrPartition } else { ResponseError::LeaderNotAvailable };
        assert_eq!(error(metadata(TOPIC)), pending.code());
        rig.sleep(2);
        let found = rig.call(socket, 9, &metadata(TOPIC));
        assert_eq!(found.brokers.iter().map(|it| it.port).collect::<Vec<_>>(), [9_011, 9_012, 9_013, 9_014]);
        assert_eq!((found.topics[0].partitions.len(), found.topics[0].partitions[0].isr_nodes.len()), (10, 4));
    }
}

#[test]
fn a_deleted_topic_frees_its_bytes_and_starts_again_at_offset_0() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        for value in ["first", "second"] {
            let leader = rig.create(LONDON, &[1, 2, 3], &[]);
            assert_eq!(rig.write(leader, -1, batch(&[value])), (0, 0));
            assert!(rig.read(leader, 0).records.unwrap().ends_with(format!("{value}\0").as_bytes()));
            let deleted = rig.administer(3, &DeleteTopicsRequest::default().with_topic_names(vec![topic()]));
            assert_eq!((deleted.responses[0].error_code, rig.session.status()["stored_bytes"].as_u64()), (0, Some(0)));
        }
        assert_prints(&rig.verdict(), &["PASS", "2 records acknowledged, 2 records fetched"]);
    }
}

#[test]
fn an_invalid_topic_is_refused() {
    let mut rig = Rig::new(KRAFT);
    let sized = |partitions, factor| {
        let wanted = create(&[], &[]).topics.remove(0).with_assignments(Vec::new());
        CreateTopicsRequest::default()
            .with_topics(vec![wanted.with_num_partitions(partitions).with_replication_factor(factor)])
    };
    let table = [
        (create(&[1, 9], &[]), ResponseError::InvalidReplicaAssignment),
        (create(&[1, 1], &[]), ResponseError::InvalidReplicaAssignment),
        (create(&[1], &[("retention.ms", "soon")]), ResponseError::InvalidConfig),
        (create(&[1], &[("retention", "1")]), ResponseError::InvalidConfig),
        (sized(0, 1), ResponseError::InvalidPartitions),
        (sized(1, 5), ResponseError::InvalidReplicationFactor),
        (sized(i32::MAX, 1), ResponseError::PolicyViolation),
    ];
    for (request, error) in table {
        assert_eq!(rig.administer(4, &request).topics[0].error_code, error.code(), "{request:?}");
    }
    let errors = [true, false, false]
        .map(|is_dry_run| rig.administer(4, &sized(1, 1).with_validate_only(is_dry_run)).topics[0].error_code);
    assert_eq!(errors, [0, 0, ResponseError::TopicAlreadyExists.code()]);
}

#[test]
fn a_topic_shows_its_own_and_its_inherited_properties() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        rig.create(LONDON, &[1, 2, 3], &[("cleanup.policy", "compact"), ("preallocate", "true")]);
        let change = AlterableConfig::default().with_name("min.insync.replicas".into()).with_value(Some("1".into()));
        let resource = AlterConfigsResource::default().with_resource_type(2).with_resource_name(TOPIC.into());
        let request =
            IncrementalAlterConfigsRequest::default().with_resources(vec![resource.with_configs(vec![change])]);
        assert_eq!(rig.administer(0, &request).responses[0].error_code, 0);
        let resource = DescribeConfigsResource::default().with_resource_type(2).with_resource_name(TOPIC.into());
        let configs = rig
            .administer(3, &DescribeConfigsRequest::default().with_resources(vec![resource]))
            .results
            .remove(0)
            .configs;
        let find = |name| {
            configs
                .iter()
                .find(|it| it.name.as_str() == name)
                .map(|it| (it.value.as_deref().unwrap(), it.config_source))
        };
        assert_eq!(
            ["cleanup.policy", "min.insync.replicas", "retention.ms"].map(find),
            [Some(("compact", 1)), Some(("1", 1)), Some(("604800000", 5))]
        );
        assert_prints(&rig.verdict(), &["the topic property preallocate"]);
    }
}

#[test]
fn a_topic_that_metadata_creates_again_has_none_of_its_former_properties() {
    let mut rig = Rig::new(super::MODES[1]);
    let socket = rig.create(LONDON, &[1, 2], &[("retention.ms", "900000")]);
    rig.administer(3, &DeleteTopicsRequest::default().with_topic_names(vec![super::requests::topic()]));
    rig.call(socket, 9, &super::requests::metadata(super::requests::TOPIC));
    rig.sleep(2);
    assert!(rig.session.status()["leaders"]["orders-0"].is_string());
    rig.finds(&[]);
}
