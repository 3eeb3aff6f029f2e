//! Matches the clusters that a mirror names to the clusters that files describe.

use std::collections::BTreeSet;

use super::copies::{Replicator, is_reached, shares_port};
use crate::Findings;
use crate::assemble::separate::{Group, words};
use crate::properties::address::split_host;

/// A cluster as a mirror names it.
#[derive(Clone, Debug, Default)]
pub(crate) struct End {
    /// Empty if the tool has no aliases.
    pub(super) alias: String,
    /// Each as `host:port`. Empty if they are unknown.
    pub(super) servers: Vec<String>,
}

impl End {
    /// Returns the groups that its servers lead to.
    pub(super) fn reached(&self, groups: &[&Group]) -> BTreeSet<usize> {
        let mut all = BTreeSet::new();
        for server in &self.servers {
            let only = std::slice::from_ref(server);
            let mut own = Vec::from_iter((0..groups.len()).filter(|index| is_reached(groups[*index], only)));
            // Clusters on one machine differ in their ports.
            narrow(&mut own, |index| shares_port(groups[index], only));
            // Clusters of one name, in different projects or namespaces, differ in their paths.
            narrow(&mut own, |index| is_called(groups[index], &self.alias));
            if let Some(namespace) = host(server).split('.').nth(1) {
                narrow(&mut own, |index| is_called(groups[index], namespace));
            }
            all.extend(own);
        }
        all
    }

    /// Returns the one among several groups whose name or path has the alias.
    pub(super) fn namesake(&self, groups: &[&Group]) -> Option<usize> {
        only_one(groups, |group| is_called(group, &self.alias))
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
