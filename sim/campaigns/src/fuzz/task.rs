//! A campaign in a form that lets another process run any of its shards.

use std::sync::atomic::AtomicBool;

use faultline_report::result::gates::Gates;
use faultline_scenario::swarm::Configuration;
use serde::{Deserialize, Serialize};

use super::campaign;
use super::case::Forks;
use super::measured::Measured;
use super::scored::ScoredEvent;
use super::spec::Spec;
use super::triage::Gated;
use crate::fuzz::sweep::SweepRunner;

/// The reason why no cases can be generated from a task's scenario.
#[derive(Debug)]
pub struct InvalidTask(pub String);

/// Everything that the results of a shard depend on.
#[derive(Debug, Serialize, Deserialize)]
pub struct Task {
    /// The whole campaign.
    pub spec: Spec,
    /// See [`Measured::diagnoses`].
    pub diagnoses: bool,
    /// The gates under which failed seeds are triaged.
    #[serde(default)]
    pub gates: Gates,
    /// Number of shards.
    pub shards: u64,
}

impl Task {
    /// Returns the specification of a shard, counting from 1.
    pub fn shard(&self, number: u64) -> Spec {
        Spec { shard: (number, self.shards), ..self.spec.clone() }
    }

    /// Runs the seeds of a shard, except those to `skip`, as `sim fuzz` or `sim survey` would.
    pub fn run<E: From<InvalidTask>>(
        &self,
        shard: u64,
        jobs: usize,
        skip: &(dyn Fn(u64) -> bool + Sync),
        stop: &AtomicBool,
        on_progress: &mut dyn FnMut(ScoredEvent) -> Result<(), E>,
    ) -> Result<(), E> {
        let spec = self.shard(shard);
        let diagnoses = self.diagnoses;
        let swarm = spec.swarm().map_err(InvalidTask)?;
        if spec.configuration == Configuration::AsWritten {
            let runner = Gated { inner: Measured { inner: SweepRunner::default(), diagnoses }, gates: self.gates };
            campaign::run_scored(&spec, &swarm, &runner, jobs, skip, stop, on_progress)
        } else {
            let runner = Gated { inner: Measured { inner: Forks, diagnoses }, gates: self.gates };
            campaign::run_scored(&spec, &swarm, &runner, jobs, skip, stop, on_progress)
        }
    }
}
