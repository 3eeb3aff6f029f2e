//! Checks a history with the same checker and phases as a simulated run.

use std::collections::BTreeSet;
use std::hash::Hash;

use faultline_analysis::checks::checker::{CheckResults, RunChecker};
use faultline_analysis::checks::combined::{together, with_mirrors};
use faultline_analysis::checks::mirrors::{MirrorRunChecker, MirrorVerdict};
use faultline_analysis::checks::partial::{Corrections, mirror_checkers};
use faultline_analysis::impact::bounds::FigureChecker;
use faultline_analysis::timeline::per_cluster::PerCluster;
use faultline_invariants::{Invariant, Unmet, Visibility};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::schedule::Schedule;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};

use super::gaps;
use super::history::{Clock, Entry, Header, History, Phase, Saw};
use super::translate::{Translated, Translator};

/// Interval between liveness checks.
const CHECK_INTERVAL: Span = Span::from_secs(1);

/// Drives a checker with limited observations through the phases of a run.
#[derive(Clone, Debug)]
pub struct PhasedChecker {
    clusters: PerCluster<Cluster>,
    mirrors: Vec<MirrorRunChecker>,
    figures: Option<FigureChecker>,
    start: Instant,
    phase: Option<Phase>,
    /// Time of the next liveness check.
    next_check: Instant,
    now: Instant,
    quiet: Option<Instant>,
    is_settled: bool,
}

/// The checker of one cluster.
#[derive(Clone, Debug)]
struct Cluster {
    name: String,
    checker: RunChecker,
    corrections: Corrections,
}

/// Checks the history of a run on real hosts. Entries must arrive in time order.
#[derive(Clone, Debug)]
pub struct HistoryChecker {
    translator: Translator,
    checker: PhasedChecker,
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
    /// The same for each cluster, with its name, if there are several.
    pub clusters: Vec<(String, CheckResults)>,
    /// Results of the mirrors between clusters.
    pub mirrors: Vec<MirrorVerdict>,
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
        let cluster = |id| {
            let scenario = scenario.seen_from(id);
            let deployment = deployment.seen_from(id);
            let checker = RunChecker::with_visibility(&scenario, &deployment, start, visibility);
            let corrections = Corrections::new(&scenario, &Schedule::draw(&scenario, 0), visibility);
            Cluster { name: scenario.cluster_name, checker, corrections }
        };
        Self {
            clusters: PerCluster::new(deployment, cluster),
            mirrors: mirror_checkers(scenario, deployment, start),
            figures: FigureChecker::with_visibility(scenario, start, visibility),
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
        self.clusters.show(seen, |cluster, seen| cluster.checker.observe(seen));
        self.mirrors.iter_mut().for_each(|mirror| mirror.observe(seen));
        self.measure(seen);
    }

    fn measure(&mut self, seen: &Observed) {
        self.figures.iter_mut().for_each(|figures| figures.observe(seen));
    }

    fn checkers(&mut self) -> impl Iterator<Item = &mut RunChecker> {
        self.clusters.all_mut().iter_mut().map(|cluster| &mut cluster.checker)
    }

