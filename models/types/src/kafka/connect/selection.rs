//! The topics that a flow mirrors (`MirrorSourceConnector.shouldReplicateTopic`).

use super::ConnectConfig;
use crate::kafka::kraft::rules::KraftRelease;

/// The default of `topics.exclude` since KIP-1074.
pub(super) const NARROW_EXCLUSIONS: &str = r"mm2.*\.internal, .*\.replica, __.*";

/// Returns whether a release mirrors users' topics that end in `internal` (KIP-1074). `None` means 3.6 or older.
pub(super) fn mirrors_internal_suffix(release: Option<KraftRelease>) -> bool {
    release.is_some_and(|release| release.rules().supported_version.major >= 4)
}

/// Returns whether a flow into the cluster with the alias `target` mirrors a topic other than `heartbeats`.
pub fn is_mirrored(config: &ConnectConfig, release: Option<KraftRelease>, target: &str, topic: &str) -> bool {
    config.copies(topic) && !is_internal(release, topic) && !is_cycle(config, target, topic)
}

/// Returns whether a topic's name says that it came from `target` (`MirrorSourceConnector.isCycle`).
pub fn is_cycle(config: &ConnectConfig, target: &str, topic: &str) -> bool {
    // An import writes aliases in lower case.
    !config.keeps_names() && topic.rsplit('.').skip(1).any(|alias| alias.eq_ignore_ascii_case(target))
}

/// Returns whether a topic is one of MirrorMaker's own.
pub fn is_own_topic(topic: &str) -> bool {
    topic.starts_with("mm2") && topic.ends_with(".internal") || topic.ends_with(".checkpoints.internal")
}

/// `ReplicationPolicy.isInternalTopic`, which no filter overrides.
fn is_internal(release: Option<KraftRelease>, topic: &str) -> bool {
    if topic.starts_with("__") || topic.starts_with('.') || is_own_topic(topic) {
        return true;
    }
    !mirrors_internal_suffix(release) && (topic.ends_with(".internal") || topic.ends_with("-internal"))
}

#[test]
fn topics_are_selected_as_kafkas_connector_selects_them() {
    for line in include_str!("../../../../../tests/kafka-tables/mirror-topics.tsv").lines().skip(2) {
        let [included, excluded, verdicts, releases] = Vec::from_iter(line.split('\t'))[..] else { panic!("{line}") };
        for version in releases.split(' ') {
            let release = Some(KraftRelease::parse(version).unwrap());
            let mut config = super::MirrorConfig::of_release(release).connect;
            for (name, value) in [("topics", included), ("topics.exclude", excluded)] {
                if value != "-" {
                    config.set(name, value).unwrap();
                }
            }

            for (sign, topic) in verdicts.split(' ').map(|verdict| verdict.split_at(1)) {
                assert_eq!(is_mirrored(&config, release, "B", topic), sign == "+", "{topic} on {version}: {line}");
            }
        }
    }
}
