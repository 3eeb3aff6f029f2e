//! KRaft mode: the cluster metadata is a replicated log, maintained by a quorum of controllers and followed by brokers.
//!
//! | file | contents |
//! |---|---|
//! | `raft` | a node of the quorum |
//! | `controller` | the state machine on top of it: brokers, partitions, leaders |
//! | `migration` | the driver of a migration from ZooKeeper |
//! | `server` | the controller process (`process.roles=controller`) |
//! | `records`, `image`, `snapshot` | the log's records, the state they produce, and snapshots of that state |
//! | `voters` | the voter set, with each voter's directory id |
//! | `messages` | requests and responses among controllers, and between controllers and brokers |
//! | `rules` | version-dependent behaviour |

pub mod controller;
pub mod migration;
pub mod raft;
pub mod server;
#[cfg(test)]
mod tests;

pub use faultline_types::kafka::kraft::{config, image, messages, readers, records, rules, snapshot, voters};

faultline_types::numbered! {
    /// The timers of quorum nodes, controllers and KRaft brokers.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum KraftTimer {
        /// A quorum node polls the deadlines of its current role.
        Raft = 0,
        /// `writeNoOpRecord`.
        NoOp = 1,
        /// `maybeFenceReplicas`: a broker's session may have expired.
        Fencing = 2,
        /// `maybeBalancePartitionLeaders`.
        Balance = 3,
        /// A broker's next heartbeat is due.
        Heartbeat = 4,
        /// A heartbeat may have timed out without reaching a controller.
        HeartbeatExpiry = 5,
        /// `initial.broker.registration.timeout.ms` has expired.
        RegistrationDeadline = 6,
        /// A broker's controlled shutdown has timed out.
        ShutdownDeadline = 7,
        /// An operator changes the voters of the quorum.
        ChangeVoters(voters::VoterChange) = 8,
        /// An operator upgrades kraft.version.
        UpgradeVersion = 9,
        /// `log.dir.failure.timeout.ms` has passed since the log directory with this number failed.
        LogDirDeadline(u8) = 10,
        /// `maybeElectUncleanLeaders`.
        UncleanElection = 11,
    }
}
