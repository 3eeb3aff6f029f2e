//! Reads the deployments that a mirror connects one by one, since each has its own format, variables and names.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::separate::{self, Group};
use super::several::{File, Files, Nodes};
use crate::Findings;
use crate::compose::project::DEFAULTS;
use crate::mirror_maker::copies::Replicator;
use crate::mirror_maker::ends;
use crate::search::normal;

/// Getter of one of a part's lists of files.
type FilesOf<'a> = for<'p> fn(&'p mut Part<'a>) -> &'p mut Vec<File<'a>>;

/// The files of one deployment, in normal form.
pub(crate) type Member = BTreeSet<PathBuf>;

/// The identity of the deployment to which a file belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Owner<'a> {
    /// One that the search has found.
    Member(usize),
    /// That of the files with one format in one directory.
    Directory(&'a Path, Format),
    /// That of this file alone.
    File(&'a str),
    /// That of all other files: properties, scripts and playbooks, whose readers tell clusters apart themselves.
    Rest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Format {
    Compose,
    Other,
}

/// The files of one deployment, as [`Files`] lists them.
#[derive(Default)]
struct Part<'a> {
    brokers: Vec<File<'a>>,
    ensembles: Vec<File<'a>>,
    descriptions: Vec<File<'a>>,
    deployments: Vec<File<'a>>,
}

impl Part<'_> {
    fn files(&self) -> Files<'_> {
        let Self { brokers, ensembles, descriptions, deployments } = self;
        Files { brokers, ensembles, descriptions, deployments, ..Files::default() }
    }
}

/// Reads each deployment among the files with `read`. Returns `None` unless there are several, and the mirrors in
/// `all` or among the files connect every one of them.
pub(super) fn read(
    files: &Files<'_>,
    members: &[Member],
    mut all: Nodes,
    read: &dyn Fn(&Files<'_>, &mut Findings) -> Nodes,
    findings: &mut Findings,
) -> Option<Nodes> {
    let parts = split(files, members);
    let has_mirror = !all.replicators.is_empty() || files.descriptions.iter().any(|(_, text)| may_mirror(text));
    if parts.len() < 2 || !has_mirror {
        return None;
    }

    for (index, part) in parts.iter().enumerate() {
        let mut own = Findings::default();
        let mut nodes = read(&part.files(), &mut own);
        nodes.groups.retain(|group| !group.brokers.is_empty());
        if !nodes.groups.is_empty() && own.errors.is_empty() {
            all.findings.insert(index, own);
        } else if !nodes.groups.is_empty() || nodes.replicators.is_empty() {
            // The part is incomplete without the other files.
            return None;
        } else {
            // The mirror's own project or manifest needs no broker.
            findings.assumptions.append(&mut own.assumptions);
            // A resource that cannot work is skipped, as it is next to a `Kafka` resource.
            nodes.replicators = nodes.replicators.into_iter().map(Replicator::optional).collect();
        }

        all.groups.extend(nodes.groups.into_iter().map(|group| Group { deployment: Some(index), ..group }));
        all.replicators.append(&mut nodes.replicators);
        all.lines.append(&mut nodes.lines);
        all.descriptions.append(&mut nodes.descriptions);
    }
    are_connected(&all).then_some(all)
}

/// Returns whether a text may declare a mirror.
pub(crate) fn may_mirror(text: &str) -> bool {
    ["mirror", "Mirror", "MIRROR", "replicator"].iter().any(|word| text.contains(word))
}

/// Returns whether the groups of different parts are different clusters, and each part is at an end of a mirror.
fn are_connected(all: &Nodes) -> bool {
    let origins = Vec::from_iter(all.groups.iter().map(|group| group.deployment));
    let groups = Vec::from_iter(&all.groups);
    let resolve = |mirror: &Replicator| {
        let mut own = mirror.ends();
        if !matches!(mirror, Replicator::Other(_)) {
            ends::tell_apart(&mut own, &groups);
        }
        ends::resolve(&own, &groups)
    };
    let ends = Vec::from_iter(all.replicators.iter().flat_map(resolve));
    let connected = BTreeSet::from_iter(ends.iter().flatten().map(|group| origins[*group]));

    let mut pairs = (0..groups.len()).flat_map(|one| (0..one).map(move |other| (one, other)));
    let is_split = pairs.any(|(one, other)| origins[one] != origins[other] && are_one(groups[one], groups[other]));
    !is_split
        && connected.len() > 1
        && ends.iter().all(|groups| groups.len() <= 1)
        && origins.iter().all(|part| connected.contains(part))
}

/// Returns whether two groups are parts of one cluster, as the projects of its hosts are.
pub(crate) fn are_one(one: &Group, other: &Group) -> bool {
    // Unrelated projects each have a service such as `zookeeper`.
    let is_complete = |group: &Group| group.ensemble.len() >= separate::bootstrap_endpoints(&group.brokers[0]).len();
    separate::can_join(&one.brokers, &other.brokers) && !(is_complete(one) && is_complete(other))
}

fn split<'a>(files: &Files<'a>, members: &[Member]) -> Vec<Part<'a>> {
    let owners = |file: &str, fallback: Owner<'a>| {
        let path = normal(Path::new(file));
        let own = Vec::from_iter((0..members.len()).filter(|index| members[*index].contains(&path)).map(Owner::Member));
        if own.is_empty() { vec![fallback] } else { own }
    };

    let mut parts: BTreeMap<Owner<'a>, Part<'a>> = BTreeMap::new();
    for file in files.descriptions {
        for owner in owners(file.0, owner_of_description(*file, files.descriptions)) {
            parts.entry(owner).or_default().descriptions.push(*file);
        }
    }
    let lists: [(_, FilesOf<'a>); 3] = [
        (files.brokers, |part| &mut part.brokers),
        (files.ensembles, |part| &mut part.ensembles),
        (files.deployments, |part| &mut part.deployments),
    ];
    for (own, list) in lists {
        for file in own {
            for owner in owners(file.0, Owner::Rest) {
                list(parts.entry(owner).or_default()).push(*file);
            }
        }
    }
    parts.into_values().collect()
}

/// Returns the deployment of a description that the user has named, or that a tool has rendered.
fn owner_of_description<'a>((file, text): File<'a>, all: &[File<'a>]) -> Owner<'a> {
    let dir = |file: &'a str| Path::new(file).parent().unwrap_or(Path::new(""));
    let is_compose = |text: &str| text.lines().any(|line| line.trim_end() == "services:");
    if file.starts_with("helm ") || file.contains("kustomize ") {
        return Owner::File(file);
    }
    if !is_compose(text) {
        return Owner::Directory(dir(file), Format::Other);
    }

    // The files next to a default one add to its project.
    let is_default = |other: &'a str| dir(other) == dir(file) && DEFAULTS.iter().any(|name| other.ends_with(name));
    if all.iter().any(|(other, _)| is_default(other)) {
        Owner::Directory(dir(file), Format::Compose)
    } else {
        Owner::File(file)
    }
}
