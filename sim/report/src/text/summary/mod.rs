//! The first screen of a run: what happened, what it cost, why, and what to do. [`details`] has all findings and
//! causes.

mod limits;
mod mirrors;
mod outside;
mod probes;
pub mod sizes;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use faultline_analysis::checks::exception::{Exception, is_of_application};
use faultline_analysis::impact::parts::CauseParts;
use faultline_analysis::impact::{Cause, CauseId, Symptom, WriteStall};
use faultline_analysis::released::{self, without_state};
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::phases::{Phase, PhaseSummary};
use faultline_analysis::timeline::{about, grouped, many};
use faultline_invariants::{Family, Invariant, Violation};
use faultline_run::run::Finished;
use faultline_types::defect::{self, Defect};
use faultline_types::id::FaultId;
use faultline_types::time::{Instant, Span};

use super::details::{self, rows};
use super::incidents::{self, Incident};
use super::numbers;
use crate::hosted::{self, Code};
use crate::plan::Plan;
use crate::rerun::allowance::LOSSES_BY_SETTINGS;
use crate::result::answer::{MAX_PASSING_OUTAGE, Status};
use crate::result::class::{self, Classification};
use crate::result::effects::{applications, outage, violations};
use crate::result::gates::as_typed;
use crate::result::limits::FAIL_ON_DEGRADED;
use crate::result::marks::{self, Mark};
use crate::result::stated::StatedLimit;
use crate::result::{
    CRASH_LOOP, ENDLESS_READ_OUTAGE, ENDLESS_WRITE_OUTAGE, Finding, Kind, LOST_COPIES, LOST_EVERYWHERE, RunResult,
    UNSAFE_STOP, causes, decisive, failed_symptom, failure, open_outages,
};

/// The findings that the sentence on lost records states.
const LOSSES: [Kind; 3] = [Kind::LostRecords, LOST_COPIES, LOST_EVERYWHERE];
/// Most incidents in a sentence, and in the list of faults. The others are counted.
const MAX_BLAMED: usize = 2;
const MAX_LISTED: usize = 8;
/// Most findings besides the headline.
const MAX_FURTHER: usize = 3;
/// Shortest stall of further partitions that a headline mentions. Most stall briefly while leaders move.
const NOTABLE_STALL: Span = Span::from_secs(5);
/// Smallest rise of the median latency that the first block mentions, beyond its doubling.
const NOTABLE_LATENCY: Span = Span::from_ms(10);
/// Readers always stall while writers do. A longer stall by this much is a finding of its own.
const READ_MARGIN: Span = Span::from_secs(10);

/// The sentences about one run. Its result is passed to each method, because reruns add to it in between.
#[derive(Debug)]
pub struct Summary<'a> {
    plan: &'a Plan,
    finished: &'a Finished,
    incidents: Vec<Incident>,
    logged_errors: Vec<String>,
    stalls: Vec<String>,
    /// Whether Kafka's own code has violated an invariant after all losses, which therefore did not fail the run.
    has_earlier_loss: bool,
}

/// The consequence that a headline states.
struct Lead {
    clause: String,
    /// The kinds of finding that the clause covers.
    covers: Vec<Kind>,
    symptom: Option<Symptom>,
}

impl<'a> Summary<'a> {
    /// Creates the summary of a finished run with its timeline.
    pub fn new(plan: &'a Plan, finished: &'a Finished, timeline: &[Line]) -> Self {
        let logged_errors = hosted::logged_errors(&plan.scenario, timeline, &finished.judgement);
        let has_earlier_loss = hosted::has_earlier_loss(&plan.scenario, timeline, &finished.judgement);
        let stalls = crate::stalls::lines(&plan.scenario, &plan.schedule, timeline);
        Self { plan, finished, incidents: incidents::of(plan, timeline), logged_errors, stalls, has_earlier_loss }
    }

    /// Formats the first line: the status, the consequence and the faults behind it.
    pub fn headline(&self, result: &RunResult) -> String {
        format!("{}  {}", result.status(), self.consequence(result))
    }

