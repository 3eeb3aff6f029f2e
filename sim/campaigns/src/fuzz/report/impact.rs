//! The impact on clients over all runs of a campaign, as text, as JSON and as a table for the HTML report.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use faultline_analysis::impact::CauseId;
use faultline_analysis::timeline::{about, grouped, many};
use faultline_invariants::{Family, Invariant};
use faultline_report::hosted::Code;
use faultline_report::html::sheet::Part;
use faultline_report::result::Kind;
use faultline_report::result::answer::{Metrics, Status};
use faultline_report::result::failure::is_limit;
use faultline_report::result::gates::{FAIL_ON_SPLIT_BRAIN, Gates, OUTSIDE_GATE, is_gate};
use faultline_report::result::guest_metrics::{Field, GuestMetrics};
use faultline_report::result::limits::FAIL_ON_DEGRADED;
use faultline_report::result::marks::{Mark, Marks, outage_outside};
use faultline_report::result::scorecard::{MoreMetrics, harm};
use faultline_report::text::details::rows;
use faultline_report::text::numbers::percent;
use faultline_run::guard::PANIC;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::units::show_span;
use faultline_types::time::Span;
use serde_json::{Value, json};

use super::Covered;
use super::ending::{CANNOT_JUDGE, Ending};
use crate::fuzz::baseline::chance::MIN_CASES;
use crate::fuzz::baseline::verdict::Comparison;
use crate::fuzz::case::NOT_REPRODUCIBLE;
use crate::fuzz::findings::Group;
use crate::fuzz::measured::{Spread, causes, count_causes};
use crate::fuzz::repeats;
use crate::fuzz::scored::{ScoredCase, describe};

/// The noun for a case whose faults are generated.
pub(super) const SCHEDULE: &str = "schedule";
/// Maximum number of causes to print. The JSON summary lists all.
const MAX_CAUSES: usize = 5;
/// Maximum number of further failed checks in the first block. The list of failures has all.
const MAX_FAILED: usize = 5;
/// Recovery time assigned to a run that did not recover, or that stopped early at a violation.
const NEVER: u64 = u64::MAX;

/// A row of the table.
struct Metric {
    field: &'static str,
    label: &'static str,
    of: fn(&Metrics, &MoreMetrics) -> Option<u64>,
    show: fn(u64) -> String,
    /// Whether it is listed even if it is zero in every run.
    always: bool,
}

const AVAILABILITY: &str = "availability_ppm";
/// The only row that also applies without a cluster.
const RECOVERY: &str = "recovery_ns";
/// Minimum width of the table's labels.
const LABEL: usize = 18;

#[rustfmt::skip]
const METRICS: [Metric; 15] = [
    Metric { field: "write_outage_ns", label: "write outage", of: |run, _| Some(run.write_outage_ns.as_ns()), show: time, always: true },
    Metric { field: "write_outage_outside_ns", label: "outage outside", of: |_, more| outage_outside(&more.marks).map(Span::as_ns), show: time, always: true },
    Metric { field: "read_outage_ns", label: "read outage", of: |_, more| more.read_outage().map(Span::as_ns), show: time, always: true },
    Metric { field: "lost_records", label: "lost records", of: |run, _| Some(run.lost_records), show: grouped, always: true },
    Metric { field: "failed_sends", label: "failed sends", of: |run, _| Some(run.failed_sends), show: grouped, always: true },
    Metric { field: RECOVERY, label: "recovery time", of: |run, _| Some(run.recovery_ns.map_or(NEVER, Span::as_ns)), show: time, always: true },
    Metric { field: AVAILABILITY, label: "acked within 1 s", of: |run, _| run.availability_ppm, show: percent, always: true },
    Metric { field: "skipped_records", label: "skipped records", of: |run, _| Some(run.skipped_records), show: grouped, always: false },
    Metric { field: "duplicates", label: "duplicates", of: |run, _| Some(run.duplicates), show: grouped, always: false },
    Metric { field: "split_brain_ns", label: "split brain", of: |run, _| Some(run.split_brain_ns.as_ns()), show: time, always: false },
    Metric { field: "consumer_delay_ns", label: "consumer delay", of: |run, _| Some(run.consumer_delay_ns.as_ns()), show: time, always: false },
    Metric { field: "lso_stall_ns", label: "LSO stall", of: |run, _| Some(run.transactions?.lso_stall_ns.as_ns()), show: time, always: false },
    Metric { field: "aborted_transactions", label: "unintended aborts", of: |run, _| Some(run.transactions?.counts.aborted), show: grouped, always: false },
    Metric { field: "unknown_transactions", label: "unknown outcomes", of: |run, _| Some(run.transactions?.counts.unknown), show: grouped, always: false },
    Metric { field: "fatal_errors", label: "fatal errors", of: |run, _| Some(run.transactions?.fatal_errors), show: grouped, always: false },
];

