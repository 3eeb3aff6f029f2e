//! Families of invariants.

/// The subject of an invariant, in the order of reports. The ids of a family start with the same letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    /// `J-`: client-visible guarantees.
    Clients,
    /// `R-`: replication.
    Replicas,
    /// `I-`: idempotent producers.
    Idempotence,
    /// `C-`: the controller and its metadata.
    Controller,
    /// `Z-`: the ZooKeeper ensemble.
    ZooKeeper,
    /// `K-`: the KRaft metadata quorum.
    Quorum,
    /// `G-`: consumer groups.
    Groups,
    /// `T-`: transactions.
    Transactions,
    /// `M-`: mirroring to another cluster.
    Mirrors,
    /// `O-`: an operator's changes.
    Operations,
    /// `L-`: recovery (liveness).
    Recovery,
}

#[test]
fn every_id_starts_with_the_letter_of_its_family() {
    for invariant in crate::Invariant::ALL {
        assert_eq!(invariant.name().as_bytes()[0], b"JRICZKGTMOL"[Family::of(*invariant) as usize], "{invariant}");
    }
}
