//! The scenarios of `sim outcomes`: a cluster under a network partition, by variant and by duration. Each can be
//! printed as an ordinary file. [`Variant`] lists the variants for two sites; [`Case`] adds those for three or more.

mod cases;

use std::fmt;

use faultline_types::defect::Defect;
use faultline_types::id::HostId;
use faultline_types::time::Span;

pub use self::cases::Case;
use crate::expect::Expect;
use crate::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use crate::library;
use crate::scenario::Scenario;
use crate::schedule::{FOREVER, Planned};
use crate::topology::SiteId;
use crate::wan::{CUT_AT, PERMANENT_PHASE, sites_with_hosts};
use crate::workload::{ClientGroup, SessionConfig};

/// The default scenario of `sim outcomes`. It has the cluster and versions from an operator's article about a WAN cut.
pub const ARTICLE: &str = "wan-cut-zero-controllers";

/// Controller pause: longer than a ZooKeeper election plus a session timeout (18 s and a tick).
const PAUSE: Span = Span::from_secs(40);
/// Downtime of a killed process, before the supervisor's own delay.
const KILLED_FOR: Span = Span::from_secs(1);
/// Down and up periods of a flapping link. It is down for longer than `syncLimit`, and then up for less than a session
/// timeout.
const FLAP: (Span, Span) = (Span::from_secs(13), Span::from_secs(7));

/// Session timeout of the probe client, which writes to ZooKeeper continuously.
const PROBE_SESSION: Span = Span::from_secs(18);
/// Interval between the probe's writes.
const PROBE_EVERY: Span = Span::from_secs(1);

/// Partition durations in the table: 5 s to 10 min.
pub const LENGTHS: [Span; 8] = [
    Span::from_secs(5),
    Span::from_secs(10),
    Span::from_secs(20),
    Span::from_secs(30),
    Span::from_secs(60),
    Span::from_secs(120),
    Span::from_secs(300),
    Span::from_secs(600),
];

/// A variation of the plain network partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Variant {
    /// All packets between the sites are lost, both ways.
    Plain,
    /// Only packets from the first site to the second are lost.
    OneWay,
    /// The link flaps.
    Flapping,
    /// `zookeeper.session.timeout.ms=6000`, the default before 2.5.
    ShortSessions,
    /// The controller is paused for 40 s, starting 2 s before the partition heals.
    ControllerPause,
    /// Every broker is killed and restarted in the middle of the cut.
    BrokersRestarted,
    /// Every ZooKeeper server is killed and restarted in the middle of the cut.
    ZooKeepersRestarted,
    /// Only the brokers are partitioned from each other; ZooKeeper traffic passes.
    BrokerOnly,
    /// Only ZooKeeper traffic is dropped: between servers, and between clients and the other site's servers.
    ZooKeeperOnly,
    /// Three ZooKeeper servers at the first site, one at the second.
    ThreeAndOne,
    /// Half-way through the partition, operators make each site's two servers a separate ensemble. They undo this when
    /// the partition heals.
    OwnQuorums,
    /// Like `ControllerPause`, with KAFKA-8532 enabled. Its cause is unverified, so no version enables it by default.
    HungEventThread,
    /// No `tickTime` line in `zoo.cfg`, as in the file that Kafka ships, so `QuorumPeerConfig` uses 3000.
    NoTickTime,
    /// `syncLimit=10`, as for a slow WAN.
    LongSyncLimit,
}

impl Variant {
    /// All variants, in table order.
    pub const ALL: [Self; 14] = [
        Self::Plain,
        Self::NoTickTime,
        Self::LongSyncLimit,
        Self::OneWay,
        Self::Flapping,
        Self::ShortSessions,
        Self::ControllerPause,
        Self::BrokersRestarted,
        Self::ZooKeepersRestarted,
        Self::BrokerOnly,
        Self::ZooKeeperOnly,
        Self::ThreeAndOne,
        Self::OwnQuorums,
        Self::HungEventThread,
    ];

