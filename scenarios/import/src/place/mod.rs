//! Builds the topology: the hosts and the sites they are in.
//!
//! - [`machines`] names the host of each broker and voter.
//! - [`voter_sites`] derives a voter's site from its host name.
//! - [`zones`] recognises the availability zones of cloud providers, which decide the assumed latency between sites.
//! - [`site_groups`] guesses which racks fail together.
//! - [`unread`] marks an assumed layout that the files contradict.

pub(crate) mod machines;
pub(crate) mod site_groups;
#[cfg(test)]
mod site_tests;
pub(crate) mod unread;
pub(crate) mod voter_sites;
pub(crate) mod zones;

use faultline_scenario::census::Fact;
use faultline_scenario::netem::Netem;
use faultline_scenario::topology::{Clock, Disk, Host, Link, SiteId, Topology};
use faultline_scenario::units::show_span;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use self::voter_sites::Named;
use super::{Answers, Findings, Place, Sites};
use crate::assemble::kraft;
use crate::kubernetes::scheduling::Basis;
use crate::properties::address::is_same;
use crate::properties::brokers::BrokerFile;
use crate::properties::source::has_placeholder;
use crate::properties::zoo_cfg::{Server, ZooCfg};

/// Hosts of brokers and servers, in the order of the files.
pub(super) struct Placed {
    pub(super) topology: Topology,
    pub(super) brokers: Vec<HostId>,
    pub(super) servers: Vec<HostId>,
}

/// Default one-way latency between sites: London to Frankfurt.
const WAN_DELAY: Span = Span::from_ms(15);
/// Assumed one-way latency between availability zones of one cloud region.
const ZONE_DELAY: Span = Span::from_ms(1);
/// The site of brokers without a rack.
const ONLY_SITE: &str = "site";
/// Maximum length of a site or host name in bytes. It leaves room for prefixes and suffixes within a scenario's limit
/// of 253.
const MAX_NAME: usize = 200;

