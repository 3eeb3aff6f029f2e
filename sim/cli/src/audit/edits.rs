//! The lines of the user's files that a recommendation changes.

use std::fmt;

use faultline_campaigns::audit::change::{Change, libraries, producer_option};
use faultline_campaigns::audit::search::Recommendation;
use faultline_import::{self as import, Kind};
use faultline_scenario::Scenario;
use faultline_scenario::advice::native_setting;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;
use serde::Serialize;

/// A line to replace or add.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Edit {
    /// File to edit; `None` if the change belongs in none of the given files.
    file: Option<String>,
    /// The line to replace, from 1; `None` to add one.
    line: Option<usize>,
    /// The new line, or an instruction if there is no file.
    text: String,
}

impl fmt::Display for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.file, self.line) {
            (Some(file), Some(line)) => write!(f, "{file}:{line}: {}", self.text.trim()),
            (Some(file), None) => write!(f, "{file}: add {}", self.text),
            (None, _) => f.write_str(&self.text),
        }
    }
}

/// Returns the edits for `files`, which are pairs of path and content.
pub(super) fn of(cluster: &Scenario, recommendation: &Recommendation, files: &[(String, String)]) -> Vec<Edit> {
    let files = Files(files);
    let mut edits = Vec::new();
    let note = |text: String| Edit { file: None, line: None, text };
    let mut voters = String::new();
    for change in &recommendation.changes {
        match change {
            Change::Setting { key: "replication.factor", value } => {
                edits.extend(files.set("default.replication.factor", value, Kind::Broker));
                edits.extend(files.replace("replication_factor", &|_| value.clone()));
                let offsets = recommendation.cluster.cluster.kafka.brokers[0].config.offsets_topic_replication_factor;
                if offsets != cluster.cluster.kafka.brokers[0].config.offsets_topic_replication_factor {
                    edits.extend(files.set("offsets.topic.replication.factor", &offsets.to_string(), Kind::Broker));
                }
                edits.push(note(format!("existing topics: reassign their partitions to {value} replicas")));
            }
            Change::TopicSetting { topics, key: "replication.factor", value } => {
                edits.extend(
                    topics.iter().map(|it| note(format!("topic {it}: reassign its partitions to {value} replicas"))),
                );
            }
            Change::TopicSetting { topics, key, value } => {
                edits.extend(topics.iter().map(|topic| note(format!("topic {topic}: {key}={value}"))));
            }
            Change::Setting { key, value } => match producer_option(key) {
                Some(name) => edits.extend(libraries(cluster).into_iter().flat_map(|client| match client {
                    ClientProfile::Java => files.set(name, value, Kind::Client),
                    _ => {
                        vec![note(format!("every {} producer: {}", client.show(), native_setting(client, name, value)))]
                    }
                })),
                None => {
                    edits.extend(files.set(key, value, Kind::Broker));
                    if *key == "transaction.state.log.replication.factor" {
                        edits.push(note(format!(
                            "topic __transaction_state: reassign its partitions to {value} replicas"
                        )));
                    }
                }
            },
            Change::AddVoter { id, host, .. } if cluster.is_kraft() => {
                voters += &format!(",{id}@{host}:9093");
                edits.push(note(format!("new controller on {host}: process.roles=controller, node.id={id}")));
            }
            Change::AddVoter { id, host, .. } => {
                edits.extend(files.set(&format!("server.{id}"), &format!("{host}:2888:3888"), Kind::Ensemble));
                edits.push(note(format!("new ZooKeeper server on {host}: the same zoo.cfg, and myid {id}")));
            }
            Change::MoveVoter { from, host, .. } => edits.extend(files.edit(&|line| {
                let at = find_word(line, from)?;
                Some(format!("{}{host}{}", &line[..at], &line[at + from.len()..]))
            })),
            Change::AddBroker { id, host, site } => {
                edits
                    .push(note(format!("new broker on {host}: the configuration of a broker in {site}, with id {id}")));
            }
            Change::Racks | Change::Spread => {
                let new = &recommendation.cluster;
                let rack = |it: &faultline_scenario::cluster::Broker| {
                    note(format!("broker {}: broker.rack={}", it.id, new.topology.site_name_of(it.host)))
                };
                edits.extend(new.cluster.kafka.brokers.iter().map(rack));
            }
        }
    }
    if !voters.is_empty() {
        edits.extend(files.replace("controller.quorum.voters", &|old| format!("{old}{voters}")));
    }
    edits
}

