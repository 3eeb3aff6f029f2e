//! Simulates the rig of a measured run.

use std::ops::ControlFlow;

use faultline_cluster::kafka::{self, client::ClientTimer};
use faultline_cluster::node::Node;
use faultline_cluster::world::Timer;
use faultline_run::run::Run;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::observation::{Observation, Observed, QuorumRole};
use faultline_types::time::{Instant, Span};

use super::events::Subject;
use super::lab::OperationsRun;
use super::metrics::measure;
use super::recorder::{PARTITION, Recorder};
use super::rig::{OBSERVATION_PERIOD, Rig};
use crate::fidelity::metrics::Measures;
use crate::fidelity::simulate::unexpected;

/// Time by which the first election is over, and before which the nodes' roles have no effect.
const ELECTED_BY: Span = Span::from_secs(9);
/// Interval at which the trace is read and the end of the run is checked.
const TICK: Span = Span::from_secs(1);
/// Time for which the lab waited for the response to a request.
const RESPONSE_TIMEOUT: Span = Span::from_secs(10);

/// Returns the rig of a measured run, with the roles that result from this seed's first election.
///
/// # Errors
/// The rig cannot be expressed, or the quorum elects no leader.
pub fn rig(run: &OperationsRun, seed: u64) -> Result<Rig, String> {
    let scenario = Rig::new(run, BrokerId(1), seed)?.scenario;
    let (deployment, mut leader) = (scenario.deployment(), None);
    let mut note = |seen: &Observed| {
        if matches!(seen.what, Observation::QuorumRole { role: QuorumRole::Leader, .. }) {
            leader = deployment.controllers().find(|(_, process)| *process == seen.process).map(|(node, _)| node);
        }
    };
    let mut election = Run::new(scenario, seed, &Schedule::default()).without_invariants();
    election.advance_to(Instant::ZERO + ELECTED_BY, &mut note, &mut |_| ControlFlow::Continue(()));
    Rig::new(run, leader.ok_or("the quorum has no leader")?, seed)
}

/// Simulates the rig of a measured run and computes its metrics.
///
/// # Errors
/// The rig cannot be expressed, the intended node was not the active controller, or an invariant was violated that no
/// known bug of the measured version explains.
pub fn measures(measured: &OperationsRun, seed: u64) -> Result<Measures, String> {
    let rig = rig(measured, seed)?;
    let mut recorder = Recorder::new(&rig, &measured.events.subject);
    let mut run = Run::new(rig.scenario.clone(), seed, &Schedule::draw(&rig.scenario, seed)).beyond_violations();
    let admin = run.deployment().admin().ok_or("the rig has no admin client")?;
    advance(&mut run, Instant::ZERO + rig.scenario.phases.warm_up, &mut recorder);
    // Consumers report neither metadata requests nor the errors that they retry, so their messages are traced.
    if matches!(measured.events.subject, Subject::Fetch(_)) {
        run.simulation_mut().start_trace();
    }
    for at in &rig.repeated_cancellations {
        advance(&mut run, *at, &mut recorder);
        let result = cancel(&mut run, admin, &mut recorder);
        recorder.on_result(*at, None, result);
    }
    while !recorder.is_settled() && !run.is_over() && run.now() < rig.heal + OBSERVATION_PERIOD {
        let next = run.now() + TICK;
        advance(&mut run, next, &mut recorder);
    }
    // The slowest write may be the one that the end of a reassignment interrupts.
    let end = run.now() + TICK * 2;
    advance(&mut run, end, &mut recorder);
    let finished = run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Break(()));
    match unexpected(&finished, rig.scenario.defects()) {
        Some(what) => Err(what),
        None => recorder.finish(end).map(|events| measure(&events)),
    }
}

fn advance(run: &mut Run, until: Instant, recorder: &mut Recorder<'_>) {
    run.advance_to(until, &mut |seen: &Observed| recorder.observe(seen), &mut |_| ControlFlow::Continue(()));
    run.simulation_mut().take_trace().iter().for_each(|entry| recorder.on_trace(entry));
}

/// Cancels the partition's reassignment without listing it first. Returns the name of the error code.
fn cancel(run: &mut Run, admin: ProcessId, recorder: &mut Recorder<'_>) -> String {
    let sim = run.simulation_mut();
    if let Node::Admin(client) = sim.process_mut(admin) {
        client.submit(AdminRequest::Reassign(vec![(PARTITION, None)]));
    }
    sim.signal(admin, Timer::Kafka(kafka::Timer::Client(ClientTimer::Operator)));
    let deadline = run.now() + RESPONSE_TIMEOUT;
    advance(run, deadline, recorder);
    let result = if let Node::Admin(client) = run.simulation().process(admin) { client.result() } else { None };
    let error = match result {
        Some(AdminResponse::Partitions(results)) => results.first().map(|(_, error)| *error),
        Some(AdminResponse::Failed(error)) => Some(*error),
        _ => None,
    };
    error.map_or_else(|| "no response".to_owned(), |error| error.name())
}
