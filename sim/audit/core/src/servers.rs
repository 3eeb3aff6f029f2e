//! Changes of the topology: voters, brokers, racks and sites.

use faultline_scenario::Scenario;
use faultline_scenario::cluster::{Broker, Controller, ZooKeeperServer};
use faultline_scenario::expect::Gauge;
use faultline_scenario::netem::Netem;
use faultline_scenario::topology::{Link, SiteId};
use faultline_types::id::{BrokerId, HostId, Sid};
use faultline_types::kafka::config::Text;
use faultline_types::time::Span;

use super::change::{Change, ZOOKEEPER_CONNECT};
use super::failure::{add_host, server_sites, site_of};
use super::layout::{Layout, voters};

/// Name of a new site for a tiebreaking voter. The importer places a host whose name contains this word in its own
/// site.
const WITNESS: &str = "witness";
/// One-way latency between new availability zones.
const ZONE_DELAY: Span = Span::from_ms(1);
/// Smallest quorum that survives the loss of a voter.
const MIN_VOTERS: usize = 3;

/// Applies a change of the topology. Settings are left to the caller.
pub(super) fn apply(change: &Change, new: &mut Scenario) -> Result<(), String> {
    let cluster = &new.clone();
    match change {
        Change::Racks => set_racks(new),
        Change::AddVoter { id, host, site } => {
            let site = find_or_add_site(new, site);
            let like = voters(cluster)[0].1;
            let host = add_host(new, host, site, like);
            match &mut new.cluster.kafka.quorum {
                Some(quorum) => {
                    quorum.controllers.push(Controller { id: BrokerId(*id), host });
                    if let Some(initial) = &mut quorum.initial {
                        initial.push(BrokerId(*id));
                    }
                }
                None => {
                    let sid = Sid(u8::try_from(*id).map_err(|error| error.to_string())?);
                    new.cluster.zookeeper.servers.push(ZooKeeperServer { sid, host, start: Span::ZERO });
                }
            }
        }
        Change::MoveVoter { from, host, .. } if cluster.topology.host(host).is_some() => move_role(from, host, new)?,
        Change::MoveVoter { from, host, site } => {
            let site = find_or_add_site(new, site);
            let from = cluster.topology.host(from).ok_or("no such host")?;
            let moved = &mut new.topology.hosts[usize::from(from.0)];
            (moved.name, moved.site) = (host.clone(), site);
        }
        Change::AddBroker { id, host, site } => {
            let like = cluster.cluster.kafka.initial_brokers().next().ok_or("no broker")?.clone();
            let site = find_or_add_site(new, site);
            let host = add_host(new, host, site, like.host);
            let mut broker = Broker { id: BrokerId(*id), host, replacement: None, ..like };
            broker.config.broker_id = *id;
            let brokers = &cluster.cluster.kafka.brokers;
            if let Some(neighbour) = brokers.iter().find(|other| site_of(cluster, other.host) == site) {
                broker.config.rack.clone_from(&neighbour.config.rack);
            }
            new.cluster.kafka.brokers.push(broker);
            expect_one_more_broker(new, cluster.cluster.kafka.initial_brokers().count() as u64);
        }
        Change::Spread => spread(new),
        Change::Setting { .. } | Change::TopicSetting { .. } => {}
    }
    Ok(())
}

/// Counts a new broker in the expectations of a cluster that had `count`. An import expects all its brokers to run.
fn expect_one_more_broker(cluster: &mut Scenario, count: u64) {
    let bounds = cluster.expect.steady_state.iter_mut().chain(&mut cluster.expect.at_end);
    for (_, bound) in bounds.filter(|(gauge, _)| *gauge == Gauge::Brokers) {
        // If some brokers are expected to be down, the new one may be among them.
        bound.min += u64::from(bound.min == count);
        bound.max = bound.max.saturating_add(1);
    }
}

