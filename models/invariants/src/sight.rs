//! What a source of observations can see, and what each law needs to see.

use bitflags::bitflags;

use super::ledger::Law;

bitflags! {
    /// Families of observations. A simulated run shows all of them; of a real cluster often only clients and znodes tell.
    ///
    /// A law that needs more than there is to see is reported as not judged, instead of taking silence for a breach.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Sight: u16 {
        /// What producers and consumers sent, read and were told.
        const CLIENTS = 1;
        /// What members of groups and their coordinators do.
        const GROUPS = 1 << 1;
        /// Znodes as somebody reads them, perhaps not every version.
        const ZNODES = 1 << 2;
        /// Every change of znodes, in order.
        const TRANSACTIONS = 1 << 3;
        /// What ZooKeeper servers do among themselves.
        const ENSEMBLE = 1 << 4;
        /// What brokers say of themselves: who is the controller, what metadata they serve.
        const BROKERS = 1 << 5;
        /// The logs of replicas, and their high watermarks.
        const REPLICAS = 1 << 6;
        /// Starts, ends and crashes of processes.
        const PROCESSES = 1 << 7;
        /// The role of each ZooKeeper server, as the server says.
        const ROLES = 1 << 8;
    }
}

impl Sight {
    /// What is missing of `needs`, in words; `None` if nothing is.
    fn lacks(self, needs: Self) -> Option<&'static str> {
        let missing = needs.difference(self).iter().next()?;
        Some(match missing {
            Self::CLIENTS => "nobody told what clients did",
            Self::GROUPS => "nobody told what groups did",
            Self::ZNODES => "nobody read the znodes",
            Self::TRANSACTIONS => "nobody told of every change of the znodes",
            Self::ENSEMBLE => "nobody told what ZooKeeper servers did",
            Self::BROKERS => "nobody told what brokers said of themselves",
            Self::REPLICAS => "nobody told of the replicas' logs",
            Self::ROLES => "nobody asked ZooKeeper servers for their roles",
            _ => "nobody told when processes started and ended",
        })
    }
}

impl Law {
    /// What has to be seen to judge it: what laws of its letter look at, unless it is content with less.
    fn needs(self) -> Sight {
        match self {
            Self::LeaderInIsr | Self::IsrSubsetReplicas | Self::IsrFull => Sight::ZNODES,
            Self::AckStable | Self::NoGlobalLoss => Sight::CLIENTS | Sight::REPLICAS,
            Self::OneController | Self::AllRegistered | Self::MetadataConverges => Sight::ZNODES | Sight::BROKERS,
            Self::Produce | Self::WriteResolved | Self::MirrorCaughtUp => Sight::CLIENTS,
            Self::GroupStable | Self::Consume => Sight::CLIENTS | Sight::GROUPS,
            Self::ZkQuorum => Sight::ROLES,
            Self::NoChurn | Self::NoSpuriousFencing => Sight::TRANSACTIONS | Sight::PROCESSES,
            _ => match self.name().as_bytes()[0] {
                b'J' | b'M' => Sight::CLIENTS,
                b'C' => Sight::TRANSACTIONS | Sight::BROKERS,
                b'Z' => Sight::ENSEMBLE,
                b'K' => Sight::BROKERS | Sight::REPLICAS,
                b'G' => Sight::CLIENTS | Sight::GROUPS,
                _ => Sight::TRANSACTIONS | Sight::BROKERS | Sight::REPLICAS | Sight::PROCESSES,
            },
        }
    }

    /// Why it cannot be judged with that sight; `None` if it can.
    pub(super) fn blind(self, sight: Sight) -> Option<&'static str> {
        sight.lacks(self.needs())
    }
}
