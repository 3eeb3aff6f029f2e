//! `sim bridge inventory`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::net::ToSocketAddrs;

use clap::{Args, ValueEnum};
use faultline_bridge::inventory::{Engine, Listener, Transport, draft_with};
use faultline_observer::describe::Description;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::ProcessId;
use faultline_types::ports::ZK_CLIENT_PORT;

use crate::options::cluster::ClusterArgs;
use crate::options::experiment;
use crate::options::invocation::Invocation;
use crate::options::live::LiveArgs;
use crate::{Exit, Failure, input, output};

/// Arguments of `sim bridge inventory`.
#[derive(Debug, Args)]
pub struct InventoryArgs {
    /// A built-in scenario or a scenario file. With `--bootstrap-server`, the default is the scenario that `sim import`
    /// makes of that cluster.
    #[arg(required_unless_present = "bootstrap_server")]
    pub scenario: Option<String>,
    /// Transport used to reach the hosts.
    #[arg(long, value_name = "WAY", default_value = "ssh")]
    pub over: OverArg,
    /// The cluster whose brokers and controllers fill the inventory.
    #[command(flatten)]
    pub live: LiveArgs,
}

/// Command-line form of [`Transport`].
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum OverArg {
    /// SSH, using your own SSH configuration.
    Ssh,
    /// Docker containers on this machine.
    Docker,
    /// Podman containers on this machine.
    Podman,
    /// Network namespaces on this machine.
    Netns,
    /// Kubernetes pods, through Chaos Mesh.
    Kubernetes,
}

impl From<OverArg> for Transport {
    fn from(over: OverArg) -> Self {
        match over {
            OverArg::Ssh => Self::Ssh,
            OverArg::Docker => Self::Containers(Engine::Docker),
            OverArg::Podman => Self::Containers(Engine::Podman),
            OverArg::Netns => Self::Netns,
            OverArg::Kubernetes => Self::Kubernetes,
        }
    }
}

/// Prints an inventory.
///
/// # Errors
/// There is no such scenario, the cluster cannot be read or has other brokers, or the output cannot be written.
pub(super) fn inventory(args: &InventoryArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let named = args.scenario.as_deref().map(input::scenario).transpose()?;
    let live = args.live.describe()?.unwrap_or_default();
    let scenario = match named {
        Some(scenario) => scenario,
        None => ClusterArgs::default().import_live(experiment::UNNAMED, &[], &live, invocation)?.scenario,
    };
    crate::guests::refuse(&scenario, "bridge", "they exist only in the simulation")?;
    write!(output::stdout(), "{}", draft_with(&scenario, args.over.into(), &listeners(&scenario, &live)?))?;
    Ok(Exit::Clean)
}

/// Matches the live servers to those of the scenario's first cluster by their ids, and ZooKeeper servers by their hosts.
fn listeners(scenario: &Scenario, live: &Description) -> Result<BTreeMap<ProcessId, Listener>, Failure> {
    let deployment = scenario.deployment();
    let real = BTreeSet::from_iter(live.brokers.keys().copied());
    let simulated = BTreeSet::from_iter(deployment.brokers().map(|(id, _)| id.0));
    if !real.is_empty() && real != simulated {
        let advice = "`sim import --bootstrap-server` writes a scenario with the real ones";
        let what = format!("the cluster has the brokers {real:?}, but `{}` has {simulated:?}", scenario.name);
        return Err(Failure::Input(format!("{what}; {advice}")));
    }
    let listener = |host: &str, port: u16| {
        let addresses = (host, port).to_socket_addrs().into_iter().flatten().map(|address| address.ip());
        Listener { host: host.to_owned(), addresses: Vec::from_iter(BTreeSet::from_iter(addresses)), port }
    };
    let brokers = deployment.brokers().filter_map(|(id, process)| {
        let broker = live.brokers.get(&id.0)?;
        Some((process, listener(&broker.host, broker.port.try_into().ok()?)))
    });
    // Before 3.9, only the brokers' properties name the controllers.
    let configured = live.brokers.values().find_map(|broker| broker.properties.get("controller.quorum.voters"));
    let configured = |id: i32| configured?.split(',').find_map(|voter| voter.trim().strip_prefix(&format!("{id}@")));
    let controllers = deployment.controllers().filter_map(|(id, process)| {
        let (host, port) = live.voters.get(&id.0)?.as_deref().or_else(|| configured(id.0))?.rsplit_once(':')?;
        Some((process, listener(host.trim_matches(['[', ']']), port.parse().ok()?)))
    });
    let mut listeners: BTreeMap<_, _> = brokers.chain(controllers).collect();

    let connect = live.brokers.values().filter_map(|broker| broker.properties.get("zookeeper.connect"));
    let ensemble = BTreeSet::from_iter(connect.flat_map(|servers| endpoints(servers)));
    for process in deployment.processes.iter().filter(|it| matches!(it.kind, ProcessKind::ZooKeeper { .. })) {
        if let Some((host, port)) = endpoint_of(scenario.topology.host_name(process.host), &ensemble) {
            listeners.insert(process.id, listener(host, port));
        }
    }
    Ok(listeners)
}

/// Returns the servers of a `zookeeper.connect`, which has the form `host[:port],host[:port][/chroot]`.
fn endpoints(connect: &str) -> Vec<(&str, u16)> {
    let servers = connect.split('/').next().unwrap_or_default();
    let mut endpoints = Vec::new();
    for server in servers.split(',').map(str::trim) {
        let with_port = server.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
        let (host, port) = with_port.unwrap_or((server, ZK_CLIENT_PORT.0));
        endpoints.push((host.trim_matches(['[', ']']), port));
    }
    endpoints
}

/// Returns the endpoint that a scenario's host name stands for. A `zoo.cfg` may have named the host without its domain.
fn endpoint_of<'a>(name: &str, endpoints: &BTreeSet<(&'a str, u16)>) -> Option<(&'a str, u16)> {
    // An imported name has dashes in place of the colons of an IPv6 address.
    if let Some(same) = endpoints.iter().find(|(host, _)| host.replace(':', "-").eq_ignore_ascii_case(name)) {
        return Some(*same);
    }

    let is_qualified = |host: &str| host.split('.').next().is_some_and(|label| label.eq_ignore_ascii_case(name));
    match Vec::from_iter(endpoints.iter().filter(|(host, _)| is_qualified(host)))[..] {
        [only] => Some(*only),
        _ => None,
    }
}

#[test]
fn a_host_gets_its_own_entry_of_zookeeper_connect() {
    let all = BTreeSet::from_iter(endpoints("ZK1.example:2182, zk2.east,zk2.west,[fd00::1]:2183,[fd00::2]/kafka"));
    assert_eq!(endpoint_of("zk1.example", &all), Some(("ZK1.example", 2182)));
    assert_eq!(endpoint_of("zk1", &all), Some(("ZK1.example", 2182)));
    assert_eq!(endpoint_of("zk2.west", &all), Some(("zk2.west", 2181)));
    assert_eq!(endpoint_of("fd00--1", &all), Some(("fd00::1", 2183)));
    assert_eq!(endpoint_of("fd00--2", &all), Some(("fd00::2", 2181)));
    assert_eq!((endpoint_of("zk2", &all), endpoint_of("zk3", &all)), (None, None));
}
