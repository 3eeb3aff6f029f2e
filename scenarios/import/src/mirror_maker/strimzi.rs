//! Strimzi's `KafkaMirrorMaker2`: a Connect cluster on the target, with up to three connectors for each mirror.
//!
//! Its settings get the keys that they would have in `mm2.properties`.

use faultline_scenario::yaml::node::Node;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::options::OptionError;

use super::copies::Replicator;
use crate::input::describe::Document;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::releases::Releases;
use crate::kubernetes::releases::table::CONNECTOR_WINS;
use crate::kubernetes::strimzi::operator;
use crate::properties::Property;
use crate::properties::release::Named;
use crate::properties::source::Source;
use crate::{Findings, MIRRORS_NOTHING, Place};

/// Default of `spec.replicas`.
const REPLICAS: usize = 3;
pub(super) const SOURCE: &str = "sourceConnector";
pub(super) const CHECKPOINTS: &str = "checkpointConnector";
pub(super) const HEARTBEATS: &str = "heartbeatConnector";
/// The fields that select topics and groups, with their properties. Later ones take precedence, and all
/// override a connector's `config` (`KafkaMirrorMaker2Connectors`).
const PATTERNS: [(&str, &str); 6] = [
    ("topicsPattern", "topics"),
    ("topicsBlacklistPattern", "topics.exclude"),
    ("topicsExcludePattern", "topics.exclude"),
    ("groupsPattern", "groups"),
    ("groupsBlacklistPattern", "groups.exclude"),
    ("groupsExcludePattern", "groups.exclude"),
];
/// The fields of a mirror or a connector that the API `v1` lacks. Kubernetes refuses or drops them.
const NOT_IN_V1: [&str; 4] = ["topicsBlacklistPattern", "groupsBlacklistPattern", HEARTBEATS, "pause"];
/// The properties on which the source and the checkpoint connector must agree, with their defaults. The checkpoint
/// connector would otherwise look for offset syncs in the wrong place, or name the wrong topics.
const SHARED: [(&str, &str); 3] = [
    ("offset-syncs.topic.location", "source"),
    ("replication.policy.class", "DefaultReplicationPolicy"),
    ("replication.policy.separator", "."),
];

/// The workers of a resource.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConnectCluster {
    pub(super) workers: usize,
    pub(super) release: Option<KraftRelease>,
    /// Whether each connector is declared on its own.
    pub(super) has_single_connectors: bool,
}

/// Returns whether a document is such a resource.
pub(crate) fn is_its(document: &Node) -> bool {
    document.text("kind") == Some("KafkaMirrorMaker2")
}

/// Reads all such resources.
pub(crate) fn read(documents: &[Document<'_>], fields: &Fields, findings: &mut Findings) -> Vec<Replicator> {
    let mut all = Vec::new();
    for document in documents.iter().filter(|document| is_its(&document.node)) {
        let Document { file, node } = document;
        let spec = fields.enter(node, &["spec"]).unwrap_or(node);
        let kafka = spec.text("version").and_then(Named::parse);
        let stated = operator::stated(document, documents, &|_| None);
        let releases = &operator::releases(document, spec, stated, kafka.as_ref(), findings);
        let is_v1 = operator::api(node) == Some("v1");
        let resource =
            Resource { file, fields, findings, releases, is_v1, aliases: Vec::new(), properties: Vec::new() };
        all.push(Replicator::Found(resource.read(spec, node.at.line)));
        findings.evidence.guesses.extend(releases.guesses());
    }
    all
}

struct Resource<'a> {
    file: &'a str,
    fields: &'a Fields,
    findings: &'a mut Findings,
    releases: &'a Releases,
    /// Whether the resource uses the API `v1`.
    is_v1: bool,
    aliases: Vec<String>,
    properties: Vec<Property>,
}

