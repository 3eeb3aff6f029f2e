//! Simulates a maintenance for the stall of the clients, and adds the times that only the real sizes and rates show.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use faultline_analysis::impact::STALL;
use faultline_analysis::timeline::many;
use faultline_report::result::failure::stall_cause;
use faultline_report::result::gates::Gates;
use faultline_report::result::{RunResult, harm, troubles};
use faultline_report::steady::extend_warm_up;
use faultline_run::run::Run;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::fault::{Fault, HostSelector};
use faultline_scenario::operation::Operation;
use faultline_scenario::roll::Plan;
use faultline_scenario::schedule::{FOREVER, Planned, Schedule};
use faultline_scenario::start::logs::Estimate::{Even, High, Low};
use faultline_scenario::start::logs::active_segments;
use faultline_scenario::yaml::phrase;
use faultline_scenario::{Scenario, start};
use faultline_types::id::BrokerId;
use faultline_types::observation::{Observation, Observed, StepOutcome};
use faultline_types::time::Span;
use serde::Serialize;

use super::catch_up::{CatchUp, Copies, Speed, known_write_rate};
use super::outages::{Outages, Replicas, has_no_margin};
use super::roll::{Race, RollTiming};
use super::sizes::{self, LogRecovery};
use super::{Down, Effect, stops};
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
/// Number of partitions on which the roll of a large cluster is simulated. The census checks all the others.
const MAX_ROLLED_PARTITIONS: u16 = 40;
/// Number of topics from which they are taken.
const MAX_ROLLED_TOPICS: usize = 4;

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
    /// The longest delay of a read, or outage of a partition's leader; zero if none reached 1 s.
    pub read_stall_ns: Span,
    /// Whether that is the outage of a leader, which the readers' own recovery prolongs.
    #[serde(skip)]
    pub is_read_stall_longer: bool,
    /// Time from the return of the last server until the ISRs are as full as they can be, under a light load. It is
    /// `None` if a server does not return, or if only steps restart servers.
    pub rejoin_ns: Option<Span>,
    /// The part of that time in which the old session of a killed broker keeps it from registering.
    #[serde(skip)]
    pub session_delay: Span,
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
    /// The rate of the limit that delays that copy most, in bytes per second.
    pub copy_rate: u64,
    /// The lowest replication throttle of a stopped broker or of its leaders, in bytes per second.
    pub throttle: Option<u64>,
    /// That copy, with its limit.
    #[serde(skip)]
    pub copy: Option<CatchUp>,
    /// The catch-up of a rolling restart; `None` without one.
    pub roll: Option<RollTiming>,
    /// A sentence on a roll, or a series of stops, that does not give its brokers the time that real ones need.
    pub roll_harm: Option<String>,
    /// A sentence on the time to leave between two stops, if the schedule may leave too little.
    #[serde(skip)]
    pub longer_gap: Option<String>,
    /// The brokers that a roll gives no time to shut down.
    #[serde(skip)]
    pub(crate) killed: Vec<BrokerId>,
    /// The smallest ISR of the users' partitions in the runs.
    pub smallest_isr: Option<usize>,
    /// A clause on why there is no margin, although each stop leaves one by itself.
    #[serde(skip)]
    pub lost_margin: Option<String>,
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
        let has_steps = scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
        let mut simulated =
            if has_steps { for_steps(scenario, subject) } else { sample(scenario, subject, effects, &targets) };
        extend_warm_up(&mut simulated)?;
        let seeds = if has_steps { vec![0] } else { seeds(&simulated, subject.census.controller, &targets) };

        let partitions = simulated.workload.partition_count();
        let mut timing =
            Self { runs: seeds.len(), partitions, copy_rate: start::copy_rate(scenario), ..Self::default() };
        // The other gates count records, of which a sample has other numbers than the cluster.
        let mut limits = Gates { max_read_outage: gates.max_read_outage, ..Gates::default() };
        // A maintenance cuts no client off, so both limits apply to the same stalls. A sample has no expectations.
        limits.limits.max_outage = gates.limits.max_outage;
        if !has_steps && let Some(gate) = FigureBound::all(scenario).into_iter().find(FigureBound::is_outside_gate) {
            let outside = Span::from_ns(gate.bound.max);
            limits.limits.max_outage = Some(gates.limits.max_outage.map_or(outside, |limit| limit.min(outside)));
        }

        let mut stalls = Vec::new();
        for seed in seeds {
            let run = Run::new(simulated.clone(), seed, &Schedule::draw(&simulated, seed));
            let start = run.start();
            let (_, mut result) = RunResult::of_run(run.beyond_violations());
            result.enforce(&limits);
            stalls.extend(result.impact.worst_stall().map(|stall| stall.duration()));
            timing.add(&result, effects.iter().any(|effect| effect.deferral.is_some()));

            let is_first_harm = timing.harm.is_none();
            // A sample has only stops, whose effect is known from the real replicas. Its own replicas may be guesses.
            if has_steps {
                timing.add_outages(&Outages { cluster: subject, simulated: &simulated, harm: harm(&result), start });
            }
            // A platform may kill a broker, which the ISRs of today do not show.
            if is_first_harm && let Some(trouble) = troubles(&result).first() {
                let outage = timing.harm.take().map(|outage| outage + ". ").unwrap_or_default();
                timing.harm = Some(outage + &trouble.cause.text);
            }
        }
        timing.stalled_runs = stalls.into_iter().filter(|stall| *stall * 2 >= timing.write_stall_ns).count();

        // A sample has more seeds and leaders than the one run of a roll, and may meet a known bug in a handover.
        for id in first_stops(scenario, subject, effects) {
            if timing.harm.is_none() {
                let restart = Self::of_restart(id, scenario, subject, gates)?;
                // The report's stall must be the one that its verdict is about.
                if restart.harm.is_some() && restart.write_stall_ns > timing.write_stall_ns {
                    (timing.write_stall_ns, timing.stall_cause) = (restart.write_stall_ns, restart.stall_cause);
                    (timing.runs, timing.stalled_runs) = (timing.runs + restart.runs, restart.stalled_runs);
                }
                timing.harm = restart.harm;
            }
        }

        timing.add_write_rate(subject, &targets);
        timing.add_rolls(scenario, subject, effects)?;
        let is_unplaced = |topic: &CensusTopic| topic.placement.is_empty() && !CensusTopic::is_internal(&topic.name);
        // The census is exact for the stop of known replicas.
        if let Some(size) = timing.smallest_isr.filter(|size| has_no_margin(subject, *size))
            && (has_steps || subject.census.topics.iter().any(is_unplaced))
        {
            let members = many(size as u64, "member");
            timing.lost_margin = Some(format!("in the simulation, an ISR shrank to {members}"));
        }

        let stops = scenario.faults.iter().filter(|planned| planned.fault.operation().is_none());
        if stops.map(|planned| planned.duration).max().is_none_or(|longest| longest == FOREVER) {
            timing.rejoin_ns = None;
        } else {
            // The recovery is measured from the end of a fault, and that of a restart is the end of its grace period.
            if targets.iter().any(|id| scenario.cluster.kafka.broker(*id).is_some()) {
                let start_up = scenario.broker_restart_time().1;
                timing.rejoin_ns = timing.rejoin_ns.map(|time| if time == Span::ZERO { start_up } else { time });
                timing.add_session_delay(scenario, subject);
            }
            // With steps, the whole scenario has run, and its recoveries with it.
            if !has_steps {
                timing.log_recovery = timing.check_recovery(scenario, subject, &killed(scenario, subject));
            }
            timing.add_copy(scenario, subject, &targets);
        }
        Ok(timing)
    }

    /// Runs the restart of one broker in place of the scenario's schedule.
    fn of_restart(id: BrokerId, scenario: &Scenario, subject: &Subject, gates: &Gates) -> Result<Self, String> {
        let mut restart = Scenario { faults: Vec::new(), ..scenario.clone() };
        phrase::add(&mut restart, &[format!("restart broker{id}")]).map_err(|(_, why)| why)?;
        let effect = Effect::of(subject, subject, Down { nodes: [id].into(), ..Down::default() });
        Self::of(&restart, subject, &[effect], gates)
    }

    /// Adds the results of a run. If Strimzi `defers` a stop, a roll that times out has harmed nothing.
    fn add(&mut self, result: &RunResult, defers: bool) {
        let (impact, metrics) = (&result.impact, result.scorecard());
        if let Some(stall) = impact.worst_stall().filter(|stall| stall.duration() > self.write_stall_ns) {
            (self.write_stall_ns, self.stall_cause) = (stall.duration(), stall_cause(result));
        }
        self.read_stall_ns = impact.read_stalls.iter().map(|stall| stall.delay).fold(self.read_stall_ns, Span::max);
        self.rejoin_ns = self.rejoin_ns.max(metrics.recovery_ns);
        self.smallest_isr = self.smallest_isr.into_iter().chain(harm(result).smallest_isr).min();
        self.steps_ns = impact.steps.iter().filter_map(|step| step.duration).fold(Span::ZERO, |sum, span| sum + span);

        if self.harm.is_some() {
            return;
        }
        let mut failed = impact.steps.iter().find(|step| step.outcome != Some(StepOutcome::Done));
        if let Some(step) = failed.take_if(|step| defers && step.outcome == Some(StepOutcome::TimedOut)) {
            self.doubt.get_or_insert(format!("the roll may block. In a simulation, {}.", step.detail));
        }
        if let Some(step) = failed {
            self.harm = Some(format!("the step `{}` did not succeed: {}", step.text, step.detail));
        } else if metrics.lost_records > 0 || result.has_failed_check() || !metrics.recovered {
            self.harm = Some(metrics.headline.clone());
        }
    }

    fn add_rolls(&mut self, scenario: &Scenario, subject: &Subject, effects: &[Effect]) -> Result<(), String> {
        let race = Race::of(scenario, subject, effects)?;
        (self.roll, self.roll_harm, self.lost_margin) = (race.timing, race.harm, race.lost_margin);
        self.longer_gap = race.longer_gap;
        // A certain harm settles the doubts about it.
        if self.harm.is_some() || self.roll_harm.is_some() {
            self.doubt = None;
        } else if race.doubt.is_some() {
            self.doubt = race.doubt;
        }
        self.log_recovery = self.check_recovery(scenario, subject, &race.killed);
        self.killed = race.killed;
        Ok(())
    }

    /// Checks that no probe ends the log recovery of a killed broker, and returns the longest recovery.
    fn check_recovery(&mut self, scenario: &Scenario, subject: &Subject, killed: &[BrokerId]) -> Option<LogRecovery> {
        if killed.is_empty() {
            return None;
        }

        let census = &subject.census;
        let [low, even, high] = [Low, Even, High].map(|estimate| active_segments(scenario, census, estimate));
        for &id in killed {
            let Some(at_worst) = sizes::crash_loop(scenario, &high, id) else { continue };
            let why = sizes::crash_loop(scenario, &even, id).unwrap_or(at_worst);
            if sizes::crash_loop(scenario, &low, id).is_some() {
                self.crash_loop.get_or_insert(format!("Broker {id} would enter a crash loop: {why}."));
            } else {
                self.doubt.get_or_insert(format!(
                    "broker {id} may enter a crash loop, depending on which partitions it holds and how full their \
                     active segments are: perhaps {why}. Give the probe more time, or stop the broker cleanly."
                ));
            }
        }
        killed.iter().filter_map(|id| sizes::recovery(scenario, &even, *id)).max_by_key(|it| it.duration_ns)
    }

    /// Allows for the old sessions of the killed brokers, which may have ended before the runs measured the recovery.
    fn add_session_delay(&mut self, scenario: &Scenario, subject: &Subject) {
        let deployment = scenario.deployment();
        for planned in &scenario.faults {
            if let Some(down) = stops::taken_down(planned, scenario, &deployment, subject.census.controller) {
                self.session_delay = self.session_delay.max(stops::session_delay(planned, &down, scenario));
            }
        }
        if self.session_delay > Span::ZERO {
            let registered = scenario.broker_restart_time().1 + self.session_delay;
            self.rejoin_ns = self.rejoin_ns.map(|time| time.max(registered));
        }
    }

    fn add_write_rate(&mut self, subject: &Subject, targets: &BTreeSet<BrokerId>) {
        self.write_rate = targets.iter().filter_map(|id| subject.census.write_rates.get(id)).max().copied();
        if !subject.census.reading.is_live {
            self.simulated_write_rate = targets.iter().filter_map(|id| known_write_rate(subject, *id)).max();
        }
    }

    /// Computes the time to copy what the slowest of the stopped brokers misses.
    fn add_copy(&mut self, scenario: &Scenario, subject: &Subject, targets: &BTreeSet<BrokerId>) {
        let stops = scenario.faults.iter().filter(|planned| planned.fault.operation().is_none());
        let downtime =
            stops.map(|planned| stops::downtime(planned, scenario)).fold(scenario.broker_restart_time().1, Span::max);
        let recovery = self.log_recovery.map_or(Span::ZERO, |recovery| recovery.duration_ns);
        let downtime = downtime + self.session_delay + recovery;

        let copies = Copies::of(subject);
        let all = Vec::from_iter(
            targets.iter().filter_map(|id| Some((*id, copies.after(*id, downtime, true, Speed::Expected)?))),
        );
        self.throttle = all.iter().filter_map(|(_, copy)| copy.throttle).min();
        self.copy_ns = Some(Span::ZERO);
        let Some((id, copy)) = all.into_iter().max_by_key(|(_, copy)| copy.duration.unwrap_or(Span::MAX)) else {
            return;
        };
        (self.missed_bytes, self.copy_ns, self.copy_rate) = (copy.bytes, copy.duration, copy.rate);
        self.copy = Some(copy);
        self.doubt = self.doubt.take().or(copy.doubt(id));
    }

    /// Adds the outages of a run with steps. A platform may stop a broker before the last one is back.
    fn add_outages(&mut self, outages: &Outages<'_>) {
        if self.harm.is_none() {
            self.harm = outages.worst(Replicas::Real);
        }
        // A run measures the delays of acknowledged records, and a partition without a leader acknowledges none.
        let leaderless = outages.longest_without_leader();
        if leaderless >= STALL && leaderless > self.read_stall_ns {
            (self.read_stall_ns, self.is_read_stall_longer) = (leaderless, true);
        }
        if let Some(outage) = outages.worst(Replicas::Guessed) {
            self.doubt.get_or_insert(format!(
                "in a simulation, {outage}. They are of Kafka's own topics, whose real replicas are unknown. Use \
                 --bootstrap-server."
            ));
        }
    }
}

