//! The result of a run. Every command checks, prints and stores this one type.
//!
//! A [`RunResult`] is built in three steps:
//!
//! 1. [`effects`] turns the measurements into [`Finding`]s. The table of [`Kind`]s in `finding` gives each its status.
//! 2. [`causes`] selects and orders their causes, and [`failure`] picks the one behind a missed gate or expectation.
//! 3. `verdict` derives the run's status, [`marks`], headline and missed gates. The [`decisive`] findings count without a gate.
//!
//! [`gates`] and [`limits`] define the CI gates, and [`stated`] pairs each with the measured value. [`answer`],
//! [`scorecard`] and [`guest_metrics`] hold the metrics that campaigns store, and [`failover`] measures the RPO and RTO.
//! [`outcome`] observes a run to add its timeline.

pub mod answer;
pub mod causes;
pub mod class;
pub mod decisive;
pub mod effects;
pub mod evidence;
pub mod failover;
pub mod failure;
mod finding;
pub mod gates;
pub mod guest_metrics;
pub mod limits;
pub mod marks;
pub mod outcome;
mod outside;
pub mod scorecard;
pub mod stated;
pub mod steps;
mod verdict;

use std::cmp::Reverse;
use std::ops::ControlFlow;

use faultline_analysis::checks::partial::unreadable_logs;
use faultline_analysis::impact::bounds::has_reads;
use faultline_analysis::impact::consumption::{Consumption, MirrorProgress};
use faultline_analysis::impact::harm::{Harm, PendingHarm};
use faultline_analysis::impact::open::{OpenOutages, WorkloadEnd};
use faultline_analysis::impact::parts::CauseTable;
use faultline_analysis::impact::records::{Move, RecordLedger};
use faultline_analysis::impact::served::Review;
use faultline_analysis::impact::sizes::{SizeLimit, SizeReport};
use faultline_analysis::impact::slow::SlowWrites;
use faultline_analysis::impact::supervisor::Trouble;
use faultline_analysis::impact::{
    Assessment, Cause, CauseKind, Impact, Recorder, Relief, Survival, Symptom, assess, deleted_early, stop_diagnosing,
    supervisor_troubles, untested_faults,
};
use faultline_analysis::timeline::topics::TopicNames;
use faultline_engine::kernel::waits::Inspecting;
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::expect::{DecisiveFindings, Figure};
use faultline_types::defect::Defect;
use faultline_types::observation::Observed;
use faultline_types::time::Span;

use self::answer::{Metrics, NamedCause, Status, not_simulated};
use self::class::Classification;
use self::effects::transactions::TransactionMetrics;
use self::effects::{applications, violations};
use self::failover::{Abandoned, Failover};
pub use self::finding::{
    CRASH_LOOP, EARLY_DELETION, ENDLESS_READ_OUTAGE, ENDLESS_WRITE_OUTAGE, Finding, Kind, LOST_COPIES, LOST_EVERYWHERE,
    NEVER_CATCHES_UP, SHUTDOWN_CUT_SHORT, SLOW_CATCH_UP, UNSAFE_STOP,
};
use self::gates::Gates;
use self::guest_metrics::GuestMetrics;
use self::scorecard::{MoreMetrics, Scorecard};
use self::stated::StatedLimit;
use self::verdict::{Evidence, Verdict};
use crate::hosted::Code;
use crate::rerun::allowance::KnownBug;
use crate::rerun::harms::BugHarm;