fn time(ns: u64) -> String {
    if ns == NEVER { "not reached".to_owned() } else { about(Span::from_ns(ns)) }
}

/// The results of a campaign, with the CI gates applied.
pub struct Impacts<'a> {
    results: &'a BTreeMap<u64, ScoredCase>,
    gates: Gates,
    /// The name of the cluster, as a noun phrase.
    pub(super) cluster: &'a str,
    /// The point at which the campaign ended.
    pub ending: Ending,
    /// Singular noun for a case.
    one: &'a str,
    not_simulated: &'a [String],
    /// The parts of the input that decide the cluster and could not be read.
    pub unread: Vec<String>,
    /// A sentence for each cluster that no file describes.
    pub assumed: Vec<String>,
    /// The code and the states that the campaign exercised.
    pub covered: Covered,
    /// Sentences on the failures within its fault budget that it left out.
    pub untested: Vec<String>,
    /// Sentences on the failed schedules that strand a leader, if there are any.
    pub stranded: Option<String>,
    /// The comparison with a baseline, if there is one.
    pub comparison: Option<&'a Comparison>,
}

impl<'a> Impacts<'a> {
    /// Wraps results on which `gates` have been enforced.
    pub fn new(
        results: &'a BTreeMap<u64, ScoredCase>,
        gates: Gates,
        cluster: &'a str,
        ending: Ending,
        not_simulated: &'a [String],
    ) -> Self {
        Self {
            results,
            gates,
            cluster,
            ending,
            one: ending.one,
            not_simulated,
            unread: Vec::new(),
            assumed: Vec::new(),
            covered: Covered::default(),
            untested: Vec::new(),
            stranded: None,
            comparison: None,
        }
    }

    /// Returns whether nothing failed, but on a cluster that may not be the user's, or with a [doubt](Self::doubt).
    pub fn is_undecided(&self) -> bool {
        !self.unread.is_empty() && !self.has_failure() || self.doubt().is_some()
    }

    /// Says why a campaign without a failure has not tested what it was to, if so.
    pub fn doubt(&self) -> Option<String> {
        let doubt = self.comparison.and_then(Comparison::doubt).or_else(|| self.covered.runbook_doubt.clone());
        doubt.filter(|_| !self.has_failure())
    }

    fn has_failure(&self) -> bool {
        self.results.values().any(|result| result.failure.is_some())
    }

    /// Returns whether nothing has failed so far, but the remaining seeds might.
    fn is_open(&self) -> bool {
        !self.ending.is_complete() && !self.has_failure()
    }

    fn measured(&self) -> impl Iterator<Item = (u64, &'a Metrics)> {
        self.results.values().filter_map(|result| Some((result.seed, result.metrics.as_deref()?)))
    }

    /// Counts the runs of each status. A run whose impact was not measured is counted only if it failed.
    fn counts(&self) -> [u64; 4] {
        let count = |wanted| self.results.values().filter(|result| status(result) == Some(wanted)).count() as u64;
        [Status::Pass, Status::Degraded, Status::CannotJudge, Status::Fail].map(count)
    }

    /// Returns the status of the campaign, with which its headline begins.
    pub fn status(&self) -> Status {
        if self.is_open() || self.is_undecided() || self.tested_nothing() {
            return Status::CannotJudge;
        }
        if self.is_green() || self.covered.is_of_service && !self.has_failure() {
            return Status::Pass;
        }
        // A few seeds whose faults hit nothing leave the others' verdict standing.
        let judged = self.results.values().filter_map(status).filter(|status| *status != Status::CannotJudge);
        judged.max().unwrap_or(Status::Pass)
    }

    fn tested_nothing(&self) -> bool {
        self.results.values().all(|result| status(result) == Some(Status::CannotJudge))
    }

    /// Returns the first line of the report.
    pub(super) fn headline(&self) -> String {
        match self.ending.early() {
            Some(early) if self.is_open() => {
                format!("{CANNOT_JUDGE}  The campaign on {} {early}, with no failure so far.", self.cluster)
            }
            Some(early) => format!("{}. The campaign {early}.", self.verdict().trim_end_matches('.')),
            None => self.verdict(),
        }
    }

