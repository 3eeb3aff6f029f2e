//! The kinds of observation that a source provides, and those that each invariant needs.

use bitflags::bitflags;

use super::check_log::Invariant;
use crate::family::Family;

bitflags! {
    /// Kinds of observation. A simulated run provides all of them; a real cluster often only clients and znodes.
    ///
    /// An invariant that needs unavailable observations is reported as not checked rather than as violated.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Visibility: u16 {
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
        /// The responses of each broker to Metadata requests, sampled.
        const SERVED = 1 << 9;
        /// Every committed record of the KRaft metadata log, and the role of each voter.
        const METADATA_LOG = 1 << 10;
        /// The committed log of each replica at the end of the run.
        const FINAL_LOGS = 1 << 11;
        /// Events at group members, without those at coordinators.
        const MEMBERS = 1 << 12;
        /// Events inside MirrorMaker's workers: their positions and checkpoints.
        const WORKERS = 1 << 13;
    }
}

impl Visibility {
    /// Describes the first part of `needs` that is missing, if any.
    fn lacks(self, needs: Self) -> Option<&'static str> {
        let missing = needs.difference(self).iter().next()?;
        Some(match missing {
            Self::WORKERS => "MirrorMaker's positions and checkpoints were not observed",
            Self::METADATA_LOG => "the metadata log was not read",
            Self::FINAL_LOGS => "the replicas' logs were not read at the end",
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

impl Invariant {
    /// Returns the observations that the invariant needs. The default depends on the prefix of its id.
    fn needs(self) -> Visibility {
        match self {
            Self::LeaderInIsr | Self::IsrSubsetReplicas | Self::IsrFull => Visibility::ZNODES,
            Self::AckStable | Self::NoGlobalLoss | Self::PollSkip => Visibility::CLIENTS | Visibility::REPLICAS,
            Self::OneController | Self::AllRegistered | Self::MetadataConverges => {
                Visibility::ZNODES | Visibility::BROKERS
            }
            Self::Produce | Self::WriteResolved | Self::MirrorCaughtUp => Visibility::CLIENTS,
            Self::GroupStable | Self::Consume | Self::ClientAlive => Visibility::CLIENTS | Visibility::GROUPS,
            Self::ZkQuorum => Visibility::ROLES,
            Self::MirrorDuplicateBound
            | Self::CheckpointSafe
            | Self::CheckpointInLog
            | Self::CheckpointMonotonic
            | Self::RereadBound => Visibility::CLIENTS | Visibility::WORKERS,
            Self::NoChurn | Self::NoSpuriousFencing => Visibility::TRANSACTIONS | Visibility::PROCESSES,
            _ => match self.name().as_bytes()[0] {
                b'J' | b'M' => Visibility::CLIENTS,
                b'C' => Visibility::TRANSACTIONS | Visibility::BROKERS,
                b'Z' => Visibility::ENSEMBLE,
                b'K' => Visibility::BROKERS | Visibility::REPLICAS,
                b'G' => Visibility::CLIENTS | Visibility::GROUPS,
                _ => Visibility::TRANSACTIONS | Visibility::BROKERS | Visibility::REPLICAS | Visibility::PROCESSES,
            },
        }
    }

    /// Returns the observations that suffice in place of [`Self::needs`], if Kafka's protocol can provide them. The
    /// invariant must stay sound although they are sampled and arrive late.
    fn needs_over_the_protocol(self) -> Option<Visibility> {
        Some(match self {
            Self::LeaderInIsr
            | Self::OneLeaderPerEpoch
            | Self::OneActingLeader
            | Self::ViewStaleness
            | Self::AllRegistered
            | Self::IsrFull
            | Self::MetadataConverges
            | Self::NoOffline => Visibility::SERVED,
            Self::IsrSubsetReplicas
            | Self::NoFencedInIsr
            | Self::OnePerEpoch
            | Self::BrokerEpoch
            | Self::EpochMonotonic
            | Self::NoElectOutside
            | Self::AtomicBatch
            | Self::ElectionSafety
            | Self::MetadataStable
            | Self::MetadataComplete
            | Self::MetadataMonotonic
            | Self::OneController
            | Self::NoChurn
            | Self::MoveKeepsIsr
            | Self::ReassignmentDone => Visibility::METADATA_LOG,
            Self::AckStable
            | Self::NoGlobalLoss
            | Self::LogMatch
            | Self::EpochCacheMonotonic
            | Self::ExactlyOnce
            | Self::Order
            | Self::EpochOrder => Visibility::FINAL_LOGS,
            Self::Exclusive
            | Self::OverlapBound
            | Self::NoSilentSkip
            | Self::GroupNoLoss
            | Self::GroupStable
            | Self::Consume
            | Self::ClientAlive => Visibility::MEMBERS,
            _ => return None,
        })
    }

    /// Returns why a real client's requests and responses do not suffice to check the invariant, if they do not.
    pub(super) fn hidden_in_real_clients(self) -> Option<&'static str> {
        Some(match self {
            Self::LostWrite | Self::Unseen | Self::PollSkip | Self::NonmonotonicPoll | Self::ConsumeCount => {
                "a real consumer may seek, and need not read every record"
            }
            Self::Duplicate | Self::NonmonotonicSend | Self::RealtimeOrder | Self::WriteResolved | Self::Produce => {
                "the wire does not show when an application calls send(), or what its producer reports"
            }
            Self::RealtimeLag | Self::NoSilentSkip | Self::GroupNoLoss | Self::OverlapBound | Self::Consume => {
                "the wire does not show which records an application has processed"
            }
            Self::Handover | Self::Sticky | Self::RevokeCommitted | Self::ClientAlive => {
                "the wire does not show when a consumer revokes partitions or fails"
            }
            Self::Exclusive | Self::GroupStable | Self::MemberFencing | Self::StaticQuiet => {
                "real group members come and go, with their own assignors and timeouts"
            }
            _ => return None,
        })
    }

    /// Returns why the invariant cannot be checked with these observations, or `None` if it can.
    pub(super) fn unobservable(self, visibility: Visibility) -> Option<&'static str> {
        let missing = visibility.lacks(self.needs())?;
        if !visibility.contains(Visibility::SERVED) {
            return Some(missing);
        }
        match self.needs_over_the_protocol() {
            _ if self == Self::OneController && visibility.contains(Visibility::BROKERS) => None,
            Some(needs) => visibility.lacks(needs),
            None if matches!(Family::of(self), Family::Mirrors | Family::ZooKeeper) || self == Self::ZkQuorum => {
                Some(missing)
            }
            None => Some("Kafka's protocol does not show these events inside the servers"),
        }
    }
}
