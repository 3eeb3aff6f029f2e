//! One cluster of a run: how its people speak of the world, who fills its roles, and who judges it.

use std::sync::Arc;

use faultline_analysis::story::apart::Apart;
use faultline_analysis::story::roles::Roles;
use faultline_analysis::verdict::judge::{Judgement, Jury};
use faultline_analysis::verdict::mirrors::{MirrorJury, MirrorVerdict};
use faultline_analysis::verdict::together::{together, with_mirrors};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::ProcessSelector;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

/// A cluster of a run.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    /// The scenario, seen from it.
    pub(crate) scenario: Arc<Scenario>,
    /// The deployment, seen from it.
    pub(crate) deployment: Arc<Deployment>,
    pub(crate) roles: Roles,
    pub(crate) jury: Jury,
}

/// The clusters of a run, by [`ClusterId`], at least one; and the mirrors between them.
#[derive(Clone, Debug)]
pub(crate) struct Members {
    clusters: Apart<Member>,
    mirrors: Vec<MirrorJury>,
    /// Whether the juries of the clusters are shown anything.
    are_judged: bool,
}

/// What became of everybody.
#[derive(Clone, Debug)]
pub(crate) struct Verdicts {
    /// All together.
    pub(crate) whole: Judgement,
    /// Each cluster that has a name.
    pub(crate) clusters: Vec<(String, Judgement)>,
    pub(crate) mirrors: Vec<MirrorVerdict>,
}

impl Members {
    /// Before the first event of a run whose warm-up ends at `start`.
    pub(crate) fn new(scenario: &Arc<Scenario>, deployment: &Arc<Deployment>, start: Instant) -> Self {
        let member = |cluster: ClusterId| {
            let (scenario, deployment) = match cluster == scenario.cluster_id {
                true => (scenario.clone(), deployment.clone()),
                false => (Arc::new(scenario.seen_from(cluster)), Arc::new(deployment.seen_from(cluster))),
            };
            let jury = Jury::new(&scenario, &deployment, start);
            Member { scenario, deployment, roles: Roles::default(), jury }
        };
        let mirrors = MirrorJury::all(scenario, deployment, start);
        Self { clusters: Apart::new(deployment, member), mirrors, are_judged: true }
    }

    pub(crate) fn all(&self) -> &[Member] {
        self.clusters.all()
    }

    /// A cluster; the first if there is none of that number.
    pub(crate) fn of(&self, cluster: ClusterId) -> &Member {
        self.clusters.of(cluster)
    }

    /// Registers the permanent faults of `schedule` with the checkers, which cannot tell them from their observations.
    pub(crate) fn set_schedule(&mut self, schedule: &Schedule) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.set_schedule(schedule));
        self.mirrors.iter_mut().for_each(|mirror| mirror.set_schedule(schedule));
    }

    /// Lets nobody judge the clusters: whoever asks for seconds and records only need not wait for laws.
    pub(crate) fn without_laws(&mut self) {
        self.are_judged = false;
    }

    /// Shows an observation to whom it concerns.
    pub(crate) fn observe(&mut self, seen: &Observed) {
        let are_judged = self.are_judged;
        self.clusters.show(seen, |member, seen| member.observe(seen, are_judged));
        self.mirrors.iter_mut().for_each(|mirror| mirror.observe(seen));
    }
}

/// The juries of all clusters.
impl Members {
    /// The warm-up is over.
    pub(crate) fn faults_begin(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.faults_begin(now));
    }

    /// All faults are off.
    pub(crate) fn quiet_begins(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.quiet_begins(now));
        self.mirrors.iter_mut().for_each(|mirror| mirror.quiet_begins(now));
    }

    /// Somebody puts clusters in order by hand.
    pub(crate) fn intervene(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.intervene(now));
    }

    /// To be called about once a second while faults may be in force.
    pub(crate) fn look_for_recovery(&mut self, now: Instant) {
        if !self.are_judged {
            return;
        }
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.look_for_recovery(now));
    }

    /// To be called about once a second once the warm-up is over.
    pub(crate) fn look_at_mirrors(&mut self, now: Instant) {
        self.mirrors.iter_mut().for_each(|mirror| mirror.look(now));
    }

    /// Whether all that was acknowledged is wherever it is copied to.
    pub(crate) fn have_mirrored_all(&self) -> bool {
        self.mirrors.iter().all(MirrorJury::has_everything)
    }

    /// The same for what is copied into one cluster.
    pub(crate) fn have_mirrored_all_into(&self, cluster: ClusterId) -> bool {
        self.mirrors.iter().filter(|mirror| mirror.target() == cluster).all(MirrorJury::has_everything)
    }

    /// The producers send no more.
    pub(crate) fn producers_stop(&mut self, now: Instant) {
        self.clusters.all_mut().iter_mut().for_each(|member| member.jury.producers_stop(now));
    }

    /// Whether in every cluster all liveness laws have held for long enough, or their deadline has passed, and mirrors have caught up.
    pub(crate) fn is_settled(&mut self, now: Instant) -> bool {
        // Each has to look, whatever the others say.
        let settled =
            self.clusters.all_mut().iter_mut().filter_map(|member| member.jury.is_settled(now).then_some(())).count();
        settled == self.clusters.all().len() && self.mirrors.iter().all(|mirror| mirror.is_settled(now))
    }

    /// Whether a liveness law has begun to wait for something after `since`.
    pub(crate) fn waits_since(&mut self, since: Instant, now: Instant) -> bool {
        let members = self.clusters.all_mut().iter_mut();
        members.flat_map(|member| member.jury.waits(now)).any(|wait| wait.since > since)
    }

    /// Whether a law is broken already.
    pub(crate) fn is_broken(&self) -> bool {
        self.clusters.all().iter().any(|member| member.jury.is_broken())
            || self.mirrors.iter().any(MirrorJury::is_broken)
    }

    /// What it all came to.
    pub(crate) fn finish(self, now: Instant, ended_early: bool) -> Verdicts {
        let judge = |member: Member| (member.scenario.cluster_name.clone(), member.jury.finish(now, ended_early));
        let mut clusters: Vec<_> = self.clusters.into_all().into_iter().map(judge).collect();
        // One that has a name is one of several, of which the others may have been taken out.
        if clusters[0].0.is_empty() {
            return Verdicts { whole: clusters.remove(0).1, clusters: Vec::new(), mirrors: Vec::new() };
        }
        let mirrors: Vec<_> = self.mirrors.into_iter().map(|mirror| mirror.finish(now, ended_early)).collect();
        Verdicts { whole: with_mirrors(together(&clusters), &mirrors), clusters, mirrors }
    }
}

impl Member {
    /// The process that a selector means now; `None` if nobody fills the role.
    pub(crate) fn resolve(&self, selector: ProcessSelector) -> Option<ProcessId> {
        self.roles.resolve(selector, &self.deployment)
    }

    fn observe(&mut self, seen: &Observed, is_judged: bool) {
        self.roles.observe(seen);
        if is_judged {
            self.jury.observe(seen);
        }
    }
}
