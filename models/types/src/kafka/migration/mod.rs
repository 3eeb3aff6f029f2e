//! The migration from ZooKeeper to KRaft (KIP-866): its states, znodes, requests and observations.

mod stored;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::stored::{StoredMetadata, StoredPartition, StoredTopic};
use super::kraft::rules::{KraftRelease, Rules};
use super::protocol::{LeaderAndIsrRequest, StopReplicaRequest, UpdateMetadataRequest};
use super::release::KafkaRelease;
use crate::defect::{Defect, Defects, System};
use crate::release::Release;

/// `/migration`.
pub const MIGRATION_PATH: &str = "/migration";
/// The oldest version whose migration is modelled. Earlier ones had it as early access.
pub const OLDEST_VERSION: &str = "3.6.0";
/// The last version that can migrate.
pub const NEWEST_VERSION: &str = "3.9.2";

/// Returns whether a bug exists only during a migration.
pub fn is_migration_bug(defect: Defect) -> bool {
    defect.facts().id.starts_with("MG")
}

/// Returns the known bugs of a migrating cluster: those of both modes, and those of the migration.
pub fn defects(version: &str) -> Defects {
    let (Ok(zookeeper), Ok(kraft)) = (KafkaRelease::parse(version), KraftRelease::parse(version)) else {
        return Defects::NONE;
    };
    let all = Release::parse(&kraft.to_string()).map_or(Defects::NONE, |it| Defects::of_release(System::Kafka, it));
    all.iter().filter(|it| is_migration_bug(*it)).collect::<Defects>().union(zookeeper.defects()).union(kraft.defects())
}

/// Returns the enabled bugs without those that the version has only in ZooKeeper mode.
pub fn kraft_mode_defects(version: &str, enabled: Defects) -> Defects {
    let (Ok(zookeeper), Ok(kraft)) = (KafkaRelease::parse(version), KraftRelease::parse(version)) else {
        return enabled;
    };
    zookeeper.defects().iter().filter(|it| !kraft.defects().has(*it)).fold(enabled, Defects::without)
}

/// Returns the KRaft rules of a migrating cluster. The idealised version keeps the min ISR rules of its ZooKeeper mode.
pub fn rules(version: &str) -> Rules {
    KraftRelease::parse(version).map_or_else(
        |_| Rules { guards_high_watermark: false, ..Rules::of(Release::parse(NEWEST_VERSION).expect("a version")) },
        KraftRelease::rules,
    )
}

/// The progress of a migration in the metadata log (`ZkMigrationState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MigrationState {
    /// The quorum waits for the brokers, and ZooKeeper holds the metadata.
    PreMigration = 0,
    /// The metadata is copied, and the active controller also writes it to ZooKeeper.
    Migration = 1,
    /// The migration is finalised.
    PostMigration = 2,
}

/// `MigrationDriverState`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DriverState {
    /// It has not read `/migration` yet.
    Uninitialized = 0,
    /// It is not on the quorum leader, or has given up.
    Inactive = 1,
    /// It waits for every controller to register.
    WaitForControllerQuorum = 2,
    /// It waits for every broker to register.
    WaitForBrokers = 3,
    /// It claims `/controller`.
    BecomeController = 4,
    /// It copies the metadata from ZooKeeper.
    ZkMigration = 5,
    /// It makes ZooKeeper equal to the metadata log.
    SyncKraftToZk = 6,
    /// It sends the full state to the ZooKeeper-mode brokers.
    KraftControllerToBrokerComm = 7,
    /// It writes each change to ZooKeeper and sends it to the ZooKeeper-mode brokers.
    DualWrite = 8,
}

impl fmt::Display for DriverState {
    /// Writes the name that Kafka logs.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Uninitialized => "UNINITIALIZED",
            Self::Inactive => "INACTIVE",
            Self::WaitForControllerQuorum => "WAIT_FOR_CONTROLLER_QUORUM",
            Self::WaitForBrokers => "WAIT_FOR_BROKERS",
            Self::BecomeController => "BECOME_CONTROLLER",
            Self::ZkMigration => "ZK_MIGRATION",
            Self::SyncKraftToZk => "SYNC_KRAFT_TO_ZK",
            Self::KraftControllerToBrokerComm => "KRAFT_CONTROLLER_TO_BROKER_COMM",
            Self::DualWrite => "DUAL_WRITE",
        })
    }
}

/// The exception that ends an event of the migration driver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DriverError {
    /// `/migration` does not have the version that the driver cached.
    BadVersion = 0,
    /// The driver's ZooKeeper session expired.
    SessionExpired = 1,
    /// `/controller` or `/controller_epoch` shows an equal or newer claim.
    ControllerMoved = 2,
    /// A znode that the driver updates does not exist.
    NoNode = 3,
    /// A znode that the driver creates exists.
    NodeExists = 4,
    /// `/migration` has no valid content.
    Unreadable = 5,
}

