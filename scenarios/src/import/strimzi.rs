//! Strimzi's `Kafka` resource, and the `KafkaNodePool`s that belong to it.

use models::kafka::release::KafkaRelease;

use super::copies::Copier;
use super::describe::Document;
use super::images::Image;
use super::properties::Property;
use super::release::Named;
use super::separate::Group;
use super::source::{Source, is_open};
use super::{Beside, Findings, MAX_REPLICAS, Place, node_pools};
use crate::yaml::node::{self, Node, Value};

/// Pods of a kind, where a deployment fills their number in.
const USUAL_REPLICAS: usize = 3;
/// Availability zones, where a resource spreads its pods over some.
const ZONES: usize = 3;

/// What a resource says of the whole cluster.
pub(super) struct Cluster<'a> {
    pub(super) file: &'a str,
    pub(super) name: &'a str,
    /// `spec.kafka`.
    pub(super) kafka: &'a Node,
    pub(super) release: Option<Named>,
    /// Whether its pods are spread over zones.
    has_zones: bool,
}

impl Cluster<'_> {
    /// Where the pod of that number stands.
    pub(super) fn zone(&self, index: usize) -> Option<Property> {
        let zone = || format!("zone-{}", index % ZONES + 1);
        self.has_zones.then(|| property("broker.rack", zone(), self.kafka.at.line))
    }
}

/// Whether a YAML document is a `Kafka` resource.
pub(super) fn is_kafka(document: &Node) -> bool {
    document.text("kind") == Some("Kafka")
        && document.text("apiVersion").is_some_and(|api| api.starts_with("kafka.strimzi.io/"))
}

/// The node pools of clusters that have neither those nor ZooKeeper here, from the other manifests of the folder.
pub(super) fn pools_beside<'a>(
    file: &'a str,
    documents: &[Document<'_>],
    beside: Beside<'_>,
    findings: &mut Findings,
) -> Vec<Document<'a>> {
    let is_open = |node: &Node| is_kafka(node) && node.get("spec").is_some_and(|spec| spec.get("zookeeper").is_none());
    let mut open = documents.iter().filter(|document| is_open(&document.node));
    let (Some(first), false) = (open.next(), documents.iter().any(|document| is_pool(&document.node))) else {
        return Vec::new();
    };
    let name = first.node.get("metadata").and_then(|metadata| metadata.text("name"));
    let others = beside("./").and_then(|text| node::documents(&text).ok()).unwrap_or_default();
    let pools: Vec<Node> = others.into_iter().filter(|node| is_pool(node) && label(node).as_deref() == name).collect();
    if !pools.is_empty() {
        let place = Place { file: first.file, line: first.node.at.line };
        findings.assume(place, "its node pools come from another manifest in the same directory");
    }
    pools.into_iter().map(|node| Document { file, node }).collect()
}

fn is_pool(document: &Node) -> bool {
    document.text("kind") == Some("KafkaNodePool")
}

/// The cluster to which a node pool belongs.
fn label(pool: &Node) -> Option<String> {
    pool.get("metadata")?.get("labels")?.text("strimzi.io/cluster").map(str::to_owned)
}

/// The clusters of all resources. `documents` are all that are known.
pub(super) fn read(documents: &[Document<'_>], findings: &mut Findings) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for document in documents.iter().filter(|document| is_kafka(&document.node)) {
        let metadata = document.node.get("metadata");
        let word = |field: &str| metadata.and_then(|metadata| metadata.text(field)).unwrap_or_default();
        let called = Some(format!("{}/{}", word("name"), word("namespace")));
        if groups.iter().any(|group| group.called == called) {
            let place = Place { file: document.file, line: document.node.at.line };
            let message = format!(
                "another `Kafka` resource is called `{}` too: name one of them, with its node pools",
                word("name")
            );
            findings.error(place, message);
            continue;
        }
        let (brokers, ensemble) = resource(document, documents, findings);
        groups.push(Group { called, brokers, ensemble });
    }
    groups
}

/// Whether a document says what is copied between clusters.
pub(super) fn is_copier(document: &Node) -> bool {
    document.text("kind") == Some("KafkaMirrorMaker2")
}

