//! Connects the hosted parts of a scenario to Kafka's code, which `faultline-hosted` supplies.

use std::sync::OnceLock;

use faultline_cluster::hosted::{HostedController, HostedReplicas};
use faultline_cluster::kafka::broker::host_replicas;
use faultline_cluster::kafka::kraft::server;
use faultline_cluster::node::Node;
use faultline_scenario::Scenario;
use faultline_scenario::extras::kafka_code;
use faultline_types::id::BrokerId;

/// Creates hosted parts that have never run.
pub trait Launcher: Send + Sync {
    /// Creates the controller `id`.
    fn controller(&self, id: BrokerId) -> Box<dyn HostedController>;

    /// Creates the replicas of a broker.
    fn replicas(&self) -> Box<dyn HostedReplicas>;
}

/// Scenarios come from files, which hold no code.
static INSTALLED: OnceLock<Box<dyn Launcher>> = OnceLock::new();

/// Sets the launcher of this process. Returns false if there already is one.
#[must_use]
pub fn install(launcher: Box<dyn Launcher>) -> bool {
    INSTALLED.set(launcher).is_ok()
}

/// Returns whether this process can run Kafka's code.
pub fn is_installed() -> bool {
    INSTALLED.get().is_some()
}

/// Replaces those models of a server that the scenario wants hosted.
///
/// # Panics
/// If it wants any, and no launcher is installed. A model must never answer in place of Kafka.
pub(crate) fn host(mut node: Node, scenario: &Scenario) -> Node {
    let Some(code) = kafka_code(&scenario.cluster.kafka).filter(|code| code.whole.is_none()) else { return node };
    let launcher = INSTALLED.get().expect("this scenario runs Kafka's own code, and needs --kafka-jars");
    match &mut node {
        Node::Controller(controller) if code.controllers => {
            let id = server::spec_of(controller).raft.me;
            server::host(controller, launcher.controller(id));
        }
        Node::Broker(broker) if code.replication => host_replicas(broker, launcher.replicas()),
        _ => {}
    }
    node
}
