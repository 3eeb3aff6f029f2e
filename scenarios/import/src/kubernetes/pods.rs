//! The zones in which pods really run, from the output of `kubectl get pods,nodes`.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::Fact;
use faultline_scenario::yaml::node::Node;

use super::resources;
use super::scheduling::{Basis, Site, ZONE_LABEL};
use crate::assemble::separate::Group;
use crate::input::describe::Document;
use crate::remarks::findings::Hidden;
use crate::{Findings, NoteKind, Place, kubernetes};

/// The label for zones before Kubernetes 1.17.
const OLD_ZONE_LABEL: &str = "failure-domain.beta.kubernetes.io/zone";
const SITES: Hidden =
    Hidden::Facts(&[Fact::Sites], "Pass the output of `kubectl get pods,nodes -o yaml` while all pods run.");

/// Returns whether a document is a Kubernetes node.
pub(crate) fn is_node(document: &Node) -> bool {
    document.text("kind") == Some("Node") && document.text("apiVersion") == Some("v1")
}

/// Returns whether a document is a pod that has a node.
pub(crate) fn is_scheduled(document: &Node) -> bool {
    document.text("kind") == Some("Pod") && node_of(document).is_some()
}

fn node_of(pod: &Node) -> Option<&str> {
    pod.get("spec")?.text("nodeName")
}

/// Returns the names of the workloads that create pods.
pub(crate) fn owners<'a>(documents: &'a [Document<'_>]) -> BTreeSet<&'a str> {
    let all = documents.iter().map(|document| &document.node);
    all.filter(|node| kubernetes::is_workload(node) && node.text("kind") != Some("Pod"))
        .filter_map(resources::name)
        .collect()
}

/// Returns whether a document is a running pod that one of `owners` already accounts for.
pub(crate) fn is_replica(document: &Node, owners: &BTreeSet<&str>) -> bool {
    is_scheduled(document) && resources::name(document).and_then(split).is_some_and(|(set, _)| owners.contains(set))
}

/// Splits a pod's name or address into the name of its set and its ordinal.
fn split(name: &str) -> Option<(&str, usize)> {
    let (set, ordinal) = name.split(['.', ':']).next()?.rsplit_once('-')?;
    Some((set, ordinal.parse().ok()?))
}

/// Replaces the sites that scheduling constraints suggest with the zones of the pods' nodes.
pub(crate) fn place(documents: &[Document<'_>], groups: &mut [Group], findings: &mut Findings) {
    let mut are_all_placed = !groups.is_empty();
    for group in groups {
        let Some(sites) = sites(documents, group, findings) else {
            are_all_placed = false;
            continue;
        };
        for broker in &mut group.brokers {
            let is_rack_aware =
                broker.site.as_ref().is_some_and(|site| broker.value("broker.rack") == Some(&site.name));
            broker.site = broker.machine.as_ref().and_then(|machine| sites.get(machine)).cloned();
            if is_rack_aware {
                broker.set_rack_to_site();
            }
        }
        for server in &mut group.ensemble {
            server.server_sites = sites.clone().into_iter().collect();
        }
    }

    if are_all_placed {
        findings.evidence.has_unconstrained_voters = false;
        let is_guess = |kind| matches!(kind, NoteKind::Assumed | NoteKind::Warning);
        findings.assumptions.retain(|note| !is_guess(note.kind) || !note.text.contains(" evenly over "));
    }
}

/// Returns the site of each machine of a cluster. Reports pods that do not give all of them.
fn sites(documents: &[Document<'_>], group: &Group, findings: &mut Findings) -> Option<BTreeMap<String, Site>> {
    let servers = group
        .ensemble
        .iter()
        .flat_map(|server| &server.properties)
        .filter(|property| property.key.starts_with("server."));
    let servers = servers.filter_map(|property| property.value.split(':').next());

    let mut sets: BTreeMap<&str, BTreeSet<(usize, &str)>> = BTreeMap::new();
    for machine in group.brokers.iter().filter_map(|broker| broker.machine.as_deref()).chain(servers) {
        if let Some((set, ordinal)) = split(machine) {
            sets.entry(set).or_default().insert((ordinal, machine));
        }
    }

    let namespace =
        group.called.as_deref().and_then(|called| called.split_once('/')).map_or("", |(_, namespace)| namespace);
    let mut pods: BTreeMap<&str, BTreeMap<(usize, &str), &Document<'_>>> = BTreeMap::new();
    for pod in documents.iter().filter(|document| is_scheduled(&document.node)) {
        let own = resources::namespace(&pod.node);
        if let Some((set, ordinal)) = resources::name(&pod.node).and_then(split)
            && sets.contains_key(set)
            && (own == namespace || own.is_empty() || namespace.is_empty())
        {
            pods.entry(set).or_default().insert((ordinal, own), pod);
        }
    }
    let first = *pods.values().next()?.values().next()?;

    let zones = zones(documents);
    let mut sites = BTreeMap::new();
    for (set, machines) in sets {
        let own = pods.remove(set).unwrap_or_default();
        if own.len() != machines.len() {
            let problem =
                format!("`{set}` has {} replicas, but the files show the nodes of {}", machines.len(), own.len());
            findings.unread(Place { file: first.file, line: first.node.at.line }, SITES, problem);
            return None;
        }
        // Strimzi's node ids depend on the history of the pools, so pods are matched in order.
        for ((_, machine), pod) in machines.into_iter().zip(own.into_values()) {
            let node = node_of(&pod.node)?;
            let Some(zone) = zones.get(node) else {
                let problem = format!("this pod runs on the node `{node}`, whose zone is not in these files");
                findings.unread(Place { file: pod.file, line: pod.node.at.line }, SITES, problem);
                return None;
            };
            sites.insert(machine.to_owned(), Site { name: (*zone).to_owned(), basis: Basis::Pinned });
        }
    }
    Some(sites)
}

/// Returns the zone of each node. The label that Strimzi's rack awareness names takes precedence.
fn zones<'a>(documents: &'a [Document<'_>]) -> BTreeMap<&'a str, &'a str> {
    let all = || documents.iter().map(|document| &document.node);
    let of_racks = all().find_map(|resource| resource.get("spec")?.get("kafka")?.get("rack")?.text("topologyKey"));
    let keys = [of_racks.filter(|key| !key.ends_with("hostname")).unwrap_or(ZONE_LABEL), ZONE_LABEL, OLD_ZONE_LABEL];
    let zone = |node: &'a Node| {
        let labels = node.get("metadata")?.get("labels")?;
        Some((resources::name(node)?, keys.iter().find_map(|key| labels.text(key))?))
    };
    all().filter(|document| is_node(document)).filter_map(zone).collect()
}
