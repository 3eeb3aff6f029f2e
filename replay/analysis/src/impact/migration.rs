//! The state of a migration from ZooKeeper to KRaft, and the conditions in it that keep brokers uninformed.

use faultline_invariants::Invariant;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, FaultId, ProcessId, TopicPartition};
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::{
    DriverError, DriverState, MIGRATION_PATH, MigrationEvent, MigrationState, NodeMode,
};
use faultline_types::kafka::znode::{self, PartitionStateZnode};
use faultline_types::observation::{DownCause, Observation, Observed};
use faultline_types::time::Instant;
use faultline_types::zk::protocol::TxnBody;

use super::CauseId;
use super::crash_loop::NOT_REGISTERED;
use super::kind::CauseKind;
use super::state::State;
use crate::timeline::committed::CommittedLog;
use crate::timeline::many;

/// The nodes' modes, the drivers, and the epochs in both stores.
#[derive(Clone, Debug, Default)]
pub(super) struct Migration {
    modes: ChunkedMap<ProcessId, NodeMode>,
    pub(super) drivers: ChunkedMap<ProcessId, Driver>,
    pub(super) has_quorum: bool,
    pub(super) state: Option<MigrationState>,
    log: CommittedLog,
    /// The leader epoch and partition epoch of each partition in the metadata log. They outlast a rollback.
    pub(super) kraft: ChunkedMap<TopicPartition, (i32, i32)>,
    /// The same at the moment of finalisation.
    pub(super) finalized: ChunkedMap<TopicPartition, (i32, i32)>,
    zookeeper: ChunkedMap<TopicPartition, Znode>,
    last_zxid: u64,
    /// The last time that `/migration` was written.
    pub(super) advanced: Option<Instant>,
    controller_epoch: i32,
    /// The partitions whose leader epoch ZooKeeper lacked at the last rollback.
    pub(super) behind: Vec<TopicPartition>,
    /// Each partition's ISR in the metadata log, until ZooKeeper has the same or a broker writes another.
    unwritten: ChunkedMap<TopicPartition, Vec<i32>>,
    /// The version of each znode at the last rollback.
    versions: ChunkedMap<TopicPartition, i32>,
    /// The brokers that have registered with the current quorum.
    pub(super) registered: Vec<BrokerId>,
    /// The last fault that cut each node off from a controller before the copy.
    pub(super) cut_off: ChunkedMap<ProcessId, FaultId>,
    /// The times at which the other kind of controller took over.
    pub(super) switches: Vec<Instant>,
    /// The last broker that exited because it could not register with the quorum, with the time.
    pub(super) rejected: Option<(ProcessId, Instant)>,
}

/// A migration driver.
#[derive(Clone, Copy, Debug)]
pub(super) struct Driver {
    pub(super) state: DriverState,
    /// The start of that state.
    pub(super) since: Instant,
    /// Its last error in this term, with the time.
    pub(super) error: Option<(DriverError, Instant)>,
    /// Whether it has written to ZooKeeper since that error.
    pub(super) has_recovered: bool,
}

#[derive(Clone, Copy, Debug)]
struct Znode {
    leader_epoch: i32,
    version: i32,
    controller_epoch: i32,
}

impl Migration {
    pub(super) fn observe(&mut self, seen: &Observed) {
        for record in self.log.observe(seen) {
            match record {
                Record::Migration(state) => (self.state, self.finalized) = (Some(*state), self.kraft.clone()),
                Record::ZkBroker(broker) => self.registered.push(*broker),
                Record::RemoveTopic(topic) => self.kraft.retain(|id, _| id.topic != *topic),
                _ => {
                    let Some((id, state)) = record.partition_state() else { continue };
                    // The copy has the ISR that ZooKeeper has.
                    if self.kraft.insert(id, (state.leader_epoch, state.partition_epoch)).is_some() {
                        self.unwritten.insert(id, state.isr.iter().map(|broker| broker.0).collect());
                    }
                }
            }
        }
        match &seen.what {
            Observation::Migration { event } => self.on_event(event, seen),
            Observation::Down { cause: DownCause::Exited(reason), .. } if &**reason == NOT_REGISTERED => {
                self.rejected = Some((seen.process, seen.at));
            }
            Observation::Down { .. } => _ = self.drivers.remove(&seen.process),
            Observation::ZkApply { txn, .. } if txn.zxid.0 > self.last_zxid => {
                self.last_zxid = txn.zxid.0;
                self.on_transaction(&txn.body, seen.at);
            }
            _ => {}
        }
    }

