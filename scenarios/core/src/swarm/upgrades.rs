//! Generates upgrades of whole Kafka: a runbook, and the position of the faults within it.

use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use super::migration::is_allowed_during_migration;
use crate::Scenario;
use crate::fault::Fault;
use crate::operation::{Operation, Roll};
use crate::schedule::Planned;

/// Time before the first step. A leader that moves during a producer's first batches would fail a third of the schedules
/// through `first-batch-overtaken`, before any node is upgraded.
const LEAD_IN: Span = Span::from_secs(2);
/// Typical time for a rolling upgrade to get past one node.
const PER_NODE: Span = Span::from_secs(6);
/// Shortest time for that, besides the node's start-up.
const SHORTEST_PER_NODE: Span = Span::from_secs(1);
/// Longest time by which the faults precede the finalisation, which takes a single request.
const BEFORE_FINALISATION: Span = Span::from_secs(3);
/// Range of the time for which the operator watches the cluster after a step, in milliseconds.
const PAUSE_MS: (u64, u64) = (500, 30_000);

/// Adds the steps of an upgrade to `version` to the generated faults, and moves those into one of the steps.
pub(super) fn add_runbook(generated: &mut Vec<Planned>, scenario: &Scenario, version: &str, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("upgrade"));
    generated.retain(|planned| planned.fault.operation().is_none_or(is_allowed_during_migration));

    let (fastest_start, slowest_start) = scenario.broker_restart_time();
    let mut at = LEAD_IN;
    let mut steps = Vec::new();
    let mut windows = Vec::new();
    for operation in runbook(scenario, version, random) {
        // The faults must begin before the step ends, however quick it is. Otherwise they would not test it.
        let restarts = restarts(&operation, scenario);
        windows.push(match restarts {
            0 => (at - BEFORE_FINALISATION, BEFORE_FINALISATION),
            _ => (at, (SHORTEST_PER_NODE + fastest_start) * restarts),
        });

        steps.push(Planned { cluster: scenario.cluster_id, ..Planned::new(at, Span::ZERO, Fault::step(operation)) });
        at += (PER_NODE + slowest_start) * restarts + Span::from_ms(random.log_uniform(PAUSE_MS.0, PAUSE_MS.1));
    }

    let (start, length) = *random.pick(&windows);
    let target = start + Span::from_ms(random.within(0, length.as_ms()));
    let first = generated.iter().map(|planned| planned.at).min().unwrap_or(Span::ZERO);
    for planned in &mut *generated {
        planned.at = planned.at - first + target;
    }
    generated.extend(steps);
}

/// Picks an upgrade of all nodes or of one canary. It is finalised, rolled back, or left as it is.
fn runbook(scenario: &Scenario, version: &str, random: &mut Random) -> Vec<Operation> {
    let kafka = &scenario.cluster.kafka;
    let brokers = Vec::from_iter(kafka.initial_brokers().map(|broker| broker.id));
    let nodes = if random.chance(1, 4) { vec![*random.pick(&brokers)] } else { Vec::new() };
    let install = |version: &str| Roll { nodes: nodes.clone(), version: Some(version.to_owned()), ..Roll::default() };

    let upgrade = install(version);
    let timeout = upgrade.timeout;
    let mut steps = vec![Operation::Roll(upgrade)];
    if random.chance(1, 2) {
        steps.push(Operation::Roll(install(&kafka.version)));
    } else if nodes.is_empty() {
        steps.push(Operation::FinalizeUpgrade { version: None, timeout });
    }
    steps
}

/// Returns the number of servers that a step restarts.
fn restarts(operation: &Operation, scenario: &Scenario) -> u64 {
    let servers = scenario.deployment().own().filter(|process| process.is_server()).count();
    match operation {
        Operation::Roll(roll) if !roll.nodes.is_empty() => roll.nodes.len() as u64,
        Operation::FinalizeUpgrade { .. } if scenario.is_kraft() => 0,
        _ => servers as u64,
    }
}

#[test]
fn the_faults_begin_before_the_last_step_can_have_ended() {
    let scenario = crate::library::find("three-zones").unwrap().scenario().unwrap();
    let process = crate::fault::ProcessSelector::Controller;
    for seed in 0..200 {
        let mut planned = vec![Planned::new(Span::from_secs(9), PER_NODE, Fault::Kill { process })];
        add_runbook(&mut planned, &scenario, "4.4.0", seed);

        let last = planned.last().unwrap();
        let restarts = restarts(last.fault.operation().unwrap(), &scenario);
        let end = last.at + (SHORTEST_PER_NODE + scenario.broker_restart_time().0) * restarts;
        assert!((LEAD_IN..=end).contains(&planned[0].at), "seed {seed}: {planned:?}");
    }
}
