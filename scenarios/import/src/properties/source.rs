//! One process's configuration, from any kind of file.

use std::collections::BTreeMap;

use faultline_scenario::census::{Fact, MigrationSettings, Platform};
use faultline_scenario::supervisor::Timers;
use faultline_types::zk::release::ZooKeeperRelease;

use super::Property;
use super::listeners::Known;
use super::release::Named;
use crate::ansible::jinja;
use crate::census::statements::Setting;
use crate::compose::variables::{Variables, fill};
use crate::kubernetes::scheduling::Site;
use crate::mirror_maker::strimzi::ConnectCluster;
use crate::remarks::findings::Hidden;
use crate::{Findings, Place, properties};

/// The properties of one process, in the order written.
#[derive(Clone, Debug, Default)]
pub(crate) struct Source {
    /// The file that contains the properties.
    pub(crate) file: String,
    /// The process's own host, such as a container name. `None` for plain files.
    pub(crate) machine: Option<String>,
    /// The other names and addresses of that host.
    pub(crate) aliases: Vec<String>,
    /// The site in which the deployment runs the process.
    pub(crate) site: Option<Site>,
    /// Machine and site of the ZooKeeper servers that have this configuration.
    pub(crate) server_sites: Vec<(String, Site)>,
    /// Whether the Kafka version caps `min.insync.replicas` at the replication factor.
    pub(crate) caps_min_isr: bool,
    /// Whether the deployment fixes the number of processes, so that this source must not be duplicated.
    pub(crate) is_counted: bool,
    /// The file and line of the numbers of brokers and of voters, if the deployment states them apart from properties.
    pub(crate) counts: BTreeMap<Fact, (String, usize)>,
    /// Whether a running broker has reported it, so that no other broker may be assumed.
    pub(crate) is_live: bool,
    pub(crate) platform: Platform,
    /// Whether the broker's set-up also installs a ZooKeeper server on the same host.
    pub(crate) is_colocated: bool,
    /// The Kafka version, if known.
    pub(crate) release: Option<Named>,
    /// The guesses about its operator or chart, to print with a verdict.
    pub(crate) guesses: Vec<String>,
    /// Whether its rack follows its site, although no constraint spreads the brokers over the sites.
    pub(crate) is_unspread: bool,
    /// Whether its logs end with its pod.
    pub(crate) is_ephemeral: bool,
    /// The timers of its supervisor, if the files describe one.
    pub(crate) timers: Option<Timers>,
    /// Whether its image is Confluent Server.
    pub(crate) is_confluent_server: bool,
    /// The platform's settings that matter to a migration to KRaft.
    pub(crate) migration: MigrationSettings,
    /// The ZooKeeper version, if known.
    pub(crate) zookeeper: Option<ZooKeeperRelease>,
    /// The workers, if it describes MirrorMaker's connectors on a Connect cluster.
    pub(crate) connect: Option<ConnectCluster>,
    pub(crate) properties: Vec<Property>,
    /// The file of each property, if the configuration comes from several files.
    pub(crate) elsewhere: BTreeMap<String, String>,
    pub(crate) known: Known,
    /// Whether it comes from a ZooKeeper template that lists no servers, whatever its variables are.
    pub(crate) is_standalone: bool,
    /// The last line, where missing properties are reported.
    pub(crate) end: usize,
}

impl Source {
    /// Parses a properties file.
    pub(crate) fn read(file: &str, text: &str, findings: &mut Findings) -> Self {
        let (mut properties, errors) = properties::read(file, text);
        findings.errors.extend(errors);

        report_template(file, text, &properties, findings);
        // Drop a template's loops and conditions, and properties whose name is a placeholder.
        properties.retain(|property| !["{{", "{%", "<%", "${"].iter().any(|mark| property.key.contains(mark)));
        for property in properties.iter_mut().filter(|property| property.value.contains(":-")) {
            property.value = fill(&property.value, &Variables::new());
        }

        for property in &mut properties {
            // `zookeeper.connect=zookeeper.connect=zk:2181`
            let again = format!("{}=", property.key);
            if let Some(rest) = property.value.strip_prefix(&again)
                && property.key.contains('.')
            {
                let text = format!("`{again}` is repeated; using the value after it");
                property.value = rest.to_owned();
                findings.assume(Place { file, line: property.line }, text);
            }
        }

        let is_standalone = jinja::is_template(text) && !text.contains("server.");
        // In a template, conditions determine which lines apply.
        let is_plain = !text.contains("{%") && !text.contains("<%") && !text.contains("{{");
        let known = if is_plain { Known::Wholly } else { Known::Roughly };
        Self { is_standalone, known, ..Self::new(file, text.lines().count().max(1), properties) }
    }

