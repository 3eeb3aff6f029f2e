//! Schedule mutation: moves, resizes, adds, removes or retargets faults, or aligns them with events of an earlier run.

use std::borrow::Cow;

use faultline_types::id::ClusterId;
use faultline_types::random::Random;
use faultline_types::time::Span;

use crate::chaos::{ChaosProfile, Weights};
use crate::fault::{Fault, HostSelector, ProcessSelector};
use crate::scenario::Scenario;
use crate::schedule::{Planned, Schedule, Timed};

/// Maximum number of faults; more would mask each other.
const MAX_FAULTS: usize = 24;
/// Minimum time by which a fault is moved. The maximum is the length of the fault phase.
const MIN_SHIFT: Span = Span::from_ms(20);
/// Offset of an aligned fault from its event, equally likely before or after it.
const NEAR: (Span, Span) = (Span::from_ms(1), Span::from_secs(3));

/// Inputs to a mutation.
#[derive(Clone, Copy, Debug)]
pub struct Material<'a> {
    /// The scenario. New faults take their durations and severities from its chaos profile.
    pub scenario: &'a Scenario,
    /// Kinds that a new fault may have although the profile leaves them out.
    pub every_kind: &'a Weights,
    /// Times of notable events in the run of the schedule being mutated, relative to the end of the warm-up.
    pub moments: &'a [Span],
    /// Another schedule for the same scenario.
    pub other: Option<&'a Schedule>,
}

#[derive(Clone, Copy)]
enum Change {
    Move,
    Resize,
    Add,
    Drop,
    Splice,
    Retarget,
    Align,
    AddAligned,
}

/// Relative frequency of each mutation. Aligning a fault with an event is favoured, since random timing rarely achieves
/// that.
const CHANGES: [(Change, u64); 8] = [
    (Change::Move, 10),
    (Change::Resize, 12),
    (Change::Add, 12),
    (Change::Drop, 8),
    (Change::Splice, 10),
    (Change::Retarget, 12),
    (Change::Align, 18),
    (Change::AddAligned, 18),
];

/// Applies one to four random mutations to `parent`.
pub fn mutate(parent: &Schedule, material: Material<'_>, random: &mut Random) -> Schedule {
    let mut faults: Vec<Planned> = parent.faults.iter().map(Timed::planned).collect();
    let changes = 1 + random.weighted(&[40, 30, 20, 10]);
    for _ in 0..changes {
        let change = CHANGES[random.weighted(&CHANGES.map(|(_, weight)| weight))].0;
        apply(change, &mut faults, material, random);
    }
    if faults.is_empty() {
        add(&mut faults, material, random);
    }
    faults.truncate(MAX_FAULTS);
    let phase = material.scenario.phases.faults;
    faults.iter_mut().for_each(|planned| fit(planned, phase));
    Schedule::new(faults)
}

fn apply(change: Change, faults: &mut Vec<Planned>, material: Material<'_>, random: &mut Random) {
    let phase = material.scenario.phases.faults;
    let chosen = |random: &mut Random| random.below(faults.len().max(1) as u64) as usize;
    match change {
        Change::Add => add(faults, material, random),
        Change::Splice => splice(faults, material, random),
        Change::AddAligned => {
            let before = faults.len();
            add(faults, material, random);
            faults[before..].iter_mut().for_each(|planned| align(planned, material.moments, random));
        }
        _ if faults.is_empty() => {}
        Change::Drop => {
            let index = chosen(random);
            faults.remove(index);
        }
        Change::Move => {
            let index = chosen(random);
            let longest = phase.max(MIN_SHIFT).as_ns();
            let by = Span::from_ns(random.log_uniform(MIN_SHIFT.as_ns(), longest));
            let fault = &mut faults[index];
            fault.at = if random.chance(1, 2) { fault.at + by } else { fault.at.saturating_sub(by) };
        }
        Change::Resize => {
            let index = chosen(random);
            let fault = &mut faults[index];
            // From a quarter to four times as long.
            let duration = if fault.is_permanent() { phase } else { fault.duration };
            fault.duration = duration.scaled(random.log_uniform(16, 256), 64);
        }
        Change::Retarget => {
            let index = chosen(random);
            let fault = &mut faults[index];
            fault.fault = retarget(&fault.fault, &seen_from(material.scenario, fault.cluster), random);
        }
        Change::Align => {
            let index = chosen(random);
            align(&mut faults[index], material.moments, random);
        }
    }
}

/// Adds a fault. In half of the cases, kinds that the configuration has disabled are eligible too; otherwise a bug that
/// needs two kinds which no configuration combines would never be found. In half of the cases, the new fault shares a
/// target with an existing one.
fn add(faults: &mut Vec<Planned>, material: Material<'_>, random: &mut Random) {
    let Some(profile) = &material.scenario.chaos else { return };
    // With a fresh seed, the fault number does not matter.
    let seed = random.word();
    let mut new = if random.chance(1, 2) && !material.every_kind.is_empty() {
        let weights = material.every_kind.clone();
        ChaosProfile { weights, ..profile.clone() }.fault(material.scenario, seed, 1)
    } else {
        profile.fault(material.scenario, seed, 1)
    };
    if random.chance(1, 2) {
        let targets: Vec<_> =
            faults.iter().filter_map(|planned| Some((planned.cluster, target(&planned.fault)?))).collect();
        if !targets.is_empty() {
            let (cluster, same) = *random.pick(&targets);
            let scenario = seen_from(material.scenario, cluster);
            new.iter_mut().filter(|planned| !planned.names_by_cluster() || planned.cluster == cluster).for_each(
                |planned| {
                    (planned.fault, planned.cluster) = (with_target(&planned.fault, same, &scenario), cluster);
                },
            );
        }
    }
    faults.extend(new);
}

