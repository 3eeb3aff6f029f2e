//! Resolves a schedule to its effects on individual hosts and processes.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, HostSelector, Mode, Place, Ports, Route};
use faultline_scenario::scenario::Scenario;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::units::show_span;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::time::Span;

use super::Note;
use crate::step::{NO_HOST, NO_PROCESS};

/// Approximate time for a command to reach a host and take effect.
const REACH: Span = Span::from_secs(1);

/// One effect of a scheduled fault, with its targets resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResolvedFault {
    /// Index of the fault in the schedule.
    pub fault: usize,
    /// Start time, relative to the start of the schedule.
    pub at: Span,
    /// End time.
    pub end: Span,
    /// The effect and its targets.
    pub does: Does,
}

/// A fault with its resolved targets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Does {
    /// A fault on the packets between hosts.
    Packets {
        /// Senders and receivers, in ascending order.
        pairs: Vec<(HostId, HostId)>,
        /// The fault. Only the ports of its route are meaningful.
        fault: Fault,
    },
    /// A fault of a process.
    Process {
        /// The target process.
        process: ProcessId,
        /// The fault. Its own selector is ignored.
        fault: Fault,
    },
    /// A fault of a host.
    Host {
        /// The target host.
        host: HostId,
        /// The fault. Its own selector is ignored.
        fault: Fault,
    },
    /// An operator action.
    Operator(Fault),
}

/// Returns the effects of a schedule in order of start time, and notes on faults that cannot be exported exactly, such
/// as those whose target is only known at run time.
pub fn deeds(scenario: &Scenario, schedule: &Schedule) -> (Vec<ResolvedFault>, Vec<Note>) {
    let mut resolved_faults = Vec::new();
    let mut notes = Vec::new();
    for (fault, timed) in schedule.faults.iter().enumerate() {
        let seen = scenario.seen_from(timed.cluster);
        let deployment = seen.deployment();
        let end = rollback_time(scenario, schedule, timed);
        let duration = if timed.is_permanent() { end - timed.at } else { timed.duration };
        match of(&Timed { duration, ..timed.clone() }, fault, &seen, &deployment) {
            Ok(of) if timed.is_permanent() => {
                let why = format!("the fault is permanent, but the export rolls it back at {}", show_span(end));
                notes.push(Note { fault, what: timed.text(scenario), why, missing: false });
                resolved_faults.extend(of);
            }
            Ok(of) => resolved_faults.extend(of),
            Err(why) => notes.push(Note { fault, what: timed.text(scenario), why, missing: true }),
        }
    }
    resolved_faults.sort_by_key(|resolved_fault| (resolved_fault.at, resolved_fault.fault));
    (resolved_faults, notes)
}

/// Returns the end of a permanent fault. An export always rolls back, so the fault lasts to the end of the fault phase.
pub(super) fn rollback_time(scenario: &Scenario, schedule: &Schedule, timed: &Timed) -> Span {
    scenario.phases.faults.max(schedule.end()).max(timed.at + REACH)
}

const ROLE: &str = "the holder of this role is only known on a running cluster; specify a process in the scenario file";

fn of(timed: &Timed, fault: usize, scenario: &Scenario, deployment: &Deployment) -> Result<Vec<ResolvedFault>, String> {
    let resolved_fault = |does| ResolvedFault { fault, at: timed.at, end: timed.end(), does };
    let host = |selector: HostSelector| selector.fixed(deployment);
    if timed.fault.operation().is_some() {
        return Err("chaos tools do not run an operator's steps; do it by hand at that time".to_owned());
    }
    if let Some(process) = timed.fault.process() {
        let process = process.fixed(deployment).ok_or(ROLE)?;
        if let Some(spare) = deployment.process(process).filter(|it| scenario.is_started_by_step(it)) {
            return Err(format!("{} runs only after an operator's step, and the rollback would start it", spare.name));
        }
        let plain = timed.fault.with_process(NO_PROCESS);
        if let Fault::Gc { pause, period, .. } = plain {
            let does = Does::Process { process, fault: Fault::Pause { process: NO_PROCESS } };
            return rounds(&resolved_fault(does), pause, period);
        }
        return Ok(vec![resolved_fault(Does::Process { process, fault: plain })]);
    }
    if let Some(selector) = timed.fault.host() {
        let host = host(selector).ok_or(ROLE)?;
        return Ok(vec![resolved_fault(Does::Host { host, fault: timed.fault.with_host(NO_HOST) })]);
    }
    if let Fault::Partition { groups, mode } = &timed.fault {
        let pairs = partitioned_pairs(groups, scenario, &host)?;
        let fault = Fault::Cut { route: Route::default(), mode: *mode };
        return Ok(vec![resolved_fault(Does::Packets { pairs, fault })]);
    }
    let Some(route) = timed.fault.route() else { return Ok(vec![resolved_fault(Does::Operator(timed.fault.clone()))]) };
    let mut known = true;
    let pairs = route.pairs(scenario, |selector| {
        known &= host(selector).is_some();
        host(selector)
    });
    if !known {
        return Err(ROLE.to_owned());
    }
    let ports = route.ports.clone();
    let plain = timed.fault.with_route(|route| *route = Route { ports, ..Route::default() });
    if let Fault::Flap { route, down, up } = plain {
        let fault = Fault::Cut { route, mode: Mode::Silent };
        return rounds(&resolved_fault(Does::Packets { pairs, fault }), down, down + up);
    }
    Ok(vec![resolved_fault(Does::Packets { pairs, fault: plain })])
}

