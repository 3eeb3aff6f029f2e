//! Cuts: packets that do not arrive, by nftables on the host that they come to. Their senders are told nothing.

use std::collections::BTreeMap;

use faultline_scenario::fault::{Fault, Mode, Ports};
use faultline_scenario::schedule::Timed;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::Deed;
use super::compile::{Act, Address, Move, Stage};
use crate::inventory::RealHost;

/// What the fault does on each host. `links` are the directed pairs that it hits.
pub(super) fn moves(
    timed: &Timed,
    links: &[(HostId, HostId)],
    stage: &Stage<'_>,
    remarks: &mut Vec<String>,
) -> Result<Vec<Move>, String> {
    let all = Ports::default();
    let ports = timed.fault.route().map_or(&all, |route| &route.ports);
    let filter = |verdicts: &[&str]| filters(links, ports, verdicts, stage);
    match &timed.fault {
        Fault::Cut { mode, .. } | Fault::Partition { mode, .. } => Ok(filter(verdicts(*mode))),
        Fault::MtuHole { above, .. } => {
            remarks.push(
                "a hole in the path MTU: the interface must not join packets; `ethtool -K eth0 gro off lro off` does that"
                    .to_owned(),
            );
            Ok(filter(&[&format!("meta length > {above} counter drop")]))
        }
        Fault::FlowLoss { flows, packets, .. } => {
            remarks.push("loss in some connections: each direction of a connection is chosen by itself".to_owned());
            let hash = "jhash ip saddr . tcp sport . ip daddr . tcp dport mod 1000000 seed";
            let rule = format!(
                "{hash} {:#x} < {} numgen random mod 1000000 < {} counter drop",
                u64::from(timed.id.0) + 1,
                flows.ppm(),
                packets.ppm()
            );
            Ok(filter(&[&rule]))
        }
        Fault::Flap { down, up, .. } => {
            let times = stage.cycles(timed.duration, *down, *up)?;
            let each = |time: &(Span, Span)| {
                let moves = filters(links, ports, verdicts(Mode::Silent), stage);
                moves.into_iter().map(|one| Move { time: Some(*time), ..one }).collect::<Vec<_>>()
            };
            Ok(times.iter().flat_map(each).collect())
        }
        Fault::RouteLost { kind, .. } => {
            if *ports != all {
                return Err("a route has no ports: leave `ports` out, or take a cut".to_owned());
            }
            Ok(lost_routes(links, kind.word(), stage))
        }
        Fault::LinkDown { .. } => {
            remarks.push(
                "link-down leaves the interface up for ssh: the host loses its routes to the other hosts and drops their \
                 packets"
                    .to_owned(),
            );
            let host = hub(links).ok_or("there is no other host")?;
            let (own, others): (Vec<_>, Vec<_>) = links.iter().copied().partition(|(from, _)| *from == host);
            let mut moves = lost_routes(&own, "unreachable", stage);
            moves.extend(filters(&others, &all, verdicts(Mode::Silent), stage));
            Ok(moves)
        }
        Fault::ResetConnections(_) => Ok(resets(links, ports, stage)),
        _ => Err("it is no fault of a network".to_owned()),
    }
}

/// The first packet of a connection is known by its flags: connection tracking is not needed.
fn verdicts(mode: Mode) -> &'static [&'static str] {
    match mode {
        Mode::Silent => &["counter drop"],
        Mode::Reset => &["meta l4proto tcp counter reject with tcp reset", "counter drop"],
        Mode::Refuse => &["tcp flags & (fin | syn | rst | ack) == syn counter reject with tcp reset"],
        Mode::NewOnly => &["tcp flags & (fin | syn | rst | ack) == syn counter drop"],
    }
}

/// The host that all pairs have in common; with two hosts in all, the first.
fn hub(links: &[(HostId, HostId)]) -> Option<HostId> {
    let (a, b) = *links.first()?;
    [a, b].into_iter().find(|host| links.iter().all(|(from, to)| from == host || to == host))
}

/// Senders by the ports that are meant: where they listen, and where the receiver does.
type ByPorts = BTreeMap<(Vec<u16>, Vec<u16>), Vec<Address>>;

fn senders(links: &[(HostId, HostId)], ports: &Ports, stage: &Stage<'_>) -> BTreeMap<HostId, ByPorts> {
    let mut senders: BTreeMap<HostId, ByPorts> = BTreeMap::new();
    for (from, to) in links {
        let (Some(sender), Some(receiver)) = (stage.host(*from), stage.host(*to)) else { continue };
        let ports = real_ports(ports, sender, receiver);
        senders.entry(*to).or_default().entry(ports).or_default().extend(stage.addresses(*from));
    }
    senders
}

