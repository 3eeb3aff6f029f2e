//! Evaluates a scenario's expectations: gauges at every instant, and totals over the run.

use std::sync::Arc;

use faultline_invariants::{ServiceLevels, StoreSummary};
use faultline_scenario::Scenario;
use faultline_scenario::expect::{Bound, Expect, Gauge, Measure, Severity, Total, Unit};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::kafka::metrics::{Aggregation, Metric};
use faultline_types::observation::{Observation, Observed, RemovalReason, StepOutcome, ZkRole};
use faultline_types::time::{Instant, Span};

use super::continuous::Checks;
use super::losses::Losses;
use super::sends::{Early, Waiting};

/// The result of one expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Met {
    /// The expectation's section and key in the scenario file.
    pub name: String,
    /// Whether it passed. An unknown value does not pass.
    pub met: bool,
    /// Description of the expectation and the measured value.
    pub what: String,
    /// Description of the expectation alone.
    pub expected: String,
    /// Whether a value was measured.
    pub known: bool,
    /// Whether the run can show such a value at all. Whole Kafka and real hosts hide some.
    pub is_observable: bool,
    /// Severity of a failure.
    pub severity: Severity,
    /// The time at which it started to fail, if there is one.
    pub since: Option<Instant>,
    /// Its position among the `checks` of its cluster.
    pub check: Option<usize>,
}

impl Met {
    /// Returns whether it makes the run fail.
    pub fn fails(&self) -> bool {
        !self.met && self.is_observable && self.severity == Severity::Critical
    }

    /// Returns whether it leaves the run without a verdict.
    pub fn is_undecided(&self) -> bool {
        !self.is_observable && self.severity == Severity::Critical
    }
}

/// Measures the values that a scenario's expectations refer to.
#[derive(Clone, Debug)]
pub struct Meter {
    expect: Expect,
    start: Instant,
    serving: Vec<(ProcessId, ZkRole)>,
    /// Names of sites, by id.
    sites: Vec<Arc<str>>,
    /// The sum of ActiveControllerCount that each site's metrics scraper shows.
    seen: ChunkedMap<Arc<str>, u64>,
    /// Latest value of each broker metric. Present only if an expectation refers to a metric.
    metrics: Option<ChunkedMap<(Metric, ProcessId), u64>>,
    /// For each `throughout` gauge, its smallest and largest value and when each was first seen.
    extremes: Vec<[(u64, Instant); 2]>,
    steady: Vec<u64>,
    started: bool,
    quorum: bool,
    totals: Counted,
    store_at_start: StoreSummary,
    early: Early,
    waiting: Waiting,
    /// Tracker of lost records. Present only if an expectation limits losses.
    losses: Option<Losses>,
    checks: Checks,
    survivors: Vec<(Gauge, SurvivorAdjustment)>,
}

/// Correction of a gauge for the processes that permanent faults have removed.
#[derive(Clone, Copy, Debug)]
pub(super) enum SurvivorAdjustment {
    /// Value of the gauge among the surviving processes.
    Value(u64),
    /// Number of lost processes that the gauge would otherwise count.
    Lost(u64),
}

#[derive(Clone, Copy, Debug, Default)]
struct Counted {
    controller_changes: u64,
    truncations: u64,
    unclean_restarts: u64,
    indeterminate: u64,
    group_rebalances: u64,
    members_expired: u64,
    quorum_losses: u64,
    zookeeper_elections: u64,
    failed_steps: u64,
    sent: u64,
    acknowledged: u64,
}

impl Meter {
    /// Creates a meter that measures from `start`, the end of the warm-up.
    pub fn new(scenario: &Scenario, start: Instant) -> Self {
        let mut expect = scenario.expect.clone();
        if faultline_scenario::start::is_degraded(scenario) {
            // These describe a healthy cluster, which the scenario says that this one is not.
            let is_of_health = |gauge: &Gauge| {
                matches!(gauge, Gauge::Brokers | Gauge::ZooKeeperServing | Gauge::UnderReplicated | Gauge::Offline)
            };
            expect.steady_state.retain(|(gauge, _)| !is_of_health(gauge));
            expect.at_end.retain(|(gauge, _)| !is_of_health(gauge));
        }
        let extremes = vec![[(u64::MAX, start), (0, start)]; expect.throughout.len()];
        let losses = expect.permitted_losses.map(|_| Losses::without_times());
        let metrics = expect.gauges().any(|gauge| matches!(gauge, Gauge::Metric(_)));
        Self {
            checks: Checks::new(&expect.checks, start),
            expect,
            losses,
            start,
            serving: Vec::new(),
            sites: scenario.topology.sites.iter().map(|site| site.as_str().into()).collect(),
            seen: ChunkedMap::new(),
            metrics: metrics.then(ChunkedMap::new),
            extremes,
            steady: Vec::new(),
            started: false,
            quorum: false,
            totals: Counted::default(),
            store_at_start: StoreSummary::default(),
            early: Early::default(),
            waiting: Waiting::default(),
            survivors: Vec::new(),
        }
    }