    /// Formats the headline without the status.
    pub(crate) fn consequence(&self, result: &RunResult) -> String {
        if let Some(exception) = Exception::if_first(&self.finished.judgement) {
            let (faults, what) = (self.preceding(exception.at), exception.what.trim_end_matches('.'));
            let text = match is_of_application(exception.id) {
                true if what == "not tested" => format!("The application could not be tested ({}).", exception.id),
                true => format!("The application failed{faults}: {what} ({}).", exception.id),
                false => format!("Kafka's code failed{faults}. {what} ({}).", exception.id),
            };
            return marks::shown(result).before(&text);
        }

        let lead = self.lead(result);
        let has_separate_violation = self.has_separate_violation(result);
        let text = match self.violation().filter(|_| !has_separate_violation) {
            Some(violation) => {
                format!("{}{}. {}", lead.clause, self.preceding(violation.at), self.statement(violation, result))
            }
            None if lead.covers == [Kind::NoOutage] => {
                let faults = match &self.incidents[..] {
                    [] if result.impact.steps.is_empty() => String::new(),
                    [] => format!(", during {}", many(result.impact.steps.len() as u64, "operator step")),
                    [only] => format!(", although {}", only.text()),
                    [first, second, rest @ ..] => {
                        format!(", although {} and {}{}", first.text(), second.text(), more_faults(rest.len()))
                    }
                };
                let loss = if has_no_loss(result) { "nothing was lost, and " } else { "" };
                format!("{loss}{}{faults}", lead.clause)
            }
            None => {
                let loss = if leads_with_no_loss(result) { "nothing was lost, but " } else { "" };
                let conjunction = match lead.covers[0] {
                    Kind::NotRecovered | CRASH_LOOP => " after ",
                    // After a list or a remark, "when" would seem to belong to its last part.
                    _ if lead.clause.contains(", ") || lead.clause.contains("; ") => ". That was when ",
                    _ => " when ",
                };
                format!("{loss}{}{}", lead.clause, self.blamed(conjunction, result))
            }
        };

        let mut marks = marks::shown(result);
        if has_separate_violation {
            // Before the limit, the mark would read as if that outage had never ended. The violation's row has it.
            marks.take(Mark::NoRecovery);
        }
        if self.has_earlier_loss && !has_separate_violation {
            marks.take(Mark::DataLoss);
        }
        let text = if marks.is_empty() { self.capitalised(&text) } else { marks.before(&text) };
        text + "."
    }

    /// Returns the first violation of a built-in invariant.
    fn violation(&self) -> Option<&Violation> {
        violations::in_order(&self.finished.judgement).first().map(|(_, violation)| *violation)
    }

    /// Formats a violation as a sentence without its full stop.
    fn statement(&self, violation: &Violation, result: &RunResult) -> String {
        let what = result.topics.for_violation(violation.law).translate(&violation.what);
        // The offsets of the replicas follow, and are left to the details.
        let what = released::statement(without_state(&what, "; "));
        format!("{} ({})", self.capitalised(what), violation.law.label())
    }

    /// Formats the whole first block. The terminal prints its three parts one by one, between the reruns.
    pub fn block(&self, result: &RunResult) -> String {
        self.opening(result) + &self.why(result) + &self.closing(result)
    }

    /// Formats the headline and the further consequences, none of which needs a rerun.
    pub fn opening(&self, result: &RunResult) -> String {
        let mut out = self.headline(result) + "\n";
        rows(&mut out, "Exception", hosted::stack_trace(&self.finished.judgement));
        let covered = self.lead(result).covers;
        rows(&mut out, "Failed", self.further_failures(result, &covered));

        let further = self.further_consequences(result, covered);
        if !further.is_empty() {
            rows(&mut out, "Impact", [Vec::from_iter(further.iter().map(|text| self.sentence(text))).join(" ")]);
        }
        rows(&mut out, "Cut off", outside::sentence(&self.plan.scenario, result));
        rows(&mut out, "Data", self.sizes(result));
        out += &self.mirror_rows(result);
        rows(&mut out, "Errors", self.logged_errors.iter().cloned());
        rows(&mut out, "Stalls", self.stalls.iter().cloned());

        let allowed = result.allowed_bugs().iter().map(|bug| format!("Known bug {}.", bug.text()));
        rows(&mut out, "Allowed", allowed.chain(accepted(result)));
        let undecided = result.findings().iter().filter(|finding| finding.status == Status::CannotJudge);
        rows(&mut out, "To settle", undecided.filter_map(|finding| decisive::remedy(finding.kind)));

        // The missed limits are above, with their figures.
        let met = StatedLimit::all(result)
            .into_iter()
            .filter(|limit| limit.met != Some(false) || limit.gate == as_typed(FAIL_ON_DEGRADED));
        rows(&mut out, "Limits", met.map(|limit| limit.text()));
        out
    }

    /// Returns the failed checks that the headline does not state. `covered` holds the kinds of finding that it does.
    fn further_failures(&self, result: &RunResult, covered: &[Kind]) -> Vec<String> {
        let limit = self.leading_limit(result);
        let mut sentences = Vec::new();
        for (index, finding) in result.findings().iter().enumerate().filter(|(_, finding)| fails(finding)) {
            match (&limit, self.violation()) {
                (Some(limit), _) if index == limit.index => {}
                (Some(limit), Some(violation)) if index == 0 && limit.is_beside_violation => {
                    let text = format!("{}. {}", consequence(violation.law), self.statement(violation, result));
                    sentences.push(self.sentence(&marks::shown(result).take(Mark::NoRecovery).before(&text)));
                }
                (Some(_), _) if index == 0 && finding.kind == Kind::Invariant => {}
                (None, _) if index == 0 && covered.iter().any(|kind| kind.is_check()) => {}
                _ => sentences.push(self.sentence(&finding.text)),
            }
        }
        sentences
    }

