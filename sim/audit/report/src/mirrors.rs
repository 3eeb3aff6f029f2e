//! The RPO and RTO of a failover from a cluster to its mirror, as `sim dr` measures them.

use std::collections::BTreeSet;
use std::ops::Range;

use faultline_analysis::timeline::{about, many};
use faultline_audit_core::Goal;
use faultline_audit_core::dr::disaster::{Disaster, Operator};
use faultline_audit_core::dr::figures::Figures;
use faultline_audit_core::dr::measure;
use faultline_audit_core::dr::strategy::Strategy;
use faultline_audit_core::failure::Kind;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::cluster::Broker;
use faultline_scenario::mirror::{Mirror, selector};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::reduce::Removal;
use faultline_scenario::topology::SiteId;
use faultline_scenario::workload::ClientGroup;
use faultline_scenario::{Scenario, standby};
use faultline_types::id::ClusterId;
use faultline_types::kafka::connect::selection::{is_cycle, is_own_topic};
use faultline_types::time::Span;
use serde::Serialize;

use super::capacity::{Traffic, mirror_keeps_up};
use super::mirror_lag::{self, LargestLag};
use super::report::Cluster;
use crate::{Error, Pool};

/// Records per second, unless `--rate` is given. The RPO is measured to one interval between records.
const RATE: u32 = 20;
/// Highest rate that is simulated for `--throughput`, in records per second. Beyond it, one record stands for several.
const MAX_RATE: u64 = 250;
/// Largest record that stands for several, in bytes. It fits Kafka's default limits.
const MAX_RECORD_SIZE: u64 = 500_000;
/// Number of simulated partitions per cluster.
const PARTITIONS: u16 = 3;

/// The worst results of losing a mirrored cluster's site.
#[derive(Debug, Serialize)]
pub(super) struct Failover {
    from: String,
    to: String,
    /// Age of the oldest acknowledged record that the target lacks.
    rpo_ns: Span,
    /// Time until writes resume; `None` if they did not.
    rto_ns: Option<Span>,
    lost_records: u64,
    /// Records that consumers pass without reading them, and those that they read again.
    pub(super) skipped_records: u64,
    reread_records: u64,
    /// Whether the mirror commits the groups' offsets at the target.
    syncs_offsets: bool,
    /// The largest lag while the source survives; `None` unless the mirror has a limit on it.
    largest_lag: Option<LargestLag>,
    records_per_second: u32,
    /// Whether the mirror carries the throughput. Otherwise the RPO and the lost records are those of a light load.
    keeps_up: bool,
    /// The interval between two simulated records.
    #[serde(skip)]
    resolution: Span,
    /// The topics that the mirror leaves out.
    unmirrored_topics: Vec<String>,
    /// `None` if the goal does not depend on this failover.
    pub(super) meets_goal: Option<bool>,
}

/// The simulated load of a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Load {
    /// Records per second.
    rate: u32,
    record_size: u32,
    /// Number of the user's records that each one stands for.
    weight: u32,
}

impl Load {
    /// Returns a load of `throughput` bytes per second, in records of `size` bytes or a multiple of that.
    fn of(throughput: u64, size: u32) -> Self {
        let size = u64::from(size.max(1));
        let records = throughput.div_ceil(size).max(1);
        let weight = records.div_ceil(MAX_RATE).min(MAX_RECORD_SIZE / size).max(1);
        let fitted = |value| u32::try_from(value).unwrap_or(u32::MAX);
        Self { rate: fitted(records.div_ceil(weight)), record_size: fitted(size * weight), weight: fitted(weight) }
    }
}

#[test]
fn a_high_throughput_is_simulated_with_larger_records() {
    assert_eq!(Load::of(100_000, 1_000), Load { rate: 100, record_size: 1_000, weight: 1 });
    assert_eq!(Load::of(20_000_000, 1_000), Load { rate: 250, record_size: 80_000, weight: 80 });
    assert_eq!(Load::of(200_000_000, 1_000), Load { rate: 400, record_size: 500_000, weight: 500 });
}

