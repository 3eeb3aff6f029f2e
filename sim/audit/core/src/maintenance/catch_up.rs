//! The time in which a broker copies the data that it lacks while the writes continue. Runs cannot show it, since they
//! have a light load and only some of the partitions.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::size;
use faultline_scenario::census::{CensusPartition, CensusTopic};
use faultline_scenario::start::logs::{Estimate, write_rate};
use faultline_scenario::start::{self, DEFAULT_COPY_RATE};
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::kafka::log_size::{self, CopyLimit};
use faultline_types::time::Span;

use super::sizes;
use crate::subject::Subject;

/// Share of a throttle that real copies reach, in percent (docs/findings/validation.md).
const THROTTLE_EFFICIENCY: u64 = 85;

/// A choice for the rates that were neither measured nor stated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Speed {
    /// The fastest that is plausible. A harm at this speed is certain.
    Fast,
    /// The assumed rates, which reports print.
    Expected,
    /// The slowest that is plausible. A SAFE must hold at this speed.
    Slow,
}

impl Speed {
    /// Returns the matching estimate of the logs that a killed broker recovers.
    pub(super) const fn estimate(self) -> Estimate {
        match self {
            Self::Fast => Estimate::Low,
            Self::Expected => Estimate::Even,
            Self::Slow => Estimate::High,
        }
    }
}

/// A broker's copy of the data that it lacks, with the limit that delays it most.
#[derive(Clone, Copy, Debug)]
pub struct CatchUp {
    /// The bytes that it lacks.
    pub bytes: u64,
    /// The time that it needs; `None` if it never catches up.
    pub duration: Option<Span>,
    /// The limit.
    pub limit: CopyLimit,
    /// The bytes per second that the limit allows.
    pub rate: u64,
    /// The part of that rate which new writes need.
    pub load: u64,
    /// The lowest throttle that applies to the broker or to one of its leaders.
    pub throttle: Option<u64>,
    /// Whether the limit is a copy rate that the user has not stated.
    pub is_assumed: bool,
}

impl CatchUp {
    /// Describes the limit: `an assumed 150.0 MB/s (--set start.copy_rate)`.
    pub fn describe_rate(&self) -> String {
        let origin = match self.limit {
            CopyLimit::CopyRate => "--set start.copy_rate",
            CopyLimit::LeaderThrottle => Throttle::Leader.rate_property(),
            CopyLimit::FollowerThrottle => Throttle::Follower.rate_property(),
            CopyLimit::LeaderDisk | CopyLimit::FollowerDisk => "--set disk.bandwidth",
            CopyLimit::Link | CopyLimit::PacketLoss => "the link between the sites",
            CopyLimit::Buffers | CopyLimit::FetchSize | CopyLimit::ResponseSize => {
                "the socket buffers, at the latency of --wan"
            }
        };
        format!("{}{}/s ({origin})", if self.is_assumed { "an assumed " } else { "" }, size(self.rate))
    }

    /// Returns the doubt about a broker that never catches up.
    pub(super) fn doubt(&self, broker: BrokerId) -> Option<String> {
        if self.duration.is_some() {
            return None;
        }
        Some(format!(
            "broker {broker} may never catch up, since it copies at {}, and new writes need {}/s of that. Write less, \
             or check that limit.",
            self.describe_rate(),
            size(self.load)
        ))
    }
}

/// Some of a broker's logs.
#[derive(Clone, Copy, Debug, Default)]
struct Logs {
    count: u64,
    /// Bytes per second by which they grow.
    writes: u64,
    /// Bytes that they lack today.
    lag: u64,
}

impl Logs {
    fn add(&mut self, other: Self) {
        self.count += other.count;
        self.writes = self.writes.saturating_add(other.writes);
        self.lag = self.lag.saturating_add(other.lag);
    }
}

/// The logs of a broker, grouped by the limits that they share.
#[derive(Debug, Default)]
struct Intake {
    all: Logs,
    /// By the broker that leads them while this one follows.
    by_leader: BTreeMap<BrokerId, Logs>,
    /// By each other replica, since a roll moves the leaders.
    by_peer: BTreeMap<BrokerId, Logs>,
    /// Those that its own throttle applies to.
    throttled: Logs,
    /// By each other replica whose throttle applies if it leads, with the traffic to their other followers.
    by_throttled_peer: BTreeMap<BrokerId, (Logs, u64)>,
}

/// A limit with the logs that it applies to, and with other traffic that goes first.
struct Resource {
    limit: CopyLimit,
    rate: u64,
    logs: Logs,
    other_load: u64,
}

/// The logs and write rates of all brokers.
#[derive(Debug)]
pub struct Copies<'a> {
    cluster: &'a Subject,
    intakes: BTreeMap<BrokerId, Intake>,
}

