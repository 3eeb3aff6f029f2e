//! The class of a run that fails its command. It follows from the results of the search, and from reruns without some
//! of the faults.

use faultline_report::plan::Plan;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_report::result::class::{Class, Classification, is_of_mirror_lag};
use faultline_report::result::{RunResult, open_outages};
use faultline_types::observation::Observed;

use super::Fix;
use super::candidates::{self, Candidate, Proposal, Stage};
use super::class::{self, Evidence, Reason, Singles};
use super::confirm::{TIMINGS, Variant};
use super::figure::Figure;
use super::search::Search;
use super::tolerance::Failures;
use crate::layout::Layout;

/// Number of reruns that the reason takes at most: one counts the failed servers, one leaves out the permanent faults,
/// and one leaves out the degradations.
const RUNS: u32 = 3;
/// Factor by which they may exceed the events of a budget. A search may stop anywhere, but a class needs its reruns.
const EVENTS_FACTOR: u64 = 4;

const TWO_SITES: &str = "The brokers are in only two sites, so no min.insync.replicas keeps both every record and all \
                         writes when one fails. Put brokers in a third site, or accept one of the two harms.";

/// The result of the experiments.
pub(super) struct Classified {
    pub(super) classification: Classification,
    /// The statement that no single setting helps, if all were tried without success.
    pub(super) no_setting: Option<String>,
    /// Number of reruns beyond those of the search.
    pub(super) reruns: u32,
}

