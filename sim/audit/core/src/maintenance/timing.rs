//! Simulates a maintenance for the stall of the clients and the time to catch up.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use faultline_analysis::impact::STALL;
use faultline_analysis::impact::harm::{Condition, Extent, PartitionOutage};
use faultline_analysis::timeline::{about, many, size};
use faultline_report::result::answer::Status;
use faultline_report::result::failure::stall_cause;
use faultline_report::result::gates::Gates;
use faultline_report::result::{RunResult, harm, troubles};
use faultline_report::steady::extend_warm_up;
use faultline_run::run::Run;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::fault::{Fault, HostSelector};
use faultline_scenario::schedule::{FOREVER, Planned, Schedule};
use faultline_scenario::start::logs::Estimate::{Even, High, Low};
use faultline_scenario::start::logs::{active_segments, write_rate};
use faultline_scenario::supervisor::{Platform, timers};
use faultline_scenario::{Scenario, start};
use faultline_types::id::BrokerId;
use faultline_types::kafka::log_size;
use faultline_types::observation::{Observation, Observed, StepOutcome};
use faultline_types::time::Span;
use serde::Serialize;

use super::sizes::{self, LogRecovery};
use super::{Effect, stops};
use crate::Goal;
use crate::analysis::Analysis;
use crate::classes::Member;
use crate::sample::Sample;
use crate::subject::Subject;

/// Number of runs of a sample.
const RUNS: usize = 3;
/// Number of seeds among which to look for those with the real cluster's controller.
const CANDIDATES: u64 = 16;
/// Longest simulated stop. Every timeout that a stop involves is shorter.
const MAX_STOP: Span = Span::from_secs(120);

/// The worst results of the runs.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Timing {
    /// Number of runs.
    pub runs: usize,
    /// Number of partitions in each.
    pub partitions: u32,
    /// The longest write stall; zero if none reached 1 s.
    pub write_stall_ns: Span,
    /// Number of runs with a write stall of at least half that length.
    pub stalled_runs: usize,
    /// The cause of the longest.
    pub stall_cause: Option<String>,
    /// The longest delay of a read; zero if none reached 1 s.
    pub read_stall_ns: Span,
    /// Time from the return of the last server until the ISRs are as full as they can be, under a light load. It is
    /// `None` if a server does not return, or if only steps restart servers.
    pub rejoin_ns: Option<Span>,
    /// The longest log recovery, which adds to that time; `None` after a clean stop, or without sizes.
    pub log_recovery: Option<LogRecovery>,
    /// The highest measured rate at which the logs of a stopped broker grow, in bytes per second.
    pub write_rate: Option<u64>,
    /// That rate under the scenario's workload, if its logs have sizes and nothing was measured.
    pub simulated_write_rate: Option<u64>,
    /// The most bytes that a stopped broker lacks at its return: its present lag, and the writes that it misses.
    pub missed_bytes: u64,
    /// The further time in which it copies them while the writes continue; `None` if it cannot keep up.
    pub copy_ns: Option<Span>,
    /// The assumed rate of that copy, in bytes per second.
    pub copy_rate: u64,
    /// The lowest replication throttle of a stopped broker, in bytes per second.
    pub throttle: Option<u64>,
    /// The total duration of the steps; zero without any.
    pub steps_ns: Span,
    /// The first loss of records, violated invariant, missed gate or failed step.
    pub harm: Option<String>,
    /// A sentence on a broker whose log recovery outlasts its probe.
    pub crash_loop: Option<String>,
    /// A reason why a broker may not return, which depends on unknown assignments or on assumed rates.
    #[serde(skip)]
    pub doubt: Option<String>,
}

