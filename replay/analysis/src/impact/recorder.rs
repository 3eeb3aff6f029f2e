//! Feeds observations to the parts of the measurement, and assembles their results.

use std::sync::Arc;

use faultline_invariants::{Invariant, Outcome};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::schedule::Schedule;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};
use faultline_types::waits::{Facts, Inspector};

use super::applications::{Applications, Sampling};
use super::blocked::Blocked;
use super::cause::{CauseId, Symptom};
use super::clients::Clients;
use super::commits::CommitStalls;
use super::consumption::{Consumption, Lagging, MirrorProgress};
use super::control::{Control, second_ensemble};
use super::crash_loop::CrashLoop;
use super::diagnosis::{Diagnosis, Evidence, Reason, UnmetConditions};
use super::early_deletion::{Deletions, EarlyDeletion};
use super::followers::SlowFollowers;
use super::halts::Halts;
use super::handover::Handover;
use super::loss::LossCauses;
use super::migration::Hazard;
use super::mirrors::Flow;
use super::obstacle::Obstacle;
use super::open::WorkloadEnd;
use super::parts::{CauseTable, TypedCause};
use super::reads::{IsAccountedFor, Reads};
use super::records::{Account, RecordLedger};
use super::served::Review;
use super::sizes::SizeLog;
use super::slow::Promptness;
use super::stall::{self, Episodes, SAMPLE, Samples};
use super::state::State;
use super::steps::{self, Steps};
use super::supervisor::{Trouble, Troubles};
use super::transactions::{TransactionRecorder, is_of_transaction};
use super::wording::absent;
use super::writes::Writes;
use super::{Impact, Reader, STALL, TransactionImpact, batching, libraries};
use crate::checks::checker::{CheckResults, in_order};
use crate::checks::ensembles::Rivalry;
use crate::checks::losses::Loss;
use crate::timeline::errors::{Errors, error_name};
use crate::timeline::metrics::Figures;
use crate::timeline::per_cluster::{PerCluster, combine};

/// Slow acknowledgements need a cause if they last this long. The end of every stall brings a few.
const SLOW_PERIOD: Span = Span::from_secs(10);

/// Invariants that all pass if and only if stale controllers, and any stale quorum behind them, change nothing.
const FENCING: [Invariant; 5] = [
    Invariant::OnePerEpoch,
    Invariant::ZombieNoEffect,
    Invariant::StaleRequestRejected,
    Invariant::Leadership,
    Invariant::ElectionSafety,
];

/// Measures the [`Impact`] of a run from its observations.
#[derive(Clone, Debug)]
pub struct Recorder {
    clusters: PerCluster<Cluster>,
    clients: Clients,
    handover: Handover,
    mirrors: Vec<Flow>,
    pub(super) records: Option<RecordLedger>,
    steps: Steps,
    pub(super) promptness: Promptness,
    pub(super) workload_end: Option<WorkloadEnd>,
}

#[derive(Clone, Debug)]
struct Cluster {
    id: ClusterId,
    state: State,
    metrics: Figures,
    writes: Writes,
    blocked: Blocked,
    /// Diagnoses by producer, partition and start of the wait.
    samples: ChunkedMap<(ProcessId, TopicPartition, Instant), Samples>,
    /// The first record since the last sample that was acknowledged late, and the diagnoses of such records. Steady
    /// but slow acknowledgements make no stall.
    late_write: Option<(ProcessId, TopicPartition)>,
    slow_writes: Samples,
    next_sample: Instant,
    /// Whether samples follow each wait to its cause.
    diagnoses: bool,
    reads: Reads,
    commits: CommitStalls,
    commit_samples: ChunkedMap<ProcessId, Episodes>,
    /// Set if the clients are real.
    applications: Option<Applications>,
    control: Control,
    losses: LossCauses,
    /// The loss that the latest observation revealed.
    latest_loss: Option<Loss>,
    deletions: Deletions,
    halts: Halts,
    crash_loop: CrashLoop,
    troubles: Troubles,
    followers: SlowFollowers,
    unmet: UnmetConditions,
    transactions: TransactionRecorder,
    /// Moment, producer and error of the first failed send of each kind.
    first_failures: Vec<(Instant, ProcessId, ErrorCode)>,
    /// The producer that stopped last, with a phrase that describes how it stopped.
    stopped_producer: Option<(ProcessId, String)>,
    /// The causes of the steps that failed.
    failed_steps: Vec<TypedCause>,
    /// The last time that the operator's admin client sent a request that changes the cluster.
    operated: Option<Instant>,
}

