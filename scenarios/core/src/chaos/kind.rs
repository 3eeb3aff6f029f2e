//! Kinds of random faults, their prerequisites, and their weights in generated cluster configurations.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::hosted::support::has_kind;
use crate::scenario::Scenario;

/// Prerequisite of a fault kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    /// Servers of any kind, which every scenario has.
    Servers,
    /// ZooKeeper servers or KRaft controllers, which a scenario with guests may lack.
    Ensemble,
    /// Two sites.
    Sites,
    /// Brokers.
    Kafka,
    /// Brokers in ZooKeeper mode.
    ZooKeeper,
    /// A mirror.
    Mirrors,
    /// Broker disks that hold no KRaft voter state, or ZooKeeper mode, where any server may lose its disk.
    Disks,
    /// A dynamic KRaft quorum.
    Voters,
    /// A static KRaft quorum that can be upgraded to a dynamic one.
    Upgrade,
    /// Clients that have a coordinator: members of a group, or transactional producers.
    Coordinators,
    /// Transactional applications.
    Transactions,
}

/// A family of related fault kinds. Each generated configuration uses one or more groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// Network faults between sites.
    Wan,
    /// Process and machine failures.
    Machines,
    /// Disk faults and power loss.
    Disk,
    /// Clock faults and process pauses.
    Clock,
    /// Many short outages.
    Flap,
    /// Faults between brokers and the control plane (ZooKeeper and the controller).
    Control,
    /// Faults that target MirrorMaker workers.
    Mirrors,
    /// Compound faults that disrupt a recovery.
    Stories,
    /// Faults that target applications and their coordinators.
    Applications,
}

macro_rules! kinds {
    ($($(#[$doc:meta])+ $kind:ident = $word:literal needs $needs:ident: $($group:ident $weight:literal),*;)*) => {
        /// A kind of randomly generated fault.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum ChaosKind { $($(#[$doc])+ $kind,)* }

        impl ChaosKind {
            /// All kinds. Weighted selection depends on this order, so add new kinds at the end.
            pub const ALL: &[Self] = &[$(Self::$kind),*];

            /// Returns the kind's name in scenario files.
            pub fn word(self) -> &'static str {
                match self { $(Self::$kind => $word,)* }
            }

            /// Returns the kind's prerequisite.
            pub fn needs(self) -> Needs {
                match self { $(Self::$kind => Needs::$needs,)* }
            }

            /// Returns whether this kind needs brokers. Kept for compatibility; prefer `needs`.
            #[doc(hidden)]
            pub fn needs_kafka(self) -> bool {
                !matches!(self.needs(), Needs::Servers | Needs::Ensemble | Needs::Sites | Needs::Disks)
            }

            /// Returns the kind's groups and its weight in each. A kind in no group is generated only if a scenario
            /// file gives it a weight.
            pub fn groups(self) -> &'static [(Group, u32)] {
                match self { $(Self::$kind => &[$((Group::$group, $weight)),*],)* }
            }
        }
    };
}

