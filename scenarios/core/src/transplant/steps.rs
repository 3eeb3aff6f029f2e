//! Maps an operator's steps to the topics and nodes of another cluster.

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::Resource;

use crate::operation::Operation;
use crate::reduce::Renumbering;
use crate::scenario::Scenario;

/// Returns the topic of `to` that stands for a topic of `from`: the one with the same name, or else the one at the same
/// position, counting round.
pub(super) fn counterpart(topic: Topic, from: &Scenario, to: &Scenario) -> Topic {
    if topic.is_internal() {
        return topic;
    }
    let by_position = Topic(topic.0 % to.workload.topics.max(1));
    to.workload.topic_named(&from.workload.topic_name(topic)).unwrap_or(by_position)
}

/// Changes an operation of `from` so that it applies to `to`. Partitions that `to` lacks are left out.
///
/// # Errors
/// Names the node or partitions that have no counterpart.
pub(super) fn relocate(
    operation: &mut Operation,
    moves: &Renumbering,
    from: &Scenario,
    to: &Scenario,
) -> Result<(), String> {
    let controllers = |scenario: &Scenario| -> Vec<BrokerId> {
        scenario.cluster.kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|it| it.id).collect()
    };
    for node in nodes_mut(operation) {
        let controller = || controllers(from).into_iter().zip(controllers(to)).find(|(old, _)| old == node);
        let new = moves.brokers.get(node).copied().or_else(|| Some(controller()?.1));
        *node = new.ok_or_else(|| match from.cluster.kafka.broker(*node) {
            Some(broker) if broker.stands_by => {
                format!("broker {node} is on standby (`begins: by-hand`), and this cluster has no such broker there")
            }
            _ => format!("node {node} has no counterpart"),
        })?;
    }
    // A partition beyond a topic's initial ones is added by an earlier step, in both clusters.
    let exists = |topic: Topic, number: u16| {
        number < to.partitions_of(counterpart(topic, from, to)) || number >= from.partitions_of(topic)
    };
    let has_partitions = match operation {
        Operation::Reassign { moves, .. } | Operation::ExecutePlan { moves, .. } => {
            moves.retain(|(partition, _)| exists(partition.topic, partition.partition));
            !moves.is_empty()
        }
        Operation::ElectLeaders { partitions, .. }
        | Operation::CancelReassignment { partitions }
        | Operation::DeleteRecords { partitions, .. } => {
            let topic = partitions.topic;
            let means_all = partitions.numbers.is_empty();
            partitions.numbers.retain(|number| topic.is_none_or(|topic| exists(topic, *number)));
            means_all || !partitions.numbers.is_empty()
        }
        _ => true,
    };
    topics_mut(operation).into_iter().for_each(|topic| *topic = counterpart(*topic, from, to));
    if has_partitions { Ok(()) } else { Err("none of its partitions exists".to_owned()) }
}

/// Returns the topics that an operation names.
pub(crate) fn topics_mut(operation: &mut Operation) -> Vec<&mut Topic> {
    match operation {
        Operation::SetConfig { resource: Resource::Topic(topic), .. }
        | Operation::AddPartitions { topic, .. }
        | Operation::DeleteTopic { topic }
        | Operation::CreateTopic { topic } => vec![topic],
        Operation::ElectLeaders { partitions, .. }
        | Operation::CancelReassignment { partitions }
        | Operation::DeleteRecords { partitions, .. } => partitions.topic.iter_mut().collect(),
        Operation::Reassign { moves, .. } | Operation::ExecutePlan { moves, .. } => {
            moves.iter_mut().map(|(partition, _)| &mut partition.topic).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the brokers and controllers that an operation names.
fn nodes_mut(operation: &mut Operation) -> Vec<&mut BrokerId> {
    match operation {
        Operation::SetConfig { resource: Resource::Broker(broker), .. }
        | Operation::AddBroker { broker, .. }
        | Operation::DecommissionBroker { broker, .. }
        | Operation::RemoveBroker { broker }
        | Operation::ReplaceBroker { broker, .. } => vec![broker],
        Operation::Reassign { moves, .. } | Operation::ExecutePlan { moves, .. } => {
            moves.iter_mut().flat_map(|(_, replicas)| replicas).collect()
        }
        Operation::Roll(roll) => roll.nodes.iter_mut().collect(),
        _ => Vec::new(),
    }
}
