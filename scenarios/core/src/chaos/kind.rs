//! What a seed can draw, what it needs, and how often each world of a swarm draws it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::scenario::Scenario;

/// What has to be there for a kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    /// Servers of any kind, which every scenario has.
    Servers,
    /// Two sites.
    Sites,
    /// Brokers.
    Kafka,
    /// Brokers, and a ZooKeeper that they rest on.
    ZooKeeper,
    /// A mirror.
    Mirrors,
    /// Disks that the cluster's metadata do not rest on, or ZooKeeper, which may forget.
    Disks,
    /// Controllers whose votes can be taken and given.
    Voters,
    /// Controllers whose votes can be made such that they can be taken and given.
    Upgrade,
}

/// Kinds that have to do with each other. Those of a world are drawn from one group or from several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// What networks between sites do.
    Wan,
    /// What machines do.
    Machines,
    /// What disks and power supplies do.
    Disk,
    /// What clocks do, and processes that stand still.
    Clock,
    /// Many short outages.
    Flap,
    /// What comes between brokers and those who decide who leads: ZooKeeper and the controller.
    Control,
    /// What comes over workers of mirrors.
    Mirrors,
    /// Recoveries that something disturbs.
    Stories,
}

macro_rules! kinds {
    ($($(#[$doc:meta])+ $kind:ident = $word:literal needs $needs:ident: $($group:ident $weight:literal),*;)*) => {
        /// What can be drawn.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum ChaosKind { $($(#[$doc])+ $kind,)* }

        impl ChaosKind {
            /// All kinds. Draws by weight go through this order: a new kind is added at the end.
            pub const ALL: &[Self] = &[$(Self::$kind),*];

            /// The word for it in scenario files.
            pub fn word(self) -> &'static str {
                match self { $(Self::$kind => $word,)* }
            }

            /// What has to be there for it.
            pub fn needs(self) -> Needs {
                match self { $(Self::$kind => Needs::$needs,)* }
            }

            /// The groups that it belongs to, with its weight in each. What is in none is drawn by weights in files alone.
            pub fn groups(self) -> &'static [(Group, u32)] {
                match self { $(Self::$kind => &[$((Group::$group, $weight)),*],)* }
            }
        }
    };
}

