//! A fully specified run, and its recording.

use std::sync::Arc;

use faultline_record::record::{Checkpoint, Record};
use faultline_run::run::{Finished, Run};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};

/// A fully specified run: scenario, seeds and fault schedule.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The scenario.
    pub scenario: Arc<Scenario>,
    /// The seeds.
    pub seeds: Seeds,
    /// The fault schedule.
    pub schedule: Schedule,
}

impl Plan {
    /// Creates a plan with the schedule generated from `seeds`.
    pub fn new(scenario: impl Into<Arc<Scenario>>, seeds: Seeds) -> Self {
        let scenario = scenario.into();
        let schedule = Schedule::draw(&scenario, seeds.faults);
        Self { scenario, seeds, schedule }
    }

    /// Returns the run before its first event.
    pub fn begin(&self) -> Run {
        Run::new(Arc::clone(&self.scenario), self.seeds, &self.schedule)
    }

    /// Returns the recording of a finished run, for a replay file.
    pub fn record(&self, finished: &Finished, checkpoints: Vec<Checkpoint>) -> Record {
        let until = finished.recorded.ended;
        Record {
            build: crate::build_identity(),
            scenario: Scenario::clone(&self.scenario),
            seeds: self.seeds,
            schedule: self.schedule.clone(),
            checkpoints: checkpoints.into_iter().filter(|checkpoint| checkpoint.at <= until).collect(),
            outcome: finished.recorded.clone(),
        }
    }
}
