//! The report of one run: collected from its observations, then rendered as text or JSON.

use std::fmt::Write as _;

use faultline_analysis::impact::Recorder;
use faultline_analysis::impact::served::Review;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::recorded::RecordedTimeline;
use faultline_engine::kernel::Observer;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::observation::Observed;
use faultline_types::waits::Inspector;

use super::answer::Answer;
use super::{guests, invariants, mirrors, numbers, steps, text, verdict, violations};

/// Collects the impact and the timeline of a run.
#[derive(Clone, Debug)]
pub struct Reporter {
    scenario: Scenario,
    run_timeline: RecordedTimeline,
    recorder: Recorder,
}

/// The answer and the timeline of a finished run.
#[derive(Clone, Debug)]
pub struct Report {
    /// Verdict, impact and causes.
    pub answer: Answer,
    /// Events in chronological order.
    pub timeline: Vec<Line>,
}

impl Reporter {
    /// Creates a reporter for a run of `scenario`.
    pub fn new(scenario: &Scenario) -> Self {
        Self {
            scenario: scenario.clone(),
            run_timeline: RecordedTimeline::of(scenario),
            recorder: Recorder::new(scenario),
        }
    }

    /// Supplies the run's schedule; see [`Recorder::with_schedule`].
    #[must_use]
    pub fn with_schedule(self, schedule: &Schedule) -> Self {
        Self { recorder: self.recorder.with_schedule(schedule), ..self }
    }

    pub(crate) fn recorder(&self) -> &Recorder {
        &self.recorder
    }

    /// Returns the report of the finished run.
    pub fn finish(self, finished: &Finished) -> Report {
        let run_timeline = self.run_timeline.complete(&self.recorder);
        let answer = Answer::new(&self.scenario, finished, self.recorder);
        let ended = finished.outcome.ended;
        let deployment = self.scenario.deployment();
        Report { timeline: run_timeline.finish_with(ended, &finished.mirrors, &answer.impact, &deployment), answer }
    }
}

/// Returns the findings about the real applications of a finished session.
pub fn review(reporter: &Reporter) -> Review {
    Review::of(&reporter.recorder)
}

impl Observer for Reporter {
    fn observe(&mut self, seen: &Observed) {
        self.recorder.observe(seen);
        self.run_timeline.observe(seen, &self.recorder);
    }

    fn inspector(&mut self) -> Option<&mut dyn Inspector> {
        Some(&mut self.recorder)
    }
}

impl Report {
    /// Formats the steps, timeline, metrics and invariants. `verbose` lists every invariant and expectation.
    pub fn details(&self, finished: &Finished, verbose: bool) -> String {
        let impact = &self.answer.impact;
        let mut out = steps::table(&impact.steps, finished.start) + &text::timeline(&self.timeline, finished.start);
        if let Some(guests) = &finished.judgement.guests {
            out.push_str(&guests::table(guests));
            if finished.judgement.reports.is_empty() {
                return out + &verdict::expectations(&finished.judgement);
            }
        }
        if impact.clusters.is_empty() {
            out.push_str(&numbers::metrics("", &impact.summary, &finished.judgement, Some((impact, 0))));
        }
        for (index, ((name, results), summary)) in finished.clusters.iter().zip(&impact.clusters).enumerate() {
            out.push_str(&numbers::metrics(&format!(" of {name}"), summary, results, Some((impact, index))));
        }
        out.push_str(&mirrors::text(&finished.mirrors, finished.start));
        let reports = &violations::with_names(finished, &self.answer.topics);
        let _ = match verbose {
            true => write!(out, "{}{}", invariants::table(reports), verdict::expectations(&finished.judgement)),
            false => write!(out, "{}{}", invariants::families(reports), invariants::permitted(reports)),
        };
        out
    }
}
