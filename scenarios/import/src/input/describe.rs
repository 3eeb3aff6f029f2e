//! Files that describe whole clusters: docker-compose, operators' resources, Helm values, Kubernetes manifests.

use faultline_scenario::yaml::node::{self, Node, Value};

use super::placeholders;
use crate::assemble::separate::{self, Group};
use crate::assemble::several::File;
use crate::compose::hosts;
use crate::compose::project::normal;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::helm::{self, release, values};
use crate::kubernetes::strimzi::node_pools;
use crate::kubernetes::{self, confluent, pods, resources, strimzi};
use crate::mirror_maker::connectors;
use crate::mirror_maker::copies::Replicator;
use crate::{Beside, Findings, Place, compose, container, mirror_maker};

/// Prefix of a value encrypted by sops.
const ENCRYPTED: &str = "ENC[AES256_GCM,";

/// Start of the line that names each file where [`Beside`] returns several as one text.
pub const FILE_MARK: &str = "# faultline-file: ";

/// One document of a YAML file.
pub(crate) struct Document<'a> {
    pub(crate) file: &'a str,
    pub(crate) node: Node,
}

/// The clusters and replication flows found in the files.
#[derive(Default)]
pub(crate) struct Read {
    pub(crate) groups: Vec<Group>,
    pub(crate) replicators: Vec<Replicator>,
    pub(crate) lines: Lines,
}

/// Line offsets of files that were concatenated: each file with the number of lines before it.
#[derive(Debug, Default)]
pub(crate) struct Lines(pub(crate) Vec<(String, usize)>);

impl Lines {
    /// Maps a position in the concatenated text back to its file and line.
    pub(crate) fn place(&self, file: &mut String, line: &mut usize) {
        if self.0.first().is_none_or(|(first, _)| first != file) {
            return;
        }
        if let Some((name, before)) = self.0.iter().rfind(|(_, before)| *line > *before) {
            file.clone_from(name);
            *line -= before;
        }
    }
}

/// Imports cluster descriptions. `own` holds property files of the described processes. `are_several` is set if the
/// files are already known to describe several clusters. `chart_version` comes from a resource of Flux or Argo CD.
pub(crate) fn read(
    files: &[File<'_>],
    own: &[File<'_>],
    are_several: bool,
    chart_version: Option<&str>,
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> Read {
    let mut documents = parse(files, findings);
    if !findings.errors.is_empty() {
        return Read::default();
    }

    let has = |is_it: fn(&Node) -> bool| documents.iter().any(|document| is_it(&document.node));
    let runs_containers = has(compose::is_compose) || has(kubernetes::is_workload);
    if let Some((file, _)) = own.first()
        && !runs_containers
    {
        findings.error(Place { file, line: 1 }, container::UNUSED_PROPERTY_FILE);
        return Read::default();
    }

    let first = files.first().map_or("", |(file, _)| file);
    let lacks_quorum = has(confluent::is_its) && !has(confluent::is_quorum);
    let is_incomplete = lacks_quorum || strimzi::without_pools(&documents).is_some();
    let neighbours = if is_incomplete && let Some(text) = read_file("./") { split(first, &text) } else { Vec::new() };
    let missing = missing_parts(&documents, &neighbours, lacks_quorum, findings);
    documents.extend(missing);

    let fields = &Fields::default();
    let has = |is_it: fn(&Node) -> bool| documents.iter().any(|document| is_it(&document.node));
    let mut read = if has(strimzi::is_kafka) {
        let groups = strimzi::read(&documents, fields, read_file, findings);
        Read { groups, replicators: mirror_maker::strimzi::read(&documents, fields, findings), ..Read::default() }
    } else if has(mirror_maker::strimzi::is_its) {
        let specified = |replicator: Replicator| {
            if let Replicator::Found(source) = replicator { Replicator::Specified(source) } else { replicator }
        };
        Read {
            replicators: mirror_maker::strimzi::read(&documents, fields, findings).into_iter().map(specified).collect(),
            ..Read::default()
        }
    } else if has(confluent::is_its) {
        Read { groups: confluent::read(&documents, fields, findings), ..Read::default() }
    } else if has(helm::is_values)
        && let Some((node, lines)) = values::together(files, read_file)
    {
        Read {
            groups: vec![helm::read(&Document { file: first, node }, &lines, chart_version, read_file, findings)],
            lines,
            ..Read::default()
        }
    } else if has(compose::is_compose) {
        let (brokers, ensemble, replicators, lines) = compose::read(files, own, read_file, findings);
        let groups = separate::clusters(brokers, ensemble, !replicators.is_empty() || are_several, findings);
        for group in &groups {
            hosts::report_missing(group, findings);
        }
        Read { groups, replicators, lines }
    } else if has(kubernetes::is_workload) {
        let (brokers, ensemble) = kubernetes::read(&documents, own, read_file, findings);
        Read { groups: separate::clusters(brokers, ensemble, are_several, findings), ..Read::default() }
    } else {
        if !has(connectors::is_resource) {
            findings.error(Place { file: first, line: 1 }, EXPECTED);
        }
        Read::default()
    };

    read.replicators
        .extend(connectors::read_resources(&documents, fields, findings).into_iter().map(Replicator::Found));
    if has(connectors::is_resource)
        && read.groups.is_empty()
        && read.replicators.is_empty()
        && findings.errors.is_empty()
    {
        findings
            .error(Place { file: first, line: 1 }, "no `MirrorSourceConnector` runs, and no file describes brokers");
    }

    pods::place(&documents, &mut read.groups, findings);
    resources::report(&documents, fields, findings);
    read
}

/// Parses the files into documents, and reports those that are encrypted, invalid or all empty.
fn parse<'a>(files: &[File<'a>], findings: &mut Findings) -> Vec<Document<'a>> {
    let mut documents = Vec::new();
    let mut empty = None;
    for (file, text) in files {
        if let Some(at) = text.find(ENCRYPTED) {
            let line = text[..at].matches('\n').count() + 1;
            let what = "this file appears to be encrypted with sops: pass the output of `sops --decrypt`";
            findings.error(Place { file, line }, what);
        }
        match node::documents(text) {
            Ok(nodes) if nodes.iter().all(is_empty_document) => empty = empty.or(Some(file)),
            Ok(nodes) => documents.extend(nodes.into_iter().flat_map(objects).map(|node| Document { file, node })),
            Err(_) if helm::is_template(text) => findings.error(
                Place { file, line: 1 },
                "this is a Helm template, not YAML: pass the chart's values or the output of `helm template`",
            ),
            Err((at, message)) => findings.error(Place { file, line: at.line }, message + placeholders::hint(text)),
        }
    }

    if let Some(file) = empty
        && documents.is_empty()
    {
        findings.error(Place { file, line: 1 }, "the file is empty or contains only comments");
    }
    documents
}

