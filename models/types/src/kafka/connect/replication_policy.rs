//! The naming of remote topics (`replication.policy.class`).

use crate::id::{ClusterId, Topic};
use crate::options::OptionValue;

/// A `ReplicationPolicy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum ReplicationPolicy {
    /// `DefaultReplicationPolicy`: prefixes the source alias, which keeps records from being mirrored back to their
    /// origin.
    Default,
    /// `IdentityReplicationPolicy` (KAFKA-9726): topics keep their names, so a record's origin cannot be determined.
    Identity,
}

impl ReplicationPolicy {
    /// The last entry is Strimzi's identity policy, which predates Kafka's.
    const CLASSES: [(&str, Self); 3] = [
        ("org.apache.kafka.connect.mirror.DefaultReplicationPolicy", Self::Default),
        ("org.apache.kafka.connect.mirror.IdentityReplicationPolicy", Self::Identity),
        ("io.strimzi.kafka.connect.mirror.IdentityReplicationPolicy", Self::Identity),
    ];

    /// Returns the remote topic for a topic of `source`, or `None` for topics that are never mirrored. The heartbeats
    /// topic always gets the source prefix.
    pub fn copy_of(self, topic: Topic, source: ClusterId) -> Option<Topic> {
        let copy = topic.mirrored_from(source)?;
        Some(if self == Self::Identity && topic != Topic::HEARTBEATS { topic } else { copy })
    }
}

impl OptionValue for ReplicationPolicy {
    fn parse(text: &str) -> Result<Self, String> {
        let known = Self::CLASSES.iter().find(|(class, _)| *class == text.trim());
        known.map(|(_, policy)| *policy).ok_or_else(|| format!("{} or {}", Self::CLASSES[0].0, Self::CLASSES[1].0))
    }

    fn show(&self) -> String {
        let known = Self::CLASSES.iter().find(|(_, policy)| policy == self);
        known.map_or_else(String::new, |(class, _)| (*class).to_owned())
    }
}

#[test]
fn an_identity_policy_keeps_all_names_but_that_of_heartbeats() {
    let topic = Topic(3);
    let source = ClusterId(0);
    let named = |policy: ReplicationPolicy, topic: Topic| policy.copy_of(topic, source).map(Topic::name);
    assert_eq!(named(ReplicationPolicy::Default, topic).as_deref(), Some("A.topic-3"));
    assert_eq!(named(ReplicationPolicy::Identity, topic).as_deref(), Some("topic-3"));
    assert_eq!(named(ReplicationPolicy::Identity, Topic::HEARTBEATS).as_deref(), Some("A.heartbeats"));
    assert_eq!(named(ReplicationPolicy::Identity, Topic::CONSUMER_OFFSETS), None);
}
