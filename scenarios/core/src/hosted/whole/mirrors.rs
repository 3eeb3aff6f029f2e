//! The mirrors that a release's dedicated MirrorMaker cannot run, and those that it only approximates.

use faultline_types::kafka::cleanup::config::Ratio;
use faultline_types::kafka::connect::{
    ConnectConfig, MirrorConfig, MirrorMode, SyncLocation, followers_can_reconfigure,
};
use faultline_types::kafka::dynamic_config::overlay;

use super::clients::producers;
use super::release::is_before;
use crate::Scenario;
use crate::extras::whole_kafka;
use crate::mirror::{Mirror, selector};

/// The first release line with `IdentityReplicationPolicy` (KAFKA-9726) and `offset-syncs.topic.location` (KIP-716).
const FIRST_WITH_IDENTITY_POLICY: (u32, u32) = (3, 0);
/// The first release line in which dedicated workers have an internal REST API (KIP-710).
const FIRST_WITH_INTERNAL_REST: (u32, u32) = (3, 5);
/// The first release line whose MirrorMaker supports exactly-once (KIP-618, KAFKA-14021).
const FIRST_WITH_EXACTLY_ONCE: (u32, u32) = (3, 5);

/// The name in `kafka_properties` for the mirrors into a cluster.
pub const PROPERTIES_OWNER: &str = "mirrors";
/// The property with which a mirror's workers write in transactions, if it is `enabled`.
pub const EXACTLY_ONCE: &str = "exactly.once.source.support";

/// Iterates over the properties that a mirror gets in addition to the modelled ones. They have no cluster's prefix.
pub fn mirror_properties<'a>(
    scenario: &'a Scenario,
    mirror: &Mirror,
) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
    let whole = whole_kafka(&scenario.cluster_with_id(mirror.to).kafka);
    let own = whole.and_then(|whole| whole.properties.get(PROPERTIES_OWNER));
    own.into_iter().flatten().map(|(name, value)| (name.as_str(), value.as_str()))
}

/// Returns whether a mirror writes in transactions.
pub fn is_exactly_once(scenario: &Scenario, mirror: &Mirror) -> bool {
    mirror_properties(scenario, mirror)
        .any(|(name, value)| name == EXACTLY_ONCE && value.eq_ignore_ascii_case("enabled"))
}

/// Lists the problems of one mirror. Each reason ends with what would be valid.
pub(super) fn problems(scenario: &Scenario, mirror: &Mirror, release: &str) -> Vec<&'static str> {
    let config = &mirror.config.connect;
    let mut found = Vec::new();
    if config.deployment_auto_restart {
        found.push("`deployment.auto.restart`: no operator restarts failed tasks; set it to `false`");
    }
    if !config.deployment_connectors_agree {
        found.push("`deployment.connectors.agree`: both connectors get the same properties; set it to `true`");
    }
    let source = scenario.seen_from(mirror.from).workload;
    if source.all_topics().any(|topic| config.deployment_new_topics.matches(&source.topic_name(topic))) {
        found.push("`deployment.new.topics`: all topics are created before the mirror starts; unset it");
    }
    if config.errors_tolerance != ConnectConfig::default().errors_tolerance {
        found.push("`errors.tolerance`: a dropped record cannot be told from a lost one; set it to `none`");
    }
    if has_compacted_source(scenario, mirror) {
        found.push(
            "compaction or tombstones: a compacted record cannot be told from a lost one; use `cleanup.policy=delete` \
             without tombstones, or exclude the topic",
        );
    }

    if is_before(release, FIRST_WITH_IDENTITY_POLICY) {
        if mirror.keeps_names() {
            found.push("`IdentityReplicationPolicy`: the release lacks it; use 3.0 or later");
        }
        if config.offset_syncs_topic_location == SyncLocation::Target {
            found.push("`offset-syncs.topic.location`: the release lacks it; use `source`, or 3.0 or later");
        }
    }
    if is_exactly_once(scenario, mirror) && is_before(release, FIRST_WITH_EXACTLY_ONCE) {
        found.push("`exactly.once.source.support`: the release's MirrorMaker lacks it; use 3.5 or later");
    }
    let is_modelled = |name: &str| MirrorConfig::table().iter().any(|(modelled, _)| modelled == name);
    if mirror_properties(scenario, mirror).any(|(name, _)| is_modelled(name)) {
        found.push("a modelled option in `kafka_properties`: the checks would not know it; use the mirror's `options`");
    }
    if lacks_internal_rest(mirror, release) {
        found.push(
            "workers that forward to their leader: the release cannot (KIP-710); use one worker, or 3.5 or later",
        );
    }
    found
}

/// Returns notes on the ways in which a mirror runs differently than in the models.
pub(super) fn notes(mirror: &Mirror, release: &str) -> Vec<String> {
    let mut notes = Vec::new();
    if mirror.config.connect.deployment_mode == MirrorMode::Connect {
        notes.push("a dedicated MirrorMaker with its internal REST API runs in place of Kafka Connect".to_owned());
    }
    if mirror.config.connect.sync_group_offsets_enabled && !mirror.stands_by {
        notes.push("MirrorMaker looks every 3 s for the consumer groups that start with the run".to_owned());
    }
    if let Some(version) = mirror.config.client_version.as_ref().filter(|version| *version != release) {
        notes.push(format!("MirrorMaker runs as Kafka {release} instead of {version}, to match the jars"));
    }
    notes
}

/// Resets the generated settings of a mirror that [`problems`] would list.
pub(crate) fn fit(mirror: &mut Mirror, release: &str) {
    mirror.config.connect.deployment_auto_restart = false;
    if is_before(release, FIRST_WITH_IDENTITY_POLICY) {
        mirror.config.connect.offset_syncs_topic_location = SyncLocation::Source;
    }
    if lacks_internal_rest(mirror, release) {
        let config = &mut mirror.config.connect;
        (config.deployment_mode, config.internal_rest) = (MirrorMode::Dedicated, false);
    }
}

fn lacks_internal_rest(mirror: &Mirror, release: &str) -> bool {
    let needs_it = mirror.workers.len() > 1 && followers_can_reconfigure(&mirror.config.connect);
    needs_it && is_before(release, FIRST_WITH_INTERNAL_REST)
}

fn has_compacted_source(scenario: &Scenario, mirror: &Mirror) -> bool {
    let source = scenario.seen_from(mirror.from);
    let (brokers, workload) = (&source.cluster.kafka.brokers, &source.workload);
    let is_mirrored = selector(scenario, mirror);
    for topic in workload.all_topics().filter(|topic| is_mirrored(&workload.topic_name(*topic))) {
        let own = workload.spec(topic).map(|spec| spec.properties.clone()).unwrap_or_default();
        if brokers.iter().any(|broker| overlay(&broker.config, &own).log_cleanup_policy.compacts) {
            return true;
        }
    }
    producers(workload).any(|config| config.record_tombstone_ratio != Ratio::ZERO)
}