    fn on_event(&mut self, event: &MigrationEvent, seen: &Observed) {
        let new = Driver { state: DriverState::Uninitialized, since: seen.at, error: None, has_recovered: false };
        match *event {
            MigrationEvent::QuorumCreated => {
                (self.has_quorum, self.state, self.log) = (true, None, CommittedLog::default());
                self.kraft.clear();
                self.behind.clear();
                self.unwritten.clear();
                self.registered.clear();
            }
            MigrationEvent::QuorumRemoved => {
                self.has_quorum = false;
                self.versions = self.zookeeper.iter().map(|(id, znode)| (*id, znode.version)).collect();
                let stored = |id| self.zookeeper.get(id).map(|it| it.leader_epoch);
                self.behind =
                    self.kraft.iter().filter(|(id, it)| stored(*id) < Some(it.0)).map(|(id, _)| *id).collect();
            }
            MigrationEvent::Restarted { mode } => _ = self.modes.insert(seen.process, mode),
            MigrationEvent::Driver { state: state @ DriverState::Inactive } => {
                self.drivers.insert(seen.process, Driver { state, ..new });
            }
            MigrationEvent::Driver { state } => {
                let driver = self.drivers.entry(seen.process).or_insert(new);
                (driver.state, driver.since) = (state, seen.at);
            }
            MigrationEvent::DriverFailed { error, .. } => {
                let driver = self.drivers.entry(seen.process).or_insert(new);
                (driver.error, driver.has_recovered) = (Some((error, seen.at)), false);
            }
            MigrationEvent::DriverRecovered => self.drivers.entry(seen.process).or_insert(new).has_recovered = true,
            MigrationEvent::Registered { .. }
            | MigrationEvent::ControllerKind { .. }
            | MigrationEvent::FullRequest
            | MigrationEvent::LagHidden => {}
        }
    }

    fn on_transaction(&mut self, body: &TxnBody, now: Instant) {
        let (path, data, version) = match body {
            TxnBody::Create { path, data, .. } => (path, data, 0),
            TxnBody::SetData { path, data, version } => (path, data, *version),
            TxnBody::Multi(bodies) => return bodies.iter().for_each(|body| self.on_transaction(body, now)),
            TxnBody::Delete { path } => {
                if let Some(id) = znode::parse_partition_state_path(path) {
                    self.zookeeper.remove(&id);
                }
                return;
            }
            _ => return,
        };
        if &**path == MIGRATION_PATH {
            self.advanced = Some(now);
        } else if &**path == znode::CONTROLLER_EPOCH {
            self.controller_epoch = data.trim().parse().unwrap_or(self.controller_epoch);
        } else if let Some(id) = znode::parse_partition_state_path(path)
            && let Some(PartitionStateZnode { leader_epoch, controller_epoch, isr, .. }) = znode::decode(data)
        {
            if !self.has_quorum || self.unwritten.get(&id) == Some(&isr) {
                self.unwritten.remove(&id);
            }
            self.zookeeper.insert(id, Znode { leader_epoch, version, controller_epoch });
        }
    }

    /// Returns whether the newest controller is a KRaft controller.
    pub(super) fn is_kraft(&self) -> bool {
        self.switches.len() % 2 == 1
    }

    /// Returns whether a partition's leader still has the partition epoch from before a rollback, which is below the
    /// version of its znode.
    pub(super) fn is_version_ahead(&self, partition: TopicPartition) -> bool {
        let both = self.kraft.get(&partition).zip(self.zookeeper.get(&partition)).filter(|_| !self.has_quorum);
        both.is_some_and(|(kraft, znode)| znode.leader_epoch == kraft.0 && znode.version > kraft.1)
    }

    /// Returns whether ZooKeeper lacks a partition's last ISR. After a rollback, its leader has no reason to write it again.
    pub(super) fn lacks_isr_change(&self, partition: TopicPartition) -> bool {
        self.unwritten.contains_key(&partition)
    }

    pub(super) fn mode(&self, process: ProcessId) -> NodeMode {
        self.modes.get(&process).copied().unwrap_or_default()
    }

