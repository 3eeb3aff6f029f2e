//! The `KafkaTopic` resource of Strimzi and IBM Event Streams.

use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::nearest::words;
use faultline_scenario::yaml::node::{self, Node};

use super::{Declared, Topics};
use crate::assemble::several::File;
use crate::input::describe::objects;
use crate::input::placeholders;
use crate::kubernetes::strimzi::node_pools;
use crate::kubernetes::{resources, strimzi};
use crate::properties::Property;
use crate::properties::source::has_placeholder;
use crate::terraform::owner::Claim;
use crate::terraform::show;
use crate::{Findings, Place};

/// API groups that have this resource. Confluent's resource of the same name has another format.
const GROUPS: [&str; 2] = ["kafka.strimzi.io", "eventstreams.ibm.com"];
/// The fields of `spec`.
const FIELDS: [&str; 4] = ["topicName", "partitions", "replicas", "config"];

/// The cluster that a topic resource names.
#[derive(Clone, Debug)]
pub(super) struct Owner {
    /// The label `strimzi.io/cluster`.
    pub(super) cluster: Option<String>,
    /// The cluster that a topic of Terraform names.
    pub(super) claim: Option<Claim>,
    namespace: String,
}

/// A `Kafka` resource.
#[derive(Debug)]
pub(super) struct Cluster {
    name: String,
    namespace: String,
    /// The namespace that its Topic Operator watches.
    watched: String,
}

impl Cluster {
    fn of(resource: &Node) -> Self {
        let spec = resource.get("spec").map(|spec| spec.get("strimziOverrides").unwrap_or(spec));
        let watched = spec.and_then(|spec| spec.get("entityOperator")?.get("topicOperator")?.text("watchedNamespace"));
        let namespace = resources::namespace(resource);
        Self {
            name: resources::name(resource).unwrap_or_default().to_owned(),
            namespace: namespace.to_owned(),
            watched: watched.unwrap_or(namespace).to_owned(),
        }
    }

    /// Returns `name/namespace`.
    pub(super) fn called(&self) -> String {
        format!("{}/{}", self.name, self.namespace)
    }

    /// Returns whether its Topic Operator manages a topic. A missing label or namespace matches any.
    pub(super) fn manages(&self, owner: &Owner) -> bool {
        owner.cluster.as_ref().is_none_or(|name| *name == self.name)
            && (self.watched == owner.namespace || self.watched.is_empty() || owner.namespace.is_empty())
    }
}

/// Returns whether a document is a topic resource.
pub(crate) fn is_resource(document: &Node) -> bool {
    GROUPS.iter().any(|group| resources::is(document, group, &["KafkaTopic"]))
}

/// Returns the objects in a text that mentions topic resources. The importer of clusters reports invalid YAML.
fn documents((file, text): File<'_>, findings: &mut Findings) -> Vec<Node> {
    if show::is_its(text) {
        return show::topics(file, text).into_iter().map(|(topic, _)| topic).collect();
    }
    let text = without_copy_artefacts(text);
    let filled = placeholders::with_placeholders(file, &text, findings);
    let documents = node::documents(filled.as_deref().unwrap_or(&text)).unwrap_or_default();
    documents.into_iter().flat_map(objects).filter(|node| node.scalar() != Some("")).collect()
}

/// Returns whether a text has topic resources, and otherwise at most the users that often accompany them.
pub(crate) fn has_only_topics(text: &str) -> bool {
    let may_have = if show::is_its(text) { !show::has_cluster(text) } else { text.contains("KafkaTopic") };
    let all = if may_have { documents(("", text), &mut Findings::default()) } else { Vec::new() };
    all.iter().any(is_resource) && all.iter().all(|node| is_resource(node) || node.text("kind") == Some("KafkaUser"))
}

/// Returns whether a text has a topic resource.
pub(crate) fn has_resource(text: &str) -> bool {
    text.contains("KafkaTopic") && GROUPS.iter().any(|group| text.contains(group)) || show::is_its(text)
}

