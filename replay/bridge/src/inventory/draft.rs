//! Generates a template inventory.

use std::fmt::Write as _;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::yaml::scalar;
use faultline_types::id::HostId;

use super::Engine;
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
    if over == Transport::Kubernetes {
        return pods(scenario);
    }
    let mut out = format!(
        "# The real hosts of `{}`. Fill in your own addresses, interfaces, units and directories.\n\
         # Hosts that run only clients may be omitted; they then get no faults.\nhosts:\n",
        scenario.name
    );
    let deployment = scenario.deployment();
    let clients = if tasks::missing(scenario, &deployment).is_empty() { tasks::hosts(&deployment) } else { Vec::new() };
    let mut numbers = vec![0; scenario.topology.sites.len()];
    for (id, host) in scenario.topology.host_ids().zip(&scenario.topology.hosts) {
        let site = usize::from(host.site.0);
        numbers[site] += 1;
        let servers = deployment.on_host(id).filter(|process| needs_service(process));
        let has_clients = clients.contains(&id);
        // Writing to a string cannot fail.
        let _ = write_host(&mut out, scenario, id, (site, numbers[site]), (over, has_clients), servers);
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

fn write_host<'a>(
    out: &mut String,
    scenario: &Scenario,
    host: HostId,
    (site, number): (usize, usize),
    (over, has_clients): (Transport, bool),
    servers: impl Iterator<Item = &'a Process>,
) -> std::fmt::Result {
    let name = scalar(scenario.topology.host_name(host));
    let way = match over {
        Transport::Ssh => "ssh",
        Transport::Containers(engine) => engine.command(),
        Transport::Netns => "netns",
        Transport::Kubernetes => "kubernetes",
    };
    // 198.18.0.0/15 is reserved for benchmarks (RFC 2544). Use 250 hosts per subnet and adjacent subnets per site.
    let subnet = (site % 50) * 5 + number / 250 % 5;
    writeln!(out, "  {name}:\n    {way}: {name}\n    address: 198.18.{subnet}.{}", number % 250 + 1)?;
    writeln!(out, "    interface: eth0")?;
    if has_clients {
        writeln!(
            out,
            "    # observer: java -cp '/opt/faultline/*' Observer    # the scenario's clients, needed to check the run"
        )?;
    }
    let mut servers = servers.peekable();
    if servers.peek().is_none() {
        return Ok(());
    }
    writeln!(out, "    disk: /data\n    processes:")?;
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
