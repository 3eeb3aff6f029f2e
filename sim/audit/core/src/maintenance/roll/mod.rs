//! The race between a roll and its brokers: whether each is back in the ISRs before the next one stops.
//!
//! `walk` follows the plan at three speeds, and `lagging` checks each stop at which an earlier node is not back. A harm at
//! the fastest speed is certain, and one at only the slowest is a doubt. `timed` does the same for stops at fixed times.

mod lagging;
mod timed;
mod walk;

use std::borrow::Cow;
use std::collections::BTreeSet;

use faultline_analysis::timeline::{about, many, size};
use faultline_scenario::Scenario;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::operation::{self, Operation};
use faultline_scenario::roll::Plan;
use faultline_scenario::supervisor::{Platform, own_key, timers};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;
use serde::Serialize;

use self::lagging::Lagging;
use self::walk::{Absence, Course, Overlap, Return, finite, pass, walk};
use super::catch_up::{CatchUp, Copies, Speed, assumed_rate};
use super::{Condition, Effect, stops};
use crate::subject::Subject;

const SPEEDS: [Speed; 3] = [Speed::Fast, Speed::Expected, Speed::Slow];
/// A recommended `min_ready` is a multiple of this.
const ROUNDING: Span = Span::from_secs(10);

/// The return of the broker that has the least time to spare, in all rolls of a schedule.
#[derive(Clone, Debug, Serialize)]
pub struct RollTiming {
    /// The broker.
    pub broker: BrokerId,
    /// The bytes that it lacks at its return.
    pub missed_bytes: u64,
    /// Time from its start until it is in all its ISRs, at the assumed rates; `None` if it never is.
    pub catch_up_ns: Option<Span>,
    /// The shortest time from its start until the next stop; `None` if the roll waits for the ISRs, or has ended.
    pub next_stop_ns: Option<Span>,
    /// The `min_ready` that would make an unsafe or doubtful roll wait long enough.
    pub min_ready_ns: Option<Span>,
    /// The name of that setting in the user's own file.
    pub min_ready_key: Option<String>,
    /// The node that needs the longest wait.
    #[serde(skip)]
    pub(crate) min_ready_node: Option<BrokerId>,
    /// Whether that setting is for a `Parallel` StatefulSet, in which Kubernetes before 1.34 ignores it.
    #[serde(skip)]
    pub is_parallel: bool,
    /// Its copy.
    #[serde(skip)]
    pub copy: CatchUp,
}

/// The results for all rolls of a schedule.
#[derive(Clone, Debug, Default)]
pub(super) struct Race {
    /// The figures; `None` if no roll restarts a broker.
    pub(super) timing: Option<RollTiming>,
    /// A sentence on a harm that even the fastest copy does not prevent.
    pub(super) harm: Option<String>,
    /// A clause on a harm that depends on assumed rates, or on a few seconds.
    pub(super) doubt: Option<String>,
    /// A clause on a stop that leaves no margin, because an earlier broker may not be back.
    pub(super) lost_margin: Option<String>,
    /// The brokers that get no time for a controlled shutdown.
    pub(super) killed: Vec<BrokerId>,
    /// A sentence on the time to leave between two stops at fixed times.
    pub(super) longer_gap: Option<String>,
    min_ready: Option<LongerWait>,
}

/// The `min_ready` with which a roll would wait long enough.
#[derive(Clone, Debug)]
struct LongerWait {
    /// The name of the setting in the user's own file.
    key: String,
    value: Span,
    node: BrokerId,
    /// Whether any of the nodes that need it is in a `Parallel` StatefulSet.
    is_parallel: bool,
}

/// One roll, in the cluster that the earlier steps leave.
struct Roll<'a> {
    cluster: &'a Subject,
    timeout: Span,
    fast: Course,
    expected: Course,
    slow: Course,
}

