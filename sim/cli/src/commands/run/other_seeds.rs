//! Repeats a short run with a few more seeds, since a user who names no seed asks about the fault and not about one
//! run.

use faultline_analysis::impact::Recorder;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::result::marks::{self, Mark};
use faultline_report::result::outcome::{Reporter, RunReport};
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
    /// The verdict as text, which names any mark that only the user's own run has.
    #[serde(skip)]
    text: String,
}

impl SeedResult {
    /// Returns `None` if a run has the status and the printed marks of the user's `own`.
    fn if_different(seed: u64, result: &RunResult, own: &RunResult) -> Option<Self> {
        let (status, marks, own_marks) = (result.status(), marks::shown(result), marks::shown(own));
        if status == own.status() && Mark::ALL.iter().all(|mark| marks.has(*mark) == own_marks.has(*mark)) {
            return None;
        }

        let lacking = Mark::ALL.into_iter().filter(|mark| own_marks.has(*mark) && !marks.has(*mark));
        let lacking = Vec::from_iter(lacking.map(Mark::label));
        let mut text = status.to_string();
        if status == own.status() && !lacking.is_empty() {
            text += &format!(" too, but without {}", lacking.join(" and "));
        }
        text += &format!(": {}", marks::shown_headline(result));
        Some(Self { seed, status, headline: result.headline().to_owned(), text })
    }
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

        let mut budget = BUDGET;
        let mut others = Self { tried: 0, disagreeing: Vec::new() };
        for seed in (1..=BUDGET.runs.into()).map(|step| plan.seeds.faults.wrapping_add(step)) {
            let other = Plan::new((*plan.scenario).clone(), seed.into());
            let Some(mut result) = measure(&other, own.failover.is_some(), finished.outcome.events, &mut budget) else {
                break;
            };
            result.enforce(own.gates());
            others.tried += 1;
            others.disagreeing.extend(SeedResult::if_different(seed, &result, own));
        }
        others.disagreeing.sort_by_key(|verdict| std::cmp::Reverse(verdict.status));
        Some(others)
    }

    /// Describes the disagreement, if there is one.
    pub(crate) fn text(&self) -> Option<String> {
        let SeedResult { seed, text, .. } = self.disagreeing.first()?;
        Some(format!(
            "The verdict depends on timing or on which servers lead, and differs in {} of {} other runs. \
             --seed {seed} is {text}. `{} survey` with the same options measures how often.",
            self.disagreeing.len(),
            self.tried,
            command::name()
        ))
    }
}

/// Runs a plan that is expected to take `events`; `None` if the budget does not allow it.
fn measure(plan: &Plan, has_failover: bool, events: u64, budget: &mut Budget) -> Option<RunResult> {
    // Only a reporter tells whether a failover worked, but its timeline costs time.
    if has_failover {
        let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
        let finished = budget.run(events, || plan.begin(), &mut reporter).ok()?;
        return Some(RunReport::new(reporter, &finished).result);
    }

    let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
    let finished = budget.run(events, || plan.begin(), &mut Inspecting(&mut recorder)).ok()?;
    Some(RunResult::new(&plan.scenario, &finished, recorder))
}
