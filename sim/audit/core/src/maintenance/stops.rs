//! The moments of a schedule at which the most servers are down, each with the cluster as it is then.

use std::borrow::Cow;
use std::collections::BTreeSet;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::fault::{Fault, HostSelector, ProcessSelector};
use faultline_scenario::operation::{Condition, DEFAULT_GRACE, Operation, Roll};
use faultline_scenario::roll::{Before, Plan, Stage, Stop, dependents};
use faultline_scenario::schedule::Planned;
use faultline_scenario::start::logs::{ActiveSegments, Estimate, active_segments};
use faultline_scenario::supervisor::timers;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::time::Span;

use super::{Down, overlap, session, sizes};
use crate::layout::Layout;
use crate::subject::Subject;

/// Returns whether a schedule only stops known servers and takes an operator's steps. `controller` is the active one.
pub fn is_maintenance(scenario: &Scenario, controller: Option<BrokerId>) -> bool {
    let deployment = scenario.deployment();
    let is_checked = |planned: &Planned| match planned.fault.operation() {
        Some(operation) => !matches!(operation, Operation::Migrate(_)),
        None => stopped_by(planned, &deployment, controller).is_some(),
    };
    let has_one_cluster =
        scenario.others.is_empty() && scenario.cluster.has_kafka() && !scenario.cluster.kafka.migrates();
    has_one_cluster && scenario.chaos.is_none() && !scenario.faults.is_empty() && scenario.faults.iter().all(is_checked)
}

/// Returns the servers that a fault names; `None` if it does anything else, or if only a run decides its target.
pub(super) fn stopped_by(planned: &Planned, deployment: &Deployment, controller: Option<BrokerId>) -> Option<Down> {
    if planned.choice.is_some() {
        return None;
    }

    let resolve = |selector: ProcessSelector| match selector {
        ProcessSelector::Process(id) => Some(id),
        ProcessSelector::Broker(id) => deployment.broker(id),
        ProcessSelector::ZooKeeper(sid) => deployment.zookeeper(sid),
        ProcessSelector::Controller => node(deployment, controller?),
        _ => None,
    };
    let on_host =
        |host| Vec::from_iter(deployment.on_host(host).filter(|process| process.is_server()).map(|process| process.id));
    let (processes, is_abrupt) = match planned.fault {
        Fault::Stop { process, .. } | Fault::Restart { process, .. } => (vec![resolve(process)?], false),
        Fault::Kill { process } => (vec![resolve(process)?], true),
        Fault::HostCrash { host: HostSelector::Host(host), .. } => (on_host(host), true),
        Fault::HostCrash { host: HostSelector::Of(process), .. } => {
            (on_host(deployment.process(resolve(process)?)?.host), true)
        }
        _ => return None,
    };

    let mut down = Down { is_abrupt, ..Down::default() };
    for process in processes {
        match deployment.process(process)?.kind {
            ProcessKind::Broker { broker: id } | ProcessKind::Controller { node: id } => down.nodes.insert(id),
            ProcessKind::ZooKeeper { sid } => down.servers.insert(sid),
            _ => return None,
        };
    }
    Some(down)
}

/// Like [`stopped_by`], with the supervisors' part: the brokers that require a stopped ZooKeeper server, and the stops
/// that are in effect kills.
pub(super) fn taken_down(
    planned: &Planned,
    scenario: &Scenario,
    deployment: &Deployment,
    controller: Option<BrokerId>,
) -> Option<Down> {
    /// Allowance for a real ZooKeeper server to start and to sync with its leader.
    const ZOOKEEPER_START: Span = Span::from_secs(10);
    let mut down = stopped_by(planned, deployment, controller)?;
    if !down.servers.is_empty() {
        let start = scenario.start_up.1.max(ZOOKEEPER_START);
        down.servers_down_for = Span::from_ns(stopped_for(planned).as_ns().saturating_add(start.as_ns()));
    }
    if matches!(planned.fault, Fault::Stop { .. } | Fault::Restart { .. }) {
        let kafka = &scenario.cluster.kafka;
        down.nodes.extend(down.servers.iter().flat_map(|sid| dependents(kafka, *sid)));
        let stop = |id: &BrokerId| Stop::by_fault(timers(kafka, *id), &planned.fault, planned.duration);
        down.is_abrupt = down.nodes.iter().filter_map(stop).any(Stop::is_abrupt);
    }
    Some(down)
}