kinds! {
    /// Two sites are cut from each other.
    WanCut = "wan-cut" needs Sites: Wan 20, Flap 12;
    /// Packets from one site to another are lost, the other way they arrive.
    OneWayCut = "one-way-cut" needs Sites: Wan 12, Flap 8;
    /// A broker's or ZooKeeper server's host is cut from all other servers; clients still reach it.
    Isolate = "isolate" needs Servers: Wan 10, Flap 10, Control 6;
    /// The WAN loses packets.
    Loss = "loss" needs Sites: Wan 9;
    /// The WAN is slow.
    Delay = "delay" needs Sites: Wan 8;
    /// The WAN comes and goes.
    Flap = "flap" needs Sites: Wan 8, Flap 30;
    /// A broker or ZooKeeper server is killed.
    Kill = "kill" needs Servers: Machines 14, Flap 10, Control 12;
    /// A broker or ZooKeeper server stands still.
    Pause = "pause" needs Servers: Machines 12, Clock 14, Flap 10, Control 10;
    /// A host loses power.
    HostCrash = "host-crash" needs Servers: Machines 14, Disk 14;
    /// A disk is slow.
    SlowDisk = "slow-disk" needs Servers: Disk 12;
    /// A broker or ZooKeeper server is told to stop.
    Stop = "stop" needs Servers: Machines 8;
    /// Two servers' hosts are cut from each other, both ways or one; everybody else reaches both.
    PairCut = "pair-cut" needs Servers: Wan 10, Flap 10, Control 10;
    /// The WAN loses packets in bursts.
    Burst = "burst-loss" needs Sites: Wan 6;
    /// The WAN doubles packets.
    Duplicate = "duplicate" needs Sites: Wan 2;
    /// Packets overtake each other on the WAN.
    Reorder = "reorder" needs Sites: Wan 4;
    /// The WAN flips bits.
    Corrupt = "corrupt" needs Sites: Wan 3;
    /// The WAN is narrow.
    Rate = "rate" needs Sites: Wan 5;
    /// All connections between two sites are reset.
    Reset = "reset" needs Sites: Wan 5, Flap 8;
    /// Nothing on a disk completes.
    StallDisk = "stall-disk" needs Servers: Disk 8;
    /// Writes and fsyncs fail.
    FailDisk = "fail-disk" needs Servers: Disk 6;
    /// A disk is full.
    FillDisk = "fill-disk" needs Servers: Disk 6;
    /// A wall clock jumps.
    ClockJump = "clock-jump" needs Servers: Clock 10;
    /// A clock runs too fast or too slow.
    ClockDrift = "clock-drift" needs Servers: Clock 8;
    /// A broker's ZooKeeper client reports AuthFailed although its session lives.
    AuthFailed = "auth-failed" needs ZooKeeper: Machines 5, Control 4;
    /// An operator deletes `/controller`.
    DeleteController = "delete-controller" needs ZooKeeper: Machines 8, Control 10;
    /// The servers' hosts are split in two: halves, one alone, a majority, a small minority.
    Split = "split" needs Servers: Wan 10, Flap 8;
    /// Two halves, and one host that reaches both.
    Bridge = "bridge" needs Servers: Wan 5;
    /// Each server's host reaches a majority, no two the same one.
    Ring = "majorities-ring" needs Servers: Wan 4;
    /// The controller's host, that of ZooKeeper's leader, or both are alone.
    Primaries = "primaries" needs Servers: Wan 8;
    /// The WAN refuses or resets what it does not carry, or lets only connections in place through.
    RejectingCut = "rejecting-cut" needs Sites: Wan 5;
    /// Large packets never arrive on the WAN.
    MtuHole = "mtu-hole" needs Sites: Wan 3;
    /// Some connections over the WAN lose packets, the others none.
    FlowLoss = "flow-loss" needs Sites: Wan 4;
    /// The WAN is shared in turns.
    Slot = "slot" needs Sites: Wan 3;
    /// One site has no route to another.
    RouteLost = "route-lost" needs Sites: Wan 4;
    /// A host's network interface is down.
    LinkDown = "link-down" needs Servers: Wan 5, Flap 6;
    /// A host's resolver answers wrongly for a server's name.
    Dns = "dns" needs Servers: Wan 3;
    /// A broker or ZooKeeper server is restarted.
    Restart = "restart" needs Servers: Machines 8, Control 8;
    /// Brokers are restarted one after the other.
    RollingRestart = "rolling-restart" needs Kafka: Machines 4;
    /// Long garbage collections, one after the other.
    Gc = "gc" needs Servers: Machines 6, Flap 6;
    /// A process gets too little of the CPU.
    Cpu = "cpu" needs Servers: Machines 4;
    /// All servers of a site lose power.
    SiteCrash = "site-crash" needs Servers: Machines 4, Disk 4;
    /// A disk is narrow.
    LimitDisk = "limit-disk" needs Servers: Disk 6;
    /// A broker's index files are damaged.
    DamageIndexes = "damage-indexes" needs Kafka: Machines 3, Disk 4;
    /// A wall clock jumps to and fro.
    ClockStrobe = "clock-strobe" needs Servers:;
    /// A broker's host is cut from all ZooKeeper servers, or all controllers, both ways or one; brokers and clients reach it.
    ZooKeeperCut = "zookeeper-cut" needs Kafka: Wan 10, Flap 8, Control 14;
    /// The way from a broker's host to all ZooKeeper servers, or all controllers, is slow.
    ZooKeeperDelay = "zookeeper-delay" needs Kafka: Wan 8, Control 12;
    /// The way from a server's host to all others is slow.
    HostDelay = "host-delay" needs Servers: Wan 6;
    /// The way from one server's host to that of another is slow.
    PairDelay = "pair-delay" needs Servers: Wan 8, Control 8;
    /// A server's host comes and goes.
    HostFlap = "host-flap" needs Servers: Wan 5, Flap 10, Control 6;
    /// The connections of a server's host are reset, again and again.
    HostReset = "host-reset" needs Servers: Wan 5, Flap 6, Control 8;
    /// Clients do not reach a broker, or do not hear from it; other brokers do.
    ClientCut = "client-cut" needs Kafka: Wan 4;
    /// A story: the controller's path to ZooKeeper is slow, it has work to do, and another broker is made controller.
    OustedController = "ousted-controller" needs ZooKeeper: Stories 10;
    /// A story: a broker loses its session, and on its return the path is slow, breaks, or brings no answers.
    BadReturn = "bad-return" needs Kafka: Stories 10;
    /// A story: two brokers hardly reach each other, and leaderships go to and fro among them.
    SeeSaw = "see-saw" needs Kafka: Stories 24;
    /// A story: a broker hears of no election but keeps its session, and leaders change.
    DeafBroker = "deaf-broker" needs Kafka: Stories 10;
    /// A story: a ZooKeeper server or controller was away, and its line is bad while it catches up.
    RoughSync = "rough-sync" needs Servers: Stories 10;
    /// A story: a server or broker was away, and its host loses power while its slow disk catches up.
    DarkReturn = "dark-return" needs Servers: Stories 10;
    /// A broker or ZooKeeper server starts again with an empty disk.
    LoseDisk = "lose-disk" needs Disks: Disk 1;
    /// A worker of a mirror is killed.
    KillMirror = "kill-mirror" needs Mirrors: Mirrors 14;
    /// The host of a mirror's worker is cut from all others.
    CutMirror = "cut-mirror" needs Mirrors: Mirrors 8;
    /// An operator takes a controller's vote away and gives it back later, or the other way round.
    ChangeVoters = "change-voters" needs Voters: Machines 8, Control 12;
    /// A controller starts again with an empty disk, and an operator gives it a new vote for the old one.
    ReplaceController = "replace-controller" needs Voters: Machines 4, Disk 10, Control 8;
    /// An operator upgrades kraft.version, and then takes a controller's vote away and gives it back.
    UpgradeKraftVersion = "upgrade-kraft-version" needs Upgrade: Machines 4, Control 6;
}