impl Recorder {
    /// A recorder for a run of `scenario`, before its first observation.
    pub fn new(scenario: &Scenario) -> Self {
        let deployment = scenario.deployment();
        let start = Instant::ZERO + scenario.phases.warm_up;
        let cluster = |id| {
            let state = State::new(Arc::new(scenario.seen_from(id)), Arc::new(deployment.seen_from(id)), start);
            Cluster {
                id,
                metrics: Figures::new(start),
                writes: Writes::for_scenario(scenario),
                blocked: Blocked::default(),
                samples: ChunkedMap::new(),
                late_write: None,
                commit_samples: ChunkedMap::new(),
                slow_writes: Samples::default(),
                next_sample: start,
                diagnoses: true,
                reads: Reads::new(id, &state),
                commits: CommitStalls::new(id, &state),
                applications: scenario.has_real_clients().then(|| Applications::new(&state)),
                control: Control::default(),
                losses: LossCauses::default(),
                latest_loss: None,
                deletions: Deletions::default(),
                halts: Halts::default(),
                crash_loop: CrashLoop::default(),
                troubles: Troubles::default(),
                followers: SlowFollowers::default(),
                unmet: UnmetConditions::default(),
                transactions: TransactionRecorder::default(),
                first_failures: Vec::new(),
                stopped_producer: None,
                failed_steps: Vec::new(),
                operated: None,
                state,
            }
        };
        let mut clusters = PerCluster::new(&deployment, cluster);
        let mirrors = scenario.mirrors.iter().enumerate().map(|(index, mirror)| {
            let source = &mut clusters.all_mut()[usize::from(mirror.from.0)];
            Flow::new(index, scenario, &deployment, &mut source.reads, &source.state)
        });
        let mirrors = mirrors.collect();
        let clients = Clients::new(scenario, &deployment, start);
        Self {
            clusters,
            clients,
            handover: Handover::new(scenario, &deployment),
            mirrors,
            records: RecordLedger::if_needed(scenario, &deployment),
            steps: Steps::default(),
            promptness: Promptness::new(&deployment, start),
            workload_end: None,
        }
    }

    /// Supplies the run's schedule. Without it, steps have no planned time, those that do not run have no
    /// description, and a flapping link counts as cut only where it has dropped a packet.
    #[must_use]
    pub fn with_schedule(mut self, schedule: &Schedule) -> Self {
        self.steps.plan(&self.clusters.all()[0].state.scenario, schedule);
        for cluster in self.clusters.all_mut() {
            cluster.state.faults.plan(schedule);
        }
        describe_faults(&mut self, schedule);
        self
    }

    /// Handles an observation. Observations must arrive in time order.
    pub fn observe(&mut self, seen: &Observed) {
        // Without inspections, as on real hosts, a mirror still needs both of its clusters at the same moment.
        while !self.mirrors.is_empty() && self.next_inspection() < seen.at {
            self.sample(None);
        }
        self.clients.observe(seen);
        self.promptness.observe(seen);
        self.clusters.show(seen, Cluster::observe);
        self.observe_across_clusters(seen);
        if matches!(seen.what, Observation::LastRead) && self.clusters.all()[0].applications.is_none() {
            let has_active_fault = self.clusters.all().iter().any(|cluster| cluster.state.faults.is_any_active());
            let is_reader_offline = self.clusters.all().iter().any(|cluster| cluster.reads.is_offline(&cluster.state));
            self.workload_end = Some(WorkloadEnd { at: seen.at, has_active_fault, is_reader_offline });
        }
        if let Some((step, of)) = self.steps.observe(seen) {
            // Observations do not name a step's cluster. Without the schedule, take the one that was operated last.
            let candidates = self.clusters.all_mut().iter_mut().filter(|it| of.is_none_or(|of| of == it.id));
            if let Some(cluster) = candidates.rev().max_by_key(|it| it.operated) {
                cluster.failed_steps.push(steps::failure(step, &cluster.state));
            }
        }
    }

    fn sample(&mut self, facts: Option<&dyn Facts>) {
        let now = self.next_inspection();
        for cluster in self.clusters.all_mut().iter_mut().filter(|cluster| cluster.next_sample == now) {
            cluster.sample(facts);
        }
        for flow in &mut self.mirrors {
            let source = self.clusters.of(flow.source);
            flow.sample(&source.reads, &source.state, &self.clusters.of(flow.target).state, facts);
        }
    }

    fn observe_across_clusters(&mut self, seen: &Observed) {
        if let Some(records) = &mut self.records {
            records.observe(seen);
        }
        let clusters = self.clusters.all_mut();
        for Cluster { applications, state, .. } in clusters.iter_mut() {
            applications.iter_mut().for_each(|applications| applications.observe_anywhere(seen, state));
        }
        for flow in &mut self.mirrors {
            let source = &mut clusters[usize::from(flow.source.0)];
            if flow.observe(seen, &mut source.reads, &source.state) {
                let target = &mut clusters[usize::from(flow.target.0)];
                target.reads.observe(seen, &target.state);
            }
        }
        for (id, reader) in self.handover.observe(seen) {
            let cluster = &mut clusters[usize::from(id.0)];
            cluster.reads.retire(&reader, seen.at);
            if let Reader::Group(group) = &reader {
                cluster.commits.retire(group, seen.at);
            }
        }
    }