/// What `KafkaMirrorMaker2` resources copy, in the words of MirrorMaker's own file.
pub(super) fn copiers(documents: &[Document<'_>]) -> Vec<Copier> {
    documents.iter().filter(|document| is_copier(&document.node)).map(copier).collect()
}

fn copier(Document { file, node }: &Document<'_>) -> Copier {
    let line = node.at.line;
    let mut properties: Vec<Property> = Vec::new();
    let mut aliases: Vec<String> = Vec::new();
    let mut cluster = |cluster: &Node, properties: &mut Vec<Property>| -> String {
        let alias = cluster.text("alias").unwrap_or_default().to_owned();
        if !aliases.contains(&alias) {
            aliases.push(alias.clone());
            let servers = cluster.text("bootstrapServers").unwrap_or_default().to_owned();
            properties.push(property(&format!("{alias}.bootstrap.servers"), servers, cluster.at.line));
        }
        alias
    };
    let spec = node.get("spec");
    let list = |field: &str| match spec.and_then(|spec| spec.get(field)).map(|node| &node.value) {
        Some(Value::List(items)) => &items[..],
        _ => &[],
    };
    // Clusters stand in a list of their own, or, in newer versions, where they are meant.
    list("clusters").iter().for_each(|one| drop(cluster(one, &mut properties)));
    let sources: Vec<Option<String>> =
        list("mirrors").iter().map(|mirror| mirror.get("source").map(|one| cluster(one, &mut properties))).collect();
    let target = spec.and_then(|spec| spec.get("target")).map(|target| cluster(target, &mut properties));
    for (mirror, from) in list("mirrors").iter().zip(sources) {
        let from = from.or_else(|| mirror.text("sourceCluster").map(str::to_owned)).unwrap_or_default();
        let to = target.clone().or_else(|| mirror.text("targetCluster").map(str::to_owned)).unwrap_or_default();
        let mut add = |key: &str, value: &str, line| {
            properties.push(property(&format!("{from}->{to}.{key}"), value.to_owned(), line));
        };
        add("enabled", "true", mirror.at.line);
        for connector in ["sourceConnector", "checkpointConnector", "heartbeatConnector"] {
            let connector = mirror.get(connector);
            for option in connector.map(options).unwrap_or_default() {
                add(&option.key, &option.value, option.line);
            }
            if let Some(tasks) = connector.and_then(|connector| connector.get("tasksMax")) {
                add("tasks.max", tasks.scalar().unwrap_or_default(), tasks.at.line);
            }
        }
    }
    properties.insert(0, property("clusters", aliases.join(","), line));
    Copier::Found(Source::new(file, line, properties))
}

/// The brokers and the ZooKeeper servers of a resource, or all nodes of one in KRaft mode.
fn resource(
    Document { file, node: resource }: &Document<'_>,
    documents: &[Document<'_>],
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>) {
    let metadata = resource.get("metadata");
    let spec = |part: &str| resource.get("spec").and_then(|spec| spec.get(part));
    let Some(kafka) = spec("kafka") else {
        findings.error(Place { file, line: resource.at.line }, "the resource has no `spec.kafka`");
        return Default::default();
    };
    let named = kafka.text("version").and_then(Named::parse);
    let cluster = Cluster {
        file,
        name: metadata.and_then(|metadata| metadata.text("name")).unwrap_or("kafka"),
        kafka,
        release: named.or_else(|| Image::new(kafka.text("image")?.to_owned()).kafka()),
        has_zones: kafka.get("rack").is_some(),
    };
    let documents = documents.iter().map(|document| &document.node);
    let is_its = |pool: &&Node| is_pool(pool) && label(pool).is_none_or(|named| named == cluster.name);
    let called = |node: &Node| node.get("metadata")?.text("name").map(str::to_owned);
    let names: Vec<String> = documents.clone().filter(|node| is_kafka(node)).filter_map(called).collect();
    let strangers = documents.clone().filter_map(|node| label(node).filter(|_| is_pool(node)));
    let strangers: Vec<String> = strangers.filter(|named| !names.contains(named)).collect();
    let pools: Vec<&Node> = documents.filter(is_its).collect();
    if let (Some(named), true) = (strangers.first(), pools.is_empty() && spec("zookeeper").is_none()) {
        let message = format!(
            "no `KafkaNodePool` is of this cluster, `{}`: those here have the label `strimzi.io/cluster: {named}`, and nobody is called so",
            cluster.name
        );
        findings.error(Place { file, line: kafka.at.line }, message);
        return Default::default();
    }
    // Where both are there, this says which counts.
    let mode = metadata.and_then(|metadata| metadata.get("annotations")?.text("strimzi.io/kraft"));
    let zookeeper = spec("zookeeper").filter(|_| mode != Some("enabled"));
    let are_bound =
        zookeeper.is_none() && pools.iter().all(|pool| pool.get("spec").and_then(node_pools::zone).is_some());
    if let Some(line) = kafka.get("rack").map(|rack| rack.at.line).filter(|_| !are_bound) {
        let who = if zookeeper.is_some() { "brokers and ZooKeeper servers" } else { "nodes" };
        findings.assume(Place { file, line }, format!("{who} are spread evenly over {ZONES} zones"));
    }
    let counted = [kafka].into_iter().chain(zookeeper).chain(pools.iter().filter_map(|pool| pool.get("spec")));
    counted.clone().for_each(|node| report_replicas(file, node, findings));
    if let Some(open) = counted.filter_map(|it| it.get("replicas")).find(|count| count.scalar().is_some_and(is_open)) {
        let text = format!("`replicas` is a placeholder; using {USUAL_REPLICAS}");
        findings.assume(Place { file, line: open.at.line }, text);
    }
    match zookeeper {
        Some(zookeeper) => with_zookeeper(&cluster, zookeeper, &pools, findings),
        None => (node_pools::read(&cluster, &pools, findings), Vec::new()),
    }
}

fn with_zookeeper(
    cluster: &Cluster<'_>,
    zookeeper: &Node,
    pools: &[&Node],
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>) {
    let Cluster { file, name, kafka, .. } = *cluster;
    let pooled: usize = pools.iter().filter_map(|pool| pool.get("spec").and_then(replicas)).sum();
    let brokers = replicas(kafka).filter(|_| pooled == 0).unwrap_or(pooled);
    let servers = replicas(zookeeper).unwrap_or(1);
    if brokers == 0 {
        findings.error(Place { file, line: kafka.at.line }, "`spec.kafka.replicas` is missing or not a number");
    }
    // The operator's service stands for all servers.
    let server = |index: usize| format!("{name}-zookeeper-{index}");
    let connect: Vec<String> = (0..servers).map(server).collect();
    let broker = |index: usize| {
        let mut properties = options(kafka);
        let line = kafka.at.line;
        properties.push(property("broker.id", index.to_string(), line));
        properties.push(property("zookeeper.connect", connect.join(","), line));
        properties.extend(cluster.zone(index));
        let release = cluster.release.clone();
        Source {
            machine: Some(format!("{name}-kafka-{index}")),
            is_counted: true,
            release,
            ..Source::new(file, line, properties)
        }
    };
    // The settings that Strimzi gives unless told otherwise.
    let line = zookeeper.at.line;
    let defaults = [("tickTime", "2000"), ("initLimit", "5"), ("syncLimit", "2"), ("dataDir", "/data")];
    let mut ensemble: Vec<Property> = defaults.map(|(key, value)| property(key, value.to_owned(), line)).into();
    ensemble.extend(options(zookeeper));
    ensemble.extend(
        (0..servers)
            .map(|index| property(&format!("server.{}", index + 1), format!("{}:2888:3888", server(index)), line)),
    );
    let release = cluster.release.as_ref().and_then(|named| named.release.with_zookeeper());
    let release = release.map(KafkaRelease::zookeeper);
    ((0..brokers).map(broker).collect(), vec![Source { zookeeper: release, ..Source::new(file, line, ensemble) }])
}

fn property(key: &str, value: String, line: usize) -> Property {
    Property { line, key: key.to_owned(), value }
}

/// `replicas`, as far as it is a number.
pub(super) fn replicas(node: &Node) -> Option<usize> {
    let count = node.text("replicas")?;
    if is_open(count) { Some(USUAL_REPLICAS) } else { count.parse::<usize>().ok().map(|count| count.min(MAX_REPLICAS)) }
}

/// Reports a `replicas` field of `node` that [`replicas`] caps.
pub(super) fn report_replicas(file: &str, node: &Node, findings: &mut Findings) {
    if let Some((field, count)) = node.get("replicas").and_then(|field| Some((field, field.scalar()?.parse().ok()?))) {
        findings.replicas(Place { file, line: field.at.line }, count);
    }
}

/// The entries of `config`.
pub(super) fn options(node: &Node) -> Vec<Property> {
    let entries = node.get("config").map_or(&[][..], Node::entries);
    let option = |(key, node): &(crate::yaml::node::Key, Node)| {
        Some(Property { line: key.at.line, key: key.name.clone(), value: node.scalar()?.to_owned() })
    };
    entries.iter().filter_map(option).collect()
}
