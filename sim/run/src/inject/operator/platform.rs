//! The conditions that a StatefulSet's controller and Strimzi's `KafkaRoller` wait for in a rolling restart.

use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::Scenario;
use faultline_scenario::roll::{needs_replica, needs_voter};
use faultline_scenario::units::say_span;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::dynamic_config::overlay;
use faultline_types::observation::StepOutcome;
use faultline_types::time::Span;

use super::admin::Task;
use super::nodes::{self, Nodes};
use super::{Abort, CONDITION_POLL, Progress, RESULT_POLL, call, plan};
use crate::inject::{Injector, POLL_INTERVAL};
use crate::member::Member;

/// A condition on one node that a platform waits for.
#[derive(Clone, Debug)]
pub(super) struct Wait {
    pub(super) node: BrokerId,
    pub(super) until: Until,
    pub(super) timeout: Span,
}

#[derive(Clone, Debug)]
pub(super) enum Until {
    /// The pod has been ready for `minReadySeconds`.
    Available,
    /// Like `Available`, for the pod after it, which is stopped. It ends without an error, so that this pod starts.
    Preceded,
    /// At most `tolerated` of these pods of its StatefulSet are unavailable (`updateStatefulSet`).
    PeersAvailable { peers: Vec<BrokerId>, tolerated: usize },
    /// No partition needs the broker for its min ISR (`KafkaAvailability.canRoll`).
    SpareReplica,
    /// The quorum does not need the controller for its majority.
    SpareVoter,
}

impl Injector {
    /// Checks a condition. Returns the time until the next check, or `None` once it is true.
    pub(super) fn await_platform(
        &self,
        &Wait { node, ref until, timeout }: &Wait,
        progress: &mut Progress,
        nodes: &Nodes,
        cluster: &Member,
        sim: &mut Simulation<Node>,
    ) -> Result<Option<Span>, Abort> {
        let now = sim.now();
        let is_over = now >= progress.since + timeout;
        let is_available = |node: BrokerId| self.supervisors.is_available(nodes.processes(node, cluster)[0], now);
        let why = match until {
            // The supervisor has yet to notice the new pod.
            Until::Available if now == progress.since => return Ok(Some(POLL_INTERVAL)),
            Until::Available | Until::Preceded if is_available(node) => None,
            Until::Preceded if is_over => None,
            Until::Available | Until::Preceded => Some(format!("node {node} is not ready")),
            Until::PeersAvailable { peers, tolerated } => {
                let unready = peers.iter().filter(|peer| !is_available(**peer)).nth(*tolerated);
                unready
                    .map(|peer| format!("the StatefulSet does not restart node {node} while node {peer} is not ready"))
            }
            Until::SpareVoter => needed_voter(node, cluster, sim),
            Until::SpareReplica => match call(Task::Request(&AdminRequest::Describe), progress, cluster, sim) {
                Some(response) => needed_replica(node, &response, &cluster.scenario),
                None => return Ok(Some(RESULT_POLL)),
            },
        };
        match why {
            Some(why) if is_over => Err(Abort(StepOutcome::TimedOut, format!("after {}, {why}", say_span(timeout)))),
            Some(_) => Ok(Some(CONDITION_POLL)),
            None => Ok(None),
        }
    }
}

fn needed_voter(node: BrokerId, cluster: &Member, sim: &Simulation<Node>) -> Option<String> {
    let initial = cluster.scenario.cluster.kafka.quorum.as_ref()?.initial.as_ref();
    let (mut voters, mut others) = (0usize, 0);
    for (id, process) in cluster.deployment.controllers().filter(|(id, _)| initial.is_none_or(|all| all.contains(id))) {
        let has_caught_up = nodes::is_ready(process, sim);
        voters += 1;
        others += usize::from(id != node && has_caught_up && !sim.is_paused(process));
    }
    needs_voter(voters, others).then(|| format!("Strimzi does not restart node {node}, which the quorum needs"))
}

fn needed_replica(node: BrokerId, response: &AdminResponse, scenario: &Scenario) -> Option<String> {
    let AdminResponse::Description { partitions, .. } = response else { return Some(plan::NO_RESPONSE.to_owned()) };
    let config = &scenario.cluster.kafka.broker(node)?.config;
    let min_isr = |topic: Topic| match scenario.workload.spec(topic) {
        Some(spec) => overlay(config, &spec.properties).min_insync_replicas as usize,
        None => config.min_insync_replicas as usize,
    };

    let needy = partitions.iter().filter(|it| it.replicas.contains(&node)).find(|it| {
        let others = it.state.isr.iter().filter(|id| **id != node).count();
        needs_replica(it.replicas.len(), others, min_isr(it.partition.topic))
    })?;
    let name = scenario.workload.partition_name(needy.partition);
    Some(format!("Strimzi does not restart broker {node}, which {name} needs for min.insync.replicas"))
}
