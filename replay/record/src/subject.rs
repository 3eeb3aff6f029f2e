//! The interface through which records are replayed and shrunk.

use std::ops::ControlFlow;

use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};

use crate::record::{Checkpoint, Outcome};

/// A simulator that can run a scenario.
pub trait Subject {
    /// The reason why a scenario could not be run.
    type Error;

    /// Runs `scenario` with `seeds` and exactly `schedule`, reporting each checkpoint as it passes. A `Break` stops the
    /// run, and the outcome then covers the run so far.
    ///
    /// # Errors
    /// The scenario cannot be run.
    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Self::Error>;
}