/// Makes the broker on the host `to` a voter, in place of the combined node on `from`.
fn move_role(from: &str, to: &str, cluster: &mut Scenario) -> Result<(), String> {
    let is_on = |host, name| cluster.topology.host_name(host) == name;
    let kafka = &mut cluster.cluster.kafka;
    let broker = kafka.brokers.iter().find(|broker| is_on(broker.host, to)).ok_or("no such broker")?;
    let quorum = kafka.quorum.as_mut().ok_or("no quorum")?;
    let voter = quorum.controllers.iter_mut().find(|voter| is_on(voter.host, from)).ok_or("no such voter")?;

    for initial in quorum.initial.iter_mut().flatten().filter(|initial| **initial == voter.id) {
        *initial = broker.id;
    }
    *voter = Controller { id: broker.id, host: broker.host };
    quorum.controllers.sort_by_key(|voter| voter.id);
    Ok(())
}

/// Returns the next free `node.id` or `broker.id`.
fn next_node_id(cluster: &Scenario) -> i32 {
    let kafka = &cluster.cluster.kafka;
    let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|controller| controller.id.0);
    kafka.brokers.iter().map(|broker| broker.id.0).chain(controllers).max().unwrap_or(0).saturating_add(1)
}

/// Returns the changes after which the quorum survives the loss of a voter or, with `by_site`, of any site. A voter
/// with a dedicated host, or the role of a combined node, is moved before a new one is added.
pub(super) fn secure_quorum(cluster: &Scenario, by_site: bool) -> Vec<Change> {
    balance_voters(cluster, by_site).unwrap_or_default()
}

fn balance_voters(cluster: &Scenario, by_site: bool) -> Option<Vec<Change>> {
    let topology = &cluster.topology;
    let deployment = cluster.deployment();
    let mut voters = voters(cluster);
    let mut sites: Vec<&str> = server_sites(cluster).into_iter().map(|site| topology.site_name(site)).collect();
    if by_site {
        match sites.len() {
            0 | 1 => return None,
            // One of two sites always has at least half of the voters.
            2 => sites.push(WITNESS),
            _ => {}
        }
    }

    let count = |site: &&str| voters.iter().filter(|(_, host)| topology.site_name_of(*host) == *site).count();
    let mut counts: Vec<usize> = sites.iter().map(count).collect();
    if voters.is_empty() {
        return None;
    }

    let (prefix, mut id) = next_voter(cluster);
    let brokers = cluster.cluster.kafka.initial_brokers().map(|broker| broker.host);
    let mut plain_brokers: Vec<HostId> = brokers.filter(|host| deployment.on_host(*host).count() == 1).collect();
    let mut changes = Vec::new();
    while counts.iter().sum::<usize>() < MIN_VOTERS
        || by_site && counts.iter().any(|count| count * 2 >= counts.iter().sum())
    {
        let fewest = (0..sites.len()).min_by_key(|index| counts[*index])?;
        let most = (0..sites.len()).max_by_key(|index| counts[*index])?;
        let site = sites[fewest].to_owned();

        let is_movable = |(_, host): &(i32, HostId)| {
            topology.site_name_of(*host) == sites[most] && deployment.on_host(*host).count() == 1
        };
        let is_combined = |(id, host): &(i32, HostId)| {
            topology.site_name_of(*host) == sites[most]
                && cluster.is_kraft()
                && cluster.cluster.kafka.broker(BrokerId(*id)).is_some()
        };
        // A move must narrow the gap between the sites. An even quorum gets another voter instead.
        let is_useful = counts[most] > counts[fewest] + 1 && counts.iter().sum::<usize>() % 2 == 1;
        if is_useful && let Some(index) = voters.iter().rposition(is_movable) {
            let (id, from) = voters.remove(index);
            changes.push(Change::MoveVoter {
                from: topology.host_name(from).to_owned(),
                host: format!("{prefix}{id}.{site}"),
                site,
            });
            counts[most] -= 1;
        } else if is_useful
            && let Some(index) = voters.iter().rposition(is_combined)
            && let Some(place) = plain_brokers.iter().position(|host| topology.site_name_of(*host) == site)
        {
            let [from, host] =
                [voters.remove(index).1, plain_brokers.remove(place)].map(|host| topology.host_name(host).to_owned());
            changes.push(Change::MoveVoter { from, host, site });
            counts[most] -= 1;
        } else {
            changes.push(Change::AddVoter { id, host: format!("{prefix}{id}.{site}"), site });
            id = id.checked_add(1)?;
        }
        counts[fewest] += 1;
    }
    Some(changes)
}