    /// Lets an `at_end` expectation that was written for the whole cluster pass if the surviving part meets it.
    pub(super) fn set_survivors(&mut self, survivors: Vec<(Gauge, SurvivorAdjustment)>) {
        self.survivors = survivors;
    }

    /// Iterates over the ZooKeeper servers that lead or follow.
    pub(super) fn zookeeper_roles(&self) -> impl Iterator<Item = (ProcessId, ZkRole)> {
        self.serving.iter().copied()
    }

    /// Handles an observation. Call after the invariant checker has handled it.
    pub fn observe(&mut self, seen: &Observed, controllers: usize, store: &StoreSummary) {
        if let Some(losses) = &mut self.losses {
            losses.observe(seen);
        }
        if is_per_record(&seen.what) {
            return;
        }
        self.checks.observe(seen);
        self.follow_servers(seen);
        self.follow_metrics(seen);
        let early = self.early.observe(&seen.what, self.started);
        if self.started {
            self.count(seen, early);
            if changes_a_gauge(&seen.what) || self.metrics.is_some() && matches!(seen.what, Observation::Metric { .. })
            {
                self.look(seen.at, controllers, store);
            }
        }
    }

    /// Marks the end of the warm-up.
    pub fn faults_begin(&mut self, controllers: usize, store: &StoreSummary) {
        self.started = true;
        self.store_at_start = *store;
        self.steady = self.expect.steady_state.iter().map(|(g, _)| self.gauge(*g, controllers, store)).collect();
        self.look(self.start, controllers, store);
    }

    /// Returns the result of every expectation.
    pub fn finish(
        mut self,
        now: Instant,
        controllers: usize,
        store: &StoreSummary,
        recovery: Option<Span>,
        service: &ServiceLevels,
    ) -> Vec<Met> {
        self.waiting.ends(now);
        let mut checks = std::mem::take(&mut self.checks);
        let mut all = Vec::new();
        for ((gauge, bound), value) in self.expect.steady_state.iter().zip(&self.steady) {
            all.push(met(
                "steady_state",
                &self.name(*gauge),
                *bound,
                gauge.unit(),
                *value,
                "at the end of the warm-up",
            ));
        }
        for ((gauge, bound), [low, high]) in self.expect.throughout.iter().zip(&self.extremes) {
            let (value, at) = if bound.holds(low.0) { *high } else { *low };
            let when =
                format!("range {} to {}; this value first seen {} after the warm-up", low.0, high.0, at - self.start);
            all.push(met("throughout", &self.name(*gauge), *bound, gauge.unit(), value, &when));
        }
        for (gauge, bound) in &self.expect.at_end {
            let value = self.gauge(*gauge, controllers, store);
            let corrected = self.survivors.iter().find(|(of, _)| of == gauge).map(|(_, survivors)| match *survivors {
                SurvivorAdjustment::Value(value) => (value, "at the end, among the survivors".to_owned()),
                SurvivorAdjustment::Lost(lost) => {
                    (value + lost, format!("at the end, including {lost} permanently lost"))
                }
            });
            let corrected = corrected.filter(|(corrected, _)| !bound.holds(value) && bound.holds(*corrected));
            let (value, when) = corrected.unwrap_or_else(|| (value, "at the end".to_owned()));
            all.push(met("at_end", &self.name(*gauge), *bound, gauge.unit(), value, &when));
        }
        for (total, bound) in &self.expect.totals {
            let value = self.total(*total, store, recovery, service);
            all.push(met("totals", total.word(), *bound, total.unit(), value, "over the run"));
        }
        if let Some((max_losses, losses)) = self.expect.permitted_losses.zip(self.losses.as_ref()) {
            let bound = Bound { min: 0, max: max_losses };
            let unit = Unit::Count;
            all.push(met(
                "expect",
                "permitted_losses",
                bound,
                unit,
                losses.count(),
                "acknowledged records missing from the final leaders",
            ));
        }
        let total = |total| self.known_total(total, store, recovery, service);
        let names = self.expect.checks.iter().map(|check| match check.what {
            Measure::Gauge(gauge) => self.name(gauge),
            Measure::Level(_) | Measure::Total(_) => check.what.word().to_owned(),
        });
        let names: Vec<String> = names.collect();
        all.extend(checks.finish(now, &names, &total));
        all
    }

