//! The operator of a cluster, who works through the schedule's steps in order.
//!
//! [`procedure`] expands a step into primitive [`Action`]s. Requests go through the cluster's admin client, so they
//! meet the faults of the network. Processes are stopped and started directly, as by a supervisor on their host.

pub(crate) mod admin;
mod lanes;
mod migration;
mod nodes;
mod plan;
mod platform;
mod procedure;
mod roll;
pub(crate) mod runbook;

use std::collections::VecDeque;

use faultline_cluster::kafka::client::API_TIMEOUT;
use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Condition;
use faultline_scenario::units::say_span;
use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::{Observation, StepOutcome};
use faultline_types::time::{Instant, Span};

use self::admin::Task;
use self::lanes::{Lane, Lanes};
use self::nodes::{NodeAction, Nodes};
use self::procedure::{Detail, Memory, Then};
use super::Injector;
use crate::member::Member;

/// Interval at which the operator looks for the result of a request.
const RESULT_POLL: Span = Span::from_ms(20);
/// Interval between the checks of a condition.
const CONDITION_POLL: Span = Span::from_secs(1);
/// Time beyond the API timeout after which the operator gives up on an admin client that is paused or was killed.
const HUNG_TOOL: Span = Span::from_secs(5);

/// A primitive action of a step.
#[derive(Clone, Debug)]
enum Action {
    /// Sends a request and continues according to its response.
    Call(AdminRequest, Then),
    /// Deletes the records below an offset, or without one below the high watermark.
    DeleteRecords(Vec<TopicPartition>, Option<u64>),
    /// Polls until a condition is true and, if given, a broker is live.
    Await {
        until: Condition,
        live: Option<BrokerId>,
        timeout: Span,
    },
    /// Waits until a node's processes are ready.
    AwaitProcess {
        node: BrokerId,
        timeout: Span,
    },
    /// Acts on a node's processes.
    Node(BrokerId, NodeAction),
    Migration(migration::MigrationAction),
    Platform(platform::Wait),
    /// Runs several sequences of actions at the same time.
    Together(Lanes),
}

/// The reason why a step ends early.
#[derive(Clone, Debug)]
struct Abort(StepOutcome, String);

/// The progress of the first action of a step.
#[derive(Clone, Copy, Debug)]
struct Progress {
    /// Start of the action.
    since: Instant,
    /// Time at which the request in flight was submitted.
    asked: Option<Instant>,
    /// The offset of the metadata log that the action waits for.
    offset: Option<u64>,
    /// Whether the node that the action stops has got SIGTERM.
    is_terminated: bool,
}

/// A step in progress.
#[derive(Clone, Debug)]
struct Running {
    /// Position in the schedule.
    index: usize,
    lane: Lane,
    /// The result, as far as it is known.
    detail: Detail,
}

/// The operator of one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Operator {
    /// Positions in the schedule of the steps that have not begun, in order.
    pub(super) queue: VecDeque<usize>,
    running: Option<Running>,
    /// Whether a step has failed, so that the others are skipped.
    has_stopped: bool,
    nodes: Nodes,
    memory: Memory,
}

impl Operator {
    /// Returns whether a step is running or waiting to run.
    pub(super) fn is_busy(&self) -> bool {
        self.running.is_some() || !self.queue.is_empty()
    }
}

impl Injector {
    /// Lets an operator proceed as far as possible. Returns the time of the operator's next action.
    pub(super) fn operate(
        &mut self,
        operator: &mut Operator,
        cluster: &Member,
        sim: &mut Simulation<Node>,
    ) -> Option<Instant> {
        loop {
            let Some(mut running) = operator.running.take() else {
                let index = *operator.queue.front()?;
                let due = self.start + self.faults[index].at;
                if due > sim.now() {
                    return Some(due);
                }
                operator.queue.pop_front();
                self.begin_step(index, operator, cluster, sim);
                continue;
            };
            match self.proceed(&mut running.lane, &mut running.detail, operator, cluster, sim) {
                Ok(Some(wait)) => {
                    operator.running = Some(running);
                    return Some(sim.now() + wait);
                }
                Ok(None) => self.end_step(running.index, StepOutcome::Done, &running.detail.text(), operator, sim),
                Err(Abort(outcome, detail)) => self.end_step(running.index, outcome, &detail, operator, sim),
            }
        }
    }

    fn begin_step(&mut self, index: usize, operator: &mut Operator, cluster: &Member, sim: &mut Simulation<Node>) {
        let timed = &self.faults[index];
        let Fault::Step(step) = timed.fault.clone() else { unreachable!("the queue holds only steps") };
        if operator.has_stopped {
            let fault = timed.id;
            let detail = "an earlier step did not succeed".into();
            return sim.observe(ProcessId(0), Observation::StepEnd { fault, outcome: StepOutcome::Skipped, detail });
        }
        self.announce(index, sim, cluster);
        operator.nodes.find_active(cluster);
        match procedure::expand(&step.operation, &cluster.scenario, &operator.nodes, &mut operator.memory) {
            Ok(actions) => {
                operator.running = Some(Running { index, lane: Lane::new(actions), detail: Detail::default() });
            }
            Err(Abort(outcome, detail)) => self.end_step(index, outcome, &detail, operator, sim),
        }
    }

