//! The addresses that the nodes' files and containers advertise.

use super::Kind;
use crate::layout::voters;
use crate::tools::Access;
use faultline_scenario::Scenario;
use faultline_scenario::cluster::Broker;

use super::draft::Draft;
use super::properties::entries;

pub(super) struct Listener {
    pub(super) name: String,
    /// Empty if the file does not name the host.
    host: String,
    /// Whether the host is a variable whose value is unknown.
    is_placeholder: bool,
    pub(super) port: u16,
    pub(super) is_of_controller: bool,
    is_secured: bool,
}

impl Listener {
    /// Returns whether its address leads to the broker only on one machine.
    fn is_loopback(&self) -> bool {
        ["localhost", "[::1]"].contains(&self.host.as_str()) || self.host.starts_with("127.")
    }
}

/// A lookup of one node's properties.
type Properties<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Parses `listeners` or `advertised.listeners`.
fn parse(property: Properties<'_>, key: &str) -> Vec<Listener> {
    let [list, controllers, protocols] = [key, "controller.listener.names", "listener.security.protocol.map"]
        .map(|key| property(key).unwrap_or_default());
    let listener = |entry: &str| {
        let (name, address) = entry.split_once("://")?;
        let (host, port) = address.rsplit_once(':')?;
        let mapped = entries(&protocols).filter_map(|pair| pair.split_once(':')).find(|(own, _)| *own == name);
        let protocol = mapped.map_or(name, |(_, protocol)| protocol).to_uppercase();
        let is_placeholder = host.contains(['$', '{', '<', '%']);
        let is_named = !["0.0.0.0", "[::]"].contains(&host) && !is_placeholder;
        Some(Listener {
            name: name.to_owned(),
            host: if is_named { host.to_owned() } else { String::new() },
            is_placeholder,
            port: port.parse().ok()?,
            is_of_controller: entries(&controllers).any(|controller| controller == name),
            is_secured: protocol.contains("SSL") || protocol.contains("SASL"),
        })
    };
    entries(&list).filter_map(listener).collect()
}

/// The addresses in one node's properties.
struct Node<'a> {
    broker: Option<&'a Broker>,
    /// The listeners for clients.
    listeners: Vec<Listener>,
    zookeeper: Option<String>,
}

impl<'a> Node<'a> {
    fn new(broker: Option<&'a Broker>, property: Properties<'_>) -> Self {
        let advertised = parse(property, "advertised.listeners");
        let mut listeners = if advertised.is_empty() { parse(property, "listeners") } else { advertised };
        listeners.retain(|listener| !listener.is_of_controller);
        Self { broker, listeners, zookeeper: property("zookeeper.connect") }
    }
}

impl Draft<'_> {
    /// Parses `listeners` or `advertised.listeners` of a property file.
    pub(super) fn listeners(&self, key: &str) -> Vec<Listener> {
        parse(&|key| self.property(key), key)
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

    /// Returns the nodes that it configures.
    fn nodes<'a>(&self, cluster: &'a Scenario) -> Vec<Node<'a>> {
        if self.is_properties(Kind::Broker) {
            let broker = self.node_id().and_then(|id| cluster.cluster.kafka.broker(id));
            return vec![Node::new(broker, &|key| self.property(key))];
        }

        let mut nodes = Vec::new();
        for container in self.containers() {
            let Some(broker) = container.broker(cluster) else { continue };
            let mut node = Node::new(Some(broker), &|key| container.property(key));
            // Such a listener is often for clients outside, who cannot use the container's name.
            node.listeners.retain(|listener| !listener.is_placeholder);
            node.zookeeper.take_if(|list| list.contains('$'));
            nodes.push(node);
        }
        nodes
    }
}

/// Returns the brokers' addresses: those of the listener to which the address `like` belongs, or else of one that
/// needs no credentials, and that other machines can reach.
pub(super) fn access(cluster: &Scenario, drafts: &[Draft<'_>], like: Option<&str>) -> Access {
    let nodes = Vec::from_iter(drafts.iter().flat_map(|draft| draft.nodes(cluster)));
    let wanted = like.and_then(|address| address.rsplit_once(':')).and_then(|(host, port)| {
        let on_port =
            nodes.iter().flat_map(|node| &node.listeners).filter(|listener| port.parse() == Ok(listener.port));
        on_port.min_by_key(|listener| listener.host != host).map(|listener| &listener.name)
    });

    let zookeeper = nodes.iter().find_map(|node| node.zookeeper.clone());
    let mut access = Access { zookeeper, ..Access::default() };
    for node in &nodes {
        let rank = |it: &&Listener| (Some(&it.name) != wanted, it.is_secured, it.is_loopback(), it.is_placeholder);
        let Some(listener) = node.listeners.iter().min_by_key(rank) else { continue };
        access.is_secured |= listener.is_secured;
        let Some(broker) = node.broker else { continue };
        let host = if listener.host.is_empty() { cluster.topology.host_name(broker.host) } else { &listener.host };
        access.brokers.insert(broker.id, format!("{host}:{}", listener.port));
    }
    access
}