    pub(crate) fn writes(&self, cluster: ClusterId) -> Writes {
        let Cluster { writes, applications, .. } = self.clusters.of(cluster);
        match applications.as_ref().and_then(Applications::write_stalls) {
            Some(stalls) => writes.with_stalls(stalls.into_iter().map(|(stall, _)| stall).collect()),
            None => writes.clone(),
        }
    }

    pub(super) fn states(&self) -> impl Iterator<Item = &State> {
        self.clusters.all().iter().map(|cluster| &cluster.state)
    }

    fn early_deletions(&self) -> Vec<EarlyDeletion> {
        let of = |cluster: &Cluster| cluster.deletions.early(cluster.metrics.losses(), &cluster.state);
        self.clusters.all().iter().filter_map(of).collect()
    }

    pub(super) fn review(&self) -> Review {
        let mut review = Review::default();
        for Cluster { applications, metrics, state, .. } in self.clusters.all() {
            applications.iter().for_each(|applications| applications.review(metrics.losses(), state, &mut review));
        }
        review.findings.sort_by_key(|it| (!it.degrades, it.kind, it.cause.at));
        review
    }

    /// Returns the loss that a cluster's latest observation revealed.
    pub(crate) fn latest_loss(&self, cluster: ClusterId) -> Option<Loss> {
        self.clusters.of(cluster).latest_loss
    }

    pub(super) fn lags(&self) -> Vec<(Lagging, u64)> {
        let mut all = Vec::new();
        for cluster in self.clusters.all() {
            let lags = cluster.reads.lags().into_iter().chain(cluster.applications.iter().flat_map(Applications::lags));
            all.extend(lags.map(|(reader, lag)| (Lagging::Reader(cluster.id, reader), lag)));
        }
        for (index, flow) in self.mirrors.iter().enumerate() {
            all.push((Lagging::Mirror(index), flow.lag(&self.clusters.of(flow.source).reads)));
            all.extend(flow.lags_at_target().map(|(group, lag)| (Lagging::AtTarget(index, group.clone()), lag)));
        }
        all
    }

    pub(super) fn consumption(&self, now: Instant) -> Consumption {
        let readers = self.clusters.all().iter().flat_map(|cluster| {
            let all = cluster.reads.progress(now, cluster.metrics.losses());
            all.into_iter().map(|(reader, progress)| ((cluster.id, reader), progress))
        });
        Consumption { readers: readers.collect(), mirrors: self.mirror_progress(now).collect() }
    }

    pub(super) fn account(&self) -> Account {
        let logs = Vec::from_iter(self.clusters.all().iter().map(|part| (&part.state, part.metrics.losses())));
        self.records.as_ref().map(|records| records.account(&logs)).unwrap_or_default()
    }

    fn mirror_progress(&self, now: Instant) -> impl Iterator<Item = MirrorProgress> {
        self.mirrors.iter().map(move |flow| {
            let source = self.clusters.of(flow.source);
            flow.clone().finish(now, &source.reads, source.metrics.losses())
        })
    }

    /// The impact of a run that ended at `now`. `clusters` holds the result of each named cluster, and is empty if
    /// there is only an unnamed one.
    pub fn finish(self, now: Instant, results: &CheckResults, clusters: &[(String, CheckResults)]) -> Impact {
        self.assess(now, results, clusters).impact
    }