impl Race {
    /// Follows each roll of a schedule, whose stops have these `effects` by themselves.
    ///
    /// # Errors
    /// A step cannot succeed.
    pub(super) fn of(scenario: &Scenario, today: &Subject, effects: &[Effect]) -> Result<Self, String> {
        let mut race = Self::default();
        let mut absent: [Vec<Absence>; 3] = Default::default();
        // The latest time at which the previous roll ends.
        let mut ended = Span::ZERO;
        for (index, planned) in scenario.faults.iter().enumerate() {
            let Some(operation) = planned.fault.operation() else { continue };
            if matches!(operation, Operation::Wait { until: operation::Condition::NoUnderReplicated, .. }) {
                absent = Default::default();
            }
            let Some(step) = stops::roll_of(operation, scenario) else { continue };

            let mut cluster = Cow::Borrowed(today);
            if index > 0 {
                let earlier = Scenario { faults: scenario.faults[..index].to_vec(), ..scenario.clone() };
                cluster = today.after_steps(&earlier)?.map_or(cluster, Cow::Owned);
            }
            let plan = Plan::of(&cluster.scenario.cluster.kafka, &step, cluster.census.controller);
            race.check_kills(&plan, &cluster);

            let copies = Copies::of(&cluster);
            let [fast, expected, slow] = std::array::from_fn(|at| {
                pass(&mut absent[at], planned.at.saturating_sub(ended));
                let course = walk(&plan, &cluster, &copies, SPEEDS[at], &absent[at]);
                absent[at].clone_from(&course.absent);
                course
            });
            ended = ended.max(planned.at) + slow.longest;

            let roll = Roll { cluster: &cluster, timeout: step.timeout, fast, expected, slow };
            race.add_figures(&roll);
            race.check_waits(&roll);
            for &broker in effects.iter().flat_map(|effect| &effect.deferral).flat_map(|it| &it.missing) {
                race.check_deferral(&roll, broker, &copies);
            }
            if !effects.iter().any(Effect::is_unsafe) {
                race.check_overlaps(&roll);
            }
        }

        if !effects.iter().any(Effect::is_unsafe) {
            race.check_timed_stops(scenario, today);
        }

        // No wait makes up for a kill.
        if race.killed.is_empty()
            && let (Some(timing), Some(wait)) = (&mut race.timing, race.min_ready.take())
        {
            (timing.min_ready_key, timing.min_ready_ns) = (Some(wait.key), Some(wait.value));
            (timing.min_ready_node, timing.is_parallel) = (Some(wait.node), wait.is_parallel);
        }
        Ok(race)
    }

    /// Checks that each broker has the time to hand over. A simulated one may need only a millisecond.
    fn check_kills(&mut self, plan: &Plan, cluster: &Subject) {
        let kafka = &cluster.scenario.cluster.kafka;
        for restart in plan.restarts().filter(|it| it.stop.is_abrupt() && kafka.broker(it.node).is_some()) {
            let (node, grace) = (restart.node, about(restart.stop.grace));
            self.killed.push(node);
            self.harm.get_or_insert_with(|| {
                format!(
                    "The roll gives broker {node} only {grace} to shut down ({}). After SIGKILL, its partitions have no \
                     leader until its session expires.",
                    own_key(kafka, node, "grace")
                )
            });
        }
    }

    fn add_figures(&mut self, roll: &Roll<'_>) {
        // A broker whose time is limited matters more than a slower one that the roll waits for.
        let urgency = |back: Option<Span>, allowed: Option<Span>| {
            let back = i128::from(back.unwrap_or(Span::MAX).as_ns());
            (allowed.is_some(), back - i128::from(allowed.unwrap_or_default().as_ns()))
        };
        for &Return { node, copy, back_after, allowed, .. } in &roll.expected.returns {
            let Some(copy) = copy else { continue };
            if let Some(doubt) = copy.doubt(node) {
                self.doubt.get_or_insert(doubt);
            }
            let tightest = self.timing.as_ref().map(|it| urgency(it.catch_up_ns, it.next_stop_ns));
            if Some(urgency(back_after, allowed)) > tightest {
                self.timing = Some(RollTiming {
                    broker: node,
                    missed_bytes: copy.bytes,
                    catch_up_ns: back_after,
                    next_stop_ns: allowed,
                    min_ready_ns: None,
                    min_ready_key: None,
                    min_ready_node: None,
                    is_parallel: false,
                    copy,
                });
            }
        }
    }

