//! Shrinking for real hosts, whose leaders and timing are not those of any one seed.
//!
//! Ordinary shrinking ends at the edge of a failure, where it takes luck. Here the failure is first made likely, and
//! each later step has to keep it so.

use faultline_scenario::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use faultline_scenario::schedule::{Planned, Schedule};
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::{Instant, Span};

use super::evaluator::BudgetExhausted;
use super::{Shrinker, is_likely};
use crate::subject::Subject;

/// The length of the faults in each variation, in percent. Real timers are not the simulated ones.
const LENGTHS: [u64; 10] = [70, 100, 80, 120, 70, 100, 80, 100, 70, 90];
/// Longest time by which a fault starts late in a variation. Real hosts do not apply two faults in the same instant.
const MAX_LATENESS_MS: u64 = 300;
/// Every variation with a multiple of this number has faster links. An import only assumes their delays.
const FAST_LINKS_EVERY: u64 = 3;
/// The factor by which they are faster.
const SPEED_UP: u64 = 20;
/// Number of variations that may pass.
const TOLERANCE: usize = 1;
/// Distance between the seeds of the variations. The result is rated with seeds that had no part in choosing it.
const SEED_STRIDE: u64 = 1_000_003;
/// Time by which a short fault is lengthened. It exceeds the default session timeouts and `replica.lag.time.max.ms`.
const EXTRA: Span = Span::from_secs(40);
/// Length beyond which a fault is not lengthened.
const LONG: Span = Span::from_secs(120);

/// Returns a case with other seeds, shorter, longer and later faults, and faster links.
pub(super) fn variations(scenario: &Scenario, seeds: Seeds) -> Vec<(Scenario, Seeds)> {
    let vary = |(number, percent): (u64, u64)| {
        let mut form = scenario.clone();
        for planned in form.faults.iter_mut().filter(|planned| !planned.is_permanent()) {
            planned.duration = planned.duration * percent / 100;
        }
        for (index, planned) in (0..).zip(&mut form.faults).filter(|(_, it)| it.fault.operation().is_none()) {
            // The multiplier is a prime, so that the faults shift by different amounts in each variation.
            planned.at += Span::from_ms(index * number * 131 % MAX_LATENESS_MS);
        }
        for link in form.topology.links.iter_mut().filter(|_| number.is_multiple_of(FAST_LINKS_EVERY)) {
            (link.netem.delay, link.netem.jitter) = (link.netem.delay / SPEED_UP, link.netem.jitter / SPEED_UP);
        }
        (covering(form), Seeds::from(seeds.faults.wrapping_add(number * SEED_STRIDE)))
    };
    (1..).zip(LENGTHS).map(vary).collect()
}

/// Extends the fault phase to the end of the last fault.
fn covering(mut scenario: Scenario) -> Scenario {
    scenario.phases.faults = scenario.phases.faults.max(Schedule::new(scenario.faults.clone()).end());
    scenario
}

/// Returns the forms of a fault that follow a role, and so hit it whichever server is elected.
fn aimed(planned: &Planned, scenario: &Scenario) -> Vec<Fault> {
    let scenario = scenario.seen_from(planned.cluster);
    let leader = scenario.workload.all_partitions().next().map(ProcessSelector::LeaderOf);
    let zookeeper = Some(ProcessSelector::ZooKeeperLeader).filter(|_| !scenario.cluster.kafka.is_kraft());
    let deployment = scenario.deployment();
    let servers = scenario.topology.host_ids().filter(|host| deployment.on_host(*host).any(|it| it.is_server()));
    let servers = Vec::from_iter(servers.map(|id| Place::Host(HostSelector::Host(id))));

    let mut forms = Vec::new();
    for role in [Some(ProcessSelector::Controller), leader, zookeeper].into_iter().flatten() {
        let isolation = Route::mutual(vec![Place::Host(HostSelector::Of(role))], servers.clone());
        forms.push(match &planned.fault {
            Fault::Partition { mode, .. } => Fault::Cut { route: isolation, mode: *mode },
            fault if fault.process().is_some() => fault.with_process(role),
            fault if fault.host().is_some() => fault.with_host(HostSelector::Of(role)),
            fault => fault.with_route(|route| *route = Route { ports: route.ports.clone(), ..isolation }),
        });
    }
    forms
}

/// Returns the scenario with each fault in turn aimed at a role, lengthened, or both.
fn stronger(scenario: &Scenario) -> Vec<Scenario> {
    let mut forms = Vec::new();
    for (index, planned) in scenario.faults.iter().enumerate().filter(|(_, it)| it.fault.operation().is_none()) {
        let longer = (planned.duration < LONG).then(|| planned.duration + EXTRA);
        for duration in [planned.duration].into_iter().chain(longer) {
            for fault in [planned.fault.clone()].into_iter().chain(aimed(planned, scenario)) {
                let mut form = scenario.clone();
                form.faults[index] = Planned { fault, duration, ..planned.clone() };
                let form = covering(form);
                if form != *scenario && !forms.contains(&form) {
                    forms.push(form);
                }
            }
        }
    }
    forms
}

/// Returns the scenario with each fault in turn replaced by a cut. A failure after a crash is often a race, and one
/// during a cut is not.
fn with_cuts(scenario: &Scenario) -> Vec<Scenario> {
    let mut forms = Vec::new();
    for (index, planned) in scenario.faults.iter().enumerate().filter(|(_, it)| it.fault.operation().is_none()) {
        let cut = Planned { fault: Fault::cut(Route::default()), ..planned.clone() };
        for fault in aimed(&cut, scenario) {
            let mut form = scenario.clone();
            form.faults[index] = Planned { fault, duration: planned.duration.max(EXTRA), ..planned.clone() };
            forms.push(covering(form));
        }
    }
    forms
}

impl<S: Subject + Sync> Shrinker<'_, S> {
    /// Makes the failure as likely as it can, and requires all later candidates to keep it so.
    pub(super) fn gain_margin(&mut self, seeds: Seeds) -> Result<(), BudgetExhausted> {
        self.settings()?;
        let (length, seen) = (self.trail.len(), self.seen.clone());
        let whole = self.current().clone();

        // With the recorded seed alone, a candidate costs one run instead of eleven. The faults that this seed can do
        // without come back only if they made the failure likely.
        self.faults()?;
        let mut best = self.evaluator.count_failing(&variations(self.current(), seeds))?;
        if self.trail.len() > length && best + TOLERANCE < LENGTHS.len() {
            let with_all = self.evaluator.count_failing(&variations(&whole, seeds))?;
            if with_all > best && is_likely((with_all, LENGTHS.len())) {
                self.trail.truncate(length);
                (self.seen, best) = (seen, with_all);
            }
        }

        while best + TOLERANCE < LENGTHS.len() {
            // Look for a large gain first, since most candidates are then rejected after a few runs.
            self.evaluator.limit = Instant::MAX;
            let candidates = [stronger(self.current()), with_cuts(self.current())].concat();
            let mut found = None;
            for tolerance in [TOLERANCE, LENGTHS.len() - best - 2] {
                self.evaluator.tolerance = Some(tolerance.max(TOLERANCE));
                found = self.evaluator.first(&candidates)?;
                if found.is_some() {
                    break;
                }
            }
            let Some(found) = found else { break };
            self.accept("stronger faults", found.scenario, found.violation);
            best = self.evaluator.count_failing(&variations(self.current(), seeds))?;
        }
        self.evaluator.tolerance = Some((LENGTHS.len() - best).max(TOLERANCE));
        Ok(())
    }
}