    /// Returns the paragraphs on the times that depend on the sizes of logs, except for one that the cause repeats.
    fn sizes(&self, result: &RunResult) -> Vec<String> {
        let mut paragraphs = result.sizes.paragraphs.clone();
        paragraphs.retain(|text| self.cause(result).is_none_or(|cause| !cause.text.contains(text)));

        let limit = result.gates().limits.max_outage.unwrap_or(MAX_PASSING_OUTAGE);
        if let Some(stall) = result.impact.worst_stall().filter(|_| result.status() == Status::Pass) {
            paragraphs.extend(result.sizes.critical_size(stall, limit));
        }
        paragraphs
    }

    /// Returns the clauses under `Impact`. `covered` holds the kinds of finding that the headline states.
    fn further_consequences(&self, result: &RunResult, mut covered: Vec<Kind>) -> Vec<String> {
        let states_no_loss =
            !covered.contains(&Kind::Invariant) && (covered == [Kind::NoOutage] || leads_with_no_loss(result));

        // The finding on lost copies says the same of an abandoned cluster, without calling the records lost.
        if !marks::shown(result).has(Mark::DataLoss) {
            covered.push(Kind::LostRecords);
        }

        let mut further = Vec::new();
        if !covered.contains(&Kind::WriteOutage)
            && let Some(writes) = writes(self, result)
        {
            // Slow writes are a headline only if they outlasted the stalls.
            if !covered.contains(&Kind::SlowWrites) {
                further.push(writes.clause);
            }
            covered.extend(writes.covers);
        }

        let outlasts_writes = result.impact.read_outage() > result.impact.write_outage() + READ_MARGIN;
        for (index, finding) in result.findings().iter().enumerate() {
            let is_notable = match finding.kind {
                // It leads the findings if it lasted far longer than any stall.
                Kind::MetadataStall => index == 0,
                Kind::ConsumerDelay | Kind::CommitOutage => outlasts_writes,
                ENDLESS_READ_OUTAGE => !has(result, Kind::UnreadRecords) && !open_outages(result).writes,
                Kind::SplitBrain => true,
                Kind::NoOutage => !covered.contains(&Kind::Availability) && !has(result, Kind::Stopped),
                Kind::NotRecovered => !marks::shown(result).has(Mark::NoRecovery),
                Kind::SlowWrites => !covered.contains(&Kind::WriteOutage),
                // A warning of an expectation passes.
                Kind::Expectation => !fails(finding),
                _ => finding.status != Status::Pass && !fails(finding),
            };
            if is_notable && !covered.contains(&finding.kind) {
                covered.push(finding.kind);
                let is_fenced = finding.kind == Kind::SplitBrain && result.impact.stale_controller_fenced == Some(true);
                further.push(if is_fenced {
                    format!("split brain for {}; the stale controller was fenced", outage(result.impact.split_brain))
                } else {
                    finding.text.clone()
                });
            }
        }

        if further.len() > MAX_FURTHER {
            let count = further.drain(MAX_FURTHER..).count();
            further.push(format!("--verbose lists {}", many(count as u64, "more finding")));
        }

        let without_control = result.impact.no_controller.max(result.impact.longest_metadata_stall());
        if result.status() == Status::Pass && without_control > result.impact.write_outage() + MAX_PASSING_OUTAGE {
            further.push(format!("no partition could have failed over for {}", outage(without_control)));
        }
        if result.impact.write_outage() < NOTABLE_STALL {
            further.extend(latency(&result.impact.summary.phases));
        }
        if has(result, Kind::Stopped) {
            further.push("the run stopped at the violation".to_owned());
        }
        if has_no_loss(result) && !states_no_loss {
            let has_failed = Exception::of(&self.finished.judgement).is_some_and(|it| is_of_application(it.id));
            further.insert(0, if has_failed { "the cluster lost nothing" } else { "nothing was lost" }.to_owned());
        }
        further
    }

    /// Formats the mirrors' lag, and the cost of a failover.
    pub fn mirror_rows(&self, result: &RunResult) -> String {
        let mut out = String::new();
        rows(&mut out, "Mirror", self.lags(result));
        rows(&mut out, "Failover", self.failover(result));
        out
    }

    /// Formats the main cause.
    pub fn why(&self, result: &RunResult) -> String {
        let mut out = String::new();
        rows(&mut out, "Why", self.reasons(result));
        out
    }

