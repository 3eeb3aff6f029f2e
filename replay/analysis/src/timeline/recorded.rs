//! A timeline that takes write stalls and losses from the run's [`Recorder`], so that they are measured only once.

use faultline_scenario::Scenario;
use faultline_types::observation::Observed;

use super::per_cluster::RunTimeline;
use crate::impact::Recorder;

/// The timeline of a run that also has a recorder.
#[derive(Clone, Debug)]
pub struct RecordedTimeline(RunTimeline);

impl RecordedTimeline {
    /// Creates an empty timeline for a run of `scenario`.
    pub fn of(scenario: &Scenario) -> Self {
        let mut timeline = RunTimeline::of(scenario);
        timeline.clusters.all_mut().iter_mut().for_each(|(_, timeline)| timeline.tracks_sends = false);
        Self(timeline)
    }

    /// Handles the observation that `recorder` has just handled.
    pub fn observe(&mut self, seen: &Observed, recorder: &Recorder) {
        self.0.clusters.show(seen, |(cluster, timeline), seen| {
            if let Some(loss) = recorder.latest_loss(*cluster) {
                timeline.on_loss(seen.at, loss);
            }
        });
        self.0.observe(seen);
    }

    /// Adds the write stalls at the end of the run.
    pub fn complete(mut self, recorder: &Recorder) -> RunTimeline {
        for (cluster, timeline) in self.0.clusters.all_mut() {
            timeline.writes = recorder.writes(*cluster);
        }
        self.0
    }
}
