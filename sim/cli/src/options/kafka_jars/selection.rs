//! Chooses between whole Kafka, which is the default, and the frozen adapters, which keep earlier uses working.

use faultline_hosted::{Jars, RELEASE};
use faultline_report::hosted::{FLAG, is_whole, require_jars};
use faultline_report::plan::Plan;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds, hosted};

use super::{KafkaJars, find_jdk, note};
use crate::Failure;

impl KafkaJars {
    /// Returns whether an import is meant for whole Kafka. `chosen` is the value of `--set kafka_code`.
    pub(crate) fn prepare_import(&self, chosen: Option<&str>) -> bool {
        self.jars.as_ref().is_some_and(|jars| chosen.is_none_or(|code| code == "whole") || !jars.fit_adapters())
    }

    /// Makes the scenario run on the jars, and notes on standard error what that changes. Without jars, it checks that
    /// the scenario needs none.
    pub(crate) fn host(&self, scenario: &mut Scenario) -> Result<(), Failure> {
        // Generators leave out what cannot run, so any seed shows what is refused.
        let schedule_of = |hosted: &Scenario| Plan::new(hosted.clone(), Seeds { start_up: 0, faults: 0 }).schedule;
        // The adapters run only two parts of Kafka, so their pass would not answer what the user has asked.
        let is_undecided = !hosted::whole::asks_for_adapters(scenario) && !is_whole(scenario);
        if let Some(jars) = self.jars.as_ref().filter(|_| is_undecided && scenario.cluster.has_kafka())
            && let Some(why) = reason_for_adapters(scenario, jars, &schedule_of)
        {
            return Err(Failure::Input(format!(
                "{FLAG}: whole Kafka cannot run, because {why}\n`--set kafka_code=both` runs only Kafka's controllers and \
                 replication, among the models."
            )));
        }
        self.host_with(scenario, &schedule_of)
    }

    /// Does the same for a scenario whose schedule `schedule_of` returns. A replay file cannot be changed to ask for the
    /// adapters, so they run it if whole Kafka cannot.
    pub(crate) fn host_with(
        &self,
        scenario: &mut Scenario,
        schedule_of: &dyn Fn(&Scenario) -> Schedule,
    ) -> Result<(), Failure> {
        let Some(jars) = &self.jars else { return require_jars(scenario).map_err(Failure::Input) };
        if !scenario.cluster.has_kafka() {
            return Err(Failure::Input(format!("{FLAG}: {} has no Kafka cluster", scenario.name)));
        }

        let asks_for_adapters = hosted::whole::asks_for_adapters(scenario);
        let notes = if asks_for_adapters && jars.fit_adapters() {
            hosted::host(scenario, jars.hashes.clone())
        } else if !is_whole(scenario)
            && let Some(why) = reason_for_adapters(scenario, jars, schedule_of)
        {
            note(&format!("the adapters, frozen at Kafka {RELEASE}, run in place of whole Kafka, because {why}"));
            hosted::host(scenario, jars.hashes.clone())
        } else {
            if asks_for_adapters {
                note(&format!("whole Kafka runs, because `kafka_code` chooses adapters that fit only Kafka {RELEASE}"));
            }
            let mut marked = scenario.clone();
            hosted::whole::host(&mut marked, &jars.version, jars.hashes.clone());
            let given = Vec::from_iter(jars.others.iter().map(|other| other.version.clone()));
            hosted::whole::upgrades::add_releases(scenario, &schedule_of(&marked), &jars.version, &given);
            let hashes = self.of(scenario)?.map(|all| all.hashes.clone()).unwrap_or_default();
            hosted::whole::host(scenario, &jars.version, hashes)
        };
        for text in &notes {
            note(text);
        }
        Ok(())
    }
}

/// Returns why whole Kafka cannot run a scenario that the adapters can, which ran it before there was whole Kafka.
fn reason_for_adapters(
    scenario: &Scenario,
    jars: &Jars,
    schedule_of: &dyn Fn(&Scenario) -> Schedule,
) -> Option<String> {
    if !jars.fit_adapters() {
        return None;
    }
    let (mut whole, mut adapted) = (scenario.clone(), scenario.clone());
    hosted::host(&mut adapted, jars.hashes.clone());
    hosted::check(&adapted, &schedule_of(&adapted)).ok()?;

    if let Err(error) = find_jdk() {
        return error.to_string().lines().next().map(str::to_owned);
    }
    hosted::whole::host(&mut whole, &jars.version, jars.hashes.clone());
    hosted::check(&whole, &schedule_of(&whole)).err()
}
