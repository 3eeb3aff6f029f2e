//! The messages between the bridge and the built-in observer (`sim bridge observe`).
//!
//! A [`Setup`] contains secrets. It travels only over the observer's standard input, and its `Debug` output omits them.

use std::collections::BTreeMap;
use std::fmt;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::operation::Operation;
use faultline_types::id::{ClusterId, HostId};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT};
use serde::{Deserialize, Serialize};

use crate::inventory::Inventory;

/// The value of `observer` in an inventory that selects the built-in observer.
pub const BUILT_IN: &str = "built-in";

/// A password or a private key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Secret<T>(pub T);

impl<T> fmt::Debug for Secret<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[hidden]")
    }
}

/// The settings of a `client.properties` file, with the content of its key stores.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Security {
    /// `bootstrap.servers`; empty if the file has none.
    pub bootstrap: Vec<String>,
    /// TLS, if the listener uses it.
    pub tls: Option<Tls>,
    /// SASL, if the listener uses it.
    pub sasl: Option<Sasl>,
}

/// TLS settings. Certificates and keys are in DER.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tls {
    /// The trusted certificates; empty means those of the operating system.
    pub roots: Vec<Vec<u8>>,
    /// The client's certificate chain, for mutual TLS.
    pub chain: Vec<Vec<u8>>,
    /// The private key of that chain.
    pub key: Option<Secret<Vec<u8>>>,
    /// Whether a certificate must name its host (`ssl.endpoint.identification.algorithm`).
    pub verifies_host: bool,
}

/// SASL settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sasl {
    /// `PLAIN`, `SCRAM-SHA-256` or `SCRAM-SHA-512`.
    pub mechanism: String,
    /// The user.
    pub username: String,
    /// The user's password.
    pub password: Secret<String>,
}

/// The credentials for one cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    /// For the brokers' listener.
    pub brokers: Security,
    /// For the KRaft controllers' listener.
    pub controllers: Security,
}

/// Everything that one observer needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The text of the scenario, with the faults and steps that will run.
    pub scenario: String,
    /// The seed of the schedule.
    pub seed: u64,
    /// The observer's host.
    pub host: HostId,
    /// The prefix of this run's topics and groups.
    pub prefix: String,
    /// The listener of each server as `HOST:PORT`, by process name.
    pub endpoints: BTreeMap<String, String>,
    /// The credentials of each cluster, in the scenario's order.
    pub access: Vec<Access>,
}

/// The result of an observer's first look at its servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Survey {
    /// The committed end of each metadata log whose leader this observer reached.
    pub logs: BTreeMap<ClusterId, LogPosition>,
    /// The reason why a controller cannot be read.
    pub hidden_controller: Option<String>,
    /// The reason why a ZooKeeper server cannot be read.
    pub hidden_zookeeper: Option<String>,
}

/// A position in a metadata log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogPosition {
    /// The next offset.
    pub offset: u64,
    /// The epoch of the record before it.
    pub epoch: i32,
}

impl Survey {
    /// Adds another observer's survey.
    pub fn merge(&mut self, other: Self) {
        self.logs.extend(other.logs);
        self.hidden_controller = self.hidden_controller.take().or(other.hidden_controller);
        self.hidden_zookeeper = self.hidden_zookeeper.take().or(other.hidden_zookeeper);
    }

    /// Returns whether the metadata log of every cluster can be read.
    pub fn reads_metadata_logs(&self, scenario: &Scenario) -> bool {
        self.hidden_controller.is_none() && scenario.cluster_ids().all(|cluster| self.logs.contains_key(&cluster))
    }
}

/// Returns whether the inventory selects the built-in observer.
pub fn is_built_in(inventory: &Inventory) -> bool {
    inventory.hosts.iter().any(|host| host.observer.as_deref() == Some(BUILT_IN))
}

/// Returns the listener of each server that is in the inventory, by process name.
pub fn endpoints(scenario: &Scenario, deployment: &Deployment, inventory: &Inventory) -> BTreeMap<String, String> {
    let endpoint = |process: &faultline_scenario::deployment::Process| {
        let port = match process.kind {
            ProcessKind::Broker { .. } => KAFKA_PORT,
            ProcessKind::Controller { .. } => CONTROLLER_PORT,
            ProcessKind::ZooKeeper { .. } => ZK_CLIENT_PORT,
            _ => return None,
        };
        let host = inventory.host(scenario.topology.host_name(process.host))?;
        let address = std::net::SocketAddr::new(*host.addresses.first()?, host.port(port));
        Some((process.name.clone(), address.to_string()))
    };
    deployment.processes.iter().filter_map(endpoint).collect()
}

/// Lists the parts of a scenario that the built-in observer does not support, with alternatives.
pub fn unsupported(scenario: &Scenario) -> Vec<String> {
    let mut found = Vec::new();
    for cluster in scenario.cluster_ids().map(|id| scenario.seen_from(id)) {
        let workload = &cluster.workload;
        let shares_names = |it: &faultline_scenario::mirror::Mirror| it.to == cluster.cluster_id && it.keeps_names();
        let problems = [
            (!cluster.cluster.has_kafka(), "needs Kafka brokers"),
            (
                workload.producers.iter().any(|entry| entry.config.record_keys.is_some()),
                "gives each record its own key; remove `record.keys`",
            ),
            (workload.has_transactions(), "does not use transactions; remove `transactions` and `transform`"),
            (!workload.sessions.is_empty(), "is no ZooKeeper client; remove `sessions`"),
            (workload.stands_by, "does not fail applications over; remove the clients with `begins`"),
            (
                scenario.mirrors.iter().any(shares_names),
                "needs remote topics with their source's name as a prefix; use DefaultReplicationPolicy",
            ),
            (scenario.mirrors.iter().any(|it| it.stands_by), "does not start mirrors; remove the mirror with `begins`"),
        ];
        found.extend(problems.into_iter().filter(|(applies, _)| *applies).map(|(_, it)| format!("the observer {it}")));
    }
    found.sort();
    found.dedup();
    found
}

/// The part of a real cluster that an operator's step changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// At most the run's own topics, which are deleted afterwards.
    OwnTopics,
    /// Dynamic properties of brokers, which are restored afterwards.
    Cluster,
}

impl Reach {
    /// Returns the reach of a step, or `None` if the bridge cannot run it.
    pub fn of(step: &Operation) -> Option<Self> {
        match step {
            Operation::SetConfig { resource: Resource::Cluster | Resource::Broker(_), .. }
            | Operation::Reassign { throttle: Some(_), .. }
            | Operation::ExecutePlan { throttle: Some(_), .. } => Some(Self::Cluster),
            Operation::SetConfig { .. }
            | Operation::ElectLeaders { .. }
            | Operation::Reassign { .. }
            | Operation::ExecutePlan { .. }
            | Operation::CancelReassignment { .. }
            | Operation::VerifyReassignment { .. }
            | Operation::Wait { .. } => Some(Self::OwnTopics),
            _ => None,
        }
    }
}

#[test]
fn debug_output_has_no_secret() {
    let password = Secret("hunter2".to_owned());
    let sasl = Some(Sasl { mechanism: "PLAIN".to_owned(), username: "alice".to_owned(), password });
    let tls = Some(Tls { key: Some(Secret(vec![201, 202])), ..Tls::default() });
    let text = format!("{:?}", Security { bootstrap: Vec::new(), tls, sasl });
    assert!(text.contains("alice") && !text.contains("hunter2") && !text.contains("201"), "{text}");
}