    /// Checks that each wait for full ISRs ends in time. A timeout harms no partition, so the slowest speed is not used.
    fn check_waits(&mut self, roll: &Roll<'_>) {
        if let Some((wait, broker)) = roll.fast.longest_wait.filter(|(wait, _)| *wait > roll.timeout) {
            self.harm.get_or_insert(format!("The roll would time out: {}.", roll.too_long(broker, wait)));
        }
        let Some((wait, broker)) = roll.expected.longest_wait else { return };
        if wait > roll.timeout {
            self.doubt.get_or_insert(roll.may_time_out(broker, wait));
        }

        let stopped = roll.cluster.census.stopped(&roll.cluster.scenario);
        let kafka = &roll.cluster.scenario.cluster.kafka;
        for topic in &roll.cluster.census.topics {
            for (number, partition) in topic.placement.iter().enumerate() {
                let is_gone = |id: &&BrokerId| stopped.contains(id) || kafka.broker(**id).is_none();
                let gone = partition.out_of_sync.iter().filter(is_gone);
                let mut stuck = partition.impaired.iter().map(|(id, _)| id).chain(gone);
                if let Some(id) = stuck.find(|id| partition.by_kind().0.contains(id)) {
                    self.doubt.get_or_insert(format!(
                        "the roll waits for full ISRs, but broker {id} is not catching up on {}-{number}.",
                        topic.name
                    ));
                    return;
                }
            }
        }
    }

    /// Checks that Strimzi's wait for a broker that is behind today ends in time.
    fn check_deferral(&mut self, roll: &Roll<'_>, broker: BrokerId, copies: &Copies<'_>) {
        if let Some(wait) = copies.of_lag(broker).and_then(|copy| copy.duration).filter(|wait| *wait > roll.timeout) {
            self.doubt.get_or_insert(roll.may_time_out(broker, wait));
        }
    }

    fn check_overlaps(&mut self, roll: &Roll<'_>) {
        if roll.slow.overlaps.is_empty() {
            return;
        }
        let mut lagging = Lagging::new(roll.cluster);

        // Strimzi waits where another platform would do harm, so only its timeout matters.
        for overlap in roll.expected.overlaps.iter().filter(|overlap| overlap.is_deferred) {
            let slowest = overlap.absent.iter().map(|absence| (absence.behind, absence.node)).max();
            if let Some((wait, broker)) = slowest.filter(|(wait, _)| *wait > roll.timeout)
                && lagging.effect(overlap, Speed::Expected).is_unsafe()
            {
                self.doubt.get_or_insert(roll.may_time_out(broker, wait));
                break;
            }
        }

        let mut first_doubt = None;
        for overlap in &roll.slow.overlaps {
            if overlap.is_deferred && self.lost_margin.is_some() {
                continue;
            }
            let effect = lagging.effect(overlap, Speed::Slow);
            if effect.is_unsafe() && !overlap.is_deferred {
                first_doubt = Some(doubt(roll.cluster, "the roll", &roll.slow, overlap, &effect));
                break;
            }
            if effect.is_unsafe() || !effect.next_failure.is_empty() {
                self.lost_margin.get_or_insert(format!("the roll may stop {}", stop(roll.cluster, overlap)));
            }
        }
        let Some(doubt) = first_doubt else { return };
        self.doubt.get_or_insert(doubt);
        if self.min_ready.is_none() {
            self.min_ready = roll.min_ready();
        }

        for overlap in roll.fast.overlaps.iter().filter(|overlap| !overlap.is_deferred) {
            let effect = lagging.effect(overlap, Speed::Fast);
            if effect.is_unsafe() {
                let (stop, harm) = (stop(roll.cluster, overlap), describe(&effect));
                self.harm.get_or_insert(format!("The roll can stop {stop}, which leaves {harm}."));
                break;
            }
        }
    }
}

impl Roll<'_> {
    /// Returns the setting and the value with which every node is back before the next stop, at the slowest speed.
    fn min_ready(&self) -> Option<LongerWait> {
        let absent = self.slow.overlaps.iter().filter(|it| !it.is_deferred).flat_map(|overlap| &overlap.absent);
        let late = BTreeSet::from_iter(absent.map(|absence| absence.node));
        let mut longest = None;
        for own in self.slow.returns.iter().filter(|own| late.contains(&own.node)) {
            longest = longest.max(Some((own.min_ready?, own.node)));
        }

        let (needed, node) = longest?;
        let kafka = &self.cluster.scenario.cluster.kafka;
        let mut all_timers = late.iter().filter_map(|id| timers(kafka, *id));
        Some(LongerWait {
            key: own_key(kafka, node, "min_ready"),
            node,
            value: ROUNDING * needed.as_ns().div_ceil(ROUNDING.as_ns()),
            is_parallel: all_timers.any(|own| own.platform == Platform::StatefulSet && own.is_parallel),
        })
    }

    fn too_long(&self, broker: BrokerId, wait: Span) -> String {
        let Some(wait) = finite(wait) else { return format!("broker {broker} never catches up") };
        format!("broker {broker} needs {} to catch up, and the step's timeout is {}", about(wait), about(self.timeout))
    }

    fn may_time_out(&self, broker: BrokerId, wait: Span) -> String {
        let why = self.too_long(broker, wait);
        format!("the roll may time out: at the assumed rates, {why}. Raise it, or pass --set start.copy_rate.")
    }
}