pub(super) fn sites(scenario: &Scenario, id: ClusterId) -> BTreeSet<SiteId> {
    let site = |broker: &Broker| scenario.topology.hosts[usize::from(broker.host.0)].site;
    scenario.seen_from(id).cluster.kafka.initial_brokers().map(site).collect()
}

/// Iterates over the running mirrors whose target has a site that their source has not.
fn remote(scenario: &Scenario) -> impl Iterator<Item = &Mirror> {
    scenario
        .mirrors
        .iter()
        .filter(|mirror| !mirror.stands_by && !sites(scenario, mirror.to).is_subset(&sites(scenario, mirror.from)))
}

/// Returns whether a cluster is in one site, and is mirrored to another or holds only copies.
pub(super) fn covers_only_site(scenario: &Scenario, id: ClusterId) -> bool {
    let workload = scenario.seen_from(id).workload;
    let is_copy = |name: &str| {
        let mut sources =
            remote(scenario).filter(|mirror| mirror.to == id).map(|mirror| scenario.seen_from(mirror.from));
        name == "heartbeats"
            || sources.any(|source| {
                name.starts_with(&format!("{}.", source.cluster_name)) || source.workload.topic_named(name).is_some()
            })
    };
    let is_standby = || workload.stands_by || workload.named_topics.iter().all(|topic| is_copy(&topic.name));
    sites(scenario, id).len() == 1
        && remote(scenario).any(|mirror| mirror.from == id || mirror.to == id && is_standby())
}

/// Returns whether a goal includes the loss of a site.
pub(super) fn covers_sites(goal: &Goal) -> bool {
    goal.survive.iter().any(|kind| matches!(kind, Kind::SiteLost | Kind::SiteIsolated))
}

/// Simulates the failover along each mirror.
///
/// # Errors
/// A pair of clusters does not support a failover, or the pool was interrupted.
pub(super) fn failovers(
    scenario: &Scenario,
    clusters: &[&Cluster],
    goal: &Goal,
    traffic: Option<Traffic>,
    seeds: &Range<u64>,
    pool: &impl Pool,
) -> Result<Vec<Failover>, Error> {
    // The audit does not report the failback, so the site returns as early as possible.
    let operator = Operator { returns: (Span::from_secs(180), Span::from_secs(180)), ..Operator::default() };
    let mut all = Vec::new();
    for mirror in scenario.mirrors.iter().filter(|mirror| !scenario.seen_from(mirror.from).workload.stands_by) {
        let is_remote = remote(scenario).any(|remote| remote == mirror);
        if !is_remote && (mirror.stands_by || mirror.lag.time.is_none()) {
            continue;
        }

        let [source, target] = [mirror.from, mirror.to].map(|id| clusters[usize::from(id.0)]);
        let refuse = |why: String| Error::Input(format!("mirror {}: {why}", scenario.name_of_mirror(mirror)));
        // A mirror that falls behind has no RPO to measure. The light load still gives its RTO.
        let keeps_up = traffic.is_none_or(|traffic| mirror_keeps_up(scenario, mirror, source, &traffic));
        let size = source.subject.scenario.workload.record_size;
        let carried = if keeps_up { traffic } else { None };
        let load = match carried {
            Some(traffic) => Load::of(traffic.throughput, size),
            None => Load { rate: source.subject.rate.unwrap_or(RATE), record_size: size, weight: 1 },
        };
        let mut pair = pair(scenario, mirror, load).map_err(refuse)?;
        if let Some(traffic) = carried {
            traffic.load(&source.subject.scenario).impair(&mut pair.topology);
        }

        let runs = pool.map(seeds.end - seeds.start, &|index| {
            measure(&pair, Strategy::ActivePassive, &[Disaster::SiteDestroyed], &operator, seeds.start + index)
        })?;
        let runs = runs.into_iter().collect::<Result<Vec<_>, _>>().map_err(refuse)?.concat();

        let connect = &mirror.config.connect;
        let most = |count: fn(&Figures) -> u64| runs.iter().map(count).max().unwrap_or(0) * u64::from(load.weight);
        let rto = runs.iter().try_fold(Span::ZERO, |worst, run| Some(worst.max(run.rto?)));
        let mut failover = Failover {
            from: source.name.clone(),
            to: target.name.clone(),
            rpo_ns: runs.iter().map(|run| run.rpo).max().unwrap_or_default(),
            rto_ns: rto,
            lost_records: most(|run| run.lost),
            skipped_records: most(|run| run.skipped),
            reread_records: most(|run| run.again),
            syncs_offsets: connect.emit_checkpoints_enabled && connect.sync_group_offsets_enabled,
            largest_lag: mirror_lag::measure(&pair, seeds, pool)?,
            records_per_second: load.rate.saturating_mul(load.weight),
            keeps_up,
            resolution: Span::from_secs(1) / u64::from(load.rate),
            unmirrored_topics: unmirrored_topics(scenario, mirror, source, target),
            meets_goal: None,
        };

        // A run loses its site at one instant, which may be just after a fetch. Just before one, the records of a whole
        // round trip are waiting.
        let round_trip = round_trip(scenario, mirror);
        let waiting = u64::from(failover.records_per_second) * round_trip.as_ms() / 1_000;
        if waiting > failover.lost_records {
            failover.lost_records = waiting;
            failover.rpo_ns = failover.rpo_ns.max(round_trip);
        }

        if is_remote && covers_sites(goal) && source.subject.relies_on_mirror {
            failover.meets_goal = Some(failover.fixes(goal).is_empty());
        }
        all.push(failover);
    }
    Ok(all)
}

