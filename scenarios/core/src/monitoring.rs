//! Monitoring: at most one monitor per site, which scrapes broker metrics over the network like Prometheus.

use faultline_types::id::HostId;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::scenario::Scenario;
use crate::topology::SiteId;

/// Monitor settings. Scrapes send no packets: their success is derived from the active network faults and the broker's
/// state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Monitoring {
    /// `scrape_interval`: time between scrapes of a broker.
    pub interval: Span,
    /// `scrape_timeout`: time after which a scrape fails. At most `interval`.
    pub timeout: Span,
    /// Monitor hosts, at most one per site. `None` uses each site's first host that runs no broker, controller or
    /// ZooKeeper server.
    pub hosts: Option<Vec<HostId>>,
}

impl Default for Monitoring {
    fn default() -> Self {
        Self { interval: Span::from_secs(15), timeout: Span::from_secs(10), hosts: None }
    }
}

impl Scenario {
    /// Returns the site and host of each monitor.
    pub fn monitors(&self) -> Vec<(SiteId, HostId)> {
        let topology = &self.topology;
        let clusters = || self.others.iter().map(|other| &other.cluster).chain([&self.cluster]);
        let busy = |host: &HostId| {
            clusters().any(|cluster| {
                cluster.kafka.brokers.iter().any(|broker| broker.host == *host)
                    || cluster.zookeeper.servers.iter().any(|server| server.host == *host)
                    || cluster.kafka.quorum.iter().flat_map(|it| &it.controllers).any(|it| it.host == *host)
            })
        };
        match &self.monitoring.hosts {
            _ if !self.has_cluster() => Vec::new(),
            Some(hosts) => hosts.iter().map(|host| (topology.hosts[usize::from(host.0)].site, *host)).collect(),
            None => {
                let first = |site| topology.hosts_of(site).find(|host| !busy(host)).map(|host| (site, host));
                topology.site_ids().filter_map(first).collect()
            }
        }
    }
}
