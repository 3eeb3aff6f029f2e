//! Values of Helm charts for Kafka: those of Bitnami and Confluent, and the one of the incubator.
//!
//! Values say only what differs from a chart's own, whose defaults are filled in here.

use super::describe::Document;
use super::images::Image;
use super::properties::{self, Property};
use super::release::Named;
use super::source::Source;
use super::{Findings, Place};
use crate::yaml::node::{Node, Value};

/// Values of Bitnami's chart, each with the option that it sets.
const OPTIONS: &[(&str, &str)] = &[
    ("defaultReplicationFactor", "default.replication.factor"),
    ("offsetsTopicReplicationFactor", "offsets.topic.replication.factor"),
    ("transactionStateLogReplicationFactor", "transaction.state.log.replication.factor"),
    ("transactionStateLogMinIsr", "transaction.state.log.min.isr"),
    ("numPartitions", "num.partitions"),
    ("autoCreateTopicsEnable", "auto.create.topics.enable"),
    ("deleteTopicEnable", "delete.topic.enable"),
    ("maxMessageBytes", "message.max.bytes"),
    ("logRetentionHours", "log.retention.hours"),
    ("logFlushIntervalMessages", "log.flush.interval.messages"),
    ("logFlushIntervalMs", "log.flush.interval.ms"),
    ("numIoThreads", "num.io.threads"),
    ("numNetworkThreads", "num.network.threads"),
    ("numRecoveryThreadsPerDataDir", "num.recovery.threads.per.data.dir"),
    ("zookeeperConnectionTimeoutMs", "zookeeper.connection.timeout.ms"),
];
/// Values that only a chart for Kafka has.
const SURE: &[&str] =
    &["defaultReplicationFactor", "offsetsTopicReplicationFactor", "externalZookeeper", "kraft", "minBrokerId"];
/// Values of which such a chart has several, and others one at most.
const LIKELY: &[&str] = &[
    "replicaCount",
    "zookeeper",
    "controller",
    "broker",
    "listeners",
    "extraConfig",
    "autoCreateTopicsEnable",
    "provisioning",
    "externalAccess",
    "auth",
];
/// Nodes of Bitnami's chart in KRaft mode that are brokers alone are numbered from here on.
const FIRST_BROKER: usize = 100;

/// Whose chart it is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chart {
    Bitnami,
    Confluent,
    Incubator,
}

/// The values of the chart for Kafka, which may stand among those of a chart that brings it along.
fn values(document: &Node) -> Option<(Chart, &Node)> {
    let is_object = ["apiVersion", "services", "kind"].iter().any(|field| document.get(field).is_some());
    if is_object {
        return None;
    }
    if let Some(values) = document.get("cp-kafka") {
        return Some((Chart::Confluent, values));
    }
    [Some(document), document.get("kafka")].into_iter().flatten().find_map(|values| {
        let has = |names: &[&str]| names.iter().filter(|name| values.get(name).is_some()).count();
        if has(&["configurationOverrides"]) > 0 {
            let is_confluents = has(&["cp-zookeeper", "brokers"]) > 0;
            return Some((if is_confluents { Chart::Confluent } else { Chart::Incubator }, values));
        }
        let is_map = values.entries().iter().all(|(key, node)| key.name != "image" || node.scalar().is_none());
        (is_map && (has(SURE) > 0 || has(LIKELY) > 1)).then_some((Chart::Bitnami, values))
    })
}

/// Whether a YAML document holds such values.
pub(super) fn is_values(document: &Node) -> bool {
    values(document).is_some()
}

/// Whether a text is a template, from which Helm makes YAML.
pub(super) fn is_template(text: &str) -> bool {
    ["{{- ", "{{ .", "{{ include", "{{ template"].iter().any(|mark| text.contains(mark))
}

/// The image of `image: {repository, tag}`, or of `image` and `imageTag`.
fn image(values: &Node) -> Image {
    let image = values.get("image");
    let text = |node: Option<&Node>, field: &str| node.and_then(|node| node.text(field)).unwrap_or_default().to_owned();
    let repository = image.and_then(Node::scalar).map_or_else(|| text(image, "repository"), str::to_owned);
    Image::new(format!("{repository}:{}{}", text(image, "tag"), text(Some(values), "imageTag")))
}

/// What is said of a chart, with its file.
struct Reader<'a> {
    file: &'a str,
    line: usize,
    values: &'a Node,
    /// What pods are called.
    name: String,
    release: Option<Named>,
}

