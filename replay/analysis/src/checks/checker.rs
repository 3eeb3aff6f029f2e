//! Feeds observations to the invariants and the scenario's expectations, and returns their results.

use faultline_invariants::{
    CheckerConfig, Coverage, GroupInfo, Impairment, Invariant, InvariantChecker, InvariantReport, OperationsInfo,
    Outcome, PartitionInfo, ProcessInfo, ProcessKind as Kind, ServiceLevels, StoreSummary, TransactionsInfo, Unmet,
    UnmetSubject, Violation, Visibility, disabled_servers, exclude_mirrored, impair, limit_sends, may_give_up_by,
    restrict_bootstrap, under_replicated_without, unmet_subjects, unwaived,
};
use faultline_scenario::Scenario;
use faultline_scenario::cluster::Broker;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::expect::Gauge;
use faultline_scenario::expect::impact::guest_checks;
use faultline_scenario::extras::{kafka_code, whole_kafka};
use faultline_scenario::guest::MetricCheck;
use faultline_scenario::mirror::Mirror;
use faultline_scenario::operation::Operation;
use faultline_scenario::scenario::Demonstration;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::application::{Action, ClientInput};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defects;
use faultline_types::guest::{Detail, Report};
use faultline_types::id::{BrokerId, FaultId, Group, ProcessId, Topic, TopicPartition};
use faultline_types::journal;
use faultline_types::kafka::by_partition::ByPartition;
use faultline_types::kafka::cleanup::messages::as_produce;
use faultline_types::kafka::config::{Acks, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::connect::has_source_worker;
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::observation::{Observation, Observed, ZkRole};
use faultline_types::opaque;
use faultline_types::supervisor::SupervisorEvent;
use faultline_types::time::{Instant, Span};

use super::clock_steps::ClockSteps;
use super::exception::{self, Exception};
use super::expectations::{Met, Meter, SurvivorAdjustment};
use super::guests::GuestResults;
use super::pace::{self, COMMIT_PAUSE, Load, MAX_REGULAR_SKEW};
use super::permanent::{self, Effect, PermanentFaults};
use super::recovery::{LASTING_RELAPSE, Recovery, Watch};
use crate::released;

/// Time before the earliest end of a failed recovery from which its conditions are diagnosed. Most runs have recovered
/// by then, and so pay nothing.
const DIAGNOSED_PERIOD: Span = Span::from_secs(20);

/// Checks one cluster's invariants and expectations, and tracks the state that decides when the run ends.
#[derive(Debug)]
pub struct RunChecker {
    checker: InvariantChecker,
    defects: Defects,
    meter: Meter,
    recovery: Watch,
    hold: Span,
    limit: Option<Span>,
    /// Time by which the recovery phase may outlast the invariants' deadline.
    grace: Span,
    /// Whether a node never came back, although no permanent fault had hit it.
    has_abandoned_node: bool,
    /// The `wait` steps of the schedule. They disturb nothing, so recovery is not measured from their end.
    waits: Vec<FaultId>,
    quiet: Option<Instant>,
    /// The time since which every liveness invariant has held.
    held_since: Option<Instant>,
    /// The conditions that were unmet at the last check in the recovery phase.
    unmet: Vec<Unmet>,
    /// Whether a condition was unmet again at the last check in the final read.
    is_relapsed: bool,
    /// Offset after the last acknowledged record.
    acknowledged: ByPartition<u64>,
    permanent: PermanentFaults,
    /// Each broker with the ZooKeeper servers that it can connect to.
    connect_strings: Vec<(ProcessId, Vec<ProcessId>)>,
    /// The reports of the guests, if there are any, and the expectations on them.
    guests: Option<(GuestResults, Vec<MetricCheck>)>,
    /// The failure that an audit has stored with a session. It counts at the session's end.
    stored_failure: Option<Report>,
    /// Whether there are servers for the built-in invariants to check.
    has_cluster: bool,
    /// The first exception in Kafka's own code.
    exception: Option<Met>,
    /// `None` unless the replication is Kafka's own code.
    clock_steps: Option<ClockSteps>,
}

// A derived `clone` is `#[inline]`, so `faultline-run` would compile it at its own, more costly optimisation level.
impl Clone for RunChecker {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self {
            checker: self.checker.clone(),
            meter: self.meter.clone(),
            recovery: self.recovery.clone(),
            waits: self.waits.clone(),
            unmet: self.unmet.clone(),
            acknowledged: self.acknowledged.clone(),
            permanent: self.permanent.clone(),
            connect_strings: self.connect_strings.clone(),
            guests: self.guests.clone(),
            stored_failure: self.stored_failure.clone(),
            exception: self.exception.clone(),
            clock_steps: self.clock_steps.clone(),
            ..*self
        }
    }
}