    fn assess(self, now: Instant, results: &CheckResults, clusters: &[(String, CheckResults)]) -> Assessment {
        let deletions = self.early_deletions();
        let mut account = self.account();
        let results_of = |index: usize| clusters.get(index).map_or(results, |(_, results)| results);
        let mirror_stalls = self.mirror_progress(now).flat_map(|mirror| mirror.stalls).collect();
        let state = |id| &self.clusters.of(id).state;
        let mut causes = Vec::new();
        for (index, flow) in self.mirrors.iter().enumerate() {
            let scenario = &state(flow.source).scenario;
            let mut own = flow.causes(state(flow.source), state(flow.target));
            // A run that continues after a violation may have a longer lag later.
            if let Some((report, violation)) = in_order(results).first()
                && crate::released::origin(&violation.what) == Some(&scenario.name_of_mirror(&scenario.mirrors[index]))
                && let Some(longest) = own.iter_mut().max_by_key(|cause| (cause.at <= violation.at, cause.duration))
                && (report.law == Invariant::LagBounded
                    || report.law == Invariant::MirrorCaughtUp && longest.id != CauseId::Stuck)
            {
                longest.explains = Symptom::Violation;
            }
            causes.extend(own);
        }

        let parts = self.clusters.into_all();
        let each: Vec<_> = parts.iter().enumerate().map(|(index, it)| it.metrics.of(now, results_of(index))).collect();
        let summary = combine(&each);
        let (client_downtime, no_producer, unsent) = self.clients.finish(now);
        let [no_controller, _, split_brain] = results.controllers;
        let has_kafka = parts.iter().all(|part| part.state.scenario.cluster.has_kafka());
        let mut impact = Impact {
            availability_ppm: None,
            summary,
            clusters: if clusters.is_empty() { Vec::new() } else { each },
            write_stalls: Vec::new(),
            no_producer,
            blocked_producers: Vec::new(),
            client_downtime,
            rejected_sends: Errors::default(),
            indeterminate_sends: Errors::default(),
            losses: Vec::new(),
            duplicates: 0,
            read_stalls: mirror_stalls,
            reread_records: account.reread,
            skips: std::mem::take(&mut account.skips),
            failed_rebalances: 0,
            failed_elections: 0,
            metadata_stalls: Vec::new(),
            no_controller: if has_kafka { no_controller } else { Span::ZERO },
            split_brain,
            stale_controller_fenced: is_fenced(results).filter(|_| split_brain > Span::ZERO),
            replication: Vec::new(),
            partitions: Vec::new(),
            has_faults: self.steps.has_faults,
            steps: self.steps.finish(now),
            impaired_partitions: 0,
            open_reassignments: 0,
            applications: Vec::new(),
            transactions: TransactionImpact::default(),
            causes: Vec::new(),
        };
        let logs: Vec<_> = parts.iter().map(|part| (&part.state, part.metrics.losses())).collect();
        let survival = super::downstream_loss::add(&logs, &self.mirrors, &mut impact, &mut causes);
        super::mirrors::add_duplicates(&logs, &self.mirrors, now, &mut impact, &mut causes);
        causes.append(&mut account.causes);
        let is_accounted_for = |consumer, partition, value| {
            self.records.as_ref().is_some_and(|records| records.is_accounted_for(&account, consumer, partition, value))
        };
        let longest_reads = (0..)
            .zip(parts)
            .filter_map(|(index, it)| it.finish(now, results_of(index), &is_accounted_for, &mut impact, &mut causes));
        let longest_read = longest_reads.max_by_key(|(delay, _)| *delay).map(|(_, cause)| cause);
        // A reader that retention overtook has the same cause, with more detail.
        if causes.iter().all(|cause| cause.id != CauseId::Retention) {
            causes.extend(deletions.into_iter().map(|deletion| deletion.cause));
        }
        let unsent = unsent + impact.transactions.unsent;
        let unsent = unsent + impact.blocked_producers.iter().map(|blocked| blocked.unsent).sum::<u64>();
        let counts = &impact.summary.counts;
        impact.availability_ppm = (counts.acknowledged_promptly * 1_000_000).checked_div(counts.sent + unsent);
        // The wire does not show how long a record waited inside a real client, so the share would look too good.
        impact.availability_ppm.take_if(|_| !impact.applications.is_empty());
        impact.write_stalls.sort_by_key(|stall| stall.from);
        impact.read_stalls.sort_by_key(|stall| stall.from);
        impact.metadata_stalls.sort_by_key(|stall| stall.from);
        impact.skips.sort_by_key(|skip| skip.at);
        // A split brain of zero duration is only a handover between two controllers.
        causes.retain(|cause| cause.explains != Symptom::SplitBrain || split_brain > Span::ZERO);
        let outage = impact.worst_stall().filter(|stall| stall.duration() == impact.write_outage()).cloned();
        let explains_outage = |cause: &TypedCause| {
            outage.as_ref().is_some_and(|it| it.causes.contains(&cause.id) && (it.from..=it.until).contains(&cause.at))
        };
        causes.sort_by_key(|cause| {
            let is_of_worst = cause.explains != Symptom::ConsumerDelay && explains_outage(cause)
                || Some(cause) == longest_read.as_ref();
            (cause.explains, !is_of_worst, std::cmp::Reverse(cause.duration))
        });

        impact.causes = causes.iter().map(TypedCause::released).collect();
        Assessment { impact, table: CauseTable(causes), survival }
    }
}

impl Inspector for Recorder {
    fn record(&mut self, seen: &Observed) {
        self.observe(seen);
    }

    fn next_inspection(&self) -> Instant {
        self.clusters.all().iter().map(|cluster| cluster.next_sample).min().unwrap_or(Instant::MAX)
    }

    fn inspect(&mut self, facts: &dyn Facts) {
        self.sample(Some(facts));
    }
}

/// The impact of a run, with the results that the released [`Impact`] has no fields for.
#[derive(Clone, Debug)]
pub struct Assessment {
    /// The released measurements.
    pub impact: Impact,
    /// The content of the causes.
    pub table: CauseTable,
    /// The lost records, by whether another cluster has them.
    pub survival: super::Survival,
}

/// Like [`Recorder::finish`], with all results.
pub fn assess(
    recorder: Recorder,
    now: Instant,
    results: &CheckResults,
    clusters: &[(String, CheckResults)],
) -> Assessment {
    recorder.assess(now, results, clusters)
}

/// Returns the number of acknowledged records that retention deleted before their time, because a clock was wrong.
pub fn deleted_early(recorder: &Recorder) -> u64 {
    recorder.early_deletions().iter().map(|deletion| deletion.records).sum()
}