/// The measurements of a run, its findings, their causes, and the verdict.
#[derive(Clone, Debug)]
pub struct RunResult {
    /// The main causes, the most severe first.
    pub causes: Vec<Cause>,
    /// Causes of short stalls and delays.
    pub minor_causes: Vec<Cause>,
    /// The known bugs that reruns have tied to a violation or a harm.
    pub bugs: Vec<Defect>,
    /// The fixes that reruns have tested, one paragraph each.
    pub fixes: Vec<String>,
    /// Notes on the limits of the reruns, one sentence each.
    pub rerun_notes: Vec<String>,
    /// Settings and behaviours that are not simulated and could change the result.
    pub not_simulated: Vec<String>,
    /// Time from the last fault until the cluster had recovered; `None` if it did not.
    pub recovery: Option<Span>,
    /// The measurements.
    pub impact: Impact,
    /// The progress of each mirror.
    pub mirrors: Vec<MirrorProgress>,
    /// The RPO and RTO of a failover.
    pub failover: Option<Failover>,
    /// The results about the real applications of a session.
    pub review: Review,
    /// The scenario's names for topics. Findings and causes use them; the results of the invariants do not.
    pub topics: TopicNames,
    /// The metrics of the guests, if there are any.
    pub guests: Option<GuestMetrics>,
    /// The parts that ran Kafka's own code, if any did.
    pub code: Option<Code>,
    /// The measured harm.
    harm: Harm,
    /// The cluster that a failover has left behind, if that failover worked.
    pub(crate) abandoned: Option<Abandoned>,
    /// The applications' failovers and failbacks.
    pub(crate) moves: Vec<Move>,
    /// The lost records, by whether another cluster has them.
    pub(crate) survival: Survival,
    /// The nodes that their supervisors kept from starting or from shutting down.
    troubles: Vec<Trouble>,
    /// The recoveries and catch-ups that depend on the sizes of logs.
    pub(crate) sizes: SizeReport,
    /// The paths, conditions and faults of the causes.
    pub(crate) table: CauseTable,
    /// The harms that reruns have tied to known bugs.
    pub(crate) bug_harms: Vec<BugHarm>,
    /// The class of a run that fails its command, once reruns have examined it.
    class: Option<Classification>,
    /// The line under `Fix` in the first block, once the adviser has run.
    pub(crate) first_fix: Option<String>,
    /// The instructions of the tested fixes, by the text of each.
    steps: std::collections::BTreeMap<String, steps::Steps>,
    /// The denied findings, which the scenario checks as expectations.
    pub(crate) denied: Vec<StatedLimit>,
    /// The symptom that the first missed expectation limits.
    unexpected: Option<Symptom>,
    /// Whether that expectation limits the write outage outside the failed site.
    misses_outside: bool,
    /// The findings before any gate is applied.
    measured: Vec<Finding>,
    /// The decisive findings that the scenario expects, or that concern only an abandoned cluster.
    pub(crate) excused: DecisiveFindings,
    gates: Gates,
    allowed_bugs: Vec<KnownBug>,
    verdict: Verdict,
}

impl RunResult {
    /// Builds the result of a finished run of `scenario` that `recorder` has observed.
    pub fn new(scenario: &Scenario, finished: &Finished, recorder: Recorder) -> Self {
        let consumption = Consumption::of(&recorder, finished.outcome.ended);
        let harm = PendingHarm::of(&recorder, finished.outcome.ended);
        let review = Review::of(&recorder);
        let sizes = SizeReport::of(&recorder);
        let moves = Move::all(&recorder);
        let switches = RecordLedger::of(&recorder).map(|ledger| ledger.switches.clone());
        let troubles = supervisor_troubles(&recorder);
        let slow = SlowWrites::longest(&recorder);
        let slow_partition = SlowWrites::longest_of_partition(&recorder);
        let (misses, hits) = untested_faults(&recorder);
        let (workload_end, deleted) = (WorkloadEnd::of(&recorder), deleted_early(&recorder));
        let Assessment { impact, table, survival } =
            assess(recorder, finished.outcome.ended, &finished.judgement, &finished.clusters);
        let open =
            OpenOutages::of(&impact, workload_end, finished.outcome.ended, finished.judgement.recovery.is_some());
        let harm = harm.finish(&impact, open);
        let failover = switches.and_then(|switches| failover::measure(switches, scenario, finished, &impact));
        let abandoned = failover.and_then(|it| Abandoned::find(&it, scenario, finished, &impact, workload_end));
        let topics = TopicNames::of(scenario).with_results(&finished.clusters, &finished.mirrors);

        let mut findings = violations::findings(finished, &topics);
        findings.extend(effects::of(scenario, finished, &impact, survival, &consumption, slow));
        if let Some(slow) = slow_partition
            && findings.iter().all(|finding| finding.kind != Kind::SlowWrites)
        {
            findings.extend(effects::slow_partition(scenario, slow, &impact, &topics));
        }
        findings.extend(effects::unusable_topics(scenario));
        effects::add_lasting_harm(open, deleted, &mut findings);
        effects::add_unfinished_copies(&sizes, finished, &mut findings);
        findings.extend(effects::unsafe_stop(&harm, &topics));
        effects::supervisor::add_findings(&troubles, &mut findings);
        let mut denied = violations::name_denied(&finished.judgement, &mut findings);
        denied.extend(outside::name_gate(scenario, &finished.judgement, &harm, &mut findings));
        applications::add_findings(&review, &mut findings);
        if let Some(why) = unreadable_logs(scenario, &finished.judgement) {
            let text = format!("lost records were not observed: {why}; use a release that this build can read");
            findings.push(Finding::new(Kind::UnobservedLogs, text));
        }
        // Only the verdict knows which effects are accepted, so it ranks them. What was not observed must not displace
        // what happened.
        findings.sort_by_key(|finding| {
            (Reverse((finding.fails_check(), finding.status != Status::Pass)), finding.kind == Kind::Unobservable)
        });

        let (mut causes, mut minor_causes) = causes::of(scenario, finished, &findings, &impact);
        applications::add_causes(&review, &findings, &mut causes, &mut minor_causes);
        effects::supervisor::add_causes(&troubles, findings[0].kind, &mut causes);

        let guests = finished.judgement.guests.as_ref();
        let guests = guests.map(|guests| GuestMetrics::of(guests, scenario.has_cluster(), impact.summary.counts.sent));
        let mut result = Self {
            causes,
            minor_causes,
            not_simulated: not_simulated(scenario),
            code: Code::of(scenario),
            mirrors: consumption.mirrors,
            review,
            harm,
            failover,
            abandoned,
            moves,
            survival,
            troubles,
            sizes,
            denied,
            table,
            topics,
            ..Self::of_findings(findings, impact, finished.judgement.recovery, guests)
        };
        result.excused = decisive::expected(scenario, &result.harm, survival);
        for mark in marks::of_abandoned_cluster(&result) {
            result.excused = result.excused | DecisiveFindings::only(mark.kind().id());
        }
        result.add_untested_faults(misses, hits);

        let failed = finished.outcome.violation.as_ref();
        result.misses_outside = failed.is_some_and(|violation| {
            if failure::is_limit(&violation.law) {
                return failure::figure(&violation.law, scenario) == Some(Figure::WriteOutageOutside);
            }
            finished.judgement.expectations.iter().any(|check| check.name == gates::OUTSIDE_GATE && !check.met)
        });
        result.unexpected = failed.and_then(|violation| failure::symptom(&violation.law, scenario, &result));
        if let Some(symptom) = result.unexpected {
            causes::lead_with(&mut result, symptom);
        } else if result.findings()[0].kind != result.measured[0].kind
            && let Some(symptom) = failed_symptom(&result)
        {
            causes::lead_with(&mut result, symptom);
        }
        result
    }