    /// Returns the damage that a rollback has left in a partition's znode. `led_in` is the newest leader epoch that a broker
    /// has begun since.
    pub(super) fn damage(&self, partition: TopicPartition, led_in: i32) -> Option<Hazard> {
        let (leader_epoch, partition_epoch) = *self.kraft.get(&partition).filter(|_| !self.has_quorum)?;
        let znode = self.zookeeper.get(&partition);
        if let Some(raft_epoch) = znode.map(|it| it.controller_epoch).filter(|epoch| *epoch > self.controller_epoch) {
            return Some(Hazard::RaftEpoch { partition, raft_epoch, controller_epoch: self.controller_epoch });
        }
        if self.behind.contains(&partition) || self.lacks_isr_change(partition) {
            return Some(Hazard::RolledBackBehind { partition: Some(partition) });
        }
        let (znode, version) = (znode?, *self.versions.get(&partition)?);
        // Brokers ignore an update whose version is below their partition epoch, and nothing sends it again.
        let is_ignored = version + 1 < partition_epoch && znode.leader_epoch > led_in.max(leader_epoch);
        (znode.version < partition_epoch || is_ignored).then_some(Hazard::VersionBehind {
            partition,
            version,
            partition_epoch,
        })
    }
}

/// A condition of a migration that blocks brokers or a step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Hazard {
    /// The active controller's driver waits for ZooKeeper.
    ZooKeeperUnreachable {
        controller: ProcessId,
    },
    /// The driver of the quorum's leader cannot continue by itself.
    DriverStuck {
        controller: ProcessId,
        state: DriverState,
        error: Option<DriverError>,
    },
    /// The driver writes more slowly than the metadata log grows.
    SlowDualWrite,
    /// The driver dropped a change when its session expired.
    ChangeDropped {
        controller: ProcessId,
    },
    /// The ISR is too small, and `why` keeps a ZooKeeper-mode replica from rejoining it.
    BelowMinIsr {
        in_sync: usize,
        min_isr: usize,
        why: Box<Hazard>,
    },
    /// The copy waits for a broker or controller to register.
    AwaitsNode {
        node: ProcessId,
    },
    FinalizedEarly {
        broker: ProcessId,
    },
    /// A rollback has stopped the quorum, and no broker has been elected yet.
    NoController,
    RaftEpoch {
        partition: TopicPartition,
        raft_epoch: i32,
        controller_epoch: i32,
    },
    VersionBehind {
        partition: TopicPartition,
        version: i32,
        partition_epoch: i32,
    },
    VersionAhead {
        partition: TopicPartition,
    },
    /// A rollback has handed over to ZooKeeper while it lacked changes, of this partition if one is given.
    RolledBackBehind {
        partition: Option<TopicPartition>,
    },
    /// A KRaft-mode broker keeps exiting, because the metadata has not been copied.
    KraftBrokerBeforeCopy {
        broker: ProcessId,
    },
}

impl Hazard {
    /// Returns the hazard that a safety invariant checks for, so that its violation proves it.
    pub(super) const fn checked_by(invariant: Invariant) -> Option<Self> {
        match invariant {
            Invariant::RollbackSafe | Invariant::RollbackEpoch => Some(Self::RolledBackBehind { partition: None }),
            _ => None,
        }
    }

    pub(super) fn kind(&self) -> CauseKind {
        match self {
            Self::ZooKeeperUnreachable { .. } => CauseKind::DualWriteBlocked,
            Self::FinalizedEarly { .. } => CauseKind::FinalizedEarly,
            Self::AwaitsNode { .. } | Self::KraftBrokerBeforeCopy { .. } => CauseKind::MigrationNotReady,
            Self::BelowMinIsr { why, .. } => why.kind(),
            Self::NoController => CauseId::Election.into(),
            Self::RolledBackBehind { .. } => CauseKind::RolledBackBehind,
            Self::DriverStuck { .. }
            | Self::ChangeDropped { .. }
            | Self::RaftEpoch { .. }
            | Self::VersionAhead { .. }
            | Self::VersionBehind { .. } => CauseId::KnownDefect.into(),
            Self::SlowDualWrite => CauseKind::SlowDualWrite,
        }
    }

