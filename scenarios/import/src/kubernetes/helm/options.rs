//! The broker properties that a chart's values give, in the order of precedence of the chart's templates.

use faultline_scenario::yaml::node::Node;

use super::chart::{Versions, is_filled};
use super::{Chart, Pods, Reader, image, root_key, values};
use crate::census::statements::Setting;
use crate::kubernetes::fields::{Fields, broker_options, embedded};
use crate::kubernetes::releases::table::{KRAFT_ONLY, SECTIONS};
use crate::properties::Property;
use crate::properties::source::has_placeholder;
use crate::remarks::findings::Hidden;
use crate::{Beside, Findings, Place};

/// Values of Bitnami's chart before it has sections, each with the broker property that it sets.
pub(super) const NAMED: &[(&str, &str)] = &[
    ("defaultReplicationFactor", "default.replication.factor"),
    ("offsetsTopicReplicationFactor", "offsets.topic.replication.factor"),
    ("transactionStateLogReplicationFactor", "transaction.state.log.replication.factor"),
    ("transactionStateLogMinIsr", "transaction.state.log.min.isr"),
    ("numPartitions", "num.partitions"),
    ("autoCreateTopicsEnable", "auto.create.topics.enable"),
    ("deleteTopicEnable", "delete.topic.enable"),
    ("maxMessageBytes", "message.max.bytes"),
    ("logRetentionHours", "log.retention.hours"),
    ("logFlushIntervalMessages", "log.flush.interval.messages"),
    ("logFlushIntervalMs", "log.flush.interval.ms"),
    ("logRetentionBytes", "log.retention.bytes"),
    ("logRetentionCheckIntervalMs", "log.retention.check.interval.ms"),
    ("logSegmentBytes", "log.segment.bytes"),
    ("logsDirs", "log.dirs"),
    ("numIoThreads", "num.io.threads"),
    ("numNetworkThreads", "num.network.threads"),
    ("numRecoveryThreadsPerDataDir", "num.recovery.threads.per.data.dir"),
    ("socketReceiveBufferBytes", "socket.receive.buffer.bytes"),
    ("socketRequestMaxBytes", "socket.request.max.bytes"),
    ("socketSendBufferBytes", "socket.send.buffer.bytes"),
    ("zookeeperConnectionTimeoutMs", "zookeeper.connection.timeout.ms"),
];
/// The properties that Bitnami's chart sets to 1 before it has sections. Kafka's own defaults are higher.
const SET_TO_ONE: [&str; 3] =
    [OFFSETS_FACTOR, "transaction.state.log.replication.factor", "transaction.state.log.min.isr"];
const OFFSETS_FACTOR: &str = Setting::OffsetsFactor.property();
/// The values that add properties to those that Bitnami's chart generates, in ascending precedence.
const ADDITIONS: [&str; 3] = ["extraConfig", "extraConfigYaml", "overrideConfiguration"];

