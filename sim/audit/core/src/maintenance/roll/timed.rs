//! The same race for stops at fixed times: whether each restarted broker is back in the ISRs before a later stop.

use std::collections::BTreeMap;

use faultline_analysis::timeline::about;
use faultline_scenario::Scenario;
use faultline_scenario::fault::Fault;
use faultline_scenario::roll::Stop;
use faultline_scenario::schedule::{FOREVER, Planned};
use faultline_scenario::start::logs::{ActiveSegments, active_segments};
use faultline_scenario::supervisor::timers;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::lagging::Lagging;
use super::walk::{Absence, Course, Overlap, REJOIN, Return, SHUTDOWN, finite, rejoin_time};
use super::{Race, describe, doubt, name, stop};
use crate::maintenance::catch_up::{Copies, Speed};
use crate::maintenance::{Down, stops};
use crate::subject::Subject;

/// The stops of a schedule that have fixed times.
struct TimedStops<'a> {
    scenario: &'a Scenario,
    cluster: &'a Subject,
    copies: Copies<'a>,
    faults: Vec<(&'a Planned, Down)>,
    /// The servers that are down at the start of each fault.
    groups: Vec<Down>,
}

/// A broker's last restart.
#[derive(Clone, Copy)]
struct Restarted {
    /// The time at which it is in all its ISRs.
    back_at: Span,
    /// The time for which it has missed writes.
    missed: Span,
}

impl Race {
    /// Checks each stop that comes while a broker still copies the writes that it missed in an earlier one.
    pub(super) fn check_timed_stops(&mut self, scenario: &Scenario, cluster: &Subject) {
        let faults = stops::timed_stops(scenario, cluster.census.controller);
        if faults.windows(2).all(|pair| pair[0].0.at == pair[1].0.at) {
            return;
        }
        let groups = stops::down_together(scenario, &faults, cluster);
        let timed = TimedStops { scenario, cluster, copies: Copies::of(cluster), faults, groups };
        let mut lagging = Lagging::new(cluster);

        let slow = timed.follow(Speed::Slow);
        let mut has_doubt = false;
        for overlap in &slow.overlaps {
            let effect = lagging.effect(overlap, Speed::Slow);
            if effect.is_unsafe() {
                self.doubt.get_or_insert(doubt(cluster, "the schedule", &slow, overlap, &effect));
                self.longer_gap = Some(longer_gap(cluster, overlap));
                has_doubt = true;
                break;
            }
            if !effect.next_failure.is_empty() {
                self.lost_margin.get_or_insert(format!("the schedule may stop {}", stop(cluster, overlap)));
            }
        }
        if !has_doubt {
            return;
        }

        for overlap in &timed.follow(Speed::Fast).overlaps {
            let effect = lagging.effect(overlap, Speed::Fast);
            if effect.is_unsafe() {
                let (stop, harm) = (stop(cluster, overlap), describe(&effect));
                self.harm.get_or_insert(format!("The schedule stops {stop}, which leaves {harm}."));
                return;
            }
        }
    }
}

impl TimedStops<'_> {
    /// Returns the stops at which a broker has started again, but is not back in its ISRs.
    fn follow(&self, speed: Speed) -> Course {
        let segments = if self.faults.iter().any(|(_, own)| own.is_abrupt) {
            active_segments(self.scenario, &self.cluster.census, speed.estimate())
        } else {
            ActiveSegments::new()
        };

        let mut course = Course::default();
        let mut restarted: BTreeMap<BrokerId, Restarted> = BTreeMap::new();
        for ((planned, own), down) in self.faults.iter().zip(&self.groups) {
            // A node keeps serving during its hook, unless the hook ends early.
            let hook = self.hook(planned, own);
            let begins = if speed == Speed::Fast { planned.at + hook } else { planned.at };
            let mut absent = Vec::new();
            for (&node, last) in &restarted {
                if last.back_at > begins && !down.nodes.contains(&node) {
                    absent.push(Absence { node, starting: Span::ZERO, behind: last.back_at - begins });
                }
            }
            if !absent.is_empty() {
                let stopping = Vec::from_iter(down.nodes.iter().copied());
                course.overlaps.push(Overlap { stopping, absent, concurrent: Vec::new(), is_deferred: false });
            }
            if planned.duration == FOREVER {
                continue;
            }

            let downtime =
                stops::downtime(planned, self.scenario) + stops::kill_delay(planned, own, self.scenario, &segments);
            let is_slow = speed == Speed::Slow;
            // A restart counts its delay from the exit, and a stop its duration from the signal.
            let exit = match planned.fault {
                Fault::Restart { .. } if is_slow => hook + SHUTDOWN,
                _ => Span::ZERO,
            };
            for &node in &own.nodes {
                // A broker that stops again before it has caught up may still lack all that it missed before.
                let earlier = restarted.get(&node).filter(|last| is_slow && last.back_at > planned.at);
                let allowance = if is_slow { SHUTDOWN + REJOIN } else { Span::ZERO };
                let missed = earlier.map_or(Span::ZERO, |last| last.missed) + downtime + allowance;
                // By then, a fast broker may have made up for today's lag.
                let Some(copy) = self.copies.after(node, missed, is_slow, speed) else { continue };

                let back_at = planned.at + exit + downtime + rejoin_time(self.cluster, node, copy, speed);
                let back_at = earlier.map_or(back_at, |last| last.back_at.max(back_at));
                restarted.insert(node, Restarted { back_at, missed });
                course.returns.push(Return {
                    node,
                    copy: Some(copy),
                    back_after: None,
                    allowed: None,
                    min_ready: None,
                });
            }
        }
        course
    }

    /// Returns the longest hook that runs before a fault's nodes get their signal.
    fn hook(&self, planned: &Planned, own: &Down) -> Span {
        let kafka = &self.scenario.cluster.kafka;
        let stops =
            own.nodes.iter().filter_map(|id| Stop::by_fault(timers(kafka, *id), &planned.fault, planned.duration));
        stops.map(|stop| stop.hook).max().unwrap_or_default()
    }
}

/// Describes the wait after which even slow brokers are back before a stop.
fn longer_gap(cluster: &Subject, overlap: &Overlap) -> String {
    let absent = Vec::from_iter(overlap.absent.iter().map(|absence| absence.node));
    let verb = if absent.len() == 1 { "is" } else { "are" };
    let (absent, stopping) = (name(cluster, &absent), name(cluster, &overlap.stopping));
    let mut text = format!("Stop {stopping} only once {absent} {verb} back in the ISRs.");
    if let Some(delay) = overlap.absent.iter().map(|absence| absence.behind).max().and_then(finite) {
        text += &format!(" That can be {} later than planned.", about(delay));
    }
    text
}