/// The results of a run's invariants and expectations.
#[derive(Clone, Debug)]
pub struct CheckResults {
    /// One report per invariant.
    pub reports: Vec<InvariantReport>,
    /// One result per expectation.
    pub expectations: Vec<Met>,
    /// ZooKeeper sessions of brokers and applications that expired, from the end of the warm-up on.
    pub sessions_expired: u64,
    /// Time spent with no, one, and several active controllers, from the end of the warm-up.
    pub controllers: [Span; 3],
    /// The sum of ActiveControllerCount at the end.
    pub controllers_at_end: usize,
    /// Time from the end of the last fault until all liveness invariants held and kept holding. `None` if they never
    /// did; zero without faults. After a permanent fault, the time is measured from the fault's start, and only
    /// surviving processes have to recover.
    pub recovery: Option<Span>,
    /// Details of the recovery.
    pub recovered: Recovery,
    /// Whether the run was aborted, so that eventual properties were not checked.
    pub ended_early: bool,
    /// The known bugs that were enabled.
    pub defects: Defects,
    /// The notable events that occurred.
    pub coverage: Coverage,
    /// Service metrics.
    pub service: ServiceLevels,
    /// The reports of the guests, if there are any. Their expectations are in `expectations`.
    pub guests: Option<GuestResults>,
}

impl CheckResults {
    /// Returns the violated built-in invariants, by id.
    pub fn broken(&self) -> impl Iterator<Item = (&'static str, &Violation)> {
        self.reports.iter().filter_map(|report| match &report.outcome {
            Outcome::Broken(violation) => Some((report.law.name(), violation)),
            _ => None,
        })
    }

    /// Returns the id, time and description of every violation, including those of guests and Kafka's exceptions.
    pub fn violations(&self) -> impl Iterator<Item = (&str, Instant, &str)> {
        let built_in = self.broken().map(|(id, violation)| (id, violation.at, violation.what.as_str()));
        let of_guests = self.guests.iter().flat_map(|guests| &guests.violations);
        let exception = Exception::of(self).map(|exception| (exception.id, exception.at, exception.what));
        of_guests.map(|it| (it.id.as_str(), it.at, it.what.as_str())).chain(exception).chain(built_in)
    }

    /// Returns whether the run shows what a scenario's `demonstrates` claims.
    pub fn demonstrates(&self, claim: &Demonstration) -> bool {
        if claim.law == Demonstration::STALE_READ {
            return self.expectations.iter().any(|met| met.fails() && met.name.ends_with(".stale_read"));
        }
        self.broken().any(|(invariant, _)| invariant == claim.law)
    }

    /// Returns whether no invariant was violated and no critical expectation failed.
    pub fn is_clean(&self) -> bool {
        self.violations().next().is_none() && !self.expectations.iter().any(Met::fails)
    }

    /// Returns the id, time and description of the first violation, or else of the first failed expectation. A failed
    /// expectation gets the time `ended`.
    pub fn first_broken(&self, ended: Instant) -> Option<(String, Instant, String)> {
        if let Some((id, at, what)) = self.violations().min_by_key(|(_, at, _)| *at) {
            return Some((id.to_owned(), at, what.to_owned()));
        }
        self.expectations.iter().find(|met| met.fails()).map(|met| (met.name.clone(), ended, met.what.clone()))
    }
}

/// Returns the violations of a run, earliest first. Simultaneous violations keep the order of the invariant table,
/// which lists the simplest invariants first.
pub fn in_order(results: &CheckResults) -> Vec<(&InvariantReport, &Violation)> {
    let violated = results.reports.iter().filter_map(|report| match &report.outcome {
        Outcome::Broken(violation) => Some((report, violation)),
        _ => None,
    });
    let mut violated: Vec<_> = violated.collect();
    violated.sort_by_key(|(_, violation)| violation.at);
    violated
}

/// Returns whether the cluster has recovered from all faults so far, of which none was permanent.
pub fn has_caught_up(checker: &RunChecker, now: Instant) -> bool {
    checker.recovery.has_caught_up(now)
}

/// Declares the processes that the scenario's `start` keeps stopped. Like those of a permanent fault, they need not recover.
pub fn mark_stopped(checker: &mut RunChecker, now: Instant, processes: Vec<ProcessId>) {
    checker.checker.add_damage(now, faultline_invariants::Damage::Stopped(processes));
}

/// Describes what the cluster still lacks to have formed, if anything.
pub fn unformed(checker: &RunChecker, now: Instant) -> Option<String> {
    // Asking for the conditions records how long they were unmet.
    let unmet = checker.clone().waits(now);
    let first = |invariant| unmet.iter().find(|it| it.law == invariant);
    let condition =
        [Invariant::ZkQuorum, Invariant::OneController, Invariant::AllRegistered].into_iter().find_map(first)?;
    Some(condition.what.clone())
}

impl RunChecker {
    /// Creates a checker for a scenario whose warm-up ends at `start`.
    pub fn new(scenario: &Scenario, deployment: &Deployment, start: Instant) -> Self {
        Self::with_visibility(scenario, deployment, start, Visibility::all())
    }