    /// Returns the paragraphs of [`Self::why`].
    fn reasons(&self, result: &RunResult) -> Vec<String> {
        let mut sentences = Vec::new();
        let cause = self.cause(result);
        if let Some(cause) = cause.as_ref().filter(|cause| cause.id != CauseId::KnownDefect || result.bugs.is_empty()) {
            sentences.push(self.plain(cause, result));
            if self.names_one_of_several_producers(cause, result) {
                sentences.push("Other producers stalled too.".to_owned());
            }
            sentences.extend(aftermath(cause, result).map(str::to_owned));
            // A stall fails sends only together with a timeout.
            if cause.explains == Symptom::WriteOutage && failed_symptom(result) == Some(Symptom::FailedSends) {
                sentences
                    .extend(failure::main_cause(Symptom::FailedSends, result).map(|cause| self.plain(cause, result)));
            }
        }

        let separate = self.violation().filter(|_| self.has_separate_violation(result));
        let (of_violation, of_headline): (BTreeSet<Defect>, BTreeSet<Defect>) =
            result.bugs.iter().partition(|bug| separate.is_some_and(|violation| explains(**bug, violation, result)));
        let needs_mechanism = sentences.is_empty();
        for bug in of_headline {
            if result.bug_harms.iter().all(|harm| !harm.bugs.contains(&bug)) {
                sentences.push(known_bug(bug, needs_mechanism));
            }
        }

        let mut lines = Vec::new();
        if !sentences.is_empty() {
            lines.push(sentences.join(" "));
        }
        // Such a harm need not be that of the headline, so each has a paragraph of its own.
        for harm in &result.bug_harms {
            let mechanisms = Vec::from_iter(harm.bugs.iter().map(|bug| self.capitalised(&bug_mechanism(*bug))));
            lines.push(format!("{} {}", harm.text, mechanisms.join(" ")));
        }

        lines.extend(separate.and_then(|violation| self.reason_for(violation, &of_violation, result)));

        // The violation then does not explain the loss, and no upgrade would prevent it.
        if self.lead(result).symptom == Some(Symptom::Violation)
            && let Some(loss) = failure::main_cause(Symptom::LostRecords, result)
        {
            if LOSSES_BY_SETTINGS.contains(&loss.id) {
                lines.push(format!("The loss has another cause: {}", self.plain(loss, result)));
            } else if matches!(loss.id, CauseId::Retention | CauseId::ReplicasLost) && !self.finished.mirrors.is_empty()
            {
                lines.push(self.plain(loss, result));
            }
        }
        lines
    }

    /// Returns the paragraph on a violation that the headline does not state. `bugs` are the known bugs behind it.
    fn reason_for(&self, violation: &Violation, bugs: &BTreeSet<Defect>, result: &RunResult) -> Option<String> {
        let mechanism =
            result.causes.iter().find(|cause| violations::is_mechanism(cause) && cause.id != CauseId::KnownDefect);
        let mut sentences = Vec::from_iter(mechanism.map(|cause| self.plain(cause, result)));
        sentences.extend(bugs.iter().map(|bug| known_bug(*bug, mechanism.is_none())));
        if sentences.is_empty() {
            // That text names the invariant, and says why its cause is unknown.
            return result.causes.iter().find(|cause| cause.explains == Symptom::Violation).map(|it| it.text.clone());
        }
        Some(format!("{}: {}", violation.law.label(), sentences.join(" ")))
    }

    /// Formats the first fix, or the checks of a run that needs none, and the real clients of a session.
    pub fn closing(&self, result: &RunResult) -> String {
        let mut out = String::new();
        rows(&mut out, "Left out", sizes::left_out(self.plan));
        // On whole Kafka, the row also counts the invariants that were not checked.
        if result.status() == Status::Pass || crate::hosted::is_whole(&self.plan.scenario) {
            rows(&mut out, "Checks", details::checks(&self.finished.judgement));
        }

        let mut fixes = details::fixes(result, false);
        // Advice for another stall would not fit the cause above it.
        if let Some(cause) = self.cause(result).filter(|cause| cause.explains != Symptom::Violation) {
            let is_of_bug = |fix: &String| {
                result.causes.iter().any(|other| other.id == CauseId::KnownDefect && other.fix.as_ref() == Some(fix))
            };
            fixes.retain(|fix| cause.fix.as_ref() == Some(fix) || result.fixes.contains(fix) || is_of_bug(fix));
        }
        // The standby is the remedy for the loss of a cluster, and it worked.
        if self.completed_failover(result).is_some() {
            fixes.retain(|fix| result.fixes.contains(fix));
        }

        // The fix for the missed limit comes first, as the limit does.
        let mut of_violation = None;
        let outlasts_bug = class::of(result).is_some_and(|it| it.class != Some(class::Class::KafkaBug));
        if self.has_separate_violation(result) || outlasts_bug && !result.bugs.is_empty() {
            let causes = result.causes.iter().filter(|cause| cause.explains == Symptom::Violation);
            of_violation = causes.filter_map(|cause| cause.fix.clone()).rfind(|fix| !result.fixes.contains(fix));
            fixes.retain(|fix| Some(fix) != of_violation.as_ref());
        }

        let fix = match fixes.into_iter().next() {
            Some(advice) if !result.fixes.contains(&advice) => Some(advice),
            tested => result.first_fix.clone().or(tested),
        };
        rows(&mut out, "Class", class::of(result).map(Classification::text));
        let of_violation = of_violation.and_then(|advice| details::without_repeats(&advice, fix.as_slice()));
        for (label, lines) in crate::result::steps::rows(result, fix.into_iter().chain(of_violation), false) {
            rows(&mut out, label, lines);
        }
        rows(&mut out, "Code", result.code.iter().flat_map(Code::lines));
        out + &applications::text(&result.impact, false)
    }

