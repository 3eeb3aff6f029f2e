//! Processes whose starts an external supervisor decides, in place of their restart policy.

use faultline_types::id::ProcessId;
use faultline_types::process::Process;
use faultline_types::time::Span;

use super::Simulation;

/// Hands a process over. The kernel no longer restarts it, and [`Simulation::start`] only leaves a request.
pub fn hand_over<P: Process>(sim: &mut Simulation<P>, id: ProcessId) {
    sim.slots[usize::from(id.0)].start_request = Some(false);
}

/// Returns whether a start has been requested since the last call.
pub fn take_start_request<P: Process>(sim: &mut Simulation<P>, id: ProcessId) -> bool {
    sim.slots[usize::from(id.0)].start_request.as_mut().is_some_and(std::mem::take)
}

/// Returns whether a process must not start, because it is held down or its host is off.
pub fn is_held<P: Process>(sim: &Simulation<P>, id: ProcessId) -> bool {
    sim.slot(id).held_down || !sim.is_host_up(sim.host_of(id))
}

/// Returns a random duration for the next start-up.
pub fn start_up_time<P: Process>(sim: &mut Simulation<P>, id: ProcessId) -> Span {
    sim.slots[usize::from(id.0)].random_start_up_time()
}

/// Runs a process whose start-up time has passed.
pub fn launch<P: Process>(sim: &mut Simulation<P>, id: ProcessId) {
    sim.launch(id);
}
