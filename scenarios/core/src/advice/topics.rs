//! Warnings about named topics.

use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::{UNCLEAN_ELECTION, overlay};

use crate::not_simulated::first_few;
use crate::scenario::Scenario;
use crate::workload::TopicSpec;

/// Returns one warning for each kind of problem that the current cluster's named topics have.
pub(super) fn warnings(scenario: &Scenario) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    let Some(broker) = kafka.brokers.first() else { return Vec::new() };
    let config = |topic: &TopicSpec| overlay(&broker.config, &topic.properties);
    let named = |has_problem: &dyn Fn(&TopicSpec) -> bool| {
        let topics = scenario.workload.named_topics.iter().filter(|topic| has_problem(topic));
        let names: Vec<&str> = topics.map(|topic| topic.name.as_str()).collect();
        (!names.is_empty()).then(|| first_few(&names))
    };
    let capped = named(&|topic| config(topic).min_insync_replicas > topic.replication_factor.into()).map(|names| {
        format!(
            "`min.insync.replicas` exceeds the replication factor of {names}, so Kafka uses the replication factor \
             there. Raise it to get the configured durability."
        )
    });
    let ignores_unclean = kafka.is_kraft() && !kafka.kraft_release().rules().unclean_elections;
    let asks_unclean = |topic: &TopicSpec| {
        topic.properties.contains_key(UNCLEAN_ELECTION) && config(topic).unclean_leader_election_enable
    };
    let unclean = named(&|topic| ignores_unclean && asks_unclean(topic)).map(|names| {
        format!(
            "Kafka {} does not start unclean elections for {names} in KRaft mode, despite `{UNCLEAN_ELECTION}`. Use an \
             `elect-leaders` step, or upgrade to 3.9.",
            kafka.kraft_release()
        )
    });
    let site = |id: &BrokerId| kafka.broker(*id).map(|it| scenario.topology.hosts[usize::from(it.host.0)].site);
    let is_in_one_site = |replicas: &[BrokerId]| replicas.iter().all(|id| site(id) == site(&replicas[0]));
    let is_spread = !is_in_one_site(&kafka.initial_brokers().map(|broker| broker.id).collect::<Vec<_>>());
    let is_exposed =
        |topic: &TopicSpec| topic.replication_factor > 1 && topic.assignment.iter().any(|it| is_in_one_site(it));
    let exposed = named(&|topic| is_spread && is_exposed(topic)).map(|names| {
        format!(
            "partitions of {names} have all their replicas in one site, so they are unavailable without it. Reassign \
             them across sites."
        )
    });
    [capped, unclean, exposed].into_iter().flatten().collect()
}