    /// Returns a result without causes, under no gates.
    pub(crate) fn of_findings(
        measured: Vec<Finding>,
        impact: Impact,
        recovery: Option<Span>,
        guests: Option<GuestMetrics>,
    ) -> Self {
        let gates = Gates::default();
        let harm = Harm::totals(&impact);
        Self {
            verdict: Verdict::of(&evidence(&measured, &harm, &impact, recovery, guests.clone()), &gates, &[]),
            causes: Vec::new(),
            minor_causes: Vec::new(),
            bugs: Vec::new(),
            fixes: Vec::new(),
            rerun_notes: Vec::new(),
            not_simulated: Vec::new(),
            recovery,
            impact,
            mirrors: Vec::new(),
            code: None,
            failover: None,
            abandoned: None,
            harm,
            moves: Vec::new(),
            survival: Survival::default(),
            troubles: Vec::new(),
            sizes: SizeReport::default(),
            review: Review::default(),
            topics: TopicNames::default(),
            guests,
            table: CauseTable::default(),
            bug_harms: Vec::new(),
            class: None,
            first_fix: None,
            steps: std::collections::BTreeMap::new(),
            denied: Vec::new(),
            unexpected: None,
            misses_outside: false,
            measured,
            excused: DecisiveFindings::NONE,
            gates,
            allowed_bugs: Vec::new(),
        }
    }

    /// Executes a fresh run to its end, and returns it with its result.
    pub fn of_run(run: Run) -> (Finished, Self) {
        let scenario = run.scenario().clone();
        let mut recorder = Recorder::new(&scenario);
        let finished = run.finish(&mut Inspecting(&mut recorder), &mut |_| ControlFlow::Continue(()));
        let result = Self::new(&scenario, &finished, recorder);
        (finished, result)
    }

    /// Like [`Self::of_run`], but faster, since the result lacks the causes of stalls.
    pub fn without_causes(run: Run) -> (Finished, Self) {
        let scenario = run.scenario().clone();
        let mut recorder = Recorder::new(&scenario);
        stop_diagnosing(&mut recorder);
        let finished = run.finish(&mut |seen: &Observed| recorder.observe(seen), &mut |_| ControlFlow::Continue(()));
        let result = Self::new(&scenario, &finished, recorder);
        (finished, result)
    }

    /// Returns whether an invariant, an expectation or a limit fails the run.
    pub fn has_failed_check(&self) -> bool {
        self.findings()[0].fails_check()
    }

