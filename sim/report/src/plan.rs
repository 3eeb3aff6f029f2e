//! A fully specified run, and its recording.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_invariants::Invariant;
use faultline_record::record::{Checkpoint, Record};
use faultline_run::run::{Finished, Run};
use faultline_scenario::nearest::{after_hint, hint};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::start::logs;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::observation::Observed;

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

/// Returns the default seed: the first that reproduces the scenario's known bug if only some seeds do, otherwise 0.
pub fn first_seed(scenario: &Scenario) -> u64 {
    // The search is for a bug of the models, and would take minutes on Kafka's code.
    if crate::hosted::is_hosted(scenario) {
        return 0;
    }

    let Some(shown) = scenario.demonstrates.as_ref().filter(|shown| shown.within > 1) else { return 0 };
    let reproduces = |seed: &u64| {
        let run = Plan::new(scenario.clone(), (*seed).into()).begin();
        run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())).judgement.demonstrates(shown)
    };
    (0..shown.within.into()).find(reproduces).unwrap_or(0)
}

/// Validates a scenario that was built in memory, by serialising and parsing it.
///
/// # Errors
/// One line per problem, prefixed with `context`. Line and column are omitted because there is no file.
pub fn read_back(scenario: &Scenario, context: &str) -> Result<Scenario, String> {
    Scenario::parse("", &scenario.to_yaml()).map_err(|errors| {
        let lines = errors.iter().map(|error| format!("{context}: {}: {}", error.field, error.message));
        Vec::from_iter(lines).join("\n")
    })
}

/// Changes to the workload of each cluster.
#[derive(Clone, Debug, Default)]
pub struct WorkloadChanges {
    /// Number of topics.
    pub topics: Option<u16>,
    /// Partitions per topic.
    pub partitions: Option<u16>,
    /// Records per second, across all producers.
    pub rate: Option<u32>,
    /// Invariants whose violations are tolerated.
    pub known_violations: Vec<String>,
}

impl WorkloadChanges {
    /// Applies the changes, and validates the result exactly as if it had been read from a file.
    ///
    /// # Errors
    /// A value is invalid for this scenario. The message names its flag.
    pub fn apply(&self, scenario: &mut Scenario) -> Result<(), String> {
        let changed = scenario.try_in_each_cluster(|scenario| change_cluster(scenario, self))?;
        *scenario = read_back(&changed, "the flags do not fit the scenario")?;
        Ok(())
    }
}

fn change_cluster(scenario: &mut Scenario, changes: &WorkloadChanges) -> Result<(), String> {
    if !scenario.cluster.has_kafka()
        && (changes.topics.is_some() || changes.partitions.is_some() || changes.rate.is_some())
    {
        let what = "this scenario has no Kafka cluster";
        return Err(format!("--topics, --partitions, --rate: {what}"));
    }

    let positive = |name: &str, value: u32| match value {
        0 => Err(format!("--{name} 0: expected at least 1")),
        value => Ok(value),
    };
    let size = logs::common_size(scenario);
    if let Some(topics) = changes.topics {
        positive("topics", topics.into())?;
        scenario.set_topic_count(topics).map_err(|why| format!("--topics {topics}: {why}"))?;
    }
    let workload = &mut scenario.workload;
    if let Some(partitions) = changes.partitions {
        positive("partitions", partitions.into())?;
        workload.set_partitions(partitions);
    }
    workload.check_size().map_err(|why| format!("--topics, --partitions: {why}"))?;
    if let Some(rate) = changes.rate {
        workload.records_per_second = positive("rate", rate)?;
    }
    if let Some(size) = size {
        logs::set_common_size(scenario, size);
    }

    for word in &changes.known_violations {
        let invariant = Invariant::named(word).ok_or_else(|| {
            let hint = hint(word, Invariant::ALL.iter().map(|invariant| invariant.name()));
            format!("--known-violation {word}: unknown invariant{}", after_hint(&hint, "`sim findings` lists them all"))
        })?;
        let known = &mut scenario.expect.known_breaches;
        if !known.contains(&invariant) {
            known.push(invariant);
        }
    }
    Ok(())
}
