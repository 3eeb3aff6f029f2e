//! Assigns a script to the deployment next to whose directory it lies, as `k8s/scripts` does next to `k8s/kafka`, and
//! finds the machines that run a deployment's scripts.

use std::path::Path;

use super::deployments::Deployment;
use super::is_deployed;
use super::tree::{Class, Entry, Tree};
use crate::census::statements::is_comment;
use crate::terraform::machines;

/// Returns the line (`FILE:LINE`) at which Terraform spreads the machines that run a deployment. They run it if
/// Terraform names one of its files, or if it `is_only` and is installed on machines.
pub(super) fn spread_at(tree: &Tree, root: &Path, own: &Deployment, is_only: bool) -> Option<String> {
    let is_installed = matches!(own.class, Class::Script | Class::Broker | Class::Inventory | Class::Other);
    if !is_installed && own.class != Class::Compose {
        return None;
    }

    let names = Vec::from_iter(own.paths.iter().filter_map(|path| path.file_name()?.to_str()));
    let names_it = |entry: &&Entry| {
        entry.text.lines().any(|line| !is_comment(line) && names.iter().any(|name| line.contains(name)))
    };
    let naming = Vec::from_iter(tree.of(Class::Terraform).filter(names_it).map(Entry::dir));
    // The script and the machines may be in different modules.
    let is_implied = is_only && is_installed || !naming.is_empty();
    let applies = |entry: &&Entry| naming.contains(&entry.dir()) || is_implied && is_deployed(&entry.path, root);
    let mut entries = Vec::from_iter(tree.of(Class::Terraform).filter(applies));
    entries.sort_by_key(|entry| !naming.contains(&entry.dir()));

    let files = Vec::from_iter(entries.iter().filter_map(|entry| Some((entry.path.to_str()?, entry.text.as_str()))));
    machines::spreading_line(&files).map(|(file, line)| format!("{file}:{line}"))
}

/// Returns whether a script serves the deployment `other`, and so says nothing about `own`.
///
/// Being nearer is not enough: `apps/orders/topics.sh` may be for production although `apps/dev` has a cluster.
pub(super) fn is_of_other(entry: &Entry, other: &Deployment, own: &Deployment) -> bool {
    let Some(area) = other.home.parent() else { return false };
    let has_own = own.parts().iter().chain([own]).any(|part| part.home.starts_with(area));
    if has_own || !entry.path.starts_with(area) || entry.path.extension().is_none_or(|it| it != "sh") {
        return false;
    }

    // `staging/kafka` and `production/kafka` have the same layout, so each parent is one environment.
    let is_parallel = other.home.file_name() == own.home.file_name()
        && own.home.parent().is_some_and(|parent| parent.parent() == area.parent());
    // `kubectl` does not reach the containers of a Compose project.
    let is_on_kubernetes = matches!(other.class, Class::Servers | Class::Kustomization | Class::Chart | Class::Values);
    let is_for_pods = entry.text.contains("kubectl") && !entry.text.contains("docker");
    is_parallel || is_on_kubernetes && is_for_pods && own.class == Class::Compose
}
