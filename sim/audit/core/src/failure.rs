//! The standard failures of a topology.

use std::collections::BTreeSet;

use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::expect::Expect;
use faultline_scenario::fault::{Fault, HostSelector, Place, ProcessSelector};
use faultline_scenario::scenario::Rollback;
use faultline_scenario::schedule::{FOREVER, Planned};
use faultline_scenario::topology::{Host, SiteId};
use faultline_scenario::wan::{CUT_AT, FailedSite, SiteFailure, site_failures};
use faultline_scenario::workload::ClientGroup;
use faultline_scenario::{Scenario, start};
use faultline_types::id::{BrokerId, HostId, Topic};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::classes::{self, Class, Loss};
use super::layout::{Layout, voters};
use super::subject::Subject;

/// Time by which a failure outlasts the goal's outage limit, so that a cluster cannot meet the goal by waiting for the
/// failure to end.
const MARGIN: Span = Span::from_secs(30);
/// Extra one-way latency of a slow site.
const SLOW: Span = Span::from_ms(300);
/// Time that a broker gets for a controlled shutdown, as in Kubernetes' default grace period.
pub(crate) const GRACE: Span = Span::from_secs(30);
/// Interval between two restarts, excluding the broker's start-up time. It allows a broker to shut down and rejoin the
/// ISRs.
const SETTLE: Span = Span::from_secs(40);

/// The goal that adds the loss of any host to [`Kind::BrokerKilled`]. The released [`Kind`] has no variant for it.
pub const HOST_LOST: &str = "host-lost";

/// A kind of standard failure, in the order of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "cli", derive(clap::ValueEnum))]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// All hosts of a site lose power permanently.
    SiteLost,
    /// A site is cut off from all others.
    SiteIsolated,
    /// The link between two sites is cut. Needs at least three sites.
    LinkCut,
    /// A site's outgoing packets are dropped.
    OneWayCut,
    /// A site's links are 300 ms slower each way.
    SlowSite,
    /// The active controller is killed.
    ControllerKilled,
    /// The broker that matters most is killed: one that partitions or the quorum cannot spare, or else a leader.
    /// Write `host-lost` to also check the loss of any host with all its brokers and voters.
    #[cfg_attr(feature = "cli", value(alias = HOST_LOST))]
    BrokerKilled,
    /// Each broker is restarted in turn.
    RollingRestart,
}

/// A standard failure, ready to run.
#[derive(Clone, Debug)]
pub struct Failure {
    /// Its kind.
    pub kind: Kind,
    /// Its name, such as `london lost`.
    pub name: String,
    /// The cluster, with this failure as its only fault.
    pub scenario: Scenario,
    /// The site that the failure isolates, if any. Its producers are exempt from the outage limit.
    pub isolated: Option<SiteId>,
}

impl Failure {
    /// Returns the site that is lost or isolated, if any.
    pub fn failed_site(&self) -> Option<SiteId> {
        self.isolated.or_else(|| match self.scenario.faults.first()?.fault {
            Fault::HostCrash { host: HostSelector::Host(host), .. } => Some(site_of(&self.scenario, host)),
            _ => None,
        })
    }
}

/// Returns the length of a temporary failure, given the goal's longest outage.
pub fn length(max_outage: Span) -> Span {
    max_outage.max(MARGIN) + MARGIN
}

/// Returns the standard failures of a cluster.
pub fn standard(cluster: &Scenario, max_outage: Span) -> Vec<Failure> {
    let cluster = without_faults(cluster);
    let length = length(max_outage);
    let sites = server_sites(&cluster);
    let topology = &cluster.topology;

    let mut all = Vec::new();
    let mut add = |kind, name: String, faults: Vec<Planned>, isolated| {
        let mut scenario = Scenario { name: format!("{}-{}", cluster.name, slug(&name)), ..cluster.clone() };
        scenario.phases.faults = faults.iter().map(Planned::last_event).fold(CUT_AT + length, Span::max);
        scenario.faults = faults;
        all.push(Failure { kind, name, scenario, isolated });
    };

    for FailedSite { failure, site, peer } in site_failures(&sites) {
        let place = topology.site_name(site);
        let (kind, name) = match (failure, peer) {
            (_, Some(peer)) => (Kind::LinkCut, format!("link {place} / {} cut", topology.site_name(peer))),
            (SiteFailure::PowerLoss, _) => (Kind::SiteLost, format!("{place} lost")),
            (SiteFailure::Isolate, _) => (Kind::SiteIsolated, format!("{place} isolated")),
            // The first site represents the others, which keeps an audit short.
            (SiteFailure::OneWay | SiteFailure::Slow, _) if site != sites[0] => continue,
            (SiteFailure::OneWay, _) => (Kind::OneWayCut, format!("{place} cut one way")),
            (SiteFailure::Slow, _) => (Kind::SlowSite, format!("{place} slow")),
        };
        let length = if kind == Kind::SiteLost { FOREVER } else { length };
        let faults = failure.towards(topology, site, Vec::from_iter(peer.map(Place::Site)), SLOW);
        let faults = faults.into_iter().map(|fault| Planned::new(CUT_AT, length, fault)).collect();
        add(kind, name, faults, matches!(kind, Kind::SiteIsolated | Kind::OneWayCut).then_some(site));
    }

    let kill = |process| vec![Planned::new(CUT_AT, length, Fault::Kill { process })];
    add(Kind::ControllerKilled, "controller killed".to_owned(), kill(ProcessSelector::Controller), None);
    let stopped = start::of(&cluster).map(|state| state.stopped.clone()).unwrap_or_default();
    let mut victims = critical_brokers(&cluster).into_iter().filter(|id| !stopped.contains(id));
    let worst = victims.next().map_or(ProcessSelector::LeaderOf(Default::default()), ProcessSelector::Broker);
    add(Kind::BrokerKilled, "broker killed".to_owned(), kill(worst), None);
    for id in victims {
        add(Kind::BrokerKilled, format!("broker {id} killed"), kill(ProcessSelector::Broker(id)), None);
    }

    let step = SETTLE + cluster.broker_restart_time().1;
    let running = cluster.cluster.kafka.initial_brokers().filter(|broker| !stopped.contains(&broker.id));
    let mut restarts = Vec::new();
    for (index, broker) in (0u64..).zip(running) {
        let fault = Fault::Restart { process: ProcessSelector::Broker(broker.id), grace: GRACE, delay: Span::ZERO };
        restarts.push(Planned::new(CUT_AT + step * index, GRACE, fault));
    }
    add(Kind::RollingRestart, "rolling restart".to_owned(), restarts, None);

    all.sort_by_key(|failure| failure.kind as u8);
    all
}