kinds! {
    /// A network partition between two sites.
    WanCut = "wan-cut" needs Sites: Wan 20, Flap 12;
    /// Packets from one site to another are dropped, in one direction only.
    OneWayCut = "one-way-cut" needs Sites: Wan 12, Flap 8;
    /// A broker's or ZooKeeper server's host is isolated from all other servers; clients can still reach it.
    Isolate = "isolate" needs Servers: Wan 10, Flap 10, Control 6;
    /// The WAN loses packets.
    Loss = "loss" needs Sites: Wan 9;
    /// The WAN is slow.
    Delay = "delay" needs Sites: Wan 8;
    /// The WAN link flaps.
    Flap = "flap" needs Sites: Wan 8, Flap 30;
    /// A broker or ZooKeeper server is killed.
    Kill = "kill" needs Servers: Machines 14, Flap 10, Control 12;
    /// A broker or ZooKeeper server is paused.
    Pause = "pause" needs Servers: Machines 12, Clock 14, Flap 10, Control 10;
    /// A host loses power.
    HostCrash = "host-crash" needs Servers: Machines 14, Disk 14;
    /// A disk is slow.
    SlowDisk = "slow-disk" needs Servers: Disk 12;
    /// A broker or ZooKeeper server receives SIGTERM.
    Stop = "stop" needs Servers: Machines 8;
    /// Two servers' hosts are partitioned from each other, in one or both directions; all others can reach both.
    PairCut = "pair-cut" needs Servers: Wan 10, Flap 10, Control 10;
    /// The WAN loses packets in bursts.
    Burst = "burst-loss" needs Sites: Wan 6;
    /// The WAN duplicates packets.
    Duplicate = "duplicate" needs Sites: Wan 2;
    /// The WAN reorders packets.
    Reorder = "reorder" needs Sites: Wan 4;
    /// The WAN flips bits.
    Corrupt = "corrupt" needs Sites: Wan 3;
    /// The WAN has limited bandwidth.
    Rate = "rate" needs Sites: Wan 5;
    /// All connections between two sites are reset.
    Reset = "reset" needs Sites: Wan 5, Flap 8;
    /// All I/O on a disk stalls.
    StallDisk = "stall-disk" needs Servers: Disk 8;
    /// Writes and fsyncs fail.
    FailDisk = "fail-disk" needs Servers: Disk 6;
    /// A disk is full.
    FillDisk = "fill-disk" needs Servers: Disk 6;
    /// A wall clock jumps.
    ClockJump = "clock-jump" needs Servers: Clock 10;
    /// A clock runs too fast or too slow.
    ClockDrift = "clock-drift" needs Servers: Clock 8;
    /// A broker's ZooKeeper client reports AuthFailed although its session is alive.
    AuthFailed = "auth-failed" needs ZooKeeper: Machines 5, Control 4;
    /// An operator deletes `/controller`.
    DeleteController = "delete-controller" needs ZooKeeper: Machines 8, Control 10;
    /// The servers' hosts are partitioned in two: halves, a single host, a majority or a small minority.
    Split = "split" needs Servers: Wan 10, Flap 8;
    /// The servers' hosts are partitioned into two halves, except for one host that reaches both.
    Bridge = "bridge" needs Servers: Wan 5;
    /// Each server's host can reach a different majority.
    Ring = "majorities-ring" needs Servers: Wan 4;
    /// The host of the controller, the host of the ZooKeeper leader, or both are isolated.
    Primaries = "primaries" needs Servers: Wan 8;
    /// The WAN refuses or resets connections, or only passes established ones.
    RejectingCut = "rejecting-cut" needs Sites: Wan 5;
    /// The WAN drops large packets (an MTU black hole).
    MtuHole = "mtu-hole" needs Sites: Wan 3;
    /// Some connections over the WAN lose packets; the others are unaffected.
    FlowLoss = "flow-loss" needs Sites: Wan 4;
    /// The WAN transmits in time slots.
    Slot = "slot" needs Sites: Wan 3;
    /// One site has no route to another.
    RouteLost = "route-lost" needs Sites: Wan 4;
    /// A host's network interface is down.
    LinkDown = "link-down" needs Servers: Wan 5, Flap 6;
    /// A host's resolver fails or returns a wrong address for a server's name.
    Dns = "dns" needs Servers: Wan 3;
    /// A broker or ZooKeeper server is restarted.
    Restart = "restart" needs Servers: Machines 8, Control 8;
    /// Brokers are restarted one after the other.
    RollingRestart = "rolling-restart" needs Kafka: Machines 4;
    /// Repeated long GC pauses.
    Gc = "gc" needs Servers: Machines 6, Flap 6;
    /// A process is starved of CPU.
    Cpu = "cpu" needs Servers: Machines 4;
    /// All servers of a site lose power.
    SiteCrash = "site-crash" needs Servers: Machines 4, Disk 4;
    /// A disk is throttled.
    LimitDisk = "limit-disk" needs Servers: Disk 6;
    /// A broker's index files are damaged.
    DamageIndexes = "damage-indexes" needs Kafka: Machines 3, Disk 4;
    /// A wall clock jumps back and forth.
    ClockStrobe = "clock-strobe" needs Servers: Clock 2;
    /// A broker's host is partitioned from all ZooKeeper servers or controllers, in one or both directions; brokers and
    /// clients can still reach it.
    ZooKeeperCut = "zookeeper-cut" needs Kafka: Wan 10, Flap 8, Control 14;
    /// The link between a broker's host and all ZooKeeper servers or controllers is slow.
    ZooKeeperDelay = "zookeeper-delay" needs Kafka: Wan 8, Control 12;
    /// The links between a server's host and all other servers are slow.
    HostDelay = "host-delay" needs Servers: Wan 6;
    /// The link between two servers' hosts is slow.
    PairDelay = "pair-delay" needs Servers: Wan 8, Control 8;
    /// A server's host repeatedly loses and regains connectivity.
    HostFlap = "host-flap" needs Servers: Wan 5, Flap 10, Control 6;
    /// The connections of a server's host are reset repeatedly.
    HostReset = "host-reset" needs Servers: Wan 5, Flap 6, Control 8;
    /// Clients are partitioned from a broker, in one or both directions; other brokers can still reach it.
    ClientCut = "client-cut" needs Kafka: Wan 4;
    /// Compound fault: the controller is replaced while it is busy and its link to ZooKeeper is slow.
    OustedController = "ousted-controller" needs ZooKeeper: Stories 10;
    /// Compound fault: a broker loses its session and reconnects over a link that is slow, breaks or drops responses.
    BadReturn = "bad-return" needs Kafka: Stories 10;
    /// Compound fault: leadership moves back and forth between two poorly connected brokers.
    SeeSaw = "see-saw" needs Kafka: Stories 24;
    /// Compound fault: leaders change while a broker keeps its session but misses the elections.
    DeafBroker = "deaf-broker" needs Kafka: Stories 10;
    /// Compound fault: a ZooKeeper server or controller catches up over a degraded link after an outage.
    RoughSync = "rough-sync" needs Ensemble: Stories 10;
    /// Compound fault: a server loses power while catching up on a slow disk after an outage.
    DarkReturn = "dark-return" needs Ensemble: Stories 10;
    /// A broker or ZooKeeper server restarts with an empty disk.
    LoseDisk = "lose-disk" needs Disks: Disk 1;
    /// A MirrorMaker worker is killed.
    KillMirror = "kill-mirror" needs Mirrors: Mirrors 14;
    /// A MirrorMaker worker's host is isolated.
    CutMirror = "cut-mirror" needs Mirrors: Mirrors 8;
    /// An operator removes a voter and adds it back later, or the reverse.
    ChangeVoters = "change-voters" needs Voters: Machines 8, Control 12;
    /// A controller restarts with an empty disk, and an operator replaces its old voter identity with the new one.
    ReplaceController = "replace-controller" needs Voters: Machines 4, Disk 10, Control 8;
    /// An operator upgrades `kraft.version`, then removes a voter and adds it back.
    UpgradeKraftVersion = "upgrade-kraft-version" needs Upgrade: Machines 4, Control 6;
    /// A client's host is partitioned from its group or transaction coordinator, in one or both directions.
    CoordinatorCut = "coordinator-cut" needs Coordinators: Applications 14;
    /// A group or transaction coordinator is killed.
    KillCoordinator = "kill-coordinator" needs Coordinators: Applications 10;
    /// A group or transaction coordinator is partitioned from all other servers; clients can still reach it.
    IsolateCoordinator = "isolate-coordinator" needs Coordinators: Applications 10;
    /// A group member or transactional producer is killed.
    KillClient = "kill-client" needs Coordinators: Applications 8;
    /// A group member or transactional producer is restarted.
    RestartClient = "restart-client" needs Coordinators: Applications 6;
    /// A group member or transactional producer is paused, and may return as a zombie.
    PauseClient = "pause-client" needs Coordinators: Applications 12;
    /// The host of a group member or transactional producer is partitioned from all others.
    IsolateClient = "isolate-client" needs Coordinators: Applications 8;
    /// A request of a transaction is held up in a silent partition until it has timed out, and may arrive after its
    /// retry.
    LateRequest = "late-request" needs Transactions: Applications 24;
    /// Some of a server's connections are slow, so that others to the same host overtake them.
    FlowDelay = "flow-delay" needs Kafka: Wan 8, Control 8, Applications 4;
    /// Some of a server's connections stall, while others to the same host work.
    FlowStall = "flow-stall" needs Kafka: Wan 6, Control 6, Applications 8;
    /// Only the requests to one port are blocked, or only its responses.
    PortCut = "port-cut" needs Kafka: Wan 6, Control 6, Applications 6;
    /// The links between a broker and the clients are slow.
    ClientDelay = "client-delay" needs Kafka: Wan 3, Applications 8;
    /// Compound fault: members of a group restart while their coordinator is slow to reach, cannot commit, or fails.
    RoughRebalance = "rough-rebalance" needs Coordinators: Applications 14;
    /// Compound fault: a broker reconnects while a peer's name resolves wrongly.
    WrongAddress = "wrong-address" needs Kafka: Stories 3;
    /// Compound fault: changes to the voters overlap with each other and with kills, while the quorum commits slowly.
    RoughVoterChange = "rough-voter-change" needs Voters: Stories 20, Control 8;
}

