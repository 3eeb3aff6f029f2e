//! Rolling restarts as a StatefulSet's controller and Strimzi's `KafkaRoller` do them.

use std::cmp::Reverse;

use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::Scenario;
use faultline_scenario::operation::Roll;
use faultline_scenario::supervisor::{Platform, timers};
use faultline_scenario::units::say_span;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::dynamic_config::overlay;
use faultline_types::observation::StepOutcome;
use faultline_types::time::Span;

use super::nodes::Nodes;
use super::{Abort, Action, CONDITION_POLL, Progress, RESULT_POLL, call, plan};
use crate::inject::{Injector, POLL_INTERVAL};
use crate::member::Member;

/// A condition on one node that a platform waits for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wait {
    node: BrokerId,
    until: Until,
    timeout: Span,
}

#[derive(Clone, Copy, Debug)]
enum Until {
    /// The pod has been ready for `minReadySeconds`.
    Available,
    /// The other pods of its StatefulSet are available (`updateStatefulSet`).
    PeersAvailable,
    /// No partition needs the broker for its min ISR (`KafkaAvailability.canRoll`).
    SpareReplica,
    /// The quorum does not need the controller for its majority.
    SpareVoter,
}

/// Returns the platform that rolls a node, unless the step has a condition of its own.
fn platform(roll: &Roll, node: BrokerId, scenario: &Scenario) -> Option<Platform> {
    let platform = timers(&scenario.cluster.kafka, node)?.platform;
    let has_procedure = matches!(platform, Platform::StatefulSet | Platform::Strimzi);
    if has_procedure && roll.until == Roll::default().until { Some(platform) } else { None }
}

/// Puts the nodes in the platform's order. Dedicated controllers stay first, and Strimzi counts combined nodes too.
pub(super) fn sort(nodes: &mut [BrokerId], roll: &Roll, active: Option<BrokerId>, scenario: &Scenario) {
    nodes.sort_by_key(|&node| {
        let platform = platform(roll, node, scenario);
        let is_deferred = platform == Some(Platform::Strimzi) && Some(node) == active;
        let ordinal = if platform == Some(Platform::StatefulSet) { Some(node) } else { None };
        let kafka = &scenario.cluster.kafka;
        let is_first = kafka.broker(node).is_none() || platform == Some(Platform::Strimzi) && kafka.is_controller(node);
        (!is_first, is_deferred, Reverse(ordinal))
    });
}

/// Surrounds the `restart` of a node with its platform's waits; `None` if no platform rolls it.
pub(super) fn with_waits(restart: &[Action], roll: &Roll, node: BrokerId, scenario: &Scenario) -> Option<Vec<Action>> {
    let kafka = &scenario.cluster.kafka;
    let wait = |until| Action::Platform(Wait { node, until, timeout: roll.timeout });
    let mut actions = Vec::new();
    if platform(roll, node, scenario)? == Platform::Strimzi {
        if kafka.is_controller(node) {
            actions.push(wait(Until::SpareVoter));
        }
        if kafka.broker(node).is_some() {
            actions.push(wait(Until::SpareReplica));
        }
    } else {
        actions.push(wait(Until::PeersAvailable));
    }
    actions.extend_from_slice(restart);
    actions.push(wait(Until::Available));
    Some(actions)
}