    /// Describes the finished runs.
    fn verdict(&self) -> String {
        let all = format!("{} on {}", many(self.results.len() as u64, self.one), self.cluster);
        if let Some(doubt) = self.doubt() {
            return format!("{CANNOT_JUDGE}  Nothing is known to fail in {all}, but {doubt}");
        }
        if self.is_undecided() {
            return format!("{CANNOT_JUDGE}  {all} passed with assumed values, but {}", self.unread[0]);
        }
        if self.covered.is_of_service && !self.has_failure() {
            return format!("PASS  The service survived {all}.");
        }
        if let Some(first) = self.results.values().next().filter(|_| self.tested_nothing()) {
            return format!("{CANNOT_JUDGE}  None of {all} has a verdict; seed {}: {}", first.seed, first.headline());
        }
        if let Some(comparison) = self.comparison.filter(|_| self.is_green()) {
            let mut text = format!("PASS  In {all}, nothing is worse than on the baseline by more than chance.");
            if comparison.compared < MIN_CASES {
                text += &format!(" A slowdown or a new logged error cannot show in fewer than {MIN_CASES} schedules.");
            }
            return text;
        }
        if self.is_green() {
            return self.green_headline(&all);
        }

        let worst = self.status();
        let runs = self.results.values().filter(|result| status(result) == Some(worst)).count();
        let example = self.lead().map(|result| self.describe_lead(result)).unwrap_or_default();
        let counts_all = self.comparison.is_none() && !self.covered.tests_guarantees;
        let counted = self.results.values().filter(|result| counts_all || result.failure.is_some());
        let marks = Marks::counted(counted.map(|result| &result.more.marks), self.one);
        let allowed = match self.results.values().filter(|result| result.allowed.is_some()).count() {
            count @ 1.. if self.comparison.is_none() => {
                format!("; allowed known bugs in {}", many(count as u64, self.one))
            }
            _ => String::new(),
        };
        let text = format!("{worst}  {runs} of {all}{marks}{allowed}{example}");
        match self.permitted().filter(|_| self.comparison.is_none()) {
            Some(permitted) => format!("{}. {permitted}", text.trim_end_matches('.')),
            None => text,
        }
    }

    /// Says that the campaign tests only Kafka's guarantees, if that is so, and counts the harm that those permitted.
    fn permitted(&self) -> Option<String> {
        if !self.covered.tests_guarantees || self.covered.is_of_service {
            return None;
        }
        if self.measured().any(|(_, run)| !run.has_cluster()) {
            return None;
        }
        let passed = || self.results.values().filter(|result| result.finding().is_none());
        let counted = Vec::from_iter(passed().filter_map(ScoredCase::damage));

        let mut harms = Vec::new();
        if let runs @ 1.. = counted.iter().filter(|damage| damage.lost_records > 0).count() {
            let lost = many(counted.iter().map(|damage| damage.lost_records).sum(), "acknowledged record");
            harms.push(format!("the loss of {lost} in {}", many(runs as u64, self.one)));
        }
        if let runs @ 1.. = counted.iter().filter(|damage| damage.never_recovered).count() {
            harms.push(format!("no recovery in {}", many(runs as u64, self.one)));
        }

        let mut text = "The campaign tests only Kafka's guarantees".to_owned();
        if !harms.is_empty() {
            text += &format!(", which permitted {}", harms.join(", and "));
        } else if !counted.is_empty() {
            text += &format!(", and no {} that passed lost a record", self.one);
        }
        if let runs @ 1.. = passed().count() - counted.len() {
            text += &format!("; an earlier version did not count the losses of {}", many(runs as u64, self.one));
        }
        Some(text + ".")
    }

    /// Formats the clause of the headline that quotes a run.
    fn describe_lead(&self, result: &ScoredCase) -> String {
        let which = if self.worst().is_some_and(|worst| worst.seed == result.seed) {
            "worst"
        } else if failed_check(result).is_some_and(is_of_loss) {
            "the worst that only lost records"
        } else if self.gate_beside(result).is_some() {
            "the worst that missed a limit"
        } else {
            "the worst that only missed a limit"
        };
        format!("; {which} is seed {}: {}{}", result.seed, self.describe_run(result), self.longer_write_outage(result))
    }

    /// Describes the failure of a run, or else its impact.
    fn describe_run(&self, result: &ScoredCase) -> String {
        let failure = result.failure.as_ref().map(|failure| match failure.law.as_str() {
            // The list of failures has the details.
            NOT_REPRODUCIBLE => failure.what.lines().next().unwrap_or_default().to_owned(),
            _ => match self.gate_beside(result) {
                Some(gate) => format!("{gate}; also {}", describe(failure)),
                None => match result.metrics.as_deref().filter(|_| self.hides_loss(result)) {
                    Some(run) => {
                        format!("{} lost; also {}", many(run.lost_records, "acknowledged record"), describe(failure))
                    }
                    None => describe(failure),
                },
            },
        });
        let failure = failure.map(|text| result.marked(&text)).or_else(|| result.allowed_headline());
        failure.unwrap_or_else(|| result.headline())
    }