    /// Like [`Self::new`], for partial observations such as those of a real cluster.
    pub fn with_visibility(
        scenario: &Scenario,
        deployment: &Deployment,
        start: Instant,
        visibility: Visibility,
    ) -> Self {
        let mut config = CheckerConfig { sight: visibility, ..checker_config(scenario, deployment, start) };
        if !visibility.contains(Visibility::GROUPS) {
            // A real cluster shares its internal topics with other applications, and they predate the run.
            config.partitions.retain(|info| !info.partition.topic.is_internal());
        }
        let is_whole = whole_kafka(&scenario.cluster.kafka).is_some();
        // Only a modelled server reports its commits.
        config.zookeeper_probe &= !is_whole;
        let mut checker = InvariantChecker::new(config);
        if is_whole {
            faultline_invariants::observe_from_outside(&mut checker);
            super::partial::infer_voters(&mut checker, scenario);
        }
        faultline_invariants::set_preset(&mut checker, faultline_scenario::start::preset(scenario));
        if faultline_scenario::strict_isr::is_relaxed(&scenario.cluster.kafka) {
            faultline_invariants::tolerate_forgotten_expansions(&mut checker);
        }
        limit_sends(&mut checker, pace::send_limit(scenario));
        exclude_mirrored(&mut checker, mirrored_topics(scenario));
        restrict_bootstrap(&mut checker, faultline_scenario::bootstrap::restricted(deployment));
        Self {
            checker,
            unmet: Vec::new(),
            is_relapsed: false,
            exception: None,
            clock_steps: kafka_code(&scenario.cluster.kafka)
                .filter(|code| code.replication)
                .map(|_| ClockSteps::default()),
            defects: scenario.cluster.kafka.defects.union(scenario.cluster.zookeeper.defects),
            meter: Meter::new(scenario, start),
            recovery: Watch::new(scenario.phases.quiet_hold),
            hold: scenario.phases.quiet_hold,
            limit: scenario.phases.quiet_limit,
            grace: Span::ZERO,
            has_abandoned_node: false,
            waits: Vec::new(),
            quiet: None,
            held_since: None,
            acknowledged: ByPartition::default(),
            permanent: PermanentFaults::new(deployment, Load::of(&scenario.workload), |process| {
                process.cluster == deployment.cluster
            }),
            connect_strings: permanent::connect_strings(scenario, deployment),
            guests: GuestResults::new(deployment, start).map(|results| (results, guest_checks(&scenario.expect))),
            stored_failure: (scenario.applications.as_deref().and_then(journal::failure))
                .map(|(id, detail)| Report::Violation { name: id.into(), detail: Detail(detail.into()) }),
            has_cluster: scenario.has_cluster() || scenario.guests.is_empty(),
        }
    }

    /// Former name of [`Self::with_visibility`].
    #[doc(hidden)]
    pub fn with_sight(scenario: &Scenario, deployment: &Deployment, start: Instant, visibility: Visibility) -> Self {
        Self::with_visibility(scenario, deployment, start, visibility)
    }

    /// Registers the permanent faults of `schedule`. Call it before the first of them begins.
    pub fn set_schedule(&mut self, schedule: &Schedule) {
        self.permanent.set_schedule(schedule);
        if let Some(steps) = &mut self.clock_steps {
            steps.set_schedule(schedule);
        }
        let is_wait = |timed: &&Timed| matches!(timed.fault.operation(), Some(Operation::Wait { .. }));
        self.waits = schedule.faults.iter().filter(is_wait).map(|timed| timed.id).collect();
        let deletes = |timed: &Timed| matches!(timed.fault.operation(), Some(Operation::DeleteTopic { .. }));
        self.grace =
            if schedule.faults.iter().any(deletes) { delay_by_deletion(self.checker.facts()) } else { Span::ZERO };
    }

    /// Returns whether a permanent fault has stopped `process`, or partitioned it from the majority of the voters.
    pub fn is_lost(&self, process: ProcessId) -> bool {
        self.checker.is_lost(process)
    }

    pub(super) fn lost_processes(&self) -> impl Iterator<Item = ProcessId> {
        let all = (0..).map(ProcessId).take(self.checker.facts().processes.len());
        all.filter(|process| self.is_lost(*process))
    }

    fn on_permanent_fault(&mut self, now: Instant, effect: Option<Effect>) {
        self.checker.fault_is_permanent(now);
        match effect {
            Some(Effect::Damage(damage)) => self.checker.add_damage(now, damage),
            Some(Effect::Impairment(impairment)) => impair(&mut self.checker, now, impairment),
            None => {}
        }
        let is_orphan = |(broker, servers): &&(ProcessId, Vec<ProcessId>)| {
            !self.is_lost(*broker) && servers.iter().all(|server| self.is_lost(*server))
        };
        let processes: Vec<_> = self.connect_strings.iter().filter(is_orphan).map(|(broker, _)| *broker).collect();
        if !processes.is_empty() {
            impair(&mut self.checker, now, Impairment { processes, links: Vec::new() });
        }
        self.recovery.fault_is_permanent(now, self.checker.detection_deadline());
    }

