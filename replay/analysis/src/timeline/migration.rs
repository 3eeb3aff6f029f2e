//! Follows a migration from ZooKeeper to KRaft: the kind of controller that leads, and the lines of the timeline.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ProcessId;
use faultline_types::kafka::migration::{DriverError, DriverState, MigrationEvent, NodeMode};
use faultline_types::observation::{Observation, Observed, QuorumRole};

/// Orders controller elections. The epochs of KRaft and of ZooKeeper are unrelated, so a controller of the other kind
/// always counts as newer.
#[derive(Clone, Debug, Default)]
pub struct Succession {
    /// The processes that have led a quorum.
    quorum_leaders: ChunkedSet<ProcessId>,
    /// Whether the newest controller is a KRaft controller, and its epoch.
    newest: Option<(bool, i32)>,
}

impl Succession {
    /// Handles an observation. Returns whether it is the election of a controller that no known one succeeds.
    pub fn observe(&mut self, seen: &Observed) -> bool {
        match seen.what {
            Observation::QuorumRole { role: QuorumRole::Leader, .. } => _ = self.quorum_leaders.insert(seen.process),
            Observation::Migration { event: MigrationEvent::QuorumRemoved } => {
                self.newest = self.newest.map(|(is_kraft, epoch)| (is_kraft, if is_kraft { -1 } else { epoch }));
            }
            Observation::ControllerBegin { epoch } => {
                let is_kraft = self.quorum_leaders.contains(&seen.process);
                if self.newest.is_none_or(|(was_kraft, newest)| was_kraft != is_kraft || epoch >= newest) {
                    self.newest = Some((is_kraft, epoch));
                    return true;
                }
            }
            _ => {}
        }
        false
    }

    /// Returns whether the newest controller is a KRaft controller.
    pub fn is_kraft(&self) -> bool {
        self.newest.is_some_and(|(is_kraft, _)| is_kraft)
    }
}

/// Returns whether an observation is a rollback's removal of the quorum. Leader epochs may go back afterwards.
pub(crate) fn is_rollback(seen: &Observed) -> bool {
    matches!(seen.what, Observation::Migration { event: MigrationEvent::QuorumRemoved })
}

/// Describes an event of the process `who`; `None` if it gets no line.
pub(super) fn text(who: &str, event: &MigrationEvent) -> Option<String> {
    Some(match *event {
        MigrationEvent::QuorumCreated => "the KRaft controllers are formatted and started".to_owned(),
        MigrationEvent::QuorumRemoved => "the KRaft controllers are stopped and erased".to_owned(),
        MigrationEvent::Restarted { mode } => {
            let mode = match mode {
                NodeMode::ZooKeeper => "in ZooKeeper mode, without the quorum",
                NodeMode::Migrating => "with zookeeper.metadata.migration.enable=true",
                NodeMode::Kraft => "in KRaft mode, without ZooKeeper",
            };
            format!("{who} starts {mode}")
        }
        MigrationEvent::Registered { .. } => format!("{who} registers with the quorum"),
        MigrationEvent::Driver { state } => {
            let action = match state {
                DriverState::WaitForBrokers => "waits for every broker to register",
                DriverState::BecomeController => "claims /controller",
                DriverState::ZkMigration => "copies the metadata from ZooKeeper",
                DriverState::SyncKraftToZk => "makes ZooKeeper equal to the metadata log",
                DriverState::DualWrite => "writes every change to ZooKeeper too",
                _ => return None,
            };
            format!("{who} {action} ({state})")
        }
        MigrationEvent::DriverFailed { state: DriverState::DualWrite, error: error @ DriverError::BadVersion } => {
            format!("dual write stops: {who} gets {error}")
        }
        // The controllers race to create `/migration`, and the losers read it at their next poll.
        MigrationEvent::DriverFailed { state: DriverState::Uninitialized, error: DriverError::NodeExists } => {
            return None;
        }
        MigrationEvent::LagHidden => format!("ZkWriteBehindLag of {who} reads 0, although its writes keep failing"),
        MigrationEvent::DriverFailed { state, error } => {
            format!("the driver of {who} fails in {state} with {error}")
        }
        MigrationEvent::DriverRecovered => format!("{who} writes to ZooKeeper again"),
        MigrationEvent::ControllerKind { .. } | MigrationEvent::FullRequest => return None,
    })
}