impl Search<'_> {
    /// Classifies a run that fails its command, after the search. `budget` is the command's.
    pub(super) fn classify(&mut self, missed: &[Figure], budget: Budget) -> Classified {
        let runs = self.budget.runs.saturating_add(budget.runs.saturating_mul(RUNS).min(RUNS));
        self.renew(Budget { runs, events: self.budget.events.max(budget.events.saturating_mul(EVENTS_FACTOR)) });

        let by_fix = class::by_fix(&self.found, missed);
        let (classification, no_setting) = match self.by_experiment(missed, by_fix.clone()) {
            Ok(classified) => classified,
            Err(reason) => (by_fix.unwrap_or_else(|| Classification::not_established(reason)), None),
        };
        Classified { classification, no_setting, reruns: runs - self.budget.runs }
    }

    /// Returns the result of the single settings.
    fn singles(&self) -> Singles {
        if self.found.iter().any(|fix| fix.stage != Stage::Cause) {
            Singles::OnePasses
        } else {
            self.gap.map_or(Singles::NonePasses(self.singles.len() as u64), Singles::Untested)
        }
    }

    /// Returns the class with any statement that no setting helps, or the reason why no experiment gives one.
    fn by_experiment(
        &mut self,
        missed: &[Figure],
        by_fix: Option<Classification>,
    ) -> Result<(Classification, Option<String>), String> {
        let untested = |why: Untested| format!("it takes reruns, and {}", why.text());
        let singles = self.singles();
        let is_settled =
            |fix: &Fix| fix.stage == Stage::Cause && fix.change.is_of_configuration() && fix.always_passes();
        if let Some(classification) = by_fix.clone().filter(|_| self.found.iter().any(is_settled)) {
            return Ok((classification, None));
        }

        if missed.contains(&Figure::Violations) {
            let reason = if by_fix.is_some() { None } else { self.reason_of_violation().map_err(untested)? };
            let reason = reason.or(matches!(singles, Singles::OnePasses).then_some(Reason::Tolerable));
            let reason = reason.ok_or("reruns tie the violation neither to a known bug nor to a setting")?;
            return Ok((class::by_reason(&reason, singles), None));
        }
        if !self.is_measured() {
            return Err("the run did not measure what the limit is about".to_owned());
        }
        if missed.is_empty() {
            return Err("reruns cannot compare the check that failed".to_owned());
        }

        // A partial fix has settled the class already.
        let reason = if by_fix.is_some() { Reason::Tolerable } else { self.reason(missed).map_err(untested)? };
        let has_action = self.found.iter().any(|fix| fix.change.action.is_some());
        let reason = match reason {
            // The rerun with the operator's stop proves that a failover was possible, and that Kafka made none.
            Reason::Tolerable if has_action => Reason::StrandedLeader,
            reason => reason,
        };
        if let (Reason::Client { evidence, others_pass: false, has_better_gate: true }, Singles::NonePasses(_)) =
            (&reason, singles)
            && let Some(fix) = self.fix_for_connected_clients()
        {
            self.found = vec![self.with_side_effects(fix)];
            let evidence = format!("{evidence}. One setting brings their stall within the limit with 5 seeds");
            return Ok((Classification::new(Class::Weakness, evidence), None));
        }

        let mut classification = match by_fix {
            Some(classification) if !matches!(singles, Singles::OnePasses) => classification,
            _ => class::by_reason(&reason, singles),
        };

        // The reasons speak of the run alone.
        let passing = self.found.iter().filter(|fix| fix.unmet.is_empty());
        if let Some(check) = passing.map(|fix| fix.shortfall).min().flatten()
            && matches!(singles, Singles::OnePasses)
        {
            classification.evidence += &format!(". The command then still misses {}", check.text());
        }

        // An operator's change of procedure is a change too.
        let no_change = classification.no_change.filter(|_| self.found.iter().all(|fix| !fix.unmet.is_empty()));
        let no_setting = match singles {
            Singles::NonePasses(count) if !reason.is_excuse() && self.needs_third_site(missed) => {
                Some(class::none_passes(count, Some(TWO_SITES)))
            }
            Singles::NonePasses(count) => Some(class::none_passes(count, reason.next_step())),
            Singles::OnePasses | Singles::Untested(_) => None,
        };
        Ok((Classification { no_change, ..classification }, no_setting))
    }

    /// Returns whether a cluster with brokers in two sites lost records. A min ISR that makes both sites store each
    /// record stops the writes when one fails, so no setting avoids both harms.
    fn needs_third_site(&self, missed: &[Figure]) -> bool {
        let scenario = &self.plan.scenario;
        scenario.others.is_empty() && Layout::of(scenario).sites.len() == 2 && missed.contains(&Figure::LostRecords)
    }

    /// Returns a single setting with which the clients that stayed connected meet the limit on write outages.
    fn fix_for_connected_clients(&mut self) -> Option<Fix> {
        let (figure, whole) = (Figure::OutsideOutageNs, Figure::WriteOutageNs);
        let limit = self.goal.max_length(whole)?.as_ns();
        let is_within = |result: &RunResult| Figure::Violations.of(result) == 0 && !figure.exceeds(limit, result);

        // These are safe for the data, unlike the trade-offs, and the search has rerun them already.
        let proposals =
            candidates::at(Stage::Path, whole, &self.plan.scenario, self.result, self.goal.max_outage(whole));
        for Proposal { candidate, milder } in proposals {
            let cause = candidate.cause;
            let utmost = self.try_trial(vec![candidate]).ok()?;
            let Some(utmost) = utmost.filter(|trial| is_within(&trial.rerun.result)) else { continue };
            let milder = milder.and_then(|change| self.trial(vec![Candidate { cause, change }]));
            for trial in milder.into_iter().chain([utmost]) {
                if is_within(&trial.rerun.result) && self.holds_with_other_timings(&trial.rerun.plan, is_within).ok()? {
                    return Some(Fix { other_seeds: TIMINGS, ..self.fix(Stage::Path, figure, &trial) });
                }
            }
        }
        None
    }

    fn holds_with_other_timings(&mut self, plan: &Plan, holds: impl Fn(&RunResult) -> bool) -> Result<bool, Untested> {
        for step in 1..=TIMINGS {
            if !holds(&self.rerun(Variant::Timing(step).of(plan))?.result) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Repeats the run to count its failed servers.
    fn failures(&mut self) -> Result<Failures, Untested> {
        let plan = self.plan;
        let mut failures = Failures::new(&plan.scenario);
        self.budget
            .run(self.finished.outcome.events, || plan.begin(), &mut |seen: &Observed| failures.observe(seen))?;
        Ok(failures)
    }

    /// Tests the faults that must lead to a violation if they last: a second ZooKeeper ensemble, and a mirror's broken
    /// link. No other fault is tested like this, since leaving any out can avoid a rare race by chance.
    fn reason_of_violation(&mut self) -> Result<Option<Reason>, Untested> {
        let failures = self.failures()?;
        let (faults, reason) = if is_of_mirror_lag(self.finished) {
            (failures.of_mirror_links, Reason::MirrorLink)
        } else {
            (failures.second_ensembles, Reason::SecondEnsemble)
        };
        if faults.is_empty() {
            return Ok(None);
        }

        let mut without = self.plan.clone();
        without.schedule.faults.retain(|timed| !faults.contains(&timed.id));
        let is_gone = Figure::Violations.of(&self.rerun(without)?.result) == 0;
        Ok(if is_gone { Some(reason) } else { None })
    }

    /// Returns whether a cluster that has not recovered serves all its clients, and lacks only what a permanent fault
    /// has broken.
    fn is_unrepaired(&mut self) -> Result<bool, Untested> {
        let open = open_outages(self.result);
        let mut repaired = self.plan.clone();
        repaired.schedule.faults.retain(|timed| !timed.is_permanent());
        if open.writes || open.reads || repaired.schedule.faults.len() == self.plan.schedule.faults.len() {
            return Ok(false);
        }
        Ok(Figure::NotRecovered.of(&self.rerun(repaired)?.result) == 0)
    }

    /// Explains the figures that failed.
    fn reason(&mut self, missed: &[Figure]) -> Result<Reason, Untested> {
        let (plan, failures) = (self.plan, self.failures()?);
        let deployment = plan.scenario.deployment();
        let is_unrepaired = missed.contains(&Figure::NotRecovered) && self.is_unrepaired()?;
        let evidence =
            Evidence { result: self.result, goal: &self.goal, deployment, failures: &failures, is_unrepaired };
        let reason = evidence.reason(missed);
        // A slow server explains a wait, but never a loss.
        let may_be_slowness = !failures.degradations.is_empty() && missed.iter().copied().all(class::is_of_stalls);
        if !matches!(reason, Reason::Tolerable) || !may_be_slowness {
            return Ok(reason);
        }

        let mut healthy = plan.clone();
        healthy.schedule.faults.retain(|timed| !failures.degradations.contains(&timed.id));
        let rerun = self.rerun(healthy)?.result;
        // Without the user's limit, only a clear fall is a gain. Any other could come from the timing.
        let is_cause = self.goal.is_met(&rerun) && missed[0].between(self.result, &rerun).is_gain();
        Ok(if is_cause { Reason::Degradation } else { Reason::Tolerable })
    }
}