    /// Returns the corrections that make each gauge ignore the lost processes; empty if no process is lost.
    fn gauges_of_survivors(&self, now: Instant, store: &StoreSummary) -> Vec<(Gauge, SurvivorAdjustment)> {
        let disabled = disabled_servers(&self.checker, now);
        let lost = Vec::from_iter(self.lost_processes().chain(disabled.iter().copied()));
        if lost.is_empty() {
            return Vec::new();
        }

        let kinds = || lost.iter().map(|process| self.checker.facts().processes[usize::from(process.0)].kind);
        let brokers = kinds().filter(|kind| matches!(kind, Kind::Broker(_))).count() as u64;
        let servers = kinds().filter(|kind| matches!(kind, Kind::ZooKeeper(_))).count() as u64;
        let under_replicated = under_replicated_without(&self.checker, now, &disabled) as u64;

        // A paused ZooKeeper server keeps its role, so the gauges still count it.
        let stale = Vec::from_iter(self.meter.zookeeper_roles().filter(|(server, _)| lost.contains(server)));
        let leaders = self.meter.zookeeper_roles().filter(|it| it.1 == ZkRole::Leading && !stale.contains(it)).count();
        vec![
            (Gauge::Controllers, SurvivorAdjustment::Value(self.checker.surviving_controllers() as u64)),
            (Gauge::UnderReplicated, SurvivorAdjustment::Value(store.under_replicated.min(under_replicated))),
            (Gauge::Brokers, SurvivorAdjustment::Lost(brokers)),
            (Gauge::ZooKeeperLeaders, SurvivorAdjustment::Value(leaders as u64)),
            (Gauge::ZooKeeperServing, SurvivorAdjustment::Lost(servers - stale.len() as u64)),
        ]
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        if let Observation::FaultBegin { fault, .. } | Observation::FaultEnd { fault } = &seen.what
            && self.waits.contains(fault)
        {
            return;
        }
        if let Observation::Guest { report } = &seen.what
            && exception::trace(report).is_some()
        {
            let server = &self.checker.facts().names[seen.process.0 as usize];
            self.exception = self.exception.take().or_else(|| exception::store(server, seen.at, report));
            return;
        }
        if let Some(source) = super::partial::unreadable_source(&seen.what) {
            return faultline_invariants::on_unreadable(&mut self.checker, source);
        }
        if let Some((guests, _)) = &mut self.guests {
            guests.observe(seen);
            if !self.has_cluster {
                self.recovery.observe(&seen.what, seen.at);
                return;
            }
        }
        self.checker.observe(seen);
        if matches!(&seen.what, Observation::Supervisor { event } if opaque::event(event) == SupervisorEvent::Abandoned)
        {
            // The settings are to blame and not Kafka, so the invariants concern the other nodes.
            self.has_abandoned_node |= !self.is_lost(seen.process);
            mark_stopped(self, seen.at, vec![seen.process]);
        }
        if let Some(steps) = &mut self.clock_steps {
            steps.observe(seen);
        }
        if self.recovery.observe(&seen.what, seen.at) {
            self.look_for_recovery(seen.at);
        }
        if let Some((fault, scope)) = self.permanent.begun(&seen.what) {
            self.on_permanent_fault(seen.at, self.permanent.effect(fault, scope));
        }
        self.meter.observe(seen, self.checker.controller_count().sum(), self.checker.store_summary());
        if let Observation::SendOk { partition, offset: Some(offset), .. } = seen.what
            && !self.is_lost(seen.process)
        {
            let end = self.acknowledged.get_or_default(partition);
            *end = (*end).max(offset + 1);
        }
    }

    /// Marks the end of the warm-up.
    pub fn faults_begin(&mut self, _now: Instant) {
        self.meter.faults_begin(self.checker.controller_count().sum(), self.checker.store_summary());
    }

    /// Marks the end of the last fault and the start of the recovery phase.
    pub fn recovery_begins(&mut self, now: Instant) {
        self.recovery.recovery_begins(now);
        self.look_for_recovery(now);
        self.quiet = Some(now);
        self.checker.recovery_begins(now);
        if let Some(steps) = &self.clock_steps {
            steps.report_waits(now, &mut self.checker);
        }
    }

    /// Former name of [`Self::recovery_begins`].
    #[doc(hidden)]
    pub fn quiet_begins(&mut self, now: Instant) {
        self.recovery_begins(now);
    }

    /// Marks an operator's intervention. Any later recovery was not automatic.
    pub fn intervene(&mut self, now: Instant) {
        self.recovery.intervene(now);
    }

