//! Strimzi's `KafkaNodePool`s in KRaft mode: who is a broker, who a controller, and what they are called.

use super::properties::Property;
use super::source::Source;
use super::strimzi::{Cluster, options, replicas};
use super::{Findings, Place};
use crate::yaml::node::{Node, Value};

/// Where Strimzi's controllers listen.
const PORT: u16 = 9090;

/// A pod.
struct Pod {
    /// `node.id`: pods are numbered through all pools, in the order of the pools' names.
    id: usize,
    name: String,
    roles: String,
    /// The one zone to which its pool is bound.
    zone: Option<String>,
}

/// The zone in which all pods of a pool have to run, by their affinity.
pub(super) fn zone(spec: &Node) -> Option<String> {
    let path = [
        "template",
        "pod",
        "affinity",
        "nodeAffinity",
        "requiredDuringSchedulingIgnoredDuringExecution",
        "nodeSelectorTerms",
    ];
    let [term] = path.iter().try_fold(spec, |node, name| node.get(name))?.items() else { return None };
    let is_of_zones =
        |it: &&Node| it.text("key").is_some_and(|key| key.ends_with("zone")) && it.text("operator") == Some("In");
    let [zone] = term.get("matchExpressions")?.items().iter().find(is_of_zones)?.get("values")?.items() else {
        return None;
    };
    zone.scalar().map(str::to_owned)
}

/// The nodes of the cluster.
pub(super) fn read(cluster: &Cluster<'_>, pools: &[&Node], findings: &mut Findings) -> Vec<Source> {
    let Cluster { file, name, kafka, .. } = *cluster;
    let line = kafka.at.line;
    let called =
        |pool: &Node| pool.get("metadata").and_then(|metadata| metadata.text("name")).unwrap_or("kafka").to_owned();
    let mut pools: Vec<(String, &Node)> = pools.iter().map(|pool| (called(pool), *pool)).collect();
    pools.sort_by(|a, b| a.0.cmp(&b.0));
    let mut pods: Vec<Pod> = Vec::new();
    for (pool, node) in &pools {
        let spec = node.get("spec");
        let roles = match spec.and_then(|spec| spec.get("roles")).map(|roles| &roles.value) {
            Some(Value::List(roles)) => roles.iter().filter_map(Node::scalar).collect::<Vec<_>>().join(","),
            _ => "broker".to_owned(),
        };
        for _ in 0..spec.and_then(replicas).unwrap_or(1) {
            let id = pods.len();
            pods.push(Pod { id, name: format!("{name}-{pool}-{id}"), roles: roles.clone(), zone: spec.and_then(zone) });
        }
    }
    if pods.is_empty() {
        let message =
            "the resource has neither `spec.zookeeper` nor a `KafkaNodePool`: name the file with its node pools too";
        findings.error(Place { file, line }, message);
    }
    let are_bound = !pods.is_empty() && pods.iter().all(|pod| pod.zone.is_some());
    if are_bound {
        findings.assume(Place { file, line }, "each node's rack is the zone to which its pool is bound");
    }
    let voters = pods.iter().filter(|pod| pod.roles.contains("controller"));
    let voters: Vec<String> = voters.map(|pod| format!("{}@{}:{PORT}", pod.id, pod.name)).collect();
    let node = |pod: &Pod| {
        let mut properties = options(kafka);
        let own = [
            ("process.roles", pod.roles.clone()),
            ("node.id", pod.id.to_string()),
            ("controller.quorum.voters", voters.join(",")),
        ];
        properties.extend(own.map(|(key, value)| Property { line, key: key.to_owned(), value }));
        let bound =
            pod.zone.clone().filter(|_| are_bound).map(|value| Property { line, key: "broker.rack".to_owned(), value });
        properties.extend(bound.or_else(|| cluster.zone(pod.id)));
        let release = cluster.release.clone();
        Source { machine: Some(pod.name.clone()), is_counted: true, release, ..Source::new(file, line, properties) }
    };
    pods.iter().map(node).collect()
}
