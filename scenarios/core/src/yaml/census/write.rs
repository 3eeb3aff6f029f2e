//! Writes the `census` section.

use super::{MIGRATION_FLAGS, PLATFORMS, digest, placement, workload_topics};
use crate::census::{Bootstrap, Census, CensusTopic, MigrationSettings, Platform, Unread};
use crate::scenario::Scenario;
use crate::yaml::scalar;

/// Like [`Census::to_yaml`], for the censuses of all clusters in the order of their ids.
pub fn to_yaml(censuses: &[Census], scenario: &Scenario) -> String {
    let clusters: Vec<Scenario> = scenario.cluster_ids().map(|id| scenario.seen_from(id)).collect();
    section(censuses.iter().zip(&clusters))
}

/// Writes each census for the current cluster of its scenario.
pub(crate) fn section<'a>(all: impl IntoIterator<Item = (&'a Census, &'a Scenario)>) -> String {
    let mut text = String::new();
    for (census, cluster) in all {
        let lines = lines(census, cluster);
        let is_alone = cluster.others.is_empty();
        if !is_alone && !lines.is_empty() {
            text.extend(["  - cluster: ", &scalar(&cluster.cluster_name), "\n"]);
        }
        let indent = if is_alone { "  " } else { "    " };
        text.extend(lines.iter().flat_map(|line| [indent, line, "\n"]));
    }
    if text.is_empty() { text } else { format!("census:\n{text}") }
}

fn lines(census: &Census, cluster: &Scenario) -> Vec<String> {
    let platform = PLATFORMS.iter().find(|(_, it)| *it == census.platform && *it != Platform::default());
    let mut lines = Vec::from_iter(platform.map(|(word, _)| format!("platform: {word}")));
    if census.assumes_unread {
        lines.push("assume_unread: true".to_owned());
    }
    if census.is_assumed {
        lines.push("assumed: true".to_owned());
    }
    if census.has_ephemeral_storage {
        lines.push("ephemeral_storage: true".to_owned());
    }
    if census.is_confluent_server {
        lines.push("confluent_server: true".to_owned());
    }
    lines.extend(census.controller.map(|id| format!("controller: {id}")));
    let migration = migration_entries(&census.migration);
    if !migration.is_empty() {
        lines.push(format!("migration: {{{}}}", migration.join(", ")));
    }
    let guess = |sentence: &String| {
        let keys = census.settled_by.get(sentence).map(|keys| joined(keys.iter().map(|key| scalar(key))));
        let keys = keys.map(|keys| format!(", settled_by: [{keys}]")).unwrap_or_default();
        format!("text: {}{keys}", scalar(sentence))
    };
    let bootstrap = |Bootstrap { file, brokers }: &Bootstrap| {
        format!("file: {}, brokers: [{}]", scalar(file), joined(brokers.iter().map(ToString::to_string)))
    };
    let workload = workload_topics(cluster);
    let group = |(name, sites): (&String, &Vec<String>)| {
        format!("name: {}, sites: [{}]", scalar(name), joined(sites.iter().map(|site| scalar(site))))
    };
    let voters = |(broker, voters): (_, &Vec<_>)| {
        format!("broker: {broker}, voters: [{}]", joined(voters.iter().map(ToString::to_string)))
    };
    let lists: [(&str, Vec<String>); 6] = [
        ("unread", census.unread.iter().map(unread).collect()),
        ("site_groups", census.site_groups.iter().map(group).collect()),
        ("voter_lists", census.voter_lists.iter().map(voters).collect()),
        ("guesses", census.guesses.iter().map(guess).collect()),
        ("bootstrap", census.bootstrap.iter().map(bootstrap).collect()),
        ("topics", census.topics.iter().filter_map(|it| topic(it, workload.get(&it.name))).collect()),
    ];
    for (name, entries) in lists.iter().filter(|(_, entries)| !entries.is_empty()) {
        lines.push(format!("{name}:"));
        lines.extend(entries.iter().map(|fields| format!("  - {{{fields}}}")));
    }
    lines
}

fn unread(Unread { place, problem, remedy, facts, best, worst }: &Unread) -> String {
    let mut fields = format!("place: {}, problem: {}", scalar(place), scalar(problem));
    if !remedy.is_empty() {
        fields += &format!(", remedy: {}", scalar(remedy));
    }
    if !facts.is_empty() {
        fields += &format!(", facts: [{}]", joined(facts.iter().map(|fact| fact.word().to_owned())));
    }
    for (name, settings) in [("best", best), ("worst", worst)].into_iter().filter(|(_, all)| !all.is_empty()) {
        let settings = settings.iter().map(|(key, value)| format!("{}: {}", scalar(key), scalar(value)));
        fields += &format!(", {name}: {{{}}}", joined(settings));
    }
    fields
}

/// Returns the fields of a topic, unless the workload holds all of it. `held` is the workload's topic of that name.
fn topic(topic: &CensusTopic, held: Option<&CensusTopic>) -> Option<String> {
    if held == Some(topic) {
        return None;
    }
    let mut fields = vec![
        format!("name: {}", scalar(&topic.name)),
        format!("partitions: {}", topic.partitions),
        format!("replication_factor: {}", topic.replication_factor),
    ];
    let has_options = held.map_or(!topic.properties.is_empty(), |held| held.properties != topic.properties);
    if has_options {
        let options = topic.properties.iter().map(|(name, value)| format!("{name}: {}", scalar(value)));
        fields.push(format!("options: {{{}}}", joined(options)));
    }
    fields.extend(held.map(|held| format!("workload_digest: \"{}\"", digest(held, has_options))));
    if !topic.placement.is_empty() {
        fields.push(format!("placement: \"{}\"", placement::write(&topic.placement)));
    }
    Some(fields.join(", "))
}

fn joined(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}

fn migration_entries(settings: &MigrationSettings) -> Vec<String> {
    let mut entries = Vec::new();
    let flags = [
        settings.has_generated_ids,
        settings.lacks_node_pools,
        settings.has_small_brokers,
        settings.has_confluent_operator,
        settings.lacks_version,
    ];
    for (name, is_set) in MIGRATION_FLAGS.into_iter().zip(flags) {
        if is_set {
            entries.push(format!("{name}: true"));
        }
    }
    for (name, version) in
        [("message_format", &settings.message_format), ("metadata_version", &settings.metadata_version)]
    {
        entries.extend(version.as_ref().map(|version| format!("{name}: {}", scalar(version))));
    }
    entries
}