    /// Returns the decisive findings that the run has, whether or not they are accepted.
    pub fn decisive_findings(&self) -> DecisiveFindings {
        decisive::among(&self.measured)
    }

    /// Returns the status.
    pub fn status(&self) -> Status {
        self.verdict.figures.status
    }

    /// Returns the text of the worst finding, after `DATA LOSS` and `NO RECOVERY` if they apply.
    pub fn headline(&self) -> &str {
        &self.verdict.figures.headline
    }

    /// Returns the findings, the worst first. There is at least one.
    pub fn findings(&self) -> &[Finding] {
        &self.verdict.findings
    }

    /// Iterates over the findings with the text that reports print for each. That of the first is the headline.
    pub fn statements(&self) -> impl Iterator<Item = (&Finding, &str)> {
        let others = self.findings()[1..].iter().map(|finding| (finding, finding.text.as_str()));
        [(&self.findings()[0], self.headline())].into_iter().chain(others)
    }

    /// Returns the figures that campaigns store and compare.
    pub fn scorecard(&self) -> Scorecard {
        let mut card = self.verdict.figures.clone();
        card.more.marks.set_abandoned(marks::of_abandoned_cluster(self));
        card.more.marks.set_outage_outside(self.harm.outside.map(|outside| outside.with_stranded));
        card.metrics.causes = self.causes.iter().map(NamedCause::from).collect();
        card
    }

    /// Returns the gates that the run was checked against.
    pub fn gates(&self) -> &Gates {
        &self.gates
    }

    /// Returns the known bugs that explain all its failures, and that the user has allowed.
    pub fn allowed_bugs(&self) -> &[KnownBug] {
        &self.allowed_bugs
    }

