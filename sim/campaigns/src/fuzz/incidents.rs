//! Adds the incidents of a fault budget to a run, each once the cluster has caught up after the one before.

use std::collections::VecDeque;
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_engine::kernel::Observer;
use faultline_record::record::Checkpoint;
use faultline_run::run::{Run, extend_schedule, has_caught_up};
use faultline_scenario::Scenario;
use faultline_scenario::budget::Incident;
use faultline_scenario::schedule::{Planned, Schedule};
use faultline_scenario::swarm::{Case, seeds_of};
use faultline_types::time::Span;

/// Longest wait for a recovery between incidents. The schedule ends there, and its run decides whether that is a failure.
const MAX_RECOVERY: Span = Span::from_secs(300);
/// Interval at which the recovery is checked.
const POLL_INTERVAL: Span = Span::from_secs(1);

/// Returns the case with exactly this schedule, whose fault phase lasts at least `min_phase`.
pub(super) fn case_of(configuration: &Scenario, schedule: Schedule, seed: u64, min_phase: Span) -> Case {
    let mut scenario = schedule.written_into(configuration);
    scenario.phases.faults = Span::from_secs(schedule.end().max(min_phase).as_ms() / 1_000 + 1);
    Case { scenario: Arc::new(scenario), seeds: seeds_of(seed), schedule }
}

/// The incidents of one seed.
#[derive(Debug)]
pub(super) struct Incidents<'a> {
    configuration: &'a Scenario,
    min_phase: Span,
    pending: VecDeque<Incident>,
    /// The case so far. At any time, a fresh run of it repeats what the live run has done.
    pub(super) case: Case,
}

impl<'a> Incidents<'a> {
    /// Schedules the first incident.
    pub(super) fn new(configuration: &'a Scenario, incidents: Vec<Incident>, seed: u64, min_phase: Span) -> Self {
        let case = case_of(configuration, Schedule::default(), seed, min_phase);
        let mut this = Self { configuration, min_phase, pending: incidents.into(), case };
        this.add_next(Span::ZERO);
        this
    }

    /// Wraps a case whose schedule is complete.
    pub(super) const fn none(configuration: &'a Scenario, case: Case) -> Self {
        Self { configuration, min_phase: Span::ZERO, pending: VecDeque::new(), case }
    }

    /// Returns whether an incident has yet to be scheduled.
    pub(super) fn has_pending(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Forks a warmed-up run and advances it until its schedule is complete.
    pub(super) fn unfold(
        &mut self,
        warmed_up: &Run,
        watcher: &mut dyn Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Run {
        let mut run = warmed_up.fork_for(&self.case);
        let mut elapsed = Span::ZERO;
        while self.has_pending() {
            elapsed = elapsed.max(self.case.schedule.end()) + POLL_INTERVAL;
            run.advance_to(run.start() + elapsed, watcher, on_checkpoint);
            if run.is_over() || elapsed >= self.case.schedule.end() + MAX_RECOVERY {
                self.pending.clear();
                self.set_schedule(self.case.schedule.clone(), elapsed.max(self.min_phase));
            } else if has_caught_up(&run) {
                self.add_next(elapsed + self.burst_length());
            } else {
                continue;
            }
            extend_schedule(&mut run, &self.case);
        }
        run
    }

    /// Returns the length of a burst. A pause of that length keeps the next incident's first one in the future.
    fn burst_length(&self) -> Span {
        let clusters = self.configuration.cluster_ids().map(|id| self.configuration.seen_from(id));
        let bursts = clusters.filter_map(|cluster| cluster.workload.bursts);
        bursts.map(|bursts| bursts.before + bursts.after).max().unwrap_or(Span::ZERO)
    }

    fn add_next(&mut self, earliest: Span) {
        let Some(Incident { pause, faults: added }) = self.pending.pop_front() else { return };
        let mut faults = self.case.scenario.faults.clone();
        faults.extend(added.into_iter().map(|fault| Planned { at: earliest + pause + fault.at, ..fault }));
        let schedule = Schedule::new(faults);

        let min_phase = if self.has_pending() { schedule.end() + MAX_RECOVERY } else { self.min_phase };
        self.set_schedule(schedule, min_phase);
    }

    fn set_schedule(&mut self, schedule: Schedule, min_phase: Span) {
        self.case = case_of(self.configuration, schedule, self.case.seeds.faults, min_phase);
    }
}