    /// Formats the faults that began, the availability of writes, and what was not simulated.
    pub fn faults(&self, result: &RunResult) -> String {
        let mut out = String::new();
        for (index, incident) in self.incidents.iter().take(MAX_LISTED).enumerate() {
            let label = if index == 0 { "faults" } else { "" };
            let at = (incident.began.max(self.finished.start) - self.finished.start).as_ms() / 1_000;
            let _ = writeln!(out, "{label:<10} at {at} s, {}", incident.details());
        }
        match self.incidents.len() {
            0 if result.impact.steps.is_empty() => out.push_str("faults     none\n"),
            0..=MAX_LISTED => {}
            all => drop(writeln!(out, "{:<10} and {} more", "", all - MAX_LISTED)),
        }

        if let Some(share) = result.impact.availability_ppm {
            let share = numbers::percent(share);
            let _ = writeln!(out, "{:<10} availability {share} over the run (acknowledged within 1 s)", "writes");
        }
        if let Some(margin) = probes::margin(self.plan).filter(|_| !has(result, CRASH_LOOP)) {
            let _ = writeln!(out, "probes     {margin}");
        }
        if let Some(text) = probes::manual_restart(self.plan) {
            let _ = writeln!(out, "restart    {text}");
        }
        for gap in &result.not_simulated {
            let _ = writeln!(out, "limit      not simulated: {gap}");
        }
        out
    }

    /// Selects the headline's consequence. A limit that the user typed comes first. Next is data loss, unless a missed
    /// expectation limits something else. Then come a violation, a completed failover, and the worst finding.
    fn lead(&self, result: &RunResult) -> Lead {
        let first = &result.findings()[0];
        if Exception::if_first(&self.finished.judgement).is_some() {
            return Lead { clause: first.text.clone(), covers: vec![first.kind], symptom: Some(Symptom::Violation) };
        }

        if let Some(limit) = self.leading_limit(result) {
            return self.lead_with_limit(&limit, result);
        }

        let violation = self.violation().map(|violation| violation.law);
        let of_violation = if violation.is_some() { vec![Kind::Invariant] } else { Vec::new() };
        let failed = failed_symptom(result).filter(|symptom| *symptom != Symptom::LostRecords);
        let loss = result.findings().iter().find(|finding| finding.kind == Kind::LostRecords);
        let loss = loss.filter(|_| marks::shown(result).has(Mark::DataLoss));

        if failed.is_none()
            && self.completed_failover(result).is_none()
            && !self.has_earlier_loss
            && let Some(loss) = loss
        {
            let symptom = if violation.is_some() { Symptom::Violation } else { Symptom::LostRecords };
            let covers = [&of_violation[..], &LOSSES].concat();
            return Lead { clause: loss.text.clone(), covers, symptom: Some(symptom) };
        }

        if let Some(invariant) = violation {
            let clause = consequence(invariant).to_owned();
            return Lead { clause, covers: of_violation, symptom: Some(Symptom::Violation) };
        }

        if let Some(lead) = self.completed_failover(result) {
            return lead;
        }

        let is_about_writes =
            matches!(first.kind, Kind::WriteOutage | Kind::FailedSends | Kind::BlockedSends | UNSAFE_STOP)
                || causes::yields_to_writes(first)
                || first.kind == Kind::SlowWrites && result.impact.failed_sends() > 0;
        if is_about_writes && let Some(mut writes) = writes(self, result) {
            if first.kind == UNSAFE_STOP {
                writes.clause = format!("{} and {}", first.text, writes.clause);
                writes.covers.push(UNSAFE_STOP);
            }
            return writes;
        }

        let symptom = failed_symptom(result).or_else(|| causes::symptom(first, &result.impact, result.findings()));
        let symptom = match first.kind {
            Kind::AbortedTransactions | Kind::UnknownTransactions => Some(Symptom::FailedTransactions),
            _ => symptom,
        };
        // Sends fail because of a stall, whose cause leads to the fault.
        let is_of_stall = symptom == Some(Symptom::FailedSends) && result.impact.worst_stall().is_some();
        let symptom = if is_of_stall { Some(Symptom::WriteOutage) } else { symptom };

        match loss {
            // The mark needs its own sentence, or the missed limit would read as the loss.
            Some(loss) => {
                let clause = format!("{}. {}", loss.text, self.capitalised(&first.text));
                Lead { clause, covers: vec![first.kind, loss.kind], symptom }
            }
            None => Lead { clause: first.text.clone(), covers: vec![first.kind], symptom },
        }
    }

    /// Returns the symptom that the headline states.
    pub fn symptom(&self, result: &RunResult) -> Option<Symptom> {
        self.lead(result).symptom
    }

