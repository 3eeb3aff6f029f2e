//! Tracks which fields of a resource an importer has read, so that all others are reported.

use std::cell::RefCell;
use std::collections::BTreeMap;

use faultline_scenario::yaml::node::{Node, Value};

use crate::properties::brokers::is_modelled;
use crate::properties::source::has_placeholder;
use crate::properties::{self, Property, accepted};
use crate::remarks::findings::Hidden;
use crate::{Findings, NotModelled, Place};

/// Replica count to use when it is a placeholder.
const DEFAULT_REPLICAS: usize = 3;

/// Reason for not importing storage that does not outlive its pod.
pub(super) const EPHEMERAL: &str = "a replaced pod loses its data, whereas simulated disks survive restarts";

/// Fields that cannot change a run: sizing, security, monitoring, client access and add-ons. They are listed with the
/// ignored properties. Any other unread field is reported prominently, so an omission here is harmless.
const HARMLESS: &str = "\
    metadata labels annotations podLabels podAnnotations commonLabels commonAnnotations tags description nameOverride \
    resources resourcesPreset jvmOptions jvm heapOpts heapOptions heapSize tolerations priorityClassName \
    size sizeLimit class deleteClaim storageClass dataVolumeCapacity logVolumeCapacity accessModes ebs_storage_info \
    imagePullSecrets imagePullPolicy pullPolicy pullSecrets pullSecretRef registry init volumePermissions \
    securityContext podSecurityContext containerSecurityContext serviceAccount serviceAccountName rbac security_groups \
    tls auth sasl authentication authorization clusterCa clientsCa license clusterId clusterID encryption_info \
    client_authentication allowPlaintextListener logging log4j logging_info metrics metricsConfig metricReporter jmx \
    jmxOptions prometheus telemetry kafkaExporter open_monitoring enhanced_monitoring listeners service services \
    ingress externalAccess connectivity_info bootstrapService brokersService perPodService \
    entityOperator adminApi adminUI apicurioRegistry collector restProducer requestIbmServices \
    readinessProbe depends_on lifecycle timeouts provider";

/// Helm values that take the brokers' properties from a ConfigMap or a Secret.
const EXTERNAL_SETTINGS: [&str; 3] = ["existingConfigmap", "existingSecretConfig", "extraEnvVarsCM"];