/// Places the brokers, then the voters, and links their sites.
pub(super) fn place(brokers: &[BrokerFile], zoo: &ZooCfg, answers: &Answers, findings: &mut Findings) -> Placed {
    let broker_machines = machines::of_brokers(brokers, zoo, findings);
    let server_machines = machines::of_servers(zoo, &broker_machines, findings);
    let mut topology = Topology {
        lan: Netem::delay(Topology::LAN_DELAY),
        loopback: Netem::delay(Topology::LOOPBACK_DELAY),
        ..Topology::default()
    };

    let some_have_racks = brokers.iter().any(|broker| broker.config.rack.is_some());
    let is_scheduled = is_scheduled(brokers);
    let mut sites = Vec::new();
    let mut hosts = Vec::new();
    let mut parts = Vec::new();
    for (index, (broker, machine)) in brokers.iter().zip(&broker_machines).enumerate() {
        let place = broker.source.place("broker.rack");
        let rack = broker.config.rack.as_ref().map(|rack| rack.0.as_str());
        // In ZooKeeper mode, creating a topic fails when only some brokers have a rack (`AdminUtils`). KRaft takes the
        // missing rack for one more (`StripedReplicaPlacer`).
        if rack.is_none() && some_have_racks && !kraft::is_kraft(&broker.source) {
            let message = "`broker.rack` is missing, while other brokers have one; replicas could not be assigned";
            findings.error(place, message);
        }

        let site = match answers.sites {
            Sites::Rack => match &broker.source.site {
                Some(site) if is_scheduled => site.name.clone(),
                _ => rack.unwrap_or(ONLY_SITE).to_owned(),
            },
            by => by.name(machine, index, brokers.len(), 0, place, findings),
        };
        let site = find_or_add_site(&site, &mut sites, &mut topology);
        let host = host_in(site, machine, &mut parts, &mut topology);
        findings.evidence.add_broker(broker, host, answers.sites, is_scheduled);
        hosts.push(host);
    }

    findings.evidence.has_automatic_racks =
        brokers.iter().all(|broker| has_site_as_rack(broker) || has_open_rack(broker));
    findings.evidence.has_written_racks = answers.sites == Sites::Rack && some_have_racks && !is_scheduled;
    if let Some(server) = zoo.servers.first() {
        findings.evidence.add_place(Fact::Quorum, server.place());
    }
    report_shared_hosts(brokers, &hosts, &topology, findings);

    let mut servers = Vec::new();
    let broker_sites = topology.sites.len();
    let by_name =
        if answers.sites == Sites::Rack { voter_sites::read(&server_machines, &topology) } else { Vec::new() };
    let mut by_name = by_name.into_iter();
    for (index, machine) in server_machines.iter().enumerate() {
        let named = by_name.next().flatten();
        // If the user gave a number of sites, an ensemble on one machine is spread over those sites, like the brokers.
        let is_spread = matches!(answers.sites, Sites::Spread(_))
            && server_machines.len() > 1
            && server_machines.iter().all(|other| is_same(other, machine));
        if !is_spread && let Some(host) = host(machine, &topology) {
            servers.push(host);
            continue;
        }

        let place = zoo.servers[index].place();
        let stated = stated_site(&zoo.servers[index], zoo, brokers, is_scheduled);
        let is_guessed = match answers.sites {
            Sites::Rack if stated.is_some() => is_scheduled && findings.evidence.has_unconstrained_voters,
            Sites::Rack => named.is_none() && site_in_name(machine, &topology).is_none(),
            // Scheduled voters are spread over the sites by their constraints.
            Sites::Spread(_) => !is_scheduled,
            Sites::Host | Sites::Subnet => false,
        };

        let site = match answers.sites {
            Sites::Rack => match (stated, named) {
                (Some(site), _) => find_or_add_site(site, &mut sites, &mut topology),
                (None, Some(Named::Site(site))) => site,
                (None, Some(Named::Tiebreaker(site))) => {
                    findings.assume(place, format!("`{machine}` is in a site of its own, based on its name"));
                    find_or_add_site(&site, &mut sites, &mut topology)
                }
                (None, None) => {
                    guessed_site(index, server_machines.len(), machine, broker_sites, &topology, zoo, findings)
                }
            },
            by => {
                let name = by.name(machine, index, server_machines.len(), brokers.len(), place, findings);
                find_or_add_site(&name, &mut sites, &mut topology)
            }
        };

        let host = host_in(site, machine, &mut parts, &mut topology);
        if is_guessed {
            findings.evidence.unplaced_voters.push(host);
        }
        servers.push(host);
    }

    let are_racks =
        answers.sites == Sites::Rack && (some_have_racks && !is_scheduled || brokers.iter().all(has_site_as_rack));
    link(&mut topology, brokers, are_racks, answers, findings);
    if let Some(broker) = brokers.first()
        && is_scheduled
        && !are_racks
        && answers.sites == Sites::Rack
        && broker_sites > 1
    {
        let text = "replicas are assigned without regard to sites, since `broker.rack` does not distinguish them";
        findings.assume(broker.source.place("broker.rack"), text);
    }

    if answers.sites == Sites::Rack {
        report_renamed(&sites, &topology, brokers, findings);
    }
    Placed { topology, brokers: hosts, servers }
}

fn rack(broker: &BrokerFile) -> Option<&str> {
    broker.config.rack.as_ref().map(|rack| rack.0.as_str())
}

fn has_open_rack(broker: &BrokerFile) -> bool {
    broker.source.option("broker.rack").is_some_and(|rack| has_placeholder(&rack.value))
}

fn has_site_as_rack(broker: &BrokerFile) -> bool {
    broker.source.site.as_ref().is_some_and(|site| rack(broker) == Some(&site.name))
}

/// Whether sites follow the deployment's scheduling. Explicitly configured racks take precedence.
fn is_scheduled(brokers: &[BrokerFile]) -> bool {
    brokers.iter().all(|broker| broker.source.site.is_some())
        && (brokers.iter().all(|broker| rack(broker) == rack(&brokers[0])) || brokers.iter().all(has_site_as_rack))
}

/// Returns a voter's site, if its deployment or its own `broker.rack` specifies one.
fn stated_site<'a>(
    voter: &'a Server,
    zoo: &'a ZooCfg,
    brokers: &'a [BrokerFile],
    is_scheduled: bool,
) -> Option<&'a str> {
    let site = zoo.site(voter);
    if is_scheduled {
        return site.map(|site| site.name.as_str());
    }

    brokers.first().and_then(rack)?;
    voter.rack.as_deref().or_else(|| {
        // If brokers are pinned to the same site, use their rack as the site's name.
        let site = site.filter(|site| site.basis == Basis::Pinned)?;
        let neighbour = brokers.iter().find(|broker| broker.source.site.as_ref() == Some(site));
        neighbour.and_then(rack).or(Some(&site.name))
    })
}

