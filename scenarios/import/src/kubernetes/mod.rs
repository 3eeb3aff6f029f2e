//! Imports Kubernetes manifests: the containers of StatefulSets and Deployments, and their ConfigMaps.
//!
//! This module reads plain workloads, with [`config_maps`] and [`launch`]. [`strimzi`] and [`confluent`] read the
//! operators' resources, and [`helm`] reads the values of charts. The other modules serve several of these readers:
//!
//! - [`fields`] tracks the fields that were read, and [`resources`] reports the resources and fields that were not.
//! - [`releases`] knows what differs between the releases of Strimzi and of the charts.
//! - [`scheduling`] derives sites from scheduling constraints, and [`pods`] replaces them with the zones of running
//!   pods.

mod config_maps;
pub(crate) mod confluent;
pub(crate) mod fields;
pub(crate) mod helm;
mod launch;
pub(crate) mod pods;
pub(crate) mod releases;
pub(crate) mod resources;
pub(crate) mod scheduling;
pub(crate) mod strimzi;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use faultline_scenario::yaml::node::Node;

use self::config_maps::{ConfigMaps, items};
use self::fields::Fields;
use self::launch::Pod;
use self::scheduling::Constraints;
use super::container::{Container, Replicas, assign_property_files, sources};
use super::{Beside, Findings, Kind, Place};
use crate::assemble::several::File;
use crate::compose::project::sibling_path;
use crate::compose::variables::{self, Variables};
use crate::container::images::Image;
use crate::container::launch::joined;
use crate::input::describe::Document;
use crate::properties::source::{Source, has_placeholder};
use crate::remarks::findings::Hidden;
use crate::supervisor::workload;

/// Maximum length of a text after variable expansion, and of a variable name.
const MAX_LENGTH: usize = 100_000;
const MAX_NAME: usize = 256;

/// Fields of a pod that decide where it runs.
const SCHEDULING: [&str; 4] = ["affinity", "nodeName", "nodeSelector", "topologySpreadConstraints"];

/// Whether a YAML document runs containers.
pub(super) fn is_workload(document: &Node) -> bool {
    document.text("kind").is_some_and(|kind| {
        matches!(kind, "StatefulSet" | "Deployment" | "DaemonSet" | "ReplicaSet" | "ReplicationController" | "Pod")
    }) && document.text("apiVersion").is_some()
}