    /// Creates a source from properties embedded in `file`. Missing properties are reported at line `end`.
    pub(crate) fn new(file: &str, end: usize, properties: Vec<Property>) -> Self {
        Self {
            connect: None,
            file: file.to_owned(),
            machine: None,
            aliases: Vec::new(),
            site: None,
            server_sites: Vec::new(),
            caps_min_isr: false,
            is_counted: false,
            counts: BTreeMap::new(),
            is_live: false,
            platform: Platform::default(),
            is_colocated: false,
            release: None,
            guesses: Vec::new(),
            is_unspread: false,
            is_ephemeral: false,
            timers: None,
            is_confluent_server: false,
            migration: MigrationSettings::default(),
            zookeeper: None,
            properties,
            elsewhere: BTreeMap::new(),
            known: Known::Roughly,
            is_standalone: false,
            end,
        }
    }

    /// Keeps those of `aliases`, each with the machine that it stands for, that name its own machine.
    pub(crate) fn take_aliases(&mut self, aliases: &BTreeMap<String, String>) {
        let own = aliases.iter().filter(|(_, machine)| self.machine.as_ref() == Some(machine));
        self.aliases = own.map(|(alias, _)| alias.clone()).collect();
    }

    /// Returns each property once, with its last value, as in Java.
    pub(crate) fn options(&self) -> impl Iterator<Item = &Property> {
        let last: BTreeMap<&str, usize> =
            self.properties.iter().map(|property| property.key.as_str()).zip(0..).collect();
        let all = self.properties.iter().enumerate();
        all.filter(move |(index, property)| last[property.key.as_str()] == *index).map(|(_, property)| property)
    }

    /// Returns the named property.
    pub(crate) fn option(&self, key: &str) -> Option<&Property> {
        self.properties.iter().rev().find(|property| property.key == key)
    }

    /// Returns the property's value, unless it is empty or a placeholder.
    pub(crate) fn value(&self, key: &str) -> Option<&str> {
        self.option(key)
            .map(|property| property.value.trim())
            .filter(|value| !value.is_empty() && !has_placeholder(value))
    }

    /// Returns the property's position, or the last line if it is not set.
    pub(crate) fn place(&self, key: &str) -> Place<'_> {
        let file = self.elsewhere.get(key).unwrap_or(&self.file);
        Place { file, line: self.option(key).map_or(self.end, |property| property.line) }
    }
}

/// Reports the lines of a template that may set deciding properties in ways that only rendering it would show.
fn report_template(file: &str, text: &str, properties: &[Property], findings: &mut Findings) {
    let lines: Vec<&str> = text.lines().collect();
    let is_computed = |property: &&Property| {
        let line = lines.get(property.line - 1).map_or("", |line| line.trim());
        let is_whole_line =
            line.ends_with('}') && line.matches('{').count() == line.matches('}').count() && !line.contains(' ');
        ["{{", "<%=", "${"].iter().any(|mark| line.starts_with(mark))
            && (line.contains("}=") || line.contains("} =") || line.contains(">=") || is_whole_line)
    };
    if let Some(property) = properties.iter().find(is_computed) {
        findings.unread(Place { file, line: property.line }, Hidden::Settings, "the name of this property is computed");
    }

    if !text.contains("{% if") && !text.contains("{%- if") && !text.contains("<% if") && !text.contains("{{- if") {
        return;
    }

    for setting in Setting::OF_BROKERS {
        let mut own = properties.iter().filter(|property| property.key == setting.property());
        if let Some(first) = own.next()
            && own.any(|other| other.value != first.value)
        {
            findings.unread(
                Place { file, line: first.line },
                Hidden::One(setting),
                format!("`{}` depends on a condition", first.key),
            );
        }
    }
}

