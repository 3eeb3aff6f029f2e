//! Matches the clusters that a mirror names to the clusters that files describe.

use std::collections::BTreeSet;
use std::path::Path;

use faultline_scenario::census::Platform;

use super::copies::{Replicator, is_reached, shares_port};
use crate::Findings;
use crate::assemble::separate::{Group, words};
use crate::properties::address::split_host;
use crate::search::normal;

/// Words of an alias that do not tell one cluster from another, as in Strimzi's example `my-source-cluster`.
const FILLERS: [&str; 3] = ["my", "kafka", "cluster"];

/// A cluster as a mirror names it.
#[derive(Clone, Debug, Default)]
pub(crate) struct End {
    /// Empty if the tool has no aliases.
    pub(super) alias: String,
    /// Each as `host:port`. Empty if they are unknown.
    pub(super) servers: Vec<String>,
    /// The mirror's file. Empty if the tool has no aliases.
    pub(super) file: String,
    /// Whether a flow leads to it.
    pub(super) is_target: bool,
    /// The file of the brokers that [`tell_apart`] has chosen for it.
    pub(super) chosen: Option<String>,
}

impl End {
    /// Returns the groups that its servers lead to.
    pub(super) fn reached(&self, groups: &[&Group]) -> BTreeSet<usize> {
        if let Some(file) = &self.chosen {
            let is_chosen = |index: &usize| groups[*index].brokers.first().is_some_and(|it| it.file == *file);
            return (0..groups.len()).filter(is_chosen).collect();
        }

        let mut all = BTreeSet::new();
        for server in &self.servers {
            let only = std::slice::from_ref(server);
            let mut own = Vec::from_iter((0..groups.len()).filter(|index| is_reached(groups[*index], only)));
            // Clusters on one machine differ in their ports.
            narrow(&mut own, |index| shares_port(groups[index], only));
            // Clusters of one name, in different projects or namespaces, differ in their paths.
            narrow(&mut own, |index| is_called(groups[index], &self.alias));
            if let Some(namespace) = namespace(host(server)) {
                narrow(&mut own, |index| is_called(groups[index], namespace));
            }
            narrow(&mut own, |index| is_called(groups[index], &self.short_alias()));
            all.extend(own);
        }
        all
    }

    /// Returns the group whose name is the alias, or else the one among several whose name or path has the alias.
    pub(super) fn namesake(&self, groups: &[&Group]) -> Option<usize> {
        // A known address that does not reach a single group outweighs its name.
        let name = |index: usize| groups[index].called.as_deref()?.split('/').next();
        if let [only] = Vec::from_iter((0..groups.len()).filter(|index| name(*index) == Some(&self.alias)))[..]
            && (groups.len() > 1 || self.servers.is_empty())
        {
            return Some(only);
        }
        only_one(groups, |group| is_called(group, &self.alias))
            .or_else(|| only_one(groups, |group| is_called(group, &self.short_alias())))
    }

    /// Returns the alias without its fillers. It is empty if only a letter or a number remains, as many names have one.
    fn short_alias(&self) -> String {
        let mut words = words(&self.alias);
        words.retain(|word| !FILLERS.contains(&word.as_str()));
        let is_name = words.iter().any(|word| word.chars().filter(char::is_ascii_alphabetic).count() > 1);
        if is_name { words.join("-") } else { String::new() }
    }
}

impl Replicator {
    /// Returns the clusters that it names.
    pub(crate) fn ends(&self) -> Vec<End> {
        match self {
            Self::Specified(source) | Self::Found(source) => {
                Vec::from_iter(super::clusters(source, &mut Findings::default()).into_iter().map(|named| named.end))
            }
            Self::Other(other) => {
                [&other.from, &other.to].map(|servers| End { servers: servers.clone(), ..End::default() }).into()
            }
        }
    }
}

