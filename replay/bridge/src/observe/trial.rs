//! Checks a history with the same checker and phases as a simulated run.

use std::hash::Hash;

use faultline_analysis::verdict::checker::{CheckResults, RunChecker};
use faultline_invariants::{Unmet, Visibility};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};

use super::history::{Entry, Header, History, Phase, Saw};
use super::translate::{Translated, Translator};

/// Interval between liveness checks.
const CHECK_INTERVAL: Span = Span::from_secs(1);

/// Drives a checker with limited observations through the phases of a run.
#[derive(Clone, Debug)]
pub struct PhasedChecker {
    run_checker: RunChecker,
    start: Instant,
    phase: Option<Phase>,
    /// Time of the next liveness check.
    next_check: Instant,
    now: Instant,
    quiet: Option<Instant>,
    is_settled: bool,
}

/// Checks the history of a run on real hosts. Entries must arrive in time order.
#[derive(Clone, Debug)]
pub struct HistoryChecker {
    translator: Translator,
    bench: PhasedChecker,
    observations: u64,
    fingerprint: Fingerprint,
    translated: Translated,
}

/// The origin of an observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// Observed directly, and checked.
    Observers,
    /// [Synthesised](Translated::retold) from ZooKeeper, for reports only.
    Store,
}

/// The result of checking a history.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// Results of the invariants and expectations.
    pub judgement: CheckResults,
    /// End of the warm-up.
    pub start: Instant,
    /// End of the last fault.
    pub quiet_since: Instant,
    /// The end of the history.
    pub ended: Instant,
    /// Number of observations derived from the history.
    pub observations: u64,
    /// Fingerprint of those observations. Equal fingerprints mean equal input to the checker.
    pub fingerprint: u64,
}

impl PhasedChecker {
    /// Creates a checker for a run whose warm-up ends at `start`.
    pub fn new(scenario: &Scenario, deployment: &Deployment, start: Instant, visibility: Visibility) -> Self {
        Self {
            run_checker: RunChecker::with_visibility(scenario, deployment, start, visibility),
            start,
            phase: None,
            next_check: start,
            now: Instant::ZERO,
            quiet: None,
            is_settled: false,
        }
    }

    /// Checks an observation. Observations must arrive in time order.
    pub fn observe(&mut self, seen: &Observed) {
        self.wait_until(seen.at);
        self.run_checker.observe(seen);
    }

    /// Advances time to `now` without an observation.
    pub fn wait_until(&mut self, now: Instant) {
        while self.next_check <= now {
            match self.phase {
                Some(Phase::Faults) => self.run_checker.look_for_recovery(self.next_check),
                Some(Phase::Quiet) => self.is_settled = self.run_checker.is_settled(self.next_check),
                _ => {}
            }
            self.next_check += CHECK_INTERVAL;
        }
        self.now = self.now.max(now);
    }

    /// Starts a phase.
    pub fn enter(&mut self, phase: Phase, at: Instant) {
        self.wait_until(at);
        self.phase = Some(phase);
        match phase {
            Phase::Faults => self.run_checker.faults_begin(at),
            Phase::Quiet => {
                self.quiet = Some(at);
                self.run_checker.recovery_begins(at);
            }
            Phase::LastRead => self.run_checker.producers_stop(at),
            Phase::End => {}
        }
    }

    /// Returns whether all liveness invariants have held long enough since the faults ended, or their deadline has
    /// passed.
    pub fn is_settled(&self) -> bool {
        self.is_settled
    }

    /// The conditions that liveness invariants are currently waiting for.
    pub fn waits(&mut self) -> Vec<Unmet> {
        self.run_checker.waits(self.now)
    }

    /// Returns the results. If the run stopped early, conditions that were not yet due are not checked.
    pub fn finish(self) -> CheckResults {
        self.run_checker.finish(self.now, self.phase != Some(Phase::End))
    }
}

impl HistoryChecker {
    /// Creates a checker for a history whose warm-up ends at `start`.
    pub fn new(header: &Header, scenario: &Scenario, deployment: &Deployment, start: Instant) -> Self {
        Self {
            translator: Translator::new(deployment, header.clock),
            bench: PhasedChecker::new(scenario, deployment, start, header.visibility()),
            observations: 0,
            fingerprint: Fingerprint::default(),
            translated: Translated::default(),
        }
    }

    /// Checks an entry and passes the derived observations to `watcher`.
    pub fn take(&mut self, entry: &Entry, watcher: &mut impl FnMut(&Observed, Source)) {
        if let Saw::Phase(phase) = entry.saw {
            self.bench.enter(phase, self.translator.clock().instant(entry.at_us));
        }
        self.translator.translate(entry, &mut self.translated);
        for observed in self.translated.seen.drain(..) {
            self.bench.observe(&observed);
            watcher(&observed, Source::Observers);
            observed.hash(&mut self.fingerprint);
            self.observations += 1;
        }
        self.translated.retold.drain(..).for_each(|observed| watcher(&observed, Source::Store));
    }

    /// Advances time to `now_us`, in microseconds since the Unix epoch.
    pub fn wait_until_us(&mut self, now_us: u64) {
        self.bench.wait_until(self.translator.clock().instant(now_us));
    }

    /// Returns the underlying checker.
    pub fn bench(&mut self) -> &mut PhasedChecker {
        &mut self.bench
    }

    /// Returns the result.
    pub fn finish(self) -> Verdict {
        let PhasedChecker { start, quiet, now, .. } = self.bench;
        Verdict {
            judgement: self.bench.finish(),
            start,
            quiet_since: quiet.unwrap_or(now),
            ended: now,
            observations: self.observations,
            fingerprint: self.fingerprint.value(),
        }
    }
}

impl History {
    /// Returns the end of the warm-up, or the end of the history if the warm-up never ended.
    pub fn start(&self) -> Instant {
        let faults = self.entries.iter().find(|entry| entry.saw == Saw::Phase(Phase::Faults));
        let start = faults.or(self.entries.last());
        start.map_or(Instant::ZERO, |entry| self.header.clock.instant(entry.at_us))
    }

    /// Checks the history and passes each derived observation to `watcher`.
    pub fn check(&self, watcher: &mut impl FnMut(&Observed, Source)) -> Verdict {
        let mut trial = HistoryChecker::new(&self.header, &self.scenario, &self.deployment, self.start());
        self.entries.iter().for_each(|entry| trial.take(entry, watcher));
        trial.finish()
    }

    /// Former name of [`Self::check`].
    #[doc(hidden)]
    pub fn judge(&self, watcher: &mut impl FnMut(&Observed, Source)) -> Verdict {
        self.check(watcher)
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{HistoryChecker as Trial, PhasedChecker as Bench};
