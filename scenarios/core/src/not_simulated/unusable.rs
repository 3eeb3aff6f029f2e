//! The internal topics of an imported cluster that Kafka could never create or write.
//!
//! No scenario can have a group or a transaction on such a cluster, so an import leaves them out, and its runs would
//! pass. The import lists them as not simulated instead. That entry counts only while the obstacle exists, so that a
//! changed setting removes it.

use faultline_types::id::Topic;

use super::NotSimulated;
use crate::census::Census;
use crate::scenario::Scenario;
use crate::start::coordinators::{TOPICS, own_min_isr, replication_factor, unreachable_offsets_min_isr};

/// An internal topic that accepts no write, even without a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnusableTopic {
    /// The property that decides it.
    pub setting: &'static str,
    /// A clause with the effect and its reason.
    pub problem: String,
    /// The assignment that makes the topic usable, as `KEY=VALUE`.
    pub fix: String,
}

/// Returns the entry that stands for the clients of an internal topic.
fn entry(topic: Topic) -> NotSimulated {
    NotSimulated::new(
        factor_key(topic),
        if topic == Topic::TRANSACTION_STATE { "transactions" } else { "consumer groups" },
    )
}

fn factor_key(topic: Topic) -> &'static str {
    if topic == Topic::TRANSACTION_STATE {
        "transaction.state.log.replication.factor"
    } else {
        "offsets.topic.replication.factor"
    }
}

impl UnusableTopic {
    /// Checks an internal topic of the current cluster.
    fn of(cluster: &Scenario, topic: Topic) -> Option<Self> {
        let kafka = &cluster.cluster.kafka;
        let (setting, factor) = (factor_key(topic), replication_factor(kafka, topic));
        let brokers = kafka.initial_brokers().count() as u32;
        let (effect, min_isr_key, min_isr) = if topic == Topic::TRANSACTION_STATE {
            let min_isr = own_min_isr(kafka, topic).filter(|own| *own > factor && !kafka.has_strict_min_isr());
            ("no transaction can begin", "transaction.state.log.min.isr", min_isr)
        } else {
            ("no consumer group can commit", "min.insync.replicas", unreachable_offsets_min_isr(kafka, factor))
        };

        // Before KIP-115, Kafka created the topic with as many replicas as it had brokers.
        let enforces_factor = kafka.release().is_none_or(|release| release.has("0.11.0.0"));
        let (obstacle, fix) = match min_isr {
            _ if factor > brokers && enforces_factor => {
                let noun = if brokers == 1 { "broker" } else { "brokers" };
                (format!("the cluster has {brokers} {noun}"), format!("{setting}={brokers}"))
            }
            Some(min_isr) if min_isr > brokers => {
                (format!("{min_isr_key}={min_isr}"), format!("{min_isr_key}={factor}"))
            }
            // One replica more than the minimum lets a broker fail.
            Some(min_isr) => (format!("{min_isr_key}={min_isr}"), format!("{setting}={}", brokers.min(min_isr + 1))),
            None => return None,
        };
        Some(Self { setting, problem: format!("{effect}: {setting}={factor}, but {obstacle}"), fix })
    }
}

impl Scenario {
    /// Records that the real cluster has clients of an internal topic, if the topic is unusable in the current cluster.
    pub fn note_if_unusable(&mut self, topic: Topic) {
        if UnusableTopic::of(self, topic).is_some() {
            self.add_not_simulated([entry(topic)]);
        }
    }

    /// Like [`Self::note_if_unusable`], for the groups of imported clusters. Any real cluster is taken to have groups.
    pub fn note_unusable_offsets(&mut self, censuses: &[Census]) {
        let topic = Topic::CONSUMER_OFFSETS;
        for (id, census) in Vec::from_iter(self.cluster_ids()).into_iter().zip(censuses) {
            // The brokers' setting no longer matters once the topic exists.
            let exists = census.topics.iter().any(|own| own.name == topic.name() && !own.placement.is_empty());
            if !exists && UnusableTopic::of(&self.seen_from(id), topic).is_some() {
                self.add_not_simulated([entry(topic)]);
            }
        }
    }

    /// Returns the recorded topics that are still unusable.
    pub fn unusable_topics(&self) -> Vec<UnusableTopic> {
        let mut all = Vec::new();
        for topic in TOPICS.into_iter().filter(|topic| self.not_simulated.contains(&entry(*topic))) {
            all.extend(self.cluster_ids().find_map(|id| UnusableTopic::of(&self.seen_from(id), topic)));
        }
        all
    }

    /// Returns whether an entry was recorded for a topic that has become usable since.
    pub(super) fn is_outdated(&self, listed: &NotSimulated) -> bool {
        TOPICS.into_iter().any(|topic| *listed == entry(topic))
            && self.unusable_topics().iter().all(|topic| topic.setting != listed.setting)
    }
}
