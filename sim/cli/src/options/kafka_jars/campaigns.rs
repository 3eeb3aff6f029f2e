//! The jars of a campaign: its baseline, and the check that its shards and pods have the same ones.

use std::path::{self, PathBuf};

use clap::{Arg, ArgAction};
use faultline_campaigns::fuzz::baseline::Baseline;
use faultline_campaigns::fuzz::spec::Spec;
use faultline_hosted::Jars;
use faultline_report::hosted::{FLAG, flags, is_whole, require_jars};
use faultline_scenario::Scenario;
use faultline_scenario::extras::kafka_code;
use faultline_scenario::schedule::Schedule;

use super::{HEADING, KafkaJars};
use crate::Failure;

/// The id of `--baseline`.
pub(super) const ID: &str = "baseline_jars";
/// Its value that turns the comparison off.
const NONE: &str = "none";

/// Returns `--baseline`.
pub(crate) fn baseline_flag() -> Arg {
    let help = "Run every schedule on these jars too, and fail only on what is worse by more than chance. Repeatable, \
                like --kafka-jars. Default: --kafka-jars without its patches, if it has any; `none` compares nothing";
    let option = Arg::new(ID).long("baseline").value_name("JARS").help(help).help_heading(HEADING);
    option.action(ArgAction::Append).requires(super::ID)
}

impl KafkaJars {
    /// Returns the build that a campaign on this scenario compares with.
    pub(crate) fn baseline(&self, scenario: &Scenario) -> Result<Option<Baseline>, Failure> {
        Ok(self.baseline_jars(scenario)?.map(|jars| Baseline { release: jars.version, jars: jars.hashes }))
    }

    pub(super) fn baseline_jars(&self, scenario: &Scenario) -> Result<Option<Jars>, Failure> {
        let Some(given) = self.jars.as_ref().filter(|_| self.is_campaign && self.baseline != [NONE]) else {
            return Ok(None);
        };
        let values = if !self.baseline.is_empty() {
            if !is_whole(scenario) {
                return Err(Failure::Input(
                    "--baseline needs whole Kafka, but the adapters run this scenario".to_owned(),
                ));
            }
            self.baseline.iter().map(PathBuf::from).collect()
        } else if is_whole(scenario) && given.all().any(|jars| !jars.patches.is_empty()) {
            given.unpatched.clone()
        } else {
            return Ok(None);
        };

        let found = Jars::find(&values, self.fetching()).and_then(|jars| jars.check_libraries().map(|()| jars));
        let jars = found.map_err(|error| {
            let why = format!("{error:#}").replace(FLAG, "--baseline");
            Failure::Input(format!("{why}\nName the jars to compare with in --baseline, or use `--baseline {NONE}`."))
        })?;
        self.complete(&jars, scenario).map(Some)
    }

    /// Checks that the jars are those of a campaign that another process has defined, and prepares for `jobs` JVMs.
    pub(crate) fn start_stored(&self, spec: &Spec, jobs: usize) -> Result<(), Failure> {
        let base = spec.base().map_err(Failure::Input)?;
        require_jars(&base).map_err(Failure::Input)?;
        if kafka_code(&base.cluster.kafka).map(|code| &code.jars) != self.of(&base)?.as_ref().map(|jars| &jars.hashes) {
            return Err(Failure::Input(format!("{FLAG}: the shards did not run on these jars")));
        }
        let stored = Baseline::of(spec);
        if stored != self.baseline(&base)? {
            let (own, value) = match stored {
                Some(Baseline { release, .. }) => (format!("a build of Kafka {release}"), release),
                None => (format!("`{NONE}`"), NONE.to_owned()),
            };
            return Err(Failure::Input(format!(
                "--baseline: the baseline of the shards is {own}; give the jars that they had, as in `--baseline {value}`"
            )));
        }
        self.start(&base, &Schedule::default(), jobs)
    }

    /// Returns the flags with which a pod finds the same jars.
    pub(crate) fn flags_for_pods(&self) -> Vec<String> {
        let mut all = Vec::from_iter(flags().into_iter().map(for_pods));
        all.extend(self.baseline.iter().map(|value| format!("--baseline={}", for_pods(value))));
        all
    }
}

/// Makes a word absolute if it is a path, since a pod has another working directory.
fn for_pods(word: &str) -> String {
    match path::absolute(word) {
        Ok(path) if word != NONE && path.exists() => path.display().to_string(),
        _ => word.to_owned(),
    }
}

#[test]
fn a_pod_gets_absolute_paths_and_unchanged_releases() {
    assert_eq!(for_pods("src"), std::env::current_dir().unwrap().join("src").display().to_string());
    assert_eq!([for_pods("3.9.1"), for_pods(FLAG)], ["3.9.1", FLAG]);
}
