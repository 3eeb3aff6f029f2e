//! The guarantees that no longer apply once ZooKeeper has lost committed transactions. This happens when a quorum
//! relies on servers that restarted with empty disks: Zab, and therefore Kafka, assumes stable storage.

use super::check_log::Invariant;
use crate::family::Family;

/// The most significant kind of transaction that was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LostTransactions {
    /// Transactions that Kafka does not use.
    Others,
    /// Transactions that Kafka depends on.
    Kafkas,
}

impl Invariant {
    /// Returns whether the loss allows any violation of this invariant.
    ///
    /// Per-partition invariants are left to the preconditions, which allow a violation only if that partition's state
    /// was lost. Invariants on a single process's behaviour apply regardless of ZooKeeper's state.
    pub(super) fn is_voided_by(self, forgotten: LostTransactions) -> bool {
        match self {
            Self::HonestZxid | Self::ZkQuorum | Self::WriteResolved => false,
            Self::NoFencedInIsr | Self::UncleanExclusion | Self::OneActingLeader => {
                forgotten == LostTransactions::Kafkas
            }
            _ => match Family::of(self) {
                Family::ZooKeeper => true,
                Family::Clients | Family::Replicas => false,
                _ => forgotten == LostTransactions::Kafkas,
            },
        }
    }

    /// Returns whether the invariant cannot hold once the controllers are permanently lost.
    pub(super) fn needs_controllers(self) -> bool {
        match self {
            Self::ZkQuorum | Self::WriteResolved => false,
            Self::OneActingLeader | Self::NoStray | Self::ConfigConverges => true,
            _ => Family::of(self) == Family::Recovery,
        }
    }
}
