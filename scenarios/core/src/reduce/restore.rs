//! The reverse of a reduction: puts a run back on the servers that it was reduced from.

use super::Renumbering;
use crate::expect::{Bound, Gauge, Measure};
use crate::scenario::Scenario;

/// Returns `run` with the hosts, links, servers and settings of `whole`. It keeps its clients, topics and faults, whose
/// targets are matched by name.
///
/// Returns `None` if `whole` lacks one of its hosts or targets, or if either has several clusters or guests.
pub fn with_servers_of(run: &Scenario, whole: &Scenario) -> Option<Scenario> {
    if [run, whole].iter().any(|scenario| !scenario.others.is_empty() || !scenario.guests.is_empty()) {
        return None;
    }
    let site = |name: &String| whole.topology.site_ids().find(|id| whole.topology.site_name(*id) == name);
    let mut moves = Renumbering {
        sites: run.topology.sites.iter().map(site).collect(),
        hosts: run.topology.hosts.iter().map(|host| whole.topology.host(&host.name)).collect(),
        processes: Vec::new(),
        brokers: whole.cluster.kafka.brokers.iter().map(|broker| (broker.id, broker.id)).collect(),
        servers: whole.cluster.zookeeper.servers.iter().map(|server| (server.sid, server.sid)).collect(),
    };

    let mut restored = run.clone();
    moves.renumber_hosts(&mut restored)?;
    let state = crate::start::clear(&mut restored);
    let Scenario { topology, cluster, supervisor, start_up, broker_start_up, tcp, monitoring, .. } = whole.clone();
    let mut restored =
        Scenario { topology, cluster, supervisor, start_up, broker_start_up, tcp, monitoring, ..restored };
    crate::start::set(&mut restored, state.unwrap_or_default());

    let deployment = restored.deployment();
    moves.processes = run.deployment().processes.iter().map(|process| deployment.named(&process.name)).collect();
    for planned in &mut restored.faults {
        if !planned.fault.relocate(&moves) {
            return None;
        }
    }
    for process in &mut restored.rollback.restart {
        *process = moves.process(*process)?;
    }
    raise_expectations(&mut restored, run, &moves);
    Some(restored)
}

/// Raises the expected numbers of servers by those that have returned.
fn raise_expectations(restored: &mut Scenario, run: &Scenario, moves: &Renumbering) {
    let brokers = restored.cluster.kafka.initial_brokers().count();
    let brokers = brokers.saturating_sub(run.cluster.kafka.initial_brokers().count());
    let servers = restored.cluster.zookeeper.servers.len().saturating_sub(run.cluster.zookeeper.servers.len());
    let adapt = |gauge: &mut Gauge, bound: &mut Bound| match gauge {
        Gauge::Brokers => raise(bound, brokers as u64),
        Gauge::ZooKeeperServing => raise(bound, servers as u64),
        Gauge::ControllersSeenFrom(site) => *site = moves.sites[usize::from(site.0)].unwrap_or(*site),
        _ => {}
    };

    let expect = &mut restored.expect;
    for (gauge, bound) in [&mut expect.steady_state, &mut expect.throughout, &mut expect.at_end].into_iter().flatten() {
        adapt(gauge, bound);
    }
    for check in &mut expect.checks {
        if let Measure::Gauge(gauge) = &mut check.what {
            adapt(gauge, &mut check.bound);
        }
    }
}

fn raise(bound: &mut Bound, by: u64) {
    // Zero stands for no lower bound.
    if bound.min > 0 {
        bound.min = bound.min.saturating_add(by);
    }
    bound.max = bound.max.saturating_add(by);
}
