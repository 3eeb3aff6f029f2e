//! The user's own cluster behind a campaign. Each replay file holds it, because real hosts have none of the campaign's
//! shortcuts.

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use faultline_types::id::BrokerId;
use serde::{Deserialize, Serialize};

use super::own::{self, Options};
use super::spec::Spec;

/// Start of the comment that holds the [`GivenSettings`] in a campaign's scenario.
const HEADER: &str = "# Given settings: ";

/// The user's values of the properties that a light load has changed, by broker id and name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GivenSettings(BTreeMap<i32, BTreeMap<String, String>>);

impl GivenSettings {
    /// Compares a scenario with its form under a light load, which has the same brokers.
    pub fn of(given: &Scenario, light: &Scenario) -> Self {
        let mut settings = Self::default();
        for (own, changed) in given.cluster.kafka.brokers.iter().zip(&light.cluster.kafka.brokers) {
            assert_eq!(own.id, changed.id, "a light load keeps the brokers");
            for ((name, value), (_, new)) in own.config.values().into_iter().zip(changed.config.values()) {
                if value != new {
                    settings.0.entry(own.id.0).or_default().insert(name.to_owned(), value);
                }
            }
        }
        settings
    }

    /// Reads the settings from a campaign's scenario.
    ///
    /// # Errors
    /// Their line is invalid.
    pub fn read(scenario: &str) -> Result<Self, String> {
        let mut comments = scenario.lines().take_while(|line| line.starts_with('#'));
        match comments.find_map(|line| line.strip_prefix(HEADER)) {
            Some(line) => serde_json::from_str(line).map_err(|error| format!("invalid given settings: {error}")),
            None => Ok(Self::default()),
        }
    }

    /// Adds the settings to a campaign's scenario, so that they reach stored campaigns and shards with it.
    pub fn add_to(&self, scenario: &str) -> String {
        if self.0.is_empty() {
            return scenario.to_owned();
        }
        own::with_comments(scenario, &format!("{HEADER}{}\n", serde_json::json!(self)))
    }
}

/// Returns the campaign's scenario with the user's servers and settings; `None` if the campaign takes no shortcuts.
///
/// # Errors
/// The stored scenario is no longer valid.
pub fn of(spec: &Spec) -> Result<Option<Scenario>, String> {
    if !Options::of(spec).light_load {
        return Ok(None);
    }
    let mut scenario = spec.base()?;
    if !scenario.others.is_empty() {
        return Ok(None);
    }

    let GivenSettings(settings) = GivenSettings::read(&spec.scenario)?;
    for broker in &mut scenario.cluster.kafka.brokers {
        let BrokerId(id) = broker.id;
        for (name, value) in settings.get(&id).into_iter().flatten() {
            broker.config.set(name, value).map_err(|error| format!("invalid given settings: {error}"))?;
        }
    }
    Ok(Some(scenario))
}
