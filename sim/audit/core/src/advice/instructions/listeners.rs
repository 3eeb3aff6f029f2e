//! The addresses that the nodes' files advertise.

use super::Kind;
use crate::layout::voters;
use crate::tools::Access;
use faultline_scenario::Scenario;

use super::draft::Draft;
use super::properties::entries;

pub(super) struct Listener {
    pub(super) name: String,
    /// Empty if the file does not name the host.
    host: String,
    pub(super) port: u16,
    pub(super) is_of_controller: bool,
    is_secured: bool,
}

impl Draft<'_> {
    /// Parses `listeners` or `advertised.listeners`.
    pub(super) fn listeners(&self, key: &str) -> Vec<Listener> {
        let [list, controllers, protocols] = [key, "controller.listener.names", "listener.security.protocol.map"]
            .map(|key| self.property(key).unwrap_or_default());
        let listener = |entry: &str| {
            let (name, address) = entry.split_once("://")?;
            let (host, port) = address.rsplit_once(':')?;
            let mapped = entries(&protocols).filter_map(|pair| pair.split_once(':')).find(|(own, _)| *own == name);
            let protocol = mapped.map_or(name, |(_, protocol)| protocol).to_uppercase();
            let is_named = !["0.0.0.0", "[::]"].contains(&host) && !host.contains(['$', '{', '<', '%']);
            Some(Listener {
                name: name.to_owned(),
                host: if is_named { host.to_owned() } else { String::new() },
                port: port.parse().ok()?,
                is_of_controller: entries(&controllers).any(|controller| controller == name),
                is_secured: protocol.contains("SSL") || protocol.contains("SASL"),
            })
        };
        entries(&list).filter_map(listener).collect()
    }

    /// Returns whether it is a property file that names the servers of this cluster, which is one of several.
    pub(super) fn belongs_to(&self, cluster: &Scenario) -> bool {
        let mut hosts = Vec::new();
        if self.is_properties(Kind::Broker) {
            let listeners = ["listeners", "advertised.listeners"].into_iter().flat_map(|key| self.listeners(key));
            hosts.extend(listeners.map(|listener| listener.host));
        } else if self.is_properties(Kind::Client) || self.is_properties(Kind::Ensemble) {
            let is_list =
                |key: &str| ["bootstrap.servers", "metadata.broker.list"].contains(&key) || key.starts_with("server.");
            for (.., list) in self.properties().iter().filter(|(_, key, _)| is_list(key)) {
                hosts.extend(entries(list).filter_map(|address| Some(address.split_once(':')?.0.to_owned())));
            }
        }

        let servers = cluster.cluster.kafka.brokers.iter().map(|broker| broker.host);
        let mut servers = servers.chain(voters(cluster).into_iter().map(|(_, host)| host));
        servers.any(|host| hosts.iter().any(|name| name == cluster.topology.host_name(host)))
    }

    fn client_listeners(&self) -> Vec<Listener> {
        let advertised = self.listeners("advertised.listeners");
        let all = if advertised.is_empty() { self.listeners("listeners") } else { advertised };
        all.into_iter().filter(|listener| !listener.is_of_controller).collect()
    }
}

/// Returns the brokers' addresses: those of the listener to which the address `like` belongs, or else of one that
/// needs no credentials.
pub(super) fn access(cluster: &Scenario, drafts: &[Draft<'_>], like: Option<&str>) -> Access {
    let nodes = || drafts.iter().filter(|draft| draft.is_properties(Kind::Broker));
    let wanted = like.and_then(|address| address.rsplit_once(':')).and_then(|(host, port)| {
        let on_port = nodes().flat_map(Draft::client_listeners).filter(|listener| port.parse() == Ok(listener.port));
        on_port.min_by_key(|listener| listener.host != host).map(|listener| listener.name)
    });

    let zookeeper = nodes().find_map(|draft| draft.property("zookeeper.connect"));
    let mut access = Access { zookeeper, ..Access::default() };
    for draft in nodes() {
        let broker = draft.node_id().and_then(|id| cluster.cluster.kafka.broker(id));
        let rank = |listener: &Listener| (Some(&listener.name) != wanted.as_ref(), listener.is_secured);
        let Some(listener) = draft.client_listeners().into_iter().min_by_key(rank) else { continue };
        access.is_secured |= listener.is_secured;
        let Some(broker) = broker else { continue };
        let host = if listener.host.is_empty() { cluster.topology.host_name(broker.host) } else { &listener.host };
        access.brokers.insert(broker.id, format!("{host}:{}", listener.port));
    }
    access
}
