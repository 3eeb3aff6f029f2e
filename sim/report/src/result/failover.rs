//! The RPO and RTO of a run in which an operator fails over to a mirror. `docs/guides/disaster-recovery.md` defines them.

use faultline_analysis::impact::open::{OpenOutages, WorkloadEnd};
use faultline_analysis::impact::records::Switches;
use faultline_analysis::impact::rto::Outages;
use faultline_analysis::impact::{Impact, STALL};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::fault::Fault;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::time::{Instant, Span};

/// The first failover of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    /// Index of the mirror into the standby cluster.
    pub mirror: usize,
    /// Moment at which the operator failed over.
    pub at: Instant,
    /// Moment at which the source stopped taking writes; that of the failover if it still took them.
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

/// The cluster that the applications left permanently in a failover that worked.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Abandoned {
    pub(crate) cluster: ClusterId,
    /// Whether an outage had not ended when the run did, apart from those of the mirrors from and to that cluster.
    pub(crate) has_open_outage: bool,
}

impl Abandoned {
    /// Returns `None` unless writes resumed, nobody failed back, and every other cluster recovered.
    pub(super) fn find(
        failover: &Failover,
        scenario: &Scenario,
        finished: &Finished,
        impact: &Impact,
        workload_end: Option<WorkloadEnd>,
    ) -> Option<Self> {
        let cluster = scenario.mirrors[failover.mirror].from;
        let mut clusters = scenario.cluster_ids().zip(&finished.clusters);
        let others_recovered = clusters.all(|(id, (_, results))| id == cluster || results.recovery.is_some());
        if failover.rto.is_none() || failover.failback.is_some() || !others_recovered {
            return None;
        }

        // No application waits for a mirror that has lost one of its ends.
        let deployment = scenario.deployment();
        let mut remaining = impact.clone();
        remaining.read_stalls.retain(|stall| {
            let Some(reader) = deployment.process(stall.consumer) else { return true };
            !matches!(reader.kind, ProcessKind::Mirror { from, .. } if from == cluster || reader.cluster == cluster)
        });
        let has_recovered = finished.judgement.recovery.is_some();
        let open = OpenOutages::of(&remaining, workload_end, finished.outcome.ended, has_recovered);
        Some(Self { cluster, has_open_outage: open.writes || open.reads })
    }
}

/// Measures the first failover. Returns `None` unless the run failed over to a mirror's target.
pub(super) fn measure(
    switches: Switches,
    scenario: &Scenario,
    finished: &Finished,
    impact: &Impact,
) -> Option<Failover> {
    let Switches { mut started, last_acknowledged, failover, failback } = switches;
    let at = failover?;
    // With mirrors in both directions, either cluster may stand by.
    let target = scenario.faults.iter().find(|it| matches!(it.fault, Fault::FailOver { .. })).map(|it| it.cluster);
    let mirror = scenario.mirrors.iter().position(|mirror| Some(mirror.to) == target);
    let mirror =
        mirror.or_else(|| scenario.mirrors.iter().position(|it| scenario.seen_from(it.to).workload.stands_by))?;
    let (sampled, lag) = *finished.mirrors.get(mirror)?.figures.lag.iter().rfind(|(sampled, _)| *sampled <= at)?;

    let deployment = scenario.deployment();
    started.retain(|id, _| {
        deployment.process(*id).is_some_and(|process| matches!(process.kind, ProcessKind::Producer { .. }))
    });
    let workload = &scenario.workload;
    let pause = workload.interval(workload.producer_count()) * u64::from(workload.partition_count());
    let outages = Outages::new(impact, &started, pause, finished.outcome.ended);

    let source = scenario.mirrors[mirror].from;
    let is_of_source = |id: ProcessId| deployment.process(id).is_some_and(|process| process.cluster == source);
    let writers = last_acknowledged.iter().filter(|(id, _)| started.contains_key(id) && is_of_source(**id));
    let last_write = writers.map(|(_, acknowledged)| *acknowledged).max();
    let silence = impact.no_producer.iter().find(|period| (period.from..=period.until).contains(&at));
    let producers_stopped = silence.map_or(at, |period| period.from);
    // Producers outlive a source whose brokers die. A gap shows that only if a write was waiting in it.
    let was_stalled = |last: &Instant| {
        let mut stalls = impact.write_stalls.iter().filter(|stall| is_of_source(stall.producer));
        producers_stopped.since(*last) > STALL && stalls.any(|stall| stall.until > *last && stall.from < at)
    };
    let disaster = last_write.filter(was_stalled).unwrap_or(producers_stopped);

    Some(Failover {
        mirror,
        at,
        disaster,
        unmirrored: lag.records,
        rpo: if lag.records == 0 { Span::ZERO } else { disaster.since(sampled - lag.age) },
        rto: outages.recovery_time(disaster),
        failback: failback.map(|at| (at, outages.recovery_time(at))),
    })
}
