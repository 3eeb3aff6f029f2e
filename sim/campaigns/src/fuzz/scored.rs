//! The result of a case with all its metrics. [`CaseResult`] and [`CampaignEvent`] are released types and cannot grow.

use std::ops::{Deref, DerefMut};

use faultline_analysis::released;
use faultline_record::record::Record;
use faultline_report::rerun::allowance::{self, Allowance, KnownBug};
use faultline_report::result::answer::NamedCause;
use faultline_report::result::failure::is_limit;
use faultline_report::result::gates::{Gates, is_gate};
use faultline_report::result::limits::FAIL_ON_DEGRADED;
use faultline_report::result::marks::{Mark, attach, evidence, printed, printed_headline};
use faultline_report::result::scorecard::MoreMetrics;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::baseline::verdict;
use super::campaign::CampaignEvent;
use super::case::{CaseResult, Damage, Failure};
use super::triage::{self, Triage};

/// A line of `results.jsonl`. The newer metrics are stored in `metrics` too, where earlier builds ignore them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Value", try_from = "Value")]
pub struct ScoredCase {
    /// The released part.
    pub result: CaseResult,
    /// The newer metrics; empty if the impact was not measured.
    pub more: MoreMetrics,
    /// Its lasting harm, if that was counted in place of the impact.
    pub counted: Option<Damage>,
    /// The findings on its failure.
    pub triage: Option<Triage>,
    /// The failure, if [`Self::enforce`] has found that it comes from allowed bugs, or that a baseline excuses it. It is
    /// not stored.
    pub allowed: Option<Failure>,
}

impl ScoredCase {
    /// Returns whether the result decides the gates. Otherwise the case must run again.
    pub fn decides(&self, gates: &Gates) -> bool {
        !gates.is_any() || self.failure.is_some() || self.metrics.is_some() && gates.apply_to(&self.more)
    }

    /// Applies the gates to a result as it is stored. A missed gate becomes its failure, unless it has one already. The
    /// cause becomes the failure's signature, and a failure from allowed bugs moves to [`Self::allowed`].
    pub fn enforce(&mut self, gates: &Gates) {
        self.apply(gates);
        if verdict::is_excused(self) {
            self.allowed = self.result.failure.take();
        }
    }

    fn apply(&mut self, gates: &Gates) {
        let missed = self.metrics.as_ref().and_then(|metrics| gates.first_failure(metrics, &self.more));
        self.result.fail_gate(missed);
        let is_gate_or_none = self.failure.as_ref().is_none_or(|failure| failure.law == FAIL_ON_DEGRADED);
        if let Some(metrics) = self.result.metrics.as_deref_mut().filter(|_| is_gate_or_none) {
            metrics.status = gates.status(metrics, &self.more);
        }
        let is_harmful = self.damage().is_some_and(|damage| damage.lost_records > 0)
            || self.failure.as_ref().is_some_and(|failure| is_limit(&failure.law));
        let outdated = self.triage.take_if(|triage| !triage.holds_for(gates, is_harmful));
        if let (Some(failure), Some(_)) = (&mut self.result.failure, outdated.and_then(|triage| triage.unmasked)) {
            // The file has the other failure.
            failure.replay = None;
        }
        let (Some(failure), Some(triage)) = (&mut self.result.failure, &self.triage) else { return };
        if let Some(unmasked) = &triage.unmasked {
            *failure = Failure { replay: failure.replay.take(), ..unmasked.clone() };
        }
        failure.faults = triage.faults;
        failure.replay = failure.replay.take().or_else(|| triage.replay.clone());
        if let Some(cause) = &triage.cause {
            failure.signature.clone_from(&cause.id);
        }
        match &triage.known_bugs {
            Some(Allowance::Granted(bugs)) => {
                failure.signature = bugs.iter().map(|bug| bug.name.as_str()).collect::<Vec<_>>().join(", ");
                self.allowed = self.result.failure.take();
            }
            Some(Allowance::Refused { hidden: Some(hidden), .. }) => {
                failure.signature = format!("{}; then {hidden}", failure.signature);
            }
            Some(Allowance::Refused { .. }) | None => {}
        }
    }

    /// Returns whether the case has failed under the enforced gates, and must run again for its triage.
    pub fn lacks_triage(&self, gates: &Gates) -> bool {
        self.triage.is_none() && self.failure.as_ref().is_some_and(|failure| triage::is_needed(&failure.law, gates))
    }

    /// Returns its lasting harm, as reports count it; `None` if an earlier build did not look for any.
    pub fn damage(&self) -> Option<Damage> {
        let Some(metrics) = &self.metrics else { return self.counted };
        let marks = printed(&self.more.marks);
        let lost_records = if marks.has(Mark::DataLoss) { metrics.lost_records } else { 0 };
        Some(Damage { lost_records, never_recovered: marks.has(Mark::NoRecovery) })
    }

    /// Returns the failure, whether or not it is allowed.
    pub fn finding(&self) -> Option<&Failure> {
        self.failure.as_ref().or(self.allowed.as_ref())
    }

    /// Returns the cause of a missed gate or expectation.
    pub fn cause(&self) -> Option<&NamedCause> {
        self.triage.as_ref()?.cause.as_ref()
    }

    /// Returns the allowed bugs behind its failure.
    pub fn known_bugs(&self) -> &[KnownBug] {
        self.allowance().map_or(&[], Allowance::bugs)
    }

    /// Returns the reason why `--allow-known-bugs` does not cover its failure.
    pub fn refusal(&self) -> Option<&str> {
        self.allowance()?.refusal()
    }

