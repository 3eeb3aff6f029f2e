//! Fits generated clusters to Kafka's own code, and refuses campaigns that it cannot run.

use faultline_types::kafka::config::BrokerConfig;

use super::{Configuration, Swarm};
use crate::hosted::support::{MAX_LOG_BYTES, bytes_at};
use crate::hosted::{self, code_of, hosts_replication};
use crate::scenario::Scenario;
use crate::schedule::Schedule;

/// Checks what the cases of a campaign inherit from its base scenario. Whatever is generated is supported.
///
/// # Errors
/// As [`hosted::check`].
pub fn check(swarm: &Swarm) -> Result<(), String> {
    if code_of(&swarm.base).is_none() {
        return Ok(());
    }
    let mut inherited = swarm.base.clone();
    match swarm.configuration {
        Configuration::AsWritten => {}
        Configuration::KeptSchedule => inherited.chaos = None,
        Configuration::Kept | Configuration::Drawn | Configuration::Varied => {
            inherited = Schedule::default().written_into(&inherited);
        }
    }
    if swarm.configuration.is_generated() {
        fit_replication(&mut inherited);
    }
    // Seeds differ only in the targets of explicit faults, so any seed will do.
    hosted::check(&inherited, &Schedule::draw(&inherited, 0))
}

/// Brings the generated settings and the load within the limits of hosted replicas.
pub(super) fn fit_replication(scenario: &mut Scenario) {
    if !hosts_replication(&scenario.cluster.kafka) {
        return;
    }
    for config in scenario.cluster.kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
        config.log_flush_interval_messages = BrokerConfig::default().log_flush_interval_messages;
        config.log_flush_interval_ms = None;
        // The lag time is generated and the wait is inherited, and `KafkaConfig` compares them.
        config.replica_fetch_wait_max_ms = config.replica_fetch_wait_max_ms.min(config.replica_lag_time_max_ms);
    }

    // Steady records and bursts get half of the limit each.
    let length = scenario.phases.warm_up + scenario.phases.faults + scenario.phases.quiet_hold;
    let max_rate = (MAX_LOG_BYTES / 2 / bytes_at(scenario, 1, length).max(1)).max(1) as u32;
    let workload = &mut scenario.workload;
    workload.records_per_second = workload.records_per_second.min(max_rate);
    if let Some(bursts) = &mut workload.bursts {
        bursts.records_per_second = bursts.records_per_second.min(max_rate);
    }
}
