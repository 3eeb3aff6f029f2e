//! The topics that exist before the traffic begins.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::start::coordinators;
use faultline_types::id::{Topic, TopicId};
use faultline_types::kafka::admin::TopicDefinition;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties, UNCLEAN_ELECTION};

/// The default of `offsets.topic.segment.bytes` and of `transaction.state.log.segment.bytes`.
const COORDINATOR_SEGMENT_BYTES: &str = "104857600";

/// Returns the topics that a cluster's admin client creates. Unlike the model, MirrorMaker creates its own.
pub(super) fn initial(scenario: &Scenario, deployment: &Deployment) -> Vec<TopicDefinition> {
    let workload = &scenario.workload;
    let mut topics = Vec::new();

    // Each partition costs time, so a topic that nothing uses is left out.
    let is_member = |process: &Process| matches!(process.kind, ProcessKind::Consumer { group: Some(_), .. });
    if deployment.own().any(is_member) || !scenario.mirrors.is_empty() {
        topics.extend(of_coordinators(scenario, Topic::CONSUMER_OFFSETS));
    }
    if deployment.own().any(|process| process.transactional_id().is_some()) {
        topics.extend(of_coordinators(scenario, Topic::TRANSACTION_STATE));
    }

    if !workload.auto_create_topics {
        topics.extend(workload.all_topics().map(|topic| workload.definition(topic, TopicId::FIRST)));
    }
    topics
}

/// Defines an internal topic as the brokers would (`AutoTopicCreationManager`), with the replicas and the min ISR that
/// the scenario states. Returns `None` if it states neither, so that the brokers create the topic on demand.
fn of_coordinators(scenario: &Scenario, topic: Topic) -> Option<TopicDefinition> {
    let kafka = &scenario.cluster.kafka;
    let config = &kafka.brokers.first()?.config;
    let assignment = coordinators::assignment(scenario, topic);
    let min_isr = coordinators::own_min_isr(kafka, topic);
    let is_offsets = topic == Topic::CONSUMER_OFFSETS;
    let (partitions, factor) = if is_offsets {
        (config.offsets_topic_num_partitions, config.offsets_topic_replication_factor)
    } else {
        (config.transaction_state_log_num_partitions, config.transaction_state_log_replication_factor)
    };
    let is_stated = !assignment.is_empty() || is_offsets && min_isr.is_some();
    // With too few brokers the topic cannot exist, which is the cluster's failure and not an error of the run.
    if !is_stated || factor as usize > kafka.initial_brokers().count() {
        return None;
    }

    let mut properties = Properties::new();
    let mut set = |name: &str, value: &str| properties.insert(name.to_owned(), value.to_owned());
    set("cleanup.policy", "compact");
    set("segment.bytes", COORDINATOR_SEGMENT_BYTES);
    set("compression.type", if is_offsets { "producer" } else { "uncompressed" });
    if !is_offsets {
        set(UNCLEAN_ELECTION, "false");
    }
    if let Some(min_isr) = min_isr {
        set(MIN_ISR, &min_isr.to_string());
    }

    Some(TopicDefinition {
        topic,
        id: TopicId::FIRST,
        partitions: u16::try_from(partitions).unwrap_or(u16::MAX),
        replication_factor: u16::try_from(factor).unwrap_or(u16::MAX),
        assignment: assignment.iter().map(|replicas| replicas.as_slice().into()).collect(),
        properties,
    })
}