/// Returns the crash loops and the shutdowns that were cut short, the endless loops first.
pub fn supervisor_troubles(recorder: &Recorder) -> Vec<Trouble> {
    let mut all = Vec::from_iter(recorder.clusters.all().iter().flat_map(|cluster| cluster.troubles.all()).cloned());
    all.sort_by_key(|trouble| (!trouble.is_endless, !trouble.is_crash_loop()));
    all
}

/// Makes a recorder only measure from now on. Its figures stay the same, but its causes are of no use.
pub fn stop_diagnosing(recorder: &mut Recorder) {
    for cluster in recorder.clusters.all_mut() {
        cluster.diagnoses = false;
    }
}

/// Supplies the ports and rates of a run's faults, which decide whether they cut a client off. Unlike
/// [`Recorder::with_schedule`], it may be called at any time before the run's end.
pub fn describe_faults(recorder: &mut Recorder, schedule: &Schedule) {
    let schedule = Arc::new(schedule.clone());
    for cluster in recorder.clusters.all_mut() {
        cluster.state.fault_log.set_schedule(schedule.clone());
    }
}

/// Describes each fault of a simulated run that found no target, and counts the others.
///
/// This is about the test and not about its harm. It asks the run which cuts of some ports have stopped a packet,
/// because no observation shows a dropped packet.
pub fn untested_faults(recorder: &Recorder) -> (Vec<String>, usize) {
    // The observers of real hosts do not see what a fault hits.
    let simulated = recorder.clusters.all().iter().find(|cluster| cluster.state.is_simulated);
    simulated.map(|cluster| cluster.state.faults.misses()).unwrap_or_default()
}

/// Counts the partitions that steps left impaired or moving at the end of the run, and returns one cause of each kind.
fn unsettled(state: &State, impact: &mut Impact) -> Vec<TypedCause> {
    let diagnosis = Diagnosis::new(state);
    let mut reasons: ChunkedMap<CauseId, Reason> = ChunkedMap::new();
    for id in state.operated_partitions() {
        let is_moving = state.operations.metadata.assignment(id).is_some_and(|it| it.is_moving());
        let is_impaired = !is_moving && super::harm::is_left_impaired(state, id);
        impact.open_reassignments += u64::from(is_moving);
        impact.impaired_partitions += u64::from(is_impaired);
        if !is_moving && !is_impaired {
            continue;
        }

        let is_of_step =
            |reason: &Reason| matches!(reason, Reason::Operation(it) if !matches!(it, Obstacle::Size { .. }));
        if let Some(reason) = diagnosis.missing_replica(id).filter(|it| is_moving || is_of_step(it)) {
            reasons.entry(reason.id()).or_insert(reason);
        }
    }
    reasons.values().map(|reason| reason.cause(Symptom::UnsettledPartitions, state.now, state)).collect()
}

/// Explains the first violation of a run, if a check of a rollback failed at the same moment.
fn rolled_back_behind(checks: &CheckResults, state: &State) -> Option<TypedCause> {
    let violations = in_order(checks);
    let at = violations.first()?.1.at;
    let mut simultaneous = violations.iter().take_while(|(_, violation)| violation.at == at);
    let hazard = simultaneous.find_map(|(report, _)| Hazard::checked_by(report.law))?;
    Some(Reason::Migration(hazard).cause(Symptom::Violation, at, state))
}

/// Whether stale controllers had no effect; `None` if that could not be checked.
fn is_fenced(results: &CheckResults) -> Option<bool> {
    let reports = || results.reports.iter().filter(|report| FENCING.contains(&report.law));
    if reports().any(|report| report.permitted > 0 || matches!(report.outcome, Outcome::Broken(_))) {
        return Some(false);
    }
    let is_unchecked =
        |report: &&faultline_invariants::InvariantReport| matches!(report.outcome, Outcome::NotJudged(_));
    let unchecked = |invariant| reports().filter(is_unchecked).any(|report| report.law == invariant);
    let has_safe_elections = reports().any(|it| it.law == Invariant::ElectionSafety && it.outcome == Outcome::Held);
    (!unchecked(Invariant::ZombieNoEffect) || has_safe_elections).then_some(true)
}

