//! MirrorMaker 2's connectors in the JSON that Kafka Connect's REST API takes, and in Strimzi's `KafkaConnector`.
//!
//! Their settings get the keys that they would have in `mm2.properties`.

use faultline_scenario::yaml::node::{self, Node};

use super::strimzi::{CHECKPOINTS, ConnectCluster, HEARTBEATS, SOURCE, reader_of};
use crate::assemble::several::File;
use crate::input::describe::Document;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::resources;
use crate::kubernetes::strimzi::node_pools;
use crate::properties::Property;
use crate::properties::source::Source;
use crate::{Findings, MIRRORS_NOTHING, Place};

const STRIMZI: &str = "kafka.strimzi.io";
/// The annotation without which Strimzi ignores the `KafkaConnector` resources of a `KafkaConnect`.
const USES_RESOURCES: &str = "strimzi.io/use-connector-resources";
const CLASSES: [(&str, &str); 3] = [
    ("MirrorSourceConnector", SOURCE),
    ("MirrorCheckpointConnector", CHECKPOINTS),
    ("MirrorHeartbeatConnector", HEARTBEATS),
];
/// Prefixes of the properties that identify a connector and its clusters, or that every mirror has.
const OF_CONNECT: [&str; 10] = [
    "name",
    "connector.class",
    "source.cluster.alias",
    "target.cluster.alias",
    "source.cluster.bootstrap.servers",
    "target.cluster.bootstrap.servers",
    "producer.override.bootstrap.servers",
    "consumer.override.bootstrap.servers",
    "key.converter",
    "value.converter",
];

struct Connector<'a> {
    file: &'a str,
    /// One of [`CLASSES`], by the name of its field in Strimzi's resource.
    role: &'static str,
    config: Node,
    /// A resource's `tasksMax`.
    tasks: Option<Node>,
    /// The bootstrap servers of its workers, if a resource gives them.
    home: Option<String>,
}

impl<'a> Connector<'a> {
    /// Reads the body of `POST /connectors` or of `PUT /connectors/NAME/config`.
    fn read((file, text): File<'a>) -> Option<Self> {
        if !text.trim_start().starts_with('{') || !CLASSES.iter().any(|(class, _)| text.contains(class)) {
            return None;
        }
        let body = node::documents(text).ok()?.into_iter().next()?;
        let config = body.get("config").unwrap_or(&body).clone();
        let role = role_of(config.text("connector.class")?)?;
        Some(Self { file, role, config, tasks: None, home: None })
    }

    /// Reads a `KafkaConnector` among `all` documents. Reports one that does not run.
    fn of_resource(
        Document { file, node }: &Document<'a>,
        all: &[Document<'_>],
        fields: &Fields,
        findings: &mut Findings,
    ) -> Option<Self> {
        let role = role_of_resource(node)?;
        fields.take(node, &["spec", "class"]);
        let config = fields.take(node, &["spec", "config"])?.clone();
        let tasks = fields.take(node, &["spec", "tasksMax"]).cloned();

        let runs_it = |other: &&Node| {
            let namespaces = [*other, node].map(resources::namespace);
            resources::is(other, STRIMZI, &["KafkaConnect"])
                && resources::name(other) == node_pools::cluster_of(node)
                && (namespaces[0] == namespaces[1] || namespaces.contains(&""))
        };
        let workers = all.iter().map(|document| &document.node).find(runs_it);
        let of_workers = |key: &str| workers?.get("spec")?.text(key);
        let is_ignored = workers.is_some_and(|workers| {
            workers.get("metadata").and_then(|it| it.get("annotations")?.text(USES_RESOURCES)) != Some("true")
        });
        let is_paused = fields.flag(node, &["spec", "pause"]) == Some(true);
        let why = if fields.text(node, &["spec", "state"]).map_or(is_paused, |state| state != "running") {
            "it is not running".to_owned()
        } else if is_ignored {
            format!("its `KafkaConnect` lacks the annotation `{USES_RESOURCES}`")
        } else if of_workers("replicas") == Some("0") {
            "its `KafkaConnect` has no replicas".to_owned()
        } else {
            return Some(Self { file, role, config, tasks, home: of_workers("bootstrapServers").map(str::to_owned) });
        };

        let effect = if role == SOURCE { format!("{MIRRORS_NOTHING} its topics") } else { "emits nothing".to_owned() };
        findings.warn(Place { file, line: node.at.line }, format!("no effect: this connector {effect}, because {why}"));
        None
    }

    /// Returns the alias of its `source` or its `target`, which is also the default (`MirrorConnectorConfig`).
    fn alias(&self, end: &'static str) -> &str {
        self.config.text(&format!("{end}.cluster.alias")).filter(|alias| !alias.is_empty()).unwrap_or(end)
    }

    fn flow(&self) -> [&str; 2] {
        // Connect accepts equal aliases, and only that of the source is part of the names of remote topics.
        match [self.alias("source"), self.alias("target")] {
            [from, to] if from == to => [from, if from == "target" { "destination" } else { "target" }],
            aliases => aliases,
        }
    }
}

fn role_of(class: &str) -> Option<&'static str> {
    CLASSES.into_iter().find(|(name, _)| class.ends_with(name)).map(|(_, role)| role)
}

