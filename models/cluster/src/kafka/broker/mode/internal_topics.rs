//! The topics that a broker creates for its coordinators. A scenario may state how they exist in the real cluster.

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties};
use faultline_types::opaque::{self, StoredTopics};

use crate::kafka::transaction::transaction_topic_properties;

/// Returns the properties with which a broker creates a topic; none for a topic of an application.
pub(super) fn properties(config: &BrokerConfig, topic: Topic) -> Properties {
    let offsets_min_isr = opaque::topics(&config.internal_topics).and_then(|stated| stated.offsets_min_isr);
    match (topic, offsets_min_isr) {
        (Topic::TRANSACTION_STATE, _) => transaction_topic_properties(config),
        (Topic::CONSUMER_OFFSETS, Some(min_isr)) => Properties::from([(MIN_ISR.to_owned(), min_isr.to_string())]),
        _ => Properties::new(),
    }
}

/// Returns the stated replicas of a topic's partitions; empty if the cluster places them.
pub(super) fn assignment(stated: &StoredTopics, topic: Topic) -> &[Vec<BrokerId>] {
    opaque::topics(stated).and_then(|stated| stated.assignments.get(&topic)).map_or(&[], Vec::as_slice)
}