/// Returns the groups that may be at each end of a mirror. An end that no address matches is matched by its port or
/// its alias, to a group that no other end has.
pub(crate) fn resolve(ends: &[End], groups: &[&Group]) -> Vec<BTreeSet<usize>> {
    let hosts = BTreeSet::from_iter(ends.iter().flat_map(|end| &end.servers).map(|server| host(server)));
    let mut all = Vec::from_iter(ends.iter().map(|end| end.reached(groups)));
    for (index, end) in ends.iter().enumerate() {
        // A port identifies a cluster only among those of one machine.
        let by_port = || only_one(groups, |group| hosts.len() == 1 && shares_port(group, &end.servers));
        if all[index].is_empty()
            && let Some(group) = by_port().or_else(|| end.namesake(groups))
            && !all.iter().any(|taken| taken.contains(&group))
        {
            all[index].insert(group);
        }
    }
    all
}

/// Assigns two Strimzi clusters of the same name to the two ends of a mirror, if addresses and aliases leave that open.
/// Returns whether it did. That is a guess, so it serves only for files that are imported together.
pub(crate) fn tell_apart(ends: &mut [End], groups: &[&Group]) -> bool {
    let [one, other] = groups else { return false };
    let is_strimzi = |group: &Group| group.brokers.first().is_some_and(|it| it.platform == Platform::Strimzi);
    if ends.len() != 2 || one.called != other.called || !is_strimzi(one) || !is_strimzi(other) {
        return false;
    }

    let files = [one, other].map(|group| group.brokers[0].file.as_str());
    let mirror = normal(Path::new(&ends[0].file));
    let shared = files.map(|file| normal(Path::new(file)).iter().zip(&mirror).take_while(|(a, b)| a == b).count());
    let nearest = (shared[0] != shared[1]).then_some(usize::from(shared[1] > shared[0]));

    let matches = resolve(ends, groups);
    let (end, group) = match [matches[0].len(), matches[1].len()] {
        [1, 0 | 2] => (0, matches[0].first().copied()),
        [0 | 2, 1] => (1, matches[1].first().copied()),
        // A service's name resolves in the Kubernetes cluster that runs the mirror.
        [2, 0] => (0, nearest),
        [0, 2] => (1, nearest),
        // The workers run next to their target.
        [2, 2] if ends[0].is_target != ends[1].is_target => (usize::from(ends[1].is_target), nearest),
        _ => return false,
    };
    let Some(group) = group else { return false };
    ends[end].chosen = Some(files[group].to_owned());
    ends[1 - end].chosen = Some(files[1 - group].to_owned());
    true
}

/// Returns the namespace in the name of a service, `NAME.NAMESPACE`, or of a route, `NAME-bootstrap-NAMESPACE.DOMAIN`.
fn namespace(host: &str) -> Option<&str> {
    let mut labels = host.split('.');
    labels.next()?.split_once("-bootstrap-").map(|(_, namespace)| namespace).or_else(|| labels.next())
}

fn host(server: &str) -> &str {
    split_host(server.rsplit("://").next().unwrap_or_default()).0
}

/// Keeps the candidates that pass a test, unless none does.
fn narrow(candidates: &mut Vec<usize>, passes: impl Fn(usize) -> bool) {
    if candidates.len() > 1 && candidates.iter().any(|index| passes(*index)) {
        candidates.retain(|index| passes(*index));
    }
}

/// Returns the group that passes a test, if there are others and all of them fail it.
fn only_one(groups: &[&Group], passes: impl Fn(&Group) -> bool) -> Option<usize> {
    match Vec::from_iter((0..groups.len()).filter(|index| passes(groups[*index])))[..] {
        [only] if groups.len() > 1 => Some(only),
        _ => None,
    }
}

/// Returns whether each broker of a group has the words of `name` in its cluster's name, its host or its path.
fn is_called(group: &Group, name: &str) -> bool {
    let wanted = words(name);
    !wanted.is_empty()
        && !group.brokers.is_empty()
        && group.brokers.iter().all(|broker| {
            let texts = group.called.iter().chain(&broker.machine).chain([&broker.file]);
            texts.map(|text| words(text)).any(|own| own.windows(wanted.len()).any(|run| run == wanted))
        })
}
