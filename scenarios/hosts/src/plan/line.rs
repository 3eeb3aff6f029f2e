//! Slow and lossy lines: netem on the host that sends, for packets to some others.
//!
//! One packet passes one netem. So the faults that impair one path at a time become one, and a path has a step for each
//! stretch of time in which nothing about it changes.

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use faultline_scenario::fault::Ports;
use faultline_scenario::netem::Netem;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::units::Share;
use faultline_types::id::{FaultId, HostId};
use faultline_types::time::Span;

use super::compile::{Act, Address, Move, Purpose, Stage};
use super::cut::real_ports;
use super::{Deed, Holder, Refusal, Step, netem};

/// What a fault does to packets from one host to another.
#[derive(Clone, Debug)]
pub(super) struct Impairment {
    fault: FaultId,
    at: Span,
    until: Span,
    to: HostId,
    netem: Netem,
    /// Which packets: for each a protocol and the arguments of u32.
    matches: Vec<(&'static str, String)>,
}

/// A move for each directed pair.
pub(super) fn impair(
    timed: &Timed,
    netem: &Netem,
    ports: &Ports,
    links: &[(HostId, HostId)],
    stage: &Stage<'_>,
) -> Result<Vec<Move>, String> {
    netem::arguments(netem)?;
    let mut moves = Vec::new();
    for (from, to) in links {
        let (Some(sender), Some(receiver)) = (stage.host(*from), stage.host(*to)) else { continue };
        let impairment = Impairment {
            fault: timed.id,
            at: timed.at,
            until: timed.end(),
            to: *to,
            netem: netem.clone(),
            matches: matches(&stage.addresses(*to), &real_ports(ports, sender, receiver)),
        };
        moves.push(Move { host: *from, act: Act::Impair(impairment), time: None });
    }
    Ok(moves)
}

/// u32 reads fields at fixed places, and every kernel has it.
fn matches(to: &[Address], (src, dst): &(Vec<u16>, Vec<u16>)) -> Vec<(&'static str, String)> {
    let mut matches = Vec::new();
    for Address { text: address, is_v4 } in to {
        let (protocol, ip, bits) = if *is_v4 { ("ip", "ip", 32) } else { ("ipv6", "ip6", 128) };
        let to = format!("match {ip} dst {address}/{bits}");
        if src.is_empty() && dst.is_empty() {
            matches.push((protocol, to));
            continue;
        }
        let ends = [("sport", src), ("dport", dst)];
        let ports = ends.iter().flat_map(|(end, ports)| ports.iter().map(move |port| (end, port)));
        matches.extend(
            ports.map(|(end, port)| {
                (protocol, format!("{to} match {ip} protocol 6 0xff match {ip} {end} {port} 0xffff"))
            }),
        );
    }
    matches
}

/// The steps of all hosts, and the faults that do not go together with others.
pub(super) fn steps(
    impairments: Vec<(HostId, Vec<Holder>, Impairment)>,
    schedule: &Schedule,
    scenario: &Scenario,
    purpose: Purpose,
) -> (Vec<(HostId, Step)>, Vec<Refusal>) {
    let mut refused: BTreeMap<FaultId, String> = BTreeMap::new();
    // The first fault of those that do not go together is kept; whatever follows from leaving one out is looked at anew.
    loop {
        let kept = impairments.iter().filter(|(.., impairment)| !refused.contains_key(&impairment.fault));
        // An export cannot check the kernel's version, and older kernels accept the combination.
        let check =
            |all: Vec<Stretch>| if purpose == Purpose::Export { Ok(all) } else { check_duplicates(&all).map(|()| all) };
        match stretches(kept).and_then(check) {
            Ok(stretches) => {
                let text = |fault: &FaultId| {
                    let timed = schedule.faults.iter().find(|timed| timed.id == *fault);
                    timed.map(|timed| timed.text(scenario)).unwrap_or_default()
                };
                let steps = stretches.into_iter().map(|stretch| stretch.step(text)).collect();
                let refusal = |(fault, reason)| Refusal { fault, text: text(&fault), reason };
                return (steps, refused.into_iter().map(refusal).collect());
            }
            Err((fault, reason)) => _ = refused.insert(fault, reason),
        }
    }
}

/// A time in which the same is done to packets to some hosts.
struct Stretch {
    host: HostId,
    at: Span,
    until: Span,
    faults: Vec<FaultId>,
    holders: Vec<Holder>,
    netem: Netem,
    arguments: String,
    matches: Vec<(&'static str, String)>,
}

impl Stretch {
    fn step(self, text: impl Fn(&FaultId) -> String) -> (HostId, Step) {
        let text = self.faults.iter().map(text).collect::<Vec<_>>().join("; ");
        let deed = Deed::Shape { netem: self.arguments, matches: self.matches };
        let Self { host, at, until, faults, holders, .. } = self;
        (host, Step { at, until, faults, text, only_if: holders, deed })
    }
}

/// What a fault does in one of its casts.
type InCast<'a> = (&'a Vec<Holder>, &'a Impairment);

/// Cuts the time of each path where a fault begins or ends.
fn stretches<'a>(
    impairments: impl Iterator<Item = &'a (HostId, Vec<Holder>, Impairment)>,
) -> Result<Vec<Stretch>, (FaultId, String)> {
    let mut paths: BTreeMap<(HostId, HostId), Vec<InCast<'_>>> = BTreeMap::new();
    for (from, holders, impairment) in impairments {
        paths.entry((*from, impairment.to)).or_default().push((holders, impairment));
    }
    let mut stretches: Vec<Stretch> = Vec::new();
    for ((host, _), impairments) in paths {
        let mut times: Vec<Span> = impairments.iter().flat_map(|(_, one)| [one.at, one.until]).collect();
        times.sort_unstable();
        times.dedup();
        for (at, until) in times.iter().zip(times.iter().skip(1)) {
            let on: Vec<_> = impairments.iter().filter(|(_, one)| one.at <= *at && *until <= one.until).collect();
            for (holders, netem, matches, faults) in together(&on)? {
                let same = |other: &&mut Stretch| {
                    (other.host, other.at, other.until, &other.faults, &other.holders)
                        == (host, *at, *until, &faults, holders)
                };
                if let Some(known) = stretches.iter_mut().find(same) {
                    known.matches.extend(matches);
                    continue;
                }
                let last = *faults.last().expect("a stretch has a fault");
                let arguments = netem::arguments(&netem).map_err(|reason| (last, reason))?;
                let (at, until, holders) = (*at, *until, holders.clone());
                stretches.push(Stretch { host, at, until, faults, holders, netem, arguments, matches });
            }
        }
    }
    Ok(stretches)
}

type Together<'a> = (&'a Vec<Holder>, Netem, Vec<(&'static str, String)>, Vec<FaultId>);

/// What the faults of one path come to that are on at a time.
fn together<'a>(on: &[&InCast<'a>]) -> Result<Vec<Together<'a>>, (FaultId, String)> {
    let Some((first, others)) = on.split_first() else { return Ok(Vec::new()) };
    let (holders, one) = first;
    let mut sum: Together<'_> = (holders, one.netem.clone(), one.matches.clone(), vec![one.fault]);
    let mut all = Vec::new();
    for (holders, other) in others {
        // Only one process fills a role at a time.
        if sum.3.last() == Some(&other.fault) {
            all.push(std::mem::replace(
                &mut sum,
                (holders, other.netem.clone(), other.matches.clone(), vec![other.fault]),
            ));
            continue;
        }
        if !holders.is_empty() || !sum.0.is_empty() || !all.is_empty() {
            return Err((
                other.fault,
                "another fault impairs the same path at the same time, and one names a role".to_owned(),
            ));
        }
        if other.matches != sum.2 {
            return Err((
                other.fault,
                "another fault impairs other ports of the same path at the same time".to_owned(),
            ));
        }
        sum.1 = netem::both(&sum.1, &other.netem).map_err(|reason| (other.fault, reason))?;
        sum.3.push(other.fault);
    }
    all.push(sum);
    Ok(all)
}

/// Kernels since 2025 refuse a netem that duplicates beside any other of the same interface.
fn check_duplicates(stretches: &[Stretch]) -> Result<(), (FaultId, String)> {
    for one in stretches.iter().filter(|one| one.netem.duplicate.share != Share::NONE) {
        let beside = |other: &&Stretch| {
            !std::ptr::eq(*other, one) && other.host == one.host && other.at < one.until && one.at < other.until
        };
        if let Some(other) = stretches.iter().find(beside) {
            let later = one.faults.iter().chain(&other.faults).max().expect("a stretch has a fault");
            let reason = "the kernel allows no other impairment on an interface beside one with duplicates".to_owned();
            return Err((*later, reason));
        }
    }
    Ok(())
}