    /// Returns the cause of the headline.
    pub(crate) fn cause(&self, result: &RunResult) -> Option<Cause> {
        // Its stack trace explains an exception, and the cause of a stall does not.
        if let Some(exception) = Exception::if_first(&self.finished.judgement) {
            let known = hosted::cause_of(&exception)?;
            return result.causes.iter().find(|cause| cause.text == known.text).cloned();
        }

        let lead = self.lead(result);
        if lead.symptom == Some(Symptom::LostRecords) {
            return failure::main_cause(Symptom::LostRecords, result).cloned();
        }
        // The causes are in the order of the first finding, which a typed limit need not be.
        if self.leading_limit(result).is_some_and(|limit| limit.index > 0)
            && let Some(symptom) = lead.symptom.filter(|symptom| *symptom != Symptom::Violation)
            && let Some(cause) = failure::main_cause(symptom, result)
        {
            return Some(cause.clone());
        }
        if lead.covers == [Kind::NoOutage] || is_premise(lead.covers[0]) {
            return None;
        }
        // The cause of another symptom would be a guess. A failed check has no symptom of its own.
        if lead.symptom.is_none() && !lead.covers[0].is_check() {
            return None;
        }

        let mut all = result.causes.iter().chain(&result.minor_causes);
        all.find(|cause| Some(cause.explains) == lead.symptom).or(result.causes.first()).cloned()
    }

    /// Formats a cause for the first block.
    fn plain(&self, cause: &Cause, result: &RunResult) -> String {
        let parts = failure::parts(cause, result);
        match self.plan.scenario.name_of_cluster(cause.cluster).filter(|name| !name.is_empty()) {
            // The whole path shows whether a client or a mirror waited.
            Some(cluster) if result.table.has(cause) => parts.after(&format!("{cluster}:")).condition,
            _ => shortened(cause, &parts),
        }
    }

    /// Returns whether a cause is about one producer, although another stalled for about as long.
    fn names_one_of_several_producers(&self, cause: &Cause, result: &RunResult) -> bool {
        if cause.explains != Symptom::WriteOutage {
            return false;
        }
        let Some(worst) = result.impact.worst_stall() else { return false };

        let is_named = self.plain(cause, result).contains(self.plan.scenario.deployment().name(worst.producer));
        let mut others = result.impact.write_stalls.iter().filter(|stall| stall.producer != worst.producer);
        is_named && others.any(|stall| overlap(stall, worst) && stall.duration() * 2 >= worst.duration())
    }

    /// Returns a clause on the incidents that the main cause blames, after a conjunction; empty if it blames none.
    fn blamed(&self, conjunction: &str, result: &RunResult) -> String {
        let Some(parts) = self.cause(result).map(|cause| failure::parts(&cause, result)) else { return String::new() };
        let with = |faults: &[FaultId]| {
            Vec::from_iter(self.incidents.iter().filter(|incident| incident.ids.iter().any(|id| faults.contains(id))))
        };
        let main = with(&Vec::from_iter(parts.faults.keys().copied()));
        let all = with(&Vec::from_iter(parts.blamed()));

        // The first fault began the stall, and the main one held it up longest.
        let mut named = all.clone();
        named.sort_by_key(|incident| {
            incident.began != all[0].began && main.iter().all(|other| other.ids != incident.ids)
        });
        named.truncate(MAX_BLAMED);
        named.sort_by_key(|incident| incident.began);
        let others = all.len() - named.len();
        joined(conjunction, named, others)
    }

    /// Returns a clause on the incidents before a moment, which names the active ones. Only reruns could tell which of
    /// them were necessary.
    fn preceding(&self, at: Instant) -> String {
        let begun = Vec::from_iter(self.incidents.iter().filter(|incident| incident.began <= at));
        let (active, ended): (Vec<&Incident>, Vec<_>) = begun.iter().partition(|incident| incident.ended() >= at);
        if begun.len() <= MAX_BLAMED {
            joined(" after ", begun, 0)
        } else if active.is_empty() {
            format!(" after {}", many(begun.len() as u64, "fault"))
        } else {
            joined(" after ", active, ended.len())
        }
    }

    fn sentence(&self, clause: &str) -> String {
        format!("{}.", self.capitalised(clause))
    }

    /// Capitalises the first word, unless it is a name.
    fn capitalised(&self, text: &str) -> String {
        let word = text.split([' ', ':', ',']).next().unwrap_or_default();
        let is_metric = self.finished.judgement.guests.as_ref().is_some_and(|guests| guests.metrics.contains_key(word));
        let is_name = is_metric || self.plan.scenario.deployment().named(word).is_some();
        let mut text = text.to_owned();
        if !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_lowercase()) && !is_name {
            text[..1].make_ascii_uppercase();
        }
        text
    }
}

fn fails(finding: &Finding) -> bool {
    // An allowed bug lowers the status of such a finding.
    finding.status != Status::Pass && finding.kind.is_check()
}