/// The ports of packets from one host to another: where the sender listens, and where the receiver does.
pub(super) fn real_ports(ports: &Ports, from: &RealHost, to: &RealHost) -> (Vec<u16>, Vec<u16>) {
    let src = ports.src.iter().map(|port| from.port(*port));
    (src.collect(), ports.dst.iter().map(|port| to.port(*port)).collect())
}

/// The addresses of hosts by their family: `ip` or `ip6`.
fn by_family(all: &[Address]) -> Vec<(&'static str, String)> {
    let addresses = |is_v4: bool| {
        let addresses = all.iter().filter(|address| address.is_v4 == is_v4);
        addresses.map(|address| address.text.as_str()).collect::<Vec<_>>().join(", ")
    };
    let families = [("ip", addresses(true)), ("ip6", addresses(false))];
    families.into_iter().filter(|(_, addresses)| !addresses.is_empty()).collect()
}

fn filters(links: &[(HostId, HostId)], ports: &Ports, verdicts: &[&str], stage: &Stage<'_>) -> Vec<Move> {
    let rules_of = |((src, dst), senders): (&(Vec<u16>, Vec<u16>), &Vec<Address>)| {
        let mut rules = Vec::new();
        for (family, addresses) in by_family(senders) {
            for port in port_matches(src, dst) {
                let rule = |verdict: &&str| {
                    // The hash of a connection is written for IPv4.
                    let verdict = if family == "ip6" {
                        verdict.replace("ip saddr", "ip6 saddr").replace("ip daddr", "ip6 daddr")
                    } else {
                        (*verdict).to_owned()
                    };
                    format!("{family} saddr {{ {addresses} }} {port}{verdict}")
                };
                rules.extend(verdicts.iter().map(rule));
            }
        }
        rules
    };
    let receivers = senders(links, ports, stage);
    let filter = |(receiver, senders): (&HostId, &ByPorts)| {
        let whole = senders.iter().filter(|((src, dst), _)| src.is_empty() && dst.is_empty());
        let silences = whole.flat_map(|(_, addresses)| addresses).map(|address| address.text.clone()).collect();
        Move::new(*receiver, Deed::Filter { rules: senders.iter().flat_map(rules_of).collect(), silences })
    };
    receivers.iter().map(filter).collect()
}

/// A packet is meant if either list has its port; with both empty, every packet is.
fn port_matches(src: &[u16], dst: &[u16]) -> Vec<String> {
    let list = |ports: &[u16]| ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", ");
    if src.is_empty() && dst.is_empty() {
        return vec![String::new()];
    }
    let given = [("sport", src), ("dport", dst)].into_iter().filter(|(_, ports)| !ports.is_empty());
    given.map(|(end, ports)| format!("tcp {end} {{ {} }} ", list(ports))).collect()
}

fn lost_routes(links: &[(HostId, HostId)], kind: &'static str, stage: &Stage<'_>) -> Vec<Move> {
    let mut routes: BTreeMap<HostId, Vec<String>> = BTreeMap::new();
    for (from, to) in links {
        let (Some(_), Some(_)) = (stage.host(*from), stage.host(*to)) else { continue };
        let prefix = |Address { text, is_v4 }| format!("{text}/{}", if is_v4 { 32 } else { 128 });
        routes.entry(*from).or_default().extend(stage.addresses(*to).into_iter().map(prefix));
    }
    routes.into_iter().map(|(host, to)| Move::new(host, Deed::LoseRoutes { kind, to })).collect()
}

/// Both ends of each connection are told, so both hosts look for it.
fn resets(links: &[(HostId, HostId)], ports: &Ports, stage: &Stage<'_>) -> Vec<Move> {
    let mut filters: BTreeMap<HostId, Vec<String>> = BTreeMap::new();
    for (from, to) in links {
        let (Some(a), Some(b)) = (stage.host(*from), stage.host(*to)) else { continue };
        let (src, dst) = real_ports(ports, a, b);
        for (host, here, there, peer) in [(from, &src, &dst, to), (to, &dst, &src, from)] {
            let ends = [("sport", here), ("dport", there)];
            let ports: Vec<String> =
                ends.iter().flat_map(|(end, ports)| ports.iter().map(move |port| format!("{end} = :{port}"))).collect();
            let ports = if ports.is_empty() { String::new() } else { format!(" and ( {} )", ports.join(" or ")) };
            for Address { text, is_v4 } in stage.addresses(*peer) {
                let address = if is_v4 { text } else { format!("[{text}]") };
                let filter = format!("dst {address}{ports}");
                let filters = filters.entry(*host).or_default();
                if !filters.contains(&filter) {
                    filters.push(filter);
                }
            }
        }
    }
    filters
        .into_iter()
        .map(|(host, filters)| Move {
            host,
            act: Act::Deed(Deed::Reset(filters)),
            time: Some((Span::ZERO, Span::ZERO)),
        })
        .collect()
}
