//! A run in which everything is decided, and the record that it leaves.

use std::sync::Arc;

use faultline_record::record::{Checkpoint, Record};
use faultline_run::run::{Finished, Run};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};

/// A run in which everything is decided.
#[derive(Clone, Debug)]
pub struct Plan {
    /// What is there.
    pub scenario: Arc<Scenario>,
    /// The seeds.
    pub seeds: Seeds,
    /// What happens.
    pub schedule: Schedule,
}

impl Plan {
    /// The plan of a scenario and its seeds.
    pub fn new(scenario: impl Into<Arc<Scenario>>, seeds: Seeds) -> Self {
        let scenario = scenario.into();
        let schedule = Schedule::draw(&scenario, seeds.faults);
        Self { scenario, seeds, schedule }
    }

    /// The run before its first event.
    pub fn begin(&self) -> Run {
        Run::new(Arc::clone(&self.scenario), self.seeds, &self.schedule)
    }

    /// What a replay file keeps of the run.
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
