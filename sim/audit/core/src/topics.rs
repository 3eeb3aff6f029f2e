//! The effective settings of topics, which may differ from the brokers' defaults.

use faultline_scenario::Scenario;
use faultline_scenario::start::coordinators::own_min_isr;
use faultline_types::id::Topic;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::overlay;

/// Returns a topic's `min.insync.replicas`; the highest, if it depends on the leader.
pub(super) fn min_isr(cluster: &Scenario, topic: Topic) -> u32 {
    let kafka = &cluster.cluster.kafka;
    let workload = &cluster.workload;
    let on = |config: &BrokerConfig| match workload.spec(topic) {
        Some(spec) => overlay(config, &spec.properties).min_insync_replicas,
        None => own_min_isr(kafka, topic).unwrap_or(config.min_insync_replicas),
    };
    let configured = kafka.initial_brokers().map(|broker| on(&broker.config)).max().unwrap_or(1);
    if kafka.has_strict_min_isr() && !topic.is_internal() {
        configured.min(workload.replication_factor_of(topic).into())
    } else {
        configured
    }
}
