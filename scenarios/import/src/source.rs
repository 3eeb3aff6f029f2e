//! One process's configuration, wherever it was written.

use std::collections::BTreeMap;

use faultline_types::zk::release::ZooKeeperRelease;

use super::listeners::Known;
use super::properties::{self, Property};
use super::release::Named;
use super::scheduling::Site;
use super::variables::{Variables, fill};
use super::{Findings, Place, jinja, written};

/// Options of one process in the order written.
#[derive(Clone, Debug, Default)]
pub(super) struct Source {
    /// The file that they stand in.
    pub(super) file: String,
    /// The machine that the process has to itself: a container's name. `None` for files that lie anywhere.
    pub(super) machine: Option<String>,
    /// The site in which the deployment runs the process.
    pub(super) site: Option<Site>,
    /// Machine and site of the ZooKeeper servers that have this configuration.
    pub(super) server_sites: Vec<(String, Site)>,
    /// Whether the release that runs caps `min.insync.replicas` at the replication factor.
    pub(super) caps_min_isr: bool,
    /// Whether whoever starts such processes says how many there are, so that this one stands for no other.
    pub(super) is_counted: bool,
    /// Whether what sets up a broker sets up a ZooKeeper server on the same machine.
    pub(super) is_beside_server: bool,
    /// The release of Kafka that runs with it, as far as it is known.
    pub(super) release: Option<Named>,
    /// The same of ZooKeeper.
    pub(super) zookeeper: Option<ZooKeeperRelease>,
    pub(super) properties: Vec<Property>,
    /// By option: the file that its line is of, where several files make the configuration.
    pub(super) elsewhere: BTreeMap<String, String>,
    pub(super) known: Known,
    /// Whether it is made of a template for ZooKeeper that lists no servers, whatever fills it in.
    pub(super) is_standalone: bool,
    /// The last line, which stands for what is missing.
    pub(super) end: usize,
}

impl Source {
    /// A properties file.
    pub(super) fn read(file: &str, text: &str, findings: &mut Findings) -> Self {
        let (mut properties, errors) = properties::read(file, &written::as_file(text));
        findings.errors.extend(errors);
        if let Some(last) = properties.get(written::MOST - 1).filter(|_| written::is_script(text)) {
            let what = format_args!("only the first {} options that a script writes are read", written::MOST);
            findings.limit(Place { file, line: last.line }, what);
        }
        // Loops and conditions of a template, and options whose very name it fills in.
        properties.retain(|property| !["{{", "{%", "<%", "${"].iter().any(|mark| property.key.contains(mark)));
        for property in properties.iter_mut().filter(|property| property.value.contains(":-")) {
            property.value = fill(&property.value, &Variables::new());
        }
        for property in &mut properties {
            // `zookeeper.connect=zookeeper.connect=zk:2181`
            let again = format!("{}=", property.key);
            if let Some(rest) = property.value.strip_prefix(&again).filter(|_| property.key.contains('.')) {
                let text = format!("`{again}` is repeated; using the value after it");
                property.value = rest.to_owned();
                findings.assume(Place { file, line: property.line }, text);
            }
        }
        let is_standalone = jinja::is_template(text) && !text.contains("server.");
        // Conditions of a template and commands of a script decide which lines count.
        let is_plain =
            !text.contains("{%") && !text.contains("<%") && !text.contains("{{") && !written::is_script(text);
        let known = if is_plain { Known::Wholly } else { Known::Roughly };
        Self { is_standalone, known, ..Self::new(file, text.lines().count().max(1), properties) }
    }

    /// Options that stand in some other file; what is missing is missing on line `end`.
    pub(super) fn new(file: &str, end: usize, properties: Vec<Property>) -> Self {
        Self {
            file: file.to_owned(),
            machine: None,
            site: None,
            server_sites: Vec::new(),
            caps_min_isr: false,
            is_counted: false,
            is_beside_server: false,
            release: None,
            zookeeper: None,
            properties,
            elsewhere: BTreeMap::new(),
            known: Known::Roughly,
            is_standalone: false,
            end,
        }
    }

    /// Each option once, with the value that counts: the last one, as in Java.
    pub(super) fn options(&self) -> impl Iterator<Item = &Property> {
        let later = |index: usize, key: &str| self.properties[index + 1..].iter().any(|property| property.key == key);
        self.properties
            .iter()
            .enumerate()
            .filter(move |(index, p)| !later(*index, &p.key))
            .map(|(_, property)| property)
    }

    /// The option of that name.
    pub(super) fn option(&self, key: &str) -> Option<&Property> {
        self.properties.iter().rev().find(|property| property.key == key)
    }

    /// Its value, if it has one that is no placeholder.
    pub(super) fn value(&self, key: &str) -> Option<&str> {
        self.option(key).map(|property| property.value.trim()).filter(|value| !value.is_empty() && !is_open(value))
    }

    /// Where the option stands, or would.
    pub(super) fn place(&self, key: &str) -> Place<'_> {
        let file = self.elsewhere.get(key).unwrap_or(&self.file);
        Place { file, line: self.option(key).map_or(self.end, |property| property.line) }
    }
}

/// Marks between which deployment tools put what they fill in.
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

/// Whether a value, or part of it, is left to whoever deploys the file: `${ID}`, `{{ id }}`, `<%= id %>`, `$ID`, `<id>`.
pub(super) fn is_open(value: &str) -> bool {
    let marked = |(begin, end): &(&str, &str)| {
        let inner = value.split_once(begin).and_then(|(_, rest)| rest.trim_start_matches(begin).split_once(end));
        inner.is_some_and(|(inner, _)| inner.chars().any(|c| c.is_ascii_alphabetic()))
    };
    let variable = |(_, rest): (&str, &str)| rest.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
    // `[your host]`, which is neither a list nor an address of IPv6.
    let bracketed = value.split_once('[').and_then(|(_, rest)| rest.split_once(']')).map(|(inner, _)| inner);
    let is_asked = |inner: &str| !inner.contains([':', ',']) && inner.contains(|c: char| c.is_alphabetic() || c == '?');
    bracketed.is_some_and(is_asked) || PLACEHOLDERS.iter().any(marked) || value.split_once('$').is_some_and(variable)
}

/// A value with the variables that its placeholders name, whatever marks stand around them: `@@NAME@@`, `{{ NAME }}`, `${NAME}`.
pub(super) fn with_variables(value: &str, variables: &Variables) -> String {
    let mut text = value.to_owned();
    for (begin, end) in PLACEHOLDERS.iter().filter(|(begin, _)| !begin.starts_with('$')) {
        let (mut plain, mut rest) = (String::new(), text.as_str());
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

/// The parts of a list. Commas of what a deployment fills in are none of the list's: `{{ hosts | join(',') }}`.
pub(super) fn parts(list: &str) -> impl Iterator<Item = &str> {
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

/// The same of a value that has to be a number: a word in capitals stands for one.
pub(super) fn is_open_number(value: &str) -> bool {
    let value = value.trim();
    is_open(value) || value.len() > 1 && value.chars().all(|c| c.is_ascii_uppercase() || matches!(c, '_' | '-'))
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
        assert!(is_open(open), "{open}");
    }
    for value in ["", "1", "PLAINTEXT://kafka1:9092", "a@b", "[fe80::1]:9092", "5$", "/var/lib/kafka_1"] {
        assert!(!is_open(value), "{value}");
    }
    assert!(is_open_number("BROKER_ID") && !is_open_number("1") && !is_open_number("many"));
}
