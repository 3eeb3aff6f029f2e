//! The kubelet or systemd of each node that has timers. They take over at the end of the warm-up.
//!
//! A supervisor runs on its node's host, so it reads the processes directly and no network fault affects it. `unit` has
//! the lifecycle of one node, `prober` one probe, and `restarts` the back-off and the start limit.

mod prober;
mod restarts;
mod unit;

use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::scenario::Restart;
use faultline_scenario::supervisor::{Timers, timers};
use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use self::unit::Unit;
use crate::member::{Member, Members};

/// Resolution of all timers.
const TICK: Span = Span::from_ms(100);
/// Longest time after the faults for which a run waits for a start.
const MAX_WAIT: Span = Span::from_secs(2 * 3_600);

/// The supervisors of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Supervisors {
    units: Vec<Unit>,
    /// Time of the next tick; `None` without any unit.
    next: Option<Instant>,
}

impl Supervisors {
    /// Takes over the nodes that have timers.
    pub(crate) fn take_over(clusters: &Members, sim: &mut Simulation<Node>) -> Self {
        let mut units = Vec::new();
        for Member { scenario, deployment, .. } in clusters.all() {
            let kafka = &scenario.cluster.kafka;
            let dedicated = deployment.controllers().map(|(id, _)| id).filter(|id| kafka.broker(*id).is_none());
            for node in dedicated.chain(kafka.brokers.iter().map(|broker| broker.id)) {
                let Some(mut timers) = timers(kafka, node).cloned() else { continue };
                if scenario.supervisor == Restart::Never {
                    timers.back_off = None;
                }
                let (launch, _) = kafka.broker(node).map_or(scenario.start_up, |_| scenario.broker_restart_time());
                if let Some(spare) = deployment.replacement(node) {
                    units.push(Unit::new(timers.clone(), launch, None, Some(spare), sim));
                }
                let controller = deployment.controllers().find(|(id, _)| *id == node).map(|(_, process)| process);
                units.push(Unit::new(timers, launch, controller, deployment.broker(node), sim));
            }
        }
        Self { next: units.first().map(|_| sim.now() + TICK), units }
    }

    /// Returns the time of the next action.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.next
    }

    /// Executes the actions that are due.
    pub(crate) fn act(&mut self, sim: &mut Simulation<Node>) {
        if self.next.is_some_and(|next| next <= sim.now()) {
            self.next = Some(sim.now() + TICK);
            self.units.iter_mut().for_each(|unit| unit.tick(sim));
        }
    }

    /// Returns whether the outcome of a start is still open, after faults that ended at `calm`. The recovery deadline
    /// does not allow for a back-off.
    pub(crate) fn awaits_start(&self, sim: &Simulation<Node>, calm: Instant) -> bool {
        // A start that the end of the last fault requested is noticed at the next tick.
        let is_open = |unit: &Unit| sim.now() < calm + TICK || unit.is_unsettled(sim) && !unit.is_looping(calm);
        sim.now() < calm + MAX_WAIT && self.units.iter().any(is_open)
    }

    /// Leaves the nodes down that will never serve again, so that the recovery phase checks the others.
    pub(crate) fn abandon_failed(&mut self, sim: &mut Simulation<Node>, calm: Instant) {
        self.units.iter_mut().for_each(|unit| unit.abandon_if_failed(sim, calm));
    }

    /// Returns whether a node has been ready for `minReadySeconds`.
    pub(crate) fn is_available(&self, process: ProcessId, now: Instant) -> bool {
        self.unit(process).is_none_or(|unit| unit.is_available(now))
    }

    /// Returns the timers of a process's node, if it has any.
    pub(crate) fn timers(&self, process: ProcessId) -> Option<&Timers> {
        self.unit(process).map(|unit| &*unit.timers)
    }

    /// Makes a node unavailable at once, so that a StatefulSet counts it before it deletes another pod.
    pub(crate) fn expect_stop(&mut self, process: ProcessId) {
        if let Some(unit) = self.unit_mut(process) {
            unit.ready_since = None;
        }
    }

    /// Notes that nothing is going to start a node again, unless a later fault or step does.
    pub(crate) fn leave_down(&mut self, process: ProcessId) {
        if let Some(unit) = self.unit_mut(process) {
            unit.is_left_down = true;
        }
    }

    /// Kills a process whose grace period has ended.
    pub(crate) fn kill_after(&self, grace: Span, process: ProcessId, sim: &mut Simulation<Node>) {
        match self.unit(process) {
            Some(unit) => unit.kill_after(grace, sim),
            None => sim.kill(process),
        }
    }

    /// Makes a node start again at once when it next exits, because a person restarts it.
    pub(crate) fn expect_restart(&mut self, process: ProcessId) {
        if let Some(unit) = self.unit_mut(process) {
            unit.is_restart_wanted = true;
        }
    }

    fn unit_mut(&mut self, process: ProcessId) -> Option<&mut Unit> {
        self.units.iter_mut().find(|unit| unit.processes.contains(&process))
    }

    fn unit(&self, process: ProcessId) -> Option<&Unit> {
        self.units.iter().find(|unit| unit.processes.contains(&process))
    }
}
