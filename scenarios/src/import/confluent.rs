//! Resources of Confluent for Kubernetes: `Kafka` with a `KRaftController` or a `Zookeeper`.

use super::Findings;
use super::config_maps::items;
use super::describe::Document;
use super::images::Image;
use super::properties::Property;
use super::source::Source;
use crate::yaml::node::{self, Node};

/// Controllers are numbered from here on, and listen there.
const FIRST_CONTROLLER: usize = 9990;
const CONTROLLER_PORT: u16 = 9074;
/// How many pods there are of what names no number.
const REPLICAS: usize = 3;
/// The least id of a resource's brokers.
const OFFSET: &str = "platform.confluent.io/broker-id-offset";

/// Whether a document is one of a cluster's parts.
pub(super) fn is_its(document: &Node) -> bool {
    is_kind(document, &["Kafka", "KRaftController", "Zookeeper"])
}

fn is_kind(document: &Node, kinds: &[&str]) -> bool {
    document.text("apiVersion").is_some_and(|api| api.starts_with("platform.confluent.io/"))
        && document.text("kind").is_some_and(|kind| kinds.contains(&kind))
}

/// The nodes and the ZooKeeper servers of all resources; those that are missing here may lie `beside`.
pub(super) fn read(
    documents: &[Document<'_>],
    beside: super::Beside<'_>,
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>) {
    let has = |kinds: &[&str]| documents.iter().any(|document| is_kind(&document.node, kinds));
    let file = documents.first().map_or("", |document| document.file);
    for document in documents.iter().filter(|document| is_its(&document.node)) {
        let spec = document.node.get("spec");
        spec.into_iter().for_each(|spec| super::strimzi::report_replicas(document.file, spec, findings));
    }
    let mut missing = Vec::new();
    if !has(&["KRaftController", "Zookeeper"]) {
        let others = beside("./").and_then(|text| node::documents(&text).ok()).unwrap_or_default();
        missing.extend(others.into_iter().filter(|node| is_kind(node, &["KRaftController", "Zookeeper"])));
        if let Some(node) = missing.first() {
            let text = format!(
                "the {} comes from another manifest in the same directory",
                node.text("kind").unwrap_or_default()
            );
            findings.assume(super::Place { file, line: 1 }, text);
        }
    }
    let all = || documents.iter().map(|document| &document.node).chain(&missing);
    let of = |kind: &'static str| all().filter(move |node| is_kind(node, &[kind]));
    let controllers: Vec<(usize, String)> = (FIRST_CONTROLLER..).zip(of("KRaftController").flat_map(pods)).collect();
    let servers: Vec<String> = of("Zookeeper").flat_map(pods).collect();
    let voters: Vec<String> = controllers.iter().map(|(id, name)| format!("{id}@{name}:{CONTROLLER_PORT}")).collect();
    if let (Some(resource), true) = (of("Kafka").next(), servers.is_empty() && controllers.is_empty()) {
        let what = "the resource needs a `KRaftController` or a `Zookeeper`: name the file with that too";
        findings.error(super::Place { file, line: resource.at.line }, what);
        return Default::default();
    }
    let node = |resource: &Node, id: usize, name: String, role: &str| {
        let line = resource.at.line;
        let property = |key: &str, value: String| Property { line, key: key.to_owned(), value };
        let mut properties = options(resource);
        if servers.is_empty() {
            let quorum = ("controller.quorum.voters", voters.join(","));
            let own = [("process.roles", role.to_owned()), ("node.id", id.to_string()), quorum];
            properties.extend(own.map(|(key, value)| property(key, value)));
        } else {
            properties.push(property("broker.id", id.to_string()));
            properties.push(property("zookeeper.connect", servers.join(",")));
        }
        let release = image(resource).kafka();
        Source { machine: Some(name), is_counted: true, release, ..Source::new(file, line, properties) }
    };
    let mut nodes = Vec::new();
    for resource in of("Kafka") {
        let annotations = resource.get("metadata").and_then(|metadata| metadata.get("annotations"));
        let first = annotations.and_then(|all| all.text(OFFSET)).and_then(|id| id.parse().ok()).unwrap_or(0);
        nodes.extend((first..).zip(pods(resource)).map(|(id, name)| node(resource, id, name, "broker")));
    }
    if servers.is_empty() {
        let resources = of("KRaftController").flat_map(|resource| pods(resource).into_iter().map(move |_| resource));
        let alone =
            resources.zip(&controllers).map(|(resource, (id, name))| node(resource, *id, name.clone(), "controller"));
        nodes.extend(alone);
        return (nodes, Vec::new());
    }
    let ensemble = of("Zookeeper").next().map(|resource| {
        let line = resource.at.line;
        let listed = (1..)
            .zip(&servers)
            .map(|(id, name): (usize, &String)| (format!("server.{id}"), format!("{name}:2888:3888")));
        let usual = [("tickTime", "2000"), ("initLimit", "10"), ("syncLimit", "5"), ("dataDir", "/data")];
        let usual = usual.map(|(key, value)| (key.to_owned(), value.to_owned()));
        let mut properties: Vec<Property> =
            usual.into_iter().chain(listed).map(|(key, value)| Property { line, key, value }).collect();
        properties.extend(options(resource));
        Source { zookeeper: image(resource).zookeeper(), ..Source::new(file, line, properties) }
    });
    (nodes, ensemble.into_iter().collect())
}

fn image(resource: &Node) -> Image {
    let image = resource.get("spec").and_then(|spec| spec.get("image")?.text("application"));
    Image::new(image.unwrap_or_default().to_owned())
}

fn pods(resource: &Node) -> Vec<String> {
    let name = resource.get("metadata").and_then(|metadata| metadata.text("name")).unwrap_or("kafka");
    let count = resource.get("spec").and_then(super::strimzi::replicas).unwrap_or(REPLICAS);
    (0..count).map(|index| format!("{name}-{index}")).collect()
}

/// `configOverrides.server`, a list of `NAME=value`.
fn options(resource: &Node) -> Vec<Property> {
    let overrides = resource.get("spec").and_then(|spec| spec.get("configOverrides"));
    let lines = overrides.map_or(&[][..], |overrides| items(overrides, "server"));
    let option = |item: &Node| {
        let (key, value) = item.scalar()?.split_once('=')?;
        Some(Property { line: item.at.line, key: key.trim().to_owned(), value: value.trim().to_owned() })
    };
    lines.iter().filter_map(option).collect()
}

#[cfg(test)]
mod tests {
    use crate::import::Answers;
    use crate::import::tests::{descriptions, shape};

    fn resource(kind: &str, name: &str, spec: &str) -> String {
        format!(
            "apiVersion: platform.confluent.io/v1beta1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n---\n"
        )
    }

    #[test]
    fn resources_of_confluent_are_a_cluster() {
        let image = "image: {application: 'confluentinc/cp-server:7.9.0'}";
        let kafka =
            resource("Kafka", "log", &format!("replicas: 2, {image}, configOverrides: {{server: [num.partitions=4]}}"));
        let controller = resource("KRaftController", "quorum", &format!("replicas: 1, {image}"));
        let read = |text: &str, others: Option<String>| {
            let imported = descriptions(&[("log.yaml", text)], &|_| others.clone(), &Answers::default());
            imported.unwrap_or_else(|errors| panic!("{errors:?}"))
        };
        for imported in [read(&format!("{kafka}{controller}"), None), read(&kafka, Some(controller))] {
            let cluster = &imported.cluster.kafka;
            assert_eq!((cluster.version.as_str(), cluster.brokers.len()), ("3.9.0", 2));
            assert_eq!(cluster.brokers[1].config.num_partitions, 4);
            let quorum = cluster.quorum.as_ref().unwrap();
            assert_eq!(quorum.controllers.iter().map(|it| it.id.0).collect::<Vec<_>>(), [9990]);
        }
        let errors = descriptions(&[("log.yaml", &kafka)], &|_| None, &Answers::default()).unwrap_err();
        assert_eq!(errors.len(), 1);
        assert!(errors[0].message.contains("name the file with that too"), "{errors:?}");
        let zookeeper = resource("Zookeeper", "zk", "replicas: 3");
        assert_eq!(
            shape(&read(&format!("{zookeeper}{kafka}"), None)),
            "0@log-0 1@log-1 | 1@zk-0 2@zk-1 3@zk-2 | 1 2 3"
        );
    }
}