fn role_of_resource(document: &Node) -> Option<&'static str> {
    role_of(document.get("spec")?.text("class")?).filter(|_| resources::is(document, STRIMZI, &["KafkaConnector"]))
}

/// Returns whether a document is a `KafkaConnector` with one of these connectors.
pub(crate) fn is_resource(document: &Node) -> bool {
    role_of_resource(document).is_some()
}

/// Returns whether a text seems to have such a resource.
pub(crate) fn has_resource(text: &str) -> bool {
    text.contains("KafkaConnector") && CLASSES.iter().any(|(class, _)| text.contains(class))
}

/// Returns whether a text configures one of these connectors.
pub(crate) fn is_its(text: &str) -> bool {
    Connector::read(("", text)).is_some()
}

/// Returns whether a mirror's configuration comes from single connectors.
pub(crate) fn is_flow(source: &Source) -> bool {
    source.connect.is_some_and(|connect| connect.has_single_connectors)
}

/// Returns a flow for each source connector among the files.
pub(super) fn read(files: &[File<'_>], findings: &mut Findings) -> Vec<Source> {
    flows(&Vec::from_iter(files.iter().copied().filter_map(Connector::read)), findings)
}

/// Returns a flow for each running source connector among the resources.
pub(crate) fn read_resources(documents: &[Document<'_>], fields: &Fields, findings: &mut Findings) -> Vec<Source> {
    let read = |document| Connector::of_resource(document, documents, fields, findings);
    flows(&Vec::from_iter(documents.iter().filter_map(read)), findings)
}

fn flows(all: &[Connector<'_>], findings: &mut Findings) -> Vec<Source> {
    let mut flows = Vec::new();
    for connector in all {
        let companion = |role| all.iter().find(|other| other.role == role && other.flow() == connector.flow());
        if connector.role == SOURCE {
            flows.push(flow(connector, companion(CHECKPOINTS), companion(HEARTBEATS).is_some()));
        } else if companion(SOURCE).is_none() {
            let place = Place { file: connector.file, line: connector.config.at.line };
            findings.not_imported(place, "this connector: no `MirrorSourceConnector` has the same aliases");
        }
    }
    flows
}

fn flow(source: &Connector<'_>, checkpoints: Option<&Connector<'_>>, has_heartbeats: bool) -> Source {
    let [from, to] = source.flow();
    let line = source.config.at.line;
    let mut flow = Source::new(source.file, line, Vec::new());
    // A connector's configuration does not show the workers that run it.
    flow.connect = Some(ConnectCluster { workers: 1, release: None, has_single_connectors: true });
    let mut set = |key: String, value: &str, Place { file, line }: Place<'_>| {
        flow.elsewhere.insert(key.clone(), file.to_owned());
        flow.properties.push(Property { line, key, value: value.to_owned() });
    };

    let place = Place { file: source.file, line };
    set("clusters".to_owned(), &format!("{from},{to}"), place);
    set(format!("{from}->{to}.enabled"), "true", place);
    for (end, alias) in [("source", from), ("target", to)] {
        // Without an address of its own, the target is the cluster of the workers.
        let servers = source.config.get(&format!("{end}.cluster.bootstrap.servers"));
        let place = Place { line: servers.map_or(line, |node| node.at.line), ..place };
        let servers = servers.and_then(Node::scalar).or(source.home.as_deref().filter(|_| end == "target"));
        set(format!("{alias}.bootstrap.servers"), servers.unwrap_or("${unknown}"), place);
    }

    for connector in [source].into_iter().chain(checkpoints) {
        for (key, value) in connector.config.entries() {
            if reader_of(&key.name) == connector.role && !OF_CONNECT.iter().any(|own| key.name.starts_with(own)) {
                let place = Place { file: connector.file, line: key.at.line };
                set(format!("{from}->{to}.{}", key.name), value.scalar().unwrap_or_default(), place);
            }
        }
    }
    if let Some(tasks) = &source.tasks {
        let place = Place { line: tasks.at.line, ..place };
        set(format!("{from}->{to}.tasks.max"), tasks.scalar().unwrap_or_default(), place);
    }
    if checkpoints.is_none() {
        set(format!("{from}->{to}.emit.checkpoints.enabled"), "false", place);
    }
    if !has_heartbeats {
        set(format!("{to}->{from}.emit.heartbeats.enabled"), "false", place);
    }
    flow
}
