//! The limits of the adapters. Each reason ends with what would be valid.

use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{Properties, overlay};
use faultline_types::kafka::hosted::KafkaCode;
use faultline_types::time::Span;

use super::{VERSION, code_of, has_hosted_rules, whole};
use crate::chaos::ChaosKind;
use crate::fault::{DnsAnswer, Fault};
use crate::operation::{Operation, Roll};
use crate::schedule::Schedule;
use crate::{Scenario, placement, start};

/// Most bytes that all replicas together may write in a run. Hosted logs are real files.
pub(crate) const MAX_LOG_BYTES: u64 = 1_000_000_000;
/// Bytes that a log adds to a value if the record has a batch of its own.
const RECORD_OVERHEAD: u64 = 70;
/// A `flush.messages` from which no run writes enough records for a flush.
const NEVER_FLUSHED: u64 = MAX_LOG_BYTES;

const NO_ZOOKEEPER: &str = "Kafka 4 has no ZooKeeper mode; use a KRaft cluster, such as `three-zones`";
const ONE_CLUSTER: &str = "only one cluster can be hosted; run each cluster on its own";
const ONE_VERSION: &str = "all nodes run the same jars and metadata version throughout; use `rolling-restart`";

/// Lists what the parts in `code` cannot run, without repetitions.
pub(super) fn problems(scenario: &Scenario, schedule: &Schedule, code: &KafkaCode) -> Vec<String> {
    let mut found = of_cluster(scenario);
    if code.replication {
        found.extend(of_replication(scenario, schedule));
    }

    for timed in &schedule.faults {
        if let Some(reason) = of_fault(&timed.fault, code) {
            found.push(format!("`{}`: {reason}", timed.fault.word()));
        }
        if let Some(operation) = timed.fault.operation().filter(|_| code.replication) {
            found.extend(
                of_logs(&changed_by(operation)).into_iter().map(|it| format!("`{}` with {it}", operation.word())),
            );
        }
    }
    found.extend(of_chaos(scenario, |kind| lacks_kind(code, kind)));
    distinct(found)
}

/// Returns a problem if the scenario's chaos profile has only kinds that are left out.
pub(super) fn of_chaos(scenario: &Scenario, is_left_out: impl Fn(ChaosKind) -> bool) -> Option<String> {
    let chaos = scenario.chaos.as_ref().filter(|chaos| !chaos.weights.is_empty())?;
    if !chaos.weights.iter().all(|(kind, _)| is_left_out(kind)) {
        return None;
    }
    let kinds = unsupported_kinds(scenario).join(", ");
    Some(format!("`chaos`: none of its kinds is supported ({kinds}); add another, such as `host-crash`"))
}

/// Removes repetitions, and keeps the order.
pub(super) fn distinct(found: Vec<String>) -> Vec<String> {
    let mut distinct = Vec::new();
    for problem in found {
        if !distinct.contains(&problem) {
            distinct.push(problem);
        }
    }
    distinct
}

fn of_cluster(scenario: &Scenario) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    let mut found = Vec::new();
    if !kafka.is_kraft() {
        found.push(format!("ZooKeeper: {NO_ZOOKEEPER}"));
    } else if !has_hosted_rules(kafka) {
        found.push(format!("Kafka {}: the models must match the jars; set `kafka.version={VERSION}`", kafka.version));
    }
    if !scenario.others.is_empty() || !scenario.mirrors.is_empty() {
        found.push(format!("several clusters: {ONE_CLUSTER}"));
    }
    if scenario.has_real_clients() {
        found.push("guests or real clients: only modelled clients can reach hosted servers; use a `workload`".into());
    }
    if start::is_stated(scenario) || start::has_sizes(scenario) {
        found.push("a starting state: a hosted cluster starts healthy and empty; replace `start` with faults".into());
    }
    if placement::is_mentioned(scenario) {
        found.push("placement constraints and observers: Apache Kafka lacks them; use racks or an `assignment`".into());
    }
    found
}

