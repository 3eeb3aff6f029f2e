//! The clients' stalls by site, and the part of each that counts outside the failed site.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::topology::SiteId;
use faultline_types::id::{ClusterId, HostId, ProcessId, Topic, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::cut_off::{self, Servers};
use super::faults::FaultLog;
use super::periods::Periods;
use super::{Harm, stranded};
use crate::impact::Impact;
use crate::impact::consumption::outage_of;
use crate::impact::open::MIN_LENGTH;
use crate::impact::state::State;

/// The operation that a client waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Waiting {
    /// The acknowledgement of a record.
    Write,
    /// The end of a transaction, or the initialisation of its producer.
    Transaction,
    /// A record, a commit of offsets, or a mirror's copy.
    Read,
}

/// A period in which one client made no progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientStall {
    /// The operation.
    pub waiting: Waiting,
    /// The cluster that it waited for.
    pub cluster: ClusterId,
    /// The client. For a group, it is the member that read the partition last.
    pub client: ProcessId,
    /// The client's site.
    pub site: SiteId,
    /// The partition; `None` for a transaction.
    pub partition: Option<TopicPartition>,
    /// Start.
    pub from: Instant,
    /// End.
    pub until: Instant,
    /// The length with which it counts towards the write outage or the read outage.
    pub length: Span,
    /// The part of it in which the client was itself cut off, or reconnecting.
    pub cut_off: Span,
    /// The part of it that counts towards the [`OutsideOutage`]; zero for a read.
    pub outside: Span,
}

/// The write outage outside the failed site.
///
/// It leaves out the time in which a producer was itself cut off, but only while another producer of the same topic was
/// running and connected. Otherwise nothing shows that the cluster accepted writes. If the scenario's gate allows
/// stranded leaders, the parts of a stall before and after such a time count as separate stalls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutsideOutage {
    /// The longest stall without that time, or the longest period without a running producer.
    pub length: Span,
    /// Whether such an outage had not ended when the run did.
    pub is_open: bool,
    /// The length that it would have if no stranded leader were allowed.
    pub with_stranded: Span,
}

/// The longest stalls of the clients in one site.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SiteStalls {
    /// Of a write or a transaction.
    pub writes: Span,
    /// Of a read.
    pub reads: Span,
    /// The longest part of any stall in which its client was itself cut off.
    pub cut_off: Span,
}

impl ClientStall {
    /// Returns whether it counts towards the write outage.
    pub fn is_write(&self) -> bool {
        self.waiting != Waiting::Read
    }

    /// Returns whether the client was itself cut off for at least half of it.
    pub fn is_cut_off(&self) -> bool {
        self.cut_off * 2 >= self.until - self.from
    }

    /// Returns its length without the time in which the client was itself cut off.
    pub fn while_connected(&self) -> Span {
        self.length.saturating_sub(self.cut_off)
    }
}

impl Harm {
    /// Returns the longest stall of a write or a transaction. Ties go to the first.
    pub fn worst_write(&self) -> Option<&ClientStall> {
        self.stalls.iter().rev().filter(|stall| stall.is_write()).max_by_key(|stall| stall.length)
    }

    /// Returns the stall that counts most towards the [`OutsideOutage`].
    pub fn worst_outside(&self) -> Option<&ClientStall> {
        self.stalls.iter().rev().filter(|stall| stall.outside > Span::ZERO).max_by_key(|stall| stall.outside)
    }

    /// Returns the longest stalls of each site that had any.
    pub fn by_site(&self) -> BTreeMap<SiteId, SiteStalls> {
        let mut sites: BTreeMap<SiteId, SiteStalls> = BTreeMap::new();
        for stall in &self.stalls {
            let site = sites.entry(stall.site).or_default();
            site.cut_off = site.cut_off.max(stall.cut_off);
            let longest = if stall.is_write() { &mut site.writes } else { &mut site.reads };
            *longest = stall.length.max(*longest);
        }
        sites
    }

    /// Returns the write outage outside a site that the caller knows to have failed, or with `None` in all sites.
    ///
    /// The observations cannot always tell: with two sites, isolating either of them cuts the same links.
    pub fn write_outage_outside(&self, failed: Option<SiteId>) -> Span {
        let others = self.by_site().into_iter().filter(|(site, _)| Some(*site) != failed);
        others.map(|(_, stalls)| stalls.writes).fold(self.no_producer, Span::max)
    }
}

/// The hosts of one cluster, and the faults between them.
#[derive(Debug)]
pub(super) struct ClusterNetwork {
    scenario: Arc<Scenario>,
    deployment: Arc<Deployment>,
    servers: Servers,
    faults: FaultLog,
    /// End of the run.
    now: Instant,
}

/// The clients of one cluster, and the times at which they were cut off from it.
struct ClusterClients {
    scenario: Arc<Scenario>,
    deployment: Arc<Deployment>,
    cut_off: BTreeMap<HostId, Periods>,
    /// The times at which a leader was stranded, if the user allows that.
    stranded: Periods,
}

impl ClusterNetwork {
    pub(super) fn of(state: &State, now: Instant) -> Self {
        let servers = Servers {
            brokers: state.started_brokers().map(|broker| state.host(broker)).collect(),
            voters: state.voters.iter().map(|voter| state.host(*voter)).collect(),
        };
        let (scenario, deployment) = (state.scenario.clone(), state.deployment.clone());
        Self { scenario, deployment, servers, faults: state.fault_log.clone(), now }
    }

