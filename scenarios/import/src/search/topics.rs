//! Assigns `KafkaTopic` resources to deployments by the label `strimzi.io/cluster`, as the Topic Operator does.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use faultline_scenario::census::Platform;
use faultline_scenario::yaml::node::{self, Node};

use super::deployments::{Deployment, MAX_TRIALS, shared};
use super::kustomization::Kustomization;
use super::normal;
use super::tree::{Class, Entry, Tree};
use crate::compose::scripts;
use crate::input::describe;
use crate::kubernetes::strimzi::node_pools;
use crate::kubernetes::{resources, strimzi};
use crate::{Sorted, Storage, topics};

/// Returns, for each deployment, the `files` with topics of its cluster that it lacks, and the `overlays` that may give
/// it further topics.
pub(super) fn labelled(
    storage: &dyn Storage,
    tree: &Tree,
    found: &[Deployment],
    files: &[&Entry],
    overlays: &[&Entry],
) -> Vec<Vec<PathBuf>> {
    let mut added = vec![Vec::new(); found.len()];
    let owned: Vec<BTreeSet<PathBuf>> = found
        .iter()
        .map(|it| it.paths.iter().map(|path| normal(path)).chain(it.refers_to.iter().cloned()).collect())
        .collect();
    if files.iter().all(|file| owned.iter().all(|own| own.contains(&normal(&file.path)))) && overlays.is_empty() {
        return added;
    }
    let names = |own: &BTreeSet<PathBuf>, is_wanted: fn(&Node) -> bool| {
        let manifests = [Class::Servers, Class::Topics, Class::Script].into_iter().flat_map(|class| tree.of(class));
        let all = manifests.filter(|entry| own.contains(&normal(&entry.path))).flat_map(objects);
        BTreeSet::from_iter(all.filter(is_wanted).map(|resource| name(&resource)))
    };
    let is_used = |name: &str| files.iter().chain(overlays).any(|file| file.text.contains(name));
    let mut clusters = Vec::from_iter(owned.iter().map(|own| names(own, strimzi::is_kafka)));
    // A template or a patch may decide the name, which then shows only in the rendered manifests.
    for (deployment, names) in found.iter().zip(&mut clusters).take(MAX_TRIALS) {
        if matches!(deployment.class, Class::Chart | Class::Kustomization) && names.iter().all(|it| !is_used(it)) {
            let mut groups = Sorted::try_nodes(storage, &deployment.paths).groups;
            groups.retain(|group| group.brokers.iter().any(|broker| broker.platform == Platform::Strimzi));
            let groups = groups.into_iter();
            names.extend(groups.filter_map(|group| Some(group.called?.split_once('/')?.0.to_owned())));
        }
    }
    let mut known = Vec::from_iter(owned.iter().map(|own| names(own, topics::is_resource)));

    // The environments of a repository often use one name for their clusters, so the path decides among those.
    let owners = |file: &Entry, is_named: &dyn Fn(&str) -> bool| {
        let mut all = Vec::from_iter((0..found.len()).filter(|index| clusters[*index].iter().any(|it| is_named(it))));
        let closest = all.iter().map(|index| closeness(&file.path, &found[*index].home)).max();
        all.retain(|index| Some(closeness(&file.path, &found[*index].home)) == closest);
        all
    };
    for file in files {
        let own = Vec::from_iter(objects(file).filter(topics::is_resource));
        for index in owners(file, &|cluster| own.iter().any(|topic| node_pools::cluster_of(topic) == Some(cluster))) {
            // A second definition must not replace the first. It stays unclaimed, and is unread if it is worse.
            if !own.iter().any(|topic| known[index].contains(&name(topic))) {
                known[index].extend(own.iter().map(name));
                added[index].push(file.path.clone());
            }
        }
    }

    for overlay in overlays {
        let read = Kustomization::read(storage, &overlay.path);
        let own =
            Vec::from_iter(files.iter().filter(|file| read.reassigns && read.files.contains(&normal(&file.path))));
        let is_named =
            |cluster: &str| own.iter().any(|file| file.text.contains(cluster) || overlay.text.contains(cluster));
        for index in owners(overlay, &is_named) {
            added[index].push(overlay.path.clone());
        }
    }
    added
}

fn objects(file: &Entry) -> impl Iterator<Item = Node> {
    // A script pipes its manifests to `kubectl`.
    let piped = if file.class == Class::Script { scripts::as_description(&file.text) } else { None };
    node::documents(piped.as_deref().unwrap_or(&file.text)).unwrap_or_default().into_iter().flat_map(describe::objects)
}

fn name(resource: &Node) -> String {
    let of_topic = resource.get("spec").and_then(|spec| spec.text("topicName"));
    of_topic.or(resources::name(resource)).unwrap_or_default().to_owned()
}

/// Ranks a deployment's directory by the ancestors that it shares with a file, and then by names such as `prod`.
fn closeness(file: &Path, home: &Path) -> (usize, usize) {
    (shared(file, home), home.iter().filter(|name| file.iter().any(|own| own == *name)).count())
}
