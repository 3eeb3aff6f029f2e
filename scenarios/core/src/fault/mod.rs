//! Faults and their target selectors. Start with [`table`], which has a row for each fault.

mod kind;
mod parameters;
pub mod scope;
pub mod table;
mod text;

use faultline_types::id::{BrokerId, HostId, Port, ProcessId, Sid, TopicPartition};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::deployment::Deployment;
use crate::netem::{Loss, Netem};
use crate::operation::{Operation, Step};
use crate::scenario::Scenario;
use crate::topology::SiteId;
use crate::units::Share;

pub use kind::{Hits, Kind, Length, Param, Value, Victim};
pub(crate) use kind::{Measure, Named, named};
pub use parameters::{DiskOps, DnsAnswer, Errno, LostRoute, Mode, Unsynced};
pub use table::Fault;
pub(crate) use text::Names;

/// Most methods of a [`Fault::StallThreads`] that reports list. `Stalls.java` reports stacks up to the same number.
pub const FEW_METHODS: usize = 8;

/// The packets from one set of hosts to another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    /// Senders.
    pub from: Vec<Place>,
    /// Receivers; empty means every host that is not a sender.
    pub to: Vec<Place>,
    /// Whether the reverse direction is included.
    pub both_ways: bool,
    /// Port filter.
    pub ports: Ports,
}

/// A packet filter on the listening port of a connection. A packet matches if either list has its port; if both are
/// empty, all packets match.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ports {
    /// Matches packets sent from these listening ports.
    pub src: Vec<Port>,
    /// Matches packets sent to these listening ports.
    pub dst: Vec<Port>,
}

/// A set of hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Place {
    /// All hosts of a site.
    Site(SiteId),
    /// One host.
    Host(HostSelector),
}

/// A host, selected directly or by a process that runs on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HostSelector {
    /// This host.
    Host(HostId),
    /// The host of a process, resolved when the fault begins.
    Of(ProcessSelector),
}

/// A process, selected by id or by its role when the fault starts. If the role is vacant, the fault has no effect and
/// the run reports this.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProcessSelector {
    /// This process.
    Process(ProcessId),
    /// The broker with this id.
    Broker(BrokerId),
    /// The ZooKeeper server with this sid.
    ZooKeeper(Sid),
    /// The broker with the newest claim to be the active controller.
    Controller,
    /// The ZooKeeper server that leads in the highest epoch.
    ZooKeeperLeader,
    /// The broker that leads a partition in its highest leader epoch.
    LeaderOf(TopicPartition),
    /// The guest with the best claim to a role, given as an index into [`Deployment::roles`].
    Role(u16),
}

impl Route {
    /// Both directions between two places.
    pub fn between(a: Place, b: Place) -> Self {
        Self { from: vec![a], to: vec![b], both_ways: true, ports: Ports::default() }
    }

    /// Both directions between two sets of places; an empty `to` means all other hosts.
    pub fn mutual(from: Vec<Place>, to: Vec<Place>) -> Self {
        Self { from, to, both_ways: true, ports: Ports::default() }
    }

    /// One direction between two places.
    pub fn one_way(from: Place, to: Place) -> Self {
        Self { from: vec![from], to: vec![to], both_ways: false, ports: Ports::default() }
    }

    /// Returns whether both ends are known, before the run, to be the same host.
    pub fn is_self_route(&self, scenario: &Scenario, deployment: &Deployment) -> bool {
        let by_role = |place: &Place| matches!(place, Place::Host(host) if host.fixed(deployment).is_none());
        let fixed = !self.from.iter().chain(&self.to).any(by_role);
        fixed && self.pairs(scenario, |host| host.fixed(deployment)).is_empty()
    }

    /// Returns the route's (sender, receiver) host pairs in ascending order, excluding self-pairs. `resolve` resolves
    /// role selectors.
    pub fn pairs(
        &self,
        scenario: &Scenario,
        mut resolve: impl FnMut(HostSelector) -> Option<HostId>,
    ) -> Vec<(HostId, HostId)> {
        let mut hosts = |places: &[Place]| -> Vec<HostId> {
            let mut hosts = Vec::new();
            for place in places {
                match *place {
                    Place::Site(site) => hosts.extend(scenario.topology.hosts_of(site)),
                    Place::Host(selector) => hosts.extend(resolve(selector)),
                }
            }
            hosts
        };
        let from = hosts(&self.from);
        let to = if self.to.is_empty() {
            scenario.topology.host_ids().filter(|host| !from.contains(host)).collect()
        } else {
            hosts(&self.to)
        };
        let mut pairs = Vec::new();
        for (&a, &b) in from.iter().flat_map(|a| to.iter().map(move |b| (a, b))) {
            if a != b {
                pairs.push((a, b));
                if self.both_ways {
                    pairs.push((b, a));
                }
            }
        }
        pairs.sort_unstable();
        pairs.dedup();
        pairs
    }
}