    /// Checks whether the cluster has recovered, if no fault is active. Call about once a second.
    pub fn look_for_recovery(&mut self, now: Instant) {
        if self.has_cluster && self.recovery.is_waiting() {
            self.recovery.look(now, &self.checker.unmet(now));
        }
    }

    /// Marks the time at which the producers stop.
    pub fn producers_stop(&mut self, now: Instant) {
        self.checker.producers_stop(now);
    }

    /// Checks the liveness invariants. Returns true if all have held for long enough, or the deadline has passed.
    pub fn is_settled(&mut self, now: Instant) -> bool {
        let Some(quiet) = self.quiet else { return false };
        if !self.has_cluster {
            return now - quiet >= self.hold;
        }
        self.unmet = self.checker.unmet(now);
        // L-CONSUME is checked only from the recovery phase on, so the cluster may have seemed recovered before it.
        if now - quiet >= LASTING_RELAPSE
            && self.held_since.is_none()
            && self.unmet.iter().any(|it| it.law == Invariant::Consume)
        {
            self.recovery.relapse();
        }
        self.recovery.look(now, &self.unmet);
        if self.unmet.is_empty() {
            let since = *self.held_since.get_or_insert(now);
            if now - since >= self.hold && now >= self.checker.detection_deadline() {
                return true;
            }
        } else {
            self.held_since = None;
            if self.checker.is_beyond_recovery(now, &self.unmet) {
                return true;
            }
        }
        // If the invariants started to hold just before the deadline, allow the full hold time.
        self.held_since.is_none() && now > self.deadline(quiet)
    }

    /// Returns the latest end of a recovery phase that began at `quiet`.
    fn deadline(&self, quiet: Instant) -> Instant {
        let by_invariants = self.checker.deadline().map_or(Instant::MAX, |deadline| deadline + self.grace);
        self.limit.map_or(by_invariants, |limit| (quiet + limit).min(by_invariants))
    }

    /// Returns the unmet liveness conditions, once they have lasted so long that the run may end with them.
    pub(super) fn lasting_conditions(&self, now: Instant) -> Vec<UnmetSubject> {
        let Some(quiet) = self.quiet.filter(|_| self.has_cluster) else { return Vec::new() };
        let soon = now + DIAGNOSED_PERIOD;
        let is_failing =
            self.held_since.is_none() && (may_give_up_by(&self.checker, soon) || soon > self.deadline(quiet));
        if is_failing || self.is_relapsed { unmet_subjects(&self.checker, now) } else { Vec::new() }
    }

    /// The conditions that liveness invariants are currently waiting for.
    pub fn waits(&mut self, now: Instant) -> Vec<Unmet> {
        if self.has_cluster { self.checker.unmet(now) } else { Vec::new() }
    }

    /// Returns whether a guest that is a client has started and not returned.
    pub fn has_running_client(&self) -> bool {
        self.guests.as_ref().is_some_and(|(guests, _)| guests.has_running_client())
    }

    /// Returns whether an invariant has been violated.
    pub fn is_broken(&self) -> bool {
        self.checker.first_violation().is_some()
            || self.exception.is_some()
            || self.guests.as_ref().is_some_and(|(guests, _)| !guests.violations.is_empty())
    }

    /// The offset after a partition's last acknowledged record.
    pub fn acknowledged_end(&self, partition: TopicPartition) -> u64 {
        self.acknowledged.get(partition).copied().unwrap_or(0)
    }

    /// Returns the results. If `ended_early`, the run was aborted and eventual properties are not checked.
    pub fn finish(mut self, now: Instant, ended_early: bool) -> CheckResults {
        if !ended_early && !self.unmet.is_empty() {
            self.recovery.relapse();
        }
        let mut recovered = self.recovery.finish(!ended_early);
        if self.has_abandoned_node {
            recovered.took = None;
        }
        let (whole, _) = self.checker.controller_count().times(now);
        let controllers = self.checker.controller_count().sum();
        let store = *self.checker.store_summary();
        self.meter.set_survivors(self.gauges_of_survivors(now, &store));
        let coverage = self.checker.coverage();
        let service = self.checker.service_levels(now);
        let mut reports = match ended_early {
            _ if !self.has_cluster => Vec::new(),
            true => self.checker.break_off(now),
            false => self.checker.finish(now),
        };
        for condition in self.unmet.iter().filter(|_| !ended_early) {
            released::note_unmet(&mut reports[condition.law as usize], &condition.what);
        }
        let sessions_expired = self.meter.sessions_expired(&store);
        let mut expectations = match ended_early {
            true => Vec::new(),
            false => self.meter.finish(now, controllers, &store, recovered.took, &service),
        };
        if let Some((guests, checks)) = &mut self.guests {
            guests.close(now);
            expectations.extend(checks.iter().filter(|_| !ended_early).map(|check| guests.evaluate(check)));
            if !self.has_cluster && !ended_early {
                recovered.took = guests.recovery(recovered.healed.unwrap_or(now));
            }
        }
        let stored = self.stored_failure.filter(|_| !ended_early);
        expectations.extend(self.exception.or_else(|| exception::store("", now, &stored?)));
        CheckResults {
            guests: self.guests.map(|(guests, _)| guests),
            reports,
            expectations,
            sessions_expired,
            controllers: [whole.none, whole.one, whole.several],
            controllers_at_end: controllers,
            recovery: recovered.took,
            recovered,
            ended_early,
            defects: self.defects,
            coverage,
            service,
        }
    }
}