fn of_replication(scenario: &Scenario, schedule: &Schedule) -> Vec<String> {
    let mut found = Vec::new();
    if scenario.workload.has_transactions() {
        found.push("transactions: hosted replicas get no transaction markers; use idempotent producers".to_owned());
    }
    for broker in &scenario.cluster.kafka.brokers {
        found.extend(of_logs(&broker.config).into_iter().map(str::to_owned));
        if let Err((_, reason)) = broker.config.validate() {
            found.push(reason);
        }
    }
    for topic in &scenario.workload.named_topics {
        let config = overlay(&BrokerConfig::default(), &topic.properties);
        found.extend(of_logs(&config).into_iter().map(|reason| format!("topic `{}` with {reason}", topic.name)));
    }

    let bytes = log_bytes(scenario, schedule);
    if bytes > MAX_LOG_BYTES {
        found.push(format!(
            "a load that writes about {} MB: hosted logs are real files, and limited to {} MB; lower `rate`, \
             `record.size` or `phases.faults`",
            bytes.div_ceil(1_000_000),
            MAX_LOG_BYTES / 1_000_000
        ));
    }
    found
}

/// Lists the settings that hosted logs do not support.
fn of_logs(config: &BrokerConfig) -> Vec<&'static str> {
    let mut found = Vec::new();
    if config.log_cleanup_policy.compacts {
        found.push("compaction: the log cleaner is not hosted; use `cleanup.policy=delete`");
    }
    if config.log_flush_interval_messages < NEVER_FLUSHED {
        found.push("`flush.messages` (`log.flush.interval.messages`): hosted logs cannot wait for an fsync; unset it");
    }
    if config.log_flush_interval_ms.unwrap_or(config.log_flush_scheduler_interval_ms) < i64::MAX as u64 {
        found.push("`log.flush.interval.ms` and its scheduler: hosted logs cannot wait for an fsync; unset both");
    }
    if config.log_dirs.paths().len() > 1 {
        found.push("several `log.dirs`: hosted replicas share one directory; list only one");
    }
    found
}

/// Returns the default configuration with the properties that a step sets.
fn changed_by(operation: &Operation) -> BrokerConfig {
    let mut config = BrokerConfig::default();
    match operation {
        Operation::SetConfig { changes, .. } => {
            let set = changes.iter().filter_map(|(name, value)| Some((name.clone(), value.clone()?)));
            config = overlay(&config, &Properties::from_iter(set));
        }
        Operation::Roll(roll) => {
            for (name, value) in &roll.properties {
                // A roll skips invalid properties too (`Kafka::reinstalled`).
                let _ = config.set(name, value);
            }
        }
        _ => {}
    }
    config
}

/// Estimates the bytes that all replicas write in a run that recovers at once.
fn log_bytes(scenario: &Scenario, schedule: &Schedule) -> u64 {
    let Scenario { workload, phases, .. } = scenario;
    if workload.producers.is_empty() {
        return 0;
    }
    let length = phases.warm_up + phases.faults.max(schedule.end()) + phases.quiet_hold;
    let steady = bytes_at(scenario, workload.records_per_second, length);
    let Some(bursts) = workload.bursts else { return steady };

    // A fault has a burst at its start and at its end.
    let bursting = (bursts.before + bursts.after) * (2 * schedule.faults.len() as u64);
    steady.saturating_add(bytes_at(scenario, bursts.records_per_second, bursting.min(length)))
}

/// Returns the bytes that all replicas write at `rate` records per second.
pub(crate) fn bytes_at(scenario: &Scenario, rate: u32, length: Span) -> u64 {
    let workload = &scenario.workload;
    let per_record = (u64::from(workload.record_size) + RECORD_OVERHEAD) * u64::from(workload.replication_factor);
    per_record.saturating_mul(rate.into()).saturating_mul(length.as_ms().div_ceil(1_000))
}

