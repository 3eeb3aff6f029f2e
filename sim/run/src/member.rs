//! The clusters of a run, each with its view of the scenario, its current role holders and its checker.

use std::sync::Arc;

use faultline_analysis::checks::checker::{CheckResults, RunChecker, has_relapsed, mark_stopped};
use faultline_analysis::checks::combined::{together, with_mirrors};
use faultline_analysis::checks::mirrors::{MirrorRunChecker, MirrorVerdict};
use faultline_analysis::checks::partial::{Corrections, WHOLE_KAFKA, mirror_checkers};
use faultline_analysis::impact::bounds::FigureChecker;
use faultline_analysis::timeline::per_cluster::PerCluster;
use faultline_analysis::timeline::roles::Roles;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::ProcessSelector;
use faultline_scenario::schedule::Schedule;
use faultline_types::defect::Defect;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use crate::whole::is_whole;

/// A cluster of a run.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    /// The scenario as seen from this cluster.
    pub(crate) scenario: Arc<Scenario>,
    /// The deployment as seen from this cluster.
    pub(crate) deployment: Arc<Deployment>,
    pub(crate) roles: Roles,
    pub(crate) run_checker: RunChecker,
    /// `None` if everything is observed, as in a model.
    corrections: Option<Corrections>,
    /// Known bugs that stay off in the versions that an operator installs.
    pub(crate) patched: Vec<Defect>,
}

/// The clusters of a run (at least one), indexed by [`ClusterId`], and the mirrors between them.
#[derive(Clone, Debug)]
pub(crate) struct Members {
    clusters: PerCluster<Member>,
    mirrors: Vec<MirrorRunChecker>,
    figures: Option<FigureChecker>,
    /// Whether the clusters' checkers receive observations.
    checks_enabled: bool,
}

/// The results of all clusters and mirrors.
#[derive(Clone, Debug)]
pub(crate) struct Verdicts {
    /// The combined result.
    pub(crate) whole: CheckResults,
    /// The result of each named cluster.
    pub(crate) clusters: Vec<(String, CheckResults)>,
    pub(crate) mirrors: Vec<MirrorVerdict>,
}

impl Members {
    /// Creates the clusters of a run whose warm-up ends at `start`.
    pub(crate) fn new(scenario: &Arc<Scenario>, deployment: &Arc<Deployment>, start: Instant) -> Self {
        let member = |cluster: ClusterId| {
            let (scenario, deployment) = match cluster == scenario.cluster_id {
                true => (scenario.clone(), deployment.clone()),
                false => (Arc::new(scenario.seen_from(cluster)), Arc::new(deployment.seen_from(cluster))),
            };
            let run_checker = match is_whole(&scenario) {
                true => RunChecker::with_visibility(&scenario, &deployment, start, WHOLE_KAFKA),
                false => RunChecker::new(&scenario, &deployment, start),
            };
            Member {
                scenario,
                deployment,
                roles: Roles::default(),
                run_checker,
                corrections: None,
                patched: Vec::new(),
            }
        };
        let (mirrors, figures) = if is_whole(scenario) {
            (mirror_checkers(scenario, deployment, start), FigureChecker::with_visibility(scenario, start, WHOLE_KAFKA))
        } else {
            (MirrorRunChecker::all(scenario, deployment, start), FigureChecker::new(scenario, start))
        };
        Self { clusters: PerCluster::new(deployment, member), mirrors, figures, checks_enabled: true }
    }

    pub(crate) fn all(&self) -> &[Member] {
        self.clusters.all()
    }

    /// Returns a cluster, or the first if there is none with that id.
    pub(crate) fn of(&self, cluster: ClusterId) -> &Member {
        self.clusters.of(cluster)
    }

    /// Registers `schedule` with the checkers. Observations alone show neither that a fault is permanent, nor its ports
    /// and rates.
    pub(crate) fn set_schedule(&mut self, schedule: &Schedule) {
        for member in self.clusters.all_mut() {
            member.run_checker.set_schedule(schedule);
            if is_whole(&member.scenario) {
                member.corrections = Some(Corrections::new(&member.scenario, schedule, WHOLE_KAFKA));
            }
        }
        self.mirrors.iter_mut().for_each(|mirror| mirror.set_schedule(schedule));
        self.figures.iter_mut().for_each(|figures| figures.set_schedule(schedule));
    }

    pub(crate) fn patch_upgrades(&mut self, bugs: &[Defect]) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.patched = bugs.to_vec());
    }

    /// Disables invariant checking, for callers that need only times and record counts.
    pub(crate) fn without_invariants(&mut self) {
        self.checks_enabled = false;
        self.figures = None;
    }

    /// Iterates over the checker of each cluster, unless they are disabled.
    pub(crate) fn checkers(&self) -> impl Iterator<Item = &RunChecker> {
        let checked = if self.checks_enabled { self.all() } else { &[] };
        checked.iter().map(|member| &member.run_checker)
    }

    /// Passes an observation to the clusters and mirrors that it concerns.
    pub(crate) fn observe(&mut self, seen: &Observed) {
        let are_checked = self.checks_enabled;
        self.clusters.show(seen, |member, seen| member.observe(seen, are_checked));
        self.mirrors.iter_mut().for_each(|mirror| mirror.observe(seen));
        self.measure(seen);
    }

    /// Passes an observation to the bounds on the verdict's figures, but not to the invariants.
    pub(crate) fn measure(&mut self, seen: &Observed) {
        self.figures.iter_mut().for_each(|figures| figures.observe(seen));
    }
}

