//! An experiment: everything that determines a run, in the form that the page keeps and shares.

use faultline_campaigns::fuzz::memory;
use faultline_import::lines;
use faultline_record::record::Record;
use faultline_record::shrink::Case;
use faultline_report::hosted::require_jars;
use faultline_report::plan::{Plan, read_back};
use faultline_scenario::{Scenario, Seeds};
use serde::{Deserialize, Serialize};

/// Bytes that a run may use. A module's address space is 4 GiB, and browsers often allow less.
const MEMORY: u64 = 2_000_000_000;

/// A scenario file with its seeds. The seeds are text, because JavaScript's numbers have only 53 bits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Experiment {
    pub(crate) scenario: String,
    pub(crate) seed: String,
    pub(crate) start_up_seed: String,
}

/// An experiment, with what a link or replay file says about its original run.
#[derive(Debug, Serialize)]
pub(crate) struct Opened {
    pub(crate) experiment: Experiment,
    /// The version of the build that made it.
    pub(crate) build: Option<String>,
    /// The fingerprint of the recorded run.
    pub(crate) fingerprint: Option<String>,
}

impl Opened {
    pub(crate) const fn new(experiment: Experiment) -> Self {
        Self { experiment, build: None, fingerprint: None }
    }

    pub(crate) fn of_record(record: &Record) -> Result<Self, String> {
        require_jars(&record.scenario)?;
        let scenario = read_back(&Case::from(record).scenario, "the recorded run cannot be written as a scenario")?;
        Ok(Self {
            experiment: Experiment::of(&scenario, record.seeds),
            build: Some(record.build.trim_start_matches("faultline ").to_owned()),
            fingerprint: Some(format!("{:016x}", record.outcome.fingerprint)),
        })
    }
}

pub(crate) fn parse_seed(text: &str) -> Result<u64, String> {
    text.trim().parse().map_err(|_| format!("--seed: expected a whole number from 0 to {}", u64::MAX))
}

impl Experiment {
    pub(crate) fn of(scenario: &Scenario, seeds: Seeds) -> Self {
        Self { scenario: scenario.to_yaml(), seed: seeds.faults.to_string(), start_up_seed: seeds.start_up.to_string() }
    }

    /// Checks that a browser can run a scenario.
    pub(crate) fn check(scenario: &Scenario) -> Result<(), String> {
        faultline_run::guests::check(scenario)?;
        require_jars(scenario)?;
        memory::check(scenario, 1, MEMORY).map_err(|why| format!("{why} in a browser; use the command line"))
    }

    /// Parses the scenario file, so that a run here is the same as that of the downloaded file.
    pub(crate) fn plan(&self) -> Result<Plan, String> {
        let scenario = Scenario::parse("scenario", &self.scenario).map_err(|errors| lines(&errors))?;
        Self::check(&scenario)?;
        Ok(Plan::new(scenario, Seeds { start_up: parse_seed(&self.start_up_seed)?, faults: parse_seed(&self.seed)? }))
    }
}
