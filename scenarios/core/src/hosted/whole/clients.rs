//! The clients that Kafka's Java clients cannot stand in for, and those that they only approximate.

use faultline_types::kafka::config::{ProducerConfig, RecoveryStrategy};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue;

use super::release::is_before;
use crate::Scenario;
use crate::workload::Workload;

/// The first release line whose clients can rebootstrap (KIP-899).
const FIRST_WITH_REBOOTSTRAP: (u32, u32) = (3, 8);

/// Lists the problems of the current cluster's clients. Each reason ends with what would be valid.
pub(super) fn problems(scenario: &Scenario, release: &str) -> Vec<String> {
    let (kafka, workload) = (&scenario.cluster.kafka, &scenario.workload);
    let mut found = Vec::new();
    if producers(workload).any(|config| config.buffer_records.is_some() || config.produce_timeout_ms.is_some()) {
        found.push(
            "`buffer.records` or `produce.timeout.ms`: the Java producer has no such property; set `client=java`"
                .into(),
        );
    }
    if workload.transactional().any(|(transactions, _)| transactions.max_version < kafka.transaction_version()) {
        found.push(
            "version 1 of the transaction protocol: the release's client uses the cluster's version; set \
             `transaction.version=1` instead"
                .into(),
        );
    }

    let of_producers = producers(workload).map(|config| config.metadata_recovery_strategy);
    let mut strategies = of_producers.chain(workload.consumers.iter().map(|it| it.config.metadata_recovery_strategy));
    if !can_rebootstrap(release) && strategies.any(|strategy| strategy == RecoveryStrategy::Rebootstrap) {
        found.push(format!(
            "`metadata.recovery.strategy`: the clients of Kafka {release} cannot rebootstrap; set it to `none`, or use \
             3.8 or later"
        ));
    }
    found
}

/// Returns notes on the current cluster's clients that run differently than in the models.
pub(super) fn notes(workload: &Workload) -> Vec<String> {
    let libraries = producers(workload).map(|it| it.client).chain(workload.consumers.iter().map(|it| it.config.client));
    let note = |library: ClientProfile| {
        format!("the Java client runs in place of {}, with its properties but not its failure handling", library.show())
    };
    let mut notes: Vec<String> = libraries.filter(|library| *library != ClientProfile::Java).map(note).collect();

    if workload.producers.iter().any(|entry| entry.keyless) {
        notes.push(
            "the application chooses a sticky partition for records without keys; the producer's adaptive partitioner \
             does not run"
                .into(),
        );
    }
    if workload.sessions.iter().any(|entry| !entry.config.shuffle) {
        notes.push("ZooKeeper's own client always shuffles its servers, whatever `shuffle` says".into());
    }
    notes
}

/// Turns rebootstrapping off in all clients, if those of `release` lack it.
pub(crate) fn drop_rebootstrap(workload: &mut Workload, release: &str) {
    if can_rebootstrap(release) {
        return;
    }
    for entry in &mut workload.producers {
        entry.config.metadata_recovery_strategy = RecoveryStrategy::None;
    }
    for entry in &mut workload.consumers {
        entry.config.metadata_recovery_strategy = RecoveryStrategy::None;
        if let Some(transform) = &mut entry.transform {
            transform.producer.metadata_recovery_strategy = RecoveryStrategy::None;
        }
    }
}

fn can_rebootstrap(release: &str) -> bool {
    !is_before(release, FIRST_WITH_REBOOTSTRAP)
}

/// Iterates over the configurations of all producers, including those of transforms.
pub(super) fn producers(workload: &Workload) -> impl Iterator<Item = &ProducerConfig> {
    let of_transforms = workload.consumers.iter().flat_map(|entry| &entry.transform).map(|it| &it.producer);
    workload.producers.iter().map(|entry| &entry.config).chain(of_transforms)
}
