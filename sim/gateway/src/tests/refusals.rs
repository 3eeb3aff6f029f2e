//! Requests that Kafka refuses although each of their values is valid.

use kafka_protocol::ResponseError::{InvalidConfig, InvalidRequest};
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::*;

use super::requests::{TOPIC, batch, create, produce};
use super::{KRAFT, LONDON, Rig};

#[test]
fn a_property_is_checked_against_the_current_configuration() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, &[1, 2], &[("max.compaction.lag.ms", "5000")]);
    for (resource, name, value, error) in [
        ("1", "num.replica.fetchers", "16", InvalidRequest.code()),
        ("", "num.replica.fetchers", "8", 0),
        ("1", "num.replica.fetchers", "16", 0),
        ("1", "num.io.threads", "3", InvalidRequest.code()),
        ("", "listeners", "PLAINTEXT://:1", InvalidRequest.code()),
        (TOPIC, "min.compaction.lag.ms", "5001", InvalidConfig.code()),
        (TOPIC, "min.compaction.lag.ms", "5000", 0),
        (TOPIC, "remote.storage.enable", "true", InvalidConfig.code()),
    ] {
        let wanted = AlterConfigsResource::default()
            .with_resource_type(if resource == TOPIC { 2 } else { 4 })
            .with_resource_name(resource.into())
            .with_configs(vec![AlterableConfig::default().with_name(name.into()).with_value(Some(value.into()))]);
        let response = rig.call(socket, 1, &IncrementalAlterConfigsRequest::default().with_resources(vec![wanted]));
        assert_eq!(response.responses[0].error_code, error, "{name}={value}");
        rig.sleep(1);
    }

    let mut reserved = create(&[1], &[]);
    reserved.topics[0].name = TopicName("__cluster_metadata".into());
    assert_eq!(rig.call(socket, 7, &reserved).topics[0].error_code, InvalidRequest.code());
}

#[test]
fn a_response_has_the_append_time_that_the_log_has() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, &[1, 3], &[("message.timestamp.type", "LogAppendTime")]);
    let time = rig.call(socket, 9, &produce(-1, batch(&["a"]))).responses[0].partition_responses[0].log_append_time_ms;
    let found = rig.call(socket, 7, &super::requests::list_offsets(0));
    assert_eq!(found.topics[0].partitions[0].timestamp, time);
}
