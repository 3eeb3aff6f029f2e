//! Joins the deployments that a mirror connects, and gives a deployment the mirrors between its clusters.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use faultline_scenario::yaml::node::{self, Key, Node};

use super::deployments::{Deployment, MAX_DISTANCE, MAX_TRIALS, shared};
use super::is_deployed;
use super::tree::{Class, Entry, Tree};
use crate::assemble::apart::{are_one, may_mirror};
use crate::assemble::separate::Group;
use crate::assemble::several::Nodes;
use crate::input::detect::kind_of_options;
use crate::mirror_maker::connectors;
use crate::mirror_maker::copies::Replicator;
use crate::mirror_maker::ends::{self, End};
use crate::{Kind, Sorted, Storage};

/// Deployments, by their index, and the files of the mirrors between their clusters.
#[derive(Clone, Debug, Default)]
struct Link {
    members: BTreeSet<usize>,
    files: Vec<PathBuf>,
}

/// Returns the deployments, with one in place of all that mirrors connect.
pub(super) fn join(storage: &dyn Storage, tree: &Tree, found: Vec<Deployment>) -> Vec<Deployment> {
    let files = Vec::from_iter(tree.entries.iter().filter(|entry| declares_mirror(entry)));
    let is_free = |file: &&Entry| !found.iter().any(|deployment| deployment.has(&file.path));
    if files.is_empty() || found.len() < 2 && !files.iter().any(is_free) {
        return found;
    }

    let read = |(index, deployment): (usize, &Deployment)| {
        let is_near = files.iter().any(|file| distance(file.dir(), &deployment.home) <= MAX_DISTANCE);
        let is_read = is_near && deployment.base.is_none() && index < MAX_TRIALS;
        if is_read { Sorted::try_nodes(storage, &deployment.paths) } else { Nodes::default() }
    };
    let nodes = Vec::from_iter(found.iter().enumerate().map(read));
    let mut links = own_links(&found, &nodes);
    for file in files.iter().copied().filter(is_free).take(MAX_TRIALS) {
        links.extend(link_of_file(storage, file, &files, &found, &nodes));
    }

    let mut joined: Vec<Link> = Vec::new();
    for mut link in links {
        let is_apart = |other: &Link| other.members.is_disjoint(&link.members);
        let (apart, overlapping): (Vec<Link>, Vec<Link>) = joined.iter().cloned().partition(is_apart);
        for other in overlapping {
            link.members.extend(other.members);
            link.files.splice(0..0, other.files);
        }
        // A mirror that cannot work must not keep its clusters from being imported. The properties at the top of a
        // deployment are always imported, so their errors are reported.
        let whole = deployment(&link, &found);
        let is_at_top = |file: &&Entry| file.class == Class::Client && file.dir() == whole.home;
        if files.iter().copied().filter(is_at_top).any(|file| link.files.contains(&file.path))
            || Sorted::try_import_apart(storage, &whole.paths, whole.member_files()).0.is_some()
        {
            joined = apart;
            joined.push(link);
        }
    }
    replace(&found, &joined)
}

/// Returns whether a file configures a mirror, or has a service or a resource that may run one.
fn declares_mirror(entry: &Entry) -> bool {
    match entry.class {
        Class::Client => kind_of_options(entry.name(), &entry.text) == Some(Kind::MirrorMaker),
        Class::Compose => may_mirror(&entry.text),
        Class::Servers | Class::Support => {
            entry.text.contains("KafkaMirrorMaker2") || connectors::has_resource(&entry.text)
        }
        Class::Other => connectors::is_its(&entry.text),
        _ => false,
    }
}

/// Returns whether a Compose file runs a mirror, and neither has brokers nor changes the services of another file.
pub(super) fn only_mirrors(storage: &dyn Storage, file: &Entry) -> bool {
    let is_complete = |(_, service): &(Key, Node)| service.get("image").is_some() || service.get("build").is_some();
    let documents = node::documents(&file.text).unwrap_or_default();
    let mut services = documents.iter().filter_map(|document| document.get("services")).flat_map(Node::entries);
    may_mirror(&file.text) && services.all(is_complete) && {
        let nodes = Sorted::try_nodes(storage, std::slice::from_ref(&file.path));
        nodes.groups.is_empty() && !nodes.replicators.is_empty()
    }
}

/// Returns the number of levels from a mirror's directory up to the first that also holds `home`.
fn distance(dir: &Path, home: &Path) -> usize {
    dir.components().count() - shared(dir, home)
}

/// Returns the links of the mirrors that are part of a deployment, and lead out of it.
fn own_links(found: &[Deployment], nodes: &[Nodes]) -> Vec<Link> {
    let mut links = Vec::new();
    for (index, own) in nodes.iter().enumerate() {
        for ends in own.replicators.iter().map(Replicator::ends).filter(|ends| ends.len() > own.groups.len()) {
            let mut members = connected(&ends, &found[index].home, found, nodes);
            // Its deployment's cluster is neither end, so it is only a neighbour of the mirror's file.
            if !own.groups.is_empty() && !members.contains(&index) {
                continue;
            }
            members.insert(index);
            if members.len() > 1 {
                links.push(Link { members, files: Vec::new() });
            }
        }
    }
    links
}

