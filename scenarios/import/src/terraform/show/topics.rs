//! Restates the topics as `KafkaTopic` resources, and finds the cluster that each names.

use faultline_scenario::yaml::node::{self, Key, Node, Value};

use super::clusters::identity;
use super::resources::{Output, Resource, known};
use super::{CLUSTER, UNKNOWN};
use crate::terraform::owner::{Claim, DECIDING, name_in};

/// Its topics are not those of any `aws_msk_cluster`.
const SERVERLESS: &str = "aws_msk_serverless_cluster";

/// Returns the topics. The importer of clusters reports invalid JSON.
pub(crate) fn topics(file: &str, json: &str) -> Vec<(Node, Claim)> {
    let output = Output::read(json).unwrap_or_default();
    let all = output.topics().enumerate();
    all.map(|(index, topic)| (resource(index, topic), claim(file, topic, &output))).collect()
}

/// Returns the clusters that a topic may belong to.
pub(super) fn claim(file: &str, topic: &Resource, output: &Output) -> Claim {
    let all = Vec::from_iter(output.of(CLUSTER));
    let among = |clusters: &[&Resource]| Vec::from_iter(clusters.iter().map(|it| identity(file, it).address));
    if let Some(arn) = known(&topic.values, "cluster_arn") {
        return Claim::Arn(arn.to_owned());
    }

    let targets = if topic.kind == "aws_msk_topic" {
        Some(output.targets(topic, &["cluster_arn"]))
    } else if let Some((expression, targets)) = output.of_provider(topic, "bootstrap_servers") {
        let mut servers = Vec::new();
        if let Some(constant) = expression.get("constant_value") {
            constant.scalars(&mut servers);
        }
        let listed = Vec::from_iter(all.iter().copied().filter(|cluster| has_broker(cluster, &servers)));
        if !listed.is_empty() {
            return Claim::Among(among(&listed));
        }
        Some(targets)
    } else {
        None
    };

    if targets.as_ref().is_some_and(|targets| targets.are_only(SERVERLESS)) {
        return Claim::Foreign;
    }
    // A variable or a data source may stand for any cluster.
    match targets.map(|targets| targets.select(topic, all.clone())) {
        Some(named) if !named.is_empty() => Claim::Among(among(&named)),
        _ if all.is_empty() => Claim::Any,
        _ => Claim::Among(among(&all)),
    }
}

/// Returns whether one of the `servers` is among a cluster's bootstrap brokers.
fn has_broker(cluster: &Resource, servers: &[&str]) -> bool {
    let lists = cluster.values.entries().iter().filter(|(key, _)| key.name.starts_with("bootstrap_brokers"));
    let mut own = lists.filter_map(|(_, list)| list.scalar()).flat_map(|list| list.split(','));
    own.any(|broker| !broker.is_empty() && servers.contains(&broker))
}

/// Returns a topic's properties. If they are unknown as a whole, each deciding one is.
pub(super) fn properties(topic: &Resource) -> Vec<(String, String)> {
    let Some(given) = topic.values.get("configs").or(topic.values.get("config")) else { return Vec::new() };
    // `aws_msk_topic` has its properties as JSON in a string.
    let embedded = given.scalar().and_then(|text| node::documents(text).ok()?.pop());
    let map = embedded.as_ref().unwrap_or(given);
    if map.scalar().is_some_and(|text| !text.is_empty()) {
        return DECIDING.map(|key| (key.to_owned(), UNKNOWN.to_owned())).to_vec();
    }
    map.entries().iter().filter_map(|(key, value)| Some((key.name.clone(), value.scalar()?.to_owned()))).collect()
}

fn resource(index: usize, topic: &Resource) -> Node {
    let values = &topic.values;
    let at = values.at;
    let scalar = |text: &str| Node { at, value: Value::Scalar(text.to_owned()) };
    let map = |entries: Vec<(&str, Node)>| {
        let entries = entries.into_iter().map(|(name, node)| (Key { at, name: name.to_owned() }, node));
        Node { at, value: Value::Map(entries.collect()) }
    };
    let attribute = |keys: &[&str]| match keys.iter().find_map(|key| known(values, key)) {
        // The brokers' default applies.
        Some("-1") => scalar(""),
        value => scalar(value.unwrap_or(UNKNOWN)),
    };

    // Topics with the same name would count as one.
    let unnamed = format!("${{unnamed {} {}}}", topic.name, index + 1);
    let properties = properties(topic);
    let spec = map(vec![
        ("topicName", scalar(known(values, "name").unwrap_or(&unnamed))),
        ("partitions", attribute(&["partitions", "partition_count"])),
        ("replicas", attribute(&["replication_factor"])),
        ("config", map(properties.iter().map(|(key, value)| (key.as_str(), scalar(value))).collect())),
    ]);

    // The label keeps the topics of several clusters from being merged into one that is not MSK's.
    let owner = known(values, "cluster_arn").and_then(name_in);
    let labels = map(Vec::from_iter(owner.map(|name| ("strimzi.io/cluster", scalar(name)))));
    map(vec![
        ("apiVersion", scalar("kafka.strimzi.io/v1")),
        ("kind", scalar("KafkaTopic")),
        ("metadata", map(vec![("labels", labels)])),
        ("spec", spec),
    ])
}
