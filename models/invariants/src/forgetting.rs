//! What is left of the promises once ZooKeeper has forgotten transactions that it had committed. That happens where a quorum takes the word
//! of servers whose disks have come back empty: Zab, and Kafka with it, rests on stable storage.

use super::ledger::Law;

/// The most important thing that was forgotten.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Forgotten {
    /// Transactions that mean nothing to Kafka.
    Others,
    /// Some that Kafka rests on.
    Kafkas,
}

impl Law {
    /// Whether forgetting explains its breaches, wherever they are.
    ///
    /// What happens to a single partition is judged by the gate: only the states that were forgotten explain it. What a process does by
    /// itself is promised whatever ZooKeeper remembers.
    pub(super) fn falls_with(self, forgotten: Forgotten) -> bool {
        match self {
            Self::HonestZxid | Self::ZkQuorum | Self::WriteResolved => false,
            Self::NoFencedInIsr | Self::UncleanExclusion => forgotten == Forgotten::Kafkas,
            _ => match self.name().as_bytes()[0] {
                b'Z' => true,
                b'J' | b'R' => false,
                _ => forgotten == Forgotten::Kafkas,
            },
        }
    }

    /// Whether a cluster whose controllers are gone for good cannot keep it.
    pub(super) fn needs_controllers(self) -> bool {
        match self {
            Self::ZkQuorum | Self::WriteResolved => false,
            Self::OneActingLeader => true,
            _ => self.name().starts_with('L'),
        }
    }
}
