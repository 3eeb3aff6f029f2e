//! Brings each cluster into the state that its scenario's `start` section states, at the end of the warm-up.

use std::collections::VecDeque;

use faultline_cluster::kafka::broker;
use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::start::{self, GRACE, MAX_GROUP_PAUSE, MOVES_BEFORE, STOPS_BEFORE};
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::time::{Instant, Span};

use crate::inject::operator::admin::{self, Task};
use crate::member::{Member, Members};
use crate::sizes::MAX_COPY_TIME;

#[derive(Clone, Debug)]
enum Action {
    /// The admin client sends a request.
    Request(ProcessId, AdminRequest),
    /// These processes get SIGTERM, and stay down.
    Stop(Vec<ProcessId>),
    /// Those that are still running get SIGKILL.
    Kill(Vec<ProcessId>),
    /// The checker learns that they need not recover.
    Abandon(ClusterId, Vec<ProcessId>),
    Start(Vec<ProcessId>),
}

/// The remaining actions, in the order of their times.
#[derive(Clone, Debug, Default)]
pub(crate) struct LeadIn {
    actions: VecDeque<(Instant, Action)>,
    /// The brokers of the clusters that have a starting state.
    brokers: Vec<ProcessId>,
}

impl LeadIn {
    /// Plans the actions of a run whose warm-up ends at `end`.
    pub(crate) fn new(clusters: &Members, end: Instant) -> Self {
        let mut lead_in = Self::default();
        clusters.all().iter().for_each(|cluster| lead_in.plan(cluster, end));
        lead_in.actions.make_contiguous().sort_by_key(|(at, _)| *at);
        lead_in
    }

    fn plan(&mut self, Member { scenario, deployment, .. }: &Member, end: Instant) {
        if start::of(scenario).is_none() && !start::has_sizes(scenario) {
            return;
        }
        let is_broker =
            |kind: &ProcessKind| matches!(kind, ProcessKind::Broker { .. } | ProcessKind::Replacement { .. });
        self.brokers.extend(deployment.own().filter(|process| is_broker(&process.kind)).map(|process| process.id));

        let Some(state) = start::of(scenario) else { return };
        let before = |span: Span| Instant::ZERO + (end - Instant::ZERO).saturating_sub(span);
        let moves = start::moves(scenario);
        if let Some(admin) = deployment.admin().filter(|_| !moves.is_empty()) {
            let request =
                AdminRequest::Reassign(moves.into_iter().map(|(id, target)| (id, Some(target.into()))).collect());
            self.actions.push_back((before(MOVES_BEFORE), Action::Request(admin, request)));
        }

        let servers = start::stopped_servers(state, deployment);
        if !servers.is_empty() {
            let at = before(STOPS_BEFORE);
            self.actions.push_back((at, Action::Stop(servers.clone())));
            self.actions.push_back(((at + GRACE).min(end), Action::Kill(servers.clone())));
            self.actions.push_back(((at + GRACE).min(end), Action::Abandon(scenario.cluster_id, servers)));
        }

        for (name, group) in &state.groups {
            let is_member =
                |kind: &ProcessKind| matches!(kind, ProcessKind::Consumer { group: Some(own), .. } if *own.0 == **name);
            let members = Vec::from_iter(deployment.own().filter(|it| is_member(&it.kind)).map(|it| it.id));
            let pause = start::group_pause(scenario, name, group.lag).min(MAX_GROUP_PAUSE);
            self.actions.push_back((before(pause), Action::Stop(members.clone())));
            self.actions.push_back((end, Action::Kill(members.clone())));
            let last =
                if group.is_stopped { Action::Abandon(scenario.cluster_id, members) } else { Action::Start(members) };
            self.actions.push_back((end, last));
        }
    }

    /// Returns the time of the next action.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.actions.front().map(|(at, _)| *at)
    }

    /// Executes the actions that are due.
    pub(crate) fn act(&mut self, sim: &mut Simulation<Node>, clusters: &mut Members) {
        while let Some((_, action)) = self.actions.pop_front_if(|(at, _)| *at <= sim.now()) {
            match action {
                Action::Request(process, request) => admin::submit(Task::Request(&request), process, sim),
                Action::Stop(processes) => {
                    for process in processes {
                        sim.hold_down(process);
                        sim.terminate(process);
                    }
                }
                Action::Kill(processes) => processes.into_iter().for_each(|process| sim.kill(process)),
                Action::Abandon(cluster, processes) => clusters.mark_stopped(cluster, sim.now(), processes),
                Action::Start(processes) => processes.into_iter().for_each(|process| sim.start(process)),
            }
        }
    }

    /// Ends the warm-up, so that lagging replicas begin to catch up.
    pub(crate) fn finish(&self, sim: &mut Simulation<Node>) {
        for process in &self.brokers {
            if let Node::Broker(broker) = sim.process_mut(*process) {
                broker::begin_copies(broker);
            }
        }
    }

    /// Returns whether the fault phase, which was planned to end at `planned_end`, must wait for a replica that is
    /// only now beginning to fetch.
    pub(crate) fn awaits_copy(&self, sim: &Simulation<Node>, planned_end: Instant) -> bool {
        let copies =
            |id: &ProcessId| sim.is_up(*id) && matches!(sim.process(*id), Node::Broker(it) if broker::is_copying(it));
        sim.now() < planned_end + MAX_COPY_TIME && self.brokers.iter().any(copies)
    }
}
