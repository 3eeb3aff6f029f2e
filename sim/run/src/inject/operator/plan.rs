//! Decisions that an operator derives from a description of the cluster: conditions, throttles and replica moves.

use faultline_scenario::operation::Condition;
use faultline_scenario::workload::Workload;
use faultline_scenario::{Scenario, placement};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::assignment::except;
use faultline_types::kafka::dynamic_config::{PropertyChanges, Resource, Throttle};
use faultline_types::kafka::protocol::PartitionLeadership;

/// The description of a request that timed out.
pub(super) const NO_RESPONSE: &str = "the admin client got no response within 60 s";

/// Each partition's target replicas.
pub(super) type Moves = Vec<(TopicPartition, Vec<BrokerId>)>;

/// Returns why a condition is not true yet, or `None` if it is and the broker `live` is live.
pub(super) fn unmet(
    until: Condition,
    live: Option<BrokerId>,
    response: &AdminResponse,
    scenario: &Scenario,
) -> Option<String> {
    let workload = &scenario.workload;
    let report = |ids: Vec<TopicPartition>, state: &str| {
        let verb = if ids.len() == 1 { "is" } else { "are" };
        ids.first().map(|first| format!("{} {verb} {state}", some(*first, ids.len(), workload)))
    };
    match response {
        AdminResponse::Reassignments(moves) => {
            report(moves.iter().map(|(id, _)| *id).collect(), "still being reassigned")
        }
        AdminResponse::Description { brokers, partitions } => {
            if let Some(broker) = live.filter(|broker| !brokers.contains(broker)) {
                return Some(format!("broker {broker} is not live"));
            }
            let select = |wanted: &dyn Fn(&PartitionLeadership) -> bool| {
                partitions.iter().filter(|it| wanted(it)).map(|it| it.partition).collect()
            };
            let offline = || report(select(&|it| !it.state.leader.is_some_and(|id| brokers.contains(&id))), "offline");
            let constraints = placement::of_all(scenario);
            let lags = |it: &PartitionLeadership| {
                let observers =
                    constraints.get(&it.partition.topic).map_or(&[][..], |own| own.observers_of(&it.replicas));
                it.replicas.iter().any(|id| !it.state.isr.contains(id) && !observers.contains(id))
            };
            let lagging = || report(select(&lags), "under-replicated");
            match until {
                Condition::NoUnderReplicated => offline().or_else(lagging),
                Condition::NoOffline => offline(),
                Condition::NoReassignments | Condition::Reachable => None,
            }
        }
        _ => Some(NO_RESPONSE.to_owned()),
    }
}

/// Returns the properties that throttle `moves` (`ReassignPartitionsCommand.modifyReassignmentThrottle`): the current
/// replicas as leaders, the new ones as followers, and the rate on all of their brokers.
pub(super) fn throttles(
    moves: &Moves,
    rate: u64,
    described: &[PartitionLeadership],
) -> ChunkedMap<Resource, PropertyChanges> {
    let current: ChunkedMap<_, _> = described.iter().map(|it| (it.partition, &it.replicas)).collect();
    let mut configs: ChunkedMap<Resource, PropertyChanges> = ChunkedMap::new();
    for (id, target) in moves {
        let Some(sources) = current.get(id) else { continue };
        for (side, brokers) in [(Throttle::Leader, &sources[..]), (Throttle::Follower, &except(target, sources))] {
            for broker in brokers {
                let of_topic = configs.entry(Resource::Topic(id.topic)).or_default();
                let list = of_topic.entry(side.replicas_property().to_owned()).or_default().get_or_insert_default();
                *list += &format!("{}{}:{broker}", if list.is_empty() { "" } else { "," }, id.partition);
                let rates = Throttle::ALL.map(|side| (side.rate_property().to_owned(), Some(rate.to_string())));
                configs.insert(Resource::Broker(*broker), rates.into());
            }
        }
    }
    configs
}

/// Plans the moves that take all replicas off `leaving`. Each goes to the live broker with the fewest replicas, first
/// in the same rack, and then in a rack that the partition does not use yet.
pub(super) fn drain(
    leaving: BrokerId,
    live: &[BrokerId],
    described: &[PartitionLeadership],
    scenario: &Scenario,
) -> Result<Moves, String> {
    let rack = |id: BrokerId| scenario.cluster.kafka.broker(id).and_then(|broker| broker.config.rack.as_ref());
    let mut load: ChunkedMap<BrokerId, usize> = ChunkedMap::new();
    described.iter().flat_map(|it| it.replicas.iter()).for_each(|id| *load.entry(*id).or_default() += 1);
    let mut moves = Moves::new();
    for PartitionLeadership { partition, replicas, .. } in described.iter().filter(|it| it.replicas.contains(&leaving))
    {
        let used: ChunkedSet<_> = replicas.iter().filter_map(|id| Some(&rack(*id)?.0)).collect();
        let cost = |id: &BrokerId| {
            let is_used = rack(*id).is_some_and(|rack| used.contains(&rack.0));
            (rack(*id) != rack(leaving), is_used, load.get(id).copied().unwrap_or(0))
        };
        let Some(new) = except(live, replicas).iter().copied().min_by_key(cost) else {
            let name = scenario.workload.partition_name(*partition);
            return Err(format!("every other live broker already has a replica of {name}"));
        };
        *load.entry(new).or_default() += 1;
        moves.push((*partition, replicas.iter().map(|id| if *id == leaving { new } else { *id }).collect()));
    }
    Ok(moves)
}

/// Returns `orders-0` or `orders-0 and 2 more partitions`.
pub(super) fn some(first: TopicPartition, total: usize, workload: &Workload) -> String {
    let name = workload.partition_name(first);
    if total > 1 { format!("{name} and {}", counted(total - 1, "more partition")) } else { name }
}

/// Returns `1 partition` or `2 partitions`.
pub(super) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