/// Splits a text of [`Beside`] into its files. Text before the first [`FILE_MARK`] is attributed to `name`.
pub(crate) fn split(name: &str, text: &str) -> Vec<(String, String)> {
    let mut files = vec![(name.to_owned(), String::new())];
    for line in text.split_inclusive('\n') {
        match (line.strip_prefix(FILE_MARK), files.last_mut()) {
            (None, Some((_, text))) => text.push_str(line),
            (path, _) => files.push((normal(path.unwrap_or_default().trim_end()), String::new())),
        }
    }
    files.retain(|(_, text)| !text.is_empty());
    files
}

/// Returns the node pools, controllers or ZooKeeper servers that `documents` lack and `neighbours` have.
fn missing_parts<'a>(
    documents: &[Document<'_>],
    neighbours: &'a [(String, String)],
    lacks_quorum: bool,
    findings: &mut Findings,
) -> Vec<Document<'a>> {
    let is_pool = |node: &Node| {
        let is_its =
            |document: &Document<'_>| strimzi::is_kafka(&document.node) && node_pools::belongs_to(node, &document.node);
        node_pools::cluster_of(node).is_some() && documents.iter().any(is_its)
    };

    let mut missing: Vec<Document<'a>> = Vec::new();
    for (file, text) in neighbours {
        // The user did not pass these files, so invalid YAML is not an error.
        let nodes = node::documents(text).unwrap_or_default().into_iter();
        for node in nodes.filter(|node| is_pool(node) || lacks_quorum && confluent::is_quorum(node)) {
            let kind = node.text("kind").unwrap_or_default();
            let name = resources::name(&node).unwrap_or_default();
            let is_same = |other: &&Document<'_>| {
                other.node.text("kind") == Some(kind)
                    && resources::name(&other.node) == Some(name)
                    && resources::namespace(&other.node) == resources::namespace(&node)
            };
            if let Some(Document { file: other, .. }) = missing.iter().find(is_same) {
                let text = format!("the {kind} `{name}` is also defined in {other}; pass the file that applies too");
                findings.error(Place { file, line: node.at.line }, text);
                return missing;
            }
            let text = format!("including the {kind} `{name}` from this manifest in the same directory");
            findings.assume(Place { file, line: node.at.line }, text);
            missing.push(Document { file, node });
        }
    }
    missing
}

/// Returns the items of a `List` as printed by `kubectl get -o yaml`, or else the document itself.
pub(crate) fn objects(document: Node) -> Vec<Node> {
    match document.get("items") {
        Some(items) if document.text("kind").is_some_and(|kind| kind.ends_with("List")) => items.items().to_vec(),
        _ => vec![document],
    }
}

/// Error for a file in none of the supported formats.
pub(crate) const EXPECTED: &str = "expected a docker-compose file with `services`, a Kafka resource (Strimzi, Confluent or Event Streams), Helm \
     values for a Kafka chart, or a Kubernetes StatefulSet; for a custom chart, pass the output of `helm template`";

/// Whether every document in `text` satisfies `other` and none describes a cluster.
pub(crate) fn is_unknown(text: &str, other: fn(&Node) -> bool) -> bool {
    let known = [
        release::is_its,
        connectors::is_resource,
        strimzi::is_kafka,
        confluent::is_its,
        helm::is_values,
        compose::is_compose,
        kubernetes::is_workload,
    ];
    let documents = node::documents(text).unwrap_or_default();
    let is_other = |node: &Node| other(node) && !known.iter().any(|is_known| is_known(node));
    documents.iter().any(|node| !is_empty_document(node))
        && documents.iter().all(|node| is_empty_document(node) || is_other(node))
}

/// Whether a document is empty apart from comments.
fn is_empty_document(node: &Node) -> bool {
    matches!(&node.value, Value::Scalar(text) if text.trim().is_empty())
}