    /// Returns the variant's name on the command line.
    pub fn word(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::OneWay => "one-way",
            Self::Flapping => "flapping",
            Self::ShortSessions => "short-sessions",
            Self::ControllerPause => "controller-pause",
            Self::BrokersRestarted => "brokers-restarted",
            Self::ZooKeepersRestarted => "zookeepers-restarted",
            Self::BrokerOnly => "broker-only",
            Self::ZooKeeperOnly => "zookeeper-only",
            Self::ThreeAndOne => "three-and-one",
            Self::OwnQuorums => "own-quorums",
            Self::HungEventThread => "hung-event-thread",
            Self::NoTickTime => "no-tick-time",
            Self::LongSyncLimit => "sync-limit-10",
        }
    }

    /// Returns a one-line description.
    pub fn text(self) -> &'static str {
        match self {
            Self::Plain => "all packets between the sites are dropped",
            Self::OneWay => "packets from the first site to the second are dropped; the other direction works",
            Self::Flapping => "the link is down for 13 s and up for 7 s, repeatedly",
            Self::ShortSessions => "`zookeeper.session.timeout.ms=6000`, the default before Kafka 2.5",
            Self::ControllerPause => "the controller is paused for 40 s, starting 2 s before the partition heals",
            Self::BrokersRestarted => "every broker is killed half-way and restarts",
            Self::ZooKeepersRestarted => "every ZooKeeper server is killed half-way and restarts",
            Self::BrokerOnly => "only brokers are partitioned; they still reach ZooKeeper or the controllers",
            Self::ZooKeeperOnly => "only ZooKeeper traffic is dropped",
            Self::ThreeAndOne => "three ZooKeeper servers at the first site, one at the second",
            Self::OwnQuorums => {
                "operators make each site its own ensemble half-way, and merge them when the partition heals"
            }
            Self::HungEventThread => "as controller-pause, with KAFKA-8532 switched on",
            Self::NoTickTime => "no `tickTime` line in zoo.cfg, so it defaults to 3000",
            Self::LongSyncLimit => "`syncLimit=10`",
        }
    }

    /// Returns the cluster of [`ARTICLE`] with a network partition of duration `cut`.
    ///
    /// # Panics
    /// Never panics, since every variant fits that cluster.
    pub fn scenario(self, cut: Span) -> Scenario {
        self.of(&article(), cut).expect("the article's cluster has two sites with two brokers and two servers each")
    }

    /// Returns `base` with a partition of duration `cut` as its only fault, and a light load so that thousands of runs
    /// are feasible. Returns `None` if the variant does not fit the cluster: all need two sites, and some need
    /// ZooKeeper or dedicated ZooKeeper hosts.
    pub fn of(self, base: &Scenario, cut: Span) -> Option<Scenario> {
        if self.needs_zookeeper() && base.cluster.kafka.is_kraft() || self.needs_heal() && cut == FOREVER {
            return None;
        }
        let mut scenario = with_light_load(base);
        scenario.name = name(self.word(), cut);
        scenario.description = self.text().to_owned();
        let sides = Sides::of(base)?;
        let half = CUT_AT + cut.scaled(1, 2);
        let planned = |fault| Planned::new(CUT_AT, cut, fault);
        let mut faults: Vec<Planned> = self.cut(&sides)?.into_iter().map(planned).collect();
        match self {
            Self::ShortSessions => {
                for broker in &mut scenario.cluster.kafka.brokers {
                    broker.config.zookeeper_session_timeout_ms = 6_000;
                    broker.config.zookeeper_connection_timeout_ms = Some(6_000);
                }
            }
            Self::ControllerPause | Self::HungEventThread => {
                let fault = Fault::Pause { process: ProcessSelector::Controller };
                let at = (CUT_AT + cut).saturating_sub(Span::from_secs(2));
                faults.push(Planned::new(at, PAUSE, fault));
            }
            Self::BrokersRestarted => {
                let brokers = scenario.cluster.kafka.initial_brokers();
                faults.extend(brokers.map(|broker| kill(half, ProcessSelector::Broker(broker.id))));
            }
            Self::ZooKeepersRestarted => {
                let servers = scenario.cluster.zookeeper.servers.iter();
                faults.extend(servers.map(|server| kill(half, ProcessSelector::ZooKeeper(server.sid))));
            }
            Self::ThreeAndOne => {
                let [moved, _] = sides.servers[1][..] else { return None };
                if sides.servers[0].len() != 2 || sides.share_hosts() {
                    return None;
                }
                scenario.topology.hosts[usize::from(moved.0)].site = sides.sites[0];
            }
            Self::OwnQuorums => {
                let rest = CUT_AT + cut - half;
                for hosts in &sides.servers {
                    let servers = scenario.cluster.zookeeper.servers.iter();
                    let servers: Vec<_> = servers.filter(|s| hosts.contains(&s.host)).map(|s| s.sid).collect();
                    if servers.is_empty() {
                        return None;
                    }
                    faults.push(Planned::new(half, rest, Fault::Reconfigure { servers }));
                }
            }
            Self::NoTickTime => scenario.cluster.zookeeper.config.tick_time = 3_000,
            Self::LongSyncLimit => scenario.cluster.zookeeper.config.sync_limit = 10,
            Self::Plain | Self::OneWay | Self::Flapping | Self::BrokerOnly | Self::ZooKeeperOnly => {}
        }
        if self == Self::HungEventThread {
            let kafka = &mut scenario.cluster.kafka;
            kafka.defects = kafka.defects.with(Defect::HungEventThread);
        }
        let end = faults.iter().map(Planned::end).max().unwrap_or(CUT_AT);
        scenario.phases.faults = if cut == FOREVER { CUT_AT + PERMANENT_PHASE } else { end };
        scenario.faults = faults;
        Some(scenario)
    }

    /// Returns whether the variant schedules an event relative to the middle or the end of the cut.
    fn needs_heal(self) -> bool {
        matches!(
            self,
            Self::ControllerPause
                | Self::HungEventThread
                | Self::BrokersRestarted
                | Self::ZooKeepersRestarted
                | Self::OwnQuorums
        )
    }

    /// Returns whether the variant concerns ZooKeeper's settings or servers.
    fn needs_zookeeper(self) -> bool {
        match self {
            Self::ShortSessions
            | Self::ZooKeepersRestarted
            | Self::ZooKeeperOnly
            | Self::ThreeAndOne
            | Self::OwnQuorums
            | Self::HungEventThread
            | Self::NoTickTime
            | Self::LongSyncLimit => true,
            Self::Plain
            | Self::OneWay
            | Self::Flapping
            | Self::ControllerPause
            | Self::BrokersRestarted
            | Self::BrokerOnly => false,
        }
    }

    /// Returns the variant's network faults. Returns `None` if the variant cuts only one kind of traffic, and that is
    /// impossible because brokers share hosts with metadata servers.
    fn cut(self, sides: &Sides) -> Option<Vec<Fault>> {
        let [a, b] = sides.sites.map(Place::Site);
        let places = |hosts: &[HostId]| hosts.iter().map(|host| Place::Host(HostSelector::Host(*host))).collect();
        let cut = |from: &[HostId], to: &[HostId]| {
            Fault::cut(Route { from: places(from), to: places(to), both_ways: true, ..Route::default() })
        };
        let [brokers_a, brokers_b] = &sides.brokers;
        let [servers_a, servers_b] = &sides.servers;
        let both_have = |hosts: &[Vec<HostId>; 2]| hosts.iter().all(|hosts| !hosts.is_empty());
        Some(match self {
            Self::BrokerOnly | Self::ZooKeeperOnly
                if sides.share_hosts() || !both_have(&sides.brokers) || !both_have(&sides.servers) =>
            {
                return None;
            }
            Self::OneWay => vec![Fault::cut(Route::one_way(a, b))],
            Self::Flapping => vec![Fault::Flap { route: Route::between(a, b), down: FLAP.0, up: FLAP.1 }],
            Self::BrokerOnly => vec![cut(brokers_a, brokers_b)],
            Self::ZooKeeperOnly => {
                vec![cut(servers_a, &[&servers_b[..], brokers_b].concat()), cut(brokers_a, servers_b)]
            }
            _ => vec![Fault::cut(Route::between(a, b))],
        })
    }
}