/// Methods that forward to the checkers of all clusters.
impl Members {
    /// Marks the end of the warm-up.
    pub(crate) fn faults_begin(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.run_checker.faults_begin(now));
    }

    /// Declares processes that a cluster starts without.
    pub(crate) fn mark_stopped(&mut self, cluster: ClusterId, now: Instant, processes: Vec<ProcessId>) {
        mark_stopped(&mut self.clusters.all_mut()[usize::from(cluster.0)].run_checker, now, processes);
    }

    /// Marks the end of all faults.
    pub(crate) fn recovery_begins(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.run_checker.recovery_begins(now));
        self.mirrors.iter_mut().for_each(|mirror| mirror.recovery_begins(now));
    }

    /// Marks a manual intervention by an operator.
    pub(crate) fn intervene(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.run_checker.intervene(now));
    }

    /// Samples recovery. Call about once a second while faults may be active.
    pub(crate) fn look_for_recovery(&mut self, now: Instant) {
        if !self.checks_enabled {
            return;
        }
        self.clusters.all_mut().iter_mut().for_each(|member| member.run_checker.look_for_recovery(now));
    }

    /// Samples mirror lag. Call about once a second after the warm-up.
    pub(crate) fn sample_mirror_lag(&mut self, now: Instant) {
        self.mirrors.iter_mut().for_each(|mirror| mirror.look(now));
    }

    /// Returns whether every acknowledged record has reached all of its mirror targets.
    pub(crate) fn have_mirrored_all(&self) -> bool {
        self.mirrors.iter().all(MirrorRunChecker::has_everything)
    }

    /// Like [`Self::have_mirrored_all`], for the mirrors into one cluster.
    pub(crate) fn have_mirrored_all_into(&self, cluster: ClusterId) -> bool {
        self.mirrors.iter().filter(|mirror| mirror.target() == cluster).all(MirrorRunChecker::has_everything)
    }

    /// Marks the time at which producers stop sending.
    pub(crate) fn producers_stop(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.run_checker.producers_stop(now));
    }

    /// Returns whether mirrors have caught up and, in every cluster, all liveness invariants have held long enough or
    /// passed their deadline.
    pub(crate) fn is_settled(&mut self, now: Instant) -> bool {
        // Do not short-circuit: every checker must be polled.
        let settled = self
            .clusters
            .all_mut()
            .iter_mut()
            .filter_map(|member| member.run_checker.is_settled(now).then_some(()))
            .count();
        settled == self.clusters.all().len() && self.mirrors.iter().all(|mirror| mirror.is_settled(now))
    }

    /// Returns whether the final read must wait for a cluster that had recovered. See [`has_relapsed`].
    pub(crate) fn have_relapsed(&mut self, now: Instant) -> bool {
        // Do not short-circuit: every checker must be polled.
        self.clusters.all_mut().iter_mut().fold(false, |any, member| any | has_relapsed(&mut member.run_checker, now))
    }

    /// Returns whether a liveness invariant that does not hold now stopped holding after `since`.
    pub(crate) fn waits_since(&mut self, since: Instant, now: Instant) -> bool {
        let members = self.clusters.all_mut().iter_mut();
        members.flat_map(|member| member.run_checker.waits(now)).any(|wait| wait.since > since)
    }

    /// Returns whether an invariant has already been violated.
    pub(crate) fn is_broken(&self) -> bool {
        self.clusters.all().iter().any(|member| member.run_checker.is_broken())
            || self.mirrors.iter().any(MirrorRunChecker::is_broken)
    }

    /// Returns the final results.
    pub(crate) fn finish(mut self, now: Instant, ended_early: bool) -> Verdicts {
        let figures = self.figures.take();
        let mut verdicts = self.combine(now, ended_early);
        if let Some(figures) = figures {
            figures.finish(now, &mut verdicts.whole, &verdicts.clusters);
        }
        verdicts
    }

    fn combine(self, now: Instant, ended_early: bool) -> Verdicts {
        let checker = |member: Member| {
            let mut results = member.run_checker.finish(now, ended_early);
            if let Some(corrections) = &member.corrections {
                corrections.apply(&mut results);
            }
            (member.scenario.cluster_name.clone(), results)
        };
        let mut clusters: Vec<_> = self.clusters.into_all().into_iter().map(checker).collect();
        // Only an unnamed cluster is reported alone. A named cluster belongs to a multi-cluster scenario, even if the
        // other clusters have been removed.
        if clusters[0].0.is_empty() {
            return Verdicts { whole: clusters.remove(0).1, clusters: Vec::new(), mirrors: Vec::new() };
        }
        let mirrors: Vec<_> = self.mirrors.into_iter().map(|mirror| mirror.finish(now, ended_early)).collect();
        Verdicts { whole: with_mirrors(together(&clusters), &mirrors), clusters, mirrors }
    }
}

impl Member {
    /// Returns the process that a selector refers to now; `None` if no process holds the role.
    pub(crate) fn resolve(&self, selector: ProcessSelector) -> Option<ProcessId> {
        self.roles.resolve(selector, &self.deployment)
    }

    fn observe(&mut self, seen: &Observed, is_checked: bool) {
        self.roles.observe(seen);
        if is_checked {
            self.run_checker.observe(seen);
        }
    }
}