/// Repeats an effect once per `period` until the fault ends. Each repetition has the duration `length`.
fn rounds(resolved_fault: &ResolvedFault, length: Span, period: Span) -> Result<Vec<ResolvedFault>, String> {
    if length < REACH || period.saturating_sub(length) < REACH {
        return Err("an export needs at least 1 s between two changes of a periodic fault".to_owned());
    }
    let mut rounds = Vec::new();
    let mut at = resolved_fault.at;
    while at < resolved_fault.end {
        rounds.push(ResolvedFault { at, end: (at + length).min(resolved_fault.end), ..resolved_fault.clone() });
        at += period;
    }
    Ok(rounds)
}

/// Returns the pairs of hosts that are each in a group but have no group in common.
fn partitioned_pairs(
    groups: &[Vec<Place>],
    scenario: &Scenario,
    host: &impl Fn(HostSelector) -> Option<HostId>,
) -> Result<Vec<(HostId, HostId)>, String> {
    let mut all: Vec<BTreeSet<HostId>> = Vec::new();
    for group in groups {
        let mut hosts = BTreeSet::new();
        for place in group {
            match *place {
                Place::Site(site) => hosts.extend(scenario.topology.hosts_of(site)),
                Place::Host(selector) => drop(hosts.insert(host(selector).ok_or(ROLE)?)),
            }
        }
        all.push(hosts);
    }
    let together = |a: &HostId, b: &HostId| all.iter().any(|group| group.contains(a) && group.contains(b));
    let hosts: BTreeSet<HostId> = all.iter().flatten().copied().collect();
    let pairs = hosts.iter().flat_map(|a| hosts.iter().map(move |b| (*a, *b)));
    Ok(pairs.filter(|(a, b)| a != b && !together(a, b)).collect())
}

/// Compresses host pairs into a few (senders, receivers, both directions) entries. Each entry stands for all pairs of
/// its senders and receivers.
pub(super) fn products(pairs: &[(HostId, HostId)]) -> Vec<(Vec<HostId>, Vec<HostId>, bool)> {
    let mut receivers: BTreeMap<HostId, BTreeSet<HostId>> = BTreeMap::new();
    for (from, to) in pairs {
        receivers.entry(*from).or_default().insert(*to);
    }
    let mut products: Vec<(BTreeSet<HostId>, BTreeSet<HostId>, bool)> = Vec::new();
    for (from, to) in receivers {
        match products.iter_mut().find(|(senders, known, _)| *known == to && !senders.contains(&from)) {
            Some((senders, ..)) => drop(senders.insert(from)),
            None => products.push((BTreeSet::from([from]), to, false)),
        }
    }
    let mut merged: Vec<(BTreeSet<HostId>, BTreeSet<HostId>, bool)> = Vec::new();
    for (from, to, _) in products {
        match merged.iter_mut().find(|(senders, receivers, both)| !*both && *senders == to && *receivers == from) {
            Some((.., both)) => *both = true,
            None => merged.push((from, to, false)),
        }
    }
    let list = |set: BTreeSet<HostId>| set.into_iter().collect();
    merged.into_iter().map(|(from, to, both)| (list(from), list(to), both)).collect()
}

/// Whether rolling back one effect would also end the other.
pub(super) fn holds(other: &ResolvedFault, resolved_fault: &ResolvedFault) -> bool {
    let kind = |fault: &Fault| std::mem::discriminant(fault);
    match (&other.does, &resolved_fault.does) {
        (Does::Process { process: a, .. }, Does::Process { process: b, .. }) => a == b,
        (Does::Host { host: a, fault: x }, Does::Host { host: b, fault: y }) => a == b && kind(x) == kind(y),
        (
            Does::Packets { pairs: a, fault: Fault::RouteLost { .. } },
            Does::Packets { pairs: b, fault: Fault::RouteLost { .. } },
        ) => a.iter().any(|pair| b.contains(pair)),
        _ => false,
    }
}

/// Returns the ports of a network fault.
pub(super) fn ports(fault: &Fault) -> Ports {
    fault.route().map(|route| route.ports.clone()).unwrap_or_default()
}