    /// Returns the flag and the description of each missed gate, the gravest first.
    pub fn missed_gates(&self) -> &[(&'static str, String)] {
        &self.verdict.missed
    }

    /// Checks the run against `gates`. If one of them becomes the headline, its causes move to the front.
    pub fn enforce(&mut self, gates: &Gates) {
        let first = self.findings()[0].kind;
        self.gates = *gates;
        self.judge();

        if self.findings()[0].kind != first
            && let Some(symptom) = failed_symptom(self)
        {
            causes::lead_with(self, symptom);
        }
    }

    /// Like [`Self::enforce`], and makes the first missed gate the violation of a run that has none.
    pub fn apply(&mut self, gates: &Gates, finished: &mut Finished) {
        self.enforce(gates);
        for outcome in [&mut finished.outcome, &mut finished.recorded] {
            gates.store(outcome, self.missed_gates().first().cloned());
        }
    }

    /// Fails the run if it has a finding whose id `is_denied`.
    pub fn deny(&mut self, is_denied: impl Fn(&str) -> bool) {
        let denied = self.measured.iter().filter(|finding| finding.is_deniable() && is_denied(finding.kind.id()));
        let missed = denied.map(|finding| format!("{} (limit: --deny {})", finding.text, finding.kind.id()));
        self.measured.extend(Vec::from_iter(missed.map(|text| Finding::new(Kind::Limit, text))));
        self.judge();
    }

    /// Lowers the status to DEGRADED, because all failures come from these allowed bugs.
    pub(crate) fn allow(&mut self, bugs: &[KnownBug]) {
        self.allowed_bugs = bugs.to_vec();
        self.judge();
    }

    /// Adds the faults that tested nothing, one description each. `hit` counts the others. Without any, the run
    /// cannot pass.
    pub fn add_untested_faults(&mut self, descriptions: impl IntoIterator<Item = String>, hit: usize) {
        let count = self.measured.len();
        let untested = descriptions.into_iter().map(|text| Finding::new(Kind::UntestedFaults, text).harmless_if(true));
        self.measured.extend(untested);
        if hit == 0 && self.measured.len() > count {
            self.measured
                .push(Finding::new(Kind::UntestedFaults, "no fault had any effect, so the run tested nothing"));
        }
        self.judge();
    }

    /// Fails a run whose observations end early, and withdraws the findings that assume all of them.
    pub fn fail_as_incomplete(&mut self, text: String) {
        let assumes_end = |kind| matches!(kind, Kind::Stopped | Kind::NotRecovered | Kind::NoOutage | Kind::NoRecords);
        self.measured.retain(|finding| !assumes_end(finding.kind));
        self.measured.push(Finding::new(Kind::IncompleteHistory, text));
        self.judge();
    }

    /// Adds a finding on something that a run on real hosts did not observe, and withdraws those that assume it.
    pub fn add_unobserved(&mut self, finding: Finding) {
        self.measured.retain(|earlier| {
            !matches!(
                (finding.kind, earlier.kind),
                (Kind::UnobservedControllers, Kind::NoController) | (Kind::UnobservedLogs, Kind::NoLoss)
            )
        });
        self.measured.push(finding);
        self.judge();
    }

    fn judge(&mut self) {
        let evidence = evidence(&self.measured, &self.harm, &self.impact, self.recovery, self.guests.clone());
        self.verdict = Verdict::of(
            &Evidence { lags: &self.review.lags, excused: self.excused, ..evidence },
            &self.gates,
            &self.allowed_bugs,
        );
    }
}

/// Returns the symptom of the gate, expectation or harm that decides the status. The headline, the first cause, the story
/// and the fix are all about it.
pub fn failed_symptom(result: &RunResult) -> Option<Symptom> {
    let first = &result.findings()[0];
    match first.kind {
        Kind::Expectation => result.unexpected,
        Kind::Limit => failure::symptom_of_gate(result.missed_gates().first()?.0, result),
        _ if first.status == Status::Fail => causes::symptom(first, &result.impact, result.findings()),
        _ => None,
    }
}

/// Returns the record of the harm that the run did.
pub fn harm(result: &RunResult) -> &Harm {
    &result.harm
}

/// Returns the outages that had not ended when the run did.
pub fn open_outages(result: &RunResult) -> OpenOutages {
    marks::open_outages(&result.verdict.figures.more.marks)
}

/// Returns the kind of a cause, of which its id is a coarser view.
pub fn cause_kind(cause: &Cause, result: &RunResult) -> CauseKind {
    let is_same = |own: &Cause| (own.id, own.cluster, own.at) == (cause.id, cause.cluster, cause.at);
    match result.troubles.iter().find(|trouble| is_same(&trouble.cause)) {
        Some(trouble) if !result.table.has(cause) => trouble.kind(),
        _ => result.table.kind(cause),
    }
}

/// Returns the change that relieves the saturated connection of a cause, if it has one.
pub fn relief(cause: &Cause, result: &RunResult) -> Option<Relief> {
    result.table.relief(cause)
}

/// Returns the limit of the log recovery or the catch-up that a cause describes.
pub fn size_limit(cause: &Cause, result: &RunResult) -> Option<SizeLimit> {
    result.table.parts(cause).size_limit
}

/// Returns the lost records, by whether another cluster has them.
pub fn survival(result: &RunResult) -> Survival {
    result.survival
}

/// Returns the crash loops, and the shutdowns that were cut short.
pub fn troubles(result: &RunResult) -> &[Trouble] {
    &result.troubles
}

/// Sets the short form of the first tested fix, or the statement that there is none.
pub fn set_first_fix(result: &mut RunResult, text: Option<String>) {
    result.first_fix = text;
}

/// Collects the inputs of a verdict. Each figure that a gate limits comes from `harm`; `impact` adds those that are
/// only reported, and says whether anything was measured.
fn evidence<'a>(
    findings: &'a [Finding],
    harm: &Harm,
    impact: &Impact,
    recovery: Option<Span>,
    guests: Option<GuestMetrics>,
) -> Evidence<'a> {
    let metrics = Metrics {
        status: Status::Pass,
        headline: String::new(),
        write_outage_ns: harm.write_outage,
        lost_records: harm.lost_records,
        failed_sends: harm.failed_sends,
        duplicates: harm.duplicates,
        skipped_records: harm.skipped_records,
        split_brain_ns: harm.split_brain,
        recovered: recovery.is_some(),
        recovery_ns: recovery,
        availability_ppm: harm.availability_ppm,
        consumer_delay_ns: impact.consumer_delay(),
        reread_records: harm.reread_records,
        causes: Vec::new(),
        guests,
        transactions: TransactionMetrics::of(&impact.transactions),
    };

    let read_outage = harm.read_outage;
    let has_mirrored = findings.iter().any(|finding| finding.kind == Kind::NoMirrorLag);
    let more = MoreMetrics {
        read_outage_ns: Some(read_outage),
        reads_measured: read_outage > Span::ZERO || has_reads(impact) || has_mirrored,
        ..MoreMetrics::default()
    };

    let has_records = impact.summary.counts.sent > 0;
    Evidence {
        findings,
        figures: Scorecard { metrics, more },
        lags: &[],
        excused: DecisiveFindings::NONE,
        has_records,
        has_faults: impact.has_faults,
    }
}
