//! A user's configuration files, and the state of the running clusters that no file holds.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use crate::common::write;

pub(super) const MIN_ISR: &str = "min.insync.replicas";
pub(super) const OFFSETS: &str = "__consumer_offsets";
pub(super) const TRANSACTIONS: &str = "__transaction_state";
/// Broker properties that Kafka reads only when it creates a topic.
pub(super) const AT_CREATION: [&str; 7] = [
    "default.replication.factor",
    "num.partitions",
    "offsets.topic.replication.factor",
    "offsets.topic.num.partitions",
    "transaction.state.log.replication.factor",
    "transaction.state.log.num.partitions",
    "transaction.state.log.min.isr",
];

pub(super) type Properties = BTreeMap<String, String>;

#[derive(Clone)]
pub(super) struct Deployment {
    /// The content of each file, by its path from the working directory.
    pub(super) files: BTreeMap<String, String>,
    pub(super) clusters: Vec<Cluster>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Cluster {
    /// The directory of its files, which is also its name.
    pub(super) directory: &'static str,
    /// The running brokers.
    pub(super) brokers: BTreeSet<u64>,
    /// Empty if the user passes no listing.
    pub(super) topics: BTreeMap<String, Topic>,
    /// The dynamic defaults of all brokers, which override the files.
    pub(super) defaults: Properties,
}

#[derive(Clone, Default, PartialEq, Eq)]
pub(super) struct Topic {
    pub(super) overrides: Properties,
    /// The replicas of each partition.
    pub(super) partitions: Vec<Vec<u64>>,
}

/// Parses a properties file. Of the lines with one key, the last counts.
pub(super) fn properties(text: &str) -> Properties {
    let pairs = text.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='));
    pairs.map(|(key, value)| (key.trim().to_owned(), value.trim().to_owned())).collect()
}

/// Sets a property in the text of a file.
pub(super) fn set_property(text: &mut String, key: &str, value: &str) {
    let others = text.lines().filter(|line| line.split_once('=').is_none_or(|(own, _)| own.trim() != key));
    *text = others.flat_map(|line| [line, "\n"]).chain([key, "=", value, "\n"]).collect();
}

/// Returns whether a file configures a `broker`, `controller`, `producer`, `consumer` or `mm2`.
pub(super) fn has_role(path: &str, text: &str, role: &str) -> bool {
    let properties = properties(text);
    match properties.get("process.roles") {
        Some(roles) => roles.split(',').any(|own| own == role),
        None if properties.contains_key("broker.id") => role == "broker",
        None => path.ends_with(&format!("{role}.properties")),
    }
}

impl Deployment {
    /// Writes what a user would collect. The importer reads no dynamic defaults, so they go into the servers' files.
    pub(super) fn write(&self, directory: &Path) {
        for (path, text) in self.effective_files() {
            write(directory, &path, text);
        }
        for cluster in self.clusters.iter().filter(|cluster| !cluster.topics.is_empty()) {
            write(directory, &format!("{}/topics.txt", cluster.directory), cluster.listing());
        }
    }

    fn effective_files(&self) -> BTreeMap<String, String> {
        let mut files = self.files.clone();
        for (path, text) in &mut files {
            if !has_role(path, text, "broker") && !has_role(path, text, "controller") {
                continue;
            }
            for (key, value) in self.cluster_of(path).iter().flat_map(|cluster| &cluster.defaults) {
                // A file that needs no change keeps its line numbers.
                if properties(text).get(key) != Some(value) {
                    set_property(text, key, value);
                }
            }
        }
        files
    }

    pub(super) fn cluster_of(&self, path: &str) -> Option<&Cluster> {
        self.clusters.iter().find(|cluster| Path::new(path).starts_with(cluster.directory))
    }

    /// Returns whether the running clusters and clients would behave the same with both.
    pub(super) fn acts_like(&self, other: &Self) -> bool {
        let mut clusters = self.clusters.iter().zip(&other.clusters);
        clusters.all(|(own, other)| own.topics == other.topics) && self.in_effect() == other.in_effect()
    }

    fn in_effect(&self) -> BTreeMap<String, Properties> {
        let mut all = BTreeMap::new();
        for (path, text) in self.effective_files() {
            let mut properties = properties(&text);
            if self.cluster_of(&path).is_some_and(|cluster| !cluster.topics.is_empty()) {
                properties.retain(|key, _| !AT_CREATION.contains(&key.as_str()));
            }
            all.insert(path, properties);
        }
        all
    }
}

impl Cluster {
    /// Returns the output of `kafka-topics.sh --describe`, once the preferred replicas lead.
    fn listing(&self) -> String {
        let mut lines = Vec::new();
        for (name, Topic { overrides, partitions }) in &self.topics {
            let configs = Vec::from_iter(overrides.iter().map(|(key, value)| format!("{key}={value}"))).join(",");
            let (count, factor) = (partitions.len(), partitions[0].len());
            lines.push(format!(
                "Topic: {name}\tPartitionCount: {count}\tReplicationFactor: {factor}\tConfigs: {configs}\n"
            ));
            for (number, replicas) in partitions.iter().enumerate() {
                let (leader, ids) = (replicas[0], Vec::from_iter(replicas.iter().map(u64::to_string)).join(","));
                lines.push(format!(
                    "\tTopic: {name}\tPartition: {number}\tLeader: {leader}\tReplicas: {ids}\tIsr: {ids}\n"
                ));
            }
        }
        lines.concat()
    }
}