    fn end_step(
        &self,
        index: usize,
        outcome: StepOutcome,
        detail: &str,
        operator: &mut Operator,
        sim: &mut Simulation<Node>,
    ) {
        let timed = &self.faults[index];
        let continues = matches!(&timed.fault, Fault::Step(step) if step.continue_on_error);
        operator.has_stopped |= outcome != StepOutcome::Done && !continues;
        sim.observe(ProcessId(0), Observation::StepEnd { fault: timed.id, outcome, detail: detail.into() });
        sim.observe(ProcessId(0), Observation::FaultEnd { fault: timed.id });
    }

    /// Runs a lane's actions until one has to wait. Returns the time to wait, or `None` once all are done.
    fn proceed(
        &mut self,
        lane: &mut Lane,
        detail: &mut Detail,
        operator: &mut Operator,
        cluster: &Member,
        sim: &mut Simulation<Node>,
    ) -> Result<Option<Span>, Abort> {
        while let Some(action) = lane.actions.front_mut() {
            let is_new = lane.progress.is_none();
            let start = Progress { since: sim.now(), asked: None, offset: None, is_terminated: false };
            let progress = lane.progress.get_or_insert(start);
            let mut next = Vec::new();
            match action {
                Action::Call(request, then) => {
                    let task = Task::Request(request);
                    let Some(response) = call(task, progress, cluster, sim) else { return Ok(Some(RESULT_POLL)) };
                    next = then.resume(response, &cluster.scenario, &mut operator.memory, detail)?;
                }
                Action::DeleteRecords(partitions, offset) => {
                    let task = Task::DeleteRecords(partitions, *offset);
                    let Some(response) = call(task, progress, cluster, sim) else { return Ok(Some(RESULT_POLL)) };
                    Then::Check.resume(response, &cluster.scenario, &mut operator.memory, detail)?;
                }
                &mut Action::Await { until, live, timeout } => {
                    let request = if until == Condition::NoReassignments && live.is_none() {
                        AdminRequest::ListReassignments
                    } else {
                        AdminRequest::Describe
                    };
                    let response = call(Task::Request(&request), progress, cluster, sim);
                    let unmet = response.as_ref().map(|it| plan::unmet(until, live, it, &cluster.scenario));
                    match unmet {
                        Some(None) => {}
                        Some(Some(why)) if sim.now() >= progress.since + timeout => {
                            return Err(Abort(StepOutcome::TimedOut, format!("after {}, {why}", say_span(timeout))));
                        }
                        Some(Some(_)) => return Ok(Some(CONDITION_POLL)),
                        None => return Ok(Some(RESULT_POLL)),
                    }
                }
                &mut Action::AwaitProcess { node, timeout } => {
                    if !operator.nodes.is_ready(node, cluster, sim) {
                        if sim.now() < progress.since + timeout {
                            return Ok(Some(super::POLL_INTERVAL));
                        }
                        let detail = format!("after {}, node {node} is not ready", say_span(timeout));
                        return Err(Abort(StepOutcome::TimedOut, detail));
                    }
                }
                Action::Platform(condition) => {
                    if let Some(wait) = self.await_platform(condition, progress, &operator.nodes, cluster, sim)? {
                        return Ok(Some(wait));
                    }
                }
                Action::Together(lanes) => {
                    if let Some(wait) = lanes.proceed(|lane| self.proceed(lane, detail, operator, cluster, sim))? {
                        return Ok(Some(wait));
                    }
                }
                Action::Migration(action) => {
                    if let Some(wait) = action.proceed(progress, &mut operator.nodes, cluster, sim)? {
                        return Ok(Some(wait));
                    }
                }
                Action::Node(node, action) => {
                    let is_done = match action {
                        NodeAction::Stop { grace } | NodeAction::Remove { grace } if !is_new => {
                            self.continue_stop(&operator.nodes.processes(*node, cluster), *grace, progress, sim)
                        }
                        _ => self.act_on_node(&mut operator.nodes, *node, action, progress, cluster, sim),
                    };
                    if !is_done {
                        return Ok(Some(super::POLL_INTERVAL));
                    }
                }
            }
            lane.actions.pop_front();
            lane.progress = None;
            next.into_iter().rev().for_each(|action| lane.actions.push_front(action));
        }
        Ok(None)
    }
}

/// Submits a request to the admin client, or looks for its result.
fn call(
    task: Task<'_>,
    progress: &mut Progress,
    cluster: &Member,
    sim: &mut Simulation<Node>,
) -> Option<AdminResponse> {
    let now = sim.now();
    let process = cluster.deployment.admin().expect("a cluster with brokers has an admin client");
    let Some(asked) = progress.asked else {
        admin::submit(task, process, sim);
        progress.asked = Some(now);
        return None;
    };
    let is_hung = now >= asked + API_TIMEOUT + HUNG_TOOL;
    let result = admin::result(process, sim).or(is_hung.then_some(AdminResponse::Failed(ErrorCode::RequestTimedOut)));
    if result.is_some() {
        progress.asked = None;
    } else {
        admin::remind(process, sim);
    }
    result
}