/// Returns the rolling restart that a step consists of, if any.
pub(super) fn roll_of<'a>(operation: &'a Operation, scenario: &Scenario) -> Option<Cow<'a, Roll>> {
    match operation {
        Operation::Roll(roll) => Some(Cow::Borrowed(roll)),
        // In ZooKeeper mode, the new `inter.broker.protocol.version` takes another restart.
        Operation::FinalizeUpgrade { timeout, .. } if !scenario.is_kraft() => {
            Some(Cow::Owned(Roll { timeout: *timeout, ..Roll::default() }))
        }
        _ => None,
    }
}

/// Returns the broker with this node id, or else the controller.
pub(super) fn node(deployment: &Deployment, id: BrokerId) -> Option<ProcessId> {
    deployment.broker(id).or_else(|| deployment.controllers().find(|(own, _)| *own == id).map(|(_, process)| process))
}

/// Returns the time from the exit of a fault's servers until their start.
fn stopped_for(planned: &Planned) -> Span {
    match planned.fault {
        Fault::Restart { delay, .. } => delay,
        _ => planned.duration,
    }
}

/// Returns the time for which a fault keeps its servers from serving, including an ordinary start-up.
pub(super) fn downtime(planned: &Planned, scenario: &Scenario) -> Span {
    Span::from_ns(stopped_for(planned).as_ns().saturating_add(scenario.broker_restart_time().1.as_ns()))
}

/// Returns the time that the old sessions of the brokers which a fault takes `down` add to their start-up.
pub(super) fn session_delay(planned: &Planned, down: &Down, scenario: &Scenario) -> Span {
    if !down.is_abrupt {
        return Span::ZERO;
    }
    down.nodes.iter().map(|id| session::delay(scenario, *id, stopped_for(planned))).max().unwrap_or_default()
}

/// Returns the whole time that a kill adds to the start-up of those brokers.
pub(super) fn kill_delay(planned: &Planned, down: &Down, scenario: &Scenario, segments: &ActiveSegments) -> Span {
    if !down.is_abrupt {
        return Span::ZERO;
    }
    let recoveries = down.nodes.iter().filter_map(|id| sizes::recovery(scenario, segments, *id));
    session_delay(planned, down, scenario) + recoveries.map(|recovery| recovery.duration_ns).max().unwrap_or_default()
}

/// Returns the time after which the ISRs have dropped some servers, and observers have replaced them.
fn promotion_time(scenario: &Scenario, down: &Down) -> Span {
    /// Allowance for a controlled shutdown or an election, and for the observers' next fetches.
    const HANDOVER: Span = Span::from_secs(10);
    let kafka = &scenario.cluster.kafka;
    if !down.is_abrupt && kafka.brokers.iter().all(|broker| broker.config.controlled_shutdown_enable) {
        return HANDOVER;
    }

    // A leader looks for lagging followers twice in `replica.lag.time.max.ms`.
    let configs = kafka.brokers.iter().map(|broker| &broker.config);
    let detection = configs.map(|config| {
        let session =
            kafka.kraft_quorum().map_or(config.zookeeper_session_timeout_ms, |quorum| quorum.config.session_timeout_ms);
        Span::from_ms(session.max(config.replica_lag_time_max_ms * 3 / 2).into())
    });
    detection.fold(Span::ZERO, Span::max) + HANDOVER
}