/// Returns the shortest round trip between a mirror's clusters; zero if they share a site or have no direct link.
fn round_trip(scenario: &Scenario, mirror: &Mirror) -> Span {
    let topology = &scenario.topology;
    let [source, target] = [mirror.from, mirror.to].map(|id| {
        let brokers = scenario.seen_from(id).cluster.kafka.brokers;
        Vec::from_iter(brokers.iter().map(|broker| topology.hosts[usize::from(broker.host.0)].site))
    });
    if source.iter().any(|site| target.contains(site)) {
        return Span::ZERO;
    }

    let links = topology.links.iter().filter(|link| source.contains(&link.from) && target.contains(&link.to));
    links.map(|link| link.netem.delay * 2).min().unwrap_or_default()
}

/// Returns the user's topics that a mirror leaves out. Without their names, none is known.
fn unmirrored_topics(scenario: &Scenario, mirror: &Mirror, source: &Cluster, target: &Cluster) -> Vec<String> {
    if source.subject.scenario.workload.named_topics.is_empty() {
        return Vec::new();
    }

    let (connect, is_mirrored) = (&mirror.config.connect, selector(scenario, mirror));
    let needs_copy = |name: &str| {
        !CensusTopic::is_internal(name)
            && !is_own_topic(name)
            && name != "heartbeats"
            && !is_cycle(connect, &target.name, name)
    };
    let names = source.subject.census.topics.iter().map(|topic| &topic.name);
    names.filter(|name| needs_copy(name) && !is_mirrored(name)).cloned().collect()
}

/// Returns a mirror's two clusters as a primary and its standby, each with one small topic.
fn pair(scenario: &Scenario, mirror: &Mirror, load: Load) -> Result<Scenario, String> {
    let mut plain = Scenario { mirrors: vec![mirror.clone()], faults: Vec::new(), ..scenario.clone() };
    if !plain.seen_from(mirror.to).workload.stands_by {
        standby::add(&mut plain, mirror);
    }
    standby::await_checkpoints(&mut plain, mirror);

    let is_mirrored = selector(scenario, mirror);
    let small = plain.try_in_each_cluster(|own| -> Result<(), String> {
        if let Some(topic) = own.workload.named_topics.iter().find(|topic| is_mirrored(&topic.name)) {
            *own = own.with_topics(vec![topic.clone()])?.0;
        }
        own.limit_topics(1, PARTITIONS);
        let workload = &mut own.workload;
        workload.records_per_second = load.rate;
        workload.record_size = load.record_size;
        workload.stands_by = own.cluster_id == mirror.to;
        if workload.producers.is_empty() {
            workload.producers.push(ClientGroup::new(workload.admin, 1, own.cluster.kafka.producer_defaults()));
        }
        Ok(())
    })?;

    let clusters = scenario.cluster_ids().filter(|id| ![mirror.from, mirror.to].contains(id)).collect();
    small.without(&Removal { clusters, ..Removal::default() }).ok_or_else(|| "it needs the other clusters".to_owned())
}