/// Returns the brokers and ZooKeeper servers among the containers of all documents.
pub(super) fn read(
    documents: &[Document<'_>],
    own: &[File<'_>],
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>) {
    let mut maps = ConfigMaps::new(documents, read_file);
    let owners = pods::owners(documents);
    let workloads = || {
        documents.iter().filter(|document| is_workload(&document.node) && !pods::is_replica(&document.node, &owners))
    };
    for document in workloads() {
        maps.look_for(pod_of(&document.node), document.file, read_file, findings);
    }

    let mut containers = Vec::new();
    let mut pods = Vec::new();
    let mut origins = Vec::new();
    let fields = Fields::of_values();
    for document in workloads() {
        let node = &document.node;
        let name = node.get("metadata").and_then(|metadata| metadata.text("name")).unwrap_or("kafka");
        let Some(spec) = node.get("spec") else { continue };
        let count = spec.text("replicas").and_then(|count| count.parse().ok()).unwrap_or(1);
        let is_ordered = node.text("kind") == Some("StatefulSet");
        let first = first_ordinal(spec).and_then(ordinal).unwrap_or(0);
        let replicas = if is_ordered { Replicas::Ordinals { count, first } } else { Replicas::FromOne(count) };
        let pod = pod_of(node);
        for (index, container) in items(pod, "containers").iter().enumerate() {
            let namespace = resources::namespace(node);
            let image = Image::new(container.text("image").unwrap_or_default().to_owned());
            let own = Pod { spec: pod, file: document.file, namespace, maps: &maps };
            let launch = own.launch(container, &image, read_file, findings);

            let mut container = Container {
                file: document.file.to_owned(),
                line: container.at.line,
                name: name.to_owned(),
                image,
                environment: launch.main.environment.clone(),
                replaces_entry: container.get("command").is_some(),
                command: maps.with_scripts(pod, joined(&launch.main.words)),
                launch: Rc::new(launch),
                mounted: maps.mounted(pod, findings),
                missing: maps.missing(pod).map(str::to_owned),
                unread: unread(spec, container, &maps),
                replicas,
                // A DaemonSet has one pod per eligible node.
                is_counted: node.text("kind") != Some("DaemonSet"),
                on_host: false,
                constraints: Constraints::read(document.file, pod, &fields),
                region: None,
                is_ephemeral: !has_persistent_volume(pod, container),
                ..Container::default()
            };
            container.drop_regenerated_config();
            container.read_variables(findings);
            container.run_commands(read_file);
            containers.push(container);
            origins.push((node, index));
            pods.push((pod, namespace));
        }
    }

    let made = if own.is_empty() { config_map_sources(&containers, read_file, findings) } else { Vec::new() };
    let made: Vec<File<'_>> = made.iter().map(|(file, text)| (file.as_str(), text.as_str())).collect();
    assign_property_files(&mut containers, if own.is_empty() { &made } else { own }, read_file, findings);

    for (container, (node, index)) in containers.iter_mut().zip(origins) {
        if container.is_broker() {
            container.timers = workload::read(node, index, container, findings);
        }
    }

    let of_brokers = containers.iter().zip(&pods).filter(|(container, _)| container.is_broker());
    let namespaces: BTreeSet<&str> =
        of_brokers.map(|(_, (_, namespace))| *namespace).filter(|namespace| !namespace.is_empty()).collect();
    for (container, (pod, namespace)) in containers.iter_mut().zip(pods) {
        if namespaces.len() > 1 {
            container.region = Some(if namespace.is_empty() { "default" } else { namespace }.to_owned());
        }
        let scheduling = pod.entries().iter().filter(|(key, _)| SCHEDULING.contains(&key.name.as_str()));
        for (key, node) in scheduling {
            if container.is_broker() || container.is_zookeeper() {
                let place = Place { file: &container.file, line: key.at.line };
                fields.report_field(place, &key.name, node, &key.name, findings);
            }
        }
    }
    sources(&containers, &BTreeMap::new(), findings)
}

/// Returns whether a container mounts a volume that outlives its pod. A volume that the pod does not define comes from
/// a claim template.
fn has_persistent_volume(pod: &Node, container: &Node) -> bool {
    const OF_POD: [&str; 6] = ["emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"];
    items(container, "volumeMounts").iter().any(|mount| {
        let volume = items(pod, "volumes").iter().find(|volume| volume.text("name") == mount.text("name"));
        volume.is_none_or(|volume| OF_POD.iter().all(|kind| volume.get(kind).is_none()))
    })
}

/// Returns `spec.ordinals.start` of a StatefulSet.
fn first_ordinal(spec: &Node) -> Option<&Node> {
    spec.get("ordinals")?.get("start")
}

fn ordinal(node: &Node) -> Option<usize> {
    usize::try_from(node.scalar()?.trim().parse::<i32>().ok()?).ok()
}

/// Returns the lines of a workload that decide facts and cannot be read.
fn unread(spec: &Node, container: &Node, maps: &ConfigMaps) -> Vec<(usize, Hidden, String)> {
    let mut all = Vec::new();
    if let Some(replicas) = spec.get("replicas").filter(|replicas| replicas.scalar().is_some_and(has_placeholder)) {
        all.push((replicas.at.line, Hidden::SERVERS, "`replicas` is a placeholder".to_owned()));
    }
    if let Some(start) = first_ordinal(spec).filter(|start| ordinal(start).is_none()) {
        all.push((start.at.line, Hidden::SERVERS, "`ordinals.start` is not a whole number".to_owned()));
    }
    for from in items(container, "envFrom") {
        if let Some(name) =
            from.get("configMapRef").and_then(|map| map.text("name")).filter(|name| maps.entries(name).is_empty())
        {
            all.push((from.at.line, Hidden::Defaults, format!("the ConfigMap `{name}` is not in these files")));
        }
    }
    all
}

/// Finds the source files, such as `config/server.properties`, of ConfigMaps that are in no manifest.
fn config_map_sources(
    containers: &[Container],
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> Vec<(String, String)> {
    let mut made = Vec::new();
    for (of, names) in
        [(Kind::Broker, &["server.properties"][..]), (Kind::Ensemble, &["zoo.cfg", "zookeeper.properties"])]
    {
        let mut open = containers.iter().filter(|container| container.lacks_settings(of));
        let named = open.find_map(|container| Some((container, container.missing.as_ref()?)));
        let Some((container, map)) = named else { continue };
        let dirs = [String::new(), "config/".to_owned(), "conf/".to_owned(), format!("{map}/")];
        let mut paths = dirs.iter().flat_map(|dir| names.iter().map(move |name| format!("{dir}{name}")));
        let Some((path, text)) = paths.find_map(|path| read_file(&path).map(|text| (path, text))) else { continue };
        let place = Place { file: &container.file, line: container.line };
        findings.assume(place, format!("the ConfigMap `{map}` is built from `{path}`"));
        made.push((sibling_path(&container.file, &path), text));
    }
    made
}

/// Returns a workload's pod spec. The workload may itself be a Pod.
pub(crate) fn pod_of(workload: &Node) -> &Node {
    let spec = workload.get("spec").unwrap_or(workload);
    spec.get("template").and_then(|template| template.get("spec")).unwrap_or(spec)
}

/// Returns the variables from `envFrom`, followed by those from `env`. Values that Kubernetes supplies become
/// placeholders.
fn environment(container: &Node, maps: &ConfigMaps) -> Vec<(String, String, usize)> {
    let mut variables: Vec<(String, String, usize)> = Vec::new();
    for from in items(container, "envFrom") {
        let name = from.get("configMapRef").and_then(|map| map.text("name"));
        let entries = name.map_or(&[][..], |name| maps.entries(name));
        variables.extend(entries.iter().map(|entry| (entry.key.clone(), entry.text.clone(), from.at.line)));
    }

    let mut known = variables::of(&variables);
    for variable in items(container, "env") {
        let Some(name) = variable.text("name") else { continue };
        let of_map = || {
            let key = variable.get("valueFrom")?.get("configMapKeyRef")?;
            maps.text(key.text("name")?, key.text("key")?)
        };
        let value = variable.text("value").map(|value| expand_references(value, &known));
        let value = value.or_else(|| of_map().map(str::to_owned)).unwrap_or_else(|| format!("${{{name}}}"));
        known.insert(name.to_owned(), value.clone());
        variables.retain(|(other, ..)| other != name);
        variables.push((name.to_owned(), value, variable.at.line));
    }
    variables
}

/// Expands `$(NAME)` references as Kubernetes does. Undefined references stay unchanged.
fn expand_references(text: &str, variables: &Variables) -> String {
    let mut filled = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("$(") {
        let end = after.bytes().take(MAX_NAME).position(|byte| byte == b')');
        let value = end.and_then(|end| variables.get(&after[..end]));
        match (end, value.filter(|value| filled.len() + value.len() <= MAX_LENGTH)) {
            (Some(end), Some(value)) => {
                filled.extend([before, value]);
                rest = &after[end + 1..];
            }
            _ => {
                filled.extend([before, "$("]);
                rest = after;
            }
        }
    }
    filled + rest
}