/// Describes an overlap: `broker 2 while broker 3 is still catching up`.
fn stop(cluster: &Subject, overlap: &Overlap) -> String {
    let absent = Vec::from_iter(overlap.absent.iter().map(|absence| absence.node));
    let verb = if absent.len() == 1 { "is" } else { "are" };
    let is_starting = overlap.absent.iter().all(|absence| absence.starting > Span::ZERO);
    let state = if is_starting { "starting" } else { "catching up" };
    format!("{} while {} {verb} still {state}", name(cluster, &overlap.stopping), name(cluster, &absent))
}

fn name(cluster: &Subject, nodes: &[BrokerId]) -> String {
    let are_brokers = nodes.iter().all(|id| cluster.scenario.cluster.kafka.broker(*id).is_some());
    let noun = if are_brokers { "broker" } else { "node" };
    let ids = Vec::from_iter(BTreeSet::from_iter(nodes).iter().map(ToString::to_string));
    match &ids[..] {
        [only] => format!("{noun} {only}"),
        [first, second] => format!("{noun}s {first} and {second}"),
        _ => format!("{noun}s {}", first_few(&ids)),
    }
}

/// Describes a harm that the `actor` does at the slowest speed, with what would settle it.
fn doubt(cluster: &Subject, actor: &str, slow: &Course, overlap: &Overlap, effect: &Effect) -> String {
    let brokers = cluster.scenario.cluster.kafka.initial_brokers().count();
    let is_guessed = |name: &String| {
        let topic = cluster.topic(name);
        topic.is_some_and(|topic| topic.placement.is_empty() && usize::from(topic.replication_factor) < brokers)
    };
    let mut topics = effect.affected.values().flat_map(|partitions| partitions.keys());

    // A copy that takes only a moment is not the reason.
    let is_absent = |it: &&Return| overlap.absent.iter().any(|absence| absence.node == it.node);
    let mut copies = slow.returns.iter().filter(is_absent).filter_map(|it| it.copy);
    let reason = match copies.find(|copy| copy.duration.is_none_or(|time| time > Span::from_secs(1))) {
        _ if !effect.affected.is_empty() && topics.all(is_guessed) => {
            "Their replicas are unknown: use --bootstrap-server.".to_owned()
        }
        Some(copy) if copy.is_assumed => {
            let [slow, fast] = [Speed::Slow, Speed::Fast].map(|speed| size(assumed_rate(copy.load, speed)));
            let remedy = "measure it, and pass --set start.copy_rate";
            format!("The copy rate may be anything from {slow}/s to {fast}/s: {remedy}.")
        }
        Some(copy) => format!("Its wait leaves too little margin for a copy at {}.", copy.describe_rate()),
        None => {
            "Its wait leaves no margin for a slow start, or for the seconds in which a real broker rejoins.".to_owned()
        }
    };
    format!("{actor} may stop {}, which could leave {}. {reason}", stop(cluster, overlap), describe(effect))
}

/// Describes the worst harm of an effect: `3 partitions of orders below min ISR`.
fn describe(effect: &Effect) -> String {
    let Some((condition, partitions)) = effect.affected.first_key_value() else {
        let harm =
            if effect.stranded.is_empty() { "the quorum without a majority" } else { "brokers without a controller" };
        return harm.to_owned();
    };
    let count = many(partitions.values().map(|numbers| numbers.len() as u64).sum(), "partition");
    let state = match condition {
        Condition::UncleanElection => "to an unclean election",
        Condition::Offline => "offline",
        Condition::BelowMinIsr | Condition::Available => "below min ISR",
    };
    format!("{count} of {} {state}", first_few(&Vec::from_iter(partitions.keys())))
}