struct Files<'a>(&'a [(String, String)]);

impl Files<'_> {
    /// Replaces the property in the files that set it, and adds it to the other property files of the same kind.
    fn set(&self, key: &str, value: &str, kind: Kind) -> Vec<Edit> {
        let kind_of =
            |file: &str| self.0.iter().find(|(name, _)| name == file).and_then(|(name, text)| import::kind(name, text));
        let mut edits = self.replace(key, &|_| value.to_owned());
        // Brokers and clients share names such as `request.timeout.ms`.
        let other = if kind == Kind::Client { Kind::Broker } else { Kind::Client };
        edits.retain(|edit| edit.file.as_deref().and_then(kind_of) != Some(other));
        let is_target = |name: &str| kind_of(name) == Some(kind) && !name.contains("consumer");
        for (name, _) in self.0.iter().filter(|(name, _)| is_target(name)) {
            if !edits.iter().any(|edit| edit.file.as_ref() == Some(name)) {
                edits.push(Edit { file: Some(name.clone()), line: None, text: format!("{key}={value}") });
            }
        }
        let owner = match kind {
            Kind::Client => "producer",
            Kind::Ensemble => "ZooKeeper server",
            _ => "broker",
        };
        edits.extend(edits.is_empty().then(|| Edit {
            file: None,
            line: None,
            text: format!("every {owner}: {key}={value}"),
        }));
        edits
    }

    /// Replaces the value of a key, whether it is written as a property, in YAML, or as a container's environment
    /// variable.
    fn replace(&self, key: &str, new: &dyn Fn(&str) -> String) -> Vec<Edit> {
        let variable = key.to_uppercase().replace('.', "_");
        let names = [key.to_owned(), format!("KAFKA_{variable}"), format!("KAFKA_CFG_{variable}")];
        self.edit(&|line| names.iter().find_map(|name| with_value(line, name, new)))
    }

    fn edit(&self, change: &dyn Fn(&str) -> Option<String>) -> Vec<Edit> {
        let lines = self
            .0
            .iter()
            .flat_map(|(name, text)| (1..).zip(text.lines()).map(move |(number, line)| (name, number, line)));
        let lines = lines.filter(|(.., line)| !line.trim_start().starts_with(['#', '!']));
        lines
            .filter_map(|(name, number, line)| {
                Some(Edit { file: Some(name.clone()), line: Some(number), text: change(line)? })
            })
            .collect()
    }
}

fn find_word(line: &str, word: &str) -> Option<usize> {
    let is_part = |c: char| c.is_alphanumeric() || matches!(c, '.' | '_' | '-');
    line.match_indices(word)
        .map(|(at, _)| at)
        .find(|at| !line[..*at].ends_with(is_part) && !line[at + word.len()..].starts_with(is_part))
}

/// Returns the line with a new value for `key`, or `None` if it does not set that key.
fn with_value(line: &str, key: &str, new: &dyn Fn(&str) -> String) -> Option<String> {
    let after = line[find_word(line, key)? + key.len()..].trim_start_matches([' ', '\t', '"', '\'']);
    let rest = after.strip_prefix(['=', ':'])?.trim_start_matches([' ', '\t', '"', '\'']);
    let value = rest[..rest.find([' ', '\t', '"', '\'', '}', '\\']).unwrap_or(rest.len())].trim_end_matches(',');
    Some(format!("{}{}{}", &line[..line.len() - rest.len()], new(value), &rest[value.len()..]))
}

#[test]
fn a_value_is_replaced_in_any_syntax_and_only_for_its_own_key() {
    let two = |line, key| with_value(line, key, &|_| "2".to_owned());
    assert_eq!(two("min.insync.replicas = 3", "min.insync.replicas").as_deref(), Some("min.insync.replicas = 2"));
    assert_eq!(two("options: {acks: 1, retries: 0}", "acks").as_deref(), Some("options: {acks: 2, retries: 0}"));
    assert_eq!(two("  KAFKA_ACKS: \"1\"", "KAFKA_ACKS").as_deref(), Some("  KAFKA_ACKS: \"2\""));
    assert_eq!(two("zookeeper.session.timeout.ms=1", "session.timeout.ms"), None);
}
