//! The metadata that a broker publishes to its replicas.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, Topic, TopicId};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::image::Image;
use serde::Serialize;
use serde_json::{Value, json};

/// Configuration properties by name.
pub type Properties = BTreeMap<&'static str, String>;

/// Beginnings of the properties that replication reads.
const RELEVANT: [&str; 6] = ["log.", "replica.", "min.insync.", "message.", "num.replica.", "producer.id."];

/// The default of `offsets.topic.segment.bytes` and `transaction.state.log.segment.bytes`.
const INTERNAL_SEGMENT_BYTES: &str = "104857600";

#[derive(PartialEq, Serialize)]
struct Registration {
    id: BrokerId,
    epoch: i64,
    fenced: bool,
    shutting_down: bool,
}

/// Returns the properties of a configuration that concern replication.
pub fn properties(config: &BrokerConfig) -> Properties {
    let mut all = Properties::from_iter(config.values());
    all.retain(|name, value| !value.is_empty() && RELEVANT.iter().any(|prefix| name.starts_with(prefix)));
    all
}

/// Returns all brokers, the `wanted` topics and their changed partitions, or `None` if replicas would notice no change.
pub fn change(old: &Image, new: &Image, config: &BrokerConfig, wanted: fn(Topic) -> bool) -> Option<Value> {
    let mut partitions = Vec::new();
    for (id, partition) in new.partitions().filter(|(id, _)| wanted(id.topic)) {
        let is_same_topic = old.topic_id(id.topic) == new.topic_id(id.topic);
        if !is_same_topic || old.partition(id).is_none_or(|known| known.state != partition.state) {
            partitions.push(json!({"partition": id, "replicas": partition.replicas, "state": partition.state}));
        }
    }

    let has_new_configs = old.configs() != new.configs() || topics(old) != topics(new);
    if partitions.is_empty() && !has_new_configs && brokers(old) == brokers(new) {
        return None;
    }

    let describe = |(topic, id)| {
        let config = has_new_configs.then(|| topic_properties(new, topic, config));
        json!({"topic": topic, "id": id, "config": config})
    };
    let topics: Vec<_> = topics(new).into_iter().filter(|(topic, _)| wanted(*topic)).map(describe).collect();
    Some(json!({"brokers": brokers(new), "topics": topics, "partitions": partitions}))
}

fn topics(image: &Image) -> BTreeMap<Topic, TopicId> {
    let first_partitions = image.partitions().filter(|(id, _)| id.partition == 0);
    first_partitions.map(|(id, _)| (id.topic, image.topic_id(id.topic))).collect()
}

fn brokers(image: &Image) -> Vec<Registration> {
    let all = image.brokers();
    all.map(|(id, it)| Registration { id, epoch: it.broker_epoch, fenced: it.fenced, shutting_down: it.shutting_down })
        .collect()
}

/// Returns a topic's effective configuration, under the names of the broker's properties.
fn topic_properties(image: &Image, topic: Topic, config: &BrokerConfig) -> Properties {
    let mut all = properties(image.configs().overlay(Resource::Topic(topic), config).as_ref().unwrap_or(config));
    // Kafka creates its internal topics with these properties. The model has them built in.
    if topic.is_internal() {
        all.insert("log.cleanup.policy", "compact".to_owned());
        all.insert("log.segment.bytes", INTERNAL_SEGMENT_BYTES.to_owned());
    }
    all
}