/// Checks the liveness invariants during the final read. Returns true if one has stopped holding since the cluster
/// recovered, and still has time to hold again.
pub fn has_relapsed(run: &mut RunChecker, now: Instant) -> bool {
    let Some(quiet) = run.quiet.filter(|_| run.has_cluster && run.unmet.is_empty()) else { return false };
    let unmet = unwaived(&run.checker, now);
    run.recovery.look_again(now, &unmet);
    run.is_relapsed = !unmet.is_empty();
    run.is_relapsed && now <= run.deadline(quiet)
}

/// Effective `min.insync.replicas` of the workload's topics: the smallest, if brokers differ.
pub fn min_isr(scenario: &Scenario) -> u32 {
    scenario.cluster.kafka.min_isr(scenario.workload.replication_factor.into())
}

/// The producers' `acks`: the weakest, if they differ.
pub fn acks(scenario: &Scenario) -> Acks {
    scenario.workload.producers.iter().map(|group| group.config.acks).min().unwrap_or(Acks::All)
}

/// Returns the producers' `acks` as written in a properties file.
pub fn acks_word(scenario: &Scenario) -> String {
    faultline_types::options::OptionValue::show(&acks(scenario))
}

/// Returns the topics that mirrors write in the current cluster, including their internal ones.
fn mirrored_topics(scenario: &Scenario) -> Vec<Topic> {
    let into = scenario.mirrors.iter().filter(|mirror| mirror.to == scenario.cluster_id);
    let copies = into.flat_map(|mirror| scenario.mirrored(mirror).1).map(|copy| copy.topic);
    copies.chain(scenario.topics_of_mirrors().into_iter().map(|(topic, ..)| topic)).collect()
}

fn transactions(scenario: &Scenario) -> Option<TransactionsInfo> {
    let ms = |ms: u32| Span::from_ms(ms.into());
    let workload = &scenario.workload;
    let config = &scenario.cluster.kafka.brokers.first()?.config;
    let modelled =
        workload.transactional().map(|(it, config)| it.commit_interval.max(ms(config.transaction_timeout_ms)));
    let real = scenario.applications.iter().flat_map(|applications| applications.transaction_timeouts());
    // A coordinator rejects a longer timeout.
    let limit = scenario.cluster.kafka.brokers.iter().map(|it| ms(it.config.transaction_max_timeout_ms)).max()?;
    let real = real.map(|timeout| if timeout > limit { Span::ZERO } else { timeout });
    let scan = ms(config.transaction_abort_timed_out_transaction_cleanup_interval_ms);
    let transforming = workload.consumers.iter().filter(|entry| entry.transform.is_some());
    Some(TransactionsInfo {
        longest: modelled.chain(real).max()? + scan + COMMIT_PAUSE,
        transforms: transforming.filter_map(|entry| entry.group.clone()).collect(),
    })
}