    fn allowance(&self) -> Option<&Allowance> {
        self.triage.as_ref()?.known_bugs.as_ref()
    }

    /// Describes an allowed failure with its bugs.
    pub fn allowed_headline(&self) -> Option<String> {
        let failure = describe(self.allowed.as_ref()?);
        // Kafka's own code has no known bugs to allow.
        if evidence(&self.more.marks).is_some() {
            return Some(self.marked(&format!("{failure} (no worse than the baseline)")));
        }
        Some(self.marked(&allowance::headline(self.known_bugs(), &failure)))
    }

    pub(super) fn has_replay(&self) -> bool {
        self.failure.as_ref().is_some_and(|failure| failure.replay.is_some())
            || self.triage.as_ref().is_some_and(|triage| triage.replay.is_some())
    }

    /// Puts the marks before a description of the failure. That of `--fail-on degraded` is the headline, which has them.
    pub fn marked(&self, failure: &str) -> String {
        if self.fails_as_degraded() { self.printed(failure) } else { self.more.marks.before(failure) }
    }

    /// Returns a description of the failure as reports print it, without adding marks.
    pub fn printed(&self, failure: &str) -> String {
        if self.fails_as_degraded() { printed_headline(failure, &self.more.marks) } else { failure.to_owned() }
    }

    fn fails_as_degraded(&self) -> bool {
        self.finding().is_some_and(|it| it.law == FAIL_ON_DEGRADED)
    }

    /// Returns the run's headline as reports print it; empty if its impact was not measured.
    pub(super) fn headline(&self) -> String {
        self.metrics.as_ref().map(|run| printed_headline(&run.headline, &self.more.marks)).unwrap_or_default()
    }
}

/// Describes a failure with its id. That of a missed gate or a named check has the name already.
pub fn describe(failure: &Failure) -> String {
    let is_named = released::names_its_check(&failure.law, &failure.what);
    if is_named || is_gate(&failure.law) {
        return failure.what.clone();
    }

    if let Some(text) = describe_final_count(&failure.law, &failure.what) {
        return text;
    }
    match bound_in(&failure.law, &failure.what) {
        Some(bound) if failure.law.contains('.') => format!("{}: expected {bound}", failure.law),
        _ => format!("{}: {}", failure.law, failure.what),
    }
}

/// Returns an expectation's message from its bound on. That of `at_end.controllers` starts with `at_end: controllers`.
fn bound_in<'a>(id: &str, message: &'a str) -> Option<&'a str> {
    message.strip_prefix(&format!("{} ", id.replacen('.', ": ", 1)))
}

/// Rewords the message of an expectation on the final state. An import writes these expectations, so their ids mean
/// nothing to most users.
pub(super) fn describe_final_count(id: &str, message: &str) -> Option<String> {
    let counted = match id.strip_prefix("at_end.")? {
        "controllers" => "active controllers",
        "brokers" => "registered brokers",
        "zookeeper_leaders" => "ZooKeeper leaders",
        "zookeeper_serving" => "ZooKeeper servers that serve clients",
        "under_replicated" => "under-replicated partitions",
        "offline" => "offline partitions",
        _ => return None,
    };
    Some(format!("the number of {counted} should be {}", bound_in(id, message)?))
}

impl From<CaseResult> for ScoredCase {
    fn from(result: CaseResult) -> Self {
        let more = result.metrics.as_deref().map(MoreMetrics::implied_by).unwrap_or_default();
        Self { result, more, counted: None, triage: None, allowed: None }
    }
}

impl From<ScoredCase> for Value {
    fn from(case: ScoredCase) -> Self {
        let mut line = json!(case.result);
        if let Some(metrics) = line.get_mut("metrics").filter(|_| case.more.read_outage_ns.is_some()) {
            case.more.add_to(metrics);
        }
        if let Some(counted) = case.counted {
            line["counted"] = json!(counted);
        }
        if let Some(triage) = case.triage {
            line["triage"] = json!(triage);
        }
        if let Some(evidence) = evidence(&case.more.marks) {
            line["evidence"] = json!(evidence);
        }
        line
    }
}

impl TryFrom<Value> for ScoredCase {
    type Error = serde_json::Error;

    fn try_from(line: Value) -> Result<Self, Self::Error> {
        let case = Self::from(CaseResult::deserialize(&line)?);
        let more = Option::<MoreMetrics>::deserialize(&line["metrics"])?.filter(|more| more.read_outage_ns.is_some());
        let mut more = more.unwrap_or(case.more);
        if let Some(evidence) = Option::deserialize(&line["evidence"])? {
            attach(&mut more.marks, evidence);
        }
        Ok(Self {
            more,
            counted: Option::deserialize(&line["counted"])?,
            triage: Option::deserialize(&line["triage"])?,
            ..case
        })
    }
}

impl Deref for ScoredCase {
    type Target = CaseResult;

    fn deref(&self) -> &CaseResult {
        &self.result
    }
}

impl DerefMut for ScoredCase {
    fn deref_mut(&mut self) -> &mut CaseResult {
        &mut self.result
    }
}

/// A progress event of a campaign.
pub enum ScoredEvent {
    /// A case has finished. A failure comes with its recording.
    Finished(Box<ScoredCase>, Option<Box<Record>>),
    /// Time has passed.
    Tick,
}

impl From<ScoredEvent> for CampaignEvent {
    fn from(event: ScoredEvent) -> Self {
        match event {
            ScoredEvent::Finished(case, record) => Self::Finished(case.result, record),
            ScoredEvent::Tick => Self::Tick,
        }
    }
}