impl ChaosKind {
    /// Returns whether the kind needs two sites.
    pub fn needs_wan(self) -> bool {
        self.needs() == Needs::Sites
    }

    /// Returns whether the scenario meets the kind's prerequisite, and any parts that run Kafka's code support it.
    pub fn is_possible(self, scenario: &Scenario) -> bool {
        self.needs().missing(scenario).is_none() && has_kind(scenario, self)
    }
}

impl Needs {
    /// Descriptions of the prerequisites, for messages.
    pub(crate) const WORDS: [&str; 10] = [
        "a cluster",
        "two sites",
        "brokers",
        "ZooKeeper",
        "a mirror",
        "brokers that are not also controllers",
        "`initial_controllers`",
        "controllers of 4.1 or later without `initial_controllers`",
        "a consumer group or transactions",
        "transactions",
    ];

    /// Returns a description of the prerequisite if the scenario does not meet it.
    pub(crate) fn missing(self, scenario: &Scenario) -> Option<&'static str> {
        let [cluster, sites, brokers, zookeeper, mirror, disks, voters, upgrade, coordinators, transactions] =
            Self::WORDS;
        let kafka = &scenario.cluster.kafka;
        match self {
            Self::Servers => None,
            Self::Ensemble => (!scenario.has_cluster()).then_some(cluster),
            Self::Sites => (scenario.topology.sites.len() < 2).then_some(sites),
            Self::Kafka | Self::ZooKeeper if !scenario.cluster.has_kafka() => Some(brokers),
            Self::Kafka => None,
            Self::ZooKeeper => scenario.cluster.kafka.is_kraft().then_some(zookeeper),
            Self::Disks => scenario.deployment().combined().next().is_some().then_some(disks),
            Self::Voters => kafka.quorum.as_ref().is_none_or(|quorum| quorum.initial.is_none()).then_some(voters),
            Self::Upgrade => {
                let has_it = kafka.kraft_quorum().is_some_and(|quorum| quorum.initial.is_none());
                (!has_it || !kafka.kraft_release().rules().upgrades_version).then_some(upgrade)
            }
            Self::Mirrors => scenario.mirrors.is_empty().then_some(mirror),
            Self::Coordinators => scenario.workload.internal_topics().next().is_none().then_some(coordinators),
            Self::Transactions => (!scenario.workload.has_transactions()).then_some(transactions),
        }
    }
}

