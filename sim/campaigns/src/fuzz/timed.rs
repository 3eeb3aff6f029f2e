//! A runner that measures the CPU time of each case.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use cpu_time::ThreadTime;
use faultline_engine::kernel::Observer;
use faultline_record::record::Checkpoint;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::Case;

use super::case::{CaseResult, Runner};

/// Records the CPU time that another runner spends on each case. A warm-up is charged to the first case that uses it.
pub(super) struct Timed<'a, R> {
    inner: &'a R,
    /// CPU time by the fingerprint of the case, until [`Self::take`] removes it.
    spent: Mutex<BTreeMap<u64, Duration>>,
}

impl<'a, R> Timed<'a, R> {
    pub(super) fn new(inner: &'a R) -> Self {
        Self { inner, spent: Mutex::default() }
    }

    /// Returns the CPU time of a finished case; zero if it panicked.
    pub(super) fn take(&self, result: &CaseResult) -> Duration {
        self.spent.lock().unwrap_or_else(PoisonError::into_inner).remove(&result.fingerprint).unwrap_or_default()
    }
}

impl<R: Runner> Runner for Timed<'_, R> {
    /// The inner runner's configuration, and the CPU time of its warm-up until a case is charged with it.
    type World = (R::World, Mutex<Duration>);

    fn start_up(&self, scenario: &Arc<Scenario>, seed: u64, watcher: &mut impl Observer) -> Self::World {
        let began = ThreadTime::now();
        let warmed_up = self.inner.start_up(scenario, seed, watcher);
        (warmed_up, Mutex::new(began.elapsed()))
    }

    fn run(
        &self,
        (warmed_up, warm_up): &Self::World,
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        let began = ThreadTime::now();
        let finished = self.inner.run(warmed_up, case, watcher, on_checkpoint);
        let took = began.elapsed() + std::mem::take(&mut *warm_up.lock().unwrap_or_else(PoisonError::into_inner));
        let mut spent = self.spent.lock().unwrap_or_else(PoisonError::into_inner);
        *spent.entry(finished.outcome.fingerprint).or_default() += took;
        finished
    }
}