    pub(super) fn text(&self, state: &State) -> String {
        const UNINFORMED: &str =
            "ZooKeeper-mode brokers learn of an election or ISR shrink only after ZooKeeper has it.";
        let name = |partition: &TopicPartition| state.topics.partition(*partition);
        match self {
            Self::ZooKeeperUnreachable { controller } => format!(
                "The KRaft controller, {}, could not write to ZooKeeper, which is no reason for it to fail over. {UNINFORMED}",
                state.name(*controller)
            ),
            Self::DriverStuck { controller, state: DriverState::DualWrite, error: Some(DriverError::BadVersion) } => format!(
                "Dual write had stopped: every write of {} failed with BadVersion, because /migration had changed without \
                 the controller seeing a response. ZkWriteBehindLag does not show this while the cluster is idle. {UNINFORMED}",
                state.name(*controller)
            ),
            Self::DriverStuck { controller, state: driver, error } => format!(
                "The migration driver of {} was stuck in {driver}{}, so ZooKeeper and the ZooKeeper-mode brokers got no \
                 updates from it.",
                state.name(*controller),
                error.map(|error| format!(" after {error}")).unwrap_or_default()
            ),
            Self::SlowDualWrite => "Dual write kept running, but fell behind the metadata log. The driver updates \
                 /migration for one batch at a time, also for the no-op records of an idle quorum \
                 (metadata.max.idle.interval.ms)."
                .to_owned(),
            Self::ChangeDropped { controller } => format!(
                "{} dropped a metadata change when its ZooKeeper session expired, and never sent it to the ZooKeeper-mode \
                 brokers.",
                state.name(*controller)
            ),
            Self::BelowMinIsr { in_sync, min_isr, why } => format!(
                "The ISR had {}, fewer than min.insync.replicas={min_isr}, and no replica could rejoin it. {}",
                many(*in_sync as u64, "member"),
                why.text(state)
            ),
            Self::AwaitsNode { node } => format!(
                "The copy starts only when every controller and every assigned broker has registered with the quorum, and {} \
                 had not.",
                state.name(*node)
            ),
            Self::FinalizedEarly { broker } => format!(
                "The migration was finalised while {} ran in ZooKeeper mode, so no controller sent it updates.",
                state.name(*broker)
            ),
            Self::NoController => {
                "The rollback was stopping the KRaft controllers, and no broker can take over until /controller is deleted."
                    .to_owned()
            }
            Self::RaftEpoch { partition, raft_epoch, controller_epoch } => format!(
                "After the rollback the controller, in epoch {controller_epoch}, refused to change {}, whose znode carries \
                 the Raft epoch {raft_epoch} (KAFKA-20488).",
                name(partition)
            ),
            Self::VersionBehind { partition, version, partition_epoch } => format!(
                "After the rollback the znode of {} had version {version}, below the partition epoch {partition_epoch} that \
                 its brokers knew, so they ignored the new controller's updates.",
                name(partition)
            ),
            Self::VersionAhead { partition } => format!(
                "After the rollback the znode of {} had a version above its leader's partition epoch, so the controller \
                 rejected every ISR change.",
                name(partition)
            ),
            Self::RolledBackBehind { partition } => format!(
                "The migration was rolled back while ZooKeeper was behind the metadata log, so the new controller started \
                 from {}.",
                partition.map_or("outdated metadata".to_owned(), |it| format!("an outdated leader and ISR of {}", name(&it)))
            ),
            Self::KraftBrokerBeforeCopy { broker } => format!(
                "{} was restarted in KRaft mode before the metadata was copied. The quorum rejected its registration, and \
                 the copy waits for it to register in ZooKeeper mode.",
                state.name(*broker)
            ),
        }
    }

    pub(super) fn fix(&self) -> &'static str {
        match self {
            Self::ZooKeeperUnreachable { .. } => {
                "Restore the controller's connection to ZooKeeper, or stop that controller so that another takes over."
            }
            Self::DriverStuck { state: DriverState::Inactive, .. } => {
                "Restart the active controller. If /migration has no offset although the copy is complete, roll back."
            }
            Self::SlowDualWrite => "Raise metadata.max.idle.interval.ms, or move the controllers closer to ZooKeeper.",
            Self::DriverStuck { .. } | Self::ChangeDropped { .. } => {
                "Restart the active controller. Alert when the offset in /migration stops advancing, and after any \
                 ZooKeeper session expiry of a controller."
            }
            Self::AwaitsNode { .. } => {
                "Make sure that this node runs with the migration flag and reaches the controllers. Reassign the replicas \
                 of a retired broker."
            }
            Self::FinalizedEarly { .. } => {
                "Restart the remaining brokers in KRaft mode. Finalise only after the last one."
            }
            Self::KraftBrokerBeforeCopy { .. } => {
                "Restart that broker in ZooKeeper mode with the flag, and wait until the offset in /migration advances."
            }
            Self::BelowMinIsr { why, .. } => why.fix(),
            Self::NoController => "Stop all controllers at once, and have the deletion of /controller ready.",
            Self::RaftEpoch { .. } => "Set /controller_epoch to at least the last Raft epoch, and delete /controller.",
            Self::VersionBehind { .. } => "Restart the partition's brokers, without waiting for them to be in sync.",
            Self::VersionAhead { .. } => "Restart the partition's leader, without waiting for a full ISR.",
            Self::RolledBackBehind { .. } => {
                "Stop the controllers only when the offset in /migration is advancing and no partition is under-replicated."
            }
        }
    }
}