/// Returns why a fault is unsupported, if it is.
fn of_fault(fault: &Fault, code: &KafkaCode) -> Option<&'static str> {
    match fault {
        Fault::Dns { answer: DnsAnswer::Host(_), .. } => {
            Some("a hosted server cannot take requests for another node; use an error, a timeout or a stale answer")
        }
        Fault::FailDisk { .. } | Fault::FillDisk { .. } => {
            Some("Kafka's code writes real files, which do not fail; use `stall-disk`, `slow-disk` or `lose-disk`")
        }
        Fault::DamageIndexes { .. } if code.replication => {
            Some("the indexes of hosted logs cannot be damaged; use `host-crash`, after which logs are recovered too")
        }
        Fault::StallThreads { .. } => Some("the adapters do not run Kafka's threads; use whole Kafka"),
        Fault::AuthFailed { .. } | Fault::DeleteController | Fault::Reconfigure { .. } => Some(NO_ZOOKEEPER),
        Fault::FailOver { .. } | Fault::FailBack { .. } | Fault::Redirect { .. } => Some(ONE_CLUSTER),
        Fault::UpgradeKraftVersion => {
            Some("a hosted cluster keeps its feature levels; start with a dynamic quorum (`initial_controllers`)")
        }
        Fault::Step(step) => of_operation(&step.operation, code),
        Fault::Cut { .. }
        | Fault::Partition { .. }
        | Fault::Impair { .. }
        | Fault::MtuHole { .. }
        | Fault::FlowLoss { .. }
        | Fault::FlowDelay { .. }
        | Fault::Flap { .. }
        | Fault::RouteLost { .. }
        | Fault::LinkDown { .. }
        | Fault::Dns { .. }
        | Fault::ResetConnections(_)
        | Fault::Kill { .. }
        | Fault::Stop { .. }
        | Fault::Restart { .. }
        | Fault::Start { .. }
        | Fault::Pause { .. }
        | Fault::Gc { .. }
        | Fault::Cpu { .. }
        | Fault::HostCrash { .. }
        | Fault::SlowDisk { .. }
        | Fault::DiskRate { .. }
        | Fault::StallDisk { .. }
        | Fault::DamageIndexes { .. }
        | Fault::LoseDisk { .. }
        | Fault::ClockJump { .. }
        | Fault::ClockDrift { .. }
        | Fault::ClockStrobe { .. }
        | Fault::AddController { .. }
        | Fault::RemoveController { .. } => None,
    }
}

fn of_operation(operation: &Operation, code: &KafkaCode) -> Option<&'static str> {
    match operation {
        Operation::Migrate(_) => Some(NO_ZOOKEEPER),
        Operation::Roll(Roll { version: Some(_), .. }) | Operation::FinalizeUpgrade { .. } => Some(ONE_VERSION),
        Operation::DeleteTopic { .. } => Some("the deletion of topics is not hosted; remove the step"),
        Operation::DeleteRecords { .. } if code.replication => {
            Some("hosted replicas do not serve DeleteRecords; use a short `retention.ms`")
        }
        Operation::SetConfig { .. }
        | Operation::ElectLeaders { .. }
        | Operation::Reassign { .. }
        | Operation::ExecutePlan { .. }
        | Operation::CancelReassignment { .. }
        | Operation::VerifyReassignment { .. }
        | Operation::AddBroker { .. }
        | Operation::DecommissionBroker { .. }
        | Operation::RemoveBroker { .. }
        | Operation::ReplaceBroker { .. }
        | Operation::AddPartitions { .. }
        | Operation::CreateTopic { .. }
        | Operation::DeleteRecords { .. }
        | Operation::Roll(_)
        | Operation::Wait { .. } => None,
    }
}

/// Returns whether the scenario's hosted parts, if it has any, support the faults of a kind.
pub(crate) fn has_kind(scenario: &Scenario, kind: ChaosKind) -> bool {
    code_of(scenario).is_none_or(|code| !lacks_kind(code, kind))
}

/// Kinds that need ZooKeeper, mirrors or transactions are left out by their prerequisites.
fn lacks_kind(code: &KafkaCode, kind: ChaosKind) -> bool {
    if code.whole.is_some() {
        return whole::faults::lacks_kind(kind);
    }
    match kind {
        ChaosKind::FailDisk | ChaosKind::FillDisk | ChaosKind::UpgradeKraftVersion | ChaosKind::WrongAddress => true,
        ChaosKind::DamageIndexes => code.replication,
        _ => false,
    }
}

/// Names the kinds in the scenario's chaos profile that are not generated.
pub(super) fn unsupported_kinds(scenario: &Scenario) -> Vec<&'static str> {
    let kinds = scenario.chaos.iter().flat_map(|chaos| chaos.weights.iter()).map(|(kind, _)| kind);
    kinds.filter(|kind| !has_kind(scenario, *kind)).map(ChaosKind::word).collect()
}
