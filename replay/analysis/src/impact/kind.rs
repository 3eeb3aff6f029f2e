//! The kinds of cause. Unlike the released [`CauseId`], which is a view of them, this table can grow.

use serde::{Serialize, Serializer};

use super::cause::CauseId;

macro_rules! cause_kinds {
    ($($(#[doc = $doc:literal])+ $variant:ident = $word:literal as $id:ident,)*) => {
        /// Kind of a cause. Its [word](Self::word) is the `kind` in JSON.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum CauseKind {
            /// The condition that a released id describes.
            Released(CauseId),
            $($(#[doc = $doc])+ $variant,)*
        }

        impl CauseKind {
            /// The kinds that have no id of their own.
            pub const NEWER: &[Self] = &[$(Self::$variant),*];

            /// Returns the nearest released id.
            pub fn id(self) -> CauseId {
                match self {
                    Self::Released(id) => id,
                    $(Self::$variant => CauseId::$id,)*
                }
            }

            /// Returns the name in JSON and in the manual.
            pub fn word(self) -> &'static str {
                match self {
                    Self::Released(id) => id.word(),
                    $(Self::$variant => $word,)*
                }
            }
        }
    };
}

cause_kinds! {
    /// A broker was recovering its logs after an unclean shutdown.
    LogRecovery = "log-recovery" as Overload,
    /// A replica was copying its backlog, and no fault or throttle slowed it.
    CatchUp = "catch-up" as Overload,
    /// A new coordinator was reading its partition of `__consumer_offsets` or `__transaction_state`.
    CoordinatorLoad = "coordinator-load" as Overload,
    /// A supervised node kept ending before it served.
    CrashLoop = "crash-loop" as ProcessFault,
    /// A shutdown outlasted its grace period.
    ShutdownCutShort = "shutdown-cut-short" as ProcessFault,
    /// Combined nodes kept each other from registering.
    RegistrationLoop = "registration-loop" as Election,
    /// A reassignment that replaced another both adds and removes a broker.
    EndlessReassignment = "endless-reassignment" as ReassignmentCancelled,
    /// A group had not yet learned of a partition that a step had added.
    UndiscoveredPartition = "undiscovered-partition" as Rebalance,
    /// During a migration, the KRaft controller could not write to ZooKeeper.
    DualWriteBlocked = "dual-write-blocked" as ControllerUnreachable,
    /// During a migration, the writes to ZooKeeper fell behind the metadata log.
    SlowDualWrite = "slow-dual-write" as Overload,
    /// A migration was finalised while a broker still ran in ZooKeeper mode.
    FinalizedEarly = "finalized-early" as ControllerUnreachable,
    /// A migration was waiting for a node, or a broker ran in KRaft mode before the metadata was copied.
    MigrationNotReady = "migration-not-ready" as NoReplica,
    /// A migration was rolled back while ZooKeeper was behind the metadata log.
    RolledBackBehind = "rolled-back-behind" as IncompleteLeader,
}

impl From<CauseId> for CauseKind {
    fn from(id: CauseId) -> Self {
        Self::Released(id)
    }
}

impl Serialize for CauseKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

#[test]
fn no_newer_kind_has_the_word_of_an_id() {
    for kind in CauseKind::NEWER {
        assert!(CauseId::ALL.iter().all(|id| id.word() != kind.word()), "{kind:?}");
    }
}
