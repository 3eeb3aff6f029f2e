//! Simulates an operator who changes the metadata quorum's voters (`kafka-metadata-quorum.sh`) or enables such changes
//! (`kafka-features.sh`).

use faultline_cluster::hosted::ControllerStatus;
use faultline_cluster::kafka::Timer as KafkaTimer;
use faultline_cluster::kafka::kraft::KraftTimer;
use faultline_cluster::kafka::kraft::server;
use faultline_cluster::messages::Timer;
use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::Fault;
use faultline_types::id::ProcessId;
use faultline_types::kafka::kraft::voters::{Replica, VoterChange, VoterChangeEnd};
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use super::{Injector, Step};
use crate::member::Member;
use crate::whole::{self, Order, QuorumChange};

/// `retry.backoff.ms` of the Kafka command-line tool.
const POLL_INTERVAL: Span = Span::from_ms(100);
/// `default.api.timeout.ms`, after which the tool gives up.
const API_TIMEOUT: Span = Span::from_secs(60);

/// An operator's request that awaits its response.
#[derive(Clone, Debug)]
pub(super) struct VoterRequest {
    /// The controller to add or remove. For a version upgrade, this is an arbitrary controller.
    controller: ProcessId,
    since: Instant,
    /// The leader that received the request, with its incarnation.
    leader: Option<(ProcessId, u32)>,
}

impl Injector {
    /// Starts the request by looking for the leader, or leaves it to Kafka's own admin client.
    pub(super) fn start_voter_request(
        &mut self,
        index: usize,
        controller: ProcessId,
        cluster: &Member,
        sim: &Simulation<Node>,
    ) {
        if whole::is_whole(&cluster.scenario) {
            let change = match self.faults[index].fault {
                Fault::AddController { .. } => QuorumChange::AddVoter,
                Fault::RemoveController { .. } => QuorumChange::RemoveVoter,
                _ => QuorumChange::UpgradeVersion,
            };
            let admin = cluster.deployment.admin().expect("a cluster with brokers has an admin client");
            return whole::order(sim, admin, Order::ChangeQuorum(change, controller));
        }

        self.voter_requests.insert(index, VoterRequest { controller, since: sim.now(), leader: None });
        self.steps.insert((sim.now(), Step::LooksAtQuorum(index)), ());
    }

    /// Polls for the response, or for a leader to send the request to. If the leader has resigned meanwhile, retries.
    pub(super) fn poll_voter_change(&mut self, index: usize, deployment: &Deployment, sim: &mut Simulation<Node>) {
        let Some(VoterRequest { controller, since, leader }) = self.voter_requests.get(&index).cloned() else { return };
        let end = leader.and_then(|(leader, leader_incarnation)| {
            let is_there = sim.is_up(leader) && sim.incarnation(leader) == leader_incarnation;
            let lost = Some(VoterChangeEnd::LeaderGone);
            if is_there { status(sim, leader)?.voter_change_end } else { lost }
        });
        let is_answered = end.is_some_and(|end| end != VoterChangeEnd::LeaderGone);
        if is_answered {
            self.voter_requests.remove(&index);
            return;
        }
        let fault = &self.faults[index].fault;
        let adds = matches!(fault, Fault::AddController { .. });
        let upgrades = matches!(fault, Fault::UpgradeKraftVersion);
        let own = |sim: &Simulation<Node>| status(sim, controller).map(|status| status.replica);
        let change = |replica| if adds { VoterChange::Add(replica) } else { VoterChange::Remove(replica) };
        if sim.now() - since >= API_TIMEOUT {
            self.voter_requests.remove(&index);
            let end = VoterChangeEnd::NoLeader;
            if upgrades {
                sim.observe(controller, Observation::KraftVersionUpgrade { end });
            } else if let Some(replica) = own(sim) {
                sim.observe(controller, Observation::QuorumVoterChange { change: change(replica), end });
            }
            return;
        }
        if leader.is_none() || end.is_some() {
            let leader = newest_leader(deployment, sim);
            // To remove a voter, use the directory id that the quorum has on record.
            let listed = |replica: Replica| {
                let voters = leader.and_then(|leader| status(sim, leader)).map(|status| status.voters);
                voters.filter(|_| !adds).and_then(|voters| voters.of(replica.node)).unwrap_or(replica)
            };
            let change = || own(sim).map(listed).map(change).map(KraftTimer::ChangeVoters);
            let command = if upgrades { Some(KraftTimer::UpgradeVersion) } else { change() };
            let asked = leader.map(|leader| (leader, sim.incarnation(leader)));
            self.voter_requests.insert(index, VoterRequest { controller, since, leader: None });
            // A leader keeps only its last outcome, so the operator waits for it before sending another request.
            let is_busy = self.voter_requests.values().any(|other| other.leader == asked);
            if let (Some(leader), Some(command), false) = (leader, command, is_busy) {
                self.voter_requests.insert(index, VoterRequest { controller, since, leader: asked });
                sim.signal(leader, Timer::Kafka(KafkaTimer::Kraft(command)));
            }
        }
        self.steps.insert((sim.now() + POLL_INTERVAL, Step::LooksAtQuorum(index)), ());
    }
}

fn status(sim: &Simulation<Node>, controller: ProcessId) -> Option<ControllerStatus> {
    if let Node::Controller(controller) = sim.process(controller) { Some(server::status(controller)) } else { None }
}

/// Returns the running controller that acts as leader in the highest epoch.
fn newest_leader(deployment: &Deployment, sim: &Simulation<Node>) -> Option<ProcessId> {
    let running = deployment.controllers().map(|(_, process)| process);
    let running = running.filter(|process| sim.is_up(*process) && !sim.is_paused(*process));
    let leading = running.filter_map(|process| Some((status(sim, process)?.leader_epoch?, process)));
    leading.max().map(|(_, process)| process)
}
