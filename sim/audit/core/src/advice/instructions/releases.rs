//! The releases and platforms that have the properties which a fix may set.

use faultline_scenario::Scenario;
use faultline_scenario::census::Platform;
use faultline_types::kafka::profile::ClientProfile;

use super::libraries_of;
use crate::advice::target::Target;
use crate::platform::{lowest_ms, release};
use crate::subject::Subject;

const SERVERS: [(&str, &str); 4] = [
    // KIP-835.
    ("metadata.max.idle.interval.ms", "3.3.0"),
    // KIP-890.
    ("transaction.partition.verification.enable", "3.6.0"),
    ("transaction.version", "4.0.0"),
    // KIP-848.
    ("group.consumer.session.timeout.ms", "4.0.0"),
];
const JAVA_CLIENTS: [(&str, &str); 3] = [
    // KIP-91.
    ("delivery.timeout.ms", "2.1.0"),
    // KIP-601.
    ("socket.connection.setup.timeout.ms", "2.7.0"),
    // KIP-899.
    ("metadata.recovery.strategy", "3.8.0"),
];
const MIRRORS: [(&str, &str); 2] = [
    // KIP-545.
    ("sync.group.offsets.enabled", "2.7.0"),
    // KIP-710.
    ("dedicated.mode.enable.internal.rest", "3.5.0"),
];

/// Names the release that a setting needs, if the cluster's is older. Clients and mirrors are taken to have the
/// cluster's release, as in a run.
pub(super) fn needed(target: Target<'_>, cluster: &Scenario) -> Option<String> {
    let (table, name, software) = match target {
        Target::Server(name) => (&SERVERS[..], name, "Kafka"),
        Target::Client(client, name) if libraries_of(client, cluster).contains(&ClientProfile::Java) => {
            (&JAVA_CLIENTS[..], name, "Java clients of Kafka")
        }
        Target::Mirror(name) => (&MIRRORS[..], name, "MirrorMaker"),
        _ => return None,
    };
    let (_, first) = table.iter().find(|(property, _)| *property == name)?;
    if release(cluster)?.has(first) { None } else { Some(format!("{software} {first} or later, for {name}")) }
}

/// Says so if the platform does not let its users give a timeout this value.
pub(super) fn other_platform(target: Target<'_>, value: &str, subject: &Subject) -> Option<String> {
    let Target::Server(name) = target else { return None };
    let is_of_failover = name.ends_with(".session.timeout.ms") && !name.starts_with("group.")
        || ["replica.lag.time.max.ms", "replica.socket.timeout.ms", "controller.quorum.fetch.timeout.ms"]
            .contains(&name);
    let lowest = lowest_ms(subject.census.platform, &subject.scenario, name);
    match subject.census.platform {
        Platform::Msk
            if is_of_failover && lowest.is_none_or(|lowest| value.parse().is_ok_and(|ms: u64| ms < lowest)) =>
        {
            Some(format!("another platform: MSK does not accept {name}={value}"))
        }
        Platform::Strimzi if lowest.is_none() => {
            Some(format!("a Strimzi release for Kafka 4.1 or later, which accepts {name}"))
        }
        _ => None,
    }
}