    fn follow_servers(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::ZkRole { role, .. } => {
                self.serving.retain(|(process, _)| *process != seen.process);
                if matches!(role, ZkRole::Leading | ZkRole::Following) {
                    self.serving.push((seen.process, *role));
                }
            }
            Observation::Down { .. } => self.serving.retain(|(process, _)| *process != seen.process),
            _ => return,
        }
        let quorum = self.serving.iter().any(|(_, role)| *role == ZkRole::Leading);
        self.totals.quorum_losses += u64::from(self.started && self.quorum && !quorum);
        self.quorum = quorum;
    }

    fn follow_metrics(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::ControllersSeen { site, sum, .. } => {
                self.seen.insert(site.clone(), (*sum).into());
            }
            Observation::Metric { metric, value, .. } => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.insert((*metric, seen.process), *value);
                }
            }
            Observation::Down { .. } => {
                if let Some(metrics) = &mut self.metrics {
                    metrics.retain(|(_, process), _| *process != seen.process);
                }
            }
            _ => {}
        }
    }

    /// Updates the totals. `early` is true for the outcome of a record sent during the warm-up.
    fn count(&mut self, seen: &Observed, early: bool) {
        match &seen.what {
            Observation::Send { .. } => {
                self.totals.sent += 1;
                self.waiting.sent(seen.at);
            }
            Observation::SendOk { .. } => {
                self.totals.acknowledged += u64::from(!early);
                self.waiting.ends(seen.at);
            }
            Observation::LastRead => self.waiting.ends(seen.at),
            Observation::SendUnknown { .. } => self.totals.indeterminate += u64::from(!early),
            Observation::GroupAssigned { .. } => self.totals.group_rebalances += 1,
            Observation::MemberRemoved { reason: RemovalReason::SessionTimeout, .. } => {
                self.totals.members_expired += 1;
            }
            Observation::ControllerBegin { .. } => self.totals.controller_changes += 1,
            Observation::Truncate { from, to, .. } => self.totals.truncations += u64::from(from > to),
            Observation::Down { lossy, .. } => self.totals.unclean_restarts += u64::from(*lossy),
            Observation::ZkRole { role: ZkRole::Leading, .. } => self.totals.zookeeper_elections += 1,
            Observation::StepEnd { outcome, .. } => {
                self.totals.failed_steps += u64::from(*outcome != StepOutcome::Done);
            }
            _ => {}
        }
    }

    fn look(&mut self, at: Instant, controllers: usize, store: &StoreSummary) {
        for index in 0..self.expect.throughout.len() {
            let value = self.gauge(self.expect.throughout[index].0, controllers, store);
            let [low, high] = &mut self.extremes[index];
            if value < low.0 {
                *low = (value, at);
            }
            if value > high.0 {
                *high = (value, at);
            }
        }
        for index in 0..self.expect.checks.len() {
            if let Measure::Gauge(gauge) = self.expect.checks[index].what {
                let value = self.is_known(gauge).then(|| self.gauge(gauge, controllers, store));
                self.checks.changes(index, value, at);
            }
        }
    }

    /// Returns whether a gauge has been observed; an unobserved gauge would wrongly read 0. A scraper's gauge is
    /// unknown until its first scrape. Brokers report a metric when it changes, so having no reports at all means that
    /// metrics were not collected.
    fn is_known(&self, gauge: Gauge) -> bool {
        match gauge {
            Gauge::ControllersSeenFrom(site) => self.seen.contains_key(&self.sites[usize::from(site.0)]),
            Gauge::Metric(_) => self.metrics.as_ref().is_some_and(|metrics| !metrics.is_empty()),
            _ => true,
        }
    }

    fn gauge(&self, gauge: Gauge, controllers: usize, store: &StoreSummary) -> u64 {
        let leading = |(_, role): &&(ProcessId, ZkRole)| *role == ZkRole::Leading;
        match gauge {
            Gauge::Controllers => controllers as u64,
            Gauge::Brokers => store.registered,
            Gauge::ZooKeeperLeaders => self.serving.iter().filter(leading).count() as u64,
            Gauge::ZooKeeperServing => self.serving.len() as u64,
            Gauge::UnderReplicated => store.under_replicated,
            Gauge::Offline => store.offline,
            Gauge::ControllersSeenFrom(site) => self.seen.get(&self.sites[usize::from(site.0)]).copied().unwrap_or(0),
            Gauge::Metric(metric) => {
                let all = self.metrics.iter().flatten().filter(|((of, _), _)| *of == metric).map(|(_, value)| *value);
                match metric.together() {
                    Aggregation::Sum => all.sum(),
                    Aggregation::Max => all.max().unwrap_or(0),
                }
            }
        }
    }

    /// Returns a gauge's name in the report.
    fn name(&self, gauge: Gauge) -> String {
        match gauge {
            Gauge::ControllersSeenFrom(site) => format!("{gauge}.{}", self.sites[usize::from(site.0)]),
            Gauge::Metric(metric) => format!("{gauge}.{}", metric.word()),
            _ => gauge.word().to_owned(),
        }
    }

    /// ZooKeeper sessions that have expired since the end of the warm-up.
    pub fn sessions_expired(&self, store: &StoreSummary) -> u64 {
        store.sessions_expired - self.store_at_start.sessions_expired
    }

    /// Returns a total, or `None` if nothing happened that it measures.
    fn known_total(
        &self,
        total: Total,
        store: &StoreSummary,
        recovery: Option<Span>,
        service: &ServiceLevels,
    ) -> Option<u64> {
        let is_known = match total {
            Total::FailoverTime => service.failovers + service.never_recovered > 0,
            Total::Acknowledged | Total::LongestOutage | Total::Unavailability | Total::ReplicationLag => {
                self.totals.sent > 0
            }
            _ => true,
        };
        is_known.then(|| self.total(total, store, recovery, service))
    }

    fn total(&self, total: Total, store: &StoreSummary, recovery: Option<Span>, service: &ServiceLevels) -> u64 {
        let counted = &self.totals;
        match total {
            Total::ControllerChanges => counted.controller_changes,
            Total::SessionsExpired => self.sessions_expired(store),
            Total::Registrations => store.registrations - self.store_at_start.registrations,
            Total::LeaderElections => store.leader_changes - self.store_at_start.leader_changes,
            Total::IsrShrinks => store.isr_shrinks - self.store_at_start.isr_shrinks,
            Total::Truncations => counted.truncations,
            Total::LossyRestarts => counted.unclean_restarts,
            Total::AmbiguousWrites => counted.indeterminate,
            Total::GroupRebalances => counted.group_rebalances,
            Total::MembersExpired => counted.members_expired,
            Total::QuorumLosses => counted.quorum_losses,
            Total::ZooKeeperElections => counted.zookeeper_elections,
            Total::FailedSteps => counted.failed_steps,
            Total::LongestOutage => self.waiting.longest(self.start).as_ns(),
            Total::DetectTime => service.detect.map_or(u64::MAX, Span::as_ns),
            Total::FailoverTime if service.never_recovered > 0 => u64::MAX,
            Total::FailoverTime => service.failover_max.as_ns(),
            Total::Unavailability => service.unavailable_max.as_ns(),
            Total::ReplicationLag => service.replication_lag.as_ns(),
            Total::UnderReplicatedTime => service.under_replicated.as_ns(),
            Total::UnderMinIsrTime => service.under_min_isr.as_ns(),
            Total::StaleRead => service.stale_read_max.as_ns(),
            Total::Recovery => recovery.map_or(u64::MAX, Span::as_ns),
            Total::Acknowledged => (counted.acknowledged * 1_000_000).checked_div(counted.sent).unwrap_or(0),
        }
    }
}

