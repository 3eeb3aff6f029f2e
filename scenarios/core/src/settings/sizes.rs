//! The sizes of logs, and the rates at which brokers recover and copy them.

use faultline_types::kafka::start::StartState;

use super::{Refusal, summarize};
use crate::start::{self, logs};
use crate::topology::Disk;
use crate::units::{self, show_rate_of_bytes, show_size};
use crate::{Scenario, extras};

const SIZE: &str = "start.size";
const OTHER_LOGS: &str = "start.other_logs";
const COPY_RATE: &str = "start.copy_rate";
const RECOVERY_RATE: &str = "start.recovery_rate";
const DISK: &str = "disk.bandwidth";
pub(super) const KEYS: [&str; 5] = [SIZE, OTHER_LOGS, COPY_RATE, RECOVERY_RATE, DISK];

pub(super) fn set(scenario: &mut Scenario, key: &str, text: &str) -> Result<(), Refusal> {
    if !KEYS.contains(&key) {
        return Err(Refusal::Unknown);
    }
    if !scenario.cluster.has_kafka() {
        return Err(Refusal::NotApplicable("the scenario has no brokers".to_owned()));
    }

    let rate = || units::parse_rate_of_bytes(text).ok_or_else(|| Refusal::expected(units::RATE_OF_BYTES));
    let kafka = &mut scenario.cluster.kafka;
    match key {
        SIZE => logs::set_common_size(scenario, units::parse_size(text).ok_or_else(|| Refusal::expected(units::SIZE))?),
        OTHER_LOGS => {
            let own = logs::parse(text).ok_or_else(|| Refusal::expected(logs::OTHER_LOGS))?;
            extras::set_other_logs(kafka, kafka.initial_brokers().map(|broker| (broker.id, own)).collect());
        }
        COPY_RATE => {
            let state = StartState { copy_rate: Some(rate()?), ..start::clear(scenario).unwrap_or_default() };
            start::set(scenario, state);
        }
        RECOVERY_RATE => extras::set_recovery_rate(kafka, Some(rate()?)),
        _ => {
            // A scenario file states it without "/s".
            let bandwidth = units::parse_size(text).map_or_else(rate, Ok)?;
            for host in kafka.brokers.iter().flat_map(|broker| broker.replacement.into_iter().chain([broker.host])) {
                scenario.topology.hosts[usize::from(host.0)].disk.bandwidth = bandwidth;
            }
        }
    }
    Ok(())
}

/// Returns the values of the keys that affect the scenario.
pub(super) fn values(scenario: &Scenario) -> Vec<(String, String)> {
    let kafka = &scenario.cluster.kafka;
    let mut all = Vec::new();
    let mut add = |key: &str, value| all.push((key.to_owned(), value));
    if start::of(scenario).is_some() || start::has_sizes(scenario) {
        add(COPY_RATE, show_rate_of_bytes(start::copy_rate(scenario)));
        add(RECOVERY_RATE, show_rate_of_bytes(start::recovery_rate(scenario)));
    }

    if let Some(size) = logs::common_size(scenario) {
        add(SIZE, show_size(size));
    }
    if let Some(other) = summarize(extras::other_logs(kafka).into_values().map(logs::show)) {
        add(OTHER_LOGS, other);
    }
    let disks = kafka.brokers.iter().map(|broker| scenario.topology.hosts[usize::from(broker.host.0)].disk.bandwidth);
    if let Some(rates) = summarize(disks.map(show_rate_of_bytes))
        && rates != show_rate_of_bytes(Disk::default().bandwidth)
    {
        add(DISK, rates);
    }
    all
}