impl Timing {
    /// Runs the maintenance, and keeps the worst of each result.
    ///
    /// # Errors
    /// The simulated cluster does not form.
    pub(super) fn of(
        scenario: &Scenario,
        subject: &Subject,
        effects: &[Effect],
        gates: &Gates,
    ) -> Result<Self, String> {
        let targets: BTreeSet<BrokerId> = effects.iter().flat_map(|effect| &effect.down.nodes).copied().collect();
        // Steps name the scenario's own topics and nodes, so they cannot run on a sample.
        let has_steps = scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
        let mut simulated = if has_steps { scenario.clone() } else { sample(scenario, subject, effects, &targets) };
        extend_warm_up(&mut simulated)?;
        let seeds = if has_steps { vec![0] } else { seeds(&simulated, subject.census.controller, &targets) };

        let partitions = simulated.workload.partition_count();
        let mut timing =
            Self { runs: seeds.len(), partitions, copy_rate: start::copy_rate(scenario), ..Self::default() };
        // The other gates count records, of which a sample has other numbers than the cluster.
        let mut limits = Gates { max_read_outage: gates.max_read_outage, ..Gates::default() };
        // A maintenance cuts no client off, so both limits apply to the same stalls. A sample has no expectations.
        let outside = FigureBound::all(scenario).into_iter().find(FigureBound::is_outside_gate);
        let outside = outside.filter(|_| !has_steps).map(|gate| Span::from_ns(gate.bound.max));
        limits.limits.max_outage = gates.limits.max_outage.into_iter().chain(outside).min();

        let mut stalls = Vec::new();
        for seed in seeds {
            let run = Run::new(simulated.clone(), seed, &Schedule::draw(&simulated, seed));
            let (_, mut result) = RunResult::of_run(run.beyond_violations());
            result.enforce(&limits);
            stalls.extend(result.impact.worst_stall().map(|stall| stall.duration()));
            timing.add(&result);
            if timing.harm.is_none() {
                timing.harm = supervised_harm(&simulated, &result, has_steps);
            }
        }
        timing.stalled_runs = stalls.into_iter().filter(|stall| *stall * 2 >= timing.write_stall_ns).count();

        let stops = scenario.faults.iter().filter(|planned| planned.fault.operation().is_none());
        if stops.map(|planned| planned.duration).max().is_none_or(|longest| longest == FOREVER) {
            timing.rejoin_ns = None;
        } else {
            // The recovery is measured from the end of a fault, and that of a restart is the end of its grace period.
            if targets.iter().any(|id| scenario.cluster.kafka.broker(*id).is_some()) {
                let start_up = scenario.broker_restart_time().1;
                timing.rejoin_ns = timing.rejoin_ns.map(|time| if time == Span::ZERO { start_up } else { time });
            }
            // With steps, the whole scenario has run, and its recoveries with it.
            if !has_steps {
                timing.add_recovery(scenario, subject);
            }
            timing.add_copy(scenario, subject, &targets);
        }
        Ok(timing)
    }

    fn add(&mut self, result: &RunResult) {
        let (impact, metrics) = (&result.impact, result.scorecard());
        if let Some(stall) = impact.worst_stall().filter(|stall| stall.duration() > self.write_stall_ns) {
            (self.write_stall_ns, self.stall_cause) = (stall.duration(), stall_cause(result));
        }
        self.read_stall_ns = impact.read_stalls.iter().map(|stall| stall.delay).fold(self.read_stall_ns, Span::max);
        self.rejoin_ns = self.rejoin_ns.max(metrics.recovery_ns);
        self.steps_ns = impact.steps.iter().filter_map(|step| step.duration).fold(Span::ZERO, |sum, span| sum + span);

        if self.harm.is_some() {
            return;
        }
        if let Some(step) = impact.steps.iter().find(|step| step.outcome != Some(StepOutcome::Done)) {
            self.harm = Some(format!("the step `{}` did not succeed: {}", step.text, step.detail));
        } else if metrics.lost_records > 0 || metrics.status == Status::Fail || !metrics.recovered {
            self.harm = Some(metrics.headline.clone());
        }
    }

    fn add_recovery(&mut self, scenario: &Scenario, subject: &Subject) {
        let (deployment, census) = (scenario.deployment(), &subject.census);
        let stops = scenario.faults.iter().filter_map(|it| stops::stopped_by(it, &deployment, census.controller));
        let killed = Vec::from_iter(stops.filter(|down| down.is_abrupt).flat_map(|down| down.nodes));
        if killed.is_empty() {
            return;
        }

        let [low, even, high] = [Low, Even, High].map(|estimate| active_segments(scenario, census, estimate));
        for &id in &killed {
            let Some(at_worst) = sizes::crash_loop(scenario, &high, id) else { continue };
            let why = sizes::crash_loop(scenario, &even, id).unwrap_or(at_worst);
            if sizes::crash_loop(scenario, &low, id).is_some() {
                self.crash_loop.get_or_insert(format!("Broker {id} would enter a crash loop: {why}."));
            } else {
                self.doubt.get_or_insert(format!(
                    "broker {id} may enter a crash loop, depending on which partitions it holds: perhaps {why}. State \
                     the topics' assignments, or use --bootstrap-server."
                ));
            }
        }
        let recoveries = killed.into_iter().filter_map(|id| sizes::recovery(scenario, &even, id));
        self.log_recovery = recoveries.max_by_key(|it| it.duration_ns);
    }