/// The brokers and the ZooKeeper servers that a chart starts.
pub(super) fn read(Document { file, node }: &Document<'_>, findings: &mut Findings) -> (Vec<Source>, Vec<Source>) {
    let Some((chart, values)) = values(node) else { return Default::default() };
    let release = self::image(values).kafka();
    let name = values.text("fullnameOverride").or(node.text("fullnameOverride")).filter(|name| !name.is_empty());
    let usual = if chart == Chart::Confluent { "cp-kafka" } else { "kafka" };
    let line = values.entries().first().map_or(values.at.line, |(key, _)| key.at.line);
    let reader = Reader { file, line, values, name: name.unwrap_or(usual).to_owned(), release };
    match chart {
        Chart::Bitnami if reader.is_kraft() => (reader.nodes(findings), Vec::new()),
        Chart::Bitnami => {
            let zookeeper = values.get("zookeeper").filter(|zookeeper| zookeeper.text("enabled") != Some("false"));
            let usual = [("initLimit", "10"), ("syncLimit", "5")];
            reader.with_zookeeper("replicaCount", 1, zookeeper, &["replicaCount"], 1, usual, findings)
        }
        Chart::Confluent => {
            let zookeeper = node.get("cp-zookeeper").or(values.get("cp-zookeeper"));
            let usual = [("initLimit", "5"), ("syncLimit", "2")];
            reader.with_zookeeper("brokers", 3, zookeeper, &["servers"], 3, usual, findings)
        }
        Chart::Incubator => {
            let zookeeper = values.get("zookeeper");
            let usual = [("initLimit", "5"), ("syncLimit", "2")];
            reader.with_zookeeper("replicas", 3, zookeeper, &["replicaCount", "size"], 3, usual, findings)
        }
    }
}