    /// Returns whether a run lost records that nothing accepts, and is listed under a missed limit on something else.
    fn hides_loss(&self, result: &ScoredCase) -> bool {
        let (Some(failure), Some(metrics)) = (failed_check(result), result.metrics.as_deref()) else { return false };
        let has_loss = self.gates.exceeded(metrics, &result.more).iter().any(|(gate, _)| is_of_loss(gate));
        has_loss && metrics.lost_records > 0 && is_limit(failure) && !is_of_loss(failure)
    }

    /// Describes the first gate that a run missed, if its failure is something that the user did not ask about.
    pub(in crate::fuzz) fn gate_beside(&self, result: &ScoredCase) -> Option<String> {
        let failure = failed_check(result)?;
        let family = Invariant::named(failure).map(Family::of);
        // Some flags are stored as named checks.
        let is_expectation = is_limit(failure) && !is_gate(failure) && !failure.starts_with("checks.");
        let is_unmasked = result.triage.as_ref().is_some_and(|triage| triage.unmasked.is_some());
        if is_unmasked || family.is_none() && !is_expectation {
            return None;
        }

        // Any other violation ends its run early, which leaves the metrics incomplete.
        let is_complete = is_expectation || family == Some(Family::Recovery);
        let metrics = result.metrics.as_deref()?;
        // The violation of a liveness invariant says as much as the finding that follows from it.
        let is_news = |gate: &str| !DecisiveFindings::ALL.has(gate) || is_of_loss(gate);
        let mut missed = self.gates.exceeded(metrics, &result.more).into_iter().filter(|(gate, _)| is_news(gate));
        let gate = missed.find(|(gate, _)| is_complete || self.is_beyond_repair(gate, metrics, &result.more));
        gate.map(|(_, text)| text).or_else(|| self.excessive_outage_outside(result))
    }

    /// Describes a run's outage outside the failed site, if it missed that gate.
    fn excessive_outage_outside(&self, result: &ScoredCase) -> Option<String> {
        // A result's figure includes the times at which a leader was stranded.
        let limit = self.covered.max_outage_outside.filter(|_| !self.covered.allows_stranded_leader)?;
        let outage = outage_outside(&result.more.marks).filter(|outage| *outage > limit)?;
        // Rounding must not make the two look equal.
        let outage = if about(outage) == about(limit) { outage.to_string() } else { about(outage) };
        let limit = show_span(limit);
        Some(format!("write outage of {outage} outside the failed site (limit: --max-outage-outside {limit})"))
    }

    /// Returns whether a run would have missed the gate even if it had continued, since the figure can only grow.
    fn is_beyond_repair(&self, gate: &str, metrics: &Metrics, more: &MoreMetrics) -> bool {
        let Gates { limits, max_read_outage, max_duplicates, .. } = self.gates;
        match gate {
            "--max-lost" => limits.max_lost.is_some_and(|limit| metrics.lost_records > limit),
            "--max-outage" => limits.max_outage.is_some_and(|limit| metrics.outage() > limit),
            "--max-read-outage" => max_read_outage.is_some_and(|limit| more.read_outage() > Some(limit)),
            "--max-duplicates" => max_duplicates.is_some_and(|limit| metrics.duplicates > limit),
            _ => gate == FAIL_ON_SPLIT_BRAIN || is_of_loss(gate),
        }
    }

    /// Names the longest write outage if the worst run has a shorter one, because it lost or delayed more.
    fn longer_write_outage(&self, worst: &ScoredCase) -> String {
        let own = worst.metrics.as_ref().map(|metrics| about(metrics.write_outage_ns));
        match self.measured().max_by_key(|(_, metrics)| metrics.write_outage_ns) {
            Some((seed, metrics)) if worst.failure.is_none() && own != Some(about(metrics.write_outage_ns)) => {
                format!("; the longest write outage is {}, with seed {seed}", about(metrics.write_outage_ns))
            }
            _ => String::new(),
        }
    }

    /// Returns whether a campaign of generated schedules met its gates, and no run did more than interrupt clients or than
    /// the tested guarantees permit. Runs with an allowed bug are not counted.
    pub(super) fn is_green(&self) -> bool {
        if self.doubt().is_some() {
            return false;
        }
        if self.comparison.is_some() {
            return !self.has_failure() && self.unread.is_empty();
        }
        let is_harmless = |result: &ScoredCase| {
            let has_no_damage = |run: &Metrics| run.lost_records == 0 && run.skipped_records == 0 && run.recovered;
            result.failure.is_none()
                && result.metrics.as_deref().is_some_and(|run| run.has_cluster() && has_no_damage(run))
        };
        if self.permitted().is_some() {
            return !self.has_failure() && self.unread.is_empty();
        }
        self.one == SCHEDULE
            && self.unread.is_empty()
            && self.results.values().all(|result| result.allowed.is_some() || is_harmless(result))
    }

