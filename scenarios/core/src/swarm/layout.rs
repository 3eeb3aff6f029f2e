//! Generates the sites and hosts of a configuration, and places servers on
//! them.

use faultline_types::id::HostId;
use faultline_types::random::Random;
use faultline_types::time::Span;

use crate::netem::Netem;
use crate::scenario::Scenario;
use crate::topology::{Host, Link, SiteId, Topology};

/// Names for sites that the base scenario does not have.
const SPARE_SITES: [&str; 4] = ["paris", "madrid", "dublin", "vienna"];

/// Host placement of a configuration.
pub(super) struct Layout {
    /// One host per broker, in id order.
    pub(super) brokers: Vec<HostId>,
    /// One host per ZooKeeper server or dedicated controller.
    pub(super) servers: Vec<HostId>,
    /// One client host per site.
    pub(super) clients: Vec<HostId>,
}

/// Distribution of a group of servers over sites.
#[derive(Clone, Copy)]
enum Shape {
    /// As even as possible: 2+2, 2+1, 2+2+1.
    Even,
    /// All but one in the same site: 3+1, 4+1.
    Lopsided,
    /// Random.
    Random,
}

/// Replaces the topology of `scenario` with one for this many brokers and servers, and returns their placement.
pub(super) fn generate(scenario: &mut Scenario, brokers: usize, servers: usize, random: &mut Random) -> Layout {
    let sites = [1, 2, 3][random.weighted(&[1, 7, 4])];
    let base = scenario.topology.clone();
    let host_of = |host: Option<HostId>| host.or(base.host_ids().next()).map(|host| &base.hosts[usize::from(host.0)]);
    let cluster = &scenario.cluster;
    let broker = host_of(cluster.kafka.brokers.first().map(|broker| broker.host));
    let server = host_of(scenario.ensemble().first().map(|member| member.host));
    let server_name = if cluster.kafka.is_kraft() { "controller" } else { "zk" };
    let client = host_of(client_host(scenario));
    let mut topology = with_sites(&base, sites);
    let shapes = [Shape::Even, Shape::Lopsided, Shape::Random];
    let mut place = |topology: &mut Topology, template: Option<&Host>, name: &str, count: usize| -> Vec<HostId> {
        let shape = shapes[random.weighted(&[5, 3, 2])];
        // Start at a random site, so that the majority of brokers and the majority of metadata servers can be in
        // different sites.
        let first = random.below(sites as u64) as usize;
        let site = |number: usize, random: &mut Random| match shape {
            Shape::Even => number % sites,
            Shape::Lopsided => usize::from(number == 0) % sites,
            Shape::Random => random.below(sites as u64) as usize,
        };
        let hosts = (0..count).map(|number| {
            let site = SiteId(((first + site(number, random)) % sites) as u16);
            add(topology, template, format!("{name}{}", number + 1), site)
        });
        hosts.collect()
    };
    let layout = Layout {
        brokers: place(&mut topology, broker, "kafka", brokers),
        servers: place(&mut topology, server, server_name, servers),
        clients: (0..sites).map(|site| add(&mut topology, client, "app".to_owned(), SiteId(site as u16))).collect(),
    };
    scenario.topology = topology;
    layout
}

/// Returns the host of the base scenario's clients.
fn client_host(scenario: &Scenario) -> Option<HostId> {
    let workload = &scenario.workload;
    workload.producers.first().map(|group| group.host).or(workload.sessions.first().map(|group| group.host))
}

/// Returns a topology with `count` sites. The sites of `base` come first, and further sites are linked in the same way.
fn with_sites(base: &Topology, count: usize) -> Topology {
    let spare = SPARE_SITES.iter().map(|name| (*name).to_owned()).filter(|name| !base.sites.contains(name));
    let sites: Vec<String> = base.sites.iter().cloned().chain(spare).take(count).collect();
    let template = base.links.first().map_or_else(|| Netem::delay(Span::from_ms(10)), |link| link.netem.clone());
    let mut topology = Topology {
        sites,
        hosts: Vec::new(),
        links: Vec::new(),
        lan: base.lan.clone(),
        loopback: base.loopback.clone(),
    };
    for from in topology.site_ids() {
        for to in topology.site_ids().filter(|to| *to != from) {
            let known = base.links.iter().find(|link| (link.from, link.to) == (from, to));
            let netem = known.map_or_else(|| template.clone(), |link| link.netem.clone());
            topology.links.push(Link { from, to, netem });
        }
    }
    topology
}

/// Adds a host with the same settings as `template`.
fn add(topology: &mut Topology, template: Option<&Host>, name: String, site: SiteId) -> HostId {
    let id = HostId(topology.hosts.len() as u16);
    let name = format!("{name}.{}", topology.site_name(site));
    let host = match template {
        Some(template) => Host { name, site, ..template.clone() },
        None => {
            let disk = Default::default();
            let clock = Default::default();
            let thread_delay = Host::THREAD_DELAY;
            Host { name, site, disk, clock, thread_delay, tcp: None }
        }
    };
    topology.hosts.push(host);
    id
}