pub(super) fn checker_config(scenario: &Scenario, deployment: &Deployment, start: Instant) -> CheckerConfig {
    let zookeeper = &scenario.cluster.zookeeper.config;
    let brokers = &scenario.cluster.kafka.brokers;
    let workload = &scenario.workload;
    let is_sarama = |process: &&Process| matches!(&process.kind, ProcessKind::Consumer { config, .. } if config.client == ClientProfile::Sarama);
    let processes = deployment.processes.iter().map(|process| ProcessInfo {
        kind: match &process.kind {
            _ if process.cluster != deployment.cluster => Kind::Elsewhere,
            ProcessKind::ZooKeeper { sid } => Kind::ZooKeeper(*sid),
            ProcessKind::Broker { broker } => Kind::Broker(*broker),
            ProcessKind::Controller { node } => Kind::Controller(*node),
            ProcessKind::Admin | ProcessKind::Application | ProcessKind::Guest(_) => Kind::Admin,
            ProcessKind::Producer { .. } => Kind::Producer,
            ProcessKind::Consumer { .. } => Kind::Consumer,
            ProcessKind::Session { .. } => Kind::Session,
            // Mirror workers have their own checker. A replacement counts as its broker's process once it has started.
            ProcessKind::Mirror { .. } | ProcessKind::Replacement { .. } => Kind::Elsewhere,
        },
        host: process.host,
        wanted: process.cluster == deployment.cluster
            && match process.kind {
                ProcessKind::Mirror { .. } | ProcessKind::Replacement { .. } | ProcessKind::Guest(_) => false,
                ProcessKind::Broker { broker } => scenario.cluster.kafka.broker(broker).is_none_or(|it| !it.stands_by),
                ProcessKind::Controller { .. } => !scenario.cluster.kafka.migrates(),
                // With a standby, the consumers run in either cluster.
                ProcessKind::Consumer { .. } => {
                    !scenario.workload.stands_by && scenario.others.iter().all(|it| !it.workload.stands_by)
                }
                _ => true,
            },
    });
    // Do not check partitions that a mirror also writes to: they contain records that no local producer sent.
    let into = scenario.mirrors.iter().filter(|mirror| mirror.to == deployment.cluster && mirror.keeps_names());
    let shared: Vec<TopicPartition> = into.flat_map(|mirror| scenario.mirrored(mirror).1).collect();
    let partitions = workload.all_partitions().filter(|partition| !shared.contains(partition));
    let partitions = partitions.map(|partition| PartitionInfo {
        partition,
        replication_factor: workload.replication_factor_of(partition.topic).into(),
    });
    let offsets_partitions = brokers.first().map_or(1, |b| b.config.offsets_topic_num_partitions);
    let offsets_factor = brokers.first().map_or(1, |b| b.config.offsets_topic_replication_factor);
    // The offsets topic exists only if there is a group. Mirror workers form a group in their target cluster, and the
    // workers that write heartbeats form another in the source cluster.
    let beats = |mirror: &Mirror| mirror.from == deployment.cluster && has_source_worker(&mirror.config.connect);
    let has_workers = scenario.mirrors.iter().any(|mirror| mirror.to == deployment.cluster || beats(mirror));
    let has_groups = has_workers || !workload.groups().is_empty();
    let count = if has_groups { offsets_partitions as u16 } else { 0 };
    let offsets = (0..count).map(|partition| PartitionInfo {
        partition: TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition },
        replication_factor: offsets_factor,
    });
    // Real clients may never cause the topic's creation. It is checked from then on, like any topic that they create.
    let coordinators =
        brokers.first().map(|broker| &broker.config).filter(|_| workload.transactional().next().is_some());
    let states = coordinators.into_iter().flat_map(|config| {
        (0..config.transaction_state_log_num_partitions as u16).map(|partition| PartitionInfo {
            partition: TopicPartition { topic: Topic::TRANSACTION_STATE, partition },
            replication_factor: config.transaction_state_log_replication_factor,
        })
    });
    let lag = brokers.iter().map(|b| b.config.replica_lag_time_max_ms).max().unwrap_or(30_000);
    let sessions = workload.sessions.iter().map(|group| group.config.session_timeout);
    let session = brokers.iter().map(|b| b.config.zookeeper_session_timeout()).chain(sessions).max();
    let session = session.unwrap_or(Span::from_secs(18));
    let producers = workload.producer_count();
    // Without producers there is no interval, and all topics count as written.
    let keyed = if producers > 0 { workload.keyed_topics() } else { workload.all_topics().collect() };
    let configs = workload.producers.iter().map(|group| &group.config).chain(workload.transactional().map(|it| it.1));
    // A producer with acks=0 does not exempt the others from L-PRODUCE.
    let acknowledged = workload.producers.iter().map(|group| group.config.acks).filter(|acks| *acks != Acks::None);
    CheckerConfig {
        processes: processes.collect(),
        names: deployment.processes.iter().map(|process| process.name.as_str().into()).collect(),
        partitions: partitions.chain(offsets).chain(states).collect(),
        groups: groups(scenario, deployment),
        offsets_partitions,
        isr_writers: isr_writers(scenario),
        min_isr: scenario.cluster.kafka.min_isr(u32::MAX),
        unclean_election: scenario.cluster.kafka.allows_unclean_election(),
        replica_lag: Span::from_ms(lag.into()),
        broker_start_up: scenario.broker_start_up.map_or(Span::ZERO, |(_, longest)| longest),
        session_timeout: match &scenario.cluster.kafka.quorum {
            Some(quorum) if scenario.cluster.kafka.migrates() => {
                quorum.config.session_timeout().max(zookeeper.negotiate(session))
            }
            Some(quorum) => quorum.config.session_timeout(),
            None => zookeeper.negotiate(session),
        },
        tick: zookeeper.tick(),
        init_limit: zookeeper.init_limit,
        sync_limit: zookeeper.sync_limit,
        force_sync: zookeeper.force_sync.0,
        acks: acknowledged.min().unwrap_or_else(|| acks(scenario)),
        idempotence: workload.producers.iter().all(|group| group.config.enable_idempotence),
        delivery: configs.map(delivery).max().unwrap_or(Span::MAX),
        produce_interval: pace::produce_interval(scenario),
        irregular_topics: workload
            .all_topics()
            .filter(|topic| !keyed.contains(topic) || workload.skew > MAX_REGULAR_SKEW)
            .collect(),
        controller_probe: false,
        zookeeper_probe: !workload.sessions.is_empty(),
        operations: operations(scenario),
        transactions: transactions(scenario),
        blind_consumers: deployment.processes.iter().filter(is_sarama).map(|process| process.id).collect(),
        known_breaches: scenario.expect.known_breaches.clone(),
        sight: Visibility::all(),
        has_real_clients: scenario.has_real_clients(),
        start,
    }
}