    fn green_headline(&self, all: &str) -> String {
        let allowed = self.results.values().filter(|result| result.allowed.is_some()).count();
        if let Some(permitted) = self.permitted() {
            let has_gate = self.gates.is_any() || self.covered.max_outage_outside.is_some();
            let checks = if has_gate { "No invariant or gate" } else { "No invariant" };
            let apart = match allowed {
                0 => String::new(),
                _ => format!(", apart from {} that hit an allowed known bug", many(allowed as u64, self.one)),
            };
            let stalls = if has_gate { self.longest_stalls() } else { String::new() };
            return format!("PASS  {checks} was violated in {all}{apart}. {permitted}{stalls}");
        }

        let text = match allowed {
            0 => format!("PASS  {all} met every invariant and gate, and no record was lost."),
            _ if allowed == self.results.len() => format!("PASS  {all} hit an allowed known bug."),
            _ => format!(
                "PASS  {all} met every invariant and gate and lost no record, apart from {} that hit an allowed known bug.",
                many(allowed as u64, self.one)
            ),
        };

        text + &self.longest_stalls()
    }

    /// Formats the sentences on the longest write outages of a green campaign.
    fn longest_stalls(&self) -> String {
        // A schedule passes with a longer outage than the limit only if a leader was stranded.
        let limit = self.covered.max_outage_outside.unwrap_or(Span::MAX);
        let passed = self.results.values().filter(|result| result.allowed.is_none());
        let (waived, others): (Vec<_>, Vec<_>) = passed.partition(|it| outage_outside(&it.more.marks) > Some(limit));

        let mut text = String::new();
        let longest = others.iter().filter_map(|result| Some(result.metrics.as_ref()?.write_outage_ns)).max();
        if let Some(longest) = longest.filter(|span| *span > Span::ZERO).map(about) {
            // A result of an earlier build does not say which producers were cut off.
            let outside: Option<Vec<Span>> = others.iter().map(|result| outage_outside(&result.more.marks)).collect();
            text = match outside.into_iter().flatten().max().map(about).filter(|outside| *outside != longest) {
                Some(outside) => format!(
                    " Writes stalled for up to {longest}, or {outside} without the time in which a producer was cut off."
                ),
                None => format!(" Writes stalled for up to {longest}."),
            };
        }

        if let Some(longest) = waived.iter().filter_map(|result| outage_outside(&result.more.marks)).max() {
            let opening = if text.is_empty() { "That includes" } else { "That figure leaves out" };
            let _ = write!(
                text,
                " {opening} {} that cut a leader off from its followers, and stalled writes for up to {}. That \
                 is accepted as `stranded-leader`.",
                many(waived.len() as u64, self.one),
                about(longest)
            );
        }
        text
    }

