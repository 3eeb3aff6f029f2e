//! The search for fixes: it takes the candidates in rounds, tests each in the same way, and stops at a sound one.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use faultline_report::plan::Plan;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_report::result::gates::are_measured;
use faultline_report::result::{RunResult, class, open_outages};
use faultline_run::run::Finished;
use faultline_types::defect::Defect;
use faultline_types::time::Span;

use super::candidates::{self, Candidate, Proposal, Stage};
use super::confirm::{Baselines, Rejection};
use super::experiments::Classified;
use super::figure::Figure;
use super::goal::Goal;
use super::recheck::Shortfall;
use super::setting::{Change, HEARTBEAT};
use super::trial::{Rerun, Trial};
use super::{Fix, Fixes, Origin, action, ranking, sequence};

/// Factor by which the search may exceed its number of reruns if the command fails. Its class takes a test of about 20
/// single settings, and one that passes takes further seeds.
const RED_RUNS: u32 = 3;
/// The same for the events.
const RED_EVENTS: u64 = 5;

/// The original run, and the reruns made so far.
pub(super) struct Search<'a> {
    pub(super) origin: &'a dyn Origin,
    pub(super) plan: &'a Plan,
    pub(super) finished: &'a Finished,
    pub(super) result: &'a RunResult,
    pub(super) goal: Goal,
    pub(super) budget: Budget,
    /// The bugs that are off in every rerun. A change of settings would restore those of the version.
    pub(super) fixed: &'a [Defect],
    /// The reruns by their edits.
    pub(super) reruns: BTreeMap<BTreeSet<String>, Result<Rc<Rerun>, Untested>>,
    pub(super) baselines: Baselines,
    /// The results without any change, but with the longer warm-up that one needs.
    pub(super) by_warm_up: BTreeMap<Span, RunResult>,
    /// The changes that passed every test.
    pub(super) found: Vec<Fix>,
    /// The changes that helped with the run's own seed only, by their edits.
    rejected: BTreeMap<BTreeSet<String>, Rejection>,
    /// The keys of the single settings that were rerun.
    pub(super) singles: BTreeSet<String>,
    /// The reason why a candidate stayed untested, if one did.
    pub(super) gap: Option<Untested>,
}

/// Searches the changes with which the command passes, or a fix for each warning if it passes already. Then classifies
/// a run that fails its command.
pub(super) fn search(
    origin: &dyn Origin,
    plan: &Plan,
    finished: &Finished,
    result: &RunResult,
    budget: Budget,
    fixed: &[Defect],
) -> Fixes {
    let goal = Goal::new(&plan.scenario, *result.gates(), result.status());
    // The other figures end at a violation that stopped the run, so they cannot be compared.
    let missed = if finished.judgement.ended_early { vec![Figure::Violations] } else { goal.missed(result) };
    let mut search = Search {
        origin,
        plan,
        finished,
        result,
        goal,
        budget,
        fixed,
        reruns: BTreeMap::new(),
        baselines: Baselines::new(budget),
        by_warm_up: BTreeMap::new(),
        found: Vec::new(),
        rejected: BTreeMap::new(),
        singles: BTreeSet::new(),
        gap: None,
    };
    if let Some(fixes) = search.without_bugs() {
        return fixes;
    }

    // A known bug has given the run its class already.
    let needs_class = class::is_needed(result) && class::of(result).is_none();
    if search.goal.is_red {
        search.budget =
            Budget { runs: budget.runs.saturating_mul(RED_RUNS), events: budget.events.saturating_mul(RED_EVENTS) };
    }
    let allowed = search.budget.runs;
    if search.goal.is_red {
        search.for_command(&missed, needs_class);
    } else {
        search.for_warnings(&missed);
    }

    let rejected = Vec::from_iter(search.rejected.values().copied());
    let mut fixes = Fixes { reruns: allowed - search.budget.runs, rejected, ..Fixes::default() };
    for (edits, rerun) in &search.reruns {
        if let Err(why) = rerun {
            fixes.untested.push((*why, edits.clone()));
        }
    }

    if needs_class {
        let Classified { mut classification, no_setting, reruns } = search.classify(&missed, budget);
        // The class must not promise a pass that only a rerun without a bug had.
        let mut of_configuration = search.found.iter().filter(|fix| fix.change.is_of_configuration());
        if let Some(first) = of_configuration.clone().next()
            && of_configuration.all(|fix| !fix.met_bugs.is_empty())
        {
            let names = Vec::from_iter(first.met_bugs.iter().map(|bug| bug.word())).join(" and ");
            classification.evidence += &format!(", with {names} fixed");
        }
        (fixes.class, fixes.no_setting, fixes.class_reruns) = (Some(classification), no_setting, reruns);
    }
    Fixes { found: search.found, ..fixes }
}

