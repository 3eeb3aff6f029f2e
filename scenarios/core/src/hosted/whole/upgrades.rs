//! Runs with several releases of whole Kafka.
//!
//! A step names a modelled version, like a cluster. It installs the release whose nearest modelled version that is.

use super::edit;
use super::limits::{FIRST_WITHOUT_ZOOKEEPER, of_mode};
use super::release::{line, modelled_version};
use crate::Scenario;
use crate::cluster::Kafka;
use crate::extras::whole_kafka;
use crate::operation::{Operation, Roll};
use crate::schedule::Schedule;

/// Records the further releases that a scenario needs next to `release`: the `given` ones, the clients', and those of
/// any step that none of them covers. Call it before [`host`](super::host).
pub fn add_releases(scenario: &mut Scenario, schedule: &Schedule, release: &str, given: &[String]) {
    let all = scenario.in_each_cluster(|one| {
        let kafka = &mut one.cluster.kafka;
        let whole = whole_kafka(kafka).cloned().unwrap_or_default();
        // Given jars replace the recorded ones, as the first set does.
        let mut others = if given.is_empty() { whole.other_releases } else { given.to_vec() };
        others.extend(whole.client_release.filter(|own| !others.contains(own)));

        let steps = schedule.faults.iter().filter(|timed| timed.cluster == one.cluster_id);
        for version in steps.filter_map(|timed| installed_version(timed.fault.operation()?)) {
            let wanted = modelled_version(kafka, version);
            let covers = |other: &str| modelled_version(kafka, other) == wanted;
            if !covers(release) && !others.iter().any(|other| covers(other)) {
                others.extend(wanted);
            }
        }

        others.retain(|other| other != release);
        edit(kafka, |whole| whole.other_releases = others);
    });
    *scenario = all;
}

/// Returns the further releases of all clusters, without repetitions.
pub fn other_releases(scenario: &Scenario) -> Vec<String> {
    let clusters = scenario.cluster_ids().filter_map(|id| whole_kafka(&scenario.cluster_with_id(id).kafka));
    crate::hosted::support::distinct(clusters.flat_map(|whole| whole.other_releases.clone()).collect())
}

/// Returns the release that a node runs once `version` is installed on it; `None` if the cluster has no jars for that.
pub fn release_for<'a>(kafka: &'a Kafka, version: &str) -> Option<&'a str> {
    let whole = whole_kafka(kafka)?;
    let wanted = modelled_version(kafka, version)?;
    let mut releases = [&whole.release].into_iter().chain(&whole.other_releases);
    releases.find(|release| modelled_version(kafka, release).as_ref() == Some(&wanted)).map(String::as_str)
}

/// Returns the version to which a campaign upgrades a cluster: that of its first further release for servers.
pub fn target(kafka: &Kafka) -> Option<String> {
    modelled_version(kafka, for_servers(kafka).next()?)
}

fn for_servers(kafka: &Kafka) -> impl Iterator<Item = &String> {
    let whole = whole_kafka(kafka).into_iter();
    whole.flat_map(|whole| whole.other_releases.iter().filter(|it| whole.client_release.as_ref() != Some(it)))
}

fn installed_version(operation: &Operation) -> Option<&str> {
    match operation {
        Operation::Roll(Roll { version, .. }) => version.as_deref(),
        _ => None,
    }
}

/// Lists the further releases that a cluster's servers could not run. Each reason ends with what would be valid.
pub(super) fn problems(kafka: &Kafka) -> Vec<String> {
    let mut found = Vec::new();
    for release in for_servers(kafka) {
        let version = modelled_version(kafka, release).unwrap_or_default();
        let first = release_for(kafka, &version).filter(|first| first != release);
        let same = first.map(|first| format!("it and {first} both count as {version} in a step; use only one of them"));
        let reason = of_upgrade(kafka, release).or(same);
        found.extend(reason.map(|reason| format!("the upgrade to Kafka {release}: {reason}")));
    }
    found
}

/// Returns why a step cannot install its version, if it cannot.
pub(super) fn problem(kafka: &Kafka, operation: &Operation) -> Option<String> {
    let version = installed_version(operation)?;
    let whole = whole_kafka(kafka).filter(|whole| !whole.release.is_empty())?;
    match release_for(kafka, version) {
        None => Some(format!("there are no jars of Kafka {version}; add `--kafka-jars {version}`")),
        Some(release) if release == whole.release => None,
        Some(release) => of_upgrade(kafka, release),
    }
}

fn of_upgrade(kafka: &Kafka, release: &str) -> Option<String> {
    let first = &whole_kafka(kafka)?.release;
    if kafka.migrates() {
        return Some("Kafka allows no upgrade during a migration; test each on its own".to_owned());
    }
    if kafka.is_kraft() && line(release) < line(first) {
        return Some(format!(
            "it cannot read storage that {first} has formatted; give the older release to `--kafka-jars` first"
        ));
    }
    if !kafka.is_kraft() && line(release) >= Some(FIRST_WITHOUT_ZOOKEEPER) {
        let reason = "Kafka 4 has no ZooKeeper mode, so the cluster must migrate to KRaft first; test that on 3.9 alone \
                      with `fuzz --profile migration`, and the upgrade on a KRaft cluster";
        return Some(reason.to_owned());
    }
    of_mode(kafka, release)
}
