//! The start-up time and the log size from which a probe would cause a crash loop.

use faultline_analysis::timeline::supervisor::probe_name;
use faultline_analysis::timeline::{about, size};
use faultline_scenario::cluster::Broker;
use faultline_scenario::schedule::FOREVER;
use faultline_scenario::supervisor::{Platform, StartDeadline, start_deadline, timers};
use faultline_scenario::topology::Disk;
use faultline_scenario::{Scenario, start};
use faultline_types::observation::{FaultClass, StepClass};
use faultline_types::time::Span;

use crate::plan::Plan;

/// Kinds of fault and step after which a broker may start again.
const RESTARTS: [FaultClass; 6] = [
    FaultClass::Kill,
    FaultClass::Stop,
    FaultClass::Restart,
    FaultClass::HostCrash,
    FaultClass::Step(StepClass::RollingRestart),
    FaultClass::Step(StepClass::RollingUpgrade),
];

/// Describes the tightest limit that a probe sets on a broker's start, if the run restarts anything.
pub(super) fn margin(plan: &Plan) -> Option<String> {
    let restart = plan.schedule.faults.iter().find(|timed| RESTARTS.contains(&FaultClass::of(timed.fault.kind())))?;
    let scenario = plan.scenario.seen_from(restart.cluster);
    scenario.cluster.kafka.brokers.iter().filter_map(|broker| limit(broker, &scenario)).min().map(|(_, text)| text)
}

/// Points out that a killed broker came back only because its fault ended, if its supervisor would have left it down.
pub(super) fn manual_restart(plan: &Plan) -> Option<String> {
    let kill = plan
        .schedule
        .faults
        .iter()
        .find(|timed| FaultClass::of(timed.fault.kind()) == FaultClass::Kill && timed.duration != FOREVER)?;
    let scenario = plan.scenario.seen_from(kill.cluster);
    let kafka = &scenario.cluster.kafka;
    let timers = kafka.brokers.iter().filter_map(|broker| timers(kafka, broker.id)).find(|it| it.back_off.is_none())?;
    let remedy = if timers.platform == Platform::Systemd { "Restart=on-failure" } else { "a back-off" };
    Some(format!(
        "The supervisor does not restart a killed broker. The run assumes that someone starts it when the fault ends; \
         set {remedy} to automate that."
    ))
}

fn limit(broker: &Broker, scenario: &Scenario) -> Option<(Span, String)> {
    let StartDeadline { probe, time: allowed, includes_recovery } = start_deadline(&scenario.cluster.kafka, broker.id)?;
    let mut text = format!("the {} ends a start that takes over {}", probe_name(probe), about(allowed));
    let left = allowed.saturating_sub(scenario.broker_restart_time().1);
    if left > Span::ZERO && includes_recovery {
        let (rates, threads) = start::logs::recovery_limits(scenario, broker);
        let rate = rates.thread.saturating_mul(threads as u64).min(rates.disk);
        let assumed = if rate == rates.disk && rate != Disk::default().bandwidth { "" } else { "an assumed " };
        let bytes = rate.saturating_mul(left.as_ms()) / 1_000;
        text += &format!(", such as one that recovers {} at {assumed}{}/s", size(bytes), size(rate));
        if !start::has_sizes(scenario) {
            text += "; the logs are assumed to be empty (--set start.size)";
        }
    }
    Some((allowed, text))
}