    /// Computes the time to copy what a broker misses. The runs' light load does not show it.
    fn add_copy(&mut self, scenario: &Scenario, subject: &Subject, targets: &BTreeSet<BrokerId>) {
        self.write_rate = targets.iter().filter_map(|id| subject.census.write_rates.get(id)).max().copied();
        if !subject.census.reading.is_live && start::has_sizes(scenario) {
            self.simulated_write_rate = targets.iter().map(|id| write_rate(scenario, *id)).max();
        }
        self.throttle = targets.iter().filter_map(|id| subject.census.reading.throttles.get(id)).min().copied();
        let limits = targets.iter().filter_map(|id| sizes::max_copy_rate(scenario, *id));
        let write_rate = self.write_rate.or(self.simulated_write_rate).unwrap_or(0);
        let own_rate = start::copy_rate_under(start::of(scenario).and_then(|state| state.copy_rate), write_rate);
        self.copy_rate = limits.chain(self.throttle).fold(own_rate, u64::min);

        let stops = scenario.faults.iter().filter(|planned| planned.fault.operation().is_none());
        let downtime =
            stops.map(|planned| stops::downtime(planned, scenario)).fold(scenario.broker_restart_time().1, Span::max);
        let downtime = downtime + self.log_recovery.map_or(Span::ZERO, |recovery| recovery.duration_ns);
        let partitions = || subject.census.topics.iter().flat_map(|topic| &topic.placement);
        let lag =
            |id: &BrokerId| partitions().filter_map(|partition| partition.lag_of(*id)).fold(0, u64::saturating_add);
        let missed = write_rate.saturating_mul(downtime.as_ms()) / 1_000;
        self.missed_bytes = missed.saturating_add(targets.iter().map(lag).max().unwrap_or(0));

        self.copy_ns = log_size::catch_up(self.missed_bytes, self.copy_rate, write_rate);
        if self.copy_ns.is_none() && self.throttle.is_none() {
            self.doubt.get_or_insert(format!(
                "the broker may never catch up, since it copies {}/s and its logs grow by {}/s. Write less, or check the \
                 rates of its disk and links, and start.copy_rate.",
                size(self.copy_rate),
                size(write_rate)
            ));
        }
    }
}

/// Describes a harm that the ISRs of today do not show. A platform may kill a broker, or stop one before the last is back.
fn supervised_harm(simulated: &Scenario, result: &RunResult, has_steps: bool) -> Option<String> {
    let kafka = &simulated.cluster.kafka;
    let trouble = troubles(result).first().map(|trouble| trouble.cause.text.clone());
    // A sample has only stops, whose effect is known from the real replicas. Its own replicas may be guesses.
    if !has_steps {
        return trouble;
    }

    let is_stateful_set = |id| timers(kafka, id).is_some_and(|timers| timers.platform == Platform::StatefulSet);
    let is_hasty = kafka.brokers.iter().any(|broker| is_stateful_set(broker.id));

    let extent = |condition| {
        let counts = |outage: &&PartitionOutage| {
            // The simulation places Kafka's own topics itself, so their replicas need not be the cluster's.
            let is_known = !outage.partition.topic.is_internal() || is_hasty && condition == Condition::Offline;
            // Promoting an observer takes a moment. A StatefulSet also kills brokers, which is still the roll's doing.
            let is_of_roll = is_hasty || outage.by_planned_stop && outage.duration() >= STALL;
            outage.condition == condition && is_known && is_of_roll
        };
        Extent::of(harm(result).outages.iter().filter(counts))
    };
    let (extent, state) = match (extent(Condition::Offline), extent(Condition::BelowMinIsr)) {
        (offline, _) if offline.partitions > 0 => (offline, "offline"),
        (_, below) if below.partitions > 0 => (below, "below min ISR"),
        _ => return trouble,
    };

    let partitions = many(extent.partitions, "partition");
    let outage = format!("the restarts left {partitions} {state} for up to {}", about(extent.longest));
    Some(match trouble {
        Some(trouble) => format!("{outage}. {trouble}"),
        None if is_hasty => format!("{outage}. A StatefulSet waits for readiness, and not for the ISRs"),
        None => outage,
    })
}