impl ChaosKind {
    /// Whether it needs two sites.
    pub fn needs_wan(self) -> bool {
        self.needs() == Needs::Sites
    }

    /// Whether the scenario has what it needs.
    pub fn is_possible(self, scenario: &Scenario) -> bool {
        self.needs().missing(scenario).is_none()
    }
}

impl Needs {
    /// What a scenario can lack, in words.
    pub(crate) const WORDS: [&str; 7] = [
        "two sites",
        "brokers",
        "ZooKeeper",
        "a mirror",
        "brokers that are no controllers",
        "`initial_controllers`",
        "controllers of 4.1 or later without `initial_controllers`",
    ];

    /// What the scenario lacks of it.
    pub(crate) fn missing(self, scenario: &Scenario) -> Option<&'static str> {
        let [sites, brokers, zookeeper, mirror, disks, voters, upgrade] = Self::WORDS;
        let kafka = &scenario.cluster.kafka;
        match self {
            Self::Servers => None,
            Self::Sites => (scenario.topology.sites.len() < 2).then_some(sites),
            Self::Kafka | Self::ZooKeeper if !scenario.cluster.has_kafka() => Some(brokers),
            Self::Kafka => None,
            Self::ZooKeeper => scenario.cluster.kafka.quorum.is_some().then_some(zookeeper),
            Self::Disks => scenario.deployment().combined().next().is_some().then_some(disks),
            Self::Voters => kafka.quorum.as_ref().is_none_or(|quorum| quorum.initial.is_none()).then_some(voters),
            Self::Upgrade => {
                let has_it = kafka.quorum.as_ref().is_some_and(|quorum| quorum.initial.is_none());
                (!has_it || !kafka.kraft_release().rules().upgrades_version).then_some(upgrade)
            }
            Self::Mirrors => scenario.mirrors.is_empty().then_some(mirror),
        }
    }
}

impl Group {
    /// Its kinds with their weights, in the order of [`ChaosKind::ALL`].
    pub fn kinds(self) -> Vec<(ChaosKind, u32)> {
        let weight = |kind: &ChaosKind| {
            let (_, weight) = kind.groups().iter().find(|(group, _)| *group == self)?;
            Some((*kind, *weight))
        };
        ChaosKind::ALL.iter().filter_map(weight).collect()
    }
}

/// How often each kind is drawn, relative to the others; kinds that are not named never.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Weights(BTreeMap<ChaosKind, u32>);

impl Weights {
    /// The weight of a kind.
    pub fn of(&self, kind: ChaosKind) -> u32 {
        self.0.get(&kind).copied().unwrap_or(0)
    }

    /// The kinds that can be drawn, with their weights, in the order of [`ChaosKind::ALL`].
    pub fn iter(&self) -> impl Iterator<Item = (ChaosKind, u32)> {
        self.0.iter().map(|(kind, weight)| (*kind, *weight))
    }

    /// Whether nothing can be drawn.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Only those kinds for which `keep` is true.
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
