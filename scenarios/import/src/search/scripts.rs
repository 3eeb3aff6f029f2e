//! Assigns a script to the deployment next to whose directory it lies, as `k8s/scripts` does next to `k8s/kafka`.

use super::deployments::Deployment;
use super::tree::{Class, Entry};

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