/// Calls `check` with the servers that are down at each such moment.
///
/// # Errors
/// A step cannot succeed.
pub(super) fn visit(
    scenario: &Scenario,
    controller: Option<BrokerId>,
    today: &Subject,
    check: &mut dyn FnMut(&Subject, Down),
) -> Result<(), String> {
    let mut groups = Vec::new();
    for down in down_together(scenario, &timed_stops(scenario, controller), today) {
        if !groups.contains(&down) {
            check(today, down.clone());
            groups.push(down);
        }
    }

    // Steps have no fixed times, so each may overlap any of the faults.
    let faults = if groups.is_empty() { vec![Down::default()] } else { groups };
    let mut steps = Steps { scenario, today, done: Vec::new(), moving: Vec::new(), has_recovered: false };
    for planned in &scenario.faults {
        let Some(operation) = planned.fault.operation() else { continue };
        if let Some(roll) = roll_of(operation, scenario) {
            visit_roll(&roll, controller, &faults, &mut steps, check)?;
        }
        match operation {
            Operation::RemoveBroker { broker } | Operation::ReplaceBroker { broker, .. } => {
                let stop = Stop::of(timers(&scenario.cluster.kafka, *broker), DEFAULT_GRACE);
                let own = Down { nodes: [*broker].into(), is_abrupt: stop.is_abrupt(), ..Down::default() };
                let then = steps.state()?;
                faults.iter().for_each(|others| check(&then, others.with_step(&own)));
            }
            Operation::Wait { until: Condition::NoUnderReplicated, .. } => _ = steps.recover(),
            _ => {}
        }
        steps.take(planned, operation);
    }

    if !steps.done.is_empty() || !steps.moving.is_empty() {
        steps.done.append(&mut steps.moving);
        let then = steps.state()?;
        faults.into_iter().for_each(|down| check(&then, down));
    }
    Ok(())
}

/// Calls `check` with the nodes that a roll can have down together, during each of the groups of `faults`.
fn visit_roll(
    roll: &Roll,
    controller: Option<BrokerId>,
    faults: &[Down],
    steps: &mut Steps<'_>,
    check: &mut dyn FnMut(&Subject, Down),
) -> Result<(), String> {
    let mut then = steps.state()?;
    let plan = Plan::of(&then.scenario.cluster.kafka, roll, controller);
    for stage in &plan.stages {
        if stage.width() > 1 {
            // Only StatefulSets overlap, and none of their waits fills an ISR.
            for others in faults {
                for nodes in moments(stage, &then, others) {
                    check(&then, others.with_step(&down_in(stage, nodes)));
                }
            }
            continue;
        }

        for restart in stage.restarts() {
            let own = down_in(stage, [restart.node].into());
            for others in faults {
                // A fault may begin after Strimzi has made its checks.
                let is_deferrable = restart.before == Before::Spared && *others == Down::default();
                check(&then, Down { is_deferrable, ..others.with_step(&own) });
            }
            if restart.ensures_full_isrs() && steps.recover() {
                then = steps.state()?;
            }
        }
    }
    Ok(())
}

/// Returns the first stop of a stage with overlapping restarts, its worst later ones, and each node alone.
fn moments(stage: &Stage, cluster: &Subject, faults: &Down) -> Vec<BTreeSet<BrokerId>> {
    let mut moments = vec![BTreeSet::from_iter(stage.first_stop())];
    let alone = stage.restarts().map(|restart| BTreeSet::from([restart.node]));
    for nodes in overlap::worst_combinations(stage, cluster, faults).into_iter().chain(alone) {
        if !moments.contains(&nodes) {
            moments.push(nodes);
        }
    }
    moments
}

/// Returns some nodes of a stage, as it stops them.
fn down_in(stage: &Stage, nodes: BTreeSet<BrokerId>) -> Down {
    let is_abrupt = stage.restarts().any(|restart| nodes.contains(&restart.node) && restart.stop.is_abrupt());
    Down { nodes, is_abrupt, ..Down::default() }
}

/// Returns the faults that stop servers, each with those servers, in the order of their times.
pub(super) fn timed_stops(scenario: &Scenario, controller: Option<BrokerId>) -> Vec<(&Planned, Down)> {
    let deployment = scenario.deployment();
    let taken = |planned| Some((planned, taken_down(planned, scenario, &deployment, controller)?));
    let mut faults = Vec::from_iter(scenario.faults.iter().filter_map(taken));
    faults.sort_by_key(|(planned, _)| planned.at);
    faults
}