/// Returns the nodes that the faults stop without a controlled shutdown.
fn killed(scenario: &Scenario, subject: &Subject) -> Vec<BrokerId> {
    let (deployment, controller) = (scenario.deployment(), subject.census.controller);
    let stops = scenario.faults.iter().filter_map(|it| stops::taken_down(it, scenario, &deployment, controller));
    stops.filter(|down| down.is_abrupt).flat_map(|down| down.nodes).collect()
}

/// Returns the scenario that a schedule with steps runs on. Steps name its own topics and nodes, so they cannot run on a
/// sample. A roll names no topic, and takes long on many brokers, so a part of a cluster may as well be a small part.
fn for_steps(scenario: &Scenario, subject: &Subject) -> Scenario {
    let mut simulated = scenario.clone();
    let count = scenario.workload.partition_count();
    let listed = subject.census.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name));
    let is_part = subject.census.reading.is_live || listed.map(|topic| topic.partitions).sum::<u32>() > count;
    let only_rolls =
        scenario.faults.iter().all(|planned| matches!(planned.fault.operation(), Some(Operation::Roll(_))));
    if !is_part || !only_rolls || count <= MAX_ROLLED_PARTITIONS.into() {
        return simulated;
    }

    let topics = scenario.workload.all_topics().take(MAX_ROLLED_TOPICS).count() as u16;
    simulated.limit_topics(topics, MAX_ROLLED_PARTITIONS / topics);
    start::refit(&mut simulated);
    // Each partition keeps its rate.
    let workload = &mut simulated.workload;
    let rate = u64::from(workload.records_per_second) * u64::from(workload.partition_count()) / u64::from(count);
    workload.records_per_second = (rate as u32).max(workload.producer_count()).min(workload.records_per_second);
    simulated
}

/// Returns the running brokers with which a schedule's only step, a roll, begins. There are none if its first stop has to
/// wait, or is unsafe anyway.
fn first_stops(scenario: &Scenario, subject: &Subject, effects: &[Effect]) -> Vec<BrokerId> {
    let [planned] = &scenario.faults[..] else { return Vec::new() };
    let Some(Operation::Roll(roll)) = planned.fault.operation() else { return Vec::new() };
    if effects.iter().any(Effect::is_unsafe) || effects.first().is_some_and(|effect| effect.deferral.is_some()) {
        return Vec::new();
    }

    let (kafka, stopped) = (&scenario.cluster.kafka, subject.census.stopped(scenario));
    let mut first = Plan::of(kafka, roll, subject.census.controller).first_stop();
    // Strimzi restarts the active controller last, and that may be any node.
    if subject.census.controller.is_none() {
        first.extend(Plan::of(kafka, roll, first.first().copied()).first_stop());
        first.sort_unstable();
        first.dedup();
    }
    first.retain(|id| kafka.broker(*id).is_some() && !stopped.contains(id));
    first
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
