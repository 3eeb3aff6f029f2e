//! Follows the plan of a roll, and finds the stops at which an earlier node may not be back yet.
//!
//! Each node is given its longest start-up time, while the nodes after it take their shortest. A probe succeeds as
//! soon as it can, since the kubelet's ticker may have any phase.

use faultline_scenario::roll::{After, Before, Pace, Plan, Restart, Set};
use faultline_scenario::start::logs::{ActiveSegments, active_segments};
use faultline_scenario::supervisor::{Check, timers};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use crate::maintenance::catch_up::{CatchUp, Copies, Speed};
use crate::maintenance::{session, sizes};
use crate::subject::Subject;

/// Stands for the time of a copy that never ends. It is longer than any other, and sums with it do not overflow.
const NEVER: Span = Span::from_secs(1 << 32);
/// Allowance for closing the logs, after a controlled shutdown has taken a broker out of the ISRs.
pub(super) const SHUTDOWN: Span = Span::from_secs(5);
/// Allowance after a broker's listener opens, in which it learns its leaders, truncates its logs and is readmitted.
pub(super) const REJOIN: Span = Span::from_secs(5);
/// Time that a platform needs to notice that a pod is ready, and to send the next signal.
const REACTION: Span = Span::from_secs(1);

/// A node whose restart has ended, but that is not back yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Absence {
    pub(super) node: BrokerId,
    /// Time until it serves.
    pub(super) starting: Span,
    /// Time until it is in all its ISRs. It is never shorter.
    pub(super) behind: Span,
}

/// A stop at which earlier nodes are not back.
#[derive(Clone, Debug)]
pub(super) struct Overlap {
    pub(super) stopping: Vec<BrokerId>,
    /// The earlier nodes, in the order of their restarts; at least one.
    pub(super) absent: Vec<Absence>,
    /// The nodes that roll at the same time, so that any of them may be absent too.
    pub(super) concurrent: Vec<BrokerId>,
    /// Whether Strimzi defers the stop while a partition or the quorum needs the node.
    pub(super) is_deferred: bool,
}

/// The return of one node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Return {
    pub(super) node: BrokerId,
    /// Its copy; `None` for a dedicated controller.
    pub(super) copy: Option<CatchUp>,
    /// Time from its start until it is in all its ISRs; `None` if it never is.
    pub(super) back_after: Option<Span>,
    /// Time from its start until the next stop of its set; `None` if there is none, or if that waits for the ISRs.
    pub(super) allowed: Option<Span>,
    /// The `min_ready` with which it would be back in time, if its platform has that setting and if any would do.
    pub(super) min_ready: Option<Span>,
}

/// The course of one roll at one speed.
#[derive(Debug, Default)]
pub(super) struct Course {
    pub(super) returns: Vec<Return>,
    pub(super) overlaps: Vec<Overlap>,
    /// The longest wait for full ISRs, with the broker that it waits for.
    pub(super) longest_wait: Option<(Span, BrokerId)>,
    /// The nodes that are not back when the roll ends.
    pub(super) absent: Vec<Absence>,
    /// The longest time for which the restarts can take, without waits for the ISRs.
    pub(super) longest: Span,
}

struct Walk<'a> {
    cluster: &'a Subject,
    copies: &'a Copies<'a>,
    speed: Speed,
    /// The logs that an abrupt stop leaves to recover.
    segments: ActiveSegments,
    /// Whether the brokers still lack what they lack today.
    has_lag: bool,
    course: Course,
}

/// Follows a plan that begins while some nodes are `absent`.
pub(super) fn walk(plan: &Plan, cluster: &Subject, copies: &Copies<'_>, speed: Speed, absent: &[Absence]) -> Course {
    let segments = if plan.restarts().any(|restart| restart.stop.is_abrupt()) {
        active_segments(&cluster.scenario, &cluster.census, speed.estimate())
    } else {
        ActiveSegments::new()
    };

    let course = Course { absent: absent.to_vec(), ..Course::default() };
    let mut walk = Walk { cluster, copies, speed, segments, has_lag: true, course };
    for stage in &plan.stages {
        let earlier = std::mem::take(&mut walk.course.absent);
        for set in &stage.sets {
            let is_other = |node: &BrokerId| set.restarts.iter().all(|own| own.node != *node);
            let others = Vec::from_iter(stage.restarts().map(|restart| restart.node).filter(is_other));
            let absent = walk.follow(set, &others, earlier.clone());
            walk.course.absent.extend(absent);
        }
    }
    walk.course
}