impl Reader<'_> {
    /// Returns the properties of a StatefulSet's nodes. Later entries override earlier ones.
    pub(super) fn options(&self, pods: &Pods<'_>, findings: &mut Findings) -> Vec<Property> {
        // Both other charts turn each override into a variable, and then add the user's variables.
        let (factor, variables) = match self.chart {
            Chart::Bitnami => return self.bitnami_options(pods, findings),
            Chart::Confluent => (3, "customEnv"),
            // `kafka.replication.factor` in `_helpers.tpl`
            Chart::Incubator => (pods.count, "envOverrides"),
        };
        let mut all = vec![self.default(OFFSETS_FACTOR, factor)];
        all.extend(self.fields.options(self.values, &["configurationOverrides"]));
        for (name, node) in self.fields.enter(self.values, &[variables]).map_or(&[][..], Node::entries) {
            let key = name.name.to_lowercase().replace('_', ".");
            if let Some(key) = key.strip_prefix("kafka.")
                && let Some(value) = self.fields.text(node, &[])
            {
                all.push(Property { line: name.at.line, key: key.to_owned(), value: value.to_owned() });
            }
        }
        all
    }

    fn default(&self, key: &str, value: usize) -> Property {
        Property { line: self.place.line, key: key.to_owned(), value: value.to_string() }
    }

    fn bitnami_options(&self, pods: &Pods<'_>, findings: &mut Findings) -> Vec<Property> {
        let has_sections = self.has_sections();
        let levels = Vec::from_iter([self.values].into_iter().chain(pods.section.filter(|_| has_sections)));
        let given = |name: &'static str| levels.iter().filter_map(move |level| self.filled(level, name));

        // `config` replaces the generated file, and that of a section replaces the common one.
        let whole = given("config").next_back();
        let mut all = whole.map(|config| self.properties(config)).unwrap_or_default();
        let mut doubtful = Vec::new();
        for name in ADDITIONS.into_iter().chain(["secretConfig"]) {
            let is_replaced = whole.is_some() && name.starts_with("extra");
            for node in given(name) {
                if !self.versions.reads(name) {
                    doubtful.extend(self.ignore(name, node, findings));
                } else if is_replaced {
                    self.report_replaced(name, node, findings);
                } else {
                    all.extend(self.properties(node));
                }
            }
        }

        // The container lists the common variables last, so they win.
        let variables = levels.iter().rev().flat_map(|level| self.variables(level));
        let named = self.named(findings);
        if has_sections {
            // The chart mounts a complete file. Whether the image applies variables to it depends on the image's build
            // (bitnami/charts#18374, bitnami/containers#65494).
            for (node, property) in variables {
                if let Some(setting) = deciding(&property.key) {
                    self.fields.skip(node, "only some images apply it with this version of the chart");
                    // The census finds a variable's value only after its name.
                    if node.entries().first().is_some_and(|(key, _)| key.name != "name") {
                        let problem = format!("only some images apply the variable for `{}`", property.key);
                        findings.unread(Place { line: property.line, ..self.place }, Hidden::One(setting), problem);
                        continue;
                    }
                    doubtful.push(property);
                } else {
                    self.fields.take(node, &[]);
                    all.push(property);
                }
            }
            doubtful.extend(named);
        } else if whole.is_some() {
            for (node, Property { line, key, .. }) in variables {
                self.fields.take(node, &[]);
                self.warn_once(line, format!("`{key}` has no effect: `config` replaces the variables"), findings);
            }
            for Property { line, key, .. } in named {
                self.warn_once(line, format!("`{key}` has no effect: `config` replaces this value"), findings);
            }
        } else {
            all.extend(SET_TO_ONE.map(|key| self.default(key, 1)));
            all.extend(named);
            for (node, property) in variables {
                self.fields.take(node, &[]);
                all.push(property);
            }
        }

        self.report_conflicts(&all, &doubtful, findings);
        all
    }

    /// Returns a value, unless the chart's templates take it for unset.
    fn filled<'n>(&self, level: &'n Node, name: &str) -> Option<&'n Node> {
        self.fields.enter(level, &[name]).filter(|node| is_filled(node))
    }

    /// Reads a map of properties, or the text of a property file.
    fn properties(&self, node: &Node) -> Vec<Property> {
        if self.fields.text(node, &[]).is_some() { embedded(node) } else { self.fields.options(node, &[]) }
    }

    /// Returns the `KAFKA_CFG_` variables in `extraEnvVars`, each with its entry.
    fn variables<'n>(&self, level: &'n Node) -> Vec<(&'n Node, Property)> {
        let variable = |node: &'n Node| {
            let name = node.text("name")?;
            let key = name.strip_prefix("KAFKA_CFG_")?.to_lowercase().replace('_', ".");
            // Kubernetes supplies a value from `valueFrom`.
            let supplied = || node.get("valueFrom").map(|_| format!("${{{name}}}"));
            let value = node.text("value").map(str::to_owned).or_else(supplied)?;
            Some((node, Property { line: node.at.line, key, value }))
        };
        self.fields.items(level, &["extraEnvVars"]).iter().filter_map(variable).collect()
    }

    /// Returns the properties that have values of their own, except for those that the chart is known to ignore.
    fn named(&self, findings: &mut Findings) -> Vec<Property> {
        let mut all = Vec::new();
        for (name, key) in NAMED {
            let Some((value, node)) = self.fields.text(self.values, &[name]).zip(self.values.get(name)) else {
                continue;
            };
            let line = node.at.line;
            if self.has_sections() {
                self.fields.skip(node, self.ignored());
                if self.versions.stated.is_some() {
                    if deciding(key).is_some() {
                        self.warn_once(line, format!("`{name}` has no effect: {}", self.ignored()), findings);
                    }
                    continue;
                }
            }
            // Large numbers begin with `_`, so that Helm does not round them.
            all.push(Property { line, key: (*key).to_owned(), value: value.trim_start_matches('_').to_owned() });
        }
        all
    }

    /// Reports a value that this version does not read. Returns its properties if the version is only inferred.
    fn ignore(&self, name: &str, node: &Node, findings: &mut Findings) -> Vec<Property> {
        let properties = self.properties(node);
        self.fields.skip(node, self.ignored());
        if self.versions.stated.is_none() {
            return properties;
        }
        for (line, key) in broker_options(node) {
            self.warn_once(line, format!("`{key}` in `{name}` has no effect: {}", self.ignored()), findings);
        }
        Vec::new()
    }

    fn report_replaced(&self, name: &str, node: &Node, findings: &mut Findings) {
        self.fields.skip(node, "`config` replaces it");
        for (line, key) in broker_options(node) {
            self.warn_once(line, format!("`{key}` has no effect: `config` replaces `{name}`"), findings);
        }
    }

    /// Adds a warning, unless the values of another StatefulSet have led to it.
    fn warn_once(&self, line: usize, text: String, findings: &mut Findings) {
        if !findings.assumptions.iter().any(|note| note.line == line && note.text == text) {
            findings.warn(Place { line, ..self.place }, text);
        }
    }

    /// Reports the lines that may give a deciding setting a placeholder, or another value than a second line does. The
    /// census finds the other doubtful lines itself, but takes these for applied or overridden.
    fn report_conflicts(&self, applied: &[Property], doubtful: &[Property], findings: &mut Findings) {
        for Property { line, key, value } in doubtful {
            let Some(setting) = deciding(key) else { continue };
            let mut others = applied.iter().rfind(|other| other.key == *key).into_iter().chain(doubtful);
            let problem = if has_placeholder(value) {
                format!("`{key}` is a placeholder")
            } else if others.any(|other| other.key == *key && other.value.trim() != value.trim()) {
                format!("`{key}` has two values, and the chart's version or its image decides which applies")
            } else {
                continue;
            };
            findings.unread(Place { line: *line, ..self.place }, Hidden::One(setting), problem);
        }
    }
}