impl Cluster {
    fn observe(&mut self, seen: &Observed) {
        while self.next_sample < seen.at {
            self.sample(None);
        }
        if self.applications.as_mut().is_some_and(|applications| !applications.admits(seen, &self.state)) {
            self.latest_loss = None;
            return;
        }
        let loss = self.metrics.record(seen);
        self.latest_loss = loss;
        if matches!(seen.what, Observation::Append { .. } | Observation::HighWatermark { .. }) {
            self.applications.iter_mut().for_each(|applications| applications.on_log(seen, &self.state));
            self.losses.on_log(seen);
            self.reads.on_log(seen, &self.state);
            return;
        }
        self.losses.observe(seen, loss, &self.state);
        self.deletions.observe(seen);
        self.halts.observe(seen);
        self.crash_loop.observe(seen);
        let changes = self.state.observe(seen);
        for change in &changes {
            self.reads.on_change(change, &self.state);
            self.commits.on_change(change, seen.at);
        }
        self.writes.observe(seen);
        self.troubles.observe(seen, &self.state);
        self.blocked.observe(seen, &self.state);
        self.reads.observe(seen, &self.state);
        self.commits.observe(seen, &self.state);
        self.applications.iter_mut().for_each(|applications| applications.observe(seen, &self.state));
        self.control.observe(seen, &self.state);
        self.transactions.observe(seen, &self.state, self.metrics.losses().ledger());
        match seen.what {
            Observation::SendFail { error, .. } | Observation::SendUnknown { error, .. }
                if seen.at >= self.state.start && !self.first_failures.iter().any(|(.., known)| *known == error) =>
            {
                self.first_failures.push((seen.at, seen.process, error));
            }
            Observation::SendOk { partition, latency, .. } if latency >= STALL => {
                let linger = self.state.producer_config(seen.process).map_or(Span::ZERO, batching::linger);
                if latency >= STALL + linger {
                    self.late_write.get_or_insert((seen.process, partition));
                }
            }
            Observation::AdminCall { .. } => self.operated = Some(seen.at),
            Observation::Down { .. } | Observation::Pause if self.is_producer(seen.process) => {
                self.stopped_producer = Some((seen.process, absent(self.state.absent.get(&seen.process), "")));
            }
            _ => {}
        }
    }

    fn is_producer(&self, process: ProcessId) -> bool {
        self.state.deployment.process(process).is_some_and(|it| matches!(it.kind, ProcessKind::Producer { .. }))
    }

    fn sample(&mut self, facts: Option<&dyn Facts>) {
        let now = self.next_sample;
        self.next_sample += SAMPLE;
        self.state.is_simulated |= facts.is_some() && !self.state.is_whole;
        self.state.now = now;
        self.state.faults.advance(now);
        if let Some(facts) = facts {
            self.state.faults.sample(facts, &self.state.deployment, now);
            SizeLog::sample(&mut self.state, facts);
        }
        let diagnosis = Diagnosis::with_facts(&self.state, facts);
        let ledger = self.metrics.losses().ledger();
        if let Some(applications) = &mut self.applications {
            applications.sample(&Sampling {
                state: &self.state,
                diagnosis: &diagnosis,
                transactions: &self.transactions,
                ledger,
            });
        }
        if !self.diagnoses {
            // Like those of applications, these samples also measure.
            self.transactions.sample(&diagnosis, &self.state, ledger);
            return;
        }

        let has_journal = self.applications.as_ref().is_some_and(|it| it.session.is_some());
        let waits = self.writes.open().filter(|(.., since)| !has_journal && now - *since >= SAMPLE / 2);
        for (producer, partition, since) in waits {
            let samples = self.samples.entry((producer, partition, since)).or_default();
            let mut reasons = diagnosis.write(producer, partition, since);
            if facts.is_some() && self.writes.has_given_up(producer, partition) && !reasons[0].is_known() {
                reasons = vec![Reason::NoRecord { producer, partition }.into()];
            }
            samples.add(self.transactions.refine(producer, reasons, &diagnosis, &self.state, ledger), now);
        }
        if let Some((producer, partition)) = self.late_write.take() {
            self.slow_writes.add(diagnosis.write(producer, partition, now - STALL), now);
        }
        self.transactions.sample(&diagnosis, &self.state, ledger);
        let holds_back =
            |consumer, partition, position| self.transactions.holds_back(consumer, partition, position, ledger);
        self.reads.sample(&diagnosis, holds_back, now);
        for (group, consumer, log, since) in self.commits.open(now - STALL) {
            let mut chains = diagnosis.commit(consumer, log, since);
            if !chains.iter().any(|it| it.reason.is_blocking())
                && let Some(applications) = &self.applications
                && let Some(rebalance) = applications.rebalance(consumer, group, log, &diagnosis, now)
            {
                chains = vec![rebalance];
            }
            self.commit_samples.entry(consumer).or_default().add(chains, now);
        }
        let Self { writes, halts, crash_loop, transactions, .. } = self;
        self.unmet.sample(&diagnosis, &Evidence { writes, halts, crash_loop, transactions, ledger });
        self.followers.sample(&diagnosis, now);
        self.control.sample(&diagnosis, &self.state);
        let cut_off = diagnosis.cut_off_from_quorum();
        self.state.harmed_sessions = diagnosis.harmed_sessions();
        self.state.migration.iter_mut().for_each(|migration| migration.cut_off.extend(cut_off.iter().copied()));
    }