/// Parses a boolean of YAML 1.1, which Helm and Kubernetes use.
pub(super) fn boolean(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Some(true),
        "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

/// Returns a section's `enabled`.
pub(crate) fn is_enabled(section: &Node) -> Option<bool> {
    boolean(section.text("enabled")?)
}

/// Returns line and name of each simulated broker property in `node`, whether it is a key or a line of a text.
pub(super) fn broker_options(node: &Node) -> Vec<(usize, String)> {
    let is_option = |name: &str| name.contains('.') && is_modelled(name);
    let mut all = Vec::new();
    for (key, child) in node.entries() {
        if is_option(&key.name) {
            all.push((key.at.line, key.name.clone()));
        }
        all.extend(broker_options(child));
    }

    all.extend(node.items().iter().flat_map(broker_options));
    for property in embedded(node) {
        if is_option(&property.key) {
            all.push((property.line, property.key));
        }
    }
    all
}

/// Parses a scalar as a property file, with the line numbers of the YAML file.
pub(super) fn embedded(node: &Node) -> Vec<Property> {
    let (properties, _) = properties::read("", node.scalar().unwrap_or_default());
    // The position of a block scalar is that of its first line of text.
    properties.into_iter().map(|property| Property { line: node.at.line + property.line - 1, ..property }).collect()
}

/// Record of the visited nodes. Nodes are identified by address, so their documents must not move while it is in use.
#[derive(Default)]
pub(crate) struct Fields {
    marks: RefCell<BTreeMap<*const Node, Mark>>,
    /// Whether empty maps and sections with `enabled: false` are inert, as in Helm values. In a custom resource an
    /// empty map such as `cruiseControl: {}` switches a feature on.
    has_inert_sections: bool,
}

#[derive(Clone)]
enum Mark {
    /// The importer looked inside; each child has its own mark.
    Entered,
    /// Understood, with all children.
    Read,
    /// Recognised but not imported, for this reason.
    Skipped(String),
}

impl Fields {
    /// Creates a record for Helm values or a pod, in which empty and disabled sections have no effect.
    pub(crate) fn of_values() -> Self {
        Self { has_inert_sections: true, ..Self::default() }
    }

    /// Returns the node at `path` without marking its children as understood.
    pub(crate) fn enter<'n>(&self, node: &'n Node, path: &[&str]) -> Option<&'n Node> {
        self.marks.borrow_mut().entry(node).or_insert(Mark::Entered);
        match path.split_first() {
            Some((key, rest)) => self.enter(node.get(key)?, rest),
            None => Some(node),
        }
    }

    /// Returns the node at `path` and marks it as understood, with all that it contains.
    pub(crate) fn take<'n>(&self, node: &'n Node, path: &[&str]) -> Option<&'n Node> {
        self.enter(node, path).inspect(|node| self.mark(node, Mark::Read))
    }

    /// Parses the scalar at `path`, and marks it as understood if `parse` accepts it.
    pub(crate) fn parsed<'n, T>(
        &self,
        node: &'n Node,
        path: &[&str],
        parse: impl FnOnce(&'n str) -> Option<T>,
    ) -> Option<T> {
        let node = self.enter(node, path)?;
        parse(node.scalar()?).inspect(|_| self.mark(node, Mark::Read))
    }

    /// Returns the non-empty scalar at `path`.
    pub(crate) fn text<'n>(&self, node: &'n Node, path: &[&str]) -> Option<&'n str> {
        self.parsed(node, path, |text| (!text.is_empty()).then_some(text))
    }

    /// Returns the boolean at `path`.
    pub(crate) fn flag(&self, node: &Node, path: &[&str]) -> Option<bool> {
        self.parsed(node, path, boolean)
    }

    /// Returns the id or small count at `path`.
    pub(crate) fn number(&self, node: &Node, path: &[&str]) -> Option<usize> {
        self.parsed(node, path, |text| text.trim().parse::<u32>().ok()).map(|number| number as usize)
    }

    /// Returns the items of the list at `path` without marking them as understood.
    pub(crate) fn items<'n>(&self, node: &'n Node, path: &[&str]) -> &'n [Node] {
        self.enter(node, path).map_or(&[], Node::items)
    }

    /// Returns the scalar entries of the map at `path` as properties.
    pub(crate) fn options(&self, node: &Node, path: &[&str]) -> Vec<Property> {
        let entries = self.enter(node, path).map_or(&[][..], Node::entries).iter();
        let options = entries.filter_map(|(key, node)| {
            let value = accepted::whole_number(self.parsed(node, &[], Some)?);
            Some(Property { line: key.at.line, key: key.name.clone(), value })
        });
        options.collect()
    }

    /// Returns the number of pods in the field `key`, and reports a placeholder or a number above the limit.
    pub(crate) fn replicas(&self, file: &str, node: &Node, key: &str, findings: &mut Findings) -> Option<usize> {
        let place = Place { file, line: self.enter(node, &[key])?.at.line };
        if self.parsed(node, &[key], |text| has_placeholder(text).then_some(())).is_some() {
            findings.unread(place, Hidden::SERVERS, format!("`{key}` is a placeholder; runs use {DEFAULT_REPLICAS}"));
            return Some(DEFAULT_REPLICAS);
        }
        // Helm and Kubernetes read `5.0` as 5.
        let whole = |text: &str| text.trim().trim_end_matches(".0").parse().ok();
        self.parsed(node, &[key], whole).map(|count| findings.replicas(place, count))
    }

    /// Marks `node` as not imported, with the reason to report.
    pub(crate) fn skip(&self, node: &Node, why: impl Into<String>) {
        self.mark(node, Mark::Skipped(why.into()));
    }

    /// Whether an importer has looked at `node`.
    pub(super) fn is_visited(&self, node: &Node) -> bool {
        self.marks.borrow().contains_key(&std::ptr::from_ref(node))
    }

    fn mark(&self, node: &Node, mark: Mark) {
        self.marks.borrow_mut().insert(node, mark);
    }

    /// Reports the fields of `node` that were not understood. `path` is the name of `node` in the report.
    pub(crate) fn report(&self, file: &str, node: &Node, path: &str, findings: &mut Findings) {
        let dot = if path.is_empty() { "" } else { "." };
        for (key, child) in node.entries() {
            let place = Place { file, line: key.at.line };
            self.report_field(place, &key.name, child, &format!("{path}{dot}{}", key.name), findings);
        }
        for (index, item) in node.items().iter().enumerate() {
            self.report_field(Place { file, line: item.at.line }, "", item, &format!("{path}[{index}]"), findings);
        }
    }

    /// Reports the field `key`, which holds `node`, unless it was understood.
    pub(crate) fn report_field(&self, place: Place<'_>, key: &str, node: &Node, path: &str, findings: &mut Findings) {
        let mark = self.marks.borrow().get(&std::ptr::from_ref(node)).cloned();
        match mark {
            Some(Mark::Read) => {}
            Some(Mark::Skipped(why)) => findings.not_imported(place, format_args!("`{path}`: {why}")),
            Some(Mark::Entered) if node.scalar().is_none() => self.report(place.file, node, path, findings),
            _ if self.is_inert(node) => {}
            _ if HARMLESS.split(' ').any(|harmless| harmless == key) => {
                let file = place.file.to_owned();
                let option = key.to_owned();
                findings.not_modelled.push(NotModelled { file, line: place.line, option, nearest: None });
            }
            _ if EXTERNAL_SETTINGS.contains(&key) => {
                let hidden = if path.contains("zookeeper.") { Hidden::ENSEMBLE } else { Hidden::Settings };
                findings.unread(place, hidden, format!("`{path}` names settings that are not in these files"));
            }
            _ => {
                findings.not_imported(place, format_args!("`{path}`"));
                for (line, option) in broker_options(node) {
                    let text = format!("`{option}` has no effect on the simulation, since `{path}` is not imported");
                    findings.warn(Place { line, ..place }, text);
                }
            }
        }
    }

    fn is_inert(&self, node: &Node) -> bool {
        match &node.value {
            Value::Scalar(text) => text.is_empty(),
            Value::List(items) => items.is_empty(),
            Value::Map(entries) => {
                let is_off = is_enabled(node) == Some(false);
                self.has_inert_sections && (is_off || entries.iter().all(|(_, child)| self.is_inert(child)))
            }
        }
    }
}