/// The two sites of a cluster with the hosts of its brokers, and of its ZooKeeper servers or controllers.
struct Sides {
    sites: [SiteId; 2],
    brokers: [Vec<HostId>; 2],
    servers: [Vec<HostId>; 2],
}

impl Sides {
    /// Returns `None` unless exactly two sites have hosts.
    fn of(scenario: &Scenario) -> Option<Self> {
        let topology = &scenario.topology;
        let sites: [SiteId; 2] = sites_with_hosts(topology).try_into().ok()?;
        let here =
            |hosts: Vec<HostId>| sites.map(|site| topology.hosts_of(site).filter(|h| hosts.contains(h)).collect());
        Some(Self {
            sites,
            brokers: here(scenario.cluster.kafka.initial_brokers().map(|broker| broker.host).collect()),
            servers: here(scenario.ensemble().into_iter().map(|member| member.host).collect()),
        })
    }

    /// Returns whether a broker and a metadata server share a host.
    fn share_hosts(&self) -> bool {
        self.brokers.iter().flatten().any(|host| self.servers.iter().flatten().any(|other| other == host))
    }
}

impl fmt::Display for Variant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// Returns the scenario [`ARTICLE`].
fn article() -> Scenario {
    let entry = library::find(ARTICLE).expect("it is in the library");
    entry.scenario().expect("every scenario of the library is valid")
}

