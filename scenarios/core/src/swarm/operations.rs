//! Prepares configurations for operations, and places generated faults around a user's own steps.

use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use crate::expect::{Bound, Gauge};
use crate::operation::Operation;
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::workload::TopicSpec;

/// RNG stream of a configuration for its standby and replacement brokers.
const STREAM: u64 = 10;
/// RNG stream of a seed for the position of its faults.
const SHIFT_STREAM: u64 = 4 << 32;
/// Longest time by which the first fault precedes a step.
const LEAD: Span = Span::from_secs(20);

/// Gives a generated cluster a standby broker and a replacement host, each in some of the configurations.
pub(super) fn add_spares(scenario: &mut Scenario, config_number: u64) {
    let mut random = Random::new(config_number, Purpose::World, STREAM);
    let kafka = &mut scenario.cluster.kafka;
    let dedicated: Vec<usize> =
        (0..kafka.brokers.len()).filter(|at| !kafka.is_controller(kafka.brokers[*at].id)).collect();
    let (Some(&first), Some(&last)) = (dedicated.first(), dedicated.last()) else { return };
    if random.chance(1, 2) && kafka.brokers[first].host != scenario.workload.admin {
        kafka.brokers[first].replacement = Some(scenario.workload.admin);
    }
    if random.chance(1, 2) && kafka.brokers.len() > usize::from(scenario.workload.replication_factor) {
        kafka.brokers[last].stands_by = true;
        let running = Bound::exactly(kafka.brokers.len() as u64 - 1);
        let counts = scenario.expect.steady_state.iter_mut().filter(|(gauge, _)| *gauge == Gauge::Brokers);
        counts.for_each(|(_, bound)| *bound = running);
    }
}

/// Gives the topics of some generated clusters their own `cleanup.policy`, which permits steps to delete their records.
pub(super) fn allow_purges(scenario: &mut Scenario, config_number: u64) {
    let is_compacted = scenario.cluster.kafka.brokers.iter().any(|broker| broker.config.log_cleanup_policy.compacts);
    let workload = &mut scenario.workload;
    // Exactly-once processing has no meaning for deleted input.
    let is_suitable = workload.named_topics.is_empty() && workload.transforms().next().is_none() && !is_compacted;
    if !is_suitable || workload.topics == 0 || !Random::new(config_number, Purpose::World, named("purges")).chance(1, 6)
    {
        return;
    }

    let spec = |topic| TopicSpec {
        name: workload.topic_name(topic),
        partitions: workload.partitions,
        replication_factor: workload.replication_factor,
        assignment: Vec::new(),
        properties: [("cleanup.policy".to_owned(), "delete".to_owned())].into(),
    };
    let topics = workload.all_topics().map(spec).collect();
    workload.set_topics(topics);
}

/// Moves generated faults together, so that the first starts shortly before or during one of the scenario's steps. One
/// seed in eight keeps their times, for the steps that take much longer than expected.
pub(super) fn place_around_steps(faults: &mut [Planned], scenario: &Scenario, seed: u64) {
    let mut random = Random::new(seed, Purpose::Schedule, SHIFT_STREAM);
    let mut end = Span::ZERO;
    let window = |planned: &Planned| {
        let start = planned.at.max(end);
        let length = typical_length(planned.fault.operation()?, scenario);
        end = start + length;
        Some((start, length))
    };
    let windows: Vec<(Span, Span)> = scenario.faults.iter().filter_map(window).collect();
    let Some(first) = faults.iter().map(|fault| fault.at).min() else { return };
    if windows.is_empty() || random.chance(1, 8) {
        return;
    }
    let (start, length) =
        windows[random.weighted(&windows.iter().map(|(_, length)| length.as_ms()).collect::<Vec<_>>())];
    let target = match random.chance(1, 4) {
        true => start.saturating_sub(Span::from_ms(random.log_uniform(1, LEAD.as_ms()))),
        false => start + Span::from_ms(random.log_uniform(10, length.as_ms())),
    };
    for fault in faults {
        fault.at =
            (fault.at - first + target).min(scenario.phases.faults.saturating_sub(fault.last_event() - fault.at));
    }
}

/// Estimates how long a step and its effects last in a healthy cluster.
fn typical_length(operation: &Operation, scenario: &Scenario) -> Span {
    let per_restart = Span::from_secs(if scenario.is_kraft() { 12 } else { 2 }) + scenario.broker_restart_time().1;
    let brokers = scenario.cluster.kafka.brokers.len();
    match operation {
        Operation::Roll(roll) if !roll.nodes.is_empty() => per_restart * roll.nodes.len() as u64,
        Operation::Roll(_) => per_restart * brokers as u64,
        Operation::Migrate(step) => per_restart * 2 * brokers as u64 * step.goal.earlier().count().max(1) as u64,
        Operation::FinalizeUpgrade { .. } if !scenario.is_kraft() => per_restart * brokers as u64,
        Operation::Reassign { throttle: Some(_), .. }
        | Operation::ExecutePlan { throttle: Some(_), .. }
        | Operation::DecommissionBroker { throttle: Some(_), .. } => Span::from_secs(30),
        Operation::AddBroker { .. } | Operation::ReplaceBroker { .. } | Operation::DecommissionBroker { .. } => {
            per_restart
        }
        _ => Span::from_secs(2),
    }
}