impl Failover {
    pub(super) fn loses_data(&self) -> bool {
        self.lost_records > 0 || self.meets_goal == Some(false)
    }

    pub(super) fn effect(&self) -> String {
        let rpo = match self.lost_records {
            _ if !self.keeps_up => "unbounded".to_owned(),
            0 => format!("below {}", about(self.resolution)),
            _ => about(self.rpo_ns),
        };
        let rto = self.rto_ns.map_or_else(|| "unbounded".to_owned(), about);
        let Self { from, to, unmirrored_topics, .. } = self;
        let mut figures = format!("the failover to {to} has RPO {rpo} and RTO {rto}");
        if self.skipped_records > 0 {
            figures += &format!(", and consumers skip {}", many(self.skipped_records, "record"));
        }

        if unmirrored_topics.is_empty() {
            return format!("without the site of {from}, {figures}");
        }
        format!(
            "{from} does not mirror {}, whose data is lost with its site; for the rest, {figures}",
            first_few(unmirrored_topics)
        )
    }

    /// Returns a remedy for each way in which it misses a goal.
    pub(super) fn fixes(&self, goal: &Goal) -> Vec<String> {
        let Self { from, to, unmirrored_topics, .. } = self;
        let mut fixes = Vec::new();
        if !unmirrored_topics.is_empty() {
            fixes.push(format!(
                "Make {from}->{to}.topics match {}, and check topics.exclude.",
                first_few(unmirrored_topics)
            ));
        }

        // To its readers, a skipped record is as good as lost.
        if self.skipped_records > 0 && (!self.syncs_offsets || self.lost_records + self.skipped_records > goal.max_lost)
        {
            let sync = format!(", and {from}->{to}.sync.group.offsets.enabled=true with checkpoints");
            fixes.push(format!(
                "Set auto.offset.reset=earliest on the consumers{}.",
                if self.syncs_offsets { "" } else { &sync }
            ));
        }

        // A mirror is asynchronous, so a run without loss is a matter of luck.
        if goal.max_lost == 0
            || !self.keeps_up
            || self.lost_records > goal.max_lost
            || self.rto_ns.is_none_or(|rto| rto > goal.max_outage)
        {
            fixes.push(format!(
                "Spread {from} over three zones, since a mirror always lags. Or accept the RPO and RTO with --max-lost \
                 and --max-outage."
            ));
        }
        fixes
    }

    pub(super) fn text(&self) -> String {
        let lag = if self.keeps_up {
            format!(" ({} lost at {}/s)", many(self.lost_records, "record"), self.records_per_second)
        } else {
            ", which grows without bound at this throughput".to_owned()
        };
        let effect = self.effect();
        let readers = if self.syncs_offsets {
            format!("Consumers read {} again.", many(self.reread_records, "record"))
        } else {
            "The groups' offsets are not synced (sync.group.offsets.enabled), so auto.offset.reset either skips their \
             backlog or makes them read everything again."
                .to_owned()
        };
        format!(
            "{effect}. The RPO is the mirror's lag{lag}. The RTO includes the operator's reaction; `sim dr` varies it. \
             {readers}"
        )
    }

    /// Describes the largest lag, if the mirror has a limit, and returns whether it exceeds that.
    pub(super) fn lag(&self) -> Option<(String, bool)> {
        let LargestLag { lag_ns, limit_ns, failure } = self.largest_lag?;
        let lag = if self.keeps_up { format!("up to {} {failure}", about(lag_ns)) } else { "ever more".to_owned() };
        let text = format!("mirror {}-{} lags by {lag} (limit: {})", self.from, self.to, about(limit_ns));
        Some((text, lag_ns > limit_ns || !self.keeps_up))
    }
}