    /// Returns the worst run; on a tie, the one with the smallest seed.
    fn worst(&self) -> Option<&'a ScoredCase> {
        self.worst_of(|_| true)
    }

    fn worst_of(&self, is_candidate: impl Fn(&ScoredCase) -> bool) -> Option<&'a ScoredCase> {
        let badness = |case: &ScoredCase| case.metrics.as_deref().map(|metrics| harm(metrics, &case.more));
        let all = self.results.values().rev().filter(|result| is_candidate(result));
        let judged = |result| status(result).filter(|status| *status != Status::CannotJudge);
        let worst = all.clone().max_by_key(|result| (result.failure.is_some(), judged(result), badness(result)))?;
        let Some(failure) = &worst.failure else { return Some(worst) };
        // The headline quotes the failure, so it must be the largest of its kind.
        let alike = all.filter(|result| result.failure.as_ref().is_some_and(|other| other.law == failure.law));
        alike.max_by_key(|result| (excess(&failure.law, result), badness(result)))
    }

    /// Returns the run that the first block is about: the worst of those that missed a gate, or else the worst of all.
    fn lead(&self) -> Option<&'a ScoredCase> {
        let worst = self.worst()?;
        // A fault of Faultline casts doubt on all figures, and no gate is graver than one that a loss has missed.
        let is_internal = matches!(failed_check(worst), Some(PANIC | NOT_REPRODUCIBLE));
        if is_internal || worst.more.marks.has(Mark::DataLoss) && self.gate_beside(worst).is_some() {
            return Some(worst);
        }

        // A run that missed only a limit shows it best, since a violation brings a cause of its own.
        let is_typed_limit = |id: &str| is_gate(id) && id != FAIL_ON_DEGRADED || id == OUTSIDE_GATE;
        self.worst_of(|result| failed_check(result).is_some_and(is_of_loss))
            .or_else(|| self.worst_of(|result| self.hides_loss(result)))
            .or_else(|| self.worst_of(|result| failed_check(result).is_some_and(is_typed_limit)))
            .or_else(|| self.worst_of(|result| self.gate_beside(result).is_some()))
            .or(Some(worst))
    }

    /// Returns the group of the worst run's failure.
    pub fn worst_group<'g>(&self, groups: &'g [Group]) -> Option<&'g Group> {
        group_of(self.worst()?, groups)
    }

    /// Returns the group of the failure that the headline quotes.
    pub(super) fn lead_group<'g>(&self, groups: &'g [Group]) -> Option<&'g Group> {
        group_of(self.lead()?, groups)
    }

    /// Describes the worst run of each failed check that the headline does not quote, the worst of all first.
    fn further_failures(&self) -> Vec<String> {
        let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
        for id in self.results.values().filter_map(failed_check) {
            *counts.entry(id).or_default() += 1;
        }
        if let Some(id) = self.lead().and_then(failed_check) {
            counts.remove(id);
        }

        let mut lines = Vec::new();
        while lines.len() < MAX_FAILED
            && let Some(run) = self.worst_of(|result| failed_check(result).is_some_and(|id| counts.contains_key(id)))
            && let Some(runs) = failed_check(run).and_then(|id| counts.remove(id))
        {
            lines.push(format!("({}) seed {}: {}", many(runs, self.one), run.seed, self.describe_run(run)));
        }
        if !counts.is_empty() {
            lines.push(format!("The list of failures has {}.", many(counts.len() as u64, "further check")));
        }
        lines
    }

    /// Describes the gates that runs missed besides the failure that they are listed under.
    fn further_gates(&self) -> Vec<String> {
        let mut gates: BTreeMap<&str, (u64, String)> = BTreeMap::new();
        for (seed, metrics) in self.measured() {
            let result = &self.results[&seed];
            // A violation ends its run early, which leaves the metrics incomplete.
            let Some(failure) = result.failure.as_ref().filter(|failure| is_limit(&failure.law)) else { continue };
            if result.triage.as_ref().is_some_and(|triage| triage.unmasked.is_some()) {
                continue;
            }
            for (gate, text) in self.gates.exceeded(metrics, &result.more) {
                if gate != failure.law {
                    gates.entry(gate).or_insert_with(|| (0, format!("seed {seed}: {text}"))).0 += 1;
                }
            }
        }
        gates.into_values().map(|(runs, first)| format!("({}) {first}", many(runs, self.one))).collect()
    }

    fn guests(&self) -> impl Iterator<Item = (u64, &'a GuestMetrics)> {
        self.measured().filter_map(|(seed, run)| Some((seed, run.guests.as_ref()?)))
    }

    /// Returns the spread of a statistic over the runs that measured it.
    fn guest_spread(&self, metric: &str, field: Field) -> Option<Spread> {
        let values = self.guests().filter_map(|(seed, run)| Some((seed, run.value(metric, field)?)));
        Spread::of(values, field.is_higher_worse())
    }

    /// Formats the faults that coincide with the guests' result in the worst run. They differ between seeds, so they
    /// cannot be counted like other causes.
    fn guest_cause(&self) -> Option<String> {
        let worst =
            self.lead().filter(|case| case.failure.as_ref().is_none_or(|failure| failure.law != NOT_REPRODUCIBLE))?;
        let cause = worst.metrics.as_ref()?.causes.iter().find(|cause| cause.id == CauseId::GuestFaults.word())?;
        Some(format!("(seed {}) {}", worst.seed, cause.text))
    }

    fn spreads(&self) -> impl Iterator<Item = (&'static Metric, Spread)> {
        METRICS.iter().filter_map(|metric| {
            let runs = self.measured().filter(|(_, run)| run.has_cluster() || metric.field == RECOVERY);
            let runs = runs.filter(|_| !self.covered.is_of_service);
            // An allowed violation ends its run before the recovery.
            let runs = runs.filter(|(seed, _)| {
                metric.field != RECOVERY
                    || self.results[seed].allowed.as_ref().is_none_or(|failure| is_limit(&failure.law))
            });
            let values = runs.filter_map(|(seed, run)| Some((seed, (metric.of)(run, &self.results[&seed].more)?)));
            Some((metric, Spread::of(values, metric.field != AVAILABILITY)?))
        })
    }

    /// Returns one row per metric: its label, then minimum, median, maximum and worst seed.
    fn table(&self) -> Vec<(String, [String; 4])> {
        let cells = |spread: Spread, show: &dyn Fn(u64) -> String, has_worst: bool| {
            let [min, median, max] = [spread.min, spread.median, spread.max].map(show);
            [min, median, max, if has_worst { spread.worst_seed.to_string() } else { "-".to_owned() }]
        };
        let guest_row = |(metric, field): (&str, Field)| {
            let spread = self.guest_spread(metric, field)?;
            Some((
                format!("{metric} {}", field.label()),
                cells(spread, &|value| field.show(value), spread.min < spread.max),
            ))
        };
        let of_guests = GuestMetrics::main_fields(self.guests().map(|(_, run)| run)).into_iter().filter_map(guest_row);

        let shown = self.spreads().filter(|(metric, spread)| metric.always || spread.max > 0);
        let row = |(metric, spread): (&Metric, Spread)| {
            (metric.label.to_owned(), cells(spread, &metric.show, spread.max > 0))
        };
        of_guests.chain(shown.map(row)).collect()
    }

    /// Returns the causes of the missed gates and expectations, or those of all runs if none failed. Each has its id,
    /// its number of runs and its text in the first of them. A violation gets its cause next to its failure group.
    pub(super) fn main_causes(&self) -> Vec<(&'a str, u64, &'a str)> {
        let mut failed = self.results.values().filter(|result| result.failure.is_some()).peekable();
        let mut all = match failed.peek() {
            Some(_) => count_causes(failed.filter_map(ScoredCase::cause).map(std::slice::from_ref)),
            None => causes(self.measured().map(|(_, run)| run)),
        };
        all.retain(|(id, ..)| *id != CauseId::GuestFaults.word() && *id != CauseId::Violation.word());
        all
    }

    /// Returns the causes of the check that the headline quotes, starting with that of the quoted run.
    fn lead_causes(&self) -> Vec<(&'a str, u64, &'a str)> {
        let Some(lead) = self.lead().filter(|lead| lead.failure.is_some()) else { return self.main_causes() };
        let alike = self.results.values().filter(|result| failed_check(result) == failed_check(lead));
        let mut all = count_causes(alike.filter_map(ScoredCase::cause).map(std::slice::from_ref));
        all.retain(|(id, ..)| *id != CauseId::GuestFaults.word() && *id != CauseId::Violation.word());
        all.sort_by_key(|(id, ..)| lead.cause().is_none_or(|own| own.id != *id));
        all
    }

    /// Formats the headline, the causes and the table.
    pub fn opening(&self) -> String {
        let mut out = self.headline() + "\n";
        let is_first_in_headline = self.is_undecided() && !self.is_open() && self.doubt().is_none();
        rows(&mut out, "Unread", self.unread.iter().skip(is_first_in_headline.into()).cloned());
        rows(&mut out, "Assumed", self.assumed.iter().cloned());
        if let Some(comparison) = self.comparison {
            super::whole::write_comparison(&mut out, comparison);
        }
        rows(&mut out, "Failed", self.further_failures());
        if self.is_green() {
            rows(&mut out, "Covered", self.covered.schedules.clone());
            rows(&mut out, "Untested", self.untested.iter().cloned());
        }
        rows(&mut out, "Steps", self.covered.runbooks.iter().cloned());
        rows(&mut out, "Stranded", self.stranded.clone());

        let measured = self.measured().count();
        if measured > 0 {
            let [pass, degraded, unjudged, fail] = self.counts();
            let unjudged = if unjudged > 0 { format!(", {unjudged} without a verdict") } else { String::new() };
            let old = self.results.values().filter(|result| status(result).is_none()).count();
            let old = if old > 0 { format!(", {old} stored without their impact") } else { String::new() };
            rows(&mut out, "Verdicts", [format!("{pass} PASS, {degraded} DEGRADED, {fail} FAIL{unjudged}{old}")]);
        }

        rows(&mut out, "Also missed", self.further_gates());
        rows(&mut out, "Cause", self.guest_cause());
        // The causes of harmless stalls would bury the verdict. The page and the JSON summary have them.
        let causes = if self.is_green() || self.covered.is_of_service { Vec::new() } else { self.lead_causes() };
        for (_, runs, text) in causes.iter().take(MAX_CAUSES) {
            rows(&mut out, "Cause", [format!("({}) {text}", many(*runs, self.one))]);
        }
        let more = causes.len().saturating_sub(MAX_CAUSES) as u64;
        if more > 0 {
            rows(&mut out, "", [format!("--json lists {}.", many(more, "rarer cause"))]);
        }
        out
    }

    /// Formats the rest of the first block.
    pub fn closing(&self) -> String {
        let mut out = String::new();
        rows(&mut out, "Code", self.covered.code.iter().flat_map(Code::lines));
        rows(&mut out, "Repeated", self.repeated().map(|count| self.describe_repeats(count)));
        rows(&mut out, "Not simulated", self.not_simulated.iter().cloned());
        out
    }

    /// Counts the cases that ran twice; `None` unless the campaign ran whole Kafka.
    pub(super) fn repeated(&self) -> Option<u64> {
        self.covered.code.as_ref().filter(|code| code.is_whole())?;
        Some(self.results.values().filter(|case| repeats::was_repeated(case)).count() as u64)
    }

    fn describe_repeats(&self, count: u64) -> String {
        let all = many(self.results.len() as u64, self.ending.one);
        let rule = format!("every failure, and every {}th seed", repeats::SAMPLE);
        let result = if count == 0 { "" } else { ", with equal fingerprints" };
        format!("{count} of {all} ran twice ({rule}){result}.")
    }

    /// Formats the table of figures.
    pub fn figures(&self) -> String {
        let mut out = String::new();
        let table = self.table();
        if table.is_empty() {
            return out;
        }

        out.push('\n');
        let head = (String::new(), HEAD.map(str::to_owned));
        let width = table.iter().map(|(label, _)| label.chars().count()).fold(LABEL, usize::max);
        for (label, [min, median, max, seed]) in [head].into_iter().chain(table) {
            let _ = writeln!(out, "  {label:<width$}{min:>12}{median:>12}{max:>12}{seed:>12}");
        }
        out
    }

    /// Returns the table for the HTML report; `None` if nothing was measured.
    pub(super) fn part(&self) -> Option<Part> {
        super::page::table("Impact on clients", "metric", HEAD, self.table())
    }

    /// The `impact` field of the JSON summary; `null` if nothing was measured.
    pub(super) fn json(&self) -> Value {
        let measured = self.measured().count();
        if measured == 0 {
            return Value::Null;
        }

        let [pass, degraded, unjudged, fail] = self.counts();
        let causes = causes(self.measured().map(|(_, run)| run)).into_iter();
        let causes: Vec<_> = causes.map(|(id, runs, text)| json!({"id": id, "runs": runs, "text": text})).collect();
        let mut value = json!({"measured": measured, "pass": pass, "degraded": degraded, "cannot_judge": unjudged, "fail": fail, "causes": causes});
        let marked = |mark| self.results.values().filter(|result| result.more.marks.has(mark)).count();
        value["data_loss"] = json!(marked(Mark::DataLoss));
        value["no_recovery"] = json!(marked(Mark::NoRecovery));

        for (metric, Spread { min, median, max, worst_seed }) in self.spreads() {
            let [min, median, max] = [min, median, max].map(|value| Some(value).filter(|value| *value != NEVER));
            value[metric.field] = json!({"min": min, "median": median, "max": max, "worst_seed": worst_seed});
        }
        for (metric, field) in GuestMetrics::fields(self.guests().map(|(_, run)| run)) {
            if let Value::String(key) = json!(field) {
                value["guests"][metric][key] = json!(self.guest_spread(metric, field));
            }
        }
        value
    }
}