impl Sites {
    /// Returns the site of a machine. `index` is its position among the machines of its kind, and `of` is their number.
    /// `before` is the number of machines of other kinds that are already placed.
    fn name(
        self,
        machine: &str,
        index: usize,
        of: usize,
        before: usize,
        place: Place<'_>,
        findings: &mut Findings,
    ) -> String {
        match self {
            Self::Rack => ONLY_SITE.to_owned(),
            Self::Host => format!("site-{machine}"),
            Self::Spread(sites) => {
                let sites = usize::from(sites).max(1);
                // With fewer machines than sites, continue after the previous kind, so that one broker and one
                // ZooKeeper server end up in different sites.
                let site = if of < sites { (before + index) % sites } else { index * sites / of };
                format!("site-{}", site + 1)
            }
            Self::Subnet => match machine.parse::<core::net::Ipv4Addr>().map(|address| address.octets()) {
                Ok([a, b, c, _]) => format!("net-{a}.{b}.{c}"),
                Err(_) => {
                    findings.error(place, format!("`{machine}` is not an IPv4 address, so its subnet is unknown"));
                    ONLY_SITE.to_owned()
                }
            },
        }
    }
}

/// Links every pair of sites.
fn link(topology: &mut Topology, brokers: &[BrokerFile], are_racks: bool, answers: &Answers, findings: &mut Findings) {
    let by_rack = answers.sites == Sites::Rack;
    let regions: Vec<Option<String>> =
        topology.sites.iter().map(|site| if by_rack { zones::region(site) } else { None }).collect();
    let assumed = |from: SiteId, to: SiteId| match (&regions[usize::from(from.0)], &regions[usize::from(to.0)]) {
        (Some(one), Some(other)) if one == other => ZONE_DELAY,
        _ => WAN_DELAY,
    };
    let link = |(from, to)| Link { from, to, netem: Netem::delay(answers.wan_delay.unwrap_or(assumed(from, to))) };
    let pairs = topology.site_ids().flat_map(|a| topology.site_ids().map(move |b| (a, b))).filter(|(a, b)| a != b);
    topology.links = pairs.map(link).collect();

    if answers.wan_delay.is_none()
        && let Some(broker) = brokers.first()
    {
        report_latencies(topology, broker, are_racks, findings);
    }
}

/// Reports the assumed latencies between sites, at the line of this broker's rack.
fn report_latencies(topology: &Topology, broker: &BrokerFile, are_racks: bool, findings: &mut Findings) {
    let has = |delay| topology.links.iter().any(|link| link.netem.delay == delay);
    let (near, far) = (show_span(ZONE_DELAY), show_span(WAN_DELAY));
    let text = match (has(ZONE_DELAY), has(WAN_DELAY)) {
        (false, false) => return,
        (false, true) if !are_racks => format!("{far} one-way latency between sites"),
        (true, false) if !are_racks => format!("{near} one-way latency between zones"),
        (true, true) if !are_racks => format!("{near} one-way latency between zones of one region and {far} otherwise"),
        (false, true) => format!("each rack is a site, with {far} one-way latency between sites"),
        (true, false) => format!("each rack is an availability zone, with {near} one-way latency between zones"),
        (true, true) => format!(
            "each rack is a site, with {near} one-way latency between availability zones of one region and {far} otherwise"
        ),
    };
    findings.assume(broker.source.place("broker.rack"), format!("{text} (change with --wan)"));
}

/// Reports racks whose site has a different name, since flags and faults must use the site's name. `racks` is indexed
/// by site.
fn report_renamed(racks: &[String], topology: &Topology, brokers: &[BrokerFile], findings: &mut Findings) {
    for (rack, site) in racks.iter().zip(&topology.sites).filter(|(rack, site)| rack != site) {
        if let Some(broker) =
            brokers.iter().find(|broker| broker.config.rack.as_ref().is_some_and(|own| own.0 == *rack))
        {
            findings
                .assume(broker.source.place("broker.rack"), format!("the site of rack `{rack}` is called `{site}`"));
        }
    }
}

/// Reports brokers that share a host, since they lose power together.
fn report_shared_hosts(brokers: &[BrokerFile], hosts: &[HostId], topology: &Topology, findings: &mut Findings) {
    for host in topology.host_ids() {
        let on: Vec<&BrokerFile> = brokers.iter().zip(hosts).filter(|(_, at)| **at == host).map(|(b, _)| b).collect();
        if on.len() > 1 {
            let ids: Vec<String> = on.iter().map(|broker| broker.config.broker_id.to_string()).collect();
            let text = format!("brokers {} run on one machine, `{}`", ids.join(", "), topology.host_name(host));
            findings.assume(on[0].source.place("listeners"), text);
        }
    }
}