/// Names the findings that would have decided the status, had the command or the scenario not accepted them.
fn accepted(result: &RunResult) -> Vec<String> {
    let abandoned = marks::of_abandoned_cluster(result);
    let mut sentences = Vec::new();
    for id in result.decisive_findings().ids() {
        if result.gates().accepted.has(id) {
            sentences.push(format!("The command accepts {id}."));
        } else if result.excused.has(id) && abandoned.iter().all(|mark| mark.kind().id() != id) {
            sentences.push(format!("The scenario's expectations accept {id}."));
        }
    }
    sentences
}

fn has(result: &RunResult, kind: Kind) -> bool {
    result.findings().iter().any(|finding| finding.kind == kind)
}

/// Returns whether the run shows that no record, offset or metadata was lost or skipped.
fn has_no_loss(result: &RunResult) -> bool {
    let losses = [Kind::SkippedRecords, Kind::LostMetadata, Kind::LostOffsets, Kind::BrokenTransactions];
    has(result, Kind::NoLoss) && !losses.into_iter().any(|kind| has(result, kind))
}

/// Returns whether a finding says that the run tested less than it should. No fault causes that.
fn is_premise(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::UntestedFaults
            | Kind::UnusableInternalTopic
            | Kind::MissedFaults
            | Kind::NoClients
            | Kind::RejectedConnections
    )
}

/// A failure or a lasting outage matters more than the absence of loss.
fn leads_with_no_loss(result: &RunResult) -> bool {
    let first = &result.findings()[0];
    has_no_loss(result) && !fails(first) && !is_premise(first.kind) && marks::shown(result).is_empty()
}

fn overlap(one: &WriteStall, other: &WriteStall) -> bool {
    one.from <= other.until && one.until >= other.from
}

/// Describes the longest stall of the writes, and the failed sends.
fn writes(summary: &Summary<'_>, result: &RunResult) -> Option<Lead> {
    let impact = &result.impact;
    let worst = impact.worst_stall()?;
    // The stalls of a rolling restart follow each other, so an episode extends as long as similar stalls overlap it.
    let mut similar =
        Vec::from_iter(impact.write_stalls.iter().filter(|stall| stall.duration() * 2 >= worst.duration()));
    similar.sort_by_key(|stall| stall.from);
    let (mut from, mut until) = (worst.from, worst.until);
    for stall in similar.iter().chain(similar.iter().rev()) {
        if stall.from <= until && stall.until >= from {
            (from, until) = (from.min(stall.from), until.max(stall.until));
        }
    }
    let overlaps = |stall: &WriteStall| stall.from <= until && stall.until >= from;
    let alike = impact.write_stalls.iter().filter(|stall| overlaps(stall) && stall.duration() * 2 >= worst.duration());
    let partitions = BTreeSet::from_iter(alike.map(|stall| stall.partition));
    let all = impact.partitions.iter().copied().max().unwrap_or(0);
    let subject = match partitions.len() {
        count if count >= all || impact.partitions.len() > 1 => "writes".to_owned(),
        1 => format!("writes to {}", result.topics.partition(worst.partition)),
        count => format!("writes to {} of {}", grouped(count as u64), many(all as u64, "partition")),
    };

    // A failover ends the stalls of the producers that it moves, whatever else does not recover.
    let has_moved = result.failover.is_some_and(|failover| failover.rto.is_some());
    let is_lasting = open_outages(result).writes || !has_moved && marks::shown(result).has(Mark::NoRecovery);
    let mut clause = if worst.resumed || !is_lasting {
        format!("{subject} stalled for up to {}", outage(worst.duration()))
    } else if let Some(cluster) = summary.place_of(worst, result) {
        format!("{subject} in {cluster} never resumed")
    } else {
        format!("{subject} never resumed")
    };

    let is_other = |stall: &&WriteStall| overlaps(stall) && !partitions.contains(&stall.partition);
    let others = impact.write_stalls.iter().filter(is_other).map(WriteStall::duration).max();
    if let Some(others) = others.filter(|length| *length >= NOTABLE_STALL && subject != "writes") {
        clause += &format!(" (others for {})", outage(others));
    }
    if impact.failed_sends() > 0 {
        clause += &format!(" and {} failed", many(impact.failed_sends(), "send"));
    }

    let mut covers = vec![Kind::WriteOutage, Kind::FailedSends, Kind::BlockedSends];
    if !worst.resumed {
        covers.push(ENDLESS_WRITE_OUTAGE);
    }
    Some(Lead { clause, covers, symptom: Some(Symptom::WriteOutage) })
}

/// Describes the rise of the writes' latency during the faults, if it affected most of them.
fn latency(phases: &[PhaseSummary]) -> Option<String> {
    let of = |wanted| phases.iter().find(|summary| summary.phase == wanted);
    let (before, during) = (of(Phase::Before)?, of(Phase::During)?);
    if during.latency_p50_ns < before.latency_p50_ns * 2 + NOTABLE_LATENCY {
        return None;
    }
    let [usual, median, tail] = [before.latency_p50_ns, during.latency_p50_ns, during.latency_p99_ns].map(about);
    Some(format!("the median write latency rose from {usual} to {median} (99th percentile: {tail})"))
}