    fn into_clients(self, impact: &Impact, allows_stranded: bool) -> ClusterClients {
        let writes = impact.write_stalls.iter().map(|stall| (stall.producer, stall.from));
        let transactions = impact.transactions.waits.iter().map(|wait| (wait.producer, wait.from));
        let reads = impact.read_stalls.iter().map(|stall| (stall.consumer, stall.from));
        let mut stalls = Vec::new();
        for (client, from) in writes.chain(transactions).chain(reads) {
            if let Some(process) = self.deployment.process(client) {
                stalls.push((process.host, from));
            }
        }

        let cut_off = cut_off::periods(&self.faults, &self.servers, &stalls, self.now);
        let stranded = if allows_stranded {
            stranded::periods(&self.faults, &self.scenario, &self.deployment, self.now)
        } else {
            Periods::default()
        };
        ClusterClients { scenario: self.scenario, deployment: self.deployment, cut_off, stranded }
    }
}

impl ClusterClients {
    fn host(&self, client: ProcessId) -> HostId {
        self.deployment.process(client).map(|process| process.host).unwrap_or_default()
    }

    fn stall(&self, waiting: Waiting, client: ProcessId, from: Instant, until: Instant) -> ClientStall {
        let host = self.host(client);
        ClientStall {
            waiting,
            cluster: self.scenario.cluster_id,
            client,
            site: self.scenario.topology.hosts[usize::from(host.0)].site,
            partition: None,
            from,
            until,
            length: until - from,
            cut_off: self.cut_off.get(&host).map_or(Span::ZERO, |periods| periods.time_within(from, until)),
            outside: Span::ZERO,
        }
    }

    /// Returns the times at which no modelled writer of a topic, or with `None` of any topic, was running and connected.
    /// A real client may be idle, so its silence proves nothing.
    fn without_writer(&self, topic: Option<Topic>, impact: &Impact) -> Periods {
        let produces = |process: &&Process| match &process.kind {
            ProcessKind::Producer { topics, .. } => topic.is_none_or(|topic| topics.contains(&topic)),
            _ => false,
        };
        let transforms = |process: &&Process| matches!(process.kind, ProcessKind::Consumer { transform: Some(_), .. });
        let mut writers = Vec::from_iter(self.deployment.own().filter(produces));
        if writers.is_empty() {
            writers.extend(self.deployment.own().filter(transforms));
        }

        let mut without = Periods::union(vec![(Instant::ZERO, Instant::MAX)]);
        for writer in writers {
            let downtimes = impact.client_downtime.iter().filter(|period| period.client == writer.id);
            let mut away = Vec::from_iter(downtimes.map(|period| (period.from, period.until)));
            away.extend(self.cut_off.get(&writer.host).into_iter().flat_map(Periods::iter));
            without = without.intersection(&Periods::union(away));
        }
        without
    }
}

/// Returns all stalls and the outage outside. `open_at` is the end of the workload, if any write outage was open then.
pub(super) fn measure(
    networks: Vec<ClusterNetwork>,
    impact: &Impact,
    open_at: Option<Instant>,
) -> (Vec<ClientStall>, OutsideOutage) {
    let mut bounds = networks.iter().flat_map(|network| FigureBound::all(&network.scenario));
    let allows_stranded = bounds.any(|bound| bound.allows_stranded_leader());
    let clusters = Vec::from_iter(networks.into_iter().map(|network| network.into_clients(impact, allows_stranded)));
    let cluster = |id: ClusterId| &clusters[usize::from(id.0)];

    // Each comes with whether it ended with an acknowledgement.
    let mut writes = Vec::new();
    for write in &impact.write_stalls {
        let id = clusters[0].deployment.process(write.producer).map(|it| it.cluster).unwrap_or_default();
        let stall = cluster(id).stall(Waiting::Write, write.producer, write.from, write.until);
        writes.push((ClientStall { partition: Some(write.partition), ..stall }, write.resumed));
    }
    for wait in &impact.transactions.waits {
        writes.push((cluster(wait.cluster).stall(Waiting::Transaction, wait.producer, wait.from, wait.until), false));
    }

    let is_open = |until: Instant, length: Span| open_at.is_some_and(|end| until >= end) && length >= MIN_LENGTH;
    let mut outside = OutsideOutage {
        length: impact.longest_without_producer(),
        is_open: impact.no_producer.iter().any(|period| is_open(period.until, period.until - period.from)),
        with_stranded: impact.longest_without_producer(),
    };

    let mut stalls = Vec::new();
    let mut without_writer = BTreeMap::new();
    let never = Periods::default();
    for (mut stall, has_resumed) in writes {
        let clients = cluster(stall.cluster);
        let (mut cut_off, mut alone) = (&never, &never);
        if stall.cut_off > Span::ZERO {
            let topic = stall.partition.map(|partition| partition.topic);
            cut_off = &clients.cut_off[&clients.host(stall.client)];
            alone =
                without_writer.entry((stall.cluster, topic)).or_insert_with(|| clients.without_writer(topic, impact));
        }
        let unwitnessed = cut_off.intersection(alone);
        let counted =
            |from, until| (until - from) - cut_off.time_within(from, until) + unwitnessed.time_within(from, until);

        for (from, until) in clients.stranded.gaps_within(stall.from, stall.until) {
            let counts_at_end = until == stall.until && (!cut_off.lasts_until(until) || alone.lasts_until(until));
            stall.outside = stall.outside.max(counted(from, until));
            outside.is_open |= !has_resumed && counts_at_end && is_open(until, counted(from, until));
        }
        assert!(stall.outside <= stall.length, "no moment of a stall counts twice");

        outside.length = outside.length.max(stall.outside);
        outside.with_stranded = outside.with_stranded.max(counted(stall.from, stall.until));
        stalls.push(stall);
    }

    for read in &impact.read_stalls {
        let stall = cluster(read.cluster).stall(Waiting::Read, read.consumer, read.from, read.until);
        stalls.push(ClientStall { partition: Some(read.partition), length: outage_of(read), ..stall });
    }
    (stalls, outside)
}
