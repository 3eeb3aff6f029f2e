//! Combines changes that do not suffice alone, and drops the parts that a change does not need.

use super::candidates::{self, Candidate};
use super::figure::Figure;
use super::search::Search;
use super::setting::HEARTBEAT;
use super::trial::{Rerun, Trial, joined};

/// Maximum number of changes in one fix.
const MAX_COMBINED: usize = 4;
/// Number of candidates from which each further change is chosen.
const ALTERNATIVES: usize = 2;

/// Settings whose use no run of a few minutes shows. Without the first, one late heartbeat ends a session. Without the
/// second, a reset to the earliest offset reads the whole retention, which is as short as the run here.
const SAFEGUARDS: [&str; 2] = [HEARTBEAT, "sync.group.offsets.enabled"];

impl Search<'_> {
    /// Returns the best that can be made of `trials`, none of which suffices; `None` if nothing lowers the figure.
    pub(super) fn best_effort(&mut self, figure: Figure, mut trials: Vec<Trial>) -> Option<Trial> {
        trials.retain(|trial| Figure::Violations.of(&trial.rerun.result) == 0);
        trials.sort_by_key(|trial| figure.rank(&trial.rerun.result));

        let combined = trials.first().and_then(|best| self.combine(figure, best.clone()));
        let single = trials.into_iter().find(|trial| self.helps(figure, trial));
        match (combined, single) {
            // A combination asks more of the user, so it must be clearly better.
            (Some(combined), Some(single)) if self.beats(figure, &combined, &single) => Some(combined),
            (combined, single) => single.or(combined),
        }
    }

    /// Drops the settings without which the command passes too, unless that gives up durability. A repair of the audit
    /// covers more than one limit.
    pub(super) fn trimmed(&mut self, figure: Figure, trial: Trial) -> Trial {
        let settings = joined(&trial.parts).settings;
        if !self.goal.is_red || !self.solves(figure, &trial) || settings.len() < 2 {
            return trial;
        }

        for setting in settings.iter().rev().filter(|it| !SAFEGUARDS.iter().any(|name| it.key.ends_with(name))) {
            // Its heartbeats go with a session.
            let heartbeat = setting.key.strip_suffix("session.timeout.ms").map(|owner| format!("{owner}{HEARTBEAT}"));
            let mut parts = trial.parts.clone();
            for part in &mut parts {
                part.change.settings.retain(|other| other.key != setting.key && Some(&other.key) != heartbeat.as_ref());
            }
            parts.retain(|part| !part.change.is_empty());
            if self.is_less_durable(&joined(&parts), &trial) {
                continue;
            }

            // A setting that keeps the run clear of a known bug is not needless.
            let is_as_clear = |smaller: &Trial| smaller.rerun.met_bugs.is_none() || trial.rerun.met_bugs.is_some();
            if let Some(smaller) = self.trial(parts).filter(|it| self.solves(figure, it) && is_as_clear(it)) {
                return self.trimmed(figure, smaller);
            }
        }
        trial
    }

    /// Adds changes for the causes that remain, since one cause often hides the next. Then drops the needless ones.
    fn combine(&mut self, figure: Figure, mut trial: Trial) -> Option<Trial> {
        let mut best: Option<Trial> = None;
        while trial.parts.len() < MAX_COMBINED && !self.solves(figure, &trial) {
            let Some(larger) = self.extend(figure, &trial) else { break };
            trial = larger;
            if self.helps(figure, &trial) && best.as_ref().is_none_or(|best| self.beats(figure, &trial, best)) {
                best = Some(trial.clone());
            }
        }

        Some(self.without_needless_parts(figure, best?))
    }

    /// Drops each change without which the trial does as well.
    fn without_needless_parts(&mut self, figure: Figure, mut best: Trial) -> Trial {
        let mut index = 0;
        while best.parts.len() > 1 && index < best.parts.len() {
            let mut parts = best.parts.clone();
            parts.remove(index);
            match self.trial(parts).filter(|smaller| self.helps(figure, smaller) && !self.beats(figure, &best, smaller))
            {
                // Without this part, an earlier one may be needless too.
                Some(smaller) => (best, index) = (smaller, 0),
                None => index += 1,
            }
        }
        best
    }

    /// Adds one change to a trial: for the figure if it is still too high, and otherwise for the next that is.
    fn extend(&mut self, figure: Figure, trial: &Trial) -> Option<Trial> {
        let Rerun { plan, result, .. } = &*trial.rerun;
        let missed = self.goal.missed(result);
        let aim = if missed.contains(&figure) || !self.goal.is_red { figure } else { *missed.first()? };

        // A stated limit may need a timeout that is shorter still.
        let made = joined(&trial.parts);
        let mut next = candidates::of(aim, &plan.scenario, result, self.goal.max_outage(aim));
        next.retain(|Candidate { change, .. }| {
            let is_new = change.settings.iter().all(|new| made.settings.iter().all(|old| old.key != new.key));
            (is_new || self.goal.is_red) && (change.layout.is_empty() || made.layout.is_empty())
        });

        let mut tried: Vec<Trial> = Vec::new();
        for candidate in next {
            // Each part needs one more rerun to show that it is necessary.
            if tried.len() == ALTERNATIVES || self.budget.runs as usize <= trial.parts.len() {
                break;
            }
            let Some(larger) = self.trial([&trial.parts[..], &[candidate]].concat()) else { continue };
            if self.beats(aim, &larger, trial) {
                return Some(larger);
            }
            tried.push(larger);
        }
        tried.into_iter().min_by_key(|larger| aim.rank(&larger.rerun.result))
    }

    /// Returns whether `trial` is clearly better than `other`. Nothing beats a trial that solves the problem.
    fn beats(&self, figure: Figure, trial: &Trial, other: &Trial) -> bool {
        let is_lower = self.goal.shift(figure, &other.rerun.result, &trial.rerun.result).is_gain();
        !self.solves(figure, other) && (is_lower || self.solves(figure, trial))
    }
}
