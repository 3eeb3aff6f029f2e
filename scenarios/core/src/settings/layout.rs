//! Settings of the topology, and entries that are derived from where processes run.

use faultline_types::defect::Defect;
use faultline_types::id::{HostId, Topic};

use super::{Refusal, general, sites, summarize};
use crate::netem::{Correlated, Loss, Netem};
use crate::scenario::Scenario;
use crate::topology::{Clock, Disk, Host, Link, Topology};
use crate::units::{self, show_signed_span, show_size, show_span};
use crate::workload::ClientGroup;
use crate::yaml::written;

pub(super) const KNOWN_BUGS: &str = "known.bugs";
const WAN: &str = "wan";
const WAN_LOSS: &str = "wan.loss";
const LAN_LOSS: &str = "lan.loss";
pub(super) const SITE: &str = "site.";

/// Sets `wan`, `wan.SITE.SITE`, `wan.loss`, `lan.loss` or `site.HOST`.
pub(super) fn set(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    if let Some(name) = key.strip_prefix(SITE) {
        return sites::move_to(scenario, name, value);
    }
    let topology = &mut scenario.topology;
    let loss = || {
        let share = units::parse_share(value).ok_or_else(|| Refusal::expected(units::SHARE))?;
        Ok(Loss::Random(Correlated::independent(share)))
    };
    match key {
        WAN | WAN_LOSS if topology.links.is_empty() => {
            return Err(Refusal::NotApplicable("the scenario has only one site".to_owned()));
        }
        WAN_LOSS => return loss().map(|loss| topology.links.iter_mut().for_each(|link| link.netem.loss = loss)),
        LAN_LOSS => return loss().map(|loss| topology.lan.loss = loss),
        _ => {}
    }
    let is_meant = |link: &Link| {
        let reverse = Link { from: link.to, to: link.from, netem: Netem::default() };
        key == WAN || key == link_key(topology, link) || key == link_key(topology, &reverse)
    };
    let meant: Vec<usize> = (0..topology.links.len()).filter(|index| is_meant(&topology.links[*index])).collect();
    if meant.is_empty() {
        return Err(Refusal::Unknown);
    }
    let delay = general::span(value)?;
    meant.into_iter().for_each(|index| topology.links[index].netem.delay = delay);
    Ok(())
}

/// Returns every key that [`set`] accepts.
pub(super) fn keys(scenario: &Scenario) -> Vec<String> {
    let topology = &scenario.topology;
    let links = topology.links.iter().map(|link| link_key(topology, link));
    let hosts = topology.hosts.iter().map(|host| format!("{SITE}{}", host.name));
    links.chain(hosts).chain([WAN, WAN_LOSS, LAN_LOSS].map(str::to_owned)).collect()
}

fn link_key(topology: &Topology, link: &Link) -> String {
    format!("{WAN}.{}.{}", topology.site_name(link.from), topology.site_name(link.to))
}