/// Returns the cluster's sample with the schedule's stops.
fn sample(scenario: &Scenario, subject: &Subject, effects: &[Effect], targets: &BTreeSet<BrokerId>) -> Scenario {
    // The classes do not depend on the goal.
    let mut analysis = Analysis::of(subject, &Goal { survive: Vec::new(), max_outage: Span::ZERO, max_lost: 0 });
    // A partition that is out of service today would stall in every run, although the stop does not touch it.
    let is_out = |member: &Member| {
        let (name, Some(number)) = (&subject.census.topics[member.topic].name, member.partition) else { return false };
        let mut all = effects.iter().flat_map(|effect| effect.already.values());
        all.any(|partitions| partitions.get(name).is_some_and(|numbers| numbers.binary_search(&number).is_ok()))
    };
    for class in &mut analysis.classes {
        class.members.retain(|member| !is_out(member));
    }

    let mut sample = Sample::around(subject, &analysis, targets).scenario;
    sizes::empty_logs(&mut sample);
    // The brokers place the groups' log anywhere. Its stand-in has the real replicas, so this one must survive.
    let stopped = start::of(&sample).map_or(0, |state| state.stopped.len());
    let count = sample.cluster.kafka.initial_brokers().count() as u32;
    for config in sample.cluster.kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
        let enough = config.min_insync_replicas + (targets.len() + stopped) as u32;
        config.offsets_topic_replication_factor = config.offsets_topic_replication_factor.max(enough).min(count);
    }

    let (real, simulated) = (scenario.deployment(), sample.deployment());
    for planned in &scenario.faults {
        let down = stops::stopped_by(planned, &real, subject.census.controller).unwrap_or_default();
        let nodes = down.nodes.iter().filter_map(|id| stops::node(&simulated, *id));
        let mut hosts = BTreeSet::new();
        for id in nodes.chain(down.servers.iter().filter_map(|sid| simulated.zookeeper(*sid))) {
            let Some(own) = simulated.process(id) else { continue };
            let mut fault = planned.fault.clone();
            if let Fault::HostCrash { host, .. } = &mut fault {
                *host = HostSelector::Host(own.host);
                if !hosts.insert(own.host) {
                    continue;
                }
            }
            for process in fault.processes_mut() {
                *process = own.selector();
            }
            let duration = if planned.duration == FOREVER { FOREVER } else { planned.duration.min(MAX_STOP) };
            sample.faults.push(Planned::new(planned.at, duration, fault));
        }
    }

    let end = |planned: &Planned| planned.at + planned.duration.min(MAX_STOP);
    sample.phases.faults = sample.faults.iter().map(end).max().unwrap_or(sample.phases.faults);
    sample
}

/// Returns seeds in which the active controller is among the `targets` exactly if the `real` one is. If that is unknown,
/// they assume the worse case.
fn seeds(sample: &Scenario, real: Option<BrokerId>, targets: &BTreeSet<BrokerId>) -> Vec<u64> {
    let kafka = &sample.cluster.kafka;
    let can_be_hit = targets.iter().any(|id| !kafka.is_kraft() || kafka.is_controller(*id));
    let is_hit = real.is_none_or(|id| targets.contains(&id));
    let fits = |seed: &u64| !can_be_hit || controller(sample, *seed).is_some_and(|id| targets.contains(&id) == is_hit);
    let fitting = Vec::from_iter((0..CANDIDATES).filter(fits).take(RUNS));
    if fitting.is_empty() { (0..RUNS as u64).collect() } else { fitting }
}

/// Returns the node id of the active controller at the end of the warm-up.
fn controller(cluster: &Scenario, seed: u64) -> Option<BrokerId> {
    let mut active = None;
    let mut observe = |seen: &Observed| {
        if matches!(seen.what, Observation::ActiveController { active: true }) {
            active = Some(seen.process);
        }
    };
    let mut run = Run::new(cluster.clone(), seed, &Schedule::default()).without_invariants();
    run.advance_to(run.start(), &mut observe, &mut |_| ControlFlow::Continue(()));
    match run.deployment().process(active?)?.kind {
        ProcessKind::Broker { broker: id } | ProcessKind::Controller { node: id } => Some(id),
        _ => None,
    }
}
