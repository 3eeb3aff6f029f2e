//! The partitions that coordinators load: their replicas, their sizes, and the rate of a load.

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::assignment::is_valid;
use faultline_types::kafka::start::InternalTopics;

use crate::census::Census;
use crate::cluster::Kafka;
use crate::extras;
use crate::scenario::Scenario;

/// The topics in which coordinators store their state.
pub const TOPICS: [Topic; 2] = [Topic::CONSUMER_OFFSETS, Topic::TRANSACTION_STATE];

/// Largest size of a partition that the log cleaner keeps compacted. It never cleans the active segment, of up to
/// 100 MiB, and may wait for as many dirty bytes as there are clean ones (`min.cleanable.dirty.ratio`).
pub const COMPACTED_SIZE: u64 = 500_000_000;

/// Factor by which a load is slower than a log recovery. Both keep one thread busy, but a load decodes every record,
/// whereas a recovery only checks batches. `docs/reference/scenarios.md` has the measurements.
pub const SLOWDOWN: u64 = 10;

/// Returns the bytes per second at which a coordinator's thread loads a partition, if its disk is fast enough.
pub fn load_rate(scenario: &Scenario) -> u64 {
    super::recovery_rate(scenario) / SLOWDOWN
}

/// Returns the number of partitions with which the current cluster creates one of [`TOPICS`].
pub(crate) fn partition_count(scenario: &Scenario, topic: Topic) -> u16 {
    let Some(broker) = scenario.cluster.kafka.brokers.first() else { return 0 };
    let count = if topic == Topic::TRANSACTION_STATE {
        broker.config.transaction_state_log_num_partitions
    } else {
        broker.config.offsets_topic_num_partitions
    };
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// Returns the replication factor with which a cluster creates one of [`TOPICS`].
pub(crate) fn replication_factor(kafka: &Kafka, topic: Topic) -> u32 {
    match kafka.brokers.first() {
        Some(broker) if topic == Topic::TRANSACTION_STATE => broker.config.transaction_state_log_replication_factor,
        Some(broker) => broker.config.offsets_topic_replication_factor,
        None => 0,
    }
}

/// Returns the `min.insync.replicas` that one of [`TOPICS`] has of its own; `None` if it has that of the brokers.
pub fn own_min_isr(kafka: &Kafka, topic: Topic) -> Option<u32> {
    match topic {
        Topic::TRANSACTION_STATE => Some(kafka.brokers.first()?.config.transaction_state_log_min_isr),
        Topic::CONSUMER_OFFSETS => extras::internal_topics(kafka)?.offsets_min_isr,
        _ => None,
    }
}

/// Like [`Kafka::unreachable_min_isr`], for `__consumer_offsets`.
pub fn unreachable_offsets_min_isr(kafka: &Kafka, replication_factor: u32) -> Option<u32> {
    match own_min_isr(kafka, Topic::CONSUMER_OFFSETS) {
        Some(own) => (own > replication_factor && !kafka.has_strict_min_isr()).then_some(own),
        None => kafka.unreachable_min_isr(replication_factor),
    }
}

/// Returns why the current cluster cannot create one of [`TOPICS`] with these replicas, if so.
pub(crate) fn misfit(scenario: &Scenario, topic: Topic, assignment: &[Vec<BrokerId>]) -> Option<String> {
    let kafka = &scenario.cluster.kafka;
    let prefix = if topic == Topic::TRANSACTION_STATE { "transaction.state.log" } else { "offsets.topic" };
    let (count, factor) = (partition_count(scenario, topic), replication_factor(kafka, topic));
    if assignment.len() != usize::from(count) {
        return Some(format!("expected {count} partitions, as in `{prefix}.num.partitions`"));
    }
    if assignment.iter().any(|replicas| replicas.len() != factor as usize || !is_valid(replicas)) {
        return Some(format!(
            "expected {factor} different brokers for each partition, as in `{prefix}.replication.factor`"
        ));
    }
    let unknown = assignment.iter().flatten().find(|id| kafka.initial_brokers().all(|broker| broker.id != **id))?;
    Some(format!("broker {unknown} is not valid; expected a broker that runs from the start"))
}

/// Returns the stated replicas of one of [`TOPICS`]. It is empty if the current cluster places them, which it also does
/// once the topic has another size or has lost a broker.
pub fn assignment(scenario: &Scenario, topic: Topic) -> &[Vec<BrokerId>] {
    match extras::internal_topics(&scenario.cluster.kafka).and_then(|stated| stated.assignments.get(&topic)) {
        Some(assignment) if misfit(scenario, topic, assignment).is_none() => assignment,
        _ => &[],
    }
}

/// Returns the stated topics of the current cluster, without the assignments that no longer fit it.
pub fn fitted(scenario: &Scenario) -> InternalTopics {
    let mut stated = extras::internal_topics(&scenario.cluster.kafka).cloned().unwrap_or_default();
    stated.assignments.retain(|topic, _| !assignment(scenario, *topic).is_empty());
    stated
}

/// States the replicas of one of [`TOPICS`], if they fit the current cluster. Returns whether they do.
pub fn assign(scenario: &mut Scenario, topic: Topic, assignment: Vec<Vec<BrokerId>>) -> bool {
    if misfit(scenario, topic, &assignment).is_some() {
        return false;
    }
    let mut stated = fitted(scenario);
    stated.assignments.insert(topic, assignment);
    extras::set_internal_topics(&mut scenario.cluster.kafka, stated);
    true
}

/// Gives `__consumer_offsets` a `min.insync.replicas`. With `None` or the value of all brokers, it follows theirs.
pub fn set_offsets_min_isr(kafka: &mut Kafka, min_isr: Option<u32>) {
    let mut stated = extras::internal_topics(kafka).cloned().unwrap_or_default();
    stated.offsets_min_isr = min_isr.filter(|own| kafka.brokers.iter().any(|it| it.config.min_insync_replicas != *own));
    extras::set_internal_topics(kafka, stated);
}

/// Lets the current cluster create [`TOPICS`] from its brokers' properties alone. Their partitions keep their sizes.
pub fn clear(scenario: &mut Scenario) {
    if extras::internal_topics(&scenario.cluster.kafka).is_none() {
        return;
    }
    extras::set_internal_topics(&mut scenario.cluster.kafka, InternalTopics::default());
    if let Some(state) = super::clear(scenario) {
        super::set(scenario, state);
    }
}

/// Returns whether this is the name of one of [`TOPICS`].
pub fn is_their_topic(name: &str) -> bool {
    TOPICS.iter().any(|topic| topic.name() == name)
}

/// Gives the current cluster the census's sizes of each of [`TOPICS`] that has a partition above [`COMPACTED_SIZE`].
pub fn adopt_sizes(scenario: &mut Scenario, census: &Census) {
    for topic in census.topics.iter().filter(|topic| is_their_topic(&topic.name)) {
        if topic.placement.iter().all(|partition| partition.size <= COMPACTED_SIZE) {
            continue;
        }
        let mut state = super::clear(scenario).unwrap_or_default();
        let stated = state.partitions.entry(topic.name.clone()).or_default();
        for (number, partition) in (0..=u16::MAX).zip(&topic.placement) {
            stated.entry(number).or_default().size = partition.size;
        }
        super::set(scenario, state);
    }
}
