//! Reads and edits the environment of the containers in Compose files and manifests.

use faultline_scenario::Scenario;
use faultline_scenario::cluster::Broker;
use faultline_scenario::yaml::node::Node;

use super::draft::{Draft, variable};
use super::properties::Roles;
use super::yaml::find;

/// A service of a Compose file, or a container of one pod.
pub(super) struct Container {
    /// The name of the service or the pod.
    pub(super) name: String,
    pub(super) image: String,
    /// Whether it is a service of a Compose file.
    pub(super) is_service: bool,
    variables: Vec<Variable>,
}

pub(super) struct Variable {
    pub(super) name: String,
    pub(super) value: String,
    /// The line of the value.
    line: usize,
}

impl Container {
    pub(super) fn variable(&self, name: &str) -> Option<&Variable> {
        self.variables.iter().rfind(|variable| variable.name == name)
    }

    /// Returns the variable that sets a property of Kafka.
    pub(super) fn setter(&self, key: &str) -> Option<&Variable> {
        ["KAFKA_CFG_", "KAFKA_"].into_iter().find_map(|prefix| self.variable(&variable(prefix, key)))
    }

    pub(super) fn property(&self, key: &str) -> Option<String> {
        self.setter(key).map(|variable| variable.value.trim().to_owned())
    }

    /// Returns the broker that it runs.
    pub(super) fn broker<'a>(&self, cluster: &'a Scenario) -> Option<&'a Broker> {
        let is_node = ["process.roles", "zookeeper.connect"].iter().any(|key| self.setter(key).is_some());
        if !is_node || !Roles::parse(self.property("process.roles").as_deref()).broker {
            return None;
        }

        let brokers = &cluster.cluster.kafka.brokers;
        let id = self.property("node.id").or_else(|| self.property("broker.id")).and_then(|id| id.parse().ok());
        let by_host = brokers.iter().find(|broker| cluster.topology.host_name(broker.host) == self.name);
        by_host.or_else(|| brokers.iter().find(|broker| Some(broker.id.0) == id))
    }
}

impl Draft<'_> {
    /// Returns its containers. Those of a StatefulSet come once for each pod.
    pub(super) fn containers(&self) -> Vec<Container> {
        let mut containers = Vec::new();
        for object in self.objects() {
            let services = object.get("services").map(Node::entries).unwrap_or_default();
            containers.extend(services.iter().map(|(key, service)| of_service(&key.name, service)));

            let pod = find(&object, &["spec", "template", "spec"]).or_else(|| object.get("spec"));
            let specs = pod.and_then(|pod| pod.get("containers")).map(Node::items).unwrap_or_default();
            for name in pod_names(&object) {
                containers.extend(specs.iter().map(|spec| of_pod(&name, &object, spec)));
            }
        }
        containers
    }

    /// Gives a variable a new value that may have commas. Returns `None` if the layout does not allow it.
    pub(super) fn set_variable(&mut self, variable: &Variable, value: &str) -> Option<()> {
        let (before, after) = self.line(variable.line).rsplit_once(&variable.value)?;
        let is_quoted = after.starts_with(['"', '\'']);
        if variable.value.is_empty() || before.contains(['{', '[']) && !is_quoted {
            return None;
        }
        self.replace(variable.line, &format!("{before}{value}{after}"))
    }
}

fn of_service(name: &str, service: &Node) -> Container {
    let mut variables = Vec::new();
    if let Some(environment) = service.get("environment") {
        let entries = environment.entries().iter().filter_map(|(key, node)| Some((&*key.name, node.scalar()?, node)));
        let items = environment.items().iter().filter_map(|node| {
            let (name, value) = node.scalar()?.split_once('=')?;
            Some((name, value, node))
        });
        for (name, value, node) in entries.chain(items) {
            variables.push(Variable { name: name.to_owned(), value: value.to_owned(), line: node.at.line });
        }
    }
    let image = service.text("image").unwrap_or_default().to_owned();
    Container { name: name.to_owned(), image, is_service: true, variables }
}

/// Returns the names of a workload's pods. Only a StatefulSet numbers them.
fn pod_names(object: &Node) -> Vec<String> {
    let Some(name) = find(object, &["metadata", "name"]).and_then(Node::scalar) else { return Vec::new() };
    if object.text("kind") != Some("StatefulSet") {
        return vec![name.to_owned()];
    }
    let number = |path: &[&str]| find(object, path)?.scalar()?.parse::<u16>().ok();
    let first = number(&["spec", "ordinals", "start"]).unwrap_or(0);
    let count = number(&["spec", "replicas"]).unwrap_or(1);
    (first..first.saturating_add(count)).map(|ordinal| format!("{name}-{ordinal}")).collect()
}

/// Reads a container, and expands each `$(NAME)` of an earlier variable as the kubelet does.
fn of_pod(pod: &str, object: &Node, spec: &Node) -> Container {
    let mut variables: Vec<Variable> = Vec::new();
    for entry in spec.get("env").map(Node::items).unwrap_or_default() {
        let known = match find(entry, &["valueFrom", "fieldRef", "fieldPath"]).and_then(Node::scalar) {
            Some("metadata.name") if object.text("kind") != Some("Deployment") => Some(pod),
            Some("metadata.namespace") => find(object, &["metadata", "namespace"]).and_then(Node::scalar),
            _ => entry.text("value"),
        };
        let Some((name, value)) = entry.text("name").zip(known) else { continue };

        let mut value = value.to_owned();
        for earlier in &variables {
            value = value.replace(&format!("$({})", earlier.name), &earlier.value);
        }
        variables.push(Variable { name: name.to_owned(), value, line: entry.get("value").unwrap_or(entry).at.line });
    }
    let image = spec.text("image").unwrap_or_default().to_owned();
    Container { name: pod.to_owned(), image, is_service: false, variables }
}