/// Lets time pass, and drops the nodes that are back.
pub(super) fn pass(absent: &mut Vec<Absence>, time: Span) {
    for absence in &mut *absent {
        absence.starting = absence.starting.saturating_sub(time);
        absence.behind = absence.behind.saturating_sub(time);
    }
    absent.retain(|absence| absence.behind > Span::ZERO);
}

/// Returns a time, unless it stems from a copy that never ends.
pub(super) fn finite(time: Span) -> Option<Span> {
    if time < NEVER / 2 { Some(time) } else { None }
}

/// Returns the time from the moment at which a broker serves until it is in all its ISRs.
pub(super) fn rejoin_time(cluster: &Subject, node: BrokerId, copy: CatchUp, speed: Speed) -> Span {
    let Some(duration) = copy.duration else { return NEVER };
    if speed != Speed::Slow {
        return duration;
    }
    // A partition that a fetcher gains must wait for the fetch in flight.
    let broker = cluster.scenario.cluster.kafka.broker(node);
    let poll = Span::from_ms(broker.map_or(0, |broker| broker.config.replica_fetch_wait_max_ms.into()));
    // Even with measured rates, real copies were only within a factor of 1.5 (docs/findings/validation.md).
    duration + duration / 2 + REJOIN + poll
}

impl Walk<'_> {
    /// Follows one set, and returns the nodes that are absent at its end. `others` roll at the same time.
    fn follow(&mut self, set: &Set, others: &[BrokerId], mut absent: Vec<Absence>) -> Vec<Absence> {
        let width = set.pace.width();
        let is_window = matches!(set.pace, Pace::Window(_));
        for (index, batch) in set.restarts.chunks(width).enumerate() {
            let (earlier, later) = (&set.restarts[..index * width], &set.restarts[index * width + batch.len()..]);
            let stopping = Vec::from_iter(batch.iter().map(|restart| restart.node));
            // A node keeps serving during its hook.
            pass(&mut absent, batch.iter().map(|restart| restart.stop.hook).min().unwrap_or_default());
            absent.retain(|absence| !stopping.contains(&absence.node));

            if !absent.is_empty() {
                let mut concurrent = Vec::new();
                if self.speed == Speed::Slow {
                    concurrent.extend(others);
                    // A window moves on with any pod, so a slow one may stay in it for long.
                    if is_window {
                        concurrent.extend(earlier.iter().map(|restart| restart.node));
                    }
                }
                let is_deferred = batch[0].before == Before::Spared;
                self.course.overlaps.push(Overlap { stopping, absent: absent.clone(), concurrent, is_deferred });
            }

            // The pods of a batch start one by one, lowest id first. Those of a window start together.
            let mut queued = Span::ZERO;
            for (position, restart) in batch.iter().rev().enumerate() {
                if !is_window || position == 0 {
                    pass(&mut absent, self.shortest(restart));
                }
                absent.push(self.restart(restart, queued, later.first()));
                if !is_window {
                    queued += self.longest(restart);
                }
                self.course.longest += restart.stop.deadline() + self.longest(restart);

                if restart.ensures_full_isrs() {
                    self.await_full_isrs(&std::mem::take(&mut absent));
                }
            }
            pass(&mut absent, Span::ZERO);
            // By the second stop, a fast broker may have made up for today's lag.
            self.has_lag &= self.speed != Speed::Fast;
        }
        absent
    }

    /// Records the return of a node that starts `queued` after its exit. Returns its state when its restart ends.
    fn restart(&mut self, restart: &Restart, queued: Span, next: Option<&Restart>) -> Absence {
        let node = restart.node;
        let (launch, recovery) = (self.launch(node).1, self.recovery(restart));
        let serving = launch + recovery;
        let allowance = if self.speed == Speed::Slow { SHUTDOWN + REJOIN } else { Span::ZERO };
        let copy = self.copies.after(node, queued + serving + allowance, self.has_lag, self.speed);
        let back_after = serving + copy.map_or(Span::ZERO, |copy| rejoin_time(self.cluster, node, copy, self.speed));

        let mut held = self.held(restart, launch, recovery);
        let ignores_isrs = |next: &&Restart| !restart.ensures_full_isrs() && next.before != Before::Spared;
        let allowed = next.filter(ignores_isrs).map(|next| held + next.stop.hook);
        let min_ready = match restart.after {
            After::Available { min_ready } => finite((back_after + min_ready).saturating_sub(held)),
            After::Joined | After::Cluster(_) => None,
        };
        self.course.returns.push(Return { node, copy, back_after: finite(back_after), allowed, min_ready });

        if self.speed == Speed::Fast {
            held += REACTION;
        }
        Absence { node, starting: serving.saturating_sub(held), behind: back_after.saturating_sub(held) }
    }

    fn await_full_isrs(&mut self, absent: &[Absence]) {
        let mut waits = Vec::from_iter(absent.iter().map(|absence| (absence.behind, absence.node)));
        if std::mem::take(&mut self.has_lag) {
            for broker in self.cluster.scenario.cluster.kafka.initial_brokers() {
                let Some(copy) = self.copies.after(broker.id, Span::ZERO, true, self.speed) else { continue };
                if copy.bytes > 0 {
                    waits.push((copy.duration.unwrap_or(NEVER).saturating_sub(self.course.longest), broker.id));
                }
            }
        }
        self.course.longest_wait = self.course.longest_wait.max(waits.into_iter().max());
    }

    /// Returns the shortest and the longest start-up time of a node.
    fn launch(&self, node: BrokerId) -> (Span, Span) {
        let scenario = &self.cluster.scenario;
        if scenario.cluster.kafka.broker(node).is_some() {
            return scenario.broker_restart_time();
        }
        // A simulated controller starts at once by default, but a real one is a JVM like a broker.
        let longest = if self.speed == Speed::Slow { scenario.broker_restart_time().1 } else { scenario.start_up.1 };
        (scenario.start_up.0, longest)
    }

    /// Returns the time that a kill adds to a start: the wait for the old session, and the log recovery.
    fn recovery(&self, restart: &Restart) -> Span {
        if !restart.stop.is_abrupt() {
            return Span::ZERO;
        }
        let scenario = &self.cluster.scenario;
        let logs = sizes::recovery(scenario, &self.segments, restart.node);
        session::delay(scenario, restart.node, Span::ZERO) + logs.map_or(Span::ZERO, |logs| logs.duration_ns)
    }

    /// Returns the shortest time from a node's start until its restart ends, if it needs these times to serve.
    fn held(&self, restart: &Restart, launch: Span, recovery: Span) -> Span {
        let After::Available { min_ready } = restart.after else { return launch + recovery };
        let kafka = &self.cluster.scenario.cluster.kafka;
        let probes = timers(kafka, restart.node).into_iter().flat_map(|timers| [timers.startup, timers.readiness]);

        let mut ready = Span::ZERO;
        for probe in probes.flatten() {
            let succeeds = match probe.check {
                Check::Process | Check::Jvm => Span::ZERO,
                Check::ControllerListener if kafka.is_controller(restart.node) => launch,
                Check::ControllerListener | Check::Listener | Check::Running => launch + recovery,
            };
            ready = ready.max(succeeds).max(probe.initial_delay);
        }
        ready + min_ready
    }

    /// Returns the shortest time from a node's start until its restart ends.
    fn shortest(&self, restart: &Restart) -> Span {
        // The recovery that is slow for one broker may be quick for the next.
        let recovery = if self.speed == Speed::Slow { Span::ZERO } else { self.recovery(restart) };
        self.held(restart, self.launch(restart.node).0, recovery)
    }

    /// Returns the longest such time, with probes that have just missed the moment.
    fn longest(&self, restart: &Restart) -> Span {
        let timers = timers(&self.cluster.scenario.cluster.kafka, restart.node);
        let probes = timers.into_iter().flat_map(|timers| [timers.startup, timers.readiness]).flatten();
        let held = self.held(restart, self.launch(restart.node).1, self.recovery(restart));
        probes.fold(held, |sum, probe| sum + probe.period)
    }
}
