//! The kinds of observation that a source provides, and those that each invariant needs.

use bitflags::bitflags;

use super::ledger::Law;

bitflags! {
    /// Kinds of observation. A simulated run provides all of them; a real cluster often only clients and znodes.
    ///
    /// An invariant that needs unavailable observations is reported as not checked rather than as violated.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Sight: u16 {
        /// Sends, polls and responses at producers and consumers.
        const CLIENTS = 1;
        /// Events at group members and coordinators.
        const GROUPS = 1 << 1;
        /// Sampled znodes, possibly not every version.
        const ZNODES = 1 << 2;
        /// Every znode change, in order.
        const TRANSACTIONS = 1 << 3;
        /// Protocol events between ZooKeeper servers.
        const ENSEMBLE = 1 << 4;
        /// State that brokers report: the active controller and the metadata that they serve.
        const BROKERS = 1 << 5;
        /// Replica logs and high watermarks.
        const REPLICAS = 1 << 6;
        /// Process starts, exits and crashes.
        const PROCESSES = 1 << 7;
        /// The role that each ZooKeeper server reports.
        const ROLES = 1 << 8;
    }
}

impl Sight {
    /// Describes the first part of `needs` that is missing, if any.
    fn lacks(self, needs: Self) -> Option<&'static str> {
        let missing = needs.difference(self).iter().next()?;
        Some(match missing {
            Self::CLIENTS => "clients were not observed",
            Self::GROUPS => "consumer groups were not observed",
            Self::ZNODES => "znodes were not read",
            Self::TRANSACTIONS => "not every znode change was observed",
            Self::ENSEMBLE => "ZooKeeper's internal protocol was not observed",
            Self::BROKERS => "the brokers' state was not observed",
            Self::REPLICAS => "replica logs were not observed",
            Self::ROLES => "ZooKeeper server roles were not observed",
            _ => "process starts and exits were not observed",
        })
    }
}

impl Law {
    /// Returns the observations that the invariant needs. The default depends on the prefix of its id.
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

    /// Returns why the invariant cannot be checked with these observations, or `None` if it can.
    pub(super) fn blind(self, sight: Sight) -> Option<&'static str> {
        sight.lacks(self.needs())
    }
}
