//! The links, hosts and processes that a fault affects.

use std::collections::BTreeSet;

use faultline_types::id::{HostId, Port, ProcessId};
use faultline_types::observation::FaultScope;

use crate::Scenario;
use crate::deployment::Deployment;
use crate::fault::{Fault, HostSelector, Mode, Place, Ports, ProcessSelector};

/// Returns the scope of a fault and its description. `resolve` maps a selector to the process that it currently refers
/// to, and the description names that process.
pub fn of(
    fault: &Fault,
    scenario: &Scenario,
    deployment: &Deployment,
    resolve: impl Fn(ProcessSelector) -> Option<ProcessId>,
) -> (FaultScope, String) {
    let host = |selector: HostSelector| match selector {
        HostSelector::Host(host) => Some(host),
        HostSelector::Of(process) => Some(deployment.process(resolve(process)?)?.host),
    };
    let mut scope = FaultScope::default();
    if let Some(route) = fault.route() {
        scope.links = route.pairs(scenario, host);
    }
    let process = fault.process().and_then(&resolve);
    scope.processes.extend(process);
    scope.processes.extend(process.and_then(|process| deployment.combined_peer(process)));
    let hit = fault.host().and_then(host);
    match fault {
        Fault::Cut { route, mode: Mode::Silent | Mode::Reset } | Fault::Flap { route, .. } => {
            scope.silent = route.ports == Ports::default();
        }
        Fault::Partition { groups, mode } => {
            scope.links = split(groups, scenario, host);
            scope.silent = matches!(mode, Mode::Silent | Mode::Reset);
        }
        Fault::LinkDown { .. } => {
            if let Some(host) = hit {
                let others = scenario.topology.host_ids().filter(|other| *other != host);
                scope.links.extend(others.flat_map(|other| [(host, other), (other, host)]));
            }
            scope.links.sort_unstable();
            scope.silent = true;
        }
        Fault::UpgradeKraftVersion => scope.processes.extend(deployment.controllers().map(|(_, process)| process)),
        Fault::DeleteController => scope.processes.extend(deployment.admin()),
        Fault::FailOver { .. } => scope.processes.extend(deployment.clients().map(|process| process.id)),
        // The scope includes both the clients that stop and the clients that replace them.
        Fault::Redirect { .. } | Fault::FailBack { .. } => {
            scope.processes.extend(deployment.counterparts().into_iter().flat_map(|(there, here)| [there, here]));
        }
        Fault::Reconfigure { servers } => {
            scope.processes.extend(servers.iter().filter_map(|sid| deployment.zookeeper(*sid)));
        }
        _ => scope.hosts.extend(hit),
    }
    let mut text = fault.text(scenario);
    let process = process.map(|process| deployment.name(process));
    for name in [process, hit.map(|host| scenario.topology.host_name(host))].into_iter().flatten() {
        if !text.contains(name) {
            text = format!("{text} ({name})");
        }
    }
    // A step acts on the whole cluster, so it has no targets.
    if fault.operation().is_none() && scope.links.is_empty() && scope.processes.is_empty() && scope.hosts.is_empty() {
        text = format!("{text}: no effect, because no process currently has that role");
    }
    (scope, text)
}

/// Returns whether a fault matches the requests or the responses of a connection from `client` to a listening port of
/// `server`. `has_link` says whether a directed pair of hosts is in the fault's scope.
pub fn hits_connection(
    fault: &Fault,
    has_link: impl Fn((HostId, HostId)) -> bool,
    client: HostId,
    server: HostId,
    port: Port,
) -> bool {
    let ports = fault.route().map(|route| &route.ports).filter(|ports| **ports != Ports::default());
    let hits_requests = ports.is_none_or(|ports| ports.dst.contains(&port)) && has_link((client, server));
    let hits_responses = ports.is_none_or(|ports| ports.src.contains(&port)) && has_link((server, client));
    hits_requests || hits_responses
}

/// Returns the ordered pairs of hosts that each belong to a group but have no group in common.
fn split(
    groups: &[Vec<Place>],
    scenario: &Scenario,
    resolve: impl Fn(HostSelector) -> Option<HostId>,
) -> Vec<(HostId, HostId)> {
    let members = |group: &Vec<Place>| -> BTreeSet<HostId> {
        let hosts = |place: &Place| -> Vec<HostId> {
            match *place {
                Place::Site(site) => scenario.topology.hosts_of(site).collect(),
                Place::Host(selector) => resolve(selector).into_iter().collect(),
            }
        };
        group.iter().flat_map(hosts).collect()
    };
    let groups: Vec<BTreeSet<HostId>> = groups.iter().map(members).collect();
    let all: BTreeSet<HostId> = groups.iter().flatten().copied().collect();
    let apart = |a: &HostId, b: &HostId| a != b && !groups.iter().any(|group| group.contains(a) && group.contains(b));
    let pairs = all.iter().flat_map(|a| all.iter().map(move |b| (*a, *b)));
    pairs.filter(|(a, b)| apart(a, b)).collect()
}
