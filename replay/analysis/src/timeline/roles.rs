//! Tracks which process has each role.

use std::sync::Arc;

use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{HostSelector, ProcessSelector};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::guest::Report;
use faultline_types::id::{BrokerId, HostId, ProcessId, TopicId, TopicPartition};
use faultline_types::observation::{Observation, Observed, ZkRole};

use super::migration::{Succession, is_rollback};

/// The observed holder of each role.
#[derive(Clone, Debug, Default)]
pub struct Roles {
    controller: Option<(i32, ProcessId)>,
    succession: Succession,
    zookeeper_leader: Option<(u32, ProcessId)>,
    leaders: ChunkedMap<TopicPartition, (i32, ProcessId)>,
    /// The incarnations of partitions that were created again. Each starts its leader epochs anew.
    recreated: ChunkedSet<(TopicPartition, TopicId)>,
    /// The processes that have replaced brokers.
    replacements: ChunkedMap<BrokerId, ProcessId>,
    /// The guests' current claims to roles, as role, epoch and guest, the latest last.
    claims: Vec<(Arc<str>, u64, ProcessId)>,
}

impl Roles {
    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        let is_elected = self.succession.observe(seen);
        match seen.what {
            // An assigned role stays.
            Observation::ControllerBegin { epoch }
                if is_elected && self.controller.is_none_or(|(it, _)| it != i32::MAX) =>
            {
                self.controller = Some((epoch, seen.process));
            }
            _ if is_rollback(seen) => self.leaders.values_mut().for_each(|(epoch, _)| *epoch = -1),
            Observation::ZkRole { role: ZkRole::Leading, epoch, .. }
                if self.zookeeper_leader.is_none_or(|(newest, _)| epoch >= newest) =>
            {
                self.zookeeper_leader = Some((epoch, seen.process));
            }
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                let newest = self.leaders.entry(partition).or_insert((leader_epoch, seen.process));
                if leader_epoch >= newest.0 {
                    *newest = (leader_epoch, seen.process);
                }
            }
            Observation::LogCreated { partition, topic_id }
                if !topic_id.is_first() && self.recreated.insert((partition, topic_id)) =>
            {
                self.leaders.remove(&partition);
            }
            Observation::BrokerReplaced { broker } => _ = self.replacements.insert(broker, seen.process),
            Observation::Guest { ref report } => match &**report {
                Report::RoleBegin { name, epoch } => {
                    self.claims.retain(|(role, _, guest)| (role, *guest) != (name, seen.process));
                    self.claims.push((Arc::clone(name), *epoch, seen.process));
                }
                Report::RoleEnd { name } => {
                    self.claims.retain(|(role, _, guest)| (role, *guest) != (name, seen.process));
                }
                Report::Returned { .. } => self.claims.retain(|(.., guest)| *guest != seen.process),
                _ => {}
            },
            Observation::Down { .. } => self.claims.retain(|(.., guest)| *guest != seen.process),
            _ => {}
        }
    }

    /// Assigns a role, overriding all observations. Does nothing if the selector is not a built-in role.
    pub fn assign(&mut self, role: ProcessSelector, process: ProcessId) {
        match role {
            ProcessSelector::Controller => self.controller = Some((i32::MAX, process)),
            ProcessSelector::ZooKeeperLeader => self.zookeeper_leader = Some((u32::MAX, process)),
            ProcessSelector::LeaderOf(partition) => _ = self.leaders.insert(partition, (i32::MAX, process)),
            ProcessSelector::Process(_)
            | ProcessSelector::Broker(_)
            | ProcessSelector::ZooKeeper(_)
            | ProcessSelector::Role(_) => {}
        }
    }

    /// Resolves a selector to a process; `None` if the role has no holder. A broker that has been replaced resolves
    /// to its replacement, unless the selector names its old process.
    pub fn resolve(&self, selector: ProcessSelector, deployment: &Deployment) -> Option<ProcessId> {
        match selector {
            ProcessSelector::Controller => self.controller.map(|(_, process)| process),
            ProcessSelector::ZooKeeperLeader => self.zookeeper_leader.map(|(_, process)| process),
            ProcessSelector::LeaderOf(partition) => self.leaders.get(&partition).map(|(_, process)| *process),
            ProcessSelector::Broker(broker) if self.replacements.contains_key(&broker) => {
                self.replacements.get(&broker).copied()
            }
            ProcessSelector::Role(index) => {
                let name = *deployment.roles().get(usize::from(index))?;
                let claims = self.claims.iter().filter(|(role, ..)| **role == *name);
                claims.max_by_key(|(_, epoch, _)| *epoch).map(|(.., guest)| *guest)
            }
            fixed => fixed.fixed(deployment),
        }
    }

    /// Resolves a selector to a host; `None` if the role has no holder.
    pub fn host(&self, selector: HostSelector, deployment: &Deployment) -> Option<HostId> {
        match selector {
            HostSelector::Host(host) => Some(host),
            HostSelector::Of(process) => {
                let process = self.resolve(process, deployment)?;
                deployment.process(process).map(|p| p.host)
            }
        }
    }
}
