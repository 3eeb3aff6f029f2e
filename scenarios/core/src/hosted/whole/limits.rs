//! The clusters that whole Kafka cannot run. Each reason ends with what would be valid.

use std::collections::BTreeMap;

use faultline_types::kafka::start::PartitionStart;
use faultline_types::zk::config::ClientCnxnSocket;

use super::release::{self, line, modelled_version};
use super::{clients, mirrors, upgrades, verifiers};
use crate::cluster::Kafka;
use crate::extras::whole_kafka;
use crate::{Scenario, placement, start};

/// The oldest release line whose main classes and clients the deployer supports.
pub(super) const OLDEST: (u32, u32) = (2, 8);
/// The first release line in which KRaft was ready for production (KIP-833).
const FIRST_WITH_KRAFT: (u32, u32) = (3, 3);
/// The first release line whose migration to KRaft was ready for production.
const FIRST_WITH_MIGRATION: (u32, u32) = (3, 6);
/// The first release line without ZooKeeper.
pub(super) const FIRST_WITHOUT_ZOOKEEPER: (u32, u32) = (4, 0);

/// The lowest limit on a server's connections that leaves room for the probes.
const MIN_CONNECTIONS: u32 = 10;
/// Features that `kafka-storage.sh format` can set since 4.0.
const FEATURES_OF_4_0: [&str; 2] = ["eligible.leader.replicas.version", "group.version"];

/// Lists the problems of all clusters and mirrors.
pub(super) fn of_scenario(scenario: &Scenario) -> Vec<String> {
    let mut found = Vec::new();
    if scenario.has_real_clients() {
        found.push("guests or real clients: only Kafka's Java clients can reach its servers; use a `workload`".into());
    }
    for id in scenario.cluster_ids() {
        let one = scenario.seen_from(id);
        let prefix = if one.others.is_empty() { String::new() } else { format!("cluster `{}`, ", one.cluster_name) };
        found.extend(of_cluster(&one).into_iter().map(|problem| format!("{prefix}{problem}")));
    }

    let release = super::release_of(scenario).unwrap_or_default();
    for mirror in &scenario.mirrors {
        let name = scenario.name_of_mirror(mirror);
        let problems = mirrors::problems(scenario, mirror, release);
        found.extend(problems.into_iter().map(|problem| format!("mirror `{name}`, {problem}")));
    }
    found
}

fn of_cluster(scenario: &Scenario) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    if !scenario.cluster.has_kafka() {
        return vec!["no brokers: ZooKeeper runs only as a part of Kafka; add a broker".to_owned()];
    }
    let Some(whole) = whole_kafka(kafka) else {
        return vec!["models: they cannot share a run with whole Kafka; set `kafka_code=whole` for all".to_owned()];
    };

    // Until jars are given, there is no release to check.
    let mut found = if whole.release.is_empty() { Vec::new() } else { of_release(scenario, &whole.release) };
    if start::has_sizes(scenario) {
        found.push("sizes and lags in `start`: real logs start empty; remove them, and raise the load instead".into());
    }
    if start::of(scenario).is_some_and(|state| state.partitions.values().flat_map(BTreeMap::values).any(is_unsettled)) {
        found.push(
            "leaders, ISRs or reassignments in `start`: Kafka creates a partition with all replicas in sync; use \
             `start.stopped`, faults or steps"
                .into(),
        );
    }
    if placement::is_mentioned(scenario) {
        found.push("placement constraints and observers: Apache Kafka lacks them; use racks or an `assignment`".into());
    }
    if kafka.brokers.iter().any(|it| (it.stands_by || it.replacement.is_some()) && kafka.is_controller(it.id)) {
        found.push("a standby broker in a combined node: both roles share a process; use a dedicated broker".into());
    }
    if kafka.brokers.iter().any(|broker| broker.config.zookeeper_client_cnxn_socket == ClientCnxnSocket::Netty) {
        found.push("`zookeeper.clientCnxnSocket`: Netty's sockets are not simulated; use the default".into());
    }
    for (name, value) in whole.properties.values().flatten() {
        found.extend(property_problem(name, value).map(|reason| format!("`{name}` in `kafka_properties`: {reason}")));
    }
    found.extend(clients::problems(scenario));
    found.extend(verifiers::problems(scenario));
    found.extend(upgrades::problems(kafka));
    found
}

