//! Moves a run from the reduced cluster of a campaign or a shrinking back to the user's own.

use std::collections::BTreeSet;

use faultline_scenario::Scenario;
use faultline_scenario::fault::{Fault, HostSelector, Place};
use faultline_scenario::reduce::with_servers_of;
use faultline_scenario::workload::Workload;
use faultline_types::id::HostId;

/// Returns `run`, which lists its faults, on the servers and with the settings of `origin`. Returns `None` if `run` was
/// not reduced from it.
pub fn restore(run: &Scenario, origin: &Scenario) -> Option<Scenario> {
    let mut restored = with_servers_of(run, origin)?;
    restored.phases.quiet_hold = restored.phases.quiet_hold.max(origin.phases.quiet_hold);
    restore_workload(&mut restored.workload, &origin.workload);

    let servers = origin.deployment().processes.into_iter().filter(|process| process.is_server());
    let hosts = BTreeSet::from_iter(servers.map(|process| process.host));
    let (kept, returned): (Vec<_>, Vec<_>) =
        hosts.into_iter().partition(|host| run.topology.host(origin.topology.host_name(*host)).is_some());
    let hosts = Hosts { origin, kept, returned };
    for planned in &mut restored.faults {
        planned.fault = planned.fault.with_route(|route| hosts.widen(&mut [&mut route.from, &mut route.to]));
        if let Fault::Partition { groups, .. } = &mut planned.fault {
            hosts.widen(&mut Vec::from_iter(groups));
        }
    }
    Scenario::parse("the restored scenario", &restored.to_yaml()).ok()
}

/// Gives the remaining topics and clients their settings back. The load stays, since the bridge brings its own.
fn restore_workload(workload: &mut Workload, origin: &Workload) {
    workload.replication_factor = origin.replication_factor;
    for topic in &mut workload.named_topics {
        let Some(own) = origin.named_topics.iter().find(|own| own.name == topic.name) else { continue };
        topic.properties.clone_from(&own.properties);
        // Replicas that moved to equivalent brokers stay there, because the faults aim at them.
        if topic.replication_factor != own.replication_factor {
            topic.replication_factor = own.replication_factor;
            topic.assignment = own.assignment.iter().take(topic.partitions.into()).cloned().collect();
        }
    }
    for consumers in &mut workload.consumers {
        let mut own = origin.consumers.iter();
        if let Some(own) = own.find(|own| own.host == consumers.host && own.group == consumers.group) {
            consumers.config.fetch_max_wait_ms = own.config.fetch_max_wait_ms;
        }
    }
}

/// The hosts of the user's servers.
struct Hosts<'a> {
    origin: &'a Scenario,
    /// Those that the reduced cluster had.
    kept: Vec<HostId>,
    returned: Vec<HostId>,
}

impl Hosts<'_> {
    /// Puts each returned host on the side of a network fault that its peers are on. Otherwise a cut from "all other
    /// hosts" would leave the victim connected to most of the cluster.
    fn widen(&self, sides: &mut [&mut Vec<Place>]) {
        let place = |host: HostId| Place::Host(HostSelector::Host(host));
        for host in &self.returned {
            let peers = Vec::from_iter(self.peers(*host).into_iter().map(place));
            // A fault that leaves some peers alone aims at particular hosts.
            if peers.len() < 2 || !peers.iter().all(|peer| sides.iter().any(|side| side.contains(peer))) {
                continue;
            }

            let count = |side: &[Place]| peers.iter().filter(|peer| side.contains(peer)).count();
            let mut is_placed = false;
            for side in sides.iter_mut().filter(|side| count(side) == peers.len()) {
                side.push(place(*host));
                is_placed = true;
            }
            // The fault divides the peers, and its victims are the minority.
            if !is_placed
                && let Some(side) = sides.iter_mut().filter(|side| count(side) > 0).max_by_key(|side| side.len())
            {
                side.push(place(*host));
            }
        }
    }

    /// Returns the kept hosts that stood for a returned one: those of its site, with a broker if it has one.
    fn peers(&self, host: HostId) -> Vec<HostId> {
        let site = |host: HostId| self.origin.topology.hosts[usize::from(host.0)].site;
        let has_broker = |host: HostId| self.origin.cluster.kafka.brokers.iter().any(|broker| broker.host == host);
        let alike = self.kept.iter().copied().filter(|peer| has_broker(*peer) == has_broker(host));
        let local = Vec::from_iter(alike.clone().filter(|peer| site(*peer) == site(host)));
        // With a single peer, a fault of that host cannot be distinguished from one of its site.
        if local.len() >= 2 { local } else { alike.collect() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a cluster whose odd brokers are in site `a`, and whose even ones are in `b`.
    fn cluster(ids: &[u32], options: &str, fault: &str) -> Scenario {
        let list = |entry: &dyn Fn(&u32) -> String| Vec::from_iter(ids.iter().map(entry)).join(", ");
        let text = format!(
            "name: s
topology: {{sites: [a, b], hosts: {{{}, app: {{site: a}}}}, links: [{{between: [a, b], delay: 1ms}}]}}
cluster:
  zookeeper: {{version: fixed, servers: {{1: {{host: k1}}}}}}
  kafka: {{version: 3.9.1, options: {{{options}}}, brokers: {{{}}}}}
workload: {{topics: 1, partitions: 1, replication_factor: 2, records_per_second: 1, admin: app,
  producers: [{{host: app}}], consumers: []}}
schedule: {{faults: [{{at: 0s, for: 1s, {fault}}}]}}
expect: {{at_end: {{brokers: {}}}}}",
            list(&|id| format!("k{id}: {{site: {}}}", if id % 2 == 1 { "a" } else { "b" })),
            list(&|id| format!("{id}: {{host: k{id}}}")),
            ids.len(),
        );
        Scenario::parse("s.yaml", &text).unwrap()
    }

    #[test]
    fn returned_hosts_take_the_side_of_their_peers() {
        let cut = |from: &str, to: &str| format!("fault: cut, from: [{from}], to: [{to}]");
        let partition = |groups: &str| format!("fault: partition, groups: [{groups}]");
        for (recorded, expected) in [
            (cut("k1", "k2, k5, k6"), cut("k1", "k2, k5, k6, k3, k4")),
            (cut("k1, k5", "k2"), cut("k1, k5, k3", "k2")),
            (cut("k5", "k6, app"), cut("k5", "k6, app")),
            (partition("[k1, k5], [k2, k6]"), partition("[k1, k5, k3], [k2, k6, k4]")),
            ("fault: kill, process: broker6".to_owned(), "fault: kill, process: broker6".to_owned()),
        ] {
            let run = cluster(&[1, 2, 5, 6], "replica.fetch.wait.max.ms: 2000", &recorded);
            let whole = |fault| cluster(&[1, 2, 3, 4, 5, 6], "", fault);
            let restored = restore(&run, &whole("fault: pause, process: zk1")).unwrap();
            assert_eq!(restored.to_yaml(), whole(&expected).to_yaml(), "{recorded}");
        }
    }

    #[test]
    fn a_run_of_another_cluster_is_not_restored() {
        let [run, other] = [[1, 2, 7], [1, 2, 3]].map(|ids| cluster(&ids, "", "fault: pause, process: zk1"));
        assert_eq!(restore(&run, &other), None);
    }
}
