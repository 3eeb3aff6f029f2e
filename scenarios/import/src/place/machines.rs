//! Infers the hosts of brokers and ZooKeeper servers from their files.

use std::collections::BTreeSet;

use crate::Findings;
use crate::properties::address::{is_local, is_same};
use crate::properties::brokers::BrokerFile;
use crate::properties::source::has_placeholder;
use crate::properties::zoo_cfg::ZooCfg;

/// The single host of a tutorial set-up.
const LOCALHOST: &str = "localhost";

/// Returns each broker's host name.
pub(crate) fn of_brokers(brokers: &[BrokerFile], zoo: &ZooCfg, findings: &mut Findings) -> Vec<String> {
    let named = |broker: &BrokerFile| {
        let host = if broker.endpoint.is_known() && has_own_endpoint(broker, brokers) {
            Some(&broker.endpoint.host)
        } else {
            None
        };
        broker.source.machine.as_ref().or(host).cloned()
    };
    let unnamed: Vec<&BrokerFile> = brokers.iter().filter(|broker| named(broker).is_none()).collect();
    let Some(first) = unnamed.first() else { return brokers.iter().filter_map(named).collect() };
    let place = first.source.place("listeners");
    if share_a_machine(&unnamed, zoo) {
        return brokers.iter().map(|broker| named(broker).unwrap_or_else(|| LOCALHOST.to_owned())).collect();
    }

    if let Some(colocated) = colocated_hosts(brokers, zoo, &named) {
        let text = format!("each broker shares a host with a {}, in the order of their ids", zoo.called);
        findings.assume(place, text);
        return colocated;
    }

    let own = |broker: &BrokerFile| format!("kafka{}", broker.config.broker_id);
    let names: Vec<String> = unnamed.iter().map(|broker| format!("`{}`", own(broker))).collect();
    let names = names.join(", ");
    let text = if unnamed.len() == brokers.len() {
        let reason =
            if has_open_host(first) { "the listeners' host is a placeholder" } else { "no listener specifies a host" };
        format!("{reason}; the brokers' hosts are called {names}")
    } else {
        format!("the hosts of the other brokers are called {names}")
    };
    findings.assume(place, text);
    brokers.iter().map(|broker| named(broker).unwrap_or_else(|| own(broker))).collect()
}

/// Returns whether a listener of the broker has a placeholder for its host.
fn has_open_host(broker: &BrokerFile) -> bool {
    let options = ["advertised.listeners", "listeners"].into_iter().filter_map(|key| broker.source.option(key));
    let mut addresses = options.flat_map(|option| option.value.split(',')).filter_map(|text| text.split_once("://"));
    addresses.any(|(_, address)| has_placeholder(address.rsplit_once(':').map_or(address, |(host, _)| host)))
}

/// Returns each ZooKeeper server's host name.
pub(super) fn of_servers(zoo: &ZooCfg, brokers: &[String], findings: &mut Findings) -> Vec<String> {
    let is_one_machine = zoo.servers.len() == 1 || brokers.iter().all(|name| *name == brokers[0]);
    let local = match brokers.first() {
        Some(first) if is_one_machine && !brokers.iter().any(|name| is_local(name)) => first.clone(),
        _ => LOCALHOST.to_owned(),
    };
    if let Some(server) =
        zoo.servers.iter().find(|server| is_local(&server.host) && brokers.iter().any(|name| *name != local))
    {
        findings.assume(server.place(), format!("the {} at `{}` runs on `{local}`", zoo.called, server.host));
    }
    zoo.servers.iter().map(|server| if is_local(&server.host) { local.clone() } else { server.host.clone() }).collect()
}

/// Returns the servers' hosts if each also runs a broker. That is assumed if all brokers connect to ZooKeeper on
/// `localhost`, or if all brokers with a known host are on a server's host.
fn colocated_hosts(
    brokers: &[BrokerFile],
    zoo: &ZooCfg,
    named: &impl Fn(&BrokerFile) -> Option<String>,
) -> Option<Vec<String>> {
    let mut free: Vec<&str> = zoo.servers.iter().map(|server| server.host.as_str()).collect();
    if brokers.len() != free.len() || free.iter().any(|host| is_local(host)) {
        return None;
    }

    let known: Vec<Option<String>> = brokers.iter().map(named).collect();
    for machine in known.iter().flatten() {
        free.remove(free.iter().position(|host| is_same(host, machine))?);
    }

    let some_named = known.iter().any(Option::is_some);
    let mut free = free.into_iter().map(str::to_owned);
    let machines = known.into_iter().filter_map(|machine| machine.or_else(|| free.next())).collect();
    let is_colocated = |broker: &BrokerFile| broker.source.is_colocated || uses_local_zookeeper(broker);
    (some_named || brokers.iter().all(is_colocated)).then_some(machines)
}

/// Whether brokers known only as `localhost` share one host. They do if their ports differ, or if ZooKeeper is on
/// `localhost` for all of them, since on separate hosts they would not form a cluster.
fn share_a_machine(brokers: &[&BrokerFile], zoo: &ZooCfg) -> bool {
    let ports: BTreeSet<u16> = brokers.iter().map(|broker| broker.endpoint.port).collect();
    let racks: BTreeSet<_> = brokers.iter().map(|broker| broker.config.rack.as_ref().map(|rack| &rack.0)).collect();
    let reachable = ports.len() == brokers.len() && brokers.iter().all(|broker| is_local(&broker.endpoint.host));
    let around_zookeeper = brokers.iter().all(|broker| uses_local_zookeeper(broker))
        && zoo.servers.iter().all(|server| is_local(&server.host));
    racks.len() == 1 && (reachable || around_zookeeper)
}

fn uses_local_zookeeper(broker: &BrokerFile) -> bool {
    !broker.connect.is_empty() && broker.connect.iter().all(|endpoint| is_local(&endpoint.host))
}

/// Whether the broker is the first to use its endpoint. Kafka rejects duplicate endpoints, so the deployment must be
/// overriding the endpoint of the later brokers.
fn has_own_endpoint(broker: &BrokerFile, brokers: &[BrokerFile]) -> bool {
    let first = brokers.iter().find(|other| other.endpoint == broker.endpoint);
    first.is_some_and(|first| first.config.broker_id == broker.config.broker_id)
}