/// Returns the link of a mirror's file that belongs to no deployment. `all` are the files of all mirrors.
fn link_of_file(
    storage: &dyn Storage,
    file: &Entry,
    all: &[&Entry],
    found: &[Deployment],
    nodes: &[Nodes],
) -> Option<Link> {
    let own = Sorted::try_nodes(storage, std::slice::from_ref(&file.path));
    let ends = own.replicators.iter().map(Replicator::ends);
    let members = BTreeSet::from_iter(ends.flat_map(|ends| connected(&ends, file.dir(), found, nodes)));

    let depth = members.iter().map(|index| shared(file.dir(), &found[*index].home)).min()?;
    let ancestor = PathBuf::from_iter(file.dir().components().take(depth));
    // A deployment that runs MirrorMaker itself leaves its other configurations unused.
    let has_own = |index: &usize| nodes[*index].replicators.iter().any(|own| !matches!(own, Replicator::Other(_)));
    // The search adds the properties next to a deployment anyway.
    let is_beside = |index: &usize| file.class == Class::Client && file.dir() == found[*index].home;
    if !is_deployed(&file.path, &ancestor) && file.dir() != ancestor
        || members.len() == 1 && members.iter().any(|index| has_own(index) || is_beside(index))
    {
        return None;
    }

    // The connectors for checkpoints and heartbeats have files of their own.
    let is_companion = |other: &&&Entry| {
        let is_connector = |entry: &Entry| {
            let is_resource = entry.class == Class::Support && connectors::has_resource(&entry.text);
            (entry.class == Class::Other || is_resource) && entry.dir() == file.dir()
        };
        is_connector(file) && is_connector(other) && !other.text.contains("MirrorSourceConnector")
    };
    let files = [&file].into_iter().chain(all.iter().filter(is_companion));
    Some(Link { members, files: files.map(|entry| entry.path.clone()).collect() })
}

/// Returns the deployments of the clusters that a mirror in `dir` connects; none unless it connects at least two.
///
/// The examples and environments of a repository reuse host names, so the nearest deployments count first, and an end
/// that matches several equally near ones connects none of them.
fn connected(ends: &[End], dir: &Path, found: &[Deployment], nodes: &[Nodes]) -> BTreeSet<usize> {
    let mut best = BTreeSet::new();
    for radius in 0..=MAX_DISTANCE {
        let near = (0..found.len()).filter(|index| distance(dir, &found[*index].home) <= radius);
        let (owners, groups): (Vec<usize>, Vec<&Group>) =
            near.flat_map(|index| nodes[index].groups.iter().map(move |group| (index, group))).unzip();
        let matches = ends::resolve(ends, &groups);
        let unique = matches.iter().filter(|groups| groups.len() == 1).flatten().copied();
        let unique = Vec::from_iter(BTreeSet::from_iter(unique));
        if unique.len() > 1 && !are_one(groups[unique[0]], groups[unique[1]]) {
            best = unique.iter().map(|group| owners[*group]).collect();
        }
        if unique.len() == ends.len() || matches.iter().any(|groups| groups.len() > 1) {
            break;
        }
    }
    best
}

/// Returns the deployment that has the members and files of a link.
fn deployment(link: &Link, found: &[Deployment]) -> Deployment {
    let mut members = Vec::from_iter(link.members.iter().map(|index| found[*index].clone()));
    members.sort_by_key(|member| member.home.components().count());
    let more = members.iter().flat_map(|member| &member.paths).chain(&link.files);
    let mut whole = members[0].clone();
    for path in more {
        if !whole.paths.contains(path) {
            whole.paths.push(path.clone());
        }
    }
    if members.len() == 1 {
        return whole;
    }

    let dirs = members.iter().map(|member| member.home.as_path());
    for dir in dirs.chain(link.files.iter().filter_map(|path| path.parent())) {
        whole.home = whole.home.components().take(shared(&whole.home, dir)).collect();
    }
    whole.refers_to.extend(members.iter().flat_map(|member| member.refers_to.iter().cloned()));
    Deployment { members, ..whole }
}

/// Replaces the members of each link, and makes their variants those of the whole.
fn replace(found: &[Deployment], links: &[Link]) -> Vec<Deployment> {
    let mut all = Vec::new();
    for (index, own) in found.iter().enumerate() {
        let is_base = |other: &Deployment| other.base.is_none() && Some(&other.paths[0]) == own.base.as_ref();
        let base = found.iter().position(is_base).unwrap_or(index);
        let Some(link) = links.iter().find(|link| link.members.contains(&base)) else {
            all.push(own.clone());
            continue;
        };

        if base != index {
            let mut varied = found.to_vec();
            varied[base] = own.clone();
            let main = deployment(link, found).paths.swap_remove(0);
            all.push(Deployment { base: Some(main), ..deployment(link, &varied) });
        } else if link.members.first() == Some(&index) {
            all.push(deployment(link, found));
        }
    }
    all
}
