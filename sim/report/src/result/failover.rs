//! The RPO and RTO of a run in which an operator fails over to a mirror. `docs/guides/disaster-recovery.md` defines them.

use std::collections::BTreeMap;

use faultline_analysis::impact::Impact;
use faultline_analysis::impact::rto::Outages;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::observation::{FaultClass, Observation, Observed};
use faultline_types::time::{Instant, Span};

/// The first failover of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    /// Index of the mirror into the standby cluster.
    pub mirror: usize,
    /// Moment at which the operator failed over.
    pub at: Instant,
    /// Moment at which the last producer stopped; that of the failover if one was still running.
    pub disaster: Instant,
    /// Acknowledged records that the standby lacked at the failover.
    pub unmirrored: u64,
    /// RPO: age, at the disaster, of the oldest of those records.
    pub rpo: Span,
    /// RTO: time from the disaster until every partition accepted writes; `None` if one never did.
    pub rto: Option<Span>,
    /// Moment of the failback, with its own RTO.
    pub failback: Option<(Instant, Option<Span>)>,
}

/// Returns the cluster that the applications left permanently, if writes resumed and every other cluster recovered.
pub(super) fn abandoned(failover: &Failover, scenario: &Scenario, finished: &Finished) -> Option<ClusterId> {
    let source = scenario.mirrors[failover.mirror].from;
    let mut clusters = scenario.cluster_ids().zip(&finished.clusters);
    let others_recovered = clusters.all(|(id, (_, results))| id == source || results.recovery.is_some());
    (failover.rto.is_some() && failover.failback.is_none() && others_recovered).then_some(source)
}

/// Collects the observations that a [`Failover`] needs besides the impact.
#[derive(Clone, Debug, Default)]
pub(super) struct Moves {
    /// The first start of each process.
    started: BTreeMap<ProcessId, Instant>,
    failover: Option<Instant>,
    failback: Option<Instant>,
}

impl Moves {
    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::Up => _ = self.started.entry(seen.process).or_insert(seen.at),
            Observation::FaultBegin { name, .. } if FaultClass::of(name) == FaultClass::FailOver => {
                self.failover.get_or_insert(seen.at);
            }
            Observation::FaultBegin { name, .. }
                if FaultClass::of(name) == FaultClass::FailBack && self.failover.is_some() =>
            {
                self.failback.get_or_insert(seen.at);
            }
            _ => {}
        }
    }

    /// Returns `None` unless the run failed over to a mirror's target.
    pub(super) fn finish(mut self, scenario: &Scenario, finished: &Finished, impact: &Impact) -> Option<Failover> {
        let at = self.failover?;
        let mirror = scenario.mirrors.iter().position(|mirror| scenario.seen_from(mirror.to).workload.stands_by)?;
        let silence = impact.no_producer.iter().find(|period| (period.from..=period.until).contains(&at));
        let disaster = silence.map_or(at, |period| period.from);
        let (sampled, lag) = *finished.mirrors.get(mirror)?.figures.lag.iter().rfind(|(sampled, _)| *sampled <= at)?;

        let deployment = scenario.deployment();
        self.started.retain(|id, _| {
            deployment.process(*id).is_some_and(|process| matches!(process.kind, ProcessKind::Producer { .. }))
        });
        let workload = &scenario.workload;
        let pause = workload.interval(workload.producer_count()) * u64::from(workload.partition_count());
        let outages = Outages::new(impact, &self.started, pause, finished.outcome.ended);

        Some(Failover {
            mirror,
            at,
            disaster,
            unmirrored: lag.records,
            rpo: if lag.records == 0 { Span::ZERO } else { disaster.since(sampled - lag.age) },
            rto: outages.recovery_time(disaster),
            failback: self.failback.map(|at| (at, outages.recovery_time(at))),
        })
    }
}
