//! Upgrades a history of format 1, so that it has the same meaning as one in the current format.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::roles::Roles;
use faultline_analysis::timeline::scope;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::id::HostId;
use faultline_types::observation::ZkRole;

use super::history::{History, Saw};
use super::tasks;

/// Upgrades a history. Its entries must be in time order.
pub(super) fn upgrade(history: &mut History) {
    let schedule = Schedule::draw(&history.scenario, history.header.seed);
    end_periodic_faults(history, &schedule);
    mark_unreachable(history, &schedule);
}

fn scheduled<'a>(schedule: &'a Schedule, fault: u32, kind: &str) -> Option<&'a Timed> {
    schedule.faults.iter().find(|timed| timed.id.0 == fault && timed.fault.kind() == kind)
}

/// Moves the end of each periodic fault back to its scheduled end. If such a fault was between two cycles when it was
/// due to end, format 1 recorded its end only at the end of the whole fault phase.
fn end_periodic_faults(history: &mut History, schedule: &Schedule) {
    let mut due = BTreeMap::new();
    for entry in &mut history.entries {
        match &entry.saw {
            Saw::FaultBegins { fault, kind, .. } => {
                let is_periodic =
                    |it: &&Timed| matches!(it.fault, Fault::Flap { .. } | Fault::Gc { .. } | Fault::ClockStrobe { .. });
                if let Some(timed) = scheduled(schedule, *fault, kind).filter(is_periodic) {
                    due.insert(*fault, entry.at_us.saturating_add(timed.duration.as_ns() / 1_000));
                }
            }
            Saw::FaultEnds { fault } => entry.at_us = due.remove(fault).map_or(entry.at_us, |due| due.min(entry.at_us)),
            _ => {}
        }
    }
    history.entries.sort_by_key(|entry| entry.at_us);
}

/// Replaces the role `looking` with `unreachable` where the server probably did not respond. Format 1 used `looking`
/// for both. A missing response is the likely meaning while the server is paused, or while a fault affects the path
/// between the server and its observer.
fn mark_unreachable(history: &mut History, schedule: &Schedule) {
    let History { scenario, deployment, entries, .. } = history;
    let mut cut: BTreeMap<u32, Vec<(HostId, HostId)>> = BTreeMap::new();
    let mut paused = BTreeSet::new();
    for entry in entries {
        match &entry.saw {
            Saw::FaultBegins { fault, kind, .. } => {
                if let Some(timed) = scheduled(schedule, *fault, kind) {
                    let (scope, _) = scope::of(&timed.fault, scenario, deployment, &Roles::default());
                    if scope.silent || matches!(timed.fault, Fault::RouteLost { .. }) {
                        cut.insert(*fault, scope.links);
                    }
                }
            }
            Saw::FaultEnds { fault } => _ = cut.remove(fault),
            Saw::Paused => _ = paused.insert(entry.of.clone()),
            Saw::Resumed => _ = paused.remove(&entry.of),
            Saw::Role { role: ZkRole::Looking, .. } => {
                let Some(server) = deployment.named(&entry.of).and_then(|id| deployment.process(id)) else { continue };
                let host = server.host;
                let observer = tasks::observer_of(server.host, scenario, deployment);
                let is_cut = cut.values().flatten().any(|link| [(host, observer), (observer, host)].contains(link));
                if is_cut || paused.contains(&entry.of) {
                    entry.saw = Saw::Unreachable;
                }
            }
            _ => {}
        }
    }
}
