//! Slow and lossy links, implemented with netem on the sending host and filtered by destination.
//!
//! A packet passes through only one netem qdisc. Faults that impair the same path at the same time are therefore
//! merged, and the path gets one step for each interval in which its impairment is constant.

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use faultline_scenario::fault::Ports;
use faultline_scenario::netem::Netem;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::units::Share;
use faultline_types::id::{FaultId, HostId};
use faultline_types::time::Span;

use super::compile::{Act, Address, PlacedAction, PlanContext, Purpose};
use super::cut::real_ports;
use super::{Holder, HostAction, Refusal, Step, netem};

/// A fault's effect on packets from one host to another.
#[derive(Clone, Debug)]
pub(super) struct Impairment {
    fault: FaultId,
    at: Span,
    until: Span,
    to: HostId,
    netem: Netem,
    /// Packet filters, each a protocol and `u32` classifier arguments.
    matches: Vec<(&'static str, String)>,
}

/// Returns an impairment for each (sender, receiver) pair.
pub(super) fn impair(
    timed: &Timed,
    netem: &Netem,
    ports: &Ports,
    links: &[(HostId, HostId)],
    context: &PlanContext<'_>,
) -> Result<Vec<PlacedAction>, String> {
    netem::arguments(netem)?;
    let mut actions = Vec::new();
    for (from, to) in links {
        let (Some(sender), Some(receiver)) = (context.host(*from), context.host(*to)) else { continue };
        let impairment = Impairment {
            fault: timed.id,
            at: timed.at,
            until: timed.end(),
            to: *to,
            netem: netem.clone(),
            matches: matches(&context.addresses(*to), &real_ports(ports, sender, receiver)),
        };
        actions.push(PlacedAction { host: *from, act: Act::Impair(impairment), time: None });
    }
    Ok(actions)
}

/// Builds filters for the `u32` classifier, which matches fields at fixed offsets and is available in every kernel.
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

/// Returns the steps of all hosts, and refusals for faults that conflict with others.
pub(super) fn steps(
    impairments: Vec<(HostId, Vec<Holder>, Impairment)>,
    schedule: &Schedule,
    scenario: &Scenario,
    purpose: Purpose,
) -> (Vec<(HostId, Step)>, Vec<Refusal>) {
    let mut refused: BTreeMap<FaultId, String> = BTreeMap::new();
    // On a conflict, keep the earlier fault, drop the later one and recompute.
    loop {
        let kept = impairments.iter().filter(|(.., impairment)| !refused.contains_key(&impairment.fault));
        // Exports skip this check: they cannot know the kernel's version, and older kernels accept duplication next to
        // another netem.
        let check = |all: Vec<Interval>| {
            if purpose == Purpose::Export { Ok(all) } else { check_duplicates(&all).map(|()| all) }
        };
        match intervals(kept).and_then(check) {
            Ok(intervals) => {
                let text = |fault: &FaultId| {
                    let timed = schedule.faults.iter().find(|timed| timed.id == *fault);
                    timed.map(|timed| timed.text(scenario)).unwrap_or_default()
                };
                let steps = intervals.into_iter().map(|stretch| stretch.step(text)).collect();
                let refusal = |(fault, reason)| Refusal { fault, text: text(&fault), reason };
                return (steps, refused.into_iter().map(refusal).collect());
            }
            Err((fault, reason)) => _ = refused.insert(fault, reason),
        }
    }
}

/// An interval during which packets to some hosts get a constant impairment.
struct Interval {
    host: HostId,
    at: Span,
    until: Span,
    faults: Vec<FaultId>,
    holders: Vec<Holder>,
    netem: Netem,
    arguments: String,
    matches: Vec<(&'static str, String)>,
}

impl Interval {
    fn step(self, text: impl Fn(&FaultId) -> String) -> (HostId, Step) {
        let text = self.faults.iter().map(text).collect::<Vec<_>>().join("; ");
        let action = HostAction::Shape { netem: self.arguments, matches: self.matches };
        let Self { host, at, until, faults, holders, .. } = self;
        (host, Step { at, until, faults, text, only_if: holders, deed: action })
    }
}

/// A fault's impairment under one role assignment.
type AssignedImpairment<'a> = (&'a Vec<Holder>, &'a Impairment);

/// Splits each path's timeline wherever a fault starts or ends.
fn intervals<'a>(
    impairments: impl Iterator<Item = &'a (HostId, Vec<Holder>, Impairment)>,
) -> Result<Vec<Interval>, (FaultId, String)> {
    let mut paths: BTreeMap<(HostId, HostId), Vec<AssignedImpairment<'_>>> = BTreeMap::new();
    for (from, holders, impairment) in impairments {
        paths.entry((*from, impairment.to)).or_default().push((holders, impairment));
    }
    let mut intervals: Vec<Interval> = Vec::new();
    for ((host, _), impairments) in paths {
        let mut times: Vec<Span> = impairments.iter().flat_map(|(_, one)| [one.at, one.until]).collect();
        times.sort_unstable();
        times.dedup();
        for (at, until) in times.iter().zip(times.iter().skip(1)) {
            let on: Vec<_> = impairments.iter().filter(|(_, one)| one.at <= *at && *until <= one.until).collect();
            for (holders, netem, matches, faults) in combine_active(&on)? {
                let same = |other: &&mut Interval| {
                    (other.host, other.at, other.until, &other.faults, &other.holders)
                        == (host, *at, *until, &faults, holders)
                };
                if let Some(known) = intervals.iter_mut().find(same) {
                    known.matches.extend(matches);
                    continue;
                }
                let last = *faults.last().expect("an interval has at least one fault");
                let arguments = netem::arguments(&netem).map_err(|reason| (last, reason))?;
                let at = *at;
                let until = *until;
                let holders = holders.clone();
                intervals.push(Interval { host, at, until, faults, holders, netem, arguments, matches });
            }
        }
    }
    Ok(intervals)
}

type Combined<'a> = (&'a Vec<Holder>, Netem, Vec<(&'static str, String)>, Vec<FaultId>);

/// Combines the faults that are active on one path at the same time.
fn combine_active<'a>(on: &[&AssignedImpairment<'a>]) -> Result<Vec<Combined<'a>>, (FaultId, String)> {
    let Some((first, others)) = on.split_first() else { return Ok(Vec::new()) };
    let (holders, one) = first;
    let mut sum: Combined<'_> = (holders, one.netem.clone(), one.matches.clone(), vec![one.fault]);
    let mut all = Vec::new();
    for (holders, other) in others {
        // Do not combine two role assignments of the same fault, since only one process holds a role at a time.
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
                "another fault impairs the same path at the same time, and one of them targets a role".to_owned(),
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

/// Rejects a netem that duplicates packets if it overlaps any other netem on the same interface. Kernels have rejected
/// this since 2025.
fn check_duplicates(intervals: &[Interval]) -> Result<(), (FaultId, String)> {
    for one in intervals.iter().filter(|one| one.netem.duplicate.share != Share::NONE) {
        let overlaps = |other: &&Interval| {
            !std::ptr::eq(*other, one) && other.host == one.host && other.at < one.until && one.at < other.until
        };
        if let Some(other) = intervals.iter().find(overlaps) {
            let later = one.faults.iter().chain(&other.faults).max().expect("an interval has at least one fault");
            let reason =
                "the kernel does not allow packet duplication together with another impairment on one interface"
                    .to_owned();
            return Err((*later, reason));
        }
    }
    Ok(())
}
