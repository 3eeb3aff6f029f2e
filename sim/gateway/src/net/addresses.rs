//! The Kafka ports of a server, and their addresses as clients get them.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, TcpListener};

use faultline_scenario::applications::Served;
use faultline_scenario::cluster::Kafka;
use faultline_types::id::BrokerId;
use serde::Serialize;

use super::{Options, listener};
use crate::security::random_id;

/// The addresses of a server.
#[derive(Clone, Debug, Serialize)]
pub struct Addresses {
    /// The API's URL.
    pub api: String,
    /// The addresses of the first cluster for each site.
    pub sites: Vec<SiteAddresses>,
    /// The addresses of every cluster.
    pub clusters: Vec<ClusterAddresses>,
    /// The value for `security.protocol`.
    pub security_protocol: &'static str,
}

/// The addresses of one cluster.
#[derive(Clone, Debug, Serialize)]
pub struct ClusterAddresses {
    /// Its name in the scenario; empty if it has none.
    pub cluster: String,
    /// The id in its Metadata responses, which is new for each server.
    pub cluster_id: String,
    /// Its addresses for each site.
    pub sites: Vec<SiteAddresses>,
}

/// The addresses through which clients in one site reach a cluster.
#[derive(Clone, Debug, Serialize)]
pub struct SiteAddresses {
    /// The site's name.
    pub site: String,
    /// The value for `bootstrap.servers`.
    pub bootstrap_servers: String,
    /// Each broker's address.
    pub brokers: BTreeMap<BrokerId, String>,
}

impl Addresses {
    /// Returns the environment variables with the addresses, for a command in the site with this index.
    pub fn variables(&self, site: usize) -> Vec<(String, String)> {
        let mut variables = vec![("FAULTLINE_API".to_owned(), self.api.clone())];
        let named = self.clusters.iter().filter(|_| self.clusters.len() > 1);
        let named = named.map(|it| (format!("KAFKA_{}", in_variable(&it.cluster)), &it.sites));
        for (prefix, sites) in [("KAFKA".to_owned(), &self.sites)].into_iter().chain(named) {
            let name = format!("{prefix}_BOOTSTRAP_SERVERS");
            variables.extend(
                sites.iter().map(|it| (format!("{name}_{}", in_variable(&it.site)), it.bootstrap_servers.clone())),
            );
            variables.push((name, sites[site].bootstrap_servers.clone()));
        }
        variables
    }
}

fn in_variable(name: &str) -> String {
    name.to_ascii_uppercase().replace(|letter: char| !letter.is_ascii_alphanumeric(), "_")
}

/// Listens on a port. The error names its address.
pub(super) fn listen(ip: IpAddr, port: u16) -> io::Result<TcpListener> {
    let address = SocketAddr::new(ip, port);
    listener::listen(address)
        .map_err(|error| io::Error::new(error.kind(), format!("cannot listen on {address}: {error}")))
}

/// One open port for each cluster, site and broker.
#[derive(Default)]
pub(super) struct Ports {
    /// Each socket with its index in `numbers`, and its broker.
    pub(super) listeners: Vec<(usize, BrokerId, TcpListener)>,
    pub(super) numbers: Vec<BTreeMap<BrokerId, u16>>,
    pub(super) clusters: Vec<ClusterAddresses>,
}

impl Ports {
    pub(super) fn open(served: &Served, options: &Options) -> io::Result<Self> {
        let mut ports = Self::default();
        for scenario in served.scenario.cluster_ids().map(|id| served.scenario.seen_from(id)) {
            let names = served.sites.iter().map(|(site, _)| scenario.topology.site_name(*site));
            let sites = names.map(|site| ports.open_site(site, &scenario.cluster.kafka, options));
            let sites = sites.collect::<io::Result<_>>()?;
            ports.clusters.push(ClusterAddresses { cluster: scenario.cluster_name, cluster_id: random_id()?, sites });
        }
        Ok(ports)
    }

    fn open_site(&mut self, site: &str, kafka: &Kafka, options: &Options) -> io::Result<SiteAddresses> {
        let Options { first_port, bind, advertise, .. } = options;
        let mut numbers = BTreeMap::new();
        for broker in &kafka.brokers {
            let port = first_port.map_or(Ok(0), |first| u16::try_from(usize::from(first) + self.listeners.len()));
            let listener = listen(*bind, port.map_err(|_| io::Error::other("the ports would exceed 65535"))?)?;
            numbers.insert(broker.id, listener.local_addr()?.port());
            self.listeners.push((self.numbers.len(), broker.id, listener));
        }
        let host = if advertise.contains(':') { format!("[{advertise}]") } else { advertise.clone() };
        let brokers: BTreeMap<_, _> = numbers.iter().map(|(id, port)| (*id, format!("{host}:{port}"))).collect();
        let initial: Vec<&str> = kafka.initial_brokers().map(|it| brokers[&it.id].as_str()).collect();
        self.numbers.push(numbers);
        Ok(SiteAddresses { site: site.to_owned(), bootstrap_servers: initial.join(","), brokers })
    }
}