    /// Adds the cluster's results to `impact`, and its causes to `found`. Returns the longest delay of a modelled reader,
    /// with its first cause.
    fn finish(
        mut self,
        now: Instant,
        checks: &CheckResults,
        is_accounted_for: IsAccountedFor<'_>,
        impact: &mut Impact,
        found: &mut Vec<TypedCause>,
    ) -> Option<(Span, TypedCause)> {
        while self.next_sample <= now {
            self.sample(None);
        }
        let (rejected, indeterminate) = self.metrics.failed_sends();
        impact.rejected_sends.merge(rejected);
        impact.indeterminate_sends.merge(indeterminate);
        let duplicates = self.metrics.losses().duplicates();
        impact.duplicates += duplicates;
        let mut causes = self.client_causes(impact, duplicates, now);

        let state = &self.state;
        let partitions_written = self.writes.partitions();
        let key = |stall: &super::WriteStall| (stall.producer, stall.partition, stall.from);
        if let Some(stalls) = self.applications.as_ref().and_then(Applications::write_stalls) {
            let (stalls, samples): (Vec<_>, Vec<_>) = stalls.into_iter().unzip();
            self.samples = stalls.iter().map(key).zip(samples).collect();
            self.writes = self.writes.with_stalls(stalls);
        }
        let mut stalls = self.writes.clone().finish(now);
        let evidence = Evidence {
            writes: &self.writes,
            halts: &self.halts,
            crash_loop: &self.crash_loop,
            transactions: &self.transactions,
            ledger: self.metrics.losses().ledger(),
        };
        self.unmet.infer(checks, &stalls, state, &evidence);

        let mut by_length: Vec<_> = stalls.iter().collect();
        by_length.sort_by_key(|stall| std::cmp::Reverse(stall.duration()));
        let samples = by_length.into_iter().filter_map(|stall| self.samples.get(&key(stall))).collect();
        causes.extend(stall::causes_in_order(samples, Symptom::WriteOutage, state));
        // Slow writes have causes of their own, since a fault of the same kind may have caused a stall at another time.
        if self.slow_writes.duration() >= SLOW_PERIOD {
            causes.extend(stall::causes_in_order(vec![&self.slow_writes], Symptom::WriteOutage, state));
        }
        let (blocked, blocked_causes) = self.blocked.finish(now, state);
        for stall in &mut stalls {
            let main = self.samples.get(&key(stall)).map(|samples| samples.main(state)).unwrap_or_default();
            stall.causes = main.into_iter().map(|(reason, ..)| reason.id()).collect();
            // A stall has no samples if it was due only to the producer being blocked in `send()`. Use the reason for
            // that block.
            if stall.causes.is_empty() {
                let own = blocked.iter().filter(|it| it.producer == stall.producer);
                let is_deleted = blocked_causes.iter().any(|cause| cause.id == CauseId::TopicDeleted);
                let metadata = if is_deleted { CauseId::TopicDeleted } else { CauseId::NoMetadata };
                stall.causes = own.map(|it| if it.for_memory { CauseId::BufferFull } else { metadata }).collect();
            }
        }
        impact.write_stalls.extend(stalls);
        impact.blocked_producers.extend(blocked);
        causes.extend(blocked_causes);

        let (mut losses, mut loss_causes) = self.losses.finish(self.metrics.losses(), self.id, state);
        // A second ensemble elects nobody unless a broker outlasts the sessions of the others.
        let was_used = |rivalry: &&Rivalry| {
            let deadline = rivalry.at + state.session_timeout();
            state.started_brokers().any(|broker| !state.faults.was_down_during(broker, deadline, rivalry.fault))
        };
        if let Some(rivalry) = state.ensembles.rivalry().filter(was_used) {
            // Every election since then was clean by the rules of its own ensemble.
            loss_causes
                .retain(|cause| cause.at < rivalry.at || matches!(cause.id, CauseId::AcksZero | CauseId::AcksOne));
            for loss in &mut losses {
                loss.causes.retain(|id| loss_causes.iter().any(|cause| cause.id == *id));
                loss.causes.insert(0, CauseId::StaleController);
            }
            if !losses.is_empty() {
                loss_causes.insert(0, second_ensemble(rivalry, Symptom::LostRecords, state));
            }
            if in_order(checks).first().is_some_and(|(_, first)| first.at >= rivalry.at) {
                causes.push(second_ensemble(rivalry, Symptom::Violation, state));
            }
            impact.stale_controller_fenced = impact.stale_controller_fenced.and(Some(false));
        }
        causes.extend(self.halts.cause(now, state));
        causes.extend(self.followers.cause(state));
        causes.extend(rolled_back_behind(checks, state));
        impact.losses.extend(losses);
        impact.reread_records += self.reads.reread();
        let (read_stalls, skips, read_causes) = self.reads.finish(now, self.metrics.losses(), is_accounted_for, state);
        let first_read = read_causes.iter().find(|cause| cause.explains == Symptom::ConsumerDelay);
        let first_read = first_read.map(|cause| TypedCause { cluster: self.id, ..cause.clone() });
        let longest_read = read_stalls.iter().map(|stall| stall.delay).max().zip(first_read);
        impact.read_stalls.extend(read_stalls);
        impact.read_stalls.extend(self.commits.stalls(now));
        causes.extend(stall::causes(
            self.commit_samples.values().flat_map(Episodes::iter),
            Symptom::ConsumerDelay,
            state,
        ));
        impact.skips.extend(skips);
        let coordination = self.control.finish(now, self.id, state);
        impact.failed_elections += coordination.failed_elections;
        impact.failed_rebalances += coordination.failed_rebalances;
        impact.metadata_stalls.extend(coordination.stalls);
        impact.replication.push(state.replication(now));
        let workload = &state.scenario.workload;
        let written: ChunkedSet<_> = workload.producers.iter().flat_map(|entry| workload.topics_of(entry)).collect();
        match &mut self.applications {
            Some(applications) => {
                impact.partitions.push(partitions_written);
                causes.extend(applications.finish(now, self.metrics.losses(), state, impact));
            }
            None => {
                impact.partitions.push(state.workload_partitions().filter(|id| written.contains(&id.topic)).count());
            }
        }
        causes.extend(SizeLog::unfinished(state));
        causes.extend(unsettled(state, impact));
        let losses = self.metrics.losses();
        let violations = Vec::from_iter(in_order(checks).into_iter().map(|(_, it)| (it, self.unmet.subject(it.law))));
        causes.extend(self.transactions.finish(
            now,
            state,
            self.applications.as_ref().and_then(|it| it.session.as_ref()),
            losses,
            &violations,
            &mut impact.transactions,
        ));
        // A mechanism that the events show goes deeper than the last wait.
        let is_mechanism = |it: &TypedCause| it.explains == Symptom::Violation && it.id != CauseId::BrokenTransaction;
        if !causes.iter().any(is_mechanism) {
            causes.splice(..0, self.unmet.cause(checks, state));
        }

        let all = [self.failed_steps, causes, loss_causes, read_causes, coordination.causes].into_iter().flatten();
        found.extend(all.map(|cause| TypedCause { cluster: self.id, ..cause }));
        longest_read
    }

