//! The start-up time and the log size from which a probe would cause a crash loop.

use faultline_analysis::timeline::supervisor::probe_name;
use faultline_analysis::timeline::{about, size};
use faultline_scenario::cluster::Broker;
use faultline_scenario::supervisor::{StartDeadline, start_deadline};
use faultline_scenario::{Scenario, start};
use faultline_types::time::Span;

use crate::plan::Plan;

/// Kinds of fault and step after which a broker may start again.
const RESTARTS: [&str; 6] = ["kill", "stop", "restart", "host-crash", "rolling-restart", "rolling-upgrade"];

/// Describes the tightest limit that a probe sets on a broker's start, if the run restarts anything.
pub(super) fn margin(plan: &Plan) -> Option<String> {
    let restart = plan.schedule.faults.iter().find(|timed| RESTARTS.contains(&timed.fault.kind()))?;
    let scenario = plan.scenario.seen_from(restart.cluster);
    scenario.cluster.kafka.brokers.iter().filter_map(|broker| limit(broker, &scenario)).min().map(|(_, text)| text)
}

fn limit(broker: &Broker, scenario: &Scenario) -> Option<(Span, String)> {
    let StartDeadline { probe, time: allowed, includes_recovery } = start_deadline(&scenario.cluster.kafka, broker.id)?;
    let mut text = format!("the {} ends a start that takes over {}", probe_name(probe), about(allowed));
    let left = allowed.saturating_sub(scenario.broker_restart_time().1);
    if left > Span::ZERO && includes_recovery {
        let config = &broker.config;
        let threads = u64::from(config.num_recovery_threads_per_data_dir) * config.log_dirs.paths().len() as u64;
        let disk = scenario.topology.hosts[usize::from(broker.host.0)].disk.bandwidth;
        let rate = start::recovery_rate(scenario).saturating_mul(threads).min(disk);
        let bytes = rate.saturating_mul(left.as_ms()) / 1_000;
        text += &format!(", such as one that recovers {} at an assumed {}/s", size(bytes), size(rate));
    }
    Some((allowed, text))
}
