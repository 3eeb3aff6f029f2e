//! Routes the lines of `mm2.properties` to workers, connectors and clients, as `MirrorMakerConfig` does.
//!
//! A line takes effect only if its prefix routes it to the option's [`Reader`]. Real MirrorMaker silently drops other
//! lines, so the importer warns about each one and gives the spelling that works.

use std::collections::BTreeSet;
use std::fmt;

use faultline_scenario::census::Fact;
use faultline_scenario::{NotSimulated, Scenario};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::connect::{
    ConnectConfig, MAX_TASKS, MirrorConfig, Reader, ReplicationPolicy, SourceWorkerConfig, has_source_worker,
};
use faultline_types::options::{OptionError, OptionInfo, OptionValue as _};

use super::values::equivalent;
use crate::Findings;
use crate::properties::source::{Source, has_placeholder};
use crate::remarks::findings::Hidden;

/// Properties that select what is mirrored.
const FILTERS: [&str; 6] =
    ["topics", "groups", "topics.exclude", "groups.exclude", "topics.blacklist", "groups.blacklist"];
const UNKNOWN_SELECTION: Hidden =
    Hidden::Facts(&[Fact::Mirrored], "Pass the file with a list of the mirrored names in its place.");
/// Worker options that also take effect without a prefix, and then take precedence (`MirrorMakerConfig.workerConfig`).
const SHARED_BY_WORKERS: [&str; 5] = ["offset.storage", "config.storage", "status.storage", "task", "worker"];
/// A property that has no effect, because `MirrorConnectorConfig.sourceConsumerConfig` overwrites it.
const AUTO_COMMIT: &str = "consumer.enable.auto.commit";
/// Added in 3.5 (KIP-710).
const INTERNAL_REST: &str = "dedicated.mode.enable.internal.rest";
/// Added in 4.0 (KIP-1089).
const COPY_HEARTBEATS: &str = "heartbeats.replication.enabled";

/// A direction between two cluster aliases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Flow<'a> {
    pub(super) from: &'a str,
    pub(super) to: &'a str,
}

impl fmt::Display for Flow<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}->{}", self.from, self.to)
    }
}

impl Flow<'_> {
    fn opposite(self) -> Self {
        Self { from: self.to, to: self.from }
    }

    /// The keys that set `option` for this flow, in ascending precedence. The last one is the one to recommend.
    fn keys(self, option: &str, reader: Reader) -> Vec<String> {
        let Self { from, to } = self;
        match reader {
            // The process reads it, for all of its flows.
            _ if option == INTERNAL_REST => vec![option.to_owned()],
            Reader::Worker if SHARED_BY_WORKERS.iter().any(|start| option.starts_with(start)) => {
                vec![format!("{to}.{option}"), option.to_owned()]
            }
            Reader::Worker => vec![format!("{to}.{option}")],
            Reader::Connector => vec![option.to_owned(), format!("{self}.{option}")],
            Reader::HeartbeatConnector => vec![option.to_owned(), format!("{}.{option}", self.opposite())],
            Reader::Consumer => {
                vec![format!("{self}.{option}"), format!("{from}.{option}"), format!("{self}.source.{option}")]
            }
            // `Worker.baseProducerConfigs`
            Reader::Producer => {
                vec![format!("{to}.{option}"), format!("{self}.{}", option.replacen('.', ".override.", 1))]
            }
            Reader::Admin => {
                let prefixes = [from, to, &format!("{self}.source"), &format!("{self}.target"), &self.to_string()];
                prefixes.map(|prefix| format!("{prefix}.{option}")).to_vec()
            }
        }
    }
}

/// The clusters of a flow.
pub(super) struct Ends {
    pub(super) source: Scenario,
    pub(super) target: Scenario,
    /// Whether the workers run Kafka 4.0 or later.
    pub(super) is_since_4: bool,
}