/// Returns the change after which every broker lists all ZooKeeper servers; `None` in KRaft mode.
pub(super) fn connect_all(cluster: &Scenario) -> Option<Change> {
    if cluster.is_kraft() {
        return None;
    }
    let addresses = voters(cluster).into_iter().map(|(_, host)| format!("{}:2181", cluster.topology.host_name(host)));
    Some(Change::setting(ZOOKEEPER_CONNECT, Vec::from_iter(addresses).join(",")))
}

/// Proposes a new broker for the site with the fewest.
pub(super) fn new_broker(cluster: &Scenario) -> Option<Change> {
    let (site, _) = Layout::of(cluster).sites.into_iter().min_by_key(|(_, count)| *count)?;
    Some(broker_in(cluster, cluster.topology.site_name(site)))
}

/// Returns the change that adds a broker to a site.
pub(crate) fn broker_in(cluster: &Scenario, site: &str) -> Change {
    let id = next_node_id(cluster);
    Change::AddBroker { id, host: format!("kafka{id}.{site}"), site: site.to_owned() }
}

/// Returns the change that adds a voter to a site.
pub(crate) fn voter_in(cluster: &Scenario, site: &str) -> Change {
    let (prefix, id) = next_voter(cluster);
    Change::AddVoter { id, host: format!("{prefix}{id}.{site}"), site: site.to_owned() }
}

/// Returns the start of a new voter's host name, and its id.
fn next_voter(cluster: &Scenario) -> (&'static str, i32) {
    if cluster.is_kraft() {
        ("controller", next_node_id(cluster))
    } else {
        ("zk", voters(cluster).iter().map(|(id, _)| id + 1).max().unwrap_or(1))
    }
}

/// Makes each site a rack.
pub(super) fn set_racks(cluster: &mut Scenario) {
    for broker in &mut cluster.cluster.kafka.brokers {
        broker.config.rack = Some(Text(cluster.topology.site_name_of(broker.host).into()));
    }
}

fn spread(cluster: &mut Scenario) {
    let Some(first) = Layout::of(cluster).sites.into_keys().next() else { return };
    let zones = [first, find_or_add_site(cluster, "zone-2"), find_or_add_site(cluster, "zone-3")];
    let brokers: Vec<HostId> = cluster.cluster.kafka.initial_brokers().map(|broker| broker.host).collect();
    let others: Vec<HostId> =
        voters(cluster).into_iter().map(|(_, host)| host).filter(|host| !brokers.contains(host)).collect();
    for hosts in [brokers, others] {
        for (host, zone) in hosts.into_iter().zip(zones.into_iter().cycle()) {
            cluster.topology.hosts[usize::from(host.0)].site = zone;
        }
    }
    set_racks(cluster);
}

/// Returns the site with this name, adding it if necessary. All links of a new site get the highest latency of any
/// existing link.
fn find_or_add_site(cluster: &mut Scenario, name: &str) -> SiteId {
    let topology = &mut cluster.topology;
    if let Some(site) = topology.site(name) {
        return site;
    }

    let delay = topology.links.iter().map(|link| link.netem.delay).max().unwrap_or(ZONE_DELAY);
    let new = SiteId(topology.sites.len() as u16);
    let pairs = topology.site_ids().flat_map(|other| [(other, new), (new, other)]);
    topology.links.extend(pairs.map(|(from, to)| Link { from, to, netem: Netem::delay(delay) }));
    topology.sites.push(name.to_owned());
    new
}