impl Injector {
    /// Checks a condition. Returns the time until the next check, or `None` once it is true.
    pub(super) fn await_platform(
        &self,
        Wait { node, until, timeout }: Wait,
        progress: &mut Progress,
        nodes: &Nodes,
        cluster: &Member,
        sim: &mut Simulation<Node>,
    ) -> Result<Option<Span>, Abort> {
        let why = match until {
            // The supervisor has yet to notice the new pod.
            Until::Available if sim.now() == progress.since => return Ok(Some(POLL_INTERVAL)),
            Until::Available if self.supervisors.is_available(nodes.processes(node, cluster)[0], sim.now()) => None,
            Until::Available => Some(format!("node {node} is not ready")),
            Until::PeersAvailable => {
                let is_unready =
                    |peer: &BrokerId| !self.supervisors.is_available(nodes.processes(*peer, cluster)[0], sim.now());
                let unready = peers(node, cluster).into_iter().find(is_unready);
                unready
                    .map(|peer| format!("the StatefulSet does not restart node {node} while node {peer} is not ready"))
            }
            Until::SpareVoter => needed_voter(node, cluster, sim),
            Until::SpareReplica => match call(|admin| admin.submit(AdminRequest::Describe), progress, cluster, sim) {
                Some(response) => needed_replica(node, &response, &cluster.scenario),
                None => return Ok(Some(RESULT_POLL)),
            },
        };
        match why {
            Some(why) if sim.now() >= progress.since + timeout => {
                Err(Abort(StepOutcome::TimedOut, format!("after {}, {why}", say_span(timeout))))
            }
            Some(_) => Ok(Some(CONDITION_POLL)),
            None => Ok(None),
        }
    }
}

/// Returns the pods that must be available before a StatefulSet restarts `node`. Nodes with equal roles form one set.
fn peers(node: BrokerId, cluster: &Member) -> Vec<BrokerId> {
    let kafka = &cluster.scenario.cluster.kafka;
    let roles = |id| (kafka.broker(id).is_some(), kafka.is_controller(id));
    let is_parallel = timers(kafka, node).is_some_and(|timers| timers.is_parallel);
    let initial = kafka.quorum.as_ref().and_then(|quorum| quorum.initial.as_ref());

    let mut peers = Vec::from_iter(kafka.initial_brokers().map(|broker| broker.id));
    peers.extend(
        cluster.deployment.controllers().map(|(id, _)| id).filter(|id| initial.is_none_or(|all| all.contains(id))),
    );
    peers.retain(|peer| roles(*peer) == roles(node) && (*peer > node || !is_parallel));
    peers
}

fn needed_voter(node: BrokerId, cluster: &Member, sim: &Simulation<Node>) -> Option<String> {
    let initial = cluster.scenario.cluster.kafka.quorum.as_ref()?.initial.as_ref();
    let (mut voters, mut others) = (0usize, 0);
    for (id, process) in cluster.deployment.controllers().filter(|(id, _)| initial.is_none_or(|all| all.contains(id))) {
        let has_caught_up = matches!(sim.process(process), Node::Controller(it) if it.has_caught_up());
        voters += 1;
        others += usize::from(id != node && has_caught_up && sim.is_up(process) && !sim.is_paused(process));
    }
    // One or two voters could otherwise never be restarted.
    let needed = (voters / 2 + 1).min(voters.saturating_sub(1));
    (others < needed).then(|| format!("Strimzi does not restart node {node}, which the quorum needs"))
}

fn needed_replica(node: BrokerId, response: &AdminResponse, scenario: &Scenario) -> Option<String> {
    let AdminResponse::Description { partitions, .. } = response else { return Some(plan::NO_RESPONSE.to_owned()) };
    let config = &scenario.cluster.kafka.broker(node)?.config;
    let min_isr = |topic: Topic| match scenario.workload.spec(topic) {
        Some(spec) => overlay(config, &spec.properties).min_insync_replicas as usize,
        None => config.min_insync_replicas as usize,
    };

    let needy = partitions.iter().filter(|it| it.replicas.contains(&node)).find(|it| {
        let min_isr = min_isr(it.partition.topic);
        // Strimzi accepts the outage of a partition that has no replica to spare.
        it.replicas.len() > min_isr && it.state.isr.iter().filter(|id| **id != node).count() < min_isr
    })?;
    let name = scenario.workload.partition_name(needy.partition);
    Some(format!("Strimzi does not restart broker {node}, which {name} needs for min.insync.replicas"))
}