/// Returns the bytes per second by which a broker's logs grow: as measured in a live cluster, or else under the
/// workload.
pub(super) fn known_write_rate(cluster: &Subject, id: BrokerId) -> Option<u64> {
    let measured = cluster.census.write_rates.get(&id).copied();
    if measured.is_some() || cluster.census.reading.is_live {
        return measured;
    }
    Some(write_rate(&cluster.scenario, id))
}

impl<'a> Copies<'a> {
    /// Sums up the census.
    pub fn of(cluster: &'a Subject) -> Self {
        let census = &cluster.census;
        // Only a broker's total is measured. Under equal retention, a log's size shows its share of the writes.
        let weight = |topic: &CensusTopic, partition: &CensusPartition| match census.reading.is_live {
            true => partition.size.max(1),
            false => u64::from(!CensusTopic::is_internal(&topic.name)),
        };
        let mut weights: BTreeMap<BrokerId, u128> = BTreeMap::new();
        for topic in &census.topics {
            for partition in &topic.placement {
                for id in partition.replicas.iter().copied().chain(partition.adding()) {
                    *weights.entry(id).or_default() += u128::from(weight(topic, partition));
                }
            }
        }

        let mut intakes = BTreeMap::new();
        for broker in cluster.scenario.cluster.kafka.initial_brokers() {
            let all = Logs { writes: known_write_rate(cluster, broker.id).unwrap_or(0), ..Logs::default() };
            intakes.insert(broker.id, Intake { all, ..Intake::default() });
        }
        for topic in &census.topics {
            let throttled = Throttle::ALL.map(|side| Throttled::of(topic, side));
            for (number, partition) in topic.placement.iter().enumerate() {
                for id in partition.replicas.iter().copied().chain(partition.adding()) {
                    let Some(intake) = intakes.get_mut(&id) else { continue };
                    let share = u128::from(intake.all.writes) * u128::from(weight(topic, partition));
                    let writes = (share / weights[&id].max(1)) as u64;
                    let log = Logs { count: 1, writes, lag: partition.lag_of(id).unwrap_or(0) };
                    intake.add(id, log, (number, partition), &throttled);
                }
            }
        }
        Self { cluster, intakes }
    }

    /// Returns the copy of the data that a broker lacks today; `None` if it is not a broker.
    pub fn of_lag(&self, id: BrokerId) -> Option<CatchUp> {
        self.after(id, Span::ZERO, true, Speed::Expected)
    }

    /// Returns the copy of the writes that a broker misses in `downtime`, and of its present lag if it still `has_lag`.
    pub(super) fn after(&self, id: BrokerId, downtime: Span, has_lag: bool, speed: Speed) -> Option<CatchUp> {
        let intake = self.intakes.get(&id)?;
        let missing = |logs: Logs| {
            let missed = logs.writes.saturating_mul(downtime.as_ms()) / 1_000;
            missed.saturating_add(if has_lag { logs.lag } else { 0 })
        };

        let stated = start::of(&self.cluster.scenario).and_then(|state| state.copy_rate);
        let rate = stated.unwrap_or_else(|| assumed_rate(intake.all.writes, speed));
        let mut resources = vec![Resource { limit: CopyLimit::CopyRate, rate, logs: intake.all, other_load: 0 }];
        // A live cluster shows neither its disks nor its latencies, nor the writes of each throttled partition.
        if speed != Speed::Fast || !self.cluster.census.reading.is_live {
            resources.extend(self.disks_and_links(id, intake, speed));
            resources.extend(self.throttles(id, intake, speed));
        }

        let is_throttle = |it: &&Resource| matches!(it.limit, CopyLimit::LeaderThrottle | CopyLimit::FollowerThrottle);
        let throttle = resources.iter().filter(is_throttle).map(|it| it.rate).min();
        let copies = resources.iter().map(|&Resource { limit, rate, logs, other_load }| {
            let load = logs.writes.saturating_add(other_load);
            let duration = log_size::catch_up(missing(logs), rate, load);
            let is_assumed = limit == CopyLimit::CopyRate && stated.is_none();
            CatchUp { bytes: missing(intake.all), duration, limit, rate, load, throttle, is_assumed }
        });
        copies.max_by_key(|copy| (copy.duration.unwrap_or(Span::MAX), std::cmp::Reverse(copy.rate)))
    }

