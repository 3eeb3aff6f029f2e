//! The specification of a campaign.

use faultline_report::result::decisive;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::swarm::{Configuration, Profile, Swarm, profile_word};
use serde::{Deserialize, Serialize};

use super::own::Options;

/// Search strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Strategy {
    /// Each schedule is generated from its seed.
    Random,
    /// Schedules that reach new coverage are kept and mutated.
    Guided,
}

/// Everything that the results of a campaign depend on. It is stored in the output directory, so that a different
/// campaign cannot resume there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spec {
    /// The build that started the campaign. Another build may run a seed differently.
    pub build: String,
    /// Name of the scenario.
    pub name: String,
    /// The base scenario as YAML, including known bugs and command-line changes.
    pub scenario: String,
    /// The fault profile.
    pub profile: Profile,
    /// Whether cluster configurations are generated at random or taken from the scenario.
    pub configuration: Configuration,
    /// The search strategy.
    pub strategy: Strategy,
    /// The first seed.
    pub from: u64,
    /// The seed after the last one; `None` if only a time limit ends the campaign.
    pub to: Option<u64>,
    /// The shard to run: `i` of `n`, counting from 1.
    pub shard: (u64, u64),
}

impl Spec {
    /// Returns the name of the profile on the command line.
    pub fn profile_word(&self) -> &'static str {
        match self.profile {
            Profile::Operations | Profile::Applications => {
                self.base().map_or(self.profile.word(), |base| profile_word(self.profile, &base))
            }
            profile => profile.word(),
        }
    }

    /// Returns whether the campaign tests only Kafka's guarantees. Its settings are generated or its faults have no budget,
    /// so no cluster could be expected to keep every record.
    pub fn tests_guarantees(&self) -> bool {
        self.configuration != Configuration::AsWritten && Options::of(self).fault_budget.is_none()
    }

    /// Returns the gates under which the cases run, given those of the command.
    pub fn gates(&self, given: Gates) -> Gates {
        // The invariants fail a case for any such harm that Kafka rules out.
        if self.tests_guarantees() { given.accepting(decisive::harms()) } else { given }
    }

    /// Returns the generator of the campaign's cases.
    ///
    /// # Errors
    /// The stored scenario is no longer valid, or needs something that its hosted parts do not support.
    pub fn swarm(&self) -> Result<Swarm, String> {
        let mut base = self.base()?;
        if let Some(budget) = Options::read(&self.scenario)?.fault_budget {
            budget.check(&base)?;
        }
        if self.configuration != Configuration::AsWritten {
            // The checks of guests' metrics hold only for the scenario's own faults.
            base.expect.guests.retain(|check| FigureBound::load(check).is_some());
        }
        let swarm = Swarm { base, profile: self.profile, configuration: self.configuration };
        faultline_scenario::swarm::hosted::check(&swarm)?;
        Ok(swarm)
    }

    /// Returns the base scenario, with all of its expectations.
    ///
    /// # Errors
    /// The stored scenario is no longer valid.
    pub fn base(&self) -> Result<Scenario, String> {
        Scenario::parse("the campaign's scenario", &self.scenario)
            .map_err(|errors| errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))
    }

    /// Returns whether the campaign runs a seed. Seeds of one configuration stay in one shard, so that its warm-up runs
    /// once.
    pub fn includes(&self, seed: u64) -> bool {
        self.from <= seed && self.to.is_none_or(|to| seed < to) && self.includes_world(self.world_of(seed))
    }

    /// Returns the number of a seed's configuration.
    pub fn world_of(&self, seed: u64) -> u64 {
        seed / self.configuration.seeds_per_world()
    }

    /// Returns whether a configuration belongs to this shard.
    pub fn includes_world(&self, config_number: u64) -> bool {
        config_number % self.shard.1 == self.shard.0 - 1
    }

    /// Describes the differences between two campaigns, ignoring which build started them.
    pub fn differences(&self, other: &Self) -> Vec<String> {
        let mut found = Vec::new();
        let mut compare = |what: &str, mine: String, theirs: String| {
            if mine != theirs {
                found.push(format!("{what}: was {mine}, now {theirs}"));
            }
        };
        compare("scenario", self.name.clone(), other.name.clone());
        compare("profile", self.profile.word().to_owned(), other.profile.word().to_owned());
        compare("configuration", describe(self.configuration), describe(other.configuration));
        let budget = |spec| Options::of(spec).fault_budget.map_or("none".to_owned(), |budget| budget.to_string());
        compare("fault budget", budget(self), budget(other));
        let accepted = |spec| Options::of(spec).accepted.to_string();
        compare("allowed findings", accepted(self), accepted(other));
        let stranded = |spec| if Options::of(spec).allows_stranded_leader { "allowed" } else { "checked" }.to_owned();
        compare("stranded leaders", stranded(self), stranded(other));
        let load = |spec| if Options::of(spec).light_load { "light" } else { "as given" }.to_owned();
        compare("load", load(self), load(other));
        let pace = |spec| if Options::of(spec).sparse_pace { "sparse" } else { "exact" }.to_owned();
        compare("pace", pace(self), pace(other));
        compare("strategy", format!("{:?}", self.strategy), format!("{:?}", other.strategy));
        compare("seeds", self.seeds(), other.seeds());
        compare("shard", format!("{}/{}", self.shard.0, self.shard.1), format!("{}/{}", other.shard.0, other.shard.1));
        found.extend(super::hosted::differences(self, other));
        // A later build may format the same scenario differently, or reword the description of a built-in one.
        let read = |text: &str| {
            let scenario = Scenario::parse("the campaign's scenario", text).ok()?;
            Some(Scenario { description: String::new(), ..scenario })
        };
        if found.is_empty() && self.scenario != other.scenario && read(&self.scenario) != read(&other.scenario) {
            found.push(
                "the scenario, its known bugs, or `--duration`, `--topics`, `--partitions`, `--rate` or \
                 `--known-violation` changed"
                    .into(),
            );
        }
        found
    }

    /// Formats the range of seeds.
    pub fn seeds(&self) -> String {
        self.to.map_or_else(|| format!("{}..", self.from), |to| format!("{}..{to}", self.from))
    }
}

/// Names a source of configurations in the terms of the command line.
fn describe(configuration: Configuration) -> String {
    let text = match configuration {
        Configuration::Varied => "generated with varied load",
        Configuration::Drawn => "generated with steady load",
        Configuration::Kept => "kept",
        Configuration::KeptSchedule => "kept, with the schedule",
        Configuration::AsWritten => "a survey's",
    };
    text.to_owned()
}