/// Returns why whole Kafka cannot run with a server's property, if it cannot.
pub fn property_problem(name: &str, value: &str) -> Option<&'static str> {
    if name == "compression.type" && !["gzip", "uncompressed", "producer"].contains(&value) {
        return Some("only gzip is supported; use `gzip`, `uncompressed` or `producer`");
    }
    let limits_connections = ["max.connections", "max.connections.per.ip"].contains(&name);
    if limits_connections && value.parse().is_ok_and(|limit: u32| limit < MIN_CONNECTIONS) {
        return Some("it would lock out the probes that watch the servers; allow at least 10 connections");
    }
    None
}

fn is_unsettled(state: &PartitionStart) -> bool {
    state.leader.is_some() || state.isr.is_some() || !state.eligible.is_empty() || !state.moving_to.is_empty()
}

/// Lists what the cluster needs and the release lacks. [`release::reader_errors`] finds the rarer features.
fn of_release(scenario: &Scenario, release: &str) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    if let Some(problem) = of_mode(kafka, release) {
        return vec![problem];
    }

    let mut found = Vec::new();
    if let Some(version) = modelled_version(kafka, release).filter(|version| *version != kafka.version) {
        found.push(format!(
            "Kafka {}: the jars decide the release; set `kafka.version={version}`, or use other jars",
            kafka.version
        ));
    }
    for bug in release::absent_bugs(&scenario.cluster) {
        found.push(format!(
            "the known bug {bug}: Kafka {release} does not have it, and a bug flag cannot change Kafka's own code; \
             remove it, or use the jars of an affected release"
        ));
    }

    if let Some(quorum) = kafka.kraft_quorum() {
        if quorum.initial.is_some() && !kafka.kraft_release().changes_voters() {
            found.push(format!("`initial_controllers`: Kafka {release} has no dynamic quorum; use 3.9 or later"));
        }
        if quorum.config.auto_join_enable && !kafka.kraft_release().rules().auto_join {
            found.push(format!("`controller.quorum.auto.join.enable`: Kafka {release} lacks it; use 4.2 or later"));
        }
        let has_observers = quorum.initial.as_ref().is_some_and(|initial| initial.len() < quorum.controllers.len());
        if quorum.config.auto_join_enable && has_observers {
            found.push("controllers that join by themselves: the checks cannot see that; use `add-controller`".into());
        }
    }
    let properties = whole_kafka(kafka).into_iter().flat_map(|whole| whole.properties.values()).flatten();
    for (name, _) in properties.filter(|(name, _)| FEATURES_OF_4_0.contains(&name.as_str())) {
        if release::is_before(release, (4, 0)) {
            found.push(format!("`{name}`: Kafka {release} lacks this feature; use 4.0 or later"));
        }
    }
    let of_members = scenario.workload.consumers.iter().map(|entry| kafka.check_member(&entry.config));
    let lacking = of_members.chain([kafka.check_transaction_feature()]).filter_map(Result::err);
    found.extend(lacking.map(|message| format!("Kafka {release}: {message}")));
    found
}

/// Returns why a release cannot run a cluster at all, if it cannot.
pub(super) fn of_mode(kafka: &Kafka, release: &str) -> Option<String> {
    let Some(line) = line(release).filter(|line| *line >= OLDEST) else {
        return Some(format!("Kafka {release}: whole Kafka needs a release from 2.8 on, such as 3.9.1"));
    };
    if kafka.is_kraft() && line < FIRST_WITH_KRAFT {
        return Some(format!("KRaft: it is only a preview in Kafka {release}; use 3.3 or later, or ZooKeeper mode"));
    }
    if kafka.migrates() && line < FIRST_WITH_MIGRATION {
        return Some(format!("the migration to KRaft: it is only a preview in Kafka {release}; use 3.6 to 3.9"));
    }
    if !kafka.is_kraft() && line >= FIRST_WITHOUT_ZOOKEEPER {
        return Some(format!(
            "ZooKeeper: Kafka {release} has no ZooKeeper mode; use `--kafka-jars 3.9.1`, or a KRaft cluster such as \
             `three-zones`"
        ));
    }
    None
}