    /// Returns the causes that originate in the producers: their downtime, timeouts and retries.
    fn client_causes(&self, impact: &Impact, duplicates: u64, now: Instant) -> Vec<TypedCause> {
        let mut causes = Vec::new();
        let idle = impact.no_producer.iter().filter(|period| period.cluster == self.id);
        if let Some(period) = idle.max_by_key(|period| period.until - period.from)
            && let Some((producer, how)) = &self.stopped_producer
        {
            let text = format!("{} {how}, and no other producer was running.", self.state.name(*producer));
            let text = self.state.faults.blame(text, self.state.faults.stopper(*producer));
            let cause = TypedCause::new(CauseId::ClientDown, Symptom::WriteOutage, period.from, text);
            causes.push(TypedCause { duration: period.until - period.from, ..cause });
        }
        let (rejected, indeterminate) = self.metrics.failed_sends();
        let is_counted = |error: ErrorCode| rejected.of(error) + indeterminate.of(error) > 0;
        for (at, producer, error) in self.first_failures.iter().copied().filter(|(.., error)| is_counted(*error)) {
            let Some(config) = self.state.producer_config(producer) else { continue };
            let name = self.state.name(producer);
            let cause = |id, text| TypedCause::new(id, Symptom::FailedSends, at, text);
            causes.push(match (error, libraries::send_limits(config, self.blocked.has_timed_out(producer))) {
                (ErrorCode::RequestTimedOut, Some(limits)) if config.retries > 0 => {
                    cause(CauseId::DeliveryTimeout, format!("The stall outlasted the timeouts of {name} ({limits})."))
                }
                _ if is_of_transaction(error) => cause(
                    CauseId::SendError,
                    format!("{name} failed sends with {}, because their transaction had failed.", error_name(error)),
                ),
                (ErrorCode::InvalidRecord, _) => cause(
                    CauseId::SendError,
                    format!("{name} sent records without a key to a compacted topic (INVALID_RECORD)."),
                ),
                (ErrorCode::MessageTooLarge, _) => {
                    Reason::TooLarge { producer }.cause(Symptom::FailedSends, at, &self.state)
                }
                (ErrorCode::InvalidTimestamp, _) => {
                    Reason::ClockSkew { producer }.cause(Symptom::FailedSends, at, &self.state)
                }
                _ if config.retries < i32::MAX.unsigned_abs() => {
                    let limit = libraries::retries(config);
                    cause(CauseId::SendError, format!("{name} gave up on {} ({limit}).", error_name(error)))
                }
                _ => cause(CauseId::SendError, format!("{name} failed sends with {}.", error_name(error))),
            });
        }
        let producers = &self.state.scenario.workload.producers;
        if duplicates > 0 && producers.iter().any(|group| !group.config.enable_idempotence) {
            let text = "enable.idempotence=false: a producer retried batches that the leader had already appended.";
            let cause = TypedCause::new(CauseId::NoIdempotence, Symptom::Duplicates, now, text.to_owned());
            causes.push(cause);
        }
        causes
    }
}