/// Returns the link delays, and whatever else distinguishes links and hosts from their defaults.
pub(super) fn shared(scenario: &Scenario) -> Vec<(String, String)> {
    let topology = &scenario.topology;
    let delay = |link: &Link| show_span(link.netem.delay);
    let mut values = Vec::new();
    if topology.links.windows(2).all(|pair| pair[0].netem.delay == pair[1].netem.delay) {
        values.extend(topology.links.first().map(|link| (WAN.to_owned(), delay(link))));
    } else {
        for link in topology.links.iter().filter(|link| link.from < link.to) {
            let back = topology.links.iter().filter(|other| (other.from, other.to) == (link.to, link.from));
            let both = summarize([link].into_iter().chain(back).map(delay));
            values.extend(both.map(|delays| (link_key(topology, link), delays)));
        }
    }
    let derived = [
        ("layout.links", summarize(topology.links.iter().map(|link| impairments(&link.netem)))),
        (
            "not.simulated",
            Some(scenario.not_simulated().iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")),
        ),
        ("layout.lan", Some(impairments(&topology.lan))),
        ("layout.hosts", summarize(topology.hosts.iter().map(hardware))),
        ("layout.mirror.workers", Some(per_site(topology, scenario.mirrors.iter().flat_map(|it| it.workers.clone())))),
    ];
    values.extend(present(derived));
    values
}

/// Returns the derived entries of the current cluster.
pub(super) fn of_cluster(scenario: &Scenario) -> Vec<(String, String)> {
    let topology = &scenario.topology;
    let kafka = &scenario.cluster.kafka;
    let workload = &scenario.workload;
    let zookeeper = &scenario.cluster.zookeeper;
    let voters: Vec<HostId> = match kafka.kraft_quorum() {
        None => zookeeper.servers.iter().map(|server| server.host).collect(),
        Some(quorum) => {
            let votes = |id| quorum.initial.as_ref().is_none_or(|initial| initial.contains(&id));
            quorum.controllers.iter().filter(|it| votes(it.id)).map(|it| it.host).collect()
        }
    };
    let mode = match kafka.kraft_quorum() {
        None if kafka.migrates() => "ZooKeeper, migrating to KRaft",
        None => "ZooKeeper",
        Some(quorum) if quorum.initial.is_some() => "KRaft, dynamic quorum",
        Some(_) => "KRaft",
    };
    let bugs: Vec<&str> = kafka.defects.union(zookeeper.defects).iter().map(Defect::word).collect();
    let connect = kafka.brokers.iter().map(|broker| {
        let is_partial = broker.zookeeper_connect.len() < zookeeper.servers.len();
        let sids = broker.zookeeper_connect.iter().filter(|_| is_partial).map(ToString::to_string);
        sids.collect::<Vec<_>>().join("+")
    });
    let standby = kafka.brokers.iter().filter(|broker| broker.stands_by);
    let names = |topics: &[Topic]| topics.iter().map(|it| workload.topic_name(*it)).collect::<Vec<_>>().join("+");
    let flag = |is_set: bool, value: &str| if is_set { value.to_owned() } else { String::new() };
    present([
        ("mode", Some(mode.to_owned())),
        (KNOWN_BUGS, Some(bugs.join(", "))),
        ("layout.voters", Some(per_site(topology, voters))),
        ("layout.brokers", Some(per_site(topology, kafka.initial_brokers().map(|broker| broker.host)))),
        ("layout.standby.brokers", Some(per_site(topology, standby.map(|broker| broker.host)))),
        ("layout.replacements", Some(per_site(topology, kafka.brokers.iter().filter_map(|it| it.replacement)))),
        ("layout.producers", Some(per_site(topology, clients(&workload.producers)))),
        ("layout.consumers", Some(per_site(topology, clients(&workload.consumers)))),
        ("layout.producer.topics", summarize(workload.producers.iter().map(|it| names(&it.topics)))),
        ("layout.producer.keys", summarize(workload.producers.iter().map(|it| flag(it.keyless, "false")))),
        ("layout.consumer.topics", summarize(workload.consumers.iter().map(|it| names(&it.topics)))),
        ("layout.consumer.on_sigterm", summarize(workload.consumers.iter().map(|it| flag(!it.closes, "exit")))),
        ("layout.zookeeper.clients", Some(per_site(topology, clients(&workload.sessions)))),
        ("layout.zookeeper.connect", summarize(connect)),
        ("layout.topic.creation", workload.auto_create_topics.then(|| "auto".to_owned())),
    ])
}

fn present<const N: usize>(entries: [(&str, Option<String>); N]) -> Vec<(String, String)> {
    let entries = entries.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?)));
    entries.filter(|(_, value)| !value.is_empty()).collect()
}

fn clients<C>(entries: &[ClientGroup<C>]) -> impl Iterator<Item = HostId> {
    entries.iter().flat_map(|entry| std::iter::repeat_n(entry.host, entry.count.into()))
}

/// Counts hosts by site: `london 2, frankfurt 1`.
fn per_site(topology: &Topology, hosts: impl IntoIterator<Item = HostId>) -> String {
    let sites: Vec<_> = hosts.into_iter().map(|host| topology.hosts[usize::from(host.0)].site).collect();
    let counts = topology.site_ids().map(|site| (site, sites.iter().filter(|other| **other == site).count()));
    let counts = counts.filter(|(_, count)| *count > 0);
    counts.map(|(site, count)| format!("{} {count}", topology.site_name(site))).collect::<Vec<_>>().join(", ")
}

/// Describes a link apart from its delay: `jitter 200us`.
fn impairments(netem: &Netem) -> String {
    let fields = written::netem(netem).into_iter().filter(|(name, _)| *name != "delay");
    fields.map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(" ")
}

/// Describes how a host differs from the default one.
fn hardware(host: &Host) -> String {
    let mut parts = Vec::new();
    let Disk { fsync, fsync_jitter, read, bandwidth, capacity, block, write_back } = host.disk;
    if host.disk != (Disk { write_back, ..Disk::default() }) {
        let [fsync, jitter, read] = [fsync, fsync_jitter, read].map(show_span);
        let [bandwidth, capacity, block] = [bandwidth, capacity, block].map(show_size);
        parts.push(format!("disk {capacity} {bandwidth}/s block {block} fsync {fsync}+-{jitter} read {read}"));
    }
    if write_back != Disk::default().write_back {
        parts.push(format!("write-back {}", write_back.map_or_else(|| "never".to_owned(), show_span)));
    }
    if host.clock != Clock::default() {
        let offset = show_signed_span(host.clock.offset_ns);
        let uptime = show_span(host.clock.uptime);
        parts.push(format!("clock {offset} {}ppm uptime {uptime}", host.clock.drift_ppm));
    }
    if host.thread_delay != Host::THREAD_DELAY {
        parts.push(format!("thread_delay {}", show_span(host.thread_delay)));
    }
    if let Some(tcp) = &host.tcp {
        let [min, max, initial] = [tcp.rto_min, tcp.rto_max, tcp.rto_initial].map(show_span);
        let retries = format!("{}/{}/{}", tcp.retries2, tcp.syn_retries, tcp.syn_linear_timeouts);
        parts.push(format!("tcp rto {min}/{max}/{initial} retries {retries}"));
    }
    parts.join(" ")
}
