//! The times that stated log sizes would cost, but that a run leaves out.

use faultline_analysis::timeline::{about, size};
use faultline_scenario::census::Census;
use faultline_scenario::start::logs::{Estimate, active_segments, recovery_limits};
use faultline_scenario::supervisor::{own_key, timers};
use faultline_scenario::{Scenario, extras, start};
use faultline_types::kafka::log_size::time_for;
use faultline_types::observation::{FaultClass, StepClass};

use crate::plan::Plan;

/// Returns the sentences that apply to a run's faults and steps.
pub(super) fn left_out(plan: &Plan) -> Vec<String> {
    let hit_by = |classes: &[FaultClass]| {
        let timed = plan.schedule.faults.iter().find(|timed| classes.contains(&FaultClass::of(timed.fault.kind())))?;
        Some(plan.scenario.seen_from(timed.cluster))
    };
    let rolls = [StepClass::RollingRestart, StepClass::RollingUpgrade].map(FaultClass::Step);
    let shutdowns = [[FaultClass::Stop, FaultClass::Restart], rolls].concat();
    let empty_disks = [FaultClass::LoseDisk, FaultClass::Step(StepClass::ReplaceBroker)];

    let mut all = Vec::new();
    all.extend(hit_by(&shutdowns).as_ref().and_then(shutdown));
    all.extend(hit_by(&empty_disks).as_ref().and_then(refill));
    all
}

/// States the cost of a shutdown that outlasts its grace period; `None` without sizes or a supervisor.
pub fn shutdown(scenario: &Scenario) -> Option<String> {
    let kafka = &scenario.cluster.kafka;
    extras::supervision(kafka)?;
    let recoveries =
        active_segments(scenario, &Census::default(), Estimate::Even).into_iter().filter_map(|(id, logs)| {
            let (rates, threads) = recovery_limits(scenario, kafka.broker(id)?);
            Some((rates.time(&logs, threads), timers(kafka, id)?.grace, id))
        });
    let (recovery, grace, id) = recoveries.max()?;
    Some(format!(
        "The stated logs are assumed to close and to load in no time. If a shutdown outlasts {} ({}), the next start \
         needs {} to recover them.",
        about(grace),
        own_key(kafka, id, "grace"),
        about(recovery)
    ))
}

fn refill(scenario: &Scenario) -> Option<String> {
    let kafka = &scenario.cluster.kafka;
    let all = extras::other_logs(kafka).into_iter().map(|(id, logs)| (logs.size.saturating_mul(logs.count.into()), id));
    let (bytes, id) = all.max()?;
    let rate = recovery_limits(scenario, kafka.broker(id)?).0.disk.min(start::copy_rate(scenario));
    Some(format!(
        "An empty disk also needs the logs that the run does not copy (start.other_logs). Their {} take another {} at {}/s.",
        size(bytes),
        about(time_for(bytes, rate)),
        size(rate)
    ))
}