impl fmt::Display for DriverError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::BadVersion => "BadVersionException on /migration",
            Self::SessionExpired => "SessionExpiredException",
            Self::ControllerMoved => "ControllerMovedException",
            Self::NoNode => "NoNodeException",
            Self::NodeExists => "NodeExistsException",
            Self::Unreadable => "an empty /migration",
        })
    }
}

/// The configuration of a node in a migration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeMode {
    /// A ZooKeeper-mode broker that does not know the quorum.
    #[default]
    #[serde(rename = "zookeeper")]
    ZooKeeper = 0,
    /// A ZooKeeper-mode broker or a controller with `zookeeper.metadata.migration.enable=true`.
    Migrating = 1,
    /// A KRaft node that does not know ZooKeeper.
    Kraft = 2,
}

crate::numbered! {
    /// An observation of a migration.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(tag = "event", rename_all = "snake_case")]
    pub enum MigrationEvent {
        /// The operator has formatted and started the controllers.
        QuorumCreated = 0,
        /// The operator has stopped the controllers and erased their disks.
        QuorumRemoved = 1,
        /// A node started for the first time with this configuration.
        Restarted {
            /// The configuration.
            mode: NodeMode,
        } = 2,
        /// A ZooKeeper-mode broker registered with the quorum.
        Registered {
            /// Its broker epoch in KRaft, which is independent of the one in ZooKeeper.
            broker_epoch: i64,
        } = 3,
        /// A controller's migration driver changed its state.
        Driver {
            /// The new state.
            state: DriverState,
        } = 4,
        /// An event of the driver failed. Repeats of the same error are left out until an event succeeds.
        DriverFailed {
            /// The driver's state.
            state: DriverState,
            /// The error.
            error: DriverError,
        } = 5,
        /// The driver has written to ZooKeeper again after an error.
        DriverRecovered = 6,
        /// The first UpdateMetadata of another kind of controller reached a ZooKeeper-mode broker.
        ControllerKind {
            /// Whether it is a KRaft controller.
            is_kraft: bool,
        } = 7,
        /// A ZooKeeper-mode broker applied a LeaderAndIsr request that lists all its replicas.
        FullRequest = 8,
        /// `ZkWriteBehindLag` reads 0, although the driver's writes keep failing.
        LagHidden = 9,
    }
}

/// Content of `/migration`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MigrationZnode {
    /// Format version, 0.
    pub version: u32,
    /// The controller that wrote it.
    pub kraft_controller_id: i32,
    /// That controller's Raft epoch.
    pub kraft_controller_epoch: i32,
    /// The last offset of the metadata log that ZooKeeper has; -1 before the copy.
    pub kraft_metadata_offset: i64,
    /// The epoch of the record at that offset.
    pub kraft_metadata_epoch: i32,
}

impl MigrationZnode {
    /// `ZkMigrationLeadershipState.EMPTY`.
    pub const EMPTY: Self = Self {
        version: 0,
        kraft_controller_id: -1,
        kraft_controller_epoch: -1,
        kraft_metadata_offset: -1,
        kraft_metadata_epoch: -1,
    };

    /// `initialZkMigrationComplete`.
    pub fn is_copied(&self) -> bool {
        self.kraft_metadata_offset > 0
    }
}

/// Content of `/controller` once a KRaft controller has claimed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KraftControllerZnode {
    /// Format version, 2.
    pub version: u32,
    /// The controller's node id.
    pub brokerid: i32,
    /// Wall-clock time of the claim, in milliseconds.
    pub timestamp: String,
    /// The controller's Raft epoch.
    #[serde(rename = "kraftControllerEpoch")]
    pub kraft_controller_epoch: i32,
}

/// Content of `/latest_producer_id_block`: the last block allocated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProducerIdBlockZnode {
    /// Format version, 1.
    pub version: u32,
    /// The broker that received the block.
    pub broker: i32,
    /// The first id.
    pub block_start: String,
    /// The last id.
    pub block_end: String,
}

crate::numbered! {
    /// A request of a KRaft controller to a ZooKeeper-mode broker (`isKRaftController`).
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum KraftControl {
        /// The states of the broker's replicas.
        LeaderAndIsr {
            /// The request.
            request: LeaderAndIsrRequest,
            /// Whether it lists all of them, so that any other log is a stray.
            is_full: bool,
        } = 0,
        /// The registered brokers and partition states.
        UpdateMetadata {
            /// The request.
            request: UpdateMetadataRequest,
            /// Whether it lists all partitions.
            is_full: bool,
        } = 1,
        /// Replicas to delete.
        StopReplica(StopReplicaRequest) = 2,
    }
}

impl KraftControl {
    /// Returns the approximate size on the wire in bytes, without the header.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::LeaderAndIsr { request, .. } => 32 + 72 * request.partitions.len() as u32,
            Self::UpdateMetadata { request, .. } => {
                32 + 64 * (request.partitions.len() + request.live_brokers.len()) as u32
            }
            Self::StopReplica(request) => 24 + 16 * request.partitions.len() as u32,
        }
    }
}