/// Returns the servers that are down at the start of each of the [`timed_stops`].
pub(super) fn down_together(scenario: &Scenario, faults: &[(&Planned, Down)], today: &Subject) -> Vec<Down> {
    // Summing up the logs reads every partition, and matters only if a further fault can follow a kill.
    let segments = if faults.len() > 1 && faults.iter().any(|(_, own)| own.is_abrupt) {
        active_segments(scenario, &today.census, Estimate::Even)
    } else {
        ActiveSegments::new()
    };

    let mut groups: Vec<Down> = Vec::new();
    for (begins, _) in faults {
        let mut down = Down::default();
        let mut previous = None;
        let mut left_down = BTreeSet::new();
        for (planned, own) in faults {
            if planned.at > begins.at {
                break;
            }
            let overdue = (begins.at - planned.at).saturating_sub(downtime(planned, scenario));
            if overdue > kill_delay(planned, own, scenario, &segments) {
                if leaves_dependents(planned, own) {
                    left_down.extend(&own.nodes);
                } else if own.servers.is_empty() {
                    // The end of a broker's own fault starts it.
                    left_down = &left_down - &own.nodes;
                }
                continue;
            }
            if previous.is_some_and(|at| planned.at - at >= promotion_time(scenario, &down)) {
                down.earlier.push(down.nodes.clone());
            }
            down.extend(own);
            previous = Some(planned.at);
        }
        down.nodes.extend(left_down);
        groups.push(down);
    }
    groups
}

/// Returns whether the nodes that a fault takes `down` only require its target, so that its end does not start them.
fn leaves_dependents(planned: &Planned, down: &Down) -> bool {
    matches!(planned.fault, Fault::Stop { .. }) && !down.servers.is_empty()
}

impl Down {
    /// Adds the nodes that a step stops. No observer has time to replace the others first, since it may come at once.
    fn with_step(&self, step: &Self) -> Self {
        let mut all = Self { earlier: Vec::new(), ..self.clone() };
        all.extend(step);
        all
    }

    fn extend(&mut self, other: &Self) {
        self.nodes.extend(&other.nodes);
        self.servers.extend(&other.servers);
        // One stop may begin as the other ends.
        self.servers_down_for =
            Span::from_ns(self.servers_down_for.as_ns().saturating_add(other.servers_down_for.as_ns()));
        self.is_abrupt |= other.is_abrupt;
    }
}

/// The steps so far.
struct Steps<'a> {
    scenario: &'a Scenario,
    today: &'a Subject,
    done: Vec<Planned>,
    /// The reassignments that no step has waited for. Their new replicas do not count yet.
    moving: Vec<Planned>,
    /// Whether a step has waited until all replicas are in sync.
    has_recovered: bool,
}

impl<'a> Steps<'a> {
    fn take(&mut self, planned: &Planned, operation: &Operation) {
        match operation {
            Operation::Reassign { .. } | Operation::ExecutePlan { .. } | Operation::CancelReassignment { .. } => {
                return self.moving.push(planned.clone());
            }
            Operation::VerifyReassignment { .. } | Operation::Wait { until: Condition::NoReassignments, .. } => {
                self.done.append(&mut self.moving);
            }
            _ => {}
        }
        self.done.push(planned.clone());
    }

    /// Records a wait for full ISRs. Returns whether it changes anything; it cannot end while a broker is down or
    /// a replica is impaired.
    fn recover(&mut self) -> bool {
        let known = Layout::of(&self.today.scenario).brokers;
        let stopped = self.today.census.stopped(&self.today.scenario);
        let runs = |id: &BrokerId| known.contains_key(id) && !stopped.contains(id);
        let mut partitions = self.today.census.topics.iter().flat_map(|topic| &topic.placement);
        let is_new = !self.has_recovered
            && partitions.all(|partition| partition.impaired.is_empty() && partition.replicas.iter().all(runs));
        self.has_recovered |= is_new;
        is_new
    }

    fn state(&self) -> Result<Cow<'a, Subject>, String> {
        let mut state = Cow::Borrowed(self.today);
        if self.has_recovered {
            for partition in state.to_mut().census.topics.iter_mut().flat_map(|topic| &mut topic.placement) {
                *partition = partition.reassigned(partition.replicas.clone());
            }
        }
        if !self.done.is_empty() {
            let after = state.after_steps(&Scenario { faults: self.done.clone(), ..self.scenario.clone() })?;
            state = after.map_or(state, Cow::Owned);
        }

        for planned in &self.moving {
            let Some(Operation::Reassign { moves, .. } | Operation::ExecutePlan { moves, .. }) =
                planned.fault.operation()
            else {
                continue;
            };
            for (id, target) in moves {
                let name = self.scenario.workload.topic_name(id.topic);
                let topic = state.to_mut().census.topics.iter_mut().find(|topic| topic.name == name);
                if let Some(partition) = topic.and_then(|topic| topic.placement.get_mut(usize::from(id.partition))) {
                    partition.moving_to.clone_from(target);
                }
            }
        }
        Ok(state)
    }
}
