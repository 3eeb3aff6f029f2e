//! Resolution of roles such as `controller`. The holder is only known when a fault starts, so every candidate is
//! planned for.

use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, ProcessSelector};
use faultline_types::id::{ProcessId, Topic, TopicPartition};

use super::Holder;

/// Maximum number of role assignments per fault.
const MAX_ASSIGNMENTS: usize = 100;

/// One possible assignment of processes to the roles that a fault names.
pub(super) struct RoleAssignment {
    roles: Vec<(ProcessSelector, ProcessId)>,
    pub(super) holders: Vec<Holder>,
}

impl RoleAssignment {
    /// Returns the process that a selector refers to under this assignment.
    pub(super) fn resolve(&self, selector: ProcessSelector, deployment: &Deployment) -> Option<ProcessId> {
        let holder = self.roles.iter().find(|(role, _)| *role == selector).map(|(_, process)| *process);
        holder.or_else(|| selector.fixed(deployment))
    }
}

/// Returns all possible role assignments of a fault, or a single empty one if it names no role.
pub(super) fn role_assignments(fault: &Fault, deployment: &Deployment) -> Result<Vec<RoleAssignment>, String> {
    let mut named: Vec<ProcessSelector> = Vec::new();
    for selector in fault.clone().processes_mut() {
        if selector.fixed(deployment).is_none() && !named.contains(selector) {
            named.push(*selector);
        }
    }
    let mut role_assignments: Vec<Vec<(ProcessSelector, ProcessId)>> = vec![Vec::new()];
    for selector in named {
        let candidates: Vec<ProcessId> = match selector {
            ProcessSelector::ZooKeeperLeader => deployment.zookeepers().map(|(_, process)| process).collect(),
            // In KRaft mode, the candidates are the controllers rather than the brokers.
            ProcessSelector::Controller if deployment.controllers().next().is_some() => {
                deployment.controllers().map(|(_, process)| process).collect()
            }
            _ => deployment.brokers().map(|(_, process)| process).collect(),
        };
        let with = |assignment: &Vec<_>| -> Vec<Vec<_>> {
            candidates.iter().map(|process| [&assignment[..], &[(selector, *process)]].concat()).collect()
        };
        role_assignments = role_assignments.iter().flat_map(with).collect();
        if role_assignments.len() > MAX_ASSIGNMENTS {
            return Err("the fault targets too many roles at once".to_owned());
        }
    }
    let assignment = |assignment: Vec<(ProcessSelector, ProcessId)>| {
        let holder = |(role, process)| Holder { role: word(role), process: deployment.name(process).to_owned() };
        RoleAssignment { holders: assignment.iter().copied().map(holder).collect(), roles: assignment }
    };
    Ok(role_assignments.into_iter().map(assignment).collect())
}

/// Returns the single-word name of a role.
fn word(role: ProcessSelector) -> String {
    match role {
        ProcessSelector::ZooKeeperLeader => "zk-leader".to_owned(),
        ProcessSelector::LeaderOf(partition) => format!("leader-of-{partition}"),
        _ => "controller".to_owned(),
    }
}

/// Parses the role name in a [`Holder`].
pub fn role(word: &str) -> Option<ProcessSelector> {
    match word {
        "controller" => Some(ProcessSelector::Controller),
        "zk-leader" => Some(ProcessSelector::ZooKeeperLeader),
        _ => {
            let (topic, partition) = word.strip_prefix("leader-of-")?.rsplit_once('-')?;
            Some(ProcessSelector::LeaderOf(TopicPartition {
                topic: Topic::parse(topic)?,
                partition: partition.parse().ok()?,
            }))
        }
    }
}

#[test]
fn role_names_round_trip() {
    let partition = TopicPartition { topic: Topic(1), partition: 3 };
    for selector in
        [ProcessSelector::Controller, ProcessSelector::ZooKeeperLeader, ProcessSelector::LeaderOf(partition)]
    {
        assert_eq!(role(&word(selector)), Some(selector));
    }
    assert_eq!(role("leader-of-everything"), None);
}