/// The first prefix of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope<'a> {
    Top,
    Cluster(&'a str),
    Flow(Flow<'a>),
    /// A prefix `A->B` in which `A` or `B` is not one of the file's clusters.
    UnknownFlow,
}

/// A parsed key.
#[derive(Debug)]
struct Line<'a> {
    key: &'a str,
    value: &'a str,
    scope: Scope<'a>,
    /// The key without its scope.
    rest: &'a str,
    /// The option that the author means, by its name in a scenario.
    option: String,
    reader: Option<Reader>,
}

impl<'a> Line<'a> {
    fn new(key: &'a str, value: &'a str, aliases: &[&'a str], clients: &[(&str, Vec<OptionInfo>)]) -> Self {
        // An alias may contain dots, and begin with another alias.
        let alias = |text: &'a str, end: &str| {
            let split = |alias: &&'a str| Some((*alias, text.strip_prefix(alias)?.strip_prefix(end)?));
            aliases.iter().filter_map(split).max_by_key(|(alias, _)| alias.len())
        };
        let flow =
            alias(key, "->").and_then(|(from, rest)| alias(rest, ".").map(|(to, rest)| (Flow { from, to }, rest)));
        let (scope, rest) = match (flow, alias(key, ".")) {
            (Some((flow, rest)), _) => (Scope::Flow(flow), rest),
            (None, _) if key.contains("->") => (Scope::UnknownFlow, key),
            (None, Some((alias, rest))) => (Scope::Cluster(alias), rest),
            (None, None) => (Scope::Top, key),
        };
        let ends = ["source.cluster.", "target.cluster.", "source.", "target."];
        let mut option =
            ends.iter().find_map(|end| rest.strip_prefix(end)).unwrap_or(rest).replacen(".override.", ".", 1);
        if Reader::of(&option).is_none()
            && let Some((prefix, _)) = clients.iter().find(|(_, table)| table.iter().any(|info| info.name == option))
        {
            option.insert_str(0, prefix);
        }
        Self { key, value: value.trim(), scope, rest, reader: Reader::of(&option), option }
    }

    /// Whether the line configures something other than the flow's own worker, connectors, consumer and producer.
    fn reaches_auxiliary_part(&self) -> bool {
        let is_for_client = matches!(self.reader, Some(Reader::Consumer | Reader::Producer));
        match self.scope {
            _ if self.rest.contains(".override.") => false,
            // The worker of that cluster, and its clients for internal topics.
            Scope::Cluster(_) => {
                (is_for_client || self.reader == Some(Reader::Worker)) && self.option.ends_with(self.rest)
            }
            // The connectors' clients for offset syncs and checkpoints, or the heartbeats written to the target.
            Scope::Flow(_) => {
                let rest = ["source.", "target."].iter().find_map(|end| self.rest.strip_prefix(end));
                is_for_client && rest.unwrap_or(self.rest) == self.option
                    || self.reader == Some(Reader::HeartbeatConnector) && self.rest == self.option
            }
            Scope::Top | Scope::UnknownFlow => false,
        }
    }
}

/// The options of a file, and the flows that have been read from it.
#[derive(Debug)]
pub(super) struct File<'a> {
    source: &'a Source,
    lines: Vec<Line<'a>>,
    flows: Vec<Flow<'a>>,
    /// Keys that some flow has read.
    read: BTreeSet<&'a str>,
    /// Names of the simulated options.
    simulated: Vec<String>,
}