/// Returns few brokers, the worst first, so that each class that cannot spare a replica has one on some of them.
fn critical_brokers(cluster: &Scenario) -> Vec<BrokerId> {
    let layout = Layout::of(cluster);
    let mut classes = classes::of(&Subject::of(cluster), &layout);
    classes.retain(|class| class.shape.fate(Loss::Broker).is_outage());

    let is_on = |class: &Class, id| {
        class.members.iter().any(|member| member.partition.is_some() && member.replicas.contains(id))
    };
    let mut victims = Vec::new();
    loop {
        let counted =
            layout.brokers.keys().rev().map(|id| (classes.iter().filter(|class| is_on(class, id)).count(), id));
        let Some((1.., id)) = counted.max_by_key(|(count, _)| *count) else { break };
        classes.retain(|class| !is_on(class, id));
        victims.push(*id);
    }

    // A quorum of fewer than three cannot spare a voter, so a combined node is critical too.
    let voters: Vec<BrokerId> = voters(cluster).into_iter().map(|(id, _)| BrokerId(id)).collect();
    if cluster.is_kraft() && voters.len() < 3 && !voters.iter().any(|id| victims.contains(id)) {
        victims.extend(voters.into_iter().find(|id| layout.brokers.contains_key(id)));
    }
    victims
}

/// Returns the cluster without its faults and expectations, and with a producer for each written topic in every site
/// that has running brokers.
pub fn without_faults(cluster: &Scenario) -> Scenario {
    let mut cluster = cluster.clone();
    (cluster.faults, cluster.chaos, cluster.demonstrates) = (Vec::new(), None, None);
    (cluster.expect, cluster.rollback) = (Expect::default(), Rollback::default());

    // Scripted calls are timed against the scenario's own faults. Producers that share an id would fence each other.
    for transactions in cluster.workload.producers.iter_mut().filter_map(|entry| entry.transactions.as_mut()) {
        (transactions.id, transactions.calls) = (None, Vec::new());
    }

    for host in cluster.cluster.kafka.initial_brokers().map(|broker| broker.host).collect::<Vec<_>>() {
        let site = site_of(&cluster, host);
        for model in cluster.workload.producers.clone() {
            let workload = &cluster.workload;
            let local = || workload.producers.iter().filter(|entry| site_of(&cluster, entry.host) == site);
            let written: BTreeSet<Topic> = local().flat_map(|entry| workload.topics_of(entry)).collect();
            if workload.topics_of(&model).iter().all(|topic| written.contains(topic)) {
                continue;
            }

            let name = format!("app.{}", cluster.topology.site_name(site));
            let existing = local().next().map(|entry| entry.host);
            let host = existing.unwrap_or_else(|| add_host(&mut cluster, &name, site, model.host));
            cluster.workload.producers.push(ClientGroup { host, count: 1, ..model });
        }
    }
    cluster
}

/// Returns the sites that have a voter, or a broker that runs from the start.
pub(super) fn server_sites(cluster: &Scenario) -> Vec<SiteId> {
    let deployment = cluster.deployment();
    let runs = |process: &&Process| match process.kind {
        ProcessKind::Broker { broker } => cluster.cluster.kafka.broker(broker).is_some_and(|broker| !broker.stands_by),
        _ => process.is_server(),
    };
    let has_server =
        |site: &SiteId| deployment.own().filter(runs).any(|process| site_of(cluster, process.host) == *site);
    cluster.topology.site_ids().filter(has_server).collect()
}

pub(super) fn site_of(cluster: &Scenario, host: HostId) -> SiteId {
    cluster.topology.hosts[usize::from(host.0)].site
}

/// Adds a host with the same hardware as the existing host `like`.
pub(super) fn add_host(cluster: &mut Scenario, name: &str, site: SiteId, like: HostId) -> HostId {
    let topology = &mut cluster.topology;
    let mut name = name.to_owned();
    while topology.host(&name).is_some() {
        name.insert_str(0, "new-");
    }
    topology.hosts.push(Host { name, site, ..topology.hosts[usize::from(like.0)].clone() });
    HostId((topology.hosts.len() - 1) as u16)
}

/// Returns a failure's name as one word, such as `london-lost`.
pub fn slug(name: &str) -> String {
    name.split([' ', '/']).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-")
}
