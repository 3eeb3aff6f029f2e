//! Decides whether replication carries a cluster's throughput, and how long a site needs to catch up.
//!
//! The audit's runs have a light load, so this is computed: the load of each connection from the placement, and its
//! capacity by simulating that one connection.

mod connections;
mod network;
mod tuning;

use faultline_analysis::timeline::many;
use faultline_scenario::Scenario;
use faultline_scenario::mirror::Mirror;
use faultline_scenario::topology::SiteId;
use faultline_scenario::units::Share;
use faultline_types::kafka::log_size;
use serde::Serialize;

use self::connections::{ASSUMED_PARTITIONS, Connection, Placement};
use self::network::Network;
use self::tuning::Tuning;
use super::layout::Layout;
use super::subject::Subject;

/// The factor within which the TCP model agrees with measurements. A connection needs this headroom to be safe.
const MARGIN: f64 = 1.5;
/// The length of the outage for which the catch-up time is given, in seconds.
const OUTAGE: u64 = 3_600;
/// The default of `net.core.rmem_max` and `net.core.wmem_max` on most Linux hosts.
const USUAL_BUFFER_LIMIT: i32 = 212_992;

/// A cluster's traffic, and the properties of its links that configuration files do not show.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// Bytes per second that producers write, after compression.
    pub throughput: u64,
    /// Bytes in one copy of all topics.
    pub data_size: Option<u64>,
    /// The bandwidth of every link between sites, instead of the scenario's.
    pub wan_bits_per_second: Option<u64>,
    /// The packet loss on those links, instead of the scenario's.
    pub wan_loss: Option<Share>,
    /// The partitions that share the throughput.
    pub partitions: Partitions,
}

/// The source of the number of partitions.
#[derive(Clone, Copy, Debug)]
pub enum Partitions {
    /// The census has them all.
    Listed,
    /// The scenario has this many in unnamed topics, which the audit has reduced.
    Unnamed(u32),
    /// The input has no topics.
    Unknown,
}

/// The load and the capacity of a connection or link, in bytes per second.
#[derive(Clone, Debug, Serialize)]
pub struct Usage {
    /// Its description, as a noun phrase.
    pub name: String,
    /// Whether it is a link.
    pub is_link: bool,
    /// The rate that it must carry.
    pub load: u64,
    /// The rate that it can carry.
    pub capacity: u64,
    /// The reason why it cannot carry more.
    pub limit: Limit,
}

/// The limit of a connection or link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Limit {
    /// The link's rate.
    Bandwidth,
    /// Packet loss, which keeps the congestion window below the buffers.
    PacketLoss,
    /// The sender's socket buffer.
    SendBuffer,
    /// The receiver's socket buffer.
    ReceiveBuffer,
    /// The bytes that one fetch, or the produce requests in flight, can hold.
    RequestSize,
    /// The largest window that autotuning grants.
    Autotuning,
    /// The lack of a route between the sites.
    NoRoute,
}

/// The return of a site, or of a mirror.
#[derive(Clone, Debug, Serialize)]
pub struct Recovery {
    /// The site; `None` for a mirror.
    pub site: Option<String>,
    /// The most used connection or link while the site catches up and leads nothing.
    pub bottleneck: Usage,
    /// Seconds to catch up after an outage of one hour; `None` if it never does.
    pub catch_up_s: Option<u64>,
    /// Seconds to copy all its data; `None` if it never does, or without a data size.
    pub rebuild_s: Option<u64>,
}

/// The capacity of a cluster's replication, or of a mirror.
#[derive(Clone, Debug, Serialize)]
pub struct Capacity {
    /// The most used connection or link without a failure; `None` if nothing is copied.
    pub bottleneck: Option<Usage>,
    /// The return of each site that has followers.
    pub recoveries: Vec<Recovery>,
    /// The first change of settings that gives every connection its headroom, or else makes it keep up.
    pub fix: Option<Fix>,
    /// The links that are too slow, each at its highest load.
    pub full_links: Vec<Usage>,
    /// The most used connection in any state.
    pub tightest_connection: Option<Usage>,
    /// The assumptions, as sentences.
    pub assumptions: Vec<String>,
}

/// A change of settings, and its result.
#[derive(Clone, Debug, Serialize)]
pub struct Fix {
    /// The properties, as `--set` takes them.
    pub set: Vec<String>,
    /// The most used connection with them, in any state.
    pub tightest_connection: Usage,
}

/// The connections without a failure, and while each site catches up.
type States = Vec<(Option<SiteId>, Vec<Connection>)>;

impl Usage {
    /// Returns the load as a share of the capacity.
    pub fn share(&self) -> f64 {
        self.load as f64 / self.capacity.max(1) as f64
    }

    /// Returns whether the capacity exceeds the load.
    pub fn keeps_up(&self) -> bool {
        self.load < self.capacity
    }

    /// Returns whether it also keeps up if the model errs as much as it may.
    pub fn has_headroom(&self) -> bool {
        self.share() * MARGIN <= 1.0
    }

    /// Returns the bandwidth of a link that the load would just fill, in bits per second and with packet headers.
    pub fn needed_bits(&self) -> u64 {
        (self.load * 8).div_ceil(network::PAYLOAD.0) * network::PAYLOAD.1
    }

    /// Returns the seconds that it needs for a backlog of `seconds` of traffic, while that traffic continues.
    fn catch_up(&self, seconds: f64) -> Option<u64> {
        let time = log_size::catch_up((seconds * self.load as f64) as u64, self.capacity, self.load)?;
        Some(time.as_ns().div_ceil(1_000_000_000))
    }
}