/// Returns the named site, adding it if necessary. `named` holds the site names as written, since two of them may
/// normalise to the same name.
fn find_or_add_site(name: &str, named: &mut Vec<String>, topology: &mut Topology) -> SiteId {
    let known = named.iter().position(|known| known == name);
    let position = known.unwrap_or_else(|| {
        topology.sites.push(unused(&site_name(name), topology));
        named.push(name.to_owned());
        named.len() - 1
    });
    SiteId(position as u16)
}

fn host(machine: &str, topology: &Topology) -> Option<HostId> {
    topology.host_ids().find(|host| is_same(topology.host_name(*host), &word(machine)))
}

/// Returns the host of a machine in a site. A machine with processes in several sites gets one host in each. `parts`
/// holds those created so far.
fn host_in<'a>(site: SiteId, machine: &'a str, parts: &mut Vec<(&'a str, HostId)>, topology: &mut Topology) -> HostId {
    let is_it =
        |(name, host): &&(&str, HostId)| is_same(name, machine) && topology.hosts[usize::from(host.0)].site == site;
    if let Some((_, host)) = parts.iter().find(is_it) {
        return *host;
    }
    let host = add_host(machine, site, topology);
    parts.push((machine, host));
    host
}

fn add_host(name: &str, site: SiteId, topology: &mut Topology) -> HostId {
    push_host(unused(&word(name), topology), site, topology)
}

/// Adds a host with default hardware.
pub(super) fn push_host(name: String, site: SiteId, topology: &mut Topology) -> HostId {
    topology.hosts.push(Host {
        name,
        site,
        disk: Disk::default(),
        clock: Clock::default(),
        thread_delay: Host::THREAD_DELAY,
        tcp: None,
    });
    HostId((topology.hosts.len() - 1) as u16)
}

/// Guesses a voter's site. `index` is its position among the voters, and `of` is their number. A site whose name occurs
/// in the voter's host name is preferred. Otherwise voters are distributed over the sites with brokers, whose number is
/// `sites`.
fn guessed_site(
    index: usize,
    of: usize,
    host: &str,
    sites: usize,
    topology: &Topology,
    zoo: &ZooCfg,
    findings: &mut Findings,
) -> SiteId {
    if sites < 2 {
        return SiteId(0);
    }
    if let Some(site) = site_in_name(host, topology) {
        return site;
    }

    let called = zoo.called;
    let text = format!("the files do not say which site each {called} is in; spreading them over the sites in order");
    findings.assume(zoo.servers[index].place(), text);
    match voter_sites::sites_in_region(host, topology) {
        Some((_, candidates)) if !candidates.is_empty() => candidates[index % candidates.len()],
        _ => SiteId((index * sites / of.max(1)) as u16),
    }
}

/// Returns the only site whose name occurs in a host's name.
fn site_in_name(host: &str, topology: &Topology) -> Option<SiteId> {
    let named = |site: &SiteId| host.to_lowercase().contains(&topology.site_name(*site).to_lowercase());
    let mut named = topology.site_ids().filter(named);
    let first = named.next()?;
    named.next().is_none().then_some(first)
}

/// Turns a rack into a site name. Letters of any script stay; each run of other characters becomes one `-`.
fn site_name(rack: &str) -> String {
    // macOS writes `ü` as `u` and a combining mark, which must not split the word.
    let rack: String = rack.chars().filter(|c| !('\u{300}'..='\u{36f}').contains(c)).collect();
    let words = rack.split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '.' | '_'));
    let mut name = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    while name.len() > MAX_NAME {
        name.pop();
    }
    if name.contains(char::is_alphanumeric) { name } else { "rack".to_owned() }
}

/// Turns the name of a machine into a host name.
fn word(name: &str) -> String {
    let valid = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_');
    name.trim().chars().take(MAX_NAME).map(|c| if valid(c) { c } else { '-' }).collect()
}

/// Returns `name`, with a numeric suffix if a site or host already has that name.
pub(super) fn unused(name: &str, topology: &Topology) -> String {
    let name = if name.is_empty() { "host" } else { name };
    let taken = |name: &str| topology.site(name).is_some() || topology.host(name).is_some();
    let numbered = (2..).map(|number| format!("{name}-{number}"));
    std::iter::once(name.to_owned()).chain(numbered).find(|name| !taken(name)).unwrap_or_default()
}
