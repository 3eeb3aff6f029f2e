//! Real hosts, by the names that the scenario gives them.
//!
//! ```yaml
//! hosts:
//!   kafka1.lon:
//!     ssh: kafka1.lon
//!     address: 10.0.1.11
//!     interface: eth0
//!     disk: /var/lib/kafka
//!     processes:
//!       broker1: {systemd: kafka}
//! ```
//!
//! Hosts in Kubernetes are pods: `kafka1.lon: {kubernetes: kafka/kafka-0}`. Chaos Mesh works there, not the bridge.

mod read;

use core::net::IpAddr;
use std::collections::BTreeMap;

use faultline_scenario::ScenarioError;
use faultline_types::id::Port;

use crate::pods::Pods;

/// Default JMX port of a broker.
pub const JMX_PORT: Port = Port(9999);

/// The real hosts of a scenario. Only these are ever reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inventory {
    /// In the order of the file.
    pub hosts: Vec<RealHost>,
    /// Those in Kubernetes, by the names that the scenario gives them. An inventory has either these or others.
    pub pods: BTreeMap<String, Pods>,
}

/// A real host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RealHost {
    /// What the scenario calls it.
    pub name: String,
    /// How to get there.
    pub way: Way,
    /// Where the other hosts reach it.
    pub addresses: Vec<IpAddr>,
    /// The interface that has them.
    pub interface: String,
    /// A directory on the disk that disk faults hit.
    pub disk: Option<String>,
    /// Where its servers listen, if not on the ports that scenarios name.
    pub ports: Vec<(Port, u16)>,
    /// What runs there, by the names that the scenario gives them: `broker1`, `zk3`.
    pub processes: Vec<(String, Service)>,
    /// The command that starts an observer there, which is the scenario's clients of this host.
    pub observer: Option<String>,
}

/// The way to a host: a machine, and what on it is the host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Way {
    /// What follows `ssh`; `None` is this machine.
    pub ssh: Option<String>,
    /// What on that machine is the host.
    pub inside: Inside,
}

/// What on a machine is a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inside {
    /// All of it.
    Machine,
    /// A network namespace, as `ip netns` names it.
    Netns(String),
    /// A container.
    Container(Engine, String),
}

/// What runs containers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    /// Docker.
    Docker,
    /// Podman.
    Podman,
}

impl Engine {
    /// Its command.
    pub fn command(self) -> &'static str {
        match self {
            Self::Docker => "docker",
            Self::Podman => "podman",
        }
    }
}

/// How a process is found, and started again after it was ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Service {
    /// A unit of systemd.
    Systemd(String),
    /// The first process of the container.
    Container,
    /// Any process.
    Process {
        /// How it is found.
        find: Find,
        /// The shell command that starts it in the background; without one nobody starts it again.
        start: Option<String>,
    },
}

/// How a process is found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Find {
    /// Its id stands in this file.
    PidFile(String),
    /// Its command line holds this text, and that of no other process on the host does.
    CommandLine(String),
}

impl Inventory {
    /// Reads an inventory. `file_name` is for messages only.
    ///
    /// # Errors
    /// Everything that is wrong with it, in the order of the lines.
    pub fn parse(file_name: &str, text: &str) -> Result<Self, Vec<ScenarioError>> {
        read::parse(file_name, text)
    }

    /// The host of that name.
    pub fn host(&self, name: &str) -> Option<&RealHost> {
        self.hosts.iter().find(|host| host.name == name)
    }
}

impl RealHost {
    /// Where a server listens that the scenario has on `port`.
    pub fn port(&self, port: Port) -> u16 {
        self.ports.iter().find(|(known, _)| *known == port).map_or(port.0, |(_, real)| *real)
    }

    /// How a process is found and started.
    pub fn service(&self, process: &str) -> Option<&Service> {
        self.processes.iter().find(|(name, _)| name == process).map(|(_, service)| service)
    }
}