fn tightest(usages: impl IntoIterator<Item = Usage>) -> Option<Usage> {
    usages.into_iter().min_by(|a, b| b.share().total_cmp(&a.share()))
}

impl Capacity {
    /// Evaluates the replication between a cluster's brokers.
    pub fn of_cluster(subject: &Subject, layout: &Layout, load: &Load) -> Self {
        let placement = Placement::new(subject, layout, load.partitions);
        let sites = || [None].into_iter().chain(layout.sites.keys().copied().map(Some));
        let states = |tuning| sites().map(|site| (site, placement.fetchers(site, tuning))).collect();
        Study::new(&subject.scenario, &placement, load).capacity(&states, false)
    }

    /// Evaluates a mirror of the scenario `all`, whose source is `subject`.
    pub fn of_mirror(all: &Scenario, mirror: &Mirror, subject: &Subject, layout: &Layout, load: &Load) -> Self {
        let placement = Placement::new(subject, layout, load.partitions);
        let states = |tuning| vec![(None, placement.mirror_tasks(all, mirror, tuning))];
        Study::new(all, &placement, load).capacity(&states, true)
    }
}

struct Study<'a> {
    network: Network,
    load: &'a Load,
    partitions: usize,
}

impl<'a> Study<'a> {
    fn new(scenario: &Scenario, placement: &Placement<'_>, load: &'a Load) -> Self {
        Self { network: Network::new(&scenario.topology, load), load, partitions: placement.len() }
    }

    fn usages(&mut self, connections: &[Connection]) -> Vec<Usage> {
        self.network.usages(connections, self.load.throughput as f64 / self.partitions.max(1) as f64)
    }

    fn tightest_connection(&mut self, states: &States) -> Option<Usage> {
        tightest(states.iter().flat_map(|(_, connections)| self.usages(connections)).filter(|usage| !usage.is_link))
    }

    fn capacity(mut self, states_with: &dyn Fn(Tuning) -> States, is_mirror: bool) -> Capacity {
        let states = states_with(Tuning::default());
        let tightest_connection = self.tightest_connection(&states);

        let mut full_links: Vec<Usage> = states.iter().flat_map(|(_, connections)| self.usages(connections)).collect();
        full_links.retain(|usage| usage.is_link && !usage.keeps_up());
        full_links.sort_by(|a, b| (&a.name, b.load).cmp(&(&b.name, a.load)));
        full_links.dedup_by(|a, b| a.name == b.name);

        let (_, healthy) = &states[0];
        let bottleneck = tightest(self.usages(healthy));
        let assumptions = self.assumptions(healthy);
        let is_tight = tightest_connection.as_ref().is_some_and(|usage| !usage.has_headroom());
        let fix = if is_tight { self.fix(states_with, is_mirror) } else { None };

        let mut recoveries = Vec::new();
        for (site, connections) in states {
            if site.is_some() || is_mirror {
                recoveries.extend(self.recovery(site, connections));
            }
        }
        Capacity { bottleneck, recoveries, fix, full_links, tightest_connection, assumptions }
    }

    fn recovery(&mut self, site: Option<SiteId>, mut connections: Vec<Connection>) -> Option<Recovery> {
        // The surviving sites lead more partitions than before, and may fall behind among themselves.
        let overloaded = tightest(self.usages(&connections)).filter(|usage| !usage.keeps_up());
        connections.retain(|connection| site.is_none_or(|site| connection.sites.1 == site));
        let bottleneck = overloaded.or_else(|| tightest(self.usages(&connections)))?;

        let Load { throughput, data_size, .. } = *self.load;
        Some(Recovery {
            site: site.map(|site| self.network.topology.site_name(site).to_owned()),
            catch_up_s: bottleneck.catch_up(OUTAGE as f64),
            rebuild_s: data_size.and_then(|size| bottleneck.catch_up(size as f64 / throughput as f64)),
            bottleneck,
        })
    }

    fn fix(&mut self, states_with: &dyn Fn(Tuning) -> States, is_mirror: bool) -> Option<Fix> {
        let mut sufficient = None;
        for tuning in Tuning::all() {
            let fix = Fix {
                set: tuning.settings(is_mirror),
                tightest_connection: self.tightest_connection(&states_with(tuning))?,
            };
            if fix.tightest_connection.has_headroom() {
                return Some(fix);
            }
            if sufficient.is_none() && fix.tightest_connection.keeps_up() {
                sufficient = Some(fix);
            }
        }
        sufficient.filter(|fix| !fix.set.is_empty())
    }

    fn assumptions(&self, connections: &[Connection]) -> Vec<String> {
        let partitions = match self.load.partitions {
            Partitions::Listed | Partitions::Unnamed(_) => many(self.partitions as u64, "partition"),
            Partitions::Unknown => format!("{ASSUMED_PARTITIONS} partitions per broker, since no topics are given"),
        };
        let mut sentences = vec![format!(
            "The throughput is spread evenly over {partitions}. Disks, CPUs and clients' traffic do not limit \
             replication."
        )];

        if self.network.topology.links.iter().any(|link| link.netem.rate.is_none()) {
            sentences.push("The links between sites have enough bandwidth; --wan-bandwidth checks that.".to_owned());
        }

        let largest = connections.iter().map(|connection| connection.buffers.0.max(connection.buffers.1)).max();
        if let Some(size) = largest
            && size > USUAL_BUFFER_LIMIT
        {
            sentences.push(format!(
                "net.core.rmem_max and net.core.wmem_max are at least {size}; most hosts default to \
                 {USUAL_BUFFER_LIMIT}."
            ));
        }
        sentences
    }
}
