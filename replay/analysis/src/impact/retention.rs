//! The rule by which retention deleted a record. No observation names it, so it follows from the record's age.

use faultline_scenario::Scenario;
use faultline_types::id::{ProcessId, Topic, TopicPartition};
use faultline_types::kafka::config::{BrokerConfig, TimestampType};
use faultline_types::kafka::dynamic_config::overlay;
use faultline_types::observation::FaultClass;
use faultline_types::time::{Instant, Span};

use super::state::State;
use crate::checks::losses::Acknowledged;
use crate::timeline::about;

/// The limits of a topic, and the age of a record when it was found to be gone.
struct Deletion {
    time_limit: Option<Span>,
    has_size_limit: bool,
    by_arrival: Span,
    by_timestamp: Span,
}

#[derive(Debug, PartialEq, Eq)]
enum Rule {
    Time,
    /// The time limit, which only the record's timestamp had reached.
    Timestamp,
    Size,
}

impl Deletion {
    /// Returns `None` if the configured clocks and limits do not explain the deletion.
    fn rule(&self) -> Option<Rule> {
        match self.time_limit {
            Some(limit) if self.by_arrival >= limit => Some(Rule::Time),
            Some(limit) if self.by_timestamp >= limit => Some(Rule::Timestamp),
            _ if self.has_size_limit => Some(Rule::Size),
            _ => None,
        }
    }
}

/// Returns a clause on why retention had deleted an acknowledged record by `now`.
pub(super) fn rule(partition: TopicPartition, record: Option<Acknowledged>, now: Instant, state: &State) -> String {
    let unknown = || "by a rule that the configured limits and clocks do not show".to_owned();
    let (Some(record), Some(broker)) = (record, state.scenario.cluster.kafka.brokers.first()) else { return unknown() };
    let own = state.scenario.workload.spec(partition.topic).map(|spec| &spec.properties);
    let config = own.map_or_else(|| broker.config.clone(), |own| overlay(&broker.config, own));

    let offset = |process: ProcessId| state.scenario.topology.hosts[usize::from(state.host(process).0)].clock.offset_ns;
    let leader = state.partitions.get(&partition).and_then(|known| known.leader);
    let skew = match config.log_message_timestamp_type {
        TimestampType::CreateTime => leader.map_or(0, offset).saturating_sub(offset(record.producer)),
        TimestampType::LogAppendTime => 0,
    };
    let by_arrival = now.max(record.at) - record.at;
    let deletion = Deletion {
        time_limit: time_limit(&config),
        has_size_limit: config.log_retention_bytes >= 0,
        by_arrival,
        by_timestamp: Span::from_ns(by_arrival.as_ns().saturating_add_signed(skew)),
    };

    let setting = |name: &str, value: i64| match own.is_some_and(|own| own.contains_key(name)) {
        true => format!("{name}={value} on the topic"),
        false => format!("log.{name}={value} on the brokers"),
    };
    let time = setting("retention.ms", deletion.time_limit.map_or(-1, |limit| limit.as_ms() as i64));
    let arrived = about(by_arrival);
    match deletion.rule() {
        Some(Rule::Time) => format!("by time, within {arrived} of its arrival ({time})"),
        Some(Rule::Timestamp) => format!(
            "by time ({time}): it had arrived at most {arrived} before, but the clock of {} made its timestamp {} old",
            state.name(record.producer),
            about(deletion.by_timestamp)
        ),
        Some(Rule::Size) => {
            format!(
                "by size, within {arrived} of its arrival ({})",
                setting("retention.bytes", config.log_retention_bytes)
            )
        }
        None if state.faults.of_classes(&[FaultClass::ClockStep]).next().is_some() => {
            format!("by time ({time}) after a clock had jumped, within {arrived} of its arrival")
        }
        None => unknown(),
    }
}

/// Returns a topic's retention time, unless its size is limited too or an operator has changed a limit.
pub(super) fn only_by_time(topic: Topic, state: &State) -> Option<Span> {
    let defaults = &state.scenario.cluster.kafka.brokers.first()?.config;
    let own = state.scenario.workload.spec(topic).map(|spec| &spec.properties);
    let config = own.map_or_else(|| defaults.clone(), |own| overlay(defaults, own));
    let limits = ["retention.ms", "retention.bytes", "log.retention.ms", "log.retention.bytes"];
    let is_changed = limits.iter().any(|name| state.operations.setter(name, topic, None).is_some());
    if is_changed || config.log_retention_bytes >= 0 { None } else { time_limit(&config) }
}

/// Returns the shortest time for which a cluster keeps the records of any of these partitions. A limit on the size counts
/// at the workload's mean rate.
pub fn shortest_retention(cluster: &Scenario, partitions: &[TopicPartition]) -> Option<Span> {
    let (workload, broker) = (&cluster.workload, cluster.cluster.kafka.brokers.first()?);
    let bytes_per_second = u64::from(workload.records_per_second) * u64::from(workload.record_size);
    let of_partition = (bytes_per_second / u64::from(workload.partition_count().max(1))).max(1);
    let mut limits = Vec::new();
    for partition in partitions.iter().filter(|partition| partition.partition == 0) {
        let own = workload.spec(partition.topic);
        let config = own.map_or_else(|| broker.config.clone(), |own| overlay(&broker.config, &own.properties));
        if config.log_cleanup_policy.deletes {
            limits.extend(time_limit(&config));
            let size = u64::try_from(config.log_retention_bytes).ok();
            limits.extend(size.map(|bytes| Span::from_secs(1) * (bytes / of_partition)));
        }
    }
    limits.into_iter().min()
}

/// `KafkaConfig.logRetentionTimeMillis`: the finest unit that is set counts, and a negative value means no limit.
fn time_limit(config: &BrokerConfig) -> Option<Span> {
    let minutes = config.log_retention_minutes.unwrap_or(config.log_retention_hours.saturating_mul(60));
    let ms = config.log_retention_ms.unwrap_or(minutes.saturating_mul(60_000));
    u64::try_from(ms).ok().map(|ms| Span::from_ms(1) * ms)
}

#[test]
fn the_age_by_arrival_and_by_timestamp_tell_the_rules_apart() {
    let rule = |has_size_limit, arrival, timestamp| {
        let [by_arrival, by_timestamp] = [arrival, timestamp].map(Span::from_secs);
        Deletion { time_limit: Some(Span::from_secs(60)), has_size_limit, by_arrival, by_timestamp }.rule()
    };
    assert_eq!(rule(true, 60, 60), Some(Rule::Time));
    assert_eq!(rule(true, 10, 600), Some(Rule::Timestamp));
    assert_eq!(rule(true, 10, 10), Some(Rule::Size));
    assert_eq!(rule(false, 10, 10), None);
}
