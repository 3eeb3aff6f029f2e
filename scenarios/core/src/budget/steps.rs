//! Places one incident among an operator's steps. The steps do not count against the budget.
//!
//! A further incident would have to wait for the cluster to catch up, which steps such as a rolling restart keep
//! undoing. A permanent loss would only make the remaining steps time out.

use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::ElectionType;
use faultline_types::time::Span;

use super::incident::Generator;
use super::{FaultBudget, IsrRisks};
use crate::Scenario;
use crate::fault::Fault;
use crate::operation::{Condition, Operation};
use crate::schedule::{Planned, Schedule};
use crate::swarm::{Case, Configuration, Profile};
use crate::topology::SiteId;

/// Returns whether the schedules of a campaign have steps: the scenario's own, or generated ones.
pub fn has_steps(configuration: Configuration, profile: Profile) -> bool {
    configuration == Configuration::KeptSchedule || profile == Profile::Operations
}

/// Returns the schedule of `unrestricted` with one incident in place of its generated faults. It begins when those did,
/// which is near a step. Of the generated steps, only those that risk no data remain.
pub fn schedule_with_steps(unrestricted: &Case, profile: Profile, budget: FaultBudget, accepted: IsrRisks) -> Schedule {
    let (scenario, seed) = (&*unrestricted.scenario, unrestricted.seeds.faults);
    let own = Schedule::draw(&Scenario { chaos: None, ..scenario.clone() }, seed).faults;
    let mut kept = Vec::new();
    let mut start = None;
    for timed in &unrestricted.schedule.faults {
        let mut planned = Planned { name: timed.name.clone(), ..timed.planned() };
        if own.iter().any(|it| it.at == timed.at && it.fault == timed.fault) {
            kept.push(planned);
        } else if let Fault::Step(step) = &mut planned.fault {
            if make_safe(&mut step.operation, scenario) {
                kept.push(planned);
            }
        } else {
            start = start.or(Some(timed.at));
        }
    }
    let incident = Generator::new(scenario, accepted, seed).incident(profile, budget, false);
    let start = start.unwrap_or(Span::ZERO);
    kept.extend(incident.faults.into_iter().map(|fault| Planned { at: start + fault.at, ..fault }));
    Schedule::new(kept)
}

/// Removes an operator's mistakes from a step. Returns false if the step itself weakens the cluster or deletes data.
fn make_safe(operation: &mut Operation, scenario: &Scenario) -> bool {
    match operation {
        Operation::Roll(roll) => roll.until = Condition::NoUnderReplicated,
        Operation::Migrate(step) => step.mistakes.clear(),
        Operation::ElectLeaders { election, .. } => *election = ElectionType::Preferred,
        Operation::Reassign { moves, .. } | Operation::ExecutePlan { moves, .. } => {
            moves.retain(|(partition, target)| keeps_sites(scenario, *partition, target));
            return !moves.is_empty();
        }
        Operation::VerifyReassignment { .. } | Operation::CancelReassignment { .. } => {}
        Operation::FinalizeUpgrade { .. } | Operation::AddBroker { .. } => {}
        _ => return false,
    }
    true
}

/// Returns whether a move leaves a partition with as many replicas in each site as it is known to have.
fn keeps_sites(scenario: &Scenario, partition: TopicPartition, target: &[BrokerId]) -> bool {
    let sites = |replicas: &[BrokerId]| {
        let brokers = replicas.iter().filter_map(|id| scenario.cluster.kafka.broker(*id));
        let mut sites: Vec<SiteId> = brokers.map(|it| scenario.topology.hosts[usize::from(it.host.0)].site).collect();
        sites.sort_unstable();
        sites
    };
    let spec = scenario.workload.spec(partition.topic);
    let current = spec.and_then(|spec| spec.assignment.get(usize::from(partition.partition)));
    current.is_some_and(|current| sites(current) == sites(target))
}