/// Returns what the violation of an invariant means for the cluster's users.
fn consequence(invariant: Invariant) -> &'static str {
    match Family::of(invariant) {
        _ if matches!(invariant, Invariant::Produce | Invariant::Consume | Invariant::GroupStable) => {
            "clients did not recover"
        }
        _ if invariant == Invariant::LagBounded => "the mirror's lag exceeded its limit",
        Family::Clients => "a guarantee to clients was broken",
        Family::Idempotence => "the guarantee of idempotence was broken",
        Family::Replicas => "records were at risk",
        Family::Controller | Family::ZooKeeper | Family::Quorum => "the cluster's metadata was at risk",
        Family::Groups => "a guarantee of consumer groups was broken",
        Family::Transactions => "a guarantee of transactions was broken",
        Family::Mirrors => "a failover to the mirror was at risk",
        Family::Operations => "an operator's change went wrong",
        Family::Recovery => "the cluster did not recover",
    }
}

/// Names the first incidents after a conjunction, and counts the rest together with `others`.
fn joined(conjunction: &str, mut incidents: Vec<&Incident>, others: usize) -> String {
    let rest = more_faults(incidents.split_off(incidents.len().min(MAX_BLAMED)).len() + others);
    match incidents[..] {
        [] => String::new(),
        [first, second] if first.clause == second.clause => {
            let count = if first.ended() < second.began { " twice" } else { "" };
            format!("{conjunction}{}{count}{rest}", first.clause)
        }
        [first, second] => format!("{conjunction}{} and {}{rest}", first.clause, second.clause),
        [first, ..] => format!("{conjunction}{}{rest}", first.text()),
    }
}

fn more_faults(count: usize) -> String {
    if count == 0 { String::new() } else { format!(", with {}", many(count as u64, "more fault")) }
}

/// Returns a cause without its faults, which the headline names, and with only as much of its path as it needs.
fn shortened(cause: &Cause, parts: &CauseParts) -> String {
    let Some(path) = &parts.path else { return parts.condition.clone() };
    let path = match cause.id {
        // The condition names who waited for whom.
        CauseId::NoQuorum
        | CauseId::MinoritySide
        | CauseId::Failover
        | CauseId::IsrShrink
        | CauseId::StaleLeader
        | CauseId::LeaderUnreachable
        | CauseId::ControllerUnreachable
        | CauseId::ClientIsolated
            if cause.explains == Symptom::WriteOutage =>
        {
            String::new()
        }
        // The condition is about one partition.
        CauseId::MinIsr | CauseId::NoReplica | CauseId::NoIsrCandidate => path.short(true),
        _ => path.short(false),
    };
    format!("{path} {}", parts.condition).trim().to_owned()
}

/// Returns what else prolonged the longest stall.
fn aftermath(cause: &Cause, result: &RunResult) -> Option<&'static str> {
    if cause.explains != Symptom::WriteOutage {
        return None;
    }
    let stall = result.impact.worst_stall()?;

    let is_of_quorum = |other: &Cause| {
        let is_during_stall = stall.from <= other.at && other.at <= stall.until;
        other.id == CauseId::NoQuorum && is_during_stall
    };
    if cause.id != CauseId::NoQuorum && result.causes.iter().chain(&result.minor_causes).any(is_of_quorum) {
        return Some("The voters also lost their quorum for a while.");
    }

    if !matches!(cause.id, CauseId::Failover | CauseId::IsrShrink) {
        return None;
    }
    stall.causes.iter().find_map(|later| match later {
        CauseId::StaleLeader => Some("Producers then still waited for the former leader."),
        CauseId::Reconnect => Some("Reconnecting prolonged the stall."),
        _ => None,
    })
}

/// Returns whether reruns tied a bug to a violation, and not to another harm of the same run.
fn explains(bug: Defect, violation: &Violation, result: &RunResult) -> bool {
    bug.facts().laws.contains(&violation.law.name()) || result.bug_harms.iter().all(|harm| !harm.bugs.contains(&bug))
}

/// Names a known bug, and describes it if nothing else does.
fn known_bug(bug: Defect, needs_mechanism: bool) -> String {
    if !needs_mechanism {
        return format!("Reruns show the known bug {bug} ({}).", bug.ticket());
    }

    let ticket = if bug.ticket().contains('-') { format!(" ({})", bug.ticket()) } else { String::new() };
    format!("Known bug {bug}{ticket}: {}", bug_mechanism(bug))
}

/// Returns the start of a known bug's description, without its tickets.
fn bug_mechanism(bug: Defect) -> String {
    let description = defect::description(bug);
    let starts_with_tickets = |(head, _): &(&str, &str)| {
        ["No ticket", "KAFKA-", "KIP-", "ZOOKEEPER-"].iter().any(|start| head.starts_with(start))
    };
    let text = description.split_once(": ").filter(starts_with_tickets).map_or(&*description, |(_, text)| text);
    let start: String = text.split_inclusive(". ").take(2).collect();
    start.trim_end().to_owned()
}

#[cfg(test)]
mod tests;
