//! Generates a template inventory.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::net::IpAddr;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::yaml::scalar;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::kafka::config::LogDirs;
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT};

use super::Engine;
use crate::observe::setup::{self, BUILT_IN};
use crate::observe::tasks;

/// The access method for the hosts of a new inventory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// The system's ssh.
    Ssh,
    /// Containers on this machine.
    Containers(Engine),
    /// Network namespaces on this machine.
    Netns,
    /// Kubernetes, where Chaos Mesh injects the faults instead of the bridge.
    Kubernetes,
}

/// Returns whether the inventory must say how to find this process, so that it can be stopped and paused.
pub(super) fn needs_service(process: &Process) -> bool {
    process.is_server() || matches!(process.kind, ProcessKind::Mirror { .. })
}

/// Returns a template inventory for all hosts of a scenario, with placeholder addresses from a reserved range.
pub fn draft(scenario: &Scenario, over: Transport) -> String {
    draft_with(scenario, over, &BTreeMap::new())
}

/// A server's listener in a live cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listener {
    /// The host name that it advertises.
    pub host: String,
    /// The addresses of that name; empty if it does not resolve.
    pub addresses: Vec<IpAddr>,
    /// Its port.
    pub port: u16,
}

/// Like [`draft`], with the real names, addresses and ports of the servers whose `listeners` are known.
pub fn draft_with(scenario: &Scenario, over: Transport, listeners: &BTreeMap<ProcessId, Listener>) -> String {
    if over == Transport::Kubernetes {
        return pods(scenario);
    }
    let mut out = format!(
        "# The real hosts of `{}`. Fill in your own addresses, interfaces, units and directories.\n\
         # A checked run needs every host with clients. Without observers, those may be omitted.\nhosts:\n",
        scenario.name
    );
    let deployment = scenario.deployment();
    let clients = match setup::unsupported(scenario).first() {
        None => tasks::hosts(&deployment),
        Some(why) => {
            out.insert_str(0, &format!("# A run of this scenario cannot be checked: {why}.\n"));
            Vec::new()
        }
    };
    for id in scenario.topology.host_ids() {
        let servers = deployment.on_host(id).filter(|process| needs_service(process));
        let has_clients = clients.contains(&id);
        // Writing to a string cannot fail.
        let _ = write_host(&mut out, scenario, id, over, has_clients, servers.collect(), listeners);
    }
    out
}

fn pods(scenario: &Scenario) -> String {
    let mut out = format!(
        "# The pods of `{}`. Fill in your own: NAMESPACE/POD, or NAMESPACE/LABEL=VALUE for all pods with a label.\nhosts:\n",
        scenario.name
    );
    for host in &scenario.topology.hosts {
        let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
        let pod: String = host.name.chars().map(plain).collect();
        out += &format!("  {}: {{kubernetes: kafka/{}}}\n", scalar(&host.name), pod.trim_matches('-'));
    }
    out
}

/// Returns the value of a host's `disk`: a log directory of its broker, or else a placeholder that is marked as one.
fn disk(scenario: &Scenario, host: HostId) -> String {
    for id in scenario.cluster_ids() {
        let scenario = scenario.seen_from(id);
        for broker in scenario.cluster.kafka.brokers.iter().filter(|broker| broker.host == host) {
            // The default only shows that the scenario does not have the property.
            if broker.config.log_dirs == LogDirs::default() {
                continue;
            }
            match broker.config.log_dirs.paths() {
                [only] if only.starts_with('/') => return scalar(only),
                [first, ..] if first.starts_with('/') => {
                    return format!("{}    # the first of log.dirs", scalar(first));
                }
                _ => {}
            }
        }
    }
    "/data    # a placeholder".to_owned()
}

fn write_host(
    out: &mut String,
    scenario: &Scenario,
    host: HostId,
    over: Transport,
    has_clients: bool,
    servers: Vec<&Process>,
    listeners: &BTreeMap<ProcessId, Listener>,
) -> std::fmt::Result {
    let name = scalar(scenario.topology.host_name(host));
    let way = match over {
        Transport::Ssh => "ssh",
        Transport::Containers(engine) => engine.command(),
        Transport::Netns => "netns",
        Transport::Kubernetes => "kubernetes",
    };
    let site = scenario.topology.hosts[usize::from(host.0)].site;
    let number = scenario.topology.hosts_of(site).filter(|other| *other <= host).count();
    // 198.18.0.0/15 is reserved for benchmarks (RFC 2544). Use 250 hosts per subnet and adjacent subnets per site.
    let subnet = (usize::from(site.0) % 50) * 5 + number / 250 % 5;
    let known: Vec<_> = servers.iter().filter_map(|server| Some((*server, listeners.get(&server.id)?))).collect();
    let target =
        known.first().filter(|_| over == Transport::Ssh).map_or_else(|| name.clone(), |(_, it)| scalar(&it.host));
    let addresses =
        Vec::from_iter(known.iter().take(1).flat_map(|(_, it)| &it.addresses).map(|it| scalar(&it.to_string())));
    let address = match &addresses[..] {
        [] if listeners.is_empty() => format!("198.18.{subnet}.{}", number % 250 + 1),
        [] => format!("198.18.{subnet}.{}    # a placeholder", number % 250 + 1),
        [one] => one.clone(),
        several => format!("[{}]", several.join(", ")),
    };
    let rack = if listeners.is_empty() {
        String::new()
    } else {
        format!("    # site {}", scenario.topology.site_name_of(host))
    };
    writeln!(out, "  {name}:{rack}\n    {way}: {target}\n    address: {address}\n    interface: eth0")?;
    let port = |(server, listener): &(&Process, &Listener)| {
        let (word, usual) = match server.kind {
            ProcessKind::Broker { .. } => ("kafka", KAFKA_PORT),
            ProcessKind::ZooKeeper { .. } => ("zookeeper", ZK_CLIENT_PORT),
            _ => ("kafka_controller", CONTROLLER_PORT),
        };
        (listener.port != usual.0).then_some((word, listener.port))
    };
    let ports: BTreeMap<_, _> = known.iter().filter_map(port).collect();
    if !ports.is_empty() {
        let ports = Vec::from_iter(ports.iter().map(|(word, port)| format!("{word}: {port}")));
        writeln!(out, "    ports: {{{}}}", ports.join(", "))?;
    }
    if has_clients {
        writeln!(out, "    observer: {BUILT_IN}    # runs the scenario's clients, so that the run can be checked")?;
    } else if !servers.is_empty() && setup::unsupported(scenario).is_empty() {
        writeln!(out, "    observer: {BUILT_IN}    # polls this host's servers, which no partition can then hide")?;
    }
    if servers.is_empty() {
        return Ok(());
    }
    writeln!(out, "    disk: {}\n    processes:", disk(scenario, host))?;
    for server in servers {
        let name = scalar(&server.name);
        match over {
            Transport::Ssh => {
                let unit = match server.kind {
                    ProcessKind::ZooKeeper { .. } => "zookeeper",
                    ProcessKind::Mirror { .. } => "mirror-maker",
                    _ => "kafka",
                };
                writeln!(out, "      {name}: {{systemd: {unit}}}")?;
            }
            Transport::Containers(_) | Transport::Kubernetes => writeln!(out, "      {name}: container")?,
            Transport::Netns => {
                let start = format!("/srv/{}/start", server.name);
                writeln!(out, "      {name}: {{pid_file: /run/{}.pid, start: {}}}", server.name, scalar(&start))?;
            }
        }
    }
    Ok(())
}