/// Formats a measured value.
pub(crate) fn shown(value: u64, unit: Unit) -> String {
    match unit {
        _ if value == u64::MAX => "never".to_owned(),
        Unit::Span => Span::from_ns(value).to_string(),
        Unit::Count | Unit::Share => unit.show(value),
    }
}

fn met(section: &str, word: &str, bound: Bound, unit: Unit, value: u64, when: &str) -> Met {
    let shown = shown(value, unit);
    let expected = format!("{section}: {word} {}", bound.text(unit));
    Met {
        name: format!("{section}.{word}"),
        met: bound.holds(value),
        what: format!("{expected}; measured {shown} ({when})"),
        expected,
        known: true,
        is_observable: true,
        severity: Severity::Critical,
        since: None,
        check: None,
    }
}

/// Returns whether this is a per-record observation. These make up two thirds of all observations, and do not
/// contribute to any total.
fn is_per_record(what: &Observation) -> bool {
    matches!(
        what,
        Observation::Append { .. }
            | Observation::HighWatermark { .. }
            | Observation::Acknowledge { .. }
            | Observation::Cleanup { .. }
            | Observation::Poll { .. }
    )
}

fn changes_a_gauge(what: &Observation) -> bool {
    matches!(
        what,
        Observation::ActiveController { .. }
            | Observation::ZkRole { .. }
            | Observation::ZkApply { .. }
            | Observation::ZkCommit { .. }
            | Observation::MetadataCommitted { .. }
            | Observation::Up
            | Observation::Down { .. }
            | Observation::ControllersSeen { .. }
    )
}