const HEAD: [&str; 4] = ["min", "median", "max", "worst seed"];

fn is_of_loss(gate: &str) -> bool {
    gate == "--max-lost" || gate == Kind::LostRecords.id()
}

/// Returns the id of the invariant, expectation or gate that fails a run.
fn failed_check(result: &ScoredCase) -> Option<&str> {
    Some(&result.failure.as_ref()?.law)
}

/// Returns the group of a run's failure.
pub(super) fn group_of<'g>(result: &ScoredCase, groups: &'g [Group]) -> Option<&'g Group> {
    let failure = result.failure.as_ref()?;
    groups.iter().find(|group| group.law == failure.law && group.signature == failure.signature)
}

/// Returns the metric that a gate limits, such that higher is worse.
fn excess(gate: &str, result: &ScoredCase) -> Option<u64> {
    let metrics = result.metrics.as_deref()?;
    match gate {
        "--max-outage" => Some(metrics.outage().as_ns()),
        OUTSIDE_GATE => outage_outside(&result.more.marks).map(Span::as_ns),
        "--max-read-outage" => result.more.read_outage().map(Span::as_ns),
        "--max-duplicates" => Some(metrics.duplicates),
        "--min-availability" => metrics.availability_ppm.map(|share| u64::MAX - share),
        FAIL_ON_SPLIT_BRAIN => Some(metrics.split_brain_ns.as_ns()),
        _ => None,
    }
}

/// Returns the status of a run. `--fail-on degraded` fails the command, but the run's status stays DEGRADED.
pub(super) fn status(result: &ScoredCase) -> Option<Status> {
    match (&result.failure, &result.metrics) {
        _ if result.allowed.is_some() => Some(Status::Degraded),
        (Some(failure), _) if failure.law != FAIL_ON_DEGRADED => Some(Status::Fail),
        (_, metrics) => metrics.as_ref().map(|metrics| metrics.status),
    }
}
