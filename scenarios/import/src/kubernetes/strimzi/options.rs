//! The entries of `config` that the Strimzi operator drops, with only a warning in its own log.

use crate::kubernetes::releases::Releases;
use crate::kubernetes::releases::table::{ALLOWS_SESSIONS, RESERVES_CONTROLLER, RESERVES_CORDONS};
use crate::properties::Property;
use crate::{Findings, Place};

/// `KafkaClusterSpec.FORBIDDEN_PREFIXES`, without those for security and metrics, which do not affect a run.
const KAFKA: &[&str] = &[
    "listeners",
    "advertised.",
    "broker.",
    "listener.",
    "host.name",
    "port",
    "inter.broker.listener.name",
    "log.dir",
    "zookeeper.connect",
    "zookeeper.clientCnxnSocket",
    "node.id",
    "process.roles",
    "controller.",
    "metadata.log.dir",
    "zookeeper.metadata.migration.enable",
];
/// `KafkaClusterSpec.FORBIDDEN_PREFIX_EXCEPTIONS` for those prefixes.
const EXCEPTIONS: &[&str] = &[
    "zookeeper.connection.timeout.ms",
    "controller.quorum.election.backoff.max.ms",
    "controller.quorum.election.timeout.ms",
    "controller.quorum.fetch.timeout.ms",
];
/// Further exceptions since [`ALLOWS_SESSIONS`].
const LATER_EXCEPTIONS: &[&str] =
    &["broker.session.timeout.ms", "broker.heartbeat.interval.ms", "controller.socket.timeout.ms"];
/// `ZookeeperClusterSpec.FORBIDDEN_PREFIXES`, without those for security.
const ZOOKEEPER: &[&str] =
    &["server.", "dataDir", "dataLogDir", "clientPort", "secureClientPort", "standaloneEnabled", "reconfigEnabled"];

/// Returns the entries of `spec.kafka.config` that reach the nodes, and reports the others.
pub(super) fn kafka(
    file: &str,
    mut options: Vec<Property>,
    releases: &Releases,
    findings: &mut Findings,
) -> Vec<Property> {
    options.retain(|Property { key, line, .. }| {
        let place = Place { file, line: *line };
        let is_allowed_later = LATER_EXCEPTIONS.contains(&key.as_str());
        let is_allowed = match key.as_str() {
            key if EXCEPTIONS.contains(&key) => true,
            "cordoned.log.dirs" => !releases.assume(RESERVES_CORDONS, place, findings),
            key if key.starts_with("controller.") && !releases.assume(RESERVES_CONTROLLER, place, findings) => true,
            _ if is_allowed_later => releases.assume(ALLOWS_SESSIONS, place, findings),
            key => !has_prefix(key, KAFKA),
        };
        if is_allowed {
            return true;
        }

        let advice = match key.as_str() {
            _ if is_allowed_later => " before version 0.48, which needs Kafka 4",
            "broker.rack" => "; set `spec.kafka.rack.topologyKey`",
            _ => "",
        };
        findings.warn(place, format!("`{key}` has no effect: Strimzi forbids it in `spec.kafka.config`{advice}"));
        false
    });
    options
}

/// Like [`kafka`], for `spec.zookeeper.config`.
pub(super) fn zookeeper(file: &str, mut options: Vec<Property>, findings: &mut Findings) -> Vec<Property> {
    for Property { key, line, .. } in options.extract_if(.., |option| has_prefix(&option.key, ZOOKEEPER)) {
        let text = format!("`{key}` has no effect: Strimzi forbids it in `spec.zookeeper.config`");
        findings.warn(Place { file, line }, text);
    }
    options
}

fn has_prefix(key: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| key.starts_with(prefix))
}
