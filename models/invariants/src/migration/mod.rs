//! Invariants of a migration from ZooKeeper to KRaft (KIP-866).
//!
//! Both stores exist during a migration, and only one is authoritative: ZooKeeper until the copy is committed, then the
//! metadata log, and ZooKeeper again once a broker is elected there. The store view follows the authoritative one, so
//! all other invariants apply unchanged. [`Migration`] follows both.

pub(super) mod copy;
pub(super) mod dual_write;
pub(super) mod progress;
pub(super) mod rollback;
pub(super) mod writers;
mod znodes;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::{
    DriverError, DriverState, MigrationEvent, MigrationState, NodeMode, StoredMetadata,
};
use faultline_types::time::Instant;

use self::dual_write::DualWrite;
pub(super) use self::znodes::{Effect, Znodes};
use crate::views::store::Takeover;

/// Both stores, and the state of every node.
#[derive(Clone, Debug, Default)]
pub(super) struct Migration {
    /// Whether the metadata log is authoritative.
    pub(super) is_kraft: bool,
    pub(super) znodes: Znodes,
    /// The current quorum, from its creation to its removal.
    pub(super) quorum: Option<Quorum>,
    /// The configuration of each node that has changed it, with the time of the change.
    modes: ChunkedMap<ProcessId, (NodeMode, Instant)>,
}

/// A quorum and its committed records.
#[derive(Clone, Debug, Default)]
pub(super) struct Quorum {
    created: Instant,
    pub(super) image: Image,
    pub(super) next_offset: u64,
    /// The leader and epoch of the last committed LeaderChange.
    leader: Option<(BrokerId, i32)>,
    dual_write: DualWrite,
    /// The state of each running driver, with its unresolved error.
    drivers: ChunkedMap<ProcessId, (DriverState, Option<DriverError>)>,
}

impl Migration {
    pub(super) fn on_event(&mut self, event: &MigrationEvent, process: ProcessId, at: Instant) {
        match *event {
            MigrationEvent::QuorumCreated => self.quorum = Some(Quorum { created: at, ..Quorum::default() }),
            MigrationEvent::QuorumRemoved => self.quorum = None,
            MigrationEvent::Restarted { mode } => _ = self.modes.insert(process, (mode, at)),
            MigrationEvent::Driver { state } => self.driver(process).into_iter().for_each(|it| {
                *it = (state, it.1.filter(|_| state != DriverState::Inactive));
            }),
            MigrationEvent::DriverFailed { error, .. } => {
                self.driver(process).into_iter().for_each(|it| it.1 = Some(error));
            }
            MigrationEvent::DriverRecovered => self.driver(process).into_iter().for_each(|it| it.1 = None),
            MigrationEvent::Registered { .. }
            | MigrationEvent::ControllerKind { .. }
            | MigrationEvent::FullRequest
            | MigrationEvent::LagHidden => {}
        }
    }

    fn driver(&mut self, process: ProcessId) -> Option<&mut (DriverState, Option<DriverError>)> {
        Some(self.quorum.as_mut()?.drivers.entry(process).or_insert((DriverState::Uninitialized, None)))
    }

    pub(super) fn on_down(&mut self, process: ProcessId) {
        self.quorum.iter_mut().for_each(|quorum| _ = quorum.drivers.remove(&process));
    }

    pub(super) fn mode(&self, process: ProcessId) -> NodeMode {
        self.modes.get(&process).map_or(NodeMode::ZooKeeper, |(mode, _)| *mode)
    }

    pub(super) fn state(&self) -> Option<MigrationState> {
        self.quorum.as_ref()?.image.migration()
    }

    /// Returns whether a quorum exists and has not finalised the migration.
    pub(super) fn needs_both_stores(&self) -> bool {
        self.quorum.is_some() && self.state() != Some(MigrationState::PostMigration)
    }

    /// Returns whether a KRaft controller is meant to keep ZooKeeper up to date.
    pub(super) fn is_dual(&self) -> bool {
        self.is_kraft && self.state() == Some(MigrationState::Migration)
    }
}

impl Quorum {
    /// Applies a committed batch that is new.
    pub(super) fn apply(&mut self, base_offset: u64, epoch: i32, records: &[Record], at: Instant) {
        for (record, offset) in records.iter().zip(base_offset..) {
            self.image.replay(record, offset);
            self.dual_write.on_record(offset, record, at);
            if let Record::LeaderChange { leader } = record {
                self.leader = Some((*leader, epoch));
            }
        }
        self.next_offset = base_offset + records.len() as u64;
    }

    /// Describes the metadata log as the authoritative store.
    pub(super) fn takeover<'a>(&self, metadata: &'a StoredMetadata) -> Takeover<'a> {
        let unfenced = self.image.brokers().filter(|(_, known)| !known.fenced);
        Takeover {
            metadata,
            brokers: unfenced.map(|(id, known)| (id, known.broker_epoch as u64)).collect(),
            controller: self.leader.map(|(leader, _)| leader),
            controller_epoch: self.leader.map_or(0, |(_, epoch)| epoch),
            at: self.next_offset,
        }
    }
}