impl<'a> File<'a> {
    pub(super) fn new(source: &'a Source, aliases: &[&'a str]) -> Self {
        let clients = [("producer.", ProducerConfig::table()), ("consumer.", ConsumerConfig::table())];
        let lines = source.options().map(|property| Line::new(&property.key, &property.value, aliases, &clients));
        let simulated = MirrorConfig::table().into_iter().map(|(name, _)| name).collect();
        Self { source, lines: lines.collect(), flows: Vec::new(), read: BTreeSet::new(), simulated }
    }

    /// Whether a flow is enabled. A top-level `enabled` applies to the connectors of every pair of clusters that has a
    /// worker. A pair has a worker even if it only emits heartbeats (`MirrorMakerConfig.clusterPairs`).
    pub(super) fn enables(&self, flow: Flow<'_>) -> bool {
        let flag = |key: &str| self.source.value(key).map(|value| value.eq_ignore_ascii_case("true"));
        let has_heartbeats =
            flag(&format!("{flow}.emit.heartbeats.enabled")).or_else(|| flag("emit.heartbeats.enabled"));
        flag(&format!("{flow}.enabled")).unwrap_or(flag("enabled") == Some(true) && has_heartbeats != Some(false))
    }

    /// Applies the lines that reach a flow to its defaults.
    pub(super) fn read(
        &mut self,
        flow: Flow<'a>,
        mut config: MirrorConfig,
        ends: &Ends,
        findings: &mut Findings,
    ) -> MirrorConfig {
        self.flows.push(flow);
        // An exclusion overrides its older name, and the meaning of a negative number depends on other options.
        let mut lines = Vec::from_iter(&self.lines);
        lines.sort_by_key(|line| (!line.option.ends_with(".blacklist"), line.value.starts_with('-')));
        for line in lines {
            let keys = line.reader.map(|reader| flow.keys(&line.option, reader)).unwrap_or_default();
            let Some(rank) = keys.iter().position(|key| key == line.key) else { continue };
            self.read.insert(line.key);
            if keys[rank + 1..].iter().all(|stronger| self.source.option(stronger).is_none()) {
                if FILTERS.contains(&line.option.as_str()) {
                    self.apply_filter(line, &mut config, ends, findings);
                } else {
                    self.apply(line, &mut config, ends, findings);
                }
            }
        }
        if has_source_worker(&config.connect) {
            self.read_source_worker(flow, &mut config, findings);
        }
        config
    }

    /// Reads the options of the worker that writes heartbeats. It uses the lines prefixed with the source's alias, and
    /// none with the target's.
    fn read_source_worker(&self, flow: Flow<'_>, config: &mut MirrorConfig, findings: &mut Findings) {
        let defaults = ConnectConfig::default().values();
        let own = config.connect.values();
        for OptionInfo { name, .. } in SourceWorkerConfig::table() {
            let key = format!("{}.{name}", flow.from);
            let of =
                |values: &[(&str, String)]| values.iter().find(|(it, _)| *it == name).map(|(_, value)| value.clone());
            let value = self.source.value(&key).map(str::to_owned).or_else(|| of(&defaults));
            if let Some(value) = value.filter(|value| Some(value) != of(&own).as_ref()) {
                let result = config.set(&format!("{}{name}", SourceWorkerConfig::PREFIX), &value);
                findings.applied(self.source.place(&key), result, &key, &value, []);
            }
        }
    }

    fn apply_filter(&self, line: &Line<'_>, config: &mut MirrorConfig, ends: &Ends, findings: &mut Findings) {
        let Line { key, value, .. } = *line;
        let place = self.source.place(key);
        let option = line.option.replace(".blacklist", ".exclude");
        if option != line.option && ends.is_since_4 {
            return findings.warn(place, format!("no effect: MirrorMaker 4.0 has removed `{key}`; write `{option}`"));
        }

        let mut filtered = config.clone();
        if has_placeholder(value) {
            findings.unread(place, UNKNOWN_SELECTION, format!("`{key}` is a placeholder; runs use its default"));
        } else if option.starts_with("groups") && has_dangling_quantifier(value) {
            // `DefaultGroupFilter` throws, which stops `MirrorCheckpointConnector`. Records are still mirrored.
            let no_group = if option == "groups" { "" } else { ".*" };
            findings.applied(place, config.set(&option, no_group), key, value, []);
            let problem = format!("`{key}` is not a valid regular expression, so no group's offsets are mirrored");
            findings.warn(place, format!("{problem}; the pattern for all names is `.*`"));
        } else if filtered.set(&option, value).is_err() {
            findings.unread(
                place,
                UNKNOWN_SELECTION,
                format!("the pattern of `{key}` is not supported; runs use its default"),
            );
        } else if option.starts_with("topics") && ends.source.workload.named_topics.is_empty() && !value.is_empty() {
            // The simulated topics stand for those that the filter selects.
            if value != ".*" {
                let which = if option == "topics" { "match" } else { "do not match" };
                let text = format!(
                    "`{key}`: no file lists the source's topics, so the simulated topics stand for the mirrored ones, \
                     which {which} `{value}`"
                );
                findings.assume(place, text);
            }
        } else {
            *config = filtered;
        }
    }

    fn apply(&self, line: &Line<'_>, config: &mut MirrorConfig, ends: &Ends, findings: &mut Findings) {
        let Line { key, value, .. } = *line;
        let place = self.source.place(key);
        let target = &ends.target.cluster.kafka;
        match line.option.as_str() {
            "topic.filter.class" | "group.filter.class" if !value.starts_with("org.apache.kafka.") => {
                findings.unread(place, UNKNOWN_SELECTION, format!("`{key}` is a custom class; runs use Kafka's"));
            }
            _ if has_placeholder(value) => {
                findings.assume(place, format!("`{key}` is a placeholder; using its default"));
            }
            "replication.policy.class"
                if ReplicationPolicy::parse(value).is_err() && !value.starts_with("org.apache.") =>
            {
                findings.unsimulated(place, NotSimulated::new(key, "a custom replication policy"));
            }
            AUTO_COMMIT if value.eq_ignore_ascii_case("false") => {}
            AUTO_COMMIT => findings.warn(place, format!("no effect: MirrorMaker always sets `{key}` to false")),
            "tasks.max" if value.parse::<i32>().is_ok_and(|tasks| tasks > MAX_TASKS.into()) => {
                config.connect.tasks_max = MAX_TASKS;
                // A connector starts no more tasks than there are partitions.
                if ends.source.workload.partition_count() >= MAX_TASKS.into() {
                    findings.assume(
                        place,
                        format!("`{key}` is {value}; runs use {MAX_TASKS}, the most that are simulated"),
                    );
                }
            }
            INTERNAL_REST if target.release().is_some_and(|release| !release.has("3.5.0")) => {
                let text = format!("no effect: `{key}` needs MirrorMaker 3.5, and the target runs {}", target.version);
                findings.warn(place, text);
            }
            // Only releases before 4.0 have a ZooKeeper mode, and so a `KafkaRelease`.
            COPY_HEARTBEATS if target.release().is_some() && !ends.is_since_4 => {
                let text = format!("no effect: `{key}` needs MirrorMaker 4.0, and the target runs {}", target.version);
                findings.warn(place, text);
            }
            option => {
                let (option, own) = equivalent(option, value, &config.connect, [&ends.source.cluster.kafka, target]);
                match config.set(&option, &own) {
                    Err(OptionError::NotModelled(_)) => self.not_simulated(line, findings),
                    result => findings.applied(place, result, key, value, []),
                }
            }
        }
    }

    /// Reports the lines that none of the flows has read.
    pub(super) fn report_unread(&self, findings: &mut Findings) {
        for line in self.lines.iter().filter(|line| !self.read.contains(line.key)) {
            let key = line.key;
            let place = self.source.place(line.key);
            let Some(flow) = self.intended_flow(line) else { continue };
            match (line.scope, line.rest, line.reader) {
                (Scope::Top, "clusters" | "enabled", _)
                | (Scope::Cluster(_), "bootstrap.servers", _)
                | (Scope::Flow(_), "enabled", _) => {}
                (Scope::UnknownFlow, ..) => {
                    let text = format!(
                        "no effect: `{key}` does not match a pair of `clusters`; expected a prefix such as \
                         `{flow}.`"
                    );
                    findings.warn(place, text);
                }
                (.., Some(reader)) => self.report_misplaced(line, flow, reader, findings),
                (.., None) => self.not_simulated(line, findings),
            }
        }
    }

    /// The enabled flow that a line is most likely meant for. `None` if the line is for a flow that is switched off.
    fn intended_flow(&self, line: &Line<'_>) -> Option<Flow<'a>> {
        let flows = || self.flows.iter().copied();
        match line.scope {
            Scope::Flow(named) => flows().find(|flow| *flow == named),
            Scope::Cluster(alias) => {
                let end = |flow: &Flow<'a>| if line.reader == Some(Reader::Consumer) { flow.from } else { flow.to };
                flows()
                    .find(|flow| end(flow) == alias)
                    .or_else(|| flows().find(|flow| [flow.from, flow.to].contains(&alias)))
            }
            Scope::Top | Scope::UnknownFlow => flows().next(),
        }
    }

    fn report_misplaced(&self, line: &Line<'_>, flow: Flow<'_>, reader: Reader, findings: &mut Findings) {
        let mut key = line.key;
        let place = self.source.place(line.key);
        let keys = flow.keys(&line.option, reader);
        let mut right = format!("`{}`", keys.last().map_or("", String::as_str));
        // Without a `consumer.` or `producer.` prefix, an option that both clients have may be meant for either.
        let as_consumer = format!("consumer.{}", line.rest);
        if reader == Reader::Producer && self.simulated.contains(&as_consumer) {
            right += &format!(" or `{flow}.source.{as_consumer}`");
        }
        if crate::is_yaml(place.file) {
            // Strimzi's resource has fields where MirrorMaker's own file has prefixes.
            right = match reader {
                Reader::Worker => format!("`{}` in the `config` of cluster `{}`", line.option, flow.to),
                Reader::HeartbeatConnector => "it for a mirror of the opposite direction".to_owned(),
                _ => format!("{} in the connector's `config`", right.replace(&format!("{flow}."), "")),
            };
        }
        if super::connectors::is_flow(self.source) {
            // A connector's own configuration has no prefixes, and cannot configure its workers.
            key = key.strip_prefix(&format!("{flow}.")).unwrap_or(key);
            right = match reader {
                Reader::Worker => "it in the configuration of the Connect workers".to_owned(),
                _ => right.replace(&format!("{flow}."), ""),
            };
        }
        if !line.reaches_auxiliary_part() {
            return findings.warn(place, format!("no effect: MirrorMaker ignores `{key}`; write {right}"));
        }
        // Do not warn if the flow sets the option too, which suggests that this line is deliberate. Unsimulated
        // options, such as security settings, get no warning either.
        let is_set = keys.iter().any(|key| self.source.option(key).is_some());
        if self.simulated.contains(&line.option) && !is_set {
            let reached = match reader {
                Reader::Worker => "the worker of the opposite direction",
                Reader::HeartbeatConnector => "the heartbeats written to the target, not those that are mirrored",
                _ => "MirrorMaker's internal clients",
            };
            findings.warn(place, format!("no effect on {flow}: `{key}` reaches only {reached}; write {right}"));
        } else if reader != Reader::Worker || !self.simulated.contains(&line.option) {
            findings.applied(place, Err(OptionError::NotModelled(line.key.to_owned())), line.key, "", []);
        }
    }

    /// Records a line that may have an effect in Kafka and has none in the model.
    fn not_simulated(&self, line: &Line<'_>, findings: &mut Findings) {
        let place = self.source.place(line.key);
        if let Some(what) = NotSimulated::of(&line.option, line.value) {
            return findings.unsimulated(place, NotSimulated { setting: line.key.to_owned(), ..what });
        }
        // Candidates for a typo have the line's own prefix.
        let prefix = line.key.strip_suffix(line.option.as_str()).unwrap_or_default();
        let names: Vec<String> = self.simulated.iter().map(|name| format!("{prefix}{name}")).collect();
        let unknown = Err(OptionError::NotModelled(line.key.to_owned()));
        findings.applied(place, unknown, line.key, line.value, names.iter().map(String::as_str));
    }
}

/// Whether a pattern in a list starts with a quantifier, as the glob `*` does. `java.util.regex.Pattern` rejects it.
fn has_dangling_quantifier(patterns: &str) -> bool {
    // Within brackets or after a backslash, these characters may be literal.
    !patterns.contains(['[', '\\']) && patterns.split(',').any(|pattern| pattern.trim().starts_with(['*', '+', '?']))
}
