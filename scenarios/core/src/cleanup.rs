//! The cleanup policies of a scenario's topics.

use faultline_types::id::Topic;
use faultline_types::kafka::cleanup::config::CleanupPolicy;
use faultline_types::options::OptionValue;

use crate::Scenario;
use crate::operation::Operation;
use crate::workload::Workload;

/// Returns whether a topic of the current cluster is compacted, or a step may make it so.
pub fn has_compaction(scenario: &Scenario) -> bool {
    let compacts = |(name, value): (&String, &String)| {
        name.ends_with("cleanup.policy") && CleanupPolicy::parse(value).is_ok_and(|policy| policy.compacts)
    };
    let enables = |operation: &Operation| match operation {
        Operation::SetConfig { changes, .. } => {
            changes.iter().filter_map(|(name, value)| Some((name, value.as_ref()?))).any(compacts)
        }
        Operation::Roll(roll) => roll.properties.iter().any(compacts),
        _ => false,
    };
    scenario.cluster.kafka.brokers.iter().any(|broker| broker.config.log_cleanup_policy.compacts)
        || scenario.workload.named_topics.iter().flat_map(|topic| &topic.properties).any(compacts)
        || scenario.faults.iter().filter_map(|planned| planned.fault.operation()).any(enables)
}

/// Returns the topics from which generated steps delete records: those whose own `cleanup.policy` includes `delete`.
pub(crate) fn purgeable_topics(workload: &Workload) -> Vec<Topic> {
    let policy = |topic| CleanupPolicy::parse(workload.spec(topic)?.properties.get("cleanup.policy")?).ok();
    (0..workload.topics).map(Topic).filter(|topic| policy(*topic).is_some_and(|policy| policy.deletes)).collect()
}