/// Returns the process that a fault targets, directly or through its host.
fn target(fault: &Fault) -> Option<ProcessSelector> {
    fault.process().or_else(|| match fault.host() {
        Some(HostSelector::Of(process)) => Some(process),
        _ => None,
    })
}

/// Returns the scenario with `cluster` as the current cluster.
fn seen_from(scenario: &Scenario, cluster: ClusterId) -> Cow<'_, Scenario> {
    match scenario.others.is_empty() {
        true => Cow::Borrowed(scenario),
        false => Cow::Owned(scenario.seen_from(cluster)),
    }
}

/// Retargets the fault at `process` or its host, if that is a valid target for it.
fn with_target(fault: &Fault, process: ProcessSelector, scenario: &Scenario) -> Fault {
    if targets_brokers_only(fault, scenario) && scenario.is_in_ensemble(process)
        || changes_voter_set(fault) && !scenario.is_in_ensemble(process)
    {
        fault.clone()
    } else if fault.process().is_some() {
        fault.with_process(process)
    } else if fault.host().is_some() {
        fault.with_host(HostSelector::Of(process))
    } else {
        fault.clone()
    }
}

/// Returns whether a generated fault may only target brokers.
fn targets_brokers_only(fault: &Fault, scenario: &Scenario) -> bool {
    matches!(fault, Fault::AuthFailed { .. } | Fault::DamageIndexes { .. })
        || matches!(fault, Fault::LoseDisk { .. }) && scenario.cluster.kafka.is_kraft()
}

/// Returns whether a generated fault changes the voter set.
fn changes_voter_set(fault: &Fault) -> bool {
    matches!(fault, Fault::AddController { .. } | Fault::RemoveController { .. })
}

/// Replaces the faults on one side of a random time with those of the other schedule.
fn splice(faults: &mut Vec<Planned>, material: Material<'_>, random: &mut Random) {
    let Some(other) = material.other else { return };
    let at = random.span(Span::ZERO, material.scenario.phases.faults);
    let first_half = random.chance(1, 2);
    faults.retain(|planned| (planned.at < at) == first_half);
    let theirs = other.faults.iter().filter(|timed| (timed.at < at) != first_half);
    faults.extend(theirs.map(Timed::planned));
}

/// Moves the fault's start or end close to one of `moments`.
fn align(planned: &mut Planned, moments: &[Span], random: &mut Random) {
    if moments.is_empty() {
        return;
    }
    let moment = *random.pick(moments);
    let off = Span::from_ns(random.log_uniform(NEAR.0.as_ns(), NEAR.1.as_ns()));
    let near = if random.chance(1, 2) { moment + off } else { moment.saturating_sub(off) };
    if random.chance(3, 4) {
        planned.at = near;
    } else if near > planned.at {
        planned.duration = near - planned.at;
    }
}

/// Gives the fault a different target or direction.
fn retarget(fault: &Fault, scenario: &Scenario, random: &mut Random) -> Fault {
    let brokers = scenario.cluster.kafka.brokers.iter().map(|broker| ProcessSelector::Broker(broker.id));
    let mut targets: Vec<ProcessSelector> = brokers.collect();
    if scenario.cluster.has_kafka() {
        // In KRaft mode the controller is added below, as the ensemble leader.
        targets.extend((!scenario.cluster.kafka.is_kraft()).then_some(ProcessSelector::Controller));
        let partitions: Vec<_> = scenario.workload.all_partitions().collect();
        targets.push(ProcessSelector::LeaderOf(*random.pick(&partitions)));
    }
    if !targets_brokers_only(fault, scenario) {
        targets.push(scenario.ensemble_leader());
        targets.extend(scenario.ensemble().into_iter().map(|member| member.process));
    }
    if targets.is_empty() {
        return fault.clone();
    }
    let target = *random.pick(&targets);
    if fault.process().is_some() || fault.host().is_some() {
        with_target(fault, target, scenario)
    } else {
        fault.with_route(|route| match random.below(2) {
            0 => route.both_ways = !route.both_ways,
            _ => std::mem::swap(&mut route.from, &mut route.to),
        })
    }
}

/// Clamps the fault to the fault phase and rounds its times to milliseconds. Caps its grace period and delay at its
/// duration.
fn fit(planned: &mut Planned, phase: Span) {
    let whole = |span: Span| Span::from_ms(span.as_ms());
    if planned.is_permanent() {
        planned.at = whole(planned.at).min(phase);
        return;
    }
    planned.duration = whole(planned.duration).max(Span::from_ms(1)).min(phase);
    planned.at = whole(planned.at).min(phase - planned.duration);
    let longest = planned.duration;
    match &mut planned.fault {
        Fault::Stop { grace, .. } => *grace = (*grace).min(longest),
        Fault::Restart { grace, delay, .. } => {
            *grace = (*grace).min(longest);
            *delay = (*delay).min(longest - *grace);
        }
        _ => {}
    }
}