/// Returns `base` with a light load and no expectations, since the table reports whatever happens.
fn with_light_load(base: &Scenario) -> Scenario {
    let mut scenario = base.clone();
    (scenario.expect, scenario.chaos, scenario.demonstrates) = (Expect::default(), None, None);
    // Named topics differ from each other, so none can stand for the rest.
    if scenario.workload.named_topics.is_empty() {
        scenario.workload.topics = scenario.workload.topics.min(2);
    }
    scenario.workload.records_per_second = scenario.workload.records_per_second.min(40);
    if scenario.cluster.kafka.is_kraft() {
        return scenario;
    }
    // Without a writing client, an ensemble whose writes hang (ZOOKEEPER-4685) would look healthy.
    let servers = scenario.cluster.zookeeper.servers.iter().map(|server| server.sid).collect();
    let config = SessionConfig { servers, shuffle: true, session_timeout: PROBE_SESSION, pause: PROBE_EVERY };
    scenario.workload.sessions.push(ClientGroup::new(scenario.workload.admin, 1, config));
    scenario
}

/// Returns the scenario name for one cell of the table.
fn name(variant: &str, cut: Span) -> String {
    if cut == FOREVER {
        format!("wan-cut-{variant}-forever")
    } else {
        format!("wan-cut-{variant}-{}s", cut.as_ms() / 1000)
    }
}

fn kill(at: Span, process: ProcessSelector) -> Planned {
    Planned::new(at, KILLED_FOR, Fault::Kill { process })
}

#[test]
fn every_variant_of_every_length_is_a_valid_file() {
    for variant in Variant::ALL {
        for cut in LENGTHS {
            let scenario = variant.scenario(cut);
            let printed = scenario.to_yaml();
            let again =
                Scenario::parse("printed.yaml", &printed).unwrap_or_else(|errors| panic!("{errors:?}\n{printed}"));
            assert_eq!(again, scenario, "{printed}");
        }
    }
}

#[test]
fn a_variant_that_does_not_fit_a_cluster_is_left_out() {
    let fits = |base: &Scenario| {
        let fitting = |variant: &Variant| variant.of(base, LENGTHS[0]).is_some();
        Variant::ALL.into_iter().filter(fitting).count()
    };
    let mut scenario = article();
    assert_eq!(fits(&scenario), Variant::ALL.len());
    // If brokers share hosts with ZooKeeper servers, three variants do not fit: the two that cut only one kind of
    // traffic, and the one that moves a server.
    for (server, broker) in scenario.cluster.zookeeper.servers.iter_mut().zip(&scenario.cluster.kafka.brokers) {
        server.host = broker.host;
    }
    assert_eq!(fits(&scenario), Variant::ALL.len() - 3);
    scenario.topology.hosts.iter_mut().for_each(|host| host.site = SiteId(0));
    assert_eq!(fits(&scenario), 0, "there is no WAN");
    let kraft = library::find("kraft-stretch-cluster").unwrap().scenario().unwrap();
    assert_eq!(fits(&kraft), 6);
    for variant in Variant::ALL {
        assert!(variant.of(&kraft, LENGTHS[0]).is_none_or(|scenario| scenario.round_trips()), "{variant}");
    }
}