impl Search<'_> {
    /// Continues with another budget, within which the changes that lacked one may be tested.
    pub(super) fn renew(&mut self, budget: Budget) {
        self.budget = budget;
        self.reruns.retain(|_, rerun| !matches!(rerun, Err(Untested::Budget)));
    }

    /// Returns whether the run measured what the command limits. An outage that never ends misses every limit.
    pub(super) fn is_measured(&self) -> bool {
        let open = open_outages(self.result);
        open.writes || open.reads || are_measured(&self.goal.gates, self.result)
    }

    /// Searches the changes with which a failed command passes, or else those that lower one of the `missed` figures.
    fn for_command(&mut self, missed: &[Figure], needs_class: bool) {
        // A liveness invariant fails through stalls, so their causes suggest changes too.
        let mut figures = missed.to_vec();
        if missed.contains(&Figure::Violations) && !self.finished.judgement.ended_early {
            figures.extend(Goal::warnings(self.result).into_iter().filter(|figure| !missed.contains(figure)));
        }

        let mut partial = Vec::new();
        for figure in figures {
            if self.found.iter().any(Fix::is_sound) {
                break;
            }
            // To lower a figure that did not fail is no fix.
            let best = self.round(Stage::Cause, figure).filter(|_| missed.contains(&figure));
            partial.extend(best.map(|trial| (figure, trial)));
        }

        // The class asks whether any setting helps, even if an operator can.
        let headline = missed.first().filter(|figure| **figure == Figure::Violations || self.is_measured());
        if let Some(&headline) = headline.filter(|_| needs_class) {
            for stage in [Stage::Path, Stage::TradeOff] {
                if !self.found.iter().any(|fix| fix.is_sound() && fix.change.is_of_configuration()) {
                    self.round(stage, headline);
                }
            }
        }

        // A fix that makes the command pass supersedes the partial ones, unless it does harm.
        if self.found.iter().all(Fix::is_harmful) {
            for (figure, trial) in partial {
                let graver = Vec::from_iter(missed.iter().copied().take_while(|other| *other != figure));
                if !self.has_lowered(figure) && !self.worsens(&trial, &graver) {
                    self.test(Stage::Cause, figure, &trial);
                }
            }
        }
        ranking::sort(&mut self.found, missed, true);
    }

    /// Searches a fix for each warning of a command that passes.
    fn for_warnings(&mut self, warnings: &[Figure]) {
        let headline = Goal::headline(warnings, self.result);
        for &figure in warnings {
            // A fix for a lesser warning would be taken for that of the headline.
            if self.has_lowered(figure) || self.found.is_empty() && !headline.contains(&figure) {
                continue;
            }
            if let Some(trial) = self.round(Stage::Cause, figure) {
                self.test(Stage::Cause, figure, &trial);
            }
        }
        ranking::sort(&mut self.found, warnings, false);
    }

    fn has_lowered(&self, figure: Figure) -> bool {
        let mut harmless = self.found.iter().filter(|fix| !self.goal.is_red || !fix.is_harmful());
        harmless.any(|fix| fix.gains.iter().any(|gain| gain.figure == figure))
    }

    fn worsens(&self, trial: &Trial, figures: &[Figure]) -> bool {
        figures.iter().any(|figure| self.shift(*figure, trial).is_cost())
    }

    /// Tests the candidates of one stage, and keeps those that solve the problem. If none does, it returns the best
    /// trial that lowers the figure.
    fn round(&mut self, stage: Stage, figure: Figure) -> Option<Trial> {
        let earlier = self.found.len();
        if stage == Stage::Cause
            && let Some(trial) = self.in_sequence(figure)
            && self.test(stage, figure, &trial)
        {
            return None;
        }

        let mut short = Vec::new();
        let proposals = candidates::at(stage, figure, &self.plan.scenario, self.result, self.goal.max_outage(figure));
        for Proposal { candidate, milder } in proposals {
            if self.is_needless(stage, figure, &candidate) {
                continue;
            }
            for trial in self.values(figure, candidate, milder) {
                if !self.solves_at(stage, figure, &trial) {
                    short.push(trial);
                } else if self.test(stage, figure, &trial) && self.found.last().is_some_and(Fix::always_passes) {
                    break;
                }
            }
        }

        // Without a cause behind it, a change that falls short may only have shifted the timing.
        if stage != Stage::Cause || self.found.len() > earlier {
            return None;
        }
        let best = self.best_effort(figure, short).or_else(|| self.by_operator(figure))?;
        if self.solves(figure, &best) {
            self.test(stage, figure, &best);
            return None;
        }
        // A shorter split brain is still one.
        Some(best).filter(|_| figure != Figure::SplitBrainNs)
    }

    /// Returns whether a sound fix exists that a candidate is not expected to beat.
    fn is_needless(&self, stage: Stage, figure: Figure, candidate: &Candidate) -> bool {
        let risks = candidate.change.risks(&self.plan.scenario).len();
        let mut sound = self.found.iter().filter(|fix| fix.is_sound() && fix.gains[0].figure == figure);
        sound.any(|fix| match (stage, figure) {
            (Stage::Path | Stage::TradeOff, _) => fix.change.is_of_configuration(),
            // Another cause's change may satisfy the check before maintenance too.
            _ if fix.shortfall == Some(Shortfall::Unsafe) => false,
            // Each cause of a loss has a price of its own, and the choice is the user's.
            (_, Figure::LostRecords) => fix.causes.contains(&candidate.cause),
            _ => !self.goal.is_red || fix.drawbacks() <= risks,
        })
    }

    /// Reruns a candidate, and its milder value if it helps. The milder comes first.
    fn values(&mut self, figure: Figure, candidate: Candidate, milder: Option<Change>) -> Vec<Trial> {
        let cause = candidate.cause;
        // A session and its heartbeats count as one setting.
        let own = Vec::from_iter(candidate.change.settings.iter().filter(|it| !it.key.ends_with(HEARTBEAT)));
        let key = if let [setting] = own[..] { Some(setting.key.clone()) } else { None };
        let trial = match self.try_trial(vec![candidate]) {
            Ok(Some(trial)) => trial,
            Ok(None) => return Vec::new(),
            Err(why) => {
                self.gap.get_or_insert(why);
                return Vec::new();
            }
        };
        self.singles.extend(key);

        let result = &trial.rerun.result;
        let helps = self.goal.is_met(result) || figure.between(self.result, result).is_gain();
        let milder = milder.filter(|_| helps).and_then(|change| self.trial(vec![Candidate { cause, change }]));
        milder.into_iter().chain([trial]).collect()
    }

    /// Like [`Self::solves`]. The class counts any single setting with which the command passes, whatever its price.
    fn solves_at(&self, stage: Stage, figure: Figure, trial: &Trial) -> bool {
        if stage == Stage::Cause { self.solves(figure, trial) } else { self.goal.is_met(&trial.rerun.result) }
    }

    /// Drops the needless parts of a trial, and runs it with other seeds and in the everyday failures. Returns whether
    /// it is a fix.
    fn test(&mut self, stage: Stage, figure: Figure, trial: &Trial) -> bool {
        // A fix for a warning must not undo that of a graver one.
        let lowered = Vec::from_iter(self.found.iter().map(|fix| fix.gains[0].figure).filter(|it| *it != figure));
        if !self.goal.is_red && self.worsens(trial, &lowered) {
            return false;
        }

        let smallest = self.trimmed(figure, trial.clone());
        // Other seeds place the roles differently, and may need a setting that this one does not.
        let whole = Some(trial).filter(|trial| !Rc::ptr_eq(&smallest.rerun, &trial.rerun));
        for trial in [&smallest].into_iter().chain(whole) {
            let fix = self.fix(stage, figure, trial);
            let edits = fix.change.edits(&self.plan.scenario);
            // The changes for two causes can be trimmed to the same one.
            if let Some(same) = self.found.iter_mut().find(|it| it.change.edits(&self.plan.scenario) == edits) {
                same.causes.extend(fix.causes);
                return true;
            }
            if self.rejected.contains_key(&edits) {
                continue;
            }

            match self.confirm(fix) {
                Ok(fix) if stage != Stage::Cause && !fix.is_confirmed() => self.gap = Some(Untested::Budget),
                Ok(fix) => {
                    let mut fix = self.with_side_effects(fix);
                    if let Some(met) = &trial.rerun.met_bugs {
                        fix.changed = met.plan.clone();
                    }
                    self.found.push(fix);
                    return true;
                }
                Err(why) => _ = self.rejected.insert(edits, why),
            }
        }
        false
    }

    /// Returns the trial in which the operator stops a leader, if that helps.
    fn by_operator(&mut self, figure: Figure) -> Option<Trial> {
        if !matches!(figure, Figure::WriteOutageNs | Figure::OutsideOutageNs | Figure::UnavailablePpm) {
            return None;
        }
        let trial = self.trial(vec![action::stop_leader(self.plan, self.result)?]);
        trial.filter(|trial| self.helps(figure, trial))
    }

    /// Returns the trial in which the operator waits, if a lack of servers caused the effect and waiting removes it.
    fn in_sequence(&mut self, figure: Figure) -> Option<Trial> {
        use faultline_analysis::impact::CauseId::{MinIsr, NoIsrCandidate, NoQuorum, NoReplica};
        let mut causes = self
            .result
            .impact
            .causes
            .iter()
            .filter(|cause| Figure::of_cause(cause, self.result).any(|explained| explained == figure));
        let cause = causes.find(|cause| matches!(cause.id, MinIsr | NoIsrCandidate | NoQuorum | NoReplica))?;

        let change = Change { sequence: Some(sequence::of(self.plan)?), ..Change::default() };
        let trial = self.trial(vec![Candidate { cause: (cause.cluster, cause.id), change }])?;
        self.solves(figure, &trial).then_some(trial)
    }
}
