//! Merges the clusters of several scenarios into one scenario.

use faultline_types::id::{ClusterId, HostId};

use crate::netem::Netem;
use crate::reduce::Renumbering;
use crate::scenario::{NamedCluster, Scenario};
use crate::topology::{Link, SiteId, Topology};

impl Scenario {
    /// Merges single-cluster scenarios, taking all other settings from the first. Sites with the same name are merged.
    /// Pairs of sites that still have no link get the link settings in `between`. A duplicate host name is prefixed
    /// with its cluster's name.
    ///
    /// # Panics
    /// Panics if `parts` is empty.
    #[must_use]
    pub fn joined(parts: Vec<(String, Self)>, between: &Netem) -> Self {
        let mut topology = Topology::default();
        let mut clusters: Vec<NamedCluster> = Vec::new();
        let mut joined: Option<Self> = None;
        for (name, mut part) in parts {
            let hosts = topology.take(&part.topology, &name);
            let moves = Renumbering { hosts: hosts.into_iter().map(Some).collect(), ..Renumbering::default() };
            moves.renumber_hosts(&mut part).expect("every host has a place in the new topology");
            let id = ClusterId(clusters.len() as u8);
            clusters.push(NamedCluster {
                id,
                name,
                cluster: part.cluster.clone(),
                workload: part.workload.clone(),
                expect: part.expect.clone(),
            });
            let joined = joined.get_or_insert_with(|| part.clone());
            joined.add_not_simulated(part.not_simulated());
            joined.phases.warm_up = joined.phases.warm_up.max(part.phases.warm_up);
            joined.phases.quiet_hold = joined.phases.quiet_hold.max(part.phases.quiet_hold);
        }
        topology.join_all(between);
        let first = clusters.remove(0);
        Self {
            topology,
            cluster_id: first.id,
            cluster_name: first.name,
            cluster: first.cluster,
            workload: first.workload,
            expect: first.expect,
            others: clusters,
            mirrors: Vec::new(),
            ..joined.expect("there is a part")
        }
    }
}

impl Topology {
    /// Merges another topology into this one, and returns the new id of each of its hosts.
    fn take(&mut self, other: &Self, cluster: &str) -> Vec<HostId> {
        if self.sites.is_empty() {
            (self.lan, self.loopback) = (other.lan.clone(), other.loopback.clone());
        }
        let site = |topology: &mut Self, name: &String| {
            topology.site(name).unwrap_or_else(|| {
                topology.sites.push(name.clone());
                SiteId(topology.sites.len() as u16 - 1)
            })
        };
        let sites: Vec<SiteId> = other.sites.iter().map(|name| site(self, name)).collect();
        for link in &other.links {
            let (from, to) = (sites[usize::from(link.from.0)], sites[usize::from(link.to.0)]);
            if !self.links.iter().any(|known| (known.from, known.to) == (from, to)) {
                self.links.push(Link { from, to, netem: link.netem.clone() });
            }
        }
        let mut hosts = Vec::new();
        for host in &other.hosts {
            let mut host = host.clone();
            host.site = sites[usize::from(host.site.0)];
            if self.host(&host.name).is_some() {
                host.name = format!("{cluster}.{}", host.name);
            }
            hosts.push(HostId(self.hosts.len() as u16));
            self.hosts.push(host);
        }
        hosts
    }

    /// Links every pair of sites that has no link.
    fn join_all(&mut self, between: &Netem) {
        for from in self.site_ids() {
            for to in self.site_ids().filter(|to| *to != from) {
                if !self.links.iter().any(|link| (link.from, link.to) == (from, to)) {
                    self.links.push(Link { from, to, netem: between.clone() });
                }
            }
        }
    }
}
