//! The report of one run: collected from its observations, then rendered as text or JSON.

use faultline_analysis::impact::Recorder;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::recorded::RecordedTimeline;
use faultline_engine::kernel::Observer;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::observation::Observed;
use faultline_types::waits::Inspector;

use super::effects::{guests, steps, violations};
use crate::result::RunResult;
use crate::text::compaction::Compaction;
use crate::text::{self, details, invariants, mirrors, numbers};

/// Collects the impact and the timeline of a run.
#[derive(Clone, Debug)]
pub struct Reporter {
    scenario: Scenario,
    run_timeline: RecordedTimeline,
    recorder: Recorder,
    compaction: Compaction,
}

/// The result and the timeline of a finished run.
#[derive(Clone, Debug)]
pub struct RunReport {
    /// Verdict, impact and causes.
    pub result: RunResult,
    /// Events in chronological order.
    pub timeline: Vec<Line>,
    pub(crate) compaction: Compaction,
}

impl Reporter {
    /// Creates a reporter for a run of `scenario`.
    pub fn new(scenario: &Scenario) -> Self {
        Self {
            scenario: scenario.clone(),
            run_timeline: RecordedTimeline::of(scenario),
            recorder: Recorder::new(scenario),
            compaction: Compaction::default(),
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
}

impl Observer for Reporter {
    fn observe(&mut self, seen: &Observed) {
        self.recorder.observe(seen);
        self.compaction.observe(seen);
        self.run_timeline.observe(seen, &self.recorder);
    }

    fn inspector(&mut self) -> Option<&mut dyn Inspector> {
        Some(&mut self.recorder)
    }
}

impl RunReport {
    /// Returns the report of the finished run that `reporter` has observed.
    pub fn new(reporter: Reporter, finished: &Finished) -> Self {
        let Reporter { scenario, run_timeline, recorder, compaction } = reporter;
        let run_timeline = run_timeline.complete(&recorder);
        let result = RunResult::new(&scenario, finished, recorder);

        let ended = finished.outcome.ended;
        let deployment = scenario.deployment();
        Self {
            timeline: run_timeline.finish_with(ended, &finished.mirrors, &result.impact, &deployment),
            result,
            compaction,
        }
    }

    /// Formats the results of the steps and of the guests.
    pub fn tables(&self, finished: &Finished) -> String {
        let guests = finished.judgement.guests.as_ref().map(guests::table).unwrap_or_default();
        steps::table(&self.result.impact.steps, finished.start) + &guests
    }

    /// Formats the steps, timeline, metrics and invariants. `verbose` lists every invariant and expectation.
    pub fn details(&self, finished: &Finished, verbose: bool) -> String {
        let impact = &self.result.impact;
        let mut out = steps::table(&impact.steps, finished.start) + &text::timeline(&self.timeline, finished.start);
        if let Some(guests) = &finished.judgement.guests {
            out.push_str(&guests::table(guests));
            if finished.judgement.reports.is_empty() {
                return out + &details::expectations(&finished.judgement);
            }
        }

        if impact.clusters.is_empty() {
            out.push_str(&numbers::metrics("", &impact.summary, &finished.judgement, Some((impact, 0))));
        }
        for (index, ((name, results), summary)) in finished.clusters.iter().zip(&impact.clusters).enumerate() {
            out.push_str(&numbers::metrics(&format!(" of {name}"), summary, results, Some((impact, index))));
        }
        out.push_str(&self.compaction.text());

        for (index, mirror) in finished.mirrors.iter().enumerate() {
            out.push_str(&mirrors::text(std::slice::from_ref(mirror), finished.start));
            out.extend(self.result.mirrors.get(index).map(mirrors::checkpoints));
        }

        let reports = &violations::with_names(finished, &self.result.topics);
        if verbose {
            out + &invariants::table(reports)
                + &invariants::permitted(reports)
                + &details::expectations(&finished.judgement)
        } else {
            out + &invariants::families(reports) + &invariants::permitted(reports)
        }
    }
}
