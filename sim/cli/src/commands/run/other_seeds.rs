//! Repeats a short run with a few more seeds, since a user who names no seed asks about the fault and not about one
//! run.

use faultline_analysis::impact::Recorder;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::text::command;
use faultline_run::run::Finished;
use serde::Serialize;

use crate::options::invocation::Invocation;

/// The further runs. Together they cost about as much as one run of the default scenario.
const BUDGET: Budget = Budget { runs: 4, events: 800_000 };

/// The verdicts of the other seeds.
#[derive(Debug, Serialize)]
#[serde(tag = "type", rename = "other_seeds")]
pub(crate) struct OtherSeeds {
    tried: u64,
    /// Those with another status or other marks, the worst first.
    disagreeing: Vec<SeedResult>,
}

#[derive(Debug, Serialize)]
struct SeedResult {
    seed: u64,
    status: Status,
    headline: String,
}

impl OtherSeeds {
    /// Returns `None` if the user has `chosen` either seed or turned `reruns` off, or if the run is long.
    pub(crate) fn run(
        plan: &Plan,
        finished: &Finished,
        own: &RunResult,
        chosen: [Option<u64>; 2],
        reruns: Budget,
        invocation: &Invocation,
    ) -> Option<Self> {
        let is_wanted = chosen == [None, None] && !invocation.faults.is_empty();
        // Allowing a bug takes a proof for each seed.
        let is_cheap = finished.outcome.events * 2 <= BUDGET.events && !own.gates().allows_bugs() && own.code.is_none();
        if !is_wanted || !is_cheap || reruns.runs == 0 || !plan.scenario.guests.is_empty() {
            return None;
        }

        let outcome = |result: &RunResult| (result.status(), result.scorecard().more.marks);
        let mut budget = BUDGET;
        let mut others = Self { tried: 0, disagreeing: Vec::new() };
        for seed in (1..=BUDGET.runs.into()).map(|step| plan.seeds.faults.wrapping_add(step)) {
            let other = Plan::new((*plan.scenario).clone(), seed.into());
            let mut recorder = Recorder::new(&other.scenario).with_schedule(&other.schedule);
            let Ok(ended) = budget.run(finished.outcome.events, || other.begin(), &mut Inspecting(&mut recorder))
            else {
                break;
            };
            let mut result = RunResult::new(&other.scenario, &ended, recorder);
            result.enforce(own.gates());
            others.tried += 1;
            if outcome(&result) != outcome(own) {
                others.disagreeing.push(SeedResult {
                    seed,
                    status: result.status(),
                    headline: result.headline().to_owned(),
                });
            }
        }
        others.disagreeing.sort_by_key(|verdict| std::cmp::Reverse(verdict.status));
        Some(others)
    }

    /// Describes the disagreement, if there is one.
    pub(crate) fn text(&self) -> Option<String> {
        let SeedResult { seed, status, headline } = self.disagreeing.first()?;
        Some(format!(
            "The verdict depends on timing or on which servers lead, and differs in {} of {} other runs. \
             --seed {seed} is {status}: {headline}. `{} survey` with the same options measures how often.",
            self.disagreeing.len(),
            self.tried,
            command::name()
        ))
    }
}
