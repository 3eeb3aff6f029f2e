//! The report of one run: collected from its observations, then rendered as text or JSON.

use std::fmt::Write as _;

use faultline_analysis::impact::Recorder;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::per_cluster::RunTimeline;
use faultline_engine::kernel::Observer;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use super::answer::Answer;
use super::{invariants, mirrors, numbers, text, verdict};

/// Collects the impact and the timeline of a run.
#[derive(Clone, Debug)]
pub struct Reporter {
    scenario: Scenario,
    run_timeline: RunTimeline,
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
        let run_timeline = RunTimeline::starting_at(&scenario.deployment(), Instant::ZERO + scenario.phases.warm_up);
        Self { scenario: scenario.clone(), run_timeline, recorder: Recorder::new(scenario) }
    }

    /// Returns the report of the finished run.
    pub fn finish(self, finished: &Finished) -> Report {
        let answer = Answer::new(&self.scenario, finished, self.recorder);
        let (ended, deployment) = (finished.outcome.ended, self.scenario.deployment());
        Report {
            timeline: self.run_timeline.finish_with(ended, &finished.mirrors, &answer.impact, &deployment),
            answer,
        }
    }
}

impl Observer for Reporter {
    fn observe(&mut self, seen: &Observed) {
        self.run_timeline.observe(seen);
        self.recorder.observe(seen);
    }
}

impl Report {
    /// Formats the timeline, metrics and invariants. `verbose` lists every invariant and expectation.
    pub fn details(&self, finished: &Finished, verbose: bool) -> String {
        let (mut out, impact) = (text::timeline(&self.timeline, finished.start), &self.answer.impact);
        if impact.clusters.is_empty() {
            out.push_str(&numbers::metrics("", &impact.summary, &finished.judgement, Some((impact, 0))));
        }
        for (index, ((name, judgement), summary)) in finished.clusters.iter().zip(&impact.clusters).enumerate() {
            out.push_str(&numbers::metrics(&format!(" of {name}"), summary, judgement, Some((impact, index))));
        }
        out.push_str(&mirrors::text(&finished.mirrors, finished.start));
        let reports = &finished.judgement.reports;
        let _ = match verbose {
            true => write!(out, "{}{}", invariants::table(reports), verdict::expectations(&finished.judgement)),
            false => write!(out, "{}{}", invariants::families(reports), invariants::permitted(reports)),
        };
        out
    }
}