/// Adds the topics and clusters of a file. If `is_only_reader`, no other importer reports on the file.
pub(super) fn read((file, text): File<'_>, is_only_reader: bool, topics: &mut Topics) {
    if show::is_its(text) {
        for (node, claim) in show::topics(file, text) {
            topics.declared.extend(topic(file, &node, Some(claim), &mut topics.findings));
        }
        return;
    }
    if !["Kafka", "EventStreams"].iter().any(|kind| text.contains(kind)) {
        return;
    }
    let mut unreported = Findings::default();
    for node in documents((file, text), if is_only_reader { &mut topics.findings } else { &mut unreported }) {
        if is_resource(&node) {
            topics.declared.extend(topic(file, &node, None, &mut topics.findings));
        } else if strimzi::is_kafka(&node) {
            topics.clusters.push(Cluster::of(&node));
        } else if is_only_reader {
            let kind = node.text("kind").unwrap_or_default();
            let name = resources::name(&node).unwrap_or_default();
            topics.findings.not_imported(Place { file, line: node.at.line }, format_args!("{kind} `{name}`"));
        }
    }
}

pub(super) fn topic(file: &str, resource: &Node, claim: Option<Claim>, findings: &mut Findings) -> Option<Declared> {
    let place = Place { file, line: resource.at.line };
    let spec = resource.get("spec");
    let own_name = spec.and_then(|spec| spec.text("topicName")).filter(|name| !name.is_empty());
    let Some(name) = own_name.or(resources::name(resource)) else {
        findings.not_imported(place, "a KafkaTopic without a name");
        return None;
    };
    // A topic's durability does not depend on its name.
    let is_open = has_placeholder(name) && !name.starts_with("__");
    let name = if is_open { words(name).join("-") } else { name.to_owned() };
    for (key, _) in spec.map_or(&[][..], Node::entries).iter().filter(|(key, _)| !FIELDS.contains(&key.name.as_str())) {
        findings.not_imported(Place { file, line: key.at.line }, format_args!("`spec.{}` of a KafkaTopic", key.name));
    }
    let config = spec.and_then(|spec| spec.get("config"));
    if let Some(config) = config.filter(|it| !it.items().is_empty() || it.scalar().is_some_and(|it| !it.is_empty())) {
        findings
            .error(Place { file, line: config.at.line }, "`spec.config` is not valid; expected a map of properties");
    }
    let properties = config.map_or(&[][..], Node::entries).iter().map(|(key, value)| {
        let mut parts = Vec::new();
        value.scalars(&mut parts);
        Property { line: key.at.line, key: key.name.clone(), value: parts.join(",") }
    });
    let cluster = node_pools::cluster_of(resource).filter(|name| !has_placeholder(name)).map(str::to_owned);
    Some(Declared {
        after_gap: Default::default(),
        file: file.to_owned(),
        line: place.line,
        name,
        open_factor: spec
            .and_then(|spec| spec.get("replicas"))
            .filter(|it| it.scalar().is_some_and(has_placeholder))
            .map(|it| it.at.line),
        partitions: spec.and_then(|spec| size(file, spec, "partitions", findings)),
        factor: spec.and_then(|spec| size(file, spec, "replicas", findings)),
        placement: Vec::new(),
        is_moving: false,
        has_observers: false,
        shows_observers: false,
        offline: std::collections::BTreeSet::new(),
        properties: properties.collect(),
        owner: Some(Owner { cluster, claim, namespace: resources::namespace(resource).to_owned() }),
    })
}

/// Reads a positive number. Without one, the brokers' default applies.
fn size<T: std::str::FromStr + From<u8> + Ord>(
    file: &str,
    spec: &Node,
    key: &str,
    findings: &mut Findings,
) -> Option<T> {
    let node = spec.get(key).filter(|node| node.scalar() != Some(""))?;
    let place = Place { file, line: node.at.line };
    let text = node.scalar().unwrap_or(node.kind());
    let number = text.trim().parse().ok().filter(|number| *number > T::from(0));
    if has_placeholder(text) {
        findings.filled_in(place, &format!("spec.{key}"));
    } else if number.is_none() {
        findings.invalid(place, &format!("spec.{key}"), text, "a number above 0");
    }
    number
}
