//! Routes observations to each mirror's checker.

use faultline_invariants::{
    Invariant, InvariantReport, MirrorChecker, MirrorFigures, MirrorInfo, Outcome, observe_only_logs, tolerate_errors,
    waive_catch_up,
};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::mirror::{Mirror, late_partitions};
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::connect::{Tolerance, topic_refresh};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::mirror_damage::MirrorDamage;
use super::pace::Load;
use super::permanent::PermanentFaults;
use crate::released;
use crate::timeline::many;

/// Time allowed for fetching a group's offsets and writing a checkpoint.
const CHECKPOINT_DELAY: Span = Span::from_secs(10);
/// Time allowed for workers to recover, in addition to the scheduled rebalance delay: two minutes of TCP
/// retransmission, a rebalance, and the backlog.
const RECOVERY: Span = Span::from_secs(240);
/// Further time for the third automatic restart of a failed task: its backoff, and a reconciliation.
const AUTO_RESTART: Span = Span::from_secs(480);

/// Time allowed for a group to take up a partition that it has found.
const REBALANCE: Span = Span::from_secs(15);

/// A process's role in a mirror.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    Source,
    Worker,
    /// A consumer in the target cluster.
    Reader,
    Unrelated,
}

/// Checks one mirror.
#[derive(Debug)]
pub struct MirrorRunChecker {
    name: String,
    target: ClusterId,
    parts: Vec<Part>,
    checker: MirrorChecker,
    limit: Option<Span>,
    quiet: Option<Instant>,
    permanent: PermanentFaults,
    damage: MirrorDamage,
    /// The time that consumers at the target need to find and read a new remote partition.
    discovery: Span,
    /// The time by which they have read the last one. Only then does a run show whether they skip its records.
    discovered_by: Instant,
}

// A derived `clone` is `#[inline]`, so `faultline-run` would compile it at its own, more costly optimisation level.
impl Clone for MirrorRunChecker {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self {
            name: self.name.clone(),
            parts: self.parts.clone(),
            checker: self.checker.clone(),
            permanent: self.permanent.clone(),
            damage: self.damage.clone(),
            ..*self
        }
    }
}

/// The results of one mirror.
#[derive(Clone, Debug)]
pub struct MirrorVerdict {
    /// Its name, such as `west-east`.
    pub name: String,
    /// Reports of the invariants that were checked, and of those that have a reason for not being checked.
    pub reports: Vec<InvariantReport>,
    /// The mirror's metrics.
    pub figures: MirrorFigures,
}

impl MirrorRunChecker {
    /// Creates a checker for each mirror of a scenario whose warm-up ends at `start`.
    pub fn all(scenario: &Scenario, deployment: &Deployment, start: Instant) -> Vec<Self> {
        let run_checker = |(index, mirror): (usize, &Mirror)| {
            let part = |process: &Process| match &process.kind {
                ProcessKind::Mirror { mirror, .. } if *mirror == index => Part::Worker,
                ProcessKind::Mirror { .. } => Part::Unrelated,
                _ if process.cluster == mirror.from => Part::Source,
                ProcessKind::Consumer { .. } if process.cluster == mirror.to => Part::Reader,
                _ => Part::Unrelated,
            };
            let (partitions, copies) = scenario.mirrored(mirror);
            let held_back = Span::from_ms(mirror.config.connect.scheduled_rebalance_max_delay_ms.into());
            let start_up = Span::from_ms(mirror.config.connect.deployment_start_up_ms.into()) * 2;
            let restart = if mirror.config.connect.deployment_auto_restart { AUTO_RESTART } else { Span::ZERO };
            let has_late_partitions = !late_partitions(scenario, mirror).is_empty();
            let discovery = if has_late_partitions { topic_refresh(&mirror.config.connect) } else { None };
            let info = MirrorInfo {
                partitions,
                copies,
                keeps_names_in: mirror.config.connect.keeps_names().then_some(mirror.to),
                most_records: mirror.lag.records,
                longest: mirror.lag.time,
                lag_max: mirror.config.connect.offset_lag_max,
                translated_within: Span::from_secs(mirror.config.connect.emit_checkpoints_interval_seconds.into()) * 2
                    + CHECKPOINT_DELAY,
                recovery: held_back + start_up + restart + discovery.unwrap_or_default() + RECOVERY,
                known_breaches: scenario.expect.known_breaches.clone(),
                start,
            };
            let mut checker = MirrorChecker::new(info);
            if mirror.config.connect.errors_tolerance == Tolerance::All {
                tolerate_errors(&mut checker);
            }
            if whole_kafka(&scenario.cluster.kafka).is_some() {
                let producers = scenario.seen_from(mirror.from).workload.producers;
                observe_only_logs(&mut checker, producers.iter().all(|producer| producer.config.enable_idempotence));
            }
            let workers = deployment.processes.iter().filter(|it| part(it) == Part::Worker).map(|it| it.id).collect();
            let load = Load::of(&scenario.seen_from(mirror.from).workload);
            let target = scenario.seen_from(mirror.to).workload;
            let max_age = target.consumers.iter().map(|consumer| consumer.config.metadata_max_age_ms).max();
            Self {
                discovery: match max_age {
                    Some(ms) if target.stands_by => Span::from_ms(ms.into()) + REBALANCE,
                    _ => Span::ZERO,
                },
                discovered_by: Instant::ZERO,
                damage: MirrorDamage::new(scenario, deployment, mirror, workers),
                name: scenario.name_of_mirror(mirror),
                target: mirror.to,
                parts: deployment.processes.iter().map(part).collect(),
                checker,
                limit: scenario.phases.quiet_limit,
                quiet: None,
                permanent: PermanentFaults::new(deployment, load, |process| {
                    [mirror.from, mirror.to].contains(&process.cluster)
                }),
            }
        };
        scenario.mirrors.iter().enumerate().map(run_checker).collect()
    }

