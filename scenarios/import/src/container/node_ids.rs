//! Numbers the KRaft nodes of a StatefulSet whose files have no `node.id`.
//!
//! The pods share one file and cannot start without an id, so the start script of their image has to add it.

use std::collections::BTreeSet;
use std::ops::Range;

use super::{Container, Replicas};
use crate::assemble::kraft;
use crate::properties::source::Source;
use crate::{Findings, Place};

/// Distance between the ranges of ids that are tried for the pods that are no voters.
const OFFSET_STEP: usize = 100;

/// Gives ids to the container's `pods` among `nodes`, if they lack them and its image is unknown.
pub(super) fn assume(container: &Container, pods: Range<usize>, nodes: &mut [Source], findings: &mut Findings) {
    let Replicas::Ordinals { first, .. } = container.replicas else { return };
    let is_known = !container.image.is_own() || container.launch.is_whole && container.outcome.starts.is_some();
    let lacks_id =
        |node: &Source| kraft::is_kraft(node) && node.option("node.id").or(node.option("broker.id")).is_none();
    if is_known || pods.is_empty() || !nodes[pods.clone()].iter().all(lacks_id) {
        return;
    }

    // Brokers and controllers share one range of ids.
    let given = nodes.iter().filter_map(|node| node.value("node.id").or(node.value("broker.id"))?.parse().ok());
    let taken = BTreeSet::from_iter(given.chain(nodes.iter().flat_map(voters).map(|(id, _)| id)));
    let mut start = first;
    while taken.range(start..start + pods.len()).next().is_some() {
        start += OFFSET_STEP;
    }

    let mut ids = Vec::new();
    for (index, node) in nodes[pods].iter_mut().enumerate() {
        let pod = format!("{}-{}", container.name, first + index);
        let voters = voters(node);
        let is_listed = |(_, host): &(usize, String)| host.starts_with(&format!("{}-", container.name));
        let (_, is_controller) = kraft::roles(node);
        // Voters that are listed by other names, such as those of Services, are matched in order.
        let in_order = voters.get(index).filter(|_| is_controller && !voters.iter().any(is_listed));
        let id = voters.iter().find(|(_, host)| *host == pod).or(in_order).map_or(start + index, |(id, _)| *id);
        node.set("node.id", id.to_string());
        ids.push(id.to_string());
    }

    let text = format!(
        "no file sets `node.id` for `{}`; its image is assumed to number the pods by their ordinals: {}",
        container.name,
        ids.join(", ")
    );
    findings.assume(Place { file: &container.file, line: container.line }, text);
}

/// Returns the id of each voter, and the first label of its host.
fn voters(node: &Source) -> Vec<(usize, String)> {
    let voter = |text: &str| {
        let (id, address) = text.trim().split_once('@')?;
        Some((id.parse().ok()?, address.split(['.', ':']).next()?.to_owned()))
    };
    let listed = node.option("controller.quorum.voters").map_or("", |voters| &voters.value);
    listed.split(',').filter_map(voter).collect()
}
