//! Parser for `workload.topics` as a list of named topics.

use std::collections::BTreeSet;

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::assignment;
use faultline_types::kafka::dynamic_config::{Properties, Resource};
use faultline_types::options::OptionError;

use super::fields::{Item, join, unknown};
use crate::cluster::{Broker, Kafka};
use crate::workload::{TopicSpec, Workload};

/// Longest topic name (`Topic.MAX_NAME_LENGTH`).
const MAX_NAME: usize = 249;

/// Reads the topics. `partitions` and `factor` are the workload's defaults, if it has any.
pub(super) fn read(item: &Item<'_>, kafka: &Kafka, partitions: Option<u16>, factor: Option<u16>) -> Vec<TopicSpec> {
    let entries = item.list();
    if entries.is_empty() || entries.len() > usize::from(Topic::MOST) {
        item.error(format!("expected 1 to {} topics", Topic::MOST));
        return Vec::new();
    }
    let mut names = BTreeSet::new();
    let read_unique = |entry: Item<'_>| {
        let topic = read_topic(&entry, kafka, partitions, factor)?;
        if !names.insert(topic.name.clone()) {
            entry.error(format!("the topic `{}` is listed twice", topic.name));
        }
        Some(topic)
    };
    entries.into_iter().filter_map(read_unique).collect()
}

fn read_topic(item: &Item<'_>, kafka: &Kafka, partitions: Option<u16>, factor: Option<u16>) -> Option<TopicSpec> {
    let mut fields = item.fields();
    let name = fields.required("name").and_then(|name| read_name(&name));
    let own_partitions =
        fields.optional("partitions").and_then(|it| it.integer(1..=Workload::MAX_PARTITIONS_PER_TOPIC));
    let own_factor = fields.optional("replication_factor").and_then(|it| it.integer(1..=10_000u16));
    let listed = fields.optional("assignment");
    let assignment: Option<Vec<_>> = listed.iter().flat_map(Item::list).map(|it| read_replicas(&it, kafka)).collect();
    let options = fields.optional("options");
    let properties = options.map(|options| read_dynamic(&options, Resource::Topic(Topic(0)))).unwrap_or_default();
    let assignment = assignment.unwrap_or_default();
    let count = |length: usize| u16::try_from(length).ok().filter(|_| !assignment.is_empty());
    let listed_factor = count(assignment.first().map_or(0, Vec::len));
    let sizes = (own_partitions.or(count(assignment.len())).or(partitions), own_factor.or(listed_factor).or(factor));
    if item.report.is_clean() {
        sizes.0.is_none().then(|| fields.missing("partitions"));
        sizes.1.is_none().then(|| fields.missing("replication_factor"));
    }
    fields.finish();
    let topic = TopicSpec { name: name?, partitions: sizes.0?, replication_factor: sizes.1?, assignment, properties };
    if let Err(message) = topic.check(kafka) {
        item.error(message);
    }
    Some(topic)
}

/// Reads a name that Kafka accepts (`Topic.validate`) and that no internal topic has.
fn read_name(item: &Item<'_>) -> Option<String> {
    let is_legal = |text: &str| {
        (1..=MAX_NAME).contains(&text.len())
            && text.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
            && !matches!(text, "." | ".." | "__consumer_offsets")
    };
    let expected = format!("a name of up to {MAX_NAME} letters, digits, `.`, `_` and `-` that no internal topic has");
    item.parsed(&expected, |text| is_legal(text).then(|| text.to_owned()))
}

/// Reads the dynamic properties of a topic or broker.
pub(super) fn read_dynamic(item: &Item<'_>, resource: Resource) -> Properties {
    let mut properties = Properties::new();
    for (key, value) in item.entries("properties by their real names") {
        let Some(text) = value.text("a single value") else { continue };
        match resource.check(&key.name, text) {
            Ok(()) => drop(properties.insert(key.name.clone(), text.trim().to_owned())),
            Err(OptionError::Invalid { expected, .. }) => {
                value.error(format!("`{text}` is not valid; expected {expected}"));
            }
            Err(OptionError::NotModelled(name)) => {
                let (what, advice) = match resource {
                    Resource::Topic(_) => ("topic property", ""),
                    _ => ("dynamic broker property", "; `rolling-restart` changes the others"),
                };
                let message = unknown(what, &name, &resource.properties()) + advice;
                item.report.error(key.at, &join(&item.path, &name), message);
            }
        }
    }
    properties
}

/// Reads a list of distinct broker ids.
pub(super) fn read_replicas(item: &Item<'_>, kafka: &Kafka) -> Option<Vec<BrokerId>> {
    let replicas: Vec<BrokerId> =
        item.list().iter().map(|id| Some(read_broker(id, kafka)?.id)).collect::<Option<_>>()?;
    if !assignment::is_valid(&replicas) {
        item.error("expected one or more different broker ids, preferred leader first");
        return None;
    }
    Some(replicas)
}

/// Reads the id of one of the cluster's brokers.
pub(super) fn read_broker<'k>(item: &Item<'_>, kafka: &'k Kafka) -> Option<&'k Broker> {
    let text = item.text("a broker id")?;
    let found = text.parse().ok().and_then(|id| kafka.broker(BrokerId(id)));
    if found.is_none() {
        let ids: Vec<String> = kafka.brokers.iter().map(|broker| broker.id.to_string()).collect();
        item.error(unknown("broker", text, &ids.iter().map(String::as_str).collect::<Vec<_>>()));
    }
    found
}