impl Place {
    /// Returns the process that selects this place, if any.
    pub fn process(self) -> Option<ProcessSelector> {
        if let Self::Host(host) = self { host.process() } else { None }
    }
}

impl HostSelector {
    /// Returns the process that selects this host, if any.
    pub fn process(self) -> Option<ProcessSelector> {
        if let Self::Of(process) = self { Some(process) } else { None }
    }

    /// Returns the host, unless it depends on a role.
    pub fn fixed(self, deployment: &Deployment) -> Option<HostId> {
        match self {
            Self::Host(host) => Some(host),
            Self::Of(process) => {
                process.fixed(deployment).and_then(|id| deployment.process(id)).map(|process| process.host)
            }
        }
    }
}

impl ProcessSelector {
    /// Returns the process, unless it depends on a role.
    pub fn fixed(self, deployment: &Deployment) -> Option<ProcessId> {
        match self {
            Self::Process(process) => Some(process),
            Self::Broker(broker) => deployment.broker(broker),
            Self::ZooKeeper(sid) => deployment.zookeeper(sid),
            Self::Controller | Self::ZooKeeperLeader | Self::LeaderOf(_) | Self::Role(_) => None,
        }
    }
}

impl Fault {
    /// Creates a network partition that silently drops packets.
    pub fn cut(route: Route) -> Self {
        Self::Cut { route, mode: Mode::Silent }
    }

    /// Creates an operator's step. Later steps are skipped if it fails.
    pub fn step(operation: Operation) -> Self {
        Self::Step(Box::new(Step { operation, continue_on_error: false }))
    }

    /// Returns the operation, if this is an operator's step.
    pub fn operation(&self) -> Option<&Operation> {
        if let Self::Step(step) = self { Some(&step.operation) } else { None }
    }

    /// Returns a copy with another target process; unchanged if the fault targets no process.
    #[must_use]
    pub fn with_process(&self, to: ProcessSelector) -> Self {
        let mut fault = self.clone();
        if let Some(Named::Process(process)) = fault.named_mut().into_iter().next() {
            *process = to;
        }
        fault
    }

    /// Returns a copy with another target host; unchanged if the fault targets no host.
    #[must_use]
    pub fn with_host(&self, to: HostSelector) -> Self {
        let mut fault = self.clone();
        if let Some(Named::Host(host)) = fault.named_mut().into_iter().next() {
            *host = to;
        }
        fault
    }

    /// Returns a copy with `change` applied to its route; unchanged if the fault has no route.
    #[must_use]
    pub fn with_route(&self, change: impl FnOnce(&mut Route)) -> Self {
        let mut fault = self.clone();
        if let Some(Named::Route(route)) = fault.named_mut().into_iter().next() {
            change(route);
        }
        fault
    }

    /// The route, if it has one.
    pub fn route(&self) -> Option<&Route> {
        if let Victim::Route(route) = self.victim() { Some(route) } else { None }
    }

    /// Returns the target process, if any.
    pub fn process(&self) -> Option<ProcessSelector> {
        if let Victim::Process(process) = self.victim() { Some(*process) } else { None }
    }

    /// Returns the target host, if any.
    pub fn host(&self) -> Option<HostSelector> {
        if let Victim::Host(host) = self.victim() { Some(*host) } else { None }
    }

    /// The kind, for grouping: `cut`, `loss`, `kill` ...
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Cut { mode: Mode::Refuse, .. } => "refuse",
            Self::Cut { route, .. } if route.both_ways => "cut",
            Self::Cut { .. } => "one-way-cut",
            Self::Partition { .. } => "partition",
            Self::Impair { netem, .. } => match netem {
                Netem { loss, .. } if *loss != Loss::default() => "loss",
                Netem { delay, jitter, .. } if (*delay, *jitter) != (Span::ZERO, Span::ZERO) => "delay",
                Netem { rate: Some(_), .. } => "rate",
                Netem { duplicate, .. } if duplicate.share != Share::NONE => "duplicate",
                Netem { corrupt, .. } if corrupt.share != Share::NONE => "corrupt",
                Netem { slot: Some(_), .. } => "slot",
                _ => "impair",
            },
            Self::DiskRate { .. } => "disk-rate",
            other => other.word(),
        }
    }
}

#[cfg(test)]
mod tests;
