//! Histories of a migration from ZooKeeper to KRaft.

use std::sync::Arc;

use faultline_types::id::{BrokerId, HostId};
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::{MigrationEvent, MigrationState, NodeMode};
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::kafka::znode::{self, TopicZnode};
use faultline_types::observation::Observation;

use super::history::{History, P, checker_config};
use crate::{Invariant, Outcome, ProcessInfo, ProcessKind};

/// The invariants that the tests below violate, followed by those that the scenarios of the known bugs and the
/// workspace's tests of the migration violate.
pub(super) const PLANTED: &[Invariant] = &[
    Invariant::ZkBeforeRpc,
    Invariant::RollbackEpoch,
    Invariant::OneWriter,
    Invariant::DualWrite,
    Invariant::MigrationKeeps,
    Invariant::CopyAtomic,
    Invariant::RollbackSafe,
    Invariant::Final,
    Invariant::MigrationDone,
    Invariant::DualWriteResumes,
];

/// The process of the only KRaft controller.
const CONTROLLER: u16 = 8;

fn state(leader: i32, leader_epoch: i32) -> Arc<LeaderAndIsr> {
    let isr = znode::brokers(&[1, 2, 3]);
    let leader = Some(BrokerId(leader));
    Arc::new(LeaderAndIsr { leader, leader_epoch, isr, partition_epoch: leader_epoch, recovering: false })
}

/// Copies the metadata, lets KRaft elect broker 2 in epoch 1, and returns whether `script` then violates an invariant.
fn violates(invariant: Invariant, script: impl FnOnce(&mut History)) -> bool {
    let mut config = checker_config();
    let kind = ProcessKind::Controller(BrokerId(101));
    config.processes.push(ProcessInfo { kind, host: HostId(0), wanted: false });
    let mut h = History::started(config);
    let topic =
        TopicZnode { partitions: [(P.partition, vec![1, 2, 3])].into(), ..TopicZnode::new(Default::default(), []) };
    h.put(&znode::topic_path(P.topic), &znode::encode(&topic));
    h.store(Some(1), 0, &[1, 2, 3]);
    h.see(CONTROLLER, Observation::Migration { event: MigrationEvent::QuorumCreated });
    h.broker(2, Observation::Migration { event: MigrationEvent::Restarted { mode: NodeMode::Migrating } });
    let records = [
        Record::Migration(MigrationState::PreMigration),
        Record::Topic(P.topic),
        Record::Partition { partition: P, replicas: znode::brokers(&[1, 2, 3]), state: state(1, 0) },
        Record::Migration(MigrationState::Migration),
        Record::PartitionChange { partition: P, state: state(2, 1), eligible: [].into(), last_known_leader: None },
    ];
    for (base_offset, record) in (0..).zip(records) {
        h.see(CONTROLLER, Observation::MetadataCommitted { base_offset, epoch: 1, records: [record].into() });
    }
    script(&mut h);
    let reports = h.checker.finish(h.now());
    reports.iter().any(|report| report.law == invariant && matches!(report.outcome, Outcome::Broken(_)))
}

#[test]
fn a_zookeeper_mode_broker_may_only_learn_an_epoch_that_zookeeper_has() {
    assert!(violates(Invariant::ZkBeforeRpc, |h| h.serve(2, Some(2), 1, &[1, 2, 3])));
    assert!(!violates(Invariant::ZkBeforeRpc, |h| h.serve(2, Some(1), 0, &[1, 2, 3])));
}

#[test]
fn a_rollback_may_only_discard_an_epoch_in_which_no_broker_has_led() {
    let roll_back = |h: &mut History| {
        h.see(CONTROLLER, Observation::Migration { event: MigrationEvent::QuorumRemoved });
        h.elect_controller(3, 2);
    };
    assert!(!violates(Invariant::RollbackEpoch, roll_back));
    assert!(violates(Invariant::RollbackEpoch, |h| {
        h.begin(2, 1);
        roll_back(h);
    }));
}