    fn disks_and_links(&self, id: BrokerId, intake: &Intake, speed: Speed) -> Vec<Resource> {
        let scenario = &self.cluster.scenario;
        let mut resources = Vec::new();
        let mut add = |limit, rate, logs| resources.push(Resource { limit, rate, logs, other_load: 0 });
        if let Some(rate) = sizes::disk_rate(scenario, id) {
            add(CopyLimit::FollowerDisk, rate, intake.all);
        }
        if let Some((limit, rate)) = sizes::max_fetch_rate(scenario, id) {
            add(limit, rate, intake.all);
        }
        // The share of each leader in a live broker's writes is only a guess.
        if self.cluster.census.reading.is_live {
            return resources;
        }

        let leaders = if speed == Speed::Slow { &intake.by_peer } else { &intake.by_leader };
        let mut by_site: BTreeMap<&str, (u64, Logs)> = BTreeMap::new();
        for (leader, logs) in leaders.iter().filter(|(_, logs)| logs.writes > 0 || logs.lag > 0) {
            // The leader has recent records in its page cache.
            if let Some(rate) = sizes::disk_rate(scenario, *leader) {
                add(CopyLimit::LeaderDisk, rate, Logs { writes: 0, ..*logs });
            }
            let Some(route) = sizes::route(scenario, *leader, id) else { continue };
            // One thread fetches each partition.
            add(CopyLimit::Buffers, route.per_fetcher.saturating_mul(route.fetchers.min(logs.count)), *logs);
            if let Some(rate) = route.link {
                by_site.entry(route.site).or_insert((rate, Logs::default())).1.add(*logs);
            }
        }
        for (rate, logs) in by_site.into_values() {
            // A log counts once for each of its peers in the site.
            let (writes, lag) = (logs.writes.min(intake.all.writes), logs.lag.min(intake.all.lag));
            add(CopyLimit::Link, rate, Logs { writes, lag, ..logs });
        }
        resources
    }

    fn throttles(&self, id: BrokerId, intake: &Intake, speed: Speed) -> Vec<Resource> {
        // The reading has the lower of a broker's two throttles. `kafka-reassign-partitions` sets both to one value.
        let rate_of = |broker| {
            let rate = *self.cluster.census.reading.throttles.get(&broker)?;
            Some(if speed == Speed::Slow { rate / 100 * THROTTLE_EFFICIENCY } else { rate })
        };

        let mut resources = Vec::new();
        if intake.throttled.count > 0
            && let Some(rate) = rate_of(id)
        {
            let (limit, logs) = (CopyLimit::FollowerThrottle, intake.throttled);
            resources.push(Resource { limit, rate, logs, other_load: 0 });
        }
        for (leader, &(logs, other_load)) in &intake.by_throttled_peer {
            if let Some(rate) = rate_of(*leader) {
                resources.push(Resource { limit: CopyLimit::LeaderThrottle, rate, logs, other_load });
            }
        }
        resources
    }
}

/// Returns the copy rate of a broker whose logs grow by `load` bytes per second, if none is stated. Real brokers have
/// copied at half the default (docs/findings/validation.md).
pub(super) fn assumed_rate(load: u64, speed: Speed) -> u64 {
    let expected = start::copy_rate_under(None, load);
    match speed {
        Speed::Fast => expected.saturating_mul(2),
        Speed::Expected => expected,
        // A broker that keeps up with its load has at least a little headroom.
        Speed::Slow => (DEFAULT_COPY_RATE / 2).max(load.saturating_add(load / 10)),
    }
}

impl Intake {
    fn add(
        &mut self,
        id: BrokerId,
        log: Logs,
        (number, partition): (usize, &CensusPartition),
        [as_leader, as_follower]: &[Throttled; 2],
    ) {
        // The total of the writes is known already.
        self.all.add(Logs { writes: 0, ..log });
        if let Some(leader) = partition.current_leader().into_iter().chain(partition.isr()).find(|other| *other != id) {
            self.by_leader.entry(leader).or_default().add(log);
        }
        if as_follower.contains(number, id) {
            self.throttled.add(log);
        }

        for &peer in partition.replicas.iter().filter(|peer| **peer != id) {
            self.by_peer.entry(peer).or_default().add(log);
            if as_leader.contains(number, peer) {
                let (logs, other_load) = self.by_throttled_peer.entry(peer).or_default();
                logs.add(log);
                // A throttle counts the traffic of replicas in sync too, although it does not delay them (KIP-73).
                let other_followers = (partition.replicas.len() + partition.adding().count() - 2) as u64;
                *other_load = other_load.saturating_add(log.writes.saturating_mul(other_followers));
            }
        }
    }
}

/// The replicas of a topic that one side's throttle applies to.
enum Throttled {
    All,
    Listed(BTreeSet<(usize, BrokerId)>),
}

impl Throttled {
    fn of(topic: &CensusTopic, side: Throttle) -> Self {
        let list = topic.properties.get(side.replicas_property()).map_or("", |list| list.trim());
        if list == "*" {
            return Self::All;
        }
        // Kafka has validated the list.
        let replica = |entry: &str| {
            let (partition, broker) = entry.trim().split_once(':')?;
            Some((partition.parse().ok()?, BrokerId(broker.parse().ok()?)))
        };
        Self::Listed(list.split(',').filter_map(replica).collect())
    }

    fn contains(&self, partition: usize, broker: BrokerId) -> bool {
        match self {
            Self::All => true,
            Self::Listed(replicas) => replicas.contains(&(partition, broker)),
        }
    }
}