impl Resource<'_> {
    fn read(mut self, spec: &Node, line: usize) -> Source {
        let fields = self.fields;
        // Clusters have their own list or, in newer API versions, are defined inline.
        for cluster in fields.items(spec, &["clusters"]) {
            self.cluster(cluster);
        }
        let mirrors = fields.items(spec, &["mirrors"]);
        let sources =
            Vec::from_iter(mirrors.iter().map(|mirror| Some(self.cluster(fields.enter(mirror, &["source"])?))));
        let target = fields.enter(spec, &["target"]).map(|target| self.cluster(target));

        let workers = fields.number(spec, &["replicas"]).unwrap_or(REPLICAS);
        for (mirror, source) in mirrors.iter().zip(sources) {
            let from = source.as_deref().or(fields.text(mirror, &["sourceCluster"])).unwrap_or_default();
            let to = target.as_deref().or(fields.text(mirror, &["targetCluster"])).unwrap_or_default();
            if spec.text("connectCluster") == Some(to) {
                fields.take(spec, &["connectCluster"]);
            }
            self.mirror(mirror, from, to);
        }

        self.properties.insert(0, Property { line, key: "clusters".to_owned(), value: self.aliases.join(",") });
        let release = fields.parsed(spec, &["version"], |text| KraftRelease::parse(text).ok());
        let connect = Some(ConnectCluster { workers, release, has_single_connectors: false });
        Source { connect, ..Source::new(self.file, line, self.properties) }
    }

    /// Sets a property, in place of any earlier value.
    fn set(&mut self, prefix: &str, key: &str, value: &str, line: usize) {
        let key = format!("{prefix}.{key}");
        self.properties.retain(|property| property.key != key);
        self.properties.push(Property { line, key, value: value.to_owned() });
    }

    /// Sets a property to the value of a field, if that exists.
    fn copy(&mut self, node: &Node, path: &[&str], prefix: &str, key: &str) {
        if let Some(field) = self.fields.take(node, path) {
            self.set(prefix, key, field.scalar().unwrap_or_default(), field.at.line);
        }
    }

    /// Adds a cluster, and returns its alias.
    fn cluster(&mut self, cluster: &Node) -> String {
        let alias = self.fields.text(cluster, &["alias"]).unwrap_or_default().to_owned();
        if !self.aliases.contains(&alias) {
            self.aliases.push(alias.clone());
        }
        // The names of the workers' group and topics do not affect a run.
        for name in ["groupId", "configStorageTopic", "offsetStorageTopic", "statusStorageTopic"] {
            self.fields.take(cluster, &[name]);
        }
        self.copy(cluster, &["bootstrapServers"], &alias, "bootstrap.servers");
        for option in self.fields.options(cluster, &["config"]) {
            self.set(&alias, &option.key, &option.value, option.line);
        }
        alias
    }

    fn mirror(&mut self, mirror: &Node, from: &str, to: &str) {
        let (flow, line) = (&format!("{from}->{to}"), mirror.at.line);
        let is_enabled = self.runs(mirror, SOURCE);
        self.set(flow, "enabled", &is_enabled.to_string(), line);
        if !is_enabled {
            let text = format!("no effect: {flow} {MIRRORS_NOTHING} its topics, because it has no running `{SOURCE}`");
            self.findings.warn(Place { file: self.file, line }, text);
        }
        for connector in [HEARTBEATS, CHECKPOINTS, SOURCE] {
            if self.field(mirror, connector).is_some() {
                self.connector(mirror, connector, flow);
            }
        }
        for (field, key) in PATTERNS {
            if self.field(mirror, field).is_some() {
                self.copy(mirror, &[field], flow, key);
            }
        }
        for (end, alias) in [("source", from), ("target", to)] {
            self.redirect(mirror, end, alias);
        }

        self.copy(mirror, &[SOURCE, "tasksMax"], flow, "tasks.max");
        if let Some(restarts) = self.fields.enter(mirror, &[SOURCE, "autoRestart"]) {
            self.set(flow, "deployment.auto.restart", "true", restarts.at.line);
            self.copy(restarts, &["enabled"], flow, "deployment.auto.restart");
            self.copy(restarts, &["maxRestarts"], flow, "deployment.max.restarts");
        }
        if !self.runs(mirror, HEARTBEATS) {
            self.set(&format!("{to}->{from}"), "emit.heartbeats.enabled", "false", line);
        }
        if !self.runs(mirror, CHECKPOINTS) {
            self.set(flow, "emit.checkpoints.enabled", "false", line);
        } else if !self.connectors_agree(mirror) {
            self.set(flow, "emit.checkpoints.enabled", "false", line);
            self.set(flow, "deployment.connectors.agree", "false", line);
        }
    }

    /// Returns a field of a mirror or a connector, unless the resource's API lacks it.
    fn field<'n>(&self, node: &'n Node, name: &str) -> Option<&'n Node> {
        let field = self.fields.enter(node, &[name])?;
        if self.is_v1 && NOT_IN_V1.contains(&name) {
            self.fields.skip(field, "the API `v1` has no such field");
            return None;
        }
        Some(field)
    }

    /// Applies the address that the source connector's `config` gives to one end of a mirror, if the operator keeps it.
    fn redirect(&mut self, mirror: &Node, end: &str, alias: &str) {
        let key = format!("{end}.cluster.bootstrap.servers");
        let Some(node) = self.fields.enter(mirror, &[SOURCE, "config", &key]) else { return };
        let place = Place { file: self.file, line: node.at.line };
        if self.releases.assume(CONNECTOR_WINS, place, self.findings) {
            self.set(alias, "bootstrap.servers", node.scalar().unwrap_or_default(), place.line);
        } else {
            self.findings
                .warn(place, format!("no effect: Strimzi replaces `{key}` with the cluster's `bootstrapServers`"));
        }
    }

    /// Returns whether a connector is declared, and neither paused nor stopped.
    fn runs(&self, mirror: &Node, connector: &str) -> bool {
        let Some(connector) = self.field(mirror, connector) else { return false };
        let is_paused =
            self.field(connector, "pause").is_some() && self.fields.flag(connector, &["pause"]) == Some(true);
        self.fields.text(connector, &["state"]).map_or(!is_paused, |state| state == "running")
    }

    /// Adds the properties of a connector's `config` that this connector reads.
    fn connector(&mut self, mirror: &Node, connector: &str, flow: &str) {
        if connector != SOURCE {
            // The simulated tasks of the other connectors are one each, and do not fail.
            self.fields.take(mirror, &[connector, "tasksMax"]);
            self.fields.take(mirror, &[connector, "autoRestart"]);
        }
        for Property { line, key, value } in self.fields.options(mirror, &[connector, "config"]) {
            let reader = reader_of(&key);
            let place = Place { file: self.file, line };
            let pattern = PATTERNS.iter().rfind(|(field, own)| *own == key && self.field(mirror, field).is_some());
            if let Some((field, _)) = pattern {
                if mirror.text(field) != Some(value.as_str()) {
                    self.findings
                        .warn(place, format!("no effect: `{field}` overrides `{key}` in a connector's `config`"));
                }
            } else if key == "tasks.max" {
                // `AbstractConnectorSpec.FORBIDDEN_PARAMETERS`
                self.findings.warn(place, format!("no effect: Strimzi forbids `{key}` in `config`; set `tasksMax`"));
            } else if key.ends_with(".cluster.bootstrap.servers") {
                // `redirect` applies it.
            } else if reader == HEARTBEATS && connector == HEARTBEATS {
                // This connector writes to the target, and the models have only the heartbeats that are mirrored.
                let key = format!("{flow}.{key}");
                self.findings.applied(place, Err(OptionError::NotModelled(key.clone())), &key, &value, []);
            } else if reader == connector {
                self.set(flow, &key, &value, line);
            } else if reader == CHECKPOINTS && setting(mirror, CHECKPOINTS, &key).is_none() {
                let text =
                    format!("no effect: only `{CHECKPOINTS}` reads `{key}`; move it to that connector's `config`");
                self.findings.warn(place, text);
            }
        }
    }

    fn connectors_agree(&mut self, mirror: &Node) -> bool {
        let keeps_names = setting(mirror, SOURCE, SHARED[1].0).is_some_and(|class| class.contains("Identity"));
        for (key, default) in SHARED {
            // Strimzi and Kafka have the same policy in different packages.
            let value = |connector| setting(mirror, connector, key).unwrap_or(default).rsplit("mirror.").next();
            if value(SOURCE) != value(CHECKPOINTS) && !(keeps_names && key == SHARED[2].0) {
                let text = format!(
                    "no effect: `{CHECKPOINTS}` translates no usable offsets, because its `{key}` differs from that of \
                     `{SOURCE}`"
                );
                self.findings.warn(Place { file: self.file, line: mirror.at.line }, text);
                return false;
            }
        }
        true
    }
}

fn setting<'a>(mirror: &'a Node, connector: &str, key: &str) -> Option<&'a str> {
    mirror.get(connector)?.get("config")?.get(key)?.scalar()
}

/// Returns the connector whose value of a property counts.
pub(super) fn reader_of(key: &str) -> &'static str {
    let starts_with = |prefixes: &[&str]| prefixes.iter().any(|prefix| key.starts_with(prefix));
    if starts_with(&["checkpoints.", "emit.checkpoints.", "groups", "group.filter.", "refresh.groups.", "sync.group."])
    {
        CHECKPOINTS
    } else if starts_with(&["emit.heartbeats.", "heartbeats.topic."]) {
        HEARTBEATS
    } else {
        SOURCE
    }
}
