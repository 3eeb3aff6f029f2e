//! Puts a history before the jury that judges simulated runs, phase by phase as these do.

use std::hash::Hash;

use faultline_analysis::verdict::judge::{Judgement, Jury};
use faultline_invariants::{Sight, Unmet};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};

use super::history::{Entry, Header, History, Phase, Saw};
use super::translate::{Told, Translator};

/// The liveness laws are looked at this often.
const BEAT: Span = Span::from_secs(1);

/// A jury that sees only a part of what happens, and is led through the phases of a run.
#[derive(Clone, Debug)]
pub struct Bench {
    jury: Jury,
    start: Instant,
    phase: Option<Phase>,
    /// When the liveness laws are looked at next.
    beat: Instant,
    now: Instant,
    quiet: Option<Instant>,
    is_settled: bool,
}

/// A run on real hosts that is being judged. Entries come in the order of time.
#[derive(Clone, Debug)]
pub struct Trial {
    translator: Translator,
    bench: Bench,
    observations: u64,
    fingerprint: Fingerprint,
    told: Told,
}

/// Where an observation comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// Somebody saw it, and the jury has read it.
    Observers,
    /// It is [retold](Told::retold), for people only.
    Store,
}

/// What a history came to.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// What laws and expectations say.
    pub judgement: Judgement,
    /// When the start-up was over.
    pub start: Instant,
    /// When the faults were.
    pub quiet_since: Instant,
    /// The end of the history.
    pub ended: Instant,
    /// How many observations it comes to.
    pub observations: u64,
    /// Their fingerprint: what is judged alike has the same.
    pub fingerprint: u64,
}

impl Bench {
    /// For a run whose start-up ends at `start`.
    pub fn new(scenario: &Scenario, deployment: &Deployment, start: Instant, sight: Sight) -> Self {
        Self {
            jury: Jury::with_sight(scenario, deployment, start, sight),
            start,
            phase: None,
            beat: start,
            now: Instant::ZERO,
            quiet: None,
            is_settled: false,
        }
    }

    /// Takes an observation. They come in the order of time.
    pub fn observe(&mut self, seen: &Observed) {
        self.wait_until(seen.at);
        self.jury.observe(seen);
    }

    /// Nothing is seen until `now`.
    pub fn wait_until(&mut self, now: Instant) {
        while self.beat <= now {
            match self.phase {
                Some(Phase::Faults) => self.jury.look_for_recovery(self.beat),
                Some(Phase::Quiet) => self.is_settled = self.jury.is_settled(self.beat),
                _ => {}
            }
            self.beat += BEAT;
        }
        self.now = self.now.max(now);
    }

    /// A phase begins.
    pub fn enter(&mut self, phase: Phase, at: Instant) {
        self.wait_until(at);
        self.phase = Some(phase);
        match phase {
            Phase::Faults => self.jury.faults_begin(at),
            Phase::Quiet => {
                self.quiet = Some(at);
                self.jury.quiet_begins(at);
            }
            Phase::LastRead => self.jury.producers_stop(at),
            Phase::End => {}
        }
    }

    /// Whether all liveness laws have held for long enough since the faults ended, or their deadline has passed.
    pub fn is_settled(&self) -> bool {
        self.is_settled
    }

    /// The conditions that liveness invariants are currently waiting for.
    pub fn waits(&mut self) -> Vec<Unmet> {
        self.jury.waits(self.now)
    }

    /// What it came to. Of a run that breaks off before its end nothing is said that would have had to come yet.
    pub fn finish(self) -> Judgement {
        self.jury.finish(self.now, self.phase != Some(Phase::End))
    }
}

impl Trial {
    /// A trial of a run whose start-up ends at `start`.
    pub fn new(header: &Header, scenario: &Scenario, deployment: &Deployment, start: Instant) -> Self {
        Self {
            translator: Translator::new(deployment, header.clock),
            bench: Bench::new(scenario, deployment, start, header.sight()),
            observations: 0,
            fingerprint: Fingerprint::default(),
            told: Told::default(),
        }
    }

    /// Takes an entry, and shows `watcher` what it comes to.
    pub fn take(&mut self, entry: &Entry, watcher: &mut impl FnMut(&Observed, Source)) {
        if let Saw::Phase(phase) = entry.saw {
            self.bench.enter(phase, self.translator.clock().instant(entry.at_us));
        }
        self.translator.translate(entry, &mut self.told);
        for observed in self.told.seen.drain(..) {
            self.bench.observe(&observed);
            watcher(&observed, Source::Observers);
            observed.hash(&mut self.fingerprint);
            self.observations += 1;
        }
        self.told.retold.drain(..).for_each(|observed| watcher(&observed, Source::Store));
    }

    /// Nothing more is seen until then, in microseconds since the epoch.
    pub fn wait_until_us(&mut self, now_us: u64) {
        self.bench.wait_until(self.translator.clock().instant(now_us));
    }

    /// The jury.
    pub fn bench(&mut self) -> &mut Bench {
        &mut self.bench
    }

    /// What it came to.
    pub fn finish(self) -> Verdict {
        let Bench { start, quiet, now, .. } = self.bench;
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
    /// When the start-up was over; the end of the history if it never was.
    pub fn start(&self) -> Instant {
        let faults = self.entries.iter().find(|entry| entry.saw == Saw::Phase(Phase::Faults));
        let start = faults.or(self.entries.last());
        start.map_or(Instant::ZERO, |entry| self.header.clock.instant(entry.at_us))
    }

    /// Judges it, and shows `watcher` what it comes to.
    pub fn judge(&self, watcher: &mut impl FnMut(&Observed, Source)) -> Verdict {
        let mut trial = Trial::new(&self.header, &self.scenario, &self.deployment, self.start());
        self.entries.iter().for_each(|entry| trial.take(entry, watcher));
        trial.finish()
    }
}