    /// Advances time to `now` without an observation.
    pub fn wait_until(&mut self, now: Instant) {
        while self.next_check <= now {
            let at = self.next_check;
            match self.phase {
                Some(Phase::Faults) => self.checkers().for_each(|checker| checker.look_for_recovery(at)),
                Some(Phase::Quiet) => {
                    // Do not short-circuit: every checker must be polled.
                    let waiting = self.checkers().map(|checker| checker.is_settled(at)).filter(|is| !is).count();
                    self.is_settled = waiting == 0 && self.mirrors.iter().all(|mirror| mirror.is_settled(at));
                }
                _ => {}
            }
            if self.phase.is_some() {
                self.mirrors.iter_mut().for_each(|mirror| mirror.look(at));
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
            Phase::Faults => self.checkers().for_each(|checker| checker.faults_begin(at)),
            Phase::Quiet => {
                self.quiet = Some(at);
                self.checkers().for_each(|checker| checker.recovery_begins(at));
                self.mirrors.iter_mut().for_each(|mirror| mirror.recovery_begins(at));
            }
            Phase::LastRead => self.checkers().for_each(|checker| checker.producers_stop(at)),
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
        let now = self.now;
        let mut waits: Vec<Unmet> = self.checkers().flat_map(|checker| checker.waits(now)).collect();
        waits.extend(self.mirrors.iter().filter_map(|mirror| mirror.name_if_behind(now)).map(|name| Unmet {
            law: Invariant::MirrorCaughtUp,
            what: format!(
                "mirror {name} is behind, or has not found the run's topics (refresh.topics.interval.seconds)"
            ),
            since: now,
        }));
        waits
    }

    /// Returns whether every acknowledged record has reached all of its mirror targets.
    pub fn has_mirrored_all(&self) -> bool {
        self.mirrors.iter().all(MirrorRunChecker::has_everything)
    }

    /// Returns the results. If the run stopped early, conditions that were not yet due are not checked.
    pub fn finish(self) -> CheckResults {
        self.verdict().judgement
    }

    /// Like [`Self::finish`], with the results of each cluster and mirror. The observations are not counted.
    pub fn verdict(self) -> Verdict {
        let now = self.now;
        let is_early = self.phase != Some(Phase::End);
        let finish = |Cluster { name, checker, corrections }| {
            let mut results = checker.finish(now, is_early);
            corrections.apply(&mut results);
            (name, results)
        };
        let mut clusters: Vec<_> = self.clusters.into_all().into_iter().map(finish).collect();
        let mirrors: Vec<_> = self.mirrors.into_iter().map(|mirror| mirror.finish(now, is_early)).collect();
        let is_alone = clusters[0].0.is_empty();
        let mut results = if is_alone { clusters.remove(0).1 } else { with_mirrors(together(&clusters), &mirrors) };
        if let Some(figures) = self.figures {
            figures.finish(now, &mut results, &clusters);
        }
        Verdict {
            judgement: results,
            clusters,
            mirrors,
            start: self.start,
            quiet_since: self.quiet.unwrap_or(now),
            ended: now,
            observations: 0,
            fingerprint: 0,
        }
    }
}

impl HistoryChecker {
    /// Creates a checker for a history whose warm-up ends at `start`.
    pub fn new(header: &Header, scenario: &Scenario, deployment: &Deployment, start: Instant) -> Self {
        Self::with_visibility(header.clock, header.visibility(), scenario, deployment, start)
    }

    fn with_visibility(
        clock: Clock,
        visibility: Visibility,
        scenario: &Scenario,
        deployment: &Deployment,
        start: Instant,
    ) -> Self {
        Self {
            translator: Translator::new(deployment, clock).over_the_protocol(scenario, visibility),
            checker: PhasedChecker::new(scenario, deployment, start, visibility),
            observations: 0,
            fingerprint: Fingerprint::default(),
            translated: Translated::default(),
        }
    }

    /// Checks an entry and passes the derived observations to `watcher`.
    pub fn take(&mut self, entry: &Entry, watcher: &mut impl FnMut(&Observed, Source)) {
        if let Saw::Phase(phase) = entry.saw {
            self.checker.enter(phase, self.translator.clock().instant(entry.at_us));
        }
        self.translator.translate(entry, &mut self.translated);
        for observed in self.translated.seen.drain(..) {
            self.checker.observe(&observed);
            watcher(&observed, Source::Observers);
            observed.hash(&mut self.fingerprint);
            self.observations += 1;
        }
        for observed in self.translated.retold.drain(..) {
            self.checker.measure(&observed);
            watcher(&observed, Source::Store);
        }
    }

    /// Advances time to `now_us`, in microseconds since the Unix epoch.
    pub fn wait_until_us(&mut self, now_us: u64) {
        self.checker.wait_until(self.translator.clock().instant(now_us));
    }

    /// Returns the underlying checker.
    pub fn bench(&mut self) -> &mut PhasedChecker {
        &mut self.checker
    }

    /// Returns the result.
    pub fn finish(self) -> Verdict {
        Verdict { observations: self.observations, fingerprint: self.fingerprint.value(), ..self.checker.verdict() }
    }
}

impl History {
    /// Returns the end of the warm-up, or the end of the history if the warm-up never ended.
    pub fn start(&self) -> Instant {
        let faults = self.entries.iter().find(|entry| entry.saw == Saw::Phase(Phase::Faults));
        let start = faults.or(self.entries.last());
        start.map_or(Instant::ZERO, |entry| self.header.clock.instant(entry.at_us))
    }

    /// Returns the kinds of observation that the header promises, without those that a server's entries lack.
    pub fn visibility(&self) -> Visibility {
        let led = |entry: &Entry| match entry.saw {
            Saw::Log { partition, leads_in: Some(_), .. } => {
                Some((self.deployment.process(self.deployment.named(&entry.of)?)?.cluster, partition.0))
            }
            _ => None,
        };
        let led: BTreeSet<_> = self.entries.iter().filter_map(led).collect();
        let is_read = |id| self.scenario.seen_from(id).workload.all_partitions().all(|it| led.contains(&(id, it)));
        let has_logs = self.cut_short().is_none() && self.scenario.cluster_ids().all(is_read);
        let mut visibility = self.header.visibility();
        if !has_logs {
            visibility.remove(Visibility::FINAL_LOGS);
        }
        if gaps::never_answered(self).any(|it| matches!(it.kind, ProcessKind::Broker { .. })) {
            visibility.remove(Visibility::BROKERS);
        }
        if gaps::has_unasked_broker(self) {
            visibility.remove(Visibility::SERVED);
        }
        visibility
    }

    /// Checks the history and passes each derived observation to `watcher`.
    pub fn check(&self, watcher: &mut impl FnMut(&Observed, Source)) -> Verdict {
        let clock = self.header.clock;
        let visibility = self.visibility();
        let mut checker =
            HistoryChecker::with_visibility(clock, visibility, &self.scenario, &self.deployment, self.start());
        self.entries.iter().for_each(|entry| checker.take(entry, watcher));
        checker.finish()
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