impl Group {
    /// Returns the group's kinds and weights, in the order of [`ChaosKind::ALL`].
    pub fn kinds(self) -> Vec<(ChaosKind, u32)> {
        let weight = |kind: &ChaosKind| {
            let (_, weight) = kind.groups().iter().find(|(group, _)| *group == self)?;
            Some((*kind, *weight))
        };
        ChaosKind::ALL.iter().filter_map(weight).collect()
    }
}

/// Relative frequency of each fault kind. Kinds that are not listed are never generated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Weights(BTreeMap<ChaosKind, u32>);

impl Weights {
    /// The weight of a kind.
    pub fn of(&self, kind: ChaosKind) -> u32 {
        self.0.get(&kind).copied().unwrap_or(0)
    }

    /// Iterates over the enabled kinds and their weights, in the order of [`ChaosKind::ALL`].
    pub fn iter(&self) -> impl Iterator<Item = (ChaosKind, u32)> {
        self.0.iter().map(|(kind, weight)| (*kind, *weight))
    }

    /// Returns whether no kind is enabled.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Retains only the kinds for which `keep` returns true.
    #[must_use]
    pub fn only(mut self, mut keep: impl FnMut(ChaosKind) -> bool) -> Self {
        self.0.retain(|kind, _| keep(*kind));
        self
    }
}

impl FromIterator<(ChaosKind, u32)> for Weights {
    fn from_iter<I: IntoIterator<Item = (ChaosKind, u32)>>(weights: I) -> Self {
        Self(weights.into_iter().filter(|(_, weight)| *weight > 0).collect())
    }
}