impl Reader<'_> {
    /// Whether nodes of Bitnami's chart run without ZooKeeper, which its versions do unless told otherwise since the 23rd.
    fn is_kraft(&self) -> bool {
        let value = |field: &str, name: &str| self.values.get(field).and_then(|node| node.get(name));
        let is = |field: &str, name: &str, word: &str| value(field, name).and_then(Node::scalar) == Some(word);
        let is_outside =
            || value("externalZookeeper", "servers").is_some_and(|servers| !self.listed(servers).is_empty());
        if is("kraft", "enabled", "true") || is("kraft", "enabled", "false") {
            return is("kraft", "enabled", "true");
        }
        if is("zookeeper", "enabled", "true") || is_outside() {
            return false;
        }
        if let Some(release) = self.release.as_ref().filter(|named| named.release.with_zookeeper().is_none()) {
            return release.release.in_kraft().is_some();
        }
        let has = |name: &str| self.values.get(name).is_some();
        has("controller")
            || has("broker")
            || is("zookeeper", "enabled", "false")
            || !(has("zookeeper") || has("replicaCount"))
    }

    fn listed(&self, node: &Node) -> Vec<String> {
        let mut all = Vec::new();
        node.scalars(&mut all);
        all.iter()
            .flat_map(|text| text.split(','))
            .map(|text| text.trim().to_owned())
            .filter(|text| !text.is_empty())
            .collect()
    }

    fn property(&self, key: &str, value: impl Into<String>) -> Property {
        Property { line: self.line, key: key.to_owned(), value: value.into() }
    }

    /// How many there are; the chart's own number is said where the values leave it open.
    fn count(&self, node: Option<&Node>, names: &[&str], usual: usize, what: &str, findings: &mut Findings) -> usize {
        let told = names.iter().find_map(|name| node?.text(name)?.parse::<usize>().ok());
        if told.is_none() {
            let text = format!("there are {usual} {what}, the chart's default");
            findings.assume(Place { file: self.file, line: self.line }, text);
        }
        findings.replicas(Place { file: self.file, line: self.line }, told.unwrap_or(usual))
    }

    /// The options of brokers, in the order in which they count.
    fn options(&self, part: Option<&Node>) -> Vec<Property> {
        let mut all: Vec<Property> = Vec::new();
        for values in [Some(self.values), part].into_iter().flatten() {
            for (name, option) in OPTIONS {
                let Some(node) = values.get(name) else { continue };
                // Large numbers begin with `_`, so that Helm does not round them.
                let value = node.scalar().unwrap_or_default().trim_start_matches('_').to_owned();
                all.extend((!value.is_empty()).then(|| Property {
                    line: node.at.line,
                    key: (*option).to_owned(),
                    value,
                }));
            }
            for (key, node) in ["configurationOverrides", "overrideConfiguration"]
                .iter()
                .filter_map(|name| values.get(name))
                .flat_map(Node::entries)
            {
                let value = node.scalar().unwrap_or_default().to_owned();
                all.push(Property { line: key.at.line, key: key.name.clone(), value });
            }
            for node in ["config", "extraConfig"].iter().filter_map(|name| values.get(name)) {
                let (properties, _) = properties::read(self.file, node.scalar().unwrap_or_default());
                // The text begins on the line after its key.
                all.extend(properties.into_iter().map(|it| Property { line: it.line + node.at.line, ..it }));
            }
            for node in ["extraEnvVars", "extraEnv"].iter().filter_map(|name| values.get(name)) {
                let Value::List(variables) = &node.value else { continue };
                let option = |variable: &Node| {
                    let name = variable.text("name")?.strip_prefix("KAFKA_CFG_")?.to_lowercase().replace('_', ".");
                    Some(Property { line: variable.at.line, key: name, value: variable.text("value")?.to_owned() })
                };
                all.extend(variables.iter().filter_map(option));
            }
        }
        all
    }

    fn source(&self, machine: String, properties: Vec<Property>) -> Source {
        Source {
            machine: Some(machine),
            is_counted: true,
            release: self.release.clone(),
            ..Source::new(self.file, self.line, properties)
        }
    }

    /// The nodes of a cluster in KRaft mode.
    fn nodes(&self, findings: &mut Findings) -> Vec<Source> {
        let (controller, broker) = (self.values.get("controller"), self.values.get("broker"));
        // Versions up to the 23rd have nodes of one kind.
        let all = self.values.get("replicaCount").filter(|_| controller.is_none()).map(|_| self.values);
        let controllers = self.count(all.or(controller), &["replicaCount"], 3, "controllers", findings);
        let brokers = broker.and_then(|broker| broker.text("replicaCount")?.parse::<usize>().ok()).unwrap_or(0);
        let brokers = findings.replicas(Place { file: self.file, line: self.line }, brokers);
        let is_alone = controller.and_then(|controller| controller.text("controllerOnly")) == Some("true");
        let set = if all.is_some() { self.name.clone() } else { format!("{}-controller", self.name) };
        let voters: Vec<String> = (0..controllers).map(|id| format!("{id}@{set}-{id}:9093")).collect();
        let node = |(id, machine, roles, part): (usize, String, &str, Option<&Node>)| {
            let mut properties = self.options(part);
            let own = [
                ("process.roles", roles.to_owned()),
                ("node.id", id.to_string()),
                ("controller.quorum.voters", voters.join(",")),
            ];
            properties.extend(own.map(|(key, value)| self.property(key, value)));
            self.source(machine, properties)
        };
        let roles = if is_alone { "controller" } else { "broker,controller" };
        let controllers = (0..controllers).map(|id| (id, format!("{set}-{id}"), roles, controller));
        let brokers =
            (0..brokers).map(|id| (FIRST_BROKER + id, format!("{}-broker-{id}", self.name), "broker", broker));
        controllers.chain(brokers).map(node).collect()
    }

    /// Brokers, and ZooKeeper servers that the chart starts as well or the values name.
    #[expect(clippy::too_many_arguments, reason = "what charts differ in")]
    fn with_zookeeper(
        &self,
        replicas: &str,
        usual: usize,
        zookeeper: Option<&Node>,
        servers: &[&str],
        usual_servers: usize,
        limits: [(&str, &str); 2],
        findings: &mut Findings,
    ) -> (Vec<Source>, Vec<Source>) {
        let count = self.count(Some(self.values), &[replicas], usual, "brokers", findings);
        let outside = self.values.get("externalZookeeper").and_then(|outside| outside.get("servers"));
        let outside = outside.or_else(|| zookeeper?.get("url")).map(|node| self.listed(node)).unwrap_or_default();
        let set = format!("{}-zookeeper", self.name.trim_end_matches("-kafka"));
        let servers = if outside.is_empty() {
            self.count(zookeeper, servers, usual_servers, "ZooKeeper servers", findings)
        } else {
            0
        };
        let own: Vec<String> = (0..servers).map(|number| format!("{set}-{number}")).collect();
        let connect = if outside.is_empty() { own.join(",") } else { outside.join(",") };
        let first: usize = self.values.text("minBrokerId").and_then(|id| id.parse().ok()).unwrap_or(0);
        let broker = |number: usize| {
            // Charts of this time ask for one replica of what Kafka keeps for itself, unless there are several brokers by default.
            let mut properties = vec![self.property("offsets.topic.replication.factor", usual.to_string())];
            properties.extend(self.options(None));
            properties.push(self.property("broker.id", (first + number).to_string()));
            properties.push(self.property("zookeeper.connect", connect.clone()));
            self.source(format!("{}-{number}", self.name), properties)
        };
        let mut settings = vec![self.property("dataDir", "/data"), self.property("tickTime", "2000")];
        settings.extend(limits.map(|(key, value)| self.property(key, value)));
        for key in ["tickTime", "initLimit", "syncLimit"] {
            let value = zookeeper.and_then(|zookeeper| zookeeper.text(key));
            settings.extend(value.map(|value| self.property(key, value)));
        }
        settings.extend(
            (1..).zip(&own).map(|(id, host)| self.property(&format!("server.{id}"), format!("{host}:2888:3888"))),
        );
        let release = zookeeper.and_then(|zookeeper| image(zookeeper).zookeeper());
        let ensemble =
            (!own.is_empty()).then(|| Source { zookeeper: release, ..Source::new(self.file, self.line, settings) });
        ((0..count).map(broker).collect(), ensemble.into_iter().collect())
    }
}