    /// Limits a new checker to what a consumer of the remote topics shows; see [`MirrorChecker::without_workers`].
    #[must_use]
    pub fn without_workers(self, are_values_unique: bool) -> Self {
        Self { checker: self.checker.without_workers(are_values_unique), ..self }
    }

    /// Returns the mirror's name if its lag exceeds that of a healthy mirror.
    pub fn name_if_behind(&self, now: Instant) -> Option<&str> {
        (!self.checker.is_caught_up(now)).then_some(&self.name)
    }

    /// Returns the target cluster.
    pub fn target(&self) -> ClusterId {
        self.target
    }

    /// Registers the permanent faults of `schedule`. Call it before the first of them begins.
    pub fn set_schedule(&mut self, schedule: &Schedule) {
        self.permanent.set_schedule(schedule);
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        self.damage.observe(seen);
        if let Some(effect) =
            self.permanent.begun(&seen.what).and_then(|(fault, scope)| self.permanent.effect(fault, scope))
        {
            self.damage.add(effect);
        }
        let ProcessId(process) = seen.process;
        match self.parts.get(usize::from(process)) {
            Some(Part::Source) => self.checker.observe_source(seen),
            Some(Part::Worker) => {
                // A worker changes the target only to add partitions.
                if matches!(seen.what, Observation::AdminCall { .. }) {
                    self.discovered_by = seen.at + self.discovery;
                }
                self.checker.observe_worker(seen);
            }
            Some(Part::Reader) => self.checker.observe_reader(seen),
            Some(Part::Unrelated) | None => {}
        }
    }

    /// Samples the lag. Call about once a second.
    pub fn look(&mut self, now: Instant) {
        self.checker.look(now);
    }

    /// Marks the end of the last fault.
    pub fn recovery_begins(&mut self, now: Instant) {
        self.quiet = Some(now);
        self.checker.recovery_begins(now);
    }

    /// Former name of [`Self::recovery_begins`].
    #[doc(hidden)]
    pub fn quiet_begins(&mut self, now: Instant) {
        self.recovery_begins(now);
    }

    /// Returns whether the mirror has caught up or its deadline has passed.
    pub fn is_settled(&self, now: Instant) -> bool {
        let limit = self.limit.and_then(|limit| Some(self.quiet? + limit));
        let deadline =
            [self.checker.deadline().map(|own| own.max(self.discovered_by)), limit].into_iter().flatten().min();
        self.checker.is_caught_up(now) && now >= self.discovered_by || deadline.is_some_and(|deadline| now > deadline)
    }

    /// Whether everything that was acknowledged at the source is at the target.
    pub fn has_everything(&self) -> bool {
        self.checker.has_everything()
    }

    /// Returns whether an invariant has been violated.
    pub fn is_broken(&self) -> bool {
        self.checker.is_broken()
    }

    /// Returns the results. `ended_early` is true if the run was aborted.
    pub fn finish(mut self, now: Instant, ended_early: bool) -> MirrorVerdict {
        if !self.permanent.is_empty() || self.damage.has_abandoned_node {
            waive_catch_up(&mut self.checker, self.damage.waivers());
        }
        let is_behind = !ended_early && self.quiet.is_some() && !self.checker.is_caught_up(now);
        let (mut reports, metrics) = self.checker.finish(now, ended_early);
        for report in &mut reports {
            if is_behind && report.law == Invariant::MirrorCaughtUp {
                released::note_unmet(
                    report,
                    &format!("the target lacks {}", many(metrics.missing, "acknowledged record")),
                );
            }
            if let Outcome::Broken(violation) = &mut report.outcome {
                violation.what = format!("{}: {}", self.name, violation.what);
            }
        }
        MirrorVerdict { name: self.name, reports, figures: metrics }
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::MirrorRunChecker as MirrorJury;