fn deciding(key: &str) -> Option<Setting> {
    Setting::OF_BROKERS.into_iter().find(|setting| setting.property() == key)
}

/// The values with which a chart sets a broker property.
#[derive(Clone, Copy, Debug)]
pub struct ChartKeys {
    /// The key of the chart's values within those of a parent chart.
    pub root: Option<&'static str>,
    /// The property's own value, if this version of the chart has one.
    pub named: Option<&'static str>,
    /// The value that takes any property.
    pub extra: &'static str,
}

/// Returns the values that set `property`, or `None` if the document is not for a Kafka chart.
pub fn chart_keys(file: &str, document: &Node, property: &str, read_file: Beside<'_>) -> Option<ChartKeys> {
    let (chart, values) = values(document)?;
    let root = root_key(document, values);
    if chart != Chart::Bitnami {
        return Some(ChartKeys { root, named: None, extra: "configurationOverrides" });
    }

    let kafka = image(values, &Fields::of_values()).kafka();
    let place = Place { file, line: 1 };
    let versions = Versions::find(place, values, None, kafka.as_ref(), read_file, &mut Findings::default());
    let has = |change| versions.releases.has(change);
    let extra = if has(KRAFT_ONLY) {
        "overrideConfiguration"
    } else if has(SECTIONS) {
        "extraConfig"
    } else {
        "extraEnvVars"
    };
    // `config` replaces all of these but `overrideConfiguration`.
    if !has(KRAFT_ONLY) && values.get("config").is_some_and(is_filled) {
        return Some(ChartKeys { root, named: None, extra: "config" });
    }
    let named = NAMED.iter().find(|(_, option)| *option == property && !has(SECTIONS));
    Some(ChartKeys { root, named: named.map(|(name, _)| *name), extra })
}
