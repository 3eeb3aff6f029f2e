//! KRaft mode: the cluster's metadata is a replicated log, kept by a quorum of controllers; brokers follow it.
//!
//! | file | what |
//! |---|---|
//! | `raft` | a node of the quorum |
//! | `controller` | the state machine behind it: brokers, partitions, who leads |
//! | `server` | the process of a controller (`process.roles=controller`) |
//! | `records`, `image`, `snapshot` | what the log holds, what it comes to, and how that is kept |
//! | `voters` | who votes in the quorum, and with which disk |
//! | `messages` | what is said among them, and between them and brokers |
//! | `rules` | what is done since which release |

pub mod controller;
pub mod raft;
pub mod server;
#[cfg(test)]
mod tests;

pub use faultline_types::kafka::kraft::{config, image, messages, readers, records, rules, snapshot, voters};

faultline_types::numbered! {
    /// What timers of the quorum's nodes and of controllers carry.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum KraftTimer {
        /// A node of the quorum looks again at what its role waits for.
        Raft = 0,
        /// `writeNoOpRecord`.
        NoOp = 1,
        /// `maybeFenceReplicas`: the session of a broker may be over.
        Fencing = 2,
        /// `maybeBalancePartitionLeaders`.
        Balance = 3,
        /// A broker is to tell the controller that it lives.
        Heartbeat = 4,
        /// What it has told may have found no controller.
        HeartbeatExpiry = 5,
        /// `initial.broker.registration.timeout.ms` is over.
        RegistrationDeadline = 6,
        /// A broker that leaves has waited long enough.
        ShutdownDeadline = 7,
        /// An operator changes the voters of the quorum.
        ChangeVoters(voters::VoterChange) = 8,
        /// An operator upgrades kraft.version.
        UpgradeVersion = 9,
        /// `log.dir.failure.timeout.ms` has passed since the log directory with this number failed.
        LogDirDeadline(u8) = 10,
    }
}