/// Placeholder delimiters of deployment tools.
const PLACEHOLDERS: &[(&str, &str)] = &[
    ("${", "}"),
    ("{{", "}}"),
    ("<%", "%>"),
    ("{%", "%}"),
    ("$(", ")"),
    ("__", "__"),
    ("@", "@"),
    ("%", "%"),
    ("#", "#"),
    ("<", ">"),
];

/// Whether a value contains a placeholder: `${ID}`, `{{ id }}`, `<%= id %>`, `$ID`, `<id>`.
pub(crate) fn has_placeholder(value: &str) -> bool {
    let marked = |(begin, end): &(&str, &str)| {
        let inner = value.split_once(begin).and_then(|(_, rest)| rest.trim_start_matches(begin).split_once(end));
        inner.is_some_and(|(inner, _)| inner.chars().any(|c| c.is_ascii_alphabetic()))
    };
    let variable = |(_, rest): (&str, &str)| rest.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
    // `[your host]`, which is neither a list nor an IPv6 address.
    let bracketed = value.split_once('[').and_then(|(_, rest)| rest.split_once(']')).map(|(inner, _)| inner);
    let is_asked = |inner: &str| !inner.contains([':', ',']) && inner.contains(|c: char| c.is_alphabetic() || c == '?');
    bracketed.is_some_and(is_asked) || PLACEHOLDERS.iter().any(marked) || value.split_once('$').is_some_and(variable)
}

/// Substitutes variables for placeholders in any syntax: `@@NAME@@`, `{{ NAME }}`, `${NAME}`.
pub(crate) fn with_variables(value: &str, variables: &Variables) -> String {
    let mut text = value.to_owned();
    for (begin, end) in PLACEHOLDERS.iter().filter(|(begin, _)| !begin.starts_with('$')) {
        let mut plain = String::new();
        let mut rest = text.as_str();
        while let Some((before, after)) = rest.split_once(begin)
            && let Some((name, after)) = after.trim_start_matches(begin).split_once(end)
            && variables.contains_key(name.trim())
        {
            plain.extend([before, "${", name.trim(), "}"]);
            rest = after.trim_start_matches(end);
        }
        text = plain + rest;
    }
    fill(&text, variables)
}

/// Splits a list at its commas, except those inside placeholders such as `{{ hosts | join(',') }}`.
pub(crate) fn parts(list: &str) -> impl Iterator<Item = &str> {
    let mut depth = 0usize;
    list.split(move |c| {
        match c {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        c == ',' && depth == 0
    })
}

/// Like `has_placeholder` for a numeric value, where an upper-case word is a placeholder too.
pub(super) fn is_number_placeholder(value: &str) -> bool {
    let value = value.trim();
    has_placeholder(value) || value.len() > 1 && value.chars().all(|c| c.is_ascii_uppercase() || matches!(c, '_' | '-'))
}

#[test]
fn placeholders_are_known_from_values() {
    for open in [
        "${ID}",
        "zk-{{ n }}:2181",
        "<%= id %>",
        "$BROKER_ID",
        "<id>",
        "__ID__",
        "@id@",
        "%ID%",
        "$(hostname)",
        "#ID#",
        "@@@ID@@@",
        "%%ID%%",
        "[??]",
        "[your host]:9092",
    ] {
        assert!(has_placeholder(open), "{open}");
    }
    for value in ["", "1", "PLAINTEXT://kafka1:9092", "a@b", "[fe80::1]:9092", "5$", "/var/lib/kafka_1"] {
        assert!(!has_placeholder(value), "{value}");
    }
    assert!(is_number_placeholder("BROKER_ID") && !is_number_placeholder("1") && !is_number_placeholder("many"));
}
