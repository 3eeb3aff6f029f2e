//! The nodes that a rolling restart covers during a migration to KRaft.

use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, MigrationPhase};
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Operation;
use faultline_scenario::roll::Plan;

/// Returns the scenario in which the rolls that name no nodes restart only the brokers; `None` if none changes.
///
/// That applies while all brokers are in ZooKeeper mode under a KRaft controller. None of them shows the voters, so a
/// roll of all nodes could never be judged, and the steps into and out of that phase restart only brokers.
pub(super) fn without_controllers(scenario: &Scenario, census: &Census) -> Option<Scenario> {
    if census.reading.migrating.as_ref()?.phase != MigrationPhase::DualWrite {
        return None;
    }
    let kafka = &scenario.cluster.kafka;
    let mut narrowed = scenario.clone();
    for planned in &mut narrowed.faults {
        let Fault::Step(step) = &mut planned.fault else { continue };
        let Operation::Roll(roll) = &mut step.operation else { continue };
        if !roll.nodes.is_empty() {
            continue;
        }

        // Named nodes restart one by one, which would hide that a platform stops several brokers together.
        let plan = Plan::of(kafka, roll, None);
        if plan.stages.iter().all(|stage| stage.width() == 1) {
            roll.nodes = plan.restarts().map(|restart| restart.node).filter(|id| kafka.broker(*id).is_some()).collect();
        }
    }
    if narrowed.faults == scenario.faults { None } else { Some(narrowed) }
}
