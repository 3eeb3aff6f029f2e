//! What has to be said about an operator's files, the most important first.

use std::collections::{BTreeMap, BTreeSet};

use super::{Assumption, Findings, ImportError, ImportedCluster, NotModelled};
use crate::cluster::FIXED;

/// Options that brokers differ by in any cluster.
const OWN: &[&str] = &["broker.id", "broker.rack", "log.dirs"];

impl Findings {
    /// What has to be said about what is copied between clusters, a line each.
    pub(super) fn remarks(&self) -> Vec<String> {
        let slips = self.not_modelled.iter().filter(|found| found.nearest.is_some()).map(ToString::to_string);
        let assumed = self.assumptions.iter().map(|assumption| format!("assumed: {assumption}"));
        slips.chain(assumed).chain(without_effect(&self.not_modelled)).collect()
    }
}

impl ImportedCluster {
    /// What Kafka would refuse, probable slips, settings in which brokers differ, what was assumed, and options without effect, a line each.
    pub fn remarks(&self) -> Vec<String> {
        let mut remarks = self.refused();
        remarks.extend(self.slips());
        remarks.extend(self.racks_alike());
        remarks.extend(self.differences());
        remarks.extend(self.assumed());
        remarks.extend(self.single_replicas());
        remarks.extend(self.without_defects());
        remarks.extend(without_effect(&self.not_modelled));
        remarks
    }

    fn refused(&self) -> Vec<String> {
        let mut by_cause: BTreeMap<&str, BTreeSet<&ImportError>> = BTreeMap::new();
        self.refusals.iter().for_each(|refusal| _ = by_cause.entry(&refusal.message).or_default().insert(refusal));
        let tell = |same: &BTreeSet<&ImportError>| {
            let more = if same.len() > 1 { format!(" ({} places in all)", same.len()) } else { String::new() };
            Some(format!("Kafka would not start with this: {}{more}", same.first()?))
        };
        by_cause.values().filter_map(tell).collect()
    }

    fn slips(&self) -> Vec<String> {
        let slips = self.not_modelled.iter().filter(|found| found.nearest.is_some());
        let mut by_option: BTreeMap<&str, Vec<&NotModelled>> = BTreeMap::new();
        slips.for_each(|slip| by_option.entry(&slip.option).or_default().push(slip));
        by_option.values().map(|slips| format!("{}{}", slips[0], and_more(slips.len()))).collect()
    }

    /// Kafka compares racks letter by letter.
    fn racks_alike(&self) -> Option<String> {
        let racks =
            self.cluster.kafka.brokers.iter().filter_map(|broker| Some(broker.config.rack.as_ref()?.0.as_str()));
        let racks: BTreeSet<&str> = racks.collect();
        let plain = |rack: &str| rack.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
        let mut pairs = racks.iter().flat_map(|a| racks.iter().map(move |b| (a, b)));
        let (a, b) = pairs.find(|(a, b)| a < b && plain(a) == plain(b))?;
        Some(format!("`broker.rack`: `{a}` and `{b}` are two racks, for Kafka and here; did you mean one?"))
    }

    fn differences(&self) -> Vec<String> {
        let mut values: BTreeMap<&str, BTreeMap<String, Vec<String>>> = BTreeMap::new();
        for broker in &self.cluster.kafka.brokers {
            for (option, value) in broker.config.values() {
                values.entry(option).or_default().entry(value).or_default().push(broker.id.to_string());
            }
        }
        let differing = values.into_iter().filter(|(option, values)| values.len() > 1 && !OWN.contains(option));
        let tell = |(option, values): (&str, BTreeMap<String, Vec<String>>)| {
            let values: Vec<String> =
                values.iter().map(|(value, ids)| format!("{} at broker {}", shown(value), ids.join(", "))).collect();
            format!("brokers differ in `{option}`: {}", values.join("; "))
        };
        differing.map(tell).collect()
    }

    fn assumed(&self) -> Vec<String> {
        let mut remarks: Vec<(&Assumption, BTreeSet<&str>)> = Vec::new();
        for assumption in &self.assumptions {
            match remarks.iter_mut().find(|(known, _)| known.text == assumption.text) {
                Some((_, files)) => _ = files.insert(&assumption.file),
                None => remarks.push((assumption, BTreeSet::from([assumption.file.as_str()]))),
            }
        }
        remarks.iter().map(|(assumption, files)| format!("assumed: {assumption}{}", and_more(files.len()))).collect()
    }

    /// Whoever leaves the default at 1 creates topics with more, mostly; with one replica a cut shows next to nothing.
    fn single_replicas(&self) -> Option<String> {
        let is_open = self.answers.replication_factor.is_none() && self.replication_factor() == 1;
        let text = "assumed: topics have one replica, as `default.replication.factor` says; --replication-factor gives them more";
        (is_open && self.cluster.kafka.brokers.len() > 1).then(|| text.to_owned())
    }

    /// No release has ever been as good as a model with every known defect repaired.
    fn without_defects(&self) -> Option<String> {
        let (kafka, zookeeper) = (&self.cluster.kafka.version, &self.cluster.zookeeper.version);
        let has_zookeeper = self.cluster.kafka.quorum.is_none();
        let (what, option) = match (kafka == FIXED, zookeeper == FIXED && has_zookeeper) {
            _ if self.answers.kafka.is_some() || self.answers.zookeeper.is_some() => return None,
            (true, true) => ("Kafka and ZooKeeper", "--kafka-version and --zookeeper-version name releases"),
            (true, false) => ("Kafka", "--kafka-version names a release"),
            (false, true) => ("ZooKeeper", "--zookeeper-version names a release"),
            (false, false) => return None,
        };
        Some(format!("assumed: {what} without any known defect; {option}"))
    }
}

fn without_effect(not_modelled: &[NotModelled]) -> Option<String> {
    let mut options: Vec<&str> = Vec::new();
    for found in not_modelled.iter().filter(|found| found.nearest.is_none()) {
        if !options.contains(&found.option.as_str()) {
            options.push(&found.option);
        }
    }
    (!options.is_empty()).then(|| format!("not modelled, without effect: {}", options.join(", ")))
}

fn shown(value: &str) -> &str {
    if value.is_empty() { "unset" } else { value }
}

fn and_more(count: usize) -> String {
    match count {
        0 | 1 => String::new(),
        2 => " (and in another file)".to_owned(),
        _ => format!(" (and in {} other files)", count - 1),
    }
}