fn operations(scenario: &Scenario) -> OperationsInfo {
    /// Size of a record batch without its values.
    const BATCH_OVERHEAD: u64 = 80;
    let kafka = &scenario.cluster.kafka;
    let workload = &scenario.workload;
    let producers = workload.producers.iter().map(|group| group.config.metadata_max_age_ms);
    let consumers = workload.consumers.iter().map(|group| group.config.metadata_max_age_ms);
    OperationsInfo {
        batch_bytes: real_record_bytes(scenario).unwrap_or(u64::from(workload.record_size) + BATCH_OVERHEAD),
        metadata_max_age: Span::from_ms(producers.chain(consumers).max().unwrap_or(0).into()),
        caps_min_isr: kafka.has_strict_min_isr(),
        fetches_by_name: kafka.release().is_some_and(|release| !release.has("3.1.0")),
        metadata_version: kafka.quorum.as_ref().map(|_| kafka.kraft_release().rules().formatted_version),
    }
}

/// Returns the mean size of real clients' records in the partition where it is largest.
fn real_record_bytes(scenario: &Scenario) -> Option<u64> {
    let mut totals = ChunkedMap::new();
    for (_, action) in faultline_types::journal::actions(scenario.applications.as_ref()?) {
        let Action::Client(_, ClientInput::Request(_, request)) = action else { continue };
        let Some(produce) = as_produce(&request) else { continue };
        for (partition, batch) in &produce.batches {
            let (bytes, records) = totals.entry(*partition).or_insert((0, 0));
            *bytes += u64::from(batch.size);
            *records += batch.values.len() as u64;
        }
    }
    totals.into_values().map(|(bytes, records)| u64::div_ceil(bytes, records.max(1))).max()
}

/// Returns the time by which the deletion of a topic can delay a group's rebalance. The leader retries its last commit
/// for a rebalance timeout before the other members start to do the same.
fn delay_by_deletion(config: &CheckerConfig) -> Span {
    config.groups.iter().map(|group| group.rebalance_timeout).max().unwrap_or(Span::ZERO)
}

/// Returns the brokers that, as leaders, write the ISR directly to ZooKeeper.
fn isr_writers(scenario: &Scenario) -> Vec<BrokerId> {
    let kafka = &scenario.cluster.kafka;
    let writes = |broker: &&Broker| !broker.config.rules(kafka.defects).0.has_alter_partition();
    kafka.brokers.iter().filter(writes).map(|broker| broker.id).collect()
}

fn groups(scenario: &Scenario, deployment: &Deployment) -> Vec<GroupInfo> {
    let config = |name: Group| {
        let entries = scenario.workload.consumers.iter().filter(|entry| entry.group.as_ref() == Some(&name));
        let longest = |option: fn(&ConsumerConfig) -> u32| {
            let values = entries.clone().map(|entry| option(&entry.config));
            Span::from_ms(values.max().unwrap_or(0).into())
        };
        let is_member = |process: &&Process| matches!(&process.kind, ProcessKind::Consumer { group: Some(group), .. } if *group == name);
        let rebalancing = entries.clone().map(|entry| entry.config.rebalancing()).max().unwrap_or_default();
        let sessions: Vec<u32> = if rebalancing == Rebalancing::Consumer {
            scenario.cluster.kafka.brokers.iter().map(|it| it.config.group_consumer_session_timeout_ms).collect()
        } else {
            entries.clone().map(|entry| entry.config.session_timeout_ms).collect()
        };
        let session = |ms: Option<&u32>| Span::from_ms(ms.copied().unwrap_or(0).into());
        let topics = entries.clone().next().map(|entry| &entry.topics);
        GroupInfo {
            min_session_timeout: session(sessions.iter().min()),
            rebalancing,
            is_uniform: entries.clone().all(|it| it.config.rebalancing() == rebalancing && Some(&it.topics) == topics),
            auto_commit: entries.clone().all(|entry| entry.config.enable_auto_commit),
            members: deployment.own().filter(is_member).map(|process| process.id).collect(),
            session_timeout: session(sessions.iter().max()),
            rebalance_timeout: longest(|config| config.max_poll_interval_ms),
            group: name,
        }
    };
    scenario.workload.groups().into_iter().map(config).collect()
}

/// Returns the longest time that a send may stay unresolved. Some client libraries have no such limit.
fn delivery(config: &ProducerConfig) -> Span {
    ClientProfile::send_resolves_within(config).unwrap_or(Span::MAX)
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{CheckResults as Judgement, RunChecker as Jury};
